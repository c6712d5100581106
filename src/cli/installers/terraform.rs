//! Terraform's `helm_release`. Source: hashicorp/terraform-provider-helm `docs/resources/release.md`.

use hcl_edit::expr::{Expression, Object, ObjectKey};
use hcl_edit::structure::{Block, Body};
use hcl_edit::template::Element;

use super::{below, from_top, set_text};
use crate::compose::helm::{Call, VARIABLE};

/// What gives single values: blocks up to version 2 of the provider, lists of objects since.
const SETTERS: [&str; 3] = ["set", "set_sensitive", "set_wo"];

/// The releases in a file of the module in a folder.
pub(super) fn calls(text: &str, folder: &str) -> Vec<Call> {
    let body: Option<Body> =
        text.contains("helm_release").then(|| text.trim_start_matches('\u{FEFF}').parse().ok()).flatten();
    let resources = body.iter().flat_map(|body| body.get_blocks("resource"));
    let releases = resources.filter(|block| block.has_labels(&["helm_release"]));
    releases.filter_map(|block| Some(from_top(call(block)?, folder))).collect()
}

fn call(Block { body, .. }: &Block) -> Option<Call> {
    let chart = text_of(field(body, "chart")?);
    let chart = match field(body, "repository").map(text_of) {
        Some(folder) if folder.starts_with('.') => format!("{folder}/{chart}"),
        Some(_) => return None,
        None => chart,
    };
    let mut call = Call { chart, installs: true, ..Call::default() };
    for values in field(body, "values").into_iter().flat_map(items) {
        add_values(values, &mut call);
    }
    for setter in SETTERS {
        let blocks = body.get_blocks(setter).map(|set| field(&set.body, "name").zip(field(&set.body, "value")));
        let listed = field(body, setter).into_iter().flat_map(items).map(Expression::as_object);
        let listed = listed.map(|set| entry(set?, "name").zip(entry(set?, "value")));
        for set in blocks.chain(listed) {
            match set {
                Some((name, value)) => call.sets.push(format!("{}={}", text_of(name), text_of(value))),
                None => call.files.push(VARIABLE.to_owned()),
            }
        }
    }
    call.files.extend(body.has_blocks("dynamic").then(|| VARIABLE.to_owned()));
    Some(call)
}

/// Takes an item of `values`. One that only Terraform can work out is a file that nobody knows.
fn add_values(values: &Expression, call: &mut Call) {
    let function = values.as_func_call().and_then(|it| Some((it.name.name.as_str(), it.args.get(0)?)));
    match (function, values) {
        (Some(("file" | "templatefile", path)), _) => {
            // It wins over these, which would win over it on a command line.
            call.sets.clear();
            call.files.push(text_of(path));
        }
        (Some(("jsonencode" | "yamlencode", Expression::Object(all))), _) => set_object("", all, &mut call.sets),
        (_, Expression::String(_) | Expression::HeredocTemplate(_)) => set_text(&text_of(values), &mut call.sets),
        (_, Expression::StringTemplate(template))
            if let Some(Element::Interpolation(only)) = template.as_single_element() =>
        {
            add_values(&only.expr, call);
        }
        _ => call.files.push(VARIABLE.to_owned()),
    }
}

fn set_object(outer: &str, values: &Object, sets: &mut Vec<String>) {
    for (key, value) in values {
        let key = below(outer, &name_of(key));
        match value.expr() {
            Expression::Object(inner) => set_object(&key, inner, sets),
            value => sets.push(format!("{key}={}", text_of(value))),
        }
    }
}

fn field<'b>(body: &'b Body, name: &str) -> Option<&'b Expression> {
    Some(&body.get_attribute(name)?.value)
}

fn entry<'o>(object: &'o Object, name: &str) -> Option<&'o Expression> {
    object.iter().find(|(key, _)| name_of(key) == name).map(|(_, value)| value.expr())
}

/// The items of a list, or the expression that stands for all of them.
fn items(list: &Expression) -> Vec<&Expression> {
    list.as_array().map_or_else(|| vec![list], |items| items.iter().collect())
}

fn name_of(key: &ObjectKey) -> String {
    match key {
        ObjectKey::Ident(name) => name.as_str().to_owned(),
        ObjectKey::Expression(name) => text_of(name),
    }
}

/// What an expression comes to, with a dot for the folder of its module and [`VARIABLE`] for all else that is computed.
fn text_of(expression: &Expression) -> String {
    let of_element = |element: &Element| match element {
        Element::Literal(text) => text.as_str().to_owned(),
        Element::Interpolation(it) => text_of(&it.expr),
        Element::Directive(_) => String::new(),
    };
    match expression {
        Expression::String(text) => text.as_str().to_owned(),
        Expression::Bool(is) => is.value().to_string(),
        Expression::Number(number) => number.value().to_string(),
        Expression::StringTemplate(template) => template.iter().map(of_element).collect(),
        Expression::HeredocTemplate(text) => text.template.iter().map(of_element).collect(),
        Expression::Traversal(it) if it.expr.as_variable().is_some_and(|name| name.as_str() == "path") => {
            ".".to_owned()
        }
        _ => VARIABLE.to_owned(),
    }
}

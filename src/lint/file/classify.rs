//! What a document is that cannot be read: a template that must be rendered first, a broken manifest, or something else.

use std::ops::Range;
use std::sync::LazyLock;

use memchr::memmem::Finder;
use memchr::{memchr_iter, memmem, memrchr};

use crate::model::has_word_in_colons;

/// What git-filter-repo and BFG leave in place of a secret.
pub(in crate::lint) const CUT_OUT: &str = "***REMOVED***";

/// Whether a document that is not YAML is a template of some dialect, or a copy from which secrets were cut.
pub(in crate::lint) fn is_template(document: &str) -> bool {
    ["{{", "{%", "<%", "%{ ", "%{~", "[[- ", "[[ .", "[(${", "[[${", CUT_OUT].iter().any(|mark| document.contains(mark))
        || document.lines().any(has_placeholder)
        || emrichen_code(document).is_some()
}

/// Whether a file is a shell's script, which may print manifests.
pub(super) fn is_script(file: &str) -> bool {
    let first = file.lines().next().unwrap_or("");
    first.starts_with("#!/") && first.split_whitespace().any(|word| word.ends_with("sh"))
}

/// Where code begins in a document that YAML may read without a word, as another one than is applied.
pub(super) fn code(document: &str) -> Option<usize> {
    [ytt_code, terraform_code, pipeline_code, emrichen_code].iter().find_map(|find| find(document))
}

/// Where a condition or a loop of Octopus ends, or `#{NAME}#` of Azure's pipelines stands for a block. For YAML they are comments.
/// Source: <https://octopus.com/docs/projects/variables/variable-substitutions>, <https://github.com/qetza/replacetokens>
fn pipeline_code(document: &str) -> Option<usize> {
    static BEGIN: LazyLock<Finder<'_>> = LazyLock::new(|| Finder::new("#{"));
    BEGIN.find_iter(document.as_bytes()).find(|&at| {
        let (before, rest) = (document.get(..at).unwrap_or(""), document.get(at + 2..).unwrap_or(""));
        let name = || rest.lines().next()?.trim_end().strip_suffix("}#");
        rest.starts_with('/')
            || before.trim_end_matches(' ').ends_with('\n') && name().is_some_and(|it| !it.contains([' ', '{', '}']))
    })
}

/// Where a tag stands for a value that Emrichen works out.
/// Source: <https://github.com/con2/emrichen>, "Supported tags".
fn emrichen_code(document: &str) -> Option<usize> {
    static TAG: LazyLock<Finder<'_>> = LazyLock::new(|| Finder::new(": !"));
    const TAGS: &[&str] = &["Concat", "Format", "If", "Lookup", "Loop", "Merge", "Not", "Var"];
    let name = |at: usize| document.get(at + 3..)?.split([' ', ',', '\r', '\n']).next();
    TAG.find_iter(document.as_bytes()).find(|&at| name(at).is_some_and(|name| TAGS.contains(&name)))
}

/// Where ytt's code begins in a document that is a template of its: comments that begin with `#@`, in place of a value,
/// or on a line of their own. For YAML they are nothing, so that the document looks like another one.
/// Source: <https://carvel.dev/ytt/docs/latest/yaml-primer/>, <https://carvel.dev/ytt/docs/latest/lang-ref-annotation/>
fn ytt_code(document: &str) -> Option<usize> {
    static COMMENT: LazyLock<Finder<'_>> = LazyLock::new(|| Finder::new("#@"));
    const STATEMENTS: &[&str] =
        &["load(", "def ", "if ", "if/end ", "elif ", "else", "for ", "for/end ", "while ", "end"];
    const ANNOTATIONS: &[&str] = &["overlay/", "data/", "schema/", "yaml/", "library/", "assert/"];
    let begins = |code: &str, words: &[&str]| words.iter().any(|word| code.starts_with(word));
    COMMENT.find_iter(document.as_bytes()).find(|&at| {
        let (before, code) = (document.get(..at).unwrap_or(""), document.get(at + 2..).unwrap_or(""));
        let line = before.rsplit('\n').next().unwrap_or("").trim();
        let statement = code.strip_prefix(' ').map(str::trim_start);
        match line {
            "" => begins(code, ANNOTATIONS) || statement.is_some_and(|code| begins(code, STATEMENTS)),
            _ => (line.ends_with(':') || line == "-") && statement.is_some(),
        }
    })
}

/// Where a line of a document is a directive of Terraform's `templatefile`: YAML ends the document there.
/// Source: <https://developer.hashicorp.com/terraform/language/expressions/strings#directives>
fn terraform_code(document: &str) -> Option<usize> {
    static DIRECTIVE: LazyLock<Finder<'_>> = LazyLock::new(|| Finder::new("\n%{"));
    DIRECTIVE.find(document.as_bytes()).map(|at| at + 1)
}

/// Whether a template expression stands where a key or a value could begin, and not inside of a text.
pub(super) fn has_template_node(document: &str) -> bool {
    memmem::find_iter(document.as_bytes(), b"{{").any(|at| {
        let before = document.as_bytes().get(..at).unwrap_or(&[]);
        let line = before.get(memrchr(b'\n', before).map_or(0, |end| end + 1)..).unwrap_or(&[]);
        match line.iter().rev().find(|byte| !matches!(byte, b' ' | b'-')) {
            None => true,
            // Behind an odd number of quotes it is in a text, as in a dashboard's `"legend": "Used: {{pod}}"`.
            Some(b':') => memchr_iter(b'"', line).count().is_multiple_of(2),
            Some(_) => false,
        }
    })
}

/// The kind of object that a template renders to, and its name if that is written plainly. `None` where no kind is.
pub(super) fn template_of(document: &str) -> Option<(&str, Option<&str>)> {
    let kind = document.lines().find_map(|line| plain_value(line, "kind:"))?;
    Some((kind, of_metadata(document, "name:")))
}

/// The same for a broken manifest, of which the line with the kind may be the one that has slipped.
pub(super) fn broken_of(document: &str) -> Option<(&str, Option<&str>)> {
    let slipped = || document.lines().find_map(|line| plain_value(line.trim_start(), "kind:"));
    template_of(document).or_else(|| Some((slipped()?, of_metadata(document, "name:"))))
}

/// What a document's metadata says behind a key, if it is written as most are.
pub(super) fn of_metadata<'d>(document: &'d str, key: &str) -> Option<&'d str> {
    static METADATA: LazyLock<Finder<'_>> = LazyLock::new(|| Finder::new("\nmetadata:"));
    let begins = if document.starts_with("metadata:") { 0 } else { METADATA.find(document.as_bytes())? + 1 };
    let mut metadata = document.get(begins..)?.lines();
    if let Some(flow) = metadata.next()?.strip_prefix("metadata: {").filter(|it| !it.starts_with('{')) {
        let own = flow.split(['{', '}']).next().filter(|_| !flow.contains("{{") && !flow.contains('$'))?;
        return own.split(',').find_map(|it| plain_value(it.trim(), key));
    }
    // The least indented ones are its own, and what is in labels has a name, too.
    let mut own = metadata.take_while(|line| line.starts_with([' ', '{', '#']) || line.is_empty());
    let first = own.clone().find(|line| line.trim_start().starts_with(char::is_alphabetic))?;
    let margin = first.strip_suffix(first.trim_start())?;
    own.find_map(|line| plain_value(line.strip_prefix(margin)?, key))
}

/// The same for its `spec`, however far that is indented.
pub(super) fn of_spec<'d>(document: &'d str, key: &str) -> Option<&'d str> {
    let mut lines = document.split_once("\nspec:")?.1.lines().skip(1).filter(|line| !line.trim().is_empty()).peekable();
    let column = crate::yaml::indentation(lines.peek()?);
    lines.find_map(|line| plain_value(line.get(column..)?, key))
}

/// What is behind a key at the beginning of a line, if no template expression is in it.
fn plain_value<'l>(line: &'l str, key: &str) -> Option<&'l str> {
    let value = line.strip_prefix(key)?;
    let value = value.split_once(" #").map_or(value, |(value, _)| value).trim();
    // An anchor stands before the value.
    let value = value.strip_prefix('&').and_then(|rest| rest.split_once(' ')).map_or(value, |(_, value)| value);
    let value = value.trim().trim_matches(['"', '\'']);
    (!value.is_empty() && !value.contains(['{', '$', '<', '@', '%', '['])).then_some(value)
}

/// Whether a document was meant to be a Kubernetes object.
pub(super) fn is_meant_as_manifest(document: &str) -> bool {
    has_key(document, "apiVersion") && has_key(document, "kind") && !has_foreign_versions(document)
}

/// Whether each `apiVersion` is a date or a number, as Azure and Grafana have them, and Kubernetes never does.
fn has_foreign_versions(document: &str) -> bool {
    let is_foreign = |value: &str| {
        let value = value.trim_start_matches([' ', '"', '\'', ':']);
        // An expression in a template of Azure's Resource Manager.
        value.starts_with(char::is_numeric) || value.starts_with("[variables(")
    };
    let behind = document.split("apiVersion").skip(1);
    behind.filter(|rest| rest.starts_with([':', '"'])).all(is_foreign)
}

/// The line `...` in a document, if a manifest follows: a document ends there, and kubectl reads one between two `---`.
pub(super) fn cut_off(document: &str) -> Option<usize> {
    static END: LazyLock<Finder<'_>> = LazyLock::new(|| Finder::new("\n..."));
    let at = END.find_iter(document.as_bytes()).find(|at| {
        let rest = document.get(at + 4..).unwrap_or("");
        let behind = rest.lines().next().unwrap_or("");
        (behind.trim().is_empty() || behind.trim_start_matches(' ').starts_with('#')) && is_meant_as_manifest(rest)
    })?;
    // What stands in a definition or a comment of a template is not printed there.
    let mut actions = document.get(..at)?.split("{{").skip(1).map(|action| action.trim_start_matches(['-', ' ']));
    let is_aside = actions.any(|it| it.starts_with("define ") || it.starts_with("/*") && !it.contains("*/"));
    (!is_aside).then_some(at + 1)
}

/// The first key of a manifest, if that is indented further than a later one: for kubectl the document ends before this.
pub(super) fn indented_start(document: &str) -> Option<Range<usize>> {
    let key_of = |line: &str| {
        let is_it = |key: &&str| line.trim_start_matches(' ').strip_prefix(*key).is_some_and(|it| it.starts_with(':'));
        ["apiVersion", "kind", "metadata", "spec", "data", "resources"].into_iter().find(is_it)
    };
    let mut lines = document.split_inclusive('\n');
    let first =
        lines.find(|line| !line.starts_with("---") && !matches!(line.trim().chars().next(), None | Some('#')))?;
    let column = Some(crate::yaml::indentation(first)).filter(|column| *column > 0)?;
    let key = key_of(first)?;
    let is_cut = lines.any(|line| crate::yaml::indentation(line) < column && key_of(line).is_some());
    let start = first.as_ptr().addr() - document.as_ptr().addr() + column;
    (is_cut && is_meant_as_manifest(document)).then(|| start..start + key.len())
}

/// Whether a document holds nothing but a header such as `%YAML 1.1`, and the file has objects behind it. One of their
/// names may be misspelled.
pub(super) fn is_header_of_manifest(document: &str, file: &str) -> bool {
    let mut lines = document.lines();
    lines.all(|line| line.is_empty() || ["%", "#", "---"].iter().any(|mark| line.starts_with(mark)))
        && ["apiVersion", "kind"].iter().any(|key| has_key(file, key))
        && ["metadata", "spec"].iter().any(|key| has_key(file, key))
}

fn has_key(document: &str, key: &str) -> bool {
    // Its first key may be in the line of the separator by mistake.
    let document = document.strip_prefix("---").unwrap_or(document);
    document.split(['\n', '{', ',']).any(|field| {
        let field = field.trim_start_matches('\u{feff}').trim_start_matches([' ', '"']);
        field.strip_prefix(key).is_some_and(|rest| rest.starts_with(':') || rest.starts_with("\":"))
    })
}

/// `@NAME@`, `%NAME%`, `{NAME}`, `<WRITE A NAME>`, and `APP_IMAGE` or `$APP_LABELS` where a key would be, perhaps with a
/// default behind it: `APP_IMAGE|-image: app:1-|`; and values that YAML refuses for their marks: `:env:`, `%s`, `%(env)s`,
/// `@name@`, Bazel's `{@//app:push}`. A line that is all `${...}` or `__name__` stands for a block.
fn has_placeholder(line: &str) -> bool {
    let upper = |text: &str| {
        text.len() > 2
            && text.bytes().all(|byte| byte.is_ascii_uppercase() || byte.is_ascii_digit() || byte == b'_')
            && text.starts_with(|first: char| first.is_ascii_uppercase())
    };
    let between = |open, close| enclosed(line, open, close).any(|(name, _)| upper(name));
    // `- <EDIT: the namespace>`
    let item = line.trim().trim_start_matches("- ");
    let is_request = item.starts_with('<') && item.ends_with('>') && item.contains(char::is_uppercase);
    let name = item.split_once('|').map_or(item, |(name, _)| name);
    let variable = name.strip_prefix('$').map(|name| name.trim_start_matches('{').trim_end_matches('}'));
    let is_in = |text: &str, open: &str, close: &str| {
        text.strip_prefix(open).and_then(|rest| rest.strip_suffix(close)).is_some_and(|inner| !inner.is_empty())
    };
    let is_alone = variable.is_some_and(upper)
        || name.contains('_') && upper(&name.replace('-', "_"))
        || is_in(item, "${", "}")
        || is_in(item, "@", "@")
        || is_in(item, "__", "__");
    let value = item.split_once(": ").map_or("", |(_, value)| value.trim());
    let is_marked = value.ends_with(':') && has_word_in_colons(value)
        || value.strip_prefix('@').and_then(|rest| rest.split_once('@')).is_some_and(|(name, _)| !name.contains(' '))
        // Not a format of dates, as `%Y%m%d` is.
        || value.strip_prefix('%').and_then(|rest| rest.split_once('%')).is_some_and(|(name, rest)| name.len() > 2 && !name.contains(' ') && !rest.starts_with(char::is_alphanumeric))
        || value.starts_with("[[") && value.contains("]]") && !value.ends_with(']')
        || value.starts_with(['[', '{']) && value.contains("${") && !value.contains(['"', '\''])
        || is_in(value, "${", "}") && value.contains(" : ")
        || ["%s", "%d", "%v", "%(", "%{", "{@"].iter().any(|mark| value.starts_with(mark));
    is_request
        || is_alone
        || is_marked
        || between('@', '@')
        || between('%', '%')
        || between('{', '}')
        || has_glued_name(line)
}

/// `{name}-staging` and `[name]-staging`, which are no YAML: behind a mapping or a list nothing else belongs to the value.
fn has_glued_name(line: &str) -> bool {
    let is_inside = |c: char| c.is_ascii_alphanumeric() || c == '_';
    let is_glued = |rest: &str| rest.starts_with(|c: char| is_inside(c) || "-./".contains(c));
    let is_name = |(name, rest): (&str, &str)| !name.is_empty() && name.chars().all(is_inside) && is_glued(rest);
    // Patterns and scripts have brackets, too, but seldom begin with them.
    let value = line.split_once(": ").map_or(line, |(_, value)| value).trim_start_matches([' ', '-']);
    enclosed(line, '{', '}').any(is_name)
        || value.starts_with('[') && enclosed(value, '[', ']').next().is_some_and(is_name)
}

/// What stands between two marks, and behind the second one.
fn enclosed(line: &str, open: char, close: char) -> impl Iterator<Item = (&str, &str)> {
    let behind = line.match_indices(open).filter_map(move |(at, _)| line.get(at + open.len_utf8()..));
    behind.filter_map(move |rest| rest.split_once(close))
}

/// Whether a text is what `kubectl get` prints without `-o yaml`: a heading in capitals, with a name among them.
pub(super) fn is_table(text: &str) -> bool {
    let heading = text.lines().next().unwrap_or("");
    let is_capital = |c: char| c.is_ascii_uppercase() || " -()/".contains(c);
    heading.starts_with("NAME") && heading.contains("   ") && heading.chars().all(is_capital)
}

#[cfg(test)]
mod tests {
    use super::{has_template_node, is_template, template_of, ytt_code};

    #[test]
    fn names_where_keys_would_be_are_filled_in_later() {
        for template in [
            "labels:\n  app: web\n  RELEASE_LABEL\n",
            "- name: web\n  WEB_IMAGE|-image: web:1-|\n",
            "a: b\n$MORE\n",
            "name: {name}-staging\n",
            "name: [ShopName]-web\n",
            "- host: [shop].example.com\n",
            "namespace: :env:\n",
            "image: example/web::tag:\n",
            "replicas: %d\n",
            "values: [${zones}]\n",
            "a: b\n__MORE__\n",
            "a: b\n${indent(6, more)}\n",
            "a: b\n  %{ if spot }\n",
            "a: b\n[[- if .More ]]\n",
            "image: [[image]]:latest\n",
            "replicas: @replicas@\n",
            "image: {@//web:push}\n",
            "password: ***REMOVED***\n",
        ] {
            assert!(is_template(template), "{template}");
        }
        for broken in [
            "labels:\n  app: web\n  release\n",
            "env:\n  - name: WEB_IMAGE\n   value: web\n",
            "a: b\nTODO\n",
            "a: {b: {c}, d: [{e}]\n",
            "args: [\"run\"]-x\n",
            "ports: [80] 81\n",
            "title: [internal] shop\n",
            "a: b: [c]d\n",
            "a: b:\n",
            "a: b: c:\n",
            "role: arn:aws:\n",
            "schedule: @daily\n",
            "args:\n- $(POD_NAME)\n b: c\n",
        ] {
            assert!(!is_template(broken), "{broken}");
        }
    }

    #[test]
    fn comments_are_code_to_ytt_alone() {
        for template in [
            "replicas: #@ data.values.replicas",
            "- #@ item",
            "#@ load(\"@ytt:data\", \"data\")\na: b",
            "a: b\n#@ end\n",
            "#@overlay/match by=\"name\"\n- name: web",
        ] {
            assert!(ytt_code(template).is_some(), "{template}");
        }
        for comment in ["a: b #@ c", "#@ see below\na: b", "#@formatter:off\na: b", "a: b # @c", "a: \"#@c\""] {
            assert_eq!(ytt_code(comment), None, "{comment}");
        }
    }

    #[test]
    fn versions_that_are_dates_are_not_those_of_a_manifest() {
        let is_meant = |version| super::is_meant_as_manifest(&format!("{{\"apiVersion\": \"{version}\", \"kind\": 1"));
        assert_eq!(["v1", "2023-01-01", "[variables('of')]"].map(is_meant), [true, false, false]);
    }

    #[test]
    fn a_template_tells_what_it_will_be() {
        let storefront =
            "kind: Deployment\nmetadata:\n  labels:\n    name: {{ x }}\n  name: storefront # ours\nspec: {{ y }}";
        assert_eq!(template_of(storefront), Some(("Deployment", Some("storefront"))));
        assert_eq!(template_of("kind: Service\nmetadata:\n  name: {{ x }}\n"), Some(("Service", None)));
        assert_eq!(template_of("{{ range .Values.all }}\na: b"), None);
    }

    #[test]
    fn a_template_expression_in_a_text_is_none_of_the_documents() {
        for node in ["{{ x }}", "a:\n  {{- x }}", "- {{ x }}", "a: {{ x }}", "\"a\": {{ x }}"] {
            assert!(has_template_node(node), "{node}");
        }
        for text in ["a: b {{ x }}", "\"legend\": \"Used: {{ x }}\"", "a: \"{{ x }}\""] {
            assert!(!has_template_node(text), "{text}");
        }
    }

    #[test]
    fn a_name_is_found_however_metadata_is_laid_out() {
        let name = |document| super::of_metadata(document, "name:");
        assert_eq!(name("metadata: {namespace: shop, name: till}"), Some("till"));
        assert_eq!(name("metadata:\n# ours\n    labels:\n        name: shop\n    name: till\n"), Some("till"));
        assert_eq!(name("metadata: {labels: {app: web, name: shop}}"), None);
        assert_eq!(name("metadata: {name: till-{{ .Values.zone }}}"), None);
    }
}

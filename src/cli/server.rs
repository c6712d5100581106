//! `lameduck server`: diagnostics, explanations and repairs while typing, by the Language Server Protocol.
//!
//! One thread does one thing after the other. What is open in the editor is checked at once, within all that is around
//! it; the rest of the workspace follows when nothing has come in for a moment, and steps back when something does. Only
//! Helm runs beside it.

mod actions;
mod ahead;
mod changes;
mod check;
mod client;
mod configuration;
mod document;
mod hover;
mod names;
mod pages;
mod position;
mod publish;
mod renderer;
mod status;
mod world;

use std::cell::RefCell;
use std::collections::{BTreeMap, VecDeque};
use std::path::PathBuf;
use std::sync::mpsc::{self, Receiver, RecvTimeoutError};
use std::time::{Duration, Instant};

use gen_lsp_types as lsp;
use lsp_server::{Connection, ErrorCode, Message, Notification, Request, RequestId};
use serde::de::DeserializeOwned;
use serde_json::{Value, json};

pub use super::args::Server as Options;
pub use super::exit::Exit;
use super::exit::Failure;
use super::terminal;
use crate::config;
use crate::lint::File;
use crate::source::{SourceId, Sources, to_u32};
use actions::{FixAll, Wanted};
use client::Client;
use document::{Document, file_of, key};
use publish::Places;
use renderer::{Rendered, Renderer};
use world::{Open, World};

/// How long nothing has to come in until the rest of the workspace is checked.
const REST: Duration = Duration::from_millis(200);

/// Serves the editor on standard input and output until it leaves.
pub(super) fn run(options: &Options) -> Result<Exit, Failure> {
    let (connection, threads) = Connection::stdio();
    let exit = serve(&connection, options);
    drop(connection); // Its end tells the thread that writes that there is no more.
    if let Err(error) = threads.join() {
        return Err(Failure::new(format!("could not talk to the editor: {error}")));
    }
    Ok(exit)
}

/// Serves the editor at the other end until it leaves.
pub fn serve(connection: &Connection, options: &Options) -> Exit {
    let Ok((id, params)) = connection.initialize_start() else { return Exit::Failure };
    let mut client = Client::new(connection, &params, options.verbose);
    let folders = folders(&params);
    for folder in &folders {
        client.know(folder);
    }
    let result = json!({
        "capabilities": capabilities(&client),
        "serverInfo": { "name": env!("CARGO_PKG_NAME"), "version": env!("CARGO_PKG_VERSION") },
    });
    if connection.initialize_finish(id, result).is_err() {
        return Exit::Failure;
    }
    let (sender, events) = mpsc::channel();
    let (messages, news) = (connection.receiver.clone(), sender.clone());
    std::thread::spawn(move || {
        let is_heard = messages.iter().all(|message| news.send(Event::Said(message)).is_ok());
        // Nobody may be waiting any more.
        let _ = is_heard && news.send(Event::Left).is_ok();
    });
    let mut server = Server {
        client,
        options: options.clone(),
        folders: folders.iter().filter_map(file_of).collect(),
        world: World::default(),
        alone: BTreeMap::new(),
        open: BTreeMap::new(),
        twins: Vec::new(),
        published: BTreeMap::new(),
        status: Value::Null,
        renderer: Renderer::new(sender),
        rest_is_stale: true,
        is_leaving: false,
    };
    server.watch();
    server.explore();
    server.work(&events)
}

/// What the server waits for.
enum Event {
    Said(Message),
    /// The editor is gone.
    Left,
    Rendered(Rendered),
}

/// What has come in.
#[derive(Default)]
struct Inbox {
    messages: VecDeque<Message>,
    rendered: Option<Rendered>,
    has_left: bool,
}

impl Inbox {
    fn put(&mut self, event: Event) {
        match event {
            Event::Said(message) => self.messages.push_back(message),
            Event::Left => self.has_left = true,
            Event::Rendered(rendered) => self.rendered = Some(rendered),
        }
    }

    fn is_empty(&self) -> bool {
        self.messages.is_empty() && self.rendered.is_none() && !self.has_left
    }
}

fn capabilities(client: &Client<'_>) -> lsp::ServerCapabilities {
    lsp::ServerCapabilities {
        position_encoding: Some(client.encoding.kind()),
        text_document_sync: Some(lsp::TextDocumentSync::Options(lsp::TextDocumentSyncOptions {
            open_close: Some(true),
            change: Some(lsp::TextDocumentSyncKind::Incremental),
            save: Some(lsp::Save::Bool(true)),
            ..lsp::TextDocumentSyncOptions::default()
        })),
        hover_provider: Some(lsp::HoverProvider::Bool(true)),
        document_link_provider: Some(lsp::DocumentLinkOptions::default()),
        completion_provider: Some(lsp::CompletionOptions {
            trigger_characters: Some([" ", "[", ",", "-"].map(str::to_owned).to_vec()),
            ..lsp::CompletionOptions::default()
        }),
        code_action_provider: Some(lsp::CodeActionProvider::CodeActionOptions(lsp::CodeActionOptions {
            code_action_kinds: Some(vec![lsp::CodeActionKind::QuickFix, actions::FIX_ALL]),
            resolve_provider: Some(true),
            ..lsp::CodeActionOptions::default()
        })),
        workspace: Some(lsp::WorkspaceOptions {
            workspace_folders: Some(lsp::WorkspaceFoldersServerCapabilities {
                supported: Some(true),
                change_notifications: Some(lsp::ChangeNotifications::Bool(true)),
            }),
            ..lsp::WorkspaceOptions::default()
        }),
        ..lsp::ServerCapabilities::default()
    }
}

/// The folders of the workspace; older editors have one at most.
fn folders(params: &Value) -> Vec<lsp::Uri> {
    let many = params.get("workspaceFolders").and_then(Value::as_array);
    let uris: Vec<&Value> = match many {
        Some(folders) => folders.iter().filter_map(|folder| folder.get("uri")).collect(),
        None => params.get("rootUri").into_iter().collect(),
    };
    uris.into_iter().filter_map(|uri| lsp::Uri::parse(uri.as_str()?).ok()).collect()
}

struct Server<'c> {
    client: Client<'c>,
    options: Options,
    folders: Vec<PathBuf>,
    /// What is in the folders.
    world: World,
    /// Texts that are not of the folders, each for itself.
    alone: BTreeMap<String, World>,
    open: Open,
    /// Texts that are open twice, by two names for one file: those that were not changed last.
    twins: Vec<Document>,
    /// What the editor shows, by file, and what it called this then. Without those that have nothing.
    published: BTreeMap<String, (lsp::Uri, Vec<lsp::Diagnostic>)>,
    /// What the editor was told about the server.
    status: Value,
    /// What is rendered beside everything else.
    renderer: Renderer,
    /// Whether something has changed since the files that are not open were checked.
    rest_is_stale: bool,
    /// Whether the editor has asked for the end.
    is_leaving: bool,
}

impl Server<'_> {
    fn work(&mut self, events: &Receiver<Event>) -> Exit {
        let inbox = RefCell::new(Inbox::default());
        let has_more = || {
            let mut inbox = inbox.borrow_mut();
            for event in events.try_iter() {
                inbox.put(event);
            }
            !inbox.is_empty()
        };
        loop {
            if !has_more() {
                self.check_open();
                let is_due = (self.rest_is_stale || self.renderer.is_due()) && !self.is_leaving;
                let next = if is_due { events.recv_timeout(REST) } else { events.recv().map_err(Into::into) };
                match next {
                    Ok(event) => inbox.borrow_mut().put(event),
                    Err(RecvTimeoutError::Timeout) => {
                        self.render_charts();
                        if self.rest_is_stale {
                            self.check_rest(&has_more);
                        }
                        continue;
                    }
                    Err(RecvTimeoutError::Disconnected) => return Exit::Findings,
                }
                has_more();
            }
            let rendered = inbox.borrow_mut().rendered.take();
            if let Some(rendered) = rendered {
                self.take_rendered(rendered);
                continue;
            }
            self.cancel(&mut inbox.borrow_mut().messages);
            let next = inbox.borrow_mut().messages.pop_front();
            match next {
                Some(Message::Notification(notification)) if notification.method == "exit" => {
                    return if self.is_leaving { Exit::Clean } else { Exit::Findings };
                }
                Some(Message::Notification(notification)) => self.hear(notification),
                Some(Message::Request(request)) => self.reply(request),
                // An editor that is gone without a word is an error for those who started it.
                None if inbox.borrow().has_left => return Exit::Findings,
                Some(Message::Response(_)) | None => {}
            }
        }
    }

    /// Answers requests that wait, and that the editor no longer wants.
    fn cancel(&self, waiting: &mut VecDeque<Message>) {
        let cancelled: Vec<RequestId> = waiting
            .iter()
            .filter_map(|message| match message {
                Message::Notification(notification) if notification.method == "$/cancelRequest" => {
                    serde_json::from_value(notification.params.get("id")?.clone()).ok()
                }
                _ => None,
            })
            .collect();
        if cancelled.is_empty() {
            return;
        }
        waiting.retain(|message| match message {
            Message::Request(request) if cancelled.contains(&request.id) => {
                self.client.refuse(request.id.clone(), ErrorCode::RequestCanceled, "cancelled".to_owned());
                false
            }
            _ => true,
        });
    }

    fn hear(&mut self, Notification { method, params }: Notification) {
        self.client.trace(|| format!("notification {method}"));
        let understood = match method.as_str() {
            "textDocument/didOpen" => parse(params).map(|params| self.opened(params)),
            "textDocument/didChange" => parse(params).map(|params| self.changed(params)),
            "textDocument/didSave" => parse(params).map(|params| self.saved(&params)),
            "textDocument/didClose" => parse(params).map(|params| self.closed(&params)),
            "workspace/didChangeWatchedFiles" => parse(params).map(|params| self.watched(&params)),
            "workspace/didChangeWorkspaceFolders" => parse(params).map(|params| self.moved(&params)),
            _ => Ok(()),
        };
        if let Err(why) = understood {
            self.client.log(lsp::MessageType::Error, format!("did not understand {method}: {why}"));
        }
    }

    fn reply(&mut self, Request { id, method, params }: Request) {
        let started = Instant::now();
        let result = match method.as_str() {
            _ if self.is_leaving => Err((ErrorCode::InvalidRequest, "the server was shut down".to_owned())),
            "shutdown" => {
                self.is_leaving = true;
                Ok(Value::Null)
            }
            "textDocument/codeAction" => asked(params).map(|params| self.actions(&params)),
            "codeAction/resolve" => asked(params).map(|action| self.resolve(action)),
            "textDocument/completion" => asked(params).map(|params| self.complete(&params)),
            "textDocument/documentLink" => asked(params).map(|params| self.links(&params)),
            "textDocument/hover" => asked(params).map(|params| self.hover(&params)),
            _ => Err((ErrorCode::MethodNotFound, format!("lameduck does not know {method}"))),
        };
        match result {
            Ok(result) => self.client.answer(id, result),
            Err((code, why)) => self.client.refuse(id, code, why),
        }
        self.client.trace(|| format!("request {method}: {:?}", started.elapsed()));
    }

    fn actions(&mut self, params: &lsp::CodeActionParams) -> Value {
        // They are about what is in the editor now.
        self.check_open();
        let uri = &params.text_document.uri;
        let path = key(uri);
        let wanted = Wanted(params);
        if let Some(report) = self.world.mistakes.as_ref().filter(|_| self.is_setting(&path)) {
            let source = |id: SourceId| report.sources.get(id.0 as usize);
            let here = |one: &&crate::report::Diagnostic| {
                source(one.finding.span.source).is_some_and(|source| source.location() == path)
            };
            let found: Vec<_> = report.diagnostics.iter().filter(here).cloned().collect();
            let Some(file) = found.first().map(|first| first.finding.span.source) else { return json!([]) };
            let places = Places { source: &source, open: &self.open, client: &self.client };
            let sources = Sources::from(&*report.sources);
            return client::json(&actions::quick_fixes(&found, file, &sources, &wanted, &places));
        }
        let Some(document) = self.open.get(&path) else { return json!([]) };
        let world = self.alone.get(&path).unwrap_or(&self.world);
        let source = |id| world.workspace.file(id).map(File::source);
        let places = Places { source: &source, open: &self.open, client: &self.client };
        let Some(file) = world.workspace.id(&path) else { return json!([]) };
        let mut all = actions::quick_fixes(&document.found, file, &world.workspace.sources(), &wanted, &places);
        match FixAll::of(&document.found, &wanted, &self.client) {
            // What is repaired in a chart would have to be rendered to be proven.
            _ if self.renderer.reads(&path) => {}
            FixAll::Not => {}
            FixAll::Later => all.push(actions::fix_all_later(uri)),
            FixAll::Now => all.extend(self.fix_all(&path)),
        }
        client::json(&all)
    }

    /// The edits of an action that somebody has chosen.
    fn resolve(&mut self, action: lsp::CodeAction) -> Value {
        let uri = action.data.as_ref().and_then(|data| lsp::Uri::parse(data.get("uri")?.as_str()?).ok());
        let found = uri.and_then(|uri| self.fix_all(&key(&uri)));
        client::json(&found.unwrap_or(action))
    }

    fn fix_all(&mut self, path: &str) -> Option<lsp::CodeAction> {
        if let Some(document) = self.open.get_mut(path)
            && document.pages.take().is_some()
        {
            // Its documents are not in their order, and are about to be.
            document.same = (0, 0);
            self.take(path);
        }
        let alone = self.alone.get_mut(path);
        let world = alone.unwrap_or(&mut self.world);
        let id = world.workspace.id(path)?;
        actions::fix_all(world, id, &self.open, &self.client)
    }

    fn links(&self, params: &lsp::DocumentLinkParams) -> Value {
        let path = key(&params.text_document.uri);
        let world = self.alone.get(&path).unwrap_or(&self.world);
        let source = |id| world.workspace.file(id).map(File::source);
        let places = Places { source: &source, open: &self.open, client: &self.client };
        let file = world.workspace.id(&path).and_then(|id| world.workspace.file(id));
        client::json(&file.map_or_default(|file| names::links(file, &places)))
    }

    fn hover(&self, params: &lsp::HoverParams) -> Value {
        let lsp::TextDocumentPositionParams { text_document, position } = &params.text_document_position_params;
        let path = key(&text_document.uri);
        let Some(document) = self.open.get(&path) else { return Value::Null };
        let offset = to_u32(self.client.encoding.offset(&document.text, *position));
        if self.is_setting(&path) {
            return client::json(&configuration::hover(&document.text, offset as usize, &self.client));
        }
        let world = self.alone.get(&path).unwrap_or(&self.world);
        let Some(id) = world.workspace.id(&path) else { return Value::Null };
        let offset = match (&document.pages, &document.ahead) {
            (Some(pages), _) => pages.read_at(offset),
            (None, Some(ahead)) => match ahead.known_at(offset) {
                Some(offset) => offset,
                None => return Value::Null,
            },
            (None, None) => offset,
        };
        let source = |id| world.workspace.file(id).map(File::source);
        let places = Places { source: &source, open: &self.open, client: &self.client };
        client::json(&hover::hover(world, id, offset, &places))
    }

    fn complete(&self, params: &lsp::CompletionParams) -> Value {
        let lsp::TextDocumentPositionParams { text_document, position } = &params.text_document_position_params;
        let path = key(&text_document.uri);
        let Some(document) = self.open.get(&path).filter(|_| self.is_setting(&path)) else { return Value::Null };
        let offset = self.client.encoding.offset(&document.text, *position);
        configuration::complete(&document.text, offset, &self.client)
    }

    /// Whether a file holds settings.
    fn is_setting(&self, path: &str) -> bool {
        config::is_config(path)
            || self.world.configurations.iter().any(|file| *crate::cli::paths::slashes(file) == *path)
    }
}

/// The parameters of a request, or why it is refused.
fn asked<P: DeserializeOwned>(params: Value) -> Result<P, (ErrorCode, String)> {
    parse(params).map_err(|why| (ErrorCode::InvalidParams, why))
}

fn parse<P: DeserializeOwned>(params: Value) -> Result<P, String> {
    serde_json::from_value(params).map_err(|error| error.to_string())
}

//! The only place that prints. Much of what is printed was typed by strangers, so control characters are escaped here,
//! in the form of Rust's string literals: `\n`, `\u{1b}`.

pub(crate) mod columns;
pub(crate) mod generated_secrets;
pub(crate) mod list;
pub(crate) mod result;
pub(crate) mod streamed_list;

use registry::types::unsafe_chars::is_unprintable;
use serde_json::Value;
use std::{
    collections::BTreeSet,
    fmt::Write as _,
    io,
    io::{IsTerminal, Write},
    sync::atomic::{AtomicBool, Ordering},
    time::{Duration, Instant},
};

/// How often progress is reported if standard error is not a terminal.
const PROGRESS_EVERY: Duration = Duration::from_secs(10);

/// How many characters of a value from a file, or of a message that quotes it, are printed.
const EXCERPT_CHARS_MAX: usize = 1000;

/// Whether `--json` was given. Standard error then carries an error as JSON, and no progress lines.
static IS_JSON: AtomicBool = AtomicBool::new(false);

pub fn set_json(is_json: bool) {
    IS_JSON.store(is_json, Ordering::Relaxed);
}

/// Prints human-readable text to standard output.
pub fn text(text: &str) -> io::Result<()> {
    write(escape(text, &['\n']).as_bytes())
}

/// Prints a part of a long command's text before the command ends. With `--json`, it prints nothing.
pub fn interim(part: &str) {
    if !IS_JSON.load(Ordering::Relaxed) {
        // a reader that stops early must not stop the work
        let _ = text(part);
    }
}

/// Prints a [`note`] that is no error. With `--json`, it prints nothing.
pub fn aside(message: &str) {
    if !IS_JSON.load(Ordering::Relaxed) {
        note(message);
    }
}

/// Prints a JSON document to standard output.
pub fn json(json: &str) -> io::Result<()> {
    write(escape_json(json).as_bytes())
}

/// Prints the content of a file to standard output. A file or a pipe gets it unchanged; a terminal does not.
pub fn data(bytes: &[u8]) -> io::Result<()> {
    if !io::stdout().is_terminal() {
        return write(bytes);
    }
    write(escape(&String::from_utf8_lossy(bytes).replace("\r\n", "\n"), &['\n', '\t']).as_bytes())
}

/// Prints a file that is not text. With `--json`, the response is printed instead.
pub fn binary(bytes: &[u8]) -> Result<(), result::CliError> {
    use result::CliError;
    match (IS_JSON.load(Ordering::Relaxed), io::stdout().is_terminal()) {
        (true, _) => Ok(()),
        (false, true) => {
            Err(CliError::Usage("this is a binary file: redirect the output, as in > FILE".into()))
        }
        (false, false) => write(bytes).map_err(|error| CliError::Failed(format!("standard output: {error}"))),
    }
}

fn write(bytes: &[u8]) -> io::Result<()> {
    let mut out = io::stdout().lock();
    out.write_all(bytes).and_then(|()| out.flush())
}

/// Prints a message to standard error. Lines after the first are indented, so none passes for a message of its own.
pub fn note(message: &str) {
    let mut text = String::new();
    for (n, line) in message.trim_end_matches('\n').split('\n').enumerate() {
        let indent = if n == 0 || line.is_empty() || line.starts_with("  ") { "" } else { "  " };
        text += &format!("{indent}{}\n", one_line(line));
    }
    write_error(&text);
}

/// Prints a JSON document to standard error.
pub fn json_error(json: &str) {
    write_error(&(escape_json(json) + "\n"));
}

/// Prints the output of the command-line parser: an error, which may quote an argument, or the help.
/// Returns the exit status.
pub fn usage(error: &clap::Error) -> u8 {
    if !error.use_stderr() {
        let _ = error.print();
        return 0;
    }
    write_error(&escape(&error.render().to_string(), &['\n']));
    2
}

/// Prints a prompt to standard error.
pub fn prompt(prompt: &str) {
    write_error(&one_line(prompt));
}

/// Ignores errors: there is no other place to report them.
fn write_error(text: &str) {
    let _ = io::stderr().write_all(text.as_bytes());
}

/// All that another program has printed.
pub fn text_of_child(child: &std::process::Output) -> String {
    String::from_utf8_lossy(&[child.stdout.as_slice(), child.stderr.as_slice()].concat()).into_owned()
}

/// Whether standard output is a terminal.
pub fn is_terminal() -> bool {
    io::stdout().is_terminal()
}

/// Whether standard error is a terminal.
pub fn is_interactive() -> bool {
    io::stderr().is_terminal()
}

/// The progress of long work, on standard error. A terminal gets one line that changes; a log gets a line now and then.
#[derive(Debug)]
pub struct Progress {
    printed: Instant,
    is_line_open: bool,
}

impl Default for Progress {
    fn default() -> Progress {
        Progress { printed: Instant::now(), is_line_open: false }
    }
}

impl Progress {
    pub fn show(&mut self, status: &str) {
        if is_interactive() {
            write_error(&format!("\r{}\u{1b}[K", one_line(status)));
            self.is_line_open = true;
        } else if self.printed.elapsed() >= PROGRESS_EVERY && !IS_JSON.load(Ordering::Relaxed) {
            note(status);
            self.printed = Instant::now();
        }
    }
}

impl Drop for Progress {
    fn drop(&mut self) {
        if self.is_line_open {
            write_error("\n");
        }
    }
}

/// A value with its line breaks and other control characters escaped.
pub fn one_line(value: &str) -> String {
    escape(value, &[])
}

/// A text without its middle, if it is long. A message has its cause after the value that it quotes.
pub fn excerpt(text: &str) -> String {
    let count = text.chars().count();
    if count <= EXCERPT_CHARS_MAX {
        return text.to_owned();
    }
    let start: String = text.chars().take(EXCERPT_CHARS_MAX / 2).collect();
    let end: String = text.chars().skip(count - EXCERPT_CHARS_MAX / 2).collect();
    format!("{start}… ({} more characters) …{end}", count - EXCERPT_CHARS_MAX)
}

/// A value from a file, fit for one line of a report.
pub fn short_line(value: &str) -> String {
    one_line(&excerpt(value))
}

fn escape(text: &str, kept: &[char]) -> String {
    let mut escaped = String::with_capacity(text.len());
    for c in text.chars() {
        if is_unprintable(c) && !kept.contains(&c) {
            escaped.extend(c.escape_default());
        } else {
            escaped.push(c);
        }
    }
    escaped
}

/// JSON escapes only the C0 controls by itself. The others can stand only in strings, where an escape means the same.
fn escape_json(json: &str) -> String {
    let mut escaped = String::with_capacity(json.len());
    for c in json.chars() {
        if is_unprintable(c) && c != '\n' {
            let _ = write!(escaped, "\\u{:04x}", u32::from(c));
        } else {
            escaped.push(c);
        }
    }
    escaped
}

/// Escapes the line breaks that came into `text` with a value of `json`, the same output as JSON. So a value can't
/// forge a line, however the text was put together.
pub fn escape_embedded_newlines(mut text: String, json: &str) -> String {
    if !json.contains("\\n") {
        return text;
    }
    let Ok(document) = serde_json::from_str(json) else { return text };
    let mut values = BTreeSet::new();
    multiline_values(&document, &mut values);
    // searching the whole text for each value would take quadratic time
    let lines: BTreeSet<&str> = text.split('\n').collect();
    let begins_a_line = |start: &str| lines.range(start..).next().is_some_and(|line| line.starts_with(start));
    let mut suspects: Vec<&str> =
        values.into_iter().filter(|value| later_line(value).is_some_and(begins_a_line)).collect();
    suspects.sort_by_key(|value| std::cmp::Reverse(value.len()));
    for value in suspects {
        text = text.replace(value, &one_line(value));
    }
    text
}

fn later_line(value: &str) -> Option<&str> {
    value.split('\n').skip(1).find(|line| !line.trim().is_empty())
}

fn multiline_values<'v>(value: &'v Value, found: &mut BTreeSet<&'v str>) {
    match value {
        Value::String(text) if text.contains('\n') => found.extend([text.as_str(), text.trim()]),
        Value::Array(items) => items.iter().for_each(|item| multiline_values(item, found)),
        Value::Object(fields) => fields.values().for_each(|field| multiline_values(field, found)),
        _ => {}
    }
}

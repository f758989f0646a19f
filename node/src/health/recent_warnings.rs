//! Keeps the last warnings and errors of this process's log, for the control panel.

use operations::{cluster::NodeWarning, values::DateTime};
use parking_lot::Mutex;
use tracing::{Event, Level, Subscriber};
use tracing_subscriber::{
    Layer,
    fmt::{
        FormatFields,
        format::{DefaultFields, Writer},
    },
    layer::Context,
};

pub const WARNINGS_MAX: usize = 10;
pub const WARNING_CHARS_MAX: usize = 300;

/// Newest first.
static WARNINGS: Mutex<Vec<NodeWarning>> = Mutex::new(Vec::new());

pub fn all() -> Vec<NodeWarning> {
    WARNINGS.lock().clone()
}

/// The beginning of a text, on one line and without control characters.
pub fn printable(text: &str, chars_max: usize) -> String {
    text.chars().take(chars_max).map(|c| if c.is_control() { ' ' } else { c }).collect()
}

pub struct WarningRecorder;

impl<S: Subscriber> Layer<S> for WarningRecorder {
    fn on_event(&self, event: &Event<'_>, _: Context<'_, S>) {
        let mut text = String::new();
        if *event.metadata().level() > Level::WARN
            || DefaultFields::new().format_fields(Writer::new(&mut text), event).is_err()
        {
            return;
        }
        let time = DateTime(crate::registry_clock::now());
        let text = printable(&text, WARNING_CHARS_MAX);

        // A warning that repeats must not push out the others.
        let mut warnings = WARNINGS.lock();
        warnings.retain(|earlier| earlier.text != text);
        warnings.insert(0, NodeWarning { time, text });
        warnings.truncate(WARNINGS_MAX);
    }
}

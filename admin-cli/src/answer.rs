//! The result of a command: an answer to print, or the reason for a failure. Both have an exit status.

use crate::output;
use admin::{
    CallError,
    wire::{Failure, Kind},
};
use backup::BackupError;
use serde::Serialize;
use std::{fmt, io};

/// The exit status of a command that waits for a second person.
const WAITS: u8 = 4;

/// An answer as JSON and as text, each with its final newline.
#[derive(Debug)]
pub struct Answer {
    pub json: String,
    pub text: String,
    /// The exit status: 0 if everything was done.
    pub status: u8,
    /// Whether the text is the content of a file.
    pub is_data: bool,
}

impl Answer {
    /// An answer with a text for people.
    pub fn new<T: Serialize>(reply: &T, text: impl Into<String>) -> Result<Answer, Stop> {
        let Answer { json, text, status, .. } = Answer::data(reply, text)?;
        Ok(Answer { text: output::confine_values(text, &json), json, status, is_data: false })
    }

    /// An answer whose text is meant for a file, such as CSV, XML or TOML. It is not escaped, except at a terminal.
    pub fn data<T: Serialize>(reply: &T, text: impl Into<String>) -> Result<Answer, Stop> {
        let json = serde_json::to_string_pretty(reply).map_err(|e| Stop::Failed(e.to_string()))?;
        let mut text = text.into();
        if !text.ends_with('\n') {
            text.push('\n');
        }
        Ok(Answer { json: json + "\n", text, status: 0, is_data: true })
    }

    /// The answer of a command that has printed everything already.
    pub fn empty() -> Answer {
        Answer { json: String::new(), text: String::new(), status: 0, is_data: false }
    }

    pub fn print(&self, as_json: bool) -> io::Result<()> {
        match (as_json, self.is_data) {
            (true, _) => output::json(&self.json),
            (false, true) => output::data(self.text.as_bytes()),
            (false, false) => output::text(&self.text),
        }
    }

    #[must_use]
    pub fn complete(self, complete: bool) -> Answer {
        Answer { status: if complete { 0 } else { 1 }, ..self }
    }

    /// Marks the command as planned: a second person must approve it.
    #[must_use]
    pub fn waiting(self) -> Answer {
        Answer { status: WAITS, ..self }
    }
}

/// Why a command failed.
#[derive(Debug)]
pub enum Stop {
    /// The command line is wrong, or a file that it refers to.
    Usage(String),
    /// It failed on this machine, before a node was asked.
    Failed(String),
    Call(CallError),
}

impl From<CallError> for Stop {
    fn from(error: CallError) -> Stop {
        Stop::Call(error)
    }
}

impl From<BackupError> for Stop {
    fn from(error: BackupError) -> Stop {
        Stop::Failed(error.to_string())
    }
}

impl Stop {
    pub fn status(&self) -> u8 {
        match self {
            Stop::Usage(_) => 2,
            Stop::Call(CallError::Unreachable { .. }) => 3,
            Stop::Call(CallError::Failed(failure)) if failure.kind == Kind::Unavailable => 3,
            Stop::Call(CallError::Failed(failure)) if failure.kind == Kind::Waiting => WAITS,
            Stop::Failed(_) | Stop::Call(_) => 1,
        }
    }

    /// The node's failure as it was sent, or a local failure in the same form.
    pub fn json(&self) -> String {
        let reason = match self {
            Stop::Usage(_) => "usage",
            Stop::Failed(_) => "failed",
            Stop::Call(CallError::Unreachable { .. }) => "unreachable",
            Stop::Call(CallError::Broken { .. }) => "connection_broken",
            Stop::Call(CallError::Garbled(_)) => "garbled",
            Stop::Call(CallError::Failed(failure)) => return form(failure),
        };
        let kind = match self {
            Stop::Usage(_) => Kind::BadRequest,
            Stop::Call(CallError::Unreachable { .. }) => Kind::Unavailable,
            Stop::Call(CallError::Broken { .. }) => Kind::Unknown,
            _ => Kind::Internal,
        };
        form(&Failure::new(kind, reason, self.to_string()))
    }
}

fn form(failure: &Failure) -> String {
    serde_json::to_string_pretty(failure).unwrap_or_else(|_| failure.to_string())
}

impl fmt::Display for Stop {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Stop::Usage(why) | Stop::Failed(why) => f.write_str(why),
            Stop::Call(error) => error.fmt(f),
        }
    }
}

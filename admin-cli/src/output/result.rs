//! The result of a command: output to print, or an error. Both have an exit status.

use crate::output;
use admin::CallError;
use backup::BackupError;
use operations::{ApiError, api_error::ApiErrorKind, operation::Receipt};
use serde::Serialize;
use std::io;

/// The exit status of a command that waits for four-eyes approval.
const EXIT_AWAITING_APPROVAL: u8 = 4;
/// The text of a command that asks for what is so already.
pub const UNCHANGED: &str = "Already up to date. Nothing was changed.";

/// A command's output as JSON and as text, each with its final newline.
#[derive(Debug)]
pub struct CommandOutput {
    pub json: String,
    pub text: String,
    /// The exit status: 0 if everything was done.
    pub status: u8,
    /// Whether the text is the content of a file.
    pub is_data: bool,
    /// For standard error, after the output. With `--json`, it is JSON.
    pub note: Option<String>,
}

impl CommandOutput {
    /// Output with a human-readable text.
    pub fn new<T: Serialize>(reply: &T, text: impl Into<String>) -> Result<CommandOutput, CliError> {
        let CommandOutput { json, text, status, .. } = CommandOutput::data(reply, text)?;
        Ok(CommandOutput {
            text: output::escape_embedded_newlines(text, &json),
            json,
            status,
            is_data: false,
            note: None,
        })
    }

    /// The output of a write: what was done, and its svTRID.
    pub fn receipt(receipt: &Receipt, what: &str) -> Result<CommandOutput, CliError> {
        Ok(CommandOutput::new(receipt, format!("{what} (svTRID {})", receipt.svtrid))?
            .or_unchanged(receipt.unchanged)
            .with_lines(&receipt.charges)
            .with_warnings(&receipt.warnings))
    }

    /// Replaces the text of a write, if the node has found nothing to change.
    #[must_use]
    pub fn or_unchanged(self, is_unchanged: bool) -> CommandOutput {
        if is_unchanged { CommandOutput { text: format!("{UNCHANGED}\n"), ..self } } else { self }
    }

    #[must_use]
    pub fn with_lines(mut self, lines: &[String]) -> CommandOutput {
        self.text.extend(lines.iter().map(|line| format!("{line}\n")));
        self
    }

    /// Adds a line for each warning to the text.
    #[must_use]
    pub fn with_warnings(mut self, warnings: &[String]) -> CommandOutput {
        self.text.extend(warnings.iter().map(|warning| format!("Warning: {warning}\n")));
        self
    }

    /// Output whose text is meant for a file, such as CSV, XML or TOML. It is not escaped, except at a terminal.
    pub fn data<T: Serialize>(reply: &T, text: impl Into<String>) -> Result<CommandOutput, CliError> {
        let json = serde_json::to_string_pretty(reply).map_err(|e| CliError::Failed(e.to_string()))?;
        let mut text = text.into();
        if !text.ends_with('\n') {
            text.push('\n');
        }
        Ok(CommandOutput { json: json + "\n", text, status: 0, is_data: true, note: None })
    }

    /// The output of a command that has printed everything already.
    pub fn empty() -> CommandOutput {
        CommandOutput { json: String::new(), text: String::new(), status: 0, is_data: false, note: None }
    }

    pub fn print(&self, as_json: bool) -> io::Result<()> {
        match (as_json, self.is_data) {
            (true, _) => output::json(&self.json)?,
            (false, true) => output::data(self.text.as_bytes())?,
            (false, false) => output::text(&self.text)?,
        }
        match &self.note {
            Some(note) if as_json => output::json_error(note),
            Some(note) => output::note(note),
            None => {}
        }
        Ok(())
    }

    #[must_use]
    pub fn with_success(self, is_success: bool) -> CommandOutput {
        CommandOutput { status: if is_success { 0 } else { 1 }, ..self }
    }

    /// Marks the command as waiting for four-eyes approval.
    #[must_use]
    pub fn awaiting_approval(self) -> CommandOutput {
        CommandOutput { status: EXIT_AWAITING_APPROVAL, ..self }
    }
}

/// Why a command failed.
#[derive(Debug, thiserror::Error)]
pub enum CliError {
    /// The command line is wrong, or a file that it refers to.
    #[error("{0}")]
    Usage(String),
    /// It failed on this machine, before a request was sent.
    #[error("{0}")]
    Failed(String),
    #[error(transparent)]
    Call(#[from] CallError),
}

impl From<BackupError> for CliError {
    fn from(error: BackupError) -> CliError {
        CliError::Failed(error.to_string())
    }
}

impl CliError {
    pub fn exit_status(&self) -> u8 {
        match self {
            CliError::Usage(_) => 2,
            CliError::Call(CallError::Unreachable { .. }) => 3,
            CliError::Call(CallError::Failed(failure)) if failure.kind == ApiErrorKind::Unavailable => 3,
            CliError::Call(CallError::Failed(failure)) if failure.kind == ApiErrorKind::Waiting => {
                EXIT_AWAITING_APPROVAL
            }
            CliError::Failed(_) | CliError::Call(_) => 1,
        }
    }

    /// The node's error as it was sent, or a local error in the same format.
    pub fn json(&self) -> String {
        let reason = match self {
            CliError::Usage(_) => "usage",
            CliError::Failed(_) | CliError::Call(CallError::Previewed(_)) => "failed",
            CliError::Call(CallError::Unreachable { .. }) => "unreachable",
            CliError::Call(CallError::Broken { .. }) => "connection_broken",
            CliError::Call(CallError::InvalidResponse(_)) => "garbled",
            CliError::Call(CallError::Failed(failure)) => return to_json(failure),
        };
        let kind = match self {
            CliError::Usage(_) => ApiErrorKind::BadRequest,
            CliError::Call(CallError::Unreachable { .. }) => ApiErrorKind::Unavailable,
            CliError::Call(CallError::Broken { .. }) => ApiErrorKind::Unknown,
            _ => ApiErrorKind::Internal,
        };
        to_json(&ApiError::new(kind, reason, self.to_string()))
    }
}

fn to_json(failure: &ApiError) -> String {
    serde_json::to_string_pretty(failure).unwrap_or_else(|_| failure.to_string())
}

//! Prints secrets that were generated here. Nobody else knows them, so they are shown even if their command still waits
//! for four-eyes approval.

use super::result::{CliError, CommandOutput};
use admin::CallError;
use config::command_hint;
use operations::{ApiError, api_error::ApiErrorKind, operation::Receipt};
use serde::Serialize;
use std::path::Path;

#[derive(Clone, Copy, Default, Serialize)]
pub struct GeneratedSecrets<'a> {
    #[serde(skip_serializing_if = "Option::is_none")]
    pub password: Option<&'a str>,
    #[serde(rename = "code_secret", skip_serializing_if = "Option::is_none")]
    pub totp_secret: Option<&'a str>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub token: Option<&'a str>,
    /// The directory with a certificate and its key.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub directory: Option<&'a Path>,
}

/// A command that was not refused.
#[derive(Serialize)]
#[serde(untagged)]
pub enum Submission {
    Done(Receipt),
    AwaitingApproval { waits: ApiError },
}

#[derive(Serialize)]
struct Report<'a> {
    #[serde(flatten)]
    submission: &'a Submission,
    #[serde(flatten)]
    secrets: GeneratedSecrets<'a>,
}

impl Submission {
    pub fn from_result(result: Result<Receipt, impl Into<CliError>>) -> Result<Submission, CliError> {
        match result.map_err(Into::into) {
            Ok(receipt) => Ok(Submission::Done(receipt)),
            Err(CliError::Call(CallError::Failed(waits))) if waits.kind == ApiErrorKind::Waiting => {
                Ok(Submission::AwaitingApproval { waits })
            }
            Err(error) => Err(error),
        }
    }

    /// Whether it repeats a command that is done or waits. Its own secrets were then not stored.
    pub fn is_unchanged(&self) -> bool {
        match self {
            Submission::Done(receipt) => receipt.unchanged,
            Submission::AwaitingApproval { waits } => waits.unchanged,
        }
    }

    /// `what` is printed if the command is done.
    pub fn render(&self, what: &str, secrets: GeneratedSecrets<'_>) -> Result<CommandOutput, CliError> {
        let secrets = if self.is_unchanged() { GeneratedSecrets::default() } else { secrets };
        let mut text = match self {
            Submission::Done(receipt) => CommandOutput::receipt(receipt, what)?.text,
            Submission::AwaitingApproval { waits } => command_hint::complete(&format!("{waits}\n")),
        };

        if let Some(password) = secrets.password {
            text += &format!("password, shown only now: {password}\n");
        }
        if let Some(token) = secrets.token {
            text += &format!("token, shown only now: {token}\n");
        }
        if let Some(secret) = secrets.totp_secret {
            text += &format!("TOTP secret, shown only now: {secret}\n");
            text += &format!(
                "Put it into an authenticator app, or get a code with: namingo-admin user totp {secret}\n"
            );
        }
        if let Some(directory) = secrets.directory {
            let directory = directory.display();
            text += &format!(
                "{directory} holds the certificate and its key: give it to the user, and keep no copy\n"
            );
        }

        let output = CommandOutput::new(&Report { submission: self, secrets }, text)?;
        Ok(if matches!(self, Submission::Done(_)) { output } else { output.awaiting_approval() })
    }
}

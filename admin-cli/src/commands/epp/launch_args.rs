//! The launch extension (RFC 8334) of the EPP client's commands.

use crate::{input, output::result::CliError};
use clap::Args;
use epp_client::command_xml::{elements, escape};
use std::path::PathBuf;

const LAUNCH: &str = "urn:ietf:params:xml:ns:launch-1.0";
const SIGNED_MARK: &str = "urn:ietf:params:xml:ns:signedMark-1.0";

#[derive(Debug, Args)]
pub struct LaunchArgs {
    /// The launch phase, such as sunrise, landrush or claims
    #[arg(long, value_name = "PHASE")]
    phase: Option<String>,
    /// A signed mark, for sunrise
    #[arg(long, value_name = "FILE", requires = "phase")]
    smd: Option<PathBuf>,
    /// A claims notice: its ID, its expiry, and when it was accepted
    #[arg(long, num_args = 3, value_names = ["ID", "NOT_AFTER", "ACCEPTED"], requires = "phase", action = clap::ArgAction::Set)]
    notice: Vec<String>,
}

impl LaunchArgs {
    /// Empty without a phase.
    pub fn create_element(&self) -> Result<String, CliError> {
        let mut body = match self.phase.as_deref() {
            None => return Ok(String::new()),
            Some(phase @ ("sunrise" | "landrush" | "claims" | "open")) => elements("phase", [phase]),
            Some(name) => format!("<phase name=\"{}\">custom</phase>", escape(name)),
        };
        if let Some(path) = &self.smd {
            let text = input::read_text(path, input::SMALL_FILE_MAX)?;
            let rest = text.rsplit("-----BEGIN ENCODED SMD-----").next().unwrap_or_default();
            let encoded = escape(rest.split("-----END").next().unwrap_or_default());
            body += &format!("<encodedSignedMark xmlns=\"{SIGNED_MARK}\">{encoded}</encodedSignedMark>");
        }
        if !self.notice.is_empty() {
            let values = ["noticeID", "notAfter", "acceptedDate"].into_iter().zip(&self.notice);
            let notice: String = values.map(|(tag, value)| elements(tag, [value.as_str()])).collect();
            body += &format!("<notice>{notice}</notice>");
        }
        Ok(format!("<create xmlns=\"{LAUNCH}\">{body}</create>"))
    }
}

pub fn claims_check_element() -> String {
    format!("<check xmlns=\"{LAUNCH}\" type=\"claims\"><phase>claims</phase></check>")
}

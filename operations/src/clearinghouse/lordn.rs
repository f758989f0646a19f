//! Lists, sends and corrects the reports of registered names.

use crate::{
    ApiError, Context, Mutation, Query,
    operation::Prepared,
    tld::show::find_tld,
    values::{DateTime, Open},
};
use clap::{Args, ValueEnum};
use registry::{
    Command, CommandField, Refusal,
    clearinghouse::lordn::{
        LineCorrection, LordnCorrect, LordnCreate, LordnFile, LordnKind, LordnProof, LordnQueue,
        LordnStateKind, QueuedLine,
    },
    registrar,
};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use storage::{StorageError, View};
use words::words;

/// The most lines that are listed, and the most result codes of a file.
const LISTED_MAX: usize = 200;
const FILES_DEFAULT: u8 = 10;

/// The phase that a LORDN file is about.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema, ValueEnum)]
#[serde(rename_all = "lowercase")]
pub enum LordnPhase {
    Sunrise,
    Claims,
}

impl LordnPhase {
    fn queue(self, view: &View, tld: &str) -> Result<LordnQueue, ApiError> {
        Ok(LordnQueue { tld: find_tld(view, tld)?.0, kind: LordnKind::ALL[self as usize] })
    }
}

/// Lists a TLD's allocations that the Trademark Clearinghouse has not accepted yet, and its newest LORDN files. All zones
/// of the TLD are included.
#[derive(Args, Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ListLordn {
    /// The TLD
    pub tld: String,
    /// How many files of each phase to show, at most 255 [default: 10]
    #[arg(long, value_name = "NUMBER")]
    pub files: Option<u8>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct LordnView {
    pub unreported: usize,
    /// At most 200 of them, those with a problem first.
    pub lines: Vec<LordnLineView>,
    /// The newest first.
    pub files: Vec<LordnFileView>,
}

words! {
    /// Whether a line is on its way to the Clearinghouse.
    pub enum LordnLineStatus {
        Waiting = "waiting",
        Sending = "sending",
        Held = "held",
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct LordnLineView {
    pub phase: Open<LordnKind>,
    pub roid: String,
    pub domain: String,
    pub registrar: String,
    /// The SMD ID, the notice ID, or `recent-dnl-insertion`.
    pub proof: String,
    pub deadline: DateTime,
    /// `waiting`, `sending` or `held`.
    pub status: Open<LordnLineStatus>,
    pub problem: Option<String>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct LordnFileView {
    pub phase: Open<LordnKind>,
    pub created: DateTime,
    pub lines: u64,
    /// `created`, `uploaded`, `accepted`, `rejected` or `replaced`.
    pub status: Open<LordnStateKind>,
    /// The log's identifier, or why the upload was refused.
    pub receipt: Option<String>,
    /// The log's first 200 warnings and errors.
    pub findings: Vec<String>,
    /// Whether the log has further ones.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub more_findings: bool,
    /// Why the last try failed.
    pub error: Option<String>,
}

impl Query for ListLordn {
    async fn run(self, context: &Context) -> Result<LordnView, ApiError> {
        let view = context.view().await?;
        let mut lines = Vec::new();
        let mut files = Vec::new();
        let files_max = usize::from(self.files.unwrap_or(FILES_DEFAULT));
        for own in LordnQueue::both(&find_tld(&view, &self.tld)?.0) {
            let mut newest = Vec::new();
            for queue in own.in_all_zones(&view)? {
                for line in queue.lines(&view)? {
                    lines.push(line_view(&view, &line)?);
                }
                newest.extend(queue.files(&view, files_max)?);
            }
            newest.sort_by_key(|file| std::cmp::Reverse(file.created));
            files.extend(newest.into_iter().take(files_max).map(|file| file_view(own.kind, file)));
        }

        let unreported = lines.len();
        lines.sort_by_key(|line| (line.problem.is_none(), line.deadline));
        lines.truncate(LISTED_MAX);
        files.sort_by_key(|file| std::cmp::Reverse(file.created));
        Ok(LordnView { unreported, lines, files })
    }
}

fn describe(code: u16) -> String {
    format!("{code}, {}", tmch::lordn::describe_code(code))
}

fn line_view(view: &View, queued: &QueuedLine) -> Result<LordnLineView, StorageError> {
    let line = &queued.line;
    let status = match queued.is_in_file {
        true => LordnLineStatus::Sending,
        false if queued.is_held(view)? => LordnLineStatus::Held,
        false => LordnLineStatus::Waiting,
    };
    let lacks_id = queued.iana_id(view)?.is_none().then(|| "the registrar has no IANA ID".to_owned());
    Ok(LordnLineView {
        phase: line.proof.kind().into(),
        roid: line.roid.clone(),
        domain: line.domain.to_string(),
        registrar: registrar::handle_of(view, line.registrar)?,
        proof: line.proof.id().to_owned(),
        deadline: DateTime(line.deadline()),
        status: status.into(),
        problem: lacks_id.or(queued.code.map(describe)),
    })
}

fn file_view(kind: LordnKind, file: LordnFile) -> LordnFileView {
    let findings =
        file.codes.iter().take(LISTED_MAX).map(|(domain, code)| format!("{domain}: {}", describe(*code)));
    LordnFileView {
        phase: kind.into(),
        created: DateTime(file.created),
        lines: file.lines,
        status: file.state.kind().into(),
        findings: findings.collect(),
        more_findings: file.codes.len() > LISTED_MAX,
        receipt: file.receipt,
        error: file.error,
    }
}

/// Shows a LORDN file as it is sent.
#[derive(Args, Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ShowLordnFile {
    /// The phase
    #[arg(value_enum)]
    pub phase: LordnPhase,
    /// The TLD
    pub tld: String,
    /// The file's creation time [default: the newest]
    #[arg(long, value_name = "TIME")]
    pub created: Option<DateTime>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct LordnText {
    pub csv: String,
}

impl Query for ShowLordnFile {
    async fn run(self, context: &Context) -> Result<LordnText, ApiError> {
        let view = context.view().await?;
        let queue = self.phase.queue(&view, &self.tld)?;
        let missing = || Refusal::NotFound { about: CommandField::Object, object: format!("this {queue}") };
        let found = match self.created {
            Some(created) => queue.find_file(&view, created.0)?,
            None => queue.newest_shared_file(&view)?,
        };
        let (owner, file) = found.ok_or_else(missing)?;
        Ok(LordnText { csv: owner.text(&view, file.created)?.ok_or_else(missing)? })
    }
}

/// Creates the next LORDN file now, without the pause of three hours. It replaces a file that keeps failing.
#[derive(Args, Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct SendLordn {
    /// The phase
    #[arg(value_enum)]
    pub phase: LordnPhase,
    /// The TLD
    pub tld: String,
}

impl Mutation for SendLordn {
    async fn prepare(self, context: &Context) -> Result<Prepared, ApiError> {
        let queue = self.phase.queue(&context.view().await?, &self.tld)?;
        Ok(Prepared::new(Command::LordnCreate(LordnCreate { queue })))
    }
}

/// Corrects an unreported LORDN line, and releases it for the next file. The domain does not change.
#[derive(Args, Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct CorrectLordn {
    /// The phase
    #[arg(value_enum)]
    pub phase: LordnPhase,
    /// The TLD
    pub tld: String,
    /// The line's ROID [default: release all lines with an error, unchanged]
    pub roid: Option<String>,
    /// Report this IANA ID instead of the registrar's
    #[arg(long, value_name = "NUMBER")]
    pub iana_id: Option<u32>,
    /// Report this SMD ID
    #[arg(long, value_name = "ID")]
    pub smd_id: Option<String>,
    /// Report this notice ID; it needs the time of acceptance
    #[arg(long, value_name = "ID")]
    pub notice_id: Option<String>,
    /// When the registrant accepted that notice
    #[arg(long, value_name = "TIME")]
    pub notice_accepted: Option<DateTime>,
    /// Never report the line
    #[arg(long)]
    #[serde(default)]
    pub discard: bool,
    /// The reason, kept in the journal
    #[arg(long, value_name = "TEXT")]
    pub reason: String,
}

impl Mutation for CorrectLordn {
    async fn prepare(self, context: &Context) -> Result<Prepared, ApiError> {
        let invalid = |message: &str| ApiError::bad_request("correction", message);
        let view = context.view().await?;
        let mut queue = self.phase.queue(&view, &self.tld)?;
        // The list has the lines of all zones.
        for zone in queue.in_all_zones(&view)? {
            if zone.lines(&view)?.iter().any(|queued| Some(&queued.line.roid) == self.roid.as_ref()) {
                queue = zone;
            }
        }

        let proof = match (self.smd_id, self.notice_id, self.notice_accepted) {
            (None, None, None) => None,
            (Some(smd_id), None, None) => Some(LordnProof::SignedMark { smd_id }),
            (None, Some(id), Some(accepted)) => Some(LordnProof::Notice { id, accepted: accepted.0 }),
            _ => return Err(invalid("name either an SMD ID, or a notice ID with its time of acceptance")),
        };

        let has_values = proof.is_some() || self.iana_id.is_some();
        let correction = match self.roid {
            _ if self.discard && has_values => {
                return Err(invalid("a line is either corrected or discarded"));
            }
            Some(roid) if self.discard => LineCorrection::Discard { roid },
            Some(roid) => LineCorrection::Change { roid, iana_id: self.iana_id, proof },
            None if self.discard || has_values => return Err(invalid("name the ROID of the line")),
            None => LineCorrection::ReleaseAll,
        };
        Ok(Prepared::with_reason(
            Command::LordnCorrect(Box::new(LordnCorrect { queue, correction })),
            self.reason,
        ))
    }
}

//! Searches the commands that registrars sent to any node.

use super::take_period;
use crate::{
    ApiError, Context, Query,
    values::{DateTime, Open},
};
use clap::Args;
use command_log::{CommandRecord, CommandSearch, Gap, GapCause, Position};
use registry::{
    CommandField, Refusal, RegistrarId, Timestamp, engine::tables::FORMER_NAME, registrar, types::idn,
};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use storage::{Read, StorageError, View};

const LIMIT_DEFAULT: usize = 100;
/// The size of all words of a search together, which is sent to every node.
const WORDS_BYTES_MAX: usize = 2000;

/// Searches the EPP commands and API requests of registrars on all nodes, the latest arrival first. An absent field
/// matches everything.
#[derive(Args, Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields)]
pub struct SearchEppLog {
    /// Each must match: part of a name or command, a result code, a clTRID, an svTRID, or the IP address of a login
    #[arg(value_name = "WORD")]
    pub words: Vec<String>,
    /// Sent by this registrar
    #[arg(long, value_name = "CLID")]
    pub registrar: Option<String>,
    /// Only refused commands
    #[arg(long)]
    pub refused: bool,
    /// Arrived at this time or later: a date or an instant
    #[arg(long, value_name = "TIME")]
    pub since: Option<DateTime>,
    /// Arrived before this time
    #[arg(long, value_name = "TIME")]
    pub until: Option<DateTime>,
    /// Only the command with this server transaction ID
    #[arg(skip)]
    pub svtrid: Option<String>,
    /// The `next` of the previous page
    #[arg(skip)]
    pub cursor: Option<String>,
    /// How many commands: 100 by default. A page has at most 1000
    #[arg(skip)]
    pub limit: Option<usize>,
    /// Include the request and the response of each refused command
    #[arg(skip)]
    pub frames: bool,
}

/// The time among a search's words is outside the period that its fields ask for.
#[derive(Clone, Copy, Debug, thiserror::Error)]
#[error(
    "the time among the words means {since} to {until}, which --since or --until excludes; remove one of them"
)]
pub struct PeriodConflict {
    pub since: Timestamp,
    pub until: Timestamp,
}

impl SearchEppLog {
    /// Takes a date or time out of the words, and narrows the period to it. Returns whether there was one. Clients do
    /// this once, so that `14:02` means the same on each page.
    pub fn take_typed_period(&mut self, now: Timestamp) -> Result<bool, PeriodConflict> {
        let mut words = Vec::from_iter(self.words.iter().flat_map(|words| words.split_whitespace()));
        let latest = self.until.map_or(now, |until| now.min(until.0.plus_ms(-1)));
        let Some(typed) = take_period(&mut words, latest) else { return Ok(false) };

        let since = self.since.map_or(typed.start, |since| since.0.max(typed.start));
        let until = self.until.map_or(typed.end, |until| until.0.min(typed.end));
        if since >= until {
            return Err(PeriodConflict { since: typed.start, until: typed.end });
        }

        self.words = words.into_iter().map(str::to_owned).collect();
        self.since = Some(DateTime(since));
        self.until = Some(DateTime(until));
        Ok(true)
    }

    /// What the nodes are asked. The users of the registrar `own` get only its commands.
    ///
    /// # Errors
    /// There is no such registrar, the period is empty, the words are too long, or the cursor is not of this list.
    pub fn resolve(&self, view: &View, own: Option<RegistrarId>) -> Result<CommandSearch, ApiError> {
        if let (Some(since), Some(until)) = (self.since, self.until)
            && since >= until
        {
            let message =
                format!("the period from {since} to {until} is empty; choose an end after its start");
            return Err(ApiError::bad_request("until", message));
        }
        if self.words.join(" ").len() > WORDS_BYTES_MAX {
            let message = format!("a search has at most {WORDS_BYTES_MAX} bytes; use fewer words");
            return Err(ApiError::bad_request("words", message));
        }

        let cursor = self.cursor.as_deref().map(str::parse::<Position>).transpose();
        let cursor =
            cursor.map_err(|_| ApiError::bad_request("cursor", "use the cursor of an earlier result"))?;
        let end = self.until.map(|until| Position::start_of(until.0.0));

        let mut sender = own;
        if let (None, Some(handle)) = (own, &self.registrar) {
            let missing = || Refusal::NotFound { about: CommandField::Object, object: handle.clone() };
            sender = Some(registrar::by_handle(view, handle)?.ok_or_else(missing)?.0);
        }

        // EPP carries names as A-labels, without a final dot. A part such as `shop.` keeps its dot.
        let stored_form = |word: &String| {
            let is_idn = !word.is_ascii() && word.contains('.');
            let is_absolute = word.strip_suffix('.').is_some_and(|name| name.contains('.'));
            if is_idn || is_absolute { idn::pasted_name(word).into_owned() } else { word.clone() }
        };
        Ok(CommandSearch {
            registrar: sender.map(|id| id.0),
            words: self.words.iter().map(stored_form).collect(),
            svtrid: self.svtrid.clone(),
            refused: self.refused,
            since: self.since.map(|since| since.0.0),
            before: cursor.into_iter().chain(end).min(),
            rows: self.limit.unwrap_or(LIMIT_DEFAULT),
            frames: self.frames,
        })
    }
}

impl Query for SearchEppLog {
    async fn run(self, context: &Context) -> Result<EppLogPage, ApiError> {
        let search = self.resolve(&context.view().await?, context.actor().registrar())?;
        let page = context.services().control.command_log(search).await;

        let view = context.view().await?;
        let commands = page.records.into_iter().map(|record| command_view(&view, record));
        Ok(EppLogPage {
            commands: commands.collect::<Result<_, _>>()?,
            searched_to: page.next.as_ref().map(|next| instant(next.at)),
            next: page.next.map(|next| next.to_string()),
            gaps: page.gaps.into_iter().map(gap_view).collect(),
        })
    }
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct EppLogPage {
    /// A page may have fewer commands than requested, or none, even if it is not the last.
    pub commands: Vec<LoggedCommand>,
    /// Where the next page begins; absent on the last one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub next: Option<String>,
    /// How far back the search got; absent on the last page.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub searched_to: Option<DateTime>,
    /// Why matches may be missing from this page or the following ones.
    pub gaps: Vec<EppLogGap>,
}

/// A command and its response. The times are by the clock of its node.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct LoggedCommand {
    pub arrived: DateTime,
    pub answered: DateTime,
    pub node: u64,
    /// Its clID; empty for a login with an unknown one.
    pub registrar: String,
    /// Such as `domain:create`.
    pub command: String,
    pub object: String,
    /// The result code of RFC 5730.
    pub code: u16,
    /// The word and the sentence of a refusal.
    pub refusal: String,
    pub reason: String,
    pub cltrid: String,
    pub svtrid: String,
    /// The client's IP address, for a login.
    pub address: String,
    /// The frames of a refused command, if requested. They have no secrets and no personal data.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub request: String,
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub response: String,
}

/// Commands that a node may have answered, but that the search can't show.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct EppLogGap {
    pub node: u64,
    /// `unavailable`, `dropped`, `deleted`, `refused_logins`, `damaged` or `removed`.
    pub cause: Open<GapCause>,
    /// The first and the last arrival that may be missing, if known.
    pub since: Option<DateTime>,
    pub until: Option<DateTime>,
    pub message: String,
}

fn instant(ms: i64) -> DateTime {
    DateTime(Timestamp(ms))
}

/// The clID of a command's registrar, even a deleted one. It is empty if the registrar is unknown, which is no defect:
/// a login can name any, and the log can be ahead of the view.
pub fn sender_clid(view: &View, record: &CommandRecord) -> Result<String, StorageError> {
    match registrar::by_id(view, RegistrarId(record.registrar))? {
        Some(sender) => Ok(sender.handle),
        None => Ok(view.get(&FORMER_NAME, &record.registrar)?.unwrap_or_default()),
    }
}

fn command_view(view: &View, record: CommandRecord) -> Result<LoggedCommand, ApiError> {
    Ok(LoggedCommand {
        arrived: instant(record.arrived()),
        answered: instant(record.at),
        node: record.node,
        registrar: sender_clid(view, &record)?,
        command: record.verb,
        object: record.object,
        code: record.code,
        refusal: record.refusal,
        reason: record.reason,
        cltrid: record.cltrid,
        svtrid: record.svtrid,
        address: record.address,
        request: record.sent,
        response: record.response,
    })
}

fn gap_view(gap: Gap) -> EppLogGap {
    let Gap { node, cause, dropped, .. } = gap;
    let since = instant(gap.since.unwrap_or_default());
    let until = instant(gap.until.unwrap_or_default());
    let message = match cause {
        GapCause::Unavailable => format!("Node {node} couldn't be searched, so its commands are missing."),
        GapCause::Dropped => {
            format!("Node {node} couldn't record {dropped} of the commands from {since} to {until}.")
        }
        GapCause::Deleted => format!("Node {node} deleted some commands up to {until} to make room."),
        GapCause::Damaged => format!("Node {node} has a damaged log, so commands may be missing or wrong."),
        GapCause::Removed => format!("Node {node} was removed, so its commands up to {until} are missing."),
        GapCause::RefusedLogins => {
            format!("Node {node} had too many refused logins to keep them all, up to {until}.")
        }
    };
    EppLogGap {
        node,
        cause: cause.into(),
        since: gap.since.map(instant),
        until: gap.until.map(instant),
        message,
    }
}

//! The four kinds of operations, and what they produce.

use crate::{ApiError, Context, api_error::ApiErrorKind};
use bytes::Bytes;
use registry::{Actor, Command, RecordVersion, Reply, SvTrid, auth::Permission};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize, de::DeserializeOwned};
use std::{future::Future, io};
use storage::View;
use tokio::sync::mpsc;

/// A request that staff can send. The struct is the request's body. Only the catalog implements this trait.
pub trait Operation: Serialize + DeserializeOwned + JsonSchema + Send + 'static {
    /// The route below [`crate::dispatch::ROUTE_PREFIX`], such as `tld/create`.
    const NAME: &'static str;
    const KIND: OperationKind;
    /// The caller needs one of these. If there are none, every user may send the request. The registry's rules check each
    /// command again.
    const PERMISSIONS: &'static [Permission];
    /// The response's body; `String` for a [`Stream`].
    type Reply: Serialize + DeserializeOwned + JsonSchema + Send;
}

/// The trait that executes an operation.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum OperationKind {
    Query,
    Mutation,
    Workflow,
    Stream,
}

/// An operation that only reads.
pub trait Query: Operation {
    fn run(self, context: &Context) -> impl Future<Output = Result<Self::Reply, ApiError>> + Send;
}

/// An action that is one command of the registry. The API submits the command at once; the panel shows a preview first.
pub trait Mutation: Send + Sized {
    /// Builds the command. This changes nothing.
    fn prepare(self, context: &Context) -> impl Future<Output = Result<Prepared, ApiError>> + Send;
}

/// An operation that has several steps, or acts on the node. If one command is at its center, it is also a [`Mutation`].
pub trait Workflow: Operation {
    fn execute(self, context: &Context) -> impl Future<Output = Result<Self::Reply, ApiError>> + Send;
}

/// An operation whose response is text of any length, sent while it is being generated.
pub trait Stream: Operation {
    fn stream(self, context: &Context) -> impl Future<Output = Result<Chunks, ApiError>> + Send;
}

/// The text of a [`Stream`]. After an error it is incomplete.
pub type Chunks = mpsc::Receiver<io::Result<Bytes>>;

/// The maximum length of a reason, in characters. Registrars read it in a message.
const REASON_MAX: usize = 255;

/// A command that is ready to be previewed or submitted.
#[derive(Clone, Debug)]
pub struct Prepared {
    pub command: Command,
    /// For the journal, and for the registrars that are notified; may be empty.
    pub reason: String,
    requires_reason: bool,
    pub(crate) record_version: Option<RecordVersion>,
}

impl Prepared {
    pub fn new(command: Command) -> Prepared {
        Prepared::with_optional_reason(command, String::new())
    }

    /// A command that carries a whole record, of which a part was read from `view`. It fails if the record changes
    /// meanwhile.
    pub(crate) fn based_on(view: &View, command: Command) -> Result<Prepared, ApiError> {
        let record_version = RecordVersion::for_log(view, &command)?;
        Ok(Prepared { record_version, ..Prepared::new(command) })
    }

    /// A command that [`Context::submit`] accepts only with a reason.
    pub fn with_reason(command: Command, reason: String) -> Prepared {
        Prepared { command, reason, requires_reason: true, record_version: None }
    }

    pub fn with_optional_reason(command: Command, reason: String) -> Prepared {
        Prepared { command, reason, requires_reason: false, record_version: None }
    }

    /// `actor` with the reason of this command.
    pub(crate) fn issuer(&self, actor: &Actor) -> Result<Actor, ApiError> {
        if self.requires_reason && self.reason.trim().is_empty() {
            let message = "a reason is required: it is recorded in the journal and sent to the registrar";
            return Err(ApiError::bad_request("reason", message));
        }
        with_valid_reason(actor, &self.reason)
    }
}

/// So that a caller who chooses among several requests can pass on the result.
impl Mutation for Prepared {
    async fn prepare(self, _: &Context) -> Result<Prepared, ApiError> {
        Ok(self)
    }
}

/// `actor` with a reason, which must be one short line.
pub(crate) fn with_valid_reason(actor: &Actor, reason: &str) -> Result<Actor, ApiError> {
    let reason = reason.trim();
    if reason.chars().count() > REASON_MAX || reason.chars().any(char::is_control) {
        let message = format!("a reason is one line of {REASON_MAX} characters at most");
        return Err(ApiError::bad_request("reason", message));
    }
    Ok(actor.with_reason(reason))
}

/// A command that was executed, stored for approval, or found to be a repeat.
#[derive(Clone, Debug)]
pub struct SubmittedCommand {
    pub command: Command,
    pub svtrid: SvTrid,
    pub reply: Reply,
    /// What it has charged or refunded, or will once it is approved.
    pub charges: Vec<String>,
    pub warnings: Vec<String>,
    /// Nothing was written, so the journal doesn't have `svtrid`.
    pub unchanged: bool,
}

impl SubmittedCommand {
    /// A command that asks for what is so already, or for what waits for approval already.
    pub(crate) fn repeated(command: Command, svtrid: SvTrid, reply: Reply) -> SubmittedCommand {
        let secret = match &command {
            Command::RegistrarCreate(_) | Command::RegistrarOnboard(_) => Some("password"),
            Command::UserAdd(add) if add.password.is_some() => Some("password"),
            Command::ProviderSet(set) if set.secret.is_some() => Some("secret"),
            _ => None,
        };
        let mut warnings = Vec::from_iter(secret.map(|secret| {
            format!("The earlier {secret} is kept. A new one is neither compared nor stored.")
        }));
        let is_waiting = matches!(reply, Reply::ApprovalRequested { .. });
        if !is_waiting && matches!(&command, Command::DomainCaseAct(act) if act.note.is_some()) {
            warnings.push("Your text or URLs were not stored. To add them, use `case note`.".to_owned());
        }
        SubmittedCommand { command, svtrid, reply, charges: Vec::new(), warnings, unchanged: true }
    }

    /// The number of the approval that the command waits for.
    pub fn approval(&self) -> Option<u64> {
        if let Reply::ApprovalRequested { number, .. } = self.reply { Some(number) } else { None }
    }

    /// Turns a command that waits for approval into an error of the kind [`ApiErrorKind::Waiting`].
    pub(crate) fn executed(self) -> Result<SubmittedCommand, ApiError> {
        let Reply::ApprovalRequested { number, until } = self.reply else { return Ok(self) };
        let what = if self.unchanged { "an equal request" } else { "it" };
        let message = format!(
            "this needs a second user: {what} waits as approval {number}, until {until}. To approve it, they run \
             `namingo-admin approval approve {number}`"
        );
        let mut warnings = self.warnings;
        warnings.extend(self.charges.iter().map(|charge| format!("After the approval: {charge}")));
        let waits = ApiError::new(ApiErrorKind::Waiting, "waits_for_approval", message);
        Err(ApiError { unchanged: self.unchanged, ..waits }.with_warnings(&warnings))
    }

    pub(crate) fn receipt(&self) -> Receipt {
        Receipt {
            svtrid: self.svtrid.to_string(),
            charges: self.charges.clone(),
            warnings: self.warnings.clone(),
            unchanged: self.unchanged,
        }
    }

    /// The error for a reply that belongs to another kind of command, which is a bug.
    pub(crate) fn unexpected(&self) -> ApiError {
        let SubmittedCommand { svtrid, reply, .. } = self;
        let message = format!("{svtrid} was done, but returned an unexpected response: {reply:?}");
        ApiError::new(ApiErrorKind::Internal, "internal", message)
    }
}

/// The reply of a [`Mutation`].
pub(crate) trait MutationReply: Sized {
    /// Whether the reply can say that the command waits for approval. Otherwise an error says it.
    const REPORTS_APPROVAL: bool = false;

    fn build(
        submitted: SubmittedCommand,
        context: &Context,
    ) -> impl Future<Output = Result<Self, ApiError>> + Send;
}

/// The reply to a write without further data.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct Receipt {
    /// The command's server transaction ID, under which the journal keeps it.
    pub svtrid: String,
    /// What it has charged or refunded, in words.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub charges: Vec<String>,
    /// What it overrides or leaves out, such as the TLDs inside the one that it names.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub warnings: Vec<String>,
    /// Nothing was written, because it was so already. The journal then has no row for `svtrid`.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub unchanged: bool,
}

impl MutationReply for Receipt {
    async fn build(submitted: SubmittedCommand, _: &Context) -> Result<Receipt, ApiError> {
        Ok(submitted.receipt())
    }
}

//! Shows the mail that waits to be sent, and retries it.

use crate::{ApiError, Context, Mutation, Query, context::scan, operation::Prepared, values::DateTime};
use registry::{
    Command,
    mail::outbox::{self, MailQueueAction},
};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// Shows the mail that waits to be sent, and why.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ShowMailQueue {}

impl Query for ShowMailQueue {
    async fn run(self, context: &Context) -> Result<MailQueueView, ApiError> {
        let now = context.services().backend.now();
        let queue = scan(context.view().await?, move |view| Ok(outbox::queue(view, now)?)).await?;

        let refused = |((row, step, event), mail): (outbox::MailKey, outbox::DeferredMail)| RefusedMail {
            mail: format!("{row}.{step}.{event}"),
            since: DateTime(mail.since),
            tries: mail.tries,
            next: DateTime(mail.next),
            error: mail.error.into(),
        };
        let (closed_since, error) =
            queue.server_error.map(|(since, error)| (DateTime(since), error.into())).unzip();

        Ok(MailQueueView {
            server: context.services().control.mail_server(),
            new: queue.new,
            oldest: queue.oldest.map(DateTime),
            closed_since,
            error,
            service_silent_since: queue.provider_silence.map(DateTime),
            refused: queue.waiting.into_iter().map(refused).collect(),
            sent: queue.today.sent,
            given_up: queue.today.given_up,
            dropped: queue.today.dropped,
            no_mailbox: queue.today.no_mailbox,
        })
    }
}

/// What waits to be sent, and why.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct MailQueueView {
    /// The mail server of the node that answers; absent if it has none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub server: Option<String>,
    /// Mails that nobody has tried to send yet; 1000 means that many or more.
    pub new: usize,
    /// When the oldest of them was written.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub oldest: Option<DateTime>,
    /// Since when the mail server takes nothing.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub closed_since: Option<DateTime>,
    /// Its last error.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub error: Option<String>,
    /// Since when the outside service that verifies registrants does not answer.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub service_silent_since: Option<DateTime>,
    /// Mails that were refused and will be tried again, at most 1000.
    pub refused: Vec<RefusedMail>,
    /// What was sent today (UTC).
    pub sent: u64,
    pub given_up: u64,
    /// Not sent, because they were outdated or had no recipient. The leader's log has the reasons.
    #[serde(default)]
    pub dropped: u64,
    /// The server said at once that there is no such mailbox.
    pub no_mailbox: u64,
}

/// A mail that will be tried again.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct RefusedMail {
    /// Its position in the journal.
    pub mail: String,
    /// When it was first tried.
    pub since: DateTime,
    pub tries: u16,
    pub next: DateTime,
    pub error: String,
}

/// Retries all mails that the mail server refused.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct RetryMail {}

impl Mutation for RetryMail {
    async fn prepare(self, _: &Context) -> Result<Prepared, ApiError> {
        Ok(Prepared::new(Command::MailQueueAction(MailQueueAction::Retry)))
    }
}

//! Emails that the registry sends, and those that bounced.

use crate::{ApiError, ApiErrorKind, Context, DateTime, Mutation, Prepared, Query, Workflow, context::scan};
use clap::Args;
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

/// Sends a test mail from the node that answers.
#[derive(Args, Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct SendTestMail {
    /// The address that gets it
    #[arg(value_name = "ADDRESS")]
    pub to: String,
}

impl Workflow for SendTestMail {
    async fn execute(self, context: &Context) -> Result<TestMailSent, ApiError> {
        let control = &context.services().control;
        let none = "this node has no section [mail] in its cluster.toml";
        let server =
            control.mail_server().ok_or_else(|| ApiError::new(ApiErrorKind::Refused, "no_mail", none))?;
        control
            .test_mail(self.to)
            .await
            .map_err(|error| ApiError::new(ApiErrorKind::Refused, "mail_refused", error.to_string()))?;
        Ok(TestMailSent { server })
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct TestMailSent {
    /// The server that took it.
    pub server: String,
}

/// Reports a hard bounce of a mail that the registry sent.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ReportBounce {
    /// Its `Message-ID`.
    pub message_id: String,
    /// The reason as a status code of RFC 3463, such as `5.1.1`.
    pub status: String,
}

impl Workflow for ReportBounce {
    async fn execute(self, context: &Context) -> Result<BounceReported, ApiError> {
        let ignored = |reason: String| Ok(BounceReported { contact: None, ignored: Some(reason) });
        if !outbox::is_no_mailbox(&self.status) {
            return ignored(format!("{} does not mean that there is no such mailbox", self.status));
        }
        let view = context.view().await?;
        let Some(item) = outbox::by_message_id(&view, &self.message_id)? else {
            return ignored("this registry sent no such mail".into());
        };
        let Some(command) = outbox::bounced(&view, &context.services().keys, &item)? else {
            return ignored(
                "the mail went to no present address of a registrant, or below a name that is out of the zone"
                    .into(),
            );
        };
        drop(view);
        let contact = command.object();
        context.write(command).await?;
        Ok(BounceReported { contact: Some(contact), ignored: None })
    }
}

/// What was done about a bounce.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct BounceReported {
    /// The registrant, if its address no longer counts.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub contact: Option<String>,
    /// Why nothing was done.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub ignored: Option<String>,
}

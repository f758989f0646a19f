//! Emails that the registry sends, and those that bounced.

use super::{DateTime, Operation, Receipt};
use serde::{Deserialize, Serialize};

/// Requests [`MailQueueView`].
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ShowMailQueue {}

/// What waits to be sent, and why.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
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
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RefusedMail {
    /// Its position in the journal.
    pub mail: String,
    /// When it was first tried.
    pub since: DateTime,
    pub tries: u16,
    pub next: DateTime,
    pub error: String,
}

/// Tries all mails again that were refused.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct RetryMail {}

/// Sends a test mail from the node that answers.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct SendTestMail {
    pub to: String,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct TestMailSent {
    /// The server that took it.
    pub server: String,
}

/// Reports a permanent bounce.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ReportBounce {
    /// Its `Message-ID`.
    pub message_id: String,
    /// The reason as a status code of RFC 3463, such as `5.1.1`.
    pub status: String,
}

/// What was done about a bounce.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct BounceReported {
    /// The registrant, if its address no longer counts.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub contact: Option<String>,
    /// Why nothing was done.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub ignored: Option<String>,
}

impl Operation for ShowMailQueue {
    const NAME: &'static str = "mail/status";
    type Reply = MailQueueView;
}

impl Operation for RetryMail {
    const NAME: &'static str = "mail/retry";
    type Reply = Receipt;
}

impl Operation for SendTestMail {
    const NAME: &'static str = "mail/test";
    type Reply = TestMailSent;
}

impl Operation for ReportBounce {
    const NAME: &'static str = "mail/returned";
    type Reply = BounceReported;
}

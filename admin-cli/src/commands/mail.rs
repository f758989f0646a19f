//! `namingo-admin mail …`

use crate::{
    output::{
        columns::{KeyValues, columns},
        result::{CliError, CommandOutput},
    },
    target_node::TargetNode,
};
use ::mail::bounce_parser::BounceReport;
use admin::CallError;
use clap::Subcommand;
use operations::{
    api_error::ApiErrorKind,
    mail::{BounceReported, MailQueueView, ReportBounce, RetryMail, SendTestMail, ShowMailQueue},
};
use std::io::{Read, stdin};

/// A longer report is cut off. Our mail's headers are near its beginning, because our mails are short.
const REPORT_MAX: u64 = 1 << 20;
/// What a mail server reads as "try again later" (`sysexits.h`).
const EX_TEMPFAIL: u8 = 75;

#[derive(Debug, Subcommand)]
pub enum MailCommand {
    /// Show what waits to be sent, since when, and the last error.
    #[command(after_long_help = "Example:\n  namingo-admin mail status")]
    Status,
    /// Try all refused mails again, now.
    #[command(after_long_help = "Example:\n  namingo-admin mail retry")]
    Retry,
    /// Send a test mail from this node, with its settings.
    #[command(after_long_help = "Example:\n  namingo-admin mail test me@example.com")]
    Test(SendTestMail),
    /// Report a bounced mail, so that the registrant is asked for another address.
    ///
    /// Reads the returned message from standard input, as a mail server delivers it to a program. With --message-id it
    /// needs no message. Only reports that a mailbox or domain does not exist have an effect.
    #[command(after_long_help = "Examples:\n  \
        namingo-admin mail bounce < message.eml\n  \
        namingo-admin mail bounce --message-id 4711.0.1.9f86d081884c7d659a2feaa0c55ad015@registry.example")]
    Bounce {
        /// The Message-ID of the registry's mail, if you have no report of a mail server
        #[arg(long, value_name = "ID")]
        message_id: Option<String>,
        /// The status code of the bounce (RFC 3463)
        #[arg(long, value_name = "STATUS", default_value = "5.1.1", requires = "message_id")]
        status: String,
    },
}

impl MailCommand {
    pub async fn run(self, target: &TargetNode) -> Result<CommandOutput, CliError> {
        let client = target.client()?;

        match self {
            MailCommand::Status => {
                let queue = client.call(&ShowMailQueue {}).await?;
                CommandOutput::new(&queue, render_queue(&queue))
            }
            MailCommand::Retry => {
                let done = client.call(&RetryMail {}).await?;
                CommandOutput::new(
                    &done,
                    format!("refused mails are tried again now (svTRID {})", done.svtrid),
                )
            }
            MailCommand::Test(request) => {
                let done = client.call(&request).await?;
                CommandOutput::new(
                    &done,
                    format!("{} accepted the email; check that it arrives", done.server),
                )
            }
            MailCommand::Bounce { message_id, status } => {
                let returned = match message_id {
                    Some(message_id) => ReportBounce { message_id, status },
                    None => match read_bounce()? {
                        BounceReport::NoMailbox { message_id, status } => ReportBounce { message_id, status },
                        BounceReport::Ignored(reason) => return render_bounce(&ignored(&reason.to_string())),
                    },
                };

                match client.call(&returned).await {
                    Ok(done) => render_bounce(&done),

                    // This exit status makes the mail server keep the bounce and deliver it again later.
                    Err(error) if is_temporary(&error) => Ok(CommandOutput {
                        status: EX_TEMPFAIL,
                        ..CommandOutput::new(&error.to_string(), error.to_string())?
                    }),
                    Err(error) => Err(error.into()),
                }
            }
        }
    }
}

/// Whether the mail server should deliver the report again.
fn is_temporary(error: &CallError) -> bool {
    match error {
        CallError::Unreachable { .. } | CallError::Broken { .. } => true,
        CallError::Failed(failure) => {
            matches!(failure.kind, ApiErrorKind::Unavailable | ApiErrorKind::Unknown)
        }
        CallError::InvalidResponse(_) | CallError::Previewed(_) => false,
    }
}

fn ignored(reason: &str) -> BounceReported {
    BounceReported { contact: None, ignored: Some(reason.into()) }
}

fn render_bounce(done: &BounceReported) -> Result<CommandOutput, CliError> {
    let text = match (&done.contact, &done.ignored) {
        (Some(contact), _) => format!("the e-mail address of {contact} no longer counts"),
        (None, reason) => format!("nothing to do: {}", reason.as_deref().unwrap_or("it was reported before")),
    };
    CommandOutput::new(done, text)
}

/// Reads a returned message from standard input.
fn read_bounce() -> Result<BounceReport, CliError> {
    let mut bytes = Vec::new();
    let read = stdin().lock().take(REPORT_MAX).read_to_end(&mut bytes);
    read.map_err(|e| CliError::Failed(format!("standard input: {e}")))?;
    ::mail::bounce_parser::parse(&bytes)
        .map_err(|reason| CliError::Usage(format!("standard input: {reason}")))
}

fn render_queue(queue: &MailQueueView) -> String {
    let new = match (queue.new, &queue.oldest) {
        (new, Some(oldest)) if new >= 1000 => format!("1000 or more, the oldest since {oldest}"),
        (new, Some(oldest)) => format!("{new}, the oldest since {oldest}"),
        (..) => "0".to_owned(),
    };
    let closed = queue.closed_since.as_ref().zip(queue.error.as_ref());

    let fields = KeyValues::default()
        .with("server", queue.server.as_deref().unwrap_or("none: this node has no section [mail]"))
        .with_optional("takes nothing since", closed.map(|(since, error)| format!("{since}: {error}")))
        .with_optional("service silent since", queue.service_silent_since.as_ref())
        .with("to be sent", &new)
        .with(
            "refused",
            &format!("{}{}", queue.refused.len(), if queue.refused.len() >= 1000 { " or more" } else { "" }),
        )
        .with("sent today", &queue.sent)
        .with("given up today", &queue.given_up)
        .with("dropped today", &queue.dropped)
        .with("no mailbox today", &queue.no_mailbox);

    if queue.refused.is_empty() {
        return fields.text();
    }

    let row = |mail: &operations::mail::RefusedMail| {
        let since = mail.since.to_string();
        let next = mail.next.to_string();
        [mail.mail.clone(), since, mail.tries.to_string(), next, mail.error.clone()]
    };
    let rows: Vec<_> = queue.refused.iter().map(row).collect();
    format!("{}\n{}", fields.text(), columns(["MAIL", "SINCE", "TRIES", "NEXT", "ERROR"], &rows))
}

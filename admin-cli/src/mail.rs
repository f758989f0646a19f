//! `namingo-admin mail …`

use crate::{
    answer::{Answer, Stop},
    columns::{Sheet, columns},
    target::Target,
};
use ::mail::report::Report;
use admin::{
    CallError,
    wire::{Kind, MailQuery, MailQueue, MailReported, MailRetry, MailReturned, MailTest},
};
use clap::Subcommand;
use std::io::{Read, stdin};

/// A longer report is cut off. Our mail's headers are near its beginning, because our mails are short.
const REPORT_MAX: u64 = 1 << 20;
/// What a mail server reads as "try again later" (`sysexits.h`).
const TEMPORARY: u8 = 75;

#[derive(Debug, Subcommand)]
pub enum Command {
    /// Show what waits to be sent, since when, and the last error.
    #[command(after_long_help = "Example:\n  namingo-admin mail status")]
    Status,
    /// Try all refused mails again, now.
    #[command(after_long_help = "Example:\n  namingo-admin mail retry")]
    Retry,
    /// Send a test mail from this node, with its settings.
    #[command(after_long_help = "Example:\n  namingo-admin mail test me@example.com")]
    Test {
        /// The address that gets it
        address: String,
    },
    /// Report a bounced mail, so that the holder is asked for another address.
    ///
    /// Reads the returned message from standard input, as a mail server delivers it to a program. With --message-id it needs
    /// no message. Only reports that a mailbox or domain does not exist have an effect.
    #[command(after_long_help = "Examples:\n  \
        namingo-admin mail returned < message.eml\n  \
        namingo-admin mail returned --message-id 4711.0.1.9f86d081884c7d659a2feaa0c55ad015@registry.example")]
    Returned {
        /// The Message-ID of the registry's mail, if you have no report of a mail server
        #[arg(long, value_name = "ID")]
        message_id: Option<String>,
        /// Why it came back
        #[arg(long, value_name = "STATUS", default_value = "5.1.1", requires = "message_id")]
        status: String,
    },
}

impl Command {
    pub async fn run(self, target: &Target) -> Result<Answer, Stop> {
        let client = target.client()?;
        match self {
            Command::Status => {
                let queue = client.call(&MailQuery {}).await?;
                Answer::new(&queue, text(&queue))
            }
            Command::Retry => {
                let done = client.call(&MailRetry {}).await?;
                Answer::new(&done, format!("refused mails are tried again now (svTRID {})", done.svtrid))
            }
            Command::Test { address } => {
                let done = client.call(&MailTest { to: address }).await?;
                Answer::new(&done, format!("{} has taken the mail; see whether it arrives", done.server))
            }
            Command::Returned { message_id, status } => {
                let returned = match message_id {
                    Some(message_id) => MailReturned { message_id, status },
                    None => match read()? {
                        Report::NoMailbox { message_id, status } => MailReturned { message_id, status },
                        Report::Ignored(why) => return report(&ignored(&why)),
                    },
                };
                match client.call(&returned).await {
                    Ok(done) => report(&done),
                    Err(error) if is_temporary(&error) => Ok(Answer {
                        status: TEMPORARY,
                        ..Answer::new(&error.to_string(), error.to_string())?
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
        CallError::Failed(failure) => matches!(failure.kind, Kind::Unavailable | Kind::Unknown),
        CallError::Garbled(_) => false,
    }
}

fn ignored(why: &str) -> MailReported {
    MailReported { contact: None, ignored: Some(why.into()) }
}

fn report(done: &MailReported) -> Result<Answer, Stop> {
    let text = match (&done.contact, &done.ignored) {
        (Some(contact), _) => format!("the e-mail address of {contact} no longer counts"),
        (None, why) => format!("nothing to do: {}", why.as_deref().unwrap_or("it was reported before")),
    };
    Answer::new(done, text)
}

/// Reads a returned message from standard input.
fn read() -> Result<Report, Stop> {
    let mut octets = Vec::new();
    let read = stdin().lock().take(REPORT_MAX).read_to_end(&mut octets);
    read.map_err(|e| Stop::Failed(format!("standard input: {e}")))?;
    ::mail::report::read(&octets).map_err(|why| Stop::Usage(format!("standard input: {why}")))
}

fn text(queue: &MailQueue) -> String {
    let new = match (queue.new, &queue.oldest) {
        (new, Some(oldest)) if new >= 1000 => format!("1000 or more, the oldest since {oldest}"),
        (new, Some(oldest)) => format!("{new}, the oldest since {oldest}"),
        (..) => "0".to_owned(),
    };
    let closed = queue.closed_since.as_ref().zip(queue.error.as_ref());
    let sheet = Sheet::default()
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
        .with("no mailbox today", &queue.no_mailbox);
    if queue.refused.is_empty() {
        return sheet.text();
    }
    let row = |mail: &admin::wire::RefusedMail| {
        let (since, next) = (mail.since.to_string(), mail.next.to_string());
        [mail.mail.clone(), since, mail.tries.to_string(), next, mail.error.clone()]
    };
    let rows: Vec<_> = queue.refused.iter().map(row).collect();
    format!("{}\n{}", sheet.text(), columns(["MAIL", "SINCE", "TRIES", "NEXT", "ERROR"], &rows))
}

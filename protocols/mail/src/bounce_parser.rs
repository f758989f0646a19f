//! Reads bounces: delivery status notifications (RFC 3464), and the plain text that older versions of Exim and
//! Postfix send instead.

use crate::bounce_classification::{is_status, missing_recipient};
use mail_parser::{Message, MessageParser, MessagePart, MimeHeaders};

/// The parser searches the rest of a message again for each part, and nests them without a limit. A bounce has a few.
const PARTS_MAX: usize = 100;

/// What a bounce says.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum BounceReport {
    /// The recipient's mailbox or domain does not exist.
    NoMailbox {
        /// Our `Message-ID`, without angle brackets.
        message_id: String,
        /// The status code of RFC 3463 that says so. It comes from the wording if the bounce has a vaguer one.
        status: String,
    },
    Ignored(BounceIgnored),
}

/// Why a bounce says nothing against the recipient's address.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum BounceIgnored {
    #[error("it reports a delay or a delivery")]
    NoFailure,
    #[error("its Action field is missing")]
    NoAction,
    #[error("the error is temporary")]
    Temporary,
    #[error("{0} does not mean that there is no such mailbox")]
    OtherStatus(String),
    #[error("the status code is missing, and the report doesn't say that there is no such mailbox")]
    NoStatus,
    /// Its wording shows that the error is about something else.
    #[error("{0}")]
    OtherCause(&'static str),
}

/// Why a message can't be read as a bounce.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum BounceParseError {
    #[error("this is not an e-mail message")]
    NotMail,
    #[error("this is neither a delivery report (RFC 3464) nor a bounce")]
    NotBounce,
    #[error("the report does not contain the headers of the mail")]
    NoHeaders,
}

/// Reads a message that came back.
pub fn parse(bytes: &[u8]) -> Result<BounceReport, BounceParseError> {
    let parts = bytes.windows(12).filter(|word| word.eq_ignore_ascii_case(b"content-type"));
    if parts.count() > PARTS_MAX {
        return Err(BounceParseError::NotBounce);
    }

    let message = MessageParser::default().parse(bytes).ok_or(BounceParseError::NotMail)?;
    let text = message.body_text(0).unwrap_or_default().replace("\r\n", "\n");

    // The copy of the original mail is split off so that its words aren't mistaken for the diagnosis.
    let (notice, copy) = text.split_at(line_where(&text, is_copy_marker).unwrap_or(text.len()));
    let explanation = explanation(notice);

    let diagnosis = match part(&message, "message", &["delivery-status", "global-delivery-status"]) {
        Some(fields) => {
            let fields = String::from_utf8_lossy(fields.contents()).replace("\r\n", "\n");
            // Our mails have one recipient (section 2.3).
            let has_failed =
                |group: &&str| first_word(group, "Action").is_some_and(|a| a.eq_ignore_ascii_case("failed"));
            let Some(failed) = fields.split("\n\n").find(has_failed) else {
                let has_action = field(&fields, "Action").is_some();
                return Ok(BounceReport::Ignored(if has_action {
                    BounceIgnored::NoFailure
                } else {
                    BounceIgnored::NoAction
                }));
            };

            let status = first_word(failed, "Status").filter(|status| is_status(status));
            // Exim gives its own errors, such as an unknown domain, only in the human-readable text.
            let error = field(failed, "Diagnostic-Code").or(explanation.map(str::to_owned));
            missing_recipient(status.as_deref(), &error.unwrap_or_default(), explanation.unwrap_or_default())
        }
        None if !is_from_mail_server(&message) => {
            return Err(BounceParseError::NotBounce);
        }
        None if is_delay(notice) => Err(BounceIgnored::NoFailure),
        None => missing_recipient(None, explanation.unwrap_or_default(), ""),
    };

    match diagnosis {
        Ok(status) => {
            let message_id = message_id(&message, copy).ok_or(BounceParseError::NoHeaders)?;
            Ok(BounceReport::NoMailbox { message_id, status })
        }
        Err(reason) => Ok(BounceReport::Ignored(reason)),
    }
}

/// Parts of our own mail lie within it, and are not found.
fn part<'m, 'x>(message: &'m Message<'x>, media: &str, kinds: &[&str]) -> Option<&'m MessagePart<'x>> {
    message.parts.iter().find(|part| kinds.iter().any(|kind| part.is_content_type(media, kind)))
}

/// A human reply that quotes an error is no bounce.
fn is_from_mail_server(message: &Message<'_>) -> bool {
    let from = message.header_raw("From").unwrap_or_default().to_ascii_lowercase();
    message.header_raw("X-Failed-Recipients").is_some()
        || from.contains("mailer-daemon")
        || from.contains("postmaster")
}

fn is_delay(notice: &str) -> bool {
    ["has not yet been delivered", "THIS IS A WARNING ONLY"].iter().any(|phrase| notice.contains(phrase))
}

/// The line after which a plain bounce repeats our mail.
fn is_copy_marker(line: &str) -> bool {
    line.starts_with("---") && line.contains(" is a copy of ")
}

/// Where the first line that fits begins.
fn line_where(text: &str, matches: impl Fn(&str) -> bool) -> Option<usize> {
    Some(text.split_inclusive('\n').take_while(|line| !matches(line)).map(str::len).sum())
        .filter(|at| *at < text.len())
}

/// The part of the human-readable text that is about the recipient. Exim's follows `failed:`, and Postfix's begins
/// with `<address>:`. The rest is general advice, which may name any cause.
fn explanation(notice: &str) -> Option<&str> {
    let start =
        line_where(notice, |line| line.trim_end().ends_with("address(es) failed:")).or_else(|| {
            line_where(notice, |line| line.starts_with('<') && line.contains('@') && line.contains(':'))
        })?;
    Some(&notice[start..])
}

/// The value of a field, with its continuation lines.
fn field(group: &str, name: &str) -> Option<String> {
    let start = line_where(group, |line| {
        line.split_once(':').is_some_and(|(key, _)| key.trim().eq_ignore_ascii_case(name))
    })?;
    let mut lines = group[start..].split_once(':')?.1.lines();
    let first = lines.next()?;
    Some([first].into_iter().chain(lines.take_while(|line| line.starts_with([' ', '\t']))).collect())
}

fn first_word(group: &str, name: &str) -> Option<String> {
    field(group, name)?.split_whitespace().next().map(str::to_owned)
}

/// The `Message-ID` of the mail that bounced: from the attached mail or headers, or from the copy in the text.
fn message_id(message: &Message<'_>, copy: &str) -> Option<String> {
    if let Some(attached) = message.parts.iter().find_map(MessagePart::message) {
        return attached.message_id().map(str::to_owned);
    }
    let headers =
        part(message, "text", &["rfc822-headers"]).or_else(|| part(message, "message", &["global-headers"]));
    let headers = headers.map_or(copy.into(), |part| String::from_utf8_lossy(part.contents()));
    Some(first_word(&headers, "Message-ID")?.trim_matches(['<', '>']).to_owned())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_message_with_too_many_parts_is_no_bounce() {
        let nested = |depth: usize| {
            let parts = "Content-Type: message/rfc822\n\n".repeat(depth);
            parse(format!("From: postmaster@mail.example\n{parts}Subject: x\n\ntext\n").as_bytes())
        };
        assert!(matches!(nested(2), Ok(BounceReport::Ignored(_))));
        assert_eq!(nested(30_000), Err(BounceParseError::NotBounce));
    }
}

//! Decides whether a mail server's error means that the recipient's mailbox or domain does not exist.
//!
//! The status code (RFC 3463) is not enough. Exim reports every failure as 5.0.0. So does Postfix when the remote server
//! gave no code, and its 5.1.0 stands for a null MX as well as for an unknown sender. So the wording counts too. A wrong
//! "yes" makes a registrant prove its address again, so anything unclear is a "no".

use registry::mail::outbox::is_no_mailbox;

use crate::bounce_parser::BounceIgnored;

/// Wording that says what is missing, with the status code for that.
const MISSING: [(&str, &[&str]); 3] = [
    (
        "5.1.1",
        &[
            "user unknown",
            "unknown user",
            "no such user",
            "user not found",
            "user does not exist",
            "user doesn't have a",
            "no such mailbox",
            "no mailbox here",
            "unknown mailbox",
            "mailbox not found",
            "mailbox does not exist",
            "recipient unknown",
            "unknown recipient",
            "no such recipient",
            "recipient not found",
            "recipient does not exist",
            "account does not exist",
            "account has been disabled or discontinued",
        ],
    ),
    (
        "5.1.2",
        &["unrouteable address", "host or domain name not found", "mx records point to non-existent hosts"],
    ),
    ("5.1.10", &["does not accept mail (nullmx)", "record indicated no smtp service"]),
];

/// Wording that shows that the error is not about the recipient's address, whatever its code is.
const NOT_THE_RECIPIENT: [(&str, &[&str]); 4] = [
    (
        "the server refused the mail before it knew the recipient",
        &[
            "after mail from",
            "after pipelined mail from",
            "after initial connection",
            "after ehlo",
            "after helo",
            "in reply to mail from",
            "refused to talk to me",
        ],
    ),
    (
        "the error is about the sender",
        &[
            "sender address",
            "sender domain",
            "sender verif",
            "sender rejected",
            "unknown sender",
            "invalid sender",
        ],
    ),
    ("the server blocks the sender", &["blacklist", "blocklist", "spamhaus"]),
    // Gmail sends 5.2.1 for a mailbox that gets too much mail.
    ("the error is temporary", &["at a rate that", "rate limit", "host not found, try again"]),
];

/// Returns the status code that says that the mailbox or domain is missing, or why the error doesn't mean that.
///
/// `status` is the `Status` field of a report. `error` has the words of the server that failed, usually with its reply
/// code. `context` is what else a report says about the failure; it can only rule the recipient out.
pub(crate) fn missing_recipient(
    status: Option<&str>,
    error: &str,
    context: &str,
) -> Result<String, BounceIgnored> {
    let error = normalize(error);
    let context = normalize(context);

    let words = || error.split([' ', '-', ';', ':', '(', ')', '#', ',', '[', ']']);
    let is_failure = |word: &&str| is_status(word) && !word.starts_with('2');
    let specific = status.filter(|status| !status.ends_with(".0.0")).or_else(|| words().find(is_failure));
    let reply = words().find(|word| is_reply_code(word));
    // Exim's 5.0.0 also stands for a 4xx reply.
    let code = specific.or(reply.filter(|reply| reply.starts_with('4'))).or(status).or(reply);

    // A report with 4.x.x is about a temporary error that lasted until the server gave up.
    let is_temporary = [status, code].into_iter().flatten().any(|code| !code.starts_with('5'));
    let by_code = code.filter(|code| is_no_mailbox(code));
    let missing = by_code.or_else(|| find(&MISSING, &error)).filter(|_| !is_temporary);

    match (missing, code) {
        (Some(missing), _) => match find(&NOT_THE_RECIPIENT, &format!("{error} {context}")) {
            Some(reason) => Err(BounceIgnored::OtherCause(reason)),
            None => Ok(missing.to_owned()),
        },
        (None, _) if is_temporary => Err(BounceIgnored::Temporary),
        (None, Some(code)) => Err(BounceIgnored::OtherStatus(code.into())),
        (None, None) => Err(BounceIgnored::NoStatus),
    }
}

fn find(table: &[(&'static str, &[&str])], text: &str) -> Option<&'static str> {
    table
        .iter()
        .find(|(_, phrases)| phrases.iter().any(|phrase| text.contains(phrase)))
        .map(|(found, _)| *found)
}

/// Lower case on one line, without e-mail addresses, whose owners choose their wording.
fn normalize(text: &str) -> String {
    let words = text.split(|c: char| c.is_whitespace() || "<>".contains(c));
    words.filter(|word| !word.is_empty() && !word.contains('@')).collect::<Vec<_>>().join(" ").to_lowercase()
}

fn is_reply_code(word: &str) -> bool {
    matches!(word.as_bytes(), [b'4' | b'5', b'0'..=b'7', b'0'..=b'9'])
}

/// Three numbers with points between them.
pub(crate) fn is_status(word: &str) -> bool {
    let mut parts = word.split('.');
    let mut number = |max: usize| {
        parts
            .next()
            .is_some_and(|part| (1..=max).contains(&part.len()) && part.bytes().all(|b| b.is_ascii_digit()))
    };
    word.starts_with(['2', '4', '5']) && number(1) && number(3) && number(3) && parts.next().is_none()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn status_is_three_numbers() {
        assert!(["5.1.1", "4.2.2", "2.0.0", "5.1.10"].into_iter().all(is_status));
        assert!(!["5.1", "5.1.1.1", "192.0.2.1", "5..1", "1.1.1", "5.1.1111", ""].into_iter().any(is_status));
    }
}

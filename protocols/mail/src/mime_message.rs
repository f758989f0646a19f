//! Encodes a mail (RFC 5322, 2047, 2045).

use crate::ComposeError;
use lettre::Address;
use mail_builder::{MessageBuilder, headers::text::Text};
use registry::{Timestamp, types::idn::ascii_email};
use std::str::FromStr;

/// A mail that is ready to be sent.
#[derive(Clone)]
pub struct EncodedMail {
    /// Where it returns to if it can't be delivered.
    pub sender: String,
    pub to: Vec<String>,
    pub bytes: Vec<u8>,
}

/// Prints no address.
impl std::fmt::Debug for EncodedMail {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "Mail({} bytes)", self.bytes.len())
    }
}

/// An address with the name of its owner.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Mailbox {
    pub name: String,
    pub address: Address,
}

impl FromStr for Mailbox {
    type Err = ComposeError;

    /// Reads `Example Registry <noreply@registry.example>`, or an address alone.
    fn from_str(text: &str) -> Result<Mailbox, ComposeError> {
        let named = text.strip_suffix('>').and_then(|text| text.rsplit_once('<'));
        let (name, address) = named.unwrap_or(("", text));
        let address =
            parse_address(&ascii_email(address)).ok_or_else(|| ComposeError::Mailbox(text.into()))?;
        Ok(Mailbox { name: one_line(name).trim().to_owned(), address })
    }
}

/// Unlike lettre, allows underscores in the domain. The operator's own addresses may name an internal host that has one.
pub(crate) fn parse_address(text: &str) -> Option<Address> {
    let (user, domain) = text.rsplit_once('@')?;
    let is_valid = Address::new(user, domain.replace('_', "x")).is_ok();
    is_valid.then(|| Address::new_dangerous(user, domain))
}

/// Whom our mail comes from.
#[derive(Clone, Debug)]
pub struct MailSender {
    /// As recipients see it.
    pub from: Mailbox,
    /// Where mail returns to that can't be delivered.
    pub returns: String,
}

/// The headers of a mail.
#[derive(Clone, Copy, Debug)]
pub struct MailHeaders<'a> {
    /// The addresses alone. A recipient's name may be anything that somebody typed.
    pub to: &'a [String],
    pub subject: &'a str,
    /// Without angle brackets.
    pub message_id: &'a str,
    /// An RFC 5646 tag.
    pub language: &'a str,
    pub at: Timestamp,
}

#[derive(Clone, Debug)]
pub(crate) struct Attachment {
    pub media_type: &'static str,
    pub name: String,
    pub bytes: Vec<u8>,
}

/// Puts a plain text into a mail.
pub fn compose(
    sender: &MailSender,
    headers: MailHeaders<'_>,
    text: &str,
) -> Result<EncodedMail, ComposeError> {
    compose_with(sender, headers, text, &[])
}

pub(crate) fn compose_with(
    sender: &MailSender,
    headers: MailHeaders<'_>,
    text: &str,
    attachments: &[Attachment],
) -> Result<EncodedMail, ComposeError> {
    let mut to = Vec::new();
    for address in headers.to {
        to.push(parse_address(&ascii_email(address)).ok_or(ComposeError::Recipient)?.to_string());
    }
    let Mailbox { name, address } = &sender.from;
    let builder = MessageBuilder::new();
    let builder = match name.as_str() {
        "" => builder.from(address.to_string()),
        name => builder.from((name.to_owned(), address.to_string())),
    };

    let builder = builder
        .to(to.clone())
        .subject(one_line(headers.subject))
        .date(headers.at.0.div_euclid(1000))
        .message_id(one_line(headers.message_id))
        // no out-of-office replies (RFC 3834)
        .header("Auto-Submitted", Text::new("auto-generated"))
        .header("Content-Language", Text::new(headers.language))
        .text_body(printable(text));

    let builder = attachments.iter().fold(builder, |builder, file| {
        builder.attachment(file.media_type, file.name.as_str(), file.bytes.as_slice())
    });
    let bytes = builder.write_to_vec()?;
    Ok(EncodedMail { sender: sender.returns.clone(), to, bytes })
}

/// Whatever is in a header stays there.
fn one_line(text: &str) -> String {
    text.replace(registry::types::unsafe_chars::is_unprintable, " ")
}

/// A body quotes untrusted text, and some mail programs run in a terminal.
fn printable(text: &str) -> String {
    text.replace("\r\n", "\n")
        .replace(|c| registry::types::unsafe_chars::is_unprintable(c) && c != '\n' && c != '\t', " ")
}

#[cfg(test)]
mod tests {
    use super::*;

    fn mail(to: &str, subject: &str, text: &str) -> Result<String, ComposeError> {
        let from = "Régistry <noreply@registry.example>".parse().unwrap();
        let sender = MailSender { from, returns: "returns@registry.example".into() };
        let at = Timestamp(1_803_902_400_000);
        let to = [to.to_owned()];
        let headers =
            MailHeaders { to: &to, subject, message_id: "1.0.0.a@registry.example", language: "en", at };
        compose(&sender, headers, text).map(|mail| String::from_utf8(mail.bytes).unwrap())
    }

    #[test]
    fn a_body_carries_no_control_characters() {
        let mail = mail("a@example.net", "s", "one\u{1b}[2J\u{202e}two\nthree").unwrap();
        assert!(mail.contains("one [2J two\r\nthree"), "{mail}");
    }

    #[test]
    fn a_non_ascii_domain_is_sent_as_a_labels() {
        let made = mail("ada@bücher.example", "s", "text").unwrap();
        assert!(made.contains("<ada@xn--bcher-kva.example>"), "{made}");
    }

    #[test]
    fn the_name_of_an_internal_host_may_have_an_underscore() {
        assert!(mail("root@mail_relay", "s", "text").unwrap().contains("To: <root@mail_relay>"));
        assert_eq!("a@mail_relay".parse::<Mailbox>().unwrap().address.domain(), "mail_relay");
        assert!(parse_address("a@mail_relay>\r\nDATA").is_none());
    }

    #[test]
    fn a_mail_has_its_headers_and_is_ascii() {
        let made = mail("ada@example.com", "größe.example", "Grüße\n\nada").unwrap();
        assert!(made.is_ascii(), "{made}");
        for line in [
            "To: <ada@example.com>\r\n",
            "Message-ID: <1.0.0.a@registry.example>\r\n",
            "Date: Mon, 1 Mar 2027 12:00:00 +0000\r\n",
            "Auto-Submitted: auto-generated\r\n",
            "Content-Language: en\r\n",
            "MIME-Version: 1.0\r\n",
            "Content-Type: text/plain; charset=\"utf-8\"\r\n",
        ] {
            assert!(made.contains(line), "{line}{made}");
        }
        assert!(made.lines().all(|line| line.len() <= 78), "{made}");
    }

    #[test]
    fn prevents_header_injection() {
        let made = mail("ada@example.com", "a\r\nBcc: eve@example.com\r\n\r\nb", "text").unwrap();
        assert!(made.lines().all(|line| !line.starts_with("Bcc")), "{made}");
        assert_eq!(made.matches("\r\n\r\n").count(), 1, "{made}");
        for bad in ["ada@example.com\r\nBcc: eve@example.com", "a@example.com, b@example.com", ""] {
            assert!(mail(bad, "a", "text").is_err(), "{bad}");
        }
    }
}

//! Bounces in the forms and words of Postfix and Exim, and those of a real Exim.

use crate::mail::delivery::{POLICY, create};
use ::mail::bounce_parser::{BounceParseError, BounceReport, parse};
use std::{fs, process::Command};
use tests::{
    admin_cli::admin_args,
    mail_server::{MailServer, header},
    test_cluster::{TestCluster, program},
    wait_until,
};

const ID: &str = "7.0.1.abc@registry.example";
const HEADERS: &str = "Subject: user unknown\nMessage-ID:\n <7.0.1.abc@registry.example>\n";

/// A delivery status notification with this human-readable text, and these fields about the recipient.
fn dsn(text: &str, fields: &str, attachment: &str) -> String {
    let report = format!(
        "From: MAILER-DAEMON@mx.example\nContent-Type: multipart/report; report-type=delivery-status; boundary=b\n\n\
         --b\nContent-Type: text/plain\n\n{text}\n\n--b\nContent-Type: message/delivery-status\n\n\
         Reporting-MTA: dns; mx.example\n\nFinal-Recipient: rfc822; ada@holder.example\n{fields}\n\n\
         --b\nContent-Type: {attachment}\n\n{HEADERS}\nHello\n--b--\n"
    );
    report.replace('\n', "\r\n")
}

fn exim_text(error: &str) -> String {
    format!(
        "This is a permanent error. The following address(es) failed:\n\n  ada@holder.example\n    {error}\n"
    )
}

/// The status code that counts, or else why the bounce is ignored.
fn verdict(bounce: &str) -> String {
    match parse(bounce.as_bytes()).unwrap_or_else(|error| panic!("{error}: {bounce}")) {
        BounceReport::NoMailbox { message_id, status } => {
            assert_eq!(message_id, ID);
            status
        }
        BounceReport::Ignored(reason) => reason.to_string(),
    }
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn postfix_is_understood_by_its_code_or_its_wording() {
    for (status, diagnostic, expected) in [
        ("5.1.1 (no such user)", "smtp; 550 go away", "5.1.1"),
        ("5.4.4", "X-Postfix; Host or domain name not found. Name service error", "5.4.4"),
        ("5.1.0", "X-Postfix; Domain holder.example does not accept mail\n    (nullMX)", "5.1.10"),
        ("5.0.0", "smtp; 550 <ada@holder.example>: User\n    unknown", "5.1.1"),
        ("5.0.0", "smtp; 550-5.1.1 Please check the address", "5.1.1"),
        ("", "smtp; 550 5.1.1 gone", "5.1.1"),
        (
            "5.1.0",
            "smtp; 550 5.1.0 <a@b>: Sender address rejected: User unknown",
            "the error is about the sender",
        ),
        ("5.1.0", "smtp; 550 5.1.0 listed for spam", "5.1.0 does not mean that there is no such mailbox"),
        ("5.0.0", "smtp; 550 Denied by policy", "5.0.0 does not mean that there is no such mailbox"),
        (
            "5.0.0",
            "smtp; 552 5.2.2 <5.1.1@holder.example> full",
            "5.2.2 does not mean that there is no such mailbox",
        ),
        ("5.2.1", "smtp; 550 5.2.1 receiving mail at a rate that is too high", "the error is temporary"),
        ("5.1.3", "smtp; 553 Your IP address is on a blocklist", "the server blocks the sender"),
        ("4.1.1", "smtp; 450 4.1.1 User unknown", "the error is temporary"),
        ("", "", "the status code is missing, and the report doesn't say that there is no such mailbox"),
    ] {
        let fields = format!("Action: failed\nStatus: {status}\nDiagnostic-Code: {diagnostic}");
        for attachment in ["message/rfc822", "text/rfc822-headers"] {
            let bounce = dsn("Possible causes: user unknown, or 5.1.1.", &fields, attachment);
            assert_eq!(verdict(&bounce), expected, "{status} {diagnostic}");
        }
    }
    let delayed = dsn("", "Action: delayed\nStatus: 5.1.1", "message/rfc822");
    assert_eq!(verdict(&delayed), "it reports a delay or a delivery");
    assert_eq!(verdict(&dsn("", "Status: 5.1.1", "message/rfc822")), "its Action field is missing");
    let text = "<ada@holder.example>: host mx said: 550 5.1.1 no (in\n    reply to MAIL FROM command)";
    let sender = dsn(text, "Action: failed\nStatus: 5.1.1", "message/rfc822");
    assert_eq!(verdict(&sender), "the server refused the mail before it knew the recipient");
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn exim_is_understood_with_and_without_a_status_notification() {
    let remote = "SMTP error from remote mail server after";
    for (error, expected) in [
        ("Unrouteable address".to_owned(), "5.1.2"),
        ("an MX or SRV record indicated no SMTP service".to_owned(), "5.1.10"),
        (
            format!("{remote} RCPT TO:<ada@holder.example>:\n    host mx [192.0.2.5]: 550 5.2.1 closed"),
            "5.2.1",
        ),
        (format!("{remote} RCPT TO:<ada@holder.example>:\n    550 No such user"), "5.1.1"),
        (
            format!("{remote} end of data:\n    554 5.7.0 Spam"),
            "5.7.0 does not mean that there is no such mailbox",
        ),
        (
            format!("{remote} RCPT TO:<a@b>:\n    550-Unrouteable address\n    550 Sender verify failed"),
            "the error is about the sender",
        ),
        (
            format!("{remote} MAIL FROM:<a@b>:\n    550 5.1.1 User unknown"),
            "the server refused the mail before it knew the recipient",
        ),
        (
            format!("{remote} RCPT TO:<a@b>:\n    450 User unknown: retry timeout exceeded"),
            "the error is temporary",
        ),
    ] {
        let text = exim_text(&error);
        assert_eq!(
            verdict(&dsn(&text, "Action: failed\nStatus: 5.0.0", "message/rfc822")),
            expected,
            "{error}"
        );
        let plain = format!(
            "X-Failed-Recipients: ada@holder.example\nMessage-ID: <bounce@mx.example>\n\n{text}\n\
             ------ This is a copy of the message, including all the headers. ------\n\n{HEADERS}\nHello\n"
        );
        assert_eq!(verdict(&plain), expected, "{error}");
    }
    let delay = "From: Mailer-Daemon@mx.example\n\nA message that you sent has not yet been delivered.\n";
    assert_eq!(verdict(delay), "it reports a delay or a delivery");
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn what_is_no_bounce_or_names_no_mail_is_an_error() {
    let text = exim_text("Unrouteable address");
    let reply = format!("From: ada@holder.example\n\n{text}------ This is a copy of it\n{HEADERS}");
    assert_eq!(parse(reply.as_bytes()), Err(BounceParseError::NotBounce));
    let without = dsn("", "Action: failed\nStatus: 5.1.1", "text/plain");
    assert_eq!(parse(without.as_bytes()), Err(BounceParseError::NoHeaders));
    assert!(parse(b"").is_err());
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn parses_example_files() {
    let dir = test_support::data("mail");
    for (file, status) in [("no-such-domain.eml", "5.4.4"), ("failed-without-status.eml", "5.1.1")] {
        let message_id = format!("1.0.1.{}@registry.example", "0".repeat(32));
        let expected = BounceReport::NoMailbox { message_id, status: status.into() };
        assert_eq!(parse(&fs::read(dir.join(file)).unwrap()), Ok(expected), "{file}");
    }
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn the_bounces_and_refusals_of_a_real_exim_mark_the_address() {
    let mut registry = TestCluster::start(1, 0);
    let Some(server) = MailServer::serve(&mut registry) else { return };
    registry.set_policy("test", &POLICY);
    for name in ["bare", "spam", "unrouted", "relayed", "by-hand"] {
        create(&registry, 1, name, &format!("{name}@holder.example"));
    }
    let mails = server.wait_for(3);
    for name in ["unrouted", "relayed"] {
        let bounce =
            mails.iter().find(|mail| mail.contains(&format!("X-Failed-Recipients: {name}@"))).unwrap();
        let file = registry.data_dir.with_extension("eml");
        // Postfix puts this line before a message that it pipes to a program.
        fs::write(&file, format!("From MAILER-DAEMON  Mon Mar  1 12:00:00 2027\n{bounce}")).unwrap();
        let mut command = Command::new(program("namingo-admin"));
        command.arg("--data-dir").arg(&registry.data_dir).args(["mail", "bounce"]);
        let output = command.stdin(fs::File::open(&file).unwrap()).output().unwrap();
        let expected = format!("the e-mail address of h-{name} no longer counts\n");
        assert_eq!(String::from_utf8_lossy(&output.stdout), expected, "{output:?} {bounce}");
    }
    let mail = mails.iter().find(|mail| mail.contains("Envelope-to: by-hand@")).unwrap();
    let printed = admin_args(
        &registry,
        &["mail", "bounce", "--message-id", header(mail, "Message-ID"), "--status", "5.4.4"],
    );
    assert!(printed.contains("h-by-hand no longer counts"), "{printed}");

    let is_false =
        |name: &str| admin_args(&registry, &["verification", "show", name, "--json"]).contains("\"false\"");
    wait_until!(is_false("h-bare"), "{}", admin_args(&registry, &["mail", "status"]));
    assert_eq!(["h-unrouted", "h-relayed", "h-spam"].map(is_false), [true, true, false]);
}

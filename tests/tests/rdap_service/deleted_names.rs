//! A deleted name: the public finds it on an edge's drop list, and its registrant gets mail about it.

use super::{admin_args, base_url, curl};
use crate::mail::delivery::{create, link, page};
use tests::{
    mail_server::{MailServer, header},
    test_cluster::TestCluster,
};

const START: &str = "2027-03-01T12:00:00Z";

#[test]
#[ignore = "system test: run with tests/run --all"]
fn an_edge_serves_the_drop_list_by_itself() {
    let mut registry = TestCluster::start_with_fixed_clock_and_edges(1, 1, START);
    let edge = base_url(&registry, 2);
    let url = format!("{edge}drop-list/example.csv");
    assert_eq!(curl(&registry, &url, &[]).status(), 404);

    registry.set_policy("example", &[("drop_list", "true"), ("drop_hour", "14")]);
    admin_args(&registry, &["domain", "create", "gone.example", "--registrar", "alpha"]);
    admin_args(&registry, &["clock", "advance", "10d"]);
    admin_args(&registry, &["domain", "delete", "gone.example", "--reason", "unused"]);
    let list = |is_restorable: bool| {
        format!("name,release_time,restorable\r\ngone.example,2027-04-15T14:00:00.000Z,{is_restorable}\r\n")
    };
    for (by, is_restorable) in [("1m", true), ("30d", false)] {
        admin_args(&registry, &["clock", "advance", by]);
        registry
            .wait_until("the edge lists the name", || curl(&registry, &url, &[]).body == list(is_restorable));
    }

    registry.kill(1);
    let answer = curl(&registry, &url, &[]);
    assert!(answer.head.contains("content-type: text/csv") && answer.body == list(false), "{}", answer.head);
    let lookup = curl(&registry, &edge, &["-H", "Accept: text/html"]).body;
    assert!(lookup.contains("drop-list/example.csv") && !lookup.contains("drop-list/test.csv"), "{lookup}");
    for other in ["test.csv", "nowhere.csv", "example"] {
        assert_eq!(curl(&registry, &format!("{edge}drop-list/{other}"), &[]).status(), 404, "{other}");
    }
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn the_drop_list_the_look_up_page_and_epp_agree_on_the_drop_fee() {
    let registry = TestCluster::start_with_fixed_clock(1, START);
    admin_args(&registry, &["billing", "account", "alpha", "EUR", "--limit", "1000.00"]);
    let price =
        r#"[{ currency = "EUR", create = "9.00", renew = "9.00", transfer = "9.00", restore = "9.00" }]"#;
    let fee = r#"{ hours = 24, EUR = ["500.00", "100.00", "20.00"] }"#;
    let keys = [("currencies", r#"["EUR"]"#), ("price", price), ("drop_fee", fee), ("drop_list", "true")];
    registry.set_policy("example", &keys);
    let buy = |fee: &str| {
        registry.try_admin(1, &["epp", "--as", "alpha", "create", "gone.example", "--fee", fee]).0
    };
    assert!(buy("9.00 EUR"));
    admin_args(&registry, &["clock", "advance", "10d"]);
    admin_args(&registry, &["domain", "delete", "gone.example", "--reason", "unused"]);

    let base = base_url(&registry, 1);
    for (by, end) in
        [("1m", "true,2027-04-16T12:00:00.000Z,500.00"), ("36d", "false,2027-04-17T12:00:00.000Z,100.00")]
    {
        admin_args(&registry, &["clock", "advance", by]);
        let header = "name,release_time,restorable,drop_fee_until,drop_fee_EUR";
        let list = format!("{header}\r\ngone.example,2027-04-15T12:00:00.000Z,{end}\r\n");
        let url = format!("{base}drop-list/example.csv");
        registry.wait_until("the list has the fee", || curl(&registry, &url, &[]).body == list);
    }

    let lookup = curl(&registry, &format!("{base}?q=gone.example"), &["-H", "Accept: text/html"]).body;
    let is_shown =
        ["500.00 EUR", "100.00 EUR", "20.00 EUR", "18 April 2027, 12:00"].map(|text| lookup.contains(text));
    assert_eq!(is_shown, [false, true, true, true], "{lookup}");
    assert_eq!(["108.99 EUR", "109.00 EUR"].map(buy), [false, true]);
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn the_registrant_is_warned_and_gets_a_link_for_an_hour() {
    let mut registry = TestCluster::start_with_fixed_clock(1, START);
    let Some(server) = MailServer::serve(&mut registry) else { return };
    let keys = [
        ("transfer_in_redemption", "true"),
        ("contacts", "[]"),
        ("registrant_page", "true"),
        ("loss_warnings", "true"),
        ("add_grace_days", "0"),
    ];
    registry.set_policy("test", &keys);
    let mail_about = |subject: &str| {
        let find = || server.mails().into_iter().find(|mail| header(mail, "Subject").contains(subject));
        registry.wait_until(subject, || find().is_some());
        // Quoted-printable breaks long lines, such as the link.
        find().unwrap().replace("=\n", "")
    };

    for label in ["first", "second", "saved", "last"] {
        create(&registry, 1, label, "ada@holder.example");
        admin_args(&registry, &["domain", "delete", &format!("{label}.test"), "--reason", "unpaid"]);
    }
    let warning = mail_about("first.test was deleted: restore it before 31 March 2027");
    assert!(header(&warning, "To").contains("ada@holder.example") && warning.contains("12:00"), "{warning}");

    // Contacts that share an address stay apart.
    assert_eq!(page(&registry, 1, "registrant", Some("domain=first.test")).0, "200");
    let path = link(&mail_about("your link"));
    let (status, text) = page(&registry, 1, &path, None);
    assert!(status == "200" && text.contains("first.test") && !text.contains("second.test"), "{text}");
    admin_args(&registry, &["clock", "advance", "61m"]);
    assert_eq!(page(&registry, 1, &path, None).0, "422");

    // The third and fourth warning wait for the mailbox's quota, and one of them is no longer true by then.
    admin_args(&registry, &["domain", "restore", "saved.test", "--reason", "paid"]);
    admin_args(&registry, &["registrar", "update", "beta", "--name", "Successor"]);
    admin_args(&registry, &["registrar", "move-all", "alpha", "--to", "beta", "--reason", "closed"]);
    registry
        .wait_until("the move", || admin_args(&registry, &["domain", "show", "last.test"]).contains("beta"));
    admin_args(&registry, &["clock", "advance", "1d"]);
    let delayed = mail_about("last.test was deleted");
    assert!(!delayed.contains("saved.test") && !delayed.contains("registered through"), "{delayed}");
    // No other registrar can restore what staff have deleted.
    assert!(
        delayed.contains("Ask your registrar, Successor,") && !delayed.contains("Any other"),
        "{delayed}"
    );
    assert!(!registry.log().contains("ada@") && !registry.log().contains(&path));
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn each_warning_says_who_can_help() {
    let mut registry = TestCluster::start_with_fixed_clock(1, START);
    let Some(server) = MailServer::serve(&mut registry) else { return };
    let keys = [
        ("contacts", "[]"),
        ("loss_warnings", "true"),
        ("at_expiry", "\"hold\""),
        ("auto_renew_grace_days", "0"),
        ("expired_zone_days", "10"),
        ("expired_hold_days", "10"),
        ("transfer_in_redemption", "true"),
    ];
    registry.set_policy("test", &keys);
    let assert_mail = |phrases: &[&str]| {
        let has_all = |mail: &String| {
            let text = Vec::from_iter(mail.replace("=\n", "").split_whitespace()).join(" ");
            phrases.iter().all(|phrase| text.contains(phrase))
        };
        registry.wait_until(phrases[0], || server.mails().iter().any(has_all));
    };
    create(&registry, 1, "own", "ada@holder.example");
    create(&registry, 1, "locked", "bea@holder.example");
    admin_args(&registry, &["domain", "lock", "locked.test", "--reason", "dispute"]);

    admin_args(&registry, &["clock", "advance", "367d"]);
    assert_mail(&[
        "own.test has expired. To keep it",
        "11 March 2028",
        "Ask your registrar",
        "delete the domain earlier",
    ]);

    admin_args(&registry, &["registrar", "suspend", "alpha", "--note", "unpaid"]);
    admin_args(&registry, &["clock", "advance", "10d"]);
    assert_mail(&["own.test has expired, so", "21 March 2028", "Contact the registry"]);
    assert_mail(&["locked.test has expired: renew it now"]);

    admin_args(&registry, &["clock", "advance", "10d"]);
    assert_mail(&["own.test was deleted", "20 April 2028", "Any other registrar"]);
}

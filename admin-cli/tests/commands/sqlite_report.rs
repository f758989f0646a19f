//! `report sqlite`. The system tests compare its totals on the demonstration data.

use crate::{
    run_cli::{run, run_ok, run_on},
    support::{Certificates, Node},
};
use operations::reports::{ReportLine, StreamReportRows};
use registry::{Actor, Command, DAY_MS, Outcome, SvTrid, auth::Role, tld::TldCreate};
use rusqlite::Connection;
use std::{fs, os::unix::fs::PermissionsExt};

async fn admin(node: &Node, line: &str) -> String {
    // so that events have an order
    node.advance_ms(1000);
    run_ok(node, &Vec::from_iter(line.split(' '))).await
}

/// The first column of a query's rows.
fn texts(node: &Node, query: &str) -> Vec<String> {
    let db = Connection::open(node.data_dir().join("report.db")).unwrap();
    let mut statement = db.prepare(query).unwrap();
    statement.query_map([], |row| row.get::<_, String>(0)).unwrap().map(Result::unwrap).collect()
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_name_that_is_registered_again_has_a_life_cycle_of_its_own() {
    let node = Node::start().await;
    admin(&node, "tld create example --open --minimum-data").await;
    node.create_registrars(&["alpha", "beta", "gamma"]).await;
    node.register("shop.example").await;
    admin(&node, "domain delete shop.example --reason typo").await;
    node.advance_ms(1000);
    node.register("shop.example").await;
    node.advance_ms(30 * DAY_MS);
    admin(&node, "domain move shop.example --to beta --reason sold").await;
    admin(&node, "domain delete shop.example --reason unused").await;
    admin(&node, "domain restore shop.example --reason used").await;
    admin(&node, "registrar delete gamma --reason left").await;
    admin(&node, "report sqlite report.db").await;

    let events = "SELECT iif(purged IS NULL, 'new ', 'old ') || kind || ' ' || quantity || ' ' || events.registrar \
        FROM events JOIN domains ON roid = domain ORDER BY at, kind";
    let expected = [
        "old create 1 alpha",
        "old cancel 1 alpha",
        "old create -1 alpha",
        "new create 1 alpha",
        "new move 1 beta",
        "new delete 1 beta",
        "new restore 1 beta",
    ];
    assert_eq!(texts(&node, events), expected);
    assert_eq!(texts(&node, "SELECT clid FROM registrars WHERE deleted IS NOT NULL"), ["gamma"]);
    assert!(texts(&node, "SELECT status FROM domain_statuses").contains(&"inactive".to_owned()));
    assert!(texts(&node, "PRAGMA foreign_key_check").is_empty());
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_new_report_never_meets_the_journal_of_an_open_one() {
    let node = Node::start().await;
    admin(&node, "tld create example --open --minimum-data").await;
    node.create_registrars(&["alpha"]).await;
    admin(&node, "report sqlite report.db").await;
    let reader = Connection::open(node.data_dir().join("report.db")).unwrap();
    reader.execute_batch("PRAGMA journal_mode = WAL; CREATE INDEX own ON registrars (clid)").unwrap();

    node.register("shop.example").await;
    admin(&node, "report sqlite report.db").await;
    assert_eq!(texts(&node, "PRAGMA integrity_check"), ["ok"]);
    assert_eq!(texts(&node, "SELECT name FROM domains"), ["shop.example"]);
    assert!(texts(&node, "SELECT name FROM sqlite_schema WHERE name = 'own'").is_empty());
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn personal_data_and_billing_need_their_permissions() {
    let node = Node::start().await;
    admin(&node, "tld create example --open").await;
    node.create_registrars(&["alpha"]).await;
    node.create_contact("ada-1");
    admin(&node, "billing account alpha EUR").await;
    admin(&node, "billing pay alpha 9.50EUR --reference from-Ada").await;
    let path = node.data_dir().join("report.db");

    admin(&node, "report sqlite report.db").await;
    assert_eq!(fs::metadata(&path).unwrap().permissions().mode() & 0o777, 0o600);
    assert_eq!(texts(&node, "SELECT amount || currency || decimals FROM ledger"), ["950EUR2"]);
    let bytes = String::from_utf8_lossy(&fs::read(&path).unwrap()).to_lowercase();
    assert!(!["ada-1", "ada@", "ada example", "from-ada"].iter().any(|personal| bytes.contains(personal)));

    assert_eq!(run_on(&node, &["report", "sqlite", "report.db", "--personal-data"]).await.status, 2);
    admin(&node, "report sqlite report.db --personal-data --reason audit").await;
    assert_eq!(texts(&node, "SELECT email FROM contacts"), ["ada@example.com"]);
    assert!(run_on(&node, &["journal", "--json"]).await.out.contains("with personal data"));

    // A refusal leaves the earlier file as it is, and no other.
    let certificates = Certificates::new();
    let url = format!("https://{}", certificates.serve(&node).await);
    node.add_user(config::OPERATOR, Role::ReadOnly, &certificates.admin());
    let own = certificates.admin_dir();
    let report =
        ["--endpoint", &url, "--admin-cert-dir", own.to_str().unwrap(), "report", "sqlite", "report.db"];
    let files = || fs::read_dir(node.data_dir()).unwrap().count();
    let before = files();
    for more in [&[][..], &["--without-billing", "--personal-data", "--reason", "audit"]] {
        let output = run(node.data_dir(), "", &[&report[..], more].concat()).await;
        assert!(output.status == 1 && output.err.contains("not_permitted"), "{}", output.err);
    }
    assert_eq!(files(), before);
    assert_eq!(texts(&node, "SELECT handle FROM contacts"), ["ada-1"]);

    let output = run(node.data_dir(), "", &[&report[..], &["--without-billing"]].concat()).await;
    assert_eq!(output.status, 0, "{}", output.err);
    assert!(texts(&node, "SELECT id FROM ledger").is_empty());

    fs::write(&path, "something else").unwrap();
    assert_eq!(run_on(&node, &["report", "sqlite", "report.db"]).await.status, 2);
}

/// The query of the manual below this heading.
fn printed_query(heading: &str) -> &'static str {
    let section = include_str!("../../../docs/how-to/sql.md").split_once(heading).unwrap().1;
    section.split_once("```sql\n").unwrap().1.split_once(';').unwrap().0
}

/// A name costs 36.50 EUR a year in `aa`, which is 10 cents a day, and 77.77 EUR in `bb` and `co.aa`.
async fn with_prices() -> Node {
    let node = Node::start().await;
    for (seq, (name, price)) in (1..).zip([("aa", "36.50"), ("bb", "77.77"), ("co.aa", "77.77")]) {
        let file = format!(
            "zone = '{name}'\ncurrencies = ['EUR']\n\
             price = [{{ currency = 'EUR', create = '{price}', renew = '{price}', transfer = '{price}', restore = '9.00' }}]"
        );
        let policy = operations::tld::read_policy(&file).policy;
        let create = TldCreate { name: name.into(), roid_suffix: format!("T{seq}"), policy };
        let svtrid = SvTrid { node: 7, boot: 7, seq };
        let outcome = node.backend.run(Command::TldCreate(Box::new(create)), Actor::operator("test"), svtrid);
        assert!(matches!(outcome, Ok(Outcome::Done(_))), "{outcome:?}");
    }
    node.create_registrars(&["alpha", "beta"]).await;
    for registrar in ["alpha", "beta"] {
        admin(&node, &format!("billing account {registrar} EUR")).await;
        admin(&node, &format!("billing pay {registrar} 900.00EUR --reference from-{registrar}")).await;
    }
    node
}

/// Corrects the newest ledger entry of a domain.
async fn adjust(node: &Node, name: &str, amount: &str) {
    admin(node, "report sqlite report.db").await;
    let entries =
        format!("SELECT id FROM ledger JOIN domains ON roid = domain WHERE name = '{name}' ORDER BY at DESC");
    let entry = texts(node, &entries).remove(0);
    admin(node, &format!("billing adjust --entry {entry} --reason goodwill alpha -- {amount}")).await;
}

/// The story begins on 15 January 2027. Its second year has 366 days.
#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn revenue_and_deferred_revenue_of_two_years_are_as_worked_out_by_hand() {
    let node = with_prices().await;
    let go_on = |days: u16| {
        node.advance_ms(i64::from(days) * DAY_MS);
        let svtrid = SvTrid { node: 8, boot: 8, seq: days.into() };
        node.backend.run(Command::Tick { limit: 100 }, Actor::System, svtrid).unwrap();
    };
    for label in ["kept", "refunded", "typo", "early", "late"] {
        node.register(&format!("{label}.aa")).await;
    }
    admin(&node, "domain delete typo.aa --reason typo").await;
    adjust(&node, "refunded.aa", "7.30EUR").await;
    adjust(&node, "kept.aa", "5.00EUR").await;
    adjust(&node, "kept.aa", "-5.00EUR").await;
    go_on(100);
    admin(&node, "domain delete early.aa --reason unused").await;
    go_on(275);
    admin(&node, "domain delete late.aa --reason unused").await;
    go_on(173);
    admin(&node, "report sqlite report.db").await;

    // Four creates less 7.30; then two renewals, because the third was refunded.
    let by_tld =
        format!("SELECT tld || ' ' || year || ' ' || revenue FROM ({})", printed_query("each TLD earn"));
    assert_eq!(texts(&node, &by_tld), ["aa 2027 13870", "aa 2028 7300"]);

    let cutoffs = [
        // Day 50: 315 days are left, at 10 + 8 + 10 + 10 cents.
        ("'2027-03-06T08:00'", "aa 11970"),
        // Day 265: 100 days are left, and `early` is purged.
        ("'2027-10-07T08:00'", "aa 2800"),
        // Day 385: `late` is refunded, but not purged. 73.00 * 346 / 366.
        ("'2028-02-04T08:00'", "aa 6901"),
        // Day 548: half of two renewals.
        ("at", "aa 3650"),
    ];
    for (day, expected) in cutoffs {
        let query = printed_query("is deferred").replace("at AS day", &format!("{day} AS day"));
        assert_eq!(
            texts(&node, &format!("SELECT tld || ' ' || deferred_revenue FROM ({query})")),
            [expected],
            "{day}"
        );
    }
    assert!(texts(&node, "PRAGMA foreign_key_check").is_empty());

    let statement = admin(&node, "billing statement alpha EUR").await;
    let refund = statement.lines().find(|line| line.ends_with(",refunded.aa,")).unwrap();
    assert!(refund.contains(",manual,alpha,"), "{refund}");
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_report_for_one_tld_has_no_name_or_amount_of_another() {
    let node = with_prices().await;
    admin(&node, "tld create foreign --open").await;
    node.create_contact("foreign-1");
    admin(&node, "host create ns.used.invalid --registrar alpha --reason test").await;
    admin(&node, "host create ns.foreign.invalid --registrar beta --reason test").await;
    admin(&node, "domain create foreign.bb --registrar beta --ns ns.foreign.invalid").await;
    node.register("foreign.co.aa").await;
    node.register("foreign-typo.bb").await;
    admin(&node, "domain delete foreign-typo.bb --reason foreign").await;
    admin(&node, "domain create own.aa --registrar alpha --ns ns.used.invalid").await;
    adjust(&node, "foreign.co.aa", "1.11EUR").await;
    adjust(&node, "own.aa", "3.00EUR").await;

    let text = admin(&node, "report sqlite report.db --tld AA --personal-data --reason owner").await;
    assert!(text.contains("left out: co.aa."), "{text}");
    let bytes = String::from_utf8_lossy(&fs::read(node.data_dir().join("report.db")).unwrap()).into_owned();
    for word in ["foreign", "beta", "co.aa", "-T2", "-T3"] {
        assert!(!bytes.contains(word), "{word}");
    }
    let ledger = "SELECT tld || ' ' || amount || ' ' || quote(balance) FROM ledger ORDER BY at";
    assert_eq!(texts(&node, ledger), ["aa -3650 NULL", "aa 300 NULL"]);
    assert_eq!(
        texts(&node, "SELECT name FROM tlds UNION ALL SELECT name FROM hosts"),
        ["aa", "ns.used.invalid"]
    );
    assert!(texts(&node, "PRAGMA foreign_key_check").is_empty());

    assert!(!admin(&node, "report sqlite report.db --tld aa --tld co.aa").await.contains("left out"));
    assert_eq!(run_on(&node, &["report", "sqlite", "report.db", "--tld", "cc"]).await.status, 1);
    assert_eq!(texts(&node, "SELECT name FROM domains ORDER BY 1"), ["foreign.co.aa", "own.aa"]);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn the_ledger_has_periods_only_on_request() {
    let node = with_prices().await;
    let released = serde_json::json!({"billing": true, "personal_data": false, "reason": ""});
    let request: StreamReportRows = serde_json::from_value(released.clone()).unwrap();
    assert_eq!(serde_json::to_value(&request).unwrap(), released);

    let mut bytes: Vec<u8> = Vec::new();
    let streamed = node.client.stream(&request, |chunk| {
        bytes.extend(chunk.iter());
        Ok(())
    });
    streamed.await.unwrap();

    let mut widths = Vec::new();
    for line in String::from_utf8(bytes).unwrap().lines() {
        match serde_json::from_str::<ReportLine<'_>>(line).unwrap() {
            ReportLine::Layout(all) => widths.push(all.iter().filter(|it| it.starts_with("ledger.")).count()),
            ReportLine::Row("ledger", values) => widths.push(values.len()),
            _ => {}
        }
    }
    assert_eq!(widths, [15; 3]);
}

//! `report sqlite`. The system tests compare its totals on the demonstration data.

use crate::{
    run_cli::{run, run_ok, run_on},
    support::{Certificates, Node},
};
use registry::auth::Role;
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
async fn a_name_that_is_registered_again_has_a_life_cycle_of_its_own() {
    let node = Node::start().await;
    admin(&node, "tld create example --minimum-data").await;
    node.create_registrars(&["alpha", "beta", "gamma"]).await;
    node.register("shop.example").await;
    admin(&node, "domain delete shop.example --reason typo").await;
    node.advance_ms(1000);
    node.register("shop.example").await;
    node.advance_ms(30 * registry::DAY_MS);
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
async fn a_new_report_never_meets_the_journal_of_an_open_one() {
    let node = Node::start().await;
    admin(&node, "tld create example --minimum-data").await;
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
async fn personal_data_and_billing_need_their_permissions() {
    let node = Node::start().await;
    admin(&node, "tld create example").await;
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

//! A landrush with claims, from its plan to the upload of its auction.

use crate::{
    run_cli::{run_ok, run_on},
    second_user::Administrator,
    support::Node,
};
use registry::{Actor, Command, DAY_MS, SvTrid, Timestamp, launch::ClaimsNotice};
use std::fs;

/// The node's clock begins on 15 January 2027.
const POLICY: &str = r#"zone = "shop"
currencies = ["EUR"]
price = [{ currency = "EUR", create = "12.00", renew = "12.00", transfer = "12.00", restore = "60.00" }]
phases = [
  { phase = "landrush", kind = "landrush", from = 2027-01-16T00:00:00Z, until = 2027-01-20T00:00:00Z },
  { phase = "claims", kind = "claims", from = 2027-01-21T00:00:00Z, until = 2027-02-01T00:00:00Z },
]
"#;

/// Runs a command line, and checks its status and parts of its output. Runs of spaces count as one.
pub async fn expect(node: &Node, line: &str, status: i32, parts: &[&str]) -> String {
    let output = run_on(node, &Vec::from_iter(line.split(' '))).await;
    let raw = format!("{}{}", output.out, output.err);
    let text = Vec::from_iter(raw.split_whitespace()).join(" ");
    assert!(
        output.status == status && parts.iter().all(|part| text.contains(part)),
        "{line}: {}\n{raw}",
        output.status
    );
    text
}

pub fn write(node: &Node, file: &str, text: &str) {
    fs::write(node.data_dir().join(file), text).unwrap();
}

pub fn word_after<'t>(text: &'t str, before: &str) -> &'t str {
    text.split_once(before).unwrap().1.split(' ').next().unwrap()
}

pub fn advance(node: &Node, days: u32) {
    node.advance_ms(i64::from(days) * DAY_MS);
    let svtrid = SvTrid { node: 9, boot: 9, seq: days.into() };
    node.backend.run(Command::Tick { limit: 100 }, Actor::System, svtrid).unwrap();
}

async fn launched() -> Node {
    let node = Node::start().await;
    for (handle, id) in [("alpha", 9001), ("beta", 9002)] {
        expect(&node, &format!("registrar create {handle} --name {handle} --iana-id {id}"), 0, &[]).await;
        expect(&node, &format!("billing account {handle} EUR"), 0, &[]).await;
    }

    write(&node, "shop.toml", POLICY);
    let timeline = "now - closed 2027-01-16T00:00:00Z landrush applications 2027-01-20T00:00:00Z - closed \
        2027-01-21T00:00:00Z claims general availability; trademarked labels need a claims notice \
        2027-02-01T00:00:00Z - general availability";
    let plan = expect(&node, "tld plan shop.toml", 0, &[timeline]).await;
    assert!(!plan.contains("The TLD is open"), "{plan}");
    expect(&node, &format!("tld apply shop.toml --plan {}", word_after(&plan, "--plan ")), 0, &[]).await;
    node
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_plan_checks_the_periods_of_icann() {
    let node = Node::start().await;
    let icann = format!("{POLICY}icann = true\n");
    write(&node, "shop.toml", &icann);
    expect(&node, "tld plan shop.toml", 1, &["shop.toml:6", "at least 90 days", "2027-04-21T00:00:00Z"])
        .await;
    write(&node, "shop.toml", &icann.replace("02-01", "04-21"));
    expect(&node, "tld plan shop.toml", 0, &["requires a sunrise", "claims during a landrush"]).await;

    let sunrise =
        icann.replace("kind = \"landrush\"", "kind = \"start-date-sunrise\"").replace("landrush", "sunrise");
    write(&node, "shop.toml", &sunrise.replace("01-20", "02-15").replace("02-01", "04-21"));
    expect(&node, "tld plan shop.toml", 0, &["30 days' notice", "the first 90 days"]).await;
    write(&node, "shop.toml", &POLICY.replace("kind = \"landrush\"", "kind = \"auction\""));
    expect(&node, "tld plan shop.toml", 1, &["shop.toml:5", "none of: start-date-sunrise"]).await;

    write(&node, "shop.toml", &format!("{POLICY}dns = {{ servers = ['a.dns.invalid', 'b.dns.invalid'] }}"));
    expect(&node, "tld plan shop.toml", 0, &["dns see below see below", "b.dns.invalid"]).await;
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn an_auction_file_needs_one_approval() {
    let node = launched().await;
    advance(&node, 1);
    let mut rows = String::from("domain,application,price\n");
    for name in ["tea.shop", "rum.shop"] {
        expect(&node, &format!("domain create {name} --registrar beta --application"), 0, &[]).await;
        let created =
            expect(&node, &format!("domain create {name} --registrar alpha --application"), 0, &[]).await;
        rows += &format!("{name},{},99.00 EUR\n", word_after(&created, "application "));
    }
    advance(&node, 4);
    write(&node, "f", &rows);

    let waits = Administrator::of(&node).await.run("application upload f", 4).await;
    assert!(waits.contains("approval 1"), "{waits}");
    expect(&node, "approval show 1", 0, &["198.00 EUR", "rum.shop (alpha, 99.00 EUR)"]).await;
    expect(&node, "approval approve 1", 0, &[]).await;
    advance(&node, 0);
    expect(&node, "application upload f", 0, &["Allocated: 0. Already allocated: 2."]).await;
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn an_auction_is_uploaded_whole_or_not_at_all() {
    let node = launched().await;
    advance(&node, 1);
    expect(&node, "domain create tea.shop --registrar alpha", 1, &["only applications"]).await;
    let mut ids = Vec::new();
    for (name, registrar) in [("tea", "alpha"), ("tea", "beta"), ("rum", "alpha"), ("rum", "beta")] {
        let created = expect(
            &node,
            &format!("domain create {name}.shop --registrar {registrar} --application"),
            0,
            &[],
        )
        .await;
        ids.push(word_after(&created, "application ").to_owned());
    }
    let [tea, other_tea, _, rum] = &ids[..] else { unreachable!() };
    advance(&node, 4);
    let pending = ["application", "list", "--status", "pendingAllocation", "--csv"];
    let contested = run_ok(&node, &pending).await;
    assert_eq!(contested.lines().count(), 5, "{contested}");

    let with = |column: &str, cell: &str| format!("domain,application,{column}\ntea.shop,{tea},{cell}\n");
    let good = format!("Domain;Application ID;Price;Currency\r\nTea.shop;{tea};1.500,00 €;eur\r\n");
    for (file, error) in [
        (format!("{good}tea.shop;{other_tea};;"), "f:3: an earlier row"),
        (format!("{good}tea.shop;{rum};;"), "f:3: application"),
        (format!("{good}rum.shop;{rum};11,00;EUR"), "at least 12.00 EUR"),
        (format!("{good}rum.shop;{rum};1.500;EUR"), "ambiguous"),
        (format!("{good}rum.shop;{rum};20,00 USD;EUR"), "one currency"),
        (format!("{good}rum.shop;{rum};20,00;"), "one currency"),
        (format!("{good}rum.shop;{rum};$20;EUR"), "$20"),
        (good.replace("Price", "Bid"), "Bid"),
        (contested.clone(), "f:3: an earlier row"),
        (with("registrar", "beta"), "f:2: registrar is \"beta\", but the application has \"alpha\""),
        (with("status", "rejected"), "each row names a winner"),
        (with("reserved", "1500.00 EUR"), "a bid belongs in the column price"),
        (with("currency", "USD"), "has \"EUR\""),
        (with("phase", "sunrise"), "has \"landrush\""),
        (with("years", "9"), "years is"),
        (with("index_label", "rum"), "index_label is"),
        (with("registrant", "nobody"), "registrant is"),
        (with("submitted", "2001-01-01"), "submitted is"),
    ] {
        write(&node, "f", &file);
        expect(&node, "application upload f", 2, &[error, "Nothing was allocated"]).await;
    }
    write(&node, "f", &good);
    expect(&node, "application upload f --dry-run", 0, &["tea.shop 1500.00 EUR"]).await;
    assert_eq!(run_ok(&node, &pending).await, contested);

    expect(&node, "application upload f", 0, &["Allocated: 1."]).await;
    write(&node, "f", &format!("{good}rum.shop;{rum};;"));
    expect(&node, "application upload f", 0, &["Allocated: 1. Already allocated: 1."]).await;
    let listed: Vec<&str> = contested.lines().collect();
    let priced = format!("{},price\n{},1500.00 EUR\n{},\n", listed[0], listed[1], listed[4]);
    write(&node, "f", &priced);
    expect(&node, "application upload f", 0, &["Already allocated: 2."]).await;
    write(&node, "f", &good.replace("1.500", "1.600"));
    expect(&node, "application upload f", 2, &["already decided"]).await;
    expect(
        &node,
        "application list --name rum.shop",
        0,
        &["alpha landrush rejected", "beta landrush allocated 12.00"],
    )
    .await;
    expect(&node, "billing statement alpha EUR", 0, &["tea.shop", "-1500.00", "auction"]).await;
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn staff_need_a_claims_notice_and_are_reported() {
    let node = launched().await;
    advance(&node, 6);
    let dnl = "1,2027-01-21T00:00:00.0Z\nDNL,lookup-key,insertion-datetime\nfamous,2027010100/1/2/3/key,2027-01-01T00:00:00.0Z\n";
    write(&node, "dnl.csv", dnl);
    expect(&node, "tmch load dnl dnl.csv --unsigned", 0, &[]).await;

    let create = "domain create famous.shop --registrar alpha";
    expect(&node, create, 1, &["matches a trademark", "2027010100/1/2/3/key"]).await;
    let not_after = "2027-01-22T00:00:00Z";
    let id = ClaimsNotice::id_for("famous", Timestamp::parse(not_after).unwrap(), 1);
    let with_notice = format!("{create} --notice-id {id} --notice-not-after {not_after} --notice-accepted");
    expect(&node, &format!("{with_notice} 2027-01-22"), 1, &["in the future"]).await;
    expect(&node, &format!("{with_notice} 2027-01-21"), 0, &["is registered"]).await;
    expect(&node, "tmch lordn list shop", 0, &["allocations: 1"]).await;
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_release_warns_of_a_missing_account_or_list() {
    let node = Node::start().await;
    let policy = "zone = 'shop'\nicann = true\nlabel_length = [3, 63]\n\
        phases = [{ phase = 'claims', kind = 'claims', from = 2026-01-01T00:00:00Z, until = 2026-06-01T00:00:00Z }]\n";
    write(&node, "shop.toml", policy);
    let plan = expect(&node, "tld plan shop.toml", 0, &[]).await;
    expect(&node, &format!("tld apply shop.toml --plan {}", word_after(&plan, "--plan ")), 0, &[]).await;
    expect(&node, "tld reserve shop famous tea rum", 0, &[]).await;

    let no_account = "shop has no account at the Clearinghouse";
    expect(&node, "tld unreserve shop famous", 0, &[no_account, "no DNL is loaded"]).await;
    write(&node, "shop.toml", &policy.replace("[3,", "[2,"));
    expect(&node, "tld plan shop.toml", 0, &[no_account, "no DNL is loaded"]).await;

    write(
        &node,
        "dnl.csv",
        "1,2027-01-15T00:00:00.0Z\nDNL,lookup-key,insertion-datetime\ntea,key,2027-01-01T00:00:00.0Z\n",
    );
    expect(&node, "tmch load dnl dnl.csv --unsigned", 0, &[]).await;
    let released = expect(&node, "tld unreserve shop tea", 0, &[no_account]).await;
    assert!(!released.contains("DNL"), "{released}");
    advance(&node, 2);
    expect(&node, "tld unreserve shop rum", 0, &["the DNL is outdated"]).await;
}

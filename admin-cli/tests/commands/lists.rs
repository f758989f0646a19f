//! The options that all lists share, and the commands that newcomers guess.

use crate::{
    run_cli::{RunOutput, run_on},
    support::Node,
};
use operations::tld::{ApplyPolicy, PlanPolicy, PolicyPlanned};
use serde_json::{Value, json};

/// An underscore is a space inside a word.
async fn run(node: &Node, line: &str) -> RunOutput {
    let words: Vec<_> = line.split(' ').map(|word| word.replace('_', " ")).collect();
    run_on(node, &words.iter().map(String::as_str).collect::<Vec<_>>()).await
}

async fn run_ok(node: &Node, line: &str) -> RunOutput {
    let output = run(node, line).await;
    assert_eq!(output.status, 0, "{line}: {}{}", output.out, output.err);
    output
}

async fn start() -> Node {
    let node = Node::start().await;
    node.create_registrars(&["alpha", "beta"]).await;
    run_ok(&node, "tld create example --open --minimum-data").await;
    // Contacts need a TLD that takes them.
    run_ok(&node, "tld create test --open").await;
    for name in ["bank", "shop"] {
        node.register(&format!("{name}.example")).await;
        node.create_contact(name);
        run_ok(&node, &format!("host create ns.{name}.net --registrar alpha --reason test")).await;
    }
    node
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_cut_list_names_the_cursor_of_its_rest() {
    let node = start().await;
    run_ok(&node, "domain hold shop.example --reason test").await;
    run_ok(&node, "tld reserve example nic whois").await;
    for list in [
        "tld show example --names",
        "domain list",
        "host list",
        "contact list",
        "registrar list",
        "journal",
        "domain history shop.example",
    ] {
        let whole = run_ok(&node, &format!("{list} --format jsonl --limit 100")).await;
        let first = run_ok(&node, &format!("{list} --format jsonl --limit 1")).await;
        let cursor = first.err.trim_end().strip_prefix("There are more: use --cursor ").expect(list);
        let rest = run_ok(&node, &format!("{list} --format jsonl --limit 100 --cursor {cursor}")).await;
        assert_eq!(first.out.lines().count(), 1, "{list}");
        assert_eq!(first.out + &rest.out, whole.out, "{list}");
        assert_eq!(whole.err + &rest.err, "", "{list}");
    }

    let table = run_ok(&node, "registrar list --limit 1 --columns state,REGISTRAR").await;
    assert_eq!(table.out, "STATE   REGISTRAR\nactive  alpha\nThere are more: use --cursor 1\n");
    let array = run_ok(&node, "registrar list --limit 1 --json").await;
    assert_eq!(serde_json::from_str::<Vec<Value>>(&array.out).unwrap().len(), 1);
    assert_eq!(serde_json::from_str::<Value>(&array.err).unwrap(), json!({"partial": true, "next": "1"}));

    for (options, cause) in
        [("--columns colour", "iana_id"), ("--cursor x", "--cursor x"), ("--format csv --json", "--json")]
    {
        let output = run(&node, &format!("registrar list {options}")).await;
        assert!(output.status == 2 && output.out.is_empty() && output.err.contains(cause), "{}", output.err);
    }
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_list_of_contacts_has_no_personal_data() {
    let node = start().await;
    let own = run_ok(&node, "contact list --registrar alpha --prefix sh --json").await.out;
    let expected = json!([{"handle": "shop", "sponsor": "alpha", "created": "2027-01-15T08:00:00.000Z", "updated": null}]);
    assert_eq!(serde_json::from_str::<Value>(&own).unwrap(), expected);
    let other = run_ok(&node, "contact list --registrar beta --format csv").await.out;
    assert_eq!(other, "contact,registrar,created,updated\n");
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn guessed_commands_work_or_name_the_right_one() {
    let node = start().await;
    let file = r#"zone = "shop"
        currencies = ["EUR"]
        promotion = [{ name = "spring", from = 2028-03-01T00:00:00Z, until = 2028-04-01T00:00:00Z, percent = 25 }]
        price = [{ currency = "EUR", create = "12.00", renew = "9.50", transfer = "9.50", restore = "60.00" }]"#;
    let PolicyPlanned::Plan(plan) = node.request::<PlanPolicy>(json!({"file": file, "lists": {}})).await
    else {
        panic!()
    };
    node.request::<ApplyPolicy>(json!({"file": file, "lists": {}, "plan": plan.number, "reason": ""})).await;
    run_ok(&node, "billing account alpha EUR").await;
    run_ok(&node, "billing pay alpha -5.00_EUR --reference =A1").await;

    let history = run_ok(&node, "history domain shop.example").await;
    assert_eq!(run_ok(&node, "domain history shop.example").await.out, history.out);
    for (guess, status, expected) in [
        ("promotion list", 0, "scheduled"),
        ("promotion show shop spring", 0, "25 %"),
        ("price list --format csv", 0, "\nshop,1,EUR,standard,all,,,,12.00,9.50,9.50,60.00\n"),
        ("price show shop 1 --json", 0, r#""create": "12.00""#),
        ("price show shop 2", 1, "2 is not found"),
        ("price show shop 2 --json", 1, r#""reason": "not_found""#),
        ("billing accounts alpha", 0, "-5.00 EUR"),
        ("billing statement alpha EUR --columns amount,reference", 0, "amount,reference\n-5.00,'=A1\n"),
        ("domain transfer shop.example --to beta", 2, "domain move NAME --to"),
        ("token list --registrar alpha", 2, "registrar api-token list"),
    ] {
        let output = run(&node, guess).await;
        let text = output.out + &output.err;
        assert!(output.status == status && text.contains(expected), "{guess}: {text}");
    }
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_search_for_people_goes_on_after_its_limit() {
    let node = start().await;
    for n in 0..49 {
        node.create_contact(&format!("more-{n}"));
    }

    let first = run_ok(&node, "contact search ada@example.com --json").await;
    let first: Value = serde_json::from_str(&first.out).unwrap();
    assert_eq!((first["contacts"].as_array().unwrap().len(), &first["partial"]), (50, &json!(true)));

    let cursor = first["next"].as_str().unwrap();
    let rest = run_ok(&node, &format!("contact search ada@example.com --json --cursor {cursor}")).await;
    let last = json!({"handle": "more-48", "sponsor": "alpha", "domains": []});
    let rest: Value = serde_json::from_str(&rest.out).unwrap();
    assert_eq!(rest, json!({"contacts": [last], "partial": false}));
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn the_messages_of_passed_checks_begin_in_one_column() {
    let node = Node::start().await;
    let report = crate::run_cli::run_on(&node, &["doctor"]).await.out;
    let column = |check: &str| {
        let line = report.lines().find(|line| line.starts_with(&format!("  ok        {check} ")));
        line.and_then(|line| line.find(char::is_uppercase)).expect(&report)
    };
    assert_eq!(column("imports"), column("client-certificates"));
}

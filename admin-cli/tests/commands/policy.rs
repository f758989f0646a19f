//! Tests the commands for policy files.

use crate::{
    run_cli::{run_ok, run_on, transcript},
    support::Node,
};
use std::fs;

const GTLD: &str = include_str!("gtld.toml");
const PLAN: &[&str] = &["tld", "plan", "gtld.toml"];
const PRICES: &str = r#"currencies = ["EUR"]
    price = [{ currency = "EUR", create = "9.00", renew = "9.00", transfer = "9.00", restore = "9.00" }]"#;

fn write(node: &Node, policy: &str, premium: &str, reserved: &str) {
    for (name, text) in
        [("gtld.toml", policy), ("gtld-premium.csv", premium), ("gtld-reserved.csv", reserved)]
    {
        fs::write(node.data_dir().join(name), text).unwrap();
    }
}

/// Applies the files, and returns their plan.
async fn apply(node: &Node) -> String {
    let plan = run_ok(node, PLAN).await;
    run_ok(node, &["tld", "apply", "gtld.toml", "--plan", plan.trim_end().rsplit(' ').next().unwrap()]).await;
    plan
}

fn assert_contains(text: &str, parts: &[&str]) {
    let words = text.split_whitespace().collect::<Vec<_>>().join(" ");
    for part in parts {
        assert!(words.contains(part), "{part:?} is not in:\n{text}");
    }
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_policy_is_exported_planned_and_applied() {
    let node = Node::start().await;
    run_ok(&node, &["tld", "create", "example", "--open", "--minimum-data"]).await;
    let file = node.data_dir().join("example.toml");
    let exported = run_ok(&node, &["tld", "export", "example"]).await;
    fs::write(&file, exported.replace("lock_after_create_days = 0 ", "lock_after_create_days = 60")).unwrap();

    let out = run_ok(&node, &["tld", "plan", "example.toml"]).await;
    let number = out.trim_end().rsplit(' ').next().unwrap();
    let page = transcript(&node, &[&["tld", "export", "example"], &["tld", "plan", "example.toml"]]).await;
    assert_eq!(page.replace(number, "7f3c-22e1"), include_str!("policy.txt"));
    let output = run_on(&node, &["tld", "apply", "example.toml", "--plan", "7f3c-22e1"]).await;
    assert_eq!(output.status, 1);
    assert!(
        output.out.starts_with("Nothing was changed: 7f3c-22e1 is not the plan for this file"),
        "{}",
        output.out
    );
    assert!(output.out.ends_with(&format!("--plan {number}\n")), "{}", output.out);
    let out = run_ok(&node, &["tld", "apply", "example.toml", "--plan", number]).await;
    assert!(out.starts_with(".example: the new policy is in effect (svTRID 1-"), "{out}");
    let out = run_ok(&node, &["tld", "plan", "example.toml"]).await;
    assert!(out.ends_with("\nThe file matches the current policy: there is nothing to apply.\n"), "{out}");
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_tld_does_not_become_free_by_omission() {
    let node = Node::start().await;
    write(&node, &format!("zone = \"shop\"\n{PRICES}"), "", "");
    apply(&node).await;

    write(&node, "zone = \"shop\"\n", "", "");
    let plan = run_on(&node, PLAN).await;
    assert_eq!(plan.status, 1);
    assert_contains(&(plan.out + &plan.err), &["currencies and price are missing"]);
    write(&node, "zone = \"shop\"\ncurrencies = []\n", "", "");
    apply(&node).await;
}

/// The value of `registrars` in the policy of `shop`.
async fn admitted(node: &Node) -> String {
    let exported = run_ok(node, &["tld", "export", "shop"]).await;
    let line = exported.lines().find_map(|line| line.strip_prefix("registrars = ")).unwrap();
    line.split('#').next().unwrap().trim().to_owned()
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_new_tld_is_closed_until_it_is_opened() {
    let node = Node::start().await;
    node.create_registrars(&["alpha"]).await;
    let register = ["domain", "create", "gov.shop", "--registrar", "alpha"];

    assert_contains(&run_ok(&node, &["tld", "create", "shop", "--minimum-data"]).await, &["It is closed"]);
    let shown = run_ok(&node, &["tld", "show", "shop"]).await;
    assert_contains(&shown, &["state closed: no registrar is admitted", "next set prices;", "tld open"]);
    assert_eq!(run_on(&node, &register).await.status, 1);

    run_ok(&node, &["tld", "open", "shop"]).await;
    assert_eq!(admitted(&node).await, "\"all\"");
    run_ok(&node, &register).await;

    run_ok(&node, &["tld", "create", "free", "--open"]).await;
    assert_contains(&run_ok(&node, &["tld", "show", "free"]).await, &["open: general availability"]);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn closing_a_tld_keeps_its_list_of_registrars() {
    let node = Node::start().await;
    node.create_registrars(&["alpha", "beta"]).await;
    run_ok(&node, &["tld", "create", "shop"]).await;
    run_ok(&node, &["tld", "open", "shop", "--registrar", "alpha"]).await;
    assert_eq!(run_on(&node, &["tld", "open", "shop", "--registrar", "beta"]).await.status, 1);

    run_ok(&node, &["tld", "close", "shop"]).await;
    assert_contains(&run_ok(&node, &["tld", "close", "shop"]).await, &["Nothing was changed"]);
    // Not even its first prices open a TLD that somebody has closed.
    write(&node, &format!("zone = \"shop\"\n{PRICES}"), "", "");
    apply(&node).await;
    assert_eq!(admitted(&node).await, "[]");

    assert_contains(&run_ok(&node, &["tld", "open", "shop"]).await, &["admits only alpha"]);
    assert_eq!(admitted(&node).await, "[\"alpha\"]");
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_file_opens_a_tld_only_with_its_first_prices_or_the_key_registrars() {
    let node = Node::start().await;
    node.create_registrars(&["alpha"]).await;
    for (keys, expected) in [
        (String::new(), "[]"),
        ("redemption_days = 40".to_owned(), "[]"),
        (PRICES.to_owned(), "\"all\""),
        (format!("registrars = [\"alpha\"]\n{PRICES}"), "[\"alpha\"]"),
        (format!("redemption_days = 40\n{PRICES}"), "[\"alpha\"]"),
        (format!("registrars = []\n{PRICES}"), "[]"),
        (format!("redemption_days = 40\n{PRICES}"), "[]"),
    ] {
        write(&node, &format!("zone = \"shop\"\n{keys}"), "", "");
        apply(&node).await;
        assert_eq!(admitted(&node).await, expected, "{keys}");
    }
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_repeated_apply_succeeds() {
    let node = Node::start().await;
    write(&node, "zone = \"shop\"\n", "", "");
    let plan = apply(&node).await;
    let again = ["tld", "apply", "gtld.toml", "--plan", plan.trim_end().rsplit(' ').next().unwrap()];
    assert_eq!(run_ok(&node, &again).await, "Already up to date. Nothing was changed.\n");
    assert_eq!(run_ok(&node, &[&again[..], &["--json"]].concat()).await, "{\n  \"unchanged\": true\n}\n");
    write(&node, "zone = \"shop\"\nlock_after_create_days = 60\n", "", "");
    assert_eq!(run_on(&node, &again).await.status, 1, "a change still needs its own plan");
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn apply_new_creates_a_tld_and_never_changes_one() {
    let node = Node::start().await;
    let new = ["tld", "apply", "gtld.toml", "--new"];
    write(&node, "zone = \"shop\"\nno_such_key = 1\n", "", "");
    assert_ne!(run_on(&node, &new).await.status, 0);

    write(&node, "zone = \"shop\"\n", "", "");
    let created = run_ok(&node, &new).await;
    assert_contains(&created, &[".shop: the TLD is created", "Contacts: NOT ALLOWED", "tld open shop"]);

    write(&node, "zone = \"shop\"\nlock_after_create_days = 60\n", "", "");
    let refused = run_on(&node, &new).await;
    assert_eq!(refused.status, 1);
    assert_contains(&refused.out, &["Nothing was changed: the TLD exists already", "--plan"]);
    assert_contains(&run_ok(&node, PLAN).await, &["To do exactly this"]);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_plan_says_whether_contacts_are_allowed() {
    let node = Node::start().await;
    write(&node, "zone = \"shop\"\n", "", "");
    assert_contains(&run_ok(&node, PLAN).await, &["Contacts: NOT ALLOWED", "write data = \"maximum\""]);
    run_ok(&node, &["tld", "create", "shop", "--open"]).await;
    assert_contains(&run_ok(&node, PLAN).await, &["Contacts: NOT ALLOWED"]);
    write(&node, "zone = \"town\"\ndata = \"maximum\"\n", "", "");
    assert_contains(&run_ok(&node, PLAN).await, &["Contacts: allowed. Every domain needs a registrant."]);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn errors_name_file_and_line() {
    let node = Node::start().await;
    fs::write(node.data_dir().join("new.toml"), "zone = \"new-names\"\nicann = true\nredemption_days = 40\n")
        .unwrap();
    let output = run_on(&node, &["tld", "plan", "new.toml"]).await;
    let expected = "new.toml:1: roid_suffix is missing: the new TLD new-names has no last label of 1 to 8 letters and \
                    digits\nnew.toml:3: redemption_days = 40: must be 30 under the contract with ICANN\n\
                    2 errors; nothing was changed.\n";
    assert_eq!((output.status, output.out.as_str()), (1, expected));
    let output = run_on(&node, &["tld", "plan", "missing.toml"]).await;
    assert_eq!(
        (output.status, output.err.contains("missing.toml: No such file")),
        (2, true),
        "{}",
        output.err
    );
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn the_five_errors_of_the_reference_come_at_once() {
    let node = Node::start().await;
    let policy = GTLD
        .replace("= 30", "= 40")
        .replace("renew = \"10.50\"", "renew = \"10.5\"")
        .replace("transfer = \"standard\", ", "")
        .replace("2027-07-01", "2027-02-01");
    let names: String = (2..812).map(|line| format!("name{line},gold\n")).collect();
    write(&node, &policy, &format!("label,class\n{names}saltmarsh,gld\n"), "");
    let expected = r#"gtld.toml:3: redemption_days = 40: must be 30 under the contract with ICANN
gtld.toml:7: renew = "10.5": USD has 2 decimals; write it as "10.50"
gtld.toml:9: price: must have one for transfer in EUR, class silver: every name can come to need it
gtld.toml:12: promotion spring ends on 2027-02-01, before it begins on 2027-03-01
gtld-premium.csv:812: saltmarsh has the class gld, for which there is no price. There are: gold, silver
5 errors; nothing was changed.
"#;
    assert_eq!(run_on(&node, PLAN).await.out, expected);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn plans_and_diffs_show_what_changes_in_lists() {
    let node = Node::start().await;
    write(&node, GTLD, "opal,silver\nrubin,gold\n", "");
    apply(&node).await;
    run_ok(&node, &["tld", "block", "gtld", "hate", "--note", "court order"]).await;
    node.advance_ms(2 * 86_400_000);
    let names: String = (0..214).map(|n| format!("name{n},gold\n")).collect();
    write(&node, &GTLD.replace("percent = 10", "percent = 90"), &(names + "opal,gold"), "");
    let promotion = "promotion spring 10 % off 90 % off 2027-03-01 to 2027-06-30";
    let expected = [
        promotion,
        "premium +214 names, -1, 1 to another class",
        "- rubin: no longer class gold ~ opal: class silver -> class gold + name0: class gold",
        "and 164 more",
        "- hate: no longer blocked, \"court order\"",
        "Warning: This frees names that are reserved or blocked now: hate.",
    ];
    assert_contains(&apply(&node).await, &expected);
    assert_contains(
        &run_ok(&node, &["tld", "diff", "gtld", "2027-01-16"]).await,
        &[promotion, "percent = 90"],
    );
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn lists_lose_no_row_and_gain_none() {
    let node = Node::start().await;
    write(&node, GTLD, "label,gold\n", "\u{feff}Label,Kind,Note\r\n\r\nlabel,operator,ours, by contract\r\n");
    assert_contains(
        &apply(&node).await,
        &["+ label: class gold", "+ label: reserved, \"ours, by contract\""],
    );
    run_ok(&node, &["tld", "block", "gtld", "hate", "--note", "\"a\" note\nbank,token, "]).await;
    run_ok(&node, &["tld", "export", "gtld", "--to", "."]).await;
    assert_contains(&run_ok(&node, PLAN).await, &["there is nothing to apply"]);

    write(&node, GTLD, "", "# ours\na,token,\"two\nlines\"\na,token\nb,token,\"open\nc,token\n");
    let expected = [
        "reserved.csv:4: a is there twice",
        "reserved.csv:5: the quote in this line is never closed",
        "2 errors",
    ];
    assert_contains(&run_on(&node, PLAN).await.out, &expected);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn every_version_of_the_lists_is_kept() {
    let node = Node::start().await;
    write(&node, GTLD, "opal,silver\n", "nic,operator\n");
    apply(&node).await;
    node.advance_ms(2 * 86_400_000);
    write(&node, GTLD, "opal,gold\njade,gold\n", "nic,operator\n");
    apply(&node).await;
    node.advance_ms(2 * 86_400_000);
    write(&node, GTLD, "", "");
    apply(&node).await;
    run_ok(&node, &["tld", "block", "gtld", "hate"]).await;

    let history = run_ok(&node, &["tld", "history", "gtld"]).await;
    assert_eq!(
        ["lists", "the first version"].map(|words| history.matches(words).count()),
        [2, 1],
        "{history}"
    );
    let diff = run_ok(&node, &["tld", "diff", "gtld", "2027-01-16", "2027-01-18"]).await;
    assert_contains(&diff, &["premium: ~ opal: class silver -> class gold + jade: class gold"]);
    let diff = run_ok(&node, &["tld", "diff", "gtld", "2027-01-16"]).await;
    assert_contains(
        &diff,
        &["- opal: no longer class silver reserved: - nic: no longer reserved + hate: blocked"],
    );
    run_ok(&node, &["tld", "export", "gtld", "--at", "2027-01-16", "--to", "."]).await;
    assert_eq!(
        fs::read_to_string(node.data_dir().join("gtld-premium.csv")).unwrap(),
        "label,class\nopal,silver\n"
    );
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn lists_are_read_however_they_are_saved_or_the_plan_says_why_not() {
    let node = Node::start().await;
    let policy = GTLD.replace("\"gtld-premium.csv\"", "'gtld-premium.csv'");
    write(&node, &policy, "opal,gold", "label,kind,note\rnic,operator\rwww,blocked\r");
    assert_contains(&run_ok(&node, PLAN).await, &["+ opal: class gold", "+ nic: reserved + www: blocked"]);
    fs::write(node.data_dir().join("gtld-reserved.csv"), b"nic;operator;f\xfcr uns").unwrap();
    let refused = run_on(&node, PLAN).await;
    assert_contains(&refused.err, &["gtld-reserved.csv:1: this line is not in UTF-8", "--encoding"]);
    let plan = run_ok(&node, &[PLAN, &["--encoding", "cp1252"]].concat()).await;
    assert_contains(&plan, &["+ nic: reserved, \"für uns\"", "--encoding windows-1252"]);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_key_without_effect_is_an_error() {
    let node = Node::start().await;
    let row = |row: &str| GTLD.replace("price = [", &format!("price = [{{ {row} }},"));
    let promotion = |keys: &str| GTLD.replace("percent = 10", keys);
    let early = "early_access = { from = 2027-02-01T00:00:00Z, hours = 24, USD = [\"50.00\"] }";
    for (policy, words) in [
        (row(r#"currency = "CHF", create = "1.00""#), "one of the currencies: CHF is not"),
        (row(r#"currency = "EUR", create = "1.00""#), "a later row sets create"),
        (
            row(r#"currency = "EUR", class = "a\u0000", create = "1.00""#),
            "must have names of 1 to 64 printable",
        ),
        (row(r#"currency = "EUR", group = "big", create = "12,00""#), "amounts have no commas"),
        (row(r#"currency = "EUR", group = "big", create = "-1.00""#), "a price is 0 to"),
        (promotion("percent = 10, registrars = []"), "leave the key out to offer it to all"),
        (promotion(r#"percent = 10, classes = ["gld"]"#), "gld of spring has none"),
        (promotion("percent = 10, classes = []"), "must discount something"),
        (promotion(r#"price = { CHF = "1.00" }"#), "CHF of spring is none of them"),
        (format!("{GTLD}{early}"), "EUR lacks some"),
    ] {
        write(&node, &policy, "", "");
        assert_contains(&run_on(&node, PLAN).await.out, &[words, "nothing was changed"]);
    }
    write(&node, GTLD, "opal,silver", "");
    apply(&node).await;
    let kept = GTLD.lines().filter(|line| !line.contains("silver") && !line.starts_with("premium"));
    write(&node, &kept.collect::<Vec<_>>().join("\n"), "", "");
    assert_contains(
        &run_on(&node, PLAN).await.out,
        &["must keep the class silver, since opal is on the premium list"],
    );
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_plan_warns_of_indirect_price_increases() {
    let node = Node::start().await;
    node.create_registrars(&["alpha"]).await;
    let policy = GTLD.replace("icann = true", "").replace("2027-03-01", "2027-01-01");
    write(&node, &policy, "", "");
    apply(&node).await;
    for currency in ["EUR", "USD"] {
        run_ok(&node, &["billing", "account", "alpha", currency]).await;
    }
    let policy = policy.replace("2027-07-01", "2027-02-01").replace(r#""EUR", "USD""#, r#""USD", "EUR""#)
        + "notice_days = { create = 0, renew = 0 }\n"
        + r#"early_access = { from = 2027-01-15T00:00:00Z, hours = 24, EUR = ["5.00"], USD = ["5.00"] }"#;
    write(&node, &policy.replace(r#"renew = "9.50""#, r#"renew = "9.90""#), "", "");
    let expected = [
        "will need less notice",
        "with less than 30 days of notice",
        "registrars count on it until 2027-06-30",
        "1 registrar will pay in another currency",
        "at once (180 days needed)",
        "--reason, because renew",
    ];
    assert_contains(&run_ok(&node, PLAN).await, &expected);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn names_in_any_script_survive_an_export() {
    let node = Node::start().await;
    write(&node, &GTLD.replace("spring", r#"ปีใหม่ \"क्रिसमस\" \\"#), "", "");
    apply(&node).await;
    run_ok(&node, &["tld", "export", "gtld", "--to", "."]).await;
    assert_contains(&run_ok(&node, PLAN).await, &["there is nothing to apply"]);
}

//! Untrusted text neither controls the terminal nor forges a line, and files stay exact.

use crate::{
    run_cli::{run_ok, run_on},
    support::{KEYS, Node},
};
use registry::{
    Actor, Command as Verb, Outcome, Reply, SvTrid,
    crypto::seal::NONCE_BYTES,
    disclosure,
    disclosure::{
        CollectionCode, DisclosureApplication, DisclosureConfirm, DisclosureSubmit, DocumentKind, Requester,
    },
    verification::Claim,
};
use serde_json::Value;
use std::{fs, process::Command};

const HOSTILE: &str = "a\u{1b}[2J\u{7}\u{9b}\u{7f}\u{202e}\u{2028}\r\nforged";
const ESCAPED: &str = r"a\u{1b}[2J\u{7}\u{9b}\u{7f}\u{202e}\u{2028}\r\nforged";

#[track_caller]
fn assert_harmless(text: &str) {
    assert!(text.chars().all(|c| c == '\n' || matches!(c, ' '..='~')), "{text:?}");
    assert!(!text.lines().any(|line| line.starts_with("forged")), "{text}");
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn control_characters_are_escaped_in_text_json_and_errors() {
    let node = Node::start().await;
    run_ok(&node, &["tld", "create", "example", "--open", "--minimum-data"]).await;
    run_ok(&node, &["tld", "block", "example", "hate", "--note", HOSTILE]).await;
    let table = run_ok(&node, &["tld", "show", "example", "--names"]).await;
    assert_harmless(&table);
    assert!(table.ends_with(&format!("{ESCAPED}\n")), "{table}");

    let json = run_ok(&node, &["tld", "show", "example", "--names", "--json"]).await;
    assert_harmless(&json);
    assert_eq!(serde_json::from_str::<Value>(&json).unwrap()["names"][0]["note"], HOSTILE);

    // this line is neither in a table nor in a key-value list
    let refused = run_on(&node, &["tld", "block", "example", HOSTILE]).await.out;
    assert_harmless(&refused);
    assert!(refused.contains(&format!("refused: {ESCAPED}: ")), "{refused}");

    for command in
        [&["registrar", "show", HOSTILE][..], &["tld", "plan", HOSTILE], &["tld", "plan", HOSTILE, "--json"]]
    {
        let error = run_on(&node, command).await.err;
        assert_harmless(&error);
        assert!(error.contains("[2J"), "{error}");
    }
    let usage = run_on(&node, &["journal", "--limit", "\u{9b}\u{202e}"]).await;
    assert_harmless(&usage.err);
    assert_eq!((usage.status, usage.err.contains(r"\u{9b}\u{202e}")), (2, true), "{}", usage.err);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn disclosure_requests_are_escaped() {
    let node = Node::start().await;
    run_ok(&node, &["tld", "create", "example", "--open", "--minimum-data"]).await;
    let keys = KEYS.for_repository("main");
    let code = CollectionCode::hash(&CollectionCode::format([1; 12]));
    let reason = format!("case 1\u{1b}[2J\u{1b}]0;title\u{7}\n{HOSTILE}");
    let petition = DisclosureApplication {
        name: HOSTILE.into(),
        email: "a@example.net".into(),
        reason,
        language: "en".into(),
    };
    let request = DisclosureSubmit {
        requester: Requester::Individual([1; 32]),
        name: "name.example".into(),
        legal_basis: "crime".into(),
        fields: [Claim::Name].into_iter().collect(),
        is_urgent: false,
        wants_secrecy: false,
        code,
        application: disclosure::seal(keys, &code, DocumentKind::Application, [3; NONCE_BYTES], &petition)
            .unwrap(),
        copy: None,
    };
    let run =
        |seq, command| node.backend.run(command, Actor::System, SvTrid { node: 7, boot: 7, seq }).unwrap();
    let asked = run(1, Verb::DisclosureSubmit(Box::new(request)));
    let Outcome::Done(Reply::Disclosure { number, .. }) = asked else { panic!("{asked:?}") };
    run(2, Verb::DisclosureConfirm(DisclosureConfirm { number }));
    let shown = run_ok(&node, &["disclosure", "show", &number.to_string(), "--reason", "x"]).await;
    assert_harmless(&shown);
    assert!(shown.contains(r"case 1\u{1b}[2J\u{1b}]0;title\u{7}") && shown.contains(ESCAPED), "{shown}");
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn data_for_files_stays_exact() {
    let node = Node::start().await;
    node.create_registrars(&["alpha"]).await;
    run_ok(&node, &["billing", "account", "alpha", "EUR"]).await;
    run_ok(&node, &["billing", "pay", "alpha", "5.00 EUR", "--reference", "a\u{200f}b\u{202e}c"]).await;
    let statement = run_ok(&node, &["billing", "statement", "alpha", "EUR"]).await;
    assert!(statement.contains("a\u{200f}b\u{202e}c"), "{statement}");
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn cells_can_not_flood_a_dry_run_or_add_lines_to_it() {
    let node = Node::start().await;
    run_ok(&node, &["tld", "create", "xa", "--open"]).await;
    let mut rows = vec!["name,expiry,registrar".to_owned()];
    for name in ["a".repeat(100_000), "\"a.xa\nforged\"".into(), "a.=1+1".into()] {
        rows.push(format!("{name},2030-01-31,alpha"));
    }
    rows.extend((0..50).map(|n| format!("a.tld{n},2030-01-31,registrar{n}")));
    fs::write(node.data_dir().join("names.csv"), rows.join("\n")).unwrap();

    let out = run_on(&node, &["import", "dry-run", "names.csv"]).await.out;
    assert!(out.len() < 20_000, "{} bytes", out.len());
    assert!(out.contains("a.xa\\nforged") && !out.contains("\nforged"), "{out}");
    assert!(out.contains("more characters) …aaa"), "{out}");
    assert!(out.lines().all(|line| !line.contains("tld create") || line.contains("tld create tld")), "{out}");
    for advice in ["tld create", "registrar create"] {
        assert_eq!(out.matches(advice).count(), 20, "{out}");
    }
    assert!(out.contains("and 30 more") && out.contains("and 31 more"), "{out}");
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn the_suggested_command_survives_a_shell() {
    let node = Node::start().await;
    let name = "it's $(echo 5) `echo 6` *.toml";
    fs::write(node.data_dir().join(name), "zone = \"shop\"\n").unwrap();
    let plan = run_ok(&node, &["tld", "plan", name]).await;
    let (_, arguments) = plan.trim_end().rsplit_once("namingo-admin ").unwrap();
    let words = Command::new("sh").arg("-c").arg(format!("printf '%s\\n' {arguments}")).output().unwrap();
    let words = String::from_utf8(words.stdout).unwrap();
    assert!(words.contains(&format!("tld\napply\n{name}\n--plan\n")), "{words}");
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_seller_can_not_have_characters_that_xml_forbids() {
    let node = Node::start().await;
    let seller =
        ["billing", "seller", "--name", "Registry", "--street", "Quay", "--city", "Delft", "--country", "NL"];
    run_ok(&node, &seller).await;
    for (flag, field) in [("--company-id", "company_id"), ("--name", "name"), ("--city", "address")] {
        let output = run_on(&node, &["billing", "seller", flag, "12\u{ffff}34"]).await;
        assert!(
            output.status == 1 && output.err.contains(field) && output.err.contains("U+FFFF"),
            "{}",
            output.err
        );
    }
    assert!(!run_ok(&node, &["billing", "seller"]).await.contains('\u{ffff}'));
}

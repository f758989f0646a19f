//! Authors and approvers see both values of each field that changes, and no other field.

use crate::harness::{Harness, TestResponse, add_user, assert_has, assert_lacks, confirm};
use operations::comparison::{ComparedKind, Comparison, EmptyMeaning};
use panel::i18n::CATALOG;
use registry::{
    Actor, Command,
    audit::history::preview_command,
    auth::{Role, UserSuspend},
    billing::{AccountSet, Currency, ManualEntry, Money},
    clearinghouse::TmchTrustSet,
    crypto::{document::Document, keys::KeyFingerprint, sealed_values},
    domain::DomainMove,
    duties::{self, Channel, DestinationSet, Endpoint, SftpEndpoint},
    key_rotation::{KeyActivate, KeyPropose, KeyRetire},
    tld::{LabelBatch, ReservationType},
    webhook::WebhookCreate,
};
use std::{fs, path::Path};

/// The rows of all comparisons, as `label | before | after`.
fn rows(page: &TestResponse) -> Vec<String> {
    let tables = page.text.split("<table class=\"pad diff").skip(1);
    let bodies = tables.map(|rest| rest.split("tbody>").nth(1).unwrap());
    let cells = |row: &str| {
        let texts = row.split('<').filter_map(|part| Some(part.split_once('>')?.1.trim()));
        Vec::from_iter(texts.filter(|text| !text.is_empty())).join(" | ")
    };
    bodies.flat_map(|body| body.split("<tr").skip(1)).map(cells).collect()
}

async fn review(harness: &Harness, path: &str, field: &str, value: &str) -> TestResponse {
    harness.post("administrator", path, &[(field, value), ("reason", "agreed")]).await
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn the_approver_of_a_new_iban_sees_only_the_two_accounts() {
    let harness = Harness::new();
    harness.operate(add_user("second", Role::Administrator, None));
    harness.log_in("second", 10);
    let first = review(&harness, "/seller", "number", "NL91ABNA0417164300").await;
    let path = confirm(&harness, "administrator", &first).await.location;
    confirm(&harness, "second", &harness.get("second", &path).await).await;

    let expected = ["Bank account (EUR) | NL91 ABNA 0417 1643 00 (EUR) | DE89 3704 0044 0532 0130 00 (EUR)"];
    let page = review(&harness, "/seller", "number", "DE89370400440532013000").await;
    assert_eq!(rows(&page), expected);
    let path = confirm(&harness, "administrator", &page).await.location;
    let request = harness.get("second", &path).await;
    assert_eq!(rows(&request), expected);
    assert_lacks(&request, &["Amsterdam"]);

    confirm(&harness, "second", &request).await;
    assert_has(&harness.get("second", &path).await, &["bank account EUR NL91", "DE89"]);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn the_request_of_a_suspended_author_still_has_its_iban() {
    let harness = Harness::new();
    harness.operate(add_user("second", Role::Administrator, None));
    harness.log_in("second", 10);
    let page = review(&harness, "/seller", "number", "DE89370400440532013000").await;
    let path = confirm(&harness, "administrator", &page).await.location;
    let suspend = Command::UserSuspend(UserSuspend { name: "administrator".into() });
    harness.run_ok(&harness.user("second").actor("stolen"), suspend);

    let request = harness.get("second", &path).await;
    assert_eq!(rows(&request), ["Bank account (EUR) | DE89 3704 0044 0532 0130 00 (EUR)"]);
    assert_lacks(&request, &["name=\"ticket\""]);
}

/// Requests approval in the name of `second`, and returns the path of the request.
fn request(harness: &Harness, command: Command) -> String {
    harness.run_ok(&harness.user("second").actor("agreed"), operations::auth::approval_request(command));
    let pending = registry::auth::approval::pending(&harness.view(), harness.now()).unwrap();
    format!("/approvals/{}", pending[0].0)
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_move_that_is_now_refused_still_has_its_destination() {
    let harness = Harness::with_old_domains(&["old.example"]);
    harness.operate(add_user("second", Role::Administrator, None));
    let command = Command::DomainMove(DomainMove { name: "old.example".into(), to: "beta".into() });
    let path = request(&harness, command.clone());
    harness.run_ok(&Actor::operator("test").with_reason("agreed"), command);
    assert_eq!(rows(&harness.get("administrator", &path).await), ["Registrar | beta"]);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn destinations_the_clearinghouse_and_keys_are_compared_without_secrets() {
    let harness = Harness::new();
    harness.operate(add_user("second", Role::Administrator, None));
    let page_of = async |command| harness.get("administrator", &request(&harness, command)).await;
    let destination = |host: &str, nonce: u8| {
        let tld = registry::DomainName::parse("example").unwrap();
        let key = duties::credentials_key(&tld, Channel::Escrow);
        let keys = harness.keys.for_repository("main");
        let credentials = sealed_values::seal(keys, &key, [nonce; 12], b"PRIVATE KEY").unwrap();
        let endpoint = Endpoint::Sftp(Box::new(SftpEndpoint {
            host: host.into(),
            port: 9,
            user: "registry".into(),
            directory: ".".into(),
            host_keys: vec!["ssh-ed25519 AAAA".into()],
            weekday: 7,
            ..SftpEndpoint::default()
        }));
        Command::DestinationSet(Box::new(DestinationSet {
            tld,
            channel: Channel::Escrow,
            endpoint,
            credentials,
        }))
    };
    harness.operate(destination("127.0.0.1", 1));
    let page = page_of(destination("127.0.0.2", 2)).await;
    assert_eq!(rows(&page), ["Server | 127.0.0.1 | 127.0.0.2", "Credentials | hidden | changed"]);
    assert_lacks(&page, &["PRIVATE KEY"]);

    let trust =
        TmchTrustSet { authority: None, list_key: None, crl_url: Some("http://127.0.0.1:9/crl".into()) };
    let page = page_of(Command::TmchTrustSet(Box::new(trust))).await;
    assert_eq!(rows(&page), ["CRL URL | none | http://127.0.0.1:9/crl"]);

    for byte in [1, 2] {
        let epoch = u32::from(byte);
        let fingerprint = KeyFingerprint([byte; 8]);
        harness.operate(Command::KeyPropose(KeyPropose { epoch, fingerprint }));
        harness.operate(Command::KeyActivate(KeyActivate { epoch, fingerprint }));
    }
    let retire = KeyRetire { epoch: 1, at: harness.now().plus_ms(registry::HOUR_MS), is_immediate: false };
    let shown = rows(&page_of(Command::KeyRetire(retire)).await);
    assert!(shown.len() == 1 && shown[0].starts_with("Retirement | never | "), "{shown:?}");
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_webhook_is_compared_without_its_path_and_secret() {
    let harness = Harness::new();
    let secret = Document::seal(harness.keys.for_repository("main"), 77, [1; 12], &[7_u8; 32]).unwrap();
    let url = "https://hooks.example/in?key=Marker".into();
    let create = WebhookCreate { url, event_types: Vec::new(), secret, sealed_url: None };
    let view = harness.view();
    let by = harness.user("alpha-owner").actor("");
    let preview =
        preview_command(&view, &by, &Command::WebhookCreate(Box::new(create)), harness.now()).unwrap();

    let records = Comparison::new(&view, &preview).unwrap().records;
    let [webhook] = records.as_slice() else { panic!("{:?}", preview.outcome) };
    assert_eq!(webhook.title(), "webhook https://hooks.example (alpha)");
    let fields = Vec::from_iter(webhook.fields.iter().map(|it| (it.name, it.after.is_hidden())));
    assert_eq!(fields, [("events", false), ("delivery", false), ("secret", true)]);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_registry_lock_is_compared_without_its_contacts() {
    let harness = Harness::with_old_domains(&["old.example"]);
    harness.operate(add_user("second", Role::Administrator, None));
    let path = "/domains/old.example/registry-lock";
    let fields = [("do", "request"), ("people", "Security <security@bank.example>")];
    confirm(&harness, "alpha-owner", &harness.post("alpha-owner", path, &fields).await).await;

    let shown = rows(&review(&harness, path, "do", "override").await).join("\n");
    assert!(shown.contains("Status | requested | locked") && !shown.contains("security@"), "{shown}");
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn labels_that_change_alike_share_a_row() {
    let harness = Harness::new();
    harness.operate(add_user("second", Role::Administrator, None));
    let labels = (0..200).map(|n| format!("label{n}")).collect();
    let batch =
        LabelBatch { tld: "example".into(), labels, kind: ReservationType::Token, note: Some(String::new()) };
    let page = harness.get("administrator", &request(&harness, Command::LabelBatch(Box::new(batch)))).await;
    assert_eq!(rows(&page), ["Reservation | none | requires an allocation token"]);
    assert_has(&page, &["label0.example", "label199.example"]);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn the_basis_follows_a_limit_but_not_the_balance_or_the_time() {
    let harness = Harness::new();
    let currency = Currency::parse("EUR").unwrap();
    let set_limit = |limit| {
        Command::AccountSet(AccountSet {
            registrar: "alpha".into(),
            currency,
            limit: Some(limit),
            warn: None,
        })
    };
    let basis = || {
        let view = harness.view();
        let preview =
            preview_command(&view, &Actor::operator("test"), &set_limit(500), harness.now()).unwrap();
        Comparison::new(&view, &preview).unwrap().basis()
    };
    let account = || registry::billing::account(&harness.view(), harness.registrar("alpha").0, currency);
    let balance = account().unwrap().unwrap().balance;
    let first = basis();

    harness.advance(60_000);
    let entry = ManualEntry {
        registrar: "alpha".into(),
        money: Money { units: -100, currency },
        corrects: None,
        invoice: None,
    };
    harness.run_ok(&Actor::operator("test").with_reason("agreed"), Command::ManualEntry(entry));
    assert_ne!(account().unwrap().unwrap().balance, balance);
    assert_eq!(basis(), first);

    harness.operate(set_limit(700));
    assert_ne!(basis(), first);
}

#[test]
#[ignore = "slow: run with tests/run --all"]
fn every_compared_field_and_kind_has_a_text() {
    let root = Path::new(env!("CARGO_MANIFEST_DIR"));
    let files = test_support::files_below(&root.join("../operations/src/comparison"));
    let source: String = files.iter().map(|path| fs::read_to_string(path).unwrap()).collect();
    let has_text = |prefix: &str, name: &str| {
        let id = format!("{prefix}-{}", name.to_lowercase().replace([' ', '_'], "-"));
        CATALOG.default_language().text(&id).is_some()
    };

    let arguments =
        source.split("Field::").skip(1).filter_map(|call| Some(call.split_once('(')?.1.trim_start()));
    let mut missing = Vec::from_iter(arguments.filter_map(|it| it.strip_prefix('"')?.split('"').next()));
    assert!(missing.contains(&"bank account"));
    // A measure has the label of its kind.
    missing.retain(|name| *name != "measure" && !has_text("compared", name) && !has_text("field", name));
    assert_eq!(missing, [""; 0]);

    for kind in ComparedKind::ALL {
        assert!(kind.is_evident_from_name() || has_text("record-kind", kind.as_str()), "{kind}");
    }
    for meaning in EmptyMeaning::ALL {
        assert!(meaning == EmptyMeaning::Nothing || has_text("value", meaning.as_str()), "{meaning}");
    }
}

//! Two users carry every action that needs approval to its end.

use crate::harness::{Harness, TestResponse, add_user, confirm};
use registry::{
    Actor, Command, DomainName, Outcome, Refusal,
    auth::{Role, approval},
    billing::{
        Currency, Discount, ManualEntry, ManualEntryBatch, Money, Price, PriceRow, PriceScope, PurchaseTerms,
        TokenCreate, TokenHash, TokenTerms,
    },
    cluster::node::{NodeAllocate, NodeRemove, NodeRole},
    contact::ContactUpdate,
    crypto::keys::KeyFingerprint,
    domain::{DomainMove, DomainSetClass},
    duties::{ApiEndpoint, Channel, DestinationRemove, DestinationSet, Endpoint},
    host::HostCreate,
    import::ImportBegin,
    key_rotation::{KeyActivate, KeyPropose, KeyRetire},
    registrar::RegistrarMoveAll,
    tld::{
        DataModel, LabelBatch, ListEntry, NewPolicy, Policy, PolicyApply, PolicySet, ReservationType,
        SetPremiumClass, TldCreate,
    },
};
use std::{env, fs, path::Path};

fn harness() -> Harness {
    let harness = Harness::with_old_domains(&["old.example"]);
    harness.operate(add_user("second", Role::Administrator, None));
    harness.log_in("second", 10);
    harness
}

fn pending(harness: &Harness) -> Vec<u64> {
    approval::pending(&harness.view(), harness.now()).unwrap().into_iter().map(|(number, _)| number).collect()
}

/// A page that has no error, and has this text.
fn expect(page: TestResponse, text: &str) -> Result<TestResponse, String> {
    let error = page.text.split_once("role=\"alert\"").and_then(|(_, rest)| rest.split("<div>").nth(1));
    if page.status >= 400 || error.is_some() || !page.text.contains(text) {
        return Err(format!("expected {text:?}, got {}: {:.200}", page.status, error.unwrap_or_default()));
    }
    Ok(page)
}

async fn complete(harness: &Harness, user: &str, path: &str, fields: &[(&str, &str)]) -> Result<(), String> {
    let mut review = harness.post(user, path, &[fields, &[("reason", "agreed")]].concat()).await;
    // The review of a policy is on the page of its draft.
    if review.status == 303 {
        review = harness.get(user, &review.location).await;
    }
    expect(confirm(harness, user, &expect(review, "name=\"ticket\"")?).await, "").map(drop)
}

async fn approve(harness: &Harness, earlier: &[u64]) -> Result<(), String> {
    let number =
        pending(harness).into_iter().find(|number| !earlier.contains(number)).ok_or("no approval waits")?;
    let path = format!("/approvals/{number}");
    let pending = expect(harness.get("second", &path).await, "name=\"ticket\"")?;
    expect(confirm(harness, "second", &pending).await, "")?;
    let pending = pending.text;
    let found = approval::by_number(&harness.view(), number).unwrap();

    // The audit log's label says that something has happened, so it is no title for a request.
    let name = found.command_name.as_str();
    let label = panel::i18n::CATALOG.default_language().text(&format!("did-{}", name.replace('_', "-")));
    let label = format!("<title>{}: ", label.as_deref().unwrap_or(name));
    if pending.contains(&label) || harness.get("second", &path).await.text.contains(&label) {
        return Err(format!("{name} has no title"));
    }
    let has_values =
        ["effects", "change-", "new-rules"].iter().any(|id| pending.contains(&format!("id=\"{id}")));
    if !has_values {
        return Err(format!("{name} shows no values"));
    }
    if name == "registrar_move_all" && !pending.contains("registrar move-all beta --to alpha") {
        return Err(format!("{name} doesn't say that it must be repeated"));
    }
    found.decision.filter(|decision| decision.is_approved).map(drop).ok_or("it is not approved".into())
}

/// Requests a command as the CLI does.
async fn request_and_approve(harness: &Harness, command: Command) {
    let name = command.name();
    let author = harness.user("administrator").actor("agreed");
    assert_eq!(harness.run(&author, command.clone()), Outcome::Refused(Refusal::ApprovalRequired), "{name}");
    harness.run_ok(&author, operations::auth::approval_request(command.clone()));
    assert_eq!(approve(harness, &[]).await, Ok(()), "{name}");
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn every_form_that_needs_approval_is_completed() {
    let harness = harness();
    let folder = env::var_os("CARGO_MANIFEST_DIR").unwrap_or(env!("CARGO_MANIFEST_DIR").into());
    let script = fs::read_to_string(Path::new(&folder).join("tests/pages/auth/two_users.txt")).unwrap();
    let mut findings = Vec::new();
    for line in script.lines().filter(|line| !line.is_empty() && !line.starts_with('#')) {
        let (user, rest) = line.split_once(' ').unwrap();
        let (path, fields) = rest.split_once(' ').unwrap_or((rest, ""));
        let fields: Vec<_> = fields.split('&').filter_map(|pair| pair.split_once('=')).collect();

        if user == "discard" {
            assert_eq!(harness.post("administrator", path, &[]).await.status, 303, "{line}");
            continue;
        }

        let earlier = pending(&harness);
        let mut result =
            complete(&harness, if user == "two" { "administrator" } else { user }, path, &fields).await;
        if user == "two" && result.is_ok() {
            result = approve(&harness, &earlier).await;
        }
        findings.extend(result.err().map(|error| format!("{line}: {error}")));
    }
    assert!(findings.is_empty(), "{}", findings.join("\n"));
    assert_eq!(pending(&harness), [0; 0]);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn requests_without_a_form_are_approved_in_the_panel() {
    let harness = harness();
    let money = Money { units: 777_700, currency: Currency::parse("EUR").unwrap() };
    let entry = ManualEntry { registrar: "beta".into(), money, corrects: None, invoice: None };
    let lock = ContactUpdate {
        handle: "beta-owner".into(),
        add: vec!["serverDeleteProhibited".into()],
        ..Default::default()
    };
    let host =
        HostCreate { name: "ns.example.net".into(), addresses: Vec::new(), sponsor: Some("alpha".into()) };
    let import = ImportBegin { tlds: vec!["example".into()], source: [1; 32], new_tld: None, progress: None };
    let tld = DomainName::parse("test").unwrap();
    let destination = DestinationSet {
        tld: tld.clone(),
        channel: Channel::IcannApi,
        endpoint: Endpoint::Api(ApiEndpoint { url: "http://127.0.0.1:9".into(), user: "test_ry".into() }),
        credentials: registry::contact::seal_reference(&harness.keys, "main", "test", [1; 12], "unused")
            .unwrap(),
    };
    harness.operate(Command::NodeAllocate(NodeAllocate { role: NodeRole::Edge, at_least: 9 }));

    for command in [
        Command::HostCreate(Box::new(host)),
        Command::DestinationSet(Box::new(destination)),
        Command::DestinationRemove(DestinationRemove { tld, channel: Channel::IcannApi }),
        Command::NodeRemove(NodeRemove::new(9, NodeRole::Edge)),
        add_user("third", Role::Support, None),
        Command::ManualEntry(entry.clone()),
        Command::ManualEntryBatch(ManualEntryBatch { entries: vec![entry] }),
        Harness::create_domain("free.example", "alpha")
            .with_terms(PurchaseTerms { waives_fee: true, ..Default::default() }),
        Command::ContactUpdate(Box::new(lock)),
        Command::DomainMove(DomainMove { name: "old.example".into(), to: "beta".into() }),
        Command::RegistrarMoveAll(RegistrarMoveAll { from: "beta".into(), to: "alpha".into() }),
        Command::ImportBegin(import),
    ] {
        request_and_approve(&harness, command).await;
    }
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn prices_lists_tokens_and_keys_are_approved_in_the_panel() {
    let harness = harness();
    let operator = Actor::operator("test");
    let shop = || harness.tld("shop");
    let prices = vec![price("standard", 1000), price("gold", 5000)];
    let policy = Policy {
        currencies: vec![prices[0].currency],
        price: prices,
        data: DataModel::Minimum,
        ..Policy::default()
    };
    harness.run_ok(
        &operator,
        Command::TldCreate(Box::new(TldCreate { name: "shop".into(), roid_suffix: "SHOP".into(), policy })),
    );

    let policy = Policy { authinfo_reset: true, ..shop().policy };
    let set = PolicySet {
        tld: "shop".into(),
        revision: shop().row,
        policy: policy.clone(),
        checked_at: Some(harness.index()),
    };
    let labels = vec![("best".into(), ListEntry { class: Some("gold".into()), ..ListEntry::default() })];
    let apply = PolicyApply { policy: NewPolicy::Set(Box::new(set)), labels, staged: None };
    request_and_approve(&harness, Command::PolicyApply(Box::new(apply))).await;
    assert_eq!(shop().policy, policy);

    let free = PurchaseTerms { waives_fee: true, ..Default::default() };
    harness.run_ok(
        &operator.with_reason("agreed"),
        Harness::create_domain("best.shop", "alpha").with_terms(free),
    );
    for byte in [1, 2] {
        let epoch = u32::from(byte);
        let fingerprint = KeyFingerprint([byte; 8]);
        harness.run_ok(&operator, Command::KeyPropose(KeyPropose { epoch, fingerprint }));
        harness.run_ok(&operator, Command::KeyActivate(KeyActivate { epoch, fingerprint }));
    }

    let terms = TokenTerms { discount: Some(Discount::Percent(100)), ..TokenTerms::default() };
    let token = TokenCreate {
        hash: TokenHash::new("free"),
        tld: "shop".into(),
        terms,
        registrars: Vec::new(),
        uses: 1,
    };
    let batch = LabelBatch {
        tld: "shop".into(),
        labels: vec!["nic".into()],
        kind: ReservationType::Blocked,
        note: Some("ours".into()),
    };
    for command in [
        Command::SetPremiumClass(SetPremiumClass {
            tld: "shop".into(),
            label: "good".into(),
            class: Some("gold".into()),
        }),
        Command::DomainSetClass(DomainSetClass { name: "best.shop".into(), class: "standard".into() }),
        Command::TokenCreate(Box::new(token)),
        Command::LabelBatch(Box::new(batch)),
        Command::KeyRetire(KeyRetire {
            epoch: 1,
            at: harness.now().plus_ms(registry::HOUR_MS),
            is_immediate: false,
        }),
    ] {
        request_and_approve(&harness, command).await;
    }
}

pub fn price(class: &str, units: i64) -> PriceRow {
    let each = Some(Price::Year(units));
    PriceRow {
        currency: Currency::parse("EUR").unwrap(),
        class: class.into(),
        whom: PriceScope::Everybody,
        phase: None,
        from: None,
        until: None,
        create: each.clone(),
        renew: each.clone(),
        transfer: each.clone(),
        restore: each,
    }
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_new_recovery_key_needs_approval_and_no_rotation_overtakes_it() {
    let harness = Harness::new();
    let administrator = harness.user("administrator");
    harness.operate(crate::harness::add_user("ada", registry::auth::Role::Administrator, None));
    let context = || {
        operations::Context::for_session(
            harness.services.clone(),
            &administrator,
            harness.now(),
            harness.view(),
        )
    };
    let key = registry::crypto::recovery_key::RecoveryKey([9; 32]);
    let set = Command::RecoveryKeySet(registry::crypto::recovery_key::RecoveryKeySet::first(key));
    let actor = administrator.actor("stolen");
    harness.run_ok(&actor, operations::auth::approval_request(set));

    let refused =
        operations::dispatch::dispatch(context(), "keys/rotate", br#"{"now": true}"#).await.unwrap_err();
    assert_eq!(refused.reason, "recovery_key_waits");
    let review = harness.get("administrator", "/approvals/1").await;
    crate::harness::assert_has(&review, &["Set the recovery key", &key.to_string()]);
}

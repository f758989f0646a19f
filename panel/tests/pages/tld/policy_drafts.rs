//! A change of prices or rules goes from its form into a draft, and from there to its approval.

use crate::{
    billing::charges::with_shop,
    harness::{Harness, assert_has, assert_lacks, confirm},
};

const STAFF: &str = "administrator";

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn price_is_drafted_previewed_and_approved() {
    let harness = Harness::new();
    let user_name = "administrator";
    let first =
        [("currency", "EUR"), ("class", "standard"), ("from", "2026-01-01"), ("title", "First prices")];
    let prices = [("create", "12.00"), ("renew", "9.50"), ("transfer", "9.50"), ("restore", "60.00")];
    let fields = [&first[..], &prices].concat();
    let saved = harness.post(user_name, "/zones/example/prices", &fields).await;
    assert!(saved.status == 303 && saved.location.starts_with("/drafts/"), "{} {}", saved.status, saved.text);
    let draft = harness.get(user_name, &saved.location).await;
    for text in ["Renewal", "9.50", "First prices"] {
        assert!(draft.text.contains(text), "{text} is missing in {}", draft.text);
    }
    // finance may draft and approve, so a second user decides
    let sent = confirm(&harness, user_name, &draft).await;
    assert!(sent.status == 303 && sent.location.starts_with("/approvals/"), "{} {}", sent.status, sent.text);
    assert!(harness.get(user_name, &saved.location).await.text.contains("waiting for a second user"));
    let to = sent.location.split('?').next().unwrap().to_owned();
    let preview = harness.post("finance", &to, &[("say", "grant")]).await;
    assert_eq!(confirm(&harness, "finance", &preview).await.status, 303);
    let zone = harness.tld("example");
    assert_eq!(zone.policy.price.len(), 1);
    assert!(harness.get(user_name, &saved.location).await.text.contains("have been applied"));
    // the same prices once more are no change
    let again = harness.post(user_name, "/zones/example/prices", &fields).await;
    assert!(again.status == 422 && again.text.contains("First prices"), "{}", again.status);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_draft_keeps_the_work_of_two_users() {
    let harness = Harness::new();
    let begun = harness
        .post("administrator", "/zones/test/rules", &[("redemption_days", "20"), ("title", "Shorter")])
        .await;
    assert_eq!(begun.status, 303, "{}", begun.text);
    let number = begun.location.trim_start_matches("/drafts/").to_owned();
    let more = [("from", "2026-03-01"), ("until", "2026-04-01"), ("phase", "landrush"), ("title", "Shorter")];
    let add = async |version: &str| {
        let fields = [&more[..], &[("draft", &*number), ("version", version)]].concat();
        harness.post("finance", "/zones/test/phase", &fields).await
    };
    assert_eq!(add("1").await.status, 303);
    let late = add("1").await;
    assert!(late.status == 422 && late.text.contains("2026-04-01"), "the form keeps its text: {}", late.text);
    let draft = harness.get("administrator", &begun.location).await;
    for text in ["Redemption period", "landrush"] {
        assert!(draft.text.contains(text), "{text} is missing in {}", draft.text);
    }
}

/// Saves a draft of `shop`, and returns its path.
async fn draft(harness: &Harness, form: &str, fields: &[(&str, &str)]) -> String {
    let fields = [fields, &[("title", "Agreed")]].concat();
    let saved = harness.post(STAFF, &format!("/zones/shop/{form}"), &fields).await;
    assert_eq!(saved.status, 303, "{}", saved.text);
    saved.location
}

async fn put_in_force(harness: &Harness, draft: &str) {
    let sent = confirm(harness, STAFF, &harness.get(STAFF, draft).await).await;
    confirm(harness, "finance", &harness.get("finance", &sent.location).await).await;
    assert_has(&harness.get(STAFF, draft).await, &["have been applied"]);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_draft_replaces_a_colleagues_value_only_if_its_user_says_so() {
    for (form, field, [ours, theirs], rest) in [
        ("rules", "add_grace_days", ["3", "4"], vec![]),
        ("rules", "ttl_ns", ["600", "7200"], vec![]),
        ("prices", "create", ["3.00", "4.00"], vec![("currency", "EUR"), ("from", "2027-01-01")]),
        ("launch", "landrush_until", ["2026-06-10", "2026-06-20"], vec![("landrush_from", "2026-06-01")]),
    ] {
        let harness = with_shop();
        let ours = draft(&harness, form, &[&rest[..], &[(field, ours)]].concat()).await;
        let theirs = draft(&harness, form, &[&rest[..], &[(field, theirs)]].concat()).await;
        put_in_force(&harness, &theirs).await;

        let review = harness.get(STAFF, &ours).await;
        assert_has(&review, &["Someone else changed the same settings", "Replace their values with mine"]);
        assert_eq!(confirm(&harness, STAFF, &review).await.status, 422, "{field}");
        let ticket = crate::harness::hidden_field(&review, "ticket");
        let sent = harness.post(STAFF, "/apply", &[("ticket", &ticket), ("acknowledged", "yes")]).await;
        assert_eq!(sent.status, 303, "{field}");
    }
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_draft_that_a_colleague_has_made_invalid_keeps_its_values() {
    let harness = with_shop();
    let ours = draft(&harness, "rules", &[("transfer_unanswered", "\"reject\""), ("ttl_ns", "600")]).await;
    let theirs = draft(&harness, "rules", &[("transfer_pending_days", "0"), ("ttl_ds", "7200")]).await;
    put_in_force(&harness, &theirs).await;
    assert_has(&harness.get(STAFF, &ours).await, &["no time to answer"]);

    let correction = [("draft", ours.trim_start_matches("/drafts/")), ("transfer_pending_days", "2")];
    put_in_force(&harness, &draft(&harness, "rules", &correction).await).await;
    let ttl = harness.tld("shop").policy.dns.ttl_s;
    assert_eq!([ttl.ns, ttl.ds], [600, 7200]);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn author_and_approver_see_the_warnings_about_a_policy() {
    const WARNING: &str = "Announce its end a year before";
    let harness = Harness::new();
    let fields =
        [("at_expiry", "\"hold\""), ("auto_renew_grace_days", "0"), ("title", "No automatic renewal")];
    let saved = harness.post("administrator", "/zones/example/rules", &fields).await;
    assert_eq!(saved.status, 303, "{}", saved.text);
    let draft = harness.get("administrator", &saved.location).await;
    assert!(draft.text.contains(WARNING) && draft.text.contains("Domains affected: 2"), "{}", draft.text);
    let sent = confirm(&harness, "administrator", &draft).await;
    let approval = harness.get("finance", &sent.location).await;
    assert!(sent.location.starts_with("/approvals/") && approval.text.contains(WARNING), "{}", approval.text);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn the_price_form_asks_for_the_price_of_one_restore() {
    let harness = with_shop();
    assert_has(&harness.get(STAFF, "/zones/shop/prices").await, &["Per year.", "Per restore."]);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn the_price_form_names_the_first_day_of_each_kind_of_increase() {
    let harness = with_shop();
    assert_has(
        &harness.get(STAFF, "/zones/shop/prices").await,
        &["restore prices can rise from 1 Feb 2026, renewal and transfer prices from 1 Jul 2026."],
    );
    assert_has(&harness.get(STAFF, "/zones/example/prices").await, &["need no notice"]);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn the_warning_of_a_short_notice_is_translated() {
    let harness = with_shop();
    let fields = [("currency", "EUR"), ("from", "2026-03-01"), ("renew", "14.00")];
    let path = draft(&harness, "prices", &fields).await;
    assert_has(
        &harness.get(STAFF, &path).await,
        &["This waives the notice period.", "14.00 EUR (Renewal)", "The earliest start is 30 Jun 2026"],
    );

    let german = harness.request(STAFF, "GET", &path, String::new(), &[("accept-language", "de")]).await;
    assert_has(&german, &["Die Ankündigungsfrist wird nicht eingehalten.", "(Verlängerung)"]);
    assert_lacks(&german, &["waives", "rises from"]);
}

#[test]
#[ignore = "slow: run with tests/run --all"]
fn a_key_takes_the_values_that_its_kind_offers() {
    use registry::tld::{KEYS, Policy, ValueKind};
    use serde_json::json;

    for (key, (_, default)) in KEYS.iter().zip(Policy::default().pairs()) {
        let offered = match key.kind {
            ValueKind::Boolean => vec![json!(true), json!(false)],
            ValueKind::Number | ValueKind::Percent | ValueKind::Word => vec![json!(21)],
            ValueKind::OneOf(words) => words.iter().map(|word| json!(word)).collect(),
            ValueKind::SomeOf(words) => vec![json!(words)],
            ValueKind::List => continue,
            ValueKind::Toml => {
                // A type that forgets its kind would get a field for TOML.
                assert!(default.starts_with(['[', '{']) || default == "false", "{}: {default}", key.name);
                continue;
            }
        };
        for value in offered {
            assert!(Policy::default().set(key.name, &value), "{}: {value}", key.name);
        }
    }
}

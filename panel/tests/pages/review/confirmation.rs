//! A change is previewed, confirmed, and executed once.

use crate::harness::{Harness, assert_has, assert_lacks, confirm, hidden_field};
use registry::{Actor, Command, MINUTE_MS, contact::ContactDelete};

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn repeated_confirmation_renews_once() {
    let harness = Harness::new();
    let user_name = "alpha-engineer";
    let preview = harness
        .post(user_name, "/domains/alpha-name.test/renew", &[("years", "2"), ("from", "2027-01-01")])
        .await;
    assert_eq!(preview.status, 200, "{}", preview.text);
    assert_eq!(harness.domain("alpha-name.test").expiry.date(), "2027-01-01", "a plan changes nothing");
    let ticket = hidden_field(&preview, "ticket");
    for wait in [0, 1000, 200_000, 600_000] {
        harness.advance(wait);
        let done = harness.post(user_name, "/apply", &[("ticket", &ticket)]).await;
        assert!(done.status == 303 && done.location.starts_with("/domains/alpha-name.test"), "{}", done.text);
        assert_eq!(harness.domain("alpha-name.test").expiry.date(), "2029-01-01");
    }
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn only_the_author_can_confirm_a_preview() {
    let harness = Harness::new();
    let preview = harness.post("alpha-engineer", "/domains/alpha-name.test/delete", &[]).await;
    let ticket = hidden_field(&preview, "ticket");
    for (user_name, ticket) in [
        ("beta-engineer", ticket.clone()),
        ("alpha-owner", ticket.clone()),
        ("alpha-engineer", ticket.replace(&ticket[40..60], &ticket[39..59])),
    ] {
        assert_eq!(
            harness.post(user_name, "/apply", &[("ticket", &ticket)]).await.status,
            404,
            "{user_name}"
        );
    }
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn stale_preview_is_shown_again() {
    let harness = Harness::new();
    let user_name = "alpha-engineer";
    let preview = async |act: &str| {
        let fields = [("years", "1"), ("from", "2027-01-01")];
        hidden_field(
            &harness.post(user_name, &format!("/domains/alpha-name.test/{act}"), &fields).await,
            "ticket",
        )
    };
    let renew = preview("renew").await;
    let hold = preview("hold").await;
    assert_eq!(harness.post(user_name, "/apply", &[("ticket", &renew)]).await.status, 303);
    let index = harness.index();
    let stale = harness.post(user_name, "/apply", &[("ticket", &hold)]).await;
    assert_eq!((stale.status, harness.index()), (422, index), "nothing is done");
    let again = harness.post(user_name, "/apply", &[("ticket", &hidden_field(&stale, "ticket"))]).await;
    assert_eq!(again.status, 303, "{}", again.text);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn no_domain_gets_a_registrant_whose_handle_was_reused_after_the_review() {
    for path in ["/domains/alpha-name.test/update", "/bulk"] {
        let harness = Harness::new();
        let handle = harness.add_contact("quay", "alpha");
        let fields = [("names", "alpha-name.test"), ("act", "contacts"), ("owner", handle.as_str())];
        let review = harness.post("alpha-owner", path, &fields).await;

        let alpha = Actor::Registrar(harness.registrar("alpha").0);
        harness.run_ok(&alpha, Command::ContactDelete(ContactDelete { handle }));
        harness.add_contact("quay", "alpha");

        assert_has(&confirm(&harness, "alpha-owner", &review).await, &["changed after you"]);
        assert_eq!(harness.domain("alpha-name.test").registrant, Some(harness.contact("alpha-owner").0));
    }
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_refused_form_keeps_its_text_and_says_why() {
    let harness = Harness::new();
    let fields = [
        ("pick", "new-name.test"),
        ("years", "1"),
        ("owner", "nobody-here"),
        ("servers", "ns1.alpha-dns.example"),
    ];
    let page = harness.post("alpha-engineer", "/domains/new", &fields).await;
    assert_eq!(page.status, 422);
    for text in ["nobody-here", "ns1.alpha-dns.example", "role=\"alert\""] {
        assert!(page.text.contains(text), "{text} is missing in {}", page.text);
    }
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn sensitive_change_needs_step_up_and_approval() {
    let harness = Harness::new();
    let reason = [("role", "support"), ("reason", "new task")];
    let preview = harness.post("administrator", "/people/operator/role", &reason).await;
    assert_eq!(preview.status, 200, "{}", preview.text);
    harness.advance(6 * 60_000);
    let proof =
        harness.post("administrator", "/apply", &[("ticket", &hidden_field(&preview, "ticket"))]).await;
    assert!(proof.text.contains("action=\"/prove\""), "{}", proof.text);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn unparsable_input_is_reported() {
    let harness = Harness::new();
    let others = [
        ("currency", "EUR"),
        ("from", "2030-01-01"),
        ("until", "2030-02-01"),
        ("percent", "10"),
        ("reason", "test"),
    ];
    for (user_name, path, field, text, expected) in [
        ("finance", "/registrars/alpha/account?form=payment", "amount", "9,500", "1250.00 and EUR"),
        ("administrator", "/zones/test/prices", "renew", "1.250", "1250.00 and EUR"),
        ("administrator", "/zones/test/promotion", "limit", "1,000", "enter a whole number"),
        ("administrator", "/registrars/alpha/update", "iana", "99x", "enter a whole number"),
        ("administrator", "/registrars/new", "iana", "99x", "enter a whole number"),
        ("alpha-engineer", "/domains/alpha-name.test/update", "ds", "1 13 2 ABC", "not a DS record"),
    ] {
        let page = harness.post(user_name, path, &[&[(field, text)], &others[..]].concat()).await;
        assert!(page.status == 422 && page.text.contains(expected), "{path}: {}", page.text);
        assert!(page.text.contains(text), "{path} lost {text}");
    }
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_review_with_an_unknown_outcome_can_be_confirmed_again() {
    let harness = Harness::new();
    let user = "alpha-engineer";
    let review =
        harness.post(user, "/domains/alpha-name.test/renew", &[("years", "1"), ("from", "2027-01-01")]).await;
    harness.read_faults.lose_commands();
    let unknown = confirm(&harness, user, &review).await;
    assert_has(&unknown, &["may have been saved", "Your input is still here"]);
    assert_lacks(&unknown, &["Nothing happens until you confirm"]);

    harness.read_faults.end_outage();
    assert_eq!(
        harness.post(user, "/apply", &[("ticket", &hidden_field(&unknown, "ticket"))]).await.status,
        303
    );
    assert_eq!(harness.domain("alpha-name.test").expiry.date(), "2028-01-01");
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn an_old_review_warns_that_it_may_have_been_confirmed_before() {
    let fields = [("names", "alpha-name.test"), ("act", "renew"), ("years", "1"), ("from", "2027-01-01")];
    for path in ["/domains/alpha-name.test/renew", "/bulk"] {
        let harness = Harness::new();
        let user = "alpha-engineer";
        let review = harness.post(user, path, &fields).await;
        confirm(&harness, user, &review).await;
        for _ in 0..5 {
            harness.advance(8 * MINUTE_MS);
            harness.touch_session(user);
        }

        assert_has(&confirm(&harness, user, &review).await, &["sent this form before"]);
        assert_eq!(harness.domain("alpha-name.test").expiry.date(), "2028-01-01");
    }
}

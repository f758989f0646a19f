//! A data subject's request, erasure, and the retention periods.

use crate::harness::{Harness, TestResponse, confirm};
use registry::{contact, repository::RetentionSettings};

async fn approve(harness: &Harness, user_name: &str, sent: &TestResponse) {
    assert!(sent.location.starts_with("/approvals/"), "{}", sent.text);
    let review = harness.post(user_name, &sent.location, &[("say", "grant")]).await;
    assert_eq!(confirm(harness, user_name, &review).await.status, 303);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn personal_data_is_shown_only_with_a_reason_and_an_audit_entry() {
    let harness = Harness::new();
    let ask = async |reason: &str, format: &str| {
        harness
            .post(
                "support",
                "/privacy/request",
                &[("emails", "person@alpha.test"), ("reason", reason), ("as", format)],
            )
            .await
    };
    let before = harness.index();
    let refused = ask("", "").await;
    assert!(refused.status == 422 && !refused.text.contains("Person of"), "{}", refused.text);
    let page = ask("ticket 5", "").await;
    assert!(page.text.contains("Person of alpha") && page.text.contains("alpha-name.test"), "{}", page.text);
    assert!(!page.text.contains("Person of beta") && !page.text.contains("/privacy/erase"), "{}", page.text);
    assert!(ask("ticket 5", "csv").await.text.contains("contact,alpha-owner,name,Person of alpha\r\n"));
    let fields = [("name", "alpha-name.test"), ("on", "2026-01-01"), ("reason", "court")];
    assert!(harness.post("support", "/privacy/registrant", &fields).await.text.contains("Person of alpha"));
    // The lookup has an entry for the domain, and one for its registrant.
    assert_eq!(harness.index(), before + 4);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn erasure_needs_approval_and_spares_contacts_in_use() {
    let harness = Harness::new();
    let unused = harness.add_contact("former", "alpha");
    let exists = |id: &str| contact::by_handle(&harness.view(), id).unwrap().is_some();
    let fields = [("emails", "person@former.test person@alpha.test"), ("reason", "ticket 6")];
    assert!(harness.post("support", "/privacy/request", &fields).await.text.contains("/privacy/erase"));
    let sent = confirm(&harness, "support", &harness.post("support", "/privacy/erase", &fields).await).await;
    assert!(exists(&unused));
    approve(&harness, "administrator", &sent).await;
    assert!(!exists(&unused) && exists("alpha-owner"));
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn retention_periods_are_checked_and_need_approval() {
    let harness = Harness::new();
    let days = || RetentionSettings::load(&harness.view()).unwrap().by_name().map(|(_, days)| days);
    let send = async |former| {
        let unused = [("unused_contact_days", "365"), ("unused_host_days", "90")];
        let fields = [unused, [("former_contact_days", former), ("reason", "new policy")]].concat();
        harness.post("administrator", "/privacy/retention", &fields).await
    };
    assert_eq!(send("two years").await.status, 422);
    let sent = confirm(&harness, "administrator", &send("730").await).await;
    assert_eq!(days(), [0, 0, 90]);
    approve(&harness, "finance", &sent).await;
    assert_eq!(days(), [365, 90, 730]);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn revealing_personal_data_is_journalled_with_a_reason() {
    let harness = Harness::new();
    let page = "/contacts/alpha-owner";
    let reveal = "/contacts/alpha-owner/look";
    for user_name in ["support", "abuse", "administrator"] {
        let hidden = harness.get(user_name, page).await;
        assert!(
            hidden.text.contains("?form=look") && !hidden.text.contains("person@alpha.test"),
            "{user_name}"
        );
        let refused = harness.post(user_name, reveal, &[("reason", " ")]).await;
        assert!(refused.status == 422 && !refused.text.contains("person@alpha.test"), "{user_name}");
        let reason = format!("complaint of {user_name}");
        let open = harness.post(user_name, reveal, &[("reason", &reason)]).await;
        assert!(open.status == 200 && open.text.contains("person@alpha.test"), "{user_name}: {}", open.text);
        let journal = harness.get("auditor", "/journal?q=alpha-owner").await;
        assert!(journal.text.contains(&reason), "{user_name}: {}", journal.text);
    }
    for user_name in ["operator", "auditor", "alpha-owner"] {
        assert_eq!(
            harness.post(user_name, reveal, &[("reason", "curious")]).await.status,
            403,
            "{user_name}"
        );
    }
}

//! The page of an object leads with what matters, and has no stack of forms.

use crate::harness::{Harness, assert_has, confirm};

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_domain_says_what_will_happen_and_what_has_happened() {
    let harness = Harness::with_old_domains(&["old.example"]);
    let page = async |name: &str| harness.get("alpha-owner", &format!("/domains/{name}")).await.text;
    let unverified = page("alpha-asked.secure").await;
    assert!(unverified.contains("id=\"banner\">Will be suspended in "), "{unverified}");
    assert!(!page("old.example").await.contains("id=\"banner\""));

    for (action, banner, sentence) in [
        ("hold", "The registrar put this domain on hold", "<b>Put on hold</b>"),
        ("delete", "Deleted: the restore period ends in 30 days", "<b>Deleted</b>"),
    ] {
        let review = harness.post("alpha-owner", &format!("/domains/old.example/{action}"), &[]).await;
        assert_eq!(confirm(&harness, "alpha-owner", &review).await.status, 303);
        let text = page("old.example").await;
        assert!(text.contains(banner) && text.contains(sentence), "{text}");
    }
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn each_object_has_one_primary_action_a_history_and_no_forms() {
    let harness = Harness::new();
    for path in [
        "/domains/alpha-asked.secure",
        "/contacts/alpha-owner",
        "/hosts/ns1.alpha-dns.example",
        "/registrars/alpha",
        "/zones/test",
        "/people/finance",
    ] {
        let page = harness.get("administrator", path).await.text;
        let content = page.split_once("<main").unwrap().1;
        assert_eq!(["btn go", "<form"].map(|part| content.matches(part).count()), [1, 0], "{path}");
        let history = harness.get("administrator", &format!("{path}?tab=history")).await.text;
        assert!(history.contains("class=\"timeline\"><li>"), "{path}");
    }
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn each_form_opens_alone() {
    let harness = Harness::new();
    crate::cases::handling::confirm(
        &harness,
        "abuse",
        "/cases/new",
        &[("names", "alpha-name.test"), ("category", "spam")],
    )
    .await;
    for (user, path, forms) in [
        ("administrator", "/privacy", "request history retention"),
        ("administrator", "/roles/support", "edit"),
        ("administrator", "/payments", "import"),
        ("administrator", "/reserved", "change"),
        ("administrator", "/reports/test/2025-12", "dns exemption disputes"),
        ("abuse", "/cases/1", "comment"),
        ("alpha-owner", "/me", "language daily-mail"),
        ("alpha-owner", "/transfers", "request"),
    ] {
        let count = |page: &str| page.split_once("<main").unwrap().1.matches("method=\"post\"").count();
        let page = harness.get(user, path).await.text;
        assert_eq!(count(&page), usize::from(path == "/me"), "{path}: only Sign out acts at once");
        for url in forms.split(' ').map(|form| format!("{path}?form={form}")) {
            assert!(page.contains(&url), "{url}");
            assert_eq!(count(&harness.get(user, &url).await.text), 1, "{url}");
        }
    }
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_new_registrant_is_picked_from_the_own_contacts() {
    let harness = Harness::new();
    harness.add_contact("quay", "alpha");
    harness.add_contact("quayside", "beta");
    for path in ["/domains/alpha-name.test/update", "/bulk"] {
        let typed = [("names", "alpha-name.test"), ("act", "contacts"), ("find", "person quay")];
        let send = async |more: &[(&str, &str)]| {
            harness.post("alpha-owner", path, &[&typed[..], more].concat()).await
        };

        let found = send(&[("owner", "beta-owner"), ("tech", "as-typed")]).await;
        assert_has(&found, &["name=\"owner\" value=\"quay-owner\"", "Person of quay", "as-typed"]);
        assert!(!found.text.contains("quayside") && !found.text.contains("Person of beta"), "{path}");

        let review = send(&[("found", "person quay"), ("owner", "quay-owner")]).await;
        assert_has(&review, &["action=\"/apply"]);
    }
    let staff = harness.get("administrator", "/domains/alpha-name.test/update").await.text;
    assert!(staff.contains("quay-owner") && !staff.contains("Person of"));
}

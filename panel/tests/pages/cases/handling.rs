//! The abuse form, what registrars see of a case, and a registry lock from its request to its confirmation.

use crate::harness::{Harness, TestResponse, assert_has, assert_lacks, hidden_field, user_with_role};
use operations::{Context, Query, auth::ShowApproval};
use registry::{
    Actor, Command, DomainName,
    auth::Role,
    cases,
    mail::outbox::{self, MailAdvance},
    registry_lock::{self, LockAction, RegistryLockAct},
    verification::{LinkPurpose, SignedLink},
};

async fn report(harness: &Harness, more: &[(&str, &str)]) -> TestResponse {
    let mut fields =
        vec![("urls", "https://alpha-name.test/a"), ("category", "spam"), ("text", "Unwanted mail")];
    fields.retain(|(name, _)| more.iter().all(|(other, _)| other != name));
    fields.extend(more);
    harness.post("", "/abuse", &fields).await
}

/// Sends a form, and confirms its review.
pub async fn confirm(harness: &Harness, user: &str, path: &str, fields: &[(&str, &str)]) -> TestResponse {
    let review = harness.post(user, path, fields).await;
    assert_eq!(review.status, 200, "{}", review.text);
    let done = harness.post(user, "/apply", &[("ticket", &hidden_field(&review, "ticket"))]).await;
    assert_eq!(done.status, 303, "{}", done.text);
    done
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn the_form_refuses_bad_input_and_floods() {
    let harness = Harness::new();
    let long = "x".repeat(10_001);
    let index = harness.index();
    for (field, value) in
        [("urls", "free.test"), ("urls", ""), ("category", "urs"), ("text", &long), ("email", "rita")]
    {
        let page = report(&harness, &[(field, value)]).await;
        assert!(
            page.status == 422 && page.text.contains(&format!("id=\"{field}-error\"")),
            "{field}: {}",
            page.text
        );
    }
    assert_eq!(harness.index(), index);
    for _ in 0..10 {
        assert_eq!(report(&harness, &[]).await.status, 200);
    }
    assert_eq!(report(&harness, &[("urls", "beta-name.test")]).await.status, 429);
    assert_eq!(cases::newest(&harness.view()).unwrap(), 10);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_measure_names_its_case_in_the_history_and_for_its_approver() {
    let harness = Harness::new();
    let staff = user_with_role(Role::Abuse, None);
    report(&harness, &[]).await;
    confirm(&harness, &staff, "/cases/1/act", &[("do", "hold"), ("names", "alpha-name.test")]).await;
    for user in [staff.as_str(), "alpha-owner"] {
        assert_has(&harness.get(user, "/domains/alpha-name.test?tab=history").await, &["Case 1: Spam"]);
    }

    let fields = [("do", "delete"), ("names", "alpha-name.test"), ("text", "Third report this week")];
    confirm(&harness, &staff, "/cases/1/act", &fields).await;
    assert_has(&harness.get("administrator", "/approvals/1").await, &["Spam", "Third report this week"]);
    assert_has(&harness.get(&staff, "/domains/alpha-name.test").await, &["href=\"/approvals/1\""]);

    // No erasure reaches the summary of a decision.
    harness.post(&staff, "/approvals/1", &[("say", "refuse")]).await;
    assert_lacks(&harness.get("administrator", "/approvals/1").await, &["Third report"]);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_registrar_sees_only_its_own_part_of_a_case() {
    let harness = Harness::new();
    let staff = user_with_role(Role::Abuse, None);
    let [alpha, beta] = ["alpha", "beta"].map(|handle| user_with_role(Role::Owner, Some(handle)));
    let urls = "https://alpha-name.test/first\nhttps://beta-name.test/second";
    report(&harness, &[("urls", urls), ("email", "rita@example.net")]).await;
    assert_eq!(harness.get(&alpha, "/cases/1").await.status, 404);

    confirm(
        &harness,
        &staff,
        "/cases/1/act",
        &[("do", "refer"), ("names", "alpha-name.test"), ("text", "For the first")],
    )
    .await;
    assert_eq!(harness.get(&beta, "/cases/1").await.status, 404);
    confirm(
        &harness,
        &staff,
        "/cases/1/act",
        &[("do", "hold"), ("names", "beta-name.test"), ("text", "For the second")],
    )
    .await;
    assert_eq!(harness.post(&beta, "/cases/1/comment", &[("text", "Our answer")]).await.status, 303);
    assert_eq!(harness.post(&staff, "/cases/1/comment", &[("text", "An internal note")]).await.status, 303);

    let own = harness.get(&alpha, "/cases/1").await.text;
    let all = harness.get(&staff, "/cases/1").await.text;
    assert!(own.contains("hxxps://alpha-name[.]test/first") && own.contains("For the first"), "{own}");
    for hidden in ["beta-name", "For the second", "Our answer", "An internal note", "Unwanted mail", "rita@"]
    {
        assert!(all.contains(hidden) && !own.contains(hidden), "{hidden}");
    }
    assert!(!harness.get(&alpha, "/cases?domain=beta-name.test").await.text.contains("/cases/1"));
    for action in
        ["refer", "hold", "lock", "redirect", "transfer", "delete", "lift", "add", "deadline", "close"]
    {
        assert_eq!(harness.get(&staff, &format!("/cases/1/act?do={action}")).await.status, 200, "{action}");
    }
    assert!(all.contains("do=lift") && all.contains("do=hold"));
    let form = harness.get(&staff, "/cases/1/act?do=deadline").await.text;
    assert!(form.contains(">Set deadline</button>") && !form.contains(">Review</button>"), "{form}");
    let deadline = [("do", "deadline"), ("due", "2099-03-01T14:00")];
    assert_eq!(harness.post(&staff, "/cases/1/act", &deadline).await.status, 303);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_lock_contact_confirms_with_the_link_of_one_request() {
    let harness = Harness::new();
    let (alpha, path) =
        (user_with_role(Role::Owner, Some("alpha")), "/domains/alpha-name.test/registry-lock");
    let name = DomainName::parse("alpha-name.test").unwrap();
    let lock = || registry_lock::by_name(&harness.view(), &name).unwrap().unwrap();
    let link = || {
        let value = registry_lock::link_value(&name, lock().request.unwrap().number);
        format!(
            "/lock/{name}/{}",
            SignedLink::sign(&harness.keys, LinkPurpose::Lock, lock().contacts[0], &value).unwrap()
        )
    };
    assert_eq!(harness.post(&alpha, path, &[("do", "request"), ("people", "ada")]).await.status, 422);
    confirm(&harness, &alpha, path, &[("do", "request"), ("people", "Ada <ada@bank.example>")]).await;
    assert_eq!(lock().addresses.len(), 1, "a bulk action must recognize the address");
    assert_has(&harness.get(&alpha, path).await, &["isn’t sent yet"]);
    let first = link();
    assert_eq!((harness.get("", &first).await.status, lock().since), (200, None));
    assert_eq!(harness.post("", &first, &[("answer", "confirm")]).await.status, 200);
    assert!(harness.get(&alpha, path).await.text.contains("ada@bank.example") && lock().since.is_some());

    let review = harness.post(&alpha, path, &[("do", "unlock"), ("minutes", "45")]).await.text;
    assert!(review.contains("45 minutes") && review.contains("ada@bank.example"), "{review}");
    confirm(&harness, &alpha, path, &[("do", "unlock"), ("minutes", "5")]).await;
    assert_eq!(harness.post("", &first, &[("answer", "confirm")]).await.status, 404);
    assert_eq!(harness.post("", &link(), &[("answer", "decline")]).await.status, 200);
    assert_eq!((lock().unlocked_until, lock().request), (None, None));
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn the_approver_is_warned_if_a_lock_is_newer_than_the_request_to_end_it() {
    const WARNING: &str = "began after the request";
    let harness = Harness::new();
    let name = DomainName::parse("alpha-name.test").unwrap();
    let stored = || registry_lock::by_name(&harness.view(), &name).unwrap();
    let act = |action| Command::RegistryLockAct(Box::new(RegistryLockAct { name: name.to_string(), action }));
    let lock = async || {
        let fields = [("do", "request"), ("people", "Ada <ada@bank.example>")];
        confirm(&harness, "alpha-owner", "/domains/alpha-name.test/registry-lock", &fields).await;
        let lock = stored().unwrap();
        let request = lock.request.unwrap().number;
        harness.run_ok(
            &Actor::System,
            act(LockAction::Respond { request, contact: lock.contacts[0], confirms: true }),
        );
    };
    let warnings = async || {
        let user = harness.user("support");
        let context = Context::for_session(harness.services.clone(), &user, harness.now(), harness.view());
        let shown = ShowApproval { number: 1 }.run(&context).await.unwrap();
        let page = harness.get("support", "/approvals/1").await;
        [page.text.contains(WARNING), shown.thoughts.concat().contains(WARNING)]
    };

    lock().await;
    assert_has(&harness.get("support", "/domains/alpha-name.test?tab=history").await, &["Lock contact ·"]);
    let author = harness.user("administrator").actor("a thief's lock");
    harness.run_ok(&author, operations::auth::approval_request(act(LockAction::End)));
    assert_eq!(warnings().await, [false; 2]);

    harness.run_ok(&Actor::operator("test").with_reason("it is urgent"), act(LockAction::End));
    harness.advance(1000);
    lock().await;
    assert_eq!(warnings().await, [true; 2]);

    // A thief gets no veto by locking again.
    crate::harness::confirm(&harness, "support", &harness.get("support", "/approvals/1").await).await;
    assert_eq!(stored(), None);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_status_that_staff_switch_on_outlasts_their_hold() {
    let harness = Harness::new();
    let path = "/domains/alpha-name.test";
    let fields = [("reason", "a court order"), ("statuses", "serverHold")];
    for (action, expected) in
        [("hold", [true, false]), ("statuses", [true, true]), ("release", [false, true])]
    {
        confirm(&harness, "administrator", &format!("{path}/{action}"), &fields).await;
        let page = harness.get("administrator", path).await.text;
        let causes = ["Put on hold by staff", "Set individually by staff"].map(|cause| page.contains(cause));
        assert_eq!(causes, expected, "{action}");
    }
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn reports_are_merged_and_closed_in_bulk() {
    let harness = Harness::new();
    for text in ["First report", "Second report", "Third report"] {
        report(&harness, &[("text", text), ("email", "reporter@example.net")]).await;
    }
    let form = harness.post("abuse", "/cases/merge", &[("case", "2"), ("case", "1")]).await;
    assert!(form.text.contains("name=\"into\" value=\"1\" checked"), "{}", form.text);
    confirm(&harness, "abuse", "/cases/merge", &[("case", "2"), ("case", "1"), ("into", "1")]).await;
    confirm(
        &harness,
        "abuse",
        "/cases/close",
        &[("case", "1"), ("case", "3"), ("outcome", "unfounded"), ("notify", "reporter")],
    )
    .await;

    let page = harness.get("abuse", "/cases/1").await.text;
    assert!(
        page.contains("Second report")
            && page.contains("Email to the reporter queued")
            && !page.contains("Email to the registrant queued"),
        "{page}"
    );
    assert_eq!(cases::queued(&harness.view(), cases::CaseQueue::Staff).count(), 0);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn reviews_and_approvals_have_their_values() {
    let harness = Harness::new();
    let path = "/domains/alpha-name.test/registry-lock";
    let review = harness
        .post("alpha-owner", path, &[("do", "request"), ("people", "Security <security@bank.example>")])
        .await;
    assert!(review.text.contains("security@bank.example"), "{}", review.text);

    confirm(&harness, "abuse", "/cases/new", &[("names", "alpha-dns.example"), ("category", "court-order")])
        .await;
    assert!(!harness.get("abuse", "/cases/1").await.text.contains("do=lift"));
    confirm(&harness, "abuse", "/cases/1/act", &[("do", "transfer"), ("to", "beta")]).await;
    let review = harness
        .post(
            "support",
            "/domains/beta-name.test/code",
            &[("code", "Kq7tR2xW5zD8mBv4nHs9cJe3"), ("reason", "lost")],
        )
        .await;
    harness.post("support", "/apply", &[("ticket", &hidden_field(&review, "ticket"))]).await;
    for (path, text) in [
        ("/approvals", "Transfer alpha-dns.example to Names of beta"),
        ("/approvals", "New authorization code for beta-name.test"),
        ("/approvals/1", "href=\"/cases/1\""),
        ("/cases/1", "href=\"/approvals/1\""),
    ] {
        assert!(harness.get("administrator", path).await.text.contains(text), "{path}: {text}");
    }
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn only_measures_in_force_are_offered_for_lifting() {
    let harness = Harness::new();
    confirm(&harness, "abuse", "/cases/new", &[("names", "alpha-name.test"), ("category", "spam")]).await;
    assert!(!harness.get("abuse", "/cases/1").await.text.contains("do=lift"));

    confirm(&harness, "abuse", "/cases/1/act", &[("do", "lock")]).await;
    assert!(harness.get("abuse", "/cases/1").await.text.contains("do=lift"));
    let form = harness.get("abuse", "/cases/1/act?do=lift").await.text;
    assert!(form.contains("value=\"lock\"") && !form.contains("value=\"hold\""), "{form}");
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_redirect_takes_a_ds_record_only_for_its_owner() {
    let harness = Harness::new();
    confirm(
        &harness,
        "abuse",
        "/cases/new",
        &[("names", "alpha-name.test beta-name.test"), ("category", "spam")],
    )
    .await;
    let ds = format!("Alpha-Name.test. 3600 IN DS 4711 13 2 {}", "AB".repeat(32));
    for (names, status) in [("alpha-name.test", 200), ("beta-name.test", 422), ("", 422)] {
        let fields =
            [("do", "redirect"), ("ns", "ns1.alpha-dns.example"), ("ds", ds.as_str()), ("names", names)];
        let page = harness.post("abuse", "/cases/1/act", &fields).await;
        assert_eq!(page.status, status, "{names}: {}", page.text);
        assert_eq!(page.text.contains("not for beta-name.test"), status == 422);
    }
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_redirect_tells_the_registrant_unless_a_court_has_ordered_it() {
    for (category, is_told) in [("spam", true), ("court-order", false)] {
        let harness = Harness::new();
        confirm(&harness, "abuse", "/cases/new", &[("names", "alpha-name.test"), ("category", category)])
            .await;
        let fields = [("do", "redirect"), ("ns", "ns1.alpha-dns.example")];
        let review = harness.post("abuse", "/cases/1/act", &fields).await;
        assert_eq!(review.status, 200, "{}", review.text);
        assert_eq!(review.text.contains("Notify by email"), is_told, "{}", review.text);
    }
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn pages_promise_no_mail_while_it_waits() {
    const PROMISE: &str = "also get it by email";
    let reporter = [("email", "rita@example.net")];
    let harness = Harness::with_mail_server();
    assert_has(&report(&harness, &reporter).await, &[PROMISE]);

    let next = outbox::load_cursor(&harness.view()).unwrap().next;
    let failure = MailAdvance { from: next, to: next, server_error: Some("mx.example is silent".into()) };
    harness.run_ok(&Actor::System, Command::MailAdvance(failure));

    for (harness, delay) in [(harness, "Email is delayed"), (Harness::new(), "doesn’t send email yet")] {
        let receipt = report(&harness, &reporter).await;
        assert_has(&receipt, &[delay]);
        assert_lacks(&receipt, &[PROMISE, "mx.example"]);

        let path = "/domains/alpha-name.test/registry-lock";
        let request = [("do", "request"), ("people", "Ada <ada@bank.example>")];
        assert_has(&harness.post("alpha-owner", path, &request).await, &[delay]);
        confirm(&harness, "alpha-owner", path, &request).await;
        assert_has(&harness.get("alpha-owner", path).await, &[delay]);
    }
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_link_fills_in_the_abuse_form_with_a_readable_name() {
    let page = Harness::new().get("", "/abuse?domain=xn--caf-dma.example").await;
    assert!(page.text.contains("café.example</textarea>"), "{}", page.text);
}

//! What needs four-eyes approval, and what the approver sees.

use super::login::with_password;
use crate::harness::{Harness, TestResponse, add_user, assert_has, assert_lacks, confirm};
use registry::{
    Actor, Command,
    auth::{
        self, Role,
        approval::{self, ApprovalRequest},
    },
    billing::{
        self, Currency, Discount, ManualEntry, ManualEntryBatch, Money, SellerSet, TokenCreate, TokenTerms,
    },
    disclosure,
    verification::{CaseDecide, CaseDecision},
};

const REASON: (&str, &str) = ("reason", "case 4711");

/// Sends a form and confirms its preview.
async fn submit_and_confirm(
    harness: &Harness,
    user_name: &str,
    path: &str,
    fields: &[(&str, &str)],
) -> TestResponse {
    confirm(harness, user_name, &harness.post(user_name, path, &[fields, &[REASON]].concat()).await).await
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn overruling_a_registrar_needs_approval() {
    let harness = Harness::new();
    let user_name = "administrator";
    let alone = submit_and_confirm(&harness, user_name, "/registrars/beta/suspend", &[]).await;
    assert!(alone.location.starts_with("/registrars/"), "nobody else could approve it");
    harness.operate(add_user("second", Role::Administrator, None));
    let fields = [
        ("name", "Delta"),
        ("handle", "delta"),
        ("password", "Kq7.tR2_xW5+zD8"),
        ("servers", "ns1.beta-dns.example"),
    ];
    for (path, expected) in [
        ("/registrars/new", "Delta"),
        ("/registrars/alpha/suspend", "alpha"),
        ("/registrars/beta/resume", "beta"),
        ("/domains/alpha-name.test/lock", "serverUpdateProhibited"),
        ("/domains/alpha-name.test/delete", "alpha-name.test"),
        ("/domains/alpha-dns.example/update", "ns1.beta-dns.example"),
    ] {
        let sent = submit_and_confirm(&harness, user_name, path, &fields).await;
        assert!(sent.location.starts_with("/approvals/"), "{path}: {}", sent.text);
        let page = harness.get(user_name, &sent.location).await;
        assert_has(&page, &["id=\"change-0", expected]);
        assert!(!page.text.contains("name=\"ticket\""), "authors can't approve");
    }
    assert!(
        submit_and_confirm(&harness, user_name, "/domains/alpha-name.test/hold", &[])
            .await
            .location
            .starts_with("/domains/")
    );
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_request_has_the_title_of_the_action_that_its_author_chose() {
    let harness = Harness::new();
    harness.operate(add_user("second", Role::Administrator, None));
    harness.operate(add_user("invited", Role::Support, None));
    with_password(&harness, "support");

    for (path, title) in [
        ("/domains/alpha-name.test/lock", "Lock alpha-name.test"),
        ("/people/support/secrets", "Reset the sign-in of support"),
        ("/people/invited/secrets", "Invite invited"),
    ] {
        let review = harness.post("administrator", path, &[REASON]).await;
        assert_has(&review, &[title]);
        let sent = confirm(&harness, "administrator", &review).await;
        assert!(sent.location.starts_with("/approvals/"), "{path}: {}", sent.text);
        assert_has(&harness.get("administrator", &sent.location).await, &[title]);
    }
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn an_approved_reset_keeps_its_title_and_its_words() {
    let harness = Harness::new();
    harness.operate(add_user("second", Role::Administrator, None));
    harness.log_in("second", 10);
    with_password(&harness, "support");
    submit_and_confirm(&harness, "administrator", "/people/support/secrets", &[]).await;
    confirm(&harness, "second", &harness.get("second", "/approvals/1").await).await;

    let page = harness.get("second", "/approvals/1").await;
    assert_has(&page, &["What was requested", "Reset the sign-in of support", "support loses password"]);
    assert_lacks(&page, &["Invite support", "password changes"]);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn sole_administrator_deletes_a_mistyped_registrar_and_tld() {
    let harness = Harness::new();
    let user_name = "administrator";
    let can_approve = |role: &Role| role.permissions().contains(&auth::Permission::RulesDraft);
    for role in Role::ALL.into_iter().filter(can_approve).filter(|role| *role != Role::Administrator) {
        let colleague = auth::UserRemove { name: crate::harness::user_with_role(role, None) };
        harness.operate(Command::UserRemove(colleague));
    }
    let fields = [("name", "Kelp"), ("handle", "kelp2"), ("password", "Kq7.tR2_xW5+zD8")];
    submit_and_confirm(&harness, user_name, "/registrars/new", &fields).await;
    let policy = registry::tld::Policy::default();
    let create = registry::tld::TldCreate { name: "exmaple".into(), roid_suffix: "X".into(), policy };
    harness.operate(Command::TldCreate(Box::new(create)));
    for (list, name) in [("/registrars", "kelp2"), ("/zones", "exmaple")] {
        let link = format!("href=\"{list}/{name}\"");
        assert_has(&harness.get(user_name, list).await, &[&link]);
        let sent = submit_and_confirm(&harness, user_name, &format!("{list}/{name}/delete"), &[]).await;
        assert!(sent.location.starts_with(list), "{}", sent.text);
        assert!(!harness.get(user_name, list).await.text.contains(&link));
    }
    assert_has(&harness.get(user_name, "/journal").await, &["Registrar deleted", "TLD deleted"]);
    let in_use = harness.post(user_name, "/registrars/alpha/delete", &[REASON]).await;
    assert_has(&in_use, &["be deleted"]);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn bulk_action_is_approved_with_one_decision() {
    let harness = Harness::new();
    let names: Vec<String> = (0..101).map(|n| format!("spam-{n}.example")).collect();
    names.iter().for_each(|name| harness.operate(Harness::create_domain(name, "alpha")));
    let first = || harness.find_domain(&names[0]);
    let bulk = async |act, n: usize| {
        submit_and_confirm(&harness, "support", "/bulk", &[("names", &names[..n].join(" ")), ("act", act)])
            .await
    };
    let all = [("say", "grant"), ("all", "yes")];
    let before = first();
    assert_has(&bulk("hold", 101).await, &["101 of 101 domains sent for approval"]);
    assert_eq!(first(), before);
    assert_has(&harness.get("abuse", "/approvals").await, &["and 100 more"]);
    assert_has(&harness.get("abuse", "/approvals/1").await, &["all 101 domains"]);
    assert_has(&harness.post("support", "/approvals/1", &all).await, &["101 domains will be skipped"]);
    let preview = harness.post("abuse", "/approvals/1", &all).await;
    assert_has(&preview, &["spam-100.example", "serverHold"]);
    assert_has(&confirm(&harness, "abuse", &preview).await, &["101 of 101 domains completed"]);
    assert_has(&bulk("release", 100).await, &["100 of 100 domains completed"]);
    assert_has(&bulk("delete", 2).await, &["2 of 2 domains sent for approval"]);
    assert!(first().is_some());
    assert_has(
        &submit_and_confirm(&harness, "administrator", "/approvals/102", &all).await,
        &["2 of 2 domains completed"],
    );
    assert!(first().is_none());
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn approver_sees_effects_beyond_object_fields() {
    let harness = Harness::new();
    let currency = Currency::parse("EUR").unwrap();
    let book = ManualEntry {
        registrar: "beta".into(),
        money: Money { units: 777_700, currency },
        corrects: None,
        invoice: None,
    };
    let mut seller =
        storage::Read::get(&harness.view(), &registry::engine::tables::SELLER, &0).unwrap().unwrap();
    seller.approval_threshold.0.push((currency, 999_900));
    let terms = TokenTerms { discount: Some(Discount::Percent(85)), ..TokenTerms::default() };
    let token = TokenCreate {
        hash: billing::TokenHash([1; 32]),
        tld: "test".into(),
        terms,
        registrars: Vec::new(),
        uses: 3,
    };
    let decide = CaseDecide { handle: "alpha-owner".into(), tld: None, decision: CaseDecision::Withdraw };
    for (command, expected) in [
        (Command::ManualEntry(book.clone()), "7,777.00"),
        (Command::ManualEntryBatch(ManualEntryBatch { entries: vec![book] }), "6,542.50"),
        (Command::SellerSet(Box::new(SellerSet { seller })), "9,999.00"),
        (Command::TokenCreate(Box::new(token)), "85 %"),
        (Command::CaseDecide(decide), "Withdraw case"),
    ] {
        let request = Command::ApprovalRequest(ApprovalRequest::new(command));
        harness.run_ok(&Actor::operator("test").with_reason("agreed"), request);
        let number = approval::newest(&harness.view(), None, 1).unwrap()[0].0;
        assert_has(&harness.get("administrator", &format!("/approvals/{number}")).await, &[expected]);
    }
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn requester_account_is_opened_and_closed() {
    let harness = Harness::new();
    let account = || disclosure::find_account(&harness.view(), "police").unwrap().unwrap();
    let fields = [
        ("name", "police"),
        ("kind", "authority"),
        ("organisation", "Harbour Police"),
        ("person", "Ida Berg"),
        ("email", "ida@police.test"),
    ];
    for (path, token) in
        [("/requesters/new", "1A".repeat(16)), ("/requesters/police/change", "2B".repeat(16))]
    {
        let weak = harness.post("desk", path, &[&fields[..], &[("token", "1234"), REASON]].concat()).await;
        assert_eq!(weak.status, 422);
        let sent =
            submit_and_confirm(&harness, "desk", path, &[&fields[..], &[("token", &*token)]].concat()).await;
        assert_has(&harness.get("administrator", &sent.location).await, &["Authority", "Harbour Police"]);
        assert!(!harness.get("finance", &sent.location).await.text.contains("ida@"));
        submit_and_confirm(&harness, "administrator", &sent.location, &[("say", "grant")]).await;
        assert_eq!(account().token, auth::token(token.as_bytes()));
    }
    submit_and_confirm(&harness, "desk", "/requesters/police/change", &[("act", "close")]).await;
    assert!(account().closed.is_some());
    assert_has(&harness.get("auditor", "/requesters").await, &["Harbour Police", "closed"]);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn attestations_are_accepted_and_revoked() {
    let harness = Harness::new();
    let attests = || harness.registrar("alpha").1.attests;
    for (word, expected) in [("trust", true), ("decline", false), ("trust", true)] {
        submit_and_confirm(&harness, "administrator", &format!("/registrars/alpha/{word}"), &[]).await;
        assert_eq!(attests(), expected);
    }
    assert_has(
        &harness.get("alpha-owner", "/registrars/alpha?tab=access").await,
        &["can verify registrants"],
    );
    let sent =
        submit_and_confirm(&harness, "abuse", "/registrars/alpha/distrust", &[("since", "2025-03-17")]).await;
    assert_has(&harness.get("administrator", &sent.location).await, &["Revoke attestations since", "17 Mar"]);
    submit_and_confirm(&harness, "administrator", &sent.location, &[("say", "grant")]).await;
    assert!(!attests());
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn status_tolerance_is_turned_on_and_off() {
    let harness = Harness::new();
    for (word, is_on, text) in [("tolerant", true, "may add a status"), ("strict", false, "gets an error")] {
        let action = format!("/registrars/alpha/{word}");
        assert_has(
            &harness.get("administrator", "/registrars/alpha").await,
            &[if is_on { "Turn tolerance on" } else { "Turn tolerance off" }],
        );
        submit_and_confirm(&harness, "administrator", &action, &[]).await;
        let (_, alpha) = harness.registrar("alpha");
        assert_eq!(alpha.status_tolerance, is_on);
        assert_has(&harness.get("alpha-owner", "/registrars/alpha?tab=access").await, &[text]);
    }
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn bulk_holds_count_towards_the_daily_limit() {
    let harness = Harness::new();
    let names: Vec<String> = (0..101).map(|n| format!("spam-{n}.example")).collect();
    names.iter().for_each(|name| harness.operate(Harness::create_domain(name, "alpha")));
    let hold = async |names: &[String]| {
        submit_and_confirm(&harness, "support", "/bulk", &[("names", &names.join(" ")), ("act", "hold")])
            .await
    };
    assert_has(&hold(&names[..60]).await, &["60 of 60 domains completed"]);
    assert_has(&hold(&names[60..]).await, &["41 of 41 domains sent for approval"]);
}

//! The freeze and the suspension of a registrar.

use crate::{
    billing::charges::with_shop,
    harness::{add_user, assert_has, assert_lacks, confirm},
};
use registry::{
    Command, DAY_MS,
    auth::{Role, UserRemove},
    registrar::{RegistrarResume, RegistrarSuspend},
};

const STAFF: &str = "administrator";

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn an_owner_freezes_and_staff_lift_it_with_a_new_password() {
    let harness = with_shop();
    harness.advance(340 * DAY_MS);
    // The old sessions have ended. A session's token follows from its user's name.
    for (name, role, employer) in [("olga", Role::Owner, Some("alpha")), ("ada", Role::Administrator, None)] {
        harness.operate(add_user(name, role, employer));
        harness.log_in(name, 1);
    }
    let remove = UserRemove { name: STAFF.into() };
    harness.operate(Command::UserRemove(remove));
    let old = harness.registrar("alpha").1.password;

    assert_has(&harness.get("olga", "/access").await, &["/registrars/alpha/freeze"]);
    let review = harness.get("olga", "/registrars/alpha/freeze").await;
    assert_has(&review, &["also for you", "sale-a.shop"]);
    assert!(!review.text.contains("alpha-dns.example"), "it renews automatically");
    assert_eq!(confirm(&harness, "olga", &review).await.status, 303);
    assert!(harness.registrar("alpha").1.is_frozen());
    assert_has(&harness.get("ada", "/").await, &["Resolve the freeze of"]);
    assert_has(
        &harness.get("ada", "/registrars/alpha").await,
        &["Frozen since", "other.shop", "Lift freeze"],
    );

    let review =
        harness.post("ada", "/registrars/alpha/unfreeze", &[("replace", "yes"), ("reason", "safe")]).await;
    assert_has(&confirm(&harness, "ada", &review).await, &["EPP password"]);
    let lifted = harness.registrar("alpha").1;
    assert!(lifted.suspended.is_none() && lifted.password != old);
    assert_eq!(harness.get("olga", "/").await.status, 303, "the owner is signed out");
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn the_review_of_a_suspension_and_the_inbox_list_the_domains_at_risk() {
    const TASK: &str = "Renew or move the domains that";
    let harness = with_shop();

    for (days, user, title) in
        [(360, "ada", "Domains that expire within"), (6, "bob", "Domains that have expired")]
    {
        harness.advance(days * DAY_MS);
        harness.operate(add_user(user, Role::Administrator, None));
        harness.log_in(user, 1);
        assert_lacks(&harness.get(user, "/").await, &[TASK]);

        let review = harness.post(user, "/registrars/alpha/suspend", &[("reason", "insolvent")]).await;
        assert_has(&review, &[title, "sale-a.shop"]);
        assert_lacks(&review, &["alpha-dns.example"]);

        harness.operate(Command::RegistrarSuspend(RegistrarSuspend {
            handle: "alpha".into(),
            note: String::new(),
        }));
        assert_has(&harness.get(user, "/").await, &[TASK, "other.shop, sale-a.shop, sale-b.shop"]);
        assert_has(&harness.get(user, "/registrars/alpha").await, &[title, "sale-a.shop"]);
        harness.operate(Command::RegistrarResume(RegistrarResume { handle: "alpha".into() }));
    }
}

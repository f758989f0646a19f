//! Suspends and removes users.

use crate::harness::{Harness, add_user, assert_has, confirm};
use registry::{
    Command,
    auth::{Role, UserUpdate},
};

const STAFF: &str = "administrator";
const REASON: [(&str, &str); 1] = [("reason", "left")];

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_leaver_can_stop_neither_suspension_nor_removal() {
    let harness = Harness::new();
    harness.operate(add_user("leaver", Role::Administrator, None));
    harness.log_in("leaver", 10);

    confirm(&harness, STAFF, &harness.post(STAFF, "/people/leaver/remove", &REASON).await).await;
    assert_has(&harness.get(STAFF, "/approvals/1").await, &["value=\"refuse\""]);
    assert!(!harness.get("leaver", "/approvals/1").await.text.contains("value=\"refuse\""));
    assert_has(
        &harness.post("leaver", "/approvals/1", &[("say", "refuse"), ("reason", "no")]).await,
        &["your own access"],
    );

    assert!(!harness.get(STAFF, "/people/administrator").await.text.contains("form=suspend"));
    assert_has(&harness.get(STAFF, "/people/leaver").await, &["form=suspend"]);
    let review = harness.post(STAFF, "/people/leaver/suspend", &REASON).await;
    let update = UserUpdate { name: "leaver".into(), language: Some("de".into()), ..UserUpdate::default() };
    harness.run_ok(&harness.user("leaver").actor(""), Command::UserUpdate(Box::new(update)));
    assert!(confirm(&harness, STAFF, &review).await.location.starts_with("/people/leaver"));
    assert!(harness.get("leaver", "/contacts").await.location.starts_with("/login"));
    assert_has(&harness.get(STAFF, "/people/leaver").await, &["Suspended by", "form=resume"]);

    confirm(&harness, STAFF, &harness.post(STAFF, "/people/leaver/resume", &REASON).await).await;
    assert_eq!(harness.user("leaver").suspended, None);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_removal_lists_what_still_works_with_a_page_or_a_command() {
    let harness = Harness::new();
    let access = registry::registrar::AccessChange {
        allow_from: vec!["192.0.2.0/24".parse().unwrap()],
        ..Default::default()
    };
    let update =
        registry::registrar::RegistrarUpdate { handle: "alpha".into(), access, ..Default::default() };
    harness.run_ok(&harness.user("alpha-engineer").actor(""), Command::RegistrarUpdate(Box::new(update)));

    let review = harness.post("alpha-owner", "/people/alpha-engineer/remove", &[]).await;
    assert_has(&review, &["Allowed network", "192.0.2.0/24", "href=\"/access\""]);
    let button = review.text.split_once("action=\"/apply\"").unwrap().1.split_once("</form>").unwrap().0;
    assert!(button.contains("Remove user"), "{button}");
    assert!(!review.text.contains("namingo-admin"));

    let list = confirm(&harness, "alpha-owner", &review).await.location;
    assert_has(&harness.get(STAFF, &list).await, &["registrar update alpha --disallow-from 192.0.2.0/24"]);
}

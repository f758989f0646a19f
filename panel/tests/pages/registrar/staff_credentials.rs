//! What staff see of the credentials that they make for registrars.

use crate::harness::{Harness, add_user, assert_has, confirm};
use registry::{
    Command,
    auth::{
        Role, UserRemove,
        api_token::{self, ApiTokenCreate},
    },
};

const STAFF: &str = "administrator";

/// The administrator `leaver` has made alpha's token `storefront`, as approval 1.
async fn with_token() -> Harness {
    let harness = Harness::new();
    harness.operate(add_user("leaver", Role::Administrator, None));
    let leaver = harness.user("leaver").actor("");
    let create =
        ApiTokenCreate { registrar: "alpha".into(), name: "storefront".into(), ..Default::default() };
    harness.run_ok(&leaver, operations::auth::approval_request(Command::ApiTokenCreate(Box::new(create))));
    confirm(&harness, STAFF, &harness.post(STAFF, "/approvals/1", &[("say", "grant")]).await).await;
    harness
}

fn tokens(harness: &Harness) -> Vec<api_token::ApiToken> {
    api_token::created_by(&harness.view(), "leaver", harness.now()).unwrap()
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn the_registrar_is_told_and_staff_see_who_made_what() {
    let harness = with_token().await;
    assert_has(&harness.get("alpha-owner", "/messages").await, &["created the API token", "storefront"]);
    assert_has(&harness.get(STAFF, "/approvals/1").await, &["What was requested", "API token storefront"]);
    assert_has(
        &harness.get(STAFF, "/registrars/alpha/credentials").await,
        &["EPP password", "storefront", "leaver", "alpha-engineer"],
    );
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_removal_offers_to_revoke_tokens_and_that_does_not_wait() {
    let harness = with_token().await;
    let form = harness.get(STAFF, "/people/leaver?form=remove").await;
    assert_has(&form, &["storefront (alpha)"]);
    let checkbox = form.text.split('<').find(|tag| tag.contains("name=\"revoke\""));
    assert!(checkbox.is_some_and(|tag| tag.contains("checked")), "{}", form.text);

    let review = harness.post(STAFF, "/people/leaver/remove", &[("revoke", "yes"), ("reason", "left")]).await;
    assert!(confirm(&harness, STAFF, &review).await.location.starts_with("/approvals/2"));
    assert!(tokens(&harness).is_empty());
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_token_that_outlives_its_makers_access_is_a_task() {
    let harness = with_token().await;
    let path = format!("/registrars/alpha/tokens/{}/revoke", tokens(&harness)[0].id);
    assert!(!harness.get(STAFF, "/").await.text.contains(&path));

    harness.operate(Command::UserRemove(UserRemove { name: "leaver".into() }));
    assert_has(&harness.get(STAFF, "/").await, &["Revoke the API token", &path]);
    assert_has(&harness.get(STAFF, "/orphaned-tokens").await, &["storefront", "leaver"]);

    confirm(&harness, STAFF, &harness.get(STAFF, &path).await).await;
    assert!(!harness.get(STAFF, "/").await.text.contains(&path));
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_password_ends_the_sessions_only_if_staff_set_it() {
    let harness = Harness::new();
    let fields = [("password", "Kq7.tR2_xW5+zD8"), ("reason", "stolen")];
    for (user, path, session_resets) in
        [("alpha-owner", "/access/password", None), (STAFF, "/registrars/alpha/password", Some(1))]
    {
        let before = harness.registrar("alpha").1.password;
        let review = harness.post(user, path, &fields).await;
        assert_eq!(review.text.contains("all ended"), session_resets.is_some(), "{}", review.text);
        confirm(&harness, user, &review).await;

        let (_, alpha) = harness.registrar("alpha");
        assert_ne!(alpha.password, before);
        assert_eq!(alpha.session_resets, session_resets);
    }
}

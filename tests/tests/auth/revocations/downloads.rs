//! An export that has begun ends with its user's access.

use super::{
    attempts::{Caller, session_cookie},
    setup::{Scenario, edit_user},
};
use axum::body::to_bytes;
use operations::{
    Context,
    dispatch::{OperationOutput, dispatch},
};
use registry::{
    Command,
    auth::{RequestCredential, Role, UserSuspend},
};
use std::sync::Arc;

/// Changes of a user, and whether an export goes on after each.
fn changes(user: &str, lower_role: Role) -> [(Command, bool); 3] {
    [
        (edit_user(user, |it| it.language = Some("de".into())), true),
        (edit_user(user, |it| it.role = Some(lower_role)), false),
        (Command::UserSuspend(UserSuspend { name: user.into() }), false),
    ]
}

#[tokio::test]
#[ignore = "system test: run with tests/run --all"]
async fn an_export_over_the_admin_api_ends_with_its_access() {
    for (change, goes_on) in changes("ivy", Role::ReadOnly) {
        let scenario = Scenario::new().await;
        scenario.operate(vec![edit_user("ivy", |it| it.add_unix_user = Some("ivy".into()))]);
        let caller = Arc::new(Caller(RequestCredential::UnixUser("ivy".into())));
        let context = Context::for_caller(scenario.node.services.clone(), caller).await.unwrap();
        let body = br#"{"zones": ["test"], "contacts": true, "reason": "a test"}"#;
        let OperationOutput::Stream(mut chunks) = dispatch(context, "export", body).await.unwrap() else {
            panic!("an export is a stream")
        };

        // The runtime has one thread, so no chunk is passed on before this.
        scenario.operate(vec![change.clone()]);
        let chunk = chunks.recv().await.unwrap();
        assert_eq!(chunk.is_ok(), goes_on, "{change:?}: {chunk:?}");
    }
}

#[tokio::test]
#[ignore = "system test: run with tests/run --all"]
async fn a_download_from_the_panel_ends_with_its_access() {
    for (change, goes_on) in changes("ada", Role::Accountant) {
        let scenario = Scenario::new().await;
        let response = scenario.node.panel_unread("/domains?as=csv", Some(session_cookie()), None).await;
        assert_eq!(response.status().as_u16(), 200);

        scenario.operate(vec![change.clone()]);
        let file = to_bytes(response.into_body(), usize::MAX).await;
        assert_eq!(file.is_ok(), goes_on, "{change:?}: {file:?}");
    }
}

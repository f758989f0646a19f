//! Crosses each kind of credential with each revocation, and compares the results with the table of credentials.

mod actions;
mod attempts;
mod downloads;
mod node;
mod retired_keys;
mod setup;

use node::Link;
use registry::auth::credential_table::{AccessKind, Revocation};
use setup::Scenario;

/// At least one for each place where access is checked, and a routine change that must end little.
const MAIN_REVOCATIONS: [Revocation; 11] = [
    Revocation::SetEppPassword,
    Revocation::WithdrawNetwork,
    Revocation::Freeze,
    Revocation::ReplaceCredentials,
    Revocation::ResetPassword,
    Revocation::RevokeUserCertificate,
    Revocation::SuspendUser,
    Revocation::RemoveInviter,
    Revocation::RotateKey,
    Revocation::RetireKey,
    Revocation::ReplaceRequesterToken,
];

/// Tries every credential at a node that has missed the revocation, and again when the node has caught up.
async fn differences(
    mut scenario: Scenario,
    action: &str,
    is_refused: impl Fn(AccessKind) -> bool,
) -> Vec<String> {
    let mut found = Vec::new();
    for link in [Link::Behind, Link::Current] {
        scenario.node.set_link(link);
        for kind in AccessKind::ALL {
            let result = Box::pin(scenario.attempt(kind)).await;
            if result.is_err() != is_refused(kind) {
                found.push(format!("{kind:?} after {action}, at a node that is {link:?}: {result:?}"));
            }
        }
    }
    found
}

#[tokio::test(start_paused = true)]
#[ignore = "system test: run with tests/run --all"]
async fn each_revocation_ends_what_the_table_says_also_at_a_node_that_was_cut_off() {
    let mut found = Vec::new();
    for &revocation in test_support::by_size(&MAIN_REVOCATIONS[..], &Revocation::ALL[..]) {
        let ends = |kind: AccessKind| kind.ended_by().contains(&revocation);
        let pauses = |kind: AccessKind| kind.paused_by().contains(&revocation);

        let scenario = Scenario::new().await;
        scenario.revoke(revocation);
        found.extend(differences(scenario, &format!("{revocation:?}"), |it| ends(it) || pauses(it)).await);

        let lifting = actions::lifting(revocation);
        if lifting.is_empty() {
            assert!(!AccessKind::ALL.into_iter().any(pauses), "the test can't lift {revocation:?}");
            continue;
        }
        let scenario = Scenario::new().await;
        scenario.revoke(revocation);
        scenario.operate(lifting);
        found.extend(differences(scenario, &format!("{revocation:?} was lifted"), ends).await);
    }
    assert!(found.is_empty(), "these differ from the table:\n{}", found.join("\n"));
}

#[tokio::test(start_paused = true)]
#[ignore = "system test: run with tests/run --all"]
async fn a_cut_off_node_opens_no_link_and_shows_pages_for_30_seconds() {
    let scenario = Scenario::new().await;
    scenario.node.set_link(Link::CutOff);
    scenario.revoke(Revocation::RemoveUser);

    for (kind, path) in &scenario.links {
        assert_eq!(scenario.node.panel(path, None, None).await.status, 503, "{kind:?}");
    }
    assert_eq!(scenario.in_session("/domains", None).await.status, 200);
    scenario.fixture.advance(30_001);
    assert_eq!(scenario.in_session("/domains", None).await.status, 503);
}

//! Writes that wait for their registrar's budget: how long they may, and what ends them.

use crate::support::{Harness, Node};
use raft::RaftRole;
use registry::{
    Actor, Backend, Command, Outcome, Refusal, RegistrarId, Unavailable, WriteClient,
    auth::RequestCredential,
    engine::{
        feature_level::{LevelRaise, NEWEST},
        journal,
    },
    registrar::WriteBudget,
    repository::{RepositorySettings, SettingsSet},
};
use test_support::Deadline;

/// It doesn't exist, so it has no valid credential.
const REGISTRAR: RegistrarId = RegistrarId(9);

async fn start(per_second: u32, epp_wait_max_s: Option<u32>) -> (Harness, Node) {
    let harness = Harness::new(&[RaftRole::Voter]).await;
    harness.seed().await;
    let leader = harness.leader().await;

    let write_budget = WriteBudget::new(per_second, Some(1));
    let settings = RepositorySettings { write_budget, epp_wait_max_s, ..RepositorySettings::default() };
    for command in [
        Command::LevelRaise(LevelRaise { to: NEWEST }),
        Command::SettingsSet(Box::new(SettingsSet { settings })),
    ] {
        let outcome = harness.submit(&leader, command).await;
        assert!(matches!(outcome, Ok(Outcome::Done(_))), "{outcome:?}");
    }
    (harness, leader)
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_hang_up_drops_a_waiting_write_and_only_epp_has_the_shorter_limit() {
    let epp = Actor::Registrar(REGISTRAR);
    let panel = Actor::User { registrar: REGISTRAR, name: "ada".into() };
    for (epp_wait_max_s, by, should_wait) in
        [(None, &epp, true), (Some(3), &epp, false), (Some(3), &panel, true)]
    {
        let (harness, leader) = start(1, epp_wait_max_s).await;
        leader.charge_writes(REGISTRAR, 115);

        let mut has_waited = false;
        let hang_up = Box::pin(async {
            has_waited = true;
        });
        let client = WriteClient { credential: None, hang_up: Some(hang_up) };
        let svtrid = harness.svtrid(leader.id());
        let outcome = leader.submit_for(Harness::reserve("late"), by.clone(), svtrid, client).await;

        assert!(matches!(outcome, Err(Unavailable::OverBudget { .. })), "{outcome:?}");
        assert_eq!(has_waited, should_wait, "{by:?} with the limit {epp_wait_max_s:?}");
        assert!(!journal::includes(&leader.store().view(), &svtrid).unwrap());
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn access_is_checked_after_the_wait() {
    let (harness, leader) = start(100, None).await;
    let deadline = Deadline::start();
    let mut has_waited = false;
    while !has_waited {
        deadline.check("a write waits");
        leader.charge_writes(REGISTRAR, 10);
        let stays = Box::pin(async {
            has_waited = true;
            std::future::pending::<()>().await;
        });
        let credential = Some(RequestCredential::ApiToken { address: [192, 0, 2, 7].into() });
        let client = WriteClient { credential, hang_up: Some(stays) };
        let svtrid = harness.svtrid(leader.id());
        let outcome =
            leader.submit_for(Harness::reserve("late"), Actor::Registrar(REGISTRAR), svtrid, client).await;
        if has_waited {
            assert_eq!(outcome, Ok(Outcome::Refused(Refusal::AccessEnded)));
        }
    }
}

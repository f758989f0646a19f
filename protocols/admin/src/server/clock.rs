//! The registry's time, and the nodes' clocks.

use super::{Context, Handle, NodeControl};
use crate::wire::{
    AcceptClock, AdvanceClock, ApiError, ApiErrorKind, ClockAccepted, ClockView, DateTime, ShowClock,
};
use registry::{
    Actor, Backend, Command, Outcome, Reply, Timestamp, cluster::test_clock, engine::scheduler,
    tld::repository,
};
use std::time::Duration;
use storage::Read;

/// How long to wait for the nodes to follow a clock that was moved, and how often to ask them.
const CATCH_UP_TIMEOUT: Duration = Duration::from_secs(10);
const CATCH_UP_INTERVAL: Duration = Duration::from_millis(5);

impl<B: Backend, C: NodeControl> Handle<B, C> for ShowClock {
    async fn handle(self, context: &Context<B, C>) -> Result<ClockView, ApiError> {
        let view = context.view().await?;
        let stands_still = repository::load(&view).is_ok_and(|repository| repository.still_clock);
        Ok(ClockView { now: DateTime(context.services().backend.now()), stands_still })
    }
}

impl<B: Backend, C: NodeControl> Handle<B, C> for AdvanceClock {
    async fn handle(self, context: &Context<B, C>) -> Result<ClockView, ApiError> {
        let time = |view: storage::View| Timestamp(view.header().state_time);
        let to = time(context.view().await?).after(self.by);
        let moved = context.write(Command::ClockAdvance(test_clock::ClockAdvance { to })).await;
        // if the response was lost, the clock shows whether it was moved
        if let Err(error) = moved
            && time(context.view().await?) < to
        {
            return Err(error);
        }
        run_overdue(context).await?;
        wait_for_followers(context).await?;
        ShowClock {}.handle(context).await
    }
}

/// Runs all overdue tasks now. Otherwise the leader would run them a moment later.
async fn run_overdue<B: Backend, C: NodeControl>(context: &Context<B, C>) -> Result<(), ApiError> {
    let site = context.services();
    loop {
        let tick = Command::Tick { limit: scheduler::TICK_MAX };
        match site.backend.submit(tick, Actor::System, site.svtrids.next()).await? {
            Outcome::Done(Reply::Ticked { more: true, .. }) => {}
            _ => return Ok(()),
        }
    }
}

/// Waits until every node that answers has applied what this one has, so that the public sees the new time everywhere.
async fn wait_for_followers<B: Backend, C: NodeControl>(context: &Context<B, C>) -> Result<(), ApiError> {
    let index = context.view().await?.header().index;
    let all = async {
        loop {
            let members = context.services().control.cluster_status().await.members;
            if members.iter().all(|member| member.applied.is_none_or(|applied| applied >= index)) {
                return;
            }
            tokio::time::sleep(CATCH_UP_INTERVAL).await;
        }
    };
    tokio::time::timeout(CATCH_UP_TIMEOUT, all).await.map_err(|_| {
        let message =
            "the clock was moved, but a node has not followed yet; see `namingo-admin cluster status`";
        ApiError::new(ApiErrorKind::Unavailable, "not_followed", message)
    })
}

impl<B: Backend, C: NodeControl> Handle<B, C> for AcceptClock {
    async fn handle(self, context: &Context<B, C>) -> Result<ClockAccepted, ApiError> {
        let accepted = context.services().control.accept_clock().await;
        accepted
            .map(|clock| ClockAccepted { clock })
            .map_err(|reason| ApiError::new(ApiErrorKind::Unavailable, "leader_not_told", reason))
    }
}

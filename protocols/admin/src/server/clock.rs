//! The registry's time, and the nodes' clocks.

use super::{Context, Control, Handle};
use crate::wire::{ClockAccept, ClockAccepted, ClockAdvance, ClockShow, ClockView, Failure, Instant, Kind};
use registry::{Actor, Backend, Outcome, Reply, Timestamp, Verb, clock, due, repository};
use std::time::Duration;
use storage::Read;

/// How long to wait for the nodes to follow a clock that was moved, and how often to ask them.
const FOLLOW_LIMIT: Duration = Duration::from_secs(10);
const FOLLOW_LOOK: Duration = Duration::from_millis(5);

impl<B: Backend, C: Control> Handle<B, C> for ClockShow {
    async fn handle(self, context: &Context<B, C>) -> Result<ClockView, Failure> {
        let view = context.view().await?;
        let stands_still = repository::load(&view).is_ok_and(|repository| repository.still_clock);
        Ok(ClockView { now: Instant(context.site().backend.now()), stands_still })
    }
}

impl<B: Backend, C: Control> Handle<B, C> for ClockAdvance {
    async fn handle(self, context: &Context<B, C>) -> Result<ClockView, Failure> {
        let time = |view: storage::View| Timestamp(view.header().state_time);
        let to = time(context.view().await?).after(self.by);
        let moved = context.write(Verb::ClockAdvance(clock::ClockAdvance { to })).await;
        // if the answer was lost, the clock shows whether it was moved
        if let Err(failure) = moved
            && time(context.view().await?) < to
        {
            return Err(failure);
        }
        do_what_is_due(context).await?;
        followed(context).await?;
        ClockShow {}.handle(context).await
    }
}

/// Does all overdue steps now. Otherwise the leader would do them a moment later.
async fn do_what_is_due<B: Backend, C: Control>(context: &Context<B, C>) -> Result<(), Failure> {
    let site = context.site();
    loop {
        let tick = Verb::Tick { limit: due::TICK_MAX };
        match site.backend.submit(tick, Actor::System, site.svtrids.next()).await? {
            Outcome::Done(Reply::Ticked { more: true, .. }) => {}
            _ => return Ok(()),
        }
    }
}

/// Waits until every node that answers has applied what this one has, so that the public sees the new time everywhere.
async fn followed<B: Backend, C: Control>(context: &Context<B, C>) -> Result<(), Failure> {
    let index = context.view().await?.header().index;
    let all = async {
        loop {
            let members = context.site().control.status().await.members;
            if members.iter().all(|member| member.applied.is_none_or(|applied| applied >= index)) {
                return;
            }
            tokio::time::sleep(FOLLOW_LOOK).await;
        }
    };
    tokio::time::timeout(FOLLOW_LIMIT, all).await.map_err(|_| {
        let message =
            "the clock was moved, but a node has not followed yet; see `namingo-admin cluster status`";
        Failure::new(Kind::Unavailable, "not_followed", message)
    })
}

impl<B: Backend, C: Control> Handle<B, C> for ClockAccept {
    async fn handle(self, context: &Context<B, C>) -> Result<ClockAccepted, Failure> {
        let accepted = context.site().control.accept_clock().await;
        accepted
            .map(|clock| ClockAccepted { clock })
            .map_err(|why| Failure::new(Kind::Unavailable, "leader_not_told", why))
    }
}

//! The registry's time, and the nodes' clocks.

use crate::{ApiError, Context, Query, Workflow, api_error::ApiErrorKind, values::DateTime};
use clap::Args;
use registry::{
    Actor, Command, Outcome, Reply, TimeSpan, Timestamp, cluster::test_clock, engine::scheduler, repository,
};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::time::Duration;
use storage::Read;

/// How long to wait for the nodes to follow a clock that was moved, and how often to ask them.
const CATCH_UP_TIMEOUT: Duration = Duration::from_secs(10);
const CATCH_UP_INTERVAL: Duration = Duration::from_millis(5);

/// Shows the registry's time.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ShowClock {}

impl Query for ShowClock {
    async fn run(self, context: &Context) -> Result<ClockView, ApiError> {
        let view = context.view().await?;
        let stands_still = repository::load(&view).is_ok_and(|repository| repository.still_clock);
        Ok(ClockView { now: DateTime(context.services().backend.now()), stands_still })
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ClockView {
    pub now: DateTime,
    /// Whether only `clock/advance` moves the clock. This is for test registries.
    pub stands_still: bool,
}

/// Moves a clock that stands still. The reply comes when every reachable node has run all tasks due until then.
#[derive(Args, Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct AdvanceClock {
    /// How far: y, mo, w, d, h, m and s, for example 1y45d
    #[arg(value_name = "TIME")]
    #[schemars(with = "String")]
    pub by: TimeSpan,
}

impl Workflow for AdvanceClock {
    async fn execute(self, context: &Context) -> Result<ClockView, ApiError> {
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
        ShowClock {}.run(context).await
    }
}

/// Accepts the present clocks of this node and of the leader, after a jump or a long stop.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct AcceptClock {}

impl Workflow for AcceptClock {
    async fn execute(self, context: &Context) -> Result<ClockAccepted, ApiError> {
        let accepted = context.services().control.accept_clock().await;
        accepted.map(|clock| ClockAccepted { clock }).map_err(|error| match error.is::<UnusableClock>() {
            true => ApiError::new(ApiErrorKind::Unavailable, "clock_unusable", error.to_string()),
            false => ApiError::new(ApiErrorKind::Unavailable, "leader_not_told", error.to_string()),
        })
    }
}

/// The status of a clock that is wrong even after it was accepted.
#[derive(Debug, thiserror::Error)]
#[error("this node's clock is still unusable: {0}")]
pub struct UnusableClock(pub String);

/// The node's clock status afterwards.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ClockAccepted {
    pub clock: String,
}

/// Runs all overdue tasks now. Otherwise the leader would run them a moment later.
async fn run_overdue(context: &Context) -> Result<(), ApiError> {
    let services = context.services();
    loop {
        let tick = Command::Tick { limit: scheduler::TICK_BATCH };
        match services.backend.submit(tick, Actor::System, services.svtrids.next()).await? {
            Outcome::Done(Reply::Ticked { more: true, .. }) => {}
            _ => return Ok(()),
        }
    }
}

/// Waits until every node that answers has applied what this one has, so that the public sees the new time everywhere.
async fn wait_for_followers(context: &Context) -> Result<(), ApiError> {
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

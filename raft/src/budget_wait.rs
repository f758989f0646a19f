//! The wait of a write that is beyond its registrar's budget. Nothing is proposed yet, so it can still be dropped.

use crate::type_config::TypeConfig;
use futures_util::future::{Either, select};
use openraft::type_config::TypeConfigExt;
use registry::{HangUp, Unavailable};
use std::{pin::pin, time::Duration};

/// Sleeps until the write's turn has come.
///
/// # Errors
/// The client has hung up. Its tokens stay spent, because the leader has given out the later turns already.
pub(crate) async fn wait_for_turn<C: TypeConfig>(
    wait: Duration,
    hang_up: Option<HangUp<'_>>,
) -> Result<(), Unavailable> {
    let turn = pin!(C::sleep(wait));
    let Some(hang_up) = hang_up else {
        turn.await;
        return Ok(());
    };

    // The hang-up comes first, so that it wins if both are ready.
    match select(hang_up, turn).await {
        Either::Left(_) => Err(over_budget(wait)),
        Either::Right(_) => Ok(()),
    }
}

pub(crate) fn over_budget(retry_after: Duration) -> Unavailable {
    Unavailable::OverBudget { retry_after_s: retry_after.as_secs_f64().ceil() as u32 }
}

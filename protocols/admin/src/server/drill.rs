//! Starts drills, and reports on them. The nodes carry them out.

use super::{Context, Handle, NodeControl};
use crate::wire::{ApiError, ApiErrorKind, DrillKind, DrillReport, ShowDrill, StartDrill};
use registry::Backend;
use std::future::Future;

/// What the node provides for drills.
pub trait DrillControl {
    /// Starts a drill, or returns the reason why not.
    fn start_drill(&self, kind: DrillKind) -> impl Future<Output = Result<DrillReport, String>> + Send;

    /// The last drill that this node watched.
    fn last_drill(&self) -> Option<DrillReport>;
}

impl<B: Backend, C: NodeControl> Handle<B, C> for StartDrill {
    async fn handle(self, context: &Context<B, C>) -> Result<DrillReport, ApiError> {
        let started = context.services().control.start_drill(self.kind).await;
        started.map_err(|reason| ApiError::new(ApiErrorKind::Refused, "no_drill", reason))
    }
}

impl<B: Backend, C: NodeControl> Handle<B, C> for ShowDrill {
    async fn handle(self, context: &Context<B, C>) -> Result<DrillReport, ApiError> {
        let none = || {
            ApiError::new(
                ApiErrorKind::Refused,
                "not_found",
                "this node has watched no drill since its start",
            )
        };
        context.services().control.last_drill().ok_or_else(none)
    }
}

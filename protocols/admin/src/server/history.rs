//! The history of an object.

use super::{Context, Handle, NodeControl, scan};
use crate::wire::{ApiError, HistoryView, ShowHistory};
use registry::{Backend, audit::history};

impl<B: Backend, C: NodeControl> Handle<B, C> for ShowHistory {
    async fn handle(self, context: &Context<B, C>) -> Result<HistoryView, ApiError> {
        scan(context.view().await?, move |view| {
            let (kind, from) = (self.kind.into(), self.from.as_deref());
            let page = history::history(view, kind, &self.name, from, history::PAGE_MAX)?;
            Ok(HistoryView { entries: page.entries.into_iter().map(Into::into).collect(), next: page.next })
        })
        .await
    }
}

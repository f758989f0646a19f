//! Keeps the index of ROIDs up to date in the background. Building it takes seconds in a large registry, so no page waits
//! for that. It is updated only while people use the panel.

use crate::{page_error::PageError, request_context::RequestContext};
use registry::view::roid_search::RoidObject;
use std::time::Duration;

/// How long a search waits for the index.
const WAIT_MAX: Duration = Duration::from_millis(50);

pub enum RoidLookup {
    Done(Option<RoidObject>),
    /// The index is still catching up.
    Pending,
}

/// Starts an update, unless one is running, so that the index is ready when the user searches.
pub fn refresh(ctx: &RequestContext) {
    if let Ok(mut index) = ctx.panel.memory.roids.clone().try_lock_owned() {
        let view = ctx.view.clone();
        // After an error the next search builds it again, and reports the error.
        tokio::task::spawn_blocking(move || index.update(&view).ok());
    }
}

pub async fn find(ctx: &RequestContext, text: &str) -> Result<RoidLookup, PageError> {
    let text = text.to_owned();
    let search = async move {
        // Searches wait here, and not on a blocking thread each.
        let mut index = ctx.panel.memory.roids.clone().lock_owned().await;
        ctx.blocking(move |ctx| Ok(index.find(&ctx.view, &text)?)).await
    };
    // The blocking thread goes on after the timeout, and finishes the index.
    match tokio::time::timeout(WAIT_MAX, search).await {
        Ok(found) => found.map(RoidLookup::Done),
        Err(_) => Ok(RoidLookup::Pending),
    }
}

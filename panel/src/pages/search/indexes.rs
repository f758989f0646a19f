//! Keeps the indexes of ROIDs and of contacts up to date in the background. Building them takes seconds in a large registry,
//! so no page waits for that. They are updated only while people use the panel. They serve everybody, so building them
//! counts towards nobody's fair share.

use crate::{page_error::PageError, pages::contact, request_context::RequestContext};
use operations::contact::update_contact_index;
use registry::{
    auth::Permission,
    view::{
        paged_lists,
        roid_search::{RoidIndex, RoidObject},
    },
};
use std::time::Duration;
use tokio::time::timeout;

/// How long a search waits for each index.
const WAIT_MAX: Duration = Duration::from_millis(30);
/// With no more contacts than this, their index is always worth waiting for.
const FEW_CONTACTS: usize = 5000;

pub enum RoidLookup {
    Done(Option<RoidObject>),
    /// The index is still catching up.
    Pending,
}

/// Starts an update, unless one is running, so that the indexes are ready when the user searches.
pub fn refresh(ctx: &RequestContext) {
    let Ok(guard) = ctx.panel.memory.index_refresh.clone().try_lock_owned() else { return };
    let ctx = ctx.clone();
    // One after the other, so that they take one core. The next search repeats an update that failed, and reports its error.
    tokio::spawn(async move {
        let _guard = guard;
        let mut index = ctx.panel.memory.roids.clone().lock_owned().await;
        ctx.blocking(move |ctx| Ok(index.update(&ctx.view)?)).await.ok();
        if may_search_people(&ctx) {
            update_contact_index(&ctx.panel.services, ctx.view.clone()).await.ok();
        }
    });
}

pub fn may_search_people(ctx: &RequestContext) -> bool {
    contact::sees_personal_data(ctx) || ctx.is_staff() && ctx.has_permission(Permission::ContactReveal)
}

/// Whether this user's search for people would have to wait for their index.
pub async fn are_people_pending(ctx: &RequestContext, text: &str) -> bool {
    if text.is_empty() || !may_search_people(ctx) {
        return false;
    }
    let update = net::uncounted(update_contact_index(&ctx.panel.services, ctx.view.clone()));
    let is_late = timeout(WAIT_MAX, update).await.is_err();
    is_late && paged_lists::contact_matches(&ctx.view, None, "", "").nth(FEW_CONTACTS).is_some()
}

pub async fn find_roid(ctx: &RequestContext, text: &str) -> Result<RoidLookup, PageError> {
    let text = text.to_owned();
    let search = async move {
        // Searches wait here, and not on a blocking thread each.
        let mut index = ctx.panel.memory.roids.clone().lock_owned().await;
        ctx.blocking(move |ctx| Ok(index.find(&ctx.view, &text)?)).await
    };
    if !RoidIndex::is_slow_to_build(&ctx.view) {
        return search.await.map(RoidLookup::Done);
    }

    // The blocking thread goes on after the timeout, and finishes the index.
    match timeout(WAIT_MAX, net::uncounted(search)).await {
        Ok(found) => found.map(RoidLookup::Done),
        Err(_) => Ok(RoidLookup::Pending),
    }
}

//! Links that log in without a password. Only the demonstration of `namingo dev` has them, and only for clients on the
//! same machine.

use super::second_factor::{self, Proof};
use crate::{
    page_error::PageError,
    page_response::{PageResponse, PageResult},
    request_context::RequestContext,
};
use registry::auth;

/// The path and query of the link that logs in as `user`. `key` is the one of [`crate::PanelMemory::with_login_links`].
pub fn login_link(user: &str, key: &str) -> String {
    format!("/login/link?user={user}&key={key}")
}

/// Whatever is wrong with a link, the response is that of a page that doesn't exist.
pub async fn open(ctx: RequestContext) -> PageResult {
    let key_hash = auth::token(ctx.query.get("key").as_bytes());
    if ctx.panel.memory.login_key_hash != Some(key_hash) || !ctx.peer.to_canonical().is_loopback() {
        return Err(PageError::NotFound);
    }
    let view = ctx.latest_view().await;
    let user =
        auth::active_user(&view, ctx.query.get("user"), ctx.state_time())?.ok_or(PageError::NotFound)?;
    // a session needs a code number above the last one; the lowest leaves the authenticator's codes usable
    let code = auth::last_code(&view, &user.name)?.map_or(0, |last| last + 1);
    drop(view);
    let cookie = second_factor::open_session(&ctx, &user, Proof::Totp(code), None).await??;
    Ok(PageResponse::RedirectWithCookie { to: "/".into(), cookie })
}

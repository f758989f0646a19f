//! What the panel writes to the security log besides commands and views: sign-ins, invalid links and refused pages.

use crate::{
    page_error::PageError,
    page_response::PageResult,
    request_context::RequestContext,
    routes::{Method, Route},
};
use operations::audit::RequestLog;
use registry::{
    auth::{self, User},
    registrar,
};
use security_log::{Client, EventKind, Interface, SecurityEvent};
use std::{net::IpAddr, sync::Arc};
use storage::{StorageError, View};

/// The log of a request. It has the route's pattern, because a path can be a secret link and a query a person's name.
pub fn request_log(
    view: &View,
    user: Option<&User>,
    peer: IpAddr,
    route: Option<&Route>,
) -> Result<Arc<RequestLog>, StorageError> {
    let mut client = client(view, user, peer)?;
    let Some(route) = route else { return Ok(RequestLog::new(client, "unknown route")) };

    if route.path.ends_with("{link}") {
        client.credential = Some("link".to_owned());
    }
    let method = if route.method == Method::Get { "GET" } else { "POST" };
    Ok(RequestLog::new(client, &format!("{method} {}", route.path)))
}

fn client(view: &View, user: Option<&User>, peer: IpAddr) -> Result<Client, StorageError> {
    let employer = user.and_then(|user| user.registrar);
    Ok(Client {
        user: user.map(|user| user.name.clone()),
        registrar: employer.map(|id| registrar::handle_of(view, id)).transpose()?,
        ..Client::anonymous(Interface::Panel, Some(peer))
    })
}

/// A sign-in as `user`, with the second factor that the form has.
pub fn sign_in(ctx: &RequestContext, user: Option<&User>) -> Result<SecurityEvent, PageError> {
    let credential = super::second_factor::kind(ctx).map(str::to_owned);
    let client = Client { credential, ..client(&ctx.view, user, ctx.peer)? };
    Ok(SecurityEvent { client, ..ctx.log.event(EventKind::SignIn) })
}

/// Records a failed sign-in. A name that no user has may be a password, and is left out.
pub fn record_failed_sign_in(ctx: &RequestContext, name: &str, reason: &str) -> Result<(), PageError> {
    let user = auth::user_by_name(&ctx.view, name)?;
    let reason = match &user {
        None => "unknown_user",
        Some(user) if !user.is_active(ctx.panel.services.backend.now()) => "no_access",
        Some(_) => reason,
    };
    sign_in(ctx, user.as_ref())?.failed(reason).record();
    Ok(())
}

/// Records a link that is forged or has ended, and counts it against its source.
pub fn record_invalid_link(ctx: &RequestContext) {
    ctx.panel.memory.link_throttle.record_failure(ctx.peer);
    ctx.log.event(EventKind::SignIn).failed("invalid_link").record();
}

/// Records a response that refuses a permission.
pub fn record_denial(ctx: &RequestContext, answer: &PageResult) {
    let reason = match answer {
        Err(PageError::Forbidden) => "not_permitted",
        Err(PageError::CrossSite) => "cross_site",
        Err(PageError::Refused(refusal)) => return ctx.log.note_refusal(refusal),
        _ => return,
    };

    // A link has no session, so its parameters are left out.
    let parameters = ctx.path.0.iter().filter(|_| ctx.current_user.is_some());
    let event = ctx.log.event(EventKind::PermissionDenied).failed(reason);
    event.about(parameters.map(|(_, value)| value.as_str())).record();
}

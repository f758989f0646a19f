//! The pages, one folder or file for each subject. Users see only what belongs to their registrar.

pub mod audit;
pub mod auth;
pub mod billing;
pub mod bulk;
pub mod cases;
pub mod clearinghouse;
pub mod cluster;
pub mod contact;
pub mod developers;
pub mod disclosure;
pub mod doctor;
pub mod domain;
pub mod duties;
pub mod help;
pub mod host;
pub mod launch;
pub mod notices;
pub mod poll;
pub mod privacy;
pub mod registrar;
pub mod registry_lock;
pub mod reports;
pub mod sandbox;
pub mod search;
mod status_switches;
pub mod tld;
pub mod upgrade;
pub mod verification;
pub mod zone;

use crate::{
    components::{Inline, Severity, Shape},
    request_context::RequestContext,
};

/// A registrar by its name, with a link for those who may open its page.
fn registrar_link(ctx: &RequestContext, handle: &str) -> Inline {
    let own = ctx.registrar().and_then(|id| registry::registrar::handle_of(&ctx.view, id).ok());
    let may_open = ctx.has_permission(registry::auth::Permission::RegistrarRead);
    if may_open && (ctx.is_staff() || own.as_deref() == Some(handle)) {
        Inline::link(format!("/registrars/{handle}"), registrar::name_of(ctx, handle))
    } else {
        Inline::Text(registrar::name_of(ctx, handle))
    }
}

/// Whether a domain uses a contact or a host.
fn usage_status(ctx: &RequestContext, is_linked: bool) -> Inline {
    match is_linked {
        true => Inline::ok(ctx.t("object-in-use")),
        false => Inline::Status(Severity::Idle, Shape::Ring, ctx.t("object-unused")),
    }
}

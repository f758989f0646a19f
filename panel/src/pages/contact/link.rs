//! Says who a contact is, for readers who have to judge a change.

use super::{display_name, path, public_name, public_summary, sees_personal_data, unseal};
use crate::{
    components::{Inline, Line},
    pages::domain::unicode,
    request_context::RequestContext,
    routes::can_open,
};
use registry::{ContactId, contact, view};

/// A link to a contact, with what the reader may see of it. One that doesn't exist yet, or that is another registrar's,
/// has only its handle.
pub fn link(ctx: &RequestContext, handle: &str) -> Line {
    let found = contact::by_handle(&ctx.view, handle).ok().flatten();
    let is_visible = |it: &contact::Contact| ctx.tenant().is_ok_and(|tenant| tenant.covers(it.sponsor));
    let Some((id, found)) = found.filter(|(_, it)| is_visible(it) && can_open(ctx, "/contacts/{handle}"))
    else {
        return Inline::Strong(handle.into()).into();
    };

    let data = if sees_personal_data(ctx) { unseal(ctx, &found).ok() } else { None };
    let name = data.map(|data| display_name(&data)).or_else(|| public_name(&found));
    let who = match name {
        Some(name) => Inline::Muted(name).into(),
        // Little is public of an individual, but staff can tell one by a domain.
        None if ctx.is_staff() => public_summary(&found).and(first_domain(ctx, id)),
        None => public_summary(&found),
    };
    Line::from(Inline::object_link(path(&found.handle), found.handle.as_str())).and(who)
}

fn first_domain(ctx: &RequestContext, id: ContactId) -> Option<Inline> {
    let name = view::domains_of_contact(&ctx.view, id).next()?.ok()?;
    Some(Inline::Muted(ctx.t_args("picker-used-by", &[("name", unicode(&name).into())])))
}

//! What a launch adds to the form that registers domains: applications and claims notices.

use crate::{
    components::{Field, Inline, Severity},
    forms::{Optional, form},
    page_error::PageError,
    request_context::RequestContext,
};
use registry::{
    RuleError,
    launch::{self, PhaseKind},
};

form! {
    pub(super) struct NoticeForm(ctx, key: String) {
        notice_id: Optional = "claims-notice-id" => heading("claims-heading")
            .hint_text(ctx.t_args("claims-notice-hint", &[("key", key.into())])),
        notice_not_after: Optional = "claims-not-after" => hint("claims-time-hint"),
        notice_accepted: Optional = "claims-accepted" => hint("claims-time-hint"),
    }
}

/// A name that would be refused has no requirements; the review says why.
fn unless_refused<T>(found: Result<Option<T>, RuleError>) -> Result<Option<T>, PageError> {
    match found {
        Err(RuleError::Refused(_)) => Ok(None),
        other => Ok(other?),
    }
}

/// The rules that the user's create of a name falls under.
pub(super) fn phase_kind(ctx: &RequestContext, name: &str) -> Result<Option<PhaseKind>, PageError> {
    unless_refused(launch::phase_kind(&ctx.view, &ctx.current_user()?.user.actor(""), name))
}

pub(super) fn is_application(ctx: &RequestContext, name: &str) -> Result<bool, PageError> {
    Ok(phase_kind(ctx, name)?.is_some_and(PhaseKind::takes_applications))
}

fn claim_key(ctx: &RequestContext, name: &str) -> Result<Option<String>, PageError> {
    unless_refused(launch::claim_key(&ctx.view, name, None))
}

/// The tags beside an available name.
pub(super) fn tags(ctx: &RequestContext, name: &str) -> Result<Vec<Inline>, PageError> {
    let application =
        is_application(ctx, name)?.then(|| Inline::Tag(Severity::Neutral, ctx.t("application-tag")));
    let claim = claim_key(ctx, name)?.map(|_| Inline::Tag(Severity::Warn, ctx.t("claims-tag")));
    Ok(application.into_iter().chain(claim).collect())
}

/// The fields of a claims notice. A notice is for one label, so an order of several names gets none.
pub(super) fn notice_fields(
    ctx: &RequestContext,
    names: &[(String, String)],
) -> Result<Vec<Field>, PageError> {
    let [(_, name)] = names else { return Ok(Vec::new()) };
    Ok(claim_key(ctx, name)?.map(|key| NoticeForm::fields(ctx, key)).unwrap_or_default())
}

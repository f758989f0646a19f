//! The state of a name, in a word.

use crate::{
    components::{Inline, Line, Severity, Shape},
    request_context::RequestContext,
};
use registry::{
    DomainName,
    domain::{NameCondition, NameState, name_state},
    zone::DnsState,
};

/// Its most important condition.
pub fn status(ctx: &RequestContext, state: &NameState) -> Inline {
    let first = state.conditions.iter().find_map(|(condition, _)| match condition {
        NameCondition::Unregistered => Some((Severity::Idle, Shape::Ring, "abuse-purged")),
        NameCondition::PendingCreate => Some((Severity::Warn, Shape::Half, "state-pending-create")),
        NameCondition::PendingDelete => Some((Severity::Error, Shape::Square, "state-leaving")),
        NameCondition::Redemption => Some((Severity::Warn, Shape::Half, "state-restorable")),
        NameCondition::ServerHold
        | NameCondition::Expired
        | NameCondition::Suspended
        | NameCondition::AwaitsVerification
        | NameCondition::ClientHold => Some((Severity::Error, Shape::Square, "state-hold")),
        NameCondition::ExpiredInZone => Some((Severity::Warn, Shape::Triangle, "life-expired")),
        NameCondition::PendingRestore => Some((Severity::Warn, Shape::Triangle, "state-restoring")),
        NameCondition::PendingTransfer => Some((Severity::Info, Shape::Half, "state-moving")),
        NameCondition::Unverified | NameCondition::SuspensionPending | NameCondition::InReview => {
            Some((Severity::Warn, Shape::Triangle, "state-unverified"))
        }
        NameCondition::Cancelled => Some((Severity::Warn, Shape::Triangle, "state-delete-at-expiry")),
        // The expiry is always shown beside it.
        NameCondition::Expiring => None,
        NameCondition::NoNameServers => Some((Severity::Idle, Shape::Ring, "state-inactive")),
        NameCondition::Locked => Some((Severity::Ok, Shape::Dot, "list-locked")),
    });
    let (severity, shape, id) = first.unwrap_or((Severity::Ok, Shape::Dot, "life-active"));
    Inline::Status(severity, shape, ctx.t(id))
}

/// The same for a row of a list, which must get past a damaged domain.
pub fn status_in_list(ctx: &RequestContext, name: &DomainName) -> Inline {
    name_state(&ctx.view, name).map_or_else(|_| Inline::Muted("–".into()), |state| status(ctx, &state))
}

/// Whether the published zone has it.
pub fn dns_status(ctx: &RequestContext, state: DnsState, is_paused: bool) -> Line {
    let idle = |id: &str| Inline::Status(Severity::Idle, Shape::Ring, ctx.t(id));
    let label = match state {
        DnsState::Published => Inline::ok(ctx.t("dns-yes")),
        DnsState::Absent => idle("dns-no"),
        DnsState::Unserved => idle("tld-dns-unpublished"),
        other => Inline::warning(ctx.t(&format!("name-dns-{other}"))),
    };
    let waits = is_paused && matches!(state, DnsState::Outdated | DnsState::Leaving | DnsState::Entering);
    Line::from(label).and(waits.then(|| Inline::Muted(ctx.t("tld-dns-stopped"))))
}

//! The one thing to know about a domain: what happens to it, when, why, and what the user can do.

use super::actions::DomainAction;
use crate::{
    components::{Banner, Button, Inline, Line, Severity},
    page_error::PageError,
    pages::{self, verification},
    request_context::RequestContext,
    routes::can_open,
};
use registry::{
    Timestamp, contact,
    domain::{Domain, NameCondition, NameState, NextEvent},
    registrar,
    zone::DnsState,
};

/// A condition of a domain in words.
pub struct Explanation {
    pub condition: NameCondition,
    severity: Severity,
    pub title: String,
    text: String,
}

/// The first condition makes the banner, and the others are named in it. `offered`: what the user can do with the domain
/// now.
pub(super) fn most_urgent(
    ctx: &RequestContext,
    domain: &Domain,
    state: &NameState,
    offered: &[(DomainAction, Button)],
) -> Result<Option<Banner>, PageError> {
    let mut all = explanations(ctx, domain, state)?.into_iter();
    let Some(Explanation { condition, severity, title, text }) = all.next() else { return Ok(None) };

    // The usual text would claim that the website doesn't work.
    let text = match state.dns.state {
        DnsState::Withheld => ctx.t("banner-withheld-text"),
        DnsState::Leaving if state.dns.is_paused => ctx.t("banner-zone-text"),
        _ => text,
    };
    let text =
        all.fold(Line::from(text), |line, other| line.and(Inline::Strong(format!("{}.", other.title))));
    let banner = Banner::new(severity, title, text);

    let button = |wanted: DomainAction| {
        offered.iter().find(|(action, _)| *action == wanted).map(|(_, button)| button.clone())
    };
    Ok(Some(match condition {
        NameCondition::ServerHold | NameCondition::ClientHold => banner.button(button(DomainAction::Release)),
        NameCondition::Cancelled => banner.button(button(DomainAction::Keep)),
        NameCondition::PendingTransfer => {
            banner.button(button(DomainAction::Approve)).button(button(DomainAction::Reject))
        }
        NameCondition::Suspended
        | NameCondition::AwaitsVerification
        | NameCondition::Unverified
        | NameCondition::SuspensionPending
        | NameCondition::InReview => with_registrant(ctx, domain, banner)?,
        _ => banner.button(button(DomainAction::Restore).or_else(|| button(DomainAction::Renew))),
    }))
}

/// The conditions that need attention, the most important first.
pub fn explanations(
    ctx: &RequestContext,
    domain: &Domain,
    state: &NameState,
) -> Result<Vec<Explanation>, PageError> {
    let transfer = domain.pending_transfer();
    let transfer_end = transfer.map(|transfer| transfer.at_deadline(&ctx.view)).transpose()?;
    let lapses = transfer_end.is_some_and(|(status, _)| !status.is_approval());

    let mut all = Vec::new();
    for &(condition, deadline) in &state.conditions {
        let Some((word, severity)) = wording(condition, deadline, lapses) else { continue };
        let detail = match (transfer, &state.case) {
            (Some(transfer), _) if condition == NameCondition::PendingTransfer => {
                pages::registrar::name_of(ctx, &registrar::handle_of(&ctx.view, transfer.gaining)?)
            }
            (_, Some(case)) => verification::cases::claim_labels(ctx, case.wanted),
            _ => String::new(),
        };

        // Of the texts for conditions without a deadline, only that of an expired domain has a date.
        let at = deadline.unwrap_or(domain.expiry);
        // A domain that expires in a pause works until its end.
        let effective = match (condition, state.next) {
            (NameCondition::Expiring, Some((leaves, NextEvent::LeavesZone))) => leaves,
            _ => at,
        };
        let args = [
            ("when", ctx.texts.relative_time(ctx.state_time(), at).into()),
            ("date", ctx.texts.date(effective).into()),
            ("detail", detail.into()),
        ];
        let text = match condition {
            NameCondition::ServerHold | NameCondition::ClientHold => ctx.t("banner-hold-text"),
            _ => ctx.t_args(&format!("banner-{word}-text"), &args),
        };
        all.push(Explanation {
            condition,
            severity,
            title: ctx.t_args(&format!("banner-{word}"), &args),
            text,
        });
    }
    Ok(all)
}

/// The word in the ids of a condition's texts. `lapses`: whether a pending transfer ends without an answer.
fn wording(
    condition: NameCondition,
    deadline: Option<Timestamp>,
    lapses: bool,
) -> Option<(&'static str, Severity)> {
    Some(match condition {
        NameCondition::PendingCreate => ("application", Severity::Info),
        NameCondition::PendingDelete => ("release", Severity::Error),
        NameCondition::Redemption => ("redemption", Severity::Error),
        NameCondition::ServerHold => ("server-hold", Severity::Error),
        NameCondition::Expired if deadline.is_none() => ("expired-kept", Severity::Error),
        NameCondition::Expired => ("expired", Severity::Error),
        NameCondition::Suspended | NameCondition::AwaitsVerification if deadline.is_none() => {
            ("suspended-kept", Severity::Error)
        }
        NameCondition::Suspended => ("suspended", Severity::Error),
        NameCondition::AwaitsVerification => ("unpublished", Severity::Error),
        NameCondition::ClientHold => ("client-hold", Severity::Error),
        NameCondition::ExpiredInZone => ("expired-in-zone", Severity::Warn),
        NameCondition::PendingRestore => ("report", Severity::Warn),
        NameCondition::PendingTransfer if lapses => ("transfer-lapse", Severity::Warn),
        NameCondition::PendingTransfer => ("transfer", Severity::Warn),
        NameCondition::Unverified => ("unverified", Severity::Warn),
        NameCondition::SuspensionPending => ("throttled", Severity::Warn),
        NameCondition::InReview => ("review", Severity::Info),
        NameCondition::Cancelled => ("cancelled", Severity::Warn),
        NameCondition::Expiring => ("expiring", Severity::Warn),
        NameCondition::Unregistered | NameCondition::NoNameServers | NameCondition::Locked => return None,
    })
}

fn with_registrant(ctx: &RequestContext, domain: &Domain, banner: Banner) -> Result<Banner, PageError> {
    let Some(registrant) = domain.registrant.filter(|_| can_open(ctx, "/contacts")) else {
        return Ok(banner);
    };
    let path = pages::contact::path(&contact::handle_of(&ctx.view, registrant)?);
    let extend = verification::cases::may_review(ctx)
        .then(|| Button::new(format!("{path}?form=extend"), ctx.t("case-extend")));
    Ok(banner.button(Button::new(path, ctx.t("object-view-registrant"))).button(extend))
}

//! The stage of a domain's lifecycle, and its deadlines.

use crate::{ApiError, values::DateTime};
use registry::{
    Actor, Command, DomainName, Outcome, Reply, Timestamp,
    domain::{Domain, DomainDelete, NameState, NextEvent},
    engine::{
        apply,
        event::{BillableService, Event},
    },
    registrar,
    tld::Policy,
};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use storage::{Read, View};

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct LifecycleView {
    /// The open periods of RFC 3915, such as `addPeriod` and `redemptionPeriod`.
    pub periods: Vec<RgpPeriodView>,
    /// The pending transfer.
    pub transfer: Option<PendingTransferView>,
    /// The next deadline in the present state.
    pub next: Option<NextDeadline>,
    /// What an open verification case means for the name.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub verification: Option<String>,
    /// Whether it renews for free instead of expiring.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub expiry_exempt: bool,
    pub delete_now: DeletePreview,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct RgpPeriodView {
    pub status: String,
    pub until: DateTime,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct PendingTransferView {
    /// The clID of the registrar that requests the domain.
    pub to: String,
    pub requested: DateTime,
    /// The sponsor can answer before this instant.
    pub until: DateTime,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct NextDeadline {
    pub at: DateTime,
    pub what: String,
}

/// What a delete by the operator would do now.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct DeletePreview {
    /// Why it would be refused.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub refused: Option<String>,
    /// Whether the name would be free at once, without redemption.
    pub frees: bool,
    /// Whether a server status would keep the name taken for 30 days if its registrar deleted it instead.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub delays_registrars_delete: bool,
    /// Whether the TLD has no redemption period, so that its registrar could not restore it.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub skips_redemption: bool,
    /// What the sponsor would get back.
    pub refunds: Vec<RefundView>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct RefundView {
    /// `create`, `renew`, `auto-renew` or `transfer`.
    pub what: String,
    pub years: u8,
}

pub(crate) fn lifecycle_view(
    view: &View,
    by: &Actor,
    name: &DomainName,
    domain: &Domain,
    policy: &Policy,
    state: &NameState,
) -> Result<LifecycleView, ApiError> {
    let at = Timestamp(view.header().state_time);
    let transfer = domain.pending_transfer().map(|transfer| {
        Ok::<_, ApiError>(PendingTransferView {
            to: registrar::handle_of(view, transfer.gaining)?,
            requested: DateTime(transfer.requested),
            until: DateTime(transfer.action),
        })
    });
    let period = |status: registry::domain::RgpStatus| RgpPeriodView {
        status: status.name.to_owned(),
        until: DateTime(status.until),
    };

    Ok(LifecycleView {
        periods: domain.rgp_statuses(at).into_iter().map(period).collect(),
        transfer: transfer.transpose()?,
        next: state.next.map(|(at, event)| NextDeadline {
            at: DateTime(at),
            what: describe_next(at, event, domain, policy),
        }),
        verification: state.case.as_ref().map(|case| {
            let wanted: Vec<_> = case.wanted.iter().map(|claim| claim.to_string()).collect();
            let start = if case.suspends(domain) {
                "serverHold until its registrant proves"
            } else {
                "its registrant must prove"
            };
            format!("{start}: {}", wanted.join(", "))
        }),
        expiry_exempt: registry::domain::is_exempt(view, name)?,
        delete_now: preview_delete(view, by, name, domain, policy, at)?,
    })
}

fn describe_next(at: Timestamp, event: NextEvent, domain: &Domain, policy: &Policy) -> String {
    let release = domain.release_time(policy, at);
    let text = match event {
        NextEvent::TransferApproved => "the transfer is approved if its registrar has not answered",
        NextEvent::TransferRejected => "the transfer is rejected if its registrar has not answered",
        NextEvent::RenewedFree => "it is renewed for a year without charge: it is exempt from expiry",
        NextEvent::Renewed => "it is renewed for a year",
        NextEvent::Expires => "it expires and leaves the zone, if nobody renews it",
        NextEvent::DeletedAtExpiry => "it is deleted, unless its registrar removes clientRenewProhibited",
        NextEvent::LeavesZone => "it leaves the zone, if nobody renews it",
        NextEvent::CreateRejected => "it is rejected, if staff have not approved it",
        NextEvent::DeletedAfterExpiry => "it is deleted, if nobody renews it",
        NextEvent::RestoreLapses => "it is deleted again, if the restore's report has not come",
        NextEvent::RedemptionEnds if policy.drop_hour.0.is_some() || release > policy.release_time(at) => {
            return format!("only staff can still restore it; it is free at {release}");
        }
        NextEvent::RedemptionEnds if policy.pending_delete_days > 0 => {
            let days = policy.pending_delete_days;
            let unit = if days == 1 { "day" } else { "days" };
            return format!("only staff can still restore it; it is free {days} {unit} later");
        }
        NextEvent::RedemptionEnds | NextEvent::Released => "it is free",
        NextEvent::Suspended => "it leaves the zone, unless its registrant is verified",
        NextEvent::LastPeriodBegins => {
            "the last period before its deletion begins, unless its registrant is verified"
        }
        NextEvent::DeletedUnverified => "it is deleted, unless its registrant is verified",
    };
    text.to_owned()
}

/// Tries a delete on a copy of the state, so the result is exact.
fn preview_delete(
    view: &View,
    by: &Actor,
    name: &DomainName,
    domain: &Domain,
    policy: &Policy,
    at: Timestamp,
) -> Result<DeletePreview, ApiError> {
    let delete = Command::DomainDelete(DomainDelete { name: name.to_string(), cltrid: None });
    let (outcome, events) = apply::dry_run(view, by, &delete, at)?;
    let refund = |event: &Event| match event {
        Event::Refund { payment, .. } => {
            Some(RefundView { what: service_name(payment.service).to_owned(), years: payment.years })
        }
        _ => None,
    };
    Ok(DeletePreview {
        skips_redemption: policy.redemption_days == 0,
        delays_registrars_delete: domain.held_release_time(view, policy, at)?.is_some(),
        refused: if let Outcome::Refused(refusal) = &outcome { Some(refusal.to_string()) } else { None },
        frees: outcome == Outcome::Done(Reply::DomainDeleted { pending: false }),
        refunds: events.iter().filter_map(refund).collect(),
    })
}

/// The word for a service, in replies and in the keys of the panel's texts.
pub fn service_name(service: BillableService) -> &'static str {
    match service {
        BillableService::Create => "create",
        BillableService::Renew => "renew",
        BillableService::AutoRenew => "auto-renew",
        BillableService::Transfer => "transfer",
        BillableService::Restore => "restore",
    }
}

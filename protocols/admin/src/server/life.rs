//! A domain's present stage, and its next deadlines.

use crate::wire::{DeleteNow, Failure, Instant, Life, PendingTransfer, Period, Refund, Upcoming};
use registry::{
    Actor, DomainName, Outcome, Reply, Timestamp, Verb, apply,
    domain::{Domain, DomainDelete, Stage},
    due::{Kind, Next},
    event::{Event, Service},
    registrar,
    tld::{AtExpiry, Policy},
    verification::{self, Case},
};
use storage::{Read, View};

pub(super) fn life(
    view: &View,
    by: &Actor,
    name: &DomainName,
    domain: &Domain,
    policy: &Policy,
) -> Result<Life, Failure> {
    let at = Timestamp(view.header().state_time);
    let transfer = domain.pending_transfer().map(|transfer| {
        Ok::<_, Failure>(PendingTransfer {
            to: registrar::handle_of(view, transfer.gaining)?,
            requested: Instant(transfer.requested),
            until: Instant(transfer.action),
        })
    });
    let period = |status: registry::domain::RgpStatus| Period {
        status: status.word.to_owned(),
        until: Instant(status.until),
    };
    let case = verification::case_about(view, name, domain, policy)?;
    let own =
        domain.next().map(|next| Upcoming { at: Instant(next.at), what: upcoming(next, domain, policy) });
    let of_case = case.as_ref().and_then(|case| deadline(case, domain));
    Ok(Life {
        periods: domain.rgp_statuses(at).into_iter().map(period).collect(),
        transfer: transfer.transpose()?,
        next: own.into_iter().chain(of_case).min_by_key(|next| next.at.0),
        verification: case.map(|case| {
            let wanted: Vec<_> = case.wanted.iter().map(|claim| claim.to_string()).collect();
            let start = if case.keeps_out(domain) {
                "serverHold until its holder proves"
            } else {
                "its holder must prove"
            };
            format!("{start}: {}", wanted.join(", "))
        }),
        delete_now: delete_now(view, by, name, at)?,
    })
}

/// The deadline of a case, unless it waits for staff.
fn deadline(case: &Case, domain: &Domain) -> Option<Upcoming> {
    let what = if case.is_out() {
        "it is deleted"
    } else if case.keeps_out(domain) {
        "the last period before its deletion begins"
    } else {
        "it leaves the zone"
    };
    let what = format!("{what}, unless its holder is verified");
    (case.review.is_none() && !case.braked).then_some(Upcoming { at: Instant(case.deadline()), what })
}

fn upcoming(next: Next, domain: &Domain, policy: &Policy) -> String {
    let free_after = |days: u16| match days {
        0 => "it is free".to_owned(),
        days => format!("it can't be restored any more; it is free {days} days later"),
    };
    let is_approved = domain.pending_transfer().is_some_and(|transfer| transfer.unanswered.is_approval());
    match domain.stage {
        _ if next.kind == Kind::Transfer && is_approved => {
            "the transfer is approved if its registrar has not answered".to_owned()
        }
        _ if next.kind == Kind::Transfer => {
            "the transfer is rejected if its registrar has not answered".to_owned()
        }
        Stage::Active if policy.at_expiry == AtExpiry::Renew => "it is renewed for a year".to_owned(),
        Stage::Active => "it expires and leaves the zone, if nobody renews it".to_owned(),
        Stage::OnHold { .. } => "it is deleted, if nobody renews it".to_owned(),
        Stage::PendingRestore { .. } => {
            "it is deleted again, if the restore's report has not come".to_owned()
        }
        Stage::Redemption { .. } => free_after(policy.pending_delete_days),
        Stage::PendingDelete { .. } => free_after(0),
    }
}

/// Tries a delete on a copy of the state, so the result is exact.
fn delete_now(view: &View, by: &Actor, name: &DomainName, at: Timestamp) -> Result<DeleteNow, Failure> {
    let delete = Verb::DomainDelete(DomainDelete { name: name.to_string(), cltrid: None });
    let (outcome, events) = apply::plan(view, by, &delete, at)?;
    let refund = |event: &Event| match event {
        Event::Refund { payment, .. } => {
            Some(Refund { what: service(payment.what).to_owned(), years: payment.years })
        }
        _ => None,
    };
    Ok(DeleteNow {
        refused: if let Outcome::Refused(no) = &outcome { Some(no.to_string()) } else { None },
        frees: outcome == Outcome::Done(Reply::DomainDeleted { pending: false }),
        refunds: events.iter().filter_map(refund).collect(),
    })
}

fn service(service: Service) -> &'static str {
    match service {
        Service::Create => "create",
        Service::Renew => "renew",
        Service::AutoRenew => "auto-renew",
        Service::Transfer => "transfer",
        Service::Restore => "restore",
    }
}

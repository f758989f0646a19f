//! Shows the fields of histories and reviews in the user's language.

use crate::{
    i18n::{Arg, format_count, group_digits},
    pages::{auth::roles, tld::policy_keys, verification::cases::claim_labels},
    refusal_messages::capitalize,
    request_context::RequestContext,
    stored_texts,
};
use finance::format_rate;
use operations::comparison::EmptyMeaning;
use registry::{
    Timestamp,
    domain::{DomainStage, TransferStatus},
    engine::record_with_history::FieldValue,
    types::dnssec::hex,
    verification::{Claim, Claims as ClaimSet, VerificationStatus, VerifiedClaim},
};

/// A field's or a kind's name, which programs rely on, as part of a text's id: `vat-number` for `VAT number`.
pub fn text_id(name: &str) -> String {
    name.to_lowercase().replace([' ', '_'], "-")
}

pub fn empty_text(ctx: &RequestContext, meaning: EmptyMeaning) -> String {
    match meaning {
        EmptyMeaning::Nothing => ctx.t("none"),
        other => ctx.t(&format!("value-{}", text_id(other.as_str()))),
    }
}

/// The label of a field or a policy key.
pub fn field_label(ctx: &RequestContext, field: &str) -> String {
    let word = text_id(field);
    let own =
        ctx.texts.find(&format!("field-{word}"), &[]).or_else(|| ctx.texts.find(&format!("key-{word}"), &[]));
    capitalize(&own.unwrap_or_else(|| field.to_owned()))
}

pub fn value_text(ctx: &RequestContext, value: &FieldValue) -> String {
    use FieldValue::*;
    match value {
        Empty => ctx.t("none"),
        Text(text) | Contact(None, text) => text.clone(),
        List(items) => join(items, |item| value_text(ctx, item)),
        Words(words) => join(words, |word| ctx.t(&format!("value-{}", text_id(word)))),
        Time(at) => ctx.texts.date_time(*at),
        Until(at) => dated(ctx, "change-until", *at, []),
        Amount(money) => group_digits(&money.to_string()),
        Rates(rates) => join(rates, |&(from, rate)| rate_text(ctx, from, rate)),
        Secret(_) | SealedEmail(_) => ctx.t("hidden"),
        Contact(Some(role), handle) => format!("{} {handle}", ctx.t(&format!("key-is-{role}"))),
        Role(name) => roles::translate(ctx, name),
        Stage(stage) => stage_text(ctx, stage),
        Transfer(gaining, status, at) => {
            dated(ctx, transfer_id(*status), *at, [("registrar", gaining.as_str().into())])
        }
        Verification(VerificationStatus::Requested { case, outside }) => {
            let id = if *outside { "change-verification-outside" } else { "change-verification" };
            ctx.t_args(id, &[("number", case.to_string().into())])
        }
        Verification(VerificationStatus::Lapsed { missing }) => {
            ctx.t_args("change-verification-lapsed", &[("claims", claim_labels(ctx, *missing).into())])
        }
        Claims(all) => join(all, |(claim, proof)| claim_text(ctx, *claim, proof)),
        Certificate(it) => {
            let until = it.until.map(|until| value_text(ctx, &Until(until)));
            Vec::from_iter([hex(&it.fingerprint).to_uppercase()].into_iter().chain(until)).join(" ")
        }
        Suspension(it) => {
            let since =
                dated(ctx, if it.is_freeze { "change-frozen-since" } else { "change-since" }, it.since, []);
            if it.note.is_empty() { since } else { format!("{since}: {}", it.note) }
        }
        UserSuspension(it) if ctx.is_staff() => {
            let names = join(&it.by, |name| stored_texts::suspender(name).to_owned());
            dated(ctx, "change-since-by", it.since, [("names", names.into())])
        }
        UserSuspension(it) => dated(ctx, "change-since", it.since, []),
        WriteBudget(it) if it.is_limited() => {
            let [rate, burst] = [it.per_second, it.burst].map(|count| format_count(count.into()));
            ctx.t_args("change-write-budget", &[("rate", rate.into()), ("burst", burst.into())])
        }
        WriteBudget(_) => ctx.t("value-unlimited"),
        SessionResets(_) => ctx.t("sessions-ended"),
        Policy(key, toml) => policy_keys::value_text(ctx, key, toml),
    }
}

fn join<T>(items: &[T], text: impl Fn(&T) -> String) -> String {
    Vec::from_iter(items.iter().map(text)).join(", ")
}

fn dated<const N: usize>(ctx: &RequestContext, id: &str, at: Timestamp, args: [Arg<'_>; N]) -> String {
    ctx.t_args(id, &Vec::from_iter(args.into_iter().chain([("date", ctx.texts.date_time(at).into())])))
}

fn stage_text(ctx: &RequestContext, stage: &DomainStage) -> String {
    let (id, until) = match stage {
        DomainStage::Active => return ctx.t("life-active"),
        DomainStage::PendingCreate(pending) => ("life-approval", &pending.until),
        DomainStage::Expired { until } => ("change-expired-in-zone", until),
        DomainStage::OnHold { until } => ("change-expired-on-hold", until),
        DomainStage::Redemption { until, .. } => ("life-restorable", until),
        DomainStage::PendingRestore { until, .. } => ("life-report", until),
        DomainStage::PendingDelete { until, .. } => ("life-leaving", until),
    };
    dated(ctx, "change-stage-until", *until, [("stage", ctx.t(id).into())])
}

fn transfer_id(status: TransferStatus) -> &'static str {
    match status {
        TransferStatus::Pending => "change-transfer-pending",
        TransferStatus::ClientApproved | TransferStatus::ServerApproved => "change-transfer-completed",
        TransferStatus::ClientRejected => "change-transfer-rejected",
        TransferStatus::ClientCancelled | TransferStatus::ServerCancelled => "change-transfer-cancelled",
    }
}

fn claim_text(ctx: &RequestContext, claim: Claim, proof: &VerifiedClaim) -> String {
    let method = ctx.t(&format!("change-method-{}", proof.method.as_str()));
    let since = dated(ctx, "change-since", proof.since, []);
    format!("{} {since} ({method}: {})", claim_labels(ctx, ClaimSet::only(claim)), proof.means)
}

fn rate_text(ctx: &RequestContext, from: Timestamp, rate: u16) -> String {
    if from.0 <= 0 {
        return format_rate(rate);
    }
    let args = [("rate", format_rate(rate).into()), ("date", ctx.texts.first_day(from).into())];
    ctx.t_args("record-rate-from", &args)
}

//! Shows the changed fields of histories and reviews in the user's language. The registry describes them in English.

use crate::{refusal_messages::capitalize, request_context::RequestContext};
use operations::EmptyMeaning;
use registry::Timestamp;

/// How the registry's descriptions of a domain's stage and of a transfer begin, and the ids of their texts.
const STAGES: [(&str, &str); 6] = [
    ("active", "life-active"),
    ("waits for approval", "life-approval"),
    ("expired", "life-expired"),
    ("redemption", "life-restorable"),
    ("waits for a restore report", "life-report"),
    ("pending delete", "life-leaving"),
];
const TRANSFERS: [(&str, &str); 5] = [
    ("to be answered", "change-transfer-pending"),
    ("approved", "change-transfer-completed"),
    ("completed", "change-transfer-completed"),
    ("rejected", "change-transfer-rejected"),
    ("cancelled", "change-transfer-cancelled"),
];

/// A counter that rises when a registrar's EPP sessions are ended. Its value means nothing to users.
pub const SESSION_RESETS: &str = "session resets";

/// An English name as part of a text's id: `vat-number` for `VAT number`.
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

fn value_text(ctx: &RequestContext, field: &str, text: &str) -> String {
    let id_of = |all: &[(&str, &'static str)], text: &str| {
        all.iter().find(|(start, _)| text.starts_with(start)).map(|(_, id)| *id)
    };
    let date = text.rsplit(' ').next().and_then(Timestamp::parse).map(|at| ctx.texts.date_time(at));
    let translated = match (field, date) {
        ("stage", None) => id_of(&STAGES, text).map(|id| ctx.t(id)),
        ("stage", Some(date)) => id_of(&STAGES, text).map(|id| {
            ctx.t_args("change-stage-until", &[("stage", ctx.t(id).into()), ("date", date.into())])
        }),
        ("transfer", Some(date)) => {
            text.strip_prefix("to ").and_then(|rest| rest.rsplit_once(", ")).and_then(|(to, how)| {
                Some(ctx.t_args(id_of(&TRANSFERS, how)?, &[("registrar", to.into()), ("date", date.into())]))
            })
        }
        ("maximum data" | "verifies holders", _) => ctx.texts.find(&format!("key-is-{text}"), &[]),
        (SESSION_RESETS, _) => Some(ctx.t("sessions-ended")),
        ("status tolerance", _) => Some(ctx.t("value-on")),
        _ => None,
    };
    translated.unwrap_or_else(|| format_timestamps(ctx, text))
}

pub fn value_or_none(ctx: &RequestContext, field: &str, text: Option<&str>) -> String {
    text.map_or_else(|| empty_text(ctx, EmptyMeaning::of_history(field)), |text| value_text(ctx, field, text))
}

/// Formats the timestamps in a text of the journal.
pub fn format_timestamps(ctx: &RequestContext, text: &str) -> String {
    const INSTANT: usize = "2026-01-01T00:00:00.000Z".len();
    let mut out = String::with_capacity(text.len());
    let mut rest = text;
    while let Some(first) = rest.chars().next() {
        let instant = rest.get(..INSTANT).filter(|found| found.ends_with('Z')).and_then(Timestamp::parse);
        if let Some(at) = instant {
            out.push_str(&ctx.texts.date_time(at));
            rest = &rest[INSTANT..];
        } else {
            out.push(first);
            rest = &rest[first.len_utf8()..];
        }
    }
    out
}

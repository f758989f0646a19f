//! One command: when it arrived, why it was refused, and what to do.

use super::handle_of;
use crate::{
    components::{Card, Inline, Line, Property, Section},
    pages::registrar_link,
    refusal_messages,
    request_context::RequestContext,
    routes::can_open,
    server::percent_encode,
};
use command_log::CommandRecord;
use registry::Timestamp;

/// Why a command was refused. For a login this says more than the response did.
pub fn reason(ctx: &RequestContext, record: &CommandRecord) -> String {
    let own = ctx.texts.find(&format!("epp-cause-{}", record.refusal.replace('_', "-")), &[]);
    match own {
        Some(cause) => cause,
        None if !record.reason.is_empty() => refusal_messages::to_sentence(&record.reason),
        None if record.code == 2001 => ctx.t("epp-syntax"),
        None => ctx.t_args("epp-see-response", &[("code", record.code.to_string().into())]),
    }
}

pub fn card(ctx: &RequestContext, record: &CommandRecord) -> Card {
    let name = if record.object.is_empty() { record.verb.as_str() } else { record.object.as_str() };
    let args = [("name", name.into())];
    if !record.is_refused() {
        return Card::new("why", ctx.t_args("epp-done-title", &args)).section(record_properties(ctx, record));
    }
    let title = if record.verb == "login" { "epp-login-title" } else { "epp-why-title" };
    let mut card =
        Card::new("why", ctx.t_args(title, &args)).section(Section::Lead(reason(ctx, record).into()));
    let id = if record.refusal.is_empty() { "syntax" } else { record.refusal.as_str() };
    let advice = refusal_messages::advice(ctx, id).unwrap_or_else(|| ctx.t("advice-usual"));
    card = card
        .section(Section::Instructions { title: ctx.t("what-to-do"), steps: vec![advice.into()] })
        .section(record_properties(ctx, record));
    let frames = [("sent", "epp-request", &record.sent), ("response", "epp-response", &record.response)];
    for (id, title, frame) in frames.into_iter().filter(|(.., frame)| !frame.is_empty()) {
        let title = ctx.t(title);
        let text = epp_client::command_xml::indented(frame);
        card = card.section(Section::Preformatted { id, title, text, hint: String::new() });
    }
    if record.sent.is_empty() { card } else { card.footer(ctx.t("sent-hint")) }
}

fn record_properties(ctx: &RequestContext, record: &CommandRecord) -> Section {
    let time = ctx.t_args("answered-in", &[("ms", record.ms.into()), ("node", record.node.into())]);
    let mut properties = vec![
        Property::new(
            ctx.t("epp-arrived"),
            Line::from(Inline::Code(Timestamp(record.arrived()).to_string())).and(Inline::Muted(time)),
        ),
        Property::new(ctx.t("client-trid"), Inline::Code(record.cltrid.clone())),
        Property::new(ctx.t("server-trid"), Inline::Code(record.svtrid.clone())),
        Property::new(ctx.t("result-code"), record.code.to_string()),
    ];

    if !record.address.is_empty() {
        let certificate = match record.certificate.as_str() {
            "" => Inline::Muted(ctx.t("none")),
            fingerprint => Inline::Code(fingerprint.to_owned()),
        };
        properties.push(Property::new(ctx.t("epp-client-address"), Inline::Code(record.address.clone())));
        properties.push(Property::new(ctx.t("certificate"), certificate));
    }

    if record.verb.starts_with("domain:") && !record.object.is_empty() && can_open(ctx, "/journal") {
        let to = format!("/journal?q={}", percent_encode(&record.object));
        properties.push(Property::new(ctx.t("menu-journal"), Inline::link(to, record.object.clone())));
    }

    let handle = handle_of(ctx, record);
    if ctx.is_staff() && !handle.is_empty() {
        properties.insert(0, Property::new(ctx.t("registrar"), registrar_link(ctx, &handle)));
    }
    Section::Properties(properties)
}

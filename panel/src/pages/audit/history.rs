//! The past of a domain, host or contact, even of a deleted one: its history, and its stored fields at an instant.

use crate::{
    auth::login::require_step_up,
    components::{Alert, Block, Card, Form, Inline, Line, Page, Property, Section, Severity},
    field_changes,
    forms::{OrShow, Reason, Text, form},
    history::History,
    page_error::PageError,
    page_response::PageResult,
    pages::privacy,
    request_context::RequestContext,
    server::percent_encode,
};
use operations::{Workflow, audit::RevealContactAsOf, privacy::PersonalField, values::DateTime};
use registry::{
    ObjectKind, Timestamp,
    audit::history::{self, ChangeKind, PastState},
    auth::Permission,
    engine::record_with_history::FieldValue,
    types::idn,
};

form! {
    struct AsOfForm {
        at: Text = "as-of-time" => input("datetime-local").or_query().required(),
    }
}

form! {
    struct RevealForm(ctx, instant: Timestamp) {
        as_of: Text => hidden(instant),
        reason: Reason => hint("look-reason-hint"),
    }
}

/// Asks for an instant. `path` is that of the object.
pub fn as_of_card(ctx: &RequestContext, path: &str) -> Card {
    let form = Form::new(format!("{path}/history"), AsOfForm::fields(ctx), ctx.t("as-of-button"));
    Card::new("as-of", ctx.t("as-of-title")).section(Form { uses_get: true, ..form })
}

/// Whether the request is for the History tab of an object that wasn't `found`. Links to that tab outlast the object.
pub fn is_tab_of_missing<T>(ctx: &RequestContext, found: &Result<T, PageError>) -> bool {
    ctx.query.get("tab") == "history" && matches!(found, Err(PageError::NotFound))
}

pub async fn of_domain(ctx: RequestContext) -> PageResult {
    show(ctx, ObjectKind::Domain).await
}

pub async fn of_host(ctx: RequestContext) -> PageResult {
    show(ctx, ObjectKind::Host).await
}

pub async fn of_contact(ctx: RequestContext) -> PageResult {
    show(ctx, ObjectKind::Contact).await
}

async fn show(ctx: RequestContext, kind: ObjectKind) -> PageResult {
    let at = ctx.query.non_empty("at").map(|text| instant(&ctx, &text)).transpose()?;
    Ok(ctx.blocking(move |ctx| page(ctx, kind, at, None)).await?.into())
}

/// Shows a contact with its personal data of that time.
pub async fn reveal(ctx: RequestContext) -> PageResult {
    let handle = ctx.path.get("handle").to_owned();
    let at = instant(&ctx, ctx.form.get("as_of"))?;
    require_step_up(&ctx, &format!("/contacts/{}/history?at={at}", percent_encode(&handle)))?;
    let form = page(&ctx, ObjectKind::Contact, Some(at), None)?;
    let RevealForm { reason, .. } = RevealForm::parse(&ctx).or_show(&form)?;
    if reason.is_empty() {
        return Err(form.error_at("reason", ctx.t("refusal-reason-missing")));
    }

    let request = RevealContactAsOf { handle, as_of: DateTime(at), reason };
    let found = request.execute(&ctx.operation_context()?).await?;
    let page = page(&ctx, ObjectKind::Contact, Some(at), Some(&found.data))?;
    Ok(page.alert(Alert::new(Severity::Info, ctx.t("look-noted"))).into())
}

/// An instant in the future means now.
fn instant(ctx: &RequestContext, text: &str) -> Result<Timestamp, PageError> {
    let unreadable = || PageError::Invalid(ctx.t_args("journal-unreadable", &[("text", text.into())]));
    let at = ctx.texts.parse_time(text).ok_or_else(unreadable)?;
    Ok(at.min(ctx.panel.services.backend.now()))
}

fn page(
    ctx: &RequestContext,
    kind: ObjectKind,
    at: Option<Timestamp>,
    data: Option<&[PersonalField]>,
) -> Result<Page, PageError> {
    let menu = match kind {
        ObjectKind::Domain => "domains",
        ObjectKind::Host => "hosts",
        _ => "contacts",
    };
    let name = match kind {
        ObjectKind::Contact => ctx.path.get("handle").to_owned(),
        _ => idn::parse_name(ctx.path.get("name")).map_err(|_| PageError::NotFound)?.to_string(),
    };
    let path = format!("/{menu}/{}", percent_encode(&name));
    // A host's new name may be one that a registrar has never known.
    let history = if kind == ObjectKind::Host && ctx.is_staff() {
        History::load(ctx, kind, &history::last_host_name(&ctx.view, &name)?)?
    } else {
        History::load(ctx, kind, &name)?
    };

    let mut page = Page::new(menu, idn::unicode_name(&name).to_string())
        .breadcrumb(format!("/{menu}"), ctx.t(&format!("menu-{menu}")));
    if let Some(last) = history.0.entries.first().filter(|entry| entry.change_kind == ChangeKind::Deleted) {
        let time = ctx.texts.date_time(last.due.unwrap_or(last.at));
        page = page.subtitle(ctx.t_args("as-of-deleted", &[("time", time.into())]));
    }

    if let Some(at) = at {
        let state = history::as_of(&ctx.view, ctx.tenant()?, kind, &name, at)?;
        let title = ctx.t_args("as-of-state", &[("time", ctx.texts.date_time(at).into())]);
        let mut card = Card::new("state", title);
        card = match &state {
            Some(state) if kind == ObjectKind::Contact => {
                card.section(Section::Properties(properties(ctx, state)))
            }
            Some(state) => {
                card.section(Section::Properties(properties(ctx, state))).hint(ctx.t("as-of-hint"))
            }
            None => card.section(Line::from(ctx.t("as-of-none"))),
        };

        let can_reveal = kind == ObjectKind::Contact
            && state.is_some()
            && ctx.is_staff()
            && ctx.has_permission(Permission::ContactReveal);
        card = match data {
            Some([]) => card.section(Line::from(Inline::warning(ctx.t("privacy-data-gone")))),
            Some(data) => card.section(Section::Properties(privacy::properties(ctx, data))),
            None if can_reveal => card.section(Form::new(
                format!("{path}/history"),
                RevealForm::fields(ctx, at),
                ctx.t("look-button"),
            )),
            None => card,
        };
        page = page.block(card);
    }

    let timeline = history.card(ctx, &format!("{path}/history?"));
    Ok(page.block(Block::Card(as_of_card(ctx, &path))).block(timeline))
}

fn properties(ctx: &RequestContext, state: &PastState) -> Vec<Property> {
    let mut all = vec![
        Property::new(ctx.t("change-created"), ctx.texts.date_time(state.created)),
        Property::new(ctx.t("as-of-changed"), ctx.texts.date_time(state.changed)),
    ];
    for (field, value) in &state.fields {
        let Some(value) = value.as_ref().filter(|it| !matches!(it, FieldValue::SessionResets(_))) else {
            continue;
        };
        all.push(Property::new(
            field_changes::field_label(ctx, field),
            field_changes::value_text(ctx, value),
        ));
    }
    all
}

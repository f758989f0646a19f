//! The page on which a lock contact confirms or declines a request, from the link in a mail. Opening it changes nothing,
//! because mail scanners open links.

use super::change_text;
use crate::{
    auth::security_events::record_invalid_link,
    components::{Alert, Card, Form, Inline, Page, Property, Section, Severity},
    forms::{Text, form},
    page_error::PageError,
    page_response::PageResult,
    pages::domain::unicode,
    request_context::RequestContext,
};
use registry::{
    Actor, Command, DomainName, Freshness,
    crypto::document::{self, Person},
    domain, registrar,
    registry_lock::{self, LockAction, LockChange, LockRequest, RegistryLockAct},
    verification::{LinkPurpose, SignedLink},
};
use storage::View;

form! {
    struct AnswerForm(ctx, word: &str) {
        answer: Text => hidden(word),
    }
}

/// The domain, its request, and the contact whose link this is.
fn find(ctx: &RequestContext, view: &View) -> Result<(DomainName, LockRequest, u64), PageError> {
    let throttle = &ctx.panel.memory.link_throttle;
    throttle.ensure_unblocked(ctx.peer)?;
    let link = SignedLink::parse(ctx.path.get("link")).filter(|link| link.purpose == LinkPurpose::Lock);
    if let (Some(link), Ok(name)) = (link, DomainName::parse(ctx.path.get("name")))
        && let Some(lock) =
            registry_lock::by_name(view, &name)?.filter(|lock| lock.contacts.contains(&link.number))
        && let Some(request) = lock.request
        && link.is_valid_for(
            view,
            &ctx.panel.services.keys,
            &registry_lock::link_value(&name, request.number),
        )?
    {
        return Ok((name, request, link.number));
    }
    record_invalid_link(ctx);
    Err(PageError::InvalidLink)
}

fn page(ctx: &RequestContext, name: &DomainName) -> Page {
    Page::new("", ctx.t_args("registry-lock-of", &[("name", unicode(name).into())])).wide()
}

pub async fn show(ctx: RequestContext) -> PageResult {
    let services = &ctx.panel.services;

    // The link may reach a node that hasn't yet applied the request or its withdrawal.
    let view = services.backend.view(Freshness::Linearizable).await?;
    let (name, request, _) = find(&ctx, &view)?;

    let minutes = if let LockChange::Unlock { minutes } = request.change { Some(minutes) } else { None };
    let sponsor = domain::by_name(&view, &name)?
        .map(|found| registrar::by_id(&view, found.sponsor))
        .transpose()?
        .flatten();
    let by = sponsor
        .filter(|_| !request.by.is_operator())
        .map_or_else(|| ctx.t("registry-lock-by-registry"), |it| it.profile.name);
    let mut properties = vec![
        Property::new(ctx.t("registry-lock-by"), by),
        Property::new(ctx.t("abuse-answer-due"), ctx.texts.date_time(request.until)),
    ];

    let proposed = if let LockChange::Contacts(ids) = &request.change { ids.as_slice() } else { &[] };
    for id in proposed {
        ctx.log.note_view(format!("lock contacts of {name}"));
        let opened = document::by_id(&view, *id)?
            .map(|it| it.open::<Person>(services.keys.for_repository(&services.repository)));
        let person = opened.transpose().map_err(PageError::internal)?.unwrap_or_default();
        properties.push(Property::new(
            ctx.t("registry-lock-new-contact"),
            format!("{} <{}>", person.name, person.email),
        ));
    }

    let form = |word: &'static str| Form {
        id: word,
        action: ctx.url.clone(),
        fields: AnswerForm::fields(&ctx, word),
        button: ctx.t(&format!("registry-lock-{word}")),
        hint: ctx.t(&format!("registry-lock-{word}-hint")),
        is_primary: word == "confirm",
        ..Form::default()
    };
    let card = Card::new("request", ctx.t("registry-lock-request"))
        .section(Section::Lead(Inline::Text(change_text(&ctx, request.change.as_str(), minutes)).into()))
        .section(Section::Properties(properties));
    Ok(page(&ctx, &name).block(card.section(form("confirm")).section(form("decline"))).into())
}

pub async fn submit(ctx: RequestContext) -> PageResult {
    let (name, request, contact) =
        find(&ctx, &ctx.panel.services.backend.view(Freshness::Linearizable).await?)?;
    let confirms = match AnswerForm::parse(&ctx)?.answer.as_str() {
        "confirm" => true,
        "decline" => false,
        _ => return Err(PageError::NotFound),
    };
    let action = LockAction::Respond { request: request.number, contact, confirms };
    let command = Command::RegistryLockAct(Box::new(RegistryLockAct { name: name.to_string(), action }));
    ctx.submit(command, Actor::System).await?.map_err(|_| PageError::InvalidLink)?;
    let waits =
        registry_lock::by_name(&ctx.latest_view().await, &name)?.is_some_and(|lock| lock.request.is_some());
    let id = match (confirms, waits) {
        (false, _) => "registry-lock-declined",
        (true, true) => "registry-lock-others-missing",
        (true, false) => "registry-lock-confirmed",
    };
    Ok(page(&ctx, &name).block(Alert::new(Severity::Ok, ctx.t(id))).into())
}

//! The pages behind mailed links: registrants confirm their e-mail address, or say that it is not theirs.
//!
//! Nobody logs in. Opening a page changes nothing, because mail filters open links, too. The buttons do.

use crate::{
    auth::security_events::record_invalid_link,
    components::{Alert, Block, Form, Inline, Line, Page, Severity},
    forms::{Text, form},
    page_error::PageError,
    page_response::PageResult,
    request_context::RequestContext,
};
use mail::template::MailLanguage;
use registry::{
    Actor, Freshness, Refusal, RuleError, contact, disclosure,
    verification::{
        self, Claim, Claims, LinkPurpose, LinkResponse as RegistrantAnswer, OpenedLink, SignedLink,
    },
    view,
};
use std::slice::from_ref;
use storage::StorageError;

/// How many names a page lists.
const NAMES_MAX: usize = 12;

form! {
    struct AnswerForm(ctx, answer: &str) {
        answer: Text => hidden(answer),
    }
}

pub async fn show(ctx: RequestContext) -> PageResult {
    let opened = open_link(&ctx).await?;
    let page = match opened[0].link.purpose {
        LinkPurpose::Stop => stop_page(&ctx, &opened),
        _ if ctx.query.has("no") => deny_page(&ctx, &opened),
        _ => confirm_page(&ctx, &opened),
    };
    Ok(page?.into())
}

/// Submits the registrant's answer, and shows what is left to do.
pub async fn submit(ctx: RequestContext) -> PageResult {
    let opened = open_link(&ctx).await?;
    let AnswerForm { answer } = AnswerForm::parse(&ctx)?;
    if let Some(one) = opened.iter().find(|one| answer == provider_answer(one)) {
        return start_provider_check(&ctx, one).await;
    }

    let (choice, done) = match answer.as_str() {
        "confirm" => (RegistrantAnswer::Confirm, "link-confirmed"),
        "deny" => (RegistrantAnswer::Deny, "link-denied"),
        "stop" => (RegistrantAnswer::Stop, "link-stopped"),
        _ => return Err(PageError::NotFound),
    };
    if !opened.iter().any(|one| one.allows(choice)) {
        return Err(PageError::InvalidLink);
    }

    for one in opened.iter().filter(|one| one.allows(choice)) {
        match ctx.submit(one.command(choice), Actor::System).await? {
            Ok(_) => {}
            Err(Refusal::LinkInvalid) => return Err(PageError::InvalidLink),
            Err(refusal) => return Err(PageError::Refused(refusal)),
        }
    }

    let alert = Alert::new(Severity::Ok, ctx.t(done));
    if choice != RegistrantAnswer::Confirm {
        return Ok(Page::new("", ctx.t("link-thanks")).block(alert).into());
    }

    // The remaining claims must be read from a state that includes this confirmation.
    let ctx = RequestContext { view: ctx.panel.services.backend.view(Freshness::Linearizable).await?, ..ctx };
    let opened = open_link(&ctx).await?;
    let page = Page::new("", ctx.t("link-thanks")).block(alert);
    Ok(with_open_claims(&ctx, &opened, page)?.into())
}

/// Checks a link. Whatever is wrong with it, the response is the same.
async fn open_link(ctx: &RequestContext) -> Result<Vec<OpenedLink>, PageError> {
    let throttle = &ctx.panel.memory.link_throttle;
    throttle.ensure_unblocked(ctx.peer)?;
    let view = ctx.panel.services.backend.view(Freshness::Linearizable).await?;
    match verification::open_joined_link(&view, &ctx.panel.services.keys, ctx.path.get("link")) {
        Ok(opened) => Ok(opened),
        Err(RuleError::Refused(_)) => {
            record_invalid_link(ctx);
            Err(PageError::InvalidLink)
        }
        Err(other) => Err(other.into()),
    }
}

/// The domains of the registrants that a link is about.
fn domain_names(ctx: &RequestContext, opened: &[OpenedLink]) -> Result<Line, StorageError> {
    let mut names = Vec::new();
    let mut more = 0;
    for one in opened {
        for name in view::domains_of_contact(&ctx.view, one.number).take(NAMES_MAX + 1) {
            let name = name?;
            if names.len() < NAMES_MAX { names.push(name.to_string()) } else { more += 1 }
        }
    }
    let line = Line::from(Inline::Codes(names));
    Ok(if more > 0 { line.and(ctx.t("link-more-names")) } else { line })
}

/// The address of this page, for its forms.
fn link_path(ctx: &RequestContext) -> String {
    format!("/verify/{}", crate::server::percent_encode(ctx.path.get("link")))
}

fn button_form(ctx: &RequestContext, answer: &str, text: &str, footer: Line) -> Block {
    let form = Form::new(link_path(ctx), AnswerForm::fields(ctx, answer), ctx.t(text));
    Block::StandaloneForm { form: form.destructive(answer == "deny"), footer }
}

fn is_confirmed(one: &OpenedLink) -> bool {
    !one.is_pending && one.contact.verification.verified().has(Claim::Email)
}

/// Links to what else this registrant can do: an email with several notices has only one link.
fn related_links(ctx: &RequestContext, opened: &[OpenedLink]) -> Result<Line, PageError> {
    let mut line = Line::default();
    let keys = &ctx.panel.services.keys;
    let repository = ctx.panel.repository(&ctx.view)?;
    for one in opened.iter().filter(|one| !one.is_pending) {
        let data = contact::open(keys, &repository, &one.contact.handle, &one.contact.sealed)?;
        let page = |purpose, number| {
            SignedLink::sign(keys, purpose, number, &data.email).map(|link| format!("/holder/{link}"))
        };

        for (number, request) in disclosure::list_objectable(&ctx.view, one.number)? {
            let text = ctx
                .t_args("link-objection", &[("name", crate::pages::domain::unicode(&request.name).into())]);
            line = line.and(Inline::link(page(LinkPurpose::Objection, number.0)?, text));
        }

        // whoever has not confirmed the address may not be the registrant
        if is_confirmed(one) {
            line = line.and(Inline::link(page(LinkPurpose::Log, one.number.0)?, ctx.t("link-log")));
        }
    }
    Ok(line)
}

/// Asks whether the address is right, or says that nothing is to be done.
fn confirm_page(ctx: &RequestContext, opened: &[OpenedLink]) -> Result<Page, PageError> {
    if opened.iter().all(is_confirmed) {
        let page = Page::new("", ctx.t("link-thanks")).subtitle(ctx.t("link-known"));
        return with_open_claims(ctx, opened, page);
    }
    let no = Line::from(Inline::link(format!("{}?no=yes", link_path(ctx)), ctx.t("link-no")));
    let no = no.and(related_links(ctx, opened)?);
    Ok(Page::new("", ctx.t("link-title"))
        .subtitle(ctx.t("link-text"))
        .subtitle(domain_names(ctx, opened)?)
        .block(button_form(ctx, "confirm", "link-yes", no)))
}

/// Asks again before an address counts as wrong.
fn deny_page(ctx: &RequestContext, opened: &[OpenedLink]) -> Result<Page, PageError> {
    let back = Inline::link(link_path(ctx), ctx.t("back"));
    Ok(Page::new("", ctx.t("link-sure"))
        .subtitle(ctx.t("link-sure-text"))
        .subtitle(domain_names(ctx, opened)?)
        .block(button_form(ctx, "deny", "link-sure-yes", back.into())))
}

fn stop_page(ctx: &RequestContext, opened: &[OpenedLink]) -> Result<Page, PageError> {
    let footer = Line::from(ctx.t("link-stop-foot"));
    Ok(Page::new("", ctx.t("link-stop"))
        .subtitle(ctx.t("link-stop-text"))
        .subtitle(domain_names(ctx, opened)?)
        .block(button_form(ctx, "stop", "link-stop-yes", footer)))
}

/// The value of the button that starts the provider's check of one registrant.
fn provider_answer(one: &OpenedLink) -> String {
    format!("prove-{}", one.number)
}

/// Links to the external provider that verifies registrants.
async fn start_provider_check(ctx: &RequestContext, one: &OpenedLink) -> PageResult {
    let Some(provider) = &ctx.panel.provider else { return Err(PageError::NotFound) };
    let repository = ctx.panel.repository(&ctx.view)?;
    let data =
        contact::open(&ctx.panel.services.keys, &repository, &one.contact.handle, &one.contact.sealed)?;
    let language = MailLanguage::from_country(data.postal.first().map_or("", |postal| &postal.country)).tag();
    let Some(question) = provider.build_request(&ctx.view, one.number, &data, language)? else {
        return Ok(confirm_page(ctx, from_ref(one))?.into());
    };
    drop(data);
    Ok(match provider.request_link(&question, ctx.panel.services.backend.now()).await {
        // a link and no redirection: browsers refuse to follow a form to another site
        Ok(offer) => Page::new("", ctx.t("link-service"))
            .subtitle(ctx.t("link-service-text"))
            .block(Alert::new(Severity::Info, Inline::link(offer.link, ctx.t("link-service-go")))),
        Err(error) => {
            tracing::warn!(%error, "request to the verification service failed");
            Page::new("", ctx.t("link-service"))
                .block(Alert::new(Severity::Warn, ctx.t("link-service-silent")))
        }
    }
    .into())
}

/// Adds what a registrant still has to prove, and who can help.
fn with_open_claims(ctx: &RequestContext, opened: &[OpenedLink], page: Page) -> Result<Page, PageError> {
    let mut missing = Claims::NONE;
    let mut until = None;
    for one in opened {
        for (_, case) in verification::cases_of(&ctx.view, one.number)? {
            missing = missing.union(case.wanted);
            let deadline = Some(case.deadline());
            until = until.map_or(deadline, |until| Some(until).min(deadline));
        }
    }

    let Some(until) = until.filter(|_| !missing.is_empty()) else {
        return Ok(page.subtitle(ctx.t("link-nothing-else")).subtitle(related_links(ctx, opened)?));
    };

    let claims: Vec<_> = missing.iter().map(|claim| ctx.t(&format!("claim-{claim}"))).collect();
    let args = [("claims", claims.join(", ").into()), ("date", ctx.texts.date(until).into())];
    let mut page = page.subtitle(ctx.t_args("link-rest", &args)).subtitle(ctx.t("link-registrar"));

    for one in opened.iter().filter(|_| ctx.panel.provider.is_some()) {
        let cases = verification::cases_of(&ctx.view, one.number)?;
        if cases.iter().any(|(_, case)| case.wanted != Claims::only(Claim::Email)) {
            let names = domain_names(ctx, from_ref(one))?;
            page = page.block(button_form(ctx, &provider_answer(one), "link-prove", names));
        }
    }
    Ok(page.subtitle(related_links(ctx, opened)?))
}

//! A registrar's page for the HTTP API: its tokens, its webhooks with their latest deliveries, and where to connect.

pub mod deliveries;
pub mod tokens;
pub mod webhooks;

use crate::{
    components::{Alert, Block, Button, Card, Field, Form, Inline, Page, Property, Section, Severity},
    page_error::PageError,
    page_response::PageResult,
    refusal_messages,
    request_context::RequestContext,
    review::preview,
};
use registry::{Command, Refusal, RegistrarId, auth::api_token, registrar, repository, webhook};

const PATH: &str = "/developers";
const DELIVERIES_SHOWN: usize = 5;

/// Whether the operator has turned the API on.
pub fn is_enabled(ctx: &RequestContext) -> bool {
    repository::load(&ctx.view).is_ok_and(|repository| repository.settings.registrar_api)
}

fn own_registrar(ctx: &RequestContext) -> Result<RegistrarId, PageError> {
    ctx.registrar().ok_or(PageError::Forbidden)
}

/// Whether the user's registrar may use the API.
fn is_usable(ctx: &RequestContext) -> Result<bool, PageError> {
    Ok(is_enabled(ctx) && !api_token::is_refused(&ctx.view, own_registrar(ctx)?)?)
}

/// The registrar whose tokens and webhooks give this user tasks.
fn registrar_for_tasks(ctx: &RequestContext) -> Option<RegistrarId> {
    ctx.registrar().filter(|_| crate::routes::can_open(ctx, PATH) && is_enabled(ctx))
}

/// The head of a tab, with its primary action.
fn tab_page(ctx: &RequestContext, tab: &'static str, action: Button) -> Result<Page, PageError> {
    let page = Page::new(tab, ctx.t(&format!("menu-{tab}")));
    if !is_usable(ctx)? {
        let text = refusal_messages::message_with_advice(ctx, &Refusal::ApiRefused);
        return Ok(page.alert(Alert::new(Severity::Info, text)));
    }
    let reference = Button::new(format!("{}/docs", api_url(ctx)), ctx.t("dev-api-reference"));
    Ok(page.button(reference).button(action.icon("plus").primary()))
}

fn api_url(ctx: &RequestContext) -> String {
    format!("https://{}/api/v1", ctx.host)
}

pub async fn show(ctx: RequestContext) -> PageResult {
    let registrar = own_registrar(&ctx)?;
    let page = tab_page(&ctx, "developers", Button::new(tokens::PATH, ctx.t("dev-token-create")))?;

    let endpoints = webhook::of_registrar(&ctx.view, registrar)?;
    let add = is_usable(&ctx)?.then(|| Inline::button(webhooks::PATH, ctx.t("dev-webhook-add")));
    let mut main: Vec<Block> =
        vec![tokens::card(&ctx, registrar)?.into(), webhooks::card(&ctx, &endpoints)?.header_end(add).into()];
    if let Some(card) = deliveries::card(&ctx, &endpoints, DELIVERIES_SHOWN)? {
        main.push(card.header_end(Inline::link(webhooks::LIST_PATH, ctx.t("all-entries"))).into());
    }
    let mut aside = Vec::from_iter(super::sandbox::checklist_card(&ctx, registrar)?.map(Block::Card));
    aside.push(Block::Card(connection_card(&ctx, registrar).await?));
    Ok(page.block(Block::Columns("aside", main, aside)).into())
}

async fn connection_card(ctx: &RequestContext, registrar: RegistrarId) -> Result<Card, PageError> {
    let mut properties = vec![Property::new(ctx.t("dev-api-url"), copyable(ctx, api_url(ctx)))];
    if let Some(epp) = ctx.panel.services.control.epp_endpoint().await.filter(|epp| !epp.host.is_empty()) {
        properties.push(Property::new("EPP".into(), copyable(ctx, format!("{}:{}", epp.host, epp.port))));
    }
    properties
        .push(Property::new(ctx.t("client-id"), copyable(ctx, registrar::handle_of(&ctx.view, registrar)?)));
    if crate::routes::can_open(ctx, "/access") {
        properties.push(Property::new("TLS".into(), Inline::link("/access", ctx.t("menu-access"))));
    }
    Ok(Card::new("connect", ctx.t("dev-connection")).plain().section(Section::Properties(properties)))
}

fn copyable(ctx: &RequestContext, text: String) -> Inline {
    Inline::Copyable { text, label: ctx.t("dev-copy"), done: ctx.t("dev-copied") }
}

fn subpage(ctx: &RequestContext, title: String) -> Page {
    Page::new("developers", title).breadcrumb(PATH, ctx.t("menu-developers"))
}

fn form(ctx: &RequestContext, action: &str, fields: Vec<Field>, button: &str) -> Form {
    Form::new(action, fields, ctx.t(button)).back(ctx, PATH)
}

/// Executes a command that stores a secret, and shows the secret in the response. A redirect would lose it.
async fn submit_and_reveal(ctx: &RequestContext, command: Command, secret: String, form: Page) -> PageResult {
    let title = ctx.t(&format!("did-{}", command.name().replace('_', "-")));
    if let Err(refusal) = ctx.submit(command, ctx.current_user()?.user.actor("")).await? {
        return preview::refused(ctx, form, &refusal);
    }
    ctx.latest_view().await;

    let secret = Section::Properties(vec![Property::new(ctx.t("dev-secret"), copyable(ctx, secret))]);
    Ok(subpage(ctx, title)
        .button(Button::new(PATH, ctx.t("continue")).primary())
        .block(Alert::new(Severity::Ok, ctx.t("dev-secret-once")))
        .block(Card::untitled().section(secret))
        .into())
}

//! Lists, adds and changes a registrar's webhook endpoints.

use super::{deliveries, form, own_registrar, submit_and_reveal, subpage, tab_page};
use crate::{
    auth::login::require_step_up,
    components::{Button, Card, Cell, Column, Form, Inline, Page, Property, Section, Severity, Shape, Table},
    forms::{Choices, Text, form},
    inbox::{Due, Inbox, Task, TaskKind},
    layout::object_page::ObjectPage,
    page_error::PageError,
    page_response::PageResult,
    request_context::RequestContext,
    review::preview,
};
use operations::{operation::Prepared, webhook::WebhookTarget};
use registry::{
    Command,
    types::url,
    webhook::{
        self, Webhook, WebhookDelete, WebhookDelivery, WebhookRetry, WebhookRotate, WebhookTest, event::TYPES,
    },
};

pub(super) const PATH: &str = "/developers/webhooks";
pub(super) const LIST_PATH: &str = "/webhooks";
/// An endpoint's own page has all of its deliveries.
const DELIVERIES_SHOWN: usize = 100;

form! {
    struct EndpointForm {
        url: Text => label("URL".into()).input("url").required(),
        event_types: Choices = "dev-events"
            => select(TYPES.iter().map(|word| (word.to_string(), word.to_string()))).hint("dev-events-hint"),
    }
}

form! {
    /// [`ObjectPage`] adds this field to the form of each action.
    struct ActionForm {
        action as "form": Text,
    }
}

pub(super) fn path(endpoint: &Webhook) -> String {
    format!("{PATH}/{}", webhook::id_text(endpoint.id))
}

pub(super) fn find(ctx: &RequestContext) -> Result<Webhook, PageError> {
    let id = webhook::parse_id(ctx.path.get("id")).ok_or(PageError::NotFound)?;
    webhook::by_id(&ctx.view, own_registrar(ctx)?, id)?.ok_or(PageError::NotFound)
}

pub(super) fn whole_url(ctx: &RequestContext, endpoint: &Webhook) -> Result<String, PageError> {
    Ok(ctx.panel.services.webhook_url(&ctx.view, endpoint)?)
}

fn status(ctx: &RequestContext, endpoint: &Webhook) -> Inline {
    if endpoint.disabled.is_some() {
        Inline::Status(Severity::Error, Shape::Square, ctx.t("dev-webhook-disabled"))
    } else if endpoint.deliveries.iter().any(WebhookDelivery::has_failed) {
        Inline::warning(ctx.t("dev-webhook-failing"))
    } else {
        Inline::ok(ctx.t("active"))
    }
}

fn event_types(ctx: &RequestContext, endpoint: &Webhook) -> String {
    if endpoint.event_types.is_empty() { ctx.t("dev-events-all") } else { endpoint.event_types.join(", ") }
}

pub fn list(ctx: &RequestContext) -> Result<Page, PageError> {
    let endpoints = webhook::of_registrar(&ctx.view, own_registrar(ctx)?)?;
    let mut page = tab_page(ctx, "webhooks", Button::new(PATH, ctx.t("dev-webhook-add")))?
        .block(card(ctx, &endpoints)?.title(String::new()));
    page.blocks.extend(deliveries::card(ctx, &endpoints, DELIVERIES_SHOWN)?.map(Into::into));
    Ok(page)
}

pub(super) fn card(ctx: &RequestContext, endpoints: &[Webhook]) -> Result<Card, PageError> {
    let card = Card::new("webhooks", ctx.t("menu-webhooks")).hint(ctx.t("dev-webhooks-hint"));
    let columns = vec![
        Column::key(ctx.t("dev-endpoint")),
        Column::new(ctx.t("dev-events")).secondary(),
        Column::new(ctx.t("status")),
        Column::new(ctx.t("dev-actions")).untitled().secondary(),
    ];
    let mut table = Table::new(ctx.t("menu-webhooks"), columns);
    for endpoint in endpoints {
        let action = main_action(endpoint);
        table.push(vec![
            Cell::from(Inline::object_link(path(endpoint), whole_url(ctx, endpoint)?.as_str())),
            event_types(ctx, endpoint).into(),
            status(ctx, endpoint).into(),
            Inline::button(format!("{}?form={action}", path(endpoint)), ctx.t(&format!("dev-do-{action}")))
                .into(),
        ]);
    }
    Ok(card.section(table.or_text(ctx.t("dev-webhooks-none"))))
}

fn main_action(endpoint: &Webhook) -> &'static str {
    if endpoint.disabled.is_some() || !endpoint.has_room() { "retry" } else { "test" }
}

pub fn create_page(ctx: &RequestContext) -> Result<Page, PageError> {
    require_step_up(ctx, PATH)?;
    let form = form(ctx, PATH, EndpointForm::fields(ctx), "dev-webhook-add");
    Ok(subpage(ctx, ctx.t("dev-webhook-add")).form(form))
}

pub async fn create(ctx: RequestContext) -> PageResult {
    require_step_up(&ctx, PATH)?;
    let services = &ctx.panel.services;
    let page = create_page(&ctx)?;
    let EndpointForm { url, event_types } = EndpointForm::parse(&ctx)?;
    if WebhookTarget::parse(&url, &services.control.webhooks_config()).is_err() {
        return Err(page.error_at("url", ctx.t("dev-url-invalid")));
    }

    let create = services.prepare_webhook(&url, &event_types)?;
    let secret = services.webhook_secret_text(&create.secret)?;
    submit_and_reveal(&ctx, Command::WebhookCreate(Box::new(create)), secret, page).await
}

pub fn page(ctx: &RequestContext) -> Result<Page, PageError> {
    let endpoint = &find(ctx)?;
    let properties = vec![
        Property::new("URL".into(), Inline::Code(whole_url(ctx, endpoint)?)),
        Property::new("ID".into(), Inline::Code(webhook::id_text(endpoint.id))),
        Property::new(ctx.t("dev-events"), event_types(ctx, endpoint)),
    ];
    let mut page = subpage(ctx, url::host(&endpoint.url).into())
        .status(status(ctx, endpoint))
        .block(Card::untitled().section(Section::Properties(properties)));
    page.blocks.extend(deliveries::card(ctx, std::slice::from_ref(endpoint), usize::MAX)?.map(Into::into));

    let main = main_action(endpoint);
    let mut object = ObjectPage::new(ctx, page, path(endpoint));
    for action in ["test", "retry", "rotate", "delete"] {
        let title = ctx.t(&format!("dev-do-{action}"));
        let text = ctx.t(&format!("dev-do-{action}-text"));
        let form = Form::new(path(endpoint), Vec::new(), title.clone()).destructive(action == "delete");
        if action == main {
            object.primary_form(action, title, text, form);
        } else if action != "test" {
            object.form(action, title, text, form);
        }
    }
    Ok(object.finish())
}

pub async fn act(ctx: RequestContext) -> PageResult {
    let endpoint = find(&ctx)?;
    let page = page(&ctx)?;
    let id = endpoint.id;
    let here = path(&endpoint);
    let ActionForm { action } = ActionForm::parse(&ctx)?;
    let (command, to) = match action.as_str() {
        "test" => (Command::WebhookTest(WebhookTest { id }), here.as_str()),
        "retry" => (Command::WebhookRetry(WebhookRetry { id, event: None }), here.as_str()),
        "delete" => (Command::WebhookDelete(WebhookDelete { id }), LIST_PATH),
        "rotate" => {
            require_step_up(&ctx, &format!("{here}?form=rotate"))?;
            return Box::pin(rotate(&ctx, id, page)).await;
        }
        _ => return Err(PageError::NotFound),
    };
    preview::execute(&ctx, Prepared::new(command), to, page).await
}

async fn rotate(ctx: &RequestContext, id: u64, form: Page) -> PageResult {
    let secret = ctx.panel.services.generate_webhook_secret()?;
    let text = ctx.panel.services.webhook_secret_text(&secret)?;
    submit_and_reveal(ctx, Command::WebhookRotate(Box::new(WebhookRotate { id, secret })), text, form).await
}

/// Endpoints that are disabled.
pub fn tasks(ctx: &RequestContext, inbox: &mut Inbox<'_>) -> Result<(), PageError> {
    let Some(registrar) = super::registrar_for_tasks(ctx) else { return Ok(()) };
    let disabled =
        webhook::of_registrar(&ctx.view, registrar)?.into_iter().filter(|it| it.disabled.is_some());
    let kind = TaskKind { key: "webhook", icon: "code", tab: "webhooks", list: LIST_PATH };
    inbox.add(kind, disabled.map(|endpoint| (Due::Now, endpoint)), |endpoint| {
        Ok(Task::new(url::host(&endpoint.url), path(&endpoint), ctx.t("dev-webhook-task")))
    })
}

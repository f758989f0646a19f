//! Lists, creates and revokes a registrar's API tokens.

use super::{form, own_registrar, submit_and_reveal, subpage, tab_page};
use crate::{
    auth::login::require_step_up,
    components::{Button, Card, Cell, Column, Inline, Line, Page, Severity, Table},
    forms::{
        Choices, FieldBuilder, FieldType, Invalid, Number, Optional, Options, OrShow, Parsed, Text, form,
    },
    inbox::{Due, Inbox, Task, TaskKind},
    page_error::PageError,
    page_response::PageResult,
    pages::auth::roles,
    request_context::{Params, RequestContext},
    review::preview,
};
use operations::{
    auth::{CreateApiToken, RevokeApiToken},
    values::DateTime,
};
use registry::{
    RegistrarId,
    auth::{
        Permission,
        api_token::{self, ApiToken},
    },
    registrar,
};

pub(super) const PATH: &str = "/developers/tokens";
const LIST_PATH: &str = "/api-tokens";
const LIFETIMES_DAYS: [u16; 4] = [30, 90, 365, 730];
/// So long before its expiry, a token is marked.
const WARNING_DAYS: u16 = 14;

form! {
    struct TokenForm(ctx, scopes: Options, lifetimes: Options) {
        name: Text => hint("dev-token-name-hint").required(),
        scopes: Scopes = "dev-scopes"
            => select(scopes).or(if ctx.form.has("name") { "" } else { Permission::DomainRead.as_str() }),
        days: Optional<Number<u16>> = "expires" => select(lifetimes).or(api_token::LIFETIME_DEFAULT_DAYS),
    }
}

/// At least one scope. To the rule, no scopes mean all of them.
enum Scopes {}

impl FieldType for Scopes {
    type Value = Vec<String>;

    fn widget(field: FieldBuilder<'_>) -> FieldBuilder<'_> {
        Choices::widget(field)
    }

    fn parse(form: &Params, name: &str) -> Parsed<Vec<String>> {
        if form.has(name) { Choices::parse(form, name) } else { Err(Invalid("dev-scopes-none")) }
    }
}

pub fn list(ctx: &RequestContext) -> Result<Page, PageError> {
    let page = tab_page(ctx, "api-tokens", Button::new(PATH, ctx.t("dev-token-create")))?;
    Ok(page.block(card(ctx, own_registrar(ctx)?)?.title(String::new())))
}

pub(super) fn card(ctx: &RequestContext, registrar: RegistrarId) -> Result<Card, PageError> {
    let columns = vec![
        Column::key(ctx.t("name")),
        Column::new(ctx.t("dev-creator")).secondary(),
        Column::new(ctx.t("dev-scopes")).secondary(),
        Column::new(ctx.t("dev-last-used")).secondary(),
        Column::new(ctx.t("expires")),
        Column::new(ctx.t("dev-actions")).untitled().narrow(),
    ];
    let mut table = Table::new(ctx.t("menu-api-tokens"), columns);
    for token in api_token::of_registrar(&ctx.view, registrar)?.iter().rev() {
        let scopes: Vec<&str> =
            token.effective_scopes(&ctx.view)?.into_iter().map(Permission::as_str).collect();
        let scopes =
            if scopes.len() == api_token::SCOPES.len() { ctx.t("dev-scopes-all") } else { scopes.join(", ") };
        table.push(vec![
            Cell::from(Line::from(token.name.as_str()).and(Inline::CodeBelow(token.masked_secret()))),
            creator(ctx, token)?.into(),
            scopes.into(),
            token.last_used.map_or_else(|| ctx.t("dev-never"), |at| ctx.texts.date(at)).into(),
            expiry(ctx, token).into(),
            Inline::button(format!("{PATH}/{}", token.id), ctx.t("dev-token-revoke")).into(),
        ]);
    }

    let card = Card::new("tokens", ctx.t("menu-api-tokens")).hint(ctx.t("dev-tokens-hint"));
    Ok(card.section(table.or_text(ctx.t("dev-tokens-none"))))
}

/// Registrars don't learn the names of staff.
fn creator(ctx: &RequestContext, token: &ApiToken) -> Result<String, PageError> {
    let user = registry::auth::user_by_name(&ctx.view, token.creator.as_deref().unwrap_or_default())?;
    Ok(user.filter(|user| user.registrar.is_some()).map_or_else(|| ctx.t("by-registry"), |user| user.name))
}

fn expiry(ctx: &RequestContext, token: &ApiToken) -> Inline {
    let now = ctx.state_time();
    if token.expires <= now {
        Inline::Tag(Severity::Error, ctx.t("dev-token-expired"))
    } else if token.expires <= now.plus_days(WARNING_DAYS) {
        Inline::warning(ctx.texts.relative_time(now, token.expires))
    } else {
        Inline::Text(ctx.texts.date(token.expires))
    }
}

pub fn create_page(ctx: &RequestContext) -> Result<Page, PageError> {
    require_step_up(ctx, PATH)?;
    let label = |scope: Permission| match scope {
        Permission::RegistrarAccess => ctx.t("dev-scope-webhooks"),
        Permission::ContactReveal => ctx.t("dev-scope-personal-data"),
        _ => roles::permission_label(ctx, scope),
    };
    let scopes = api_token::grantable_scopes(&ctx.view, Some(ctx.current_user()?.user.name.as_str()))?;
    let scopes = scopes.into_iter().map(|scope| (scope.to_string(), format!("{} ({scope})", label(scope))));
    let lifetimes = LIFETIMES_DAYS
        .map(|days| (days.to_string(), ctx.t_args("dev-in-days", &[("n", i64::from(days).into())])));
    let fields = TokenForm::fields(ctx, scopes.collect(), lifetimes.into());
    Ok(subpage(ctx, ctx.t("dev-token-create")).form(form(ctx, PATH, fields, "dev-token-create")))
}

pub async fn create(ctx: RequestContext) -> PageResult {
    require_step_up(&ctx, PATH)?;
    let page = create_page(&ctx)?;
    let TokenForm { name, scopes, days } = TokenForm::parse(&ctx).or_show(&page)?;
    let registrar = registrar::handle_of(&ctx.view, own_registrar(&ctx)?)?;
    let expires = days.map(|days| DateTime(ctx.panel.services.backend.now().plus_days(days)));
    let request = CreateApiToken { registrar, name, scopes, expires };
    let (secret, prepared) = request.generate(Some(ctx.current_user()?.token))?;
    submit_and_reveal(&ctx, prepared.command, secret.expose().into(), page).await
}

fn find(ctx: &RequestContext) -> Result<ApiToken, PageError> {
    let own = api_token::of_registrar(&ctx.view, own_registrar(ctx)?)?;
    own.into_iter().find(|token| token.id.to_string() == ctx.path.get("id")).ok_or(PageError::NotFound)
}

pub fn revoke_page(ctx: &RequestContext) -> Result<Page, PageError> {
    let token = find(ctx)?;
    let form = form(ctx, &format!("{PATH}/{}", token.id), Vec::new(), "dev-token-revoke");
    Ok(subpage(ctx, ctx.t_args("dev-token-revoke-title", &[("name", token.name.into())]))
        .subtitle(ctx.t("dev-token-revoke-text"))
        .form(form.destructive(true)))
}

pub async fn revoke(ctx: RequestContext) -> PageResult {
    let token = find(&ctx)?;
    let page = revoke_page(&ctx)?;
    let request =
        RevokeApiToken { registrar: registrar::handle_of(&ctx.view, token.registrar)?, name: token.name };
    preview::execute(&ctx, request, LIST_PATH, page).await
}

/// The warning for whoever removes a user who has created tokens.
pub fn removal_warning(ctx: &RequestContext, user: &str) -> Result<Option<String>, PageError> {
    let mut names = Vec::new();
    for token in api_token::created_by(&ctx.view, user, ctx.state_time())? {
        names.push(format!("{} ({})", token.name, registrar::handle_of(&ctx.view, token.registrar)?));
    }
    Ok((!names.is_empty()).then(|| ctx.t_args("dev-tokens-of-user", &[("names", names.join(", ").into())])))
}

/// Tokens that expire soon.
pub fn tasks(ctx: &RequestContext, inbox: &mut Inbox<'_>) -> Result<(), PageError> {
    let Some(registrar) = super::registrar_for_tasks(ctx) else { return Ok(()) };
    let soon = ctx.state_time()..ctx.state_time().plus_days(WARNING_DAYS);
    let expiring =
        api_token::of_registrar(&ctx.view, registrar)?.into_iter().filter(|it| soon.contains(&it.expires));
    let kind = TaskKind { key: "api-token", icon: "key", tab: "api-tokens", list: LIST_PATH };
    inbox.add(kind, expiring.map(|token| (Due::At(token.expires), token.name)), |name| {
        Ok(Task::new(name, LIST_PATH, ctx.t("dev-token-task")))
    })
}

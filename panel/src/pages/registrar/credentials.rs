//! For staff: all that lets somebody act as a registrar, and the API tokens that have outlived their makers' access.

use crate::{
    components::{Card, Cell, Column, Inline, Line, Page, Severity, Table},
    history::author_label,
    inbox::{Due, Inbox, Task, TaskKind},
    page_error::PageError,
    page_response::PageResult,
    pages::{self, registrar_link},
    request_context::RequestContext,
    review::preview::{self, Dialog},
    routes::can_open,
};
use operations::{
    Query,
    auth::RevokeApiToken,
    registrar::{CredentialView, ListCredentials},
};
use registry::{auth::api_token, registrar, registrar::CredentialKind};

const ORPHANED_PATH: &str = "/orphaned-tokens";

fn path(handle: &str) -> String {
    format!("{}/credentials", pages::registrar::path(handle))
}

fn revoke_path(handle: &str, token: u64) -> String {
    format!("{}/tokens/{token}/revoke", pages::registrar::path(handle))
}

pub async fn show(ctx: RequestContext) -> PageResult {
    let (id, found) = pages::registrar::find(&ctx)?;
    let all = ListCredentials { registrar: found.handle.clone() }.run(&ctx.operation_context()?).await?;
    let revocable =
        if can_open(&ctx, ORPHANED_PATH) { api_token::of_registrar(&ctx.view, id)? } else { Vec::new() };

    let title = ctx.t("credentials");
    let columns = vec![
        Column::key(ctx.t("kind")),
        Column::new(ctx.t("name")),
        Column::new(ctx.t("dev-creator")),
        Column::new(ctx.t("credentials-made")).secondary(),
        Column::new(ctx.t("expires")).secondary(),
        Column::new(ctx.t("dev-actions")).untitled().narrow(),
    ];
    let mut table = Table::new(title.clone(), columns);
    for credential in &all {
        let is_token = credential.kind == CredentialKind::Token;
        let token = revocable.iter().find(|token| is_token && token.name == credential.name);
        let revoke =
            token.map(|it| Inline::button(revoke_path(&found.handle, it.id), ctx.t("dev-token-revoke")));
        table.push(vec![
            Cell::from(ctx.t(&format!("credentials-kind-{}", credential.kind))),
            Inline::Code(credential.name.clone()).into(),
            maker(&ctx, credential).into(),
            credential.made.map(|at| ctx.texts.date_time(at.0)).into(),
            credential.expires.map(|at| ctx.texts.date(at.0)).into(),
            Line::from(revoke).into(),
        ]);
    }

    let page =
        Page::new("registrars", title).breadcrumb(pages::registrar::path(&found.handle), found.profile.name);
    Ok(page.subtitle(ctx.t("credentials-lede")).block(Card::untitled().section(table)).into())
}

fn maker(ctx: &RequestContext, credential: &CredentialView) -> Line {
    let Some(by) = &credential.author else { return Inline::Muted(ctx.t("not-known")).into() };
    let tag = credential.made_by_staff.then(|| Inline::Tag(Severity::Warn, ctx.t("credentials-by-staff")));
    Line::from(author_label(ctx, by)).and(tag)
}

/// The review of a token's revocation.
pub async fn revoke(ctx: RequestContext) -> PageResult {
    let (id, found) = pages::registrar::find(&ctx)?;
    let mut tokens = api_token::of_registrar(&ctx.view, id)?.into_iter();
    let token = tokens.find(|token| token.id.to_string() == ctx.path.get("id")).ok_or(PageError::NotFound)?;

    let title = ctx.t_args("dev-token-revoke-title", &[("name", token.name.clone().into())]);
    let to = match can_open(&ctx, "/registrars/{handle}/credentials") {
        true => path(&found.handle),
        false => ORPHANED_PATH.to_owned(),
    };
    let dialog = Dialog::new(title, ctx.t("dev-token-revoke"), to)
        .explain(ctx.t("dev-token-revoke-text"))
        .destructive(true);
    preview::propose(&ctx, RevokeApiToken { registrar: found.handle, name: token.name }, dialog, None).await
}

pub fn orphaned(ctx: &RequestContext) -> Result<Page, PageError> {
    let title = ctx.t("orphaned-tokens");
    let columns = vec![
        Column::key(ctx.t("name")),
        Column::new(ctx.t("registrar")),
        Column::new(ctx.t("dev-creator")),
        Column::new(ctx.t("dev-last-used")).secondary(),
        Column::new(ctx.t("dev-actions")).untitled().narrow(),
    ];
    let mut table = Table::new(title.clone(), columns);
    for token in api_token::orphaned(&ctx.view, ctx.state_time())? {
        let handle = registrar::handle_of(&ctx.view, token.registrar)?;
        table.push(vec![
            Cell::from(token.name),
            registrar_link(ctx, &handle).into(),
            token.creator.into(),
            token.last_used.map_or_else(|| ctx.t("dev-never"), |at| ctx.texts.date(at)).into(),
            Inline::button(revoke_path(&handle, token.id), ctx.t("dev-token-revoke")).into(),
        ]);
    }

    let card = Card::untitled().section(table.or_text(ctx.t("orphaned-tokens-none")));
    Ok(Page::new("registrars", title).subtitle(ctx.t("orphaned-tokens-lede")).block(card))
}

/// The tokens whose secrets somebody has seen who no longer may make one.
pub fn tasks(ctx: &RequestContext, inbox: &mut Inbox<'_>) -> Result<(), PageError> {
    if !can_open(ctx, ORPHANED_PATH) {
        return Ok(());
    }
    let all =
        api_token::orphaned(&ctx.view, ctx.state_time())?.into_iter().map(|token| (Due::Anytime, token));
    let kind = TaskKind { key: "orphaned-token", icon: "key", tab: "registrars", list: ORPHANED_PATH };
    inbox.add(kind, all, |token| {
        let handle = registrar::handle_of(&ctx.view, token.registrar)?;
        let args = [("name", token.creator.unwrap_or_default().into())];
        let subject = format!("{} ({handle})", token.name);
        Ok(Task::new(subject, revoke_path(&handle, token.id), ctx.t_args("orphaned-token-task", &args)))
    })
}

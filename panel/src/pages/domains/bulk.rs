//! One action for many domains, which are typed, pasted, or selected in a list.

use super::actions::{self, ACTIONS, DomainAction};
use crate::{
    bulk_preview::{self, BulkProposal},
    components::{Button, Field, FieldKind, Form, Page},
    page_error::PageError,
    page_response::{PageResponse, PageResult},
    preview,
    request_context::RequestContext,
};
use registry::{Command, DomainName, auth::Permission, domain};

/// The other actions need details for each domain.
const BULK_ACTIONS: [DomainAction; 8] = [
    DomainAction::Renew,
    DomainAction::Hold,
    DomainAction::Release,
    DomainAction::Lock,
    DomainAction::Unlock,
    DomainAction::Approve,
    DomainAction::Reject,
    DomainAction::Delete,
];

fn allowed_actions(ctx: &RequestContext) -> impl Iterator<Item = (DomainAction, &'static str)> {
    let (writes, holds) =
        (ctx.has_permission(Permission::DomainWrite), ctx.has_permission(Permission::DomainHold));
    let may = move |action: DomainAction| {
        writes || (holds && matches!(action, DomainAction::Hold | DomainAction::Release))
    };
    ACTIONS
        .into_iter()
        .map(|(action, word, _)| (action, word))
        .filter(move |(action, _)| BULK_ACTIONS.contains(action) && may(*action))
}

fn page(ctx: &RequestContext) -> Page {
    let sent = |name: &str| if ctx.form.has(name) { ctx.form.get(name) } else { ctx.query.get(name) };
    let chosen: Vec<&str> = ctx.query.all("pick").collect();
    let names = if chosen.is_empty() { sent("names").to_owned() } else { chosen.join("\n") };
    let choice =
        allowed_actions(ctx).map(|(_, word)| (word.to_owned(), ctx.t(&format!("many-{word}")))).collect();
    let years = (1..=10).map(|n: i64| (n.to_string(), ctx.t_args("years", &[("n", n.into())]))).collect();
    let mut fields = vec![
        Field::new("names", ctx.t("names"), names)
            .kind(FieldKind::TextArea(6))
            .hint(ctx.t("many-hint"))
            .required(),
        Field::new("act", ctx.t("many-what"), sent("act")).kind(FieldKind::Select(choice)),
    ];
    if ctx.has_permission(Permission::DomainWrite) {
        fields.push(Field::new("years", ctx.t("many-years"), sent("years")).kind(FieldKind::Select(years)));
    }
    if ctx.is_staff() {
        let reason = Field::new("reason", ctx.t("reason"), ctx.form.get("reason"));
        fields.push(reason.hint(ctx.t("reason-hint")).required());
    }
    let form = Form {
        action: "/bulk".into(),
        fields,
        button: ctx.t("see-the-plan"),
        hint: ctx.t("nothing-changes-yet"),
        back: Some(Button::new("/domains", ctx.t("back"))),
        ..Form::default()
    };
    Page::new("domains", ctx.t("many-title"))
        .breadcrumb("/domains", ctx.t("menu-domains"))
        .subtitle(ctx.t_args("names-at-a-time", &[("n", (bulk_preview::NAMES_MAX as u64).into())]))
        .block(preview::form_card(form))
}

pub async fn form(ctx: RequestContext) -> PageResult {
    Ok(page(&ctx).into())
}

pub async fn submit(ctx: RequestContext) -> PageResult {
    let refused = |message| {
        let page = page(&ctx);
        Ok(PageResponse::form_error(page, message))
    };
    let Some((action, word)) = allowed_actions(&ctx).find(|(_, word)| *word == ctx.form.get("act")) else {
        return refused(ctx.t("many-what").into());
    };
    let words = crate::pasted_domain_names::parse(&ctx, ctx.form.get("names"));
    let names = match words.and_then(|words| bulk_preview::normalize_names(&ctx, words)) {
        Ok(names) => names,
        Err(message) => return refused(message),
    };
    let latest = RequestContext { view: ctx.latest_view().await, ..ctx.clone() };
    let (mut commands, mut missing) = (Vec::new(), Vec::new());
    for (name, stored) in &names {
        match command_for(&latest, action, stored).await? {
            Some(command) => commands.push((name.clone(), command)),
            None => missing.push(name.clone()),
        }
    }
    let n = [("n", (names.len() as u64).into())];
    let batch = BulkProposal {
        title: ctx.t_args(&format!("many-{word}-title"), &n),
        button: ctx.t(&format!("many-{word}")),
        reason: ctx.form.get("reason").into(),
        destructive: action.is_destructive(),
        back: "/bulk".into(),
        commands,
        missing,
    };
    bulk_preview::preview(&ctx, batch).await
}

/// The command for one name. `None`: it is not registered.
async fn command_for(
    ctx: &RequestContext,
    action: DomainAction,
    stored: &str,
) -> Result<Option<Command>, PageError> {
    let Ok(name) = DomainName::parse(stored) else { return Ok(None) };
    let Some(domain) = domain::find_effective(&ctx.view, &name)? else { return Ok(None) };
    Ok(Some(actions::prepare(ctx, action, &name, &domain).await??.command))
}

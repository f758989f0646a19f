//! Freezes a registrar, and lifts the freeze.

use super::path;
use crate::{
    components::{Alert, Banner, Block, Button, Form, Inline, Line, Page, Severity},
    forms::{Checkbox, Reason, form},
    inbox::{Due, Inbox, Task, TaskKind},
    list_query::ListQuery,
    page_error::PageError,
    page_response::{PageResponse, PageResult},
    pages::{self, audit::journal::SELECTION},
    request_context::RequestContext,
    review::preview::{self, Dialog},
    routes::can_open,
};
use data_encoding::BASE64URL_NOPAD;
use operations::{
    registrar::{FreezeRegistrar, UnfreezeRegistrar},
    values::Secret,
};
use registry::{
    RegistrarId,
    auth::Permission,
    registrar::{self, Registrar, Suspension},
    view::paged_lists,
};

form! {
    struct UnfreezeForm(ctx) {
        replace: Checkbox = "unfreeze-replace" => value("yes")
            .only_if(ctx.has_permission(Permission::RegistrarAccess)),
        reason: Reason => hint("reason-hint"),
    }
}

fn may_freeze(ctx: &RequestContext) -> bool {
    let permission = if ctx.is_staff() { Permission::RegistrarManage } else { Permission::UserManage };
    ctx.has_permission(permission)
}

/// Leads to the review of a freeze. `None`: the user can't order one.
pub fn button(ctx: &RequestContext, registrar: &Registrar) -> Option<Button> {
    // A suspended registrar's users can't issue any command.
    let is_possible = !registrar.is_frozen() && (ctx.is_staff() || registrar.suspended.is_none());
    let button = Button::new(format!("{}/freeze", path(&registrar.handle)), ctx.t("registrar-freeze"));
    (is_possible && may_freeze(ctx)).then(|| button.icon("pause").destructive())
}

/// The button of the audit log, while it selects the changes of one registrar. The freeze then leads back to them.
pub fn selection_button(ctx: &RequestContext) -> Result<Option<Button>, PageError> {
    let tenant = ctx.tenant()?;
    let found =
        registrar::by_handle(&ctx.view, ctx.query.get("registrar"))?.filter(|(id, _)| tenant.covers(*id));
    let mut freeze = found.and_then(|(_, found)| button(ctx, &found));
    if let Some(freeze) = &mut freeze {
        freeze.href += &ListQuery::new("", &SELECTION, &ctx.query).url(&[]);
    }
    Ok(freeze)
}

pub fn banner(ctx: &RequestContext, registrar: &Registrar, freeze: &Suspension) -> Banner {
    let since = ctx.t_args("frozen-since", &[("date", ctx.texts.date_time(freeze.since).into())]);
    let lift = Button::new(format!("{}/unfreeze", path(&registrar.handle)), ctx.t("registrar-unfreeze"));
    let text = if freeze.note.is_empty() { ctx.t("frozen-text") } else { freeze.note.clone() };
    Banner::new(Severity::Error, since, text).button(may_freeze(ctx).then_some(lift))
}

/// Only staff can end a freeze, and they may not know of one that an owner has ordered.
pub fn tasks(ctx: &RequestContext, inbox: &mut Inbox<'_>) -> Result<(), PageError> {
    if !ctx.is_staff() || !may_freeze(ctx) || !can_open(ctx, "/registrars/{handle}") {
        return Ok(());
    }
    let kind = TaskKind { key: "freeze", icon: "pause", tab: "registrars", list: "/registrars" };
    for (_, found) in registrar::all(&ctx.view)? {
        let Some(freeze) = found.suspended.filter(|it| it.is_freeze) else { continue };
        let details = ctx.t_args("frozen-since", &[("date", ctx.texts.date_time(freeze.since).into())]);
        inbox.add_one(kind, Due::Now, Task::new(found.profile.name, path(&found.handle), details));
    }
    Ok(())
}

/// A freeze is urgent, so its review has no form before it.
pub async fn review(ctx: RequestContext) -> PageResult {
    let (id, registrar) = pages::registrar::find(&ctx)?;
    if !ctx.tenant()?.covers(id) {
        return Err(PageError::NotFound);
    }
    let done = match () {
        () if ctx.query.has("registrar") => ListQuery::new("/journal", &SELECTION, &ctx.query).url(&[]),
        () if ctx.has_permission(Permission::RegistrarRead) => path(&registrar.handle),
        () => "/".to_owned(),
    };
    if registrar.is_frozen() {
        return Ok(PageResponse::Redirect(done));
    }

    let title = ctx.t_args("registrar-freeze-title", &[("name", registrar.profile.name.as_str().into())]);
    let text = ctx.t(if ctx.is_staff() { "registrar-freeze-text" } else { "registrar-freeze-own-text" });
    let dialog = Dialog::new(title, ctx.t("registrar-freeze"), done).explain(text).destructive(true);
    let request = FreezeRegistrar { handle: registrar.handle.clone(), note: String::new() };
    preview::propose(&ctx, request, dialog, None).await
}

/// Tells staff if the registrar can't be mailed about its freeze.
pub fn review_warning(ctx: &RequestContext, handle: &str) -> Result<Option<Block>, PageError> {
    let (id, _) = registrar::by_handle(&ctx.view, handle)?.ok_or(PageError::NotFound)?;
    let address = registry::mail::registrar_address::find(&ctx.view, id, ctx.state_time())?;
    let is_needed = ctx.is_staff() && address.is_none();
    Ok(is_needed.then(|| Alert::new(Severity::Warn, ctx.t("freeze-no-address")).into()))
}

/// How many transfers away from a registrar wait for their deadline.
fn outgoing_transfers(ctx: &RequestContext, id: RegistrarId) -> Result<usize, PageError> {
    let mut count = registry::contact::transfer::awaiting_answer(&ctx.view, id).count();
    for row in paged_lists::transfers(&ctx.view, Some(id)) {
        count += usize::from(row?.1.sponsor == id);
    }
    Ok(count)
}

pub fn unfreeze_page(ctx: &RequestContext) -> Result<Page, PageError> {
    let (id, registrar) = pages::registrar::find(ctx)?;
    let to = path(&registrar.handle);
    let name = registrar.profile.name.as_str();
    let mut page = Page::new("registrars", ctx.t_args("will-registrar-unfreeze", &[("name", name.into())]))
        .breadcrumb(to.as_str(), name)
        .subtitle(ctx.t("registrar-unfreeze-text"));
    if can_open(ctx, "/registrars/{handle}/credentials") {
        page = page.button(Button::new(format!("{to}/credentials"), ctx.t("credentials")).icon("key"));
    }

    let pending = outgoing_transfers(ctx, id)?;
    if pending > 0 {
        let text = Line::from(ctx.t_args("unfreeze-transfers", &[("n", pending.into())]));
        let link = can_open(ctx, "/transfers").then(|| Inline::link("/transfers", ctx.t("menu-transfers")));
        page = page.block(Alert::new(Severity::Warn, text.and(link)));
    }
    Ok(page.form(Form::review(ctx, format!("{to}/unfreeze"), UnfreezeForm::fields(ctx)).back(ctx, to)))
}

pub async fn unfreeze(ctx: RequestContext) -> PageResult {
    let page = unfreeze_page(&ctx)?;
    let (_, Registrar { handle, .. }) = pages::registrar::find(&ctx)?;
    let UnfreezeForm { replace, reason } = UnfreezeForm::parse(&ctx)?;

    // These are 16 characters, the most that plain EPP can send (RFC 5730, pwType).
    let password = replace.then(|| BASE64URL_NOPAD.encode(&random::bytes::<12>()));
    let text = ctx.t(if replace { "unfreeze-replaces" } else { "unfreeze-keeps" });
    let mut dialog =
        Dialog::new(page.title.clone(), ctx.t("registrar-unfreeze"), path(&handle)).explain(text);
    if let Some(password) = &password {
        dialog = dialog.reveal(ctx.t("epp-password"), password.as_str());
    }
    let request = UnfreezeRegistrar { handle, password: password.map(Secret::new), reason };
    preview::propose(&ctx, request, dialog, Some(page)).await
}

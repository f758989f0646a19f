//! Accounts of frequent requesters of registration data.

use crate::{
    components::{Button, Card, Cell, Column, Form, Inline, Page, Property, Section, Severity, Shape, Table},
    forms::{Email, FieldType, Filled, Invalid, Options, OrShow, Parsed, Reason, Text, form},
    layout::object_page::ObjectPage,
    page_error::PageError,
    page_response::PageResult,
    request_context::{Params, RequestContext},
    review::preview::{self, Dialog},
};
use operations::{
    disclosure::{CloseRequesterAccount, OpenRequesterAccount, SetRequesterToken},
    values::Secret,
};
use registry::{
    auth::Permission,
    disclosure::{self, RequesterAccount},
    tld::RequesterKind,
    types::dnssec::hex,
};

const LIST_PATH: &str = "/requesters";
const NEW_PATH: &str = "/requesters/new";
const TOKEN_BYTES: usize = 16;
const KINDS: [RequesterKind; 3] = [RequesterKind::Authority, RequesterKind::Csirt, RequesterKind::Dispute];

form! {
    struct AccountForm(ctx) {
        name: Text = "requester-name" => hint("requester-name-hint").required(),
        kind: Filled => select(kinds(ctx)),
        organisation: Text => hint("requester-organisation-hint").required(),
        person: Text = "requester-person" => required(),
        email: Email => required(),
    }
}

form! {
    /// What gives somebody access: a new token, and how staff checked who gets it.
    struct AccessForm(ctx) {
        token: Token = "requester-secret"
            => value(offered_token(ctx)).hint("requester-secret-hint").required(),
        reason: Reason => hint("requester-reason-hint"),
    }
}

form! {
    struct ClosingForm {
        reason: Reason => hint("reason-audit-hint"),
        act: Text => hidden("close"),
    }
}

/// A token like those that the form offers.
enum Token {}

impl FieldType for Token {
    type Value = Secret;

    fn parse(form: &Params, name: &str) -> Parsed<Secret> {
        let text = form.get(name);
        let is_valid = text.len() == 2 * TOKEN_BYTES && text.bytes().all(|byte| byte.is_ascii_hexdigit());
        is_valid.then(|| Secret::new(text.to_owned())).ok_or(Invalid("requester-secret-wrong"))
    }
}

/// The token that was sent, or else a new one.
fn offered_token(ctx: &RequestContext) -> String {
    match AccessForm::parse(ctx) {
        Ok(sent) => sent.token.expose().into(),
        Err(_) => hex(&random::bytes::<TOKEN_BYTES>()),
    }
}

fn path(name: &str) -> String {
    format!("{LIST_PATH}/{name}/change")
}

/// The first option is empty, so that nobody gets the access of an authority by omission.
fn kinds(ctx: &RequestContext) -> Options {
    let all = KINDS.map(|kind| (kind.to_string(), kind_label(ctx, kind)));
    [(String::new(), String::new())].into_iter().chain(all).collect()
}

pub fn kind_label(ctx: &RequestContext, kind: RequesterKind) -> String {
    ctx.t(&format!("who-{kind}"))
}

fn page(ctx: &RequestContext, title: String) -> Page {
    Page::new("disclosure", title).breadcrumb("/disclosure", ctx.t("menu-disclosure"))
}

pub fn list(ctx: &RequestContext) -> Result<Page, PageError> {
    let may_change = ctx.has_permission(Permission::DisclosureApprove);
    let columns = vec![
        Column::key(ctx.t("requester-name")),
        Column::new(ctx.t("organisation")),
        Column::new(ctx.t("kind")).secondary(),
        Column::new(ctx.t("state")),
        Column::new(ctx.t("since-when")).tertiary(),
    ];

    let row = |(name, account): (String, RequesterAccount)| {
        let state = match account.closed {
            Some(_) => Inline::Status(Severity::Idle, Shape::Square, ctx.t("requester-closed")),
            None => Inline::ok(ctx.t("active")),
        };
        let is_link = may_change && account.closed.is_none();
        vec![
            Cell::from(if is_link { Inline::object_link(path(&name), name) } else { Inline::Text(name) }),
            account.organisation.into(),
            kind_label(ctx, account.kind).into(),
            state.into(),
            ctx.texts.date(account.closed.unwrap_or(account.opened)).into(),
        ]
    };

    let table = Table::new(ctx.t("requesters"), columns)
        .with_rows(disclosure::list_accounts(&ctx.view)?.into_iter().map(row));
    let card = Card::untitled().section(table.or_text(ctx.t("requesters-none")));

    let mut page = page(ctx, ctx.t("requesters")).subtitle(ctx.t("requesters-lede")).block(card);
    if may_change {
        page = page.button(Button::new(NEW_PATH, ctx.t("requester-new")).icon("plus").primary());
    }
    Ok(page)
}

pub fn new_page(ctx: &RequestContext) -> Result<Page, PageError> {
    let form = Form::review(ctx, NEW_PATH, [AccountForm::fields(ctx), AccessForm::fields(ctx)].concat());
    Ok(page(ctx, ctx.t("requester-open")).breadcrumb(LIST_PATH, ctx.t("requesters")).form(form))
}

pub async fn create(ctx: RequestContext) -> PageResult {
    let page = new_page(&ctx)?;
    let AccountForm { name, kind, organisation, person, email } = AccountForm::parse(&ctx)?;
    let AccessForm { token, reason } = AccessForm::parse(&ctx).or_show(&page)?;
    let dialog = dialog(&ctx, "open", &name).back(NEW_PATH);
    let open = OpenRequesterAccount { name, kind, organisation, person, email, token, reason };
    preview::propose(&ctx, open, dialog, Some(page)).await
}

pub fn edit_page(ctx: &RequestContext) -> Result<Page, PageError> {
    let name = ctx.path.get("id");
    let account = disclosure::find_account(&ctx.view, name)?.filter(|account| account.closed.is_none());
    let account = account.ok_or(PageError::NotFound)?;
    let properties = vec![
        Property::new(ctx.t("requester-name"), Inline::Code(name.into())),
        Property::new(ctx.t("kind"), kind_label(ctx, account.kind)),
        Property::new(ctx.t("since-when"), ctx.texts.date(account.opened)),
    ];
    let page = page(ctx, account.organisation)
        .breadcrumb(LIST_PATH, ctx.t("requesters"))
        .status(Inline::ok(ctx.t("active")))
        .block(Card::untitled().section(Section::Properties(properties)));

    let mut object = ObjectPage::new(ctx, page, path(name));
    let replace = Form::review(ctx, path(name), AccessForm::fields(ctx));
    object.primary_form("replace", ctx.t("requester-replace"), String::new(), replace);
    let close = Form::review(ctx, path(name), ClosingForm::fields(ctx)).destructive(true);
    object.form("close", ctx.t("requester-close"), String::new(), close);
    Ok(object.finish())
}

pub async fn change(ctx: RequestContext) -> PageResult {
    let name = ctx.path.get("id").to_owned();
    let page = edit_page(&ctx)?;
    let ClosingForm { reason, act } = ClosingForm::parse(&ctx)?;
    if act == "close" {
        let dialog = dialog(&ctx, "close", &name).destructive(true);
        return preview::propose(&ctx, CloseRequesterAccount { name, reason }, dialog, Some(page)).await;
    }
    let AccessForm { token, reason } = AccessForm::parse(&ctx).or_show(&page)?;
    let dialog = dialog(&ctx, "replace", &name);
    preview::propose(&ctx, SetRequesterToken { name, token, reason }, dialog, Some(page)).await
}

fn dialog(ctx: &RequestContext, word: &str, name: &str) -> Dialog {
    let button = ctx.t(&format!("requester-{word}"));
    Dialog::new(format!("{button}: {name}"), button, LIST_PATH).back(path(name))
}

//! Accounts of frequent requesters of registration data.

use crate::{
    components::{
        Button, Card, Cell, Column, Field, FieldKind, Form, Inline, Line, Page, Property, Section, Severity,
        Shape, Table,
    },
    object_page::ObjectPage,
    page_error::PageError,
    page_response::{PageResponse, PageResult},
    preview::{self, Dialog},
    request_context::RequestContext,
};
use operations::{CloseRequesterAccount, OpenRequesterAccount, Secret, SetRequesterToken};
use registry::{
    auth::Permission,
    disclosure::{self, RequesterAccount},
    tld::RequesterKind,
    types::ds_and_dnskey::hex,
};

const LIST_PATH: &str = "/requesters";
const NEW_PATH: &str = "/requesters/new";
const TOKEN_BYTES: usize = 16;

fn path(name: &str) -> String {
    format!("{LIST_PATH}/{name}/change")
}

pub fn kind_label(ctx: &RequestContext, kind: RequesterKind) -> String {
    ctx.t(&format!("who-{kind}"))
}

fn page(ctx: &RequestContext, title: String) -> Page {
    Page::new("disclosure", title).breadcrumb("/disclosure", ctx.t("menu-disclosure"))
}

pub async fn list(ctx: RequestContext) -> PageResult {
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
            kind_label(&ctx, account.kind).into(),
            state.into(),
            ctx.texts.date(account.closed.unwrap_or(account.opened)).into(),
        ]
    };

    let table = Table::new(ctx.t("requesters"), columns)
        .with_rows(disclosure::list_accounts(&ctx.view)?.into_iter().map(row));
    let card = match table.is_empty() {
        true => Card::untitled().section(Line::from(ctx.t("requesters-none"))),
        false => Card::untitled().section(table),
    };

    let mut page = page(&ctx, ctx.t("requesters")).subtitle(ctx.t("requesters-lede")).block(card);
    if may_change {
        page = page.button(Button::new(NEW_PATH, ctx.t("requester-new")).icon("plus").primary());
    }
    Ok(page.into())
}

fn required_input(ctx: &RequestContext, name: &'static str, label: &str) -> Field {
    Field::new(name, ctx.t(label), ctx.form.get(name)).required()
}

/// The fields that give somebody access: a new token, and how staff checked who gets it.
fn access_fields(ctx: &RequestContext) -> Vec<Field> {
    let text = ctx.form.non_empty("token").filter(|_| token(ctx).is_some());
    let text = text.unwrap_or_else(|| hex(&ctx.panel.random_bytes::<TOKEN_BYTES>()));
    vec![
        Field::new("token", ctx.t("requester-secret"), text).hint(ctx.t("requester-secret-hint")).required(),
        required_input(ctx, "reason", "reason").hint(ctx.t("requester-reason-hint")),
    ]
}

/// The token in the form. `None`: it is not like those that the form offers.
fn token(ctx: &RequestContext) -> Option<Secret> {
    let text = ctx.form.get("token");
    let is_valid = text.len() == 2 * TOKEN_BYTES && text.bytes().all(|byte| byte.is_ascii_hexdigit());
    is_valid.then(|| Secret::new(text.to_owned()))
}

fn form(ctx: &RequestContext, action: String, fields: Vec<Field>) -> Form {
    Form { action, fields, button: ctx.t("see-the-plan"), ..Form::default() }
}

fn new_page(ctx: &RequestContext) -> Page {
    let kinds = [RequesterKind::Authority, RequesterKind::Csirt, RequesterKind::Dispute]
        .map(|who| (who.to_string(), kind_label(ctx, who)));
    let mut fields = vec![
        required_input(ctx, "name", "requester-name").hint(ctx.t("requester-name-hint")),
        required_input(ctx, "kind", "kind").kind(FieldKind::Select(kinds.into())),
        required_input(ctx, "organisation", "organisation"),
        required_input(ctx, "person", "requester-person"),
        required_input(ctx, "email", "email").kind(FieldKind::Input("email")),
    ];
    fields.extend(access_fields(ctx));
    page(ctx, ctx.t("requester-open"))
        .breadcrumb(LIST_PATH, ctx.t("requesters"))
        .block(preview::form_card(form(ctx, NEW_PATH.into(), fields)))
}

pub async fn new(ctx: RequestContext) -> PageResult {
    Ok(new_page(&ctx).into())
}

pub async fn create(ctx: RequestContext) -> PageResult {
    let form = &ctx.form;
    let page = new_page(&ctx);
    let Some(token) = token(&ctx) else {
        return Ok(PageResponse::field_error(page, "token", ctx.t("requester-secret-wrong")));
    };
    let open = OpenRequesterAccount {
        name: form.get("name").into(),
        kind: form.get("kind").into(),
        organisation: form.get("organisation").into(),
        person: form.get("person").into(),
        email: form.get("email").into(),
        token,
        reason: form.get("reason").into(),
    };
    preview::propose(&ctx, open, dialog(&ctx, "open", form.get("name")).back(NEW_PATH), Some(page)).await
}

fn edit_page(ctx: &RequestContext) -> Result<Page, PageError> {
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
    let replace = form(ctx, path(name), access_fields(ctx));
    object.primary_form("replace", ctx.t("requester-replace"), String::new(), replace);
    let close =
        form(ctx, path(name), vec![required_input(ctx, "reason", "reason"), Field::hidden("act", "close")]);
    object.form("close", ctx.t("requester-close"), String::new(), Form { destructive: true, ..close });
    Ok(object.finish())
}

pub async fn edit(ctx: RequestContext) -> PageResult {
    Ok(edit_page(&ctx)?.into())
}

pub async fn change(ctx: RequestContext) -> PageResult {
    let name = ctx.path.get("id").to_owned();
    let page = edit_page(&ctx)?;
    let reason = ctx.form.get("reason").to_owned();
    if ctx.form.get("act") == "close" {
        let dialog = dialog(&ctx, "close", &name).destructive(true);
        return preview::propose(&ctx, CloseRequesterAccount { name, reason }, dialog, Some(page)).await;
    }
    let Some(token) = token(&ctx) else {
        return Ok(PageResponse::field_error(page, "token", ctx.t("requester-secret-wrong")));
    };
    let dialog = dialog(&ctx, "replace", &name);
    preview::propose(&ctx, SetRequesterToken { name, token, reason }, dialog, Some(page)).await
}

fn dialog(ctx: &RequestContext, word: &str, name: &str) -> Dialog {
    let button = ctx.t(&format!("requester-{word}"));
    Dialog::new(format!("{button}: {name}"), button, LIST_PATH).back(path(name))
}

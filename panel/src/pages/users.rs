//! Users, their roles, and their credentials.

use super::{domains::history_table, roles};
use crate::{
    components::{
        Block, Button, Card, Cell, Column, Field, Form, Inline, Page, Property, Section, Severity, Shape,
        Table,
    },
    page_error::PageError,
    page_response::PageResult,
    preview::{self, Dialog, with_reason},
    request_context::RequestContext,
};
use operations::{AddUser, RemoveUser, Secret, SetUserCredentials, UpdateUser};
use registry::{
    audit::history::{ObjectKind, history},
    auth::{self, Permission, TotpSecret, User},
    registrar,
};

/// The length of a generated password, and its characters.
const PASSWORD_LEN: usize = 20;
const ALPHABET: &[u8] = b"abcdefghjkmnpqrstuvwxyzABCDEFGHJKLMNPQRSTUVWXYZ23456789";

fn path(name: &str) -> String {
    format!("/people/{name}")
}

pub async fn list(ctx: RequestContext) -> PageResult {
    let columns = vec![
        Column::key(ctx.t("user-name")),
        Column::new(ctx.t("role")),
        Column::new(ctx.t("last-used")).secondary(),
        Column::new(ctx.t("until-when")).tertiary(),
    ];
    let row = |user: &User| {
        let sessions = auth::sessions(&ctx.view, &user.name)?;
        let used = sessions.iter().map(|(_, session)| session.used).max();
        Ok::<_, PageError>(vec![
            Cell::from(Inline::object_link(path(&user.name), user.name.as_str())),
            roles::label(&ctx, user.role)?.into(),
            used.map(|at| ctx.texts.date_time(at)).into(),
            user.until.map(|at| ctx.texts.date(at)).into(),
        ])
    };
    let rows =
        auth::users_of_tenant(&ctx.view, ctx.registrar())?.iter().map(row).collect::<Result<Vec<_>, _>>()?;
    let title = ctx.t("menu-people");
    let mut page = Page::new("people", title.clone()).subtitle(ctx.t("people-lede"));
    if crate::routes::can_open(&ctx, "/roles") {
        page = page.button(Button::new("/roles", ctx.t("roles")).icon("key"));
    }
    if crate::routes::can_open(&ctx, "/people/new") {
        page = page.button(Button::new("/people/new", ctx.t("add-person")).icon("plus").primary());
    }
    Ok(page.block(Card::untitled().section(Table::new(title, columns).with_rows(rows))).into())
}

/// A user whom the current user may see.
fn find(ctx: &RequestContext) -> Result<User, PageError> {
    let found = auth::user_by_name(&ctx.view, ctx.path.get("name"))?;
    let own = ctx.registrar();
    found.filter(|user| own.is_none() || user.registrar == own).ok_or(PageError::NotFound)
}

fn reason_field(ctx: &RequestContext) -> Option<Field> {
    ctx.is_staff().then(|| Field::new("reason", ctx.t("reason"), ctx.form.get("reason")).required())
}

pub async fn show(ctx: RequestContext) -> PageResult {
    let user = find(&ctx)?;
    let works_for = match user.registrar {
        Some(id) => registrar::handle_of(&ctx.view, id)?,
        None => ctx.t("registry"),
    };
    let state = match user.is_active(ctx.state_time()) {
        true => Inline::ok(ctx.t("active")),
        false => Inline::Status(Severity::Idle, Shape::Square, ctx.t("removed")),
    };
    let mut properties = vec![
        Property::new(ctx.t("works-for"), works_for),
        Property::new(ctx.t("role"), roles::label(&ctx, user.role)?),
        Property::new(ctx.t("created"), ctx.texts.date_time(user.created)),
    ];
    properties.extend(user.until.map(|until| Property::new(ctx.t("until-when"), ctx.texts.date_time(until))));
    let history_page = history(&ctx.view, ObjectKind::User, &user.name, None, 10)?;
    let left = vec![
        Card::new("about", ctx.t("details")).section(Section::Properties(properties)).into(),
        Card::new("history", ctx.t("history")).section(history_table(&ctx, &history_page.entries)).into(),
    ];
    let mut right: Vec<Block> = Vec::new();
    if ctx.has_permission(Permission::UserManage) && user.removed.is_none() {
        let to = path(&user.name);
        let form = |word: &str, mut fields: Vec<Field>, destructive| {
            fields.extend(reason_field(&ctx));
            let (button, action) = (ctx.t(&format!("person-{word}")), format!("{to}/{word}"));
            Section::Form(Form { action, fields, button, destructive, ..Form::default() })
        };
        let choice = Field::new("role", ctx.t("role"), auth::role_name(&ctx.view, user.role)?)
            .kind(roles::options(&ctx, user.registrar.is_none())?);
        right.push(Card::new("role", ctx.t("role")).section(form("role", vec![choice], false)).into());
        let fresh = credential_fields(&ctx);
        right.push(Card::new("secrets", ctx.t("new-secrets")).section(form("secrets", fresh, false)).into());
        right.push(
            Card::new("remove", ctx.t("person-remove")).section(form("remove", Vec::new(), true)).into(),
        );
    }
    let page =
        Page::new("people", user.name.clone()).breadcrumb("/people", ctx.t("menu-people")).subtitle(state);
    Ok(page.block(Block::Columns("aside", left, right)).into())
}

/// A generated password and TOTP secret, which the current user passes on.
pub fn credential_fields(ctx: &RequestContext) -> Vec<Field> {
    let bytes: [u8; 32] = ctx.panel.random_bytes();
    let character = |byte: &u8| char::from(ALPHABET[usize::from(*byte) % ALPHABET.len()]);
    let password: String = bytes[..PASSWORD_LEN].iter().map(character).collect();
    let codes = TotpSecret::new(ctx.panel.random_bytes()).to_base32();
    let input = |name: &str, default: String| ctx.form.non_empty(name).unwrap_or(default);
    vec![
        Field::new("password", ctx.t("password"), input("password", password))
            .hint(ctx.t("new-password-hint")),
        Field::new("codes", ctx.t("code-secret"), input("codes", codes)).hint(ctx.t("code-secret-hint")),
    ]
}

/// The password and TOTP secret of the form.
pub fn credentials(ctx: &RequestContext, name: &str) -> SetUserCredentials {
    let secret = |text: &str| Some(Secret::new(text.to_owned()));
    let (password, code_secret) = (secret(ctx.form.raw("password")), secret(ctx.form.get("codes")));
    SetUserCredentials { name: name.to_owned(), password, code_secret }
}

fn new_page(ctx: &RequestContext) -> Result<Page, PageError> {
    let mut fields = vec![
        Field::new("name", ctx.t("user-name"), ctx.form.get("name"))
            .hint(ctx.t("person-name-hint"))
            .required(),
        Field::new("role", ctx.t("role"), ctx.form.get("role")).kind(roles::options(ctx, ctx.is_staff())?),
    ];
    fields.extend(credential_fields(ctx));
    fields.extend(reason_field(ctx));
    let form = Form {
        action: "/people/new".into(),
        fields,
        button: ctx.t("see-the-plan"),
        hint: ctx.t("add-person-hint"),
        back: Some(Button::new("/people", ctx.t("back"))),
        ..Form::default()
    };
    Ok(Page::new("people", ctx.t("add-person"))
        .breadcrumb("/people", ctx.t("menu-people"))
        .block(preview::form_card(form)))
}

pub async fn new(ctx: RequestContext) -> PageResult {
    Ok(new_page(&ctx)?.into())
}

pub async fn add(ctx: RequestContext) -> PageResult {
    let SetUserCredentials { name, password, code_secret } = credentials(&ctx, ctx.form.get("name"));
    let dialog = dialog(&ctx, "add-person-title", &name).back("/people/new");
    let add = AddUser {
        name,
        role: ctx.form.get("role").into(),
        registrar: ctx.registrar().map(|id| registrar::handle_of(&ctx.view, id)).transpose()?,
        until: None,
        language: Some(ctx.texts.tag().into()),
        password,
        code_secret,
    };
    preview::propose(&ctx, with_reason(&ctx, add), dialog, Some(new_page(&ctx)?)).await
}

fn dialog(ctx: &RequestContext, title: &str, name: &str) -> Dialog {
    Dialog::new(ctx.t_args(title, &[("name", name.into())]), ctx.t("save"), path(name))
}

pub async fn change_role(ctx: RequestContext) -> PageResult {
    let name = find(&ctx)?.name;
    let dialog = dialog(&ctx, "person-role-title", &name);
    let update = UpdateUser { name, role: Some(ctx.form.get("role").into()), ..UpdateUser::default() };
    preview::propose(&ctx, with_reason(&ctx, update), dialog, None).await
}

pub async fn change_credentials(ctx: RequestContext) -> PageResult {
    let name = find(&ctx)?.name;
    let dialog = dialog(&ctx, "person-secrets-title", &name);
    preview::propose(&ctx, with_reason(&ctx, credentials(&ctx, &name)), dialog, None).await
}

pub async fn remove(ctx: RequestContext) -> PageResult {
    let name = find(&ctx)?.name;
    let title = ctx.t_args("person-remove-title", &[("name", name.as_str().into())]);
    let dialog = Dialog::new(title, ctx.t("save"), "/people").back(path(&name)).destructive(true);
    preview::propose(&ctx, with_reason(&ctx, RemoveUser { name }), dialog, None).await
}

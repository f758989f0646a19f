//! Users, their roles, and their credentials.

use super::{domains::history_table, roles};
use crate::{
    components::{
        Alert, Block, Button, Card, Cell, Column, Field, Form, Inline, Page, Property, Section, Severity,
        Shape, Table,
    },
    error::PageError,
    preview::{self, Proposal},
    request::RequestContext,
    response::{PageResponse, PageResult},
};
use registry::{
    Command,
    audit::history::{ObjectKind, history},
    auth,
    auth::{Permission, Role, TotpSecret, User, UserAdd, UserRemove, UserSecrets, UserUpdate},
    crypto::seal::Sealed,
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

/// The role that the form names.
fn role_in_form(ctx: &RequestContext) -> Result<Role, PageError> {
    auth::role_by_name(&ctx.view, ctx.form.get("role"))?.ok_or(PageError::NotFound)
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
    let letter = |byte: &u8| char::from(ALPHABET[usize::from(*byte) % ALPHABET.len()]);
    let password: String = bytes[..PASSWORD_LEN].iter().map(letter).collect();
    let codes = TotpSecret::new(ctx.panel.random_bytes()).to_base32();
    let input = |name: &str, default: String| ctx.form.non_empty(name).unwrap_or(default);
    vec![
        Field::new("password", ctx.t("password"), input("password", password))
            .hint(ctx.t("new-password-hint")),
        Field::new("codes", ctx.t("code-secret"), input("codes", codes)).hint(ctx.t("code-secret-hint")),
    ]
}

/// Seals the form's credentials, or says what is wrong with them.
pub async fn seal_credentials(
    ctx: &RequestContext,
    name: &str,
) -> Result<Result<(Sealed, Sealed), String>, PageError> {
    let password = ctx.form.raw("password").to_owned();
    if let Err(error) = auth::validate_password(&password, name) {
        return Ok(Err(error.to_owned()));
    }
    let Some(codes) = TotpSecret::parse(ctx.form.get("codes")) else {
        return Ok(Err(ctx.t("code-secret-unreadable")));
    };
    let (panel, repository, name) = (ctx.panel.clone(), ctx.panel.repository(&ctx.view)?, name.to_owned());
    let sealed = tokio::task::spawn_blocking(move || {
        let random = (panel.random_bytes(), panel.random_bytes());
        let password = auth::seal_password(&panel.services.keys, &repository, &name, random, &password)?;
        Ok::<_, registry::crypto::seal::SealError>((
            password,
            auth::seal_totp_secret(&panel.services.keys, &repository, &name, panel.random_bytes(), &codes)?,
        ))
    });
    let sealed = sealed.await.map_err(|error| PageError::Internal(error.to_string()))?;
    sealed.map(Ok).map_err(|error| PageError::Internal(error.to_string()))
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
    let name = ctx.form.get("name").to_owned();
    let page = new_page(&ctx)?;
    let (password, codes) = match seal_credentials(&ctx, &name).await? {
        Ok(sealed) => sealed,
        Err(error) => {
            return Ok(PageResponse::form_error(page, error));
        }
    };
    let add = UserAdd {
        name: name.clone(),
        role: role_in_form(&ctx)?,
        registrar: ctx.registrar().map(|id| registrar::handle_of(&ctx.view, id)).transpose()?,
        until: None,
        certificate: None,
        language: ctx.texts.tag().into(),
        password: Some(password),
        totp_secret: Some(codes),
    };
    let title = ctx.t_args("add-person-title", &[("name", name.as_str().into())]);
    propose(&ctx, Command::UserAdd(Box::new(add)), title, page, path(&name)).await
}

async fn propose(
    ctx: &RequestContext,
    command: Command,
    title: String,
    mut page: Page,
    done: String,
) -> PageResult {
    let proposal = Proposal {
        stops: matches!(command, Command::UserRemove(_)),
        verb: command,
        reason: ctx.form.get("reason").into(),
        title,
        button: ctx.t("save"),
        back: ctx.url.clone(),
        done,
    };
    preview::show_or_form(ctx, proposal, |refusal| {
        page.blocks.insert(0, preview::refusal_alert(ctx, refusal).into());
        page
    })
    .await
}

fn blank_page(ctx: &RequestContext, user: &User) -> Page {
    Page::new("people", user.name.clone()).button(Button::new(path(&user.name), ctx.t("back")))
}

pub async fn change_role(ctx: RequestContext) -> PageResult {
    let user = find(&ctx)?;
    let role = Some(role_in_form(&ctx)?);
    let update = UserUpdate { name: user.name.clone(), role, ..UserUpdate::default() };
    let title = ctx.t_args("person-role-title", &[("name", user.name.as_str().into())]);
    propose(&ctx, Command::UserUpdate(Box::new(update)), title, blank_page(&ctx, &user), path(&user.name))
        .await
}

pub async fn change_credentials(ctx: RequestContext) -> PageResult {
    let user = find(&ctx)?;
    let (password, codes) = match seal_credentials(&ctx, &user.name).await? {
        Ok(sealed) => sealed,
        Err(error) => {
            return Ok(PageResponse::InvalidForm(Box::new(
                blank_page(&ctx, &user).block(Alert::new(Severity::Error, error)),
            )));
        }
    };
    let secrets = UserSecrets { name: user.name.clone(), password: Some(password), totp_secret: Some(codes) };
    let title = ctx.t_args("person-secrets-title", &[("name", user.name.as_str().into())]);
    propose(&ctx, Command::UserSecrets(Box::new(secrets)), title, blank_page(&ctx, &user), path(&user.name))
        .await
}

pub async fn remove(ctx: RequestContext) -> PageResult {
    let user = find(&ctx)?;
    let command = Command::UserRemove(UserRemove { name: user.name.clone() });
    let title = ctx.t_args("person-remove-title", &[("name", user.name.as_str().into())]);
    propose(&ctx, command, title, blank_page(&ctx, &user), "/people".into()).await
}

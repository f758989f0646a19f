//! Roles and their permissions. Staff can change the default roles and add their own.

use crate::{
    components::{Button, Card, Cell, Column, Field, Form, Inline, Line, Page, PickerOption, Section, Table},
    forms::{self, Checkbox, Optional, Options, Text, form},
    history::History,
    layout::object_page::ObjectPage,
    page_error::PageError,
    page_response::PageResult,
    request_context::RequestContext,
    review::preview::{self, Dialog, ReasonForm},
};
use operations::auth::SetRole;
use registry::{
    ObjectKind,
    auth::{self, Permission, Role},
};

form! {
    struct NewRoleForm(ctx) {
        name: Text = "role-name" => hint("role-name-hint").required(),
        whom: Text = "works-for"
            => select([("staff".into(), ctx.t("registry")), ("portal".into(), ctx.t("registrar"))]),
    }
}

fn path(name: &str) -> String {
    format!("/roles/{name}")
}

/// The name of a role in the user's language. Custom roles have no translation.
pub fn label(ctx: &RequestContext, role: Role) -> Result<String, PageError> {
    let word = auth::role_name(&ctx.view, role)?;
    Ok(translate(ctx, &word))
}

pub fn translate(ctx: &RequestContext, word: &str) -> String {
    ctx.texts.find(&format!("role-{word}"), &[]).unwrap_or_else(|| word.to_owned())
}

/// The roles for a tenant's users, each with what it allows. A role without permissions is not offered.
pub fn described_options(ctx: &RequestContext, is_staff: bool) -> Result<Vec<PickerOption>, PageError> {
    let mut all = Vec::new();
    for (word, role) in auth::roles(&ctx.view)? {
        let permissions = auth::permissions(&ctx.view, role)?;
        if role.is_staff() != is_staff || permissions.is_empty() {
            continue;
        }
        let hint = if role == Role::Administrator {
            ctx.t("role-all")
        } else {
            Vec::from_iter(permissions.into_iter().map(|it| permission_label(ctx, it))).join(" · ")
        };
        all.push(PickerOption { text: translate(ctx, &word), value: word, hint });
    }
    Ok(all)
}

/// The same roles, with only their names.
pub fn options(ctx: &RequestContext, is_staff: bool) -> Result<Options, PageError> {
    Ok(described_options(ctx, is_staff)?.into_iter().map(|option| (option.value, option.text)).collect())
}

pub fn permission_label(ctx: &RequestContext, permission: Permission) -> String {
    ctx.t(&format!("may-{}", permission.as_str().replace('.', "-")))
}

pub fn list(ctx: &RequestContext) -> Result<Page, PageError> {
    let columns = vec![
        Column::key(ctx.t("role")),
        Column::new(ctx.t("works-for")).secondary(),
        Column::number(ctx.t("permissions")),
        Column::new(ctx.t("state")).tertiary(),
    ];
    let row = |(word, role): &(String, Role)| {
        let permissions = auth::permissions(&ctx.view, *role)?;
        let is_default = auth::changed_role(&ctx.view, word)?.is_none();
        let state =
            if is_default { Inline::Muted(ctx.t("role-usual")) } else { Inline::Text(ctx.t("role-changed")) };
        Ok::<_, PageError>(vec![
            Cell::from(Inline::object_link(path(word), translate(ctx, word))),
            ctx.t(if role.is_staff() { "registry" } else { "registrar" }).into(),
            crate::i18n::format_count(permissions.len() as u64).into(),
            state.into(),
        ])
    };
    let rows = auth::roles(&ctx.view)?.iter().map(row).collect::<Result<Vec<_>, _>>()?;

    let title = ctx.t("roles");
    let mut page = Page::new("people", title.clone())
        .breadcrumb("/people", ctx.t("menu-people"))
        .subtitle(ctx.t("roles-lede"));
    if ctx.has_permission(Permission::UserManage) {
        page = page.button(Button::new("/roles/new", ctx.t("role-new")).icon("plus").primary());
    }
    Ok(page.block(Card::untitled().section(Table::new(title, columns).with_rows(rows))))
}

fn checkboxes(ctx: &RequestContext, role: Option<Role>) -> Result<Vec<Field>, PageError> {
    let has = role.map(|role| auth::permissions(&ctx.view, role)).transpose()?.unwrap_or_default();
    let is_applicable =
        |permission: &&Permission| role.is_none_or(|role| role.is_staff()) || permission.is_for_registrars();
    let checkbox = |permission: &Permission| {
        let value = if has.contains(permission) { "yes" } else { "" };
        let field = forms::field::<Checkbox>(ctx, permission.as_str(), "");
        field.label(permission_label(ctx, *permission)).value(value).build()
    };
    Ok(auth::known_permissions(&ctx.view)?.iter().filter(is_applicable).map(checkbox).collect())
}

fn form(ctx: &RequestContext, role: Option<(&str, Role)>) -> Result<Form, PageError> {
    let mut fields = if role.is_none() { NewRoleForm::fields(ctx) } else { Vec::new() };
    fields.extend(forms::edit::fields(ctx, checkboxes(ctx, role.map(|(_, role)| role))?));
    fields.extend(ReasonForm::fields(ctx));
    let action = path(role.map_or("new", |(name, _)| name));
    Ok(Form::review(ctx, action, fields).hint(ctx.t("role-hint")).back(ctx, "/roles"))
}

fn find(ctx: &RequestContext) -> Result<(&str, Role), PageError> {
    let name = ctx.path.get("name");
    let role = auth::role_by_name(&ctx.view, name)?.ok_or(PageError::NotFound)?;
    Ok((name, role))
}

fn subpage(ctx: &RequestContext, title: String) -> Page {
    Page::new("people", title)
        .breadcrumb("/people", ctx.t("menu-people"))
        .breadcrumb("/roles", ctx.t("roles"))
}

pub fn page(ctx: &RequestContext) -> Result<Page, PageError> {
    let (name, role) = find(ctx)?;
    let mut page = subpage(ctx, translate(ctx, name));
    if role == Role::Administrator {
        page = page.subtitle(ctx.t("role-all"));
    }
    let has = auth::permissions(&ctx.view, role)?.into_iter();
    let permissions = Section::Paragraphs(has.map(|it| Line::from(permission_label(ctx, it))).collect());

    let mut object = ObjectPage::new(ctx, page, path(name));
    if role != Role::Administrator && ctx.has_permission(Permission::UserManage) {
        object.primary_form("edit", ctx.t("role-edit"), String::new(), form(ctx, Some((name, role)))?);
    }
    let card = Card::new("may", ctx.t("permissions")).section(permissions);
    object.tab("permissions", ctx.t("permissions"), vec![card.into()]);
    if auth::changed_role(&ctx.view, name)?.is_some() {
        History::load(ctx, ObjectKind::RoleSet, name)?.add_tab(ctx, &mut object);
    }
    Ok(object.finish())
}

pub fn new_page(ctx: &RequestContext) -> Result<Page, PageError> {
    Ok(subpage(ctx, ctx.t("role-new")).form(form(ctx, None)?))
}

async fn propose(ctx: &RequestContext, name: String, is_staff: bool, page: Page) -> PageResult {
    let is_checked = |name| matches!(forms::read::<Optional>(ctx, name, "", None), Ok(Some(_)));
    let permissions =
        Permission::ALL.iter().filter(|it| is_checked(it.as_str())).map(ToString::to_string).collect();
    let title = ctx.t_args("role-title", &[("name", translate(ctx, &name).into())]);
    let dialog = Dialog::new(title, ctx.t("confirm-permissions"), path(&name));
    let request =
        SetRole { name, for_registrars: !is_staff, permissions, reason: ReasonForm::parse(ctx)?.reason };
    preview::propose(ctx, request, dialog, Some(page)).await
}

pub async fn change(mut ctx: RequestContext) -> PageResult {
    let (name, role) = find(&ctx)?;
    let name = name.to_owned();
    let stored = checkboxes(&ctx, Some(role))?;
    let has_edits = forms::edit::keep_edits(&mut ctx, &stored)?;
    let page = page(&ctx)?;
    if !has_edits {
        return forms::edit::unchanged(&ctx, page);
    }
    ctx.form = forms::edit::with_stored(&ctx.form, &stored);
    propose(&ctx, name, role.is_staff(), page).await
}

pub async fn add(ctx: RequestContext) -> PageResult {
    let NewRoleForm { name, whom } = NewRoleForm::parse(&ctx)?;
    let page = new_page(&ctx)?;

    // The same command changes a role, and would replace all its permissions.
    if auth::role_by_name(&ctx.view, &name)?.is_some() {
        return Err(page.error_at("name", ctx.t_args("refusal-exists", &[("object", name.into())])));
    }
    propose(&ctx, name, whom != "portal", page).await
}

//! Users, their roles, and their invitations.

use super::{known_credentials, roles};
use crate::{
    auth::login,
    components::{
        Alert, Block, Button, Card, Cell, Column, Field, FieldKind, Form, Inline, Line, Page, PickerOption,
        Property, Section, Severity, Shape, Table,
    },
    forms::{self, Checkbox, Email, Filled, Optional, Options, StaffReason, Text, form},
    history::History,
    i18n::Texts,
    layout::object_page::ObjectPage,
    mail_delay,
    page_error::PageError,
    page_response::{PageResponse, PageResult},
    request_context::RequestContext,
    review::{
        dry_run::Step,
        preview::{self, Dialog, ReasonForm, with_reason},
    },
    server::percent_encode,
};
use operations::{
    Query,
    auth::{InviteUser, RemoveUser, ResumeUser, SetUserEmail, ShowInvitation, SuspendUser, UpdateUser},
};
use registry::{
    Command, ObjectKind, RegistrarId,
    auth::{
        self, Permission, User,
        api_token::{self, ApiTokenRevoke},
        sign_in::{self, SignIn, UserLinkKind},
    },
    registrar,
};

form! {
    struct InviteForm(ctx, options: Vec<PickerOption>) {
        name: Text = "user-name" => hint("person-name-hint").required(),
        email: Optional<Email> = "accounts-email" => hint(invitation_hint(ctx)),
        role: Filled => kind(FieldKind::Picker { options, search: None }),
        language: Optional = "accounts-language" => select(languages(ctx)),
        reason: StaffReason => hint("reason-general-hint"),
    }
}

form! {
    struct InviteAgainForm(ctx) {
        email: Optional<Email> = "accounts-email" => hint(invitation_hint(ctx)),
    }
}

form! {
    struct RoleForm(ctx, stored: &str, roles: Options) {
        role: Text => value(stored).select(roles),
    }
}

form! {
    pub(crate) struct EmailForm(ctx, stored: Option<String>) {
        email: Optional<Email> = "accounts-email" => values(stored).hint("accounts-email-change-hint"),
    }
}

form! {
    struct RemoveForm(ctx) {
        revoke: Checkbox = "person-revoke-tokens" => value("yes"),
    }
}

pub fn path(name: &str) -> String {
    format!("/people/{name}")
}

fn status(ctx: &RequestContext, user: &User) -> Result<Inline, PageError> {
    let found = sign_in::load(&ctx.view, &user.name)?;
    let invited_until = found.link(UserLinkKind::Invitation).map(sign_in::UserLink::until);
    Ok(match invited_until {
        _ if user.has_left(ctx.state_time()) => {
            Inline::Status(Severity::Idle, Shape::Square, ctx.t("removed"))
        }
        _ if user.suspended.is_some() => Inline::warning(ctx.t("suspended")),
        Some(until) if until <= ctx.state_time() => Inline::warning(ctx.t("accounts-invitation-expired")),
        Some(_) => Inline::Status(Severity::Info, Shape::Half, ctx.t("accounts-invited")),
        None if found.refuses_codes() => Inline::warning(ctx.t("user-codes-refused")),
        None => Inline::ok(ctx.t("active")),
    })
}

fn role(ctx: &RequestContext, user: &User) -> Result<Line, PageError> {
    let mark = user.program.is_some().then(|| Inline::Muted(ctx.t("user-program")));
    Ok(Line::from(roles::label(ctx, user.role)?).and(mark))
}

/// The name, the role and the state.
fn cells(ctx: &RequestContext, user: &User) -> Result<Vec<Cell>, PageError> {
    let name = Inline::object_link(path(&user.name), user.name.as_str());
    Ok(vec![name.into(), role(ctx, user)?.into(), status(ctx, user)?.into()])
}

pub fn list(ctx: &RequestContext) -> Result<Page, PageError> {
    let columns = vec![
        Column::key(ctx.t("user-name")),
        Column::new(ctx.t("role")),
        Column::new(ctx.t("state")),
        Column::new(ctx.t("last-sign-in")).secondary(),
        Column::new(ctx.t("until-when")).tertiary(),
    ];
    let row = |user: &User| {
        let signed_in = auth::last_sign_in(&ctx.view, &user.name)?;
        let mut cells = cells(ctx, user)?;
        cells.push(signed_in.map(|at| ctx.texts.date_time(at)).into());
        cells.push(user.until.map(|at| ctx.texts.date(at)).into());
        Ok::<_, PageError>(cells)
    };
    let rows =
        auth::users_of_tenant(&ctx.view, ctx.registrar())?.iter().map(row).collect::<Result<Vec<_>, _>>()?;

    let title = ctx.t("menu-people");
    let mut page = Page::new("people", title.clone()).subtitle(ctx.t("people-lede"));
    if crate::routes::can_open(ctx, "/roles") {
        page = page.button(Button::new("/roles", ctx.t("roles")).icon("key"));
    }
    if crate::routes::can_open(ctx, "/people/new") {
        page = page.button(Button::new("/people/new", ctx.t("accounts-invite-user")).icon("plus").primary());
    }
    Ok(page.block(Card::untitled().section(Table::new(title, columns).with_rows(rows))))
}

/// A user whom the current user may see.
pub(super) fn find(ctx: &RequestContext) -> Result<User, PageError> {
    let found = auth::user_by_name(&ctx.view, ctx.path.get("name"))?;
    let own = ctx.registrar();
    found.filter(|user| own.is_none() || user.registrar == own).ok_or(PageError::NotFound)
}

/// The users of a registrar, on its page.
pub(crate) fn registrar_card(ctx: &RequestContext, id: RegistrarId, handle: &str) -> Result<Card, PageError> {
    let users = auth::users_of_tenant(&ctx.view, Some(id))?;
    let rows = users.iter().map(|user| cells(ctx, user)).collect::<Result<Vec<_>, _>>()?;
    let invite = Inline::link(format!("/people/new?registrar={handle}"), ctx.t("accounts-invite-user"));
    let card = Card::new("people", ctx.t("menu-people"))
        .header_end(ctx.has_permission(Permission::UserManage).then_some(invite));
    let columns =
        vec![Column::key(ctx.t("user-name")), Column::new(ctx.t("role")), Column::new(ctx.t("state"))];
    let table = Table::new(ctx.t("menu-people"), columns).headless().with_rows(rows);
    Ok(card.section(table.or_text(ctx.t("accounts-no-users"))))
}

/// The id of the hint for the address to which an invitation goes.
pub(crate) fn invitation_hint(ctx: &RequestContext) -> &'static str {
    match ctx.panel.services.control.mail_server() {
        Some(_) => "accounts-invitation-email-hint",
        None => "accounts-invitation-no-mail-hint",
    }
}

pub(crate) fn languages(ctx: &RequestContext) -> Options {
    let browser = (sign_in::BROWSER_LANGUAGE.to_owned(), ctx.t("accounts-browser-language"));
    let all = Texts::all().map(|texts| (texts.tag().to_owned(), texts.name()));
    [browser].into_iter().chain(all).collect()
}

/// The confirmed address, and the one that waits for its confirmation.
pub(crate) fn email_state(ctx: &RequestContext, user: &str, found: &SignIn) -> Line {
    let [confirmed, pending] = [found.email.as_ref(), found.unconfirmed_email()]
        .map(|sealed| ctx.panel.services.user_email(user, sealed));
    let pending = pending.map(|address| ctx.t_args("accounts-unconfirmed", &[("email", address.into())]));
    // A status tag would capitalize the address.
    let line = Line::from(confirmed).and(pending.map(|text| Inline::Colored(Severity::Warn, text)));
    if line.is_empty() { Inline::warning(ctx.t("accounts-is-not-set")).into() } else { line }
}

pub async fn show(ctx: RequestContext) -> PageResult {
    let user = find(&ctx)?;
    let found = sign_in::load(&ctx.view, &user.name)?;
    let works_for: Line = match user.registrar {
        Some(id) if user.removed.is_none() => {
            crate::pages::registrar_link(&ctx, &registrar::handle_of(&ctx.view, id)?).into()
        }
        Some(id) => registrar::handle_of(&ctx.view, id)?.into(),
        None => ctx.t("registry").into(),
    };
    let mut properties = vec![
        Property::new(ctx.t("works-for"), works_for),
        Property::new(ctx.t("role"), role(&ctx, &user)?),
        Property::new(ctx.t("accounts-email"), email_state(&ctx, &user.name, &found)),
        Property::new(ctx.t("accounts-passkeys"), found.passkeys.len().to_string()),
        Property::new(ctx.t("accounts-recovery-codes"), found.recovery_codes.len().to_string()),
        Property::new(ctx.t("privacy-field-created"), ctx.texts.date_time(user.created)),
    ];
    properties.extend(user.until.map(|until| Property::new(ctx.t("until-when"), ctx.texts.date_time(until))));
    if let Some(suspension) = &user.suspended {
        properties.push(Property::new(ctx.t("suspended"), ctx.texts.date_time(suspension.since)));
        // Registrars don't learn the names of staff. The history below says which colleague it was.
        if ctx.is_staff() {
            properties.push(Property::new(ctx.t("user-suspended-by"), suspension.by.join(", ")));
        }
    }

    let mut page = Page::new("people", user.name.clone()).breadcrumb("/people", ctx.t("menu-people"));
    if found.refuses_codes() && user.removed.is_none() {
        page = page.alert(Alert::new(Severity::Warn, ctx.t("user-codes-refused-text")));
    }
    let credentials = Button::new(known_credentials::path(&user.name), ctx.t("known-credentials"));
    let page = page.button(ctx.has_permission(Permission::UserManage).then_some(credentials));
    let mut object = ObjectPage::new(&ctx, page.status(status(&ctx, &user)?), path(&user.name));
    if ctx.has_permission(Permission::UserManage) && user.removed.is_none() {
        add_forms(&ctx, &mut object, &user, &found)?;
    }

    object.waiting_requests(ObjectKind::User, &user.name)?;
    let history = History::load(&ctx, ObjectKind::User, &user.name)?;
    let mut main: Vec<Block> =
        invitation_card(&ctx, &user.name).await?.map(Block::Card).into_iter().collect();
    main.push(history.recent(&ctx, &object));
    object
        .overview(main, vec![Card::new("about", ctx.t("details")).section(Section::Properties(properties))]);
    history.add_tab(&ctx, &mut object);
    Ok(object.finish().into())
}

/// The link of an open invitation, for the user who made it. It is a credential, so it needs a recent second factor.
async fn invitation_card(ctx: &RequestContext, name: &str) -> Result<Option<Card>, PageError> {
    let Ok(invitation) = (ShowInvitation { name: name.into() }).run(&ctx.operation_context()?).await else {
        return Ok(None);
    };
    if !ctx.has_permission(Permission::UserManage) {
        return Ok(None);
    }

    let mut card = Card::new("invitation", ctx.t("accounts-invitation"));
    if let Some(delay) = mail_delay::alert(ctx)?.filter(|_| invitation.is_mailed) {
        card = card.section(delay.line);
    }
    let Some(secret_path) = invitation.path else {
        return Ok(Some(
            card.section(Line::from(ctx.t_args("accounts-invitation-only-mailed", &[("name", name.into())]))),
        ));
    };

    let text =
        if invitation.is_mailed { "accounts-invitation-mailed" } else { "accounts-invitation-pass-on" };
    let link = match ctx.current_user()?.session.is_stepped_up(ctx.panel.services.backend.now()) {
        true => {
            let panel = invitation.panel.unwrap_or_else(|| format!("https://{}", ctx.host));
            Inline::Code(format!("{panel}{}", secret_path.expose()))
        }
        false => Inline::button(format!("{}/invitation", path(name)), ctx.t("accounts-show-link")),
    };

    let expiry =
        ctx.t_args("accounts-link-expires", &[("date", ctx.texts.date_time(invitation.until.0).into())]);
    let lines = vec![ctx.t_args(text, &[("name", name.into())]).into(), link.into()];
    Ok(Some(card.section(Section::Paragraphs(lines)).footer(expiry)))
}

pub async fn reveal_invitation(ctx: RequestContext) -> PageResult {
    let to = path(&find(&ctx)?.name);
    login::require_step_up(&ctx, &to)?;
    Ok(PageResponse::Redirect(to))
}

fn role_fields(ctx: &RequestContext, user: &User) -> Result<Vec<Field>, PageError> {
    let stored = auth::role_name(&ctx.view, user.role)?;
    Ok(RoleForm::fields(ctx, &stored, roles::options(ctx, user.registrar.is_none())?))
}

/// It has only the confirmed address, so that entering an unconfirmed one again sends a new link.
pub(crate) fn email_fields(ctx: &RequestContext, user: &str) -> Result<Vec<Field>, PageError> {
    let confirmed = sign_in::load(&ctx.view, user)?.email;
    Ok(EmailForm::fields(ctx, ctx.panel.services.user_email(user, confirmed.as_ref())))
}

fn unchanged(ctx: &RequestContext, name: &str) -> PageResult {
    let page = Page::new("people", name.to_owned()).button(Button::new(path(name), ctx.t("back")));
    forms::edit::unchanged(ctx, page)
}

fn add_forms(
    ctx: &RequestContext,
    object: &mut ObjectPage<'_>,
    user: &User,
    found: &SignIn,
) -> Result<(), PageError> {
    let form = |word: &'static str, stored: Option<Vec<Field>>, button: &str| {
        let own = stored.into_iter().flat_map(|stored| forms::edit::fields(ctx, stored));
        let fields = own.chain(ReasonForm::fields(ctx)).map(|field| field.in_form(word)).collect();
        Form::new(format!("{}/{word}", path(&user.name)), fields, ctx.t(button))
            .destructive(matches!(word, "remove" | "suspend"))
    };

    let role = role_fields(ctx, user)?;
    object.primary_form("role", ctx.t("person-role"), String::new(), form("role", Some(role), "person-role"));

    let is_other = ctx.current_user()?.user.name != user.name;
    let is_invited = found.link(UserLinkKind::Invitation).is_some();
    if is_other {
        let (title, text) = match is_invited {
            true => ("accounts-invite-again", "accounts-invite-again-text"),
            false => ("accounts-reset-sign-in", "accounts-reset-sign-in-text"),
        };
        let email = found.email.is_none().then(|| InviteAgainForm::fields(ctx));
        object.form("secrets", ctx.t(title), ctx.t(text), form("secrets", email, title));
    }

    if is_other && ctx.is_staff() && !is_invited {
        let form = form("email", Some(email_fields(ctx, &user.name)?), "accounts-change-email");
        object.form("email", ctx.t("accounts-change-email"), String::new(), form);
    }
    let has_email = found.email.is_some() || found.unconfirmed_email().is_some();
    if is_other && has_email && !ctx.is_staff() {
        let title = "accounts-remove-email";
        object.form(
            "remove-email",
            ctx.t(title),
            ctx.t("accounts-remove-email-text"),
            form("remove-email", None, title),
        );
    }

    let suspend = Command::UserSuspend(auth::UserSuspend { name: user.name.clone() });
    if preview::check(ctx, &suspend).is_ok() {
        let form = form("suspend", None, "user-suspend");
        object.form("suspend", ctx.t("user-suspend"), ctx.t("user-suspend-text"), form);
    }
    if user.suspended.is_some() {
        let form = form("resume", None, "user-resume");
        object.secondary_form("resume", ctx.t("user-resume"), ctx.t("user-resume-text"), form);
    }

    let tokens = crate::pages::developers::tokens::removal_warning(ctx, &user.name)?;
    let offer = (tokens.is_some() && ctx.has_permission(Permission::RegistrarAccess))
        .then(|| RemoveForm::fields(ctx));
    object.form(
        "remove",
        ctx.t("person-remove"),
        tokens.unwrap_or_default(),
        form("remove", offer, "person-remove"),
    );
    Ok(())
}

/// The clID of the registrar that a new user works for. Staff name it in the query.
fn employer(ctx: &RequestContext) -> Result<Option<String>, PageError> {
    match (ctx.registrar(), ctx.query.non_empty("registrar")) {
        (Some(id), _) => Ok(Some(registrar::handle_of(&ctx.view, id)?)),
        (None, Some(handle)) => {
            Ok(Some(registrar::by_handle(&ctx.view, &handle)?.ok_or(PageError::NotFound)?.1.handle))
        }
        (None, None) => Ok(None),
    }
}

fn new_path(employer: Option<&str>) -> String {
    employer.map_or_else(
        || "/people/new".into(),
        |handle| format!("/people/new?registrar={}", percent_encode(handle)),
    )
}

pub fn new_page(ctx: &RequestContext) -> Result<Page, PageError> {
    let employer = employer(ctx)?;
    let fields = InviteForm::fields(ctx, roles::described_options(ctx, employer.is_none())?);
    let (back, text) = match employer.as_deref().filter(|_| ctx.is_staff()) {
        Some(handle) => (crate::pages::registrar::path(handle), handle.to_owned()),
        None => ("/people".into(), ctx.t("menu-people")),
    };
    let form = Form::review(ctx, new_path(employer.as_deref()), fields).back(ctx, &back);
    let page = Page::new("people", ctx.t("accounts-invite-user")).subtitle(ctx.t("accounts-invite-text"));
    Ok(page.breadcrumb(back, text).form(form))
}

pub async fn add(ctx: RequestContext) -> PageResult {
    let page = new_page(&ctx)?;
    let InviteForm { name, email, role, language, .. } = InviteForm::parse(&ctx)?;
    let name = name.to_lowercase();
    let registrar = employer(&ctx)?;
    let dialog = invite_dialog(&ctx, &name).back(new_path(registrar.as_deref()));
    let invite = InviteUser { name, role: Some(role), registrar, email, until: None, language };
    preview::propose(&ctx, with_reason(&ctx, invite), dialog, Some(page)).await
}

fn invite_dialog(ctx: &RequestContext, name: &str) -> Dialog {
    let title = ctx.t_args("accounts-invite-title", &[("name", name.into())]);
    Dialog::new(title, ctx.t("accounts-invite"), path(name))
}

fn dialog(ctx: &RequestContext, title: &str, name: &str) -> Dialog {
    Dialog::for_action(ctx.t_args(title, &[("name", name.into())]), path(name))
}

pub async fn change_role(mut ctx: RequestContext) -> PageResult {
    let user = find(&ctx)?;
    let stored = role_fields(&ctx, &user)?;
    let name = user.name;
    if !forms::edit::keep_edits(&mut ctx, &stored)? {
        return unchanged(&ctx, &name);
    }
    let dialog = dialog(&ctx, "person-role-title", &name);
    let update = UpdateUser { name, role: Some(RoleForm::parse(&ctx)?.role), ..UpdateUser::default() };
    preview::propose(&ctx, with_reason(&ctx, update), dialog, None).await
}

pub async fn invite_again(ctx: RequestContext) -> PageResult {
    let user = find(&ctx)?;
    let dialog = if user.password.is_some() {
        let title = ctx.t_args("will-reset-sign-in", &[("name", user.name.as_str().into())]);
        Dialog::new(title, ctx.t("accounts-reset-sign-in"), path(&user.name)).destructive(true)
    } else {
        invite_dialog(&ctx, &user.name)
    };
    let InviteAgainForm { email } = InviteAgainForm::parse(&ctx)?;
    let invite = InviteUser { name: user.name, email, ..InviteUser::default() };
    preview::propose(&ctx, with_reason(&ctx, invite), dialog, None).await
}

pub async fn change_email(mut ctx: RequestContext) -> PageResult {
    let name = find(&ctx)?.name;
    let stored = email_fields(&ctx, &name)?;
    if !forms::edit::keep_edits(&mut ctx, &stored)? {
        return unchanged(&ctx, &name);
    }
    let dialog = dialog(&ctx, "accounts-email-title", &name);
    let set = SetUserEmail { name, email: EmailForm::parse(&ctx)?.email };
    preview::propose(&ctx, with_reason(&ctx, set), dialog, None).await
}

pub async fn remove_email(ctx: RequestContext) -> PageResult {
    let name = find(&ctx)?.name;
    let title = ctx.t_args("accounts-email-title", &[("name", name.as_str().into())]);
    let dialog = Dialog::new(title, ctx.t("accounts-remove-email"), path(&name));
    preview::propose(&ctx, with_reason(&ctx, SetUserEmail { name, email: None }), dialog, None).await
}

pub async fn suspend(ctx: RequestContext) -> PageResult {
    let name = find(&ctx)?.name;
    let title = ctx.t_args("user-suspend-title", &[("name", name.as_str().into())]);
    let dialog = Dialog::new(title, ctx.t("user-suspend"), path(&name)).destructive(true);
    preview::propose(&ctx, with_reason(&ctx, SuspendUser { name, reason: String::new() }), dialog, None).await
}

pub async fn resume(ctx: RequestContext) -> PageResult {
    let name = find(&ctx)?.name;
    let title = ctx.t_args("will-user-resume", &[("name", name.as_str().into())]);
    let dialog = Dialog::new(title, ctx.t("user-resume"), path(&name));
    preview::propose(&ctx, with_reason(&ctx, ResumeUser { name, reason: String::new() }), dialog, None).await
}

pub async fn remove(ctx: RequestContext) -> PageResult {
    let name = find(&ctx)?.name;
    let title = ctx.t_args("person-remove-title", &[("name", name.as_str().into())]);
    let mut dialog = Dialog::new(title, ctx.t("person-remove"), known_credentials::path(&name))
        .back(path(&name))
        .destructive(true);
    if RemoveForm::parse(&ctx)?.revoke {
        // They come first, because a removal can wait for approval.
        let steps = Step::all(&ctx, token_revocations(&ctx, &name)?);
        dialog = dialog.explain(ctx.t("person-revoke-tokens-text")).with_steps(steps, Vec::new());
    }
    let remove = RemoveUser { name, revoke_tokens: false, keep_tokens: true };
    preview::propose(&ctx, with_reason(&ctx, remove), dialog, None).await
}

fn token_revocations(ctx: &RequestContext, user: &str) -> Result<Vec<Command>, PageError> {
    let mut all = Vec::new();
    for token in api_token::created_by(&ctx.view, user, ctx.state_time())? {
        let registrar = registrar::handle_of(&ctx.view, token.registrar)?;
        all.push(Command::ApiTokenRevoke(ApiTokenRevoke { registrar, name: token.name }));
    }
    Ok(all)
}

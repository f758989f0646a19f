//! The user's own page: role, language, sign-in methods, and open sessions.

use super::{my_credentials::passkey_id, roles, users};
use crate::{
    auth::login,
    components::{
        Alert, Button, Card, Cell, Column, Field, Form, Inline, Line, Page, Property, Section, Severity,
        Table,
    },
    forms::{Optional, Text, form},
    i18n::Texts,
    layout::object_page::ObjectPage,
    mail_delay,
    page_error::PageError,
    page_response::{PageResponse, PageResult},
    request_context::{CurrentUser, RequestContext},
};
use operations::auth::UpdateUser;
use registry::{
    Command, Outcome, Refusal,
    auth::{
        self, SessionEnd, User,
        sign_in::{self, SignIn},
    },
};

/// With fewer recovery codes than this, the page warns.
const FEW_CODES: usize = 3;

form! {
    struct LanguageForm(ctx, user: &User) {
        language: Optional = "accounts-language" => value(&user.language).select(users::languages(ctx)),
    }
}

form! {
    struct DailyMailForm(ctx, turn: &str) {
        turn: Text => hidden(turn),
    }
}

pub fn show(ctx: &RequestContext) -> Result<Page, PageError> {
    let CurrentUser { user, permissions, .. } = ctx.current_user()?;
    let found = sign_in::load(&ctx.view, &user.name)?;
    let mut page = Page::new("me", user.name.clone());
    let saved = ctx.query.get("saved");
    // The advice after a recovery code is to replace the app, which doesn't help then.
    let is_misleading = saved == "recovery" && found.refuses_codes();
    if !is_misleading && let Some(text) = ctx.texts.find(&format!("accounts-saved-{saved}"), &[]) {
        page = page.block(Alert::new(Severity::Ok, text));
    }
    if saved == "email" {
        page = page.alert(mail_delay::alert(ctx)?);
    }
    if found.refuses_codes() {
        let link = Inline::link("/me/password", ctx.t("accounts-change-password"));
        page = page.block(Alert::new(Severity::Warn, Line::from(ctx.t("accounts-codes-refused")).and(link)));
    }
    let mut object = ObjectPage::new(ctx, page, "/me");
    add_forms(ctx, &mut object, user, &found);

    let main = vec![
        security_card(ctx, user, &found).into(),
        passkeys_card(ctx, &found).into(),
        preferences_card(ctx, user, &found).into(),
    ];
    object.overview(main, vec![about_card(ctx, user)?]);
    object.tab("sessions", ctx.t("sessions"), vec![sessions_card(ctx)?.into()]);

    let permissions = permissions.iter().map(|may| Line::from(roles::permission_label(ctx, *may)));
    let permissions = Card::untitled().section(Section::Paragraphs(permissions.collect()));
    object.tab("permissions", ctx.t("you-may"), vec![permissions.into()]);
    Ok(object.finish())
}

fn about_card(ctx: &RequestContext, user: &User) -> Result<Card, PageError> {
    let mut properties = vec![
        Property::new(ctx.t("user-name"), user.name.as_str()),
        Property::new(ctx.t("role"), roles::label(ctx, user.role)?),
    ];
    properties.extend(user.until.map(|until| Property::new(ctx.t("until-when"), ctx.texts.date_time(until))));
    let logout = Form::new("/logout", Vec::new(), ctx.t("log-out"));
    Ok(Card::new("about", ctx.t("about-you")).section(Section::Properties(properties)).section(logout))
}

fn sessions_card(ctx: &RequestContext) -> Result<Card, PageError> {
    let CurrentUser { user, token, .. } = ctx.current_user()?;
    let texts = ctx.texts;
    let columns = vec![
        Column::key(ctx.t("begun")),
        Column::new(ctx.t("last-used")),
        Column::new(ctx.t("until-when")).secondary(),
        Column::new(ctx.t("session")),
    ];
    let row = |(key, session): &(auth::SessionToken, auth::PanelSession)| {
        let here = if key == token {
            Inline::Tag(Severity::Info, ctx.t("this-one"))
        } else {
            Inline::Muted(ctx.t("another"))
        };
        vec![
            Cell::from(texts.date_time(session.begun)),
            texts.date_time(session.used).into(),
            texts.date_time(session.until).into(),
            here.into(),
        ]
    };
    let all = auth::sessions(&ctx.view, &user.name)?;
    let sessions = Table::new(ctx.t("sessions"), columns).with_rows(all.iter().map(row));
    let end = Inline::button("/me?form=sessions", ctx.t("end-sessions"));
    Ok(Card::new("sessions", ctx.t("sessions")).header_end(end).section(sessions))
}

fn add_forms(ctx: &RequestContext, object: &mut ObjectPage<'_>, user: &User, found: &SignIn) {
    let language = Form::new("/me/language", LanguageForm::fields(ctx, user), ctx.t("save"));
    object.open_if_requested("language", ctx.t("accounts-language"), String::new(), language);

    let turn = if found.inbox_mail.is_off { "on" } else { "off" };
    let mail =
        Form::new("/me/daily-mail", DailyMailForm::fields(ctx, turn), ctx.t(&format!("daily-mail-{turn}")));
    object.open_if_requested("daily-mail", ctx.t("daily-mail"), ctx.t("daily-mail-hint"), mail);

    let end =
        Form::new("/me/sessions", vec![Field::hidden("all", "yes")], ctx.t("end-sessions")).destructive(true);
    object.open_if_requested("sessions", ctx.t("end-sessions"), ctx.t("end-sessions-hint"), end);
}

fn preferences_card(ctx: &RequestContext, user: &User, found: &SignIn) -> Card {
    let language = Texts::all().find(|texts| texts.tag() == user.language);
    let language = language.map_or_else(|| ctx.t("accounts-browser-language"), Texts::name);
    let mail = ctx.t(if found.inbox_mail.is_off { "daily-mail-is-off" } else { "daily-mail-is-on" });
    let rows = vec![
        setting(ctx, "accounts-language", language, "/me?form=language", "accounts-change"),
        setting(ctx, "daily-mail", mail, "/me?form=daily-mail", "accounts-change"),
    ];
    settings_card(ctx, "preferences", ctx.t("accounts-preferences"), rows)
}

/// A row with a setting's value and the link to its form. `label` and `action` are text ids.
fn setting(ctx: &RequestContext, label: &str, value: impl Into<Line>, to: &str, action: &str) -> Vec<Cell> {
    let value: Line = value.into();
    vec![Cell::from(ctx.t(label)), value.into(), Inline::button(to, ctx.t(action)).into()]
}

fn settings_card(ctx: &RequestContext, id: &'static str, title: String, rows: Vec<Vec<Cell>>) -> Card {
    let columns = vec![
        Column::key(title.clone()),
        Column::new(ctx.t("state")),
        Column::new(ctx.t("accounts-action")).narrow(),
    ];
    Card::new(id, title.clone()).section(Table::new(title, columns).headless().with_rows(rows))
}

pub async fn set_daily_mail(ctx: RequestContext) -> PageResult {
    let user = &ctx.current_user()?.user;
    let set =
        sign_in::InboxMailSet { name: user.name.clone(), is_on: DailyMailForm::parse(&ctx)?.turn != "off" };
    match ctx.submit(Command::InboxMailSet(set), user.actor("")).await? {
        Ok(_) | Err(Refusal::NothingToDo) => saved(&ctx, "daily-mail").await,
        Err(refusal) => Err(PageError::Refused(refusal)),
    }
}

fn security_card(ctx: &RequestContext, user: &User, found: &SignIn) -> Card {
    let is_set = |is_set: bool| match is_set {
        true => Inline::ok(ctx.t("accounts-is-set")),
        false => Inline::warning(ctx.t("accounts-is-not-set")),
    };
    let left = found.recovery_codes.len();
    let codes = ctx.t_args("accounts-codes-left", &[("n", (left as u64).into())]);
    let codes = if left < FEW_CODES { Inline::warning(codes) } else { Inline::ok(codes) };

    let email = users::email_state(ctx, &user.name, found);
    let authenticator = if found.refuses_codes() {
        Inline::warning(ctx.t("user-codes-refused"))
    } else {
        is_set(user.totp_secret.is_some())
    };
    let rows = vec![
        setting(ctx, "password", is_set(user.password.is_some()), "/me/password", "accounts-change"),
        setting(ctx, "accounts-email", email, "/me/email", "accounts-change"),
        setting(ctx, "accounts-authenticator", authenticator, "/me/authenticator", "accounts-replace"),
        setting(ctx, "accounts-recovery-codes", codes, "/me/recovery-codes", "accounts-generate"),
    ];
    settings_card(ctx, "security", ctx.t("accounts-security"), rows)
}

fn passkeys_card(ctx: &RequestContext, found: &SignIn) -> Card {
    let title = ctx.t("accounts-passkeys");
    let card = Card::new("passkeys", title.clone())
        .header_end(Inline::link("/me/passkeys", ctx.t("accounts-add-passkey")));
    if found.passkeys.is_empty() {
        return card.section(Line::from(ctx.t("accounts-passkeys-text")));
    }

    let columns = vec![
        Column::key(ctx.t("accounts-passkey-name")),
        Column::new(ctx.t("privacy-field-created")).secondary(),
        Column::new(ctx.t("last-used")).secondary(),
        Column::new(ctx.t("accounts-action")).narrow().untitled(),
    ];
    let row = |passkey: &sign_in::Passkey| {
        let remove = format!("/me/passkeys/remove?id={}", passkey_id(passkey));
        vec![
            Cell::from(Line::from(passkey.label.as_str()).and(Inline::Muted(passkey.relying_party.clone()))),
            ctx.texts.date(passkey.created).into(),
            passkey.last_challenge.map(|at| ctx.texts.date_time(at)).into(),
            Inline::button(remove, ctx.t("accounts-remove")).into(),
        ]
    };

    card.section(Table::new(title, columns).with_rows(found.passkeys.iter().map(row)))
}

/// Returns to the user's page, which confirms the change with the text `accounts-saved-WHAT`.
pub async fn saved(ctx: &RequestContext, what: &str) -> PageResult {
    // the next page must show the change
    ctx.latest_view().await;
    Ok(PageResponse::Redirect(format!("/me?saved={what}")))
}

pub async fn change_language(ctx: RequestContext) -> PageResult {
    let name = ctx.current_user()?.user.name.clone();
    let LanguageForm { language } = LanguageForm::parse(&ctx)?;
    match ctx.execute(UpdateUser { name, language, ..UpdateUser::default() }).await? {
        Ok(_) | Err(Refusal::NothingToDo) => saved(&ctx, "language").await,
        Err(refusal) => Err(PageError::Refused(refusal)),
    }
}

/// Ends all of the user's sessions, including this one.
pub async fn end_all_sessions(ctx: RequestContext) -> PageResult {
    let user = &ctx.current_user()?.user;
    let end = Command::SessionEnd(SessionEnd { user: user.name.clone(), token: None });
    match ctx.send(end, user.actor(""), ctx.panel.services.svtrids.next()).await? {
        Outcome::Done(_) => Ok(login::signed_out("/login")),
        Outcome::Refused(refusal) => Err(PageError::Refused(refusal)),
        Outcome::Internal | Outcome::Expired | Outcome::Superseded => {
            let page = Page::new("me", user.name.clone()).button(Button::new("/me", ctx.t("back")));
            Ok(PageResponse::form_error(page, ctx.t("outcome-late")))
        }
    }
}

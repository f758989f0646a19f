//! The user's own page: role, password, and open sessions.

use super::{roles, users};
use crate::{
    components::{
        Alert, Block, Button, Card, Cell, Column, Field, Form, Inline, Page, Property, Section, Severity,
        Table,
    },
    page_error::PageError,
    page_response::{PageResponse, PageResult},
    preview::{self, Dialog},
    request_context::{CurrentUser, RequestContext},
};
use registry::{
    Command, Outcome,
    auth::{self, SessionEnd},
};

pub async fn show(ctx: RequestContext) -> PageResult {
    let CurrentUser { user, token, permissions, .. } = ctx.current_user()?;
    let texts = ctx.texts;
    let role = roles::label(&ctx, user.role)?;
    let mut properties =
        vec![Property::new(ctx.t("user-name"), user.name.as_str()), Property::new(ctx.t("role"), role)];
    if let Some(until) = user.until {
        properties.push(Property::new(ctx.t("until-when"), texts.date_time(until)));
    }
    let permissions = permissions.iter().map(|may| roles::permission_label(&ctx, *may));
    let permissions = Card::new("may", ctx.t("you-may"))
        .section(Section::Paragraphs(permissions.map(Into::into).collect()));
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
    let end = Form {
        action: "/me/sessions".into(),
        fields: vec![Field::hidden("all", "yes")],
        button: ctx.t("end-sessions"),
        destructive: true,
        hint: ctx.t("end-sessions-hint"),
        ..Form::default()
    };
    let logout = Form { action: "/logout".into(), button: ctx.t("log-out"), ..Form::default() };
    let about = Card::new("about", ctx.t("about-you"))
        .section(Section::Properties(properties))
        .section(Section::Form(logout));
    let sessions = Card::new("sessions", ctx.t("sessions")).section(sessions).section(Section::Form(end));
    let page = Page::new("me", user.name.clone());
    let credentials = Form {
        action: "/me/secrets".into(),
        fields: users::credential_fields(&ctx),
        button: ctx.t("person-secrets"),
        hint: ctx.t("own-secrets-hint"),
        ..Form::default()
    };
    let credentials = Card::new("secrets", ctx.t("new-secrets")).section(Section::Form(credentials));
    Ok(page
        .block(Block::Columns(
            "aside",
            vec![about.into(), sessions.into()],
            vec![permissions.into(), credentials.into()],
        ))
        .into())
}

/// Sets a new password and TOTP secret for the current user.
pub async fn change_credentials(ctx: RequestContext) -> PageResult {
    let request = users::credentials(&ctx, &ctx.current_user()?.user.name);
    preview::propose(&ctx, request, Dialog::new(ctx.t("own-secrets"), ctx.t("save"), "/me"), None).await
}

/// Ends all of the user's sessions, including this one.
pub async fn end_all_sessions(ctx: RequestContext) -> PageResult {
    let user = &ctx.current_user()?.user;
    let end = Command::SessionEnd(SessionEnd { user: user.name.clone(), token: None });
    match ctx.panel.services.backend.submit(end, user.actor(""), ctx.panel.services.svtrids.next()).await? {
        Outcome::Done(_) => {
            Ok(PageResponse::RedirectWithCookie { to: "/login".into(), cookie: String::new() })
        }
        Outcome::Refused(refusal) => Err(PageError::Refused(refusal)),
        Outcome::Internal | Outcome::Expired | Outcome::Superseded => {
            let alert = Alert::new(Severity::Error, ctx.t("outcome-late"));
            let page =
                Page::new("me", user.name.clone()).block(alert).button(Button::new("/me", ctx.t("back")));
            Ok(PageResponse::InvalidForm(Box::new(page)))
        }
    }
}

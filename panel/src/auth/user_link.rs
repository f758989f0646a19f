//! The pages behind a user's links: accept an invitation, reset the password, confirm an e-mail address.
//!
//! Opening a page changes nothing, because mail filters open links, too.

use super::{
    login,
    new_credentials::{self, Authenticator, NewPasswordForm},
    second_factor::{self, Proof},
};
use crate::{
    auth::security_events::record_invalid_link,
    components::{Block, Form, Inline, Line, Page},
    forms::{Text, form},
    mail_delay,
    page_error::PageError,
    page_response::{PageResponse, PageResult},
    request_context::RequestContext,
    server::percent_encode,
};
use registry::{
    Actor, Command, Freshness,
    auth::sign_in::{
        self, LinkAction, LinkChannel, OpenedUserLink, PasswordResetRequest, UserLinkKind, UserLinkUse,
    },
};

form! {
    struct ResetForm {
        name: Text = "user-name" => value("").autocomplete("username").required(),
    }
}

async fn open(ctx: &RequestContext) -> Result<OpenedUserLink, PageError> {
    let throttle = &ctx.panel.memory.link_throttle;
    let services = &ctx.panel.services;
    throttle.ensure_unblocked(ctx.peer)?;
    let view = services.backend.view(Freshness::Linearizable).await?;
    let opened = sign_in::open_link(&view, &services.keys, ctx.path.get("link"), services.backend.now())?;
    opened.ok_or_else(|| {
        record_invalid_link(ctx);
        PageError::InvalidUserLink
    })
}

fn back_to_sign_in(ctx: &RequestContext) -> Line {
    Inline::link("/login", ctx.t("accounts-back-to-sign-in")).into()
}

fn authenticator<'a>(ctx: &'a RequestContext, opened: &'a OpenedUserLink) -> Authenticator<'a> {
    Authenticator::new(ctx, &opened.user.name, ctx.path.get("link"))
}

/// Only an invitation shows `app`.
fn page(ctx: &RequestContext, opened: &OpenedUserLink, app: &Authenticator<'_>) -> Result<Page, PageError> {
    let name = opened.user.name.as_str();
    let text = |id: &str| ctx.t_args(id, &[("name", name.into())]);
    let (page, fields, button) = match opened.link.kind {
        UserLinkKind::Invitation => {
            let mut page = Page::new("door", ctx.t("accounts-set-up")).subtitle(text("accounts-set-up-text"));
            page.subtitle.extend(app.instructions());
            let fields = [NewPasswordForm::fields(ctx), app.fields()?].concat();
            (page, fields, "accounts-create-account")
        }
        UserLinkKind::PasswordReset => {
            let page = Page::new("door", ctx.t("accounts-choose-password"))
                .subtitle(text("accounts-choose-password-text"));
            (page, NewPasswordForm::fields(ctx), "accounts-change-password")
        }
        UserLinkKind::EmailConfirmation => {
            let address = ctx.panel.services.user_email(name, opened.link.email.as_ref());
            let page = Page::new("door", ctx.t("accounts-confirm-email"))
                .subtitle(text("accounts-confirm-email-text"));
            (page.subtitle(address.map(Inline::Strong)), Vec::new(), "accounts-confirm")
        }
    };

    let form = Form::new(format!("/user/{}", percent_encode(ctx.path.get("link"))), fields, ctx.t(button));
    let expiry =
        ctx.t_args("accounts-link-expires", &[("date", ctx.texts.date_time(opened.link.until()).into())]);
    Ok(page.block(Block::StandaloneForm { form, footer: expiry.into() }))
}

pub async fn show(ctx: RequestContext) -> PageResult {
    let opened = open(&ctx).await?;
    let app = authenticator(&ctx, &opened);
    let page = page(&ctx, &opened, &app)?;
    if matches!(opened.link.kind, UserLinkKind::Invitation) { app.respond(page) } else { Ok(page.into()) }
}

pub async fn submit(ctx: RequestContext) -> PageResult {
    let opened = open(&ctx).await?;
    match opened.link.kind {
        UserLinkKind::Invitation => accept(&ctx, &opened).await,
        UserLinkKind::PasswordReset => {
            let form = page(&ctx, &opened, &authenticator(&ctx, &opened))?;
            let password = new_credentials::password(&ctx, &opened.user.name, &form).await?;
            use_link(&ctx, &opened, LinkAction::ResetPassword(password)).await?;
            Ok(login::signed_out("/login?reset=yes"))
        }
        UserLinkKind::EmailConfirmation => {
            use_link(&ctx, &opened, LinkAction::ConfirmEmail).await?;
            let page = Page::new("door", ctx.t("accounts-email-confirmed"));
            Ok(page.subtitle(Inline::link("/me", ctx.t("accounts-to-account"))).into())
        }
    }
}

async fn use_link(
    ctx: &RequestContext,
    opened: &OpenedUserLink,
    action: LinkAction,
) -> Result<(), PageError> {
    let command = UserLinkUse { name: opened.user.name.clone(), serial: opened.link.serial, action };
    let reply = ctx.submit(Command::UserLinkUse(Box::new(command)), Actor::System).await?;
    reply.map_err(|_| PageError::InvalidUserLink)?;
    // the next page must show the change
    ctx.latest_view().await;
    Ok(())
}

/// Stores the user's own credentials, signs them in, and shows their recovery codes.
async fn accept(ctx: &RequestContext, opened: &OpenedUserLink) -> PageResult {
    let name = &opened.user.name;
    let app = authenticator(ctx, opened);
    let form = page(ctx, opened, &app)?;
    let (totp_secret, code) = app.verify(&form)?;
    let password = new_credentials::password(ctx, name, &form).await?;

    let (recovery_codes, page) = new_credentials::recovery_codes(ctx, name, "/");
    let was_mailed = opened.channel == LinkChannel::Mail;
    use_link(ctx, opened, LinkAction::AcceptInvitation { password, totp_secret, recovery_codes, was_mailed })
        .await?;
    // the codes must be shown even if no session begins; the user can then sign in
    let session = second_factor::open_session(ctx, &opened.user, Proof::Totp(code), None).await;
    let cookie = session.ok().and_then(Result::ok).unwrap_or_default();
    Ok(PageResponse::PageWithCookie { page: Box::new(page), cookie })
}

pub fn forgot_password(ctx: &RequestContext) -> Result<Page, PageError> {
    let page = Page::new("door", ctx.t("accounts-reset-password"));
    if ctx.panel.services.control.mail_server().is_none() {
        return Ok(page.subtitle(ctx.t("accounts-reset-without-mail")).subtitle(back_to_sign_in(ctx)));
    }
    let form = Form::new("/login/forgot", ResetForm::fields(ctx), ctx.t("accounts-send-link"));
    let form = Block::StandaloneForm { form, footer: back_to_sign_in(ctx) };
    Ok(page.subtitle(ctx.t("accounts-reset-text")).block(form))
}

/// Neither the response nor its timing says whether the user exists.
pub async fn request_reset(ctx: RequestContext) -> PageResult {
    let throttle = &ctx.panel.memory.reset_throttle;
    throttle.ensure_unblocked(ctx.peer)?;
    let services = ctx.panel.services.clone();
    let name = ResetForm::parse(&ctx)?.name.to_lowercase();

    // The response can't wait for a command that only some names get. This read fails for every name without a leader.
    let view = services.backend.view(Freshness::Linearizable).await?;
    // Only now, so that retries during an outage don't use up the limit.
    throttle.ensure_admitted(ctx.peer)?;
    if registry::auth::user_by_name(&view, &name)?.is_some() {
        let command = Command::PasswordResetRequest(PasswordResetRequest { name });
        let log = ctx.log.clone();
        tokio::spawn(async move {
            let svtrid = services.svtrids.next();
            let line = log.begin_command(&command, svtrid);
            line.finish(&services.backend.execute(command, Actor::System, svtrid).await);
        });
    }
    let page = Page::new("door", ctx.t("accounts-check-mail"))
        .subtitle(ctx.t("accounts-reset-sent"))
        .alert(mail_delay::alert(&ctx)?);
    Ok(page.subtitle(ctx.t("accounts-reset-no-mail")).subtitle(back_to_sign_in(&ctx)).into())
}

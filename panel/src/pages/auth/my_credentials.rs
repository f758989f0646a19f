//! Users change their own password, e-mail address and second factors. Each form first asks for a second factor.

use super::{
    my_account::saved,
    users::{self, EmailForm},
};
use crate::{
    auth::{
        login::{self, require_step_up},
        new_credentials::{self, Authenticator, NewPasswordForm},
        passkey,
    },
    components::{Alert, Block, Card, Field, Form, Page, PasskeyForm, Section, Severity},
    forms::{self, Password, Text, form},
    page_error::PageError,
    page_response::{PageResponse, PageResult},
    request_context::RequestContext,
    review::preview,
};
use operations::auth::SetUserEmail;
use registry::{
    Command,
    auth::sign_in::{self, CredentialEdit, CredentialsUpdate},
};

form! {
    struct CurrentPasswordForm {
        current: Password = "accounts-current-password" => autocomplete("current-password").required(),
    }
}

form! {
    struct PasskeyNameForm {
        label: Text = "accounts-passkey-name" => hint("accounts-passkey-name-hint").required(),
    }
}

form! {
    struct RemovalForm(ctx, id: &str) {
        id: Text => hidden(id),
    }
}

fn user_name(ctx: &RequestContext) -> Result<&str, PageError> {
    Ok(&ctx.current_user()?.user.name)
}

async fn update(ctx: &RequestContext, edit: CredentialEdit) -> Result<(), PageError> {
    let current = ctx.current_user()?;
    let update = CredentialsUpdate { user: current.user.name.clone(), session: current.token, edit };
    ctx.submit(Command::CredentialsUpdate(Box::new(update)), current.user.actor("")).await??;
    Ok(())
}

fn page(ctx: &RequestContext, title: String) -> Page {
    Page::new("me", title).breadcrumb("/me", ctx.t("accounts-my-account"))
}

fn form(ctx: &RequestContext, action: &str, fields: Vec<Field>, button: &str) -> Form {
    Form { is_primary: true, ..Form::new(action, fields, ctx.t(button)).back(ctx, "/me") }
}

pub fn password_page(ctx: &RequestContext) -> Result<Page, PageError> {
    require_step_up(ctx, "/me/password")?;
    let fields = [NewPasswordForm::fields(ctx), CurrentPasswordForm::fields(ctx)].concat();
    let form = form(ctx, "/me/secrets", fields, "accounts-change-password");
    Ok(page(ctx, ctx.t("accounts-change-password")).form(form.hint(ctx.t("accounts-other-sessions-end"))))
}

pub async fn change_password(ctx: RequestContext) -> PageResult {
    require_step_up(&ctx, "/me/password")?;
    let page = password_page(&ctx)?;
    let name = user_name(&ctx)?;
    let password = new_credentials::password(&ctx, name, &page).await?;
    let CurrentPasswordForm { current } = CurrentPasswordForm::parse(&ctx)?;
    if !login::is_own_password(&ctx, &current).await? {
        return Err(page.error_in_field("current", &ctx.t("accounts-password-wrong")));
    }

    update(&ctx, CredentialEdit::Password(password)).await?;
    saved(&ctx, "password").await
}

fn email_fields(ctx: &RequestContext) -> Result<Vec<Field>, PageError> {
    let stored = users::email_fields(ctx, user_name(ctx)?)?;
    Ok(stored.into_iter().map(|field| field.autocomplete("email")).collect())
}

pub fn email_page(ctx: &RequestContext) -> Result<Page, PageError> {
    require_step_up(ctx, "/me/email")?;
    let form = form(ctx, "/me/email", forms::edit::fields(ctx, email_fields(ctx)?), "save");
    let page = page(ctx, ctx.t("accounts-change-email")).form(form);
    Ok(match ctx.panel.services.control.mail_server() {
        Some(_) => page,
        None => page.alert(Alert::new(Severity::Warn, ctx.t("accounts-email-without-mail"))),
    })
}

pub async fn change_email(mut ctx: RequestContext) -> PageResult {
    require_step_up(&ctx, "/me/email")?;
    let stored = email_fields(&ctx)?;
    let has_edits = forms::edit::keep_edits(&mut ctx, &stored)?;
    let page = email_page(&ctx)?;
    if !has_edits {
        return forms::edit::unchanged(&ctx, page);
    }

    let EmailForm { email } = EmailForm::parse(&ctx)?;
    let what = if email.is_some() { "email" } else { "no-email" };
    match ctx.execute(SetUserEmail { name: user_name(&ctx)?.into(), email }).await {
        Ok(Ok(_)) => saved(&ctx, what).await,
        Ok(Err(refusal)) => preview::refused(&ctx, page, &refusal),
        Err(PageError::Invalid(message)) => Err(page.error_at("email", message)),
        Err(error) => Err(error),
    }
}

/// Changes with the session and with the user's credentials, so that no cookie shows a secret that is in use.
fn authenticator_setup(ctx: &RequestContext) -> Result<String, PageError> {
    let current = ctx.current_user()?;
    let (index, _) = current.user.row;
    Ok(format!("{} {} {index}", current.user.name, current.session.begun))
}

pub async fn show_authenticator(ctx: RequestContext) -> PageResult {
    require_step_up(&ctx, "/me/authenticator")?;
    let setup = authenticator_setup(&ctx)?;
    let app = Authenticator::new(&ctx, user_name(&ctx)?, &setup);
    app.respond(authenticator_page(&ctx, &app)?)
}

fn authenticator_page(ctx: &RequestContext, app: &Authenticator<'_>) -> Result<Page, PageError> {
    let form =
        form(ctx, "/me/authenticator", app.fields()?, "save").hint(ctx.t("accounts-authenticator-replaces"));
    let card = Card::untitled().section(Section::Paragraphs(app.instructions())).section(form);
    Ok(page(ctx, ctx.t("accounts-replace-authenticator")).block(card))
}

pub async fn replace_authenticator(ctx: RequestContext) -> PageResult {
    require_step_up(&ctx, "/me/authenticator")?;
    let setup = authenticator_setup(&ctx)?;
    let app = Authenticator::new(&ctx, user_name(&ctx)?, &setup);
    let (secret, code) = app.verify(&authenticator_page(&ctx, &app)?)?;
    update(&ctx, CredentialEdit::Totp { secret, code }).await?;
    saved(&ctx, "authenticator").await
}

pub fn recovery_codes_page(ctx: &RequestContext) -> Result<Page, PageError> {
    require_step_up(ctx, "/me/recovery-codes")?;
    let form = form(ctx, "/me/recovery-codes", Vec::new(), "accounts-generate-codes");
    let text = vec![ctx.t("accounts-recovery-codes-text").into(), ctx.t("accounts-old-codes-end").into()];
    let card = Card::untitled().section(Section::Paragraphs(text)).section(form);
    Ok(page(ctx, ctx.t("accounts-recovery-codes")).block(card))
}

pub async fn replace_recovery_codes(ctx: RequestContext) -> PageResult {
    require_step_up(&ctx, "/me/recovery-codes")?;
    let (codes, page) = new_credentials::recovery_codes(&ctx, user_name(&ctx)?, "/me");
    update(&ctx, CredentialEdit::RecoveryCodes(codes)).await?;
    ctx.latest_view().await;
    Ok(page.into())
}

pub fn passkey_page(ctx: &RequestContext) -> Result<Page, PageError> {
    require_step_up(ctx, "/me/passkeys")?;
    let name = user_name(ctx)?;
    let form = form(ctx, "/me/passkeys", PasskeyNameForm::fields(ctx), "accounts-add-passkey");
    let page = page(ctx, ctx.t("accounts-add-passkey")).subtitle(ctx.t("accounts-passkeys-text"));
    Ok(match passkey::creation_form(ctx, name, &sign_in::load(&ctx.view, name)?.passkeys, form) {
        Some(form) => {
            let unsupported = Some(ctx.t("accounts-passkey-browser"));
            page.block(Block::Passkey(PasskeyForm { unsupported, ..form }))
        }
        None => page.block(Alert::new(Severity::Warn, ctx.t("accounts-passkey-needs-name"))),
    })
}

pub async fn add_passkey(ctx: RequestContext) -> PageResult {
    require_step_up(&ctx, "/me/passkeys")?;
    let PasskeyNameForm { label } = PasskeyNameForm::parse(&ctx)?;
    let Some(passkey) = passkey::verify_creation(&ctx, user_name(&ctx)?, label) else {
        return Ok(PageResponse::form_error(passkey_page(&ctx)?, ctx.t("accounts-passkey-failed")));
    };
    update(&ctx, CredentialEdit::AddPasskey(passkey)).await?;
    saved(&ctx, "passkey").await
}

/// The query or the form names the passkey by its id. `None`: it is gone already.
fn find_passkey(ctx: &RequestContext, id: &str) -> Result<Option<sign_in::Passkey>, PageError> {
    let all = sign_in::load(&ctx.view, user_name(ctx)?)?.passkeys;
    Ok(all.into_iter().find(|passkey| passkey_id(passkey) == id))
}

pub fn passkey_id(passkey: &sign_in::Passkey) -> String {
    registry::types::dnssec::hex(&registry::auth::token(&passkey.id)[..8])
}

pub async fn confirm_passkey_removal(ctx: RequestContext) -> PageResult {
    let id = ctx.query.get("id");
    let Some(passkey) = find_passkey(&ctx, id)? else { return Ok(PageResponse::Redirect("/me".into())) };
    require_step_up(&ctx, &ctx.url)?;
    let form = form(&ctx, "/me/passkeys/remove", RemovalForm::fields(&ctx, id), "accounts-remove");
    let title = ctx.t_args("accounts-remove-passkey", &[("name", passkey.label.into())]);
    Ok(page(&ctx, title).form(form.destructive(true).hint(ctx.t("accounts-remove-passkey-text"))).into())
}

pub async fn remove_passkey(ctx: RequestContext) -> PageResult {
    require_step_up(&ctx, "/me")?;
    let Some(passkey) = find_passkey(&ctx, &RemovalForm::parse(&ctx)?.id)? else {
        return Ok(PageResponse::Redirect("/me".into()));
    };
    update(&ctx, CredentialEdit::RemovePasskey(passkey.id)).await?;
    saved(&ctx, "no-passkey").await
}

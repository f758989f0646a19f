//! The parts of forms in which users choose a password, set up an authenticator app, and get recovery codes.

use super::second_factor::{CodeForm, wall_clock};
use crate::{
    components::{Alert, Button, Card, Field, Inline, Line, Page, QrCode, Section, Severity},
    forms::{self, Password, Text, form},
    layout::branding::Brand,
    page_error::PageError,
    page_response::{PageResponse, PageResult},
    request_context::RequestContext,
    server::percent_encode,
};
use operations::values::Secret;
use registry::{
    auth::{
        self, TOTP_SECRET_LEN, TotpSecret,
        sign_in::{RECOVERY_CODES, RecoveryCode},
    },
    crypto::{password_hash::WeakPassword, seal::Sealed},
};

const SEAL_KIND: &str = "panel authenticator";
const COOKIE_SEAL_KIND: &str = "panel authenticator cookie";

form! {
    pub struct NewPasswordForm {
        password: Password = "accounts-new-password"
            => autocomplete("new-password").hint("accounts-password-hint").required(),
        repeat: Password = "accounts-repeat-password" => autocomplete("new-password").required(),
    }
}

form! {
    struct SecretForm(ctx, sealed: &str) {
        secret: Text => hidden(sealed),
    }
}

/// Checks, hashes and seals the password of [`NewPasswordForm`]. An error is shown on `page`.
pub async fn password(ctx: &RequestContext, user: &str, page: &Page) -> Result<Sealed, PageError> {
    let NewPasswordForm { password, repeat } = NewPasswordForm::parse(ctx)?;
    let (field, id) = match auth::validate_password(&password, user) {
        Err(WeakPassword::Length | WeakPassword::TooShortForUser) => ("password", "accounts-password-length"),
        Err(WeakPassword::Common) => ("password", "password-common"),
        Err(_) => ("password", "accounts-password-weak"),
        Ok(()) if password != repeat => ("repeat", "accounts-password-differs"),
        Ok(()) => return Ok(ctx.panel.services.seal_user_password(user, Secret::new(password)).await?),
    };
    Err(page.error_in_field(field, &ctx.t(id)))
}

/// A TOTP secret that is not stored yet. The form carries it, so a wrong code doesn't mean scanning again. A
/// cookie does the same for a reload. It is not derived from an invitation's link, which others may have seen.
pub struct Authenticator<'a> {
    ctx: &'a RequestContext,
    user: &'a str,
    setup: &'a str,
    bytes: [u8; TOTP_SECRET_LEN],
}

impl<'a> Authenticator<'a> {
    /// The secret that the form or the cookie has, or else a new one. A cookie is valid only for the same `setup`, which
    /// must differ once the secret is in use.
    pub fn new(ctx: &'a RequestContext, user: &'a str, setup: &'a str) -> Authenticator<'a> {
        let open = |form: SecretForm| forms::sealed_field::open(ctx, SEAL_KIND, user, &form.secret);
        let sent = SecretForm::parse(ctx).ok().and_then(open);
        let in_cookie = || forms::sealed_field::open(ctx, COOKIE_SEAL_KIND, setup, &ctx.authenticator_cookie);
        let bytes = sent.or_else(in_cookie).unwrap_or_else(random::bytes);
        Authenticator { ctx, user, setup, bytes }
    }

    /// Sends the page that shows this secret, with its cookie.
    pub fn respond(&self, page: Page) -> PageResult {
        let cookie = forms::sealed_field::seal(self.ctx, COOKIE_SEAL_KIND, self.setup, &self.bytes)?;
        Ok(PageResponse::AuthenticatorPage { page: Box::new(page), cookie })
    }

    /// What to do, the QR code, and the key for those who can't scan.
    pub fn instructions(&self) -> Vec<Line> {
        let ctx = self.ctx;
        let key = TotpSecret::new(self.bytes).to_base32();
        let issuer = percent_encode(&Brand::load(&ctx.view, ctx.texts).name.replace([':', '/'], " "));
        let uri = format!("otpauth://totp/{issuer}:{}?secret={key}&issuer={issuer}", self.user);
        let groups: Vec<_> = key.as_bytes().chunks(4).map(String::from_utf8_lossy).collect();
        vec![
            ctx.t("accounts-scan").into(),
            QrCode::new(&uri, ctx.t("accounts-qr-code")).into(),
            Line::from(ctx.t("accounts-type-key")).and(Inline::Code(groups.join(" "))),
        ]
    }

    pub fn fields(&self) -> Result<Vec<Field>, PageError> {
        let sealed = forms::sealed_field::seal(self.ctx, SEAL_KIND, self.user, &self.bytes)?;
        Ok([CodeForm::fields(self.ctx), SecretForm::fields(self.ctx, &sealed)].concat())
    }

    /// The sealed secret and the number of its code, if the form's code shows that the app has it. An error is
    /// shown on `page`.
    pub fn verify(&self, page: &Page) -> Result<(Sealed, u64), PageError> {
        let panel = &self.ctx.panel;
        let secret = TotpSecret::new(self.bytes);
        let typed = CodeForm::parse(self.ctx)?.code.unwrap_or_default();
        let Some(code) = secret.verify(&typed, wall_clock()) else {
            return Err(page.error_in_field("code", &self.ctx.t("code-wrong")));
        };
        let keys = &panel.services.keys;
        let repository = &panel.services.repository;
        Ok((auth::seal_totp_secret(keys, repository, self.user, random::bytes(), &secret)?, code))
    }
}

/// New recovery codes: their hashes, and the only page that shows them. It leads on to `to`.
pub fn recovery_codes(ctx: &RequestContext, user: &str, to: &str) -> (Vec<RecoveryCode>, Page) {
    let codes: Vec<_> = (0..RECOVERY_CODES).map(|_| RecoveryCode::format(random::bytes())).collect();
    let list = Section::Preformatted {
        id: "recovery-codes",
        title: ctx.t_args("accounts-recovery-codes-of", &[("name", user.into())]),
        text: codes.join("\n"),
        hint: String::new(),
    };
    let buttons = vec![Button::new(to, ctx.t("continue")).primary(), Button::print(ctx.t("accounts-print"))];
    let page = Page::new("me", ctx.t("accounts-save-codes"))
        .wide()
        .subtitle(ctx.t("accounts-recovery-codes-text"))
        .block(Alert::new(Severity::Warn, ctx.t("accounts-shown-once")))
        .block(
            Card::new("codes", ctx.t("accounts-recovery-codes"))
                .section(list)
                .section(Section::Buttons(buttons)),
        );
    (codes.iter().map(|code| RecoveryCode::hash(user, code)).collect(), page)
}

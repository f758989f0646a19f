//! Asks for a second factor and checks it: a TOTP code, a passkey or a recovery code.

use super::{passkey, security_events};
use crate::{
    components::{Block, Field, Form},
    forms::{Edited, form},
    page_error::PageError,
    request_context::RequestContext,
};
use base64::{Engine, engine::general_purpose::URL_SAFE_NO_PAD};
use registry::{
    Actor, Command, Freshness, Refusal, Timestamp,
    auth::{
        self, SessionBegin, SessionStepUp, SessionToken, User,
        sign_in::{self, RecoveryCode, SecondFactor, SessionAuthenticate, WrongCodeRecord},
    },
};
use std::time::UNIX_EPOCH;
use tokio::sync::OwnedSemaphorePermit;

form! {
    pub struct CodeForm {
        code: Edited => value("").autocomplete("one-time-code").hint("code-hint").required(),
    }
}

form! {
    pub struct RecoveryForm {
        recovery: Edited = "accounts-recovery-code"
            => value("").hint("accounts-recovery-code-hint").required(),
    }
}

/// A second factor that is right. Only the rules know whether it was used before.
pub enum Proof {
    /// The number of the code.
    Totp(u64),
    Other(SecondFactor),
}

/// The time for one-time codes. The registry's clock may stand still or be moved, but an authenticator's does not.
pub fn wall_clock() -> Timestamp {
    Timestamp(i64::try_from(UNIX_EPOCH.elapsed().unwrap_or_default().as_millis()).unwrap_or(i64::MAX))
}

/// The forms for a passkey and a recovery code. They send `hidden` to `action`, as the form for the TOTP code does.
pub fn alternatives(ctx: &RequestContext, user: &str, action: &str, hidden: &[Field]) -> Vec<Block> {
    let form = |own: &[Field], button: &str| Form::new(action, [own, hidden].concat(), ctx.t(button));
    let passkey = passkey::request_form(ctx, user, form(&[], "accounts-use-passkey"));
    let recovery = Block::CollapsedForm {
        summary: ctx.t("accounts-use-recovery-code"),
        form: form(&RecoveryForm::fields(ctx), "accounts-verify"),
    };
    passkey.map(Block::Passkey).into_iter().chain([recovery]).collect()
}

/// Checks whichever second factor the form has.
pub fn verify(ctx: &RequestContext, user: &User) -> Result<Option<Proof>, PageError> {
    let found = sign_in::load(&ctx.view, &user.name)?;
    if passkey::AnswerForm::parse(ctx)?.passkey.is_some() {
        return Ok(passkey::verify_request(ctx, &user.name, &found.passkeys).map(Proof::Other));
    }
    if let Some(typed) = RecoveryForm::parse(ctx)?.recovery {
        let code = RecoveryCode::hash(&user.name, &typed);
        return Ok(found
            .recovery_codes
            .contains(&code)
            .then_some(Proof::Other(SecondFactor::RecoveryCode(code))));
    }
    if found.refuses_codes() {
        return Ok(None);
    }
    let keys = ctx.panel.services.keys.for_repository(&ctx.panel.services.repository);
    let typed = CodeForm::parse(ctx)?.code.unwrap_or_default();
    let code = auth::verify_totp(keys, user, &typed, wall_clock());
    Ok(code.map_err(PageError::internal)?.map(Proof::Totp))
}

/// Records that [`verify`] has refused the second factor of somebody who has the user's password or session.
///
/// A wrong code is counted in the background, because the time of a write would reveal that the password was right. That
/// write keeps the throttle's `permit`, so that guesses can't outrun their count.
pub fn record_failure(
    ctx: &RequestContext,
    user: &str,
    permit: OwnedSemaphorePermit,
) -> Result<(), PageError> {
    let is_code = kind(ctx) == Some("totp");
    if is_code && sign_in::load(&ctx.view, user)?.refuses_codes() {
        return security_events::record_failed_sign_in(ctx, user, "codes_refused");
    }

    if is_code {
        let command = Command::WrongCodeRecord(WrongCodeRecord { user: user.to_owned() });
        let ctx = ctx.clone();
        tokio::spawn(async move {
            if ctx.submit(command, Actor::System).await.is_err() {
                tracing::warn!("a wrong code may not have been counted, because the cluster didn't answer");
            }
            drop(permit);
        });
    }
    security_events::record_failed_sign_in(ctx, user, "wrong_second_factor")
}

/// The word for the second factor that [`verify`] checks, if the form has one.
pub fn kind(ctx: &RequestContext) -> Option<&'static str> {
    let words = [("passkey", "passkey"), ("recovery", "recovery_code"), ("code", "totp")];
    words.into_iter().find(|(field, _)| ctx.form.has(field)).map(|(_, word)| word)
}

/// Starts a session, or steps up the one that it `replaces`. Returns the new cookie.
pub async fn open_session(
    ctx: &RequestContext,
    user: &User,
    proof: Proof,
    replaces: Option<SessionToken>,
) -> Result<Result<String, Refusal>, PageError> {
    let secret: [u8; 32] = random::bytes();
    let name = user.name.clone();
    let token = auth::token(&secret);
    let command = match (proof, replaces) {
        (Proof::Totp(code), None) => Command::SessionBegin(SessionBegin { user: name, token, code }),
        (Proof::Totp(code), Some(old)) => {
            Command::SessionStepUp(SessionStepUp { user: name, token: old, new_token: token, code })
        }
        (Proof::Other(factor), _) => Command::SessionAuthenticate(Box::new(SessionAuthenticate {
            user: name,
            token,
            replaces,
            factor,
        })),
    };

    let event = security_events::sign_in(ctx, Some(user))?;
    let submitted = ctx.submit(command, user.actor("")).await;
    if let Err(refusal) = submitted.inspect_err(|_| event.clone().failed("unavailable").record())? {
        event.failed(refusal.reason()).record();
        return Ok(Err(refusal));
    }
    event.record();

    // the next page must know the session
    ctx.panel.services.backend.view(Freshness::Linearizable).await?;
    Ok(Ok(URL_SAFE_NO_PAD.encode(secret)))
}

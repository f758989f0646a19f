//! Login with name, password and a second factor. Sensitive changes need step-up authentication: a second factor again.

use super::{
    second_factor::{self, CodeForm, RecoveryForm},
    security_events::record_failed_sign_in,
};
use crate::{
    components::{Alert, Block, Field, Form, Inline, Line, Page, Severity},
    forms::{self, Edited, Password, Text, form, form_key, typed_input},
    i18n::Texts,
    page_error::PageError,
    page_response::{PageResponse, PageResult},
    request_context::{CurrentUser, Params, RequestContext},
    review::{bulk_preview, confirmation},
    server::percent_encode,
};
use base64::{Engine, engine::general_purpose::URL_SAFE_NO_PAD};
use registry::{
    Command, Freshness, MINUTE_MS, Refusal, Timestamp,
    auth::{self, SessionEnd, User},
};
use serde::{Deserialize, Serialize};

/// How long the second step of a login can take.
const CODE_TIMEOUT_MS: i64 = 10 * MINUTE_MS;
/// The purpose for which [`PasswordStep`] is sealed.
const SEAL_KIND: &str = "panel log-in";
/// Empty, because no user is logged in yet.
const SEAL_OWNER: &str = "";

/// The first step of a login. The form of the second step carries it, sealed.
#[derive(Serialize, Deserialize)]
struct PasswordStep {
    name: String,
    password: String,
    at: Timestamp,
}

form! {
    struct PasswordForm(ctx, to: &str) {
        name: Text = "user-name" => autocomplete("username").required(),
        password: Password => autocomplete("current-password").required(),
        to: Text => hidden(local_path(to)),
    }
}

form! {
    /// What each form of the second step carries.
    struct SecondStepForm(ctx, sealed: &str, to: &str) {
        first: Edited => hidden(sealed),
        to: Text => hidden(local_path(to)),
    }
}

form! {
    /// The step-up page sends one of these. See [`Continuation`].
    struct ContinuationForm {
        to: Edited,
        batch: Edited,
        ticket: Text,
    }
}

/// Accepts only paths of the panel, so that a login never redirects to another site.
fn local_path(text: &str) -> &str {
    // browsers drop tabs and line breaks, and read a backslash as a slash
    let is_plain = !text.contains(|c: char| c.is_control() || c == '\\');
    let is_local = text.starts_with('/') && !text.starts_with("//") && is_plain;
    if is_local && !text.starts_with("/login") { text } else { "/" }
}

pub async fn show(ctx: RequestContext) -> PageResult {
    if ctx.current_user.is_some() {
        return Ok(PageResponse::Redirect(local_path(ctx.query.get("to")).into()));
    }
    Ok(password_page(&ctx, ctx.query.get("to"), None).into())
}

/// The response to a request without a session. A redirect would lose what the user typed.
pub fn ask_to_sign_in(ctx: &RequestContext) -> PageResponse {
    let to = typed_input::nearest_page(&ctx.url);
    let Some(input) = typed_input::keep_for_sign_in(ctx) else {
        return PageResponse::Redirect(format!("/login?to={}", percent_encode(to)));
    };
    let ctx = RequestContext { form: Params(vec![(typed_input::FIELD.into(), input)]), ..ctx.clone() };
    let notice = Alert::new(Severity::Info, ctx.t("sign-in-interrupted"));
    PageResponse::InvalidForm(Box::new(password_page(&ctx, to, None).alert(notice)))
}

/// Leads a user who has signed in back to their work, or else to the page `to`.
async fn welcome(ctx: &RequestContext, to: &str, cookie: String) -> PageResult {
    if !typed_input::carried(ctx).value.is_empty() {
        let view = ctx.latest_view().await;
        let token = auth::token(&URL_SAFE_NO_PAD.decode(&cookie).unwrap_or_default());
        let current_user = CurrentUser::find(&view, token, ctx.panel.services.backend.now())?;
        let chosen = current_user.as_ref().and_then(|current| Texts::for_tag(&current.user.language));
        let signed_in =
            RequestContext { view, current_user, texts: chosen.unwrap_or(ctx.texts), ..ctx.clone() };
        if let Some((ctx, page)) = signed_in.texts.scope(typed_input::resume(&signed_in)).await {
            return Ok(PageResponse::OtherPage {
                ctx: Box::new(ctx),
                page: Box::new(page),
                cookie: Some(cookie),
            });
        }
    }
    Ok(PageResponse::RedirectWithCookie { to: to.into(), cookie })
}

fn password_page(ctx: &RequestContext, to: &str, error_id: Option<&str>) -> Page {
    let mut form = Form::new("/login", PasswordForm::fields(ctx, to), ctx.t("continue"));
    form.fields.push(typed_input::carried(ctx));
    let mut page = Page::new("door", ctx.t("log-in")).subtitle(ctx.t("log-in-text"));
    if let Some(id) = error_id {
        page = page.block(Alert::new(Severity::Error, ctx.t(id)));
    }
    if ctx.query.has("reset") {
        page = page.block(Alert::new(Severity::Ok, ctx.t("accounts-password-was-reset")));
    }
    let footer = Line::from(Inline::link("/login/forgot", ctx.t("accounts-forgot-password")))
        .and(ctx.t("log-in-foot"));
    page.block(Block::StandaloneForm { form, footer })
}

fn code_page(ctx: &RequestContext, first: &PasswordStep, to: &str) -> Result<Page, PageError> {
    let sealed = forms::sealed_field::seal(ctx, SEAL_KIND, SEAL_OWNER, first)?;
    let mut hidden = SecondStepForm::fields(ctx, &sealed, to);
    hidden.push(typed_input::carried(ctx));
    let form = Form::new("/login", [CodeForm::fields(ctx), hidden.clone()].concat(), ctx.t("log-in"));
    let mut page = Page::new("door", ctx.t("code-title")).subtitle(ctx.t("accounts-code-text"));
    page = page.block(Block::StandaloneForm { form, footer: Line::default() });
    page.blocks.extend(second_factor::alternatives(ctx, &first.name, "/login", &hidden));
    let footer = ctx.t_args("code-foot", &[("name", first.name.as_str().into())]);
    Ok(page.block(Block::Footer(Line::from(footer).and(Inline::link("/login", ctx.t("not-you"))))))
}

/// Checks name, password and second factor together. The response doesn't say which of them was wrong.
pub async fn login(ctx: RequestContext) -> PageResult {
    let now = ctx.panel.services.backend.now();
    let SecondStepForm { first, to } = SecondStepForm::parse(&ctx)?;

    // The password is not checked yet, so that the first step doesn't reveal whether it is right.
    let Some(sealed) = first else {
        let PasswordForm { name, password, .. } = PasswordForm::parse(&ctx)?;
        let first = PasswordStep { name: name.to_lowercase(), password, at: now };
        return Ok(code_page(&ctx, &first, &to)?.into());
    };

    let again = |id| Ok(PageResponse::InvalidForm(Box::new(password_page(&ctx, &to, Some(id)))));
    let first: Option<PasswordStep> = forms::sealed_field::open(&ctx, SEAL_KIND, SEAL_OWNER, &sealed);
    let Some(first) = first.filter(|first| now.0 - first.at.0 < CODE_TIMEOUT_MS) else {
        return again("log-in-late");
    };

    // A key by name would let strangers keep a user out. The cluster counts the wrong codes of each user.
    let throttle_key = format!("address {}", net::source_block(ctx.peer));
    let with_proof =
        |ctx: &RequestContext, user: User| Ok(second_factor::verify(ctx, &user)?.map(|proof| (user, proof)));
    let Some((user, proof)) =
        check_password(&ctx, throttle_key, &first.name, &first.password, with_proof).await?
    else {
        return again("log-in-wrong");
    };

    // whoever needed a recovery code should see how many are left, and replace the authenticator
    let used_recovery = RecoveryForm::parse(&ctx)?.recovery.is_some();
    let next = if used_recovery { "/me?saved=recovery" } else { local_path(&to) };
    match second_factor::open_session(&ctx, &user, proof, None).await? {
        Ok(cookie) => welcome(&ctx, next, cookie).await,
        Err(Refusal::CodeUsed) => {
            Err(code_page(&ctx, &first, &to)?.error_in_field("code", &ctx.t("code-used")))
        }
        Err(Refusal::AuthenticationFailed) => again("log-in-wrong"),
        Err(refusal) => Err(PageError::Refused(refusal)),
    }
}

/// Checks a password, and then whatever `more` checks. If one of them is wrong, the next attempt has to wait.
async fn check_password<T: Send + 'static>(
    ctx: &RequestContext,
    throttle_key: String,
    name: &str,
    password: &str,
    more: fn(&RequestContext, User) -> Result<Option<T>, PageError>,
) -> Result<Option<T>, PageError> {
    let Some(permit) = ctx.panel.memory.login_throttle.acquire(&throttle_key).await else {
        record_failed_sign_in(ctx, name, "throttled")?;
        return Err(PageError::Busy);
    };

    // This node may not know yet that the password or the second factor was replaced.
    let view = ctx.panel.services.backend.view(Freshness::Linearizable).await?;
    let ctx = RequestContext { view, ..ctx.clone() };
    let name = name.to_owned();
    let password = password.to_owned();

    // The task holds the permit, because it keeps running if the request is cancelled.
    let verified = net::blocking(move || {
        let services = &ctx.panel.services;
        let keys = services.keys.for_repository(&services.repository);
        let user = auth::verify_password(&ctx.view, keys, &name, &password, services.backend.now());
        let user = user.map_err(PageError::internal)?;
        let is_password_right = user.is_some();
        let verified = user.map_or(Ok(None), |user| more(&ctx, user));
        if matches!(verified, Ok(None)) {
            ctx.panel.memory.login_throttle.record_failure(&throttle_key);
            if is_password_right {
                second_factor::record_failure(&ctx, &name, permit)?;
            } else {
                record_failed_sign_in(&ctx, &name, "wrong_password")?;
            }
        }
        verified
    });

    verified.await.map_err(PageError::internal)?
}

/// Whether this is the password of the user who is logged in.
pub async fn is_own_password(ctx: &RequestContext, password: &str) -> Result<bool, PageError> {
    let name = &ctx.current_user()?.user.name;
    let checked = check_password(ctx, format!("proof {name}"), name, password, |_, _| Ok(Some(()))).await?;
    Ok(checked.is_some())
}

pub async fn logout(ctx: RequestContext) -> PageResult {
    let CurrentUser { user, token, .. } = ctx.current_user()?;
    let end = SessionEnd { user: user.name.clone(), token: Some(*token) };
    form_key::send(&ctx, Command::SessionEnd(end), user.actor("")).await?;
    Ok(signed_out("/login"))
}

/// A redirect that removes the session cookie.
pub fn signed_out(to: &str) -> PageResponse {
    PageResponse::RedirectWithCookie { to: to.into(), cookie: String::new() }
}

/// What follows after the code: the field `ticket` or `batch` with a preview, or `to` with a page of the panel.
pub type Continuation<'a> = (&'static str, &'a str);

/// Asks for a second factor before a sensitive change.
pub fn step_up_page(ctx: &RequestContext, next: Continuation<'_>) -> Page {
    let hidden = vec![Field::hidden(next.0, next.1), typed_input::carried(ctx)];
    let form = Form::new("/prove", [CodeForm::fields(ctx), hidden.clone()].concat(), ctx.t("continue"));
    let mut page =
        Page::new("", ctx.t("prove-title")).subtitle(ctx.t("prove-text")).form(form.back(ctx, "/"));
    let name = ctx.current_user.as_ref().map_or("", |current| &current.user.name);
    page.blocks.extend(second_factor::alternatives(ctx, name, "/prove", &hidden));
    page
}

pub async fn step_up(ctx: RequestContext) -> PageResult {
    let CurrentUser { user, token, .. } = ctx.current_user()?;
    let has_code = CodeForm::parse(&ctx)?.code.is_some();
    let sent = ContinuationForm::parse(&ctx)?;
    let next = match (&sent.to, &sent.batch) {
        (Some(to), _) => ("to", local_path(to)),
        (None, Some(batch)) => ("batch", batch.as_str()),
        (None, None) => ("ticket", sent.ticket.as_str()),
    };

    // counted apart from logins, so that an attacker can't delay a user who is logged in
    let throttle_key = format!("proof {}", user.name);
    let permit = ctx.panel.memory.login_throttle.acquire(&throttle_key).await.ok_or(PageError::Busy)?;
    let again = |id| match has_code {
        true => Err(step_up_page(&ctx, next).error_in_field("code", &ctx.t(id))),
        false => Ok(PageResponse::form_error(step_up_page(&ctx, next), ctx.t("accounts-factor-wrong"))),
    };
    let Some(proof) = second_factor::verify(&ctx, user)? else {
        ctx.panel.memory.login_throttle.record_failure(&throttle_key);
        second_factor::record_failure(&ctx, &user.name, permit)?;
        let is_refused = auth::sign_in::load(&ctx.view, &user.name)?.refuses_codes();
        return again(if is_refused { "codes-refused" } else { "code-wrong" });
    };

    // The permit is held until a failure is recorded, so that parallel guesses can't outrun the throttle.
    drop(permit);

    let cookie = match second_factor::open_session(&ctx, user, proof, Some(*token)).await? {
        Ok(cookie) => cookie,
        // This node has missed that codes are refused, and must not tell a guesser that this one was right.
        Err(Refusal::AuthenticationFailed) if has_code => return again("code-wrong"),
        Err(Refusal::CodeUsed | Refusal::AuthenticationFailed) => return again("code-used"),
        Err(refusal) => return Err(PageError::Refused(refusal)),
    };

    match next {
        ("to", to) => Ok(PageResponse::RedirectWithCookie { to: to.into(), cookie }),
        ("batch", ticket) => {
            let page =
                bulk_preview::confirm_page(&ctx, ticket, Alert::new(Severity::Ok, ctx.t("batch-proved")))?;
            Ok(PageResponse::PageWithCookie { page: Box::new(page), cookie })
        }
        (_, ticket) => confirmation::resume(&ctx, ticket, cookie).await,
    }
}

/// For sensitive actions without a review.
///
/// # Errors
/// The user has given no second factor recently. The step-up page redirects to `to`.
pub fn require_step_up(ctx: &RequestContext, to: &str) -> Result<(), PageError> {
    match ctx.current_user()?.session.is_stepped_up(ctx.panel.services.backend.now()) {
        true => Ok(()),
        false => Err(PageError::StepUpRequired(Box::new(step_up_page(ctx, ("to", to))))),
    }
}

#[cfg(test)]
mod tests {
    use super::local_path;

    #[test]
    fn redirects_only_to_local_paths() {
        assert_eq!(local_path("/domains?q=a"), "/domains?q=a");
        for bad in [
            "",
            "https://evil.example",
            "//evil.example",
            "/\t/evil.example",
            "/\\evil.example",
            "/login?to=/login",
            "/a\r\nb: c",
        ] {
            assert_eq!(local_path(bad), "/", "{bad}");
        }
    }
}

//! Login with name, password and one-time code. Sensitive changes need step-up authentication: another code.

use crate::{
    bulk_preview,
    components::{Alert, Block, Button, Field, FieldKind, Form, Page, Severity},
    encrypted_form_field,
    page_error::PageError,
    page_response::{PageResponse, PageResult},
    preview,
    request_context::{CurrentUser, RequestContext},
};
use base64::{Engine, engine::general_purpose::URL_SAFE_NO_PAD};
use registry::{
    Command, Freshness, Refusal, Timestamp,
    auth::{self, Credentials, SessionBegin, SessionEnd, SessionStepUp, User},
};
use serde::{Deserialize, Serialize};
use std::time::UNIX_EPOCH;

/// How long the second step of a login can take.
const CODE_TIMEOUT_MS: i64 = 10 * 60_000;
/// The purpose for which [`PasswordStep`] is sealed.
const SEAL_PURPOSE: (&str, &str) = ("panel log-in", "");

/// The first step of a login. The form of the second step carries it, sealed.
#[derive(Serialize, Deserialize)]
struct PasswordStep {
    name: String,
    password: String,
    at: Timestamp,
}

/// The time for one-time codes. The registry's clock may stand still or be moved, but an authenticator's does not.
fn wall_clock() -> Timestamp {
    Timestamp(i64::try_from(UNIX_EPOCH.elapsed().unwrap_or_default().as_millis()).unwrap_or(i64::MAX))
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

fn password_page(ctx: &RequestContext, to: &str, error_id: Option<&str>) -> Page {
    let password = Field::new("password", ctx.t("password"), "").kind(FieldKind::Input("password"));
    let form = Form {
        action: "/login".into(),
        fields: vec![
            Field::new("name", ctx.t("user-name"), ctx.form.get("name")).autocomplete("username").required(),
            password.autocomplete("current-password").required(),
            Field::hidden("to", local_path(to)),
        ],
        button: ctx.t("continue"),
        ..Form::default()
    };
    let mut page = Page::new("door", ctx.t("log-in")).subtitle(ctx.t("log-in-text"));
    if let Some(id) = error_id {
        page = page.block(Alert::new(Severity::Error, ctx.t(id)));
    }
    page.block(Block::StandaloneForm { form, footer: ctx.t("log-in-foot").into() })
}

fn code_page(ctx: &RequestContext, first: &PasswordStep, error_id: Option<&str>) -> Result<Page, PageError> {
    let error = error_id.map(|id| ctx.t(id)).unwrap_or_default();
    let code = Field::new("code", ctx.t("code"), "").autocomplete("one-time-code").required();
    let form = Form {
        action: "/login".into(),
        fields: vec![
            code.hint(ctx.t("code-hint")).error_if_named("code", &error),
            Field::hidden("first", encrypted_form_field::seal(ctx, SEAL_PURPOSE, first)?),
            Field::hidden("to", local_path(ctx.form.get("to"))),
        ],
        button: ctx.t("log-in"),
        ..Form::default()
    };
    let footer = ctx.t_args("code-foot", &[("name", first.name.as_str().into())]);
    let footer = crate::components::Line::from(footer)
        .and(crate::components::Inline::link("/login", ctx.t("not-you")));
    Ok(Page::new("door", ctx.t("code-title"))
        .subtitle(ctx.t("code-text"))
        .block(Block::StandaloneForm { form, footer }))
}

/// Checks name, password and code together. The response doesn't say which of them was wrong.
pub async fn login(ctx: RequestContext) -> PageResult {
    let now = ctx.panel.services.backend.now();
    if !ctx.form.has("first") {
        let first = PasswordStep {
            name: ctx.form.get("name").into(),
            password: ctx.form.raw("password").into(),
            at: now,
        };
        return Ok(code_page(&ctx, &first, None)?.into());
    }
    let first: Option<PasswordStep> = encrypted_form_field::open(&ctx, SEAL_PURPOSE, ctx.form.get("first"));
    let Some(first) = first.filter(|first| now.0 - first.at.0 < CODE_TIMEOUT_MS) else {
        return Ok(PageResponse::InvalidForm(Box::new(password_page(
            &ctx,
            ctx.form.get("to"),
            Some("log-in-late"),
        ))));
    };
    let Some((user, code)) = authenticate(&ctx, &first, now).await? else {
        return Ok(PageResponse::InvalidForm(Box::new(password_page(
            &ctx,
            ctx.form.get("to"),
            Some("log-in-wrong"),
        ))));
    };
    match begin_session(&ctx, &user, code, local_path(ctx.form.get("to"))).await? {
        Ok(response) => Ok(response),
        Err(Refusal::CodeUsed) => {
            Ok(PageResponse::InvalidForm(Box::new(code_page(&ctx, &first, Some("code-used"))?)))
        }
        Err(refusal) => Err(PageError::Refused(refusal)),
    }
}

/// Starts a session for a user who is authenticated, and redirects to `to` with its cookie.
pub async fn begin_session(
    ctx: &RequestContext,
    user: &User,
    code: u64,
    to: &str,
) -> Result<Result<PageResponse, Refusal>, PageError> {
    let secret: [u8; 32] = ctx.panel.random_bytes();
    let begin = SessionBegin { user: user.name.clone(), token: auth::token(&secret), code };
    match ctx.submit(Command::SessionBegin(begin), user.actor("")).await? {
        Ok(_) => {}
        Err(refusal) => return Ok(Err(refusal)),
    }
    // the next page must know the session
    ctx.panel.services.backend.view(Freshness::Linearizable).await?;
    Ok(Ok(PageResponse::RedirectWithCookie { to: to.into(), cookie: URL_SAFE_NO_PAD.encode(secret) }))
}

async fn authenticate(
    ctx: &RequestContext,
    first: &PasswordStep,
    now: Timestamp,
) -> Result<Option<(User, u64)>, PageError> {
    let throttle_keys = [format!("address {}", net::source_block(ctx.peer)), format!("name {}", first.name)];
    let permit = ctx.panel.memory.login_throttle.acquire(&throttle_keys).await.ok_or(PageError::Busy)?;
    let (panel, view, repository) = (ctx.panel.clone(), ctx.view.clone(), ctx.panel.repository(&ctx.view)?);
    let (name, password, code) =
        (first.name.clone(), first.password.clone(), ctx.form.get("code").to_owned());
    let verified = tokio::task::spawn_blocking(move || {
        let _permit = permit;
        let credentials =
            Credentials { name: &name, password: &password, code: &code, entered: wall_clock() };
        let verified = auth::authenticate(&view, (&panel.services.keys, &repository), credentials, now);
        if matches!(verified, Ok(None)) {
            panel.memory.login_throttle.record_failure(&throttle_keys);
        }
        verified.map_err(|error| format!("{error:?}"))
    });
    let verified = verified
        .await
        .map_err(|error| PageError::Internal(error.to_string()))?
        .map_err(PageError::Internal)?;
    if verified.is_none() {
        tracing::info!(peer = %ctx.peer, "a log-in to the panel failed");
    }
    Ok(verified)
}

pub async fn logout(ctx: RequestContext) -> PageResult {
    let CurrentUser { user, token, .. } = ctx.current_user()?;
    let end = SessionEnd { user: user.name.clone(), token: Some(*token) };
    ctx.panel
        .services
        .backend
        .submit(Command::SessionEnd(end), user.actor(""), ctx.panel.services.svtrids.next())
        .await?;
    Ok(PageResponse::RedirectWithCookie { to: "/login".into(), cookie: String::new() })
}

/// What follows after the code: the field `ticket` or `batch` with a preview, or `to` with a page of the panel.
pub type Continuation<'a> = (&'static str, &'a str);

/// Asks for a one-time code before a sensitive change.
pub fn step_up_page(ctx: &RequestContext, next: Continuation<'_>, error_id: Option<&str>) -> Page {
    let error = error_id.map(|id| ctx.t(id)).unwrap_or_default();
    let code = Field::new("code", ctx.t("code"), "").autocomplete("one-time-code").required();
    let form = Form {
        action: "/prove".into(),
        fields: vec![
            code.hint(ctx.t("code-hint")).error_if_named("code", &error),
            Field::hidden(next.0, next.1),
        ],
        button: ctx.t("continue"),
        back: Some(Button::new("/", ctx.t("back"))),
        ..Form::default()
    };
    let card = preview::form_card(form);
    Page::new("", ctx.t("prove-title")).subtitle(ctx.t("prove-text")).block(card)
}

pub async fn step_up(ctx: RequestContext) -> PageResult {
    let CurrentUser { user, token, .. } = ctx.current_user()?;
    let next = match ctx.form.has("to") {
        true => ("to", local_path(ctx.form.get("to"))),
        false if ctx.form.has("batch") => ("batch", ctx.form.get("batch")),
        false => ("ticket", ctx.form.get("ticket")),
    };
    // counted apart from logins, so that an attacker can't delay a user who is logged in
    let throttle_keys = [format!("proof {}", user.name)];
    let permit = ctx.panel.memory.login_throttle.acquire(&throttle_keys).await.ok_or(PageError::Busy)?;
    let repository = ctx.panel.repository(&ctx.view)?;
    let code =
        auth::verify_totp((&ctx.panel.services.keys, &repository), user, ctx.form.get("code"), wall_clock());
    let Some(code) = code.map_err(|error| PageError::Internal(error.to_string()))? else {
        ctx.panel.memory.login_throttle.record_failure(&throttle_keys);
        return Ok(PageResponse::InvalidForm(Box::new(step_up_page(&ctx, next, Some("code-wrong")))));
    };
    drop(permit);
    let secret: [u8; 32] = ctx.panel.random_bytes();
    let command =
        SessionStepUp { user: user.name.clone(), token: *token, new_token: auth::token(&secret), code };
    match ctx.submit(Command::SessionStepUp(command), user.actor("")).await? {
        Ok(_) => {}
        Err(Refusal::CodeUsed) => {
            return Ok(PageResponse::InvalidForm(Box::new(step_up_page(&ctx, next, Some("code-used")))));
        }
        Err(refusal) => return Err(PageError::Refused(refusal)),
    }
    ctx.panel.services.backend.view(Freshness::Linearizable).await?;
    let cookie = URL_SAFE_NO_PAD.encode(secret);
    match next {
        ("to", to) => Ok(PageResponse::RedirectWithCookie { to: to.into(), cookie }),
        ("batch", ticket) => {
            let page =
                bulk_preview::confirm_page(&ctx, ticket, Alert::new(Severity::Ok, ctx.t("batch-proved")))?;
            Ok(PageResponse::PageWithCookie { page: Box::new(page), cookie })
        }
        (_, ticket) => {
            Ok(PageResponse::PageWithCookie { page: Box::new(preview::reopen(&ctx, ticket).await?), cookie })
        }
    }
}

/// For sensitive actions that are not commands. Returns the step-up page, unless the user entered a code recently.
/// That page redirects to `to`.
pub fn require_step_up(ctx: &RequestContext, to: &str) -> Result<Option<Page>, PageError> {
    let is_recent = ctx.current_user()?.session.is_stepped_up(ctx.panel.services.backend.now());
    Ok((!is_recent).then(|| step_up_page(ctx, ("to", to), None)))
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

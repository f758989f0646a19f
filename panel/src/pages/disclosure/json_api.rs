//! `POST /disclosure`: requesters with an account submit requests as JSON. The reply has the request's number and deadline,
//! and the link and code for collecting the data.

use super::request_form::{sealing_context, submit};
use crate::{
    page_error::PageError,
    page_response::{PageResponse, PageResult},
    request_context::RequestContext,
};
use registry::{
    Command, DisclosureId, DomainName, Freshness, Refusal, Reply as RegistryReply,
    disclosure::{self, AccountRequest, CollectionCode, REASON_MAX, RequesterAccount},
    verification::{Claim, Claims},
};
use security_log::EventKind;
use serde::{Deserialize, Serialize};

/// The account identifies the requester.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct RequestBody {
    name: String,
    ground: String,
    /// `name`, `address`, `email`, `phone`
    fields: Vec<Claim>,
    why: String,
    /// A life is at stake, or an attack is running.
    #[serde(default)]
    urgent: bool,
    /// The registrant should not learn of it yet.
    #[serde(default)]
    quiet: bool,
}

#[derive(Serialize)]
struct CreatedBody {
    number: DisclosureId,
    state: &'static str,
    #[serde(skip_serializing_if = "Option::is_none")]
    due: Option<String>,
    link: String,
    code: String,
}

#[derive(Serialize)]
struct ErrorBody<'a> {
    error: &'a str,
    why: String,
}

fn json(status: u16, value: &impl Serialize) -> PageResult {
    let text = serde_json::to_string(value).map_err(|message| PageError::Internal(message.to_string()))?;
    Ok(PageResponse::Json { status, text: text + "\n" })
}

fn json_error(status: u16, error: &str, message: impl Into<String>) -> PageResult {
    json(status, &ErrorBody { error, why: message.into() })
}

pub async fn create(mut ctx: RequestContext) -> PageResult {
    let mut sign_in = ctx.log.event(EventKind::SignIn);
    sign_in.client.credential = Some("requester_token".to_owned());

    // This node may not know yet that the token was replaced.
    ctx.view = ctx.panel.services.backend.view(Freshness::Linearizable).await?;
    let throttle_key = format!("disclosure account {}", net::source_block(ctx.peer));
    let Some((name, account)) =
        disclosure::authenticate(&ctx.view, ctx.bearer.as_deref().unwrap_or_default())?
    else {
        sign_in.failed("invalid_token").record();
        drop(ctx.panel.memory.login_throttle.acquire(&throttle_key).await.ok_or(PageError::Busy)?);
        ctx.panel.memory.login_throttle.record_failure(&throttle_key);
        return json_error(401, "token", "send the account's token as: Authorization: Bearer ACCOUNT.TOKEN");
    };

    sign_in.client.user = Some(format!("requester {name}"));
    sign_in.record();
    ctx.log = operations::audit::RequestLog::new(sign_in.client, &sign_in.action);

    let body: RequestBody = match serde_json::from_str(ctx.form.raw("")) {
        Ok(body) => body,
        Err(message) => return json_error(400, "body", message.to_string()),
    };
    if body.why.trim().is_empty() || body.why.chars().count() > REASON_MAX {
        return json_error(400, "why", format!("provide a reason of at most {REASON_MAX} characters"));
    }

    // a registrant may change its data between the sealing and the command
    for _ in 0..3 {
        match execute(&ctx, &name, &account, &body).await {
            Err(PageError::Busy) => ctx.latest_view().await,
            result => return result,
        };
    }
    json_error(503, "busy", "try again in a minute")
}

async fn execute(
    ctx: &RequestContext,
    name: &str,
    account: &RequesterAccount,
    body: &RequestBody,
) -> PageResult {
    let view = ctx.latest_view().await;
    let repository = ctx.panel.repository(&view)?;
    let keys = sealing_context(ctx, &repository);
    let text = CollectionCode::format(random::bytes());
    let code = CollectionCode::hash(&text);

    let fields: Claims = body.fields.iter().copied().collect();
    let domain = registry::types::idn::pasted_name(&body.name);
    let needed = match DomainName::parse(&domain) {
        Ok(name) => disclosure::automatic_disclosure(&view, &name, account.kind, &body.ground, fields)?,
        Err(_) => None,
    };
    drop(view);

    let request = AccountRequest {
        account: (name, account),
        name: &domain,
        legal_basis: &body.ground,
        fields,
        reason: &body.why,
        is_urgent: body.urgent,
        wants_secrecy: body.quiet,
    };
    let nonces = [random::bytes(), random::bytes()];
    let (command, application) = request.seal(keys, code, needed.as_ref(), nonces)?;

    match submit(ctx, Command::DisclosureSubmit(Box::new(command))).await? {
        Ok(RegistryReply::Disclosure { number, state, due }) => {
            let link = disclosure::link(&ctx.panel.services.keys, number, &application)?;
            let created = CreatedBody {
                number,
                state: state.as_str(),
                due: due.map(|due| due.to_string()),
                link: format!("/disclosure/r/{link}"),
                code: text,
            };
            json(201, &created)
        }
        Ok(_) => Err(PageError::Busy),
        Err(Refusal::NothingToDo) => {
            json_error(400, "fields", "provide a legal basis and at least one field")
        }
        Err(refusal) => json_error(422, refusal.reason(), refusal.to_string()),
    }
}

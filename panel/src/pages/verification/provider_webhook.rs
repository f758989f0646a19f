//! Receives results from the external verification provider, which signs its messages instead of logging in.

use crate::{server::text_response, shared_context::PanelContext};
use axum::{
    body::{Body, Bytes},
    http::{HeaderMap, Response, StatusCode},
};
use mail::verification_provider::{ClaimVerdict, ProviderResults, SIGNATURE_HEADER, TIME_HEADER};
use registry::{
    Actor, Command, ContactId, Freshness, Outcome,
    verification::{
        Claims, VerificationReview, Verifier,
        provider_result::{ProviderResult, method_of},
    },
    view,
};
use ring::digest::{SHA256, digest};
use security_log::{Client, EventKind, Interface};
use std::{net::IpAddr, sync::Arc};

const BODY_BYTES_MAX: usize = 64 << 10;

/// An HTTP status and a message for the provider.
type Rejection = (StatusCode, String);

pub async fn handle(
    panel: Arc<PanelContext>,
    peer: IpAddr,
    headers: HeaderMap,
    body: Bytes,
) -> Response<Body> {
    match process(&panel, peer, &headers, &body).await {
        Ok(()) => text_response(StatusCode::OK, "thank you"),
        Err((status, message)) => {
            tracing::info!(%peer, message, "rejected results from the verification service");
            text_response(status, &message)
        }
    }
}

async fn process(
    panel: &PanelContext,
    peer: IpAddr,
    headers: &HeaderMap,
    body: &[u8],
) -> Result<(), Rejection> {
    let Some(provider) = &panel.provider else {
        return Err((StatusCode::NOT_FOUND, "no verification service is configured".into()));
    };
    // The signature would seem too old, and the provider would be blocked for it.
    if panel.services.backend.is_clock_wrong() {
        return Err((
            StatusCode::SERVICE_UNAVAILABLE,
            "this node's clock is wrong; retry the request".into(),
        ));
    }
    if panel.memory.link_throttle.is_blocked(peer) {
        return Err((
            StatusCode::TOO_MANY_REQUESTS,
            "too many invalid signatures; try again in a minute".into(),
        ));
    }

    let header = |name| headers.get(name).and_then(|value| value.to_str().ok()).unwrap_or_default();
    if body.len() > BODY_BYTES_MAX {
        return Err((StatusCode::PAYLOAD_TOO_LARGE, "the message is too long".into()));
    }

    let mut client = Client::anonymous(Interface::Panel, Some(peer));
    client.credential = Some("service_signature".to_owned());
    let sign_in = client.event(EventKind::SignIn, "POST /service/answer");
    provider
        .verify_signature(header(TIME_HEADER), header(SIGNATURE_HEADER), body, panel.services.backend.now())
        .await
        .map_err(|message| {
            panel.memory.link_throttle.record_failure(peer);
            sign_in.clone().failed("invalid_signature").record();
            (StatusCode::UNAUTHORIZED, message.to_string())
        })?;
    sign_in.record();

    let results: ProviderResults =
        serde_json::from_slice(body).map_err(|message| (StatusCode::BAD_REQUEST, message.to_string()))?;
    let command = build_command(panel, &results).await?;

    let unavailable = |message: String| (StatusCode::SERVICE_UNAVAILABLE, message);
    match panel.services.backend.submit(command, Actor::System, panel.services.svtrids.next()).await {
        Ok(Outcome::Done(_)) => Ok(()),
        Ok(Outcome::Refused(refusal)) => Err((StatusCode::CONFLICT, refusal.to_string())),
        Ok(_) => Err(unavailable("the results were not saved; retry the request".into())),
        Err(message) => Err(unavailable(message.to_string())),
    }
}

async fn build_command(panel: &PanelContext, results: &ProviderResults) -> Result<Command, Rejection> {
    let gone = || (StatusCode::CONFLICT, "the case no longer exists".to_owned());
    let (registrant, case) = results.case_ids().ok_or_else(gone)?;
    let unavailable = |message: String| (StatusCode::SERVICE_UNAVAILABLE, message);
    let view = panel
        .services
        .backend
        .view(Freshness::Linearizable)
        .await
        .map_err(|message| unavailable(message.to_string()))?;
    let contact = view::contact_by_id(&view, ContactId(registrant))
        .map_err(|message| unavailable(message.to_string()))?
        .ok_or_else(gone)?;

    let review = VerificationReview {
        handle: contact.handle,
        verified: results.claims(ClaimVerdict::Good),
        failed: results.claims(ClaimVerdict::Wrong),
        unclear: results.claims(ClaimVerdict::Unclear),
        insufficient: Claims::NONE,
        method: Some((method_of(&results.with), results.with.as_str().into())),
        by: Verifier::Provider,
        case: Some((case, results.revision)),
    };

    let reference = digest(&SHA256, results.reference.as_bytes());
    let reference = reference.as_ref().iter().take(8).fold(0, |all, byte| all << 8 | u64::from(*byte));
    Ok(Command::ProviderResult(Box::new(ProviderResult { reference, review })))
}

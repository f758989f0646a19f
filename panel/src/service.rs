//! Receives results from the external service that verifies holders. The service signs its messages instead of logging in.

use crate::{server::plain, site::Site};
use axum::{
    body::{Body, Bytes},
    http::{HeaderMap, Response, StatusCode},
};
use mail::service::{Results, SIGNATURE, TIME, Verdict};
use registry::{
    Actor, Freshness, Outcome, Verb,
    service::{ServiceAnswer, method_of},
    tables::CONTACT,
    verification::{Claims, HolderJudge, Verifier},
};
use ring::digest::{SHA256, digest};
use std::{net::IpAddr, sync::Arc};
use storage::Read;

/// Longest message in octets.
const BODY_MAX: usize = 64 << 10;

/// An answer to the service: a status, and why.
type Refused = (StatusCode, String);

pub async fn answer(site: Arc<Site>, peer: IpAddr, headers: HeaderMap, body: Bytes) -> Response<Body> {
    match take(&site, peer, &headers, &body).await {
        Ok(()) => plain(StatusCode::OK, "thank you"),
        Err((status, why)) => {
            tracing::info!(%peer, why, "results of the verification service were refused");
            plain(status, &why)
        }
    }
}

async fn take(site: &Site, peer: IpAddr, headers: &HeaderMap, body: &[u8]) -> Result<(), Refused> {
    let Some(service) = &site.service else {
        return Err((StatusCode::NOT_FOUND, "this registry has no such service".into()));
    };
    if site.memory.guesses.must_wait(peer) {
        return Err((StatusCode::TOO_MANY_REQUESTS, "too many wrong signatures; wait a minute".into()));
    }
    let header = |name| headers.get(name).and_then(|value| value.to_str().ok()).unwrap_or_default();
    if body.len() > BODY_MAX {
        return Err((StatusCode::PAYLOAD_TOO_LARGE, "the message is too long".into()));
    }
    service.check(header(TIME), header(SIGNATURE), body, site.state.now()).map_err(|why| {
        site.memory.guesses.wrong(peer);
        (StatusCode::UNAUTHORIZED, why)
    })?;
    let results: Results =
        serde_json::from_slice(body).map_err(|why| (StatusCode::BAD_REQUEST, why.to_string()))?;
    let verb = verb(site, &results).await?;
    let unavailable = |why: String| (StatusCode::SERVICE_UNAVAILABLE, why);
    match site.state.submit(verb, Actor::System, site.svtrids.next()).await {
        Ok(Outcome::Done(_)) => Ok(()),
        Ok(Outcome::Refused(refusal)) => Err((StatusCode::CONFLICT, refusal.to_string())),
        Ok(_) => Err(unavailable("nothing was done; send it again".into())),
        Err(why) => Err(unavailable(why.to_string())),
    }
}

async fn verb(site: &Site, results: &Results) -> Result<Verb, Refused> {
    let gone = || (StatusCode::CONFLICT, "there is no such case any more".to_owned());
    let (holder, case) = results.numbers().ok_or_else(gone)?;
    let unavailable = |why: String| (StatusCode::SERVICE_UNAVAILABLE, why);
    let view = site.state.view(Freshness::Linearizable).await.map_err(|why| unavailable(why.to_string()))?;
    let contact =
        view.get(&CONTACT, &holder).map_err(|why| unavailable(why.to_string()))?.ok_or_else(gone)?;
    let judge = HolderJudge {
        handle: contact.handle,
        good: results.claims(Verdict::Good),
        wrong: results.claims(Verdict::Wrong),
        unclear: results.claims(Verdict::Unclear),
        back: Claims::NONE,
        with: Some((method_of(&results.with), results.with.as_str().into())),
        by: Verifier::Service,
        of: Some((case, results.revision)),
    };
    let reference = digest(&SHA256, results.reference.as_bytes());
    let reference = reference.as_ref().iter().take(8).fold(0, |all, octet| all << 8 | u64::from(*octet));
    Ok(Verb::ServiceAnswer(Box::new(ServiceAnswer { reference, judge })))
}

//! Sends the events of a batch one after the other, and reports the attempts in one command.

use super::{NAME, Sender, find_batches::Batch, probes::FailedProbe};
use crate::{consensus::may_act_externally, jobs::JobError, registry_clock};
use http_client::{Addresses, Client, ClientOptions, Method, Response, header};
use operations::webhook::{EventPayload, WebhookTarget, signature_header};
use registry::{
    Actor, Backend, Command, DAY_MS, HOUR_MS, MINUTE_MS, Outcome, Timestamp,
    crypto::document,
    repository,
    webhook::{
        self, AttemptReport, AttemptResult, SigningSecret, Webhook, WebhookRecord, event::RegistrarEvent,
    },
};
use std::time::{Duration, Instant, SystemTime};

/// For the status of the response. The look-up of the host has its own limit.
const TIMEOUT: Duration = Duration::from_secs(15);
/// No attempt begins later than this after the first, so that a new leader has little to repeat.
const BATCH_TIME: Duration = Duration::from_secs(2);
/// The pause after each failed attempt, as Standard Webhooks suggests: about three days in all.
const PAUSES_MS: [i64; 9] = [
    5000,
    5 * MINUTE_MS,
    30 * MINUTE_MS,
    2 * HOUR_MS,
    5 * HOUR_MS,
    10 * HOUR_MS,
    14 * HOUR_MS,
    20 * HOUR_MS,
    24 * HOUR_MS,
];

/// Why an event is sent now.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Occasion {
    /// With the number of its attempts so far.
    Retry(u8),
    First,
    Probe,
}

impl Sender {
    /// Returns the probe that ended the batch, if one did.
    pub(super) async fn send_batch(&self, batch: &Batch) -> Result<Option<FailedProbe>, JobError> {
        let mut record = WebhookRecord {
            registrar: batch.endpoint.registrar,
            id: batch.endpoint.id,
            cursor: batch.cursor,
            attempts: Vec::new(),
            paused_until: None,
        };
        let failed_probe = self.attempt_all(batch, &mut record).await?;
        if failed_probe.is_some() && record.attempts.is_empty() && record.paused_until.is_none() {
            return Ok(failed_probe);
        }

        match self.jobs.submit(Command::WebhookRecord(Box::new(record)), Actor::System).await? {
            // The endpoint may have been deleted meanwhile.
            Outcome::Done(_) | Outcome::Superseded => Ok(failed_probe),
            other => Err(other.into()),
        }
    }

    /// Ends at the first failure, so that a receiver in trouble gets a few requests a second at most.
    async fn attempt_all(
        &self,
        batch: &Batch,
        record: &mut WebhookRecord,
    ) -> Result<Option<FailedProbe>, JobError> {
        let mut queue: Vec<(&RegistrarEvent, Occasion)> =
            batch.retries.iter().map(|(event, earlier)| (event, Occasion::Retry(*earlier))).collect();
        queue.extend(batch.events.iter().map(|event| (event, Occasion::First)));
        queue.extend(batch.probes.iter().map(|event| (event, Occasion::Probe)));
        let Some(url) = self.whole_url(&batch.endpoint)?.filter(|_| !queue.is_empty()) else {
            return Ok(None);
        };

        let client = self.client(&url).await;
        let started = Instant::now();
        let mut has_probe_succeeded = false;
        for (event, occasion) in queue {
            let secrets = self.current_secrets(&batch.endpoint)?;
            if secrets.is_empty() || !may_act_externally(&self.jobs.cluster) || started.elapsed() > BATCH_TIME
            {
                break;
            }
            let response = match &client {
                Ok(client) => post(client, &url, &secrets, event).await,
                Err(failure) => Err(*failure),
            };
            if occasion == Occasion::First {
                record.cursor = event.key;
            }

            // Only the status counts. The body is never read, so it can be endless.
            let at = registry_clock::now();
            let result = response
                .as_ref()
                .map_or_else(|failure| *failure, |it| AttemptResult::Status(it.status().as_u16()));
            let attempt = AttemptReport { event: event.key, at, result, retry_at: None };
            if result.is_success() {
                record.attempts.push(attempt);
                has_probe_succeeded = occasion == Occasion::Probe;
                continue;
            }

            record.paused_until = response.ok().and_then(|it| retry_after_ms(&it)).map(|ms| at.plus_ms(ms));
            let planned = match occasion {
                _ if result == AttemptResult::GONE => None,
                Occasion::Retry(earlier) => self.retry_time(at, earlier),
                Occasion::First => self.retry_time(at, 0),
                Occasion::Probe => {
                    return Ok(Some(FailedProbe { event: event.key, follows_success: has_probe_succeeded }));
                }
            };
            let retry_at = planned.map(|planned| planned.max(record.paused_until.unwrap_or(at)));
            record.attempts.push(AttemptReport { retry_at, ..attempt });
            break;
        }
        Ok(None)
    }

    /// `None` if the endpoint has been deleted.
    fn whole_url(&self, endpoint: &Webhook) -> Result<Option<String>, JobError> {
        let Some(id) = endpoint.sealed_url else { return Ok(Some(endpoint.url.clone())) };
        let view = self.jobs.cluster.store().view();
        let Some(sealed) = document::by_id(&view, id)? else { return Ok(None) };
        let repository = repository::load(&view)?.name;
        Ok(Some(sealed.open(self.jobs.key_ring.keys().for_repository(&repository))?))
    }

    /// Empty if the endpoint has been deleted.
    fn current_secrets(&self, endpoint: &Webhook) -> Result<Vec<SigningSecret>, JobError> {
        let view = self.jobs.cluster.store().view();
        let Some(current) = webhook::by_id(&view, endpoint.registrar, endpoint.id)? else {
            return Ok(Vec::new());
        };
        let repository = repository::load(&view)?.name;

        let mut secrets = Vec::new();
        for id in current.signing_secrets(self.jobs.cluster.now()) {
            if let Some(sealed) = document::by_id(&view, id)? {
                secrets.push(sealed.open(self.jobs.key_ring.keys().for_repository(&repository))?);
            }
        }
        Ok(secrets)
    }

    /// A client that connects only to addresses that were checked.
    async fn client(&self, url: &str) -> Result<Client, AttemptResult> {
        let target = WebhookTarget::parse(url, &self.config).map_err(|_| AttemptResult::NoAllowedAddress)?;
        let host = target.url.host_str().unwrap_or_default();

        let mut addresses = target.fixed_addresses();
        if addresses.is_empty()
            && let Ok(found) = dial::look_up(&format!("{host}:0")).addresses().await
        {
            addresses.extend(found.iter().map(|address| address.ip()));
        }
        addresses.retain(|address| target.may_call(*address, &self.config));
        if addresses.is_empty() {
            return Err(AttemptResult::NoAllowedAddress);
        }

        Client::new(ClientOptions {
            deadline: TIMEOUT,
            addresses: Addresses::Only(addresses),
            tls: Some(self.tls.clone()),
            user_agent: Some("namingo"),
        })
        .map_err(|_| AttemptResult::ConnectionFailed)
    }

    /// `None` after the last attempt. Up to a tenth is added at random, so that retries don't come in waves.
    fn retry_time(&self, failed: Timestamp, earlier_attempts: u8) -> Option<Timestamp> {
        let pause = PAUSES_MS.get(usize::from(earlier_attempts))?;
        let jitter = i64::from(u32::from_be_bytes(random::bytes())) % (pause / 10);
        // Tests shorten the pauses under a name of their own, which leaves the job's deadline as it is.
        let speedup = self.jobs.job_registry.speedup(&format!("{NAME}-retry"));
        Some(failed.plus_ms((pause + jitter) / i64::from(speedup)))
    }
}

async fn post(
    client: &Client,
    url: &str,
    secrets: &[SigningSecret],
    event: &RegistrarEvent,
) -> Result<Response, AttemptResult> {
    let payload = EventPayload::from(event);
    let body = serde_json::to_string(&payload).expect("an event has only texts");
    // Receivers compare it with their own clock, so it is never the time of a test clock.
    let timestamp_s = registry_clock::now().0 / 1000;

    let request = client
        .request(Method::POST, url)
        .header("content-type", "application/json")
        .header("webhook-id", &payload.id)
        .header("webhook-timestamp", &timestamp_s.to_string())
        .header("webhook-signature", &signature_header(secrets, &payload.id, timestamp_s, &body));
    request.body(body).send(0).await.map_err(|error| match error.is_timeout() {
        true => AttemptResult::Timeout,
        false => AttemptResult::ConnectionFailed,
    })
}

/// `Retry-After` is a number of seconds or a date (RFC 9110 section 10.2.3). At most a day is granted.
fn retry_after_ms(response: &Response) -> Option<i64> {
    let text = response.headers().get(header::RETRY_AFTER)?.to_str().ok()?;
    let until_date = || httpdate::parse_http_date(text).ok()?.duration_since(SystemTime::now()).ok();
    let pause = text.parse().ok().map(Duration::from_secs).or_else(until_date)?;
    Some(i64::try_from(pause.as_millis()).map_or(DAY_MS, |ms| ms.min(DAY_MS)))
}

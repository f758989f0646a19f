//! Webhook endpoints of registrars, and the events that they get.
//!
//! Events are read from the journal, so a write costs nothing more. Each endpoint has a cursor there. The leader sends
//! what comes after it, and then reports with [`WebhookRecord`]. If it dies in between, the next leader sends the same
//! events again. A delivery that fails waits for its retry in the endpoint's row, and the cursor moves on.

pub mod event;
mod manage;
mod record;
mod sealed_url;

pub(crate) use manage::remove_all;
pub use manage::{WebhookCreate, WebhookDelete, WebhookRetry, WebhookRotate, WebhookTest};
pub use record::{AttemptReport, WebhookRecord, WebhooksSkip};
pub(crate) use sealed_url::origin;
pub use sealed_url::{SealedUrl, WebhookSealUrl};

use crate::{
    RegistrarId, Timestamp,
    engine::{event::EventKey, tables::WEBHOOK},
};
use serde::{Deserialize, Serialize};
use std::sync::Arc;
use storage::{Read, Record, StorageError};

/// How many endpoints a registrar can have.
pub const ENDPOINTS_MAX: usize = 5;
/// Longest URL, in bytes.
pub const URL_MAX: usize = 1000;
/// While so many deliveries wait for a retry, an endpoint gets no newer events.
pub const PENDING_MAX: usize = 100;
/// How many deliveries an endpoint lists. The oldest finished ones make room.
pub const DELIVERIES_MAX: usize = 200;
/// How long the previous secret still signs after a rotation.
pub const ROTATION_HOURS: i64 = 24;

/// The key that signs an endpoint's deliveries. It is stored as a [`crate::crypto::document::Document`].
pub type SigningSecret = [u8; 32];

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Webhook {
    pub id: u64,
    pub registrar: RegistrarId,
    /// Only the scheme, host and port, if there is a `sealed_url`.
    pub url: String,
    /// The types of events that it gets; empty: all.
    pub event_types: Vec<String>,
    pub created: Timestamp,
    /// The document with its secret.
    pub secret: u64,
    /// The document with the secret before the last rotation, and until when that signs too.
    pub previous_secret: Option<(u64, Timestamp)>,
    /// Every event up to this one has had its first attempt.
    pub cursor: EventKey,
    /// Since when it gets nothing: it answered 410, or a last retry failed and it took no other event.
    pub disabled: Option<Timestamp>,
    /// The receiver asked with `Retry-After` not to be called before then.
    pub paused_until: Option<Timestamp>,
    /// In the order of their first attempts.
    pub deliveries: Vec<WebhookDelivery>,
    /// The document with the whole URL.
    #[serde(with = "storage::Since::<5>")]
    pub sealed_url: Option<u64>,
}

impl Record for Webhook {}

/// One event on its way to one endpoint. Its times are those of the leader's wall clock, like the receiver's.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct WebhookDelivery {
    pub event: EventKey,
    /// The attempts since the registrar last asked for it.
    pub attempts: u8,
    pub last_attempt: Option<(Timestamp, AttemptResult)>,
    /// `None`: it was delivered, or given up.
    pub next_attempt: Option<Timestamp>,
}

impl WebhookDelivery {
    /// The `next_attempt` of a delivery that the registrar has asked for.
    pub const AT_ONCE: Timestamp = Timestamp(0);

    fn requested(event: EventKey) -> WebhookDelivery {
        WebhookDelivery { event, attempts: 0, last_attempt: None, next_attempt: Some(Self::AT_ONCE) }
    }

    /// Whether its last attempt failed.
    pub fn has_failed(&self) -> bool {
        self.last_attempt.is_some_and(|(_, result)| !result.is_success())
    }
}

/// How an attempt ended. Nothing else of a response is kept. The order is replicated: append only.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum AttemptResult {
    Status(u16),
    Timeout,
    /// TCP, TLS or HTTP failed.
    ConnectionFailed,
    /// The host has no address that the registry may call. A name that doesn't resolve looks the same, so that
    /// registrars learn nothing about the operator's internal names.
    NoAllowedAddress,
}

impl AttemptResult {
    /// The receiver wants no more events.
    pub const GONE: AttemptResult = AttemptResult::Status(410);

    pub fn is_success(self) -> bool {
        matches!(self, AttemptResult::Status(200..=299))
    }

    /// Why there was no response.
    pub fn error_word(self) -> Option<&'static str> {
        match self {
            AttemptResult::Status(_) => None,
            AttemptResult::Timeout => Some("timeout"),
            AttemptResult::ConnectionFailed => Some("connection_failed"),
            AttemptResult::NoAllowedAddress => Some("no_allowed_address"),
        }
    }
}

impl Webhook {
    pub fn wants(&self, event: &event::RegistrarEvent) -> bool {
        event.registrar == self.registrar
            && (self.event_types.is_empty() || self.event_types.contains(&event.event_type()))
    }

    /// Whether it takes another delivery.
    pub fn has_room(&self) -> bool {
        self.deliveries.iter().filter(|delivery| delivery.next_attempt.is_some()).count() < PENDING_MAX
    }

    /// The documents of the secrets that sign at `at`, the newest first.
    pub fn signing_secrets(&self, at: Timestamp) -> Vec<u64> {
        let previous = self.previous_secret.filter(|(_, until)| at < *until).map(|(document, _)| document);
        [self.secret].into_iter().chain(previous).collect()
    }

    /// Whether it took the event before this one, or a later one. So an endpoint that has died is known by its second
    /// failed event, however quiet its registrar is.
    fn takes_events_around(&self, event: EventKey) -> bool {
        let index = self.deliveries.iter().position(|delivery| delivery.event == event).unwrap_or(0);
        let mut attempts = self.deliveries[index.saturating_sub(1)..].iter().filter_map(|it| it.last_attempt);
        attempts.any(|(_, result)| result.is_success())
    }

    /// Finds the delivery of an event, or adds it.
    fn delivery_mut(&mut self, event: EventKey) -> &mut WebhookDelivery {
        if let Some(index) = self.deliveries.iter().position(|delivery| delivery.event == event) {
            return &mut self.deliveries[index];
        }

        let is_finished = |delivery: &WebhookDelivery| delivery.next_attempt.is_none();
        while self.deliveries.len() >= DELIVERIES_MAX {
            let Some(oldest) = self.deliveries.iter().position(is_finished) else { break };
            self.deliveries.remove(oldest);
        }
        let index = self.deliveries.len();
        self.deliveries.push(WebhookDelivery::requested(event));
        &mut self.deliveries[index]
    }
}

/// An endpoint's ID as registrars see it: `wh_17`.
pub fn id_text(id: u64) -> String {
    format!("wh_{id}")
}

pub fn parse_id(text: &str) -> Option<u64> {
    text.strip_prefix("wh_")?.parse().ok().filter(|id| id_text(*id) == text)
}

pub fn by_id(db: &impl Read, registrar: RegistrarId, id: u64) -> Result<Option<Webhook>, StorageError> {
    db.get(&WEBHOOK, &(registrar, id))
}

/// The endpoints of a registrar, oldest first.
pub fn of_registrar(db: &impl Read, registrar: RegistrarId) -> Result<Vec<Webhook>, StorageError> {
    db.range(&WEBHOOK, (registrar, 0)..=(registrar, u64::MAX))
        .map(|row| row.map(|(_, found)| found))
        .collect()
}

/// The endpoints of all registrars.
pub fn all(db: &impl Read) -> Result<Arc<Vec<Webhook>>, StorageError> {
    db.cached(WEBHOOK.meta(), |db| db.range(&WEBHOOK, ..).map(|row| row.map(|(_, found)| found)).collect())
}

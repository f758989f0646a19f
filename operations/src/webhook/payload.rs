//! The body of a delivery and its signature, by Standard Webhooks 1.0.0.

use crate::values::DateTime;
use data_encoding::BASE64;
use registry::webhook::{
    SigningSecret,
    event::{self, RegistrarEvent},
};
use ring::hmac;
use schemars::JsonSchema;
use serde::Serialize;

/// Something that happened to one of your objects. It is also the body of a webhook.
#[derive(Clone, Debug, Serialize, JsonSchema)]
#[schemars(rename = "Event")]
pub struct EventPayload {
    /// The same as the header `webhook-id`.
    pub id: String,
    /// Such as `domain.created`. New types can appear.
    #[serde(rename = "type")]
    pub event_type: String,
    /// When it happened.
    pub timestamp: DateTime,
    pub data: EventData,
}

/// Names the object. Fetch it for its present state.
#[derive(Clone, Debug, Serialize, JsonSchema)]
pub struct EventData {
    /// The kind of object, such as `domain`.
    pub object: String,
    /// Its name, ID or number.
    pub name: String,
    /// The text of the poll message, if there is one.
    pub message: Option<String>,
    /// Your command that caused the event, if one did.
    pub svtrid: Option<String>,
}

impl From<&RegistrarEvent> for EventPayload {
    fn from(event: &RegistrarEvent) -> EventPayload {
        EventPayload {
            id: event::id_text(event.key),
            event_type: event.event_type(),
            timestamp: DateTime(event.at),
            data: EventData {
                object: event.subject.object.into(),
                name: event.subject.name.clone(),
                message: event.message.clone(),
                svtrid: event.svtrid.map(|svtrid| svtrid.to_string()),
            },
        }
    }
}

/// The value of `webhook-signature`: one signature for each secret.
pub fn signature_header(secrets: &[SigningSecret], id: &str, timestamp_s: i64, body: &str) -> String {
    let content = format!("{id}.{timestamp_s}.{body}");
    let sign = |secret: &SigningSecret| {
        let tag = hmac::sign(&hmac::Key::new(hmac::HMAC_SHA256, secret), content.as_bytes());
        format!("v1,{}", BASE64.encode(tag.as_ref()))
    };
    secrets.iter().map(sign).collect::<Vec<_>>().join(" ")
}

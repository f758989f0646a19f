//! Streams all objects of some TLDs, for another registry or for an escrow deposit.

use super::{DepositScope, convert_for_export, deposit_header, export_omissions, import_batches::find_tlds};
use crate::{
    ApiError, Context, Stream,
    api_error::ApiErrorKind,
    auth::password_hasher::no_keys,
    operation::{Chunks, Prepared},
    values::DateTime,
};
use bytes::Bytes;
use escrow::DepositHeader;
use registry::{Command, Timestamp, auth::Permission, duties, import};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::io;
use storage::Read;
use tokio::sync::mpsc;

/// How many chunks of an export can wait for the client.
const BUFFERED_CHUNKS: usize = 8;
/// The size of the chunks, in bytes.
const CHUNK_BYTES: usize = 64 << 10;

/// Exports all objects of some TLDs from one state of the registry. The reply has one JSON object on each line: first
/// the time and the TLDs, then the objects.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ExportRegistry {
    /// The TLDs. An empty list means all.
    #[serde(deserialize_with = "crate::values::any_script::a_labels")]
    pub zones: Vec<String>,
    /// Whether to include contacts. Without them, the export has no personal data.
    pub contacts: bool,
    /// Why this is done. The journal keeps it.
    pub reason: String,
    /// Whether the objects are for an escrow deposit. Then there is one TLD, and the first line has the deposit's header.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub deposit: bool,
}

impl Stream for ExportRegistry {
    /// Sends the objects while they are being read, from one view of the state. Writes go on meanwhile.
    async fn stream(self, context: &Context) -> Result<Chunks, ApiError> {
        let services = context.services();
        if self.contacts {
            context.ensure_permission(&context.view().await?, Permission::ContactReveal)?;

            // Missing keys are caught here, because a later error can only break the stream.
            services.keys.current().map_err(|_| no_keys())?;
        }

        let names = find_tlds(&context.view().await?, &self.zones)?;
        if self.deposit && names.len() != 1 {
            return Err(ApiError::bad_request("zones", "a deposit has one TLD"));
        }

        // The journal records the export before any data is sent.
        let texts: Vec<String> = names.iter().map(ToString::to_string).collect();
        let begin = import::ExportBegin { tlds: texts.clone(), personal: self.contacts };
        context.submit(Prepared::with_reason(Command::ExportBegin(begin), self.reason)).await?;

        let view = context.view().await?;
        let deposit_services = self.deposit.then(|| services.control.deposit_services(&view)).transpose()?;

        // The channel is bounded so that a slow client can't make the export pile up in memory.
        let (chunks, text) = mpsc::channel(BUFFERED_CHUNKS);
        let keys = services.keys.clone();
        let repository = services.repository.clone();
        let state_time = view.header().state_time;
        let random = random::u64();

        tokio::task::spawn_blocking(move || {
            let mut out = JsonLines::new(&chunks);
            let send = || {
                let mut view = view;
                let at = Timestamp(state_time);
                let mut deposit = None;
                if let Some(services) = deposit_services {
                    view = duties::settled(&view, at)?;
                    let scope =
                        if self.contacts { DepositScope::Full } else { DepositScope::WithoutContacts };
                    deposit =
                        Some(deposit_header(&view, &names[0], unique_id(random, at), 0, scope, &services)?);
                }

                let left_out = export_omissions::list(&view, &names)?;
                let keys = self.contacts.then_some((&*keys, repository));
                let mut exporter = convert_for_export::Exporter::new(&view, names, keys)?;
                if let Some(header) = &deposit {
                    exporter = exporter.for_deposit(&header.kinds);
                }

                out.line(&ExportHeader { at: DateTime(at), zones: texts, deposit, left_out })?;
                exporter.all(&mut |object| out.line(&object))?;
                out.flush()
            };

            let sent: Result<(), ApiError> = send();
            if let Err(reason) = sent {
                // break the connection, so that half an export doesn't look complete
                let _ = chunks.blocking_send(Err(io::Error::other(reason.to_string())));
            }
        });

        Ok(text)
    }
}

/// The date and five random characters, such as `20270307K3F9Z`.
fn unique_id(random: u64, at: Timestamp) -> String {
    format!("{}{}", at.date().replace('-', ""), duties::base36(random, 5))
}

/// The first line of an export.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ExportHeader {
    pub at: DateTime,
    pub zones: Vec<String>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub deposit: Option<DepositHeader>,
    /// The open cases, replaced delegations and locks, which the objects don't show.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub left_out: Vec<String>,
}

/// Sends JSON, one value on each line.
pub(crate) struct JsonLines<'p> {
    chunks: &'p mpsc::Sender<io::Result<Bytes>>,
    buffer: Vec<u8>,
}

impl<'p> JsonLines<'p> {
    pub(crate) fn new(chunks: &'p mpsc::Sender<io::Result<Bytes>>) -> JsonLines<'p> {
        JsonLines { chunks, buffer: Vec::new() }
    }

    pub(crate) fn line(&mut self, value: &impl serde::Serialize) -> Result<(), ApiError> {
        serde_json::to_writer(&mut self.buffer, value)
            .map_err(|cause| ApiError::new(ApiErrorKind::Internal, "internal", cause.to_string()))?;
        self.buffer.push(b'\n');
        if self.buffer.len() >= CHUNK_BYTES { self.flush() } else { Ok(()) }
    }

    pub(crate) fn flush(&mut self) -> Result<(), ApiError> {
        let chunk = Bytes::from(std::mem::take(&mut self.buffer));
        let gone = |_| ApiError::new(ApiErrorKind::Unavailable, "gone", "the client is gone");
        self.chunks.blocking_send(Ok(chunk)).map_err(gone)
    }
}

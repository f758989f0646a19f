//! Streams all objects of some TLDs, for another registry or for an escrow deposit.

use super::{convert_for_export, import_batches::find_tlds};
use crate::{ApiError, ApiErrorKind, Chunks, Context, DateTime, Prepared, Stream, password_hasher::no_keys};
use bytes::Bytes;
use registry::{Command, Timestamp, auth::Permission, import};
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
    pub zones: Vec<String>,
    /// Whether to include contacts. Without them, the export has no personal data.
    pub contacts: bool,
    /// Why this is done. The journal keeps it.
    pub reason: String,
}

impl Stream for ExportRegistry {
    /// Sends the objects while they are being read, from one view of the state. Writes go on meanwhile.
    async fn stream(self, context: &Context) -> Result<Chunks, ApiError> {
        let services = context.services();
        if self.contacts {
            context.ensure_permission(&context.view().await?, Permission::ContactReveal)?;
            services.keys.current().map_err(|_| no_keys())?;
        }
        let names = find_tlds(&context.view().await?, &self.zones)?;
        let texts: Vec<String> = names.iter().map(ToString::to_string).collect();
        let begin = import::ExportBegin { tlds: texts.clone(), personal: self.contacts };
        context.submit(Prepared::with_reason(Command::ExportBegin(begin), self.reason)).await?;
        let view = context.view().await?;
        let (chunks, text) = mpsc::channel(BUFFERED_CHUNKS);
        let (keys, repository) = (services.keys.clone(), services.repository.clone());
        tokio::task::spawn_blocking(move || {
            let head = ExportHeader { at: DateTime(Timestamp(view.header().state_time)), zones: texts };
            let mut out = JsonLines { chunks: &chunks, buffer: Vec::new() };
            let sent = out.line(&head).and_then(|()| {
                let exporter = convert_for_export::Exporter::new(
                    &view,
                    names,
                    self.contacts.then_some((&*keys, repository)),
                )?;
                exporter.all(&mut |object| out.line(&object))?;
                out.flush()
            });
            if let Err(reason) = sent {
                // break the connection, so that half an export doesn't look complete
                let _ = chunks.blocking_send(Err(io::Error::other(reason.to_string())));
            }
        });
        Ok(text)
    }
}

/// The first line of an export.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ExportHeader {
    pub at: DateTime,
    pub zones: Vec<String>,
}

/// Sends JSON, one value on each line.
struct JsonLines<'p> {
    chunks: &'p mpsc::Sender<io::Result<Bytes>>,
    buffer: Vec<u8>,
}

impl JsonLines<'_> {
    fn line(&mut self, value: &impl serde::Serialize) -> Result<(), ApiError> {
        serde_json::to_writer(&mut self.buffer, value)
            .map_err(|cause| ApiError::new(ApiErrorKind::Internal, "internal", cause.to_string()))?;
        self.buffer.push(b'\n');
        if self.buffer.len() >= CHUNK_BYTES { self.flush() } else { Ok(()) }
    }

    fn flush(&mut self) -> Result<(), ApiError> {
        let chunk = Bytes::from(std::mem::take(&mut self.buffer));
        let gone = |_| ApiError::new(ApiErrorKind::Unavailable, "gone", "the client is gone");
        self.chunks.blocking_send(Ok(chunk)).map_err(gone)
    }
}

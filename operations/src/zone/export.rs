//! Exports a published zone as a zone file.

use crate::{ApiError, Context, Stream, api_error::ApiErrorKind, operation::Chunks, tld::show::find_tld};
use bytes::Bytes;
use clap::Args;
use registry::zone;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::io;
use tokio::sync::mpsc;

/// How many chunks of a zone file can wait for the client.
const BUFFERED_CHUNKS: usize = 4;

/// Exports the published zone as a zone file. The reply is text of any length.
#[derive(Args, Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ExportZone {
    /// The name of the zone
    #[serde(deserialize_with = "crate::values::any_script::a_labels")]
    pub zone: String,
}

impl Stream for ExportZone {
    /// Sends the file while it is being written, from one view of the state.
    async fn stream(self, context: &Context) -> Result<Chunks, ApiError> {
        let view = context.view().await?;
        let (name, _) = find_tld(&view, &self.zone)?;
        if zone::by_name(&view, &name)?.is_none_or(|zone| zone.is_partial) {
            let reason = format!("the zone {name} is not published; `namingo-admin zone status` says why");
            return Err(ApiError::new(ApiErrorKind::Refused, "zone_state", reason));
        }
        context.note_view(format!("zone {name}"));

        let (chunks, text) = mpsc::channel(BUFFERED_CHUNKS);
        let control = context.services().control.clone();
        tokio::task::spawn_blocking(move || {
            let mut emit = |chunk: String| chunks.blocking_send(Ok(Bytes::from(chunk))).is_ok();
            if let Err(error) = control.zone_file(&view, &name, &mut emit) {
                // break the connection, so that half a file doesn't look complete
                let _ = chunks.blocking_send(Err(io::Error::other(error.to_string())));
            }
        });
        Ok(text)
    }
}

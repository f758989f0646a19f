//! Sends a request that reads the whole journal, and shows its progress.

use crate::output::{Progress, result::CliError};
use admin::{CallError, Client};
use operations::{Operation, progress_stream::ProgressLine};
use serde::de::DeserializeOwned;

/// `R` is the reply in the last line of the stream.
pub async fn call_with_progress<R: DeserializeOwned>(
    client: &Client,
    streamed: &impl Operation<Reply = String>,
) -> Result<R, CliError> {
    let mut progress = Progress::default();
    let mut line = Vec::new();
    let mut result = None;
    let sent = client.stream(streamed, |chunk| {
        for piece in chunk.split_inclusive(|byte| *byte == b'\n') {
            line.extend_from_slice(piece);
            if !piece.ends_with(b"\n") {
                continue;
            }
            match serde_json::from_slice::<ProgressLine<R>>(&line)? {
                ProgressLine::Rows(rows) => progress.show(&format!("{rows} rows read")),
                ProgressLine::Reply(reply) => result = Some(Ok(reply)),
                ProgressLine::Error(error) => result = Some(Err(CallError::Failed(error))),
            }
            line.clear();
        }
        Ok(())
    });

    sent.await?;
    Ok(result.unwrap_or_else(|| Err(CallError::InvalidResponse("it has no result".into())))?)
}

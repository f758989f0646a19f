//! Sends a request that reads the whole journal, and shows its progress.

use crate::output::{Progress, result::CliError};
use admin::{CallError, Client};
use operations::{ApiError, Operation, ProgressLine};

/// `streamed` and `plain` do the same. An older node knows only `plain`, which has a time limit.
pub async fn call_with_progress<O: Operation>(
    client: &Client,
    streamed: &impl Operation<Reply = String>,
    plain: &O,
) -> Result<O::Reply, CliError> {
    let mut progress = Progress::default();
    let mut line = Vec::new();
    let mut result = None;
    let sent = client.stream(streamed, |chunk| {
        for piece in chunk.split_inclusive(|byte| *byte == b'\n') {
            line.extend_from_slice(piece);
            if !piece.ends_with(b"\n") {
                continue;
            }
            match serde_json::from_slice::<ProgressLine<O::Reply>>(&line)? {
                ProgressLine::Rows(rows) => progress.show(&format!("{rows} rows read")),
                ProgressLine::Reply(reply) => result = Some(Ok(reply)),
                ProgressLine::Error(error) => result = Some(Err(CallError::Failed(error))),
            }
            line.clear();
        }
        Ok(())
    });

    let reply = match sent.await {
        Err(CallError::Failed(error)) if error.reason == ApiError::NO_SUCH_OPERATION => {
            client.call(plain).await
        }
        Err(error) => Err(error),
        Ok(()) => result.unwrap_or_else(|| Err(CallError::InvalidResponse("it has no result".into()))),
    };
    Ok(reply?)
}

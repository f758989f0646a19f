//! Sends the batches of an import in order, each before the previous one is answered. The node converts it meanwhile,
//! and applies it in its turn.

use super::{
    batches::stopped,
    refusal_lists::{ImportFinding, ImportFindings},
};
use crate::output::result::CliError;
use admin::{CallError, Client};
use escrow::{FileLocation, RecordKind};
use operations::{
    api_error::ApiErrorKind,
    migration::{BatchImported, SendImportBatch},
};
use std::{sync::Arc, time::Duration};
use tokio::{task::JoinHandle, time::sleep};

/// How often a batch is sent again while the cluster has no leader, and the pause before that.
const MAX_ATTEMPTS: u32 = 60;
const RETRY_DELAY: Duration = Duration::from_secs(2);

/// The location, kind and name of an object in a request.
pub type SentObject = (FileLocation, RecordKind, String);

pub struct BatchSender<'c> {
    client: &'c Client,
    pending: Option<PendingBatch>,
    pub imported: u64,
}

struct PendingBatch {
    request: Arc<SendImportBatch>,
    objects: Vec<SentObject>,
    first_attempt: JoinHandle<Result<BatchImported, CallError>>,
}

impl BatchSender<'_> {
    pub fn new(client: &Client) -> BatchSender<'_> {
        BatchSender { client, pending: None, imported: 0 }
    }

    /// Returns once the previous batch is imported.
    pub async fn send(
        &mut self,
        request: SendImportBatch,
        objects: Vec<SentObject>,
        refused: &mut ImportFindings,
    ) -> Result<(), CliError> {
        let request = Arc::new(request);
        let client = self.client.clone();
        let shared = request.clone();
        let first_attempt = tokio::spawn(async move { client.call(&*shared).await });
        self.flush(refused).await?;
        self.pending = Some(PendingBatch { request, objects, first_attempt });
        Ok(())
    }

    /// Returns once all batches are imported.
    pub async fn flush(&mut self, refused: &mut ImportFindings) -> Result<(), CliError> {
        let Some(PendingBatch { request, objects, first_attempt }) = self.pending.take() else {
            return Ok(());
        };
        let reply = match first_attempt.await.map_err(|_| stopped())? {
            Ok(reply) => reply,
            Err(_) => send_with_retries(self.client, &request).await?,
        };

        self.imported += request.objects.len().saturating_sub(reply.refused.len()) as u64;
        // only what has changed here since the plan was made
        for (n, reason) in reply.refused {
            let Some((location, kind, name)) = objects.get(n) else { continue };
            refused.add(ImportFinding::new(location, *kind, name, reason))?;
        }
        Ok(())
    }
}

/// Sends a batch until its outcome is known. The registry applies none twice.
async fn send_with_retries(client: &Client, request: &SendImportBatch) -> Result<BatchImported, CallError> {
    for _ in 1..MAX_ATTEMPTS {
        match client.call(request).await {
            Err(error) if is_transient(&error) => sleep(RETRY_DELAY).await,
            result => return result,
        }
    }
    client.call(request).await
}

fn is_transient(error: &CallError) -> bool {
    match error {
        CallError::Failed(failure) => {
            matches!(failure.kind, ApiErrorKind::Unavailable | ApiErrorKind::Unknown)
        }
        CallError::InvalidResponse(_) | CallError::Previewed(_) => false,
        CallError::Unreachable { .. } | CallError::Broken { .. } => true,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use operations::ApiError;
    use serde_json::json;
    use std::collections::{BTreeMap, BTreeSet};
    use tokio::{
        io::{AsyncReadExt, AsyncWriteExt},
        net::{UnixListener, UnixStream},
        sync::mpsc,
    };

    const BATCHES: u32 = 8;

    async fn read_batch(stream: &mut UnixStream) -> SendImportBatch {
        let mut request = Vec::new();
        loop {
            assert!(stream.read_buf(&mut request).await.unwrap() > 0);
            if let Some((_, body)) = str::from_utf8(&request).unwrap().split_once("\r\n\r\n")
                && let Ok(batch) = serde_json::from_str(body)
            {
                return batch;
            }
        }
    }

    /// A node that refuses each of `early` once, as if it had overtaken the previous batch.
    async fn serve(listener: UnixListener, mut early: BTreeSet<u32>, accepted: mpsc::Sender<u32>) {
        loop {
            let (mut stream, _) = listener.accept().await.unwrap();
            let part = read_batch(&mut stream).await.part;
            let (status, body) = if early.remove(&part) {
                ("409 Conflict", json!(ApiError::new(ApiErrorKind::Refused, "import_state", "too early")))
            } else {
                accepted.try_send(part).unwrap();
                ("200 OK", json!(BatchImported { refused: Vec::new(), next: part + 1 }))
            };
            stream.write_all(format!("HTTP/1.1 {status}\r\n\r\n{body}").as_bytes()).await.unwrap();
        }
    }

    #[tokio::test]
    async fn a_refused_batch_is_sent_again() {
        let dir = tempfile::tempdir().unwrap();
        let socket = dir.path().join("admin.sock");
        let (accept, mut accepted) = mpsc::channel(100);
        tokio::spawn(serve(UnixListener::bind(&socket).unwrap(), [1, 2, 3, 5].into(), accept));

        let client = Client::socket(&socket);
        let mut sender = BatchSender::new(&client);
        let mut refused = ImportFindings::default();
        for part in 0..BATCHES {
            let batch = SendImportBatch {
                import: 1,
                part,
                objects: Vec::new(),
                name_servers: Vec::new(),
                origins: BTreeMap::new(),
                watermark: None,
            };
            assert!(sender.send(batch, Vec::new(), &mut refused).await.is_ok(), "batch {part}");
        }
        assert!(sender.flush(&mut refused).await.is_ok());

        let mut parts = Vec::new();
        accepted.recv_many(&mut parts, 100).await;
        parts.sort_unstable();
        assert_eq!(parts, Vec::from_iter(0..BATCHES));
    }
}

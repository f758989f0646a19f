//! Sends the batches of an import in order, each before the previous one is answered. The node converts it meanwhile,
//! and applies it in its turn.

use super::{
    batches::stopped,
    refusal_lists::{ImportFinding, ImportFindings},
};
use crate::output::result::CliError;
use admin::{CallError, Client};
use escrow::{FileLocation, RecordKind};
use operations::{ApiErrorKind, BatchImported, SendImportBatch};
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
    /// Ends with the first refusal: a node of 0.6.0 refuses a batch that comes early.
    sends_ahead: bool,
    /// The last batch was sent again, so the next may have waited for its turn in vain.
    has_retried: bool,
    pub imported: u64,
}

struct PendingBatch {
    request: Arc<SendImportBatch>,
    objects: Vec<SentObject>,
    first_attempt: JoinHandle<Result<BatchImported, CallError>>,
}

impl BatchSender<'_> {
    pub fn new(client: &Client) -> BatchSender<'_> {
        BatchSender { client, pending: None, sends_ahead: true, has_retried: false, imported: 0 }
    }

    /// Returns once the previous batch is imported.
    pub async fn send(
        &mut self,
        request: SendImportBatch,
        objects: Vec<SentObject>,
        refused: &mut ImportFindings,
    ) -> Result<(), CliError> {
        if !self.sends_ahead {
            self.flush(refused).await?;
        }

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
        let result = first_attempt.await.map_err(|_| stopped())?;
        let follows_retry =
            std::mem::replace(&mut self.has_retried, result.as_ref().is_err_and(is_transient));
        let reply = match result {
            Ok(reply) => reply,
            Err(error) => {
                self.sends_ahead &= is_transient(&error) || follows_retry;
                send_with_retries(self.client, &request).await?
            }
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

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
/// After this many refusals in a row, no batch is sent early. A node of 0.6.0 doesn't let one wait for its turn.
const REFUSALS_MAX: u32 = 3;

/// The location, kind and name of an object in a request.
pub type SentObject = (FileLocation, RecordKind, String);

pub struct BatchSender<'c> {
    client: &'c Client,
    pending: Option<PendingBatch>,
    /// How many batches in a row were refused at their first attempt.
    refusals: u32,
    sends_ahead: bool,
    pub imported: u64,
}

struct PendingBatch {
    request: Arc<SendImportBatch>,
    objects: Vec<SentObject>,
    first_attempt: JoinHandle<Result<BatchImported, CallError>>,
}

impl BatchSender<'_> {
    pub fn new(client: &Client) -> BatchSender<'_> {
        BatchSender { client, pending: None, sends_ahead: true, refusals: 0, imported: 0 }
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
        let reply = match first_attempt.await.map_err(|_| stopped())? {
            Ok(reply) => {
                self.refusals = 0;
                reply
            }
            Err(error) => {
                self.refusals += u32::from(!is_transient(&error));
                self.sends_ahead &= self.refusals < REFUSALS_MAX;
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

//! Sends a zone or its differences. A separate thread reads one view, a few messages ahead of the client.

use crate::{
    DnsContext, request_handler::Transfer, response_builder::TransferMessages, served_zone::ServedZone,
};
use domain::base::message_builder::PushError;
use registry::{Backend, Freshness};
use std::{io, sync::Arc, time::Duration};
use storage::{StorageError, View};
use tokio::{
    io::{AsyncWrite, AsyncWriteExt},
    sync::mpsc,
    time::{Instant, timeout_at},
};

/// How many messages can wait for the client.
const QUEUED_MESSAGES: usize = 8;
/// Time limit for a transfer. While it reads the state, old pages can't be reused.
const TRANSFER_TIMEOUT: Duration = Duration::from_secs(1800);

/// Why a transfer ended early.
enum TransferError {
    Storage(StorageError),
    /// The client disconnected.
    Disconnected,
    /// A record does not fit into a message.
    RecordTooLarge,
}

impl From<StorageError> for TransferError {
    fn from(error: StorageError) -> TransferError {
        TransferError::Storage(error)
    }
}

impl From<PushError> for TransferError {
    fn from(_: PushError) -> TransferError {
        TransferError::RecordTooLarge
    }
}

/// # Errors
/// The connection or the state failed. Then the client gets nothing more, and keeps its present version.
pub(crate) async fn send<B: Backend>(
    stream: &mut (impl AsyncWrite + Unpin),
    transfer: Box<Transfer>,
    backend: &B,
    context: &Arc<DnsContext>,
) -> io::Result<()> {
    let permits = if transfer.is_full { &context.full_transfers } else { &context.incremental_transfers };
    // the semaphores are never closed
    let _permit = permits.acquire().await.map_err(io::Error::other)?;

    let (messages, mut read) = mpsc::channel(QUEUED_MESSAGES);
    let view = backend.view(Freshness::Local).await.map_err(io::Error::other)?;
    let repository = context.repository.clone();
    let reading = tokio::task::spawn_blocking(move || write(&view, &repository, transfer, &messages));

    let began = Instant::now();
    let deadline = |bytes: usize| began + TRANSFER_TIMEOUT + net::transfer_time(bytes);
    let mut bytes = 0;
    while let Some(message) = timeout_at(deadline(bytes), read.recv()).await? {
        bytes += message.len();
        timeout_at(deadline(bytes), stream.write_all(&message)).await??;
    }
    timeout_at(deadline(bytes), stream.flush()).await??;

    match reading.await {
        Ok(Ok(()) | Err(TransferError::Disconnected)) => Ok(()),
        Ok(Err(TransferError::Storage(fault))) => Err(io::Error::other(fault)),
        Ok(Err(TransferError::RecordTooLarge)) => Err(io::Error::other("a record is longer than a message")),
        Err(error) => Err(io::Error::other(error)),
    }
}

fn write(
    view: &View,
    repository: &str,
    mut transfer: Box<Transfer>,
    messages: &mpsc::Sender<Vec<u8>>,
) -> Result<(), TransferError> {
    let found = ServedZone::find(view, repository, &transfer.zone)?;
    let Some(served) = found.and_then(|all| all.limited_to(&transfer.allowed)) else { return Ok(()) };
    // this view is newer than the one in which the request was checked
    if served.is_partial_transfer(view, transfer.scope)? {
        return Ok(());
    }
    let emit = |message: Vec<u8>| messages.blocking_send(message).map_err(|_| TransferError::Disconnected);
    let mut builder = TransferMessages::new(&transfer.request, &mut transfer.sequence);
    served.for_each_record(view, transfer.scope, &mut |record| match builder.push(record)? {
        Some(message) => emit(message),
        None => Ok(()),
    })?;
    emit(builder.finish()?)
}

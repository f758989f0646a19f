//! Sends a zone or its differences. A separate thread reads one view, a few messages ahead of the client.

use crate::{Site, answer::Pages, query::Transfer, served::Served};
use domain::base::message_builder::PushError;
use registry::{Backend, Freshness};
use std::{io, sync::Arc, time::Duration};
use storage::{Fault, View};
use tokio::{
    io::{AsyncWrite, AsyncWriteExt},
    sync::mpsc,
    time::timeout,
};

/// How many messages can wait for the client.
const AHEAD: usize = 8;
/// Time limit for a transfer. While it reads the state, old pages can't be reused.
const LONGEST: Duration = Duration::from_secs(1800);

/// Why a transfer ended early.
enum End {
    Fault(Fault),
    /// The client disconnected.
    Gone,
    /// A record does not fit into a message.
    Push,
}

impl From<Fault> for End {
    fn from(fault: Fault) -> End {
        End::Fault(fault)
    }
}

impl From<PushError> for End {
    fn from(_: PushError) -> End {
        End::Push
    }
}

/// # Errors
/// The connection or the state failed. Then the client gets nothing more, and keeps its present version.
pub(crate) async fn send<B: Backend>(
    wire: &mut (impl AsyncWrite + Unpin),
    transfer: Box<Transfer>,
    backend: &B,
    site: &Arc<Site>,
) -> io::Result<()> {
    let permits = if transfer.is_full { &site.full_transfers } else { &site.incremental_transfers };
    // the semaphores are never closed
    let _permit = permits.acquire().await.map_err(io::Error::other)?;
    let (pages, mut read) = mpsc::channel(AHEAD);
    let view = backend.view(Freshness::Local).await.map_err(io::Error::other)?;
    let repository = site.repository.clone();
    let reading = tokio::task::spawn_blocking(move || write(&view, &repository, transfer, &pages));
    let sending = async {
        while let Some(page) = read.recv().await {
            wire.write_all(&page).await?;
        }
        wire.flush().await
    };
    timeout(LONGEST, sending).await.map_err(|_| io::Error::from(io::ErrorKind::TimedOut))??;
    match reading.await {
        Ok(Ok(()) | Err(End::Gone)) => Ok(()),
        Ok(Err(End::Fault(fault))) => Err(io::Error::other(fault)),
        Ok(Err(End::Push)) => Err(io::Error::other("a record is longer than a message")),
        Err(error) => Err(io::Error::other(error)),
    }
}

fn write(
    view: &View,
    repository: &str,
    mut transfer: Box<Transfer>,
    pages: &mpsc::Sender<Vec<u8>>,
) -> Result<(), End> {
    let Some(served) = Served::find(view, repository, &transfer.zone)? else { return Ok(()) };
    let give = |page: Vec<u8>| pages.blocking_send(page).map_err(|_| End::Gone);
    let mut paged = Pages::new(&transfer.request, &mut transfer.sequence);
    served.each(view, transfer.part, &mut |record| match paged.push(record)? {
        Some(page) => give(page),
        None => Ok(()),
    })?;
    give(paged.end()?)
}

//! Streams the progress of work that can outlast the time limit of a request, and then its result.

use crate::{ApiError, api_error::ApiErrorKind, operation::Chunks};
use bytes::Bytes;
use serde::{Deserialize, Serialize};
use std::{
    io,
    sync::atomic::{AtomicUsize, Ordering},
};
use tokio::sync::mpsc;

/// How many rows are read between two lines.
pub(crate) const ROWS_PER_LINE: usize = 10_000;

/// One line of the stream, in JSON. The last one is a reply or an error.
#[derive(Debug, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum ProgressLine<T> {
    /// How many rows have been read.
    Rows(usize),
    Reply(T),
    Error(ApiError),
}

impl<T: Serialize> ProgressLine<T> {
    fn encode(&self) -> io::Result<Bytes> {
        let mut line = serde_json::to_vec(self)?;
        line.push(b'\n');
        Ok(line.into())
    }
}

/// Counts the rows that were read. The default reports them to nobody.
#[derive(Default)]
pub(crate) struct RowCounter {
    rows: AtomicUsize,
    lines: Option<mpsc::Sender<io::Result<Bytes>>>,
}

impl RowCounter {
    /// A counter, and the lines that it reports. Dropping them stops the work, also on a blocking thread.
    pub(crate) fn with_lines() -> (RowCounter, Chunks) {
        let (lines, chunks) = mpsc::channel(1);
        (RowCounter { rows: AtomicUsize::new(0), lines: Some(lines) }, chunks)
    }

    /// Fails once the client has left, so that the work ends.
    pub(crate) fn add(&self, rows: usize) -> Result<(), ApiError> {
        let Some(lines) = &self.lines else { return Ok(()) };
        let total = self.rows.fetch_add(rows, Ordering::Relaxed) + rows;
        if total % ROWS_PER_LINE >= rows {
            return Ok(());
        }

        // A slow client misses some lines, and doesn't hold up the work.
        match lines.try_send(ProgressLine::<()>::Rows(total).encode()) {
            Err(mpsc::error::TrySendError::Closed(_)) => {
                Err(ApiError::new(ApiErrorKind::Unavailable, "cancelled", "the client has left"))
            }
            _ => Ok(()),
        }
    }
}

/// Starts the work, and returns its [`ProgressLine`]s.
pub(crate) fn stream_progress<T, F>(work: impl FnOnce(RowCounter) -> F) -> Chunks
where
    T: Serialize,
    F: Future<Output = Result<T, ApiError>> + Send + 'static,
{
    let (lines, chunks) = mpsc::channel(1);
    let work = work(RowCounter { rows: AtomicUsize::new(0), lines: Some(lines.clone()) });
    tokio::spawn(async move {
        let last = work.await.map_or_else(ProgressLine::Error, ProgressLine::Reply).encode();
        // nobody is left to tell if this fails
        let _ = lines.send(last).await;
    });
    chunks
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn rows_are_reported_until_the_client_leaves() {
        let (counter, mut chunks) = RowCounter::with_lines();
        counter.add(ROWS_PER_LINE - 1).unwrap();
        assert!(chunks.try_recv().is_err());

        counter.add(1).unwrap();
        counter.add(ROWS_PER_LINE).unwrap();
        assert_eq!(chunks.try_recv().unwrap().unwrap(), "{\"rows\":10000}\n");

        drop(chunks);
        assert_eq!(counter.add(ROWS_PER_LINE).unwrap_err().reason, "cancelled");
    }
}

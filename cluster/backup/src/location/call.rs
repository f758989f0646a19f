//! Gives each call to a location its deadline, and each call to a directory a thread.

use super::BackupLocation;
use futures_util::{FutureExt, TryStreamExt, stream::BoxStream};
use object_store::{Error, ObjectMeta};
use path_permits::PathPermits;
use std::{io, time::Duration};
use tokio::time::timeout;

/// The deadline of a call with all its retries. It also covers directories, which may be on a network file system.
const DEADLINE: Duration = Duration::from_secs(300);
/// How many files one call lists. A bucket sends that many in a response.
const PAGE_FILES: usize = 1000;

pub(super) type Listing = BoxStream<'static, Result<ObjectMeta, Error>>;

/// Runs a call that may block on the path of `permits`.
pub(super) async fn blocking<T: Send + 'static>(
    permits: &PathPermits,
    call: impl FnOnce() -> T + Send + 'static,
) -> Result<T, Error> {
    within_deadline(permits.run(call)).await?.map_err(store_error)
}

async fn within_deadline<T>(call: impl Future<Output = T>) -> Result<T, Error> {
    timeout(DEADLINE, call).await.map_err(|_| {
        let reason = format!("no response within {} s", DEADLINE.as_secs());
        store_error(io::Error::new(io::ErrorKind::TimedOut, reason))
    })
}

fn store_error(cause: io::Error) -> Error {
    Error::Generic { store: "backup", source: cause.into() }
}

impl BackupLocation {
    /// `request` must do all its work when it is polled.
    pub(super) async fn call<T: Send + 'static>(
        &self,
        request: impl Future<Output = Result<T, Error>> + Send + 'static,
    ) -> Result<T, Error> {
        let request = request.boxed();
        let value = match &self.directory {
            None => within_deadline(request).await??,
            // Outside a runtime, `LocalFileSystem` does its work on the calling thread, and so is done after one poll.
            Some(permits) => blocking(permits, move || request.now_or_never())
                .await?
                .ok_or_else(|| store_error(io::Error::other("the directory's call did not complete")))??,
        };
        (self.progress)();
        Ok(value)
    }

    /// Passes each file of a listing to `visit`. Each page has a deadline of its own, because the whole grows with the archive.
    pub(super) async fn list(
        &self,
        begin: impl FnOnce() -> Listing + Send + 'static,
        mut visit: impl FnMut(ObjectMeta) + Send,
    ) -> Result<(), Error> {
        let mut next = self.call(async move { next_page(begin()).await }).await?;
        loop {
            let (page, rest) = next;
            for file in page {
                visit(file);
                (self.progress)();
            }
            let Some(listing) = rest else { return Ok(()) };
            next = self.call(next_page(listing)).await?;
        }
    }
}

/// Also returns the listing, unless it has ended.
async fn next_page(mut listing: Listing) -> Result<(Vec<ObjectMeta>, Option<Listing>), Error> {
    let mut page = Vec::new();
    while page.len() < PAGE_FILES {
        let Some(file) = listing.try_next().await? else { return Ok((page, None)) };
        page.push(file);
    }
    Ok((page, Some(listing)))
}

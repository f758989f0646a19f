//! Reads files, and tells a file that fails from a location that does.

use super::{BackupLocation, root_cause};
use crate::{BackupError, live_or_copy_marker};
use bytes::Bytes;
use object_store::{Error, ObjectMeta, ObjectStoreExt};
use std::io;

/// Differs once a file was written again.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct FileVersion {
    bytes: u64,
    tag: Option<String>,
}

impl FileVersion {
    pub(super) fn of(file: &ObjectMeta) -> FileVersion {
        // A store may quote the tag in a header, and not in a listing.
        FileVersion { bytes: file.size, tag: file.e_tag.as_ref().map(|tag| tag.trim_matches('"').to_owned()) }
    }
}

impl BackupLocation {
    /// Makes a file that can't be read an error of the location, and no damage to go around.
    #[must_use]
    pub(crate) fn strict(self) -> BackupLocation {
        BackupLocation { is_strict: true, ..self }
    }

    pub(crate) async fn exists(&self, file: &str) -> Result<bool, BackupError> {
        let store = self.store.clone();
        let path = self.path(file);
        let error = match self.call(async move { store.head(&path).await }).await {
            Ok(_) => return Ok(true),
            Err(Error::NotFound { .. }) => return Ok(false),
            Err(error) => error,
        };

        // A file that can't be opened is still listed.
        if !is_timeout(&error) && self.is_listed(file).await {
            return Ok(true);
        }
        Err(self.failed_at(file, &error))
    }

    async fn is_listed(&self, file: &str) -> bool {
        let store = self.store.clone();
        let folder = self.path(file.rsplit_once('/').map_or("", |(folder, _)| folder));
        let listed = self.call(async move { store.list_with_delimiter(Some(&folder)).await }).await;
        let path = self.path(file);
        listed.is_ok_and(|listed| listed.objects.iter().any(|object| object.location == path))
    }

    /// Reads a file that must exist.
    pub(crate) async fn get(&self, file: &str) -> Result<Bytes, BackupError> {
        let read = self.get_if_present(file).await?;
        read.ok_or_else(|| BackupError::damaged(&format!("{self}/{file}"), "it is missing"))
    }

    pub(crate) async fn get_if_present(&self, file: &str) -> Result<Option<Bytes>, BackupError> {
        Ok(self.get_with_version(file).await?.map(|(_, bytes)| bytes))
    }

    /// `None` if there is no such file.
    ///
    /// # Errors
    /// `Damaged` if the file stays unreadable while another can be read.
    pub(crate) async fn get_with_version(
        &self,
        file: &str,
    ) -> Result<Option<(FileVersion, Bytes)>, BackupError> {
        let error = match self.download(file).await {
            Ok(read) => return Ok(read),
            Err(error) => error,
        };
        // A large file may only need more time.
        if self.is_strict || is_timeout(&error) || !self.can_read_other_file(file).await {
            return Err(self.failed_at(file, &error));
        }

        // The first try may have met the end of an outage.
        self.download(file).await.map_err(|error| {
            if is_timeout(&error) {
                return self.failed_at(file, &error);
            }
            BackupError::damaged(
                &format!("{self}/{file}"),
                format!("it can't be read: {}", root_cause(&error)),
            )
        })
    }

    /// Tries the small files that pruning leaves in a cluster's folder. A listing would prove too little, because a
    /// bucket may allow that and refuse every download.
    async fn can_read_other_file(&self, failed: &str) -> bool {
        for file in [live_or_copy_marker::LIVE, live_or_copy_marker::HELD] {
            if file == failed {
                continue;
            }
            match self.download(file).await {
                Ok(Some(_)) => return true,
                Ok(None) => {}
                Err(_) => return false,
            }
        }
        false
    }

    async fn download(&self, file: &str) -> Result<Option<(FileVersion, Bytes)>, Error> {
        let store = self.store.clone();
        let path = self.path(file);
        let request = async move {
            let response = store.get(&path).await?;
            let version = FileVersion::of(&response.meta);
            Ok((version, response.bytes().await?))
        };
        match self.call(request).await {
            Err(Error::NotFound { .. }) => Ok(None),
            read => read.map(Some),
        }
    }

    fn failed_at(&self, file: &str, error: &Error) -> BackupError {
        BackupError::location(&format!("{self}/{file}"), root_cause(error))
    }
}

fn is_timeout(error: &Error) -> bool {
    let first: &(dyn std::error::Error + 'static) = error;
    std::iter::successors(Some(first), |cause| (*cause).source()).any(|cause| {
        cause.downcast_ref::<reqwest::Error>().is_some_and(reqwest::Error::is_timeout)
            || cause.downcast_ref::<io::Error>().is_some_and(|error| error.kind() == io::ErrorKind::TimedOut)
    })
}

//! Where backups are stored: a directory, or a bucket in a store that speaks S3.

mod call;
mod credentials;
mod read;
mod s3;

pub use credentials::{CredentialEnvironment, CredentialSource, CredentialsFileError, S3ConfigError};
pub(crate) use read::FileVersion;
pub use s3::S3Settings;

use crate::{BackupError, log_archive::KnownHashes};
use bytes::Bytes;
use futures_util::{StreamExt, TryStreamExt, future::try_join_all, stream};
use object_store::{Error, ObjectMeta, ObjectStore, PutMode, PutPayload, local::LocalFileSystem, path::Path};
use path_permits::PathPermits;
use std::{
    fmt,
    sync::{
        Arc,
        atomic::{AtomicBool, Ordering},
    },
};

/// The prefix of a bucket's URL.
const S3_SCHEME: &str = "s3://";
/// How many files of a directory are deleted at once.
const DELETES_AT_ONCE: usize = 10;
/// How many files a bucket deletes in one request.
const DELETES_PER_REQUEST: usize = 1000;

/// A location for backups, or one cluster's folder in it. File names are relative to it. Files are never overwritten.
#[derive(Clone)]
pub struct BackupLocation {
    store: Arc<dyn ObjectStore>,
    /// The name for messages.
    name: String,
    folder: Path,
    /// `None` unless it is a directory.
    directory: Option<PathPermits>,
    /// See [`BackupLocation::strict`].
    is_strict: bool,
    /// Whether the bucket has answered that it doesn't implement `If-None-Match`.
    lacks_conditional_put: Arc<AtomicBool>,
    progress: Arc<dyn Fn() + Send + Sync>,
    pub(crate) known_hashes: KnownHashes,
}

impl fmt::Debug for BackupLocation {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "BackupLocation({self})")
    }
}

impl fmt::Display for BackupLocation {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.name)
    }
}

impl BackupLocation {
    /// Opens an existing directory, or `s3://BUCKET/PREFIX` with the settings of this process. Clones share one HTTP
    /// client. It may block without a limit, so async code uses [`BackupLocation::connect`].
    ///
    /// # Errors
    /// There is no such directory, or the bucket's settings are incomplete.
    pub fn open(name: &str) -> Result<BackupLocation, BackupError> {
        if name.starts_with(S3_SCHEME) {
            let settings = S3Settings::new(&CredentialEnvironment::current());
            return BackupLocation::bucket(name, settings.map_err(|e| BackupError::location(name, e))?);
        }
        let store = LocalFileSystem::new_with_prefix(name)
            .map_err(|e| BackupError::location(name, root_cause(&e)))?;
        let store = Arc::new(store.with_fsync(true).with_automatic_cleanup(true));
        let directory = Some(PathPermits::of(name.as_ref()));
        Ok(BackupLocation { directory, ..BackupLocation::new(store, name, "") })
    }

    /// [`BackupLocation::open`] within the deadline of a call.
    ///
    /// # Errors
    /// As that, or the file system doesn't respond.
    pub async fn connect(name: &str) -> Result<BackupLocation, BackupError> {
        BackupLocation::connect_with(name, BackupLocation::open).await
    }

    /// [`BackupLocation::open_or_create`] within the deadline of a call.
    ///
    /// # Errors
    /// As that, or the file system doesn't respond.
    pub async fn connect_or_create(name: &str) -> Result<BackupLocation, BackupError> {
        BackupLocation::connect_with(name, BackupLocation::open_or_create).await
    }

    /// A bucket needs permits too, because its credentials and root certificates are files.
    async fn connect_with(
        name: &str,
        open: fn(&str) -> Result<BackupLocation, BackupError>,
    ) -> Result<BackupLocation, BackupError> {
        let owned = name.to_owned();
        let opened = call::blocking(&PathPermits::of(name.as_ref()), move || open(&owned)).await;
        opened.map_err(|e| BackupError::location(name, root_cause(&e)))?
    }

    /// Opens `s3://BUCKET/PREFIX`. No request is sent yet.
    ///
    /// # Errors
    /// The URL or a setting is invalid.
    pub fn bucket(url: &str, settings: S3Settings) -> Result<BackupLocation, BackupError> {
        let store = settings.open(url).map_err(|e| BackupError::location(url, root_cause(&e)))?;
        let prefix = url.trim_start_matches(S3_SCHEME).split_once('/').map_or("", |(_, prefix)| prefix);
        Ok(BackupLocation::new(store, url, prefix))
    }

    /// A folder in any store. `name` is for messages.
    pub fn new(store: Arc<dyn ObjectStore>, name: &str, folder: &str) -> BackupLocation {
        let name = name.to_owned();
        let folder = Path::from(folder);
        BackupLocation {
            store,
            name,
            folder,
            directory: None,
            is_strict: false,
            lacks_conditional_put: Arc::default(),
            progress: Arc::new(|| ()),
            known_hashes: KnownHashes::default(),
        }
    }

    /// Like [`BackupLocation::open`], but creates a missing directory. Only its owner may enter it.
    ///
    /// # Errors
    /// It can't be created; otherwise as [`BackupLocation::open`].
    pub fn open_or_create(name: &str) -> Result<BackupLocation, BackupError> {
        if !name.starts_with(S3_SCHEME) {
            let made = durable::create_private_dir_all(name);
            made.map_err(|e| BackupError::location(name, e))?;
        }
        BackupLocation::open(name)
    }

    /// The folder of one cluster.
    #[must_use]
    pub fn for_cluster(&self, cluster_id: &str) -> BackupLocation {
        let folder = self.folder.clone().join(cluster_id);
        BackupLocation { name: format!("{}/{cluster_id}", self.name), folder, ..self.clone() }
    }

    /// The ID of the cluster whose folder this is.
    pub(crate) fn cluster_id(&self) -> &str {
        self.folder.filename().unwrap_or_default()
    }

    /// The location that has this cluster's folder.
    pub(crate) fn parent(&self) -> BackupLocation {
        let depth = self.folder.parts().count().saturating_sub(1);
        let folder = self.folder.parts().take(depth).collect();
        let name = self.name.rsplit_once('/').map_or("", |(parent, _)| parent).to_owned();
        BackupLocation { name, folder, ..self.clone() }
    }

    /// Calls `progress` after each successful call.
    #[must_use]
    pub fn with_progress(self, progress: impl Fn() + Send + Sync + 'static) -> BackupLocation {
        BackupLocation { progress: Arc::new(progress), ..self }
    }

    #[must_use]
    pub(crate) fn with_known_hashes(self, known_hashes: KnownHashes) -> BackupLocation {
        BackupLocation { known_hashes, ..self }
    }

    fn path(&self, file: &str) -> Path {
        self.folder.parts().chain(Path::from(file).parts()).collect()
    }

    fn failed(&self, e: &Error) -> BackupError {
        BackupError::location(&self.name, root_cause(e))
    }

    /// Writes a new file, completely or not at all. Returns false, and writes nothing, if the name is taken.
    pub(crate) async fn create(&self, file: &str, bytes: Bytes) -> Result<bool, BackupError> {
        if !self.lacks_conditional_put.load(Ordering::Relaxed) {
            match self.upload(file, bytes.clone(), PutMode::Create).await {
                Ok(()) => return Ok(true),
                Err(Error::AlreadyExists { .. }) if self.exists(file).await? => return Ok(false),
                // In a directory this needs a hard link, which some file systems lack.
                Err(_) if !self.name.starts_with(S3_SCHEME) => {}
                Err(e) if s3::is_not_implemented(&e) => {
                    self.lacks_conditional_put.store(true, Ordering::Relaxed);
                }
                Err(e) => return Err(self.failed(&e)),
            }
        }
        if self.exists(file).await? {
            return Ok(false);
        }
        self.upload(file, bytes, PutMode::Overwrite).await.map_err(|e| self.failed(&e))?;
        Ok(true)
    }

    async fn upload(&self, file: &str, bytes: Bytes, mode: PutMode) -> Result<(), Error> {
        let store = self.store.clone();
        let path = self.path(file);
        let payload = PutPayload::from_bytes(bytes);
        self.call(async move { store.put_opts(&path, payload, mode.into()).await.map(drop) }).await
    }

    /// Like [`BackupLocation::create`], but an existing file must have the same content.
    pub(crate) async fn put(&self, file: &str, bytes: impl Into<Bytes>) -> Result<(), BackupError> {
        let bytes = bytes.into();
        if self.create(file, bytes.clone()).await? || self.get(file).await? == bytes {
            return Ok(());
        }
        Err(BackupError::Refused(format!("{self}/{file} already exists with other content; try again")))
    }

    /// Deletes files, roughly in their order.
    pub(crate) async fn remove(&self, files: &[String]) -> Result<(), BackupError> {
        let removed = if self.directory.is_some() {
            self.remove_in_calls(files, 1, DELETES_AT_ONCE).await
        } else {
            self.remove_in_calls(files, DELETES_PER_REQUEST, 1).await
        };
        removed.map_err(|e| {
            BackupError::location(&self.name, format!("cannot delete old files: {}", root_cause(&e)))
        })
    }

    async fn remove_in_calls(&self, files: &[String], per_call: usize, at_once: usize) -> Result<(), Error> {
        for round in files.chunks(per_call * at_once) {
            let mut calls = Vec::new();
            for batch in round.chunks(per_call) {
                calls.push(self.remove_batch(batch));
            }
            try_join_all(calls).await?;
        }
        Ok(())
    }

    async fn remove_batch(&self, files: &[String]) -> Result<(), Error> {
        let store = self.store.clone();
        let paths: Vec<Result<Path, Error>> = files.iter().map(|file| Ok(self.path(file))).collect();
        let request = async move {
            let mut deleted = store.delete_stream(stream::iter(paths).boxed());
            loop {
                match deleted.try_next().await {
                    Ok(None) => return Ok(()),
                    Ok(Some(_)) | Err(Error::NotFound { .. }) => {}
                    Err(e) => return Err(e),
                }
            }
        };
        self.call(request).await
    }

    /// The names of the files in a folder and its subfolders, sorted. With `after`, only those that sort after it.
    pub(crate) async fn files(&self, folder: &str, after: Option<&str>) -> Result<Vec<String>, BackupError> {
        let below = self.path(folder);
        let store = self.store.clone();
        let prefix = below.clone();
        let offset = after.map(|after| below.clone().join(after));
        let begin = move || match offset {
            Some(offset) => store.list_with_offset(Some(&prefix), &offset),
            None => store.list(Some(&prefix)),
        };

        let mut found = Vec::new();
        let listed = self.list(begin, |file| found.push(name_below(&below, &file.location))).await;
        listed.map_err(|e| self.failed(&e))?;
        found.sort();
        Ok(found)
    }

    /// The files with this name in a folder's subfolders, each with its path from there.
    pub(crate) async fn versions(
        &self,
        folder: &str,
        name: &str,
    ) -> Result<Vec<(String, FileVersion)>, BackupError> {
        let below = self.path(folder);
        let store = self.store.clone();
        let prefix = below.clone();

        let mut found = Vec::new();
        let visit = |file: ObjectMeta| {
            if file.location.filename() == Some(name) {
                found.push((name_below(&below, &file.location), FileVersion::of(&file)));
            }
        };
        self.list(move || store.list(Some(&prefix)), visit).await.map_err(|e| self.failed(&e))?;
        Ok(found)
    }

    /// The names of the folders directly in a folder, sorted. An empty name means the location itself.
    pub(crate) async fn folders(&self, folder: &str) -> Result<Vec<String>, BackupError> {
        let below = self.path(folder);
        let prefix = (!below.as_ref().is_empty()).then(|| below.clone());
        let store = self.store.clone();
        let request = async move { store.list_with_delimiter(prefix.as_ref()).await };
        let listed = self.call(request).await.map_err(|e| self.failed(&e))?;
        let mut names: Vec<String> =
            listed.common_prefixes.iter().map(|path| name_below(&below, path)).collect();
        names.sort();
        Ok(names)
    }
}

fn name_below(folder: &Path, path: &Path) -> String {
    let skip = folder.parts().count();
    path.parts().skip(skip).map(|part| part.as_ref().to_owned()).collect::<Vec<_>>().join("/")
}

/// The innermost cause of an error, which is usually the clearest.
fn root_cause(e: &Error) -> String {
    let mut cause: &dyn std::error::Error = e;
    while let Some(deeper) = cause.source() {
        cause = deeper;
    }
    let text = http_client::describe_cause(cause, "[http_proxy] or of the environment");
    text.split_whitespace().collect::<Vec<_>>().join(" ")
}

//! Where backups are stored: a directory, or a bucket in a store that speaks S3.

mod credentials;
mod s3;

pub use credentials::{CredentialEnvironment, CredentialSource, CredentialsFileError, S3ConfigError};
pub use s3::S3Settings;

use crate::BackupError;
use bytes::Bytes;
use futures_util::{StreamExt, TryStreamExt, stream};
use object_store::{
    Error, ObjectStore, ObjectStoreExt, PutMode, PutPayload, local::LocalFileSystem, path::Path,
};
use std::{
    fmt,
    sync::{
        Arc,
        atomic::{AtomicBool, Ordering},
    },
    time::Duration,
};

/// The prefix of a bucket's URL.
const S3_SCHEME: &str = "s3://";
/// The deadline of a call with all its retries. It also covers directories, which may be on a network file system.
const DEADLINE: Duration = Duration::from_secs(300);

/// A location for backups, or one cluster's folder in it. File names are relative to it. Files are never overwritten.
#[derive(Clone)]
pub struct BackupLocation {
    store: Arc<dyn ObjectStore>,
    /// The name for messages.
    name: String,
    folder: Path,
    /// Whether the bucket has answered that it doesn't implement `If-None-Match`.
    lacks_conditional_put: Arc<AtomicBool>,
    progress: Arc<dyn Fn() + Send + Sync>,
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
    /// client.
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
        Ok(BackupLocation::new(Arc::new(store.with_fsync(true).with_automatic_cleanup(true)), name, ""))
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
            lacks_conditional_put: Arc::default(),
            progress: Arc::new(|| ()),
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

    fn path(&self, file: &str) -> Path {
        self.folder.parts().chain(Path::from(file).parts()).collect()
    }

    fn failed(&self, e: &Error) -> BackupError {
        BackupError::location(&self.name, root_cause(e))
    }

    async fn call<T>(&self, call: impl Future<Output = Result<T, Error>>) -> Result<T, Error> {
        let timed_out = |_| {
            let source = format!("no response within {} s", DEADLINE.as_secs()).into();
            Error::Generic { store: "backup", source }
        };
        let value = tokio::time::timeout(DEADLINE, call).await.map_err(timed_out)??;
        (self.progress)();
        Ok(value)
    }

    /// Writes a new file, completely or not at all. Returns false, and writes nothing, if the name is taken.
    pub(crate) async fn create(&self, file: &str, bytes: Bytes) -> Result<bool, BackupError> {
        let path = self.path(file);
        let payload = PutPayload::from_bytes(bytes);
        if !self.lacks_conditional_put.load(Ordering::Relaxed) {
            match self.call(self.store.put_opts(&path, payload.clone(), PutMode::Create.into())).await {
                Ok(_) => return Ok(true),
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
        self.call(self.store.put(&path, payload)).await.map_err(|e| self.failed(&e))?;
        Ok(true)
    }

    /// Like [`BackupLocation::create`], but an existing file must have the same content.
    pub(crate) async fn put(&self, file: &str, bytes: impl Into<Bytes>) -> Result<(), BackupError> {
        let bytes = bytes.into();
        if self.create(file, bytes.clone()).await? || self.get(file).await? == bytes {
            return Ok(());
        }
        Err(BackupError::Refused(format!("{self}/{file} already exists with other content; try again")))
    }

    pub(crate) async fn exists(&self, file: &str) -> Result<bool, BackupError> {
        match self.call(self.store.head(&self.path(file))).await {
            Ok(_) => Ok(true),
            Err(Error::NotFound { .. }) => Ok(false),
            Err(e) => Err(self.failed(&e)),
        }
    }

    /// Reads a file that must exist.
    pub(crate) async fn get(&self, file: &str) -> Result<Bytes, BackupError> {
        let read = async { self.store.get(&self.path(file)).await?.bytes().await };
        self.call(read).await.map_err(|e| match e {
            Error::NotFound { .. } => BackupError::damaged(&format!("{}/{file}", self.name), "it is missing"),
            e => self.failed(&e),
        })
    }

    /// Deletes files, many in one request.
    pub(crate) async fn remove(&self, files: &[String]) -> Result<(), BackupError> {
        let paths: Vec<Result<Path, Error>> = files.iter().map(|file| Ok(self.path(file))).collect();
        let mut deleted = self.store.delete_stream(stream::iter(paths).boxed());
        loop {
            match self.call(deleted.try_next()).await {
                Ok(None) => return Ok(()),
                Ok(Some(_)) | Err(Error::NotFound { .. }) => {}
                Err(e) => {
                    let reason = format!("cannot delete old files: {}", root_cause(&e));
                    return Err(BackupError::location(&self.name, reason));
                }
            }
        }
    }

    /// The names of the files in a folder and its subfolders, sorted. With `after`, only those that sort after it.
    pub(crate) async fn files(&self, folder: &str, after: Option<&str>) -> Result<Vec<String>, BackupError> {
        let below = self.path(folder);
        let mut listed = match after {
            Some(after) => self.store.list_with_offset(Some(&below), &below.clone().join(after)),
            None => self.store.list(Some(&below)),
        };
        let mut found = Vec::new();
        while let Some(meta) = self.call(listed.try_next()).await.map_err(|e| self.failed(&e))? {
            found.push(name_below(&below, &meta.location));
        }
        found.sort();
        Ok(found)
    }

    /// The names of the folders directly in a folder, sorted. An empty name means the location itself.
    pub(crate) async fn folders(&self, folder: &str) -> Result<Vec<String>, BackupError> {
        let below = self.path(folder);
        let prefix = (!below.as_ref().is_empty()).then_some(&below);
        let listed = self.call(self.store.list_with_delimiter(prefix)).await.map_err(|e| self.failed(&e))?;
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

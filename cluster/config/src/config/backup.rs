//! When and where backups are made: the section `[backup]` of `cluster.toml`.

/// The prefix of a location that is not a directory.
const BUCKET: &str = "s3://";

/// The schedule of automatic backups.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct BackupConfig {
    /// A directory, relative to the file, or `s3://BUCKET/PREFIX`.
    pub to: String,
    /// Hours between two full backups.
    pub every_h: u32,
    /// For how many days any second can be restored.
    pub keep_days: u32,
    /// Seconds between two copies of new log entries.
    pub log_every_s: u32,
}

impl BackupConfig {
    pub const DEFAULT_KEEP_DAYS: u32 = 30;

    /// Returns a schedule with the default times.
    pub fn to(location: &str) -> BackupConfig {
        BackupConfig {
            to: location.to_owned(),
            every_h: 24,
            keep_days: BackupConfig::DEFAULT_KEEP_DAYS,
            log_every_s: 5,
        }
    }

    pub fn is_directory(&self) -> bool {
        !self.to.starts_with(BUCKET)
    }
}

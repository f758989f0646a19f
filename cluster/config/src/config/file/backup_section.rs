//! Reads and writes the section `[backup]`.

use super::{
    ConfigError,
    parse::Section,
    write::{key, quoted},
};
use crate::BackupConfig;
use std::{
    fmt::{self, Formatter},
    ops::RangeInclusive,
};

const BACKUP: &[&str] = &["to", "every_h", "keep_days", "log_every_s"];
const EVERY_H: RangeInclusive<u32> = 1..=8760;
const KEEP_DAYS: RangeInclusive<u32> = 1..=36_500;
const LOG_EVERY_S: RangeInclusive<u32> = 1..=3600;

pub(super) fn read(root: &Section<'_>) -> Result<Option<BackupConfig>, ConfigError> {
    let Some(section) = root.optional_section("backup", BACKUP)? else { return Ok(None) };
    let default = BackupConfig::to(section.text("to")?);
    if default.to.is_empty() {
        return Err(section.error("to", "name a directory, or s3://BUCKET/PREFIX"));
    }
    Ok(Some(BackupConfig {
        every_h: section.integer_in("every_h", &EVERY_H)?.unwrap_or(default.every_h),
        keep_days: section.integer_in("keep_days", &KEEP_DAYS)?.unwrap_or(default.keep_days),
        log_every_s: section.integer_in("log_every_s", &LOG_EVERY_S)?.unwrap_or(default.log_every_s),
        ..default
    }))
}

pub(super) fn write(f: &mut Formatter<'_>, config: &BackupConfig) -> fmt::Result {
    f.write_str("\n[backup]\n")?;
    key(f, "to", &quoted(&config.to), "a directory, or s3://BUCKET/PREFIX")?;
    key(f, "every_h", &config.every_h.to_string(), "a backup of everything")?;
    key(f, "keep_days", &config.keep_days.to_string(), "any second of this many days can be restored")?;
    key(f, "log_every_s", &config.log_every_s.to_string(), "between them the log follows")
}

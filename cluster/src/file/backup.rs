//! Reads and writes the section `[backup]`.

use super::{
    ConfigError,
    read::Section,
    write::{key, quoted},
};
use crate::BackupPlan;
use std::{
    fmt::{self, Formatter},
    ops::RangeInclusive,
};

const BACKUP: &[&str] = &["to", "every_h", "keep_days", "log_every_s"];
const EVERY_H: RangeInclusive<u32> = 1..=8760;
const KEEP_DAYS: RangeInclusive<u32> = 1..=36_500;
const LOG_EVERY_S: RangeInclusive<u32> = 1..=3600;

pub(super) fn read(root: &Section<'_>) -> Result<Option<BackupPlan>, ConfigError> {
    let Some(section) = root.optional_section("backup", BACKUP)? else { return Ok(None) };
    let usual = BackupPlan::to(section.text("to")?);
    if usual.to.is_empty() {
        return Err(section.error("to", "name a directory, or s3://BUCKET/PREFIX"));
    }
    Ok(Some(BackupPlan {
        every_h: section.within("every_h", &EVERY_H)?.unwrap_or(usual.every_h),
        keep_days: section.within("keep_days", &KEEP_DAYS)?.unwrap_or(usual.keep_days),
        log_every_s: section.within("log_every_s", &LOG_EVERY_S)?.unwrap_or(usual.log_every_s),
        ..usual
    }))
}

pub(super) fn write(f: &mut Formatter<'_>, plan: &BackupPlan) -> fmt::Result {
    f.write_str("\n[backup]\n")?;
    key(f, "to", &quoted(&plan.to), "a directory, or s3://BUCKET/PREFIX")?;
    key(f, "every_h", &plan.every_h.to_string(), "a backup of everything")?;
    key(f, "keep_days", &plan.keep_days.to_string(), "any second of this many days can be restored")?;
    key(f, "log_every_s", &plan.log_every_s.to_string(), "between them the log follows")
}

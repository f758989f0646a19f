//! Chooses the place of large temporary files.

use rustix::fs::{Access, access};
use std::{env, path::PathBuf};

/// `TMPDIR`, or else `/var/tmp` if it can be written. `/tmp` comes last, because many systems keep it in memory.
pub fn temp_dir() -> PathBuf {
    if let Some(chosen) = env::var_os("TMPDIR").filter(|dir| !dir.is_empty()) {
        return chosen.into();
    }
    if access("/var/tmp", Access::WRITE_OK | Access::EXEC_OK).is_ok() {
        return "/var/tmp".into();
    }
    "/tmp".into()
}

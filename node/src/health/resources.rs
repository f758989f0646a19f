//! What the system says about this node's disk and memory.

use super::Readiness;
use std::{
    fs,
    path::{Path, PathBuf},
    sync::Arc,
    time::Duration,
};
use tokio::{task::spawn_blocking, time::sleep};

const MEASURE_INTERVAL: Duration = Duration::from_secs(1);

/// Measures the disk's space until the task is dropped. A disk that hangs can block that call, so no request waits for
/// it, and only one runs at a time.
pub async fn watch_disk_space(dir: PathBuf, readiness: Arc<Readiness>) {
    loop {
        let dir = dir.clone();
        let space = spawn_blocking(move || disk_space(&dir)).await;
        readiness.set_disk_space(space.ok().flatten());
        sleep(MEASURE_INTERVAL).await;
    }
}

/// The free and the whole space, in bytes.
fn disk_space(dir: &Path) -> Option<(u64, u64)> {
    let disk = rustix::fs::statvfs(dir).ok()?;
    Some((disk.f_bavail * disk.f_frsize, disk.f_blocks * disk.f_frsize))
}

/// `None` except on Linux.
pub fn resident_bytes() -> Option<u64> {
    let status = fs::read_to_string("/proc/self/status").ok()?;
    let value = status.lines().find_map(|line| line.strip_prefix("VmRSS:"))?;
    Some(value.strip_suffix("kB")?.trim().parse::<u64>().ok()? * 1024)
}

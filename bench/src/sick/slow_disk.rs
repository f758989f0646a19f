//! Delays the syncs of a running process with strace. A preloaded library would miss etcd, because Go doesn't use libc.

use std::{
    error::Error,
    fs,
    process::Command,
    thread::sleep,
    time::{Duration, Instant},
};
use tests::process::Process;

const ATTACH_TIMEOUT: Duration = Duration::from_secs(10);
const POLL_INTERVAL: Duration = Duration::from_millis(5);

/// The disk recovers when this is dropped.
pub struct SlowDisk {
    _strace: Process,
}

impl SlowDisk {
    /// # Errors
    /// strace is missing, or may not trace the process.
    pub fn delay_syncs(process_id: u32, delay: Duration) -> Result<SlowDisk, Box<dyn Error>> {
        SlowDisk::delay(process_id, "fsync,fdatasync", delay)
    }

    /// Writes hang too, as on a frozen file system.
    ///
    /// # Errors
    /// As [`SlowDisk::delay_syncs`].
    pub fn hang(process_id: u32) -> Result<SlowDisk, Box<dyn Error>> {
        SlowDisk::delay(process_id, "fsync,fdatasync,pwrite64", Duration::from_secs(86_400))
    }

    fn delay(process_id: u32, calls: &str, delay: Duration) -> Result<SlowDisk, Box<dyn Error>> {
        let mut command = Command::new("strace");
        command.args(["-f", "-qq", "-o", "/dev/null", "-p", &process_id.to_string()]);
        command.arg(format!("--trace={calls}"));
        command.arg(format!("--inject={calls}:delay_enter={}ms", delay.as_millis()));
        let child =
            command.spawn().map_err(|e| format!("strace can't be run ({e}): apt-get install strace"))?;
        let strace = Process::from(child);

        let until = Instant::now() + ATTACH_TIMEOUT;
        while fs::read_to_string(format!("/proc/{process_id}/status"))?.contains("TracerPid:\t0\n") {
            if Instant::now() > until {
                return Err(format!("strace has not attached to process {process_id}").into());
            }
            sleep(POLL_INTERVAL);
        }
        Ok(SlowDisk { _strace: strace })
    }
}

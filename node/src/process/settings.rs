//! Settings of the process: the limit on open files, because every connection is one, and small memory pages.

use config::LimitsConfig;
use rustix::process::{Resource, Rlimit, getrlimit, setrlimit};

/// Open files for peers, operators, metrics, and the files of log and state.
const RESERVED_FILES: u64 = 1000;

/// Applies the settings. The node also runs if this fails.
pub fn prepare(limits: &LimitsConfig) {
    #[cfg(target_os = "linux")]
    use_small_pages();
    raise_file_limit(limits);
}

/// Raises the limit on open files to what all connections need, if the system allows it. Otherwise logs a warning. At
/// the limit, new connections have to wait until others close.
fn raise_file_limit(limits: &LimitsConfig) {
    let needed = limits.connections() + RESERVED_FILES;
    let Rlimit { current, maximum } = getrlimit(Resource::Nofile);
    if current.is_none_or(|current| current >= needed) {
        return;
    }
    let allowed = maximum.map_or(needed, |maximum| maximum.min(needed));
    let raised = setrlimit(Resource::Nofile, Rlimit { current: Some(allowed), maximum });
    if let Err(cause) = raised {
        return tracing::warn!(%cause, needed, ?current, "the limit on open files can't be raised");
    }
    if allowed < needed {
        tracing::warn!(
            allowed,
            needed,
            "fewer open files are allowed than [limits] has connections: raise the limit (ulimit -n, or \
             LimitNOFILE of systemd), or lower the connections"
        );
    }
}

/// Turns off huge pages. Otherwise a write may have to wait while the kernel clears two megabytes. Systems without this
/// setting have no huge pages.
#[cfg(target_os = "linux")]
fn use_small_pages() {
    if let Err(cause) = rustix::thread::disable_transparent_huge_pages(true) {
        tracing::debug!(%cause, "huge pages can't be switched off");
    }
}

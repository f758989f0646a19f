//! How much memory this machine has, or the container that this process runs in.

use crate::{bounded_read::read_text, environment::installed};
use std::path::Path;

/// The lowest of the machine's memory and the limits of this process's control groups, in MiB. `None` if the system
/// tells neither.
pub fn machine_memory_mib() -> Option<u64> {
    memory_mib_from_files(&|path| read_text(path).ok())
}

/// The same, with the text that `read` gives for each of the kernel's files.
pub fn memory_mib_from_files(read: &dyn Fn(&Path) -> Option<String>) -> Option<u64> {
    let groups = read(&installed("/proc/self/cgroup")).unwrap_or_default();
    let meminfo = read(&installed("/proc/meminfo")).unwrap_or_default();
    let limits = groups.lines().filter_map(|line| group_limit_bytes(line, read));
    limits.chain(total_bytes(&meminfo)).min().map(|bytes| bytes >> 20)
}

fn total_bytes(meminfo: &str) -> Option<u64> {
    let total = meminfo.lines().find_map(|line| line.strip_prefix("MemTotal:"))?;
    let kib: u64 = total.trim().strip_suffix(" kB")?.parse().ok()?;
    kib.checked_mul(1024)
}

/// `line` is `ID:CONTROLLERS:PATH`, as in cgroups(7). A group has the limits of its ancestors too.
fn group_limit_bytes(line: &str, read: &dyn Fn(&Path) -> Option<String>) -> Option<u64> {
    let (_, rest) = line.split_once(':')?;
    let (controllers, group) = rest.split_once(':')?;
    let (root, file) = if controllers.is_empty() {
        ("/sys/fs/cgroup", "memory.max")
    } else if controllers.split(',').any(|controller| controller == "memory") {
        ("/sys/fs/cgroup/memory", "memory.limit_in_bytes")
    } else {
        return None;
    };

    // Without a limit, the file says `max`.
    let limit = |group: &Path| read(&installed(root).join(group).join(file))?.trim().parse().ok();
    Path::new(group.trim_start_matches('/')).ancestors().filter_map(limit).min()
}

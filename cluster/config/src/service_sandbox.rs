//! Explains the errors that the sandbox of the systemd unit causes. They look like faults of a disk, or of permissions.

use crate::{
    bounded_read::read_text,
    environment::{self, INSTALLED_DATA_DIR},
};
use std::path::Path;

/// systemd names its socket here, for a service that reports when it has started.
pub const NOTIFY_SOCKET: &str = "NOTIFY_SOCKET";

/// Begins each hint.
const UNIT: &str = "the service's unit";

/// What to append to a message about a path. Empty unless this process is the service, and its unit may be the cause.
pub fn hint(message: &str) -> String {
    if environment::path(NOTIFY_SOCKET).is_none() || message.contains(UNIT) {
        return String::new();
    }
    hint_for_mounts(message, &read_text(Path::new("/proc/self/mountinfo")).unwrap_or_default())
}

fn hint_for_mounts(message: &str, mountinfo: &str) -> String {
    let is_named =
        |dir: &&str| message.split([' ', '"', '\'', ':']).any(|word| Path::new(word).starts_with(dir));
    match mountinfo.lines().filter_map(hidden_dir).find(is_named) {
        Some(dir) => format!("; {UNIT} hides {dir} (ProtectHome=, PrivateTmp=), so choose another place"),
        None if message.contains("Read-only file system") && !is_named(&INSTALLED_DATA_DIR) => format!(
            "; {UNIT} forbids writing outside {INSTALLED_DATA_DIR}: run `systemctl edit namingo`, and add the directory as \
             ReadWritePaths= under [Service]"
        ),
        None => String::new(),
    }
}

/// The mount point in a line of `mountinfo`, if systemd has covered it with a directory of its own.
fn hidden_dir(line: &str) -> Option<&str> {
    let mut fields = line.split(' ').skip(3);
    let source = fields.next()?;
    fields.next().filter(|_| source.contains("/inaccessible/") || source.contains("/systemd-private-"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_forbidden_path_is_named_with_its_setting() {
        let mounts = "40 1 254:0 / / ro - ext4 /dev/vda rw\n\
                      41 40 0:25 /systemd/inaccessible/dir /home ro - tmpfs tmpfs rw\n\
                      42 40 254:0 /tmp/systemd-private-1-namingo.service-2/tmp /tmp rw - ext4 /dev/vda rw\n";
        let hint = |message| hint_for_mounts(message, mounts);
        assert!(hint("/srv/backup: Read-only file system (os error 30)").contains("ReadWritePaths="));
        assert!(hint("epp_key: /home/ada/epp.key: Permission denied").contains("hides /home "));
        assert!(hint("/tmp/backup").contains("hides /tmp "));
        assert_eq!(hint("/var/lib/namingo/backup: Read-only file system (os error 30)"), "");
        assert_eq!(hint("/homes/ada/epp.key: Permission denied"), "");
    }
}

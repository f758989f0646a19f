//! `zone config --install`: puts the files of this machine's name servers where Debian's packages read them.

use crate::{input, output::result::CliError};
use durable::PRIVATE_MODE;
use operations::{NameServerSoftware, ServerConfigFile};
use std::{
    fs::{File, Permissions},
    io,
    net::{SocketAddr, UdpSocket},
    os::unix::fs::{PermissionsExt, fchown},
    path::Path,
};

/// A name server, as Debian installs it.
pub struct Package {
    pub path: &'static str,
    pub service: &'static str,
    group: &'static str,
}

pub fn package(software: NameServerSoftware) -> Package {
    match software {
        NameServerSoftware::Knot => Package { path: "/etc/knot/knot.conf", service: "knot", group: "knot" },
        NameServerSoftware::Bind => Package { path: "/etc/bind/named.conf", service: "named", group: "bind" },
        NameServerSoftware::Nsd => Package { path: "/etc/nsd/nsd.conf", service: "nsd", group: "nsd" },
    }
}

/// Installs the files whose addresses this machine has, and returns them.
///
/// # Errors
/// There is no such file, two have the same place, a program is not installed, or a file can't be written.
pub fn install_own(files: &[ServerConfigFile]) -> Result<Vec<&ServerConfigFile>, CliError> {
    let is_own = |file: &&ServerConfigFile| {
        file.address.parse().is_ok_and(|at: SocketAddr| UdpSocket::bind((at.ip(), 0)).is_ok())
    };
    let own: Vec<_> = files.iter().filter(is_own).collect();
    let refused = |reason: String| CliError::Failed(format!("{reason}; nothing was installed"));
    if own.is_empty() {
        return Err(refused("no server of the provider has an address of this machine".to_owned()));
    }

    let groups = input::read_text(Path::new("/etc/group"), input::SMALL_FILE_MAX)?;
    let mut planned = Vec::new();
    for file in &own {
        let Package { path, service, group } = package(file.software);
        if own.iter().filter(|other| other.software == file.software).count() > 1 {
            return Err(refused(format!("several servers on this machine would need {path}")));
        }
        let group =
            group_id(&groups, group).ok_or_else(|| refused(format!("{service} is not on this machine")))?;
        planned.push((path, file.text.expose(), group));
    }

    for (path, text, group) in planned {
        replace(Path::new(path), text, group)
            .map_err(|error| CliError::Failed(format!("{path}: {error}")))?;
    }
    Ok(own)
}

fn group_id(groups: &str, name: &str) -> Option<u32> {
    let line = groups.lines().find(|line| line.split(':').next() == Some(name))?;
    line.split(':').nth(2)?.parse().ok()
}

/// Replaces a file at once. The new one has secrets, so only its owner and `group` may ever read it.
fn replace(path: &Path, text: &str, group: u32) -> io::Result<()> {
    // Repeating the command must not overwrite the copy of the earlier file.
    if path.exists() && !input::read_text(path, input::FILE_MAX).is_ok_and(|old| old == text) {
        let mut old = File::open(path)?;
        durable::replace_with(&path.with_extension("conf.old"), "", PRIVATE_MODE, |mut copy| {
            io::copy(&mut old, &mut copy)?;
            copy.set_permissions(old.metadata()?.permissions())
        })?;
    }

    durable::replace_with(path, text, PRIVATE_MODE, |new| {
        fchown(new, None, Some(group))?;
        new.set_permissions(Permissions::from_mode(0o640))
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::{fs, os::unix::fs::MetadataExt};

    #[test]
    fn an_installed_file_is_private_and_the_earlier_one_stays() {
        let dir = tempfile::tempdir().unwrap();
        let path = dir.path().join("knot.conf");
        fs::write(&path, "packaged").unwrap();
        let own = fs::metadata(&path).unwrap().gid();
        let groups = format!("knot-resolver:x:7:\nknot:x:{own}:\n");
        assert_eq!(group_id(&groups, "nsd"), None);

        for _ in 0..2 {
            replace(&path, "generated", group_id(&groups, "knot").unwrap()).unwrap();
        }
        let installed = fs::metadata(&path).unwrap();
        assert_eq!((installed.mode() & 0o777, installed.gid()), (0o640, own));
        assert_eq!(fs::read_to_string(&path).unwrap(), "generated");
        assert_eq!(fs::read_to_string(dir.path().join("knot.conf.old")).unwrap(), "packaged");
    }
}

//! `zone config --install`: puts the files of this machine's name servers where Debian's packages read them.

use super::keymgr;
use crate::{input, output::result::CliError};
use durable::PRIVATE_MODE;
use operations::zone::{NameServerSoftware, ServerConfigFile, ServerFileChange, TrustedKey};
use std::{
    fs::{File, Permissions},
    io,
    net::{SocketAddr, UdpSocket},
    os::unix::fs::{PermissionsExt, fchown},
    path::{Path, PathBuf},
};

/// How many copies are kept besides `FILE.old`.
const OLDER_COPIES: u32 = 9;
const BIND_KEYS: &str = "/var/lib/bind";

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

impl Package {
    pub fn restart(&self) -> String {
        format!("systemctl restart {}", self.service)
    }
}

/// A file that is put in its place.
pub struct Installation<'f> {
    pub file: &'f ServerConfigFile,
    /// Where the earlier file is kept, if there was one.
    pub copy: Option<PathBuf>,
    pub change: ServerFileChange,
    /// Whether the same text is installed already.
    is_repeated: bool,
}

impl<'f> Installation<'f> {
    /// Reads what `file` would replace at `path`.
    fn prepare(file: &'f ServerConfigFile, path: &Path) -> Result<Installation<'f>, CliError> {
        let text = file.text.expose();
        let present = read_if_present(path)?;
        let is_repeated = present.as_deref() == Some(text);

        // After a repeated command, the server may still run with the earlier file.
        let earlier = if is_repeated { read_if_present(&copy_path(path))? } else { present };
        let change = ServerFileChange::between(earlier.as_deref().unwrap_or_default(), text, file.software);
        if let Some(missing) = change.required_files.iter().find(|path| !Path::new(path).exists()) {
            return Err(refused(&format!(
                "the server can't start without {missing}, so create that file first"
            )));
        }
        Ok(Installation { file, copy: earlier.map(|_| copy_path(path)), change, is_repeated })
    }

    /// Where the file is, and how to make the server use it.
    pub fn describe(&self, reload: &str) -> String {
        let package = package(self.file.software);
        let Package { path, service, .. } = package;
        let mut text = format!("{} is installed as {path}, for the service {service}.\n", self.file.name);
        if let Some(copy) = &self.copy {
            text += &format!("  The earlier file is kept as {}.\n", copy.display());
        }
        if self.is_repeated {
            text += "  It was installed already. Skip the next step if you have taken it since then.\n";
        }
        text + &match self.change.restart_reason {
            Some(reason) => format!("  Restart it, because {reason}: {}\n", package.restart()),
            None => format!(
                "  Reload it: {reload}\n  If an earlier installation still waits for its restart, restart it instead.\n"
            ),
        }
    }

    pub fn warnings(&self) -> Vec<String> {
        if self.is_repeated {
            return Vec::new();
        }

        let path = package(self.file.software).path;
        let addresses = self.change.lost_addresses.iter().map(|at| {
            format!(
                "{path} no longer listens on {at}; give the server each address that it needs with \
                 `zone provider update --extra-address`, and install again before you restart it"
            )
        });
        let remedy = match self.file.software {
            NameServerSoftware::Bind => "local.conf or local-options.conf, and add --bind-includes",
            NameServerSoftware::Knot | NameServerSoftware::Nsd => "local.conf",
        };
        let includes = self.change.lost_includes.iter().map(|lost| {
            if lost.ends_with("/keystore.conf") {
                return format!(
                    "{path} no longer includes {lost}; to keep the keys in the HSM, give --keystore"
                );
            }
            format!("{path} no longer includes {lost}; keep your settings beside it, in {remedy}")
        });
        addresses.chain(includes).collect()
    }
}

fn copy_path(path: &Path) -> PathBuf {
    path.with_extension("conf.old")
}

/// Moves `FILE.old` to `FILE.old.1`, and so on. It may be the only copy of the operator's edits.
fn rotate_copies(path: &Path) -> io::Result<()> {
    let numbered = |number: u32| path.with_extension(format!("conf.old.{number}"));
    for number in (0..OLDER_COPIES).rev() {
        let from = if number == 0 { copy_path(path) } else { numbered(number) };
        if from.exists() {
            durable::rename(from, numbered(number + 1))?;
        }
    }
    Ok(())
}

fn read_if_present(path: &Path) -> Result<Option<String>, CliError> {
    if !path.exists() {
        return Ok(None);
    }
    Ok(Some(String::from_utf8_lossy(&input::read_bytes(path, input::FILE_MAX)?).into_owned()))
}

fn refused(reason: &str) -> CliError {
    CliError::Failed(format!("{reason}; nothing was installed"))
}

/// Installs the files whose first addresses this machine has. An extra address may be anycast, and so identifies none.
///
/// # Errors
/// There is no such file, two have the same place, a program, an included file or a zone's key is missing, or a file
/// can't be written.
pub async fn install_own(files: &[ServerConfigFile]) -> Result<Vec<Installation<'_>>, CliError> {
    let is_own = |file: &&ServerConfigFile| {
        file.address.parse().is_ok_and(|at: SocketAddr| UdpSocket::bind((at.ip(), 0)).is_ok())
    };
    let own: Vec<_> = files.iter().filter(is_own).collect();
    if own.is_empty() {
        return Err(refused("no server of the provider has an address of this machine"));
    }

    let groups = input::read_text(Path::new("/etc/group"), input::SMALL_FILE_MAX)?;
    let mut planned = Vec::new();
    for &file in &own {
        let Package { path, service, group } = package(file.software);
        if own.iter().filter(|other| other.software == file.software).count() > 1 {
            return Err(refused(&format!(
                "several servers on this machine would need {path}; if they are one server, list it once, with --extra-address"
            )));
        }
        let group =
            group_id(&groups, group).ok_or_else(|| refused(&format!("{service} is not on this machine")))?;
        ensure_signer_has_keys(file).await?;
        planned.push((path, Installation::prepare(file, Path::new(path))?, group));
    }

    let mut installed = Vec::new();
    for (path, installation, group) in planned {
        replace(Path::new(path), installation.file.text.expose(), group)
            .map_err(|error| CliError::Failed(format!("{path}: {error}")))?;
        installed.push(installation);
    }
    Ok(installed)
}

/// A signer would make new keys at its start, and resolvers would reject the zone.
async fn ensure_signer_has_keys(file: &ServerConfigFile) -> Result<(), CliError> {
    for keys in file.trusted_keys.chunk_by(|one, other| one.zone == other.zone) {
        let zone = &keys[0].zone;
        let has_key = if file.software == NameServerSoftware::Bind {
            let name = |key: &TrustedKey| keymgr::private_key_file(zone, key.algorithm, key.tag);
            keys.iter().any(|key| Path::new(BIND_KEYS).join(name(key)).exists())
        } else {
            let tags = keymgr::key_tags(Path::new(keymgr::KNOT_DIR), zone).await;
            let tags = tags.map_err(|error| refused(&format!("Knot's keys can't be listed: {error}")))?;
            keys.iter().any(|key| tags.contains(&key.tag))
        };
        if !has_key {
            return Err(refused(&format!(
                "resolvers trust the key {} of {zone}, which this machine lacks, so a signer here would break the zone. \
                 Put the keys back first, or see \"If the keys are lost\" in docs/how-to/dnssec.md",
                keys[0].tag
            )));
        }
    }
    Ok(())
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
        rotate_copies(path)?;
        durable::replace_with(&copy_path(path), "", PRIVATE_MODE, |mut copy| {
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
#[allow(clippy::disallowed_methods, reason = "the files of tests need no sync")]
mod tests {
    use super::*;
    use std::{fs, os::unix::fs::MetadataExt};

    #[test]
    fn an_installation_names_the_copy_the_restart_and_a_lost_address() {
        let dir = tempfile::tempdir().unwrap();
        let path = dir.path().join("nsd.conf");
        let text = "# Written by the registry's command `zone config`.\nserver:\n ip-address: 192.0.2.1@53\n";
        let file = serde_json::json!({
            "name": "public", "role": "public", "address": "192.0.2.1:53", "software": "nsd", "text": text,
        });
        let file: ServerConfigFile = serde_json::from_value(file).unwrap();
        fs::write(&path, format!("{text} ip-address: 2001:db8::1\n")).unwrap();

        let first = Installation::prepare(&file, &path).unwrap();
        assert!(first.warnings().concat().contains("no longer listens on [2001:db8::1]:53"));
        replace(&path, text, fs::metadata(&path).unwrap().gid()).unwrap();
        let repeated = Installation::prepare(&file, &path).unwrap();
        assert!(repeated.warnings().is_empty());

        fs::write(&path, format!("{text}key:\n name: former\n")).unwrap();
        let printed = Installation::prepare(&file, &path).unwrap().describe("nsd-control reconfig");
        assert!(printed.contains("Reload it") && printed.contains("restart it instead"), "{printed}");

        for printed in [first, repeated].map(|it| it.describe("nsd-control reconfig")) {
            assert!(
                printed.contains("nsd.conf.old") && printed.contains("systemctl restart nsd"),
                "{printed}"
            );
        }
    }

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

        replace(&path, "second", own).unwrap();
        replace(&path, "third", own).unwrap();
        for (ending, text) in
            [("conf.old", "second"), ("conf.old.1", "generated"), ("conf.old.2", "packaged")]
        {
            assert_eq!(fs::read_to_string(path.with_extension(ending)).unwrap(), text);
        }
    }
}

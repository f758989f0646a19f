//! Runs Knot's `keymgr` on the key database of this machine.

use crate::{input, output};
use std::{fs, io, os::unix::fs::MetadataExt, path::Path, time::Duration};
use tokio::{process::Command, time::timeout};

/// Knot's storage directory in Debian.
pub const KNOT_DIR: &str = "/var/lib/knot";
const TIMEOUT: Duration = Duration::from_secs(30);

#[derive(Debug, thiserror::Error)]
pub enum KeymgrError {
    #[error(transparent)]
    Start(#[from] io::Error),
    #[error("keymgr {command} failed: {output}")]
    Failed { command: String, output: String },
}

/// Runs as Knot's user, because Knot could not read the files of another.
pub async fn run(knot_dir: &Path, zone: &str, arguments: &[&str]) -> Result<String, KeymgrError> {
    let owner = fs::metadata(knot_dir)?;
    let mut command = Command::new("keymgr");
    command.arg("-D").arg(knot_dir.join("keys")).args(["-e", zone]).args(arguments);
    command.uid(knot_user(&owner)).gid(owner.gid()).kill_on_drop(true);

    let ran = timeout(TIMEOUT, command.output()).await.map_err(io::Error::from)??;
    let text = output::text_of_child(&ran);
    if !ran.status.success() {
        let command = format!("{zone} {}", arguments.join(" "));
        return Err(KeymgrError::Failed { command, output: text.trim().to_owned() });
    }
    Ok(text)
}

/// The tags of a zone's keys.
pub async fn key_tags(knot_dir: &Path, zone: &str) -> Result<Vec<u16>, KeymgrError> {
    let listed = run(knot_dir, zone, &["list"]).await?;
    Ok(listed.split_whitespace().filter_map(|word| word.strip_prefix("tag=")?.parse().ok()).collect())
}

/// Debian's directory belongs to root and Knot's group, so Knot's user is the one with that group.
pub fn knot_user(directory: &fs::Metadata) -> u32 {
    let users = input::read_text("/etc/passwd".as_ref(), input::FILE_MAX).unwrap_or_default();
    let of_group = users.lines().find_map(|line| {
        let mut ids = line.split(':').skip(2).map(|id| id.parse::<u32>().ok());
        let user = ids.next()??;
        (ids.next()?? == directory.gid()).then_some(user)
    });
    if directory.uid() == 0 { of_group.unwrap_or(0) } else { directory.uid() }
}

/// The name that BIND gives a private key's file.
pub fn private_key_file(zone: &str, algorithm: u8, tag: u16) -> String {
    format!("K{zone}.+{algorithm:03}+{tag:05}.private")
}

//! Puts the old signer's private keys into Knot's key database, with Knot's `keymgr`. They never reach the registry.

use super::zone_file::{Apex, ZoneContent};
use crate::{
    commands::zone::keymgr::{self, KeymgrError},
    input,
    output::result::{CliError, CommandOutput},
};
use clap::Args;
use data_encoding::BASE64;
use registry::{DomainName, types::dnssec::DnsKey};
use serde::Serialize;
use std::{
    fs, io,
    os::unix::fs::{PermissionsExt, chown},
    path::PathBuf,
};

/// The fields of a private key file that make up the key. The others are the old signer's schedule, by which Knot
/// would replace or remove the key while the old servers still answer.
const KEY_FIELDS: [&str; 11] = [
    "Private-key-format",
    "Algorithm",
    "PrivateKey",
    "Modulus",
    "PublicExponent",
    "PrivateExponent",
    "Prime1",
    "Prime2",
    "Exponent1",
    "Exponent2",
    "Coefficient",
];

#[derive(Debug, Args)]
pub struct KeyArgs {
    /// A folder with the old signer's keys in BIND's format, such as Kexample.+008+12345.private
    #[arg(long, value_name = "DIR")]
    old_keys: Option<PathBuf>,
    /// Knot's storage directory on this machine
    #[arg(long, value_name = "DIR", default_value = keymgr::KNOT_DIR)]
    knot_dir: PathBuf,
}

/// A key that signs an old zone.
#[derive(Serialize)]
struct OldKey<'z> {
    zone: &'z str,
    tag: u16,
    is_ksk: bool,
    is_zsk: bool,
    #[serde(skip)]
    public: &'z DnsKey,
    /// The text of its file; `None`: Knot has the key.
    #[serde(skip)]
    private: Option<String>,
}

impl KeyArgs {
    pub async fn import(&self, old: &ZoneContent) -> Result<CommandOutput, CliError> {
        // All keys are found before the first is imported.
        let mut keys = Vec::new();
        for (zone, apex) in old.apexes.iter().filter(|(_, apex)| !apex.keys.is_empty()) {
            keys.extend(self.find(zone, apex).await?);
        }

        let mut text = String::new();
        for key in &keys {
            if let Some(private) = &key.private {
                let folder = self.stage(key, private).map_err(|error| self.failed(&error))?;
                self.keymgr(key.zone, &["import-bind", &folder.path().join("K.private").to_string_lossy()])
                    .await?;
            }

            // Knot takes the role from the flags, which don't show that one key signs everything. This also fails
            // if the key has not arrived.
            let ksk = if key.is_ksk { "ksk=yes" } else { "ksk=no" };
            let zsk = if key.is_zsk { "zsk=yes" } else { "zsk=no" };
            self.keymgr(key.zone, &["set", &key.tag.to_string(), ksk, zsk]).await?;
            text += &format!(
                "{}: Knot has the key {} (algorithm {}, {ksk}, {zsk}).\n",
                key.zone, key.tag, key.public.algorithm
            );
        }
        CommandOutput::new(&keys, text)
    }

    async fn find<'z>(&self, zone: &'z DomainName, apex: &'z Apex) -> Result<Vec<OldKey<'z>>, CliError> {
        let present =
            keymgr::key_tags(&self.knot_dir, zone.as_str()).await.map_err(|error| self.explain(error))?;

        let mut keys = Vec::new();
        for public in &apex.keys {
            let tag = public.tag();
            // BIND signs the DNSKEY records with its ZSK too
            let is_ksk =
                apex.key_signers.contains(&tag) && (public.flags & 1 == 1 || apex.key_signers.len() == 1);
            let is_zsk = apex.zone_signers.contains(&tag);
            if is_ksk || is_zsk {
                let private =
                    (!present.contains(&tag)).then(|| self.read_private(zone, public)).transpose()?;
                keys.push(OldKey { zone: zone.as_str(), tag, is_ksk, is_zsk, public, private });
            }
        }

        if keys.is_empty() {
            return Err(CliError::Failed(format!(
                "the old zone file of {zone} has keys but no signatures: take the signed zone"
            )));
        }
        let has_own = present.iter().any(|tag| apex.keys.iter().all(|key| key.tag() != *tag));
        if has_own && keys.iter().any(|key| key.private.is_some()) {
            return Err(CliError::Failed(format!(
                "Knot has made keys of its own for {zone}. If no DS record refers to them, stop Knot, remove each with \
                 `keymgr {zone} delete TAG`, and repeat this step"
            )));
        }
        Ok(keys)
    }

    fn read_private(&self, zone: &DomainName, key: &DnsKey) -> Result<String, CliError> {
        let name = keymgr::private_key_file(zone.as_str(), key.algorithm, key.tag());
        let Some(path) = self.old_keys.as_ref().map(|folder| folder.join(&name)).filter(|path| path.exists())
        else {
            return Err(CliError::Failed(format!(
                "{name} signs the old zone: name its folder with --old-keys. If it can't be had, follow \
                 docs/how-to/cut-over.md, and run `namingo-admin move skip keys --reason TEXT`"
            )));
        };
        let text = input::read_text(&path, input::SMALL_FILE_MAX)?;
        let lines = text
            .lines()
            .filter(|line| line.split_once(':').is_some_and(|(field, _)| KEY_FIELDS.contains(&field)));
        Ok(lines.flat_map(|line| [line, "\n"]).collect())
    }

    /// Writes a key's two files where only Knot's user can read them.
    fn stage(&self, key: &OldKey<'_>, private: &str) -> io::Result<tempfile::TempDir> {
        let owner = fs::metadata(&self.knot_dir)?;
        let folder = tempfile::Builder::new()
            .permissions(fs::Permissions::from_mode(0o700))
            .tempdir_in(&self.knot_dir)?;
        let DnsKey { flags, protocol, algorithm, key: bytes } = key.public;
        let public =
            format!("{}. IN DNSKEY {flags} {protocol} {algorithm} {}\n", key.zone, BASE64.encode(bytes));
        durable::write(folder.path().join("K.key"), public)?;
        durable::write(folder.path().join("K.private"), private)?;
        for name in ["K.key", "K.private", ""] {
            chown(folder.path().join(name), Some(keymgr::knot_user(&owner)), None)?;
        }
        Ok(folder)
    }

    async fn keymgr(&self, zone: &str, arguments: &[&str]) -> Result<String, CliError> {
        keymgr::run(&self.knot_dir, zone, arguments).await.map_err(|error| self.explain(error))
    }

    fn explain(&self, error: KeymgrError) -> CliError {
        match error {
            KeymgrError::Start(error) => self.failed(&error),
            KeymgrError::Failed { .. } => CliError::Failed(error.to_string()),
        }
    }

    fn failed(&self, error: &io::Error) -> CliError {
        CliError::Failed(format!(
            "Knot's keymgr can't work in {}: {error}. Run this step as root on the signer's machine. If you move the keys \
             in another way, run `namingo-admin move skip keys --reason TEXT`",
            self.knot_dir.display()
        ))
    }
}

//! `zone config`, and the DNSSEC part of `zone status`.

use super::install;
use crate::output::{
    columns::{columns, or_dash},
    result::{CliError, CommandOutput},
};
use admin::Client;
use clap::Args;
use operations::zone::{
    GenerateServerConfig, NameServerSoftware, ServerConfigFile, ServerRole, SigningView, ZoneKeyView,
};
use registry::{
    types::idn::both_forms,
    zone::{KeyRole, NextStepKind, SigningStage},
};
use serde::Serialize;
use std::{
    collections::BTreeSet,
    fmt::Write as _,
    io,
    path::{Path, PathBuf},
};

/// For the files of other machines, which can't be compared with the installed ones.
const RESTART_RULE: &str =
    "Then reload each server, which interrupts nothing. Restart it instead, one server at a time, if:
  - this is its first file, or its last one is from version 0.7.0 or older;
  - its addresses have changed;
  - its entry under NEW ZONES has changed.
";

#[derive(Debug, Args)]
pub struct ConfigArgs {
    /// The directory for the files. Files of the same name are replaced
    #[arg(long, value_name = "DIR", default_value = "dns")]
    output: PathBuf,
    /// Also put the files for this machine's addresses in their places. An earlier file stays as FILE.old
    #[arg(long, conflicts_with = "local")]
    install: bool,
    /// Keep the servers' data in that directory too, to run them on this machine as any user
    #[arg(long)]
    local: bool,
    #[command(flatten)]
    request: GenerateServerConfig,
}

#[derive(Serialize)]
struct WrittenFile<'f> {
    path: PathBuf,
    role: &'f str,
    address: &'f str,
    extra_addresses: &'f [String],
    software: NameServerSoftware,
    follows_catalog: bool,
    /// Makes a running server read the file, without an interruption.
    reload: String,
    /// For the changes that a reload doesn't apply. With `--local`, there is no service.
    #[serde(skip_serializing_if = "Option::is_none")]
    restart: Option<String>,
    /// Where `--install` has put it.
    #[serde(skip_serializing_if = "Option::is_none")]
    installed: Option<&'static str>,
    /// Where `--install` keeps the earlier file.
    #[serde(skip_serializing_if = "Option::is_none")]
    copy: Option<&'f Path>,
    /// Only `--install` can tell.
    #[serde(skip_serializing_if = "Option::is_none")]
    needs_restart: Option<bool>,
}

#[derive(Serialize)]
struct Written<'f> {
    files: Vec<WrittenFile<'f>>,
    warnings: &'f [String],
}

impl ConfigArgs {
    pub async fn run(mut self, client: &Client) -> Result<CommandOutput, CliError> {
        let output = self.output.clone();
        let failed = |error: io::Error| CliError::Failed(format!("{}: {error}", output.display()));
        if self.local {
            self.request.directory =
                Some(std::path::absolute(&output).map_err(failed)?.display().to_string());
        }

        let configs = client.call(&self.request).await?;
        let installed = if self.install { install::install_own(&configs.files).await? } else { Vec::new() };

        let mut files = Vec::new();
        let mut rows = Vec::new();
        let mut steps = String::new();
        for file in &configs.files {
            let path = self.write(file).map_err(failed)?;
            let reload = self.reload(file, &path);
            let installation = installed.iter().find(|it| it.file == file);
            steps.extend(installation.map(|it| it.describe(&reload)));

            let new_zones = if file.follows_catalog { "from the catalog" } else { "from this file" };
            rows.push([
                path.display().to_string(),
                file.address.clone(),
                self.usage(file.software, &path),
                new_zones.to_owned(),
                reload.clone(),
            ]);
            files.push(WrittenFile {
                path,
                role: file.role.as_str(),
                address: &file.address,
                extra_addresses: &file.extra_addresses,
                software: file.software,
                follows_catalog: file.follows_catalog,
                reload,
                restart: if self.local { None } else { Some(install::package(file.software).restart()) },
                installed: installation.map(|it| install::package(it.file.software).path),
                copy: installation.and_then(|it| it.copy.as_deref()),
                needs_restart: installation.map(|it| it.change.restart_reason.is_some()),
            });
        }

        let mut text = columns(
            [
                "FILE",
                "SERVER",
                if self.local { "START WITH" } else { "INSTALL AS" },
                "NEW ZONES",
                "RELOAD WITH",
            ],
            &rows,
        );
        text.push('\n');
        text.push_str(&steps);
        if installed.len() < files.len() {
            let which = if installed.is_empty() { "them" } else { "the others" };
            let _ = writeln!(text, "Install {which} in this order, with mode 640 and the server's group.");
            text.push_str(RESTART_RULE);
        }
        text.push_str("The files contain TSIG secrets. `namingo-admin zone status` shows the next step once the servers run.\n");
        if configs.files.iter().any(|file| file.role == ServerRole::Signer) {
            text.push_str(
                "For a new zone, it shows the DS record, and from when the parent may publish it.\n",
            );
        }

        let mut warnings = configs.warnings.clone();
        warnings.extend(installed.iter().flat_map(install::Installation::warnings));
        // An installation has checked the keys itself.
        let unchecked = configs.files.iter().filter(|file| installed.iter().all(|it| it.file != *file));
        let zones = BTreeSet::from_iter(unchecked.flat_map(|file| &file.trusted_keys).map(|key| &key.zone));
        warnings.extend(zones.iter().map(|zone| {
            format!(
                "resolvers validate {zone}: a signer that starts without the present keys breaks the zone"
            )
        }));
        for warning in &warnings {
            let _ = writeln!(text, "warning: {}", config::command_hint::complete(warning));
        }
        CommandOutput::new(&Written { files, warnings: &warnings }, text)
    }

    fn write(&self, file: &ServerConfigFile) -> io::Result<PathBuf> {
        let name = file.name.replace('/', "_");
        durable::create_dir_all(if self.local { self.output.join(&name) } else { self.output.clone() })?;
        let path = self.output.join(format!("{name}.conf"));
        durable::write_private(&path, file.text.expose())?;
        Ok(path)
    }

    fn reload(&self, file: &ServerConfigFile, path: &Path) -> String {
        let option =
            if self.local { format!(" -c {}", config::command_hint::quote(path)) } else { String::new() };
        match file.software {
            NameServerSoftware::Knot => format!("knotc{option} reload"),
            NameServerSoftware::Nsd => format!("nsd-control{option} reconfig"),
            NameServerSoftware::Bind if self.local => {
                let pid_file = self.output.join(&file.name).join("named.pid");
                format!("kill -HUP $(cat {})", config::command_hint::quote(pid_file))
            }
            NameServerSoftware::Bind => "rndc reconfig".to_owned(),
        }
    }

    fn usage(&self, software: NameServerSoftware, path: &Path) -> String {
        let command = match software {
            NameServerSoftware::Knot => "knotd",
            NameServerSoftware::Bind => "named -g",
            NameServerSoftware::Nsd => "nsd -d",
        };
        if self.local {
            format!("{command} -c {}", config::command_hint::quote(path))
        } else {
            install::package(software).path.to_owned()
        }
    }
}

/// The keys of a signed zone, its problems, and the next step.
pub fn describe(zone: &str, signing: &SigningView, has_open_import: bool) -> String {
    let stage = match signing.stage.known() {
        Some(SigningStage::Unsigned) => "not signed",
        Some(SigningStage::ZskRollover) => "in a ZSK rollover",
        Some(SigningStage::KskRollover) => "in a KSK rollover",
        Some(SigningStage::AlgorithmRollover) => "in an algorithm rollover",
        _ => "signed",
    };
    let mut text = format!("\n{} is {stage} (checked {}).", both_forms(zone), signing.checked);
    if let Some(expiry) = signing.signatures_expire {
        let _ = write!(text, " Signatures are valid until {expiry}.");
    }
    text.push('\n');

    let row = |key: &ZoneKeyView| {
        let signs = match (key.signs_keys, key.signs_zone) {
            (true, true) => "keys, zone",
            (true, false) => "keys",
            (false, true) => "zone",
            (false, false) => "-",
        };
        let in_parent =
            signing.parent_ds.as_ref().map_or("unknown", |_| if key.in_parent { "yes" } else { "no" });
        let is_ksk = key.role != KeyRole::Zsk;
        let in_parent = or_dash(is_ksk.then_some(in_parent));
        let ds = or_dash(is_ksk.then_some(&key.ds));
        [
            key.tag.to_string(),
            key.role.to_string(),
            key.algorithm.to_string(),
            signs.to_owned(),
            in_parent,
            ds,
        ]
    };
    if !signing.keys.is_empty() {
        let rows: Vec<_> = signing.keys.iter().map(row).collect();
        text.push_str(&columns(["KEY", "ROLE", "ALGORITHM", "SIGNS", "IN PARENT", "DS"], &rows));
    }

    for problem in &signing.problems {
        let _ = writeln!(text, "Problem: {}.", problem.message);
    }

    match (signing.next_step.known(), signing.retire_after) {
        (Some(NextStepKind::SetDs), _) => {
            text.push_str(
                if has_open_import {
 "Next: have the parent add these DS records. It must keep the old ones while the old name servers are in use:\n"
} else { "Next: have the parent publish these DS records and remove all others, in one change:\n" }
            );
            for ds in &signing.wanted_ds {
                let _ = writeln!(text, "  {zone}. DS {ds}");
            }
        }
        (_, Some(at)) => {
            let _ = writeln!(
                text,
                "Next: wait. Resolvers need the old key until {at}. If it is still there two hours later, run on the signer:\n  \
                 knotc zone-ksk-submitted {zone}"
            );
        }
        (Some(NextStepKind::Wait), _) => {
            text.push_str(&describe_wait(zone, signing));
            if signing.stage == SigningStage::Stable && signing.parent_ds.as_ref().is_some_and(Vec::is_empty)
            {
                text.push_str("After that, and not earlier, the parent needs this record:\n");
                for key in signing.keys.iter().filter(|key| key.role != KeyRole::Zsk) {
                    let _ = writeln!(text, "  {zone}. DS {}", key.ds);
                }
            }
        }
        _ => {}
    }

    text
}

fn describe_wait(zone: &str, signing: &SigningView) -> String {
    let is_everywhere = signing.problems.iter().all(|problem| problem.kind.starts_with("ds_"));
    match signing.wait_until {
        Some(at) => format!("Next: wait until {at}. Resolvers may have unsigned records until then.\n"),
        None if signing.stage != SigningStage::Stable => format!(
            "Next: wait for the signer, usually about two hours. It shows the time with one of:\n  \
             knotc zone-status {zone}\n  rndc dnssec -status {zone}\n"
        ),
        None if is_everywhere => {
            "Next: wait a minute. The registry sets the DS records at its next check.\n".to_owned()
        }
        None => "Next: wait until all servers have had the signed zone for its longest TTL. The time shows here once all have it.\n".to_owned(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_first_ds_record_is_announced_with_its_time() {
        let key = |role: &str, ds: &str| {
            serde_json::json!({
                "tag": 1, "algorithm": 13, "role": role, "signs_keys": true, "signs_zone": true, "in_cds": true,
                "in_parent": false, "ds": ds,
            })
        };
        let signing = serde_json::json!({
            "checked": "2027-03-01T12:00:00.000Z", "stage": "stable", "parent_ds": [], "problems": [],
            "keys": [key("KSK", "1 13 2 AA"), key("ZSK", "2 13 2 BB")],
            "next_step": "wait", "wanted_ds": [], "wait_until": "2027-03-01T13:00:00.000Z",
        });
        let text = describe("example", &serde_json::from_value(signing).unwrap(), false);
        assert!(text.contains("Next: wait until 2027-03-01T13:00"), "{text}");
        assert!(text.ends_with("the parent needs this record:\n  example. DS 1 13 2 AA\n"), "{text}");
    }
}

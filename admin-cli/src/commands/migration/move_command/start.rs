//! `move start`: creates the TLDs, closes them, and stores the settings that all steps use.

use super::{steps, zone_file::ZoneContent};
use crate::{
    commands::{
        migration::{SourceArgs, begin_import, read_source_files::ImportSource},
        tld::policy,
    },
    input,
    output::result::{CliError, CommandOutput},
};
use admin::Client;
use clap::Args;
use operations::{
    migration::{BeginImport, ImportView, ListImports},
    tld::{CreateTld, read_policy},
    zone::ListZones,
};
use registry::DomainName;
use serde::{Deserialize, Serialize};
use std::{collections::BTreeSet, path::PathBuf};

#[derive(Debug, Args)]
#[command(mut_arg("list", |arg| arg.hide(true)), mut_arg("notes", |arg| arg.hide(true)))]
pub struct StartArgs {
    #[command(flatten)]
    settings: MoveSettings,
    /// The policy of a TLD that is new here. The TLD is closed from the start, so no empty zone is published
    #[arg(long, value_name = "FILE")]
    policy: Vec<PathBuf>,
}

#[derive(Debug, Args, Serialize, Deserialize)]
pub struct MoveSettings {
    #[command(flatten)]
    pub files: SourceArgs,
    /// A zone as the old name servers have it, with its signatures [default: the imported ones]
    #[arg(long = "zone-file", value_name = "ZONE=FILE", value_parser = zone_and_file)]
    pub zone_files: Vec<(String, PathBuf)>,
    /// The reason, kept in the journal
    #[arg(long, value_name = "TEXT")]
    pub reason: String,
}

fn zone_and_file(text: &str) -> Result<(String, PathBuf), CliError> {
    let (zone, file) = text
        .split_once('=')
        .ok_or_else(|| CliError::Usage("name the zone too, as in example=example.zone".into()))?;
    Ok((parse_zone(zone)?.to_string(), file.into()))
}

pub fn parse_zone(text: &str) -> Result<DomainName, CliError> {
    registry::types::idn::parse_name(text).map_err(|error| CliError::Usage(format!("{text:?}: {error}")))
}

impl MoveSettings {
    /// Reads the old zone files.
    pub fn old_zones(&self) -> Result<ZoneContent, CliError> {
        let mut content = ZoneContent::default();
        for (zone, path) in &self.zone_files {
            content.add_file(&parse_zone(zone)?, path, self.files.supplements.encoding)?;
        }
        Ok(content)
    }

    /// A zone file that is imported is also the old zone, unless `--zone-file` names another.
    fn add_imported_zones(&mut self, input: &ImportSource) {
        for (zone, path) in input.source.zones() {
            if self.zone_files.iter().all(|(named, _)| named != zone) {
                self.zone_files.push((zone.clone(), path.clone()));
            }
        }
    }

    /// Later steps may run in another directory.
    fn make_paths_absolute(&mut self) -> Result<(), CliError> {
        let keys = &mut self.files.keys;
        let keys = [&mut keys.decryption_key, &mut keys.passphrase_file, &mut keys.signer_key];
        let zone_files = self.zone_files.iter_mut().map(|(_, path)| path);
        let delegations = self.files.supplements.delegations.iter_mut().map(|file| &mut file.path);
        for path in
            keys.into_iter().flatten().chain(zone_files).chain(delegations).chain([&mut self.files.path])
        {
            *path = std::path::absolute(&*path)
                .map_err(|error| CliError::Usage(format!("{}: {error}", path.display())))?;
        }
        Ok(())
    }
}

/// Only a move with all its TLDs replaces an open one, even if corrected files have no names in one of them.
fn tlds_to_move(input: &ImportSource, new_tlds: &[String], imports: &[ImportView]) -> BTreeSet<String> {
    let mut zones = BTreeSet::from_iter(input.index.target_tlds());
    zones.extend(new_tlds.iter().cloned());
    for open in imports.iter().filter(|it| it.ended.is_none() && it.move_settings.is_some()) {
        if open.zones.iter().any(|zone| zones.contains(zone)) {
            zones.extend(open.zones.iter().cloned());
        }
    }
    zones
}

impl StartArgs {
    pub async fn run(mut self, client: &Client) -> Result<CommandOutput, CliError> {
        // All files are read before anything is changed.
        self.settings.make_paths_absolute()?;
        self.settings.old_zones()?;
        let (mut input, _) = ImportSource::open(client, &self.settings.files).await?;
        self.settings.add_imported_zones(&input);
        let mut creates = self.read_policies()?;

        let existing = client.call(&ListZones {}).await?;
        let find = |name: &str| existing.iter().find(|zone| zone.zone == name);
        if let Some(open) =
            creates.iter().filter_map(|create| find(&create.name)).find(|zone| zone.import.is_none())
        {
            return Err(CliError::Failed(format!(
                "{} exists already: leave out its --policy, and change it with `tld plan`",
                open.zone
            )));
        }
        let imports = client.call(&ListImports {}).await?;
        let new_tlds = Vec::from_iter(creates.iter().map(|create| create.name.clone()));
        let mut zones = tlds_to_move(&input, &new_tlds, &imports);
        self.ensure_covered(&zones)?;

        creates.retain(|create| find(&create.name).is_none());
        for create in &creates {
            client.call(create).await?;
        }
        let mut text = String::new();
        for path in &self.policy {
            let encoding = self.settings.files.supplements.encoding;
            let mut applied = policy::plan_and_apply(client, path, encoding, &self.settings.reason).await?;
            if applied.status != 0 {
                applied.text +=
                    "The new TLDs exist, and are closed. Correct the policy, and repeat this command.\n";
                return Ok(applied);
            }
            text += &applied.text;
        }

        // While a new TLD didn't exist, its names counted for the TLD around it.
        let is_inner =
            |create: &CreateTld| existing.iter().any(|it| create.name.ends_with(&format!(".{}", it.zone)));
        if creates.iter().any(is_inner) {
            input = ImportSource::open(client, &self.settings.files).await?.0;
            zones = tlds_to_move(&input, &new_tlds, &imports);
            zones.extend(self.settings.zone_files.iter().map(|(zone, _)| zone.clone()));
        }

        let import = self.begin(client, Vec::from_iter(zones), input.digest(true)?).await?;
        let mut status = steps::status(client, Some(import)).await?;
        status.text.insert_str(0, &text);
        Ok(status)
    }

    /// The requests that create the policies' TLDs, outer ones first.
    fn read_policies(&self) -> Result<Vec<CreateTld>, CliError> {
        let mut creates = Vec::new();
        for path in &self.policy {
            let file = read_policy(&input::read_text(path, input::SMALL_FILE_MAX)?);
            if !file.diagnostics.is_empty() {
                return Err(CliError::Failed(policy::render_errors(&(), path, &file.diagnostics)?.text));
            }
            let Some((name, roid_suffix)) = file.tld.zip(file.roid_suffix) else {
                return Err(CliError::Failed(format!(
                    "{}: a new TLD needs the keys zone and roid_suffix",
                    path.display()
                )));
            };
            creates.push(CreateTld {
                name: parse_zone(&name)?.to_string(),
                model: file.policy.data.into(),
                contacts_required: Vec::new(),
                roid_suffix,
                // this opens an import in the same command
                adopt_hosts: true,
                open: false,
                example: None,
            });
        }
        creates.sort_by_key(|create| create.name.len());
        Ok(creates)
    }

    fn ensure_covered(&self, zones: &BTreeSet<String>) -> Result<(), CliError> {
        let problem = match self.settings.zone_files.iter().find(|(zone, _)| !zones.contains(zone)) {
            Some((zone, _)) => format!("a zone file is that of {zone}, which is not among the TLDs to move"),
            None if zones.is_empty() => "the files have no domains in a TLD of this registry".to_owned(),
            None => return Ok(()),
        };
        Err(CliError::Failed(format!("{problem}; give each new TLD a --policy")))
    }

    /// Returns the number of the move. The same move is not begun twice.
    async fn begin(&self, client: &Client, zones: Vec<String>, source: String) -> Result<u64, CliError> {
        let settings =
            serde_json::to_string(&self.settings).map_err(|error| CliError::Usage(error.to_string()))?;
        let begin = BeginImport {
            zones,
            source,
            reason: self.settings.reason.clone(),
            reports_steps: true,
            move_settings: Some(settings),
        };
        let same = client.call(&ListImports {}).await?.into_iter().find(|open| {
            open.ended.is_none()
                && open.zones == begin.zones
                && open.source == begin.source
                && open.move_settings == begin.move_settings
        });
        match same {
            Some(open) => Ok(open.import),
            None => begin_import(client, &begin).await,
        }
    }
}

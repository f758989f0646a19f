//! `namingo-admin import …` and `namingo-admin export`: migrating a whole registry in or out.
//!
//! `read_source_files` serves all three steps. `import_plan` decides what becomes of each object, `dry_run` prints that,
//! `send_import` executes it, and `compare` checks the result. `move_command` leads through these steps and those for the DNS.

mod batch_sender;
mod batches;
mod change_notes;
mod check_references;
mod compare;
mod dry_run;
mod expected_after_import;
mod export;
mod import_plan;
mod invalid_values;
mod move_command;
mod normalize_records;
mod omissions;
mod read_source_files;
mod readable_names;
mod refusal_lists;
mod repair_contacts;
mod rewrite;
mod send_import;
mod source_index;
mod supplements;
mod temp_file_store;
mod zone_findings;

pub use export::ExportArgs;
pub use move_command::MoveCommand;

use crate::{
    input::{argument_parsers, openpgp_keys::RydeKeyArgs},
    output::{
        self,
        columns::or_dash,
        list::ListOptions,
        result::{CliError, CommandOutput},
    },
    target_node::TargetNode,
};
use admin::Client;
use clap::{Args, Subcommand};
use config::command_hint;
use escrow::SourceError;
use operations::{
    billing::ListAccounts,
    migration::{
        BeginImport, FinishImport, IMPORTS_LISTED_MAX, ImportStepResult, ImportView, ListImportTlds,
        ListImports, RecordImportStep,
    },
    registrar::ListRegistrars,
    tld::{ListTlds, TldView},
};
use registry::{import::ImportStep, tld::TldReason};
use serde::{Deserialize, Serialize};
use std::path::PathBuf;
use supplements::Supplements;

#[derive(Debug, Subcommand)]
pub enum ImportCommand {
    /// Show what an import of the files would do, without changing anything.
    ///
    /// The files are an escrow deposit (RFC 8909 and RFC 9022), plain CSV files, one flat sheet, or a zone file.
    #[command(after_long_help = "Examples:\n  \
        namingo-admin import dry-run deposit.xml\n  \
        namingo-admin import dry-run example_2027-03-07_full_S1_R0.ryde --decryption-key ours.asc --signer-key theirs.asc\n  \
        namingo-admin import dry-run example.zone --default-registrar nic --default-expiry 2030-01-31\n  \
        namingo-admin import dry-run names.xlsx --delegations example.zone --default-registrar nic\n  \
        namingo-admin import dry-run files --tld example --list refused.txt")]
    DryRun(SourceArgs),
    /// Import the files. After an interruption, run the same command to continue.
    ///
    /// Until `import finish`, nobody can register domains in the TLDs, and their zones are not published.
    #[command(after_long_help = "Example:\n  \
        namingo-admin import run deposit.xml --add-registrars --reason \"we move here\"")]
    Run(send_import::ImportArgs),
    /// Compare the files with the registry, object by object, and list intended changes apart from mismatches.
    #[command(after_long_help = "Example:\n  \
        namingo-admin import compare deposit.xml --reason \"proof of the move\"")]
    Compare(compare::CompareArgs),
    /// Finish an import: domains can be registered again, and the zones are published.
    ///
    /// It must be complete, and have passed `import compare`. One that `move start` began ends with `move open`.
    #[command(after_long_help = "Example:\n  namingo-admin import finish 1 --reason \"all names are here\"")]
    Finish(FinishImport),
    /// List all imports, the newest first.
    #[command(after_long_help = "Example:\n  namingo-admin import list")]
    List(ListOptions),
    /// Show an import.
    #[command(after_long_help = "Example:\n  namingo-admin import show 1")]
    Show {
        /// Its number
        id: String,
    },
}

#[derive(Clone, Debug, Args, Serialize, Deserialize)]
pub struct SourceArgs {
    /// A deposit's .ryde or XML file, a folder, a sheet, or a zone file
    path: PathBuf,
    /// Only import this TLD [default: all TLDs that the files have]
    #[arg(long = "tld", value_name = "TLD", value_parser = crate::input::argument_parsers::name)]
    zone: Vec<String>,
    /// Assign the objects of registrar OLD to registrar NEW
    #[arg(long, value_name = "OLD=NEW", value_parser = argument_parsers::registrar_mapping)]
    registrar: Vec<(String, String)>,
    /// Put this before the handle of each contact whose handle belongs to another contact here
    #[arg(long, value_name = "PREFIX", value_parser = argument_parsers::contact_prefix, conflicts_with = "without_contacts")]
    contact_prefix: Option<String>,
    /// Leave out contacts, for TLDs that keep none
    #[arg(long)]
    without_contacts: bool,
    /// Repair obvious errors in contacts: misplaced addresses, missing names and the country UK
    #[arg(long)]
    repair: bool,
    /// Write every refused object, or every mismatch of a comparison, to this file
    #[arg(long, value_name = "FILE")]
    #[serde(skip)]
    list: Option<PathBuf>,
    /// Write everything that is ignored, assumed or changed to this file, object by object
    #[arg(long, value_name = "FILE")]
    #[serde(skip)]
    notes: Option<PathBuf>,
    #[command(flatten)]
    #[serde(default, skip_serializing_if = "Supplements::is_empty")]
    supplements: Supplements,
    #[command(flatten)]
    keys: RydeKeyArgs,
    /// The old zones of a move, by name. Unless they are imported too, only their names count.
    #[arg(skip)]
    #[serde(skip)]
    old_zones: Vec<(String, PathBuf)>,
}

impl ImportCommand {
    pub async fn run(self, target: &TargetNode) -> Result<CommandOutput, CliError> {
        let client = target.client()?;
        match self {
            ImportCommand::DryRun(files) => dry_run::run(&client, &files, false).await,
            ImportCommand::Run(run) => run.run(&client).await,
            ImportCommand::Compare(compare) => compare.run(&client).await,
            ImportCommand::Finish(request) => finish(&client, &request).await,
            ImportCommand::List(options) => list(&client, &options).await,
            ImportCommand::Show { id } => list(&client, &ListOptions::only(id)).await,
        }
    }
}

async fn finish(client: &Client, request: &FinishImport) -> Result<CommandOutput, CliError> {
    let receipt = client.call(request).await?;
    let mut text = format!("import {} is finished", request.import);
    // The import is finished, also if this user may not read TLDs or accounts.
    text += &tld_states(client, request.import).await.unwrap_or_default();
    text += &missing_accounts(client, request.import).await.unwrap_or_default();
    Ok(CommandOutput::new(&receipt, text)?.with_warnings(&receipt.warnings))
}

/// Says which TLDs of a finished import are open, and how to open the others.
async fn tld_states(client: &Client, import: u64) -> Result<String, CliError> {
    let zones = find_import(client, import).await?.zones;
    let mut text = String::new();
    for TldView { name, state, .. } in client.call(&ListTlds {}).await? {
        if !zones.contains(&name) {
            continue;
        }
        text += &if state.reason == TldReason::NoRegistrars {
            format!("\n{name} admits no registrar yet. To open it, run `namingo-admin tld open {name}`.")
        } else {
            format!("\n{name} is open for registrations.")
        };
    }
    Ok(text)
}

/// Names the registrars that can't pay in the TLDs of an import.
async fn missing_accounts(client: &Client, import: u64) -> Result<String, CliError> {
    let zones = find_import(client, import).await?.zones;
    let accounts = client.call(&ListAccounts { registrar: None }).await?;
    let registrars = client.call(&ListRegistrars {}).await?;

    let mut text = String::new();
    for tld in client.call(&ListImportTlds {}).await?.iter().filter(|tld| zones.contains(&tld.name)) {
        let can_pay = |handle: &str| {
            accounts.iter().any(|account| {
                account.registrar == handle
                    && tld.currencies.iter().any(|currency| account.balance.contains(currency))
            })
        };
        let unfunded: Vec<&str> = registrars
            .iter()
            .map(|registrar| registrar.handle.as_str())
            .filter(|handle| !can_pay(handle))
            .collect();
        if let Some((first, currency)) = unfunded.first().zip(tld.currencies.first()) {
            text += &format!(
                "\nThese registrars have no account in {}, so they can't buy or renew in {}: {}\n\
                 To open one: namingo-admin billing account {} {currency}",
                tld.currencies.join(" or "),
                tld.name,
                unfunded.join(", "),
                command_hint::quote(first)
            );
        }
    }
    Ok(command_hint::complete(&text))
}

async fn find_import(client: &Client, number: u64) -> Result<ImportView, CliError> {
    let found = client.call(&ListImports {}).await?.into_iter().find(|import| import.import == number);
    found.ok_or_else(|| CliError::Failed(format!("import {number} is not in `namingo-admin import list`")))
}

/// Does nothing for an import without a record of its steps.
async fn record_step(
    client: &Client,
    import: &ImportView,
    step: ImportStep,
    result: ImportStepResult,
) -> Result<(), CliError> {
    if import.steps.is_some() {
        client.call(&RecordImportStep { import: import.import, step: step.to_string(), result }).await?;
    }
    Ok(())
}

async fn list(client: &Client, options: &ListOptions) -> Result<CommandOutput, CliError> {
    let mut all = client.call(&ListImports {}).await?;
    let row = |it: &ImportView| {
        [
            it.import.to_string(),
            it.zones.join(" "),
            it.begun.to_string(),
            if it.interrupted { "interrupted".to_owned() } else { or_dash(it.ended) },
            it.domains.to_string(),
            it.contacts.to_string(),
            it.refused.to_string(),
        ]
    };
    let heading = ["IMPORT", "TLDS", "STARTED", "FINISHED", "DOMAINS", "CONTACTS", "REFUSED"];
    options.cut_capped(&mut all, IMPORTS_LISTED_MAX)?.rows(heading, &all, row).output(&all)
}

impl From<SourceError> for CliError {
    fn from(error: SourceError) -> CliError {
        CliError::Failed(error.to_string())
    }
}

impl SourceArgs {
    /// The arguments that make another command see the same objects.
    fn arguments(&self) -> Vec<String> {
        let mut all = vec![self.path.display().to_string()];
        let mut option = |name: &str, value: String| all.extend([name.to_owned(), value]);
        self.zone.iter().for_each(|zone| option("--tld", zone.clone()));
        self.registrar.iter().for_each(|(old, new)| option("--registrar", format!("{old}={new}")));
        self.contact_prefix.iter().for_each(|prefix| option("--contact-prefix", prefix.clone()));
        self.supplements.options().into_iter().for_each(|(name, value)| option(name, value));
        let RydeKeyArgs { decryption_key, passphrase_file, signer_key } = &self.keys;
        for (name, path) in [
            ("--decryption-key", decryption_key),
            ("--passphrase-file", passphrase_file),
            ("--signer-key", signer_key),
        ] {
            path.iter().for_each(|path| option(name, path.display().to_string()));
        }
        all.extend(self.without_contacts.then(|| "--without-contacts".to_owned()));
        all.extend(self.repair.then(|| "--repair".to_owned()));
        all
    }
}

/// Returns the number of the import, and prints what it leaves out.
async fn begin_import(client: &Client, request: &BeginImport) -> Result<u64, CliError> {
    let begun = client.call(request).await?;
    for warning in &begun.warnings {
        output::note(&format!("Warning: {warning}"));
    }
    Ok(begun.import)
}

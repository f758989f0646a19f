//! `namingo-admin import …` and `namingo-admin export`: migrating a whole registry in or out.
//!
//! `read_source_files` serves all three steps. `import_plan` decides what becomes of each object, `dry_run` prints that,
//! `send_import` executes it, and `compare` checks the result.

mod batches;
mod change_notes;
mod check_references;
mod compare;
mod contact_prefix_and_purged_hosts;
mod dry_run;
mod expected_after_import;
mod export;
mod import_plan;
mod normalize_records;
mod read_source_files;
mod refusal_lists;
mod repair_contacts;
mod send_import;
mod source_index;
mod temp_file_store;

pub use export::ExportArgs;

use crate::{
    input::{argument_parsers, openpgp_keys::RydeKeyArgs},
    output::{
        columns::{columns, or_dash},
        output_and_error::{CliError, CommandOutput},
    },
    target_node::TargetNode,
};
use admin::Client;
use clap::{Args, Subcommand};
use config::command_hint;
use escrow::SourceError;
use operations::{FinishImport, ListAccounts, ListImports, ListRegistrars};
use std::path::PathBuf;

#[derive(Debug, Subcommand)]
pub enum ImportCommand {
    /// Show what an import of the files would do, without changing anything.
    ///
    /// The files are an escrow deposit (RFC 8909 and RFC 9022, XML or CSV) or a folder with plain CSV files.
    #[command(after_long_help = "Examples:\n  \
        namingo-admin import dry-run deposit.xml\n  \
        namingo-admin import dry-run example_2027-03-07_full_S1_R0.ryde --decryption-key ours.asc --signer-key theirs.asc\n  \
        namingo-admin import dry-run files --tld example --list refused.txt")]
    #[command(alias = "try")]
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
    #[command(after_long_help = "Example:\n  namingo-admin import finish 1 --reason \"all names are here\"")]
    #[command(alias = "end")]
    Finish(FinishImport),
    /// List all imports, the newest first.
    #[command(after_long_help = "Example:\n  namingo-admin import list")]
    List,
}

#[derive(Clone, Debug, Args)]
pub struct SourceArgs {
    /// A deposit's .ryde or XML file, or a folder
    path: PathBuf,
    /// Only import this TLD [default: all TLDs that the files have]
    #[arg(long = "tld", alias = "zone", value_name = "TLD")]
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
    /// Repair obvious errors in contacts: misplaced addresses and badly formatted telephone numbers
    #[arg(long, alias = "mend")]
    repair: bool,
    /// Write every refused object, or every mismatch of a comparison, to this file
    #[arg(long, value_name = "FILE")]
    list: Option<PathBuf>,
    /// Write everything that is ignored, assumed or changed to this file, object by object
    #[arg(long, value_name = "FILE")]
    notes: Option<PathBuf>,
    #[command(flatten)]
    keys: RydeKeyArgs,
}

impl ImportCommand {
    pub async fn run(self, target: &TargetNode) -> Result<CommandOutput, CliError> {
        let client = target.client()?;
        match self {
            ImportCommand::DryRun(files) => dry_run::run(&client, &files).await,
            ImportCommand::Run(run) => run.run(&client).await,
            ImportCommand::Compare(compare) => compare.run(&client).await,
            ImportCommand::Finish(request) => finish(&client, &request).await,
            ImportCommand::List => list(&client).await,
        }
    }
}

async fn finish(client: &Client, request: &FinishImport) -> Result<CommandOutput, CliError> {
    let receipt = client.call(request).await?;
    let mut text = format!("import {} is closed: its TLDs are open for registrations", request.import);
    // The import is finished, also if this user may not read accounts.
    let unfunded = registrars_without_account(client).await.unwrap_or_default();
    if let Some(first) = unfunded.first() {
        let open = command_hint::complete(&format!(
            "namingo-admin billing account {} EUR",
            command_hint::quote(first)
        ));
        text += &format!(
            "\nThese registrars have no account, so they can't buy or renew in a TLD with prices: {}\nTo open one: {open}",
            unfunded.join(", ")
        );
    }
    CommandOutput::new(&receipt, text)
}

async fn registrars_without_account(client: &Client) -> Result<Vec<String>, CliError> {
    let accounts = client.call(&ListAccounts { registrar: None }).await?;
    let handles = client.call(&ListRegistrars {}).await?.into_iter().map(|registrar| registrar.handle);
    Ok(handles.filter(|handle| accounts.iter().all(|account| account.registrar != *handle)).collect())
}

async fn list(client: &Client) -> Result<CommandOutput, CliError> {
    let all = client.call(&ListImports {}).await?;
    let rows: Vec<[String; 7]> = all
        .iter()
        .map(|it| {
            [
                it.import.to_string(),
                it.zones.join(" "),
                it.begun.to_string(),
                or_dash(it.ended),
                it.domains.to_string(),
                it.contacts.to_string(),
                it.refused.to_string(),
            ]
        })
        .collect();
    CommandOutput::new(
        &all,
        columns(["IMPORT", "TLDS", "STARTED", "FINISHED", "DOMAINS", "CONTACTS", "REFUSED"], &rows),
    )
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

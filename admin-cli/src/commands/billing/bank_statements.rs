//! `namingo-admin billing import` and `transactions`: bank statements, and what became of their payments.

use crate::{
    input::{self, EncodingArg, table_file::located},
    output::{
        self,
        columns::{columns, or_dash},
        result::{CliError, CommandOutput},
    },
};
use admin::{CallError, Client};
use base64::{Engine, engine::general_purpose::STANDARD};
use clap::Args;
use operations::billing::{BankTransactionStatus, BankTransactionView, CsvChoices, ImportStatement};
use std::path::PathBuf;

#[derive(Debug, Args)]
pub struct ImportStatementArgs {
    /// A camt.052, camt.053, camt.054, MT940, CSV, .xlsx or ZIP file of at most 8 MiB, "-" for standard input
    file: PathBuf,
    /// The currency of a table that names none [default: that of all accounts, if there is only one]
    #[arg(long)]
    currency: Option<String>,
    #[command(flatten)]
    encoding: EncodingArg,
    #[command(flatten)]
    csv: CsvChoices,
    /// Only show what would be imported
    #[arg(long)]
    dry_run: bool,
}

impl ImportStatementArgs {
    pub async fn run(self, client: &Client) -> Result<CommandOutput, CliError> {
        let bytes = input::read_bytes(&self.file, finance::STATEMENT_BYTES_MAX as u64)?;
        let request = ImportStatement {
            file: Some(STANDARD.encode(&bytes)),
            encoding: self.encoding.named.map(String::from),
            currency: self.currency,
            csv: self.csv,
            dry_run: self.dry_run,
            ..ImportStatement::default()
        };

        let result = match client.call(&request).await {
            Err(CallError::Failed(failure)) if failure.reason == "statement" => {
                let problem = located(&self.file, None, &failure.message);
                return Err(CliError::Usage(format!("{problem}\nNothing was imported.")));
            }
            result => result?,
        };
        result.notices.iter().for_each(|notice| output::note(&located(&self.file, None, notice)));

        let posted =
            result.transactions.iter().filter(|one| one.status == BankTransactionStatus::Posted).count();
        let waiting = result.transactions.len() - posted;
        let known = result.known;
        let debits = result.debits;

        let mut text =
            if result.transactions.is_empty() { String::new() } else { render(&result.transactions) };
        text += &format!(
            "{posted} posted, {waiting} unassigned, {known} imported before, {debits} debits skipped\n"
        );
        let mut reasons = result.transactions.iter().filter_map(|one| one.reason.as_deref());
        if reasons.any(|reason| reason == finance::DoubtKind::UnknownValue.as_str()) {
            text += "To import a row with an unknown value, explain it with `--value MEANING=WORD`, or use `--column ignore=COLUMN`.\n";
        }
        if result.transactions.iter().any(|one| one.difference.is_some()) {
            text += "The statement doesn't add up. Import a corrected file, or post all its payments with `billing accept` and \
                     the number of one.\n";
        }
        if self.dry_run {
            text += "This is a dry run. Nothing was imported.\n";
        } else if waiting > 0 {
            text += &config::command_hint::complete(
                "`namingo-admin billing transactions --unassigned` lists what is left.\n",
            );
        }

        CommandOutput::new(&result, text)
    }
}

pub const HEADING: [&str; 9] =
    ["NUMBER", "DAY", "AMOUNT", "STATUS", "FOR", "BANK REFERENCE", "PAYER", "TEXT", "WAITS BECAUSE"];

fn render(all: &[BankTransactionView]) -> String {
    columns(HEADING, &Vec::from_iter(all.iter().map(row)))
}

pub fn row(one: &BankTransactionView) -> [String; 9] {
    let named = one.registrar.iter().chain(&one.invoices).cloned().collect::<Vec<_>>().join(" ");
    [
        or_dash(one.number),
        one.day.clone(),
        one.amount.clone(),
        one.status.as_str().replace('_', " "),
        or_dash(Some(named).filter(|named| !named.is_empty())),
        one.reference.clone(),
        or_dash(one.payer.as_ref()),
        or_dash(one.text.as_ref()),
        or_dash(one.explain(|kind| kind.sentence().to_owned())),
    ]
}

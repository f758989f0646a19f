//! `namingo-admin export`

use crate::{
    output::{
        columns::columns,
        result::{CliError, CommandOutput},
    },
    target_node::TargetNode as Node,
};
use admin::Client;
use clap::{Args, ValueEnum};
use escrow::{DataFormat, ObjectRecord, RecordWriter};
use operations::migration::{ExportHeader, ExportRegistry as Wire};
use std::{io, path::PathBuf};

const NEVER_EXPORTED: [&str; 4] = [
    "authInfo, registrars' credentials, users and allocation tokens",
    "policies, prices and IDN tables, which `tld export` writes",
    "accounts, the ledger and invoices",
    "history, poll messages, evidence, closed cases, disclosure requests, the reasons for server statuses, and who deleted a domain",
];

/// Write all objects of your TLDs to files: to migrate away, as evidence, or as an escrow deposit.
///
/// All objects are of one moment, and nobody has to wait meanwhile. Registrars' passwords and authInfo are not in the
/// files: the registry only has hashes. The journal keeps who took the copy, and why.
#[derive(Debug, Args)]
#[command(after_long_help = "Examples:\n  \
    namingo-admin export copy --reason \"yearly test of leaving\"\n  \
    namingo-admin export deposit --format deposit --tld example --reason escrow")]
pub struct ExportArgs {
    /// A new folder for the files
    folder: PathBuf,
    /// The format
    #[arg(long = "format", value_name = "FORMAT", value_enum, default_value_t = ExportFormat::Plain)]
    form: ExportFormat,
    /// Only this TLD. A deposit has one [default: all]
    #[arg(long = "tld", value_name = "TLD")]
    zone: Vec<String>,
    /// Leave out contacts, so that the copy has no personal data
    #[arg(long)]
    without_contacts: bool,
    /// The reason, kept in the journal
    #[arg(long, value_name = "TEXT")]
    reason: String,
}

#[derive(Clone, Copy, Debug, ValueEnum)]
enum ExportFormat {
    /// Plain CSV files with simple column names
    Plain,
    /// An escrow deposit in one XML file (RFC 9022)
    Deposit,
    /// An escrow deposit in CSV files (RFC 9022)
    DepositCsv,
}

impl ExportArgs {
    pub async fn run(self, node: &Node) -> Result<CommandOutput, CliError> {
        let client = node.client()?;
        let form = match self.form {
            ExportFormat::Plain => DataFormat::PlainCsv,
            ExportFormat::Deposit => DataFormat::XmlDeposit,
            ExportFormat::DepositCsv => DataFormat::CsvDeposit,
        };
        if form != DataFormat::PlainCsv && self.zone.len() != 1 {
            return Err(CliError::Usage("a deposit has one TLD: name it with --tld".into()));
        }

        let deposit = form != DataFormat::PlainCsv;
        let request =
            Wire { zones: self.zone, contacts: !self.without_contacts, reason: self.reason, deposit };

        let mut left_out = Vec::from(NEVER_EXPORTED.map(String::from));
        left_out.extend(self.without_contacts.then(|| "contacts".to_owned()));
        left_out.extend(deposit.then(|| "price classes, and reserved names that are registered".to_owned()));

        let mut out = None;
        receive(&client, &request, |piece| {
            match piece {
                ExportItem::Head(head) => {
                    left_out.extend(head.left_out);
                    out = Some(RecordWriter::create(&self.folder, form, &head.deposit.unwrap_or_default())?);
                }
                ExportItem::Object(object) => out.as_mut().map_or(Ok(()), |out| out.add(&object))?,
            }
            Ok(())
        })
        .await?;

        let out = out.ok_or_else(|| CliError::Failed("the node sent nothing".into()))?;
        out.write_left_out(&left_out)?;
        let counts = out.finish()?;

        let rows: Vec<_> =
            counts.iter().map(|(kind, count)| [kind.plural().to_owned(), count.to_string()]).collect();
        let mut text =
            format!("{} is written\n\n{}\nLeft out:\n", self.folder.display(), columns(["", "COUNT"], &rows));
        text.extend(left_out.iter().map(|line| format!("  {line}\n")));

        let mut reply = serde_json::json!(counts);
        reply["left_out"] = left_out.into();
        CommandOutput::new(&reply, text)
    }
}

/// A part of an export.
pub enum ExportItem {
    Head(Box<ExportHeader>),
    Object(ObjectRecord),
}

/// Reads an export while it arrives.
pub async fn receive(
    client: &Client,
    request: &Wire,
    mut each: impl FnMut(ExportItem) -> Result<(), CliError>,
) -> Result<(), CliError> {
    let mut rest = Vec::new();
    let mut is_first = true;
    let mut stopped = None;

    let mut line = |line: &[u8]| {
        let garbled = |cause: serde_json::Error| {
            CliError::Failed(format!("the node's response can't be read: {cause}"))
        };
        let piece = match std::mem::replace(&mut is_first, false) {
            true => ExportItem::Head(serde_json::from_slice(line).map_err(garbled)?),
            false => ExportItem::Object(serde_json::from_slice(line).map_err(garbled)?),
        };
        each(piece)
    };

    let streamed = client.stream(request, |piece| {
        rest.extend_from_slice(piece);

        // A chunk can end in the middle of a line, whose start must wait for the next chunk.
        let Some(end) = rest.iter().rposition(|byte| *byte == b'\n') else { return Ok(()) };
        let whole: Vec<u8> = rest.drain(..=end).collect();
        for text in whole.split(|byte| *byte == b'\n').filter(|text| !text.is_empty()) {
            if let Err(error) = line(text) {
                let reason = error.to_string();
                stopped = Some(error);
                return Err(io::Error::other(reason));
            }
        }
        Ok(())
    });

    // The stream's callback can only fail with an I/O error, so the original error takes precedence.
    let ended = streamed.await;
    match stopped {
        Some(error) => Err(error),
        None => Ok(ended?),
    }
}

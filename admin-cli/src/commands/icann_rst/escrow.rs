//! `namingo-admin rst run --deposit`: ICANN's escrow cases, for any deposit file.

use super::DataModelArg;
use crate::{input::openpgp_keys::RydeKeyArgs, output::result::CliError};
use clap::Args;
use escrow::{DepositDataModel, RecordTime};
use rst::{EscrowInputs, RstReport};
use std::{
    path::{Path, PathBuf},
    time::{SystemTime, UNIX_EPOCH},
};

#[derive(Debug, Args)]
#[command(next_help_heading = "The escrow cases")]
pub(crate) struct EscrowArgs {
    /// A .ryde file, or an unpacked deposit's XML file or folder. Other parts lie beside it
    #[arg(long, value_name = "FILE")]
    deposit: Option<PathBuf>,
    /// Its detached signature [default: the .sig file beside it]
    #[arg(long, value_name = "FILE", requires = "deposit", requires = "signer_key")]
    signature: Option<PathBuf>,
    #[command(flatten)]
    keys: RydeKeyArgs,
    /// The language tag of one of the TLD's IDN tables [default: those of the deposit]
    #[arg(long, value_name = "TAG", requires = "deposit")]
    deposit_idn_table: Option<Vec<String>>,
}

impl EscrowArgs {
    /// Whether the escrow cases run, instead of those that need a server.
    pub fn is_wanted(&self, cases: &[String]) -> Result<bool, CliError> {
        match cases.iter().find(|case| case.starts_with("rde-") != self.deposit.is_some()) {
            Some(case) if self.deposit.is_some() => {
                Err(CliError::Usage(format!("{case} can't be run with --deposit")))
            }
            Some(case) => Err(CliError::Usage(format!("{case} needs a deposit: name it with --deposit"))),
            None => Ok(self.deposit.is_some()),
        }
    }

    pub fn run(
        &self,
        tlds: &[String],
        cases: &[String],
        data_model: Option<DataModelArg>,
        has_host_objects: Option<bool>,
    ) -> Result<RstReport, CliError> {
        let deposit = find_file(self.deposit.as_deref().unwrap_or(Path::new("")))?;
        let now = SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or_default();

        let mut report = rst::run_escrow(EscrowInputs {
            decryption_key: delivery::ryde::is_ryde(&deposit)
                .then(|| self.keys.decryption_key())
                .transpose()?,
            deposit,
            signature: self.signature.clone(),
            signer_key: self.keys.signer_key()?,
            tlds: tlds.to_vec(),
            data_model: data_model.map(|model| match model {
                DataModelArg::Minimum => DepositDataModel::Minimum,
                DataModelArg::Maximum => DepositDataModel::Maximum,
                DataModelArg::PerRegistrar => DepositDataModel::PerRegistrar,
            }),
            has_host_objects,
            idn_tables: self.deposit_idn_table.clone(),
            is_country: registry::types::country_codes::is_country,
            now: RecordTime(i64::try_from(now.as_millis()).unwrap_or(i64::MAX)),
        });

        // a deposit that can't be read must not pass because that case was not asked for
        let is_critical = |finding: &rst::Finding| {
            finding.verdict == rst::Verdict::Failed && ["rde-03", "rde-04"].contains(&finding.case)
        };
        report
            .findings
            .retain(|it| cases.is_empty() || is_critical(it) || cases.iter().any(|case| case == it.case));

        Ok(report)
    }
}

/// The file itself, or the only XML file of a folder.
fn find_file(path: &Path) -> Result<PathBuf, CliError> {
    let invalid = |reason: &dyn std::fmt::Display| CliError::Usage(format!("{}: {reason}", path.display()));
    if !path.metadata().map_err(|error| invalid(&error))?.is_dir() {
        return Ok(path.to_owned());
    }
    let entries =
        path.read_dir().map_err(|error| invalid(&error))?.filter_map(|entry| Some(entry.ok()?.path()));
    let mut xml = entries.filter(|entry| entry.extension().is_some_and(|it| it.eq_ignore_ascii_case("xml")));
    xml.next()
        .filter(|_| xml.next().is_none())
        .ok_or_else(|| invalid(&"this folder has no single XML file: name the deposit's file"))
}

//! `namingo-admin registrar write-budget`

use crate::output::{
    columns::KeyValues,
    result::{CliError, CommandOutput},
};
use admin::Client;
use clap::Args;
use operations::{
    registrar::WriteBudgetView,
    tld::{ShowSettings, UpdateSettings},
};
use registry::registrar::WriteBudget;
use serde::Serialize;

#[derive(Debug, Args)]
pub struct WriteBudgetArgs {
    /// For each registrar, over all interfaces and nodes together; 0: no limit
    #[arg(long, value_name = "NUMBER")]
    max_writes_per_second: Option<u32>,
    /// How many writes pass at once after a quiet time; by default those of 25 seconds
    #[arg(long, value_name = "NUMBER", requires = "max_writes_per_second")]
    write_burst: Option<u32>,
    /// An EPP write that would wait longer gets 2400 at once, under any registrar's budget: 0 to 120, which is the default
    #[arg(long, value_name = "SECONDS")]
    max_wait_seconds: Option<u32>,
}

#[derive(Serialize)]
struct WriteBudgetReport {
    #[serde(flatten)]
    budget: WriteBudgetView,
    max_wait_seconds: u32,
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    unchanged: bool,
}

impl WriteBudgetArgs {
    pub async fn run(self, client: &Client) -> Result<CommandOutput, CliError> {
        let WriteBudgetArgs { max_writes_per_second, write_burst, max_wait_seconds } = self;
        let settings = if max_writes_per_second.is_some() || max_wait_seconds.is_some() {
            client
                .call(&UpdateSettings {
                    max_writes_per_second,
                    write_burst,
                    max_wait_seconds,
                    ..UpdateSettings::default()
                })
                .await?
        } else {
            client.call(&ShowSettings {}).await?
        };

        let budget = settings.write_budget.unwrap_or_default();
        let max_wait_seconds = settings.max_wait_seconds.unwrap_or(WriteBudget::WAIT_MAX_S);
        let text = KeyValues::default()
            .with("default write budget", &budget)
            .with("maximum EPP wait", &format!("{max_wait_seconds} s"))
            .text();
        let unchanged = settings.unchanged;
        Ok(CommandOutput::new(&WriteBudgetReport { budget, max_wait_seconds, unchanged }, text)?
            .or_unchanged(unchanged))
    }
}

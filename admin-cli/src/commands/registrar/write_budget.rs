//! `namingo-admin registrar write-budget`

use crate::output::{
    columns::KeyValues,
    result::{CliError, CommandOutput},
};
use admin::Client;
use clap::Args;
use operations::{ShowSettings, UpdateSettings};

#[derive(Debug, Args)]
pub struct WriteBudgetArgs {
    /// For each registrar, over all interfaces and nodes together; 0: no limit
    #[arg(long, value_name = "NUMBER")]
    max_writes_per_second: Option<u32>,
    /// How many writes pass at once after a quiet time; by default those of 25 seconds
    #[arg(long, value_name = "NUMBER", requires = "max_writes_per_second")]
    write_burst: Option<u32>,
}

impl WriteBudgetArgs {
    pub async fn run(self, client: &Client) -> Result<CommandOutput, CliError> {
        let WriteBudgetArgs { max_writes_per_second, write_burst } = self;
        let settings = if max_writes_per_second.is_some() {
            client
                .call(&UpdateSettings { max_writes_per_second, write_burst, ..UpdateSettings::default() })
                .await?
        } else {
            client.call(&ShowSettings {}).await?
        };

        let budget = settings.write_budget.unwrap_or_default();
        CommandOutput::new(&budget, KeyValues::default().with("default write budget", &budget).text())
    }
}

//! `namingo-admin settings …`

use crate::{
    output::{
        columns::{KeyValues, or_dash},
        result::{CliError, CommandOutput},
    },
    target_node::TargetNode,
};
use clap::Subcommand;
use operations::cluster::{PublicSettingsView, ShowPublicSettings, UpdatePublicSettings};

#[derive(Debug, Subcommand)]
pub enum SettingsCommand {
    /// Show the terms, the query rates, and whether drills are allowed.
    #[command(after_long_help = "Example:\n  namingo-admin settings show")]
    Show,
    /// Change settings at every node, without a restart.
    #[command(after_long_help = "Examples:\n  \
        namingo-admin settings set --terms \"For information only.\" --terms-url https://nic.example/terms\n  \
        namingo-admin settings set --whois-rate 60 --unlimited 127.0.0.1 192.0.2.0/24\n  \
        namingo-admin settings set --drills true")]
    Set {
        #[command(flatten)]
        request: Box<UpdatePublicSettings>,
        /// Exempt no network from the rates, not even loopback
        #[arg(long, conflicts_with = "unlimited")]
        no_unlimited: bool,
    },
}

impl SettingsCommand {
    pub async fn run(self, target: &TargetNode) -> Result<CommandOutput, CliError> {
        let client = target.client()?;
        match self {
            SettingsCommand::Show => {
                let settings = client.call(&ShowPublicSettings {}).await?;
                CommandOutput::new(&settings, render(&settings))
            }
            SettingsCommand::Set { request, no_unlimited } => {
                let request = requested_change(*request, no_unlimited)?;
                CommandOutput::receipt(&client.call(&request).await?, "Updated the settings of all nodes")
            }
        }
    }
}

fn requested_change(
    mut request: UpdatePublicSettings,
    no_unlimited: bool,
) -> Result<UpdatePublicSettings, CliError> {
    if no_unlimited {
        request.unlimited = Some(Vec::new());
    }
    // The node would answer "unchanged", and a script that has lost its options would seem to work.
    if request == UpdatePublicSettings::default() {
        return Err(CliError::Usage("nothing to change: `settings set --help` lists the options".into()));
    }
    Ok(request)
}

fn render(settings: &PublicSettingsView) -> String {
    let limit = |rate: u32| if rate == 0 { "any number".to_owned() } else { rate.to_string() };
    let rates = |source: u32, network: u32| {
        format!("{} a minute from an address, {} from a network", limit(source), limit(network))
    };
    let mut text = KeyValues::default()
        .with_each("terms", settings.terms.lines())
        .with("terms URL", &or_dash(settings.terms_url.as_deref()))
        .with("WHOIS queries", &rates(settings.whois_rate, settings.whois_network_rate))
        .with("DAS queries", &rates(settings.das_rate, settings.das_network_rate))
        .with("RDAP queries", &rates(settings.rdap_rate, settings.rdap_network_rate))
        .with_each("unlimited", &settings.unlimited)
        .with("DAS single digit", &settings.das_single_digit)
        .with("drills", &settings.drills)
        .text();
    if !settings.is_stored {
        text += "\nThese are from this node's cluster.toml. Until feature level 10, each node follows its own file.\n";
    }
    text
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_change_needs_an_option() {
        let without_options = requested_change(UpdatePublicSettings::default(), false);
        assert!(matches!(without_options, Err(CliError::Usage(_))));

        let no_unlimited = requested_change(UpdatePublicSettings::default(), true).unwrap();
        assert_eq!(no_unlimited.unlimited, Some(Vec::new()));
    }
}

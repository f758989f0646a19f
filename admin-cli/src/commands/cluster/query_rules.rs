//! `namingo-admin query-rule …`

use crate::{
    output::{
        columns::or_dash,
        list::ListOptions,
        result::{CliError, CommandOutput},
    },
    target_node::TargetNode,
};
use admin::Client;
use clap::Subcommand;
use operations::cluster::{AddQueryRule, ListQueryRules, QueryRuleView, RemoveQueryRule, parse_rule_network};

#[derive(Debug, Subcommand)]
pub enum QueryRuleCommand {
    /// Block a network in WHOIS, RDAP and DAS on all nodes, or give it a rate or a quota. EPP is never affected.
    ///
    /// A network has one rule, so this replaces its earlier one. The default rates and the rules of wider networks apply
    /// too, unless its rate is above the default. Each node and each service counts by itself.
    #[command(after_long_help = "Examples:\n  \
        namingo-admin query-rule add 198.51.100.0/24 --block --reason scraper\n  \
        namingo-admin query-rule add 2001:db8::/48 --service rdap --rate 6000 --quota 500000 --reason research")]
    Add(AddQueryRule),
    /// List the rules that have not ended.
    #[command(after_long_help = "Example:\n  namingo-admin query-rule list")]
    List(ListOptions),
    /// Show a network's rule.
    #[command(after_long_help = "Example:\n  namingo-admin query-rule show 198.51.100.0/24")]
    Show {
        /// The network of the rule
        network: String,
    },
    /// Remove a network's rule.
    #[command(after_long_help = "Example:\n  namingo-admin query-rule remove 198.51.100.0/24")]
    Remove(RemoveQueryRule),
}

impl QueryRuleCommand {
    pub async fn run(self, target: &TargetNode) -> Result<CommandOutput, CliError> {
        let client = target.client()?;
        match self {
            QueryRuleCommand::Add(request) => {
                let reply = client.call(&request).await?;
                let text =
                    format!("The rule for {} is set (svTRID {})", rule_name(request.network), reply.svtrid);
                Ok(CommandOutput::new(&reply, text)?
                    .or_unchanged(reply.unchanged)
                    .with_warnings(&reply.warnings))
            }
            QueryRuleCommand::List(options) => list(&client, &options).await,
            QueryRuleCommand::Show { network } => list(&client, &ListOptions::only(rule_name(network))).await,
            QueryRuleCommand::Remove(request) => {
                let receipt = client.call(&request).await?;
                CommandOutput::receipt(
                    &receipt,
                    &format!("The rule for {} is removed", rule_name(request.network)),
                )
            }
        }
    }
}

/// What was typed, as `list` shows it.
fn rule_name(typed: String) -> String {
    parse_rule_network(&typed).map_or(typed, |network| network.to_string())
}

async fn list(client: &Client, options: &ListOptions) -> Result<CommandOutput, CliError> {
    let mut all = client.call(&ListQueryRules {}).await?;
    let row = |rule: &QueryRuleView| {
        let rate = match rule.rate {
            _ if rule.block => "blocked".to_owned(),
            None => "default".to_owned(),
            Some(0) => "unlimited".to_owned(),
            Some(rate) => rate.to_string(),
        };
        let services = rule.services.join(", ");
        [rule.network.clone(), services, rate, or_dash(rule.quota), or_dash(rule.until), rule.reason.clone()]
    };
    let heading = ["NETWORK", "SERVICES", "RATE", "QUOTA", "UNTIL", "REASON"];
    options.cut(&mut all)?.rows(heading, &all, row).if_empty("There are no query rules.").output(&all)
}

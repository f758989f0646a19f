//! Blocks a network's public queries, or gives it another rate or a quota.

use crate::{
    ApiError, Context, Mutation, Query,
    context::scan,
    operation::{MutationReply, Prepared, SubmittedCommand},
    values::{DateTime, network::parse_networks},
};
use clap::Args;
use ipnet::IpNet;
use registry::{
    Command,
    repository::{
        public_settings::RATE_MAX,
        query_rules::{self, QueryRule, QueryRuleAdd, QueryRuleRemove, QueryService, StoredQueryRule},
    },
};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;

/// Blocks a network in WHOIS, RDAP and DAS, or gives it a rate or a quota. It replaces the network's earlier rule.
#[derive(Args, Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct AddQueryRule {
    /// An address, or a network such as 198.51.100.0/24
    #[arg(value_name = "NETWORK")]
    pub network: String,
    /// Answer none of its queries
    #[serde(default)]
    #[arg(long)]
    pub block: bool,
    /// Queries a minute from the whole network; 0 means no limit. Only a rate above the default replaces other limits
    #[serde(default)]
    #[arg(long, value_name = "N")]
    pub rate: Option<u32>,
    /// Queries a day (UTC) from the whole network
    #[serde(default)]
    #[arg(long, value_name = "N")]
    pub quota: Option<u32>,
    /// whois, rdap or das; can be repeated. Without it, the rule applies to all three
    #[serde(default)]
    #[arg(long = "service", value_name = "SERVICE", value_delimiter = ',')]
    pub services: Vec<String>,
    /// When the rule ends. Without it, the rule stays until you remove it
    #[serde(default)]
    #[arg(long, value_name = "TIME")]
    pub until: Option<DateTime>,
    /// Kept with the rule and in the journal. Edges don't get it
    #[arg(long)]
    pub reason: String,
}

impl Mutation for AddQueryRule {
    async fn prepare(self, context: &Context) -> Result<Prepared, ApiError> {
        self.validate_limits()?;
        let rule = QueryRule {
            network: parse_rule_network(&self.network)?,
            services: parse_services(&self.services)?,
            is_blocked: self.block,
            rate: self.rate,
            quota: self.quota,
            until: self.until.map(|until| until.0),
        };
        if rule.has_ended(context.services().backend.now()) {
            return Err(ApiError::bad_request("until", "the end of the rule must be in the future"));
        }
        // The rule asks for the reason. The refusal of `with_reason` would say that a registrar gets it.
        Ok(Prepared::with_optional_reason(Command::QueryRuleAdd(QueryRuleAdd { rule }), self.reason))
    }
}

impl AddQueryRule {
    fn validate_limits(&self) -> Result<(), ApiError> {
        if self.block == (self.rate.is_some() || self.quota.is_some()) {
            return Err(ApiError::bad_request(
                "block",
                "either block the network, or give it a rate or a quota",
            ));
        }
        if self.rate.is_some_and(|rate| rate > RATE_MAX) {
            return Err(ApiError::bad_request(
                "rate",
                format!("a rate is at most {RATE_MAX}, or 0 for no limit"),
            ));
        }
        if self.quota == Some(0) {
            return Err(ApiError::bad_request(
                "quota",
                "a quota is at least 1; to allow none, block the network",
            ));
        }
        Ok(())
    }
}

/// The network as its rule names it.
///
/// # Errors
/// It is no network, or one that no client would ever match.
pub fn parse_rule_network(text: &str) -> Result<IpNet, ApiError> {
    let network = parse_networks(&[text.to_owned()])?[0].trunc();
    if network.addr() != network.addr().to_canonical() {
        return Err(ApiError::bad_request(
            "network",
            format!("{text} is an IPv4 network; write it without ::ffff:"),
        ));
    }
    Ok(network)
}

fn parse_services(words: &[String]) -> Result<BTreeSet<QueryService>, ApiError> {
    if words.is_empty() {
        return Ok(QueryService::ALL.into());
    }
    let parse = |word: &String| {
        QueryService::parse_any_case(word).ok_or_else(|| {
            ApiError::bad_request(
                "services",
                format!("query rules apply to whois, rdap and das, not to {word:?}"),
            )
        })
    };
    words.iter().map(parse).collect()
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct QueryRuleAdded {
    /// The command's server transaction ID.
    pub svtrid: String,
    /// Names the nodes that may not apply the rule.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub warnings: Vec<String>,
    /// Nothing was written, because the network had this rule already.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub unchanged: bool,
}

impl MutationReply for QueryRuleAdded {
    async fn build(submitted: SubmittedCommand, context: &Context) -> Result<QueryRuleAdded, ApiError> {
        let mut warnings = submitted.warnings;
        for node in context.services().control.traffic().await {
            let id = node.id;
            match node.report {
                None => warnings.push(format!("Node {id} did not answer. It applies the rule once it has caught up.")),
                Some(report) if !report.follows_rules => warnings.push(format!(
                    "Node {id} is an edge of several partitions, and follows the rules of its first. Add the rule there."
                )),
                Some(_) => {}
            }
        }
        Ok(QueryRuleAdded { svtrid: submitted.svtrid.to_string(), warnings, unchanged: submitted.unchanged })
    }
}

/// Removes a network's query rule.
#[derive(Args, Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct RemoveQueryRule {
    /// The network of the rule
    #[arg(value_name = "NETWORK")]
    pub network: String,
    /// Kept in the journal
    #[serde(default)]
    #[arg(long)]
    pub reason: Option<String>,
}

impl Mutation for RemoveQueryRule {
    async fn prepare(self, _: &Context) -> Result<Prepared, ApiError> {
        let remove = QueryRuleRemove { network: parse_rule_network(&self.network)? };
        Ok(Prepared::with_optional_reason(Command::QueryRuleRemove(remove), self.reason.unwrap_or_default()))
    }
}

/// Lists the query rules that have not ended, by network.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ListQueryRules {}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct QueryRuleView {
    pub network: String,
    pub services: Vec<String>,
    pub block: bool,
    /// Queries a minute; 0 means no limit. Without it, the default rates apply.
    pub rate: Option<u32>,
    /// Queries a day.
    pub quota: Option<u32>,
    pub until: Option<DateTime>,
    pub reason: String,
}

impl Query for ListQueryRules {
    async fn run(self, context: &Context) -> Result<Vec<QueryRuleView>, ApiError> {
        let view = context.view().await?;
        let mut all = scan(view, |view| Ok(query_rules::all(view)?)).await?;
        let now = context.services().backend.now();
        all.retain(|stored| !stored.rule.has_ended(now));
        all.sort_by_key(|stored| stored.rule.network);
        Ok(all.into_iter().map(rule_view).collect())
    }
}

fn rule_view(StoredQueryRule { rule, reason, .. }: StoredQueryRule) -> QueryRuleView {
    QueryRuleView {
        network: rule.network.to_string(),
        services: rule.services.iter().map(ToString::to_string).collect(),
        block: rule.is_blocked,
        rate: rule.rate,
        quota: rule.quota,
        until: rule.until.map(DateTime),
        reason,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn refused_field(block: bool, rate: Option<u32>, quota: Option<u32>) -> Option<String> {
        let request = AddQueryRule {
            network: "192.0.2.0/24".into(),
            block,
            rate,
            quota,
            services: Vec::new(),
            until: None,
            reason: "scraper".into(),
        };
        request.validate_limits().err().map(|error| error.reason)
    }

    #[test]
    fn a_rule_either_blocks_or_has_a_usable_limit() {
        assert_eq!(refused_field(true, None, None), None);
        assert_eq!(refused_field(false, Some(0), Some(1)), None);
        assert_eq!(refused_field(false, Some(RATE_MAX), None), None);
        assert_eq!(refused_field(false, None, None).as_deref(), Some("block"));
        assert_eq!(refused_field(true, None, Some(1)).as_deref(), Some("block"));
        assert_eq!(refused_field(false, Some(RATE_MAX + 1), None).as_deref(), Some("rate"));
        assert_eq!(refused_field(false, None, Some(0)).as_deref(), Some("quota"));
    }

    #[test]
    fn a_network_has_one_name_and_must_be_able_to_match() {
        assert_eq!(parse_rule_network("192.0.2.7/24").unwrap().to_string(), "192.0.2.0/24");
        assert_eq!(parse_rule_network("2001:DB8::1").unwrap().to_string(), "2001:db8::1/128");
        for text in ["", "scraper.example", "192.0.2.0/33", "::ffff:192.0.2.1"] {
            assert_eq!(parse_rule_network(text).unwrap_err().reason, "network", "{text}");
        }
    }

    #[test]
    fn no_rule_applies_to_epp() {
        assert_eq!(parse_services(&[]).unwrap().len(), 3);
        assert_eq!(parse_services(&["RDAP".into()]).unwrap(), BTreeSet::from([QueryService::Rdap]));
        assert_eq!(parse_services(&["epp".into()]).unwrap_err().reason, "services");
    }
}

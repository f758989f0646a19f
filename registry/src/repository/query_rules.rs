//! Blocks, rates and quotas for the public queries of single networks. Each node's servers enforce them, so no rule of the
//! registry depends on them. Edges have them without their reasons.

use super::public_settings;
use crate::{
    CommandField, Refusal, Reply, RuleError, Timestamp,
    engine::{
        rule::{Rule, RuleContext},
        tables::QUERY_RULE,
    },
};
use ipnet::IpNet;
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;
use storage::{Read, Record, StorageError};
use words::words;

pub const RULES_MAX: usize = 10_000;

words! {
    /// A service that answers anybody.
    #[derive(Serialize, Deserialize)]
    pub enum QueryService {
        Whois = "whois",
        Rdap = "rdap",
        Das = "das",
    }
}

/// All addresses of the network share the rate and the quota. Each node and each service counts by itself.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct QueryRule {
    pub network: IpNet,
    pub services: BTreeSet<QueryService>,
    pub is_blocked: bool,
    /// Queries a minute. 0 means no limit.
    pub rate: Option<u32>,
    /// Queries in a day of UTC.
    pub quota: Option<u32>,
    pub until: Option<Timestamp>,
}

impl QueryRule {
    pub fn has_ended(&self, at: Timestamp) -> bool {
        self.until.is_some_and(|until| until <= at)
    }

    /// Whether an address of the network may send more queries a minute than the default rates allow.
    pub(crate) fn raises_a_rate(&self, db: &impl Read) -> Result<bool, StorageError> {
        let Some(rate) = self.rate else { return Ok(false) };
        let defaults = public_settings::load(db)?.unwrap_or_default();
        let exceeds = |default: u32| default != 0 && (rate == 0 || rate > default);
        Ok(self.services.iter().any(|service| {
            let default = match service {
                QueryService::Whois => defaults.whois,
                QueryService::Rdap => defaults.rdap,
                QueryService::Das => defaults.das,
            };
            exceeds(default.per_source) || exceeds(default.per_network)
        }))
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct StoredQueryRule {
    pub rule: QueryRule,
    /// Empty at an edge.
    pub reason: String,
    /// Whether it replaces the default rates and the rules around it, which needs approval. Otherwise those apply too. It
    /// is stored, so that lowering a default turns no rule into an exemption.
    pub is_exemption: bool,
}

impl Record for StoredQueryRule {}

/// All stored rules, of which some may have ended.
pub fn all(db: &impl Read) -> Result<Vec<StoredQueryRule>, StorageError> {
    db.range(&QUERY_RULE, ..).map(|row| row.map(|(_, stored)| stored)).collect()
}

/// Adds a network's rule, or replaces it. Also removes the rules that have ended.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct QueryRuleAdd {
    pub rule: QueryRule,
}

impl Rule for QueryRuleAdd {
    fn object(&self) -> String {
        self.rule.network.to_string()
    }

    fn apply(&self, ctx: &mut RuleContext<'_>) -> Result<Reply, RuleError> {
        ctx.by.ensure_operator()?;
        ctx.by.ensure_reason()?;

        let key = self.object();
        let old = ctx.get(&QUERY_RULE, &key)?;
        let was_exemption = old.as_ref().is_some_and(|old| old.is_exemption && old.rule == self.rule);
        let new = StoredQueryRule {
            rule: self.rule.clone(),
            reason: ctx.by.reason().to_owned(),
            is_exemption: was_exemption || self.rule.raises_a_rate(&*ctx)?,
        };
        match old {
            // A repeat must change no row, not even one that has ended.
            Some(old) if old == new => return Ok(Reply::Ok),
            Some(old) => ctx.replace(&QUERY_RULE, &key, &old, &new)?,
            None => ctx.insert(&QUERY_RULE, &key, &new)?,
        }

        let rows: Vec<_> = ctx.range(&QUERY_RULE, ..).collect::<Result<_, _>>()?;
        let mut count = rows.len();
        for (key, stored) in &rows {
            if stored.rule.has_ended(ctx.at) {
                ctx.remove(&QUERY_RULE, key, stored)?;
                count -= 1;
            }
        }
        if count > RULES_MAX {
            let reason = format!("at most {RULES_MAX}; remove one first");
            return Err(Refusal::RepositoryInvalid { field: "query rules".into(), reason }.into());
        }
        Ok(Reply::Ok)
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct QueryRuleRemove {
    pub network: IpNet,
}

impl Rule for QueryRuleRemove {
    fn object(&self) -> String {
        self.network.to_string()
    }

    fn apply(&self, ctx: &mut RuleContext<'_>) -> Result<Reply, RuleError> {
        ctx.by.ensure_operator()?;

        let key = self.object();
        let Some(old) = ctx.get(&QUERY_RULE, &key)? else {
            let object = format!("the query rule for {key}");
            return Err(Refusal::NotFound { about: CommandField::Object, object }.into());
        };
        ctx.remove(&QUERY_RULE, &key, &old)?;
        Ok(Reply::Ok)
    }
}

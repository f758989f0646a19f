//! Finds the most specific rule for an address.

use super::allowance::Allowance;
use ipnet::IpNet;
use parking_lot::Mutex;
use std::{collections::HashMap, net::IpAddr, sync::Arc};

/// Limits that all addresses of a network share.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct NetworkRule {
    pub network: IpNet,
    pub is_blocked: bool,
    /// Whether it replaces the default rates and the rules around it. Otherwise those apply too.
    pub is_exemption: bool,
    /// 0 means no limit.
    pub per_minute: Option<u32>,
    /// In a day of UTC.
    pub per_day: Option<u32>,
    /// Its end, in milliseconds since 1970.
    pub until_ms: Option<i64>,
}

impl NetworkRule {
    pub fn unlimited(network: IpNet) -> NetworkRule {
        NetworkRule {
            network,
            is_blocked: false,
            is_exemption: true,
            per_minute: Some(0),
            per_day: None,
            until_ms: None,
        }
    }

    fn applies_to(&self, client: IpAddr, time_ms: i64) -> bool {
        self.network.contains(&client) && self.until_ms.is_none_or(|until_ms| time_ms < until_ms)
    }
}

#[derive(Default)]
pub(super) struct RuleUsage {
    pub(super) allowance: Allowance,
    /// The day, counted from 1970, on which `queries` were answered.
    pub(super) day: i64,
    pub(super) queries: u32,
}

pub(super) struct RuleEntry {
    pub(super) rule: NetworkRule,
    pub(super) usage: Arc<Mutex<RuleUsage>>,
    /// The position of the most specific rule around this one.
    parent: Option<usize>,
}

/// Sorted by first address, and then from wide to narrow.
#[derive(Default)]
pub(super) struct RuleTable(Vec<RuleEntry>);

impl RuleTable {
    /// A network keeps its usage in `old`, so that no change of the rules refills a quota.
    pub(super) fn new(mut rules: Vec<NetworkRule>, old: &RuleTable) -> RuleTable {
        let usages: HashMap<_, _> = old.0.iter().map(|entry| (entry.rule.network, &entry.usage)).collect();
        for rule in &mut rules {
            rule.network = rule.network.trunc();
        }
        rules.sort_by_key(|rule| (rule.network.addr(), rule.network.prefix_len()));

        let mut table = RuleTable(Vec::with_capacity(rules.len()));
        for rule in rules {
            let parent = table.innermost(table.0.len(), |around| around.network.contains(&rule.network));
            // A query locks the usage of both, so two rules for one network can't share it.
            if let Some(earlier) = table.0.last_mut().filter(|it| it.rule.network == rule.network) {
                earlier.usage = Arc::default();
            }
            let usage = usages.get(&rule.network).copied().cloned().unwrap_or_default();
            table.0.push(RuleEntry { rule, usage, parent });
        }
        table
    }

    pub(super) fn find(&self, client: IpAddr, time_ms: i64) -> Option<&RuleEntry> {
        let count = self.0.partition_point(|entry| entry.rule.network.addr() <= client);
        self.innermost(count, |rule| rule.applies_to(client, time_ms)).map(|position| &self.0[position])
    }

    /// The rule that [`RuleTable::find`] would return without `inner` and the rules within it.
    pub(super) fn find_around(&self, inner: &RuleEntry, client: IpAddr, time_ms: i64) -> Option<&RuleEntry> {
        let count = inner.parent? + 1;
        self.innermost(count, |rule| rule.applies_to(client, time_ms)).map(|position| &self.0[position])
    }

    /// Searches the last of the first `count` rules, and those around it. Networks never overlap in part, so no other of
    /// them reaches a later address.
    fn innermost(&self, count: usize, is_wanted: impl Fn(&NetworkRule) -> bool) -> Option<usize> {
        std::iter::successors(count.checked_sub(1), |position| self.0[*position].parent)
            .find(|position| is_wanted(&self.0[*position].rule))
    }

    #[cfg(test)]
    pub(super) fn bytes(&self) -> usize {
        // An `Arc` has two counters.
        self.0.capacity() * (size_of::<RuleEntry>() + size_of::<(usize, usize, Mutex<RuleUsage>)>())
    }
}

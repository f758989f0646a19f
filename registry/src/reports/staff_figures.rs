//! The figures that staff enter, because the registry can't count them: DNS queries and transfer disputes.

use super::load_tld;
use crate::{
    RegistrarId, TldId,
    billing::ledger::payment::invalid,
    engine::{
        outcome::Reply,
        refusal::RuleError,
        rule::{Rule, RuleContext},
        tables::STAFF_FIGURES,
    },
    registrar,
    types::time::Month,
};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use storage::{Read, Record, StorageError};

const PROVIDERS_MAX: usize = 50;
/// Low enough that no sum overflows.
const QUERIES_MAX: u64 = 1 << 56;

/// What one DNS provider has counted in a month.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct DnsCounts {
    pub udp_received: u64,
    pub udp_responded: u64,
    pub tcp_received: u64,
    pub tcp_responded: u64,
}

/// The transfer disputes of a registrar that ended in a month.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct DisputeCounts {
    pub won: u32,
    pub lost: u32,
    pub undecided: u32,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct StaffFigures {
    /// By provider.
    pub dns: BTreeMap<String, DnsCounts>,
    pub disputes: BTreeMap<RegistrarId, DisputeCounts>,
}

impl Record for StaffFigures {}

pub fn staff_figures(db: &impl Read, tld: TldId, month: Month) -> Result<StaffFigures, StorageError> {
    Ok(db.get(&STAFF_FIGURES, &(tld, month))?.unwrap_or_default())
}

/// Replaces the figures of one provider or registrar.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct StaffFiguresSet {
    pub tld: String,
    pub month: Month,
    pub change: StaffFiguresChange,
}

/// The order is replicated: append only.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum StaffFiguresChange {
    /// `None` removes the provider's figures.
    Dns {
        provider: String,
        counts: Option<DnsCounts>,
    },
    Disputes {
        registrar: String,
        counts: DisputeCounts,
    },
}

impl DnsCounts {
    fn validate(&self) -> Result<(), RuleError> {
        if self.udp_responded > self.udp_received || self.tcp_responded > self.tcp_received {
            return Err(invalid("responded", "more queries were answered than received"));
        }
        if self.udp_received.max(self.tcp_received) > QUERIES_MAX {
            return Err(invalid("received", "too large"));
        }
        Ok(())
    }
}

impl Rule for StaffFiguresSet {
    fn object(&self) -> String {
        format!("{} {}", self.tld, self.month)
    }

    fn apply(&self, ctx: &mut RuleContext<'_>) -> Result<Reply, RuleError> {
        ctx.by.ensure_operator()?;
        let (_, tld) = load_tld(ctx, &self.tld)?;
        if !(Month::of(tld.created)..=Month::of(ctx.at)).contains(&self.month) {
            let first = Month::of(tld.created);
            let last = Month::of(ctx.at);
            return Err(invalid("month", &format!("a month from {first} to {last}")));
        }

        let key = (tld.id, self.month);
        let old = ctx.get(&STAFF_FIGURES, &key)?;
        let mut new = old.clone().unwrap_or_default();
        match &self.change {
            StaffFiguresChange::Dns { provider, counts: Some(counts) } => {
                counts.validate()?;
                new.dns.insert(provider.clone(), *counts);
                if !registrar::is_text(provider) || new.dns.len() > PROVIDERS_MAX {
                    return Err(invalid(
                        "provider",
                        "a name of 1 to 255 printable characters, 50 in a month at most",
                    ));
                }
            }
            StaffFiguresChange::Dns { provider, counts: None } => {
                new.dns
                    .remove(provider)
                    .ok_or_else(|| invalid("provider", "it has no figures in this month"))?;
            }
            StaffFiguresChange::Disputes { registrar, counts } => {
                new.disputes.insert(registrar::acting_for(ctx, ctx.by, Some(registrar))?, *counts);
                new.disputes.retain(|_, counts| *counts != DisputeCounts::default());
            }
        }

        match old {
            Some(old) => ctx.replace(&STAFF_FIGURES, &key, &old, &new)?,
            None => ctx.insert(&STAFF_FIGURES, &key, &new)?,
        }
        Ok(Reply::Ok)
    }
}

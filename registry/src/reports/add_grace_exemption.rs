//! Exemptions from the limit on deletions in the add grace period (ICANN's AGP Limits Policy). Each request is recorded
//! with its outcome, and reported in the month of the decision. A grant refunds what was charged again.

use super::load_tld;
use crate::{
    Actor, RegistrarId, Timestamp, TldId,
    billing::{
        LedgerEntryKind, MANUAL_ENTRIES_MAX, ManualEntry, Money, PostedEntry, account, entries,
        ledger::{entry::find_entry, payment::invalid},
    },
    engine::{
        event::EventKey,
        outcome::Reply,
        refusal::RuleError,
        rule::{Rule, RuleContext},
        tables::{AGP_EXEMPTION, REFUNDED},
    },
    indexes, registrar,
    tld::Tld,
    types::time::Month,
};
use serde::{Deserialize, Serialize};
use storage::{Read, Record, StorageError};

/// A request and its outcome.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct AgpExemption {
    pub registrar: RegistrarId,
    /// The month in which the domains were deleted.
    pub month: Month,
    /// Numbers of domains.
    pub requested: u32,
    pub granted: u32,
    pub decided: Timestamp,
    pub reason: String,
}

impl Record for AgpExemption {}

/// Decides a request. The reason is that of the actor.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct AgpExempt {
    pub tld: String,
    pub registrar: String,
    pub month: Month,
    pub requested: u32,
    /// 0 denies the request.
    pub granted: u32,
    /// One of [`exemptable_charges`] for each granted domain. A TLD without prices has none.
    pub charges: Vec<EventKey>,
}

fn is_exemptable(
    db: &impl Read,
    posted: &PostedEntry,
    tld: TldId,
    month: Month,
) -> Result<bool, StorageError> {
    let key = posted.key;
    Ok((posted.entry.kind, posted.entry.tld, posted.at())
        == (LedgerEntryKind::AddGrace, tld, month.next().start())
        && posted.entry.money.units < 0
        && db.get(&REFUNDED, &(key.row.0, key.row.1, key.n))?.unwrap_or_default() == 0)
}

/// What a registrar was charged for a month's deletions beyond the limit, and has not got back.
pub fn exemptable_charges(
    db: &impl Read,
    registrar: RegistrarId,
    tld: &Tld,
    month: Month,
) -> Result<Vec<EventKey>, StorageError> {
    let mut found = Vec::new();
    for &currency in &tld.policy.currencies {
        let last = match indexes::stored_sums(db, registrar, currency)? {
            Some(sums) => {
                let wanted = (LedgerEntryKind::AddGrace, tld.id, month.next());
                let own = sums.iter().filter(|(group, _)| (group.kind, group.tld, group.month) == wanted);
                own.map(|(_, sum)| sum.last).max()
            }
            None => account(db, registrar, currency)?.and_then(|account| account.last),
        };
        if last.is_none() {
            continue;
        }

        for posted in entries(db, registrar, currency, last) {
            let posted = posted?;
            if posted.row.at < month.next().start() {
                break;
            }
            if is_exemptable(db, &posted, tld.id, month)? {
                found.push(posted.key);
            }
        }
    }
    Ok(found)
}

/// The requests that were decided in a month, oldest first.
pub fn agp_exemptions(db: &impl Read, tld: TldId, decided: Month) -> Result<Vec<AgpExemption>, StorageError> {
    db.range(&AGP_EXEMPTION, (tld, decided, 0)..=(tld, decided, u64::MAX)).map(|item| Ok(item?.1)).collect()
}

impl Rule for AgpExempt {
    fn object(&self) -> String {
        self.registrar.clone()
    }

    fn apply(&self, ctx: &mut RuleContext<'_>) -> Result<Reply, RuleError> {
        ctx.by.ensure_operator()?;
        ctx.by.ensure_reason()?;
        let AgpExempt { month, requested, granted, .. } = *self;
        let (_, tld) = load_tld(ctx, &self.tld)?;
        let registrar = registrar::acting_for(ctx, ctx.by, Some(&self.registrar))?;

        if month.next().start() > ctx.at {
            return Err(invalid("month", "the limit applies when a month is over; decide then"));
        }
        if requested == 0 || granted > requested || granted as usize > MANUAL_ENTRIES_MAX {
            return Err(invalid("granted", "no more domains than were requested, and 1000 at most"));
        }
        let expected = if tld.policy.currencies.is_empty() { 0 } else { granted as usize };
        if self.charges.len() != expected {
            let reason =
                format!("only {} deletions of {month} were charged and not refunded", self.charges.len());
            return Err(invalid("granted", &reason));
        }

        for &charge in &self.charges {
            let posted = find_entry(ctx, charge)?.ok_or(RuleError::Superseded)?;
            if !is_exemptable(ctx, &posted, tld.id, month)? {
                return Err(RuleError::Superseded);
            }
            let money = Money { units: -posted.entry.money.units, ..posted.entry.money };
            ManualEntry { registrar: self.registrar.clone(), money, corrects: Some(charge), invoice: None }
                .apply(ctx)?;
        }

        let reason =
            if let Actor::Operator { reason, .. } = ctx.by { reason.to_string() } else { String::new() };
        let row = AgpExemption { registrar, month, requested, granted, decided: ctx.at, reason };
        let key = (tld.id, Month::of(ctx.at), ctx.row.0);
        ctx.insert(&AGP_EXEMPTION, &key, &row)?;
        Ok(Reply::Ok)
    }
}

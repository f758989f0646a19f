//! Statistics of threats and of the actions taken (Registry Agreement, Specification 11, section 3(b)).

use super::{CaseDomain, CaseOutcome, Category, DomainCase, MeasureKind};
use crate::{RegistrarId, engine::tables::DOMAIN_CASE, types::time::Month};
use std::{
    collections::{BTreeMap, BTreeSet},
    ops::RangeInclusive,
};
use storage::{Read, StorageError};

/// The cases that were received in one month, of one category, about the domains of one registrar.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct CaseCounts {
    /// A case about domains of several registrars counts for each.
    pub cases: BTreeSet<u64>,
    pub domains: u64,
    /// The domains that got each measure.
    pub measures: BTreeMap<MeasureKind, u64>,
    /// The domains whose case was closed in each way.
    pub outcomes: BTreeMap<CaseOutcome, u64>,
    /// For each domain with a measure, the time from the receipt to the first one.
    pub action_ms: Vec<i64>,
}

impl CaseCounts {
    fn add(&mut self, number: u64, case: &DomainCase, domain: &CaseDomain) {
        self.cases.insert(number);
        self.domains += 1;
        for kind in &domain.taken {
            *self.measures.entry(*kind).or_default() += 1;
        }
        if let Some((_, outcome)) = case.closed() {
            *self.outcomes.entry(outcome).or_default() += 1;
        }
        self.action_ms.extend(domain.first_measure.map(|at| at.0 - case.received.0));
    }
}

/// Counts the cases that were received in these months. `tld`: only domains whose name ends with it.
pub fn by_month(
    db: &impl Read,
    months: &RangeInclusive<Month>,
    tld: Option<&crate::DomainName>,
) -> Result<BTreeMap<(Month, Category, RegistrarId), CaseCounts>, StorageError> {
    let mut all: BTreeMap<_, CaseCounts> = BTreeMap::new();
    for row in db.range_rev(&DOMAIN_CASE, ..) {
        let (number, case) = row?;
        // no case is opened before it is received
        if case.history.first().is_some_and(|opened| opened.at < months.start().start()) {
            break;
        }
        let month = Month::of(case.received);
        let counts = |domain: &&CaseDomain| {
            months.contains(&month) && tld.is_none_or(|tld| domain.name.is_child_of(tld))
        };
        for domain in case.domains.iter().filter(counts) {
            all.entry((month, case.category, domain.sponsor)).or_default().add(number, &case, domain);
        }
    }
    Ok(all)
}

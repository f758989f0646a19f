//! Yearly statistics for publication: the number of requests by legal basis and result, and the response time.

use super::{DisclosureRequest, DisclosureState};
use crate::{
    HOUR_MS,
    engine::tables::DISCLOSURE,
    tld::RequesterKind,
    types::{
        domain_name::DomainName,
        time::{Month, Timestamp},
    },
};
use std::{collections::BTreeMap, sync::Arc};
use storage::{Read, StorageError};

/// Smaller counts are not published: they could identify an individual.
pub const MIN_PUBLISHED_COUNT: u64 = 5;

/// One year of one TLD.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct DisclosureStats {
    /// By kind of requester, legal basis and state.
    pub requests: BTreeMap<(RequesterKind, Box<str>, DisclosureState), u64>,
    /// The median response time of staff decisions, in whole hours.
    pub median_hours: Option<u64>,
    /// Responses after the deadline.
    pub late: u64,
}

/// The statistics by TLD and year.
type StatsByYear = BTreeMap<(DomainName, u32), DisclosureStats>;

/// The statistics of a TLD for the years that are over at `at`, newest first.
pub fn yearly_stats(
    db: &impl Read,
    zone: &DomainName,
    at: Timestamp,
) -> Result<Vec<(u32, DisclosureStats)>, StorageError> {
    let all: Arc<StatsByYear> = db.cached(DISCLOSURE.meta(), count)?;
    let now = Month::of(at).year();
    let years = all.range((zone.clone(), 0)..(zone.clone(), now)).rev();
    Ok(years.map(|((_, year), stats)| (*year, stats.clone())).collect())
}

fn count(db: &impl Read) -> Result<StatsByYear, StorageError> {
    let mut years = StatsByYear::new();
    let mut hours = BTreeMap::<_, Vec<u64>>::new();
    for item in db.range(&DISCLOSURE, ..) {
        let (_, request) = item?;
        let Some((received, zone)) = request.received.zip(request.name.parent()) else { continue };
        let key = (zone, Month::of(received).year());
        let stats = years.entry(key.clone()).or_default();
        *stats
            .requests
            .entry((request.requester_kind, request.legal_basis.clone(), request.state()))
            .or_default() += 1;
        stats.late += u64::from(request.is_late());
        hours.entry(key).or_default().extend(response_hours(&request, received));
    }
    for (key, mut hours) in hours {
        hours.sort_unstable();
        if let Some(stats) = years.get_mut(&key) {
            stats.median_hours = hours.get(hours.len() / 2).copied();
        }
    }
    Ok(years)
}

/// How long staff took.
fn response_hours(request: &DisclosureRequest, received: Timestamp) -> Option<u64> {
    let answer = request.decision.as_ref().filter(|answer| !answer.deciders.is_empty())?;
    u64::try_from((answer.at.0 - received.0) / HOUR_MS).ok()
}

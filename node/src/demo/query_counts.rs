//! The public's queries in the months of the history, for the chart of the panel's usage page.

use super::Seeder;
use crate::jobs::JobError;
use registry::{
    Actor, Command, DAY_MS, RegistrarId, Timestamp, TldId,
    reports::{Counter, QueryCount},
    types::time::Month,
};

/// Queries a day, for each hundred domains.
const RATES: [(Counter, u64); 3] = [(Counter::Whois, 90), (Counter::Rdap, 140), (Counter::WebWhois, 12)];
/// The history's process. No real one has this number, because theirs are random.
const BOOT: u64 = 0;

/// Raises the totals of the month that `now` is in, as if the registry had had this many domains all month.
pub async fn count(seeder: &Seeder<'_>, now: Timestamp, domains: usize) -> Result<(), JobError> {
    let month = Month::of(now);
    let days = (now.0 - month.start().0).unsigned_abs() / DAY_MS.unsigned_abs();
    let totals = RATES.map(|(counter, rate)| {
        ((month, TldId::NONE, counter, RegistrarId::NONE), days * rate * domains as u64 / 100)
    });

    let mut count = QueryCount::default();
    let is_edge = false;
    count.collect(&seeder.view(), now, seeder.jobs.cluster.id(), BOOT, is_edge, &totals)?;
    seeder.execute(Command::QueryCount(Box::new(count)), Actor::System).await.map(drop)
}

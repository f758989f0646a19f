//! The yearly figures of verification, for publication. [`crate::usage`] counts them from the journal.

use super::{Concern, HolderEvent, Step};
use crate::{
    event::Event,
    journal::JournalRow,
    name::DomainName,
    news::News,
    record::Changed,
    tables::VERIFY_COUNT,
    time::{Month, Timestamp},
};
use std::collections::BTreeMap;
use storage::{Fault, Read};

const DAY_MS: i64 = 86_400_000;
/// Begins the names of the counts of answers after so many days.
const DAYS: &str = "days ";

/// The number of a zone, a year, and what is counted.
pub type CountKey = (u64, u32, String);

/// One year of one zone.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Figures {
    /// By what is counted, such as `reason create`, `level high` or `names-out`.
    pub counts: BTreeMap<String, u64>,
    /// Until everything was verified: the median, in whole days.
    pub median_days: Option<u64>,
}

/// Adds a row of the journal to the counts. `zones`: their names and numbers.
pub(crate) fn count(row: &JournalRow, zones: &[(DomainName, u64)], counts: &mut BTreeMap<CountKey, u64>) {
    let at = row.due.unwrap_or(row.at);
    let mut add = |zone: Option<&DomainName>, what: &str, number: u32| {
        if let Some((_, id)) = zones.iter().find(|(name, _)| Some(name) == zone) {
            *counts.entry((*id, Month::of(at).year(), what.into())).or_default() += u64::from(number);
        }
    };
    // registrars also get `held` about names that left earlier
    let mut is_leaving = false;
    for event in &row.events {
        match event {
            Event::Case(case) => {
                is_leaving = case.step == Step::Held;
                let mut add = |what: &str| add(Some(&case.zone), what, 1);
                match case.step {
                    Step::Opened => {
                        add(&format!("reason {}", case.reason.word()));
                        if !case.level.is_empty() {
                            add(&format!("level {}", case.level));
                        }
                    }
                    Step::Verified => {
                        add("end-verified");
                        add(&format!("{DAYS}{:05}", (at.0 - case.opened.0) / DAY_MS));
                    }
                    Step::Withdrawn => add("end-withdrawn"),
                    Step::Lapsed => add("end-lapsed"),
                    Step::Empty => add("end-empty"),
                    Step::Changed | Step::Held => {}
                }
            }
            Event::Notice { news: News::Holder { event: HolderEvent::Held, zone, state, .. }, .. }
                if is_leaving =>
            {
                add(Some(zone), "names-out", state.cases.iter().map(|case| case.names).sum());
            }
            Event::Notice { news: News::DomainAutoDeleted { domain, .. }, .. }
                if &*row.verb == "verify_delete" =>
            {
                add(domain.name.parent().as_ref(), "names-deleted", 1);
            }
            Event::Domain { name, change: Changed::From { was, .. } }
                if matches!(was.concern, Some(Some(Concern::Lapsed { .. }))) =>
            {
                add(name.parent().as_ref(), "names-restored", 1);
            }
            Event::Mail(mail) => {
                let asking = mail.letters.iter().filter(|letter| letter.kind.is_asking());
                add(
                    asking.filter_map(|letter| letter.name.as_ref()).find_map(DomainName::parent).as_ref(),
                    "mails",
                    1,
                );
            }
            _ => {}
        }
    }
}

/// The figures of the years that are over at `at`, for a zone by its number.
///
/// # Errors
/// A storage fault.
pub fn years(db: &impl Read, zone: u64, at: Timestamp) -> Result<BTreeMap<u32, Figures>, Fault> {
    let (mut years, mut answers) = (BTreeMap::<u32, Figures>::new(), BTreeMap::<u32, Vec<(u64, u64)>>::new());
    for item in db.range(&VERIFY_COUNT, (zone, 0, String::new())..(zone, Month::of(at).year(), String::new()))
    {
        let ((_, year, what), number) = item?;
        if let Some(days) = what.strip_prefix(DAYS).and_then(|days| days.parse().ok()) {
            answers.entry(year).or_default().push((days, number));
        } else {
            years.entry(year).or_default().counts.insert(what, number);
        }
    }
    for (year, answers) in answers {
        let (half, mut seen) = (answers.iter().map(|(_, number)| number).sum::<u64>() / 2, 0);
        years.entry(year).or_default().median_days = answers.into_iter().find_map(|(days, number)| {
            seen += number;
            (seen > half).then_some(days)
        });
    }
    Ok(years)
}

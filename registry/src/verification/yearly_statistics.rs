//! Yearly verification statistics, for publication. [`crate::audit::daily_usage_counts`] counts them from the journal.

use super::{CaseTransition, RegistrantEvent, VerificationStatus};
use crate::{
    DAY_MS, TaskName, TldId,
    engine::{event::Event, journal::JournalRow, record_with_history::RecordChange, tables::VERIFY_COUNT},
    poll::message::PollMessage,
    types::{
        domain_name::DomainName,
        time::{Month, Timestamp},
    },
};
use std::collections::BTreeMap;
use storage::{Read, StorageError};

/// The prefix of the counters of responses after so many days.
const DAYS: &str = "days ";

/// The id of a TLD, a year, and what is counted.
pub type CountKey = (TldId, u32, String);

/// One year of one TLD.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct VerificationStats {
    /// By what is counted, such as `reason create`, `level high` or `names-out`.
    pub counts: BTreeMap<String, u64>,
    /// Until everything was verified: the median, in whole days.
    pub median_days: Option<u64>,
}

/// Adds a row of the journal to the counts. `tlds`: their names and ids.
pub(crate) fn count(row: &JournalRow, tlds: &[(DomainName, TldId)], counts: &mut BTreeMap<CountKey, u64>) {
    // A task that ran late belongs to the year in which it was due.
    let at = row.due.unwrap_or(row.at);
    let mut add = |tld_name: Option<&DomainName>, what: &str, number: u32| {
        if let Some((_, id)) = tlds.iter().find(|(name, _)| Some(name) == tld_name) {
            *counts.entry((*id, Month::of(at).year(), what.into())).or_default() += u64::from(number);
        }
    };

    // registrars also get `held` about names that left earlier
    let mut is_leaving = false;
    for event in &row.events {
        match event {
            Event::Case(case) => {
                is_leaving = case.step == CaseTransition::Held;
                let mut add = |what: &str| add(Some(&case.tld), what, 1);
                match case.step {
                    CaseTransition::Opened => {
                        add(&format!("reason {}", case.reason.as_str()));
                        if !case.level.is_empty() {
                            add(&format!("level {}", case.level));
                        }
                    }
                    CaseTransition::Verified => {
                        add("end-verified");
                        add(&format!("{DAYS}{:05}", (at.0 - case.opened.0) / DAY_MS));
                    }
                    CaseTransition::Withdrawn => add("end-withdrawn"),
                    CaseTransition::Lapsed => add("end-lapsed"),
                    CaseTransition::Empty => add("end-empty"),
                    CaseTransition::Changed | CaseTransition::Held => {}
                }
            }
            Event::Notice {
                message: PollMessage::Registrant { event: RegistrantEvent::Held, tld: tld_name, state, .. },
                ..
            } if is_leaving => {
                add(Some(tld_name), "names-out", state.cases.iter().map(|case| case.names).sum());
            }
            Event::Notice { message: PollMessage::DomainAutoDeleted { domain, .. }, .. }
                if row.task_name() == Some(TaskName::VerifyDelete) =>
            {
                add(domain.name.parent().as_ref(), "names-deleted", 1);
            }
            Event::Domain { name, change: RecordChange::Updated { was, .. } }
                if matches!(was.verification, Some(Some(VerificationStatus::Lapsed { .. }))) =>
            {
                add(name.parent().as_ref(), "names-restored", 1);
            }
            Event::Mail(mail) => {
                let requests = mail.notices.iter().filter(|notice| notice.kind.asks_for_verification());
                add(
                    requests.filter_map(|notice| notice.name.as_ref()).find_map(DomainName::parent).as_ref(),
                    "mails",
                    1,
                );
            }
            _ => {}
        }
    }
}

/// The statistics of a TLD for the years that are over at `at`.
pub fn years(
    db: &impl Read,
    tld_name: TldId,
    at: Timestamp,
) -> Result<BTreeMap<u32, VerificationStats>, StorageError> {
    let mut years = BTreeMap::<u32, VerificationStats>::new();
    let mut answers = BTreeMap::<u32, Vec<(u64, u64)>>::new();
    for item in
        db.range(&VERIFY_COUNT, (tld_name, 0, String::new())..(tld_name, Month::of(at).year(), String::new()))
    {
        let ((_, year, what), number) = item?;
        if let Some(days) = what.strip_prefix(DAYS).and_then(|days| days.parse().ok()) {
            answers.entry(year).or_default().push((days, number));
        } else {
            years.entry(year).or_default().counts.insert(what, number);
        }
    }

    for (year, answers) in answers {
        let half = answers.iter().map(|(_, number)| number).sum::<u64>() / 2;
        let mut seen = 0;
        years.entry(year).or_default().median_days = answers.into_iter().find_map(|(days, number)| {
            seen += number;
            (seen > half).then_some(days)
        });
    }

    Ok(years)
}

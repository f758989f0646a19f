//! Finds an outage in the state's time, and keeps the deadlines from running in it.

use super::is_due;
use crate::{
    Actor, Feature, HOUR_MS, Outcome, Reply, TaskName, Timestamp, disclosure,
    engine::{
        apply::{Attempt, attempt},
        journal::{JournalWriter, TaskRun},
        rule::RuleContext,
    },
    repository,
    tld::{self, Pause},
};
use storage::{StorageError, Tx};

/// How long a TLD is paused after an outage.
const OUTAGE_PAUSE_DAYS: u16 = 7;

/// Pauses the TLDs that ask for it, if the state's time has just jumped from `last`. Heartbeats advance it every second,
/// so a gap is an outage. Call this before any task runs.
pub(crate) fn pause_after_outage(
    tx: &mut Tx,
    writer: &mut JournalWriter,
    last: Timestamp,
) -> Result<(), StorageError> {
    let now = writer.at();
    let hours = now.0.saturating_sub(last.0) / HOUR_MS;
    if hours < 1 {
        return Ok(());
    }
    if repository::is_test_registry(&*tx)? && Feature::WiderPauses.is_on(&*tx)? {
        return Ok(());
    }

    for (name, old) in tld::all(&*tx)? {
        let threshold = i64::from(old.policy.outage_pause_hours);
        let until = now.plus_days(OUTAGE_PAUSE_DAYS);
        if !(1..=hours).contains(&threshold) {
            continue;
        }

        let mut new = old.clone();
        let begins_pause = old.defer(now) < until;
        if begins_pause {
            // An earlier pause goes on if it was running, or if tasks from its time are still waiting.
            let from = match old.pause {
                Some(pause) if last < pause.until || is_due(&*tx, pause.until)? => pause.from,
                _ => last.plus_ms(1),
            };
            new.pause = Some(Pause { from, until });
        }
        if Feature::WiderPauses.is_on(&*tx)? {
            let outage = Pause { from: last.plus_ms(1), until };
            new.policy.extend_launch(outage);
            new.outage = match old.outage {
                Some(earlier) if last < earlier.until => Some(Pause { from: earlier.from, until }),
                _ => Some(outage),
            };
        }
        if new == old {
            continue;
        }

        let rule = |ctx: &mut RuleContext<'_>| {
            tld::write(ctx, &name, Some(&old), &mut new.clone())?;
            if begins_pause {
                tld::announce_pause(ctx, &name, until, true)?;
            }
            Ok(disclosure::extend_objection_periods(ctx, &name, last)?)
        };
        match attempt(tx, &Actor::System, now, writer, None, rule)? {
            Attempt::Done((), events) => {
                let outcome = Outcome::Done(Reply::Ok);
                let object = name.to_string();
                let command = TaskName::OutagePause.as_str();
                writer.write_task(tx, TaskRun { command, object, at: now, outcome, events })?;
            }
            Attempt::Defect(cause) => {
                writer.report_defect(tx, TaskName::OutagePause.as_str(), name.as_str(), cause);
            }
            Attempt::Refused(_) | Attempt::Superseded | Attempt::Overdue(_) => {}
        }
    }
    Ok(())
}

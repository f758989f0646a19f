//! Counts the histories in which an obstacle met a deadline: it stood or happened in the last five days before it, or
//! while it was overdue.

use super::{
    actions::Action,
    observation::{Observation, Stage},
    properties::Change,
};
use registry::types::epp_status::Status;
use std::{collections::BTreeMap, fmt};

const OBSTACLES: [&str; 9] =
    ["lock", "lock's end", "hold", "transfer", "pause", "variant", "policy", "undo", "import"];
const DEADLINES: [&str; 7] = ["expiry", "zone", "hold", "report", "redemption", "release", "transfer"];
/// A deleted name has no pending transfer.
const IMPOSSIBLE: [Meeting; 4] =
    [("transfer", "report"), ("transfer", "redemption"), ("transfer", "release"), ("undo", "transfer")];

/// An obstacle and a deadline.
pub type Meeting = (&'static str, &'static str);

pub fn meetings(change: &Change<'_>, has_variant: bool) -> Vec<Meeting> {
    let mut all = Vec::new();
    for seen in [change.before, change.after] {
        let applies = [
            seen.is_locked(),
            change.ends_lock(),
            seen.has(Status::ServerHold),
            seen.transfer.is_some(),
            seen.is_paused(),
            has_variant,
            change.sets_policy(),
            change.did(&Action::Undo),
            *change.action == Action::ExportAndImport,
        ];
        let ends = [
            (deadline_of(seen), Some(seen.until)),
            (Some("transfer"), seen.transfer.as_ref().map(|it| it.info.action)),
        ];
        for (deadline, end) in ends.into_iter().filter_map(|(deadline, end)| deadline.zip(end)) {
            // A pause has met only the deadlines that it moves, or an expiry in it.
            let is_in_pause = end <= seen.tld.defer(seen.at);
            let is_near = end <= change.after.at.plus_days(5);
            for (obstacle, applies) in OBSTACLES.into_iter().zip(applies) {
                if applies && is_near && (obstacle != "pause" || is_in_pause) {
                    all.push((obstacle, deadline));
                }
            }
        }
    }
    all
}

fn deadline_of(seen: &Observation) -> Option<&'static str> {
    match seen.stage {
        Stage::Active => Some("expiry"),
        Stage::Expired => Some("zone"),
        Stage::OnHold => Some("hold"),
        Stage::PendingRestore => Some("report"),
        Stage::Redemption => Some("redemption"),
        Stage::PendingDelete => Some("release"),
        Stage::PendingCreate | Stage::Free => None,
    }
}

#[derive(Default)]
pub struct Coverage(BTreeMap<Meeting, u64>);

impl Coverage {
    pub fn add(&mut self, meeting: Meeting) {
        *self.0.entry(meeting).or_default() += 1;
    }

    pub fn empty_cases(&self) -> Vec<Meeting> {
        let all = OBSTACLES.into_iter().flat_map(|obstacle| DEADLINES.map(|deadline| (obstacle, deadline)));
        all.filter(|meeting| !self.0.contains_key(meeting) && !IMPOSSIBLE.contains(meeting)).collect()
    }

    pub fn has_each_obstacle_and_deadline(&self) -> bool {
        OBSTACLES.iter().all(|obstacle| self.0.keys().any(|met| met.0 == *obstacle))
            && DEADLINES.iter().all(|deadline| self.0.keys().any(|met| met.1 == *deadline))
    }
}

impl fmt::Display for Coverage {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        writeln!(f, "| | {} |", DEADLINES.join(" | "))?;
        for obstacle in OBSTACLES {
            let cells = DEADLINES
                .map(|deadline| self.0.get(&(obstacle, deadline)).map_or("-".into(), u64::to_string));
            writeln!(f, "| {obstacle} | {} |", cells.join(" | "))?;
        }
        Ok(())
    }
}

//! Results of drills: deliberate faults, and how the cluster coped. The watching node reports them, so that every node
//! shows them. The record of a running drill is also a lock: it keeps other drills and maintenance away.

use crate::{
    engine::{
        feature::Feature,
        outcome::Reply,
        refusal::{Refusal, RuleError},
        rule::{Rule, RuleContext},
        tables::DRILL,
    },
    types::time::Timestamp,
};
use serde::{Deserialize, Serialize};
use storage::{Read, Record, StorageError};

/// How many drills are kept.
const RETAINED_MAX: usize = 100;
/// How many events, problems and tenths of a second a report can have.
const ROWS_MAX: usize = 10_000;

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Drill {
    /// Its kind, as `kill-leader`.
    pub kind: String,
    /// The node that started the drill and watched it.
    pub watched_by: u64,
    pub is_running: bool,
    pub has_passed: bool,
    /// What was expected, and after how many milliseconds it happened; `None`: it did not.
    pub milestones: Vec<(String, Option<u64>)>,
    /// The longest time without a write, in ms.
    pub write_gap_ms: u64,
    pub writes: u64,
    pub failed_writes: u64,
    /// Writes in each tenth of a second.
    pub write_rate: Vec<u32>,
    pub problems: Vec<String>,
    #[serde(with = "storage::Since::<9>")]
    pub details: DrillDetails,
    /// It has not passed, but says nothing against the cluster either.
    #[serde(with = "storage::Since::<10>")]
    pub was_not_run: bool,
}

/// How a drill has ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum DrillVerdict {
    Passed,
    /// It could not be completed, or the machines were too slow to tell.
    NotRun,
    Failed,
}

impl Drill {
    /// `None` while it runs.
    pub fn verdict(&self) -> Option<DrillVerdict> {
        match self {
            Drill { is_running: true, .. } => None,
            Drill { has_passed: true, .. } => Some(DrillVerdict::Passed),
            Drill { was_not_run: true, .. } => Some(DrillVerdict::NotRun),
            Drill { .. } => Some(DrillVerdict::Failed),
        }
    }

    /// Adds the affected nodes of another copy of this drill.
    pub fn add_affected(&mut self, other: &Drill) {
        for node in &other.details.affected {
            if !self.details.affected.contains(node) {
                self.details.affected.push(*node);
            }
        }
    }
}

/// Which nodes a drill has affected, and what users would have noticed at each.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct DrillDetails {
    /// The nodes that got the fault, or may have. Each is stored before its fault begins.
    pub affected: Vec<u64>,
    /// The node that led after the fault, if that is another one than before.
    pub successor: Option<u64>,
    /// Acknowledged writes that the cluster's log lacks. `None` until they are counted.
    pub lost_writes: Option<u64>,
    pub nodes: Vec<DrillNode>,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct DrillNode {
    pub id: u64,
    /// Whether the drill has stopped its process.
    pub was_stopped: bool,
    /// Whether it has every acknowledged write. `None`: it was not checked.
    pub has_all_writes: Option<bool>,
    /// Queries to its WHOIS, RDAP and DAS.
    pub answered: u64,
    pub unanswered: u64,
    /// The services whose port could not be asked, as `whois`.
    pub not_asked: Vec<String>,
    /// From when until when queries went unanswered, in ms.
    pub outages: Vec<(u64, u64)>,
}

impl Record for Drill {}

/// Stores a drill as it is now: when it begins, before each fault, and with its result.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct DrillRecord {
    pub began: Timestamp,
    pub drill: Drill,
}

impl Rule for DrillRecord {
    fn object(&self) -> String {
        self.drill.kind.clone()
    }

    fn apply(&self, ctx: &mut RuleContext<'_>) -> Result<Reply, RuleError> {
        ctx.by.ensure_operator()?;
        let mut new = self.drill.clone();
        new.milestones.truncate(ROWS_MAX);
        new.write_rate.truncate(ROWS_MAX);
        new.problems.truncate(ROWS_MAX);
        new.details.nodes.truncate(ROWS_MAX);

        let old = ctx.get(&DRILL, &self.began.0)?;
        if Feature::OneDrillAtATime.is_on(ctx)? {
            if new.is_running {
                self.ensure_alone(ctx)?;
            }
            if let Some(old) = &old {
                // A record that was delayed must not start its drill again, or hide a result.
                let is_result = !new.is_running && !new.was_not_run;
                let may_change = old.is_running || (old.was_not_run && is_result);
                if !may_change {
                    return Ok(Reply::Ok);
                }
                // The leader ends a drill from a copy, to which its observer may have added a node since.
                if new.was_not_run {
                    new.add_affected(old);
                }
            }
        }

        match old {
            Some(old) => ctx.replace(&DRILL, &self.began.0, &old, &new)?,
            None => ctx.insert(&DRILL, &self.began.0, &new)?,
        }
        let all: Vec<i64> = ctx.row_keys(&DRILL, ..).collect::<Result<_, _>>()?;
        for began in all.iter().take(all.len().saturating_sub(RETAINED_MAX)) {
            if let Some(old) = ctx.get(&DRILL, began)? {
                ctx.remove(&DRILL, began, &old)?;
            }
        }
        Ok(Reply::Ok)
    }
}

impl DrillRecord {
    fn ensure_alone(&self, db: &impl Read) -> Result<(), RuleError> {
        let is_other = |other: &DrillRecord| {
            other.began != self.began || other.drill.watched_by != self.drill.watched_by
        };
        match running(db)?.into_iter().find(is_other) {
            Some(other) => Err(Refusal::DrillRunning { node: other.drill.watched_by }.into()),
            None => Ok(()),
        }
    }

    /// The record as the cluster's feature level can store it.
    pub fn storable(mut self, db: &impl Read) -> Result<DrillRecord, StorageError> {
        self.drill.was_not_run &= Feature::OneDrillAtATime.is_on(db)?;
        Ok(self)
    }
}

/// The drills that have not ended. Only below the level of their rule can there be several.
pub fn running(db: &impl Read) -> Result<Vec<DrillRecord>, StorageError> {
    let open = newest(db, RETAINED_MAX)?.into_iter().filter(|(_, drill)| drill.is_running);
    Ok(open.map(|(began, drill)| DrillRecord { began, drill }).collect())
}

/// The drill that began at this time, as long as it is kept.
pub fn find(db: &impl Read, began: Timestamp) -> Result<Option<Drill>, StorageError> {
    db.get(&DRILL, &began.0)
}

/// The last drills with the times at which they began, newest first.
pub fn newest(db: &impl Read, limit: usize) -> Result<Vec<(Timestamp, Drill)>, StorageError> {
    db.range_rev(&DRILL, ..).take(limit).map(|row| row.map(|(at, drill)| (Timestamp(at), drill))).collect()
}

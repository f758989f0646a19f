//! Results of drills: deliberate faults, and how the cluster coped. The watching node reports them, so that every node
//! shows them.

use crate::{
    engine::{
        outcome::Reply,
        refusal::RuleError,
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
}

/// Which nodes a drill has affected, and what users would have noticed at each.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct DrillDetails {
    /// The nodes that got the fault.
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

/// Stores a drill as it is now: first when it begins, then with its result.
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
        match ctx.get(&DRILL, &self.began.0)? {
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

/// The last drills with the times at which they began, newest first.
pub fn newest(db: &impl Read, limit: usize) -> Result<Vec<(Timestamp, Drill)>, StorageError> {
    db.range_rev(&DRILL, ..).take(limit).map(|row| row.map(|(at, drill)| (Timestamp(at), drill))).collect()
}

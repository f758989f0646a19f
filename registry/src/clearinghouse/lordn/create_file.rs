//! Puts the lines that wait into a new file.

use super::{
    LordnFile, LordnKind, LordnLine, LordnProof, LordnQueue, LordnState, QueuedLine,
    schedule::{SPACING_MS, next_repeat},
    zones::newest_files,
};
use crate::{
    Feature, Reply, RuleError,
    clearinghouse::TmchError,
    engine::{
        rule::{Rule, RuleContext},
        tables::{LORDN_FILE, LORDN_TEXT},
    },
};
use serde::{Deserialize, Serialize};

/// The most lines of one file.
pub const LINES_MAX: u64 = 5000;

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct LordnCreate {
    pub queue: LordnQueue,
}

impl Rule for LordnCreate {
    fn object(&self) -> String {
        self.queue.to_string()
    }

    fn apply(&self, ctx: &mut RuleContext<'_>) -> Result<Reply, RuleError> {
        ctx.by.ensure_operator()?;
        let queue = &self.queue;
        queue.account_zone(ctx)?.ok_or(TmchError::NoAccount)?;
        let zones = queue.sharing(ctx)?;
        for (owner, open) in newest_files(ctx, zones.clone())?.iter().filter(|(_, file)| file.state.is_open())
        {
            if open.error.is_none() {
                return Err(TmchError::AwaitsLog.into());
            }
            // If it did arrive, its lines only get the warning 3603 in the new file.
            let replaced = LordnFile { state: LordnState::Replaced, ..open.clone() };
            ctx.replace(&LORDN_FILE, &owner.file_key(open.created), open, &replaced)?;
        }

        let repeat = if Feature::LordnRepeats.is_on(ctx)? { next_repeat(ctx, queue)? } else { None };
        let mut rows = String::new();
        let mut lines = 0;
        for (owner, old) in queue.shared_lines(ctx)? {
            let is_wanted = repeat.as_ref().is_none_or(|repeat| repeat.roids.contains(&old.line.roid));
            let is_in_file = is_wanted && lines < LINES_MAX && !old.is_held(ctx)?;
            if is_in_file {
                rows += &row(&old.line, old.iana_id(ctx)?.unwrap_or_default());
                lines += 1;
            }
            owner.write_line(ctx, &old, Some(&QueuedLine { is_in_file, ..old.clone() }))?;
        }
        if lines == 0 {
            return Err(TmchError::NothingToReport.into());
        }

        let both_kinds = zones.iter().flat_map(|zone| LordnQueue::both(&zone.tld)).collect();
        let newest = newest_files(ctx, both_kinds)?.pop();
        let created = newest.map_or(ctx.at, |(_, file)| ctx.at.max(file.created.plus_ms(SPACING_MS)));

        let key = queue.file_key(created);
        let file = LordnFile {
            created,
            lines,
            state: LordnState::Created,
            receipt: None,
            codes: Vec::new(),
            error: None,
            repeats: repeat.map(|repeat| repeat.first),
        };
        ctx.insert(&LORDN_FILE, &key, &file)?;
        ctx.insert(&LORDN_TEXT, &key, &format!("1,{created},{lines}\n{}\n{rows}", header(queue.kind)))?;
        Ok(Reply::Ok)
    }
}

fn header(kind: LordnKind) -> &'static str {
    match kind {
        LordnKind::Sunrise => {
            "roid,domain-name,SMD-id,registrar-id,registration-datetime,application-datetime"
        }
        LordnKind::Claims => {
            "roid,domain-name,notice-id,registrar-id,registration-datetime,ack-datetime,application-datetime"
        }
    }
}

fn row(line: &LordnLine, iana_id: u32) -> String {
    let LordnLine { roid, domain, registered, proof, .. } = line;
    let id = proof.id();
    let acknowledged = match proof {
        LordnProof::SignedMark { .. } => String::new(),
        LordnProof::Notice { accepted, .. } => format!(",{accepted}"),
        LordnProof::RecentDnlInsertion => format!(",{id}"),
    };
    let applied = line.applied.map(|at| format!(",{at}")).unwrap_or_default();
    format!("{roid},{domain},{id},{iana_id},{registered}{acknowledged}{applied}\n")
}

//! The feature level of the cluster. It decides which commands may enter the log.
//!
//! Nodes of two neighbouring releases run together. What a release adds has the next level, and waits until every node
//! runs that release and the level is raised. So no node meets a log entry that it can't read. The level never falls. A
//! release replays all earlier levels, but serves only from [`OLDEST_SERVED`] on. A new cluster begins at the newest one.
//!
//! A rule that behaves differently from a later level on asks for its `Feature`.

use crate::{
    billing::Purchase,
    duties::Channel,
    engine::{
        command::Command,
        feature::Feature,
        outcome::Reply,
        refusal::{Refusal, RuleError},
        request_envelope::Request,
        rule::{Rule, RuleContext},
        tables::{LEVEL, REPOSITORY},
    },
    registry_lock::LockAction,
    reports::Figure,
    zone::{ZoneDecide, ZoneDecision},
};
use serde::{Deserialize, Serialize, Serializer};
use std::{
    collections::BTreeMap,
    sync::{Arc, OnceLock},
};
use storage::{Read, StorageError, codec};

pub use storage::codec::{FIRST, NEWEST, readable};

/// The level of the last release. Data below it is replayed, and then raised to it. No server, job or page sees it before.
pub const OLDEST_SERVED: u8 = 9;

/// The raise to this level gives a history its identity. From then on, backups and the archived log say which history
/// they continue, so a copied or rolled-back machine can't mix them.
pub const HISTORY_IDENTITY_SINCE: u8 = 8;

/// The level that a command needs, including the command that it wraps. Later fields add theirs with
/// [`storage::Since`]. Sealed data and new variants of an enum inside a command can't, so they need an arm here.
fn required_level(command: &Command) -> u8 {
    let of_content = match command {
        Command::ApprovalRequest(request) => required_level(&request.command),
        Command::Conditional(conditional) => required_level(&conditional.command),
        Command::RegistryLockAct(act) if act.action == LockAction::End => Feature::StaffEndLocks.level(),
        Command::DelegationReport(report) => report.required_level(),
        Command::DestinationSet(set) if set.channel == Channel::Tmdb => Feature::TmdbAccounts.level(),
        Command::DestinationRemove(remove) if remove.channel == Channel::Tmdb => {
            Feature::TmdbAccounts.level()
        }
        Command::ZoneDecide(ZoneDecide { decision: ZoneDecision::Release(_), .. }) => {
            Feature::WithheldRemovalNotices.level()
        }
        Command::FiguresCount(count) if count.rows.values().any(|row| row.get(Figure::GoneAtExpiry) != 0) => {
            Feature::EarlyDeletionsLost.level()
        }
        Command::FiguresCount(count)
            if count.rows.values().any(|row| row.get(Figure::DeletedBeforeExpiry) != 0) =>
        {
            Feature::EarlyDeletionsCounted.level()
        }
        Command::CommandWithTerms(purchase) => match purchase.command {
            Purchase::Create(_)
            | Purchase::Renew(_)
            | Purchase::Transfer(_)
            | Purchase::Restore(_)
            | Purchase::Update(_) => FIRST,
        },
        _ => FIRST,
    };
    let simulated = SIMULATED.get().map_or(FIRST, |since| since(command));

    command.since().max(of_content).max(simulated)
}

/// See [`simulate_next_level`].
static SIMULATED: OnceLock<fn(&Command) -> u8> = OnceLock::new();

/// Makes this process behave as a release with one more feature level. `since` says which commands it brings. Only for
/// tests of upgrades.
pub fn simulate_next_level(since: fn(&Command) -> u8) {
    // setting a second one is a mistake of the caller
    let _ = SIMULATED.set(since);
    codec::set_readable(NEWEST + 1);
}

/// The cluster's feature level.
pub fn current(db: &impl Read) -> Result<u8, StorageError> {
    Ok(stored(db, 0)?.map_or(FIRST, |level| u8::try_from(level).unwrap_or(u8::MAX)))
}

/// A row of the level's table. Each command asks many times, on several threads, so this takes no lock.
pub(crate) fn stored(db: &impl Read, key: u8) -> Result<Option<u64>, StorageError> {
    let rows: Arc<BTreeMap<u8, u64>> = db.cached(LEVEL.meta(), |db| db.range(&LEVEL, ..).collect())?;
    Ok(rows.get(&key).copied())
}

/// Whether the state is a registry below [`OLDEST_SERVED`]. That of a new cluster has no registry yet.
pub fn is_too_old(db: &impl Read) -> Result<bool, StorageError> {
    Ok(current(db)? < OLDEST_SERVED && db.get(&REPOSITORY, &0)?.is_some())
}

/// The level that finishes an upgrade to this release. `None` if the cluster has it, or is not served yet.
pub fn next(db: &impl Read) -> Result<Option<u8>, StorageError> {
    let is_waiting = (OLDEST_SERVED..readable()).contains(&current(db)?);
    Ok(is_waiting.then(readable))
}

/// Why a command may not enter the log yet. `None` if it may.
pub fn refusal_for(db: &impl Read, request: &Request) -> Result<Option<Refusal>, StorageError> {
    let level = current(db)?;
    // Nothing that this release can encode needs more, and finding out would encode the request.
    if level >= readable() {
        return Ok(None);
    }
    let needed = codec::level_of(request);
    Ok((needed > level).then_some(Refusal::LevelNeeded { needed, level }))
}

/// Writes a command, and marks the record around it with the level of the command.
pub(crate) fn serialize_with_level<S: Serializer>(command: &Command, to: S) -> Result<S::Ok, S::Error> {
    codec::require_level(required_level(command));
    command.serialize(to)
}

/// Raises the feature level. The caller must make sure that every node can read it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct LevelRaise {
    pub to: u8,
}

impl Rule for LevelRaise {
    fn object(&self) -> String {
        format!("level {}", self.to)
    }

    fn apply(&self, ctx: &mut RuleContext<'_>) -> Result<Reply, RuleError> {
        ctx.by.ensure_operator()?;
        let level = current(ctx)?;
        if self.to <= level {
            return Err(Refusal::LevelNotHigher { level, to: self.to }.into());
        }

        let begins = |feature: Feature| !feature.is_on_at(level) && feature.is_on_at(self.to);
        if begins(Feature::PaymentIndex) {
            crate::billing::ledger::payment::index_earlier_payments(ctx)?;
        }
        if begins(Feature::StaffAccessNotices) {
            crate::auth::api_token::index_earlier_staff_tokens(ctx)?;
        }
        if begins(Feature::DisputeCover) {
            crate::restriction::cover_earlier_disputes(ctx)?;
        }
        if begins(Feature::SizeIndexes) {
            crate::indexes::start(ctx)?;
        }

        if begins(Feature::BouncePermission) {
            crate::auth::add_bounces_role(ctx)?;
        }
        if begins(Feature::PasswordOnlyOnLoopback) {
            crate::registrar::keep_earlier_access(ctx)?;
        }
        if Feature::SafeDefaults.is_on_at(self.to) {
            crate::cluster::upgrade::finish(ctx, self.to)?;
        }

        match ctx.get(&LEVEL, &0)? {
            Some(old) => ctx.replace(&LEVEL, &0, &old, &u64::from(self.to))?,
            None => ctx.insert(&LEVEL, &0, &u64::from(self.to))?,
        }
        // This one asks for the new level.
        if begins(Feature::PurgeEndsAllReferences) {
            crate::host::note_earlier_purges(ctx)?;
            crate::domain::links::host_attributes::start_scan(ctx)?;
        }
        Ok(Reply::Ok)
    }
}

//! Bootstraps a new cluster on a loaded state: runs the first commands, and allocates its nodes.

use crate::{
    AvailableKeys, BackupError, Repetition, TakenBack, former_members, fresh_identifiers::Counters,
    keys::available::needed_by, trial_restore::store_options,
};
use config::{FormerMember, InitializedCluster, Rebootstrap, SealingKeys};
use registry::{
    Actor, Command, Outcome, Refusal, Reply, Request, StampedRequest, SvTridGenerator, Timestamp,
    billing::InvoiceNumber,
    cluster::{
        lost_changes::{LostChange, RandomSecret, Remedy},
        node::{self, NodeAllocate},
        upgrade::UpgradeNote,
    },
    crypto::{
        keys::{self, EpochStage, KeyFingerprint},
        recovery_key::{self, RecoveryKey, RecoveryKeySet},
        seal::{Keys, RepositoryKeys},
    },
    engine::{
        apply::{CommittedEntry, apply_batch},
        feature_level::{self, LevelRaise, OLDEST_SERVED},
    },
    key_rotation::{KeyActivate, KeyPropose, KeyRetire},
    repository::{
        restore_hold::RestoreHold,
        skipped_numbers::{NumberSeries, NumbersSkip},
    },
};
use std::{collections::BTreeMap, path::Path, sync::Arc, time::UNIX_EPOCH};
use storage::{DirDisk, Log, LogOptions, Read, StorageError, Store, View};

/// A new cluster that continues with another cluster's data.
#[derive(Clone, Debug)]
pub struct RestoredCluster {
    pub cluster: InitializedCluster,
    /// The node that has the data; the others join it.
    pub first: u64,
    /// The old and the new number of each node section in the configuration file, which was rewritten.
    pub renumbered: BTreeMap<u64, u64>,
    /// The members of the old cluster that the file lacks.
    pub unlisted: Vec<FormerMember>,
    /// The last entry of the old log that the state includes.
    pub index: u64,
    pub time: Timestamp,
    /// The digest of that state, in hexadecimal.
    pub digest: String,
    /// The damaged backups that a restore passed over, what it used instead, and nodes that had moved. Each is a sentence.
    pub warnings: Vec<String>,
    /// What a restore to an earlier moment takes back; `None` if the archive has nothing later.
    pub loss: Option<TakenBack>,
    /// The next number of each series of invoices or credit notes that skips lost ones.
    pub next_invoices: Vec<InvoiceNumber>,
}

/// What is known about the old cluster, besides its state.
#[derive(Default)]
pub(crate) struct Predecessor {
    /// Its highest known node number.
    pub(crate) highest: u64,
    pub(crate) members: Vec<FormerMember>,
    /// Whether their addresses are the last ones. A backup misses the moves after it.
    pub(crate) has_current_addresses: bool,
    /// Where the state is from, for the journal.
    pub(crate) reason: String,
    /// The counters that it, or another cluster of the registry, had beyond this state.
    pub(crate) seen: Vec<Counters>,
    /// The numbers that their next invoices and credit notes would have got.
    pub(crate) next_invoices: Vec<InvoiceNumber>,
    pub(crate) loss: Option<TakenBack>,
    /// Whether the lost protections and erasures are repeated.
    pub(crate) repeats_revocations: bool,
}

/// The files of the first node while they are being built.
pub(crate) struct RestoreTarget {
    pub(crate) store: Arc<Store>,
    log: Log,
    pub(crate) staging: Rebootstrap,
}

impl RestoreTarget {
    /// # Errors
    /// The configuration has a mistake, or the file system reports an error.
    pub(crate) fn prepare(config: &Path, is_dry_run: bool) -> Result<RestoreTarget, BackupError> {
        let mut staging = Rebootstrap::prepare(config)?;
        if is_dry_run {
            staging.dry_run();
        }
        let disk = Arc::new(DirDisk::open(staging.data())?);
        let options = store_options();
        let log_options = LogOptions { space: options.space.clone(), ..LogOptions::default() };
        let log = Log::open_with(disk.clone(), log_options)?;
        let store = Arc::new(Store::open(disk, registry::engine::tables::ALL, options)?);
        Ok(RestoreTarget { store, log, staging })
    }

    /// Creates the cluster.
    ///
    /// # Errors
    /// A key is missing, or the file system reports an error.
    pub(crate) fn bootstrap(
        self,
        available: &AvailableKeys,
        predecessor: Predecessor,
    ) -> Result<RestoredCluster, BackupError> {
        let Predecessor {
            highest,
            members,
            has_current_addresses,
            reason,
            mut seen,
            next_invoices,
            mut loss,
            repeats_revocations,
        } = predecessor;
        let RestoreTarget { store, log, mut staging } = self;
        let view = store.view();
        let digest_offset = verify_state(&view)?;
        let epochs = BTreeMap::from_iter(keys::all(&view)?);
        // Whoever gets the new disk must not read what a retired key has sealed.
        let mut keys = available.select(&needed_by(&view)?)?.filter(|epoch, _| {
            !epochs.get(&epoch).is_some_and(|known| matches!(known.stage, EpochStage::Retired { .. }))
        });
        staging.ensure_sandbox_matches(registry::repository::is_sandbox(&view)?)?;

        let mut removed = Vec::new();
        for (id, _) in staging.nodes() {
            removed.extend(node::is_removed(&view, id)?.then_some(id));
        }
        let members = former_members::update(&members, &view)?;
        staging.skip_removed(&removed, &members)?;
        let mut warnings = staging.follow_moves(&members, has_current_addresses);
        let unlisted = members.into_iter().filter(|member| !staging.keeps(member)).collect();

        let header = view.header().clone();
        seen.push(Counters::of_state(&view)?);
        drop(view);
        warnings.extend(correct_digest(&store, digest_offset));

        let mut commands = BootstrapCommands::new(&store, &reason)?;
        let start = Counters::after(&seen, wall_clock())?;
        commands.skip_identifiers(&start);
        commands.prepare_level()?;
        for series in [NumberSeries::Cases, NumberSeries::Notices] {
            // It is refused if the series is that far already.
            let skip = Command::NumbersSkip(NumbersSkip { series, next: start.next_number });
            commands.run(commands.by.clone(), skip)?;
        }
        let next_invoices = commands.skip_invoices(next_invoices)?;

        // The restored state may be outdated, so zones, mail and backups wait for the operator.
        commands.execute(Command::RestoreHold(RestoreHold { is_on: true }))?;

        // The state may be from before this key replaced a stolen one. The rule refuses a key that the state knows.
        let latest = loss.as_ref().and_then(|loss| loss.recovery_key);
        if let Some(key) = available.recovery_key
            && (available.used_recovery_key().is_some() || latest == Some(key))
        {
            let set = RecoveryKeySet::next(&store.view(), key)?;
            commands.run(commands.by.clone(), Command::RecoveryKeySet(set))?;
        }

        if repeats_revocations && let Some(loss) = &mut loss {
            ensure_latest_recovery_key(&store.view(), latest)?;
            commands.replace_retired_key(loss, &mut keys)?;
            commands.repeat_all(loss, &keys)?;
        }

        // Every node gets a new ID, so that none is mistaken for a node of the old cluster.
        let mut numbers = BTreeMap::new();
        for (old, role) in staging.nodes() {
            let allocate = NodeAllocate { role: role.into(), at_least: highest };
            match commands.execute(Command::NodeAllocate(allocate))? {
                Reply::NodeAllocated { id } => drop(numbers.insert(old, id)),
                other => {
                    return Err(BackupError::state(format!(
                        "unexpected reply when allocating a node ID: {other:?}"
                    )));
                }
            }
        }

        let (first, address) = staging.first_voter();
        let first = numbers[&first];
        raft::bootstrap_from_state(&store, &log, first, address.to_string(), random::u128())?;

        // The files are closed first, because `complete` moves their directory.
        drop((store, log));

        Ok(RestoredCluster {
            cluster: staging.complete(first, &numbers, &keys)?,
            first,
            renumbered: numbers,
            unlisted,
            index: header.index,
            time: Timestamp(header.state_time),
            digest: format!("{:032x}", header.digest),
            warnings,
            loss,
            next_invoices,
        })
    }
}

/// Refuses a state that would go back to a recovery key which the lost changes have replaced.
fn ensure_latest_recovery_key(view: &View, latest: Option<RecoveryKey>) -> Result<(), BackupError> {
    if let Some(latest) = latest
        && recovery_key::current(view)?.is_some_and(|current| current != latest)
    {
        return Err(BackupError::Refused(format!(
            "the recovery key was replaced later, and the former one may be stolen. Give --keys the file with the key \
             {latest}, or add --no-repeat if that key isn't yours"
        )));
    }
    Ok(())
}

/// The state was verified when it was loaded, so an offset comes from a defect of the rules. A new cluster has no peers
/// that expect the old digest. Returns a warning if there was an offset.
fn correct_digest(store: &Store, offset: u128) -> Option<String> {
    if offset == 0 {
        return None;
    }
    let mut batch = store.begin();
    batch.correct_digest(offset);
    let header = batch.header().clone();
    batch.commit(header.index, header.meta);
    Some(
        "The digest did not match the rows, and was corrected. Run `data check` in the new cluster."
            .to_owned(),
    )
}

fn wall_clock() -> Timestamp {
    Timestamp(i64::try_from(UNIX_EPOCH.elapsed().unwrap_or_default().as_millis()).unwrap_or(i64::MAX))
}

/// Checks that a cluster can start on a state. Returns the offset of its digest.
///
/// # Errors
/// A row can't be read, or the state needs a newer version.
pub(crate) fn verify_state(view: &View) -> Result<u128, BackupError> {
    let digest_offset = storage::digest_offset(view)?;
    let level = feature_level::current(view)?;
    if level > feature_level::readable() {
        return Err(StorageError::Newer { level }.into());
    }
    Ok(digest_offset)
}

/// Commands that are applied to the state before the cluster starts.
struct BootstrapCommands<'a> {
    store: &'a Store,
    svtrids: SvTridGenerator,
    by: Actor,
}

impl BootstrapCommands<'_> {
    fn new<'a>(store: &'a Store, reason: &str) -> Result<BootstrapCommands<'a>, BackupError> {
        // no node has the number 0
        let svtrids = SvTridGenerator::new(0, random::u64());
        Ok(BootstrapCommands { store, svtrids, by: Actor::operator("restore").with_reason(reason) })
    }

    /// Moves the log index and the object numbers, which are in no row, to `start`.
    fn skip_identifiers(&mut self, start: &Counters) {
        let mut batch = self.store.begin();
        batch.skip_ids(start.next_id);
        let meta = batch.header().meta.clone();
        batch.commit(start.index, meta);
    }

    /// Raises each series to its highest number in `next`. Returns those that were above the state's own.
    fn skip_invoices(&mut self, mut next: Vec<InvoiceNumber>) -> Result<Vec<InvoiceNumber>, BackupError> {
        next.sort_unstable();
        let mut raised = Vec::new();
        for number in next.into_iter().rev() {
            let series = NumberSeries::of_invoice(number);
            if series.next(&self.store.view())? < number.nth {
                self.execute(Command::NumbersSkip(NumbersSkip { series, next: number.nth }))?;
                raised.insert(0, number);
            }
        }
        Ok(raised)
    }

    /// Raises a level that is only replayed. The wait for the next one begins again, because the nodes are new.
    fn prepare_level(&mut self) -> Result<(), BackupError> {
        if feature_level::current(&self.store.view())? < OLDEST_SERVED {
            self.execute(Command::LevelRaise(LevelRaise { to: OLDEST_SERVED }))?;
        }
        if UpgradeNote::Ready.find(&self.store.view())?.is_some() {
            self.execute(UpgradeNote::Ready.remove())?;
        }
        Ok(())
    }

    /// Rotates the sealing key, if the current one is among those that must be retired again.
    fn replace_retired_key(
        &mut self,
        loss: &TakenBack,
        secrets: &mut SealingKeys,
    ) -> Result<(), BackupError> {
        let current = keys::current(&self.store.view())?;
        let retires_current = |change: &LostChange| match &change.repeat {
            Some(Remedy::Commands(all)) => {
                matches!(all[..], [Command::KeyRetire(KeyRetire { epoch, .. })] if Some(epoch) == current)
            }
            _ => false,
        };
        if !loss.changes.iter().any(|(change, _)| retires_current(change)) {
            return Ok(());
        }

        let epoch = keys::next(&self.store.view())?;
        let secret = random::bytes();
        let fingerprint = KeyFingerprint(config::fingerprint(&secret));
        secrets.insert(epoch, secret);
        self.execute(Command::KeyPropose(KeyPropose { epoch, fingerprint }))?;
        self.execute(Command::KeyActivate(KeyActivate { epoch, fingerprint })).map(drop)
    }

    fn repeat_all(&mut self, loss: &mut TakenBack, secrets: &SealingKeys) -> Result<(), BackupError> {
        if loss.changes.is_empty() {
            return Ok(());
        }
        let repository = registry::repository::load(&self.store.view()).map_err(BackupError::state)?;
        let ring = Keys::new(secrets.by_epoch());
        // The newest key may be from after the restored moment.
        if let Some(epoch) = keys::current(&self.store.view())? {
            ring.seal_with(epoch).map_err(BackupError::state)?;
        }

        for (change, repetition) in &mut loss.changes {
            *repetition = self.repeat(change, ring.for_repository(&repository.name))?;
            // Every domain may need a command.
            if self.store.should_freeze() {
                raft::flush_store(self.store)?;
            }
        }
        Ok(())
    }

    fn repeat(&mut self, change: &LostChange, keys: RepositoryKeys<'_>) -> Result<Repetition, BackupError> {
        let Some(remedy) = &change.repeat else { return Ok(Repetition::NotTried) };
        let by = change.author.map_or_else(|| self.by.clone(), Actor::Registrar);
        let random = RandomSecret { secret: random::bytes(), salt: random::bytes(), nonce: random::bytes() };
        for command in remedy.commands(keys, random).map_err(BackupError::state)? {
            let repetition = self.repeat_command(by.clone(), command)?;
            if repetition != Repetition::Done {
                return Ok(repetition);
            }
        }
        Ok(Repetition::Done)
    }

    fn repeat_command(&mut self, by: Actor, command: Command) -> Result<Repetition, BackupError> {
        Ok(match self.run(by, command)? {
            // An earlier repetition may have removed the object already.
            Outcome::Done(_) | Outcome::Refused(Refusal::NotFound { .. }) => Repetition::Done,
            Outcome::Refused(refusal) => Repetition::Failed(refusal.to_string()),
            // Only an erasure ends like this.
            Outcome::Superseded => {
                Repetition::Failed("a domain, a case or a lock needs the contact".to_owned())
            }
            Outcome::Internal | Outcome::Expired => Repetition::Failed("an internal error".to_owned()),
        })
    }

    /// Runs a command that must succeed.
    fn execute(&mut self, command: Command) -> Result<Reply, BackupError> {
        let name = command.name();
        match self.run(self.by.clone(), command)? {
            Outcome::Done(reply) => Ok(reply),
            other => Err(BackupError::state(format!("{name} failed: {other}"))),
        }
    }

    /// Uses the old state time. The new cluster runs the scheduled tasks that have become due since.
    fn run(&mut self, by: Actor, command: Command) -> Result<Outcome, BackupError> {
        let header = self.store.view().header().clone();
        let at = Timestamp(header.state_time);
        let request = Request { svtrid: self.svtrids.next(), issued: at, by, command, credential: None };
        if let Some(refusal) = feature_level::refusal_for(&self.store.view(), &request)? {
            return Ok(Outcome::Refused(refusal));
        }
        let entry = Some(StampedRequest { at, request: request.into() });
        let step = CommittedEntry { index: header.index + 1, meta: header.meta, entry };
        Ok(apply_batch(self.store, &[step])?.pop().flatten().unwrap_or(Outcome::Internal))
    }
}

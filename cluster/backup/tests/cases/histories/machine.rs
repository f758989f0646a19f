//! A node without consensus, which can be copied with its memory, and a store that can fail.

use crate::{CLUSTER, START, owner};
use backup::{
    ArchiveFindings, BackupCatalog, BackupError, BackupLocation, BackupSource, ClusterMarker, ForkCheck,
    HistoryPoint, LocalLog, LogArchiver, MissingWrites,
};
use futures_util::StreamExt;
use object_store::{
    ObjectStore, ObjectStoreExt,
    memory::InMemory,
    throttle::{ThrottleConfig, ThrottledStore},
};
use raft::LoggedEntry;
use registry::{
    Actor, Command, Request, StampedRequest, SvTrid, Timestamp,
    cluster::node::{NodeAllocate, NodeRole},
    engine::{
        apply::{CommittedEntry, apply_batch},
        feature_level::{HISTORY_IDENTITY_SINCE, LevelRaise},
        tables,
    },
    repository::{RepositoryCreate, restore_hold::RestoreHold},
};
use std::{
    io,
    sync::{
        Arc,
        atomic::{AtomicU64, Ordering},
    },
    time::Duration,
};
use storage::{Read, StateHeader, Store};

/// Few, so that files are often cut at different entries.
const FILE_ENTRIES: usize = 5;

/// A store in memory. Its outages need tokio's paused clock.
#[derive(Default)]
pub struct Bucket(InMemory);

impl Bucket {
    pub fn location(&self) -> BackupLocation {
        self.root().for_cluster(CLUSTER)
    }

    pub fn root(&self) -> BackupLocation {
        BackupLocation::new(Arc::new(self.0.clone()), "memory", "")
    }

    /// A connection that falls silent after some responses. To the store, that is the same as a crash of its client.
    pub fn failing_after(&self, responses: u64) -> BackupLocation {
        let store = Arc::new(ThrottledStore::new(self.0.clone(), ThrottleConfig::default()));
        let count = AtomicU64::new(0);
        let day = Duration::from_secs(86_400);
        BackupLocation::new(store.clone(), "memory", "").for_cluster(CLUSTER).with_progress(move || {
            if count.fetch_add(1, Ordering::Relaxed) == responses {
                store.config_mut(|config| {
                    config.wait_get_per_call = day;
                    config.wait_put_per_call = day;
                    config.wait_delete_per_call = day;
                    config.wait_list_per_call = day;
                    config.wait_list_with_delimiter_per_call = day;
                });
            }
        })
    }

    pub async fn files(&self) -> Vec<String> {
        self.0.list(None).map(|file| file.unwrap().location.to_string().replace(CLUSTER, "")).collect().await
    }

    pub async fn put(&self, file: &str, content: &'static str) {
        self.0.put(&format!("{CLUSTER}/{file}").into(), content.into()).await.unwrap();
    }

    pub async fn catalog(&self) -> BackupCatalog {
        BackupCatalog::load(self.location()).await.unwrap()
    }
}

/// All that a snapshot of a machine has.
#[derive(Clone, Default)]
pub struct Image {
    pub node: u64,
    pub is_only_voter: bool,
    /// From entry 1 on, including what was purged.
    pub entries: Vec<LoggedEntry>,
    pub purged: u64,
    pub header: StateHeader,
    pub archiver: Option<LogArchiver>,
    /// The entry at which it last found a gap.
    pub gap: u64,
    pub needs_backup: bool,
    pub clock_ahead_ms: i64,
    /// For how long it has had no entry.
    pub lag_ms: i64,
}

impl LocalLog for Image {
    fn node(&self) -> u64 {
        self.node
    }

    fn writer(&self) -> String {
        format!("machine {}", self.node)
    }

    fn is_only_voter(&self) -> bool {
        self.is_only_voter
    }

    fn now(&self) -> Timestamp {
        Timestamp(self.header.state_time + self.lag_ms)
    }

    fn header(&self) -> StateHeader {
        self.header.clone()
    }

    fn first(&self) -> u64 {
        self.purged + 1
    }

    fn last(&self) -> io::Result<u64> {
        Ok(self.entries.len() as u64)
    }

    fn read(&self, from: u64) -> io::Result<Vec<LoggedEntry>> {
        Ok(self
            .entries
            .iter()
            .skip(from.max(self.first()) as usize - 1)
            .take(FILE_ENTRIES)
            .cloned()
            .collect())
    }
}

impl Image {
    pub fn log(&self) -> Arc<dyn LocalLog> {
        Arc::new(self.clone())
    }

    pub fn end(&self) -> HistoryPoint {
        HistoryPoint::of(&self.header).unwrap()
    }

    pub fn has(&self, point: HistoryPoint) -> bool {
        self.entries
            .get(..point.index as usize)
            .is_some_and(|entries| HistoryPoint::default().after(entries) == point)
    }

    /// One run of the job that archives the log.
    pub async fn archive(&mut self, location: &BackupLocation, may_wait: bool) -> Result<(), BackupError> {
        let log = self.log();
        let mut findings = ArchiveFindings::default();
        let upload = async {
            let mut archiver = match self.archiver.take() {
                Some(archiver) if !archiver.has_lost_last_file().await? => archiver,
                _ => LogArchiver::for_log(location, &log, &mut findings).await?,
            };
            archiver.catch_up(&log, may_wait, &mut findings).await?;
            Ok::<_, BackupError>(archiver)
        };
        let result = Box::pin(upload).await;

        if findings.gap.is_some() {
            self.gap = self.header.index;
            self.needs_backup = true;
        }
        self.archiver = Some(result?);
        Ok(())
    }

    /// The decision at a start. The crash before it has lost all the applied state.
    pub async fn missing_writes(
        &self,
        location: &BackupLocation,
    ) -> Result<Option<MissingWrites>, BackupError> {
        let flushed = HistoryPoint::default().after(&self.entries[..self.purged as usize]);
        let header =
            StateHeader { index: flushed.index, meta: flushed.hash.to_meta(), ..StateHeader::default() };
        let log = Image { header, ..self.clone() }.log();
        backup::missing_writes(location, &log, backup::log_end(&log).await?).await
    }
}

pub struct Machine {
    pub image: Image,
    pub check: ForkCheck,
    pub is_forked: bool,
    store: Store,
}

impl Machine {
    /// A single voter at the last level without identities.
    pub fn legacy() -> Machine {
        let mut machine = Machine::resume(&Image { node: 1, is_only_voter: true, ..Image::default() });
        let repository = RepositoryCreate {
            name: "main".into(),
            roid_suffix: "LAB".into(),
            documentation_addresses: true,
            still_clock: false,
            is_dev: false,
        };
        let raise = LevelRaise { to: HISTORY_IDENTITY_SINCE - 1 };
        machine.run(START, Actor::System, Command::LevelRaise(raise));
        machine.run(START, Actor::System, Command::RepositoryCreate(repository));
        machine
    }

    /// Runs a snapshot with its memory.
    pub fn resume(image: &Image) -> Machine {
        let mut machine = Machine {
            image: Image { entries: Vec::new(), header: StateHeader::default(), ..image.clone() },
            check: ForkCheck::default(),
            is_forked: false,
            store: Store::memory(tables::ALL),
        };
        image.entries.iter().for_each(|(_, entry)| machine.apply(entry.clone()));
        machine
    }

    /// Forgets what was in memory, and wins an election.
    pub fn restart(&mut self) {
        self.image.archiver = None;
        self.check = ForkCheck::default();
        self.is_forked = false;
        self.apply(None);
    }

    pub fn raise_level(&mut self, now: i64) {
        self.run(now, Actor::System, Command::LevelRaise(LevelRaise { to: HISTORY_IDENTITY_SINCE }));
        self.image.needs_backup = true;
    }

    /// A write of staff. Different numbers give different states.
    pub fn write(&mut self, now: i64, number: u64) {
        let allocate = NodeAllocate { role: NodeRole::Edge, at_least: 2 * number };
        self.run(now, Actor::operator("test"), Command::NodeAllocate(allocate));
    }

    pub fn set_hold(&mut self, now: i64, is_on: bool) {
        self.run(now, Actor::operator("test"), Command::RestoreHold(RestoreHold { is_on }));
    }

    /// All machines have the same key.
    pub fn marker(&self) -> ClusterMarker {
        ClusterMarker::new(&self.store.view(), &[[7; 8]]).unwrap()
    }

    pub fn heartbeat(&mut self, now: i64) {
        self.run(now, Actor::System, Command::Heartbeat);
    }

    /// Copies hand out the same svTRIDs, as they do if they share their memory.
    fn run(&mut self, now: i64, by: Actor, command: Command) {
        let at = Timestamp(now + self.image.clock_ahead_ms);
        let svtrid = SvTrid { node: 1, boot: 7, seq: self.image.header.index };
        self.apply(Some(StampedRequest {
            at,
            request: Request { svtrid, issued: at, by, command, credential: None }.into(),
        }));
    }

    fn apply(&mut self, entry: Option<StampedRequest>) {
        let index = self.image.header.index + 1;
        let meta = self.image.end().hash.after(index, entry.as_ref()).to_meta();
        self.image.entries.push((index, entry.clone()));
        apply_batch(&self.store, &[CommittedEntry { index, meta, entry }]).unwrap();
        self.image.header = self.store.view().header().clone();
    }

    pub async fn back_up(&mut self, location: &BackupLocation) -> Result<(), BackupError> {
        raft::flush_store(&self.store)?;
        let source =
            BackupSource::new(self.store.snapshot(), owner(), [&self.store.view(), &self.store.view()])?;
        LogArchiver::prepare_backup(location, &self.image.log()).await?;
        backup::create(location, source).await?;
        self.image.needs_backup = false;
        Ok(())
    }

    /// The periodic check. Returns whether it reports a fork.
    pub async fn finds_fork(&mut self, location: &BackupLocation) -> Result<bool, BackupError> {
        let catalog = BackupCatalog::load(location.clone()).await?;
        let is_forked = self.check.run(&catalog, &self.image.log()).await?.fork.is_some();
        if is_forked && !self.is_forked {
            self.image.needs_backup = true;
            self.image.archiver = None;
        }
        self.is_forked = is_forked;
        Ok(is_forked)
    }
}

/// What tells two states apart.
pub type StateKey = (u64, i64, u128);

pub fn key(header: &StateHeader) -> StateKey {
    (header.index, header.state_time, header.digest)
}

/// A restore without the new cluster.
pub async fn load(
    bucket: &Bucket,
    history: Option<HistoryPoint>,
    at: Option<Timestamp>,
) -> Result<StateKey, BackupError> {
    let catalog = bucket.catalog().await.follow(history).await?;
    let store = Arc::new(Store::memory(tables::ALL));
    backup::load_state(&catalog, at, &store).await?;
    Ok(key(store.view().header()))
}

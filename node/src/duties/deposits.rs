//! Takes each deposit through its steps: start, pack, upload under temporary names, stage, rename, deliver.
//! `registry::duties::DeliveryRecord` explains why a failover can't mix two attempts.

use super::{
    DeliveryError, SPEC, open_deposits,
    pack_deposit::{DepositOrder, PackedDeposit},
};
use crate::{
    confirmed_time,
    consensus::may_act_externally,
    jobs::{JobError, Jobs},
};
use ::delivery::{
    ryde::Packing,
    sftp::{Listing, SftpDirectory, Upload},
};
use escrow::DepositName;
use job::JobProgress;
use openpgp::{PublicKey, SecretKey};
use operations::duties::DestinationCredentials;
use registry::{
    Timestamp,
    duties::{
        DeliveredFile, Delivery, DeliveryId, DeliveryState, DeliveryStep, Destination, Endpoint, PARTS_MAX,
        SftpEndpoint,
    },
};
use std::{
    fs, io,
    path::{Path, PathBuf},
    sync::Arc,
    time::Duration,
};
use storage::Read;

/// How many steps one run takes for one deposit. Three are usual; a new revision needs two more.
const STEPS_MAX: usize = 8;

/// A private folder, until it is dropped.
struct WorkFolder(PathBuf);

impl WorkFolder {
    fn create(parent: &Path) -> io::Result<WorkFolder> {
        let path = parent.join(format!("{:016x}", random::u64()));
        durable::create_private_dir_all(&path)?;
        Ok(WorkFolder(path))
    }
}

impl Drop for WorkFolder {
    fn drop(&mut self) {
        // the next start removes what stays
        let _ = fs::remove_dir_all(&self.0);
    }
}

/// A packed deposit. It is kept, so that a retry sends the same bytes.
struct Spooled {
    id: DeliveryId,
    attempt: u32,
    /// A change of keys or part size needs new files.
    packed_for: PackedFor,
    folder: WorkFolder,
    deposit: PackedDeposit,
}

impl Spooled {
    async fn is_intact(&self) -> bool {
        let folder = self.folder.0.clone();
        let files = self.deposit.files.clone();
        let check = move || files.iter().all(|file| file.is_intact(&folder));
        tokio::task::spawn_blocking(check).await.unwrap_or(false)
    }
}

type PackedFor = (String, String, Option<u64>, bool);

/// A destination with its credentials.
struct Server {
    sftp: SftpEndpoint,
    credentials: DestinationCredentials,
}

impl Server {
    fn directory<'a>(&'a self, folder: &'a WorkFolder) -> SftpDirectory<'a> {
        let SftpEndpoint { host, port, user, directory, host_keys, .. } = &self.sftp;
        let identity = self.credentials.ssh_key.expose();
        SftpDirectory { host, port: *port, user, directory, host_keys, identity, work_folder: &folder.0 }
    }

    fn packed_for(&self) -> PackedFor {
        let sftp = &self.sftp;
        (sftp.recipient_key.clone(), sftp.signer_fingerprint.clone(), sftp.part_bytes, sftp.armors_signatures)
    }
}

struct Depositor {
    jobs: Jobs,
    folder: PathBuf,
    progress: JobProgress,
    spooled: Vec<Spooled>,
    /// Deposits whose state of midnight failed the verification. The current state may have been repaired.
    invalid: Vec<DeliveryId>,
}

impl Jobs {
    /// Runs until the task is dropped.
    pub(super) async fn send_deposits(self, folder: PathBuf) {
        // what an earlier process left belongs to an attempt that is over
        let _ = fs::remove_dir_all(&folder);
        let mut job = self.outgoing_job("deposits", SPEC);
        let progress = job.progress();
        let mut depositor =
            Depositor { jobs: self, folder, progress, spooled: Vec::new(), invalid: Vec::new() };
        loop {
            job.wait().await;
            job.run(Box::pin(depositor.send_open())).await;
            if !may_act_externally(&depositor.jobs.cluster) {
                depositor.spooled.clear();
            }
        }
    }
}

impl Depositor {
    /// One TLD's failure doesn't stop the others.
    async fn send_open(&mut self) -> Result<(), DeliveryError> {
        let open = open_deposits(&self.jobs.cluster.store().view())?;
        self.spooled.retain(|spooled| open.contains(&spooled.id));
        self.invalid.retain(|id| open.contains(id));
        let mut result = Ok(());
        for id in open {
            if let Err(cause) = self.send(&id).await {
                result = result.and(Err(self.jobs.record_failure(&id, cause).await));
            }
        }
        result
    }

    async fn send(&mut self, id: &DeliveryId) -> Result<(), DeliveryError> {
        let Some((destination, credentials)) = self.jobs.destination(&id.tld, id.kind.channel())? else {
            return Ok(());
        };
        let previous =
            DeliveryId { period: id.kind.period_at(&destination, id.period.plus_ms(-1)), ..id.clone() };
        let Destination { endpoint: Endpoint::Sftp(sftp), .. } = destination else { return Ok(()) };
        let server = Server { sftp: *sftp, credentials };

        // a failover just before midnight may have left it half renamed
        if let Some(record) = self.load(&previous)?.filter(|record| record.state == DeliveryState::Staged)
            && let Err(error) = self.publish(&previous, &record, &server).await
        {
            tracing::warn!(id = %previous, %error, "an earlier deposit could not be completed");
        }

        for _ in 0..STEPS_MAX {
            self.progress.report();

            // The record is read again at each step, because the last step or another leader may have changed it.
            let record = self.load(id)?.unwrap_or_default();
            let is_current =
                |it: &Spooled| it.attempt == record.attempt && it.packed_for == server.packed_for();
            self.spooled.retain(|spooled| spooled.id != *id || is_current(spooled));

            let revision = match (record.state, self.spooled.iter().find(|spooled| spooled.id == *id)) {
                (DeliveryState::Delivered | DeliveryState::Rejected, _) => return Ok(()),
                (DeliveryState::Staged, _) => {
                    let is_delivered = self.publish(id, &record, &server).await?;
                    (!is_delivered).then_some(record.revision.saturating_add(1))
                }
                (_, Some(spooled)) => self.upload(spooled, &server).await?,
                (_, None) => Some(record.revision),
            };

            if let Some(revision) = revision
                && !self.start(id, &record, revision, &server).await?
            {
                return Ok(());
            }
        }

        Err(DeliveryError::Unsettled)
    }

    fn load(&self, id: &DeliveryId) -> Result<Option<Delivery>, DeliveryError> {
        Ok(id.load(&self.jobs.cluster.store().view())?)
    }

    /// Begins the next attempt and packs it. `false`: its period has just ended.
    async fn start(
        &mut self,
        id: &DeliveryId,
        record: &Delivery,
        revision: u16,
        server: &Server,
    ) -> Result<bool, DeliveryError> {
        let attempt = record.attempt;
        let cluster = &self.jobs.cluster;
        let current = cluster.store().view();
        if !open_deposits(&current)?.contains(id) {
            return Ok(false);
        }

        // A deposit that is sent again has the current state, even if that of midnight has not been released yet.
        let is_resend = record.revision > 0 && record.watermark != Some(id.period);
        let now = Timestamp(current.header().state_time);
        let kept = cluster.midnight().get().filter(|(at, view)| {
            let has_tld = matches!(registry::tld::by_name(view, &id.tld), Ok(Some(_)));
            *at == id.period && has_tld && !is_resend && !self.invalid.contains(id)
        });
        let (watermark, view) = kept.unwrap_or((now, current));

        let packing = Packing {
            recipient: PublicKey::parse(server.sftp.recipient_key.as_bytes())?,
            signer: SecretKey::parse(server.credentials.signing_key.expose().as_bytes(), "")?,
            part_bytes: server.sftp.part_bytes.unwrap_or(u64::MAX),
            // The record has room for two files a part, and the report needs one.
            parts_max: PARTS_MAX - 1,
            armors_signatures: server.sftp.armors_signatures,
        };

        self.jobs.record(id, attempt, DeliveryStep::Start { revision, watermark }).await?;
        tracing::info!(%id, revision, %watermark, "writing a deposit");

        let folder = WorkFolder::create(&self.folder)?;

        // The thread has only a weak reference, which tells it to stop once this function has returned.
        let is_wanted = Arc::new(());
        let order = DepositOrder {
            id: id.clone(),
            revision,
            view,
            watermark,
            now: confirmed_time::now(cluster),
            keys: self.jobs.key_ring.keys().clone(),
            rdap_url: self.jobs.rdap_url.clone(),
            packing,
            folder: folder.0.clone(),
            progress: self.progress.clone(),
            is_wanted: Arc::downgrade(&is_wanted),
        };

        // Packing lowers the priority of its thread for good, so it can't use the shared pool.
        let (done, packed) = tokio::sync::oneshot::channel();
        std::thread::Builder::new().name("deposit".into()).spawn(move || drop(done.send(order.pack())))?;
        let packed = async { packed.await.map_err(|_| io::Error::other("its thread panicked"))? };
        let deposit = self.while_leading(packed, false).await;

        // The midnight view would fail again, so the next attempt must use the current state.
        if matches!(deposit, Err(DeliveryError::Invalid(_))) && !self.invalid.contains(id) {
            self.invalid.push(id.clone());
        }

        let attempt = attempt.saturating_add(1);
        let packed_for = server.packed_for();
        self.spooled.push(Spooled { id: id.clone(), attempt, packed_for, folder, deposit: deposit? });
        Ok(true)
    }

    /// Uploads the files under temporary names, records them as staged, and returns `None`.
    ///
    /// If the server already has this revision or a later one, uploads nothing and returns the next free revision.
    async fn upload(&self, spooled: &Spooled, server: &Server) -> Result<Option<u16>, DeliveryError> {
        let directory = server.directory(&spooled.folder);
        let PackedDeposit { name, files, report, warnings } = &spooled.deposit;
        let listing = directory.list().await?;

        // Another cluster may have delivered for this day, such as the one from which this one was restored.
        // The revision is part of the deposit's content, so the caller has to pack it again.
        if let Some(latest) = latest_revision(&listing, name)
            && latest >= name.revision
        {
            return Ok(Some(u16::try_from(latest.saturating_add(1)).unwrap_or(u16::MAX)));
        }

        // Remove only the files of earlier attempts: a former leader that wakes up must not remove its successor's.
        let obsolete: Vec<&str> = listing
            .keys()
            .map(String::as_str)
            .filter(|file| is_from_earlier_attempt(file, name, spooled.attempt))
            .collect();
        let uploads: Vec<Upload<'_>> = files
            .iter()
            .map(|file| Upload {
                local: &file.name,
                remote: temporary(&file.name, spooled.attempt),
                bytes: file.bytes,
            })
            .collect();
        let uploaded =
            self.while_leading(async { Ok(directory.upload(&obsolete, &uploads).await?) }, true).await;

        // The files may have waited on the disk for hours. Damage can also be why the upload failed.
        if !spooled.is_intact().await {
            tracing::warn!(id = %spooled.id, "a packed deposit was damaged on the disk, and is packed again");
            return Ok(Some(u16::try_from(name.revision).unwrap_or(u16::MAX)));
        }
        uploaded?;

        // Stage only after the upload is complete: from then on, any leader may give the files their final names.
        let files = files.iter().map(|it| DeliveredFile {
            name: it.name.clone(),
            bytes: it.bytes,
            sha256: it.sha256,
        });
        let stage = DeliveryStep::Stage {
            files: files.collect(),
            report: report.clone(),
            warnings: warnings.clone(),
        };
        self.jobs.record(&spooled.id, spooled.attempt, stage).await?;
        Ok(None)
    }

    /// Gives the staged files their final names, signatures last. `false`: the server no longer has all of them.
    async fn publish(
        &self,
        id: &DeliveryId,
        record: &Delivery,
        server: &Server,
    ) -> Result<bool, DeliveryError> {
        let folder = WorkFolder::create(&self.folder)?;
        let directory = server.directory(&folder);
        let Some(renames) = renames(record, &directory.list().await?) else { return Ok(false) };
        if !renames.is_empty() {
            self.while_leading(async { Ok(directory.rename(&renames).await?) }, true).await?;
        }
        let message = Endpoint::Sftp(Box::new(server.sftp.clone())).to_string();
        self.jobs.record(id, record.attempt, DeliveryStep::Deliver { code: None, message }).await?;
        tracing::info!(%id, revision = record.revision, "a deposit is delivered");
        Ok(true)
    }

    /// Drops `work` when this node no longer leads. With `has_deadline`, waiting for it counts as progress.
    async fn while_leading<T>(
        &self,
        work: impl Future<Output = Result<T, DeliveryError>>,
        has_deadline: bool,
    ) -> Result<T, DeliveryError> {
        let deposed = async {
            while may_act_externally(&self.jobs.cluster) {
                tokio::time::sleep(Duration::from_millis(250)).await;
                if has_deadline {
                    self.progress.report();
                }
            }
        };
        tokio::select! {
            biased;
            () = deposed => Err(JobError::LostLeadership.into()),
            result = work => result,
        }
    }
}

fn temporary(name: &str, attempt: u32) -> String {
    format!("{name}.{attempt}.part")
}

/// Parses a final file name, if it has the TLD and the kind of `deposit`.
fn parse_in_series(file: &str, deposit: &DepositName) -> Option<DepositName> {
    let stem = [".ryde", ".sig", ".rep"].into_iter().find_map(|extension| file.strip_suffix(extension))?;
    DepositName::parse(stem).filter(|other| other.tld == deposit.tld && other.kind == deposit.kind)
}

/// The highest revision that the server has under a final name, for the TLD, kind and date of `deposit`.
fn latest_revision(listing: &Listing, deposit: &DepositName) -> Option<u32> {
    listing
        .keys()
        .filter_map(|file| parse_in_series(file, deposit))
        .filter(|other| other.date == deposit.date)
        .map(|other| other.revision)
        .max()
}

/// Whether `file` is a [`temporary`] file for the TLD and kind of `deposit`, from an earlier day or from an earlier
/// attempt on the same day.
fn is_from_earlier_attempt(file: &str, deposit: &DepositName, attempt: u32) -> bool {
    let Some((name, number)) = file.strip_suffix(".part").and_then(|rest| rest.rsplit_once('.')) else {
        return false;
    };
    let Some(other) = parse_in_series(name, deposit) else { return false };
    number.parse::<u32>().is_ok_and(|number| (&other.date, number) < (&deposit.date, attempt))
}

/// The renames that are still to do. `None`: a file is there under neither name.
fn renames<'r>(record: &'r Delivery, listing: &Listing) -> Option<Vec<(String, &'r str)>> {
    let mut renames = Vec::new();
    for file in &record.files {
        let temporary = temporary(&file.name, record.attempt);
        if listing.get(&temporary) == Some(&file.bytes) {
            renames.push((temporary, file.name.as_str()));
        } else if listing.get(&file.name) != Some(&file.bytes) {
            return None;
        }
    }
    Some(renames)
}

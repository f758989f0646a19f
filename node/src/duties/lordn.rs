//! Sends LORDN files to the Trademark Clearinghouse, and records their logs. `registry::clearinghouse::lordn` explains why a
//! failover loses no line.

use super::{DeliveryError, SPEC};
use crate::jobs::Jobs;
use ::delivery::tmdb::{Login, Upload};
use job::JobProgress;
use registry::{
    Command,
    clearinghouse::lordn::{
        self, LordnCreate, LordnFile, LordnKind, LordnQueue, LordnRecord, LordnState, LordnStep,
    },
    duties::{self, Channel, DeliveryStep, Destination, Endpoint},
    view::state_time,
};
use std::{
    collections::BTreeMap,
    time::{Duration, Instant},
};
use storage::{StorageError, View};

const JOB: &str = "tmch-lordn";
/// A TLD may ask for one log a minute (RFC 9361 section 6.3.1).
const POLL_PAUSE: Duration = Duration::from_mins(1);

/// A real TLD's last request for a log.
struct LastPoll {
    at: Instant,
    kind: LordnKind,
}

/// The queues that have an account, by their real TLD. The one whose last file is the oldest comes first, so that zones
/// which don't share their files yet take turns.
fn queues_by_tld(view: &View) -> Result<BTreeMap<String, Vec<LordnQueue>>, StorageError> {
    let mut all = BTreeMap::new();
    for (zone, channel, _) in duties::destinations(view)? {
        if channel != Channel::Tmdb {
            continue;
        }

        let mut queues = Vec::new();
        for own in LordnQueue::both(&zone) {
            for queue in own.in_all_zones(view)? {
                if queue.account_zone(view)?.is_some() {
                    queues.push((queue.newest_file(view)?.map(|file| file.created), queue));
                }
            }
        }
        queues.sort_by_key(|(created, _)| *created);
        all.insert(lordn::real_tld(&zone).to_owned(), queues.into_iter().map(|(_, queue)| queue).collect());
    }
    Ok(all)
}

impl Jobs {
    /// Runs until the task is dropped.
    pub(super) async fn send_lordn(self) {
        let mut job = self.outgoing_job(JOB, SPEC);
        let progress = job.progress();
        let mut polls = BTreeMap::new();
        loop {
            if job.wait().await.was_interrupted {
                polls.clear();
            }
            job.run(Box::pin(self.advance_lordn_queues(&mut polls, &progress))).await;
        }
    }

    async fn advance_lordn_queues(
        &self,
        polls: &mut BTreeMap<String, LastPoll>,
        progress: &JobProgress,
    ) -> Result<(), DeliveryError> {
        let all = queues_by_tld(&self.cluster.store().view())?;

        let mut result = Ok(());
        for (tld, mut queues) in all {
            // Another leader may just have asked.
            let last = polls.entry(tld).or_insert(LastPoll { at: Instant::now(), kind: LordnKind::Claims });
            // The two kinds take turns.
            queues.sort_by_key(|queue| queue.kind == last.kind);
            for queue in queues {
                if let Err(cause) = self.advance_lordn_queue(&queue, last).await {
                    result =
                        result.and(Err(DeliveryError::Of { id: queue.to_string(), cause: Box::new(cause) }));
                }
                progress.report();
            }
        }
        result
    }

    async fn advance_lordn_queue(
        &self,
        queue: &LordnQueue,
        last: &mut LastPoll,
    ) -> Result<(), DeliveryError> {
        let is_due = {
            let view = self.cluster.store().view();
            lordn::is_due(&view, queue, state_time(&view))?
        };
        if is_due {
            self.submit_step(Command::LordnCreate(LordnCreate { queue: queue.clone() })).await?;
        }

        let newest = queue.newest_file(&self.cluster.store().view())?;
        let Some(file) = newest.filter(|file| file.state.is_open()) else { return Ok(()) };
        let is_poll = file.state != LordnState::Created;
        if is_poll && last.at.elapsed() < self.job_registry.scale(JOB, POLL_PAUSE) {
            return Ok(());
        }
        let result = self.next_lordn_step(queue, &file).await;
        if is_poll {
            *last = LastPoll { at: Instant::now(), kind: queue.kind };
        }

        let step = match &result {
            Ok(step) => step.clone(),
            Err(cause) => {
                let error = DeliveryStep::kept_text(&cause.to_string());
                (file.error.as_ref() != Some(&error)).then_some(LordnStep::Fail { error })
            }
        };
        if let Some(step) = step {
            let record = LordnRecord { queue: queue.clone(), created: file.created, step };
            self.submit_step(Command::LordnRecord(Box::new(record))).await?;
        }
        result.map(drop)
    }

    /// Uploads the file, or asks for its log. `None`: there is nothing new.
    async fn next_lordn_step(
        &self,
        queue: &LordnQueue,
        file: &LordnFile,
    ) -> Result<Option<LordnStep>, DeliveryError> {
        let account = queue.account_zone(&self.cluster.store().view())?;
        let Some(account) = account else { return Ok(None) };
        let Some((Destination { endpoint: Endpoint::Api(api), .. }, credentials)) =
            self.destination(&account, Channel::Tmdb)?
        else {
            return Ok(None);
        };
        let login = Login { user: &api.user, password: credentials.password.expose() };
        let url = format!("{}/LORDN/{}/{}", api.url, lordn::real_tld(&queue.tld), queue.kind.as_str());
        let client = self.tmdb_client(JOB)?;

        if let LordnState::Uploaded { transaction } = &file.state {
            return Ok(match client.log(&url, &login, transaction).await? {
                Some(log) => Some(tmch::lordn::parse_log(&log, file)?),
                // Recording the upload again clears the error of an earlier request.
                None => file.error.is_some().then(|| LordnStep::Upload { transaction: transaction.clone() }),
            });
        }

        let text = queue.text(&self.cluster.store().view(), file.created)?.unwrap_or_default();
        Ok(Some(match client.upload(&url, &login, &text).await? {
            Upload::Received { transaction } => LordnStep::Upload { transaction },
            Upload::Malformed { message } => LordnStep::Close {
                is_accepted: false,
                receipt: DeliveryStep::kept_text(&message),
                codes: BTreeMap::new(),
            },
        }))
    }
}

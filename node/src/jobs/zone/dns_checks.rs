//! Every node watches the zones' servers. The leader also scans the delegations.

use crate::{
    consensus::{RaftNode, may_act_externally},
    jobs::Jobs,
};
use config::DnsChecksConfig;
use dns::checks::{CheckError, CheckResult, CheckSettings, Scanner, ZoneWatch, now_s};
use futures_util::FutureExt;
use job::{JobProgress, JobSpec};
use operations::zone::DelegationCheckError;
use parking_lot::Mutex;
use registry::{
    Backend, DomainName, MINUTE_MS, RegistrarId, SvTridGenerator,
    zone::{self, CdsApply, ScanProgress, ScanTarget, SigningStatus},
};
use std::{
    collections::{BTreeMap, BTreeSet},
    panic::AssertUnwindSafe,
    sync::{
        Arc,
        atomic::{AtomicI64, Ordering},
    },
    time::Duration,
};

/// How many checks the users of one registrar, or all staff, can request from a node in a minute.
const CHECKS_PER_MINUTE: u32 = 30;
/// The longest time for a check that a user waits for.
const CHECK_TIMEOUT: Duration = Duration::from_secs(25);
/// How old this node's data may be for a comparison with the zones' servers.
const DATA_AGE_MAX: Duration = Duration::from_secs(5);
/// How soon an unknown server that has the newest version is compared, and how often between two rounds.
const UNKNOWN_POLL_EVERY: Duration = Duration::from_millis(500);
const EXTRA_SAMPLES_MAX: u32 = 2;
/// How long a round may be without progress, and how long an extra sample may take.
const WATCH_DEADLINE: Duration = Duration::from_mins(5);
/// Silent servers can fill all places for a while.
const SCAN: JobSpec = JobSpec { deadline: Duration::from_mins(10), ..JobSpec::DEFAULT };

pub struct DnsChecks {
    pub zones: ZoneWatch,
    pub secondaries: Arc<dns::SecondaryMonitor>,
    scanner: Arc<Scanner<RaftNode>>,
    cluster: RaftNode,
    config: DnsChecksConfig,
    /// The present minute, and the checks that were requested in it.
    requested: Mutex<(u64, BTreeMap<Option<RegistrarId>, u32>)>,
    /// The minute in which the due retries were last looked for.
    retried_minute: AtomicI64,
}

impl DnsChecks {
    pub fn new(config: &DnsChecksConfig, cluster: &RaftNode, svtrids: Arc<SvTridGenerator>) -> DnsChecks {
        let settings = CheckSettings {
            resolver: config.resolver,
            allowed_networks: config.allow_networks.clone(),
            port: u16::try_from(config.port).unwrap_or_default(),
        };
        DnsChecks {
            zones: ZoneWatch::new(settings.clone(), config.expiry_warning_s),
            secondaries: Arc::default(),
            scanner: Arc::new(Scanner::new(settings, cluster.clone(), svtrids)),
            cluster: cluster.clone(),
            config: config.clone(),
            requested: Mutex::default(),
            retried_minute: AtomicI64::default(),
        }
    }

    pub fn has_resolver(&self) -> bool {
        self.config.resolver.is_some()
    }

    /// Checks all zones. Returns the DS changes that zones inside other ones ask for.
    pub async fn check_zones(&self, done: &(dyn Fn() + Sync)) -> Result<Vec<CdsApply>, CheckError> {
        let zones = self.zones.prepare(&self.cluster.store().view())?;
        Ok(self.zones.check(zones, done).await)
    }

    /// Checks a domain for a registrar's user, or for staff.
    pub async fn check_domain(
        &self,
        by: Option<RegistrarId>,
        target: &ScanTarget,
    ) -> Result<CheckResult, DelegationCheckError> {
        if !self.has_resolver() {
            return Err(DelegationCheckError::NoResolver);
        }
        if !self.admits(by) {
            return Err(DelegationCheckError::TooMany);
        }
        let result = tokio::time::timeout(CHECK_TIMEOUT, Box::pin(self.scanner.check_now(target))).await;
        result
            .map_err(|late| DelegationCheckError::Failed(late.into()))?
            .map_err(|error| DelegationCheckError::Failed(error.into()))
    }

    fn admits(&self, by: Option<RegistrarId>) -> bool {
        let mut requested = self.requested.lock();
        let minute = now_s() / 60;
        if requested.0 != minute {
            *requested = (minute, BTreeMap::new());
        }
        let count = requested.1.entry(by).or_default();
        *count = count.saturating_add(1);
        *count <= CHECKS_PER_MINUTE
    }

    async fn watch(&self, progress: &JobProgress) -> Result<(), CheckError> {
        for request in self.check_zones(&|| progress.report()).await? {
            if may_act_on_checks(&self.cluster) {
                self.scanner.apply(request).await?;
            }
        }

        self.compare_samples(&|_| true, &|| progress.report()).await
    }

    async fn compare_samples(
        &self,
        is_due: &(dyn Fn(&DomainName) -> bool + Sync),
        done: &(dyn Fn() + Sync),
    ) -> Result<(), CheckError> {
        // A node that is behind would blame the servers for its own old data. It keeps its reports, and vouches for none.
        let is_behind = self.is_behind();
        let is_compared = |zone: &DomainName| !is_behind && is_due(zone);
        let mut samples = self.zones.compare_samples(self.cluster.store(), &is_compared, done).await?;
        if is_behind {
            samples.matching.clear();
        }
        self.secondaries.set_samples(samples);
        Ok(())
    }

    fn is_behind(&self) -> bool {
        self.cluster.data_age().age > DATA_AGE_MAX
    }

    /// Runs between two rounds, so that a server that is new or back isn't unknown until the next one.
    async fn compare_unknown_servers(&self) {
        let mut attempts = BTreeMap::new();
        loop {
            tokio::time::sleep(UNKNOWN_POLL_EVERY).await;
            // It would compare nothing, and use up the attempts.
            if self.is_behind() {
                continue;
            }

            let mut due = BTreeSet::new();
            for server in self.secondaries.statuses() {
                let count = attempts.entry((server.zone.clone(), server.at)).or_insert(0);
                if server.is_unchecked
                    && server.behind.is_none()
                    && server.error.is_none()
                    && *count < EXTRA_SAMPLES_MAX
                {
                    *count += 1;
                    due.insert(server.zone);
                }
            }

            if !due.is_empty() {
                // The next round reports an error, a panic or a timeout that lasts.
                let compare = async { self.compare_samples(&|zone| due.contains(zone), &|| ()).await.ok() };
                let _ = tokio::time::timeout(WATCH_DEADLINE, AssertUnwindSafe(compare).catch_unwind()).await;
            }
        }
    }

    /// Retries the requests that wait. Then continues the scan that is running, or starts one if it is due.
    async fn scan(&self, progress: &JobProgress) -> Result<(), CheckError> {
        let goes_on = || {
            progress.report();
            may_act_on_checks(&self.cluster)
        };
        let minute = Backend::now(&self.cluster).0 / MINUTE_MS;
        if self.retried_minute.swap(minute, Ordering::Relaxed) != minute {
            self.scanner.retry_due(self.config.scan_rate, &goes_on).await?;
        }

        let last = zone::scan_progress(&self.cluster.store().view())?;
        let start = match last {
            Some(running) if running.finished_s.is_none() => running,
            Some(done) if now_s().abs_diff(done.started_s) < u64::from(self.config.scan_every_s) => {
                return Ok(());
            }
            _ => ScanProgress { started_s: now_s(), ..ScanProgress::default() },
        };
        self.scanner.sweep(start, self.config.scan_rate, &goes_on).await
    }
}

/// Signatures and TTLs are judged by the wall clock. While that is in doubt, no DS record changes and nobody is notified.
fn may_act_on_checks(cluster: &RaftNode) -> bool {
    may_act_externally(cluster) && !cluster.check_clock().is_wrong()
}

impl Jobs {
    /// Runs until the task is dropped. A zone with a problem doesn't fail the job, because it has its own alerts.
    pub async fn watch_signed_zones(self) {
        let every = Duration::from_secs(self.dns_checks.config.watch_every_s.into());
        let mut job = self
            .job_registry
            .register("dnssec-watch", JobSpec { every, deadline: WATCH_DEADLINE, ..JobSpec::DEFAULT });
        let progress = job.progress();
        // by then the node has applied its log
        job.next_in(every.min(Duration::from_secs(5)));
        loop {
            tokio::select! {
                _ = job.wait() => {}
                () = Box::pin(self.dns_checks.compare_unknown_servers()) => {}
            }
            job.run(Box::pin(self.dns_checks.watch(&progress))).await;
            // somebody who is setting up a signer waits for the result
            let is_starting = |status: &SigningStatus| status.keys.is_empty() && !status.problems.is_empty();
            if self.dns_checks.zones.statuses().iter().any(is_starting) {
                job.next_in(every.min(Duration::from_secs(10)));
            }
        }
    }

    /// Runs until the task is dropped. Works only on the leader, and only if a policy asks for it.
    pub async fn scan_delegations(self) {
        let cluster = self.cluster.clone();
        let is_wanted = move || {
            may_act_on_checks(&cluster) && zone::has_scanned_tlds(&cluster.store().view()).unwrap_or(true)
        };
        let mut job = self.job_registry.register("delegation-scan", SCAN).only_while(is_wanted);
        let progress = job.progress();
        loop {
            job.wait().await;
            job.run(Box::pin(self.dns_checks.scan(&progress))).await;
        }
    }
}

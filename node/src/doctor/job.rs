//! Runs the checks regularly, notifies staff of their failures, and exports the last result.

use super::JOB_NAME;
use crate::{consensus::may_act_externally, jobs::Jobs, metrics::zones::encode_family};
use config::ClusterFile;
use job::JobSpec;
use operations::{
    ApiError,
    doctor::{DoctorCheck, FailureWatch, last_doctor_report, run_doctor},
    shared_services::Services,
};
use prometheus_client::{collector::Collector, encoding::DescriptorEncoder, registry::Registry};
use registry::{Actor, Command, cluster::failures};
use std::{
    fmt,
    sync::Arc,
    time::{Duration, Instant},
};
use storage::Store;
use tokio::task::JoinSet;

const SPEC: JobSpec = JobSpec {
    every: Duration::from_mins(5),
    deadline: Duration::from_mins(10),
    retry: Duration::from_mins(1),
    retry_max: Duration::from_mins(5),
    grace: Duration::from_mins(25),
};

pub fn start(
    tasks: &mut JoinSet<()>,
    metrics: &mut Registry,
    file: &ClusterFile,
    jobs: &Jobs,
    services: &Arc<Services>,
) {
    let has_mail_server = file.mail.is_some();
    tasks.spawn(run_checks(jobs.clone(), services.clone(), has_mail_server));
    if let Some(path) = &file.heartbeat_url_file {
        tasks.spawn(super::heartbeat::run(jobs.clone(), file.resolve(path), has_mail_server));
    }
    let store = jobs.cluster.store().clone();
    metrics.register_collector(Box::new(DoctorCollector { services: services.clone(), store }));
}

/// Runs until the task is dropped. A finding doesn't fail the job, because findings have their own alert.
async fn run_checks(jobs: Jobs, services: Arc<Services>, has_mail_server: bool) {
    let every = jobs.job_registry.scale(JOB_NAME, SPEC.every);
    let mut job = jobs.job_registry.register(JOB_NAME, JobSpec { every, ..SPEC });
    let mut watch = FailureWatch::new(jobs.job_registry.speedup(JOB_NAME));

    // Without a mail server, the mails would wait until they are long outdated. Nodes can see the network differently,
    // so only the leader decides. The others watch too, so that a change of the leader doesn't begin the wait again.
    let is_notifying = || has_mail_server && may_act_externally(&jobs.cluster);
    loop {
        job.wait().await;
        let work = async {
            let report = Box::pin(run_doctor(&services, false)).await?;
            let notified = failures::notified(&jobs.cluster.store().view())?;
            if let Some(news) = watch.observe(&report, &notified, Instant::now())
                && is_notifying()
            {
                // It is refused below its feature level, or if another leader was faster.
                Box::pin(jobs.submit(Command::FailureNotify(Box::new(news)), Actor::System)).await?;
            }
            Ok::<(), ApiError>(())
        };
        job.run(work).await;
        if is_notifying() {
            job.next_in(watch.pause());
        }
    }
}

struct DoctorCollector {
    services: Arc<Services>,
    store: Arc<Store>,
}

impl fmt::Debug for DoctorCollector {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("DoctorCollector")
    }
}

impl Collector for DoctorCollector {
    fn encode(&self, mut encoder: DescriptorEncoder<'_>) -> fmt::Result {
        let report = last_doctor_report(&self.services, &self.store.view()).map_err(|_| fmt::Error)?;
        let findings = report.map(|report| report.findings).unwrap_or_default();

        let mut counts = Vec::new();
        for check in DoctorCheck::ALL.iter().map(|check| check.as_str()) {
            for status in ["ok", "warning", "failure", "unknown", "accepted"] {
                let count = findings.iter().filter(|it| it.check == check && it.state() == status).count();
                counts.push((vec![("check", check.to_owned()), ("status", status.to_owned())], count as f64));
            }
        }
        let help =
            "How many findings each check of doctor had in this node's last run; all 0 before the first";
        encode_family(&mut encoder, "namingo_doctor_findings", help, None, counts)
    }
}

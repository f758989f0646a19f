//! Runs the checks regularly, and exports the last result.

use crate::{jobs::Jobs, metrics::zones::encode_family};
use config::ConfiguredRole;
use job::{JobRegistry, JobSpec};
use operations::{DoctorCheck, Services, last_doctor_report, run_doctor};
use prometheus_client::{collector::Collector, encoding::DescriptorEncoder, registry::Registry};
use std::{fmt, sync::Arc, time::Duration};
use storage::Store;
use tokio::task::JoinSet;

const SPEC: JobSpec = JobSpec {
    every: Duration::from_mins(5),
    deadline: Duration::from_mins(10),
    retry: Duration::from_mins(1),
    retry_max: Duration::from_mins(5),
    grace: Duration::from_mins(25),
};

/// Does nothing on an edge, which may not ask other nodes.
pub fn start(
    tasks: &mut JoinSet<()>,
    metrics: &mut Registry,
    role: ConfiguredRole,
    jobs: &Jobs,
    services: &Arc<Services>,
) {
    if role.holds_keys() {
        tasks.spawn(run_checks(jobs.job_registry.clone(), services.clone()));
        let store = jobs.cluster.store().clone();
        metrics.register_collector(Box::new(DoctorCollector { services: services.clone(), store }));
    }
}

/// Runs until the task is dropped. A finding doesn't fail the job, because findings have their own alert.
async fn run_checks(job_registry: JobRegistry, services: Arc<Services>) {
    let every = job_registry.scale("doctor", SPEC.every);
    let mut job = job_registry.register("doctor", JobSpec { every, ..SPEC });
    loop {
        job.wait().await;
        job.run(Box::pin(run_doctor(&services, false))).await;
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

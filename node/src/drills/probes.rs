//! What a drill does as a user would, from before its fault until after it: it writes, and it queries.

use super::{
    query_probe::{QueryProbe, QueryTargets},
    write_probe::WriteProbe,
};
use crate::consensus::RaftNode;
use operations::DrillReport;
use registry::SvTridGenerator;
use std::{sync::Arc, time::Instant};

pub(super) struct Probes {
    began: Instant,
    pub(super) writes: WriteProbe,
    pub(super) queries: QueryProbe,
}

impl Probes {
    pub(super) fn start(cluster: &RaftNode, svtrids: &Arc<SvTridGenerator>, targets: QueryTargets) -> Probes {
        let began = Instant::now();
        Probes {
            began,
            writes: WriteProbe::start(cluster, svtrids, began),
            queries: QueryProbe::start(cluster, targets, began),
        }
    }

    /// The time on the report's axis.
    pub(super) fn now_ms(&self) -> u64 {
        self.began.elapsed().as_millis() as u64
    }

    pub(super) async fn finish(&mut self) {
        tokio::join!(self.writes.finish(), self.queries.finish());
    }

    pub(super) fn fill_report(&self, report: &mut DrillReport) {
        self.writes.fill_report(report);
        self.queries.fill_report(report);
    }
}

//! What a drill does as a user would, from before its fault until after it: it writes, and it queries. The probes don't
//! know which fault that is.

mod ledger;
mod queries;
mod writes;

use super::{host::DrillHost, public::QueryTargets};
pub use ledger::entries_after;
use operations::cluster::DrillReport;
use queries::QueryProbe;
use std::sync::Arc;
use tokio::time::Instant;
use writes::WriteProbe;

pub struct Probes {
    began: Instant,
    pub writes: WriteProbe,
    pub queries: QueryProbe,
}

impl Probes {
    pub fn start(host: &Arc<dyn DrillHost>, targets: QueryTargets) -> Probes {
        let began = Instant::now();
        Probes {
            began,
            writes: WriteProbe::start(host, began),
            queries: QueryProbe::start(host, targets, began),
        }
    }

    /// The time on the report's axis.
    pub fn now_ms(&self) -> u64 {
        self.began.elapsed().as_millis() as u64
    }

    pub async fn finish(&mut self) {
        tokio::join!(self.writes.finish(), self.queries.finish());
    }

    pub fn fill_report(&self, report: &mut DrillReport) {
        self.writes.fill_report(report);
        self.queries.fill_report(report);
    }
}

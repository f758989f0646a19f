//! Metrics of the signed zones, and of the scan of all delegations.

use crate::{
    jobs::DnsChecks,
    metrics::zones::{Labels, encode_family},
};
use prometheus_client::{collector::Collector, encoding::DescriptorEncoder, registry::Unit};
use registry::zone::{self, KeyRole, NextStep, ProblemKind, SigningStage, SigningStatus};
use std::{fmt, sync::Arc};
use storage::Store;

/// Reads the values when Prometheus asks for them.
pub struct DnssecCollector {
    pub store: Arc<Store>,
    pub checks: Arc<DnsChecks>,
}

impl fmt::Debug for DnssecCollector {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("DnssecCollector")
    }
}

fn sample(status: &SigningStatus, label: Option<(&'static str, &str)>, value: f64) -> (Labels, f64) {
    let more = label.map(|(name, value)| (name, value.to_owned()));
    ([("zone", status.zone.to_string())].into_iter().chain(more).collect(), value)
}

fn flag(is_set: bool) -> f64 {
    u8::from(is_set).into()
}

impl Collector for DnssecCollector {
    fn encode(&self, mut encoder: DescriptorEncoder<'_>) -> fmt::Result {
        let [mut problems, mut stages, mut keys, mut expiry, mut actions] = [(); 5].map(|()| Vec::new());
        for status in &self.checks.zones.statuses() {
            for kind in ProblemKind::ALL {
                let has = status.problems.iter().any(|problem| problem.kind == kind);
                problems.push(sample(status, Some(("problem", kind.as_str())), flag(has)));
            }
            for stage in SigningStage::ALL {
                stages.push(sample(status, Some(("stage", stage.as_str())), flag(status.stage == stage)));
            }
            for role in KeyRole::ALL {
                let count = status.keys.iter().filter(|key| key.role() == role).count();
                keys.push(sample(status, Some(("role", role.as_str())), count as f64));
            }
            expiry.extend(status.expires.map(|at| sample(status, None, (at.0 / 1000) as f64)));
            actions.push(sample(status, None, flag(matches!(status.next, NextStep::SetDs(_)))));
        }

        let help = "Whether a signed zone has this problem (1) or not (0), as this node sees it: namingo-admin zone status";
        encode_family(&mut encoder, "namingo_dnssec_problem", help, None, problems)?;
        let help = "Whether a zone is unsigned, stable or in this kind of rollover (1) or not (0)";
        encode_family(&mut encoder, "namingo_dnssec_stage", help, None, stages)?;
        encode_family(&mut encoder, "namingo_dnssec_keys", "How many keys a zone publishes", None, keys)?;
        let help = "When the first of the checked signatures of a zone expires, in Unix time";
        encode_family(&mut encoder, "namingo_dnssec_signature_expiry", help, Some(&Unit::Seconds), expiry)?;
        let help = "Whether the parent must change a zone's DS records (1) or not (0)";
        encode_family(&mut encoder, "namingo_dnssec_ds_change_needed", help, None, actions)?;

        let scan = zone::scan_progress(&self.store.view()).map_err(|_| fmt::Error)?.unwrap_or_default();
        let counts = [("ok", scan.checked.saturating_sub(scan.faulty)), ("faulty", scan.faulty)];
        let counts = counts.map(|(result, count)| (vec![("result", result.to_owned())], count as f64));
        let help = "How many domains the running or last delegation scan has checked";
        encode_family(&mut encoder, "namingo_delegation_scan_domains", help, None, counts.into())
    }
}

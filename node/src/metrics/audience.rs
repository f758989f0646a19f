//! Who gets which metrics. A stranger gets only those in `public.txt`, so a new metric is private until it is listed.

use config::AccessConfig;
use prometheus_client::{metrics::gauge::ConstGauge, registry::Registry};
use std::{fmt, net::IpAddr};

/// The metrics that say nothing about a registrar, a case, a partner or an object, and name no weak setting.
const PUBLIC: &str = include_str!("public.txt");
const HISTOGRAM_SUFFIXES: [&str; 3] = ["_bucket", "_sum", "_count"];

/// A client of the status port.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Audience {
    /// Loopback, or a network in `access.metrics`.
    Operator,
    Stranger,
}

impl Audience {
    pub fn of(client: IpAddr, access: &AccessConfig) -> Audience {
        let client = client.to_canonical();
        if client.is_loopback() || access.metrics.iter().any(|network| network.contains(&client)) {
            Audience::Operator
        } else {
            Audience::Stranger
        }
    }

    /// The metrics that it gets, in Prometheus' text format.
    ///
    /// # Errors
    /// A metric can't be written as text.
    pub fn exposition(self, registry: &Registry) -> Result<String, fmt::Error> {
        let is_withheld = self == Audience::Stranger;
        let mut text = net::metrics::exposition(registry)?;
        if is_withheld {
            text = text.split_inclusive('\n').filter(|line| is_public(metric_name(line))).collect();
        }

        // An alert whose series are missing stays silent, so this one has an alert of its own.
        let mut notice = Registry::default();
        let help = "Whether this client is missing in access.metrics, and gets only some metrics";
        notice.register("namingo_metrics_withheld", help, ConstGauge::new(i64::from(is_withheld)));
        Ok(text + &net::metrics::exposition(&notice)?)
    }
}

/// The name in a sample or in its metadata.
fn metric_name(line: &str) -> &str {
    let rest = line.strip_prefix("# HELP ").or_else(|| line.strip_prefix("# TYPE ")).unwrap_or(line);
    rest.split(['{', ' ']).next().unwrap_or_default()
}

fn is_public(name: &str) -> bool {
    let Some(("namingo", name)) = name.split_once('_') else { return false };
    let histogram = HISTOGRAM_SUFFIXES.iter().find_map(|suffix| name.strip_suffix(suffix));
    PUBLIC.lines().any(|public| public == name || Some(public) == histogram)
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::collections::BTreeSet;

    /// How the names of the other metrics begin.
    const PRIVATE: [&str; 15] = [
        "registrar_",
        "cases_",
        "urs_",
        "mass_changes_",
        "invoices_",
        "payments_",
        "pending_creates",
        "defect",
        "job_error_info",
        "doctor_",
        "secondary_",
        "deposit_",
        "duties_",
        "epp_refusals",
        "epp_login_hashes",
    ];

    #[test]
    fn each_metric_is_either_public_or_private() {
        let page = include_str!("../../../docs/reference/metrics.md");
        let rows = page.lines().filter_map(|line| line.strip_prefix("| `namingo_")?.split_once('`'));
        let mut others: BTreeSet<&str> = rows.map(|(name, _)| name).collect();
        others.retain(|name| !PRIVATE.iter().any(|start| name.starts_with(start)));
        others.remove("metrics_withheld");
        assert_eq!(others, PUBLIC.lines().collect(), "add a new metric to public.txt, or to PRIVATE");
    }
}

//! Gives the limiters of WHOIS, DAS and RDAP each change of the rates and the query rules, and the time. It needs only
//! this node's own state and clock, and so no leader.

use super::{context::QueryDependencies, settings_follower::POLL_INTERVAL};
use crate::{consensus::RaftNode, public_settings, registry_clock};
use config::ClusterFile;
use net::{NetworkRule, Partitions, QueryLimiters, QueryRates, Shutdown};
use registry::{
    Backend,
    engine::tables::{PUBLIC_SETTINGS, QUERY_RULE},
    repository::{
        public_settings::{PublicSettings, QueryRate},
        query_rules::{self, QueryService, StoredQueryRule},
    },
};
use storage::{StorageError, View};
use tokio::time::sleep;

/// It follows the first partition, because one connection can ask all of them.
pub(super) struct LimitFollower {
    clusters: Partitions<RaftNode>,
    file: ClusterFile,
    limiters: QueryLimiters,
    /// Those of the tables that the limiters have.
    revisions: Option<[u64; 2]>,
}

impl LimitFollower {
    /// Applies the limits in force, so that the first query after a start gets them.
    pub fn new(deps: &QueryDependencies<'_>) -> LimitFollower {
        let mut follower = LimitFollower {
            clusters: deps.partitions.clone(),
            file: deps.first_file().clone(),
            limiters: deps.limiters.clone(),
            revisions: None,
        };
        follower.configure(&follower.file.public_settings(), &[]);
        follower.update();
        follower
    }

    pub async fn run(mut self, mut shutdown: Shutdown) {
        loop {
            tokio::select! {
                () = sleep(POLL_INTERVAL) => self.update(),
                () = shutdown.requested() => return,
            }
        }
    }

    /// If the partition is closed or can't be read, its last rules stay until they end.
    fn update(&mut self) {
        let cluster = self.clusters.loaded(0);
        let now = cluster.map_or_else(registry_clock::now, Backend::now);
        let QueryLimiters { whois, das, rdap } = &self.limiters;
        for limiter in [whois, das, rdap] {
            limiter.set_time(now.0);
        }

        if let Some(view) = cluster.map(|cluster| cluster.store().view()) {
            // The store reports a failed read itself.
            let _ = self.read_changes(&view);
        }
    }

    fn read_changes(&mut self, view: &View) -> Result<(), StorageError> {
        let revisions = Some([view.revision(PUBLIC_SETTINGS.meta())?, view.revision(QUERY_RULE.meta())?]);
        if revisions != self.revisions {
            self.configure(&public_settings::in_force(view, &self.file)?, &query_rules::all(view)?);
            self.revisions = revisions;
        }
        Ok(())
    }

    fn configure(&self, settings: &PublicSettings, stored: &[StoredQueryRule]) {
        for (service, limiter, rate) in [
            (QueryService::Whois, &self.limiters.whois, settings.whois),
            (QueryService::Das, &self.limiters.das, settings.das),
            (QueryService::Rdap, &self.limiters.rdap, settings.rdap),
        ] {
            // These come first, so that a rule for the same network limits them.
            let unlimited = settings.unlimited.iter().copied().map(NetworkRule::unlimited);
            let rules = stored.iter().filter(|it| it.rule.services.contains(&service));

            let QueryRate { per_source, per_network } = rate;
            limiter.configure(
                QueryRates { per_source, per_network },
                unlimited.chain(rules.map(network_rule)).collect(),
            );
        }
    }
}

fn network_rule(stored: &StoredQueryRule) -> NetworkRule {
    let rule = &stored.rule;
    NetworkRule {
        network: rule.network,
        is_blocked: rule.is_blocked,
        is_exemption: stored.is_exemption,
        per_minute: rule.rate,
        per_day: rule.quota,
        until_ms: rule.until.map(|until| until.0),
    }
}

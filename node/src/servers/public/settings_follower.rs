//! Gives the open WHOIS, DAS and RDAP each change of the terms and of the form of DAS.

use super::{
    context::QueryDependencies,
    terms::{terms, terms_url, whois_terms},
};
use crate::{consensus::RaftNode, public_settings};
use config::ClusterFile;
use das::DasFormat;
use net::{Partitions, Shutdown};
use rdap::RdapService;
use registry::repository::public_settings::PublicSettings;
use std::{sync::Arc, time::Duration};
use tokio::{sync::watch, time::sleep};
use whois::WhoisContext;

pub(super) const POLL_INTERVAL: Duration = Duration::from_millis(200);

pub(super) struct SettingsFollower {
    clusters: Partitions<RaftNode>,
    /// By the number of the partition.
    pub partitions: Vec<PartitionSettings>,
    pub whois: Option<Arc<WhoisContext>>,
    /// It follows the first partition, because a connection can ask all of them.
    pub das_format: watch::Sender<DasFormat>,
}

pub(super) struct PartitionSettings {
    pub file: ClusterFile,
    pub settings: PublicSettings,
    /// One for each base URL.
    pub rdap: Vec<Arc<RdapService>>,
}

impl SettingsFollower {
    /// Begins with the settings in force, so that the first query after a start gets them.
    pub fn new(deps: &QueryDependencies<'_>) -> SettingsFollower {
        let partition = |file: &ClusterFile| PartitionSettings {
            file: file.clone(),
            settings: file.public_settings(),
            rdap: Vec::new(),
        };
        let mut follower = SettingsFollower {
            clusters: deps.partitions.clone(),
            partitions: deps.files.iter().map(partition).collect(),
            whois: None,
            das_format: watch::Sender::new(das_format(&deps.first_file().public_settings())),
        };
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

    /// A partition that is closed or can't be read keeps its last settings.
    fn update(&mut self) {
        for (index, partition) in self.partitions.iter_mut().enumerate() {
            let Some(cluster) = self.clusters.loaded(index) else { continue };
            let Ok(settings) = public_settings::in_force(&cluster.store().view(), &partition.file) else {
                continue;
            };
            if settings == partition.settings {
                continue;
            }

            if index == 0 {
                self.das_format.send_replace(das_format(&settings));
            }
            if let Some(whois) = &self.whois {
                whois.set_terms(index, whois_terms(&settings, &partition.file));
            }
            for service in &partition.rdap {
                service
                    .set_terms(&terms_url(&settings, service.base_url()), &terms(&settings, &partition.file));
            }
            partition.settings = settings;
        }
    }
}

fn das_format(settings: &PublicSettings) -> DasFormat {
    if settings.das_single_digit { DasFormat::SingleDigit } else { DasFormat::Lines }
}

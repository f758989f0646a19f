//! The leader reserves the domains of the host names in its `cluster.toml`. Whoever registered one could pose as the
//! registry.
//!
//! This is a job because the rules can't read that file, and because either the TLD or the host name can come first. It
//! also stores the names, so that no registrar gets one before its reservation.

use super::{JobError, Jobs};
use crate::configured_names;
use config::ClusterFile;
use job::JobSpec;
use registry::{
    Command, DomainName, domain,
    tld::{self, NameLocation, ReserveLabel, ServiceNamesSet},
};
use storage::{StorageError, View};

const NOTE: &str = "cluster.toml mentions it";

impl Jobs {
    /// Runs until the task is dropped.
    pub async fn reserve_own_names(self, file: ClusterFile) {
        let mut job = self.leader_job("own-names", JobSpec::DEFAULT);
        loop {
            job.wait().await;
            job.run(self.reserve_domains_of(&file)).await;
        }
    }

    async fn reserve_domains_of(&self, file: &ClusterFile) -> Result<(), JobError> {
        let hosts = configured_names::of(&self.cluster.store().view(), file)?;
        let update = ServiceNamesSet::if_changed(&self.cluster.store().view(), &hosts)?;
        if let Some(update) = update {
            self.execute(Command::ServiceNamesSet(update)).await?;
        }

        for host in &hosts {
            let reservation = reservation_for(&self.cluster.store().view(), host)?;
            if let Some(reservation) = reservation {
                self.execute(Command::ReserveLabel(reservation)).await?;
            }
        }
        Ok(())
    }
}

/// `None` if the host's domain is in no TLD of this registry, or if no registrar could register it.
fn reservation_for(view: &View, host: &DomainName) -> Result<Option<ReserveLabel>, StorageError> {
    let Some(name) = tld::locate(view, host)?.registrable() else { return Ok(None) };

    // An import may still bring the domain, or its own reservation.
    let is_importing =
        matches!(tld::locate(view, &name)?, NameLocation::Registrable { tld, .. } if tld.import.is_some());
    if is_importing || domain::by_name(view, &name)?.is_some() {
        return Ok(None);
    }
    tld::missing_reservation(view, &name, NOTE.to_owned())
}

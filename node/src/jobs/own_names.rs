//! The leader reserves the domains of the host names in its `cluster.toml`. Whoever registered one could pose as the
//! registry.
//!
//! This is a job because the rules can't read that file, and because either the TLD or the host name can come first.

use super::{JobError, Jobs};
use job::JobSpec;
use registry::{
    Command, DomainName, domain,
    tld::{self, NameLocation, ReservationType, ReserveLabel},
};
use std::collections::BTreeSet;
use storage::{StorageError, View};

const NOTE: &str = "cluster.toml mentions it";

impl Jobs {
    /// Runs until the task is dropped.
    pub async fn reserve_own_names(self, hosts: BTreeSet<DomainName>) {
        let mut job = self.leader_job("own-names", JobSpec::DEFAULT);
        loop {
            job.wait().await;
            job.run(self.reserve_domains_of(&hosts)).await;
        }
    }

    async fn reserve_domains_of(&self, hosts: &BTreeSet<DomainName>) -> Result<(), JobError> {
        for host in hosts {
            let reservation = missing_reservation(&self.cluster.store().view(), host)?;
            if let Some(reservation) = reservation {
                self.execute(Command::ReserveLabel(reservation)).await?;
            }
        }
        Ok(())
    }
}

/// `None` if the host's domain is in no TLD of this registry, or if no registrar could register it.
fn missing_reservation(view: &View, host: &DomainName) -> Result<Option<ReserveLabel>, StorageError> {
    let Some(name) = tld::locate(view, host)?.registrable() else { return Ok(None) };
    let NameLocation::Registrable { tld_name, tld, .. } = tld::locate(view, &name)? else { return Ok(None) };

    // An import may still bring the domain, or its own reservation.
    if tld.import.is_some() || domain::by_name(view, &name)?.is_some() {
        return Ok(None);
    }
    let is_listed = tld::label_entry(view, &tld, &name)?.is_some_and(|entry| entry.kind.is_some());
    if is_listed || tld::is_own_name(view, &tld, &name)? {
        return Ok(None);
    }

    Ok(Some(ReserveLabel {
        tld: tld_name.to_string(),
        label: name.label().to_owned(),
        kind: ReservationType::Reserved,
        note: NOTE.to_owned(),
    }))
}

//! Creates: compares three voters with three members of etcd, which store about as many bytes. Both spread the sessions
//! over all nodes.

use super::{Candidate, Settings, Tables};
use crate::{
    clients::{
        epp::{Account, RealCreates},
        etcd::Etcd,
    },
    dev_cluster::DevCluster,
    endpoints::EPP,
    etcd_cluster::{Members, VALUE_BYTES},
    real_registry,
};

pub async fn compare(s: &Settings, dev: &DevCluster, accounts: Vec<Account>) -> Tables {
    let creates = RealCreates::new(dev.endpoints.addresses(EPP).await?, accounts, s.objects)?;
    let mut tables = against_etcd(s, dev, &creates).await?;
    let note = real_registry::verify(&dev.data_dir, &creates).await?;
    tables.iter_mut().for_each(|table| table.notes.push(note.clone()));
    Ok(tables)
}

async fn against_etcd(s: &Settings, dev: &DevCluster, creates: &RealCreates) -> Tables {
    // on the same disk as the registry
    let members = Members::start(dev.data_dir.parent().map(Into::into)).await?;
    let etcd = Etcd::new(members.clients.clone(), VALUE_BYTES);
    let contestants = [
        Candidate::new("etcd put", etcd, members.processes()),
        Candidate::new("namingo create", creates.clone(), dev.processes()),
    ];
    let about = format!("EPP create over TLS, three voters, {}", creates.description());
    s.compare_in_turns(&about, &contestants).await
}

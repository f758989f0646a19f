//! Creates: compares three voters with three members of etcd, which store about as many bytes. Both spread the sessions
//! over all nodes.

use super::{Candidate, Settings, Tables};
use crate::{
    clients::{
        epp::{Account, Epp, EppWorkload, RealCreates},
        etcd::Etcd,
    },
    dev_cluster::DevCluster,
    endpoints::EPP,
    etcd_cluster::{Members, VALUE_BYTES},
    load::Target,
    real_registry,
};

pub async fn compare(s: &Settings, dev: &DevCluster, accounts: Vec<Account>) -> Tables {
    if s.is_real_create() {
        let creates = RealCreates::new(dev.endpoints.addresses(EPP).await?, accounts, s.objects)?;
        let mut tables = against_etcd(s, dev, creates.clone(), &creates.description()).await?;
        let note = real_registry::verify(&dev.data_dir, &creates).await?;
        tables.iter_mut().for_each(|table| table.notes.push(note.clone()));
        return Ok(tables);
    }
    let epp = Epp::new(dev.endpoints.addresses(EPP).await?, accounts, s.thick, &EppWorkload::Create)?;
    epp.create_fixtures().await?;
    let objects =
        if s.thick { "three contacts, two name servers" } else { "neither contacts nor name servers" };
    against_etcd(s, dev, epp, objects).await
}

async fn against_etcd(s: &Settings, dev: &DevCluster, creates: impl Target, objects: &str) -> Tables {
    // on the same disk as the registry
    let members = Members::start(dev.data_dir.parent().map(Into::into)).await?;
    let etcd = Etcd::new(members.clients.clone(), VALUE_BYTES);
    let contestants = [
        Candidate::new("etcd put", etcd, members.processes()),
        Candidate::new("namingo create", creates, dev.processes()),
    ];
    s.compare_in_turns(&format!("EPP create over TLS, three voters, {objects}"), &contestants).await
}

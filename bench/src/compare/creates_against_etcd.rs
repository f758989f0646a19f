//! Creates: compares three voters with three members of etcd, which store about as many bytes. Both spread the sessions
//! over all nodes.

use super::{Candidate, Settings, Tables};
use crate::{
    clients::{
        epp::{Account, Epp, EppWorkload},
        etcd::Etcd,
    },
    dev_cluster::DevCluster,
    endpoints::EPP,
    etcd_cluster::{Members, VALUE_BYTES},
};

pub async fn compare(s: &Settings, dev: &DevCluster, accounts: Vec<Account>) -> Tables {
    // on the same disk as the registry
    let members = Members::start(dev.data_dir.parent().map(Into::into)).await?;
    let epp = Epp::new(dev.endpoints.addresses(EPP).await?, accounts, s.thick, &EppWorkload::Create)?;
    epp.create_fixtures().await?;
    let etcd = Etcd::new(members.clients.clone(), VALUE_BYTES);
    let contestants = [
        Candidate::new("etcd put", etcd, members.processes()),
        Candidate::new("namingo create", epp, dev.processes()),
    ];
    let objects =
        if s.thick { "three contacts, two name servers" } else { "neither contacts nor name servers" };
    s.compare_in_turns(&format!("EPP create over TLS, three voters, {objects}"), &contestants).await
}

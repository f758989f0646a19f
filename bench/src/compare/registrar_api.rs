//! The registrars' HTTP API: its creates against those of EPP, and the time of a page.

use super::{Candidate, Settings, Tables};
use crate::{
    clients::{
        epp::{Account, RealCreates},
        registrar_api::{ApiWorkload, RegistrarApi},
    },
    create_registrars::create_token,
    dev_cluster::DevCluster,
    endpoints::{EPP, PANEL},
    real_registry,
};
use std::error::Error;

pub async fn creates(s: &Settings, dev: &DevCluster, accounts: Vec<Account>) -> Tables {
    let creates = RealCreates::new(dev.endpoints.addresses(EPP).await?, accounts.clone(), s.objects)?;
    let candidates = [
        Candidate::new("EPP", creates.clone(), dev.processes()),
        candidate(dev, &accounts, ApiWorkload::Create(creates.clone())).await?,
    ];
    let about = format!("Creates on three voters, {}", creates.description());
    let mut tables = s.compare_in_turns(&about, &candidates).await?;

    let note = real_registry::verify(&dev.data_dir, &creates).await?;
    tables.iter_mut().for_each(|table| table.notes.push(note.clone()));
    Ok(tables)
}

pub async fn pages(s: &Settings, dev: &DevCluster, accounts: &[Account]) -> Tables {
    s.compare_in_turns("Pages of 100 domains", &[candidate(dev, accounts, ApiWorkload::List).await?]).await
}

async fn candidate(
    dev: &DevCluster,
    accounts: &[Account],
    work: ApiWorkload,
) -> Result<Candidate, Box<dyn Error>> {
    let tokens =
        accounts.iter().map(|account| create_token(&dev.data_dir, account)).collect::<Result<_, _>>()?;
    let api = RegistrarApi::new(dev.endpoints.addresses(PANEL).await?, tokens, work)?;
    Ok(Candidate::new("HTTP API", api, dev.processes()))
}

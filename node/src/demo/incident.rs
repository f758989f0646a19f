//! `dev --incident`: a thief with the main registrar's password redirects its domains, while it goes on with its own work.

use super::{
    Seeder,
    setup::{self, MAIN_REGISTRAR},
};
use crate::jobs::JobError;
use registry::{
    Actor, Command, DomainName, Outcome,
    domain::{DomainAddRem, DomainUpdate, NameServers},
    host::{self, HostCreate},
    registrar, view,
};

/// Enough for the alarm about mass changes.
const CHANGES: usize = 80;
/// One in so many is the registrar's own.
const HONEST_EVERY: usize = 16;
const THIEF: [&str; 2] = ["ns1.thief.invalid", "ns2.thief.invalid"];
const NEW_HOSTER: [&str; 2] = ["ns1.new-hoster.invalid", "ns2.new-hoster.invalid"];

pub async fn stage(seeder: &Seeder<'_>) -> Result<(), JobError> {
    let Some((id, _)) = registrar::by_handle(&seeder.view(), MAIN_REGISTRAR)? else { return Ok(()) };
    let actor = Actor::Registrar(id);
    for name in THIEF.into_iter().chain(NEW_HOSTER) {
        let create = HostCreate { name: name.into(), addresses: Vec::new(), sponsor: None };
        seeder.execute(Command::HostCreate(Box::new(create)), actor.clone()).await?;
    }

    let own = setup::name_servers(MAIN_REGISTRAR);
    let part =
        |hosts: Vec<String>| DomainAddRem { hosts: NameServers::Objects(hosts), ..DomainAddRem::default() };
    let mut done = 0;
    for name in domains_of(seeder, &own[0])? {
        let servers = if done % HONEST_EVERY == HONEST_EVERY - 1 { NEW_HOSTER } else { THIEF };
        let update = DomainUpdate {
            name: name.to_string(),
            add: part(servers.map(str::to_owned).into()),
            rem: part(own.clone()),
            ..DomainUpdate::default()
        };

        // Some are refused: they are locked or deleted, or have moved to another registrar.
        let outcome = seeder.jobs.submit(Command::DomainUpdate(Box::new(update)), actor.clone()).await?;
        done += usize::from(matches!(outcome, Outcome::Done(_)));
        if done == CHANGES {
            break;
        }
    }
    Ok(())
}

fn domains_of(seeder: &Seeder<'_>, host_name: &str) -> Result<Vec<DomainName>, JobError> {
    let state = seeder.view();
    let Ok(name) = DomainName::parse(host_name) else { return Ok(Vec::new()) };
    let Some((id, _)) = host::by_name(&state, &name)? else { return Ok(Vec::new()) };
    let names: Result<Vec<_>, _> = view::domains_of_host(&state, id).collect();
    Ok(names?)
}

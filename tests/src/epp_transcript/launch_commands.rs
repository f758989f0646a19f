//! The operator's commands for a launch in a scenario.

use super::{FOLDER, registry_fixture::ScenarioRegistry};
use registry::{
    Command,
    clearinghouse::{ListContent, ListEntry, TmchList, TmchTrustSet, load_commands},
    launch::{ApplicationDecide, Decision},
    registrar::RegistrarUpdate,
};
use std::{fs, path::Path};

/// Parses the words after `launch`.
///
/// # Errors
/// The words are not a command.
pub fn commands(world: &ScenarioRegistry, words: &[&str]) -> Result<Vec<Command>, String> {
    let command = match words {
        ["dnl", labels @ ..] => return load(world, TmchList::Dnl, labels),
        ["smdrl", ids @ ..] => return load(world, TmchList::Smdrl, ids),
        ["crl"] => return load(world, TmchList::Crl, &[]),
        ["ca"] => {
            let file = fs::read(Path::new(FOLDER).join("frames/launch-ca.crt")).map_err(|e| e.to_string())?;
            let authority = Some(tmch::crl::parse_authority(&file).map_err(|e| e.to_string())?);
            Command::TmchTrustSet(Box::new(TmchTrustSet { authority, ..Default::default() }))
        }
        ["iana", handle, id] => Command::RegistrarUpdate(Box::new(RegistrarUpdate {
            handle: (*handle).to_owned(),
            iana_id: Some(Some(id.parse().map_err(|e| format!("{id}: {e}"))?)),
            ..Default::default()
        })),
        ["allocate", name, id] => Command::ApplicationDecide(ApplicationDecide {
            name: (*name).to_owned(),
            id: id.parse().map_err(|e| format!("{id}: {e}"))?,
            decision: Decision::Allocate { price: None },
        }),
        other => return Err(format!("the operator does not know how to launch {}", other.join(" "))),
    };
    Ok(vec![command])
}

fn load(world: &ScenarioRegistry, list: TmchList, keys: &[&str]) -> Result<Vec<Command>, String> {
    let entry = |key: &&str| {
        let lookup_key = if list == TmchList::Dnl { format!("2026010100/{key}") } else { String::new() };
        ((*key).to_owned(), ListEntry { lookup_key, inserted: world.now() })
    };
    let content = ListContent {
        list,
        created: world.now(),
        next_update: None,
        entries: keys.iter().map(entry).collect(),
    };
    load_commands(&world.view(), &content).map_err(|e| e.to_string())
}

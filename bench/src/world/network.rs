//! The machines and links of `bench world` without its nodes, for a script that starts its own.

use super::WORLD;
use crate::load_subcommands::BenchResult;
use serde_json::{Value, json};
use std::io;
use tests::wan::{Link, SimulatedWan};

/// Prints the machines as one line of JSON. Then obeys `cut N` and `restore N` until the standard input ends.
///
/// # Errors
/// This user may not make network namespaces, or a line is no such command.
pub fn serve() -> BenchResult {
    let wan = SimulatedWan::open(WORLD.len() as u64)?;
    let mut machines = Vec::new();
    for (machine, (role, link)) in (1..).zip(WORLD) {
        wan.set_link(machine, link);
        let address = wan.at(machine, 0).ip().to_string();
        machines.push(json!({ "role": role, "address": address, "namespace": wan.namespace(machine) }));
    }
    println!("{}", Value::Array(machines));

    for line in io::stdin().lines() {
        let line = line?;
        let Some((machine, link)) = parse(&line) else {
            return Err(
                format!("{line}: expected cut N or restore N, with N from 1 to {}", WORLD.len()).into()
            );
        };
        wan.set_link(machine, link);
    }
    Ok(())
}

fn parse(line: &str) -> Option<(u64, Link)> {
    let (verb, number) = line.split_once(' ')?;
    let machine: u8 = number.parse().ok()?;
    let (_, link) = *WORLD.get(usize::from(machine).checked_sub(1)?)?;
    match verb {
        "cut" => Some((machine.into(), Link::CUT)),
        "restore" => Some((machine.into(), link)),
        _ => None,
    }
}

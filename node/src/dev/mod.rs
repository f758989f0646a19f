//! `dev`: a complete registry on loopback with demonstration data. A single voter runs in this process. Several nodes
//! run as separate processes, as in production.

/// Prints to the terminal. Ignores errors, because the terminal may be closed.
macro_rules! say {
    ($($text:tt)*) => {
        let _ = writeln!(std::io::stdout(), $($text)*);
    };
}

mod directory;
mod shell;
mod supervisor;

use crate::{
    dev_mode::DevMode,
    error::NodeResult,
    jobs::{REGISTRARS, USERS},
    lifecycle,
};
use cluster::{ClusterFile, command_hint::quote};
use registry::{Timestamp, auth::TotpSecret};
use std::{
    io::Write,
    path::{Path, PathBuf},
};

/// The options of the command.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct DevOptions {
    pub voters: u64,
    pub edges: u64,
    pub data_dir: PathBuf,
    pub port_offset: u16,
    /// The time at which the clock of a new registry is frozen.
    pub clock: Option<Timestamp>,
}

/// Prepares the directory and runs the registry until it is interrupted.
///
/// # Errors
/// The directory has a cluster with other nodes, a port is in use, or a node failed.
pub fn run(options: &DevOptions) -> NodeResult {
    let file = directory::prepare(options)?;
    if options.voters == 1 && options.edges == 0 {
        print_banner(&file, options, None);
        return lifecycle::run(&file.path, 1, None, DevMode::InProcess { clock: options.clock });
    }
    let program = supervisor::current_program()?;
    print_banner(&file, options, Some(&program));
    supervisor::supervise(&file, &program, options.clock)
}

fn print_banner(file: &ClusterFile, options: &DevOptions, program: Option<&Path>) {
    say!("Namingo registry for development, data in {}", options.data_dir.display());
    for (id, node) in &file.nodes {
        let services: Vec<String> =
            node.addresses.named().map(|(service, address)| format!("{service} {address}")).collect();
        say!("  node {id} ({}): {}", node.role, services.join(", "));
        if let Some(program) = program {
            say!("    {} run --config {} --id {id}", quote(program), quote(&file.path));
        }
    }
    let names: Vec<&str> = REGISTRARS.iter().map(|(handle, _)| *handle).collect();
    say!("Zones: .test (registrant, admin and tech required) and .example (no contacts)");
    say!("Registrars: {} with passwords NAME-secret", names.join(", "));
    let admin = shell::admin_command().unwrap_or_else(|| {
        say!("The commands below need {}: install it beside this program", shell::ADMIN_PROGRAM);
        shell::ADMIN_PROGRAM.to_owned()
    });
    let admin = format!("{admin} --data-dir {}", quote(&options.data_dir));
    if let Some(clock) = options.clock {
        say!("The clock stands still at {clock}; it is moved by: {admin} clock advance 45d");
    }
    let Some(first) = file.nodes.values().next() else { return };
    if let Some(panel) = first.addresses.panel {
        say!("Control panel: https://{panel}/");
    }
    say!("Next, in another terminal:");
    let at = &first.addresses;
    if let Some(whois) = at.whois {
        say!("  whois -h {} -p {} example.test", whois.ip(), whois.port());
    }
    if let Some(rdap) = at.rdap {
        say!("  curl http://{rdap}/domain/example.test");
    }
    say!("  {admin} epp --as alpha create tour.example");
    say!("  {admin} cluster status");
    say!("People of the control panel, with passwords NAME-secret, and what shows their one-time codes:");
    for (name, secret) in USERS {
        say!("  {name}: {admin} user totp {}", TotpSecret::new(*secret).to_base32());
    }
}

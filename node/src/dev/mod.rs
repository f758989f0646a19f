//! `dev`: a complete registry on loopback with demonstration data. A single voter runs in this process. Several nodes
//! run as separate processes, as in production.

/// Prints to the terminal. Ignores errors, because the terminal may be closed.
macro_rules! say {
    ($($text:tt)*) => {
        let _ = writeln!(std::io::stdout(), $($text)*);
    };
}

mod child_processes;
mod find_admin_program;
mod node_table;
mod partitions;
mod preferred_leader;
mod prepare_data_dir;
mod shape;
mod shared_history;
mod signed_zones;
mod startup_banner;

pub use shape::Shape;
pub use startup_banner::logins_help;

use crate::{
    dev_mode::{DevMode, DevSettings},
    fatal_error::{FatalError, NodeResult},
    process::logging,
    start,
};
use registry::Timestamp;
use std::{io::Write, path::PathBuf};

/// The options of the command.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct DevOptions {
    pub shape: Shape,
    pub data_dir: PathBuf,
    pub port_offset: u16,
    /// The time at which the clock of a new registry is frozen.
    pub clock: Option<Timestamp>,
    /// A new registry gets no history, and the log is as detailed as in production.
    pub is_minimal: bool,
    /// Knot signs the zones.
    pub is_signed: bool,
    pub is_sandbox: bool,
    /// The history ends with the theft of a registrar's password.
    pub has_incident: bool,
}

/// Prepares the directory and runs the registry until it is interrupted.
pub fn run(options: &DevOptions) -> NodeResult {
    let (file, is_new) = prepare_data_dir::prepare(options, 1)?;
    let is_new = is_new || shared_history::is_unfinished(&options.data_dir);
    if options.has_incident && !is_new {
        return Err(FatalError::new(
            "--incident needs a new registry: name another directory with --data-dir",
        ));
    }
    let clusters = [vec![file.clone()], partitions::prepare_clusters(options)?].concat();
    clusters.iter().try_for_each(prepare_data_dir::write_edge_files)?;
    let edges = if clusters.len() > 1 { partitions::write_files(options, &clusters)? } else { Vec::new() };

    // An unfinished history is completed even with --minimal, because its nodes have no other data.
    let history = (is_new && !options.is_minimal) || shared_history::is_unfinished(&options.data_dir);
    let mut settings = DevSettings {
        clock: options.clock,
        history,
        is_alone: false,
        incident: options.has_incident,
        login_key: Some(random::u128()),
    };
    let log_filter = logging::filter(!options.is_minimal);
    if history {
        say!("Creating a registry with a year of history. This takes a few seconds.");
    }
    if history && options.shape.nodes() > 1 {
        shared_history::create(&file, options, settings, &log_filter)?;
        settings.history = false;
    }

    let mode = DevMode::InProcess(settings);
    let screen = {
        let file = file.clone();
        let options = options.clone();
        let partitions = partitions::banner(&clusters, &edges);
        move || {
            if file.has_simulated_distances() {
                preferred_leader::hand_over(&file);
            }
            let signed = options.is_signed.then(|| format!("\n\n{}", signed_zones::start(&options)));
            startup_banner::text(&file, &options, &mode.login_key().unwrap_or_default())
                + &partitions
                + &signed.unwrap_or_default()
        }
    };
    startup_banner::print_when_ready(&file, partitions::readiness_urls(&edges), screen);

    if options.shape.nodes() == 1 {
        return start::run(&file.path, 1, None, mode);
    }
    let nodes = child_processes::nodes(&clusters, &edges, settings);
    child_processes::supervise(nodes, &child_processes::current_program()?, &log_filter)
}

//! Builds a lopsided registry of a country's size, and does an operator's and a registrar's jobs in it while another
//! registrar writes. Each answer is checked against what was built.

pub mod edge;
pub mod jobs;
mod pages;
pub mod population;
pub mod site;

use crate::{
    dev_cluster::DevClusterArgs,
    latency_percentiles::{Percentiles, Samples},
    load_subcommands::BenchResult,
};
use ::tests::epp_session::Session;
use edge::Edge;
use population::Population;
use serde_json::{Value, json};
use site::Site;
use std::{
    error::Error,
    fmt::Debug,
    fs, io,
    sync::atomic::{AtomicBool, Ordering},
    thread,
    time::{Duration, Instant},
};

/// How long the other registrar waits between two creates.
const WRITE_INTERVAL: Duration = Duration::from_millis(40);
/// For how long it sends an expired create again.
const RESEND_LIMIT: Duration = Duration::from_secs(60);

/// The goals at five million names: what a step may take at most, and where its figures have that.
const GOALS: [(&str, f64, &str); 4] = [
    ("MiB of the node", 4096.0, "/node_mib"),
    ("MiB of a command", 1024.0, "/cli_mib"),
    ("ms for 99 % of writes", 50.0, "/writes/p99_ms"),
    ("ms for every write", 1000.0, "/writes/worst_ms"),
];
const PAGE_GOAL_MS: f64 = 100.0;

type Job = fn(&mut Site) -> BenchResult;

/// In their order. Each can be repeated after an interruption.
const STEPS: [(&str, Job); 15] = [
    ("set up", jobs::set_up),
    ("dry run", jobs::dry_run),
    ("import", jobs::import),
    ("zone", jobs::zone),
    ("shared objects", jobs::change_shared_objects),
    ("delete a registrar", jobs::delete_registrar),
    ("renewals", jobs::renewals),
    ("statement", jobs::statement),
    ("pages", pages::check),
    ("invoices", jobs::invoices),
    ("sqlite report", jobs::sqlite_report),
    ("doctor", jobs::doctor),
    ("deposit", jobs::deposit),
    ("backup", jobs::backup),
    ("restore", jobs::restore),
];

#[derive(Debug, clap::Args)]
pub struct Settings {
    #[command(flatten)]
    home: DevClusterArgs,
    #[command(flatten)]
    population: Population,
    /// The node's `memory_mib` [default: none]
    #[arg(long, value_name = "MIB")]
    memory_mib: Option<u32>,
    /// Add an edge with this `memory_mib` before the renewals, and query it during them
    #[arg(long, value_name = "MIB")]
    edge_memory_mib: Option<u32>,
    /// Stop after this step
    #[arg(long, value_name = "STEP", value_parser = STEPS.map(|(name, _)| name))]
    until: Option<String>,
    /// Print JSON instead of text
    #[arg(long)]
    json: bool,
}

impl Settings {
    /// Does the steps that no earlier run with this `--data-dir` has finished, and prints the figures of all.
    ///
    /// # Errors
    /// A job fails, or an answer is wrong.
    pub fn run(self) -> BenchResult {
        self.population.validate()?;
        let (folder, _temporary) = self.home.folder()?;
        let progress = folder.with_extension("national.json");
        let shape = format!("{:?}", self.population);
        let mut report: Value = match fs::read(&progress) {
            Ok(bytes) => serde_json::from_slice(&bytes)?,
            Err(_) => json!({"population": shape, "steps": {}}),
        };
        ensure_equal("the options of the earlier run", report["population"].as_str(), Some(shape.as_str()))?;

        let mut site = Site::start(folder, 1, self.home.port_offset, self.population)?;
        if let Some(memory_mib) = self.memory_mib {
            site = site.restart(|config| site::with_memory(&config, 1, memory_mib))?;
        }
        let last = STEPS.iter().position(|(name, _)| self.until.as_deref() == Some(name));
        for (name, job) in STEPS.into_iter().take(last.map_or(STEPS.len(), |last| last + 1)) {
            if !report["steps"][name].is_null() {
                continue;
            }
            eprintln!("{name}");
            let done = self.run_step(site, name, job, &mut report);
            site = done.map_err(|error| format!("{name}: {error}"))?;
            let new = progress.with_extension("new");
            fs::write(&new, report.to_string())?;
            fs::rename(new, &progress)?;
        }

        if self.json {
            println!("{report:#}");
        } else {
            print_table(&report["steps"]);
            print_starts_and_edge(&report);
        }
        site.stop()
    }

    /// Measures a job. Before some, the node is killed or gets other settings.
    fn run_step(
        &self,
        mut site: Site,
        name: &str,
        job: Job,
        report: &mut Value,
    ) -> Result<Site, Box<dyn Error>> {
        let mut edge = None;
        let mut start = None;
        match name {
            "renewals" => {
                if self.edge_memory_mib.is_some() {
                    site = site.purge_log()?;
                }
                site.begin_step()?;
                edge =
                    self.edge_memory_mib.map(|memory_mib| Edge::join(&mut site, memory_mib)).transpose()?;
                let _advance = jobs::begin_renewals(&mut site)?;
                let (restarted, took) = site.crash()?;
                site = restarted;
                start = Some(("during the renewals", took));
            }
            "deposit" => {
                let (restarted, took) = site.crash()?;
                site = restarted;
                start = Some(("after the renewals", took));
            }
            // Backups begin only now, so that none runs beside the other steps.
            "backup" => site = site.restart(with_backups)?,
            _ => {}
        }
        if let Some((when, took)) = start {
            report["start_after_kill_s"][when] = took.as_secs_f64().into();
        }

        let figures = measure(&mut site, job)?;
        if let Some(edge) = edge {
            report["edge"] = edge.finish(&mut site)?;
        }
        fs::remove_dir_all(&site.files)?;
        report["steps"][name] = figures;
        Ok(site)
    }
}

pub fn with_backups(config: String) -> String {
    if config.contains("\n[backup]") { config } else { config + "\n[backup]\nto = \"backups\"\n" }
}

/// Times a job, and the creates of another registrar during it.
pub fn measure(site: &mut Site, job: impl FnOnce(&mut Site) -> BenchResult) -> Result<Value, Box<dyn Error>> {
    site.begin_step()?;
    let session = site.session("gamma")?;
    let is_done = AtomicBool::new(false);
    let started = Instant::now();
    let (done, seconds, writes) = thread::scope(|scope| {
        let writer = scope.spawn(|| write_until(session, &is_done));
        let done = {
            // A job that panics must stop the writer too, or the scope would never end.
            let _stop = SetOnDrop(&is_done);
            job(site)
        };
        (done, started.elapsed().as_secs_f64(), writer.join())
    });
    done?;
    let writes = writes.map_err(|_| "the other registrar's thread failed")??;

    Ok(json!({
        "seconds": seconds,
        "node_mib": site.node_memory() >> 20,
        "cli_mib": site.cli_memory >> 20,
        "writes": writes,
        "pages": site.pages,
    }))
}

struct SetOnDrop<'f>(&'f AtomicBool);

impl Drop for SetOnDrop<'_> {
    fn drop(&mut self) {
        self.0.store(true, Ordering::Relaxed);
    }
}

/// Creates names in another TLD.
fn write_until(mut session: Session, is_done: &AtomicBool) -> io::Result<Percentiles> {
    let mut samples = Samples::default();
    while !is_done.load(Ordering::Relaxed) {
        let sent = Instant::now();
        let name = format!("{}.example", site::unique_label());
        let mut response = session.create(&name)?;
        // A job moves the clock by a month, which expires the command in flight. The latency includes its repetition.
        while response.xml.contains("not carried out in time") && sent.elapsed() < RESEND_LIMIT {
            response = session.create(&name)?;
        }
        if response.code != 1000 {
            return Err(io::Error::other(format!("the other registrar's create: {}", response.xml)));
        }
        samples.push(sent.elapsed());
        thread::sleep(WRITE_INTERVAL);
    }
    Ok(samples.percentiles())
}

fn print_table(steps: &Value) {
    let number = |value: &Value| value.as_f64().unwrap_or_default();
    println!("step                  seconds  node MiB   CLI MiB    p99 ms  worst ms");
    for (name, _) in STEPS.into_iter().filter(|(name, _)| !steps[name].is_null()) {
        let step = &steps[name];
        let writes = &step["writes"];
        let cells =
            [&step["seconds"], &step["node_mib"], &step["cli_mib"], &writes["p99_ms"], &writes["worst_ms"]];
        println!("{name:<19}{}", cells.map(|cell| format!("{:>10.1}", number(cell))).concat());
    }
    println!(
        "The node's memory is its peak since its start. The latencies are of the other registrar's creates.\n"
    );

    for (page, times) in steps["pages"]["pages"].as_object().into_iter().flatten() {
        println!("{page:<50} p99 {:>7.1} ms", number(&times["p99_ms"]));
    }

    let missed = missed_goals(steps);
    println!("\nMissed goals: {}", if missed.is_empty() { "none".into() } else { missed.join("; ") });
}

fn print_starts_and_edge(report: &Value) {
    for (when, seconds) in report["start_after_kill_s"].as_object().into_iter().flatten() {
        println!("Ready {:.1} s after a kill {when}.", seconds.as_f64().unwrap_or_default());
    }
    let edge = &report["edge"];
    if edge.is_object() {
        println!(
            "The edge got {} snapshots, answered {} queries, and peaked at {} MiB. Its digest equals the voter's.",
            edge["snapshots"], edge["queries"], edge["peak_mib"]
        );
    }
}

/// Each goal that was missed, with the steps or pages that missed it.
fn missed_goals(steps: &Value) -> Vec<String> {
    let missed = |all: &Value, (what, max, pointer): (&str, f64, &str)| {
        let all = all.as_object().into_iter().flatten();
        let over = all.filter(|(_, figures)| figures.pointer(pointer).and_then(Value::as_f64) > Some(max));
        let names: Vec<_> = over.map(|(name, _)| name.as_str()).collect();
        (!names.is_empty()).then(|| format!("{max} {what} ({})", names.join(", ")))
    };
    let pages = missed(&steps["pages"]["pages"], ("ms for a page", PAGE_GOAL_MS, "/p99_ms"));
    GOALS.into_iter().filter_map(|goal| missed(steps, goal)).chain(pages).collect()
}

#[allow(clippy::needless_pass_by_value, reason = "callers compare small values")]
fn ensure_equal<T: Debug + PartialEq>(what: &str, found: T, expected: T) -> BenchResult {
    if found == expected {
        Ok(())
    } else {
        Err(format!("{what}: {found:?}, but expected {expected:?}").into())
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    #[test]
    fn only_figures_above_a_goal_are_named() {
        let steps = json!({
            "import": {"node_mib": 4096, "cli_mib": 1025, "writes": {"p99_ms": 3.5, "worst_ms": 9.0}},
            "pages": {"pages": {"/": {"p99_ms": 100.5}, "/hosts": {"p99_ms": 8.0}}},
        });
        assert_eq!(super::missed_goals(&steps), ["1024 MiB of a command (import)", "100 ms for a page (/)"]);
    }
}

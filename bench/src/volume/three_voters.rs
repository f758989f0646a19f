//! Three voters, each on a volume of its own, do the jobs that use a disk most, while a registrar writes.

use super::{Settings, block_on, device::Volume};
use crate::{
    child_process,
    endpoints::METRICS,
    load_subcommands::BenchResult,
    national::{self, edge::Edge, jobs, site::Site},
    process_stats::listener,
};
use rustix::process::Signal;
use serde_json::{Value, json};
use std::{
    error::Error,
    fs,
    os::unix::fs::symlink,
    thread::sleep,
    time::{Duration, Instant},
};
use tests::test_cluster::is_ready;

const VOTERS: u16 = 3;
const EDGE_MEMORY_MIB: u32 = 512;
/// `dev` starts a killed node again after five seconds.
const UNMOUNT_TIMEOUT: Duration = Duration::from_secs(4);
const READY_TIMEOUT: Duration = Duration::from_mins(10);
const POLL_INTERVAL: Duration = Duration::from_millis(100);

pub fn run(settings: &Settings) -> Result<Value, Box<dyn Error>> {
    let temporary = tempfile::Builder::new().prefix("namingo-bench").tempdir()?;
    let folder = temporary.path().join("dev");
    let start = || Site::start(folder.clone(), VOTERS, settings.home.port_offset, settings.population());
    start()?.stop()?;

    let mut volumes = Vec::new();
    for node in 1..=VOTERS {
        let volume = Volume::create()?;
        let node_dir = folder.join(format!("node-{node}"));
        let copy = volume.copy_in(&node_dir)?;
        fs::remove_dir_all(&node_dir)?;
        symlink(copy, node_dir)?;
        volume.limit(settings.limits);
        volumes.push(volume);
    }

    let mut report = json!({});
    let mut site = start()?;
    site.begin_step()?;
    jobs::set_up(&mut site)?;
    let mut step = |site: &mut Site, name: &str, job: &dyn Fn(&mut Site) -> BenchResult| -> BenchResult {
        eprintln!("{name}");
        report[name] = measure(site, &volumes, job)?;
        Ok(())
    };
    step(&mut site, "import", &jobs::import)?;
    step(&mut site, "zone", &jobs::zone)?;
    step(&mut site, "reboot", &|site| reboot_follower(site, &volumes))?;

    site = site.restart(national::with_backups)?;
    step(&mut site, "backup", &jobs::backup)?;
    site = site.purge_log()?;
    step(&mut site, "edge", &|site| Edge::join(site, EDGE_MEMORY_MIB)?.finish(site).map(drop))?;
    site.stop()?;
    Ok(report)
}

/// A job or a write that fails is a result too, on a volume that is too slow.
fn measure(
    site: &mut Site,
    volumes: &[Volume],
    job: &dyn Fn(&mut Site) -> BenchResult,
) -> Result<Value, Box<dyn Error>> {
    let term = block_on(site.dev.endpoints.term())?;
    for volume in volumes {
        volume.take_counts();
    }

    let mut figures = match national::measure(site, job) {
        Ok(figures) => json!({"seconds": figures["seconds"], "writes": figures["writes"]}),
        Err(error) => json!({"failure": error.to_string()}),
    };
    figures["elections"] = json!(block_on(site.dev.endpoints.term())? - term);
    figures["disks"] = json!(volumes.iter().map(Volume::take_counts).collect::<Vec<_>>());
    Ok(figures)
}

/// The registrar's session is at the first node, so that one keeps running.
fn reboot_follower(site: &Site, volumes: &[Volume]) -> BenchResult {
    let follower = if block_on(site.dev.endpoints.leader())? == 2 { 3 } else { 2 };
    let metrics = site.dev.endpoints.node(follower, METRICS)?;
    child_process::signal(listener(metrics.port()).ok_or("the follower doesn't run")?, Signal::KILL);

    // The volume is busy until the process has ended.
    let killed = Instant::now();
    while let Err(error) = volumes[usize::from(follower) - 1].reboot() {
        if killed.elapsed() > UNMOUNT_TIMEOUT {
            return Err(error);
        }
        sleep(POLL_INTERVAL);
    }

    while !is_ready(metrics) {
        if killed.elapsed() > READY_TIMEOUT {
            return Err("the follower is not ready after ten minutes".into());
        }
        sleep(POLL_INTERVAL);
    }
    Ok(())
}

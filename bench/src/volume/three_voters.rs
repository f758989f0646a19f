//! Three voters, each on a volume of its own, do the jobs that use a disk most, while a registrar writes.

use super::{Settings, block_on, device::Volume, fuse::Limits};
use crate::{
    child_process::{self, ChildProcess},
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

const VOTERS: u16 = 3;
const EDGE_MEMORY_MIB: u32 = 512;
const UNMOUNT_TIMEOUT: Duration = Duration::from_secs(30);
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
        volumes.push(volume);
    }

    let limits = settings.limits;
    let mut report = json!({});
    let mut site = start()?;
    site.begin_step()?;
    jobs::set_up(&mut site)?;
    report["import"] = measure(&mut site, &volumes, limits, "import", jobs::import)?;
    report["zone"] = measure(&mut site, &volumes, limits, "zone", jobs::zone)?;

    site = site.restart(national::with_backups)?;
    report["backup"] = measure(&mut site, &volumes, limits, "backup", jobs::backup)?;

    site = site.purge_log()?;
    let join_edge = |site: &mut Site| Edge::join(site, EDGE_MEMORY_MIB)?.finish(site).map(drop);
    report["edge"] = measure(&mut site, &volumes, limits, "edge", join_edge)?;

    // The follower must outlive its step, at whose end every voter is asked for its term.
    let mut follower = None;
    report["reboot"] = measure(&mut site, &volumes, limits, "reboot", |site| {
        follower = Some(reboot_follower(site, &volumes)?);
        Ok(())
    })?;

    drop(follower);
    site.stop()?;
    Ok(report)
}

/// A job or a write that fails is a result too, on a volume that is too slow.
fn measure(
    site: &mut Site,
    volumes: &[Volume],
    limits: Limits,
    name: &str,
    job: impl FnOnce(&mut Site) -> BenchResult,
) -> Result<Value, Box<dyn Error>> {
    eprintln!("{name}");
    let term = block_on(site.dev.endpoints.term())?;
    for volume in volumes {
        volume.take_counts();
        volume.limit(Some(limits));
    }

    let mut figures = match national::measure(site, job) {
        Ok(figures) => json!({"seconds": figures["seconds"], "writes": figures["writes"]}),
        Err(error) => json!({"failure": error.to_string()}),
    };
    figures["elections"] = json!(block_on(site.dev.endpoints.term())? - term);
    figures["disks"] = json!(volumes.iter().map(Volume::take_counts).collect::<Vec<_>>());

    // The restarts between the steps are not measured, and on a very slow volume a stop would time out.
    for volume in volumes {
        volume.limit(None);
    }
    Ok(figures)
}

/// The registrar's session is at the first node, so that one keeps running.
fn reboot_follower(site: &Site, volumes: &[Volume]) -> Result<ChildProcess, Box<dyn Error>> {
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

    let data_dir = &site.dev.data_dir;
    ChildProcess::start_node("", data_dir, follower, metrics, &data_dir.with_extension("follower.log"))
}

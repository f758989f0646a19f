//! Three voters, each on a volume of its own, do the jobs that use a disk most, while a registrar writes.

use super::{Settings, block_on, device::Volume};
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
    process::Command,
    thread::sleep,
    time::{Duration, Instant},
};
use tests::test_cluster::is_ready;

const VOTERS: u16 = 3;
const EDGE_MEMORY_MIB: u32 = 512;
const UNMOUNT_TIMEOUT: Duration = Duration::from_secs(30);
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
        volumes.push(volume);
    }

    // The restarts between the steps are not measured, and on a very slow volume a stop would time out.
    let limit_all = |limits| {
        for volume in &volumes {
            volume.limit(limits);
        }
    };
    let limits = Some(settings.limits);

    let mut report = json!({});
    let mut site = start()?;
    site.begin_step()?;
    jobs::set_up(&mut site)?;
    limit_all(limits);
    report["import"] = measure(&mut site, &volumes, "import", jobs::import)?;
    report["zone"] = measure(&mut site, &volumes, "zone", jobs::zone)?;

    limit_all(None);
    site = site.restart(national::with_backups)?;
    limit_all(limits);
    report["backup"] = measure(&mut site, &volumes, "backup", jobs::backup)?;

    limit_all(None);
    site = site.purge_log()?;
    limit_all(limits);
    let join_edge = |site: &mut Site| Edge::join(site, EDGE_MEMORY_MIB)?.finish(site).map(drop);
    report["edge"] = measure(&mut site, &volumes, "edge", join_edge)?;

    // The follower must outlive its step, at whose end every voter is asked for its term.
    let mut follower = None;
    report["reboot"] = measure(&mut site, &volumes, "reboot", |site| {
        follower = Some(reboot_follower(site, &volumes)?);
        Ok(())
    })?;

    limit_all(None);
    drop(follower);
    site.stop()?;
    Ok(report)
}

/// A job or a write that fails is a result too, on a volume that is too slow.
fn measure(
    site: &mut Site,
    volumes: &[Volume],
    name: &str,
    job: impl FnOnce(&mut Site) -> BenchResult,
) -> Result<Value, Box<dyn Error>> {
    eprintln!("{name}");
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
    let mut command = Command::new(child_process::sibling_binary("namingo-node")?);
    command.args(["run", "--id", &follower.to_string(), "--config"]).arg(data_dir.join("cluster.toml"));
    let mut program = ChildProcess::start(&mut command, &data_dir.with_extension("follower.log"))?;
    while !is_ready(metrics) {
        program.ensure_running()?;
        if killed.elapsed() > READY_TIMEOUT {
            return Err("the follower is not ready after ten minutes".into());
        }
        sleep(POLL_INTERVAL);
    }
    Ok(program)
}

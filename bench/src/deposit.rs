//! Measures a large escrow deposit, from its start to its arrival at an SFTP server on this machine: its time, the
//! leader's memory, and how much it slows down creates over EPP.

use crate::{
    child_process,
    clients::epp::{Accounts, Epp, EppWorkload},
    create_registrars,
    dev_cluster::{DevCluster, DevClusterArgs},
    endpoints::{EPP, TargetNodes},
    import,
    load::{self, LoadPlan},
    load_subcommands::BenchResult,
    process_stats::{self, Processes},
    report::{self, ReportRow, ReportTable},
};
use serde_json::Value;
use std::{error::Error, process::Command, sync::Arc, time::Instant};
use tests::escrow_agent::EscrowAgent;

#[derive(Debug, clap::Args)]
pub struct Settings {
    #[command(flatten)]
    home: DevClusterArgs,
    #[command(flatten)]
    accounts: Accounts,
    /// Domains in the deposit, each with a registrant of its own
    #[arg(long, default_value_t = 100_000)]
    names: u64,
    /// Voters
    #[arg(long, default_value_t = 3)]
    nodes: u16,
    /// Creates per second at the leader, in another TLD
    #[arg(long, default_value_t = 200.0)]
    creates: f64,
    /// Seconds of a slice
    #[arg(long, default_value_t = 5.0)]
    seconds: f64,
    /// Print JSON instead of tables
    #[arg(long)]
    json: bool,
}

/// Slices without a deposit, before it and again after it.
const IDLE_SLICES: usize = 3;

impl Settings {
    /// # Errors
    /// The registry doesn't start, or the deposit fails.
    pub async fn run(self) -> BenchResult {
        let agent = EscrowAgent::start("default").ok_or("sshd, sftp and gpg are needed")?;
        let (folder, _temporary) = self.home.folder()?;
        let dev = DevCluster::start(&folder, self.nodes, self.home.port_offset).await?;

        let files = tempfile::tempdir()?;
        import::write_files(files.path(), self.names, true)?;
        admin(&dev, "tld create moved --roid-suffix MOVED", &[])?;
        admin(&dev, "import run --reason measurement", &[files.path().display().to_string()])?;
        admin(&dev, "import finish 1 --reason measurement", &[])?;

        let leader = dev.at(TargetNodes::Leader).addresses(EPP).await?;
        let pid = leader.first().and_then(|at| process_stats::listener(at.port())).ok_or("no leader")?;
        let accounts = create_registrars::ensure(&self.accounts, &dev.data_dir)?;
        let writers = Epp::new(leader, accounts, false, &EppWorkload::Create)?;
        writers.create_fixtures().await?;
        let writers = Arc::new(writers);

        let nobody = Processes::default();
        let plan = LoadPlan {
            connections: 8,
            seconds: self.seconds,
            warm_up: 0.0,
            rate: Some(self.creates),
            threads: Some(1),
        };
        let slice = async || {
            Ok::<_, Box<dyn Error>>(ReportRow::new(
                "create",
                &load::run(writers.clone(), &plan, &nobody).await?,
            ))
        };

        let mut idle = Vec::new();
        let mut busy = Vec::new();
        for _ in 0..IDLE_SLICES {
            idle.push(slice().await?);
        }

        let memory = process_stats::memory(pid);
        let started = Instant::now();
        admin(&dev, "duty set escrow moved", &agent.options())?;
        let depositing = async {
            loop {
                busy.push(slice().await?);
                let duty = admin(&dev, "duty show deposit moved", &[])?;
                match duty["status"].as_str() {
                    Some("due") => eprintln!("the deposit has run for {:.0?}", started.elapsed()),
                    Some("delivered") => return Ok::<Value, Box<dyn Error>>(duty),
                    _ => return Err(format!("the deposit fails: {duty}").into()),
                }
            }
        };
        let (duty, peak) = process_stats::memory_during(pid, depositing).await;
        let duty = duty?;

        for _ in 0..IDLE_SLICES {
            idle.push(slice().await?);
        }

        let time = |value: &Value| value.as_str().and_then(registry::Timestamp::parse).map_or(0, |at| at.0);
        let names = self.names;
        let took_ms = time(&duty["receipt"]["at"]) - time(&duty["watermark"]);
        eprintln!(
            "{names} domains and contacts: {took_ms} ms, {} bytes; the leader had {} MiB before, and at most {} MiB",
            duty["files"][0]["bytes"],
            memory >> 20,
            peak >> 20
        );

        let rows = vec![
            ReportRow::median("create, idle", &idle),
            ReportRow::median("create, during the deposit", &busy),
        ];
        report::print(&[ReportTable::compared("EPP at the leader".to_owned(), rows)], self.json)?;
        dev.stop()
    }
}

fn admin(dev: &DevCluster, command: &str, more: &[String]) -> Result<Value, Box<dyn Error>> {
    let mut program = Command::new(child_process::sibling_binary("namingo-admin")?);
    let output = program
        .arg("--data-dir")
        .arg(&dev.data_dir)
        .arg("--json")
        .args(command.split(' '))
        .args(more)
        .output()?;
    if !output.status.success() {
        return Err(format!("{command}: {}", String::from_utf8_lossy(&output.stderr)).into());
    }
    Ok(serde_json::from_slice(&output.stdout)?)
}

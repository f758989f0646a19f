//! Imports domains from plain CSV files while DAS is being queried.

use crate::{
    child_process,
    clients::{PublicTarget, das::Das, epp},
    compare::Candidate,
    dev_cluster::{DevCluster, DevClusterArgs},
    endpoints::{DAS, TargetNodes},
    load::LoadPlan,
    load_subcommands::BenchResult,
    name_generator::Population,
    process_stats::Processes,
    report::{self, ReportRow, ReportTable},
};
use std::{
    error::Error,
    fs::File,
    io::{BufWriter, Write},
    path::Path,
    process::{Command, Stdio},
};

#[derive(Debug, clap::Args)]
pub struct Settings {
    #[command(flatten)]
    home: DevClusterArgs,
    /// Domains to import
    #[arg(long, default_value_t = 100_000)]
    names: u64,
    /// Voters
    #[arg(long, default_value_t = 3)]
    nodes: u16,
    /// Give each name a contact of its own
    #[arg(long)]
    contacts: bool,
    /// DAS queries per second beside the import
    #[arg(long, default_value_t = 1000.0)]
    queries: f64,
    /// Print JSON instead of text
    #[arg(long)]
    json: bool,
}

impl Settings {
    /// Starts a registry, imports the names, and stops it.
    ///
    /// # Errors
    /// It doesn't start, or the import fails.
    pub async fn run(self) -> BenchResult {
        let (folder, _temporary) = self.home.folder()?;
        let files = tempfile::tempdir()?;
        write_files(files.path(), self.names, self.contacts)?;
        let dev = DevCluster::start(&folder, self.nodes, self.home.port_offset).await?;

        let admin = |words: &[&str]| -> Result<Command, Box<dyn Error>> {
            let mut command = Command::new(child_process::sibling_binary("namingo-admin")?);
            command.arg("--data-dir").arg(&dev.data_dir).args(words);
            Ok(command)
        };
        if !admin(&["tld", "create", "moved", "--roid-suffix", "MOVED"])?
            .stdout(Stdio::null())
            .status()?
            .success()
        {
            return Err("the zone could not be created".into());
        }

        let mut import = admin(&["--json", "import", "run", "--reason", "measurement"])?
            .arg(files.path())
            .stdout(Stdio::piped())
            .spawn()?;

        let population = Population { names: 1000, zipf: None, free: 0.0 };
        let public = PublicTarget::new(
            dev.at(TargetNodes::Follower).addresses(DAS).await?,
            &population,
            epp::tld(false),
        );
        let das = Candidate::new("DAS", Das { public, pipeline: 1 }, Processes::default());
        let plan = LoadPlan {
            connections: 8,
            seconds: 1.0,
            warm_up: 0.0,
            rate: Some(self.queries),
            threads: Some(1),
        };

        let mut slices = Vec::new();
        while import.try_wait()?.is_none() {
            slices.push(das.slice(&plan).await?);
        }

        let response = import.wait_with_output()?;
        let brought: serde_json::Value = serde_json::from_slice(&response.stdout)?;
        let objects = brought["brought"].as_f64();
        let seconds = brought["seconds"].as_f64();
        let (objects, seconds) = objects.zip(seconds).ok_or("the import did not say how long it took")?;
        #[allow(clippy::cast_precision_loss, reason = "a rate needs no more digits")]
        let names = self.names as f64 / seconds;

        println!("{objects} objects in {seconds:.1} s: {names:.0} names a second over {} nodes", self.nodes);
        let rows = vec![ReportRow::median("DAS beside the import".to_owned(), &slices)];
        report::print(&[ReportTable::compared("Queries meanwhile".to_owned(), rows)], self.json)?;
        dev.stop()
    }
}

/// Writes plain CSV files with domains in `.moved`.
pub fn write_files(folder: &Path, names: u64, has_contacts: bool) -> Result<(), Box<dyn Error>> {
    let file = |name: &str| File::create(folder.join(name)).map(BufWriter::new);
    let mut domains = file("domains.csv")?;
    writeln!(domains, "name,expiry,registrar,roid,created,registrant,admin,tech,name_servers")?;
    let mut contacts = file("contacts.csv")?;
    writeln!(contacts, "id,registrar,roid,created,int_name,int_street1,int_city,int_country,voice,email")?;
    let mut hosts = file("hosts.csv")?;
    writeln!(hosts, "name,registrar,roid\nns1.hoster.invalid,alpha,H1-OLD\nns2.hoster.invalid,alpha,H2-OLD")?;

    let contact = |id: u64| {
        format!(
            "c-{id},alpha,C{id}-OLD,2020-01-01,Ada Example,1 Road,Riga,LV,+371.25550000,ada{id}@example.com"
        )
    };
    writeln!(contacts, "{}", contact(0))?;

    for n in 1..=names {
        let registrant = if has_contacts { n } else { 0 };
        if has_contacts {
            writeln!(contacts, "{}", contact(n))?;
        }
        writeln!(
            domains,
            "n{n}.moved,2100-01-01,alpha,D{n}-OLD,2020-01-01,c-{registrant},c-0,c-0,ns1.hoster.invalid \
                 ns2.hoster.invalid"
        )?;
    }

    Ok([domains, contacts, hosts].into_iter().try_for_each(|mut file| file.flush())?)
}

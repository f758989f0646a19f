//! A single server is rolled back or cloned. The full size repeats both with a bucket that has no conditional writes.

use super::{Shell, configure};
use crate::{
    alerts::prometheus_harness::Prometheus,
    doctor::expect,
    runbooks::s3_mock::{LOCATION, S3Mock},
};
use std::{collections::BTreeSet, fs, net::TcpStream};
use test_support::{by_size, is_full_size};
use tests::{
    admin_cli::admin,
    epp_session::Session,
    process::{Process, append_to},
    test_cluster::{THIS_RELEASE, TestCluster, das, faketime, http, is_ready, run_command},
};

const FORKED: &str = "namingo_backup_forked";
/// What the clone adds to each port.
const CLONE_PORTS: u16 = 100;

struct Server {
    registry: TestCluster,
    shell: Shell,
    location: String,
    environment: Vec<(&'static str, String)>,
    bucket: Option<S3Mock>,
}

fn with_each_store(play: fn(Server)) {
    for uses_bucket in by_size(vec![false], vec![false, true]) {
        let mut registry = TestCluster::start(1, 0);
        let mut location = registry.data_dir.join("backup").display().to_string();
        let mut environment = Vec::new();
        let mut bucket = None;
        if uses_bucket {
            let Some(opened) = S3Mock::open(7999 + registry.ports.offset) else { return };
            location = LOCATION.to_owned();
            environment = opened.environment();
            environment.push(("AWS_CONDITIONAL_PUT", "disabled".to_owned()));
            bucket = Some(opened);
        }
        configure(&mut registry, &location);
        registry.speedup = "backup-check=60";

        let shell = Shell::new(&registry, environment.clone());
        let mut server = Server { registry, shell, location, environment, bucket };
        server.spawn();
        server.registry.wait_node(1);
        admin(&server.registry, "backup create");
        play(server);
    }
}

impl Server {
    fn spawn(&mut self) {
        let environment =
            Vec::from_iter(self.environment.iter().map(|(name, value)| (*name, value.as_str())));
        self.registry.spawn_with(1, &environment);
    }

    /// Runs a node with the file in another folder.
    fn spawn_in(&self, folder: &str, node: u64, more: &[(&'static str, String)]) -> Process {
        let dir = &self.registry.data_dir;
        let mut command = run_command(THIS_RELEASE, &dir.join(folder).join("cluster.toml"), node);
        command.envs(self.environment.iter().chain(more).cloned());
        Process::spawn(command.stderr(append_to(&dir.with_extension("log"))))
    }

    /// Leaves the node paused.
    fn snapshot(&self) {
        self.registry.pause(1);
        self.shell.run("rm -rf copy; mkdir copy; cp -a node-1 cluster.toml copy");
    }

    fn sell(&self, epp_port: u16, prefix: &str, count: usize) -> Vec<String> {
        let mut session = Session::open(self.registry.ports.at(epp_port));
        session.login("alpha", "alpha-secret");
        let names = Vec::from_iter((0..count).map(|number| format!("{prefix}-{number}.example")));
        for name in &names {
            session.register(name);
        }
        names
    }

    /// Waits for the history whose last write is the last of these names. Returns its flag.
    fn history_of(&self, names: &[String]) -> String {
        let mut id = None;
        self.registry.wait_until("the history is listed", || {
            let list = self.shell.run("namingo-admin backup list");
            let history = list.split("--history ").find(|text| text.contains(names.last().unwrap()));
            id = history.and_then(|text| text.split_whitespace().next()).map(str::to_owned);
            id.is_some()
        });
        format!("--history {}", id.unwrap())
    }

    fn restore_command(&self, flags: &str) -> String {
        format!(
            "namingo-admin backup restore --from {} --keys KEY_FILE --config NEW_FILE {flags}",
            self.location
        )
    }

    /// Runs a command that creates a cluster, and returns how many names of each list that has.
    fn restored(&self, command: &str, lists: [&[String]; 2]) -> [usize; 2] {
        let node = self.shell.json(&with_files(command))["first_node"].as_u64().unwrap();
        let _process = self.spawn_in("new", node, &[]);
        self.registry.wait_node(1);
        lists.map(|names| {
            let statuses = das(self.registry.at(1, 7044), names).unwrap();
            statuses.iter().filter(|status| *status == "registered").count()
        })
    }

    fn assert_waits(&self) {
        let registry = &self.registry;
        registry.wait_until("the node waits", || {
            http(registry.at(1, 7090), "GET", "/readyz")
                .is_ok_and(|(status, text)| status == 503 && text.contains("writes that it lacks"))
        });
        for port in [7700, 7053, 7001] {
            assert!(TcpStream::connect(registry.at(1, port)).is_err(), "port {port} is open");
        }
    }

    fn backups(&self) -> BTreeSet<String> {
        let list = self.shell.json("2>/dev/null namingo-admin backup list");
        list.as_array().unwrap().iter().map(|backup| backup["time"].to_string()).collect()
    }

    /// Boots the clone with a later date, and lets it make a backup.
    fn run_clone_ahead(&self, offset: &str, speedup: &str) -> Process {
        let mut environment = faketime(offset).unwrap().to_vec();
        environment.push(("NAMINGO_JOB_SPEEDUP", speedup.to_owned()));
        let clone = self.spawn_in("copy", 1, &environment);
        let admin = "namingo-admin --data-dir copy";
        let name = format!("ahead-{}.example", clone.id());
        self.registry.wait_until("the clone writes", || {
            self.shell
                .try_run(&format!("{admin} clock accept; {admin} domain create {name} --registrar alpha"))
                .is_ok()
        });
        self.shell.run(&format!("{admin} backup create"));
        clone
    }
}

/// Fills in the placeholders of a command that a waiting node prints.
fn with_files(command: &str) -> String {
    let command = command.replace("KEY_FILE", "exported.keys").replace("NEW_FILE", "new/cluster.toml");
    format!("rm -rf new; mkdir new; cp cluster.toml new; {command}")
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn a_rolled_back_server_waits_and_each_printed_way_works() {
    with_each_store(|mut server| {
        server.snapshot();
        server.registry.resume(1);
        let lost = server.sell(7700, "lost", by_size(5, 150));
        server.registry.terminate_node(1);
        server.shell.run("rm -r node-1; mv copy/node-1 .");

        server.spawn();
        server.assert_waits();
        server.registry.wait_logged(&format!("Missing writes of registrars and staff: {}.", lost.len()));
        let (_, message) = server.registry.try_admin(1, &["doctor"]);
        assert!(message.contains(&lost[0]) && message.contains(lost.last().unwrap()), "{message}");
        let commands = message.lines().map(str::trim).filter(|line| line.starts_with("namingo-admin "));
        let [restore, recover, continue_here] = Vec::from_iter(commands)[..] else { panic!("{message}") };
        assert!(server.shell.run(&with_files(recover)).contains("This disk ends with entry"));

        server.registry.terminate_node(1);
        if is_full_size() {
            assert_eq!(server.restored(restore, [&lost, &[]]), [lost.len(), 0]);
            // A recovery withdraws the directory, which the third way still needs.
            server.shell.run("cp -a node-1 copy");
            assert_eq!(server.restored(&format!("{recover} --yes"), [&lost, &[]]), [0, 0]);
            server.shell.run("rm -r node-1; mv copy/node-1 .");
        }

        // A restart doesn't end the wait, even without the archive.
        let elsewhere = format!("{}-unmounted", server.location);
        server.registry.configure(&server.location, &elsewhere);
        server.spawn();
        server.assert_waits();
        server.registry.configure(&elsewhere, &server.location);

        server.shell.run(continue_here);
        server.registry.wait_node(1);
        assert!(server.shell.try_run(continue_here).is_err(), "the node no longer waits");
        let later = server.sell(7700, "later", 2);
        server.registry.wait_until("the fork is reported", || server.registry.count(1, FORKED) == 1.0);
        let created = server.shell.json("namingo-admin --data-dir . backup create");
        assert!(
            created["last"]["index"].as_f64().unwrap()
                <= server.registry.metric(1, "namingo_raft_applied_index")
        );
        server.registry.terminate_node(1);

        let refusal = server.shell.try_run(&with_files(recover)).unwrap_err();
        assert!(refusal.contains("another history") && refusal.contains("--no-repeat"), "{refusal}");

        let restore = format!("{restore} {}", server.history_of(&lost));
        assert_eq!(server.restored(&restore, [&lost, &later]), [lost.len(), 0]);
        if is_full_size() {
            let own = server.restore_command(&server.history_of(&later));
            assert_eq!(server.restored(&own, [&lost, &later]), [0, later.len()]);
        }
    });
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn a_clone_with_a_later_date_neither_stops_production_nor_spoils_its_backups() {
    if faketime("+0").is_none() {
        return test_support::not_installed("libfaketime");
    }
    with_each_store(|mut server| {
        let registry = &server.registry;
        let backups = server.backups();
        server.snapshot();
        let config = registry.data_dir.join("copy/cluster.toml");
        let mut text = fs::read_to_string(&config).unwrap();
        for port in (7000..7100).chain([7700]) {
            text = text.replace(
                &registry.ports.at(port).to_string(),
                &registry.ports.at(port + CLONE_PORTS).to_string(),
            );
        }
        fs::write(config, text).unwrap();

        // Production is paused, so no fork shows yet. Only the delay keeps the clone from pruning.
        let clone = server.spawn_in("copy", 1, &[]);
        registry.wait_until("the clone is ready", || is_ready(registry.ports.at(7090 + CLONE_PORTS)));
        let trial = server.sell(7700 + CLONE_PORTS, "trial", by_size(5, 100));
        drop(clone);
        drop(server.run_clone_ahead("+40d", ""));
        let clone = server.run_clone_ahead("+80d", "");

        registry.resume(1);
        let real = server.sell(7700, "real", by_size(2, 20));
        let production = server.history_of(&real);
        drop(clone);
        let clone = server.run_clone_ahead("+80d", "prune-delay=3600");
        registry.wait_logged("no backup is deleted until");
        drop(clone);
        for command in [
            "namingo-admin backup prune --keep-days 0 --force",
            "namingo-admin backup verify",
            &with_files(&server.restore_command("")),
        ] {
            let refusal = server.shell.try_run(command).unwrap_err();
            let writer = format!("node 1 at {}", registry.ports.at(7001 + CLONE_PORTS));
            assert!(refusal.contains(&production) && refusal.contains(&writer), "{refusal}");
        }
        assert!(server.backups().is_superset(&backups));

        // The checks of a dev cluster read no bucket.
        if server.bucket.is_none() {
            expect(registry, &["failure backup:node-1: has 2 histories"]);
        }
        if let Some(prometheus) = Prometheus::watch(registry) {
            prometheus.wait_firing("BackupForked");
        }
        server.shell.run(&format!("namingo-admin backup choose {production}"));
        registry.wait_until("the alert ends", || registry.count(1, FORKED) == 0.0);
        server.registry.terminate_node(1);

        assert_eq!(server.restored(&server.restore_command(""), [&real, &trial]), [real.len(), 0]);
        if is_full_size() {
            server.shell.run("namingo-admin backup verify");
            let flags =
                format!("{} --at $(date -u +%FT%TZ) --no-repeat", server.history_of(&["ahead-".to_owned()]));
            assert_eq!(server.restored(&server.restore_command(&flags), [&real, &trial]), [0, trial.len()]);
            assert_rebuilds_its_own_history(&mut server, &real, &trial);
        }
    });
}

/// The clone's backups have the higher indexes.
fn assert_rebuilds_its_own_history(server: &mut Server, real: &[String], trial: &[String]) {
    server.registry.configure("log_keep_mib = 1024", "log_keep_mib = 0");
    server.spawn();
    server.registry.wait_node(1);
    server
        .registry
        .wait_until("the log is purged", || server.registry.metric(1, "namingo_raft_purged_index") > 0.0);
    server.registry.terminate_node(1);

    server.shell.run("rm node-1/main/state.redb");
    server.spawn();
    server.registry.wait_logged("from=the backup of entry");
    server.registry.wait_node(1);
    let names = [real[0].clone(), trial[0].clone()];
    assert_eq!(das(server.registry.at(1, 7044), &names).unwrap(), ["registered", "free"]);

    // Nor does it take a backup beyond its log, which a copy may have made. It waits instead.
    server.snapshot();
    server.registry.resume(1);
    server.sell(7700, "beyond", 1);
    admin(&server.registry, "backup create");
    server.registry.terminate_node(1);
    server.shell.run("rm -r node-1; mv copy/node-1 .; rm node-1/main/state.redb");
    server.spawn();
    server.assert_waits();
}

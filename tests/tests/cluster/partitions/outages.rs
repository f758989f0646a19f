//! From two running clusters to an edge that follows both, as in `docs/how-to/partitions.md`. Then each cluster fails.

use super::{Edge, admin_args};
use crate::disk::self_repair::damage_domains;
use rustix::process::Signal;
use serde_json::json;
use std::{
    fs,
    process::{Command, Output},
};
use tests::{
    process::{Process, append_to, printed},
    test_cluster::{TestCluster, das, http, program, whois},
};

/// `north` has xx, and `south` has com.xx and yy. Both have test and example, as every registry of `dev`.
struct Setup {
    process: Option<Process>,
    edge: Edge,
    north: TestCluster,
    south: TestCluster,
}

/// A running cluster with a node 2 that has not started. The domain `shop` is registered in each TLD.
fn cluster(tlds: &[&str], services: &[(&str, u16)]) -> TestCluster {
    let mut registry = TestCluster::start(1, 0);
    assert!(registry.stop());
    registry.start_node(1);
    for tld in tlds {
        admin_args(&registry, &["tld", "create", tld, "--open", "--minimum-data", "--roid-suffix", "X"]);
        registry.set_policy(tld, &[("rdap_search", "\"everybody\"")]);
        registry.session(1, "alpha").register(&format!("shop.{tld}"));
    }
    let ports = [&[("raft", 7001), ("admin", 7091), ("metrics", 7090)], services].concat();
    let mut options: Vec<String> =
        ports.iter().map(|(name, port)| format!("--{name}={}", registry.at(2, *port))).collect();
    options.push(format!("--config={}", registry.data_dir.join("cluster.toml").display()));
    let options = Vec::from_iter(options.iter().map(String::as_str));
    admin_args(&registry, &[&["cluster", "add-node", "--role", "edge"], &options[..]].concat());
    registry
}

impl Setup {
    fn new() -> Setup {
        let north = cluster(&["xx"], &[("whois", 7043), ("das", 7044), ("rdap", 7080)]);
        let setup =
            Setup { process: None, edge: Edge::of(&north), north, south: cluster(&["com.xx", "yy"], &[]) };
        setup.write_file("'xx', 'example'", "'com.xx', 'yy'");
        setup
    }

    fn write_file(&self, north: &str, south: &str) {
        let status = self.edge.status;
        let config = self.south.data_dir.join("cluster.toml");
        let text = format!(
            "[edge]\nmetrics = '{status}'\n[partition.north]\nconfig = 'cluster.toml'\nnode = 2\ntlds = [{north}]\n\
             [partition.south]\nconfig = {config:?}\nnode = 2\ntlds = [{south}]\n"
        );
        fs::write(self.north.data_dir.join("partitions.toml"), text).unwrap();
    }

    fn command(&self) -> Command {
        let mut command = Command::new(program("namingo-node"));
        command.args(["run", "--socket-dir"]).arg(self.north.data_dir.join("run"));
        command
    }

    /// Starts the edge as the package does. Its log goes to that of `north`.
    fn start_edge(&mut self) {
        let log = append_to(&self.north.data_dir.with_extension("log"));
        let mut command = self.command();
        command
            .env("NAMINGO_PARTITIONS", self.north.data_dir.join("partitions.toml"))
            .env("NAMINGO_NODE", "1");
        self.process = Some(Process::spawn(command.stderr(log)));
    }

    #[must_use]
    fn run_edge(&self) -> Output {
        self.command().arg("--partitions").arg(self.north.data_dir.join("partitions.toml")).output().unwrap()
    }

    fn signal(&self, signal: Signal) {
        self.process.as_ref().unwrap().signal(signal);
    }

    fn stop_edge(&mut self) {
        assert!(self.process.take().unwrap().stop().success(), "{}", self.north.log());
    }

    fn wait_for(&self, states: [&str; 2]) {
        self.edge.wait_for_states(&self.north, states);
    }

    fn readiness(&self) -> [u16; 3] {
        ["/readyz", "/readyz/north", "/readyz/south"]
            .map(|path| http(self.edge.status, "GET", path).unwrap().0)
    }

    #[track_caller]
    fn assert_north_is_unaffected(&self) {
        self.edge.assert_status("shop.xx", "registered");
        self.edge.assert_status("new.xx", "free");
        assert_eq!(self.edge.search("name=s*.example").1, 200);
        let paths = ["/help", "/entity/9995", "/nameserver/ns1.demo-dns.example"];
        assert_eq!(paths.map(|path| self.edge.rdap(path).0), [200; 3]);
        assert_eq!(self.readiness(), [200, 200, 503]);
        let checks = ["/servingz", "/servingz?degraded=allow", "/servingz/north"];
        self.north.wait_until("only the check of the whole edge fails", || {
            checks.map(|path| http(self.edge.status, "GET", path).unwrap().0) == [503, 200, 200]
        });
    }

    #[track_caller]
    fn assert_south_denies_nothing(&self) {
        assert_eq!((&*self.edge.das("com.xx"), self.edge.rdap("/domain/com.xx").0), ("unavailable", 503));
        assert_eq!(self.edge.rdap("/nameserver/ns.new.xx").0, 503);
        for name in ["new.com.xx", "new.yy", "new.elsewhere", "new.unlisted.xx"] {
            self.edge.assert_status(name, "unavailable");
        }
        for path in
            ["/entity/nobody", "/nameserver/ns.new.yy", "/nameserver/ns.new.elsewhere", "/domains?name=n*.yy"]
        {
            assert_eq!(self.edge.rdap(path).0, 503, "{path}");
        }
        assert!(whois(self.edge.whois, "registrar nobody").unwrap().contains("can't answer"));
        assert_eq!(self.edge.search("name=shop*"), (vec!["shop.xx".to_owned()], 503));
        let page = self.edge.page("new");
        assert!(page.contains("new.yy</bdi><span class=\"badge unavailable\">Can"), "{page}");
        assert!(page.contains("new.xx</bdi><span class=\"badge free\">"), "{page}");
    }

    fn assert_both_answer(&self) {
        let names =
            ["shop.xx", "shop.yy", "new.com.xx", "shop.com.xx", "com.xx", "a.elsewhere"].map(str::to_owned);
        let statuses = ["registered", "registered", "free", "registered", "invalid", "invalid"];
        assert_eq!(das(self.edge.das, &names).unwrap(), statuses);
        for (name, status) in [("shop.com.xx", "registered"), ("new.yy", "free"), ("a.elsewhere", "invalid")]
        {
            self.edge.assert_status(name, status);
        }
        let paths = [
            "/entity/delta",
            "/nameserver/ns.host.elsewhere",
            "/entity/nobody",
            "/nameserver/ns.new.elsewhere",
        ];
        assert_eq!(paths.map(|path| self.edge.rdap(path).0), [200, 200, 404, 404]);
        assert!(whois(self.edge.whois, "registrar delta").unwrap().contains("Delta Ltd"));
        // an external host of south in a TLD of north
        assert!(whois(self.edge.whois, "ns.host.xx").unwrap().contains("Server Name:"));
        assert_eq!(self.edge.rdap("/nameserver/ns.new.xx").0, 404);
        assert_eq!(
            self.edge.search("name=shop*"),
            (["shop.xx", "shop.com.xx", "shop.yy"].map(String::from).into(), 200)
        );
        assert_eq!(self.edge.search("name=shop*.xx").0, ["shop.xx", "shop.com.xx"]);
        assert_eq!(self.readiness(), [200; 3]);
    }

    fn drain_through_one_cluster_and_undrain_through_the_other(&self) {
        admin_args(&self.north, &["cluster", "drain", "2", "--force"]);
        assert_eq!(self.readiness(), [503; 3]);
        assert!(admin_args(&self.south, &["cluster", "status"]).contains("node 2 is drained"));
        admin_args(&self.south, &["cluster", "undrain", "2"]);
        assert_eq!(self.readiness(), [200; 3]);
    }

    /// Both clusters have test and example. The file lists only example, for `north`.
    fn settle_disputed_tld(&self) {
        let problems = || [0, 1].map(|index| self.edge.partitions()[index]["problems"].clone());
        assert_eq!(
            problems(),
            [json!({"test": "disputed"}), json!({"test": "disputed", "example": "duplicate"})]
        );
        self.edge.assert_status("new.test", "unavailable");
        assert_eq!(self.edge.search("name=e*.test"), (Vec::new(), 503));
        self.edge.assert_status("south.example", "free");
        self.write_file("'xx', 'test'", "'com.xx', 'yy', 'example'");
        self.signal(Signal::HUP);
        self.north.wait_until("the lists are read again", || self.edge.das("new.test") == "free");
        self.edge.assert_status("south.example", "registered");
        self.write_file("'xx', 'example'", "'com.xx', 'yy'");
        self.signal(Signal::HUP);
        self.north.wait_until("the lists are as before", || self.edge.das("new.test") == "unavailable");
    }

    /// The edge misses some creates. From its start, it never calls one of them free.
    fn catch_up(&mut self) {
        self.stop_edge();
        self.south.start_node(1);
        let names: Vec<String> = (0..120).map(|n| format!("late-{n:03}.yy")).collect();
        let mut session = self.south.session(1, "alpha");
        names.iter().for_each(|name| assert_eq!(session.create(name).unwrap().code, 1000));
        self.south.pause(1);
        self.start_edge();
        self.wait_for(["ready", "catching_up"]);
        self.assert_north_is_unaffected();
        self.edge.assert_status("late-000.yy", "unavailable");
        self.south.resume(1);
        self.north.wait_until("the edge has the names", || {
            let statuses = das(self.edge.das, &names).unwrap();
            assert!(statuses.iter().all(|it| it == "registered" || it == "unavailable"), "{statuses:?}");
            statuses.iter().all(|it| it == "registered")
        });
        self.wait_for(["ready", "ready"]);
        assert_eq!(self.edge.search("name=late*"), (names, 200));
    }

    /// The edge's state of `south` is damaged, and its only source hangs at first.
    fn repair(&mut self) {
        self.stop_edge();
        damage_domains(&self.south, 2);
        self.south.pause(1);
        self.start_edge();
        self.north.wait_logged("this node repairs its state from a peer");
        self.wait_for(["ready", "catching_up"]);
        self.assert_north_is_unaffected();
        self.edge.assert_status("shop.yy", "unavailable");

        self.south.resume(1);
        self.wait_for(["ready", "ready"]);
        self.edge.assert_status("shop.yy", "registered");
        assert!(self.south.data_dir.join("node-2/main/last-repair").exists());
    }
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn a_partition_that_is_down_or_behind_denies_nothing_and_affects_no_other() {
    let mut setup = Setup::new();
    admin_args(&setup.south, &["registrar", "create", "delta", "--name", "Delta Ltd"]);
    for host in ["ns.host.elsewhere", "ns.host.xx"] {
        admin_args(&setup.south, &["host", "create", host, "--registrar", "alpha", "--reason", "test"]);
    }
    assert_eq!(setup.south.session(1, "alpha").create("south.example").unwrap().code, 1000);

    // never reached
    setup.south.kill(1);
    setup.start_edge();
    setup.wait_for(["ready", "catching_up"]);
    setup.assert_north_is_unaffected();
    setup.assert_south_denies_nothing();
    setup.edge.assert_status("shop.com.xx", "unavailable");

    setup.south.start_node(1);
    setup.wait_for(["ready", "ready"]);
    setup.assert_both_answer();
    assert!(setup.north.data_dir.join("run/south/node-2.sock").exists());
    setup.settle_disputed_tld();
    setup.drain_through_one_cluster_and_undrain_through_the_other();
    admin_args(&setup.south, &["tld", "create", "zz", "--open", "--minimum-data"]);
    setup.north.wait_until("the new TLD is served", || setup.edge.das("new.zz") == "free");
    assert_eq!(setup.edge.partitions()[1]["problems"]["zz"], "unlisted");

    // killed: what is registered stays visible
    setup.south.kill(1);
    setup.wait_for(["ready", "stale"]);
    setup.assert_north_is_unaffected();
    setup.assert_south_denies_nothing();
    setup.edge.assert_status("shop.com.xx", "registered");

    setup.catch_up();
    setup.repair();

    // its node ends
    admin_args(&setup.south, &["cluster", "remove-node", "2", "--yes"]);
    setup.wait_for(["ready", "failed"]);
    assert!(setup.edge.partitions()[1]["error"].as_str().unwrap().contains("removed"));
    setup.assert_north_is_unaffected();
    setup.assert_south_denies_nothing();
    setup.edge.assert_status("shop.yy", "unavailable");
    setup.stop_edge();
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn the_edge_runs_without_its_first_partition_but_not_with_a_wrong_file() {
    let mut setup = Setup::new();
    fs::write(setup.north.data_dir.join("node-2/withdrawn"), "its digest differs\n").unwrap();
    setup.start_edge();
    setup.wait_for(["failed", "ready"]);
    for (name, status) in [("shop.com.xx", "registered"), ("new.com.xx", "free"), ("shop.xx", "unavailable")]
    {
        setup.edge.assert_status(name, status);
    }
    assert_eq!(setup.edge.search("name=shop*"), (["shop.com.xx", "shop.yy"].map(String::from).into(), 503));
    assert_eq!((setup.edge.rdap("/help").0, setup.readiness()), (200, [200, 503, 200]));
    setup.stop_edge();

    let refusal = || {
        let output = setup.run_edge();
        assert!(!output.status.success());
        String::from_utf8_lossy(&output.stderr).into_owned()
    };
    fs::write(setup.south.data_dir.join("node-2/withdrawn"), "its digest differs\n").unwrap();
    assert!(refusal().contains("every partition has failed"));
    let path = setup.north.data_dir.join("partitions.toml");
    let text = fs::read_to_string(&path).unwrap();
    let south = setup.south.data_dir.display().to_string();
    let check = |status, expected: &str| {
        let output = Command::new(program("namingo-node"))
            .args(["check", "--partitions"])
            .arg(&path)
            .output()
            .unwrap();
        let text = printed(&output);
        assert!(output.status.code() == Some(status) && text.contains(expected), "{output:?}");
    };
    check(1, "its digest differs");
    for cluster in [&setup.north, &setup.south] {
        fs::remove_file(cluster.data_dir.join("node-2/withdrawn")).unwrap();
    }
    check(0, "are usable");
    fs::remove_file(setup.south.data_dir.join("node-2/node.key")).unwrap();
    check(1, "node.key");

    let without_services = format!("'{south}/cluster.toml'");
    for (old, new, expected) in [
        ("node = 2", "node = 1", "has no edge [node.1]"),
        ("'cluster.toml'", without_services.as_str(), "has no whois, das, rdap or rdap_https"),
        ("'cluster.toml'", "'gone.toml'", "partition.north.config: there is no file"),
        (&south, setup.north.data_dir.to_str().unwrap(), "is also the directory of north"),
    ] {
        fs::write(&path, text.replace(old, new)).unwrap();
        let said = refusal();
        assert!(said.contains(expected), "{said}");
        check(1, expected);
    }
}

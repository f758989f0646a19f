//! A registry below a test root, whose name servers run only what `zone config` writes.

use super::servers::{Daemon, TestRoot, wait_for};
use serde_json::Value;
use std::{collections::BTreeMap, net::SocketAddr, path::Path};
use tests::{admin_cli::admin, test_cluster::TestCluster};

/// The last bytes of the servers' addresses. All have the same port.
pub const ROOT: u8 = 2;
pub const RESOLVER: u8 = 3;
pub const PUBLIC: u8 = 21;
pub const SIGNER: u8 = 31;
pub const STANDBY: u8 = 32;
pub const VALIDATOR: u8 = 41;

pub fn at(registry: &TestCluster, host: u8) -> SocketAddr {
    ([127, 0, 0, host], 7600 + registry.ports.offset).into()
}

/// Starts a registry that checks every second. `more` is added to `[dns_checks]`.
pub fn start(voters: u64, more: &str) -> TestCluster {
    with_checks(TestCluster::start(voters, 0), voters, more)
}

/// Restarts a registry with those checks.
pub fn with_checks(mut registry: TestCluster, voters: u64, more: &str) -> TestCluster {
    assert!(registry.stop());
    let resolver = at(&registry, RESOLVER);
    let section = format!(
        "[dns_checks]\nresolver = \"{resolver}\"\nport = {}\nallow_networks = [\"127.0.0.0/24\", \"::1/128\"]\nwatch_every_s = 1\n{more}\n\n[node.1]",
        resolver.port()
    );
    registry.configure("[node.1]", &section);
    registry.restart(voters, 0);
    registry
}

/// The policy key `dns` with TTLs of two seconds.
pub fn dns(zone: &str, records: &[&str]) -> String {
    let ttl = "ttl_s = { ns = 2, ds = 2, glue = 2, negative = 2 }";
    format!("{{ servers = [\"a.nic.{zone} 127.0.0.{PUBLIC}\"], {ttl}, records = {records:?} }}")
}

/// Creates a TLD, and waits until its zone is published.
pub fn create_tld(registry: &TestCluster, zone: &str, keys: &[(&str, &str)]) {
    admin(registry, &format!("tld create {zone} --open --minimum-data"));
    let dns = dns(zone, &[]);
    registry.set_policy(zone, &[keys, &[("dns", dns.as_str())]].concat());
    wait_for(|| {
        if registry.try_admin(1, &["zone", "export", zone]).0 {
            Ok(())
        } else {
            Err(format!("{zone} is not published"))
        }
    });
}

/// Registers a domain for alpha, and its name servers outside the registry.
pub fn create_domain(registry: &TestCluster, node: u64, name: &str, servers: &[&str], ds: &[&str]) {
    let mut session = registry.session(node, "alpha");
    let mut hosts = String::new();
    for server in servers {
        let host = format!(
            "<host:create xmlns:host=\"urn:ietf:params:xml:ns:host-1.0\"><host:name>{server}</host:name></host:create>"
        );
        assert!([1000, 2302].contains(&session.command(&format!("<create>{host}</create>")).unwrap().code));
        hosts += &format!("<domain:hostObj>{server}</domain:hostObj>");
    }
    let hosts = if hosts.is_empty() { hosts } else { format!("<domain:ns>{hosts}</domain:ns>") };
    let command = format!(
        "<create><domain:create xmlns:domain=\"urn:ietf:params:xml:ns:domain-1.0\"><domain:name>{name}</domain:name>{hosts}\
         <domain:authInfo><domain:pw/></domain:authInfo></domain:create></create>"
    );
    session.expect(&command, 1000);
    for ds in ds {
        registry.admin(node, &["domain", "update", name, "--add-ds", ds, "--reason", "test"]);
    }
}

/// Writes the files. Returns each server's software and file, by its address.
pub fn write_configs(
    registry: &TestCluster,
    node: u64,
    flags: &str,
) -> BTreeMap<SocketAddr, (String, String)> {
    let dir = registry.data_dir.with_file_name("dns");
    let command = format!("zone config --json --local --output {} {flags}", dir.display());
    let written: Value =
        serde_json::from_str(&registry.admin(node, &Vec::from_iter(command.trim().split(' ')))).unwrap();
    let text = |file: &Value, field: &str| file[field].as_str().unwrap().to_owned();
    let files = written["files"].as_array().unwrap().iter();
    files
        .map(|file| (text(file, "address").parse().unwrap(), (text(file, "software"), text(file, "path"))))
        .collect()
}

pub fn start_server((software, path): &(String, String)) -> Daemon {
    Daemon::start(software, Path::new(path))
}

/// Waits until the DNSSEC status of a zone passes a test, and returns it.
pub fn wait_status(registry: &TestCluster, node: u64, zone: &str, test: impl Fn(&Value) -> bool) -> Value {
    wait_for(|| {
        let (_, output) = registry.try_admin(node, &["zone", "status", "--json"]);
        let zones: Vec<Value> = serde_json::from_str(&output).map_err(|_| output.clone())?;
        let status = zones.iter().find(|found| found["zone"] == zone).map(|found| found["dnssec"].clone());
        status.filter(|status| status.is_object() && test(status)).ok_or_else(|| format!("{zone}: {output}"))
    })
}

pub fn is_sound(status: &Value) -> bool {
    status["stage"] == "stable"
        && status["next_step"] == "nothing"
        && status["problems"] == Value::Array(Vec::new())
}

/// Waits until `zone status` asks for a DS record, and returns it.
pub fn wanted_ds(registry: &TestCluster, node: u64, zone: &str) -> String {
    let status = wait_status(registry, node, zone, |status| status["next_step"] == "set_ds");
    let [ds] = status["wanted_ds"].as_array().unwrap().as_slice() else { panic!("{status}") };
    ds.as_str().unwrap().to_owned()
}

/// Starts the root and the resolver for these zones, and adds the provider `quay` with a signer, a validator and a
/// public server.
pub fn start_root_and_provider(registry: &TestCluster, zones: &[&str]) -> TestRoot {
    let stubs: Vec<_> = zones.iter().map(|zone| (*zone, at(registry, PUBLIC))).collect();
    let root = TestRoot::start([ROOT, RESOLVER].map(|host| at(registry, host)), &[], &stubs, "");
    let unsigned: Vec<(&str, &[&str])> =
        zones.iter().filter(|zone| !zone.contains('.')).map(|zone| (*zone, &[][..])).collect();
    root.delegate(&unsigned);
    registry.provider("quay", &[at(registry, SIGNER)], &[at(registry, VALIDATOR), at(registry, PUBLIC)]);
    root
}

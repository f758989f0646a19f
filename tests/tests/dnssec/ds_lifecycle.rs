//! Domains that Knot and PowerDNS sign go through DS automation, while Unbound validates them from a test root.

use super::{
    child_signers::{ChildSigner, records},
    servers::{Authority, FRESH, PROGRAMS, TestRoot, ZoneSigner, dig, is_validated, run, wait_for},
    signed_registry::{self as signed, PUBLIC, RESOLVER, ROOT, SIGNER, VALIDATOR, at},
};
use std::{
    fs,
    net::SocketAddr,
    sync::mpsc::{self, RecvTimeoutError},
    thread,
    time::Duration,
};
use tempfile::TempDir;
use tests::{admin_cli::admin, name_servers::are_installed, test_cluster::TestCluster};

/// The server of the name servers' own zone. It is also the operator without DNSSEC.
const PLAIN: u8 = 53;
/// Longer than every TTL. An operator waits so long before a step that cached records would break.
const CACHES_EXPIRE: Duration = Duration::from_secs(3);
const SECDNS: &str = "xmlns=\"urn:ietf:params:xml:ns:secDNS-1.1\"";

/// Asks for new names until `stop` is dropped. Returns how many responses were validated, and the failures.
fn probe(resolver: SocketAddr, stop: &mpsc::Receiver<()>) -> (usize, Vec<String>) {
    let mut validated = 0;
    let mut failures = Vec::new();
    let mut round = 0;
    while stop.recv_timeout(Duration::from_millis(test_support::by_size(400, 150)))
        == Err(RecvTimeoutError::Timeout)
    {
        round += 1;
        for response in
            dig(resolver, &format!("n{round}.knot.xx A n{round}.powerdns.xx A")).split("->>HEADER<<-")
        {
            validated += usize::from(is_validated(response));
            failures.extend(response.contains("SERVFAIL").then(|| response.to_owned()));
        }
    }
    (validated, failures)
}

/// The name servers' addresses, and the signals of RFC 9615 for the children's present keys.
fn host_records(children: &[ChildSigner]) -> String {
    let mut text = format!("plain A 127.0.0.{PLAIN}\n");
    for child in children {
        text += &format!("{} A {}\n", child.software, child.at.ip());
        for rtype in ["CDS", "CDNSKEY"] {
            let signal =
                |data: &String| format!("_dsboot.{}._signal.{} {rtype} {data}\n", child.name, child.software);
            text.extend(child.published(rtype).iter().map(signal));
        }
    }
    text
}

/// Each step is taken for both domains.
struct Scenario {
    children: [ChildSigner; 2],
    root: TestRoot,
    registry: TestCluster,
}

impl Scenario {
    fn check(&self, child: &ChildSigner, expected: &str) {
        let (_, output) = self.registry.try_admin(1, &["zone", "delegation", "check", &child.name]);
        assert!(output.contains(expected), "{expected}: {output}");
    }

    fn check_all(&self, expected: &str) {
        self.children.iter().for_each(|child| self.check(child, expected));
    }

    /// The registrar's update.
    fn update(&self, child: &ChildSigner, change: &str, secdns: Option<&str>) {
        let extension = secdns.map(|it| format!("<extension><update {SECDNS}>{it}</update></extension>"));
        let command = format!(
            "<update><update xmlns=\"urn:ietf:params:xml:ns:domain-1.0\"><name>{}</name>{change}</update></update>{}",
            child.name,
            extension.unwrap_or_default()
        );
        self.registry.session(1, "alpha").expect(&command, 1000);
    }

    fn update_all(&self, change: &str, secdns: Option<&str>) {
        self.children.iter().for_each(|child| self.update(child, change, secdns));
    }

    fn add_ds_manually(&self) {
        for child in &self.children {
            let cds = child.published("CDS");
            let fields = ["keyTag", "alg", "digestType", "digest"].into_iter().zip(cds[0].split(' '));
            let fields: Vec<_> = fields.map(|(tag, value)| format!("<{tag}>{value}</{tag}>")).collect();
            self.update(child, "", Some(&format!("<add><dsData>{}</dsData></add>", fields.concat())));
        }
    }

    /// Waits until the resolver has the children's CDS records as DS records and validates with them, or has none.
    fn wait_secure(&self, is_secure: bool) {
        for child in &self.children {
            let wanted = if is_secure { child.published("CDS") } else { Vec::new() };
            wait_for(|| {
                let [ds, soa] =
                    ["DS", "SOA"].map(|rtype| dig(self.root.resolver, &format!("{} {rtype}", child.name)));
                let is_done = is_validated(&ds)
                    && records(&ds, "DS") == wanted
                    && soa.contains("NOERROR")
                    && is_validated(&soa) == is_secure;
                is_done.then_some(()).ok_or_else(|| format!("{wanted:?}\n{ds}\n{soa}"))
            });
        }
    }

    fn roll_keys(&self) {
        // Knot waits for the caches, so PowerDNS goes first and gains that time too
        let [_, powerdns] = &self.children;
        self.children.iter().rev().for_each(ChildSigner::add_key);
        // its inception changes only once a week
        self.check(powerdns, "it must rise");
        powerdns.raise_serial();
        self.check_all("were changed");
        self.wait_secure(true);

        thread::sleep(CACHES_EXPIRE);
        self.children.iter().for_each(ChildSigner::remove_first_key);
        self.check(powerdns, "were changed");
        self.wait_secure(true);
    }

    fn delete_and_add_again(&self) {
        self.children.iter().for_each(|child| child.signal_delete(true));
        self.check_all("were changed");
        self.wait_secure(false);
        self.children.iter().for_each(|child| child.signal_delete(false));
        self.add_ds_manually();
        self.wait_secure(true);
    }

    /// The former operator goes on asking for its DS record.
    fn move_to_plain_operator(&self, control: &TempDir) {
        self.update_all("", Some("<rem><all>true</all></rem>"));
        self.wait_secure(false);
        thread::sleep(CACHES_EXPIRE);
        self.check_all("removed manually");

        let plain = at(&self.registry, PLAIN);
        admin(&self.registry, "host create plain.host --registrar alpha --reason test");
        for child in &self.children {
            let [new, old] =
                ["plain", child.software].map(|label| format!("<ns><hostObj>{label}.host</hostObj></ns>"));
            self.update(child, &format!("<add>{new}</add><rem>{old}</rem>"), None);
            // a referral can't name a port
            let address = format!("{}@{}", plain.ip(), plain.port());
            run(
                control.path(),
                "/usr/sbin/unbound-control",
                &["-c", "control.conf", "stub_add", &child.name, &address],
            );
            self.wait_response(&format!("{} TXT", child.name), "moved");
        }
        self.check_all("no problems found");
        self.wait_secure(false);
    }

    fn wait_response(&self, query: &str, text: &str) {
        wait_for(|| {
            let response = dig(self.root.resolver, query);
            response.contains(text).then_some(()).ok_or(response)
        });
    }
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn domains_signed_by_knot_and_powerdns_never_go_bogus() {
    if !are_installed(&PROGRAMS) || !are_installed(&["pdns_server", "unbound-control"]) {
        return;
    }
    let registry = signed::start(1, "expiry_warning_s = 30");
    let children = [("knot", 51), ("powerdns", 52)]
        .map(|(software, host)| ChildSigner::start(software, at(&registry, host)));
    let signer = ZoneSigner::new();
    let host_key = signer.key("host");
    let host_zone =
        |children: &[ChildSigner]| signer.sign("host", &host_records(children), &[&host_key], FRESH);
    let moved = signer.unsigned("@ TXT moved");
    let plain = Authority::start(
        at(&registry, PLAIN),
        &[("host", host_zone(&children)), ("knot.xx", moved.clone()), ("powerdns.xx", moved)],
    );

    let control = TempDir::new().unwrap();
    let section = format!(
        "remote-control:\n  control-enable: yes\n  control-interface: {}/socket\n",
        control.path().display()
    );
    fs::write(control.path().join("control.conf"), &section).unwrap();
    let stubs = [("xx", PUBLIC), ("host", PLAIN), ("knot.xx", 51), ("powerdns.xx", 52)]
        .map(|(zone, host)| (zone, at(&registry, host)));
    let root = TestRoot::start([ROOT, RESOLVER].map(|host| at(&registry, host)), &[], &stubs, &section);
    root.delegate(&[("xx", &[]), ("host", &[&host_key.ds])]);

    // the day's scan ends before there are domains
    signed::create_tld(&registry, "xx", &[("cds", "\"bootstrap\"")]);
    registry.wait_until("the first scan", || admin(&registry, "zone delegation list").contains("ended at"));
    for child in &children {
        signed::create_domain(&registry, 1, &child.name, &[&format!("{}.host", child.software)], &[]);
    }
    registry.provider("quay", &[at(&registry, SIGNER)], &[at(&registry, VALIDATOR), at(&registry, PUBLIC)]);
    let files = signed::write_configs(&registry, 1, "--short-timings");
    let _servers = [SIGNER, VALIDATOR, PUBLIC].map(|host| signed::start_server(&files[&at(&registry, host)]));
    root.delegate(&[("xx", &[&signed::wanted_ds(&registry, 1, "xx")]), ("host", &[&host_key.ds])]);
    root.wait_validated("knot.host A", "127.0.0.51");

    let resolver = root.resolver;
    let scenario = Scenario { children, root, registry };
    scenario.wait_secure(false);
    let (stop, stopped) = mpsc::channel();
    let probing = thread::spawn(move || probe(resolver, &stopped));

    scenario.update_all("<add><status s=\"clientUpdateProhibited\"/></add>", None);
    admin(&scenario.registry, "zone delegation scan");
    scenario.wait_secure(true);
    scenario.roll_keys();
    plain.replace("host", &host_zone(&scenario.children));
    scenario.update_all("<rem><status s=\"clientUpdateProhibited\"/></rem>", None);
    scenario.delete_and_add_again();
    scenario.delete_and_add_again();
    scenario.move_to_plain_operator(&control);

    drop(stop);
    let (validated, failures) = probing.join().unwrap();
    println!("{validated} responses were validated, and {} failed", failures.len());
    assert!(validated > 0 && failures.is_empty(), "{}", failures.join("\n"));
    // had the DS records come back, the resolver would have noticed
    scenario.add_ds_manually();
    scenario.wait_response("knot.xx SOA", "SERVFAIL");
}

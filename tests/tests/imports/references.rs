//! Importing into a registry that is not empty: a reference leads to the object in the files, and to no other.

use super::{CONTACTS, Fixture, assert_has, noted};
use operations::migration::ImportView;
use serde_json::Value;
use std::{collections::BTreeSet, fmt::Write, process::Stdio};
use test_support::{Rng, by_size};
use tests::wait_until;

/// The names in a report's list of refusals or errors.
fn names(lines: &Value) -> BTreeSet<String> {
    lines.as_array().unwrap().iter().map(|line| line["name"].as_str().unwrap().to_owned()).collect()
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn handle_collision_never_changes_the_registrant() {
    let fixture = Fixture::start();
    let domains = "name,expiry,registrar,registrant,admin,tech\nbo.test,2028-01-01,beta,demo-holder,demo-holder,demo-holder\n";
    fixture.write("files/domains.csv", domains);
    assert_has(
        &fixture.text(1, "import dry-run files"),
        &["demo-holder is not in the files, and belongs to another registrar"],
    );

    fixture.write(
        "files/contacts.csv",
        &format!("{CONTACTS}demo-holder,beta,C5-OLD,2020-01-01,Bo Probe,Lund,SE,bo@mail.example\n"),
    );
    assert_has(&fixture.text(1, "import dry-run files"), &["--contact-prefix"]);
    let run = fixture.json(1, "import run files --skip-refused --reason test");
    assert_eq!(names(&run["first_refused"]), ["bo.test".to_owned(), "demo-holder".to_owned()].into());
    fixture.text(1, "domain show bo.test");
    fixture.text(1, "import compare files --reason test");

    let report = fixture.import("files --contact-prefix old-");
    assert_eq!(noted(&report, "changed", "prefix old-"), ["demo-holder"]);
    assert_has(
        &fixture.exported("domains", "bo.test"),
        &["registrant=old-demo-holder\n", "tech=old-demo-holder\n"],
    );
    assert_has(
        &fixture.exported("contacts", "old-demo-holder"),
        &["int_name=Bo Probe\n", "registrar=beta\n"],
    );
    assert_has(&fixture.exported("contacts", "demo-holder"), &["registrar=alpha\n"]);
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn an_interrupted_import_renames_the_same_contacts() {
    let fixture = Fixture::start();
    // without ROIDs and dates, so that nothing but the data tells the contacts apart
    let mut contacts = "id,registrar,int_name,int_city,int_country,email\n".to_owned();
    let mut domains = "name,expiry,registrar,registrant\n".to_owned();
    for n in 0..1100 {
        let handle = if n == 0 { "demo-holder".to_owned() } else { format!("c-{n}") };
        let _ = writeln!(contacts, "{handle},beta,Person {n},Lund,SE,p{n}@mail.example");
        let _ = writeln!(domains, "n{}.test,2028-01-01,beta,{handle}", 1099 - n);
    }
    fixture.write("files/contacts.csv", &contacts);
    let (header, rows) = domains.split_once('\n').unwrap();
    fixture.write(
        "files/domains.csv",
        &[header].into_iter().chain(rows.lines().rev()).collect::<Vec<_>>().join("\n"),
    );
    let run = "import run files --contact-prefix old- --reason test";
    let imports = || serde_json::from_value::<Vec<ImportView>>(fixture.json(0, "import list")).unwrap();
    let mut first = fixture.command(run).stdout(Stdio::null()).stderr(Stdio::null()).spawn().unwrap();
    wait_until!(imports().first().is_some_and(|import| import.parts > 0), "the import does not begin");
    first.kill().unwrap();
    first.wait().unwrap();
    assert_has(&fixture.text(0, run), &["resumes with batch"]);
    let import = imports().remove(0);
    assert_eq!((import.import, import.contacts, import.domains, import.refused), (1, 1100, 1100, 0));
    assert_has(&fixture.text(0, "domain show n1099.test"), &["old-demo-holder"]);
    fixture.text(0, "import compare files --contact-prefix old- --reason test");
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn imports_a_tld_above_linked_hosts() {
    let fixture = Fixture::start();
    fixture.text(0, "domain create d.example --registrar beta");
    for host in ["ns1.provider.shop", "ns2.provider.shop", "ns.nobody.shop"] {
        fixture.text(0, &format!("host create {host} --registrar alpha --reason test"));
        fixture.text(0, &format!("domain update d.example --add-ns {host} --reason test"));
    }
    fixture.write("shop.toml", "zone = \"shop\"\n");
    for line in ["tld plan shop.toml", "tld create shop"] {
        assert_has(
            &fixture.text(1, line),
            &["ns.nobody.shop, ns1.provider.shop", "tld create shop --adopt-hosts"],
        );
    }
    fixture.text(0, "tld create shop --open --adopt-hosts --minimum-data");
    fixture.text(1, "domain create provider.shop --registrar gamma");
    fixture.create_tld("shop", "redemption_days = 40");

    fixture.write(
        "files/domains.csv",
        "name,expiry,registrar,name_servers\nprovider.shop,2028-01-01,gamma,ns1.provider.shop\n",
    );
    fixture.write(
        "files/hosts.csv",
        "name,registrar,roid,addresses\nns1.provider.shop,gamma,H1-OLD,192.0.2.1\n",
    );
    let report = fixture.import("files");
    assert_eq!(noted(&report, "changed", "was an external host"), ["ns1.provider.shop"]);
    assert_eq!(noted(&report, "changed", "without addresses"), ["ns2.provider.shop"]);
    assert_eq!(noted(&report, "changed", "reserves the domain's name"), ["ns.nobody.shop"]);
    assert_has(
        &fixture.exported("hosts", "ns1.provider.shop"),
        &["addresses=192.0.2.1\n", "roid=H1-OLD", "registrar=gamma"],
    );
    assert_has(&fixture.exported("hosts", "ns2.provider.shop"), &["registrar=gamma"]);
    assert_has(&fixture.exported("hosts", "ns.nobody.shop"), &["registrar=alpha"]);
    assert_has(&fixture.exported("reserved", "nobody.shop"), &["state=reserved"]);
    assert_has(
        &fixture.exported("domains", "d.example"),
        &["ns1.provider.shop ns2.provider.shop ns.nobody.shop"],
    );
}

/// Files with random errors, and a model of what must be refused.
#[derive(Default)]
struct FaultyFiles {
    rng: Rng,
    /// Each object's name, and the names that it refers to.
    needs: Vec<(String, Vec<String>)>,
    /// The name servers of each domain, of which it needs one.
    servers: Vec<(String, Vec<String>)>,
    bad: BTreeSet<String>,
}

/// A contact and a host that domains name, and that exist nowhere.
const ABSENT: [&str; 2] = ["nobody", "ns.nowhere.invalid"];

impl FaultyFiles {
    /// Makes the object faulty once in `odds` times.
    fn maybe_corrupt(&mut self, name: &str, odds: u64) -> bool {
        let is_bad = self.rng.below(odds) == 0;
        self.bad.extend(is_bad.then(|| name.to_owned()));
        is_bad
    }

    fn write(&mut self, fixture: &Fixture, seed: u64) {
        let mut registrars =
            format!("id,name,email\nreg{seed}-0,Good,a@b.example\nreg{seed}-1,Bad,no address\n");
        self.bad.insert(format!("reg{seed}-1"));
        registrars += "alpha,Here,a@b.example\n";
        let sponsor = |this: &mut FaultyFiles| match this.rng.below(30) {
            0 => format!("reg{seed}-1"),
            n => [format!("reg{seed}-0"), "beta".into()][usize::from(n % 2 == 0)].clone(),
        };
        let mut contacts = CONTACTS.to_owned();
        let mut handles = Vec::new();
        for n in 0..25 {
            let id = if n == 0 { "demo-holder".to_owned() } else { format!("c{seed}-{n}") };
            let registrar = sponsor(self);
            let email = if self.maybe_corrupt(&id, 25) { "nowhere" } else { "a@mail.example" };
            let _ = writeln!(contacts, "{id},{registrar},C{seed}x{n}-OLD,2020-01-01,Ada,Riga,LV,{email}");
            if n > 0 && self.maybe_corrupt(&id, 25) {
                let _ = writeln!(contacts, "{id},{registrar},C{seed}y{n}-OLD,2020-01-01,Bo,Lund,SE,{email}");
            }
            self.needs.push((id.clone(), vec![registrar]));
            handles.push(id);
        }
        self.bad.insert("demo-holder".into());
        let domain = |n: u64| if n == 0 { "live.test".to_owned() } else { format!("n{n}-{seed}.test") };
        self.bad.insert(domain(0));
        let mut hosts = "name,registrar,addresses\n".to_owned();
        let mut without_glue = BTreeSet::new();
        for n in 0..15 {
            let name = format!("ns.{}", domain(n));
            let mut address = "192.0.2.1";
            if self.rng.below(5) == 0 {
                address = if n % 2 == 0 { "10.0.0.1" } else { "" };
                without_glue.insert(name.clone());
            }
            let _ = writeln!(hosts, "{name},beta,{address}");
            self.needs.push((name, vec![domain(n)]));
        }
        let external: Vec<String> = (0..14).map(|n| format!("ns{n}.far{seed}.invalid")).collect();
        external.iter().for_each(|name| hosts += &format!("{name},beta,\n"));
        let mut domains = "name,registrar,expiry,created,registrant,name_servers\n".to_owned();
        for n in 0..40 {
            let name = domain(n);
            let registrar = sponsor(self);
            let mut registrant = handles[usize::try_from(self.rng.below(25)).unwrap()].clone();
            let mut servers = vec![format!("ns.{}", domain(self.rng.below(15))), external[0].clone()];
            servers.truncate(if self.rng.below(2) == 0 { 1 } else { 2 });
            let mut expiry = "2030-01-01";
            match self.rng.below(40) {
                0 => expiry = "2019-01-01",
                1 => registrant = ABSENT[0].into(),
                2 => servers.push(ABSENT[1].into()),
                3 => servers.clone_from(&external),
                _ => {}
            }
            if expiry == "2019-01-01" || servers == external {
                self.bad.insert(name.clone());
            }
            let named = servers.iter().chain([&registrant]);
            self.bad.extend(named.filter(|other| ABSENT.contains(&other.as_str())).cloned());
            let _ = writeln!(
                domains,
                "{name},{registrar},{expiry},2020-01-01,{registrant},{}",
                servers.join(" ")
            );
            servers.retain(|host| *host != format!("ns.{name}") || !without_glue.contains(host));
            self.servers.push((name.clone(), servers));
            // Only a contact whose handle is taken keeps its domains back.
            let taken = Some(registrant).filter(|handle| handle == "demo-holder");
            self.needs.push((name, [registrar].into_iter().chain(taken).collect()));
        }
        for (file, text) in
            [("registrars", registrars), ("contacts", contacts), ("hosts", hosts), ("domains", domains)]
        {
            fixture.write(&format!("files/{file}.csv"), &text);
        }
    }

    fn refused(mut self) -> BTreeSet<String> {
        for _ in 0..self.needs.len() {
            for (name, needs) in &self.needs {
                if needs.iter().any(|other| self.bad.contains(other)) {
                    self.bad.insert(name.clone());
                }
            }
            for (name, servers) in &self.servers {
                if servers.iter().all(|host| self.bad.contains(host)) {
                    self.bad.insert(name.clone());
                }
            }
        }
        self.bad
    }
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn dry_run_and_import_refuse_the_same_objects() {
    let fixture = Fixture::start();
    fixture.write(
        "live/domains.csv",
        "name,expiry,registrar,registrant\nlive.test,2030-01-01,alpha,demo-holder\n",
    );
    fixture.import("live");
    let mut domains = 0;
    let seeds: u64 = by_size(3, 8);
    for seed in 0..seeds {
        let mut faulty = FaultyFiles { rng: Rng::new(seed + test_support::seed()), ..FaultyFiles::default() };
        faulty.write(&fixture, seed);
        let expected = faulty.refused();
        let tried = fixture.json(1, "import dry-run files");
        assert_eq!(names(&tried["first_refused"]), expected, "seed {seed}");
        let run = fixture.json(1, "import run files --add-registrars --skip-refused --reason test");
        assert_eq!(run["first_refused"], tried["first_refused"], "seed {seed}");
        // the registry took all that was sent, and has all that was not refused
        let import = &fixture.json(0, "import list")[0];
        assert_eq!(import["refused"], 0, "seed {seed}");
        // a registrar without objects is no error
        let compared = fixture.json(1, "import compare files --reason test");
        let mut absent = names(&compared["first"]);
        absent.extend(noted(&compared, "ignored", "was not added").iter().map(ToString::to_string));
        for name in BTreeSet::from_iter(noted(&tried, "changed", "that is refused")) {
            assert!(absent.remove(&name), "seed {seed}: {name} has lost nothing");
        }
        let in_files = expected.into_iter().filter(|name| !ABSENT.contains(&name.as_str()));
        assert_eq!(absent, in_files.collect::<BTreeSet<_>>(), "seed {seed}");
        domains += import["domains"].as_u64().unwrap();
    }
    let all = 40 * seeds;
    assert!(
        (all / 8..all - 10).contains(&domains),
        "{domains} of {all} domains came: the files need both kinds"
    );
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn u_labels_and_a_labels_mix_freely() {
    let fixture = Fixture::start();
    fixture.write("fo.txt", "a-z 0-9 -\nø\n");
    fixture.create_tld("xc", "idn = [\"fo.txt\"]");
    fixture.write(
        "files/domains.csv",
        "name,expiry,registrar,name_servers\n\
         føroyar.xc,2028-01-01,beta,ns1.føroyar.xc\n\
         plain.xc,2028-01-01,beta,ns1.føroyar.invalid\n\
         mixed.xc,2028-01-01,beta,ns1.xn--froyar-bya.xc NS2.Føroyar.xc.\n",
    );
    fixture.write(
        "files/hosts.csv",
        "name,registrar,addresses\n\
         ns1.føroyar.xc,beta,192.0.2.7\n\
         ns2.xn--froyar-bya.xc,beta,192.0.2.8\n\
         ns1.føroyar.invalid,beta,\n",
    );

    let report = fixture.import("files");
    assert!(noted(&report, "changed", "U-labels").contains(&"plain.xc".to_owned()));
    assert_has(&fixture.exported("domains", "xn--froyar-bya.xc"), &["name_servers=ns1.xn--froyar-bya.xc\n"]);
    assert_has(&fixture.exported("domains", "plain.xc"), &["name_servers=ns1.xn--froyar-bya.invalid\n"]);
    assert_has(&fixture.exported("domains", "mixed.xc"), &["ns1.xn--froyar-bya.xc", "ns2.xn--froyar-bya.xc"]);
}

//! Imports and exports registries, with the commands of `docs/how-to/import-export.md`.

use std::{
    collections::BTreeSet,
    fmt::Write,
    fs,
    path::{Path, PathBuf},
    process::{Command, Output, Stdio},
};
use tempfile::TempDir;
use tests::{
    example_cluster::{LAST_RELEASE, earlier_release, is_built},
    test_cluster::{THIS_RELEASE, TestCluster, das, program},
};

const PAGE: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../docs/how-to/import-export.md");

/// A folder to work in, and the registry that commands talk to.
struct Workspace<'r> {
    registry: &'r TestCluster,
    folder: TempDir,
}

impl Workspace<'_> {
    fn new(registry: &TestCluster) -> Workspace<'_> {
        Workspace { registry, folder: TempDir::new().unwrap() }
    }

    fn path(&self, name: &str) -> PathBuf {
        self.folder.path().join(name)
    }

    /// A command as it is typed.
    fn command(&self, line: &str) -> Command {
        let mut words = Vec::new();
        for (n, part) in line.split('"').enumerate() {
            if n % 2 == 1 {
                words.push(part.to_owned());
            } else {
                words.extend(part.split_whitespace().map(str::to_owned));
            }
        }
        let mut command = Command::new(program(&words[0]));
        // a command that was printed has the option already
        if words[1] != "--data-dir" {
            command.arg("--data-dir").arg(&self.registry.data_dir);
        }
        command.args(&words[1..]);
        command.current_dir(self.folder.path());
        command
    }

    #[must_use]
    fn try_run(&self, line: &str) -> (bool, String) {
        let Output { status, stdout, stderr } = self.command(line).output().unwrap();
        let output = String::from_utf8_lossy(&stdout).into_owned() + &String::from_utf8_lossy(&stderr);
        (status.success(), output)
    }

    /// Runs a command that must fail, and returns its output.
    fn fail(&self, line: &str) -> String {
        let (done, output) = self.try_run(line);
        assert!(!done, "{line}\n{output}");
        output
    }

    fn write(&self, name: &str, text: &str) {
        let path = self.path(name);
        fs::create_dir_all(path.parent().unwrap()).unwrap();
        fs::write(path, text).unwrap();
    }

    fn read(&self, name: &str) -> String {
        fs::read_to_string(self.path(name)).unwrap()
    }

    fn run(&self, line: &str) -> String {
        let (done, output) = self.try_run(line);
        // the dry run also fails if a registrar is missing, and says so
        assert!(done || line.contains(" import dry-run "), "{line}\n{output}");
        output
    }
}

/// The commands of a section of the page.
fn commands(section: &str) -> Vec<String> {
    let page = fs::read_to_string(PAGE).unwrap();
    let begin = page.find(&format!("## {section}\n")).unwrap();
    let text = page[begin + 3..].split("\n## ").next().unwrap();
    let lines = text.lines().filter(|line| line.starts_with("    ")).map(str::trim);
    lines.filter(|line| line.starts_with("namingo-admin ")).map(str::to_owned).collect()
}

/// Names in all kinds of states, with contacts, hosts inside and outside, and DS records.
fn write_files(folder: &Path, tld: &str, names: usize) {
    fs::create_dir(folder).unwrap();
    let mut registrars = "id,name,iana_id,street1,city,country,email,created\n".to_owned();
    registrars += "oldreg,\"Old; \"\"Names\"\" Ltd\",9998,1 Road,Riga,LV,info@old.example,2015-01-01\n";
    let mut contacts =
        "id,registrar,roid,created,updated,updater,statuses,int_name,int_street1,int_city,int_country,\
                        loc_name,loc_city,loc_country,voice,email,auth_info,hide\n"
            .to_owned();
    for n in 0..names.div_ceil(4) {
        let _ = writeln!(
            contacts,
            "c-{n},oldreg,C{n}_old-OLD,2019-02-03 04:05:06.789,2020-01-01,alpha,clientDeleteProhibited,Ada {n},\"1, \
             Road\",Riga,LV,Āda {n},Rīga,LV,+371.{n}5550000,ada{n}@example.com,weak,voice email"
        );
    }
    let mut hosts = "name,registrar,roid,created,addresses\n".to_owned();
    let _ = writeln!(hosts, "ns.outside.invalid,oldreg,H1_old-OLD,2018-01-01,");
    let _ = writeln!(hosts, "ns1.n0.{tld},oldreg,H2_old-OLD,2018-01-01,192.0.2.7 2001:db8::7");
    let mut domains = "name,expiry,registrar,roid,created,updated,updater,creator,transferred,statuses,registrant,admin,tech,\
                       name_servers,ds,rgp\n"
        .to_owned();
    for n in 0..names {
        let c = n / 4;
        let ds = "A5".repeat(32);
        let (status, servers, ds, rgp) = match n % 5 {
            0 => ("clientHold serverRenewProhibited", format!("ns1.n0.{tld} ns.outside.invalid"), "", ""),
            1 => ("", "ns.outside.invalid".into(), ds.as_str(), ""),
            2 => (
                "clientTransferProhibited",
                String::new(),
                "",
                "renewPeriod until 2120-01-31T12:00:00Z, 2 years",
            ),
            3 => ("", format!("ns1.n0.{tld}"), "", "redemptionPeriod until 2120-01-31T12:00:00Z"),
            _ => ("", "ns.outside.invalid".into(), "", ""),
        };
        let ds = if ds.is_empty() { String::new() } else { format!("{} 13 2 {ds}", n % 60_000) };
        let _ = writeln!(
            domains,
            "n{n}.{tld},2121-03-04 05:06:07,oldreg,D{n}_old-OLD,2017-01-02 03:04:05.678,2021-01-01,beta,alpha,2018-01-01,\
             {status},c-{c},c-{c},c-{c},{servers},{ds},\"{rgp}\""
        );
    }
    let reserved = format!("name,state,note\nking.{tld},reserved,\"for the king\"\nbad.{tld},blocked,\n");
    for (name, text) in [
        ("registrars", registrars),
        ("contacts", contacts),
        ("hosts", hosts),
        ("domains", domains),
        ("reserved", reserved),
    ] {
        fs::write(folder.join(format!("{name}.csv")), text).unwrap();
    }
}

/// The rows of a file that a TLD's objects have.
fn rows(file: &Path) -> BTreeSet<String> {
    fs::read_to_string(file).unwrap().lines().map(str::to_owned).collect()
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn documented_commands_import_and_export_a_registry() {
    let registry = TestCluster::start(1, 0);
    let workspace = Workspace::new(&registry);
    workspace.run("namingo-admin tld create moved --open --roid-suffix MOVED");
    write_files(&workspace.path("files"), "moved", 40);
    let output: Vec<String> = commands("Import").iter().map(|line| workspace.run(line)).collect();
    assert_eq!(output.len(), 4, "{output:?}");
    assert!(output[2].contains("Both sides are equal"), "{}", output[2]);
    let found =
        das(registry.at(1, 7044), &["n7.moved".into(), "free.moved".into(), "king.moved".into()]).unwrap();
    assert_eq!(found, ["registered", "free", "reserved"]);

    for line in commands("Export") {
        // the page's TLD is an example; a deposit of ours has ours
        workspace.run(&line.replace("--tld test", "--tld moved"));
    }
    if let Some(schema) = test_support::escrow_schema() {
        let mut check = Command::new("xmllint");
        check.args(["--noout", "--nonet", "--schema"]).arg(schema).arg(workspace.path("deposit/deposit.xml"));
        let checked = check.output().unwrap();
        assert!(checked.status.success(), "{}", String::from_utf8_lossy(&checked.stderr));
    }

    // another registry takes each copy, and gives back the same
    let second = TestCluster::start(1, 0);
    let other = Workspace::new(&second);
    for (form, copy, tld) in [("plain", "thin", "moved"), ("deposit-csv", "tables", "moved")] {
        let line = format!("namingo-admin export {copy} --format {form} --tld {tld} --reason test");
        workspace.run(&line);
    }
    other.run("namingo-admin tld create moved --open --roid-suffix MOVED");
    let from = workspace.path("thin");
    let from = from.display();
    other.run(&format!("namingo-admin import run {from} --add-registrars --reason test"));
    other.run("namingo-admin import finish 1 --force --reason test");
    for copy in ["thin", "deposit", "tables"] {
        let output = other
            .run(&format!("namingo-admin import compare {} --reason test", workspace.path(copy).display()));
        assert!(output.contains("Both sides are equal"), "{copy}: {output}");
    }
    other.run("namingo-admin export back --tld moved --reason test");
    for file in ["domains.csv", "contacts.csv", "hosts.csv", "reserved.csv"] {
        assert_eq!(rows(&workspace.path("thin").join(file)), rows(&other.path("back").join(file)), "{file}");
    }
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn import_resumes_after_client_and_leader_are_killed() {
    let mut registry = TestCluster::start(3, 0);
    let names = test_support::by_size(1100, 3000);
    {
        let workspace = Workspace::new(&registry);
        workspace.run("namingo-admin tld create moved --open --roid-suffix MOVED");
    }
    let folder = TempDir::new().unwrap();
    let files = folder.path().join("files");
    write_files(&files, "moved", names);
    let line =
        format!("namingo-admin --node 1 import run {} --add-registrars --reason test", files.display());
    let parts = |registry: &TestCluster| {
        let output = Workspace::new(registry).run("namingo-admin --node 1 --json import list");
        let list: serde_json::Value = serde_json::from_str(&output).unwrap();
        list[0]["parts"].as_u64().unwrap_or(0)
    };
    let mut importer =
        Workspace::new(&registry).command(&line).stdout(Stdio::null()).stderr(Stdio::null()).spawn().unwrap();
    registry.wait_until("the import begins", || parts(&registry) >= 2);
    importer.kill().unwrap();
    importer.wait().unwrap();
    let leader = registry.leader();
    let line = line.replace("--node 1", &format!("--node {}", if leader == 1 { 2 } else { 1 }));
    registry.kill(leader);
    let workspace = Workspace::new(&registry);
    let output = workspace.run(&line);
    assert!(output.contains("resumes with batch"), "{output}");
    let node = if leader == 1 { 2 } else { 1 };
    let output = workspace
        .run(&format!("namingo-admin --node {node} import compare {} --reason test", files.display()));
    assert!(output.contains("Both sides are equal"), "{output}");
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn an_import_that_the_last_release_began_resumes() {
    if !is_built(LAST_RELEASE) {
        return;
    }
    let old = earlier_release(LAST_RELEASE);
    let mut registry = TestCluster::start_released(old.join(THIS_RELEASE), 3);
    registry.admin(1, &["tld", "create", "moved", "--roid-suffix", "MOVED"]);

    // Most domains are so large that the size ends a batch, before it has its number of objects.
    let servers = Vec::from_iter((0..10).map(|n| format!("ns{n}.{0}.{0}.{0}.invalid", "a".repeat(60))));
    let hosts = format!("name,registrar\n{},alpha\n", servers.join(",alpha\n"));
    let mut domains = "name,expiry,registrar,name_servers\n".to_owned();
    for n in 0..10_000 {
        let _ = writeln!(domains, "n{n}.moved,2121-01-01,alpha,{}", servers[..=n % 10].join(" "));
    }
    let files = TempDir::new().unwrap();
    fs::write(files.path().join("hosts.csv"), hosts).unwrap();
    fs::write(files.path().join("domains.csv"), domains).unwrap();
    let arguments = |verb| ["import", verb, files.path().to_str().unwrap(), "--reason", "test"];

    let mut importer = Command::new(old.join("namingo-admin"));
    importer.arg("--data-dir").arg(&registry.data_dir).args(arguments("run"));
    let mut importer = importer.stdout(Stdio::null()).stderr(Stdio::null()).spawn().unwrap();
    registry.wait_until("some domains are imported", || {
        let (_, list) = registry.try_admin(1, &["--json", "import", "list"]);
        serde_json::from_str::<serde_json::Value>(&list).unwrap()[0]["domains"].as_u64() > Some(0)
    });
    importer.kill().unwrap();
    importer.wait().unwrap();

    assert!(registry.stop());
    (1..=3).for_each(|node| registry.set_program(node, program(THIS_RELEASE)));
    registry.start_nodes(&[1, 2, 3].into());
    let output = registry.admin(1, &arguments("run"));
    assert!(output.contains("resumes with batch"), "{output}");
    let output = registry.admin(1, &arguments("compare"));
    assert!(output.contains("Both sides are equal"), "{output}");
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn an_unreadable_row_and_what_needs_it_are_refused_with_true_reasons() {
    let registry = TestCluster::start(1, 0);
    let files = TempDir::new().unwrap();
    let domains = "name,expiry,registrar\nfar.example,2030-02-30,alpha\nnear.example,2121-01-01,alpha\n";
    let hosts = "name,registrar,addresses\nns.far.example,alpha,192.0.2.1\n";
    fs::write(files.path().join("domains.csv"), domains).unwrap();
    fs::write(files.path().join("hosts.csv"), hosts).unwrap();

    let output = registry.admin_refused(1, &["import", "dry-run", files.path().to_str().unwrap()]);
    for reason in [
        "domains.csv:2: domain: far.example: expiry: \"2030-02-30\"",
        "far.example is neither in a readable row nor here",
    ] {
        assert!(output.contains(reason), "{output}");
    }
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn an_import_leaves_live_delegations_alone() {
    let registry = TestCluster::start(1, 0);
    let workspace = Workspace::new(&registry);
    workspace.run("namingo-admin domain create live.example --registrar alpha");
    let mut domains = "name,roid,expiry,registrar,created,name_servers\n".to_owned();
    let mut hosts = "name,registrar,addresses\nns.outside.invalid,alpha,\n".to_owned();
    for (label, roid) in [("live", "D1-OLD"), ("changed", "D2-OLD"), ("emptied", "D3-OLD"), ("plain", "")] {
        let _ = writeln!(domains, "{label}.example,{roid},2121-01-01,alpha,2020-01-01,ns.outside.invalid");
        let _ = writeln!(hosts, "ns.{label}.example,alpha,192.0.2.1");
    }
    // its name server is missing at first
    domains += "late.example,D4-OLD,2121-01-01,alpha,2020-01-01,ns2.outside.invalid\n";
    hosts += "ns.late.example,alpha,192.0.2.1\n";
    workspace.write("files/domains.csv", &domains);
    workspace.write("files/hosts.csv", &hosts);
    let import = || workspace.fail("namingo-admin import run files --skip-refused --reason test");
    let as_in_files = || {
        let show = |label: &str| workspace.try_run(&format!("namingo-admin domain show {label}.example")).1;
        let mut labels = vec!["live", "changed", "emptied", "plain", "late"];
        labels.retain(|label| show(label).contains("outside.invalid"));
        labels
    };
    let output = import();
    assert_eq!(as_in_files(), ["changed", "emptied", "plain"], "{output}");
    workspace.fail("namingo-admin host show ns.live.example");

    let update = "namingo-admin domain update --remove-ns ns.outside.invalid --reason test";
    workspace.run(&format!("{update} changed.example --add-ns ns.changed.example"));
    workspace.run(&format!("{update} emptied.example"));
    workspace.write("files/hosts.csv", &(hosts + "ns2.outside.invalid,alpha,\n"));
    let output = import();
    assert_eq!(as_in_files(), ["plain", "late"], "{output}");
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn unreadable_and_missing_objects_are_reported() {
    let registry = TestCluster::start(1, 0);
    let workspace = Workspace::new(&registry);
    workspace.run("namingo-admin tld create moved --open --minimum-data");
    workspace
        .write("files/domains.csv", "name,expiry,registrar\na.moved,2121-01-01,alpha\nb.moved,never,alpha\n");
    let check = |files: &str, expected: &str| {
        for step in
            ["dry-run", "run --reason test", "run --skip-refused --reason test", "compare --reason test"]
        {
            let output = workspace.fail(&format!("namingo-admin import {step} {files} --without-contacts"));
            assert!(output.contains(expected), "{step}: {output}");
        }
    };
    check("files", "domains.csv:3");

    workspace.run("namingo-admin export short --format deposit --tld moved --reason test");
    let deposit = workspace.read("short/deposit.xml").replace("rdeDomain-1.0\">1<", "rdeDomain-1.0\">2<");
    workspace.write("short/deposit.xml", &deposit);
    check("short", "announces 2, but the deposit has only 1");
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn tld_export_has_price_classes_and_hosts_of_other_tlds() {
    let registry = TestCluster::start(1, 0);
    let workspace = Workspace::new(&registry);
    for line in [
        "tld create moved --open --minimum-data",
        "tld create stays --open --minimum-data",
        "domain create a.moved --registrar alpha",
        "domain create b.stays --registrar alpha",
        "host create used.b.stays --registrar alpha --address 192.0.2.1 --reason test",
        "host create idle.b.stays --registrar alpha --address 192.0.2.2 --reason test",
        "domain update a.moved --add-ns used.b.stays --reason test",
        "export copy --tld moved --without-contacts --reason test",
    ] {
        workspace.run(&format!("namingo-admin {line}"));
    }
    assert!(!workspace.read("copy/hosts.csv").contains("idle.b.stays"));
    assert!(workspace.read("copy/domains.csv").contains(",standard"));

    let second = TestCluster::start(1, 0);
    let other = Workspace { registry: &second, folder: workspace.folder };
    other.run("namingo-admin tld create moved --open --minimum-data");
    other.run("namingo-admin import run copy --reason test");
    assert!(other.run("namingo-admin domain show a.moved").contains("used.b.stays"));
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn an_import_warns_of_lifted_holds_and_names_its_next_steps() {
    let registry = TestCluster::start(1, 0);
    let workspace = Workspace::new(&registry);
    workspace.run("namingo-admin tld create moved --open --minimum-data");
    let domains = "name,created,expiry,registrar,computed_statuses,rgp\n\
        a.moved,2020-01-01,2121-01-01,alpha,serverHold,addPeriod until 2020-01-06T00:00:00Z\n";
    workspace.write("files/domains.csv", domains);
    let output = workspace.run("namingo-admin import run files --reason test");
    assert!(output.contains("1 name on hold will return"), "{output}");
    assert!(!output.contains("--force"), "{output}");
    // the comparison passes, although the grace period is over
    for step in ["Next: ", "Then: "] {
        workspace.run(output.lines().find_map(|line| line.strip_prefix(step)).unwrap());
    }
}

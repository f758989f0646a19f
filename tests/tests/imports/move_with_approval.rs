//! An administrator who needs four-eyes approval moves an unsigned TLD, and onboards its registrar.

use crate::{
    dnssec::servers::run,
    doctor::{apply_remedy, expect},
};
use std::{fs, path::Path};
use tests::{admin_cli::admin, epp_session::Session, name_servers::are_installed, test_cluster::TestCluster};

const POLICY: &str = "zone = 'xx'\nroid_suffix = 'XX'\nregistrars = 'all'\ndata = 'minimum'\ndns = { servers = ['a.host.invalid'] }\n";
const APEX: &str = "$TTL 3600\n@ SOA old. old. 2026010101 1 1 1 1\n@ NS old.\n";
const DELEGATION: &str = "old1 NS a.host.invalid.\n";

#[track_caller]
fn as_operator(registry: &TestCluster, command: &str, expected: &str) -> String {
    let arguments = Vec::from_iter(command.split(' '));
    let output = registry.try_admin_remote(1, &registry.data_dir.join("admin"), &arguments).1;
    assert!(output.contains(expected), "{command}: {output}");
    output
}

#[track_caller]
fn request_and_approve(registry: &TestCluster, command: &str) -> String {
    let output = as_operator(registry, command, "waits as approval ");
    admin(registry, &approve_command(&output));
    output
}

fn approve_command(output: &str) -> String {
    let number = output.split("waits as approval ").nth(1).unwrap().split(',').next().unwrap();
    format!("approval approve {number}")
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn a_move_and_an_onboarding_go_on_after_their_approvals() {
    let registry = TestCluster::start_with_fixed_clock(1, "2026-03-01T12:00:00Z");
    admin(&registry, "user add second --role administrator");
    let dir = registry.data_dir.with_file_name("old");
    fs::create_dir_all(dir.join("export")).unwrap();
    for (file, text) in [
        (
            "export/domains.csv",
            "name,registrar,expiry,name_servers\nold1.xx,omega,2028-01-01,a.host.invalid\n",
        ),
        ("export/hosts.csv", "name,registrar\na.host.invalid,omega\n"),
        ("export/registrars.csv", "id,name\nomega,Omega\n"),
        ("xx.toml", POLICY),
        ("xx.zone", &[APEX, DELEGATION].concat()),
    ] {
        fs::write(dir.join(file), text).unwrap();
    }

    let old = dir.display();
    let start =
        format!("move start {old}/export --policy {old}/xx.toml --zone-file xx={old}/xx.zone --reason test");
    // the TLD, its policy, and the move
    for _ in 0..3 {
        request_and_approve(&registry, &start);
    }
    as_operator(&registry, &start, "move dry-run");
    as_operator(&registry, "move run", "skipped: the old zones are not signed");
    zone_files_of_bind_are_converted(&registry, &dir);
    as_operator(&registry, "move skip compare --reason test", "skipped: test");
    as_operator(&registry, "move skip check-servers --reason test", "move open");
    expect(&registry, &["failure imports:2: move status"]);
    as_operator(&registry, "move open", "open for registrations");
    apply_remedy(&registry, "warning imports:2: skipped", &[("FILES", &format!("{old}/export"))]);
    expect(&registry, &["ok imports"]);

    let new = request_and_approve(&registry, "registrar onboard delta --name Delta");
    let imported = request_and_approve(&registry, "registrar onboard omega");
    let repeat =
        as_operator(&registry, "registrar onboard omega --allow-from 192.0.2.0/24", "waits as approval ");
    for (registrar, output) in [("delta", new), ("omega", imported)] {
        as_operator(&registry, &format!("user invitation {registrar}-owner"), "https://");
        let mut session = Session::open(registry.at(1, 7700));
        session.login(registrar, output.split("only now: ").nth(1).unwrap().lines().next().unwrap());
        session.register(&format!("{registrar}.xx"));
    }
    let refusal = registry.admin_refused(1, &Vec::from_iter(approve_command(&repeat).split(' ')));
    assert!(refusal.contains("has logged in already"), "{refusal}");
}

fn zone_files_of_bind_are_converted(registry: &TestCluster, dir: &Path) {
    if !are_installed(&["named-compilezone"]) {
        return;
    }
    fs::write(dir.join("more"), DELEGATION).unwrap();
    for line in ["$INCLUDE more", "$GENERATE 1-1 old$ NS a.host.invalid."] {
        fs::write(dir.join("xx.zone"), format!("{APEX}{line}\n")).unwrap();
        let refusal = as_operator(registry, "move compare-zone", "named-compilezone");
        run(dir, "sh", &["-c", refusal.lines().last().unwrap()]);
        fs::rename(dir.join("xx.zone.flat"), dir.join("xx.zone")).unwrap();
        assert!(admin(registry, "move compare-zone").contains("1 records are equal"), "{line}");
    }
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn the_move_of_an_inner_tld_leaves_the_outer_one_alone_and_can_be_repeated() {
    let fixture = super::Fixture::start();
    fixture.write("gov.toml", "zone = 'gov.example'\nroid_suffix = 'GOV'\nregistrars = 'all'");
    for name in ["tax", "health"] {
        fixture.write(
            "old/domains.csv",
            &format!("name,registrar,expiry\n{name}.gov.example,alpha,2030-01-31\n"),
        );
        let status = fixture.text(0, "move start old --policy gov.toml --reason test");
        assert!(status.contains(": gov.example") && !status.contains("example, "), "{status}");
    }
}

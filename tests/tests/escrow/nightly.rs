//! The nights of one registry, on a clock that the test moves.

use super::{register_many, run, set_account, set_destination, valid_xml, wait_for};
use crate::runbooks::guides::shown;
use std::{fs, path::Path};
use tests::{escrow_agent::EscrowAgent, icann_api_mock::IcannApiMock, test_cluster::TestCluster};

fn advance(registry: &TestCluster, by: &str) {
    run(registry, 1, "clock advance", &[by]);
}

/// The line of a domain in a deposit.
fn domain<'x>(xml: &'x str, name: &str) -> Option<&'x str> {
    xml.lines().find(|line| line.contains(&format!("<rdeDomain:name>{name}<")))
}

fn files_below(folder: &Path) -> Vec<Vec<u8>> {
    let read =
        |path: &Path| if path.is_dir() { files_below(path) } else { fs::read(path).into_iter().collect() };
    fs::read_dir(folder).into_iter().flatten().flatten().flat_map(|entry| read(&entry.path())).collect()
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn a_deposit_has_the_state_of_midnight_and_is_sent_again_on_request() {
    let Some(agent) = EscrowAgent::start("future-default") else { return };
    let registry = TestCluster::start_with_fixed_clock(1, "2026-03-06T23:59:59Z");
    let icann = IcannApiMock::start();
    registry.session(1, "alpha").register("expiring.example");
    advance(&registry, "364d23h");
    register_many(&registry, 40);
    set_account(&registry, &icann, "example", IcannApiMock::PASSWORD);
    set_destination(&registry, &agent, "escrow example --part-kib 1");
    let first = wait_for(&registry, 1, "deposit example", "delivered");
    assert_eq!(
        (&first["watermark"], &first["late_watermark"]),
        (&"2027-03-06T22:59:59.000Z".into(), &false.into())
    );
    wait_for(&registry, 1, "deposit-report example", "delivered");
    let [due] = shown("escrow.md", "See what is due");
    due.repeat(|| registry.try_admin(1, &["duty", "list"]));

    // the upload waits, so that later commands could get into the deposit
    let mut session = registry.session(1, "alpha");
    session.register("before.example");
    agent.stall_when(|_| true);
    advance(&registry, "1h10s");
    session.register("after.example");
    registry.wait_until("the upload has begun", || agent.is_stalled());
    let spooled = files_below(&registry.data_dir.join("node-1/deposits"));
    assert!(
        spooled.len() > 4
            && !spooled.iter().any(|file| String::from_utf8_lossy(file).contains("before.example"))
    );
    // A part that rots while it waits must not reach the agent.
    let folder = registry.data_dir.join("node-1/deposits");
    agent.shell(&format!(
        "dd if=/dev/zero bs=64 count=1 conv=notrunc of=\"$(ls '{}'/*/*-07_full_S2_R0.ryde)\"",
        folder.display()
    ));
    agent.resume();
    registry.wait_logged("a packed deposit was damaged on the disk");
    let deposit = wait_for(&registry, 1, "deposit example", "delivered");
    let xml = valid_xml(&agent.open("example_2027-03-07_full_S1_R0"));
    assert!(xml.contains("<rde:watermark>2027-03-07T00:00:00.000Z<"), "{xml}");
    assert!(domain(&xml, "before.example").is_some() && domain(&xml, "after.example").is_none(), "{xml}");
    assert!(domain(&xml, "expiring.example").unwrap().contains("exDate>2028-03-06T23:59:59.000Z"), "{xml}");
    let listed = deposit["files"].as_array().unwrap().iter();
    let sums: String = listed
        .map(|it| format!("{}  {}\n", it["sha256"].as_str().unwrap(), it["name"].as_str().unwrap()))
        .collect();
    assert!(sums.contains("_S2_R0.sig"), "{sums}");
    agent.shell(&format!(
        "cd 'in box'; sha256sum --check <<<'{}'; grep 'BEGIN PGP SIG' *-07_full_S1_R0.sig",
        sums.trim()
    ));
    assert!(!agent.files().iter().any(|name| name.ends_with(".part")), "{:?}", agent.files());

    let report = wait_for(&registry, 1, "deposit-report example", "delivered");
    assert_eq!(report["receipt"]["code"], 1000);
    let (path, body) = icann.received().pop().unwrap();
    assert_eq!(agent.shell("cat 'in box'/example_2027-03-07_full_S1_R0.rep"), body);
    fs::write(agent.path("report.xml"), body).unwrap();
    let count = xml.matches("<rdeDomain:domain>").count();
    assert!(valid_xml(Path::new(&agent.path("report.xml"))).contains(&format!("rdeDomain-1.0\">{count}<")));
    let id = format!("id=\"{}\"", path.rsplit('/').next().unwrap());
    assert!(xml.contains(&id) && icann.received()[0].0 != path, "{path}");
    assert_eq!(icann.connections(), 1);

    // ICANN rejects with HTTP 200
    icann.answer_next(200, 2001);
    run(&registry, 1, "duty set escrow example --part-kib 0 --signature binary", &[]);
    run(&registry, 1, "duty resend deposit example --reason", &["the agent refused it"]);
    assert_eq!(wait_for(&registry, 1, "deposit example", "delivered")["revision"], 1);
    let again = valid_xml(&agent.open("example_2027-03-07_full_S1_R1"));
    assert!(
        again.contains(&format!("{id} resend=\"1\"")) && domain(&again, "after.example").is_some(),
        "{again}"
    );
    agent.shell("! grep 'BEGIN PGP' 'in box'/*_R1.sig");
    let rejected = wait_for(&registry, 1, "deposit-report example", "rejected");
    assert_eq!((&rejected["receipt"]["code"], &rejected["at_risk"]), (&2001.into(), &true.into()));
    icann.answer_next(503, 2007);
    run(&registry, 1, "duty resend deposit-report example --reason", &["ICANN has repaired it"]);
    wait_for(&registry, 1, "deposit-report example", "delivered");
    let received = icann.received();
    assert!(
        received.len() == 5
            && received[2..].iter().all(|it| it.1 == received[2].1 && it.1.contains("resend>1<"))
    );
    let listed = run(&registry, 1, "duty list", &[]);
    assert!(listed.contains("1000 Result 1000 of the mock") && listed.contains("2027-04-21"), "{listed}");
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn only_the_pinned_server_gets_files_and_a_thin_deposit_has_only_domains_and_registrars() {
    let Some(agent) = EscrowAgent::start("future-default") else { return };
    let mut registry = TestCluster::start_with_fixed_clock(1, "2027-03-08T12:00:00Z");
    run(&registry, 1, "host create ns1.elsewhere.invalid --registrar alpha --reason test", &[]);
    fs::write(
        agent.path("domains.csv"),
        "name,expiry,registrar,registrant,admin,tech\nshop.test,2030-01-01,alpha,ada,ada,ada\n",
    )
    .unwrap();
    let contact = "id,registrar,int_name,int_street1,int_city,int_country,voice,email\n\
        ada,alpha,Ada Example,1 Road,Riga,LV,+371.25550000,ada@example.com\n";
    fs::write(agent.path("contacts.csv"), contact).unwrap();
    agent.shell("mkdir old; mv *.csv old");
    run(&registry, 1, "import run --reason test", &[&agent.path("old")]);
    run(&registry, 1, "import finish 1 --force --reason test", &[]);
    set_destination(&registry, &agent, "brda test --weekday tuesday");
    wait_for(&registry, 1, "brda test", "delivered");
    let before = agent.files();

    // the credentials outlast a key rotation and a restart
    run(&registry, 1, "keys rotate", &[]);
    agent.change_host_key();
    assert!(registry.stop());
    registry.speedup = "deposits=20";
    registry.start_node(1);
    // Otherwise the credentials could be re-encrypted in the middle of the `duty set` below, which is then refused.
    registry.wait_logged("re-encrypted data");
    advance(&registry, "13h");
    let failing = wait_for(&registry, 1, "brda test", "failing");
    assert!(failing["error"].as_str().unwrap().contains("host key is not the pinned one"), "{failing}");
    assert_eq!(registry.count(1, "namingo_duties_at_risk{tld=\"test\",kind=\"brda\"}"), 1.0);
    assert_eq!(agent.files(), before);

    agent.shell("cp sshd_config current; sed -i s/curve25519-sha256/diffie-hellman-group1-sha1/ sshd_config");
    registry.wait_until("the error names the algorithm", || {
        run(&registry, 1, "duty show brda test", &[])
            .contains("key exchange method found. Their offer: diffie-hellman-group1-sha1")
    });
    agent.shell("mv current sshd_config");

    // other keys need new files, which still have the state of midnight
    run(
        &registry,
        1,
        "domain create later.test --registrar alpha --registrant ada --admin ada --tech ada --reason test",
        &[],
    );
    run(&registry, 1, "duty set brda test --signature binary --host-key", &[&agent.path("host.pub")]);
    assert_eq!(wait_for(&registry, 1, "brda test", "delivered")["watermark"], "2027-03-09T00:00:00.000Z");
    assert_eq!(registry.count(1, "namingo_duties_at_risk{tld=\"test\",kind=\"brda\"}"), 0.0);
    let xml = valid_xml(&agent.open("test_2027-03-09_thin_S1_R0"));
    assert!(domain(&xml, "shop.test").is_some() && xml.contains(">alpha</rdeRegistrar:id>"), "{xml}");
    for absent in ["later.test", "ada<", "Ada", "rdeContact", "rdeHost", "beta", "crRr", "eppParams"] {
        assert!(!xml.contains(absent), "{absent}: {xml}");
    }
}

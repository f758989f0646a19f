//! Tests the other programs and options of `zone config`, and `dev --signed`.

use super::{
    servers::{PROGRAMS, TestRoot, dig, run, wait_for},
    signed_registry::{
        self as signed, PUBLIC, RESOLVER, ROOT, SIGNER, VALIDATOR, at, is_sound, wait_status, wanted_ds,
    },
};
use std::{fs, net::SocketAddr, path::Path, process::Command};
use tests::{
    admin_cli::admin,
    name_servers::{are_installed, server_program},
    test_cluster::TestCluster,
};

const SECRET: &str = "cGllcidzIG93biBzZWNyZXQsIDMyIGJ5dGVzIGxvbmcu";

#[test]
#[ignore = "system test: run with tests/run --all"]
fn bind_signs_a_whole_zone_for_providers_with_their_own_keys() {
    if !are_installed(&PROGRAMS) || !are_installed(&["named", "named-checkconf"]) {
        return;
    }
    let registry = signed::start(1, "");
    ["xx", "com.xx"].iter().for_each(|zone| signed::create_tld(&registry, zone, &[]));
    signed::create_domain(
        &registry,
        1,
        "first.com.xx",
        &["ns.host.invalid"],
        &[&format!("1 13 2 {}", "AB".repeat(32))],
    );
    // BIND listens only on addresses that an interface has
    let [signer, bind] =
        [1, 2].map(|port| SocketAddr::from(([127, 0, 0, 1], at(&registry, 1).port() + port)));
    let validator = at(&registry, VALIDATOR);
    let knot = at(&registry, PUBLIC);
    let root = TestRoot::start(
        [ROOT, RESOLVER].map(|host| at(&registry, host)),
        &[],
        &[("xx", knot), ("com.xx", bind)],
        "",
    );
    root.delegate(&[("xx", &[])]);
    registry.provider("quay", &[signer], &[validator, knot]);
    let file = registry.data_dir.join("pier.secret");
    fs::write(&file, format!("{SECRET}\n")).unwrap();
    let key =
        format!("--key-name Xfr.Pier.Example. --algorithm hmac-sha512 --secret-file {}", file.display());
    admin(&registry, &format!("zone provider add pier {key} --zone com.xx --behind-signer {bind}"));
    let files = signed::write_configs(&registry, 1, "--signer bind --public knot");
    let journal = admin(&registry, "journal --command list_export");
    assert!(journal.contains("tsig-secrets quay pier"), "{journal}");
    let mut servers = Vec::from([signer, validator, knot].map(|at| signed::start_server(&files[&at])));
    wait_status(&registry, 1, "xx", |status| status["stage"] == "stable");
    wait_for(|| dig(knot, "xx DNSKEY").contains("RRSIG").then_some(()).ok_or_else(|| servers[2].log()));
    servers.push(signed::start_server(
        &signed::write_configs(&registry, 1, "--signer bind --public bind")[&bind],
    ));

    let outer = wanted_ds(&registry, 1, "xx");
    let inner = format!("com DS {}", wanted_ds(&registry, 1, "com.xx"));
    let records = [
        "_psl TXT \"https://github.com/publicsuffix/list/pull/1\"",
        "@ CAA 0 issue \"ca.example\"",
        "www.nic.xx. 2 IN AAAA 2001:db8::80",
        "nic MX 10 mail.nic",
        "whois.nic CNAME www.nic",
        "_nicname._tcp SRV 0 0 43 www.nic",
        "_443._tcp.www.nic TLSA 3 1 0 ( 0123 4567 )",
        "www.nic SSHFP 4 1 89ab89ab89ab89ab89ab89ab89ab89ab89ab89ab",
        &inner,
    ];
    registry.set_policy("xx", &[("dns", &signed::dns("xx", &records))]);
    root.delegate(&[("xx", &[&outer])]);
    for (query, text) in [
        ("_psl.xx TXT", "publicsuffix"),
        ("xx CAA", "0 issue \"ca.example\""),
        ("whois.nic.xx AAAA", "2001:db8::80"),
        ("nic.xx MX", "10 mail.nic.xx."),
        ("_nicname._tcp.xx SRV", "0 0 43 www.nic.xx."),
        ("_443._tcp.www.nic.xx TLSA", "3 1 0 01234567"),
        ("www.nic.xx SSHFP", "4 1 89AB"),
        ("first.com.xx DS", "ABABAB"),
        ("nothing.com.xx A", "NXDOMAIN"),
    ] {
        root.wait_validated(query, text);
    }
    ["xx", "com.xx"].iter().for_each(|zone| drop(wait_status(&registry, 1, zone, is_sound)));
    let exported = registry.data_dir.join("xx.zone");
    fs::write(&exported, admin(&registry, "zone export xx")).unwrap();
    let checked =
        run(Path::new("/"), "named-checkzone", &["-i", "none", "-D", "xx", exported.to_str().unwrap()]);
    assert!(checked.contains("0 issue \"ca.example\""), "{checked}");
    let plan = registry.data_dir.join("again.toml");
    fs::write(&plan, admin(&registry, "tld export xx")).unwrap();
    assert!(!admin(&registry, &format!("tld plan {}", plan.display())).contains("records"));

    // the limited provider gets its zone and no other, from the registry and from the validator
    let transfer = |at, zone: &str| dig(at, &format!("-y hmac-sha512:xfr.pier.example:{SECRET} {zone} AXFR"));
    for at in [registry.at(1, 7053), validator] {
        assert!(transfer(at, "com.xx").contains("first.com.xx."));
        assert!(!transfer(at, "xx").contains("a.nic.xx."));
    }
    let catalog = transfer(registry.at(1, 7053), "main.catalog.invalid");
    assert!(catalog.contains("com.xx.") && catalog.matches("PTR").count() == 1, "{catalog}");

    check_system_files(&registry);
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn one_knot_signs_and_feeds_an_outside_secondary() {
    if !are_installed(&PROGRAMS) || !are_installed(&["named-checkconf"]) {
        return;
    }
    let registry = TestCluster::start(1, 0);
    signed::create_tld(&registry, "xx", &[]);
    let chain = [SIGNER, PUBLIC].map(|host| at(&registry, host));
    admin(&registry, &format!("zone provider add own --server {} --secondary {}", chain[0], chain[1]));
    let files = signed::write_configs(&registry, 1, "");
    assert_eq!(files.len(), 2, "{files:?}");
    let _servers = chain.map(|server| {
        let daemon = signed::start_server(&files[&server]);
        registry.wait_until("signatures", || dig(server, "+tcp xx SOA").contains("RRSIG"));
        daemon
    });

    // `zone config` has found both servers silent, and the next regular check is a minute away.
    registry.wait_until("both servers are current", || {
        let status = admin(&registry, "zone status");
        let is_current = status.matches("current").count() == 2;
        assert!(!(is_current && status.contains("does not answer")), "{status}");
        is_current
    });

    check_system_files(&registry);
    raise_serial(&registry, &files[&chain[0]].1, chain);
}

/// Runs the step that `zone raise-serial` prints for Knot.
fn raise_serial(registry: &TestCluster, config: &str, [signer, public]: [SocketAddr; 2]) {
    let serial =
        |at| dig(at, "+short +tcp xx SOA").split_whitespace().nth(2).unwrap().parse::<u32>().unwrap();
    let above = serial(signer) + 400_000_000;
    let printed = admin(registry, &format!("zone raise-serial xx --above {above}"));
    let step = printed.lines().find(|line| line.contains("knotc ")).unwrap();
    let step = step.replace("knotc ", &format!("{} -c {config} ", server_program("knotc").display()));

    println!("{}", run(Path::new("/"), "sh", &["-c", &step]));
    assert!(serial(signer) > above);
    signed::create_domain(registry, 1, "later.xx", &["ns.host.invalid"], &[]);
    registry.wait_until("a later change", || dig(public, "+tcp later.xx NS").contains("ns.host.invalid"));
    let reached = serial(public);
    assert!(reached > above + 1);

    run(Path::new("/"), "sh", &["-c", &step]);
    assert!(serial(signer) >= reached, "repeating the step has lowered the serial");
}

/// Has each program check the files for Debian's directories.
fn check_system_files(registry: &TestCluster) {
    let dir = registry.data_dir.join("system");
    for (signer, public) in [("knot", "nsd"), ("bind", "bind")] {
        admin(
            registry,
            &format!("zone config --output {} --signer {signer} --public {public}", dir.display()),
        );
        for path in fs::read_dir(&dir).unwrap().map(|entry| entry.unwrap().path()) {
            let text = fs::read_to_string(&path).unwrap();
            let file = path.to_str().unwrap();
            match () {
                () if text.contains("rundir") => {
                    run(&dir, server_program("knotc").to_str().unwrap(), &["-c", file, "conf-check"])
                }
                () if text.contains("zonesdir") => run(&dir, "/usr/sbin/nsd-checkconf", &[file]),
                () => run(&dir, "named-checkconf", &[file]),
            };
        }
    }
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn nsd_finds_a_new_zone_in_the_catalog() {
    if !are_installed(&PROGRAMS) {
        return;
    }
    let banner = String::from_utf8(Command::new("/usr/sbin/nsd").arg("-v").output().unwrap().stderr).unwrap();
    let version: Vec<u32> =
        banner.split([' ', '.']).skip(2).take(2).map(|part| part.parse().unwrap()).collect();
    if version < vec![4, 9] {
        return println!("SKIPPED: catalog zones need NSD 4.9");
    }

    let registry = TestCluster::start(1, 0);
    signed::create_tld(&registry, "xx", &[]);
    let chain = [SIGNER, VALIDATOR, PUBLIC].map(|host| at(&registry, host));
    registry.provider("quay", &chain[..1], &chain[1..]);
    let wait_signed = |server, query| registry.wait_until(query, || dig(server, query).contains("RRSIG"));
    let files = signed::write_configs(&registry, 1, "--nsd-catalog");
    let [signer, validator, nsd] = chain.map(|server| {
        let daemon = signed::start_server(&files[&server]);
        wait_signed(server, "+tcp xx SOA");
        daemon
    });

    signed::create_tld(&registry, "yy", &[]);
    signed::write_configs(&registry, 1, "--nsd-catalog");
    signer.knotc("reload");
    validator.knotc("reload");
    wait_signed(chain[2], "+tcp yy SOA");
    assert!(dig(chain[2], "+tcp main.catalog.invalid SOA").contains("REFUSED"));

    drop(nsd);
    let _restarted = signed::start_server(&files[&chain[2]]);
    wait_signed(chain[2], "+tcp yy SOA");
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn dev_signed_prints_a_command_that_validates() {
    if !are_installed(&["knotd", "delv", "kdig"]) {
        return;
    }
    let mut registry = TestCluster::signed_demo();
    registry.wait_logged("delv @");
    let log = registry.log();
    let command = log.lines().find(|line| line.contains("delv @")).unwrap();
    let output = Command::new("sh").args(["-c", command]).output().unwrap();
    assert!(String::from_utf8_lossy(&output.stdout).contains("; fully validated"), "{output:?}");
    registry.kill_dev();
    wait_for(|| {
        if dig(registry.at(1, 7055), "+tcp demo SOA").contains("NOERROR") {
            Err("Knot still runs".into())
        } else {
            Ok(())
        }
    });
}

//! Runs ICANN's Registry System Testing, version 2, on three nodes: every EPP case of the crate `rst`, for each kind of
//! registry that ICANN knows. The commands go to the nodes in turn. The schemas check all frames.

use epp_client::{Identity, Login, Server, Trust, tls};
use ring::digest::{SHA256, digest};
use rst::{Finding, RstDataModel, RstInputs, RstRegistrar, Verdict};
use rustls::pki_types::{CertificateDer, pem::PemObject};
use std::{collections::BTreeSet, path::Path};
use tests::{
    admin_cli::admin_args,
    epp_transcript::{Document, schema_validation},
    test_cluster::TestCluster,
};

/// Keys of a policy, with their values.
type Changes = &'static [(&'static str, &'static str)];
/// The kinds of registries, each as a TLD: the options for creating it, and later changes to its policy. All get
/// `icann = true`.
pub const PROFILES: [(&str, &str, Changes); 5] = [
    ("minimum", "--minimum-data", &[]),
    ("maximum", "--require=admin,tech", &[]),
    // Domains of alpha have no contacts, those of beta do.
    ("registrar", "--require=admin,tech", &[("data", "\"registrar\"")]),
    ("attributes", "--minimum-data", &[("hosts", "\"attributes\"")]),
    ("keys", "--minimum-data", &[("dnssec", "\"key\"")]),
];

/// Warnings of ICANN about features that this service does not have yet.
const WARNINGS: [&str; 1] = ["EPP_GREETING_RECOMMENDED_EXTENSION_MISSING"];

/// Sets up a registrar that must use a client certificate. Any certificate will do.
fn registrar(
    registry: &TestCluster,
    clid: &str,
    certificate: &Path,
    data: Option<RstDataModel>,
) -> RstRegistrar {
    let own = CertificateDer::from_pem_file(certificate).unwrap();
    let fingerprint = data_encoding::HEXLOWER.encode(digest(&SHA256, &own).as_ref());
    admin_args(registry, &["registrar", "update", clid, "--add-certificate", &fingerprint]);
    let identity = Identity { certificate: certificate.to_owned(), key: certificate.with_extension("key") };
    let trust = Trust::File(registry.data_dir.join("node-1/ca.crt"));
    RstRegistrar {
        login: Login { registrar: clid.into(), password: format!("{clid}-secret"), extension: None },
        tls: tls(&trust, Some(&identity), rustls::ALL_VERSIONS).unwrap(),
        has_certificate: true,
        data,
    }
}

fn inputs(registry: &TestCluster, tlds: &[&str]) -> RstInputs {
    let trust = Trust::File(registry.data_dir.join("node-1/ca.crt"));
    let plain = tls(&trust, None, rustls::ALL_VERSIONS).unwrap();
    let hosts: Vec<String> = (1..=3).map(|node| registry.at(node, 7700).to_string()).collect();
    let certificate = |path: &str| registry.data_dir.join(path);
    RstInputs {
        servers: hosts.iter().flat_map(|host| Server::resolve(host, &plain).unwrap()).collect(),
        hosts,
        tlds: tlds.iter().map(|zone| (*zone).to_owned()).collect(),
        registrars: [
            registrar(registry, "alpha", &certificate("admin/admin.crt"), None),
            registrar(registry, "beta", &certificate("node-1/node.crt"), None),
        ],
        host_model: None,
        dnssec: None,
        registered_names: Vec::new(),
        registered_hosts: Vec::new(),
        registered_contacts: Vec::new(),
        contact_types: None,
        contact_elements: rst::CONTACT_ELEMENTS.map(str::to_owned).into(),
        postal_types: Vec::new(),
        wide_glue: true,
        launch: true,
        trademarks: rst::RstTrademarks::default(),
        idn: rst::RstIdn::default(),
        cases: Vec::new(),
        seed: test_support::seed(),
    }
}

/// Checks that nothing failed, and that all frames are valid.
fn assert_passed(findings: &[Finding]) {
    let wrong = |finding: &&Finding| match finding.verdict {
        Verdict::Failed => true,
        Verdict::Warning => !WARNINGS.contains(&finding.error.as_str()),
        Verdict::Passed | Verdict::Skipped => false,
    };
    let wrong: Vec<String> = findings.iter().filter(wrong).map(|finding| format!("{finding:#?}")).collect();
    assert!(wrong.is_empty(), "{} findings:\n{}", wrong.len(), wrong.join("\n"));
    let mut documents = Vec::new();
    for exchange in findings.iter().flat_map(|finding| &finding.exchanges) {
        let is_accepted = exchange.answer.contains("<result code=\"1");
        let output = [Some(&exchange.answer), is_accepted.then_some(&exchange.command)];
        documents.extend(output.into_iter().flatten().map(|document| Document {
            origin: format!("about {}", exchange.command),
            bytes: document.as_bytes().to_vec(),
            valid: true,
        }));
    }
    schema_validation::assert_as_expected(&documents);
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn every_case_passes_on_three_nodes_for_every_kind_of_registry() {
    let registry = TestCluster::start(3, 0);
    for (zone, option, changes) in PROFILES {
        let create = ["tld", "create", zone, "--open", option, "--roid-suffix", "ICANNRST"];
        admin_args(&registry, &create);
        registry.set_policy(zone, &[changes, &[("icann", "true")]].concat());
    }
    admin_args(&registry, &["registrar", "update", "beta", "--maximum-data", "true"]);
    let zones = PROFILES.map(|(zone, ..)| zone);
    // CI leaves out the first two kinds, because the third has both of their data models.
    let inputs = inputs(&registry, &zones[test_support::by_size(2, 0)..]);
    let report = rst::run(&inputs, &mut |_| ());
    assert_passed(&report.findings);
    let cases: BTreeSet<&str> = report.findings.iter().map(|finding| finding.case).collect();
    let all: BTreeSet<&str> = rst::all().map(|(id, _)| id).collect();
    assert_eq!(cases, all, "every case was tried");
    let nowhere = rst::run(
        &RstInputs { tlds: vec!["nosuch".into()], cases: vec!["epp-04".into()], ..inputs },
        &mut |_| (),
    );
    let failed = nowhere.findings.iter().filter(|finding| finding.verdict == Verdict::Failed);
    assert_eq!(
        failed.map(|finding| finding.case).collect::<Vec<_>>(),
        ["forms"],
        "an unknown zone is said once"
    );
    println!("{} passed, {} skipped", report.count(Verdict::Passed), report.count(Verdict::Skipped));
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn a_plan_names_the_cases_that_its_settings_fail() {
    const DNS: &str = "dns = { servers = ['a.example.net', 'b.example.net'], contact = 'dns@example.net' }";
    const PRICES: &str = "currencies = ['EUR']\nprice = [\
        { currency = 'EUR', create = '1.00', renew = '1.00', transfer = '1.00', restore = '1.00' }, \
        { currency = 'EUR', class = 'long', create = '2.00', renew = '2.00', transfer = '2.00', restore = '2.00' }]";
    let registry = TestCluster::start(1, 0);
    for registrar in ["alpha", "beta"] {
        admin_args(&registry, &["billing", "account", registrar, "EUR", "--limit", "9000.00"]);
    }

    let mut wrong = Vec::new();
    for (n, (setting, case)) in [
        ("fee_over = { EUR = '10.00' }\npatterns = [{ match = '..', status = 'reserved' }]", ""),
        ("create_years = [1, 5]", "epp-14"),
        ("label_length = [1, 28]", "epp-14"),
        ("name_servers_min = 2", "epp-15"),
        ("data = 'maximum'\nregistrant_countries = ['AQ']", "epp-14"),
        ("pending_create_days = 3", "epp-18"),
        ("renew_grace_days = 0", "epp-18"),
        ("lock_after_create_days = 60", "epp-19"),
        ("transfer_grace_days = 0", "epp-19"),
        (
            "data = 'maximum'\nverify = [{ level = 'all', from = 0, want = ['email'], names = 'out' }]",
            "integration-02",
        ),
        ("dns = { servers = ['a.example.net'], contact = 'dns@example.net' }", "dns-delegation01"),
        ("dns = { servers = ['a.example.net', 'b.example.net'] }", "dns-syntax06"),
        ("roid_suffix = 'UNLISTED'", "epp-14"),
        ("patterns = [{ match = '.*-.*', status = 'reserved' }]", "epp-14"),
        ("patterns = [{ match = '.{20,}', class = 'long' }]", "epp-14"),
        ("fee_over = { EUR = '9.99' }", "epp-14"),
        ("data = 'maximum'\nregistrant_identity = { personal = '[0-9]{9}' }", "epp-02"),
        ("# the TLD before this one has changed the greeting", "epp-02"),
    ]
    .into_iter()
    .enumerate()
    {
        let tld = format!("case{n}");
        let file = registry.data_dir.join("policy.toml").display().to_string();
        let dns = if setting.starts_with("dns") { "" } else { DNS };
        let suffix = if setting.starts_with("roid") { "" } else { "roid_suffix = 'ICANNRST'" };
        std::fs::write(
            &file,
            format!("zone = '{tld}'\n{suffix}\nicann = true\n{PRICES}\n{dns}\n{setting}\n"),
        )
        .unwrap();
        let plan = registry.admin(1, &["tld", "plan", &file]);
        let named: String =
            plan.split("ICANN's test ").skip(1).filter_map(|rest| rest.split(' ').next()).collect();
        let number = plan.split("--plan ").nth(1).and_then(|rest| rest.split_whitespace().next());
        let (is_applied, applied) =
            registry.try_admin(1, &["tld", "apply", &file, "--plan", number.unwrap_or("none")]);
        // IANA doesn't list the suffix of this cluster's hosts, and a new TLD has not delegated nic.
        if named.replace("rde-08", "").replace("dns-zz-consistency", "") != case
            || !named.contains("rde-08")
            || !is_applied
        {
            wrong.push(format!("{setting}: {plan}\n{applied}"));
        }

        // Without any of the settings, all those cases pass.
        let cases = if case.is_empty() {
            "epp-02 --case epp-14 --case epp-15 --case epp-18 --case epp-19"
        } else {
            case
        };
        // That case waits two minutes for the grace period before it fails.
        let is_slow = setting == "transfer_grace_days = 0";
        if cases.starts_with("epp") && !is_slow {
            let command =
                format!("rst run --clid01 alpha --clid02 beta --seed {n} --tld {tld} --case {cases}");
            let (is_passed, report) = registry.try_admin(1, &command.split(' ').collect::<Vec<_>>());
            if is_passed != case.is_empty() {
                wrong.push(format!("{setting}: {report}"));
            }
        }
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n\n"));
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn a_mailbox_at_the_tld_itself_fails() {
    // C0 0C points to the name in the question.
    for (rname, is_valid) in [(&b"\x03dns\xC0\x0C"[..], false), (&b"\x03dns\x03nic\xC0\x0C"[..], true)] {
        let socket = std::net::UdpSocket::bind("127.0.0.1:0").unwrap();
        let server = socket.local_addr().unwrap().to_string();
        std::thread::spawn(move || {
            let mut query = [0; 512];
            let (length, client) = socket.recv_from(&mut query).unwrap();
            let record = [0xC0, 0x0C, 0, 6, 0, 1, 0, 0, 0, 0, 0, 22 + rname.len() as u8, 0xC0, 0x0C];
            let mut response = [&query[..length], &record[..], rname, &[0; 20][..]].concat();
            // An authoritative response with one answer.
            response[2] = 0x84;
            response[7] = 1;
            socket.send_to(&response, client).unwrap();
        });

        let mut admin = std::process::Command::new(tests::test_cluster::program("namingo-admin"));
        let output =
            admin.args(["rst", "run", "--json", "--dns", &server, "--tld", "example"]).output().unwrap();
        assert_eq!(output.status.success(), is_valid, "{output:?}");
        assert_ne!(
            String::from_utf8_lossy(&output.stdout).contains("RNAME_RFC822_INVALID"),
            is_valid,
            "{output:?}"
        );
    }
}

//! Tests metrics and logs of a running node: what they must contain, and what they must never contain.

use std::{
    collections::BTreeSet,
    io::Write,
    process::{Command, Stdio},
    thread::sleep,
    time::{Duration, Instant},
};
use tests::test_cluster::{TestCluster, das, http, whois};

/// None of these may appear in metrics or logs after a session.
const SECRETS: [&str; 9] = [
    "alpha-secret",
    "Wrong-Pass-77",
    "Contact-Auth-55-K4ph-Zq",
    "Domain-Auth-66-K4ph-Zq",
    "Zacharias Ünterberg",
    "Unterberg Holding",
    "77 Hidden Lane",
    "zacharias@hidden.invalid",
    "+358.407777777",
];

fn exposition(registry: &TestCluster) -> String {
    let (status, text) = http(registry.at(1, 7090), "GET", "/metrics").unwrap();
    assert_eq!(status, 200, "{text}");
    text
}

/// Uses every command that involves secrets, and everything that is counted.
fn generate_traffic(registry: &TestCluster) -> Vec<(String, String)> {
    let mut session = tests::epp_session::Session::open(registry.at(1, 7700));
    assert_eq!(session.try_login("alpha", "Wrong-Pass-77").unwrap().code, 2200);
    session.login("alpha", "alpha-secret");
    let contact = "xmlns:contact=\"urn:ietf:params:xml:ns:contact-1.0\"";
    let domain = "xmlns:domain=\"urn:ietf:params:xml:ns:domain-1.0\"";
    let create = |handle: &str, voice: &str| {
        format!(
            "<create><contact:create {contact}><contact:id>{handle}</contact:id><contact:postalInfo type=\"loc\">\
             <contact:name>Zacharias Ünterberg</contact:name><contact:org>Unterberg Holding</contact:org>\
             <contact:addr><contact:street>77 Hidden Lane</contact:street><contact:city>Turku</contact:city>\
             <contact:cc>FI</contact:cc></contact:addr></contact:postalInfo><contact:voice>{voice}</contact:voice>\
             <contact:email>zacharias@hidden.invalid</contact:email><contact:authInfo><contact:pw>Contact-Auth-55-K4ph-Zq\
             </contact:pw></contact:authInfo></contact:create></create>"
        )
    };
    let commands = [
        ("contact:create", 1000, create("hidden-1", "+358.407777777")),
        ("contact:create", 2302, create("hidden-1", "+358.407777777")),
        // The schema refuses this. Only the client may see the invalid value again.
        ("invalid", 2001, create("hidden-2", "call +358.407777777")),
        (
            "contact:info",
            1000,
            format!(
                "<info><contact:info {contact}><contact:id>hidden-1</contact:id><contact:authInfo><contact:pw>\
                 Contact-Auth-55-K4ph-Zq</contact:pw></contact:authInfo></contact:info></info>"
            ),
        ),
        (
            "domain:create",
            1000,
            format!(
                "<create><domain:create {domain}><domain:name>hidden.test</domain:name><domain:registrant>hidden-1\
                 </domain:registrant><domain:contact type=\"admin\">hidden-1</domain:contact><domain:contact \
                 type=\"tech\">hidden-1</domain:contact><domain:authInfo><domain:pw>Domain-Auth-66-K4ph-Zq</domain:pw>\
                 </domain:authInfo></domain:create></create>"
            ),
        ),
        (
            "domain:info",
            2202,
            format!(
                "<info><domain:info {domain}><domain:name>hidden.test</domain:name><domain:authInfo><domain:pw>\
                 Contact-Auth-55-K4ph-Zq</domain:pw></domain:authInfo></domain:info></info>"
            ),
        ),
    ];
    let mut answered = Vec::new();
    for (command_name, code, command) in commands {
        let response = session.command(&command).unwrap();
        assert_eq!(response.code, code, "{command_name}: {}", response.xml);
        answered.push((command_name.to_owned(), response.text("svTRID").expect("an svTRID").to_owned()));
    }
    session.expect("<logout/>", 1500);
    assert!(whois(registry.at(1, 7043), "hidden.test").unwrap().contains("Domain Name: hidden.test"));
    assert!(whois(registry.at(1, 7043), "zacharias@hidden.invalid").unwrap().len() > 10);
    assert_eq!(http(registry.at(1, 7080), "GET", "/domain/hidden.test").unwrap().0, 200);
    assert_eq!(http(registry.at(1, 7080), "GET", "/domain/none.test").unwrap().0, 404);
    assert_eq!(das(registry.at(1, 7044), &["hidden.test".into()]).unwrap(), ["registered"]);
    answered
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn metrics_and_logs_contain_no_personal_data() {
    // Log as much as possible, including consensus.
    let mut registry = TestCluster::start_logging(1, 0, "debug");
    let answered = generate_traffic(&registry);
    let metrics = exposition(&registry);
    // Stop the node first, because a separate thread writes the log and may still have lines.
    assert!(registry.stop(), "{}", registry.log());
    let log = registry.log();
    for secret in SECRETS {
        // Ignore short parts, because two digits can appear in any number.
        for part in secret.split(' ').filter(|part| part.len() > 2) {
            assert!(!metrics.contains(part), "{part} in the metrics:\n{metrics}");
        }
        let reported = log.lines().find(|line| line.contains(secret));
        assert!(reported.is_none(), "{secret} in the log: {}", reported.unwrap_or_default());
    }
    for (command, svtrid) in answered {
        let line =
            log.lines().find(|line| line.contains("answered") && line.contains(&format!("svtrid={svtrid} ")));
        let line = line.unwrap_or_else(|| panic!("{svtrid} ({command}) is not in the log:\n{log}"));
        assert!(line.contains(&format!("verb=\"{command}\"")), "{line}");
        // By default, writes and wrong authInfos are logged, but not other reads.
        let quiet = command.ends_with("info") && !line.contains("authinfo_wrong");
        assert!(line.contains(if quiet { " DEBUG " } else { " INFO " }), "{line}");
    }
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn metrics_have_the_promised_names_and_labels() {
    let registry = TestCluster::start(1, 0);
    generate_traffic(&registry);
    let metrics = exposition(&registry);
    for sample in [
        "namingo_ready 1",
        "namingo_build_info{version=\"",
        "namingo_certificate_expiry_seconds{certificate=\"node\"} ",
        "namingo_certificate_expiry_seconds{certificate=\"authority\"} ",
        "namingo_certificate_expiry_seconds{certificate=\"epp\"} ",
        "namingo_raft_is_leader 1",
        "namingo_raft_term ",
        "namingo_raft_commit_index ",
        "namingo_raft_applied_index ",
        "namingo_raft_drained_index ",
        "namingo_log_fsync_seconds_count ",
        "namingo_apply_seconds_count ",
        "namingo_epp_commands_total{verb=\"login\",code=\"2200\"} 1",
        "namingo_epp_commands_total{verb=\"contact:create\",code=\"1000\"} 1",
        "namingo_epp_commands_total{verb=\"invalid\",code=\"2001\"} 1",
        "namingo_epp_commands_total{verb=\"logout\",code=\"1500\"} 1",
        "namingo_epp_command_seconds_count{verb=\"domain:create\"} 1",
        "namingo_queries_total{service=\"whois\",answer=\"found\"} 1",
        "namingo_queries_total{service=\"whois\",answer=\"invalid\"} 1",
        "namingo_queries_total{service=\"rdap\",answer=\"found\"} 1",
        "namingo_queries_total{service=\"rdap\",answer=\"not_found\"} 1",
        "namingo_queries_total{service=\"das\",answer=\"registered\"} 1",
        "namingo_connections{service=\"epp\"} ",
        "namingo_registrar_commands_total{registrar=\"alpha\"} ",
        // These have not happened yet, but rates need a 0 first.
        "namingo_connections_refused_total{service=\"whois\"} 0",
        "namingo_epp_commands_total{verb=\"domain:renew\",code=\"2400\"} 0",
        "namingo_epp_refusals_total{reason=\"reserved\"} 0",
    ] {
        assert!(metrics.lines().any(|line| line.starts_with(sample)), "{sample} in\n{metrics}");
    }
    let applied = registry.metric(1, "namingo_raft_applied_index");
    assert!(applied > 0.0 && registry.metric(1, "namingo_raft_commit_index") >= applied);
    for line in metrics.lines().filter(|line| !line.starts_with('#')) {
        assert!(line.starts_with("namingo_"), "a name of ours: {line}");
    }
    // Label values must be our own words or clIDs: nothing from clients, and nothing that grows without bound.
    let values: BTreeSet<&str> = metrics.lines().filter(|l| !l.starts_with('#')).flat_map(labels).collect();
    let plain = |value: &&str| value.chars().all(|c| c.is_ascii_alphanumeric() || "_:.+-".contains(c));
    assert!(values.iter().all(plain) && values.len() < 400, "{values:?}");
    for line in metrics.lines().filter(|line| line.contains("alpha")) {
        assert!(line.starts_with("namingo_registrar_"), "only these metrics name a registrar: {line}");
    }
    // `password-only` is a check of `doctor`.
    let others: Vec<_> = values.iter().filter(|value| **value != "password-only").collect();
    for word in ["hidden", "127.0.0.1", "secret", "password"] {
        assert!(!others.iter().any(|value| value.contains(word)), "{word} in {values:?}");
    }
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn counts_domains_per_tld() {
    let registry = TestCluster::start(1, 0);
    let mut session = registry.session(1, "alpha");
    for n in 0..3 {
        session.register(&format!("counted{n}.example"));
    }
    let until = Instant::now() + Duration::from_secs(60);
    // example.test exists from the start.
    while registry.count(1, "namingo_domains{zone=\"example\"}") < 3.0
        || registry.count(1, "namingo_domains{zone=\"test\"}") < 1.0
    {
        assert!(Instant::now() < until, "{}", exposition(&registry));
        sleep(Duration::from_millis(100));
    }
}

/// The label values of a sample, except for bucket limits.
fn labels(line: &str) -> Vec<&str> {
    let inside =
        line.split_once('{').and_then(|(_, rest)| rest.split_once('}')).map_or("", |(inside, _)| inside);
    let pairs = inside.split(',').filter_map(|pair| pair.split_once('='));
    pairs.filter(|(name, _)| *name != "le").map(|(_, value)| value.trim_matches('"')).collect()
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn promtool_accepts_metrics() {
    let registry = TestCluster::start(1, 0);
    generate_traffic(&registry);
    let metrics = exposition(&registry);
    let promtool = Command::new("promtool")
        .args(["check", "metrics"])
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .stderr(Stdio::piped())
        .spawn();
    let Ok(mut promtool) = promtool else {
        test_support::not_installed("promtool");
        return;
    };
    promtool.stdin.take().unwrap().write_all(metrics.as_bytes()).unwrap();
    let verdict = promtool.wait_with_output().unwrap();
    let output = [verdict.stdout, verdict.stderr].concat();
    assert!(verdict.status.success() && output.is_empty(), "{}\n{metrics}", String::from_utf8_lossy(&output));
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn the_status_port_serves_three_pages_and_no_more() {
    let registry = TestCluster::start(1, 0);
    let at = registry.at(1, 7090);
    assert_eq!(http(at, "GET", "/healthz").unwrap(), (200, "alive\n".to_owned()));
    // A busy machine's disk can add a warning.
    let (status, text) = http(at, "GET", "/readyz").unwrap();
    assert_eq!((status, text.lines().next()), (200, Some("ready")));
    assert_eq!(http(at, "GET", "/").unwrap().0, 404);
    assert_eq!(http(at, "POST", "/metrics").unwrap().0, 405);
    assert_eq!(http(at, "HEAD", "/metrics").unwrap(), (200, String::new()));
}

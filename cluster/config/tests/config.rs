//! Tests `cluster.toml`: the shipped example, round trips, and the exact message for each kind of error.

use config::{
    AccessConfig, BackupConfig, ClusterFile, ConfiguredRole, ElectionProfile, LimitsConfig, MailConfig,
    MailTls, NodeAddress, NodeAddresses, NodeSection, RepositoryConfig, ServiceConfig, TermsOfUse,
};
use proptest::prelude::*;
use std::{collections::BTreeMap, path::Path};

const GOOD: &str = r#"[cluster]
name = "example"
data_dir = "data"
[repository]
name = "main"
roid_suffix = "NAMINGO"
[node.1]
role = "voter"
raft = "127.0.0.1:7001"
admin = "127.0.0.1:7091"
epp = "127.0.0.1:7700"
whois = "0.0.0.0:43"
[node.7]
role = "edge"
raft = "127.0.0.1:7101"
admin = "127.0.0.1:7191"
whois = "0.0.0.0:43"
"#;

fn parse(text: &str) -> Result<ClusterFile, String> {
    ClusterFile::parse(Path::new("etc/cluster.toml"), text).map_err(|e| e.to_string())
}

#[test]
fn the_shipped_example_parses() {
    let path = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../cluster.toml");
    let file = ClusterFile::load(&path).unwrap();
    let roles = Vec::from_iter(file.nodes.values().map(|node| node.role.to_string()));
    assert_eq!(roles, ["voter", "voter", "voter", "edge"]);
    for (offset, node) in [0, 100, 200].into_iter().zip(file.nodes.values()) {
        let ports: Vec<u16> = node.addresses.named().map(|(_, address)| address.port() - offset).collect();
        assert_eq!(ports, [7001, 7091, 7090, 7700, 7043, 7044, 7080, 7053, 7070]);
    }
}

#[test]
fn the_example_shows_the_default_limits() {
    let path = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../cluster.toml");
    let text = std::fs::read_to_string(path).unwrap();
    let example = text.lines().skip_while(|line| *line != "# [limits]").take_while(|line| !line.is_empty());
    let example: Vec<&str> = example.map(|line| line.strip_prefix("# ").unwrap()).collect();
    let keys = |line: &&&str| line.contains(" = ");
    assert_eq!(example.iter().filter(keys).count(), 14, "{example:?}");
    let own = parse(&format!("{GOOD}{}\n", example.join("\n"))).unwrap();
    assert_eq!(own.limits, LimitsConfig::default());
}

#[test]
fn missing_keys_have_their_documented_default() {
    let file = parse(GOOD).unwrap();
    assert_eq!(file.profile, ElectionProfile::Region);
    assert!(!file.repository.documentation_addresses);
    assert_eq!(file.data_dir(), Path::new("etc/data"));
    assert_eq!(file.node_dir(7), Path::new("etc/data/node-7"));
    let (certificate, key) = file.epp_identity(1).unwrap();
    assert_eq!(certificate, Path::new("etc/data/node-1/epp.crt"));
    assert_eq!(key, Path::new("etc/data/node-1/epp.key"));
    assert_eq!(file.epp_identity(7), None);
    assert_eq!(file.epp_identity(2), None);
}

fn addresses(offset: u16) -> NodeAddresses {
    NodeAddresses {
        raft: format!("node-{offset}.example:7001").parse().unwrap(),
        admin: NodeAddress::Ip(([127, 0, 0, 1], 7091 + offset).into()),
        metrics: Some(([127, 0, 0, 1], 7090 + offset).into()),
        epp: Some(([127, 0, 0, 1], 7700 + offset).into()),
        whois: None,
        das: Some("[::1]:7044".parse().unwrap()),
        rdap: None,
        dns: Some(([127, 0, 0, 1], 7053 + offset).into()),
        panel: None,
        rdap_url: Some("https://rdap.example/base/".into()),
    }
}

fn voter_and_edge() -> BTreeMap<u64, NodeSection> {
    let own = NodeSection {
        role: ConfiguredRole::Voter,
        addresses: addresses(0),
        epp_certificate: Some("tls/epp.crt".into()),
        epp_key: Some("/etc/tls/\"epp\".key".into()),
        local_checks_ms: Some(1000),
        placement: config::Placement {
            label: Some("São \"Paulo\"".into()),
            prefer_leader: true,
            behind_nat: false,
            memory_mib: Some(512),
            simulated_delay_ms: Some(186),
        },
        https: config::HttpsConfig {
            rdap_https: vec!["192.0.2.1:443".parse().unwrap(), "[2001:db8::1]:443".parse().unwrap()],
            acme_http: vec!["[::]:80".parse().unwrap()],
            rdap: Some(config::CertificateSource::Acme(vec!["rdap.example".into()])),
            ..config::HttpsConfig::default()
        },
    };
    let mut edge = NodeSection {
        role: ConfiguredRole::Edge,
        addresses: addresses(100),
        epp_certificate: None,
        epp_key: None,
        local_checks_ms: None,
        placement: config::Placement::default(),
        https: config::HttpsConfig::default(),
    };
    edge.addresses.epp = None;
    edge.addresses.das = None;
    edge.addresses.dns = None;
    BTreeMap::from([(1, own), (12, edge)])
}

#[test]
fn a_written_file_reads_back() {
    let dir = tempfile::tempdir().unwrap();
    let file = ClusterFile {
        path: dir.path().join("cluster.toml"),
        name: "Ünïted \\ \"names\"".into(),
        data_dir: ".".into(),
        profile: ElectionProfile::Continent,
        log_keep_mib: 64,
        das_memory_mib: 0,
        das_single_digit: true,
        state_cache_mib: 16,
        drills: true,
        panel_url: Some("https://registry.example/".into()),
        acme: Some(acme()),
        heartbeat_url_file: Some("heartbeat.url".into()),
        translations_dir: Some("texts".into()),
        invoice_fonts: vec!["a.ttf".into(), "b.otf".into()],
        epp_public_address: "epp.nic.example:700".parse().ok(),
        repository: RepositoryConfig {
            name: "main-2".into(),
            roid_suffix: "X_1".into(),
            documentation_addresses: true,
            sandbox: true,
            max_writes_per_second: None,
            max_wait_seconds: None,
        },
        terms: TermsOfUse {
            text: Some("For \"you\".\nNot for spam.".into()),
            url: Some("https://registry.example/terms?l=en".into()),
        },
        access: AccessConfig::default(),
        limits: LimitsConfig::default(),
        dns_checks: config::DnsChecksConfig { resolver: "127.0.0.1:53".parse().ok(), ..Default::default() },
        http_proxy: Some(http_client::Proxy {
            url: "http://user:secret@proxy.example:3128".parse().unwrap(),
            no_proxy: vec!["nic.example".into(), "10.0.0.0/8".into(), "2001:db8::1".into()],
        }),
        webhooks: config::WebhooksConfig {
            ca_file: Some("ca.pem".into()),
            ..config::WebhooksConfig::loopback()
        },
        backup: Some(BackupConfig { every_h: 6, ..BackupConfig::to("s3://bucket/\"main\"") }),
        mail: Some(MailConfig {
            server: "smtp.example".into(),
            port: 25,
            tls: MailTls::StartTls,
            login: Some(("us\"er".into(), "mail.password".into())),
            from: "Régistry <noreply@registry.example>".into(),
            returns: Some("returns@registry.example".into()),
            staff: None,
            pages: "https://registry.example/".into(),
        }),
        stripe: Some(config::StripeConfig {
            key_file: "stripe.key".into(),
            limits: vec![
                ["10.00 EUR", "500.00 EUR"].map(|it| registry::billing::Money::parse(it).unwrap()).into(),
            ],
            url: "https://stripe.example".into(),
        }),
        feeds: [(
            "phish".to_owned(),
            config::FeedConfig {
                url: "https://feeds.example/a".into(),
                category: "phishing".into(),
                every_minutes: 5,
                header_file: Some("key".into()),
            },
        )]
        .into(),
        service: Some(ServiceConfig { url: "https://verify.example/a".into(), secret_file: "secret".into() }),
        nodes: voter_and_edge(),
    };
    file.write().unwrap();
    assert!(!file.to_string().contains("limits"), "the defaults are not repeated");
    assert_eq!(ClusterFile::load(&file.path).unwrap(), file);
    let mut limits = LimitsConfig { writes: 100, ..LimitsConfig::default() };
    (limits.epp.login_s, limits.epp.service.connections, limits.das.answer_s) = (5, 700, 1);
    limits.epp.service.connections_per_source = 700;
    let access = AccessConfig {
        proxies: vec!["127.0.0.1/32".parse().unwrap()],
        refused: vec!["192.0.2.0/24".parse().unwrap(), "2001:db8::/32".parse().unwrap()],
        unlimited: Vec::new(),
        metrics: vec!["198.51.100.7/32".parse().unwrap()],
    };
    let file = ClusterFile { access, limits, ..file };
    file.write().unwrap();
    assert_eq!(ClusterFile::load(&file.path).unwrap(), file);
}

#[test]
fn the_file_overrides_the_default_limits() {
    let with = |text: &str| parse(&GOOD.replacen("[node.1]", &format!("{text}[node.1]"), 1)).unwrap().limits;
    let default = LimitsConfig::default();
    assert_eq!(parse(GOOD).unwrap().limits, default);
    let own =
        with("[limits]\nwrites = 900\n[limits.whois]\nconnections = 50\n[limits.epp]\nframes_mib = 8\n");
    assert_eq!((own.writes, own.proposals, own.epp.frames_mib), (900, 2048, 8));
    assert_eq!((own.whois.connections, own.whois.connections_per_source), (50, 50));
    assert_eq!((own.epp.service, own.das), (default.epp.service, default.das));
}

#[test]
fn access_is_given_by_networks_and_addresses() {
    let with = |text: &str| parse(&GOOD.replacen("[node.1]", &format!("[access]\n{text}\n[node.1]"), 1));
    let own = with("proxies = [\"10.0.0.7\", \"2001:db8::/48\"]\nunlimited = []").unwrap().access;
    assert_eq!(
        own.proxies.iter().map(ToString::to_string).collect::<Vec<_>>(),
        ["10.0.0.7/32", "2001:db8::/48"]
    );
    assert!(own.refused.is_empty() && own.unlimited.is_empty());
    let error = with("refused = [\"example.test\"]").unwrap_err().to_string();
    assert!(
        error.ends_with("access.refused: \"example.test\" is not a network, such as \"192.0.2.0/24\""),
        "{error}"
    );
}

/// Replaces a text in the valid file and expects exactly this message.
#[test]
fn each_error_names_file_line_and_key() {
    let cases: &[(&str, &str, &str)] = &[
        ("name = \"example\"", "name = example", ":2: string values must be quoted, expected literal string"),
        ("name = \"example\"", "name = \"a\"\nname = \"b\"", ":3: duplicate key"),
        ("name = \"example\"", "name = \" a\"", ":2: cluster.name: a name has 1 to 64 printable characters"),
        ("name = \"example\"", "name = 3", ":2: cluster.name: expected text in quotes, found integer"),
        ("name = \"example\"", "", ":1: cluster.name: missing in [cluster]"),
        ("name = \"example\"", "nmae = \"a\"", ":2: cluster.nmae: unknown key; did you mean name?"),
        (
            "name = \"example\"",
            "colour = \"a\"",
            ":2: cluster.colour: unknown key; valid keys are name, data_dir, profile, log_keep_mib, das_memory_mib, das_single_digit, state_cache_mib, drills, panel_url, translations_dir, invoice_fonts, epp_public_address, heartbeat_url_file",
        ),
        (
            "data_dir = \"data\"",
            "data_dir = \"\"",
            ":3: cluster.data_dir: the path is empty; \".\" is the file's own directory",
        ),
        (
            "[repository]",
            "profile = \"world\"\n[repository]",
            ":4: cluster.profile: \"world\": the profile must be region or continent",
        ),
        ("[repository]", "[repositories]", ":4: repositories: unknown key; did you mean repository?"),
        (
            "[cluster]\nname = \"example\"\ndata_dir = \"data\"\n",
            "",
            ": cluster: the section [cluster] is missing",
        ),
        (
            "name = \"main\"",
            "name = \"Main\"",
            ":5: repository.name: a name has 1 to 32 lower-case letters, digits and hyphens, because it names a directory",
        ),
        (
            "name = \"main\"",
            "name = \"keys\"",
            ":5: repository.name: \"keys\" is reserved for another directory of the node",
        ),
        (
            "\"NAMINGO\"",
            "\"NAMINGO-1\"",
            ":6: repository.roid_suffix: a suffix has 1 to 8 letters, digits and underscores (RFC 5730, roidType)",
        ),
        (
            "\"NAMINGO\"",
            "\"X\"\ndocumentation_addresses = \"yes\"",
            ":7: repository.documentation_addresses: expected true or false, found string",
        ),
        (
            "\"NAMINGO\"",
            "\"X\"\nterms = \" \"",
            ":7: repository.terms: the terms must have 1 to 4000 printable characters, on one line or several",
        ),
        (
            "\"NAMINGO\"",
            "\"X\"\nterms_url = \"registry.example/terms\"",
            ":7: repository.terms_url: the page with the terms must be a URL such as \"https://registry.example/terms\"",
        ),
        ("[node.1]", "[limit]\n[node.1]", ":7: limit: unknown key; did you mean limits?"),
        ("[node.1]", "[limits]\nwrites = 0\n[node.1]", ":8: limits.writes: 0 is not a number from 1 to 1000"),
        (
            "[node.1]",
            "[limits]\nwrites = -1\n[node.1]",
            ":8: limits.writes: -1 is not a number from 1 to 1000",
        ),
        (
            "[node.1]",
            "[limits]\nwrites = 0x400\n[node.1]",
            ":8: limits.writes: 0x400 is not a number from 1 to 1000",
        ),
        (
            "[node.1]",
            "[limits]\nwrites = 100\nproposals = 99\n[node.1]",
            ":9: limits.proposals: must be at least 100, the number of writes for one node",
        ),
        (
            "[node.1]",
            "[limits.epp]\nidle = 5\n[node.1]",
            ":8: limits.epp.idle: unknown key; did you mean idle_s?",
        ),
        (
            "[node.1]",
            "[limits.rdap]\nidle_s = \"5\"\n[node.1]",
            ":8: limits.rdap.idle_s: expected a whole number, found string",
        ),
        (
            "[node.1]",
            "[limits.das]\nconnections = 10\nconnections_per_source = 11\n[node.1]",
            ":9: limits.das.connections_per_source: must not be more than connections (10)",
        ),
        (
            "[node.1]",
            "[backup]\nto = \"/backup\"\nevery_h = 0\n[node.1]",
            ":9: backup.every_h: 0 is not a number from 1 to 8760",
        ),
        ("[node.1]", "[backup]\n[node.1]", ":7: backup.to: missing in [backup]"),
        ("[node.1]", "[node.01]", ":7: node.01: a node ID must be a whole number from 1, as in [node.1]"),
        ("[node.1]", "[node.0]", ":7: node.0: a node ID must be a whole number from 1, as in [node.1]"),
        ("role = \"voter\"\n", "", ":7: node.1.role: missing in [node.1]"),
        (
            "role = \"voter\"",
            "role = \"Voter\"",
            ":8: node.1.role: \"Voter\": the role must be voter, standby or edge",
        ),
        ("raft = \"127.0.0.1:7001\"\n", "", ":7: node.1.raft: missing in [node.1]"),
        (
            "raft = \"127.0.0.1:7001\"",
            "raft = \"127.0.0.1\"",
            ":9: node.1.raft: \"127.0.0.1\" is not an address with a port",
        ),
        (
            "raft = \"127.0.0.1:7001\"",
            "raft = \"127.0.0.1:0\"",
            ":9: node.1.raft: \"127.0.0.1:0\" has port 0; choose a fixed port",
        ),
        (
            "raft = \"127.0.0.1:7001\"",
            "raft = \"0.0.0.0:7001\"",
            ":9: node.1.raft: \"0.0.0.0:7001\" can't be reached from other machines; use the address of one interface",
        ),
        (
            "admin = \"127.0.0.1:7191\"",
            "admin = \"127.0.0.1:7001\"",
            ":16: node.7.admin: \"127.0.0.1:7001\" is already used by node.1.raft in line 9",
        ),
        (
            "epp = \"127.0.0.1:7700\"",
            "epp = \"127.0.0.1:43\"",
            ":12: node.1.whois: \"0.0.0.0:43\" is already used by node.1.epp in line 11",
        ),
        (
            "admin = \"127.0.0.1:7191\"",
            "admin = \"127.0.0.1:7191\"\nepp = \"127.0.0.1:700\"",
            ":17: node.7.epp: an edge has no keys and can't serve EPP; remove the line",
        ),
        (
            "admin = \"127.0.0.1:7191\"",
            "admin = \"127.0.0.1:7191\"\ndns = \"127.0.0.1:7053\"",
            ":17: node.7.dns: an edge holds no keys and can't know who may have the zones; remove the line",
        ),
        (
            "epp = \"127.0.0.1:7700\"",
            "epp_certificate = \"a.crt\"",
            ":11: node.1.epp_certificate: needs epp_key too",
        ),
        (
            "epp = \"127.0.0.1:7700\"",
            "epp_certificate = \"a.crt\"\nepp_key = \"a.key\"",
            ":11: node.1.epp_certificate: this node has no epp address, so it needs no certificate",
        ),
        (
            "epp = \"127.0.0.1:7700\"",
            "rdap_url = \"https://rdap.example\"",
            ":11: node.1.rdap_url: \"https://rdap.example\" is not a base URL such as \"https://rdap.example/\", \
             with a slash at its end",
        ),
        (
            "whois = \"0.0.0.0:43\"",
            "whios = \"0.0.0.0:43\"",
            ":12: node.1.whios: unknown key; did you mean whois?",
        ),
    ];
    for (from, to, message) in cases {
        let text = GOOD.replacen(from, to, 1);
        assert_ne!(text, GOOD, "{from} is not in the good file");
        assert_eq!(parse(&text).unwrap_err(), format!("etc/cluster.toml{message}"), "{from} -> {to}");
    }
    let nodeless = &GOOD[..GOOD.find("[node.1]").unwrap()];
    let message = "etc/cluster.toml: node: no [node.N] section; each node of the cluster needs one";
    assert_eq!(parse(nodeless).unwrap_err(), message);
}

proptest! {
    /// Any text in a key is either written so that it parses again, or refused. It never breaks the file.
    #[test]
    fn any_text_survives_the_file(name in "\\PC{1,64}", dir in "[^\\x00]{1,40}") {
        let mut file = parse(GOOD).unwrap();
        file.name = name;
        file.data_dir = dir.into();
        match parse(&file.to_string()) {
            Ok(read) => prop_assert_eq!(read, file),
            Err(reason) => prop_assert!(reason.contains(": cluster.name: a name has"), "{}", reason),
        }
    }

    /// A damaged file gives an error with its position, or is still valid. It never causes a panic.
    #[test]
    fn damaged_files_are_read_or_refused(at in 0..GOOD.len(), with in "\\PC{0,3}") {
        let mut text = GOOD.to_owned();
        text.replace_range(at..=at, &with);
        if let Err(reason) = parse(&text) {
            prop_assert!(reason.starts_with("etc/cluster.toml:"), "{}", reason);
        }
    }
}

const MAIL: &str = "[mail]\nserver = \"smtp.example\"\nfrom = \"noreply@registry.example\"\n\
        pages = \"https://registry.example/\"\n";

#[test]
fn errors_in_the_mail_section_are_named() {
    let mail = parse(&format!("{GOOD}{MAIL}")).unwrap().mail.unwrap();
    assert_eq!((mail.port, mail.tls, mail.login), (587, MailTls::StartTls, None));
    let cases = [
        (
            "\"smtp.example\"",
            "\"smtp.example/25\"",
            "mail.server: must be a name or an address, without a port",
        ),
        ("server", "tls = \"ssl\"\nserver", "mail.tls: \"ssl\": must be tls, starttls or none"),
        ("server", "user = \"a\"\nserver", "mail.user: needs password_file too"),
        (
            "server",
            "tls = \"none\"\nuser = \"a\"\npassword_file = \"b\"\nserver",
            "mail.tls: without TLS the password could be read on its way; use tls or starttls",
        ),
        (
            "noreply@registry.example",
            "Registry",
            "mail.from: must be an address such as \"Example Registry <noreply@registry.example>\"",
        ),
        (
            "https://registry.example/",
            "http://registry.example/",
            "mail.pages: must be the URL at which registrants reach the control panel, such as \
             \"https://registry.example/\", with a slash at its end",
        ),
    ];
    for (from, to, message) in cases {
        let error = parse(&format!("{GOOD}{}", MAIL.replacen(from, to, 1))).unwrap_err();
        assert!(error.ends_with(message), "{error}");
    }
}

#[test]
fn a_file_that_is_not_there_is_named() {
    let error = ClusterFile::load(Path::new("/nowhere/cluster.toml")).unwrap_err().to_string();
    assert_eq!(error, "/nowhere/cluster.toml: no such file; select one with --config");
}

#[test]
fn changed_keys_are_named_and_nothing_else() {
    let old = parse(GOOD).unwrap();
    let same = format!(
        "# a remark\n{}\n[limits]\nwrites = 512\n",
        GOOD.replace("\"NAMINGO\"", "\"NAMINGO\" # another")
    );
    assert_eq!(old.changed_keys(&parse(&same).unwrap()), [""; 0]);
    let new = GOOD.replace(
        "0.0.0.0:43\"\n[node.7]",
        "0.0.0.0:4343\"\nepp_certificate = \"a.crt\"\nepp_key = \"a.key\"\n[node.7]",
    );
    let new = parse(&format!("{new}[limits.epp]\nconnections = 7000\n")).unwrap();
    let changed = ["limits.epp.connections", "node.1.epp_certificate", "node.1.epp_key", "node.1.whois"];
    assert_eq!(old.changed_keys(&new), changed);
    assert_eq!(new.changed_keys(&old), changed);
}

fn acme() -> config::AcmeConfig {
    config::AcmeConfig {
        directory: "https://acme.example/directory".into(),
        email: Some("hostmaster@registry.example".into()),
        ca_file: Some("ca.pem".into()),
        external_account: Some(("kid".into(), "eab.key".into())),
    }
}

#[test]
fn https_errors_say_what_is_missing() {
    let acme = "[acme]\ndirectory = 'https://acme.example/dir'\n";
    let agreed = format!("{acme}agree_to_terms = true\n");
    let ordered = "rdap_https = '[::]:443'\nrdap_acme = 'rdap.example'\n";
    for (more, expected) in [
        ("rdap_https = '[::]:443'".to_owned(), "node.1.rdap_https: needs rdap_certificate"),
        ("rdap_https = ['rdap.example:443']".into(), "is not an IP address with a port"),
        ("rdap_certificate = 'a'".into(), "needs rdap_key too"),
        ("rdap_certificate = 'a'\nrdap_key = 'b'".into(), "has no rdap_https address"),
        ("rdap_acme = '*.example'".into(), "is not a host name"),
        (format!("{ordered}rdap_certificate = 'a'\nrdap_key = 'b'"), "remove one of them"),
        (ordered.into(), "needs a section [acme]"),
        (format!("{ordered}{acme}"), "add agree_to_terms = true"),
        (format!("{ordered}{agreed}"), "needs acme_http"),
        (format!("{ordered}acme_http = '192.0.2.1:443'\n{agreed}"), "already used by node.1.rdap_https"),
    ] {
        let text = format!(
            "[cluster]\nname = 'a'\ndata_dir = '.'\n[repository]\nname = 'main'\nroid_suffix = 'X'\n\
             [node.1]\nrole = 'edge'\nraft = '127.0.0.1:1'\nadmin = '127.0.0.1:2'\n{more}"
        );
        let error = ClusterFile::parse("cluster.toml".as_ref(), &text).unwrap_err().to_string();
        assert!(error.contains(expected), "{error}");
    }
}

#[test]
fn a_url_needs_a_valid_host_and_plain_http_stays_on_this_machine() {
    for (url, is_valid) in [
        ("https://[2001:db8::1]:8443/check?a=1|2", true),
        ("http://localhost:8080/", true),
        ("http://localhost:8080@provider.example/", false),
        ("https://provider.example:99999/", false),
        ("https://:443/", false),
    ] {
        let error =
            parse(&format!("{GOOD}{MAIL}\n[service]\nurl = \"{url}\"\nsecret_file = \"secret\"\n")).err();
        assert_eq!(
            error.as_ref().map(|text| text.contains("service.url")),
            (!is_valid).then_some(true),
            "{url}: {error:?}"
        );
    }
}

#[test]
fn an_ipv4_network_may_be_written_as_ipv6() {
    let refused = |list: &str| parse(&format!("{GOOD}[access]\nrefused = [{list}]")).unwrap().access.refused;
    assert_eq!(
        refused("'::ffff:192.0.2.77', '::ffff:198.51.100.9/120'"),
        refused("'192.0.2.77', '198.51.100.0/24'")
    );
}

#[test]
fn an_unusable_proxy_is_refused_without_its_password() {
    let error = |keys: &str| parse(&format!("{GOOD}[http_proxy]\n{keys}")).unwrap_err();
    for url in
        ["proxy.example:3128", "socks5://a:hunter2@proxy.example", "http://proxy.example/proxy.pac", ""]
    {
        let error = error(&format!("url = '{url}'"));
        assert!(error.contains("http_proxy.url") && !error.contains("hunter2"), "{error}");
    }
    for entry in ["*.example", "a.example,b.example", "a.example:443", "10.0.0.0/33", ""] {
        let error = error(&format!("url = 'http://proxy.example'\nno_proxy = ['{entry}']"));
        assert!(error.contains("http_proxy.no_proxy"), "{error}");
    }
}

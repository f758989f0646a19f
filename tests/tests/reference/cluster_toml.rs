//! The keys of `cluster.toml`, as its parser lists them, and their defaults.

use super::{Page, code, table};
use config::{ClusterFile, LimitsConfig};
use std::{collections::BTreeMap, path::Path};

/// Every section, with the keys that it needs.
const SECTIONS: [(&str, &str); 18] = [
    ("cluster", "name = 'c'\ndata_dir = 'data'"),
    ("repository", "name = 'main'\nroid_suffix = 'TEST'"),
    ("node.1", "role = 'voter'\nraft = '127.0.0.1:7001'\nadmin = '127.0.0.1:7091'"),
    ("access", ""),
    ("dns_checks", ""),
    ("webhooks", ""),
    ("http_proxy", "url = 'http://proxy.example:3128'"),
    ("backup", "to = 'backups'"),
    ("mail", "server = 'localhost'\nfrom = 'a@nic.example'\npages = 'https://nic.example/'"),
    ("service", "url = 'https://verify.example/'\nsecret_file = 'secret'"),
    ("acme", "directory = 'https://acme.example/'\nagree_to_terms = true"),
    ("limits", ""),
    ("limits.epp", ""),
    ("limits.whois", ""),
    ("limits.das", ""),
    ("limits.rdap", ""),
    ("feed.name", "url = 'https://feeds.example/'\ncategory = 'spam'"),
    ("stripe", "key_file = 'key'\namount_max = ['5.00 EUR']"),
];

/// Parses the smallest file that has every section, with one more line in one of them.
fn parse(section: &str, line: &str) -> Result<ClusterFile, config::ConfigError> {
    let text = |(name, keys): (&str, &str)| {
        format!("[{name}]\n{keys}\n{}\n", if name == section { line } else { "" })
    };
    ClusterFile::parse(Path::new("cluster.toml"), &SECTIONS.map(text).concat())
}

/// The keys of a section. The error for an unknown key lists them.
fn keys(section: &str) -> Vec<String> {
    let error = parse(section, "zzzzzzzzzzzz = 1").unwrap_err().to_string();
    let (_, keys) = error.split_once("valid keys are ").expect(&error);
    keys.split(", ").map(str::to_owned).collect()
}

fn defaults(file: &ClusterFile) -> BTreeMap<String, String> {
    let backup = file.backup.as_ref().unwrap();
    let mail = file.mail.as_ref().unwrap();
    let quoted = |value: &dyn ToString| format!("{:?}", value.to_string());
    let networks = |list: &[_]| format!("{:?}", list.iter().map(ToString::to_string).collect::<Vec<_>>());
    let LimitsConfig { writes, proposals, epp, whois, das, rdap } = file.limits;
    let mut all = BTreeMap::from(
        [
            ("cluster.profile", quoted(&file.profile)),
            ("cluster.log_keep_mib", file.log_keep_mib.to_string()),
            ("cluster.das_memory_mib", file.das_memory_mib.to_string()),
            ("cluster.das_single_digit", file.das_single_digit.to_string()),
            ("cluster.state_cache_mib", file.state_cache_mib.to_string()),
            ("node.N.prefer_leader", file.nodes[&1].placement.prefer_leader.to_string()),
            ("node.N.behind_nat", file.nodes[&1].placement.behind_nat.to_string()),
            ("cluster.drills", file.drills.to_string()),
            ("repository.documentation_addresses", file.repository.documentation_addresses.to_string()),
            ("repository.sandbox", file.repository.sandbox.to_string()),
            ("access.proxies", networks(&file.access.proxies)),
            ("access.refused", networks(&file.access.refused)),
            ("access.unlimited", networks(&file.access.unlimited)),
            ("access.metrics", networks(&file.access.metrics)),
            ("dns_checks.allow_networks", networks(&file.dns_checks.allow_networks)),
            ("dns_checks.port", file.dns_checks.port.to_string()),
            ("dns_checks.watch_every_s", file.dns_checks.watch_every_s.to_string()),
            ("dns_checks.expiry_warning_s", file.dns_checks.expiry_warning_s.to_string()),
            ("dns_checks.scan_every_s", file.dns_checks.scan_every_s.to_string()),
            ("dns_checks.scan_rate", file.dns_checks.scan_rate.to_string()),
            ("webhooks.allow_networks", networks(&file.webhooks.allow_networks)),
            ("webhooks.allow_http", file.webhooks.allow_http.to_string()),
            ("http_proxy.no_proxy", format!("{:?}", file.http_proxy.as_ref().unwrap().no_proxy)),
            ("backup.every_h", backup.every_h.to_string()),
            ("backup.keep_days", backup.keep_days.to_string()),
            ("backup.log_every_s", backup.log_every_s.to_string()),
            ("feed.NAME.every_minutes", file.feeds["name"].every_minutes.to_string()),
            ("stripe.url", quoted(&file.stripe.as_ref().unwrap().url)),
            ("mail.port", mail.port.to_string()),
            ("mail.tls", quoted(&mail.tls)),
            ("limits.writes", writes.to_string()),
            ("limits.proposals", proposals.to_string()),
            ("limits.epp.login_s", epp.login_s.to_string()),
            ("limits.epp.frames_mib", epp.frames_mib.to_string()),
        ]
        .map(|(key, value)| (key.to_owned(), value)),
    );
    for (name, service) in [("epp", epp.service), ("whois", whois), ("das", das), ("rdap", rdap)] {
        let values = [
            ("connections", service.connections),
            ("connections_per_source", service.connections_per_source),
            ("idle_s", service.idle_s),
            ("answer_s", service.answer_s),
            ("queries_per_minute", service.queries_per_minute),
            ("queries_per_minute_of_network", service.queries_per_minute_of_network),
        ];
        all.extend(values.map(|(key, value)| (format!("limits.{name}.{key}"), value.to_string())));
    }
    all
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn cluster_toml_reference_is_current() {
    let page = Page::read("cluster-toml.md");
    let defaults = defaults(&parse("", "").unwrap());
    let section = |(section, required): (&str, &str)| {
        let shown = section.replace(".1", ".N").replace(".name", ".NAME");
        let is_section = |key: &String| SECTIONS.iter().any(|(name, _)| *name == format!("{section}.{key}"));
        let rows = keys(section).into_iter().filter(|key| !is_section(key)).map(|key| {
            let is_required = required.lines().any(|line| line.starts_with(&format!("{key} =")));
            let key = format!("{shown}.{key}");
            let meaning = page.explanation(&key).to_owned();
            let default =
                defaults.get(&key).map_or(if is_required { "required" } else { "none" }.into(), code);
            [code(&key), page.row(&key).unwrap()[0].to_owned(), default, meaning]
        });
        format!("\n## {shown}\n{}", table(["key", "type", "default", "meaning"], rows))
    };
    page.assert_current(&SECTIONS.map(section).concat());
}

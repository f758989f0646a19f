//! The twelve RDAP cases. They only read, so they can run against a live service.
//!
//! ICANN validates responses with its RDAP conformance tool. The module `profile` has that tool's main checks of the
//! gTLD profile of February 2024.

mod http;
mod json_path;
mod profile;

use crate::{
    cases::connection::{
        STRONG_CIPHERS, TLS_1_1, TLS_1_2, WEAK_CIPHERS, connect_failure, negotiated_version,
    },
    report::{Failure, Finding, RstReport, TestResult, Verdict},
};
use epp_client::Server;
use profile::{Class, Document};
use serde_json::Value;
use std::collections::BTreeSet;

/// Each case, and what it is about.
pub const RDAP_CASES: [(&str, &str); 12] = [
    ("rdap-01", "Domain query test"),
    ("rdap-02", "Nameserver query test"),
    ("rdap-03", "Registrar query test"),
    ("rdap-04", "Help query test"),
    ("rdap-05", "Domain HEAD test"),
    ("rdap-06", "Nameserver HEAD test"),
    ("rdap-07", "Entity HEAD test"),
    ("rdap-08", "Non-existent domain test"),
    ("rdap-09", "Non-existent nameserver test"),
    ("rdap-10", "Non-existent entity test"),
    ("rdap-91", "TLS version conformance check"),
    ("rdap-92", "Service port consistency check"),
];

/// The profile allows only AES-GCM with TLS 1.2.
const CHACHA_CIPHERS: [u16; 2] = [0xCCA8, 0xCCA9];

/// The parameters of a run.
#[derive(Clone, Debug)]
pub struct RdapInputs {
    /// `https://HOST[:PORT]/…/`
    pub base_url: String,
    /// The addresses of the service, each with the host of the base URL as its name.
    pub servers: Vec<Server>,
    pub domains: Vec<String>,
    /// If one of these is empty, the responses for the domains supply it.
    pub name_servers: Vec<String>,
    pub entities: Vec<String>,
    /// The cases to run. All if empty.
    pub cases: Vec<String>,
    /// The seed of the names that don't exist.
    pub seed: u64,
}

/// Runs the cases at every address.
pub fn run_rdap(inputs: &RdapInputs) -> RstReport {
    let mut run = Run { inputs, report: RstReport::default() };
    let (name_servers, entities) = run.related_objects();
    let objects = [
        (Class::Domain, "domain", &inputs.domains, ["rdap-01", "rdap-05"], "DOMAIN"),
        (Class::NameServer, "nameserver", &name_servers, ["rdap-02", "rdap-06"], "NAMESERVER"),
        (Class::Registrar, "entity", &entities, ["rdap-03", "rdap-07"], "ENTITY"),
    ];

    let mut paths = Vec::new();
    for (class, kind, names, [get, head], word) in objects {
        if names.is_empty() {
            run.skip(
                [get, head],
                &format!("no {kind} was given, and the domains name none that can be queried"),
            );
        }
        for path in names.iter().map(|name| format!("{kind}/{name}")) {
            run.get(get, &path, class, &format!("RDAP_{word}_RESPONSE_VALIDATION_FAILED"));
            run.head(head, &path, &format!("RDAP_{word}_HEAD_FAILED"));
            paths.push(path);
        }
    }

    run.get("rdap-04", "help", Class::Help, "RDAP_HELP_RESPONSE_VALIDATION_FAILED");
    run.missing_objects();
    run.tls();
    run.consistency(&paths);

    run.report.findings.sort_by_key(|finding| finding.case);
    run.report
}

struct Run<'a> {
    inputs: &'a RdapInputs,
    report: RstReport,
}

impl Run<'_> {
    fn row(&mut self, case: &'static str, what: String, test: impl FnOnce() -> TestResult) {
        if !self.inputs.cases.is_empty() && !self.inputs.cases.iter().any(|own| own == case) {
            return;
        }
        let (verdict, Failure { error, expected, received }) = match test() {
            Ok(()) => (Verdict::Passed, Failure::new("", "", "")),
            Err(failure) if failure.error.is_empty() => (Verdict::Skipped, failure),
            Err(failure) => (Verdict::Failed, failure),
        };
        let zone = String::new();
        let exchanges = Vec::new();
        self.report.findings.push(Finding {
            case,
            zone,
            what,
            verdict,
            expected,
            received,
            error,
            exchanges,
        });
    }

    fn skip(&mut self, cases: [&'static str; 2], reason: &str) {
        for case in cases {
            self.row(case, reason.to_owned(), || Err(Failure::new("", "", "")));
        }
    }

    /// The name servers and registrars to test.
    fn related_objects(&self) -> (Vec<String>, Vec<String>) {
        let RdapInputs { base_url, servers, domains, name_servers, entities, .. } = self.inputs;
        let get = |domain: &String| {
            servers.iter().find_map(|server| {
                http::request(server, "GET", base_url, &format!("domain/{domain}")).ok()?.json()
            })
        };
        let responses: Vec<Value> = domains.iter().filter_map(get).collect();
        let found = |given: &[String], member: &str, key: &str, is_wanted: fn(&Value) -> bool| {
            let objects =
                responses.iter().flat_map(|domain| profile::list(&domain[member])).filter(|it| is_wanted(it));
            let found: BTreeSet<String> =
                objects.filter_map(|it| Some(it[key].as_str()?.to_owned())).collect();
            if given.is_empty() { Vec::from_iter(found) } else { given.to_vec() }
        };
        // host attributes have no handle
        let hosts = found(name_servers, "nameservers", "ldhName", |host| host["handle"].is_string());
        (hosts, found(entities, "entities", "handle", |entity| profile::has_role(entity, "registrar")))
    }

    fn get(&mut self, case: &'static str, path: &str, class: Class, error: &str) {
        let inputs = self.inputs;
        for server in &inputs.servers {
            self.row(case, format!("GET {path} at {}", server.address), || {
                let status = if class == Class::Error { 404 } else { 200 };
                let response = http::expect(server, "GET", &inputs.base_url, path, status, error)?;
                if class == Class::Error && response.body.is_empty() {
                    return Ok(());
                }
                let json = response
                    .json()
                    .filter(|_| response.header("content-type").starts_with("application/rdap+json"));
                let json = json.ok_or_else(|| {
                    Failure::new(error, "application/rdap+json", response.header("content-type"))
                })?;
                let lacking = Document::validate(&json, class, &format!("{}{path}", inputs.base_url));
                if lacking.is_empty() {
                    Ok(())
                } else {
                    Err(Failure::new(error, lacking.join("; "), "a response without it"))
                }
            });
        }
    }

    fn head(&mut self, case: &'static str, path: &str, error: &str) {
        let inputs = self.inputs;
        for server in &inputs.servers {
            self.row(case, format!("HEAD {path} at {}", server.address), || {
                match http::expect(server, "HEAD", &inputs.base_url, path, 200, error)?.body.len() {
                    0 => Ok(()),
                    bytes => Err(Failure::new(error, "no body", format!("{bytes} bytes"))),
                }
            });
        }
    }

    fn missing_objects(&mut self) {
        let inputs = self.inputs;
        let label = format!("rst-{:016x}", inputs.seed.wrapping_mul(0x9e37_79b9_7f4a_7c15));
        let tlds: BTreeSet<&str> =
            inputs.domains.iter().filter_map(|name| Some(name.split_once('.')?.1)).collect();
        let mut missing = vec![
            ("rdap-09", format!("nameserver/ns1.{label}.com"), "NAMESERVER"),
            ("rdap-10", format!("entity/{label}"), "ENTITY"),
        ];
        for tld in tlds {
            missing.push(("rdap-08", format!("domain/{label}.{tld}"), "DOMAIN"));
            missing.push(("rdap-09", format!("nameserver/ns1.{label}.{tld}"), "NAMESERVER"));
        }
        for (case, path, word) in missing {
            self.get(case, &path, Class::Error, &format!("RDAP_INVALID_RESPONSE_FOR_NON_EXISTENT_{word}"));
        }
    }

    fn tls(&mut self) {
        let inputs = self.inputs;
        let random = format!("{:032x}", inputs.seed);
        let all = [&STRONG_CIPHERS[..], &WEAK_CIPHERS[..]].concat();

        for server in &inputs.servers {
            self.row("rdap-91", format!("the certificate at {}", server.address), || {
                http::request(server, "HEAD", &inputs.base_url, "help").map(drop).map_err(|cause| {
                    let name = match connect_failure(&cause).error.strip_prefix("EPP_") {
                        Some(name) if name.contains("CERTIFICATE") => format!("RDAP_{name}"),
                        _ => "RDAP_TLS_SERVICE_PORT_UNREACHABLE".into(),
                    };
                    Failure::new(&name, "a trusted certificate", cause.to_string())
                })
            });

            for (what, error, version, ciphers, is_right) in [
                ("TLS 1.2", "RDAP_TLS_REQUIRED_PROTOCOL_NOT_SUPPORTED", TLS_1_2, &STRONG_CIPHERS[..], true),
                ("TLS 1.1", "RDAP_TLS_FORBIDDEN_PROTOCOL_SUPPORTED", TLS_1_1, &all[..], false),
                ("weak ciphers", "RDAP_TLS_BAD_CIPHER", TLS_1_2, &WEAK_CIPHERS[..], false),
                ("ChaCha20 with TLS 1.2", "RDAP_TLS_BAD_CIPHER", TLS_1_2, &CHACHA_CIPHERS[..], false),
            ] {
                self.row("rdap-91", format!("{what} at {}", server.address), || {
                    let word = |is: bool| if is { "agreement" } else { "refusal" };
                    let is_agreed = negotiated_version(server, version, ciphers, &random) == Some(version);
                    if is_agreed == is_right {
                        Ok(())
                    } else {
                        Err(Failure::new(error, word(is_right), word(is_agreed)))
                    }
                });
            }
        }
    }

    fn consistency(&mut self, paths: &[String]) {
        let inputs = self.inputs;
        for (family, is_v6) in [("IPv4", false), ("IPv6", true)] {
            self.row("rdap-92", format!("an {family} address"), || {
                let has = inputs.servers.iter().any(|server| server.address.is_ipv6() == is_v6);
                has.then_some(())
                    .ok_or_else(|| Failure::new("RDAP_TLS_DNS_RESOLUTION_ERROR", "one or more", "none"))
            });
        }

        for path in paths {
            self.row("rdap-92", format!("{path} at all addresses"), || {
                let mut first = None;
                for server in &inputs.servers {
                    let response =
                        http::expect(server, "GET", &inputs.base_url, path, 200, "RDAP_QUERY_FAILED")?;
                    let own = response.json().map(canonical);
                    if *first.get_or_insert_with(|| own.clone()) != own {
                        let received = format!("another one at {}", server.address);
                        return Err(Failure::new(
                            "RDAP_SERVICE_PORT_NOT_CONSISTENT",
                            "the same response",
                            received,
                        ));
                    }
                }
                Ok(())
            });
        }
    }
}

/// Drops the time of the data, and sorts the lists whose order is free.
fn canonical(value: Value) -> Value {
    const UNORDERED: [&str; 12] = [
        "entities",
        "events",
        "notices",
        "remarks",
        "links",
        "rdapConformance",
        "publicIds",
        "status",
        "v4",
        "v6",
        "nameservers",
        "redacted",
    ];

    match value {
        Value::Array(items) => items
            .into_iter()
            .filter(|item| item["eventAction"] != profile::LAST_UPDATE)
            .map(canonical)
            .collect(),
        Value::Object(members) => {
            let member = |(name, value): (String, Value)| {
                let mut value = canonical(value);
                if let Some(items) = value.as_array_mut().filter(|_| UNORDERED.contains(&name.as_str())) {
                    items.sort_by_cached_key(Value::to_string);
                }
                (name, value)
            };
            Value::Object(members.into_iter().map(member).collect())
        }
        other => other,
    }
}

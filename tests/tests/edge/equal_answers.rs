//! Asks a voter and an edge for everything in the demonstration, and follows each link of RDAP.

use regex_lite::Regex;
use serde_json::Value;
use std::collections::{BTreeMap, BTreeSet};
use test_support::by_size;
use tests::{
    admin_cli::{admin, admin_json},
    test_cluster::{TestCluster, das, http, whois},
    wait_until,
};

const VOTER: u64 = 1;
const EDGE: u64 = 2;
/// What an answer has in place of its node's address.
const NODE: &str = "NODE";

struct Comparison {
    registry: TestCluster,
    /// The time of an answer's data, and a cursor, which is encrypted anew each time.
    varying: Regex,
    links: Regex,
}

impl Comparison {
    /// Returns the voter's answer, once both nodes give the same. The registry's clock runs, so they can differ for a
    /// moment.
    fn equal(&self, query: &str, ask: impl Fn(u64) -> String) -> String {
        let mut answers;
        let comparable = |answer: &String| self.varying.replace_all(answer, "").into_owned();
        wait_until!(
            {
                answers = [VOTER, EDGE].map(&ask);
                comparable(&answers[0]) == comparable(&answers[1])
            },
            "{query}: the voter and the edge differ: {answers:#?}"
        );
        answers[0].clone()
    }

    fn whois(&self, query: &str) -> String {
        self.equal(query, |node| whois(self.registry.at(node, 7043), query).unwrap())
    }

    /// Compares these paths and all that they link to. Returns those that exist.
    fn crawl_rdap(&self, mut waiting: Vec<String>) -> BTreeSet<String> {
        let mut asked = BTreeSet::new();
        let mut existing = BTreeSet::new();
        while let Some(path) = waiting.pop() {
            if !asked.insert(path.clone()) {
                continue;
            }
            let answer = self.equal(&path, |node| {
                let at = self.registry.at(node, 7080);
                let (status, body) = http(at, "GET", &path).unwrap();
                format!("{status} {}", body.replace(&at.to_string(), NODE))
            });
            waiting.extend(self.links.captures_iter(&answer).map(|link| link[1].to_owned()));
            if answer.starts_with("200 ") {
                existing.insert(path);
            }
        }
        existing
    }
}

fn texts(rows: &Value, field: &str) -> Vec<String> {
    rows.as_array().unwrap().iter().map(|row| row[field].as_str().unwrap().to_owned()).collect()
}

/// Of the many domains with the same TLD and statuses, only the full size has all.
fn domain_names(registry: &TestCluster) -> Vec<String> {
    let mut by_kind: BTreeMap<String, Vec<String>> = BTreeMap::new();
    for line in admin(registry, "domain list --format jsonl --limit 100000").lines() {
        let domain: Value = serde_json::from_str(line).unwrap();
        let name = domain["name"].as_str().unwrap();
        let kind = format!("{} {}", name.split_once('.').unwrap().1, domain["status"]);
        by_kind.entry(kind).or_default().push(name.to_owned());
    }
    assert!(by_kind.len() > 10, "{:?}", by_kind.keys());
    by_kind.into_values().flat_map(|names| names.into_iter().take(by_size(5, usize::MAX))).collect()
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn an_edge_and_a_voter_give_equal_answers_for_all_of_the_demo() {
    let comparison = Comparison {
        registry: TestCluster::demo_with_edges(1, 1),
        varying: Regex::new(r#">>> Last update[^<]*|of RDAP database","eventDate":"[^"]*|cursor=[^"&]*"#)
            .unwrap(),
        links: Regex::new(&format!(r#""href":"http://{NODE}(/[^"]*)""#)).unwrap(),
    };
    let registry = &comparison.registry;
    let tlds = texts(&admin_json(registry, "tld list"), "name");
    let hosts = texts(&admin_json(registry, "host list --limit 1000"), "name");
    let registrars = admin_json(registry, "registrar list");
    let mut names = domain_names(registry);

    // Names that are free, reserved, blocked, match a pattern, or can't be registered.
    for tld in &tlds {
        let policy = admin_json(registry, &format!("tld show {tld} --names"));
        let labels = policy["names"].as_array().into_iter().flatten().filter_map(|it| it["label"].as_str());
        let labels = labels.chain(["never-registered", "ab", "xn--bcher-kva", "xn--wgv71a", "-"]);
        names.extend(labels.map(|label| format!("{label}.{tld}")));
    }

    let statuses = comparison.equal("DAS", |node| das(registry.at(node, 7044), &names).unwrap().join(" "));
    assert!(
        ["registered", "free", "reserved", "invalid"].iter().all(|it| statuses.contains(it)),
        "{statuses}"
    );

    let mut queries = names.clone();
    queries.extend(hosts.iter().map(|host| format!("nameserver {host}")));
    queries.extend(texts(&registrars, "name").iter().map(|name| format!("registrar {name}")));
    let answers: Vec<String> = queries.iter().map(|query| comparison.whois(query)).collect();
    assert!(answers.iter().any(|answer| answer.contains("serverHold")));

    // A search links to each domain that it finds.
    let search = by_size("/domains?name=b*", "/domains?name=*");
    let pages = ["/help", "/registrars", search, "/nameservers?name=*", "/entities?fn=*"];
    let mut paths = Vec::from(pages.map(str::to_owned));
    paths.extend(names.iter().map(|name| format!("/domain/{name}")));
    paths.extend(hosts.iter().map(|host| format!("/nameserver/{host}")));
    paths.extend(hosts.iter().take(by_size(1, usize::MAX)).map(|host| format!("/domains?nsLdhName={host}")));
    paths.extend(texts(&registrars, "handle").iter().map(|handle| format!("/entity/{handle}")));
    paths.extend(tlds.iter().flat_map(|tld| [format!("/drop-list/{tld}.csv"), format!("/idn/{tld}/")]));
    let existing = comparison.crawl_rdap(paths);
    for start in ["/domain/", "/nameserver/", "/entity/C", "/domains?name=", "/drop-list/", "/idn/"] {
        assert!(existing.iter().any(|path| path.starts_with(start)), "no {start} was compared");
    }
}

//! One edge process that follows several clusters.

mod demo;
mod outages;

use serde_json::Value;
use std::{
    io::{Read, Write},
    net::SocketAddr,
};
use tests::{
    admin_cli::admin_args,
    test_cluster::{TestCluster, connect, das, http, whois},
};

/// The public ports and the status port of an edge, which is node 2 of its first cluster.
struct Edge {
    whois: SocketAddr,
    das: SocketAddr,
    rdap: SocketAddr,
    status: SocketAddr,
}

impl Edge {
    fn of(first: &TestCluster) -> Edge {
        let [whois, das, rdap, status] = [7043, 7044, 7080, 7099].map(|port| first.at(2, port));
        Edge { whois, das, rdap, status }
    }

    fn das(&self, name: &str) -> String {
        das(self.das, &[name.to_owned()]).unwrap().remove(0)
    }

    fn rdap(&self, path: &str) -> (u16, Value) {
        let (status, body) = http(self.rdap, "GET", path).unwrap();
        (status, serde_json::from_str(&body).unwrap())
    }

    /// The look-up page, with its head.
    fn page(&self, typed: &str) -> String {
        let mut stream = connect(self.rdap).unwrap();
        let mut text = String::new();
        write!(stream, "GET /?q={typed} HTTP/1.0\r\nAccept: text/html\r\n\r\n").unwrap();
        stream.read_to_string(&mut text).unwrap();
        text
    }

    /// Checks that all four services agree with a status of DAS.
    #[track_caller]
    fn assert_status(&self, name: &str, status: &str) {
        let (text, code, html) = match status {
            "registered" => ("Domain Name:", 200, "verdict registered"),
            "free" => ("No match", 404, "verdict free"),
            "invalid" => ("No match", 404, "belong to this registry"),
            _ => ("can't answer at the moment", 503, " 503 Service Unavailable"),
        };
        assert_eq!(self.das(name), status, "{name}");
        let answer = whois(self.whois, name).unwrap();
        assert!(answer.contains(text), "{name}: {answer}");
        assert_eq!(self.rdap(&format!("/domain/{name}")).0, code, "{name}");
        let page = self.page(name);
        assert!(page.contains(html), "{name}: {page}");
    }

    /// Follows a search to its end. Returns the domains, and the status of the last page.
    fn search(&self, query: &str) -> (Vec<String>, u16) {
        let mut names = Vec::new();
        let mut path = format!("/domains?{query}");
        loop {
            let (status, page) = self.rdap(&path);
            let results = page["domainSearchResults"].as_array().into_iter().flatten();
            names.extend(results.map(|domain| domain["ldhName"].as_str().unwrap().to_owned()));
            let Some(next) = page["paging_metadata"]["links"][0]["href"].as_str() else {
                if status == 200 {
                    let (_, counted) = self.rdap(&format!("/domains?{query}&count=true"));
                    assert_eq!(counted["paging_metadata"]["totalCount"], names.len(), "{query}");
                }
                return (names, status);
            };
            path = next[next.find("/domains?").unwrap()..].to_owned();
        }
    }

    /// `Null` while the edge doesn't answer.
    fn partitions(&self) -> Value {
        http(self.status, "GET", "/partitions")
            .map_or(Value::Null, |(_, body)| serde_json::from_str(&body).unwrap_or_default())
    }

    fn wait_for_states(&self, registry: &TestCluster, states: [&str; 2]) {
        registry.wait_until(&format!("the partitions are {states:?}"), || {
            let all = self.partitions();
            all[0]["state"] == states[0] && all[1]["state"] == states[1]
        });
    }
}

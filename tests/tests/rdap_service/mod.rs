//! RDAP as the public meets it: over HTTPS, on an edge alone, with certificates from an ACME server, with searches and
//! tokens, and read by clients of other authors.

mod acme;
mod acme_renewal;
mod deleted_names;
mod edge_alone;
mod foreign_clients;
mod tokens;

use serde_json::Value;
use std::process::Command;
use tests::{admin_cli::admin_args, test_cluster::TestCluster};

/// The port of RDAP over HTTPS in `dev`.
const HTTPS: u16 = 7081;

struct Answer {
    /// In lower case.
    head: String,
    body: String,
}

impl Answer {
    fn status(&self) -> u16 {
        self.head.split(' ').nth(1).and_then(|status| status.parse().ok()).unwrap_or_default()
    }

    fn json(&self) -> Value {
        serde_json::from_str(&self.body)
            .unwrap_or_else(|error| panic!("{error}: {}\n{}", self.head, self.body))
    }
}

/// Asks with curl, which trusts the cluster's authority.
fn curl(registry: &TestCluster, url: &str, options: &[&str]) -> Answer {
    let mut command = Command::new("curl");
    command
        .args(["-sSig", "--noproxy", "*", "--max-time", "60", "--cacert"])
        .arg(registry.data_dir.join("node-1/ca.crt"));
    let output = command.args(options).arg(url).output().expect("curl is installed");
    assert!(output.status.success(), "{url}: {}", String::from_utf8_lossy(&output.stderr));
    let text = String::from_utf8(output.stdout).unwrap();
    let (head, body) = text.split_once("\r\n\r\n").unwrap();
    Answer { head: head.to_lowercase(), body: body.to_owned() }
}

fn base_url(registry: &TestCluster, node: u64) -> String {
    format!("https://{}/", registry.at(node, HTTPS))
}

/// Opens an account for an authority, and returns the header with its token.
fn open_account(registry: &TestCluster) -> String {
    let owner = [
        "--organisation",
        "Police",
        "--person",
        "Desk",
        "--email",
        "desk@police.example",
        "--reason",
        "called back",
    ];
    let output = admin_args(
        registry,
        &[&["disclosure", "account", "open", "police", "--kind", "authority"][..], &owner].concat(),
    );
    let token = output.split_whitespace().find(|word| word.starts_with("police.") && word.len() > 20);
    format!("Authorization: Bearer {}", token.unwrap_or_else(|| panic!("no token in {output}")))
}

/// Registers `NAME.test` for a registrant who shows their name.
fn register_with_public_name(registry: &TestCluster, label: &str) {
    let mut session = registry.session(1, "alpha");
    let response = session.command(&format!(
        "<create><contact:create xmlns:contact=\"urn:ietf:params:xml:ns:contact-1.0\"><contact:id>h-{label}</contact:id>\
         <contact:postalInfo type=\"int\"><contact:name>Olive Open</contact:name><contact:addr><contact:street>1 Way</contact:street>\
         <contact:city>Ede</contact:city><contact:cc>NL</contact:cc></contact:addr></contact:postalInfo>\
         <contact:email>olive@open.example</contact:email><contact:authInfo><contact:pw/></contact:authInfo>\
         <contact:disclose flag=\"1\"><contact:name type=\"int\"/></contact:disclose></contact:create></create>"
    ));
    assert_eq!(response.unwrap().code, 1000);
    let name = format!("{label}.test");
    let registrant = format!("h-{label}");
    let contacts = ["--registrant", &registrant, "--admin", "demo-admin", "--tech", "demo-tech"];
    admin_args(registry, &[&["epp", "--as", "alpha", "create", &name][..], &contacts].concat());
}

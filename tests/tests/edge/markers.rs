//! Plants texts in private places of a registry, and looks for them in bytes.
//!
//! None is sealed, so the files of a voter have them all. The commands must also work with 0.9.0.

use serde_json::json;
use std::{collections::BTreeSet, fs};
use test_support::files_below;
use tests::{
    admin_cli::{admin_args, apply_policy},
    api_client::ApiClient,
    test_cluster::{TestCluster, whois},
};

/// Every marker begins with this, and nothing else does.
const PREFIX: &str = "mk-";
/// A registrar's name. A search that doesn't find it would find no marker either.
pub const PUBLIC_TEXT: &str = "Public-Registrar";
/// It is registered last.
const LAST_NAME: &str = "qxlast.example";

/// A TLD in a launch phase, with a promotion that is not announced yet.
const POLICY: &str = "
zone = 'qx'
registrars = 'all'
currencies = ['EUR']
price = [{ currency = 'EUR', create = '0.00', renew = '0.00', transfer = '0.00', restore = '0.00' }]
promotion = [{ name = 'mk-promotion', from = 2089-01-01T00:00:00Z, until = 2090-01-01T00:00:00Z, percent = 10 }]
phases = [{ phase = 'landrush', kind = 'landrush', from = 2020-01-01T00:00:00Z, until = 2090-01-01T00:00:00Z }]
";

/// A company whose details no TLD publishes.
const COMPANY_HANDLE: &str = "mk-firm";
const COMPANY_NAME: &str = "mk-company";
const COMPANY_STREET: &str = "mk-street";

/// A bar is a space inside a word. `SERVER` is an address of this test.
const COMMANDS: &str = "
    billing seller --name mk-seller --street Quay --postal-code 1011 --city Amsterdam --country NL --vat-id NL001234567B01
    registrar create qxreg --name Public-Registrar
    registrar update qxreg --street Road --postal-code 1012 --city Utrecht --country NL
    billing account qxreg EUR --limit 100.00
    billing profile qxreg --group mk-price-group
    billing adjust qxreg 5.00|EUR --reason mk-ledger
    billing pay qxreg 5.00|EUR --reference mk-payment
    domain create mk-application.qx --registrar qxreg --application
    registrar api-token create qxreg --name mk-api-token --scope domain.read
    registrar suspend qxreg --note mk-suspension
    tld reserve example qxreserved --note mk-reservation
    zone provider add mk-provider --server SERVER
    role set mk-role --permission cluster.read --reason mk-journal
    user add mk-user --role mk-role
    notice send mk-notice --registrar alpha
    maintenance schedule --start 2090-01-01 --end 2090-01-02 --system EPP --description mk-maintenance
    disclosure account open mk-authority --kind authority --organisation mk-agency --person Desk --email desk@police.example --reason known
    contact create mk-unused --registrar alpha --name Name --city Ede --state mk-province --country NL --email a@qx.example --reason test
    domain create qxfirm.test --registrar alpha --registrant mk-firm --admin mk-firm --tech mk-firm
    case open qxfirm.test --category court-order --reference mk-court-file --measure hold
    domain create qxlocked.example --registrar alpha
    domain lock qxlocked.example --reason mk-lock
    domain exempt qxlocked.example --reason mk-exemption
";

fn all() -> BTreeSet<&'static str> {
    let words = COMMANDS.split_whitespace().chain(POLICY.split('\'')).filter(|word| word.starts_with(PREFIX));
    words.chain([COMPANY_NAME, COMPANY_STREET]).collect()
}

/// Plants all markers through node 1.
pub fn plant(registry: &TestCluster) {
    let policy = registry.data_dir.join("qx.toml");
    fs::write(&policy, POLICY).unwrap();
    apply_policy(registry, &policy);

    let company = json!({
        "id": COMPANY_HANDLE, "kind": "legal", "name": COMPANY_NAME, "street": [COMPANY_STREET], "city": "Ede",
        "country": "NL", "email": "office@qx.example",
    });
    let created = ApiClient::new(registry, 1, "alpha").send("POST /contacts", &company);
    assert_eq!(created.status, 201, "{created:?}");

    let server = registry.ports.at(7999).to_string();
    for line in COMMANDS.trim().lines() {
        let words = line.split_whitespace().map(|word| word.replace('|', " ").replace("SERVER", &server));
        let words: Vec<String> = words.collect();
        admin_args(registry, &Vec::from_iter(words.iter().map(String::as_str)));
    }
    registry.session(1, "alpha").register(LAST_NAME);
    assert_has_all(registry, 1);
}

/// The markers that these bytes contain.
pub fn found_in(bytes: &[u8]) -> BTreeSet<&'static str> {
    let markers = all();
    let text = String::from_utf8_lossy(bytes);
    let mut found = BTreeSet::new();
    for (at, _) in text.match_indices(PREFIX) {
        found.extend(markers.iter().copied().filter(|marker| text[at..].starts_with(*marker)));
    }
    found
}

/// The content of all files of a node. A socket has none, and a running node may delete a file meanwhile.
pub fn files_of(registry: &TestCluster, node: u64) -> Vec<u8> {
    let files = files_below(&registry.node_dir(node));
    let contents: Vec<Vec<u8>> = files.iter().filter_map(|path| fs::read(path).ok()).collect();
    contents.concat()
}

/// Whether a node answers with the last of the planted names.
pub fn serves_last_name(registry: &TestCluster, node: u64) -> bool {
    whois(registry.at(node, 7043), LAST_NAME)
        .is_ok_and(|text| text.starts_with(&format!("Domain Name: {LAST_NAME}")))
}

/// For a node with the whole state.
pub fn assert_has_all(registry: &TestCluster, node: u64) {
    let markers = all();
    assert!(markers.len() >= 20, "{markers:?}");
    registry.wait_until("the node has applied all commands", || serves_last_name(registry, node));
    assert_eq!(found_in(&files_of(registry, node)), markers, "node {node}");
}

pub fn assert_has_only_public_data(registry: &TestCluster, edge: u64) {
    registry.wait_until("the edge has applied all commands", || serves_last_name(registry, edge));
    let mut bytes = Vec::new();
    // An edge can answer before its log is written.
    registry.wait_until("the edge's files have the public data", || {
        bytes = files_of(registry, edge);
        String::from_utf8_lossy(&bytes).contains(PUBLIC_TEXT)
    });
    assert_eq!(found_in(&bytes), BTreeSet::new(), "node {edge}");
}

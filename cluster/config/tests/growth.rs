//! Tests the section that a further machine gets.

use config::{
    CertificateSource, ClusterFile, ConfiguredRole, NodeReplacement, NodeSection, PendingNode,
    join::Invitation,
};
use std::{fs, path::Path, time::Duration};

const HEAD: &str =
    "[cluster]\nname = 'example'\ndata_dir = 'data'\n[repository]\nname = 'main'\nroid_suffix = 'X'\n";
const VOTER: &str = "role = 'voter'
    raft = '192.0.2.1:7001'
    admin = '192.0.2.1:7091'
    metrics = '127.0.0.1:7090'
    epp = '198.51.100.1:700'
    dns = '192.0.2.1:7053'
    rdap_https = ['192.0.2.1:443', '[2001:db8::1]:443']
    ";
const CERTIFICATE: &str = "epp_certificate = 'tls.crt'\nepp_key = 'tls.key'\n";

fn file(sections: &str) -> ClusterFile {
    ClusterFile::parse(Path::new("nowhere/cluster.toml"), &format!("{HEAD}{sections}")).unwrap()
}

/// Also checks that the file stays valid with the section.
fn added(sections: &str, role: ConfiguredRole, host: &str) -> NodeSection {
    let mut file = file(sections);
    let section = file.section_for(role, &host.parse().unwrap()).unwrap();
    file.nodes.insert(9, section.clone());
    ClusterFile::parse(&file.path, &file.to_string()).unwrap();
    section
}

fn listeners(section: &NodeSection) -> String {
    section.listeners().map(|(name, at)| format!("{name} {at}")).collect::<Vec<_>>().join(", ")
}

#[test]
fn a_voter_gets_the_services_of_the_voter_that_has_most() {
    let bare = "[node.2]\nrole = 'voter'\nraft = '192.0.2.2:7001'\nadmin = '192.0.2.2:7091'\n";
    let sections = format!("[node.1]\n{VOTER}{CERTIFICATE}{bare}");
    let voter = added(&sections, ConfiguredRole::Voter, "192.0.2.3");
    assert_eq!(
        listeners(&voter),
        "raft 192.0.2.3:7001, admin 192.0.2.3:7091, metrics 127.0.0.1:7090, epp 0.0.0.0:700, dns 192.0.2.3:7053, \
         rdap_https [::]:443"
    );
    assert_eq!(voter.epp_key, Some("tls.key".into()));

    let named = file(&sections).section_for(ConfiguredRole::Voter, &"localhost".parse().unwrap()).unwrap();
    assert_eq!(named.addresses.admin.to_string(), "localhost:7091");
    assert!(named.addresses.dns.unwrap().ip().is_unspecified());
}

#[test]
fn an_edge_gets_the_public_services_and_https_only_with_a_certificate_for_rdap_alone() {
    let common = "raft 192.0.2.3:7001, admin 192.0.2.3:7091, metrics 127.0.0.1:7090";
    let acme =
        "acme_http = '192.0.2.1:80'\n[acme]\ndirectory = 'https://127.0.0.1:1/'\nagree_to_terms = true";
    let edge =
        |keys: &str| added(&format!("[node.1]\n{VOTER}{keys}\n{acme}"), ConfiguredRole::Edge, "192.0.2.3");
    for keys in [
        "",
        CERTIFICATE,
        &format!("{CERTIFICATE}rdap_certificate = 'other.crt'\nrdap_key = './tls.key'"),
        "rdap_certificate = 'data/node-1/epp.crt'\nrdap_key = 'data/node-1/epp.key'",
        "epp_acme = ['epp.example', 'rdap.example']",
        "epp_acme = 'epp.example'\nrdap_acme = ['rdap.example', 'epp.example']",
    ] {
        let plain = edge(keys);
        assert_eq!(
            listeners(&plain),
            format!("{common}, rdap 192.0.2.3:7080, acme_http 192.0.2.3:80"),
            "{keys}"
        );
        assert_eq!(plain.https.rdap, None);
    }

    let secure = edge(&format!("{CERTIFICATE}rdap_certificate = 'rdap.crt'\nrdap_key = 'rdap.key'"));
    assert_eq!(listeners(&secure), format!("{common}, rdap_https [::]:443, acme_http 192.0.2.3:80"));
    assert_eq!(secure.https.rdap, Some(CertificateSource::Files("rdap.crt".into(), "rdap.key".into())));
}

#[test]
fn no_edge_is_set_up_with_a_key_or_a_name_of_epp_or_the_panel() {
    let dir = tempfile::tempdir().unwrap();
    let path = dir.path().join("cluster.toml");
    let head = HEAD.replace(
        "[repository]",
        "epp_public_address = 'EPP.nic.example:700'\npanel_url = 'https://panel.example:7070/'\n[repository]",
    );
    let with_edge = |name: &str, key: &str| {
        let own = rcgen::generate_simple_self_signed([name.to_owned()]).unwrap();
        fs::write(dir.path().join("rdap.crt"), own.cert.pem()).unwrap();
        let edge = "role = 'edge'\nraft = '192.0.2.2:1'\nadmin = '192.0.2.2:2'\nrdap_https = '192.0.2.2:443'";
        let text = format!(
            "{head}[node.1]\n{VOTER}{CERTIFICATE}[node.2]\n{edge}\nrdap_certificate = 'rdap.crt'\nrdap_key = '{key}'\n"
        );
        fs::write(&path, text).unwrap();
        ClusterFile::load(&path).unwrap()
    };
    config::init(&with_edge("rdap.nic.example", "rdap.key")).unwrap();

    for (name, key, reason) in [
        ("rdap.nic.example", "tls.key", "is the private key of EPP"),
        ("*.nic.example", "rdap.key", "covers epp.nic.example"),
        ("panel.example", "rdap.key", "covers panel.example"),
    ] {
        let file = with_edge(name, key);
        let mut further = file.nodes[&2].clone();
        further.addresses.raft = "192.0.2.3:1".parse().unwrap();
        further.addresses.admin = "192.0.2.3:2".parse().unwrap();
        further.https.rdap_https = vec!["192.0.2.3:443".parse().unwrap()];
        let listen = "127.0.0.1:1".parse().unwrap();
        for error in [
            config::init(&file).err().unwrap().to_string(),
            PendingNode::prepare_section(&path, further, None).err().unwrap().to_string(),
            NodeReplacement::prepare(&file, 2, None).err().unwrap().to_string(),
            Invitation::open(&path, &[2], &listen, Duration::ZERO).err().unwrap().to_string(),
        ] {
            assert!(error.contains(reason), "{error}");
        }
    }
}

#[test]
fn nodes_share_an_anycast_address_but_not_their_own_or_their_placement() {
    let node = |id: u64, whois: &str| {
        format!(
            "[node.{id}]\nrole = 'edge'\nraft = '192.0.2.{id}:1'\nadmin = '192.0.2.{id}:2'\nwhois = '{whois}:43'\n"
        )
    };
    let error =
        |text: String| ClusterFile::parse(Path::new("x"), &format!("{HEAD}{text}")).unwrap_err().to_string();
    assert!(error(node(1, "192.0.2.1") + &node(2, "192.0.2.1")).contains("already used"));
    assert!(error(node(1, "192.0.2.1") + "prefer_leader = true").contains("only a voter"));
    assert!(error(node(1, "192.0.2.1") + "simulated_delay_ms = 5").contains("drills = true"));
    assert!(error(node(1, "192.0.2.1") + "label = ''").contains("1 to 40"));

    let sections = node(1, "203.0.113.1") + &node(2, "203.0.113.1") + "label = 'Sydney'\nbehind_nat = true";
    let further = added(&sections, ConfiguredRole::Edge, "192.0.2.3");
    assert!(listeners(&further).ends_with("whois 0.0.0.0:43"));
    assert_eq!(further.placement, config::Placement::default());
}

//! Tests the forms that a registrar's certificate comes in.

use crate::{
    run_cli::{run_ok, run_on},
    support::Node,
};
use rcgen::{BasicConstraints, CertificateParams, DnType, IsCa, Issuer, KeyPair};
use std::fs;

fn params(name: &str, is_ca: bool) -> CertificateParams {
    let mut params = CertificateParams::new(Vec::new()).unwrap();
    params.distinguished_name.push(DnType::CommonName, name);
    if is_ca {
        params.is_ca = IsCa::Ca(BasicConstraints::Unconstrained);
    }
    params
}

/// The fingerprint that a registrar has after `--certificate FILE`.
async fn pinned(node: &Node, file: &[u8]) -> String {
    fs::write(node.data_dir().join("client"), file).unwrap();
    run_ok(node, &["registrar", "update", "alpha", "--certificate", ""]).await;
    run_ok(node, &["registrar", "update", "alpha", "--add-certificate", "client"]).await;
    let shown = run_ok(node, &["registrar", "show", "alpha", "--json"]).await;
    let shown: serde_json::Value = serde_json::from_str(&shown).unwrap();
    shown["certificates"][0]["fingerprint"].as_str().unwrap().to_owned()
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn the_clients_certificate_is_found_in_any_form() {
    let node = Node::start().await;
    run_ok(&node, &["registrar", "create", "alpha", "--name", "Alpha", "--certificate", &"ab".repeat(32)])
        .await;
    let ca_key = KeyPair::generate().unwrap();
    let key = KeyPair::generate().unwrap();
    let ca = params("CA", true).self_signed(&ca_key).unwrap().pem();
    let client = params("alpha", false).signed_by(&key, &Issuer::new(params("CA", true), ca_key)).unwrap();
    let pem = client.pem();
    let expected = net::Fingerprint::of(client.der()).to_string();
    let utf16 =
        format!("\u{feff}{}", pem.replace('\n', "\r\n")).encode_utf16().flat_map(u16::to_le_bytes).collect();
    let forms: [Vec<u8>; 5] = [
        format!("{ca}{pem}").into(),
        format!("{pem}{}{ca}{pem}", key.serialize_pem()).into(),
        format!("\u{feff}{pem}").into(),
        utf16,
        client.der().to_vec(),
    ];
    for (n, file) in forms.iter().enumerate() {
        assert_eq!(pinned(&node, file).await, expected, "form {n}");
    }
    // the API chooses in the same way
    run_ok(&node, &["registrar", "create", "beta", "--name", "Beta", &format!("--certificate={ca}{pem}")])
        .await;
    assert!(run_ok(&node, &["registrar", "show", "beta"]).await.contains(&expected));

    let other = params("beta", false).self_signed(&key).unwrap().pem();
    for (file, reason) in [(pem + &other, "not one chain"), (key.serialize_pem(), "no X.509 certificate")] {
        fs::write(node.data_dir().join("client"), file).unwrap();
        let output = run_on(&node, &["registrar", "update", "alpha", "--add-certificate", "client"]).await;
        assert!(output.status == 2 && output.err.contains(reason), "{}", output.err);
    }

    let samples = test_support::data("certificates");
    let der = fs::read(samples.join("client.cer")).unwrap();
    let expected = net::Fingerprint::of(&der).to_string();
    assert_eq!(pinned(&node, &der).await, expected);
    assert_eq!(pinned(&node, &fs::read(samples.join("authority-first.pem")).unwrap()).await, expected);
}

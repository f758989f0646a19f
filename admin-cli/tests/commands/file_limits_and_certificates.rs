//! Tests the size limits of files, and the forms that certificates come in.

use crate::{
    run_cli::{run_ok, run_on},
    support::Node,
};
use rcgen::{BasicConstraints, CertificateParams, DnType, IsCa, Issuer, KeyPair};
use std::{fs, os::unix::fs::PermissionsExt};

#[tokio::test]
async fn a_huge_file_is_refused_with_its_name_and_the_limit() {
    let node = Node::start().await;
    let big = node.data_dir().join("big");
    fs::File::create(&big).unwrap().set_len(4 << 30).unwrap();
    fs::set_permissions(&big, fs::Permissions::from_mode(0o600)).unwrap();
    fs::write(node.data_dir().join("new.toml"), "zone = \"shop\"\npremium = \"big\"\n").unwrap();
    for (command, expected) in [
        ("registrar update alpha --add-certificate big", "big: the file is larger than the limit of 1 MiB"),
        ("registrar update alpha --add-certificate /dev/zero", "larger than the limit of 1 MiB"),
        (
            "registrar create alpha --name A --certificate big",
            "big: the file is larger than the limit of 1 MiB",
        ),
        ("tld reserve example --file big", "big: the file is larger than the limit of 64 MiB"),
        ("money pay --file big", "big: the file is larger than the limit of 64 MiB"),
        ("money book --reason x --file big", "big: the file is larger than the limit of 64 MiB"),
        ("tld plan big", "big: the file is larger than the limit of 1 MiB"),
        ("branding set --logo big", "big: the file is larger than the limit of 64 KiB"),
        ("tld plan new.toml", "big: the file is larger than the limit of 128 MiB"),
        ("cluster init --config big", "longer than 1 MiB"),
        ("cluster init --config /dev/zero", "longer than 1 MiB"),
    ] {
        let output = run_on(&node, &command.split(' ').collect::<Vec<_>>()).await;
        assert!(output.status != 0 && output.err.contains(expected), "{command}: {}", output.err);
    }
}

#[tokio::test]
async fn the_help_states_the_limits() {
    let node = Node::start().await;
    for (command, limits) in [
        (&["--help"][..], &["64 MiB", "1 MiB", "docs/reference/limits.md"][..]),
        (&["tld", "plan", "--help"], &["2,000,000", "128 MiB", "20,000"]),
        (&["money", "book", "--help"], &["1,000"]),
        (&["disclosure", "--help"], &["10 requests an hour", "256 KiB"]),
    ] {
        let help = run_ok(&node, command).await.split_whitespace().collect::<Vec<_>>().join(" ");
        assert!(limits.iter().all(|limit| help.contains(limit)), "{limits:?} in {help}");
    }
}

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

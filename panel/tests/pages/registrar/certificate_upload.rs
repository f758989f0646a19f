//! A registrar pastes its certificate, often with the whole chain.

use crate::harness::{Harness, confirm, user_with_role};
use rcgen::{BasicConstraints, CertificateParams, DnType, IsCa, Issuer, KeyPair};
use registry::auth::{Permission, Role};

fn params(name: &str, is_ca: IsCa) -> CertificateParams {
    let mut params = CertificateParams::new(Vec::new()).unwrap();
    params.distinguished_name.push(DnType::CommonName, name);
    params.is_ca = is_ca;
    params
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn the_clients_certificate_is_pinned_and_not_its_issuers() {
    let harness = Harness::new();
    let may = |role: &Role| !role.is_staff() && role.permissions().contains(&Permission::RegistrarAccess);
    let user_name = user_with_role(Role::ALL.into_iter().find(may).unwrap(), Some("alpha"));
    let authority = || params("CA", IsCa::Ca(BasicConstraints::Unconstrained));
    let ca_key = KeyPair::generate().unwrap();
    let key = KeyPair::generate().unwrap();
    let ca = authority().self_signed(&ca_key).unwrap().pem();
    let client = params("alpha", IsCa::NoCa).signed_by(&key, &Issuer::new(authority(), ca_key)).unwrap();

    let two = params("other", IsCa::NoCa).self_signed(&key).unwrap().pem() + &client.pem();
    let refused = harness.post(&user_name, "/access", &[("certificate", &two)]).await;
    assert!(refused.status == 422 && refused.text.contains("form one chain"), "{}", refused.text);

    let preview = harness.post(&user_name, "/access", &[("certificate", &(ca + &client.pem()))]).await;
    confirm(&harness, &user_name, &preview).await;
    let (_, alpha) = harness.registrar("alpha");
    let pinned: Vec<_> = alpha.certificates.iter().map(|certificate| certificate.fingerprint).collect();
    assert_eq!(pinned, [net::Fingerprint::of(client.der()).0]);
}

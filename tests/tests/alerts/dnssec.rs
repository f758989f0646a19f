//! Alerts of signed zones, and the standby signer that ends them.

use super::prometheus_harness::Prometheus;
use crate::dnssec::{
    servers::{Authority, PROGRAMS, dig, wait_for},
    signed_registry::{self as signed, PUBLIC, SIGNER, STANDBY, VALIDATOR, at, is_sound, wait_status},
};
use tests::{admin_cli::admin, name_servers::are_installed};

#[test]
#[ignore = "system test: run with tests/run --all"]
fn dnssec_alerts_fire_before_resolvers_fail() {
    if !are_installed(&PROGRAMS) {
        return;
    }
    // signatures last 120 s, and are renewed when 100 s are left
    let registry = signed::start(1, "expiry_warning_s = 90");
    let Some(prometheus) = Prometheus::watch(&registry) else { return };
    signed::create_tld(&registry, "xx", &[]);
    let root = signed::start_root_and_provider(&registry, &["xx"]);
    let [standby, validator, public] = [STANDBY, VALIDATOR, PUBLIC].map(|host| at(&registry, host));
    let files = signed::write_configs(&registry, 1, &format!("--short-timings --standby {standby}"));
    let [signer, _validator, public_server] =
        [at(&registry, SIGNER), validator, public].map(|at| signed::start_server(&files[&at]));
    let ds = signed::wanted_ds(&registry, 1, "xx");
    prometheus.wait_firing("DsChangeNeeded");
    root.delegate(&[("xx", &[&ds])]);
    let before = wait_status(&registry, 1, "xx", is_sound);
    for alert in [
        "DsChangeNeeded",
        "SignerDown",
        "SignaturesExpiring",
        "ZoneBogus",
        "DsMatchesNoKey",
        "SignedServerFails",
    ] {
        prometheus.wait_resolved(alert);
    }
    let backup = registry.data_dir.with_file_name("keys");
    signer.knotc(&format!(
        "zone-backup +backupdir {} +kaspdb +nozonefile +nojournal +notimers +nocatalog",
        backup.display()
    ));

    drop(signer);
    prometheus.wait_firing("SignerDown");
    signed::create_domain(&registry, 1, "waiting.xx", &["ns.host.invalid"], &[]);
    prometheus.wait_firing("SignaturesExpiring");
    root.wait_validated("waiting.xx DS", "NXDOMAIN");

    // the steps of "Switch to the standby signer"
    let home = files[&standby].1.trim_end_matches(".conf");
    std::fs::rename(backup.join("keys"), format!("{home}/keys")).unwrap();
    let _standby = signed::start_server(&files[&standby]);
    admin(
        &registry,
        &format!(
            "zone provider update quay --server {standby} --behind-signer {validator} --behind-signer {public}"
        ),
    );
    root.wait_validated("waiting.xx DS", "NOERROR");
    assert_eq!(wait_status(&registry, 1, "xx", is_sound)["keys"], before["keys"]);
    ["SignerDown", "SignaturesExpiring"].iter().for_each(|alert| prometheus.wait_resolved(alert));

    let wrong = root.signer.key("xx");
    root.delegate(&[("xx", &[&ds, &wrong.ds])]);
    prometheus.wait_firing("DsMatchesNoKey");
    root.wait_validated("still.xx A", "NXDOMAIN");
    assert!(prometheus.firing().iter().all(|(alert, _)| alert != "ZoneBogus"));
    root.delegate(&[("xx", &[&wrong.ds])]);
    prometheus.wait_firing("ZoneBogus");
    wait_for(|| {
        Some(dig(root.resolver, "xx SOA"))
            .filter(|response| response.contains("SERVFAIL"))
            .ok_or_else(String::new)
    });
    assert_eq!(signed::wanted_ds(&registry, 1, "xx"), ds);

    // a public server that stops, and one whose signatures have expired
    drop(public_server);
    prometheus.wait_firing("SignedServerFails");
    let _expired = Authority::start(public, &[("xx", root.signer.sign("xx", "", &[&wrong], (-48, -1)))]);
    let has = |status: &serde_json::Value, kind: &str| {
        status["problems"]
            .as_array()
            .unwrap()
            .iter()
            .any(|problem| problem["kind"] == kind && problem["subject"] == public.to_string())
    };
    wait_status(&registry, 1, "xx", |status| {
        has(status, "signature_invalid") && has(status, "server_behind")
    });
}

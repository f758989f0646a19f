//! Cases, feeds and registry locks with real processes: staff use the CLI, and the registrar uses EPP.

mod feeds;
mod hijack;
mod urs;

use tests::{admin_cli::admin, test_cluster::TestCluster};

/// Publishes the zone of a TLD.
pub fn serve_zone(registry: &TestCluster, tld: &str) {
    registry.set_policy(tld, &[("dns", "{ servers = [\"ns1.nic.invalid\", \"ns2.nic.invalid\"] }")]);
    registry.wait_until("the zone", || registry.try_admin(1, &["zone", "export", tld]).0);
}

/// Waits until the published zone has a text, or no longer has it.
pub fn wait_in_zone(registry: &TestCluster, tld: &str, text: &str, is_there: bool) {
    let what = format!("{text} in the zone: {is_there}");
    registry.wait_until(&what, || admin(registry, &format!("zone export {tld}")).contains(text) == is_there);
}

//! What to do about name servers that don't take a zone.

use config::command_hint;
use operations::zone::{SecondaryView, ZoneSource, ZoneView};
use registry::{types::idn::both_forms, zone::soa_serial::is_later};

/// How to make the signer's serial higher than `above`, unless it is.
pub fn signer_step(zone: &ZoneView, above: u32) -> Option<String> {
    let signer = SecondaryView::signer(&zone.secondaries)
        .filter(|signer| !signer.serial.is_some_and(|serial| is_later(serial, above)))?;
    Some(format!(
        "The public serial is that of the signer {}. BIND takes over the registry's. Knot doesn't, so run this there, once it has the zone:\n  {}\n",
        signer.address,
        knot_step(&zone.zone, above)
    ))
}

/// A shell command that edits the SOA record, and then shows it. `keymgr local-serial` has no effect since Knot 3.4.5.
///
/// Knot 3.2 would also lower a serial, so the command leaves one alone that is higher already (RFC 1982).
fn knot_step(zone: &str, above: u32) -> String {
    let serial = above.wrapping_add(1);
    // It prints: [example.] example. TTL SOA PRIMARY MAILBOX SERIAL ...
    let read = format!("knotc zone-read {zone} @ SOA");
    format!(
        "{read} | awk '$4 == \"SOA\" && ({above} - $7 + 2^32) % 2^32 < 2^31 {{ $7 = \"{serial}\"; print }}' | \
         while read -r _ _ ttl _ soa; do \
         knotc zone-begin {zone} && knotc zone-set {zone} @ $ttl SOA \"$soa\" && knotc -b zone-commit {zone}; \
         done && {read}"
    )
}

/// The remedies for a zone's servers; empty if none is known.
pub fn advice(zone: &ZoneView) -> String {
    let name = &zone.zone;
    let shown = both_forms(name);
    let highest = |source| {
        zone.secondaries
            .iter()
            .filter(|server| server.ahead_of(zone.serial, &zone.secondaries) == Some(source))
            .filter_map(|server| server.serial)
            .max()
    };

    let mut text = String::new();
    if let Some(serial) = highest(ZoneSource::Registry) {
        text += &format!(
            "\nA server of {shown} has a higher serial than the registry, for example after a migration or a restore.\n  \
             Unless it is a signer, it ignores the zone until you run: namingo-admin zone raise-serial {name} --above {serial}\n"
        );
    }
    if let Some(serial) = highest(ZoneSource::Signer) {
        text +=
            &format!("\nA server of {shown} has a higher serial than the signer, and ignores its zone.\n");
        if zone.serial.is_some_and(|ours| is_later(serial, ours)) {
            text += &format!("  First run: namingo-admin zone raise-serial {name} --above {serial}\n");
        }
        text.extend(signer_step(zone, serial));
    }
    for server in zone.secondaries.iter().filter(|server| server.error.is_some()) {
        let Some(first) = &server.extra_address_of else { continue };
        if zone.secondaries.iter().any(|other| other.address == *first && other.error.is_none()) {
            text += &format!(
                "\n{first} serves {shown}, but fails at its extra address {}.\n  \
                 If that address is new, install the server's file again, and restart the server. Otherwise check the firewall.\n",
                server.address
            );
        }
    }
    if zone
        .secondaries
        .iter()
        .any(|it| it.serial.is_none() && it.error.is_some() && it.extra_address_of.is_none())
    {
        text += &format!(
            "\nSome servers have not served {shown} yet. If the zone is new to them, write their files again, install them and reload:\n  \
             namingo-admin zone config --output dns\n"
        );
    }
    if zone
        .secondaries
        .iter()
        .any(|server| server.unchecked && server.error.is_none() && server.behind_s.is_none())
    {
        text += &format!(
            "\nSome servers of {shown} are unknown: their records could not be compared yet.\n  \
             If that lasts for minutes, exempt the nodes from the servers' rate limits.\n"
        );
    }
    command_hint::complete(&text)
}

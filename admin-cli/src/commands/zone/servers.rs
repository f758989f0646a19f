//! What to do about name servers that don't take a zone.

use config::command_hint;
use operations::{SecondaryView, ZoneSource, ZoneView};
use registry::{view::both_forms, zone::soa_serial::is_later};

/// How to make the signer's serial higher than `above`, unless it is.
pub fn signer_step(zone: &ZoneView, above: u32) -> Option<String> {
    let signer = SecondaryView::signer(&zone.secondaries)
        .filter(|signer| !signer.serial.is_some_and(|serial| is_later(serial, above)))?;
    let name = &zone.zone;
    Some(format!(
        "The public serial is that of the signer {}. BIND takes over the registry's. Knot doesn't, so run there:\n  \
         keymgr {name} local-serial {above} && knotc -b -f zone-purge +expire +journal {name} && knotc zone-retransfer {name}\n",
        signer.address
    ))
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
    if zone.secondaries.iter().any(|server| server.serial.is_none() && server.error.is_some()) {
        text += &format!(
            "\nSome servers have not served {shown} yet. If the zone is new to them, write their files again, install them and reload:\n  \
             namingo-admin zone config --output dns\n"
        );
    }
    command_hint::complete(&text)
}

//! Finds the name servers that ignore a zone because their serial is higher (RFC 1982).

use super::SecondaryView;
use registry::zone::soa_serial::is_later;
use words::words;

/// Servers are asked at different moments, so one may seem ahead of its signer: by a few changes, or, if the serials
/// are times, by the 30 days after which any signer has signed again.
const SIGNER_LEAD_MAX: u32 = 30 * 86_400;
/// A server that has lacked a change for this long doesn't just seem ahead.
const STUCK_AFTER_S: u64 = 60;

words! {
    /// Whose serials a name server follows.
    pub enum ZoneSource {
        Registry = "registry",
        Signer = "signer",
    }
}

impl SecondaryView {
    /// The signer among the servers of one zone.
    pub fn signer(servers: &[SecondaryView]) -> Option<&SecondaryView> {
        let feeds_others = |server: &SecondaryView| {
            servers.iter().any(|other| other.behind_signer && other.provider == server.provider)
        };
        let direct =
            || servers.iter().filter(|server| !server.behind_signer && server.extra_address_of.is_none());
        direct().find(|server| feeds_others(server)).or_else(|| direct().find(|server| server.signed))
    }

    /// This server's source, if that has a lower serial. `servers` are all those of its zone.
    pub fn ahead_of(&self, registry_serial: Option<u32>, servers: &[SecondaryView]) -> Option<ZoneSource> {
        let serial = self.serial?;
        if self.behind_signer {
            let is_stuck = self.behind_s.is_some_and(|seconds| seconds >= STUCK_AFTER_S);
            let highest =
                Self::signer(servers)?.serial?.wrapping_add(if is_stuck { 0 } else { SIGNER_LEAD_MAX });
            return is_later(serial, highest).then_some(ZoneSource::Signer);
        }
        let is_current_signer = self.signed && self.behind_s.is_none();
        (!is_current_signer && is_later(serial, registry_serial?)).then_some(ZoneSource::Registry)
    }
}

//! The keys that came after the first release. Their stored default is the behaviour before their feature level, so
//! existing TLDs don't change. New TLDs may get another value.

use crate::{
    engine::feature_level::FIRST,
    tld::{KEYS, OUTAGE_PAUSE_HOURS, Policy, PolicyKey, TransferContacts},
    types::authinfo::MinStrength,
};

/// Later keys that were released with the behaviour of the first ones: a file that leaves one out resets it.
const RESET_IF_OMITTED: [&str; 4] = ["parent_ds", "cds", "delegation_checks", "name_servers_min"];

/// The `N` of `"storage::Since::<N>"`, or the first level for `""`. Serde takes that path only as a string literal, so
/// `policy!` can't build it from a number.
pub(super) const fn declared_level(path: &str) -> u8 {
    match path.as_bytes() {
        [] => FIRST,
        [.., b'<', ones, b'>'] => *ones - b'0',
        [.., b'<', tens, ones, b'>'] => (*tens - b'0') * 10 + (*ones - b'0'),
        _ => panic!("expected storage::Since::<N>"),
    }
}

impl PolicyKey {
    fn is_kept_if_omitted(&self) -> bool {
        self.since > FIRST && !RESET_IF_OMITTED.contains(&self.name)
    }
}

impl Policy {
    /// A policy file that leaves one of these out keeps the TLD's present value. The file may be older than the key.
    pub fn keys_kept_if_omitted() -> impl Iterator<Item = &'static str> {
        KEYS.iter().filter(|key| key.is_kept_if_omitted()).map(|key| key.name)
    }

    /// The defaults of a new TLD.
    pub fn for_new_tld() -> Policy {
        Policy {
            authinfo_bits: MinStrength::DEFAULT,
            transfer_contacts: TransferContacts::Copy,
            authinfo_reset: true,
            outage_pause_hours: OUTAGE_PAUSE_HOURS,
            ..Policy::default()
        }
    }
}

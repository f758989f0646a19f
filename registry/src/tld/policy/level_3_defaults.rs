//! The keys that came with feature level 3. Their stored default is the behaviour before that level, so existing TLDs
//! don't change. New TLDs get another value.

use crate::{
    tld::{Policy, PolicyError, TransferContacts},
    types::authinfo::MinStrength,
};

impl Policy {
    /// A policy file that leaves one of these out keeps the TLD's present value. The file may be older than the key.
    pub const LEVEL_3_KEYS: [&str; 13] = [
        "authinfo_bits",
        "transfer_contacts",
        "rdap_search",
        "contact_form",
        "idn",
        "idn_only",
        "variants",
        "label_length",
        "patterns",
        "registrant_countries",
        "registrant_identity",
        "pending_create_days",
        "registry_lock_fee",
    ];

    /// The defaults of a TLD that is created in a cluster at this feature level.
    pub fn for_new_tld(level: u8) -> Policy {
        if level < 3 {
            return Policy::default();
        }
        Policy {
            authinfo_bits: MinStrength::DEFAULT,
            transfer_contacts: TransferContacts::Copy,
            ..Policy::default()
        }
    }

    /// The keys whose values a cluster at this feature level can't store.
    pub(super) fn level_errors(&self, level: u8) -> Vec<PolicyError> {
        let pairs = self.pairs().into_iter().zip(Policy::default().pairs());
        let early =
            pairs.filter(|(own, old)| level < 3 && Policy::LEVEL_3_KEYS.contains(&own.0) && own != old);
        let error = |key, old| {
            PolicyError::new(
                key,
                None,
                format!("be {old} until feature level 3: run `cluster upgrade` first"),
            )
        };
        early.map(|(_, (key, old))| error(key, old)).collect()
    }
}

//! The handles of a flat sheet's registrants. Those that are equal in every field, and have one registrar, share one.
//!
//! A handle comes from the first of the registrant's domains in the alphabet, which is public. A hash of the registrant's
//! data would let anybody confirm a guessed name or address. So a handle stays the same in any order of the rows, in
//! any registry, and after a correction of that data.

use crate::{AddressRecord, ContactRecord, PostalRecord};
use data_encoding::BASE32_NOPAD;
use icu_normalizer::ComposingNormalizerBorrowed;
use ring::digest::{Context, SHA256, digest};
use std::collections::HashMap;

/// How many characters of the hash a handle has: 55 bits. That leaves four for `--contact-prefix`.
const HASH_CHARACTERS: usize = 11;

/// Stands for a registrant's data, so that memory holds no copy of all contacts.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(super) struct Fingerprint([u8; 16]);

impl Fingerprint {
    pub fn of(contact: &ContactRecord) -> Fingerprint {
        let registrar = contact.past.registrar.to_ascii_lowercase();
        let mut fields = vec![Some(&registrar), Some(&contact.email), contact.kind.as_ref()];
        fields.extend([&contact.voice, &contact.fax].map(|phone| phone.as_ref().map(|it| &it.number)));
        for PostalRecord { name, org, address, .. } in &contact.postal {
            let AddressRecord { street, city, state, postal_code, country } = address;
            fields.extend([
                Some(name),
                org.as_ref(),
                Some(city),
                state.as_ref(),
                postal_code.as_ref(),
                Some(country),
            ]);
            fields.extend(street.iter().map(Some));
        }

        // An accent can be part of its letter, or follow it. No text in UTF-8 has the byte between the fields.
        let mut hash = Context::new(&SHA256);
        for field in fields {
            let text = field.map_or("", String::as_str);
            hash.update(ComposingNormalizerBorrowed::new_nfc().normalize(text).as_bytes());
            hash.update(&[0xFF]);
        }

        let mut bytes = [0; 16];
        bytes.copy_from_slice(&hash.finish().as_ref()[..16]);
        Fingerprint(bytes)
    }
}

/// The first domain of each registrant.
#[derive(Debug, Default)]
pub(super) struct FirstDomains(HashMap<Fingerprint, String>);

impl FirstDomains {
    pub fn add(&mut self, registrant: Fingerprint, domain: String) {
        if self.0.get(&registrant).is_none_or(|first| domain < *first) {
            self.0.insert(registrant, domain);
        }
    }

    pub fn into_handles(self) -> HashMap<Fingerprint, String> {
        let mut all: Vec<_> = self.0.into_iter().map(|(registrant, domain)| (domain, registrant)).collect();
        all.sort_unstable();

        // A domain that is listed twice is refused, but its two registrants may have others.
        let mut handles = HashMap::with_capacity(all.len());
        for same_domain in all.chunk_by(|one, other| one.0 == other.0) {
            for (n, (domain, registrant)) in same_domain.iter().enumerate() {
                let hash = BASE32_NOPAD.encode(digest(&SHA256, format!("{n} {domain}").as_bytes()).as_ref());
                handles.insert(*registrant, format!("R{}", &hash[..HASH_CHARACTERS]));
            }
        }
        handles
    }
}

//! The bank reference of a payment. Spellings that look the same must be one reference, or a payment is posted twice.

use icu_normalizer::{ComposingNormalizerBorrowed, DecomposingNormalizerBorrowed};
use registry::{billing::Currency, engine::tables::PAYMENT};
use storage::{Read, StorageError, View};

/// A reference in NFC, with ordinary spaces for no-break spaces and the like.
pub fn normalize(reference: &str) -> String {
    let spaced = reference.trim().replace(|c: char| c.is_whitespace() && !c.is_control(), " ");
    ComposingNormalizerBorrowed::new_nfc().normalize(&spaced).into_owned()
}

/// The spelling under which a reference is posted already, or else its normalized one.
pub fn resolve(view: &View, currency: Currency, reference: &str) -> Result<String, StorageError> {
    let typed = reference.trim();
    let normalized = normalize(reference);
    // version 0.1.0 took the quotes in a file for a part of the reference, and 0.2.0 normalized nothing
    let quoted = format!("\"{}\"", typed.replace('"', "\"\""));
    let decomposed = DecomposingNormalizerBorrowed::new_nfd().normalize(&normalized).into_owned();
    for spelling in [quoted, typed.to_owned(), decomposed] {
        if view.has(&PAYMENT, &(currency, spelling.clone()))? {
            return Ok(spelling);
        }
    }
    Ok(normalized)
}

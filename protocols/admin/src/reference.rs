//! The bank reference of a payment. Spellings that look the same must be one reference, or a payment is booked twice.

use icu_normalizer::{ComposingNormalizerBorrowed, DecomposingNormalizerBorrowed};
use registry::{money::Currency, tables::PAYMENT};
use storage::{Fault, Read, View};

/// A reference in NFC, with ordinary spaces for no-break spaces and the like.
pub fn normalized(reference: &str) -> String {
    let spaced = reference.trim().replace(|c: char| c.is_whitespace() && !c.is_control(), " ");
    ComposingNormalizerBorrowed::new_nfc().normalize(&spaced).into_owned()
}

/// The spelling under which a reference is booked already, or else its normalized one.
///
/// # Errors
/// A storage fault.
pub fn for_booking(view: &View, currency: Currency, reference: &str) -> Result<String, Fault> {
    let (typed, normalized) = (reference.trim(), normalized(reference));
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

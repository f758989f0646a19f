//! Countries as people write them.

use celes::Country;
use icu_normalizer::DecomposingNormalizerBorrowed;

/// The two-letter code of a country's English name, or of its three-letter code. `None` for any other text.
pub fn country_code(name: &str) -> Option<&'static str> {
    if name.len() <= 2 {
        return None;
    }

    // The library knows "Côte d'Ivoire" as "cotedivoire".
    let decomposed = DecomposingNormalizerBorrowed::new_nfd().normalize(name);
    let letters: String = decomposed.chars().filter(char::is_ascii_alphabetic).collect();
    // "N/A" is not Namibia.
    if letters.len() <= 2 {
        return None;
    }

    // The library's aliases come last, because one of them takes Samoa for American Samoa.
    let country = Country::from_name(&letters).or_else(|_| letters.parse::<Country>());
    country.ok().map(|country| country.alpha2)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn finds_names_and_guesses_nothing() {
        for (name, code) in [
            ("Denmark", "DK"),
            ("UNITED KINGDOM", "GB"),
            ("U.S.A.", "US"),
            ("Curaçao", "CW"),
            ("Samoa", "WS"),
        ] {
            assert_eq!(country_code(name), Some(code), "{name}");
        }
        for text in ["", "DK", "N/A", "Atlantis", "Россия"] {
            assert_eq!(country_code(text), None, "{text}");
        }
    }
}

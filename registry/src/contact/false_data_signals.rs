//! Signals that a contact's data may be false. The accepting node computes them before it seals the data.

use super::{ContactData, Phone};
use crate::types::country_codes;
use serde::{Deserialize, Serialize};

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct RiskSignals {
    /// The telephone belongs to another country than the address.
    pub phone_country_mismatch: bool,
    /// The e-mail domain is on the registry's list of disposable addresses.
    pub disposable_email: bool,
    /// A name, street or city is implausible.
    pub implausible: bool,
}

/// Common placeholder texts.
const PLACEHOLDERS: [&str; 12] = [
    "test",
    "testing",
    "tester",
    "asdf",
    "qwerty",
    "none",
    "unknown",
    "anonymous",
    "fake",
    "dummy",
    "nobody",
    "null",
];

impl RiskSignals {
    pub(super) fn detect(data: &ContactData, mail_domains: &[Box<str>]) -> RiskSignals {
        let texts = data.postal.iter().flat_map(|p| [&p.name, &p.city].into_iter().chain(p.street_lines()));
        let is_elsewhere = |phone: &Phone| {
            let code = phone.number.trim_start_matches('+').split('.').next().unwrap_or_default();
            let mut countries =
                data.postal.iter().filter_map(|p| country_codes::calling_code(&p.country)).peekable();
            countries.peek().is_some() && countries.all(|own| own != code)
        };
        let domain = data.email.rsplit('@').next().unwrap_or_default().to_ascii_lowercase();
        let is_listed = |listed: &str| {
            domain.strip_suffix(listed).is_some_and(|rest| rest.is_empty() || rest.ends_with('.'))
        };
        RiskSignals {
            phone_country_mismatch: data.voice.as_ref().is_some_and(is_elsewhere),
            disposable_email: mail_domains.iter().any(|listed| is_listed(listed)),
            implausible: texts.into_iter().any(|text| is_implausible(text)),
        }
    }
}

/// Whether a text has no letters, repeats one letter, or consists of placeholders.
fn is_implausible(text: &str) -> bool {
    let folded = text.to_lowercase();
    let letters: Vec<char> = folded.chars().filter(|c| c.is_alphabetic()).collect();
    // there are towns with the names Y and Ii
    let is_repeated = letters.len() > 2 && letters.iter().all(|letter| letters.first() == Some(letter));
    let mut words = folded.split(|c: char| !c.is_alphabetic()).filter(|word| !word.is_empty());
    letters.is_empty() || is_repeated || words.all(|word| PLACEHOLDERS.contains(&word))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::contact::public_fields::tests::jane;

    #[test]
    fn detects_signals_only_in_suspicious_data() {
        let domains: [Box<str>; 1] = ["throwaway.example".into()];
        let signs = |change: fn(&mut ContactData)| {
            let mut data = jane();
            change(&mut data);
            RiskSignals::detect(&data, &domains)
        };
        assert_eq!(signs(|_| {}), RiskSignals::default());
        assert!(
            signs(|data| data.voice.as_mut().unwrap().number = "+49.3012345".into()).phone_country_mismatch
        );
        assert!(signs(|data| data.email = "x@Throwaway.example".into()).disposable_email);
        assert!(signs(|data| data.email = "x@a.throwaway.example".into()).disposable_email);
        assert!(!signs(|data| data.email = "x@nothrowaway.example".into()).disposable_email);
        for bad in ["xxx", "Test", "test 1", "---", "12345"] {
            assert!(is_implausible(bad), "{bad}");
        }
        for good in ["1 Test Street", "Y", "Ii", "Anna", "王", "O'Neill"] {
            assert!(!is_implausible(good), "{good}");
        }
    }
}

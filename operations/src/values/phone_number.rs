//! Reads telephone numbers as users type them.

use registry::{PhoneNumber, types::value_limits::PHONE_MAX};

/// Longer texts are not telephone numbers.
const TEXT_MAX: usize = 64;
/// No country has shorter numbers.
const DIGITS_MIN: usize = 4;

/// A number in the form of EPP, `+354.5551234`. A number without a country code is read as one of `country`, a code of
/// two letters. `None`: the text is not a telephone number.
pub fn normalize(text: &str, country: &str) -> Option<String> {
    if let Ok(number) = PhoneNumber::parse(text) {
        return Some(number.to_string());
    }
    let is_plain = |c: char| c.is_ascii_digit() || c.is_whitespace() || "+-–./()".contains(c);
    if !(1..=TEXT_MAX).contains(&text.len()) || !text.chars().all(is_plain) || text.matches('+').count() > 1 {
        return None;
    }
    // in `+44 (0)20 …`, the zero is dialled only inside the country
    let text = if text.starts_with('+') { text.replace("(0)", "") } else { text.to_owned() };
    let compact: String = text.chars().filter(|c| c.is_ascii_digit() || *c == '+').collect();
    let country = country.to_ascii_uppercase().parse().ok().filter(|_| !compact.starts_with('+'));
    let compact = match compact.strip_prefix("00") {
        Some(rest) if country.is_none() => format!("+{rest}"),
        _ => compact,
    };
    let number = phonenumber::parse(country, compact).ok()?;
    let national = number.national().to_string();
    let code = number.code().value();

    // More digits than E.164 or the North American plan allow are two numbers, or one with its extension.
    let fits_plan = if code == 1 { national.len() == 10 } else { national.len() >= DIGITS_MIN };
    Some(format!("+{code}.{national}")).filter(|number| {
        fits_plan && number.len() <= usize::from(PHONE_MAX) && PhoneNumber::parse(number).is_ok()
    })
}

#[cfg(test)]
mod tests {
    use super::normalize;

    #[test]
    fn reads_numbers_as_people_type_them() {
        for (text, country, expected) in [
            ("+354 555 1234", "", "+354.5551234"),
            ("555 1234", "is", "+354.5551234"),
            ("020-123 4567", "NL", "+31.201234567"),
            ("0031 20 1234567", "DE", "+31.201234567"),
            ("0031 20 1234567", "", "+31.201234567"),
            ("+44 (0)20 7946 0958", "NL", "+44.2079460958"),
            ("(202) 555-0100", "US", "+1.2025550100"),
            ("+39 06 6988 4857", "", "+39.0669884857"),
            ("+31.201234567", "US", "+31.201234567"),
        ] {
            assert_eq!(normalize(text, country).as_deref(), Some(expected), "{text}");
        }
        for text in ["call me", "+", "+354 12", "555 1234", "+999 1234567", "+31 20 1234567 1234567 1234567"]
        {
            assert_eq!(normalize(text, ""), None, "{text}");
        }
    }
}

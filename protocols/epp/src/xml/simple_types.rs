//! XML Schema's simple types for EPP: texts with a length, numbers, words, encoded bytes.
//!
//! The functions need the element only for their errors. Formats follow XML Schema 1.0 part 2.

use registry::{
    AddressLine, PhoneNumber,
    types::{phone_number::PhoneNumberError, value_limits::PHONE_MAX},
};
use std::{borrow::Cow, ops::RangeInclusive};

use base64::{Engine, engine::general_purpose::STANDARD};
use data_encoding::HEXLOWER_PERMISSIVE;

use super::{
    Element,
    syntax_error::{SyntaxError, clip},
    well_formed::{is_space, is_space_byte},
};

/// Collapses white space (for `token`, numbers, dates): none at the ends, and one space between words.
pub fn collapse(text: &str) -> Cow<'_, str> {
    let trimmed = text.trim_matches(is_space);
    let bytes = trimmed.as_bytes();
    let mut pairs = bytes.iter().zip(bytes.get(1..).unwrap_or_default());
    // The trimmed text ends with no space, so every space has a byte after it.
    if pairs.all(|(byte, next)| !is_space_byte(*byte) || (*byte == b' ' && *next != b' ')) {
        return Cow::Borrowed(trimmed);
    }
    let words: Vec<&str> = trimmed.split(is_space).filter(|word| !word.is_empty()).collect();
    Cow::Owned(words.join(" "))
}

/// Replaces white space (for `normalizedString`): tabs and line ends become spaces.
pub fn replace(text: &str) -> String {
    text.replace(['\t', '\n', '\r'], " ")
}

/// Parses an element of type `token`. The limits are in characters.
pub fn token(min: usize, max: usize) -> impl Fn(&Element<'_>) -> Result<String, SyntaxError> + Copy {
    move |element| element.leaf(|_, text| check_length(element, collapse(text).into_owned(), min, max))
}

/// Parses a line of a postal address with at least `min` characters. It is a `normalizedString`.
pub fn line(min: usize) -> impl Fn(&Element<'_>) -> Result<String, SyntaxError> + Copy {
    move |element| {
        element.leaf(|_, text| {
            let text = replace(text);
            let line = AddressLine::parse(&text)
                .map_err(|limit| SyntaxError::schema(element, format!("'{}' {limit}", element.local)))?;
            check_length(element, line.as_str().to_owned(), min, usize::MAX)
        })
    }
}

/// Returns `text` if its length in characters is within the limits.
///
/// # Errors
/// The error names the element and the limit.
pub fn check_length(
    element: &Element<'_>,
    text: String,
    min: usize,
    max: usize,
) -> Result<String, SyntaxError> {
    let length = text.chars().count();
    let name = element.local;
    if length < min {
        let reason = match length {
            0 => format!("'{name}' is empty"),
            _ => format!("'{name}' has {length} characters; at least {min} are required"),
        };
        Err(SyntaxError::schema(element, reason))
    } else if length > max {
        Err(SyntaxError::schema(
            element,
            format!("'{name}' has {length} characters; at most {max} are allowed"),
        ))
    } else {
        Ok(text)
    }
}

/// Parses a number in decimal digits.
///
/// # Errors
/// The text is not a number, or is outside of `range`.
pub fn uint(element: &Element<'_>, text: &str, range: RangeInclusive<u32>) -> Result<u32, SyntaxError> {
    let digits = collapse(text);
    let all_digits = !digits.is_empty() && digits.bytes().all(|byte| byte.is_ascii_digit());
    // Leading zeros are allowed ("0001"). A number that overflows is out of range anyway.
    let value = if all_digits { digits.trim_start_matches('0').parse::<u32>().ok() } else { None };
    let zero = all_digits && digits.bytes().all(|byte| byte == b'0');
    let value = if zero { Some(0) } else { value };
    value.filter(|value| range.contains(value)).ok_or_else(|| {
        let name = element.local;
        let min = range.start();
        let max = range.end();
        SyntaxError::schema(element, format!("'{name}' must be a number from {min} to {max}"))
    })
}

/// Parses an element with only a number.
pub fn number(range: RangeInclusive<u32>) -> impl Fn(&Element<'_>) -> Result<u32, SyntaxError> {
    move |element| element.leaf(|_, text| uint(element, text, range.clone()))
}

/// Parses `boolean`: `true`, `false`, `1` or `0`.
///
/// # Errors
/// It is another word.
pub fn boolean(element: &Element<'_>, text: &str) -> Result<bool, SyntaxError> {
    match &*collapse(text) {
        "true" | "1" => Ok(true),
        "false" | "0" => Ok(false),
        _ => Err(SyntaxError::schema(
            element,
            format!("'{}' has a value that is neither true nor false", element.local),
        )),
    }
}

/// Parses one of a few known words.
///
/// # Errors
/// The word is not known. The reason lists the known ones.
pub fn enumeration<T: Copy>(
    element: &Element<'_>,
    what: &str,
    text: &str,
    words: &[(&str, T)],
) -> Result<T, SyntaxError> {
    words.iter().find(|(word, _)| *word == text).map(|(_, meaning)| *meaning).ok_or_else(|| {
        let known: Vec<&str> = words.iter().map(|(word, _)| *word).collect();
        let got = clip(text);
        let known = known.join(", ");
        SyntaxError::schema(element, format!("{what} '{got}' is none of: {known}"))
    })
}

/// Parses `language` (as in RFC 3066): parts of at most eight letters or digits, joined by hyphens. The first part has
/// only letters.
pub fn language(element: &Element<'_>, text: &str) -> Result<String, SyntaxError> {
    let tag = collapse(text);
    let is_valid = tag.split('-').enumerate().all(|(nth, part)| {
        (1..=8).contains(&part.len())
            && part
                .bytes()
                .all(|b| if nth == 0 { b.is_ascii_alphabetic() } else { b.is_ascii_alphanumeric() })
    });
    if is_valid {
        Ok(tag.into_owned())
    } else {
        Err(SyntaxError::schema(element, format!("'{}' is not a language tag", clip(&tag))))
    }
}

/// Parses `roidType` of RFC 5730: up to 80 word characters, a hyphen, and up to 8 word characters.
pub fn roid(element: &Element<'_>, text: &str) -> Result<String, SyntaxError> {
    let text = collapse(text);
    let word =
        |c: char| c.is_alphanumeric() || matches!(c, '$' | '+' | '<' | '=' | '>' | '^' | '`' | '|' | '~');
    let is_valid = text.rsplit_once('-').is_some_and(|(id, suffix)| {
        (1..=80).contains(&id.chars().count())
            && id.chars().all(|c| c == '_' || word(c))
            && (1..=8).contains(&suffix.chars().count())
            && suffix.chars().all(word)
    });
    if is_valid {
        Ok(text.into_owned())
    } else {
        Err(SyntaxError::schema(element, format!("'{}' is not a repository object identifier", clip(&text))))
    }
}

/// Parses `e164StringType` of RFC 5733: `+country.number` with at most 17 characters, or empty.
pub fn e164(element: &Element<'_>, text: &str) -> Result<String, SyntaxError> {
    let text = collapse(text);
    let is_valid = text.is_empty()
        || (text.len() <= usize::from(PHONE_MAX)
            && PhoneNumber::parse(&text) != Err(PhoneNumberError::Syntax));
    if is_valid {
        Ok(text.into_owned())
    } else {
        let name = element.local;
        Err(SyntaxError::schema(
            element,
            format!("'{name}' is not a number written as +1.5551234 (RFC 5733)"),
        ))
    }
}

/// Parses `hexBinary`: pairs of hexadecimal digits, or nothing.
pub fn hex(element: &Element<'_>, text: &str) -> Result<Vec<u8>, SyntaxError> {
    let text = collapse(text);
    HEXLOWER_PERMISSIVE
        .decode(text.as_bytes())
        .map_err(|_| SyntaxError::schema(element, format!("'{}' is not hexadecimal", element.local)))
}

/// Parses `base64Binary` with at least one byte. White space is allowed between any two characters.
pub fn base64(element: &Element<'_>, text: &str) -> Result<Vec<u8>, SyntaxError> {
    let dense: String = text.chars().filter(|c| !is_space(*c)).collect();
    STANDARD
        .decode(dense)
        .ok()
        .filter(|bytes| !bytes.is_empty())
        .ok_or_else(|| SyntaxError::schema(element, format!("'{}' is not base64", element.local)))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::xml::Ns;

    fn element() -> Element<'static> {
        Element { ns: Ns::Absent, local: "e", attrs: Vec::new(), children: Vec::new(), text: "".into() }
    }

    #[test]
    fn white_space_facets() {
        assert_eq!(collapse(" a \t b\n"), "a b");
        assert_eq!(collapse("a b"), "a b");
        assert_eq!(collapse("\u{a0}a"), "\u{a0}a");
        assert_eq!(replace(" a\t\nb "), " a  b ");
    }

    #[test]
    fn lengths_count_characters() {
        assert!(check_length(&element(), "äöü".to_owned(), 3, 3).is_ok());
        assert!(check_length(&element(), "ab".to_owned(), 3, 16).is_err());
        assert!(check_length(&element(), "a".repeat(17), 3, 16).is_err());
    }

    #[test]
    fn numbers() {
        let read = |text| uint(&element(), text, 0..=65535);
        assert_eq!(read(" 00017\n").unwrap(), 17);
        assert_eq!(read("000").unwrap(), 0);
        for bad in ["", "-1", "+1", "1.5", "a", "65536", "99999999999", "1 2", "0x1"] {
            assert!(read(bad).is_err(), "{bad}");
        }
    }

    #[test]
    fn telephone_numbers() {
        let read = |text| e164(&element(), text);
        for good in ["", "+1.5551234", "+123.12345678901", "+1.12345678901234"] {
            assert!(read(good).is_ok(), "{good}");
        }
        for bad in
            ["+12345", "+1111.1", "55", "+1.", "+1.123456789012345", "+1.a", "+a.1", "+123.12345678901234"]
        {
            assert!(read(bad).is_err(), "{bad}");
        }
    }

    #[test]
    fn roids_and_languages() {
        for good in ["D1-TEST", "EXAMPLE1_2-REP", "a-b"] {
            assert!(roid(&element(), good).is_ok(), "{good}");
        }
        for bad in ["", "D1", "-REP", "D1-", "D-1-REP", "D1-REPOSITORY", "D 1-REP", "D1-RE_P"] {
            assert!(roid(&element(), bad).is_err(), "{bad}");
        }
        assert!(language(&element(), "en-GB").is_ok());
        for bad in ["", "e1", "en_GB", "en-", "abcdefghi"] {
            assert!(language(&element(), bad).is_err(), "{bad}");
        }
    }

    #[test]
    fn bytes() {
        assert_eq!(hex(&element(), " 00fF ").unwrap(), [0, 255]);
        assert_eq!(hex(&element(), "").unwrap(), [0; 0]);
        assert!(
            hex(&element(), "0").is_err() && hex(&element(), "0g").is_err() && hex(&element(), "é").is_err()
        );
        assert_eq!(base64(&element(), "A Q==").unwrap(), [1]);
        for bad in ["", "A", "AQ", "AR==", "A-==", "this is not a DNSKEY."] {
            assert!(base64(&element(), bad).is_err(), "{bad}");
        }
    }
}

//! The form of VAT numbers. Nothing here tells whether a number was issued, or to whom: only VIES knows that.

/// The countries of the European Union, and what follows their prefix. `#` is a digit, `@` a letter, `?` either.
const EU_FORMATS: [(&str, &str); 27] = [
    ("AT", "U########"),
    ("BE", "##########"),
    ("BG", "######### ##########"),
    ("CY", "########@"),
    ("CZ", "######## ######### ##########"),
    ("DE", "#########"),
    ("DK", "########"),
    ("EE", "#########"),
    ("ES", "?#######?"),
    ("FI", "########"),
    ("FR", "??#########"),
    ("GR", "#########"),
    ("HR", "###########"),
    ("HU", "########"),
    ("IE", "#?#####@ #######@@"),
    ("IT", "###########"),
    ("LT", "######### ############"),
    ("LU", "########"),
    ("LV", "###########"),
    ("MT", "########"),
    ("NL", "#########B##"),
    ("PL", "##########"),
    ("PT", "#########"),
    ("RO", "## ### #### ##### ###### ####### ######## ######### ##########"),
    ("SE", "############"),
    ("SI", "########"),
    ("SK", "##########"),
];

fn formats(country: &str) -> Option<&'static str> {
    EU_FORMATS.iter().find(|(member, _)| *member == country).map(|(_, forms)| *forms)
}

pub(super) fn is_in_eu(country: &str) -> bool {
    formats(country).is_some()
}

/// Whether this can be a VAT number of the country. Outside the European Union, the prefix (EN 16931, BR-CO-09) and a
/// digit are enough.
pub(super) fn is_well_formed(number: &str, country: &str) -> bool {
    let prefix = if country == "GR" { "EL" } else { country };
    let Some(rest) = number.strip_prefix(prefix) else { return false };
    let rest = rest.replace([' ', '.', '-'], "");
    match formats(country) {
        Some(forms) => forms.split(' ').any(|form| matches_format(&rest, form)),
        None => rest.bytes().any(|found| found.is_ascii_digit()),
    }
}

fn matches_format(text: &str, form: &str) -> bool {
    let byte_matches = |(found, pattern): (u8, u8)| match pattern {
        b'#' => found.is_ascii_digit(),
        b'@' => found.is_ascii_uppercase(),
        // old Irish numbers can have these two signs
        b'?' => matches!(found, b'0'..=b'9' | b'A'..=b'Z' | b'+' | b'*'),
        _ => found == pattern,
    };
    text.len() == form.len() && text.bytes().zip(form.bytes()).all(byte_matches)
}

//! Contacts that other registries accept and this one refuses: `--repair` changes what needs no guessing.

use super::change_notes::{Note, note};
use escrow::{ContactRecord, PhoneRecord};
use operations::{
    migration::ImportEffect::{Changed, Ignored},
    values::phone_number,
};
use registry::PhoneNumber;

/// Repairs a contact and returns what was changed.
pub fn repair(contact: &mut ContactRecord) -> Vec<Note> {
    let mut changed = Vec::new();
    let has_local = contact.postal.iter().any(|postal| postal.is_local);
    for postal in &mut contact.postal {
        if postal.name.is_empty()
            && let Some(org) = postal.org.clone()
        {
            postal.name = org;
            changed.push(note(Changed, "has no name: it gets that of its organisation"));
        }

        // The ISO 3166 code of the United Kingdom is GB.
        if postal.address.country.eq_ignore_ascii_case("UK") {
            postal.address.country = "GB".into();
            changed.push(note(Changed, "has the country UK: it becomes GB"));
        }
    }

    let is_foreign = |postal: &escrow::PostalRecord| {
        let address = &postal.address;
        let some = [&postal.org, &address.state, &address.postal_code].into_iter().flatten();
        let texts = some.chain(&address.street).chain([&postal.name, &address.city]);
        !postal.is_local && texts.into_iter().any(|text| !text.is_ascii())
    };
    if contact.postal.iter().any(is_foreign) {
        changed.push(match has_local {
            true => note(
                Ignored,
                "has non-ASCII characters in its international address: only the local one is imported",
            ),
            false => note(
                Changed,
                "has non-ASCII characters in its international address: it becomes the local one",
            ),
        });

        // A contact can have only one local address, so an existing one wins.
        contact.postal.retain(|postal| !has_local || !is_foreign(postal));
        contact
            .postal
            .iter_mut()
            .filter(|postal| is_foreign(postal))
            .for_each(|postal| postal.is_local = true);
    }

    changed
}

/// Converts telephone numbers as people write them. This needs no option, since they would be left out otherwise.
pub fn repair_phones(contact: &mut ContactRecord) -> Vec<Note> {
    let mut changed = Vec::new();
    for phone in [&mut contact.voice, &mut contact.fax] {
        let Some(old) = phone.as_ref().filter(|phone| PhoneNumber::parse(&phone.number).is_err()) else {
            continue;
        };
        let (text, extension) = split_extension(&old.number);
        let is_contradictory =
            extension.zip(old.extension.as_deref()).is_some_and(|(one, other)| one != other);

        if !text.contains('+') && !text.starts_with("00") {
            changed.push(note(Ignored, "has a telephone number without a country: it is left out"));
            *phone = None;
        } else if let Some(number) = phone_number::normalize(text, "").filter(|_| !is_contradictory) {
            changed.push(note(Changed, "has a telephone number in another form: it becomes +CC.NUMBER"));
            *phone = Some(PhoneRecord {
                number,
                extension: extension.map(str::to_owned).or(old.extension.clone()),
            });
        }
    }

    changed
}

/// Splits off an extension such as `x123`, `ext. 123` or `#123`.
fn split_extension(text: &str) -> (&str, Option<&str>) {
    let text = text.trim();
    let before = text.trim_end_matches(|c: char| c.is_ascii_digit());
    let marked = before.trim_end_matches([' ', '.', ':', '=']);
    let number = marked.trim_end_matches(|c: char| c.is_ascii_alphabetic() || c == '#');
    let is_marker = ["x", "ext", "extn", "extension", "#"]
        .iter()
        .any(|it| it.eq_ignore_ascii_case(&marked[number.len()..]));
    match &text[before.len()..] {
        digits if is_marker && !digits.is_empty() => (number.trim_end_matches([' ', ',', ';']), Some(digits)),
        _ => (text, None),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use escrow::PostalRecord;

    #[test]
    fn converts_phone_numbers_to_e164() {
        for (text, expected) in [
            ("+49 30 12345", Some("+49.3012345")),
            ("0049-30-12345", Some("+49.3012345")),
            ("+49 (0)30/12345", Some("+49.3012345")),
            ("+1 202 555 0100", Some("+1.2025550100")),
            ("+371 67 000 000", Some("+371.67000000")),
            ("030 12345", None),
            ("none", None),
            ("", None),
            ("+4", None),
        ] {
            assert_eq!(phone_number::normalize(text, "").as_deref(), expected, "{text}");
        }
    }

    #[test]
    fn an_extension_is_never_part_of_the_number() {
        let repaired = |number: &str, extension: Option<&str>| {
            let voice = Some(PhoneRecord { number: number.into(), extension: extension.map(Into::into) });
            let mut contact = ContactRecord { voice, ..ContactRecord::default() };
            repair_phones(&mut contact);
            contact.voice.map(|phone| (phone.number, phone.extension)).unwrap()
        };
        for suffix in ["x123", " x 123", ", Ext. 123", ";ext=123", " #123", " extension 123"] {
            let expected = ("+1.2025550100".into(), Some("123".into()));
            assert_eq!(repaired(&format!("+1 202 555 0100{suffix}"), None), expected, "{suffix}");
        }
        // these stay, and are left out later
        for text in
            ["+1 202 555 0100 123", "+49 30 1234 or 5678", "+49 30 1234, +49 30 5678", "+1 800 FLOWERS"]
        {
            assert_eq!(repaired(text, None), (text.into(), None));
        }
        assert_eq!(
            repaired("+1 202 555 0100 x1", Some("2")),
            ("+1 202 555 0100 x1".into(), Some("2".into()))
        );
    }

    #[test]
    fn moves_non_ascii_address_to_local_and_keeps_valid_contacts() {
        let mut good = ContactRecord {
            voice: Some(PhoneRecord { number: "+31.20".into(), extension: None }),
            ..ContactRecord::default()
        };
        let postal = |is_local, name: &str| PostalRecord {
            is_local,
            name: name.into(),
            org: None,
            address: escrow::AddressRecord::default(),
        };
        good.postal = vec![postal(false, "Ada"), postal(true, "Āda")];
        let before = good.clone();
        assert!(repair(&mut good).is_empty());
        assert!(good == before);
        let mut bad = ContactRecord { postal: vec![postal(false, "Āda")], ..ContactRecord::default() };
        assert_eq!(repair(&mut bad).len(), 1);
        assert!(bad.postal[0].is_local);
        bad.postal = vec![postal(false, "Āda"), postal(true, "Āda")];
        repair(&mut bad);
        assert_eq!(bad.postal.len(), 1);
    }
}

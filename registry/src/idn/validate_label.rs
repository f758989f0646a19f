//! Whether a TLD's tables allow a new label.

use super::{IdnState, IdnaError, table_of};
use crate::{DomainName, Refusal, RuleError, tld::Tld};
use serde::{Deserialize, Serialize};
use storage::{Read, StorageError};

const PREFIX: &str = "xn--";

/// What a client says about a new name, with EPP's extension idn-1.0.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct IdnChoice {
    /// The tag of the only table that counts.
    pub table: String,
    /// The name, or its first label, in Unicode.
    pub u_name: Option<String>,
}

/// Whether a label has the prefix of an A-label.
pub fn is_a_label(label: &str) -> bool {
    label.starts_with(PREFIX)
}

/// Decodes a lower-case A-label. `None` unless it stands for a non-ASCII text that encodes back to it.
pub fn u_label(label: &str) -> Option<String> {
    let encoded = label.strip_prefix(PREFIX)?;
    let unicode = idna::punycode::decode_to_string(encoded).filter(|unicode| !unicode.is_ascii())?;
    (idna::punycode::encode_str(&unicode)? == encoded).then_some(unicode)
}

/// Checks the label of a new name against IDNA2008 and the tables in force. An ASCII label needs no table.
///
/// # Errors
/// Which rule refuses it.
pub(crate) fn ensure_valid(
    db: &impl Read,
    tld: &Tld,
    name: &DomainName,
    choice: Option<&IdnChoice>,
) -> Result<(), RuleError> {
    let is_idn = is_a_label(name.label());
    let text = || name.to_string();
    if !is_idn && tld.policy.idn_only {
        return Err(Refusal::IdnRequired { name: text() }.into());
    }
    // below a right-to-left TLD, the Bidi rule applies to ASCII labels, too
    if choice.is_none() && (tld.policy.idn.is_empty() && !is_idn || !name.as_str().contains(PREFIX)) {
        return Ok(());
    }

    let set = IdnState::load(db, tld.id)?.active(db)?.unwrap_or_default();
    let chosen = choice.map(|choice| {
        let tables = || Vec::from_iter(set.tables.iter().map(|(table, _)| table.tag())).join(", ");
        let unknown = || Refusal::IdnTableUnknown { table: choice.table.clone(), tables: tables() };
        set.by_tag(&choice.table).ok_or_else(unknown)
    });
    let chosen = chosen.transpose()?;
    let Some((_, first)) = chosen.or(set.tables.first()) else {
        return if is_idn { Err(Refusal::IdnUnsupported { name: text() }.into()) } else { Ok(()) };
    };

    if is_idn && u_label(name.label()).is_none() {
        return Err(Refusal::FakeALabel { name: text() }.into());
    }
    let labels: Vec<_> =
        name.labels().map(|label| u_label(label).unwrap_or_else(|| label.to_owned())).collect();
    let label = labels[0].as_str();

    // tables that were compiled later know more characters
    let idna = set.tables.iter().map(|(_, table)| &table.idna).find(|idna| idna.validate(label).is_ok());
    let idna = idna.unwrap_or(&first.idna);
    ensure_same_name(name, &labels, choice)
        .and_then(|()| idna.validate(label))
        .and_then(|()| idna.validate_bidi(&labels))
        .map_err(|fault| Refusal::IdnaInvalid { name: text(), fault })?;

    let error = match chosen {
        Some((table, compiled)) => compiled.validate(label).err().map(|error| (table, error)),
        None if !is_idn || set.accepting(label, None).is_some() => None,
        None => set.first_error(label),
    };
    let Some((table, fault)) = error else { return Ok(()) };
    Err(Refusal::NotInIdnTable { name: text(), table: table.tag().into(), fault }.into())
}

/// RFC 5891 section 4.2.1. Clients send the U-label alone, or with the TLD in either form.
fn ensure_same_name(
    name: &DomainName,
    labels: &[String],
    choice: Option<&IdnChoice>,
) -> Result<(), IdnaError> {
    let Some(sent) = choice.and_then(|choice| choice.u_name.as_deref()) else { return Ok(()) };
    let sent = sent.to_ascii_lowercase();
    let is_same = match sent.split_once('.') {
        Some((label, tld)) => {
            let is_same_tld =
                tld == labels[1..].join(".") || name.parent().is_some_and(|it| it.as_str() == tld);
            label == labels[0] && is_same_tld
        }
        None => sent == labels[0],
    };
    if is_same { Ok(()) } else { Err(IdnaError::OtherULabel) }
}

/// Whether the table of a registered label makes another one an allocatable variant of it. A label without a table in
/// force, such as an ASCII one, may use any table that allows it.
pub(crate) fn is_allocatable(
    db: &impl Read,
    tld: &Tld,
    original: &str,
    candidate: &str,
) -> Result<bool, StorageError> {
    let set = IdnState::load(db, tld.id)?.active(db)?.unwrap_or_default();
    let own = table_of(db, tld, original)?.and_then(|table| set.by_tag(table.tag()));
    let [original, candidate] = [original, candidate].map(|it| u_label(it).unwrap_or_else(|| it.to_owned()));
    let mut tables = own.map_or(&set.tables[..], std::slice::from_ref).iter().map(|(_, table)| table);
    Ok(tables.any(|table| table.validate(&original).is_ok() && table.is_allocatable(&original, &candidate)))
}

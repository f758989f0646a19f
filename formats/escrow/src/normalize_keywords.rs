//! The keywords of the RFCs, however a file spells them. An unknown one stays as it is, and the registry refuses it.

use crate::{
    RecordError,
    source_report::{ObjectDiagnostics, sanitize},
};
use spreadsheet::same_word;

const STATUSES: [&str; 18] = [
    "ok",
    "linked",
    "inactive",
    "clientDeleteProhibited",
    "clientHold",
    "clientRenewProhibited",
    "clientTransferProhibited",
    "clientUpdateProhibited",
    "serverDeleteProhibited",
    "serverHold",
    "serverRenewProhibited",
    "serverTransferProhibited",
    "serverUpdateProhibited",
    "pendingCreate",
    "pendingDelete",
    "pendingRenew",
    "pendingTransfer",
    "pendingUpdate",
];

const RGP: [&str; 7] = [
    "addPeriod",
    "autoRenewPeriod",
    "renewPeriod",
    "transferPeriod",
    "redemptionPeriod",
    "pendingRestore",
    "pendingDelete",
];

const TRANSFER: [&str; 6] =
    ["pending", "clientApproved", "clientCancelled", "clientRejected", "serverApproved", "serverCancelled"];

const DISCLOSED: [&str; 9] =
    ["name_int", "name_loc", "org_int", "org_loc", "addr_int", "addr_loc", "voice", "fax", "email"];

fn find(words: &[&'static str], text: &str) -> Option<&'static str> {
    let exact = words.iter().find(|word| **word == text);
    exact.or_else(|| words.iter().find(|word| same_word(word, text))).copied()
}

fn one_of(words: &[&'static str], text: &str) -> String {
    find(words, text).unwrap_or(text).to_owned()
}

pub(crate) fn status(text: &str) -> String {
    one_of(&STATUSES, text)
}

pub(crate) fn rgp_status(text: &str) -> String {
    one_of(&RGP, text)
}

pub(crate) fn is_rgp_status(text: &str) -> bool {
    find(&RGP, text).is_some()
}

pub(crate) fn transfer_status(text: &str) -> String {
    one_of(&TRANSFER, text)
}

pub(crate) fn role(text: &str) -> String {
    one_of(&["admin", "tech", "billing"], text)
}

pub(crate) fn disclosed(text: &str) -> String {
    one_of(&DISCLOSED, text)
}

pub(crate) fn contact_kind(text: &str) -> String {
    one_of(&["natural", "legal", "sole"], text)
}

/// The items of a list in one cell.
pub(crate) fn items(text: &str) -> impl Iterator<Item = &str> {
    text.split(|c: char| c.is_whitespace() || matches!(c, ',' | ';' | '|')).filter(|item| !item.is_empty())
}

/// A list of statuses. RDAP writes one status as several words, such as `client hold`.
pub(crate) fn statuses(text: &str) -> Vec<String> {
    let of_piece = |piece: &str| match find(&STATUSES, piece) {
        Some(word) => vec![word.to_owned()],
        None => items(piece).map(status).collect(),
    };
    text.split([',', ';', '|', '\n']).filter(|piece| !piece.is_empty()).flat_map(of_piece).collect()
}

/// `ok`, `readonly` or `terminated` (RFC 9022 section 5.4.1.1). The last two suspend a registrar, so nothing is guessed.
pub(crate) fn registrar_status(text: &str, at: ObjectDiagnostics<'_>) -> Result<String, RecordError> {
    let status = match find(&["ok", "readonly", "terminated", "active", "suspended"], text) {
        Some("active") => {
            at.changed("the registrar status active is read as ok");
            "ok"
        }
        Some("suspended") => "readonly",
        Some(status) => status,
        None => return Err(RecordError::RegistrarStatus(sanitize(text))),
    };
    if status != "ok" {
        at.changed("a registrar that is readonly, suspended or terminated is imported as suspended");
    }
    Ok(status.to_owned())
}

/// Whether a postal address is in the localized form.
pub(crate) fn is_local(text: &str) -> Result<bool, RecordError> {
    let form = find(&["int", "loc"], text);
    form.map(|form| form == "loc").ok_or_else(|| RecordError::PostalType(text.into()))
}

/// `boolean` of XML Schema.
pub(crate) fn boolean(text: &str) -> Result<bool, RecordError> {
    match text.to_ascii_lowercase().as_str() {
        "1" | "true" => Ok(true),
        "0" | "false" => Ok(false),
        _ => Err(RecordError::Keyword { text: text.into(), allowed: "0, 1, false and true" }),
    }
}

/// RFC 9022 section 5.6: `withheld` names can be registered by the registry's decision, `blocked` ones never.
pub(crate) fn name_state(text: &str) -> Result<String, RecordError> {
    match find(&["withheld", "blocked", "mirrored"], text) {
        Some("withheld") => Ok("reserved".into()),
        Some("blocked") => Ok("blocked".into()),
        Some(_) => Err(RecordError::MirroredName),
        None => Err(RecordError::NameState(text.into())),
    }
}

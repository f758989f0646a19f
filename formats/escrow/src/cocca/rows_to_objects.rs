//! Turns rows into objects. An error is the reason why an object is refused.

use super::column_names::{ContactColumns, IGNORED_COLUMNS, NAME_SERVERS, ROLES};
use crate::{
    AddressRecord, ContactRecord, DomainRecord, FileLocation, PhoneRecord, PostalRecord, RecordError,
    RecordMeta, RecordTime, RegistrarRecord, RgpRecord, SourceDefaults, source_report::Diagnostics,
};
use spreadsheet::{DateOrder, TableRow, same_word};

const CLIENT_LOCK: [&str; 3] =
    ["clientDeleteProhibited", "clientTransferProhibited", "clientUpdateProhibited"];
const SERVER_LOCK: [&str; 3] =
    ["serverDeleteProhibited", "serverTransferProhibited", "serverUpdateProhibited"];

pub(super) fn required(row: &TableRow, column: &str) -> Result<String, RecordError> {
    row.value(column).map(str::to_owned).ok_or_else(|| RecordError::EmptyColumn(column.into()))
}

/// Items with commas or spaces between them.
pub(super) fn list<'r>(row: &'r TableRow, column: &str) -> impl Iterator<Item = &'r str> + use<'r> {
    row.value(column).unwrap_or_default().split([',', ' ']).filter(|item| !item.is_empty())
}

/// A name or an ID in lower case, without a final dot. U-labels stay, so that an import can report them.
pub(super) fn normalize_name(name: &str) -> String {
    name.trim_end_matches('.').to_ascii_lowercase()
}

pub(super) fn name_servers(row: &TableRow) -> impl Iterator<Item = String> + '_ {
    NAME_SERVERS.into_iter().filter_map(|column| row.value(column)).map(normalize_name)
}

pub(super) fn registrar(
    row: &TableRow,
    location: &FileLocation,
    log: &Diagnostics,
) -> Result<RegistrarRecord, RecordError> {
    for column in IGNORED_COLUMNS.into_iter().filter(|column| row.value(column).is_some()) {
        log.ignored(location, format!("the column {column} of a registrar"));
    }

    // a malformed number would keep the registrar out, with all its domains
    let phone = |column: &str| {
        let number = row.value(column)?;
        let parts = number.strip_prefix('+').and_then(|number| number.split_once('.'));
        let is_digits = |text: &str| !text.is_empty() && text.bytes().all(|byte| byte.is_ascii_digit());
        if parts.is_some_and(|(country, rest)| is_digits(country) && is_digits(rest)) {
            return Some(number.to_owned());
        }
        log.ignored(location, format!("a registrar's {column} that is not of the form +CC.NUMBER"));
        None
    };

    Ok(RegistrarRecord {
        id: required(row, "Login")?,
        name: required(row, "Name")?,
        email: row.value("E-mail").map(str::to_owned),
        phone: phone("Phone"),
        fax: phone("Fax"),
        ..RegistrarRecord::default()
    })
}

/// The contact that a role's columns describe, without its ID and registrar. `None` if they are all empty.
pub(super) fn contact(row: &TableRow, role: &ContactColumns) -> Option<ContactRecord> {
    let values = role.details.map(|column| row.value(column).map(str::to_owned));
    if values.iter().all(Option::is_none) {
        return None;
    }
    let is_local = values[..8].iter().flatten().any(|text| !text.is_ascii());
    let [name, org, street1, street2, street3, city, state, postal_code, country, voice, fax, email] = values;
    let address = AddressRecord {
        street: [street1, street2, street3].into_iter().flatten().collect(),
        city: city.unwrap_or_default(),
        state,
        postal_code,
        country: country.unwrap_or_default().to_ascii_uppercase(),
    };
    let phone = |number| PhoneRecord { number, extension: None };
    Some(ContactRecord {
        postal: vec![PostalRecord { is_local, name: name.unwrap_or_default(), org, address }],
        voice: voice.map(phone),
        fax: fax.map(phone),
        email: email.unwrap_or_default(),
        ..ContactRecord::default()
    })
}

pub(super) fn domain(
    row: &TableRow,
    defaults: &SourceDefaults,
    date_order: &dyn Fn() -> Option<DateOrder>,
    location: &FileLocation,
    log: &Diagnostics,
) -> Result<DomainRecord, RecordError> {
    let time = |column: &str| {
        let time = row.value(column).map(|text| RecordTime::from_table(text, date_order, log.at(location)));
        time.transpose().map_err(|error| error.context(column))
    };

    let name = required(row, "name")?;
    let registrar = defaults.registrar_or(row.value("registrar_id"), log.at(location));
    let mut domain = DomainRecord {
        name,
        past: RecordMeta {
            registrar: registrar.ok_or_else(|| RecordError::EmptyColumn("registrar_id".into()))?,
            created: time("create_date")?,
            ..RecordMeta::default()
        },
        expiry: time("expiry_date")?,
        hosts: name_servers(row).collect(),
        ..DomainRecord::default()
    };
    if domain.expiry.is_none() && defaults.expiry.is_none() {
        return Err(RecordError::EmptyColumn("expiry_date".into()));
    }

    for role in &ROLES {
        let mut ids = list(row, role.id).map(str::to_owned).peekable();

        // Contacts are imported by ID, so details without one would be lost.
        if ids.peek().is_none() && contact(row, role).is_some() {
            return Err(RecordError::DetailsWithoutId(role.id));
        }
        match role.contact_type {
            Some(contact_type) => domain.contacts.extend(ids.map(|id| (contact_type.to_owned(), id))),
            None => domain.registrant = row.value(role.id).map(str::to_owned),
        }
    }

    for record in
        row.value("ds").unwrap_or_default().split(['|', ';']).filter(|record| !record.trim().is_empty())
    {
        domain.add_ds(record).map_err(|error| error.context("ds"))?;
    }

    domain.past.statuses = lock_statuses(row.value("locks").unwrap_or("lock_none"))?;
    if let Some(status) = row.value("status") {
        apply_status(&mut domain, status, location, log)?;
    }
    Ok(domain)
}

fn lock_statuses(word: &str) -> Result<Vec<String>, RecordError> {
    let known: [(&str, &[[&str; 3]]); 4] = [
        ("lock_none", &[]),
        ("lock_client", &[CLIENT_LOCK]),
        ("lock_server", &[SERVER_LOCK]),
        ("lock_client_and_server", &[CLIENT_LOCK, SERVER_LOCK]),
    ];
    let (_, statuses) = known.into_iter().find(|(name, _)| same_word(name, word)).ok_or_else(|| {
        let allowed = "lock_client, lock_server, lock_client_and_server or an empty cell";
        RecordError::CoccaKeyword { text: word.into(), allowed }.context("locks")
    })?;
    Ok(statuses.iter().flatten().map(|status| (*status).to_owned()).collect())
}

/// An unknown status is refused, because the domain might be meant to stay out of the zone.
fn apply_status(
    domain: &mut DomainRecord,
    word: &str,
    location: &FileLocation,
    log: &Diagnostics,
) -> Result<(), RecordError> {
    let is = |status: &str| same_word(word, &format!("domain_status_{status}"));
    let mut delete = |stage: &str| {
        domain.past.computed.push("pendingDelete".into());
        domain.rgp.push(RgpRecord { status: stage.into(), until: None, years: None });
    };

    if is("pending_delete") {
        delete("redemptionPeriod");
        log.assumed(location, "domain_status_pending_delete is the redemption period");
    } else if is("pending_purge") {
        delete("pendingDelete");
        log.assumed(location, "domain_status_pending_purge is the period pendingDelete, without a restore");
    } else if is("excluded") {
        domain.past.statuses.push("serverHold".into());
        log.assumed(
            location,
            "domain_status_excluded is serverHold, because the export doesn't say who set it",
        );
    } else if !is("active") && !is("inactive") {
        let allowed = "domain_status_ with active, inactive, excluded, pending_delete or pending_purge";
        return Err(RecordError::CoccaKeyword { text: word.into(), allowed }.context("status"));
    }
    Ok(())
}

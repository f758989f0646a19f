//! Writes plain CSV files.

use super::{columns::columns, file_name};
use crate::{
    AddressRecord, ContactRecord, DomainRecord, DsDataRecord, HostAttrRecord, KeyDataRecord, ObjectRecord,
    PhoneRecord, RecordKind, RecordMeta, RecordTime, RegistrarRecord, error::SourceError,
    write_any_format::create,
};
use durable::FileWriter;
use spreadsheet::{CsvCell, CsvWriter};
use std::{
    collections::BTreeMap,
    io::BufWriter,
    path::{Path, PathBuf},
};

/// One open file for each kind.
pub(crate) struct PlainCsvWriter {
    folder: PathBuf,
    files: BTreeMap<RecordKind, CsvWriter<BufWriter<FileWriter>>>,
}

pub(crate) type Row = BTreeMap<&'static str, String>;

impl PlainCsvWriter {
    /// All files are written, even if there is no object for some.
    pub fn create(folder: &Path) -> Result<PlainCsvWriter, SourceError> {
        let mut files = BTreeMap::new();
        for kind in RecordKind::ALL {
            let path = folder.join(file_name(kind));
            let names: Vec<_> = columns(kind).into_iter().map(|(name, _)| name).collect();
            let writer =
                CsvWriter::export(BufWriter::new(create(&path)?), &names).map_err(SourceError::io(&path))?;
            files.insert(kind, writer);
        }
        Ok(PlainCsvWriter { folder: folder.to_owned(), files })
    }

    pub fn add(&mut self, object: &ObjectRecord) -> Result<(), SourceError> {
        let kind = object.kind();
        let row = row(object);
        let Some(writer) = self.files.get_mut(&kind) else { return Ok(()) };
        let cells =
            columns(kind).into_iter().map(|(name, _)| cell(name, row.get(name).map_or("", String::as_str)));
        writer.row(cells).map_err(|cause| SourceError::in_file(&self.folder.join(file_name(kind)), cause))
    }

    pub fn finish(self) -> Result<(), SourceError> {
        for (kind, writer) in self.files {
            let path = self.folder.join(file_name(kind));
            let out = writer.finish().map_err(SourceError::io(&path))?;
            let synced = out.into_inner().map_err(|cause| SourceError::in_file(&path, cause))?;
            synced.finish().map_err(SourceError::io(&path))?;
        }
        Ok(())
    }
}

/// A phone number begins with a plus, and programs need it so. Anything else may be free text.
fn cell<'t>(column: &str, text: &'t str) -> CsvCell<'t> {
    let is_number = |digits: &str| digits.bytes().all(|byte| byte.is_ascii_digit() || byte == b'.');
    let is_phone = matches!(column, "voice" | "fax" | "phone" | "abuse_phone");
    if is_phone && text.strip_prefix('+').is_some_and(is_number) {
        CsvCell::Plain(text)
    } else {
        CsvCell::Text(text)
    }
}

/// The cells of an object by column. Those without a value may be missing.
pub(crate) fn row(object: &ObjectRecord) -> Row {
    let mut row = Row::new();
    match object {
        ObjectRecord::Registrar(registrar) => registrar_row(&mut row, registrar),
        ObjectRecord::Reserved(reserved) => {
            row.insert("name", reserved.name.clone());
            row.insert("state", reserved.state.clone());
            put(&mut row, "price_class", reserved.class.as_ref());
            put(&mut row, "note", reserved.note.as_ref());
            time(&mut row, "created", reserved.created);
        }
        ObjectRecord::Contact(contact) => contact_row(&mut row, contact),
        ObjectRecord::Host(host) => {
            row.insert("name", host.name.clone());
            row.insert("addresses", host.addresses.join(" "));
            put_meta(&mut row, &host.past);
        }
        ObjectRecord::Domain(domain) => domain_row(&mut row, domain),
    }
    row
}

fn put(row: &mut Row, column: &'static str, value: Option<&String>) {
    row.extend(value.map(|value| (column, value.clone())));
}

fn time(row: &mut Row, column: &'static str, value: Option<RecordTime>) {
    row.extend(value.map(|value| (column, value.to_string())));
}

fn put_meta(row: &mut Row, meta: &RecordMeta) {
    put(row, "roid", meta.roid.as_ref());
    row.insert("registrar", meta.registrar.clone());
    put(row, "creator", meta.creator.as_ref());
    time(row, "created", meta.created);
    put(row, "updater", meta.updater.as_ref());
    time(row, "updated", meta.updated);
    time(row, "transferred", meta.transferred);
    row.insert("statuses", meta.statuses.join(" "));
    row.insert("computed_statuses", meta.computed.join(" "));
    let Some(transfer) = &meta.transfer else { return };
    row.insert("transfer_status", transfer.status.clone());
    row.insert("transfer_to", transfer.gaining.clone());
    row.insert("transfer_requested", transfer.requested.to_string());
    row.insert("transfer_answer_by", transfer.acting.clone());
    row.insert("transfer_answer_at", transfer.action.to_string());
    time(row, "transfer_expiry", transfer.expiry);
}

/// `names`: the columns of the three lines of street, city, state, postal code and country.
fn address(row: &mut Row, names: [&'static str; 7], address: &AddressRecord) {
    let [first, second, third, city, state, postal_code, country] = names;
    row.extend([first, second, third].into_iter().zip(address.street.iter().cloned()));
    row.insert(city, address.city.clone());
    put(row, state, address.state.as_ref());
    put(row, postal_code, address.postal_code.as_ref());
    row.insert(country, address.country.clone());
}

fn registrar_row(row: &mut Row, registrar: &RegistrarRecord) {
    row.insert("id", registrar.id.clone());
    row.insert("name", registrar.name.clone());
    row.extend(registrar.iana_id.map(|id| ("iana_id", id.to_string())));
    put(row, "status", registrar.status.as_ref());
    if let Some(location) = &registrar.address {
        address(row, ["street1", "street2", "street3", "city", "state", "postal_code", "country"], location);
    }
    put(row, "phone", registrar.phone.as_ref());
    put(row, "fax", registrar.fax.as_ref());
    put(row, "email", registrar.email.as_ref());
    put(row, "url", registrar.url.as_ref());
    put(row, "whois_server", registrar.whois_server.as_ref());
    put(row, "rdap_url", registrar.rdap_url.as_ref());
    put(row, "abuse_email", registrar.abuse_email.as_ref());
    put(row, "abuse_phone", registrar.abuse_phone.as_ref());
    time(row, "created", registrar.created);
    time(row, "updated", registrar.updated);
}

const INT: [&str; 7] =
    ["int_street1", "int_street2", "int_street3", "int_city", "int_state", "int_postal_code", "int_country"];
const LOC: [&str; 7] =
    ["loc_street1", "loc_street2", "loc_street3", "loc_city", "loc_state", "loc_postal_code", "loc_country"];

fn contact_row(row: &mut Row, contact: &ContactRecord) {
    row.insert("id", contact.id.clone());
    put_meta(row, &contact.past);

    for postal in &contact.postal {
        let (names, name, org) =
            if postal.is_local { (LOC, "loc_name", "loc_org") } else { (INT, "int_name", "int_org") };
        row.insert(name, postal.name.clone());
        put(row, org, postal.org.as_ref());
        address(row, names, &postal.address);
    }

    let mut phone = |number, extension, phone: &Option<PhoneRecord>| {
        let Some(phone) = phone else { return };
        row.insert(number, phone.number.clone());
        put(row, extension, phone.extension.as_ref());
    };
    phone("voice", "voice_extension", &contact.voice);
    phone("fax", "fax_extension", &contact.fax);
    row.insert("email", contact.email.clone());

    if let Some(disclose) = &contact.disclose {
        row.insert(if disclose.show { "show" } else { "hide" }, disclose.items.join(" "));
    }
    put(row, "kind", contact.kind.as_ref());
    put(row, "identity_type", contact.identity_type.as_ref());
    put(row, "identity_number", contact.identity_number.as_ref());
    put(row, "auth_info", contact.authinfo.as_ref());
}

fn domain_row(row: &mut Row, domain: &DomainRecord) {
    row.insert("name", domain.name.clone());
    put_meta(row, &domain.past);
    time(row, "expiry", domain.expiry);
    put(row, "registrant", domain.registrant.as_ref());
    for role in ["admin", "tech", "billing"] {
        let handles =
            domain.contacts.iter().filter(|(known, _)| known == role).map(|(_, handle)| handle.as_str());
        row.insert(role, handles.collect::<Vec<_>>().join(" "));
    }
    let servers = domain.hosts.iter().cloned().chain(domain.attributes.iter().map(HostAttrRecord::text));
    row.insert("name_servers", servers.collect::<Vec<_>>().join(" "));
    row.insert("ds", domain.ds.iter().map(DsDataRecord::text).collect::<Vec<_>>().join(" | "));
    row.insert("keys", domain.keys.iter().map(KeyDataRecord::text).collect::<Vec<_>>().join(" | "));
    let rgp = domain.rgp.iter().map(|rgp| format!("{} {}", rgp.status, rgp.text()).trim().to_owned());
    row.insert("rgp", rgp.collect::<Vec<_>>().join(" | "));
    put(row, "price_class", domain.class.as_ref());
    put(row, "auth_info", domain.authinfo.as_ref());
}

//! A table of domains as a small registry keeps it: each row also has its registrant, and its name servers in columns.

use super::{cells_by_column::Cells, columns::columns};
use crate::{
    AddressRecord, ContactRecord, PostalRecord, RecordError, RecordKind, RecordMeta, normalize_keywords,
};
use spreadsheet::{ColumnSpec, TableReader, same_word};

/// Each column of the registrant, with its other names.
const REGISTRANT: [(&str, &[&str]); 13] = [
    ("registrant_name", &["holder", "owner", "holder_name", "owner_name"]),
    (
        "registrant_org",
        &[
            "org",
            "organisation",
            "organization",
            "organisation_name",
            "organization_name",
            "registrant_organisation",
            "registrant_organization",
            "company",
            "company_name",
        ],
    ),
    (
        "registrant_street1",
        &[
            "street1",
            "street",
            "street_address",
            "address",
            "address1",
            "registrant_street",
            "registrant_address",
        ],
    ),
    ("registrant_street2", &["street2", "address2"]),
    ("registrant_street3", &["street3", "address3"]),
    ("registrant_city", &["city", "town"]),
    ("registrant_state", &["state", "province", "state/province", "region"]),
    ("registrant_postal_code", &["postal_code", "postcode", "zip", "zip_code"]),
    ("registrant_country", &["country", "country_code"]),
    (
        "registrant_voice",
        &["voice", "phone", "phone_number", "telephone", "telephone_number", "registrant_phone"],
    ),
    ("registrant_fax", &["fax", "fax_number"]),
    ("registrant_email", &["email", "email_address", "contact_email", "owner_email", "holder_email"]),
    ("registrant_kind", &[]),
];

/// Columns for one name server each, with their other names.
pub(super) const NAME_SERVERS: [(&str, &[&str]); 13] = [
    ("ns1", &["name_server1"]),
    ("ns2", &["name_server2"]),
    ("ns3", &["name_server3"]),
    ("ns4", &["name_server4"]),
    ("ns5", &["name_server5"]),
    ("ns6", &["name_server6"]),
    ("ns7", &["name_server7"]),
    ("ns8", &["name_server8"]),
    ("ns9", &["name_server9"]),
    ("ns10", &["name_server10"]),
    ("ns11", &["name_server11"]),
    ("ns12", &["name_server12"]),
    ("ns13", &["name_server13"]),
];

/// What the ambiguous columns of a sheet mean.
#[derive(Clone, Copy, Debug)]
pub(super) struct FlatSheet {
    /// `domain` if the sheet has that column, or else `name`.
    pub domain_column: &'static str,
    /// The column with the registrant's name. Without `registrant_name`, it can be `name` or `registrant`.
    pub name_column: &'static str,
    pub has_registrants: bool,
    /// Whether a table of contacts is beside it. The registrants are then there, and their columns here are unknown.
    has_contacts: bool,
}

impl FlatSheet {
    /// All columns that a flat sheet can have. None is required.
    pub fn all_columns() -> Vec<ColumnSpec> {
        FlatSheet::columns_where(None, |_| true)
    }

    /// The columns that are read from this sheet.
    pub fn columns(&self) -> Vec<ColumnSpec> {
        let is_registrants =
            |name: &str| name.starts_with("registrant_") || name == "name" && self.domain_column != "name";
        FlatSheet::columns_where(Some(self.domain_column), |name| {
            !(self.has_contacts && is_registrants(name))
        })
    }

    fn columns_where(required: Option<&str>, is_read: impl Fn(&str) -> bool) -> Vec<ColumnSpec> {
        let aliases = |name| -> &'static [&'static str] {
            match name {
                "domain" => &["domain_name"],
                "expiry" => &[
                    "expires",
                    "expiry_date",
                    "expiration",
                    "expiration_date",
                    "expires_on",
                    "valid_to",
                    "valid_until",
                    "end_date",
                    "renewal_date",
                ],
                "created" => &[
                    "registered",
                    "creation_date",
                    "registration_date",
                    "registered_on",
                    "created_on",
                    "valid_from",
                    "start_date",
                ],
                "registrar" => &["sponsor", "sponsoring_registrar"],
                _ => &[],
            }
        };
        let plain = columns(RecordKind::Domain).into_iter().map(|(name, _)| name).chain(["domain"]);
        let all = plain.map(|name| (name, aliases(name))).chain(REGISTRANT).chain(NAME_SERVERS);
        let column = |(name, aliases): (&'static str, &'static [&'static str])| {
            let is_required = required == Some(name);
            let column = if is_required { ColumnSpec::required(name) } else { ColumnSpec::optional(name) };
            column.aliases(aliases)
        };
        all.filter(|(name, _)| is_read(name)).map(column).collect()
    }

    /// Whether a header can only be that of a flat sheet. In other tables, columns such as `email` stay unknown.
    pub fn is_evident(reader: &TableReader<'_>, has_contacts: bool) -> bool {
        let is_registrants = |cell: &String| REGISTRANT.iter().any(|(name, _)| same_word(name, cell));
        let is_named = |name: &&str| reader.header().iter().any(|cell| same_word(name, cell));
        if !["name", "registrar", "expiry"].iter().all(is_named) {
            return true;
        }

        // A complete table that refers to contacts is read as in earlier releases, whatever else it has.
        let has_handles = has_contacts || is_named(&"registrant");
        !has_handles && reader.header().iter().any(is_registrants)
    }

    pub fn from_header(reader: &TableReader<'_>, has_contacts: bool) -> FlatSheet {
        let has_details = REGISTRANT.iter().any(|(name, _)| reader.has(name));
        let name_column = if reader.has("registrant_name") {
            "registrant_name"
        } else if reader.has("domain") && reader.has("name") {
            "name"
        } else if reader.has("registrant") && has_details {
            "registrant"
        } else {
            "registrant_name"
        };
        FlatSheet {
            domain_column: if reader.has("domain") { "domain" } else { "name" },
            name_column,
            has_registrants: !has_contacts && (has_details || reader.has(name_column)),
            has_contacts,
        }
    }

    /// The registrant of a row, without a handle. `None` if its cells are all empty.
    pub fn registrant(&self, row: &Cells<'_>) -> Result<Option<ContactRecord>, RecordError> {
        if !self.has_registrants {
            return Ok(None);
        }
        let name = row.text(self.name_column);
        if name.is_none() && REGISTRANT.iter().all(|(column, _)| row.row.value(column).is_none()) {
            return Ok(None);
        }
        if self.name_column != "registrant" && row.get("registrant").is_some() {
            return Err(RecordError::HandleAndDetails);
        }
        if self.name_column != "registrant_name" {
            row.at.assumed(format!("the column {} has the registrant's name", self.name_column));
        }

        let org = row.get("registrant_org");
        if name.is_none() && org.is_some() {
            row.at.assumed("a registrant without a name gets that of its organisation");
        }
        let name = name.or_else(|| org.clone()).unwrap_or_default();

        let mut address = row.address("registrant_").unwrap_or_default();
        address.country.make_ascii_uppercase();
        // One cell often has the whole street address, on several lines.
        let lines = address.street.iter().flat_map(|cell| cell.lines()).map(str::trim);
        address.street = lines.filter(|line| !line.is_empty()).map(str::to_owned).collect();

        // The row's domain has the notice about a default, or the error if there is none.
        let registrar = row.row.value("registrar").or(row.defaults.registrar.as_deref()).unwrap_or_default();
        let is_local = !is_ascii(&name, org.as_deref(), &address);
        Ok(Some(ContactRecord {
            past: RecordMeta { registrar: registrar.to_owned(), ..RecordMeta::default() },
            postal: vec![PostalRecord { is_local, name, org, address }],
            voice: row.phone("registrant_voice", "")?,
            fax: row.phone("registrant_fax", "")?,
            email: row.get("registrant_email").unwrap_or_default(),
            kind: row.get("registrant_kind").map(|kind| normalize_keywords::contact_kind(&kind)),
            ..ContactRecord::default()
        }))
    }
}

/// Only then can they be the international form (RFC 5733 section 2.3).
fn is_ascii(name: &str, org: Option<&str>, address: &AddressRecord) -> bool {
    let optional = [org, address.state.as_deref(), address.postal_code.as_deref()].into_iter().flatten();
    let street = address.street.iter().map(String::as_str);
    optional.chain(street).chain([name, &address.city]).all(str::is_ascii)
}

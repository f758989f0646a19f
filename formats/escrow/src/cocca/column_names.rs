//! The columns of CoCCA's exports.

use spreadsheet::{ColumnSpec, TableLayout};
use words::words;

/// The columns of one of a domain's contacts.
pub(super) struct ContactColumns {
    /// `None` for the registrant.
    pub contact_type: Option<&'static str>,
    /// One ID, or several with commas between them.
    pub id: &'static str,
    /// In the order of the macro `role`.
    pub details: [&'static str; 12],
}

macro_rules! role {
    ($contact_type:expr, $prefix:literal) => {
        role!($contact_type, $prefix: name organisation address_1 address_2 address_3 city state_province postalcode
            countrycode phone fax email)
    };
    ($contact_type:expr, $prefix:literal: $($column:ident)+) => {
        ContactColumns {
            contact_type: $contact_type,
            id: concat!($prefix, "_contact_id"),
            details: [$(concat!($prefix, "_", stringify!($column))),+],
        }
    };
}

pub(super) const ROLES: [ContactColumns; 4] = [
    role!(None, "registrant"),
    role!(Some("admin"), "admin"),
    role!(Some("tech"), "technical"),
    role!(Some("billing"), "billing"),
];

pub(super) const NAME_SERVERS: [&str; 13] = [
    "NameServer_1",
    "NameServer_2",
    "NameServer_3",
    "NameServer_4",
    "NameServer_5",
    "NameServer_6",
    "NameServer_7",
    "NameServer_8",
    "NameServer_9",
    "NameServer_10",
    "NameServer_11",
    "NameServer_12",
    "NameServer_13",
];

/// Columns of `Clients.csv` that a registrar has no field for. `AddressRecord` is free text, without a city of its own.
pub(super) const IGNORED_COLUMNS: [&str; 7] = [
    "ROID",
    "Address",
    "Country",
    "Billing Contact",
    "Billing E-mail",
    "Technical Contact",
    "Technical E-mail",
];

words! {
    /// The files of an export.
    /// Its word is the name of its file.
    pub(super) enum CoccaTable {
        Clients = "Clients.csv",
        Domains = "Domains.csv",
        /// CoCCA exports no addresses of hosts, so the operator writes this one.
        Hosts = "Hosts.csv",
    }
}

impl CoccaTable {
    pub fn layout(self) -> TableLayout {
        let (required, optional): (&[&str], Vec<&str>) = match self {
            CoccaTable::Clients => {
                (&["Login", "Name"], ["E-mail", "Phone", "Fax"].into_iter().chain(IGNORED_COLUMNS).collect())
            }
            CoccaTable::Hosts => (&["name", "addresses"], Vec::new()),
            CoccaTable::Domains => {
                let contacts = ROLES.iter().flat_map(|role| role.details.into_iter().chain([role.id]));
                let own = ["create_date", "status", "locks", "ds"].into_iter();
                (&["name", "registrar_id", "expiry_date"], own.chain(NAME_SERVERS).chain(contacts).collect())
            }
        };
        let optional = optional.into_iter().map(|name| match name {
            "technical_contact_id" => ColumnSpec::optional(name).aliases(&["tech_contact_id"]),
            _ => ColumnSpec::optional(name),
        });
        let columns: Vec<_> = required.iter().copied().map(ColumnSpec::required).chain(optional).collect();
        TableLayout::new(columns).ignore_unknown_columns().nulls()
    }
}

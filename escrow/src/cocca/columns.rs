//! The columns of CoCCA's exports.

use table::{Column, Layout};

/// The columns of one of a domain's contacts.
pub(super) struct Role {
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
        Role {
            contact_type: $contact_type,
            id: concat!($prefix, "_contact_id"),
            details: [$(concat!($prefix, "_", stringify!($column))),+],
        }
    };
}

pub(super) const ROLES: [Role; 4] = [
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

/// Columns of `Clients.csv` that a registrar has no place for. `Address` is free text, without a city of its own.
pub(super) const NOT_KEPT: [&str; 7] = [
    "ROID",
    "Address",
    "Country",
    "Billing Contact",
    "Billing E-mail",
    "Technical Contact",
    "Technical E-mail",
];

/// The files of an export.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Table {
    Clients,
    Domains,
    /// CoCCA exports no addresses of hosts, so the operator writes this one.
    Hosts,
}

impl Table {
    pub const ALL: [Table; 3] = [Table::Clients, Table::Domains, Table::Hosts];

    pub fn file_name(self) -> &'static str {
        match self {
            Table::Clients => "Clients.csv",
            Table::Domains => "Domains.csv",
            Table::Hosts => "Hosts.csv",
        }
    }

    pub fn layout(self) -> Layout {
        let (required, optional): (&[&str], Vec<&str>) = match self {
            Table::Clients => {
                (&["Login", "Name"], ["E-mail", "Phone", "Fax"].into_iter().chain(NOT_KEPT).collect())
            }
            Table::Hosts => (&["name", "addresses"], Vec::new()),
            Table::Domains => {
                let contacts = ROLES.iter().flat_map(|role| role.details.into_iter().chain([role.id]));
                let own = ["create_date", "status", "locks", "ds"].into_iter();
                (&["name", "registrar_id", "expiry_date"], own.chain(NAME_SERVERS).chain(contacts).collect())
            }
        };
        let optional = optional.into_iter().map(|name| match name {
            "technical_contact_id" => Column::optional(name).aliases(&["tech_contact_id"]),
            _ => Column::optional(name),
        });
        let columns: Vec<_> = required.iter().copied().map(Column::required).chain(optional).collect();
        Layout::new(columns).ignore_unknown_columns().nulls()
    }
}

//! Assembles the objects of a deposit from its CSV files. Rows can come in any order, so details such as statuses and
//! contacts are kept in memory, for one kind of object at a time.

use super::{objects::state, tables::Table};
use crate::{
    Address, Attribute, Contact, Disclose, Domain, Ds, Host, Key, Kind, Object, Past, Phone, Postal,
    Registrar, Reserved, Rgp, Time, Transfer, csv_rows::Rows, source::Found, trouble::Trouble,
};
use csv::StringRecord;
use std::collections::HashMap;

/// One record, with the names of its fields.
struct Row<'t> {
    table: &'t Table,
    record: &'t StringRecord,
}

impl Row<'_> {
    /// The value of a field; `None`: it is empty, or the file does not have it.
    fn get(&self, field: &str) -> Option<String> {
        let place = self.table.fields.iter().position(|known| known == field)?;
        self.record.get(place).map(str::trim).filter(|value| !value.is_empty()).map(str::to_owned)
    }

    fn needed(&self, field: &str) -> Result<String, String> {
        self.get(field).ok_or_else(|| format!("the field {field} is missing or empty"))
    }

    fn time(&self, field: &str) -> Result<Option<Time>, String> {
        let Some(text) = self.get(field) else { return Ok(None) };
        let bad = || format!("{field} {text:?} is not an instant such as 2026-01-31T12:00:00Z");
        Time::parse(&text).map(Some).ok_or_else(bad)
    }

    fn number<T: std::str::FromStr>(&self, field: &str) -> Result<T, String> {
        let text = self.needed(field)?;
        text.parse().map_err(|_| format!("{field} {text:?} is not a number in the allowed range"))
    }

    fn is_set(&self, field: &str) -> bool {
        matches!(self.get(field).as_deref(), Some("1" | "true"))
    }

    fn past(&self) -> Result<Past, String> {
        Ok(Past {
            roid: Some(self.needed("rdeCsv:fRoid")?),
            registrar: self.needed("rdeCsv:fClID")?,
            creator: self.get("rdeCsv:fCrRr"),
            created: self.time("rdeCsv:fCrDate")?,
            updater: self.get("rdeCsv:fUpRr"),
            updated: self.time("rdeCsv:fUpDate")?,
            transferred: self.time("rdeCsv:fTrDate")?,
            ..Past::default()
        })
    }

    fn transfer(&self) -> Result<Transfer, String> {
        let needs = |field: &str| self.time(field)?.ok_or_else(|| format!("a transfer without {field}"));
        Ok(Transfer {
            status: self.needed("rdeCsv:fTrStatus")?,
            gaining: self.needed("rdeCsv:fReRr")?,
            requested: needs("rdeCsv:fReDate")?,
            acting: self.needed("rdeCsv:fAcRr")?,
            action: needs("rdeCsv:fAcDate")?,
            expiry: self.time("rdeCsv:fExDate")?,
        })
    }

    fn address(&self) -> Address {
        let street = (0..3).filter_map(|line| self.get(&format!("csvContact:fStreet {line}")));
        Address {
            street: street.collect(),
            city: self.get("csvContact:fCity").unwrap_or_default(),
            state: self.get("csvContact:fSp"),
            postal_code: self.get("csvContact:fPc"),
            country: self.get("csvContact:fCc").unwrap_or_default(),
        }
    }

    fn phone(&self, number: &str, extension: &str) -> Option<Phone> {
        Some(Phone { number: self.get(number)?, extension: self.get(extension) })
    }
}

/// The records of one name, by the object to which they belong.
struct Parts<'t> {
    tables: Vec<&'t Table>,
    of: HashMap<Box<str>, Vec<(usize, StringRecord)>>,
}

impl<'t> Parts<'t> {
    fn load(all: &'t [Table], name: &str) -> Result<Parts<'t>, Trouble> {
        let tables: Vec<&Table> = all.iter().filter(|table| table.name == name).collect();
        let mut of: HashMap<Box<str>, Vec<_>> = HashMap::new();
        for (n, table) in tables.iter().enumerate() {
            for file in &table.files {
                let mut rows = Rows::open(file, table.separator)?;
                let mut record = StringRecord::new();
                while rows.next(&mut record)?.is_some() {
                    let parent = record.get(table.parent).unwrap_or_default().trim().to_ascii_lowercase();
                    of.entry(parent.into()).or_default().push((n, record.clone()));
                }
            }
        }
        Ok(Parts { tables, of })
    }

    /// The records of an object, by its name or its ROID.
    fn rows<'p>(&'p self, names: &[&str]) -> std::vec::IntoIter<Row<'p>> {
        let found = names.iter().filter_map(|name| self.of.get(name.to_ascii_lowercase().as_str()));
        found
            .flatten()
            .map(|(n, record)| Row { table: self.tables[*n], record })
            .collect::<Vec<_>>()
            .into_iter()
    }
}

/// Reads all objects of a kind.
pub(super) fn read<E: From<Trouble>>(
    all: &[Table],
    kind: Kind,
    each: &mut dyn FnMut(Found) -> Result<(), E>,
) -> Result<(), E> {
    let name = match kind {
        Kind::Registrar => "registrar",
        Kind::Reserved => "NNDN",
        Kind::Contact => "contact",
        Kind::Host => "host",
        Kind::Domain => "domain",
    };
    let parts = Assembly::load(all, kind)?;
    for table in all.iter().filter(|table| table.name == name) {
        for file in &table.files {
            let mut rows = Rows::open(file, table.separator)?;
            let mut record = StringRecord::new();
            while let Some(place) = rows.next(&mut record)? {
                let object = parts.object(kind, &Row { table, record: &record });
                each(Found { place, kind, object })?;
            }
        }
    }
    Ok(())
}

/// What belongs to the objects of one kind. Lists that this kind doesn't have are empty.
struct Assembly<'t> {
    statuses: Parts<'t>,
    transfers: Parts<'t>,
    /// Contacts of domains, postal data of contacts, addresses of hosts.
    links: Parts<'t>,
    disclose: Parts<'t>,
    servers: Parts<'t>,
    glue: Parts<'t>,
    dnssec: Parts<'t>,
    /// Names of hosts by ROID.
    hosts: HashMap<String, String>,
}

impl<'t> Assembly<'t> {
    fn load(all: &'t [Table], kind: Kind) -> Result<Assembly<'t>, Trouble> {
        let load = |of: Kind, name: &str| Parts::load(if kind == of { all } else { &[] }, name);
        let (domains, contacts) =
            (|name: &str| load(Kind::Domain, name), |name: &str| load(Kind::Contact, name));
        let links = match kind {
            Kind::Contact => "contactPostal",
            Kind::Host => "hostAddresses",
            _ => "domainContacts",
        };
        let mut hosts = HashMap::new();
        let by_roid = |table: &&Table| {
            table.name == "domainNameServers" && table.fields.iter().any(|f| f == "rdeCsv:fRoid")
        };
        if kind == Kind::Domain && all.iter().any(|table| by_roid(&table)) {
            read::<Trouble>(all, Kind::Host, &mut |found| {
                if let Ok(Object::Host(host)) = found.object {
                    hosts.insert(host.past.roid.unwrap_or_default(), host.name);
                }
                Ok(())
            })?;
        }
        Ok(Assembly {
            statuses: Parts::load(all, &format!("{kind}Statuses"))?,
            transfers: Parts::load(all, &format!("{kind}Transfer"))?,
            links: Parts::load(all, links)?,
            disclose: contacts("contactDisclose")?,
            servers: domains("domainNameServers")?,
            glue: domains("domainNameServersAddresses")?,
            dnssec: domains("dnssec")?,
            hosts,
        })
    }

    fn object(&self, kind: Kind, row: &Row<'_>) -> Result<Object, String> {
        Ok(match kind {
            Kind::Registrar => Object::Registrar(Box::new(registrar(row)?)),
            Kind::Reserved => Object::Reserved(Reserved {
                name: row.needed("csvNNDN:fAName")?,
                state: state(&row.needed("csvNNDN:fNameState")?)?,
                created: row.time("rdeCsv:fCrDate")?,
                ..Reserved::default()
            }),
            Kind::Contact => Object::Contact(Box::new(self.contact(row)?)),
            Kind::Host => Object::Host(Box::new(self.host(row)?)),
            Kind::Domain => Object::Domain(Box::new(self.domain(row)?)),
        })
    }

    /// `field`: the one that has the status.
    fn past(&self, row: &Row<'_>, names: &[&str], field: &str) -> Result<Past, String> {
        let mut past = row.past()?;
        for status in self.statuses.rows(names) {
            if let Some(word) = status.get(field) {
                past.add_status(&word, &status.get("rdeCsv:fStatusDescription").unwrap_or_default());
            }
        }
        past.transfer = self.transfers.rows(names).next().map(|row| row.transfer()).transpose()?;
        Ok(past)
    }

    fn host(&self, row: &Row<'_>) -> Result<Host, String> {
        let name = row.needed("csvHost:fName")?;
        let roid = row.needed("rdeCsv:fRoid")?;
        let names = [name.as_str(), roid.as_str()];
        let past = self.past(row, &names, "csvHost:fStatus")?;
        let addresses = self.links.rows(&names).filter_map(|row| row.get("csvHost:fAddr")).collect();
        Ok(Host { name, past, addresses })
    }

    fn contact(&self, row: &Row<'_>) -> Result<Contact, String> {
        let id = row.needed("csvContact:fId")?;
        let postal = |row: Row<'_>| {
            Ok(Postal {
                is_local: match row.needed("csvContact:fPostalType")?.as_str() {
                    "int" => false,
                    "loc" => true,
                    other => return Err(format!("the postal type {other:?} is neither int nor loc")),
                },
                name: row.get("csvContact:fName").unwrap_or_default(),
                org: row.get("csvContact:fOrg"),
                address: row.address(),
            })
        };
        Ok(Contact {
            past: self.past(row, &[&id], "csvContact:fStatus")?,
            postal: self.links.rows(&[&id]).map(postal).collect::<Result<_, String>>()?,
            voice: row.phone("csvContact:fVoice", "csvContact:fVoiceExt"),
            fax: row.phone("csvContact:fFax", "csvContact:fFaxExt"),
            email: row.get("csvContact:fEmail").unwrap_or_default(),
            disclose: self.disclose.rows(&[&id]).next().map(|row| disclose(&row)),
            kind: None,
            authinfo: None,
            id,
        })
    }

    fn domain(&self, row: &Row<'_>) -> Result<Domain, String> {
        let name = row.needed("csvDomain:fName")?;
        let own: &[&str] = &[&name];
        let contact =
            |row: Row<'_>| Ok((row.needed("csvDomain:fContactType")?, row.needed("csvContact:fId")?));
        let mut domain = Domain {
            past: self.past(row, own, "csvDomain:fStatus")?,
            expiry: row.time("rdeCsv:fExDate")?,
            registrant: row.get("rdeCsv:fRegistrant"),
            contacts: self.links.rows(own).map(contact).collect::<Result<_, String>>()?,
            ..Domain::default()
        };
        for status in self.statuses.rows(own) {
            if let Some(word) = status.get("csvDomain:fRgpStatus") {
                domain
                    .rgp
                    .push(Rgp::parse(&word, &status.get("rdeCsv:fStatusDescription").unwrap_or_default()));
            }
        }
        for server in self.servers.rows(own) {
            let by_roid = || self.hosts.get(&server.get("rdeCsv:fRoid")?).cloned();
            let unknown = || "a name server without a name, or with the ROID of no host".to_owned();
            domain.hosts.push(server.get("csvHost:fName").or_else(by_roid).ok_or_else(unknown)?);
        }
        for row in self.glue.rows(own) {
            let (name, address) = (row.needed("csvHost:fName")?, row.get("csvHost:fAddr"));
            match domain.attributes.iter_mut().find(|server| server.name == name) {
                Some(server) => server.addresses.extend(address),
                None => domain.attributes.push(Attribute { name, addresses: address.into_iter().collect() }),
            }
        }
        for row in self.dnssec.rows(own) {
            if row.get("csvDomain:fPubKey").is_some() {
                domain.keys.push(key(&row)?);
            } else {
                domain.ds.push(ds(&row)?);
            }
        }
        Ok(Domain { name, ..domain })
    }
}

fn ds(row: &Row<'_>) -> Result<Ds, String> {
    Ok(Ds {
        key_tag: row.number("csvDomain:fKeyTag")?,
        algorithm: row.number("csvDomain:fDsAlg")?,
        digest_type: row.number("csvDomain:fDigestType")?,
        digest: row.needed("csvDomain:fDigest")?.to_ascii_uppercase(),
    })
}

fn key(row: &Row<'_>) -> Result<Key, String> {
    Ok(Key {
        flags: row.number("csvDomain:fFlags")?,
        protocol: row.number("csvDomain:fProtocol")?,
        algorithm: row.number("csvDomain:fKeyAlg")?,
        key: row.needed("csvDomain:fPubKey")?.split_whitespace().collect(),
    })
}

/// The fields of `contactDisclose` and the elements that they stand for.
pub(super) const DISCLOSED: [(&str, &str); 9] = [
    ("csvContact:fDiscloseNameLoc", "name_loc"),
    ("csvContact:fDiscloseNameInt", "name_int"),
    ("csvContact:fDiscloseOrgLoc", "org_loc"),
    ("csvContact:fDiscloseOrgInt", "org_int"),
    ("csvContact:fDiscloseAddrLoc", "addr_loc"),
    ("csvContact:fDiscloseAddrInt", "addr_int"),
    ("csvContact:fDiscloseVoice", "voice"),
    ("csvContact:fDiscloseFax", "fax"),
    ("csvContact:fDiscloseEmail", "email"),
];

fn disclose(row: &Row<'_>) -> Disclose {
    let items = DISCLOSED.iter().filter(|(field, _)| row.is_set(field)).map(|(_, item)| (*item).to_owned());
    Disclose { show: row.is_set("csvContact:fDiscloseFlag"), items: items.collect() }
}

fn registrar(row: &Row<'_>) -> Result<Registrar, String> {
    Ok(Registrar {
        id: row.needed("csvRegistrar:fId")?,
        name: row.needed("csvRegistrar:fName")?,
        iana_id: row.get("csvRegistrar:fGurid").map(|_| row.number("csvRegistrar:fGurid")).transpose()?,
        status: row.get("csvRegistrar:fStatus"),
        address: row.get("csvContact:fCity").map(|_| row.address()),
        phone: row.get("csvContact:fVoice"),
        fax: row.get("csvContact:fFax"),
        email: row.get("csvContact:fEmail"),
        url: row.get("rdeCsv:fUrl"),
        whois_server: row.get("csvRegistrar:fWhoisUrl"),
        created: row.time("rdeCsv:fCrDate")?,
        updated: row.time("rdeCsv:fUpDate")?,
        ..Registrar::default()
    })
}

//! The objects of RFC 9022's CSV model.

use super::{DISCLOSED, KEY_BESIDE_DS, records::Row};
use crate::{
    Address, Attribute, Contact, Disclose, Domain, Ds, Host, Key, Kind, Object, Past, Phone, Postal,
    Registrar, Reserved, Rgp, Transfer,
    audit::{At, Log},
    common::FROM_DATES,
    words,
};
use std::collections::{BTreeMap, HashMap};

const GURID: &str = "csvRegistrar:fGurid";

/// The rows of one object.
pub(super) struct Assembly<'a, 't> {
    pub row: &'a Row<'t>,
    pub children: &'a [&'a Row<'t>],
    /// Names by ROID. An empty one stands for several.
    pub hosts: &'a HashMap<String, String>,
    /// Handles by IANA ID. An empty one stands for several.
    pub registrars: &'a BTreeMap<u32, String>,
    pub log: &'a Log,
    pub at: At<'a>,
}

impl<'t> Assembly<'_, 't> {
    pub fn object(&self, kind: Kind) -> Result<Object, String> {
        let row = self.row;
        row.check_width()?;
        for child in self.children {
            child.check_width().map_err(|error| format!("{}: {error}", child.place()))?;
        }
        Ok(match kind {
            Kind::Registrar => Object::Registrar(Box::new(self.registrar()?)),
            Kind::Reserved => Object::Reserved(Reserved {
                name: row.needed("csvNNDN:fAName")?,
                state: words::name_state(&row.needed("csvNNDN:fNameState")?)?,
                created: row.time("rdeCsv:fCrDate", self.at)?,
                ..Reserved::default()
            }),
            Kind::Contact => Object::Contact(Box::new(self.contact()?)),
            Kind::Host => Object::Host(Box::new(Host {
                name: row.needed("csvHost:fName")?,
                past: self.past("hostStatuses", "csvHost:fStatus")?,
                addresses: self.each("hostAddresses", |row| row.needed("csvHost:fAddr"))?,
            })),
            Kind::Domain => Object::Domain(Box::new(self.domain()?)),
        })
    }

    /// Reads the object's rows in a table. An error names the row.
    fn each<T>(
        &self,
        table: &str,
        mut read: impl FnMut(&Row<'t>) -> Result<T, String>,
    ) -> Result<Vec<T>, String> {
        let rows = self.children.iter().filter(|row| row.table.is(table));
        rows.map(|row| read(row).map_err(|error| format!("{}: {error}", row.place()))).collect()
    }

    /// The handle in `field`, or else that of the registrar with the row's IANA ID.
    fn handle(&self, field: &str) -> Result<String, String> {
        let id = self.row.get(GURID).map(|_| self.row.number::<u32>(GURID)).transpose()?;
        let (None, Some(id)) = (self.row.get(field), id) else { return self.row.needed(field) };
        match self.registrars.get(&id) {
            Some(handle) if handle.is_empty() => {
                Err(format!("several registrars have the IANA ID {id}: add the field {field}"))
            }
            Some(handle) => {
                self.at.assumed("a registrar that is named by IANA ID alone is the one with that ID");
                Ok(handle.clone())
            }
            None => {
                self.at.assumed("a new registrar that is named by IANA ID alone gets the handle iana-ID");
                Ok(format!("iana-{id}"))
            }
        }
    }

    /// `field`: the one that has the status.
    fn past(&self, statuses: &str, field: &str) -> Result<Past, String> {
        let (row, at) = (self.row, self.at);
        let mut past = Past {
            roid: Some(row.needed("rdeCsv:fRoid")?),
            registrar: self.handle("rdeCsv:fClID")?,
            creator: row.get("rdeCsv:fCrRr"),
            created: row.time("rdeCsv:fCrDate", at)?,
            updater: row.get("rdeCsv:fUpRr"),
            updated: row.time("rdeCsv:fUpDate", at)?,
            transferred: row.time("rdeCsv:fTrDate", at)?,
            ..Past::default()
        };
        self.each(statuses, |row| {
            let text = row.get("rdeCsv:fStatusDescription").unwrap_or_default();
            match (
                row.get(field),
                row.table.is("domainStatuses") && row.get("csvDomain:fRgpStatus").is_some(),
            ) {
                // the rest of the description belongs to the grace period
                (Some(word), true) => past.add_status(&word, text.split("; ").next().unwrap_or_default()),
                // as 0.2.0 wrote a grace period
                (None, true) => {}
                (_, false) => past.add_described(&row.needed(field)?, &text, at),
            }
            Ok(())
        })?;
        Ok(past)
    }

    /// The most recent one.
    fn transfer(&self, table: &str) -> Result<Option<Transfer>, String> {
        let transfers = self.each(table, |row| {
            let needs =
                |field| row.time(field, self.at)?.ok_or_else(|| format!("a transfer without {field}"));
            Ok(Transfer {
                status: words::transfer_status(&row.needed("rdeCsv:fTrStatus")?),
                gaining: row.needed("rdeCsv:fReRr")?,
                requested: needs("rdeCsv:fReDate")?,
                acting: row.needed("rdeCsv:fAcRr")?,
                action: needs("rdeCsv:fAcDate")?,
                expiry: row.time("rdeCsv:fExDate", self.at)?,
            })
        })?;
        if transfers.len() > 1 {
            self.at.ignored("transfers before an object's most recent one");
        }
        Ok(transfers.into_iter().max_by_key(|transfer| transfer.requested))
    }

    fn contact(&self) -> Result<Contact, String> {
        let row = self.row;
        let postal = |row: &Row<'_>| {
            Ok(Postal {
                is_local: words::is_local(&row.needed("csvContact:fPostalType")?)?,
                name: row.line("csvContact:fName").unwrap_or_default(),
                org: row.line("csvContact:fOrg"),
                address: address(row),
            })
        };
        let phone =
            |number, extension| Some(Phone { number: row.get(number)?, extension: row.get(extension) });
        let mut preferences = self.each("contactDisclose", disclose)?.into_iter().flatten();
        let disclose = preferences.next();
        if preferences.next().is_some() {
            return Err("it has several rows in contactDisclose: keep one".into());
        }
        let past = self.past("contactStatuses", "csvContact:fStatus")?;
        Ok(Contact {
            id: row.needed("csvContact:fId")?,
            past: Past { transfer: self.transfer("contactTransfer")?, ..past },
            postal: self.each("contactPostal", postal)?,
            voice: phone("csvContact:fVoice", "csvContact:fVoiceExt"),
            fax: phone("csvContact:fFax", "csvContact:fFaxExt"),
            email: row.get("csvContact:fEmail").unwrap_or_default(),
            disclose,
            kind: None,
            authinfo: None,
        })
    }

    fn domain(&self) -> Result<Domain, String> {
        let contact = |row: &Row<'_>| {
            Ok((words::role(&row.needed("csvDomain:fContactType")?), row.needed("csvContact:fId")?))
        };
        let host = |row: &Row<'_>| {
            let by_roid = row.get("rdeCsv:fRoid").and_then(|roid| self.hosts.get(&roid).cloned());
            let unknown =
                || "a name server without a name, or with a ROID that no host or several have".to_owned();
            row.get("csvHost:fName").or(by_roid.filter(|name| !name.is_empty())).ok_or_else(unknown)
        };
        let rgp = |row: &Row<'_>| {
            let text = row.get("rdeCsv:fStatusDescription").unwrap_or_default();
            let text =
                text.strip_prefix(FROM_DATES).map_or(text.as_str(), |rest| rest.trim_start_matches("; "));
            row.get("csvDomain:fRgpStatus").map(|word| Rgp::of_deposit(&word, text, self.at)).transpose()
        };
        let past = self.past("domainStatuses", "csvDomain:fStatus")?;
        let mut domain = Domain {
            name: self.row.needed("csvDomain:fName")?,
            past: Past { transfer: self.transfer("domainTransfer")?, ..past },
            expiry: self.row.time("rdeCsv:fExDate", self.at)?,
            registrant: self.row.get("rdeCsv:fRegistrant"),
            contacts: self.each("domainContacts", contact)?,
            hosts: self.each("domainNameServers", host)?,
            rgp: self.each("domainStatuses", rgp)?.into_iter().flatten().collect(),
            ..Domain::default()
        };
        // a period can stand beside each status, and a host can be named both by name and by ROID
        dedup(&mut domain.rgp, |rgp| (rgp.status.clone(), rgp.until, rgp.years), |rgp| rgp.until.is_none());
        dedup(&mut domain.hosts, Clone::clone, |_| true);
        self.each("domainNameServersAddresses", |row| {
            let (name, address) = (row.needed("csvHost:fName")?, row.get("csvHost:fAddr"));
            match domain.attributes.iter_mut().find(|server| server.name.eq_ignore_ascii_case(&name)) {
                Some(server) => server.addresses.extend(address),
                None => domain.attributes.push(Attribute { name, addresses: address.into_iter().collect() }),
            }
            Ok(())
        })?;
        self.each("dnssec", |row| {
            let has_key = row.get("csvDomain:fPubKey").is_some();
            if has_key && row.get("csvDomain:fDigest").is_none() {
                domain.keys.push(key(row)?);
                return Ok(());
            }
            domain.ds.push(ds(row)?);
            if has_key {
                row.leave_rest(KEY_BESIDE_DS, self.log);
            }
            Ok(())
        })?;
        domain.unify_name_servers(self.at);
        Ok(domain)
    }

    fn registrar(&self) -> Result<Registrar, String> {
        let (row, at) = (self.row, self.at);
        Ok(Registrar {
            id: self.handle("csvRegistrar:fId")?,
            name: row.line("csvRegistrar:fName").ok_or("the field csvRegistrar:fName is missing or empty")?,
            iana_id: row.get(GURID).map(|_| row.number(GURID)).transpose()?,
            status: row
                .get("csvRegistrar:fStatus")
                .map(|text| words::registrar_status(&text, at))
                .transpose()?,
            address: Some(address(row)).filter(|address| *address != Address::default()),
            phone: row.get("csvContact:fVoice"),
            fax: row.get("csvContact:fFax"),
            email: row.get("csvContact:fEmail"),
            url: row.get("rdeCsv:fUrl"),
            whois_server: row.get("csvRegistrar:fWhoisUrl"),
            created: row.time("rdeCsv:fCrDate", at)?,
            updated: row.time("rdeCsv:fUpDate", at)?,
            ..Registrar::default()
        })
    }
}

/// Removes the later ones of equal items, among those that `may_go`.
fn dedup<T, K: Ord>(items: &mut Vec<T>, key: impl Fn(&T) -> K, may_go: impl Fn(&T) -> bool) {
    let mut seen = std::collections::BTreeSet::new();
    items.retain(|item| seen.insert(key(item)) || !may_go(item));
}

fn address(row: &Row<'_>) -> Address {
    let street = ["csvContact:fStreet 0", "csvContact:fStreet 1", "csvContact:fStreet 2"];
    Address {
        street: street.into_iter().filter_map(|field| row.line(field)).collect(),
        city: row.line("csvContact:fCity").unwrap_or_default(),
        state: row.line("csvContact:fSp"),
        postal_code: row.get("csvContact:fPc"),
        country: row.get("csvContact:fCc").unwrap_or_default(),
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

/// `None` for a row that states no preference.
fn disclose(row: &Row<'_>) -> Result<Option<Disclose>, String> {
    let mut items = Vec::new();
    for (field, item) in DISCLOSED {
        if row.flag(field)? == Some(true) {
            items.push(item.to_owned());
        }
    }
    match row.flag("csvContact:fDiscloseFlag")? {
        Some(show) => Ok(Some(Disclose { show, items })),
        None if items.is_empty() => Ok(None),
        None => Err("the field csvContact:fDiscloseFlag is missing or empty".into()),
    }
}

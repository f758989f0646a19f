//! The objects of RFC 9022's CSV model.

use super::{DISCLOSED, KEY_BESIDE_DS, UNREADABLE_DNSSEC, csv_row::Row};
use crate::{
    AddressRecord, ContactRecord, DiscloseRecord, DomainRecord, DsDataRecord, HostAttrRecord, HostRecord,
    KeyDataRecord, ObjectRecord, PhoneRecord, PostalRecord, RecordError, RecordKind, RecordMeta,
    RegistrarRecord, ReservedRecord, RgpRecord, TransferRecord, canonical_name, normalize_keywords,
    source_report::{Diagnostics, ObjectDiagnostics},
    statuses::FROM_DATES,
};
use std::collections::{BTreeMap, HashMap};

const GURID: &str = "csvRegistrar:fGurid";

/// The rows of one object.
pub(super) struct ObjectRows<'a, 't> {
    pub row: &'a Row<'t>,
    pub children: &'a [&'a Row<'t>],
    /// Names by ROID. An empty one stands for several.
    pub hosts: &'a HashMap<String, String>,
    /// Registrar IDs by IANA ID. An empty one stands for several.
    pub registrars: &'a BTreeMap<u32, String>,
    pub log: &'a Diagnostics,
    pub at: ObjectDiagnostics<'a>,
}

impl<'t> ObjectRows<'_, 't> {
    pub fn object(&self, kind: RecordKind) -> Result<ObjectRecord, RecordError> {
        let row = self.row;
        row.check_width()?;
        for child in self.children {
            child.check_width().map_err(|error| error.context(child.location()))?;
        }
        Ok(match kind {
            RecordKind::Registrar => ObjectRecord::Registrar(Box::new(self.registrar()?)),
            RecordKind::Reserved => ObjectRecord::Reserved(ReservedRecord {
                name: row.required("csvNNDN:fAName")?,
                state: normalize_keywords::name_state(&row.required("csvNNDN:fNameState")?)?,
                created: row.time("rdeCsv:fCrDate", self.at)?,
                ..ReservedRecord::default()
            }),
            RecordKind::Contact => ObjectRecord::Contact(Box::new(self.contact()?)),
            RecordKind::Host => ObjectRecord::Host(Box::new(HostRecord {
                name: row.required("csvHost:fName")?,
                past: self.meta("hostStatuses", "csvHost:fStatus")?,
                addresses: self.read_children("hostAddresses", |row| row.required("csvHost:fAddr"))?,
            })),
            RecordKind::Domain => ObjectRecord::Domain(Box::new(self.domain()?)),
        })
    }

    /// Reads the object's rows in a table. An error names the row.
    fn read_children<T>(
        &self,
        table: &str,
        mut read: impl FnMut(&Row<'t>) -> Result<T, RecordError>,
    ) -> Result<Vec<T>, RecordError> {
        let rows = self.children.iter().filter(|row| row.table.is(table));
        rows.map(|row| read(row).map_err(|error| error.context(row.location()))).collect()
    }

    /// The registrar ID in `field`, or else that of the registrar with the row's IANA ID.
    fn registrar_id(&self, field: &str) -> Result<String, RecordError> {
        let id = self.row.get(GURID).map(|_| self.row.number::<u32>(GURID)).transpose()?;
        let (None, Some(id)) = (self.row.get(field), id) else { return self.row.required(field) };
        match self.registrars.get(&id) {
            Some(handle) if handle.is_empty() => {
                Err(RecordError::AmbiguousIanaId { id, field: field.into() })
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
    fn meta(&self, statuses: &str, field: &str) -> Result<RecordMeta, RecordError> {
        let row = self.row;
        let at = self.at;
        let mut meta = RecordMeta {
            roid: Some(row.required("rdeCsv:fRoid")?),
            registrar: self.registrar_id("rdeCsv:fClID")?,
            creator: row.get("rdeCsv:fCrRr"),
            created: row.time("rdeCsv:fCrDate", at)?,
            updater: row.get("rdeCsv:fUpRr"),
            updated: row.time("rdeCsv:fUpDate", at)?,
            transferred: row.time("rdeCsv:fTrDate", at)?,
            ..RecordMeta::default()
        };

        self.read_children(statuses, |row| {
            let text = row.get("rdeCsv:fStatusDescription").unwrap_or_default();
            match (
                row.get(field),
                row.table.is("domainStatuses") && row.get("csvDomain:fRgpStatus").is_some(),
            ) {
                // the rest of the description belongs to the grace period
                (Some(word), true) => meta.add_status(&word, text.split("; ").next().unwrap_or_default()),
                // as 0.2.0 wrote a grace period
                (None, true) => {}
                (_, false) => meta.add_described(&row.required(field)?, &text, at),
            }
            Ok(())
        })?;
        Ok(meta)
    }

    /// The most recent one.
    fn transfer(&self, table: &str) -> Result<Option<TransferRecord>, RecordError> {
        let transfers = self.read_children(table, |row| {
            let needs = |field| row.time(field, self.at)?.ok_or(RecordError::MissingTransferField(field));
            Ok(TransferRecord {
                status: normalize_keywords::transfer_status(&row.required("rdeCsv:fTrStatus")?),
                gaining: row.required("rdeCsv:fReRr")?,
                requested: needs("rdeCsv:fReDate")?,
                acting: row.required("rdeCsv:fAcRr")?,
                action: needs("rdeCsv:fAcDate")?,
                expiry: row.time("rdeCsv:fExDate", self.at)?,
            })
        })?;
        if transfers.len() > 1 {
            self.at.ignored("transfers before an object's most recent one");
        }
        Ok(transfers.into_iter().max_by_key(|transfer| transfer.requested))
    }

    fn contact(&self) -> Result<ContactRecord, RecordError> {
        let row = self.row;
        let postal = |row: &Row<'_>| {
            Ok(PostalRecord {
                is_local: normalize_keywords::is_local(&row.required("csvContact:fPostalType")?)?,
                name: row.line("csvContact:fName").unwrap_or_default(),
                org: row.line("csvContact:fOrg"),
                address: address(row),
            })
        };
        let phone =
            |number, extension| Some(PhoneRecord { number: row.get(number)?, extension: row.get(extension) });

        let mut preferences = self.read_children("contactDisclose", disclose)?.into_iter().flatten();
        let disclose = preferences.next();
        if preferences.next().is_some() {
            return Err(RecordError::RepeatedDisclose);
        }

        let meta = self.meta("contactStatuses", "csvContact:fStatus")?;
        Ok(ContactRecord {
            id: row.required("csvContact:fId")?,
            past: RecordMeta { transfer: self.transfer("contactTransfer")?, ..meta },
            postal: self.read_children("contactPostal", postal)?,
            voice: phone("csvContact:fVoice", "csvContact:fVoiceExt"),
            fax: phone("csvContact:fFax", "csvContact:fFaxExt"),
            email: row.get("csvContact:fEmail").unwrap_or_default(),
            disclose,
            kind: None,
            identity_type: None,
            identity_number: None,
            authinfo: None,
        })
    }

    fn domain(&self) -> Result<DomainRecord, RecordError> {
        let contact = |row: &Row<'_>| {
            Ok((
                normalize_keywords::role(&row.required("csvDomain:fContactType")?),
                row.required("csvContact:fId")?,
            ))
        };
        let host = |row: &Row<'_>| {
            let by_roid = row.get("rdeCsv:fRoid").and_then(|roid| self.hosts.get(&roid).cloned());

            row.get("csvHost:fName")
                .or(by_roid.filter(|name| !name.is_empty()))
                .ok_or(RecordError::UnknownNameServer)
        };
        let rgp = |row: &Row<'_>| {
            let text = row.get("rdeCsv:fStatusDescription").unwrap_or_default();
            let text =
                text.strip_prefix(FROM_DATES).map_or(text.as_str(), |rest| rest.trim_start_matches("; "));
            row.get("csvDomain:fRgpStatus")
                .map(|word| RgpRecord::from_deposit(&word, text, self.at))
                .transpose()
        };
        let meta = self.meta("domainStatuses", "csvDomain:fStatus")?;
        let mut domain = DomainRecord {
            name: self.row.required("csvDomain:fName")?,
            past: RecordMeta { transfer: self.transfer("domainTransfer")?, ..meta },
            expiry: self.row.time("rdeCsv:fExDate", self.at)?,
            registrant: self.row.get("rdeCsv:fRegistrant"),
            idn: self.row.get("rdeCsv:fIdnTableId").map(crate::IdnRecord::of_table),
            contacts: self.read_children("domainContacts", contact)?,
            hosts: self.read_children("domainNameServers", host)?,
            rgp: self.read_children("domainStatuses", rgp)?.into_iter().flatten().collect(),
            ..DomainRecord::default()
        };
        // a period can stand beside each status, and a host can be named both by name and by ROID
        dedup(&mut domain.rgp, |rgp| (rgp.status.clone(), rgp.until, rgp.years), |rgp| rgp.until.is_none());
        dedup(&mut domain.hosts, |name| canonical_name(name), |_| true);
        let mut positions = HashMap::new();
        self.read_children("domainNameServersAddresses", |row| {
            let name = row.required("csvHost:fName")?;
            let address = row.get("csvHost:fAddr");

            // The table has one row per address, so a name server can occur several times.
            let position = *positions.entry(canonical_name(&name)).or_insert_with(|| {
                domain.attributes.push(HostAttrRecord { name, addresses: Vec::new() });
                domain.attributes.len() - 1
            });
            domain.attributes[position].addresses.extend(address);
            Ok(())
        })?;
        for row in self.children.iter().filter(|row| row.table.is("dnssec")) {
            if let Err(error) = self.add_dnssec(&mut domain, row) {
                row.ignore_remaining(UNREADABLE_DNSSEC, self.log);
                domain.unreadable_dnssec.push(error.context(row.location()).to_string());
            }
        }
        domain.unify_name_servers(self.at);
        Ok(domain)
    }

    fn add_dnssec(&self, domain: &mut DomainRecord, row: &Row<'_>) -> Result<(), RecordError> {
        let has_key = row.get("csvDomain:fPubKey").is_some();
        if has_key && row.get("csvDomain:fDigest").is_none() {
            domain.keys.push(key(row)?);
            return Ok(());
        }
        domain.ds.push(ds(row)?);
        if has_key {
            row.ignore_remaining(KEY_BESIDE_DS, self.log);
        }
        Ok(())
    }

    fn registrar(&self) -> Result<RegistrarRecord, RecordError> {
        let row = self.row;
        let at = self.at;
        Ok(RegistrarRecord {
            id: self.registrar_id("csvRegistrar:fId")?,
            name: row
                .line("csvRegistrar:fName")
                .ok_or_else(|| RecordError::MissingField("csvRegistrar:fName".into()))?,
            iana_id: row.get(GURID).map(|_| row.number(GURID)).transpose()?,
            status: row
                .get("csvRegistrar:fStatus")
                .map(|text| normalize_keywords::registrar_status(&text, at))
                .transpose()?,
            address: Some(address(row)).filter(|address| *address != AddressRecord::default()),
            phone: row.get("csvContact:fVoice"),
            fax: row.get("csvContact:fFax"),
            email: row.get("csvContact:fEmail"),
            url: row.get("rdeCsv:fUrl"),
            whois_server: row.get("csvRegistrar:fWhoisUrl"),
            created: row.time("rdeCsv:fCrDate", at)?,
            updated: row.time("rdeCsv:fUpDate", at)?,
            ..RegistrarRecord::default()
        })
    }
}

/// Removes the later ones of equal items, among those that `may_go`.
fn dedup<T, K: Ord>(items: &mut Vec<T>, key: impl Fn(&T) -> K, may_go: impl Fn(&T) -> bool) {
    let mut seen = std::collections::BTreeSet::new();
    items.retain(|item| seen.insert(key(item)) || !may_go(item));
}

fn address(row: &Row<'_>) -> AddressRecord {
    let street = ["csvContact:fStreet 0", "csvContact:fStreet 1", "csvContact:fStreet 2"];
    AddressRecord {
        street: street.into_iter().filter_map(|field| row.line(field)).collect(),
        city: row.line("csvContact:fCity").unwrap_or_default(),
        state: row.line("csvContact:fSp"),
        postal_code: row.get("csvContact:fPc"),
        country: row.get("csvContact:fCc").unwrap_or_default(),
    }
}

fn ds(row: &Row<'_>) -> Result<DsDataRecord, RecordError> {
    Ok(DsDataRecord {
        key_tag: row.number("csvDomain:fKeyTag")?,
        algorithm: row.number("csvDomain:fDsAlg")?,
        digest_type: row.number("csvDomain:fDigestType")?,
        digest: row.required("csvDomain:fDigest")?.to_ascii_uppercase(),
    })
}

fn key(row: &Row<'_>) -> Result<KeyDataRecord, RecordError> {
    Ok(KeyDataRecord {
        flags: row.number("csvDomain:fFlags")?,
        protocol: row.number("csvDomain:fProtocol")?,
        algorithm: row.number("csvDomain:fKeyAlg")?,
        key: row.required("csvDomain:fPubKey")?.split_whitespace().collect(),
    })
}

/// `None` for a row that states no preference.
fn disclose(row: &Row<'_>) -> Result<Option<DiscloseRecord>, RecordError> {
    let mut items = Vec::new();
    for (field, item) in DISCLOSED {
        if row.flag(field)? == Some(true) {
            items.push(item.to_owned());
        }
    }
    match row.flag("csvContact:fDiscloseFlag")? {
        Some(show) => Ok(Some(DiscloseRecord { show, items })),
        None if items.is_empty() => Ok(None),
        None => Err(RecordError::MissingField("csvContact:fDiscloseFlag".into())),
    }
}

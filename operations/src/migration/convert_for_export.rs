//! Converts the registry's objects to those of an export file.

use crate::ApiError;
use base64::{Engine, prelude::BASE64_STANDARD};
use escrow::{
    AddressRecord, ContactRecord, DomainRecord, DsDataRecord, HostAttrRecord, HostRecord, IdnRecord,
    KeyDataRecord, ObjectRecord, PhoneRecord, PostalRecord, RecordKind, RecordMeta, RecordTime,
    RegistrarRecord, ReservedRecord, RgpRecord, TransferRecord,
};
use registry::{
    ContactId, DomainName, ObjectId, RegistrarId, Timestamp,
    billing::STANDARD,
    contact::{self, ContactData, DiscloseItem, PostalInfoType},
    crypto::seal::Keys,
    domain::{self, DomainStage, TransferInfo},
    engine::{
        defect,
        tables::{CONTACT, DOMAIN, DOMAIN_CONTACT, DOMAIN_HOST, HOST},
    },
    host, idn, registrar,
    tld::{self, DnssecInterface, ReservationType, Tld},
    types::{epp_status::Statuses, value_limits::ValueField},
    verification::{self, RegistrantKind},
};
use std::collections::BTreeMap;
use storage::{Index, Read, View};

type Emit<'g> = &'g mut dyn FnMut(ObjectRecord) -> Result<(), ApiError>;

/// The TLD of a domain that an export includes.
fn tld_of(
    view: &View,
    name: &DomainName,
) -> Result<Option<(DomainName, std::sync::Arc<tld::Tld>)>, ApiError> {
    Ok(match tld::locate(view, name)? {
        tld::NameLocation::Registrable { tld_name: zone, tld, .. } => Some((zone, tld)),
        _ => None,
    })
}

/// Reads everything that belongs to some TLDs from one view.
pub(crate) struct Exporter<'v> {
    view: &'v View,
    tlds: Vec<DomainName>,
    /// Whether these are all TLDs.
    is_complete: bool,
    /// The keys and the repository's name, if contacts are exported too.
    keys: Option<(&'v Keys, String)>,
    /// Registrars by id.
    registrars: BTreeMap<RegistrarId, String>,
    at: Timestamp,
    /// The kinds of objects, if they are for a deposit.
    deposit: Option<Vec<RecordKind>>,
}

impl<'v> Exporter<'v> {
    pub fn new(
        view: &'v View,
        tlds: Vec<DomainName>,
        keys: Option<(&'v Keys, String)>,
    ) -> Result<Exporter<'v>, ApiError> {
        let registrars =
            registrar::all(view)?.into_iter().map(|(id, registrar)| (id, registrar.handle)).collect();
        let is_complete = tld::all(view)?.iter().all(|(name, _)| tlds.contains(name));
        Ok(Exporter {
            view,
            tlds,
            is_complete,
            keys,
            registrars,
            at: Timestamp(view.header().state_time),
            deposit: None,
        })
    }

    /// Leaves out the other kinds, and reserved names that are registered: in a deposit, no name may be both (RFC 9022
    /// section 8). Values get their valid form.
    pub fn for_deposit(self, kinds: &[RecordKind]) -> Exporter<'v> {
        Exporter { deposit: Some(kinds.to_vec()), ..self }
    }

    fn has(&self, kind: RecordKind) -> bool {
        self.deposit.as_ref().is_none_or(|kinds| kinds.contains(&kind))
    }

    /// Emits the objects in an order in which a registry can import them.
    pub fn all(&self, emit: Emit<'_>) -> Result<(), ApiError> {
        for (_, mut found) in registrar::all(self.view)? {
            if self.deposit.is_some() {
                found.profile = found.profile.valid_form();
            }
            emit(ObjectRecord::Registrar(Box::new(export_registrar(found))))?;
        }
        if self.has(RecordKind::Reserved) {
            self.labels(emit)?;
        }
        if self.has(RecordKind::Contact) {
            self.contacts(emit)?;
        }
        if self.has(RecordKind::Host) {
            self.hosts(emit)?;
        }
        self.domains(emit)
    }

    fn labels(&self, emit: Emit<'_>) -> Result<(), ApiError> {
        for name in &self.tlds {
            let Some(tld) = tld::by_name(self.view, name)? else { continue };
            for row in tld::label_entries(self.view, tld.id, String::new())? {
                let (label, entry) = row?;
                let full = name.child(&label);
                if let (Some(_), Some(full)) = (&self.deposit, &full)
                    && self.view.has(&DOMAIN, full)?
                {
                    continue;
                }

                let state = match entry.kind {
                    None => "",
                    Some(ReservationType::Reserved) => "reserved",
                    Some(ReservationType::Blocked) => "blocked",
                    Some(ReservationType::Token) => "token",
                };
                emit(ObjectRecord::Reserved(ReservedRecord {
                    name: format!("{label}.{name}"),
                    state: state.to_owned(),
                    note: Some(entry.note).filter(|note| !note.is_empty()),
                    class: entry.class.map(String::from),
                    created: Some(time(entry.since)),
                    idn: full.map(|full| self.idn(&full, &tld)).transpose()?.flatten(),
                }))?;
            }
        }

        Ok(())
    }

    /// Whether an object is exported, and whether it is linked. It is exported if a domain of these TLDs uses it, or none.
    fn is_exported<I: ObjectId>(
        &self,
        links: &Index<(I, DomainName)>,
        id: I,
    ) -> Result<(bool, bool), ApiError> {
        let mut is_linked = false;
        for link in self.view.keys(links, id.name_keys()) {
            is_linked = true;
            let (_, domain) = link?;
            if self.is_complete || domain.parent().is_some_and(|zone| self.tlds.contains(&zone)) {
                return Ok((true, true));
            }
        }
        Ok((!is_linked, is_linked))
    }

    fn contacts(&self, emit: Emit<'_>) -> Result<(), ApiError> {
        let Some((keys, repository)) = &self.keys else { return Ok(()) };
        for row in self.view.range(&CONTACT, ..) {
            let (id, found) = row?;
            let (is_exported, is_linked) = self.is_exported(&DOMAIN_CONTACT, id)?;

            // Beside other TLDs, an unused contact may be theirs, and this TLD's escrow agent has no right to it.
            let is_foreign = self.deposit.is_some() && !self.is_complete && !is_linked;
            if !is_exported || is_foreign {
                continue;
            }

            // the registry's responses already show the effect of an overdue task
            let found = match found.next_task().is_some_and(|next| next.at <= self.at) {
                true => {
                    contact::find_effective(self.view, &found.handle)?.map_or(found, |(_, settled)| settled)
                }
                false => found,
            };

            let mut data = contact::open(keys, repository, &found.handle, &found.sealed)?;
            if self.deposit.is_some() {
                data = data.valid_form();
                data.email = registry::types::idn::ascii_email(&data.email).into_owned();
            }
            let words = found.status_names(is_linked);
            let transfer = found.transfer.is_some().then(|| found.transfer_info(self.view)).transpose();
            let meta = RecordMeta {
                roid: self.roid(contact::roid(self.view, id, &found)?),
                registrar: self.registrar(found.sponsor),
                creator: Some(self.registrar(found.creator)),
                created: Some(time(found.created)),
                updater: found.updater.map(|id| self.registrar(id)),
                updated: found.updated.map(time),
                transferred: found.transferred.map(time),
                transfer: transfer?.map(export_transfer),
                ..statuses(found.statuses, &words)
            };

            emit(ObjectRecord::Contact(Box::new(export_contact(found.handle, meta, data))))?;
        }

        Ok(())
    }

    fn hosts(&self, emit: Emit<'_>) -> Result<(), ApiError> {
        for row in self.view.range(&HOST, ..) {
            let (id, found) = row?;
            let (is_exported, is_linked) = self.is_exported(&DOMAIN_HOST, id)?;
            let is_subordinate = match &found.superordinate {
                Some(above) => above.parent().is_some_and(|zone| self.tlds.contains(&zone)),
                None => false,
            };
            // a host of another TLD is exported only as a name server of these
            let is_needed = is_exported && (is_linked || found.superordinate.is_none());
            if !is_subordinate && !is_needed {
                continue;
            }

            let Some(sponsor) = self.sponsor_of(&found)? else { continue };
            let words = found.statuses.words(false, is_linked);
            let meta = RecordMeta {
                roid: self.roid(host::roid(self.view, id, &found)?),
                registrar: self.registrar(sponsor),
                creator: Some(self.registrar(found.creator)),
                created: Some(time(found.created)),
                updater: found.updater.map(|id| self.registrar(id)),
                updated: found.updated.map(time),
                ..statuses(found.statuses, &words)
            };

            let addresses = found.addresses.iter().map(ToString::to_string).collect();
            emit(ObjectRecord::Host(Box::new(HostRecord {
                name: found.name.to_string(),
                past: meta,
                addresses,
            })))?;
        }

        Ok(())
    }

    /// A subordinate host belongs to its domain's sponsor, and is transferred with it. `None`: its purge is overdue.
    fn sponsor_of(&self, found: &host::Host) -> Result<Option<RegistrarId>, ApiError> {
        let Some(above) = &found.superordinate else { return Ok(Some(found.sponsor)) };
        match domain::find_effective(self.view, above)? {
            Some(domain) => Ok(Some(domain.sponsor)),
            None if self.view.has(&DOMAIN, above)? => Ok(None),
            None => {
                defect::report(
                    self.view,
                    defect::EXPORT,
                    &found.name,
                    &"its superordinate domain does not exist",
                );
                Ok(Some(found.sponsor))
            }
        }
    }

    fn domains(&self, emit: Emit<'_>) -> Result<(), ApiError> {
        for row in self.view.range(&DOMAIN, ..) {
            let (name, found) = row?;
            let Some((zone, tld)) = tld_of(self.view, &name)? else { continue };
            if !self.tlds.contains(&zone) {
                continue;
            }
            let found = if found.is_due(self.at) {
                domain::find_effective(self.view, &name)?
            } else {
                Some(domain::with_deferred_deadlines(self.view, &name, found)?)
            };
            if let Some(found) = found {
                emit(ObjectRecord::Domain(Box::new(self.domain(&name, &tld, &found)?)))?;
            }
        }
        Ok(())
    }

    fn domain(&self, name: &DomainName, tld: &Tld, found: &domain::Domain) -> Result<DomainRecord, ApiError> {
        let is_out = verification::is_suspended(self.view, name, found, &tld.policy)?;
        let words = found.status_names(&tld.policy, self.at, is_out);
        let transfer =
            found.transfer.is_some().then(|| found.transfer_info(self.view, name, &tld.policy, self.at));
        let meta = RecordMeta {
            roid: self.roid(domain::roid(found, tld)),
            registrar: self.registrar(found.sponsor),
            creator: Some(self.registrar(found.creator)),
            created: Some(time(found.created)),
            updater: found.updater.map(|id| self.registrar(id)),
            updated: found.updated.map(time),
            transferred: found.transferred.map(time),
            transfer: transfer.transpose()?.map(export_transfer),
            ..statuses(found.statuses, &words)
        };

        let has_contacts = self.keys.is_some();
        // A domain is exported without a link that leads to nothing.
        let handle = |id: ContactId| {
            defect::contain(self.view, defect::EXPORT, name, contact::linked_handle(self.view, id))
        };
        let mut contacts = Vec::new();
        for (role, id) in found.contacts.iter().filter(|_| has_contacts) {
            contacts.extend(handle(*id)?.map(|handle| (role.to_string(), handle)));
        }
        let hosts = host::existing_names(self.view, defect::EXPORT, name, &found.hosts)?;
        let is_keyed = tld.policy.dnssec == DnssecInterface::Key;

        Ok(DomainRecord {
            name: name.to_string(),
            past: meta,
            expiry: Some(time(found.expiry)),
            registrant: found.registrant.filter(|_| has_contacts).map(handle).transpose()?.flatten(),
            contacts,
            hosts: hosts.iter().map(ToString::to_string).collect(),
            attributes: found
                .attributes
                .iter()
                .map(|server| HostAttrRecord {
                    name: server.name.to_string(),
                    addresses: server.addresses.iter().map(ToString::to_string).collect(),
                })
                .collect(),
            ds: if is_keyed { Vec::new() } else { found.ds.iter().map(DsDataRecord::from).collect() },
            keys: if is_keyed { found.keys.iter().map(export_key).collect() } else { Vec::new() },
            unreadable_dnssec: Vec::new(),
            rgp: self.rgp(found),
            // without a class, an import would take that of the premium list
            class: Some(found.class.as_deref().unwrap_or(STANDARD).to_owned()),
            authinfo: None,
            idn: self.idn(name, tld)?,
        })
    }

    /// An ASCII variant has the table of its original.
    fn idn(&self, name: &DomainName, tld: &Tld) -> Result<Option<IdnRecord>, ApiError> {
        let original = idn::original_name(self.view, tld, name)?;
        let table = match (idn::table_of(self.view, tld, name.label())?, &original) {
            (None, Some(original)) => idn::table_of(self.view, tld, original.label())?,
            (own, _) => own,
        };
        Ok(table.map(|table| IdnRecord {
            table: table.tag().to_owned(),
            unicode_name: registry::types::idn::to_unicode(name),
            original_name: original.map(|name| name.to_string()),
        }))
    }

    fn rgp(&self, found: &domain::Domain) -> Vec<RgpRecord> {
        let grace = |grace: &domain::GracePeriod| RgpRecord {
            status: grace.status_name().to_owned(),
            until: Some(time(grace.until)),
            years: Some(grace.years),
        };
        let stage = match found.stage {
            DomainStage::Active
            | DomainStage::Expired { .. }
            | DomainStage::OnHold { .. }
            | DomainStage::PendingCreate(_) => None,
            DomainStage::Redemption { until, .. } => Some(("redemptionPeriod", until)),
            DomainStage::PendingRestore { until, .. } => Some(("pendingRestore", until)),
            DomainStage::PendingDelete { until, .. } => Some(("pendingDelete", until)),
        };
        let stage = stage.map(|(status, until)| RgpRecord {
            status: status.to_owned(),
            until: Some(time(until)),
            years: None,
        });
        found.open_graces(self.at).map(grace).chain(stage).collect()
    }

    fn roid(&self, stored: String) -> Option<String> {
        if self.deposit.is_some() { ValueField::Roid.valid_form(stored) } else { Some(stored) }
    }

    fn registrar(&self, id: RegistrarId) -> String {
        // This reports a registrar that is missing, and gives it a placeholder.
        let missing = || registrar::handle_of(self.view, id).unwrap_or_default();
        self.registrars.get(&id).cloned().unwrap_or_else(missing)
    }
}

fn time(at: Timestamp) -> RecordTime {
    RecordTime(at.0)
}

/// The statuses that somebody set, and the computed ones.
fn statuses(set: Statuses, all: &[&'static str]) -> RecordMeta {
    let explicit: Vec<String> = set.iter().map(|status| status.as_str().to_owned()).collect();
    let computed = all.iter().filter(|word| !explicit.iter().any(|known| known == *word));
    RecordMeta {
        computed: computed.map(|word| (*word).to_owned()).collect(),
        statuses: explicit,
        ..RecordMeta::default()
    }
}

fn export_transfer(info: TransferInfo) -> TransferRecord {
    TransferRecord {
        status: info.status.as_str().to_owned(),
        acting: info.acting().to_owned(),
        gaining: info.gaining,
        requested: time(info.requested),
        action: time(info.action),
        expiry: info.expiry.map(time),
    }
}

fn export_key(key: &registry::types::dnssec::DnsKey) -> KeyDataRecord {
    let registry::types::dnssec::DnsKey { flags, protocol, algorithm, key } = key;
    KeyDataRecord {
        flags: *flags,
        protocol: *protocol,
        algorithm: *algorithm,
        key: BASE64_STANDARD.encode(key),
    }
}

fn export_registrar(found: registrar::Registrar) -> RegistrarRecord {
    let profile = found.profile;
    RegistrarRecord {
        id: found.handle,
        name: profile.name,
        iana_id: profile.iana_id,
        status: Some(if found.suspended.is_some() { "readonly" } else { "ok" }.to_owned()),
        address: profile.address.map(|address| AddressRecord {
            street: address.street,
            city: address.city,
            state: address.state,
            postal_code: address.postal_code,
            country: address.country,
        }),
        phone: profile.phone,
        fax: profile.fax,
        email: profile.email,
        url: profile.url,
        whois_server: profile.whois_server,
        rdap_url: profile.rdap_url,
        abuse_email: profile.abuse_email,
        abuse_phone: profile.abuse_phone,
        created: Some(time(found.created)),
        updated: found.updated.map(time),
    }
}

fn export_contact(id: String, meta: RecordMeta, data: ContactData) -> ContactRecord {
    let postal = |postal: contact::PostalInfo| PostalRecord {
        is_local: postal.kind == PostalInfoType::Loc,
        name: postal.name,
        org: postal.org,
        address: AddressRecord {
            street: postal.street,
            city: postal.city,
            state: postal.state,
            postal_code: postal.postal_code,
            country: postal.country,
        },
    };
    let phone = |phone: contact::Phone| PhoneRecord { number: phone.number, extension: phone.extension };
    let disclose = |preference: contact::Disclose| escrow::DiscloseRecord {
        show: preference.show,
        items: preference.items.into_iter().map(|item| item_name(item).to_owned()).collect(),
    };
    ContactRecord {
        id,
        past: meta,
        postal: data.postal.into_iter().map(postal).collect(),
        voice: data.voice.map(phone),
        fax: data.fax.map(phone),
        email: data.email,
        disclose: data.disclose.map(disclose),
        identity_type: data.identity.as_ref().map(|identity| identity.kind.to_string()),
        identity_number: data.identity.map(|identity| identity.number),
        kind: Some(data.kind)
            .filter(|kind| *kind != RegistrantKind::Unstated)
            .map(|kind| kind.as_str().to_owned()),
        authinfo: None,
    }
}

fn item_name(item: DiscloseItem) -> &'static str {
    use PostalInfoType::{Int, Loc};
    match item {
        DiscloseItem::Name(Int) => "name_int",
        DiscloseItem::Name(Loc) => "name_loc",
        DiscloseItem::Org(Int) => "org_int",
        DiscloseItem::Org(Loc) => "org_loc",
        DiscloseItem::Address(Int) => "addr_int",
        DiscloseItem::Address(Loc) => "addr_loc",
        DiscloseItem::Voice => "voice",
        DiscloseItem::Fax => "fax",
        DiscloseItem::Email => "email",
    }
}

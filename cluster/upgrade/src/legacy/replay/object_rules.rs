//! The old rules for domains, hosts and contacts: creates, and the renewal at expiry.

use super::{Applied, ReplayContext, RuleError, ensure, parse, tld_rules::Location};
use crate::legacy::{
    command_formats::{Command, ContactCreate, DomainCreate, HostCreate, NameServers},
    refusal_formats::Refusal,
    table_formats::{
        Actor, CONTACT, Contact, DOMAIN, DUE, Domain, EXPIRY, HOST, Host, LABEL_ENTRY, Message, Origin,
        Outcome, PollMessage, Reply,
    },
};
use registry::{
    ContactId, DomainId, DomainName, HostId,
    contact::fold_handle,
    engine::tables::{
        CONTACT_HANDLE, DOMAIN_CONTACT, DOMAIN_HOST, DOMAIN_SPONSOR, HOST_NAME, HOST_SUPERORDINATE,
    },
    tld::ReservationType,
    types::epp_status::Statuses,
};
use std::collections::BTreeSet;
use storage::Read;

const SUBORDINATES_MAX: usize = 1000;
const TICK_MAX: u16 = 500;

impl ReplayContext<'_> {
    fn origin(&self, named: Option<&str>) -> Result<Origin, RuleError> {
        let sponsor = self.sponsor(named)?;
        Ok(Origin { sponsor, creator: sponsor, created: self.at, updater: None, updated: None })
    }

    fn ensure_available(&self, name: &DomainName) -> Result<(), RuleError> {
        let Location::Domain { name: domain, tld } = self.locate(name)? else {
            return Err(RuleError::Conflict);
        };
        ensure(domain == *name)?;
        if self.tx.has(&DOMAIN, name)? {
            return Err(Refusal::Exists { object: name.to_string() }.into());
        }
        match self.tx.get(&LABEL_ENTRY, &(tld, name.label().to_owned()))?.map(|mark| mark.kind) {
            Some(ReservationType::Blocked) => Err(Refusal::Blocked { name: name.to_string() }.into()),
            Some(_) if !matches!(self.entry.by, Actor::Operator(_)) => {
                Err(Refusal::Reserved { name: name.to_string() }.into())
            }
            _ => Ok(()),
        }
    }

    pub(super) fn create_domain(&mut self, create: &DomainCreate) -> Applied {
        let name = parse(&create.name)?;
        self.ensure_available(&name)?;
        let years =
            u8::try_from(create.period.map_or(1, |period| period.number)).map_err(|_| RuleError::Conflict)?;

        let contact = |handle: &String| self.get(&CONTACT_HANDLE, &fold_handle(handle));
        let registrant = create.registrant.as_ref().map(contact).transpose()?;
        let contacts = create.contacts.iter().map(|(role, handle)| contact(handle).map(|id| (*role, id)));
        let contacts = contacts.collect::<Result<_, _>>()?;
        let NameServers::Objects(hosts) = &create.name_servers;
        let hosts = hosts.iter().map(|host| self.get(&HOST_NAME, &parse(host)?)).collect::<Result<_, _>>()?;

        let domain = Domain {
            id: DomainId(self.tx.next_id()),
            origin: self.origin(create.sponsor.as_deref())?,
            expiry: self.at.plus_years(years),
            registrant,
            contacts,
            hosts,
            statuses: Statuses::default(),
            ds: create.ds.clone(),
            authinfo: create.authinfo.stored,
        };

        for id in domain.contacts.iter().map(|(_, id)| *id).chain(registrant).collect::<BTreeSet<_>>() {
            self.tx.add(&DOMAIN_CONTACT, &(id, name.clone()))?;
        }
        for id in &domain.hosts {
            self.tx.add(&DOMAIN_HOST, &(*id, name.clone()))?;
        }
        self.tx.add(&DOMAIN_SPONSOR, &(domain.origin.sponsor, name.clone()))?;
        self.tx.add(&DUE, &(domain.expiry.0, EXPIRY, name.clone()))?;

        self.put(&DOMAIN, &name, &domain)?;
        Ok(Reply::DomainCreated { name: name.to_string(), created: self.at, expiry: domain.expiry })
    }

    pub(super) fn create_host(&mut self, create: &HostCreate) -> Applied {
        let name = parse(&create.name)?;
        let superordinate = match self.locate(&name)? {
            Location::External => None,
            Location::Tld => return Err(RuleError::Conflict),
            Location::Domain { name, .. } => Some(name),
        };
        if self.tx.has(&HOST_NAME, &name)? {
            return Err(Refusal::Exists { object: name.to_string() }.into());
        }

        let origin = self.origin(create.sponsor.as_deref())?;
        let id = HostId(self.tx.next_id());
        if let Some(domain) = &superordinate {
            let others = self
                .tx
                .keys(&HOST_SUPERORDINATE, (domain.clone(), HostId::NONE)..(domain.clone(), id))
                .count();
            ensure(others < SUBORDINATES_MAX && self.get(&DOMAIN, domain)?.origin.sponsor == origin.sponsor)?;
            self.tx.add(&HOST_SUPERORDINATE, &(domain.clone(), id))?;
        }

        let addresses = create.addresses.clone();
        let statuses = Statuses::default();
        self.put(&HOST, &id, &Host { name: name.clone(), origin, addresses, statuses, superordinate })?;
        self.put(&HOST_NAME, &name, &id)?;
        Ok(Reply::HostCreated { name: name.to_string(), created: self.at })
    }

    pub(super) fn create_contact(&mut self, create: &ContactCreate) -> Applied {
        if self.tx.has(&CONTACT_HANDLE, &fold_handle(&create.handle))? {
            return Err(Refusal::Exists { object: create.handle.clone() }.into());
        }
        let contact = Contact {
            handle: create.handle.clone(),
            origin: self.origin(create.sponsor.as_deref())?,
            revision: self.index,
            statuses: Statuses::default(),
            public: create.public.clone(),
            summary: create.summary.clone(),
            sealed: create.sealed.clone(),
            authinfo: create.authinfo.stored,
        };
        let id = ContactId(self.tx.next_id());
        self.put(&CONTACT, &id, &contact)?;
        self.put(&CONTACT_HANDLE, &fold_handle(&contact.handle), &id)?;
        Ok(Reply::ContactCreated { handle: contact.handle, created: self.at })
    }

    /// Renews the expired domain that a create touches, before anything is checked.
    pub(super) fn renew_touched(&mut self) -> Result<(), RuleError> {
        let name = match &self.entry.command {
            Command::DomainCreate(create) => parse(&create.name)?,
            Command::HostCreate(create) => match self.locate(&parse(&create.name)?)? {
                Location::Domain { name, .. } => name,
                Location::External | Location::Tld => return Ok(()),
            },
            _ => return Ok(()),
        };
        while let Some(domain) = self.tx.get(&DOMAIN, &name)?.filter(|domain| domain.expiry <= self.at) {
            self.renew(&name, &domain)?;
        }
        Ok(())
    }

    pub(super) fn tick(&mut self, limit: u16) -> Applied {
        let due =
            self.tx.keys(&DUE, ..).take(limit.clamp(1, TICK_MAX).into()).collect::<Result<Vec<_>, _>>()?;
        let now = self.at.0;
        for (at, kind, name) in due.into_iter().take_while(|(at, ..)| *at <= now) {
            let domain = self.get(&DOMAIN, &name)?;
            ensure((at, kind) == (domain.expiry.0, EXPIRY))?;
            self.renew(&name, &domain)?;
        }
        Ok(Reply::Ok)
    }

    fn renew(&mut self, name: &DomainName, old: &Domain) -> Result<(), RuleError> {
        let due = (old.expiry.0, EXPIRY, name.clone());
        let expiry = old.expiry.plus_years(1);
        ensure(expiry > old.expiry && self.tx.contains(&DUE, &due)?)?;
        self.put(&DOMAIN, name, &Domain { expiry, ..old.clone() })?;
        self.tx.remove_key(&DUE, &due)?;
        self.tx.add(&DUE, &(expiry.0, EXPIRY, name.clone()))?;
        let news = PollMessage::DomainAutoRenewed { name: name.to_string(), expiry };
        self.notify(old.origin.sponsor, &Message { at: old.expiry, news })?;
        self.changed("expiry", old.expiry.to_string());
        Ok(self.write_journal("auto_renew", name.to_string(), Some(old.expiry), Outcome::Done(Reply::Ok))?)
    }
}

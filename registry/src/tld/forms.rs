//! The forms in which a zone accepts contacts, name servers and DNSSEC data, and what prevents a change of form. Names
//! keep the data that they have, so a form can change only if no name has data in the old one. The same goes for price
//! classes.

use super::{DataModel, DnssecForm, HostModel, Policy};
use crate::{
    contact::ContactRole,
    domain::Domain,
    money::{Buyer, Column, Currency, STANDARD, account_in},
    name::DomainName,
    refusal::Refusal,
    registrar,
    time::Timestamp,
};
use std::collections::BTreeSet;
use storage::{Fault, Read};

impl Policy {
    /// The types of contacts that a registrar's domains need besides the registrant; `None`: they have neither.
    pub fn contacts_of(
        &self,
        db: &impl Read,
        registrar: u64,
    ) -> Result<Option<&BTreeSet<ContactRole>>, Fault> {
        let has_contacts = match self.data {
            DataModel::Minimum => false,
            DataModel::Maximum => true,
            DataModel::Registrar => registrar::by_id(db, registrar)?.is_some_and(|found| found.maximum_data),
        };
        Ok(has_contacts.then_some(&self.contacts))
    }

    /// The key that requires a check of all names before this policy can replace `old`.
    pub fn asks_names(&self, old: &Policy) -> Option<&'static str> {
        let asks = [
            (self.wants_contacts_after(old), "data"),
            (self.hosts != old.hosts, "hosts"),
            (self.wants_keys_after(old), "dnssec"),
            (old.price.iter().any(|row| self.drops(old, &row.class)) || self.leaves_gaps(old), "price"),
        ];
        asks.into_iter().find(|(asks, _)| *asks).map(|(_, key)| key)
    }

    fn wants_contacts_after(&self, old: &Policy) -> bool {
        self.data == DataModel::Maximum && old.data != DataModel::Maximum
    }

    /// Whether names of a class would have no price any more.
    fn drops(&self, old: &Policy, class: &str) -> bool {
        let has = |policy: &Policy| policy.price.iter().any(|row| *row.class == *class);
        class != STANDARD && has(old) && !has(self)
    }

    /// Whether a class could lack a price in the currency in which a registrar pays from now on.
    fn leaves_gaps(&self, old: &Policy) -> bool {
        let moves = self.currencies != old.currencies;
        let gap = |class: &str| {
            let mut currencies = self.currencies.iter();
            currencies.any(|at| !self.has_class(class, *at) && (moves || old.has_class(class, *at)))
        };
        old.is_priced() && old.price.iter().any(|row| *row.class != *STANDARD && gap(&row.class))
    }

    /// Whether a registered name of a class could not be renewed. Otherwise the currency that lacks a price.
    pub(crate) fn gap_of(
        &self,
        db: &impl Read,
        class: &str,
        sponsor: u64,
    ) -> Result<Option<Currency>, Fault> {
        let Some(first) = self.currencies.first() else { return Ok(None) };
        if !self.needs_renewal_prices(db)? {
            return Ok(None);
        }
        let currency = account_in(db, self, sponsor)?.map_or(*first, |(currency, _)| currency);
        let (buyer, now) = (Buyer::default(), Timestamp(db.header().state_time));
        let price = self.market(currency, &buyer, now).total(class, Column::Renew, 1);
        Ok(price.is_none().then_some(currency))
    }

    /// The other direction needs no check: the DS records of all keys exist already.
    fn wants_keys_after(&self, old: &Policy) -> bool {
        (old.dnssec, self.dnssec) == (DnssecForm::Ds, DnssecForm::Key)
    }

    /// Why this domain prevents the change from `old` to this policy.
    pub(super) fn obstacle(
        &self,
        db: &impl Read,
        old: &Policy,
        name: &DomainName,
        domain: &Domain,
    ) -> Result<Option<Refusal>, Fault> {
        let has = |role| domain.contacts.iter().any(|(is, _)| is == role);
        let is_complete = domain.registrant.is_some() && self.contacts.iter().all(has);
        let refuse = |field: &str, why: String| Ok(Some(Refusal::TldInvalid { field: field.into(), why }));
        if self.wants_contacts_after(old) && !is_complete {
            return refuse("data", format!("must wait until every name has its contacts: {name} lacks some"));
        }
        if self.hosts != old.hosts && domain.has_name_servers() {
            let why = format!("must stay {}: {name} has name servers in that form", word(old.hosts));
            return refuse("hosts", why);
        }
        if self.wants_keys_after(old) && domain.ds.len() > domain.keys.len() {
            return refuse(
                "dnssec",
                format!("must stay \"ds\": {name} has DS records, and their keys are not known"),
            );
        }
        // without a price, the name could not be renewed automatically
        if let Some(class) = domain.class.as_deref().filter(|class| self.drops(old, class)) {
            return refuse("price", format!("must keep the class {class}: {name} is in it"));
        }
        if let Some(class) = domain.class.as_deref().filter(|_| self.leaves_gaps(old))
            && let Some(currency) = self.gap_of(db, class, domain.sponsor)?
        {
            let why = format!(
                "must have one for renew in {currency}, class {class}: {name} is in it, and its registrar pays in {currency}"
            );
            return refuse("price", why);
        }
        Ok(None)
    }

    /// The same for a host object below the zone. Whom it belongs to depends on the form.
    pub(super) fn host_obstacle(&self, old: &Policy, host: &DomainName) -> Option<Refusal> {
        (self.hosts != old.hosts).then(|| Refusal::TldInvalid {
            field: "hosts".into(),
            why: format!("must stay {}: the host object {host} lies in the zone", word(old.hosts)),
        })
    }
}

fn word(hosts: HostModel) -> &'static str {
    match hosts {
        HostModel::Objects => "\"objects\"",
        HostModel::Attributes => "\"attributes\"",
    }
}

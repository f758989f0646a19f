//! The models in which a TLD accepts contacts, name servers and DNSSEC data, and what prevents a change of model.
//! Domains keep the data that they have, so a model can change only if no domain has data in the old one. The same goes
//! for price classes.

use crate::{
    RegistrarId,
    billing::{Buyer, Currency, PricedCommand, STANDARD, account_in},
    contact::ContactRole,
    domain::Domain,
    engine::refusal::Refusal,
    registrar,
    tld::{DataModel, DnssecInterface, Policy},
    types::{domain_name::DomainName, time::Timestamp},
};
use std::collections::BTreeSet;
use storage::{Read, StorageError};

impl Policy {
    /// The types of contacts that a registrar's domains need besides the registrant; `None`: they have neither.
    pub fn required_contacts(
        &self,
        db: &impl Read,
        registrar: RegistrarId,
    ) -> Result<Option<&BTreeSet<ContactRole>>, StorageError> {
        let has_contacts = match self.data {
            DataModel::Minimum => false,
            DataModel::Maximum => true,
            DataModel::Registrar => registrar::by_id(db, registrar)?.is_some_and(|found| found.maximum_data),
        };
        Ok(has_contacts.then_some(&self.contacts))
    }

    /// The key that requires a check of all names before this policy can replace `old`.
    pub fn key_needing_domain_scan(&self, old: &Policy) -> Option<&'static str> {
        let needs_scan = [
            (self.starts_requiring_contacts(old), "data"),
            (self.hosts != old.hosts, "hosts"),
            (self.starts_requiring_keys(old), "dnssec"),
            (old.price.iter().any(|row| self.drops_class(old, &row.class)) || self.leaves_gaps(old), "price"),
        ];
        needs_scan.into_iter().find(|(needs_scan, _)| *needs_scan).map(|(_, key)| key)
    }

    fn starts_requiring_contacts(&self, old: &Policy) -> bool {
        self.data == DataModel::Maximum && old.data != DataModel::Maximum
    }

    /// Whether names of a class would have no price any more.
    fn drops_class(&self, old: &Policy, class: &str) -> bool {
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
    pub(crate) fn unpriced_currency(
        &self,
        db: &impl Read,
        class: &str,
        sponsor: RegistrarId,
    ) -> Result<Option<Currency>, StorageError> {
        let Some(first) = self.currencies.first() else { return Ok(None) };
        if !self.needs_renewal_prices(db)? {
            return Ok(None);
        }
        let currency = account_in(db, self, sponsor)?.map_or(*first, |(currency, _)| currency);
        let buyer = Buyer::default();
        let now = Timestamp(db.header().state_time);
        let price = self.pricing(currency, &buyer, now).total(class, PricedCommand::Renew, 1);
        Ok(price.is_none().then_some(currency))
    }

    /// The other direction needs no check: the DS records of all keys exist already.
    fn starts_requiring_keys(&self, old: &Policy) -> bool {
        (old.dnssec, self.dnssec) == (DnssecInterface::Ds, DnssecInterface::Key)
    }

    /// Why this domain prevents the change from `old` to this policy. It may depend only on what the domains of a
    /// [`crate::indexes::DomainGroup`] have in common.
    pub(super) fn obstacle(
        &self,
        db: &impl Read,
        old: &Policy,
        name: &DomainName,
        domain: &Domain,
    ) -> Result<Option<Refusal>, StorageError> {
        let has = |role| domain.contacts.iter().any(|(is, _)| is == role);
        let is_complete = domain.registrant.is_some() && self.contacts.iter().all(has);
        let refuse =
            |field: &str, reason: String| Ok(Some(Refusal::TldInvalid { field: field.into(), reason }));

        if self.starts_requiring_contacts(old) && !is_complete {
            return refuse("data", format!("must wait until every name has its contacts: {name} lacks some"));
        }
        if self.hosts != old.hosts && domain.has_name_servers() {
            let reason =
                format!("must stay {}: {name} has name servers in that form", super::quoted(old.hosts));
            return refuse("hosts", reason);
        }
        if self.starts_requiring_keys(old) && domain.ds.len() > domain.keys.len() {
            return refuse(
                "dnssec",
                format!("must stay \"ds\": {name} has DS records, and their keys are not known"),
            );
        }

        // without a price, the name could not be renewed automatically
        if let Some(class) = domain.class.as_deref().filter(|class| self.drops_class(old, class)) {
            return refuse("price", format!("must keep the class {class}: {name} is in it"));
        }
        if let Some(class) = domain.class.as_deref().filter(|_| self.leaves_gaps(old))
            && let Some(currency) = self.unpriced_currency(db, class, domain.sponsor)?
        {
            let reason = format!(
                "must have one for renew in {currency}, class {class}: {name} is in it, and its registrar pays in {currency}"
            );
            return refuse("price", reason);
        }

        Ok(None)
    }

    /// The same for a host object below the TLD. Its sponsor depends on the host model.
    pub(super) fn host_obstacle(&self, old: &Policy, host: &DomainName) -> Option<Refusal> {
        (self.hosts != old.hosts).then(|| Refusal::TldInvalid {
            field: "hosts".into(),
            reason: format!(
                "must stay {}: the host object {host} lies in the zone",
                super::quoted(old.hosts)
            ),
        })
    }
}

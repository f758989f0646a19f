//! Imports a batch of objects. Refused objects are listed in the reply and don't stop the others.

use super::{
    DomainOrigin, Import, ImportCounts, ImportedContact, ImportedDomain, ImportedHost, ImportedLabel,
    ImportedRegistrar, domain, load_open, resolver::Resolver, state_refusal,
};
use crate::engine::{
    outcome::Reply,
    refusal::{Refusal, RuleError},
    rule::{Rule, RuleContext},
    tables::IMPORT,
};
use serde::{Deserialize, Serialize};

/// How many objects one command imports at most. Other commands wait some hundredths of a second for that.
pub const BATCH_MAX: usize = 1000;

/// An object from another registry. The order is replicated: append only.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum ImportItem {
    Registrar(Box<ImportedRegistrar>),
    Contact(Box<ImportedContact>),
    Host(Box<ImportedHost>),
    Domain(Box<ImportedDomain>),
    /// The name servers of a domain that was imported without them, because one is subordinate to a later domain.
    NameServers {
        domain: String,
        origin: DomainOrigin,
        hosts: Vec<String>,
    },
    Label(Box<ImportedLabel>),
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ImportBatch {
    pub import: u64,
    /// The first batch has number 0.
    pub batch: u32,
    pub items: Vec<ImportItem>,
    /// The epoch of the keys that sealed and hashed its data, if there is any.
    pub epoch: Option<u32>,
}

impl Rule for ImportBatch {
    fn object(&self) -> String {
        format!("import {}, part {}", self.import, self.batch)
    }

    fn epochs(&self) -> [Option<u32>; 2] {
        [self.epoch, None]
    }

    fn apply(&self, ctx: &mut RuleContext<'_>) -> Result<Reply, RuleError> {
        ctx.by.ensure_operator()?;
        let old = load_open(ctx, self.import)?;
        if self.batch < old.batches {
            // a repeated batch: the client retries after a response was lost
            return Ok(Reply::ImportBatch { refused: Vec::new(), next: old.batches });
        }
        if self.batch > old.batches || self.items.len() > BATCH_MAX {
            let reason = format!("expects part {}, with at most {BATCH_MAX} objects", old.batches);
            return Err(state_refusal(reason).into());
        }
        if self.items.iter().any(|item| item.epoch().is_some_and(|epoch| Some(epoch) != self.epoch)) {
            return Err(state_refusal("has data that was sealed with other keys than it says".into()).into());
        }

        let mut refused = Vec::new();
        let mut counts = old.counts;
        let mut resolver = Resolver::new(&old);
        for (item, n) in self.items.iter().zip(0u16..) {
            match item.import(ctx, &mut resolver) {
                Ok(()) => *item.count(&mut counts) += 1,
                // it has written nothing: each kind checks everything first
                Err(RuleError::Refused(reason)) => refused.push((n, reason)),
                Err(stop) => return Err(stop),
            }
        }

        counts.refused += refused.len() as u64;
        let next = old.batches + 1;
        ctx.replace(&IMPORT, &self.import, &old, &Import { batches: next, counts, ..old.clone() })?;
        Ok(Reply::ImportBatch { refused, next })
    }
}

impl ImportItem {
    pub(super) fn import(
        &self,
        ctx: &mut RuleContext<'_>,
        resolver: &mut Resolver<'_>,
    ) -> Result<(), RuleError> {
        match self {
            ImportItem::Registrar(registrar) => registrar.import(ctx),
            ImportItem::Contact(contact) => contact.import(ctx, resolver),
            ImportItem::Host(host) => host.import(ctx, resolver),
            ImportItem::Domain(domain) => domain.import(ctx, resolver),
            ImportItem::NameServers { domain, origin, hosts } => {
                domain::import_name_servers(ctx, resolver, domain, origin, hosts)
            }
            ImportItem::Label(mark) => mark.import(ctx, resolver),
        }
    }

    fn count<'c>(&self, counts: &'c mut ImportCounts) -> &'c mut u64 {
        match self {
            ImportItem::Registrar(_) => &mut counts.registrars,
            ImportItem::Contact(_) => &mut counts.contacts,
            ImportItem::Host(_) => &mut counts.hosts,
            ImportItem::Domain(_) => &mut counts.domains,
            ImportItem::NameServers { .. } => &mut counts.completed,
            ImportItem::Label(_) => &mut counts.labels,
        }
    }

    /// The epoch of its sealed or hashed data.
    pub fn epoch(&self) -> Option<u32> {
        match self {
            ImportItem::Registrar(registrar) => Some(registrar.password.epoch),
            ImportItem::Contact(contact) => Some(contact.data.sealed.epoch),
            ImportItem::Domain(domain) => domain.authinfo.epoch(),
            ImportItem::Host(_) | ImportItem::NameServers { .. } | ImportItem::Label(_) => None,
        }
    }
}

/// Refuses an object because of one of its fields.
pub(super) fn invalid(field: &str, reason: impl Into<String>) -> RuleError {
    Refusal::ImportInvalid { field: field.into(), reason: reason.into() }.into()
}

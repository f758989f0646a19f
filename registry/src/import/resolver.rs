//! Looks up the registrars that imported objects name, and checks their [`Provenance`].

use super::{
    DomainOrigin, Import, ImportedTransfer, Provenance, batch::invalid, provenance::ResolvedProvenance,
};
use crate::{
    RegistrarId,
    domain::Domain,
    engine::{
        refusal::{CommandField, Refusal, RuleError},
        rule::RuleContext,
    },
    registrar,
    types::{
        domain_name::DomainName,
        epp_status::{Status, Statuses},
        roid,
        transfer::{Transfer, TransferStatus},
    },
};
use std::collections::BTreeMap;
use storage::Read;

/// Caches what many objects of a batch refer to.
pub(super) struct Resolver<'i> {
    import: &'i Import,
    registrars: BTreeMap<String, RegistrarId>,
    /// Whether missing objects are assumed to be imported earlier. Only for dry runs, whose writes are dropped.
    pub is_dry_run: bool,
}

/// The id of an object that is only assumed to exist.
pub(super) const ASSUMED_ID: u64 = u64::MAX - 1;

impl Resolver<'_> {
    pub fn new(import: &Import) -> Resolver<'_> {
        Resolver { import, registrars: BTreeMap::new(), is_dry_run: false }
    }

    pub fn for_dry_run(import: &Import) -> Resolver<'_> {
        Resolver { is_dry_run: true, ..Resolver::new(import) }
    }

    /// # Errors
    /// The import does not fill this TLD.
    pub fn ensure_covers(&self, tld_name: &DomainName) -> Result<(), Refusal> {
        match self.import.tlds.contains(tld_name) {
            true => Ok(()),
            false => Err(super::state_refusal(format!("does not fill the zone {tld_name}"))),
        }
    }

    /// Whether this import created the domain. Nobody else can create one in its TLDs.
    pub fn created(&self, domain: &Domain) -> bool {
        domain.id.0 >= self.import.first_id
    }

    /// # Errors
    /// The domain here is not that of the files: it only has the same name.
    pub fn ensure_same_domain(
        &self,
        name: &DomainName,
        existing: &Domain,
        origin: &DomainOrigin,
    ) -> Result<(), RuleError> {
        let came_before = origin.roid.is_some() && origin.created == Some(existing.created);
        if existing.roid.as_deref() == origin.roid.as_deref() && (came_before || self.created(existing)) {
            return Ok(());
        }
        Err(invalid("domain", format!("{name} is another registration here than in the files")))
    }

    pub fn registrar(&mut self, db: &impl Read, handle: &str) -> Result<RegistrarId, RuleError> {
        if let Some(id) = self.registrars.get(handle) {
            return Ok(*id);
        }
        let missing =
            || Refusal::NotFound { about: CommandField::Object, object: format!("registrar {handle}") };
        let found = registrar::by_handle(db, handle)?.map(|(id, _)| id);
        let id = found.or(self.is_dry_run.then_some(RegistrarId(ASSUMED_ID))).ok_or_else(missing)?;
        self.registrars.insert(handle.to_owned(), id);
        Ok(id)
    }

    /// Checks what all objects have in common. `allowed`: the statuses that this kind of object can have.
    pub fn resolve(
        &mut self,
        ctx: &RuleContext<'_>,
        provenance: &Provenance,
        allowed: &[Status],
    ) -> Result<ResolvedProvenance, RuleError> {
        if let Some(roid) = provenance.roid.as_ref().filter(|roid| !roid::is_roid(roid)) {
            let reason =
                format!("{roid:?} is not of the form NAME-SUFFIX, with a suffix of 1 to 8 characters");
            return Err(invalid("roid", reason));
        }
        provenance.roid.iter().try_for_each(|roid| crate::types::value_limits::ensure_roid(ctx, roid))?;

        let created = provenance.created.unwrap_or(ctx.at);
        for (field, date) in [
            ("created", Some(created)),
            ("updated", provenance.updated),
            ("transferred", provenance.transferred),
        ] {
            if let Some(date) = date.filter(|date| *date > ctx.at) {
                return Err(invalid(field, format!("{date} is in the future")));
            }
        }

        if let Some(status) = provenance.statuses.iter().find(|status| !allowed.contains(status)) {
            return Err(invalid("status", format!("{} does not exist for this object", status.as_str())));
        }

        let sponsor = self.registrar(ctx, &provenance.sponsor)?;
        Ok(ResolvedProvenance {
            roid: provenance.roid.as_deref().map(Into::into),
            sponsor,
            creator: provenance.creator.as_ref().map_or(Ok(sponsor), |handle| self.registrar(ctx, handle))?,
            created,
            updater: provenance.updater.as_ref().map(|handle| self.registrar(ctx, handle)).transpose()?,
            updated: provenance.updated,
            transferred: provenance.transferred,
            transfer: provenance.transfer.as_ref().map(|it| self.transfer(ctx, it, sponsor)).transpose()?,
            statuses: provenance.statuses.iter().fold(Statuses::default(), |all, status| all.with(*status)),
        })
    }

    fn transfer(
        &mut self,
        db: &impl Read,
        provenance: &ImportedTransfer,
        sponsor: RegistrarId,
    ) -> Result<Transfer, RuleError> {
        let gaining = self.registrar(db, &provenance.gaining)?;
        let acting = self.registrar(db, &provenance.acting)?;
        // the requesting registrar may have cancelled; then the sponsor stayed the same
        let losing = if acting == gaining { sponsor } else { acting };
        Ok(Transfer {
            gaining,
            losing,
            requested: provenance.requested,
            action: provenance.action,
            years: 0,
            unanswered: TransferStatus::ServerApproved,
            status: provenance.status,
            expiry: provenance.expiry.filter(|_| provenance.status != TransferStatus::Pending),
        })
    }
}

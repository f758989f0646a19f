//! Hosts from another registry.

use super::{DomainOrigin, Provenance, resolver::Resolver};
use crate::{
    Feature, HostId, domain,
    engine::{
        refusal::{CommandField, Refusal, RuleError},
        rule::RuleContext,
    },
    host::{self, Host, are_supported, ensure_subordinate_limit, parse_name, validate_addresses, write},
    tld,
    types::{domain_name::DomainName, epp_status::Status},
};
use serde::{Deserialize, Serialize};
use std::net::IpAddr;
use storage::Read;

const STATUSES: [Status; 4] = [
    Status::ClientDeleteProhibited,
    Status::ClientUpdateProhibited,
    Status::ServerDeleteProhibited,
    Status::ServerUpdateProhibited,
];

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ImportedHost {
    pub name: String,
    pub provenance: Provenance,
    /// Those of an external host are dropped, since nothing needs them.
    pub addresses: Vec<IpAddr>,
    /// Its superordinate domain, if the files have that too.
    pub superordinate: Option<DomainOrigin>,
}

impl ImportedHost {
    /// Refuses a host that would become subordinate to a pending create, as a `host:create` is refused.
    ///
    /// # Errors
    /// [`Refusal::StatusProhibits`].
    fn ensure_not_below_pending_create(&self, db: &impl Read) -> Result<(), RuleError> {
        let Ok(name) = CommandField::Object.parse_name(&self.name) else { return Ok(()) };
        let Some(above) = tld::locate(db, &name)?.superordinate_domain().cloned() else { return Ok(()) };
        let is_pending = domain::by_name(db, &above)?.is_some_and(|found| found.stage.is_pending_create());
        if !is_pending || host::by_name(db, &name)?.is_some_and(|(_, old)| old.superordinate.is_some()) {
            return Ok(());
        }
        Err(Refusal::StatusProhibits { name: above.to_string(), status: "pendingCreate".into() }.into())
    }

    /// An existing host stays as it is, if it is the same one, or if it lies outside of the import's TLDs: then only its
    /// name matters. One that was external until its TLD was migrated here takes the values of the files.
    pub(super) fn import(
        &self,
        ctx: &mut RuleContext<'_>,
        resolver: &mut Resolver<'_>,
    ) -> Result<(), RuleError> {
        if !are_supported(ctx)? {
            return Err(Refusal::HostsUnsupported.into());
        }

        let name = parse_name(ctx, CommandField::Object, &self.name)?;
        let resolved = resolver.resolve(ctx, &self.provenance, &STATUSES)?;
        let superordinate = tld::locate(ctx, &name)?.superordinate_domain().cloned();

        let old = host::by_name(ctx, &name)?;
        let adopts_hosts = Feature::ImportAdoptsHosts.is_on(ctx)?;
        let is_adopted = |old: &Host| adopts_hosts && old.superordinate.is_none() && superordinate.is_some();
        if let Some((_, old)) = old.as_ref().filter(|(_, old)| !is_adopted(old)) {
            let tld_name = superordinate.as_ref().and_then(DomainName::parent);
            let is_elsewhere = tld_name.is_some_and(|tld_name| resolver.ensure_covers(&tld_name).is_err());
            let is_same = superordinate.is_none()
                || is_elsewhere && (adopts_hosts || resolver.is_dry_run)
                || resolved.roid.is_some() && old.roid == resolved.roid && old.created == resolved.created;
            return if is_same { Ok(()) } else { Err(Refusal::Exists { object: name.to_string() }.into()) };
        }

        let addresses = if let Some(superordinate_name) = &superordinate {
            let missing = || Refusal::SuperordinateMissing { domain: superordinate_name.to_string() };

            // A dry run keeps no domains, so the superordinate one may be missing.
            match (domain::by_name(ctx, superordinate_name)?, &self.superordinate) {
                (None, _) if !resolver.is_dry_run => return Err(missing().into()),
                (Some(existing), Some(origin)) => {
                    resolver.ensure_same_domain(superordinate_name, &existing, origin)?;
                }
                _ => {}
            }
            if resolver.is_dry_run || Feature::PurgeUnlinksHosts.is_on(ctx)? {
                self.ensure_not_below_pending_create(ctx)?;
            }
            ensure_subordinate_limit(ctx, superordinate_name)?;
            validate_addresses(ctx, &self.addresses)?;
            self.addresses.clone()
        } else {
            Vec::new()
        };

        // Nothing may be refused from here on: the batch goes on after a refused item, without undoing its writes.
        resolved.reserve_roid(ctx);
        let mut new = Host {
            name,
            sponsor: resolved.sponsor,
            creator: resolved.creator,
            created: resolved.created,
            updater: resolved.updater,
            updated: resolved.updated,
            addresses,
            statuses: resolved.statuses,
            superordinate,
            roid: resolved.roid,
            row: ctx.row,
        };

        // An adopted host keeps its ID, because domains already link to it.
        let id = old.as_ref().map_or_else(|| HostId(ctx.next_id()), |(id, _)| *id);
        Ok(write(ctx, id, old.as_ref().map(|(_, old)| old), Some(&mut new))?)
    }
}

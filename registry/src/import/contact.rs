//! Contacts from another registry. Their data is sealed before it gets here.

use super::{Provenance, resolver::Resolver};
use crate::{
    ContactId, Feature,
    contact::{
        Contact, PreparedContact, are_supported, by_handle, is_handle, write, write_for_import_dry_run,
    },
    engine::{
        refusal::{Refusal, RuleError},
        rule::RuleContext,
    },
    registrar, tld,
    types::{authinfo::NewAuthInfo, epp_status::Status},
    verification::RegistrantVerification,
};
use serde::{Deserialize, Serialize};

const STATUSES: [Status; 6] = [
    Status::ClientDeleteProhibited,
    Status::ClientTransferProhibited,
    Status::ClientUpdateProhibited,
    Status::ServerDeleteProhibited,
    Status::ServerTransferProhibited,
    Status::ServerUpdateProhibited,
];

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ImportedContact {
    pub handle: String,
    pub provenance: Provenance,
    pub data: PreparedContact,
    pub authinfo: NewAuthInfo,
}

impl ImportedContact {
    /// An existing contact stays as it is, if it is the same one: the deposits of two TLDs both have it.
    pub(super) fn import(
        &self,
        ctx: &mut RuleContext<'_>,
        resolver: &mut Resolver<'_>,
    ) -> Result<(), RuleError> {
        if !are_supported(ctx)? {
            return Err(Refusal::ContactsUnsupported.into());
        }
        if !is_handle(&self.handle) {
            return Err(Refusal::HandleSyntax { handle: self.handle.clone() }.into());
        }

        let resolved = resolver.resolve(ctx, &self.provenance, &STATUSES)?;
        if let Some((_, old)) = by_handle(ctx, &self.handle)? {
            let has_same_origin = old.roid == resolved.roid && old.created == resolved.created;
            // If the files lack the ROID or the creation date, the sponsor and the data decide.
            let has_same_data = old.roid == resolved.roid
                && self.provenance.created.is_none_or(|created| created == old.created)
                && (old.sponsor, old.hashes) == (resolved.sponsor, self.data.hashes);
            let is_same = has_same_origin && resolved.roid.is_some()
                || has_same_data
                    && (resolver.is_dry_run || Feature::ImportMatchesContactsByData.is_on(ctx)?);
            return if is_same {
                Ok(())
            } else {
                Err(Refusal::Exists { object: self.handle.clone() }.into())
            };
        }

        if let Some(error) = self.data.summary.errors.first() {
            return Err(Refusal::ContactInvalid { fault: *error }.into());
        }
        let validity =
            registrar::authinfo_validity(ctx, resolved.sponsor, tld::authinfo_until(ctx, ctx.at)?)?;
        let authinfo = self.authinfo.stored_unchecked(validity);

        // Nothing may be refused from here on: the batch goes on after a refused item, without undoing its writes.
        resolved.reserve_roid(ctx);
        let mut new = Contact {
            handle: self.handle.clone(),
            sponsor: resolved.sponsor,
            creator: resolved.creator,
            created: resolved.created,
            updater: resolved.updater,
            updated: resolved.updated,
            statuses: resolved.statuses,
            transfer: resolved.transfer,
            transferred: resolved.transferred,
            verification: RegistrantVerification::of_kind(self.data.kind),
            roid: resolved.roid,
            public: self.data.public.clone(),
            summary: self.data.summary.clone(),
            hashes: self.data.hashes,
            refuted: Vec::new(),
            sealed: self.data.sealed.clone(),
            pending_email: None,
            authinfo,
            row: ctx.row,
        };

        let id = ContactId(ctx.next_id());
        if resolver.is_dry_run {
            return Ok(write_for_import_dry_run(ctx, id, &mut new)?);
        }
        Ok(write(ctx, id, None, Some(&mut new))?)
    }
}

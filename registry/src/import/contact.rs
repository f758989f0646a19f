//! Contacts from another registry. Their data is sealed before it gets here.

use super::{Past, past::Resolver};
use crate::{
    authinfo::NewAuthInfo,
    contact::{Contact, Prepared, are_taken, by_handle, is_handle, write},
    level,
    refusal::{Refusal, Stop},
    rule::Act,
    status::Status,
    tld,
    verification::Holder,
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
pub struct ContactArrival {
    pub handle: String,
    pub past: Past,
    pub data: Prepared,
    pub authinfo: NewAuthInfo,
}

impl ContactArrival {
    /// A contact that is there already stays as it is, if it is the same one: the deposits of two zones both have it.
    pub(super) fn enter(&self, act: &mut Act<'_>, resolver: &mut Resolver<'_>) -> Result<(), Stop> {
        if !are_taken(act)? {
            return Err(Refusal::ContactsUnsupported.into());
        }
        if !is_handle(&self.handle) {
            return Err(Refusal::HandleSyntax { handle: self.handle.clone() }.into());
        }
        let known = resolver.know(act, &self.past, &STATUSES)?;
        if let Some((_, old)) = by_handle(act, &self.handle)? {
            let has_same_origin = old.roid == known.roid && old.created == known.created;
            // If the files lack the ROID or the creation date, the sponsor and the data decide.
            let has_same_data = old.roid == known.roid
                && self.past.created.is_none_or(|created| created == old.created)
                && (old.sponsor, old.values) == (known.sponsor, self.data.values);
            let is_same = has_same_origin && known.roid.is_some()
                || has_same_data && (resolver.believes || level::of(act)? >= 3);
            return if is_same {
                Ok(())
            } else {
                Err(Refusal::Exists { object: self.handle.clone() }.into())
            };
        }
        if let Some(fault) = self.data.facts.faults.first() {
            return Err(Refusal::ContactInvalid { fault: *fault }.into());
        }
        let authinfo = self.authinfo.kept(tld::authinfo_until(act, act.at)?);
        known.claim(act);
        let mut new = Contact {
            handle: self.handle.clone(),
            sponsor: known.sponsor,
            creator: known.creator,
            created: known.created,
            updater: known.updater,
            updated: known.updated,
            statuses: known.statuses,
            transfer: known.transfer,
            transferred: known.transferred,
            holder: Holder::of_kind(self.data.kind),
            roid: known.roid,
            public: self.data.public.clone(),
            facts: self.data.facts.clone(),
            values: self.data.values,
            refuted: Vec::new(),
            sealed: self.data.sealed.clone(),
            waiting: None,
            authinfo,
            row: act.row,
        };
        let id = act.next_id();
        Ok(write(act, id, None, Some(&mut new))?)
    }
}

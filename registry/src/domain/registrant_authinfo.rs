//! A new authInfo that the registrant gets from the registry, without the registrar.

use super::{Domain, DomainStage, find, prohibited_actions::status_prohibits, variant_sets, write};
use crate::{
    Actor, CommandKind, ContactId, DomainName, Feature, Refusal, Reply, RuleError, Timestamp,
    cases::{self, CaseState, Category},
    contact::{self, Contact},
    engine::{
        journal::{JournalKey, JournalRow},
        record_with_history::{RecordChange, RecordWithHistory},
        rule::{Rule, RuleContext},
        tables::{CONTACT, JOURNAL},
    },
    poll::message::PollMessage,
    registrar, registry_lock, tld,
    types::{
        authinfo::{AuthInfo, NewAuthInfo},
        epp_status::Status,
    },
};
use serde::{Deserialize, Serialize};
use storage::{Read, StorageError};

/// For so long after a change of the registrant or its address, the new one gets no code. It may be a thief's.
pub const RECENT_CHANGE_DAYS: u16 = 14;
/// How many recent changes of an object are examined. One with more counts as changed.
const CHANGES_MAX: usize = 200;
/// How many of a name's newest cases are examined.
const CASES_MAX: usize = 200;

/// The node that served the registrant's page issues it, after it has checked the link and generated the code.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct AuthInfoIssue {
    pub name: DomainName,
    pub registrant: ContactId,
    /// Of the e-mail address that got the link.
    pub serial: u32,
    pub authinfo: NewAuthInfo,
}

impl Rule for AuthInfoIssue {
    fn object(&self) -> String {
        self.name.to_string()
    }

    fn epochs(&self) -> [Option<u32>; 2] {
        [self.authinfo.epoch(), None]
    }

    fn apply(&self, ctx: &mut RuleContext<'_>) -> Result<Reply, RuleError> {
        if *ctx.by != Actor::System {
            return Err(Refusal::NotOperator.into());
        }
        let name = &self.name;
        let old = find(ctx, name)?
            .filter(|it| it.registrant == Some(self.registrant))
            .ok_or(Refusal::LinkInvalid)?;
        let tld = tld::for_domain(ctx, name)?;
        let registrant = contact::load_linked(ctx, self.registrant)?;
        if !tld.policy.registrant_authinfo || registrant.verification.serials.address != self.serial {
            return Err(Refusal::LinkInvalid.into());
        }

        registrar::ensure_not_frozen(ctx, old.sponsor)?;
        if let Some(status) = prohibition(&old) {
            return Err(status_prohibits(name, status).into());
        }
        ensure_movable(ctx, name, &old, &registrant)?;
        // The code of any variant transfers them all.
        if Feature::AuthInfoChecksVariants.is_on(ctx)? {
            for (variant, other) in variant_sets::companions(ctx, &tld, name, &old)? {
                if let Some(status) = server_lock(&other) {
                    return Err(status_prohibits(&variant, status).into());
                }
                ensure_movable(ctx, &variant, &other, &registrant)?;
            }
        }

        let until = tld.policy.authinfo_until(ctx.at);
        let validity = registrar::authinfo_validity(ctx, old.sponsor, until)?;
        let mut authinfo = self.authinfo.accepted(&[tld.policy.min_strength()], validity)?;
        if let Some(authinfo) = &mut authinfo
            && Feature::AuthInfoEndsWithAddress.is_on(ctx)?
        {
            authinfo.issued_to = Some((self.registrant, self.serial));
        }

        let mut new = Domain { authinfo, updated: Some(ctx.at), ..old.clone() };
        write(ctx, name, Some(&old), Some(&mut new))?;
        let domain = new.state(ctx, name, &tld, ctx.at)?;
        ctx.notify(old.sponsor, PollMessage::AuthInfoIssued { domain, until });
        Ok(Reply::Ok)
    }
}

impl Domain {
    /// Its authInfo, unless that has ended with its sponsor's credentials, or was issued to an address that its registrant
    /// no longer has. It may have expired.
    ///
    /// A contact can have thousands of domains, so a new address clears none of their codes.
    pub fn unrevoked_authinfo(&self, db: &impl Read) -> Result<Option<AuthInfo>, StorageError> {
        let authinfo = registrar::unreplaced_authinfo(db, self.sponsor, self.authinfo)?;
        let Some((id, serial)) = authinfo.and_then(|it| it.issued_to) else { return Ok(authinfo) };
        let has_address = self.registrant == Some(id)
            && contact::load_linked(db, id)?.verification.serials.address == serial;
        Ok(if has_address { authinfo } else { None })
    }
}

/// Checks one of the domains that the code would move.
fn ensure_movable(
    ctx: &RuleContext<'_>,
    name: &DomainName,
    domain: &Domain,
    registrant: &Contact,
) -> Result<(), RuleError> {
    // A registry lock counts while it is open, too.
    if registry_lock::by_name(ctx, name)?.is_some() || is_disputed(ctx, name, domain)? {
        return Err(Refusal::LockedOrDisputed { name: name.to_string() }.into());
    }
    if has_recent_change(ctx, name, domain, registrant)? {
        return Err(Refusal::RecentRegistrantChange { days: RECENT_CHANGE_DAYS }.into());
    }
    Ok(())
}

fn server_lock(domain: &Domain) -> Option<&'static str> {
    let locks = [Status::ServerTransferProhibited, Status::ServerUpdateProhibited];
    locks.into_iter().find(|lock| domain.statuses.has(*lock)).map(Status::as_str)
}

/// The registrar's own locks are none: the code must not depend on it.
fn prohibition(domain: &Domain) -> Option<&'static str> {
    if let Some(lock) = server_lock(domain) {
        return Some(lock);
    }
    match &domain.stage {
        _ if domain.pending_transfer().is_some() => Some("pendingTransfer"),
        DomainStage::PendingCreate(_) => Some("pendingCreate"),
        DomainStage::Redemption { deleted_by, .. } if deleted_by.may_be_staff() => Some("pendingDelete"),
        DomainStage::PendingRestore { .. } | DomainStage::PendingDelete { .. } => Some("pendingDelete"),
        _ => None,
    }
}

/// A dispute counts without a measure too, because under the UDRP it is the registrar that locks the domain.
fn is_disputed(db: &impl Read, name: &DomainName, domain: &Domain) -> Result<bool, StorageError> {
    for number in cases::of_domain(db, name).take(CASES_MAX) {
        if let Some(case) = cases::by_number(db, number?)?
            && matches!(case.category, Category::Udrp | Category::Urs | Category::Dispute)
            && case.state != CaseState::Closed
            && case.domains.iter().any(|it| it.id == domain.id)
        {
            return Ok(true);
        }
    }
    Ok(false)
}

fn has_recent_change(
    ctx: &RuleContext<'_>,
    name: &DomainName,
    domain: &Domain,
    registrant: &Contact,
) -> Result<bool, StorageError> {
    let since = ctx.at.plus_ms(-super::lifecycle::days(RECENT_CHANGE_DAYS));
    let has_new_address = |contact: &Contact| {
        let serial = contact.verification.serials.address;
        has_changed::<Contact>(ctx, &contact::fold_handle(&contact.handle), contact.row, since, |_, was| {
            Ok(was.verification.as_ref().is_some_and(|was| was.serials.address != serial))
        })
    };
    let has_new_registrant = has_changed::<Domain>(ctx, name.as_str(), domain.row, since, |row, was| {
        let Some(former) = was.registrant else { return Ok(false) };
        // A copy after a transfer is the same person, but lacks the history of its original.
        let original = former
            .filter(|_| row.command_kind() == Some(CommandKind::ContactsCopy))
            .map(|id| ctx.get(&CONTACT, &id));
        original.transpose()?.flatten().map_or(Ok(true), |original| has_new_address(&original))
    })?;
    Ok(has_new_registrant || has_new_address(registrant)?)
}

/// Whether an object has had such an update after `since`. `key` is the row of its last change.
fn has_changed<R: RecordWithHistory>(
    db: &impl Read,
    name: &str,
    mut key: JournalKey,
    since: Timestamp,
    is_relevant: impl Fn(&JournalRow, &R::Previous) -> Result<bool, StorageError>,
) -> Result<bool, StorageError> {
    for _ in 0..CHANGES_MAX {
        let Some(row) = db.get(&JOURNAL, &key)?.filter(|row| row.at > since) else { return Ok(false) };
        // A row may change an object more than once. Its first change names the row before.
        for change in row.events.iter().rev().filter_map(|event| R::change(event, name)) {
            let RecordChange::Updated { was, before } = change else { return Ok(false) };
            if is_relevant(&row, was)? {
                return Ok(true);
            }
            key = *before;
        }
    }
    Ok(true)
}

//! Updates a host (RFC 5732 section 3.2.5): its addresses, statuses and name. Domains refer to it by id, so a new
//! name applies to every delegation at once.

use super::{
    Host,
    create::{current_superordinate, ensure_addresses_allowed, parse_free_name, validate_addresses},
    info, load_sponsored, notify_operation, write,
};
use crate::{
    DomainName, Feature, HostId, RegistrarId,
    auth::approval,
    domain::{self, ensure_linked_only_by, is_used, linking_sponsors},
    engine::{
        outcome::Reply,
        refusal::{CommandField, Refusal, RuleError},
        rule::{Rule, RuleContext},
        tables::DOMAIN_HOST,
    },
    poll::message::{OperatorAction, PollMessage},
    registry_lock, restriction, tld,
    types::epp_status::Status,
};
use serde::{Deserialize, Serialize};
use std::net::IpAddr;

/// An update as requested.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct HostUpdate {
    pub name: String,
    pub add: HostAddRem,
    pub rem: HostAddRem,
    pub new_name: Option<String>,
}

/// What to add, or to remove. `rem` is applied before `add`. A status may be in only one of them.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct HostAddRem {
    pub addresses: Vec<IpAddr>,
    /// EPP status names. They may include statuses that no client can set.
    pub statuses: Vec<String>,
}

impl Rule for HostUpdate {
    fn object(&self) -> String {
        self.name.clone()
    }

    fn apply(&self, ctx: &mut RuleContext<'_>) -> Result<Reply, RuleError> {
        let (id, old, sponsor) = load_sponsored(ctx, &self.name)?;

        // This comes before the prohibitions, so that a tolerated repeat succeeds on a locked host, too.
        let has_only_statuses =
            self.new_name.is_none() && self.add.addresses.is_empty() && self.rem.addresses.is_empty();
        if has_only_statuses
            && old.statuses.is_tolerated_repeat(ctx, &self.add.statuses, &self.rem.statuses)?
        {
            return Ok(Reply::Ok);
        }

        old.statuses.ensure_update_allowed(ctx.by, old.name.as_str(), &self.rem.statuses)?;
        let status = Status::ServerUpdateProhibited;
        restriction::ensure_not_covered(ctx, id.0, Some(sponsor), old.name.as_str(), status)?;
        if self.new_name.is_none() && self.add == HostAddRem::default() && self.rem == HostAddRem::default() {
            return Err(Refusal::NothingToDo.into());
        }

        let mut new = Host { sponsor, ..old.clone() };

        // The rename comes first, because the new name decides whether the host may have addresses.
        if let Some(name) = &self.new_name {
            rename(ctx, id, &mut new, name)?;
        }

        self.change_addresses(&mut new)?;
        ensure_addresses_allowed(&new.name, new.superordinate.is_some(), &new.addresses)?;
        validate_addresses(ctx, &new.addresses)?;
        // An import can bring a host that is used without an address, and it can still be locked.
        let keeps_its_glue = has_only_statuses && domain::is_imported_glue_optional(ctx)?;
        if new.lacks_glue() && !keeps_its_glue && is_used(ctx, &DOMAIN_HOST, id)? {
            return Err(
                Refusal::GlueMissing { about: CommandField::Object, host: new.name.to_string() }.into()
            );
        }

        new.statuses = old.statuses.apply_update(ctx, &self.add.statuses, &self.rem.statuses)?;
        new.updater = ctx.by.registrar().or(old.updater);
        new.updated = Some(ctx.at);
        write(ctx, id, Some(&old), Some(&mut new))?;

        if new.name != old.name {
            notify_linking_sponsors(ctx, id, &new, old.name.as_str())?;
        }
        notify_operation(ctx, id, new, OperatorAction::Update)?;
        Ok(Reply::Ok)
    }
}

/// Notifies the other registrars whose domains use the host, once each.
fn notify_linking_sponsors(
    ctx: &mut RuleContext<'_>,
    id: HostId,
    new: &Host,
    was: &str,
) -> Result<(), RuleError> {
    let others: Vec<_> =
        linking_sponsors(ctx, &DOMAIN_HOST, id)?.into_iter().filter(|id| *id != new.sponsor).collect();
    if others.is_empty() {
        return Ok(());
    }
    let host = Box::new(info::build(ctx, id, new.clone(), true)?);
    for registrar in others {
        ctx.notify(registrar, PollMessage::HostRenamed { host: host.clone(), was: was.into() });
    }
    Ok(())
}

impl HostUpdate {
    fn change_addresses(&self, new: &mut Host) -> Result<(), Refusal> {
        for address in &self.rem.addresses {
            let absent = || Refusal::NotPresent { about: CommandField::Address, object: address.to_string() };
            let index = new.addresses.iter().position(|known| known == address).ok_or_else(absent)?;
            new.addresses.remove(index);
        }
        for address in &self.add.addresses {
            if new.addresses.contains(address) {
                return Err(Refusal::AlreadyPresent {
                    about: CommandField::Address,
                    object: address.to_string(),
                });
            }
            new.addresses.push(*address);
        }
        Ok(())
    }
}

/// The new name must be one that a new host could have. An external host can't be renamed while other registrars'
/// domains use it, unless staff undo a rename.
fn rename(ctx: &RuleContext<'_>, id: HostId, new: &mut Host, text: &str) -> Result<(), RuleError> {
    if new.superordinate.is_none() && !ctx.is_staff_undo {
        ensure_linked_only_by(ctx, &DOMAIN_HOST, id, new.sponsor, new.name.as_str())?;
    }
    let name = parse_free_name(ctx, text)?;
    new.superordinate = current_superordinate(ctx, &name, new.sponsor)?;

    // A rename by staff needs approval instead.
    if ctx.by.registrar().is_some()
        && Feature::LockGuardsByEffect.is_on(ctx)?
        && !is_safe_from_strangers(ctx, &name, new.sponsor)?
        && is_protected(ctx, id, new.sponsor)?
    {
        return Err(Refusal::UnsafeRename { host: new.name.to_string() }.into());
    }
    new.name = name;
    Ok(())
}

/// Whether no third party can come to answer for a name (RFC 9874 section 6): it is below `.invalid`, or below a domain
/// of `sponsor`, whose purge would take the host out of all delegations.
fn is_safe_from_strangers(
    ctx: &RuleContext<'_>,
    name: &DomainName,
    sponsor: RegistrarId,
) -> Result<bool, RuleError> {
    match tld::locate(ctx, name)?.registrable() {
        Some(above) => Ok(domain::find(ctx, &above)?.is_some_and(|found| found.sponsor == sponsor)),
        None => Ok(name.labels().last() == Some("invalid")),
    }
}

/// Whether a domain uses the host that its sponsor must not hand to a stranger.
fn is_protected(ctx: &RuleContext<'_>, id: HostId, sponsor: RegistrarId) -> Result<bool, RuleError> {
    // This also runs the overdue tasks of those domains.
    let is_shared = linking_sponsors(ctx, &DOMAIN_HOST, id)?.iter().any(|other| *other != sponsor);
    if is_shared && approval::guards_all_delegations(ctx)? {
        return Ok(true);
    }

    for (name, lock) in registry_lock::using(ctx, &DOMAIN_HOST, id, usize::MAX)? {
        // An unlock is for the domain's own registrar only.
        let is_own = domain::by_name(ctx, &name)?.is_some_and(|found| found.sponsor == sponsor);
        if !is_own || lock.unlocked_until.is_none() {
            return Ok(true);
        }
    }
    Ok(false)
}

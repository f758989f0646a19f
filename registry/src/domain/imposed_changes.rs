//! Changes that a case or a registry lock imposes on a domain. No status prohibits them.

use super::{
    DeletedBy, Domain, DomainStage, NameServers, TransferStatus,
    contact_list_changes::{ensure_contacts_supported, linked_or_sponsored},
    lifecycle::safeguards,
    secdns::SecDns,
    variant_sets, write,
};
use crate::{
    engine::{
        refusal::{CommandField, RuleError},
        rule::{Rule, RuleContext},
    },
    host::{self, HostCreate},
    poll::message::{OperatorAction, TransferEndCause},
    registrar,
    restriction::NameServerSet,
    tld::{self, DnssecInterface, HostModel},
    types::{dnssec::Ds, domain_name::DomainName, epp_status::Status},
    verification,
};

/// Writes a domain whose server statuses or name servers have changed, with all that follows from it.
pub(crate) fn impose(
    ctx: &mut RuleContext<'_>,
    name: &DomainName,
    old: &Domain,
    new: &mut Domain,
) -> Result<(), RuleError> {
    let tld = tld::for_domain(ctx, name)?;
    if new.statuses.has(Status::ServerTransferProhibited) {
        new.end_transfer(ctx, name, &tld, TransferStatus::ServerCancelled, TransferEndCause::Lock)?;
    }
    new.resume_hold(ctx, &tld, old)?;
    new.updated = Some(ctx.at);
    write(ctx, name, Some(old), Some(&mut *new))?;

    if old.is_delete_locked() && !new.is_delete_locked() {
        verification::on_unlock(ctx, name, new)?;
    }
    safeguards::announce_deadline(ctx, name, &tld, old, new)
}

/// Checks other name servers and DS records for a domain, as an update would. Missing host objects are created for its
/// sponsor.
pub(crate) fn replacement(
    ctx: &mut RuleContext<'_>,
    name: &DomainName,
    domain: &Domain,
    servers: &[String],
    ds: &[Ds],
) -> Result<NameServerSet, RuleError> {
    let tld = tld::for_domain(ctx, name)?;
    let requested = match tld.policy.hosts {
        HostModel::Attributes => {
            NameServers::Attributes(servers.iter().map(|server| (server.clone(), Vec::new())).collect())
        }
        HostModel::Objects => {
            for server in servers {
                if host::by_name(ctx, &CommandField::NameServer.parse_name(server)?)?.is_none() {
                    let sponsor = Some(registrar::handle_of(ctx, domain.sponsor)?);
                    HostCreate { name: server.clone(), addresses: Vec::new(), sponsor }.apply(ctx)?;
                }
            }
            NameServers::Objects(servers.to_vec())
        }
    };

    let mut draft = domain.clone();
    NameServerSet::default().put_into(&mut draft);
    draft.add_name_servers(ctx, name, &tld.policy, &requested)?;
    let add = SecDns { ds: ds.to_vec(), ..SecDns::default() };
    draft.change_dnssec(ctx, name, DnssecInterface::Ds, &SecDns::default(), &add)?;
    Ok(NameServerSet::of(&draft))
}

/// Gives a domain to a contact of its sponsor. The former registrant's authInfo ends.
pub(crate) fn impose_registrant(
    ctx: &mut RuleContext<'_>,
    name: &DomainName,
    old: &Domain,
    handle: &str,
) -> Result<(), RuleError> {
    let tld = tld::for_domain(ctx, name)?;
    ensure_contacts_supported(tld.policy.required_contacts(ctx, old.sponsor)?, Some(handle), &[])?;
    let registrant = Some(linked_or_sponsored(ctx, old.sponsor, None, CommandField::Registrant, handle)?);
    let mut new = Domain { registrant, authinfo: None, ..old.clone() };
    new.end_transfer(ctx, name, &tld, TransferStatus::ServerCancelled, TransferEndCause::Operator)?;
    if new.registrant != old.registrant {
        verification::on_registrant_change(ctx, name, &tld, old, &mut new)?;
    }
    new.touch(ctx);
    write(ctx, name, Some(old), Some(&mut new))?;
    variant_sets::follow_registrant(ctx, &tld, name, old, &new, false)?;
    new.notify_operation(ctx, name, &tld, OperatorAction::Update)
}

/// Deletes a domain without a redemption period, in which its registrar could undo the delete. Its subordinate hosts go
/// with the purge.
pub(crate) fn impose_delete(
    ctx: &mut RuleContext<'_>,
    name: &DomainName,
    old: &Domain,
) -> Result<(), RuleError> {
    let tld = tld::for_domain(ctx, name)?;
    let mut new = old.clone();
    new.end_transfer(ctx, name, &tld, TransferStatus::ServerCancelled, TransferEndCause::Delete)?;
    new.close_graces(ctx, &tld, |_| true)?;
    // never at this instant: the rule still needs the domain
    let until = old.release_time(&tld.policy, ctx.at).max(ctx.at.plus_ms(1));
    if !matches!(old.stage, DomainStage::PendingDelete { .. }) {
        new.stage = DomainStage::PendingDelete { until, deleted_by: DeletedBy::Operator };
    }
    new.touch(ctx);
    write(ctx, name, Some(old), Some(&mut new))?;
    new.notify_operation(ctx, name, &tld, OperatorAction::Delete { gone: false })
}

//! The permissions that a command needs, and the commands that need a second person. This is checked whenever a command
//! is carried out, so a right that was taken away is lost at once.
//!
//! Commands of the registry itself, of registrars over EPP, and of a node's owner need no permission.

use super::{Permission, PersonUpdate, living, of_tenant, roles};
use crate::{
    actor::Actor,
    domain::DomainUpdate,
    event::Event,
    money::{Money, Purchase, gift, is_above_alone, is_token_above_alone},
    refusal::{Refusal, Stop},
    time::Timestamp,
    verb::Verb,
    verification::Decision,
};
use storage::{Fault, Read};

/// The permission that `by` needs for a command. `None`: every person may issue it, and the rule checks who owns the
/// object.
pub fn needs(verb: &Verb, by: &Actor) -> Option<Permission> {
    use Permission::*;
    let own = |name: &String| by.person() == Some(name);
    match verb {
        Verb::Beat | Verb::Tick { .. } | Verb::Mark => None,
        Verb::DomainUpdate(update) if is_hold(update) => Some(DomainHold),
        Verb::DomainCreate(_)
        | Verb::DomainRenew(_)
        | Verb::DomainDelete(_)
        | Verb::DomainRestore(_)
        | Verb::DomainTransfer(_)
        | Verb::DomainUpdate(_)
        | Verb::DomainMove(_)
        | Verb::HostCreate(_)
        | Verb::HostUpdate(_)
        | Verb::HostDelete(_)
        | Verb::PollAck(_) => Some(DomainWrite),
        Verb::ContactCreate(_)
        | Verb::ContactUpdate(_)
        | Verb::ContactDelete(_)
        | Verb::ContactTransfer(_) => Some(ContactWrite),
        Verb::ContactLook(_) => Some(ContactReveal),
        Verb::RegistrarPassword(_) => Some(RegistrarAccess),
        Verb::RegistrarUpdate(update) if update.is_access() => Some(RegistrarAccess),
        Verb::RegistrarCreate(_)
        | Verb::RegistrarUpdate(_)
        | Verb::RegistrarSuspend(_)
        | Verb::RegistrarResume(_)
        | Verb::RegistrarMoveAll(_)
        | Verb::BillingSet(_) => Some(RegistrarManage),
        Verb::TldCreate(_)
        | Verb::PolicySet(_)
        | Verb::PolicyApply(_)
        | Verb::ListStage(_)
        | Verb::MarkName(_)
        | Verb::UnmarkName(_)
        | Verb::NameClass(_)
        | Verb::TokenCreate(_)
        | Verb::TokenRemove(_)
        | Verb::RulesSet(_)
        | Verb::DraftSave(_)
        | Verb::DraftDrop(_) => Some(RulesDraft),
        Verb::Bid(bid) if !bid.terms.is_gift => Some(DomainWrite),
        Verb::Bid(_)
        | Verb::DomainClass(_)
        | Verb::AccountSet(_)
        | Verb::Pay(_)
        | Verb::Book(_)
        | Verb::BookAll(_)
        | Verb::SellerSet(_)
        | Verb::MonthClose(_) => Some(AccountCredit),
        Verb::ExportBegin(_) | Verb::ImportBegin(_) | Verb::ImportPart(_) | Verb::ImportEnd(_) => {
            Some(RegistryMove)
        }
        Verb::RepositoryFound(_)
        | Verb::ClockAdvance(_)
        | Verb::KeyPropose(_)
        | Verb::KeyActivate(_)
        | Verb::Reseal(_)
        | Verb::ContactsCopy(_)
        | Verb::KeyRetire(_)
        | Verb::AuthInfoUnset(_)
        | Verb::KeyRetired(_)
        | Verb::NodeAllocate(_)
        | Verb::NodeCertify(_)
        | Verb::NodeRemove(_)
        | Verb::Hold(_)
        | Verb::ZonePublish(_)
        | Verb::ZoneDecide(_)
        | Verb::ProviderSet(_)
        | Verb::ProviderRemove(_)
        | Verb::UsageCount(_)
        | Verb::LevelRaise(_)
        | Verb::HolderAnswer(_)
        | Verb::MailBounced(_)
        | Verb::DrillKeep(_) => Some(ClusterOperate),
        Verb::HolderJudge(_) | Verb::CaseOpen(_) => Some(VerificationJudge),
        Verb::CaseDecide(decide) if matches!(decide.decision, Decision::Extend { .. }) => {
            Some(VerificationJudge)
        }
        Verb::MailDone(_) | Verb::MailPlace(_) | Verb::MailOrder(_) | Verb::ServiceAnswer(_) => {
            Some(ClusterOperate)
        }
        Verb::CaseDecide(_) | Verb::RegistrarDistrust(_) => Some(VerificationHold),
        Verb::PersonUpdate(update) if own(&update.name) && update.is_private() => None,
        Verb::PersonSecrets(secrets) if own(&secrets.name) => None,
        Verb::SessionEnd(end) if own(&end.person) => None,
        Verb::PersonAdd(_)
        | Verb::PersonUpdate(_)
        | Verb::PersonSecrets(_)
        | Verb::PersonRemove(_)
        | Verb::RoleChange(_)
        | Verb::SessionEnd(_) => Some(PersonManage),
        Verb::DisclosurePropose(_) | Verb::DisclosureLook(_) => Some(DisclosurePropose),
        Verb::DisclosureApprove(_)
        | Verb::RequesterOpen(_)
        | Verb::RequesterToken(_)
        | Verb::RequesterClose(_) => Some(DisclosureApprove),
        // requesters and holders are no people of the registry: the rules let only nodes issue these
        Verb::DisclosureAsk(_)
        | Verb::DisclosureConfirm(_)
        | Verb::DisclosureObject(_)
        | Verb::DisclosureCollect(_) => None,
        Verb::SessionBegin(_) | Verb::SessionTouch(_) | Verb::SessionProve(_) => None,
        Verb::ApprovalRequest(request) => needs(&request.verb, by),
        Verb::ApprovalGrant(_) | Verb::ApprovalRefuse(_) | Verb::ListExport(_) => None,
    }
}

/// Whether the update sets or removes `serverHold` and does nothing else.
fn is_hold(update: &DomainUpdate) -> bool {
    let mut rest = update.clone();
    let mut words = std::mem::take(&mut rest.add.statuses);
    words.extend(std::mem::take(&mut rest.rem.statuses));
    let only = DomainUpdate { name: update.name.clone(), ..DomainUpdate::default() };
    !words.is_empty() && words.iter().all(|word| word == "serverHold") && rest == only
}

/// Checks that the person who issues a command exists, and that their role allows it.
///
/// # Errors
/// [`Refusal::PersonUnknown`], [`Refusal::NotPermitted`]; a storage fault.
pub(crate) fn may_act(db: &impl Read, by: &Actor, verb: &Verb, at: Timestamp) -> Result<(), Stop> {
    let Some(name) = by.person() else { return Ok(()) };
    let person = living(db, name, at)?.filter(|person| person.registrar == by.registrar());
    let person = person.ok_or_else(|| Refusal::PersonUnknown { name: name.into() })?;
    for what in all_needs(verb, by) {
        if !person.may(db, what)? {
            let (role, permission) = (roles::role_name(db, person.role)?, what.to_string());
            return Err(Refusal::NotPermitted { name: person.name, role, permission }.into());
        }
    }
    Ok(())
}

/// A free command or a cheaper class needs two permissions: for money and for the command.
fn all_needs(verb: &Verb, by: &Actor) -> impl Iterator<Item = Permission> {
    let is_gift = matches!(verb, Verb::Bid(bid) if bid.terms.is_gift) || matches!(verb, Verb::DomainClass(_));
    needs(verb, by).into_iter().chain(is_gift.then_some(Permission::DomainWrite))
}

/// Checks whether a second person must approve the command first. This is required only if somebody else could approve
/// it.
///
/// # Errors
/// [`Refusal::SecondPersonNeeded`]; a storage fault.
pub(crate) fn may_act_alone(db: &impl Read, by: &Actor, verb: &Verb, at: Timestamp) -> Result<(), Stop> {
    if by.person().is_some() && is_grave(db, by, verb, at)? {
        must_be_only_one(db, by, verb, at)
    } else {
        Ok(())
    }
}

/// The same for a free command, whose worth is known from its events. Otherwise a gift would be a way around the limit on
/// manual entries.
///
/// # Errors
/// [`Refusal::SecondPersonNeeded`]; a storage fault.
pub(crate) fn may_give_alone(
    db: &impl Read,
    by: &Actor,
    verb: &Verb,
    at: Timestamp,
    events: &[Event],
) -> Result<(), Stop> {
    match gift(verb, events) {
        Some(worth) if is_above_alone(db, worth)? => must_be_only_one(db, by, verb, at),
        _ => Ok(()),
    }
}

/// Refuses a person's command if somebody else could approve it.
fn must_be_only_one(db: &impl Read, by: &Actor, verb: &Verb, at: Timestamp) -> Result<(), Stop> {
    if has_approver(db, by, verb, at)? { Err(Refusal::SecondPersonNeeded.into()) } else { Ok(()) }
}

/// Whether another of the registry's people could approve a person's command.
///
/// # Errors
/// A storage fault.
pub fn has_approver(db: &impl Read, by: &Actor, verb: &Verb, at: Timestamp) -> Result<bool, Fault> {
    let Some(name) = by.person() else { return Ok(false) };
    for other in of_tenant(db, None)?.iter().filter(|other| other.name != name && other.lives(at)) {
        if all_needs(verb, by).try_fold(true, |may, what| other.may(db, what).map(|this| may && this))? {
            return Ok(true);
        }
    }
    Ok(false)
}

/// Commands that can't be undone, remove a protection, or overrule a registrar. This includes managing the registry's
/// people: otherwise somebody could create the second person that they need.
///
/// # Errors
/// A storage fault.
pub fn is_grave(db: &impl Read, by: &Actor, verb: &Verb, at: Timestamp) -> Result<bool, Fault> {
    let is_staff =
        |name: &str| Ok(super::by_name(db, name)?.is_some_and(|person| person.registrar.is_none()));
    match verb {
        Verb::Book(book) => is_above_alone(db, book.money),
        Verb::BookAll(all) => {
            all.totals().into_iter().try_fold(false, |is, total| Ok(is || is_above_alone(db, total)?))
        }
        // otherwise somebody could lift their own limit
        Verb::SellerSet(set) => set.seller.alone.0.iter().try_fold(false, |is, &(currency, units)| {
            Ok(is || is_above_alone(db, Money { units, currency })?)
        }),
        Verb::TokenCreate(create) => is_token_above_alone(db, create, at),
        Verb::ImportBegin(_)
        | Verb::PolicyApply(_)
        | Verb::PolicySet(_)
        | Verb::KeyRetire(_)
        | Verb::NodeRemove(_)
        | Verb::RoleChange(_)
        | Verb::RegistrarDistrust(_) => Ok(true),
        // it lowers every later renewal, so its worth has no limit
        Verb::DomainClass(_) => Ok(true),
        Verb::ApprovalRequest(_) => Ok(false),
        // these take nothing from a registrar; a gift has the limit of `may_give_alone`
        Verb::PollAck(_) => Ok(false),
        Verb::Bid(bid) if bid.terms.is_gift => {
            Ok(!matches!(bid.on, Purchase::Create(_) | Purchase::Renew(_)))
        }
        Verb::CaseDecide(decide) => decide.is_grave(db),
        // names with a registry lock move with the others; what was begun may go on
        Verb::RegistrarMoveAll(all) => all.begins(db),
        // otherwise somebody could invent an authority and answer it alone
        Verb::RequesterOpen(_) | Verb::RequesterToken(_) => Ok(true),
        Verb::PersonAdd(add) => Ok(add.registrar.is_none()),
        Verb::PersonUpdate(update) if gives_power(update) => is_staff(&update.name),
        Verb::PersonSecrets(secrets) if by.person() != Some(&secrets.name) => is_staff(&secrets.name),
        Verb::PersonRemove(remove) => is_staff(&remove.name),
        // a hold has its own permission: it is urgent, and can be undone
        _ => Ok(by.is_operator()
            && matches!(needs(verb, by), Some(Permission::DomainWrite | Permission::RegistrarManage))),
    }
}

fn gives_power(update: &PersonUpdate) -> bool {
    update.role.is_some()
        || update.until.is_some()
        || update.add_certificate.is_some()
        || update.add_unix_user.is_some()
}

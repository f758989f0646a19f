//! Requests a change of a registry lock, and confirms it.

use super::{
    CONTACTS_MAX, LockChange, LockEvent, LockRequest, RegistryLock, UNLOCK_MINUTES_MAX, by_name, fee, save,
};
use crate::{
    Actor, DomainName, Feature,
    crypto::document::Document,
    domain::{self, Domain, changes::DomainChange},
    engine::{
        outcome::Reply,
        refusal::{Refusal, RuleError},
        rule::{Rule, RuleContext},
        tables::LOCK_REQUEST_COUNT,
    },
    mail::{self, MailNotice, MailNoticeKind, MailRecipient, change_notices},
    types::time::{MINUTE_MS, day_of},
};
use serde::{Deserialize, Serialize};
use storage::Read;

const REQUESTS_PER_DAY: u16 = 100;

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RegistryLockAct {
    pub name: String,
    pub action: LockAction,
}

/// The order is replicated: append only.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum LockAction {
    /// A user asks. The contacts get a mail.
    Request(NewLockChange),
    /// A contact answers the request with this number, through the node that checked the link.
    Respond { request: u64, contact: u64, confirms: bool },
    /// Staff confirm the request with this number in place of contacts who can't.
    Override { request: u64 },
    /// Withdraws the request.
    Cancel,
    /// Locks again before the time is over.
    Relock,
    /// Staff end the lock, and whatever request waits. No contact is asked, because a thief may have named them.
    End,
}

/// A [`LockChange`] as requested. Each document has a [`crate::crypto::document::Person`]. The order is replicated:
/// append only.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum NewLockChange {
    Lock(Vec<Document>),
    Unlock { minutes: u16 },
    Contacts(Vec<Document>),
    Remove,
}

impl Rule for RegistryLockAct {
    fn object(&self) -> String {
        self.name.clone()
    }

    fn apply(&self, ctx: &mut RuleContext<'_>) -> Result<Reply, RuleError> {
        // The lock must hold even if the registrar's EPP credentials are stolen.
        if ctx.by.is_client() {
            return Err(self.refuse("it can't be changed over EPP: use the control panel"));
        }

        let (name, found) = domain::load_sponsored(ctx, &self.name)?;
        let old = super::load_row(ctx, &name)?;
        let mut new = old.clone().unwrap_or_default();

        let event = match &self.action {
            LockAction::Request(change) => {
                self.request(ctx, &name, &found, &mut new, change)?;
                None
            }
            LockAction::Respond { request, contact, confirms } => {
                let is_valid = *ctx.by == Actor::System && new.contacts.contains(contact);
                let pending = new.request.take().filter(|it| is_valid && it.number == *request);
                let mut pending = pending.ok_or(Refusal::LinkInvalid)?;
                if *confirms {
                    crate::registrar::ensure_confirmable(ctx, pending.by.registrar(), pending.number)?;
                }

                // A contact who confirms twice must count only once.
                pending.confirmed.retain(|other| other != contact);
                pending.confirmed.push(*contact);

                if !confirms {
                    Some(LockEvent::Declined)
                } else if pending.change == LockChange::Lock && pending.confirmed.len() < new.contacts.len() {
                    new.request = Some(pending);
                    None
                } else {
                    Some(carry_out(ctx, &name, &found, &mut new, pending)?)
                }
            }
            LockAction::Override { request } => {
                ctx.by.ensure_operator()?;
                ctx.by.ensure_reason()?;
                crate::auth::ensure_not_program(ctx, ctx.by)?;
                let pending = new.request.take().filter(|it| it.number == *request);
                let pending = pending.ok_or_else(|| self.refuse("this request no longer waits"))?;
                crate::registrar::ensure_confirmable(ctx, pending.by.registrar(), pending.number)?;
                // a node's owner has no name, so nobody could tell whether it is a second user
                if pending
                    .by
                    .user_name()
                    .zip(ctx.by.user_name())
                    .is_none_or(|(first, second)| first == second)
                {
                    return Err(Refusal::TwoUsersRequired.into());
                }
                let loss = match pending.change {
                    LockChange::Contacts(_) => Some(DomainChange::LockContacts),
                    LockChange::Remove => Some(DomainChange::LockEnded),
                    LockChange::Lock | LockChange::Unlock { .. } => None,
                };
                if let Some(change) = loss {
                    new.former = super::dismiss_contacts(ctx, &name, &new, change)?;
                }
                Some(carry_out(ctx, &name, &found, &mut new, pending)?)
            }
            LockAction::Cancel => {
                new.request.take().ok_or_else(|| self.refuse("no request waits"))?;
                None
            }
            LockAction::Relock => {
                new.unlocked_until.take().ok_or_else(|| self.refuse("it is not unlocked"))?;
                Some(LockEvent::Locked)
            }
            LockAction::End => {
                ctx.by.ensure_operator()?;
                ctx.by.ensure_reason()?;
                by_name(ctx, &name)?.ok_or_else(|| self.refuse("the domain has none"))?;
                return super::end(ctx, &name, &found).map(|_| Reply::Ok);
            }
        };

        save(ctx, &name, &found, old.as_ref(), &new, event)?;
        Ok(Reply::Ok)
    }
}

impl RegistryLockAct {
    fn refuse(&self, reason: &str) -> RuleError {
        Refusal::LockState { name: self.name.clone(), reason: reason.into() }.into()
    }

    fn request(
        &self,
        ctx: &mut RuleContext<'_>,
        name: &DomainName,
        found: &Domain,
        lock: &mut RegistryLock,
        change: &NewLockChange,
    ) -> Result<(), RuleError> {
        if lock.request.is_some() {
            return Err(self.refuse("another request waits: cancel that first"));
        }

        let change = match (change, lock.since) {
            (NewLockChange::Lock(_), Some(_)) => return Err(self.refuse("the domain has one already")),
            (NewLockChange::Lock(_), None)
                if found.stage.is_deleted() || found.pending_create().is_some() =>
            {
                return Err(self.refuse("the domain is being deleted, or not approved yet"));
            }
            (NewLockChange::Lock(contacts), None) => {
                fee::ensure_funds(ctx, name, found)?;
                lock.contacts = self.store_contacts(ctx, lock, contacts)?;
                LockChange::Lock
            }
            (_, None) => return Err(self.refuse("the domain has none")),
            (NewLockChange::Unlock { minutes }, _) if !(1..=UNLOCK_MINUTES_MAX).contains(minutes) => {
                return Err(self.refuse(&format!("unlock it for 1 to {UNLOCK_MINUTES_MAX} minutes")));
            }
            (NewLockChange::Unlock { minutes }, _) => LockChange::Unlock { minutes: *minutes },
            (NewLockChange::Contacts(contacts), _) => {
                LockChange::Contacts(self.store_contacts(ctx, lock, contacts)?)
            }
            (NewLockChange::Remove, _) => LockChange::Remove,
        };

        self.count_request(ctx)?;
        let number = ctx.row.0;
        let until = ctx.at.plus_days(change.days_to_confirm());
        let registrant = if Feature::DecisionsKeepTheirTarget.is_on(ctx)? { found.registrant } else { None };
        let request = LockRequest {
            registrant,
            sponsor: found.sponsor,
            number,
            change,
            by: ctx.by.clone(),
            until,
            confirmed: Vec::new(),
            is_mail_unsent: mail::deadlines::await_mail(ctx)?,
        };
        send_links(ctx, name, &lock.contacts, &request);
        lock.request = Some(request);
        Ok(())
    }

    /// Each request sends mail to addresses that a registrar has chosen, so it can't make any number of them.
    fn count_request(&self, ctx: &mut RuleContext<'_>) -> Result<(), RuleError> {
        let Some(id) = ctx.by.registrar() else { return Ok(()) };
        let old = ctx.get(&LOCK_REQUEST_COUNT, &id)?;
        let today = day_of(ctx.at).unsigned_abs();
        let count = old.filter(|(day, _)| *day == today).map_or(0, |(_, count)| count);
        if count >= REQUESTS_PER_DAY {
            return Err(self.refuse(&format!(
                "a registrar can make {REQUESTS_PER_DAY} requests a day: ask the registry"
            )));
        }
        Ok(ctx.set_row(&LOCK_REQUEST_COUNT, &id, old.as_ref(), Some(&(today, count + 1)))?)
    }

    fn store_contacts(
        &self,
        ctx: &mut RuleContext<'_>,
        lock: &mut RegistryLock,
        contacts: &[Document],
    ) -> Result<Vec<u64>, RuleError> {
        if !(1..=CONTACTS_MAX).contains(&contacts.len()) {
            return Err(self.refuse(&format!("name 1 to {CONTACTS_MAX} lock contacts")));
        }
        lock.addresses.extend(contacts.iter().filter_map(|contact| Some((contact.id, contact.address?))));
        contacts.iter().map(|contact| contact.store(ctx)).collect()
    }
}

fn carry_out(
    ctx: &mut RuleContext<'_>,
    name: &DomainName,
    found: &Domain,
    lock: &mut RegistryLock,
    request: LockRequest,
) -> Result<LockEvent, RuleError> {
    let has_other_registrant = request.registrant.is_some() && request.registrant != found.registrant;
    if has_other_registrant
        || request.sponsor != found.sponsor
        || request.change == LockChange::Lock && found.stage.is_deleted()
    {
        return Err(Refusal::LinkInvalid.into());
    }

    let names_contacts = matches!(request.change, LockChange::Lock | LockChange::Contacts(_));
    if names_contacts && Feature::StaffEndLocks.is_on(ctx)? {
        lock.named_by = Some(request.by);
    }

    Ok(match request.change {
        LockChange::Lock => {
            (lock.since, lock.renews) = (Some(ctx.at), Some(fee::charge(ctx, name, found)?));
            change_notices::on_new_lock(ctx, name, found)?;
            LockEvent::Locked
        }
        LockChange::Unlock { minutes } => {
            lock.unlocked_until = Some(ctx.at.plus_ms(i64::from(minutes) * MINUTE_MS));
            LockEvent::Unlocked
        }
        LockChange::Contacts(contacts) => {
            lock.contacts = contacts;
            LockEvent::ContactsChanged
        }
        LockChange::Remove => {
            *lock = RegistryLock { former: lock.former.take(), ..RegistryLock::default() };
            LockEvent::Removed
        }
    })
}

/// Mails a link to each contact who has not confirmed yet.
fn send_links(ctx: &mut RuleContext<'_>, name: &DomainName, contacts: &[u64], request: &LockRequest) {
    for contact in contacts.iter().filter(|contact| !request.confirmed.contains(contact)) {
        let to = MailRecipient::Person { document: *contact };
        let notice = MailNotice::new(to, MailNoticeKind::LockRequest { request: request.number });
        let name = Some(name.clone());
        let registrar = Some(request.sponsor);
        // past the daily quota: each mail needs its own link, and an unlock can't wait for a day
        mail::to_requester(
            ctx,
            MailNotice { name, names: 1, registrar, until: Some(request.until), ..notice },
        );
    }
}

/// Mails the links of a domain's open request again.
pub(crate) fn resend_links(ctx: &mut RuleContext<'_>, name: &DomainName) -> Result<(), RuleError> {
    let Some(lock) = by_name(ctx, name)? else { return Ok(()) };
    let Some(request) = lock.request.filter(|request| ctx.at < request.lapse_time()) else { return Ok(()) };
    crate::registrar::ensure_confirmable(ctx, request.by.registrar(), request.number)?;
    send_links(ctx, name, &lock.contacts, &request);
    Ok(())
}

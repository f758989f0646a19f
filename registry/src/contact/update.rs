//! Updates a contact (RFC 5733 section 3.2.5).

use super::{
    ClaimHashes, Contact, ContactData, IdentityCheck, PendingEmailChange, PreparedContact, find,
    identity_number, load_sponsored, notify_operation, open, prepare, write,
};
use crate::{
    ContactId, HOUR_MS,
    crypto::seal::{Keys, NONCE_BYTES, SealError},
    domain::{ensure_linked_only_by, is_linked_by},
    engine::{
        journal::JournalKey,
        outcome::Reply,
        refusal::{CommandField, Refusal, RuleError},
        rule::{Rule, RuleContext},
        tables::{CONTACT, DOMAIN_CONTACT},
    },
    mail::{self, MailNotice, MailNoticeKind, MailRecipient},
    poll::message::{OperatorAction, TransferEndCause},
    registrar,
    repository::{self, Repository},
    restriction::{StaffMeasure, StatusUpdate},
    tld,
    types::{authinfo::NewAuthInfo, epp_status::Status, time::Timestamp, transfer::TransferStatus},
    verification::{self, Claim, Claims, Evidence, RecheckReason},
};
use serde::{Deserialize, Serialize};
use storage::Read;

/// An update as requested.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ContactUpdate {
    pub handle: String,
    /// Statuses to add and to remove, as EPP words. They may include statuses that no client can set.
    pub add: Vec<String>,
    pub rem: Vec<String>,
    pub data: Option<UpdatedContactData>,
    /// An empty value unsets it.
    pub authinfo: Option<NewAuthInfo>,
    /// What the registrar has verified. The sponsor of any domain of this registrant may send evidence and nothing else.
    pub proofs: Vec<Evidence>,
    /// The clTRID. The poll message about the result of a pending e-mail change repeats it.
    pub cltrid: Option<Box<str>>,
    /// Whose server statuses are added and removed.
    #[serde(with = "storage::Since::<4>")]
    pub measure: StaffMeasure,
}

/// The complete data after the update. The accepting node decrypted the old data and applied the changes.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct UpdatedContactData {
    /// [`super::Contact::row`] of the data that was changed.
    pub based_on: JournalKey,
    pub data: PreparedContact,
    /// The same with the current e-mail address; only if `data` has another one, and the current one is verified.
    pub with_current_email: Option<Box<PreparedContact>>,
    pub email: EmailChange,
    /// The claims whose values differ from the current ones.
    pub changed: Claims,
    /// The claims whose new values were found false earlier.
    pub refuted: Claims,
    #[serde(with = "storage::Since::<3>")]
    pub changes_identity: bool,
    /// Set by [`IdentityCheck::attach`].
    #[serde(with = "storage::Since::<3>")]
    pub identity: Option<IdentityCheck>,
    /// Set by [`IdentityCheck::attach`], if a TLD's approval covers the registrant.
    #[serde(with = "storage::Since::<6>")]
    pub changes_organization: Option<bool>,
}

/// The e-mail address of an update, compared with those that the contact has.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum EmailChange {
    /// The current address.
    Same,
    New,
    /// The one that waits for its confirmation.
    Pending,
    /// The client sent none, and another one stays pending.
    Omitted,
}

impl UpdatedContactData {
    /// Compares and seals the data after an update. `names_email`: whether the client named an e-mail address; `random`
    /// generates nonces.
    ///
    /// # Errors
    /// This node lacks a key, or the contact's data can't be decrypted.
    pub fn new(
        keys: &Keys,
        repository: &Repository,
        contact: &Contact,
        old: &ContactData,
        mut new: ContactData,
        names_email: bool,
        mut random: impl FnMut() -> [u8; NONCE_BYTES],
    ) -> Result<UpdatedContactData, SealError> {
        let handle = &contact.handle;
        let mut prepare = |data: &ContactData| PreparedContact::new(keys, repository, handle, random(), data);

        // An update that names no address must not drop one that waits for its confirmation.
        let waiting = contact
            .pending_email
            .as_ref()
            .map(|waiting| open(keys, &repository.name, handle, &waiting.data.sealed).map(|data| data.email));
        let waiting = waiting.transpose()?;
        if !names_email && let Some(email) = &waiting {
            new.email.clone_from(email);
        }

        let data = prepare(&new)?;

        // The old data is hashed again, because its stored hashes may be of another key epoch.
        let was = ClaimHashes::new(keys, data.sealed.epoch, old)?;
        let changed = Claims::ALL.without(data.hashes.equal_claims(&was));
        let email = match (changed.has(Claim::Email), names_email) {
            (false, _) => EmailChange::Same,
            (true, false) => EmailChange::Omitted,
            (true, true) if waiting.as_ref() == Some(&new.email) => EmailChange::Pending,
            (true, true) => EmailChange::New,
        };

        // The rule may keep the verified address until the new one is confirmed, and can't seal that version.
        let is_kept =
            email != EmailChange::Same && contact.verification.verified_claim(Claim::Email).is_some();
        let kept = is_kept.then(|| prepare(&ContactData { email: old.email.clone(), ..new.clone() }));

        let is_false = |old: &&super::RefutedValue| {
            prepare::hash_claim(keys, old.epoch, old.claim, &new).is_ok_and(|value| value == old.value)
        };
        let refuted = contact.refuted.iter().filter(is_false).map(|old| old.claim).collect();
        let kept = kept.transpose()?.map(Box::new);

        Ok(UpdatedContactData {
            based_on: contact.row,
            data,
            with_current_email: kept,
            email,
            changed,
            refuted,
            changes_identity: old.identity != new.identity,
            identity: None,
            changes_organization: None,
        })
    }
}

impl Rule for ContactUpdate {
    fn object(&self) -> String {
        self.handle.clone()
    }

    fn epochs(&self) -> [Option<u32>; 2] {
        let data = self.data.as_ref().map(|data| data.data.sealed.epoch);
        [data, self.authinfo.as_ref().and_then(NewAuthInfo::epoch)]
    }

    /// If another registrar's domain uses this contact, its data can't change until that registrar replaces the
    /// contact.
    fn apply(&self, ctx: &mut RuleContext<'_>) -> Result<Reply, RuleError> {
        let (id, old) = if self.has_only_evidence() {
            self.load_for_evidence(ctx)?
        } else {
            load_sponsored(ctx, &self.handle)?
        };

        // This comes before the prohibitions, so that a tolerated repeat succeeds on a locked contact, too.
        if self.has_only_statuses() && old.statuses.is_tolerated_repeat(ctx, &self.add, &self.rem)? {
            return Ok(Reply::Ok);
        }
        if !self.has_only_evidence() {
            old.statuses.ensure_update_allowed(ctx.by, &old.handle, &self.rem)?;
            crate::restriction::ensure_not_covered(
                ctx,
                id.0,
                None,
                &old.handle,
                Status::ServerUpdateProhibited,
            )?;
        }
        if self.is_empty() {
            return Err(Refusal::NothingToDo.into());
        }

        let mut new = old.clone();
        let lock = Status::ClientTransferProhibited.as_str();

        // RFC 5733 forbids combining pendingTransfer with a transfer prohibition.
        if old.pending_transfer().is_some() && self.add.iter().any(|word| word == lock) {
            return Err(Refusal::StatusConflict { status: lock.into() }.into());
        }
        let update = StatusUpdate {
            object: id.0,
            name: &old.handle,
            measure: self.measure,
            add: &self.add,
            rem: &self.rem,
        };
        new.statuses = update.apply_to_contact(ctx, old.statuses)?;

        if let Some(data) = &self.data {
            ensure_linked_only_by(ctx, &DOMAIN_CONTACT, id, old.sponsor, &old.handle)?;

            // The node merged and sealed this data before it entered the log, so it fits only that version of the
            // contact.
            if data.based_on != old.row {
                return Err(RuleError::Superseded);
            }
            if let Some(error) = data.data.summary.errors.first() {
                return Err(Refusal::ContactInvalid { fault: *error }.into());
            }
            identity_number::ensure_still_eligible(ctx, id, &old, data)?;
            if ctx.by.registrar().is_some() {
                identity_number::ensure_same_if_approved(ctx, id, &old, data)?;
            }
            self.apply_data(ctx, data, &mut new)?;
        }

        // Evidence is applied after the data, because a change of data clears the affected claims.
        verification::attest(ctx, &mut new, &self.proofs)?;
        if let Some(authinfo) = &self.authinfo {
            let validity = registrar::authinfo_validity(ctx, new.sponsor, tld::authinfo_until(ctx, ctx.at)?)?;
            new.authinfo = authinfo.accepted(&tld::contact_strengths(ctx)?, validity)?;
        }
        if new.statuses.has(Status::ServerTransferProhibited) {
            new.end_transfer(ctx, TransferStatus::ServerCancelled, TransferEndCause::Lock)?;
        }

        new.touch(ctx);
        write(ctx, id, Some(&old), Some(&mut new))?;
        self.follow_up(ctx, id, &old, &new)?;
        notify_operation(ctx, &new, OperatorAction::Update);

        let needs_confirmation =
            matches!(&self.data, Some(data) if matches!(data.email, EmailChange::New | EmailChange::Pending));
        Ok(if needs_confirmation && new.pending_email.is_some() {
            Reply::ContactUpdatePending
        } else {
            Reply::Ok
        })
    }
}

impl ContactUpdate {
    fn is_empty(&self) -> bool {
        self.add.is_empty() && self.rem.is_empty() && self.has_only_statuses()
    }

    pub(crate) fn has_only_statuses(&self) -> bool {
        self.data.is_none() && self.authinfo.is_none() && self.proofs.is_empty()
    }

    /// Whether it has evidence and nothing else.
    fn has_only_evidence(&self) -> bool {
        !self.proofs.is_empty() && ContactUpdate { proofs: Vec::new(), ..self.clone() }.is_empty()
    }

    /// The contact of an update that only adds evidence. It may belong to the previous sponsor of a domain of this
    /// registrant.
    fn load_for_evidence(&self, ctx: &RuleContext<'_>) -> Result<(ContactId, Contact), RuleError> {
        let missing = || Refusal::NotFound { about: CommandField::Object, object: self.handle.clone() };
        let (id, contact) = find(ctx, &self.handle)?.ok_or_else(missing)?;
        let by = ctx.by.registrar().filter(|by| *by != contact.sponsor);
        if let Some(registrar) = by
            && !is_linked_by(ctx, &DOMAIN_CONTACT, id, registrar)?
        {
            return Err(
                Refusal::NotSponsor { about: CommandField::Object, object: self.handle.clone() }.into()
            );
        }
        Ok((id, contact))
    }

    /// Applies new data. A verified e-mail address counts until the new one is confirmed, unless the registrar has
    /// verified that already.
    fn apply_data(
        &self,
        ctx: &RuleContext<'_>,
        data: &UpdatedContactData,
        new: &mut Contact,
    ) -> Result<(), RuleError> {
        let hours = repository::load(ctx)?.settings.email_change_hours;
        let is_attested = self.proofs.iter().any(|proof| proof.claims.has(Claim::Email));

        let lost = match data.with_current_email.as_deref().filter(|_| hours > 0 && !is_attested) {
            Some(kept) => {
                new.set_data(kept.clone());

                // An address that is already pending keeps its serial, so that the link sent to it stays valid.
                let before = new.pending_email.take().filter(|_| data.email != EmailChange::New);
                let data = data.data.clone();
                new.pending_email = Some(Box::new(match before {
                    Some(before) => PendingEmailChange { data, ..*before },
                    None => PendingEmailChange {
                        data,
                        serial: new.verification.serials.generate(),
                        until: ctx.at.plus_ms(i64::from(hours) * HOUR_MS),
                        cltrid: self.cltrid.clone(),
                        svtrid: ctx.svtrid,
                        index: if crate::Feature::CompleteFreeze.is_on(ctx)? { ctx.row.0 } else { 0 },
                        is_mail_unsent: mail::deadlines::await_mail(ctx)?,
                    },
                }));
                Claims::only(Claim::Email)
            }
            None => {
                new.pending_email = None;
                if data.changed.has(Claim::Email) {
                    // A new serial invalidates the links that were sent to the old address.
                    let serial = new.verification.serials.generate();
                    new.verification.serials.change_to(serial);
                }
                new.set_data(data.data.clone());
                Claims::NONE
            }
        };

        new.verification.forget(data.changed.without(lost));
        new.refute(data.refuted.without(lost));
        Ok(())
    }

    /// Sends emails to the old and the new address, and requests verification of what is no longer verified.
    fn follow_up(
        &self,
        ctx: &mut RuleContext<'_>,
        id: ContactId,
        old: &Contact,
        new: &Contact,
    ) -> Result<(), RuleError> {
        let email = self.data.as_ref().map_or(EmailChange::Same, |data| data.email);
        let was_verified = old.verification.verified_claim(Claim::Email).is_some();
        if email == EmailChange::New && was_verified {
            let until = new.pending_email.as_ref().map(|waiting| waiting.until);
            let is_refuted = self.data.as_ref().is_some_and(|data| data.refuted.has(Claim::Email));
            if let Some(waiting) = new.pending_email.as_ref().filter(|_| !is_refuted) {
                let to = MailRecipient::PendingAddress { serial: waiting.serial };
                mail::send_or_queue(
                    ctx,
                    waiting.data.hashes.mail_hashes(),
                    contact_email(to, id, new, MailNoticeKind::NewAddress, until),
                )?;
            }
            let to = crate::privacy::former_data::former_address(ctx, id, old)?;
            mail::send_or_queue(
                ctx,
                old.hashes.mail_hashes(),
                contact_email(to, id, new, MailNoticeKind::OldAddress, until),
            )?;
        }

        if let Some(data) = &self.data {
            mail::change_notices::on_new_contact_data(
                ctx,
                id,
                old,
                email == EmailChange::New && !was_verified,
            )?;
            verification::revise(ctx, id, new, data.changed)?;
        }
        verification::close_verified(ctx, id, new)?;

        let lost = old.verification.verified().without(new.verification.verified());
        if !lost.is_empty() {
            verification::recheck_all(ctx, id, new, RecheckReason::Changed(lost))?;
        } else if email == EmailChange::New
            && !was_verified
            && new.verification.verified_claim(Claim::Email).is_none()
        {
            verification::resend_request(ctx, id, new)?;
        }

        Ok(())
    }
}

fn contact_email(
    to: MailRecipient,
    contact: ContactId,
    of: &Contact,
    kind: MailNoticeKind,
    until: Option<Timestamp>,
) -> MailNotice {
    MailNotice { to, contact, kind, name: None, names: 0, registrar: Some(of.sponsor), until }
}

/// Mails the links of a pending change of the address again: one confirms it, and one stops it.
pub(crate) fn resend_links(ctx: &mut RuleContext<'_>, id: ContactId) -> Result<(), RuleError> {
    let Some(contact) = ctx.get(&CONTACT, &id)? else { return Ok(()) };
    super::ensure_current(ctx, &contact)?;
    let Some(waiting) = &contact.pending_email else { return Ok(()) };
    registrar::ensure_confirmable(ctx, Some(contact.sponsor), waiting.index)?;
    let notice = |to, kind| contact_email(to, id, &contact, kind, Some(waiting.until));

    // An address that was found false gets no mail, and hashes of two keys can't show that this is another one.
    if !contact.refuted.iter().any(|value| value.claim == Claim::Email) {
        let to = MailRecipient::PendingAddress { serial: waiting.serial };
        mail::send_or_queue(ctx, waiting.data.hashes.mail_hashes(), notice(to, MailNoticeKind::NewAddress))?;
    }
    let to = MailRecipient::registrant(&contact);
    mail::send_or_queue(ctx, contact.hashes.mail_hashes(), notice(to, MailNoticeKind::OldAddress))?;
    Ok(())
}

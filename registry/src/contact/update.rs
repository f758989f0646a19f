//! Updates a contact (RFC 5733 section 3.2.5).

use super::{
    Contact, ContactData, Prepared, Values, Waiting, find, open, own, prepare, tell_operation, write,
};
use crate::{
    authinfo::NewAuthInfo,
    domain::{has_link_of, must_serve_alone},
    journal::JournalKey,
    mail::{self, Letter, LetterKind, To},
    news::{Cause, Operation},
    outcome::Reply,
    refusal::{About, Refusal, Stop},
    repository::{self, Repository},
    rule::{Act, Rule},
    seal::{Keys, NONCE, SealFault},
    status::Status,
    tables::DOMAIN_CONTACT,
    time::Timestamp,
    tld,
    transfer::TransferStatus,
    verification::{self, Claim, Claims, Doubt, Proof},
};
use serde::{Deserialize, Serialize};

const HOUR_MS: i64 = 3_600_000;

/// An update as requested.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ContactUpdate {
    pub handle: String,
    /// Statuses to add and to remove, as EPP words. They may include statuses that no client can set.
    pub add: Vec<String>,
    pub rem: Vec<String>,
    pub data: Option<NewData>,
    /// An empty value unsets it.
    pub authinfo: Option<NewAuthInfo>,
    /// What the registrar has verified. Whoever sponsors a name of this holder may send proofs and nothing else.
    pub proofs: Vec<Proof>,
    /// The client's identifier of the command. The message about the end of a waiting change repeats it.
    pub cltrid: Option<Box<str>>,
}

/// The complete data after the update. The accepting node decrypted the old data and applied the changes.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct NewData {
    /// [`super::Contact::row`] of the data that was changed.
    pub built_on: JournalKey,
    pub data: Prepared,
    /// The same with the e-mail address that counts now; only if `data` has another one, and the present one is
    /// verified.
    pub kept: Option<Box<Prepared>>,
    pub email: NewEmail,
    /// The claims whose values differ from those that count now.
    pub changed: Claims,
    /// The claims whose new values were found false earlier.
    pub refuted: Claims,
}

/// The e-mail address of an update, compared with those that the contact has.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum NewEmail {
    /// The one that counts.
    Same,
    New,
    /// The one that waits for its confirmation.
    Again,
    /// The client named none, and another one goes on waiting.
    Unnamed,
}

impl NewData {
    /// Compares and seals the data after an update. `names_email`: whether the client named an e-mail address; `random`
    /// draws nonces.
    ///
    /// # Errors
    /// This node lacks a key, or the contact's data can't be decrypted.
    pub fn new(
        keys: &Keys,
        repository: &Repository,
        contact: &Contact,
        (old, mut new): (&ContactData, ContactData),
        names_email: bool,
        mut random: impl FnMut() -> [u8; NONCE],
    ) -> Result<NewData, SealFault> {
        let handle = &contact.handle;
        let mut prepare = |data: &ContactData| Prepared::new(keys, repository, handle, random(), data);
        let waiting = contact
            .waiting
            .as_ref()
            .map(|waiting| open(keys, &repository.name, handle, &waiting.data.sealed).map(|data| data.email));
        let waiting = waiting.transpose()?;
        if !names_email && let Some(email) = &waiting {
            new.email.clone_from(email);
        }
        let data = prepare(&new)?;
        let was = Values::of(keys, data.sealed.epoch, old)?;
        let changed = Claims::ALL.without(data.values.equal(&was));
        let email = match (changed.has(Claim::Email), names_email) {
            (false, _) => NewEmail::Same,
            (true, false) => NewEmail::Unnamed,
            (true, true) if waiting.as_ref() == Some(&new.email) => NewEmail::Again,
            (true, true) => NewEmail::New,
        };
        let is_kept = email != NewEmail::Same && contact.holder.mark(Claim::Email).is_some();
        let kept = is_kept.then(|| prepare(&ContactData { email: old.email.clone(), ..new.clone() }));
        let is_false = |old: &&super::Refuted| {
            prepare::hash(keys, old.epoch, old.claim, &new).is_ok_and(|value| value == old.value)
        };
        let refuted = contact.refuted.iter().filter(is_false).map(|old| old.claim).collect();
        let kept = kept.transpose()?.map(Box::new);
        Ok(NewData { built_on: contact.row, data, kept, email, changed, refuted })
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
    fn apply(&self, act: &mut Act<'_>) -> Result<Reply, Stop> {
        let (id, old) = if self.is_proof() { self.attested(act)? } else { own(act, &self.handle)? };
        if self.has_only_statuses() && old.statuses.is_tolerated_repeat(act, &self.add, &self.rem)? {
            return Ok(Reply::Ok);
        }
        if !self.is_proof() {
            old.statuses.allow_update(act.by, &old.handle, &self.rem)?;
        }
        if self.is_empty() {
            return Err(Refusal::NothingToDo.into());
        }
        let mut new = old.clone();
        let lock = Status::ClientTransferProhibited.word();
        if old.pending_transfer().is_some() && self.add.iter().any(|word| word == lock) {
            return Err(Refusal::StatusConflict { status: lock.into() }.into());
        }
        new.statuses = old.statuses.change(act, &self.add, &self.rem)?;
        if let Some(data) = &self.data {
            must_serve_alone(act, &DOMAIN_CONTACT, id, old.sponsor, &old.handle)?;
            if data.built_on != old.row {
                return Err(Stop::Superseded);
            }
            if let Some(fault) = data.data.facts.faults.first() {
                return Err(Refusal::ContactInvalid { fault: *fault }.into());
            }
            self.change(act, data, &mut new)?;
        }
        verification::attest(act, &mut new, &self.proofs)?;
        if let Some(authinfo) = &self.authinfo {
            new.authinfo =
                authinfo.accepted(&tld::contact_strengths(act)?, tld::authinfo_until(act, act.at)?)?;
        }
        if new.statuses.has(Status::ServerTransferProhibited) {
            new.end_transfer(act, TransferStatus::ServerCancelled, Cause::Lock)?;
        }
        new.touch(act);
        write(act, id, Some(&old), Some(&mut new))?;
        self.follow(act, id, &old, &new)?;
        tell_operation(act, &new, Operation::Update);
        let waits = matches!(&self.data, Some(data) if matches!(data.email, NewEmail::New | NewEmail::Again));
        Ok(if waits && new.waiting.is_some() { Reply::ContactWaits } else { Reply::Ok })
    }
}

impl ContactUpdate {
    fn is_empty(&self) -> bool {
        self.add.is_empty() && self.rem.is_empty() && self.has_only_statuses()
    }

    fn has_only_statuses(&self) -> bool {
        self.data.is_none() && self.authinfo.is_none() && self.proofs.is_empty()
    }

    /// Whether it has proofs and nothing else.
    fn is_proof(&self) -> bool {
        !self.proofs.is_empty() && ContactUpdate { proofs: Vec::new(), ..self.clone() }.is_empty()
    }

    /// The contact of an update that changes nothing: it may belong to the registrar that had a name of this holder
    /// before.
    fn attested(&self, act: &Act<'_>) -> Result<(u64, Contact), Stop> {
        let missing = || Refusal::NotFound { about: About::Object, object: self.handle.clone() };
        let (id, contact) = find(act, &self.handle)?.ok_or_else(missing)?;
        let by = act.by.registrar().filter(|by| *by != contact.sponsor);
        if let Some(registrar) = by
            && !has_link_of(act, &DOMAIN_CONTACT, id, registrar)?
        {
            return Err(Refusal::NotSponsor { about: About::Object, object: self.handle.clone() }.into());
        }
        Ok((id, contact))
    }

    /// Applies new data. A verified e-mail address counts until the new one is confirmed, unless the registrar has
    /// verified that already.
    fn change(&self, act: &Act<'_>, data: &NewData, new: &mut Contact) -> Result<(), Stop> {
        let hours = repository::load(act)?.rules.email_change_hours;
        let is_attested = self.proofs.iter().any(|proof| proof.claims.has(Claim::Email));
        let lost = match data.kept.as_deref().filter(|_| hours > 0 && !is_attested) {
            Some(kept) => {
                new.take(kept.clone());
                let before = new.waiting.take().filter(|_| data.email != NewEmail::New);
                let data = data.data.clone();
                new.waiting = Some(Box::new(match before {
                    Some(before) => Waiting { data, ..*before },
                    None => Waiting {
                        data,
                        serial: new.holder.serials.draw(),
                        until: act.at.plus_ms(i64::from(hours) * HOUR_MS),
                        cltrid: self.cltrid.clone(),
                        svtrid: act.svtrid,
                    },
                }));
                Claims::only(Claim::Email)
            }
            None => {
                new.waiting = None;
                if data.changed.has(Claim::Email) {
                    let serial = new.holder.serials.draw();
                    new.holder.serials.change_to(serial);
                }
                new.take(data.data.clone());
                Claims::NONE
            }
        };
        new.holder.forget(data.changed.without(lost));
        new.refute(data.refuted.without(lost));
        Ok(())
    }

    /// Writes to the addresses, and asks for what is no longer verified.
    fn follow(&self, act: &mut Act<'_>, id: u64, old: &Contact, new: &Contact) -> Result<(), Stop> {
        let email = self.data.as_ref().map_or(NewEmail::Same, |data| data.email);
        let was_verified = old.holder.mark(Claim::Email).is_some();
        if email == NewEmail::New && was_verified {
            let until = new.waiting.as_ref().map(|waiting| waiting.until);
            let is_refuted = self.data.as_ref().is_some_and(|data| data.refuted.has(Claim::Email));
            if let Some(waiting) = new.waiting.as_ref().filter(|_| !is_refuted) {
                let to = To::Waiting { serial: waiting.serial };
                mail::post(
                    act,
                    waiting.data.values.mail(),
                    letter(to, id, new, LetterKind::NewAddress, until),
                )?;
            }
            let to = To::Former { handle: old.handle.clone(), data: old.sealed.clone() };
            mail::post(act, old.values.mail(), letter(to, id, new, LetterKind::OldAddress, until))?;
        }
        if let Some(data) = &self.data {
            verification::revise(act, id, new, data.changed)?;
        }
        verification::answered(act, id, new)?;
        let lost = old.holder.verified().without(new.holder.verified());
        if !lost.is_empty() {
            verification::ask_about_all(act, id, new, Doubt::Changed(lost))?;
        } else if email == NewEmail::New && !was_verified && new.holder.mark(Claim::Email).is_none() {
            verification::ask_again(act, id, new)?;
        }
        Ok(())
    }
}

fn letter(to: To, contact: u64, of: &Contact, kind: LetterKind, until: Option<Timestamp>) -> Letter {
    Letter { to, contact, kind, name: None, names: 0, registrar: Some(of.sponsor), until }
}

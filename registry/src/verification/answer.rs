//! Handles verification results: proofs from registrars, followed links, bounces, and findings of the service or staff.

use super::{
    Claim, Claims, Mark, Method, Proof, Step, Verifier,
    ask::{Doubt, ask_about_all},
    case::{Case, Of, find, of_holder, write},
    names::settled,
    state::write_to,
    turn::end,
};
use crate::{
    contact::{self, Contact, ValueHash, Waiting},
    mail::LetterKind,
    news::News,
    outcome::Reply,
    refusal::{About, Refusal, Stop},
    registrar,
    rule::{Act, Rule},
    tld,
};
use serde::{Deserialize, Serialize};

/// How far ahead a verifier's clock may be.
const AHEAD_MS: i64 = 60_000;
/// How many proofs one command can have.
const PROOFS_MAX: usize = 4;

/// Marks the claims that proofs show. The caller writes the contact, and then calls [`answered`].
///
/// # Errors
/// The registry does not trust this registrar's word, a proof does not fit, or the value was found false.
pub(crate) fn attest(act: &Act<'_>, contact: &mut Contact, proofs: &[Proof]) -> Result<(), Stop> {
    if proofs.is_empty() {
        return Ok(());
    }
    let by = match act.by.registrar() {
        Some(id) if !registrar::by_id(act, id)?.is_some_and(|found| found.attests) => {
            return Err(Refusal::NotTrusted.into());
        }
        Some(id) => Verifier::Registrar(id),
        None => Verifier::Registry,
    };
    let unfit = |proof: &Proof| Refusal::ProofUnfit { claims: proof.claims, means: proof.means.to_string() };
    for (n, proof) in proofs.iter().enumerate() {
        let lacks_phone = proof.claims.has(Claim::Phone) && !contact.facts.voice;
        if n == PROOFS_MAX || lacks_phone || !proof.fits(contact.holder.kind, act.at.plus_ms(AHEAD_MS)) {
            return Err(unfit(proof).into());
        }
        let refuted = proof.claims.common(contact.found_false());
        if !refuted.is_empty() {
            return Err(Refusal::ClaimFalse { claims: refuted }.into());
        }
        for claim in proof.claims.iter() {
            let mark = Mark {
                since: proof.at.min(act.at),
                received: act.at,
                method: proof.method,
                means: proof.means.clone(),
                by,
                reference: proof.reference.clone(),
            };
            contact.holder.set(claim, Some(mark));
        }
    }
    Ok(())
}

/// Takes what a contact has verified out of its cases. A case without an open claim is over.
///
/// # Errors
/// [`Stop::Due`]; a storage fault.
pub(crate) fn answered(act: &mut Act<'_>, id: u64, contact: &Contact) -> Result<(), Stop> {
    let verified = contact.holder.verified();
    for (zone, _) in of_holder(act, id)? {
        let of = Of::new(id, contact, &zone);
        let Some(old) = find(act, &of)? else { continue };
        let wanted = old.wanted.without(verified);
        if wanted.is_empty() {
            end(act, &of, contact, &old, Step::Verified)?;
        } else if wanted != old.wanted {
            let new = Case { wanted, revision: old.revision + 1, ..old.clone() };
            write(act, &of, Some(&old), Some(&new))?;
            act.tell(new.tell(&of, Step::Changed));
        }
    }
    Ok(())
}

/// Values have changed: what the service was asked about them is outdated.
///
/// # Errors
/// [`Stop::Due`]; a storage fault.
pub(crate) fn revise(act: &mut Act<'_>, id: u64, contact: &Contact, changed: Claims) -> Result<(), Stop> {
    for (zone, _) in of_holder(act, id)? {
        let of = Of::new(id, contact, &zone);
        if let Some(old) = find(act, &of)?.filter(|case| !case.wanted.common(changed).is_empty()) {
            write(act, &of, Some(&old), Some(&Case { revision: old.revision + 1, ..old.clone() }))?;
        }
    }
    Ok(())
}

/// Asks for a new e-mail address that nobody has verified. The dates stay.
///
/// # Errors
/// [`Stop::Due`]; a storage fault.
pub(crate) fn ask_again(act: &mut Act<'_>, id: u64, contact: &Contact) -> Result<(), Stop> {
    for (zone, _) in of_holder(act, id)? {
        let of = Of::new(id, contact, &zone);
        let Some(case) = find(act, &of)?.filter(|case| case.wanted.has(Claim::Email)) else { continue };
        let names = settled(act, &of, Some(&case))?;
        // one link serves all zones
        return write_to(act, &of, contact, &case, &names, LetterKind::Ask);
    }
    Ok(())
}

/// What somebody answers who opened a link to an e-mail address. The order is replicated: append only.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Answer {
    /// The address is theirs.
    Confirm,
    /// They have nothing to do with it.
    Deny,
    /// The address may not be replaced.
    Stop,
}

/// The answer of a holder. The accepting node has checked the link ([`super::open`]).
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct HolderAnswer {
    pub handle: String,
    /// The hash of the address that the link was sent to.
    pub address: ValueHash,
    pub answer: Answer,
}

impl Rule for HolderAnswer {
    fn object(&self) -> String {
        self.handle.clone()
    }

    fn apply(&self, act: &mut Act<'_>) -> Result<Reply, Stop> {
        act.by.must_operate()?;
        let (id, old) = contact::find(act, &self.handle)?.ok_or(Refusal::LinkDead)?;
        let counts = old.values.get(Claim::Email) == self.address;
        let waits = old.waiting.as_ref().is_some_and(|new| new.data.values.get(Claim::Email) == self.address);
        let mut new = old.clone();
        match self.answer {
            Answer::Confirm if waits => new.end_waiting(act, true),
            Answer::Deny if waits => new.end_waiting(act, false),
            Answer::Stop if counts && old.waiting.is_some() => new.end_waiting(act, false),
            Answer::Confirm if counts && old.found_false().has(Claim::Email) => {
                return Err(Refusal::LinkDead.into());
            }
            // a second click does no harm
            Answer::Confirm if counts && old.holder.mark(Claim::Email).is_some() => return Ok(Reply::Ok),
            Answer::Deny if counts && old.holder.mark(Claim::Email).is_none() => {
                new.refute(Claims::only(Claim::Email));
            }
            Answer::Confirm if counts => {}
            _ => return Err(Refusal::LinkDead.into()),
        }
        if self.answer == Answer::Confirm {
            let (since, means) = (act.at, "link".into());
            let mark = Mark {
                since,
                received: since,
                method: Method::Reach,
                means,
                by: Verifier::Registry,
                reference: None,
            };
            new.holder.set(Claim::Email, Some(mark));
        }
        contact::write(act, id, Some(&old), Some(&mut new))?;
        match self.answer {
            Answer::Confirm => answered(act, id, &new)?,
            Answer::Deny if counts => {
                ask_about_all(act, id, &new, Doubt::False(Claims::only(Claim::Email)))?;
            }
            _ => {}
        }
        Ok(Reply::Ok)
    }
}

impl Contact {
    /// Ends the change of an e-mail address, and tells the registrar how. If the change is dropped, everything else
    /// stays as it is.
    pub(crate) fn end_waiting(&mut self, act: &mut Act<'_>, is_confirmed: bool) {
        let Some(waiting) = self.waiting.take() else { return };
        let Waiting { data, serial, cltrid, svtrid, .. } = *waiting;
        if is_confirmed {
            self.take(data);
            self.holder.serials.change_to(serial);
            self.updated = Some(act.at);
        }
        let handle = self.handle.clone();
        act.notify(self.sponsor, News::ContactChanged { handle, done: is_confirmed, cltrid, svtrid });
    }
}

/// A mail came back for good: there is no such mailbox. Not to be sent for a mailbox below a name that the registry
/// itself took out of the zone ([`super::is_ours`]).
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct MailBounced {
    pub handle: String,
    /// The hash of the address.
    pub address: ValueHash,
}

impl Rule for MailBounced {
    fn object(&self) -> String {
        self.handle.clone()
    }

    fn apply(&self, act: &mut Act<'_>) -> Result<Reply, Stop> {
        act.by.must_operate()?;
        let missing = || Refusal::NotFound { about: About::Object, object: self.handle.clone() };
        let (id, old) = contact::find(act, &self.handle)?.ok_or_else(missing)?;
        let email = Claims::only(Claim::Email);
        let mut new = old.clone();
        if old.waiting.as_ref().is_some_and(|new| new.data.values.get(Claim::Email) == self.address) {
            new.end_waiting(act, false);
            contact::write(act, id, Some(&old), Some(&mut new))?;
        } else if old.values.get(Claim::Email) == self.address && !old.found_false().has(Claim::Email) {
            new.refute(email);
            contact::write(act, id, Some(&old), Some(&mut new))?;
            ask_about_all(act, id, &new, Doubt::Bounced)?;
        }
        Ok(Reply::Ok)
    }
}

/// What staff or the service found out about a holder.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct HolderJudge {
    pub handle: String,
    pub good: Claims,
    pub wrong: Claims,
    /// Somebody has to look. Meanwhile no date passes.
    pub unclear: Claims,
    /// What the holder sent for these is not enough, and it is asked again.
    pub back: Claims,
    /// How the good claims were verified; `None`: by the registry's people.
    pub with: Option<(Method, Box<str>)>,
    pub by: Verifier,
    /// The case and revision that a service answers. A late answer counts for nothing.
    pub of: Option<(u64, u32)>,
}

impl Rule for HolderJudge {
    fn object(&self) -> String {
        self.handle.clone()
    }

    fn apply(&self, act: &mut Act<'_>) -> Result<Reply, Stop> {
        act.by.must_operate()?;
        let missing = || Refusal::NotFound { about: About::Object, object: self.handle.clone() };
        let (id, old) = contact::find(act, &self.handle)?.ok_or_else(missing)?;
        act.by.must_say_why()?;
        if self.good.and(self.wrong).and(self.unclear).and(self.back).is_empty() {
            return Err(Refusal::NothingToDo.into());
        }
        let asked =
            self.asked(act, id)?.ok_or_else(|| Refusal::CaseMissing { holder: old.handle.clone() })?;
        let (good, wrong) = (self.good.common(asked), self.wrong.common(asked));
        let mut new = old.clone();
        new.accept(good);
        new.refute(wrong);
        let (method, means) = self.with.clone().unwrap_or((Method::Document, "seen by the registry".into()));
        for claim in good.iter() {
            let (since, means) = (act.at, means.clone());
            new.holder.set(
                claim,
                Some(Mark { since, received: since, method, means, by: self.by, reference: None }),
            );
        }
        if new != old {
            contact::write(act, id, Some(&old), Some(&mut new))?;
        }
        self.review(act, id, &new)?;
        answered(act, id, &new)?;
        if wrong.is_empty() {
            return Ok(Reply::Ok);
        }
        ask_about_all(act, id, &new, Doubt::False(wrong))?;
        Ok(Reply::Ok)
    }
}

impl HolderJudge {
    /// The claims that may be judged: the service has seen only those that its case wants. `None`: its answer is late.
    fn asked(&self, act: &Act<'_>, id: u64) -> Result<Option<Claims>, Stop> {
        let Some(of) = self.of else { return Ok(Some(Claims::ALL)) };
        let found = of_holder(act, id)?.into_iter().find(|(_, case)| (case.number, case.revision) == of);
        Ok(found.map(|(_, case)| case.wanted))
    }

    /// Stops the clock of the cases while somebody looks, or starts it again.
    fn review(&self, act: &mut Act<'_>, id: u64, contact: &Contact) -> Result<(), Stop> {
        for (zone, _) in of_holder(act, id)? {
            let of = Of::new(id, contact, &zone);
            let Some(old) = find(act, &of)? else { continue };
            let mut new = old.clone();
            if !self.unclear.common(old.wanted).is_empty() {
                new.review = old.review.or(Some(act.at));
            } else if !self.back.and(self.good).common(old.wanted.and(self.good)).is_empty() {
                new.resume(&tld::by_name(act, &zone)?.ok_or(Stop::Superseded)?.policy, act.at);
            }
            if new != old {
                write(act, &of, Some(&old), Some(&new))?;
            }
        }
        Ok(())
    }
}

//! Handles verification results: evidence from registrars, followed links, bounces, and reviews by the provider or staff.

use super::{
    CaseTransition, Claim, Claims, Evidence, VerificationMethod, VerifiedClaim, Verifier,
    affected_domains::{affected, current_affected},
    case::{CaseKey, VerificationCase, cases_of, find, write},
    notifications::email_registrant,
    readers,
    scheduled_tasks::end,
    triggers::{RecheckReason, recheck_all},
};
use crate::{
    ContactId,
    contact::{self, Contact, PendingEmailChange, ValueHash},
    engine::{
        outcome::Reply,
        refusal::{CommandField, Refusal, RuleError},
        rule::{Rule, RuleContext},
    },
    mail::MailNoticeKind,
    poll::message::PollMessage,
    registrar, tld,
    types::time::MINUTE_MS,
};
use serde::{Deserialize, Serialize};
use storage::{Read, StorageError};

/// How far ahead a verifier's clock may be.
const AHEAD_MS: i64 = MINUTE_MS;
/// How many pieces of evidence one command can have.
const EVIDENCE_MAX: usize = 4;

/// Marks the claims that the evidence shows as verified. The caller writes the contact, and then calls [`close_verified`].
///
/// # Errors
/// The registry does not accept this registrar's attestations, the evidence is invalid, or the value was found false.
pub(crate) fn attest(
    ctx: &RuleContext<'_>,
    contact: &mut Contact,
    proofs: &[Evidence],
) -> Result<(), RuleError> {
    if proofs.is_empty() {
        return Ok(());
    }

    let by = match ctx.by.registrar() {
        Some(id) if !registrar::by_id(ctx, id)?.is_some_and(|found| found.attests) => {
            return Err(Refusal::NotTrusted.into());
        }
        Some(id) => Verifier::Registrar(id),
        None => Verifier::Registry,
    };

    let unfit = |proof: &Evidence| Refusal::EvidenceInsufficient {
        claims: proof.claims,
        means: proof.means.to_string(),
    };
    for (n, proof) in proofs.iter().enumerate() {
        let lacks_phone = proof.claims.has(Claim::Phone) && !contact.summary.voice;
        if n == EVIDENCE_MAX
            || lacks_phone
            || !proof.is_valid(contact.verification.kind, ctx.at.plus_ms(AHEAD_MS))
        {
            return Err(unfit(proof).into());
        }
        let refuted = proof.claims.intersection(contact.refuted_claims());
        if !refuted.is_empty() {
            return Err(Refusal::ClaimFalse { claims: refuted }.into());
        }

        for claim in proof.claims.iter() {
            let verified_claim = VerifiedClaim {
                // Evidence may be dated slightly ahead, but a verification must not begin in the future.
                since: proof.at.min(ctx.at),
                received: ctx.at,
                method: proof.method,
                means: proof.means.clone(),
                by,
                reference: proof.reference.clone(),
            };
            contact.verification.set(claim, Some(verified_claim));
        }
    }

    Ok(())
}

/// Removes a contact's verified claims from its cases. A case without an open claim ends.
///
/// # Errors
/// [`RuleError::Overdue`].
pub(crate) fn close_verified(
    ctx: &mut RuleContext<'_>,
    id: ContactId,
    contact: &Contact,
) -> Result<(), RuleError> {
    let verified = contact.verification.verified();
    for (tld_name, _) in cases_of(ctx, id)? {
        let key = CaseKey::new(id, contact, &tld_name);
        let Some(old) = find(ctx, &key)? else { continue };
        let wanted = old.wanted.without(verified);
        if wanted.is_empty() {
            end(ctx, &key, contact, &old, CaseTransition::Verified)?;
        } else if wanted != old.wanted {
            let new = VerificationCase { wanted, revision: old.revision + 1, ..old.clone() };
            write(ctx, &key, Some(&old), Some(&new))?;
            ctx.emit(new.event(&key, CaseTransition::Changed));
        }
    }
    Ok(())
}

/// Values have changed: the provider's pending checks of them are outdated.
///
/// # Errors
/// [`RuleError::Overdue`].
pub(crate) fn revise(
    ctx: &mut RuleContext<'_>,
    id: ContactId,
    contact: &Contact,
    changed: Claims,
) -> Result<(), RuleError> {
    for (tld_name, _) in cases_of(ctx, id)? {
        let key = CaseKey::new(id, contact, &tld_name);
        if let Some(old) = find(ctx, &key)?.filter(|case| !case.wanted.intersection(changed).is_empty()) {
            write(
                ctx,
                &key,
                Some(&old),
                Some(&VerificationCase { revision: old.revision + 1, ..old.clone() }),
            )?;
        }
    }
    Ok(())
}

/// Requests verification of a new e-mail address that replaces an unverified one. The deadlines stay.
///
/// # Errors
/// [`RuleError::Overdue`].
pub(crate) fn resend_request(
    ctx: &mut RuleContext<'_>,
    id: ContactId,
    contact: &Contact,
) -> Result<(), RuleError> {
    for (tld_name, _) in cases_of(ctx, id)? {
        let key = CaseKey::new(id, contact, &tld_name);
        let Some(case) = find(ctx, &key)?.filter(|case| case.wanted.has(Claim::Email)) else { continue };
        let names = current_affected(ctx, &key, Some(&case))?;
        // one link serves all TLDs
        return email_registrant(ctx, &key, contact, &case, &names, MailNoticeKind::VerificationRequest);
    }
    Ok(())
}

/// The response of whoever opened a verification link. The order is replicated: append only.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum LinkResponse {
    /// The address is theirs.
    Confirm,
    /// They have nothing to do with it.
    Deny,
    /// The address may not be replaced.
    Stop,
}

/// A registrant's response to a link. The accepting node has checked the link ([`super::open_link`]).
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RegistrantResponse {
    pub handle: String,
    /// The hash of the address that the link was sent to.
    pub address: ValueHash,
    pub answer: LinkResponse,
}

impl Rule for RegistrantResponse {
    fn object(&self) -> String {
        self.handle.clone()
    }

    fn apply(&self, ctx: &mut RuleContext<'_>) -> Result<Reply, RuleError> {
        ctx.by.ensure_operator()?;
        let (id, old) = contact::find(ctx, &self.handle)?.ok_or(Refusal::LinkInvalid)?;

        // The contact's address may have changed since the link was sent.
        let is_current = old.hashes.get(Claim::Email) == self.address;
        let is_pending =
            old.pending_email.as_ref().is_some_and(|new| new.data.hashes.get(Claim::Email) == self.address);

        let mut new = old.clone();
        match self.answer {
            LinkResponse::Confirm if is_pending => {
                let requested = old.pending_email.as_ref().map_or(0, |change| change.index);
                crate::registrar::ensure_confirmable(ctx, Some(old.sponsor), requested)?;
                new.end_email_change(ctx, true);
            }
            LinkResponse::Deny if is_pending => new.end_email_change(ctx, false),
            LinkResponse::Stop if is_current && old.pending_email.is_some() => {
                new.end_email_change(ctx, false);
            }
            LinkResponse::Confirm if is_current && old.refuted_claims().has(Claim::Email) => {
                return Err(Refusal::LinkInvalid.into());
            }
            // a second click does no harm
            LinkResponse::Confirm
                if is_current && old.verification.verified_claim(Claim::Email).is_some() =>
            {
                return Ok(Reply::Ok);
            }
            LinkResponse::Deny if is_current && old.verification.verified_claim(Claim::Email).is_none() => {
                new.refute(Claims::only(Claim::Email));
            }
            LinkResponse::Confirm if is_current => {}
            _ => return Err(Refusal::LinkInvalid.into()),
        }

        if self.answer == LinkResponse::Confirm {
            let since = ctx.at;
            let means = "link".into();
            let verified_claim = VerifiedClaim {
                since,
                received: since,
                method: VerificationMethod::Reach,
                means,
                by: Verifier::Registry,
                reference: None,
            };
            new.verification.set(Claim::Email, Some(verified_claim));
        }

        contact::write(ctx, id, Some(&old), Some(&mut new))?;
        match self.answer {
            LinkResponse::Confirm => close_verified(ctx, id, &new)?,
            LinkResponse::Deny if is_current => {
                recheck_all(ctx, id, &new, RecheckReason::False(Claims::only(Claim::Email)))?;
            }
            _ => {}
        }
        Ok(Reply::Ok)
    }
}

impl Contact {
    /// Ends the change of an e-mail address, and notifies the registrar. If the change is dropped, everything else
    /// stays as it is.
    pub(crate) fn end_email_change(&mut self, ctx: &mut RuleContext<'_>, is_confirmed: bool) {
        let Some(waiting) = self.pending_email.take() else { return };
        let PendingEmailChange { data, serial, cltrid, svtrid, .. } = *waiting;
        if is_confirmed {
            self.set_data(data);
            self.verification.serials.change_to(serial);
            self.updated = Some(ctx.at);
        }
        let handle = self.handle.clone();
        ctx.notify(self.sponsor, PollMessage::ContactChanged { handle, done: is_confirmed, cltrid, svtrid });
    }
}

/// An email bounced permanently: there is no such mailbox. Not to be sent for a mailbox below a domain that the
/// registry itself took out of the zone ([`super::is_mailbox_unpublished`]).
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

    fn apply(&self, ctx: &mut RuleContext<'_>) -> Result<Reply, RuleError> {
        ctx.by.ensure_operator()?;
        let missing = || Refusal::NotFound { about: CommandField::Object, object: self.handle.clone() };
        let (id, old) = contact::find(ctx, &self.handle)?.ok_or_else(missing)?;
        let email = Claims::only(Claim::Email);
        let mut new = old.clone();
        if old.pending_email.as_ref().is_some_and(|new| new.data.hashes.get(Claim::Email) == self.address) {
            new.end_email_change(ctx, false);
            contact::write(ctx, id, Some(&old), Some(&mut new))?;
        } else if old.hashes.get(Claim::Email) == self.address && !old.refuted_claims().has(Claim::Email) {
            new.refute(email);
            contact::write(ctx, id, Some(&old), Some(&mut new))?;
            recheck_all(ctx, id, &new, RecheckReason::Bounced)?;
        }
        Ok(Reply::Ok)
    }
}

/// The findings of staff or the provider about a registrant.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct VerificationReview {
    pub handle: String,
    pub verified: Claims,
    pub failed: Claims,
    /// Staff must review these. Meanwhile no deadline passes.
    pub unclear: Claims,
    /// The registrant's evidence for these is insufficient, and it is asked again.
    pub insufficient: Claims,
    /// How the claims were verified; `None`: by the registry's staff.
    pub method: Option<(VerificationMethod, Box<str>)>,
    pub by: Verifier,
    /// The case and revision that a provider responds to. A late response is ignored.
    pub case: Option<(u64, u32)>,
}

impl Rule for VerificationReview {
    fn object(&self) -> String {
        self.handle.clone()
    }

    fn apply(&self, ctx: &mut RuleContext<'_>) -> Result<Reply, RuleError> {
        ctx.by.ensure_operator()?;
        let missing = || Refusal::NotFound { about: CommandField::Object, object: self.handle.clone() };
        let (id, old) = contact::find(ctx, &self.handle)?.ok_or_else(missing)?;
        ctx.by.ensure_reason()?;
        if self.verified.union(self.failed).union(self.unclear).union(self.insufficient).is_empty() {
            return Err(Refusal::NothingToDo.into());
        }

        let asked = self
            .reviewable(ctx, id)?
            .ok_or_else(|| Refusal::CaseMissing { registrant: old.handle.clone() })?;
        let good = self.verified.intersection(asked);
        let wrong = self.failed.intersection(asked);
        readers::ensure_unchanged(ctx, id, &old, good.union(wrong))?;

        let mut new = old.clone();
        new.clear_refuted(good);
        new.refute(wrong);
        let (method, means) =
            self.method.clone().unwrap_or((VerificationMethod::Document, "seen by the registry".into()));
        for claim in good.iter() {
            let since = ctx.at;
            let means = means.clone();
            new.verification.set(
                claim,
                Some(VerifiedClaim { since, received: since, method, means, by: self.by, reference: None }),
            );
        }
        if new != old {
            contact::write(ctx, id, Some(&old), Some(&mut new))?;
        }

        self.review(ctx, id, &new)?;
        close_verified(ctx, id, &new)?;
        if wrong.is_empty() {
            return Ok(Reply::Ok);
        }
        recheck_all(ctx, id, &new, RecheckReason::False(wrong))?;
        Ok(Reply::Ok)
    }
}

impl VerificationReview {
    /// How many domains it puts back into the zone, by closing their cases.
    pub(crate) fn released_count(&self, db: &impl Read) -> Result<u32, StorageError> {
        let Some((id, _)) = contact::by_handle(db, &self.handle)? else { return Ok(0) };
        let mut count = 0;
        for (tld_name, case) in cases_of(db, id)? {
            if case.wanted.without(self.verified).is_empty() {
                let domains = affected(db, id, &tld_name, Some(&case))?;
                count += domains.count - domains.inside;
            }
        }
        Ok(count)
    }

    /// The claims that may be reviewed: the provider has seen only those that its case requires. `None`: it is too late.
    fn reviewable(&self, ctx: &RuleContext<'_>, id: ContactId) -> Result<Option<Claims>, RuleError> {
        let Some(key) = self.case else { return Ok(Some(Claims::ALL)) };
        let found = cases_of(ctx, id)?.into_iter().find(|(_, case)| (case.number, case.revision) == key);
        Ok(found.map(|(_, case)| case.wanted))
    }

    /// Stops the clock of the cases during a review, or starts it again.
    fn review(&self, ctx: &mut RuleContext<'_>, id: ContactId, contact: &Contact) -> Result<(), RuleError> {
        for (tld_name, _) in cases_of(ctx, id)? {
            let key = CaseKey::new(id, contact, &tld_name);
            let Some(old) = find(ctx, &key)? else { continue };
            let policy = tld::by_name(ctx, &tld_name)?.ok_or(RuleError::Superseded)?.policy;
            let mut new = old.clone();
            if !self.unclear.intersection(old.wanted).is_empty() {
                // A registrant who sends evidence knows of the case.
                new.end_mail_wait(&policy, ctx.at);
                new.review = old.review.or(Some(ctx.at));
            } else if !self
                .insufficient
                .union(self.verified)
                .intersection(old.wanted.union(self.verified))
                .is_empty()
            {
                new.resume(&policy, ctx.at);
            }
            if new != old {
                write(ctx, &key, Some(&old), Some(&new))?;
            }
        }
        Ok(())
    }
}

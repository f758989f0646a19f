//! Automatic responses. A request needs no staff if the domain is not registered, the data is public, the legal basis is
//! unknown, or the policy requires no review.

use super::{
    DataSubject, DisclosedData, DisclosureDecision, DisclosureRequest, DisclosureState, ObjectionPeriod,
    send_email,
};
use crate::{
    ContactId, DisclosureId, Feature, HOUR_MS,
    contact::{self, Contact, PublicContact},
    domain,
    engine::{
        refusal::{CommandField, Refusal, RuleError},
        rule::RuleContext,
    },
    mail::MailNoticeKind,
    repository,
    tld::{self, LegalBasis, NameLocation, NotifyWhen, Policy, RequesterKind},
    types::{domain_name::DomainName, time::Timestamp},
    verification::{Claim, Claims, RegistrantKind},
};
use storage::{Read, StorageError, View};

/// A registrant's contact and its id.
pub type RegistrantContact = (ContactId, Contact);

/// The result of evaluating a request against the policy.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Triage {
    NotHeld,
    Public,
    Refused,
    /// Staff decide.
    Open(LegalBasis),
    /// These fields are given at once.
    Granted(LegalBasis, Claims),
}

/// Evaluates a request against the policy of its TLD. `registrant_contact`: the domain's current registrant.
pub fn evaluate(
    policy: &Policy,
    registrant_contact: Option<&Contact>,
    who: RequesterKind,
    ground: &str,
    fields: Claims,
) -> Triage {
    let Some(registrant_contact) = registrant_contact.filter(|_| !policy.disclosure.is_empty()) else {
        return Triage::NotHeld;
    };
    let public = registrant_contact.public.in_tld(&policy.publish);
    let is_legal = registrant_contact.verification.kind == RegistrantKind::Legal;
    if fields.iter().all(|field| is_public(&public, is_legal, field)) {
        return Triage::Public;
    }
    let Some(terms) = policy.legal_basis(who, ground) else { return Triage::Refused };
    let allowed = fields.intersection(terms.claims());
    match (allowed.is_empty(), terms.people) {
        (true, _) => Triage::Refused,
        (false, 0) => Triage::Granted(terms.clone(), allowed),
        (false, _) => Triage::Open(terms.clone()),
    }
}

/// Whether the registrant would be told of a request at once, or with its grant, although it asks for secrecy. A request
/// without a legal basis in the policy is closed, and nobody is told.
pub fn breaks_secrecy(
    db: &impl Read,
    policy: &Policy,
    who: RequesterKind,
    ground: &str,
) -> Result<bool, RuleError> {
    let Some(terms) = policy.legal_basis(who, ground) else { return Ok(false) };
    tells_at_once(db, Some(terms.tell))
}

fn tells_at_once(db: &impl Read, tell: Option<NotifyWhen>) -> Result<bool, RuleError> {
    Ok(tell != Some(NotifyWhen::Later) || repository::load(db)?.settings.quiet_days == 0)
}

/// Whether everybody can see this of a contact.
fn is_public(public: &PublicContact, is_legal: bool, field: Claim) -> bool {
    let Some(postal) = public.preferred() else { return false };
    match field {
        Claim::Name => postal.name.is_some() || (is_legal && postal.org.is_some()),
        Claim::Address => postal.city.is_some(),
        Claim::Email => public.email.is_some(),
        Claim::Phone => public.voice.is_some(),
    }
}

/// The current registrant of a domain, for whoever prepares a command.
pub fn find_registrant(view: &View, name: &DomainName) -> Result<Option<RegistrantContact>, StorageError> {
    let registrant = domain::find_effective(view, name)?.and_then(|domain| domain.registrant);
    registrant.map(|id| Ok((id, contact::load_linked(view, id)?))).transpose()
}

/// What must be copied before an account's request, because the policy gives data without a decision.
pub fn automatic_disclosure(
    view: &View,
    name: &DomainName,
    who: RequesterKind,
    ground: &str,
    fields: Claims,
) -> Result<Option<(RegistrantContact, Claims)>, StorageError> {
    let NameLocation::Registrable { tld, .. } = tld::locate(view, name)? else { return Ok(None) };
    let Some(registrant_contact) = find_registrant(view, name)? else { return Ok(None) };
    match evaluate(&tld.policy, Some(&registrant_contact.1), who, ground, fields) {
        Triage::Granted(_, fields) => Ok(Some((registrant_contact, fields))),
        _ => Ok(None),
    }
}

pub(super) fn load_registrant(
    ctx: &RuleContext<'_>,
    name: &DomainName,
) -> Result<Option<RegistrantContact>, RuleError> {
    let registrant = domain::find(ctx, name)?.and_then(|domain| domain.registrant);
    registrant.map(|id| Ok((id, contact::load_linked(ctx, id)?))).transpose()
}

/// The domain that a request is about. It need not be registered.
pub(super) fn parse_registrable(ctx: &RuleContext<'_>, text: &str) -> Result<DomainName, RuleError> {
    let name = CommandField::Object.parse_name(text)?;
    match tld::locate(ctx, &name)? {
        NameLocation::Registrable { name, .. } => Ok(name),
        NameLocation::Foreign => Err(Refusal::NotServed { name: name.to_string() }.into()),
        NameLocation::Tld { .. } | NameLocation::Below { .. } => {
            Err(Refusal::NotRegistrable { name: name.to_string() }.into())
        }
    }
}

/// Starts the clock of a request at `received`, or answers it at once. `copy` is needed if data is given without a decision.
pub(super) fn receive(
    ctx: &mut RuleContext<'_>,
    number: DisclosureId,
    request: &mut DisclosureRequest,
    received: Timestamp,
    copy: Option<&DisclosedData>,
) -> Result<(), RuleError> {
    request.received = Some(received);

    let tld = tld::for_domain(ctx, &request.name)?;
    if request.wants_secrecy
        && Feature::SecrecyIsKeptOrRefused.is_on(ctx)?
        && breaks_secrecy(&*ctx, &tld.policy, request.requester_kind, &request.legal_basis)?
    {
        return Err(Refusal::SecrecyUnavailable.into());
    }

    let found = load_registrant(ctx, &request.name)?;
    let contact = found.as_ref().map(|(_, contact)| contact);
    let triage =
        match evaluate(&tld.policy, contact, request.requester_kind, &request.legal_basis, request.fields) {
            // No token proves who wrote a letter, so one user decides.
            Triage::Granted(terms, _) if request.is_letter() => {
                Triage::Open(LegalBasis { people: 1, ..terms })
            }
            other => other,
        };
    let state = match triage {
        Triage::NotHeld => DisclosureState::NotHeld,
        Triage::Public => DisclosureState::Public,
        Triage::Refused => DisclosureState::Refused,
        Triage::Granted(terms, fields) => {
            request.terms = Some(terms);
            return grant(ctx, number, request, fields, copy, Vec::new());
        }
        Triage::Open(terms) => {
            if Feature::DecisionsKeepTheirTarget.is_on(ctx)? {
                request.subject = found.as_ref().map(DataSubject::new);
            }
            if let Some((registrant, _)) = found
                && terms.tell == NotifyWhen::Before
            {
                start_objection_period(ctx, number, request, registrant)?;
            }
            request.terms = Some(terms);
            return Ok(());
        }
    };

    close(ctx, number, request, state, Vec::new())
}

pub(super) fn start_objection_period(
    ctx: &mut RuleContext<'_>,
    number: DisclosureId,
    request: &mut DisclosureRequest,
    registrant: ContactId,
) -> Result<(), RuleError> {
    let until = ctx.at.plus_ms(request.objection_time_ms());
    request.await_mail(ctx)?;
    request.objection_period = Some(ObjectionPeriod { registrant, until, answered: None });
    send_email(ctx, number, request, MailNoticeKind::Objection { request: number })
}

/// Discloses data. The accepting node has sealed the copy; it must hold the registrant's current data, and no other fields.
pub(super) fn grant(
    ctx: &mut RuleContext<'_>,
    number: DisclosureId,
    request: &mut DisclosureRequest,
    fields: Claims,
    copy: Option<&DisclosedData>,
    deciders: Vec<Box<str>>,
) -> Result<(), RuleError> {
    let not_found = || Refusal::NotFound { about: CommandField::Object, object: request.name.to_string() };
    let (id, registrant_contact) = load_registrant(ctx, &request.name)?.ok_or_else(not_found)?;
    let is_matching_copy = |copy: &&DisclosedData| {
        copy.registrant == id && copy.row == registrant_contact.row && copy.fields == fields
    };
    let copy = copy.filter(is_matching_copy).ok_or(RuleError::Superseded)?;

    let tell = request.terms.as_ref().map(|terms| terms.tell);
    let is_silent = request.wants_secrecy && tell == Some(NotifyWhen::Later);
    let quiet_period_ms = i64::from(repository::load(ctx)?.settings.quiet_days) * 24 * HOUR_MS;
    // The request can be older than the feature, or than the setting.
    if request.wants_secrecy && tells_at_once(&*ctx, tell)? && Feature::SecrecyIsKeptOrRefused.is_on(ctx)? {
        return Err(Refusal::SecrecyUnavailable.into());
    }

    request.documents.copy = Some(copy.sealed.clone());
    close(ctx, number, request, DisclosureState::Granted, deciders)?;

    let notification_time = if is_silent { ctx.at.plus_ms(quiet_period_ms) } else { ctx.at };
    if let Some(answer) = &mut request.decision {
        (answer.fields, answer.registrant, answer.notify_at, answer.is_notified) =
            (fields, Some(id), Some(notification_time), !is_silent);
    }

    if is_silent {
        Ok(())
    } else {
        send_email(ctx, number, request, MailNoticeKind::Disclosed { request: number })
    }
}

/// Answers a request without data, and writes to the requester unless staff do.
pub(super) fn close(
    ctx: &mut RuleContext<'_>,
    number: DisclosureId,
    request: &mut DisclosureRequest,
    state: DisclosureState,
    deciders: Vec<Box<str>>,
) -> Result<(), RuleError> {
    let at = ctx.at;
    let fields = Claims::NONE;
    request.proposal = None;
    // Its hashes must not outlast an erasure of the contact.
    request.subject = None;
    request.decision = Some(DisclosureDecision {
        state,
        at,
        fields,
        deciders,
        registrant: None,
        notify_at: None,
        is_notified: false,
    });
    if request.is_letter() {
        // The mails about its objection period don't count for its copy.
        request.is_mail_unsent = false;
        request.mailed = None;
        return Ok(());
    }
    request.await_mail(ctx)?;
    send_email(ctx, number, request, MailNoticeKind::Decision { request: number })
}

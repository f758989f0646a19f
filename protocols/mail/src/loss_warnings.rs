//! The sections of mails about domains that their registrant is about to lose.
//!
//! A warning can wait for days. So it takes only the name from its notice, and all else from the present state.

use crate::{
    compose::HOUR_AND_MINUTE,
    template::{MailLanguage, TemplateArg, TemplateSection, domain_text},
};
use registry::{
    ContactId, DomainName, RuleError, Timestamp,
    domain::{self, Domain, DomainStage},
    engine::tables::CONTACT,
    mail::{MailNotice, MailNoticeKind},
    registrar::{self, Registrar},
    tld::{self, Policy},
    types::epp_status::Status,
    verification::Claim,
};
use std::collections::BTreeSet;
use storage::{Read, StorageError, View};

/// The sections for each domain that is still in danger, and can still be saved.
pub(crate) fn sections(
    view: &View,
    notices: &[&MailNotice],
    language: MailLanguage,
) -> Result<Vec<TemplateSection>, RuleError> {
    let mut sections = Vec::new();
    let mut warned = BTreeSet::new();
    for notice in notices {
        if let (MailNoticeKind::LossWarning { is_deleted }, Some(name)) = (notice.kind, &notice.name)
            && let Some(found) = domain::find_effective(view, name)?
            && found.stage.is_deleted() == is_deleted
            && has_registrants_address(view, &found, notice.contact)?
            && warned.insert(name)
        {
            sections.extend(warning(view, name, &found, language)?);
        }
    }
    Ok(sections)
}

/// A transfer can replace the registrant by a copy, which has the same address.
fn has_registrants_address(view: &View, domain: &Domain, contact: ContactId) -> Result<bool, StorageError> {
    let Some(registrant) = domain.registrant else { return Ok(false) };
    let both = view.get(&CONTACT, &registrant)?.zip(view.get(&CONTACT, &contact)?);
    Ok(both.is_some_and(|(one, other)| one.hashes.get(Claim::Email) == other.hashes.get(Claim::Email)))
}

/// What has happened and until when there is time, and then who can help.
fn warning(
    view: &View,
    name: &DomainName,
    domain: &Domain,
    language: MailLanguage,
) -> Result<Vec<TemplateSection>, RuleError> {
    let is_locked = domain.statuses.has(Status::ServerDeleteProhibited);
    let (state, until) = match domain.stage {
        DomainStage::Expired { until } => ("domain-expired-in-zone", until),
        DomainStage::OnHold { until } if is_locked => ("domain-expired-locked", until),
        DomainStage::OnHold { until } => ("domain-expired", until),
        DomainStage::Redemption { until, .. } => ("domain-deleted", until),
        _ => return Ok(Vec::new()),
    };
    let Some(sponsor) = registrar::by_id(view, domain.sponsor)? else { return Ok(Vec::new()) };
    let tld = tld::for_domain(view, name)?;

    let mut templates = vec![state, sponsors_help(domain, &sponsor)];
    if !domain.stage.is_deleted() && !is_locked && sponsor.suspended.is_none() {
        templates.push("help-soon");
    }
    templates.extend(others_help(domain, &sponsor, &tld.policy, registry::view::state_time(view)));

    let args: Vec<TemplateArg> = vec![
        ("name", domain_text(name).into()),
        ("date", language.day(&until.date()).into()),
        ("time", until.to_string()[HOUR_AND_MINUTE].to_owned().into()),
        ("registrar", sponsor.profile.name.as_str().into()),
    ];
    Ok(templates.into_iter().map(|template| TemplateSection { template, args: args.clone() }).collect())
}

fn sponsors_help(domain: &Domain, sponsor: &Registrar) -> &'static str {
    let prohibition = if domain.stage.is_deleted() {
        Status::ServerUpdateProhibited
    } else {
        Status::ServerRenewProhibited
    };
    if sponsor.suspended.is_some() || domain.statuses.has(prohibition) {
        "help-registry"
    } else if domain.pending_transfer().is_some() {
        "help-after-transfer"
    } else {
        "help-registrar"
    }
}

/// `None`: no other registrar can restore it.
fn others_help(
    domain: &Domain,
    sponsor: &Registrar,
    policy: &Policy,
    now: Timestamp,
) -> Option<&'static str> {
    let is_blocked = sponsor.is_frozen()
        || domain.statuses.has(Status::ServerTransferProhibited)
        || domain.statuses.has(Status::ServerUpdateProhibited)
        || domain.is_locked(policy, now);
    if is_blocked || !domain.is_transferable_in_redemption(policy) {
        return None;
    }
    Some(if policy.registrant_authinfo { "help-any-with-new-code" } else { "help-any" })
}

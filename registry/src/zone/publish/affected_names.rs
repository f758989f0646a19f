//! Finds the names whose records in some zone may change because of a journal event.

use crate::{
    ContactId, ObjectId,
    domain::HostAttribute,
    engine::{
        event::Event,
        record_with_history::RecordChange,
        tables::{CASE, DOMAIN, DOMAIN_CONTACT, DOMAIN_HOST},
    },
    host, tld,
    types::domain_name::DomainName,
    verification::CaseTransition,
};
use storage::{Read, StorageError};

/// How many domains of a renamed host are listed. There may be more.
const AFFECTED_MAX: usize = 100_000;

/// `None`: there are too many to list.
pub(crate) fn affected_names(db: &impl Read, event: &Event) -> Result<Option<Vec<DomainName>>, StorageError> {
    let mut names = Vec::new();
    match event {
        Event::Delegation { name } => names.push(name.clone()),
        Event::Domain {
            name,
            change: RecordChange::Updated { was, .. } | RecordChange::Deleted { was, .. },
        } => {
            // its registrant's case may take it out of the zone now, or let it back in
            if was.registrant.is_some() || was.verification.is_some() {
                names.push(name.clone());
            }

            // even if the domain is not in the zone: others may use its servers
            let Some(old) = &was.attributes else { return Ok(Some(names)) };
            let new = db.get(&DOMAIN, name)?.map(|domain| domain.attributes).unwrap_or_default();
            names.extend(old.iter().chain(&new).map(|HostAttribute { name, .. }| name.clone()));
        }
        // it may be one of the zone's own servers, and the zone may have waited for it
        Event::Host { name, change: RecordChange::Created } => names.push(name.clone()),
        Event::Host { name, change: RecordChange::Updated { was, .. } } => {
            let addresses = was.addresses.is_some();
            names.extend(was.name.iter().chain(addresses.then_some(name)).cloned());
            if was.name.is_some()
                && let Some((id, _)) = host::by_name(db, name)?
            {
                // A rename changes the NS records of every domain that uses the host.
                let users = db.keys(&DOMAIN_HOST, id.name_keys());

                // One more than the limit is read, so that the check at the end sees the overflow.
                for user in users.take(AFFECTED_MAX + 1) {
                    names.push(user?.1);
                }
            }
        }
        // A case that lapses doesn't delete a domain that is pending restore, so that one returns to the zone.
        Event::Case(step) if step.changes_zone || step.step == CaseTransition::Lapsed => {
            add_domains_of(db, step.contact, &mut names)?;
        }
        // a zone is delegated from the zone above it
        Event::Tld { name, change } => {
            let was = if let RecordChange::Updated { was, .. } = change { was.policy.clone() } else { None };
            let is = tld::by_name(db, name)?.map(|tld| tld.policy);

            // Suspensions end with the policy, while the cases are closed later by a scheduled task.
            if was
                .as_ref()
                .zip(is.as_ref())
                .is_some_and(|(was, is)| !was.verify.is_empty() && is.verify.is_empty())
            {
                add_domains_with_cases(db, name, &mut names)?;
            }

            for dns in was.into_iter().chain(is).map(|policy| policy.dns) {
                // own records can replace glue, or be the DS records of a zone inside this one
                names.extend(
                    dns.own_records(name).iter().filter_map(|own| DomainName::parse(&own.owner).ok()),
                );
                names.extend(dns.servers.into_iter().map(|server| server.name));
            }
            names.push(name.clone());
        }
        _ => {}
    }

    Ok((names.len() <= AFFECTED_MAX).then_some(names))
}

/// Adds the domains of a contact, until there are too many names.
fn add_domains_of(
    db: &impl Read,
    contact: ContactId,
    names: &mut Vec<DomainName>,
) -> Result<(), StorageError> {
    let room = (AFFECTED_MAX + 1).saturating_sub(names.len());
    for link in db.keys(&DOMAIN_CONTACT, contact.name_keys()).take(room) {
        names.push(link?.1);
    }
    Ok(())
}

/// Adds the domains of every registrant with an open verification case in a TLD.
fn add_domains_with_cases(
    db: &impl Read,
    tld: &DomainName,
    names: &mut Vec<DomainName>,
) -> Result<(), StorageError> {
    for key in db.row_keys(&CASE, ..) {
        let (contact, case_tld) = key?;
        if case_tld == *tld {
            add_domains_of(db, contact, names)?;
        }
    }
    Ok(())
}

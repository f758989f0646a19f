//! Cases, registry locks, verifications and disclosure. What is opened has a summary, so only its edits are compared.

use super::{
    ComparedKind,
    collector::{Collector, Fields},
    field::Field,
};
use registry::{
    cases::{DomainCase, MeasureKind},
    disclosure::{DisclosureRequest, RequesterAccount},
    engine::tables::{CASE, CONTACT, DISCLOSURE, DOMAIN_CASE, REGISTRY_LOCK, REQUESTER},
    registry_lock::RegistryLock,
    verification::{Claim, Claims, VerificationCase},
};
use storage::{ChangedRow, Read, StorageError};

pub(super) fn compare(all: &mut Collector<'_>) -> Result<(), StorageError> {
    for row in existing(all.rows.of(&DOMAIN_CASE)?) {
        all.record(ComparedKind::Case, row.key, &row, case)?;
    }
    for row in existing(all.rows.of(&REGISTRY_LOCK)?) {
        all.setting(ComparedKind::RegistryLock, &row.key, &row, registry_lock)?;
    }
    for row in existing(all.rows.of(&CASE)?) {
        let (contact, tld) = &row.key;
        let handle = all.before.get(&CONTACT, contact)?.map(|it| it.handle).unwrap_or_default();
        all.setting(ComparedKind::Verification, format!("{handle} (.{tld})"), &row, verification)?;
    }
    for row in existing(all.rows.of(&DISCLOSURE)?) {
        all.record(ComparedKind::Disclosure, row.key.0, &row, disclosure)?;
    }
    for row in existing(all.rows.of(&REQUESTER)?) {
        all.record(ComparedKind::Requester, &row.key, &row, requester)?;
    }
    Ok(())
}

fn existing<K, V>(rows: Vec<ChangedRow<K, V>>) -> impl Iterator<Item = ChangedRow<K, V>> {
    rows.into_iter().filter(|row| row.before.is_some())
}

fn case(case: &DomainCase) -> Fields {
    let mut fields = vec![
        Field::words("state", [case.state.as_str()]),
        Field::time("deadline", case.due),
        Field::list("domains", case.domains.iter().map(|it| &it.name)),
        Field::text("files", case.attachments.len()),
    ];
    for kind in MeasureKind::ALL {
        let affected = case.domains.iter().filter(|it| it.measures.contains(&kind));
        fields.push(Field::list("measure", affected.map(|it| &it.name)).of(kind));
    }
    Ok(fields)
}

/// Its contacts are sealed. The effects have the old and the new ones.
fn registry_lock(lock: Option<&RegistryLock>) -> Fields {
    let Some(lock) = lock.filter(|lock| !lock.is_over()) else {
        return Ok(vec![Field::words("state", ["off"])]);
    };
    let state = match (lock.since, lock.unlocked_until) {
        (None, _) => "requested",
        (_, None) => "locked",
        _ => "unlocked",
    };
    Ok(vec![
        Field::words("state", [state]),
        Field::time("unlocked until", lock.unlocked_until),
        Field::words("pending request", lock.request.as_ref().map(|it| it.change.as_str())),
    ])
}

fn claims(name: &'static str, claims: Option<Claims>) -> Field {
    Field::words(name, claims.into_iter().flat_map(Claims::iter).map(Claim::as_str))
}

fn verification(case: Option<&VerificationCase>) -> Fields {
    Ok(vec![
        claims("missing proofs", case.map(|it| it.wanted)),
        Field::time("suspension", case.map(|it| it.hold)),
        Field::time("deletion", case.and_then(|it| it.delete)),
    ])
}

fn disclosure(request: &DisclosureRequest) -> Fields {
    let verdict = |name, fields: Option<Claims>| match fields {
        Some(fields) if fields.is_empty() => Field::words(name, ["refuse"]),
        fields => claims(name, fields),
    };
    Ok(vec![
        verdict("proposed disclosure", request.proposal.as_ref().map(|it| it.fields)),
        verdict("decided disclosure", request.decision.as_ref().map(|it| it.fields)),
    ])
}

fn requester(account: &RequesterAccount) -> Fields {
    Ok(vec![
        Field::words("state", [if account.closed.is_some() { "closed" } else { "open" }]),
        Field::secret("token", &account.token),
    ])
}

//! Deletes an unused registrar, such as one whose clID was mistyped. Its history stays, and the clID can be used again.

use super::{fold_handle, fold_name, load_as_operator};
use crate::{
    ObjectId, ObjectKind, Refusal, RegistrarId, Reply, RuleError, auth,
    billing::{AccountOwner, Currency},
    engine::{
        rule::{Rule, RuleContext},
        scheduler,
        tables::{
            ACCOUNT, BULK_MOVE, CONTACT, DOMAIN, DOMAIN_SPONSOR, HOST, POLL, POLL_QUEUE, REGISTRAR,
            REGISTRAR_HANDLE, REGISTRAR_IANA, REGISTRAR_NAME, REGISTRAR_SUSPENDED, TOKEN,
        },
    },
    indexes::{self, Referrer},
    tld,
    types::transfer::Transfer,
};
use serde::{Deserialize, Serialize};
use storage::{Read, StorageError};

/// Deletes a registrar with its poll messages, API tokens, webhooks and its empty accounts.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RegistrarDelete {
    pub handle: String,
}

impl Rule for RegistrarDelete {
    fn object(&self) -> String {
        self.handle.clone()
    }

    fn apply(&self, ctx: &mut RuleContext<'_>) -> Result<Reply, RuleError> {
        let (id, old) = load_as_operator(ctx, &self.handle)?;
        if crate::repository::is_counterparty(ctx, id)? {
            return Err(crate::sandbox::SandboxError::Counterparty.into());
        }

        // Overdue tasks may still charge this registrar or change what it sponsors.
        scheduler::ensure_none_overdue(ctx)?;

        let in_use = |reason: &str| Refusal::RegistrarInvalid {
            field: old.handle.clone(),
            reason: format!("can't be deleted: {reason}"),
        };
        let first = AccountOwner::Registrar(id).key(Currency::default());
        let rows = ctx.range(&ACCOUNT, first..);

        // Errors are let through, so that a failed read is not taken for the end of its accounts.
        let own =
            rows.take_while(|row| row.as_ref().map_or(true, |(key, _)| (key.0, key.1) == (first.0, first.1)));
        let accounts: Vec<_> = own.collect::<Result<_, _>>()?;
        if accounts.iter().any(|(_, account)| account.entries > 0) {
            return Err(in_use("the ledger has entries for it; suspend it instead").into());
        }
        if let Some(reason) = first_use(ctx, id, &old.handle)? {
            return Err(in_use(&reason).into());
        }

        for (key, account) in &accounts {
            ctx.remove(&ACCOUNT, key, account)?;
        }
        let messages: Vec<_> = ctx.range(&POLL, (id, 0)..=(id, u64::MAX)).collect::<Result<_, _>>()?;
        for (key, message) in &messages {
            ctx.remove(&POLL, key, message)?;
        }
        if let Some(queue) = ctx.get(&POLL_QUEUE, &id)? {
            ctx.remove(&POLL_QUEUE, &id, &queue)?;
        }
        auth::api_token::remove_all(ctx, id)?;
        delete_webhooks(ctx, id)?;

        ctx.save(&REGISTRAR, &id, &old.handle, Some(&old), None)?;
        ctx.update_lookup(&REGISTRAR_HANDLE, id, Some(fold_handle(&old.handle)), None)?;
        ctx.update_lookup(&REGISTRAR_IANA, id, old.profile.iana_id, None)?;
        ctx.reindex(&REGISTRAR_NAME, [(fold_name(&old.profile.name), id)], [])?;
        // its id stays suspended for ever, so a command that was already on its way is refused
        ctx.reindex(&REGISTRAR_SUSPENDED, old.suspended.as_ref().map(|_| id), [id])?;

        // The journal refers to the registrar by ID, so its handle must stay known.
        ctx.remember_name(id.0, &old.handle)?;
        Ok(Reply::Ok)
    }
}

/// Something that still names the registrar.
fn first_use(db: &impl Read, id: RegistrarId, handle: &str) -> Result<Option<String>, StorageError> {
    if let Some(user) = auth::users_of_tenant(db, Some(id))?.first() {
        return Ok(Some(format!("it has the user {}", user.name)));
    }
    if let Some((name, _)) = tld::all(db)?.into_iter().find(|(_, tld)| tld.policy.names_registrar(handle)) {
        return Ok(Some(format!("the policy of {name} names it")));
    }
    for row in db.range(&BULK_MOVE, ..) {
        let (from, bulk) = row?;
        if from == id || bulk.to == id {
            return Ok(Some("a bulk transfer is under way".into()));
        }
    }
    if indexes::has_objects(db)? { first_indexed_object(db, id) } else { first_scanned_object(db, id) }
}

fn first_indexed_object(db: &impl Read, id: RegistrarId) -> Result<Option<String>, StorageError> {
    let referring = |kind| indexes::first_reference(db, &id, kind);
    let domain =
        db.keys(&DOMAIN_SPONSOR, id.name_keys()).next().transpose()?.map(|(_, name)| name.to_string());
    let contact = indexes::sponsored_names(db, id, ObjectKind::Contact, String::new()).next().transpose()?;
    let found = [
        ("allocation token", referring(Referrer::Token)?),
        ("the domain", domain.or(referring(Referrer::Domain)?)),
        ("application", referring(Referrer::Application)?),
        ("the host", referring(Referrer::Host)?),
        ("the contact", contact.or(referring(Referrer::Contact)?)),
    ];
    Ok(found.into_iter().find_map(|(kind, name)| name.map(|name| format!("{kind} {name} names it"))))
}

/// Reads all objects of the repository.
fn first_scanned_object(db: &impl Read, id: RegistrarId) -> Result<Option<String>, StorageError> {
    let is_named = |sponsor, creator, updater, transfer: Option<Transfer>| {
        let is_party = transfer.is_some_and(|transfer| transfer.gaining == id || transfer.losing == id);
        id == sponsor || id == creator || Some(id) == updater || is_party
    };
    db.range(&TOKEN, ..)
        .map(|row| {
            row.map(|(_, token)| {
                token.registrars.contains(&id).then(|| format!("allocation token {} names it", token.id))
            })
        })
        .chain(db.range(&DOMAIN, ..).map(|row| {
            row.map(|(name, it)| {
                is_named(it.sponsor, it.creator, it.updater, it.transfer)
                    .then(|| format!("the domain {name} names it"))
            })
        }))
        .chain(crate::launch::all(db, 0).map(|row| {
            row.map(|it| (it.domain.sponsor == id).then(|| format!("application {} names it", it.id())))
        }))
        .chain(db.range(&HOST, ..).map(|row| {
            row.map(|(_, it)| {
                is_named(it.sponsor, it.creator, it.updater, None)
                    .then(|| format!("the host {} names it", it.name))
            })
        }))
        .chain(db.range(&CONTACT, ..).map(|row| {
            row.map(|(_, it)| {
                is_named(it.sponsor, it.creator, it.updater, it.transfer)
                    .then(|| format!("the contact {} names it", it.handle))
            })
        }))
        .find_map(Result::transpose)
        .transpose()
}

/// A registrar's endpoints end with it, and with its other credentials.
pub(super) fn delete_webhooks(ctx: &mut RuleContext<'_>, id: RegistrarId) -> Result<(), StorageError> {
    crate::webhook::remove_all(ctx, id)
}

//! The commands for a data subject's request. The accepting node finds the person's records, because that needs the
//! keys. The journal gets contact handles, never the person's name or address.

use super::{
    InUse, contact_use,
    former_data::{self, VersionKey},
};
use crate::{
    Command, ContactId, ObjectId,
    auth::approval::Approval,
    contact::{self, ContactDelete},
    engine::{
        journal::JournalKey,
        outcome::Reply,
        refusal::{Refusal, RuleError},
        rule::{Rule, RuleContext},
        tables::{APPROVAL, CONTACT, DOMAIN_CONTACT, FORMER_CONTACT},
    },
    indexes, restriction,
};
use serde::{Deserialize, Serialize};
use storage::{Read, StorageError};

/// How many contacts and versions one erasure has at most.
pub const ERASE_MAX: usize = 2000;

/// How many domains of a contact are searched for a case or a registry lock. With more, it counts as held.
/// This applies until the indexes are complete.
const DOMAINS_MAX: usize = 1000;

/// How many handles the journal names.
const NAMED_MAX: usize = 20;

fn journal_name(handles: &[String]) -> String {
    let named = handles[..handles.len().min(NAMED_MAX)].join(", ");
    match handles.len() {
        0 => "no contact".into(),
        1..=NAMED_MAX => named,
        all => format!("{named} and {} more", all - NAMED_MAX),
    }
}

/// Records that staff read everything about a person. It must be committed before the data is shown.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SubjectAccess {
    pub handles: Vec<String>,
}

impl SubjectAccess {
    /// As many commands as it takes for the journal to name each contact. There is one even for no contact.
    pub fn naming_each(handles: &[String]) -> Vec<SubjectAccess> {
        if handles.is_empty() {
            return vec![SubjectAccess { handles: Vec::new() }];
        }
        handles.chunks(NAMED_MAX).map(|part| SubjectAccess { handles: part.to_vec() }).collect()
    }
}

impl Rule for SubjectAccess {
    fn object(&self) -> String {
        journal_name(&self.handles)
    }

    fn apply(&self, ctx: &mut RuleContext<'_>) -> Result<Reply, RuleError> {
        ctx.by.ensure_operator()?;
        ctx.by.ensure_reason()?;
        Ok(Reply::Ok)
    }
}

/// Deletes contacts without keeping their data, and erases former versions.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct SubjectErase {
    /// The handles of both lists, for the journal.
    pub handles: Vec<String>,
    /// Each with its [`contact::Contact::row`]: changed data may be another person's.
    pub contacts: Vec<(ContactId, JournalKey)>,
    pub versions: Vec<VersionKey>,
}

/// Why a contact's former versions can't be erased: somebody may still need them as evidence.
pub fn legal_hold(db: &impl Read, id: ContactId) -> Result<Option<InUse>, StorageError> {
    let Some(contact) = db.get(&CONTACT, &id)? else { return Ok(None) };
    if let Some(reason) = hold_by_domains(db, id)? {
        return Ok(Some(reason));
    }
    Ok(contact_use(db, id, &contact)?.filter(|reason| !matches!(reason, InUse::Domain | InUse::Pending)))
}

fn hold_by_domains(db: &impl Read, id: ContactId) -> Result<Option<InUse>, StorageError> {
    if indexes::is_counted(db, id)? {
        let is_held = indexes::any_link(db, &DOMAIN_CONTACT, id, |group| group.is_restricted)?;
        return Ok(is_held.then_some(InUse::Locked));
    }
    let max = indexes::scan_limit(db, DOMAINS_MAX)?;
    for (seen, link) in db.keys(&DOMAIN_CONTACT, id.name_keys()).enumerate() {
        if seen == max {
            return Ok(Some(InUse::Domain));
        }
        if restriction::is_restricted(db, &link?.1)? {
            return Ok(Some(InUse::Locked));
        }
    }
    Ok(None)
}

impl Rule for SubjectErase {
    fn object(&self) -> String {
        journal_name(&self.handles)
    }

    fn apply(&self, ctx: &mut RuleContext<'_>) -> Result<Reply, RuleError> {
        ctx.by.ensure_operator()?;
        ctx.by.ensure_reason()?;
        if !(1..=ERASE_MAX).contains(&(self.contacts.len() + self.versions.len())) {
            return Err(Refusal::NothingToDo.into());
        }

        for key in &self.versions {
            if legal_hold(ctx, key.0)?.is_some() {
                return Err(RuleError::Superseded);
            }
            if let Some(old) = ctx.get(&FORMER_CONTACT, key)? {
                former_data::erase(ctx, *key, &old)?;
            }
        }

        for (id, row) in &self.contacts {
            let old = ctx.get(&CONTACT, id)?.filter(|old| old.row == *row).ok_or(RuleError::Superseded)?;
            if contact_use(ctx, *id, &old)?.is_some() {
                return Err(RuleError::Superseded);
            }
            ContactDelete { handle: old.handle }.apply(ctx)?;
            let key = (*id, ctx.row.0, ctx.row.1);
            if let Some(last) = ctx.get(&FORMER_CONTACT, &key)? {
                former_data::erase(ctx, key, &last)?;
            }
        }

        self.drop_planned_data(ctx)?;
        Ok(Reply::Ok)
    }
}

impl SubjectErase {
    /// An approval that nobody decided on still has its command, with the sealed data.
    fn drop_planned_data(&self, ctx: &mut RuleContext<'_>) -> Result<(), StorageError> {
        let is_erased = |handle: &str| {
            self.handles.iter().any(|own| contact::fold_handle(own) == contact::fold_handle(handle))
        };
        let all: Vec<_> = ctx.range(&APPROVAL, ..).collect::<Result<_, _>>()?;
        for (number, old) in all {
            let has_data = match old.planned.as_deref() {
                Some(Command::ContactUpdate(update)) => update.data.is_some() && is_erased(&update.handle),
                Some(Command::ContactCreate(create)) => is_erased(&create.handle),
                _ => false,
            };
            if has_data {
                ctx.replace(
                    &APPROVAL,
                    &number,
                    &old,
                    &Approval { planned: None, bindings: Vec::new(), ..old.clone() },
                )?;
            }
        }
        Ok(())
    }
}

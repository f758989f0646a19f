//! A registrar's command with the conditions of its HTTP request: an idempotency key, and the revision of its object.
//! Anybody's command can also name the bulk action that it is part of, and the version of the record that it edits.
//!
//! If a condition fails, the outcome is `Superseded`, which leaves no trace. The accepting node then reads the newer
//! state, and replays the first result, builds the command again, or reports the failed precondition.

use crate::{
    Command, DomainName, HostId, ObjectId, ObjectKind, RecordVersion, Refusal, Reply, RuleError, contact,
    domain,
    engine::{
        defect,
        idempotency_key::IdempotencyKey,
        implicit_hosts,
        journal::JournalKey,
        rule::{Rule, RuleContext},
        tables::{DOMAIN_CONTACT, DOMAIN_HOST, HOST_SUPERORDINATE},
    },
    host,
};
use ring::digest::{Context, SHA256};
use serde::{Deserialize, Serialize};
use storage::{Read, StorageError};

/// Permissions, approvals and the journal see only the inner command.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Conditional {
    #[serde(deserialize_with = "crate::auth::approval::nested_command")]
    pub command: Box<Command>,
    pub key: Option<IdempotencyKey>,
    pub revision: Option<Revision>,
    /// Whether name servers that don't exist yet are created first: external ones, and those with glue.
    pub creates_hosts: bool,
    /// The number of the bulk action that it is part of, for its journal row.
    #[serde(with = "storage::Since::<5>")]
    pub bulk: Option<u64>,
    #[serde(with = "storage::Since::<8>")]
    pub record_version: Option<RecordVersion>,
}

impl Conditional {
    /// A command with the conditions that it has so far.
    pub(crate) fn around(command: Command) -> Conditional {
        match command {
            Command::Conditional(conditional) => *conditional,
            other => Conditional {
                command: Box::new(other),
                key: None,
                revision: None,
                creates_hosts: false,
                bulk: None,
                record_version: None,
            },
        }
    }
}

/// The journal row that last changed a domain, a host or a contact.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Revision {
    pub kind: ObjectKind,
    pub row: JournalKey,
    /// A hash of what the object shows of other rows, such as the names of its name servers.
    #[serde(with = "storage::Since::<5>")]
    pub related: Option<u64>,
}

impl Revision {
    /// The revision of an object that was last changed in `row`.
    pub fn new(
        db: &impl Read,
        kind: ObjectKind,
        object: &str,
        row: JournalKey,
    ) -> Result<Revision, StorageError> {
        Ok(Revision { kind, row, related: Some(related_rows(db, kind, object)?) })
    }

    fn is_current(&self, ctx: &RuleContext<'_>, object: &str) -> Result<bool, RuleError> {
        if current_row(ctx, self.kind, object)? != Some(self.row) {
            return Ok(false);
        }
        Ok(self.related.is_none() || self.related == Some(related_rows(ctx, self.kind, object)?))
    }
}

impl Command {
    /// The command as a part of a bulk action, if that has a number. A request for approval passes it on to its grant,
    /// so a decision gets none of its own.
    pub fn in_bulk(self, bulk: Option<u64>) -> Command {
        if bulk.is_none() || matches!(self, Command::ApprovalGrant(_) | Command::ApprovalReject(_)) {
            return self;
        }
        Command::Conditional(Box::new(Conditional { bulk, ..Conditional::around(self) }))
    }

    /// The number of the bulk action that the command is part of.
    pub fn bulk(&self) -> Option<u64> {
        if let Command::Conditional(conditional) = self { conditional.bulk } else { None }
    }

    /// The command without the conditions of its request.
    pub fn unconditional(&self) -> &Command {
        match self {
            Command::Conditional(conditional) => conditional.command.unconditional(),
            other => other,
        }
    }
}

impl Rule for Conditional {
    fn object(&self) -> String {
        self.command.object()
    }

    fn epochs(&self) -> [Option<u32>; 2] {
        self.command.rule().map(Rule::epochs).unwrap_or_default()
    }

    fn reports_fees(&self) -> bool {
        self.command.rule().is_some_and(Rule::reports_fees)
    }

    fn apply(&self, ctx: &mut RuleContext<'_>) -> Result<Reply, RuleError> {
        let registrar = ctx.by.registrar().ok_or(Refusal::SponsorRequired);
        if self.bulk.is_none() && self.record_version.is_none() {
            registrar.clone()?;
        }
        ctx.bulk = self.bulk;
        let rule = self.command.rule().ok_or(Refusal::NotOperator)?;

        // A refusal undoes this too, so the key stays free for another attempt.
        if let Some(key) = &self.key {
            key.claim(ctx, registrar?)?;
        }
        if let Some(revision) = self.revision
            && !revision.is_current(ctx, &rule.object())?
        {
            return Err(RuleError::Superseded);
        }
        if self.record_version.is_some() && self.record_version != RecordVersion::of(&*ctx, &self.command)? {
            return Err(RuleError::Superseded);
        }

        if self.creates_hosts { implicit_hosts::apply(ctx, &self.command) } else { rule.apply(ctx) }
    }
}

/// The journal row that last changed an object, after its overdue tasks.
pub(crate) fn current_row(
    ctx: &RuleContext<'_>,
    kind: ObjectKind,
    object: &str,
) -> Result<Option<JournalKey>, RuleError> {
    Ok(match (kind, DomainName::parse(object)) {
        (ObjectKind::Contact, _) => contact::find(ctx, object)?.map(|(_, contact)| contact.row),
        (ObjectKind::Domain, Ok(name)) => domain::find(ctx, &name)?.map(|domain| domain.row),
        (ObjectKind::Host, Ok(name)) => host::by_name(ctx, &name)?.map(|(_, host)| host.row),
        _ => None,
    })
}

/// A hash of what an object shows of other rows: a domain's name servers and subordinate hosts, or whether a host or a
/// contact is linked. Statuses that come from time or from a lock are left out, because the rules check those themselves.
///
/// It takes the rows as they are stored, without overdue tasks, so that a view and a rule agree about the same state.
fn related_rows(db: &impl Read, kind: ObjectKind, object: &str) -> Result<u64, StorageError> {
    let mut hash = Context::new(&SHA256);
    match (kind, DomainName::parse(object)) {
        (ObjectKind::Contact, _) => {
            if let Some((id, _)) = contact::by_handle(db, object)? {
                let link = db.keys(&DOMAIN_CONTACT, id.name_keys()).next().transpose()?;
                hash.update(&[u8::from(link.is_some())]);
            }
        }
        (ObjectKind::Host, Ok(name)) => {
            if let Some((id, _)) = host::by_name(db, &name)? {
                let link = db.keys(&DOMAIN_HOST, id.name_keys()).next().transpose()?;
                hash.update(&[u8::from(link.is_some())]);
            }
        }
        (ObjectKind::Domain, Ok(name)) => {
            let ids = domain::by_name(db, &name)?.map(|domain| domain.hosts).unwrap_or_default();
            for server in host::existing_names(db, defect::READ, &name, &ids)? {
                hash.update(server.as_str().as_bytes());
                hash.update(b" ");
            }
            // Only their numbers: reading a thousand names would slow down every write to this domain.
            for key in db.keys(&HOST_SUPERORDINATE, (name.clone(), HostId::NONE)..=(name, HostId::MAX)) {
                let (_, id) = key?;
                hash.update(&id.0.to_be_bytes());
            }
        }
        _ => {}
    }
    Ok(u64::from_be_bytes(hash.finish().as_ref().first_chunk().copied().unwrap_or_default()))
}

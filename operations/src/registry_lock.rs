//! Registry locks. A request changes nothing until lock contacts confirm it by the links in their mails.

use crate::{
    ApiError, Context, Mutation, Query,
    cases::{author, open_document},
    operation::Prepared,
    values::{DateTime, Open},
};
use clap::Args;
use registry::{
    Command, DomainName, Refusal,
    auth::Permission,
    contact::ValueHash,
    crypto::document::{Document, Person},
    domain, registrar, registry_lock,
    registry_lock::{LockAction, LockChange, NewLockChange, RegistryLock, RegistryLockAct},
};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use storage::View;
use words::words;

/// How many locks a list has at most.
pub const LOCKS_LISTED_MAX: usize = 1000;

fn act(name: &str, action: LockAction) -> Command {
    let name = registry::types::idn::pasted_name(name).into_owned();
    Command::RegistryLockAct(Box::new(RegistryLockAct { name, action }))
}

fn request(name: &str, change: NewLockChange) -> Prepared {
    Prepared::new(act(name, LockAction::Request(change)))
}

/// Reads and seals contacts that are written as `Ada Lovelace <ada@example.com>`.
fn seal_contacts(
    context: &Context,
    texts: &[String],
    language: Option<&str>,
) -> Result<Vec<Document>, ApiError> {
    let mut people: Vec<Person> = Vec::new();
    for (n, text) in (1..).zip(texts) {
        let invalid = |what: &str| ApiError::bad_request("contacts", format!("lock contact {n} {what}"));
        let parts = text.trim().strip_suffix('>').and_then(|text| text.rsplit_once('<'));
        let parts = parts.filter(|(name, _)| !name.trim().is_empty());
        let (name, email) =
            parts.ok_or_else(|| invalid("must be written as: Ada Lovelace <ada@example.com>"))?;
        if people.iter().any(|other| other.email.eq_ignore_ascii_case(email.trim())) {
            return Err(invalid("has the address of another one"));
        }
        let language = language.unwrap_or_default().chars().take(16).collect();
        people.push(Person {
            name: name.trim().trim_matches('"').into(),
            email: email.trim().into(),
            language,
        });
    }

    let seal = |person: &Person| -> Result<Document, ApiError> {
        let document = context.services().seal_person(person)?;
        let (_, address) = ValueHash::of_address(&context.services().keys, &person.email)?;
        Ok(Document { address: Some(address), ..document })
    };
    people.iter().map(seal).collect()
}

/// Requests a registry lock. It begins when every lock contact has confirmed it.
#[derive(Args, Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct RequestRegistryLock {
    /// The domain
    pub name: String,
    /// 1 to 5 lock contacts, each as "Ada Lovelace <ada@example.com>"
    #[arg(long = "contact", value_name = "CONTACT", required = true)]
    pub contacts: Vec<String>,
    /// The language of their mails, such as de [default: English]
    #[arg(long, value_name = "TAG")]
    pub language: Option<String>,
}

impl Mutation for RequestRegistryLock {
    async fn prepare(self, context: &Context) -> Result<Prepared, ApiError> {
        Ok(request(
            &self.name,
            NewLockChange::Lock(seal_contacts(context, &self.contacts, self.language.as_deref())?),
        ))
    }
}

/// Requests new lock contacts. One of the present ones must confirm it.
#[derive(Args, Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct ReplaceLockContacts {
    /// The domain
    pub name: String,
    /// 1 to 5 lock contacts, each as "Ada Lovelace <ada@example.com>"
    #[arg(long = "contact", value_name = "CONTACT", required = true)]
    pub contacts: Vec<String>,
    /// The language of their mails, such as de [default: English]
    #[arg(long, value_name = "TAG")]
    pub language: Option<String>,
}

impl Mutation for ReplaceLockContacts {
    async fn prepare(self, context: &Context) -> Result<Prepared, ApiError> {
        let contacts = seal_contacts(context, &self.contacts, self.language.as_deref())?;
        Ok(request(&self.name, NewLockChange::Contacts(contacts)))
    }
}

/// Requests that a domain is unlocked for a while. The time begins when a lock contact confirms it.
#[derive(Args, Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct RequestUnlock {
    /// The domain
    pub name: String,
    /// For how long, 1 to 1440 minutes [default: 60]
    #[serde(default)]
    #[arg(long, value_name = "N")]
    pub minutes: Option<u16>,
}

impl Mutation for RequestUnlock {
    async fn prepare(self, _: &Context) -> Result<Prepared, ApiError> {
        Ok(request(&self.name, NewLockChange::Unlock { minutes: self.minutes.unwrap_or(60) }))
    }
}

/// Declares mutations that only name a domain.
macro_rules! lock_actions {
    ($($(#[$doc:meta])* $request:ident => $action:expr;)*) => { $(
        $(#[$doc])*
        #[derive(Args, Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
        #[serde(deny_unknown_fields)]
        pub struct $request {
            /// The domain
            pub name: String,
        }

        impl Mutation for $request {
            async fn prepare(self, _: &Context) -> Result<Prepared, ApiError> {
                Ok(Prepared::new(act(&self.name, $action)))
            }
        }
    )* };
}

lock_actions! {
    /// Requests the end of a registry lock. A lock contact must confirm it.
    RemoveRegistryLock => LockAction::Request(NewLockChange::Remove);
    /// Withdraws the request that waits for the lock contacts.
    CancelLockRequest => LockAction::Cancel;
    /// Locks a domain again before its time is over.
    RelockDomain => LockAction::Relock;
}

/// Confirms somebody else's request in place of lock contacts who can't. It needs four-eyes approval.
#[derive(Args, Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct OverrideLockRequest {
    /// The domain
    pub name: String,
    /// How you made sure that the registrant wants it. The journal keeps it, and the registrar reads it
    #[arg(long, value_name = "TEXT")]
    pub reason: String,
}

impl Mutation for OverrideLockRequest {
    async fn prepare(self, context: &Context) -> Result<Prepared, ApiError> {
        let (_, lock) = find(context, &context.view().await?, &self.name)?;
        let none = || Refusal::LockState { name: self.name.clone(), reason: "no request waits".into() };
        let request = lock.request.ok_or_else(none)?.number;
        Ok(Prepared::with_reason(act(&self.name, LockAction::Override { request }), self.reason))
    }
}

/// Ends a registry lock without asking its contacts, whatever request waits. It needs four-eyes approval.
#[derive(Args, Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct EndRegistryLock {
    /// The domain
    pub name: String,
    /// Why the contacts are not asked. The journal keeps it, and the registrar reads it
    #[arg(long, value_name = "TEXT")]
    pub reason: String,
}

impl Mutation for EndRegistryLock {
    async fn prepare(self, _: &Context) -> Result<Prepared, ApiError> {
        Ok(Prepared::with_reason(act(&self.name, LockAction::End), self.reason))
    }
}

fn find(context: &Context, view: &View, text: &str) -> Result<(DomainName, RegistryLock), ApiError> {
    let text = registry::types::idn::pasted_name(text).into_owned();
    let (name, found, _) = domain::info::find(view, context.actor(), &text)?;
    let is_own = context.actor().registrar().is_none_or(|id| id == found.sponsor);
    let lock = registry_lock::by_name(view, &name)?.filter(|_| is_own);
    Ok((name, lock.ok_or(Refusal::LockState { name: text, reason: "the domain has none".into() })?))
}

/// Shows the registry lock of a domain, with its contacts.
#[derive(Args, Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ShowRegistryLock {
    /// The domain
    pub name: String,
}

/// Lists at most 1000 registry locks and requests for them, by name.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct ListRegistryLocks {
    /// Begin after this domain, for the next page
    pub after: Option<String>,
}

words! {
    /// Whether a registry lock is in force.
    pub enum LockState {
        Requested = "requested",
        Locked = "locked",
        Unlocked = "unlocked",
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct RegistryLockView {
    pub name: String,
    pub registrar: String,
    /// `requested`, `locked` or `unlocked`.
    pub state: Open<LockState>,
    pub since: Option<DateTime>,
    /// When it locks again.
    pub unlocked_until: Option<DateTime>,
    /// When the next year is charged, if the TLD has a fee.
    pub renews: Option<DateTime>,
    /// Only in `registry-lock/show`, and only for users with `domain.write`.
    pub contacts: Vec<String>,
    pub request: Option<LockRequestView>,
    /// The other domains, and the name servers outside this registry, on which it depends. Their holders can answer for it
    /// despite the lock. Only in `registry-lock/show`.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub depends_on: Vec<String>,
}

/// A request that waits for lock contacts.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct LockRequestView {
    /// `lock`, `unlock`, `contacts` or `remove`.
    pub change: String,
    /// For how long the domain is to be unlocked.
    pub minutes: Option<u16>,
    /// The contacts that are to replace the present ones.
    pub contacts: Vec<String>,
    pub by: Option<String>,
    pub until: DateTime,
    /// How many contacts still have to confirm it.
    pub missing: usize,
}

impl Query for ShowRegistryLock {
    async fn run(self, context: &Context) -> Result<RegistryLockView, ApiError> {
        let view = context.view().await?;
        let (name, lock) = find(context, &view, &self.name)?;
        let sees_contacts = context.ensure_permission(&view, Permission::DomainWrite).is_ok();
        let depends_on = dependencies(&view, name.as_str())?;
        Ok(RegistryLockView { depends_on, ..lock_view(context, &view, &name, &lock, sees_contacts)? })
    }
}

/// [`registry_lock::dependencies`] as text. There are none if the domain doesn't exist.
pub(crate) fn dependencies(view: &View, text: &str) -> Result<Vec<String>, ApiError> {
    let Ok(name) = DomainName::parse(text) else { return Ok(Vec::new()) };
    let Some(found) = domain::by_name(view, &name)? else { return Ok(Vec::new()) };
    Ok(registry_lock::dependencies(view, &name, &found)?.iter().map(ToString::to_string).collect())
}

impl Query for ListRegistryLocks {
    async fn run(self, context: &Context) -> Result<Vec<RegistryLockView>, ApiError> {
        let view = context.view().await?;
        let own = context.actor().registrar();
        let after = self
            .after
            .as_deref()
            .map(|text| registry::CommandField::Object.parse_name(&registry::types::idn::pasted_name(text)))
            .transpose()?;
        let mut all = Vec::new();
        for row in registry_lock::all(&view, after) {
            let (name, lock) = row?;
            if own.is_none() || own == domain::by_name(&view, &name)?.map(|found| found.sponsor) {
                all.push(lock_view(context, &view, &name, &lock, false)?);
            }
            if all.len() == LOCKS_LISTED_MAX {
                break;
            }
        }
        Ok(all)
    }
}

fn lock_view(
    context: &Context,
    view: &View,
    name: &DomainName,
    lock: &RegistryLock,
    sees_contacts: bool,
) -> Result<RegistryLockView, ApiError> {
    if sees_contacts {
        context.note_view(format!("lock contacts of {name}"));
    }
    let people = |ids: &[u64]| -> Result<Vec<String>, ApiError> {
        let opened = ids
            .iter()
            .filter(|_| sees_contacts)
            .filter_map(|id| open_document::<Person>(context, view, Some(*id)).transpose());
        opened.map(|person| person.map(|it| format!("{} <{}>", it.name, it.email))).collect()
    };

    let request = match &lock.request {
        None => None,
        Some(request) => Some(LockRequestView {
            change: request.change.as_str().into(),
            minutes: if let LockChange::Unlock { minutes } = request.change { Some(minutes) } else { None },
            contacts: if let LockChange::Contacts(ids) = &request.change { people(ids)? } else { Vec::new() },
            by: author(view, context.actor().tenant(), &request.by)?,
            until: DateTime(request.until),

            // A new lock needs the confirmation of every contact, and a later change that of only one.
            missing: if lock.since.is_none() { lock.contacts.len() - request.confirmed.len() } else { 1 },
        }),
    };

    let sponsor =
        domain::by_name(view, name)?.map(|found| registrar::handle_of(view, found.sponsor)).transpose()?;
    let state = match (lock.since, lock.unlocked_until) {
        (None, _) => LockState::Requested,
        (Some(_), None) => LockState::Locked,
        (Some(_), Some(_)) => LockState::Unlocked,
    };

    Ok(RegistryLockView {
        name: name.to_string(),
        registrar: sponsor.unwrap_or_default(),
        state: state.into(),
        since: lock.since.map(DateTime),
        unlocked_until: lock.unlocked_until.map(DateTime),
        renews: lock.renews.map(DateTime),
        contacts: people(&lock.contacts)?,
        request,
        depends_on: Vec::new(),
    })
}

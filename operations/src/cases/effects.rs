//! What a command about a case or a registry lock does, for its author and its approver.

use super::{ShrinkStop, defang_text, measure_of, open_document, shrink_stops};
use crate::{ApiError, Context};
use registry::{
    Command, DomainName, Timestamp,
    auth::Permission,
    cases::{self, CaseAction, CaseAudience, CaseOutcome, Category, Evidence, Measure},
    crypto::document::{self, Document, Person},
    registry_lock,
    registry_lock::{LockAction, LockChange, NewLockChange, RegistryLockAct},
};
use std::fmt::{self, Display, Formatter};
use storage::{Read, View};

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum CaseEffect {
    Open {
        category: Category,
        reference: String,
        names: Vec<String>,
    },
    /// No names: those of the new case.
    Measure {
        measure: Measure,
        names: Vec<String>,
    },
    /// The case in which a measure is taken.
    InCase {
        number: u64,
        category: Category,
        reference: String,
    },
    /// What the author has written with a measure, defanged.
    Grounds(String),
    Shrink {
        stop: ShrinkStop,
        is_approved: bool,
    },
    Close {
        outcome: CaseOutcome,
    },
    /// Staff confirm a request in place of the lock contacts.
    OverrideLock {
        change: LockChange,
    },
    /// `change` is the word of a [`LockChange`].
    RequestLock {
        change: &'static str,
        minutes: Option<u16>,
    },
    /// Each with name and address. `are_new`: they replace the present ones.
    LockContacts {
        people: Vec<String>,
        are_new: bool,
    },
    EndLock,
    /// The names whose holders can answer for a domain despite its lock.
    LockDependencies(Vec<String>),
    /// The cases that a command closes or merges.
    Cases(Vec<u64>),
    Merge {
        into: u64,
    },
    Notify(CaseAudience),
    EraseFile {
        name: String,
    },
}

pub(crate) fn case_effects(
    context: &Context,
    view: &View,
    command: &Command,
) -> Result<Vec<CaseEffect>, ApiError> {
    let mut all = Vec::new();
    match command {
        Command::DomainCaseOpen(open) => {
            let reference = open.reference.clone();
            let names = open.names.clone();
            all.push(CaseEffect::Open { category: open.category, reference, names });
        }
        Command::DomainCaseAct(act) => {
            if let CaseAction::Close { outcome } = act.action {
                all.push(CaseEffect::Close { outcome });
            }
        }
        Command::DomainCasesClose(close) => all.extend([
            CaseEffect::Cases(close.numbers.iter().copied().collect()),
            CaseEffect::Close { outcome: close.outcome },
        ]),
        Command::DomainCasesMerge(merge) => all.extend([
            CaseEffect::Cases(merge.numbers.iter().copied().collect()),
            CaseEffect::Merge { into: merge.into },
        ]),
        Command::AttachmentErase(erase)
            if context.ensure_permission(view, Permission::DomainHold).is_ok() =>
        {
            let name: Option<String> = open_document(context, view, Some(erase.id))?;
            all.extend(name.map(|name| CaseEffect::EraseFile { name }));
        }
        Command::RegistryLockAct(act) => return lock_effects(context, view, act),
        _ => {}
    }

    if let Some((order, names)) = measure_of(view, command)? {
        let names = if all.is_empty() { names.iter().map(ToString::to_string).collect() } else { Vec::new() };
        let is_approved = order.approves_shrink;
        all.push(CaseEffect::Measure { measure: order.measure, names });
        all.extend(grounds(context, view, command)?);
        let stops = shrink_stops(view, command, Timestamp(view.header().state_time))?;
        all.extend(stops.into_iter().map(|stop| CaseEffect::Shrink { stop, is_approved }));
    }

    let audience = match command {
        Command::DomainCaseOpen(open) => open.notify,
        Command::DomainCaseAct(act) => act.notify,
        Command::DomainCasesClose(close) => close.notify,
        _ => CaseAudience::default(),
    };
    all.extend((audience != CaseAudience::default()).then_some(CaseEffect::Notify(audience)));
    Ok(all)
}

/// Why a measure is taken. Its command has no reason but its case and its text.
fn grounds(context: &Context, view: &View, command: &Command) -> Result<Vec<CaseEffect>, ApiError> {
    let mut all = Vec::new();
    let document = match command {
        Command::DomainCaseOpen(open) => open.evidence.as_ref(),
        Command::DomainCaseAct(act) => {
            if let Some(case) = cases::by_number(view, act.number)? {
                let reference = case.reference.into();
                all.push(CaseEffect::InCase { number: act.number, category: case.category, reference });
            }
            act.note.as_ref()
        }
        _ => None,
    };

    if let Some(document) = document
        && context.ensure_permission(view, Permission::DomainHold).is_ok()
    {
        let services = context.services();
        let evidence = document.open::<Evidence>(services.keys.for_repository(&services.repository))?;
        if !evidence.text.is_empty() {
            context.note_view(format!("text of a measure for {}", command.object()));
            all.push(CaseEffect::Grounds(defang_text(&evidence.text)));
        }
    }
    Ok(all)
}

fn lock_effects(context: &Context, view: &View, act: &RegistryLockAct) -> Result<Vec<CaseEffect>, ApiError> {
    let lock = DomainName::parse(&act.name).ok().map(|name| registry_lock::by_name(view, &name));
    let lock = lock.transpose()?.flatten();
    let stored = |ids: &[u64]| {
        ids.iter().filter_map(|id| document::by_id(view, *id).transpose()).collect::<Result<Vec<_>, _>>()
    };
    let present = lock.as_ref().map(|lock| stored(&lock.contacts)).transpose()?.unwrap_or_default();

    let request = |change, minutes| CaseEffect::RequestLock { change, minutes };
    let (effect, new) = match (&act.action, lock.and_then(|lock| lock.request)) {
        (LockAction::Request(NewLockChange::Lock(new)), _) => (request("lock", None), new.clone()),
        (LockAction::Request(NewLockChange::Contacts(new)), _) => (request("contacts", None), new.clone()),
        (LockAction::Request(NewLockChange::Unlock { minutes }), _) => {
            (request("unlock", Some(*minutes)), Vec::new())
        }
        (LockAction::Request(NewLockChange::Remove), _) => (request("remove", None), Vec::new()),
        (LockAction::Override { .. }, Some(waiting)) => {
            let new = if let LockChange::Contacts(ids) = &waiting.change { stored(ids)? } else { Vec::new() };
            (CaseEffect::OverrideLock { change: waiting.change }, new)
        }
        (LockAction::End, _) => (CaseEffect::EndLock, Vec::new()),
        _ => return Ok(Vec::new()),
    };

    let services = context.services();
    let open = |document: &Document| {
        let person = document.open::<Person>(services.keys.for_repository(&services.repository));
        person.map(|it| format!("{} <{}>", it.name, it.email))
    };
    let mut all = vec![effect];
    if matches!(act.action, LockAction::Request(NewLockChange::Lock(_))) {
        let names = crate::registry_lock::dependencies(view, &act.name)?;
        all.extend((!names.is_empty()).then_some(CaseEffect::LockDependencies(names)));
    }
    for (documents, are_new) in [(present, false), (new, true)] {
        if !documents.is_empty() && context.ensure_permission(view, Permission::DomainWrite).is_ok() {
            let people = documents.iter().map(open).collect::<Result<_, _>>()?;
            context.note_view(format!("lock contacts of {}", act.name));
            all.push(CaseEffect::LockContacts { people, are_new });
        }
    }
    Ok(all)
}

/// The options of a measure, as a command line has them.
pub fn measure_details(measure: &Measure) -> Vec<String> {
    match measure {
        Measure::Refer { hours } => vec![format!("{hours} h")],
        Measure::Redirect { servers, ds } => {
            servers.iter().cloned().chain(ds.iter().map(|ds| format!("DS {ds}"))).collect()
        }
        Measure::Transfer { registrar, registrant } => registrar.iter().chain(registrant).cloned().collect(),
        Measure::Hold | Measure::Lock | Measure::Delete => Vec::new(),
    }
}

/// Completes "The command would …".
impl Display for CaseEffect {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        match self {
            CaseEffect::Open { category, reference, names } => {
                write!(
                    f,
                    "open a case ({}) about {}",
                    format!("{category} {reference}").trim_end(),
                    names.join(", ")
                )
            }
            CaseEffect::Measure { measure, names } => {
                let details = measure_details(measure).join(", ");
                let details = if details.is_empty() { details } else { format!(" ({details})") };
                let names = if names.is_empty() { "its domains".into() } else { names.join(", ") };
                write!(f, "take the measure {}{details} for {names}", measure.kind())
            }
            CaseEffect::InCase { number, category, reference } => {
                write!(f, "act in case {number} ({})", format!("{category} {reference}").trim_end())
            }
            CaseEffect::Grounds(text) => write!(f, "record the text {text:?}"),
            CaseEffect::Shrink { stop: ShrinkStop { zone, removed, allowed }, is_approved } => {
                let then = if *is_approved { "approve that" } else { "wait for `zone approve`" };
                write!(
                    f,
                    "take {removed} domains out of {zone}, whose shrink check allows {allowed}, and {then}"
                )
            }
            CaseEffect::Close { outcome } => write!(f, "close the case as {outcome}, and undo its measures"),
            CaseEffect::RequestLock { change, minutes } => {
                write!(f, "ask the lock contacts to confirm \"{change}\"")?;
                minutes.map_or(Ok(()), |minutes| write!(f, ", for {minutes} minutes"))
            }
            CaseEffect::LockContacts { people, are_new } => {
                let verb = if *are_new { "set" } else { "concern" };
                write!(f, "{verb} the lock contacts {}", people.join(", "))
            }
            CaseEffect::EndLock => f.write_str("end the registry lock without asking its contacts"),
            CaseEffect::LockDependencies(names) => {
                write!(
                    f,
                    "leave it dependent on {}, whose holders control its name servers",
                    names.join(", ")
                )
            }
            CaseEffect::Cases(numbers) => write!(f, "act on the cases {numbers:?}"),
            CaseEffect::Merge { into } => write!(f, "merge them into case {into}"),
            CaseEffect::Notify(audience) => write!(f, "email the {}", audience.words().join(" and the ")),
            CaseEffect::EraseFile { name } => write!(f, "erase the file {name} for good"),
            CaseEffect::OverrideLock { change } => {
                write!(f, "confirm the request \"{}\" in place of the lock contacts", change.as_str())?;
                if let LockChange::Unlock { minutes } = change {
                    write!(f, ", for {minutes} minutes")
                } else {
                    Ok(())
                }
            }
        }
    }
}

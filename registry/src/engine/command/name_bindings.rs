//! What the names in a command meant when somebody reviewed it.
//!
//! A command has clIDs, handles and names, and each can be deleted and given to somebody else while the command waits.
//! The versions of the objects that it would change don't show that for the others, such as a new sponsor or registrant.
//! Nor do they show that a host has followed its domain to another registrar, or that other domains use an object.

use super::usage::Usage;
use crate::{
    Command, CommandFamily, ContactId, DomainName, HostId, ObjectKind, RegistrarId,
    bulk::BulkWork,
    cases::{CaseAction, Measure, MeasureOrder},
    contact::{self, ClaimHashes, ContactRole},
    domain::{self, NameServers},
    engine::tables::{DOMAIN_CONTACT, DOMAIN_HOST},
    host, registrar,
    tld::{self, Policy},
};
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;
use storage::{Read, StorageError};

/// A name, and the object that it meant.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct NameBinding {
    pub kind: ObjectKind,
    name: String,
    id: u64,
    /// Of a contact, because its registrar can give it the data of somebody else.
    hashes: Option<ClaimHashes>,
    /// Of a host, because a transfer of its superordinate domain doesn't change its row.
    sponsor: Option<RegistrarId>,
    /// Of the host or contact that the command acts on, because a change of it reaches all who use it.
    usage: Option<Usage>,
}

impl NameBinding {
    /// The bindings of the commands' names that exist, each once.
    pub fn of<'c>(
        db: &impl Read,
        commands: impl IntoIterator<Item = &'c Command>,
    ) -> Result<Vec<NameBinding>, StorageError> {
        let mut names = Names::default();
        for command in commands {
            names.add_command(&command.unwrapped());
        }

        let mut bindings = Vec::new();
        for key in &names.all {
            let (kind, name) = key;
            let Some(mut binding) = resolve(db, *kind, name)? else { continue };
            if names.targets.contains(key) {
                binding.usage = load_usage(db, &binding)?;
            }
            bindings.push(binding);
        }
        Ok(bindings)
    }

    /// Whether one of the names means something else now. The command's rule reports one that means nothing.
    pub fn any_changed(db: &impl Read, bindings: &[NameBinding]) -> Result<bool, StorageError> {
        for binding in bindings {
            let Some(current) = resolve(db, binding.kind, &binding.name)? else { continue };
            if current.id != binding.id
                || current.hashes != binding.hashes
                || current.sponsor != binding.sponsor
            {
                return Ok(true);
            }
            if let Some(reviewed) = &binding.usage
                && load_usage(db, binding)?.is_some_and(|usage| !usage.is_covered_by(reviewed))
            {
                return Ok(true);
            }
        }
        Ok(false)
    }
}

fn load_usage(db: &impl Read, binding: &NameBinding) -> Result<Option<Usage>, StorageError> {
    match binding.kind {
        ObjectKind::Host => Usage::load(db, &DOMAIN_HOST, HostId(binding.id)).map(Some),
        ObjectKind::Contact => Usage::load(db, &DOMAIN_CONTACT, ContactId(binding.id)).map(Some),
        _ => Ok(None),
    }
}

fn resolve(db: &impl Read, kind: ObjectKind, name: &str) -> Result<Option<NameBinding>, StorageError> {
    let binding =
        |id, hashes| NameBinding { kind, name: name.to_owned(), id, hashes, sponsor: None, usage: None };
    Ok(match (kind, DomainName::parse(name)) {
        (ObjectKind::Contact, _) => {
            contact::by_handle(db, name)?.map(|(id, it)| binding(id.0, Some(it.hashes)))
        }
        (ObjectKind::Registrar, _) => registrar::by_handle(db, name)?.map(|(id, _)| binding(id.0, None)),
        (ObjectKind::Domain, Ok(name)) => domain::by_name(db, &name)?.map(|it| binding(it.id.0, None)),
        (ObjectKind::Host, Ok(name)) => match host::by_name(db, &name)? {
            Some((id, it)) => {
                Some(NameBinding { sponsor: Some(it.present_sponsor(db)?), ..binding(id.0, None) })
            }
            None => None,
        },
        (ObjectKind::Tld, Ok(name)) => tld::by_name(db, &name)?.map(|it| binding(it.id.0, None)),
        // The name of a user is never reused, and commands have a role's number.
        _ => None,
    })
}

/// Requests for approval store their bindings, so another name for a released command needs a feature.
#[derive(Default)]
struct Names {
    all: BTreeSet<(ObjectKind, String)>,
    /// The hosts and contacts that the commands act on.
    targets: BTreeSet<(ObjectKind, String)>,
}

impl Names {
    fn add(&mut self, kind: ObjectKind, names: impl IntoIterator<Item = impl ToString>) {
        self.all.extend(names.into_iter().map(|name| (kind, name.to_string())));
    }

    fn add_target(&mut self, kind: ObjectKind, name: String) {
        self.add(kind, [&name]);
        self.targets.insert((kind, name));
    }

    fn add_command(&mut self, command: &Command) {
        use ObjectKind::{Contact, Domain, Host, Registrar, Tld};
        match command.kind().family() {
            CommandFamily::Domain => self.add(Domain, [command.object()]),
            CommandFamily::Host => self.add_target(Host, command.object()),
            CommandFamily::Contact => self.add_target(Contact, command.object()),
            CommandFamily::Registrar => self.add(Registrar, [command.object()]),
            _ => {}
        }

        match command {
            Command::DomainCreate(it) => {
                self.add(Registrar, &it.sponsor);
                self.add_links(it.registrant.as_deref(), &it.contacts, &it.name_servers);
            }
            Command::DomainUpdate(it) => {
                self.add_links(it.registrant.as_deref(), &it.add.contacts, &it.add.hosts);
            }
            Command::DomainMove(it) => self.add(Registrar, [&it.to]),
            Command::HostCreate(it) => self.add(Registrar, &it.sponsor),
            Command::ContactCreate(it) => self.add(Registrar, &it.sponsor),
            Command::RegistryLockAct(it) => self.add(Domain, [&it.name]),
            Command::CaseOpen(it) => self.add(Domain, [&it.name]),
            Command::CaseDecide(it) => self.add(Contact, [&it.handle]),
            Command::VerificationReview(it) => self.add(Contact, [&it.handle]),
            Command::DomainCaseOpen(it) => {
                self.add(Domain, &it.names);
                it.measure.iter().for_each(|order| self.add_measure(order));
            }
            Command::DomainCaseAct(it) => match &it.action {
                CaseAction::AddDomains { names } => self.add(Domain, names),
                CaseAction::Measure(order) => self.add_measure(order),
                _ => {}
            },
            Command::BulkStart(it) => match &it.work {
                BulkWork::NameServer { add, .. } => self.add(Host, add),
                BulkWork::Contact { old, new, .. } => self.add(Contact, [old, new]),
                BulkWork::Undo { .. } | BulkWork::Restore { .. } => {}
            },

            Command::RegistrarMoveAll(it) => self.add(Registrar, [&it.from, &it.to]),
            Command::RegistrarSetBilling(it) => self.add(Registrar, [&it.handle]),
            Command::UserAdd(it) => self.add(Registrar, &it.registrar),
            Command::UserInvite(it) => self.add(Registrar, it.add.iter().flat_map(|add| &add.registrar)),
            Command::ApiTokenCreate(it) => self.add(Registrar, [&it.registrar]),
            Command::ApiAccessSet(it) => self.add(Registrar, [&it.registrar]),
            Command::AccountSet(it) => self.add(Registrar, [&it.registrar]),
            Command::RecordPayment(it) => self.add(Registrar, [&it.registrar]),
            Command::BankAssign(it) => self.add(Registrar, &it.registrar),
            Command::ManualEntry(it) => self.add(Registrar, [&it.registrar]),
            Command::ManualEntryBatch(it) => {
                self.add(Registrar, it.entries.iter().map(|entry| &entry.registrar));
            }
            Command::TokenCreate(it) => {
                self.add(Tld, [&it.tld]);
                self.add(Registrar, &it.registrars);
            }

            Command::TldCreate(it) => self.add_policy(&it.policy),
            Command::PolicySet(it) => self.add_policy(&it.policy),
            Command::PolicyApply(it) => self.add_policy(it.policy.parts().1),
            Command::ReserveLabel(it) => self.add(Tld, [&it.tld]),
            Command::UnreserveLabel(it) => self.add(Tld, [&it.tld]),
            Command::LabelBatch(it) => self.add(Tld, [&it.tld]),
            Command::SetPremiumClass(it) => self.add(Tld, [&it.tld]),
            Command::DestinationSet(it) => self.add(Tld, [&it.tld]),
            Command::DestinationRemove(it) => self.add(Tld, [&it.tld]),
            Command::ImportBegin(it) => self.add(Tld, &it.tlds),
            _ => {}
        }
    }

    fn add_links(
        &mut self,
        registrant: Option<&str>,
        contacts: &[(ContactRole, String)],
        servers: &NameServers,
    ) {
        self.add(ObjectKind::Contact, registrant);
        self.add(ObjectKind::Contact, contacts.iter().map(|(_, handle)| handle));
        if let NameServers::Objects(hosts) = servers {
            self.add(ObjectKind::Host, hosts);
        }
    }

    fn add_measure(&mut self, order: &MeasureOrder) {
        match &order.measure {
            Measure::Redirect { servers, .. } => self.add(ObjectKind::Host, servers),
            Measure::Transfer { registrar, registrant } => {
                self.add(ObjectKind::Registrar, registrar);
                self.add(ObjectKind::Contact, registrant);
            }
            _ => {}
        }
    }

    fn add_policy(&mut self, policy: &Policy) {
        self.add(ObjectKind::Registrar, policy.registrar_handles());
    }
}

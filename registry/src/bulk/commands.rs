//! Turns an item of a plan into the ordinary command that brings it about.

use super::{BulkAction, BulkChange, BulkPosition, LeftReason, plan::Target};
use crate::{
    Actor, Command, ContactId, DomainName, HostId, RuleError, Timestamp,
    audit::history::{ObjectKind, host_name_before},
    contact::{self, ContactRole, ContactTransfer, ContactUpdate, IdentityCheck, UpdatedContactData},
    crypto::seal::{Keys, NONCE_BYTES, SealError},
    domain::{
        self, Domain, DomainAddRem, DomainDelete, DomainPrevious, DomainRestore, DomainTransfer,
        DomainUpdate, HostAttribute, NameServers, RestoreOp, SecDns, SecDnsUpdate, TransferOp,
    },
    engine::{
        journal::JournalKey,
        tables::{CONTACT, FORMER_CONTACT, HOST},
    },
    host::{self, HostAddRem, HostCreate, HostUpdate},
    registrar,
    retention::former_data::VersionKey,
    tld::{self, DnssecInterface, HostModel, repository_settings},
    types::{
        authinfo::{AuthProof, NewAuthInfo},
        epp_status::Status,
    },
};
use std::net::IpAddr;
use storage::{Read, StorageError, View};

/// Why a job can't be planned now.
#[derive(Debug, thiserror::Error)]
pub enum PlanError {
    #[error("{0:?}")]
    Rule(Box<RuleError>),
    #[error("{0}")]
    Seal(SealError),
}

impl From<RuleError> for PlanError {
    fn from(error: RuleError) -> PlanError {
        PlanError::Rule(Box::new(error))
    }
}

impl From<StorageError> for PlanError {
    fn from(error: StorageError) -> PlanError {
        RuleError::Storage(error).into()
    }
}

impl From<SealError> for PlanError {
    fn from(error: SealError) -> PlanError {
        PlanError::Seal(error)
    }
}

pub(super) struct CommandBuilder<'b, R> {
    /// The state on which the command will run. In a review it is a draft with the earlier items.
    pub db: &'b R,
    pub view: &'b View,
    pub author: &'b Actor,
    pub reason: &'b str,
    pub keys: &'b Keys,
    pub nonce: fn() -> [u8; NONCE_BYTES],
}

impl<R: Read> CommandBuilder<'_, R> {
    pub fn action(
        &self,
        position: &BulkPosition,
        target: &Target,
        revision: Option<JournalKey>,
    ) -> Result<BulkAction, PlanError> {
        let former = if let Target::ContactData(key) = target { Some(*key) } else { None };
        let mut command = match (self.command(position, target), target) {
            (Ok(Some(command)), _) => command,
            (Ok(None), Target::Leave(reason)) => return Ok(BulkAction::Leave(*reason)),
            (Ok(None), Target::ContactData(_)) => return Ok(BulkAction::Leave(LeftReason::NoFormerData)),
            (Ok(None), _) => return Ok(BulkAction::Leave(LeftReason::Gone)),
            // One record that can't be decrypted must not stop the job.
            (Err(PlanError::Seal(SealError::Broken { .. })), _) => {
                return Ok(BulkAction::Leave(LeftReason::Failed));
            }
            (Err(error), _) => return Err(error),
        };
        IdentityCheck::attach(self.db, self.keys, &mut command)?;
        Ok(BulkAction::Change(BulkChange { command: Box::new(command), revision, former }))
    }

    /// `None`: the item is left, or something that it needs is gone.
    fn command(&self, position: &BulkPosition, target: &Target) -> Result<Option<Command>, PlanError> {
        let name = position.object.clone();
        let is_contact = position.kind == ObjectKind::Contact;
        let of_domain =
            |update| Command::DomainUpdate(Box::new(DomainUpdate { name: name.clone(), ..update }));
        let of_contact =
            |update| Command::ContactUpdate(Box::new(ContactUpdate { handle: name.clone(), ..update }));

        Ok(match target {
            Target::Leave(_) => None,
            Target::Restore => Some(self.restore(name)?),
            Target::Delete => Some(Command::DomainDelete(DomainDelete { name, cltrid: None })),
            Target::EndTransfer { gaining } => {
                let is_gaining = self.author.registrar() == Some(*gaining);
                let op = if is_gaining { TransferOp::Cancel } else { TransferOp::Reject };
                let proof = AuthProof::Missing;
                Some(match is_contact {
                    true => Command::ContactTransfer(ContactTransfer { handle: name, op, proof }),
                    false => Command::DomainTransfer(DomainTransfer { name, op, period: None, proof }),
                })
            }
            Target::Statuses { add, rem } if is_contact => Some(of_contact(ContactUpdate {
                add: words(add),
                rem: words(rem),
                ..ContactUpdate::default()
            })),
            Target::Statuses { add, rem } if position.kind == ObjectKind::Host => {
                let [add, rem] =
                    [add, rem].map(|all| HostAddRem { statuses: words(all), addresses: Vec::new() });
                Some(Command::HostUpdate(Box::new(HostUpdate { name, add, rem, new_name: None })))
            }
            Target::Statuses { add, rem } => {
                let [add, rem] =
                    [add, rem].map(|all| DomainAddRem { statuses: words(all), ..DomainAddRem::default() });
                Some(of_domain(DomainUpdate { add, rem, ..DomainUpdate::default() }))
            }
            Target::ClearAuthInfo => {
                // An empty value has no salt and no strength.
                let authinfo = Some(NewAuthInfo::for_import(self.keys, Default::default(), "")?);
                Some(match is_contact {
                    true => of_contact(ContactUpdate { authinfo, ..ContactUpdate::default() }),
                    false => of_domain(DomainUpdate { authinfo, ..DomainUpdate::default() }),
                })
            }
            Target::Host { name: former, addresses, add } => self.host(name, former, addresses, add)?,
            Target::NewHost { sponsor, addresses } => {
                let sponsor =
                    self.author.is_operator().then(|| registrar::handle_of(self.db, *sponsor)).transpose()?;
                Some(Command::HostCreate(Box::new(HostCreate {
                    name,
                    addresses: addresses.clone(),
                    sponsor,
                })))
            }
            Target::ContactData(key) => self
                .former_data(*key)?
                .map(|data| of_contact(ContactUpdate { data: Some(data), ..Default::default() })),
            Target::Registrant(id) => {
                let handle = id.map_or(Ok(Some(String::new())), |id| self.handle(id))?;
                handle.map(|handle| {
                    of_domain(DomainUpdate { registrant: Some(handle), ..DomainUpdate::default() })
                })
            }
            Target::Contacts(contacts) => self.contacts(&name, contacts)?.map(of_domain),
            Target::Delegation { values, named_at } => {
                self.delegation(&name, values, *named_at)?.map(of_domain)
            }
            Target::Update(update) => Some(Command::DomainUpdate(update.clone())),
        })
    }

    /// With its report, because a request alone may wait for one.
    fn restore(&self, name: String) -> Result<Command, PlanError> {
        let repository = repository_settings::load(self.db)?;
        let text = format!("Restored by a bulk action. {}", self.reason);
        let report =
            Some(domain::seal_report(self.keys, &repository.name, &name, (self.nonce)(), text.trim_end())?);
        Ok(Command::DomainRestore(DomainRestore {
            name,
            op: RestoreOp::Report,
            report,
            change: None,
            overrules_case: None,
        }))
    }

    fn host(
        &self,
        name: String,
        former: &str,
        addresses: &[IpAddr],
        statuses: &[Status],
    ) -> Result<Option<Command>, PlanError> {
        let Ok(parsed) = DomainName::parse(&name) else { return Ok(None) };
        let Some((_, now)) = host::by_name(self.db, &parsed)? else { return Ok(None) };
        let new_name = (former != name).then(|| former.to_owned());
        let add = HostAddRem { addresses: addresses.to_vec(), statuses: words(statuses) };
        let rem = HostAddRem { addresses: now.addresses, statuses: Vec::new() };
        Ok(Some(Command::HostUpdate(Box::new(HostUpdate { name, add, rem, new_name }))))
    }

    /// A version that is only kept for a mail or for a case doesn't count.
    fn former_data(&self, key: VersionKey) -> Result<Option<UpdatedContactData>, PlanError> {
        let repository = repository_settings::load(self.db)?;
        let days = repository.settings.retention.former_contact_days;
        let now = Timestamp(self.db.header().state_time);
        let version =
            self.db.get(&FORMER_CONTACT, &key)?.filter(|it| days > 0 && now < it.ended.plus_days(days));
        let (Some(version), Some(contact)) = (version, self.db.get(&CONTACT, &key.0)?) else {
            return Ok(None);
        };

        let former = contact::open(self.keys, &repository.name, &version.handle, &version.sealed)?;
        let current = contact::open(self.keys, &repository.name, &contact.handle, &contact.sealed)?;
        Ok(Some(UpdatedContactData::new(
            self.keys,
            &repository,
            &contact,
            &current,
            former,
            true,
            self.nonce,
        )?))
    }

    fn handle(&self, id: ContactId) -> Result<Option<String>, StorageError> {
        Ok(self.db.get(&CONTACT, &id)?.map(|contact| contact.handle))
    }

    fn domain(&self, name: &str) -> Result<Option<(DomainName, Domain)>, StorageError> {
        let Ok(name) = DomainName::parse(name) else { return Ok(None) };
        Ok(domain::by_name(self.db, &name)?.map(|domain| (name, domain)))
    }

    fn contacts(
        &self,
        name: &str,
        target: &[(ContactRole, ContactId)],
    ) -> Result<Option<DomainUpdate>, PlanError> {
        let Some((_, now)) = self.domain(name)? else { return Ok(None) };
        let mut update = DomainUpdate::default();
        for (role, id) in now.contacts.iter().filter(|link| !target.contains(link)) {
            update.rem.contacts.extend(self.handle(*id)?.map(|handle| (*role, handle)));
        }
        for (role, id) in target.iter().filter(|link| !now.contacts.contains(link)) {
            let Some(handle) = self.handle(*id)? else { return Ok(None) };
            update.add.contacts.push((*role, handle));
        }
        Ok(Some(update))
    }

    /// A deleted host was created again with a former name, and a new number.
    fn host_name(&self, id: HostId, named_at: [JournalKey; 2]) -> Result<String, StorageError> {
        if let Some(host) = self.db.get(&HOST, &id)? {
            return Ok(host.name.to_string());
        }
        let [first, second] = named_at;
        if let Some(name) =
            host_name_before(self.view, id, first)?.and_then(|name| DomainName::parse(&name).ok())
            && host::by_name(self.db, &name)?.is_some()
        {
            return Ok(name.to_string());
        }
        Ok(host_name_before(self.view, id, second)?.unwrap_or_default())
    }

    /// Replaces all servers and all DNSSEC data in one update.
    fn delegation(
        &self,
        name: &str,
        target: &DomainPrevious,
        named_at: [JournalKey; 2],
    ) -> Result<Option<DomainUpdate>, PlanError> {
        let Some((name, now)) = self.domain(name)? else { return Ok(None) };
        let tld = tld::for_domain(self.db, &name)?;
        let servers = |hosts: &[HostId], attributes: &[HostAttribute]| -> Result<NameServers, StorageError> {
            if tld.policy.hosts == HostModel::Attributes {
                let all = attributes.iter().map(|server| (server.name.to_string(), server.addresses.clone()));
                return Ok(NameServers::Attributes(all.collect()));
            }
            let names = hosts.iter().map(|id| self.host_name(*id, named_at));
            Ok(NameServers::Objects(names.collect::<Result<_, _>>()?))
        };

        let mut update = DomainUpdate::default();
        update.rem.hosts = servers(&now.hosts, &now.attributes)?;
        update.add.hosts = servers(
            target.hosts.as_deref().unwrap_or_default(),
            target.attributes.as_deref().unwrap_or_default(),
        )?;

        let ds = target.ds.clone().unwrap_or_default();
        let keys = target.keys.clone().unwrap_or_default();
        if ds != now.ds || keys != now.keys {
            let add = match tld.policy.dnssec {
                DnssecInterface::Ds => SecDns { ds, ..SecDns::default() },
                DnssecInterface::Key => SecDns { keys, ..SecDns::default() },
            };
            update.secdns = Some(SecDnsUpdate { rem_all: true, add, ..SecDnsUpdate::default() });
        }
        Ok(Some(update))
    }
}

fn words(statuses: &[Status]) -> Vec<String> {
    statuses.iter().map(ToString::to_string).collect()
}

//! The old rules for registrars and their poll queues.

use super::{Applied, ReplayContext, RuleError, ensure};
use crate::legacy::{
    command_formats::{RegistrarCreate, RegistrarUpdate},
    refusal_formats::Refusal,
    table_formats::{Actor, Message, POLL, REGISTRAR, Registrar, Reply},
};
use data_encoding::HEXLOWER;
use registry::{
    RegistrarId,
    crypto::seal::Sealed,
    engine::tables::{POLL_QUEUE, REGISTRAR_HANDLE, REGISTRAR_IANA, REGISTRAR_NAME, REGISTRAR_SUSPENDED},
    poll::queue::PollQueue,
    registrar::{PostalAddress, Suspension, fold_handle},
};
use storage::Read;

impl ReplayContext<'_> {
    fn registrar(&self, handle: &str) -> Result<(RegistrarId, Registrar), RuleError> {
        let id = self.get(&REGISTRAR_HANDLE, &fold_handle(handle))?;
        Ok((id, self.get(&REGISTRAR, &id)?))
    }

    /// The registrar that sent the command, or that the operator named.
    pub(super) fn sponsor(&self, named: Option<&str>) -> Result<RegistrarId, RuleError> {
        match &self.entry.by {
            Actor::Registrar(id) => Ok(*id),
            _ => Ok(self.registrar(named.ok_or(RuleError::Conflict)?)?.0),
        }
    }

    pub(super) fn create_registrar(&mut self, create: &RegistrarCreate) -> Applied {
        if self.tx.has(&REGISTRAR_HANDLE, &fold_handle(&create.handle))? {
            return Err(Refusal::Exists { object: create.handle.clone() }.into());
        }
        let id = RegistrarId(self.tx.next_id());
        let new = Registrar {
            handle: create.handle.clone(),
            created: self.at,
            updated: None,
            profile: create.profile.clone(),
            password: create.password.clone(),
            certificate: create.certificate,
            suspended: None,
            sessions_max: create.sessions_max,
        };
        self.put(&REGISTRAR_HANDLE, &fold_handle(&new.handle), &id)?;
        self.store_registrar(id, None, &new)?;
        Ok(Reply::RegistrarCreated { id })
    }

    pub(super) fn set_password(&mut self, handle: &str, password: &Sealed) -> Applied {
        let (id, old) = self.registrar(handle)?;
        self.changed("password", "(sealed)");
        self.put(&REGISTRAR, &id, &Registrar { password: password.clone(), updated: Some(self.at), ..old })
    }

    /// Suspends a registrar with a note, or resumes it.
    pub(super) fn set_suspension(&mut self, handle: &str, note: Option<&String>) -> Applied {
        let (id, old) = self.registrar(handle)?;
        if note.is_none() && old.suspended.is_none() {
            return Err(Refusal::NotSuspended { registrar: old.handle }.into());
        }
        let was = old.suspended.as_ref();
        self.changed(
            "suspended",
            was.map_or_else(|| "no".into(), |was| format!("since {}: {}", was.since, was.note)),
        );
        let since = was.map_or(self.at, |was| was.since);
        let suspended = note.map(|note| Suspension { since, note: note.clone(), is_freeze: false });
        self.store_registrar(id, Some(&old), &Registrar { suspended, updated: Some(self.at), ..old.clone() })
    }

    pub(super) fn update_registrar(&mut self, update: &RegistrarUpdate) -> Applied {
        fn edit<T: Clone>(field: &mut T, new: &Option<T>) {
            if let Some(new) = new {
                field.clone_from(new);
            }
        }

        let (id, old) = self.registrar(&update.handle)?;
        let mut new = Registrar { updated: Some(self.at), ..old.clone() };
        edit(&mut new.profile.name, &update.name);
        edit(&mut new.profile.iana_id, &update.iana_id);
        edit(&mut new.profile.url, &update.url);
        edit(&mut new.profile.whois_server, &update.whois_server);
        edit(&mut new.profile.rdap_url, &update.rdap_url);
        edit(&mut new.profile.abuse_email, &update.abuse_email);
        edit(&mut new.profile.abuse_phone, &update.abuse_phone);
        edit(&mut new.profile.address, &update.address);
        edit(&mut new.profile.phone, &update.phone);
        edit(&mut new.profile.fax, &update.fax);
        edit(&mut new.profile.email, &update.email);
        edit(&mut new.certificate, &update.certificate);
        edit(&mut new.sessions_max, &update.sessions_max);

        for ((field, was), (_, is)) in fields(&old).into_iter().zip(fields(&new)) {
            if was != is {
                self.changed(field, was);
            }
        }
        if self.changes.is_empty() { Ok(Reply::Ok) } else { self.store_registrar(id, Some(&old), &new) }
    }

    /// Writes a registrar and its indexes.
    fn store_registrar(&mut self, id: RegistrarId, old: Option<&Registrar>, new: &Registrar) -> Applied {
        let name = |registrar: &Registrar| (registrar.profile.name.trim().to_lowercase(), id);
        if let Some(old) = old {
            self.tx.remove_key(&REGISTRAR_NAME, &name(old))?;
            old.profile.iana_id.map_or(Ok(()), |iana_id| self.tx.remove(&REGISTRAR_IANA, &iana_id, &id))?;
            if old.suspended.is_some() {
                self.tx.remove_key(&REGISTRAR_SUSPENDED, &id)?;
            }
        }
        self.tx.add(&REGISTRAR_NAME, &name(new))?;
        if let Some(iana_id) = new.profile.iana_id {
            ensure(!self.tx.has(&REGISTRAR_IANA, &iana_id)?)?;
            self.tx.insert(&REGISTRAR_IANA, &iana_id, &id)?;
        }
        if new.suspended.is_some() {
            self.tx.add(&REGISTRAR_SUSPENDED, &id)?;
        }
        self.put(&REGISTRAR, &id, new)
    }

    pub(super) fn notify(&mut self, registrar: RegistrarId, message: &Message) -> Applied {
        let id = self.tx.next_id();
        self.put(&POLL, &(registrar, id), message)?;
        let queue = self.tx.get(&POLL_QUEUE, &registrar)?.unwrap_or(PollQueue { len: 0, head: id });
        self.put(&POLL_QUEUE, &registrar, &PollQueue { len: queue.len + 1, ..queue })
    }

    pub(super) fn acknowledge(&mut self, id: u64) -> Applied {
        let registrar = self.sponsor(None)?;
        let missing = || Refusal::MessageNotFound { id: id.to_string() };
        let message = self.tx.get(&POLL, &(registrar, id))?.ok_or_else(missing)?;
        self.tx.remove(&POLL, &(registrar, id), &message)?;
        let old = self.get(&POLL_QUEUE, &registrar)?;
        let next =
            self.tx.row_keys(&POLL, (registrar, old.head)..=(registrar, u64::MAX)).next().transpose()?;
        let left = old.len.saturating_sub(1);
        let next = next.map(|(_, id)| id);
        self.put(&POLL_QUEUE, &registrar, &PollQueue { len: left, head: next.unwrap_or(id) })?;
        Ok(Reply::Acknowledged { left, next })
    }
}

/// A registrar's fields as the old journal wrote them.
fn fields(registrar: &Registrar) -> [(&'static str, String); 13] {
    let line = |address: &PostalAddress| {
        let parts =
            address.street.iter().chain([&address.city]).chain(&address.state).chain(&address.postal_code);
        parts.chain([&address.country]).cloned().collect::<Vec<_>>().join(", ")
    };
    let profile = registrar.profile.clone();
    let fields = [
        ("name", Some(profile.name)),
        ("iana_id", profile.iana_id.map(|id| id.to_string())),
        ("url", profile.url),
        ("whois_server", profile.whois_server),
        ("rdap_url", profile.rdap_url),
        ("abuse_email", profile.abuse_email),
        ("abuse_phone", profile.abuse_phone),
        ("address", profile.address.as_ref().map(line)),
        ("phone", profile.phone),
        ("fax", profile.fax),
        ("email", profile.email),
        ("certificate", registrar.certificate.map(|fingerprint| HEXLOWER.encode(&fingerprint))),
        ("sessions_max", Some(registrar.sessions_max.to_string())),
    ];
    fields.map(|(field, value)| (field, value.unwrap_or_else(|| "none".into())))
}

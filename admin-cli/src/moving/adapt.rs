//! Changes an object as the options say, and takes out what this registry has no place for. Each change leaves a note.

use super::{
    Files,
    mend::mend,
    notes::{Note, note},
};
use admin::wire::ImportEffect::{Changed, Ignored};
use escrow::{Domain, Object, Past, Registrar};

impl Files {
    /// Returns false if the object is left out.
    pub(super) fn adapt(&self, object: &mut Object, notes: &mut Vec<Note>) -> bool {
        match object {
            Object::Registrar(registrar) if self.new_registrar(&registrar.id).is_some() => {
                notes.push(note(Ignored, "is replaced by another registrar (--registrar)"));
                return false;
            }
            Object::Contact(_) if self.without_contacts => {
                notes.push(note(Ignored, "is left out (--without-contacts)"));
                return false;
            }
            Object::Registrar(registrar) => adapt_registrar(registrar, notes),
            Object::Reserved(reserved) => tidy(&mut reserved.name),
            Object::Contact(contact) => {
                self.adapt_past(&mut contact.past, false, notes);
                if self.mend {
                    notes.extend(mend(contact));
                }
            }
            Object::Host(host) => {
                tidy(&mut host.name);
                if host.past.transferred.take().is_some() | host.past.transfer.take().is_some() {
                    notes.push(note(Ignored, "has data of a transfer, which only its domain keeps here"));
                }
                self.adapt_past(&mut host.past, false, notes);
                if remove_repeats(&mut host.addresses, |address| address.to_ascii_lowercase()) {
                    notes.push(note(Ignored, "has an address twice"));
                }
            }
            Object::Domain(domain) => self.adapt_domain(domain, notes),
        }
        true
    }

    fn adapt_domain(&self, domain: &mut Domain, notes: &mut Vec<Note>) {
        tidy(&mut domain.name);
        domain.hosts.iter_mut().for_each(tidy);
        domain.attributes.iter_mut().for_each(|server| tidy(&mut server.name));
        self.adapt_past(&mut domain.past, true, notes);
        if self.without_contacts && (domain.registrant.is_some() || !domain.contacts.is_empty()) {
            domain.registrant = None;
            domain.contacts.clear();
            notes.push(note(Ignored, "loses its registrant and its contacts (--without-contacts)"));
        }
        let has_repeats = remove_repeats(&mut domain.hosts, Clone::clone)
            | remove_repeats(&mut domain.contacts, |(role, id)| (role.clone(), id.to_ascii_lowercase()))
            | remove_repeats(&mut domain.ds, Clone::clone)
            | remove_repeats(&mut domain.keys, Clone::clone);
        if has_repeats {
            notes.push(note(Ignored, "has a name server, a contact or a DNSSEC record twice"));
        }
        if loses_hold(&domain.past) {
            notes.push(note(Changed, "has serverHold only as a computed status, which is not imported"));
        }
    }

    fn adapt_past(&self, past: &mut Past, is_domain: bool, notes: &mut Vec<Note>) {
        let transfer = past.transfer.iter_mut().flat_map(|it| [&mut it.gaining, &mut it.acting]);
        let all = [Some(&mut past.registrar), past.creator.as_mut(), past.updater.as_mut()];
        let mut is_renamed = false;
        for id in all.into_iter().flatten().chain(transfer) {
            if let Some(new) = self.new_registrar(id) {
                new.clone_into(id);
                is_renamed = true;
            }
        }
        if is_renamed {
            notes.push(note(Changed, "names another registrar than in the files (--registrar)"));
        }
        let has_request = past.transfer.as_ref().is_some_and(|transfer| transfer.status == "pending");
        for status in &past.computed {
            let what = match status.as_str() {
                "pendingCreate" => "is pendingCreate: it comes as created",
                "pendingRenew" => "is pendingRenew: the request is dropped",
                "pendingUpdate" => "is pendingUpdate: the request is dropped",
                "pendingTransfer" if !has_request => {
                    "is pendingTransfer without a request: no transfer is pending here"
                }
                "pendingDelete" if !is_domain => "is pendingDelete: it is not deleted here",
                _ => continue,
            };
            notes.push(note(Ignored, what));
        }
    }

    fn new_registrar(&self, id: &str) -> Option<&String> {
        self.registrar.iter().rev().find(|(old, _)| old.eq_ignore_ascii_case(id)).map(|(_, new)| new)
    }
}

fn adapt_registrar(registrar: &mut Registrar, notes: &mut Vec<Note>) {
    if registrar.address.take_if(|address| address.street.is_empty()).is_some() {
        notes.push(note(Ignored, "has an address without a street: the address is left out"));
    }
    if registrar.whois_server.take_if(|server| server.contains("://")).is_some() {
        notes.push(note(Ignored, "has a URL as its WHOIS server: it is left out"));
    }
}

/// Whether a domain's only hold is a computed one.
pub(super) fn loses_hold(past: &Past) -> bool {
    let has = |list: &[String], word: &str| list.iter().any(|status| status == word);
    let stays_out = has(&past.statuses, "serverHold")
        || has(&past.statuses, "clientHold")
        || has(&past.computed, "pendingDelete");
    has(&past.computed, "serverHold") && !stays_out
}

/// Returns whether there were any. Longer lists than any object can have stay as they are, and are refused later.
fn remove_repeats<T, K: PartialEq>(list: &mut Vec<T>, key: impl Fn(&T) -> K) -> bool {
    let (before, mut seen) = (list.len(), Vec::new());
    if !(2..=100).contains(&before) {
        return false;
    }
    list.retain(|item| {
        let key = key(item);
        let is_new = !seen.contains(&key);
        seen.push(key);
        is_new
    });
    list.len() < before
}

/// Names in lower case, without the dot of the root.
fn tidy(name: &mut String) {
    name.truncate(name.trim_end_matches('.').len());
    name.make_ascii_lowercase();
}

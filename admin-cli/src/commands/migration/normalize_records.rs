//! Changes an object as the options say, and removes what this registry can't store. Each change leaves a note.

use super::{
    SourceArgs,
    change_notes::{Note, note},
    invalid_values::{drop_addresses, drop_from_contact, drop_from_domain, is_host_name},
    repair_contacts::{repair, repair_phones},
};
use escrow::{
    AddressRecord, ContactRecord, DomainRecord, ObjectRecord, RecordMeta, RecordTime, RegistrarRecord,
    canonical_name, country_code,
};
use operations::migration::ImportEffect::{Assumed, Changed, Ignored};
use registry::EmailAddress;

/// 1985-01-01, before the first domain. Databases and spreadsheets write 1970 or 1900 for an empty date.
const FIRST_EXPIRY: RecordTime = RecordTime(473_385_600_000);

impl SourceArgs {
    /// Returns false if the object is left out.
    pub(super) fn normalize(&self, object: &mut ObjectRecord, notes: &mut Vec<Note>) -> bool {
        match object {
            ObjectRecord::Registrar(registrar) if self.new_registrar(&registrar.id).is_some() => {
                notes.push(note(Ignored, "is replaced by another registrar (--registrar)"));
                return false;
            }
            ObjectRecord::Contact(_) if self.without_contacts => {
                notes.push(note(Ignored, "is left out (--without-contacts)"));
                return false;
            }
            ObjectRecord::Registrar(registrar) => normalize_registrar(registrar, notes),
            ObjectRecord::Reserved(reserved) => normalize_name(&mut reserved.name, notes),
            ObjectRecord::Contact(contact) => self.normalize_contact(contact, notes),
            ObjectRecord::Host(host) => {
                normalize_name(&mut host.name, notes);
                if !is_host_name(&host.name) {
                    notes.push(note(Changed, "has an invalid name: it is left out"));
                    return false;
                }
                drop_addresses(&mut host.addresses, notes);
                if host.past.transferred.take().is_some() | host.past.transfer.take().is_some() {
                    notes.push(note(Ignored, "has data of a transfer, which only its domain keeps here"));
                }
                self.normalize_provenance(&mut host.past, false, notes);
                if remove_duplicates(&mut host.addresses, |one, other| one.eq_ignore_ascii_case(other)) {
                    notes.push(note(Ignored, "has an address twice"));
                }
            }
            ObjectRecord::Domain(domain) => self.normalize_domain(domain, notes),
        }
        true
    }

    fn normalize_contact(&self, contact: &mut ContactRecord, notes: &mut Vec<Note>) {
        self.normalize_provenance(&mut contact.past, false, notes);
        if contact.past.transfer.as_mut().and_then(|transfer| transfer.expiry.take()).is_some() {
            notes.push(note(Ignored, "has an expiry date in its transfer, which only domains have"));
        }
        contact.postal.iter_mut().for_each(|postal| normalize_country(&mut postal.address, notes));

        if let Some(email) = &self.supplements.default_email
            && EmailAddress::parse(&contact.email).is_none()
        {
            contact.email.clone_from(email);
            let what = "has no valid email address: it gets that of --default-email, by which `contact search` finds it";
            notes.push(note(Assumed, what));
        }

        if self.repair {
            notes.extend(repair(contact));
        }
        notes.extend(repair_phones(contact));
        drop_from_contact(contact, notes);
    }

    fn normalize_domain(&self, domain: &mut DomainRecord, notes: &mut Vec<Note>) {
        normalize_name(&mut domain.name, notes);
        domain.hosts.iter_mut().for_each(|name| normalize_name(name, notes));
        domain.attributes.iter_mut().for_each(|server| normalize_name(&mut server.name, notes));
        self.normalize_provenance(&mut domain.past, true, notes);
        if self.without_contacts && (domain.registrant.is_some() || !domain.contacts.is_empty()) {
            domain.registrant = None;
            domain.contacts.clear();
            notes.push(note(Ignored, "loses its registrant and its contacts (--without-contacts)"));
        }
        let has_duplicates = remove_duplicates(&mut domain.hosts, PartialEq::eq)
            | remove_duplicates(&mut domain.contacts, is_same_contact)
            | remove_duplicates(&mut domain.ds, PartialEq::eq)
            | remove_duplicates(&mut domain.keys, PartialEq::eq);
        if has_duplicates {
            notes.push(note(Ignored, "has a name server, a contact or a DNSSEC record twice"));
        }
        drop_from_domain(domain, notes);

        // It would be renewed, and charged, for each year since. Without a default, the domain is refused.
        if domain.expiry.is_some_and(|expiry| expiry < FIRST_EXPIRY) {
            domain.expiry = self.supplements.default_expiry;
            notes.push(note(Assumed, "has a placeholder as its expiry: it gets that of --default-expiry"));
        }
        if loses_hold(&domain.past) {
            notes.push(note(Changed, "has serverHold only as a computed status, which is not imported"));
        }
    }

    fn normalize_provenance(&self, provenance: &mut RecordMeta, is_domain: bool, notes: &mut Vec<Note>) {
        let transfer = provenance.transfer.iter_mut().flat_map(|it| [&mut it.gaining, &mut it.acting]);
        let all = [Some(&mut provenance.registrar), provenance.creator.as_mut(), provenance.updater.as_mut()];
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

        let has_request = provenance.transfer.as_ref().is_some_and(|transfer| transfer.status == "pending");
        for status in &provenance.computed {
            let what = match status.as_str() {
                "pendingCreate" => "is pendingCreate: it is imported as created",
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

fn normalize_registrar(registrar: &mut RegistrarRecord, notes: &mut Vec<Note>) {
    if registrar.address.take_if(|address| address.street.is_empty()).is_some() {
        notes.push(note(Ignored, "has an address without a street: the address is left out"));
    }
    registrar.address.iter_mut().for_each(|address| normalize_country(address, notes));
    if registrar.whois_server.take_if(|server| server.contains("://")).is_some() {
        notes.push(note(Ignored, "has a URL as its WHOIS server: it is left out"));
    }
    if let Some(server) = registrar.whois_server.as_mut().filter(|server| !server.is_ascii()) {
        normalize_name(server, notes);
    }
    if registrar.iana_id.take_if(|id| *id == 0).is_some() {
        notes.push(note(Ignored, "has the IANA ID 0: it is left out"));
    }
}

fn normalize_country(address: &mut AddressRecord, notes: &mut Vec<Note>) {
    if let Some(code) = country_code(&address.country) {
        code.clone_into(&mut address.country);
        notes.push(note(Changed, "has the name of its country: it becomes the code"));
    }
}

/// Whether a domain's only hold is a computed one.
pub(super) fn loses_hold(provenance: &RecordMeta) -> bool {
    let has = |list: &[String], word: &str| list.iter().any(|status| status == word);
    let stays_out = has(&provenance.statuses, "serverHold")
        || has(&provenance.statuses, "clientHold")
        || has(&provenance.computed, "pendingDelete");
    has(&provenance.computed, "serverHold") && !stays_out
}

fn is_same_contact((role, id): &(String, String), (other_role, other_id): &(String, String)) -> bool {
    role == other_role && id.eq_ignore_ascii_case(other_id)
}

/// Returns whether there were any. Longer lists than any object can have stay as they are, and are refused later.
fn remove_duplicates<T>(list: &mut Vec<T>, is_same: impl Fn(&T, &T) -> bool) -> bool {
    let before = list.len();
    if !(2..=100).contains(&before) {
        return false;
    }
    for n in (1..before).rev() {
        if list[..n].iter().any(|earlier| is_same(earlier, &list[n])) {
            list.remove(n);
        }
    }
    list.len() < before
}

/// What is no name is refused later.
fn normalize_name(name: &mut String, notes: &mut Vec<Note>) {
    let canonical = canonical_name(name);
    if !name.is_ascii() && canonical.is_ascii() {
        let notice = note(Changed, "has a name with U-labels: they become A-labels");
        if !notes.contains(&notice) {
            notes.push(notice);
        }
    }
    *name = canonical;
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_first_of_repeated_contacts_stays_in_its_place() {
        let contact = |role: &str, id: &str| (role.to_owned(), id.to_owned());
        let kept = [contact("tech", "Ada"), contact("admin", "ada"), contact("tech", "bob")];
        let mut contacts = kept.to_vec();
        assert!(!remove_duplicates(&mut contacts, is_same_contact));

        contacts.insert(2, contact("tech", "ADA"));
        contacts.push(contact("tech", "ada"));
        assert!(remove_duplicates(&mut contacts, is_same_contact));
        assert_eq!(contacts, kept);
    }
}

//! What objects refer to. A reference leads to the object in the files. If they have none, it leads to an object here
//! only if that can't belong to somebody else: a host by its DNS name, a contact or a domain of the same registrar.

use super::{
    index::{Index, registrars},
    input::{Item, find, lookup},
    notes::note,
};
use crate::answer::Stop;
use admin::{
    Client,
    wire::{ImportEffect::Assumed, ImportFind},
};
use escrow::{Kind, Object, Past};
use std::collections::{BTreeMap, BTreeSet};

/// An object by its kind and its name in lower case.
pub type Key = (Kind, String);

pub fn past(object: &Object) -> Option<&Past> {
    match object {
        Object::Contact(contact) => Some(&contact.past),
        Object::Host(host) => Some(&host.past),
        Object::Domain(domain) => Some(&domain.past),
        Object::Registrar(_) | Object::Reserved(_) => None,
    }
}

/// The objects to which an object refers.
pub fn needs(index: &Index, object: &Object) -> Vec<Key> {
    let key = |kind: Kind, name: &String| (kind, name.to_ascii_lowercase());
    let mut all: Vec<Key> =
        past(object).into_iter().flat_map(registrars).map(|id| key(Kind::Registrar, id)).collect();
    match object {
        Object::Domain(domain) => {
            let contacts = domain.registrant.iter().chain(domain.contacts.iter().map(|(_, handle)| handle));
            all.extend(contacts.map(|handle| key(Kind::Contact, handle)));
            all.extend(domain.hosts.iter().map(|host| key(Kind::Host, host)));
        }
        Object::Host(host) => {
            all.extend(index.above(&host.name).map(|domain| (Kind::Domain, domain.to_owned())));
        }
        _ => {}
    }
    all
}

/// Looks up the references that lead out of the files. Returns for each item why it can't come, if it can't.
pub async fn check_outside(
    client: &Client,
    index: &Index,
    items: &mut [Item],
) -> Result<Vec<Option<String>>, Stop> {
    // (kind, the registrar that must sponsor it) → (name, item)
    let mut wanted = BTreeMap::<(Kind, Option<String>), BTreeSet<(String, usize)>>::new();
    for (n, item) in items.iter().enumerate() {
        for (kind, name) in needs(index, &item.object) {
            if kind != Kind::Registrar && !index.has(kind, &name) {
                let sponsor =
                    past(&item.object).filter(|_| kind != Kind::Host).map(|past| past.registrar.clone());
                wanted.entry((kind, sponsor)).or_default().insert((name, n));
            }
        }
    }
    let mut faults = vec![None; items.len()];
    for ((kind, registrar), references) in wanted {
        let names: BTreeSet<String> = references.iter().map(|(name, _)| name.clone()).collect();
        let here = find(client, lookup(kind, names)).await?;
        let own = match registrar {
            Some(_) => find(client, ImportFind { registrar, ..lookup(kind, here.clone()) }).await?,
            None => here.clone(),
        };
        // the reference may mean the one that can't be read
        let is_uncertain = kind != Kind::Host && index.has_unreadable(kind);
        for (name, n) in references {
            let (subject, assumed) = match kind {
                Kind::Contact => (
                    "its contact",
                    "has a contact that is not in the files: it gets its registrar's contact with that handle here",
                ),
                Kind::Host => (
                    "its name server",
                    "has a name server that is not in the files: it gets the host with that name here",
                ),
                _ => (
                    "its superordinate domain",
                    "is below a domain that is not in the files, but is here with the same registrar",
                ),
            };
            let fault = match (here.contains(&name), own.contains(&name)) {
                (false, _) => "is neither in the files nor here",
                (true, false) => "is not in the files, and belongs to another registrar here",
                (true, true) if is_uncertain => "may be among the rows that can't be read",
                (true, true) => {
                    if !items[n].notes.iter().any(|(_, what)| what == assumed) {
                        items[n].notes.push(note(Assumed, assumed));
                    }
                    continue;
                }
            };
            faults[n].get_or_insert_with(|| format!("{subject} {name} {fault}"));
        }
    }
    Ok(faults)
}

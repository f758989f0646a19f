//! What objects refer to. A reference leads to the object in the files. If they have none, it leads to an object here
//! only if that can't belong to somebody else: a host by its DNS name, a contact or a domain of the same registrar.

use super::{
    change_notes::note,
    invalid_values::is_host_name,
    read_source_files::{SourceItem, find, lookup},
    refusal_lists::{ImportFinding, ImportFindings},
    source_index::{SourceIndex, registrars},
};
use crate::output::result::CliError;
use admin::Client;
use escrow::{ObjectRecord, RecordKind, RecordMeta};
use operations::migration::{FindExisting, ImportEffect::Assumed};
use std::collections::{BTreeMap, BTreeSet};

/// An object by its kind and its [`ObjectRecord::name`].
pub type ObjectKey = (RecordKind, String);

pub fn provenance_of(object: &ObjectRecord) -> Option<&RecordMeta> {
    match object {
        ObjectRecord::Contact(contact) => Some(&contact.past),
        ObjectRecord::Host(host) => Some(&host.past),
        ObjectRecord::Domain(domain) => Some(&domain.past),
        ObjectRecord::Registrar(_) | ObjectRecord::Reserved(_) => None,
    }
}

/// The objects to which an object refers.
pub fn dependencies(index: &SourceIndex, object: &ObjectRecord) -> Vec<ObjectKey> {
    let key = |kind: RecordKind, name: &String| (kind, name.to_ascii_lowercase());
    let mut all: Vec<ObjectKey> = provenance_of(object)
        .into_iter()
        .flat_map(registrars)
        .map(|id| key(RecordKind::Registrar, id))
        .collect();
    match object {
        ObjectRecord::Domain(domain) => {
            let contacts = domain.registrant.iter().chain(domain.contacts.iter().map(|(_, handle)| handle));
            all.extend(contacts.map(|handle| key(RecordKind::Contact, handle)));
            all.extend(domain.hosts.iter().map(|host| key(RecordKind::Host, host)));
        }
        ObjectRecord::Host(host) => {
            all.extend(index.superordinate(&host.name).map(|domain| (RecordKind::Domain, domain.to_owned())));
        }
        _ => {}
    }
    all
}

/// Looks up the references that lead out of the files. Returns for each item why it is refused, if it is. A contact or
/// a host that exists nowhere is added to `refused` itself.
pub async fn check_external_references(
    client: &Client,
    index: &SourceIndex,
    items: &mut [SourceItem],
    refused: &mut ImportFindings,
) -> Result<Vec<Option<String>>, CliError> {
    // (kind, the registrar that must sponsor it) → (name, item)
    let mut lookups = BTreeMap::<(RecordKind, Option<String>), BTreeSet<(String, usize)>>::new();
    for (n, item) in items.iter().enumerate() {
        for (kind, name) in dependencies(index, &item.object) {
            if kind != RecordKind::Registrar && !index.has(kind, &name) {
                // Any registrar's domain may use a host, so a host's sponsor doesn't matter.
                let sponsor = provenance_of(&item.object)
                    .filter(|_| kind != RecordKind::Host)
                    .map(|provenance| provenance.registrar.clone());
                lookups.entry((kind, sponsor)).or_default().insert((name, n));
            }
        }
    }

    let mut refusals = vec![None; items.len()];
    for ((kind, registrar), references) in lookups {
        let names: BTreeSet<String> = references.iter().map(|(name, _)| name.clone()).collect();
        let here = find(client, lookup(kind, names)).await?;
        let sponsored = match registrar {
            Some(_) => find(client, FindExisting { registrar, ..lookup(kind, here.clone()) }).await?,
            None => here.clone(),
        };

        // the reference may mean the one that can't be read
        let is_uncertain = kind != RecordKind::Host && index.has_unreadable(kind);
        for (name, n) in references {
            let (subject, assumed) = match kind {
                RecordKind::Contact => (
                    "its contact",
                    "has a contact that is not in the files: it gets its registrar's contact with that handle here",
                ),
                RecordKind::Host => (
                    "its name server",
                    "has a name server that is not in the files: it gets the host with that name here",
                ),
                _ => (
                    "its superordinate domain",
                    "is subordinate to a domain that is not in the files, but is here with the same registrar",
                ),
            };

            let refusal = match (here.contains(&name), sponsored.contains(&name)) {
                (false, _) if kind == RecordKind::Host && !is_host_name(&name) => "has an invalid name",
                (false, _) if index.has_unreadable(kind) => "is neither in a readable row nor here",
                (false, _) => "is neither in the files nor here",
                (true, false) => "is not in the files, and belongs to another registrar here",
                (true, true) if is_uncertain => "may be among the rows that can't be read",
                (true, true) => {
                    if !items[n].notes.iter().any(|it| it.what == assumed) {
                        items[n].notes.push(note(Assumed, assumed));
                    }
                    continue;
                }
            };
            if kind == RecordKind::Domain || here.contains(&name) {
                refusals[n].get_or_insert_with(|| format!("{subject} {name} {refusal}"));
            } else if !refused.has(kind, &name) {
                let what = format!("is named by {}, but {refusal}", items[n].name);
                refused.add(ImportFinding::new(&items[n].location, kind, &name, what))?;
            }
        }
    }

    Ok(refusals)
}

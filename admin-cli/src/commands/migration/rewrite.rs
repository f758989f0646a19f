//! Changes to objects that depend on the registry: contacts get a prefix if their handles are taken, and hosts go with
//! a domain that is purged at once.

use super::{
    batches::{Batches, ImportPhase},
    change_notes::{Note, note},
    read_source_files::{ImportSource, find, lookup},
    source_index::SourceIndex,
};
use crate::output::result::CliError;
use admin::Client;
use escrow::{ObjectRecord, RecordKind};
use operations::migration::ImportEffect::Changed;
use std::{collections::HashSet, sync::Arc};

#[derive(Default)]
pub struct Rewrite {
    prefix: String,
    /// The handles that get the prefix, in lower case.
    renamed: HashSet<String>,
    /// Domains that are purged at once.
    pub purged: HashSet<String>,
}

impl Rewrite {
    /// Finds the contacts that need the prefix. The result is the same before, during and after the import: a contact
    /// needs it if its handle belongs to another one, or if it is here under its new handle.
    pub async fn build(client: &Client, input: &Arc<ImportSource>) -> Result<Rewrite, CliError> {
        let Some(prefix) = input.files.contact_prefix.clone() else { return Ok(Rewrite::default()) };
        let prefixed = |handle: &str| format!("{prefix}{handle}").to_ascii_lowercase();

        let mut renamed = HashSet::new();
        let mut batches = Batches::spawn(input, ImportPhase::Independent);
        while let Some(mut items) = batches.next().await? {
            // a new handle must not be that of another contact in the files
            items.retain(|it| {
                it.object.kind() == RecordKind::Contact
                    && !input.index.has(RecordKind::Contact, &prefixed(&it.name))
            });

            let names = items.iter().flat_map(|item| [item.name.clone(), prefixed(&item.name)]);
            let here = find(client, lookup(RecordKind::Contact, names)).await?;
            items.retain(|item| here.contains(&item.name) || here.contains(&prefixed(&item.name)));

            let mut objects: Vec<ObjectRecord> = items.iter().map(|item| item.object.clone()).collect();
            let old = input.dry_run(client, None, objects.clone()).await?;
            for object in &mut objects {
                if let ObjectRecord::Contact(contact) = object {
                    contact.id.insert_str(0, &prefix);
                }
            }
            let new = input.dry_run(client, None, objects).await?;

            let places = old.taken.iter().chain(new.existing.iter().filter(|n| !old.existing.contains(n)));
            renamed.extend(places.filter_map(|n| items.get(*n)).map(|item| item.name.clone()));
        }

        Ok(Rewrite { prefix, renamed, purged: HashSet::new() })
    }

    /// The handle that a contact has here. `name` is in lower case, and so is the result.
    pub fn handle(&self, name: &str) -> String {
        let prefix = if self.renamed.contains(name) { self.prefix.as_str() } else { "" };
        format!("{prefix}{name}").to_ascii_lowercase()
    }

    /// Whether a host goes with its superordinate domain.
    pub fn is_purged(&self, index: &SourceIndex, host: &str) -> bool {
        !self.purged.is_empty()
            && index.superordinate(host).is_some_and(|domain| self.purged.contains(domain))
    }

    pub fn apply(&self, index: &SourceIndex, object: &mut ObjectRecord, notes: &mut Vec<Note>) {
        let rename = |handle: &mut String| {
            let is_renamed = !self.renamed.is_empty() && self.renamed.contains(&handle.to_ascii_lowercase());
            if is_renamed {
                handle.insert_str(0, &self.prefix);
            }
            is_renamed
        };

        match object {
            ObjectRecord::Contact(contact) => {
                let is_renamed = rename(&mut contact.id);
                if is_renamed {
                    let what = format!("has a handle that is taken: it gets the prefix {}", self.prefix);
                    notes.push(note(Changed, what));
                }
            }
            ObjectRecord::Domain(domain) => {
                let handles =
                    domain.registrant.iter_mut().chain(domain.contacts.iter_mut().map(|(_, id)| id));
                if handles.map(rename).filter(|is_renamed| *is_renamed).count() > 0 {
                    notes.push(note(Changed, "names a contact by its new handle"));
                }

                let before = domain.hosts.len();
                domain.hosts.retain(|host| !self.is_purged(index, host));
                if domain.hosts.len() < before {
                    notes.push(note(Changed, LOSES_NAME_SERVER));
                }
            }
            _ => {}
        }
    }
}

pub const LOSES_NAME_SERVER: &str =
    "loses a name server that is subordinate to a domain that is purged at once";
pub const PURGED_WITH_DOMAIN: &str = "is subordinate to a domain that is purged at once, and goes with it";

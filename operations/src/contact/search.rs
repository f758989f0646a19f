//! Finds contacts by name, organization or e-mail address.
//!
//! This data is sealed on every disk, so the index is in memory only. For each contact it has a Bloom filter of 128 bits
//! over the beginnings of its words, hashed with a random key of this process. A search opens only the contacts whose
//! filters match. Its first use after a start builds the index, and later ones follow the journal. So the index
//! costs a write nothing.

use crate::{ApiError, Context, Workflow, context::scan, operation::Prepared, shared_services::Services};
use clap::Args;
use icu_normalizer::DecomposingNormalizerBorrowed;
use registry::{
    Command, ContactId, RegistrarId,
    contact::{self, Contact, ContactData, ContactSearch},
    crypto::seal::{Keys, Sealed},
    engine::event::Event,
    registrar, view,
};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::{
    collections::{BTreeMap, BTreeSet},
    fmt,
    hash::{BuildHasher, RandomState},
    ops::Bound,
    sync::Arc,
};
use storage::View;
use tokio::sync::Mutex;

/// The characters of a word that the index knows. Shorter words of a search must match whole.
const PREFIX_CHARS: usize = 3;
/// The most contacts that one search opens.
const OPENED_MAX: usize = 100_000;
/// The longest search text, in bytes.
const TEXT_MAX: usize = 320;
/// If more log entries have come since the last search, building the index again is faster than following them.
const FOLLOWED_MAX: u64 = 5_000_000;
/// The most domains that a result lists for one contact.
const DOMAINS_MAX: usize = 20;

/// The index of one node.
#[derive(Default)]
pub(crate) struct ContactIndex(Arc<Mutex<Filters>>);

#[derive(Default)]
struct Filters {
    hasher: RandomState,
    /// The last log entry that the filters include; `None` until they are built.
    log_index: Option<u64>,
    /// The filters of deleted contacts stay until the next start; a search skips them.
    contacts: BTreeMap<ContactId, (RegistrarId, [u64; 2])>,
}

/// The contacts that a search found, oldest first.
pub struct ContactMatches {
    pub contacts: Vec<(ContactId, Contact, ContactData)>,
    /// Whether there may be more: a limit was reached, or this node lacks the key of a contact.
    pub is_partial: bool,
    /// Where the search can go on, if a limit was reached.
    pub next: Option<ContactId>,
}

/// Finds at most `max` contacts, of one registrar or of all, beginning at `from`. A text with `@` is a whole e-mail address, which may also be
/// one that awaits confirmation. Otherwise each word must begin a word of the name or the organization; case and accents
/// make no difference. The caller checks the permission and writes the audit entry.
///
/// # Errors
/// The text has no word or is too long.
pub async fn find_contacts(
    context: &Context,
    view: View,
    text: &str,
    registrar: Option<RegistrarId>,
    from: Option<ContactId>,
    max: usize,
) -> Result<ContactMatches, ApiError> {
    let terms = if text.contains('@') { vec![text.trim().to_lowercase()] } else { words(text) };
    if terms.is_empty() || text.len() > TEXT_MAX {
        let message = format!("enter a name or an e-mail address of at most {TEXT_MAX} bytes");
        return Err(ApiError::bad_request("text", message));
    }
    with_index(context.services(), view, move |filters, view, opener| {
        filters.search(view, opener, &terms, registrar, from, max)
    })
    .await
}

/// Builds the index, or lets it catch up with the state. Once begun, that goes on even if the caller stops waiting.
pub async fn update_contact_index(services: &Services, view: View) -> Result<(), ApiError> {
    with_index(services, view, |_, _, _| Ok(())).await
}

async fn with_index<T: Send + 'static>(
    services: &Services,
    view: View,
    work: impl FnOnce(&Filters, &View, &Opener<'_>) -> Result<T, ApiError> + Send + 'static,
) -> Result<T, ApiError> {
    let keys = services.keys.clone();
    let repository = services.repository.clone();
    // searches wait here, and not on a blocking thread each
    let mut filters = services.contact_index.0.clone().lock_owned().await;
    scan(view, move |view| {
        let opener = Opener { keys: &keys, repository: &repository };
        filters.update(view, &opener)?;
        work(&filters, view, &opener)
    })
    .await
}

struct Opener<'k> {
    keys: &'k Keys,
    repository: &'k str,
}

impl Opener<'_> {
    /// A contact's data, and the words and addresses by which it is found.
    fn open(&self, contact: &Contact) -> Result<(ContactData, Vec<String>), ApiError> {
        let open = |sealed: &Sealed| contact::open(self.keys, self.repository, &contact.handle, sealed);
        let data = open(&contact.sealed)?;
        let names = data.postal.iter().flat_map(|postal| [Some(&postal.name), postal.org.as_ref()]);
        let mut terms: Vec<String> = names.flatten().flat_map(|name| words(name)).collect();
        terms.push(data.email.to_lowercase());
        if let Some(pending) = &contact.pending_email {
            terms.push(open(&pending.data.sealed)?.email.to_lowercase());
        }
        Ok((data, terms))
    }
}

impl Filters {
    fn update(&mut self, view: &View, opener: &Opener<'_>) -> Result<(), ApiError> {
        let newest = view::log_index(view);
        match self.log_index {
            Some(known) if known >= newest => return Ok(()),
            Some(known) if newest - known <= FOLLOWED_MAX => {
                let mut changed = BTreeSet::new();
                for row in view::journal_after(view, known) {
                    for event in row?.events {
                        if let Event::Contact { name, .. } = event {
                            changed.insert(name);
                        }
                    }
                }

                for handle in changed {
                    if let Some((id, contact)) = contact::by_handle(view, &handle)? {
                        self.insert(id, &contact, opener);
                    }
                }
            }
            _ => {
                for item in view::all_contacts(view) {
                    let (id, contact) = item?;
                    self.insert(id, &contact, opener);
                }
            }
        }

        self.log_index = Some(newest);
        Ok(())
    }

    /// A contact that can't be opened now matches every filter, so each search tries it again.
    fn insert(&mut self, id: ContactId, contact: &Contact, opener: &Opener<'_>) {
        let filter = opener.open(contact).map_or([u64::MAX; 2], |(_, terms)| self.filter(&terms));
        self.contacts.insert(id, (contact.sponsor, filter));
    }

    /// Each term sets two bits in each half.
    fn filter(&self, terms: &[String]) -> [u64; 2] {
        let bits = |hash: u64| (1_u64 << (hash & 63)) | (1_u64 << ((hash >> 6) & 63));
        terms.iter().fold([0, 0], |[low, high], term| {
            let hash = self.hasher.hash_one(indexed_part(term));
            [low | bits(hash), high | bits(hash >> 12)]
        })
    }

    fn search(
        &self,
        view: &View,
        opener: &Opener<'_>,
        terms: &[String],
        registrar: Option<RegistrarId>,
        from: Option<ContactId>,
        max: usize,
    ) -> Result<ContactMatches, ApiError> {
        let [low, high] = self.filter(terms);
        let is_own = |sponsor: RegistrarId| registrar.is_none_or(|own| own == sponsor);
        let start = from.map_or(Bound::Unbounded, Bound::Included);
        let candidates = self.contacts.range((start, Bound::Unbounded)).filter(|(_, (sponsor, filter))| {
            filter[0] & low == low && filter[1] & high == high && is_own(*sponsor)
        });

        let mut contacts = Vec::new();
        let mut is_partial = false;
        for (opened, (id, _)) in candidates.enumerate() {
            if opened == OPENED_MAX {
                return Ok(ContactMatches { contacts, is_partial: true, next: Some(*id) });
            }

            let found = view::contact_by_id(view, *id)?;
            let Some(contact) = found.filter(|contact| is_own(contact.sponsor)) else { continue };
            let Ok((data, own)) = opener.open(&contact) else {
                is_partial = true;
                continue;
            };

            // The filter has false positives, so the decrypted words decide.
            if terms.iter().all(|term| own.iter().any(|word| is_match(word, term))) {
                if contacts.len() == max {
                    return Ok(ContactMatches { contacts, is_partial: true, next: Some(*id) });
                }
                contacts.push((*id, contact, data));
            }
        }

        Ok(ContactMatches { contacts, is_partial, next: None })
    }
}

/// A whole address, or the beginning of a word.
fn indexed_part(term: &str) -> &str {
    let end = term.char_indices().nth(PREFIX_CHARS).filter(|_| !term.contains('@'));
    end.map_or(term, |(at, _)| &term[..at])
}

fn is_match(word: &str, term: &str) -> bool {
    indexed_part(word) == indexed_part(term) && word.starts_with(term)
}

/// The words of a name, in lower case and without accents: `Zoë O'Neil` has `zoe`, `o` and `neil`.
fn words(text: &str) -> Vec<String> {
    let is_accent = |c: &char| ('\u{300}'..='\u{36f}').contains(c);
    let lower = DecomposingNormalizerBorrowed::new_nfkd().normalize(text).to_lowercase();
    let plain: String = lower.chars().filter(|c| !is_accent(c)).collect();
    plain.split(|c: char| !c.is_alphanumeric()).filter(|word| !word.is_empty()).map(str::to_owned).collect()
}

/// Finds contacts by name, organization or e-mail address. The journal keeps who searched and which contacts were found,
/// but not the text.
#[derive(Args, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct SearchContacts {
    /// A whole e-mail address, or words that begin the words of a name
    pub text: String,
    /// The reason, kept in the journal
    #[serde(default)]
    #[arg(long, value_name = "TEXT", default_value = "", hide_default_value = true)]
    pub reason: String,
    /// The `next` of an earlier result.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[arg(skip)]
    pub from: Option<String>,
}

/// Prints no personal data.
impl fmt::Debug for SearchContacts {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("SearchContacts")
    }
}

/// The result of a search. It has no personal data: `contact/show` has that.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ContactsFound {
    /// At most 50, oldest first.
    pub contacts: Vec<FoundContact>,
    /// Whether there may be more.
    pub partial: bool,
    /// Where the search goes on, if it reached a limit.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub next: Option<String>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct FoundContact {
    pub handle: String,
    /// The clID of its registrar.
    pub sponsor: String,
    /// The first 20 domains that use it.
    pub domains: Vec<String>,
    /// Whether further domains use it.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub more_domains: bool,
}

impl Workflow for SearchContacts {
    /// Returns the results only after the journal has recorded them.
    async fn execute(self, context: &Context) -> Result<ContactsFound, ApiError> {
        let view = context.view().await?;
        let own = context.actor().registrar();
        let from = self.from.as_deref().map(str::parse).transpose();
        let from = from.map_err(|_| ApiError::bad_request("from", "use the cursor of an earlier result"))?;
        let max = ContactSearch::FOUND_MAX;
        let found = find_contacts(context, view.clone(), &self.text, own, from, max).await?;

        let mut contacts = Vec::new();
        for (id, contact, _) in found.contacts {
            let mut names = view::domains_of_contact(&view, id);
            let domains = names.by_ref().take(DOMAINS_MAX);
            contacts.push(FoundContact {
                sponsor: registrar::handle_of(&view, contact.sponsor)?,
                domains: domains.map(|name| name.map(|name| name.to_string())).collect::<Result<_, _>>()?,
                more_domains: names.next().is_some(),
                handle: contact.handle,
            });
        }
        drop(view);
        let search = ContactSearch { found: contacts.iter().map(|one| one.handle.clone()).collect() };
        context.submit(Prepared::with_optional_reason(Command::ContactSearch(search), self.reason)).await?;
        Ok(ContactsFound { contacts, partial: found.is_partial, next: found.next.map(|id| id.to_string()) })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn matches_beginnings_of_words_and_whole_addresses() {
        assert_eq!(words("Zoë  O'Neil-MÜLLER"), ["zoe", "o", "neil", "muller"]);
        assert!(is_match("muller", "mull") && is_match("li", "li") && is_match("a@b.test", "a@b.test"));
        assert!(!is_match("lisa", "li") && !is_match("muller", "mulx"));
        assert!(!is_match("ada@b.test", "ada") && !is_match("a@b.testing", "a@b.test"));
    }
}

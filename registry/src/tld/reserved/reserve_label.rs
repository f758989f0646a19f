//! Reserved and blocked labels of a TLD. Only the operator may register a reserved name, and nobody a blocked one. A
//! label has one reservation. To set another type, remove the old one first, so that none is forgotten.

use super::{
    list_versions::record_history,
    staged_list_upload::{self, PartReader},
};
use crate::{
    Feature, TldId,
    billing::STANDARD,
    domain,
    engine::{
        event::Event,
        outcome::Reply,
        refusal::{CommandField, Refusal, RuleError},
        rule::{Rule, RuleContext},
        tables::{LABEL_ENTRY, TLD},
    },
    idn,
    types::{
        domain_name::{self, DomainName, LabelForm},
        time::Timestamp,
    },
};
use serde::{Deserialize, Serialize};
use storage::{Read, Record, StorageError};
use words::words;

words! {
    /// The order is replicated: append only.
    /// The words are stored in the journal.
    #[derive(Serialize, Deserialize)]
    pub enum ReservationType {
        Reserved = "reserved",
        Blocked = "blocked",
        /// Can only be registered with an allocation token.
        Token = "reserved for a token",
    }
}

/// What is stored about a reserved, blocked or premium label.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct LabelEntry {
    /// `None`: the name is free, and only its price differs.
    pub kind: Option<ReservationType>,
    pub since: Timestamp,
    /// Free text for the operator, at most [`NOTE_MAX`] characters; not public.
    pub note: String,
    /// The price class for the next registration; `None`: `standard`.
    pub class: Option<Box<str>>,
}

/// Longest note, in characters.
pub const NOTE_MAX: usize = 255;

impl Record for LabelEntry {}

impl LabelEntry {
    pub(super) fn is_empty(&self) -> bool {
        self.kind.is_none() && self.class.is_none()
    }
}

/// Reserves or blocks a label.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ReserveLabel {
    pub tld: String,
    pub label: String,
    pub kind: ReservationType,
    /// Empty: the label keeps its note.
    pub note: String,
}

/// Removes the reservation of this type.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct UnreserveLabel {
    pub tld: String,
    pub label: String,
    pub kind: ReservationType,
}

/// What a TLD's lists say about exactly this label.
pub fn label_entry_by_id(
    db: &impl Read,
    tld_id: TldId,
    label: &str,
) -> Result<Option<LabelEntry>, StorageError> {
    read_label_entry(db, &mut PartReader::default(), tld_id, label)
}

/// The same for a caller that asks for many labels.
pub(crate) fn read_label_entry(
    db: &impl Read,
    parts: &mut PartReader,
    tld_id: TldId,
    label: &str,
) -> Result<Option<LabelEntry>, StorageError> {
    let stored = db.get(&LABEL_ENTRY, &(tld_id, label.to_owned()))?;
    let Some((number, commit)) = staged_list_upload::pending(db, tld_id)? else { return Ok(stored) };
    Ok(match parts.entry(db, number, label)? {
        Some(listed) => Some(commit.merge(stored.as_ref(), listed)).filter(|entry| !entry.is_empty()),
        None => stored,
    })
}

impl Rule for ReserveLabel {
    fn object(&self) -> String {
        format!("{}.{}", self.label, self.tld)
    }

    /// A label that already has this reservation keeps its date. The name may be registered; the reply says so.
    fn apply(&self, ctx: &mut RuleContext<'_>) -> Result<Reply, RuleError> {
        let (key, name) = find(ctx, &self.tld, &self.label)?;
        if self.note.chars().count() > NOTE_MAX {
            let reason = format!("at most {NOTE_MAX} characters");
            return Err(Refusal::TldInvalid { field: "note".into(), reason }.into());
        }
        let old = ctx.get(&LABEL_ENTRY, &key)?;
        let since = old.as_ref().map_or(ctx.at, |old| old.since);
        let class = old.as_ref().and_then(|old| old.class.clone());
        let mut entry = LabelEntry { kind: Some(self.kind), since, note: self.note.clone(), class };
        if let Some(old) = &old
            && self.note.is_empty()
            && Feature::ReservationsKeepNotes.is_on(ctx)?
        {
            entry.note.clone_from(&old.note);
        }
        match old {
            Some(LabelEntry { kind: Some(kind), .. }) if kind != self.kind => {
                return Err(Refusal::AlreadyListed { name: name.to_string(), kind }.into());
            }
            Some(old) if old == entry => ctx.emit(Event::LabelEntry(old)),
            old => put(ctx, &key, old, &entry)?,
        }
        Ok(Reply::LabelReserved { registered: domain::find(ctx, &name)?.is_some() })
    }
}

impl Rule for UnreserveLabel {
    fn object(&self) -> String {
        format!("{}.{}", self.label, self.tld)
    }

    fn apply(&self, ctx: &mut RuleContext<'_>) -> Result<Reply, RuleError> {
        let (key, name) = find(ctx, &self.tld, &self.label)?;
        let missing = || Refusal::NotListed { name: name.to_string(), kind: self.kind };
        let entry =
            ctx.get(&LABEL_ENTRY, &key)?.filter(|entry| entry.kind == Some(self.kind)).ok_or_else(missing)?;
        let new = LabelEntry { kind: None, ..entry.clone() };
        put(ctx, &key, Some(entry), &new)?;
        Ok(Reply::Ok)
    }
}

/// Sets the price class of a label. A registered name keeps the class in which it was bought.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SetPremiumClass {
    pub tld: String,
    pub label: String,
    /// `None`: back to `standard`.
    pub class: Option<String>,
}

impl Rule for SetPremiumClass {
    fn object(&self) -> String {
        format!("{}.{}", self.label, self.tld)
    }

    fn apply(&self, ctx: &mut RuleContext<'_>) -> Result<Reply, RuleError> {
        let (key, name) = find(ctx, &self.tld, &self.label)?;
        let tld = crate::tld::for_domain(ctx, &name)?;
        let class = self.class.as_deref().filter(|class| *class != STANDARD);
        if let Some(class) = class.filter(|class| tld.policy.price.iter().all(|row| *row.class != **class)) {
            let reason = format!("must be a class with a price: {class} has none");
            return Err(Refusal::TldInvalid { field: "class".into(), reason }.into());
        }
        let old = ctx.get(&LABEL_ENTRY, &key)?;
        let new = match &old {
            Some(old) => LabelEntry { class: class.map(Into::into), ..old.clone() },
            None => {
                LabelEntry { kind: None, since: ctx.at, note: String::new(), class: class.map(Into::into) }
            }
        };
        put(ctx, &key, old, &new)?;
        Ok(Reply::LabelReserved { registered: domain::find(ctx, &name)?.is_some() })
    }
}

/// Writes an entry, and records the old one in the journal.
pub(crate) fn put(
    ctx: &mut RuleContext<'_>,
    key: &(TldId, String),
    old: Option<LabelEntry>,
    new: &LabelEntry,
) -> Result<(), StorageError> {
    if store(ctx, ctx.at, ctx.row.0, key, old.as_ref(), new)?
        && let Some(old) = old
    {
        ctx.emit(Event::LabelEntry(old));
    }
    Ok(())
}

/// The only function that writes a label entry. An empty entry is removed. `at` and the log `index` are those of
/// the command that changed it. Returns whether anything changed.
pub(super) fn store(
    ctx: &mut RuleContext<'_>,
    at: Timestamp,
    index: u64,
    key: &(TldId, String),
    old: Option<&LabelEntry>,
    new: &LabelEntry,
) -> Result<bool, StorageError> {
    if old.map_or(new.is_empty(), |old| old == new) {
        return Ok(false);
    }
    record_history(ctx, at, index, key, old)?;
    if old.is_some_and(|old| old.kind.is_some()) && new.kind.is_none() {
        crate::launch::record_release(ctx, key.0, &key.1, at)?;
    }
    match old {
        None => ctx.insert(&LABEL_ENTRY, key, new)?,
        Some(old) if new.is_empty() => ctx.remove(&LABEL_ENTRY, key, old)?,
        Some(old) => ctx.replace(&LABEL_ENTRY, key, old, new)?,
    }
    idn::sync_label(ctx, key.0, &key.1, None)?;
    Ok(true)
}

/// The key of a label's entry, which can then be read and changed, and the full name.
fn find(
    ctx: &mut RuleContext<'_>,
    tld: &str,
    label: &str,
) -> Result<((TldId, String), DomainName), RuleError> {
    ctx.by.ensure_operator()?;
    let tld_name = DomainName::parse(tld).map_err(|error| Refusal::NameSyntax {
        about: CommandField::Object,
        name: tld.into(),
        fault: error,
    })?;
    let tld = ctx
        .get(&TLD, &tld_name)?
        .ok_or_else(|| Refusal::NotFound { about: CommandField::Object, object: tld_name.to_string() })?;

    let bad = || Refusal::LabelSyntax { label: label.into() };
    let name = DomainName::parse(&format!("{label}.{tld_name}")).map_err(|_| bad())?;
    if label.contains('.')
        || !matches!(domain_name::label_form(name.label()), LabelForm::Plain | LabelForm::ALabel)
    {
        return Err(bad().into());
    }

    let key = (tld.id, name.label().to_owned());
    staged_list_upload::write_pending(ctx, &key)?;
    Ok((key, name))
}

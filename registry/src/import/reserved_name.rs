//! Names that another registry reserved, blocked or priced as premium, and those that an import left out.

use super::{batch::invalid, resolver::Resolver};
use crate::{
    Feature,
    billing::STANDARD,
    engine::{
        refusal::{CommandField, Refusal, RuleError},
        rule::RuleContext,
        tables::LABEL_ENTRY,
    },
    tld::{self, LabelEntry, NOTE_MAX, NameLocation, ReservationType, Tld},
    types::{domain_name::DomainName, time::Timestamp},
};
use serde::{Deserialize, Serialize};
use storage::Read;

/// Begins the note of a name that is reserved because an import left it out. With another note, the reservation is
/// staff's own, and outlasts later imports.
pub const OMISSION_NOTE: &str = "Left out by an import: ";

/// Whether a name is reserved only because an import left it out.
pub fn is_omission(entry: &LabelEntry) -> bool {
    entry.kind == Some(ReservationType::Reserved) && entry.note.starts_with(OMISSION_NOTE)
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ImportedLabel {
    /// The full name.
    pub name: String,
    /// `None`: only its price differs.
    pub kind: Option<ReservationType>,
    /// `None`: now.
    pub since: Option<Timestamp>,
    pub note: String,
    pub class: Option<String>,
}

impl ImportedLabel {
    /// A label that has an entry already keeps its reservation and its price class, and gets the one that it lacks.
    pub(super) fn import(
        &self,
        ctx: &mut RuleContext<'_>,
        resolver: &mut Resolver<'_>,
    ) -> Result<(), RuleError> {
        let name: DomainName = CommandField::Object.parse_name(&self.name)?;
        let NameLocation::Registrable { tld_name, tld, .. } = tld::locate(ctx, &name)? else {
            return Err(Refusal::NotRegistrable { name: name.to_string() }.into());
        };
        resolver.ensure_covers(&tld_name)?;

        let key = (tld.id, name.label().to_owned());
        tld::write_pending(ctx, &key)?;
        let class = self.class.as_ref().map_or(Ok(None), |class| priced_class(&tld, class))?;
        if self.kind.is_none() && class.is_none() {
            return Ok(());
        }

        let new = LabelEntry {
            kind: self.kind,
            since: self.since.unwrap_or(ctx.at).min(ctx.at),
            note: self.note.chars().take(NOTE_MAX).collect(),
            class,
        };
        let Some(old) = ctx.get(&LABEL_ENTRY, &key)? else {
            return Ok(tld::put_label_entry(ctx, &key, None, &new)?);
        };

        if Feature::ImportsReplaceOmissions.is_on(ctx)? {
            let is_replaceable = is_omission(&old) || old.kind.is_none() && is_omission(&new);
            if is_replaceable && new.kind.is_some() {
                let replacement = LabelEntry { class: old.class.clone().or(new.class), ..new };
                return Ok(tld::put_label_entry(ctx, &key, Some(old), &replacement)?);
            }
            if is_omission(&new) {
                return Ok(());
            }
        }

        if !Feature::ImportMergesLabels.is_on(ctx)? {
            return Ok(());
        }
        let merged = LabelEntry {
            kind: old.kind.or(new.kind),
            since: old.since,
            note: if old.note.is_empty() { new.note } else { old.note.clone() },
            class: old.class.clone().or(new.class),
        };
        Ok(tld::put_label_entry(ctx, &key, Some(old), &merged)?)
    }
}

/// Ends the reservation that a name got when an earlier import left it out. It would outlast the domain otherwise.
pub(super) fn end_omission(ctx: &mut RuleContext<'_>, tld: &Tld, label: &str) -> Result<(), RuleError> {
    let key = (tld.id, label.to_owned());
    let is_omitted = ctx.get(&LABEL_ENTRY, &key)?.is_some_and(|entry| is_omission(&entry));
    if !is_omitted || !Feature::ImportsReplaceOmissions.is_on(ctx)? {
        return Ok(());
    }

    // A list that is being applied may change the entry.
    tld::write_pending(ctx, &key)?;
    let Some(old) = ctx.get(&LABEL_ENTRY, &key)?.filter(is_omission) else { return Ok(()) };
    let new = LabelEntry { kind: None, note: String::new(), ..old.clone() };
    Ok(tld::put_label_entry(ctx, &key, Some(old), &new)?)
}

/// A price class as it is stored: `None` is `standard`. The TLD must have prices for any other.
pub(super) fn priced_class(tld: &Tld, class: &str) -> Result<Option<Box<str>>, RuleError> {
    if class == STANDARD {
        return Ok(None);
    }
    if tld.policy.price.iter().all(|row| *row.class != *class) {
        return Err(invalid("price_class", format!("{class} has no price: add one to the zone's policy")));
    }
    Ok(Some(class.into()))
}

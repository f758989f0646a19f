//! Names that another registry reserved, blocked or priced as premium.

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

//! Names that another registry withheld or blocked.

use super::{part::invalid, past::Resolver};
use crate::{
    level,
    money::STANDARD,
    name::DomainName,
    refusal::{About, Refusal, Stop},
    rule::Act,
    tables::MARK,
    time::Timestamp,
    tld::{self, Mark, MarkKind, NOTE_MAX, Place, Tld},
};
use serde::{Deserialize, Serialize};
use storage::Read;

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct MarkArrival {
    /// The full name.
    pub name: String,
    /// `None`: only its price differs.
    pub kind: Option<MarkKind>,
    /// `None`: now.
    pub since: Option<Timestamp>,
    pub note: String,
    pub class: Option<String>,
}

impl MarkArrival {
    /// A label that is marked already keeps its state and its price class, and gets the one that it lacks.
    pub(super) fn enter(&self, act: &mut Act<'_>, resolver: &mut Resolver<'_>) -> Result<(), Stop> {
        let name: DomainName = About::Object.name(&self.name)?;
        let Place::Registrable { zone, tld, .. } = tld::place(act, &name)? else {
            return Err(Refusal::NotRegistrable { name: name.to_string() }.into());
        };
        resolver.must_fill(&zone)?;
        let key = (tld.id, name.label().to_owned());
        tld::write_pending(act, &key)?;
        let class = self.class.as_ref().map_or(Ok(None), |class| priced_class(&tld, class))?;
        if self.kind.is_none() && class.is_none() {
            return Ok(());
        }
        let new = Mark {
            kind: self.kind,
            since: self.since.unwrap_or(act.at).min(act.at),
            note: self.note.chars().take(NOTE_MAX).collect(),
            class,
        };
        let Some(old) = act.get(&MARK, &key)? else { return Ok(tld::put_mark(act, &key, None, &new)?) };
        if level::of(act)? < 3 {
            return Ok(());
        }
        let merged = Mark {
            kind: old.kind.or(new.kind),
            since: old.since,
            note: if old.note.is_empty() { new.note } else { old.note.clone() },
            class: old.class.clone().or(new.class),
        };
        Ok(tld::put_mark(act, &key, Some(old), &merged)?)
    }
}

/// A price class as it is stored: `None` is `standard`. The zone must have prices for any other.
pub(super) fn priced_class(tld: &Tld, class: &str) -> Result<Option<Box<str>>, Stop> {
    if class == STANDARD {
        return Ok(None);
    }
    if tld.policy.price.iter().all(|row| *row.class != *class) {
        return Err(invalid("price_class", format!("{class} has no price: add one to the zone's policy")));
    }
    Ok(Some(class.into()))
}

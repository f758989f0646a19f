//! The figures of a registrar in one TLD and month, and the command that adds to them.

use super::{Counter, agp_exemptions, query_totals, staff_figures};
use crate::{
    RegistrarId, TldId,
    engine::{
        journal::JournalKey,
        outcome::Reply,
        refusal::RuleError,
        rule::{Rule, RuleContext},
        tables::{FIGURES, FIGURES_CURSOR},
    },
    types::time::Month,
};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use storage::{Read, Record, StorageError};

/// A column of the transactions report. The order is replicated: append only.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Figure {
    /// At the end of the month.
    Domains,
    NameServers,
    /// By years, in the month in which the grace period ends.
    Adds(u8),
    Renews(u8),
    TransfersGained,
    TransfersGainingRejected,
    TransfersLost,
    TransfersLosingRejected,
    DisputesWon,
    DisputesLost,
    DisputesUndecided,
    /// In the month of the purge.
    DeletedInGrace,
    DeletedAfterGrace,
    Restored,
    RestoredWithoutReport,
    ExemptionRequests,
    ExemptionsGranted,
    ExemptedDomains,
    AttemptedAdds,
    /// How many registrars were admitted at the end of the month. It is in the row of [`RegistrarId::NONE`].
    Registrars,
    /// Those of [`Figure::DeletedAfterGrace`] that were purged before their expiry. No report has this column.
    DeletedBeforeExpiry,
    /// The same domains, in the month in which they would have expired. No report has this column.
    GoneAtExpiry,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Figures(BTreeMap<Figure, i64>);

impl Record for Figures {}

impl Figures {
    pub fn get(&self, figure: Figure) -> i64 {
        self.0.get(&figure).copied().unwrap_or_default()
    }

    pub fn add(&mut self, figure: Figure, more: i64) {
        match self.get(figure).saturating_add(more) {
            0 => self.0.remove(&figure),
            sum => self.0.insert(figure, sum),
        };
    }

    pub fn add_all(&mut self, more: &Figures) {
        more.0.iter().for_each(|(figure, more)| self.add(*figure, *more));
    }

    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// The registrations of all periods.
    pub fn adds(&self) -> i64 {
        self.0.range(Figure::Adds(0)..=Figure::Adds(u8::MAX)).map(|(_, count)| count).sum()
    }

    /// The domains that were not renewed: they were purged after their expiry, or were gone by then.
    pub fn lapses(&self) -> i64 {
        self.get(Figure::DeletedAfterGrace) - self.get(Figure::DeletedBeforeExpiry)
            + self.get(Figure::GoneAtExpiry)
    }

    /// The renewals of all periods.
    pub fn renews(&self) -> i64 {
        self.0.range(Figure::Renews(0)..=Figure::Renews(u8::MAX)).map(|(_, count)| count).sum()
    }
}

pub type FiguresKey = (TldId, Month, RegistrarId);

/// How far the journal has been counted.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct FiguresCursor {
    pub next: JournalKey,
    /// The last month with totals. Nothing from the journal is added to it any more.
    pub closed: Option<Month>,
}

impl Record for FiguresCursor {}

pub(super) fn cursor(db: &impl Read) -> Result<FiguresCursor, StorageError> {
    Ok(db.get(&FIGURES_CURSOR, &0)?.unwrap_or_default())
}

/// The last month that is counted to its end.
pub fn last_closed(db: &impl Read) -> Result<Option<Month>, StorageError> {
    Ok(cursor(db)?.closed)
}

pub fn is_closed(db: &impl Read, month: Month) -> Result<bool, StorageError> {
    Ok(last_closed(db)? >= Some(month))
}

/// Adds to the figures, and moves the cursor.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct FiguresCount {
    pub from: FiguresCursor,
    pub to: FiguresCursor,
    pub rows: BTreeMap<FiguresKey, Figures>,
}

impl Rule for FiguresCount {
    fn object(&self) -> String {
        String::new()
    }

    fn apply(&self, ctx: &mut RuleContext<'_>) -> Result<Reply, RuleError> {
        ctx.by.ensure_operator()?;
        match ctx.get(&FIGURES_CURSOR, &0)? {
            // another leader has already counted this
            old if old.unwrap_or_default() != self.from => return Err(RuleError::Superseded),
            Some(old) => ctx.replace(&FIGURES_CURSOR, &0, &old, &self.to)?,
            None => ctx.insert(&FIGURES_CURSOR, &0, &self.to)?,
        }
        for (key, more) in &self.rows {
            match ctx.get(&FIGURES, key)? {
                Some(old) => {
                    let mut new = old.clone();
                    new.add_all(more);
                    ctx.replace(&FIGURES, key, &old, &new)?;
                }
                None => ctx.insert(&FIGURES, key, more)?,
            }
        }
        Ok(Reply::Ok)
    }
}

pub(super) fn operational_registrars(db: &impl Read, tld: TldId, month: Month) -> Result<i64, StorageError> {
    Ok(db.get(&FIGURES, &(tld, month, RegistrarId::NONE))?.unwrap_or_default().get(Figure::Registrars))
}

/// What the journal and the month's end gave for one registrar, or for all together.
pub fn month_sums(
    db: &impl Read,
    tld: TldId,
    month: Month,
    registrar: Option<RegistrarId>,
) -> Result<Figures, StorageError> {
    let first = (tld, month, registrar.unwrap_or(RegistrarId::NONE));
    let last = (tld, month, registrar.unwrap_or(RegistrarId::MAX));
    let mut sums = Figures::default();
    for row in db.range(&FIGURES, first..=last) {
        sums.add_all(&row?.1);
    }
    Ok(sums)
}

/// The figures of a month from all sources, for the registrars that have any.
pub fn month_figures(
    db: &impl Read,
    tld: TldId,
    month: Month,
) -> Result<BTreeMap<RegistrarId, Figures>, StorageError> {
    let rows = db.range(&FIGURES, (tld, month, RegistrarId::NONE)..=(tld, month, RegistrarId::MAX));
    let rows = rows.map(|item| item.map(|((.., registrar), figures)| (registrar, figures)));
    let mut all: BTreeMap<RegistrarId, Figures> = rows.collect::<Result<_, _>>()?;

    let mut add = |registrar, figure, count: u64| {
        all.entry(registrar).or_default().add(figure, i64::try_from(count).unwrap_or(i64::MAX));
    };
    for ((counter, registrar), count) in query_totals(db, tld, month)? {
        if counter == Counter::DomainCreate {
            add(registrar, Figure::AttemptedAdds, count);
        }
    }

    for (registrar, disputes) in staff_figures(db, tld, month)?.disputes {
        add(registrar, Figure::DisputesWon, disputes.won.into());
        add(registrar, Figure::DisputesLost, disputes.lost.into());
        add(registrar, Figure::DisputesUndecided, disputes.undecided.into());
    }

    for exemption in agp_exemptions(db, tld, month)? {
        add(exemption.registrar, Figure::ExemptionRequests, 1);
        add(exemption.registrar, Figure::ExemptionsGranted, (exemption.granted > 0).into());
        add(exemption.registrar, Figure::ExemptedDomains, exemption.granted.into());
    }

    // This figure alone must not give a registrar a line in a report, years after its last domain.
    for figures in all.values_mut() {
        figures.0.remove(&Figure::GoneAtExpiry);
    }
    all.retain(|registrar, figures| *registrar != RegistrarId::NONE && !figures.is_empty());
    Ok(all)
}

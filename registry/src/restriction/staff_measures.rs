//! Which of staff's measures holds each server status of a domain or contact, so that an unlock can't lift a court order.
//!
//! A status of an earlier release or of an import has no measure. Any of them can lift it.

use super::Cause;
use crate::{
    Feature,
    domain::REGISTRY_LOCK,
    engine::{
        refusal::{Refusal, RuleError},
        rule::RuleContext,
        tables::STAFF_STATUSES,
    },
    types::epp_status::{Status, Statuses},
};
use serde::{Deserialize, Serialize};
use storage::{Read, Record, StorageError};
use words::words;

words! {
    /// How staff set a server status. The order is replicated: append only.
    /// The words are stored in the journal.
    #[derive(Default, Serialize, Deserialize)]
    pub enum StaffMeasure {
        /// By naming the status.
        #[default]
        Update = "update",
        Lock = "lock",
        Hold = "hold",
    }
}

impl StaffMeasure {
    /// The statuses that it always sets.
    pub fn statuses(self) -> &'static [Status] {
        match self {
            StaffMeasure::Update => &[],
            StaffMeasure::Lock => &REGISTRY_LOCK,
            StaffMeasure::Hold => &[Status::ServerHold],
        }
    }
}

/// The statuses of each [`StaffMeasure`], in its order.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct StaffStatuses([Statuses; 3]);

impl Record for StaffStatuses {}

impl StaffStatuses {
    pub(crate) fn load(db: &impl Read, object: u64) -> Result<StaffStatuses, StorageError> {
        Ok(db.get(&STAFF_STATUSES, &object)?.unwrap_or_default())
    }

    pub(crate) fn has(self, measure: StaffMeasure, status: Status) -> bool {
        self.0[measure as usize].has(status)
    }

    /// The causes of a status that staff have set.
    pub(super) fn causes_of(self, status: Status) -> Vec<(Status, Cause)> {
        let holding = StaffMeasure::ALL.into_iter().filter(|measure| self.has(*measure, status));
        let causes: Vec<_> = holding.map(|measure| (status, Cause::Measure(measure))).collect();
        if causes.is_empty() { vec![(status, Cause::Staff)] } else { causes }
    }

    fn write(self, ctx: &mut RuleContext<'_>, object: u64, old: StaffStatuses) -> Result<(), StorageError> {
        let [old, new] = [old, self].map(|row| (row != StaffStatuses::default()).then_some(row));
        ctx.set_row(&STAFF_STATUSES, &object, old.as_ref(), new.as_ref())
    }
}

/// The status lists of an update.
pub(crate) struct StatusUpdate<'u> {
    /// The id of the domain or contact.
    pub object: u64,
    pub name: &'u str,
    pub measure: StaffMeasure,
    pub add: &'u [String],
    pub rem: &'u [String],
}

impl StatusUpdate<'_> {
    /// Returns the new statuses of a contact.
    pub(crate) fn apply_to_contact(
        &self,
        ctx: &mut RuleContext<'_>,
        old: Statuses,
    ) -> Result<Statuses, RuleError> {
        if ctx.acts_as_client() || !Feature::StaffMeasures.is_on(ctx)? {
            return old.apply_update(ctx, self.add, self.rem);
        }
        let held = StaffStatuses::load(ctx, self.object)?;
        let of_staff = old.iter().filter(|status| !status.is_client_status());
        let causes: Vec<_> = of_staff.flat_map(|status| held.causes_of(status)).collect();
        self.apply(ctx, old, &causes)
    }

    /// Adds and removes the measure's own statuses, and returns what becomes of `old`.
    ///
    /// # Errors
    /// [`Refusal::StatusHeld`] if the update only removes statuses that have other causes; those of
    /// [`Statuses::apply_update`].
    pub(super) fn apply(
        &self,
        ctx: &mut RuleContext<'_>,
        old: Statuses,
        causes: &[(Status, Cause)],
    ) -> Result<Statuses, RuleError> {
        let rem = self.own_removals(causes)?;
        let new = old.apply_update(ctx, self.add, &rem)?;
        if !Feature::StaffMeasures.is_on(ctx)? {
            return Ok(new);
        }

        let before = StaffStatuses::load(ctx, self.object)?;
        let mut held = before;
        let own = &mut held.0[self.measure as usize];
        *own = rem.iter().filter_map(|word| Status::parse(word)).fold(*own, Statuses::without);
        *own = self.add.iter().filter_map(|word| Status::parse(word)).fold(*own, Statuses::with);
        held.write(ctx, self.object, before)?;
        Ok(held.0.into_iter().flat_map(Statuses::iter).fold(new, Statuses::with))
    }

    /// If the measure lifts any status, the list may name absent ones too. So a lock can be lifted of which only a part is
    /// set.
    fn own_removals(&self, causes: &[(Status, Cause)]) -> Result<Vec<String>, Refusal> {
        let causes_of = |word: &str| -> Vec<Cause> {
            causes.iter().filter(|(status, _)| status.as_str() == word).map(|(_, cause)| *cause).collect()
        };
        let own_causes = [Cause::Staff, Cause::Measure(self.measure)];
        let is_own = |word: &str| causes_of(word).iter().any(|cause| own_causes.contains(cause));
        let lifts_any = self.rem.iter().any(|word| is_own(word));
        let is_skipped = |word: &str| match causes_of(word).is_empty() {
            true => lifts_any && Status::parse(word).is_some_and(|status| !status.is_client_status()),
            false => !is_own(word),
        };
        let own: Vec<String> = self.rem.iter().filter(|word| !is_skipped(word)).cloned().collect();

        // An unlock that finds only a court order names it, not the statuses that are absent.
        let is_preset = self.measure != StaffMeasure::Update;
        let does_nothing = self.add.is_empty() && (own.is_empty() || (is_preset && !lifts_any));
        let Some(status) = self.rem.iter().find(|word| does_nothing && is_skipped(word)) else {
            return Ok(own);
        };
        let causes: Vec<String> = causes_of(status).iter().map(ToString::to_string).collect();
        Err(Refusal::StatusHeld { name: self.name.into(), status: status.clone(), causes: causes.join(", ") })
    }
}

/// Forgets the measures of statuses that an object has lost. `new` is `None` for its purge.
pub(crate) fn follow_statuses(
    ctx: &mut RuleContext<'_>,
    object: u64,
    old: Statuses,
    new: Option<Statuses>,
) -> Result<(), StorageError> {
    let kept = new.unwrap_or_default();
    let lost = || old.iter().filter(|status| !status.is_client_status() && !kept.has(*status));
    if lost().next().is_none() {
        return Ok(());
    }
    let before = StaffStatuses::load(ctx, object)?;
    StaffStatuses(before.0.map(|own| lost().fold(own, Statuses::without))).write(ctx, object, before)
}

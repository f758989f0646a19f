//! Turns an object of the files into what a correct import has made of it by now. Each step has a narrow condition and
//! leaves a note. Whatever still differs afterwards is a mismatch.

use super::{
    change_notes::{Note, note},
    omissions::is_omission,
    source_index::SourceIndex,
};
use escrow::{DomainRecord, HostRecord, ObjectRecord, RecordMeta, RecordTime, ReservedRecord, RgpRecord};
use operations::migration::ImportEffect::{Assumed, Changed, Deleted, Ignored, Renewed};
use registry::{DAY_MS, Timestamp, billing::STANDARD, tld::NOTE_MAX};

const STAGES: [&str; 3] = ["redemptionPeriod", "pendingRestore", "pendingDelete"];

pub struct ExpectedState<'i> {
    pub index: &'i SourceIndex,
    pub now: RecordTime,
    pub watermark: Option<RecordTime>,
    /// When the latest import into these TLDs began.
    pub started: Option<RecordTime>,
}

impl ExpectedState<'_> {
    pub fn apply(&self, object: &mut ObjectRecord, stored: &ObjectRecord, notes: &mut Vec<Note>) {
        match (object, stored) {
            (ObjectRecord::Registrar(source), ObjectRecord::Registrar(stored))
                if source.status.as_deref() == Some("terminated")
                    && stored.status.as_deref() == Some("readonly") =>
            {
                source.status.clone_from(&stored.status);
                notes.push(note(Changed, "is terminated in the files, and suspended here"));
            }
            (ObjectRecord::Reserved(source), ObjectRecord::Reserved(stored)) => {
                self.reserved(source, stored, notes);
            }
            (ObjectRecord::Contact(source), ObjectRecord::Contact(stored)) => {
                self.transfer(&mut source.past, &stored.past, notes);
            }
            (ObjectRecord::Host(source), ObjectRecord::Host(stored)) => self.host(source, stored, notes),
            (ObjectRecord::Domain(source), ObjectRecord::Domain(stored)) => {
                self.domain(source, stored, notes);
            }
            _ => {}
        }
    }

    fn reserved(&self, source: &mut ReservedRecord, stored: &ReservedRecord, notes: &mut Vec<Note>) {
        source.class.take_if(|class| class == STANDARD);
        if source.state.is_empty() && is_omission(stored) {
            source.state.clone_from(&stored.state);
            source.note.clone_from(&stored.note);
            source.created = None;
            notes.push(note(Changed, "is reserved, because an import has left it out"));
        }
        if let Some(text) = source.note.as_mut().filter(|text| text.chars().count() > NOTE_MAX) {
            *text = text.chars().take(NOTE_MAX).collect();
            notes.push(note(Changed, "had a note that was too long: its end is cut off"));
        }

        if source.created > stored.created
            && self.started.is_some_and(|started| stored.created >= Some(started))
        {
            source.created = None;
            notes.push(note(Changed, "had a date in the future: it holds since the import"));
        }

        if source.created != stored.created && stored.created <= self.started {
            // It was listed before the import, which only adds what it lacked.
            let before = source.clone();
            if !stored.state.is_empty() {
                source.state.clone_from(&stored.state);
            }
            source.class = source.class.take().map(|class| stored.class.clone().unwrap_or(class));
            source.note = source.note.take().map(|text| stored.note.clone().unwrap_or(text));
            source.created = None;
            if *source != before {
                notes.push(note(Ignored, "was listed here before the import, and keeps its values"));
            }
        }
    }

    fn host(&self, source: &mut HostRecord, stored: &HostRecord, notes: &mut Vec<Note>) {
        if self.index.superordinate(&source.name).is_none() {
            if !std::mem::take(&mut source.addresses).is_empty() {
                notes.push(note(Ignored, "is outside the TLDs of this registry: its addresses are left out"));
            }
        } else if !source.past.registrar.eq_ignore_ascii_case(&stored.past.registrar) {
            // the registry answers with the domain's, which is compared there
            source.past.registrar.clone_from(&stored.past.registrar);
            notes.push(note(Changed, "has the registrar of its domain"));
        }
    }

    /// Returns whether a pending transfer was approved at its deadline.
    fn transfer(&self, source: &mut RecordMeta, stored: &RecordMeta, notes: &mut Vec<Note>) -> bool {
        let (Some(transfer), Some(other)) = (&mut source.transfer, &stored.transfer) else { return false };

        // registries differ in whom they name here, and this one derives it
        if transfer.status == "clientCancelled" || transfer.acting.eq_ignore_ascii_case(&transfer.gaining) {
            transfer.acting.clone_from(&other.acting);
        }

        if transfer.status != "pending" {
            return false;
        }
        if transfer.action > self.now || !other.status.starts_with("server") {
            if transfer.expiry.take_if(|expiry| Some(*expiry) != other.expiry).is_some() {
                notes.push(note(Changed, "has a pending transfer, whose years follow from the TLD's policy"));
            }
            return false;
        }

        notes.push(note(Changed, "had a pending transfer, which ended at its deadline"));
        transfer.status.clone_from(&other.status);
        transfer.expiry = None;

        let is_approved = other.status == "serverApproved";
        if is_approved {
            source.registrar.clone_from(&transfer.gaining);
            (source.transferred, source.updated) = (Some(transfer.action), None);
        }
        is_approved
    }

    fn domain(&self, source: &mut DomainRecord, stored: &DomainRecord, notes: &mut Vec<Note>) {
        let Some(tld) = self.index.tld_policy(&source.name) else { return };

        let is_stage = |period: &RgpRecord| STAGES.contains(&period.status.as_str());
        let (stages, mut graces): (Vec<RgpRecord>, Vec<RgpRecord>) = source.rgp.drain(..).partition(is_stage);
        let before = graces.len();
        graces.retain(|grace| match grace.until {
            Some(until) => until > self.now,
            None => stored.rgp.iter().any(|other| other.status == grace.status),
        });
        if graces.len() < before {
            notes.push(note(Ignored, "had a grace period that is over"));
        }

        let mut stage = stages.into_iter().next();
        if stage.is_none() && source.past.computed.iter().any(|status| status == "pendingDelete") {
            let status = if tld.has_redemption { "redemptionPeriod" } else { "pendingDelete" };
            stage = Some(RgpRecord { status: status.into(), until: None, years: None });
            notes.push(note(
                Assumed,
                "was pendingDelete without a stage: it got the TLD's first stage of deletion",
            ));
        }

        let stored_stage = stored.rgp.iter().find(|period| is_stage(period));
        if let Some(stage) = &mut stage {
            stage.years = None;
            if stage.until.take_if(|until| Some(*until) <= self.watermark).is_some() {
                notes.push(note(
                    Assumed,
                    "had a stage that ended before the time of the files: it began again",
                ));
            }
            if let Some(later) = stored_stage.filter(|_| stage.until.is_some_and(|until| until <= self.now)) {
                stage.clone_from(later);
                notes.push(note(Deleted, "has reached its next stage of deletion"));
            }
        }

        if self.transfer(&mut source.past, &stored.past, notes) {
            // the transfer may add years, and give the new registrar copies of the contacts
            source.expiry = source.expiry.max(stored.expiry);
            source.registrant.clone_from(&stored.registrant);
            source.contacts.clone_from(&stored.contacts);
            graces = stored.rgp.iter().filter(|period| !is_stage(period)).cloned().collect();
        }

        if let Some(expiry) = source.expiry.filter(|expiry| *expiry <= self.now && stage.is_none()) {
            let hold_ms = i64::from(tld.expired_hold_days) * DAY_MS;
            let is_hold_over = !tld.renews_at_expiry && expiry.0 + hold_ms <= self.now.0;
            let may_be_cancelled =
                source.past.statuses.iter().any(|status| status == "clientRenewProhibited");
            if tld.renews_at_expiry && stored.expiry == self.renewed(expiry) {
                source.expiry = stored.expiry;
                let is_renewal = |grace: &RgpRecord| grace.status == "autoRenewPeriod";
                graces.retain(|grace| !is_renewal(grace));
                graces.extend(stored.rgp.iter().filter(|grace| is_renewal(grace)).cloned());
                notes.push(note(Renewed, "had expired: the TLD's policy has renewed it"));
            } else if stored_stage.is_some() && (is_hold_over || may_be_cancelled) {
                stage = stored_stage.cloned();
                notes.push(note(Deleted, "had expired: the TLD's policy has deleted it"));
            }
        }

        source.rgp = graces.into_iter().chain(stage).collect();
    }

    /// The expiry after the automatic renewals until now.
    fn renewed(&self, expiry: RecordTime) -> Option<RecordTime> {
        let years = std::iter::successors(Some(Timestamp(expiry.0)), |expiry| Some(expiry.plus_years(1)));
        years.take(10_000).map(|expiry| RecordTime(expiry.0)).find(|expiry| *expiry > self.now)
    }
}

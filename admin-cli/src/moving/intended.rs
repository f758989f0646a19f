//! Turns an object of the files into what a correct import has made of it by now. Each step has a narrow condition and
//! leaves a note. Whatever still differs afterwards is a fault.

use super::{
    index::Index,
    notes::{Note, note},
};
use admin::wire::ImportEffect::{Assumed, Changed, Deleted, Ignored, Renewed};
use escrow::{Domain, Host, Object, Past, Reserved, Rgp, Time};
use registry::{Timestamp, money::STANDARD, tld::NOTE_MAX};

const STAGES: [&str; 3] = ["redemptionPeriod", "pendingRestore", "pendingDelete"];

pub struct Intended<'i> {
    pub index: &'i Index,
    pub now: Time,
    pub watermark: Option<Time>,
    /// When the latest import into these zones began.
    pub begun: Option<Time>,
}

impl Intended<'_> {
    pub fn apply(&self, object: &mut Object, here: &Object, notes: &mut Vec<Note>) {
        match (object, here) {
            (Object::Registrar(own), Object::Registrar(here))
                if own.status.as_deref() == Some("terminated")
                    && here.status.as_deref() == Some("readonly") =>
            {
                own.status.clone_from(&here.status);
                notes.push(note(Changed, "is terminated in the files, and suspended here"));
            }
            (Object::Reserved(own), Object::Reserved(here)) => self.reserved(own, here, notes),
            (Object::Contact(own), Object::Contact(here)) => {
                self.transfer(&mut own.past, &here.past, notes);
            }
            (Object::Host(own), Object::Host(here)) => self.host(own, here, notes),
            (Object::Domain(own), Object::Domain(here)) => self.domain(own, here, notes),
            _ => {}
        }
    }

    fn reserved(&self, own: &mut Reserved, here: &Reserved, notes: &mut Vec<Note>) {
        own.class.take_if(|class| class == STANDARD);
        if let Some(text) = own.note.as_mut().filter(|text| text.chars().count() > NOTE_MAX) {
            *text = text.chars().take(NOTE_MAX).collect();
            notes.push(note(Changed, "had a note that was too long: its end is cut off"));
        }
        if own.created > here.created && self.begun.is_some_and(|begun| here.created >= Some(begun)) {
            own.created = None;
            notes.push(note(Changed, "had a date in the future: it holds since the import"));
        }
        if own.created != here.created && here.created <= self.begun {
            // It was listed before the import, which only adds what it lacked.
            let before = own.clone();
            if !here.state.is_empty() {
                own.state.clone_from(&here.state);
            }
            own.class = own.class.take().map(|class| here.class.clone().unwrap_or(class));
            own.note = own.note.take().map(|text| here.note.clone().unwrap_or(text));
            own.created = None;
            if *own != before {
                notes.push(note(Ignored, "was listed here before the import, and keeps its values"));
            }
        }
    }

    fn host(&self, own: &mut Host, here: &Host, notes: &mut Vec<Note>) {
        if self.index.above(&own.name).is_none() {
            if !std::mem::take(&mut own.addresses).is_empty() {
                notes
                    .push(note(Ignored, "lies outside of the zones served here: its addresses are left out"));
            }
        } else if !own.past.registrar.eq_ignore_ascii_case(&here.past.registrar) {
            // the registry answers with the domain's, which is compared there
            own.past.registrar.clone_from(&here.past.registrar);
            notes.push(note(Changed, "has the registrar of its domain"));
        }
    }

    /// Returns whether a pending transfer was approved at its deadline.
    fn transfer(&self, own: &mut Past, here: &Past, notes: &mut Vec<Note>) -> bool {
        let (Some(transfer), Some(other)) = (&mut own.transfer, &here.transfer) else { return false };
        // registries differ in whom they name here, and this one derives it
        if transfer.status == "clientCancelled" || transfer.acting.eq_ignore_ascii_case(&transfer.gaining) {
            transfer.acting.clone_from(&other.acting);
        }
        if transfer.status != "pending" {
            return false;
        }
        if transfer.action > self.now || !other.status.starts_with("server") {
            if transfer.expiry.take_if(|expiry| Some(*expiry) != other.expiry).is_some() {
                notes
                    .push(note(Changed, "has a pending transfer, whose years follow from the zone's policy"));
            }
            return false;
        }
        notes.push(note(Changed, "had a pending transfer, which ended at its deadline"));
        transfer.status.clone_from(&other.status);
        transfer.expiry = None;
        let is_approved = other.status == "serverApproved";
        if is_approved {
            own.registrar.clone_from(&transfer.gaining);
            (own.transferred, own.updated) = (Some(transfer.action), None);
        }
        is_approved
    }

    fn domain(&self, own: &mut Domain, here: &Domain, notes: &mut Vec<Note>) {
        let Some(zone) = self.index.policy(&own.name) else { return };
        let is_stage = |period: &Rgp| STAGES.contains(&period.status.as_str());
        let (stages, mut graces): (Vec<Rgp>, Vec<Rgp>) = own.rgp.drain(..).partition(is_stage);
        let before = graces.len();
        graces.retain(|grace| match grace.until {
            Some(until) => until > self.now,
            None => here.rgp.iter().any(|other| other.status == grace.status),
        });
        if graces.len() < before {
            notes.push(note(Ignored, "had a grace period that is over"));
        }
        let mut stage = stages.into_iter().next();
        if stage.is_none() && own.past.computed.iter().any(|status| status == "pendingDelete") {
            let status = if zone.has_redemption { "redemptionPeriod" } else { "pendingDelete" };
            stage = Some(Rgp { status: status.into(), until: None, years: None });
            notes.push(note(
                Assumed,
                "was pendingDelete without a stage: it got the zone's first stage of deletion",
            ));
        }
        let stage_here = here.rgp.iter().find(|period| is_stage(period));
        if let Some(stage) = &mut stage {
            stage.years = None;
            if stage.until.take_if(|until| Some(*until) <= self.watermark).is_some() {
                notes.push(note(
                    Assumed,
                    "had a stage that ended before the time of the files: it began again",
                ));
            }
            if let Some(later) = stage_here.filter(|_| stage.until.is_some_and(|until| until <= self.now)) {
                stage.clone_from(later);
                notes.push(note(Deleted, "has reached its next stage of deletion"));
            }
        }
        if self.transfer(&mut own.past, &here.past, notes) {
            // the transfer may add years, and give the new registrar copies of the contacts
            own.expiry = own.expiry.max(here.expiry);
            own.registrant.clone_from(&here.registrant);
            own.contacts.clone_from(&here.contacts);
            graces = here.rgp.iter().filter(|period| !is_stage(period)).cloned().collect();
        }
        if let Some(expiry) = own.expiry.filter(|expiry| *expiry <= self.now && stage.is_none()) {
            let hold_ms = i64::from(zone.expired_hold_days) * 86_400_000;
            if zone.renews_at_expiry && here.expiry == self.renewed(expiry) {
                own.expiry = here.expiry;
                let is_renewal = |grace: &Rgp| grace.status == "autoRenewPeriod";
                graces.retain(|grace| !is_renewal(grace));
                graces.extend(here.rgp.iter().filter(|grace| is_renewal(grace)).cloned());
                notes.push(note(Renewed, "had expired: the zone has renewed it"));
            } else if !zone.renews_at_expiry && stage_here.is_some() && expiry.0 + hold_ms <= self.now.0 {
                stage = stage_here.cloned();
                notes.push(note(Deleted, "had expired: the zone has deleted it"));
            }
        }
        own.rgp = graces.into_iter().chain(stage).collect();
    }

    /// The expiry after the automatic renewals until now.
    fn renewed(&self, expiry: Time) -> Option<Time> {
        let years = std::iter::successors(Some(Timestamp(expiry.0)), |expiry| Some(expiry.plus_years(1)));
        years.take(10_000).map(|expiry| Time(expiry.0)).find(|expiry| *expiry > self.now)
    }
}

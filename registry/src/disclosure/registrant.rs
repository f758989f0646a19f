//! The registrant's side: who received their data, and their response before staff decide.

use super::{
    DisclosureRequest, by_number, find, list_open, not_found, object_name, submit_request::ensure_system,
    write,
};
use crate::{
    ContactId, DisclosureId, DomainName, Feature,
    crypto::seal::Sealed,
    engine::{
        outcome::Reply,
        refusal::{Refusal, RuleError},
        rule::{Rule, RuleContext},
        tables::DISCLOSURE_BY_REGISTRANT,
    },
    types::time::Timestamp,
};
use serde::{Deserialize, Serialize};
use storage::{Read, StorageError};

/// How many disclosures a registrant sees.
const LOG_MAX: usize = 200;
/// How many open requests an outage examines.
const EXTENDED_MAX: usize = 10_000;

/// The registrant responds before staff decide. This ends the objection period.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct DisclosureObjection {
    pub number: DisclosureId,
    /// The id of the registrant's contact, which its link proves.
    pub registrant: ContactId,
    /// What it says to staff.
    pub text: Option<Sealed>,
}

impl Rule for DisclosureObjection {
    fn object(&self) -> String {
        object_name(self.number)
    }

    fn epochs(&self) -> [Option<u32>; 2] {
        [self.text.as_ref().map(|text| text.epoch), None]
    }

    /// Also accepted after the objection period, as long as staff have not decided.
    fn apply(&self, ctx: &mut RuleContext<'_>) -> Result<Reply, RuleError> {
        ensure_system(ctx.by)?;
        let old = find(ctx, self.number)?;
        let asked = old.objection_period.filter(|period| period.registrant == self.registrant);
        let mut period = asked.ok_or_else(|| not_found(self.number))?;
        if old.decision.is_some() {
            return Err(Refusal::RequestDecided { number: self.number }.into());
        }
        period.answered = Some(ctx.at);
        let mut new = DisclosureRequest { objection_period: Some(period), ..old.clone() };
        new.documents.objection.clone_from(&self.text);
        write(ctx, self.number, Some(&old), Some(&new))?;
        Ok(Reply::Ok)
    }
}

/// Gives a TLD's registrants back the time to object that they have lost in an outage since `last`. The end of the
/// TLD's pause would be too late, because requests must be answered within days.
pub(crate) fn extend_objection_periods(
    ctx: &mut RuleContext<'_>,
    tld_name: &DomainName,
    last: Timestamp,
) -> Result<(), StorageError> {
    if !Feature::WiderPauses.is_on(ctx)? {
        return Ok(());
    }

    for (number, old) in list_open(ctx, EXTENDED_MAX)? {
        let mut new = old.clone();
        if let Some(period) = &mut new.objection_period
            && last < period.until
            && old.name.parent().as_ref() == Some(tld_name)
        {
            period.until = period.until.plus_ms(ctx.at.0 - last.0);
            write(ctx, number, Some(&old), Some(&new))?;
        }
    }
    Ok(())
}

fn list_for_registrant(
    db: &impl Read,
    registrant: ContactId,
    is_listed: impl Fn(&DisclosureRequest) -> bool,
) -> Result<Vec<(DisclosureId, DisclosureRequest)>, StorageError> {
    let keys = (registrant, DisclosureId::NONE)..=(registrant, DisclosureId::MAX);
    let mut found = Vec::new();
    for key in db.keys_rev(&DISCLOSURE_BY_REGISTRANT, keys) {
        let (_, number) = key?;
        found.extend(by_number(db, number)?.filter(&is_listed).map(|request| (number, request)));
        if found.len() == LOG_MAX {
            break;
        }
    }
    Ok(found)
}

/// The disclosures that a registrant may know of at `at`, newest first.
pub fn list_disclosed(
    db: &impl Read,
    registrant: ContactId,
    at: Timestamp,
) -> Result<Vec<(DisclosureId, DisclosureRequest)>, StorageError> {
    let is_known = |request: &DisclosureRequest| {
        let answer = request.decision.as_ref().filter(|answer| answer.registrant == Some(registrant));
        answer.and_then(|answer| answer.notify_at).is_some_and(|notify_at| notify_at <= at)
    };
    list_for_registrant(db, registrant, is_known)
}

/// The requests to which a registrant can still object.
pub fn list_objectable(
    db: &impl Read,
    registrant: ContactId,
) -> Result<Vec<(DisclosureId, DisclosureRequest)>, StorageError> {
    let is_asked = |request: &DisclosureRequest| {
        request.decision.is_none()
            && request.objection_period.is_some_and(|period| period.registrant == registrant)
    };
    list_for_registrant(db, registrant, is_asked)
}

//! Registrars from another registry. They can't log in until the operator gives them a password.

use super::part::invalid;
use crate::{
    contact::is_handle,
    refusal::{Refusal, Stop},
    registrar::{self, Billing, Profile, Registrar, SESSIONS_DEFAULT, Suspension, check_profile, write},
    rule::Act,
    seal::Sealed,
    time::Timestamp,
};
use serde::{Deserialize, Serialize};

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RegistrarArrival {
    pub handle: String,
    pub profile: Profile,
    /// `None`: now.
    pub created: Option<Timestamp>,
    pub updated: Option<Timestamp>,
    /// Why it may not work, if it may not.
    pub suspended: Option<String>,
    /// One that nobody knows.
    pub password: Sealed,
}

impl RegistrarArrival {
    /// A registrar that is there already stays as it is.
    pub(super) fn enter(&self, act: &mut Act<'_>) -> Result<(), Stop> {
        if !is_handle(&self.handle) {
            return Err(Refusal::HandleSyntax { handle: self.handle.clone() }.into());
        }
        if registrar::by_handle(act, &self.handle)?.is_some() {
            return Ok(());
        }
        check_profile(act, &self.profile, None)?;
        let created = self.created.unwrap_or(act.at);
        if created > act.at || self.updated.is_some_and(|updated| updated > act.at) {
            return Err(invalid("created", "a date is in the future"));
        }
        let mut new = Registrar {
            handle: self.handle.clone(),
            created,
            updated: self.updated,
            profile: self.profile.clone(),
            password: self.password.clone(),
            certificates: Vec::new(),
            allow_from: Vec::new(),
            suspended: self.suspended.clone().map(|note| Suspension { since: act.at, note }),
            sessions_max: SESSIONS_DEFAULT,
            maximum_data: false,
            billing: Billing::default(),
            attests: false,
            status_tolerance: false,
            row: act.row,
        };
        let id = act.next_id();
        Ok(write(act, id, None, &mut new)?)
    }
}

//! Registrars from another registry. They can't log in until the operator gives them a password.

use super::batch::invalid;
use crate::{
    RegistrarId,
    contact::is_handle,
    crypto::seal::Sealed,
    engine::{
        refusal::{Refusal, RuleError},
        rule::RuleContext,
    },
    registrar::{
        self, BillingProfile, Registrar, RegistrarProfile, SESSIONS_DEFAULT, Suspension, validate_profile,
        write,
    },
    types::time::Timestamp,
};
use serde::{Deserialize, Serialize};

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ImportedRegistrar {
    pub handle: String,
    pub profile: RegistrarProfile,
    /// `None`: now.
    pub created: Option<Timestamp>,
    pub updated: Option<Timestamp>,
    /// The reason, if it is suspended.
    pub suspended: Option<String>,
    /// A random password that nobody knows.
    pub password: Sealed,
}

impl ImportedRegistrar {
    /// A registrar that is there already stays as it is.
    pub(super) fn import(&self, ctx: &mut RuleContext<'_>) -> Result<(), RuleError> {
        if !is_handle(&self.handle) {
            return Err(Refusal::HandleSyntax { handle: self.handle.clone() }.into());
        }
        if registrar::by_handle(ctx, &self.handle)?.is_some() {
            return Ok(());
        }

        validate_profile(ctx, &self.profile, None)?;
        let created = self.created.unwrap_or(ctx.at);
        if created > ctx.at || self.updated.is_some_and(|updated| updated > ctx.at) {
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
            suspended: self.suspended.clone().map(|note| Suspension {
                since: ctx.at,
                note,
                is_freeze: false,
            }),
            sessions_max: SESSIONS_DEFAULT,
            maximum_data: false,
            billing: BillingProfile::default(),
            attests: false,
            status_tolerance: false,
            freeze_index: None,
            write_budget: None,
            session_resets: None,
            credentials_replaced: None,
            row: ctx.row,
        };
        new.open_in_sandbox(ctx)?;

        let id = RegistrarId(ctx.next_id());
        Ok(write(ctx, id, None, &mut new)?)
    }
}

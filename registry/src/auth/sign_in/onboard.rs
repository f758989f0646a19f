//! Gives a registrar all that it needs to start work. It is one command, so that one approval covers it.

use super::UserInvite;
use crate::{
    Feature,
    auth::{invalid, user_by_name},
    billing::AccountSet,
    engine::{
        outcome::Reply,
        refusal::RuleError,
        rule::{Rule, RuleContext},
    },
    registrar::{self, AccessChange, RegistrarCreate, RegistrarPassword, RegistrarUpdate},
};
use serde::{Deserialize, Serialize};
use storage::StorageError;

/// The order is replicated: append only.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum OnboardedRegistrar {
    New(Box<RegistrarCreate>),
    /// It exists, and has never logged in.
    Imported(RegistrarPassword),
}

/// Sets a registrar's password, opens its accounts, and invites its first user.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RegistrarOnboard {
    pub registrar: OnboardedRegistrar,
    pub accounts: Vec<AccountSet>,
    pub user: UserInvite,
    /// The certificate and networks of an imported registrar. A new one has them in its first step.
    #[serde(with = "storage::Since::<10>")]
    pub access: AccessChange,
}

impl RegistrarOnboard {
    fn first_step(&self) -> &dyn Rule {
        match &self.registrar {
            OnboardedRegistrar::New(create) => &**create,
            OnboardedRegistrar::Imported(password) => password,
        }
    }

    fn invites_own_user(&self, ctx: &RuleContext<'_>, handle: &str) -> Result<bool, StorageError> {
        if let Some(add) = &self.user.add {
            return Ok(add.registrar.as_deref() == Some(handle));
        }
        let Some((id, _)) = registrar::by_handle(ctx, handle)? else { return Ok(false) };
        let user = user_by_name(ctx, &self.user.name)?;
        Ok(Feature::OnboardingRepeats.is_on(ctx)? && user.is_some_and(|user| user.registrar == Some(id)))
    }
}

impl Rule for RegistrarOnboard {
    fn object(&self) -> String {
        self.first_step().object()
    }

    fn epochs(&self) -> [Option<u32>; 2] {
        [self.first_step().epochs()[0], self.user.epochs()[0]]
    }

    fn apply(&self, ctx: &mut RuleContext<'_>) -> Result<Reply, RuleError> {
        ctx.by.ensure_operator()?;
        let handle = self.object();
        if !self.invites_own_user(ctx, &handle)? {
            return Err(invalid("registrar", "the first user must be a new user of the new registrar").into());
        }

        self.first_step().apply(ctx)?;
        if self.access != AccessChange::default() {
            let access = self.access.clone();
            RegistrarUpdate { handle: handle.clone(), access, ..RegistrarUpdate::default() }.apply(ctx)?;
        }
        for account in &self.accounts {
            AccountSet { registrar: handle.clone(), ..account.clone() }.apply(ctx)?;
        }
        self.user.apply(ctx)
    }
}

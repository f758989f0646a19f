//! Adds a user.

use super::{
    Role, USERS_MAX, User, custom_roles::ensure_role_exists, invalid, tenant_range,
    user_update::validate_language, write,
};
use crate::{
    RegistrarId,
    crypto::seal::Sealed,
    engine::{
        actor::Actor,
        outcome::Reply,
        refusal::{CommandField, Refusal, RuleError},
        rule::{Rule, RuleContext},
        tables::{USER, USER_BY_TENANT},
    },
    registrar::{self, AcceptedCertificate},
    types::time::Timestamp,
};
use serde::{Deserialize, Serialize};
use storage::Read;

/// A new user; the secrets are already sealed.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct UserAdd {
    pub name: String,
    pub role: Role,
    /// The clID of the user's registrar; `None`: the user works for the registry.
    pub registrar: Option<String>,
    pub until: Option<Timestamp>,
    pub certificate: Option<AcceptedCertificate>,
    pub language: String,
    pub password: Option<Sealed>,
    pub totp_secret: Option<Sealed>,
    #[serde(with = "storage::Since::<6>")]
    pub is_program: bool,
}

impl Rule for UserAdd {
    fn object(&self) -> String {
        self.name.clone()
    }

    fn epochs(&self) -> [Option<u32>; 2] {
        [&self.password, &self.totp_secret].map(|sealed| sealed.as_ref().map(|sealed| sealed.epoch))
    }

    fn apply(&self, ctx: &mut RuleContext<'_>) -> Result<Reply, RuleError> {
        let registrar = self.employer(ctx)?;
        validate_name(&self.name)?;
        if ctx.has(&USER, &self.name)? {
            let reason =
                "somebody has it, or had it; the journal names people, so names are never used again";
            return Err(invalid("name", reason).into());
        }

        if self.role.is_staff() != registrar.is_none() {
            let whose = if self.role.is_staff() { "the registry" } else { "a registrar" };
            return Err(invalid("role", format!("{} is for people of {whose}", self.role)).into());
        }
        ensure_role_exists(ctx, self.role)?;

        if self.until.is_some_and(|until| until <= ctx.at) {
            return Err(invalid("until", "it is over already").into());
        }
        validate_language(&self.language)?;
        if ctx.keys(&USER_BY_TENANT, tenant_range(registrar)).count() >= USERS_MAX {
            return Err(invalid("name", format!("there are {USERS_MAX} people already; remove some")).into());
        }

        let mut new = User {
            name: self.name.clone(),
            registrar,
            role: self.role,
            created: ctx.at,
            until: self.until,
            removed: None,
            certificates: Vec::new(),
            unix_users: Vec::new(),
            language: self.language.clone(),
            program: None,
            suspended: None,
            has_counted: false,
            invites_since: 0,
            password: self.password.clone(),
            totp_secret: self.totp_secret.clone(),
            row: ctx.row,
        };
        if self.is_program {
            super::user_update::mark_as_program(ctx, &mut new, true)?;
        }
        if let Some(certificate) = self.certificate {
            super::user_update::add_certificate(ctx, &mut new, certificate)?;
        }

        write(ctx, None, &mut new)?;
        Ok(Reply::Ok)
    }
}

impl UserAdd {
    /// The registrar that the new user works for. Users of a registrar can only add colleagues.
    fn employer(&self, ctx: &RuleContext<'_>) -> Result<Option<RegistrarId>, RuleError> {
        let Some(handle) = &self.registrar else {
            ctx.by.ensure_operator()?;
            return Ok(None);
        };
        let missing = || Refusal::NotFound { about: CommandField::Object, object: handle.clone() };
        let (id, _) = registrar::by_handle(ctx, handle)?.ok_or_else(missing)?;
        match ctx.by {
            Actor::Registrar(_) | Actor::Token { .. } => Err(Refusal::NotOperator.into()),
            Actor::User { registrar, .. } if *registrar != id => Err(missing().into()),
            Actor::User { .. } | Actor::Operator { .. } | Actor::System => Ok(Some(id)),
        }
    }
}

/// Checks that the name is a valid DNS label, because certificates contain it.
fn validate_name(name: &str) -> Result<(), Refusal> {
    let is_allowed = |b: u8| b.is_ascii_lowercase() || b.is_ascii_digit() || b == b'-';
    let is_label = (1..=63).contains(&name.len())
        && name.bytes().all(is_allowed)
        && !name.starts_with('-')
        && !name.ends_with('-');
    if is_label {
        return Ok(());
    }
    Err(invalid("name", "1 to 63 lower-case letters, digits and inner hyphens"))
}

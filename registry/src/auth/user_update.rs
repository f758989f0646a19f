//! Updates a user: role, end of access, language, and credentials for the operator's API.

use super::{
    CERTIFICATES_MAX, Role, UNIX_USERS_MAX, User, certificate_key, custom_roles::ensure_role_exists,
    ensure_owner_remains, invalid, load_managed, unix_user_key, write,
};
use crate::{
    engine::{
        outcome::Reply,
        refusal::{Refusal, RuleError},
        rule::{Rule, RuleContext},
        tables::USER_CREDENTIAL,
    },
    registrar::{AcceptedCertificate, Edit},
    types::time::Timestamp,
};
use serde::{Deserialize, Serialize};
use storage::Read;

/// The fields to change; the others stay as they are.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct UserUpdate {
    pub name: String,
    pub role: Option<Role>,
    pub until: Edit<Timestamp>,
    pub language: Option<String>,
    pub add_certificate: Option<AcceptedCertificate>,
    pub withdraw_certificate: Option<[u8; 32]>,
    pub add_unix_user: Option<String>,
    pub remove_unix_user: Option<String>,
    #[serde(with = "storage::Since::<6>")]
    pub is_program: Option<bool>,
}

impl UserUpdate {
    /// Whether it changes only what users may set for themselves.
    pub(super) fn is_private(&self) -> bool {
        let name = self.name.clone();
        let language = self.language.clone();
        *self == UserUpdate { name, language, ..UserUpdate::default() }
    }
}

impl Rule for UserUpdate {
    fn object(&self) -> String {
        self.name.clone()
    }

    fn apply(&self, ctx: &mut RuleContext<'_>) -> Result<Reply, RuleError> {
        let old = load_managed(ctx, &self.name)?;
        let mut new = old.clone();

        if let Some(role) = self.role {
            if role.is_staff() != old.role.is_staff() {
                return Err(
                    invalid("role", "nobody changes from a registrar to the registry, or back").into()
                );
            }
            ensure_role_exists(ctx, role)?;
            new.role = role;
        }
        if let Some(until) = self.until {
            new.until = until;
        }
        if let Some(language) = &self.language {
            validate_language(language)?;
            new.language.clone_from(language);
        }
        if let Some(is_program) = self.is_program {
            mark_as_program(ctx, &mut new, is_program)?;
        }

        if let Some(gone) = self.withdraw_certificate {
            let position = new.certificates.iter().position(|c| c.fingerprint == gone);
            let missing = || invalid("certificate", "it is not among those that are accepted");
            new.certificates.remove(position.ok_or_else(missing)?);
        }
        if let Some(gone) = &self.remove_unix_user {
            let position = new.unix_users.iter().position(|account| account == gone);
            new.unix_users.remove(position.ok_or_else(|| invalid("unix user", "it is not the person's"))?);
        }

        if let Some(certificate) = self.add_certificate {
            add_certificate(ctx, &mut new, certificate)?;
        }
        if let Some(account) = &self.add_unix_user {
            add_unix_user(ctx, &mut new, account)?;
        }

        if new == old {
            return Err(Refusal::NothingToDo.into());
        }
        ensure_owner_remains(ctx, &old, &new)?;

        write(ctx, Some(&old), &mut new)?;
        Ok(Reply::Ok)
    }
}

/// Only users of the registry may use the operator's API.
fn ensure_staff(user: &User, field: &str) -> Result<(), Refusal> {
    match user.registrar {
        None => Ok(()),
        Some(_) => Err(invalid(field, "people of registrars use the control panel")),
    }
}

pub(super) fn mark_as_program(
    ctx: &RuleContext<'_>,
    user: &mut User,
    is_program: bool,
) -> Result<(), Refusal> {
    if user.registrar.is_some() {
        return Err(invalid("program", "a registrar's programs use API tokens"));
    }
    user.program = is_program.then(|| user.program.unwrap_or(ctx.at));
    Ok(())
}

pub(super) fn add_certificate(
    ctx: &RuleContext<'_>,
    user: &mut User,
    new: AcceptedCertificate,
) -> Result<(), RuleError> {
    ensure_staff(user, "certificate")?;
    if new.until.is_some_and(|until| until <= ctx.at) {
        return Err(invalid("certificate", "it has ended").into());
    }
    if ctx.has(&USER_CREDENTIAL, &certificate_key(&new.fingerprint))? {
        return Err(invalid("certificate", "it is in use, or was withdrawn; make a new one").into());
    }
    if user.certificates.len() >= CERTIFICATES_MAX {
        let reason = format!("{CERTIFICATES_MAX} are accepted at a time; withdraw one");
        return Err(invalid("certificate", reason).into());
    }
    user.certificates.push(new);
    Ok(())
}

fn add_unix_user(ctx: &RuleContext<'_>, user: &mut User, account: &str) -> Result<(), RuleError> {
    ensure_staff(user, "unix user")?;
    if !(1..=32).contains(&account.len()) || !account.bytes().all(|b| b.is_ascii_graphic() && b != b':') {
        return Err(
            invalid("unix user", "1 to 32 characters, as the machine's list of users has them").into()
        );
    }
    if ctx.has(&USER_CREDENTIAL, &unix_user_key(account))? {
        return Err(invalid("unix user", "it stands for a person already").into());
    }
    if user.unix_users.len() >= UNIX_USERS_MAX {
        return Err(invalid("unix user", format!("{UNIX_USERS_MAX} at most")).into());
    }
    user.unix_users.push(account.into());
    Ok(())
}

pub(super) fn validate_language(language: &str) -> Result<(), Refusal> {
    if (2..=8).contains(&language.len()) && language.bytes().all(|b| b.is_ascii_lowercase() || b == b'-') {
        return Ok(());
    }
    Err(invalid("language", "a code as en or pt-br"))
}

//! Roles and their permissions.

use crate::{ApiError, Context, Mutation, Query, operation::Prepared};
use clap::Args;
use registry::{
    Command,
    auth::{self, Permission, Role, RoleChange},
};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// Lists the roles with their permissions.
#[derive(Args, Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ListRoles {}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct RoleView {
    pub name: String,
    /// Whether it is for the users of registrars, and not for staff.
    pub for_registrars: bool,
    pub permissions: Vec<String>,
}

impl Query for ListRoles {
    async fn run(self, context: &Context) -> Result<Vec<RoleView>, ApiError> {
        let view = context.view().await?;
        let mut all = Vec::new();
        for (name, role) in auth::roles(&view)? {
            let permissions = auth::permissions(&view, role)?.iter().map(ToString::to_string).collect();
            all.push(RoleView { name, for_registrars: !role.is_staff(), permissions });
        }
        Ok(all)
    }
}

/// Adds a role, or replaces its permissions. This needs four-eyes approval.
#[derive(Args, Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct SetRole {
    /// 3 to 32 lower-case letters, digits and hyphens
    pub name: String,
    /// All that the role may do, such as `domain.read`. Without any, its users can do nothing
    #[arg(long = "permission", value_name = "WORD", value_delimiter = ',', num_args = 0.., required = true)]
    pub permissions: Vec<String>,
    /// A new role is for the users of registrars, and not for staff
    #[serde(default)]
    #[arg(long)]
    pub for_registrars: bool,
    /// Kept in the journal
    #[arg(long, value_name = "TEXT")]
    pub reason: String,
}

impl Mutation for SetRole {
    async fn prepare(self, _: &Context) -> Result<Prepared, ApiError> {
        let SetRole { name, permissions, for_registrars, reason } = self;
        // a built-in role with its default permissions stores none
        let is_default = name.parse::<Role>().is_ok_and(|role| {
            let has =
                |word: &String| Permission::parse(word).is_some_and(|it| role.permissions().contains(&it));
            permissions.iter().all(has)
                && role.permissions().iter().all(|it| permissions.contains(&it.to_string()))
        });
        let change =
            RoleChange { name, is_staff: !for_registrars, permissions: (!is_default).then_some(permissions) };
        Ok(Prepared::with_reason(Command::RoleChange(Box::new(change)), reason))
    }
}

/// Gives a built-in role its default permissions back. This needs four-eyes approval.
#[derive(Args, Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ResetRole {
    /// The role's name
    pub name: String,
    /// Kept in the journal
    #[arg(long, value_name = "TEXT")]
    pub reason: String,
}

impl Mutation for ResetRole {
    async fn prepare(self, _: &Context) -> Result<Prepared, ApiError> {
        let role = self.name.parse::<Role>().map_err(|_| {
            ApiError::bad_request(
                "name",
                format!("{:?} is not a built-in role, so it has no defaults", self.name),
            )
        })?;
        let change = RoleChange { name: self.name, is_staff: role.is_staff(), permissions: None };
        Ok(Prepared::with_reason(Command::RoleChange(Box::new(change)), self.reason))
    }
}

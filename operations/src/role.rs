//! Roles and their permissions. Only the panel offers this.

use crate::{ApiError, Context, Mutation, Prepared};
use registry::{
    Command,
    auth::{Permission, Role, RoleChange},
};

/// Adds a role, or replaces its permissions.
#[derive(Clone, Debug)]
pub struct SetRole {
    pub name: String,
    /// Whether the role is for staff, or for the users of registrars.
    pub is_staff: bool,
    pub permissions: Vec<Permission>,
    pub reason: String,
}

impl Mutation for SetRole {
    async fn prepare(self, _: &Context) -> Result<Prepared, ApiError> {
        let SetRole { name, is_staff, mut permissions, reason } = self;
        permissions.sort_unstable();
        // a built-in role with its default permissions stores none
        let is_default = name.parse::<Role>().is_ok_and(|role| role.permissions() == permissions);
        let permissions = (!is_default).then(|| permissions.iter().map(ToString::to_string).collect());
        let change = RoleChange { name, is_staff, permissions };
        Ok(Prepared::with_reason(Command::RoleChange(Box::new(change)), reason))
    }
}

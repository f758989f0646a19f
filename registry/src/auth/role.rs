//! Roles, which are named sets of permissions. The sets here are the defaults; [`super::custom_roles`] has those that
//! were changed.

use super::Permission;
use serde::{Deserialize, Serialize};
use std::{fmt, str::FromStr};

/// A named set of permissions. The order is replicated: append only.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Role {
    ReadOnly,
    Operator,
    Administrator,
    Finance,
    Support,
    Abuse,
    Auditor,
    // roles for users of registrars
    Owner,
    Engineer,
    Accountant,
    Reader,
    /// Handles the registry's disclosure requests.
    DisclosureDesk,
    /// A role that the registry defined itself.
    Custom {
        number: u16,
        is_staff: bool,
    },
}

impl Role {
    /// The number of the first custom role.
    pub const FIRST_CUSTOM: u16 = 1000;

    /// All built-in roles, those of the registry's staff first.
    pub const ALL: [Role; 12] = [
        Role::ReadOnly,
        Role::Operator,
        Role::Administrator,
        Role::Finance,
        Role::Support,
        Role::Abuse,
        Role::Auditor,
        Role::DisclosureDesk,
        Role::Owner,
        Role::Engineer,
        Role::Accountant,
        Role::Reader,
    ];

    pub fn as_str(self) -> &'static str {
        match self {
            Role::ReadOnly => "read-only",
            Role::Operator => "operator",
            Role::Administrator => "administrator",
            Role::Finance => "finance",
            Role::Support => "support",
            Role::Abuse => "abuse",
            Role::Auditor => "auditor",
            Role::Owner => "owner",
            Role::Engineer => "engineer",
            Role::Accountant => "accountant",
            Role::Reader => "reader",
            Role::DisclosureDesk => "desk",
            Role::Custom { .. } => "own",
        }
    }

    /// The key of its row, if its permissions were changed. Numbers are never reused.
    pub fn number(self) -> u16 {
        match self {
            Role::ReadOnly => 0,
            Role::Operator => 1,
            Role::Administrator => 2,
            Role::Finance => 3,
            Role::Support => 4,
            Role::Abuse => 5,
            Role::Auditor => 6,
            Role::Owner => 7,
            Role::Engineer => 8,
            Role::Accountant => 9,
            Role::Reader => 10,
            Role::DisclosureDesk => 11,
            Role::Custom { number, .. } => number,
        }
    }

    /// Whether the role is for users of the registry. The others are for users of registrars.
    pub fn is_staff(self) -> bool {
        match self {
            Role::Owner | Role::Engineer | Role::Accountant | Role::Reader => false,
            Role::Custom { is_staff, .. } => is_staff,
            _ => true,
        }
    }

    /// The default permissions.
    pub fn permissions(self) -> &'static [Permission] {
        use Permission::*;
        match self {
            Role::ReadOnly => &[DomainRead, ContactRead, RegistrarRead, RulesRead, ClusterRead],
            Role::Operator => &[
                DomainRead,
                ContactRead,
                RegistrarRead,
                RulesRead,
                ClusterRead,
                ClusterOperate,
                ClusterDrill,
                EppRead,
                AuditRead,
                UserRead,
            ],
            Role::Administrator => &Permission::ALL,
            Role::Finance => &[RegistrarRead, AccountRead, AccountCredit, RulesRead, RulesDraft],
            Role::Support => &[
                DomainRead,
                DomainWrite,
                DomainHold,
                ContactRead,
                ContactWrite,
                ContactReveal,
                RegistrarRead,
                RulesRead,
                EppRead,
                VerificationRead,
                VerificationJudge,
            ],
            Role::Abuse => &[
                DomainRead,
                DomainHold,
                ContactRead,
                ContactReveal,
                RegistrarRead,
                RulesRead,
                EppRead,
                VerificationRead,
                VerificationJudge,
                VerificationHold,
            ],
            Role::Auditor => &[
                DomainRead,
                ContactRead,
                RegistrarRead,
                AccountRead,
                RulesRead,
                ClusterRead,
                EppRead,
                AuditRead,
                UserRead,
                VerificationRead,
                DisclosureRead,
            ],
            Role::Owner => &[
                VerificationRead,
                DomainRead,
                DomainWrite,
                ContactRead,
                ContactWrite,
                ContactReveal,
                RegistrarRead,
                RegistrarAccess,
                AccountRead,
                RulesRead,
                EppRead,
                AuditRead,
                UserRead,
                UserManage,
            ],
            Role::Engineer => &[
                VerificationRead,
                DomainRead,
                DomainWrite,
                ContactRead,
                ContactWrite,
                RegistrarRead,
                RegistrarAccess,
                RulesRead,
                EppRead,
                AuditRead,
            ],
            Role::Accountant => &[RegistrarRead, AccountRead, RulesRead],
            Role::DisclosureDesk => &[
                DomainRead,
                ContactRead,
                RegistrarRead,
                RulesRead,
                DisclosureRead,
                DisclosurePropose,
                DisclosureApprove,
            ],
            Role::Reader => &[DomainRead, ContactRead, RegistrarRead, RulesRead],
            Role::Custom { .. } => &[],
        }
    }
}

impl fmt::Display for Role {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.as_str())
    }
}

#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{0:?} is not a role; the roles are {known}", known = Role::ALL.map(Role::as_str).join(", "))]
pub struct ParseRoleError(String);

impl FromStr for Role {
    type Err = ParseRoleError;

    fn from_str(text: &str) -> Result<Role, ParseRoleError> {
        let found = Role::ALL.into_iter().find(|role| role.as_str() == text);
        found.ok_or_else(|| ParseRoleError(text.to_owned()))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn names_round_trip_and_are_unique() {
        for role in Role::ALL {
            assert_eq!(role.as_str().parse(), Ok(role));
        }
        assert!("root".parse::<Role>().is_err());
        let mut words: Vec<&str> = Permission::ALL.iter().map(|permission| permission.as_str()).collect();
        words.sort_unstable();
        words.dedup();
        assert_eq!(words.len(), Permission::ALL.len());
    }

    #[test]
    fn registrar_roles_have_no_staff_permissions() {
        use Permission::*;
        for role in Role::ALL.into_iter().filter(|role| !role.is_staff()) {
            for permission in
                [RegistrarManage, AccountCredit, RulesDraft, ClusterRead, ClusterOperate, DomainHold]
            {
                assert!(!role.permissions().contains(&permission), "{role} may {permission}");
            }
        }
    }

    #[test]
    fn read_only_roles_have_only_read_permissions() {
        let reads = |p: &Permission| p.as_str().ends_with(".read");
        for role in [Role::ReadOnly, Role::Auditor, Role::Reader, Role::Accountant] {
            assert!(role.permissions().iter().all(reads), "{role}");
        }
    }
}

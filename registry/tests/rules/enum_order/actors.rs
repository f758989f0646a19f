//! The enums about who acts.

use crate::{
    compatibility,
    fixture::{ALPHA, operator},
};
use registry::{Actor, RegistrarId, Staff, auth::Role, registrar::CredentialKind};
use storage::codec::{encode, encode_record};

pinned! { actors Actor {
    Registrar = ALPHA,
    Operator = operator(),
    System = Actor::System,
    User = Actor::User { registrar: RegistrarId(3), name: "eve".into() },
    Token = Actor::Token { registrar: RegistrarId(3), id: 1, name: "shop".into() },
} }

pinned! { user_roles Role {
    ReadOnly = Role::ReadOnly,
    Operator = Role::Operator,
    Administrator = Role::Administrator,
    Finance = Role::Finance,
    Support = Role::Support,
    Abuse = Role::Abuse,
    Auditor = Role::Auditor,
    Owner = Role::Owner,
    Engineer = Role::Engineer,
    Accountant = Role::Accountant,
    Reader = Role::Reader,
    DisclosureDesk = Role::DisclosureDesk,
    Custom = Role::Custom { number: 1000, is_staff: true },
} }

pinned! { staff Staff {
    User = Staff::User("eve".into()),
    Owner = Staff::Owner("root at node 1".into()),
} }

pinned! { credential_kinds CredentialKind {
    Password = CredentialKind::Password,
    Certificate = CredentialKind::Certificate,
    Network = CredentialKind::Network,
    Token = CredentialKind::Token,
    User = CredentialKind::User,
} }

//! The enums about who acts.

use crate::fixture::{ALPHA, operator};
use registry::{Actor, RegistrarId, Staff, auth::Role, registrar::CredentialKind};

pinned! { actors Actor {
    Registrar = ALPHA,
    Operator = operator(),
    System,
    User = Actor::User { registrar: RegistrarId(3), name: "eve".into() },
    Token = Actor::Token { registrar: RegistrarId(3), id: 1, name: "shop".into() },
} }

pinned! { user_roles Role {
    ReadOnly,
    Operator,
    Administrator,
    Finance,
    Support,
    Abuse,
    Auditor,
    Owner,
    Engineer,
    Accountant,
    Reader,
    DisclosureDesk,
    Custom = Role::Custom { number: 1000, is_staff: true },
} }

pinned! { staff Staff {
    User = Staff::User("eve".into()),
    Owner = Staff::Owner("root at node 1".into()),
} }

pinned! { credential_kinds CredentialKind { Password, Certificate, Network, Token, User, Webhook } }

//! The enums about who acts.

use crate::fixture::{ALPHA, operator};
use registry::{
    Actor, RegistrarId, Staff,
    auth::RequestCredential,
    auth::Role,
    registrar::CredentialKind,
    registrar::{ClientInfo, EppLogin},
};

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

const CLIENT: ClientInfo =
    ClientInfo { address: std::net::IpAddr::V4(std::net::Ipv4Addr::LOCALHOST), certificate: Some([1; 32]) };

pinned! { request_credentials RequestCredential {
    EppSession = RequestCredential::EppSession(EppLogin { client: CLIENT, session_resets: Some(1) }),
    ApiToken = RequestCredential::ApiToken { address: CLIENT.address },
    PanelSession = RequestCredential::PanelSession { begun: super::T },
    UserCertificate = RequestCredential::UserCertificate { fingerprint: [1; 32] },
    UnixUser = RequestCredential::UnixUser("ada".into()),
} }

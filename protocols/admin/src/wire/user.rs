//! Users and their credentials.

use super::{CertificateView, DateTime, Operation, Receipt, Secret};
use serde::{Deserialize, Serialize};

/// Adds a user.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct AddUser {
    /// Lower-case letters, digits and inner hyphens. The name is never reused, even after the user was removed.
    pub name: String,
    /// `administrator`, `operator`, `read-only` and so on.
    pub role: String,
    /// The clID of the user's registrar; absent: the user works for the registry.
    #[serde(default)]
    pub registrar: Option<String>,
    /// From this time on, the user has no access.
    #[serde(default)]
    pub until: Option<DateTime>,
    /// The language of the control panel; the default is `en`.
    #[serde(default)]
    pub language: Option<String>,
    /// 12 to 128 characters. Without a password, the user can't use the control panel.
    #[serde(default)]
    pub password: Option<Secret>,
    /// The secret for one-time codes, in base 32.
    #[serde(default)]
    pub code_secret: Option<Secret>,
}

/// Changes a user. Absent fields stay as they are.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct UpdateUser {
    pub name: String,
    pub role: Option<String>,
    pub until: Option<DateTime>,
    /// Removes the end of access.
    pub no_end: bool,
    pub language: Option<String>,
    /// In PEM, or its SHA-256 fingerprint.
    pub add_certificate: Option<String>,
    /// The certificate's fingerprint. It is refused at once, on all nodes and on open connections.
    pub withdraw_certificate: Option<String>,
    pub add_unix_user: Option<String>,
    pub remove_unix_user: Option<String>,
}

/// Sets a new password, new one-time codes, or both. This ends the user's sessions.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct SetUserCredentials {
    pub name: String,
    #[serde(default)]
    pub password: Option<Secret>,
    #[serde(default)]
    pub code_secret: Option<Secret>,
}

/// Removes all of a user's rights, at once and for good.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct RemoveUser {
    pub name: String,
}

/// Lists the users of the registry, or of one registrar.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ListUsers {
    #[serde(default)]
    pub registrar: Option<String>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ShowUser {
    pub name: String,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct UserView {
    pub name: String,
    pub role: String,
    /// The permissions of the role.
    pub permissions: Vec<String>,
    #[serde(default)]
    pub registrar: Option<String>,
    pub created: DateTime,
    #[serde(default)]
    pub until: Option<DateTime>,
    #[serde(default)]
    pub removed: Option<DateTime>,
    pub certificates: Vec<CertificateView>,
    pub unix_users: Vec<String>,
    pub language: String,
    /// Whether the user can log in to the control panel, because they have a password and one-time codes.
    pub uses_panel: bool,
    /// How many control panel sessions are open.
    pub sessions: usize,
}

impl Operation for AddUser {
    const NAME: &'static str = "person/add";
    type Reply = Receipt;
}

impl Operation for UpdateUser {
    const NAME: &'static str = "person/update";
    type Reply = Receipt;
}

impl Operation for SetUserCredentials {
    const NAME: &'static str = "person/password";
    type Reply = Receipt;
}

impl Operation for RemoveUser {
    const NAME: &'static str = "person/remove";
    type Reply = Receipt;
}

impl Operation for ListUsers {
    const NAME: &'static str = "person/list";
    type Reply = Vec<UserView>;
}

impl Operation for ShowUser {
    const NAME: &'static str = "person/show";
    type Reply = UserView;
}

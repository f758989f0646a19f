//! The credentials of others that a user made or could see, and the commands that end them.

use crate::{ApiError, Context, Query, context::scan, values::Open};
use clap::Args;
use config::command_hint::quote;
use registry::{
    Refusal,
    audit::known_credentials::{self, KnownCredential, KnownCredentialKind},
    auth,
};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// Lists the credentials of others that a user made or could see, and that still work. They outlive the user's access.
/// It shows no secret.
#[derive(Args, Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ListKnownCredentials {
    /// The user's name, also after their removal
    pub name: String,
}

impl Query for ListKnownCredentials {
    async fn run(self, context: &Context) -> Result<Vec<KnownCredentialView>, ApiError> {
        let at = context.services().backend.now();
        scan(context.view().await?, move |view| {
            let user = auth::user_by_name(view, &self.name)?;
            let user = user.ok_or(Refusal::UserUnknown { name: self.name })?;
            Ok(known_credentials::find(view, &user, at)?.into_iter().map(to_view).collect())
        })
        .await
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct KnownCredentialView {
    /// Such as `user-secrets`, `epp-password`, `api-token` or `webhook`.
    pub kind: Open<KnownCredentialKind>,
    /// The user, registrar, TLD, requester or DNS provider that it belongs to.
    pub owner: String,
    /// Its name, ID or fingerprint. It is empty if its owner can have only one.
    pub name: String,
    /// The command that ends or replaces it. Fill in `ADDRESS` and `TEXT`.
    pub command: String,
}

fn to_view(credential: KnownCredential) -> KnownCredentialView {
    let command = command(&credential);
    KnownCredentialView {
        kind: credential.kind.into(),
        owner: credential.owner,
        name: credential.name,
        command,
    }
}

fn command(credential: &KnownCredential) -> String {
    use KnownCredentialKind::*;
    // The user may have chosen these names, and somebody will paste them into a shell.
    let owner = quote(&credential.owner);
    let name = quote(&credential.name);
    match credential.kind {
        // An invitation would go to an address that the user may have set.
        UserSecrets | Account => format!("namingo-admin user password {owner} --reset-totp"),
        Invitation => format!("namingo-admin user invite {owner} --email ADDRESS"),
        UserEmail => format!("namingo-admin user email {owner}"),
        UserCertificate => format!("namingo-admin user certificate revoke {owner} {name}"),
        UnixUser => format!("namingo-admin user unix-user remove {owner} {name}"),
        EppPassword => format!("namingo-admin registrar set-password {owner}"),
        EppCertificate => format!("namingo-admin registrar update {owner} --revoke-certificate {name}"),
        Network => format!("namingo-admin registrar update {owner} --disallow-from {name}"),
        ApiToken => format!("namingo-admin registrar api-token revoke {owner} --name={name}"),
        Webhook => format!("namingo-admin registrar delete-webhook {name}"),
        AllocationToken => format!("namingo-admin token remove {name}"),
        RequesterToken => format!("namingo-admin disclosure account token {owner} --reason TEXT"),
        TsigKey => format!("namingo-admin zone provider remove {owner}"),
        Destination => format!("namingo-admin duty remove {name} {owner} --reason TEXT"),
        RegistryLock => format!("namingo-admin registry-lock end {name} --reason TEXT"),
    }
}

//! Actions on a domain that the panel offers, mostly to registrars, and the API doesn't.

use super::staff_actions::transfer_command;
use crate::{
    ApiError, Context, Mutation, auth::password_hasher::no_keys, operation::Prepared, values::Secret,
};
use registry::{
    Command,
    domain::{DomainUpdate, TransferOp},
    types::authinfo::{AuthInfoStrength, AuthProof, NewAuthInfo},
};

/// Sets the authInfo of a domain.
#[derive(Clone, Debug)]
pub struct SetAuthInfo {
    pub name: String,
    /// `None` unsets it.
    pub authinfo: Option<Secret>,
    pub reason: String,
}

impl Mutation for SetAuthInfo {
    async fn prepare(self, context: &Context) -> Result<Prepared, ApiError> {
        let authinfo = Some(hash_authinfo(context, self.authinfo.as_ref())?);
        let update = DomainUpdate { name: self.name, authinfo, ..DomainUpdate::default() };
        Ok(Prepared::with_reason(Command::DomainUpdate(Box::new(update)), self.reason))
    }
}

pub(super) fn hash_authinfo(context: &Context, secret: Option<&Secret>) -> Result<NewAuthInfo, ApiError> {
    let Some(secret) = secret else {
        return Ok(NewAuthInfo { strength: AuthInfoStrength::Empty, stored: None });
    };
    NewAuthInfo::new(&context.services().keys, random::bytes(), secret.expose()).map_err(|_| no_keys())
}

/// Requests the transfer of a domain to the user's registrar.
#[derive(Clone, Debug)]
pub struct RequestTransfer {
    pub name: String,
    /// The caller checks the authInfo, because it also throttles wrong ones.
    pub proof: AuthProof,
}

impl Mutation for RequestTransfer {
    async fn prepare(self, _: &Context) -> Result<Prepared, ApiError> {
        Ok(Prepared::new(transfer_command(self.name, TransferOp::Request, self.proof)))
    }
}

/// Withdraws a pending transfer.
#[derive(Clone, Debug)]
pub struct CancelTransfer {
    pub name: String,
    pub reason: String,
}

impl Mutation for CancelTransfer {
    async fn prepare(self, _: &Context) -> Result<Prepared, ApiError> {
        Ok(Prepared::with_reason(
            transfer_command(self.name, TransferOp::Cancel, AuthProof::Missing),
            self.reason,
        ))
    }
}

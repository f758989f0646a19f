//! Prepares the request of a requester with an account, for the control panel's JSON API and for RDAP.

use super::{
    CollectionCode, DisclosureApplication, DisclosureSubmit, DocumentKind, RegistrantContact, Requester,
    RequesterAccount, find_account, open_account, seal, seal_copy,
};
use crate::{
    auth,
    crypto::seal::{NONCE_BYTES, RepositoryKeys, SealError},
    verification::Claims,
};
use storage::{Read, StorageError};

/// The open account that a token, `ACCOUNT.SECRET`, belongs to.
pub fn authenticate(db: &impl Read, token: &str) -> Result<Option<(String, RequesterAccount)>, StorageError> {
    let Some((name, secret)) = token.split_once('.') else { return Ok(None) };
    let found = find_account(db, name)?.filter(|account| account.closed.is_none());
    let found = found.filter(|account| account.token == auth::token(secret.as_bytes()));
    Ok(found.map(|account| (name.to_owned(), account)))
}

/// What an account asks for.
#[derive(Clone, Copy)]
pub struct AccountRequest<'a> {
    pub account: (&'a str, &'a RequesterAccount),
    pub name: &'a str,
    pub legal_basis: &'a str,
    pub fields: Claims,
    pub reason: &'a str,
    pub is_urgent: bool,
    pub wants_secrecy: bool,
}

impl AccountRequest<'_> {
    /// Returns the command, and the application that is sealed in it. `automatic` is the result of
    /// [`super::automatic_disclosure`]. The nonces must be random.
    ///
    /// # Errors
    /// This node lacks a key.
    pub fn seal(
        &self,
        keys: RepositoryKeys<'_>,
        code: CollectionCode,
        automatic: Option<&(RegistrantContact, Claims)>,
        nonces: [[u8; NONCE_BYTES]; 2],
    ) -> Result<(DisclosureSubmit, DisclosureApplication), SealError> {
        let (name, account) = self.account;
        let owner = open_account(keys, name, &account.owner)?;
        let application = DisclosureApplication {
            name: format!("{}, {}", account.organisation, owner.name),
            reason: self.reason.to_owned(),
            ..owner
        };

        let copy =
            automatic.map(|(registrant, fields)| seal_copy(keys, &code, nonces[0], registrant, *fields));
        let command = DisclosureSubmit {
            requester: Requester::Account(name.into()),
            name: self.name.to_owned(),
            legal_basis: self.legal_basis.to_owned(),
            fields: self.fields,
            is_urgent: self.is_urgent,
            wants_secrecy: self.wants_secrecy,
            code,
            application: seal(keys, &code, DocumentKind::Application, nonces[1], &application)?,
            copy: copy.transpose()?,
        };
        Ok((command, application))
    }
}

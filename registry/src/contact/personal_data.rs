//! A contact's complete data, as a registrar sends it. Only nodes with keys can read it.

use super::{Disclose, IdentityNumber, fold_handle};
use crate::{
    crypto::seal::{Keys, NONCE_BYTES, SealContext, SealError, Sealed},
    verification::RegistrantKind,
};
use serde::{Deserialize, Serialize};
use std::fmt;
use storage::codec;
use words::words;

/// Everything that a registrar submits about a contact. It is personal data and never enters the log unsealed.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct ContactData {
    /// One or two, of different kinds.
    pub postal: Vec<PostalInfo>,
    pub voice: Option<Phone>,
    pub fax: Option<Phone>,
    pub email: String,
    pub disclose: Option<Disclose>,
    pub kind: RegistrantKind,
    #[serde(with = "storage::Since::<3>")]
    pub identity: Option<IdentityNumber>,
}

/// Prints no personal data.
impl fmt::Debug for ContactData {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "ContactData({} postal)", self.postal.len())
    }
}

words! {
    /// The form of a postal address. The order is replicated: append only.
    #[derive(Serialize, Deserialize)]
    pub enum PostalInfoType {
        /// Internationalized: ASCII.
        Int = "int",
        /// Localized: any script.
        Loc = "loc",
    }
}

/// A postal address.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct PostalInfo {
    pub kind: PostalInfoType,
    pub name: String,
    pub org: Option<String>,
    /// At most three lines, some of which may be empty.
    pub street: Vec<String>,
    pub city: String,
    pub state: Option<String>,
    pub postal_code: Option<String>,
    /// ISO 3166-1 alpha-2.
    pub country: String,
}

impl PostalInfo {
    /// The street lines that are not blank.
    pub fn street_lines(&self) -> impl Iterator<Item = &String> {
        self.street.iter().filter(|line| !line.trim().is_empty())
    }
}

/// A telephone number, `+CC.NUMBER`, and its extension.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Phone {
    pub number: String,
    pub extension: Option<String>,
}

fn contact_context<'a>(repository: &'a str, handle: &'a str) -> SealContext<'a> {
    SealContext { repository, kind: "contact", handle }
}

/// Seals the complete data of the contact `handle` of a repository; `nonce` must be random.
///
/// # Errors
/// This node has no keys.
pub(crate) fn seal(
    keys: &Keys,
    repository: &str,
    handle: &str,
    nonce: [u8; NONCE_BYTES],
    data: &ContactData,
) -> Result<Sealed, SealError> {
    keys.seal(&contact_context(repository, &fold_handle(handle)), nonce, &codec::encode_record(data))
}

/// Decrypts what `seal` made.
///
/// # Errors
/// This node lacks the key, or the record can't be decrypted.
pub fn open(keys: &Keys, repository: &str, handle: &str, sealed: &Sealed) -> Result<ContactData, SealError> {
    let plain = keys.open(&contact_context(repository, &fold_handle(handle)), sealed)?;
    codec::decode_record(&plain).map_err(|_| SealError::Broken { epoch: sealed.epoch })
}

/// Seals a verifier's reference to its proof of a contact's claims; `nonce` must be random.
///
/// # Errors
/// This node has no keys.
pub fn seal_reference(
    keys: &Keys,
    repository: &str,
    handle: &str,
    nonce: [u8; NONCE_BYTES],
    reference: &str,
) -> Result<Sealed, SealError> {
    keys.seal(&evidence_context(repository, &fold_handle(handle)), nonce, reference.as_bytes())
}

/// Decrypts what [`seal_reference`] made.
///
/// # Errors
/// This node lacks the key, or the record can't be decrypted.
pub fn open_reference(
    keys: &Keys,
    repository: &str,
    handle: &str,
    sealed: &Sealed,
) -> Result<String, SealError> {
    let plain = keys.open(&evidence_context(repository, &fold_handle(handle)), sealed)?;
    String::from_utf8(plain).map_err(|_| SealError::Broken { epoch: sealed.epoch })
}

fn evidence_context<'a>(repository: &'a str, handle: &'a str) -> SealContext<'a> {
    SealContext { repository, kind: "proof", handle }
}

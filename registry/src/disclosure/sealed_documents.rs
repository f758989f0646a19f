//! The texts of requesters, registrants and staff, and the copy of the disclosed data. They are sealed before they enter a
//! command, so only nodes with keys can read them.

use super::{DisclosureRequest, RegistrantContact, by_number};
use crate::{
    ContactId, DisclosureId, EmailAddress, contact,
    contact::{ContactData, Phone, PostalInfo},
    crypto::seal::{Keys, NONCE_BYTES, RepositoryKeys, SealContext, SealError, Sealed},
    engine::journal::JournalKey,
    verification::{Claim, Claims, LinkPurpose, RegistrantKind, SignedLink},
};
use data_encoding::HEXUPPER;
use ring::digest::{SHA256, digest};
use serde::{Deserialize, Serialize, de::DeserializeOwned};
use std::fmt;
use storage::{Read, StorageError, codec};

/// The longest name and explanation, in characters.
const NAME_MAX: usize = 200;
pub const REASON_MAX: usize = 4000;
/// Letters and digits that can't be confused with each other, 5 bits each.
const CODE_ALPHABET: &[u8; 32] = b"ABCDEFGHJKLMNPQRSTUVWXYZ23456789";

/// The requester's identity and reason. It is personal data.
#[derive(Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct DisclosureApplication {
    /// The requester's own name: the registrant may read it.
    pub name: String,
    pub email: String,
    pub reason: String,
    /// The language for emails, as `en`.
    pub language: String,
}

/// Prints no personal data.
impl fmt::Debug for DisclosureApplication {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("Petition")
    }
}

impl DisclosureApplication {
    /// The first field that can't be accepted: `email`, `name` or `reason`.
    pub fn invalid_field(&self) -> Option<&'static str> {
        self.first_invalid(EmailAddress::parse(&self.email).is_some())
    }

    /// The same for a letter, which needs no e-mail address.
    pub fn invalid_field_of_letter(&self) -> Option<&'static str> {
        self.first_invalid(self.email.is_empty() || EmailAddress::parse(&self.email).is_some())
    }

    fn first_invalid(&self, is_email_valid: bool) -> Option<&'static str> {
        let is_valid_text = |text: &str, max| !text.trim().is_empty() && text.chars().count() <= max;
        let is_line = !self.name.chars().any(char::is_control);
        [
            (is_valid_text(&self.name, NAME_MAX) && is_line, "name"),
            (is_email_valid, "email"),
            (is_valid_text(&self.reason, REASON_MAX), "why"),
        ]
        .into_iter()
        .find(|(is_fine, _)| !is_fine)
        .map(|(_, field)| field)
    }
}

/// The sealed documents of a request.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct DisclosureDocuments {
    /// A [`DisclosureApplication`].
    pub application: Option<Sealed>,
    /// What the registrant answered.
    pub objection: Option<Sealed>,
    /// The reason of the decision, for the requester.
    pub reason: Option<Sealed>,
    /// [`DisclosedFields`]
    pub copy: Option<Sealed>,
}

impl DisclosureDocuments {
    pub(super) fn is_empty(&self) -> bool {
        *self == DisclosureDocuments::default()
    }

    /// Whether all of them are sealed with this epoch's key.
    pub fn is_sealed_with(&self, epoch: u32) -> bool {
        let all = [&self.application, &self.objection, &self.reason, &self.copy];
        all.into_iter().flatten().all(|sealed| sealed.epoch == epoch)
    }
}

/// The kind of a document. A record that was sealed as one kind can't be opened as another.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum DocumentKind {
    Application,
    Objection,
    Reason,
    Data,
}

impl DocumentKind {
    fn kind(self) -> &'static str {
        match self {
            DocumentKind::Application => "disclosure petition",
            DocumentKind::Objection => "disclosure objection",
            DocumentKind::Reason => "disclosure reason",
            DocumentKind::Data => "disclosure copy",
        }
    }
}

/// The disclosed data, as lines of text for each field.
pub type DisclosedFields = Vec<(Claim, Vec<String>)>;

/// A sealed copy of some of a registrant's data.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct DisclosedData {
    /// The id of the contact, and its version.
    pub registrant: ContactId,
    pub row: JournalKey,
    pub fields: Claims,
    pub sealed: Sealed,
}

/// The hash of the code that opens the disclosed data. Only the requester knows the code, which has 60 random bits.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct CollectionCode([u8; 32]);

impl CollectionCode {
    /// Formats random bytes as a code: `K7QF-2MXP-9RTD`.
    pub fn format(drawn: [u8; 12]) -> String {
        CollectionCode::format_groups(&drawn)
    }

    /// One letter for each byte, in groups of four.
    pub(crate) fn format_groups(drawn: &[u8]) -> String {
        let letter = |byte: &u8| char::from(CODE_ALPHABET[usize::from(byte % 32)]);
        let groups = drawn.chunks(4).map(|group| group.iter().map(letter).collect::<String>());
        groups.collect::<Vec<_>>().join("-")
    }

    /// The hash of a code. Case, spaces and hyphens don't matter.
    pub fn hash(text: &str) -> CollectionCode {
        let kept = text.bytes().filter(u8::is_ascii_alphanumeric).map(|byte| byte.to_ascii_uppercase());
        let mut bytes = [0; 32];
        bytes.copy_from_slice(digest(&SHA256, &kept.collect::<Vec<_>>()).as_ref());
        CollectionCode(bytes)
    }

    /// The name under which the documents of a request are sealed. It exists before the request has a number.
    fn seal_handle(&self) -> String {
        HEXUPPER.encode(&self.0)
    }
}

/// Seals one of a request's documents; `nonce` must be random.
///
/// # Errors
/// This node has no keys.
pub fn seal<T: Serialize + ?Sized>(
    keys: RepositoryKeys<'_>,
    code: &CollectionCode,
    part: DocumentKind,
    nonce: [u8; NONCE_BYTES],
    value: &T,
) -> Result<Sealed, SealError> {
    let context = SealContext { repository: keys.repository, kind: part.kind(), handle: &code.seal_handle() };
    keys.ring.seal(&context, nonce, &codec::encode_record(value))
}

/// Opens what [`seal`] made.
///
/// # Errors
/// This node lacks the key, or the record can't be decrypted.
pub fn open<T: DeserializeOwned>(
    keys: RepositoryKeys<'_>,
    code: &CollectionCode,
    part: DocumentKind,
    sealed: &Sealed,
) -> Result<T, SealError> {
    let context = SealContext { repository: keys.repository, kind: part.kind(), handle: &code.seal_handle() };
    codec::decode_record(&keys.ring.open(&context, sealed)?)
        .map_err(|_| SealError::Broken { epoch: sealed.epoch })
}

/// Seals all documents of a request again with the current key; `random` returns random nonces.
///
/// # Errors
/// As [`open`].
pub fn reseal(
    keys: RepositoryKeys<'_>,
    request: &DisclosureRequest,
    mut random: impl FnMut() -> [u8; NONCE_BYTES],
) -> Result<DisclosureDocuments, SealError> {
    let handle = request.code.seal_handle();
    let mut again = |part: DocumentKind, sealed: &Option<Sealed>| {
        let context = SealContext { repository: keys.repository, kind: part.kind(), handle: &handle };
        sealed.as_ref().map(|sealed| keys.ring.reseal(&context, random(), sealed)).transpose()
    };
    let DisclosureDocuments { application, objection, reason, copy } = &request.documents;
    Ok(DisclosureDocuments {
        application: again(DocumentKind::Application, application)?,
        objection: again(DocumentKind::Objection, objection)?,
        reason: again(DocumentKind::Reason, reason)?,
        copy: again(DocumentKind::Data, copy)?,
    })
}

fn account_context<'a>(repository: &'a str, name: &'a str) -> SealContext<'a> {
    SealContext { repository, kind: "disclosure account", handle: name }
}

/// Seals the owner of an account.
///
/// # Errors
/// This node has no keys.
pub fn seal_account(
    keys: RepositoryKeys<'_>,
    name: &str,
    nonce: [u8; NONCE_BYTES],
    owner: &DisclosureApplication,
) -> Result<Sealed, SealError> {
    keys.ring.seal(&account_context(keys.repository, name), nonce, &codec::encode_record(owner))
}

/// Opens what [`seal_account`] made.
///
/// # Errors
/// As [`open`].
pub fn open_account(
    keys: RepositoryKeys<'_>,
    name: &str,
    sealed: &Sealed,
) -> Result<DisclosureApplication, SealError> {
    let plain = keys.ring.open(&account_context(keys.repository, name), sealed)?;
    codec::decode_record(&plain).map_err(|_| SealError::Broken { epoch: sealed.epoch })
}

/// Seals it again with the current key.
///
/// # Errors
/// As [`open`].
pub fn reseal_account(
    keys: RepositoryKeys<'_>,
    name: &str,
    nonce: [u8; NONCE_BYTES],
    sealed: &Sealed,
) -> Result<Sealed, SealError> {
    keys.ring.reseal(&account_context(keys.repository, name), nonce, sealed)
}

/// Makes the sealed copy of some fields of a registrant, and of no others.
///
/// # Errors
/// As [`open`].
pub fn seal_copy(
    keys: RepositoryKeys<'_>,
    code: &CollectionCode,
    nonce: [u8; NONCE_BYTES],
    registrant: &RegistrantContact,
    fields: Claims,
) -> Result<DisclosedData, SealError> {
    let (id, contact) = registrant;
    let data = contact::open(keys.ring, keys.repository, &contact.handle, &contact.sealed)?;
    let sealed = seal(keys, code, DocumentKind::Data, nonce, &extract(&data, fields))?;
    Ok(DisclosedData { registrant: *id, row: contact.row, fields, sealed })
}

/// The fields of a registrant's data as text. Both forms of a postal address are there, if they differ.
pub fn extract(data: &ContactData, fields: Claims) -> DisclosedFields {
    let address = |postal: &PostalInfo| {
        let locality = [postal.postal_code.as_deref(), Some(postal.city.as_str()), postal.state.as_deref()];
        let locality = locality.into_iter().flatten().collect::<Vec<_>>().join(" ");
        let lines = postal.street.iter().cloned().chain([locality, postal.country.clone()]);
        lines.filter(|line| !line.trim().is_empty()).collect::<Vec<_>>().join(", ")
    };
    let phone = |phone: &Phone| match &phone.extension {
        Some(extension) => format!("{} x{extension}", phone.number),
        None => phone.number.clone(),
    };

    let lines = |field: Claim| -> Vec<String> {
        match field {
            // of a legal person only the organization: its representative was not requested
            Claim::Name
                if data.kind == RegistrantKind::Legal && data.postal.iter().any(|p| p.org.is_some()) =>
            {
                data.postal.iter().filter_map(|p| p.org.clone()).collect()
            }
            Claim::Name => {
                data.postal.iter().flat_map(|p| [&p.name].into_iter().chain(&p.org).cloned()).collect()
            }
            Claim::Address => data.postal.iter().map(address).collect(),
            Claim::Email => vec![data.email.clone()],
            Claim::Phone => data.voice.iter().map(phone).collect(),
        }
    };

    let unique = |field: Claim| {
        let mut seen: Vec<String> = Vec::new();
        for line in lines(field) {
            if !seen.contains(&line) {
                seen.push(line);
            }
        }
        (field, seen)
    };
    fields.iter().map(unique).collect()
}

/// The keyed hash of a requester's address. It limits the requests per address without revealing the address.
///
/// # Errors
/// This node has no keys.
pub fn address_hash(keys: RepositoryKeys<'_>, address: &str) -> Result<[u8; 32], SealError> {
    let text = format!("disclosure requester {} {}", keys.repository, contact::mailbox(address));
    let mut bytes = [0; 32];
    bytes.copy_from_slice(keys.ring.sign(keys.ring.current()?, text.as_bytes())?.as_ref());
    Ok(bytes)
}

/// The link of a request, for whoever reads the requester's mailbox.
///
/// # Errors
/// This node has no keys.
pub fn link(
    keys: &Keys,
    number: DisclosureId,
    application: &DisclosureApplication,
) -> Result<String, SealError> {
    SignedLink::sign(keys, LinkPurpose::Request, number.0, &application.email).map(|link| link.to_string())
}

/// The request that a link opens, with its number and requester. `None`: the link is forged, or the request is gone.
pub fn by_link(
    keys: RepositoryKeys<'_>,
    db: &impl Read,
    text: &str,
) -> Result<Option<(DisclosureId, DisclosureRequest, DisclosureApplication)>, StorageError> {
    let Some(link) = SignedLink::parse(text).filter(|link| link.purpose == LinkPurpose::Request) else {
        return Ok(None);
    };
    let Some(request) = by_number(db, DisclosureId(link.number))? else { return Ok(None) };
    let application = request.documents.application.as_ref();
    let application: Option<DisclosureApplication> =
        application.and_then(|sealed| open(keys, &request.code, DocumentKind::Application, sealed).ok());
    let Some(application) = application else { return Ok(None) };
    if !link.is_valid_for(db, keys.ring, &application.email)? {
        return Ok(None);
    }
    Ok(Some((DisclosureId(link.number), request, application)))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn code_ignores_case_spaces_and_hyphens() {
        let text = CollectionCode::format([0, 1, 2, 3, 31, 32, 6, 7, 8, 9, 10, 255]);
        assert_eq!(text, "ABCD-9AGH-JKL9");
        assert_eq!(CollectionCode::hash(&text), CollectionCode::hash(" abcd 9agh jkl9 "));
        assert_ne!(CollectionCode::hash(&text), CollectionCode::hash("ABCD-9AGH-JKLA"));
    }
}

//! Parsers for arguments that are more than their type's `FromStr`.

use super::{SMALL_FILE_MAX, read_bytes};
use crate::output::result::CliError;
use config::{CertificateError, ClientCertificate};
use registry::auth::TotpSecret;
use std::{path::Path, sync::Arc};

#[derive(Debug, thiserror::Error)]
pub enum ArgumentError {
    #[error("use 1 to 13 letters, digits, hyphens, dots or underscores; a handle has 16 at most")]
    ContactPrefix,
    #[error("write OLD=NEW, with two clIDs")]
    RegistrarMapping,
    #[error("write ROLE=TITLE, such as expiry=Paid or ignore=Type")]
    ColumnChoice,
    #[error("write a date such as 2030-01-31")]
    Date,
    #[error("write an email address, such as hostmaster@nic.example")]
    Email,
    #[error("write a country code of ISO 3166-1, such as DK")]
    Country,
    #[error("this is not a TOTP secret: 26 or more of the letters A to Z and digits 2 to 7")]
    TotpSecret,
    #[error("neither a fingerprint nor a file")]
    NoCertificate,
    #[error(transparent)]
    Certificate(#[from] CertificateError),
    #[error(transparent)]
    File(#[from] CliError),
}

/// A domain, host or TLD in its stored form, for arguments that this program compares itself.
pub fn name(text: &str) -> Result<String, std::convert::Infallible> {
    Ok(registry::types::idn::pasted_name(text).into_owned())
}

pub fn contact_prefix(text: &str) -> Result<String, ArgumentError> {
    let is_valid = !text.is_empty() && registry::contact::is_handle(&format!("{text}123"));
    if is_valid { Ok(text.to_owned()) } else { Err(ArgumentError::ContactPrefix) }
}

pub fn column_choice(text: &str) -> Result<(String, String), ArgumentError> {
    let parts = text.split_once('=').filter(|(_, title)| !title.trim().is_empty());
    let (role, title) = parts.ok_or(ArgumentError::ColumnChoice)?;
    Ok((role.trim().to_owned(), title.trim().to_owned()))
}

pub fn registrar_mapping(text: &str) -> Result<(String, String), ArgumentError> {
    let (old, new) = text.split_once('=').ok_or(ArgumentError::RegistrarMapping)?;
    Ok((old.trim().to_owned(), new.trim().to_owned()))
}

/// A date or an instant, as the files of an import can have it.
pub fn record_time(text: &str) -> Result<escrow::RecordTime, ArgumentError> {
    escrow::RecordTime::parse(text).ok_or(ArgumentError::Date)
}

pub fn email(text: &str) -> Result<String, ArgumentError> {
    let address = registry::EmailAddress::parse(text.trim()).ok_or(ArgumentError::Email)?;
    Ok(address.to_string())
}

pub fn country(text: &str) -> Result<String, ArgumentError> {
    let code = text.trim().to_ascii_uppercase();
    if registry::types::country_codes::is_country(&code) { Ok(code) } else { Err(ArgumentError::Country) }
}

pub fn totp_secret(text: &str) -> Result<Arc<TotpSecret>, ArgumentError> {
    TotpSecret::parse(text).map(Arc::new).ok_or(ArgumentError::TotpSecret)
}

/// The client's certificate in a file, as PEM, without anything else in it, such as a key or the issuer's certificate.
/// A fingerprint, or PEM in the argument itself, goes to the node as it is.
pub fn certificate(text: &str) -> Result<String, ArgumentError> {
    let is_fingerprint = text.bytes().all(|byte| byte.is_ascii_hexdigit() || byte == b':');
    if (is_fingerprint && !Path::new(text).is_file()) || text.contains("-----BEGIN") {
        return Ok(text.to_owned());
    }
    if text != "-" && !Path::new(text).exists() {
        return Err(ArgumentError::NoCertificate);
    }
    Ok(ClientCertificate::find(&read_bytes(Path::new(text), SMALL_FILE_MAX)?)?.to_pem())
}

/// Like [`certificate`], but the node validates an argument that is not a file: scripts rely on its refusal.
pub fn sole_certificate(text: &str) -> Result<String, ArgumentError> {
    if Path::new(text).exists() { certificate(text) } else { Ok(text.to_owned()) }
}

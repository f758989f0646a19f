//! Parses `authInfo` for domains and contacts (RFC 5731 and 5733, types of `eppcom-1.0`).

use registry::types::authinfo::{MinStrength, NewAuthInfo};

use crate::{
    error::{CommandError, EppError},
    response::{ResponseBody, result_code::ResultCode},
    secret_string::SecretText,
    shared_state::EppService,
    xml::{
        Element, SyntaxError,
        simple_types::{replace, roid},
    },
};

/// Authorization information from a client.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum AuthInfoElement {
    /// `pw`. `roid` names the object it belongs to, if that is not the object of the command.
    Password { secret: SecretText, roid: Option<String> },
    /// `ext`: another scheme. This server supports none.
    Extended,
}

/// The value from the client, and the ROID of the object that it belongs to.
type Credentials<'a> = (&'a str, Option<&'a str>);

impl AuthInfoElement {
    /// Hashes the value for storage.
    ///
    /// # Errors
    /// The scheme is not supported, or this node has no keys.
    pub(crate) fn hashed(&self, service: &EppService) -> Result<NewAuthInfo, CommandError> {
        match self {
            AuthInfoElement::Password { secret, .. } => Ok(service.hash_authinfo(secret.reveal())?),
            AuthInfoElement::Extended => Err(unsupported().into()),
        }
    }

    /// Returns the value for comparison with the stored one.
    ///
    /// # Errors
    /// The scheme is not supported.
    // DEVIATION: an empty one counts as not given, since some clients always send the element.
    pub(crate) fn credentials(&self) -> Result<Option<Credentials<'_>>, EppError> {
        match self {
            AuthInfoElement::Password { secret, .. } if secret.reveal().is_empty() => Ok(None),
            AuthInfoElement::Password { secret, roid } => Ok(Some((secret.reveal(), roid.as_deref()))),
            AuthInfoElement::Extended => Err(unsupported()),
        }
    }
}

/// Adds to the response to a create that its authInfo was too weak to be stored, if it was.
pub(crate) fn note_dropped(response: ResponseBody, needed: Option<MinStrength>) -> ResponseBody {
    let note = |needed| format!("the authInfo is too easy to guess and was not stored; to set one, {needed}");
    ResponseBody { note: needed.map(note), ..response }
}

fn unsupported() -> EppError {
    EppError::new(ResultCode::UnimplementedOption, "only pw is supported as authInfo")
}

/// Parses `authInfoType`: `pw` or `ext`.
pub fn parse(element: &Element<'_>) -> Result<AuthInfoElement, SyntaxError> {
    element.seq(|s| {
        if let Some(parsed) = s.opt("pw", password)? {
            return Ok(parsed);
        }
        match s.opt("ext", extended)? {
            Some(parsed) => Ok(parsed),
            None => Err(s.expected("pw")),
        }
    })
}

/// Parses `authInfoChgType` of a domain, which also allows `null` to remove the value.
pub fn parse_change(element: &Element<'_>) -> Result<Option<AuthInfoElement>, SyntaxError> {
    match element.child("null") {
        Some(_) => element.seq(|s| s.one("null", |_| Ok(None))),
        None => parse(element).map(Some),
    }
}

fn password(element: &Element<'_>) -> Result<AuthInfoElement, SyntaxError> {
    element.leaf(|s, text| {
        let roid = s.attr("roid").map(|raw| roid(element, &raw)).transpose()?;
        Ok(AuthInfoElement::Password { secret: SecretText::new(replace(text)), roid })
    })
}

fn extended(element: &Element<'_>) -> Result<AuthInfoElement, SyntaxError> {
    element.seq(|s| {
        s.foreign().map(|_| AuthInfoElement::Extended).ok_or_else(|| s.refuse("'ext' holds no element"))
    })
}

//! Parses `authInfo` for domains and contacts (RFC 5731 and 5733, types of `eppcom-1.0`).

use registry::authinfo::{MinStrength, NewAuthInfo};

use crate::denial::{Denial, Trouble};
use crate::response::Answer;
use crate::result::ResultCode;
use crate::secret::Secret;
use crate::site::Site;
use crate::xml::types::{replace, roid};
use crate::xml::{El, Syntax};

/// Authorization information from a client.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum AuthInfo {
    /// `pw`. `roid` names the object it belongs to, if that is not the object of the command.
    Password { secret: Secret, roid: Option<String> },
    /// `ext`: another scheme. This server supports none.
    Extended,
}

/// The value from the client, and the ROID of the object that it belongs to.
type Credentials<'a> = (&'a str, Option<&'a str>);

impl AuthInfo {
    /// Hashes the value for storage in a cluster at this feature level.
    ///
    /// # Errors
    /// The scheme is not supported, or this node has no keys.
    pub(crate) fn hashed(&self, site: &Site, level: u8) -> Result<NewAuthInfo, Trouble> {
        match self {
            AuthInfo::Password { secret, .. } => Ok(site.authinfo(level, secret.reveal())?),
            AuthInfo::Extended => Err(unsupported().into()),
        }
    }

    /// Returns the value for comparison with the stored one.
    ///
    /// # Errors
    /// The scheme is not supported.
    // DEVIATION: an empty one counts as not given, since some clients always send the element.
    pub(crate) fn credentials(&self) -> Result<Option<Credentials<'_>>, Denial> {
        match self {
            AuthInfo::Password { secret, .. } if secret.reveal().is_empty() => Ok(None),
            AuthInfo::Password { secret, roid } => Ok(Some((secret.reveal(), roid.as_deref()))),
            AuthInfo::Extended => Err(unsupported()),
        }
    }
}

/// Adds to the response to a create that its authInfo was too weak to be stored, if it was.
pub(crate) fn note_dropped(answer: Answer, needed: Option<MinStrength>) -> Answer {
    let note = |needed| format!("the authInfo is too easy to guess and was not stored; to set one, {needed}");
    Answer { note: needed.map(note), ..answer }
}

fn unsupported() -> Denial {
    Denial::new(ResultCode::UnimplementedOption, "authInfo is taken as pw only")
}

/// Parses `authInfoType`: `pw` or `ext`.
pub fn parse(element: &El<'_>) -> Result<AuthInfo, Syntax> {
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
pub fn parse_change(element: &El<'_>) -> Result<Option<AuthInfo>, Syntax> {
    match element.child("null") {
        Some(_) => element.seq(|s| s.one("null", |_| Ok(None))),
        None => parse(element).map(Some),
    }
}

fn password(element: &El<'_>) -> Result<AuthInfo, Syntax> {
    element.leaf(|s, text| {
        let roid = s.attr("roid").map(|raw| roid(element, &raw)).transpose()?;
        Ok(AuthInfo::Password { secret: Secret::new(replace(text)), roid })
    })
}

fn extended(element: &El<'_>) -> Result<AuthInfo, Syntax> {
    element.seq(|s| s.foreign().map(|_| AuthInfo::Extended).ok_or_else(|| s.refuse("'ext' holds no element")))
}

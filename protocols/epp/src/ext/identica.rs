//! PHP Namingo's extension identica-1.0: the identity number of a contact.

use registry::{
    Backend, Command, Freshness,
    contact::{IDENTITY_NUMBER_MAX, IdentityCheck, IdentityKind, IdentityNumber},
};

use crate::{
    error::{EppError, from_rule_error, unavailable},
    response::ResponseBody,
    session::Session,
    xml::{
        Element, Ns, SyntaxError,
        simple_types::{check_length, collapse, enumeration, token},
    },
};

/// Parses `create` and `update`. `None`: the number is empty.
pub fn parse(element: &Element<'_>) -> Result<Option<IdentityNumber>, SyntaxError> {
    element.seq(|s| {
        let identity = s.one("nin", number)?;
        // Clients of PHP Namingo must send these with every update. Here they don't make a registrant verified.
        for ignored in ["status", "date", "details"] {
            s.opt(ignored, token(0, 255))?;
        }
        Ok(Some(identity).filter(|identity| !identity.number.is_empty()))
    })
}

fn number(element: &Element<'_>) -> Result<IdentityNumber, SyntaxError> {
    element.leaf(|s, text| {
        let kinds = IdentityKind::ALL.map(|kind| (kind.as_str(), kind));
        let kind = enumeration(element, "the attribute type", &s.required_attr("type")?, &kinds)?;
        let number = check_length(element, collapse(text).into_owned(), 0, IDENTITY_NUMBER_MAX)?;
        Ok(IdentityNumber { kind, number })
    })
}

/// Adds `infData` to the response about a contact that has a number.
pub fn extend(identity: Option<IdentityNumber>, response: ResponseBody) -> ResponseBody {
    let Some(IdentityNumber { kind, number }) = identity else { return response };
    response.with_extension(Ns::Identica, move |w| {
        w.element("identica:infData", &[("xmlns:identica", Ns::Identica.uri())], |w| {
            w.leaf_with("identica:nin", &[("type", kind.as_str())], &number);
        });
    })
}

impl<B: Backend> Session<B> {
    /// Matches the registrant's number against the TLDs' patterns. The contact may have been written at another node
    /// just now, so this reads the newest state.
    pub(crate) async fn attach_identity_check(&self, command: &mut Command) -> Result<(), EppError> {
        let is_needed = {
            let view = self.backend.view(Freshness::Local).await.map_err(|cause| unavailable(&cause))?;
            IdentityCheck::is_needed(&view, command).map_err(|fault| from_rule_error(fault.into()))?
        };
        if !is_needed {
            return Ok(());
        }
        IdentityCheck::attach(&self.view().await?, &self.service.keys, command).map_err(from_rule_error)
    }
}

//! Host commands in XML (RFC 5732). The `parse` function of each command reads the command and defines how it is answered.
//!
//! Not here: who may create which host (`registry::host`). Hosts have no renew and no transfer.

pub mod check;
pub mod create;
pub mod delete;
pub mod info;
pub mod update;

use std::net::IpAddr;

use crate::{
    error::EppError,
    response::result_code::ResultCode,
    xml::{
        Element, ErrorValue, Ns, SyntaxError, XmlWriter,
        simple_types::{check_length, collapse, enumeration},
    },
};

/// An address from a client. The schema limits its length but does not check its format.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RawAddress {
    pub version: IpVersion,
    pub text: String,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum IpVersion {
    V4,
    V6,
}

/// The element for addresses of host objects.
const ADDR: (Ns, &str) = (Ns::Host, "addr");

impl RawAddress {
    /// Parses the text. `None` if it is not an address of this version.
    fn parse(&self) -> Option<IpAddr> {
        match self.version {
            IpVersion::V4 => self.text.parse().ok().map(IpAddr::V4),
            IpVersion::V6 => self.text.parse().ok().map(IpAddr::V6),
        }
    }
}

/// Parses `addrType`.
pub fn address(element: &Element<'_>) -> Result<RawAddress, SyntaxError> {
    element.leaf(|s, text| {
        let version = match s.attr("ip") {
            Some(raw) => enumeration(
                element,
                "the attribute ip",
                &raw,
                &[("v4", IpVersion::V4), ("v6", IpVersion::V6)],
            )?,
            None => IpVersion::V4,
        };
        Ok(RawAddress { version, text: check_length(element, collapse(text).into_owned(), 3, 45)? })
    })
}

/// Parses addresses. `element` is the one that contains them, for errors.
///
/// # Errors
/// A text is not an address of its version.
pub(crate) fn addresses(parsed: &[RawAddress], element: &(Ns, &str)) -> Result<Vec<IpAddr>, EppError> {
    let of_its_version = |address: &RawAddress| {
        let text = &address.text;
        let (ns, local) = element;
        let reason = format!("'{text}' is not an IP address of the given version");
        let value = || ErrorValue::new(ns.clone(), local, text);
        address.parse().ok_or_else(|| EppError::new(ResultCode::ParameterSyntax, reason).with_value(value()))
    };
    parsed.iter().map(of_its_version).collect()
}

/// Writes `addrType`.
pub(crate) fn write_address(w: &mut XmlWriter, element: &str, address: &IpAddr) {
    let version = if address.is_ipv4() { "v4" } else { "v6" };
    w.leaf_with(element, &[("ip", version)], &address.to_string());
}

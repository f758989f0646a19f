//! Contact commands in XML (RFC 5733). The `parse` function of each command reads the command and defines how it is
//! answered.
//!
//! Not here: which contacts are valid, and who may see their data (`registry::contact`). Contacts have no renew.

pub mod check;
pub mod create;
pub mod delete;
pub mod info;
pub mod transfer;
pub mod update;

use registry::contact::{Disclose, DiscloseItem, Phone, PostalInfo, PostalInfoType};

use crate::{
    authinfo::{self, element::AuthInfoElement},
    xml::{
        Element, SyntaxError,
        simple_types::{boolean, e164, enumeration, line, token},
    },
};

/// Parses `clIDType` of `eppcom-1.0`: a handle that is not checked yet.
fn handle(element: &Element<'_>) -> Result<String, SyntaxError> {
    token(3, 16)(element)
}

/// Parses `postalInfoType`.
fn postal(element: &Element<'_>) -> Result<PostalInfo, SyntaxError> {
    element.seq(|s| {
        let kind = kind(element, &s.required_attr("type")?)?;
        let name = s.one("name", line(1))?;
        let org = non_empty(s.opt("org", line(0))?);
        Ok(PostalInfo { name, org, ..s.one("addr", |e| postal_address(e, kind))? })
    })
}

/// Parses `addrType`. Name and organization are still missing from the result.
fn postal_address(element: &Element<'_>, kind: PostalInfoType) -> Result<PostalInfo, SyntaxError> {
    element.seq(|s| {
        Ok(PostalInfo {
            kind,
            name: String::new(),
            org: None,
            street: s.many("street", 0..=3, line(0)).map(street)?,
            city: s.one("city", line(1))?,
            state: non_empty(s.opt("sp", line(0))?),
            postal_code: non_empty(s.opt("pc", token(0, 16))?),
            // ISO 3166-1 uses upper case.
            country: s.one("cc", token(2, 2))?.to_ascii_uppercase(),
        })
    })
}

/// Treats an empty element as absent, because some clients always send it.
fn non_empty(text: Option<String>) -> Option<String> {
    text.filter(|text| !text.trim().is_empty())
}

/// Drops the empty lines.
fn street(lines: Vec<String>) -> Vec<String> {
    lines.into_iter().filter(|line| !line.trim().is_empty()).collect()
}

/// Parses `e164Type`.
fn phone(element: &Element<'_>) -> Result<Phone, SyntaxError> {
    element.leaf(|s, text| {
        let extension = non_empty(s.attr("x").map(|x| x.into_owned()));
        Ok(Phone { number: e164(element, text)?, extension })
    })
}

/// Parses `discloseType`.
fn disclose(element: &Element<'_>) -> Result<Disclose, SyntaxError> {
    element.seq(|s| {
        let show = boolean(element, &s.required_attr("flag")?)?;
        let mut items: Vec<DiscloseItem> = Vec::new();
        items.extend(s.many("name", 0..=2, int_loc)?.into_iter().map(DiscloseItem::Name));
        items.extend(s.many("org", 0..=2, int_loc)?.into_iter().map(DiscloseItem::Org));
        items.extend(s.many("addr", 0..=2, int_loc)?.into_iter().map(DiscloseItem::Address));
        items.extend(s.opt("voice", anything)?.map(|()| DiscloseItem::Voice));
        items.extend(s.opt("fax", anything)?.map(|()| DiscloseItem::Fax));
        items.extend(s.opt("email", anything)?.map(|()| DiscloseItem::Email));
        Ok(Disclose { show, items })
    })
}

/// Parses `intLocType`.
fn int_loc(element: &Element<'_>) -> Result<PostalInfoType, SyntaxError> {
    element.empty(|s| kind(element, &s.required_attr("type")?))
}

fn kind(element: &Element<'_>, text: &str) -> Result<PostalInfoType, SyntaxError> {
    enumeration(element, "the type", text, &[("int", PostalInfoType::Int), ("loc", PostalInfoType::Loc)])
}

/// Accepts any content, because the schema gives this element no type.
fn anything(_: &Element<'_>) -> Result<(), SyntaxError> {
    Ok(())
}

/// Parses `authIDType` for info and transfer.
fn auth_id(element: &Element<'_>) -> Result<(String, Option<AuthInfoElement>), SyntaxError> {
    element.seq(|s| Ok((s.one("id", handle)?, s.opt("authInfo", authinfo::element::parse)?)))
}

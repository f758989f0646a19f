//! Contact commands in XML (RFC 5733). The `parse` function of each verb reads the command and defines how it is
//! answered.
//!
//! Not here: which contacts are valid, and who may see their data (`registry::contact`). Contacts have no renew.

pub mod check;
pub mod create;
pub mod delete;
pub mod info;
pub mod transfer;
pub mod update;

use registry::contact::{Disclose, Item, Phone, Postal, PostalKind};

use crate::authinfo::{self, AuthInfo};
use crate::xml::types::{boolean, e164, line, token, word};
use crate::xml::{El, Syntax};

/// Parses `clIDType` of `eppcom-1.0`: a handle that is not checked yet.
fn handle(element: &El<'_>) -> Result<String, Syntax> {
    token(3, 16)(element)
}

/// Parses `postalInfoType`.
fn postal(element: &El<'_>) -> Result<Postal, Syntax> {
    element.seq(|s| {
        let kind = kind(element, &s.required_attr("type")?)?;
        let name = s.one("name", line(1, 255))?;
        let org = filled(s.opt("org", line(0, 255))?);
        Ok(Postal { name, org, ..s.one("addr", |e| postal_address(e, kind))? })
    })
}

/// Parses `addrType`. Name and organization are still missing from the result.
fn postal_address(element: &El<'_>, kind: PostalKind) -> Result<Postal, Syntax> {
    element.seq(|s| {
        Ok(Postal {
            kind,
            name: String::new(),
            org: None,
            street: s.many("street", 0..=3, line(0, 255)).map(street)?,
            city: s.one("city", line(1, 255))?,
            state: filled(s.opt("sp", line(0, 255))?),
            postal_code: filled(s.opt("pc", token(0, 16))?),
            // ISO 3166-1 uses upper case.
            country: s.one("cc", token(2, 2))?.to_ascii_uppercase(),
        })
    })
}

/// Treats an empty element as absent, because some clients always send it.
fn filled(text: Option<String>) -> Option<String> {
    text.filter(|text| !text.trim().is_empty())
}

/// Drops the empty lines.
fn street(lines: Vec<String>) -> Vec<String> {
    lines.into_iter().filter(|line| !line.trim().is_empty()).collect()
}

/// Parses `e164Type`.
fn phone(element: &El<'_>) -> Result<Phone, Syntax> {
    element.leaf(|s, text| {
        let extension = filled(s.attr("x").map(|x| x.into_owned()));
        Ok(Phone { number: e164(element, text)?, extension })
    })
}

/// Parses `discloseType`.
fn disclose(element: &El<'_>) -> Result<Disclose, Syntax> {
    element.seq(|s| {
        let show = boolean(element, &s.required_attr("flag")?)?;
        let mut items: Vec<Item> = Vec::new();
        items.extend(s.many("name", 0..=2, of_kind)?.into_iter().map(Item::Name));
        items.extend(s.many("org", 0..=2, of_kind)?.into_iter().map(Item::Org));
        items.extend(s.many("addr", 0..=2, of_kind)?.into_iter().map(Item::Address));
        items.extend(s.opt("voice", anything)?.map(|()| Item::Voice));
        items.extend(s.opt("fax", anything)?.map(|()| Item::Fax));
        items.extend(s.opt("email", anything)?.map(|()| Item::Email));
        Ok(Disclose { show, items })
    })
}

/// Parses `intLocType`.
fn of_kind(element: &El<'_>) -> Result<PostalKind, Syntax> {
    element.empty(|s| kind(element, &s.required_attr("type")?))
}

fn kind(element: &El<'_>, text: &str) -> Result<PostalKind, Syntax> {
    word(element, "the type", text, &[("int", PostalKind::Int), ("loc", PostalKind::Loc)])
}

/// Accepts any content, because the schema gives this element no type.
fn anything(_: &El<'_>) -> Result<(), Syntax> {
    Ok(())
}

/// Parses `authIDType` for info and transfer.
fn identified(element: &El<'_>) -> Result<(String, Option<AuthInfo>), Syntax> {
    element.seq(|s| Ok((s.one("id", handle)?, s.opt("authInfo", authinfo::parse)?)))
}

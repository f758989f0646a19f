//! `contact:info` (RFC 5733 section 3.1.2).

use registry::{
    RuleError,
    contact::{
        self, ContactData, Disclose, DiscloseItem, Phone, PostalInfo,
        info::{self, ContactInfo},
    },
    domain::info::Visibility,
};

use super::auth_id;
use crate::{
    authinfo::element::AuthInfoElement,
    command::read::{ReadCommand, ReadContext},
    error::CommandError,
    ext::{identica, registrant_verification},
    request_kind::RequestKind,
    response::{ResponseBody, error_value::CommandSubject},
    xml::{Element, Ns, SyntaxError, XmlWriter},
};

/// Parses `authIDType`.
pub fn parse(element: &Element<'_>) -> Result<ReadCommand, SyntaxError> {
    let (handle, authinfo) = auth_id(element)?;
    let subject = CommandSubject::new(Ns::Contact, &*handle);
    Ok(ReadCommand::new(RequestKind::ContactInfo, subject, move |ctx| {
        execute(ctx, &handle, authinfo.as_ref())
    }))
}

fn execute(
    ctx: &ReadContext<'_>,
    handle: &str,
    supplied: Option<&AuthInfoElement>,
) -> Result<ResponseBody, CommandError> {
    let (id, found, mut visibility) = info::find(ctx.view, &ctx.actor(), handle)?;
    if let Some((secret, _)) = supplied.map(AuthInfoElement::credentials).transpose()?.flatten() {
        let stored = found.unrevoked_authinfo(ctx.view).map_err(RuleError::from)?;
        ctx.ensure_matches(stored.as_ref(), secret)?;
        visibility = Visibility::Full;
    }
    let found = info::info(ctx.view, id, found, visibility)?;
    let handle = &found.contact.handle;
    let sealed = &found.contact.sealed;
    let data = contact::open(&ctx.service.keys, &ctx.client.repository, handle, sealed)?.valid_form();
    let state =
        registrant_verification::contact_state(ctx.view, ctx.client, handle).map_err(RuleError::from)?;
    let identity = data.identity.clone();
    let response = identica::extend(identity, ResponseBody::with_data(move |w| render(w, &found, &data)));
    Ok(match state {
        Some(state) => registrant_verification::extend(state, None, response),
        None => response,
    })
}

/// Writes `infDataType`. The authInfo is never included (RFC 9154 section 4.3).
fn render(w: &mut XmlWriter, info: &ContactInfo, data: &ContactData) {
    w.element("contact:infData", &[("xmlns:contact", Ns::Contact.uri())], |w| {
        w.leaf("contact:id", &info.contact.handle);
        w.leaf("contact:roid", &registry::types::roid::valid_form(&info.roid));
        info.statuses.iter().for_each(|word| w.empty("contact:status", &[("s", word)]));
        data.postal.iter().for_each(|postal| write_postal(w, postal));
        write_phone(w, "contact:voice", data.voice.as_ref());
        write_phone(w, "contact:fax", data.fax.as_ref());
        w.leaf("contact:email", &data.email);
        write_history(w, info);
        if let Some(disclose) = &data.disclose {
            write_disclose(w, disclose);
        }
    });
}

/// Leaves out empty values, which earlier versions stored.
fn write_postal(w: &mut XmlWriter, postal: &PostalInfo) {
    let optional = |w: &mut XmlWriter, name: &str, text: &Option<String>| {
        if let Some(text) = text.as_ref().filter(|text| !text.trim().is_empty()) {
            w.leaf(name, text);
        }
    };
    w.element("contact:postalInfo", &[("type", postal.kind.as_str())], |w| {
        w.leaf("contact:name", &postal.name);
        optional(w, "contact:org", &postal.org);
        w.element("contact:addr", &[], |w| {
            postal.street_lines().for_each(|street| w.leaf("contact:street", street));
            w.leaf("contact:city", &postal.city);
            optional(w, "contact:sp", &postal.state);
            optional(w, "contact:pc", &postal.postal_code);
            w.leaf("contact:cc", &postal.country);
        });
    });
}

fn write_phone(w: &mut XmlWriter, name: &str, phone: Option<&Phone>) {
    match phone {
        None => {}
        Some(Phone { number, extension: Some(x) }) if !x.is_empty() => w.leaf_with(name, &[("x", x)], number),
        Some(Phone { number, .. }) => w.leaf(name, number),
    }
}

fn write_history(w: &mut XmlWriter, info: &ContactInfo) {
    w.leaf("contact:clID", &info.sponsor);
    w.leaf("contact:crID", &info.creator);
    w.plain("contact:crDate", info.contact.created);
    if let Some(updater) = &info.updater {
        w.leaf("contact:upID", updater);
    }
    if let Some(updated) = info.contact.updated {
        w.plain("contact:upDate", updated);
    }
    if let Some(transferred) = info.contact.transferred {
        w.plain("contact:trDate", transferred);
    }
}

/// Writes `disclose`. The items are already in the order of the schema.
fn write_disclose(w: &mut XmlWriter, disclose: &Disclose) {
    w.element("contact:disclose", &[("flag", if disclose.show { "1" } else { "0" })], |w| {
        for item in &disclose.items {
            match item {
                DiscloseItem::Name(kind) => w.empty("contact:name", &[("type", kind.as_str())]),
                DiscloseItem::Org(kind) => w.empty("contact:org", &[("type", kind.as_str())]),
                DiscloseItem::Address(kind) => w.empty("contact:addr", &[("type", kind.as_str())]),
                DiscloseItem::Voice => w.empty("contact:voice", &[]),
                DiscloseItem::Fax => w.empty("contact:fax", &[]),
                DiscloseItem::Email => w.empty("contact:email", &[]),
            }
        }
    });
}

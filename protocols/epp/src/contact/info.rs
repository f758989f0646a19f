//! `contact:info` (RFC 5733 section 3.1.2).

use registry::Stop;
use registry::contact::info::{self, Info};
use registry::contact::{self, ContactData, Disclose, Item, Phone, Postal, PostalKind};
use registry::domain::info::Standing;

use super::identified;
use crate::authinfo::AuthInfo;
use crate::denial::Trouble;
use crate::ext::verify;
use crate::read::{Read, Scene};
use crate::response::Answer;
use crate::subject::Subject;
use crate::xml::{El, Ns, Syntax, Writer};

/// Parses `authIDType`.
pub fn parse(element: &El<'_>) -> Result<Read, Syntax> {
    let (handle, authinfo) = identified(element)?;
    let subject = Subject::new(Ns::Contact, &*handle);
    Ok(Read::new("contact:info", subject, move |scene| look(scene, &handle, authinfo.as_ref())))
}

fn look(scene: &Scene<'_>, handle: &str, supplied: Option<&AuthInfo>) -> Result<Answer, Trouble> {
    let (id, found, mut standing) = info::find(scene.view, &scene.by(), handle)?;
    if let Some((secret, _)) = supplied.map(AuthInfo::credentials).transpose()?.flatten() {
        scene.must_match(found.authinfo.as_ref(), secret)?;
        standing = Standing::Full;
    }
    let found = info::info(scene.view, id, found, standing)?;
    let (handle, sealed) = (&found.contact.handle, &found.contact.sealed);
    let data = contact::open(&scene.site.keys, &scene.client.repository, handle, sealed)?;
    let state = verify::of_contact(scene.view, scene.client, handle).map_err(Stop::from)?;
    let answer = Answer::with(move |w| render(w, &found, &data));
    Ok(match state {
        Some(state) => verify::tell(state, None, answer),
        None => answer,
    })
}

/// Writes `infDataType`. The authInfo is never included (RFC 9154 section 4.3).
fn render(w: &mut Writer, info: &Info, data: &ContactData) {
    w.element("contact:infData", &[("xmlns:contact", Ns::Contact.uri())], |w| {
        w.leaf("contact:id", &info.contact.handle);
        w.leaf("contact:roid", &info.roid);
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
fn write_postal(w: &mut Writer, postal: &Postal) {
    let optional = |w: &mut Writer, name: &str, text: &Option<String>| {
        if let Some(text) = text.as_ref().filter(|text| !text.trim().is_empty()) {
            w.leaf(name, text);
        }
    };
    w.element("contact:postalInfo", &[("type", word(postal.kind))], |w| {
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

fn write_phone(w: &mut Writer, name: &str, phone: Option<&Phone>) {
    match phone {
        None => {}
        Some(Phone { number, extension: Some(x) }) if !x.is_empty() => w.leaf_with(name, &[("x", x)], number),
        Some(Phone { number, .. }) => w.leaf(name, number),
    }
}

fn write_history(w: &mut Writer, info: &Info) {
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
fn write_disclose(w: &mut Writer, disclose: &Disclose) {
    w.element("contact:disclose", &[("flag", if disclose.show { "1" } else { "0" })], |w| {
        for item in &disclose.items {
            match item {
                Item::Name(kind) => w.empty("contact:name", &[("type", word(*kind))]),
                Item::Org(kind) => w.empty("contact:org", &[("type", word(*kind))]),
                Item::Address(kind) => w.empty("contact:addr", &[("type", word(*kind))]),
                Item::Voice => w.empty("contact:voice", &[]),
                Item::Fax => w.empty("contact:fax", &[]),
                Item::Email => w.empty("contact:email", &[]),
            }
        }
    });
}

fn word(kind: PostalKind) -> &'static str {
    match kind {
        PostalKind::Int => "int",
        PostalKind::Loc => "loc",
    }
}

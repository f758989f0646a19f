//! `contact:create` (RFC 5733 section 3.2.1).

use registry::contact::{ContactCreate, ContactData, Phone, Prepared};
use registry::repository::Repository;
use registry::{Reply, Timestamp, Verb};

use super::{disclose, handle, phone, postal};
use crate::authinfo;
use crate::denial::Denial;
use crate::ext::{Extensions, verify};
use crate::response::Answer;
use crate::result::ResultCode;
use crate::session::Client;
use crate::site::Site;
use crate::subject::Subject;
use crate::write::Write;
use crate::xml::types::{collapse, sized};
use crate::xml::{El, Ns, Offender, Syntax, Writer};

/// Parses `createType`.
pub fn parse(element: &El<'_>, extensions: &mut Extensions<'_, '_>) -> Result<Write, Syntax> {
    let holder = extensions.opt(Ns::Verify, "holder", verify::holder)?.unwrap_or_default();
    element.seq(|s| {
        let handle = s.one("id", handle)?;
        let postal = s.many("postalInfo", 1..=2, postal)?;
        let voice = s.opt("voice", phone)?;
        // The schema allows an empty number. For a fax it means that there is none.
        let fax = s.opt("fax", phone)?.filter(|fax| !fax.number.is_empty());
        let email = s.one("email", email)?;
        let authinfo = s.one("authInfo", authinfo::parse)?;
        let disclose = s.opt("disclose", disclose)?;
        let data = ContactData { postal, voice, fax, email, disclose, kind: holder.kind.unwrap_or_default() };
        let subject = Subject::contact(handle.clone(), data.clone());
        let make = move |site: &Site, client: &Client, repository: &Repository, level: u8| {
            let authinfo = authinfo.hashed(site, level)?;
            check_extensions(&data)?;
            let prepared = Prepared::new(&site.keys, repository, &handle, site.draw(), &data)?;
            let proofs = holder.proofs(site, &client.repository, &handle)?;
            let create = ContactCreate { proofs, ..ContactCreate::new(handle, prepared, authinfo) };
            Ok(Verb::ContactCreate(Box::new(create)))
        };
        Ok(Write::judged("contact:create", subject, make, answer))
    })
}

/// Parses `minTokenType`: any text that is not empty.
pub(super) fn email(element: &El<'_>) -> Result<String, Syntax> {
    element.leaf(|_, text| sized(element, collapse(text).into_owned(), 1, usize::MAX))
}

/// Longest telephone extension in characters. The schema has no limit.
const EXTENSION_MAX: usize = 32;

/// Refuses extensions that are too long. The error shows the number.
pub(super) fn check_extensions(data: &ContactData) -> Result<(), Denial> {
    let is_overlong =
        |phone: &Phone| phone.extension.as_ref().is_some_and(|x| x.chars().count() > EXTENSION_MAX);
    for (element, phone) in [("voice", &data.voice), ("fax", &data.fax)] {
        if let Some(phone) = phone.as_ref().filter(|phone| is_overlong(phone)) {
            let reason = format!("the extension of '{element}' is too long");
            let offender = Offender::new(Ns::Contact, element, &phone.number);
            return Err(Denial::new(ResultCode::ParameterSyntax, reason).at(offender));
        }
    }
    Ok(())
}

fn answer(reply: Reply) -> Answer {
    match reply {
        Reply::ContactCreated { handle, created, weak_authinfo } => {
            authinfo::note_dropped(Answer::with(move |w| render(w, &handle, created)), weak_authinfo)
        }
        _ => Answer::default(),
    }
}

/// Writes `creDataType`.
fn render(w: &mut Writer, handle: &str, created: Timestamp) {
    w.element("contact:creData", &[("xmlns:contact", Ns::Contact.uri())], |w| {
        w.leaf("contact:id", handle);
        w.plain("contact:crDate", created);
    });
}

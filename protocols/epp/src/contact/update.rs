//! `contact:update` (RFC 5733 section 3.2.5). A contact's data is encrypted as a whole, so it is decrypted and changed
//! here.

use registry::contact::{
    self, ContactData, ContactFault, ContactUpdate, Disclose, NewData, Phone, Postal, PostalKind, info,
};
use registry::domain::info::Standing;
use registry::verification::HolderKind;
use registry::{Refusal, Reply, SvTrid, Timestamp, Verb};

use super::create::{check_extensions, email};
use super::{disclose, filled, handle, kind, phone, postal_address};
use crate::authinfo::{self, AuthInfo};
use crate::denial::Trouble;
use crate::ext::{Extensions, verify};
use crate::read::Scene;
use crate::response::Answer;
use crate::result::ResultCode;
use crate::status;
use crate::subject::Subject;
use crate::write::Write;
use crate::xml::types::line;
use crate::xml::{El, Ns, Syntax, Writer};

/// The values of `statusValueType`.
const STATUSES: [&str; 12] = [
    "clientDeleteProhibited",
    "clientTransferProhibited",
    "clientUpdateProhibited",
    "linked",
    "ok",
    "pendingCreate",
    "pendingDelete",
    "pendingTransfer",
    "pendingUpdate",
    "serverDeleteProhibited",
    "serverTransferProhibited",
    "serverUpdateProhibited",
];

/// The requested changes.
#[derive(Default)]
struct Change {
    postal: Vec<PostalChange>,
    /// A phone without a number is removed.
    voice: Option<Phone>,
    fax: Option<Phone>,
    email: Option<String>,
    authinfo: Option<AuthInfo>,
    disclose: Option<Disclose>,
    /// The kind of holder, from the extension.
    holder: Option<HolderKind>,
}

struct PostalChange {
    kind: PostalKind,
    name: Option<String>,
    org: Option<String>,
    /// Its name and organization are unused.
    address: Option<Postal>,
}

/// Parses `updateType`.
pub fn parse(
    element: &El<'_>,
    extensions: &mut Extensions<'_, '_>,
    cltrid: Option<&str>,
) -> Result<Write, Syntax> {
    let holder = extensions.opt(Ns::Verify, "holder", verify::holder)?.unwrap_or_default();
    let cltrid = cltrid.map(Into::into);
    element.seq(|s| {
        let handle = s.one("id", handle)?;
        let add = s.opt("add", add_or_remove)?.unwrap_or_default();
        let rem = s.opt("rem", add_or_remove)?.unwrap_or_default();
        let change = Change { holder: holder.kind, ..s.opt("chg", change)?.unwrap_or_default() };
        let subject = Subject::new(Ns::Contact, &*handle);
        let make = move |scene: &Scene<'_>| {
            let level = registry::level::of(scene.view).map_err(registry::Stop::Fault)?;
            let authinfo =
                change.authinfo.as_ref().map(|secret| secret.hashed(scene.site, level)).transpose()?;
            let data = change.data(scene, &handle)?;
            let proofs = holder.proofs(scene.site, &scene.client.repository, &handle)?;
            let update = ContactUpdate { handle, add, rem, data, authinfo, proofs, cltrid };
            Ok(Verb::ContactUpdate(Box::new(update)))
        };
        Ok(Write::compared("contact:update", subject, make, |reply| {
            // Pending until the new e-mail address is confirmed.
            let waits = matches!(reply, Reply::ContactWaits);
            Answer::default().coded(if waits { ResultCode::OkPending } else { ResultCode::Ok })
        }))
    })
}

fn add_or_remove(element: &El<'_>) -> Result<Vec<String>, Syntax> {
    element.seq(|s| s.many("status", 1..=7, |e| status::parse(e, &STATUSES).map(str::to_owned)))
}

fn change(element: &El<'_>) -> Result<Change, Syntax> {
    element.seq(|s| {
        Ok(Change {
            postal: s.many("postalInfo", 0..=2, changed_postal)?,
            voice: s.opt("voice", phone)?,
            fax: s.opt("fax", phone)?,
            email: s.opt("email", email)?,
            authinfo: s.opt("authInfo", authinfo::parse)?,
            disclose: s.opt("disclose", disclose)?,
            holder: None,
        })
    })
}

/// Parses `chgPostalInfoType`.
fn changed_postal(element: &El<'_>) -> Result<PostalChange, Syntax> {
    element.seq(|s| {
        let kind = kind(element, &s.required_attr("type")?)?;
        let name = s.opt("name", line(1, 255))?;
        let org = s.opt("org", line(0, 255))?;
        Ok(PostalChange { kind, name, org, address: s.opt("addr", |e| postal_address(e, kind))? })
    })
}

impl Change {
    /// Decrypts the contact's data, applies the changes, and encrypts it again. Does not open the data of another
    /// registrar's contact, because the registry will refuse the command.
    fn data(self, scene: &Scene<'_>, handle: &str) -> Result<Option<NewData>, Trouble> {
        let (_, found, standing) = info::find(scene.view, &scene.by(), handle)?;
        if !self.touches_data() || standing != Standing::Full {
            return Ok(None);
        }
        if matches!(&self.postal[..], [first, second] if first.kind == second.kind) {
            return Err(Refusal::ContactInvalid { fault: ContactFault::PostalRepeated }.into());
        }
        let (keys, repository) = (&scene.site.keys, &scene.client.repository);
        let old = contact::open(keys, repository, &found.handle, &found.sealed)?;
        let (mut new, names_email) = (old.clone(), self.email.is_some());
        self.apply(&mut new);
        check_extensions(&new)?;
        let repository = scene.site.kept.repository(scene.view)?;
        let draw = || scene.site.draw();
        Ok(Some(NewData::new(keys, &repository, &found, (&old, new), names_email, draw)?))
    }

    fn touches_data(&self) -> bool {
        let phones = self.voice.is_some() || self.fax.is_some();
        let others = self.email.is_some() || self.disclose.is_some() || self.holder.is_some();
        !self.postal.is_empty() || phones || others
    }

    fn apply(self, data: &mut ContactData) {
        self.postal.into_iter().for_each(|change| change.apply(&mut data.postal));
        for (new, old) in [(self.voice, &mut data.voice), (self.fax, &mut data.fax)] {
            if let Some(new) = new {
                *old = Some(new).filter(|phone| !phone.number.is_empty());
            }
        }
        if let Some(email) = self.email {
            data.email = email;
        }
        data.disclose = self.disclose.or(data.disclose.take());
        data.kind = self.holder.unwrap_or(data.kind);
    }
}

impl PostalChange {
    /// Applies the changes. Elements that are missing stay as they were. A new kind of address needs all of them, and
    /// the registry refuses empty ones. A `postalInfo` without content removes that kind of address.
    fn apply(self, all: &mut Vec<Postal>) {
        if self.name.is_none() && self.org.is_none() && self.address.is_none() {
            return all.retain(|postal| postal.kind != self.kind);
        }
        let place = all.iter().position(|postal| postal.kind == self.kind).unwrap_or(all.len());
        if place == all.len() {
            all.push(blank(self.kind));
        }
        let postal = &mut all[place];
        let name = self.name.unwrap_or_else(|| std::mem::take(&mut postal.name));
        let org = filled(self.org.or(postal.org.take()));
        let address = self.address.unwrap_or_else(|| postal.clone());
        *postal = Postal { name, org, ..address };
    }
}

fn blank(kind: PostalKind) -> Postal {
    Postal {
        kind,
        name: String::new(),
        org: None,
        street: Vec::new(),
        city: String::new(),
        state: None,
        postal_code: None,
        country: String::new(),
    }
}

/// Writes `panDataType`: the change of the e-mail address that the update with these identifiers asked for has ended.
pub(crate) fn render(
    w: &mut Writer,
    handle: &str,
    done: bool,
    cltrid: Option<&str>,
    svtrid: SvTrid,
    at: Timestamp,
) {
    w.element("contact:panData", &[("xmlns:contact", Ns::Contact.uri())], |w| {
        w.leaf_with("contact:id", &[("paResult", if done { "1" } else { "0" })], handle);
        w.element("contact:paTRID", &[], |w| {
            if let Some(cltrid) = cltrid {
                w.leaf("clTRID", cltrid);
            }
            w.plain("svTRID", svtrid);
        });
        w.plain("contact:paDate", at);
    });
}

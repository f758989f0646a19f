//! `contact:update` (RFC 5733 section 3.2.5). A contact's data is encrypted as a whole, so it is decrypted and changed
//! here.

use registry::{
    Command, Refusal, Reply, SvTrid, Timestamp,
    contact::{
        self, ContactData, ContactDataError, ContactUpdate, Disclose, IdentityNumber, Phone, PostalInfo,
        PostalInfoType, UpdatedContactData, info,
    },
    domain::info::Visibility,
    verification::RegistrantKind,
};

use super::{
    create::{email, ensure_within_limits},
    disclose, handle, kind, non_empty, phone, postal_address,
};
use crate::{
    authinfo::{self, element::AuthInfoElement},
    command::{read::ReadContext, write::WriteCommand},
    error::CommandError,
    ext::{Extensions, identica, registrant_verification},
    request_kind::RequestKind,
    response::{ResponseBody, error_value::CommandSubject, result_code::ResultCode},
    status_element,
    xml::{Element, Ns, SyntaxError, XmlWriter, simple_types::line},
};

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
    authinfo: Option<AuthInfoElement>,
    disclose: Option<Disclose>,
    /// The kind of registrant, from the extension.
    registrant_kind: Option<RegistrantKind>,
    /// From the extension identica; `Some(None)` removes the number.
    identity: Option<Option<IdentityNumber>>,
}

struct PostalChange {
    kind: PostalInfoType,
    name: Option<String>,
    org: Option<String>,
    /// Its name and organization are unused.
    address: Option<PostalInfo>,
}

/// Parses `updateType`.
pub fn parse(
    element: &Element<'_>,
    extensions: &mut Extensions<'_, '_>,
    cltrid: Option<&str>,
) -> Result<WriteCommand, SyntaxError> {
    let extension = extensions.opt(Ns::Verify, "holder", registrant_verification::parse)?.unwrap_or_default();
    let identity = extensions.opt(Ns::Identica, "update", identica::parse)?;
    let cltrid = cltrid.map(Into::into);

    element.seq(|s| {
        let handle = s.one("id", handle)?;
        let add = s.opt("add", add_or_remove)?.unwrap_or_default();
        let rem = s.opt("rem", add_or_remove)?.unwrap_or_default();
        let change =
            Change { registrant_kind: extension.kind, identity, ..s.opt("chg", change)?.unwrap_or_default() };

        let subject = CommandSubject::new(Ns::Contact, &*handle);
        let build = move |ctx: &ReadContext<'_>| {
            let authinfo = change.authinfo.as_ref().map(|secret| secret.hashed(ctx.service)).transpose()?;
            let data = change.data(ctx, &handle)?;
            let proofs = extension.proofs(ctx.service, &ctx.client.repository, &handle)?;
            let update = ContactUpdate {
                handle,
                add,
                rem,
                data,
                authinfo,
                proofs,
                cltrid,
                ..ContactUpdate::default()
            };
            Ok(Command::ContactUpdate(Box::new(update)))
        };

        Ok(WriteCommand::compared(RequestKind::ContactUpdate, subject, build, |reply| {
            // Pending until the new e-mail address is confirmed.
            let is_pending = matches!(reply, Reply::ContactUpdatePending);
            ResponseBody::default().with_code(if is_pending { ResultCode::OkPending } else { ResultCode::Ok })
        }))
    })
}

fn add_or_remove(element: &Element<'_>) -> Result<Vec<String>, SyntaxError> {
    // DEVIATION: the schema wants a status, but Net::EPP always sends both elements.
    element.seq(|s| s.many("status", 0..=7, |e| status_element::parse(e, &STATUSES).map(str::to_owned)))
}

fn change(element: &Element<'_>) -> Result<Change, SyntaxError> {
    element.seq(|s| {
        Ok(Change {
            postal: s.many("postalInfo", 0..=2, changed_postal)?,
            voice: s.opt("voice", phone)?,
            fax: s.opt("fax", phone)?,
            email: s.opt("email", email)?,
            authinfo: s.opt("authInfo", authinfo::element::parse)?,
            disclose: s.opt("disclose", disclose)?,
            registrant_kind: None,
            identity: None,
        })
    })
}

/// Parses `chgPostalInfoType`.
fn changed_postal(element: &Element<'_>) -> Result<PostalChange, SyntaxError> {
    element.seq(|s| {
        let kind = kind(element, &s.required_attr("type")?)?;
        let name = s.opt("name", line(1))?;
        let org = s.opt("org", line(0))?;
        Ok(PostalChange { kind, name, org, address: s.opt("addr", |e| postal_address(e, kind))? })
    })
}

impl Change {
    /// Decrypts the contact's data, applies the changes, and encrypts it again. Does not open the data of another
    /// registrar's contact, because the registry will refuse the command.
    fn data(self, ctx: &ReadContext<'_>, handle: &str) -> Result<Option<UpdatedContactData>, CommandError> {
        let (_, found, visibility) = info::find(ctx.view, &ctx.actor(), handle)?;
        if !self.touches_data() || visibility != Visibility::Full {
            return Ok(None);
        }
        if matches!(&self.postal[..], [first, second] if first.kind == second.kind) {
            return Err(Refusal::ContactInvalid { fault: ContactDataError::PostalRepeated }.into());
        }
        let keys = &ctx.service.keys;
        let repository = &ctx.client.repository;
        let old = contact::open(keys, repository, &found.handle, &found.sealed)?;
        let mut new = old.clone();
        let names_email = self.email.is_some();
        self.apply(&mut new);
        ensure_within_limits(&new, Some(&old))?;
        let repository = ctx.service.cache.repository(ctx.view)?;
        Ok(Some(UpdatedContactData::new(keys, &repository, &found, &old, new, names_email, random::bytes)?))
    }

    fn touches_data(&self) -> bool {
        let phones = self.voice.is_some() || self.fax.is_some();
        let others = self.email.is_some() || self.disclose.is_some() || self.registrant_kind.is_some();
        !self.postal.is_empty() || phones || others || self.identity.is_some()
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
        data.identity = self.identity.unwrap_or(data.identity.take());
        data.kind = self.registrant_kind.unwrap_or(data.kind);
    }
}

impl PostalChange {
    /// Applies the changes. Elements that are missing stay as they were. A new kind of address needs all of them, and
    /// the registry refuses empty ones. A `postalInfo` without content removes that kind of address.
    fn apply(self, all: &mut Vec<PostalInfo>) {
        if self.name.is_none() && self.org.is_none() && self.address.is_none() {
            return all.retain(|postal| postal.kind != self.kind);
        }
        let index = all.iter().position(|postal| postal.kind == self.kind).unwrap_or(all.len());
        if index == all.len() {
            all.push(blank(self.kind));
        }
        let postal = &mut all[index];
        let name = self.name.unwrap_or_else(|| std::mem::take(&mut postal.name));
        let org = non_empty(self.org.or(postal.org.take()));
        let address = self.address.unwrap_or_else(|| postal.clone());
        *postal = PostalInfo { name, org, ..address };
    }
}

fn blank(kind: PostalInfoType) -> PostalInfo {
    PostalInfo {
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
    w: &mut XmlWriter,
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

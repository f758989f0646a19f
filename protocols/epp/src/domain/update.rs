//! `domain:update` (RFC 5731 section 3.2.5, RFC 5910 section 5.2.5). With `rgp:update` it restores the domain instead.

use registry::contact::ContactRole;
use registry::domain::{self, DomainUpdate, SecDnsUpdate};
use registry::repository::Repository;
use registry::{About, Verb};

use super::{Servers, contact, label, linked, restore, servers};
use crate::authinfo::{self, AuthInfo};
use crate::denial::Trouble;
use crate::ext::{Extensions, rgp, secdns};
use crate::response::Answer;
use crate::session::Client;
use crate::site::Site;
use crate::status;
use crate::subject::Subject;
use crate::write::Write;
use crate::xml::types::token;
use crate::xml::{El, Ns, Syntax};

/// The values of `statusValueType`.
const STATUSES: [&str; 17] = [
    "clientDeleteProhibited",
    "clientHold",
    "clientRenewProhibited",
    "clientTransferProhibited",
    "clientUpdateProhibited",
    "inactive",
    "ok",
    "pendingCreate",
    "pendingDelete",
    "pendingRenew",
    "pendingTransfer",
    "pendingUpdate",
    "serverDeleteProhibited",
    "serverHold",
    "serverRenewProhibited",
    "serverTransferProhibited",
    "serverUpdateProhibited",
];

pub(super) struct Update {
    pub name: String,
    add: Part,
    rem: Part,
    change: Change,
    secdns: Option<SecDnsUpdate>,
}

/// What to add or remove.
#[derive(Default)]
struct Part {
    servers: Servers,
    contacts: Vec<(Option<ContactRole>, String)>,
    statuses: Vec<&'static str>,
}

#[derive(Default)]
struct Change {
    /// An empty value removes the registrant.
    registrant: Option<String>,
    /// `Some(None)` removes it.
    authinfo: Option<Option<AuthInfo>>,
}

/// Parses `updateType`.
pub fn parse(element: &El<'_>, extensions: &mut Extensions<'_, '_>) -> Result<Write, Syntax> {
    let restores = extensions.opt(Ns::Rgp, "update", rgp::update)?;
    let secdns = extensions.opt(Ns::SecDns, "update", secdns::update)?;
    let update = element.seq(|s| {
        Ok(Update {
            name: s.one("name", label)?,
            add: s.opt("add", add_or_remove)?.unwrap_or_default(),
            rem: s.opt("rem", add_or_remove)?.unwrap_or_default(),
            change: s.opt("chg", change)?.unwrap_or_default(),
            secdns,
        })
    })?;
    if let Some(restores) = restores {
        return Ok(restore::write(update, restores));
    }
    let subject = Subject::new(Ns::Domain, &*update.name);
    let make = |site: &Site, _: &Client, _: &Repository, level: u8| {
        Ok(Verb::DomainUpdate(Box::new(update.command(site, level)?)))
    };
    Ok(Write::judged("domain:update", subject, make, |_| Answer::default()))
}

fn add_or_remove(element: &El<'_>) -> Result<Part, Syntax> {
    element.seq(|s| {
        Ok(Part {
            servers: s.opt("ns", servers)?.unwrap_or_default(),
            contacts: s.many("contact", 0..=usize::MAX, contact)?,
            statuses: s.many("status", 0..=11, |e| status::parse(e, &STATUSES))?,
        })
    })
}

fn change(element: &El<'_>) -> Result<Change, Syntax> {
    element.seq(|s| {
        let registrant = s.opt("registrant", token(0, 16))?;
        Ok(Change { registrant, authinfo: s.opt("authInfo", authinfo::parse_change)? })
    })
}

impl Update {
    fn command(self, site: &Site, level: u8) -> Result<DomainUpdate, Trouble> {
        let authinfo = match &self.change.authinfo {
            None => None,
            Some(None) => Some(site.authinfo(level, "")?),
            Some(Some(secret)) => Some(secret.hashed(site, level)?),
        };
        Ok(DomainUpdate {
            name: self.name,
            add: self.add.command()?,
            rem: self.rem.command()?,
            registrant: self.change.registrant,
            authinfo,
            secdns: self.secdns,
        })
    }

    /// Returns the first change in the update: its kind and text.
    pub fn first_change(&self) -> Option<(About, String)> {
        let registrant = || self.change.registrant.clone().map(|handle| (About::Registrant, handle));
        let authinfo = || self.change.authinfo.as_ref().map(|_| (About::AuthInfo, String::new()));
        let ds = || self.secdns.as_ref().map(|_| (About::Ds, String::new()));
        let parts = self.add.first().or_else(|| self.rem.first());
        parts.or_else(registrant).or_else(authinfo).or_else(ds)
    }
}

impl Part {
    fn command(self) -> Result<domain::Part, Trouble> {
        Ok(domain::Part {
            hosts: self.servers.read()?,
            contacts: linked(self.contacts)?,
            statuses: self.statuses.into_iter().map(str::to_owned).collect(),
        })
    }

    fn first(&self) -> Option<(About, String)> {
        let host = self.servers.first().cloned();
        let contact = || self.contacts.first().map(|(_, handle)| (About::Contact, handle.clone()));
        let status = || self.statuses.first().map(|word| (About::Status, (*word).to_owned()));
        host.map(|host| (About::NameServer, host)).or_else(contact).or_else(status)
    }
}

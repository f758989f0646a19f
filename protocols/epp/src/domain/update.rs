//! `domain:update` (RFC 5731 section 3.2.5, RFC 5910 section 5.2.5). With `rgp:update` it restores the domain instead,
//! and with `launch:update` it changes an application (RFC 8334 section 3.4).

use registry::{
    Command, CommandField,
    contact::ContactRole,
    domain::{self, DomainUpdate, SecDnsUpdate},
    launch::ApplicationUpdate,
    repository::Repository,
};

use super::{Servers, contact, label, require_roles, restore, servers};
use crate::{
    authinfo::{self, element::AuthInfoElement},
    command::write::WriteCommand,
    error::CommandError,
    ext::{Extensions, launch, rgp, secdns},
    request_kind::RequestKind,
    response::{ResponseBody, error_value::CommandSubject},
    session::LoggedInClient,
    shared_state::EppService,
    status_element,
    xml::{Element, Ns, SyntaxError, simple_types::token},
};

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
    add: AddRem,
    rem: AddRem,
    change: Change,
    secdns: Option<SecDnsUpdate>,
}

/// What to add or remove.
#[derive(Default)]
struct AddRem {
    servers: Servers,
    contacts: Vec<(Option<ContactRole>, String)>,
    statuses: Vec<&'static str>,
}

#[derive(Default)]
struct Change {
    /// An empty value removes the registrant.
    registrant: Option<String>,
    /// `Some(None)` removes it.
    authinfo: Option<Option<AuthInfoElement>>,
}

/// Parses `updateType`.
pub fn parse(
    element: &Element<'_>,
    extensions: &mut Extensions<'_, '_>,
) -> Result<WriteCommand, SyntaxError> {
    let request = extensions.opt(Ns::Rgp, "update", rgp::update)?;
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
    if let Some(request) = request {
        return Ok(restore::write(update, request));
    }

    let application = extensions.opt(Ns::Launch, "update", launch::application)?;
    let subject = CommandSubject::new(Ns::Domain, &*update.name);
    let build = move |service: &EppService, _: &LoggedInClient, _: &Repository| {
        let update = update.into_command(service)?;
        Ok(match application {
            Some(application) => {
                Command::ApplicationUpdate(Box::new(ApplicationUpdate { application, update }))
            }
            None => Command::DomainUpdate(Box::new(update)),
        })
    };
    Ok(WriteCommand::validated(RequestKind::DomainUpdate, subject, build, |_| ResponseBody::default()))
}

fn add_or_remove(element: &Element<'_>) -> Result<AddRem, SyntaxError> {
    element.seq(|s| {
        Ok(AddRem {
            servers: s.opt("ns", servers)?.unwrap_or_default(),
            contacts: s.many("contact", 0..=usize::MAX, contact)?,
            statuses: s.many("status", 0..=11, |e| status_element::parse(e, &STATUSES))?,
        })
    })
}

fn change(element: &Element<'_>) -> Result<Change, SyntaxError> {
    element.seq(|s| {
        let registrant = s.opt("registrant", token(0, 16))?;
        Ok(Change { registrant, authinfo: s.opt("authInfo", authinfo::element::parse_change)? })
    })
}

impl Update {
    fn into_command(self, service: &EppService) -> Result<DomainUpdate, CommandError> {
        let authinfo = match &self.change.authinfo {
            None => None,
            Some(None) => Some(service.hash_authinfo("")?),
            Some(Some(secret)) => Some(secret.hashed(service)?),
        };
        Ok(DomainUpdate {
            name: self.name,
            add: self.add.into_command()?,
            rem: self.rem.into_command()?,
            registrant: self.change.registrant,
            authinfo,
            secdns: self.secdns,
            ..Default::default()
        })
    }

    /// Returns the first change in the update: its kind and text.
    pub fn first_change(&self) -> Option<(CommandField, String)> {
        let registrant = || self.change.registrant.clone().map(|handle| (CommandField::Registrant, handle));
        let authinfo = || self.change.authinfo.as_ref().map(|_| (CommandField::AuthInfo, String::new()));
        let ds = || self.secdns.as_ref().map(|_| (CommandField::Ds, String::new()));
        let parts = self.add.first().or_else(|| self.rem.first());
        parts.or_else(registrant).or_else(authinfo).or_else(ds)
    }
}

impl AddRem {
    fn into_command(self) -> Result<domain::DomainAddRem, CommandError> {
        Ok(domain::DomainAddRem {
            hosts: self.servers.into_name_servers()?,
            contacts: require_roles(self.contacts)?,
            statuses: self.statuses.into_iter().map(str::to_owned).collect(),
        })
    }

    fn first(&self) -> Option<(CommandField, String)> {
        let host = self.servers.first().cloned();
        let contact = || self.contacts.first().map(|(_, handle)| (CommandField::Contact, handle.clone()));
        let status = || self.statuses.first().map(|word| (CommandField::Status, (*word).to_owned()));
        host.map(|host| (CommandField::NameServer, host)).or_else(contact).or_else(status)
    }
}

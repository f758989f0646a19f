//! `host:update` (RFC 5732 section 3.2.5): addresses, statuses, and the name.

use registry::{
    Command,
    host::{HostAddRem, HostUpdate},
};

use super::{ADDR, RawAddress, address, addresses};
use crate::{
    command::write::WriteCommand,
    domain::label,
    error::EppError,
    request_kind::RequestKind,
    response::{ResponseBody, error_value::CommandSubject},
    session::LoggedInClient,
    shared_state::EppService,
    status_element,
    xml::{Element, Ns, SyntaxError},
};

/// The values of `statusValueType`.
const STATUSES: [&str; 10] = [
    "clientDeleteProhibited",
    "clientUpdateProhibited",
    "linked",
    "ok",
    "pendingCreate",
    "pendingDelete",
    "pendingTransfer",
    "pendingUpdate",
    "serverDeleteProhibited",
    "serverUpdateProhibited",
];

/// What to add or remove.
#[derive(Default)]
struct AddRem {
    addresses: Vec<RawAddress>,
    statuses: Vec<&'static str>,
}

/// Parses `updateType`.
pub fn parse(element: &Element<'_>) -> Result<WriteCommand, SyntaxError> {
    element.seq(|s| {
        let name = s.one("name", label)?;
        let add = s.opt("add", add_or_remove)?.unwrap_or_default();
        let rem = s.opt("rem", add_or_remove)?.unwrap_or_default();
        let new_name = s.opt("chg", |chg| chg.seq(|s| s.one("name", label)))?;
        let subject = CommandSubject::new(Ns::Host, &*name);
        let build = move |_: &EppService, _: &LoggedInClient| {
            let add = add.to_command()?;
            let rem = rem.to_command()?;
            Ok(Command::HostUpdate(Box::new(HostUpdate { name, add, rem, new_name })))
        };
        Ok(WriteCommand::sealed(RequestKind::HostUpdate, subject, build, |_| ResponseBody::default()))
    })
}

fn add_or_remove(element: &Element<'_>) -> Result<AddRem, SyntaxError> {
    element.seq(|s| {
        let addresses = s.many("addr", 0..=usize::MAX, address)?;
        Ok(AddRem { addresses, statuses: s.many("status", 0..=7, |e| status_element::parse(e, &STATUSES))? })
    })
}

impl AddRem {
    fn to_command(&self) -> Result<HostAddRem, EppError> {
        let statuses = self.statuses.iter().map(ToString::to_string).collect();
        Ok(HostAddRem { addresses: addresses(&self.addresses, &ADDR)?, statuses })
    }
}

//! `host:create` (RFC 5732 section 3.2.1).

use registry::{Command, Reply, Timestamp, host::HostCreate};

use super::{ADDR, address, addresses};
use crate::{
    command::write::WriteCommand,
    domain::label,
    request_kind::RequestKind,
    response::{ResponseBody, error_value::CommandSubject},
    session::LoggedInClient,
    shared_state::EppService,
    xml::{Element, Ns, SyntaxError, XmlWriter},
};

/// Parses `createType`.
pub fn parse(element: &Element<'_>) -> Result<WriteCommand, SyntaxError> {
    element.seq(|s| {
        let name = s.one("name", label)?;
        let parsed = s.many("addr", 0..=usize::MAX, address)?;
        let subject = CommandSubject::new(Ns::Host, &*name);
        let build = move |_: &EppService, _: &LoggedInClient| {
            let create = HostCreate { name, addresses: addresses(&parsed, &ADDR)?, sponsor: None };
            Ok(Command::HostCreate(Box::new(create)))
        };
        Ok(WriteCommand::sealed(RequestKind::HostCreate, subject, build, response))
    })
}

fn response(reply: Reply) -> ResponseBody {
    match reply {
        Reply::HostCreated { name, created } => ResponseBody::with_data(move |w| render(w, &name, created)),
        _ => ResponseBody::default(),
    }
}

/// Writes `creDataType`.
fn render(w: &mut XmlWriter, name: &str, created: Timestamp) {
    w.element("host:creData", &[("xmlns:host", Ns::Host.uri())], |w| {
        w.leaf("host:name", name);
        w.plain("host:crDate", created);
    });
}

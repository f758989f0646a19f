//! `host:delete` (RFC 5732 section 3.2.2).

use registry::{Command, host::HostDelete};

use crate::{
    command::write::WriteCommand,
    domain::label,
    request_kind::RequestKind,
    response::{ResponseBody, error_value::CommandSubject},
    xml::{Element, Ns, SyntaxError},
};

/// Parses `sNameType`.
pub fn parse(element: &Element<'_>) -> Result<WriteCommand, SyntaxError> {
    let name = element.seq(|s| s.one("name", label))?;
    let subject = CommandSubject::new(Ns::Host, &*name);
    Ok(WriteCommand::new(RequestKind::HostDelete, subject, Command::HostDelete(HostDelete { name }), |_| {
        ResponseBody::default()
    }))
}

//! `contact:delete` (RFC 5733 section 3.2.2).

use registry::{Command, contact::ContactDelete};

use super::handle;
use crate::{
    command::write::WriteCommand,
    request_kind::RequestKind,
    response::{ResponseBody, error_value::CommandSubject},
    xml::{Element, Ns, SyntaxError},
};

/// Parses `sIDType`.
pub fn parse(element: &Element<'_>) -> Result<WriteCommand, SyntaxError> {
    let handle = element.seq(|s| s.one("id", handle))?;
    let subject = CommandSubject::new(Ns::Contact, &*handle);
    let delete = Command::ContactDelete(ContactDelete { handle });
    Ok(WriteCommand::new(RequestKind::ContactDelete, subject, delete, |_| ResponseBody::default()))
}

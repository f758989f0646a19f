//! `contact:check` (RFC 5733 section 3.1.1).

use registry::contact::availability;

use super::handle;
use crate::{
    command::{self, check::ObjectMapping, read::ReadCommand},
    request_kind::RequestKind,
    xml::{Element, Ns, SyntaxError},
};

/// Parses `mIDType`: one or more handles.
pub fn parse(element: &Element<'_>) -> Result<ReadCommand, SyntaxError> {
    let handles = element.seq(|s| s.many("id", 1..=usize::MAX, handle))?;
    let mapping =
        ObjectMapping { command: RequestKind::ContactCheck, ns: Ns::Contact, prefix: "contact", name: "id" };
    Ok(command::check::command(mapping, handles, |ctx, handle| availability(ctx.view, handle)))
}

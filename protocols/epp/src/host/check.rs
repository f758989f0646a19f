//! `host:check` (RFC 5732 section 3.1.1).

use registry::host::check::availability;

use crate::{
    command::{self, check::ObjectMapping, read::ReadCommand},
    domain::label,
    request_kind::RequestKind,
    xml::{Element, Ns, SyntaxError},
};

/// Parses `mNameType`: one or more names.
pub fn parse(element: &Element<'_>) -> Result<ReadCommand, SyntaxError> {
    let names = element.seq(|s| s.many("name", 1..=usize::MAX, label))?;
    let mapping =
        ObjectMapping { command: RequestKind::HostCheck, ns: Ns::Host, prefix: "host", name: "name" };
    Ok(command::check::command(mapping, names, |ctx, name| availability(ctx.view, &ctx.actor(), name)))
}

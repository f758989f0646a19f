//! `host:info` (RFC 5732 section 3.1.2).

use registry::host::info::{self, HostInfo};

use super::write_address;
use crate::{
    command::read::ReadCommand,
    domain::label,
    request_kind::RequestKind,
    response::{ResponseBody, error_value::CommandSubject},
    xml::{Element, Ns, SyntaxError, XmlWriter},
};

/// Parses `sNameType`: one name.
pub fn parse(element: &Element<'_>) -> Result<ReadCommand, SyntaxError> {
    let name = element.seq(|s| s.one("name", label))?;
    Ok(ReadCommand::new(RequestKind::HostInfo, CommandSubject::new(Ns::Host, &*name), move |ctx| {
        let found = info::info(ctx.view, &name)?;
        Ok(ResponseBody::with_data(move |w| render(w, &found)))
    }))
}

/// Writes `infDataType`. Poll messages about renamed hosts use it too.
pub(crate) fn render(w: &mut XmlWriter, info: &HostInfo) {
    w.element("host:infData", &[("xmlns:host", Ns::Host.uri())], |w| {
        w.leaf("host:name", info.host.name.as_str());
        w.leaf("host:roid", &registry::types::roid::valid_form(&info.roid));
        info.statuses.iter().for_each(|word| w.empty("host:status", &[("s", word)]));
        info.host.addresses.iter().for_each(|address| write_address(w, "host:addr", address));
        w.leaf("host:clID", &info.sponsor);
        w.leaf("host:crID", &info.creator);
        w.plain("host:crDate", info.host.created);
        if let Some(updater) = &info.updater {
            w.leaf("host:upID", updater);
        }
        if let Some(updated) = info.host.updated {
            w.plain("host:upDate", updated);
        }
    });
}

//! `host:create` (RFC 5732 section 3.2.1).

use registry::host::HostCreate;
use registry::{Reply, Timestamp, Verb};

use super::{ADDR, address, addresses};
use crate::domain::label;
use crate::response::Answer;
use crate::session::Client;
use crate::site::Site;
use crate::subject::Subject;
use crate::write::Write;
use crate::xml::{El, Ns, Syntax, Writer};

/// Parses `createType`.
pub fn parse(element: &El<'_>) -> Result<Write, Syntax> {
    element.seq(|s| {
        let name = s.one("name", label)?;
        let parsed = s.many("addr", 0..=usize::MAX, address)?;
        let subject = Subject::new(Ns::Host, &*name);
        let make = move |_: &Site, _: &Client| {
            let create = HostCreate { name, addresses: addresses(&parsed, &ADDR)?, sponsor: None };
            Ok(Verb::HostCreate(Box::new(create)))
        };
        Ok(Write::sealed("host:create", subject, make, answer))
    })
}

fn answer(reply: Reply) -> Answer {
    match reply {
        Reply::HostCreated { name, created } => Answer::with(move |w| render(w, &name, created)),
        _ => Answer::default(),
    }
}

/// Writes `creDataType`.
fn render(w: &mut Writer, name: &str, created: Timestamp) {
    w.element("host:creData", &[("xmlns:host", Ns::Host.uri())], |w| {
        w.leaf("host:name", name);
        w.plain("host:crDate", created);
    });
}

//! A name server (Specification 4, section 1.7).

use registry::view::PublicHost;

use super::registrar;
use crate::text_format::TextWriter;

/// Writes the name server. Returns the metrics label of the response.
pub(super) fn write(text: &mut TextWriter, host: &PublicHost) -> &'static str {
    text.field("Server Name", &host.name);
    for address in &host.addresses {
        text.field("IP Address", address);
    }
    text.field("Registrar", &host.registrar.profile.name);
    registrar::write_pointers(text, &host.registrar);
    "found"
}

//! A registrar (Specification 4, section 1.6), on its own and inside other responses.

use registry::view::PublicRegistrar;

use crate::text_format::TextWriter;

/// Writes the response about a registrar. Returns its metrics label.
pub(super) fn write(text: &mut TextWriter, registrar: &PublicRegistrar) -> &'static str {
    let profile = &registrar.profile;
    text.field("Registrar", &profile.name);
    if let Some(address) = &profile.address {
        for line in &address.street {
            text.field("Street", line);
        }
        text.field("City", &address.city);
        text.optional("State/Province", address.state.as_deref());
        text.optional("Postal Code", address.postal_code.as_deref());
        text.field("Country", &address.country);
    }
    text.optional("Phone Number", profile.phone.as_deref());
    text.optional("Fax Number", profile.fax.as_deref());
    text.optional("Email", profile.email.as_deref());
    write_pointers(text, registrar);
    text.optional("Registrar IANA ID", registrar.profile.iana_id);
    write_abuse(text, registrar);
    "found"
}

/// Lists the registrars that share a name. Returns the metrics label of the response.
pub(super) fn write_namesakes(text: &mut TextWriter, registrars: &[PublicRegistrar]) -> &'static str {
    text.line("Several registrars have this name. To select one, send: registrar ID");
    for registrar in registrars {
        text.field("Registrar ID", &registrar.handle);
    }
    "found"
}

/// Writes the registrar's own WHOIS server and website.
pub(super) fn write_pointers(text: &mut TextWriter, registrar: &PublicRegistrar) {
    text.optional("Registrar WHOIS Server", registrar.profile.whois_server.as_deref());
    text.optional("Registrar URL", registrar.profile.url.as_deref());
}

/// Writes the registrar's name, its IANA ID and its abuse contact.
pub(super) fn write_identity(text: &mut TextWriter, registrar: &PublicRegistrar) {
    text.field("Registrar", &registrar.profile.name);
    text.optional("Registrar IANA ID", registrar.profile.iana_id);
    write_abuse(text, registrar);
}

fn write_abuse(text: &mut TextWriter, registrar: &PublicRegistrar) {
    text.optional("Registrar Abuse Contact Email", registrar.profile.abuse_email.as_deref());
    text.optional("Registrar Abuse Contact Phone", registrar.profile.abuse_phone.as_deref());
}

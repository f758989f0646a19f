//! A contact block: what the contact discloses. Everything else is replaced by ICANN's standard phrases, which do not
//! reveal whether there is any data.

use registry::{
    contact::{DiscloseItem, PostalInfoType},
    view::PublicDomainContact,
};

use crate::text_format::TextWriter;

const REDACTED: &str = "REDACTED FOR PRIVACY";
/// Replaces the email address, as in ICANN's Temporary Specification (appendix A, 2.5.1.2).
const ASK_REGISTRAR: &str = "Please query the RDDS service of the Registrar of Record identified in this output \
                             for information on how to contact the Registrant, Admin, or Tech contact of the \
                             queried domain name.";

/// Writes the block; `label` is `Registrant`, `Admin`, `Tech` or `Billing`.
pub(super) fn write(text: &mut TextWriter, label: &str, contact: &PublicDomainContact) {
    let public = &contact.public;
    let postal = public.preferred();
    let kind = postal.map_or(PostalInfoType::Int, |p| p.kind);
    let id = contact.roid.as_deref().unwrap_or(REDACTED);
    text.line(format_args!("Registry {label} ID: {id}"));

    let mut field = |element: &str, is_disclosed: bool, value: Option<&str>| {
        text.prefixed_field(label, element, if is_disclosed { value } else { Some(REDACTED) });
    };

    field("Name", contact.shows(DiscloseItem::Name(kind)), postal.and_then(|p| p.name.as_deref()));
    field("Organization", contact.shows(DiscloseItem::Org(kind)), postal.and_then(|p| p.org.as_deref()));
    let address = contact.shows(DiscloseItem::Address(kind));
    match postal.map(|p| p.street.as_slice()).unwrap_or_default() {
        [] => field("Street", address, None),
        lines => lines.iter().for_each(|line| field("Street", address, Some(line))),
    }
    field("City", address, postal.and_then(|p| p.city.as_deref()));
    field("State/Province", true, postal.and_then(|p| p.state.as_deref()));
    field("Postal Code", address, postal.and_then(|p| p.postal_code.as_deref()));
    field("Country", true, postal.map(|p| p.country.as_str()));
    for (element, behind, item, number) in [
        ("Phone", "Phone Ext", DiscloseItem::Voice, &public.voice),
        ("Fax", "Fax Ext", DiscloseItem::Fax, &public.fax),
    ] {
        let (number, extension) = split_extension(number.as_deref());
        field(element, contact.shows(item), number);
        field(behind, contact.shows(item), extension);
    }
    match contact.shows(DiscloseItem::Email) {
        true => field("Email", true, public.email.as_deref()),
        false => field("Email", true, Some(ASK_REGISTRAR)),
    }
}

/// Splits `+CC.NUMBER x EXT` into number and extension.
fn split_extension(number: Option<&str>) -> (Option<&str>, Option<&str>) {
    match number.and_then(|n| n.split_once(" x")) {
        Some((number, extension)) => (Some(number), Some(extension)),
        None => (number, None),
    }
}

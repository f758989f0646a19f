//! Lists what is left out of the contacts in a domain's response (RFC 9537; response profile, section 2.7).
//!
//! An element counts as redacted if its contact does not disclose it, even if it does not exist. So the answer does not
//! reveal whether there is any data. Elements that a jCard requires are emptied, the others removed.

use registry::{
    contact::{DiscloseItem, PostalInfoType},
    view::{PublicDomainContact, PublicEntity},
};

use super::contact::{Role, roles};
use crate::object::{EntitySelector, JoinedText, Path, RedactedName, Redaction, RedactionReason};

/// How an element is hidden, with its path inside the entity.
#[derive(Clone, Copy)]
enum Method {
    Removal(&'static str),
    EmptyValue(&'static str),
    /// The path of the element, and that of its replacement.
    ReplacementValue(&'static str, &'static str),
}

use Method::{EmptyValue, Removal, ReplacementValue};

/// The elements of each item. An item is disclosed or hidden as a whole.
const NAME: &[(&str, Method)] = &[("Name", EmptyValue(".vcardArray[1][?(@[0]=='fn')][3]"))];
const ORGANIZATION: &[(&str, Method)] = &[("Organization", Removal(".vcardArray[1][?(@[0]=='org')]"))];
const ADDRESS: &[(&str, Method)] = &[
    ("Street", EmptyValue(".vcardArray[1][?(@[0]=='adr')][3][:3]")),
    ("City", EmptyValue(".vcardArray[1][?(@[0]=='adr')][3][3]")),
    ("Postal Code", EmptyValue(".vcardArray[1][?(@[0]=='adr')][3][5]")),
];
const VOICE: &[(&str, Method)] = &[
    ("Phone", Removal(".vcardArray[1][?(@[1].type=='voice')]")),
    ("Phone Ext", Removal(".vcardArray[1][?(@[1].type=='voice')]")),
];
const FAX: &[(&str, Method)] = &[
    ("Fax", Removal(".vcardArray[1][?(@[1].type=='fax')]")),
    ("Fax Ext", Removal(".vcardArray[1][?(@[1].type=='fax')]")),
];
const EMAIL: &[(&str, Method)] = &[("Email", Removal(".vcardArray[1][?(@[0]=='email')]"))];
const EMAIL_AS_FORM: &[(&str, Method)] = &[(
    "Email",
    ReplacementValue(".vcardArray[1][?(@[0]=='email')]", ".vcardArray[1][?(@[0]=='contact-uri')]"),
)];

/// The technical contact's elements that have a registered name at IANA. For the registrant, all have one.
const REGISTERED_TECH: &[&str] = &["Name", "Phone", "Phone Ext", "Email"];

/// Returns the redactions of contacts. `first` is the index of the first contact in `entities`. `has_form`: a contact
/// form replaces the registrant's email address.
pub(super) fn for_contacts(
    contacts: &[(Role, &PublicDomainContact)],
    first: usize,
    has_form: bool,
) -> Vec<Redaction> {
    // A contact that discloses nothing has ten.
    let mut redactions = Vec::with_capacity(12 * contacts.len());
    for (i, (role, contact)) in contacts.iter().enumerate() {
        let alone = contacts.iter().filter(|(other, _)| other == role).count() == 1;
        // By role, as RFC 9537 section 5.2 advises. By position if several contacts have the same role.
        let selector =
            if alone { EntitySelector::Role(role.as_str()) } else { EntitySelector::Index(first + i) };
        redact(&mut redactions, *role, contact, selector, has_form && *role == Role::Registrant);
    }
    redactions
}

/// Returns the redactions of a contact on its own, named after its first role.
pub(super) fn for_entity(entity: &PublicEntity, selector: EntitySelector) -> Vec<Redaction> {
    let mut redactions = Vec::new();
    if let Some(role) = roles(entity).next() {
        redact(&mut redactions, role, &entity.contact, selector, false);
    }
    redactions
}

fn redact(
    redactions: &mut Vec<Redaction>,
    role: Role,
    contact: &PublicDomainContact,
    entity: EntitySelector,
    has_form: bool,
) {
    if contact.roid.is_none() {
        let name = JoinedText(["Registry ", role.label(), " ID"]);
        redactions.push(redaction(RedactedName::Type(name), Removal(".handle"), entity));
    }

    let kind = contact.public.preferred().map_or(PostalInfoType::Int, |postal| postal.kind);
    let items = [
        (DiscloseItem::Name(kind), NAME),
        (DiscloseItem::Org(kind), ORGANIZATION),
        (DiscloseItem::Address(kind), ADDRESS),
        (DiscloseItem::Voice, VOICE),
        (DiscloseItem::Fax, FAX),
        (DiscloseItem::Email, if has_form { EMAIL_AS_FORM } else { EMAIL }),
    ];

    let hidden = items.into_iter().filter(|(item, _)| !contact.shows(*item));
    for (element, method) in hidden.flat_map(|(_, elements)| elements) {
        redactions.push(redaction(name(role, element), *method, entity));
    }
}

fn name(role: Role, element: &'static str) -> RedactedName {
    let name = JoinedText([role.label(), " ", element]);
    let registered = match role {
        Role::Registrant => true,
        Role::Contact(_) => role.label() == "Tech" && REGISTERED_TECH.contains(&element),
    };
    if registered { RedactedName::Type(name) } else { RedactedName::Description(name) }
}

fn redaction(name: RedactedName, method: Method, entity: EntitySelector) -> Redaction {
    let path = |rest| Some(Path { entity, rest });
    let (word, pre_path, post_path, replacement_path) = match method {
        Removal(rest) => ("removal", path(rest), None, None),
        EmptyValue(rest) => ("emptyValue", None, path(rest), None),
        ReplacementValue(rest, replacement) => ("replacementValue", path(rest), None, path(replacement)),
    };
    let reason = RedactionReason { description: "Server policy" };
    Redaction { name, pre_path, post_path, replacement_path, path_lang: "jsonpath", method: word, reason }
}

//! Lists what is left out of the contacts in a domain's response (RFC 9537; response profile, section 2.7).
//!
//! An element counts as redacted if its contact does not disclose it, even if it does not exist. So the answer does not
//! reveal whether there is any data. Elements that a jCard requires are emptied, the others removed.

use std::{borrow::Cow, sync::OnceLock};

use registry::{
    contact::{ContactRole, DiscloseItem, PostalInfoType},
    view::{PublicDomainContact, PublicEntity},
};

use super::{
    contact::{Role, roles},
    json_template::encode_onto,
};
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

/// The items in the order of [`Hidden::items`]. Only one of the last two is ever hidden.
const ITEMS: [&[(&str, Method)]; 7] = [NAME, ORGANIZATION, ADDRESS, VOICE, FAX, EMAIL, EMAIL_AS_FORM];

/// What is hidden of a contact. Its redactions depend on none of its data.
#[derive(Clone, Copy)]
struct Hidden {
    role: Role,
    handle: bool,
    items: [bool; ITEMS.len()],
}

/// Returns the redactions of a domain's contacts. Each part has some as JSON, with commas between them. `has_form`: a
/// contact form replaces the registrant's email address.
pub(super) fn for_contacts(
    contacts: &[(Role, &PublicDomainContact)],
    has_form: bool,
) -> Vec<Cow<'static, [u8]>> {
    let mut parts = Vec::with_capacity(contacts.len());
    // The first entity is the registrar.
    for (position, (role, contact)) in (1..).zip(contacts) {
        let hidden = Hidden::of(*role, contact, has_form && *role == Role::Registrant);
        // By role, as RFC 9537 section 5.2 advises. By position if several contacts have the same role.
        let is_alone = contacts.iter().filter(|(other, _)| other == role).count() == 1;
        parts.push(if is_alone {
            Cow::Borrowed(hidden.encoded_by_role())
        } else {
            Cow::Owned(hidden.encode(EntitySelector::Index(position)))
        });
    }
    parts.retain(|part| !part.is_empty());
    parts
}

/// Returns the redactions of a contact on its own, named after its first role.
pub(super) fn for_entity(entity: &PublicEntity, selector: EntitySelector) -> Vec<Redaction> {
    let hidden = roles(entity).next().map(|role| Hidden::of(role, &entity.contact, false));
    hidden.map(|hidden| hidden.redactions(selector)).unwrap_or_default()
}

impl Hidden {
    fn of(role: Role, contact: &PublicDomainContact, has_form: bool) -> Hidden {
        // Most contacts disclose nothing. Reading their address would only miss the processor's cache.
        let postal = if contact.public.disclose.is_some() { contact.public.preferred() } else { None };
        let kind = postal.map_or(PostalInfoType::Int, |postal| postal.kind);
        let hides = |item| !contact.shows(item);
        let items = [
            hides(DiscloseItem::Name(kind)),
            hides(DiscloseItem::Org(kind)),
            hides(DiscloseItem::Address(kind)),
            hides(DiscloseItem::Voice),
            hides(DiscloseItem::Fax),
            hides(DiscloseItem::Email) && !has_form,
            hides(DiscloseItem::Email) && has_form,
        ];
        Hidden { role, handle: contact.roid.is_none(), items }
    }

    fn redactions(self, entity: EntitySelector) -> Vec<Redaction> {
        let mut redactions = Vec::new();
        if self.handle {
            let name = JoinedText(["Registry ", self.role.label(), " ID"]);
            redactions.push(redaction(RedactedName::Type(name), Removal(".handle"), entity));
        }

        let hidden = ITEMS.into_iter().zip(self.items).filter(|(_, is_hidden)| *is_hidden);
        for (element, method) in hidden.flat_map(|(elements, _)| elements) {
            redactions.push(redaction(name(self.role, element), *method, entity));
        }
        redactions
    }

    /// Returns the JSON array without its brackets.
    fn encode(self, entity: EntitySelector) -> Vec<u8> {
        let mut json = Vec::new();
        encode_onto(&mut json, &self.redactions(entity));
        json[1..json.len() - 1].to_vec()
    }

    /// Redactions are half of a usual response, and there are few combinations. So each is encoded once.
    fn encoded_by_role(self) -> &'static [u8] {
        const COMBINATIONS: usize = 4 << (1 + ITEMS.len());
        static ENCODED: [OnceLock<Vec<u8>>; COMBINATIONS] = [const { OnceLock::new() }; COMBINATIONS];

        let role: usize = match self.role {
            Role::Registrant => 0,
            Role::Contact(ContactRole::Admin) => 1,
            Role::Contact(ContactRole::Tech) => 2,
            Role::Contact(ContactRole::Billing) => 3,
        };
        let bits = self.items.into_iter().chain([self.handle]);
        let index = bits.fold(role, |index, bit| 2 * index + usize::from(bit));
        ENCODED[index].get_or_init(|| self.encode(EntitySelector::Role(self.role.as_str())))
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

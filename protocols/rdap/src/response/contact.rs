//! Contacts, on their own and in a domain's response, with the data that each discloses. A TLD with minimum data has none.

use registry::{
    contact::{ContactRole, PublicContact, PublicPostal},
    view::{PublicDomain, PublicDomainContact, PublicEntity},
};

use super::{
    ResponseContext,
    json_template::{append, append_escaped, append_optional, encode_onto},
};
use crate::{
    object::{Address, Entity, JCard},
    query_string::percent_encode,
};

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Role {
    Registrant,
    Contact(ContactRole),
}

impl Role {
    /// The role's name in RDAP (RFC 9083 section 10.2.4).
    pub(crate) fn as_str(self) -> &'static str {
        match self {
            Role::Registrant => "registrant",
            Role::Contact(ContactRole::Admin) => "administrative",
            Role::Contact(ContactRole::Tech) => "technical",
            Role::Contact(ContactRole::Billing) => "billing",
        }
    }

    /// The role's name in the names of redactions.
    pub(super) fn label(self) -> &'static str {
        match self {
            Role::Registrant => "Registrant",
            Role::Contact(ContactRole::Admin) => "Admin",
            Role::Contact(ContactRole::Tech) => "Tech",
            Role::Contact(ContactRole::Billing) => "Billing",
        }
    }
}

/// Selects the contacts for the answer. ICANN's profile covers the registrant and the technical contact, so both appear
/// even if redacted. It has no redactions for the other roles, so those appear only if they disclose who they are.
pub(crate) fn visible(domain: &PublicDomain) -> Vec<(Role, &PublicDomainContact)> {
    let registrant = domain.registrant.iter().map(|found| (Role::Registrant, &**found));
    let others =
        domain.contacts.iter().filter(|(role, found)| *role == ContactRole::Tech || found.roid.is_some());
    registrant.chain(others.map(|(role, found)| (Role::Contact(*role), &**found))).collect()
}

/// The roles of a contact in its domains, the registrant first.
pub(super) fn roles(entity: &PublicEntity) -> impl Iterator<Item = Role> {
    entity
        .is_registrant
        .then_some(Role::Registrant)
        .into_iter()
        .chain(entity.roles.iter().copied().map(Role::Contact))
}

impl ResponseContext<'_> {
    pub(super) fn contact<'b>(
        &'b self,
        roles: Vec<&'static str>,
        contact: &'b PublicDomainContact,
    ) -> Entity<'b> {
        let handle = contact.roid.as_deref().filter(|_| contact.is_queryable);
        Entity {
            object_class_name: "entity",
            handle: contact.roid.clone(),
            roles,
            public_ids: Vec::new(),
            vcard_array: card(contact),
            entities: Vec::new(),
            events: Vec::new(),
            links: Vec::from_iter(
                handle.map(|handle| self.inner_self_link("entity", &percent_encode(handle))),
            ),
        }
    }

    /// Writes what [`ResponseContext::contact`] returns, with the address of a contact form. It spares a domain's
    /// response the allocations of an [`Entity`].
    pub(super) fn write_contact(
        &self,
        out: &mut Vec<u8>,
        role: Role,
        contact: &PublicDomainContact,
        form: Option<&str>,
    ) {
        append(out, [r#"{"objectClassName":"entity""#]);
        if let Some(roid) = &contact.roid {
            append(out, [r#","handle":""#]);
            append_escaped(out, roid);
            out.push(b'"');
        }

        append(out, [r#","roles":[""#, role.as_str(), r#""],"vcardArray":"#]);
        if let Some(postal) = only_region(&contact.public) {
            write_region_card(out, postal, form);
        } else if let Some(form) = form {
            let mut card = card(contact);
            card.contact_uri(form);
            encode_onto(out, &card);
        } else {
            contact.encoded.append_to(out, |out| encode_onto(out, &card(contact)));
        }

        let handle = contact.roid.as_deref().filter(|_| contact.is_queryable);
        append_optional(
            out,
            "links",
            handle.map(|handle| [self.inner_self_link("entity", &percent_encode(handle))]),
        );
        out.push(b'}');
    }

    pub(super) fn standalone_contact<'b>(&'b self, entity: &'b PublicEntity) -> Entity<'b> {
        self.contact(roles(entity).map(Role::as_str).collect(), &entity.contact)
    }
}

fn card(contact: &PublicDomainContact) -> JCard<'_> {
    let public = &contact.public;
    let postal = public.preferred();
    let mut card = JCard::new(postal.and_then(|p| p.name.as_deref()).unwrap_or_default());
    if let Some(org) = postal.and_then(|p| p.org.as_deref()) {
        card.organization(org);
    }
    if let Some(postal) = postal {
        card.address(address(postal));
    }
    if let Some(email) = &public.email {
        card.email(email);
    }
    for (kind, number) in [("voice", &public.voice), ("fax", &public.fax)] {
        if let Some(number) = number {
            card.telephone(kind, number);
        }
    }
    card
}

fn address(postal: &PublicPostal) -> Address<'_> {
    Address {
        street: &postal.street,
        city: postal.city.as_deref().unwrap_or_default(),
        region: postal.state.as_deref().unwrap_or_default(),
        code: postal.postal_code.as_deref().unwrap_or_default(),
        country: &postal.country,
    }
}

/// The address of a contact that shows nothing but its country and its state.
fn only_region(public: &PublicContact) -> Option<&PublicPostal> {
    let postal = public.preferred()?;
    let details = [
        &postal.name,
        &postal.org,
        &postal.city,
        &postal.postal_code,
        &public.email,
        &public.voice,
        &public.fax,
    ];
    (postal.street.is_empty() && details.into_iter().all(Option::is_none)).then_some(postal)
}

/// Writes the [`card`] of such a contact. Most are like that, and an edge has no cached card for those in a domain's row.
fn write_region_card(out: &mut Vec<u8>, postal: &PublicPostal, form: Option<&str>) {
    append(out, [r#"["vcard",[["version",{},"text","4.0"],["fn",{},"text",""],["adr",{"cc":""#]);
    append_escaped(out, &postal.country);
    append(out, [r#""},"text",["","","","",""#]);
    append_escaped(out, postal.state.as_deref().unwrap_or_default());
    append(out, [r#"","",""]]"#]);

    if let Some(form) = form {
        append(out, [r#",["contact-uri",{},"uri",""#]);
        append_escaped(out, form);
        append(out, [r#""]"#]);
    }
    append(out, ["]]"]);
}

#[cfg(test)]
mod tests {
    use super::*;
    use registry::{contact::PostalInfoType, view::EncodedForm};

    fn undisclosed(state: Option<&str>) -> PublicDomainContact {
        let postal = PublicPostal {
            kind: PostalInfoType::Int,
            name: None,
            org: None,
            street: Vec::new(),
            city: None,
            state: state.map(str::to_owned),
            postal_code: None,
            country: "NL".to_owned(),
        };
        let public = PublicContact {
            postal: vec![postal],
            voice: None,
            fax: None,
            email: None,
            disclose: None,
            legal: None,
        };
        PublicDomainContact { roid: None, is_queryable: false, public, encoded: EncodedForm::default() }
    }

    #[test]
    fn a_card_with_only_a_region_is_written_like_any_other() {
        for state in [None, Some("Frysl\u{e2}n \"\\\n")] {
            for form in [None, Some("https://panel.example/\"/message?domain=a.example")] {
                let contact = undisclosed(state);
                let mut expected = card(&contact);
                if let Some(form) = form {
                    expected.contact_uri(form);
                }

                let mut written = Vec::new();
                write_region_card(&mut written, only_region(&contact.public).unwrap(), form);
                assert_eq!(String::from_utf8(written).unwrap(), serde_json::to_string(&expected).unwrap());
            }
        }
    }

    #[test]
    fn any_disclosed_element_needs_the_whole_card() {
        let disclosures: [fn(&mut PublicContact, String); 8] = [
            |public, text| public.postal[0].name = Some(text),
            |public, text| public.postal[0].org = Some(text),
            |public, text| public.postal[0].street.push(text),
            |public, text| public.postal[0].city = Some(text),
            |public, text| public.postal[0].postal_code = Some(text),
            |public, text| public.email = Some(text),
            |public, text| public.voice = Some(text),
            |public, text| public.fax = Some(text),
        ];
        for disclose in disclosures {
            let mut public = undisclosed(None).public;
            disclose(&mut public, "x".to_owned());
            assert_eq!(only_region(&public), None);
        }
    }
}

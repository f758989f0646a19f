//! Entities on their own, and registrars inside other responses.

use registry::{
    RuleError,
    registrar::RegistrarProfile,
    view::{self, PublicRegistrar},
};
use std::sync::Arc;
use storage::{StorageError, View};

use super::{
    RdapResponse, ResponseContext, Template, events,
    json_template::{encode_onto, extend},
    redaction,
};
use crate::object::{Address, Entity, EntitySelector, HTML, JCard, JSON, Link, PublicId, Redacted};

impl ResponseContext<'_> {
    /// Finds a registrar by IANA ID or clID, or else a contact by ROID. `None` if there is none.
    pub(crate) fn entity(&self, db: &View, handle: &str) -> Result<Option<RdapResponse>, RuleError> {
        let at = view::state_time(db);
        if let Some(found) =
            view::registrars(db, handle)?.into_iter().find(|found| is_handle_of(handle, found))
        {
            let link = self.main_self_link("entity", &found.rdap_handle());
            let mut object = self.registrar(&found, link);
            let dated = [("registration", Some(found.created)), ("last changed", found.updated)];
            object.events = events(&dated, at);
            return Ok(Some(self.object_response(&object)));
        }
        let Some(found) = view::entity(db, &self.service.cache, handle)? else { return Ok(None) };
        let mut object = self.standalone_contact(&found);
        object.events = events(&[], at);
        let mut body = self.begin(&self.service.preambles(self.icann).contact);
        extend(
            &mut body,
            &Redacted { object, redacted: redaction::for_entity(&found, EntitySelector::Root) },
        );
        Ok(Some(RdapResponse::found(body)))
    }

    /// Returns the registrar as it appears in the responses for its domains. Only the URI differs between them.
    pub(super) fn registrar_template(
        &self,
        db: &View,
        registrar: &PublicRegistrar,
    ) -> Result<Arc<Template>, StorageError> {
        self.service.registrars.get(db, registrar.id.0, || Ok(self.encode_registrar(registrar)))
    }

    pub(super) fn encode_registrar(&self, registrar: &PublicRegistrar) -> Template {
        Template::new(|uri| {
            let context = ResponseContext::for_uri(self.service, uri.to_owned());
            let mut json = Vec::new();
            encode_onto(&mut json, &context.inner_registrar(registrar));
            json
        })
    }

    /// Returns the registrar for use inside the response for another object.
    pub(super) fn inner_registrar<'b>(&'b self, registrar: &'b PublicRegistrar) -> Entity<'b> {
        self.registrar(registrar, self.inner_self_link("entity", &registrar.rdap_handle()))
    }

    /// Returns a registrar with its abuse contact.
    fn registrar<'b>(&'b self, registrar: &'b PublicRegistrar, link: Link<'b>) -> Entity<'b> {
        let profile = &registrar.profile;
        let mut links = vec![link];
        links.extend(profile.rdap_url.as_ref().map(|url| about(url, profile.url.as_deref())));
        links.extend(profile.url.as_ref().map(|url| self.link("related", url, HTML)));
        Entity {
            object_class_name: "entity",
            handle: Some(registrar.rdap_handle()),
            roles: vec!["registrar"],
            public_ids: Vec::from_iter(profile.iana_id.map(iana_id)),
            vcard_array: card(profile),
            entities: Vec::from_iter(abuse(registrar)),
            events: Vec::new(),
            links,
        }
    }
}

/// Links from the registrar's RDAP base URL to its website (response profile, section 2.4.6). Without a website, the
/// link still tells the base URL.
fn about<'a>(base_url: &'a str, website: Option<&'a str>) -> Link<'a> {
    let (href, media) = website.map_or((base_url, JSON), |url| (url, HTML));
    Link { value: base_url.into(), rel: "about", href: href.into(), media }
}

/// Returns name, address, phone numbers and email address.
fn card(profile: &RegistrarProfile) -> JCard<'_> {
    let mut card = JCard::new(&profile.name);
    if let Some(a) = &profile.address {
        card.address(Address {
            street: &a.street,
            city: &a.city,
            region: a.state.as_deref().unwrap_or_default(),
            code: a.postal_code.as_deref().unwrap_or_default(),
            country: &a.country,
        });
    }
    for (kind, number) in [("voice", &profile.phone), ("fax", &profile.fax)] {
        if let Some(number) = number {
            card.telephone(kind, number);
        }
    }
    if let Some(address) = &profile.email {
        card.email(address);
    }
    card
}

/// Whether `text` is a handle of the registrar. [`view::registrars`] also finds full names, which are not handles.
fn is_handle_of(text: &str, registrar: &PublicRegistrar) -> bool {
    text.eq_ignore_ascii_case(&registrar.handle) || text == registrar.rdap_handle()
}

fn iana_id(id: u32) -> PublicId {
    PublicId { kind: "IANA Registrar ID", identifier: id.to_string() }
}

fn abuse(registrar: &PublicRegistrar) -> Option<Entity<'_>> {
    let profile = &registrar.profile;
    if profile.abuse_email.is_none() && profile.abuse_phone.is_none() {
        return None;
    }
    let mut card = JCard::new("Abuse contact");
    if let Some(number) = &profile.abuse_phone {
        card.telephone("voice", number);
    }
    if let Some(address) = &profile.abuse_email {
        card.email(address);
    }
    Some(Entity {
        object_class_name: "entity",
        handle: None,
        roles: vec!["abuse"],
        public_ids: Vec::new(),
        vcard_array: card,
        entities: Vec::new(),
        events: Vec::new(),
        links: Vec::new(),
    })
}

//! A contact by itself, and a registrant as a disclosure shows it.

use super::{EncodedForm, PublicDomainContact, ViewCache, domains_of_contact, public_domain::view_of};
use crate::{
    ContactId, RuleError,
    contact::{self, Contact, ContactData, ContactRole, Disclose, DiscloseItem, public_data},
    domain::find_effective,
    engine::tables::DOMAIN_CONTACT,
    indexes,
    tld::Policy,
    verification::{Claim, Claims, RegistrantKind},
};
use std::collections::BTreeSet;
use storage::View;

/// How many domains of a contact are examined for its roles, until the indexes are complete.
const LINKS_MAX: usize = 20;
/// The same, while none of them has it as registrant.
const OTHER_LINKS_MAX: usize = 500;

/// A contact that the responses for its domains name.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PublicEntity {
    /// It has a ROID.
    pub contact: PublicDomainContact,
    pub is_registrant: bool,
    pub roles: BTreeSet<ContactRole>,
}

/// A contact by its ROID. `None` also if it has no domain or shows no name, so nobody learns that it exists.
pub fn entity(db: &View, cache: &ViewCache, roid: &str) -> Result<Option<PublicEntity>, RuleError> {
    let Some((id, contact)) = contact::by_roid(db, &cache.repository(db)?.roid_suffix, roid)? else {
        return Ok(None);
    };
    Ok(entity_in(db, cache, id, &contact, |_| true)?.0)
}

/// A contact as the TLDs with a selected policy show it, and how many domains were read to find that out.
pub(super) fn entity_in(
    db: &View,
    cache: &ViewCache,
    id: ContactId,
    contact: &Contact,
    is_selected: impl Fn(&Policy) -> bool,
) -> Result<(Option<PublicEntity>, usize), RuleError> {
    let tlds = cache.tlds(db)?;
    let mut reads = 0;
    let mut is_registrant = false;
    let mut roles = BTreeSet::new();
    let mut publish = BTreeSet::new();

    if indexes::is_counted(db, id)? {
        for item in indexes::link_groups(db, &DOMAIN_CONTACT, id)? {
            let (group, _) = item?;
            reads += 1;
            let Some(tld) =
                tlds.get(&group.tld).filter(|tld| !group.is_application && is_selected(&tld.policy))
            else {
                continue;
            };
            if group.is_registrant {
                is_registrant = true;
                publish.extend(tld.policy.publish.iter().copied());
            }
            roles.extend(ContactRole::ALL.into_iter().filter(|role| group.has_role(*role)));
        }
    } else {
        for name in domains_of_contact(db, id) {
            let max = if is_registrant { LINKS_MAX } else { OTHER_LINKS_MAX };
            if reads >= max && !indexes::has_objects(db)? {
                break;
            }

            let name = name?;
            reads += 1;
            let Some(found) = tlds.registrable(name.as_str().as_bytes()) else { continue };
            let Some(domain) = find_effective(db, &name)?.filter(|_| is_selected(&found.tld.policy)) else {
                continue;
            };
            if domain.registrant == Some(id) {
                is_registrant = true;
                publish.extend(found.tld.policy.publish.iter().copied());
            }
            roles.extend(domain.contacts.iter().filter(|(_, other)| *other == id).map(|(role, _)| *role));
        }
    }

    let suffix = &cache.repository(db)?.roid_suffix;
    // Other roles show only what the registrar discloses. If that is no name, they can't be linked to the registrant.
    if view_of(db, suffix, id, contact, &BTreeSet::new())?.roid.is_none() {
        roles.clear();
    }

    let contact = view_of(db, suffix, id, contact, &publish)?;
    let is_shown = contact.roid.is_some() && (is_registrant || !roles.is_empty());
    Ok((is_shown.then_some(PublicEntity { contact, is_registrant, roles }), reads))
}

impl PublicDomainContact {
    /// Adds the fields of a granted disclosure: the same elements as [`crate::disclosure::extract`] gives.
    pub fn disclose(&mut self, data: ContactData, fields: Claims) {
        let has_organization =
            data.kind == RegistrantKind::Legal && data.postal.iter().any(|p| p.org.is_some());
        let shown = self.public.disclose.iter().filter(|own| own.show);
        let mut items: Vec<DiscloseItem> = shown.flat_map(|own| own.items.iter().copied()).collect();
        for field in fields.iter() {
            let kinds = data.postal.iter().map(|postal| postal.kind);
            match field {
                Claim::Name if has_organization => items.extend(kinds.map(DiscloseItem::Org)),
                Claim::Name => {
                    items.extend(kinds.flat_map(|kind| [DiscloseItem::Name(kind), DiscloseItem::Org(kind)]));
                }
                Claim::Address => items.extend(kinds.map(DiscloseItem::Address)),
                Claim::Email => items.push(DiscloseItem::Email),
                Claim::Phone => items.push(DiscloseItem::Voice),
            }
        }
        let data = ContactData { disclose: Some(Disclose { show: true, items }), ..data };
        self.public = public_data(&data).in_tld(&BTreeSet::new()).without_blanks();
        self.encoded = EncodedForm::default();
    }
}

//! A contact by itself, and a registrant as a disclosure shows it.

use super::{EncodedForm, PublicDomainContact, ViewCache};
use crate::{
    ContactId, RuleError,
    contact::{ContactData, ContactRole, Disclose, DiscloseItem, public_data},
    public::{self, ContactFields, ContactRow},
    tld::Policy,
    verification::{Claim, Claims, RegistrantKind},
};
use std::collections::BTreeSet;
use storage::View;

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
    let Some(id) = public::contact_by_roid(db, roid)? else { return Ok(None) };
    let (found, _) = entity_in(db, cache, id, |_| true)?;
    Ok(found.filter(|found| found.contact.roid.as_ref().is_some_and(|own| own.eq_ignore_ascii_case(roid))))
}

/// A contact as the TLDs with a selected policy show it, and how many domains were read to find that out.
pub(super) fn entity_in(
    db: &View,
    cache: &ViewCache,
    id: ContactId,
    is_selected: impl Fn(&Policy) -> bool,
) -> Result<(Option<PublicEntity>, usize), RuleError> {
    let tlds = cache.tlds(db)?;
    let rows = public::entity(db, &tlds, id)?;

    let mut merged: Option<ContactFields> = None;
    let mut roles: BTreeSet<Option<ContactRole>> = BTreeSet::new();
    for ContactRow { fields, mut uses } in rows.forms.into_values() {
        uses.retain(|usage| tlds.get(&usage.tld).is_some_and(|tld| is_selected(&tld.policy)));
        // Nobody may learn in which other roles and TLDs it appears without its name.
        if fields.identity.is_none() || uses.is_empty() {
            continue;
        }
        roles.extend(uses.into_iter().map(|usage| usage.role));
        match &mut merged {
            Some(merged) => merged.public.merge(&fields.public),
            None => merged = Some(fields),
        }
    }

    let Some(fields) = merged else { return Ok((None, rows.reads)) };
    let entity = PublicEntity {
        contact: PublicDomainContact::of(fields, &cache.repository(db)?.roid_suffix),
        is_registrant: roles.contains(&None),
        roles: roles.into_iter().flatten().collect(),
    };
    Ok((Some(entity), rows.reads))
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

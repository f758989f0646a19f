//! Which parts of a contact are public. By default only country and state are. A registrar discloses further elements
//! one by one (`contact:disclose flag="1"`, RFC 5733 section 2.9). `flag="0"` asks for the default and changes nothing.
//! Of holders that are legal persons, a zone may publish more ([`PublicContact::in_zone`]).

use super::{ContactData, Postal, PostalKind};
use crate::verification::{Claim, HolderKind};
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;

/// A registrar's disclosure preference.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Disclose {
    /// The `flag`: whether the items may be shown.
    pub show: bool,
    pub items: Vec<Item>,
}

/// An element that can be disclosed. The order is replicated: append only.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Item {
    Name(PostalKind),
    Org(PostalKind),
    Address(PostalKind),
    Voice,
    Fax,
    Email,
}

/// The part of a contact that is public. Nodes without keys know nothing else of it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct PublicContact {
    pub postal: Vec<PublicPostal>,
    /// `+CC.NUMBER`, followed by ` x` and the extension if there is one.
    pub voice: Option<String>,
    pub fax: Option<String>,
    pub email: Option<String>,
    pub disclose: Option<Disclose>,
    /// What zones may publish of a legal person, whether its registrar discloses it or not.
    pub legal: Option<Box<PublicContact>>,
}

/// A postal address without the elements that are not disclosed.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct PublicPostal {
    pub kind: PostalKind,
    pub name: Option<String>,
    pub org: Option<String>,
    pub street: Vec<String>,
    pub city: Option<String>,
    pub state: Option<String>,
    pub postal_code: Option<String>,
    pub country: String,
}

impl PublicContact {
    /// The address to show: the internationalized one if there is one.
    pub fn preferred(&self) -> Option<&PublicPostal> {
        self.postal.iter().find(|p| p.kind == PostalKind::Int).or_else(|| self.postal.first())
    }

    /// What everybody sees of a holder in a zone that publishes these claims of legal persons.
    #[must_use]
    pub fn in_zone(&self, published: &BTreeSet<Claim>) -> PublicContact {
        let mut visible = PublicContact { legal: None, ..self.clone() };
        let Some(legal) = &self.legal else { return visible };
        let items = legal.disclose.iter().flat_map(|disclose| &disclose.items);
        let mut added: Vec<Item> = items.filter(|item| published.contains(&item.claim())).copied().collect();
        for item in &added {
            visible.take(*item, legal);
        }
        if !added.is_empty() {
            added.extend(
                self.disclose.iter().filter(|own| own.show).flat_map(|own| own.items.iter().copied()),
            );
            visible.disclose = Some(Disclose { show: true, items: added });
        }
        visible
    }

    /// Leaves out an empty organization and empty phone extensions, which earlier versions stored.
    #[must_use]
    pub(crate) fn without_blanks(mut self) -> PublicContact {
        for postal in &mut self.postal {
            postal.org.take_if(|org| org.trim().is_empty());
        }
        for phone in [&mut self.voice, &mut self.fax].into_iter().flatten() {
            phone.truncate(phone.strip_suffix(" x").map_or(phone.len(), str::len));
        }
        self
    }

    /// Copies one element.
    fn take(&mut self, item: Item, from: &PublicContact) {
        for (own, other) in self.postal.iter_mut().zip(&from.postal) {
            match item {
                Item::Name(kind) if kind == own.kind => own.name.clone_from(&other.name),
                Item::Org(kind) if kind == own.kind => own.org.clone_from(&other.org),
                Item::Address(kind) if kind == own.kind => {
                    own.street.clone_from(&other.street);
                    own.city.clone_from(&other.city);
                    own.postal_code.clone_from(&other.postal_code);
                }
                _ => {}
            }
        }
        match item {
            Item::Voice => self.voice.clone_from(&from.voice),
            Item::Email => self.email.clone_from(&from.email),
            _ => {}
        }
    }
}

impl Item {
    /// The claim that an element belongs to.
    fn claim(self) -> Claim {
        match self {
            Item::Name(_) | Item::Org(_) => Claim::Name,
            Item::Address(_) => Claim::Address,
            Item::Voice | Item::Fax => Claim::Phone,
            Item::Email => Claim::Email,
        }
    }
}

/// Local parts of e-mail addresses that belong to a role and not to a person.
const ROLES: [&str; 20] = [
    "abuse",
    "accounts",
    "admin",
    "administration",
    "billing",
    "contact",
    "domains",
    "help",
    "hostmaster",
    "info",
    "legal",
    "mail",
    "marketing",
    "office",
    "postmaster",
    "press",
    "sales",
    "service",
    "support",
    "webmaster",
];

/// The elements of a legal person that name no human being. An organization stands for the name.
fn impersonal(data: &ContactData) -> Vec<Item> {
    let name = |p: &Postal| if p.org.is_some() { Item::Org(p.kind) } else { Item::Name(p.kind) };
    let local = data.email.split('@').next().unwrap_or_default().to_ascii_lowercase();
    let postal = data.postal.iter().flat_map(|p| [name(p), Item::Address(p.kind)]);
    postal.chain([Item::Voice]).chain(ROLES.contains(&&*local).then_some(Item::Email)).collect()
}

/// Extracts the public part.
pub fn publish(data: &ContactData) -> PublicContact {
    let legal = (data.kind == HolderKind::Legal).then(|| {
        let disclose = Disclose { show: true, items: impersonal(data) };
        Box::new(publish_as(data, Some(&disclose)))
    });
    PublicContact { legal, ..publish_as(data, data.disclose.as_ref()) }
}

fn publish_as(data: &ContactData, disclose: Option<&Disclose>) -> PublicContact {
    let is_public = |item: Item| disclose.is_some_and(|d| d.show && d.items.contains(&item));
    let phone = |p: &super::Phone| match &p.extension {
        Some(x) => format!("{} x{x}", p.number),
        None => p.number.clone(),
    };
    PublicContact {
        postal: data.postal.iter().map(|p| publish_postal(p, is_public)).collect(),
        voice: data.voice.as_ref().filter(|_| is_public(Item::Voice)).map(phone),
        fax: data.fax.as_ref().filter(|_| is_public(Item::Fax)).map(phone),
        email: is_public(Item::Email).then(|| data.email.clone()),
        disclose: disclose.cloned(),
        legal: None,
    }
}

fn publish_postal(p: &Postal, is_public: impl Fn(Item) -> bool) -> PublicPostal {
    let address = is_public(Item::Address(p.kind));
    PublicPostal {
        kind: p.kind,
        name: is_public(Item::Name(p.kind)).then(|| p.name.clone()),
        org: p.org.clone().filter(|_| is_public(Item::Org(p.kind))),
        street: p.street_lines().filter(|_| address).cloned().collect(),
        city: address.then(|| p.city.clone()),
        state: p.state.clone(),
        postal_code: p.postal_code.clone().filter(|_| address),
        country: p.country.clone(),
    }
}

#[cfg(test)]
pub(super) mod tests {
    use super::*;
    use crate::contact::Phone;

    pub(crate) fn jane() -> ContactData {
        ContactData {
            postal: vec![Postal {
                kind: PostalKind::Int,
                name: "Jane Doe".into(),
                org: Some("Example Inc.".into()),
                street: vec!["1 Secret Lane".into()],
                city: "Hiddentown".into(),
                state: Some("VA".into()),
                postal_code: Some("20166".into()),
                country: "US".into(),
            }],
            voice: Some(Phone { number: "+1.7035555555".into(), extension: Some("1234".into()) }),
            fax: None,
            email: "jdoe@example.com".into(),
            disclose: None,
            kind: HolderKind::Unstated,
        }
    }

    #[test]
    fn shows_country_and_state_alone_by_default() {
        let public = publish(&jane());
        let debug = format!("{public:?}");
        for secret in ["Jane", "Example Inc", "Secret", "Hidden", "20166", "7035555555", "jdoe"] {
            assert!(!debug.contains(secret), "{secret}");
        }
        let postal = public.preferred().unwrap();
        assert_eq!((postal.country.as_str(), postal.state.as_deref()), ("US", Some("VA")));
    }

    #[test]
    fn shows_what_is_disclosed_and_no_more() {
        let mut data = jane();
        let items = vec![Item::Email, Item::Org(PostalKind::Int), Item::Voice, Item::Name(PostalKind::Loc)];
        data.disclose = Some(Disclose { show: true, items: items.clone() });
        let public = publish(&data);
        assert_eq!(public.email.as_deref(), Some("jdoe@example.com"));
        assert_eq!(public.voice.as_deref(), Some("+1.7035555555 x1234"));
        let postal = public.preferred().unwrap();
        assert_eq!(postal.org.as_deref(), Some("Example Inc."));
        assert_eq!((postal.name.as_deref(), postal.city.as_deref()), (None, None));
        data.disclose = Some(Disclose { show: true, items: vec![Item::Address(PostalKind::Int)] });
        data.postal[0].street = vec![String::new(), "1 Secret Lane".into(), " ".into()];
        assert_eq!(publish(&data).postal[0].street, ["1 Secret Lane"]);
        data.disclose = Some(Disclose { show: false, items });
        assert_eq!(publish(&data).email, None);
    }

    #[test]
    fn stored_blanks_are_not_shown() {
        let mut data = jane();
        data.disclose = Some(Disclose { show: true, items: vec![Item::Org(PostalKind::Int), Item::Voice] });
        assert_eq!(publish(&data).without_blanks(), publish(&data));
        data.postal[0].org = Some(String::new());
        data.voice = Some(Phone { number: "+1.7035555555".into(), extension: Some(String::new()) });
        let shown = publish(&data).without_blanks();
        assert_eq!((&shown.postal[0].org, shown.voice.as_deref()), (&None, Some("+1.7035555555")));
    }

    #[test]
    fn a_zone_publishes_legal_persons_and_no_human_being() {
        let zone = BTreeSet::from([Claim::Name, Claim::Email, Claim::Phone]);
        for kind in [HolderKind::Unstated, HolderKind::Natural, HolderKind::Sole] {
            let public = publish(&ContactData { kind, ..jane() });
            assert_eq!(public.in_zone(&zone), public, "{kind}");
        }
        let firm = ContactData { kind: HolderKind::Legal, ..jane() };
        let visible = publish(&firm).in_zone(&zone);
        assert_eq!(visible.postal[0].org.as_deref(), Some("Example Inc."));
        assert_eq!(visible.voice.as_deref(), Some("+1.7035555555 x1234"));
        assert!(
            !format!("{visible:?}").contains("Jane") && !format!("{:?}", publish(&firm)).contains("jdoe")
        );
        assert_eq!((&visible.email, &visible.postal[0].city), (&None, &None));
        let role = ContactData { email: "Office@example.com".into(), ..firm };
        assert_eq!(publish(&role).in_zone(&zone).email.as_deref(), Some("Office@example.com"));
        assert_eq!(publish(&role).in_zone(&BTreeSet::new()).email, None);
    }
}

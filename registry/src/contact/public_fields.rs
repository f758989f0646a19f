//! Which parts of a contact are public. By default only country and state are. A registrar discloses further elements
//! one by one (`contact:disclose flag="1"`, RFC 5733 section 2.9). `flag="0"` asks for the default and changes nothing.
//! A TLD may publish more about registrants that are legal persons ([`PublicContact::in_tld`]).

use super::{ContactData, PostalInfo, PostalInfoType};
use crate::verification::{Claim, RegistrantKind};
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;

/// A registrar's disclosure preference.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Disclose {
    /// The `flag`: whether the items may be shown.
    pub show: bool,
    pub items: Vec<DiscloseItem>,
}

/// An element that can be disclosed. The order is replicated: append only.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum DiscloseItem {
    Name(PostalInfoType),
    Org(PostalInfoType),
    Address(PostalInfoType),
    Voice,
    Fax,
    Email,
}

/// The part of a contact that may become public, and so is not sealed.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct PublicContact {
    pub postal: Vec<PublicPostal>,
    /// `+CC.NUMBER`, followed by ` x` and the extension if there is one.
    pub voice: Option<String>,
    pub fax: Option<String>,
    pub email: Option<String>,
    pub disclose: Option<Disclose>,
    /// What TLDs may publish about a legal person, whether its registrar discloses it or not.
    pub legal: Option<Box<PublicContact>>,
}

/// A postal address without the elements that are not disclosed.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct PublicPostal {
    pub kind: PostalInfoType,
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
        self.postal.iter().find(|p| p.kind == PostalInfoType::Int).or_else(|| self.postal.first())
    }

    /// The public view of a registrant in a TLD that publishes these claims of legal persons.
    #[must_use]
    pub fn in_tld(&self, published: &BTreeSet<Claim>) -> PublicContact {
        let mut visible = PublicContact { legal: None, ..self.clone() };
        let Some(legal) = &self.legal else { return visible };
        let items = legal.disclose.iter().flat_map(|disclose| &disclose.items);
        let mut added: Vec<DiscloseItem> =
            items.filter(|item| published.contains(&item.claim())).copied().collect();
        for item in &added {
            visible.copy_item(*item, legal);
        }
        if !added.is_empty() {
            added.extend(
                self.disclose.iter().filter(|own| own.show).flat_map(|own| own.items.iter().copied()),
            );
            visible.disclose = Some(Disclose { show: true, items: added });
        }
        visible
    }

    /// Adds what the same contact shows in another TLD or role.
    pub(crate) fn merge(&mut self, other: &PublicContact) {
        for item in other.disclose.iter().flat_map(|disclose| &disclose.items) {
            self.copy_item(*item, other);
            let own = self.disclose.get_or_insert_with(|| Disclose { show: true, items: Vec::new() });
            if !own.items.contains(item) {
                own.items.push(*item);
            }
        }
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
    fn copy_item(&mut self, item: DiscloseItem, from: &PublicContact) {
        for (own, other) in self.postal.iter_mut().zip(&from.postal) {
            match item {
                DiscloseItem::Name(kind) if kind == own.kind => own.name.clone_from(&other.name),
                DiscloseItem::Org(kind) if kind == own.kind => own.org.clone_from(&other.org),
                DiscloseItem::Address(kind) if kind == own.kind => {
                    own.street.clone_from(&other.street);
                    own.city.clone_from(&other.city);
                    own.postal_code.clone_from(&other.postal_code);
                }
                _ => {}
            }
        }
        match item {
            DiscloseItem::Voice => self.voice.clone_from(&from.voice),
            DiscloseItem::Email => self.email.clone_from(&from.email),
            _ => {}
        }
    }
}

impl DiscloseItem {
    /// The claim that an element belongs to.
    fn claim(self) -> Claim {
        match self {
            DiscloseItem::Name(_) | DiscloseItem::Org(_) => Claim::Name,
            DiscloseItem::Address(_) => Claim::Address,
            DiscloseItem::Voice | DiscloseItem::Fax => Claim::Phone,
            DiscloseItem::Email => Claim::Email,
        }
    }
}

/// Local parts of e-mail addresses that belong to a role and not to an individual.
const ROLE_MAILBOXES: [&str; 20] = [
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

/// The elements of a legal person that identify no individual. The organization replaces the name.
fn non_personal_items(data: &ContactData) -> Vec<DiscloseItem> {
    let name =
        |p: &PostalInfo| if p.org.is_some() { DiscloseItem::Org(p.kind) } else { DiscloseItem::Name(p.kind) };
    let local = data.email.split('@').next().unwrap_or_default().to_ascii_lowercase();
    let postal = data.postal.iter().flat_map(|p| [name(p), DiscloseItem::Address(p.kind)]);
    postal
        .chain([DiscloseItem::Voice])
        .chain(ROLE_MAILBOXES.contains(&&*local).then_some(DiscloseItem::Email))
        .collect()
}

/// Extracts the public part.
pub fn public_data(data: &ContactData) -> PublicContact {
    let legal = (data.kind == RegistrantKind::Legal).then(|| {
        let disclose = Disclose { show: true, items: non_personal_items(data) };
        Box::new(public_data_with(data, Some(&disclose)))
    });
    PublicContact { legal, ..public_data_with(data, data.disclose.as_ref()) }
}

fn public_data_with(data: &ContactData, disclose: Option<&Disclose>) -> PublicContact {
    let is_public = |item: DiscloseItem| disclose.is_some_and(|d| d.show && d.items.contains(&item));
    let phone = |p: &super::Phone| match &p.extension {
        Some(x) => format!("{} x{x}", p.number),
        None => p.number.clone(),
    };
    PublicContact {
        postal: data.postal.iter().map(|p| public_postal(p, is_public)).collect(),
        voice: data.voice.as_ref().filter(|_| is_public(DiscloseItem::Voice)).map(phone),
        fax: data.fax.as_ref().filter(|_| is_public(DiscloseItem::Fax)).map(phone),
        email: is_public(DiscloseItem::Email).then(|| data.email.clone()),
        disclose: disclose.cloned(),
        legal: None,
    }
}

fn public_postal(p: &PostalInfo, is_public: impl Fn(DiscloseItem) -> bool) -> PublicPostal {
    let address = is_public(DiscloseItem::Address(p.kind));
    PublicPostal {
        kind: p.kind,
        name: is_public(DiscloseItem::Name(p.kind)).then(|| p.name.clone()),
        org: p.org.clone().filter(|_| is_public(DiscloseItem::Org(p.kind))),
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
            postal: vec![PostalInfo {
                kind: PostalInfoType::Int,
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
            kind: RegistrantKind::Unstated,
            identity: None,
        }
    }

    #[test]
    fn shows_only_country_and_state_by_default() {
        let public = public_data(&jane());
        let debug = format!("{public:?}");
        for secret in ["Jane", "Example Inc", "Secret", "Hidden", "20166", "7035555555", "jdoe"] {
            assert!(!debug.contains(secret), "{secret}");
        }
        let postal = public.preferred().unwrap();
        assert_eq!((postal.country.as_str(), postal.state.as_deref()), ("US", Some("VA")));
    }

    #[test]
    fn shows_only_disclosed_elements() {
        let mut data = jane();
        let items = vec![
            DiscloseItem::Email,
            DiscloseItem::Org(PostalInfoType::Int),
            DiscloseItem::Voice,
            DiscloseItem::Name(PostalInfoType::Loc),
        ];
        data.disclose = Some(Disclose { show: true, items: items.clone() });
        let public = public_data(&data);
        assert_eq!(public.email.as_deref(), Some("jdoe@example.com"));
        assert_eq!(public.voice.as_deref(), Some("+1.7035555555 x1234"));
        let postal = public.preferred().unwrap();
        assert_eq!(postal.org.as_deref(), Some("Example Inc."));
        assert_eq!((postal.name.as_deref(), postal.city.as_deref()), (None, None));
        data.disclose =
            Some(Disclose { show: true, items: vec![DiscloseItem::Address(PostalInfoType::Int)] });
        data.postal[0].street = vec![String::new(), "1 Secret Lane".into(), " ".into()];
        assert_eq!(public_data(&data).postal[0].street, ["1 Secret Lane"]);
        data.disclose = Some(Disclose { show: false, items });
        assert_eq!(public_data(&data).email, None);
    }

    #[test]
    fn stored_blanks_are_not_shown() {
        let mut data = jane();
        data.disclose = Some(Disclose {
            show: true,
            items: vec![DiscloseItem::Org(PostalInfoType::Int), DiscloseItem::Voice],
        });
        assert_eq!(public_data(&data).without_blanks(), public_data(&data));
        data.postal[0].org = Some(String::new());
        data.voice = Some(Phone { number: "+1.7035555555".into(), extension: Some(String::new()) });
        let shown = public_data(&data).without_blanks();
        assert_eq!((&shown.postal[0].org, shown.voice.as_deref()), (&None, Some("+1.7035555555")));
    }

    #[test]
    fn tld_publishes_legal_persons_but_no_individuals() {
        let zone = BTreeSet::from([Claim::Name, Claim::Email, Claim::Phone]);
        for kind in [RegistrantKind::Unstated, RegistrantKind::Natural, RegistrantKind::Sole] {
            let public = public_data(&ContactData { kind, ..jane() });
            assert_eq!(public.in_tld(&zone), public, "{kind}");
        }
        let company = ContactData { kind: RegistrantKind::Legal, ..jane() };
        let visible = public_data(&company).in_tld(&zone);
        assert_eq!(visible.postal[0].org.as_deref(), Some("Example Inc."));
        assert_eq!(visible.voice.as_deref(), Some("+1.7035555555 x1234"));
        assert!(
            !format!("{visible:?}").contains("Jane")
                && !format!("{:?}", public_data(&company)).contains("jdoe")
        );
        assert_eq!((&visible.email, &visible.postal[0].city), (&None, &None));
        let role = ContactData { email: "Office@example.com".into(), ..company };
        assert_eq!(public_data(&role).in_tld(&zone).email.as_deref(), Some("Office@example.com"));
        assert_eq!(public_data(&role).in_tld(&BTreeSet::new()).email, None);
    }
}

//! Allocation tokens (RFC 8495): they let a registrar register a reserved name, or give a discount, a limited number of
//! times.
//!
//! A token has 128 random bits and is shown once. Only its SHA-256 is stored. Nobody can guess the token from that, and
//! it doesn't depend on the sealing keys.

use super::{Buyer, Column, Currency, Discount, Price, PriceRow, STANDARD, account_in, pay::invalid};
use crate::{
    domain,
    event::{Event, Service},
    level,
    name::DomainName,
    outcome::Reply,
    refusal::{About, Refusal, Stop},
    registrar,
    rule::{Act, Rule},
    tables::TOKEN,
    time::Timestamp,
    tld::{self, Policy, Tld},
};
use ring::digest::{SHA256, digest};
use serde::{Deserialize, Serialize};
use std::{
    collections::{BTreeMap, BTreeSet},
    fmt,
};
use storage::{Fault, Read, Record};

/// The hash that is stored instead of the token.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct TokenHash(pub [u8; 32]);

impl TokenHash {
    pub fn of(token: &str) -> TokenHash {
        let mut hash = [0; 32];
        hash.copy_from_slice(digest(&SHA256, token.as_bytes()).as_ref());
        TokenHash(hash)
    }
}

impl fmt::Debug for TokenHash {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("TokenHash")
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Token {
    /// The number by which the operator refers to it.
    pub id: u64,
    pub zone: u64,
    pub created: Timestamp,
    pub terms: TokenTerms,
    /// Registrars that may use it, by number; empty: all of them.
    pub registrars: Vec<u64>,
    pub left: u32,
}

impl Record for Token {}

/// What a token can be used for.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct TokenTerms {
    /// The labels that it is valid for, which may be reserved for tokens; empty: any free name of its classes.
    pub labels: Vec<String>,
    pub classes: Vec<Box<str>>,
    pub from: Option<Timestamp>,
    pub until: Option<Timestamp>,
    /// For transfer requests instead of creates.
    pub is_for_transfer: bool,
    /// Discount on the first year.
    pub discount: Option<Discount>,
}

impl Default for TokenTerms {
    fn default() -> TokenTerms {
        TokenTerms {
            labels: Vec::new(),
            classes: vec![STANDARD.into()],
            from: None,
            until: None,
            is_for_transfer: false,
            discount: None,
        }
    }
}

/// The purchase for which somebody wants to use a token.
#[derive(Clone, Copy, Debug)]
pub struct Use<'a> {
    pub zone: &'a Tld,
    pub label: &'a str,
    pub class: &'a str,
    /// Whether the name is reserved for tokens.
    pub is_reserved: bool,
    pub what: Service,
    pub registrar: u64,
    pub at: Timestamp,
}

impl Use<'_> {
    fn is_served_by(&self, token: &Token) -> bool {
        let terms = &token.terms;
        let lists = terms.labels.iter().any(|label| label == self.label);
        let opens = self.is_reserved && lists;
        token.zone == self.zone.id
            && token.left > 0
            && (token.registrars.is_empty() || token.registrars.contains(&self.registrar))
            && terms.from.is_none_or(|from| from <= self.at)
            && terms.until.is_none_or(|until| self.at < until)
            && terms.is_for_transfer == (self.what == Service::Transfer)
            && (opens || terms.discount.is_some() && !self.is_reserved && (terms.labels.is_empty() || lists))
            && (lists || terms.classes.iter().any(|class| **class == *self.class))
    }

    /// # Errors
    /// Always [`Refusal::TokenWrong`], whatever is wrong, so that nobody learns anything about the token.
    pub fn judge(&self, db: &impl Read, hash: TokenHash) -> Result<Token, Stop> {
        match db.get(&TOKEN, &hash.0)? {
            Some(token) if self.is_served_by(&token) && !self.is_in_other_currency(db, &token)? => Ok(token),
            _ => Err(Refusal::TokenWrong.into()),
        }
    }

    /// Whether all that the token offers is a price in a currency in which the registrar doesn't pay.
    fn is_in_other_currency(&self, db: &impl Read, token: &Token) -> Result<bool, Fault> {
        let Some(Discount::Price(prices)) = &token.terms.discount else { return Ok(false) };
        let Some((own, _)) = account_in(db, &self.zone.policy, self.registrar)? else { return Ok(false) };
        Ok(!self.is_reserved && prices.iter().all(|(currency, _)| *currency != own) && level::of(db)? >= 2)
    }
}

/// Redeems the command's token, if it has one. If the command is refused, this is undone.
pub(crate) fn spend(act: &mut Act<'_>, wanted: &Use<'_>) -> Result<(), Stop> {
    let Some(hash) = act.terms.token else { return Ok(()) };
    let old = wanted.judge(act, hash)?;
    act.tab.discount.clone_from(&old.terms.discount);
    let new = Token { left: old.left - 1, ..old.clone() };
    act.replace(&TOKEN, &hash.0, &old, &new)?;
    act.tell(Event::TokenUsed { token: old.id });
    Ok(())
}

/// Gives back a use, if the token was not withdrawn meanwhile.
pub(super) fn unspend(act: &mut Act<'_>, hash: TokenHash) -> Result<(), Fault> {
    let Some(old) = act.get(&TOKEN, &hash.0)? else { return Ok(()) };
    act.replace(&TOKEN, &hash.0, &old, &Token { left: old.left.saturating_add(1), ..old.clone() })
}

/// Whether the token gives more off a price than one person alone may give in this zone.
///
/// # Errors
/// A storage fault.
pub(crate) fn is_above_alone(db: &impl Read, create: &TokenCreate, at: Timestamp) -> Result<bool, Fault> {
    let Some(discount) = &create.terms.discount else { return Ok(false) };
    let Ok(name) = About::Object.name(&create.zone) else { return Ok(false) };
    let Some(zone) = tld::by_name(db, &name)? else { return Ok(false) };
    let (policy, buyer) = (&zone.policy, Buyer::default());
    let most = i64::from(policy.token_alone.0);
    let column = if create.terms.is_for_transfer { Column::Transfer } else { Column::Create };
    let looks_ahead = level::of(db)? >= 2;
    let is_above = |class: &str, currency, price: i64| {
        let list = policy.market(currency, &buyer, at).total(class, column, 1);
        let highest = highest_price(policy, &create.terms, (currency, class, column), at);
        let is_too_much = |list: i64| (list - price) * 100 > list * most;
        // without a price beside it, nobody can tell how much it gives away
        list.is_none_or(|list| is_too_much(list.units)) || looks_ahead && highest.is_some_and(is_too_much)
    };
    Ok(match discount {
        Discount::Percent(percent) => i64::from(*percent) > most,
        Discount::Price(prices) => classes(db, &name, &zone, &create.terms)?
            .iter()
            .any(|class| prices.iter().any(|(currency, price)| is_above(class, *currency, *price))),
    })
}

/// The highest price of a year in any row that can count for anybody while a token is valid.
fn highest_price(
    policy: &Policy,
    terms: &TokenTerms,
    (currency, class, column): (Currency, &str, Column),
    now: Timestamp,
) -> Option<i64> {
    let first = terms.from.map_or(now, |from| from.max(now));
    let overlaps = |from: Option<Timestamp>, until: Option<Timestamp>| {
        until.is_none_or(|until| first < until) && from.zip(terms.until).is_none_or(|(from, end)| from < end)
    };
    let phases = policy.phases.iter().filter(|phase| overlaps(Some(phase.from), Some(phase.until)));
    let phases: BTreeSet<_> = phases.map(|phase| &phase.phase).collect();
    let can_count = |row: &&PriceRow| {
        (row.currency, &*row.class) == (currency, class)
            && overlaps(row.from, row.until)
            && row.phase.as_ref().is_none_or(|phase| phases.contains(phase))
    };
    let rows = || policy.price.iter().filter(can_count).filter(|row| row.price(column).is_some());
    // a row that has begun and never ends replaces the older ones for the same buyers
    let mut newest = BTreeMap::<_, Option<Timestamp>>::new();
    for row in rows().filter(|row| row.until.is_none() && row.from <= Some(first)) {
        let known = newest.entry((&row.whom, &row.phase)).or_default();
        *known = row.from.max(*known);
    }
    let is_current =
        |row: &&PriceRow| newest.get(&(&row.whom, &row.phase)).is_none_or(|from| *from <= row.from);
    let prices = || rows().filter(is_current).filter_map(|row| row.price(column));
    let follows_standard = class != STANDARD && prices().any(|price| *price == Price::Standard);
    let standard = follows_standard.then(|| highest_price(policy, terms, (currency, STANDARD, column), now));
    prices().filter_map(Price::of_one_year).chain(standard.flatten()).max()
}

/// The classes of the names that a token is valid for. A listed label counts whatever its class is.
fn classes(
    db: &impl Read,
    name: &DomainName,
    zone: &Tld,
    terms: &TokenTerms,
) -> Result<BTreeSet<Box<str>>, Fault> {
    if terms.labels.is_empty() {
        return Ok(terms.classes.iter().cloned().collect());
    }
    let mut all = BTreeSet::new();
    for label in terms.labels.iter().take(LABELS_MAX) {
        let Ok(name) = DomainName::parse(&format!("{label}.{name}")) else { continue };
        let class = match domain::by_name(db, &name)? {
            Some(domain) if terms.is_for_transfer => domain.class,
            _ => tld::mark_of(db, zone, &name)?.and_then(|mark| mark.class),
        };
        all.insert(class.unwrap_or_else(|| STANDARD.into()));
    }
    Ok(all)
}

/// Registers a new token.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct TokenCreate {
    pub hash: TokenHash,
    pub zone: String,
    pub terms: TokenTerms,
    /// By clID; empty: all registrars.
    pub registrars: Vec<String>,
    pub uses: u32,
}

/// How many labels a token has at most.
const LABELS_MAX: usize = 1000;

impl TokenTerms {
    /// Checks that some command could use the token. A registrar only learns that it doesn't work, never why.
    fn must_be_usable(&self, zone: &DomainName, policy: &Policy) -> Result<(), Stop> {
        let is_label = |label: &str| {
            DomainName::parse(&format!("{label}.{zone}")).is_ok_and(|name| name.label() == label)
        };
        if let Some(label) = self.labels.iter().find(|label| !is_label(label)) {
            return Err(invalid("labels", &format!("{label:?} is not a label; leave out .{zone}")));
        }
        let is_known = |class: &str| class == STANDARD || policy.price.iter().any(|row| *row.class == *class);
        if let Some(class) = self.classes.iter().find(|class| !is_known(class)) {
            return Err(invalid("classes", &format!("the class {class} has no price in .{zone}")));
        }
        if self.from.zip(self.until).is_some_and(|(from, until)| until <= from) {
            return Err(invalid("until", "the token would end before it begins"));
        }
        let prices = if let Some(Discount::Price(prices)) = &self.discount { &prices[..] } else { &[] };
        match prices.iter().find(|(currency, _)| !policy.currencies.contains(currency)) {
            Some((currency, _)) => Err(invalid("discount", &format!(".{zone} has no prices in {currency}"))),
            None => Ok(()),
        }
    }
}

impl Rule for TokenCreate {
    fn object(&self) -> String {
        self.zone.clone()
    }

    fn apply(&self, act: &mut Act<'_>) -> Result<Reply, Stop> {
        act.by.must_operate()?;
        let missing = |object: &str| Refusal::NotFound { about: About::Object, object: object.into() };
        let name = About::Object.name(&self.zone)?;
        let zone = tld::by_name(act, &name)?.ok_or_else(|| missing(&self.zone))?;
        if self.uses == 0 {
            return Err(invalid("uses", "one or more"));
        }
        if self.terms.labels.len() + self.registrars.len() > LABELS_MAX {
            return Err(invalid("labels", "at most 1000 labels and registrars"));
        }
        if self.terms.labels.is_empty() && self.terms.discount.is_none() {
            return Err(invalid("labels", "a token opens reserved names, or it has a discount"));
        }
        if self.terms.discount.as_ref().is_some_and(|discount| !discount.is_possible()) {
            return Err(invalid("discount", "100 percent at most, or prices of 0 or more"));
        }
        if level::of(act)? >= 2 {
            self.terms.must_be_usable(&name, &zone.policy)?;
        }
        let number = |handle: &String| match registrar::by_handle(act, handle) {
            Ok(found) => found.map(|(id, _)| id).ok_or_else(|| missing(handle).into()),
            Err(fault) => Err(Stop::Fault(fault)),
        };
        let registrars = self.registrars.iter().map(number).collect::<Result<_, Stop>>()?;
        if act.has(&TOKEN, &self.hash.0)? {
            return Err(Refusal::Exists { object: "the token".into() }.into());
        }
        let (id, created) = (act.next_id(), act.at);
        let token =
            Token { id, zone: zone.id, created, terms: self.terms.clone(), registrars, left: self.uses };
        act.insert(&TOKEN, &self.hash.0, &token)?;
        Ok(Reply::TokenCreated { id })
    }
}

/// Withdraws a token.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct TokenRemove {
    pub hash: TokenHash,
}

impl Rule for TokenRemove {
    fn object(&self) -> String {
        "token".into()
    }

    fn apply(&self, act: &mut Act<'_>) -> Result<Reply, Stop> {
        act.by.must_operate()?;
        let missing = || Refusal::NotFound { about: About::Object, object: "the token".into() };
        let old = act.get(&TOKEN, &self.hash.0)?.ok_or_else(missing)?;
        act.remove(&TOKEN, &self.hash.0, &old)?;
        Ok(Reply::Ok)
    }
}

/// Whether the registry has any token.
///
/// # Errors
/// A storage fault.
pub fn has_tokens(db: &impl Read) -> Result<bool, Fault> {
    Ok(db.range(&TOKEN, ..).next().transpose()?.is_some())
}

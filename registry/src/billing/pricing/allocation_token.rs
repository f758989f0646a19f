//! Allocation tokens (RFC 8495): they let a registrar register a reserved name, or give a discount, a limited number of
//! times.
//!
//! A token has 128 random bits and is shown once. Only its SHA-256 is stored. Nobody can guess the token from that, and
//! it doesn't depend on the sealing keys.

use crate::{
    Feature, RegistrarId, TldId,
    billing::{
        Buyer, Currency, Discount, Price, PriceRow, PricedCommand, STANDARD, account_in,
        ledger::payment::invalid,
    },
    domain,
    engine::{
        event::{BillableService, Event},
        outcome::Reply,
        refusal::{CommandField, Refusal, RuleError},
        rule::{Rule, RuleContext},
        tables::TOKEN,
    },
    launch::PhaseKind,
    registrar,
    tld::{self, Policy, Tld},
    types::{domain_name::DomainName, time::Timestamp},
};
use ring::digest::{SHA256, digest};
use serde::{Deserialize, Serialize};
use std::{
    collections::{BTreeMap, BTreeSet},
    fmt,
};
use storage::{Read, Record, StorageError};

/// The hash that is stored instead of the token.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct TokenHash(pub [u8; 32]);

impl TokenHash {
    pub fn new(token: &str) -> TokenHash {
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
pub struct AllocationToken {
    /// The number by which the operator refers to it.
    pub id: u64,
    pub tld: TldId,
    pub created: Timestamp,
    pub terms: TokenTerms,
    /// The registrars that may use it; empty: all of them.
    pub registrars: Vec<RegistrarId>,
    pub uses_left: u32,
}

impl Record for AllocationToken {}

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
pub struct TokenUse<'a> {
    pub tld: &'a Tld,
    pub label: &'a str,
    pub class: &'a str,
    /// Whether the name is reserved for tokens.
    pub is_reserved: bool,
    pub service: BillableService,
    pub registrar: RegistrarId,
    pub at: Timestamp,
}

impl TokenUse<'_> {
    fn is_served_by(&self, token: &AllocationToken) -> bool {
        let terms = &token.terms;
        let lists = terms.labels.iter().any(|label| label == self.label);
        let phase = self.tld.policy.phase_for(self.label, self.at).and_then(|phase| phase.kind);
        let is_token_phase = self.service == BillableService::Create && phase == Some(PhaseKind::Token);
        let opens = (self.is_reserved || is_token_phase) && lists;
        token.tld == self.tld.id
            && token.uses_left > 0
            && (token.registrars.is_empty() || token.registrars.contains(&self.registrar))
            && terms.from.is_none_or(|from| from <= self.at)
            && terms.until.is_none_or(|until| self.at < until)
            && terms.is_for_transfer == (self.service == BillableService::Transfer)
            && (opens || terms.discount.is_some() && !self.is_reserved && (terms.labels.is_empty() || lists))
            && (lists || terms.classes.iter().any(|class| **class == *self.class))
    }

    /// # Errors
    /// Always [`Refusal::TokenWrong`], whatever is wrong, so that nobody learns anything about the token.
    pub fn validate(&self, db: &impl Read, hash: TokenHash) -> Result<AllocationToken, RuleError> {
        match db.get(&TOKEN, &hash.0)? {
            Some(token) if self.is_served_by(&token) && !self.is_in_other_currency(db, &token)? => Ok(token),
            _ => Err(Refusal::TokenWrong.into()),
        }
    }

    /// Whether all that the token offers is a price in a currency in which the registrar doesn't pay.
    fn is_in_other_currency(&self, db: &impl Read, token: &AllocationToken) -> Result<bool, StorageError> {
        let Some(Discount::Price(prices)) = &token.terms.discount else { return Ok(false) };
        let Some((account_currency, _)) = account_in(db, &self.tld.policy, self.registrar)? else {
            return Ok(false);
        };
        Ok(!self.is_reserved
            && prices.iter().all(|(currency, _)| *currency != account_currency)
            && Feature::TokenCurrencyCheck.is_on(db)?)
    }
}

/// Redeems the command's token, if it has one. If the command is refused, this is undone.
pub(crate) fn redeem_token(ctx: &mut RuleContext<'_>, token_use: &TokenUse<'_>) -> Result<(), RuleError> {
    let Some(hash) = ctx.terms.token else { return Ok(()) };
    let old = token_use.validate(ctx, hash)?;
    ctx.charges.discount.clone_from(&old.terms.discount);
    let new = AllocationToken { uses_left: old.uses_left - 1, ..old.clone() };
    ctx.replace(&TOKEN, &hash.0, &old, &new)?;
    ctx.emit(Event::TokenUsed { token: old.id });
    Ok(())
}

/// Gives back a use, if the token was not withdrawn meanwhile.
pub(crate) fn return_token_use(ctx: &mut RuleContext<'_>, hash: TokenHash) -> Result<(), StorageError> {
    let Some(old) = ctx.get(&TOKEN, &hash.0)? else { return Ok(()) };
    ctx.replace(
        &TOKEN,
        &hash.0,
        &old,
        &AllocationToken { uses_left: old.uses_left.saturating_add(1), ..old.clone() },
    )
}

/// Whether the token's discount is above the TLD's approval threshold.
pub(crate) fn exceeds_approval_threshold(
    db: &impl Read,
    create: &TokenCreate,
    at: Timestamp,
) -> Result<bool, StorageError> {
    let Some(discount) = &create.terms.discount else { return Ok(false) };
    let Ok(name) = CommandField::Object.parse_name(&create.tld) else { return Ok(false) };
    let Some(tld) = tld::by_name(db, &name)? else { return Ok(false) };

    let policy = &tld.policy;
    let buyer = Buyer::default();
    let max = i64::from(policy.token_alone.0);
    let command = if create.terms.is_for_transfer { PricedCommand::Transfer } else { PricedCommand::Create };
    let looks_ahead = Feature::TokenApprovalUsesFuturePrices.is_on(db)?;
    let is_above = |class: &str, currency, price: i64| {
        let list = policy.pricing(currency, &buyer, at).total(class, command, 1);
        let highest = highest_price(policy, &create.terms, currency, class, command, at);
        let is_too_much = |list: i64| (list - price) * 100 > list * max;
        // without a price beside it, nobody can tell how much it gives away
        list.is_none_or(|list| is_too_much(list.units)) || looks_ahead && highest.is_some_and(is_too_much)
    };

    Ok(match discount {
        Discount::Percent(percent) => i64::from(*percent) > max,
        Discount::Price(prices) => classes(db, &name, &tld, &create.terms)?
            .iter()
            .any(|class| prices.iter().any(|(currency, price)| is_above(class, *currency, *price))),
    })
}

/// The highest price of a year in any row that can count for anybody while a token is valid.
fn highest_price(
    policy: &Policy,
    terms: &TokenTerms,
    currency: Currency,
    class: &str,
    command: PricedCommand,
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
    let rows = || policy.price.iter().filter(can_count).filter(|row| row.price(command).is_some());

    // a row that has begun and never ends replaces the older ones for the same buyers
    let mut newest = BTreeMap::<_, Option<Timestamp>>::new();
    for row in rows().filter(|row| row.until.is_none() && row.from <= Some(first)) {
        let known = newest.entry((&row.whom, &row.phase)).or_default();
        *known = row.from.max(*known);
    }
    let is_current =
        |row: &&PriceRow| newest.get(&(&row.whom, &row.phase)).is_none_or(|from| *from <= row.from);

    let prices = || rows().filter(is_current).filter_map(|row| row.price(command));
    let follows_standard = class != STANDARD && prices().any(|price| *price == Price::Standard);
    let standard = follows_standard.then(|| highest_price(policy, terms, currency, STANDARD, command, now));
    prices().filter_map(Price::per_year).chain(standard.flatten()).max()
}

/// The classes of the names that a token is valid for. A listed label counts whatever its class is.
fn classes(
    db: &impl Read,
    name: &DomainName,
    tld: &Tld,
    terms: &TokenTerms,
) -> Result<BTreeSet<Box<str>>, StorageError> {
    if terms.labels.is_empty() {
        return Ok(terms.classes.iter().cloned().collect());
    }
    let mut all = BTreeSet::new();
    for label in terms.labels.iter().take(LABELS_MAX) {
        let Ok(name) = DomainName::parse(&format!("{label}.{name}")) else { continue };
        let class = match domain::by_name(db, &name)? {
            Some(domain) if terms.is_for_transfer => domain.class,
            _ => tld::label_entry(db, tld, &name)?.and_then(|label_entry| label_entry.class),
        };
        all.insert(class.unwrap_or_else(|| STANDARD.into()));
    }
    Ok(all)
}

/// Registers a new token.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct TokenCreate {
    pub hash: TokenHash,
    pub tld: String,
    pub terms: TokenTerms,
    /// By clID; empty: all registrars.
    pub registrars: Vec<String>,
    pub uses: u32,
}

/// How many labels a token has at most.
const LABELS_MAX: usize = 1000;

impl TokenTerms {
    /// Checks that some command could use the token. A registrar only learns that it doesn't work, never why.
    fn ensure_usable(&self, tld: &DomainName, policy: &Policy) -> Result<(), RuleError> {
        let is_label = |label: &str| {
            DomainName::parse(&format!("{label}.{tld}")).is_ok_and(|name| name.label() == label)
        };
        if let Some(label) = self.labels.iter().find(|label| !is_label(label)) {
            return Err(invalid("labels", &format!("{label:?} is not a label; leave out .{tld}")));
        }
        let is_known = |class: &str| class == STANDARD || policy.price.iter().any(|row| *row.class == *class);
        if let Some(class) = self.classes.iter().find(|class| !is_known(class)) {
            return Err(invalid("classes", &format!("the class {class} has no price in .{tld}")));
        }
        if self.from.zip(self.until).is_some_and(|(from, until)| until <= from) {
            return Err(invalid("until", "the token would end before it begins"));
        }
        let prices = if let Some(Discount::Price(prices)) = &self.discount { &prices[..] } else { &[] };
        match prices.iter().find(|(currency, _)| !policy.currencies.contains(currency)) {
            Some((currency, _)) => Err(invalid("discount", &format!(".{tld} has no prices in {currency}"))),
            None => Ok(()),
        }
    }
}

impl Rule for TokenCreate {
    fn object(&self) -> String {
        self.tld.clone()
    }

    fn apply(&self, ctx: &mut RuleContext<'_>) -> Result<Reply, RuleError> {
        ctx.by.ensure_operator()?;
        let missing = |object: &str| Refusal::NotFound { about: CommandField::Object, object: object.into() };
        let name = CommandField::Object.parse_name(&self.tld)?;
        let tld = tld::by_name(ctx, &name)?.ok_or_else(|| missing(&self.tld))?;

        if self.uses == 0 {
            return Err(invalid("uses", "one or more"));
        }
        if self.terms.labels.len() + self.registrars.len() > LABELS_MAX {
            return Err(invalid("labels", "at most 1000 labels and registrars"));
        }
        if self.terms.labels.is_empty() && self.terms.discount.is_none() {
            return Err(invalid("labels", "a token opens reserved names, or it has a discount"));
        }
        if self.terms.discount.as_ref().is_some_and(|discount| !discount.is_valid()) {
            return Err(invalid("discount", "100 percent at most, or prices of 0 or more"));
        }
        if Feature::UnusableTokensRefused.is_on(ctx)? {
            self.terms.ensure_usable(&name, &tld.policy)?;
        }

        let number = |handle: &String| match registrar::by_handle(ctx, handle) {
            Ok(found) => found.map(|(id, _)| id).ok_or_else(|| missing(handle).into()),
            Err(error) => Err(RuleError::Storage(error)),
        };
        let registrars = self.registrars.iter().map(number).collect::<Result<_, RuleError>>()?;

        if ctx.has(&TOKEN, &self.hash.0)? {
            return Err(Refusal::Exists { object: "the token".into() }.into());
        }

        let id = ctx.next_id();
        let created = ctx.at;
        let token = AllocationToken {
            id,
            tld: tld.id,
            created,
            terms: self.terms.clone(),
            registrars,
            uses_left: self.uses,
        };
        ctx.insert(&TOKEN, &self.hash.0, &token)?;
        crate::indexes::update(ctx, &self.hash.0, None, Some(&token))?;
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

    fn apply(&self, ctx: &mut RuleContext<'_>) -> Result<Reply, RuleError> {
        ctx.by.ensure_operator()?;
        let missing = || Refusal::NotFound { about: CommandField::Object, object: "the token".into() };
        let old = ctx.get(&TOKEN, &self.hash.0)?.ok_or_else(missing)?;
        ctx.remove(&TOKEN, &self.hash.0, &old)?;
        crate::indexes::update(ctx, &self.hash.0, Some(&old), None)?;
        Ok(Reply::Ok)
    }
}

/// Whether the registry has any token.
pub fn has_tokens(db: &impl Read) -> Result<bool, StorageError> {
    Ok(db.range(&TOKEN, ..).next().transpose()?.is_some())
}

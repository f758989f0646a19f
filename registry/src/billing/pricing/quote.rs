//! What a service costs a registrar at an instant, and which rule sets the price. Used by commands, checks, and
//! automatic charges.

use super::promotion::Promotion;
use crate::{
    Feature, RegistrarId, TldId,
    billing::{
        Buyer, Currency, Discount, LedgerAccount, Money, OPEN, PricePart, PriceScope, PricedCommand,
        PricingContext, STANDARD, TokenHash, ledger::account::account, phase_at,
    },
    engine::{
        event::BillableService,
        refusal::{Refusal, RuleError},
        tables::PROMOTION_USE,
    },
    registrar,
    tld::{Policy, Tld},
    types::time::Timestamp,
};
use serde::{Deserialize, Serialize};
use std::fmt;
use storage::{Read, StorageError};

/// Something that a registrar could buy.
#[derive(Clone, Copy, Debug)]
pub struct Order<'a> {
    pub tld: &'a Tld,
    /// The price class of the name.
    pub class: &'a str,
    pub registrar: RegistrarId,
    pub service: BillableService,
    pub years: u8,
    pub at: Timestamp,
    /// The launch phase whose prices apply; `None`: the phase at that instant.
    pub phase: Option<&'a str>,
    /// The discount of an allocation token. If there is one, promotions are ignored.
    pub discount: Option<&'a Discount>,
}

/// A price, and how it was found.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Quote {
    pub money: Money,
    /// The list price without any discount.
    pub list_price: i64,
    pub priced_by: PricedBy,
    /// Whether every part of it is a price of the class `standard`.
    pub is_standard: bool,
    /// The token that lowered it.
    pub token: Option<TokenHash>,
}

/// The order is replicated: append only.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum PricedBy {
    /// For entries without a price: payments, taxes, manual entries.
    #[default]
    Nothing,
    /// The row of the TLD's price list at that time, counted from 0.
    List(u16),
    Promotion(Box<str>),
    Token,
    /// The operator waived the fee.
    Waiver,
    /// Staff named it when they allocated an application.
    Auction,
}

/// The words in a statement; rows count from 1.
impl fmt::Display for PricedBy {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            PricedBy::Nothing => Ok(()),
            PricedBy::List(row) => write!(f, "price {}", row + 1),
            PricedBy::Promotion(name) => write!(f, "promotion {name}"),
            PricedBy::Token => f.write_str("token"),
            PricedBy::Waiver => f.write_str("gift"),
            PricedBy::Auction => f.write_str("auction"),
        }
    }
}

/// The account from which a registrar pays in a TLD: that of the TLD's first currency in which it has one. An account
/// that nobody opened counts only if there is no other, and a closed one never.
pub fn account_in(
    db: &impl Read,
    policy: &Policy,
    registrar: RegistrarId,
) -> Result<Option<(Currency, LedgerAccount)>, StorageError> {
    choose_account(policy, |currency| account(db, registrar, currency))
}

/// [`account_in`] for the accounts that `account_of` returns.
pub(crate) fn choose_account(
    policy: &Policy,
    account_of: impl Fn(Currency) -> Result<Option<LedgerAccount>, StorageError>,
) -> Result<Option<(Currency, LedgerAccount)>, StorageError> {
    let mut other = None;
    for currency in &policy.currencies {
        match account_of(*currency)? {
            Some(found) if found.is_opened => return Ok(Some((*currency, found))),
            Some(found) if !found.is_closed => other = other.or(Some((*currency, found))),
            _ => {}
        }
    }
    Ok(other)
}

/// The registrar's properties that prices depend on. They are read only if some price needs them.
pub fn buyer(db: &impl Read, policy: &Policy, registrar: RegistrarId) -> Result<Buyer, StorageError> {
    let is_asked = policy.price.iter().any(|row| row.whom != PriceScope::Everybody)
        || policy.promotion.iter().any(|promotion| !promotion.whom.is_empty());
    let found = if is_asked { registrar::by_id(db, registrar)? } else { None };
    Ok(found.map(|found| Buyer { handle: found.handle, group: found.billing.group }).unwrap_or_default())
}

impl Order<'_> {
    /// # Errors
    /// The registrar has no account, or there is no price.
    pub fn quote(&self, db: &impl Read) -> Result<Quote, RuleError> {
        let policy = &self.tld.policy;
        let (currency, _) = account_in(db, policy, self.registrar)?.ok_or_else(|| no_account(policy))?;
        self.quote_in(db, currency)
    }

    /// # Errors
    /// There is no price.
    pub fn quote_in(&self, db: &impl Read, currency: Currency) -> Result<Quote, RuleError> {
        let policy = &self.tld.policy;
        let buyer = buyer(db, policy, self.registrar)?;
        // A claims period has the prices of the phase that it overlaps.
        let is_claims = |name: &str| name == crate::launch::CLAIMS && policy.claims_at(self.at).is_some();
        let phase = match self.phase.filter(|name| !is_claims(name)) {
            // a policy can have a phase with this name
            None | Some(OPEN) => phase_at(&policy.phases, self.at).map(|phase| &*phase.phase),
            Some(phase) => Some(phase),
        };
        let pricing = PricingContext { rows: &policy.price, currency, buyer: &buyer, phase, at: self.at };

        let none = || Refusal::NotForSale { class: self.class.into(), years: self.years, currency };
        let early = policy.early_access.as_ref().filter(|_| self.service == BillableService::Create);
        if early.is_some_and(|early| early.lacks_currency(currency, self.at)) {
            // nobody can avoid the early access fee by paying in another currency
            return Err(none().into());
        }

        let parts =
            pricing.parts(self.class, PricedCommand::from(self.service), self.years).ok_or_else(none)?;
        let list = parts.iter().map(PricePart::total).sum();
        let first = parts.first().map_or(0, |part| part.row);

        let mut best = (list, PricedBy::List(first));
        if let Some(discount) = self.discount {
            // a token never raises the price
            if let Some(units) = discount.reduced(&parts, currency, 1)
                && (units <= list || !Feature::TokensNeverRaisePrices.is_on(db)?)
            {
                best = (units, PricedBy::Token);
            }
        } else {
            let class = parts.first().map_or(STANDARD, |part| part.class);
            for promotion in policy.promotion.iter().filter(|p| self.is_offered(p, &buyer, class)) {
                let years = discounted_years(db, promotion, &parts)?;
                let Some(units) = promotion.discount.reduced(&parts, currency, years) else {
                    continue;
                };
                // promotions are not combined, and one never raises the price
                if units < best.0 && has_uses_left(db, self.tld.id, promotion, self.registrar)? {
                    best = (units, PricedBy::Promotion(promotion.name.clone()));
                }
            }
        }

        let is_standard = parts.iter().all(|part| part.class == STANDARD);
        Ok(Quote {
            money: Money { units: best.0, currency },
            list_price: list,
            priced_by: best.1,
            is_standard,
            token: None,
        })
    }

    /// Whether a valid price list may lack its price. It is free then.
    pub(crate) fn has_optional_price(&self, db: &impl Read) -> Result<bool, StorageError> {
        let is_optional = self.service == BillableService::Restore && self.tld.policy.redemption_days == 0;
        Ok(is_optional && Feature::RestoresUnderAnyPrices.is_on(db)?)
    }

    /// Whether a client must state the fee of a create: the price is not an ordinary one, or it is large.
    pub fn requires_fee_extension(&self, db: &impl Read, quote: &Quote) -> Result<bool, StorageError> {
        let policy = &self.tld.policy;
        let Money { units, currency } = quote.money;
        let early = policy.early_access.as_ref().and_then(|early| early.fee(currency, self.at));
        let is_expensive = !quote.is_standard
            || early.is_some()
            || policy.fee_over.get(currency).is_some_and(|max| units > max);
        Ok(is_expensive && !needs_no_fee(db, units + early.unwrap_or(0))?)
    }

    fn is_offered(&self, promotion: &Promotion, buyer: &Buyer, class: &str) -> bool {
        promotion.from <= self.at
            && self.at < promotion.until
            && promotion.on.contains(&self.service)
            && promotion.is_for(class)
            && (promotion.whom.is_empty() || promotion.whom.iter().any(|scope| buyer.is_in_scope(scope)))
    }
}

/// From feature level 3 on, a command that costs nothing in total need not state its fee.
pub(crate) fn needs_no_fee(db: &impl Read, total: i64) -> Result<bool, StorageError> {
    Ok(total == 0 && Feature::FreeCommandsNeedNoFee.is_on(db)?)
}

/// How many years a promotion discounts. It stops before the years of a premium class that it doesn't name.
fn discounted_years(
    db: &impl Read,
    promotion: &Promotion,
    parts: &[PricePart<'_>],
) -> Result<u8, StorageError> {
    match parts {
        [first, rest]
            if rest.class != STANDARD
                && !promotion.is_for(rest.class)
                && Feature::PromotionsSkipPremiumYears.is_on(db)? =>
        {
            Ok(promotion.years.min(first.years))
        }
        _ => Ok(promotion.years),
    }
}

/// Why a registrar could not be charged for the renewal of a name in this class.
pub(crate) fn renewal_obstacle(
    db: &impl Read,
    tld: &Tld,
    class: Option<&str>,
    registrar: RegistrarId,
    at: Timestamp,
) -> Result<Option<Refusal>, StorageError> {
    let policy = &tld.policy;
    let Some(first) = policy.currencies.first() else { return Ok(None) };
    if !policy.needs_renewal_prices(db)? {
        return Ok(None);
    }
    let currency = account_in(db, policy, registrar)?.map_or(*first, |(currency, _)| currency);
    let class = class.unwrap_or(STANDARD);
    let service = BillableService::AutoRenew;
    let order = Order { tld, class, registrar, service, years: 1, at, phase: None, discount: None };
    match order.quote_in(db, currency) {
        Err(RuleError::Storage(error)) => Err(error),
        Err(RuleError::Refused(no)) => Ok(Some(no)),
        _ => Ok(None),
    }
}

pub(crate) fn no_account(policy: &Policy) -> Refusal {
    let currencies: Vec<_> = policy.currencies.iter().map(Currency::as_str).collect();
    Refusal::NoAccount { currencies: currencies.join(" or ") }
}

type UseKey = (TldId, String, RegistrarId);

/// The rows that count a promotion's uses: in total, and by one registrar.
fn counters(tld: TldId, promotion: &Promotion, registrar: RegistrarId) -> [(UseKey, Option<u32>); 2] {
    let key = |registrar| (tld, promotion.name.to_string(), registrar);
    [(key(RegistrarId::NONE), promotion.limit), (key(registrar), promotion.limit_each)]
}

fn has_uses_left(
    db: &impl Read,
    tld: TldId,
    promotion: &Promotion,
    registrar: RegistrarId,
) -> Result<bool, StorageError> {
    for (key, limit) in counters(tld, promotion, registrar) {
        let Some(limit) = limit else { continue };
        if db.get(&PROMOTION_USE, &key)?.unwrap_or_default() >= u64::from(limit) {
            return Ok(false);
        }
    }
    Ok(true)
}

/// Counts a use in the same transaction as the purchase, so that limits are exact. `change_by`: -1 if the purchase
/// failed.
pub(crate) fn count_use(
    tx: &mut storage::Tx,
    tld: &Tld,
    name: &str,
    registrar: RegistrarId,
    change_by: i64,
) -> Result<(), StorageError> {
    let Some(promotion) = tld.policy.promotion.iter().find(|promotion| *promotion.name == *name) else {
        return Ok(());
    };
    for (key, limit) in counters(tld.id, promotion, registrar) {
        match (limit, tx.get(&PROMOTION_USE, &key)?) {
            (Some(_), None) if change_by > 0 => tx.insert(&PROMOTION_USE, &key, &1)?,
            (Some(_), Some(old)) => {
                tx.replace(&PROMOTION_USE, &key, &old, &old.saturating_add_signed(change_by))?;
            }
            _ => {}
        }
    }
    Ok(())
}

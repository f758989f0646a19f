//! Compares two price lists: which prices change, for whom and when; and whether one rises with too little notice.

use crate::{
    Feature, RegistrarId, TldId,
    billing::{
        AccountOwner, Buyer, Currency, Money, PriceRow, PriceScope, PricedCommand, PricingContext, STANDARD,
        account_in, phase_at,
    },
    engine::{
        event::Event,
        feature_level,
        refusal::{Refusal, RuleError},
        rule::RuleContext,
        tables::ACCOUNT,
    },
    mail::{self, MailNoticeKind},
    poll::message::PollMessage,
    registrar,
    tld::{NoticeDays, Policy},
    types::{domain_name::DomainName, time::Timestamp},
};
use serde::{Deserialize, Serialize};
use std::{
    collections::{BTreeMap, BTreeSet},
    fmt,
};
use storage::{Read, StorageError};

/// How many rows of price lists one comparison looks at; this takes some hundredths of a second, in which nothing else is
/// written.
const LOOKUPS_MAX: usize = 20_000_000;
/// How many years of a registration are compared.
const YEARS: std::ops::RangeInclusive<u8> = 1..=10;
/// How many changes a message lists.
const LISTED_MAX: usize = 20;

impl NoticeDays {
    pub(super) fn for_command(self, command: PricedCommand) -> u16 {
        match command {
            PricedCommand::Create | PricedCommand::Restore => self.create,
            PricedCommand::Renew | PricedCommand::Transfer => self.renew,
        }
    }
}

/// A price that differs in another policy.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct PriceChange {
    pub column: PricedCommand,
    pub class: Box<str>,
    /// The shortest period whose price changes.
    pub years: u8,
    /// `None`: it was not for sale.
    pub was: Option<Money>,
    pub is: Option<Money>,
    pub from: Timestamp,
}

impl PriceChange {
    fn is_rise(&self) -> bool {
        self.was.zip(self.is).is_some_and(|(was, is)| is.units > was.units)
    }

    /// How many days before a rise registrars must know it; `None`: it is no rise.
    pub fn notice_days(&self, policy: &Policy) -> Option<u16> {
        self.is_rise().then_some(policy.notice_days.for_command(self.column))
    }

    /// How much the price changes, rounded; `None`: there was none, or there is none any more.
    pub fn tenths_of_percent(&self) -> Option<i64> {
        let (was, is) = self.was.zip(self.is).filter(|(was, _)| was.units > 0)?;
        let difference = i128::from(is.units - was.units);
        let half = difference.signum() * i128::from(was.units) / 2;
        i64::try_from((difference * 1000 + half) / i128::from(was.units)).ok()
    }

    /// `create, class gold, 3 years`.
    pub fn describe(&self) -> String {
        let class = if *self.class == *STANDARD { String::new() } else { format!(", class {}", self.class) };
        let years = if self.years == 1 { String::new() } else { format!(", {} years", self.years) };
        format!("{}{class}{years}", self.column.as_str())
    }
}

/// `renew: 10.20 EUR in place of 9.50 EUR from 2027-06-01 on`.
impl fmt::Display for PriceChange {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.describe())?;
        match (self.was, self.is) {
            (Some(was), Some(is)) => write!(f, ": {is} in place of {was}")?,
            (None, Some(is)) => write!(f, ": {is}")?,
            (_, None) => f.write_str(": not for sale")?,
        }
        write!(f, " from {} on", self.from.date())
    }
}

/// Buyers who see the same prices: a currency, and one registrar, one group, or everybody else.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct BuyerSegment {
    pub currency: Currency,
    pub registrar: Option<Box<str>>,
    pub group: Option<Box<str>>,
}

impl BuyerSegment {
    pub fn buyer(&self) -> Buyer {
        let handle = self.registrar.as_deref().unwrap_or_default().to_owned();
        Buyer { handle, group: self.group.as_deref().map(str::to_owned) }
    }
}

/// Two price lists, and what of them was compared so far.
pub struct PriceComparison<'p> {
    old: &'p Policy,
    new: &'p Policy,
    now: Timestamp,
    /// The rows that may cause a difference.
    changed: Vec<&'p PriceRow>,
    lookups: usize,
}

impl<'p> PriceComparison<'p> {
    pub fn new(old: &'p Policy, new: &'p Policy, now: Timestamp) -> PriceComparison<'p> {
        let times = |policy: &Policy, name: &str| -> Vec<_> {
            let named = policy.phases.iter().filter(|phase| *phase.phase == *name);
            named.map(|phase| (phase.from, phase.until)).collect()
        };
        let has_moved =
            |row: &PriceRow| row.phase.as_ref().is_some_and(|name| times(old, name) != times(new, name));
        let split = |one: &'p Policy, other: &'p Policy| -> (Vec<_>, Vec<_>) {
            one.price.iter().partition(|row| other.price.contains(row) && !has_moved(row))
        };
        let (before, removed) = split(old, new);
        let (after, added) = split(new, old);
        // the last one of equal rows counts, so another order can change a price, too
        let same = before.iter().zip(&after).take_while(|(before, after)| before == after).count();
        let changed = [&removed[..], &added[..], &before[same..], &after[same..]].concat();
        PriceComparison { old, new, now, changed, lookups: 0 }
    }

    /// The registrars and groups that have prices of their own, and everybody else, in each currency.
    fn segments(&self, db: &impl Read) -> Result<BTreeSet<BuyerSegment>, StorageError> {
        let currencies: BTreeSet<_> = self.changed.iter().map(|row| row.currency).collect();
        let mut segments = BTreeSet::new();
        for scope in self.named().chain([&PriceScope::Everybody]) {
            let (registrar, group) = match scope {
                PriceScope::Everybody => (None, None),
                PriceScope::Group(group) => (None, Some(group.clone())),
                PriceScope::Registrar(handle) => {
                    let found = registrar::by_handle(db, handle)?;
                    let group = found.and_then(|(_, found)| found.billing.group).map(Into::into);
                    (Some(handle.clone()), group)
                }
            };
            let segment =
                |currency| BuyerSegment { currency, registrar: registrar.clone(), group: group.clone() };
            segments.extend(currencies.iter().map(|currency| segment(*currency)));
        }
        Ok(segments)
    }

    /// The registrars and groups that have prices of their own, each once.
    fn named(&self) -> impl Iterator<Item = &'p PriceScope> {
        let rows = self.old.price.iter().chain(&self.new.price).map(|row| &row.whom);
        let named: BTreeSet<_> = rows.filter(|scope| **scope != PriceScope::Everybody).collect();
        named.into_iter()
    }

    /// Everything that changes, by who pays.
    ///
    /// # Errors
    /// Too much changes at once.
    pub fn all(&mut self, db: &impl Read) -> Result<Vec<(BuyerSegment, Vec<PriceChange>)>, RuleError> {
        let segments = self.segments(db)?.into_iter();
        let level = feature_level::current(db)?;
        Ok(segments
            .map(|segment| Ok((segment.clone(), self.changes_for(&segment, level)?)))
            .collect::<Result<_, Refusal>>()?)
    }

    /// Now, and each later instant at which one of these rows begins or ends to count. An unchanged row matters, too: it
    /// can hide a changed one.
    fn change_times(&self, lists: &[Vec<PriceRow>; 2]) -> BTreeSet<Timestamp> {
        let rows = || lists.iter().flatten();
        let named: BTreeSet<_> = rows().filter_map(|row| row.phase.as_ref()).collect();
        let phases =
            self.old.phases.iter().chain(&self.new.phases).filter(|phase| named.contains(&phase.phase));
        let of_rows = rows().flat_map(|row| [row.from, row.until]).flatten();
        let all = of_rows.chain(phases.flat_map(|phase| [phase.from, phase.until]));
        all.filter(|at| self.now < *at).chain([self.now]).collect()
    }

    /// What changes for some buyers. Prices that follow those of the class `standard` are not listed again.
    fn changes_for(&mut self, segment: &BuyerSegment, level: u8) -> Result<Vec<PriceChange>, Refusal> {
        let buyer = segment.buyer();
        let currency = segment.currency;
        let own = |row: &&&PriceRow| row.currency == currency && buyer.is_in_scope(&row.whom);
        let changed: Vec<_> = self.changed.iter().filter(own).copied().collect();
        let classes: BTreeSet<&str> = changed.iter().map(|row| &*row.class).collect();

        let mut all = Vec::new();
        for class in classes {
            let lists = [self.old, self.new].map(|policy| {
                // The standard rows are included, because other classes fall back on them.
                let applies = |row: &&PriceRow| own(&row) && [class, STANDARD].contains(&&*row.class);
                policy.price.iter().filter(applies).cloned().collect::<Vec<_>>()
            });
            let times = self.change_times(&lists);

            // This runs inside a rule, so the work is estimated and limited before it is done.
            let lookups = times.len() * YEARS.count() * 8 * (lists[0].len() + lists[1].len());
            self.lookups += lookups + self.old.price.len() + self.new.price.len();
            if self.lookups > LOOKUPS_MAX {
                let reason = "must change less at a time: apply a part of it first".into();
                return Err(Refusal::TldInvalid { field: "price".into(), reason });
            }

            for command in PricedCommand::ALL {
                let mut before = Vec::new();
                for from in &times {
                    let price = |policy: &Policy, rows: &[PriceRow], years| {
                        let phase = phase_at(&policy.phases, *from).map(|phase| &*phase.phase);
                        PricingContext { rows, currency, buyer: &buyer, phase, at: *from }
                            .total(class, command, years)
                    };
                    let change = |years| {
                        let was = price(self.old, &lists[0], years);
                        let is = price(self.new, &lists[1], years);
                        (was != is).then(|| PriceChange {
                            column: command,
                            class: class.into(),
                            years,
                            was,
                            is,
                            from: *from,
                        })
                    };

                    // A difference that lasts over several of these times is listed only at the first.
                    let found = most_important(YEARS.filter_map(change).collect(), level);
                    let prices: Vec<_> =
                        found.iter().map(|change| (change.years, change.was, change.is)).collect();
                    if prices != before {
                        all.extend(found);
                    }
                    before = prices;
                }
            }
        }

        Ok(all)
    }
}

/// Of the periods whose price changes, the shortest whose price rises, or else the shortest. From feature level 2 on, also
/// the shortest that is withdrawn: otherwise a price cut would hide it, and it could come back more expensive.
fn most_important(changes: Vec<PriceChange>, level: u8) -> Vec<PriceChange> {
    let first = changes.iter().position(PriceChange::is_rise).unwrap_or_default();
    let first_removed = changes
        .iter()
        .position(|change| change.is.is_none())
        .filter(|_| Feature::WithdrawnPriceNotices.is_on_at(level));
    let changes = changes.into_iter().enumerate();
    changes.filter(|(n, _)| *n == first || Some(*n) == first_removed).map(|(_, change)| change).collect()
}

/// The first price that rises before its notice period is over, as a refusal. A TLD without prices can introduce them at
/// once.
pub fn early_rise<'c>(
    old: &Policy,
    now: Timestamp,
    changes: impl IntoIterator<Item = &'c PriceChange>,
) -> Option<Refusal> {
    let first = |change: &PriceChange| change.notice_days(old).map(|days| now.plus_days(days));
    let early = |change: &&PriceChange| first(change).is_some_and(|first| change.from < first);
    let change = changes.into_iter().filter(|_| old.is_priced()).find(early)?;
    let (was, is) = change.was.zip(change.is)?;
    let first = first(change)?;
    let years = if change.years == 1 { String::new() } else { format!(", {} years", change.years) };
    let what = format!("{}, class {}{years}", change.column.as_str(), change.class);
    Some(Refusal::PriceNotice { what, was, is, at: change.from, first })
}

/// The registrars that can pay in a TLD, each with its currency.
pub fn payers(db: &impl Read, policy: &Policy) -> Result<Vec<(RegistrarId, Currency)>, StorageError> {
    let mut payers = Vec::new();
    let mut last = None;
    for item in db.range(&ACCOUNT, ..AccountOwner::Tld(TldId::NONE).key(Currency::default())) {
        let ((_, id, _), _) = item?;
        let id = RegistrarId(id);
        // a registrar can have several accounts
        if last.replace(id) != Some(id) {
            payers.extend(account_in(db, policy, id)?.map(|(currency, _)| (id, currency)));
        }
    }
    Ok(payers)
}

/// The registrars that pay in a TLD, by what changes for them.
///
/// # Errors
/// Too much changes at once.
pub fn price_notices(
    db: &impl Read,
    comparison: &mut PriceComparison<'_>,
) -> Result<BTreeMap<Vec<PriceChange>, Vec<RegistrarId>>, RuleError> {
    let mut notices: BTreeMap<Vec<PriceChange>, Vec<RegistrarId>> = BTreeMap::new();
    if comparison.changed.is_empty() {
        return Ok(notices);
    }

    let named: BTreeSet<_> = comparison.named().collect();
    let mut known: BTreeMap<BuyerSegment, Vec<PriceChange>> = BTreeMap::new();
    for (id, currency) in payers(db, comparison.new)? {
        let mut segment = BuyerSegment { currency, ..BuyerSegment::default() };
        if !named.is_empty()
            && let Some(found) = registrar::by_id(db, id)?
        {
            let handle = &found.handle;
            let is_own = |scope: &&PriceScope| matches!(scope, PriceScope::Registrar(own) if own.eq_ignore_ascii_case(handle));
            segment.registrar = named.iter().any(is_own).then(|| handle.as_str().into());
            let group: Option<Box<str>> = found.billing.group.map(Into::into);
            segment.group = group.filter(|group| named.contains(&PriceScope::Group(group.clone())));
        }

        let changes = match known.get(&segment) {
            Some(changes) => changes.clone(),
            None => {
                let changes = comparison.changes_for(&segment, feature_level::current(db)?)?;
                known.insert(segment, changes.clone());
                changes
            }
        };
        if !changes.is_empty() {
            notices.entry(changes).or_default().push(id);
        }
    }

    Ok(notices)
}

/// Notifies each registrar of its price changes.
pub(super) fn announce(
    ctx: &mut RuleContext<'_>,
    tld_name: &DomainName,
    comparison: &mut PriceComparison<'_>,
) -> Result<(), RuleError> {
    for (mut changes, to) in price_notices(ctx, comparison)? {
        let more = u32::try_from(changes.len().saturating_sub(LISTED_MAX)).unwrap_or(u32::MAX);
        changes.truncate(LISTED_MAX);
        to.iter().try_for_each(|id| mail::to_registrar(ctx, *id, MailNoticeKind::Prices))?;
        ctx.emit(Event::Broadcast {
            to,
            message: PollMessage::PricesChange { tld: tld_name.to_string(), changes, more },
        });
    }
    Ok(())
}

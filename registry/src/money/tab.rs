//! Collects a rule's charges and refunds. Money is checked last: once the rule has succeeded, the total is compared with
//! the client's fee and the available funds. Then everything is booked.

use super::{
    Currency, Discount, Entry, Kind, Money, Party, PricedBy, Quote, STANDARD,
    account::Accounts,
    add_grace,
    quote::{Order, account_in, count_use, needs_no_fee, no_account, renewal_obstacle},
    token::unspend,
};
use crate::{
    event::{Event, EventKey, Payment, Service},
    name::DomainName,
    outcome::Reply,
    refusal::{Refusal, Stop},
    rule::{Act, Rule},
    tables::GIVEN_BACK,
    time::{Month, Timestamp},
    tld::{self, Tld},
};
use serde::{Deserialize, Serialize};
use std::sync::Arc;
use storage::{Fault, Read};

/// The charges and refunds of a command.
#[derive(Debug, Default)]
pub(crate) struct Tab {
    lines: Vec<Line>,
    accounts: Accounts,
    /// Why something can't be bought.
    obstacle: Option<Refusal>,
    /// The discount of the command's token.
    pub(super) discount: Option<Discount>,
    /// Above this sum, the client must state its fee.
    fee_over: Option<i64>,
    /// Whether the zone tells balances in its replies; `None`: no price was looked up.
    fee_balance: Option<bool>,
}

#[derive(Debug)]
struct Line {
    how: How,
    entry: Entry,
    grace_days: u16,
    is_standard: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum How {
    Charge,
    /// Charged at a price that was agreed earlier.
    Agreed,
    /// Only reserved.
    Hold,
    /// No longer reserved.
    Release,
    Refund,
}

/// A service that a registrar buys.
pub(crate) struct Bought<'a> {
    pub zone: &'a Tld,
    pub class: Option<&'a str>,
    pub registrar: u64,
    pub what: Service,
    pub years: u8,
    /// For how many days a delete refunds it.
    pub grace_days: u16,
    /// The time that it adds to a registration.
    pub period: Option<(Timestamp, Timestamp)>,
    /// The price agreed when the transfer was requested; `Some(None)`: it was free.
    pub agreed: Option<Option<Quote>>,
}

/// A service that is refunded.
pub(crate) struct Returned<'a> {
    pub zone: &'a Tld,
    pub class: Option<&'a str>,
    pub payment: Payment,
    pub charge: EventKey,
    /// What was paid and not refunded yet; `None`: it was free.
    pub back: Option<Money>,
    /// The end of its grace period.
    pub until: Timestamp,
}

/// The position of the charge, and what a delete refunds.
pub(crate) struct Charged {
    pub charge: EventKey,
    pub back: Option<Money>,
}

/// The costs in a reply (RFC 8748). They are part of the outcome, so a command that is sent again gets the same reply.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Bill {
    pub currency: Currency,
    pub lines: Vec<BillLine>,
    /// Balance without reserved money, and credit limit; `None`: the zone does not report them.
    pub account: Option<(i64, i64)>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct BillLine {
    pub kind: Kind,
    /// A fee; a credit is negative.
    pub units: i64,
    /// For how many days a delete refunds it; 0: never.
    pub grace_days: u16,
    /// Whether it is charged only when the transfer is completed.
    pub is_delayed: bool,
}

impl Act<'_> {
    /// Charges a registrar if the zone has prices.
    pub(crate) fn charge(&mut self, bought: &Bought<'_>) -> Result<Charged, Fault> {
        let Bought { registrar, what, years, .. } = *bought;
        let charge = EventKey { row: self.row, n: u16::try_from(self.events.len()).unwrap_or(u16::MAX) };
        self.tell(Event::Charge(Payment { registrar, what, years }));
        let how = if bought.agreed.is_some() { How::Agreed } else { How::Charge };
        let quote = match &bought.agreed {
            Some(agreed) => agreed.clone(),
            None => self.price(bought)?,
        };
        let Some(quote) = quote else { return Ok(Charged { charge, back: None }) };
        let money = quote.money;
        self.put_on_tab(how, bought, quote, Some(charge));
        if what == Service::Create {
            self.charge_early_access(bought, money);
        }
        Ok(Charged { charge, back: (bought.grace_days > 0).then_some(money) })
    }

    /// Reserves the price of a transfer until the transfer is answered.
    pub(crate) fn hold(&mut self, bought: &Bought<'_>) -> Result<Option<Quote>, Fault> {
        let Some(quote) = self.price(bought)? else { return Ok(None) };
        self.put_on_tab(How::Hold, bought, quote.clone(), None);
        Ok(Some(quote))
    }

    /// Checks that a registrar that gets a name for free can pay for its renewals. Otherwise the name could neither be
    /// renewed nor expire, and would stay in the zone for ever.
    pub(crate) fn must_sell_renewals(
        &mut self,
        zone: &Tld,
        class: Option<&str>,
        registrar: u64,
    ) -> Result<(), Fault> {
        if let Some(no) = renewal_obstacle(self, zone, class, registrar, self.at)? {
            self.tab.obstacle.get_or_insert(no);
        }
        Ok(())
    }

    /// Releases the money reserved for a transfer.
    pub(crate) fn release(&mut self, registrar: u64, held: Money) {
        let entry = entry(registrar, Kind::Transfer, Money { units: -held.units, ..held });
        self.tab.lines.push(Line { how: How::Release, entry, grace_days: 0, is_standard: true });
    }

    /// Gives back the use of a promotion or a token when a transfer fails. Otherwise two registrars could use up a
    /// promotion without paying anything, and a registrar would lose its token to a rejection.
    pub(crate) fn free_place(&mut self, zone: &Tld, registrar: u64, held: &Quote) -> Result<(), Fault> {
        match (&held.by, held.token) {
            (PricedBy::Promotion(name), _) => count_use(self, zone, name, registrar, -1),
            (_, Some(token)) => unspend(self, token),
            _ => Ok(()),
        }
    }

    /// Refunds what was paid to the registrar that paid it, whatever today's price is.
    pub(crate) fn refund(&mut self, returned: &Returned<'_>) -> Result<(), Fault> {
        let Returned { payment, charge, .. } = *returned;
        self.tell(Event::Refund { charge, payment });
        let Some(back) = returned.back else { return Ok(()) };
        give_back(self, charge, back.units)?;
        let entry = Entry {
            zone: returned.zone.id,
            years: payment.years,
            class: returned.class.map(Into::into),
            charge: Some(charge),
            ..entry(payment.registrar, payment.what.into(), back)
        };
        if payment.what == Service::Create {
            add_grace::note(self, &entry, returned.until)?;
        }
        self.tab.lines.push(Line { how: How::Refund, entry, grace_days: 0, is_standard: true });
        Ok(())
    }

    /// Adds a charge that no purchase caused.
    pub(super) fn charge_again(&mut self, entry: Entry) {
        self.tab.lines.push(Line { how: How::Agreed, entry, grace_days: 0, is_standard: true });
    }

    /// `None`: the zone has no prices, or the registrar can't buy, and the reason was noted.
    fn price(&mut self, bought: &Bought<'_>) -> Result<Option<Quote>, Fault> {
        let policy = &bought.zone.policy;
        let Some(first) = policy.currencies.first() else { return Ok(None) };
        let account = account_in(self, policy, bought.registrar)?;
        let is_time = *self.by == crate::Actor::System;
        let currency = match account {
            Some((currency, stored)) => {
                if self.by.registrar() == Some(bought.registrar) {
                    self.tab.accounts.keep(Party::Registrar(bought.registrar), currency, stored);
                }
                currency
            }
            // a missing account must not cost anybody a name
            None if is_time || self.terms.is_gift => *first,
            None => {
                self.tab.obstacle.get_or_insert(no_account(policy));
                return Ok(None);
            }
        };
        let discount = self.tab.discount.clone();
        let order = Order {
            zone: bought.zone,
            class: bought.class.unwrap_or(STANDARD),
            registrar: bought.registrar,
            what: bought.what,
            years: bought.years,
            at: self.at,
            phase: None,
            discount: discount.as_ref(),
        };
        self.tab.fee_over = policy.fee_over.get(currency);
        self.tab.fee_balance = Some(policy.fee_balance);
        match order.quote_in(self, currency) {
            Ok(quote) if self.terms.is_gift => {
                let money = Money { units: 0, currency };
                Ok(Some(Quote { money, by: PricedBy::Gift, ..quote }))
            }
            Ok(quote) => {
                if let PricedBy::Promotion(name) = &quote.by {
                    count_use(self, bought.zone, name, bought.registrar, 1)?;
                }
                Ok(Some(Quote { token: self.terms.token, ..quote }))
            }
            Err(Stop::Refused(no)) => {
                self.tab.obstacle.get_or_insert(no);
                Ok(None)
            }
            Err(Stop::Fault(fault)) => Err(fault),
            Err(Stop::Superseded | Stop::Due(_)) => Ok(None),
        }
    }

    fn put_on_tab(&mut self, how: How, bought: &Bought<'_>, quote: Quote, charge: Option<EventKey>) {
        let money = Money { units: -quote.money.units, ..quote.money };
        let entry = Entry {
            zone: bought.zone.id,
            years: bought.years,
            class: bought.class.map(Into::into),
            charge,
            period: bought.period,
            list: quote.list,
            by: quote.by,
            ..entry(bought.registrar, bought.what.into(), money)
        };
        let (grace_days, is_standard) = (bought.grace_days, quote.is_standard);
        self.tab.lines.push(Line { how, entry, grace_days, is_standard });
    }

    /// The early access fee: it comes on top of the price, and is never discounted or refunded.
    fn charge_early_access(&mut self, bought: &Bought<'_>, price: Money) {
        let early = bought.zone.policy.early_access.as_ref();
        let Some(fee) = early.and_then(|early| early.fee(price.currency, self.at)) else { return };
        let units = if self.terms.is_gift { 0 } else { -fee };
        let entry = Entry {
            zone: bought.zone.id,
            list: fee,
            ..entry(bought.registrar, Kind::EarlyAccess, Money { units, ..price })
        };
        self.tab.lines.push(Line { how: How::Charge, entry, grace_days: 0, is_standard: false });
    }
}

/// An entry with only its basic fields set.
pub(super) fn entry(registrar: u64, kind: Kind, money: Money) -> Entry {
    Entry {
        registrar,
        kind,
        zone: 0,
        money,
        balance: 0,
        before: None,
        years: 0,
        class: None,
        charge: None,
        period: None,
        list: 0,
        by: PricedBy::Nothing,
        reference: "".into(),
        month: Month::default(),
    }
}

/// Records how much of a charge was refunded, by a delete or by hand.
pub(super) fn give_back(act: &mut Act<'_>, charge: EventKey, units: i64) -> Result<(), Fault> {
    let key = (charge.row.0, charge.row.1, charge.n);
    let units = units.unsigned_abs();
    match act.get(&GIVEN_BACK, &key)? {
        Some(old) => act.replace(&GIVEN_BACK, &key, &old, &(old + units)),
        None => act.insert(&GIVEN_BACK, &key, &units),
    }
}

impl Tab {
    /// What the actor itself buys with this command.
    fn bought(&self, buyer: u64) -> impl Iterator<Item = &Line> {
        let asks = |line: &&Line| matches!(line.how, How::Charge | How::Hold);
        self.lines.iter().filter(move |line| line.entry.registrar == buyer).filter(asks)
    }

    /// Checks that everything is for sale, then the client's fee, then the funds.
    fn must_be_paid(&mut self, act: &Act<'_>, name: &dyn Fn() -> String) -> Result<(), Stop> {
        if let Some(no) = self.obstacle.take() {
            return Err(no.into());
        }
        let Some(buyer) = act.by.registrar() else { return Ok(()) };
        let Some(currency) = self.bought(buyer).next().map(|line| line.entry.money.currency) else {
            return Ok(());
        };
        let units = -self.bought(buyer).map(|line| line.entry.money.units).sum::<i64>();
        let total = Money { units, currency };
        let is_dear = self.bought(buyer).any(|line| !line.is_standard)
            || self.fee_over.is_some_and(|most| units > most);
        match &act.terms.fee {
            None if is_dear && !needs_no_fee(act, units)? => {
                return Err(Refusal::FeeRequired { name: name(), total }.into());
            }
            None => {}
            Some(fee) => {
                if let Some(offered) = fee.currency.as_deref().filter(|offered| *offered != currency.as_str())
                {
                    return Err(Refusal::FeeCurrency { given: offered.into(), currency }.into());
                }
                let offered = || fee.amount.to_string();
                match fee.amount.units_of(currency) {
                    None => return Err(Refusal::FeeFraction { given: offered(), currency }.into()),
                    Some(most) if most < units => {
                        return Err(Refusal::FeeTooLow { given: offered(), total }.into());
                    }
                    Some(_) => {}
                }
            }
        }
        let available = self.accounts.of(act, Party::Registrar(buyer), currency)?.available();
        if units > 0 && units > available {
            let available = Money { units: available, currency };
            return Err(Refusal::NoFunds { name: name(), available, total }.into());
        }
        Ok(())
    }

    /// Books every line. The caller writes the accounts.
    fn book(&mut self, act: &mut Act<'_>) -> Result<(), Fault> {
        let accounts = &mut self.accounts;
        for line in &self.lines {
            let Entry { registrar, kind, zone, money, .. } = line.entry;
            match line.how {
                How::Hold => {
                    accounts.of(act, Party::Registrar(registrar), money.currency)?.held -= money.units;
                }
                How::Release => {
                    accounts.of(act, Party::Registrar(registrar), money.currency)?.held += money.units;
                }
                How::Charge | How::Agreed | How::Refund => post(act, accounts, line.entry.clone())?,
            }
            if (line.how, kind) == (How::Charge, Kind::Create) && line.grace_days > 0 {
                let ends = act.at.plus_ms(i64::from(line.grace_days) * 86_400_000);
                add_grace::count(act, registrar, zone, Month::of(ends), 1)?;
            }
        }
        Ok(())
    }

    /// What the booked command cost its registrar, and what is left. `None`: the reply says nothing about money.
    fn bill(&mut self, act: &Act<'_>, rule: &dyn Rule) -> Result<Option<Bill>, Stop> {
        let Some(buyer) = act.by.registrar().filter(|_| rule.tells_fees()) else { return Ok(None) };
        // a refund goes to the account that paid, which may differ from the one that pays now
        let own = self.lines.iter().find(|line| line.entry.registrar == buyer);
        let mut currency = own.map(|line| line.entry.money.currency);
        if currency.is_none() || self.fee_balance.is_none() {
            let Some(zone) = zone_of(act, rule)? else { return Ok(None) };
            self.fee_balance = Some(zone.policy.fee_balance);
            currency = currency.or(account_in(act, &zone.policy, buyer)?.map(|(currency, _)| currency));
        }
        let Some(currency) = currency else { return Ok(None) };
        let found = self.accounts.of(act, Party::Registrar(buyer), currency)?;
        let account = (self.fee_balance == Some(true)).then_some((found.balance, found.limit));
        Ok(Some(Bill { currency, lines: self.bill_lines(buyer, currency), account }))
    }

    /// The lines in the buyer's reply: fees in their order, then credits. Lines of 0.00 are left out.
    fn bill_lines(&self, buyer: u64, currency: Currency) -> Vec<BillLine> {
        let is_for_buyer = |entry: &Entry| (entry.registrar, entry.money.currency) == (buyer, currency);
        let lines = self.lines.iter().filter(|line| is_for_buyer(&line.entry));
        let bill_line = |line: &Line| {
            let units = -line.entry.money.units;
            let is_on_bill = match line.how {
                How::Charge | How::Hold => true,
                How::Refund => units != 0,
                How::Agreed | How::Release => false,
            };
            let is_delayed = line.how == How::Hold;
            is_on_bill.then_some(BillLine {
                kind: line.entry.kind,
                units,
                grace_days: line.grace_days,
                is_delayed,
            })
        };
        lines.filter_map(bill_line).collect()
    }
}

/// The zone of a command's name. `None` if no zone at all has prices.
fn zone_of(act: &Act<'_>, rule: &dyn Rule) -> Result<Option<Arc<Tld>>, Stop> {
    if !tld::has_prices(act)? {
        return Ok(None);
    }
    DomainName::parse(&rule.object()).ok().map(|name| tld::of(act, &name)).transpose()
}

/// Moves the amount of an entry between the accounts, and records the entry.
pub(super) fn post(act: &mut Act<'_>, accounts: &mut Accounts, mut entry: Entry) -> Result<(), Fault> {
    let currency = entry.money.currency;
    let n = u16::try_from(act.events.len()).unwrap_or(u16::MAX);
    let account = accounts.of(act, Party::Registrar(entry.registrar), currency)?;
    account.balance += entry.money.units;
    account.entries += 1;
    (entry.balance, entry.before) = (account.balance, account.last.replace(EventKey { row: act.row, n }));
    if entry.kind.is_invoiced() {
        entry.month = account.add_to_month(Month::of(act.at), entry.money.units);
    }
    accounts.of(act, entry.other(), currency)?.balance -= entry.money.units;
    act.tell(Event::Entry(Box::new(entry)));
    Ok(())
}

/// Runs at the end of every command: takes the payment, or refuses the command. The reply tells a registrar what the
/// command cost and what is left.
pub(crate) fn settle(act: &mut Act<'_>, rule: &dyn Rule, reply: Reply) -> Result<Reply, Stop> {
    let mut tab = std::mem::take(&mut act.tab);
    tab.must_be_paid(act, &|| rule.object())?;
    tab.book(act)?;
    let bill = tab.bill(act, rule)?;
    tab.accounts.write(act)?;
    Ok(match bill {
        Some(bill) => Reply::Billed { reply: Box::new(reply), bill: Box::new(bill) },
        None => reply,
    })
}

/// The same for steps with a deadline. These are always booked.
pub(crate) fn settle_due(act: &mut Act<'_>) -> Result<(), Stop> {
    let mut tab = std::mem::take(&mut act.tab);
    tab.must_be_paid(act, &String::new)?;
    tab.book(act)?;
    Ok(tab.accounts.write(act)?)
}

/// Refuses what [`settle`] would refuse, but saves the work of booking. Only for drafts that are dropped.
pub(crate) fn check_payment(act: &mut Act<'_>, rule: &dyn Rule, reply: Reply) -> Result<Reply, Stop> {
    if act.terms.is_gift {
        // its entries decide whether it needs a second person
        return settle(act, rule, reply);
    }
    std::mem::take(&mut act.tab).must_be_paid(act, &|| rule.object())?;
    Ok(reply)
}

//! What a command would cost (RFC 8748 section 3.9), for fee checks and for showing prices.

use super::{
    Bill, BillLine, Currency, Kind, Money, OPEN, Order, STANDARD, TokenHash, Use, account_in, phase_at,
    quote::no_account,
};
use crate::{
    domain::{self, Domain, Period, check::candidate, transfer},
    event::Service,
    refusal::{About, Refusal, Stop},
    tables::TOKEN,
    time::Timestamp,
    tld::{self, Mark, MarkKind, Policy, Tld},
};
use storage::{Read, View};

/// A command whose price is requested.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Command {
    Create,
    Renew,
    Transfer,
    Restore,
    Delete,
    Update,
    /// A command that does not exist.
    Custom,
}

/// One price request.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Ask {
    pub command: Command,
    pub period: Option<Period>,
    /// The launch phase whose prices are requested; `None`: the present one.
    pub phase: Option<String>,
}

/// Who asks, and for which currency and token.
#[derive(Clone, Copy, Debug)]
pub struct Asker<'a> {
    pub registrar: u64,
    /// The code of the currency that it wants prices in.
    pub currency: Option<&'a str>,
    pub token: Option<TokenHash>,
}

/// The prices of a name.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct NamePrices {
    pub currency: Option<Currency>,
    pub class: Option<String>,
    pub answers: Vec<Answer>,
    /// Why there are no prices.
    pub reason: Option<String>,
}

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Answer {
    pub years: Option<u8>,
    /// The launch phase, if any.
    pub phase: Option<String>,
    /// Fees, or credits.
    pub lines: Vec<BillLine>,
    /// Whether it is the price of an ordinary name.
    pub is_standard: bool,
    /// Why there is no price.
    pub reason: Option<String>,
}

impl NamePrices {
    /// Whether every request got a price.
    pub fn is_complete(&self) -> bool {
        self.reason.is_none() && self.answers.iter().all(|answer| answer.reason.is_none())
    }
}

/// A name, with everything that its price depends on.
struct Ware<'a> {
    zone: &'a Tld,
    label: &'a str,
    domain: Option<&'a Domain>,
    mark: Option<&'a Mark>,
    class: &'a str,
    currency: Currency,
    asker: &'a Asker<'a>,
    at: Timestamp,
}

/// What commands would cost for a name.
///
/// # Errors
/// The requested phase is over or was never planned; a storage fault.
pub fn ask(view: &View, asker: &Asker<'_>, text: &str, asks: &[Ask]) -> Result<NamePrices, Stop> {
    let at = Timestamp(view.header().state_time);
    let nothing = |reason: String| Ok(NamePrices { reason: Some(reason), ..NamePrices::default() });
    let found = match candidate(view, text) {
        Ok(found) => found,
        Err(Stop::Refused(no)) => return nothing(no.to_string()),
        Err(stop) => return Err(stop),
    };
    let domain = domain::settled(view, &found.name)?;
    let mark = tld::mark_of(view, &found.tld, &found.name)?;
    let class = match &domain {
        Some(domain) => domain.class.as_deref(),
        None => mark.as_ref().and_then(|mark| mark.class.as_deref()),
    };
    let policy = &found.tld.policy;
    if !policy.is_priced() {
        return nothing("nothing costs anything in this zone".into());
    }
    let Some((currency, _)) = account_in(view, policy, asker.registrar)? else {
        let (currency, reason) = (policy.currencies.first().copied(), Some(no_account(policy).to_string()));
        return Ok(NamePrices { currency, reason, ..NamePrices::default() });
    };
    if asker.currency.is_some_and(|wanted| wanted != currency.as_str()) {
        let reason = Some(format!("priced in {currency}"));
        return Ok(NamePrices { currency: Some(currency), reason, ..NamePrices::default() });
    }
    let ware = Ware {
        zone: &found.tld,
        label: found.name.label(),
        domain: domain.as_ref(),
        mark: mark.as_ref(),
        class: class.unwrap_or(STANDARD),
        currency,
        asker,
        at,
    };
    let answers = asks.iter().map(|ask| ware.answer(view, ask)).collect::<Result<_, _>>()?;
    Ok(NamePrices { currency: Some(currency), class: Some(ware.class.into()), answers, reason: None })
}

/// The years of a pending transfer, and what it means for a registrar (RFC 8748 section 5.1.2): the fee for the gaining one,
/// and for the losing one the credit that completion would bring now. `None`: no money moves, or it is no party.
///
/// # Errors
/// The name is malformed; a storage fault.
pub fn pending_transfer(view: &View, registrar: u64, text: &str) -> Result<Option<(u8, Bill)>, Stop> {
    let name = About::Object.name(text)?;
    let Some(domain) = domain::settled(view, &name)? else { return Ok(None) };
    let Some(transfer) = domain.pending_transfer().filter(|transfer| transfer.years > 0) else {
        return Ok(None);
    };
    let zone = tld::of(view, &name)?;
    let bill = |currency, lines| (transfer.years, Bill { currency, lines, account: None });
    if registrar == transfer.gaining {
        return Ok(domain.held.as_ref().map(|held| {
            let fee = line(Kind::Transfer, held.money, zone.policy.transfer_grace_days);
            bill(held.money.currency, vec![BillLine { is_delayed: true, ..fee }])
        }));
    }
    if registrar != transfer.losing {
        return Ok(None);
    }
    // a grace period is shorter than a year, so only one automatic renewal can be refunded
    let renewal = domain
        .open_graces(Timestamp(view.header().state_time))
        .find(|grace| grace.what == Service::AutoRenew);
    Ok(match renewal.and_then(|grace| grace.back).filter(|back| back.units > 0) {
        Some(back) => {
            Some(bill(back.currency, vec![line(Kind::AutoRenew, Money { units: -back.units, ..back }, 0)]))
        }
        None => account_in(view, &zone.policy, registrar)?.map(|(currency, _)| bill(currency, Vec::new())),
    })
}

/// The instant and the phase whose prices are requested.
fn market(
    policy: &Policy,
    wanted: Option<&str>,
    now: Timestamp,
) -> Result<(Timestamp, Option<String>), Refusal> {
    let Some(wanted) = wanted else {
        return Ok((now, phase_at(&policy.phases, now).map(|phase| phase.phase.to_string())));
    };
    if wanted == OPEN {
        let mut opens = now;
        while let Some(phase) = phase_at(&policy.phases, opens).filter(|phase| *phase.phase != *OPEN) {
            opens = phase.until;
        }
        return Ok((opens, Some(wanted.into())));
    }
    let known = policy.phases.iter().find(|phase| *phase.phase == *wanted && now < phase.until);
    let phase = known.ok_or_else(|| Refusal::PhaseUnknown { phase: wanted.into() })?;
    Ok((now.max(phase.from), Some(wanted.into())))
}

impl Ware<'_> {
    fn answer(&self, view: &View, ask: &Ask) -> Result<Answer, Stop> {
        let policy = &self.zone.policy;
        let (at, phase) = market(policy, ask.phase.as_deref(), self.at)?;
        let answer = match ask.command {
            Command::Create => self.create(view, ask, at, phase.as_deref())?,
            Command::Renew => self.priced(
                view,
                Service::Renew,
                years(view, ask.period, 1, policy.max_years)?,
                at,
                phase.as_deref(),
            )?,
            Command::Transfer => match told(transfer::years(view, ask.period, policy))? {
                Ok(0) => Answer::default(),
                years => self.priced(view, Service::Transfer, years, at, phase.as_deref())?,
            },
            Command::Restore => self.restore(view, at, phase.as_deref())?,
            Command::Delete => self.delete(),
            Command::Update => Answer { is_standard: true, ..Answer::default() },
            Command::Custom => refused("there is no such command"),
        };
        Ok(Answer { phase, ..answer })
    }

    fn priced(
        &self,
        view: &View,
        what: Service,
        years: Years,
        at: Timestamp,
        phase: Option<&str>,
    ) -> Result<Answer, Stop> {
        let years = match years {
            Ok(years) => years,
            Err(reason) => return Ok(refused(&reason)),
        };
        let token = match (self.asker.token, what) {
            (Some(token), Service::Create | Service::Transfer) => {
                // a reservation has no effect on a registered name
                let is_reserved = what == Service::Create
                    && self.mark.is_some_and(|mark| mark.kind == Some(MarkKind::Token));
                let wanted = Use {
                    zone: self.zone,
                    label: self.label,
                    class: self.class,
                    is_reserved,
                    what,
                    registrar: self.asker.registrar,
                    at: self.at,
                };
                match wanted.judge(view, token) {
                    Ok(token) => Some(token),
                    // a token for the create says nothing about a later transfer
                    Err(Stop::Refused(_))
                        if what == Service::Transfer
                            && view
                                .get(&TOKEN, &token.0)?
                                .is_some_and(|token| !token.terms.is_for_transfer) =>
                    {
                        None
                    }
                    Err(Stop::Refused(no)) => {
                        return Ok(Answer { years: Some(years), ..refused(&no.to_string()) });
                    }
                    Err(stop) => return Err(stop),
                }
            }
            _ => None,
        };
        let order = Order {
            zone: self.zone,
            class: self.class,
            registrar: self.asker.registrar,
            what,
            years,
            at,
            phase,
            discount: token.as_ref().and_then(|token| token.terms.discount.as_ref()),
        };
        let period = Some(years).filter(|years| *years > 0);
        match order.quote_in(view, self.currency) {
            Ok(quote) => {
                let policy = &self.zone.policy;
                let grace_days = match what {
                    Service::Create => policy.add_grace_days,
                    Service::Renew => policy.renew_grace_days,
                    Service::AutoRenew => policy.auto_renew_grace_days,
                    Service::Transfer => policy.transfer_grace_days,
                    Service::Restore => 0,
                };
                let lines = vec![line(what.into(), quote.money, grace_days)];
                Ok(Answer { years: period, lines, is_standard: quote.is_standard, ..Answer::default() })
            }
            Err(Stop::Refused(no)) => Ok(Answer { years: period, ..refused(&no.to_string()) }),
            Err(stop) => Err(stop),
        }
    }

    fn create(&self, view: &View, ask: &Ask, at: Timestamp, phase: Option<&str>) -> Result<Answer, Stop> {
        let (least, most) = self.zone.policy.create_years;
        let years = years(view, ask.period, least.max(1), u8::MAX)?;
        let taken = match self.mark.and_then(|mark| mark.kind) {
            Some(MarkKind::Blocked) => Some("blocked"),
            Some(MarkKind::Reserved) => Some("reserved"),
            Some(MarkKind::Token) if self.asker.token.is_none() => Some("reserved"),
            _ => None,
        };
        if let (Some(reason), Ok(years)) = (taken, &years) {
            return Ok(Answer { years: Some(*years), ..refused(reason) });
        }
        let years = years.and_then(|years| {
            let sold = (least..=most).contains(&years);
            if sold { Ok(years) } else { Err(format!("sold for {least} to {most} years")) }
        });
        let mut answer = self.priced(view, Service::Create, years, at, phase)?;
        let early = self.zone.policy.early_access.as_ref().and_then(|early| early.fee(self.currency, at));
        if let Some(units) = early.filter(|_| answer.reason.is_none()) {
            answer.lines.push(line(Kind::EarlyAccess, Money { units, currency: self.currency }, 0));
            answer.is_standard = false;
        }
        Ok(answer)
    }

    /// If the name has expired, this includes the years that the restore buys.
    fn restore(&self, view: &View, at: Timestamp, phase: Option<&str>) -> Result<Answer, Stop> {
        let mut answer = self.priced(view, Service::Restore, Ok(0), at, phase)?;
        let missing = self.domain.map_or(0, |domain| domain.years_missing(self.at));
        if missing > 0 && answer.reason.is_none() {
            let years = self.priced(view, Service::Renew, Ok(missing), at, phase)?;
            let lines = years.lines.into_iter().map(|line| BillLine { grace_days: 0, ..line });
            answer.lines.extend(lines);
            answer.reason = years.reason;
            answer.is_standard &= years.is_standard;
        }
        Ok(answer)
    }

    /// What the sponsor would get back now. Other registrars don't learn what it paid.
    fn delete(&self) -> Answer {
        let own = self.domain.filter(|domain| domain.sponsor == self.asker.registrar);
        let graces = own.into_iter().flat_map(|domain| domain.open_graces(self.at).rev());
        let lines = graces.filter_map(|grace| {
            let back = grace.back.filter(|back| back.units > 0 && back.currency == self.currency)?;
            Some(line(grace.what.into(), Money { units: -back.units, ..back }, 0))
        });
        Answer { lines: lines.collect(), is_standard: true, ..Answer::default() }
    }
}

fn line(kind: Kind, money: Money, grace_days: u16) -> BillLine {
    BillLine { kind, units: money.units, grace_days, is_delayed: false }
}

fn refused(reason: &str) -> Answer {
    Answer { reason: Some(reason.into()), ..Answer::default() }
}

/// The years of a request, or why there is no price for its period.
type Years = Result<u8, String>;

fn years(view: &View, period: Option<Period>, usual: u8, most: u8) -> Result<Years, Stop> {
    let Some(period) = period else { return Ok(Ok(usual)) };
    let at_most = |number| u8::try_from(number).ok().filter(|years| *years <= most);
    let years = told(period.years(view))?;
    Ok(years.and_then(|number| at_most(number).ok_or_else(|| format!("too many years: {most} at most"))))
}

/// Turns the refusal of a period into the reason for a missing price.
fn told<T>(years: Result<T, Stop>) -> Result<Result<T, String>, Stop> {
    match years {
        Ok(years) => Ok(Ok(years)),
        Err(Stop::Refused(Refusal::TransferPeriod { most, .. })) => {
            Ok(Err(format!("too many years: {most} at most")))
        }
        Err(Stop::Refused(_)) => Ok(Err("periods are whole years".into())),
        Err(stop) => Err(stop),
    }
}

//! What a command would cost (RFC 8748 section 3.9), for fee checks and for showing prices.

use super::quote::no_account;
use crate::{
    DomainName, RegistrarId,
    billing::{
        Currency, FeeData, FeeLine, LedgerEntryKind, Money, OPEN, Order, STANDARD, TokenHash, TokenUse,
        account_in, phase_at,
    },
    domain,
    domain::{Domain, Period, check::parse_registrable, transfer},
    engine::{
        event::BillableService,
        refusal::{CommandField, Refusal, RuleError},
        tables::TOKEN,
    },
    tld,
    tld::{LabelEntry, Policy, ReservationType, Tld, TransferCost},
    types::time::Timestamp,
};
use storage::{Read, View};

/// A command whose price is requested.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum FeeCommand {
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
pub struct FeeQuery {
    pub command: FeeCommand,
    pub period: Option<Period>,
    /// The launch phase whose prices are requested; `None`: the present one.
    pub phase: Option<String>,
}

/// The registrar that checks fees, with its currency and token.
#[derive(Clone, Copy, Debug)]
pub struct FeeClient<'a> {
    pub registrar: RegistrarId,
    /// The code of the currency that it wants prices in.
    pub currency: Option<&'a str>,
    pub token: Option<TokenHash>,
}

/// The prices of a name.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct DomainFees {
    pub currency: Option<Currency>,
    pub class: Option<String>,
    pub fees: Vec<CommandFee>,
    /// Why there are no prices.
    pub reason: Option<String>,
}

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct CommandFee {
    pub years: Option<u8>,
    /// The launch phase, if any.
    pub phase: Option<String>,
    /// Fees, or credits.
    pub lines: Vec<FeeLine>,
    /// Whether it is the price of an ordinary name.
    pub is_standard: bool,
    /// Why there is no price.
    pub reason: Option<String>,
}

impl DomainFees {
    /// Whether every request got a price.
    pub fn is_complete(&self) -> bool {
        self.reason.is_none() && self.fees.iter().all(|fee| fee.reason.is_none())
    }
}

/// A name, with everything that its price depends on.
struct PricedDomain<'a> {
    tld: &'a Tld,
    name: &'a DomainName,
    domain: Option<&'a Domain>,
    label_entry: Option<&'a LabelEntry>,
    class: &'a str,
    currency: Currency,
    client: &'a FeeClient<'a>,
    at: Timestamp,
}

/// What commands would cost for a name.
///
/// # Errors
/// The requested phase is over or was never planned.
pub fn check_fees(
    view: &View,
    client: &FeeClient<'_>,
    text: &str,
    queries: &[FeeQuery],
) -> Result<DomainFees, RuleError> {
    let at = Timestamp(view.header().state_time);
    let nothing = |reason: String| Ok(DomainFees { reason: Some(reason), ..DomainFees::default() });
    let found = match parse_registrable(view, text) {
        Ok(found) => found,
        Err(RuleError::Refused(no)) => return nothing(no.to_string()),
        Err(stop) => return Err(stop),
    };

    // A registered domain has its own price class. The label's entry counts only while the name is free.
    let domain = domain::find_effective(view, &found.name)?;
    let label_entry = tld::label_entry(view, &found.tld, &found.name)?;
    let class = match &domain {
        Some(domain) => domain.class.as_deref(),
        None => label_entry.as_ref().and_then(|label_entry| label_entry.class.as_deref()),
    };

    let policy = &found.tld.policy;
    if !policy.is_priced() {
        return nothing("this TLD has no fees".into());
    }
    let Some((currency, _)) = account_in(view, policy, client.registrar)? else {
        let currency = policy.currencies.first().copied();
        let reason = Some(no_account(policy).to_string());
        return Ok(DomainFees { currency, reason, ..DomainFees::default() });
    };
    if client.currency.is_some_and(|requested| requested != currency.as_str()) {
        let reason = Some(format!("priced in {currency}"));
        return Ok(DomainFees { currency: Some(currency), reason, ..DomainFees::default() });
    }

    let priced = PricedDomain {
        tld: &found.tld,
        name: &found.name,
        domain: domain.as_ref(),
        label_entry: label_entry.as_ref(),
        class: class.unwrap_or(STANDARD),
        currency,
        client,
        at,
    };
    let fees = queries.iter().map(|query| priced.fee(view, query)).collect::<Result<_, _>>()?;
    Ok(DomainFees { currency: Some(currency), class: Some(priced.class.into()), fees, reason: None })
}

/// The years of a pending transfer, and what it means for a registrar (RFC 8748 section 5.1.2): the fee for the gaining one,
/// and for the losing one the credit that completion at the deadline brings. `None`: no money moves, or it is no party.
///
/// # Errors
/// The name is malformed.
pub fn pending_transfer(
    view: &View,
    registrar: RegistrarId,
    text: &str,
) -> Result<Option<(u8, FeeData)>, RuleError> {
    let name = CommandField::Object.parse_name(text)?;
    let Some(domain) = domain::find_effective(view, &name)? else { return Ok(None) };
    let Some(transfer) =
        domain.pending_transfer().filter(|it| it.years > 0 || domain.transfer_quote.is_some())
    else {
        return Ok(None);
    };

    let tld = tld::for_domain(view, &name)?;
    let bill = |currency, lines| (transfer.years, FeeData { currency, lines, account: None });
    if registrar == transfer.gaining {
        return Ok(domain.transfer_quote.as_ref().map(|held| {
            let grace_days = if transfer.years > 0 { tld.policy.transfer_grace_days } else { 0 };
            let fee = line(LedgerEntryKind::Transfer, held.money, grace_days);
            bill(held.money.currency, vec![FeeLine { is_delayed: true, ..fee }])
        }));
    }

    if registrar != transfer.losing || transfer.years == 0 {
        return Ok(None);
    }

    // The grace period of a late renewal can overlap that of the next one.
    let renewals =
        domain.open_graces(transfer.action).filter(|grace| grace.service == BillableService::AutoRenew);
    let credit = renewals.filter_map(|grace| grace.refundable).reduce(|sum, more| {
        if more.currency == sum.currency { Money { units: sum.units + more.units, ..sum } } else { sum }
    });
    Ok(match credit.filter(|refundable| refundable.units > 0) {
        Some(refundable) => Some(bill(
            refundable.currency,
            vec![line(LedgerEntryKind::AutoRenew, Money { units: -refundable.units, ..refundable }, 0)],
        )),
        None => account_in(view, &tld.policy, registrar)?.map(|(currency, _)| bill(currency, Vec::new())),
    })
}

/// The instant and the phase whose prices are requested.
fn resolve_phase(
    policy: &Policy,
    requested: Option<&str>,
    now: Timestamp,
) -> Result<(Timestamp, Option<String>), Refusal> {
    let Some(requested) = requested else {
        return Ok((now, phase_at(&policy.phases, now).map(|phase| phase.phase.to_string())));
    };
    if requested == OPEN {
        let launched = policy.general_availability(false);
        let is_open = phase_at(&policy.phases, now).is_some_and(|phase| *phase.phase == *OPEN);
        let mut opens = launched.filter(|_| !is_open).map_or(now, |launched| launched.max(now));
        while let Some(phase) = phase_at(&policy.phases, opens).filter(|phase| *phase.phase != *OPEN) {
            opens = phase.until;
        }
        return Ok((opens, Some(requested.into())));
    }
    let known = policy.phases.iter().find(|phase| *phase.phase == *requested && now < phase.until);
    let phase = known.ok_or_else(|| Refusal::PhaseUnknown { phase: requested.into() })?;
    Ok((now.max(phase.from), Some(requested.into())))
}

impl PricedDomain<'_> {
    fn fee(&self, view: &View, query: &FeeQuery) -> Result<CommandFee, RuleError> {
        let policy = &self.tld.policy;
        let (at, phase) = resolve_phase(policy, query.phase.as_deref(), self.at)?;
        let fee = match query.command {
            FeeCommand::Create => self.create(view, query, at, phase.as_deref())?,
            FeeCommand::Renew => self.priced(
                view,
                BillableService::Renew,
                years(view, query.period, 1, policy.max_years)?,
                at,
                phase.as_deref(),
            )?,
            FeeCommand::Transfer => match refusal_as_reason(transfer::years(view, query.period, policy))? {
                Ok(_) if self.domain.is_some_and(|it| it.is_transferable_in_redemption(policy)) => {
                    self.restore(view, at, phase.as_deref())?
                }
                Ok(years) if policy.transfer_cost(years) == TransferCost::Free => CommandFee::default(),
                years => self.priced(view, BillableService::Transfer, years, at, phase.as_deref())?,
            },
            FeeCommand::Restore => self.restore(view, at, phase.as_deref())?,
            FeeCommand::Delete => self.delete(),
            FeeCommand::Update => CommandFee { is_standard: true, ..CommandFee::default() },
            FeeCommand::Custom => refused("there is no such command"),
        };
        Ok(CommandFee { phase, ..fee })
    }

    fn priced(
        &self,
        view: &View,
        service: BillableService,
        years: Years,
        at: Timestamp,
        phase: Option<&str>,
    ) -> Result<CommandFee, RuleError> {
        let years = match years {
            Ok(years) => years,
            Err(error) => return Ok(refused(&error.to_string())),
        };
        let period = Some(years).filter(|years| *years > 0);

        let token = match (self.client.token, service) {
            (Some(token), BillableService::Create | BillableService::Transfer) => {
                // a reservation has no effect on a registered name
                let is_reserved = service == BillableService::Create
                    && self
                        .label_entry
                        .is_some_and(|label_entry| label_entry.kind == Some(ReservationType::Token));
                let requested = TokenUse {
                    tld: self.tld,
                    label: self.name.label(),
                    class: self.class,
                    is_reserved,
                    service,
                    registrar: self.client.registrar,
                    at: self.at,
                };
                match requested.validate(view, token) {
                    Ok(token) => Some(token),
                    // a token for the create says nothing about a later transfer
                    Err(RuleError::Refused(_))
                        if service == BillableService::Transfer
                            && view
                                .get(&TOKEN, &token.0)?
                                .is_some_and(|token| !token.terms.is_for_transfer) =>
                    {
                        None
                    }
                    Err(RuleError::Refused(no)) => {
                        return Ok(CommandFee { years: period, ..refused(&no.to_string()) });
                    }
                    Err(stop) => return Err(stop),
                }
            }
            _ => None,
        };

        let order = Order {
            tld: self.tld,
            class: self.class,
            registrar: self.client.registrar,
            service,
            years,
            at,
            phase,
            discount: token.as_ref().and_then(|token| token.terms.discount.as_ref()),
        };

        // A redemption period goes on after the policy has dropped it, with its price.
        let is_in_redemption =
            self.domain.is_some_and(|it| matches!(it.stage, domain::DomainStage::Redemption { .. }));
        match order.quote_in(view, self.currency) {
            Ok(quote) => {
                let policy = &self.tld.policy;
                let grace_days = match service {
                    BillableService::Create => policy.add_grace_days,
                    BillableService::Renew => policy.renew_grace_days,
                    BillableService::AutoRenew => policy.auto_renew_grace_days,
                    BillableService::Transfer if years > 0 => policy.transfer_grace_days,
                    BillableService::Transfer | BillableService::Restore => 0,
                };
                let lines = vec![line(service.into(), quote.money, grace_days)];
                Ok(CommandFee {
                    years: period,
                    lines,
                    is_standard: quote.is_standard,
                    ..CommandFee::default()
                })
            }
            Err(RuleError::Refused(_)) if is_in_redemption && order.has_optional_price(view)? => {
                Ok(CommandFee { is_standard: true, ..CommandFee::default() })
            }
            Err(RuleError::Refused(no)) => Ok(CommandFee { years: period, ..refused(&no.to_string()) }),
            Err(stop) => Err(stop),
        }
    }

    fn create(
        &self,
        view: &View,
        query: &FeeQuery,
        at: Timestamp,
        phase: Option<&str>,
    ) -> Result<CommandFee, RuleError> {
        let (min, max) = self.tld.policy.create_years;
        let years = years(view, query.period, min.max(1), u8::MAX)?;

        let taken = match self.label_entry.and_then(|label_entry| label_entry.kind) {
            Some(ReservationType::Blocked) => Some("blocked"),
            Some(ReservationType::Reserved) => Some("reserved"),
            Some(ReservationType::Token) if self.client.token.is_none() => Some("reserved"),
            _ => None,
        };
        if let (Some(reason), Ok(years)) = (taken, &years) {
            return Ok(CommandFee { years: Some(*years), ..refused(reason) });
        }

        let years = years.and_then(|years| {
            let sold = (min..=max).contains(&years);
            if sold { Ok(years) } else { Err(PeriodError::NotSold { min, max }) }
        });
        let mut fee = self.priced(view, BillableService::Create, years, at, phase)?;

        if fee.reason.is_some() {
            return Ok(fee);
        }

        // Whoever waits for a deleted name must know what to state at its release.
        let drop_fee = match self.domain.filter(|domain| domain.stage.is_deleted()) {
            Some(deleted) => domain::releases::drop_fee_at_release(view, self.tld, self.name, deleted, at)?,
            None => domain::drop_fee(view, self.tld, self.name, at)?,
        };
        let falling = [
            (LedgerEntryKind::EarlyAccess, self.tld.policy.early_access.as_ref()),
            (LedgerEntryKind::DropFee, drop_fee.as_ref()),
        ];
        for (kind, steps) in falling {
            if let Some(units) = steps.and_then(|steps| steps.fee(self.currency, at)) {
                fee.lines.push(line(kind, Money { units, currency: self.currency }, 0));
                fee.is_standard = false;
            }
        }
        Ok(fee)
    }

    /// If the name has expired, this includes the years that the restore buys.
    fn restore(&self, view: &View, at: Timestamp, phase: Option<&str>) -> Result<CommandFee, RuleError> {
        let mut fee = self.priced(view, BillableService::Restore, Ok(0), at, phase)?;
        let missing = self.domain.map_or(0, |domain| domain.years_missing(self.at));
        if missing > 0 && fee.reason.is_none() {
            let years = self.priced(view, BillableService::Renew, Ok(missing), at, phase)?;
            let lines = years.lines.into_iter().map(|line| FeeLine { grace_days: 0, ..line });
            fee.lines.extend(lines);
            fee.reason = years.reason;
            fee.is_standard &= years.is_standard;
        }
        Ok(fee)
    }

    /// What the sponsor would get back now. Other registrars don't learn what it paid.
    fn delete(&self) -> CommandFee {
        let sponsored = self.domain.filter(|domain| domain.sponsor == self.client.registrar);
        let graces = sponsored.into_iter().flat_map(|domain| domain.open_graces(self.at).rev());
        let lines = graces.filter_map(|grace| {
            let refundable = grace
                .refundable
                .filter(|refundable| refundable.units > 0 && refundable.currency == self.currency)?;
            Some(line(grace.service.into(), Money { units: -refundable.units, ..refundable }, 0))
        });
        CommandFee { lines: lines.collect(), is_standard: true, ..CommandFee::default() }
    }
}

fn line(kind: LedgerEntryKind, money: Money, grace_days: u16) -> FeeLine {
    FeeLine { kind, units: money.units, grace_days, is_delayed: false }
}

fn refused(reason: &str) -> CommandFee {
    CommandFee { reason: Some(reason.into()), ..CommandFee::default() }
}

/// Why there is no price for a period.
#[derive(Debug, thiserror::Error)]
enum PeriodError {
    #[error("too many years: {0} at most")]
    TooLong(u8),
    #[error("periods are whole years")]
    NotWholeYears,
    #[error("sold for {min} to {max} years")]
    NotSold { min: u8, max: u8 },
}

type Years = Result<u8, PeriodError>;

fn years(view: &View, period: Option<Period>, default: u8, max: u8) -> Result<Years, RuleError> {
    let Some(period) = period else { return Ok(Ok(default)) };
    let at_most = |number| u8::try_from(number).ok().filter(|years| *years <= max);
    let years = refusal_as_reason(period.years(view))?;
    Ok(years.and_then(|number| at_most(number).ok_or(PeriodError::TooLong(max))))
}

/// Turns the refusal of a period into the reason for a missing price.
fn refusal_as_reason<T>(years: Result<T, RuleError>) -> Result<Result<T, PeriodError>, RuleError> {
    match years {
        Ok(years) => Ok(Ok(years)),
        Err(RuleError::Refused(Refusal::TransferPeriod { max, .. })) => Ok(Err(PeriodError::TooLong(max))),
        Err(RuleError::Refused(_)) => Ok(Err(PeriodError::NotWholeYears)),
        Err(stop) => Err(stop),
    }
}

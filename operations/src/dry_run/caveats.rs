//! What a command overrides or leaves undone, although its author may not expect that. The panel translates each caveat.

use super::repeated_entries;
use crate::{
    ApiError,
    billing::KnownPayment,
    registrar::{CurrencySwitch, DomainsAtRisk, at_risk, currency_switch},
    tld::{inner, release_warnings},
};
use ipnet::IpNet;
use registry::{
    Command, DomainName, Refusal, Timestamp, Usage,
    auth::overrides::Override,
    billing::{Currency, Money},
    registrar,
};
use std::{
    collections::BTreeSet,
    fmt::{self, Display, Formatter},
};
use storage::View;

/// How many domains a sentence names.
const LISTED_MAX: usize = 20;

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Caveat {
    InnerTldsLeftOut {
        tlds: BTreeSet<DomainName>,
    },
    /// A suspension or a freeze leaves nobody but staff to renew them.
    DomainsAtRisk(DomainsAtRisk),
    /// This and the next two are about the registrar to which domains move.
    SponsorSuspended {
        registrar: String,
    },
    NotAdmitted {
        registrar: String,
        tld: DomainName,
        domains: usize,
    },
    NoAccount {
        registrar: String,
        tld: DomainName,
        currency: Currency,
        domains: usize,
    },
    /// A payment probably repeats this one.
    LikelyDuplicate(KnownPayment),
    /// A credit or a debit probably repeats this one.
    RepeatedEntry(KnownPayment),
    /// The number of a pending request that would move the same money.
    EqualRequest(u64),
    CurrencySwitch(CurrencySwitch),
    /// A move adds no year.
    StayExpired(Vec<DomainName>),
    /// Unreserving doesn't begin their drop fee again.
    MissedDropFee(Vec<DomainName>),
    Override {
        rule: Override,
        objects: BTreeSet<String>,
    },
    /// A purchase exceeds the registrar's funds.
    Shortfall {
        registrar: String,
        /// `None`: the user may not read accounts.
        amount: Option<Money>,
    },
    /// The price of an application or a transfer, which is charged later.
    FundsHeld {
        registrar: String,
        amount: Money,
    },
    ShortNotice(ShortNotice),
    /// A price class has names, but no price for a create in this currency.
    NotForSale {
        class: String,
        currency: Currency,
        /// When its prices begin. `None`: it has none.
        until: Option<Timestamp>,
    },
    /// All the domains that use the host or contact.
    ReachesDomains(BTreeSet<DomainName>),
    /// The clIDs of their sponsors, if the domains are too many to list.
    ReachesRegistrars(Vec<String>),
    /// A query rule is for more addresses than one organization usually has.
    WideNetwork(IpNet),
}

/// How a policy makes registrars pay more before the notice period is over.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ShortNotice {
    /// Holds the refusal that the change would get without a reason.
    Increase(Box<Refusal>),
    /// `fee_over` falls to this amount.
    FeeThreshold(Money),
}

impl Display for ShortNotice {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        match self {
            ShortNotice::Increase(refusal) => write!(f, "{refusal}"),
            ShortNotice::FeeThreshold(sum) => write!(f, "fee_over falls to {sum} without notice"),
        }
    }
}

pub(super) fn find(view: &View, command: &Command) -> Result<Vec<Caveat>, ApiError> {
    match command {
        Command::RegistrarSuspend(it) => at_risk::suspension_caveats(view, &it.handle),
        Command::AccountSet(_) | Command::AccountClose(_) | Command::RegistrarOnboard(_) => {
            Ok(currency_switch::caveats(view, command)?)
        }
        Command::RegistrarFreeze(it) => at_risk::suspension_caveats(view, &it.handle),
        Command::RegistrarMoveAll(it) => at_risk::move_all_caveats(view, &it.from, &it.to),
        Command::DomainMove(it) => at_risk::move_caveats(view, &it.name, &it.to),
        Command::QueryRuleAdd(_) => Ok(Vec::from_iter(wide_network(command))),
        _ => {
            let missed = release_warnings::missed_drop_fees(view, command)?;
            Ok(inner::left_out(view, command)?
                .into_iter()
                .chain(missed)
                .chain(repeated_entries::caveats(view, command)?)
                .collect())
        }
    }
}

/// For a query rule that is wider than an IPv4 /16 or an IPv6 /32.
pub(crate) fn wide_network(command: &Command) -> Option<Caveat> {
    let Command::QueryRuleAdd(add) = command else { return None };
    let network = add.rule.network;
    let usual_prefix_min = if network.addr().is_ipv4() { 16 } else { 32 };
    (network.prefix_len() < usual_prefix_min).then_some(Caveat::WideNetwork(network))
}

/// Whom a change of a host or a contact reaches. Only for staff, because it names the domains of all registrars.
pub(super) fn reach(view: &View, command: &Command) -> Result<Option<Caveat>, ApiError> {
    let Some(usage) = Usage::of_update(view, command)? else { return Ok(None) };
    if let Some(domains) = usage.domains {
        return Ok(Some(Caveat::ReachesDomains(domains)));
    }
    let mut handles = Vec::new();
    for sponsor in usage.sponsors {
        handles.push(registrar::handle_of(view, sponsor)?);
    }
    Ok(Some(Caveat::ReachesRegistrars(handles)))
}

impl Display for Caveat {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        match self {
            Caveat::InnerTldsLeftOut { tlds } => {
                let names = Vec::from_iter(tlds.iter().map(DomainName::as_str)).join(", ");
                write!(
                    f,
                    "This doesn't apply to these inner TLDs: {names}. Repeat it for each that needs it."
                )
            }
            Caveat::DomainsAtRisk(found) => write!(
                f,
                "These domains have expired or expire within 30 days, and only staff can renew them meanwhile: {}.",
                list(&found.names(), found.is_partial())
            ),
            Caveat::LikelyDuplicate(known) => {
                write!(f, "This may be a duplicate: {known}. `billing reverse` cancels a payment.")
            }
            Caveat::RepeatedEntry(KnownPayment { entry, registrar, money, posted, .. }) => write!(
                f,
                "This may be a duplicate: {money} was posted for {registrar} on {} (entry {entry}).",
                posted.date()
            ),
            Caveat::EqualRequest(number) => {
                write!(f, "This may be a duplicate: request {number} asks for the same.")
            }
            Caveat::CurrencySwitch(switch) => write!(f, "{switch}"),
            Caveat::SponsorSuspended { registrar } => {
                write!(f, "{registrar} is suspended, so it can't renew domains.")
            }
            Caveat::NotAdmitted { registrar, tld, domains } => write!(
                f,
                "{registrar} is not admitted to .{tld}, so it can't register or transfer in domains there. Add it to the \
                 policy key `registrars`. Domains that move: {domains}."
            ),
            Caveat::NoAccount { registrar, tld, currency, domains } => write!(
                f,
                "{registrar} has no account for .{tld}, so its renewals there are refused. Open one with \
                 `namingo-admin billing account {registrar} {currency} --limit AMOUNT`. Domains that move: {domains}."
            ),
            Caveat::Override { rule, objects } => {
                let names = list(&Vec::from_iter(objects.iter().map(String::as_str)), false);
                write!(f, "This overrides a rule for {names} ({rule}).")
            }
            Caveat::Shortfall { registrar, amount } => {
                write!(f, "This leaves {registrar} over its credit limit")?;
                amount.iter().try_for_each(|amount| write!(f, " by {amount}"))?;
                f.write_str(". Its own purchases are refused until it pays.")
            }
            Caveat::ReachesDomains(names) => {
                let names = Vec::from_iter(names.iter().map(DomainName::as_str)).join(", ");
                write!(f, "This affects the domains that use it: {names}.")
            }
            Caveat::ReachesRegistrars(handles) => write!(
                f,
                "This affects all domains of these registrars that use it, including any that are added meanwhile: {}.",
                handles.join(", ")
            ),
            Caveat::WideNetwork(network) => write!(
                f,
                "{network} is a very wide network. This rule applies to the queries of every client from {} to {}, \
                 including registrars.",
                network.network(),
                network.broadcast()
            ),
            Caveat::ShortNotice(early) => write!(f, "This waives the notice period: {early}."),
            Caveat::NotForSale { class, currency, until: Some(start) } => write!(
                f,
                "Names of the class {class} can't be registered in {currency} until its prices begin on {}.",
                start.date()
            ),
            Caveat::NotForSale { class, currency, until: None } => write!(
                f,
                "Names of the class {class} can't be registered in {currency}: add its prices in {currency}."
            ),
            Caveat::FundsHeld { registrar, amount } => {
                write!(f, "This reserves {amount} of the funds of {registrar}.")
            }
            Caveat::MissedDropFee(names) => {
                let names = list(&Vec::from_iter(names.iter().map(DomainName::as_str)), false);
                write!(f, "{}: {names}.", release_warnings::MISSED_DROP_FEE)
            }
            Caveat::StayExpired(names) => write!(
                f,
                "These domains have expired, and the move doesn't renew them: {}. Renew or restore them in time.",
                list(&Vec::from_iter(names.iter().map(DomainName::as_str)), false)
            ),
        }
    }
}

/// `a.example, b.example and 29 more`
fn list(names: &[&str], is_partial: bool) -> String {
    let (first, rest) = names.split_at(names.len().min(LISTED_MAX));
    let listed = first.join(", ");
    match rest.len() {
        0 => listed,
        more if is_partial => format!("{listed} and at least {more} more"),
        more => format!("{listed} and {more} more"),
    }
}

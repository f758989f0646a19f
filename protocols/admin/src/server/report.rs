//! Monthly reports: what promotions, tokens, early access, premium names and own prices came to.

use super::{Context, Control, Handle, invoice::month, scan};
use crate::wire::{Failure, Instant, MoneyReport, Report, ReportOn};
use registry::{
    Backend, Timestamp,
    event::{Event, Service},
    history::{self, show},
    money::{self, Booked, Buyer, Column, Currency, Kind, PricedBy, STANDARD, Whom, booked_since, charge_of},
    registrar,
    time::Month,
    tld::{self, Policy, Tld},
};
use std::collections::BTreeMap;
use storage::View;

/// How many versions of a policy are searched for a price.
const VERSIONS_MAX: usize = 1000;

impl<B: Backend, C: Control> Handle<B, C> for MoneyReport {
    async fn handle(self, context: &Context<B, C>) -> Result<Report, Failure> {
        let month = month(&self.month)?;
        scan(context.view().await?, move |view| {
            let booked = booked_since(view, month)?
                .take_while(|item| item.as_ref().map_or(true, |b| b.row.at < month.next().begins()));
            match self.on {
                ReportOn::Promotions => promotions(view, booked),
                ReportOn::Tokens => tokens(view, month),
                ReportOn::EarlyAccess => names(view, booked, |b| b.entry.kind == Kind::EarlyAccess),
                ReportOn::Premium => names(view, booked, |b| b.entry.class.is_some()),
                ReportOn::OwnPrices => own_prices(view, booked),
            }
        })
        .await
    }
}

/// Sums of one currency.
#[derive(Clone, Copy, Default)]
struct Sum {
    count: u64,
    list: i64,
    charged: i64,
    refunded: i64,
}

fn report(heading: &[&str], rows: Vec<Vec<String>>) -> Report {
    Report { heading: heading.iter().map(ToString::to_string).collect(), rows }
}

/// Uses by promotion, registrar and day. A refund counts for the day on which it went back.
fn promotions(
    view: &View,
    booked: impl Iterator<Item = Result<Booked, storage::Fault>>,
) -> Result<Report, Failure> {
    let mut sums = BTreeMap::<(String, String, String, Currency), Sum>::new();
    for item in booked {
        let booked = item?;
        let money = booked.entry.money;
        let is_refund = money.units > 0 || booked.entry.takes_back().is_some();
        let charge = if is_refund {
            booked.entry.charge.map(|charge| charge_of(view, charge)).transpose()?
        } else {
            None
        };
        let by = charge.flatten().map_or(booked.entry.by.clone(), |charge| charge.entry.by);
        let PricedBy::Promotion(name) = by else { continue };
        let handle = registrar::handle_of(view, booked.entry.registrar)?;
        let sum = sums.entry((name.into(), handle, booked.at().date(), money.currency)).or_default();
        if is_refund {
            sum.refunded += money.units;
        } else {
            sum.count += 1;
            sum.list += booked.entry.list;
            sum.charged -= money.units;
        }
    }
    let mut totals = BTreeMap::<Currency, Sum>::new();
    let line = |texts: [String; 3], currency: Currency, sum: &Sum| {
        let amounts = [sum.list - sum.charged, sum.charged, sum.refunded].map(|units| currency.show(units));
        let rest = [vec![currency.to_string(), sum.count.to_string()], amounts.to_vec()].concat();
        [texts.to_vec(), rest].concat()
    };
    let mut rows = Vec::new();
    for ((name, handle, day, currency), sum) in sums {
        let total = totals.entry(currency).or_default();
        total.count += sum.count;
        total.list += sum.list;
        total.charged += sum.charged;
        total.refunded += sum.refunded;
        rows.push(line([name, handle, day], currency, &sum));
    }
    let total = |(currency, sum): (Currency, Sum)| {
        line(["total".into(), String::new(), String::new()], currency, &sum)
    };
    rows.extend(totals.into_iter().map(total));
    let heading = ["promotion", "registrar", "day", "currency", "uses", "discount", "charged", "refunded"];
    Ok(report(&heading, rows))
}

/// Tokens that were made, and those that were used. The tokens themselves are not known.
fn tokens(view: &View, month: Month) -> Result<Report, Failure> {
    let mut rows = Vec::new();
    for item in money::rows_of(view, month)? {
        let (_, row) = item?;
        let by = || show::actor(view, &row.by).map(|(name, _)| name);
        let at = Instant(row.at).to_string();
        if &*row.verb == "token_create"
            && let registry::Outcome::Done(registry::Reply::TokenCreated { id }) = row.outcome
        {
            rows.push(vec![at.clone(), id.to_string(), "made".into(), by()?, row.object.to_string()]);
        }
        for event in &row.events {
            if let Event::TokenUsed { token } = event {
                rows.push(vec![at.clone(), token.to_string(), "used".into(), by()?, row.object.to_string()]);
            }
        }
    }
    Ok(report(&["at", "token", "what", "by", "object"], rows))
}

/// The entries that `is` selects, name by name.
fn names(
    view: &View,
    booked: impl Iterator<Item = Result<Booked, storage::Fault>>,
    is: impl Fn(&Booked) -> bool,
) -> Result<Report, Failure> {
    let (mut rows, mut totals) = (Vec::new(), BTreeMap::<Currency, i64>::new());
    for item in booked {
        let booked = item?;
        if !is(&booked) {
            continue;
        }
        let at = Instant(booked.at()).to_string();
        let entry = &booked.entry;
        let (currency, units) = (entry.money.currency, -entry.money.units);
        *totals.entry(currency).or_default() += units;
        rows.push(vec![
            at,
            booked.row.object.to_string(),
            registrar::handle_of(view, entry.registrar)?,
            entry.kind.to_string(),
            entry.class.as_deref().unwrap_or_default().into(),
            currency.to_string(),
            currency.show(units),
        ]);
    }
    let empty = String::new;
    rows.extend(totals.into_iter().map(|(currency, units)| {
        vec!["total".into(), empty(), empty(), empty(), empty(), currency.to_string(), currency.show(units)]
    }));
    Ok(report(&["at", "name", "registrar", "kind", "class", "currency", "charged"], rows))
}

/// The policies of a zone, newest first, each with the instant from which it applied.
fn policies(view: &View, zone: u64) -> Result<Vec<(Timestamp, Policy)>, Failure> {
    let Some((name, now)) = tld::by_number(view, zone)? else { return Ok(Vec::new()) };
    let all = history::versions::<Tld>(view, name.as_str(), Some(now), VERSIONS_MAX)?;
    Ok(all.into_iter().filter_map(|v| Some((v.row.at, v.values?.policy?))).collect())
}

fn own_prices(
    view: &View,
    booked: impl Iterator<Item = Result<Booked, storage::Fault>>,
) -> Result<Report, Failure> {
    let (mut zones, mut rows) = (BTreeMap::new(), Vec::new());
    let mut totals = BTreeMap::<Currency, [i64; 2]>::new();
    for item in booked {
        let booked = item?;
        let entry = &booked.entry;
        let PricedBy::List(nth) = entry.by else { continue };
        if let std::collections::btree_map::Entry::Vacant(place) = zones.entry(entry.zone) {
            place.insert(policies(view, entry.zone)?);
        }
        let at = booked.at();
        let Some((_, policy)) = zones[&entry.zone].iter().find(|(from, _)| *from <= at) else { continue };
        let is_own = policy.price.get(usize::from(nth)).is_some_and(|row| row.whom != Whom::Everybody);
        let Some(column) = column(entry.kind).filter(|_| is_own) else { continue };
        let (currency, buyer) = (entry.money.currency, Buyer::default());
        let class = entry.class.as_deref().unwrap_or(STANDARD);
        let general = policy.market(currency, &buyer, at).total(class, column, entry.years);
        let general = general.map_or(entry.list, |money| money.units);
        let total = totals.entry(currency).or_default();
        total[0] -= entry.money.units;
        total[1] += general;
        rows.push(vec![
            Instant(at).to_string(),
            booked.row.object.to_string(),
            registrar::handle_of(view, entry.registrar)?,
            entry.kind.to_string(),
            currency.to_string(),
            currency.show(-entry.money.units),
            currency.show(general),
        ]);
    }
    let empty = String::new;
    rows.extend(totals.into_iter().map(|(currency, [own, general])| {
        let amounts = [own, general].map(|units| currency.show(units));
        [vec!["total".into(), empty(), empty(), empty(), currency.to_string()], amounts.to_vec()].concat()
    }));
    Ok(report(&["at", "name", "registrar", "kind", "currency", "charged", "general price"], rows))
}

fn column(kind: Kind) -> Option<Column> {
    let service = match kind {
        Kind::Create => Service::Create,
        Kind::Renew | Kind::AutoRenew => Service::Renew,
        Kind::Transfer => Service::Transfer,
        Kind::Restore => Service::Restore,
        _ => return None,
    };
    Some(service.into())
}

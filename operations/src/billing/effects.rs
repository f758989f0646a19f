//! What the commands about payments and monthly reports do, for their review.

use crate::ApiError;
use registry::{
    Command,
    billing::{self, BankImport, Money},
    launch::{self, AuctionAllocate},
    mail::registrar_address::{self, RegistrarAddress},
    registrar,
};
use std::collections::BTreeMap;
use storage::View;

/// One value that a command uses.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct BillingEffect {
    /// In English. The panel has a text for each.
    pub label: &'static str,
    /// Empty if there is none.
    pub value: String,
}

fn plain(label: &'static str, value: &dyn ToString) -> BillingEffect {
    BillingEffect { label, value: value.to_string() }
}

pub(crate) fn billing_effects(view: &View, command: &Command) -> Result<Vec<BillingEffect>, ApiError> {
    Ok(match command {
        Command::RecordPayment(payment) => {
            let day = payment.day.map(|day| plain("booking day", &day.date()));
            [plain("bank reference", &payment.reference)].into_iter().chain(day).collect()
        }
        Command::ManualEntry(entry) => Vec::from_iter(entry.invoice.map(|number| plain("invoice", &number))),
        Command::AuctionAllocate(auction) => auction_results(view, auction)?,
        Command::PaymentReverse(reverse) => {
            let payment = billing::find_entry(view, reverse.payment)?;
            Vec::from_iter(payment.map(|it| plain("bank reference", &it.entry.reference)))
        }
        Command::BankImport(import) => statement_totals(view, import)?,
        Command::BankAssign(assign) => {
            let found = billing::bank_transaction(view, assign.transaction)?.map(|found| found.booking);
            let booking = found
                .iter()
                .flat_map(|it| [plain("bank reference", &it.reference), plain("amount", &it.money)]);
            booking.chain(assign.invoices.iter().map(|number| plain("invoice", number))).collect()
        }
        Command::BankAccept(accept) => {
            let found = billing::bank_transaction(view, accept.transaction)?;
            let imbalance = found.and_then(|found| found.state.imbalance());
            let difference = imbalance.map(|imbalance| plain("difference", &imbalance.difference));
            let sums = accept.sums(view)?;
            difference.into_iter().chain(sums.iter().map(|sum| plain("amount", sum))).collect()
        }
        Command::InvoiceRemind(remind) => {
            let Some(invoice) = billing::invoice(view, remind.number)? else { return Ok(Vec::new()) };
            let open = Money { units: billing::open_amount(view, &invoice)?, currency: invoice.currency };
            let recipient =
                match registrar_address::find(view, invoice.registrar, registry::view::state_time(view))? {
                    Some(RegistrarAddress::Profile(email)) => email,
                    Some(RegistrarAddress::Owner { user, .. }) => user,
                    None => String::new(),
                };
            vec![
                plain("registrar", &invoice.buyer.name),
                plain("email", &recipient),
                plain("invoice", &remind.number),
                plain("amount", &open),
            ]
        }
        Command::AgpExempt(exempt) => vec![
            plain("month", &exempt.month),
            plain("domains requested", &exempt.requested),
            plain("domains exempted", &exempt.granted),
        ],
        Command::ReportsSend(send) => {
            let month = send.month.to_string().replace('-', "");
            let files = [("transactions", &send.transactions), ("activity", &send.activity)].into_iter();
            let sent = files.filter(|(_, csv)| csv.is_some());
            sent.map(|(kind, _)| plain("report", &format!("{}-{kind}-{month}.csv", send.tld))).collect()
        }
        _ => Vec::new(),
    })
}

/// The new transactions of a statement, including those that will wait for staff.
fn statement_totals(view: &View, import: &BankImport) -> Result<Vec<BillingEffect>, ApiError> {
    let new = import.transactions.iter().zip(import.plan(view)?).filter(|(_, state)| state.is_some());
    Ok(totals(new.map(|(new, _)| new.booking.money)))
}

/// The sum of the prices, and then each winner.
fn auction_results(view: &View, auction: &AuctionAllocate) -> Result<Vec<BillingEffect>, ApiError> {
    let mut prices = Vec::new();
    let mut winners = Vec::new();
    for winner in &auction.winners {
        let Some(application) = launch::by_id(view, winner.id)? else { continue };
        let sponsor = registrar::handle_of(view, application.domain.sponsor)?;
        let price = winner.price.or(application.price);
        let for_price = price.map(|price| format!(", {price}")).unwrap_or_default();
        winners.push(plain("winner", &format!("{} ({sponsor}{for_price})", application.name)));
        prices.extend(price);
    }
    Ok([totals(prices), winners].concat())
}

/// One sum for each currency.
fn totals(amounts: impl IntoIterator<Item = Money>) -> Vec<BillingEffect> {
    let mut sums = BTreeMap::new();
    for money in amounts {
        let sum = sums.entry(money.currency).or_insert(0_i64);
        *sum = sum.saturating_add(money.units);
    }
    sums.into_iter().map(|(currency, units)| plain("amount", &Money { units, currency })).collect()
}

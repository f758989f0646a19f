//! The export of tax equals the UBL documents, in random histories with two currencies, changes of rates and countries,
//! late imports, reversals and corrections.

use crate::{
    billing::{run_line, start},
    run_cli::run_on,
    support::Node,
};
use operations::{
    billing::{
        AssignTransaction, CloseMonth, CorrectInvoice, ImportStatement, PostEntry, ReconcileMonth,
        ReversePayment, SetAccount, SetBillingProfile, ShowInvoice,
    },
    registrar::UpdateRegistrar,
};
use registry::{
    DAY_MS, Timestamp,
    billing::{self, BankState, Invoice, PaymentReference},
    registrar,
    types::time::Month,
};
use roxmltree::{Document, Node as Element};
use serde_json::json;
use std::collections::{BTreeMap, BTreeSet};
use test_support::Rng;

const REGISTRARS: [&str; 2] = ["alpha", "beta"];
/// The first day of each tax rate, and the rate in hundredths of a percent.
const RATES: [(&str, i64); 4] =
    [("2026-01-01", 1900), ("2027-01-01", 2100), ("2027-04-01", 2300), ("2027-05-16", 950)];
/// How many rare cases [`add_up`] looks for. Only the full size goes on once it has found them all.
const RARE_CASES: usize = 6;

struct History {
    node: Node,
    rng: Rng,
    imported: u64,
    /// The booking days of all imported payments.
    booked: BTreeSet<String>,
}

impl History {
    async fn new(seed: u64) -> History {
        let node = start().await;
        let rates = RATES.map(|(day, rate)| format!("--rate {day}={}", decimal(rate))).join(" ");
        run_line(&node, &format!("billing seller --vat-at-payment --currency EUR {rates}")).await;
        for registrar in REGISTRARS {
            node.request::<SetAccount>(json!({"registrar": registrar, "currency": "USD"})).await;
        }
        History { node, rng: Rng::new(seed), imported: 0, booked: BTreeSet::new() }
    }

    fn documents(&self) -> Vec<Invoice> {
        let view = self.node.backend.store().view();
        let all = billing::invoices(&view, false, None).chain(billing::invoices(&view, true, None));
        all.map(Result::unwrap).collect()
    }

    async fn step(&mut self) {
        let registrar = *self.rng.choose(&REGISTRARS);
        let currency = *self.rng.choose(&["EUR", "USD"]);
        let cents = self.rng.between(100, 90_000).cast_signed();
        match self.rng.below(14) {
            0..=4 => self.adjust(registrar, currency, -cents, None).await,
            5 => self.refund(registrar, currency).await,
            6..=8 => self.import(registrar, currency, 3 * cents).await,
            9 => self.import(registrar, "EUR", -cents).await,
            10 => self.reverse().await,
            11 => self.relocate(registrar).await,
            _ => self.correct().await,
        }
    }

    async fn adjust(&self, registrar: &str, currency: &str, cents: i64, of: Option<String>) {
        let amount = format!("{} {currency}", decimal(cents));
        self.node
            .request::<PostEntry>(
                json!({"registrar": registrar, "amount": amount, "of": of, "reason": "fee", "force": true}),
            )
            .await;
    }

    /// Takes back an earlier charge, which gets a credit note if its month is closed.
    async fn refund(&mut self, registrar: &str, currency: &str) {
        let view = self.node.backend.store().view();
        let (id, _) = registrar::by_handle(&view, registrar).unwrap().unwrap();
        let all = billing::entries(&view, id, billing::Currency::parse(currency).unwrap(), None);
        let all = Vec::from_iter(all.map(Result::unwrap).filter(|it| it.entry.kind.is_invoiced()));
        let refunded = BTreeSet::from_iter(all.iter().filter_map(|it| it.entry.reverses()));
        let charges =
            Vec::from_iter(all.iter().filter(|it| it.entry.money.units < 0 && !refunded.contains(&it.key)));
        if let Some(charge) = self.rng.pick(&charges) {
            self.adjust(registrar, currency, -charge.entry.money.units, Some(charge.key.to_string())).await;
        }
    }

    /// The bank has booked it up to 25 days ago.
    async fn import(&mut self, registrar: &str, currency: &str, cents: i64) {
        self.imported += 1;
        let number = self.imported;
        let day = self.node.now().plus_ms(-self.rng.below(26).cast_signed() * DAY_MS).date();
        let (id, _) = registrar::by_handle(&self.node.backend.store().view(), registrar).unwrap().unwrap();
        let text = PaymentReference::Account(id).electronic();
        let statement = format!(
            "date,amount,currency,description,transaction id\n{day},{},{currency},{text},B{number}",
            decimal(cents)
        );
        self.node.request::<ImportStatement>(json!({"statement": statement})).await;
        self.booked.insert(day);

        let imported = billing::bank_transaction(&self.node.backend.store().view(), number).unwrap().unwrap();
        if imported.state.is_unassigned() {
            self.assign(number, registrar).await;
        }
    }

    async fn assign(&self, transaction: u64, registrar: &str) {
        self.node
            .request::<AssignTransaction>(
                json!({"transaction": transaction, "registrar": registrar, "force": true}),
            )
            .await;
    }

    /// Reverses a payment, and assigns it again.
    async fn reverse(&mut self) {
        let view = self.node.backend.store().view();
        let number = self.rng.between(1, self.imported.max(1));
        let Some(found) = billing::bank_transaction(&view, number).unwrap() else { return };
        let BankState::Posted(payer) = &found.state else { unreachable!() };
        let registrar = registrar::handle_of(&view, payer.registrar).unwrap();
        let payment = found.payment(&view, number).unwrap().unwrap().to_string();
        self.node
            .request::<ReversePayment>(json!({"registrar": registrar, "payment": payment, "reason": "wrong"}))
            .await;

        let next = *self.rng.choose(&REGISTRARS);
        self.assign(number, next).await;
    }

    fn vat_id(&mut self, country: &str) -> String {
        let digits = self.rng.between(100_000_000, 999_999_999);
        match country {
            "NL" => format!("NL{digits}B01"),
            "DE" => format!("DE{digits}"),
            _ => String::new(),
        }
    }

    async fn relocate(&mut self, registrar: &str) {
        let country = *self.rng.choose(&["NL", "NL", "DE", "DE", "US"]);
        let address = json!({"street": ["Quay"], "city": "City", "country": country});
        self.node.request::<UpdateRegistrar>(json!({"handle": registrar, "address": address})).await;
        let vat_id = self.vat_id(country);
        self.node.request::<SetBillingProfile>(json!({"registrar": registrar, "vat_id": vat_id})).await;
    }

    async fn correct(&mut self) {
        let mut invoices = self.documents();
        invoices.retain(|it| !it.number.is_credit && it.buyer.address.country != "US");
        let Some(invoice) = self.rng.pick(&invoices) else { return };
        let vat_id = self.vat_id(&invoice.buyer.address.country);
        self.node
            .request::<CorrectInvoice>(json!({"number": invoice.number.to_string(), "vat_id": vat_id}))
            .await;
    }

    async fn close(&mut self, month: Month) {
        let rates = json!({"USD": format!("0.{}", self.rng.between(850_000, 999_999))});
        let closed = self
            .node
            .request::<CloseMonth>(json!({"month": month.to_string(), "rates": rates, "force": true}))
            .await;
        assert_eq!(closed.held, [""; 0]);
    }

    /// Runs until the end of September, and closes each month at some time in the next.
    async fn run(&mut self) {
        let mut open = Month::of(self.node.now());
        while open <= Month::parse("2027-09").unwrap() {
            self.node.advance_ms(self.rng.below(3 * DAY_MS.unsigned_abs()).cast_signed());
            self.step().await;
            if open < Month::of(self.node.now()) && self.rng.permille(400) {
                self.adjust("alpha", "EUR", -100, None).await;
                self.close(open).await;
                open = open.next();
            }
        }
    }
}

fn decimal(cents: i64) -> String {
    format!("{}{}.{:02}", if cents < 0 { "-" } else { "" }, cents.abs() / 100, cents.abs() % 100)
}

fn cents(text: &str) -> i64 {
    text.replace('.', "").parse().unwrap()
}

fn children<'a>(parent: Element<'a, 'a>, name: &'a str) -> impl Iterator<Item = Element<'a, 'a>> {
    parent.children().filter(move |child| child.tag_name().name() == name)
}

/// The text at a path such as `InvoicePeriod/EndDate`.
fn text<'a>(parent: Element<'a, 'a>, path: &'a str) -> Option<&'a str> {
    path.split('/').try_fold(parent, |at, name| children(at, name).next())?.text()
}

/// A quarter's sums in cents.
#[derive(Debug, Default, PartialEq, Eq)]
struct Sums {
    /// The net sum and the tax, by currency, category and rate.
    by_rate: BTreeMap<(String, String, i64), [i64; 2]>,
    tax_in_euros: i64,
    /// Sales with reverse charge, by VAT number and currency.
    by_buyer: BTreeMap<(String, String), i64>,
}

impl Sums {
    fn add(&mut self, currency: &str, category: &str, rate: i64, vat_id: &str, amounts: [i64; 2]) {
        let [net, tax] = self.by_rate.entry((currency.into(), category.into(), rate)).or_default();
        *net += amounts[0];
        *tax += amounts[1];
        if category == "AE" {
            *self.by_buyer.entry((vat_id.into(), currency.into())).or_default() += amounts[0];
        }
    }
}

/// Adds up the documents by quarter, from their XML alone. They come newest first.
fn add_up(documents: &[Document<'_>], reached: &mut BTreeSet<&'static str>) -> BTreeMap<String, Sums> {
    let vat_id =
        |root| text(root, "AccountingCustomerParty/Party/PartyTaxScheme/CompanyID").unwrap_or_default();
    let earlier = |root| text(root, "BillingReference/InvoiceDocumentReference/ID");
    let is_correction = |root| text(root, "InvoiceTypeCode") == Some("384");
    let roots = || documents.iter().map(Document::root_element);

    let mut quarters = BTreeMap::<String, Sums>::new();
    for root in roots().filter(|root| !is_correction(*root)) {
        let is_credit = root.tag_name().name() == "CreditNote";
        let sign = if is_credit { -1 } else { 1 };
        let is_advance = text(root, "InvoiceTypeCode") == Some("386")
            || text(root, "CreditNoteLine/Item/Name") == Some("payment in advance");
        let day = if is_advance {
            text(root, "TaxPointDate").or(text(root, "IssueDate")).unwrap()
        } else {
            text(root, "InvoicePeriod/EndDate").unwrap()
        };
        let sums = quarters.entry(quarter_of(day)).or_default();

        let sale = if is_credit { earlier(root) } else { text(root, "ID") };
        let correction = roots().find(|other| is_correction(*other) && earlier(*other) == sale);
        let buyer = vat_id(correction.unwrap_or(root));
        let currency = text(root, "DocumentCurrencyCode").unwrap();
        let totals = Vec::from_iter(children(root, "TaxTotal"));
        for part in children(totals[0], "TaxSubtotal") {
            let amounts = ["TaxableAmount", "TaxAmount"].map(|name| sign * cents(text(part, name).unwrap()));
            let rate = text(part, "TaxCategory/Percent").map_or(0, cents);
            sums.add(currency, text(part, "TaxCategory/ID").unwrap(), rate, buyer, amounts);
        }
        // A document in dollars has a second total, in euros.
        sums.tax_in_euros += sign * cents(text(totals[totals.len() - 1], "TaxAmount").unwrap());

        let category = text(totals[0], "TaxSubtotal/TaxCategory/ID");
        let is_late = is_advance && quarter_of(day) != quarter_of(text(root, "IssueDate").unwrap());
        let cases = [
            (is_late && !is_credit, "a late advance"),
            (is_late && is_credit, "a late credit of an advance"),
            (is_credit && !is_advance && currency == "USD", "a credit note in dollars"),
            (children(totals[0], "TaxSubtotal").count() > 1 && currency == "USD", "two rates in dollars"),
            (correction.is_some() && category == Some("AE"), "a corrected sale with reverse charge"),
            (category == Some("O"), "a sale outside the union"),
        ];
        reached.extend(cases.into_iter().filter(|(is_reached, _)| *is_reached).map(|(_, case)| case));
    }
    quarters
}

fn quarter_of(day: &str) -> String {
    format!("{}-Q{}", &day[..4], day[5..7].parse::<u8>().unwrap().div_ceil(3))
}

/// Adds up a quarter's CSV file, as an accountant would.
async fn exported(history: &History, quarter: &str) -> Sums {
    let output = run_on(&history.node, &["billing", "tax", quarter]).await;
    assert_eq!(output.status, 0, "{}", output.err);
    let mut lines = output.out.lines();
    let header = Vec::from_iter(lines.next().unwrap().split(','));

    let mut sums = Sums::default();
    for line in lines {
        let row = BTreeMap::from_iter(header.iter().copied().zip(line.split(',')));
        let rate = cents(row["tax_rate"]);
        sums.add(
            row["currency"],
            row["category"],
            rate,
            row["vat_id"],
            [cents(row["net"]), cents(row["tax"])],
        );
        sums.tax_in_euros += cents(row["tax_in_tax_currency"]);

        let exchange_rate: f64 =
            if row["currency"] == "EUR" { 1.0 } else { row["exchange_rate"].parse().unwrap() };
        let [net, converted] =
            [row["net"], row["net_in_tax_currency"]].map(|cell| cell.parse::<f64>().unwrap());
        assert!((net * exchange_rate - converted).abs() < 0.0051, "{line}");
        if row["kind"] == "advance_invoice" {
            assert!(history.booked.contains(row["tax_date"]), "{line}");
            let days_rate = RATES.iter().rfind(|(from, _)| *from <= row["tax_date"]).unwrap().1;
            // The reversal of a negative payment has the day and the rate of that payment's credit note.
            let note = format!(",credit_note,{},", row["tax_date"]);
            let same_rate = format!(",{},EUR,-", row["tax_rate"]);
            let is_reissued =
                output.out.lines().any(|other| other.contains(&note) && other.contains(&same_rate));
            assert!(rate == days_rate || is_reissued || row["category"] == "AE", "{line}");
        }
    }
    sums
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn each_quarters_export_equals_its_documents() {
    let mut reached = BTreeSet::new();
    for seed in test_support::seeds(test_support::by_size(5, 100)) {
        let mut history = History::new(seed).await;
        history.run().await;

        let mut texts = Vec::new();
        for document in history.documents() {
            texts.push(
                history.node.request::<ShowInvoice>(json!({"number": document.number.to_string()})).await.xml,
            );
        }
        let documents = Vec::from_iter(texts.iter().map(|xml| Document::parse(xml).unwrap()));
        let mut quarters = add_up(&documents, &mut reached);
        for quarter in ["2026-Q4", "2027-Q1", "2027-Q2", "2027-Q3", "2027-Q4"] {
            let expected = quarters.remove(quarter).unwrap_or_default();
            assert_eq!(exported(&history, quarter).await, expected, "{quarter} of seed {seed}");
        }
        assert!(quarters.is_empty(), "{quarters:?}");

        let mut month = Month::of(Timestamp::parse("2026-12-01").unwrap());
        while month <= Month::of(history.node.now()) {
            let report = history.node.request::<ReconcileMonth>(json!({"month": month.to_string()})).await;
            assert_eq!(report.wrong, [""; 0], "{month} of seed {seed}");
            month = month.next();
        }
        if reached.len() == RARE_CASES && !test_support::is_full_size() {
            break;
        }
    }
    test_support::assert_reached(reached.len() == RARE_CASES, &format!("one besides {reached:?}"));
}

//! Accounts, payments, entries, invoices and allocation tokens. Amounts are text, such as `12.00 EUR`.

use super::{Instant, Operation, Written};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

macro_rules! operations {
    ($($operation:ident $name:literal $reply:ty,)*) => {
        $(impl Operation for $operation {
            const NAME: &'static str = $name;
            type Reply = $reply;
        })*
    };
}

operations! {
    AccountList "money/accounts" Vec<AccountView>,
    AccountSet "money/account" Written,
    BillingSet "money/billing" Written,
    Pay "money/pay" Written,
    PaymentsCheck "money/check-payments" Vec<Option<String>>,
    Book "money/book" Booked,
    BookAll "money/book-all" Booked,
    Statement "money/statement" StatementPage,
    SellerShow "money/show-seller" Option<SellerSet>,
    SellerSet "money/seller" Written,
    MonthClose "money/close" Closed,
    InvoiceList "money/invoices" Vec<InvoiceView>,
    InvoiceShow "money/invoice" InvoiceDocument,
    BooksCheck "money/check" Vec<String>,
    MonthCheck "money/check-month" MonthReport,
    MoneyReport "money/report" Report,
    TokenCreate "token/create" TokenCreated,
    TokenList "token/list" Vec<TokenView>,
    TokenRemove "token/remove" Written,
}

/// Lists all accounts, or those of one registrar.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct AccountList {
    #[serde(default)]
    pub registrar: Option<String>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct AccountView {
    pub registrar: String,
    pub balance: String,
    pub held: String,
    pub limit: String,
    pub available: String,
    /// The registrar is warned when no more than this is available.
    pub warn: Option<String>,
    pub entries: u64,
}

/// Opens an account, or changes its limits.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct AccountSet {
    pub registrar: String,
    pub currency: String,
    #[serde(default)]
    pub limit: Option<String>,
    /// An empty text removes it.
    #[serde(default)]
    pub warn: Option<String>,
}

/// A registrar's data for prices and invoices. An empty text clears a field.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct BillingSet {
    pub registrar: String,
    #[serde(default)]
    pub vat_id: Option<String>,
    #[serde(default)]
    pub group: Option<String>,
}

/// Books a payment. Each bank reference is booked only once.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Pay {
    pub registrar: String,
    pub amount: String,
    pub reference: String,
}

/// Books nothing. The reply says for each payment why it would be refused. A payment that is booked already is not refused.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct PaymentsCheck {
    pub payments: Vec<Pay>,
}

impl PaymentsCheck {
    /// How many payments one request can have.
    pub const PAYMENTS_MAX: usize = 1000;
}

/// Books a manual entry.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Book {
    pub registrar: String,
    pub amount: String,
    /// The charge that the entry partly refunds ([`EntryView::charge`]), or the manual entry that it takes back
    /// ([`EntryView::entry`]).
    #[serde(default)]
    pub of: Option<String>,
    pub reason: String,
}

/// Books many manual entries at once, or none of them. Their total decides whether a second person is needed.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct BookAll {
    pub entries: Vec<ManualEntry>,
    pub reason: String,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ManualEntry {
    pub registrar: String,
    pub amount: String,
    /// As in [`Book::of`].
    #[serde(default)]
    pub of: Option<String>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Booked {
    pub svtrid: String,
    /// The number under which the entry waits for a second person.
    pub waits: Option<u64>,
}

/// Lists the entries of an account, newest first.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Statement {
    pub registrar: String,
    pub currency: String,
    /// [`StatementPage::next`] of the previous page.
    #[serde(default)]
    pub from: Option<String>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct StatementPage {
    pub entries: Vec<EntryView>,
    pub next: Option<String>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct EntryView {
    pub entry: String,
    pub at: Instant,
    pub kind: String,
    /// The domain, or the command's other object.
    pub object: String,
    pub years: u8,
    /// The period that was bought.
    pub from: Option<Instant>,
    pub until: Option<Instant>,
    pub amount: String,
    pub balance: String,
    pub list_price: String,
    /// `price 3` (a row of the price list at that time, counted from 1), `promotion spring`, `token` or `gift`.
    pub price_rule: String,
    /// The charge itself, or the charge that this entry refunds.
    pub charge: Option<String>,
    pub reference: String,
    /// The invoice or credit note that it is on.
    #[serde(default)]
    pub invoice: Option<String>,
    pub reason: String,
    pub svtrid: String,
}

/// Requests the seller's details. The answer is `None` until they are set.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct SellerShow {}

/// Sets all of the seller's details for invoices.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct SellerSet {
    pub name: String,
    pub street: Vec<String>,
    pub postal_code: Option<String>,
    pub city: String,
    pub country: String,
    #[serde(default)]
    pub vat_id: Option<String>,
    /// Its number in the company register.
    #[serde(default)]
    pub company_id: Option<String>,
    /// Tax rates in percent, such as `21.00`, each with the instant from which it applies.
    pub rates: Vec<(Instant, String)>,
    /// The largest amounts that one person may book alone, such as `50.00 EUR`.
    #[serde(default)]
    pub alone: Vec<String>,
    /// The day on which months are closed by themselves, 1 to 28; 0: never.
    #[serde(default = "second")]
    pub invoice_day: u8,
    /// Whether tax is due when money comes in, not with the monthly invoice.
    #[serde(default)]
    pub vat_at_payment: bool,
    /// How many days a registrar has to pay what its balance did not cover.
    #[serde(default = "two_weeks")]
    pub payment_days: u8,
    /// The currency in which the seller declares its tax. Invoices in other currencies also state the tax in this one.
    #[serde(default)]
    pub currency: Option<String>,
}

impl Default for SellerSet {
    fn default() -> SellerSet {
        SellerSet {
            name: String::new(),
            street: Vec::new(),
            postal_code: None,
            city: String::new(),
            country: String::new(),
            vat_id: None,
            company_id: None,
            rates: Vec::new(),
            alone: Vec::new(),
            invoice_day: second(),
            vat_at_payment: false,
            payment_days: two_weeks(),
            currency: None,
        }
    }
}

fn second() -> u8 {
    2
}

fn two_weeks() -> u8 {
    14
}

/// Issues the invoices and credit notes of a month.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct MonthClose {
    /// `2027-03`.
    pub month: String,
    /// What one unit of a currency costs in the seller's currency: `USD` → `0.9217`.
    #[serde(default)]
    pub rates: BTreeMap<String, String>,
    /// Only tells what would be issued.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub dry_run: bool,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Closed {
    pub invoices: Vec<InvoiceView>,
    /// Registrars whose invoice waits for a person, and what it lacks.
    pub held: Vec<String>,
}

/// Compares accounts, entries and invoices of a month.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct MonthCheck {
    /// `2027-03`.
    pub month: String,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct MonthReport {
    pub accounts: Vec<AccountMonth>,
    /// Sales with reversed charge, for the sales list: registrar, VAT number, net sum.
    pub union_sales: Vec<[String; 3]>,
    /// Contradictions. Normally there are none.
    pub wrong: Vec<String>,
    /// What a person should look at.
    pub look: Vec<String>,
}

/// An account in a month.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct AccountMonth {
    pub name: String,
    pub opening: String,
    pub moved: String,
    pub closing: String,
}

/// What a report lists.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum ReportOn {
    /// Uses and discounts of promotions, by registrar and day, and what was refunded of them.
    Promotions,
    /// Allocation tokens that were made or used.
    Tokens,
    /// Early access fees.
    EarlyAccess,
    /// Names with a price class.
    Premium,
    /// What registrars and groups with prices of their own paid, beside the general price.
    OwnPrices,
}

/// Requests a report on a month.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct MoneyReport {
    pub on: ReportOn,
    /// `2027-03`.
    pub month: String,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Report {
    pub heading: Vec<String>,
    /// The last rows are the totals, one for each currency.
    pub rows: Vec<Vec<String>>,
}

/// Lists invoices, newest first.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct InvoiceList {
    /// Lists credit notes instead.
    #[serde(default)]
    pub credit_notes: bool,
    /// The last number of the previous page.
    #[serde(default)]
    pub before: Option<String>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct InvoiceView {
    pub number: String,
    /// The invoice that a credit note corrects.
    pub of: Option<String>,
    pub registrar: String,
    pub month: String,
    pub net: String,
    /// The tax category of EN 16931: `S`, `AE` or `O`.
    pub category: String,
    pub tax: String,
    pub total: String,
}

/// Requests one invoice as EN 16931 in UBL 2.1.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct InvoiceShow {
    pub number: String,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct InvoiceDocument {
    pub invoice: InvoiceView,
    pub xml: String,
}

/// Recalculates the books from the journal and returns every mismatch. Normally there is none.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct BooksCheck {}

/// Generates allocation tokens with the same terms.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct TokenCreate {
    pub zone: String,
    #[serde(default)]
    pub labels: Vec<String>,
    #[serde(default)]
    pub classes: Vec<String>,
    #[serde(default)]
    pub registrars: Vec<String>,
    pub uses: u32,
    #[serde(default)]
    pub from: Option<Instant>,
    #[serde(default)]
    pub until: Option<Instant>,
    /// Discount on the first year.
    #[serde(default)]
    pub percent: Option<u8>,
    /// The price of the first year instead, in each currency, such as `5.00 EUR`.
    #[serde(default)]
    pub prices: Vec<String>,
    /// For transfers instead of registrations.
    #[serde(default)]
    pub for_transfer: bool,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct TokenCreated {
    /// `None`: it waits for a second person, and can be used once that person has approved it.
    pub id: Option<u64>,
    /// The number under which it waits.
    pub waits: Option<u64>,
    /// Shown here only once.
    pub token: String,
    pub svtrid: String,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct TokenList {
    pub zone: String,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct TokenView {
    pub id: u64,
    pub labels: Vec<String>,
    pub registrars: Vec<String>,
    pub left: u32,
    pub created: Instant,
    pub until: Option<Instant>,
    pub classes: Vec<String>,
    /// `25 %`, or prices; `None`: it opens reserved names.
    pub discount: Option<String>,
    pub for_transfer: bool,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct TokenRemove {
    pub id: u64,
}

//! Accounts, payments, entries, invoices and allocation tokens. Amounts are text, such as `12.00 EUR`.

use super::{DateTime, Operation, Receipt};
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
    ListAccounts "money/accounts" Vec<AccountView>,
    SetAccount "money/account" Receipt,
    SetBillingProfile "money/billing" Receipt,
    PostPayment "money/pay" Receipt,
    CheckPayments "money/check-payments" Vec<Option<String>>,
    PostEntry "money/book" EntryPosted,
    PostEntries "money/book-all" EntryPosted,
    ShowStatement "money/statement" StatementPage,
    ShowSeller "money/show-seller" Option<SetSeller>,
    SetSeller "money/seller" Receipt,
    CloseMonth "money/close" MonthClosed,
    ListInvoices "money/invoices" Vec<InvoiceView>,
    ShowInvoice "money/invoice" InvoiceDocument,
    ReconcileLedger "money/check" Vec<String>,
    ReconcileMonth "money/check-month" MonthReconciled,
    ShowReport "money/report" BillingReport,
    CreateToken "token/create" TokenCreated,
    ListTokens "token/list" Vec<TokenView>,
    RemoveToken "token/remove" Receipt,
}

/// Lists all accounts, or those of one registrar.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ListAccounts {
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
pub struct SetAccount {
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
pub struct SetBillingProfile {
    pub registrar: String,
    #[serde(default)]
    pub vat_id: Option<String>,
    #[serde(default)]
    pub group: Option<String>,
}

/// Posts a payment. Each bank reference is posted only once.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct PostPayment {
    pub registrar: String,
    pub amount: String,
    pub reference: String,
}

/// Posts nothing. The reply says for each payment why it would be refused. One that is posted already is not refused.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct CheckPayments {
    pub payments: Vec<PostPayment>,
}

impl CheckPayments {
    /// How many payments one request can have.
    pub const PAYMENTS_MAX: usize = 1000;
}

/// Posts a manual entry.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct PostEntry {
    pub registrar: String,
    pub amount: String,
    /// The charge that the entry partly refunds ([`EntryView::charge`]), or the manual entry that it takes back
    /// ([`EntryView::entry`]).
    #[serde(default)]
    pub of: Option<String>,
    pub reason: String,
}

/// Posts many manual entries at once, or none of them. Their total decides whether they need approval.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct PostEntries {
    pub entries: Vec<NewEntry>,
    pub reason: String,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct NewEntry {
    pub registrar: String,
    pub amount: String,
    /// As in [`PostEntry::of`].
    #[serde(default)]
    pub of: Option<String>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct EntryPosted {
    pub svtrid: String,
    /// The number of the approval that the entry waits for.
    pub waits: Option<u64>,
}

/// Lists the entries of an account, newest first.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ShowStatement {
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
    pub at: DateTime,
    pub kind: String,
    /// The domain, or the command's other object.
    pub object: String,
    pub years: u8,
    /// The period that was bought.
    pub from: Option<DateTime>,
    pub until: Option<DateTime>,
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
pub struct ShowSeller {}

/// Sets all of the seller's details for invoices.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct SetSeller {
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
    pub rates: Vec<(DateTime, String)>,
    /// The approval thresholds: the largest amounts that one user may post alone, such as `50.00 EUR`.
    #[serde(default)]
    pub alone: Vec<String>,
    /// The day on which months are closed by themselves, 1 to 28; 0: never.
    #[serde(default = "default_invoice_day")]
    pub invoice_day: u8,
    /// Whether tax is due when money comes in, not with the monthly invoice.
    #[serde(default)]
    pub vat_at_payment: bool,
    /// How many days a registrar has to pay what its balance did not cover.
    #[serde(default = "default_payment_days")]
    pub payment_days: u8,
    /// The currency in which the seller declares its tax. Invoices in other currencies also state the tax in this one.
    #[serde(default)]
    pub currency: Option<String>,
}

impl Default for SetSeller {
    fn default() -> SetSeller {
        SetSeller {
            name: String::new(),
            street: Vec::new(),
            postal_code: None,
            city: String::new(),
            country: String::new(),
            vat_id: None,
            company_id: None,
            rates: Vec::new(),
            alone: Vec::new(),
            invoice_day: default_invoice_day(),
            vat_at_payment: false,
            payment_days: default_payment_days(),
            currency: None,
        }
    }
}

fn default_invoice_day() -> u8 {
    2
}

fn default_payment_days() -> u8 {
    14
}

/// Issues the invoices and credit notes of a month.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct CloseMonth {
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
pub struct MonthClosed {
    pub invoices: Vec<InvoiceView>,
    /// Registrars whose invoice waits for a user, and what it lacks.
    pub held: Vec<String>,
}

/// Compares accounts, entries and invoices of a month.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ReconcileMonth {
    /// `2027-03`.
    pub month: String,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct MonthReconciled {
    pub accounts: Vec<AccountMonthView>,
    /// Sales with reversed charge, for the sales list: registrar, VAT number, net sum.
    pub union_sales: Vec<[String; 3]>,
    /// Contradictions. Normally there are none.
    pub wrong: Vec<String>,
    /// What a user should look at.
    pub look: Vec<String>,
}

/// An account in a month.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct AccountMonthView {
    pub name: String,
    pub opening: String,
    pub moved: String,
    pub closing: String,
}

/// What a report lists.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum ReportSubject {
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
pub struct ShowReport {
    pub on: ReportSubject,
    /// `2027-03`.
    pub month: String,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct BillingReport {
    pub heading: Vec<String>,
    /// The last rows are the totals, one for each currency.
    pub rows: Vec<Vec<String>>,
}

/// Lists invoices, newest first.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ListInvoices {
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
pub struct ShowInvoice {
    pub number: String,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct InvoiceDocument {
    pub invoice: InvoiceView,
    pub xml: String,
}

/// Recalculates the ledger from the journal and returns every mismatch. Normally there is none.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ReconcileLedger {}

/// Generates allocation tokens with the same terms.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct CreateToken {
    pub zone: String,
    #[serde(default)]
    pub labels: Vec<String>,
    #[serde(default)]
    pub classes: Vec<String>,
    #[serde(default)]
    pub registrars: Vec<String>,
    pub uses: u32,
    #[serde(default)]
    pub from: Option<DateTime>,
    #[serde(default)]
    pub until: Option<DateTime>,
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
    /// `None`: it waits for approval, and can be used after that.
    pub id: Option<u64>,
    /// The number of the approval that it waits for.
    pub waits: Option<u64>,
    /// Shown here only once.
    pub token: String,
    pub svtrid: String,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ListTokens {
    pub zone: String,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct TokenView {
    pub id: u64,
    pub labels: Vec<String>,
    pub registrars: Vec<String>,
    pub left: u32,
    pub created: DateTime,
    pub until: Option<DateTime>,
    pub classes: Vec<String>,
    /// `25 %`, or prices; `None`: it opens reserved names.
    pub discount: Option<String>,
    pub for_transfer: bool,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct RemoveToken {
    pub id: u64,
}

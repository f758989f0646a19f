//! Lists the transactions from bank statements, and assigns those that wait for staff.

use super::{invoices::original_number, registrar_accounts::ensure_own_currency};
use crate::{
    ApiError, Context, Mutation, Query, context::scan, dry_run::repeated_entries::ensure_no_duplicate,
    operation::Prepared, values::Open,
};
use clap::Args;
use finance::DoubtKind;
use registry::{
    Command,
    auth::Permission,
    billing::{self, BankBooking, BankState, BankTransaction},
    crypto::sealed_values,
    registrar,
};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use storage::View;
use words::words;

/// How many transactions a page has.
pub const TRANSACTIONS_LISTED_MAX: usize = 100;

words! {
    /// What has become of a bank transaction.
    pub enum BankTransactionStatus {
        Posted = "posted",
        Unassigned = "unassigned",
        PossibleDuplicate = "possible_duplicate",
        Ignored = "ignored",
    }
}

/// A transaction from a bank statement.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct BankTransactionView {
    pub number: Option<u64>,
    /// The booking day, such as `2027-04-05`.
    pub day: String,
    pub amount: String,
    /// The bank's reference, or a digest if the statement has none.
    pub reference: String,
    /// `posted`, `unassigned`, `possible_duplicate` or `ignored`.
    pub status: Open<BankTransactionStatus>,
    /// The clID of the registrar that it was posted to, or that a waiting one names.
    pub registrar: Option<String>,
    pub invoices: Vec<String>,
    /// The payer's name and text. They are erased when the transaction is posted or ignored, and only users who may
    /// assign it see them.
    pub payer: Option<String>,
    pub text: Option<String>,
    /// Why it waits: `unmatched`, `duplicate`, `unknown_value`, `not_booked`, `debit`, `returned`, `other_currency`,
    /// `other_account`, `batch`, `incomplete`, `unbalanced`, `reversed` or `closed_account`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub reason: Option<String>,
    /// What the file says about that, such as `State: REVERTED`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub reason_detail: Option<String>,
    /// Set while it waits because its statement doesn't add up: by how much the closing balance exceeds the opening
    /// balance and the booked transactions.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub difference: Option<String>,
}

impl BankTransactionView {
    /// Adds what is stored sealed.
    pub(super) fn with_details(mut self, details: &str) -> BankTransactionView {
        let mut lines = details.split('\n').map(str::to_owned);
        self.payer = lines.next();
        self.text = lines.next();
        if let Some(reason) = lines.next() {
            self.reason = Some(reason);
            self.reason_detail = lines.next().filter(|detail| !detail.is_empty());
        }
        self
    }

    /// Why it waits, in the caller's words for each kind of reason.
    pub fn explain(&self, sentence: impl Fn(DoubtKind) -> String) -> Option<String> {
        let detail = self.reason_detail.as_ref().map(|detail| format!(" ({detail})")).unwrap_or_default();
        Some(sentence(DoubtKind::parse(self.reason.as_ref()?)?) + &detail)
    }
}

pub(super) fn to_view(
    view: &View,
    number: Option<u64>,
    found: &BankTransaction,
) -> Result<BankTransactionView, ApiError> {
    let (status, reason) = match found.state {
        BankState::Unassigned if found.booking.is_posted_by_card(view)? => {
            (BankTransactionStatus::PossibleDuplicate, Some(DoubtKind::Duplicate))
        }
        BankState::Unassigned => (BankTransactionStatus::Unassigned, None),
        BankState::Reversed => (BankTransactionStatus::Unassigned, Some(DoubtKind::Reversed)),
        BankState::Unbalanced(..) => (BankTransactionStatus::Unassigned, Some(DoubtKind::Unbalanced)),
        BankState::PossibleDuplicate(_) => {
            (BankTransactionStatus::PossibleDuplicate, Some(DoubtKind::Duplicate))
        }
        BankState::Posted(_) => (BankTransactionStatus::Posted, None),
        BankState::Ignored => (BankTransactionStatus::Ignored, None),
    };
    let payer = found.state.payer();
    let difference = found.state.imbalance().map(|imbalance| imbalance.difference.to_string());
    Ok(BankTransactionView {
        number,
        day: found.booking.day.date(),
        amount: found.booking.money.to_string(),
        reference: found.booking.reference.clone(),
        status: status.into(),
        registrar: payer.map(|payer| registrar::handle_of(view, payer.registrar)).transpose()?,
        invoices: payer.iter().flat_map(|payer| &payer.invoices).map(ToString::to_string).collect(),
        payer: None,
        text: None,
        reason: reason.map(|kind| kind.as_str().into()),
        reason_detail: difference.clone(),
        difference,
    })
}

/// The payer, the text, and the word and detail of a reason to wait, each on a line. `None`: it doesn't wait.
pub(super) fn sealed_details(
    context: &Context,
    view: &View,
    booking: &BankBooking,
) -> Result<Option<String>, ApiError> {
    let key = booking.sealed_key();
    let Some(sealed) = sealed_values::get(view, &key)? else { return Ok(None) };
    let services = context.services();
    let details = sealed_values::open(services.keys.for_repository(&services.repository), &key, &sealed)?;
    Ok(Some(String::from_utf8_lossy(&details).into_owned()))
}

/// A stored transaction, with the payer's name and text if the user may assign it.
pub fn bank_transaction_view(
    context: &Context,
    view: &View,
    number: u64,
) -> Result<Option<BankTransactionView>, ApiError> {
    let Some(found) = billing::bank_transaction(view, number)? else { return Ok(None) };
    let mut shown = to_view(view, Some(number), &found)?;
    if found.state.is_unassigned()
        && context.ensure_permission(view, Permission::AccountCredit).is_ok()
        && let Some(details) = sealed_details(context, view, &found.booking)?
    {
        context.note_view(format!("payer of bank transaction {number}"));
        shown = shown.with_details(&details);
    }
    Ok(Some(shown))
}

/// Lists up to 100 transactions from bank statements, newest first.
#[derive(Args, Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ListBankTransactions {
    /// Only those that wait for staff
    #[serde(default)]
    #[arg(long)]
    pub unassigned: bool,
    /// Only those before this number, such as the last of the previous page
    #[serde(default)]
    #[arg(skip)]
    pub before: Option<u64>,
}

impl Query for ListBankTransactions {
    async fn run(self, context: &Context) -> Result<Vec<BankTransactionView>, ApiError> {
        let view = context.view().await?;
        let context = context.clone();
        scan(view, move |view| {
            let numbers = billing::bank_transactions(
                view,
                self.unassigned,
                self.before.unwrap_or(u64::MAX),
                TRANSACTIONS_LISTED_MAX,
            )?;
            numbers
                .into_iter()
                .filter_map(|number| bank_transaction_view(&context, view, number).transpose())
                .collect()
        })
        .await
    }
}

/// Posts a transaction from a bank statement to a registrar's account.
#[derive(Args, Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct AssignTransaction {
    /// The number of the transaction
    pub transaction: u64,
    /// The registrar, by clID
    pub registrar: String,
    /// An invoice that it pays. Without one, it pays the oldest invoices first
    #[serde(default)]
    #[arg(long = "invoice", value_name = "NUMBER")]
    pub invoices: Vec<String>,
    /// Post it even if it looks like a duplicate
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    #[arg(long)]
    pub force: bool,
}

impl Mutation for AssignTransaction {
    async fn prepare(self, context: &Context) -> Result<Prepared, ApiError> {
        let view = context.view().await?;
        if let Some(found) = billing::bank_transaction(&view, self.transaction)? {
            ensure_own_currency(&view, &self.registrar, found.booking.money.currency)?;
        }

        let invoices =
            self.invoices.iter().map(|text| original_number(&view, text)).collect::<Result<_, _>>()?;
        let assign =
            billing::BankAssign { transaction: self.transaction, registrar: Some(self.registrar), invoices };
        let command = Command::BankAssign(assign);
        if !self.force {
            ensure_no_duplicate(&view, &command)?;
        }
        Ok(Prepared::new(command))
    }
}

/// Posts all payments of a file that wait because its balances disagree with its transactions.
#[derive(Args, Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct AcceptStatement {
    /// The number of any of its waiting transactions
    pub transaction: u64,
}

impl Mutation for AcceptStatement {
    async fn prepare(self, _: &Context) -> Result<Prepared, ApiError> {
        Ok(Prepared::new(Command::BankAccept(billing::BankAccept { transaction: self.transaction })))
    }
}

/// Marks a transaction from a bank statement as no payment of a registrar. It can still be assigned later.
#[derive(Args, Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct IgnoreTransaction {
    /// The number of the transaction
    pub transaction: u64,
}

impl Mutation for IgnoreTransaction {
    async fn prepare(self, _: &Context) -> Result<Prepared, ApiError> {
        let ignore =
            billing::BankAssign { transaction: self.transaction, registrar: None, invoices: Vec::new() };
        Ok(Prepared::new(Command::BankAssign(ignore)))
    }
}

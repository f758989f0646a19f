//! Lists, opens and closes registrars' accounts, and sets their credit limits.

use super::parse_amount::{parse_currency, parse_units};
use crate::{ApiError, Context, Mutation, Query, context::scan, operation::Prepared};
use clap::Args;
use registry::{
    Command, CommandField, Refusal, RegistrarId,
    billing::{self, Currency, Money},
    registrar,
    view::paged_lists,
};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use storage::View;

/// Lists all accounts, or those of one registrar.
#[derive(Args, Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ListAccounts {
    /// Only this registrar's
    #[serde(default)]
    pub registrar: Option<String>,
}

impl Query for ListAccounts {
    async fn run(self, context: &Context) -> Result<Vec<AccountView>, ApiError> {
        scan(context.view().await?, move |view| {
            let selected = self.registrar.as_deref().map(|handle| registrar_id(view, handle)).transpose()?;

            let mut all = Vec::new();
            for one in billing::receivables(view)? {
                let id = one.registrar;
                let currency = one.currency;
                let account = &one.account;
                if selected.is_some_and(|selected| selected != id) {
                    continue;
                }

                let format_units = |units| Money { units, currency }.to_string();
                all.push(AccountView {
                    registrar: registrar::handle_of(view, id)?,
                    balance: format_units(account.balance),
                    held: format_units(account.held),
                    limit: format_units(account.limit),
                    available: format_units(account.available()),
                    warn: account.warn.map(format_units),
                    entries: account.entries,
                    open: Some(format_units(one.open())),
                    overdue: Some(format_units(one.overdue(registry::view::state_time(view)))),
                    reference: Some(billing::PaymentReference::Account(id).electronic()),
                    is_closed: account.is_closed,
                });
            }

            Ok(all)
        })
        .await
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct AccountView {
    pub registrar: String,
    pub balance: String,
    pub held: String,
    pub limit: String,
    pub available: String,
    /// The registrar is warned when no more than this is available.
    pub warn: Option<String>,
    pub entries: u64,
    /// What is still to pay of its invoices, and how much of that is overdue.
    #[serde(default)]
    pub open: Option<String>,
    #[serde(default)]
    pub overdue: Option<String>,
    /// The payment reference for payments in advance.
    #[serde(default)]
    pub reference: Option<String>,
    /// A closed account pays for no purchase.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_closed: bool,
}

/// Opens an account, or changes its limits.
#[derive(Args, Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct SetAccount {
    /// The registrar, by clID
    pub registrar: String,
    /// The currency, as EUR
    pub currency: String,
    /// How far below zero purchases may take the balance
    #[serde(default)]
    #[arg(long, value_name = "AMOUNT")]
    pub limit: Option<String>,
    /// Warn the registrar when its available credit falls to this amount; "" removes it
    #[serde(default)]
    #[arg(long, value_name = "AMOUNT")]
    pub warn: Option<String>,
}

impl Mutation for SetAccount {
    async fn prepare(self, _: &Context) -> Result<Prepared, ApiError> {
        Ok(Prepared::new(Command::AccountSet(self.command()?)))
    }
}

impl SetAccount {
    pub(crate) fn command(self) -> Result<billing::AccountSet, ApiError> {
        let currency = parse_currency(&self.currency)?;
        let units = |text: String| {
            parse_units(&text, currency).map_err(|error| ApiError::bad_request("amount", error.to_string()))
        };
        let edit = |text: String| (!text.is_empty()).then(|| units(text)).transpose();
        let limit = self.limit.map(units).transpose()?;
        let warn = self.warn.map(edit).transpose()?;
        Ok(billing::AccountSet { registrar: self.registrar, currency, limit, warn })
    }
}

/// Closes an account, and removes its credit limit. It keeps its balance and entries, and still takes refunds and payments.
#[derive(Args, Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct CloseAccount {
    /// The registrar, by clID
    pub registrar: String,
    /// The currency, as EUR
    pub currency: String,
}

impl Mutation for CloseAccount {
    async fn prepare(self, _: &Context) -> Result<Prepared, ApiError> {
        let currency = parse_currency(&self.currency)?;
        Ok(Prepared::new(Command::AccountClose(billing::AccountClose {
            registrar: self.registrar,
            currency,
        })))
    }
}

/// Refuses money in a currency in which a registrar has no account, if it has another. The rule's own refusal says only
/// that the account is missing, which leads staff to open it.
pub(super) fn ensure_own_currency(view: &View, handle: &str, currency: Currency) -> Result<(), ApiError> {
    let Some((id, _)) = registrar::by_handle(view, handle)? else { return Ok(()) };
    let Some((own, _)) = paged_lists::primary_account(view, id)? else { return Ok(()) };
    if billing::account(view, id, currency)?.is_some() {
        return Ok(());
    }

    let object = format!("an account of {handle} in {currency}");
    let mut error = ApiError::from(Refusal::NotFound { about: CommandField::Object, object });
    error.message = format!(
        "{}; {handle} pays in {own}, and another account can change that. Convert the amount to {own}, record it with \
         `billing pay`, and ignore its bank transaction",
        error.message
    );
    Err(error)
}

pub(crate) fn registrar_id(view: &View, handle: &str) -> Result<RegistrarId, ApiError> {
    let missing = || Refusal::NotFound { about: CommandField::Object, object: handle.into() };
    Ok(registrar::by_handle(view, handle)?.ok_or_else(missing)?.0)
}

//! `namingo-admin account …`, `invoice …` and `transaction …`, whose lists `billing` has too.

use super::bank_statements;
use crate::{
    output::{
        columns::{columns, or_dash},
        list::{ListArgs, ListOptions, page_by_key, parse_cursor},
        result::{CliError, CommandOutput},
    },
    target_node::TargetNode,
};
use admin::Client;
use clap::Subcommand;
use operations::{
    AccountView, INVOICES_LISTED_MAX, InvoiceDocument, InvoiceView, ListAccounts, ListBankTransactions,
    ListInvoices, Open, ShowInvoice, TRANSACTIONS_LISTED_MAX,
};
use registry::billing::TaxTreatment;

const ACCOUNT_HEADING: [&str; 8] =
    ["REGISTRAR", "BALANCE", "SET ASIDE", "LIMIT", "AVAILABLE", "WARNED AT", "OPEN", "OVERDUE"];
const INVOICE_HEADING: [&str; 11] =
    ["NUMBER", "REGISTRAR", "MONTH", "NET", "TAXED", "TAX", "TOTAL", "CORRECTS", "STATUS", "OPEN", "DUE"];

#[derive(Debug, Subcommand)]
pub enum AccountCommand {
    /// List the registrars' balances and available credit.
    #[command(after_long_help = "Example:\n  namingo-admin account list --format csv")]
    List(ListArgs<ListAccounts>),
    /// Show an account. `billing statement` has its entries.
    #[command(after_long_help = "Example:\n  namingo-admin account show alpha EUR")]
    Show {
        /// The registrar, by clID
        registrar: String,
        /// The currency of the account
        currency: String,
    },
}

#[derive(Debug, Subcommand)]
pub enum InvoiceCommand {
    /// List invoices, the newest first, 100 by default.
    #[command(after_long_help = "Example:\n  namingo-admin invoice list --unpaid")]
    List(ListArgs<ListInvoices>),
    /// Show an invoice or a credit note. `billing invoice` writes its XML or PDF.
    #[command(after_long_help = "Example:\n  namingo-admin invoice show 2027-000123")]
    Show(ShowInvoice),
}

#[derive(Debug, Subcommand)]
pub enum TransactionCommand {
    /// List the transactions, the newest first, 100 by default.
    #[command(after_long_help = "Example:\n  namingo-admin transaction list --unassigned")]
    List(ListArgs<ListBankTransactions>),
    /// Show a transaction.
    #[command(after_long_help = "Example:\n  namingo-admin transaction show 17")]
    Show {
        /// Its number
        number: u64,
    },
}

impl AccountCommand {
    pub async fn run(self, target: &TargetNode) -> Result<CommandOutput, CliError> {
        let client = target.client()?;
        match self {
            AccountCommand::List(args) => accounts(&client, &args).await,
            AccountCommand::Show { registrar, currency } => {
                let mut all = client.call(&ListAccounts { registrar: Some(registrar.clone()) }).await?;
                all.retain(|account| account.balance.ends_with(&format!(" {}", currency.to_uppercase())));
                let Some(account) = all.first() else {
                    return Err(CliError::Failed(format!("{registrar} has no account in {currency}")));
                };
                ListOptions::only(account.registrar.clone()).show(all, ACCOUNT_HEADING, account_row)
            }
        }
    }
}

impl InvoiceCommand {
    pub async fn run(self, target: &TargetNode) -> Result<CommandOutput, CliError> {
        let client = target.client()?;
        match self {
            InvoiceCommand::List(args) => invoices(&client, with_limit(args, INVOICES_LISTED_MAX)).await,
            InvoiceCommand::Show(request) => {
                let invoice = fetch_invoice(&client, &request).await?.invoice;
                ListOptions::only(invoice.number.clone()).show(vec![invoice], INVOICE_HEADING, invoice_row)
            }
        }
    }
}

impl TransactionCommand {
    pub async fn run(self, target: &TargetNode) -> Result<CommandOutput, CliError> {
        let client = target.client()?;
        match self {
            TransactionCommand::List(args) => {
                transactions(&client, with_limit(args, TRANSACTIONS_LISTED_MAX)).await
            }
            TransactionCommand::Show { number } => {
                let request = ListBankTransactions { unassigned: false, before: number.checked_add(1) };
                let page = client.call(&request).await?;
                ListOptions::only(number.to_string()).show(
                    page,
                    bank_statements::HEADING,
                    bank_statements::row,
                )
            }
        }
    }
}

/// Says on standard error if a corrected invoice replaces it.
pub async fn fetch_invoice(client: &Client, request: &ShowInvoice) -> Result<InvoiceDocument, CliError> {
    let found = client.call(request).await?;
    if let Some(newer) = &found.invoice.replaced_by {
        crate::output::note(&format!("The corrected invoice {newer} replaces {}.", found.invoice.number));
    }
    Ok(found)
}

/// With a limit, a list that is cut names `--cursor`, and says so with `--json` too.
fn with_limit<R: clap::Args>(mut args: ListArgs<R>, default: usize) -> ListArgs<R> {
    args.options.limit = args.options.limit.or(u32::try_from(default).ok());
    args
}

pub async fn accounts(client: &Client, args: &ListArgs<ListAccounts>) -> Result<CommandOutput, CliError> {
    let mut all = client.call(&args.request).await?;
    let sentence = match &args.request.registrar {
        Some(handle) => format!("{handle} has no account. Open one with `billing account`."),
        None => "There are no accounts.".to_owned(),
    };
    let list = args.options.cut(&mut all)?;
    let closed = String::from_iter(all.iter().filter(|it| it.is_closed).map(closed_note));
    list.rows(ACCOUNT_HEADING, &all, account_row).if_empty(&sentence).between("", &closed).output(&all)
}

fn closed_note(account: &AccountView) -> String {
    let currency = account.balance.rsplit(' ').next().unwrap_or_default();
    format!("The account of {} in {currency} is closed.\n", account.registrar)
}

pub async fn invoices(client: &Client, args: ListArgs<ListInvoices>) -> Result<CommandOutput, CliError> {
    let ListArgs { request, options } = args;
    let (all, list) = options
        .fetch(request.before.clone(), INVOICES_LISTED_MAX, async |before, wanted| {
            let page = client.call(&ListInvoices { before, ..request.clone() }).await?;
            Ok(page_by_key(page, wanted, INVOICES_LISTED_MAX, |it| it.number.clone()))
        })
        .await?;
    list.rows(INVOICE_HEADING, &all, invoice_row).own_hint(before_hint).output(&all)
}

pub async fn transactions(
    client: &Client,
    args: ListArgs<ListBankTransactions>,
) -> Result<CommandOutput, CliError> {
    let ListArgs { mut request, options } = args;
    let (all, list) = options
        .fetch(None, TRANSACTIONS_LISTED_MAX, async |from, wanted| {
            request.before = from.as_deref().map(parse_cursor::<u64>).transpose()?.or(request.before);
            let page = client.call(&request).await?;
            Ok(page_by_key(page, wanted, TRANSACTIONS_LISTED_MAX, |it| or_dash(it.number)))
        })
        .await?;
    list.rows(bank_statements::HEADING, &all, bank_statements::row).own_hint(before_hint).output(&all)
}

fn before_hint(next: &str) -> String {
    format!("There may be more: use --before {next}\n")
}

fn account_row(account: &AccountView) -> [String; 8] {
    [
        account.registrar.clone(),
        account.balance.clone(),
        account.held.clone(),
        account.limit.clone(),
        account.available.clone(),
        or_dash(account.warn.as_ref()),
        or_dash(account.open.as_ref()),
        or_dash(account.overdue.as_ref()),
    ]
}

pub fn render_invoices(all: &[InvoiceView]) -> String {
    columns(INVOICE_HEADING, &Vec::from_iter(all.iter().map(invoice_row)))
}

fn invoice_row(invoice: &InvoiceView) -> [String; 11] {
    [
        invoice.number.clone(),
        invoice.registrar.clone(),
        invoice.month.clone(),
        invoice.net.clone(),
        tax_category_name(&invoice.category).to_owned(),
        invoice.tax.clone(),
        invoice.total.clone(),
        or_dash(invoice.of.as_ref()),
        or_dash(invoice.status.as_ref()),
        or_dash(invoice.open.as_ref()),
        or_dash(invoice.due.as_ref()),
    ]
}

/// A tax category of EN 16931 in words.
fn tax_category_name(category: &Open<TaxTreatment>) -> &str {
    match category.known() {
        Some(TaxTreatment::Standard) => "standard rate",
        Some(TaxTreatment::ReverseCharge) => "reverse charge",
        Some(TaxTreatment::Outside) => "not taxable",
        None => category.as_str(),
    }
}

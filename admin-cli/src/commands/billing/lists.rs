//! `namingo-admin billing accounts`, `invoices` and `transactions`.

use super::bank_statements;
use crate::output::{
    columns::{columns, or_dash},
    list::{ListArgs, page_by_key, parse_cursor},
    result::{CliError, CommandOutput},
};
use admin::Client;
use operations::{
    billing::{
        AccountView, INVOICES_LISTED_MAX, InvoiceDocument, InvoiceView, ListAccounts, ListBankTransactions,
        ListInvoices, ShowInvoice, TRANSACTIONS_LISTED_MAX,
    },
    values::Open,
};
use registry::billing::TaxTreatment;

const ACCOUNT_HEADING: [&str; 8] =
    ["REGISTRAR", "BALANCE", "SET ASIDE", "LIMIT", "AVAILABLE", "WARNED AT", "OPEN", "OVERDUE"];
const INVOICE_HEADING: [&str; 11] =
    ["NUMBER", "REGISTRAR", "MONTH", "NET", "TAXED", "TAX", "TOTAL", "CORRECTS", "STATUS", "OPEN", "DUE"];

/// Says on standard error if a corrected invoice replaces it.
pub async fn fetch_invoice(client: &Client, request: &ShowInvoice) -> Result<InvoiceDocument, CliError> {
    let found = client.call(request).await?;
    if let Some(newer) = &found.invoice.replaced_by {
        crate::output::note(&format!("The corrected invoice {newer} replaces {}.", found.invoice.number));
    }
    Ok(found)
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
        .fetch(INVOICES_LISTED_MAX, async |before, wanted| {
            let page = client.call(&ListInvoices { before, ..request.clone() }).await?;
            Ok(page_by_key(page, wanted, INVOICES_LISTED_MAX, |it| it.number.clone()))
        })
        .await?;
    list.rows(INVOICE_HEADING, &all, invoice_row).output(&all)
}

pub async fn transactions(
    client: &Client,
    args: ListArgs<ListBankTransactions>,
) -> Result<CommandOutput, CliError> {
    let ListArgs { mut request, options } = args;
    let (all, list) = options
        .fetch(TRANSACTIONS_LISTED_MAX, async |from, wanted| {
            request.before = from.as_deref().map(parse_cursor::<u64>).transpose()?;
            let page = client.call(&request).await?;
            Ok(page_by_key(page, wanted, TRANSACTIONS_LISTED_MAX, |it| or_dash(it.number)))
        })
        .await?;
    list.rows(bank_statements::HEADING, &all, bank_statements::row).output(&all)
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

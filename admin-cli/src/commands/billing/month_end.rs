//! `namingo-admin billing close`, `reconcile`, `tax` and `report`: the end of a month.

use crate::{
    commands::billing::lists::render_invoices,
    long_request::call_with_progress,
    output::{
        self,
        columns::{columns, or_dash},
        list::ListArgs,
        result::{CliError, CommandOutput},
    },
};
use admin::Client;
use clap::Args;
use config::command_hint;
use operations::{
    billing::{
        CloseMonth, Conversion, LatePaymentView, MonthReconciled, ReconcileMonth, ShowReport,
        StreamReconciliation,
    },
    reports::{ExportTax, TAX_COLUMNS, TaxRowView},
};
use std::fmt::Write;

#[derive(Debug, Args)]
pub struct CloseArgs {
    #[command(flatten)]
    request: CloseMonth,
    /// What one unit of a currency costs in the seller's currency, as USD=0.9217
    #[arg(long, value_name = "CURRENCY=RATE")]
    rate: Vec<String>,
}

#[derive(Debug, Args)]
pub struct ReconcileArgs {
    /// The month, as 2027-03 [default: only whether the ledger balances]
    month: Option<String>,
}

impl CloseArgs {
    pub async fn run(self, client: &Client) -> Result<CommandOutput, CliError> {
        let rate =
            |text: &String| text.split_once('=').map(|(code, rate)| (code.to_owned(), rate.to_owned()));
        let form = || CliError::Usage("a rate is written as USD=0.9217".into());
        let rates = self.rate.iter().map(rate).collect::<Option<_>>().ok_or_else(form)?;
        let request = CloseMonth { rates, ..self.request };
        let closed = client.call(&request).await?;
        let mut waiting: String = closed.held.iter().map(|of| format!("needs attention: {of}\n")).collect();
        for (number, characters) in &closed.missing_characters {
            let named = Vec::from_iter(characters.chars().map(|c| format!("{c} (U+{:04X})", u32::from(c))))
                .join(", ");
            let _ = writeln!(
                waiting,
                "warning: the PDF of {number} can't show {named}; add a font to `cluster.invoice_fonts`"
            );
        }
        for unusual in &closed.unusual_rates {
            let _ =
                writeln!(waiting, "warning: {} is far from the last rate, {}", unusual.rate, unusual.last);
        }

        let complete = closed.held.is_empty();
        let tables = render_invoices(&closed.invoices) + &render_conversions(&closed.conversions);
        let issued = if closed.invoices.is_empty() {
            command_hint::complete(
                "No new invoices. `namingo-admin billing invoices` lists the earlier ones.\n",
            )
        } else if request.dry_run {
            tables + "This is a draft. Nothing was issued, and the numbers can still change.\n"
        } else {
            tables
        };
        Ok(CommandOutput::new(&closed, issued + &waiting)?.with_success(complete))
    }
}

fn render_conversions(all: &[Conversion]) -> String {
    if all.is_empty() {
        return String::new();
    }
    let row = |it: &Conversion| {
        [
            it.number.clone(),
            it.registrar.clone(),
            it.rate.clone(),
            or_dash(it.net_in_tax_currency.as_ref()),
            or_dash(it.tax_in_tax_currency.as_ref()),
        ]
    };
    let heading = ["NUMBER", "REGISTRAR", "EXCHANGE RATE", "NET", "TAX"];
    format!("\nIn the tax currency:\n{}", columns(heading, &Vec::from_iter(all.iter().map(row))))
}

impl ReconcileArgs {
    pub async fn run(self, client: &Client) -> Result<CommandOutput, CliError> {
        let Some(month) = self.month else {
            let discrepancies: Vec<String> = call_with_progress(client, &StreamReconciliation {}).await?;
            let text = if discrepancies.is_empty() {
                "the ledger balances".into()
            } else {
                discrepancies.join("\n")
            };
            return Ok(CommandOutput::new(&discrepancies, text)?.with_success(discrepancies.is_empty()));
        };
        let report = client.call(&ReconcileMonth { month }).await?;
        let complete = report.wrong.is_empty();
        Ok(CommandOutput::new(&report, render(&report))?.with_success(complete))
    }
}

fn render(report: &MonthReconciled) -> String {
    let rows: Vec<_> = report
        .accounts
        .iter()
        .map(|a| [a.name.clone(), a.opening.clone(), a.moved.clone(), a.closing.clone()])
        .collect();
    let mut text = columns(["ACCOUNT", "BEFORE", "IN THE MONTH", "AFTER"], &rows);
    if !report.union_sales.is_empty() {
        text += "\nSales with reversed charge, for the sales list:\n";
        let rows = report.union_sales.iter().cloned().enumerate().map(|(at, [registrar, vat_id, net])| {
            let converted = report.union_sales_in_tax_currency.get(at).and_then(Option::as_ref);
            [registrar, vat_id, net, or_dash(converted)]
        });
        text += &columns(["REGISTRAR", "VAT NUMBER", "NET", "IN TAX CURRENCY"], &Vec::from_iter(rows));
    }
    text += &render_late("Booked by the bank in the month, and posted later", &report.posted_later);
    text += &render_late("Posted in the month, and booked by the bank earlier", &report.booked_earlier);
    text += "\nCompare the bank's account with its statement.\n";
    for (mark, lines) in [("warning", &report.look), ("WRONG", &report.wrong)] {
        for line in lines {
            let _ = writeln!(text, "{mark}: {}", command_hint::complete(line));
        }
    }
    if report.wrong.is_empty() {
        text += "Accounts, entries and invoices agree.\n";
    }
    text
}

fn render_late(title: &str, payments: &[LatePaymentView]) -> String {
    if payments.is_empty() {
        return String::new();
    }
    let row = |it: &LatePaymentView| {
        let entry = if it.is_reversal { "reversal" } else { "payment" };
        [it.booked.clone(), it.registrar.clone(), entry.into(), it.amount.clone(), it.reference.clone()]
    };
    let heading = ["BOOKED", "REGISTRAR", "ENTRY", "AMOUNT", "REFERENCE"];
    format!("\n{title}:\n{}", columns(heading, &Vec::from_iter(payments.iter().map(row))))
}

/// Prints all rows unless there is a limit, because a part would give a wrong return.
pub async fn tax(client: &Client, args: ListArgs<ExportTax>) -> Result<CommandOutput, CliError> {
    let mut request = args.request;
    let options = args.options.or_csv();
    let mut warnings = Vec::new();
    let (rows, list) = options
        .fetch(usize::MAX, async |from, _| {
            request.from = from;
            let page = client.call(&request).await?;
            warnings = page.warnings;
            Ok((page.rows, page.next))
        })
        .await?;

    for warning in warnings {
        output::note(&format!("Warning: {warning}"));
    }
    list.rows(TAX_COLUMNS, &rows, TaxRowView::cells).output(&rows)
}

pub async fn report(client: &Client, request: &ShowReport) -> Result<CommandOutput, CliError> {
    let report = client.call(request).await?;
    let line = |cells: &Vec<String>| {
        spreadsheet::line(cells.iter().map(|text| spreadsheet::CsvCell::number_or_text(text)))
    };
    let text: String = std::iter::once(&report.heading).chain(&report.rows).map(line).collect();
    CommandOutput::data(&report, text)
}

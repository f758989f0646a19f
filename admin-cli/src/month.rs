//! `namingo-admin money close`, `check` and `report`: the end of a month.

use crate::{
    answer::{Answer, Stop},
    columns::columns,
    money::invoices,
};
use admin::{
    Client,
    wire::{BooksCheck, MoneyReport, MonthCheck, MonthClose, MonthReport, ReportOn},
};
use clap::{Args, ValueEnum};
use cluster::hint;
use std::fmt::Write;

#[derive(Debug, Args)]
pub struct Close {
    /// The month, as 2027-03
    month: String,
    /// What one unit of a currency costs in the seller's currency, as USD=0.9217; may be repeated
    #[arg(long, value_name = "CURRENCY=RATE")]
    rate: Vec<String>,
    /// Only print what would be issued
    #[arg(long)]
    dry_run: bool,
}

#[derive(Debug, Args)]
pub struct Check {
    /// The month, as 2027-03 [default: only whether the books balance]
    month: Option<String>,
}

#[derive(Debug, Args)]
pub struct Report {
    /// What it lists
    on: On,
    /// The month, as 2027-03
    month: String,
}

#[derive(Clone, Copy, Debug, ValueEnum)]
enum On {
    /// Uses, discounts and refunds, by registrar and day
    Promotions,
    /// Tokens that were made or used
    Tokens,
    /// Early access fees
    EarlyAccess,
    /// Names with a price class
    Premium,
    /// Special prices of registrars and groups, next to the list prices
    OwnPrices,
}

impl Close {
    pub async fn run(self, client: &Client) -> Result<Answer, Stop> {
        let rate =
            |text: &String| text.split_once('=').map(|(code, rate)| (code.to_owned(), rate.to_owned()));
        let form = || Stop::Usage("a rate is written as USD=0.9217".into());
        let rates = self.rate.iter().map(rate).collect::<Option<_>>().ok_or_else(form)?;
        let closed = client.call(&MonthClose { month: self.month, rates, dry_run: self.dry_run }).await?;
        let waiting: String = closed.held.iter().map(|of| format!("waits for a person: {of}\n")).collect();
        let complete = closed.held.is_empty();
        let issued = if closed.invoices.is_empty() {
            hint::complete("No new invoices. `namingo-admin money invoices` lists the earlier ones.\n")
        } else if self.dry_run {
            invoices(&closed.invoices)
                + "This is a draft. Nothing was issued, and the numbers can still change.\n"
        } else {
            invoices(&closed.invoices)
        };
        Ok(Answer::new(&closed, issued + &waiting)?.complete(complete))
    }
}

impl Check {
    pub async fn run(self, client: &Client) -> Result<Answer, Stop> {
        let Some(month) = self.month else {
            let wrong = client.call(&BooksCheck {}).await?;
            let text = if wrong.is_empty() { "the books balance".into() } else { wrong.join("\n") };
            return Ok(Answer::new(&wrong, text)?.complete(wrong.is_empty()));
        };
        let report = client.call(&MonthCheck { month }).await?;
        let complete = report.wrong.is_empty();
        Ok(Answer::new(&report, text(&report))?.complete(complete))
    }
}

fn text(report: &MonthReport) -> String {
    let rows: Vec<_> = report
        .accounts
        .iter()
        .map(|a| [a.name.clone(), a.opening.clone(), a.moved.clone(), a.closing.clone()])
        .collect();
    let mut text = columns(["ACCOUNT", "BEFORE", "IN THE MONTH", "AFTER"], &rows);
    if !report.union_sales.is_empty() {
        text += "\nSales with reversed charge, for the sales list:\n";
        text += &columns(["REGISTRAR", "VAT NUMBER", "NET"], &report.union_sales);
    }
    text += "\nCompare the bank's account with its statement.\n";
    for (mark, lines) in [("look at", &report.look), ("WRONG", &report.wrong)] {
        for line in lines {
            // Writing into a String can't fail.
            let _ = writeln!(text, "{mark}: {}", hint::complete(line));
        }
    }
    if report.wrong.is_empty() {
        text += "Accounts, entries and invoices agree.\n";
    }
    text
}

impl Report {
    pub async fn run(self, client: &Client) -> Result<Answer, Stop> {
        let on = match self.on {
            On::Promotions => ReportOn::Promotions,
            On::Tokens => ReportOn::Tokens,
            On::EarlyAccess => ReportOn::EarlyAccess,
            On::Premium => ReportOn::Premium,
            On::OwnPrices => ReportOn::OwnPrices,
        };
        let report = client.call(&MoneyReport { on, month: self.month }).await?;
        let line =
            |cells: &Vec<String>| table::line(cells.iter().map(|text| table::Cell::number_or_text(text)));
        let text: String = std::iter::once(&report.heading).chain(&report.rows).map(line).collect();
        Answer::data(&report, text)
    }
}

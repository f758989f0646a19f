//! `namingo-admin report …`: monthly figures, and ICANN's monthly reports.
//!
//! These commands may not compute the figures. They print or store what a node sends.

mod sqlite;

use crate::{
    output::{
        columns::columns,
        result::{CliError, CommandOutput},
    },
    target_node::TargetNode,
};
use clap::{Args, Subcommand, ValueEnum};
use operations::reports::{
    DecideExemption, FiguresView, MonthlyReportView, MonthlyReportsView, SendMonthlyReports, SetDisputes,
    SetDnsFigures, ShowFigures, ShowMonthlyReports,
};
use registry::reports::Figure;
use sqlite::SqliteArgs;

#[derive(Debug, Subcommand)]
pub enum ReportCommand {
    /// A month's figures by TLD and registrar, as CSV.
    ///
    /// Registrations, renewals and incoming transfers count in the month in which their grace period ends, and
    /// deletions in the month of the purge.
    #[command(after_long_help = "Example:\n  namingo-admin report figures 2027-03 > figures.csv")]
    Figures(ShowFigures),
    /// Show whether ICANN's two reports for a month are ready, or print one as it would be sent.
    #[command(after_long_help = "Examples:\n  \
        namingo-admin report show example 2027-03\n  \
        namingo-admin report show example 2027-03 --csv transactions")]
    Show(ShowArgs),
    /// Enter the queries that a DNS provider has counted. The activity report waits for them.
    #[command(
        after_long_help = "Example:\n  namingo-admin report dns example 2027-03 quay --udp-received 9000 \
        --udp-responded 8990 --tcp-received 40 --tcp-responded 40"
    )]
    Dns(SetDnsFigures),
    /// Enter a registrar's transfer disputes.
    #[command(after_long_help = "Example:\n  namingo-admin report disputes example 2027-03 alpha --won 1")]
    Disputes(SetDisputes),
    /// Decide a request for an exemption from the add grace limit. Granted domains are refunded.
    ///
    /// The request is reported in the month of the decision. A large refund needs four-eyes approval.
    #[command(
        after_long_help = "Example:\n  namingo-admin report exemption example 2027-03 alpha --requested 10 \
        --granted 10 --reason \"a faulty script\""
    )]
    Exemption(DecideExemption),
    /// Send a month's reports to ICANN, or replace those that have changed since.
    ///
    /// The exit status is 1 if a report still waits for data.
    #[command(after_long_help = "Example:\n  namingo-admin report send example 2027-03")]
    Send(SendMonthlyReports),
    /// Write the registry to one SQLite file, for sqlite3, DuckDB or Metabase.
    ///
    /// It has TLDs, registrars, domains, hosts, contacts, life-cycle events, the ledger and invoices, all of one moment,
    /// and no secrets. docs/reference/sqlite.md describes the tables.
    #[command(after_long_help = "Examples:\n  \
        namingo-admin report sqlite registry.db\n  \
        namingo-admin report sqlite audit.db --personal-data --reason \"yearly audit\"")]
    Sqlite(SqliteArgs),
}

#[derive(Debug, Args)]
pub struct ShowArgs {
    #[command(flatten)]
    request: ShowMonthlyReports,
    /// Print this report
    #[arg(long, value_name = "REPORT")]
    csv: Option<ReportKind>,
}

#[derive(Clone, Copy, Debug, ValueEnum)]
enum ReportKind {
    /// The per-registrar transactions report
    Transactions,
    /// The registry functions activity report
    Activity,
}

impl ReportCommand {
    pub async fn run(self, target: &TargetNode) -> Result<CommandOutput, CliError> {
        let client = target.client()?;
        match self {
            ReportCommand::Figures(request) => {
                let rows = client.call(&request).await?;
                CommandOutput::data(&rows, figures_csv(&rows))
            }
            ReportCommand::Show(ShowArgs { request, csv }) => {
                let shown = client.call(&request).await?;
                match csv {
                    Some(ReportKind::Transactions) => {
                        CommandOutput::data(&shown, shown.transactions.csv.clone())
                    }
                    Some(ReportKind::Activity) => CommandOutput::data(&shown, shown.activity.csv.clone()),
                    None => CommandOutput::new(&shown, render(&shown)),
                }
            }
            ReportCommand::Sqlite(export) => export.run(&client).await,
            ReportCommand::Dns(request) => CommandOutput::receipt(&client.call(&request).await?, "saved"),
            ReportCommand::Disputes(request) => {
                CommandOutput::receipt(&client.call(&request).await?, "saved")
            }
            ReportCommand::Exemption(request) => {
                CommandOutput::receipt(&client.call(&request).await?, "recorded")
            }
            ReportCommand::Send(request) => {
                let shown = client.call(&request).await?;
                let is_complete = shown.transactions.missing.is_empty() && shown.activity.missing.is_empty();
                Ok(CommandOutput::new(&shown, render(&shown))?.with_success(is_complete))
            }
        }
    }
}

fn figures_csv(rows: &[FiguresView]) -> String {
    let names: Vec<String> = Figure::columns().into_iter().map(|(name, _)| name).collect();
    let line = |first: [&str; 2], rest: &[String]| {
        spreadsheet::line(
            first
                .into_iter()
                .chain(rest.iter().map(String::as_str))
                .map(spreadsheet::CsvCell::number_or_text),
        )
    };
    let row = |row: &FiguresView| {
        let cells = names.iter().map(|name| row.figures.get(name).map(i64::to_string).unwrap_or_default());
        line([&row.tld, &row.registrar], &cells.collect::<Vec<_>>())
    };
    line(["tld", "registrar"], &names) + &rows.iter().map(row).collect::<String>()
}

fn render(shown: &MonthlyReportsView) -> String {
    let report = |report: &MonthlyReportView| {
        [report.file.clone(), report.status.to_string(), report.missing.join(", ")]
    };
    let mut text =
        columns(["REPORT", "STATUS", "MISSING"], &[&shown.transactions, &shown.activity].map(report));

    if !shown.dns.is_empty() {
        let provider = |(name, counts): (&String, &[u64; 4])| {
            let [a, b, c, d] = counts.map(|count| count.to_string());
            [name.clone(), a, b, c, d]
        };
        let heading = ["DNS PROVIDER", "UDP RECEIVED", "UDP ANSWERED", "TCP RECEIVED", "TCP ANSWERED"];
        text = text + "\n" + &columns(heading, &shown.dns.iter().map(provider).collect::<Vec<_>>());
    }

    if !shown.exemptions.is_empty() {
        let rows = shown.exemptions.iter().map(|it| {
            [
                it.registrar.clone(),
                it.month.clone(),
                it.requested.to_string(),
                it.granted.to_string(),
                it.reason.clone(),
            ]
        });
        text = text
            + "\n"
            + &columns(
                ["EXEMPTION FOR", "MONTH", "REQUESTED", "GRANTED", "REASON"],
                &rows.collect::<Vec<_>>(),
            );
    }

    text
}

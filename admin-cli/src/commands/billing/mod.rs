//! `namingo-admin billing …`: accounts, payments, manual entries, statements and invoices.

pub(crate) mod allocation_token;
pub(crate) mod bank_statements;
pub(crate) mod lists;
mod month_end;
mod posting_files;
pub(crate) mod price;
pub(crate) mod promotion;
pub(crate) mod seller_details;

use crate::{
    input::EncodingArg,
    output::{
        columns::columns,
        list::ListArgs,
        result::{CliError, CommandOutput},
        streamed_list::StreamedList,
    },
    target_node::TargetNode,
};
use admin::Client;
use clap::{Args, Subcommand};
use operations::{
    billing::{
        AcceptStatement, AssignTransaction, CloseAccount, CorrectInvoice, EntryView, IgnoreTransaction,
        ListAccounts, ListBankTransactions, ListInvoices, PostEntry, PostPayment, RemindInvoice,
        ReversePayment, SetAccount, SetBillingProfile, ShowBillingSummary, ShowInvoice, ShowInvoicePdf,
        ShowReport, ShowStatement,
    },
    reports::ExportTax,
    values::DateTime,
};
use seller_details::SellerArgs;
use std::path::PathBuf;

#[derive(Debug, Subcommand)]
pub enum BillingCommand {
    /// List the registrars' balances and available credit.
    #[command(
        after_long_help = "Examples:\n  namingo-admin billing accounts\n  namingo-admin billing accounts alpha"
    )]
    Accounts(ListArgs<ListAccounts>),
    /// Open an account, or change its credit limit and the threshold of its warning.
    ///
    /// A registrar pays in the first currency of a TLD in which it has an open account. So a second account can change
    /// its currency at once. --dry-run warns of that before, and `billing close-account` undoes it.
    #[command(after_long_help = "Examples:\n  \
        namingo-admin billing account alpha EUR\n  \
        namingo-admin billing account alpha EUR --limit 500.00 --warn 100.00")]
    Account(SetAccount),
    /// Close an account, so that the registrar pays from another one.
    ///
    /// The account loses its credit limit. It keeps its balance and entries, and still takes refunds and payments.
    /// `billing account` opens it again. The last open account can't be closed.
    #[command(after_long_help = "Example:\n  namingo-admin billing close-account beta EUR --dry-run")]
    CloseAccount(CloseAccount),
    /// Set a registrar's price group and VAT number.
    ///
    /// An invoice waits if the VAT number lacks the prefix or the form of the registrar's country. The registry does
    /// not look numbers up in VIES: do that yourself, and keep the result.
    #[command(
        after_long_help = "Example:\n  namingo-admin billing profile alpha --vat-id NL001234567B01 --group volume"
    )]
    Profile(SetBillingProfile),
    /// Post a payment. Each bank reference is posted only once.
    ///
    /// Use a negative amount for a payment that the bank reversed. A file is CSV or .xlsx with the columns
    /// REGISTRAR,AMOUNT,CURRENCY,REFERENCE and optionally DAY. It is checked completely before anything is posted.
    /// Lines that were posted already are skipped. A known reference with another amount or registrar is an error.
    #[command(after_long_help = "Examples:\n  \
        namingo-admin billing pay alpha \"250.00 EUR\" --reference NL91-2027-03-01-77 --day 2027-03-01\n  \
        namingo-admin billing pay --file payments.csv")]
    Pay(PayArgs),
    /// Reverse a payment that was posted by mistake.
    ///
    /// The invoices that it named are open again, and its advance invoice gets a credit note. If it came from a bank
    /// statement, its transaction becomes unassigned: assign or ignore it. Refund a card payment at Stripe instead.
    #[command(after_long_help = "Examples:\n  \
        namingo-admin billing reverse alpha B7001 --reason \"paid by beta\"\n  \
        namingo-admin billing reverse alpha 1042.0.0 --reason \"posted twice\"")]
    Reverse(ReversePayment),
    /// Import a bank statement. It is safe to import one twice.
    ///
    /// Payments that name an invoice or a payment reference are posted. The others wait until you assign or ignore
    /// them. A table needs the columns DATE, AMOUNT and DESCRIPTION, and can have CURRENCY, PAYER and TRANSACTION ID.
    #[command(after_long_help = "Examples:\n  \
        namingo-admin billing import statement.xml --dry-run\n  \
        namingo-admin billing import statement.csv --currency EUR\n  \
        namingo-admin billing import statement.csv --column amount=Kwota --column description=4 --date-order dmy")]
    Import(bank_statements::ImportStatementArgs),
    /// List the transactions from bank statements, the newest first.
    #[command(after_long_help = "Example:\n  namingo-admin billing transactions --unassigned")]
    Transactions(ListArgs<ListBankTransactions>),
    /// Post an unassigned transaction to a registrar's account.
    #[command(after_long_help = "Example:\n  namingo-admin billing assign 17 alpha --invoice 2027-000123")]
    Assign(AssignTransaction),
    /// Post all payments of a statement whose balances disagree with its transactions.
    ///
    /// Compare them with your bank account first. Transactions that wait for another reason keep waiting.
    #[command(after_long_help = "Example:\n  namingo-admin billing accept 17")]
    Accept(AcceptStatement),
    /// Mark a transaction as no payment of a registrar.
    #[command(after_long_help = "Example:\n  namingo-admin billing ignore 18")]
    Ignore(IgnoreTransaction),
    /// Show what all registrars owe, what they have paid in advance, and a month's revenue.
    #[command(after_long_help = "Example:\n  namingo-admin billing summary 2027-03")]
    Summary(ShowBillingSummary),
    /// Post a manual entry. Large amounts need four-eyes approval.
    ///
    /// To reverse a wrong manual entry, post the opposite amount and name the entry with --entry. A file can have 1,000
    /// entries.
    #[command(after_long_help = "Examples:\n  \
        namingo-admin billing adjust alpha \"50.00 EUR\" --reason \"outage of 12 February\"\n  \
        namingo-admin billing adjust alpha \"2.00 EUR\" --entry 1042.0.3 --reason \"agreed by telephone\"\n  \
        namingo-admin billing adjust alpha \"-2.00 EUR\" --entry 1057.0.0 --reason \"wrong name\"")]
    Adjust(AdjustArgs),
    /// The entries of an account as CSV, the newest first.
    ///
    /// The column "invoice" has the invoice or credit note of an entry. There is no column for the clTRID, because the
    /// journal does not keep it: match commands by their svTRID.
    ///
    /// The price rule "price 3" means the third row of the TLD's price list at that time. Rows can change later. To
    /// see the list as it was, run `tld export TLD --at TIME` with the time of the entry. For a transfer, use the time
    /// of its request.
    ///
    /// With --cursor, --columns or --format, the default of --limit is 100,000.
    #[command(after_long_help = "Examples:\n  \
        namingo-admin billing statement alpha EUR > alpha.csv\n  \
        namingo-admin billing statement alpha EUR --since 2027-03-01 --before 2027-04-01")]
    Statement(ListArgs<ShowStatement>),
    /// Show or change the seller's details for invoices.
    ///
    /// Only what you give changes. The first time, give at least the name and the address.
    ///
    /// Invoices within your country wait until a tax rate covers their entries. If you charge no VAT, set the rate 0.
    /// Invoices with tax or reverse charge wait until you have a VAT number.
    #[command(after_long_help = "Examples:\n  \
        namingo-admin billing seller\n  \
        namingo-admin billing seller --rate 2028-01-01=22\n  \
        namingo-admin billing seller --bank-account EUR=NL91ABNA0417164300 --bic ABNANL2A\n  \
        namingo-admin billing seller --name \"Example Registry\" --street \"1 Quay\" --postal-code \"1011 AB\" \\\n    \
        --city Amsterdam --country NL --vat-id NL001234567B01 --rate 2027-01-01=21 --approval-threshold \"50.00 EUR\"")]
    Seller(SellerArgs),
    /// Close a month: issue its invoices and credit notes. On the seller's invoice day this happens by itself.
    #[command(after_long_help = "Examples:\n  \
        namingo-admin billing close 2027-03 --dry-run\n  \
        namingo-admin billing close 2027-03\n  \
        namingo-admin billing close 2027-03 --rate USD=0.9217")]
    Close(month_end::CloseArgs),
    /// List invoices, the newest first.
    #[command(
        after_long_help = "Examples:\n  namingo-admin billing invoices\n  namingo-admin billing invoices --credit-notes"
    )]
    Invoices(ListArgs<ListInvoices>),
    /// One invoice or credit note as XML (EN 16931, UBL 2.1) or PDF.
    #[command(after_long_help = "Examples:\n  \
        namingo-admin billing invoice 2027-000123 > 2027-000123.xml\n  \
        namingo-admin billing invoice 2027-000123 --pdf > 2027-000123.pdf")]
    Invoice(InvoiceArgs),
    /// Issue a corrected invoice, with another name, address or VAT number of the recipient.
    ///
    /// Only what you give changes. Repeat --street for each line. The amounts, the due date and the payment reference
    /// stay, and nothing is posted. For later invoices, also use `registrar update` or `billing profile`.
    #[command(
        after_long_help = "Example:\n  namingo-admin billing correct 2027-000123 --vat-id NL009876543B01"
    )]
    Correct(CorrectInvoice),
    /// Email a reminder of an overdue invoice, at most once in 24 hours.
    #[command(after_long_help = "Example:\n  namingo-admin billing remind 2027-000123")]
    Remind(RemindInvoice),
    /// Recalculate the ledger from the journal, and report any differences.
    ///
    /// For a month, it also compares each account's balance and entries with the invoices, and lists anything unusual.
    #[command(after_long_help = "Examples:\n  \
        namingo-admin billing reconcile\n  \
        namingo-admin billing reconcile 2027-03")]
    Reconcile(month_end::ReconcileArgs),
    /// Export all that a VAT return needs, as CSV: a row for each invoice or credit note and each of its tax rates.
    ///
    /// The period goes by the tax date: the day of the payment for an advance, and otherwise the last day of the month
    /// that the document is for. Credit notes are negative. A corrected invoice counts once, with its corrected buyer.
    #[command(after_long_help = "Example:\n  namingo-admin billing tax 2027-Q1 > tax.csv")]
    Tax(ListArgs<ExportTax>),
    /// A month's promotions, tokens, early access fees, premium names or own prices, as CSV.
    #[command(
        after_long_help = "Example:\n  namingo-admin billing report promotions 2027-03 > promotions.csv"
    )]
    Report(ShowReport),
}

#[derive(Debug, Args)]
pub struct InvoiceArgs {
    #[command(flatten)]
    request: ShowInvoice,
    /// Write the PDF instead of the XML
    #[arg(long)]
    pdf: bool,
}

#[derive(Debug, Args)]
pub struct PayArgs {
    /// The registrar
    #[arg(required_unless_present = "file", requires = "amount")]
    registrar: Option<String>,
    /// The amount, as "250.00 EUR"
    #[arg(requires = "reference", allow_hyphen_values = true)]
    amount: Option<String>,
    /// The bank's reference for the payment
    #[arg(long, value_name = "TEXT")]
    reference: Option<String>,
    /// The day on which the bank booked it, as 2027-03-01. It decides the tax of an advance [default: today]
    #[arg(long, value_name = "DAY", conflicts_with = "file")]
    day: Option<String>,
    /// Payments as lines of a file, "-" for standard input
    #[arg(long, value_name = "FILE", conflicts_with = "registrar")]
    file: Option<PathBuf>,
    #[command(flatten)]
    encoding: EncodingArg,
    /// Post it even if it looks like a duplicate
    #[arg(long)]
    force: bool,
}

#[derive(Debug, Args)]
pub struct AdjustArgs {
    /// The registrar
    #[arg(required_unless_present = "file", requires = "amount")]
    registrar: Option<String>,
    /// The amount, as "50.00 EUR"; a negative amount debits the registrar
    #[arg(allow_hyphen_values = true)]
    amount: Option<String>,
    /// The charge to refund in part, or the manual entry to reverse, from the "entry" column of a statement
    #[arg(long = "entry", value_name = "ENTRY")]
    of: Option<String>,
    /// The invoice to credit. The credit note has its tax rates and its exchange rate [default: the unpaid ones, oldest
    /// first]
    #[arg(long, value_name = "NUMBER", conflicts_with_all = ["of", "file"])]
    invoice: Option<String>,
    /// A CSV or .xlsx file with the columns REGISTRAR,AMOUNT,CURRENCY and optionally ENTRY, "-" for standard input:
    /// all are posted, or none
    #[arg(long, value_name = "FILE", conflicts_with_all = ["registrar", "of"])]
    file: Option<PathBuf>,
    #[command(flatten)]
    encoding: EncodingArg,
    /// The reason, kept in the journal and shown in the statement
    #[arg(long, value_name = "TEXT")]
    reason: String,
    /// Post it even if it looks like a duplicate
    #[arg(long)]
    force: bool,
}

impl BillingCommand {
    pub async fn run(self, target: &TargetNode) -> Result<CommandOutput, CliError> {
        let client = target.client()?;
        match self {
            BillingCommand::Accounts(args) => lists::accounts(&client, &args).await,
            BillingCommand::Account(request) => CommandOutput::receipt(
                &client.call(&request).await?,
                &format!("{} has an account in {}", request.registrar, request.currency),
            ),
            BillingCommand::CloseAccount(request) => {
                CommandOutput::receipt(&client.call(&request).await?, "the account is closed")
            }
            BillingCommand::Tax(args) => month_end::tax(&client, args).await,
            BillingCommand::Profile(request) => {
                CommandOutput::receipt(&client.call(&request).await?, "changed")
            }
            BillingCommand::Pay(payment) => payment.run(&client).await,
            BillingCommand::Reverse(request) => {
                CommandOutput::receipt(&client.call(&request).await?, "reversed")
            }
            BillingCommand::Correct(request) => {
                let issued = client.call(&request).await?;
                CommandOutput::new(
                    &issued,
                    format!("issued the corrected invoice {} (svTRID {})", issued.number, issued.svtrid),
                )
            }
            BillingCommand::Adjust(adjustment) => adjustment.run(&client).await,
            BillingCommand::Statement(args) if args.options.is_default() => {
                statement(&client, args.request).await
            }
            BillingCommand::Statement(args) => part_of_statement(&client, args).await,
            BillingCommand::Seller(seller) => seller.run(&client).await,
            BillingCommand::Close(close) => close.run(&client).await,
            BillingCommand::Invoices(args) => lists::invoices(&client, args).await,
            BillingCommand::Import(import) => import.run(&client).await,
            BillingCommand::Transactions(args) => lists::transactions(&client, args).await,
            BillingCommand::Assign(request) => {
                CommandOutput::receipt(&client.call(&request).await?, "posted")
            }
            BillingCommand::Accept(request) => {
                CommandOutput::receipt(&client.call(&request).await?, "the statement is accepted")
            }
            BillingCommand::Ignore(request) => {
                CommandOutput::receipt(&client.call(&request).await?, "ignored")
            }
            BillingCommand::Summary(request) => {
                let all = client.call(&request).await?;
                let rows = all.iter().map(|it| {
                    [&it.month, &it.revenue, &it.open, &it.overdue, &it.prepaid].map(String::clone)
                });
                CommandOutput::new(
                    &all,
                    columns(["MONTH", "REVENUE", "OPEN", "OVERDUE", "PREPAID"], &rows.collect::<Vec<_>>()),
                )
            }
            BillingCommand::Invoice(invoice) => invoice.run(&client).await,
            BillingCommand::Remind(request) => {
                CommandOutput::receipt(&client.call(&request).await?, "the reminder is queued")
            }
            BillingCommand::Reconcile(check) => check.run(&client).await,
            BillingCommand::Report(request) => month_end::report(&client, &request).await,
        }
    }
}

impl InvoiceArgs {
    async fn run(self, client: &Client) -> Result<CommandOutput, CliError> {
        let document = lists::fetch_invoice(client, &self.request).await?;
        if !self.pdf {
            return CommandOutput::data(&document, document.xml.clone());
        }

        let found = client.call(&ShowInvoicePdf { number: self.request.number }).await?;
        let bytes = found.bytes().ok_or_else(|| CliError::Failed("the node's PDF is damaged".into()))?;
        crate::output::binary(&bytes)?;

        // Any text after the bytes would become part of the PDF.
        Ok(CommandOutput { text: String::new(), ..CommandOutput::data(&found, "")? })
    }
}

impl AdjustArgs {
    async fn run(self, client: &Client) -> Result<CommandOutput, CliError> {
        let AdjustArgs { registrar, amount, of, invoice, file, encoding, reason, force } = self;
        let posted = match (registrar, amount) {
            (Some(registrar), Some(amount)) => {
                client.call(&PostEntry { registrar, amount, of, invoice, reason, force }).await?
            }
            _ => {
                let file = file.unwrap_or_else(|| "-".into());
                posting_files::post_manual_entries(client, &file, encoding.named, reason, force).await?
            }
        };
        match posted.waits {
            Some(number) => {
                Ok(CommandOutput::new(&posted, format!("waits for a second user as approval {number}"))?
                    .awaiting_approval())
            }
            None => CommandOutput::new(&posted, format!("posted (svTRID {})", posted.svtrid)),
        }
    }
}

impl PayArgs {
    async fn run(self, client: &Client) -> Result<CommandOutput, CliError> {
        if let (Some(registrar), Some(amount), Some(reference)) =
            (self.registrar, self.amount, self.reference)
        {
            let payment = PostPayment { registrar, amount, reference, day: self.day, force: self.force };
            let receipt = client.call(&payment).await?;
            return CommandOutput::receipt(&receipt, "posted");
        }
        let file = self.file.unwrap_or_else(|| "-".into());
        posting_files::post_payments(client, &file, self.encoding.named, self.force).await
    }
}

/// How many entries of a statement are held in memory without `--limit`.
const STATEMENT_LIMIT_DEFAULT: usize = 100_000;
const STATEMENT_HEADING: [&str; 20] = [
    "entry",
    "at",
    "account",
    "currency",
    "kind",
    "object",
    "years",
    "from",
    "until",
    "amount",
    "balance",
    "price rule",
    "list price",
    "charge",
    "reference",
    "invoice",
    "reason",
    "svTRID",
    "refunded object",
    "booked",
];

async fn part_of_statement(
    client: &Client,
    args: ListArgs<ShowStatement>,
) -> Result<CommandOutput, CliError> {
    let mut request = args.request;
    let options = args.options.or_csv();
    let (entries, list) = options
        .fetch(STATEMENT_LIMIT_DEFAULT, async |from, _| {
            request.from = from;
            let page = client.call(&request).await?;
            Ok((page.entries, page.next))
        })
        .await?;
    list.rows(STATEMENT_HEADING, &entries, |entry| statement_row(&request, entry)).output(&entries)
}

/// Prints each page when it arrives, because an account can have millions of entries.
async fn statement(client: &Client, mut request: ShowStatement) -> Result<CommandOutput, CliError> {
    let mut list = StreamedList::new(STATEMENT_HEADING.join(",") + "\n");
    loop {
        let page = client.call(&request).await?;
        let line = |entry: &EntryView| {
            let cells = statement_row(&request, entry);
            spreadsheet::line(cells.iter().map(String::as_str).map(spreadsheet::CsvCell::number_or_text))
        };
        let is_read = list.print(&page.entries, line)?;
        request.from = page.next;
        if request.from.is_none() || !is_read {
            return Ok(list.finish());
        }
    }
}

fn statement_row(account: &ShowStatement, e: &EntryView) -> [String; 20] {
    let instant = |at: Option<DateTime>| at.map(|at| at.to_string()).unwrap_or_default();
    let years = if e.years > 0 { e.years.to_string() } else { String::new() };
    // A payment has `booked` only if it was posted on a later day.
    let booked = match &e.booked {
        Some(day) => day.clone(),
        None if e.kind.as_str() == registry::billing::LedgerEntryKind::Payment.as_str() => e.at.0.date(),
        None => String::new(),
    };
    let cells: [&str; 20] = [
        &e.entry,
        &e.at.to_string(),
        &account.registrar,
        &account.currency,
        e.kind.as_str(),
        &registry::types::idn::unicode_name(&e.object),
        &years,
        &instant(e.from),
        &instant(e.until),
        &e.amount,
        &e.balance,
        &e.price_rule,
        &e.list_price,
        e.charge.as_deref().unwrap_or_default(),
        &e.reference,
        e.invoice.as_deref().unwrap_or_default(),
        &e.reason,
        &e.svtrid,
        &registry::types::idn::unicode_name(e.refunded_object.as_deref().unwrap_or_default()),
        &booked,
    ];
    cells.map(str::to_owned)
}

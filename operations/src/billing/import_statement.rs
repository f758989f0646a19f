//! Imports bank statements. Only a booked credit to the seller's account that names one registrar is posted.

use super::{
    bank_transactions::{BankTransactionView, to_view},
    corrected_statements::is_correction,
    duplicate_payments::KnownPayments,
    parse_amount::parse_currency,
};
use crate::{ApiError, Context, Workflow, context::scan, operation::Prepared};
use base64::{Engine, engine::general_purpose::STANDARD};
use clap::Args;
use decoding::Encoding;
use finance::{BankStatement, DoubtKind, StatementError, StatementFiles, StatementLine, StatementOptions};
use registry::{
    Command, Refusal, Timestamp,
    billing::{
        self, BankBooking, BankImport, BankKey, BankState, BankTransaction, Imbalance, NewBankTransaction,
        Payer,
    },
    crypto::sealed_values,
    engine::apply,
};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;
use storage::View;

/// How many characters of a payer's text are kept for staff.
const TEXT_MAX: usize = 280;
/// How many notices of one file are shown.
const NOTICES_MAX: usize = 20;

/// Imports a bank statement, completely or not at all. Payments that name an invoice or an account are posted, and the
/// others wait for staff. Transactions that were imported before are skipped, unless they wait for a corrected file.
#[derive(Clone, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ImportStatement {
    /// The content of a camt.052, camt.053, camt.054, MT940 or CSV file. It can be left out if there is `file` or `files`.
    #[serde(default)]
    pub statement: String,
    /// The files of an archive.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub files: Vec<StatementFile>,
    /// Instead of these texts, a file as the bank sent it, in base64. It can also be a workbook or a ZIP archive.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub file: Option<String>,
    /// The encoding of a `file` that states none, such as `windows-1250`. It is remembered for that bank.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub encoding: Option<String>,
    /// The currency of a CSV file that names none. It can be left out if all accounts have the same.
    #[serde(default)]
    pub currency: Option<String>,
    /// How to read a CSV file. It is remembered for files with the same header.
    #[serde(default, skip_serializing_if = "CsvChoices::is_empty")]
    pub csv: CsvChoices,
    /// Only show what would be imported.
    #[serde(default)]
    pub dry_run: bool,
}

#[derive(Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct StatementFile {
    /// The name for messages.
    pub name: String,
    /// The content.
    pub statement: String,
}

#[derive(Args, Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct CsvChoices {
    /// What a column is for, by its title or number, as amount=Kwota. The roles are date, amount, credit, debit,
    /// direction, currency, description, reference, payer, id, status, account and ignore
    #[arg(long = "column", value_name = "ROLE=COLUMN")]
    pub columns: Vec<String>,
    /// What a word of the bank means, as booked=Executed. The meanings are credit, debit, booked and pending
    #[arg(long = "value", value_name = "MEANING=WORD")]
    pub values: Vec<String>,
    /// The order of day, month and year, if the dates don't show it
    #[arg(long, value_name = "ORDER", value_parser = finance::DATE_ORDERS)]
    pub date_order: Option<String>,
    /// Forget what was chosen for earlier files with this header
    #[arg(long)]
    pub forget_columns: bool,
}

impl CsvChoices {
    fn is_empty(&self) -> bool {
        *self == CsvChoices::default()
    }
}

/// Prints no names of payers.
impl std::fmt::Debug for ImportStatement {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        let bytes = self.file.as_ref().unwrap_or(&self.statement).len();
        write!(f, "ImportStatement({bytes} bytes, {} files)", self.files.len())
    }
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct StatementImported {
    /// The new transactions. They have no number yet.
    pub transactions: Vec<BankTransactionView>,
    /// How many were imported before.
    pub known: usize,
    /// How many debits were skipped because they don't concern a registrar.
    pub debits: usize,
    /// What else was skipped or assumed.
    pub notices: Vec<String>,
}

/// What an import would do.
pub struct PlannedImport {
    pub result: StatementImported,
    /// `None`: nothing is new.
    pub prepared: Option<Prepared>,
}

impl From<StatementError> for ApiError {
    fn from(error: StatementError) -> ApiError {
        ApiError::bad_request("statement", error.to_string())
    }
}

impl ImportStatement {
    fn read_files(&self, view: &View) -> Result<StatementFiles, ApiError> {
        let Some(file) = &self.file else { return self.texts() };
        if !self.statement.is_empty() || !self.files.is_empty() {
            return Err(ApiError::bad_request("file", "send either `file`, or `statement` and `files`"));
        }
        let bytes = STANDARD
            .decode(file)
            .map_err(|_| ApiError::bad_request("file", "the content of a file must be base64"))?;
        let encoding = self.encoding.as_deref().map(str::parse::<Encoding>).transpose();
        let encoding = encoding.map_err(|error| ApiError::bad_request("encoding", error.to_string()))?;
        StatementFiles::read(&bytes, encoding, &billing::bank_csv_formats(view)?).map_err(ApiError::from)
    }

    /// The files that the client has decoded.
    fn texts(&self) -> Result<StatementFiles, ApiError> {
        if self.encoding.is_some() {
            return Err(ApiError::bad_request(
                "encoding",
                "a text is decoded already; send the bytes as `file`",
            ));
        }
        if self.files.len() > finance::STATEMENT_FILES_MAX {
            return Err(StatementError::TooManyFiles.into());
        }
        let mut files =
            Vec::from_iter(self.files.iter().map(|file| (file.name.clone(), file.statement.clone())));
        if files.is_empty() || !self.statement.is_empty() {
            files.insert(0, (String::new(), self.statement.clone()));
        }
        Ok(StatementFiles { files, ..StatementFiles::default() })
    }

    pub fn options(&self, view: &View) -> Result<StatementOptions, ApiError> {
        let named =
            self.currency.as_deref().map(|code| parse_currency(&code.to_ascii_uppercase())).transpose()?;
        let all: BTreeSet<_> = billing::receivables(view)?.iter().map(|one| one.currency).collect();
        let CsvChoices { columns, values, date_order, forget_columns } = self.csv.clone();
        Ok(StatementOptions {
            currency: named.or(all.first().copied().filter(|_| all.len() == 1)),
            columns,
            values,
            date_order,
            forgets: forget_columns,
            remembered: billing::bank_csv_formats(view)?,
        })
    }

    /// What the import of these files would do, or why one of them can't be read.
    pub async fn plan(
        self,
        read: StatementFiles,
        context: &Context,
    ) -> Result<Result<PlannedImport, StatementError>, ApiError> {
        let view = context.view().await?;
        let context = context.clone();
        scan(view, move |view| {
            let options = self.options(view)?;
            let mut plan = ImportPlan::default();
            if billing::remembers_bank_encodings(view)? {
                plan.import.formats = read.formats;
            }
            for (name, text) in &read.files {
                match finance::parse_statement(text, &options) {
                    Ok(statement) => plan.add_file(&context, view, name, statement)?,
                    Err(error) => return Ok(Err(error.in_file(name))),
                }
            }
            plan.result.notices.extend(read.notices);
            plan.finish(&context, view).map(Ok)
        })
        .await
    }
}

impl Workflow for ImportStatement {
    async fn execute(self, context: &Context) -> Result<StatementImported, ApiError> {
        let is_dry_run = self.dry_run;
        let request = self.clone();
        let read = scan(context.view().await?, move |view| request.read_files(view)).await?;
        let PlannedImport { result, prepared } = self.plan(read, context).await??;
        match prepared {
            Some(prepared) if is_dry_run => {
                let by = context.actor().clone();
                let now = context.services().backend.now();
                let refusal = move |view: &View| Ok(apply::early_refusal(view, &by, &prepared.command, now)?);
                let refusal = scan(context.view().await?, refusal).await?;
                refusal.filter(|refusal| *refusal != Refusal::ApprovalRequired).map_or(Ok(()), Err)?;
            }
            Some(prepared) => _ = context.submit(prepared).await?,
            None => {}
        }
        Ok(result)
    }
}

/// A line that may concern a registrar.
struct Candidate {
    line: StatementLine,
    booking: BankBooking,
    payer: Option<Payer>,
    /// The stored pending payment that it books, or the transaction that it corrects.
    replaces: Option<BankBooking>,
    imbalance: Option<Imbalance>,
}

#[derive(Default)]
struct ImportPlan {
    result: StatementImported,
    import: BankImport,
    known: KnownPayments,
    candidates: Vec<Candidate>,
    keys: BTreeSet<BankKey>,
    new: BTreeSet<BankKey>,
    /// The days on which a transaction is new, or has another amount than before.
    days: BTreeSet<Timestamp>,
}

impl ImportPlan {
    fn add_file(
        &mut self,
        context: &Context,
        view: &View,
        name: &str,
        mut statement: BankStatement,
    ) -> Result<(), ApiError> {
        mark_other_accounts(view, &mut statement)?;
        self.import.formats.append(&mut statement.formats);

        let file = random::u64();
        let mut candidates = Vec::new();
        for mut line in statement.lines {
            let payer = billing::match_payment(view, line.money.currency, &line.text)?;
            if line.money.units < 0 && !line.is_reversal {
                if payer.is_none() {
                    self.result.debits += 1;
                    continue;
                }
                // A supplier's invoice can have the number of one of ours, so staff decide about a debit.
                line.doubt = Some(DoubtKind::Debit.because(""));
            }

            if let Some(payer) = &payer
                && line.money.units > 0
                && billing::account(view, payer.registrar, line.money.currency)?
                    .is_some_and(|it| !it.expects_payments())
            {
                line.doubt.get_or_insert_with(|| DoubtKind::ClosedAccount.because(""));
            }

            let difference = line.difference.filter(|_| !line.is_pending());
            candidates.push(Candidate {
                booking: self.known.identify(view, &line, payer.as_ref())?,
                line,
                payer,
                replaces: None,
                imbalance: difference.map(|difference| Imbalance { file, difference }),
            });
        }

        let listed: BTreeSet<_> = candidates.iter().map(|candidate| candidate.booking.key()).collect();
        let mut contradictions = Vec::new();
        for candidate in candidates {
            contradictions.extend(self.add(context, view, candidate, &listed)?);
        }
        statement.notices.splice(0..0, contradictions);

        let omitted = statement.notices.len().saturating_sub(NOTICES_MAX);
        statement.notices.truncate(NOTICES_MAX);
        statement.notices.extend((omitted > 0).then(|| format!("further notices: {omitted}")));
        let located = |notice: String| if name.is_empty() { notice } else { format!("{name}: {notice}") };
        self.result.notices.extend(statement.notices.into_iter().map(located));
        Ok(())
    }

    /// Returns a notice if the line contradicts what was posted.
    fn add(
        &mut self,
        context: &Context,
        view: &View,
        mut candidate: Candidate,
        listed: &BTreeSet<BankKey>,
    ) -> Result<Option<String>, ApiError> {
        let Candidate { line, booking, payer, replaces, .. } = &mut candidate;
        let describe = |it: &BankBooking| format!("{} {} {}", it.day.date(), it.money, it.reference);
        let known = self.known.get(booking).cloned();
        let is_unchanged = known.as_ref().is_some_and(|known| known.booking == *booking);

        let other_stage =
            if known.is_none() { self.known.other_stage(booking, listed).cloned() } else { None };
        let is_posted = known
            .as_ref()
            .or(other_stage.as_ref())
            .is_some_and(|known| matches!(known.state, BankState::Posted(_)));
        let undone = line.doubt.as_ref().filter(|doubt| is_posted && doubt.kind == DoubtKind::NotBooked);
        let notice = undone
            .map(|doubt| format!("{} is posted, but this file says {:?}", describe(booking), doubt.detail));

        match other_stage {
            Some(_) if booking.reference.starts_with(finance::PENDING_PREFIX) => {
                self.result.known += 1;
                return Ok(notice);
            }
            Some(pending) if !is_posted => *replaces = self.withdraw(pending.booking),
            _ => {}
        }

        if !self.keys.insert(booking.key()) {
            if !is_unchanged {
                let message = format!(
                    "{} has another amount in another file; import only one of them",
                    describe(booking)
                );
                return Err(ApiError::bad_request("statement", message));
            }
            self.result.known += 1;
            return Ok(notice);
        }

        if let Some(known) = &known
            && is_correction(context, view, known, line, payer.is_some())?
        {
            self.known.remove(&known.booking);
            *replaces = Some(known.booking.clone());
        }

        let is_new = known.is_none() || replaces.is_some();
        if is_new {
            self.new.insert(booking.key());
            if self.new.len() > billing::BANK_TRANSACTIONS_MAX {
                let max = billing::BANK_TRANSACTIONS_MAX;
                let message = format!("at most {max} payments at a time; export a shorter period");
                return Err(ApiError::bad_request("statement", message));
            }
            let original = self.known.original(view, booking, payer.as_ref(), listed)?;
            line.doubt = line.doubt.take().or(original.map(|it| DoubtKind::Duplicate.because(&describe(it))));
            self.known.add(booking.clone(), payer.clone().filter(|_| !line.is_pending()));
        }
        self.days.extend((is_new || !is_unchanged).then_some(booking.day));
        self.candidates.push(candidate);
        Ok(notice)
    }

    /// Drops a pending payment that is booked now. Returns it if an earlier import has stored it.
    fn withdraw(&mut self, pending: BankBooking) -> Option<BankBooking> {
        self.known.remove(&pending);
        self.keys.remove(&pending.key());
        self.candidates.retain(|candidate| candidate.booking != pending);
        (!self.new.remove(&pending.key())).then_some(pending)
    }

    fn finish(self, context: &Context, view: &View) -> Result<PlannedImport, ApiError> {
        let ImportPlan { mut result, mut import, mut candidates, days, .. } = self;

        // The rule needs all transactions of a day to tell a second payment from a duplicate.
        let total = candidates.len();
        candidates.retain(|candidate| days.contains(&candidate.booking.day));
        let services = context.services();
        for candidate in &candidates {
            let doubt = candidate.line.doubt.as_ref().map(|doubt| doubt.kind);
            let is_duplicate = doubt == Some(DoubtKind::Duplicate);
            let keys = services.keys.for_repository(&services.repository);
            let booking = candidate.booking.clone();
            let details = candidate.details(TEXT_MAX);
            let details =
                sealed_values::seal(keys, &booking.sealed_key(), random::bytes(), details.as_bytes())?;
            let payer = candidate.payer.clone().filter(|_| doubt.is_none() || is_duplicate);
            import.transactions.push(NewBankTransaction {
                booking,
                payer,
                details,
                is_duplicate,
                replaces: candidate.replaces.clone(),
                imbalance: candidate.imbalance,
            });
        }

        for (candidate, state) in candidates.iter().zip(import.plan(view)?) {
            let Some(state) = state else { continue };
            let transaction = BankTransaction { booking: candidate.booking.clone(), state };
            result
                .transactions
                .push(to_view(view, None, &transaction)?.with_details(&candidate.details(usize::MAX)));
        }

        result.known += total - result.transactions.len();
        let has_changes = import != BankImport::default();
        let prepared = has_changes.then(|| Prepared::new(Command::BankImport(Box::new(import))));
        Ok(PlannedImport { result, prepared })
    }
}

impl Candidate {
    /// The payer, the text, and the word and detail of a reason to wait, each on a line.
    fn details(&self, text_max: usize) -> String {
        let unmatched =
            self.payer.is_none().then(|| DoubtKind::Unmatched.because(self.line.money.currency.as_str()));
        let doubt = self.line.doubt.clone().or(unmatched);
        let reason =
            doubt.map(|doubt| format!("\n{}\n{}", doubt.kind.as_str(), doubt.detail)).unwrap_or_default();
        format!("{}\n{}{reason}", self.line.payer, String::from_iter(self.line.text.chars().take(text_max)))
    }
}

/// Nothing from an account that is not the seller's is posted by itself. It may be a former one, so it is not refused.
fn mark_other_accounts(view: &View, statement: &mut BankStatement) -> Result<(), ApiError> {
    let mut own = registry::view::seller(view)?.map(|seller| seller.bank_accounts).unwrap_or_default();
    // Earlier versions stored a pasted IBAN with its label.
    for account in &mut own {
        account.number = billing::BankAccount::normalize_number(&account.number);
    }

    let mut others = BTreeSet::new();
    for line in statement.lines.iter_mut().filter(|line| !line.account.is_empty() && !own.is_empty()) {
        let in_currency = own.iter().find(|account| account.currency == line.money.currency);
        let expected = in_currency.map_or(&own[..], std::slice::from_ref);
        if !expected.iter().any(|account| finance::is_same_account(&line.account, &account.number)) {
            // two accounts can have the same references
            let ending = line.account.get(line.account.len().saturating_sub(4)..).unwrap_or_default();
            line.reference = format!("{ending}:{}", line.reference);
            line.doubt = Some(DoubtKind::OtherAccount.because(&line.account));
            others.insert(line.account.clone());
        }
    }
    let notice =
        |account| format!("{account} is not the account on your invoices, so its payments stay unassigned");
    statement.notices.splice(0..0, others.into_iter().take(10).map(notice));
    Ok(())
}

//! What a TLD delivers to others: escrow deposits, thin deposits for ICANN (BRDA), and reports to ICANN.
//!
//! A [`Destination`] says where they go. A [`Delivery`] is the record of one of them: a command fixes its period and
//! revision, the leader sends it, and a command records the receipt. [`duties()`] compares the records with the calendar.
//!
//! These rules may not know the format of a deposit, or how it is sent.

mod destination;
mod midnight_state;
mod record_step;
mod resend;
pub(crate) mod schedule;

pub(crate) use destination::is_plain;
pub use destination::{
    ApiEndpoint, Channel, Destination, DestinationRemove, DestinationSet, Endpoint, SftpEndpoint,
    credentials_key, destination, destination_owner, destinations,
};
pub use midnight_state::{midnight_in, settled};
pub use record_step::{DeliveryRecord, DeliveryStep};
pub use resend::DeliveryResend;
pub use schedule::{Duty, DutyStatus, duties, missing_destinations};

use crate::{
    DAY_MS, DomainName, Refusal, RuleError, Timestamp, TldId,
    engine::{
        rule::RuleContext,
        tables::{DELIVERY, REPORT_QUEUE},
    },
    types::time::Month,
};
use serde::{Deserialize, Serialize};
use std::fmt;
use storage::{Key, Read, Record, StorageError};
use words::words;

/// The largest report, in bytes.
pub const REPORT_BYTES_MAX: usize = 1 << 20;
/// The most parts of one deposit.
pub const PARTS_MAX: usize = 100;

words! {
    /// The order is replicated: append only.
    #[derive(Serialize, Deserialize)]
    pub enum DeliveryKind {
        Deposit = "deposit",
        /// The weekly thin deposit: Bulk Registration Data Access.
        Brda = "brda",
        DepositReport = "deposit-report",
        TransactionsReport = "transactions-report",
        ActivityReport = "activity-report",
    }
}

impl DeliveryKind {
    pub fn channel(self) -> Channel {
        match self {
            DeliveryKind::Deposit => Channel::Escrow,
            DeliveryKind::Brda => Channel::Brda,
            _ => Channel::IcannApi,
        }
    }

    pub fn is_monthly(self) -> bool {
        matches!(self, DeliveryKind::TransactionsReport | DeliveryKind::ActivityReport)
    }

    /// The start of the period that contains `at`: a day, a month, or a week that begins on the destination's weekday.
    pub fn period_at(self, destination: &Destination, at: Timestamp) -> Timestamp {
        match (self, &destination.endpoint) {
            (DeliveryKind::Brda, Endpoint::Sftp(sftp)) => {
                // 1970-01-01 was a Thursday, the fourth day of the week
                let days_since = (at.0.div_euclid(DAY_MS) + 4 - i64::from(sftp.weekday)).rem_euclid(7);
                midnight(at).plus_ms(-days_since * DAY_MS)
            }
            _ if self.is_monthly() => Month::of(at).start(),
            _ => midnight(at),
        }
    }

    fn next_period(self, period: Timestamp) -> Timestamp {
        match self {
            DeliveryKind::Brda => period.plus_days(7),
            _ if self.is_monthly() => Month::of(period).next().start(),
            _ => period.plus_days(1),
        }
    }

    /// `2027-03-07`, or `2027-03` for a month.
    pub fn period_name(self, period: Timestamp) -> String {
        if self.is_monthly() { Month::of(period).to_string() } else { period.date() }
    }
}

impl Key for DeliveryKind {
    fn encode(&self, out: &mut Vec<u8>) {
        (*self as u8).encode(out);
    }

    fn decode(bytes: &mut &[u8]) -> Result<DeliveryKind, StorageError> {
        let found = DeliveryKind::ALL.get(usize::from(u8::decode(bytes)?));
        found.copied().ok_or_else(|| StorageError::corrupt("an unknown kind of delivery"))
    }
}

/// The first instant of the day in UTC.
pub fn midnight(at: Timestamp) -> Timestamp {
    Timestamp(at.0 - at.0.rem_euclid(DAY_MS))
}

/// TLD, kind, and the start of the period in ms.
pub type DeliveryKey = (DomainName, DeliveryKind, i64);

/// Names one delivery.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct DeliveryId {
    pub tld: DomainName,
    pub kind: DeliveryKind,
    /// The start of its day, week or month.
    pub period: Timestamp,
}

impl DeliveryId {
    fn key(&self) -> DeliveryKey {
        (self.tld.clone(), self.kind, self.period.0)
    }

    pub fn load(&self, db: &impl Read) -> Result<Option<Delivery>, StorageError> {
        db.get(&DELIVERY, &self.key())
    }

    /// The `id` of a deposit and of its report, such as `20270307F0002`. It has 13 characters and is the same for every
    /// revision (RFC 8909 section 5.1).
    pub fn deposit_id(&self, tld: TldId) -> String {
        let kind = if self.kind == DeliveryKind::Brda { 'T' } else { 'F' };
        format!("{}{kind}{}", self.period.date().replace('-', ""), base36(tld.0, 4))
    }
}

/// The text is stored in the journal: never reword it.
impl fmt::Display for DeliveryId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} of {} for {}", self.kind.as_str(), self.tld, self.kind.period_name(self.period))
    }
}

/// The last `digits` digits of a number in base 36.
pub fn base36(number: u64, digits: u32) -> String {
    let digit = |place| char::from_digit(u32::try_from(number / 36u64.pow(place) % 36).ok()?, 36);
    (0..digits).rev().filter_map(digit).map(|digit| digit.to_ascii_uppercase()).collect()
}

/// The order is replicated: append only.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum DeliveryState {
    /// It waits for the leader.
    #[default]
    Queued,
    /// A leader writes the deposit and uploads it under temporary names.
    Uploading,
    /// All files are on the server. Any leader can give them their final names.
    Staged,
    Delivered,
    /// The receiver refused it, and the same bytes would be refused again.
    Rejected,
}

/// One deposit or report.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Delivery {
    /// 0 at first. It rises when other bytes may have reached the receiver before.
    pub revision: u16,
    /// Rises whenever the work starts again. Steps of an earlier attempt are refused.
    pub attempt: u32,
    pub state: DeliveryState,
    /// The instant whose state a deposit has.
    pub watermark: Option<Timestamp>,
    /// A report's text. A deposit has its report here.
    pub body: String,
    pub files: Vec<DeliveredFile>,
    /// What ICANN's tests would object to in a deposit, beyond RFC 9022.
    pub warnings: Vec<String>,
    pub receipt: Option<DeliveryReceipt>,
    /// Why the last try failed.
    pub error: Option<String>,
}

impl Record for Delivery {}

/// A part of a deposit, or its signature.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct DeliveredFile {
    pub name: String,
    pub bytes: u64,
    pub sha256: [u8; 32],
}

/// The receiver's response.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct DeliveryReceipt {
    pub at: Timestamp,
    /// ICANN's result code.
    pub code: Option<u16>,
    /// ICANN's message, or the server and directory that have the files.
    pub message: String,
}

/// The record for the period that starts at `period`.
pub fn get(
    db: &impl Read,
    tld: &DomainName,
    kind: DeliveryKind,
    period: Timestamp,
) -> Result<Option<Delivery>, StorageError> {
    db.get(&DELIVERY, &(tld.clone(), kind, period.0))
}

/// The reports that wait to be sent.
pub fn queued_reports(db: &impl Read) -> Result<Vec<DeliveryId>, StorageError> {
    let id = |(tld, kind, period)| DeliveryId { tld, kind, period: Timestamp(period) };
    db.keys(&REPORT_QUEUE, ..).map(|key| key.map(id)).collect()
}

/// Queues a monthly report for ICANN, and returns its revision. It replaces an earlier one for the same month.
///
/// # Errors
/// [`Refusal::DeliveryInvalid`]: the TLD has no account with ICANN, or the report is too large.
pub fn queue_report(
    ctx: &mut RuleContext<'_>,
    tld: &DomainName,
    kind: DeliveryKind,
    month: Month,
    csv: String,
) -> Result<u16, RuleError> {
    destination::load(ctx, tld, Channel::IcannApi)?;
    if csv.len() > REPORT_BYTES_MAX {
        return Err(invalid(format!("a report has at most {REPORT_BYTES_MAX} bytes")));
    }
    let id = DeliveryId { tld: tld.clone(), kind, period: month.start() };
    let old = id.load(ctx)?;
    let revision = old.as_ref().map_or(0, |old| old.revision.saturating_add(1));
    write(ctx, &id, old.as_ref(), &queued(old.as_ref(), revision, csv))?;
    Ok(revision)
}

/// Queues the report of a day's deposit, if that is delivered and the TLD has an account with ICANN.
fn queue_deposit_report(
    ctx: &mut RuleContext<'_>,
    tld: &DomainName,
    period: Timestamp,
) -> Result<(), StorageError> {
    let deposit = get(ctx, tld, DeliveryKind::Deposit, period)?;
    let Some(deposit) = deposit.filter(|it| it.state == DeliveryState::Delivered) else { return Ok(()) };
    let id = DeliveryId { tld: tld.clone(), kind: DeliveryKind::DepositReport, period };
    let old = id.load(ctx)?;
    let is_known = old.as_ref().is_some_and(|old| old.revision == deposit.revision);
    if is_known || destination(ctx, tld, Channel::IcannApi)?.is_none() {
        return Ok(());
    }
    write(ctx, &id, old.as_ref(), &queued(old.as_ref(), deposit.revision, deposit.body))
}

fn queued(old: Option<&Delivery>, revision: u16, body: String) -> Delivery {
    let attempt = old.map_or(0, |old| old.attempt.saturating_add(1));
    Delivery { revision, attempt, body, ..Delivery::default() }
}

/// Writes a delivery's row, and keeps the queue of reports in step.
fn write(
    ctx: &mut RuleContext<'_>,
    id: &DeliveryId,
    old: Option<&Delivery>,
    new: &Delivery,
) -> Result<(), StorageError> {
    let key = id.key();
    match old {
        Some(old) => ctx.replace(&DELIVERY, &key, old, new)?,
        None => ctx.insert(&DELIVERY, &key, new)?,
    }
    let is_report = id.kind.channel() == Channel::IcannApi;
    let entry = |it: &Delivery| (is_report && it.state == DeliveryState::Queued).then(|| key.clone());
    ctx.reindex(&REPORT_QUEUE, old.and_then(entry), entry(new))
}

fn invalid(reason: impl Into<String>) -> RuleError {
    Refusal::DeliveryInvalid { reason: reason.into() }.into()
}

//! Lists what is due when, and what was delivered.

use super::DestinationView;
use crate::{
    ApiError, Context, Query,
    clearinghouse::TmchDutyView,
    tld::show::find_tld,
    values::{DateTime, Open},
};
use clap::{Args, ValueEnum};
use data_encoding::HEXLOWER;
use registry::{
    DomainName, Timestamp,
    duties::{self, DeliveryId, DeliveryKind, Duty, DutyStatus},
};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use storage::Read;

const DEFAULT_DAYS: u16 = 7;

/// What is delivered.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema, ValueEnum)]
#[serde(rename_all = "kebab-case")]
pub enum DutyKind {
    /// The daily escrow deposit
    Deposit,
    /// The weekly thin deposit
    Brda,
    /// The report of a deposit to ICANN
    DepositReport,
    /// The monthly per-registrar transactions report
    TransactionsReport,
    /// The monthly registry functions activity report
    ActivityReport,
}

impl DutyKind {
    pub fn delivery_kind(self) -> DeliveryKind {
        DeliveryKind::ALL[self as usize]
    }

    pub fn as_str(self) -> &'static str {
        self.delivery_kind().as_str()
    }
}

/// Lists the deposits and reports that are due or were delivered, and their destinations.
#[derive(Args, Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ListDuties {
    /// Only this TLD
    #[arg(long, value_name = "TLD")]
    pub tld: Option<String>,
    /// How many days to go back, at most 731 [default: 7]
    #[arg(long, value_name = "DAYS")]
    pub days: Option<u16>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct DutiesView {
    /// By TLD and kind, the newest first.
    pub duties: Vec<DutyView>,
    pub destinations: Vec<DestinationView>,
    /// The TLDs that no deposit has. A deposit does not include the TLDs inside its own.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub without_escrow: Vec<String>,
    /// The lists and reports that launches need.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub tmch: Vec<TmchDutyView>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct DutyView {
    pub tld: String,
    pub kind: DutyKind,
    /// A date, or a month such as `2027-03`.
    pub period: String,
    pub deadline: DateTime,
    /// `upcoming`, `due`, `failing`, `rejected`, `missed` or `delivered`.
    pub status: Open<DutyStatus>,
    /// Whether somebody must act.
    pub at_risk: bool,
    pub revision: Option<u16>,
    /// The instant whose state a deposit has.
    pub watermark: Option<DateTime>,
    /// Whether the state of midnight was lost, so that the deposit has a later one.
    pub late_watermark: bool,
    pub files: Vec<DepositFileView>,
    /// What ICANN's tests would object to.
    pub warnings: Vec<String>,
    pub receipt: Option<DutyReceipt>,
    /// Why the last try failed.
    pub error: Option<String>,
    pub can_resend: bool,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct DepositFileView {
    pub name: String,
    pub bytes: u64,
    pub sha256: String,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct DutyReceipt {
    pub at: DateTime,
    /// ICANN's result code.
    pub code: Option<u16>,
    /// ICANN's message, or the server that has the files.
    pub message: String,
}

impl Query for ListDuties {
    async fn run(self, context: &Context) -> Result<DutiesView, ApiError> {
        let view = context.view().await?;
        let only = self.tld.as_deref().map(|tld| find_tld(&view, tld)).transpose()?.map(|(name, _)| name);
        let is_wanted = |tld: &DomainName| only.as_ref().is_none_or(|only| only == tld);
        let now = Timestamp(view.header().state_time);
        let set = duties::destinations(&view)?;
        let is_current = |id: &DeliveryId| {
            let own = set.iter().find(|(tld, channel, _)| *tld == id.tld && *channel == id.kind.channel());
            own.is_some_and(|(.., destination)| id.kind.period_at(destination, now) == id.period)
        };
        let duties = duties::duties(&view, now, self.days.unwrap_or(DEFAULT_DAYS))?.into_iter();
        let duties =
            duties.filter(|duty| is_wanted(&duty.id.tld)).map(|duty| to_view(is_current(&duty.id), duty));
        let duties = duties.collect();
        let missing =
            duties::missing_destinations(&view)?.into_iter().map(|(tld, channel)| (tld, channel, None));
        let mut all: Vec<_> =
            set.into_iter().map(|(tld, channel, it)| (tld, channel, Some(it))).chain(missing).collect();
        all.retain(|(tld, ..)| is_wanted(tld));
        all.sort_by(|one, other| (&one.0, one.1).cmp(&(&other.0, other.1)));
        let destinations = all
            .into_iter()
            .map(|(tld, channel, it)| {
                let services = context.services();
                let keys = services.keys.for_repository(&services.repository);
                DestinationView::new(
                    &tld,
                    channel,
                    it,
                    super::key_expiry::KeyExpiry::load(&view, keys, &tld, channel),
                )
            })
            .collect();

        let mut without_escrow = Vec::new();
        for (name, _) in registry::tld::all(&view)? {
            let is_inside = only.as_ref().is_some_and(|only| name.as_str().ends_with(&format!(".{only}")));
            if (is_wanted(&name) || is_inside)
                && duties::destination(&view, &name, duties::Channel::Escrow)?.is_none()
            {
                without_escrow.push(name.to_string());
            }
        }
        let tmch =
            registry::clearinghouse::duties(&view, now)?.into_iter().filter(|duty| is_wanted(&duty.tld));
        Ok(DutiesView { duties, destinations, without_escrow, tmch: tmch.map(TmchDutyView::from).collect() })
    }
}

fn to_view(is_current: bool, duty: Duty) -> DutyView {
    let kind = duty.id.kind;
    let revision = duty.delivery.as_ref().map(|it| it.revision);
    let record = duty.delivery.unwrap_or_default();
    let file = |file: duties::DeliveredFile| DepositFileView {
        name: file.name,
        bytes: file.bytes,
        sha256: HEXLOWER.encode(&file.sha256),
    };

    DutyView {
        tld: duty.id.tld.to_string(),
        kind: DutyKind::value_variants()[kind as usize],
        period: kind.period_name(duty.id.period),
        deadline: DateTime(duty.deadline),
        status: duty.status.into(),
        at_risk: duty.is_at_risk,
        revision,
        watermark: record.watermark.map(DateTime),
        late_watermark: duty.has_late_watermark,
        files: record.files.into_iter().map(file).collect(),
        warnings: record.warnings,
        can_resend: record.receipt.is_some() && (is_current || kind.channel() == duties::Channel::IcannApi),
        receipt: record.receipt.map(|it| DutyReceipt {
            at: DateTime(it.at),
            code: it.code,
            message: it.message,
        }),
        error: record.error,
    }
}

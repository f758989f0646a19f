//! Monthly figures, and ICANN's two monthly reports: preview, the figures that staff enter, exemptions, sending.

use crate::{
    ApiError, Context, Mutation, Query, Workflow,
    api_error::ApiErrorKind,
    billing::{parse_month, registrar_id},
    context::scan,
    operation::Prepared,
    values::{DateTime, Open},
};
use clap::Args;
use registry::{
    Command, DomainName,
    duties::{self, DeliveryKind},
    registrar,
    reports::{self, DisputeCounts, DnsCounts, Figure, IcannReport, StaffFiguresChange, StaffFiguresSet},
    tld::{self, Tld},
    types::{idn, time::Month},
};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use storage::View;
use words::words;

fn load_tld(view: &View, text: &str) -> Result<(DomainName, Tld), ApiError> {
    let name = text.trim_start_matches('.');
    Ok(reports::load_tld(view, &idn::pasted_name(name))?)
}

/// Shows a month's figures by TLD and registrar.
#[derive(Args, Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ShowFigures {
    /// The month, as 2027-03
    pub month: String,
    /// Only this TLD
    #[serde(default)]
    #[arg(long)]
    pub tld: Option<String>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct FiguresView {
    pub tld: String,
    pub registrar: String,
    /// By the column names of ICANN's transactions report. The two totals are left out until the month is over.
    pub figures: BTreeMap<String, i64>,
}

impl Query for ShowFigures {
    async fn run(self, context: &Context) -> Result<Vec<FiguresView>, ApiError> {
        let month = parse_month(&self.month)?;
        scan(context.view().await?, move |view| {
            let tlds = match &self.tld {
                Some(name) => vec![load_tld(view, name)?],
                None => tld::all(view)?,
            };

            let mut columns = Figure::columns();
            let mut rows = Vec::new();
            if !reports::is_closed(view, month)? {
                columns.retain(|(_, figure)| !matches!(figure, Figure::Domains | Figure::NameServers));
            }

            for (name, tld) in tlds {
                for (id, own) in reports::month_figures(view, tld.id, month)? {
                    let figures =
                        columns.iter().map(|(name, figure)| (name.clone(), own.get(*figure))).collect();
                    rows.push(FiguresView {
                        tld: name.to_string(),
                        registrar: registrar::handle_of(view, id)?,
                        figures,
                    });
                }
            }

            Ok(rows)
        })
        .await
    }
}

/// Shows ICANN's two reports for a month as they would be sent now, and what staff have entered for them.
#[derive(Args, Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ShowMonthlyReports {
    /// The TLD
    #[serde(deserialize_with = "crate::values::any_script::a_labels")]
    pub tld: String,
    /// The month, as 2027-03
    pub month: String,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct MonthlyReportsView {
    pub transactions: MonthlyReportView,
    pub activity: MonthlyReportView,
    /// By provider: UDP queries received and responded, then the same for TCP.
    pub dns: BTreeMap<String, [u64; 4]>,
    /// The requests for exemptions from the add grace limit that were decided in the month.
    pub exemptions: Vec<ExemptionView>,
}

words! {
    /// How far a monthly report is on its way to ICANN.
    pub enum MonthlyReportStatus {
        Waiting = "waiting",
        Ready = "ready",
        Queued = "queued",
        Delivered = "delivered",
        Rejected = "rejected",
        Changed = "changed",
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct MonthlyReportView {
    /// ICANN's name for the file.
    pub file: String,
    pub csv: String,
    /// What it needs before it can be sent.
    pub missing: Vec<String>,
    /// `waiting`, `ready`, `queued`, `delivered`, `rejected`, or `changed` if it differs from what was sent.
    pub status: Open<MonthlyReportStatus>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ExemptionView {
    pub registrar: String,
    /// The month in which the domains were deleted.
    pub month: String,
    pub requested: u32,
    pub granted: u32,
    pub decided: DateTime,
    pub reason: String,
}

fn report_view(
    view: &View,
    tld: &DomainName,
    month: Month,
    word: &str,
    kind: DeliveryKind,
    report: &IcannReport,
) -> Result<MonthlyReportView, ApiError> {
    let csv = report.csv();
    let status = match duties::get(view, tld, kind, month.start())? {
        _ if !report.missing.is_empty() => MonthlyReportStatus::Waiting,
        None => MonthlyReportStatus::Ready,
        Some(sent) if sent.body != csv => MonthlyReportStatus::Changed,
        Some(sent) if sent.state == duties::DeliveryState::Delivered => MonthlyReportStatus::Delivered,
        Some(sent) if sent.state == duties::DeliveryState::Rejected => MonthlyReportStatus::Rejected,
        Some(_) => MonthlyReportStatus::Queued,
    };
    let file = format!("{tld}-{word}-{}.csv", month.to_string().replace('-', ""));
    let missing = report.missing.iter().map(ToString::to_string).collect();
    Ok(MonthlyReportView { file, csv, missing, status: status.into() })
}

impl Query for ShowMonthlyReports {
    async fn run(self, context: &Context) -> Result<MonthlyReportsView, ApiError> {
        let month = parse_month(&self.month)?;
        scan(context.view().await?, move |view| {
            let (name, tld) = load_tld(view, &self.tld)?;
            let transactions = reports::transactions_report(view, &tld, month)?;
            let activity = reports::activity_report(view, &tld, month)?;

            let dns = reports::staff_figures(view, tld.id, month)?.dns.into_iter();
            let dns = dns.map(|(provider, it)| {
                (provider, [it.udp_received, it.udp_responded, it.tcp_received, it.tcp_responded])
            });

            let exemption = |it: reports::AgpExemption| {
                Ok::<_, ApiError>(ExemptionView {
                    registrar: registrar::handle_of(view, it.registrar)?,
                    month: it.month.to_string(),
                    requested: it.requested,
                    granted: it.granted,
                    decided: DateTime(it.decided),
                    reason: it.reason,
                })
            };
            let exemptions = reports::agp_exemptions(view, tld.id, month)?.into_iter().map(exemption);

            Ok(MonthlyReportsView {
                transactions: report_view(
                    view,
                    &name,
                    month,
                    "transactions",
                    DeliveryKind::TransactionsReport,
                    &transactions,
                )?,
                activity: report_view(
                    view,
                    &name,
                    month,
                    "activity",
                    DeliveryKind::ActivityReport,
                    &activity,
                )?,
                dns: dns.collect(),
                exemptions: exemptions.collect::<Result<_, _>>()?,
            })
        })
        .await
    }
}

/// Sends a month's reports to ICANN. One that lacks data waits, and one that was sent with the same content is skipped,
/// unless ICANN rejected it.
#[derive(Args, Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct SendMonthlyReports {
    /// The TLD
    #[serde(deserialize_with = "crate::values::any_script::a_labels")]
    pub tld: String,
    /// The month, as 2027-03
    pub month: String,
}

impl MonthlyReportView {
    pub fn can_be_sent(&self) -> bool {
        use MonthlyReportStatus::{Changed, Ready, Rejected};
        matches!(self.status.known(), Some(Ready | Changed | Rejected))
    }
}

impl Mutation for SendMonthlyReports {
    async fn prepare(self, context: &Context) -> Result<Prepared, ApiError> {
        let month = parse_month(&self.month)?;
        let tld = load_tld(&context.view().await?, &self.tld)?.0.to_string();
        let shown = ShowMonthlyReports { tld: self.tld, month: self.month }.run(context).await?;
        let both = [shown.transactions, shown.activity];
        if !both.iter().any(MonthlyReportView::can_be_sent) {
            let reason = |report: MonthlyReportView| match report.missing.is_empty() {
                true => format!("{} is sent already", report.file),
                false => format!("{} waits: {}", report.file, report.missing.join(", ")),
            };
            return Err(ApiError::new(ApiErrorKind::Refused, "nothing_to_send", both.map(reason).join("; ")));
        }
        let [transactions, activity] = both.map(|report| report.can_be_sent().then_some(report.csv));
        Ok(Prepared::new(Command::ReportsSend(Box::new(reports::ReportsSend {
            tld,
            month,
            transactions,
            activity,
        }))))
    }
}

impl Workflow for SendMonthlyReports {
    async fn execute(self, context: &Context) -> Result<MonthlyReportsView, ApiError> {
        context.submit(self.clone().prepare(context).await?).await?;
        ShowMonthlyReports { tld: self.tld, month: self.month }.run(context).await
    }
}

async fn set_figures(
    context: &Context,
    tld: &str,
    month: &str,
    change: StaffFiguresChange,
) -> Result<Prepared, ApiError> {
    let month = parse_month(month)?;
    let tld = load_tld(&context.view().await?, tld)?.0.to_string();
    Ok(Prepared::new(Command::StaffFiguresSet(Box::new(StaffFiguresSet { tld, month, change }))))
}

/// Enters the queries that one DNS provider has counted in a month. The activity report has the sums of all providers.
#[derive(Args, Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct SetDnsFigures {
    /// The TLD
    #[serde(deserialize_with = "crate::values::any_script::a_labels")]
    pub tld: String,
    /// The month, as 2027-03
    pub month: String,
    /// The provider's name. Its earlier figures for the month are replaced
    pub provider: String,
    /// UDP queries received
    #[serde(default)]
    #[arg(long, value_name = "COUNT")]
    pub udp_received: Option<u64>,
    /// UDP queries answered
    #[serde(default)]
    #[arg(long, value_name = "COUNT")]
    pub udp_responded: Option<u64>,
    /// TCP queries received
    #[serde(default)]
    #[arg(long, value_name = "COUNT")]
    pub tcp_received: Option<u64>,
    /// TCP queries answered
    #[serde(default)]
    #[arg(long, value_name = "COUNT")]
    pub tcp_responded: Option<u64>,
    /// Remove the provider's figures instead
    #[serde(default)]
    #[arg(long)]
    pub remove: bool,
}

impl Mutation for SetDnsFigures {
    async fn prepare(self, context: &Context) -> Result<Prepared, ApiError> {
        let counts = match (
            self.remove,
            [self.udp_received, self.udp_responded, self.tcp_received, self.tcp_responded],
        ) {
            (true, [None, None, None, None]) => None,
            (false, [Some(udp_received), Some(udp_responded), Some(tcp_received), Some(tcp_responded)]) => {
                Some(DnsCounts { udp_received, udp_responded, tcp_received, tcp_responded })
            }
            _ => {
                return Err(ApiError::bad_request(
                    "figures",
                    "give all four figures, or none to remove the provider",
                ));
            }
        };
        let change = StaffFiguresChange::Dns { provider: self.provider.trim().to_owned(), counts };
        set_figures(context, &self.tld, &self.month, change).await
    }
}

/// Enters the transfer disputes of a registrar that ended in a month. This replaces what was entered before.
#[derive(Args, Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct SetDisputes {
    /// The TLD
    #[serde(deserialize_with = "crate::values::any_script::a_labels")]
    pub tld: String,
    /// The month, as 2027-03
    pub month: String,
    /// The registrar, by clID
    pub registrar: String,
    /// Disputes that it won
    #[serde(default)]
    #[arg(long, value_name = "COUNT", default_value_t = 0)]
    pub won: u32,
    /// Disputes that it lost
    #[serde(default)]
    #[arg(long, value_name = "COUNT", default_value_t = 0)]
    pub lost: u32,
    /// Disputes with a split decision, or none
    #[serde(default)]
    #[arg(long, value_name = "COUNT", default_value_t = 0)]
    pub undecided: u32,
}

impl Mutation for SetDisputes {
    async fn prepare(self, context: &Context) -> Result<Prepared, ApiError> {
        let counts = DisputeCounts { won: self.won, lost: self.lost, undecided: self.undecided };
        set_figures(
            context,
            &self.tld,
            &self.month,
            StaffFiguresChange::Disputes { registrar: self.registrar, counts },
        )
        .await
    }
}

/// Records a request for an exemption from the add grace limit, and refunds the domains that are granted.
#[derive(Args, Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct DecideExemption {
    /// The TLD
    #[serde(deserialize_with = "crate::values::any_script::a_labels")]
    pub tld: String,
    /// The month in which the domains were deleted, as 2027-03
    pub month: String,
    /// The registrar, by clID
    pub registrar: String,
    /// For how many domains the registrar asks
    #[arg(long, value_name = "COUNT")]
    pub requested: u32,
    /// How many are exempted; 0 denies the request
    #[arg(long, value_name = "COUNT")]
    pub granted: u32,
    /// The circumstances, and why you decide so
    #[arg(long, value_name = "TEXT")]
    pub reason: String,
}

impl Mutation for DecideExemption {
    async fn prepare(self, context: &Context) -> Result<Prepared, ApiError> {
        scan(context.view().await?, move |view| {
            let DecideExemption { tld, month, registrar, requested, granted, reason } = self;
            let month = parse_month(&month)?;
            let (name, tld) = load_tld(view, &tld)?;
            let mut charges =
                reports::exemptable_charges(view, registrar_id(view, &registrar)?, &tld, month)?;
            charges.truncate(granted as usize);
            let exempt =
                reports::AgpExempt { tld: name.to_string(), registrar, month, requested, granted, charges };
            Ok(Prepared::with_reason(Command::AgpExempt(Box::new(exempt)), reason))
        })
        .await
    }
}

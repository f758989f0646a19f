//! Monthly figures by TLD and registrar, and ICANN's two monthly reports (registry agreement, Specification 3).
//!
//! Transactions are counted from the journal, queries by the nodes that answer them. Staff enter what only others know.
//! Both go through the log, so every node has the same figures.

mod add_grace_exemption;
mod count_journal;
mod figures;
mod icann_csv;
mod lifecycle_events;
mod month_end_totals;
mod query_counts;
mod send_report;
mod staff_figures;

pub use add_grace_exemption::{AgpExempt, AgpExemption, agp_exemptions, exemptable_charges};
pub use figures::{
    Figure, Figures, FiguresCount, FiguresCursor, FiguresKey, is_closed, last_closed, month_figures,
    month_sums,
};
pub use icann_csv::{IcannReport, MissingReportData, activity_report, transactions_report};
pub use lifecycle_events::{LifecycleEvent, LifecycleEventKind, LifecycleReader};
pub use month_end_totals::next_counts;
pub(crate) use query_counts::RunningTotals;
pub use query_counts::{
    Counter, NodeCounts, NodeKey, QueryCount, RunningTotal, query_totals, registry_totals,
};
pub use send_report::ReportsSend;
pub use staff_figures::{
    DisputeCounts, DnsCounts, StaffFigures, StaffFiguresChange, StaffFiguresSet, staff_figures,
};

use crate::{
    DomainName,
    engine::refusal::{CommandField, Refusal, RuleError},
    tld::{self, Tld},
};
use storage::Read;

/// The TLD that staff name.
///
/// # Errors
/// There is no such TLD.
pub fn load_tld(db: &impl Read, text: &str) -> Result<(DomainName, Tld), RuleError> {
    let name = CommandField::Object.parse_name(text)?;
    let missing = || Refusal::NotFound { about: CommandField::Object, object: name.to_string() };
    let found = tld::by_name(db, &name)?.ok_or_else(missing)?;
    Ok((name, found))
}

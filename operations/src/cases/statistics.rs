//! Statistics of cases (Registry Agreement, Specification 11, section 3(b)).

use crate::{ApiError, Context, Query, context::scan};
use clap::Args;
use registry::{
    CommandField, MINUTE_MS, Timestamp,
    cases::{CaseOutcome, MeasureKind, statistics, statistics::CaseCounts},
    registrar, tld,
    types::time::Month,
};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use spreadsheet::CsvCell;
use std::collections::BTreeMap;

/// Counts cases and their domains by month of receipt, category and registrar.
#[derive(Args, Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct CountDomainCases {
    /// The first month [default: the last 12 months]
    #[arg(long, value_name = "YYYY-MM")]
    pub from: Option<String>,
    /// The last month [default: this one]
    #[arg(long, value_name = "YYYY-MM")]
    pub to: Option<String>,
    /// Only domains of this TLD
    #[arg(long, value_name = "TLD")]
    #[serde(default, deserialize_with = "crate::values::any_script::a_labels")]
    pub tld: Option<String>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct CaseStatistics {
    pub from: String,
    pub to: String,
    /// One row for each month, category and registrar that has a case.
    pub rows: Vec<CaseStatisticsRow>,
    /// The sums by month, by category and by registrar. The other two fields of each are empty.
    pub months: Vec<CaseStatisticsRow>,
    pub categories: Vec<CaseStatisticsRow>,
    pub registrars: Vec<CaseStatisticsRow>,
}

/// All numbers but `cases` count domains.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct CaseStatisticsRow {
    pub month: String,
    pub category: String,
    pub registrar: String,
    /// A case about domains of several registrars counts for each.
    pub cases: u64,
    pub domains: u64,
    /// How many got each measure.
    pub measures: BTreeMap<String, u64>,
    /// How many are in cases that were closed with each outcome.
    pub outcomes: BTreeMap<String, u64>,
    /// The time from the receipt to the first measure, for domains that got one.
    pub median_action_minutes: Option<u64>,
    pub longest_action_minutes: Option<u64>,
}

/// Month, category and registrar.
type Group = [String; 3];

impl Query for CountDomainCases {
    async fn run(self, context: &Context) -> Result<CaseStatistics, ApiError> {
        let parse = |field: &str, text: Option<&str>| {
            let invalid = || ApiError::bad_request(field, format!("{field} is a month such as 2027-03"));
            text.map(|text| Month::parse(text).ok_or_else(invalid)).transpose()
        };

        let to = parse("to", self.to.as_deref())?.unwrap_or(Month::of(context.services().backend.now()));
        let year_before: Timestamp = to.next().start().minus_years(1);
        let from = parse("from", self.from.as_deref())?.unwrap_or(Month::of(year_before));
        if from > to {
            return Err(ApiError::bad_request(
                "from",
                format!("the first month, {from}, is after the last, {to}"),
            ));
        }

        let only = self
            .tld
            .as_deref()
            .map(|text| CommandField::Object.parse_name(&registry::types::idn::pasted_name(text)))
            .transpose()?;
        scan(context.view().await?, move |view| {
            if let Some(name) = &only
                && tld::by_name(view, name)?.is_none()
            {
                return Err(ApiError::bad_request("tld", format!("there is no TLD {name}")));
            }

            let mut all: Vec<(Group, CaseCounts)> = Vec::new();
            for ((month, category, id), counts) in statistics::by_month(view, &(from..=to), only.as_ref())? {
                all.push((
                    [month.to_string(), category.to_string(), registrar::handle_of(view, id)?],
                    counts,
                ));
            }

            let rows = sums(&all, &[0, 1, 2]);
            let months = sums(&all, &[0]);
            let categories = sums(&all, &[1]);
            let registrars = sums(&all, &[2]);
            Ok(CaseStatistics {
                from: from.to_string(),
                to: to.to_string(),
                rows,
                months,
                categories,
                registrars,
            })
        })
        .await
    }
}

/// Adds up the groups that are equal in the parts at these places.
fn sums(all: &[(Group, CaseCounts)], places: &[usize]) -> Vec<CaseStatisticsRow> {
    let mut groups: BTreeMap<Group, Vec<&CaseCounts>> = BTreeMap::new();
    for (group, counts) in all {
        let key =
            std::array::from_fn(|at| if places.contains(&at) { group[at].clone() } else { String::new() });
        groups.entry(key).or_default().push(counts);
    }
    groups.into_iter().map(|(group, parts)| row(group, &parts)).collect()
}

fn row([month, category, registrar]: Group, parts: &[&CaseCounts]) -> CaseStatisticsRow {
    let mut times: Vec<u64> =
        parts.iter().flat_map(|it| &it.action_ms).map(|ms| (ms / MINUTE_MS).unsigned_abs()).collect();
    times.sort_unstable();
    let cases: std::collections::BTreeSet<&u64> = parts.iter().flat_map(|it| &it.cases).collect();
    let measure = |kind: &MeasureKind| {
        (kind.to_string(), parts.iter().filter_map(|it| it.measures.get(kind)).sum::<u64>())
    };
    let outcome = |kind: &CaseOutcome| {
        (kind.to_string(), parts.iter().filter_map(|it| it.outcomes.get(kind)).sum::<u64>())
    };
    let middle = times.get(times.len() / 2).zip(times.get(times.len().saturating_sub(1) / 2));
    CaseStatisticsRow {
        month,
        category,
        registrar,
        cases: cases.len() as u64,
        domains: parts.iter().map(|it| it.domains).sum(),
        measures: MeasureKind::ALL.iter().map(measure).collect(),
        outcomes: CaseOutcome::ALL.iter().map(outcome).collect(),
        median_action_minutes: middle.map(|(upper, lower)| u64::midpoint(*upper, *lower)),
        longest_action_minutes: times.last().copied(),
    }
}

impl CaseStatistics {
    /// The rows as CSV, with a column for each measure and each outcome.
    pub fn to_csv(&self) -> String {
        let measures = || MeasureKind::ALL.iter().map(|kind| kind.as_str());
        let outcomes = || CaseOutcome::ALL.iter().map(|kind| kind.as_str());
        let header = ["month", "category", "registrar", "cases", "domains"].into_iter().chain(measures());
        let header = header.chain(outcomes()).chain(["median_action_minutes", "longest_action_minutes"]);
        let mut lines = vec![header.collect::<Vec<_>>().join(",")];
        for row in &self.rows {
            let texts = [&row.month, &row.category, &row.registrar]
                .map(|it| CsvCell::number_or_text(it).to_csv().into_owned());
            let numbers = [Some(row.cases), Some(row.domains)].into_iter();
            let numbers = numbers.chain(measures().map(|word| row.measures.get(word).copied()));
            let numbers = numbers.chain(outcomes().map(|word| row.outcomes.get(word).copied()));
            let numbers = numbers.chain([row.median_action_minutes, row.longest_action_minutes]);
            let numbers = numbers.map(|number| number.map(|it| it.to_string()).unwrap_or_default());
            lines.push(texts.into_iter().chain(numbers).collect::<Vec<_>>().join(","));
        }
        lines.join("\r\n") + "\r\n"
    }
}

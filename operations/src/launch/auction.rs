//! The results of an auction that was held elsewhere: one row for each winner. All rows are checked before the first is
//! allocated, and a file can be uploaded again after an interruption.

use super::{AllocateApplication, ApplicationView, auction_columns::contradiction};
use crate::{
    ApiError, Context, Mutation, Query, billing::parse_units, context::scan, operation::Prepared,
    tld::FileDiagnostic,
};
use registry::{
    Command, Outcome, Refusal,
    audit::history::PreviewDraft,
    billing::{Currency, Money},
    launch::{self, ApplicationStatus, AuctionAllocate, WinningBid},
    types::idn::pasted_name,
};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use spreadsheet::{ColumnSpec, ParseAmountError, TableLayout, TableRow};
use std::collections::BTreeMap;

/// How many winners one file can have.
const WINNERS_MAX: usize = 5000;

/// One row of an auction's results.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct AuctionWinner {
    /// Its line in the file.
    pub line: usize,
    /// The application that won, and its price.
    pub allocation: AllocateApplication,
    /// The row's other cells, by the names of the columns in a list of applications. They must agree with the application.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub columns: BTreeMap<String, String>,
}

/// Why a row can't be read.
#[derive(Debug, thiserror::Error)]
pub enum AuctionRowError {
    #[error("{0:?} is not an application ID: write its number")]
    Id(String),
    #[error("the price {0:?} needs one currency, as a code such as EUR")]
    Currency(String),
    #[error(transparent)]
    Amount(#[from] ParseAmountError),
}

impl AuctionWinner {
    /// A file with more rows is refused, so a reader can stop after one more.
    pub const ROWS_MAX: usize = WINNERS_MAX;

    /// The columns of a list of applications may stay in the file. Any other is refused, since it may hold the prices.
    pub fn layout() -> TableLayout {
        let mut columns = vec![
            ColumnSpec::required("domain").aliases(&["name", "domain name"]),
            ColumnSpec::required("application").aliases(&["id", "application id"]),
            ColumnSpec::optional("price"),
            ColumnSpec::optional("currency"),
        ];
        columns.extend(ApplicationView::COLUMNS.into_iter().skip(2).map(ColumnSpec::optional));
        TableLayout::new(columns).workbook_limit(spreadsheet::UPLOADED_WORKBOOK_BYTES_MAX)
    }

    pub fn parse(row: &TableRow) -> Result<AuctionWinner, AuctionRowError> {
        let id = row.get("application");
        let price =
            row.value("price").map(|price| parse_auction_price(price, row.get("currency"))).transpose()?;
        let allocation = AllocateApplication {
            name: pasted_name(row.get("domain")).to_lowercase(),
            id: id.parse().map_err(|_| AuctionRowError::Id(id.into()))?,
            price: price.map(|price| price.to_string()),
            reason: String::new(),
        };

        let currency = price.is_none().then_some("currency");
        let others = ApplicationView::COLUMNS.into_iter().skip(2).chain(currency);
        let cells = others.filter_map(|column| Some((column.to_owned(), row.value(column)?.to_owned())));
        Ok(AuctionWinner { line: row.line as usize, allocation, columns: cells.collect() })
    }
}

/// An amount whose currency stands before it, after it, or in `code`.
pub fn parse_auction_price(text: &str, code: &str) -> Result<Money, AuctionRowError> {
    let text = text.trim();
    // Our own form is never ambiguous, even in a currency with three decimals.
    if let Some(exact) = Money::parse(text).filter(|exact| code.is_empty() && exact.to_string() == text) {
        return Ok(exact);
    }

    let amount = text.trim_matches(|c: char| c.is_ascii_alphabetic());
    let inline = text.replacen(amount, "", 1);
    let mut named = [inline.as_str(), code].into_iter().filter(|code| !code.is_empty());
    let only = named.next().filter(|first| named.all(|other| other.eq_ignore_ascii_case(first)));

    let currency = only.and_then(|code| Currency::parse(&code.to_ascii_uppercase()));
    let currency = currency.ok_or_else(|| AuctionRowError::Currency(text.into()))?;
    Ok(Money { units: parse_units(amount, currency)?, currency })
}

/// Tries the allocations of an auction's winners, at most 5000. Nothing is changed.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct CheckAuction {
    /// The rows of the results file.
    pub winners: Vec<AuctionWinner>,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct AuctionChecked {
    /// The allocations that remain to be made.
    pub allocations: Vec<AllocateApplication>,
    /// How many winners have their domain already, at the stated price.
    pub already_allocated: usize,
    pub errors: Vec<FileDiagnostic>,
    /// Whether the prices need a second user. Then send all allocations to `application/allocate-all`.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub needs_approval: bool,
}

impl CheckAuction {
    /// # Errors
    /// There are too many winners.
    pub fn ensure_within_limit(&self) -> Result<(), ApiError> {
        ensure_winner_count(self.winners.len())
    }
}

fn ensure_winner_count(count: usize) -> Result<(), ApiError> {
    if count > WINNERS_MAX {
        return Err(ApiError::bad_request(
            "file",
            format!("a file can have {WINNERS_MAX} winners; split it"),
        ));
    }
    Ok(())
}

impl Query for CheckAuction {
    async fn run(self, context: &Context) -> Result<AuctionChecked, ApiError> {
        self.ensure_within_limit()?;
        let by = context.actor().clone();
        by.ensure_operator()?;
        let now = context.services().backend.now();

        scan(context.view().await?, move |view| {
            let mut checked = AuctionChecked::default();
            // All rows share one draft, so a second winner of a name finds its application rejected.
            let mut draft = PreviewDraft::new(view, now);
            for winner in self.winners {
                let stored = launch::by_id(view, winner.allocation.id)?;
                let stored =
                    stored.filter(|it| it.name.as_str().eq_ignore_ascii_case(&winner.allocation.name));
                if let Some(application) = &stored
                    && let Some(message) = contradiction(view, &winner, application)?
                {
                    checked.errors.push(FileDiagnostic::at(winner.line, message));
                    continue;
                }

                let AuctionWinner { line, allocation, .. } = winner;
                let price = allocation.money()?;
                let status = stored.as_ref().map(|it| it.status);
                if status == Some(ApplicationStatus::Allocated)
                    && (price.is_none() || price == stored.and_then(|it| it.price))
                {
                    checked.already_allocated += 1;
                    continue;
                }

                let command = allocation.to_command()?;
                let mut outcome = draft.preview(&by, &command)?.outcome;
                if outcome == Outcome::Refused(Refusal::ApprovalRequired) {
                    checked.needs_approval = true;
                    outcome = draft.preview_approved(&by, &command)?.outcome;
                }

                let message = match outcome {
                    Outcome::Done(_) => {
                        checked.allocations.push(allocation);
                        continue;
                    }
                    Outcome::Refused(Refusal::ApplicationDecided { .. })
                        if status == Some(ApplicationStatus::PendingAllocation) =>
                    {
                        format!(
                            "an earlier row names the winner of {} or of a variant; keep one of them",
                            allocation.name
                        )
                    }
                    Outcome::Refused(refusal) => refusal.to_string(),
                    _ => "the end of the phase is still being processed; try again".to_owned(),
                };
                checked.errors.push(FileDiagnostic::at(line, message));
            }
            Ok(checked)
        })
        .await
    }
}

/// Accepts up to 5000 winners of an auction at once, so that one approval covers them. The registry then allocates them in
/// the background.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct AllocateAuction {
    /// As `application/check-auction` returns them.
    pub allocations: Vec<AllocateApplication>,
    /// The reason, kept in the journal. Those of the allocations are ignored.
    #[serde(default)]
    pub reason: String,
}

impl Mutation for AllocateAuction {
    async fn prepare(self, _: &Context) -> Result<Prepared, ApiError> {
        ensure_winner_count(self.allocations.len())?;
        let mut winners = Vec::new();
        for allocation in self.allocations {
            winners.push(WinningBid { price: allocation.money()?, id: allocation.id, name: allocation.name });
        }
        Ok(Prepared::with_optional_reason(Command::AuctionAllocate(AuctionAllocate { winners }), self.reason))
    }
}

//! Compares the columns of a list of applications, where they stayed in an auction's results, with the application.

use super::{ApplicationView, AuctionWinner};
use crate::{ApiError, billing::parse_units, values::parse_time};
use registry::{
    Timestamp,
    launch::{Application, ApplicationStatus},
};
use spreadsheet::{DateOrder, parse_table_time};
use storage::View;

/// A spreadsheet may drop the seconds of a time.
const TIME_TOLERANCE_MS: u64 = 60_000;

/// What is wrong with the first cell that contradicts the application. Values that an allocation replaces are compared
/// only before it, so that a file can be uploaded again after an interruption.
pub(super) fn contradiction(
    view: &View,
    winner: &AuctionWinner,
    application: &Application,
) -> Result<Option<String>, ApiError> {
    if winner.columns.is_empty() {
        return Ok(None);
    }
    let stored = ApplicationView::new(view, application)?;
    let is_decided = application.status.is_final();
    let price = application.price;

    for (column, cell) in &winner.columns {
        // Our export puts an apostrophe before what could be a formula.
        let is_cell = |text: &str| text.eq_ignore_ascii_case(cell.strip_prefix('\'').unwrap_or(cell));
        let compared = |text: &str| (!is_cell(text)).then(|| format!("the application has {text:?}"));
        let conflict = match column.as_str() {
            "index_label" => compared(&stored.index_label),
            "registrar" => compared(&stored.registrar),
            "phase" => compared(&stored.phase),
            "years" => compared(&stored.years.to_string()),
            "currency" => price.and_then(|price| compared(price.currency.as_str())),
            "registrant" if is_decided => None,
            "registrant" => compared(stored.registrant.as_deref().unwrap_or_default()),
            "status" => {
                let of_winners = [
                    ApplicationStatus::Validated,
                    ApplicationStatus::PendingAllocation,
                    ApplicationStatus::Allocated,
                ];
                let can_win = of_winners.iter().any(|status| is_cell(status.as_str()));
                (!can_win).then(|| "each row names a winner".to_owned())
            }
            "reserved" if is_decided && winner.allocation.price.is_some() => None,
            "reserved" => match price {
                Some(price) if parse_units(cell, price.currency).ok() == Some(price.units) => None,
                Some(price) => {
                    Some(format!("the application has {price} (a bid belongs in the column price)"))
                }
                None => Some("the application has no price".to_owned()),
            },
            "submitted" if is_same_time(cell, stored.submitted.0) => None,
            "submitted" => Some(format!("the application has {}", stored.submitted)),
            _ => Some("a list of applications has no such column".to_owned()),
        };
        if let Some(conflict) = conflict {
            return Ok(Some(format!("{column} is {cell:?}, but {conflict}; correct or remove the row")));
        }
    }
    Ok(None)
}

/// A date alone fits any time of its day. The stored time shows the order of day and month.
fn is_same_time(cell: &str, stored: Timestamp) -> bool {
    let readings = DateOrder::ALL.into_iter().filter_map(|order| parse_table_time(cell, Some(order)).ok());
    readings.map(|at| Timestamp(at.as_millisecond())).any(|stated| {
        stated.0.abs_diff(stored.0) < TIME_TOLERANCE_MS || parse_time(&stored.date()) == Some(stated)
    })
}

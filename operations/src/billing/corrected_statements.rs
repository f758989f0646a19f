//! Decides whether a line of a statement replaces a waiting transaction with the same day and bank reference.

use super::bank_transactions::sealed_details;
use crate::{ApiError, Context};
use finance::{DoubtKind, StatementLine};
use registry::billing::{BankState, BankTransaction};
use storage::View;

/// The reasons that lie in a file, or in the choice of its columns. The others are about the payment, and another file
/// may only fail to mention them.
const CORRECTABLE: [DoubtKind; 3] = [DoubtKind::Unbalanced, DoubtKind::Incomplete, DoubtKind::UnknownValue];

/// `has_payer`: the line names one registrar.
pub(super) fn is_correction(
    context: &Context,
    view: &View,
    known: &BankTransaction,
    line: &StatementLine,
    has_payer: bool,
) -> Result<bool, ApiError> {
    if matches!(known.state, BankState::Posted(_)) {
        return Ok(false);
    }
    let details = sealed_details(context, view, &known.booking)?.unwrap_or_default();
    let reason = details.split('\n').nth(2).and_then(DoubtKind::parse);
    let is_correctable = reason.is_some_and(|reason| CORRECTABLE.contains(&reason));

    Ok(match known.state {
        // It was the amount that was wrong.
        BankState::Unbalanced(..) | BankState::Ignored if known.booking.money != line.money => true,
        BankState::Unbalanced(..) => {
            line.difference.is_none()
                && (is_correctable || matches!(reason, None | Some(DoubtKind::Unmatched)))
        }
        BankState::Unassigned => is_correctable && line.doubt.is_none() && has_payer,
        BankState::PossibleDuplicate(_) | BankState::Posted(_) | BankState::Ignored | BankState::Reversed => {
            false
        }
    })
}

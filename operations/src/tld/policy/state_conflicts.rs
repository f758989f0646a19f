//! Finds the errors in a file that depend on the registry's state. A rule would stop at the first one, and knows no lines.

use super::{FileDiagnostic, PolicyFile, lints};
use crate::ApiError;
use registry::{
    Actor, DomainName, Refusal, RuleError, Timestamp,
    tld::{self, Policy, PriceComparison, early_rise},
};
use std::cmp::Reverse;
use storage::{Read, View};

/// `old` is `None` for a new TLD.
pub(crate) fn find(
    view: &View,
    by: &Actor,
    tld: &DomainName,
    old: Option<&Policy>,
    file: &PolicyFile,
) -> Result<Vec<FileDiagnostic>, ApiError> {
    let new = &file.policy;
    let now = Timestamp(view.header().state_time);
    // A sandbox copies a policy that production has accepted, with its old rows and announced prices.
    let is_sandbox = registry::repository::is_sandbox(view)?;
    let accepted = if is_sandbox { Some(new) } else { old };
    let mut diagnostics = file.locate(
        &[
            new.conflicts(view, old, now)?,
            new.dns.record_errors(view, tld)?,
            lints::check(accepted, new, now),
        ]
        .concat(),
    );

    let Some(old) = old else { return Ok(diagnostics) };
    // Prices without their currencies have an error of their own.
    if old.is_priced() && new.price.is_empty() && !file.has("currencies") && file.is_parsed("currencies") {
        let message = "currencies and price are missing: copy them from `tld export`, or write currencies = [] to \
                       make the TLD free";
        diagnostics.push(FileDiagnostic::at(1, message.to_owned()));
    }

    if (old.icann || new.icann || by.ensure_reason().is_err())
        && !is_sandbox
        && file.is_parsed("price")
        && file.is_parsed("phases")
    {
        diagnostics.extend(early_increases(view, old, file, now)?);
    }

    if tld::KEYS.iter().all(|key| file.is_parsed(key.name)) {
        diagnostics
            .extend(tld::first_obstacle(view, tld, old, new)?.map(|refusal| locate_refusal(file, &refusal)));
    }

    Ok(diagnostics)
}

/// One diagnostic for each row that raises a price too soon. It names the price that needs the longest notice.
fn early_increases(
    view: &View,
    old: &Policy,
    file: &PolicyFile,
    now: Timestamp,
) -> Result<Vec<FileDiagnostic>, ApiError> {
    let all = match PriceComparison::new(old, &file.policy, now).all(view) {
        Err(RuleError::Refused(refusal)) => return Ok(vec![locate_refusal(file, &refusal)]),
        all => all?,
    };

    let mut changes: Vec<_> =
        all.iter().flat_map(|(kind, changes)| changes.iter().map(move |change| (kind, change))).collect();
    changes.sort_by_key(|(_, change)| (Reverse(change.notice_days(old)), change.years));

    let sooner = if old.icann || file.policy.icann { "" } else { "; sooner only with --reason" };
    let mut diagnostics: Vec<FileDiagnostic> = Vec::new();
    for (kind, change) in changes {
        let Some(refusal) = early_rise(old, now, [change]) else { continue };
        let buyer = kind.buyer();
        let market = file.policy.pricing(kind.currency, &buyer, change.from);
        let parts = market.parts(&change.class, change.column, change.years).unwrap_or_default();
        let line = parts.last().and_then(|part| file.row_line("price", part.row.into()));
        let line = line.unwrap_or_else(|| file.line("price"));

        // a row with another error may only seem to raise a price
        if file.diagnostics.iter().chain(&diagnostics).all(|known| known.line != line) {
            diagnostics.push(FileDiagnostic::at(line, format!("{refusal}{sooner}")));
        }
    }

    Ok(diagnostics)
}

/// A rule's refusal, at the key that it is about.
pub(crate) fn locate_refusal(file: &PolicyFile, refusal: &Refusal) -> FileDiagnostic {
    match refusal {
        // this refusal names the expected form; those of the policy's keys are whole clauses
        Refusal::TldInvalid { field, reason } if field == "roid_suffix" && file.has(field) => {
            file.diagnostic(field, &format!("be {reason}"))
        }
        Refusal::TldInvalid { field, reason } if file.has(field) => {
            file.at_key(field, &registry::engine::refusal::reworded(reason))
        }
        Refusal::PriceNotice { .. } => FileDiagnostic::at(file.line("price"), refusal.to_string()),
        refusal => FileDiagnostic::at(file.line("zone"), refusal.to_string()),
    }
}

//! The falling fee of a released name on the look-up page.

use registry::{Timestamp, billing::EarlyAccess};

use super::page::{Card, Row, Texts, Value};

/// The step that runs at `now`, and those that follow it.
pub(super) fn card(texts: Texts, fee: &EarlyAccess, now: Timestamp) -> Card {
    let separator = texts.get("decimal-separator");
    let mut rows = Vec::new();
    let mut at = now;
    while at < fee.until() {
        let amounts = fee.steps.iter().filter_map(|(currency, _)| {
            let amount = currency.format_amount(fee.fee(*currency, at)?).replace('.', &separator);
            Some(Value::text(format!("{amount} {currency}")))
        });
        let values = amounts.collect();
        at = fee.step_end(at);
        rows.push(Row {
            label: texts.with("drop-fee-until", &[("time", texts.date_time(at).into())]),
            values,
        });
    }

    let note = Some(texts.get("drop-fee-text"));
    Card { id: "drop-fee", title: texts.get("drop-fee"), note, rows, ..Card::default() }
}

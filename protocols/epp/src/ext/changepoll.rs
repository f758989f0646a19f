//! The extension `changePoll-1.0` (RFC 8590). It tells programs what the registry did with an object, as part of a poll
//! message.

use registry::news::{News, Operation};
use registry::poll::Message;

use crate::response::Answer;
use crate::xml::{Ns, Writer};

/// Longest reason in characters (`reasonType` of `eppcom-1.0`). Longer ones appear only in the text of the message.
const REASON_MAX: usize = 32;

struct Change {
    /// Whether the message shows the object before the change.
    before: bool,
    operation: &'static str,
    op: Option<&'static str>,
}

/// Returns the change. `None` if the message already has other data that says what happened.
fn change(news: &News) -> Option<Change> {
    let (before, operation, op) = match news {
        News::DomainExpired { .. } => (false, "custom", Some("expire")),
        News::DomainAutoDeleted { gone, .. } => (*gone, "autoDelete", gone.then_some("purge")),
        News::DomainAutoPurged { .. } => (true, "autoPurge", None),
        News::NameServerLost { .. }
        | News::HostRenamed { .. }
        | News::DomainClassChanged { .. }
        | News::ContactsCopied { .. } => (false, "update", None),
        News::DomainOperated { operation, .. } | News::HostOperated { operation, .. } => match operation {
            Operation::Create => (false, "create", None),
            Operation::Update => (false, "update", None),
            Operation::Renew => (false, "renew", None),
            Operation::Delete { gone } => (*gone, "delete", gone.then_some("purge")),
            Operation::Restore { report } => {
                (false, "restore", Some(if *report { "report" } else { "request" }))
            }
        },
        News::DomainAutoRenewed { .. }
        | News::TransferRequested { .. }
        | News::TransferEnded { .. }
        | News::DomainDeleted { .. }
        | News::ContactOperated { .. }
        | News::RegistrarMoved { .. }
        | News::BalanceLow { .. }
        | News::Holder { .. }
        | News::ContactChanged { .. }
        | News::PricesChange { .. }
        | News::FeeOverLowered { .. } => return None,
    };
    Some(Change { before, operation, op })
}

/// Adds to a message what was done, when, by whom and why.
pub(crate) fn tell(message: &Message, who: String, answer: Answer) -> Answer {
    let Some(change) = change(&message.news) else { return answer };
    let (at, svtrid) = (message.at, message.svtrid);
    let case = message.case().map(|(procedure, number)| (procedure, number.to_owned()));
    let reason = message.reason().filter(|reason| reason.chars().count() <= REASON_MAX).map(str::to_owned);
    answer.extended(Ns::ChangePoll, move |w| {
        let state = if change.before { "before" } else { "after" };
        let attributes = [("xmlns:changePoll", Ns::ChangePoll.uri()), ("state", state)];
        w.element("changePoll:changeData", &attributes, |w| {
            write_operation(w, &change);
            w.plain("changePoll:date", at);
            w.plain("changePoll:svTRID", svtrid);
            w.leaf("changePoll:who", &who);
            if let Some((procedure, number)) = &case {
                w.leaf_with("changePoll:caseId", &[("type", procedure)], number);
            }
            if let Some(reason) = &reason {
                w.leaf("changePoll:reason", reason);
            }
        });
    })
}

fn write_operation(w: &mut Writer, change: &Change) {
    match change.op {
        Some(op) => w.leaf_with("changePoll:operation", &[("op", op)], change.operation),
        None => w.leaf("changePoll:operation", change.operation),
    }
}

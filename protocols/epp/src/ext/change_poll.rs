//! The extension `changePoll-1.0` (RFC 8590). It tells programs what the registry did with an object, as part of a poll
//! message.

use registry::poll::{
    message::{OperatorAction, PollMessage},
    queue::QueuedMessage,
};

use crate::{
    response::ResponseBody,
    xml::{Ns, XmlWriter},
};

/// Longest reason in characters (`reasonType` of `eppcom-1.0`). Longer ones appear only in the text of the message.
const REASON_MAX: usize = 32;

struct Change {
    /// Whether the message shows the object before the change.
    before: bool,
    operation: &'static str,
    op: Option<&'static str>,
}

/// Returns the change. `None` if the message already has other data that says what happened.
fn change(event: &PollMessage) -> Option<Change> {
    let (before, operation, op) = match event {
        PollMessage::DomainExpired { .. } => (false, "custom", Some("expire")),
        PollMessage::DomainExpiredInZone { .. } => (false, "custom", Some("expireInZone")),
        PollMessage::AuthInfoIssued { .. } => (false, "update", None),
        PollMessage::DomainAutoDeleted { gone, .. } => (*gone, "autoDelete", gone.then_some("purge")),
        PollMessage::DomainAutoPurged { .. } | PollMessage::HostAutoPurged { .. } => {
            (true, "autoPurge", None)
        }
        PollMessage::NameServerLost { .. }
        | PollMessage::HostRenamed { .. }
        | PollMessage::DomainClassChanged { .. }
        | PollMessage::DsChanged { .. }
        | PollMessage::Case { notice: registry::cases::CaseNotice::DomainChanged { .. }, .. }
        | PollMessage::RegistryLock { .. }
        | PollMessage::ContactsCopied { .. } => (false, "update", None),
        PollMessage::DomainOperated { operation, .. } | PollMessage::HostOperated { operation, .. } => {
            match operation {
                OperatorAction::Create => (false, "create", None),
                OperatorAction::Update => (false, "update", None),
                OperatorAction::Renew => (false, "renew", None),
                OperatorAction::Delete { gone } => (*gone, "delete", gone.then_some("purge")),
                OperatorAction::Restore { report } => {
                    (false, "restore", Some(if *report { "report" } else { "request" }))
                }
            }
        }
        PollMessage::DomainAutoRenewed { .. }
        | PollMessage::TransferRequested { .. }
        | PollMessage::TransferEnded { .. }
        | PollMessage::DomainDeleted { .. }
        | PollMessage::DomainCreateDecided { .. }
        | PollMessage::ContactOperated { .. }
        | PollMessage::ContactAutoPurged { .. }
        | PollMessage::RegistrarMoved { .. }
        | PollMessage::BalanceLow { .. }
        | PollMessage::WebhookDisabled { .. }
        | PollMessage::CredentialChanged { .. }
        | PollMessage::Registrant { .. }
        | PollMessage::ContactChanged { .. }
        | PollMessage::PricesChange { .. }
        | PollMessage::Case { .. }
        | PollMessage::Maintenance { .. }
        | PollMessage::Notice { .. }
        | PollMessage::TldPaused { .. }
        | PollMessage::RemovalsWithheld { .. }
        | PollMessage::DnssecProblem { .. }
        | PollMessage::Application(_)
        | PollMessage::FeeThresholdLowered { .. } => return None,
    };
    Some(Change { before, operation, op })
}

/// Adds to a message what was done, when, by whom and why.
pub(crate) fn extend(message: &QueuedMessage, who: String, response: ResponseBody) -> ResponseBody {
    let Some(change) = change(&message.content) else { return response };
    let at = message.at;
    let svtrid = message.svtrid;
    let case = match &message.content {
        PollMessage::Case { case, .. } => Some(case.case_id()),
        _ => message.dispute_case().map(|(procedure, number)| (procedure, number.to_owned())),
    };
    let reason = message.reason().filter(|reason| reason.chars().count() <= REASON_MAX).map(str::to_owned);

    response.with_extension(Ns::ChangePoll, move |w| {
        let state = if change.before { "before" } else { "after" };
        let attributes = [("xmlns:changePoll", Ns::ChangePoll.uri()), ("state", state)];
        w.element("changePoll:changeData", &attributes, |w| {
            write_operation(w, &change);
            w.plain("changePoll:date", at);
            w.plain("changePoll:svTRID", svtrid);
            w.leaf("changePoll:who", &who);
            if let Some((procedure, number)) = &case {
                let attributes = [("type", *procedure), ("name", "registry")];
                let count = if *procedure == "custom" { 2 } else { 1 };
                w.leaf_with("changePoll:caseId", &attributes[..count], number);
            }
            if let Some(reason) = &reason {
                w.leaf("changePoll:reason", reason);
            }
        });
    })
}

fn write_operation(w: &mut XmlWriter, change: &Change) {
    match change.op {
        Some(op) => w.leaf_with("changePoll:operation", &[("op", op)], change.operation),
        None => w.leaf("changePoll:operation", change.operation),
    }
}

//! The message that says what a change did, on the page that follows it. The URL has only the svTRID, so a link can't
//! put words on a page.

use crate::{
    components::{Alert, Inline, Line, Severity},
    request_context::RequestContext,
    stored_texts,
};
use registry::{
    Actor, Outcome, Reply, SvTrid, auth::approval, domain::TransferStatus, engine::journal::JournalRow,
    types::idn, view,
};

/// How far back the journal is searched. The page is requested right after the change.
const ROWS_SEARCHED: usize = 5000;

/// The message for the change in the query's `done`.
pub fn from_query(ctx: &RequestContext) -> Option<Alert> {
    let svtrid: SvTrid = ctx.query.get("done").parse().ok()?;
    for_change(ctx, svtrid)
}

/// The address can be reloaded much later, and "Sent for approval" holds only while the request waits.
fn is_news(ctx: &RequestContext, row: &JournalRow) -> bool {
    let Outcome::Done(Reply::ApprovalRequested { number, .. }) = row.outcome else { return true };
    approval::by_number(&ctx.view, number).is_ok_and(|it| it.is_pending(ctx.state_time()))
}

/// The row of a recent command that the user has sent or approved.
fn own_row(ctx: &RequestContext, svtrid: SvTrid) -> Option<JournalRow> {
    let own = ctx.current_user.as_ref()?.user.name.as_str();
    let is_own = |by: &Actor| by.user_name() == Some(own);
    let row = view::recent_journal_row(&ctx.view, svtrid, ROWS_SEARCHED).ok().flatten();
    row.filter(|row| is_own(&row.by) || row.approver.as_ref().is_some_and(is_own))
}

/// `None` without the user's own row, because a change can't be told from a request for approval then.
pub fn for_change(ctx: &RequestContext, svtrid: SvTrid) -> Option<Alert> {
    let row = own_row(ctx, svtrid).filter(|row| is_news(ctx, row))?;
    let text = describe(ctx, &row).unwrap_or_else(|| ctx.t("done-saved"));
    let reference = ctx.t_args("done-reference", &[("id", svtrid.to_string().into())]);
    Some(Alert::new(Severity::Ok, Line::from(Inline::Strong(text)).and(Inline::Muted(reference))))
}

fn describe(ctx: &RequestContext, row: &JournalRow) -> Option<String> {
    let Outcome::Done(reply) = row.outcome.clone() else { return None };
    let command = row.command.replace('_', "-");
    let (id, date) = match reply.split_fees().0 {
        Reply::ApprovalRequested { .. } => ("done-sent-for-approval".to_owned(), None),
        Reply::DomainCreated { expiry, .. } | Reply::DomainRenewed { expiry, .. } => {
            (format!("done-{command}"), Some(expiry))
        }
        Reply::DomainTransferred(transfer) => {
            let id = match transfer.status {
                TransferStatus::Pending => "done-transfer-requested",
                TransferStatus::ClientApproved | TransferStatus::ServerApproved => "done-transfer-completed",
                TransferStatus::ClientRejected => "done-transfer-rejected",
                TransferStatus::ClientCancelled | TransferStatus::ServerCancelled => {
                    "done-transfer-cancelled"
                }
            };
            (id.to_owned(), Some(transfer.action))
        }
        Reply::DomainCreatePending { .. } => ("done-domain-create-pending".to_owned(), None),
        Reply::DomainRestored { report_until: Some(until) } => {
            ("done-restore-requested".to_owned(), Some(until))
        }
        Reply::Invoiced { numbers } if command == "invoice-correct" => {
            let args = [("new", numbers.first()?.to_string().into()), ("old", row.object.to_string().into())];
            return Some(ctx.t_args("invoice-correction-issued", &args));
        }
        Reply::ApplicationCreated { .. } => ("done-application-create".to_owned(), None),
        Reply::ContactUpdatePending => ("done-contact-update-pending".to_owned(), None),
        _ => (format!("done-{command}"), None),
    };

    let name = idn::unicode_name(&row.object).into_owned();
    let date = date.map(|at| ctx.texts.date(at)).unwrap_or_default();
    let own_text = ctx.texts.find(&id, &[("name", name.as_str().into()), ("date", date.into())]);
    own_text.or_else(|| {
        ctx.texts.find(&format!("did-{command}"), &[])?;
        let what = crate::history::row_label(ctx, row);
        let has_name = !name.is_empty() && !stored_texts::is_description(&row.object);
        Some(if has_name { format!("{what}: {name}.") } else { format!("{what}.") })
    })
}

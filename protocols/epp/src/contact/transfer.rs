//! `contact:transfer` (RFC 5733 sections 3.1.3 and 3.2.4).

use registry::{
    Reply, RuleError,
    contact::{ContactTransfer, info, transfer},
    types::{
        authinfo::AuthProof,
        transfer::{TransferInfo, TransferOp, TransferStatus},
    },
};

use super::auth_id;
use crate::{
    authinfo::element::AuthInfoElement,
    command::{
        read::{ReadCommand, ReadContext},
        write::WriteCommand,
    },
    error::CommandError,
    request_kind::RequestKind,
    request_parser::CommandBody,
    response::{ResponseBody, error_value::CommandSubject, result_code::ResultCode},
    xml::{Element, Ns, SyntaxError, XmlWriter},
};

/// Parses `authIDType`.
pub fn parse(element: &Element<'_>, op: Option<TransferOp>) -> Result<CommandBody, SyntaxError> {
    const KIND: RequestKind = RequestKind::ContactTransfer;
    let (handle, authinfo) = auth_id(element)?;
    let subject = CommandSubject::new(Ns::Contact, &*handle);
    let command =
        |op, handle, proof| registry::Command::ContactTransfer(ContactTransfer { handle, op, proof });
    Ok(match op {
        None => ReadCommand::new(KIND, subject, move |ctx| query(ctx, &handle, authinfo.as_ref())).into(),
        Some(TransferOp::Request) => {
            let build = move |ctx: &ReadContext<'_>| {
                let proof = proof(ctx, &handle, authinfo.as_ref())?;
                Ok(command(TransferOp::Request, handle, proof))
            };
            WriteCommand::compared(KIND, subject, build, response).into()
        }
        Some(op) => {
            WriteCommand::new(KIND, subject, command(op, handle, AuthProof::Missing), response).into()
        }
    })
}

fn query(
    ctx: &ReadContext<'_>,
    handle: &str,
    authinfo: Option<&AuthInfoElement>,
) -> Result<ResponseBody, CommandError> {
    let proof = proof(ctx, handle, authinfo)?;
    let found = transfer::query(ctx.view, &ctx.actor(), handle, &proof)?;
    Ok(ResponseBody::with_data(move |w| render(w, &found)))
}

/// Checks an authInfo for the registry's rule. It must be that of the contact itself, so `roid` is ignored.
fn proof(
    ctx: &ReadContext<'_>,
    handle: &str,
    authinfo: Option<&AuthInfoElement>,
) -> Result<AuthProof, CommandError> {
    let supplied = authinfo.map(AuthInfoElement::credentials).transpose()?.flatten();
    let Some((secret, _)) = supplied else { return Ok(AuthProof::Missing) };
    let (_, contact, _) = info::find(ctx.view, &ctx.actor(), handle)?;
    ctx.proof(contact.unrevoked_authinfo(ctx.view).map_err(RuleError::from)?, secret)
}

/// Returns code 1001 while the other registrar has not decided yet.
fn response(reply: Reply) -> ResponseBody {
    let Reply::ContactTransferred(transfer) = reply else { return ResponseBody::default() };
    let is_pending = transfer.status == TransferStatus::Pending;
    let response = ResponseBody::with_data(move |w| render(w, &transfer));
    response.with_code(if is_pending { ResultCode::OkPending } else { ResultCode::Ok })
}

/// Writes `trnDataType`. Poll messages about transfers use it too.
pub(crate) fn render(w: &mut XmlWriter, transfer: &TransferInfo) {
    w.element("contact:trnData", &[("xmlns:contact", Ns::Contact.uri())], |w| {
        w.leaf("contact:id", &transfer.object);
        w.leaf("contact:trStatus", transfer.status.as_str());
        w.leaf("contact:reID", &transfer.gaining);
        w.plain("contact:reDate", transfer.requested);
        w.leaf("contact:acID", transfer.acting());
        w.plain("contact:acDate", transfer.action);
    });
}

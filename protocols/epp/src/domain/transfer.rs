//! `domain:transfer` (RFC 5731 sections 3.1.3 and 3.2.4).

use registry::{
    Reply,
    billing::pricing::fee_check::pending_transfer,
    domain::{DomainTransfer, TransferInfo, TransferOp, TransferStatus, info, transfer},
    types::authinfo::AuthProof,
};

use super::{label, period};
use crate::{
    authinfo::{self, element::AuthInfoElement},
    command::{
        read::{ReadCommand, ReadContext},
        write::WriteCommand,
    },
    error::CommandError,
    ext::fee,
    request_kind::RequestKind,
    request_parser::CommandBody,
    response::{ResponseBody, error_value::CommandSubject, result_code::ResultCode},
    xml::{Element, Ns, SyntaxError, XmlWriter},
};

/// The values of the attribute `op`. A query has no operation, because it changes nothing.
pub const OPS: [(&str, Option<TransferOp>); 5] = [
    ("approve", Some(TransferOp::Approve)),
    ("cancel", Some(TransferOp::Cancel)),
    ("query", None),
    ("reject", Some(TransferOp::Reject)),
    ("request", Some(TransferOp::Request)),
];

/// Parses `transferType`.
pub fn parse(element: &Element<'_>, op: Option<TransferOp>) -> Result<CommandBody, SyntaxError> {
    const KIND: RequestKind = RequestKind::DomainTransfer;
    element.seq(|s| {
        let name = s.one("name", label)?;
        let period = s.opt("period", period)?;
        let authinfo = s.opt("authInfo", authinfo::element::parse)?;

        let subject = CommandSubject::new(Ns::Domain, &*name);
        let command = move |op, name, proof| {
            registry::Command::DomainTransfer(DomainTransfer { name, op, period, proof })
        };

        Ok(match op {
            None => ReadCommand::new(KIND, subject, move |ctx| query(ctx, &name, authinfo.as_ref())).into(),
            Some(TransferOp::Request) => {
                let build = move |ctx: &ReadContext<'_>| {
                    let proof = proof(ctx, &name, authinfo.as_ref())?;
                    Ok(command(TransferOp::Request, name, proof))
                };
                WriteCommand::compared(KIND, subject, build, response).into()
            }
            Some(op) => {
                WriteCommand::new(KIND, subject, command(op, name, AuthProof::Missing), response).into()
            }
        })
    })
}

fn query(
    ctx: &ReadContext<'_>,
    name: &str,
    authinfo: Option<&AuthInfoElement>,
) -> Result<ResponseBody, CommandError> {
    let proof = proof(ctx, name, authinfo)?;
    let found = transfer::query(ctx.view, &ctx.actor(), name, &proof)?;
    let response = ResponseBody::with_data(move |w| render(w, &found));
    Ok(match pending_transfer(ctx.view, ctx.client.id, name)? {
        Some((years, fees)) => {
            fee::extend(RequestKind::DomainTransfer, (years > 0).then_some(years), fees, response)
        }
        None => response,
    })
}

/// Checks an authInfo for the registry's rule.
fn proof(
    ctx: &ReadContext<'_>,
    name: &str,
    authinfo: Option<&AuthInfoElement>,
) -> Result<AuthProof, CommandError> {
    let supplied = authinfo.map(AuthInfoElement::credentials).transpose()?.flatten();
    let Some((secret, roid)) = supplied else { return Ok(AuthProof::Missing) };
    let (_, domain, _) = info::find(ctx.view, &ctx.actor(), name)?;
    ctx.proof(info::authinfo_of(ctx.view, &domain, roid)?, secret)
}

/// Returns code 1001 while the other registrar has not decided yet.
fn response(reply: Reply) -> ResponseBody {
    let Reply::DomainTransferred(transfer) = reply else { return ResponseBody::default() };
    let is_pending = transfer.status == TransferStatus::Pending;
    let response = ResponseBody::with_data(move |w| render(w, &transfer));
    response.with_code(if is_pending { ResultCode::OkPending } else { ResultCode::Ok })
}

/// Writes `trnDataType`. Poll messages about transfers use it too.
pub(crate) fn render(w: &mut XmlWriter, transfer: &TransferInfo) {
    w.element("domain:trnData", &[("xmlns:domain", Ns::Domain.uri())], |w| {
        w.leaf("domain:name", &transfer.object);
        w.leaf("domain:trStatus", transfer.status.as_str());
        w.leaf("domain:reID", &transfer.gaining);
        w.plain("domain:reDate", transfer.requested);
        w.leaf("domain:acID", transfer.acting());
        w.plain("domain:acDate", transfer.action);
        if let Some(expiry) = transfer.expiry {
            w.plain("domain:exDate", expiry);
        }
    });
}

//! `domain:transfer` (RFC 5731 sections 3.1.3 and 3.2.4).

use registry::Reply;
use registry::authinfo::AuthProof;
use registry::domain::{DomainTransfer, TransferInfo, TransferOp, TransferStatus, info, transfer};
use registry::money::ask::pending_transfer;

use super::{label, period};
use crate::authinfo::{self, AuthInfo};
use crate::denial::Trouble;
use crate::ext::fee;
use crate::read::{Read, Scene};
use crate::request::Verb;
use crate::response::Answer;
use crate::result::ResultCode;
use crate::subject::Subject;
use crate::write::Write;
use crate::xml::{El, Ns, Syntax, Writer};

/// The values of the attribute `op`. A query has no operation, because it changes nothing.
pub const OPS: [(&str, Option<TransferOp>); 5] = [
    ("approve", Some(TransferOp::Approve)),
    ("cancel", Some(TransferOp::Cancel)),
    ("query", None),
    ("reject", Some(TransferOp::Reject)),
    ("request", Some(TransferOp::Request)),
];

/// Parses `transferType`.
pub fn parse(element: &El<'_>, op: Option<TransferOp>) -> Result<Verb, Syntax> {
    const NAME: &str = "domain:transfer";
    element.seq(|s| {
        let name = s.one("name", label)?;
        let period = s.opt("period", period)?;
        let authinfo = s.opt("authInfo", authinfo::parse)?;
        let subject = Subject::new(Ns::Domain, &*name);
        let command =
            move |op, name, proof| registry::Verb::DomainTransfer(DomainTransfer { name, op, period, proof });
        Ok(match op {
            None => Read::new(NAME, subject, move |scene| query(scene, &name, authinfo.as_ref())).into(),
            Some(TransferOp::Request) => {
                let make = move |scene: &Scene<'_>| {
                    let proof = proof(scene, &name, authinfo.as_ref())?;
                    Ok(command(TransferOp::Request, name, proof))
                };
                Write::compared(NAME, subject, make, answer).into()
            }
            Some(op) => Write::new(NAME, subject, command(op, name, AuthProof::Missing), answer).into(),
        })
    })
}

fn query(scene: &Scene<'_>, name: &str, authinfo: Option<&AuthInfo>) -> Result<Answer, Trouble> {
    let proof = proof(scene, name, authinfo)?;
    let found = transfer::query(scene.view, &scene.by(), name, &proof)?;
    let answer = Answer::with(move |w| render(w, &found));
    Ok(match pending_transfer(scene.view, scene.client.id, name)? {
        Some((years, bill)) => fee::tell("domain:transfer", Some(years), bill, answer),
        None => answer,
    })
}

/// Checks an authInfo for the registry's rule.
fn proof(scene: &Scene<'_>, name: &str, authinfo: Option<&AuthInfo>) -> Result<AuthProof, Trouble> {
    let supplied = authinfo.map(AuthInfo::credentials).transpose()?.flatten();
    let Some((secret, roid)) = supplied else { return Ok(AuthProof::Missing) };
    let (_, domain, _) = info::find(scene.view, &scene.by(), name)?;
    scene.proof(info::authinfo_of(scene.view, &domain, roid)?, secret)
}

/// Returns code 1001 while the other registrar has not decided yet.
fn answer(reply: Reply) -> Answer {
    let Reply::DomainTransferred(transfer) = reply else { return Answer::default() };
    let is_pending = transfer.status == TransferStatus::Pending;
    let answer = Answer::with(move |w| render(w, &transfer));
    answer.coded(if is_pending { ResultCode::OkPending } else { ResultCode::Ok })
}

/// Writes `trnDataType`. Poll messages about transfers use it too.
pub(crate) fn render(w: &mut Writer, transfer: &TransferInfo) {
    w.element("domain:trnData", &[("xmlns:domain", Ns::Domain.uri())], |w| {
        w.leaf("domain:name", &transfer.object);
        w.leaf("domain:trStatus", transfer.status.word());
        w.leaf("domain:reID", &transfer.gaining);
        w.plain("domain:reDate", transfer.requested);
        w.leaf("domain:acID", transfer.acting());
        w.plain("domain:acDate", transfer.action);
        if let Some(expiry) = transfer.expiry {
            w.plain("domain:exDate", expiry);
        }
    });
}

//! `contact:transfer` (RFC 5733 sections 3.1.3 and 3.2.4).

use registry::Reply;
use registry::authinfo::AuthProof;
use registry::contact::{ContactTransfer, info, transfer};
use registry::transfer::{TransferInfo, TransferOp, TransferStatus};

use super::identified;
use crate::authinfo::AuthInfo;
use crate::denial::Trouble;
use crate::read::{Read, Scene};
use crate::request::Verb;
use crate::response::Answer;
use crate::result::ResultCode;
use crate::subject::Subject;
use crate::write::Write;
use crate::xml::{El, Ns, Syntax, Writer};

/// Parses `authIDType`.
pub fn parse(element: &El<'_>, op: Option<TransferOp>) -> Result<Verb, Syntax> {
    const NAME: &str = "contact:transfer";
    let (handle, authinfo) = identified(element)?;
    let subject = Subject::new(Ns::Contact, &*handle);
    let command = |op, handle, proof| registry::Verb::ContactTransfer(ContactTransfer { handle, op, proof });
    Ok(match op {
        None => Read::new(NAME, subject, move |scene| query(scene, &handle, authinfo.as_ref())).into(),
        Some(TransferOp::Request) => {
            let make = move |scene: &Scene<'_>| {
                let proof = proof(scene, &handle, authinfo.as_ref())?;
                Ok(command(TransferOp::Request, handle, proof))
            };
            Write::compared(NAME, subject, make, answer).into()
        }
        Some(op) => Write::new(NAME, subject, command(op, handle, AuthProof::Missing), answer).into(),
    })
}

fn query(scene: &Scene<'_>, handle: &str, authinfo: Option<&AuthInfo>) -> Result<Answer, Trouble> {
    let proof = proof(scene, handle, authinfo)?;
    let found = transfer::query(scene.view, &scene.by(), handle, &proof)?;
    Ok(Answer::with(move |w| render(w, &found)))
}

/// Checks an authInfo for the registry's rule. It must be that of the contact itself, so `roid` is ignored.
fn proof(scene: &Scene<'_>, handle: &str, authinfo: Option<&AuthInfo>) -> Result<AuthProof, Trouble> {
    let supplied = authinfo.map(AuthInfo::credentials).transpose()?.flatten();
    let Some((secret, _)) = supplied else { return Ok(AuthProof::Missing) };
    let (_, contact, _) = info::find(scene.view, &scene.by(), handle)?;
    scene.proof(contact.authinfo, secret)
}

/// Returns code 1001 while the other registrar has not decided yet.
fn answer(reply: Reply) -> Answer {
    let Reply::ContactTransferred(transfer) = reply else { return Answer::default() };
    let is_pending = transfer.status == TransferStatus::Pending;
    let answer = Answer::with(move |w| render(w, &transfer));
    answer.coded(if is_pending { ResultCode::OkPending } else { ResultCode::Ok })
}

/// Writes `trnDataType`. Poll messages about transfers use it too.
pub(crate) fn render(w: &mut Writer, transfer: &TransferInfo) {
    w.element("contact:trnData", &[("xmlns:contact", Ns::Contact.uri())], |w| {
        w.leaf("contact:id", &transfer.object);
        w.leaf("contact:trStatus", transfer.status.word());
        w.leaf("contact:reID", &transfer.gaining);
        w.plain("contact:reDate", transfer.requested);
        w.leaf("contact:acID", transfer.acting());
        w.plain("contact:acDate", transfer.action);
    });
}

//! Mails a registrar a reminder of an overdue invoice.

use crate::{
    Timestamp,
    billing::{InvoiceNumber, InvoiceStatus, invoice, open_amount},
    engine::{
        outcome::Reply,
        refusal::{CommandField, Refusal, RuleError},
        rule::{Rule, RuleContext},
        tables::INVOICE_REMINDED,
    },
    mail::{self, MailNoticeKind},
};
use serde::{Deserialize, Serialize};
use storage::{Read, StorageError};

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct InvoiceRemind {
    pub number: InvoiceNumber,
}

impl Rule for InvoiceRemind {
    fn object(&self) -> String {
        self.number.to_string()
    }

    fn apply(&self, ctx: &mut RuleContext<'_>) -> Result<Reply, RuleError> {
        ctx.by.ensure_operator()?;
        let missing = || Refusal::NotFound { about: CommandField::Object, object: self.object() };
        let found = invoice(ctx, self.number)?.ok_or_else(missing)?;
        if found.status(open_amount(ctx, &found)?, ctx.at) != InvoiceStatus::Overdue {
            return Err(Refusal::InvoiceNotOverdue { number: self.object() }.into());
        }
        let last = last_reminder(ctx, self.number)?;
        if last.is_some_and(|last| ctx.at < last.plus_days(1)) {
            return Err(Refusal::AlreadyReminded { number: self.object() }.into());
        }

        let kind = MailNoticeKind::InvoiceReminder { number: self.number };
        let notice = mail::registrar_notice(ctx, found.registrar, kind)?;
        mail::to_requester(
            ctx,
            notice.ok_or(Refusal::RegistrarEmailMissing { registrar: found.buyer.handle })?,
        );

        let old = last.map(|last| last.0.cast_unsigned());
        let new = ctx.at.0.cast_unsigned();
        ctx.set_row(&INVOICE_REMINDED, &self.number.key(), old.as_ref(), Some(&new))?;
        Ok(Reply::Ok)
    }
}

/// When the last reminder of an invoice was sent.
pub fn last_reminder(db: &impl Read, number: InvoiceNumber) -> Result<Option<Timestamp>, StorageError> {
    Ok(db.get(&INVOICE_REMINDED, &number.key())?.map(|at| Timestamp(at.cast_signed())))
}

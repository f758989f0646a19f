//! The mail with an invoice or credit note. Its text says what to pay, and the documents are attached.

use crate::{
    mime_message::Attachment,
    template::{MailLanguage, TemplateArg, TemplateSection},
};
use finance::PdfError;
use registry::{
    billing::{self, Invoice, Money, PaymentReference},
    mail::{Mail, MailNoticeKind},
};
use storage::{StorageError, View};

/// The invoice of a mail, if it is such a mail. A reminder has the newest corrected invoice.
pub(crate) fn invoice_of(view: &View, mail: &Mail) -> Result<Option<Invoice>, StorageError> {
    let number = match mail.notices.first().map(|notice| notice.kind) {
        Some(MailNoticeKind::Invoice { number }) => number,
        Some(MailNoticeKind::InvoiceReminder { number }) => {
            billing::last_correction(view, number)?.unwrap_or(number)
        }
        _ => return Ok(None),
    };
    billing::invoice(view, number)?.map(|invoice| invoice.into_document(view)).transpose()
}

/// `None`: it is a reminder, and the invoice was paid while the mail waited.
pub(crate) fn section(
    view: &View,
    mail: &Mail,
    invoice: &Invoice,
    language: MailLanguage,
) -> Result<Option<TemplateSection>, StorageError> {
    let is_reminder = mail.notices.iter().any(|it| matches!(it.kind, MailNoticeKind::InvoiceReminder { .. }));
    let open = billing::open_amount(view, invoice)?;
    // An invoice's own mail states the amount of its document, unless that was paid while the mail waited.
    let payable = if is_reminder || open == 0 { open } else { invoice.payable };
    let template = match (invoice.number.is_credit, payable) {
        (_, 0) if is_reminder => return Ok(None),
        _ if is_reminder => "invoice-reminder",
        _ if invoice.is_correction() => "invoice-corrected",
        (true, _) => "credit-note",
        (false, 0) => "invoice-paid",
        (false, _) => "invoice-payable",
    };
    let amount = |units| language.number(&Money { units, currency: invoice.currency }.to_string()).into();
    let args: Vec<TemplateArg> = vec![
        ("number", invoice.number.to_string().into()),
        ("original", invoice.original().to_string().into()),
        ("seller", invoice.seller.name.as_str().into()),
        ("total", amount(invoice.net() + invoice.tax_amount())),
        ("payable", amount(payable)),
        ("date", language.day(&invoice.due().date()).into()),
        ("reference", PaymentReference::Invoice(invoice.original()).electronic().into()),
    ];
    Ok(Some(TemplateSection { template, args }))
}

pub(crate) fn attachments(invoice: &Invoice) -> Result<Vec<Attachment>, PdfError> {
    let prefix = if invoice.is_sandbox { "sandbox-" } else { "" };
    let attachment = |media_type, ending, bytes| Attachment {
        media_type,
        name: format!("{prefix}{}.{ending}", invoice.number),
        bytes,
    };
    Ok(vec![
        attachment("application/pdf", "pdf", finance::invoice_pdf(invoice)?),
        attachment("application/xml", "xml", finance::invoice_xml(invoice).into_bytes()),
    ])
}

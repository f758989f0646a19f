//! Issues a corrected invoice, with other details of its recipient.

use super::invoice;
use crate::{
    components::{Form, Page},
    forms::{self, Edited, Lines, OrShow, Reason, form},
    page_error::PageError,
    page_response::PageResult,
    pages::contact::form::countries,
    request_context::RequestContext,
    review::preview::{self, Dialog},
};
use operations::billing::CorrectInvoice;
use registry::billing::{self, BilledTo, InvoiceNumber};

form! {
    struct RecipientForm(ctx, buyer: &BilledTo) {
        name: Edited = "billing-legal-name" => value(&buyer.name).required(),
        street: Edited<Lines> => values(&buyer.address.street).required(),
        postal_code: Edited = "postal-code" => values(&buyer.address.postal_code),
        city: Edited => value(&buyer.address.city).required(),
        state: Edited = "state-or-province" => values(&buyer.address.state),
        country: Edited => value(&buyer.address.country).kind(countries()).required(),
        vat_id: Edited = "vat-number" => values(&buyer.vat_id),
    }
}

form! {
    /// Apart from the recipient, whose fields are dropped unless they differ from a stored value.
    struct AuditForm {
        reason: Reason => hint("reason-audit-hint"),
    }
}

pub fn path(number: InvoiceNumber) -> String {
    format!("{}/correct", invoice::path(number))
}

/// The original invoice, and its recipient after all corrections.
fn find(ctx: &RequestContext) -> Result<(InvoiceNumber, BilledTo), PageError> {
    let number = InvoiceNumber::parse(ctx.path.get("id")).filter(|number| !number.is_credit);
    let found =
        billing::invoice(&ctx.view, number.ok_or(PageError::NotFound)?)?.ok_or(PageError::NotFound)?;
    Ok((found.original(), found.recipient(&ctx.view)?))
}

pub fn page(ctx: &RequestContext) -> Result<Page, PageError> {
    let (number, buyer) = find(ctx)?;
    let mut fields = forms::edit::fields(ctx, RecipientForm::fields(ctx, &buyer));
    fields.extend(AuditForm::fields(ctx));
    let form = Form::new(path(number), fields, ctx.t("billing-review")).hint(ctx.t("invoice-correct-text"));
    Ok(Page::new("invoices", ctx.t_args("will-invoice-correct", &[("name", number.to_string().into())]))
        .breadcrumb("/invoices", ctx.t("menu-invoices"))
        .form(form.back(ctx, invoice::path(number))))
}

pub async fn submit(mut ctx: RequestContext) -> PageResult {
    let (number, buyer) = find(&ctx)?;
    let stored = RecipientForm::fields(&ctx, &buyer);
    let has_edits = forms::edit::keep_edits(&mut ctx, &stored)?;
    let page = page(&ctx)?;
    if !has_edits {
        return forms::edit::unchanged(&ctx, page);
    }

    let RecipientForm { name, street, postal_code, city, state, country, vat_id } =
        RecipientForm::parse(&ctx).or_show(&page)?;
    let AuditForm { reason } = AuditForm::parse(&ctx)?;
    let request = CorrectInvoice {
        number: number.to_string(),
        name,
        street,
        postal_code,
        city,
        state,
        country,
        vat_id,
        reason: Some(reason),
    };
    let dialog = Dialog::new(page.title.clone(), ctx.t("invoice-correct-issue"), invoice::path(number))
        .back(path(number))
        .explain(ctx.t("invoice-correct-text"));
    preview::propose(&ctx, request, dialog, Some(page)).await
}

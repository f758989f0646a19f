//! Invoices and credit notes, as issued, with what is still to pay.

use super::{account_statement, payment_details, reminder, status_label};
use crate::{
    components::{Alert, Block, Card, Cell, Column, Inline, Line, Page, Property, Section, Severity, Table},
    i18n::format_count,
    page_error::PageError,
    page_response::{PageResponse, PageResult, csv},
    request_context::RequestContext,
};
use finance::format_rate;
use registry::{
    billing::{self, Invoice, InvoiceNumber, PaymentReference, STANDARD, Seller, TaxTreatment},
    registrar::PostalAddress,
};

pub fn path(number: InvoiceNumber) -> String {
    format!("/invoices/{number}")
}

/// What lists show of a corrected invoice, instead of a status.
pub fn correction_label(ctx: &RequestContext, correction: &Invoice) -> Inline {
    Inline::Muted(
        ctx.t_args("invoice-correction-of", &[("number", correction.original().to_string().into())]),
    )
}

/// Links to the corrected invoice that is valid instead of this one.
pub fn replacement_link(ctx: &RequestContext, invoice: &Invoice) -> Result<Option<Inline>, PageError> {
    Ok(invoice.replaced_by(&ctx.view)?.map(|newer| Inline::link(path(newer), replacement_text(ctx, newer))))
}

/// `2026-000001 (Replaced by 2026-000003)`, or only the number.
pub fn number_label(ctx: &RequestContext, invoice: &Invoice) -> Result<String, PageError> {
    Ok(match invoice.replaced_by(&ctx.view)? {
        Some(newer) => format!("{} ({})", invoice.number, replacement_text(ctx, newer)),
        None => invoice.number.to_string(),
    })
}

fn replacement_text(ctx: &RequestContext, newer: InvoiceNumber) -> String {
    ctx.t_args("invoice-replaced-by", &[("number", newer.to_string().into())])
}

pub async fn show(ctx: RequestContext) -> PageResult {
    let number = InvoiceNumber::parse(ctx.path.get("id")).ok_or(PageError::NotFound)?;
    let tenant = ctx.tenant()?;
    let found = billing::invoice(&ctx.view, number)?.filter(|invoice| tenant.covers(invoice.registrar));
    let invoice = found.ok_or(PageError::NotFound)?.into_document(&ctx.view)?;

    match ctx.query.get("as") {
        "csv" => return Ok(export(&ctx, &invoice)),
        "pdf" => {
            let bytes = finance::invoice_pdf(&invoice).map_err(PageError::internal)?;
            return Ok(PageResponse::Pdf { name: format!("invoice-{number}"), bytes });
        }
        "xml" => {
            return Ok(PageResponse::Xml {
                name: format!("invoice-{number}"),
                text: finance::invoice_xml(&invoice),
            });
        }
        _ => {}
    }

    let id = if number.is_credit {
        "credit-note-title"
    } else if invoice.is_correction() {
        "invoice-corrected-title"
    } else {
        "invoice-title"
    };
    let month = account_statement::month_name(&ctx, invoice.month);
    let mut page = Page::new("invoices", ctx.t_args(id, &[("number", number.to_string().into())]))
        .breadcrumb("/invoices", ctx.t("menu-invoices"))
        .subtitle(ctx.t_args("invoice-issued-on", &[("date", ctx.texts.date(invoice.issued).into())]))
        .subtitle(ctx.t_args("invoice-for", &[("month", month.into())]));

    if let Some(day) = invoice.tax_point {
        page = page.subtitle(format!("{}: {}", ctx.t("payment-day"), ctx.texts.date(day)));
    }

    let open = billing::open_amount(&ctx.view, &invoice)?;
    if !number.is_credit {
        page = page.status(status_label(&ctx, invoice.status(open, ctx.state_time())));
    }
    page = reminder::with_actions(&ctx, page, &invoice, open).await?;
    if let Some(of) = invoice.corrects {
        page =
            page.subtitle(Line::from(ctx.t("invoice-corrects")).and(Inline::link(path(of), of.to_string())));
    }
    if let Some(newer) = invoice.replaced_by(&ctx.view)? {
        let line = Line::from(ctx.t("invoice-replaced")).and(Inline::link(path(newer), newer.to_string()));
        page = page.block(Alert::new(Severity::Info, line));
    }

    let seller = &invoice.seller;
    let buyer = &invoice.buyer;
    let party = |id, title: &str, lines: Vec<String>| {
        let lines = lines.into_iter().enumerate();
        let line = |(at, text)| if at == 0 { Inline::Strong(text).into() } else { Line::from(text) };
        Card::new(id, ctx.t(title)).section(Section::Paragraphs(lines.map(line).collect()))
    };
    let from = party("seller", "invoice-seller", letterhead(&ctx, seller));
    let to = party(
        "buyer",
        "invoice-buyer",
        address_lines(&ctx, &buyer.name, &buyer.address, buyer.vat_id.as_ref()),
    );

    let mut list = Card::new("items", ctx.t("invoice-items"))
        .hint(ctx.t_args("invoice-currency", &[("currency", invoice.currency.to_string().into())]))
        .section(items_table(&ctx, &invoice))
        .section(Section::Totals(totals(&ctx, &invoice)));
    list = match invoice.tax {
        TaxTreatment::Standard => list,
        TaxTreatment::ReverseCharge => list.section(Line::from(ctx.t("tax-reverse"))),
        TaxTreatment::Outside => list.section(Line::from(ctx.t("tax-outside"))),
    };
    page = page.block(Block::Columns("even", vec![from.into()], vec![to.into()])).block(list);

    if open > 0 {
        page = page.block(payment_details::card(
            &ctx,
            PaymentReference::Invoice(invoice.original()),
            invoice.currency,
            Some(open),
        )?);
    } else if invoice.payable == 0 && !number.is_credit && !invoice.is_advance() {
        page = page.block(Alert::new(Severity::Info, ctx.t("invoice-settled")));
    }
    Ok(page.into())
}

/// The seller's name, address and numbers.
pub fn letterhead(ctx: &RequestContext, seller: &Seller) -> Vec<String> {
    let mut lines = address_lines(ctx, &seller.name, &seller.address, seller.vat_id.as_ref());
    lines.extend(seller.company_id.as_deref().map(|id| ctx.t_args("company-id", &[("id", id.into())])));
    lines
}

/// A name and an address, as on a letter.
fn address_lines(
    ctx: &RequestContext,
    name: &str,
    at: &PostalAddress,
    vat_id: Option<&String>,
) -> Vec<String> {
    let city = [at.postal_code.as_deref(), Some(&at.city), at.state.as_deref(), Some(&at.country)];
    let mut lines = vec![name.to_owned()];
    lines.extend(at.street.iter().cloned());
    lines.push(city.into_iter().flatten().collect::<Vec<_>>().join(" "));
    lines.extend(vat_id.map(|id| ctx.t_args("vat-id", &[("id", id.as_str().into())])));
    lines
}

/// `Renewal, premium, 2 years`
fn item_label(ctx: &RequestContext, item: &billing::InvoiceItem) -> String {
    let mut words = vec![account_statement::kind_label(ctx, item.kind)];
    words.extend(Some(item.class.clone()).filter(|class| class != STANDARD && !class.is_empty()));
    if item.years > 0 {
        words.push(ctx.t_args("years", &[("n", i64::from(item.years).into())]));
    }
    words.join(", ")
}

fn items_table(ctx: &RequestContext, invoice: &Invoice) -> Table {
    let columns = vec![
        Column::key(ctx.t("entry")),
        Column::new(ctx.t("zone")).secondary(),
        Column::number(ctx.t("how-many")),
        Column::number(ctx.t("invoice-price")).secondary(),
        Column::number(ctx.t("invoice-tax")).tertiary(),
        Column::number(ctx.t("amount")),
    ];

    let amount = |units| account_statement::format_amount(invoice.currency, units);
    let row = |(item, number): (&billing::InvoiceItem, &u32)| {
        let tld = if item.tld.is_empty() {
            String::new()
        } else {
            format!(".{}", registry::types::idn::unicode_name(&item.tld))
        };
        vec![
            Cell::from(item_label(ctx, item)).sub(tld.as_str()),
            tld.as_str().into(),
            format_count((*number).into()).into(),
            amount(item.price).into(),
            format_rate(item.rate).into(),
            amount(item.price * i64::from(*number)).into(),
        ]
    };

    Table::new(ctx.t("invoice-items"), columns).with_rows(invoice.items.iter().map(row))
}

fn totals(ctx: &RequestContext, invoice: &Invoice) -> Vec<Property> {
    let amount = |units| account_statement::format_amount(invoice.currency, units);
    let mut properties = vec![Property::new(ctx.t("invoice-net"), amount(invoice.net()))];
    for (rate, net, tax) in invoice.totals().into_iter().filter(|(rate, ..)| *rate > 0) {
        let args = [("rate", format_rate(rate).into()), ("net", amount(net).into())];
        properties.push(Property::new(ctx.t_args("invoice-tax-of", &args), amount(tax)));
    }
    let total = format!("{} {}", amount(invoice.net() + invoice.tax_amount()), invoice.currency);
    properties.push(Property::new(ctx.t("invoice-total"), Inline::Strong(total)).starts_group());
    if let Some(tax) = invoice.tax_in_seller_currency() {
        let term = ctx.t_args("invoice-tax-in", &[("currency", tax.currency.to_string().into())]);
        properties.push(Property::new(term, account_statement::format_amount(tax.currency, tax.units)));
    }
    if let Some(rate) = invoice.exchange_rate() {
        properties.push(Property::new(ctx.t("billing-rate"), super::format_exchange_rate(&rate.to_string())));
    }
    properties
}

fn export(ctx: &RequestContext, invoice: &Invoice) -> PageResponse {
    let head = ["entry", "class", "zone", "years", "number", "price", "amount", "tax rate", "currency"];
    let mut rows = vec![head.map(Into::into).to_vec()];
    // No cell says that the document is a credit note.
    let sign: i64 = if invoice.number.is_credit { -1 } else { 1 };
    for (item, number) in &invoice.items {
        let show = |units: i64| invoice.currency.format_amount(sign * units);
        rows.push(vec![
            account_statement::kind_label(ctx, item.kind).into(),
            item.class.as_str().into(),
            registry::types::idn::unicode_name(&item.tld),
            item.years.to_string().into(),
            number.to_string().into(),
            show(item.price).into(),
            show(item.price * i64::from(*number)).into(),
            format_rate(item.rate).into(),
            invoice.currency.to_string().into(),
        ]);
    }
    PageResponse::Csv { name: format!("invoice-{}", invoice.number), text: csv(rows) }
}

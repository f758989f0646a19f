//! Closes a month. The page is the review: it lists the invoices that would be issued, and those that wait for data.

use crate::{
    components::{
        Alert, Block, Button, Card, Cell, Column, FieldKind, Form, Inline, Line, Page, Section, Severity,
        Tab, Table,
    },
    forms::{Checkbox, OrShow, Text, form},
    i18n::group_digits,
    page_error::PageError,
    page_response::{PageResponse, PageResult},
    pages::{
        self,
        billing::{account_statement::month_name, format_exchange_rate, invoice},
    },
    refusal_messages,
    request_context::RequestContext,
    routes::can_open,
    server::percent_encode,
};
use operations::{
    Workflow,
    billing::{CloseMonth, Conversion, InvoiceView, MonthClosed},
};
use registry::{
    auth,
    billing::{self, Currency, Decimal, InvoiceNumber, MissingInvoiceData},
    registrar,
    types::{dnssec::hex, time::Month},
    view,
};

form! {
    struct RatesForm(ctx, month: Month, rates: &str) {
        month: Text => hidden(month),
        rates: Text = "billing-rates" => value(rates).hint("billing-rates-hint"),
    }
}

form! {
    /// It has the field of the rates itself, so that a rate that the user has corrected can't be left behind.
    struct CloseForm(ctx, month: Month, rates: Option<&str>, draft: &MonthClosed) {
        month: Text => hidden(month),
        rates: Text = "billing-rates"
            => only_if(rates.is_some()).value(rates.unwrap_or_default()).hint("billing-rates-hint"),
        confirm_rates: Checkbox = "billing-rates-confirm" => only_if(!draft.unusual_rates.is_empty()),
        /// It is the first button, so Enter issues nothing.
        update: Checkbox = "billing-rates-apply" => only_if(rates.is_some()).kind(FieldKind::Submit).value("yes"),
        /// Ties the confirmation to the drafts that the user has seen.
        reviewed: Text => hidden(fingerprint(draft)),
    }
}

fn page(ctx: &RequestContext, month: Option<Month>) -> Page {
    let title = match month {
        Some(month) => ctx.t_args("billing-close-title", &[("month", month_name(ctx, month).into())]),
        None => ctx.t("billing-close"),
    };
    Page::new("invoices", title).breadcrumb("/invoices", ctx.t("menu-invoices"))
}

/// Leaves out the currencies that the page has offered as `USD=`, and that have no rate yet.
fn entered_rates(text: &str) -> String {
    Vec::from_iter(text.split_whitespace().filter(|word| !word.ends_with('='))).join(" ")
}

fn request(month: Month, rates: &str, dry_run: bool) -> CloseMonth {
    let rate =
        |word: String| word.split_once('=').map(|(code, rate)| (code.to_ascii_uppercase(), rate.to_owned()));
    let words = rates.split_whitespace().map(|word| word.replace(',', "."));
    let rates = words.map(|word| rate(word.clone()).unwrap_or((word, String::new()))).collect();
    CloseMonth { month: month.to_string(), rates, dry_run, force: false }
}

/// Tells whether the drafts are still those that the user has seen.
fn fingerprint(draft: &MonthClosed) -> String {
    let all: Vec<_> = draft.invoices.iter().map(|one| (&one.registrar, &one.net, &one.total)).collect();
    let rates: Vec<_> = draft.conversions.iter().map(|one| &one.rate).collect();
    hex(&auth::token(format!("{all:?}{rates:?}").as_bytes()))
}

fn rates_card(ctx: &RequestContext, month: Month, rates: &str) -> Card {
    let form = Form::new("/close-month", RatesForm::fields(ctx, month, rates), ctx.t("billing-rates-apply"));
    Card::untitled().section(Form { uses_get: true, ..form })
}

/// `page`, for an error that the user can correct. It has the rates as they were typed.
fn correction_page(ctx: &RequestContext, page: &Page, month: Month, rates: &str) -> Page {
    let page = page.clone().button(Button::new("/close-month", ctx.t("back")));
    if rates.is_empty() { page } else { page.block(rates_card(ctx, month, rates)) }
}

/// An error that the user can correct is shown on `page`.
async fn execute(ctx: &RequestContext, page: &Page, request: CloseMonth) -> Result<MonthClosed, PageError> {
    let text = match request.execute(&ctx.operation_context()?).await.map_err(PageError::from) {
        Err(PageError::Invalid(text)) => text,
        Err(PageError::Refused(refusal)) => refusal_messages::refusal_message(ctx.texts, &refusal),
        other => return other,
    };
    Err(text).or_show(page)
}

fn font_warning(ctx: &RequestContext, closed: &MonthClosed) -> Option<Block> {
    let all = Vec::from_iter(
        closed.missing_characters.iter().map(|(number, characters)| format!("{number}: {characters}")),
    );
    (!all.is_empty()).then(|| {
        Alert::new(Severity::Warn, Line::from(ctx.t("billing-no-font")).and(Inline::Codes(all))).into()
    })
}

fn rate_warnings(ctx: &RequestContext, closed: &MonthClosed) -> Vec<Block> {
    let warnings = closed.unusual_rates.iter().map(|unusual| {
        let args = [
            ("rate", format_exchange_rate(&unusual.rate).into()),
            ("last", format_exchange_rate(&unusual.last).into()),
        ];
        Alert::new(Severity::Warn, ctx.t_args("billing-rate-unusual", &args)).into()
    });
    warnings.collect()
}

/// What the exchange rates make of the documents.
fn conversions(ctx: &RequestContext, closed: &MonthClosed) -> Option<Block> {
    if closed.conversions.is_empty() {
        return None;
    }

    let columns = vec![
        Column::key(ctx.t("registrar")),
        Column::number(ctx.t("invoice-tax")).secondary(),
        Column::new(ctx.t("billing-rate")),
        Column::number(ctx.t("billing-converted-net")).secondary(),
        Column::number(ctx.t("billing-converted-tax")),
    ];
    let row = |one: &Conversion| {
        vec![
            Cell::from(one.registrar.as_str()),
            group_digits(&one.tax).into(),
            format_exchange_rate(&one.rate).into(),
            one.net_in_tax_currency.as_deref().map(group_digits).into(),
            one.tax_in_tax_currency.as_deref().map(group_digits).into(),
        ]
    };
    let title = ctx.t("billing-converted");
    let table = Table::new(title.clone(), columns).with_rows(closed.conversions.iter().map(row));
    Some(Card::new("converted", title).section(table).into())
}

fn table(ctx: &RequestContext, caption: String, all: &[InvoiceView], is_issued: bool) -> Table {
    let columns = vec![
        Column::key(ctx.t("registrar")),
        Column::new(ctx.t("billing-document")).secondary(),
        Column::number(ctx.t("invoice-net")).tertiary(),
        Column::number(ctx.t("invoice-total")),
        Column::number(ctx.t("billing-to-pay")),
    ];
    let row = |one: &InvoiceView| {
        let document: Line = match InvoiceNumber::parse(&one.number) {
            Some(number) if is_issued => Inline::link(invoice::path(number), &one.number).into(),
            Some(number) if number.is_credit => ctx.t("billing-credit-note").into(),
            _ => ctx.t("billing-invoice").into(),
        };
        let [net, total, open] =
            [&one.net, &one.total, one.open.as_deref().unwrap_or_default()].map(group_digits);
        vec![Cell::from(one.registrar.as_str()), document.into(), net.into(), total.into(), open.into()]
    };
    Table::new(caption, columns).with_rows(all.iter().map(row))
}

/// The accounts that wait, each with a link to its form if the user may open that, and the currencies that need a rate.
fn waiting(
    ctx: &RequestContext,
    month: Month,
    request: &CloseMonth,
) -> Result<(Option<Card>, Vec<Currency>), PageError> {
    let rate = |(code, rate): (&String, &String)| {
        Some((Currency::parse(code)?, Decimal::parse(rate)?.millionths()?))
    };

    let mut lines = Vec::new();
    let mut currencies = Vec::new();
    for blocked in
        billing::blocked_invoices(&ctx.view, month, &request.rates.iter().filter_map(rate).collect())?
    {
        let handle = registrar::handle_of(&ctx.view, blocked.registrar)?;
        let path = pages::registrar::path(&handle);
        let (id, to) = match blocked.missing {
            MissingInvoiceData::Address if can_open(ctx, "/registrars/{handle}/update") => {
                ("address", Some(format!("{path}/update")))
            }
            MissingInvoiceData::Address => ("address-ask", None),
            MissingInvoiceData::VatId | MissingInvoiceData::WellFormedVatId => {
                ("vat-id", Some(format!("{path}/billing")))
            }
            MissingInvoiceData::SellerVatId => ("seller-vat-id", Some("/seller".into())),
            MissingInvoiceData::TaxRate(_) => ("tax-rate", Some("/seller".into())),
            MissingInvoiceData::Defect => {
                ("defect", can_open(ctx, "/readiness").then(|| "/readiness".into()))
            }
            MissingInvoiceData::ExchangeRate(currency) => {
                currencies.extend((!currencies.contains(&currency)).then_some(currency));
                ("exchange-rate", Some("#rates".into()))
            }
        };
        let text = ctx.t(&format!("billing-missing-{id}"));
        let remedy = match to {
            Some(to) => Inline::link(to, text),
            None => Inline::Text(text),
        };
        lines.push(Line::from(Inline::Strong(handle)).and(remedy));
    }

    let card = Card::new("waiting", ctx.t("billing-waiting")).hint(ctx.t("billing-waiting-hint"));
    Ok(((!lines.is_empty()).then(|| card.section(Section::Paragraphs(lines))), currencies))
}

pub async fn show(ctx: RequestContext) -> PageResult {
    let rates = entered_rates(ctx.query.get("rates"));
    Ok(review(&ctx, Month::parse(ctx.query.get("month")), &rates).await?.into())
}

async fn review(ctx: &RequestContext, wanted: Option<Month>, rates: &str) -> Result<Page, PageError> {
    let months: Vec<Month> = billing::months_to_invoice(&ctx.view)?.into_keys().collect();
    let wanted = wanted.filter(|month| months.contains(month));
    let Some(month) = wanted.or(months.first().copied()) else {
        return Ok(page(ctx, None).block(Alert::new(Severity::Ok, ctx.t("billing-close-nothing"))));
    };

    let mut page = page(ctx, Some(month)).subtitle(ctx.t("billing-close-lede"));
    if months.len() > 1 {
        let tab = |one: &Month| Tab {
            href: format!("/close-month?month={one}"),
            text: month_name(ctx, *one),
            is_current: *one == month,
        };
        page.tabs = (ctx.t("billing-month"), months.iter().map(tab).collect());
    }

    if view::seller(&ctx.view)?.is_none() {
        return Ok(
            page.block(Alert::new(Severity::Warn, Inline::link("/seller", ctx.t("billing-missing-seller"))))
        );
    }

    let request = request(month, rates, true);
    let draft = execute(ctx, &correction_page(ctx, &page, month, rates), request.clone()).await?;
    let (waiting, currencies) = waiting(ctx, month, &request)?;
    page.blocks.extend(font_warning(ctx, &draft));
    page.blocks.extend(rate_warnings(ctx, &draft));
    page.blocks.extend(waiting.map(Block::Card));

    let offered = currencies.iter().fold(rates.to_owned(), |text, currency| format!("{text} {currency}="));
    let offered = Some(offered.trim()).filter(|text| !text.is_empty());
    if draft.invoices.is_empty() {
        if let Some(offered) = offered {
            page = page.block(rates_card(ctx, month, offered));
        }
        return Ok(page);
    }

    let title = ctx.t("billing-drafts");
    let card = Card::new("drafts", title.clone()).section(table(ctx, title, &draft.invoices, false));
    page = page.block(card);
    page.blocks.extend(conversions(ctx, &draft));

    let button = ctx.t_args("billing-issue", &[("n", draft.invoices.len().into())]);
    let form = Form::new("/close-month", CloseForm::fields(ctx, month, offered, &draft), button);
    let form = form.hint(ctx.t("billing-issue-hint")).back(ctx, "/invoices");
    if offered.is_some() {
        // The bar has no room for a field.
        return Ok(page.form(form));
    }
    Ok(page.block(Block::ConfirmBar(Form { is_confirmation: true, ..form })))
}

/// A second click finds the month closed, and issues nothing.
pub async fn close(ctx: RequestContext) -> PageResult {
    let CloseForm { month, rates, confirm_rates, update, reviewed } = CloseForm::parse(&ctx)?;
    let month = Month::parse(&month).ok_or(PageError::NotFound)?;
    let rates = entered_rates(&rates);
    if update {
        return Ok(PageResponse::Redirect(format!(
            "/close-month?month={month}&rates={}",
            percent_encode(&rates)
        )));
    }

    let ctx = RequestContext { view: ctx.latest_view().await, ..ctx };
    let mut page = page(&ctx, Some(month));
    let correction = correction_page(&ctx, &page, month, &rates);

    // The drafts or the rates may have changed since the user reviewed them.
    let draft = execute(&ctx, &correction, request(month, &rates, true)).await?;
    if !draft.invoices.is_empty() && fingerprint(&draft) != reviewed {
        let page = review(&ctx, Some(month), &rates).await?;
        return Ok(PageResponse::form_error(page, ctx.t("billing-drafts-changed")));
    }

    if !draft.unusual_rates.is_empty() && !confirm_rates {
        let page = review(&ctx, Some(month), &rates).await?;
        return Ok(PageResponse::form_error(page, ctx.t("billing-rates-unconfirmed")));
    }

    let closed =
        execute(&ctx, &correction, CloseMonth { force: confirm_rates, ..request(month, &rates, false) })
            .await?;
    page.blocks.extend(font_warning(&ctx, &closed));
    let MonthClosed { invoices, held, .. } = closed;
    page =
        page.block(Alert::new(Severity::Ok, ctx.t_args("billing-issued", &[("n", invoices.len().into())])));
    if !held.is_empty() {
        let text = ctx.t_args("billing-still-waiting", &[("n", held.len().into())]);
        page = page.block(Alert::new(Severity::Warn, Inline::link("/close-month", text)));
    }
    if !invoices.is_empty() {
        let title = ctx.t("menu-invoices");
        page = page.block(Card::new("issued", title.clone()).section(table(&ctx, title, &invoices, true)));
    }
    Ok(page.button(Button::new("/invoices", ctx.t("billing-to-invoices")).primary()).into())
}

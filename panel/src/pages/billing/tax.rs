//! The export of tax for a VAT return, with what its period still lacks.

use super::account_statement::month_name;
use crate::{
    components::{Alert, Button, Card, Form, Line, Page, Severity},
    csv_export,
    forms::{Text, form},
    page_error::PageError,
    page_response::PageResult,
    request_context::RequestContext,
};
use operations::{
    reports::{TAX_COLUMNS, TaxGap, TaxRowView},
    values::TaxPeriod,
};
use registry::billing;

form! {
    struct PeriodForm(ctx, period: &str) {
        period: Text = "tax-period" => value(period).hint("tax-period-hint").required(),
    }
}

pub async fn show(ctx: RequestContext) -> PageResult {
    let last_quarter = || TaxPeriod::quarter_before(ctx.state_time()).to_string();
    let typed = ctx.query.non_empty("period").unwrap_or_else(last_quarter);
    let form = Form::new("/tax", PeriodForm::fields(&ctx, &typed), ctx.t("tax-show"));
    let page = Page::new("invoices", ctx.t("tax-export"))
        .breadcrumb("/invoices", ctx.t("menu-invoices"))
        .subtitle(ctx.t("tax-export-lede"))
        .block(Card::untitled().section(Form { uses_get: true, ..form }));

    let Some(period) = TaxPeriod::parse(&typed) else {
        return Err(page.error_at("period", ctx.t("tax-period-hint")));
    };
    if ctx.query.get("as") == "csv" {
        return export(ctx, period).await;
    }

    let (count, gaps) = ctx
        .blocking(move |ctx| {
            let rows = billing::tax_rows(&ctx.view, period.months())?;
            Ok::<_, PageError>((rows.len(), operations::reports::tax_gaps(&ctx.view, period, &rows)?))
        })
        .await?;

    // The label names the period, because the form may hold another that wasn't sent yet.
    let label = ctx.t_args("tax-export-period", &[("period", period.to_string().into())]);
    let mut page =
        page.button(Button::new(format!("/tax?period={period}&as=csv"), label).icon("down").primary());
    for gap in gaps {
        page = page.block(Alert::new(Severity::Warn, gap_text(&ctx, gap)));
    }
    let title = format!("{} – {}", ctx.texts.date(period.first_day()), ctx.texts.date(period.last_day()));
    let card = Card::new("period", title)
        .hint(ctx.t_args("tax-rows", &[("n", count.into())]))
        .section(Line::from(ctx.t("tax-how-to-add")))
        .section(Line::from(ctx.t("tax-corrected")))
        .section(Line::from(ctx.t("tax-which-day")));
    Ok(page.block(card).into())
}

fn gap_text(ctx: &RequestContext, gap: TaxGap) -> String {
    match gap {
        TaxGap::NotOver => ctx.t("tax-not-over"),
        TaxGap::NotInvoiced(month) => {
            ctx.t_args("tax-not-invoiced", &[("month", month_name(ctx, month).into())])
        }
        TaxGap::UnassignedPayments => ctx.t("tax-unassigned"),
        TaxGap::NoExchangeRate(currency, month) => {
            let args = [("currency", currency.to_string().into()), ("month", month_name(ctx, month).into())];
            ctx.t_args("tax-no-rate", &args)
        }
        TaxGap::SeveralTaxCurrencies => ctx.t("tax-several-currencies"),
    }
}

async fn export(ctx: RequestContext, period: TaxPeriod) -> PageResult {
    csv_export::stream(ctx, &format!("tax-{period}"), "", &TAX_COLUMNS, move |ctx, rows| {
        for row in billing::tax_rows(&ctx.view, period.months())? {
            if !rows.add(TaxRowView::from(&row).cells().map(Into::into).to_vec()) {
                break;
            }
        }
        Ok(())
    })
    .await
}

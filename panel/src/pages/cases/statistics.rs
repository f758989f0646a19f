//! Statistics of cases, as charts and as CSV.

use super::{label, subpage};
use crate::{
    components::{Block, Button, Card, Cell, Chart, Column, Form, Line, Table, chart::Series},
    forms::{Text, form},
    i18n::format_count,
    page_error::PageError,
    page_response::{PageResponse, PageResult},
    request_context::RequestContext,
    server::percent_encode,
};
use operations::{
    Query,
    cases::{CaseStatistics, CaseStatisticsRow, CountDomainCases},
};
use registry::{MINUTE_MS, types::time::Month};

/// The chart shows the last months of a longer period.
const BARS_MAX: usize = 36;

form! {
    /// It is sent as the query.
    struct FilterForm(ctx, shown: &CaseStatistics) {
        from: Text = "abuse-from" => input("month").value(&shown.from),
        to: Text = "abuse-until" => input("month").value(&shown.to),
        tld: Text = "abuse-tld" => or_query(),
    }
}

async fn load(ctx: &RequestContext) -> Result<CaseStatistics, PageError> {
    let [from, to, tld] = ["from", "to", "tld"].map(|name| ctx.query.non_empty(name));
    Ok(CountDomainCases { from, to, tld }.run(&ctx.operation_context()?).await?)
}

pub async fn csv(ctx: RequestContext) -> PageResult {
    let statistics = load(&ctx).await?;
    Ok(PageResponse::Csv {
        name: format!("cases-{}-{}", statistics.from, statistics.to),
        text: statistics.to_csv(),
    })
}

pub async fn show(ctx: RequestContext) -> PageResult {
    let all = load(&ctx).await?;
    let filter = Form::new("/cases/statistics", FilterForm::fields(&ctx, &all), ctx.t("abuse-filter"));
    let filter = Form { uses_get: true, ..filter };

    let download = format!(
        "/cases/statistics.csv?from={}&to={}&tld={}",
        all.from,
        all.to,
        percent_encode(ctx.query.get("tld"))
    );
    let page = subpage(&ctx, ctx.t("abuse-statistics"))
        .subtitle(ctx.t("abuse-statistics-lede"))
        .button(Button::new(download, ctx.t("abuse-csv")).icon("down"));
    if all.rows.is_empty() {
        return Ok(page
            .block(Card::untitled().section(filter).section(Line::from(ctx.t("abuse-none"))))
            .into());
    }

    let categories =
        table(&ctx, "abuse-category", &all.categories, |row| label(&ctx, "category", &row.category));
    let registrars = table(&ctx, "abuse-registrar", &all.registrars, |row| row.registrar.clone());
    let categories = Card::new("categories", ctx.t("abuse-by-category")).section(categories);
    let registrars = Card::new("registrars", ctx.t("abuse-by-registrar")).section(registrars);
    Ok(page
        .block(Card::new("months", ctx.t("abuse-by-month")).section(chart(&ctx, &all)))
        .block(Block::Columns("even", vec![categories.into()], vec![registrars.into()]))
        .block(Card::new("period", ctx.t("abuse-period")).section(filter))
        .into())
}

fn chart(ctx: &RequestContext, all: &CaseStatistics) -> Chart {
    let months = std::iter::successors(Month::parse(&all.from), |month| Some(month.next()));
    let last = Month::parse(&all.to);
    let mut months: Vec<String> =
        months.take_while(|month| Some(*month) <= last).map(|month| month.to_string()).collect();
    months.drain(..months.len().saturating_sub(BARS_MAX));

    let series = |class, name: String, counts: fn(&str) -> bool| {
        let sum = |month: &String| {
            all.rows
                .iter()
                .filter(|row| row.month == *month && counts(&row.category))
                .map(|row| row.domains)
                .sum::<u64>()
        };
        Series { class, name, values: months.iter().map(sum).collect(), below: false }
    };
    let series = [
        series("m1", label(ctx, "category", "phishing"), |word| word == "phishing"),
        series("m2", ctx.t("abuse-other-abuse"), |word| word != "phishing" && is_abuse(word)),
        series("m3", ctx.t("abuse-orders"), |word| !is_abuse(word)),
    ];

    let total: u64 = all.months.iter().map(|row| row.domains).sum();
    let numbers = table(ctx, "abuse-month", &all.months, |row| row.month.clone()).compact();
    Chart::bars(
        ctx.t_args("abuse-chart", &[("n", total.into())]),
        &months,
        &series,
        ctx.t("abuse-numbers"),
        numbers,
    )
}

fn is_abuse(word: &str) -> bool {
    registry::cases::Category::parse_any_case(word).is_some_and(registry::cases::Category::is_abuse)
}

fn table(
    ctx: &RequestContext,
    id: &str,
    rows: &[CaseStatisticsRow],
    key: impl Fn(&CaseStatisticsRow) -> String,
) -> Table {
    let columns = vec![
        Column::key(ctx.t(id)),
        Column::number(ctx.t("menu-cases")),
        Column::number(ctx.t("abuse-domains")),
        Column::number(label(ctx, "measure", "hold")).secondary(),
        Column::number(ctx.t("abuse-median")),
    ];

    let row = |row: &CaseStatisticsRow| {
        let median = row
            .median_action_minutes
            .and_then(|minutes| i64::try_from(minutes * MINUTE_MS.unsigned_abs()).ok());
        let counts =
            [row.cases, row.domains, row.measures.get("hold").copied().unwrap_or_default()].map(format_count);
        let texts = [key(row)]
            .into_iter()
            .chain(counts)
            .chain([median.map(|ms| ctx.texts.duration(ms)).unwrap_or_default()]);
        texts.map(Cell::from).collect::<Vec<_>>()
    };

    Table::new(ctx.t(id), columns).with_rows(rows.iter().map(row))
}

//! The list of invoices and credit notes, with what is still to pay.

use super::{
    account_statement, format_money,
    invoice::{correction_label, path, replacement_link},
    status_label,
};
use crate::{
    components::{Button, Cell, Column, Inline, Line, List, ListAction, Page, Table},
    csv_export,
    list_query::ListQuery,
    page_error::PageError,
    page_response::PageResult,
    pages,
    request_context::RequestContext,
};
use registry::{
    RegistrarId,
    billing::{self, Currency, Invoice, InvoiceNumber, InvoiceStatus},
    registrar,
};
use std::collections::BTreeMap;

/// How many matching documents a page sums and sorts: a year of invoices to 400 registrars.
const SCAN_MAX: usize = 5000;

/// The documents that a request asks for.
struct Documents<'c> {
    ctx: &'c RequestContext,
    query: ListQuery,
    registrar: Option<RegistrarId>,
    /// All unpaid invoices that the user may see, with their open amounts.
    unpaid: BTreeMap<InvoiceNumber, (Invoice, i64)>,
}

fn query(ctx: &RequestContext) -> ListQuery {
    ListQuery::new("/invoices", &["q", "kind", "registrar"], &ctx.query)
}

/// Negative for a credit note, so that a column of totals adds up.
fn gross(invoice: &Invoice) -> i64 {
    let total = invoice.net() + invoice.tax_amount();
    if invoice.number.is_credit { -total } else { total }
}

impl<'c> Documents<'c> {
    fn new(ctx: &'c RequestContext) -> Result<Documents<'c>, PageError> {
        // Only staff may choose the registrar, or one registrar could list another's invoices.
        let registrar = match ctx.query.non_empty("registrar").filter(|_| ctx.is_staff()) {
            Some(handle) => Some(registrar::by_handle(&ctx.view, &handle)?.ok_or(PageError::NotFound)?.0),
            None => ctx.registrar(),
        };
        let tenant = ctx.tenant()?;
        let unpaid = billing::unpaid_invoices(&ctx.view)?
            .into_iter()
            .filter(|(invoice, _)| tenant.covers(invoice.registrar))
            .map(|(invoice, open)| (invoice.number, (invoice, open)))
            .collect();
        Ok(Documents { ctx, query: query(ctx), registrar, unpaid })
    }

    fn open(&self, invoice: &Invoice) -> i64 {
        self.unpaid.get(&invoice.number).map_or(0, |(_, open)| *open)
    }

    fn status(&self, invoice: &Invoice) -> InvoiceStatus {
        invoice.status(self.open(invoice), self.ctx.state_time())
    }

    /// The documents of the view, newest first.
    fn before(
        &self,
        before: Option<InvoiceNumber>,
    ) -> Box<dyn Iterator<Item = Result<Invoice, PageError>> + '_> {
        let kind = self.query.get("kind");
        if !matches!(kind, "unpaid" | "overdue") {
            return Box::new(
                billing::invoices(&self.ctx.view, kind == "credit", before)
                    .map(|row| row.map_err(PageError::from)),
            );
        }
        let all = self.unpaid.values().rev().map(|(invoice, _)| invoice);
        Box::new(all.filter(move |one| before.is_none_or(|before| one.number < before)).cloned().map(Ok))
    }

    fn is_match(&self, invoice: &Invoice) -> bool {
        let text = self.query.get("q").to_lowercase();
        self.registrar.is_none_or(|id| id == invoice.registrar)
            && (self.query.get("kind") != "overdue" || self.status(invoice) == InvoiceStatus::Overdue)
            && (text.is_empty()
                || format!("{} {}", invoice.number, invoice.buyer.name).to_lowercase().contains(&text))
    }

    fn matches(
        &self,
        before: Option<InvoiceNumber>,
    ) -> Box<dyn Iterator<Item = Result<Invoice, PageError>> + '_> {
        Box::new(self.before(before).filter(move |row| row.as_ref().map_or(true, |one| self.is_match(one))))
    }

    fn list(&self) -> Result<List, PageError> {
        let ctx = self.ctx;
        let query = &self.query;
        let from = query
            .from
            .as_ref()
            .map(|text| InvoiceNumber::parse(text).ok_or(PageError::NotFound))
            .transpose()?;
        let mut all = self.matches(from).take(SCAN_MAX + 1).collect::<Result<Vec<_>, _>>()?;

        let is_short = from.is_none() && all.len() <= SCAN_MAX;
        let mut sums = Vec::new();
        let found = if is_short {
            self.sort(&mut all);
            sums = self.sums(&all);
            query.slice(all)
        } else {
            let rows = all.into_iter().map(Ok::<_, PageError>);
            query.scan(rows, SCAN_MAX, |_| true, |one| one.number.to_string())?
        };

        let empty = match query.get("kind") {
            _ if query.params.has("q") => "list-none",
            "overdue" => "list-none",
            "unpaid" => "billing-all-paid",
            "credit" => "credit-notes-none",
            _ => "invoices-none",
        };
        let rows = found.items.iter().map(|invoice| self.row(invoice)).collect::<Result<Vec<_>, _>>()?;
        let table = Table::new(ctx.t("menu-invoices"), self.columns(is_short)).with_rows(rows);
        let mut list = List::new(query, &found, table, ctx.t(empty));
        for sum in sums {
            list.note(sum);
        }

        let overdue =
            self.unpaid.values().filter(|(one, _)| self.status(one) == InvoiceStatus::Overdue).count();
        list.view(ctx.t("billing-all-invoices"), &[], None);
        list.view(ctx.t("billing-unpaid"), &[("kind", "unpaid")], Some(self.unpaid.len()));
        list.view(ctx.t("list-overdue"), &[("kind", "overdue")], Some(overdue));
        list.view(ctx.t("credit-notes"), &[("kind", "credit")], None);
        list.search("q", ctx.t("list-filter-invoices"));
        pages::registrar::add_chip(ctx, &mut list)?;
        let numbers = found.items.iter().map(|invoice| invoice.number.to_string());
        list.select("pick", numbers, "get", vec![ListAction::export("/invoices")]);
        Ok(list)
    }

    fn sort(&self, all: &mut [Invoice]) {
        match self.query.sort_key() {
            "number" => all.sort_by_key(|one| one.number),
            "total" => all.sort_by_cached_key(|one| (one.currency, gross(one))),
            "open" => all.sort_by_cached_key(|one| (one.currency, self.open(one))),
            "due" => all.sort_by_key(Invoice::due),
            _ => return,
        }
        if self.query.is_descending() {
            all.reverse();
        }
    }

    /// A sentence for each currency.
    fn sums(&self, all: &[Invoice]) -> Vec<String> {
        let mut sums = BTreeMap::<Currency, [i64; 2]>::new();
        for invoice in all {
            let [total, open] = sums.entry(invoice.currency).or_default();
            *total += gross(invoice);
            *open += self.open(invoice);
        }
        let sentences = sums.into_iter().map(|(currency, amounts)| {
            let [total, open] = amounts.map(|units| format_money(currency, units));
            self.ctx.t_args("list-invoice-sums", &[("total", total.into()), ("open", open.into())])
        });
        sentences.collect()
    }

    fn columns(&self, is_short: bool) -> Vec<Column> {
        let ctx = self.ctx;
        let sortable = |column: Column, key: &str| {
            if is_short { column.sortable(&self.query, key, "-number") } else { column }
        };
        let mut columns = vec![sortable(Column::key(ctx.t("invoice-number")), "number")];
        columns.extend(ctx.is_staff().then(|| Column::new(ctx.t("registrar")).secondary()));
        columns.push(Column::new(ctx.t("invoice-month")).secondary());
        columns.push(sortable(Column::number(ctx.t("invoice-total")), "total"));
        if self.query.get("kind") != "credit" {
            columns.extend([
                sortable(Column::number(ctx.t("billing-to-pay")).tertiary(), "open"),
                sortable(Column::new(ctx.t("billing-due")).tertiary(), "due"),
                Column::new(ctx.t("status")),
            ]);
        }
        columns
    }

    /// A table of credit notes has no columns for the last cells.
    fn row(&self, invoice: &Invoice) -> Result<Vec<Cell>, PageError> {
        let ctx = self.ctx;
        let buyer = ctx.is_staff().then_some(invoice.buyer.name.as_str());
        let open = self.open(invoice);
        let number = Line::from(Inline::object_link(path(invoice.number), invoice.number.to_string()));
        let mut cells = vec![Cell::from(number.and(replacement_link(ctx, invoice)?)).sub(buyer)];
        cells.extend(buyer.map(Cell::from));
        cells.push(account_statement::month_name(ctx, invoice.month).into());
        if invoice.is_correction() {
            // Its amounts are in the row of its original.
            cells.extend([
                Cell::default(),
                Cell::default(),
                Cell::default(),
                correction_label(ctx, invoice).into(),
            ]);
            return Ok(cells);
        }
        cells.extend([
            Cell::from(format_money(invoice.currency, gross(invoice))),
            (open > 0).then(|| account_statement::format_amount(invoice.currency, open)).into(),
            ctx.texts.date(invoice.due()).into(),
            status_label(ctx, self.status(invoice)).into(),
        ]);
        Ok(cells)
    }
}

pub async fn list(ctx: RequestContext) -> PageResult {
    if ctx.query.get("as") == "csv" {
        return export(ctx).await;
    }
    let mut page =
        Page::new("invoices", ctx.t("menu-invoices")).more(Button::export(query(&ctx).url(&[("as", "csv")])));
    if crate::routes::can_open(&ctx, "/tax") {
        page = page.button(Button::new("/tax", ctx.t("tax-export")).icon("down"));
    }
    if crate::routes::can_open(&ctx, "/close-month") {
        page = page
            .button(Button::new("/close-month", ctx.t("billing-close")).primary())
            .more(Button::new("/seller", ctx.t("billing-seller")).icon("gear"));
    }
    Ok(page.block(ctx.blocking(|ctx| Documents::new(ctx)?.list()).await?).into())
}

/// Sends the selected documents, or else all that match the filter.
async fn export(ctx: RequestContext) -> PageResult {
    let header = &["number", "registrar", "issued", "due", "total", "open", "currency", "corrects"];
    let description = query(&ctx).describe();
    // Once the file has begun, it is too late to refuse a wrong filter.
    ctx.blocking(|ctx| Documents::new(ctx).map(drop)).await?;

    csv_export::stream(ctx, "invoices", &description, header, |ctx, rows| {
        let documents = Documents::new(ctx)?;
        let takes_all = ctx.query.has("all") || !ctx.query.has("pick");
        // As in the list, only a short one is sorted.
        let mut rest = documents.matches(None);
        let mut first = rest.by_ref().take(SCAN_MAX + 1).collect::<Result<Vec<_>, _>>()?;
        if first.len() <= SCAN_MAX {
            documents.sort(&mut first);
        }

        for invoice in first.into_iter().map(Ok).chain(rest) {
            let invoice = invoice?;
            let number = invoice.number.to_string();
            let is_selected = takes_all || ctx.query.all("pick").any(|picked| picked == number);
            let [total, open] = [gross(&invoice), documents.open(&invoice)]
                .map(|units| invoice.currency.format_amount(units));
            let buyer = invoice.buyer.name.clone();
            let row = [
                number,
                buyer,
                invoice.issued.date(),
                invoice.clone().into_document(&ctx.view)?.due().date(),
                total,
                open,
                invoice.currency.to_string(),
                invoice.corrects.map(|number| number.to_string()).unwrap_or_default(),
            ];
            if is_selected && !rows.add(row.map(Into::into).to_vec()) {
                break;
            }
        }
        Ok(())
    })
    .await
}

//! The charges of a registrar in one month. Staff select some, and refund them in full or down to the right price.

use super::format_money;
use crate::{
    components::{Card, Cell, Column, Form, List, ListAction, Page, Table},
    forms::{Amount, Optional, OrShow, Reason, Text, Words, form},
    list_query::ListQuery,
    page_error::PageError,
    page_response::{PageResponse, PageResult},
    pages::{self, billing::account_statement},
    request_context::RequestContext,
    review::preview::{self, Dialog},
    server::percent_encode,
};
use operations::billing::{NewEntry, PostEntries};
use registry::{
    Command, RegistrarId,
    billing::{self, Currency, LedgerEntryKind, MANUAL_ENTRIES_MAX, Money, PostedEntry},
    engine::event::EventKey,
    indexes::{self, MonthSums},
    registrar,
    types::{idn::unicode_name, time::Month},
};
use storage::StorageError;

const PATH: &str = "/charges";
const REFUND_PATH: &str = "/charges/refund";
const FILTERS: [&str; 5] = ["registrar", "in", "month", "kind", "q"];
/// How many entries one page of the list examines.
const SCAN_MAX: usize = 5000;

form! {
    struct RefundForm(ctx, charges: &[String], currency: Currency) {
        charges: Words => hidden(charges.join(" ")),
        currency: Text => hidden(currency),
        price: Optional<Amount> = "refund-price" => hint("refund-price-hint"),
        reason: Reason => hint("credit-reason-hint"),
    }
}

pub fn path(handle: &str, currency: &str) -> String {
    format!("{PATH}?registrar={}&in={currency}", percent_encode(handle))
}

/// The account and the filters that a request names.
struct Charges {
    query: ListQuery,
    id: RegistrarId,
    handle: String,
    currency: Currency,
    /// Oldest first.
    months: Vec<MonthSums>,
}

impl Charges {
    /// `None`: the request names no account.
    fn new(ctx: &RequestContext) -> Result<Option<Charges>, PageError> {
        let query = ListQuery::new(PATH, &FILTERS, &ctx.query);
        let found = registrar::by_handle(&ctx.view, query.get("registrar"))?;
        let Some(((id, owner), currency)) = found.zip(Currency::parse(query.get("in"))) else {
            return Ok(None);
        };
        let months = indexes::month_sums(&ctx.view, id, currency)?;
        Ok(Some(Charges { query, id, handle: owner.handle, currency, months }))
    }

    fn month(&self) -> Option<&MonthSums> {
        self.months
            .iter()
            .find(|sums| sums.month.to_string() == self.query.get("month"))
            .or(self.months.last())
    }

    /// The month's entries, newest first, after the cursor if there is one.
    fn entries(
        &self,
        ctx: &RequestContext,
        after: Option<EventKey>,
    ) -> impl Iterator<Item = Result<PostedEntry, StorageError>> {
        let month = self.month().map(|sums| sums.month);
        let first = after.or(self.month().map(|sums| sums.total.last));
        let all =
            billing::entries(&ctx.view, self.id, self.currency, first).skip(usize::from(after.is_some()));
        // Only the times of posting are in order: after a downtime, an entry can take effect in an earlier month.
        all.take_while(move |row| row.as_ref().map_or(true, |posted| Some(Month::of(posted.row.at)) >= month))
    }

    /// Each word of the search is a part of the name, the day or the amount.
    fn is_match(&self, posted: &PostedEntry) -> bool {
        let entry = &posted.entry;
        let name = &posted.row.object;
        let amount = self.currency.format_amount(-entry.money.units);
        let text = format!("{name} {} {} {amount}", unicode_name(name), posted.at().date());
        let kind = self.query.get("kind");
        self.is_own(posted)
            && posted.is_charge()
            && self.month().is_some_and(|sums| sums.month == Month::of(posted.at()))
            && (kind.is_empty() || kind == entry.kind.as_str())
            && self.query.get("q").to_lowercase().split_whitespace().all(|word| text.contains(word))
    }

    /// Cursors and selections come from the request, so they can name any entry.
    fn is_own(&self, posted: &PostedEntry) -> bool {
        posted.entry.registrar == self.id && posted.entry.money.currency == self.currency
    }

    /// The keys of the selected charges. With "Select all", these are all matches.
    fn selection(&self, ctx: &RequestContext) -> Result<Vec<String>, PageError> {
        let mut keys: Vec<String> = match ctx.form.has("charges") {
            true => ctx.form.words("charges"),
            false if ctx.query.has("all") => {
                let matches =
                    self.entries(ctx, None).filter(|row| row.as_ref().map_or(true, |it| self.is_match(it)));
                let keys = matches.take(MANUAL_ENTRIES_MAX + 1).map(|row| row.map(|it| it.key.to_string()));
                keys.collect::<Result<_, _>>()?
            }
            false => ctx.query.all("pick").map(str::to_owned).collect(),
        };
        keys.sort();
        keys.dedup();
        if keys.len() > MANUAL_ENTRIES_MAX {
            return Err(PageError::Invalid(
                ctx.t_args("list-too-many", &[("most", MANUAL_ENTRIES_MAX.into())]),
            ));
        }
        Ok(keys)
    }

    fn account_path(&self) -> String {
        format!("{}/account?in={}", pages::registrar::path(&self.handle), self.currency)
    }

    fn page(&self, ctx: &RequestContext, title: String) -> Page {
        Page::new("balances", title)
            .breadcrumb(self.account_path(), pages::registrar::name_of(ctx, &self.handle))
    }

    fn list(&self, ctx: &RequestContext) -> Result<Page, PageError> {
        let after =
            self.query.from.as_deref().map(|text| find(ctx, text)).transpose()?.map(|posted| posted.key);
        let rows = self.entries(ctx, after);
        let found = self.query.scan(
            rows,
            SCAN_MAX,
            |posted| self.is_match(posted),
            |posted| posted.key.to_string(),
        )?;

        let columns = vec![
            Column::key(ctx.t("name")),
            Column::new(ctx.t("entry")).secondary(),
            Column::new(ctx.t("time")).secondary(),
            Column::number(ctx.t("amount")),
            Column::number(ctx.t("refund-left")),
        ];
        let mut table = Table::new(ctx.t("refund-charges"), columns);
        for posted in &found.items {
            table.push(vec![
                Cell::from(unicode_name(&posted.row.object).into_owned()),
                account_statement::kind_label(ctx, posted.entry.kind).into(),
                ctx.texts.date_time(posted.at()).into(),
                format_money(self.currency, -posted.entry.money.units).into(),
                format_money(self.currency, posted.refundable(&ctx.view)?).into(),
            ]);
        }

        let mut list = List::new(&self.query, &found, table, ctx.t("list-none"));
        list.search("q", ctx.t("refund-filter"));
        let month =
            |sums: &MonthSums| (sums.month.to_string(), account_statement::month_name(ctx, sums.month));
        list.chip("month", ctx.t("billing-month"), self.months.iter().rev().map(month).collect());
        let kinds = LedgerEntryKind::ALL
            .into_iter()
            .filter(|kind| kind.is_invoiced() && *kind != LedgerEntryKind::Manual);
        let kinds = kinds.map(|kind| (kind.as_str().to_owned(), account_statement::kind_label(ctx, kind)));
        list.chip("kind", ctx.t("kind"), kinds.collect());
        let refund = ListAction { url: REFUND_PATH, text: ctx.t("refund-button"), ..ListAction::default() };
        list.select("pick", found.items.iter().map(|posted| posted.key.to_string()), "get", vec![refund]);

        let shown = self.month().map(|sums| account_statement::month_name(ctx, sums.month));
        Ok(self.page(ctx, ctx.t("refund-charges")).subtitle(shown).block(list))
    }

    fn refund_page(&self, ctx: &RequestContext, keys: &[String]) -> Page {
        let action = format!("{REFUND_PATH}?registrar={}&in={}", percent_encode(&self.handle), self.currency);
        let form = Form::review(ctx, action, RefundForm::fields(ctx, keys, self.currency));
        let page = self.page(ctx, ctx.t_args("refund-title", &[("n", keys.len().into())]));
        page.subtitle(ctx.t("refund-text")).form(form.back(ctx, self.query.url(&[])))
    }

    /// One entry for each charge of which more is left than `price` for each of its years.
    fn refunds(&self, ctx: &RequestContext, keys: &[String], price: i64) -> Result<Vec<NewEntry>, PageError> {
        let mut entries = Vec::new();
        for key in keys {
            let posted = Some(find(ctx, key)?).filter(|it| self.is_own(it)).ok_or(PageError::NotFound)?;
            let kept = price.saturating_mul(i64::from(posted.entry.years.max(1)));
            let units = posted.refundable(&ctx.view)?.saturating_sub(kept);
            if units > 0 {
                let amount = Money { units, currency: self.currency }.to_string();
                entries.push(NewEntry { registrar: self.handle.clone(), amount, of: Some(key.clone()) });
            }
        }
        Ok(entries)
    }
}

fn find(ctx: &RequestContext, key: &str) -> Result<PostedEntry, PageError> {
    billing::find_entry(&ctx.view, EventKey::parse(key).ok_or(PageError::NotFound)?)?
        .ok_or(PageError::NotFound)
}

/// The charges that a batch of entries refunds. `None`: the command is no such batch, or it also does something else.
pub fn review_card(ctx: &RequestContext, command: &Command) -> Result<Option<Card>, PageError> {
    let Command::ManualEntryBatch(batch) = command else { return Ok(None) };
    let columns = vec![
        Column::key(ctx.t("name")),
        Column::new(ctx.t("registrar")).secondary(),
        Column::new(ctx.t("entry")).secondary(),
        Column::new(ctx.t("time")).secondary(),
        Column::number(ctx.t("amount")),
        Column::number(ctx.t("refund-amount")),
    ];
    let mut table = Table::new(ctx.t("refund-charges"), columns);

    for refund in &batch.entries {
        let found = refund.corrects.map(|key| billing::find_entry(&ctx.view, key)).transpose()?.flatten();
        let Some(charge) = found.filter(PostedEntry::is_charge) else { return Ok(None) };
        table.push(vec![
            Cell::from(unicode_name(&charge.row.object).into_owned()),
            refund.registrar.as_str().into(),
            account_statement::kind_label(ctx, charge.entry.kind).into(),
            ctx.texts.date_time(charge.at()).into(),
            format_money(charge.entry.money.currency, -charge.entry.money.units).into(),
            format_money(refund.money.currency, refund.money.units).into(),
        ]);
    }
    Ok(Some(Card::new("refunds", ctx.t("refund-charges")).section(table)))
}

pub async fn list(ctx: RequestContext) -> PageResult {
    let page = ctx.blocking(|ctx| Charges::new(ctx)?.map(|charges| charges.list(ctx)).transpose()).await?;
    Ok(page.map_or_else(|| PageResponse::Redirect("/balances".into()), PageResponse::from))
}

/// The account and the selected charges. `None`: the request names no account, or no charge.
async fn selected(ctx: &RequestContext) -> Result<Option<(Charges, Vec<String>)>, PageError> {
    ctx.blocking(|ctx| {
        let Some(charges) = Charges::new(ctx)? else { return Ok(None) };
        let keys = charges.selection(ctx)?;
        Ok((!keys.is_empty()).then_some((charges, keys)))
    })
    .await
}

fn back_to_list(ctx: &RequestContext) -> PageResponse {
    PageResponse::Redirect(ListQuery::new(PATH, &FILTERS, &ctx.query).url(&[]))
}

pub async fn refund_form(ctx: RequestContext) -> PageResult {
    let Some((charges, keys)) = selected(&ctx).await? else { return Ok(back_to_list(&ctx)) };
    Ok(charges.refund_page(&ctx, &keys).into())
}

pub async fn refund(ctx: RequestContext) -> PageResult {
    let Some((charges, keys)) = selected(&ctx).await? else { return Ok(back_to_list(&ctx)) };
    let page = charges.refund_page(&ctx, &keys);
    let RefundForm { price, reason, .. } = RefundForm::parse(&ctx).or_show(&page)?;
    let price = price.map_or(0, |price| price.units);
    if price < 0 {
        return Err(page.error_at("price", ctx.t("amount-unreadable")));
    }

    let done = charges.account_path();
    let entries = ctx.blocking(move |ctx| charges.refunds(ctx, &keys, price)).await?;
    if entries.is_empty() {
        return Err(page.error_at("price", ctx.t("refund-nothing")));
    }
    let title = ctx.t_args("refund-title", &[("n", entries.len().into())]);
    let dialog = Dialog::new(title, ctx.t("refund-button"), done);
    // The review names a likely duplicate before the user confirms.
    preview::propose(&ctx, PostEntries { entries, reason, force: true }, dialog, Some(page)).await
}

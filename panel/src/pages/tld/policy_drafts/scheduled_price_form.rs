//! The form that changes, moves or withdraws prices that have not begun yet.

use super::{
    editor::DraftEditor,
    price_form::{chosen, form_page, notice_hint, price_field, read_price, row_start},
};
use crate::{
    components::{Alert, Block, Line, Page, Severity},
    forms::{self, Checkbox, CurrencyCode, Date, OrShow, Text, form},
    page_error::PageError,
    page_response::PageResult,
    pages::{billing::prices, tld::price_rows},
    request_context::RequestContext,
};
use registry::{
    Timestamp,
    billing::{Price, PriceRow, PricedCommand},
};

/// The parameter that selects the prices by their start, in milliseconds.
const START: &str = "scheduled";

form! {
    struct ScheduleForm(ctx, base: &DraftEditor, row: &PriceRow, start: Timestamp) {
        currency: CurrencyCode => hidden(row.currency),
        class: Text => hidden(&row.class),
        whom: Text => hidden(price_rows::scope_value(&row.whom)),
        scheduled: Text => hidden(start.0),
        from: Date = "price-from" => or(start.date()).required().hint_text(notice_hint(ctx, base)),
    }
}

form! {
    struct WithdrawalForm {
        withdraw: Checkbox = "price-withdraw",
    }
}

/// What an old link to scheduled prices shows: the prices as they are now.
pub fn outdated_link_page(ctx: &RequestContext, base: &DraftEditor) -> Result<Page, PageError> {
    let note = Alert::new(Severity::Info, ctx.t("price-no-longer-scheduled"));
    let mut page = Page::new("prices", ctx.t("menu-prices")).alert(note);
    page.blocks
        .extend(prices::price_card(ctx, &base.tld.name, &base.policy, base.number())?.map(Block::Card));
    Ok(page)
}

/// Prices that begin later.
pub struct Scheduled {
    row: PriceRow,
    start: Timestamp,
}

impl Scheduled {
    /// `None`: the request is about new prices.
    ///
    /// # Errors
    /// The prices have begun, or were moved or withdrawn.
    pub fn from_request(ctx: &RequestContext, base: &DraftEditor) -> Result<Option<Scheduled>, PageError> {
        if chosen(ctx, START).is_empty() {
            return Ok(None);
        }
        let start = chosen(ctx, START).parse().ok().map(Timestamp);
        let start = start.filter(|start| *start > ctx.state_time()).ok_or(PageError::NotFound)?;

        let scope = price_rows::parse_scope(chosen(ctx, "whom"));
        let is_chosen = |row: &&PriceRow| {
            row.currency.as_str() == chosen(ctx, "currency")
                && *row.class == *chosen(ctx, "class")
                && row.whom == scope
                && row.phase.as_deref().unwrap_or_default() == chosen(ctx, "phase")
                && row.from == Some(start)
        };
        let row = price_rows::without_twins(base.policy.price.iter().filter(is_chosen)).pop();
        Ok(Some(Scheduled { row: row.ok_or(PageError::NotFound)?, start }))
    }

    pub fn page(&self, ctx: &RequestContext, base: &DraftEditor) -> Result<Page, PageError> {
        let row = &self.row;
        let mut fields = ScheduleForm::fields(ctx, base, row, self.start);
        if let Some(phase) = &row.phase {
            fields.push(forms::field::<Text>(ctx, "phase", "phase").hidden(phase).build());
        }
        for command in PricedCommand::ALL {
            let amount = match row.price(command) {
                Some(Price::Year(units)) => row.currency.format_amount(*units),
                _ => String::new(),
            };
            fields.push(price_field(ctx, command).initial(amount).build());
        }
        fields.extend(WithdrawalForm::fields(ctx));

        let page = form_page(ctx, base, "scheduled-prices-title", fields)?;
        Ok(page.subtitle(prices::row_name(ctx, row)))
    }

    /// The row as the form has it.
    fn edited(&self, ctx: &RequestContext, base: &DraftEditor) -> Result<PriceRow, Line> {
        let ScheduleForm { from, .. } = ScheduleForm::parse(ctx)?;
        let mut row = self.row.clone();
        // The form doesn't show the time of day.
        if from.date() != self.start.date() {
            row.from = row_start(base, from, ctx.state_time());
        }

        for command in PricedCommand::ALL {
            let typed = read_price(ctx, command)?.map(Price::Year);
            let price = price_rows::price_mut(&mut row, command);
            // The form can't show other kinds of prices, so an empty field keeps them.
            if typed.is_some() || matches!(price, Some(Price::Year(_))) {
                *price = typed;
            }
        }
        Ok(row)
    }

    pub async fn save(self, ctx: &RequestContext, base: DraftEditor) -> PageResult {
        let page = self.page(ctx, &base)?;
        let mut policy = base.policy.clone();
        policy.price.retain(|row| !price_rows::is_twin(row, &self.row));

        if !WithdrawalForm::parse(ctx)?.withdraw {
            let edited = self.edited(ctx, &base).or_show(&page)?;
            if edited == self.row {
                return forms::edit::unchanged(ctx, page);
            }
            price_rows::add_row(&mut policy.price, &edited);
        }
        base.save(ctx, &policy, page).await
    }
}

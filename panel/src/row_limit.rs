//! Cuts a table that has no pager, and says so. Each "Show more" raises the parameter `more`, and with it the limit.

use crate::{
    components::{Inline, Line},
    request_context::RequestContext,
};

const GROWTH: usize = 4;
const ROWS_MAX: usize = 5000;

pub struct RowLimit<'c> {
    ctx: &'c RequestContext,
    rows: usize,
    more_url: String,
}

impl<'c> RowLimit<'c> {
    /// The table on the page `url` has `initial_rows` until the user asks for more.
    pub fn new(ctx: &'c RequestContext, url: &str, initial_rows: usize) -> RowLimit<'c> {
        let step = u32::from(ctx.query.get("more").parse::<u8>().unwrap_or_default());
        let rows = initial_rows.saturating_mul(GROWTH.saturating_pow(step)).min(ROWS_MAX);
        let sign = if url.contains('?') { '&' } else { '?' };
        RowLimit { ctx, rows, more_url: format!("{url}{sign}more={}", step + 1) }
    }

    /// How many rows to read. The extra one shows whether there are more.
    pub fn wanted(&self) -> usize {
        self.rows + 1
    }

    /// Drops the rows beyond the limit. If there were any, it returns the sentence for the table's footer.
    pub fn cut<T>(&self, items: &mut Vec<T>) -> Option<Line> {
        if items.len() <= self.rows {
            return None;
        }
        items.truncate(self.rows);

        let link = Inline::link(self.more_url.as_str(), self.ctx.t("abuse-more"));
        Some(Line::from(self.ctx.t("list-cut")).and((self.rows < ROWS_MAX).then_some(link)))
    }
}

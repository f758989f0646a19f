//! The form for new prices. It adds a row with its own start date to the TLD's price list.

use super::editor::DraftEditor;
use crate::{
    components::{Field, FieldKind, Line, Page},
    forms::{
        self, Amount, CurrencyCode, Date, Optional, OrShow, Text, edit::ShownValues, field_errors, form,
    },
    page_error::PageError,
    page_response::PageResult,
    request_context::RequestContext,
};
use registry::{
    DAY_MS, Timestamp,
    billing::{Buyer, Currency, Money, Price, PriceRow, PriceScope, PricedCommand, STANDARD},
};

const GROUP_PREFIX: &str = "group:";

form! {
    struct RowForm(ctx, currencies: &[Currency], classes: &str, earliest: Timestamp, notice: &str) {
        currency: CurrencyCode => or_query()
            .or(currencies.first().map(ToString::to_string).unwrap_or_default())
            .with(|field| offer_currencies(ctx, field, currencies)),
        class: Text = "price-class" => or_query().or(STANDARD).required()
            .hint_text(ctx.t_args("price-classes", &[("all", classes.into())])),
        from: Date = "price-from" => or_query().or(earliest.date()).required()
            .hint_text(notice.to_owned()),
        whom: Text = "price-whom" => or_query().hint("price-whom-hint"),
    }
}

/// The first currency of a TLD is typed.
fn offer_currencies(ctx: &RequestContext, field: Field, all: &[Currency]) -> Field {
    if all.is_empty() {
        return field.hint(ctx.t("currency-hint")).required();
    }
    field.kind(FieldKind::Select(all.iter().map(|code| (code.to_string(), code.to_string())).collect()))
}

/// What the form says, or else the link that opened it.
fn chosen<'c>(ctx: &'c RequestContext, name: &str) -> &'c str {
    if ctx.form.has(name) { ctx.form.get(name) } else { ctx.query.get(name) }
}

/// Who pays the price: everybody, a group of registrars, or one registrar.
fn parse_scope(text: &str) -> PriceScope {
    match text.strip_prefix(GROUP_PREFIX) {
        _ if text.is_empty() => PriceScope::Everybody,
        Some(group) => PriceScope::Group(group.trim().into()),
        None => PriceScope::Registrar(text.into()),
    }
}

fn buyer(scope: &PriceScope) -> Buyer {
    match scope {
        PriceScope::Everybody => Buyer::default(),
        PriceScope::Group(group) => Buyer { handle: String::new(), group: Some(group.to_string()) },
        PriceScope::Registrar(handle) => Buyer { handle: handle.to_string(), group: None },
    }
}

/// The prices that apply at an instant, in the order of [`PricedCommand::ALL`].
fn prices_at(
    base: &DraftEditor,
    currency: Currency,
    class: &str,
    scope: &PriceScope,
    at: Timestamp,
) -> [Option<Money>; 4] {
    let buyer = buyer(scope);
    let pricing = base.policy.pricing(currency, &buyer, at);
    PricedCommand::ALL.map(|column| pricing.total(class, column, 1))
}

/// The first day on which any price may rise. The first prices of a TLD begin today, because its domains may expire today.
fn earliest_start(ctx: &RequestContext, base: &DraftEditor) -> Timestamp {
    if !base.tld.policy.is_priced() {
        return Timestamp(ctx.state_time().0.div_euclid(DAY_MS) * DAY_MS);
    }
    let days = base.tld.policy.notice_days;
    day_after_notice(ctx, days.create.max(days.renew))
}

/// Today is not a full day, so it doesn't count.
fn day_after_notice(ctx: &RequestContext, days: u16) -> Timestamp {
    Timestamp((ctx.state_time().0.div_euclid(DAY_MS) + i64::from(days) + 1) * DAY_MS)
}

/// The notice periods in force apply, even if the draft changes them.
fn notice_hint(ctx: &RequestContext, base: &DraftEditor) -> String {
    if !base.tld.policy.is_priced() {
        return ctx.t("price-from-first-hint");
    }
    let days = base.tld.policy.notice_days;
    let [create, renew] = [days.create, days.renew].map(|days| ctx.texts.date(day_after_notice(ctx, days)));
    ctx.t_args("price-from-hint", &[("create", create.into()), ("renew", renew.into())])
}

fn chosen_currency(ctx: &RequestContext, base: &DraftEditor) -> Option<Currency> {
    Currency::parse(&chosen(ctx, "currency").to_uppercase()).or(base.policy.currencies.first().copied())
}

fn chosen_day(ctx: &RequestContext, base: &DraftEditor) -> Timestamp {
    ctx.texts.parse_time(chosen(ctx, "from")).unwrap_or_else(|| earliest_start(ctx, base))
}

/// The form's price list, and then its day.
fn selection(ctx: &RequestContext, base: &DraftEditor) -> Vec<String> {
    let currency = chosen_currency(ctx, base).map(|it| it.to_string()).unwrap_or_default();
    vec![format!("{currency} {} {}", class_name(ctx), chosen(ctx, "whom")), chosen_day(ctx, base).to_string()]
}

/// The prices that apply to the form's currency, class, buyer and day.
fn price_fields(ctx: &RequestContext, base: &DraftEditor) -> Vec<Field> {
    let day = chosen_day(ctx, base).max(ctx.state_time());
    let prices = chosen_currency(ctx, base)
        .map(|currency| prices_at(base, currency, class_name(ctx), &parse_scope(chosen(ctx, "whom")), day));

    let fields = PricedCommand::ALL.into_iter().zip(prices.unwrap_or_default()).map(|(column, price)| {
        let word = column.as_str();
        let text = price.map(|money| money.currency.format_amount(money.units)).unwrap_or_default();
        forms::field::<Amount>(ctx, word, &format!("price-{word}"))
            .value(text)
            .hint(if column == PricedCommand::Restore { "price-restore-hint" } else { "price-year-hint" })
            .build()
    });
    fields.collect()
}

fn page(ctx: &RequestContext, base: &DraftEditor) -> Page {
    let mut classes: Vec<String> = base.policy.price.iter().map(|row| row.class.to_string()).collect();
    classes.push(STANDARD.into());
    classes.sort_unstable();
    classes.dedup();

    let notice = notice_hint(ctx, base);
    let mut fields = RowForm::fields(
        ctx,
        &base.policy.currencies,
        &classes.join(", "),
        earliest_start(ctx, base),
        &notice,
    );
    fields.extend(forms::edit::selected_fields(ctx, price_fields(ctx, base), selection(ctx, base)));
    Page::new("prices", ctx.t_args("new-prices-title", &[("zone", base.tld.name.to_string().into())]))
        .breadcrumb("/prices", ctx.t("menu-prices"))
        .subtitle(ctx.t("new-prices-lede"))
        .form(
            base.form(ctx, "prices", fields)
                .back(ctx, if base.draft.is_some() { base.back() } else { "/prices".into() }),
        )
}

fn class_name(ctx: &RequestContext) -> &str {
    Some(chosen(ctx, "class")).filter(|class| !class.is_empty()).unwrap_or(STANDARD)
}

pub fn form(ctx: &RequestContext) -> Result<Page, PageError> {
    Ok(page(ctx, &DraftEditor::from_request(ctx)?))
}

/// When a row for the typed `day` begins. `None`: it has no start.
fn row_start(base: &DraftEditor, day: Timestamp, now: Timestamp) -> Option<Timestamp> {
    if day > now {
        return Some(day);
    }
    // The row with the latest start applies, so one without a start would lose against any that has begun.
    let has_dated_price = base.policy.price.iter().any(|row| row.from.is_some_and(|from| from <= now));
    if has_dated_price { Some(Timestamp(now.0 - now.0.rem_euclid(1000))) } else { None }
}

/// The new row, or the text that says what is wrong.
fn parse_row(ctx: &RequestContext, base: &DraftEditor) -> Result<PriceRow, Line> {
    let RowForm { currency, from, whom, .. } = RowForm::parse(ctx)?;
    let class = class_name(ctx);
    let scope = parse_scope(&whom);

    let now = prices_at(base, currency, class, &scope, from.max(ctx.state_time()));
    let mut prices = [const { None }; 4];
    for (at, column) in PricedCommand::ALL.into_iter().enumerate() {
        let Some(Money { units, .. }) = forms::read::<Optional<Amount>>(ctx, column.as_str(), "", None)?
        else {
            continue;
        };
        if !(0..=Money::MAX).contains(&units) {
            return Err(field_errors::at(column.as_str(), ctx.t("amount-unreadable")));
        }
        // prices that stay the same need no row of their own
        if now[at].is_none_or(|money| money.units != units) {
            prices[at] = Some(Price::Year(units));
        }
    }
    if prices.iter().all(Option::is_none) {
        return Err(ctx.t("prices-same").into());
    }

    let [create, renew, transfer, restore] = prices;
    let from = row_start(base, from, ctx.state_time());
    Ok(PriceRow {
        currency,
        class: class.into(),
        whom: scope,
        phase: None,
        from,
        until: None,
        create,
        renew,
        transfer,
        restore,
    })
}

/// Removes the prices that are in the form only because it was opened with them.
fn keep_typed_prices(ctx: &mut RequestContext, base: &DraftEditor) -> Result<(), PageError> {
    let stored = price_fields(ctx, base);
    let shown = ShownValues::from_form(&ctx.form);
    let selected = selection(ctx, base);
    if shown.selection() == selected {
        return forms::edit::keep_edits(ctx, &stored).map(drop);
    }

    // A user who changes only the day or the price list wants the shown prices there.
    let is_untouched = |field: &Field| !ctx.form.has(field.name) || shown.is_untouched(&ctx.form, field);
    if stored.iter().all(is_untouched) {
        return Ok(());
    }

    let replaces_price = |field: &Field| {
        !field.value.is_empty() && ctx.form.non_empty(field.name).is_some_and(|sent| sent != field.value)
    };
    let unclear: Vec<&Field> = stored.iter().filter(|it| is_untouched(it) && replaces_price(it)).collect();

    // The prices of another currency, class or buyer fill only what has no price yet.
    if unclear.is_empty() || shown.selection().first() != selected.first() {
        ctx.form.0.retain(|(name, _)| unclear.iter().all(|field| field.name != name));
        return Ok(());
    }

    // The price of another day may be meant, or may undo a scheduled change by mistake.
    let prices: Vec<String> = unclear.iter().map(|it| format!("{} {}", it.label, it.value)).collect();
    let text = ctx.t_args("prices-differ-on-date", &[("prices", prices.join(", ").into())]);
    Err(page(ctx, base).error_at(unclear[0].name, text))
}

pub async fn save(mut ctx: RequestContext) -> PageResult {
    let base = DraftEditor::from_request(&ctx)?;
    keep_typed_prices(&mut ctx, &base)?;

    let page = page(&ctx, &base);
    let row = parse_row(&ctx, &base).or_show(&page)?;
    let mut policy = base.policy.clone();
    if !policy.currencies.contains(&row.currency) {
        policy.currencies.push(row.currency);
    }
    policy.price.push(row);
    base.save(&ctx, &policy, page).await
}

//! The form for new prices, also those of a new class or currency. They get a row with their start date in the TLD's price
//! list, unless it has one for that date.

use super::{
    editor::DraftEditor,
    scheduled_price_form::{Scheduled, outdated_link_page},
};
use crate::{
    components::{Field, FieldKind, Form, Line, Page},
    forms::{
        self, Amount, CurrencyCode, Date, FieldBuilder, Optional, Options, OrShow, Text, edit::ShownValues,
        field_errors, form,
    },
    page_error::PageError,
    page_response::PageResult,
    pages::{
        billing::prices,
        domain::unicode,
        tld::price_rows::{self, parse_scope},
    },
    request_context::RequestContext,
};
use registry::{
    DAY_MS, Timestamp,
    billing::{Buyer, Currency, Money, Price, PriceRow, PriceScope, PricedCommand, STANDARD},
    registrar,
    tld::Policy,
};
use std::collections::BTreeSet;

/// The parameter that names the field in which the user types something new: `class` or `currency`.
const ADD: &str = "add";

form! {
    struct RowForm(ctx, base: &DraftEditor, scopes: Options) {
        currency: CurrencyCode => or(chosen_currency(ctx, base).map(|it| it.to_string()).unwrap_or_default())
            .with(|field| offer(ctx, base, field, same_texts(&base.policy.currencies), "currency-hint")),
        class: Text = "price-class" => value(class_name(ctx, base))
            .with(|field| offer(ctx, base, field, same_texts(price_rows::classes(&base.policy)), "price-class-hint")),
        whom: Text = "price-whom" => initial_query().with(|field| select(ctx, base, field, scopes)),
        from: Date = "price-from" => or_query().or(earliest_start(ctx, base).date()).required()
            .hint_text(notice_hint(ctx, base)),
        add: Text => hidden(chosen(ctx, ADD)).only_if(!chosen(ctx, ADD).is_empty()),
    }
}

fn same_texts(values: impl IntoIterator<Item: ToString>) -> Options {
    values.into_iter().map(|value| (value.to_string(), value.to_string())).collect()
}

/// Offers what the TLD has. Something new is typed, with the text `hint` below it.
fn offer(ctx: &RequestContext, base: &DraftEditor, field: Field, options: Options, hint: &str) -> Field {
    if chosen(ctx, ADD) == field.name || options.iter().all(|(value, _)| *value != field.value) {
        return field.hint(ctx.t(hint)).required();
    }
    select(ctx, base, field, options)
}

/// Each choice has its own prices. A new price list has none yet.
fn select(ctx: &RequestContext, base: &DraftEditor, field: Field, options: Options) -> Field {
    let field = field.kind(FieldKind::Select(options));
    if !chosen(ctx, ADD).is_empty() || !base.policy.is_priced() {
        return field;
    }
    field.reloads(price_rows::form_url(&base.tld.name, base.number(), &[]))
}

/// What the form says, or else the link that opened it.
pub(super) fn chosen<'c>(ctx: &'c RequestContext, name: &str) -> &'c str {
    if ctx.form.has(name) { ctx.form.get(name) } else { ctx.query.get(name) }
}

/// Everybody, the groups of registrars, each registrar, and whoever else has prices.
fn scopes(ctx: &RequestContext, base: &DraftEditor) -> Result<BTreeSet<PriceScope>, PageError> {
    let mut all = BTreeSet::from([PriceScope::Everybody]);
    all.extend(base.policy.price.iter().map(|row| row.whom.clone()));
    for (_, found) in registrar::all(&ctx.view)? {
        all.extend(found.billing.group.map(|group| PriceScope::Group(group.into())));
        all.insert(PriceScope::Registrar(found.handle.into()));
    }
    Ok(all)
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
    policy: &Policy,
    currency: Currency,
    class: &str,
    scope: &PriceScope,
    at: Timestamp,
) -> [Option<Money>; 4] {
    let buyer = buyer(scope);
    let pricing = policy.pricing(currency, &buyer, at);
    PricedCommand::ALL.map(|column| pricing.total(class, column, 1))
}

/// Whether the chosen class has no prices in force or scheduled in the chosen currency.
fn is_first_price(ctx: &RequestContext, base: &DraftEditor) -> bool {
    let currency = chosen_currency(ctx, base);
    let class = class_name(ctx, base);
    !base.tld.policy.price.iter().any(|row| Some(row.currency) == currency && *row.class == *class)
}

/// The first day on which any price may rise. First prices begin today, because names can't be sold or renewed without them.
fn earliest_start(ctx: &RequestContext, base: &DraftEditor) -> Timestamp {
    if is_first_price(ctx, base) {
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
pub(super) fn notice_hint(ctx: &RequestContext, base: &DraftEditor) -> String {
    if is_first_price(ctx, base) {
        return ctx.t("price-from-first-hint");
    }
    let days = base.tld.policy.notice_days;
    let [create, renew] = [days.create, days.renew].map(|days| ctx.texts.date(day_after_notice(ctx, days)));
    ctx.t_args("price-from-hint", &[("create", create.into()), ("renew", renew.into())])
}

fn chosen_currency(ctx: &RequestContext, base: &DraftEditor) -> Option<Currency> {
    let first = base.policy.currencies.first().copied().filter(|_| chosen(ctx, ADD) != "currency");
    Currency::parse(&chosen(ctx, "currency").to_uppercase()).or(first)
}

fn chosen_day(ctx: &RequestContext, base: &DraftEditor) -> Timestamp {
    ctx.texts.parse_time(chosen(ctx, "from")).unwrap_or_else(|| earliest_start(ctx, base))
}

/// The form's price list, and then its day.
fn selection(ctx: &RequestContext, base: &DraftEditor) -> Vec<String> {
    let currency = chosen_currency(ctx, base).map(|it| it.to_string()).unwrap_or_default();
    vec![
        format!("{currency} {} {}", class_name(ctx, base), chosen(ctx, "whom")),
        chosen_day(ctx, base).to_string(),
    ]
}

/// The field of one price, without a value.
pub(super) fn price_field(ctx: &RequestContext, command: PricedCommand) -> FieldBuilder<'_> {
    let (label, hint) = match command {
        PricedCommand::Create => ("price-create", "price-create-hint"),
        PricedCommand::Renew => ("price-renew", "price-year-hint"),
        PricedCommand::Transfer => ("price-transfer", "price-year-hint"),
        PricedCommand::Restore => ("price-restore", "price-restore-hint"),
    };
    forms::field::<Amount>(ctx, command.as_str(), label).hint(hint)
}

/// `None`: the field is empty.
pub(super) fn read_price(ctx: &RequestContext, command: PricedCommand) -> Result<Option<i64>, Line> {
    let units = forms::read::<Optional<Amount>>(ctx, command.as_str(), "", None)?.map(|money| money.units);
    if units.is_some_and(|units| !(0..=Money::MAX).contains(&units)) {
        return Err(field_errors::at(command.as_str(), ctx.t("amount-unreadable")));
    }
    Ok(units)
}

/// The prices that apply to the form's currency, class, buyer and day.
fn price_fields(ctx: &RequestContext, base: &DraftEditor) -> Vec<Field> {
    let day = chosen_day(ctx, base).max(ctx.state_time());
    let scope = parse_scope(chosen(ctx, "whom"));
    let prices = chosen_currency(ctx, base)
        .map(|currency| prices_at(&base.policy, currency, class_name(ctx, base), &scope, day));

    let fields = PricedCommand::ALL.into_iter().zip(prices.unwrap_or_default()).map(|(column, price)| {
        let text = price.map(|money| money.currency.format_amount(money.units)).unwrap_or_default();
        price_field(ctx, column).value(text).build()
    });
    fields.collect()
}

/// A form for prices, above the TLD's price list. `title` is the id of a text.
pub(super) fn form_page(
    ctx: &RequestContext,
    base: &DraftEditor,
    title: &str,
    fields: Vec<Field>,
) -> Result<Page, PageError> {
    let back = if base.draft.is_some() { base.back() } else { "/prices".into() };
    let form = Form { id: "price-form", ..base.form(ctx, "prices", fields).back(ctx, back) };
    let page = Page::new("prices", ctx.t_args(title, &[("zone", unicode(&base.tld.name).into())]))
        .breadcrumb("/prices", ctx.t("menu-prices"))
        .form(form);
    let list = prices::price_card(ctx, &base.tld.name, &base.policy, base.number())?;
    Ok(list.into_iter().fold(page, Page::block))
}

fn page(ctx: &RequestContext, base: &DraftEditor) -> Result<Page, PageError> {
    let option = |scope: &PriceScope| {
        let text = prices::scope_text(ctx, scope).unwrap_or_else(|| ctx.t("price-everybody"));
        (price_rows::scope_value(scope), text)
    };
    let mut fields = RowForm::fields(ctx, base, scopes(ctx, base)?.iter().map(option).collect());
    fields.extend(forms::edit::selected_fields(ctx, price_fields(ctx, base), selection(ctx, base)));
    Ok(form_page(ctx, base, "new-prices-title", fields)?.subtitle(ctx.t("new-prices-lede")))
}

/// The chosen class, spelled as in the policy. Empty: the user has yet to name a new one.
fn class_name<'c>(ctx: &'c RequestContext, base: &'c DraftEditor) -> &'c str {
    match chosen(ctx, "class") {
        "" if chosen(ctx, ADD) != "class" => STANDARD,
        typed => price_rows::find_class(&base.policy, typed).unwrap_or(typed),
    }
}

pub fn form(ctx: &RequestContext) -> Result<Page, PageError> {
    let base = DraftEditor::from_request(ctx)?;
    match Scheduled::from_request(ctx, &base) {
        Ok(Some(scheduled)) => scheduled.page(ctx, &base),
        Ok(None) => page(ctx, &base),
        Err(PageError::NotFound) => outdated_link_page(ctx, &base),
        Err(error) => Err(error),
    }
}

/// When a row for the typed `day` begins. `None`: it has no start.
pub(super) fn row_start(base: &DraftEditor, day: Timestamp, now: Timestamp) -> Option<Timestamp> {
    if day > now {
        return Some(day);
    }
    // The row with the latest start applies, so one without a start would lose against any that has begun.
    let has_dated_price = base.policy.price.iter().any(|row| row.from.is_some_and(|from| from <= now));
    if has_dated_price { Some(Timestamp(now.0 - now.0.rem_euclid(1000))) } else { None }
}

/// The form's row, without its prices.
fn parse_row(
    ctx: &RequestContext,
    base: &DraftEditor,
    scopes: &BTreeSet<PriceScope>,
) -> Result<PriceRow, Line> {
    let RowForm { currency, from, whom, add, .. } = RowForm::parse(ctx)?;
    let class = class_name(ctx, base);
    let scope = parse_scope(&whom);

    if class.is_empty() {
        return Err(field_errors::at("class", ctx.t("price-class-hint")));
    }
    if add == "class" && price_rows::find_class(&base.policy, class).is_some() {
        return Err(field_errors::at("class", ctx.t_args("price-list-exists", &[("name", class.into())])));
    }
    if add == "currency" && base.policy.currencies.contains(&currency) {
        let text = ctx.t_args("price-list-exists", &[("name", currency.to_string().into())]);
        return Err(field_errors::at("currency", text));
    }
    if !scopes.contains(&scope) {
        return Err(field_errors::at("whom", ctx.t_args("price-whom-unknown", &[("name", whom.into())])));
    }

    Ok(PriceRow {
        currency,
        class: class.into(),
        whom: scope,
        phase: None,
        from: row_start(base, from, ctx.state_time()),
        until: None,
        create: None,
        renew: None,
        transfer: None,
        restore: None,
    })
}

/// The policy with the form's prices in the row `like`.
fn with_prices(ctx: &RequestContext, base: &DraftEditor, like: &PriceRow) -> Result<Policy, Line> {
    let at = like.from.unwrap_or(ctx.state_time()).max(ctx.state_time());
    let prices = |policy: &Policy| prices_at(policy, like.currency, &like.class, &like.whom, at);
    let mut without_row = base.policy.clone();
    without_row.price.retain(|row| !price_rows::is_twin(row, like));

    let mut policy = base.policy.clone();
    let earlier = prices(&base.policy).into_iter().zip(prices(&without_row));
    for (command, (present, inherited)) in PricedCommand::ALL.into_iter().zip(earlier) {
        let Some(units) = read_price(ctx, command)? else { continue };
        let differs = |other: Option<Money>| other.is_none_or(|money| money.units != units);
        if differs(present) {
            // A price that is corrected to the one before it needs no row.
            let price = differs(inherited).then_some(Price::Year(units));
            price_rows::set_price(&mut policy.price, like, command, price);
        }
    }

    if policy.price == base.policy.price {
        // The user may want to postpone the scheduled prices that apply on that day.
        let own = base.policy.price.iter().filter(|row| price_rows::is_same_list(row, like));
        let latest = own.filter(|row| row.from <= Some(at)).max_by_key(|row| row.from);
        let link = latest.and_then(|row| prices::change_link(ctx, &base.tld.name, row, base.number()));
        return Err(Line::from(ctx.t("prices-same")).and(link));
    }
    if !policy.currencies.contains(&like.currency) {
        policy.currencies.push(like.currency);
    }
    Ok(policy)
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
    Err(page(ctx, base)?.error_at(unclear[0].name, text))
}

pub async fn save(mut ctx: RequestContext) -> PageResult {
    let base = DraftEditor::from_request(&ctx)?;
    if let Some(scheduled) = Scheduled::from_request(&ctx, &base)? {
        return Box::pin(scheduled.save(&ctx, base)).await;
    }
    keep_typed_prices(&mut ctx, &base)?;

    let page = page(&ctx, &base)?;
    let row = parse_row(&ctx, &base, &scopes(&ctx, &base)?).or_show(&page)?;
    let policy = with_prices(&ctx, &base, &row).or_show(&page)?;
    base.save(&ctx, &policy, page).await
}

//! The registry's own details on invoices: address, tax, bank account and payment terms.

use crate::{
    components::{Field, Form, Page, Tab},
    forms::{self, Edited, Lines, Number, Optional, OrShow, form},
    page_error::PageError,
    page_response::PageResult,
    pages::contact::form::countries,
    request_context::RequestContext,
    review::preview::{self, Dialog},
};
use operations::{
    Query,
    billing::{BankAccountView, SetSeller, ShowSeller},
    values::DateTime,
};
use registry::{
    DAY_MS, Timestamp,
    billing::{self, Currency, Money},
};
use std::collections::{BTreeMap, BTreeSet};

form! {
    struct SellerForm(ctx, seller: &SetSeller) {
        name: Edited = "billing-legal-name" => value(&seller.name).required(),
        company_id: Edited<Optional> = "seller-company" => values(&seller.company_id),
        street: Edited<Lines> => values(&seller.street).required(),
        postal_code: Edited<Optional> = "postal-code" => values(&seller.postal_code),
        city: Edited => value(&seller.city).required(),
        country: Edited => value(&seller.country).kind(countries()).required(),
        vat_id: Edited<Optional> = "vat-number" => heading("invoice-tax").values(&seller.vat_id),
        vat_at_payment: Edited = "seller-tax-due"
            => values(seller.vat_at_payment.then_some("yes")).select(tax_times(ctx)),
        rate: Edited<Lines> = "billing-vat-rate"
            => rows(3).values(seller.rates.iter().map(rate_line)).hint("billing-vat-rate-hint"),
        currency: Edited<Optional> = "billing-tax-currency"
            => values(&seller.currency).hint("billing-tax-currency-hint"),
    }
}

form! {
    struct TermsForm(ctx, seller: &SetSeller) {
        invoice_day: Edited<Number<u8>> = "seller-invoice-day"
            => heading("billing-terms").value(seller.invoice_day).hint("billing-invoice-day-hint"),
        payment_days: Edited<Number<u8>> = "seller-payment-days" => value(seller.payment_days),
    }
}

form! {
    struct BankForm(ctx, account: Option<&BankAccountView>, threshold: Option<&str>) {
        number: Edited<Optional> = "billing-iban-or-number" => values(account.map(|it| &it.number)),
        bic: Edited<Optional> = "billing-bic" => values(account.and_then(|it| it.bic.as_ref())),
        bank: Edited<Optional> = "billing-bank"
            => values(account.and_then(|it| it.bank.as_ref())).hint("billing-bank-hint"),
        threshold: Edited<Optional> = "seller-alone" => values(threshold).hint("billing-threshold-hint"),
    }
}

fn tax_times(ctx: &RequestContext) -> [(String, String); 2] {
    [(String::new(), ctx.t("billing-vat-with-invoice")), ("yes".into(), ctx.t("billing-vat-with-payment"))]
}

/// `21`, or `2027-01-01: 23` for a rate with a start.
fn rate_line((from, rate): &(DateTime, String)) -> String {
    match from.0 {
        Timestamp(..=0) => rate.clone(),
        at if at.0 % DAY_MS == 0 => format!("{}: {rate}", at.date()),
        at => format!("{at}: {rate}"),
    }
}

/// The rates in their order. The registry checks each rate itself.
fn parse_rates(
    ctx: &RequestContext,
    lines: &[String],
    page: &Page,
) -> Result<Vec<(DateTime, String)>, PageError> {
    let mut rates = BTreeMap::new();
    for line in lines {
        let error = |id: &str| page.error_at("rate", ctx.t_args(id, &[("line", line.as_str().into())]));
        let (from, rate) = match line.rsplit_once(':') {
            Some((date, rate)) => {
                (ctx.texts.parse_time(date.trim()).ok_or_else(|| error("billing-vat-rate-unreadable"))?, rate)
            }
            None => (Timestamp(0), line.as_str()),
        };
        let rate = rate.replace(',', ".").trim_end_matches([' ', '%']).trim().to_owned();
        if rate.is_empty() || !rate.chars().all(|c| c.is_ascii_digit() || c == '.') {
            return Err(error("billing-vat-rate-unreadable"));
        }
        if rates.insert(from, rate).is_some() {
            return Err(error("billing-vat-rate-twice"));
        }
    }
    Ok(rates.into_iter().map(|(from, rate)| (DateTime(from), rate)).collect())
}

async fn load(ctx: &RequestContext) -> Result<SetSeller, PageError> {
    Ok(ShowSeller {}.run(&ctx.operation_context()?).await?.unwrap_or_default())
}

/// The currencies in use, and the one whose bank account and approval threshold the form has.
fn currencies(
    ctx: &RequestContext,
    seller: &SetSeller,
) -> Result<(BTreeSet<Currency>, Option<Currency>), PageError> {
    let mut all: BTreeSet<_> = billing::receivables(&ctx.view)?.iter().map(|one| one.currency).collect();
    all.extend(registry::tld::all(&ctx.view)?.into_iter().flat_map(|(_, tld)| tld.policy.currencies));
    all.extend(
        seller.bank_accounts.iter().flatten().filter_map(|account| Currency::parse(&account.currency)),
    );
    let chosen =
        Currency::parse(ctx.query.get("in")).filter(|wanted| all.contains(wanted)).or(all.first().copied());
    Ok((all, chosen))
}

fn stored_fields(ctx: &RequestContext, seller: &SetSeller, chosen: Option<Currency>) -> Vec<Field> {
    let mut fields = [SellerForm::fields(ctx, seller), TermsForm::fields(ctx, seller)].concat();
    if let Some(currency) = chosen {
        let account =
            seller.bank_accounts.iter().flatten().find(|account| account.currency == currency.as_str());
        let threshold = seller.alone.iter().find_map(|text| text.strip_suffix(currency.as_str()));
        let title = ctx.t_args("billing-payments-in", &[("currency", currency.to_string().into())]);
        fields.push(Field::heading(title));
        fields.extend(BankForm::fields(ctx, account, threshold.map(str::trim)));
    }
    fields
}

fn page(ctx: &RequestContext, seller: &SetSeller) -> Result<Page, PageError> {
    let mut page = Page::new("balances", ctx.t("billing-seller"))
        .breadcrumb("/balances", ctx.t("menu-balances"))
        .subtitle(ctx.t("billing-seller-lede"));

    let (all, chosen) = currencies(ctx, seller)?;
    let fields = forms::edit::fields(ctx, stored_fields(ctx, seller, chosen));

    if all.len() > 1 {
        let tab = |one: &Currency| Tab {
            href: format!("/seller?in={one}"),
            text: one.to_string(),
            is_current: Some(*one) == chosen,
        };
        page.tabs = (ctx.t("currency"), all.iter().map(tab).collect());
    }

    let action = chosen.map_or("/seller".into(), |currency| format!("/seller?in={currency}"));
    Ok(page.form(Form::new(action, fields, ctx.t("billing-review")).back(ctx, "/balances")))
}

pub async fn edit(ctx: RequestContext) -> PageResult {
    Ok(page(&ctx, &load(&ctx).await?)?.into())
}

pub async fn update(mut ctx: RequestContext) -> PageResult {
    let old = load(&ctx).await?;
    let chosen = currencies(&ctx, &old)?.1;
    let stored = stored_fields(&ctx, &old, chosen);
    let has_edits = forms::edit::keep_edits(&mut ctx, &stored)?;
    let page = page(&ctx, &old)?;
    if !has_edits {
        return forms::edit::unchanged(&ctx, page);
    }

    let terms = TermsForm::parse(&ctx).or_show(&page)?;
    let input = SellerForm::parse(&ctx).or_show(&page)?;
    let rates = match &input.rate {
        Some(lines) => parse_rates(&ctx, lines, &page)?,
        None => old.rates,
    };

    // The form holds one currency's account, so the others are kept from the stored seller.
    let SetSeller { mut alone, mut bank_accounts, .. } = old;
    let BankForm { number, bic, bank, threshold } = BankForm::parse(&ctx)?;
    if let Some(currency) = chosen.filter(|_| number.is_some() || bic.is_some() || bank.is_some()) {
        let accounts = bank_accounts.get_or_insert_default();
        let position = accounts.iter().position(|account| account.currency == currency.as_str());
        let stored = position.map(|at| &accounts[at]);
        let number = number.unwrap_or_else(|| Some(stored?.number.clone()));
        if number.is_none() && (matches!(bic, Some(Some(_))) || matches!(bank, Some(Some(_)))) {
            return Err(page.error_at("number", ctx.t("input-required")));
        }
        let account = number.map(|number| BankAccountView {
            currency: currency.to_string(),
            number,
            bic: bic.unwrap_or_else(|| stored?.bic.clone()),
            bank: bank.unwrap_or_else(|| stored?.bank.clone()),
        });
        let replaced = position.map_or(accounts.len()..accounts.len(), |at| at..at + 1);
        accounts.splice(replaced, account);
    }
    if let Some((currency, threshold)) = chosen.zip(threshold) {
        alone.retain(|text| !text.ends_with(currency.as_str()));
        if threshold.is_some() {
            let units = ctx.form.amount("threshold", currency);
            let units = units.ok_or_else(|| page.error_at("threshold", ctx.t("amount-unreadable")))?;
            alone.push(Money { units, currency }.to_string());
        }
    }

    let code = |text: String| text.replace(' ', "").to_ascii_uppercase();
    let seller = SetSeller {
        name: input.name.unwrap_or(old.name),
        street: input.street.unwrap_or(old.street),
        postal_code: input.postal_code.unwrap_or(old.postal_code),
        city: input.city.unwrap_or(old.city),
        country: code(input.country.unwrap_or(old.country)),
        vat_id: input.vat_id.map_or(old.vat_id, |id| id.map(code)),
        company_id: input.company_id.unwrap_or(old.company_id),
        rates,
        alone,
        invoice_day: terms.invoice_day.unwrap_or(old.invoice_day),
        vat_at_payment: input.vat_at_payment.map_or(old.vat_at_payment, |word| word == "yes"),
        payment_days: terms.payment_days.unwrap_or(old.payment_days),
        currency: input.currency.unwrap_or(old.currency).map(code),
        bank_accounts,
        based_on: None,
    };

    let dialog = Dialog::new(ctx.t("billing-seller"), ctx.t("confirm-seller"), "/seller");
    preview::propose(&ctx, seller, dialog, Some(page)).await
}

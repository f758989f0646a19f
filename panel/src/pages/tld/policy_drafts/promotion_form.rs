//! The form for a new promotion. It begins with the values of the last one.

use super::{
    editor::DraftEditor,
    period_form::{PeriodForm, page, period},
};
use crate::{
    components::Page,
    forms::{FieldType, Invalid, Number, Optional, OrShow, Parsed, Text, Words, form},
    page_error::PageError,
    page_response::PageResult,
    request_context::{Params, RequestContext},
};
use registry::{
    billing::{Discount, PriceScope, Promotion, STANDARD},
    engine::event::BillableService,
};

const SERVICES: [(&str, BillableService); 4] = [
    ("create", BillableService::Create),
    ("renew", BillableService::Renew),
    ("transfer", BillableService::Transfer),
    ("restore", BillableService::Restore),
];

form! {
    struct PromotionForm(ctx, service: &str, percent: u8, years: u8, classes: &str, group: &str) {
        name: Text = "promotion-name" => hint("promotion-name-hint").required(),
        on: Text = "promotion-on" => initial(service).select_words("price-{}", SERVICES.map(|(word, _)| word)),
        percent: Percent = "promotion-percent" => initial(percent).hint("promotion-percent-hint").required(),
        years: Optional<Number<u8>> = "promotion-years" => initial(years).hint("promotion-years-hint"),
        classes: Words = "price-class" => initial(classes),
        group: Optional = "promotion-group" => initial(group).hint("promotion-group-hint"),
        limit: Optional<Number<u32>> = "promotion-limit" => hint("promotion-limit-hint"),
    }
}

/// From 1 to 100, with or without its sign.
enum Percent {}

impl FieldType for Percent {
    type Value = u8;

    fn parse(form: &Params, name: &str) -> Parsed<u8> {
        let number = form.get(name).trim_end_matches('%').trim().parse().ok();
        number.filter(|percent| (1..=100).contains(percent)).ok_or(Invalid("percent-unreadable"))
    }
}

fn promotion_page(ctx: &RequestContext, base: &DraftEditor) -> Page {
    let last = base.policy.promotion.last();
    let service = last.and_then(|last| SERVICES.iter().find(|(_, service)| last.on.contains(service)));
    let service = service.map_or("create", |(word, _)| word);
    let percent = match last.map(|last| &last.discount) {
        Some(Discount::Percent(percent)) => *percent,
        _ => 10,
    };
    let years = last.map_or(1, |last| last.years);
    let classes = last.map_or_else(|| STANDARD.to_owned(), |last| last.classes.join(" "));
    let mut scopes = last.into_iter().flat_map(|last| &last.whom);
    let group =
        scopes.find_map(|scope| if let PriceScope::Group(group) = scope { Some(&**group) } else { None });

    let fields = PromotionForm::fields(ctx, service, percent, years, &classes, group.unwrap_or_default());
    page(ctx, base, "promotion", fields)
}

pub fn promotion_form(ctx: &RequestContext) -> Result<Page, PageError> {
    Ok(promotion_page(ctx, &DraftEditor::from_request(ctx)?))
}

pub async fn add_promotion(ctx: RequestContext) -> PageResult {
    let base = DraftEditor::from_request(&ctx)?;
    let page = promotion_page(&ctx, &base);
    let PeriodForm { from, until } = period(&ctx, &page)?;
    let input = PromotionForm::parse(&ctx).or_show(&page)?;
    let service = SERVICES.iter().find(|(word, _)| *word == input.on);
    let classes: Vec<Box<str>> = input.classes.into_iter().map(Into::into).collect();

    let mut policy = base.policy.clone();
    policy.promotion.push(Promotion {
        name: input.name.into(),
        from,
        until,
        on: vec![service.map_or(BillableService::Create, |(_, service)| *service)],
        discount: Discount::Percent(input.percent),
        years: input.years.unwrap_or(1),
        classes: if classes.is_empty() { vec![STANDARD.into()] } else { classes },
        whom: input.group.map(|group| PriceScope::Group(group.into())).into_iter().collect(),
        limit: input.limit,
        limit_each: None,
    });
    base.save(&ctx, &policy, page).await
}

//! Forms for promotions and launch phases. A new one can begin as a copy of an earlier one.

use super::save::Base;
use crate::{
    ask::Ask,
    part::{Act, Field, Form, Kind, Page},
    plan,
    reply::{Answer, Reply},
};
use registry::{
    Timestamp,
    event::Service,
    money::{Discount, Phase, Promotion, STANDARD, Whom},
};

const DAY_MS: i64 = 86_400_000;
const MONTH_DAYS: i64 = 30;
const SERVICES: [(&str, Service); 4] = [
    ("create", Service::Create),
    ("renew", Service::Renew),
    ("transfer", Service::Transfer),
    ("restore", Service::Restore),
];
/// Phases that RFC 8334 names.
const PHASES: [&str; 5] = ["sunrise", "landrush", "claims", "limited", "custom"];

fn typed(ask: &Ask, name: &'static str, id: &str, usual: impl Into<String>) -> Field {
    let value = if ask.form.has(name) { ask.form.get(name).to_owned() } else { usual.into() };
    Field::new(name, ask.say(id), value)
}

/// A first and a last day, a month apart.
fn days(ask: &Ask) -> [Field; 2] {
    let day = |days: i64| Timestamp((ask.at().0.div_euclid(DAY_MS) + days) * DAY_MS).date();
    [("from", "first-day", 1), ("until", "end-day", 1 + MONTH_DAYS)].map(|(name, id, after)| {
        typed(ask, name, id, day(after))
            .kind(Kind::Input("date"))
            .hint(ask.say(&format!("{id}-hint")))
            .required()
    })
}

fn page(ask: &Ask, base: &Base, word: &str, mut fields: Vec<Field>) -> Page {
    fields.extend(base.fields(ask));
    let zone = super::zones::path(&base.zone);
    let form = Form {
        action: format!("{zone}/{word}"),
        fields,
        button: ask.say("see-changes"),
        hint: ask.say("nothing-changes-yet"),
        back: Some(Act::new(zone.clone(), ask.say("back"))),
        ..Form::default()
    };
    Page::new("zones", ask.tell(&format!("new-{word}-title"), &[("zone", base.zone.to_string().into())]))
        .below("/zones", ask.say("menu-zones"))
        .below(zone, format!(".{}", base.zone))
        .lede(ask.say(&format!("new-{word}-lede")))
        .block(plan::form_sheet(form))
}

fn promotion_page(ask: &Ask, base: &Base) -> Page {
    let last = base.policy.promotion.last();
    let percent = match last.map(|last| &last.discount) {
        Some(Discount::Percent(percent)) => percent.to_string(),
        _ => "10".into(),
    };
    let service = last.and_then(|last| SERVICES.iter().find(|(_, service)| last.on.contains(service)));
    let services = SERVICES.map(|(word, _)| (word.to_owned(), ask.say(&format!("price-{word}"))));
    let group = last.and_then(|last| {
        last.whom
            .iter()
            .find_map(|whom| if let Whom::Group(group) = whom { Some(group.to_string()) } else { None })
    });
    let classes = last.map_or_else(|| STANDARD.to_owned(), |last| last.classes.join(" "));
    let [from, until] = days(ask);
    let fields = vec![
        typed(ask, "name", "promotion-name", "").hint(ask.say("promotion-name-hint")).required(),
        typed(ask, "on", "promotion-on", service.map_or("create", |(word, _)| word))
            .kind(Kind::Choice(services.into())),
        from,
        until,
        typed(ask, "percent", "promotion-percent", percent)
            .hint(ask.say("promotion-percent-hint"))
            .required(),
        typed(ask, "years", "promotion-years", last.map_or(1, |last| last.years).to_string())
            .hint(ask.say("promotion-years-hint")),
        typed(ask, "classes", "price-class", classes),
        typed(ask, "group", "promotion-group", group.unwrap_or_default())
            .hint(ask.say("promotion-group-hint")),
        typed(ask, "limit", "promotion-limit", "").hint(ask.say("promotion-limit-hint")),
    ];
    page(ask, base, "promotion", fields)
}

pub async fn promotion(ask: Ask) -> Answer {
    let base = Base::of(&ask)?;
    Ok(promotion_page(&ask, &base).into())
}

fn read_days(ask: &Ask) -> Option<(Timestamp, Timestamp)> {
    let day = |name| Timestamp::parse(ask.form.get(name));
    day("from").zip(day("until")).filter(|(from, until)| from < until)
}

pub async fn add_promotion(ask: Ask) -> Answer {
    let base = Base::of(&ask)?;
    let page = promotion_page(&ask, &base);
    let Some((from, until)) = read_days(&ask) else {
        return Ok(Reply::mistake(page, ask.say("days-unreadable")));
    };
    let percent =
        ask.form.get("percent").trim_end_matches('%').trim().parse().ok().filter(|p| (1..=100).contains(p));
    let Some(percent) = percent else { return Ok(Reply::mistake(page, ask.say("percent-unreadable"))) };
    let on =
        SERVICES.iter().find(|(word, _)| *word == ask.form.get("on")).map_or(Service::Create, |(_, s)| *s);
    let (years, limit) =
        match (ask.number("years", "promotion-years"), ask.number("limit", "promotion-limit")) {
            (Ok(years), Ok(limit)) => (years.unwrap_or(1), limit),
            (Err(why), _) | (_, Err(why)) => return Ok(Reply::mistake(page, why)),
        };
    let classes = ask.form.words("classes").into_iter().map(Into::into).collect::<Vec<Box<str>>>();
    let mut policy = base.policy.clone();
    policy.promotion.push(Promotion {
        name: ask.form.get("name").into(),
        from,
        until,
        on: vec![on],
        discount: Discount::Percent(percent),
        years,
        classes: if classes.is_empty() { vec![STANDARD.into()] } else { classes },
        whom: ask.form.filled("group").map(|group| Whom::Group(group.into())).into_iter().collect(),
        limit,
        limit_each: None,
    });
    base.save(&ask, &policy, page).await
}

fn phase_page(ask: &Ask, base: &Base) -> Page {
    let choice = PHASES.map(|word| (word.to_owned(), ask.say(&format!("phase-{word}"))));
    let [from, until] = days(ask);
    let kind = typed(ask, "phase", "phase", "landrush").kind(Kind::Choice(choice.into()));
    page(ask, base, "phase", vec![kind, from, until])
}

pub async fn phase(ask: Ask) -> Answer {
    let base = Base::of(&ask)?;
    Ok(phase_page(&ask, &base).into())
}

pub async fn add_phase(ask: Ask) -> Answer {
    let base = Base::of(&ask)?;
    let page = phase_page(&ask, &base);
    let Some((from, until)) = read_days(&ask) else {
        return Ok(Reply::mistake(page, ask.say("days-unreadable")));
    };
    let mut policy = base.policy.clone();
    policy.phases.push(Phase { phase: ask.form.get("phase").into(), from, until });
    policy.phases.sort_by_key(|phase| phase.from);
    base.save(&ask, &policy, page).await
}

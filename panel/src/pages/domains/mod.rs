//! Domains: the list, the page of one domain, and everything that can be done with them.

mod acts;
mod filter;
mod life;
mod many;
mod money;
mod new;
mod show;

pub use acts::{act, form};
pub use filter::read as filter;
pub use many::{act as act_on_many, form as many};
pub use new::{new, register};
pub use show::{history, history_table, show, who};

use crate::{
    ask::Ask,
    export,
    part::{Act, Bit, Block, Cell, Column, Form, Search, Shape, Sheet, Tab, Table, Tone},
    part::{Line, Note, Page},
    problem::Problem,
    refuse,
    reply::Answer,
    routes::may_see,
    server::escaped,
    text::count,
};
use registry::{
    Stop, registrar, tld, usage,
    view::{self, DomainFilter, DomainItem, DomainPage, domains},
};

/// The form for the chosen rows of the list.
const CHOSEN: &str = "chosen";
/// Names on a page.
const ROWS: usize = 50;
/// Names that a page counts itself.
const COUNTED: usize = 1000;
/// Names that an export reads at a time.
const EXPORT_STEP: usize = 1000;
/// Either hold takes a domain out of the zone.
const ON_HOLD: &str = "status:clientHold,serverHold";
/// Lists that people often need: their filters, and the ids of their names.
const STAFF_LISTS: &[(&str, &str)] = &[
    ("", "list-all"),
    ("expires<30d", "list-expiring"),
    (ON_HOLD, "list-held"),
    ("status:serverUpdateProhibited", "list-locked"),
    ("status:redemptionPeriod", "list-restorable"),
];
const PORTAL_LISTS: &[(&str, &str)] = &[
    ("", "list-all"),
    ("expires<30d", "list-expiring"),
    ("status:inactive", "list-unused"),
    (ON_HOLD, "list-held"),
    ("status:redemptionPeriod", "list-restorable"),
];

/// The path of a domain's page.
pub fn path(name: &str) -> String {
    format!("/domains/{name}")
}

/// A name as people write it, with letters of their language.
pub fn unicode(name: &registry::DomainName) -> String {
    view::unicode(name).unwrap_or_else(|| name.to_string())
}

/// The most important of a domain's statuses, in a word.
pub fn state(ask: &Ask, statuses: &[&str]) -> Bit {
    let has = |word: &str| statuses.contains(&word);
    let (tone, shape, id) = match () {
        () if has("pendingRestore") => (Tone::Warn, Shape::Triangle, "state-restoring"),
        () if has("redemptionPeriod") => (Tone::Warn, Shape::Half, "state-restorable"),
        () if has("pendingDelete") => (Tone::Bad, Shape::Square, "state-leaving"),
        () if has("serverHold") || has("clientHold") => (Tone::Idle, Shape::Square, "state-hold"),
        () if has("pendingTransfer") => (Tone::Warn, Shape::Half, "state-moving"),
        () if has("inactive") => (Tone::Idle, Shape::Ring, "state-inactive"),
        () => (Tone::Ok, Shape::Dot, "state-registered"),
    };
    Bit::State(tone, shape, ask.say(id))
}

/// The requested filter, limited to the person's own registrar.
fn own_filter(ask: &Ask, text: &str) -> Result<DomainFilter, Problem> {
    let asked = filter(text, ask.site.state.now());
    Ok(match ask.registrar() {
        Some(id) => DomainFilter { registrar: Some(registrar::handle_of(&ask.view, id)?), ..asked },
        None => asked,
    })
}

pub async fn list(ask: Ask) -> Answer {
    let text = ask.query.get("q").to_owned();
    let filter = own_filter(&ask, &text)?;
    if ask.query.get("as") == "csv" {
        return export(ask, text, filter).await;
    }
    let after = ask.query.filled("from");
    let found = match domains(&ask.view, &ask.site.kept, &filter, after.as_deref(), ROWS) {
        Ok(found) => Ok(found),
        Err(Stop::Refused(refusal)) => Err(refusal),
        Err(stop) => return Err(stop.into()),
    };
    let here = |more: &str| format!("/domains?q={}{more}", escaped(&text));
    let search = Search {
        action: "/domains".into(),
        swap: "names",
        label: ask.say("domains-filter"),
        value: text.clone(),
        hint: ask.say("domains-filter-hint").into(),
        button: ask.say("find"),
    };
    let mut sheet = Sheet::plain().part(search);
    match found {
        Ok(DomainPage { domains, next }) => {
            let caption = ask.tell("domains-caption", &[("n", (domains.len() as u64).into())]);
            if domains.is_empty() {
                let empty =
                    if text.is_empty() && after.is_none() { "domains-none" } else { "domains-none-found" };
                sheet = sheet.part(Line::from(ask.say(empty)));
            } else {
                sheet = sheet.part(table(&ask, caption, &domains));
                if may_see(&ask, "/bulk") {
                    let button = ask.say("many-chosen");
                    let form =
                        Form { id: CHOSEN, action: "/bulk".into(), asks: true, button, ..Form::default() };
                    sheet = sheet.part(form);
                }
            }
            sheet = sheet.foot(ask.tell("domains-shown", &[("n", (domains.len() as u64).into())]));
            if let Some(next) = next {
                let to = here(&format!("&from={}", escaped(&next)));
                sheet =
                    sheet.foot(Bit::Link { href: to, text: ask.tell("next-from", &[("name", next.into())]) });
            }
        }
        Err(refusal) => {
            let note = Note::new(Tone::Warn, refuse::sentence(ask.texts, &refusal));
            sheet = sheet.part(note.line);
        }
    }
    let mut page = Page::new("domains", ask.say("menu-domains"))
        .act(Act::new(here("&as=csv"), ask.say("export")).icon("down"));
    if may_see(&ask, "/bulk") {
        page = page.act(Act::new("/bulk", ask.say("many-open")).icon("checks"));
    }
    if may_see(&ask, "/domains/new") {
        page = page.act(Act::new("/domains/new", ask.say("register-names")).icon("plus").first());
    }
    let tab = |(filter, id): &(&str, &str)| Tab {
        href: format!("/domains?q={}", escaped(filter)),
        text: ask.say(id),
        is_here: text == *filter,
    };
    let lists = if ask.is_staff() { STAFF_LISTS } else { PORTAL_LISTS };
    page.tabs = (ask.say("lists"), lists.iter().map(tab).collect());
    Ok(page.block(Block::Swapped("names", vec![sheet.into()])).into())
}

fn table(ask: &Ask, caption: String, domains: &[DomainItem]) -> Table {
    let staff = ask.is_staff();
    let chooses = may_see(ask, "/bulk");
    let mut columns = vec![
        Column::key(ask.say("name")).sorted(),
        Column::new(ask.say("life-cycle")).second(),
        Column::number(ask.say("expiry")),
        Column::new(ask.say("time-to-expiry")).third().untitled(),
    ];
    if staff {
        columns.push(Column::new(ask.say("registrar")).second());
    }
    if chooses {
        columns.insert(0, Column::new(ask.say("choose")).untitled());
    }
    let now = ask.site.state.now();
    let row = |item: &DomainItem| {
        let state = state(ask, &item.statuses);
        let sub =
            if staff { Line::from(state.clone()).and(item.registrar.as_str()) } else { state.clone().into() };
        let mut cells = vec![
            Cell::from(Bit::name(path(item.name.as_str()), unicode(&item.name))).sub(sub),
            state.into(),
            item.expiry.date().into(),
            Bit::Mute(ask.texts.distance(now, item.expiry)).into(),
        ];
        if staff {
            cells.push(item.registrar.as_str().into());
        }
        if chooses {
            let value = item.name.to_string();
            cells.insert(0, Bit::Pick { form: CHOSEN, name: "pick", value, is_chosen: false }.into());
        }
        cells
    };
    Table::new(caption, columns).with(domains.iter().map(row))
}

/// Sends every name that matches the filter.
async fn export(ask: Ask, text: String, filter: DomainFilter) -> Answer {
    export::stream(
        ask,
        "domains",
        &text,
        &["name", "registrar", "statuses", "created", "expiry"],
        move |ask, rows| {
            let mut from = None;
            loop {
                let DomainPage { domains, next } =
                    domains(&ask.view, &ask.site.kept, &filter, from.as_deref(), EXPORT_STEP)?;
                for item in domains {
                    let statuses = item.statuses.join(" ");
                    let (created, expiry) = (item.created.to_string(), item.expiry.to_string());
                    let row = [item.name.to_string(), item.registrar, statuses, created, expiry];
                    if !rows.add(row.map(Into::into).to_vec()) {
                        return Ok(());
                    }
                }
                from = next;
                if from.is_none() {
                    return Ok(());
                }
            }
        },
    )
    .await
}

/// How many names match a filter. Few are counted. For many there is a sum for each registrar and each zone, which is a
/// minute old.
pub fn counted(ask: &Ask, filter: &DomainFilter) -> Result<String, Problem> {
    let of = match (&filter.registrar, &filter.zone) {
        (None, None) => Some(None),
        (Some(handle), None) => registrar::by_handle(&ask.view, handle)?.map(|(id, _)| Some(id)),
        (None, Some(zone)) => match registry::DomainName::parse(zone) {
            Ok(zone) => tld::by_name(&ask.view, &zone)?.map(|tld| Some(tld.id)),
            Err(_) => None,
        },
        (Some(_), Some(_)) => None,
    };
    let sum = of.map_or(Ok(None), |of| usage::names(&ask.view, of))?;
    if let Some(many) = sum.filter(|sum| *sum > COUNTED as u64) {
        return Ok(count(many));
    }
    Ok(match (view::count_few(&ask.view, &ask.site.kept, filter, COUNTED)?, sum) {
        ((all, true), _) | (_, Some(all)) => count(all),
        ((some, false), None) => ask.tell("at-least", &[("n", count(some).into())]),
    })
}

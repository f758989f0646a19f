//! Zones and their rules. `drafts` has the forms that change them.

use super::{
    domains::{self, history_table},
    prices,
};
use crate::{
    ask::Ask,
    part::{Act, Bit, Block, Cell, Column, Figure, Page, Part, Sheet, Table, Todo},
    part::{Line, Shape, Tone},
    problem::Problem,
    reply::Answer,
};
use registry::{
    DomainName,
    history::{ObjectKind, history},
    tables::ZONE,
    tld::{self, KEYS, Policy, Tld},
    view::DomainFilter,
};
use storage::Read;

pub fn path(zone: &DomainName) -> String {
    format!("/zones/{zone}")
}

pub fn find(ask: &Ask) -> Result<(DomainName, Tld), Problem> {
    let name = DomainName::parse(ask.path.get("zone")).map_err(|_| Problem::Missing)?;
    let tld = tld::by_name(&ask.view, &name)?.ok_or(Problem::Missing)?;
    Ok((name, tld))
}

pub async fn list(ask: Ask) -> Answer {
    let columns = vec![
        Column::key(ask.say("zone")),
        Column::number(ask.say("names")),
        Column::new(ask.say("at-expiry")).second(),
        Column::new(ask.say("since-when")).second(),
    ];
    let row = |(name, tld): &(DomainName, Tld)| {
        let filter = DomainFilter { zone: Some(name.to_string()), ..own(&ask)? };
        let renews = matches!(tld.policy.at_expiry, tld::AtExpiry::Renew);
        Ok::<_, Problem>(vec![
            Cell::from(Bit::name(path(name), format!(".{name}"))),
            domains::counted(&ask, &filter)?.into(),
            ask.say(if renews { "expiry-renews" } else { "expiry-holds" }).into(),
            ask.texts.day(tld.created).into(),
        ])
    };
    let rows = tld::all(&ask.view)?.iter().map(row).collect::<Result<Vec<_>, _>>()?;
    let title = ask.say("menu-zones");
    let sheet = Sheet::plain().part(Table::new(title.clone(), columns).with(rows));
    Ok(Page::new("zones", title).block(sheet).into())
}

/// A registrar counts its own names.
fn own(ask: &Ask) -> Result<DomainFilter, Problem> {
    let registrar = ask.registrar().map(|id| registry::registrar::handle_of(&ask.view, id)).transpose()?;
    Ok(DomainFilter { registrar, ..DomainFilter::default() })
}

/// Keys of a policy that only staff may read. They name registrars and their deals, or show how to avoid a check.
const CONFIDENTIAL: [&str; 4] = ["price", "promotion", "registrars", "risk"];

pub async fn show(ask: Ask) -> Answer {
    let (name, tld) = find(&ask)?;
    let mut page = Page::new("zones", format!(".{name}")).below("/zones", ask.say("menu-zones"));
    if crate::routes::may_see(&ask, "/zones/{zone}/rules") {
        let act = |word: &str, id: &str| Act::new(format!("{}/{word}", path(&name)), ask.say(id));
        page = page
            .act(act("prices", "change-prices").icon("tag"))
            .act(act("promotion", "draft-add-promotion").icon("percent"))
            .act(act("phase", "draft-add-phase").icon("clock"))
            .act(act("rules", "change-rules").icon("gear"));
    }
    let filter = DomainFilter { zone: Some(name.to_string()), ..own(&ask)? };
    page = page.block(Block::Figures(vec![
        Figure::new(ask.say("names"), domains::counted(&ask, &filter)?, ask.say("names-text")),
        Figure::new(ask.say("since-when"), ask.texts.day(tld.created), ask.say("zone-since-text")),
    ]));
    let columns = vec![
        Column::key(ask.say("rule")),
        Column::new(ask.say("value")),
        Column::new(ask.say("meaning")).second(),
    ];
    let remark = |key: &str| KEYS.iter().find(|known| known.name == key).map_or("", |known| known.remark);
    let row = |(key, value): (&'static str, String)| {
        let remark = remark(key).trim();
        vec![
            Cell::from(Bit::Code(key.to_owned())).sub(remark),
            Bit::Strong(value).into(),
            Bit::Mute(remark.into()).into(),
        ]
    };
    let visible =
        tld.policy.pairs().into_iter().filter(|(key, _)| ask.is_staff() || !CONFIDENTIAL.contains(key));
    let all = Table::new(ask.say("all-rules"), columns).with(visible.map(row));
    let all = Sheet::new("rules", ask.say("all-rules")).part(all);
    let prices = prices::sheet(&ask, &name, &tld.policy)?.map(|sheet| sheet.title(ask.say("menu-prices")));
    let mut right = vec![
        Sheet::new("short", ask.say("rules-in-short")).part(Part::Rules(in_short(&ask, &tld.policy))).into(),
    ];
    right.extend(phases(&ask, &tld.policy).map(Block::Sheet));
    if ask.is_staff() {
        right.push(
            Sheet::new("published", ask.say("zone-dns")).part(publication(&ask, &name, &tld.policy)?).into(),
        );
        let past = history(&ask.view, ObjectKind::Tld, name.as_str(), None, 8)?;
        right.push(Sheet::new("history", ask.say("history")).part(history_table(&ask, &past.entries)).into());
    }
    Ok(page
        .block(Block::Columns("aside", prices.into_iter().chain([all]).map(Block::Sheet).collect(), right))
        .into())
}

/// Launch phases that are not over, the next one first.
fn phases(ask: &Ask, policy: &Policy) -> Option<Sheet> {
    let phase = |phase: &registry::money::Phase| {
        let id = format!("phase-{}", phase.phase);
        let name = ask.texts.find(&id, &[]).unwrap_or_else(|| phase.phase.to_string());
        (phase.from, phase.until, name)
    };
    let all = policy.phases.iter().map(phase);
    let mut all: Vec<_> = all.filter(|(_, until, _)| *until > ask.at()).collect();
    all.sort();
    let item = |(from, until, name): (registry::Timestamp, registry::Timestamp, String)| {
        let runs = from <= ask.at();
        let (tone, shape) = if runs { (Tone::Ok, Shape::Half) } else { (Tone::Plain, Shape::Ring) };
        let args = [("from", ask.texts.day(from).into()), ("until", ask.texts.day(until).into())];
        Todo { tone, shape, title: name.into(), text: ask.tell("from-until", &args), when: Line::default() }
    };
    let items: Vec<Todo> = all.into_iter().map(item).collect();
    (!items.is_empty()).then(|| Sheet::new("phases", ask.say("phases-title")).part(Part::Todo(items)))
}

/// Whether the newest names are in the DNS.
pub fn publication(ask: &Ask, name: &DomainName, policy: &Policy) -> Result<Line, Problem> {
    Ok(match ask.view.get(&ZONE, name)? {
        Some(zone) if zone.is_stopped() => Bit::warning(ask.say("zone-stopped")).into(),
        Some(registry::zone::Zone { serial: Some(serial), at, .. }) => {
            let args = [("serial", serial.to_string().into()), ("date", ask.texts.minute(at).into())];
            Line::from(Bit::fine(ask.say("zone-published"))).and(Bit::Mute(ask.tell("zone-serial", &args)))
        }
        _ if policy.dns.servers.is_empty() => Bit::Mute(ask.say("zone-no-servers")).into(),
        _ => Bit::Mute(ask.say("zone-begins")).into(),
    })
}

/// The rules that registrars ask about most often.
fn in_short(ask: &Ask, policy: &Policy) -> Vec<(String, String)> {
    let (least, most) = policy.create_years;
    let days = |days: u16| i64::from(days).into();
    let renews = matches!(policy.at_expiry, tld::AtExpiry::Renew);
    let expiry = match renews {
        true => ask.tell("brief-expiry-renew", &[("days", days(policy.auto_renew_grace_days))]),
        false => ask.tell("brief-expiry-hold", &[("days", days(policy.expired_hold_days))]),
    };
    let create = [
        ("least", i64::from(least).into()),
        ("most", i64::from(most).into()),
        ("days", days(policy.add_grace_days)),
    ];
    let delete = [("days", days(policy.redemption_days)), ("wait", days(policy.pending_delete_days))];
    [
        ("brief-register", ask.tell("brief-register-text", &create)),
        ("brief-expiry", expiry),
        ("brief-transfer", ask.tell("brief-transfer-text", &[("days", days(policy.transfer_pending_days))])),
        ("brief-delete", ask.tell("brief-delete-text", &delete)),
    ]
    .map(|(title, text)| (ask.say(title), text))
    .into()
}

//! Registers one or many names in steps: availability and prices, details, plan, result.

use super::{acts, path, unicode};
use crate::{
    ask::Ask,
    batch::{self, Batch},
    part::{
        Bit, Block, Cell, Column, Field, Form, Kind, Line, Note, Page, Part, Row, Shape, Sheet, Table, Tone,
    },
    plan::{self, Proposal},
    problem::Problem,
    refuse,
    reply::{Answer, Reply},
    text::grouped,
};
use registry::{
    Refusal, Stop, Verb,
    authinfo::{NewAuthInfo, Strength},
    contact::ContactRole,
    domain::{DomainCreate, Period, SecDns, Unit, check},
    money::{Currency, Money, STANDARD, ask as price},
    tld::{self, DataModel},
    view,
};

const FORM: &str = "register";
const ROLES: [(ContactRole, &str); 3] =
    [(ContactRole::Admin, "admin"), (ContactRole::Tech, "tech"), (ContactRole::Billing, "billing")];

pub async fn new(ask: Ask) -> Answer {
    let names = match crate::pasted::names(&ask, ask.query.get("names")) {
        Ok(words) => wanted(&ask, words.into_iter().chain(ask.query.filled("name")).collect())?,
        Err(why) => Err(why),
    };
    let page = match names {
        Ok(names) => page(&ask, &names, None)?,
        Err(why) if !ask.query.get("names").is_empty() => page(&ask, &[], Some(Note::new(Tone::Bad, why)))?,
        Err(_) => page(&ask, &[], None)?,
    };
    Ok(page.into())
}

/// The names that were typed. A word without an ending is tried in every zone.
fn wanted(ask: &Ask, words: Vec<String>) -> Result<Result<Vec<(String, String)>, Line>, Problem> {
    let zones = tld::all(&ask.view)?;
    let mut names = Vec::new();
    for word in words {
        match word.contains('.') {
            true => names.push(word),
            false => names.extend(zones.iter().map(|(zone, _)| format!("{word}.{}", unicode(zone)))),
        }
    }
    Ok(batch::typed(ask, names))
}

/// What a name would cost, and whether it can be had.
struct Offer {
    is_available: bool,
    answer: Line,
    first_year: Option<Money>,
    is_standard: bool,
}

fn offer(ask: &Ask, name: &str) -> Result<Offer, Problem> {
    let by = ask.who()?.person.actor("");
    let not = |answer| Offer { is_available: false, answer, first_year: None, is_standard: true };
    let quiet = |id: &str| Bit::State(Tone::Idle, Shape::Ring, ask.say(id));
    match check::availability(&ask.view, &ask.site.kept, &by, name) {
        Ok(None) => {}
        Ok(Some(Refusal::Exists { .. })) => {
            let own =
                view::name(name).ok().map(|name| registry::domain::settled(&ask.view, &name)).transpose()?;
            let is_own = own.flatten().is_some_and(|domain| Some(domain.sponsor) == ask.registrar());
            return Ok(not(quiet(if is_own { "taken-by-you" } else { "taken" }).into()));
        }
        Ok(Some(refusal)) | Err(Stop::Refused(refusal)) => {
            let state = Bit::State(Tone::Idle, Shape::Square, ask.say("not-available"));
            return Ok(not(Line::from(state).and(Bit::Mute(refuse::sentence(ask.texts, &refusal)))));
        }
        Err(stop) => return Err(stop.into()),
    }
    let asker = price::Asker { registrar: ask.registrar().unwrap_or_default(), currency: None, token: None };
    let one = |command| price::Ask { command, period: None, phase: None };
    let asked = [one(price::Command::Create), one(price::Command::Renew)];
    let prices = price::ask(&ask.view, &asker, name, &asked)?;
    let sum = |at: usize, currency: Currency| {
        let lines = &prices.answers.get(at)?.lines;
        (!lines.is_empty()).then(|| Money { units: lines.iter().map(|line| line.units).sum(), currency })
    };
    let [first_year, renewal] = [0, 1].map(|at| prices.currency.and_then(|currency| sum(at, currency)));
    let later = renewal
        .map(|money| Bit::Mute(ask.tell("renewal-costs", &[("amount", grouped(&money.to_string()).into())])));
    let is_standard = prices.class.as_deref().is_none_or(|class| class == STANDARD);
    let class = prices.class.filter(|_| !is_standard).map(|class| Bit::Tag(Tone::Plain, class));
    let answer = Line::from(Bit::fine(ask.say("available"))).and(class).and(later);
    Ok(Offer { is_available: true, answer, first_year, is_standard })
}

fn page(ask: &Ask, names: &[(String, String)], note: Option<Note>) -> Result<Page, Problem> {
    let typed = names.iter().map(|(name, _)| name.as_str()).collect::<Vec<_>>().join("\n");
    let field = Field::new("names", ask.say("names-to-check"), typed).kind(Kind::Area(3));
    let form = Form {
        action: "/domains/new".into(),
        asks: true,
        fields: vec![field.hint(ask.say("names-to-check-hint")).required()],
        button: ask.say(if names.is_empty() { "check" } else { "check-again" }),
        is_first: names.is_empty(),
        ..Form::default()
    };
    let mut page = Page::new("domains", ask.say("register-names"))
        .below("/domains", ask.say("menu-domains"))
        .lede(ask.say("register-lede"));
    page.blocks.extend(note.map(Block::Note));
    let mut sheet = Sheet::new("names", ask.say("names"))
        .hint(ask.tell("names-at-a-time", &[("n", (batch::NAMES_MAX as u64).into())]))
        .part(Part::Form(form));
    let offers = names.iter().map(|(name, stored)| Ok((name, stored, offer(ask, stored)?)));
    let (free, taken): (Vec<_>, Vec<_>) =
        offers.collect::<Result<Vec<_>, Problem>>()?.into_iter().partition(|(.., offer)| offer.is_available);
    if !names.is_empty() {
        sheet = sheet.part(answers(ask, &free, &taken));
    }
    page = page.block(sheet);
    Ok(if free.is_empty() { page } else { page.block(details(ask)?) })
}

fn answers(ask: &Ask, free: &[(&String, &String, Offer)], taken: &[(&String, &String, Offer)]) -> Table {
    let columns = vec![
        Column::new(ask.say("choose")).untitled(),
        Column::key(ask.say("name")),
        Column::new(ask.say("answer")),
        Column::number(ask.say("first-year")),
    ];
    let mut table = Table::new(ask.say("answer"), columns);
    for (all, id) in [(free, "names-free"), (taken, "names-taken")] {
        if all.is_empty() {
            continue;
        }
        let title = ask.tell(id, &[("n", (all.len() as u64).into())]);
        let head = vec![Cell::default(), Cell::from(Bit::Strong(title)), Cell::default(), Cell::default()];
        table.push(Row::from(head).class("day"));
        for (name, stored, offer) in all {
            let was_chosen = ask.form.all("pick").any(|pick| pick == *stored);
            let is_chosen = if ask.form.has("pick") { was_chosen } else { offer.is_standard };
            let pick = Bit::Pick { form: FORM, name: "pick", value: (*stored).clone(), is_chosen };
            table.push(vec![
                Cell::from(offer.is_available.then_some(pick)),
                Cell::from(Bit::Strong((*name).clone())),
                offer.answer.clone().into(),
                offer.first_year.map(|money| grouped(&money.to_string())).into(),
            ]);
        }
    }
    table
}

/// Whether the registrar's names have contacts in some zone.
fn has_contacts(ask: &Ask) -> Result<bool, Problem> {
    let own = ask.registrar().map(|id| registry::registrar::by_id(&ask.view, id)).transpose()?.flatten();
    let chose = own.is_some_and(|registrar| registrar.maximum_data);
    Ok(tld::all(&ask.view)?.iter().any(|(_, tld)| match tld.policy.data {
        DataModel::Minimum => false,
        DataModel::Maximum => true,
        DataModel::Registrar => chose,
    }))
}

fn details(ask: &Ask) -> Result<Sheet, Problem> {
    let typed = |name: &'static str, id: &str| Field::new(name, ask.say(id), ask.form.get(name));
    let years = (1..=10).map(|n: i64| (n.to_string(), ask.tell("years", &[("n", n.into())]))).collect();
    let mut fields = vec![typed("years", "register-for").kind(Kind::Choice(years))];
    if has_contacts(ask)? {
        fields.push(typed("owner", "owner").hint(ask.say("handle-hint")));
        for (_, role) in ROLES {
            fields.push(typed(role, &format!("contact-{role}")));
        }
    }
    fields.push(typed("servers", "name-servers").kind(Kind::Area(3)).hint(ask.say("name-servers-hint")));
    let form = Form {
        id: FORM,
        action: "/domains/new".into(),
        fields,
        button: ask.say("see-the-plan"),
        is_first: true,
        hint: ask.say("nothing-changes-yet"),
        ..Form::default()
    };
    Ok(Sheet::new("details", ask.say("details")).hint(ask.say("same-for-all")).part(Part::Form(form)))
}

/// The command for one of the names. Zones without contacts get none, so that one form serves all of them.
fn command(ask: &Ask, stored: &str) -> Result<Verb, Problem> {
    let place = view::name(stored).ok().map(|name| tld::place(&ask.view, &name)).transpose()?;
    let zone = match place {
        Some(tld::Place::Registrable { tld, .. }) => Some(tld),
        _ => None,
    };
    let takes_contacts = zone.as_ref().is_none_or(|zone| zone.policy.data != DataModel::Minimum);
    let are_objects = zone.is_none_or(|zone| zone.policy.hosts == tld::HostModel::Objects);
    let contacts = ROLES.into_iter().filter(|_| takes_contacts);
    let contacts = contacts
        .flat_map(|(role, field)| ask.form.words(field).into_iter().map(move |handle| (role, handle)));
    Ok(Verb::DomainCreate(Box::new(DomainCreate {
        name: stored.to_owned(),
        period: ask.form.get("years").parse().ok().map(|number| Period { number, unit: Unit::Year }),
        name_servers: acts::servers(&ask.form.lines("servers"), are_objects),
        registrant: ask.form.filled("owner").filter(|_| takes_contacts),
        contacts: contacts.collect(),
        authinfo: NewAuthInfo { strength: Strength::Empty, stored: None },
        secdns: SecDns::default(),
        sponsor: None,
    })))
}

pub async fn register(ask: Ask) -> Answer {
    let names = match wanted(&ask, ask.form.all("pick").map(str::to_owned).collect())? {
        Ok(names) => names,
        Err(why) => return Ok(Reply::Mend(Box::new(page(&ask, &[], Some(Note::new(Tone::Bad, why)))?))),
    };
    let mut parsed = names.iter().filter_map(|(_, stored)| view::name(stored).ok());
    if let Some(why) = acts::typo(&ask, parsed.all(|name| acts::takes_objects(&ask, &name).unwrap_or(true))) {
        return Ok(Reply::mistake(page(&ask, &names, None)?, why));
    }
    let back =
        format!("/domains/new?names={}", names.iter().map(|(_, name)| &**name).collect::<Vec<_>>().join("+"));
    let button = ask.tell("register-button", &[("n", (names.len() as u64).into())]);
    if let [(name, stored)] = names.as_slice() {
        let proposal = Proposal {
            verb: command(&ask, stored)?,
            reason: String::new(),
            title: ask.tell("register-title", &[("name", name.as_str().into())]),
            button,
            stops: false,
            back,
            done: path(stored),
        };
        let again = page(&ask, &names, None)?;
        return plan::or_form(&ask, proposal, |refusal| {
            let mut page = again;
            page.blocks.insert(0, plan::refused(&ask, refusal).into());
            page
        })
        .await;
    }
    let verbs = names.iter().map(|(name, stored)| Ok((name.clone(), command(&ask, stored)?)));
    let batch = Batch {
        title: ask.tell("register-many-title", &[("n", (names.len() as u64).into())]),
        button,
        reason: String::new(),
        stops: false,
        back: if back.len() > 4000 { "/domains/new".into() } else { back },
        verbs: verbs.collect::<Result<_, Problem>>()?,
        missing: Vec::new(),
    };
    batch::plan(&ask, batch).await
}

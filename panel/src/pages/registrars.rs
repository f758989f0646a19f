//! Registrars: their data, their access, and their suspension.

use super::domains::{self, history_table};
use crate::{
    ask::Ask,
    part::{
        Act, Bit, Block, Cell, Column, Fact, Field, Figure, Form, Kind, Line, Note, Page, Part, Shape, Sheet,
        Table, Tone,
    },
    plan::{self, Proposal},
    problem::Problem,
    reply::{Answer, Reply},
    text::count,
};
use registry::{
    Timestamp, Verb,
    history::{ObjectKind, history},
    password,
    person::{self, Permission},
    registrar::{
        self, Certificate, Profile, Registrar, RegistrarCreate, RegistrarResume, RegistrarSuspend,
        RegistrarUpdate, SESSIONS_DEFAULT,
    },
    verification::RegistrarDistrust,
    view::DomainFilter,
};

pub fn path(handle: &str) -> String {
    format!("/registrars/{handle}")
}

fn state(ask: &Ask, registrar: &Registrar) -> Bit {
    match registrar.suspended {
        Some(_) => Bit::State(Tone::Bad, Shape::Square, ask.say("suspended")),
        None => Bit::fine(ask.say("active")),
    }
}

pub async fn list(ask: Ask) -> Answer {
    let mut all = registrar::all(&ask.view)?;
    all.sort_by_cached_key(|(_, registrar)| registrar::fold(&registrar.handle));
    let columns = vec![
        Column::key(ask.say("registrar")),
        Column::new(ask.say("client-id")),
        Column::new(ask.say("state")),
        Column::number(ask.say("messages")).second(),
        Column::new(ask.say("with-us-since")).third(),
    ];
    let row = |(id, registrar): &(u64, Registrar)| {
        let waiting = ask.site.kept.waiting(&ask.view, *id)?.map_or(0, |waiting| waiting.count);
        Ok::<_, Problem>(vec![
            Cell::from(Bit::name(path(&registrar.handle), registrar.profile.name.as_str())),
            Bit::Code(registrar.handle.clone()).into(),
            state(&ask, registrar).into(),
            count(waiting).into(),
            ask.texts.day(registrar.created).into(),
        ])
    };
    let rows = all.iter().map(row).collect::<Result<Vec<_>, _>>()?;
    let title = ask.say("menu-registrars");
    let mut page = Page::new("registrars", title.clone());
    if crate::routes::may_see(&ask, "/registrars/new") {
        page = page.act(Act::new("/registrars/new", ask.say("accredit")).icon("plus").first());
    }
    Ok(page.block(Sheet::plain().part(Table::new(title, columns).with(rows))).into())
}

pub async fn show(ask: Ask) -> Answer {
    let found = registrar::by_handle(&ask.view, ask.path.get("handle"))?;
    let tenant = ask.tenant()?;
    let (id, registrar) = found.filter(|(id, _)| tenant.covers(*id)).ok_or(Problem::Missing)?;
    let texts = ask.texts;
    let since = texts.tell("with-us-since-date", &[("date", texts.day(registrar.created).into())]);
    let mut page = Page::new("registrars", registrar.profile.name.clone())
        .lede(state(&ask, &registrar))
        .lede(Line::from(ask.say("client-id")).and(Bit::Code(registrar.handle.clone())))
        .lede(since);
    if ask.is_staff() {
        page = page.below("/registrars", ask.say("menu-registrars"));
    }
    if crate::routes::may_see(&ask, "/registrars/{handle}/update") {
        let to = format!("{}/update", path(&registrar.handle));
        page = page.act(Act::new(to, ask.say("change")).icon("gear"));
    }
    if crate::routes::may_see(&ask, "/registrars/{handle}/account") {
        let to = format!("{}/account", path(&registrar.handle));
        page = page.act(Act::new(to, ask.say("menu-account")).icon("coins"));
    }
    if let Some(suspension) = &registrar.suspended {
        let since = texts.tell("suspended-since", &[("date", texts.minute(suspension.since).into())]);
        let note = if ask.is_staff() { suspension.note.as_str() } else { "" };
        page = page.block(Note::new(Tone::Bad, Line::from(Bit::Strong(since)).and(note)));
    }
    let filter = DomainFilter { registrar: Some(registrar.handle.clone()), ..DomainFilter::default() };
    let waiting = ask.site.kept.waiting(&ask.view, id)?.map_or(0, |waiting| waiting.count);
    let sessions = texts.tell("sessions-max-text", &[("n", i64::from(registrar.sessions_max).into())]);
    page = page.block(Block::Figures(vec![
        Figure::new(ask.say("names"), domains::counted(&ask, &filter)?, ask.say("names-text")),
        Figure::new(ask.say("messages"), count(waiting), ask.say("messages-text")),
        Figure::new(ask.say("epp-sessions"), count(registrar.sessions_max.into()), sessions),
    ]));
    let past = history(&ask.view, ObjectKind::Registrar, &registrar.handle, None, 8)?;
    let past = Sheet::new("history", ask.say("history")).part(history_table(&ask, &past.entries));
    let left = vec![profile(&ask, &registrar.profile).into(), access(&ask, &registrar).into(), past.into()];
    let mut right = Vec::new();
    if ask.may(Permission::PersonRead) {
        let rows = person::of_tenant(&ask.view, Some(id))?;
        let columns = vec![Column::key(ask.say("user-name")), Column::new(ask.say("role"))];
        let row = |person: &person::Person| {
            let role = super::roles::name(&ask, person.role)?;
            let name = Bit::name(format!("/people/{}", person.name), person.name.as_str());
            Ok::<_, Problem>(vec![Cell::from(name), role.into()])
        };
        let rows = rows.iter().map(row).collect::<Result<Vec<_>, _>>()?;
        let table = Table::new(ask.say("menu-people"), columns).headless().with(rows);
        right.push(Sheet::new("people", ask.say("menu-people")).part(table).into());
    }
    if super::verification::is_used(&ask) {
        right.push(trust(&ask, &registrar).into());
    }
    right.push(tolerance(&ask, &registrar).into());
    right.extend(suspension(&ask, &registrar).map(Block::Sheet));
    Ok(page.block(Block::Columns("aside", left, right)).into())
}

fn profile(ask: &Ask, profile: &Profile) -> Sheet {
    let fact =
        |id: &str, value: &Option<String>| value.as_ref().map(|value| Fact::new(ask.say(id), value.as_str()));
    let iana = profile.iana_id.map(|id| id.to_string());
    let address = profile.address.as_ref().map(|a| {
        let lines = a.street.iter().chain([&a.city]).chain(&a.postal_code).chain([&a.country]);
        lines.map(String::as_str).collect::<Vec<_>>().join(", ")
    });
    let all = [
        fact("iana-id", &iana),
        fact("website", &profile.url),
        fact("address", &address),
        fact("email", &profile.email),
        fact("phone", &profile.phone),
        fact("abuse-email", &profile.abuse_email),
        fact("abuse-phone", &profile.abuse_phone),
    ];
    Sheet::new("profile", ask.say("profile")).part(Part::Facts(all.into_iter().flatten().collect()))
}

/// The certificates and networks of a registrar.
pub(super) fn access(ask: &Ask, registrar: &Registrar) -> Sheet {
    let now = ask.at();
    let columns = vec![Column::key(ask.say("certificate")), Column::new(ask.say("expires"))];
    let row = |certificate: &Certificate| {
        let fingerprint = registry::dnssec::hex(&certificate.fingerprint);
        let short = fingerprint.get(..16).unwrap_or_default().to_owned();
        let ends: Line = match certificate.until {
            None => Bit::Mute(ask.say("not-known")).into(),
            Some(until) if until.0 - now.0 < 30 * 86_400_000 => Bit::warning(ask.texts.day(until)).into(),
            Some(until) => Bit::fine(ask.texts.day(until)).into(),
        };
        vec![Cell::from(Bit::Code(format!("{short}…"))), ends.into()]
    };
    let table = Table::new(ask.say("certificates"), columns).with(registrar.certificates.iter().map(row));
    let networks: Line = match registrar.allow_from.is_empty() {
        true => Bit::Mute(ask.say("from-anywhere")).into(),
        false => Bit::Codes(registrar.allow_from.iter().map(ToString::to_string).collect()).into(),
    };
    let mut sheet = Sheet::new("access", ask.say("menu-access"));
    let is_elsewhere = !ask.here.starts_with("/access");
    if is_elsewhere && ask.registrar().is_some() && ask.may(Permission::RegistrarAccess) {
        sheet = sheet.end(Bit::link("/access", ask.say("change")));
    }
    sheet = match table.is_empty() {
        true => sheet.part(Line::from(Bit::Mute(ask.say("no-certificates")))),
        false => sheet.part(table),
    };
    sheet.part(Part::Facts(vec![Fact::new(ask.say("allowed-from"), networks)]))
}

/// The form that suspends a registrar, or ends the suspension.
fn suspension(ask: &Ask, registrar: &Registrar) -> Option<Sheet> {
    if !ask.is_staff() || !ask.may(Permission::RegistrarManage) {
        return None;
    }
    let (word, stops) = if registrar.suspended.is_some() { ("resume", false) } else { ("suspend", true) };
    let form = Form {
        action: format!("{}/{word}", path(&registrar.handle)),
        fields: vec![Field::new("reason", ask.say("reason"), "").required()],
        button: ask.say(&format!("registrar-{word}")),
        stops,
        ..Form::default()
    };
    let text = Line::from(ask.say(&format!("registrar-{word}-text")));
    Some(Sheet::new("suspend", ask.say(&format!("registrar-{word}"))).part(text).part(Part::Form(form)))
}

/// Whether the registrar's proofs about holders count, with the forms that change this.
fn trust(ask: &Ask, registrar: &Registrar) -> Sheet {
    let form = |word: &'static str, mut fields: Vec<Field>| {
        fields.push(Field::new("reason", ask.say("reason"), "").within(word).required());
        let (action, button) =
            (format!("{}/{word}", path(&registrar.handle)), ask.say(&format!("registrar-{word}")));
        Part::Form(Form { action, fields, button, stops: word == "distrust", ..Form::default() })
    };
    let (text, word) = if registrar.attests { ("attests-yes", "decline") } else { ("attests-no", "trust") };
    let mut sheet = Sheet::new("proofs", ask.say("menu-verification")).part(Line::from(ask.say(text)));
    if ask.is_staff() && ask.may(Permission::RegistrarManage) {
        sheet = sheet.part(form(word, Vec::new()));
    }
    if ask.is_staff() && ask.may(Permission::VerificationHold) {
        let since = Field::new("since", ask.say("distrust-since"), "").kind(Kind::Input("date"));
        sheet = sheet.part(form("distrust", vec![since.hint(ask.say("distrust-hint")).required()]));
    }
    sheet
}

/// Whether the registrar has status tolerance, with the form that changes this.
fn tolerance(ask: &Ask, registrar: &Registrar) -> Sheet {
    let (text, word) =
        if registrar.status_tolerance { ("tolerance-on", "strict") } else { ("tolerance-off", "tolerant") };
    let sheet = Sheet::new("tolerance", ask.say("status-tolerance")).part(Line::from(ask.say(text)));
    if !ask.is_staff() || !ask.may(Permission::RegistrarManage) {
        return sheet;
    }
    sheet.part(Part::Form(Form {
        action: format!("{}/{word}", path(&registrar.handle)),
        fields: vec![Field::new("reason", ask.say("reason"), "").within(word).required()],
        button: ask.say(&format!("registrar-{word}")),
        ..Form::default()
    }))
}

async fn change(ask: Ask, word: &str, verb: impl FnOnce(String) -> Verb) -> Answer {
    let found = registrar::by_handle(&ask.view, ask.path.get("handle"))?;
    let (_, registrar) = found.ok_or(Problem::Missing)?;
    let title =
        ask.tell(&format!("registrar-{word}-title"), &[("name", registrar.profile.name.as_str().into())]);
    let to = path(&registrar.handle);
    let proposal = Proposal {
        verb: verb(registrar.handle),
        reason: ask.form.get("reason").into(),
        title: title.clone(),
        button: ask.say(&format!("registrar-{word}")),
        stops: matches!(word, "suspend" | "distrust"),
        back: to.clone(),
        done: to.clone(),
    };
    plan::or_form(&ask, proposal, |refusal| {
        Page::new("registrars", title).block(plan::refused(&ask, refusal)).act(Act::new(to, ask.say("back")))
    })
    .await
}

pub async fn suspend(ask: Ask) -> Answer {
    let note = ask.form.get("reason").to_owned();
    change(ask, "suspend", |handle| Verb::RegistrarSuspend(RegistrarSuspend { handle, note })).await
}

pub async fn resume(ask: Ask) -> Answer {
    change(ask, "resume", |handle| Verb::RegistrarResume(RegistrarResume { handle })).await
}

fn attests(handle: String, attests: bool) -> Verb {
    Verb::RegistrarUpdate(Box::new(RegistrarUpdate {
        handle,
        attests: Some(attests),
        ..RegistrarUpdate::default()
    }))
}

pub async fn accept_proofs(ask: Ask) -> Answer {
    change(ask, "trust", |handle| attests(handle, true)).await
}

pub async fn decline_proofs(ask: Ask) -> Answer {
    change(ask, "decline", |handle| attests(handle, false)).await
}

fn set_tolerance(handle: String, is_on: bool) -> Verb {
    let update = RegistrarUpdate { handle, status_tolerance: Some(is_on), ..RegistrarUpdate::default() };
    Verb::RegistrarUpdate(Box::new(update))
}

pub async fn tolerant(ask: Ask) -> Answer {
    change(ask, "tolerant", |handle| set_tolerance(handle, true)).await
}

pub async fn strict(ask: Ask) -> Answer {
    change(ask, "strict", |handle| set_tolerance(handle, false)).await
}

pub async fn distrust(ask: Ask) -> Answer {
    let Some(since) = Timestamp::parse(ask.form.get("since")) else {
        let (_, registrar) =
            registrar::by_handle(&ask.view, ask.path.get("handle"))?.ok_or(Problem::Missing)?;
        let page = Page::new("registrars", registrar.profile.name.clone()).block(trust(&ask, &registrar));
        return Ok(Reply::mistake(page, ask.say("date-unreadable")));
    };
    change(ask, "distrust", |handle| Verb::RegistrarDistrust(RegistrarDistrust { handle, since })).await
}

fn new_page(ask: &Ask) -> Page {
    let typed = |name: &'static str, id: &str| Field::new(name, ask.say(id), ask.form.get(name));
    let form = Form {
        action: "/registrars/new".into(),
        fields: vec![
            typed("name", "full-name").required(),
            typed("handle", "client-id").hint(ask.say("client-id-hint")).required(),
            typed("iana", "iana-id"),
            typed("url", "website"),
            typed("email", "email").kind(Kind::Input("email")),
            typed("abuse_email", "abuse-email").kind(Kind::Input("email")),
            typed("abuse_phone", "abuse-phone").hint(ask.say("phone-hint")),
            typed("password", "epp-password").hint(ask.say("epp-password-hint")).required(),
            typed("reason", "reason").required(),
        ],
        button: ask.say("see-the-plan"),
        hint: ask.say("nothing-changes-yet"),
        back: Some(Act::new("/registrars", ask.say("back"))),
        ..Form::default()
    };
    Page::new("registrars", ask.say("accredit"))
        .below("/registrars", ask.say("menu-registrars"))
        .block(plan::form_sheet(form))
}

pub async fn new(ask: Ask) -> Answer {
    Ok(new_page(&ask).into())
}

pub async fn create(ask: Ask) -> Answer {
    let (form, handle) = (&ask.form, ask.form.get("handle").to_owned());
    let mut page = new_page(&ask);
    let iana_id = match ask.number("iana", "iana-id") {
        Ok(number) => number,
        Err(why) => return Ok(Reply::mistake(page, why)),
    };
    if let Err(why) = password::judge(form.get("password"), &handle) {
        return Ok(Reply::mistake(page, why));
    }
    let (site, repository) = (ask.site.clone(), ask.site.repository(&ask.view)?);
    let (folded, secret) = (registrar::fold(&handle), form.get("password").to_owned());
    let sealed = tokio::task::spawn_blocking(move || {
        password::seal(&site.keys, &repository, &folded, (site.draw(), site.draw()), &secret)
    });
    let sealed = sealed.await.map_err(|why| Problem::Fault(why.to_string()))?;
    let profile = Profile {
        name: form.get("name").into(),
        iana_id,
        url: form.filled("url"),
        email: form.filled("email"),
        abuse_email: form.filled("abuse_email"),
        abuse_phone: form.filled("abuse_phone"),
        ..Profile::default()
    };
    let create = RegistrarCreate {
        handle: handle.clone(),
        profile,
        password: sealed.map_err(|why| Problem::Fault(why.to_string()))?,
        certificate: None,
        allow_from: Vec::new(),
        sessions_max: SESSIONS_DEFAULT,
    };
    let proposal = Proposal {
        verb: Verb::RegistrarCreate(Box::new(create)),
        reason: form.get("reason").into(),
        title: ask.tell("accredit-title", &[("name", form.get("name").into())]),
        button: ask.say("accredit-button"),
        stops: false,
        back: "/registrars/new".into(),
        done: path(&handle),
    };
    plan::or_form(&ask, proposal, |refusal| {
        page.blocks.insert(0, plan::refused(&ask, refusal).into());
        page
    })
    .await
}

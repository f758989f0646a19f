//! The disclosure desk: what waits for an answer, and one request with what staff need to decide. Personal data is shown
//! only for a reason, which the journal keeps.

use super::{
    disclosure::{field, fields, ground, reason, sealing, seat, ticked, ticks},
    domains::unicode,
};
use crate::{
    ask::Ask,
    part::{Act, Bit, Block, Cell, Column, Fact, Field, Form, Kind, Line, Note, Page, Part, Shape, Sheet},
    part::{Table, Tone},
    plan::{self, Proposal},
    problem::Problem,
    reply::{Answer, Reply},
};
use registry::{
    Outcome, Verb, contact,
    disclosure::{
        self, Copy, DisclosureApprove, DisclosureLook, DisclosurePropose, Part as Paper, Petition, Request,
        Requester, State,
    },
    person::Permission,
    verification::Claims,
};

const ROWS: usize = 100;
const HOUR_MS: i64 = 3_600_000;
/// Less than a third of the usual time.
const SOON_MS: i64 = 24 * HOUR_MS;

fn path(number: u64) -> String {
    format!("/disclosure/{number}")
}

fn state(ask: &Ask, request: &Request) -> Bit {
    let state = request.state();
    let (tone, shape) = match state {
        State::Unconfirmed | State::Open => (Tone::Warn, Shape::Ring),
        State::Proposed => (Tone::Warn, Shape::Half),
        State::Granted => (Tone::Ok, Shape::Dot),
        State::Refused | State::Public | State::NotHeld => (Tone::Idle, Shape::Square),
    };
    Bit::State(tone, shape, ask.say(&format!("request-{}-state", state.word().replace('_', "-"))))
}

/// The hours that are left, or that it is late.
fn left(ask: &Ask, request: &Request) -> Line {
    let Some(due) = request.due() else { return Line::default() };
    let ms = due.0 - ask.site.state.now().0;
    if ms <= 0 {
        let late = ask.tell("desk-late", &[("n", (-ms / HOUR_MS).into())]);
        return Bit::State(Tone::Bad, Shape::Square, late).into();
    }
    let text = ask.tell("desk-left", &[("n", (ms / HOUR_MS).into())]);
    if ms < SOON_MS { Bit::warning(text).into() } else { text.into() }
}

fn who(ask: &Ask, request: &Request) -> Line {
    let kind = ask.say(&format!("who-{}", request.who));
    match &request.requester {
        Requester::Account(name) => Line::from(kind).and(Bit::Mute(name.to_string())),
        Requester::Person(_) => kind.into(),
    }
}

fn table(ask: &Ask, caption: String, all: &[(u64, Request)]) -> Table {
    let columns = vec![
        Column::key(ask.say("domain-name")),
        Column::new(ask.say("desk-time")),
        Column::new(ask.say("state")),
        Column::new(ask.say("desk-who")).second(),
        Column::new(ask.say("ask-ground")).second(),
        Column::new(ask.say("request-fields")).third(),
    ];
    let row = |(number, request): &(u64, Request)| {
        let time = match &request.answer {
            Some(answer) => ask.texts.minute(answer.at).into(),
            None => left(ask, request),
        };
        let urgent = request.is_urgent.then(|| Bit::Tag(Tone::Bad, ask.say("urgent")));
        vec![
            Cell::from(Line::from(Bit::name(path(*number), unicode(&request.name))).and(urgent)),
            time.into(),
            state(ask, request).into(),
            who(ask, request).into(),
            ground(ask, &request.ground).into(),
            fields(ask, request.fields).into(),
        ]
    };
    Table::new(caption, columns).with(all.iter().map(row))
}

pub async fn list(ask: Ask) -> Answer {
    let (waiting, answered) =
        (disclosure::waiting(&ask.view, ROWS)?, disclosure::answered(&ask.view, None, ROWS / 4)?);
    let sheet = |id, title: &str, none: &str, all: &[(u64, Request)]| {
        let (title, sheet) = (ask.say(title), Sheet::new(id, ask.say(title)));
        match all.is_empty() {
            true => sheet.part(Line::from(ask.say(none))),
            false => sheet.part(table(&ask, title, all)),
        }
    };
    let count = ask.tell("desk-lede", &[("n", (waiting.len() as u64).into())]);
    Ok(Page::new("disclosure", ask.say("menu-disclosure"))
        .lede(count)
        .act(Act::new("/requesters", ask.say("requesters")).icon("key"))
        .block(sheet("waiting", "desk-waiting", "desk-waiting-none", &waiting))
        .block(sheet("answered", "desk-answered", "desk-answered-none", &answered))
        .into())
}

fn find(ask: &Ask) -> Result<(u64, Request), Problem> {
    let number = ask.path.get("id").parse().map_err(|_| Problem::Missing)?;
    let found = disclosure::by_number(&ask.view, number)?.filter(|request| request.received.is_some());
    Ok((number, found.ok_or(Problem::Missing)?))
}

pub async fn show(ask: Ask) -> Answer {
    let (number, request) = find(&ask)?;
    Ok(page(&ask, number, &request, None)?.into())
}

/// Shows who asks and why, and the data that was asked for. Before that, the journal keeps who reads it.
pub async fn look(ask: Ask) -> Answer {
    let (number, request) = find(&ask)?;
    let papers = papers(&ask, &request)?;
    let by = ask.who()?.person.actor(ask.form.get("reason"));
    let look = Verb::DisclosureLook(DisclosureLook { number });
    match ask.site.state.submit(look, by, ask.site.svtrids.next()).await? {
        Outcome::Done(_) => {
            let mut page = page(&ask, number, &request, Some(papers))?;
            page.blocks.insert(0, Note::new(Tone::Info, ask.say("look-noted")).into());
            Ok(page.into())
        }
        Outcome::Refused(refusal) => {
            let mut page = page(&ask, number, &request, None)?;
            page.blocks.insert(0, plan::refused(&ask, &refusal).into());
            Ok(Reply::Mend(Box::new(page)))
        }
        Outcome::Internal | Outcome::Expired | Outcome::Superseded => Err(Problem::Busy),
    }
}

/// What staff read to decide: the request's own words, and only what could be given of the holder's data.
fn papers(ask: &Ask, request: &Request) -> Result<[Sheet; 2], Problem> {
    let repository = ask.site.repository(&ask.view)?;
    let (seat, papers) = (seat(ask, &repository), &request.papers);
    let petition = papers.petition.as_ref();
    let petition: Option<Petition> = petition
        .map(|sealed| disclosure::open(seat, (&request.code, Paper::Petition), sealed))
        .transpose()
        .map_err(sealing)?;
    let objection: Option<String> = (papers.objection.as_ref())
        .map(|sealed| disclosure::open(seat, (&request.code, Paper::Objection), sealed))
        .transpose()
        .map_err(sealing)?;
    let petition = petition.unwrap_or_default();
    let mut facts = vec![
        Fact::new(ask.say("ask-name"), petition.name),
        Fact::new(ask.say("email"), petition.email),
        Fact::new(ask.say("ask-why"), petition.why),
    ];
    facts.extend(objection.map(|text| Fact::new(ask.say("desk-objection"), text).begins()));
    let mut data = Vec::new();
    if let Some((_, holder)) =
        disclosure::holder(&ask.view, &request.name)?.filter(|_| request.answer.is_none())
    {
        let all =
            contact::open(&ask.site.keys, &repository, &holder.handle, &holder.sealed).map_err(sealing)?;
        for (claim, lines) in disclosure::extract(&all, request.allowed()) {
            data.push(Fact::new(field(ask, claim), lines.join("; ")));
        }
    }
    let data_sheet = Sheet::new("data", ask.say("desk-data")).hint(ask.say("desk-data-hint"));
    let data_sheet = if data.is_empty() {
        data_sheet.part(Line::from(ask.say("nothing")))
    } else {
        data_sheet.part(Part::Facts(data))
    };
    Ok([Sheet::new("petition", ask.say("desk-petition")).part(Part::Facts(facts)), data_sheet])
}

fn page(ask: &Ask, number: u64, request: &Request, papers: Option<[Sheet; 2]>) -> Result<Page, Problem> {
    let mut page = Page::new("disclosure", unicode(&request.name))
        .below("/disclosure", ask.say("menu-disclosure"))
        .lede(state(ask, request));
    if request.answer.is_none() {
        page = page.lede(left(ask, request));
    }
    let mut left =
        vec![Sheet::new("request", ask.say("details")).part(Part::Facts(facts(ask, request)?)).into()];
    let has_papers = papers.is_some();
    left.extend(papers.into_iter().flatten().map(Block::from));
    let mut right = Vec::new();
    if !has_papers && ask.may(Permission::DisclosurePropose) {
        right.push(look_form(ask, number).into());
    }
    if request.answer.is_none() {
        right.extend(decisions(ask, number, request).map(Block::from));
    }
    Ok(page.block(Block::Columns("aside", left, right)))
}

fn facts(ask: &Ask, request: &Request) -> Result<Vec<Fact>, Problem> {
    let minute = |at| ask.texts.minute(at);
    let mut facts = vec![
        Fact::new(ask.say("desk-who"), who(ask, request)),
        Fact::new(ask.say("ask-ground"), ground(ask, &request.ground)),
        Fact::new(ask.say("request-fields"), fields(ask, request.fields)),
        Fact::new(ask.say("desk-allowed"), fields(ask, request.allowed())),
    ];
    if let Some(terms) = &request.terms {
        let people = ask.tell("desk-people", &[("n", i64::from(terms.people).into())]);
        facts.push(Fact::new(ask.say("desk-decides"), people));
        facts.push(Fact::new(ask.say("desk-holder"), ask.say(&format!("tell-{}", terms.tell.word()))));
    }
    let marks = [(request.is_urgent, "urgent-text"), (request.wants_silence, "quiet-text")];
    facts.extend(
        marks.into_iter().filter(|(is, _)| *is).map(|(_, id)| Fact::new(ask.say("note"), ask.say(id))),
    );
    facts.extend(request.received.map(|at| Fact::new(ask.say("desk-received"), minute(at)).begins()));
    facts.extend(request.due().map(|at| Fact::new(ask.say("answer-until"), minute(at))));
    if let Some(until) = request.hears_until(ask.site.state.now()) {
        facts.push(Fact::new(ask.say("desk-heard"), minute(until)));
    }
    if let Some(proposal) = &request.proposal {
        let what =
            if proposal.fields.is_empty() { ask.say("desk-refuse") } else { fields(ask, proposal.fields) };
        facts.push(Fact::new(
            ask.say("desk-proposed"),
            Line::from(what).and(Bit::Mute(proposal.by.to_string())),
        ));
    }
    if let Some(answer) = &request.answer {
        facts.push(Fact::new(ask.say("desk-answered-on"), minute(answer.at)).begins());
        facts.push(Fact::new(ask.say("request-given"), fields(ask, answer.fields)));
        facts.push(Fact::new(
            ask.say("decided-by"),
            match answer.people.is_empty() {
                true => ask.say("desk-by-rule"),
                false => answer.people.join(", "),
            },
        ));
        facts.extend(answer.tell.map(|at| Fact::new(ask.say("desk-holder-knows"), minute(at))));
        facts.extend(request.collected.map(|at| Fact::new(ask.say("desk-read"), minute(at))));
        let reason = if ask.may(Permission::DisclosurePropose) { reason(ask, request)? } else { None };
        facts.extend(reason.map(|reason| Fact::new(ask.say("reason"), reason)));
    }
    Ok(facts)
}

fn look_form(ask: &Ask, number: u64) -> Sheet {
    let why = Field::new("reason", ask.say("reason"), "").hint(ask.say("look-reason-hint"));
    let form = Form {
        action: format!("{}/look", path(number)),
        fields: vec![why.within("look").required()],
        button: ask.say("look-button"),
        ..Form::default()
    };
    Sheet::new("look", ask.say("personal-data")).part(form)
}

/// The forms that whoever looks can use now.
fn decisions(ask: &Ask, number: u64, request: &Request) -> impl Iterator<Item = Sheet> {
    let is_heard = request.hears_until(ask.site.state.now()).is_some();
    let own = |name: &str| ask.who.as_ref().is_some_and(|who| who.person.name == name);
    let other = request.proposal.as_ref().filter(|proposal| !own(&proposal.by));
    let approve = other.filter(|_| ask.may(Permission::DisclosureApprove) && !is_heard).map(|proposal| {
        let what =
            if proposal.fields.is_empty() { ask.say("desk-refuse") } else { fields(ask, proposal.fields) };
        let form = Form {
            action: format!("{}/approve", path(number)),
            button: ask.say("see-the-plan"),
            hint: what,
            ..Form::default()
        };
        Sheet::new("approve", ask.say("desk-approve")).part(form)
    });
    let propose = (ask.may(Permission::DisclosurePropose) && !is_heard).then(|| {
        let reason = Field::new("reason", ask.say("reason"), ask.form.get("reason")).kind(Kind::Area(4));
        let reason = reason.within("propose").required().hint(ask.say("desk-reason-hint"));
        let form = Form {
            action: format!("{}/propose", path(number)),
            fields: ticks(ask, request.allowed()).chain([reason]).collect(),
            button: ask.say("see-the-plan"),
            hint: ask.say("desk-propose-hint"),
            ..Form::default()
        };
        Sheet::new("propose", ask.say("your-decision")).part(form)
    });
    approve.into_iter().chain(propose)
}

/// The copy that a decision needs, of what the holder's data is now.
fn copy(ask: &Ask, request: &Request, fields: Claims) -> Result<Option<Copy>, Problem> {
    let repository = ask.site.repository(&ask.view)?;
    let Some(holder) = disclosure::holder(&ask.view, &request.name)?.filter(|_| !fields.is_empty()) else {
        return Ok(None);
    };
    let copy = disclosure::copy(seat(ask, &repository), &request.code, ask.site.draw(), &holder, fields);
    copy.map(Some).map_err(sealing)
}

pub async fn propose(ask: Ask) -> Answer {
    let (number, request) = find(&ask)?;
    let (disclosed, text) = (ticked(&ask), ask.form.get("reason"));
    if text.is_empty() || text.chars().count() > disclosure::WHY_MAX {
        let page = page(&ask, number, &request, None)?;
        return Ok(Reply::mistake(page, ask.say("desk-reason-missing")));
    }
    let repository = ask.site.repository(&ask.view)?;
    let reason =
        disclosure::seal(seat(&ask, &repository), (&request.code, Paper::Reason), ask.site.draw(), text);
    let reason = reason.map_err(sealing)?;
    let copy = if request.needs_two() { None } else { copy(&ask, &request, disclosed)? };
    let verb = DisclosurePropose { number, fields: disclosed, reason, copy };
    decide(&ask, number, &request, disclosed, Verb::DisclosurePropose(Box::new(verb))).await
}

pub async fn approve(ask: Ask) -> Answer {
    let (number, request) = find(&ask)?;
    let Some(proposal) = &request.proposal else { return Err(Problem::Missing) };
    let copy = copy(&ask, &request, proposal.fields)?;
    let verb = DisclosureApprove { number, proposed: proposal.at, copy };
    decide(&ask, number, &request, proposal.fields, Verb::DisclosureApprove(Box::new(verb))).await
}

async fn decide(ask: &Ask, number: u64, request: &Request, disclosed: Claims, verb: Verb) -> Answer {
    let name = unicode(&request.name);
    let title = match disclosed.is_empty() {
        true => ask.tell("desk-refuse-title", &[("name", name.into())]),
        false => {
            ask.tell("desk-give-title", &[("name", name.into()), ("fields", fields(ask, disclosed).into())])
        }
    };
    let proposal = Proposal {
        verb,
        reason: String::new(),
        title: title.clone(),
        button: ask.say("desk-confirm"),
        stops: disclosed.is_empty(),
        back: path(number),
        done: path(number),
    };
    plan::or_form(ask, proposal, |refusal| {
        let back = Act::new(path(number), ask.say("back"));
        Page::new("disclosure", title).block(plan::refused(ask, refusal)).act(back)
    })
    .await
}

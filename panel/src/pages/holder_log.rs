//! Shows holders who received their data and why, and who is requesting it now. The link goes to their verified address.

use super::disclosure::{fields, ground, sealing, seat, submit};
use crate::{
    ask::Ask,
    part::{Block, Cell, Column, Field, Form, Kind, Line, Note, Page, Sheet, Table, Tone},
    problem::Problem,
    reply::{Answer, Reply},
    server::escaped,
};
use registry::{
    Freshness, Verb, contact,
    disclosure::{self, DisclosureObject, Part as Paper, Petition, Request, WHY_MAX},
    tables::CONTACT,
    verification::{Joined, Purpose},
};
use std::cmp::Reverse;
use storage::{Read, View};

/// What a link opens. One mail may be about several contacts or requests.
enum Opened {
    /// The logs of the holder's contacts.
    Log(Vec<u64>),
    /// Requests that the holder can answer, by their numbers.
    Objection(Vec<(u64, Request)>),
}

/// Reads the link of the path. Whatever is wrong with it, the answer is the same.
async fn open(ask: &Ask) -> Result<Opened, Problem> {
    if ask.site.memory.guesses.must_wait(ask.peer) {
        return Err(Problem::TooMany(ask.site.memory.guesses.wait_s(ask.peer)));
    }
    let view = ask.site.state.view(Freshness::Linearizable).await?;
    if let Some(opened) = follow(ask, &view)? {
        return Ok(opened);
    }
    ask.site.memory.guesses.wrong(ask.peer);
    Err(Problem::Dead)
}

fn follow(ask: &Ask, view: &View) -> Result<Option<Opened>, Problem> {
    let Some(link) = Joined::parse(ask.path.get("link")) else { return Ok(None) };
    let repository = ask.site.repository(view)?;
    let is_for = |holder| -> Result<bool, Problem> {
        let Some(contact) = view.get(&CONTACT, &holder)? else { return Ok(false) };
        let data = contact::open(&ask.site.keys, &repository, &contact.handle, &contact.sealed);
        Ok(link.is_for(&ask.site.keys, &data.map_err(sealing)?.email))
    };
    let (mut holders, mut requests) = (Vec::new(), Vec::new());
    for number in &link.numbers {
        match link.link.purpose {
            Purpose::Log if is_for(*number)? => holders.push(*number),
            Purpose::Objection => {
                let request = disclosure::by_number(view, *number)?;
                let Some(request) = request else { continue };
                if let Some(hearing) = &request.hearing
                    && is_for(hearing.holder)?
                {
                    requests.push((*number, request));
                }
            }
            _ => {}
        }
    }
    Ok(match (holders.is_empty(), requests.is_empty()) {
        (false, _) => Some(Opened::Log(holders)),
        (_, false) => Some(Opened::Objection(requests)),
        _ => None,
    })
}

/// Only shows: mail filters open links, too.
pub async fn show(ask: Ask) -> Answer {
    let mut page = Page::new("", ask.say("log-page")).wide();
    match open(&ask).await? {
        Opened::Log(holders) => page = page.lede(ask.say("log-lede")).block(disclosures(&ask, &holders)?),
        Opened::Objection(requests) => {
            // one after the other, and those first of which the holder has said nothing yet
            let open = requests.iter().filter(|(_, request)| request.answer.is_none());
            let next = open.min_by_key(|(_, request)| request.hearing.and_then(|hearing| hearing.answered));
            page = match next {
                Some((number, request)) => page.block(objection(&ask, *number, request)),
                None => page.block(Note::new(Tone::Info, ask.say("objection-late"))),
            };
        }
    }
    Ok(page.into())
}

/// Takes what a holder says about a request.
pub async fn answer(ask: Ask) -> Answer {
    let Opened::Objection(requests) = open(&ask).await? else { return Err(Problem::Missing) };
    let is_meant = |(number, _): &(u64, Request)| ask.form.get("request") == number.to_string();
    let is_last = requests.len() == 1;
    let (number, request) = requests.into_iter().find(is_meant).ok_or(Problem::Missing)?;
    let holder = request.hearing.ok_or(Problem::Missing)?.holder;
    let repository = ask.site.repository(&ask.view)?;
    let text: Option<String> = ask.form.filled("text").map(|text| text.chars().take(WHY_MAX).collect());
    let seal = |text| {
        disclosure::seal(seat(&ask, &repository), (&request.code, Paper::Objection), ask.site.draw(), &text)
    };
    let text = text.map(seal).transpose().map_err(sealing)?;
    let verb = Verb::DisclosureObject(Box::new(DisclosureObject { number, holder, text }));
    let page = Page::new("", ask.say("log-page")).wide();
    Ok(match submit(&ask, verb).await? {
        Ok(_) if !is_last => Reply::To(format!("/holder/{}", escaped(ask.path.get("link")))),
        Ok(_) => page.block(Note::new(Tone::Ok, ask.say("objection-thanks"))).into(),
        Err(_) => page.block(Note::new(Tone::Info, ask.say("objection-late"))).into(),
    })
}

/// The requester's own name, as long as it is kept.
fn who(ask: &Ask, request: &Request) -> Result<String, Problem> {
    let repository = ask.site.repository(&ask.view)?;
    let Some(sealed) = &request.papers.petition else { return Ok(ask.say(&format!("who-{}", request.who))) };
    let petition: Petition =
        disclosure::open(seat(ask, &repository), (&request.code, Paper::Petition), sealed)
            .map_err(sealing)?;
    Ok(petition.name)
}

/// Every disclosure that the holder may know of: `holders` are the numbers of its contacts.
fn disclosures(ask: &Ask, holders: &[u64]) -> Result<Block, Problem> {
    let mut all = Vec::new();
    for holder in holders {
        all.extend(disclosure::disclosed(&ask.view, *holder, ask.site.state.now())?);
    }
    all.sort_by_key(|(number, _)| Reverse(*number));
    let title = ask.say("log-title");
    let sheet = Sheet::new("disclosures", title.clone());
    if all.is_empty() {
        return Ok(sheet.part(Line::from(ask.say("log-none"))).into());
    }
    let columns = vec![
        Column::key(ask.say("desk-answered-on")),
        Column::new(ask.say("desk-who")),
        Column::new(ask.say("ask-ground")),
        Column::new(ask.say("request-given")),
        Column::new(ask.say("domain-name")).second(),
    ];
    let row = |(_, request): &(u64, Request)| {
        let answer = request.answer.as_ref().ok_or(Problem::Missing)?;
        Ok::<_, Problem>(vec![
            Cell::from(ask.texts.day(answer.at)),
            who(ask, request)?.into(),
            ground(ask, &request.ground).into(),
            fields(ask, answer.fields).into(),
            super::domains::unicode(&request.name).into(),
        ])
    };
    let rows = all.iter().map(row).collect::<Result<Vec<_>, _>>()?;
    Ok(sheet.part(Table::new(title, columns).with(rows)).into())
}

/// The form with which a holder answers a request, before staff decide.
fn objection(ask: &Ask, number: u64, request: &Request) -> Sheet {
    let text = Field::new("text", ask.say("objection-text"), "").kind(Kind::Area(6));
    let form = Form {
        action: format!("/holder/{}", escaped(ask.path.get("link"))),
        fields: vec![Field::hidden("request", number.to_string()), text.hint(ask.say("objection-hint"))],
        button: ask.say("objection-button"),
        ..Form::default()
    };
    let words = [
        ("name", super::domains::unicode(&request.name).into()),
        ("who", ask.say(&format!("who-{}", request.who)).into()),
        ("ground", ground(ask, &request.ground).into()),
        ("fields", fields(ask, request.fields).into()),
    ];
    let asked = Line::from(ask.tell("objection-asked", &words));
    Sheet::new("objection", ask.say("objection-title")).part(asked).part(form)
}

//! The pages behind mailed links: holders confirm their e-mail address, or say that it is not theirs.
//!
//! Nobody logs in. Opening a page changes nothing, because mail filters open links, too. The buttons do.

use crate::{
    ask::Ask,
    part::{Bit, Block, Field, Form, Line, Note, Page, Tone},
    problem::Problem,
    reply::Answer,
};
use mail::letter::Language;
use registry::{
    Actor, Freshness, Outcome, Refusal, Stop, contact, disclosure,
    tables::DOMAIN_CONTACT,
    verification::{self, Answer as HolderAnswer, Claim, Claims, Link, Opened, Purpose},
};
use std::slice::from_ref;
use storage::{Fault, Read};

/// How many names a page lists.
const NAMES_MAX: usize = 12;

pub async fn show(ask: Ask) -> Answer {
    let opened = open(&ask).await?;
    let page = match opened[0].link.purpose {
        Purpose::Stop => stop(&ask, &opened),
        _ if ask.query.has("no") => sure(&ask, &opened),
        _ => state(&ask, &opened),
    };
    Ok(page?.into())
}

/// Carries out what a button says, and shows what is left to do.
pub async fn answer(ask: Ask) -> Answer {
    let opened = open(&ask).await?;
    if let Some(one) = opened.iter().find(|one| ask.form.get("answer") == prove_answer(one)) {
        return prove(&ask, one).await;
    }
    let (choice, done) = match ask.form.get("answer") {
        "confirm" => (HolderAnswer::Confirm, "link-confirmed"),
        "deny" => (HolderAnswer::Deny, "link-denied"),
        "stop" => (HolderAnswer::Stop, "link-stopped"),
        _ => return Err(Problem::Missing),
    };
    if !opened.iter().any(|one| one.allows(choice)) {
        return Err(Problem::Dead);
    }
    for one in opened.iter().filter(|one| one.allows(choice)) {
        match ask.site.state.submit(one.verb(choice), Actor::System, ask.site.svtrids.next()).await? {
            Outcome::Done(_) => {}
            Outcome::Refused(Refusal::LinkDead) => return Err(Problem::Dead),
            Outcome::Refused(refusal) => return Err(Problem::Refused(refusal)),
            Outcome::Internal | Outcome::Expired | Outcome::Superseded => return Err(Problem::Busy),
        }
    }
    let note = Note::new(Tone::Ok, ask.say(done));
    if choice != HolderAnswer::Confirm {
        return Ok(Page::new("", ask.say("link-thanks")).block(note).into());
    }
    let ask = Ask { view: ask.site.state.view(Freshness::Linearizable).await?, ..ask };
    let opened = open(&ask).await?;
    let page = Page::new("", ask.say("link-thanks")).block(note);
    Ok(rest(&ask, &opened, page)?.into())
}

/// Checks a link. Whatever is wrong with it, the answer is the same.
async fn open(ask: &Ask) -> Result<Vec<Opened>, Problem> {
    let guesses = &ask.site.memory.guesses;
    if guesses.must_wait(ask.peer) {
        return Err(Problem::TooMany(guesses.wait_s(ask.peer)));
    }
    let view = ask.freshest().await;
    match verification::open_all(&view, &ask.site.keys, ask.path.get("link")) {
        Ok(opened) => Ok(opened),
        Err(Stop::Refused(_)) => {
            guesses.wrong(ask.peer);
            Err(Problem::Dead)
        }
        Err(other) => Err(other.into()),
    }
}

/// The names of the holders that a link is about.
fn names(ask: &Ask, opened: &[Opened]) -> Result<Line, Fault> {
    let mut names = Vec::new();
    let mut more = 0;
    for one in opened {
        let own =
            (one.number, registry::DomainName::lowest())..(one.number + 1, registry::DomainName::lowest());
        for link in ask.view.keys(&DOMAIN_CONTACT, own).take(NAMES_MAX + 1) {
            let (_, name) = link?;
            if names.len() < NAMES_MAX { names.push(name.to_string()) } else { more += 1 }
        }
    }
    let line = Line::from(Bit::Codes(names));
    Ok(if more > 0 { line.and(ask.say("link-more-names")) } else { line })
}

/// The address of this page, for its forms.
fn own(ask: &Ask) -> String {
    format!("/verify/{}", crate::server::escaped(ask.path.get("link")))
}

fn button(ask: &Ask, answer: &str, text: &str, foot: Line) -> Block {
    let form = Form {
        action: own(ask),
        fields: vec![Field::hidden("answer", answer)],
        button: ask.say(text),
        stops: answer == "deny",
        ..Form::default()
    };
    Block::Door { form, foot }
}

fn is_confirmed(one: &Opened) -> bool {
    !one.waits && one.contact.holder.verified().has(Claim::Email)
}

/// Links to what else this reader can do: a mail with several letters has only one link.
fn elsewhere(ask: &Ask, opened: &[Opened]) -> Result<Line, Problem> {
    let mut line = Line::default();
    let repository = ask.site.repository(&ask.view)?;
    for one in opened.iter().filter(|one| !one.waits) {
        let data = contact::open(&ask.site.keys, &repository, &one.contact.handle, &one.contact.sealed);
        let data = data.map_err(|why| Problem::Fault(why.to_string()))?;
        let page = |purpose, number| match Link::make(&ask.site.keys, purpose, number, &data.email) {
            Ok(link) => Ok(format!("/holder/{link}")),
            Err(why) => Err(Problem::Fault(why.to_string())),
        };
        for (number, request) in disclosure::heard(&ask.view, one.number)? {
            let text = ask.tell("link-objection", &[("name", super::domains::unicode(&request.name).into())]);
            line = line.and(Bit::link(page(Purpose::Objection, number)?, text));
        }
        // whoever has not confirmed the address may be a stranger
        if is_confirmed(one) {
            line = line.and(Bit::link(page(Purpose::Log, one.number)?, ask.say("link-log")));
        }
    }
    Ok(line)
}

/// Asks whether the address is right, or says that nothing is to be done.
fn state(ask: &Ask, opened: &[Opened]) -> Result<Page, Problem> {
    if opened.iter().all(is_confirmed) {
        let page = Page::new("", ask.say("link-thanks")).lede(ask.say("link-known"));
        return rest(ask, opened, page);
    }
    let no = Line::from(Bit::link(format!("{}?no=yes", own(ask)), ask.say("link-no")));
    let no = no.and(elsewhere(ask, opened)?);
    Ok(Page::new("", ask.say("link-title"))
        .lede(ask.say("link-text"))
        .lede(names(ask, opened)?)
        .block(button(ask, "confirm", "link-yes", no)))
}

/// Asks again before an address counts as wrong.
fn sure(ask: &Ask, opened: &[Opened]) -> Result<Page, Problem> {
    let back = Bit::link(own(ask), ask.say("back"));
    Ok(Page::new("", ask.say("link-sure"))
        .lede(ask.say("link-sure-text"))
        .lede(names(ask, opened)?)
        .block(button(ask, "deny", "link-sure-yes", back.into())))
}

fn stop(ask: &Ask, opened: &[Opened]) -> Result<Page, Problem> {
    let foot = Line::from(ask.say("link-stop-foot"));
    Ok(Page::new("", ask.say("link-stop"))
        .lede(ask.say("link-stop-text"))
        .lede(names(ask, opened)?)
        .block(button(ask, "stop", "link-stop-yes", foot)))
}

/// What the button for the proofs of one holder sends.
fn prove_answer(one: &Opened) -> String {
    format!("prove-{}", one.number)
}

/// Leads to the outside service that verifies holders.
async fn prove(ask: &Ask, one: &Opened) -> Answer {
    let Some(service) = &ask.site.service else { return Err(Problem::Missing) };
    let repository = ask.site.repository(&ask.view)?;
    let data = contact::open(&ask.site.keys, &repository, &one.contact.handle, &one.contact.sealed);
    let data = data.map_err(|why| Problem::Fault(why.to_string()))?;
    let language = Language::of_country(data.postal.first().map_or("", |postal| &postal.country)).tag();
    let Some(question) = service.question(&ask.view, (one.number, &data), language)? else {
        return Ok(state(ask, from_ref(one))?.into());
    };
    drop(data);
    Ok(match service.ask(&question, ask.site.state.now()).await {
        // a link and no redirection: browsers refuse to follow a form to another site
        Ok(offer) => Page::new("", ask.say("link-service"))
            .lede(ask.say("link-service-text"))
            .block(Note::new(Tone::Info, Bit::link(offer.link, ask.say("link-service-go")))),
        Err(why) => {
            tracing::warn!(why, "the verification service could not be asked");
            Page::new("", ask.say("link-service"))
                .block(Note::new(Tone::Warn, ask.say("link-service-silent")))
        }
    }
    .into())
}

/// Adds what a holder still has to prove, and who can help.
fn rest(ask: &Ask, opened: &[Opened], page: Page) -> Result<Page, Problem> {
    let mut wanted = Claims::NONE;
    let mut until = None;
    for one in opened {
        for (_, case) in verification::of_holder(&ask.view, one.number)? {
            wanted = wanted.and(case.wanted);
            let deadline = Some(case.deadline());
            until = until.map_or(deadline, |until| Some(until).min(deadline));
        }
    }
    let Some(until) = until.filter(|_| !wanted.is_empty()) else {
        return Ok(page.lede(ask.say("link-nothing-else")).lede(elsewhere(ask, opened)?));
    };
    let claims: Vec<_> = wanted.iter().map(|claim| ask.say(&format!("claim-{claim}"))).collect();
    let args = [("claims", claims.join(", ").into()), ("date", ask.texts.day(until).into())];
    let mut page = page.lede(ask.tell("link-rest", &args)).lede(ask.say("link-registrar"));
    for one in opened.iter().filter(|_| ask.site.service.is_some()) {
        let cases = verification::of_holder(&ask.view, one.number)?;
        if cases.iter().any(|(_, case)| case.wanted != Claims::only(Claim::Email)) {
            page = page.block(button(ask, &prove_answer(one), "link-prove", names(ask, from_ref(one))?));
        }
    }
    Ok(page.lede(elsewhere(ask, opened)?))
}

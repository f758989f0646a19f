//! A registrar's messages. EPP clients poll the same queue.

use crate::{
    ask::Ask,
    part::{Act, Bit, Field, Form, Line, Note, Page, Part, Sheet, Tone},
    problem::Problem,
    refuse,
    reply::{Answer, Reply},
    text::count,
};
use registry::{
    Outcome, Verb,
    person::Permission,
    poll::{self, PollAck},
};

const LISTED_MAX: usize = 20;

pub async fn show(ask: Ask) -> Answer {
    let registrar = ask.registrar().ok_or(Problem::Forbidden)?;
    let (waiting, oldest) =
        (poll::waiting(&ask.view, registrar)?, poll::oldest(&ask.view, registrar, LISTED_MAX)?);
    let mut page = Page::new("messages", ask.say("menu-messages"));
    if oldest.is_empty() {
        return Ok(page.block(Note::new(Tone::Ok, ask.say("messages-none"))).into());
    }
    page =
        page.lede(ask.tell("messages-waiting", &[("n", waiting.into()), ("shown", count(waiting).into())]));
    let may = ask.may(Permission::DomainWrite);
    for (at, (id, message)) in oldest.into_iter().enumerate() {
        let mut sheet = Sheet::new(ID[at.min(LISTED_MAX - 1)], ask.texts.minute(message.at))
            .end(Bit::Mute(ask.tell("message-number", &[("id", id.to_string().into())])))
            .part(Line::from(super::super::plan::in_words(&ask, &message.to_string())));
        // only the oldest message can be acknowledged, as in EPP
        if at == 0 && may {
            sheet = sheet.part(Part::Form(Form {
                action: "/messages".into(),
                fields: vec![Field::hidden("id", id.to_string())],
                button: ask.say("message-read"),
                hint: ask.say("message-read-hint"),
                ..Form::default()
            }));
        }
        page = page.block(sheet);
    }
    Ok(page.into())
}

const ID: [&str; LISTED_MAX] = [
    "m1", "m2", "m3", "m4", "m5", "m6", "m7", "m8", "m9", "m10", "m11", "m12", "m13", "m14", "m15", "m16",
    "m17", "m18", "m19", "m20",
];

pub async fn acknowledge(ask: Ask) -> Answer {
    let message = ask.form.get("id").parse().map_err(|_| Problem::Missing)?;
    let verb = Verb::PollAck(PollAck { message });
    let by = ask.who()?.person.actor("");
    match ask.site.state.submit(verb, by, ask.site.svtrids.next()).await? {
        Outcome::Done(_) => {
            ask.freshest().await;
            Ok(Reply::To("/messages".into()))
        }
        Outcome::Refused(refusal) => {
            let note = Note::new(Tone::Warn, refuse::sentence(ask.texts, &refusal));
            let page = Page::new("messages", ask.say("menu-messages")).block(note);
            Ok(Reply::Mend(Box::new(page.act(Act::new("/messages", ask.say("back"))))))
        }
        Outcome::Internal | Outcome::Expired | Outcome::Superseded => Err(Problem::Busy),
    }
}

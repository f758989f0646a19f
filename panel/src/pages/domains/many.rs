//! One act for many names: typed, pasted, or chosen in a list.

use super::acts::{self, ALL, Doing};
use crate::{
    ask::Ask,
    batch::{self, Batch},
    part::{Act, Field, Form, Kind, Page},
    plan,
    problem::Problem,
    reply::{Answer, Reply},
};
use registry::{DomainName, Verb, domain, person::Permission};
use storage::View;

/// What can be done with many names at a time. The rest needs details for each name.
const MANY: [Doing; 8] = [
    Doing::Renew,
    Doing::Hold,
    Doing::Release,
    Doing::Lock,
    Doing::Unlock,
    Doing::Approve,
    Doing::Reject,
    Doing::Delete,
];

fn words(ask: &Ask) -> impl Iterator<Item = (Doing, &'static str)> {
    let (writes, holds) = (ask.may(Permission::DomainWrite), ask.may(Permission::DomainHold));
    let may = move |doing: Doing| writes || (holds && matches!(doing, Doing::Hold | Doing::Release));
    ALL.into_iter()
        .map(|(doing, word, _)| (doing, word))
        .filter(move |(doing, _)| MANY.contains(doing) && may(*doing))
}

fn page(ask: &Ask) -> Page {
    let sent = |name: &str| if ask.form.has(name) { ask.form.get(name) } else { ask.query.get(name) };
    let chosen: Vec<&str> = ask.query.all("pick").collect();
    let names = if chosen.is_empty() { sent("names").to_owned() } else { chosen.join("\n") };
    let choice = words(ask).map(|(_, word)| (word.to_owned(), ask.say(&format!("many-{word}")))).collect();
    let years = (1..=10).map(|n: i64| (n.to_string(), ask.tell("years", &[("n", n.into())]))).collect();
    let mut fields = vec![
        Field::new("names", ask.say("names"), names)
            .kind(Kind::Area(6))
            .hint(ask.say("many-hint"))
            .required(),
        Field::new("act", ask.say("many-what"), sent("act")).kind(Kind::Choice(choice)),
    ];
    if ask.may(Permission::DomainWrite) {
        fields.push(Field::new("years", ask.say("many-years"), sent("years")).kind(Kind::Choice(years)));
    }
    if ask.is_staff() {
        let reason = Field::new("reason", ask.say("reason"), ask.form.get("reason"));
        fields.push(reason.hint(ask.say("reason-hint")).required());
    }
    let form = Form {
        action: "/bulk".into(),
        fields,
        button: ask.say("see-the-plan"),
        hint: ask.say("nothing-changes-yet"),
        back: Some(Act::new("/domains", ask.say("back"))),
        ..Form::default()
    };
    Page::new("domains", ask.say("many-title"))
        .below("/domains", ask.say("menu-domains"))
        .lede(ask.tell("names-at-a-time", &[("n", (batch::NAMES_MAX as u64).into())]))
        .block(plan::form_sheet(form))
}

pub async fn form(ask: Ask) -> Answer {
    Ok(page(&ask).into())
}

pub async fn act(ask: Ask) -> Answer {
    let refused = |why| {
        let page = page(&ask);
        Ok(Reply::mistake(page, why))
    };
    let Some((doing, word)) = words(&ask).find(|(_, word)| *word == ask.form.get("act")) else {
        return refused(ask.say("many-what").into());
    };
    let words = crate::pasted::names(&ask, ask.form.get("names"));
    let names = match words.and_then(|words| batch::typed(&ask, words)) {
        Ok(names) => names,
        Err(why) => return refused(why),
    };
    let (view, mut verbs, mut missing) = (ask.freshest().await, Vec::new(), Vec::new());
    for (name, stored) in &names {
        match command(&ask, &view, doing, stored)? {
            Some(verb) => verbs.push((name.clone(), verb)),
            None => missing.push(name.clone()),
        }
    }
    let n = [("n", (names.len() as u64).into())];
    let batch = Batch {
        title: ask.tell(&format!("many-{word}-title"), &n),
        button: ask.say(&format!("many-{word}")),
        reason: ask.form.get("reason").into(),
        stops: doing.stops(),
        back: "/bulk".into(),
        verbs,
        missing,
    };
    batch::plan(&ask, batch).await
}

/// The command for one name. `None`: it is not registered.
fn command(ask: &Ask, view: &View, doing: Doing, stored: &str) -> Result<Option<Verb>, Problem> {
    let Ok(name) = DomainName::parse(stored) else { return Ok(None) };
    domain::settled(view, &name)?.map(|domain| acts::command(ask, doing, &name, &domain)).transpose()
}

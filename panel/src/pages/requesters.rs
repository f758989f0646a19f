//! Accounts of those who often ask for registration data.

use super::disclosure::{sealing, seat};
use crate::{
    ask::Ask,
    part::{Act, Bit, Cell, Column, Field, Form, Kind, Line, Page, Part, Shape, Sheet, Table, Tone},
    plan::{self, Proposal},
    problem::Problem,
    reply::{Answer, Reply},
};
use registry::{
    Verb,
    disclosure::{self, Account, Petition, RequesterClose, RequesterOpen, RequesterToken},
    dnssec::hex,
    person::{self, Permission},
    tld::Who,
};

const LIST: &str = "/requesters";
const NEW: &str = "/requesters/new";
/// The length of a token, in random octets.
const TOKEN: usize = 16;

fn path(name: &str) -> String {
    format!("{LIST}/{name}/change")
}

pub fn kind(ask: &Ask, kind: Who) -> String {
    ask.say(&format!("who-{kind}"))
}

fn page(ask: &Ask, title: String) -> Page {
    Page::new("disclosure", title).below("/disclosure", ask.say("menu-disclosure"))
}

pub async fn list(ask: Ask) -> Answer {
    let may_change = ask.may(Permission::DisclosureApprove);
    let columns = vec![
        Column::key(ask.say("requester-name")),
        Column::new(ask.say("organisation")),
        Column::new(ask.say("kind")).second(),
        Column::new(ask.say("state")),
        Column::new(ask.say("since-when")).third(),
    ];
    let row = |(name, account): (String, Account)| {
        let state = match account.closed {
            Some(_) => Bit::State(Tone::Idle, Shape::Square, ask.say("requester-closed")),
            None => Bit::fine(ask.say("active")),
        };
        let is_link = may_change && account.closed.is_none();
        vec![
            Cell::from(if is_link { Bit::name(path(&name), name) } else { Bit::Text(name) }),
            account.organisation.into(),
            kind(&ask, account.kind).into(),
            state.into(),
            ask.texts.day(account.closed.unwrap_or(account.opened)).into(),
        ]
    };
    let table = Table::new(ask.say("requesters"), columns)
        .with(disclosure::accounts(&ask.view)?.into_iter().map(row));
    let sheet = match table.is_empty() {
        true => Sheet::plain().part(Line::from(ask.say("requesters-none"))),
        false => Sheet::plain().part(table),
    };
    let mut page = page(&ask, ask.say("requesters")).lede(ask.say("requesters-lede")).block(sheet);
    if may_change {
        page = page.act(Act::new(NEW, ask.say("requester-new")).icon("plus").first());
    }
    Ok(page.into())
}

fn typed(ask: &Ask, name: &'static str, label: &str) -> Field {
    Field::new(name, ask.say(label), ask.form.get(name)).required()
}

/// The fields that give somebody access: a new token, and how staff checked who gets it.
fn access(ask: &Ask) -> Vec<Field> {
    let text = ask.form.filled("token").filter(|_| token(ask).is_some());
    let text = text.unwrap_or_else(|| hex(&ask.site.draw::<TOKEN>()));
    vec![
        Field::new("token", ask.say("requester-secret"), text)
            .hint(ask.say("requester-secret-hint"))
            .required(),
        typed(ask, "reason", "reason").hint(ask.say("requester-reason-hint")),
    ]
}

/// The hash of the token in the form. `None`: it is not like those that the form offers.
fn token(ask: &Ask) -> Option<[u8; 32]> {
    let text = ask.form.get("token");
    let is_valid = text.len() == 2 * TOKEN && text.bytes().all(|octet| octet.is_ascii_hexdigit());
    is_valid.then(|| person::token(text.as_bytes()))
}

fn form(ask: &Ask, action: String, fields: Vec<Field>) -> Form {
    Form { action, fields, button: ask.say("see-the-plan"), ..Form::default() }
}

fn new_page(ask: &Ask) -> Page {
    let kinds = [Who::Authority, Who::Csirt, Who::Dispute].map(|who| (who.to_string(), kind(ask, who)));
    let mut fields = vec![
        typed(ask, "name", "requester-name").hint(ask.say("requester-name-hint")),
        typed(ask, "kind", "kind").kind(Kind::Choice(kinds.into())),
        typed(ask, "organisation", "organisation"),
        typed(ask, "person", "requester-person"),
        typed(ask, "email", "email").kind(Kind::Input("email")),
    ];
    fields.extend(access(ask));
    page(ask, ask.say("requester-open")).below(LIST, ask.say("requesters")).block(plan::form_sheet(form(
        ask,
        NEW.into(),
        fields,
    )))
}

pub async fn new(ask: Ask) -> Answer {
    Ok(new_page(&ask).into())
}

pub async fn open(ask: Ask) -> Answer {
    let (name, page) = (ask.form.get("name"), new_page(&ask));
    let owner = Petition {
        name: ask.form.get("person").into(),
        email: ask.form.get("email").into(),
        why: "-".into(),
        language: "en".into(),
    };
    if let Some(field) = owner.fault() {
        return Ok(Reply::mistake(page, ask.say(&format!("ask-{field}-wrong"))));
    }
    let Some(token) = token(&ask) else { return Ok(Reply::mistake(page, ask.say("requester-secret-wrong"))) };
    let repository = ask.site.repository(&ask.view)?;
    let open = RequesterOpen {
        name: name.into(),
        kind: Who::parse(ask.form.get("kind")).unwrap_or(Who::Anyone),
        organisation: ask.form.get("organisation").into(),
        token,
        owner: disclosure::seal_account(seat(&ask, &repository), name, ask.site.draw(), &owner)
            .map_err(sealing)?,
    };
    propose(&ask, ("open", name), Verb::RequesterOpen(Box::new(open)), page).await
}

fn edit_page(ask: &Ask) -> Result<Page, Problem> {
    let name = ask.path.get("id");
    let account = disclosure::account(&ask.view, name)?.filter(|account| account.closed.is_none());
    let account = account.ok_or(Problem::Missing)?;
    let sheet = |word: &'static str, mut fields: Vec<Field>| {
        fields.push(Field::hidden("act", word));
        Sheet::new(word, ask.say(&format!("requester-{word}"))).part(Part::Form(form(
            ask,
            path(name),
            fields,
        )))
    };
    Ok(page(ask, account.organisation)
        .below(LIST, ask.say("requesters"))
        .lede(kind(ask, account.kind))
        .lede(Bit::Code(name.into()))
        .block(sheet("replace", access(ask)))
        .block(sheet("close", vec![typed(ask, "reason", "reason").within("close")])))
}

pub async fn edit(ask: Ask) -> Answer {
    Ok(edit_page(&ask)?.into())
}

pub async fn change(ask: Ask) -> Answer {
    let (name, page) = (ask.path.get("id"), edit_page(&ask)?);
    let (word, verb) = match (ask.form.get("act"), token(&ask)) {
        ("close", _) => ("close", Verb::RequesterClose(RequesterClose { name: name.into() })),
        (_, Some(token)) => ("replace", Verb::RequesterToken(RequesterToken { name: name.into(), token })),
        (_, None) => return Ok(Reply::mistake(page, ask.say("requester-secret-wrong"))),
    };
    propose(&ask, (word, name), verb, page).await
}

async fn propose(ask: &Ask, (word, name): (&str, &str), verb: Verb, mut page: Page) -> Answer {
    let button = ask.say(&format!("requester-{word}"));
    let proposal = Proposal {
        verb,
        reason: ask.form.get("reason").into(),
        title: format!("{button}: {name}"),
        button,
        stops: word == "close",
        back: if word == "open" { NEW.into() } else { path(name) },
        done: LIST.into(),
    };
    plan::or_form(ask, proposal, |refusal| {
        page.blocks.insert(0, plan::refused(ask, refusal).into());
        page
    })
    .await
}

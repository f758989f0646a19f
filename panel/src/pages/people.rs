//! People: colleagues, their roles, and their credentials.

use super::{domains::history_table, roles};
use crate::{
    ask::Ask,
    part::{Act, Bit, Block, Cell, Column, Fact, Field, Form, Note, Page, Part, Shape, Sheet, Table, Tone},
    plan::{self, Proposal},
    problem::Problem,
    reply::{Answer, Reply},
};
use registry::{
    Verb,
    history::{ObjectKind, history},
    person::{
        self, CodeSecret, Permission, Person, PersonAdd, PersonRemove, PersonSecrets, PersonUpdate, Role,
    },
    registrar,
    seal::Sealed,
};

/// The length of a password that the panel makes, and its characters.
const PASSWORD: usize = 20;
const LETTERS: &[u8] = b"abcdefghjkmnpqrstuvwxyzABCDEFGHJKLMNPQRSTUVWXYZ23456789";

fn path(name: &str) -> String {
    format!("/people/{name}")
}

pub async fn list(ask: Ask) -> Answer {
    let columns = vec![
        Column::key(ask.say("user-name")),
        Column::new(ask.say("role")),
        Column::new(ask.say("last-used")).second(),
        Column::new(ask.say("until-when")).third(),
    ];
    let row = |person: &Person| {
        let sessions = person::sessions(&ask.view, &person.name)?;
        let used = sessions.iter().map(|(_, session)| session.used).max();
        Ok::<_, Problem>(vec![
            Cell::from(Bit::name(path(&person.name), person.name.as_str())),
            roles::name(&ask, person.role)?.into(),
            used.map(|at| ask.texts.minute(at)).into(),
            person.until.map(|at| ask.texts.day(at)).into(),
        ])
    };
    let rows =
        person::of_tenant(&ask.view, ask.registrar())?.iter().map(row).collect::<Result<Vec<_>, _>>()?;
    let title = ask.say("menu-people");
    let mut page = Page::new("people", title.clone()).lede(ask.say("people-lede"));
    if crate::routes::may_see(&ask, "/roles") {
        page = page.act(Act::new("/roles", ask.say("roles")).icon("key"));
    }
    if crate::routes::may_see(&ask, "/people/new") {
        page = page.act(Act::new("/people/new", ask.say("add-person")).icon("plus").first());
    }
    Ok(page.block(Sheet::plain().part(Table::new(title, columns).with(rows))).into())
}

/// A person whom the reader may know about.
fn find(ask: &Ask) -> Result<Person, Problem> {
    let found = person::by_name(&ask.view, ask.path.get("name"))?;
    let own = ask.registrar();
    found.filter(|person| own.is_none() || person.registrar == own).ok_or(Problem::Missing)
}

/// The role that the form names.
fn typed_role(ask: &Ask) -> Result<Role, Problem> {
    person::role_by_name(&ask.view, ask.form.get("role"))?.ok_or(Problem::Missing)
}

fn reason(ask: &Ask) -> Option<Field> {
    ask.is_staff().then(|| Field::new("reason", ask.say("reason"), ask.form.get("reason")).required())
}

pub async fn show(ask: Ask) -> Answer {
    let person = find(&ask)?;
    let works_for = match person.registrar {
        Some(id) => registrar::handle_of(&ask.view, id)?,
        None => ask.say("registry"),
    };
    let state = match person.lives(ask.at()) {
        true => Bit::fine(ask.say("active")),
        false => Bit::State(Tone::Idle, Shape::Square, ask.say("removed")),
    };
    let mut facts = vec![
        Fact::new(ask.say("works-for"), works_for),
        Fact::new(ask.say("role"), roles::name(&ask, person.role)?),
        Fact::new(ask.say("created"), ask.texts.minute(person.created)),
    ];
    facts.extend(person.until.map(|until| Fact::new(ask.say("until-when"), ask.texts.minute(until))));
    let past = history(&ask.view, ObjectKind::Person, &person.name, None, 10)?;
    let left = vec![
        Sheet::new("about", ask.say("details")).part(Part::Facts(facts)).into(),
        Sheet::new("history", ask.say("history")).part(history_table(&ask, &past.entries)).into(),
    ];
    let mut right: Vec<Block> = Vec::new();
    if ask.may(Permission::PersonManage) && person.removed.is_none() {
        let to = path(&person.name);
        let form = |word: &str, mut fields: Vec<Field>, stops| {
            fields.extend(reason(&ask));
            let (button, action) = (ask.say(&format!("person-{word}")), format!("{to}/{word}"));
            Part::Form(Form { action, fields, button, stops, ..Form::default() })
        };
        let choice = Field::new("role", ask.say("role"), person::role_name(&ask.view, person.role)?)
            .kind(roles::choice(&ask, person.registrar.is_none())?);
        right.push(Sheet::new("role", ask.say("role")).part(form("role", vec![choice], false)).into());
        let fresh = secret_fields(&ask);
        right.push(Sheet::new("secrets", ask.say("new-secrets")).part(form("secrets", fresh, false)).into());
        right.push(
            Sheet::new("remove", ask.say("person-remove")).part(form("remove", Vec::new(), true)).into(),
        );
    }
    let page = Page::new("people", person.name.clone()).below("/people", ask.say("menu-people")).lede(state);
    Ok(page.block(Block::Columns("aside", left, right)).into())
}

/// A new password and a new secret for one-time codes, which the reader passes on.
pub fn secret_fields(ask: &Ask) -> Vec<Field> {
    let octets: [u8; 32] = ask.site.draw();
    let letter = |octet: &u8| char::from(LETTERS[usize::from(*octet) % LETTERS.len()]);
    let password: String = octets[..PASSWORD].iter().map(letter).collect();
    let codes = CodeSecret::new(ask.site.draw()).text();
    let typed = |name: &str, usual: String| ask.form.filled(name).unwrap_or(usual);
    vec![
        Field::new("password", ask.say("password"), typed("password", password))
            .hint(ask.say("new-password-hint")),
        Field::new("codes", ask.say("code-secret"), typed("codes", codes)).hint(ask.say("code-secret-hint")),
    ]
}

/// Encrypts the form's secrets, or says what is wrong with them.
pub async fn sealed(ask: &Ask, name: &str) -> Result<Result<(Sealed, Sealed), String>, Problem> {
    let password = ask.form.raw("password").to_owned();
    if let Err(why) = person::judge(&password, name) {
        return Ok(Err(why.to_owned()));
    }
    let Some(codes) = CodeSecret::parse(ask.form.get("codes")) else {
        return Ok(Err(ask.say("code-secret-unreadable")));
    };
    let (site, repository, name) = (ask.site.clone(), ask.site.repository(&ask.view)?, name.to_owned());
    let sealed = tokio::task::spawn_blocking(move || {
        let random = (site.draw(), site.draw());
        let password = person::seal_password(&site.keys, &repository, &name, random, &password)?;
        Ok::<_, registry::seal::SealFault>((
            password,
            person::seal_code_secret(&site.keys, &repository, &name, site.draw(), &codes)?,
        ))
    });
    let sealed = sealed.await.map_err(|why| Problem::Fault(why.to_string()))?;
    sealed.map(Ok).map_err(|why| Problem::Fault(why.to_string()))
}

fn new_page(ask: &Ask) -> Result<Page, Problem> {
    let mut fields = vec![
        Field::new("name", ask.say("user-name"), ask.form.get("name"))
            .hint(ask.say("person-name-hint"))
            .required(),
        Field::new("role", ask.say("role"), ask.form.get("role")).kind(roles::choice(ask, ask.is_staff())?),
    ];
    fields.extend(secret_fields(ask));
    fields.extend(reason(ask));
    let form = Form {
        action: "/people/new".into(),
        fields,
        button: ask.say("see-the-plan"),
        hint: ask.say("add-person-hint"),
        back: Some(Act::new("/people", ask.say("back"))),
        ..Form::default()
    };
    Ok(Page::new("people", ask.say("add-person"))
        .below("/people", ask.say("menu-people"))
        .block(plan::form_sheet(form)))
}

pub async fn new(ask: Ask) -> Answer {
    Ok(new_page(&ask)?.into())
}

pub async fn add(ask: Ask) -> Answer {
    let name = ask.form.get("name").to_owned();
    let page = new_page(&ask)?;
    let (password, codes) = match sealed(&ask, &name).await? {
        Ok(sealed) => sealed,
        Err(why) => {
            return Ok(Reply::mistake(page, why));
        }
    };
    let add = PersonAdd {
        name: name.clone(),
        role: typed_role(&ask)?,
        registrar: ask.registrar().map(|id| registrar::handle_of(&ask.view, id)).transpose()?,
        until: None,
        certificate: None,
        language: ask.texts.tag().into(),
        password: Some(password),
        code_secret: Some(codes),
    };
    let title = ask.tell("add-person-title", &[("name", name.as_str().into())]);
    propose(&ask, Verb::PersonAdd(Box::new(add)), title, page, path(&name)).await
}

async fn propose(ask: &Ask, verb: Verb, title: String, mut page: Page, done: String) -> Answer {
    let proposal = Proposal {
        stops: matches!(verb, Verb::PersonRemove(_)),
        verb,
        reason: ask.form.get("reason").into(),
        title,
        button: ask.say("save"),
        back: ask.here.clone(),
        done,
    };
    plan::or_form(ask, proposal, |refusal| {
        page.blocks.insert(0, plan::refused(ask, refusal).into());
        page
    })
    .await
}

fn empty(ask: &Ask, person: &Person) -> Page {
    Page::new("people", person.name.clone()).act(Act::new(path(&person.name), ask.say("back")))
}

pub async fn role_change(ask: Ask) -> Answer {
    let person = find(&ask)?;
    let role = Some(typed_role(&ask)?);
    let update = PersonUpdate { name: person.name.clone(), role, ..PersonUpdate::default() };
    let title = ask.tell("person-role-title", &[("name", person.name.as_str().into())]);
    propose(&ask, Verb::PersonUpdate(Box::new(update)), title, empty(&ask, &person), path(&person.name)).await
}

pub async fn secrets(ask: Ask) -> Answer {
    let person = find(&ask)?;
    let (password, codes) = match sealed(&ask, &person.name).await? {
        Ok(sealed) => sealed,
        Err(why) => {
            return Ok(Reply::Mend(Box::new(empty(&ask, &person).block(Note::new(Tone::Bad, why)))));
        }
    };
    let secrets =
        PersonSecrets { name: person.name.clone(), password: Some(password), code_secret: Some(codes) };
    let title = ask.tell("person-secrets-title", &[("name", person.name.as_str().into())]);
    propose(&ask, Verb::PersonSecrets(Box::new(secrets)), title, empty(&ask, &person), path(&person.name))
        .await
}

pub async fn remove(ask: Ask) -> Answer {
    let person = find(&ask)?;
    let verb = Verb::PersonRemove(PersonRemove { name: person.name.clone() });
    let title = ask.tell("person-remove-title", &[("name", person.name.as_str().into())]);
    propose(&ask, verb, title, empty(&ask, &person), "/people".into()).await
}

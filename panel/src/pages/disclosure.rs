//! Requests for data that is not public: the public form, and the page with a request's answer. Requesters reach that page
//! through a mailed link. To see the disclosed data, they also need the code that the form showed.

use super::domains::unicode;
use crate::{
    ask::Ask,
    part::{Bit, Fact, Field, Form, Kind, Line, Note, Page, Part, Sheet, Tone},
    plan,
    problem::Problem,
    reply::{Answer, Reply},
    server::escaped,
};
use registry::{
    Actor, DomainName, Freshness, Outcome, Refusal, Reply as RegistryReply, Verb,
    disclosure::{
        self, Code, DisclosureAsk, DisclosureCollect, DisclosureConfirm, Part as Paper, Petition, Request,
        Requested, Requester, State,
    },
    registrar,
    tld::{self, Place, Tld, Who},
    verification::{Claim, Claims},
    view,
};
use std::{collections::BTreeSet, sync::Arc};

/// The keys and the name of the repository, for papers.
pub fn seat<'a>(ask: &'a Ask, repository: &'a str) -> (&'a registry::seal::Keys, &'a str) {
    (&ask.site.keys, repository)
}

pub fn sealing(why: registry::seal::SealFault) -> Problem {
    Problem::Fault(why.to_string())
}

/// The fields that a form has ticked, or a list of words names.
pub fn ticked(ask: &Ask) -> Claims {
    Claim::ALL.into_iter().filter(|claim| ask.form.has(tick_name(*claim))).collect()
}

fn tick_name(claim: Claim) -> &'static str {
    match claim {
        Claim::Name => "wants-name",
        Claim::Address => "wants-address",
        Claim::Email => "wants-email",
        Claim::Phone => "wants-phone",
    }
}

/// A box for each field.
pub fn ticks(ask: &Ask, of: Claims) -> impl Iterator<Item = Field> {
    of.iter().map(|claim| {
        let value = if ask.form.has(tick_name(claim)) { "yes" } else { "" };
        let label = ask.tell("ask-field", &[("field", field(ask, claim).into())]);
        Field::new(tick_name(claim), label, value).kind(Kind::Tick)
    })
}

pub fn field(ask: &Ask, claim: Claim) -> String {
    ask.say(&format!("data-{}", claim.word()))
}

pub fn fields(ask: &Ask, of: Claims) -> String {
    if of.is_empty() {
        return ask.say("nothing");
    }
    of.iter().map(|claim| field(ask, claim)).collect::<Vec<_>>().join(", ")
}

/// A ground as people read it; operators may have words of their own.
pub fn ground(ask: &Ask, word: &str) -> String {
    ask.texts.find(&format!("ground-{word}"), &[]).unwrap_or_else(|| word.to_owned())
}

/// The grounds on which everybody can ask, in any zone.
fn grounds(ask: &Ask) -> Result<Vec<(String, String)>, Problem> {
    let zones = tld::all(&ask.view)?;
    let rows = zones.iter().flat_map(|(_, tld)| &tld.policy.disclosure).filter(|row| row.who == Who::Anyone);
    let words: BTreeSet<&str> = rows.map(|row| &*row.ground).collect();
    Ok(words.into_iter().map(|word| (word.to_owned(), ground(ask, word))).collect())
}

pub async fn new(ask: Ask) -> Answer {
    Ok(form_page(&ask, None)?.into())
}

fn form_page(ask: &Ask, wrong: Option<(&str, String)>) -> Result<Page, Problem> {
    let page = Page::new("", ask.say("ask-title")).wide().lede(ask.say("ask-lede"));
    let grounds = grounds(ask)?;
    if grounds.is_empty() {
        return Ok(page.block(Note::new(Tone::Info, ask.say("ask-nowhere"))));
    }
    let (name, why) = wrong.unwrap_or_default();
    let name_of = ask.form.filled("domain").unwrap_or_else(|| ask.query.get("domain").to_owned());
    let text = |id: &'static str, label: &str, value: &str| Field::new(id, ask.say(label), value).required();
    let mut fields = vec![
        text("domain", "domain-name", &name_of),
        Field::new("ground", ask.say("ask-ground"), ask.form.get("ground")).kind(Kind::Choice(grounds)),
    ];
    fields.extend(ticks(ask, Claim::ALL.into_iter().collect()));
    fields.extend([
        text("why", "ask-why", ask.form.get("why")).kind(Kind::Area(6)).hint(ask.say("ask-why-hint")),
        text("name", "ask-name", ask.form.get("name")).autocomplete("name").hint(ask.say("ask-name-hint")),
        text("email", "email", ask.form.get("email"))
            .kind(Kind::Input("email"))
            .autocomplete("email")
            .hint(ask.say("ask-email-hint")),
        Field::new("urgent", ask.say("ask-urgent"), ask.form.get("urgent")).kind(Kind::Tick),
    ]);
    let form = Form {
        action: "/disclosure/new".into(),
        fields: fields.into_iter().map(|field| field.wrong(name, &why)).collect(),
        button: ask.say("ask-button"),
        hint: ask.say("ask-hint"),
        ..Form::default()
    };
    let mut page = page;
    if name == "fields" {
        page = page.block(Note::new(Tone::Bad, why));
    }
    Ok(page.block(plan::form_sheet(form)))
}

/// The registered name that somebody means: people also type `www.` and the like.
fn meant(ask: &Ask, text: &str) -> Result<Option<(DomainName, Arc<Tld>)>, Problem> {
    let text = text.trim().trim_start_matches("https://").trim_start_matches("http://");
    let text = text.split('/').next().unwrap_or_default();
    let Some(name) = view::ascii(text).ok().and_then(|name| DomainName::parse(&name).ok()) else {
        return Ok(None);
    };
    Ok(match tld::place(&ask.view, &name)? {
        Place::Registrable { tld, name, .. } | Place::Below { domain: name, tld } => Some((name, tld)),
        Place::Foreign | Place::Zone { .. } => None,
    })
}

/// Takes a request. Nobody works on it before its e-mail address is confirmed.
pub async fn ask(ask: Ask) -> Answer {
    let mend = |field: &str, id: &str| -> Answer {
        Ok(Reply::Mend(Box::new(form_page(&ask, Some((field, ask.say(id))))?)))
    };
    let petition = Petition {
        name: ask.form.get("name").into(),
        email: ask.form.get("email").into(),
        why: ask.form.get("why").into(),
        language: ask.texts.tag().into(),
    };
    let Some((name, tld)) = meant(&ask, ask.form.get("domain"))? else {
        return mend("domain", "ask-not-here");
    };
    if tld.policy.disclosure.is_empty() {
        return Ok(at_registrar(&ask, &name)?.into());
    }
    match petition.fault() {
        Some("name") => return mend("name", "ask-name-wrong"),
        Some("email") => return mend("email", "ask-email-wrong"),
        Some(_) => return mend("why", "ask-why-wrong"),
        None => {}
    }
    let wanted = ticked(&ask);
    if wanted.is_empty() {
        return mend("fields", "ask-fields-none");
    }
    // each request costs a mail: one source can't send many
    if !ask.site.memory.requests.admit(ask.peer) {
        return Err(Problem::TooMany(ask.site.memory.requests.wait_s(ask.peer)));
    }
    let repository = ask.site.repository(&ask.view)?;
    let seat = seat(&ask, &repository);
    let text = Code::text(ask.site.draw());
    let code = Code::of(&text);
    let verb = DisclosureAsk {
        requester: Requester::Person(disclosure::address_hash(seat, &petition.email).map_err(sealing)?),
        name: name.to_string(),
        ground: ask.form.get("ground").into(),
        fields: wanted,
        is_urgent: ask.form.has("urgent"),
        wants_silence: false,
        code,
        petition: disclosure::seal(seat, (&code, Paper::Petition), ask.site.draw(), &petition)
            .map_err(sealing)?,
        copy: None,
    };
    match submit(&ask, Verb::DisclosureAsk(Box::new(verb))).await? {
        Ok(_) => {}
        Err(refusal) => {
            let mut page = form_page(&ask, None)?;
            page.blocks.insert(0, plan::refused(&ask, &refusal).into());
            return Ok(Reply::Mend(Box::new(page)));
        }
    }
    let code = Sheet::new("code", ask.say("ask-code")).part(Part::Say(Bit::Code(text).into()));
    let sent = ask.tell("ask-sent", &[("address", petition.email.into())]);
    Ok(Page::new("", ask.say("ask-sent-title"))
        .wide()
        .lede(sent)
        .block(code.part(Line::from(ask.say("ask-code-text"))))
        .into())
}

/// Carries out what a requester or holder does.
pub async fn submit(ask: &Ask, verb: Verb) -> Result<Result<RegistryReply, Refusal>, Problem> {
    match ask.site.state.submit(verb, Actor::System, ask.site.svtrids.next()).await? {
        Outcome::Done(reply) => Ok(Ok(reply)),
        Outcome::Refused(refusal) => Ok(Err(refusal)),
        Outcome::Internal | Outcome::Expired | Outcome::Superseded => Err(Problem::Busy),
    }
}

/// In zones that disclose nothing, the registrar has the data.
fn at_registrar(ask: &Ask, name: &DomainName) -> Result<Page, Problem> {
    let page = Page::new("", unicode(name)).wide();
    let Some(domain) = registry::domain::settled(&ask.view, name)? else {
        return Ok(page.block(Note::new(Tone::Info, ask.say("ask-free"))));
    };
    let facts = registrar_facts(ask, domain.sponsor)?;
    Ok(page
        .lede(ask.say("ask-registrar"))
        .block(Sheet::new("registrar", ask.say("registrar")).part(Part::Facts(facts))))
}

fn registrar_facts(ask: &Ask, sponsor: u64) -> Result<Vec<Fact>, Problem> {
    let Some(registrar) = registrar::by_id(&ask.view, sponsor)? else { return Ok(Vec::new()) };
    let profile = registrar.profile;
    let optional = |id: &str, value: Option<String>| value.map(|value| Fact::new(ask.say(id), value));
    let mut facts = vec![Fact::new(ask.say("registrar"), profile.name)];
    facts.extend(optional("website", profile.url));
    facts.extend(optional("email", profile.abuse_email.or(profile.email)));
    facts.extend(optional("phone", profile.abuse_phone.or(profile.phone)));
    Ok(facts)
}

/// The request that the link of the path opens, in the newest state.
async fn find(ask: &Ask) -> Result<(u64, Request, Petition), Problem> {
    if ask.site.memory.guesses.must_wait(ask.peer) {
        return Err(Problem::TooMany(ask.site.memory.guesses.wait_s(ask.peer)));
    }
    let view = ask.site.state.view(Freshness::Linearizable).await?;
    let repository = ask.site.repository(&view)?;
    if let Some(found) = disclosure::by_link(seat(ask, &repository), &view, ask.path.get("link"))? {
        return Ok(found);
    }
    ask.site.memory.guesses.wrong(ask.peer);
    Err(Problem::Dead)
}

/// The path of a request's page: what is public has no other trace of it.
fn own_path(ask: &Ask) -> String {
    format!("/disclosure/r/{}", escaped(ask.path.get("link")))
}

/// Only shows: mail filters open links, too.
pub async fn status(ask: Ask) -> Answer {
    let (_, request, _) = find(&ask).await?;
    Ok(page(&ask, &request, None, None)?.into())
}

/// Confirms a request, or opens its copy.
pub async fn act(ask: Ask) -> Answer {
    let (number, request, _) = find(&ask).await?;
    if ask.form.get("say") == "confirm" {
        return match submit(&ask, Verb::DisclosureConfirm(DisclosureConfirm { number })).await? {
            Ok(_) => {
                ask.freshest().await;
                Ok(Reply::To(own_path(&ask)))
            }
            Err(refusal) => Err(refusal.into()),
        };
    }
    let Some(copy) = &request.papers.copy else { return Ok(page(&ask, &request, None, None)?.into()) };
    let repository = ask.site.repository(&ask.view)?;
    let data: Requested =
        disclosure::open(seat(&ask, &repository), (&request.code, Paper::Copy), copy).map_err(sealing)?;
    let code = Code::of(ask.form.get("code"));
    match submit(&ask, Verb::DisclosureCollect(DisclosureCollect { number, code })).await? {
        Ok(RegistryReply::CodeChecked { is_right: true, .. }) => {
            Ok(page(&ask, &request, Some(&data), None)?.into())
        }
        Ok(RegistryReply::CodeChecked { left: 0, .. }) | Err(Refusal::NotFound { .. }) => {
            let note = Note::new(Tone::Bad, ask.say("copy-closed"));
            Ok(Reply::Mend(Box::new(Page::new("", unicode(&request.name)).wide().block(note))))
        }
        Ok(RegistryReply::CodeChecked { left, .. }) => {
            let wrong = ask.tell("copy-code-wrong", &[("n", i64::from(left).into())]);
            Ok(Reply::Mend(Box::new(page(&ask, &request, None, Some(&wrong))?)))
        }
        Ok(_) => Err(Problem::Busy),
        Err(refusal) => Err(refusal.into()),
    }
}

/// A request as its requester sees it. `data`: what was given, once the code was right.
fn page(
    ask: &Ask,
    request: &Request,
    data: Option<&Requested>,
    wrong: Option<&str>,
) -> Result<Page, Problem> {
    let state = request.state();
    let until = |at: Option<registry::Timestamp>| at.map(|at| ask.texts.minute(at)).unwrap_or_default();
    let lede = match state {
        State::Unconfirmed => ask.say("request-unconfirmed"),
        State::Open | State::Proposed => ask.tell("request-open", &[("time", until(request.due()).into())]),
        other => ask.say(&format!("request-{}-text", other.word().replace('_', "-"))),
    };
    let mut facts = vec![
        Fact::new(ask.say("domain-name"), unicode(&request.name)),
        Fact::new(ask.say("ask-ground"), ground(ask, &request.ground)),
        Fact::new(ask.say("request-fields"), fields(ask, request.fields)),
    ];
    if let Some(answer) = request.answer.as_ref().filter(|_| state == State::Granted) {
        facts.push(Fact::new(ask.say("request-given"), fields(ask, answer.fields)));
    }
    if let Some(reason) = reason(ask, request)? {
        facts.push(Fact::new(ask.say("reason"), reason));
    }
    let mut page = Page::new("", ask.say("request-title"))
        .wide()
        .lede(lede)
        .block(Sheet::new("request", ask.say("details")).part(Part::Facts(facts)));
    if state == State::Unconfirmed {
        let form = Form {
            action: own_path(ask),
            fields: vec![Field::hidden("say", "confirm")],
            button: ask.say("request-confirm"),
            hint: ask.say("request-confirm-hint"),
            ..Form::default()
        };
        page = page.block(plan::form_sheet(form));
    }
    if let Some(data) = data {
        let lines = |(claim, lines): &(Claim, Vec<String>)| {
            Fact::new(field(ask, *claim), if lines.is_empty() { ask.say("none") } else { lines.join("; ") })
        };
        let sheet = Sheet::new("data", ask.say("request-data")).hint(ask.say("request-data-hint"));
        return Ok(page.block(sheet.part(Part::Facts(data.iter().map(lines).collect()))));
    }
    if let Some(until) = request.copy_until() {
        let code = Field::new("code", ask.say("request-code"), "").required();
        let hint = ask.tell("request-code-hint", &[("time", ask.texts.minute(until).into())]);
        let form = Form {
            action: own_path(ask),
            fields: vec![code.hint(hint).wrong("code", wrong.unwrap_or_default())],
            button: ask.say("request-read"),
            ..Form::default()
        };
        page = page.block(plan::form_sheet(form));
    } else if state == State::Granted {
        page = page.block(Note::new(Tone::Info, ask.say("copy-gone")));
    }
    Ok(page)
}

/// Why staff decided so.
pub fn reason(ask: &Ask, request: &Request) -> Result<Option<String>, Problem> {
    let repository = ask.site.repository(&ask.view)?;
    let sealed = request.papers.reason.as_ref().filter(|_| request.answer.is_some());
    let open = |sealed| disclosure::open(seat(ask, &repository), (&request.code, Paper::Reason), sealed);
    sealed.map(open).transpose().map_err(sealing)
}

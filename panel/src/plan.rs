//! Every change is planned on the newest state and shown to the person. Only then is it carried out, exactly once.
//!
//! The plan's page contains the whole command, encrypted. So any node can carry out exactly what the person read, and
//! nothing is lost while there is no leader. The page also contains the command's identifier: a second click returns the
//! outcome of the first one.

use crate::{
    ask::Ask,
    door,
    part::{Act, Bit, Block, Field, Figure, Form, Note, Page, Part, Sheet, Table, Tone},
    part::{Cell, Column},
    particulars,
    problem::Problem,
    refuse,
    reply::{Answer, Reply},
    sealed,
    text::grouped,
};
use registry::{
    Actor, Freshness, Outcome, Refusal, Reply as RegistryReply, SvTrid, Timestamp, Verb,
    approval::ApprovalRequest,
    event::{Payment, Service},
    history::{self, Change, Foreseen, Touched, What},
    journal,
    money::{Decimal, Entry, Kind, Money, Offer, Terms},
    person::{self, needs},
    tables::JOURNAL,
};
use ring::digest::{SHA256, digest};
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};
use storage::{Read, View};

/// How old a plan can be when it is carried out. An older one is made again and shown again.
const READ_MS: i64 = 30 * 60_000;
/// Outcomes of older commands may be forgotten. Then the journal is searched.
const REMEMBERED_MS: i64 = journal::REMEMBERED_MS - 30_000;

/// A command that somebody wants to carry out.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Proposal {
    pub verb: Verb,
    /// The registry's people must give a reason; for others it is empty.
    pub reason: String,
    /// `Renew example.test`
    pub title: String,
    pub button: String,
    /// Whether it stops something, or can't be undone.
    pub stops: bool,
    /// The page with the form, and the page that follows when the command is done.
    pub back: String,
    pub done: String,
}

/// What the browser keeps until the person confirms.
#[derive(Serialize, Deserialize)]
struct Ticket {
    proposal: Proposal,
    svtrid: SvTrid,
    at: Timestamp,
    /// The fingerprint of everything that the command would change, and of its price.
    version: [u8; 32],
    /// Whether a second person must approve it.
    asks: bool,
}

/// A plan, or why there is none. Then the form is shown again with its text.
pub enum Planned {
    Page(Box<Page>),
    Refused(Refusal),
}

const KIND: &str = "panel plan";

fn open(ask: &Ask, text: &str) -> Result<Ticket, Problem> {
    let whose = &ask.who()?.person.name;
    sealed::open(ask, (KIND, whose), text).ok_or(Problem::Missing)
}

/// Plans a command and shows what it would do.
///
/// # Errors
/// A fault; nobody is logged in.
pub async fn plan(ask: &Ask, mut proposal: Proposal) -> Result<Planned, Problem> {
    let view = ask.freshest().await;
    let (seen, asks) = priced(ask, &view, &mut proposal.verb, &proposal.reason)?;
    if let Outcome::Refused(refusal) = seen.outcome {
        return Ok(Planned::Refused(refusal));
    }
    let (svtrid, at) = (ask.site.svtrids.next(), ask.site.state.now());
    let ticket = Ticket { proposal, svtrid, at, version: version(&seen), asks };
    Ok(Planned::Page(Box::new(page(ask, &ticket, &seen, None)?)))
}

/// Tries a command. If it must name its price, the price is added: the person reads it in the plan, and pays no more.
///
/// # Errors
/// As [`plan`].
pub fn priced(ask: &Ask, view: &View, verb: &mut Verb, reason: &str) -> Result<(Foreseen, bool), Problem> {
    let tried = try_out(ask, view, verb, reason)?;
    let Outcome::Refused(Refusal::FeeRequired { total, .. }) = &tried.0.outcome else { return Ok(tried) };
    let amount = Decimal::parse(&total.currency.show(total.units)).unwrap_or_default();
    let fee = Some(Offer { amount, currency: Some(total.currency.as_str().into()) });
    *verb = verb.clone().with_terms(Terms { fee, ..Terms::default() });
    try_out(ask, view, verb, reason)
}

/// The effects of a command, and whether a second person must approve it.
///
/// # Errors
/// As [`plan`].
pub fn try_out(ask: &Ask, view: &View, verb: &Verb, reason: &str) -> Result<(Foreseen, bool), Problem> {
    let by = ask.who()?.person.actor(reason);
    let at = ask.site.state.now();
    let seen = history::foresee(view, &by, verb, at)?;
    if !needs_approval(verb, &seen.outcome) {
        return Ok((seen, false));
    }
    // the effects once it is approved
    let seen = history::foresee(view, &Actor::operator("plan").because(reason), verb, at)?;
    Ok((seen, true))
}

/// Whether only a second person is missing. Authors who approve their own plan get the same refusal, but for good.
fn needs_approval(verb: &Verb, outcome: &Outcome) -> bool {
    *outcome == Outcome::Refused(Refusal::SecondPersonNeeded) && !matches!(verb, Verb::ApprovalGrant(_))
}

/// A fingerprint that stays equal until somebody changes one of the objects, or the price.
pub fn version(seen: &Foreseen) -> [u8; 32] {
    let objects: Vec<_> = seen.objects.iter().map(|o| (o.kind, &o.name, o.before)).collect();
    let money: Vec<_> = seen.entries.iter().map(|entry| (entry.registrar, entry.money)).collect();
    let text = format!("{objects:?} {:?} {:?} {money:?}", seen.charges, seen.refunds);
    let mut octets = [0; 32];
    octets.copy_from_slice(digest(&SHA256, text.as_bytes()).as_ref());
    octets
}

fn page(ask: &Ask, ticket: &Ticket, seen: &Foreseen, note: Option<Note>) -> Result<Page, Problem> {
    let Ticket { proposal, asks, .. } = ticket;
    let whose = &ask.who()?.person.name;
    let sealed = sealed::seal(ask, (KIND, whose), ticket)?;
    let steps =
        ["plan-step-form", "plan-step-read", if *asks { "plan-step-colleague" } else { "plan-step-done" }];
    let mut page = Page::new("", proposal.title.clone()).lede(ask.say("plan-lede"));
    if let Some(note) = note {
        page = page.block(note);
    }
    page = page.block(Block::Steps {
        label: ask.say("plan-steps"),
        steps: steps.map(|id| ask.say(id)).into(),
        here: 1,
    });
    page = page.block(Block::Figures(figures(ask, seen, *asks)));
    page.blocks.extend(particulars::sheet(ask, &proposal.verb)?.map(Block::Sheet));
    for (at, object) in seen.objects.iter().enumerate() {
        page = page.block(sheet(ask, object, at));
    }
    let form = Form {
        action: "/apply".into(),
        fields: vec![Field::hidden("ticket", sealed)],
        button: if *asks { ask.say("send-for-approval") } else { proposal.button.clone() },
        stops: proposal.stops && !asks,
        hint: ask.say("plan-hint"),
        back: Some(Act::new(proposal.back.clone(), ask.say("back"))),
        finishes: true,
        ..Form::default()
    };
    Ok(page.block(Block::Finish(form)))
}

fn figures(ask: &Ask, seen: &Foreseen, asks: bool) -> Vec<Figure> {
    let paid = |all: &[Payment]| {
        let one = |payment: &Payment| {
            let years = i64::from(payment.years);
            ask.tell(&format!("service-{}", service(payment.what)), &[("years", years.into())])
        };
        all.iter().map(one).collect::<Vec<_>>().join(", ")
    };
    let figure = |term: &str, value: String, text: String| Figure::new(ask.say(term), value, text);
    let charged = match (seen.charges.is_empty(), moved(seen, |entry| entry.money.units < 0)) {
        (true, _) => figure("plan-charged", ask.say("nothing"), ask.say("plan-charged-nothing")),
        (false, None) => figure("plan-charged", paid(&seen.charges), ask.say("plan-charged-text")),
        (false, Some(sum)) => figure("plan-charged", sum, paid(&seen.charges)),
    };
    let mut all = vec![charged];
    if !seen.refunds.is_empty() {
        let sum = moved(seen, |entry| entry.money.units > 0);
        let (value, text) = match sum {
            Some(sum) => (sum, paid(&seen.refunds)),
            None => (paid(&seen.refunds), ask.say("plan-refunded-text")),
        };
        all.push(figure("plan-refunded", value, text));
    }
    if let Some(sum) = moved(seen, |entry| matches!(entry.kind, Kind::Payment)) {
        all.push(figure("plan-booked", sum, ask.say("plan-booked-text")));
    }
    let approval = if asks { "plan-approval-one" } else { "plan-approval-none" };
    all.push(figure("plan-approval", ask.say(approval), ask.say(&format!("{approval}-text"))));
    let notified = seen.notices.len() as u64;
    let text = ask.tell("plan-told-text", &[("n", notified.into())]);
    all.push(figure(
        "plan-told",
        if notified == 0 { ask.say("nobody") } else { crate::text::count(notified) },
        text,
    ));
    all
}

/// The sum of some entries.
pub fn moved(seen: &Foreseen, which: fn(&Entry) -> bool) -> Option<String> {
    let all: Vec<Money> = seen.entries.iter().filter(|entry| which(entry)).map(|entry| entry.money).collect();
    let currency = all.first()?.currency;
    let units = all.iter().map(|money| money.units).sum::<i64>().abs();
    Some(grouped(&Money { units, currency }.to_string()))
}

pub fn service(what: Service) -> &'static str {
    match what {
        Service::Create => "create",
        Service::Renew => "renew",
        Service::AutoRenew => "auto-renew",
        Service::Transfer => "transfer",
        Service::Restore => "restore",
    }
}

/// An object that a plan changes.
pub fn sheet(ask: &Ask, object: &Touched, at: usize) -> Sheet {
    let title = match object.what {
        What::Created => "plan-created",
        What::Changed => "plan-changed",
        What::Deleted => "plan-deleted",
    };
    let title = ask.tell(title, &[("name", object.name.as_str().into())]);
    Sheet::new(format!("change-{at}"), title.clone())
        .part(differences(ask, title, &object.changes).difference())
}

/// A field of the history, as people call it.
pub fn field_name(ask: &Ask, field: &str) -> String {
    let id = format!("field-{}", field.to_lowercase().replace(' ', "-"));
    ask.texts.find(&id, &[]).unwrap_or_else(|| field.to_owned())
}

/// Whether a plan was made so long ago that the person must read it again.
pub fn is_too_old(ask: &Ask, planned: Timestamp) -> bool {
    ask.site.state.now().0 - planned.0 > READ_MS
}

/// The fields that change, with their values before and after.
pub fn differences(ask: &Ask, caption: String, changes: &[Change]) -> Table {
    let columns = ["field", "before", "after"].map(|id| ask.say(id));
    let [field, before, after] = columns;
    let table = Table::new(caption, vec![Column::key(field), Column::new(before), Column::new(after)]);
    let value =
        |value: &Option<String>| value.as_deref().map_or_else(|| ask.say("none"), |text| in_words(ask, text));
    let row = |change: &Change| {
        let name = field_name(ask, change.field);
        let [was, is] = match (&change.before, &change.after) {
            (None, None) => [Bit::Mute(ask.say("hidden")), Bit::Strong(ask.say("changed"))],
            (was, is) => [Bit::Mute(value(was)), Bit::Strong(value(is))],
        };
        vec![Cell::from(name), was.into(), is.into()]
    };
    table.with(changes.iter().map(row))
}

/// A text of the journal, with its times in a readable form.
pub fn in_words(ask: &Ask, text: &str) -> String {
    const INSTANT: usize = "2026-01-01T00:00:00.000Z".len();
    let mut out = String::with_capacity(text.len());
    let mut rest = text;
    while let Some(first) = rest.chars().next() {
        let instant = rest.get(..INSTANT).filter(|found| found.ends_with('Z')).and_then(Timestamp::parse);
        if let Some(at) = instant {
            out.push_str(&ask.texts.minute(at));
            rest = &rest[INSTANT..];
        } else {
            out.push(first);
            rest = &rest[first.len_utf8()..];
        }
    }
    out
}

/// Shows a plan again, after the person proved who they are.
///
/// # Errors
/// The plan was altered, or belongs to another person.
pub async fn again(ask: &Ask, text: &str) -> Result<Page, Problem> {
    let ticket = open(ask, text)?;
    let Proposal { verb, reason, .. } = &ticket.proposal;
    let (seen, _) = try_out(ask, &ask.freshest().await, verb, reason)?;
    page(ask, &ticket, &seen, None)
}

/// Carries out a plan.
pub async fn apply(ask: Ask) -> Answer {
    let text = ask.form.get("ticket").to_owned();
    let (ticket, who) = (open(&ask, &text)?, ask.who()?);
    let Proposal { verb, reason, .. } = &ticket.proposal;
    let now = ask.site.state.now();
    if !who.session.is_proved(now)
        && (is_grave(&ticket) || person::is_grave(&ask.view, &who.person.actor(reason), verb, now)?)
    {
        return Ok(door::proof_page(&ask, ("ticket", &text), None).into());
    }
    let note = |tone, text: String| Some(Note::new(tone, text));
    let view = match ask.site.state.view(Freshness::Linearizable).await {
        Ok(view) => view,
        Err(why) => {
            let (seen, _) = try_out(&ask, &ask.view, verb, reason)?;
            let warning = note(Tone::Warn, refuse::unavailable(ask.texts, &why));
            return Ok(Reply::Mend(Box::new(page(&ask, &ticket, &seen, warning)?)));
        }
    };
    let mut earlier = earlier(&ask, view.clone(), [ticket.svtrid].into(), ticket.at).await?;
    if let Some(outcome) = earlier.remove(&ticket.svtrid) {
        return finish(&ask, &ticket, outcome).await;
    }
    let (seen, asks) = try_out(&ask, &view, verb, reason)?;
    if let Outcome::Refused(_) = seen.outcome {
        return finish(&ask, &ticket, seen.outcome).await;
    }
    if version(&seen) != ticket.version || asks != ticket.asks || is_too_old(&ask, ticket.at) {
        let fresh =
            Ticket { svtrid: ask.site.svtrids.next(), at: now, version: version(&seen), asks, ..ticket };
        let warning = note(Tone::Warn, ask.say("plan-stale"));
        return Ok(Reply::Mend(Box::new(page(&ask, &fresh, &seen, warning)?)));
    }
    drop(view);
    let by = who.person.actor(reason);
    let verb = match ticket.asks {
        true => Verb::ApprovalRequest(ApprovalRequest { verb: Box::new(verb.clone()) }),
        false => verb.clone(),
    };
    match ask.site.state.submit(verb, by, ticket.svtrid).await {
        Ok(outcome) => finish(&ask, &ticket, outcome).await,
        Err(why) => {
            let warning = note(Tone::Warn, refuse::unavailable(ask.texts, &why));
            Ok(Reply::Mend(Box::new(page(&ask, &ticket, &seen, warning)?)))
        }
    }
}

/// The outcomes of those commands that were sent before. `since`: when they were planned.
///
/// # Errors
/// A storage fault.
pub async fn earlier(
    ask: &Ask,
    view: View,
    mut ids: BTreeSet<SvTrid>,
    since: Timestamp,
) -> Result<BTreeMap<SvTrid, Outcome>, Problem> {
    let mut found = BTreeMap::new();
    for id in &ids {
        found.extend(journal::remembered(&view, id)?.map(|outcome| (*id, outcome)));
    }
    ids.retain(|id| !found.contains_key(id));
    let age = ask.site.state.now().0 - since.0;
    if ids.is_empty() || !(REMEMBERED_MS..=READ_MS + REMEMBERED_MS).contains(&age) {
        return Ok(found);
    }
    let search = move || {
        for row in view.range_rev(&JOURNAL, ..) {
            let (_, row) = row?;
            if ids.is_empty() || row.at < since {
                break;
            }
            if row.due.is_none() && ids.remove(&row.svtrid) {
                found.insert(row.svtrid, row.outcome);
            }
        }
        Ok::<_, Problem>(found)
    };
    tokio::task::spawn_blocking(search).await.map_err(|why| Problem::Fault(why.to_string()))?
}

/// Commands that give power or money, or that open something protected. The person must show a code first.
fn is_grave(ticket: &Ticket) -> bool {
    ticket.asks
        || matches!(
            ticket.proposal.verb,
            Verb::RegistrarUpdate(_)
                | Verb::RegistrarPassword(_)
                | Verb::RegistrarCreate(_)
                | Verb::PersonAdd(_)
                | Verb::PersonUpdate(_)
                | Verb::PersonSecrets(_)
                | Verb::PersonRemove(_)
                | Verb::RoleChange(_)
                | Verb::PolicySet(_)
                | Verb::ApprovalGrant(_)
        )
}

async fn finish(ask: &Ask, ticket: &Ticket, outcome: Outcome) -> Answer {
    let Proposal { title, back, done, .. } = &ticket.proposal;
    let failed = |text: String| {
        let act = Act::new(back.clone(), ask.say("back")).first();
        let note = Note::new(Tone::Bad, text);
        Ok(Reply::Mend(Box::new(
            Page::new("", title.clone()).lede(ask.say("plan-failed")).block(note).act(act),
        )))
    };
    let outcome = match outcome {
        Outcome::Done(reply) => Outcome::Done(reply.apart().0),
        other => other,
    };
    let to = match outcome {
        Outcome::Refused(refusal) => return failed(refuse::sentence(ask.texts, &refusal)),
        Outcome::Internal => return failed(ask.say("outcome-internal")),
        Outcome::Expired | Outcome::Superseded => return failed(ask.say("outcome-late")),
        Outcome::Done(RegistryReply::ApprovalRequested { number, .. }) => format!("/approvals/{number}"),
        Outcome::Done(RegistryReply::DomainDeleted { pending: false }) => "/domains".to_owned(),
        Outcome::Done(_) => done.clone(),
    };
    // the next page must show the change
    ask.freshest().await;
    let sign = if to.contains('?') { '&' } else { '?' };
    Ok(Reply::To(format!("{to}{sign}done={}", ticket.svtrid)))
}

/// Whether the command would be accepted now. Pages have no buttons for commands that would be refused.
pub fn is_possible(ask: &Ask, verb: &Verb) -> bool {
    let Some(who) = &ask.who else { return false };
    let by = who.person.actor("");
    if needs(verb, &by).is_some_and(|permission| !ask.may(permission)) {
        return false;
    }
    match registry::apply::plan(&ask.view, &by, verb, ask.site.state.now()) {
        Ok((Outcome::Done(_) | Outcome::Refused(Refusal::FeeRequired { .. }), _)) => true,
        Ok((outcome, _)) => needs_approval(verb, &outcome),
        Err(_) => false,
    }
}

/// Shows the plan, or the form again with what was wrong.
///
/// # Errors
/// As [`plan`].
pub async fn or_form(ask: &Ask, proposal: Proposal, form: impl FnOnce(&Refusal) -> Page) -> Answer {
    match plan(ask, proposal).await? {
        Planned::Page(page) => Ok(Reply::Page(page)),
        Planned::Refused(refusal) => Ok(Reply::Mend(Box::new(form(&refusal)))),
    }
}

/// The note above a form that was refused.
pub fn refused(ask: &Ask, refusal: &Refusal) -> Note {
    let advice = refuse::advice(ask.texts, refusal.reason());
    Note::new(Tone::Bad, crate::part::Line::from(refuse::sentence(ask.texts, refusal)).and(advice))
}

/// The main form of a page.
pub fn form_sheet(form: Form) -> Sheet {
    Sheet::plain().part(Part::Form(Form { is_first: true, ..form }))
}

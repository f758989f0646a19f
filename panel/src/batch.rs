//! One plan for many names. Each name gets its own command and identifier, so some can be refused while others succeed.
//! Repeating the plan, after a failure or a second click, skips the commands that were done.

use crate::{
    ask::Ask,
    export::Cells,
    part::{Act, Bit, Block, Cell, Column, Field, Figure, Form, Line, Note, Page, Sheet, Table, Tone},
    plan::{self, earlier, try_out, version},
    problem::Problem,
    refuse,
    reply::{Answer, Reply, csv},
    sealed,
    text::{count, grouped},
};
use futures_util::future::join_all;
use registry::{
    Freshness, Outcome, Refusal, SvTrid, Timestamp, Verb,
    history::Foreseen,
    money::{Currency, Entry, Money},
};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use storage::View;

/// Names in one plan.
pub const NAMES_MAX: usize = 500;
/// Commands that one plan sends at a time.
const AT_ONCE: usize = 32;
const KIND: &str = "panel batch";

/// What somebody wants to do with many names.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Batch {
    pub title: String,
    pub button: String,
    /// The registry's people must give a reason; for others it is empty.
    pub reason: String,
    /// Whether it stops something, or can't be undone.
    pub stops: bool,
    /// The page with the form.
    pub back: String,
    /// Each name as people write it, with its command.
    pub verbs: Vec<(String, Verb)>,
}

#[derive(Serialize, Deserialize)]
struct Ticket {
    batch: Batch,
    /// For each command, its identifier and the state that it was planned on.
    planned: Vec<(SvTrid, [u8; 32])>,
    at: Timestamp,
}

/// A name that the plan leaves out, and why.
struct LeftOut {
    name: String,
    why: String,
}

/// A name that the plan includes, and its effects.
struct Included {
    name: String,
    effects: Foreseen,
}

async fn in_background<T: Send + 'static>(
    work: impl FnOnce() -> Result<T, Problem> + Send + 'static,
) -> Result<T, Problem> {
    tokio::task::spawn_blocking(work).await.map_err(|why| Problem::Fault(why.to_string()))?
}

/// Plans the commands and shows what they would do. Names for which a command would be refused are left out.
///
/// # Errors
/// A fault; nobody is logged in.
pub async fn plan(ask: &Ask, batch: Batch) -> Answer {
    let (ask, view) = (ask.clone(), ask.freshest().await);
    in_background(move || show(&ask, &view, batch, None).map(Reply::from)).await
}

fn show(ask: &Ask, view: &View, mut batch: Batch, note: Option<Note>) -> Result<Page, Problem> {
    let (mut included, mut left_out, mut planned) = (Vec::new(), Vec::new(), Vec::new());
    let mut verbs = Vec::new();
    for (name, mut verb) in std::mem::take(&mut batch.verbs) {
        let (effects, needs_approval) = plan::priced(ask, view, &mut verb, &batch.reason)?;
        let refusal = match &effects.outcome {
            Outcome::Refused(refusal) => Some(refusal.clone()),
            _ => needs_approval.then_some(Refusal::SecondPersonNeeded),
        };
        match refusal {
            Some(refusal) => left_out.push(LeftOut { name, why: refuse::sentence(ask.texts, &refusal) }),
            None => {
                planned.push((ask.site.svtrids.next(), version(&effects)));
                verbs.push((name.clone(), verb));
                included.push(Included { name, effects });
            }
        }
    }
    batch.verbs = verbs;
    let mut page = Page::new("domains", batch.title.clone()).lede(ask.say("plan-lede"));
    page.blocks.extend(note.map(Block::Note));
    let steps = ["plan-step-form", "plan-step-read", "plan-step-done"].map(|id| ask.say(id)).into();
    page = page.block(Block::Steps { label: ask.say("plan-steps"), steps, here: 1 });
    page = page.block(Block::Figures(figures(ask, &included, left_out.len())?));
    if !left_out.is_empty() {
        page = page.block(left_out_sheet(ask, left_out));
    }
    if included.is_empty() {
        return Ok(page.act(Act::new(batch.back, ask.say("back")).first()));
    }
    page = page.block(names(ask, &included));
    let ticket = Ticket { batch, planned, at: ask.site.state.now() };
    Ok(page.block(Block::Finish(finish(ask, &ticket, ticket.batch.button.clone())?)))
}

fn finish(ask: &Ask, ticket: &Ticket, button: String) -> Result<Form, Problem> {
    let sealed = sealed::seal(ask, (KIND, &ask.who()?.person.name), ticket)?;
    Ok(Form {
        action: "/apply-all".into(),
        fields: vec![Field::hidden("ticket", sealed)],
        button,
        stops: ticket.batch.stops,
        hint: ask.say("batch-hint"),
        back: Some(Act::new(ticket.batch.back.clone(), ask.say("back"))),
        finishes: true,
        ..Form::default()
    })
}

/// What all commands together move on the accounts, by currency.
fn cost<'e>(entries: impl Iterator<Item = &'e Entry>) -> BTreeMap<Currency, i64> {
    let mut sums = BTreeMap::new();
    for entry in entries {
        *sums.entry(entry.money.currency).or_default() += entry.money.units;
    }
    sums
}

fn figures(ask: &Ask, included: &[Included], left_out: usize) -> Result<Vec<Figure>, Problem> {
    let left = match left_out {
        0 => ask.say("batch-all"),
        n => ask.tell("batch-left-out", &[("n", (n as u64).into())]),
    };
    let mut all = vec![Figure::new(ask.say("names"), count(included.len() as u64), left)];
    let sums = cost(included.iter().flat_map(|item| &item.effects.entries));
    let charged = |units: i64| if units > 0 { "plan-refunded" } else { "plan-charged" };
    for (currency, units) in &sums {
        let sum = grouped(&currency.show(units.abs()));
        let left = match ask.registrar() {
            Some(own) => registry::money::account(&ask.view, own, *currency)?.map(|account| {
                let left = Money { units: account.available() + units, currency: *currency };
                ask.tell("batch-funds", &[("amount", grouped(&left.to_string()).into())])
            }),
            None => None,
        };
        let figure = Figure::new(ask.say(charged(*units)), sum, left.unwrap_or_default());
        all.push(Figure { unit: currency.to_string(), ..figure });
    }
    if sums.is_empty() {
        all.push(Figure::new(ask.say("plan-charged"), ask.say("nothing"), ask.say("plan-charged-nothing")));
    }
    let text = ask.say("plan-approval-none-text");
    all.push(Figure::new(ask.say("plan-approval"), ask.say("plan-approval-none"), text));
    Ok(all)
}

fn left_out_sheet(ask: &Ask, left_out: Vec<LeftOut>) -> Sheet {
    let title = ask.tell("batch-left-out", &[("n", (left_out.len() as u64).into())]);
    let columns = vec![Column::key(ask.say("name")), Column::new(ask.say("why"))];
    let rows = left_out.into_iter().map(|item| vec![Cell::from(item.name), Bit::Mute(item.why).into()]);
    Sheet::new("left-out", title.clone()).part(Table::new(title, columns).with(rows))
}

fn names(ask: &Ask, included: &[Included]) -> Sheet {
    let title = ask.tell("batch-names", &[("n", (included.len() as u64).into())]);
    let columns = vec![
        Column::key(ask.say("name")),
        Column::new(ask.say("what-changes")).second(),
        Column::number(ask.say("amount")),
    ];
    let row = |Included { name, effects }: &Included| {
        let fields = effects.objects.iter().flat_map(|object| &object.changes);
        let changes = fields.map(|change| plan::field_name(ask, change.field)).collect::<Vec<_>>().join(", ");
        let sums = cost(effects.entries.iter()).into_iter();
        let sums = sums.map(|(currency, units)| grouped(&Money { units: -units, currency }.to_string()));
        vec![Cell::from(name.as_str()), Bit::Mute(changes).into(), sums.collect::<Vec<_>>().join(", ").into()]
    };
    Sheet::new("names", title.clone()).part(Table::new(title, columns).with(included.iter().map(row)))
}

/// What became of a name.
enum End {
    Done,
    /// It was refused, or it changed after the plan was made.
    NotDone(String),
    /// Nobody knows yet. The same plan finds out.
    Unknown(String),
}

/// Carries out a plan, or the rest of it.
pub async fn apply(ask: Ask) -> Answer {
    let whose = &ask.who()?.person.name;
    let ticket: Ticket = sealed::open(&ask, (KIND, whose), ask.form.get("ticket")).ok_or(Problem::Missing)?;
    let view = match ask.site.state.view(Freshness::Linearizable).await {
        Ok(view) => view,
        Err(why) => {
            let note = Note::new(Tone::Warn, refuse::unavailable(ask.texts, &why));
            let form = finish(&ask, &ticket, ticket.batch.button.clone())?;
            let page =
                Page::new("domains", ticket.batch.title.clone()).block(note).block(Block::Finish(form));
            return Ok(Reply::Mend(Box::new(page)));
        }
    };
    let ids = ticket.planned.iter().map(|(id, _)| *id).collect();
    let known = earlier(&ask, view.clone(), ids, ticket.at).await?;
    if plan::is_too_old(&ask, ticket.at) && known.is_empty() {
        let (task, note) = (ask.clone(), Note::new(Tone::Warn, ask.say("plan-stale")));
        let page = in_background(move || show(&task, &view, ticket.batch, Some(note))).await?;
        return Ok(Reply::Mend(Box::new(page)));
    }
    let mut ends = Vec::with_capacity(ticket.planned.len());
    let all: Vec<_> = ticket.batch.verbs.iter().zip(&ticket.planned).collect();
    for part in all.chunks(AT_ONCE) {
        let part = part.iter().map(|((_, verb), (id, version))| {
            carry_out(&ask, &view, &ticket.batch.reason, verb, (*id, version), known.get(id).cloned())
        });
        for end in join_all(part).await {
            ends.push(end?);
        }
    }
    // the next pages must show the changes
    ask.freshest().await;
    result(&ask, &ticket, &ends)
}

async fn carry_out(
    ask: &Ask,
    view: &View,
    reason: &str,
    verb: &Verb,
    (svtrid, planned): (SvTrid, &[u8; 32]),
    known: Option<Outcome>,
) -> Result<End, Problem> {
    let outcome = match known {
        Some(outcome) => outcome,
        None => {
            let (effects, _) = try_out(ask, view, verb, reason)?;
            if !matches!(effects.outcome, Outcome::Refused(_)) && version(&effects) != *planned {
                return Ok(End::NotDone(ask.say("batch-changed")));
            }
            match ask.site.state.submit(verb.clone(), ask.who()?.person.actor(reason), svtrid).await {
                Ok(outcome) => outcome,
                Err(why) => return Ok(End::Unknown(refuse::unavailable(ask.texts, &why))),
            }
        }
    };
    Ok(match outcome {
        Outcome::Done(_) => End::Done,
        Outcome::Refused(refusal) => End::NotDone(refuse::sentence(ask.texts, &refusal)),
        Outcome::Internal => End::NotDone(ask.say("outcome-internal")),
        Outcome::Expired | Outcome::Superseded => End::NotDone(ask.say("outcome-late")),
    })
}

fn result(ask: &Ask, ticket: &Ticket, ends: &[End]) -> Answer {
    let words = |end: &End| match end {
        End::Done => (ask.say("done"), String::new()),
        End::NotDone(why) => (ask.say("not-done"), why.clone()),
        End::Unknown(why) => (ask.say("not-known-yet"), why.clone()),
    };
    let all = || ticket.batch.verbs.iter().zip(ends);
    if ask.form.get("as") == "csv" {
        let head: Cells = ["name", "outcome", "reason"].map(Into::into).into();
        let rows = all().map(|((name, _), end)| {
            let (outcome, why) = words(end);
            vec![name.clone().into(), outcome.into(), why.into()]
        });
        return Ok(Reply::Csv { name: "names".into(), text: csv([head].into_iter().chain(rows)) });
    }
    let number = |wanted: fn(&End) -> bool| ends.iter().filter(|end| wanted(end)).count() as u64;
    let (done, unknown) =
        (number(|end| matches!(end, End::Done)), number(|end| matches!(end, End::Unknown(_))));
    let text = ask.tell("batch-done", &[("n", done.into()), ("all", (ends.len() as u64).into())]);
    let mut page = Page::new("domains", ticket.batch.title.clone())
        .below("/domains", ask.say("menu-domains"))
        .block(Note::new(if done == ends.len() as u64 { Tone::Ok } else { Tone::Warn }, text));
    let columns = vec![
        Column::key(ask.say("name")),
        Column::new(ask.say("outcome")),
        Column::new(ask.say("why")).second(),
    ];
    let row = |((name, _), end): (&(String, Verb), &End)| {
        let (outcome, why) = words(end);
        let state = if matches!(end, End::Done) { Bit::fine(outcome) } else { Bit::warning(outcome) };
        let path = registry::view::ascii(name).map_or_else(|_| name.clone(), |name| name.into_owned());
        vec![
            Cell::from(Bit::name(format!("/domains/{path}"), name.as_str())).sub(why.as_str()),
            state.into(),
            why.into(),
        ]
    };
    let table = Table::new(ask.say("outcome"), columns).with(all().map(row));
    page = page.block(Sheet::new("outcome", ask.say("outcome")).part(table));
    let again = if unknown > 0 { "batch-go-on" } else { "export" };
    let mut form = finish(ask, ticket, ask.say(again))?;
    if unknown == 0 {
        form.fields.push(Field::hidden("as", "csv"));
        (form.stops, form.hint) = (false, String::new());
    } else {
        form.hint = ask.say("batch-go-on-hint");
    }
    Ok(page.block(Block::Finish(form)).into())
}

/// Names that somebody typed, each once, in the form that the registry stores.
///
/// # Errors
/// There are none, or too many: the text for the form.
pub fn typed(ask: &Ask, words: Vec<String>) -> Result<Vec<(String, String)>, Line> {
    let mut names: Vec<(String, String)> = Vec::new();
    for word in words {
        let word = word.trim_end_matches('.').to_lowercase();
        let stored = registry::view::ascii(&word).map_or_else(|_| word.clone(), |name| name.into_owned());
        if !names.iter().any(|(_, known)| *known == stored) {
            names.push((word, stored));
        }
    }
    match names.len() {
        0 => Err(ask.say("batch-empty").into()),
        1..=NAMES_MAX => Ok(names),
        n => Err(ask
            .tell("batch-too-many", &[("n", (n as u64).into()), ("most", (NAMES_MAX as u64).into())])
            .into()),
    }
}

//! One plan for many names. Each name gets its own command and identifier, so some can be refused while others succeed.
//! Repeating the plan, after a failure or a second click, skips the commands that were done.
//! Commands that need a second person wait one by one, and that person decides on them with one such plan.

use crate::{
    ask::Ask,
    door,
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
    Freshness, Outcome, Reply as RegistryReply, SvTrid, Timestamp, Verb,
    approval::ApprovalRequest,
    history::{Change, Foreseen},
    money::{Currency, Entry, Money},
    person,
};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use storage::View;

/// Names in one plan.
pub const NAMES_MAX: usize = 500;
/// For more names, the registry's people need a second person whatever they do, and others need a fresh code.
const ALONE_MAX: usize = 100;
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
    /// Names without a command, because they are not registered.
    pub missing: Vec<String>,
}

#[derive(Serialize, Deserialize)]
struct Ticket {
    batch: Batch,
    /// For each command, its identifier and the state that it was planned on.
    planned: Vec<(SvTrid, [u8; 32])>,
    at: Timestamp,
    /// Whether a second person must approve the commands.
    asks: bool,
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
    let (mut verbs, mut asks) = (Vec::new(), false);
    left_out.extend(
        batch.missing.iter().map(|name| LeftOut { name: name.clone(), why: ask.say("batch-missing") }),
    );
    for (name, mut verb) in std::mem::take(&mut batch.verbs) {
        let (effects, needs_approval) = plan::priced(ask, view, &mut verb, &batch.reason)?;
        match &effects.outcome {
            Outcome::Refused(refusal) => {
                left_out.push(LeftOut { name, why: refuse::sentence(ask.texts, refusal) });
            }
            _ => {
                asks |= needs_approval;
                planned.push((ask.site.svtrids.next(), version(&effects)));
                verbs.push((name.clone(), verb));
                included.push(Included { name, effects });
            }
        }
    }
    batch.verbs = verbs;
    asks |= is_too_large_for_one(ask, view, &batch)?;
    let mut page = Page::new("domains", batch.title.clone()).lede(ask.say("plan-lede"));
    page.blocks.extend(note.map(Block::Note));
    let last = if asks { "plan-step-colleague" } else { "plan-step-done" };
    let steps = ["plan-step-form", "plan-step-read", last].map(|id| ask.say(id)).into();
    page = page.block(Block::Steps { label: ask.say("plan-steps"), steps, here: 1 });
    page = page.block(Block::Figures(figures(ask, &included, left_out.len(), asks)?));
    if !left_out.is_empty() {
        page = page.block(left_out_sheet(ask, left_out));
    }
    if included.is_empty() {
        return Ok(page.act(Act::new(batch.back, ask.say("back")).first()));
    }
    page = page.block(names(ask, &included));
    let ticket = Ticket { batch, planned, at: ask.site.state.now(), asks };
    Ok(page.block(Block::Finish(finish(ask, &ticket, button(ask, &ticket))?)))
}

fn is_too_large_for_one(ask: &Ask, view: &View, batch: &Batch) -> Result<bool, Problem> {
    match batch.verbs.get(ALONE_MAX).filter(|_| ask.is_staff()) {
        None | Some((_, Verb::ApprovalGrant(_) | Verb::ApprovalRefuse(_))) => Ok(false),
        Some((_, verb)) => {
            Ok(person::has_approver(view, &ask.who()?.person.actor(""), verb, ask.site.state.now())?)
        }
    }
}

fn button(ask: &Ask, ticket: &Ticket) -> String {
    if ticket.asks { ask.say("send-for-approval") } else { ticket.batch.button.clone() }
}

fn open(ask: &Ask, text: &str) -> Result<Ticket, Problem> {
    sealed::open(ask, (KIND, &ask.who()?.person.name), text).ok_or(Problem::Missing)
}

/// Offers a plan's button again, after something was in the way.
///
/// # Errors
/// The plan was altered, or belongs to another person.
pub fn again(ask: &Ask, text: &str, note: Note) -> Result<Page, Problem> {
    let ticket = open(ask, text)?;
    let form = finish(ask, &ticket, button(ask, &ticket))?;
    Ok(Page::new("domains", ticket.batch.title).block(note).block(Block::Finish(form)))
}

fn finish(ask: &Ask, ticket: &Ticket, button: String) -> Result<Form, Problem> {
    let sealed = sealed::seal(ask, (KIND, &ask.who()?.person.name), ticket)?;
    Ok(Form {
        action: "/apply-all".into(),
        fields: vec![Field::hidden("ticket", sealed)],
        button,
        stops: ticket.batch.stops && !ticket.asks,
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

fn figures(ask: &Ask, included: &[Included], left_out: usize, asks: bool) -> Result<Vec<Figure>, Problem> {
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
    let approval = if asks { "plan-approval-one" } else { "plan-approval-none" };
    all.push(Figure::new(ask.say("plan-approval"), ask.say(approval), ask.say(&format!("{approval}-text"))));
    Ok(all)
}

fn left_out_sheet(ask: &Ask, left_out: Vec<LeftOut>) -> Sheet {
    let title = ask.tell("batch-left-out", &[("n", (left_out.len() as u64).into())]);
    let columns = vec![Column::key(ask.say("name")), Column::new(ask.say("why"))];
    let rows = left_out.into_iter().map(|item| vec![Cell::from(item.name), Bit::Mute(item.why).into()]);
    Sheet::new("left-out", title.clone()).part(Table::new(title, columns).with(rows))
}

fn difference(ask: &Ask, change: &Change) -> String {
    let field = plan::field_name(ask, change.field);
    let value = |value: &Option<String>| {
        value.as_deref().map_or_else(|| ask.say("none"), |text| plan::in_words(ask, text))
    };
    match (&change.before, &change.after) {
        (None, None) => field,
        (before, after) => format!("{field}: {} → {}", value(before), value(after)),
    }
}

fn names(ask: &Ask, included: &[Included]) -> Sheet {
    let title = ask.tell("batch-names", &[("n", (included.len() as u64).into())]);
    let columns = vec![
        Column::key(ask.say("name")),
        Column::new(ask.say("what-changes")),
        Column::number(ask.say("amount")),
    ];
    let row = |Included { name, effects }: &Included| {
        let fields = effects.objects.iter().flat_map(|object| &object.changes);
        let changes = fields.map(|change| difference(ask, change)).collect::<Vec<_>>().join("; ");
        let sums = cost(effects.entries.iter()).into_iter();
        let sums = sums.map(|(currency, units)| grouped(&Money { units: -units, currency }.to_string()));
        vec![Cell::from(name.as_str()), Bit::Mute(changes).into(), sums.collect::<Vec<_>>().join(", ").into()]
    };
    Sheet::new("names", title.clone()).part(Table::new(title, columns).with(included.iter().map(row)))
}

/// What became of a name.
enum End {
    Done,
    /// It waits for a second person.
    Waits,
    /// It was refused, or it changed after the plan was made.
    NotDone(String),
    /// Nobody knows yet. The same plan finds out.
    Unknown(String),
}

/// Carries out a plan, or the rest of it.
pub async fn apply(ask: Ask) -> Answer {
    let text = ask.form.get("ticket");
    let ticket = open(&ask, text)?;
    let view = match ask.site.state.view(Freshness::Linearizable).await {
        Ok(view) => view,
        Err(why) => {
            let note = Note::new(Tone::Warn, refuse::unavailable(ask.texts, &why));
            return Ok(Reply::Mend(Box::new(again(&ask, text, note)?)));
        }
    };
    let ids = ticket.planned.iter().map(|(id, _)| *id).collect();
    let known = earlier(&ask, view.clone(), ids, ticket.at).await?;
    if plan::is_too_old(&ask, ticket.at) && known.is_empty() {
        let (task, note) = (ask.clone(), Note::new(Tone::Warn, ask.say("plan-stale")));
        let page = in_background(move || show(&task, &view, ticket.batch, Some(note))).await?;
        return Ok(Reply::Mend(Box::new(page)));
    }
    let needs_code = ask.is_staff() || ticket.planned.len() > ALONE_MAX;
    if needs_code && known.len() < ticket.planned.len() && !ask.who()?.session.is_proved(ask.site.state.now())
    {
        return Ok(door::proof_page(&ask, ("batch", text), None).into());
    }
    let mut ends = Vec::with_capacity(ticket.planned.len());
    let all: Vec<_> = ticket.batch.verbs.iter().zip(&ticket.planned).collect();
    for part in all.chunks(AT_ONCE) {
        let part = part.iter().map(|((_, verb), (id, version))| {
            carry_out(&ask, &view, &ticket, verb, (*id, version), known.get(id).cloned())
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
    ticket: &Ticket,
    verb: &Verb,
    (svtrid, planned): (SvTrid, &[u8; 32]),
    known: Option<Outcome>,
) -> Result<End, Problem> {
    let reason = &ticket.batch.reason;
    let outcome = match known {
        Some(outcome) => outcome,
        None => {
            let (effects, _) = try_out(ask, view, verb, reason)?;
            if !matches!(effects.outcome, Outcome::Refused(_)) && version(&effects) != *planned {
                return Ok(End::NotDone(ask.say("batch-changed")));
            }
            let verb = match ticket.asks {
                true => Verb::ApprovalRequest(ApprovalRequest { verb: Box::new(verb.clone()) }),
                false => verb.clone(),
            };
            match ask.site.state.submit(verb, ask.who()?.person.actor(reason), svtrid).await {
                Ok(outcome) => outcome,
                Err(why) => return Ok(End::Unknown(refuse::unavailable(ask.texts, &why))),
            }
        }
    };
    Ok(match outcome {
        Outcome::Done(RegistryReply::ApprovalRequested { .. }) => End::Waits,
        Outcome::Done(_) => End::Done,
        Outcome::Refused(refusal) => End::NotDone(refuse::sentence(ask.texts, &refusal)),
        Outcome::Internal => End::NotDone(ask.say("outcome-internal")),
        Outcome::Expired | Outcome::Superseded => End::NotDone(ask.say("outcome-late")),
    })
}

fn result(ask: &Ask, ticket: &Ticket, ends: &[End]) -> Answer {
    let words = |end: &End| match end {
        End::Done => (ask.say("done"), String::new()),
        End::Waits => (ask.say("waits"), String::new()),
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
        (number(|end| matches!(end, End::Done | End::Waits)), number(|end| matches!(end, End::Unknown(_))));
    let id = if ticket.asks { "batch-waits" } else { "batch-done" };
    let text = ask.tell(id, &[("n", done.into()), ("all", (ends.len() as u64).into())]);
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

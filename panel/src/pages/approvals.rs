//! Changes that wait for a second person, and earlier ones with their decisions.

use super::{domains::who, drafts};
use crate::{
    ask::Ask,
    batch::{self, Batch},
    part::{
        Act, Bit, Block, Cell, Column, Fact, Field, Form, Kind, Line, Page, Part, Shape, Sheet, Table, Tone,
    },
    particulars,
    plan::{self, Proposal},
    problem::Problem,
    reply::Answer,
    text::grouped,
};
use registry::{
    Actor, DomainName, Outcome, Verb,
    approval::{self, Approval, ApprovalGrant, ApprovalRefuse},
    history::{self, show},
    money::Entry,
    registrar, tld,
};

const ROWS: usize = 50;

fn state(ask: &Ask, approval: &Approval) -> Bit {
    match &approval.decision {
        Some(decision) if decision.is_approved => Bit::fine(ask.say("approved")),
        Some(_) => Bit::State(Tone::Idle, Shape::Square, ask.say("refused")),
        None if approval.waits(ask.at()) => Bit::State(Tone::Warn, Shape::Half, ask.say("waits")),
        None => Bit::State(Tone::Idle, Shape::Ring, ask.say("too-late")),
    }
}

pub fn title(ask: &Ask, approval: &Approval) -> String {
    let id = format!("did-{}", approval.verb.replace('_', "-"));
    let verb = ask.texts.find(&id, &[]).unwrap_or_else(|| approval.verb.clone());
    format!("{verb}: {}", approval.object)
}

/// Whether two plans do the same kind of thing to names, by one author for one reason. A plan for many names makes such.
fn is_alike(one: &Approval, other: &Approval) -> bool {
    one.verb.starts_with("domain_") && one.verb == other.verb && one.author == other.author
}

/// The plans that wait, newest first. One stands for all that are alike, and its object says how many more there are.
///
/// # Errors
/// A storage fault.
pub fn waiting(ask: &Ask) -> Result<Vec<(u64, Approval)>, Problem> {
    let all = approval::waiting(&ask.view, ask.at())?;
    let first = |group: &[(u64, Approval)]| {
        let (number, mut approval) = group[0].clone();
        if group.len() > 1 {
            let args = [("name", approval.object.clone().into()), ("n", (group.len() as u64 - 1).into())];
            approval.object = ask.tell("approval-and-more", &args);
        }
        (number, approval)
    };
    Ok(all.chunk_by(|one, other| is_alike(&one.1, &other.1)).map(first).collect())
}

/// The waiting plans that can be decided on together with this one, oldest first.
fn alike(ask: &Ask, approval: &Approval) -> Result<Vec<(u64, Approval)>, Problem> {
    let all = approval::waiting(&ask.view, ask.at())?.into_iter().rev();
    Ok(all.filter(|(_, other)| is_alike(approval, other)).take(batch::NAMES_MAX).collect())
}

pub async fn list(ask: Ask) -> Answer {
    let columns = vec![
        Column::key(ask.say("what")),
        Column::new(ask.say("state")),
        Column::new(ask.say("who")).second(),
        Column::new(ask.say("asked-on")).second(),
    ];
    let row = |(number, approval): &(u64, Approval)| {
        let (by, _) = show::actor(&ask.view, &approval.author)?;
        Ok::<_, Problem>(vec![
            Cell::from(Bit::name(format!("/approvals/{number}"), title(&ask, approval))),
            state(&ask, approval).into(),
            who(&ask, &by).into(),
            ask.texts.minute(approval.requested).into(),
        ])
    };
    let mut all = waiting(&ask)?;
    all.extend(
        approval::newest(&ask.view, None, ROWS)?.into_iter().filter(|(_, past)| !past.waits(ask.at())),
    );
    let rows = all.iter().map(row).collect::<Result<Vec<_>, _>>()?;
    let text = ask.say("menu-approvals");
    let sheet = Sheet::plain();
    let sheet = match rows.is_empty() {
        true => sheet.part(Line::from(ask.say("approvals-none"))),
        false => sheet.part(Table::new(text.clone(), columns).with(rows)),
    };
    Ok(Page::new("approvals", text).lede(ask.say("approvals-lede")).block(sheet).into())
}

fn find(ask: &Ask) -> Result<(u64, Approval), Problem> {
    let number = ask.path.get("id").parse().map_err(|_| Problem::Missing)?;
    Ok((number, approval::by_number(&ask.view, number)?))
}

pub async fn show(ask: Ask) -> Answer {
    let (number, approval) = find(&ask)?;
    let (by, reason) = show::actor(&ask.view, &approval.author)?;
    let mut facts = vec![
        Fact::new(ask.say("who"), who(&ask, &by)),
        Fact::new(ask.say("reason"), reason.as_str()),
        Fact::new(ask.say("asked-on"), ask.texts.minute(approval.requested)),
        Fact::new(ask.say("until-when"), ask.texts.minute(approval.until)),
    ];
    if let Some(decision) = &approval.decision {
        let (by, _) = show::actor(&ask.view, &decision.by)?;
        facts.push(Fact::new(ask.say("decided-by"), who(&ask, &by)));
    }
    let mut page = Page::new("approvals", title(&ask, &approval))
        .below("/approvals", ask.say("menu-approvals"))
        .lede(state(&ask, &approval))
        .block(Sheet::new("about", ask.say("details")).part(Part::Facts(facts)));
    let Some(verb) = &approval.planned else { return Ok(page.into()) };
    let seen =
        history::foresee(&ask.view, &Actor::operator("plan").because(&reason), verb, ask.site.state.now())?;
    if let Outcome::Refused(refusal) = &seen.outcome {
        page = page.block(plan::refused(&ask, refusal));
    }
    page.blocks.extend(particulars::sheet(&ask, verb)?.map(Block::Sheet));
    if !seen.entries.is_empty() {
        page = page.block(entries(&ask, &seen.entries)?);
    }
    if let Verb::PolicySet(set) = &**verb
        && let Ok(zone) = DomainName::parse(&set.zone)
        && let Some(tld) = tld::by_name(&ask.view, &zone)?
    {
        page = drafts::changes(&ask, &tld.policy, &set.policy)?.into_iter().fold(page, Page::block);
    } else {
        for (at, object) in seen.objects.iter().enumerate() {
            page = page.block(plan::sheet(&ask, object, at));
        }
    }
    let mut forms = Vec::new();
    let together = alike(&ask, &approval)?.len() as u64;
    for word in ["grant", "refuse"] {
        if plan::is_possible(&ask, &decision(word, number)) {
            let mut fields = vec![Field::hidden("say", word)];
            if together > 1 {
                let label = ask.tell("approval-all", &[("n", together.into())]);
                fields.push(Field::new("all", label, "yes").kind(Kind::Tick));
            }
            let form = Form {
                action: format!("/approvals/{number}"),
                fields,
                button: ask.say(&format!("approval-{word}")),
                stops: word == "refuse",
                hint: ask.say(&format!("approval-{word}-hint")),
                ..Form::default()
            };
            forms.push(Part::Form(form));
        }
    }
    if !forms.is_empty() {
        let sheet = forms.into_iter().fold(Sheet::new("decide", ask.say("your-decision")), Sheet::part);
        page = page.block(Block::Sheet(sheet));
    }
    Ok(page.into())
}

/// What would be booked, from each registrar's point of view.
fn entries(ask: &Ask, entries: &[Entry]) -> Result<Sheet, Problem> {
    let columns = vec![Column::key(ask.say("registrar")), Column::number(ask.say("approval-balance"))];
    let mut table = Table::new(ask.say("entries"), columns);
    for entry in entries {
        let handle = registrar::handle_of(&ask.view, entry.registrar)?;
        table.push(vec![Cell::from(handle), grouped(&entry.money.to_string()).into()]);
    }
    Ok(Sheet::new("entries", ask.say("entries")).part(table))
}

fn decision(word: &str, number: u64) -> Verb {
    match word {
        "grant" => Verb::ApprovalGrant(ApprovalGrant { number }),
        _ => Verb::ApprovalRefuse(ApprovalRefuse { number }),
    }
}

pub async fn decide(ask: Ask) -> Answer {
    let (number, approval) = find(&ask)?;
    let word = if ask.form.get("say") == "grant" { "grant" } else { "refuse" };
    let (title, to) = (title(&ask, &approval), format!("/approvals/{number}"));
    if ask.form.has("all") {
        let all = alike(&ask, &approval)?;
        let object = ask.tell("batch-names", &[("n", (all.len() as u64).into())]);
        let batch = Batch {
            title: self::title(&ask, &Approval { object, ..approval }),
            button: ask.say(&format!("approval-{word}")),
            reason: String::new(),
            stops: word == "refuse",
            back: to,
            verbs: all.into_iter().map(|(number, one)| (one.object, decision(word, number))).collect(),
            missing: Vec::new(),
        };
        return batch::plan(&ask, batch).await;
    }
    let proposal = Proposal {
        verb: decision(word, number),
        reason: String::new(),
        title: title.clone(),
        button: ask.say(&format!("approval-{word}")),
        stops: word == "refuse",
        back: to.clone(),
        done: to.clone(),
    };
    plan::or_form(&ask, proposal, |refusal| {
        Page::new("approvals", title).block(plan::refused(&ask, refusal)).act(Act::new(to, ask.say("back")))
    })
    .await
}

//! Reserved and blocked names of the zones.

use crate::{
    ask::Ask,
    part::{Bit, Block, Cell, Column, Field, Form, Kind, Line, Page, Part, Sheet, Table},
    plan::{self, Proposal},
    problem::Problem,
    reply::Answer,
};
use registry::{
    Verb,
    person::Permission,
    tld::{self, Mark, MarkKind, MarkName, UnmarkName},
};

/// The most labels that the page shows for each zone.
const ROWS: usize = 500;

fn page(ask: &Ask) -> Result<Page, Problem> {
    let zones = tld::all(&ask.view)?;
    let columns = || {
        vec![
            Column::key(ask.say("name")),
            Column::new(ask.say("kind")),
            Column::new(ask.say("note")).second(),
            Column::new(ask.say("since-when")).third(),
        ]
    };
    let mut table = Table::new(ask.say("menu-reserved"), columns());
    let mut cut = Vec::new();
    for (zone, tld) in &zones {
        for (n, row) in tld::marks(&ask.view, tld.id, String::new())?.enumerate() {
            if n == ROWS {
                let export = admin::hint::complete(&format!("namingo-admin tld export {zone} --to {zone}"));
                cut.push(ask.tell(
                    "reserved-more",
                    &[
                        ("n", (ROWS as u64).into()),
                        ("zone", zone.to_string().into()),
                        ("command", export.into()),
                    ],
                ));
                break;
            }
            let (label, Mark { kind, since, note, .. }) = row?;
            let kind =
                kind.map_or("class", |kind| if kind == MarkKind::Token { "token" } else { kind.word() });
            let kind = ask.say(&format!("mark-{kind}"));
            table.push(vec![
                Cell::from(Bit::Strong(format!("{label}.{zone}"))),
                kind.into(),
                Bit::Mute(note).into(),
                ask.texts.day(since).into(),
            ]);
        }
    }
    let mut sheet = cut.into_iter().map(Line::from).fold(Sheet::plain(), Sheet::part);
    sheet =
        if table.is_empty() { sheet.part(Line::from(ask.say("reserved-none"))) } else { sheet.part(table) };
    let page = Page::new("reserved", ask.say("menu-reserved")).lede(ask.say("reserved-lede"));
    if !ask.may(Permission::RulesDraft) {
        return Ok(page.block(sheet));
    }
    let choice = |all: &[&str]| {
        all.iter().map(|word| ((*word).to_owned(), ask.say(&format!("mark-{word}")))).collect()
    };
    let form = Form {
        action: "/reserved".into(),
        fields: vec![
            Field::new("name", ask.say("name"), ask.form.get("name")).required(),
            Field::new("kind", ask.say("kind"), ask.form.get("kind")).kind(Kind::Choice(choice(&[
                "reserved",
                "blocked",
                "free-reserved",
                "free-blocked",
            ]))),
            Field::new("note", ask.say("note"), ask.form.get("note")),
        ],
        button: ask.say("see-the-plan"),
        ..Form::default()
    };
    let change = Sheet::new("change", ask.say("change")).part(Part::Form(form));
    Ok(page.block(Block::Columns("aside", vec![sheet.into()], vec![change.into()])))
}

pub async fn list(ask: Ask) -> Answer {
    Ok(page(&ask)?.into())
}

pub async fn change(ask: Ask) -> Answer {
    let (name, note) = (ask.form.get("name").to_ascii_lowercase(), ask.form.get("note").to_owned());
    let (label, zone) = name.split_once('.').unwrap_or((&name, ""));
    let (label, tld) = (label.to_owned(), zone.to_owned());
    let word = ask.form.get("kind");
    let (kind, is_freed) = match word {
        "reserved" => (MarkKind::Reserved, false),
        "blocked" => (MarkKind::Blocked, false),
        "free-reserved" => (MarkKind::Reserved, true),
        "free-blocked" => (MarkKind::Blocked, true),
        _ => return Err(Problem::Missing),
    };
    let verb = match is_freed {
        true => Verb::UnmarkName(UnmarkName { tld, label, kind }),
        false => Verb::MarkName(MarkName { tld, label, kind, note: note.clone() }),
    };
    let proposal = Proposal {
        verb,
        reason: note,
        title: format!("{}: {name}", ask.say(&format!("mark-{word}"))),
        button: ask.say("save"),
        stops: false,
        back: "/reserved".into(),
        done: "/reserved".into(),
    };
    let mut page = page(&ask)?;
    plan::or_form(&ask, proposal, |refusal| {
        page.blocks.insert(0, plan::refused(&ask, refusal).into());
        page
    })
    .await
}

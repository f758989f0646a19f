//! The journal: who did what, newest first. Registrars see their own commands.

use super::domains::who;
use crate::{
    ask::Ask,
    export,
    part::{Act, Bit, Block, Cell, Column, Line, Page, Search, Shape, Sheet, Table, Tone},
    plan,
    problem::Problem,
    refuse,
    reply::Answer,
    server::escaped,
};
use registry::{
    Outcome,
    history::show,
    journal::{JournalKey, JournalRow},
    view::objects,
};

const ROWS: usize = 50;
/// Rows that an export reads at a time.
const EXPORT_STEP: usize = 1000;

fn key(text: &str) -> Option<JournalKey> {
    let (index, step) = text.split_once('.')?;
    Some((index.parse().ok()?, step.parse().ok()?))
}

fn matches(words: &[String], row: &JournalRow) -> bool {
    let by = row.by.person().unwrap_or_default();
    words.iter().all(|word| {
        row.object.to_lowercase().contains(word)
            || row.verb.contains(word.as_str())
            || by == word
            || row.svtrid.to_string() == *word
    })
}

/// Sends all matching rows, newest first.
async fn export(ask: Ask, text: String, wanted: impl Fn(&JournalRow) -> bool + Send + 'static) -> Answer {
    let head = &["entry", "time", "who", "reason", "command", "object", "outcome", "svtrid"];
    export::stream(ask, "journal", &text, head, move |ask, rows| {
        let mut before = None;
        loop {
            let found = objects::journal(&ask.view, ask.registrar(), before, EXPORT_STEP, &wanted)?;
            for ((index, step), row) in found.items {
                let (by, reason) = show::actor(&ask.view, &row.by)?;
                let outcome = match &row.outcome {
                    Outcome::Done(_) => ask.say("done"),
                    Outcome::Refused(why) => refuse::sentence(ask.texts, why),
                    Outcome::Internal | Outcome::Expired | Outcome::Superseded => ask.say("failed"),
                };
                let (entry, at, svtrid) =
                    (format!("{index}.{step}"), row.at.to_string(), row.svtrid.to_string());
                let row =
                    [entry, at, who(ask, &by), reason, row.verb.into(), row.object.into(), outcome, svtrid];
                if !rows.add(row.map(Into::into).to_vec()) {
                    return Ok(());
                }
            }
            before = found.next;
            if before.is_none() {
                return Ok(());
            }
        }
    })
    .await
}

pub async fn list(ask: Ask) -> Answer {
    let text = ask.query.get("q").to_lowercase();
    let before = key(ask.query.get("before"));
    let words: Vec<String> = text.split_whitespace().map(str::to_owned).collect();
    let wanted = move |row: &JournalRow| matches(&words, row);
    if ask.query.get("as") == "csv" {
        return export(ask, text, wanted).await;
    }
    let (view, registrar) = (ask.view.clone(), ask.registrar());
    let found = tokio::task::spawn_blocking(move || objects::journal(&view, registrar, before, ROWS, wanted));
    let found = found.await.map_err(|why| Problem::Fault(why.to_string()))??;
    let columns = vec![
        Column::new(ask.say("time")).narrow(),
        Column::key(ask.say("what")),
        Column::new(ask.say("who")).second(),
        Column::new(ask.say("outcome")).second(),
        Column::number(ask.say("entry")).third(),
    ];
    let row = |(key, row): &(JournalKey, JournalRow)| {
        let (by, reason) = show::actor(&ask.view, &row.by)?;
        let by = who(&ask, &by);
        let id = format!("did-{}", row.verb.replace('_', "-"));
        let verb = ask.texts.find(&id, &[]).unwrap_or_else(|| row.verb.to_string());
        let outcome = match &row.outcome {
            Outcome::Done(_) => Bit::fine(ask.say("done")),
            Outcome::Refused(why) => {
                Bit::State(Tone::Warn, Shape::Triangle, refuse::sentence(ask.texts, why))
            }
            Outcome::Internal | Outcome::Expired | Outcome::Superseded => Bit::warning(ask.say("failed")),
        };
        let object = Line::from(verb).and(Bit::Strong(plan::in_words(&ask, &row.object)));
        let number = Bit::Mute(format!("{}.{}", key.0, key.1));
        let what = Cell::from(object.and((!reason.is_empty()).then_some(Bit::Mute(reason)))).sub(by.as_str());
        Ok::<_, Problem>(vec![
            ask.texts.minute(row.at).into(),
            what,
            by.into(),
            outcome.into(),
            number.into(),
        ])
    };
    let rows = found.items.iter().map(row).collect::<Result<Vec<_>, _>>()?;
    let search = Search {
        action: "/journal".into(),
        swap: "rows",
        label: ask.say("journal-filter"),
        value: text.clone(),
        hint: ask.say("journal-filter-hint").into(),
        button: ask.say("find"),
    };
    let mut sheet = Sheet::plain().part(search);
    sheet = match rows.is_empty() {
        true => sheet.part(Line::from(ask.say("journal-none"))),
        false => sheet.part(Table::new(ask.say("menu-journal"), columns).with(rows)),
    };
    if let Some((index, step)) = found.next {
        let to = format!("/journal?q={}&before={index}.{step}", escaped(&text));
        sheet = sheet.foot(Bit::link(to, ask.say("older")));
    }
    let to = format!("/journal?q={}&as=csv", escaped(&text));
    let page = Page::new("journal", ask.say("menu-journal"))
        .lede(ask.say("journal-lede"))
        .act(Act::new(to, ask.say("export")).icon("down"));
    Ok(page.block(Block::Swapped("rows", vec![sheet.into()])).into())
}

//! The dry run: prints what the files have, and what an import would do with it.

use super::{
    Files,
    input::Input,
    notes::{Group, Reading},
    plan::Plan,
    report::Line,
};
use crate::{
    answer::{Answer, Stop},
    columns::columns,
    output::quote,
};
use admin::{Client, wire::ImportEffect};
use escrow::Kind;
use serde::Serialize;
use std::{collections::BTreeMap, fmt::Write};

#[derive(Serialize)]
struct Report<'r> {
    form: String,
    zones: &'r BTreeMap<String, u64>,
    objects: &'r BTreeMap<Kind, u64>,
    signed: u64,
    refused: u64,
    missing_registrars: Vec<&'r String>,
    first_refused: &'r [Line],
    /// The texts and counts of `notes`.
    remarks: Vec<(&'r String, u64)>,
    notes: Vec<&'r Group>,
    #[serde(flatten)]
    reading: &'r Reading,
}

pub async fn run(client: &Client, files: &Files) -> Result<Answer, Stop> {
    let (input, notes) = Input::open(client, files).await?;
    let resumed = input.interrupted(client, &[false, true]).await?.map(|import| import.import);
    let mut plan = Plan::make(client, input.clone(), notes, resumed).await?;
    plan.refused.finish()?;
    let index = &input.index;
    let is_clean = plan.refused.count == 0 && plan.missing.is_empty() && index.reading.unread.is_empty();
    let conclusion = if !index.reading.unread.is_empty() {
        " Data that is not read stops `import run`: rename or remove it in the files."
    } else if !files.mend && plan.refused.first.iter().any(|line| line.kind == Kind::Contact) {
        " With --mend, common errors in phone numbers, countries and addresses are repaired."
    } else if !is_clean {
        ""
    } else if plan.notes.reach(ImportEffect::Deleted) {
        " Nothing is refused, but some names would be deleted at once."
    } else if plan.notes.reach(ImportEffect::Assumed) || !index.reading.notices.is_empty() {
        " Everything can come, as noted above."
    } else {
        " Everything can come."
    };
    let text = format!(
        "{}{}{}{}\nNothing was changed.{conclusion}\n",
        contents(&plan),
        missing_registrars(&plan),
        plan.refused.text("Refused"),
        plan.notes_text(),
    );
    let report = Report {
        form: input.source.form().to_string(),
        zones: &index.zones,
        objects: &index.counts,
        signed: index.signed,
        refused: plan.refused.count,
        missing_registrars: plan.missing.keys().collect(),
        first_refused: &plan.refused.first,
        remarks: plan.notes.groups().into_iter().map(|group| (&group.what, group.count)).collect(),
        notes: plan.notes.groups(),
        reading: &index.reading,
    };
    Answer::new(&report, admin::hint::complete(&text)).map(|answer| answer.complete(is_clean))
}

impl Plan {
    /// Everything that the import ignores, assumes or changes.
    pub fn notes_text(&self) -> String {
        let index = &self.input.index;
        [index.reading.text(), self.notes.text(), index.lifted_holds()].concat()
    }
}

fn contents(plan: &Plan) -> String {
    let Input { source, index, .. } = &*plan.input;
    let mut out = source.form().to_string();
    if let Some(watermark) = source.watermark() {
        let _ = write!(out, " of {watermark}");
    }
    out.push_str("\n\n");
    let count = |list: &BTreeMap<Kind, u64>, kind| list.get(&kind).copied().unwrap_or_default();
    let row = |kind: Kind| {
        let promised = index.promised.iter().find(|(known, _)| *known == kind);
        [
            kind.plural().to_owned(),
            count(&index.counts, kind).to_string(),
            promised.map_or_else(|| "-".to_owned(), |(_, count)| count.to_string()),
            count(&plan.refused.by_kind, kind).to_string(),
        ]
    };
    out += &columns(["", "FOUND", "ANNOUNCED", "REFUSED"], &Kind::ALL.map(row));
    out += "\nDomains by zone:\n";
    for (zone, domains) in &index.zones {
        let _ = write!(out, "  {zone}  {domains}");
        if !index.served.contains_key(zone) {
            let _ = write!(out, "  not served here: first namingo-admin tld create {}", quote(zone));
        }
        out.push('\n');
    }
    let domains: u64 = index.zones.values().sum();
    let _ = writeln!(out, "\nSigned with DNSSEC: {} of {domains} domains", index.signed);
    if index.signed == 0 && domains > 0 {
        out += "The files have no DS records and no keys. If the old zone has some, they are missing from the export.\n";
    }
    out
}

fn missing_registrars(plan: &Plan) -> String {
    let mut out = String::new();
    if !plan.missing.is_empty() {
        out += "\nThese registrars are missing. `import run --add-registrars` adds those that the files have;\n\
                give the others' names to somebody with --registrar OLD=NEW, or add them yourself:\n";
    }
    for (id, objects) in &plan.missing {
        let name = plan.input.index.registrars.get(&id.to_ascii_lowercase());
        let (id, name) = (quote(id), name.map_or_else(|| "NAME".to_owned(), quote));
        let _ =
            writeln!(out, "  namingo-admin registrar create {id} --name {name}   # has {objects} objects");
    }
    out
}

//! The dry run: prints what the files have, and what an import would do with it.

use super::{
    SourceArgs,
    change_notes::{NoteGroup, ReadSummary},
    import_plan::ImportPlan,
    omissions::Omissions,
    read_source_files::ImportSource,
    refusal_lists::ImportFinding,
};
use crate::output::{
    columns::columns,
    result::{CliError, CommandOutput},
    short_line,
};
use admin::Client;
use config::command_hint::quote;
use escrow::RecordKind;
use operations::migration::ImportEffect;
use registry::DomainName;
use serde::Serialize;
use std::{
    collections::BTreeMap,
    fmt::Write,
    time::{Duration, Instant},
};

/// How many times as long as its dry run an import takes, with its first zone. The dry run reads the same files, and
/// uses the same machines and network. `bench national` measures both.
const IMPORT_TIME_FACTOR: u32 = 3;
/// How many missing TLDs and registrars are printed, each.
const PRINTED_MAX: usize = 20;

#[derive(Serialize)]
struct DryRunReport<'r> {
    form: String,
    zones: &'r BTreeMap<String, u64>,
    objects: &'r BTreeMap<RecordKind, u64>,
    signed: u64,
    refused: u64,
    /// Names that would be reserved instead of imported.
    left_out: usize,
    /// Roughly how long the import and its first zone will take.
    estimated_minutes: u64,
    missing_registrars: Vec<&'r String>,
    first_refused: &'r [ImportFinding],
    /// The texts and counts of `notes`.
    remarks: Vec<(&'r String, u64)>,
    notes: Vec<&'r NoteGroup>,
    #[serde(flatten)]
    reading: &'r ReadSummary,
}

/// `add_registrars`: those that the files have don't count as missing.
pub async fn run(
    client: &Client,
    files: &SourceArgs,
    add_registrars: bool,
) -> Result<CommandOutput, CliError> {
    let started = Instant::now();
    let (input, notes) = ImportSource::open(client, files).await?;

    // The import's digest depends on `--add-registrars`, so both values are tried.
    let resumed = input.find_interrupted(client, &[false, true]).await?.map(|import| import.import);
    let mut plan = ImportPlan::build(client, input.clone(), notes, resumed).await?;
    plan.refused.finish()?;
    let omissions = Omissions::find(client, &input, &plan.refused, Vec::new()).await?;
    let estimated_minutes = estimate_minutes(started.elapsed());

    let index = &input.index;
    plan.missing
        .retain(|id, _| !(add_registrars && index.has(RecordKind::Registrar, &id.to_ascii_lowercase())));
    let is_clean = plan.refused.count == 0 && plan.missing.is_empty() && index.reading.unread.is_empty();
    let conclusion = if !index.reading.unread.is_empty() {
        " Data that is not read stops `import run`: correct it, or name its column with --column ROLE=TITLE or --column ignore=TITLE."
    } else if index.without_address > 0 || index.without_email > 0 {
        // The warning about them names the remedy.
        ""
    } else if !files.repair && plan.refused.first.iter().any(|line| line.kind == RecordKind::Contact) {
        " With --repair, common errors in names, countries and addresses are repaired."
    } else if !is_clean {
        ""
    } else if plan.notes.has_at_least(ImportEffect::Deleted) {
        " Nothing is refused, but some names would be deleted at once."
    } else if plan.notes.has_at_least(ImportEffect::Assumed) || !index.reading.notices.is_empty() {
        " Everything can be imported, as noted above."
    } else {
        " Everything can be imported."
    };

    let duration = match estimated_minutes {
        1 => "a minute or less".to_owned(),
        minutes => format!("roughly {minutes} minutes"),
    };
    let text = format!(
        "{}{}{}{}{}\nThe import and its first zone will take {duration}.\nNothing was changed.{conclusion}\n",
        render_contents(&plan),
        render_missing_registrars(&plan),
        plan.refused.text("Refused"),
        omissions.text(),
        plan.notes_text(),
    );

    let report = DryRunReport {
        form: input.source.format().to_string(),
        zones: &index.domains_by_tld,
        objects: &index.counts,
        signed: index.signed,
        refused: plan.refused.count,
        left_out: omissions.count(),
        estimated_minutes,
        missing_registrars: plan.missing.keys().collect(),
        first_refused: &plan.refused.first,
        remarks: plan.notes.groups().into_iter().map(|group| (&group.what, group.count)).collect(),
        notes: plan.notes.groups(),
        reading: &index.reading,
    };
    CommandOutput::new(&report, config::command_hint::complete(&text))
        .map(|output| output.with_success(is_clean))
}

fn estimate_minutes(dry_run: Duration) -> u64 {
    (dry_run * IMPORT_TIME_FACTOR).as_secs().div_ceil(60).max(1)
}

impl ImportPlan {
    /// Everything that the import ignores, assumes or changes.
    pub fn notes_text(&self) -> String {
        let index = &self.input.index;
        [index.reading.text(), self.notes.text(), index.lifted_holds()].concat()
    }
}

fn render_contents(plan: &ImportPlan) -> String {
    let ImportSource { source, index, .. } = &*plan.input;
    let mut out = source.format().to_string();
    if let Some(watermark) = source.watermark() {
        let _ = write!(out, " of {watermark}");
    }
    out.push_str("\n\n");

    let row = |kind: RecordKind| {
        let promised = index.announced.iter().find(|(known, _)| *known == kind);
        [
            kind.plural().to_owned(),
            promised.map_or_else(|| "-".to_owned(), |(_, count)| count.to_string()),
            index.names(kind).filter(|name| !plan.refused.has(kind, name)).count().to_string(),
            plan.refused.by_kind.get(&kind).copied().unwrap_or_default().to_string(),
        ]
    };
    out += &columns(["", "ANNOUNCED", "ACCEPTED", "REFUSED"], &RecordKind::ALL.map(row));

    out += &render_tlds(plan);

    let domains: u64 = index.domains_by_tld.values().sum();
    let _ = writeln!(out, "\nSigned with DNSSEC: {} of {domains} domains", index.signed);
    if index.signed == 0 && domains > 0 && source.zones().next().is_none() {
        out += "The files have no DS records and no keys. If the old zone has some, they are missing from the export.\n";
    }

    out
}

fn render_tlds(plan: &ImportPlan) -> String {
    let index = &plan.input.index;
    let mut out = "\nDomains by TLD:\n".to_owned();
    let mut missing = Vec::new();
    for (zone, domains) in &index.domains_by_tld {
        // What can't be a TLD is the end of a malformed name, which is among the refusals.
        if index.served_tlds.contains_key(zone) {
            let _ = writeln!(out, "  {zone}  {domains}");
        } else if DomainName::parse(zone).is_ok() {
            missing.push(format!(
                "  {zone}  {domains}  not served here: first namingo-admin tld create {zone}\n"
            ));
        }
    }
    out + &first_lines(&missing)
}

fn first_lines(lines: &[String]) -> String {
    let mut out = lines[..lines.len().min(PRINTED_MAX)].concat();
    if lines.len() > PRINTED_MAX {
        let _ = writeln!(out, "  … and {} more; --json lists them all", lines.len() - PRINTED_MAX);
    }
    out
}

fn render_missing_registrars(plan: &ImportPlan) -> String {
    let mut out = String::new();
    if !plan.missing.is_empty() {
        out += "\nThese registrars are missing. `import run --add-registrars` adds those that the files have;\n\
                give the others' names to somebody with --registrar OLD=NEW, or add them yourself:\n";
    }
    let mut lines = Vec::new();
    for (id, objects) in &plan.missing {
        let name = plan.input.index.registrars.get(&id.to_ascii_lowercase());
        let id = quote(short_line(id));
        let name = name.map_or_else(|| "NAME".to_owned(), |name| quote(short_line(name)));
        lines
            .push(format!("  namingo-admin registrar create {id} --name {name}   # has {objects} objects\n"));
    }
    out + &first_lines(&lines)
}

//! `namingo-admin tld export`, `tld plan` and `tld apply`: a zone's policy as a file.

use crate::{
    answer::{Answer, Stop},
    columns::columns,
    input,
    list_progress::Watch,
    table_file,
};
use admin::{
    CallError, Client, read_policy,
    wire::{
        Applied, Instant, Mistake, Plan, Planned, PolicyChange, PolicyVersion, TldApply, TldDiff, TldExport,
        TldHistory, TldPlan,
    },
};
use clap::Args;
use cluster::hint;
use std::{
    collections::BTreeMap,
    fmt::Write,
    fs,
    path::{Path, PathBuf},
};

/// How many removed, changed and added rows of a list are printed, each.
const ROWS_MAX: usize = 50;
/// How many errors of each file are printed.
const MISTAKES_MAX: usize = 20;

#[derive(Debug, Args)]
pub struct Export {
    /// The zone
    tld: String,
    /// Export the policy in force at this time: a date, or an instant as 2027-11-24T12:00:00Z
    #[arg(long, value_name = "TIME")]
    at: Option<Instant>,
    /// Write it to this directory, with its lists of premium and reserved names beside it
    #[arg(long, value_name = "DIR")]
    to: Option<PathBuf>,
}

#[derive(Debug, Args)]
pub struct Look {
    /// The policy file, "-" for standard input
    #[arg(value_name = "FILE")]
    file: PathBuf,
}

#[derive(Debug, Args)]
pub struct Apply {
    /// The policy file, "-" for standard input
    #[arg(value_name = "FILE")]
    file: PathBuf,
    /// The number that `tld plan` showed
    #[arg(long, value_name = "NUMBER")]
    plan: String,
    /// Why, for the journal
    #[arg(long, value_name = "TEXT", default_value = "", hide_default_value = true)]
    reason: String,
}

#[derive(Debug, Args)]
pub struct Diff {
    /// The zone
    tld: String,
    /// The earlier date, or an instant as 2027-11-24T12:00:00Z
    from: Instant,
    /// The later one [default: now]
    to: Option<Instant>,
}

impl Diff {
    pub async fn run(self, client: &Client) -> Result<Answer, Stop> {
        let changes = client.call(&TldDiff { name: self.tld, from: self.from, to: self.to }).await?;
        if changes.is_empty() {
            return Answer::new(&changes, "The policy is the same.");
        }
        Answer::new(&changes, table(["KEY", "THEN", "LATER", ""], &changes))
    }
}

pub async fn history(client: &Client, name: String) -> Result<Answer, Stop> {
    let all = client.call(&TldHistory { name }).await?;
    let row = |(n, version): (usize, &PolicyVersion)| {
        let by = match &version.approver {
            Some(second) => format!("{} and {second}", version.by),
            None => version.by.clone(),
        };
        let keys = match &version.keys[..] {
            [] if n + 1 == all.len() => "the first version".into(),
            [] => "-".into(),
            keys => keys.join(", "),
        };
        [version.from.to_string(), by, keys, version.reason.clone()]
    };
    let rows: Vec<_> = all.iter().enumerate().map(row).collect();
    Answer::new(&all, columns(["SINCE", "BY", "CHANGED", "REASON"], &rows))
}

impl Export {
    pub async fn run(self, client: &Client) -> Result<Answer, Stop> {
        let lists = self.to.is_some();
        let text = client.call(&TldExport { name: self.tld.clone(), at: self.at, lists }).await?;
        let Some(directory) = self.to else { return Answer::data(&text, text.file.clone()) };
        let policy = (format!("{}.toml", self.tld), text.file.clone());
        fs::create_dir_all(&directory).map_err(|e| Stop::Usage(format!("{}: {e}", directory.display())))?;
        let mut written = String::new();
        for (name, content) in text.lists.clone().into_iter().chain([policy]) {
            let path = directory.join(name);
            fs::write(&path, content).map_err(|e| Stop::Usage(format!("{}: {e}", path.display())))?;
            written += &format!("{}\n", path.display());
        }
        Answer::new(&text, written)
    }
}

/// The lists that a policy file refers to, from the file's directory. The node reports missing ones.
fn lists(file: &Path, policy: &str) -> Result<BTreeMap<String, String>, Stop> {
    let policy = read_policy(policy);
    let mut texts = BTreeMap::new();
    for (name, layout) in
        [(policy.premium, admin::lists::premium()), (policy.reserved, admin::lists::reserved())]
    {
        let Some(name) = name.filter(|name| file.with_file_name(name).exists()) else { continue };
        let path = file.with_file_name(&name);
        let bytes = input::bytes(&path, admin::wire::LIST_BYTES_MAX as u64)?;
        let (text, notices) = table::to_text(&bytes, &layout)
            .map_err(|error| Stop::Usage(table_file::located(&path, error.line, &error.message)))?;
        table_file::print_notices(&path, &notices);
        if texts.get(&name).is_some_and(|premium| *premium != text) {
            let why = "one file can't be both the premium and the reserved list: save each sheet as a file";
            return Err(Stop::Usage(table_file::located(&path, None, &why)));
        }
        texts.insert(name, text);
    }
    Ok(texts)
}

impl Look {
    pub async fn run(self, client: &Client) -> Result<Answer, Stop> {
        let file = text(&self.file)?;
        let plan = TldPlan { lists: lists(&self.file, &file)?, file };
        let planned = Watch::new(client, &plan.file).during(client.call(&plan)).await?;
        match &planned {
            Planned::Mistakes(mistakes) => faulty(&planned, &self.file, mistakes),
            Planned::Plan(plan) => Answer::new(
                &planned,
                format!("{} Nothing is changed yet.\n{}", title(plan), to_do(plan, &self.file)),
            ),
        }
    }
}

impl Apply {
    pub async fn run(self, client: &Client) -> Result<Answer, Stop> {
        let file = text(&self.file)?;
        let apply = TldApply { lists: lists(&self.file, &file)?, file, plan: self.plan, reason: self.reason };
        let mut watch = Watch::new(client, &apply.file);
        let applied = watch.during(client.call(&apply)).await.map_err(interrupted)?;
        if matches!(applied, Applied::Done { .. }) {
            watch.until_written().await;
        }
        match &applied {
            Applied::Mistakes(mistakes) => faulty(&applied, &self.file, mistakes),
            Applied::Moved(plan) => {
                let text = format!(
                    "Nothing was changed: {} is not the plan for this file and the zone as it is now. This is:\n\n{}\n{}",
                    apply.plan,
                    title(plan),
                    to_do(plan, &self.file)
                );
                Ok(Answer::new(&applied, text)?.complete(false))
            }
            Applied::Done { svtrid, plan } => {
                let what = if plan.is_new { "the zone is served" } else { "the new policy holds" };
                Answer::new(&applied, format!(".{}: {what} (svTRID {svtrid})\n{}", plan.zone, changes(plan)))
            }
        }
    }
}

/// Says what to do if the answer to an apply is lost.
fn interrupted(error: CallError) -> CallError {
    let CallError::Broken { endpoint, why } = error else { return error };
    let why = format!("{why}; the same command continues the apply, or says that there is nothing to apply");
    CallError::Broken { endpoint, why }
}

fn text(file: &Path) -> Result<String, Stop> {
    input::text(file, input::SMALL_FILE_MAX)
}

fn faulty(reply: &impl serde::Serialize, file: &Path, mistakes: &[Mistake]) -> Result<Answer, Stop> {
    let (mut text, mut total) = (String::new(), 0);
    for of_file in mistakes.chunk_by(|one, next| one.list == next.list) {
        let file = of_file[0].list.as_ref().map_or_else(|| file.to_owned(), |list| file.with_file_name(list));
        for mistake in of_file.iter().take(MISTAKES_MAX) {
            // Writing into a String can't fail.
            let _ = writeln!(text, "{}:{}: {}", file.display(), mistake.line, mistake.message);
        }
        let count: usize = of_file.iter().map(|mistake| 1 + mistake.more).sum();
        if count > MISTAKES_MAX {
            let _ = writeln!(text, "{}: and {} more errors", file.display(), count - MISTAKES_MAX);
        }
        total += count;
    }
    let count = if total == 1 { "1 error".to_owned() } else { format!("{total} errors") };
    Ok(Answer::new(reply, format!("{text}{count}; nothing was changed."))?.complete(false))
}

fn title(plan: &Plan) -> String {
    if plan.is_new {
        return format!(".{} is not served yet; this would create it.", plan.zone);
    }
    format!(".{} as it is at {} (index {}).", plan.zone, plan.at, plan.index)
}

/// The changes, and the command that applies them.
fn to_do(plan: &Plan, file: &Path) -> String {
    if plan.changes.is_empty() && !plan.is_new {
        return "\nThe file says what holds already: there is nothing to apply.\n".to_owned();
    }
    let mut about = look_at(&plan.thoughts);
    if plan.told > 0 {
        let whom = if plan.told == 1 { "registrar" } else { "registrars" };
        // Writing into a String can't fail.
        let _ = writeln!(about, "Told: {} {whom}, by message and mail, when it is applied.", plan.told);
    }
    if !plan.needs.is_empty() {
        let _ = writeln!(about, "Needed: {}.", plan.needs.join("; "));
    }
    let apply = format!("namingo-admin tld apply {} --plan {}", hint::quote(file), plan.number);
    format!("\n{}{about}\nTo do exactly this: {}\n", changes(plan), hint::complete(&apply))
}

fn changes(plan: &Plan) -> String {
    if plan.changes.is_empty() {
        return "Its policy is the usual one of a gTLD.\n".to_owned();
    }
    if plan.is_new {
        let bare = |change: &PolicyChange| PolicyChange { effect: String::new(), ..change.clone() };
        return table(["KEY", "USUAL", "HERE", ""], &Vec::from_iter(plan.changes.iter().map(bare)));
    }
    coming(&plan.changes)
}

/// Changes to the present policy.
pub fn coming(changes: &[PolicyChange]) -> String {
    table(["KEY", "NOW", "NEW", "TAKES EFFECT"], changes)
        + "Periods and deadlines that run already keep their end.\n"
}

pub fn look_at(thoughts: &[String]) -> String {
    thoughts.iter().map(|thought| format!("Look at: {thought}\n")).collect()
}

/// One line for each change, then the rows that differ in each list.
fn table(heading: [&str; 4], changes: &[PolicyChange]) -> String {
    let line =
        |change: &PolicyChange| [&change.key, &change.old, &change.new, &change.effect].map(String::clone);
    let mut text = columns(heading, &Vec::from_iter(changes.iter().map(line)));
    for change in changes.iter().filter(|change| !change.rows.is_empty()) {
        text += &format!("{}:\n", change.key);
        for alike in change.rows.chunk_by(|one, next| one.get(..1) == next.get(..1)) {
            text.extend(alike.iter().take(ROWS_MAX).map(|row| format!("  {row}\n")));
            let omitted = alike[0].get(..1).and_then(|sign| change.omitted.get(sign)).copied().unwrap_or(0);
            let more = alike.len().saturating_sub(ROWS_MAX) as u64 + omitted;
            if more > 0 {
                let json = if omitted == 0 { "all".to_owned() } else { format!("the first {}", alike.len()) };
                text += &format!("    and {more} more; --json shows {json}\n");
            }
        }
    }
    text
}

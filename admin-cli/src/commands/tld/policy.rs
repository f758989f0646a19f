//! `namingo-admin tld export`, `tld plan` and `tld apply`: a TLD's policy as a file.

use crate::{
    commands::tld::label_list_progress::ListProgressWatcher,
    input::{self, EncodingArg, table_file},
    output::{
        columns::{KeyValues, columns},
        list::ListArgs,
        result::{CliError, CommandOutput, UNCHANGED},
    },
};
use admin::{CallError, Client};
use clap::Args;
use config::command_hint;
use decoding::Encoding;
use operations::tld::{
    ApplyPolicy, DiffPolicy, ExportPolicy, FileDiagnostic, ListPolicyVersions, POLICY_VERSIONS_MAX,
    PlanPolicy, PolicyApplied, PolicyChange, PolicyPlan, PolicyPlanned, PolicyVersion, read_policy,
};
use registry::types::idn::both_forms;
use std::{
    collections::BTreeMap,
    fmt::Write,
    path::{Path, PathBuf},
};

/// How many removed, changed and added rows of a list are printed, each.
const ROWS_MAX: usize = 50;
/// A table or list with more characters is printed below the changes, to keep their columns narrow.
const CELL_WIDTH_MAX: usize = 40;
/// How many errors of each file are printed.
const ERRORS_MAX: usize = 20;

#[derive(Debug, Args)]
pub struct ExportPolicyArgs {
    #[command(flatten)]
    request: ExportPolicy,
    /// Write it to this directory, with its lists and IDN tables beside it
    #[arg(long, value_name = "DIR")]
    to: Option<PathBuf>,
}

#[derive(Debug, Args)]
pub struct PlanArgs {
    /// The policy file, "-" for standard input
    #[arg(value_name = "FILE")]
    file: PathBuf,
    #[command(flatten)]
    encoding: EncodingArg,
}

#[derive(Debug, Args)]
pub struct ApplyArgs {
    /// The policy file, "-" for standard input
    #[arg(value_name = "FILE")]
    file: PathBuf,
    #[command(flatten)]
    encoding: EncodingArg,
    /// The number that `tld plan` showed
    #[arg(long, value_name = "NUMBER", required_unless_present = "new")]
    plan: Option<String>,
    /// Create a TLD that does not exist yet, without a separate plan
    #[arg(long, conflicts_with = "plan")]
    new: bool,
    /// The reason, kept in the journal
    #[arg(long, value_name = "TEXT", default_value = "", hide_default_value = true)]
    reason: String,
}

pub async fn diff(client: &Client, request: &DiffPolicy) -> Result<CommandOutput, CliError> {
    let changes = client.call(request).await?;
    if changes.is_empty() {
        return CommandOutput::new(&changes, "The policy is the same.");
    }
    CommandOutput::new(&changes, render_diff(["KEY", "THEN", "LATER", ""], &changes))
}

pub async fn history(
    client: &Client,
    args: &ListArgs<ListPolicyVersions>,
) -> Result<CommandOutput, CliError> {
    let mut all = client.call(&args.request).await?;
    let first = all.last().filter(|_| all.len() < POLICY_VERSIONS_MAX).cloned();
    let row = |version: &PolicyVersion| {
        let by = match &version.approver {
            Some(second) => format!("{} and {second}", version.by),
            None => version.by.clone(),
        };
        let keys = match &version.keys[..] {
            [] if first.as_ref() == Some(version) => "the first version".into(),
            [] => "-".into(),
            keys => keys.join(", "),
        };
        [version.from.to_string(), by, keys, version.reason.clone()]
    };
    let list = args.options.cut_capped(&mut all, POLICY_VERSIONS_MAX)?;
    list.rows(["SINCE", "BY", "CHANGED", "REASON"], &all, row).output(&all)
}

impl ExportPolicyArgs {
    pub async fn run(self, client: &Client) -> Result<CommandOutput, CliError> {
        let request = ExportPolicy { lists: self.to.is_some(), ..self.request };
        let text = client.call(&request).await?;
        let Some(directory) = self.to else { return CommandOutput::data(&text, text.file.clone()) };
        let policy = (format!("{}.toml", request.name), text.file.clone());
        durable::create_dir_all(&directory)
            .map_err(|e| CliError::Usage(format!("{}: {e}", directory.display())))?;
        let mut written = String::new();
        for (name, content) in text.lists.clone().into_iter().chain([policy]) {
            let path = directory.join(name);
            durable::write(&path, content)
                .map_err(|e| CliError::Usage(format!("{}: {e}", path.display())))?;
            written += &format!("{}\n", path.display());
        }
        CommandOutput::new(&text, written)
    }
}

/// The lists and IDN tables that a policy file refers to, from the file's directory. The node reports missing ones.
fn read_lists(
    file: &Path,
    policy: &str,
    encoding: Option<Encoding>,
) -> Result<BTreeMap<String, String>, CliError> {
    let policy = read_policy(policy);
    let mut texts = BTreeMap::new();

    for (name, layout) in [
        (policy.premium, operations::tld::label_list_columns::premium()),
        (policy.reserved, operations::tld::label_list_columns::reserved()),
    ] {
        let Some(name) = name.filter(|name| file.with_file_name(name).exists()) else { continue };
        let path = file.with_file_name(&name);
        let bytes = input::read_bytes(&path, operations::tld::LIST_BYTES_MAX as u64)?;
        let (text, notices) = spreadsheet::to_text(&bytes, &layout.encoding(encoding))
            .map_err(|error| CliError::Usage(table_file::located(&path, error.line, &error.message)))?;
        table_file::print_notices(&path, &notices);

        if texts.get(&name).is_some_and(|premium| *premium != text) {
            let reason =
                "one file can't be both the premium and the reserved list: save each sheet as a file";
            return Err(CliError::Usage(table_file::located(&path, None, &reason)));
        }
        texts.insert(name, text);
    }

    for table in policy.policy.idn.iter().filter(|_| policy.policy.has_valid_table_files()) {
        let path = file.with_file_name(&*table.file);
        if path.exists() {
            texts.insert(table.file.to_string(), read_idn_table(&path)?);
        }
    }

    Ok(texts)
}

/// A file in UTF-8 stays as it is, since it is published. The node reports one that is too large, with its line.
fn read_idn_table(path: &Path) -> Result<String, CliError> {
    let bytes = input::read_bytes(path, 4 * registry::idn::SOURCE_BYTES_MAX as u64)?;
    String::from_utf8(bytes).map_err(|error| {
        let valid = &error.as_bytes()[..error.utf8_error().valid_up_to()];
        let line = valid.split(|byte| *byte == b'\n').count() as u64;
        CliError::Usage(table_file::located(
            path,
            Some(line),
            &"this is not UTF-8: save the file in that encoding",
        ))
    })
}

impl PlanArgs {
    pub async fn run(self, client: &Client) -> Result<CommandOutput, CliError> {
        let file = read_policy_file(&self.file)?;
        let plan = PlanPolicy { lists: read_lists(&self.file, &file, self.encoding.named)?, file };
        let planned = ListProgressWatcher::new(client, &plan.file).during(client.call(&plan)).await?;
        match &planned {
            PolicyPlanned::Mistakes(errors) => render_errors(&planned, &self.file, errors),
            PolicyPlanned::Plan(plan) => {
                let next = render_next_step(plan, &self.file, self.encoding.named);
                CommandOutput::new(&planned, format!("{} Nothing is changed yet.\n{next}", title(plan)))
            }
        }
    }
}

impl ApplyArgs {
    pub async fn run(self, client: &Client) -> Result<CommandOutput, CliError> {
        let file = read_policy_file(&self.file)?;
        let request = PlanPolicy { lists: read_lists(&self.file, &file, self.encoding.named)?, file };
        let number = match self.plan {
            Some(number) => number,
            None => {
                match ListProgressWatcher::new(client, &request.file).during(client.call(&request)).await? {
                    PolicyPlanned::Plan(plan) if plan.is_new => plan.number,
                    // No plan has this number, so the node changes nothing, and answers with the errors or the plan.
                    _ => String::new(),
                }
            }
        };
        let apply =
            ApplyPolicy { file: request.file, lists: request.lists, plan: number, reason: self.reason };

        let mut watcher = ListProgressWatcher::new(client, &apply.file);
        let applied = watcher.during(client.call(&apply)).await.map_err(interrupted)?;
        if matches!(applied, PolicyApplied::Done { .. }) {
            watcher.until_written().await;
        }

        match &applied {
            PolicyApplied::Mistakes(errors) => render_errors(&applied, &self.file, errors),
            PolicyApplied::Unchanged(_) => CommandOutput::new(&applied, UNCHANGED),
            PolicyApplied::Moved(plan) => {
                let reason = match self.new {
                    true => "the TLD exists already. This is the plan for it".to_owned(),
                    false => format!(
                        "{} is not the plan for this file and the TLD as it is now. This is",
                        apply.plan
                    ),
                };
                let text = format!(
                    "Nothing was changed: {reason}:\n\n{}\n{}",
                    title(plan),
                    render_next_step(plan, &self.file, self.encoding.named)
                );
                Ok(CommandOutput::new(&applied, text)?.with_success(false))
            }
            PolicyApplied::Done { svtrid, plan } => {
                let what = if plan.is_new { "the TLD is created" } else { "the new policy is in effect" };
                // Without a separate plan, nobody has seen these yet.
                let notes = if self.new { render_notes(plan) } else { String::new() };
                CommandOutput::new(
                    &applied,
                    format!(
                        ".{}: {what} (svTRID {svtrid})\n{}{notes}",
                        both_forms(&plan.zone),
                        render_changes(plan)
                    ),
                )
            }
        }
    }
}

/// Plans a file and applies that plan, for a TLD that is closed.
pub async fn plan_and_apply(
    client: &Client,
    path: &Path,
    encoding: Option<Encoding>,
    reason: &str,
) -> Result<CommandOutput, CliError> {
    let file = read_policy_file(path)?;
    let planned = client.call(&PlanPolicy { lists: read_lists(path, &file, encoding)?, file }).await?;
    match &planned {
        PolicyPlanned::Mistakes(errors) => render_errors(&planned, path, errors),
        PolicyPlanned::Plan(plan) if plan.changes.is_empty() => Ok(CommandOutput::empty()),
        PolicyPlanned::Plan(plan) => {
            let apply = ApplyArgs {
                encoding: EncodingArg { named: encoding },
                file: path.to_owned(),
                plan: Some(plan.number.clone()),
                new: false,
                reason: reason.to_owned(),
            };
            let mut output = apply.run(client).await?;
            output.text += &render_warnings(&plan.thoughts);
            Ok(output)
        }
    }
}

/// Says what to do if the response to an apply is lost.
fn interrupted(error: CallError) -> CallError {
    let CallError::Broken { endpoint, reason } = error else { return error };
    let reason =
        format!("{reason}; the same command continues the apply, or says that there is nothing to apply");
    CallError::Broken { endpoint, reason }
}

fn read_policy_file(file: &Path) -> Result<String, CliError> {
    input::read_text(file, input::SMALL_FILE_MAX)
}

pub fn render_errors(
    reply: &impl serde::Serialize,
    file: &Path,
    errors: &[FileDiagnostic],
) -> Result<CommandOutput, CliError> {
    let mut text = String::new();
    let mut total = 0;
    for of_file in errors.chunk_by(|one, next| one.list == next.list) {
        let file = of_file[0].list.as_ref().map_or_else(|| file.to_owned(), |list| file.with_file_name(list));
        for error in of_file.iter().take(ERRORS_MAX) {
            let _ = writeln!(text, "{}:{}: {}", file.display(), error.line, error.message);
        }
        let count: usize = of_file.iter().map(|error| 1 + error.more).sum();
        if count > ERRORS_MAX {
            let _ = writeln!(text, "{}: and {} more errors", file.display(), count - ERRORS_MAX);
        }
        total += count;
    }
    let count = if total == 1 { "1 error".to_owned() } else { format!("{total} errors") };
    Ok(CommandOutput::new(reply, format!("{text}{count}; nothing was changed."))?.with_success(false))
}

fn title(plan: &PolicyPlan) -> String {
    if plan.is_new {
        return format!(".{} does not exist yet; this would create it.", both_forms(&plan.zone));
    }
    format!(".{} as it is at {} (index {}).", both_forms(&plan.zone), plan.at, plan.index)
}

/// The changes, and the command that applies them.
fn render_next_step(plan: &PolicyPlan, file: &Path, encoding: Option<Encoding>) -> String {
    if plan.changes.is_empty() && !plan.is_new {
        let about = render_launch(plan) + &render_warnings(&plan.thoughts);
        return format!("\n{about}The file matches the current policy: there is nothing to apply.\n");
    }
    let mut about = render_notes(plan);
    if plan.told > 0 {
        let noun = if plan.told == 1 { "registrar" } else { "registrars" };
        let _ = writeln!(about, "Notified: {} {noun}, by message and mail, when it is applied.", plan.told);
    }
    if !plan.needs.is_empty() {
        let _ = writeln!(about, "Needed: {}.", plan.needs.join("; "));
    }
    let needs_reason = plan.needs.iter().any(|need| need.starts_with("--reason"));
    let reason = if needs_reason { " --reason TEXT" } else { "" };
    let encoding = encoding.map(|name| format!(" --encoding {name}")).unwrap_or_default();
    let apply = format!(
        "namingo-admin tld apply {}{encoding}{reason} --plan {}",
        command_hint::quote(file),
        plan.number
    );
    format!(
        "\n{}{about}\nTo do exactly this: {}\n",
        render_changes(plan),
        command_hint::complete_command(&apply)
    )
}

/// What a plan says besides its changes.
fn render_notes(plan: &PolicyPlan) -> String {
    let mut notes: String = plan.contacts.iter().map(|notice| format!("Contacts: {notice}\n")).collect();
    notes.extend(plan.idn_tables.iter().map(|counts| format!("IDN table {counts}\n")));
    notes += &render_launch(plan);
    notes += &render_life(plan);
    notes + &render_warnings(&plan.thoughts)
}

fn render_launch(plan: &PolicyPlan) -> String {
    if plan.launch.is_empty() {
        return String::new();
    }
    let row = |period: &operations::tld::LaunchPeriod| {
        let from = if period.from == plan.at {
            "now".to_owned()
        } else {
            period.from.to_string().replace(".000", "")
        };
        let phases = if period.phases.is_empty() { "-".to_owned() } else { period.phases.join(", ") };
        [from, phases, period.rules.clone()]
    };
    format!(
        "\nLaunch:\n{}\n",
        columns(["FROM", "PHASE", "RULES"], &Vec::from_iter(plan.launch.iter().map(row)))
    )
}

fn render_life(plan: &PolicyPlan) -> String {
    if plan.life.is_empty() {
        return String::new();
    }
    let row = |step: &operations::tld::LifeStepView| {
        let in_zone = if step.in_zone { "yes" } else { "no" };
        let cost = step.cost.clone().unwrap_or_else(|| "-".into());
        [step.after.to_string(), step.day.to_string(), in_zone.to_owned(), cost, step.rules.clone()]
    };
    let rows = Vec::from_iter(plan.life.iter().map(row));
    format!("\nLife of a name:\n{}\n", columns(["AFTER", "DAY", "IN ZONE", "TO KEEP IT", "STATE"], &rows))
}

fn render_changes(plan: &PolicyPlan) -> String {
    if plan.changes.is_empty() {
        return "Its policy is the default of a gTLD.\n".to_owned();
    }
    if plan.is_new {
        let bare = |change: &PolicyChange| PolicyChange { effect: String::new(), ..change.clone() };
        return render_diff(["KEY", "DEFAULT", "HERE", ""], &Vec::from_iter(plan.changes.iter().map(bare)));
    }
    render_pending_changes(&plan.changes)
}

/// Changes to the present policy.
pub fn render_pending_changes(changes: &[PolicyChange]) -> String {
    render_diff(["KEY", "NOW", "NEW", "TAKES EFFECT"], changes)
        + "Periods and deadlines that run already keep their end.\n"
}

pub fn render_warnings(warnings: &[String]) -> String {
    warnings.iter().map(|warning| format!("Warning: {warning}\n")).collect()
}

/// One line for each change, then the rows that differ in each list.
fn render_diff(heading: [&str; 4], changes: &[PolicyChange]) -> String {
    let mut below = KeyValues::default();
    let mut rows = Vec::new();
    for change in changes {
        let mut row = [&change.key, &change.old, &change.new, &change.effect].map(String::clone);
        for (cell, title) in row.iter_mut().zip(heading) {
            if cell.starts_with(['{', '[']) && cell.chars().count() > CELL_WIDTH_MAX {
                let value = std::mem::replace(cell, "see below".to_owned());
                below = below.with(&format!("{}, {}:", change.key, title.to_lowercase()), &value);
            }
        }
        rows.push(row);
    }

    let mut text = columns(heading, &rows) + &below.text();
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

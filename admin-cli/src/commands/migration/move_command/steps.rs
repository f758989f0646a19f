//! Does the steps of a move in their order, records their results, and shows them.

use super::{StepArgs, knot_keys::KeyArgs, start::MoveSettings, zone_file::ZoneContent};
use crate::{
    commands::migration::{
        SourceArgs, compare::CompareArgs, dry_run, find_import, finish, read_source_files::ImportSource,
        record_step, send_import::ImportArgs,
    },
    output::{
        self,
        columns::{columns, or_dash},
        result::{CliError, CommandOutput},
    },
};
use admin::Client;
use config::command_hint;
use operations::migration::{FinishImport, ImportStepResult, ImportStepView, ImportView, ListImports};
use registry::import::ImportStep;
use serde::Serialize;
use serde_json::Value;
use std::collections::BTreeMap;

/// A move that is not open for registrations yet.
pub struct Move<'c> {
    pub client: &'c Client,
    pub import: ImportView,
    pub settings: MoveSettings,
    pub args: StepArgs,
    keys: Option<KeyArgs>,
}

#[derive(Default, Serialize)]
struct MoveReport<'r> {
    #[serde(flatten)]
    import: Option<&'r ImportView>,
    /// The subcommand to run next.
    next: Option<&'static str>,
    /// What the steps of this command found.
    reports: BTreeMap<&'static str, Value>,
}

pub fn no_move() -> CliError {
    CliError::Failed("no move is under way: see `namingo-admin move status`".into())
}

/// The import with this number, or the only open one, or the last.
pub async fn select(client: &Client, number: Option<u64>) -> Result<Option<ImportView>, CliError> {
    if let Some(number) = number {
        return find_import(client, number).await.map(Some);
    }
    let all = client.call(&ListImports {}).await?;
    let mut open = all.iter().filter(|import| import.ended.is_none());
    let first = open.next();
    if open.next().is_some() {
        return Err(CliError::Usage(
            "several imports are open: choose one of `namingo-admin import list` with --import".into(),
        ));
    }
    Ok(first.or(all.first()).cloned())
}

fn recorded(import: &ImportView, step: ImportStep) -> Option<&ImportStepView> {
    import.steps.iter().flatten().find(|record| record.step == step)
}

fn next_step(import: &ImportView) -> Option<ImportStep> {
    ImportStep::ALL.into_iter().find(|step| recorded(import, *step).is_none())
}

pub async fn status(client: &Client, number: Option<u64>) -> Result<CommandOutput, CliError> {
    match select(client, number).await? {
        Some(import) => render(&import, BTreeMap::new(), None),
        None => CommandOutput::new(
            &MoveReport { next: Some("start"), ..MoveReport::default() },
            "No move was started.\nNext: namingo-admin move start --help",
        ),
    }
}

/// `failed` is the step that has failed in this command. The registry keeps no record of failures.
fn render(
    import: &ImportView,
    reports: BTreeMap<&'static str, Value>,
    failed: Option<ImportStep>,
) -> Result<CommandOutput, CliError> {
    let number = import.import;
    let is_move = import.move_settings.is_some();
    let row = |step: ImportStep| {
        let record = recorded(import, step);
        let state = match record.map(|record| &record.skipped) {
            Some(Some(reason)) => format!("skipped: {reason}"),
            Some(None) => "passed".to_owned(),
            None if failed == Some(step) => "failed".to_owned(),
            None if import.steps.is_none() => "unknown".to_owned(),
            None if step == ImportStep::Import && import.parts > 0 => "interrupted, or running".to_owned(),
            None => "to do".to_owned(),
        };
        [step.to_string(), or_dash(record.map(|record| record.at)), state]
    };
    let rows = Vec::from_iter(
        ImportStep::ALL.into_iter().filter(|step| is_move || *step <= ImportStep::Compare).map(row),
    );

    let next =
        (is_move && import.ended.is_none()).then(|| next_step(import).map_or("open", ImportStep::as_str));
    let advice = match (next, import.ended) {
        (_, Some(at)) => format!("It ended at {at}."),
        (Some(word), _) => {
            let before = match next_step(import) {
                Some(ImportStep::CheckServers) => {
                    "Install the name servers' files from: namingo-admin zone config --output dns\n"
                }
                None => "Switch the parent or the old name servers to the new zones before you open.\n",
                Some(_) => "",
            };
            let command = ["namingo-admin", "move", word].join(" ");
            format!("No name can be registered yet.\n{before}Next: {command} --import {number}")
        }
        (None, None) if import.interrupted => {
            "Next: repeat `import run` with the same files and options.".to_owned()
        }
        (None, None) => {
            "No name can be registered yet. Next: `move start`, or `import compare` and `import finish`."
                .to_owned()
        }
    };

    let text = format!(
        "{} {number}: {}\n{}{}",
        if is_move { "Move" } else { "Import" },
        import.zones.join(", "),
        columns(["STEP", "AT", "RESULT"], &rows),
        command_hint::complete(&advice)
    );
    CommandOutput::new(&MoveReport { import: Some(import), next, reports }, text)
}

impl<'c> Move<'c> {
    pub async fn load(
        client: &'c Client,
        args: StepArgs,
        keys: Option<KeyArgs>,
    ) -> Result<Move<'c>, CliError> {
        let import = select(client, args.selection.import)
            .await?
            .filter(|import| import.ended.is_none())
            .ok_or_else(no_move)?;
        let settings =
            serde_json::from_str(import.move_settings.as_deref().ok_or_else(no_move)?).map_err(|error| {
                CliError::Failed(format!("the move's settings can't be read ({error}): repeat `move start`"))
            })?;
        Ok(Move { client, import, settings, args, keys })
    }

    /// Does one step. `None`: all that remain before the name servers have to be set up.
    pub async fn run(mut self, only: Option<ImportStep>) -> Result<CommandOutput, CliError> {
        let is_due = |step: &ImportStep| {
            only.map_or(*step <= ImportStep::Keys && recorded(&self.import, *step).is_none(), |only| {
                only == *step
            })
        };
        let due = Vec::from_iter(ImportStep::ALL.into_iter().filter(is_due));

        let mut reports = BTreeMap::new();
        let mut failed = None;
        for step in due {
            self.ensure_passed(|earlier| earlier < step)?;
            output::interim(&format!("== {step}\n"));
            let report = Box::pin(self.execute(step)).await?;
            output::interim(&format!("{}\n", report.text));
            reports.insert(step.as_str(), serde_json::from_str(&report.json).unwrap_or_default());

            self.import = find_import(self.client, self.import.import).await?;
            if report.status != 0 {
                failed = Some(step);
                break;
            }
        }
        Ok(render(&self.import, reports, failed)?.with_success(failed.is_none()))
    }

    pub async fn open(self) -> Result<CommandOutput, CliError> {
        self.ensure_passed(|_| true)?;
        // Days may have passed since the check, while the parent changed its records.
        if !self.is_skipped(ImportStep::CheckServers) {
            let checked = self.check_servers().await?;
            if checked.status != 0 {
                return Ok(checked);
            }
        }
        finish(
            self.client,
            &FinishImport { import: self.import.import, reason: self.settings.reason, force: false },
        )
        .await
    }

    pub fn is_skipped(&self, step: ImportStep) -> bool {
        recorded(&self.import, step).is_some_and(|record| record.skipped.is_some())
    }

    fn ensure_passed(&self, is_needed: impl Fn(ImportStep) -> bool) -> Result<(), CliError> {
        match next_step(&self.import).filter(|step| is_needed(*step)) {
            Some(step) => Err(CliError::Failed(format!(
                "nothing was done: the step {step} has not passed; see `namingo-admin move status`"
            ))),
            None => Ok(()),
        }
    }

    async fn execute(&self, step: ImportStep) -> Result<CommandOutput, CliError> {
        let files = SourceArgs {
            list: self.args.list.clone(),
            notes: self.args.notes.clone(),
            old_zones: self.settings.zone_files.clone(),
            ..self.settings.files.clone()
        };
        let reason = self.settings.reason.clone();
        if step <= ImportStep::Compare && ImportSource::digest_of(&files, true)? != self.import.source {
            let zones =
                if files.supplements.delegations.is_empty() { "" } else { " or a file of --delegations" };
            return Err(CliError::Failed(format!(
                "{}{zones} has changed since `move start`: repeat that command",
                files.path.display()
            )));
        }

        let report = match step {
            ImportStep::DryRun => dry_run::run(self.client, &files, true).await?,
            ImportStep::Import => {
                // It records its own end. What it had to refuse, the comparison finds.
                let import = ImportArgs {
                    files,
                    add_registrars: true,
                    skip_refused: self.is_skipped(ImportStep::DryRun),
                    reason,
                };
                return import.run(self.client).await;
            }
            ImportStep::Compare => CompareArgs { files, reason }.run(self.client).await?,
            ImportStep::CompareZone => self.compare_zone().await?,
            ImportStep::Serial => self.raise_serials().await?,
            ImportStep::Keys => {
                let old = self.required_old_zones(step)?;
                match self.keys.as_ref().filter(|_| old.apexes.values().any(|apex| !apex.keys.is_empty())) {
                    Some(keys) => keys.import(&old).await?,
                    None => {
                        let result = ImportStepResult::Skipped("the old zones are not signed".into());
                        record_step(self.client, &self.import, step, result).await?;
                        return CommandOutput::new(&(), "The old zone files have no keys.");
                    }
                }
            }
            ImportStep::CheckServers => self.check_servers().await?,
        };

        let result = if report.status == 0 { ImportStepResult::Passed } else { ImportStepResult::Failed };
        record_step(self.client, &self.import, step, result).await?;
        Ok(report)
    }

    pub fn required_old_zones(&self, step: ImportStep) -> Result<ZoneContent, CliError> {
        if self.settings.zone_files.is_empty() {
            return Err(CliError::Failed(format!(
                "this step needs the old zones: repeat `move start` with --zone-file, or run `namingo-admin move skip {step} --reason TEXT`"
            )));
        }
        self.settings.old_zones()
    }
}

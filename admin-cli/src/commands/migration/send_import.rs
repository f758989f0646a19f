//! The import itself: sends what the [`ImportPlan`] accepts.

use super::{
    SourceArgs,
    batch_sender::{BatchSender, SentObject},
    batches::{BATCH_OBJECTS, Batches, ImportPhase},
    change_notes::{NoteGroup, ReadSummary},
    find_import,
    import_plan::ImportPlan,
    omissions::Omissions,
    read_source_files::{ImportSource, SourceItem},
    record_step,
    refusal_lists::{ImportFinding, ImportFindings},
};
use crate::output::{
    self, Progress,
    result::{CliError, CommandOutput},
};
use admin::Client;
use clap::Args;
use config::command_hint::quote;
use escrow::{FileLocation, ObjectRecord, RecordKind};
use operations::migration::{BeginImport, ImportOrigin, ImportStepResult, SendImportBatch};
use registry::import::ImportStep;
use serde::Serialize;
use std::{
    collections::{BTreeMap, HashMap},
    time::Instant,
};

#[derive(Debug, Args)]
pub struct ImportArgs {
    #[command(flatten)]
    pub(super) files: SourceArgs,
    /// Create any missing registrars. They can log in once you give them a password
    #[arg(long)]
    pub(super) add_registrars: bool,
    /// If some objects are refused or some data can't be read, import the rest, and reserve the names that are left out
    #[arg(long)]
    pub(super) skip_refused: bool,
    /// The reason, kept in the journal
    #[arg(long, value_name = "TEXT")]
    pub(super) reason: String,
}

#[derive(Serialize)]
struct ImportReport<'r> {
    import: u64,
    brought: u64,
    /// Objects that were here already.
    existing: usize,
    signed: u64,
    refused: u64,
    /// Names that are reserved instead of imported.
    left_out: usize,
    /// From the first batch to the last.
    seconds: f64,
    first_refused: &'r [ImportFinding],
    notes: Vec<&'r NoteGroup>,
    #[serde(flatten)]
    reading: &'r ReadSummary,
}

/// What the batches of the files came to.
struct SentBatches {
    imported: u64,
    /// The number of the next batch.
    next: u32,
    /// Accepted domains that are not here, although an earlier run has sent their batches.
    unsent: Vec<String>,
}

impl ImportArgs {
    pub async fn run(self, client: &Client) -> Result<CommandOutput, CliError> {
        let (input, notes) = ImportSource::open(client, &self.files).await?;
        let resumed = input.find_interrupted(client, &[self.add_registrars]).await?;
        let mut plan =
            ImportPlan::build(client, input.clone(), notes, resumed.as_ref().map(|it| it.import)).await?;

        // This precedes `BeginImport`, so that a rejected plan leaves no import open.
        self.ensure_allowed(&plan)?;

        let open = match resumed {
            Some(open) => open,
            None => {
                let begin = BeginImport {
                    zones: input.index.target_tlds(),
                    source: input.digest(self.add_registrars)?,
                    reason: self.reason.clone(),
                    reports_steps: true,
                    move_settings: None,
                };
                find_import(client, super::begin_import(client, &begin).await?).await?
            }
        };
        let import = open.import;
        if open.parts > 0 {
            output::note(&format!("import {import} resumes with batch {}", open.parts));
        }
        if open.steps.as_ref().is_some_and(Vec::is_empty) {
            let result = if self.skip_refused {
                ImportStepResult::Skipped("--skip-refused".into())
            } else {
                ImportStepResult::Passed
            };
            record_step(client, &open, ImportStep::DryRun, result).await?;
        }

        let started = Instant::now();
        let SentBatches { imported, next, unsent } =
            self.send_all(client, &mut plan, import, open.parts).await?;
        // This precedes the record of the step, without which the import can't be finished.
        let omissions = Omissions::find(client, &input, &plan.refused, unsent).await?;
        reserve(client, &omissions, import, next, &mut plan.refused).await?;
        let seconds = started.elapsed().as_secs_f64();
        // The list comes first, because an import that has passed can't be repeated.
        plan.refused.finish()?;
        record_step(client, &open, ImportStep::Import, ImportStepResult::Passed).await?;

        let mut text = format!(
            "import {import}: {imported} objects were imported in {seconds:.1} s, {} were refused\n{}{}{}",
            plan.refused.count,
            plan.refused.text("Refused"),
            omissions.text(),
            plan.notes_text(),
        );
        let is_complete = plan.refused.count == 0 && input.index.reading.unread.is_empty();
        if open.move_settings.is_none() {
            text += &self.next_steps(import, is_complete);
        }

        let report = ImportReport {
            import,
            brought: imported,
            existing: plan.existing.len(),
            signed: input.index.signed,
            refused: plan.refused.count,
            left_out: omissions.count(),
            seconds,
            first_refused: &plan.refused.first,
            notes: plan.notes.groups(),
            reading: &input.index.reading,
        };
        CommandOutput::new(&report, config::command_hint::complete(&text))
            .map(|output| output.with_success(is_complete))
    }

    fn next_steps(&self, import: u64, is_complete: bool) -> String {
        let files = self.files.arguments().into_iter().map(quote).collect::<Vec<_>>().join(" ");
        let (check, force) = if is_complete {
            ("", "")
        } else {
            (
                "Some data was skipped, so expect the comparison to fail. Before you finish, check that the \
                 skipped objects and their references are its only mismatches.\n",
                " --force",
            )
        };
        format!(
            "\n{check}Next: namingo-admin import compare {files} --reason \"proof of the move\"\n\
             Then: namingo-admin import finish {import}{force} --reason \"migration complete\"\n"
        )
    }

    /// Stops before anything is written, unless the options allow what the plan leaves out.
    fn ensure_allowed(&self, plan: &ImportPlan) -> Result<(), CliError> {
        let index = &plan.input.index;
        let is_added =
            |id: &String| self.add_registrars && index.has(RecordKind::Registrar, &id.to_ascii_lowercase());
        let reason = if let Some(id) = plan.missing.keys().find(|id| !is_added(id)) {
            let id = output::short_line(id);
            format!("the registrar {id} does not exist here; `import dry-run` says how to add it")
        } else if index.target_tlds().is_empty() {
            format!(
                "nothing was done: the files have no domains in a TLD of this registry\n{}",
                plan.refused.text("Refused")
            )
        } else if self.skip_refused || plan.refused.count == 0 && index.reading.unread.is_empty() {
            return Ok(());
        } else {
            let what = match plan.refused.count {
                0 => "some data can't be read".to_owned(),
                count => format!("{count} objects would be refused"),
            };
            let lists = plan.refused.text("Refused") + &index.reading.text();
            format!(
                "nothing was done: {what}. Fix the files, or import the rest with --skip-refused\n{lists}"
            )
        };
        Err(CliError::Failed(reason))
    }

    /// Sends the batches from number `next` on. A batch keeps its number even if the plan leaves nothing of it.
    async fn send_all(
        &self,
        client: &Client,
        plan: &mut ImportPlan,
        import: u64,
        next: u32,
    ) -> Result<SentBatches, CliError> {
        let input = plan.input.clone();
        let mut origins = HashMap::new();
        let mut part = 0;
        let mut unsent = Vec::new();
        let mut sender = BatchSender::new(client);
        let mut progress = Progress::default();
        let mut position = 0;
        let total = input.index.counts.values().sum::<u64>();

        for phase in ImportPhase::OBJECTS.into_iter().chain([ImportPhase::NameServers]) {
            let mut batches = Batches::spawn(&input, phase);
            while let Some(items) = batches.next().await? {
                // Collected even from batches that a resumed import skips, because later batches of hosts need
                // them.
                for item in items.iter().filter(|_| phase == ImportPhase::Parents) {
                    if let ObjectRecord::Domain(domain) = &item.object {
                        origins.insert(item.name.clone(), ImportOrigin::from(&domain.past));
                    }
                }

                part += 1;

                // The name server phase revisits domains that were counted already.
                position += if phase == ImportPhase::NameServers { 0 } else { items.len() };
                if part <= next {
                    let is_absent = |name: &String| {
                        !plan.refused.has(RecordKind::Domain, name)
                            && !plan.existing.contains(&(RecordKind::Domain, name.clone()))
                    };
                    let domains = items.into_iter().filter(|item| item.object.kind() == RecordKind::Domain);
                    unsent.extend(domains.map(|item| item.name).filter(is_absent));
                    continue;
                }

                let mut request = SendImportBatch {
                    import,
                    part: part - 1,
                    objects: Vec::new(),
                    name_servers: Vec::new(),
                    origins: BTreeMap::new(),
                    watermark: input.source.watermark(),
                };
                let sent = fill_request(&mut request, self.accepted(plan, phase, items)?, phase);
                let origin = |name: &String| {
                    Some((name.clone(), origins.get(input.index.superordinate(name)?)?.clone()))
                };
                request.origins = sent.iter().filter_map(|(_, _, name)| origin(name)).collect();

                sender.send(request, sent, &mut plan.refused).await?;
                progress.show(&format!(
                    "{position} of {total} objects; {} imported in this run",
                    sender.imported
                ));
            }

            // The next phase leaves out what depends on an object that this one has refused.
            sender.flush(&mut plan.refused).await?;
        }

        // An earlier run may have sent reservations too. Sending them again changes nothing.
        Ok(SentBatches { imported: sender.imported, next: part.max(next), unsent })
    }

    /// The items of a batch that are to be sent.
    fn accepted(
        &self,
        plan: &mut ImportPlan,
        phase: ImportPhase,
        items: Vec<SourceItem>,
    ) -> Result<Vec<SourceItem>, CliError> {
        let input = plan.input.clone();
        let mut accepted = Vec::new();
        for mut item in items {
            let kind = item.object.kind();
            let is_skipped = match (phase, kind) {
                (ImportPhase::NameServers, _) => plan.rewrite.purged.contains(&item.name),
                (_, RecordKind::Registrar) if !self.add_registrars => true,
                (_, RecordKind::Host) if plan.rewrite.is_purged(&input.index, &item.name) => true,
                _ => plan.existing.contains(&(kind, item.name.clone())),
            };
            if is_skipped || plan.refused.has(kind, &item.name) {
                continue;
            }

            // an earlier phase may have met an object that was created after the plan was made
            if let Some(reason) = plan.unmet_dependency_of(&item.object) {
                plan.refused.add(ImportFinding::new(&item.location, kind, &item.name, reason))?;
                continue;
            }

            plan.prepare(&mut item.object, &mut item.notes);
            accepted.push(item);
        }

        Ok(accepted)
    }
}

/// Sends the reservations of the names that are left out, in batches from number `next` on.
async fn reserve(
    client: &Client,
    omissions: &Omissions,
    import: u64,
    next: u32,
    refused: &mut ImportFindings,
) -> Result<(), CliError> {
    let location = FileLocation { file: "registry".into(), line: 0 };
    let records = omissions.records();
    let mut sender = BatchSender::new(client);
    for (objects, part) in records.chunks(BATCH_OBJECTS).zip(next..) {
        let sent = objects.iter().map(|object| (location.clone(), object.kind(), object.name())).collect();
        let request = SendImportBatch {
            import,
            part,
            objects: objects.to_vec(),
            name_servers: Vec::new(),
            origins: BTreeMap::new(),
            watermark: None,
        };
        sender.send(request, sent, refused).await?;
    }
    sender.flush(refused).await
}

/// Puts items into a request. Returns the location, kind and name of each, in order.
fn fill_request(
    request: &mut SendImportBatch,
    items: Vec<SourceItem>,
    phase: ImportPhase,
) -> Vec<SentObject> {
    let mut sent = Vec::new();
    for SourceItem { location, name, object, .. } in items {
        sent.push((location, object.kind(), name));
        match (phase, object) {
            (ImportPhase::NameServers, ObjectRecord::Domain(domain)) => {
                request.name_servers.push((domain.name, domain.hosts));
            }
            (ImportPhase::Parents, ObjectRecord::Domain(mut domain)) => {
                domain.hosts.clear();
                request.objects.push(ObjectRecord::Domain(domain));
            }
            (_, object) => request.objects.push(object),
        }
    }
    sent
}

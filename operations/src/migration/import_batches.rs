//! Imports the objects of another registry, batch by batch.

use super::{convert_for_import::Importer, import_steps::ImportStepView};
use crate::{
    ApiError, Context, Mutation, Query, Workflow,
    api_error::ApiErrorKind,
    context::scan,
    operation::{MutationReply, Prepared, Receipt, SubmittedCommand},
    tld::show::find_tld,
    values::DateTime,
};
use clap::Args;
use escrow::{ObjectRecord, RecordMeta, RecordTime};
use registry::{
    Command, DomainName, Freshness, Outcome, Reply,
    engine::tables::{IMPORT, TLD},
    import::{self, ImportMark, ImportStep, StepResult},
    tld,
    types::dnssec::hex,
};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::{collections::BTreeMap, time::Duration};
use storage::{Read, View};
use tokio::time::{Instant, timeout};

/// How many imports a list has.
pub const IMPORTS_LISTED_MAX: usize = 100;
/// How long a batch waits for the previous one.
const TURN_TIMEOUT: Duration = Duration::from_secs(10);
/// The previous one may come through another node, which wakes nobody here.
const TURN_POLL_INTERVAL: Duration = Duration::from_millis(10);

/// Begins an import from another registry.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct BeginImport {
    /// The TLDs that are imported.
    #[serde(deserialize_with = "crate::values::any_script::a_labels")]
    pub zones: Vec<String>,
    /// SHA-256 of the files, as hex.
    pub source: String,
    /// Why this is done. The journal keeps it.
    pub reason: String,
    /// Whether you will report the steps to `import/step`. The import then can't end before the step `import`.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub reports_steps: bool,
    /// Makes it a move, which can't end before all steps. `import/list` returns this text.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub move_settings: Option<String>,
}

impl Mutation for BeginImport {
    async fn prepare(self, _: &Context) -> Result<Prepared, ApiError> {
        let bytes = data_encoding::HEXLOWER_PERMISSIVE.decode(self.source.as_bytes()).ok();
        let source = bytes.and_then(|bytes| bytes.try_into().ok());
        let bad = || ApiError::bad_request("source", "a SHA-256 has 64 hexadecimal digits");

        let is_tracked = self.move_settings.is_some() || self.reports_steps;
        let progress = import::ImportProgress { move_settings: self.move_settings, steps: Vec::new() };
        let begin = import::ImportBegin {
            tlds: self.zones,
            source: source.ok_or_else(bad)?,
            new_tld: None,
            progress: is_tracked.then(|| Box::new(progress)),
        };
        Ok(Prepared::with_reason(Command::ImportBegin(begin), self.reason))
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ImportBegun {
    pub import: u64,
    /// What it leaves out, such as the TLDs inside the imported ones.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub warnings: Vec<String>,
}

impl MutationReply for ImportBegun {
    async fn build(submitted: SubmittedCommand, _: &Context) -> Result<ImportBegun, ApiError> {
        let Reply::ImportBegun { number } = submitted.reply else { return Err(submitted.unexpected()) };
        Ok(ImportBegun { import: number, warnings: submitted.warnings })
    }
}

/// Imports one batch of objects.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct SendImportBatch {
    /// The number of the import, from `import/begin`.
    pub import: u64,
    /// The number of the batch. The first is 0.
    pub part: u32,
    /// The objects from the old registry.
    pub objects: Vec<ObjectRecord>,
    /// The name servers of domains that were imported before.
    pub name_servers: Vec<(String, Vec<String>)>,
    /// Which domain is meant: by the name of a host below it, or by its own name in `name_servers`.
    pub origins: BTreeMap<String, ImportOrigin>,
    /// When the old registry was in this state.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub watermark: Option<RecordTime>,
}

impl Workflow for SendImportBatch {
    /// The command goes straight to the leader: trying it here first would take as long as carrying it out, and it
    /// can't be refused as a whole.
    async fn execute(self, context: &Context) -> Result<BatchImported, ApiError> {
        let SendImportBatch { import, part, .. } = self;
        let services = context.services();
        let importer = Importer::new(&services.keys, &context.view().await?, self.watermark)?;
        let sealed = net::blocking(move || importer.convert_batch(self)).await;
        let (items, positions, mut refused) = sealed.map_err(|_| internal_error())?;

        wait_for_turn(context, import, part).await?;
        let epoch = items.iter().find_map(import::ImportItem::epoch);
        let command =
            Command::ImportBatch(Box::new(import::ImportBatch { import, batch: part, items, epoch }));
        let svtrid = services.svtrids.next();

        // Once this batch is on its way, the next may follow it into the log.
        let by = context.actor();
        let send =
            |command| services.backend.submit_with(command, by.clone(), svtrid, context.credential(by));
        let submit = context.logged(command, svtrid, send);
        let announce = async { services.submitted_batch.send_replace(Some((import, part))) };
        let (outcome, _) = tokio::join!(biased; submit, announce);
        services.submitted_batch.send_if_modified(|last| last.take_if(|it| *it == (import, part)).is_some());

        match outcome? {
            Outcome::Done(Reply::ImportBatch { refused: list, next }) => {
                let position = |n: u16| positions.get(usize::from(n)).copied().unwrap_or_default();
                refused.extend(list.into_iter().map(|(n, reason)| (position(n), reason.to_string())));
                refused.sort();
                Ok(BatchImported { refused, next })
            }
            Outcome::Refused(reason) => Err(reason.into()),
            Outcome::Superseded | Outcome::Expired => Err(ApiError::new(
                ApiErrorKind::Unavailable,
                "expired",
                "the batch expired; nothing was done, try again",
            )),
            Outcome::Done(_) | Outcome::Internal => Err(internal_error()),
        }
    }
}

/// A client may send a batch while the previous one is still on its way. If that doesn't come first after all, the rule
/// refuses this one, and the client sends it again.
async fn wait_for_turn(context: &Context, number: u64, batch: u32) -> Result<(), ApiError> {
    let began = Instant::now();
    let mut submitted = context.services().submitted_batch.subscribe();
    while began.elapsed() < TURN_TIMEOUT {
        let view = context.services().backend.view(Freshness::Local).await?;
        let is_early =
            view.get(&IMPORT, &number)?.is_some_and(|it| it.ended.is_none() && it.batches + 1 == batch);
        if !is_early || *submitted.borrow() == Some((number, batch - 1)) {
            break;
        }
        let _ = timeout(TURN_POLL_INTERVAL, submitted.changed()).await;
    }
    Ok(())
}

/// What the files say of a domain, to distinguish it from another one with the same name.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ImportOrigin {
    /// Its ROID in the old registry.
    pub roid: Option<String>,
    /// When it was created.
    pub created: Option<RecordTime>,
    /// When it was last changed.
    pub updated: Option<RecordTime>,
}

impl From<&RecordMeta> for ImportOrigin {
    fn from(meta: &RecordMeta) -> ImportOrigin {
        ImportOrigin { roid: meta.roid.clone(), created: meta.created, updated: meta.updated }
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct BatchImported {
    /// What could not be imported, by its position in the batch: first the objects, then the name servers.
    pub refused: Vec<(usize, String)>,
    /// The number of the next batch.
    pub next: u32,
}

/// Finishes an import.
#[derive(Args, Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct FinishImport {
    /// The number of the import
    pub import: u64,
    /// The reason, kept in the journal
    #[arg(long, value_name = "TEXT")]
    pub reason: String,
    /// Finish it even if its comparison has failed or was not run
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    #[arg(long)]
    pub force: bool,
}

impl Workflow for FinishImport {
    async fn execute(self, context: &Context) -> Result<Receipt, ApiError> {
        let FinishImport { import, reason, force } = self;
        let open = import::by_number(&context.view().await?, import)?;
        if open.awaits_comparison() {
            if !force {
                let message = format!(
                    "import {import} has not passed `import compare`, so the registry may differ from the \
                     files. If you expect that, as after --skip-refused, add --force"
                );
                return Err(ApiError::new(ApiErrorKind::Refused, "comparison_required", message));
            }
            let result = StepResult::Skipped(reason.clone());
            let skip = Command::ImportMark(ImportMark { import, step: ImportStep::Compare, result });
            context.submit(Prepared::with_reason(skip, reason.clone())).await?;
        }

        let warnings = scan(context.view().await?, move |view| omission_warnings(view, import)).await?;
        let end = Command::ImportEnd(import::ImportEnd { import });
        let mut receipt = context.submit(Prepared::with_reason(end, reason)).await?.receipt();
        receipt.warnings.extend(warnings);
        Ok(receipt)
    }
}

/// Counts the names in each TLD that this import or an earlier one has left out, and that none has brought since.
pub(crate) fn omission_warnings(view: &View, number: u64) -> Result<Vec<String>, ApiError> {
    let mut warnings = Vec::new();
    for name in &import::by_number(view, number)?.tlds {
        let Some(found) = view.get(&TLD, name)? else { continue };
        let mut count = 0_u64;
        for row in tld::label_entries(view, found.id, String::new())? {
            let (_, entry) = row?;
            count += u64::from(import::is_omission(&entry));
        }

        let names = match count {
            0 => continue,
            1 => format!("1 name in {name} was left out, and is reserved"),
            _ => format!("{count} names in {name} were left out, and are reserved"),
        };
        warnings.push(format!("{names}. For the causes, run `namingo-admin tld show {name} --names`"));
    }
    Ok(warnings)
}

/// Lists all imports.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ListImports {}

impl Query for ListImports {
    async fn run(self, context: &Context) -> Result<Vec<ImportView>, ApiError> {
        let to_view = |(number, found): (u64, import::Import)| ImportView {
            import: number,
            zones: found.tlds.iter().map(ToString::to_string).collect(),
            source: hex(&found.source),
            begun: DateTime(found.begun),
            ended: found.ended.map(DateTime),
            parts: found.batches,
            registrars: found.counts.registrars,
            reserved: found.counts.labels,
            contacts: found.counts.contacts,
            hosts: found.counts.hosts,
            domains: found.counts.domains,
            refused: found.counts.refused,
            interrupted: found.is_interrupted(),
            steps: found
                .progress
                .as_ref()
                .map(|progress| progress.steps.iter().map(ImportStepView::from).collect()),
            move_settings: found.progress.and_then(|progress| progress.move_settings),
        };
        Ok(import::all(&context.view().await?, IMPORTS_LISTED_MAX)?.into_iter().map(to_view).collect())
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ImportView {
    pub import: u64,
    pub zones: Vec<String>,
    pub source: String,
    pub begun: DateTime,
    pub ended: Option<DateTime>,
    /// How many batches were imported.
    pub parts: u32,
    pub registrars: u64,
    pub reserved: u64,
    pub contacts: u64,
    pub hosts: u64,
    pub domains: u64,
    pub refused: u64,
    /// Whether its last batch has not arrived. That is also so while it runs.
    #[serde(default)]
    pub interrupted: bool,
    /// The steps that have passed or were skipped. Absent if it was begun without a record of them.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub steps: Option<Vec<ImportStepView>>,
    /// For a move: the text given to `import/begin`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub move_settings: Option<String>,
}

/// The TLDs with these names; all if there are none.
pub(crate) fn find_tlds(view: &View, names: &[String]) -> Result<Vec<DomainName>, ApiError> {
    if names.is_empty() {
        let all = view.range(&TLD, ..).map(|row| row.map(|(name, _)| name));
        return Ok(all.collect::<Result<_, _>>()?);
    }
    names.iter().map(|name| find_tld(view, name).map(|(name, _)| name)).collect()
}

fn internal_error() -> ApiError {
    ApiError::new(ApiErrorKind::Internal, "internal", "the import hit an internal error; see the node's log")
}

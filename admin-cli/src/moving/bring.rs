//! The import itself.

use super::{
    Files,
    index::Index,
    parts::{Part, Parts},
    rehearse::rehearse,
    report::Line,
};
use crate::answer::{Answer, Stop};
use admin::{
    CallError, Client,
    wire::{ImportBegin, ImportBrought, ImportList, ImportPart, Kind as FailureKind},
};
use clap::Args;
use escrow::Source;
use ring::digest::{Context, SHA256};
use serde::Serialize;
use std::{
    sync::Arc,
    time::{Duration, Instant},
};
use tokio::{sync::mpsc, time::sleep};

/// How many parts are ready before they are sent.
const AHEAD: usize = 4;
/// How often a part is sent again while the cluster has no leader, and the pause before that.
const TRIES: u32 = 60;
const PAUSE: Duration = Duration::from_secs(2);

#[derive(Debug, Args)]
pub struct Run {
    #[command(flatten)]
    files: Files,
    /// Create any missing registrars. They can log in once you give them a password
    #[arg(long)]
    add_registrars: bool,
    /// If some objects are refused, import the rest
    #[arg(long)]
    without_refused: bool,
    /// Why, for the journal
    #[arg(long, value_name = "TEXT")]
    reason: String,
}

#[derive(Serialize)]
struct Report {
    import: u64,
    brought: u64,
    refused: u64,
    /// From the first part to the last.
    seconds: f64,
    first_refused: Vec<Line>,
}

impl Run {
    pub async fn run(self, client: &Client) -> Result<Answer, Stop> {
        let source = Arc::new(self.files.open()?);
        let digest = self.digest(&source)?;
        let (import, next, index) = match self.interrupted(client, &digest).await? {
            Some((import, next)) => {
                crate::output::note(&format!("import {import} goes on with part {next}"));
                (import, next, Index::of(client, &self.files, &source).await?)
            }
            None => self.begin(client, &source, digest).await?,
        };
        let (mut refused, mut brought) = (index.report(&self.files)?, 0);
        let holds = index.lifted_holds();
        let (mut parts, reading) = self.parts(source, index, next);
        let begun = Instant::now();
        let mut number = next;
        let mut progress = crate::output::Progress::default();
        while let Some(part) = parts.recv().await {
            let Part { objects, name_servers, origins, places, .. } = part;
            let request =
                ImportPart { import, part: number, objects, name_servers, origins, watermark: None };
            let answer = send(client, &request).await?;
            brought += (places.len() - answer.refused.len()) as u64;
            for (n, why) in answer.refused {
                let Some((place, kind, name)) = places.get(n) else { continue };
                refused.add(Line::new(place, *kind, name, why))?;
            }
            number += 1;
            progress.show(&format!("{brought} objects came"));
        }
        reading.await.map_err(|cause| Stop::Failed(cause.to_string()))??;
        drop(progress);
        let seconds = begun.elapsed().as_secs_f64();
        refused.finish()?;
        let text = format!(
            "import {import}: {brought} objects came in {seconds:.1} s, {} were refused\n{}{holds}\n\
             Next: namingo-admin import compare {} --reason \"proof of the move\"\n\
             Then: namingo-admin import end {import} --reason \"all names are here\"\n",
            refused.count,
            refused.text("Refused"),
            self.files.path.display()
        );
        let report =
            Report { import, brought, refused: refused.count, seconds, first_refused: refused.first };
        Answer::new(&report, text).map(|answer| answer.complete(report.refused == 0))
    }

    /// SHA-256 of the files and of the options that change what comes. An import only goes on with the same.
    fn digest(&self, source: &Source) -> Result<String, Stop> {
        let mut context = Context::new(&SHA256);
        context.update(&source.digest()?);
        let Files { zone, registrar, without_contacts, mend, .. } = &self.files;
        context.update(
            format!("{zone:?} {registrar:?} {without_contacts} {mend} {}", self.add_registrars).as_bytes(),
        );
        Ok(context.finish().as_ref().iter().map(|octet| format!("{octet:02X}")).collect())
    }

    /// The open import of the same files, and its next part.
    async fn interrupted(&self, client: &Client, digest: &str) -> Result<Option<(u64, u32)>, Stop> {
        let all = client.call(&ImportList {}).await?;
        let own = all.into_iter().find(|import| import.ended.is_none() && import.source == digest);
        Ok(own.map(|import| (import.import, import.parts)))
    }

    async fn begin(
        &self,
        client: &Client,
        source: &Arc<Source>,
        digest: String,
    ) -> Result<(u64, u32, Index), Stop> {
        let mut found = rehearse(client, &self.files, source).await?;
        let unknown = |(_, _, name): &(String, u64, Option<String>)| !self.add_registrars || name.is_none();
        if let Some((id, ..)) = found.missing.iter().find(|missing| unknown(missing)) {
            let why = format!("the registrar {id} does not exist here; `import try` says how to add it");
            return Err(Stop::Failed(why));
        }
        if found.refused.count > 0 && !self.without_refused {
            let why = format!(
                "nothing was done: {} objects would be refused. Fix the files, or import the rest with --without-refused\n{}",
                found.refused.count,
                found.refused.text("Refused")
            );
            return Err(Stop::Failed(why));
        }
        let zones = found.index.filled();
        let begin = ImportBegin { zones, source: digest, reason: self.reason.clone() };
        let begun = client.call(&begin).await?;
        Ok((begun.import, 0, std::mem::take(&mut found.index)))
    }

    /// Reads and cuts the files on a thread of its own. Parts that came before are left out.
    fn parts(
        &self,
        source: Arc<Source>,
        index: Index,
        next: u32,
    ) -> (mpsc::Receiver<Part>, tokio::task::JoinHandle<Result<(), Stop>>) {
        let (to, parts) = mpsc::channel(AHEAD);
        let (files, registrars) = (self.files.clone(), self.add_registrars);
        let reading = tokio::task::spawn_blocking(move || {
            let mut number = 0;
            let all = Parts { files: &files, source: &source, index: &index, registrars };
            all.all(&mut |part| {
                number += 1;
                if number <= next {
                    return Ok(());
                }
                to.blocking_send(part).map_err(|_| Stop::Failed("the import ended early".into()))
            })
        });
        (parts, reading)
    }
}

/// Sends a part until its outcome is known. The registry does none twice.
async fn send(client: &Client, part: &ImportPart) -> Result<ImportBrought, Stop> {
    for _ in 1..TRIES {
        match client.call(part).await {
            Ok(answer) => return Ok(answer),
            Err(CallError::Failed(failure))
                if !matches!(failure.kind, FailureKind::Unavailable | FailureKind::Unknown) =>
            {
                return Err(CallError::Failed(failure).into());
            }
            Err(error @ CallError::Garbled(_)) => return Err(error.into()),
            Err(_) => sleep(PAUSE).await,
        }
    }
    Ok(client.call(part).await?)
}

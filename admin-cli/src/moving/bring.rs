//! The import itself: sends what the [`Plan`] accepts.

use super::{
    Files,
    input::{Input, Item},
    notes::{Group, Reading},
    parts::{Parts, Phase},
    plan::Plan,
    references::needs,
    report::Line,
};
use crate::{
    answer::{Answer, Stop},
    output::{self, Progress, quote},
};
use admin::{
    CallError, Client,
    wire::{ImportBegin, ImportBrought, ImportOrigin, ImportPart, Kind as FailureKind},
};
use clap::Args;
use escrow::{Kind, Object, Place};
use serde::Serialize;
use std::{
    collections::{BTreeMap, HashMap},
    time::{Duration, Instant},
};
use tokio::time::sleep;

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
    /// If some objects are refused or some data can't be read, import the rest
    #[arg(long)]
    without_refused: bool,
    /// Why, for the journal
    #[arg(long, value_name = "TEXT")]
    reason: String,
}

#[derive(Serialize)]
struct Report<'r> {
    import: u64,
    brought: u64,
    /// Objects that were here already.
    existing: usize,
    signed: u64,
    refused: u64,
    /// From the first part to the last.
    seconds: f64,
    first_refused: &'r [Line],
    notes: Vec<&'r Group>,
    #[serde(flatten)]
    reading: &'r Reading,
}

impl Run {
    pub async fn run(self, client: &Client) -> Result<Answer, Stop> {
        let (input, notes) = Input::open(client, &self.files).await?;
        let resumed = input.interrupted(client, &[self.add_registrars]).await?;
        let mut plan = Plan::make(client, input.clone(), notes, resumed.as_ref().map(|it| it.import)).await?;
        self.check(&plan)?;
        let (import, next) = match resumed {
            Some(open) => {
                output::note(&format!("import {} goes on with part {}", open.import, open.parts));
                (open.import, open.parts)
            }
            None => {
                let (zones, source) = (input.index.filled(), input.digest(self.add_registrars)?);
                (client.call(&ImportBegin { zones, source, reason: self.reason.clone() }).await?.import, 0)
            }
        };
        let begun = Instant::now();
        let brought = self.send_all(client, &mut plan, import, next).await?;
        let seconds = begun.elapsed().as_secs_f64();
        plan.refused.finish()?;
        let text = format!(
            "import {import}: {brought} objects came in {seconds:.1} s, {} were refused\n{}{}\n\
             Next: namingo-admin import compare {} --reason \"proof of the move\"\n\
             Then: namingo-admin import end {import} --reason \"all names are here\"\n",
            plan.refused.count,
            plan.refused.text("Refused"),
            plan.notes_text(),
            self.files.arguments().into_iter().map(quote).collect::<Vec<_>>().join(" "),
        );
        let report = Report {
            import,
            brought,
            existing: plan.existing.len(),
            signed: input.index.signed,
            refused: plan.refused.count,
            seconds,
            first_refused: &plan.refused.first,
            notes: plan.notes.groups(),
            reading: &input.index.reading,
        };
        let is_complete = report.refused == 0 && report.reading.unread.is_empty();
        Answer::new(&report, admin::hint::complete(&text)).map(|answer| answer.complete(is_complete))
    }

    /// Stops before anything is written, unless the options allow what the plan leaves out.
    fn check(&self, plan: &Plan) -> Result<(), Stop> {
        let index = &plan.input.index;
        let is_added =
            |id: &String| self.add_registrars && index.has(Kind::Registrar, &id.to_ascii_lowercase());
        let why = if let Some(id) = plan.missing.keys().find(|id| !is_added(id)) {
            format!("the registrar {id} does not exist here; `import try` says how to add it")
        } else if index.filled().is_empty() {
            format!(
                "nothing was done: the files have no names of a zone that is served here\n{}",
                plan.refused.text("Refused")
            )
        } else if self.without_refused || plan.refused.count == 0 && index.reading.unread.is_empty() {
            return Ok(());
        } else {
            let what = match plan.refused.count {
                0 => "some data can't be read".to_owned(),
                count => format!("{count} objects would be refused"),
            };
            let lists = plan.refused.text("Refused") + &index.reading.text();
            format!(
                "nothing was done: {what}. Fix the files, or import the rest with --without-refused\n{lists}"
            )
        };
        Err(Stop::Failed(why))
    }

    /// Sends the parts from number `next` on, and returns how many objects came. A part keeps its number even if the plan
    /// leaves nothing of it.
    async fn send_all(&self, client: &Client, plan: &mut Plan, import: u64, next: u32) -> Result<u64, Stop> {
        let (input, mut origins) = (plan.input.clone(), HashMap::new());
        let (mut part, mut brought, mut progress) = (0, 0, Progress::default());
        for phase in Phase::OBJECTS.into_iter().chain([Phase::NameServers]) {
            let mut parts = Parts::of(&input, phase);
            while let Some(items) = parts.next().await? {
                for item in items.iter().filter(|_| phase == Phase::Parents) {
                    if let Object::Domain(domain) = &item.object {
                        origins.insert(item.name.clone(), ImportOrigin::from(&domain.past));
                    }
                }
                part += 1;
                if part <= next {
                    continue;
                }
                let mut request = ImportPart {
                    import,
                    part: part - 1,
                    objects: Vec::new(),
                    name_servers: Vec::new(),
                    origins: BTreeMap::new(),
                    watermark: input.source.watermark(),
                };
                let sent = fill(&mut request, self.accepted(plan, phase, items)?, phase);
                let origin =
                    |name: &String| Some((name.clone(), origins.get(input.index.above(name)?)?.clone()));
                request.origins = sent.iter().filter_map(|(_, _, name)| origin(name)).collect();
                let answer = send(client, &request).await?;
                brought += request.objects.len().saturating_sub(answer.refused.len()) as u64;
                // only what has changed here since the plan was made
                for (n, why) in answer.refused {
                    let Some((place, kind, name)) = sent.get(n) else { continue };
                    plan.refused.add(Line::new(place, *kind, name, why))?;
                }
                progress.show(&format!("{brought} objects came"));
            }
        }
        Ok(brought)
    }

    /// The items of a part that are to be sent.
    fn accepted(&self, plan: &mut Plan, phase: Phase, items: Vec<Item>) -> Result<Vec<Item>, Stop> {
        let (input, mut accepted) = (plan.input.clone(), Vec::new());
        for mut item in items {
            let kind = item.object.kind();
            let is_skipped = match (phase, kind) {
                (Phase::NameServers, _) => plan.rewrite.purged.contains(&item.name),
                (_, Kind::Registrar) if !self.add_registrars => true,
                (_, Kind::Host) if plan.rewrite.is_purged(&input.index, &item.name) => true,
                _ => plan.existing.contains(&(kind, item.name.clone())),
            };
            if is_skipped || plan.refused.has(kind, &item.name) {
                continue;
            }
            // an earlier part may have met an object that was created after the plan was made
            if let Some(why) = plan.obstacle(&needs(&input.index, &item.object)) {
                plan.refused.add(Line::new(&item.place, kind, &item.name, why))?;
                continue;
            }
            plan.rewrite.apply(&input.index, &mut item.object, &mut item.notes);
            accepted.push(item);
        }
        Ok(accepted)
    }
}

/// Puts items into a request. Returns what is at each of its places.
fn fill(request: &mut ImportPart, items: Vec<Item>, phase: Phase) -> Vec<(Place, Kind, String)> {
    let mut sent = Vec::new();
    for Item { place, name, object, .. } in items {
        sent.push((place, object.kind(), name));
        match (phase, object) {
            (Phase::NameServers, Object::Domain(domain)) => {
                request.name_servers.push((domain.name, domain.hosts));
            }
            (Phase::Parents, Object::Domain(mut domain)) => {
                domain.hosts.clear();
                request.objects.push(Object::Domain(domain));
            }
            (_, object) => request.objects.push(object),
        }
    }
    sent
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

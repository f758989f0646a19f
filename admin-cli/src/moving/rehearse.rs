//! The dry run: what the files have, what would be refused and why, and what differs from the zones' policies.

use super::{
    Files,
    index::Index,
    mend::mend,
    report::{Line, Lines},
};
use crate::{
    answer::{Answer, Stop},
    columns::columns,
};
use admin::{
    Client,
    wire::{ImportFind, ImportTry},
};
use escrow::{Found, Kind, Object, Place, Source};
use serde::Serialize;
use std::{
    collections::{BTreeMap, BTreeSet, HashSet},
    fmt::Write,
    sync::Arc,
};
use tokio::{sync::mpsc, task::JoinHandle};

/// How many objects one request has.
const ASKED: usize = 400;
/// How many requests are ready before they are sent.
const AHEAD: usize = 4;

/// How many steps a chain of references is followed.
const ROUNDS_MAX: usize = 5;

/// What came of the dry run.
pub struct Rehearsal {
    pub index: Index,
    pub refused: Lines,
    /// How many objects each remark is about, and the first of them.
    remarks: BTreeMap<(Kind, String), (u64, String)>,
    /// Registrars that are needed and don't exist: how many objects they have, and their names if the files have them.
    pub missing: Vec<(String, u64, Option<String>)>,
}

#[derive(Serialize)]
struct Report<'r> {
    form: String,
    zones: &'r BTreeMap<String, u64>,
    objects: &'r BTreeMap<Kind, u64>,
    refused: u64,
    missing_registrars: Vec<&'r String>,
    first_refused: &'r [Line],
    remarks: Vec<(&'r String, u64)>,
}

pub async fn run(client: &Client, files: &Files) -> Result<Answer, Stop> {
    let source = Arc::new(files.open()?);
    let rehearsal = rehearse(client, files, &source).await?;
    let text = rehearsal.text(&source);
    let report = Report {
        form: source.form().to_string(),
        zones: &rehearsal.index.zones,
        objects: &rehearsal.index.counts,
        refused: rehearsal.refused.count,
        missing_registrars: rehearsal.missing.iter().map(|(id, ..)| id).collect(),
        first_refused: &rehearsal.refused.first,
        remarks: rehearsal.remarks.iter().map(|((_, what), (count, _))| (what, *count)).collect(),
    };
    let is_clean = rehearsal.is_clean();
    Answer::new(&report, text).map(|answer| answer.complete(is_clean))
}

/// Reads the files on a thread of its own, in batches. Reading goes on while the node answers.
fn batches(source: &Arc<Source>) -> (mpsc::Receiver<Vec<Found>>, JoinHandle<Result<(), Stop>>) {
    let (send, batches) = mpsc::channel(AHEAD);
    let source = source.clone();
    let reading = tokio::task::spawn_blocking(move || {
        let mut batch = Vec::new();
        let gone = |_| Stop::Failed("the dry run ended early".into());
        source.read::<Stop>(&Kind::ALL, |found| {
            batch.push(found);
            if batch.len() < ASKED {
                return Ok(());
            }
            send.blocking_send(std::mem::take(&mut batch)).map_err(gone)
        })?;
        send.blocking_send(batch).map_err(gone)
    });
    (batches, reading)
}

pub async fn rehearse(client: &Client, files: &Files, source: &Arc<Source>) -> Result<Rehearsal, Stop> {
    let index = Index::of(client, files, source).await?;
    let mut rehearsal = Rehearsal {
        refused: index.report(files)?,
        remarks: BTreeMap::new(),
        missing: missing(client, &index).await?,
        index,
    };
    let zones = rehearsal.index.filled();
    let (mut seen, mut doubts) = (HashSet::new(), Vec::new());
    let (mut batches, reading) = batches(source);
    while let Some(batch) = batches.recv().await {
        let mut asked = Vec::new();
        for Found { place, kind, object } in batch {
            // the index has reported what can't be read
            let Ok(object) = object else { continue };
            rehearsal.remark_mended(files, &object);
            let Some(object) = files.adapt(object).filter(|object| rehearsal.index.takes(files, object))
            else {
                continue;
            };
            if seen.insert((kind, object.name())) {
                doubts.extend(references(&rehearsal.index, &place, &object));
                asked.push((place, object));
            } else {
                rehearsal.refused.add(Line::new(&place, kind, &object.name(), "is there twice"))?;
            }
        }
        ask(client, &zones, asked, &mut rehearsal).await?;
    }
    reading.await.map_err(|cause| Stop::Failed(cause.to_string()))??;
    settle(client, doubts, &mut rehearsal.refused).await?;
    follow(files, source, &mut rehearsal)?;
    rehearsal.refused.finish()?;
    Ok(rehearsal)
}

async fn ask(
    client: &Client,
    zones: &[String],
    batch: Vec<(Place, Object)>,
    to: &mut Rehearsal,
) -> Result<(), Stop> {
    if batch.is_empty() || zones.is_empty() {
        return Ok(());
    }
    let (places, objects): (Vec<_>, Vec<_>) =
        batch.into_iter().map(|(place, object)| ((place, object.kind(), object.name()), object)).unzip();
    let tried =
        client.call(&ImportTry { zones: zones.to_vec(), objects, import: None, watermark: None }).await?;
    for (n, why) in tried.refused {
        let Some((place, kind, name)) = places.get(n) else { continue };
        to.refused.add(Line::new(place, *kind, name, why))?;
    }
    for (n, what) in tried.remarks {
        let Some((_, kind, name)) = places.get(n) else { continue };
        to.remarks.entry((*kind, what)).or_insert_with(|| (0, name.clone())).0 += 1;
    }
    Ok(())
}

/// A reference to an object that the files don't have. The registry may have it already.
struct Doubt {
    kind: Kind,
    name: String,
    line: Line,
}

fn references(index: &Index, place: &Place, object: &Object) -> Vec<Doubt> {
    let name = object.name();
    let doubt = |kind: Kind, missing: &str, what: String| {
        Some(Doubt { kind, name: missing.to_owned(), line: Line::new(place, object.kind(), &name, what) })
    };
    match object {
        Object::Domain(domain) => {
            let contacts = domain.registrant.iter().chain(domain.contacts.iter().map(|(_, handle)| handle));
            let contacts = contacts.filter(|handle| !index.contacts.contains(&handle.to_ascii_lowercase()));
            let contacts = contacts.filter_map(|handle| {
                doubt(Kind::Contact, handle, format!("its contact {handle} is neither in the files nor here"))
            });
            let hosts = domain.hosts.iter().filter_map(|host| match index.hosts.get(host) {
                None => doubt(
                    Kind::Host,
                    host,
                    format!("its name server {host} is neither in the files nor here"),
                ),
                Some(false) if index.above(host).is_some() => {
                    let what =
                        format!("its name server {host} lies in a zone served here and has no address");
                    // no host here has this name
                    doubt(Kind::Reserved, "", what)
                }
                Some(_) => None,
            });
            contacts.chain(hosts).collect()
        }
        Object::Host(_) => {
            let above = index.above(&name).filter(|above| !index.domains.contains(above));
            let missing = above.and_then(|above| {
                doubt(
                    Kind::Domain,
                    &above,
                    format!("the domain {above} above it is neither in the files nor here"),
                )
            });
            missing.into_iter().collect()
        }
        _ => Vec::new(),
    }
}

/// Asks the node for what the files don't have. What it doesn't have either can't be referred to.
async fn settle(client: &Client, doubts: Vec<Doubt>, refused: &mut Lines) -> Result<(), Stop> {
    let mut here = HashSet::new();
    for kind in [Kind::Contact, Kind::Host, Kind::Domain] {
        let names: BTreeSet<&String> =
            doubts.iter().filter(|it| it.kind == kind).map(|it| &it.name).collect();
        let names: Vec<&String> = names.into_iter().collect();
        for names in names.chunks(ASKED) {
            let names = names.iter().map(|name| (*name).clone()).collect();
            here.extend(
                client
                    .call(&ImportFind { kind, names, registrar: None, before_import: None })
                    .await?
                    .into_iter()
                    .map(|name| (kind, name)),
            );
        }
    }
    for doubt in doubts {
        if !here.contains(&(doubt.kind, doubt.name)) {
            refused.add(doubt.line)?;
        }
    }
    Ok(())
}

/// What refers to a refused object can't come either, and so on. The last rounds of a long chain are left to the import.
fn follow(files: &Files, source: &Source, to: &mut Rehearsal) -> Result<(), Stop> {
    for _ in 0..ROUNDS_MAX {
        let before = to.refused.count;
        if before == 0 {
            break;
        }
        source.read::<Stop>(&[Kind::Host, Kind::Domain], |found| {
            let object = found.object.ok().and_then(|object| files.adapt(object));
            let Some(object) = object.filter(|object| to.index.takes(files, object)) else { return Ok(()) };
            let (kind, name) = (object.kind(), object.name());
            let missing =
                needs(&to.index, &object).into_iter().find(|(kind, name)| to.refused.has(*kind, name));
            match missing.filter(|_| !to.refused.has(kind, &name)) {
                Some((of, other)) => {
                    let what = format!("needs the {of} {other}, which is refused");
                    to.refused.add(Line::new(&found.place, kind, &name, what))
                }
                None => Ok(()),
            }
        })?;
        if to.refused.count == before {
            break;
        }
    }
    Ok(())
}

/// The objects to which an object refers.
fn needs(index: &Index, object: &Object) -> Vec<(Kind, String)> {
    match object {
        Object::Domain(domain) => {
            let contacts = domain.registrant.iter().chain(domain.contacts.iter().map(|(_, handle)| handle));
            let contacts = contacts.map(|handle| (Kind::Contact, handle.to_ascii_lowercase()));
            contacts.chain(domain.hosts.iter().map(|host| (Kind::Host, host.clone()))).collect()
        }
        Object::Host(host) => {
            index.above(&host.name).map(|above| (Kind::Domain, above)).into_iter().collect()
        }
        _ => Vec::new(),
    }
}

/// The registrars that objects name and that don't exist here.
async fn missing(client: &Client, index: &Index) -> Result<Vec<(String, u64, Option<String>)>, Stop> {
    let names: Vec<String> = index.used.keys().cloned().collect();
    let mut here = HashSet::new();
    for names in names.chunks(ASKED) {
        here.extend(
            client
                .call(&ImportFind {
                    kind: Kind::Registrar,
                    names: names.to_vec(),
                    registrar: None,
                    before_import: None,
                })
                .await?,
        );
    }
    let missing = index.used.iter().filter(|(id, _)| !here.contains(*id));
    let name = |id: &String| {
        index
            .registrars
            .iter()
            .find(|(known, _)| known.eq_ignore_ascii_case(id))
            .map(|(_, name)| name.clone())
    };
    Ok(missing.map(|(id, objects)| (id.clone(), *objects, name(id))).collect())
}

impl Rehearsal {
    fn remark_mended(&mut self, files: &Files, object: &Object) {
        let Object::Contact(contact) = object else { return };
        for what in if files.mend { mend(&mut contact.clone()) } else { Vec::new() } {
            let (count, _) =
                self.remarks.entry((Kind::Contact, what.to_owned())).or_insert_with(|| (0, object.name()));
            *count += 1;
        }
    }

    fn is_clean(&self) -> bool {
        let is_served = self.index.zones.keys().all(|zone| self.index.served.contains(zone));
        self.refused.count == 0 && self.missing.is_empty() && is_served
    }

    fn text(&self, source: &Source) -> String {
        let index = &self.index;
        let mut out = source.form().to_string();
        if let Some(watermark) = source.watermark() {
            let _ = write!(out, " of {watermark}");
        }
        out.push_str("\n\n");
        let count = |list: &BTreeMap<Kind, u64>, kind| list.get(&kind).copied().unwrap_or_default();
        let rows: Vec<[String; 4]> = Kind::ALL
            .into_iter()
            .map(|kind| {
                let promised =
                    index.promised.iter().find(|(known, _)| *known == kind).map(|(_, count)| *count);
                [
                    kind.plural().to_owned(),
                    count(&index.counts, kind).to_string(),
                    promised.map_or_else(|| "-".to_owned(), |count| count.to_string()),
                    count(&self.refused.by_kind, kind).to_string(),
                ]
            })
            .collect();
        out += &columns(["", "FOUND", "ANNOUNCED", "REFUSED"], &rows);
        out += "\nDomains by zone:\n";
        for (zone, domains) in &index.zones {
            let is_served = index.served.contains(zone);
            let hint = if is_served { "" } else { "  not served here: first namingo-admin tld create" };
            let _ = writeln!(out, "  {zone}  {domains}{hint}");
        }
        if !self.missing.is_empty() {
            out += "\nThese registrars are missing. `import run --add-registrars` adds those that the files have;\n\
                    give the others' names to somebody with --registrar OLD=NEW, or add them yourself:\n";
        }
        for (id, objects, name) in &self.missing {
            let name = name.as_ref().map_or_else(|| "NAME".to_owned(), |name| format!("{name:?}"));
            let _ = writeln!(
                out,
                "  namingo-admin registrar create {id} --name {name}   # has {objects} objects"
            );
        }
        out += &self.refused.text("Refused");
        if !self.remarks.is_empty() {
            out += "\nThese would come, and you should know of them:\n";
        }
        for ((kind, what), (count, first)) in &self.remarks {
            let _ = match count {
                1 => writeln!(out, "  the {kind} {first}: {what}"),
                _ => writeln!(out, "  {count} {}, such as {first}: {what}", kind.plural()),
            };
        }
        out += &index.lifted_holds();
        out += if self.is_clean() {
            "\nNothing was changed. Everything can come.\n"
        } else {
            "\nNothing was changed.\n"
        };
        out
    }
}

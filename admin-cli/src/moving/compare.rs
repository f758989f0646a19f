//! Compares files with the registry, object by object.
//!
//! The registry's objects go to a file without a name that vanishes with this process. Then every object of the files is
//! held against its own there. So millions of objects need little memory.

use super::{
    Files,
    export::{Piece, receive},
    index::Index,
    report::Line,
};
use crate::answer::{Answer, Stop};
use admin::{Client, wire::Export};
use clap::Args;
use escrow::{Kind, Object, Place, Source, Time};
use serde::Serialize;
use std::{
    collections::{BTreeMap, HashMap},
    fmt::Write as _,
    fs::{self, File, OpenOptions},
    io::{BufWriter, Write},
    os::unix::fs::{FileExt, OpenOptionsExt},
    process,
};

#[derive(Debug, Args)]
pub struct Compare {
    #[command(flatten)]
    files: Files,
    /// Why, for the journal: the comparison reads personal data
    #[arg(long, value_name = "TEXT")]
    reason: String,
}

#[derive(Serialize)]
struct Report<'r> {
    equal: &'r BTreeMap<Kind, u64>,
    different: u64,
    only_in_the_files: u64,
    only_here: u64,
    first: &'r [Line],
}

impl Compare {
    pub async fn run(self, client: &Client) -> Result<Answer, Stop> {
        let source = self.files.open()?;
        let index = Index::of(client, &self.files, &source).await?;
        let zones = index.filled();
        if zones.is_empty() {
            return Err(Stop::Failed("the files have no names of a zone that is served here".into()));
        }
        let request = Export { zones, contacts: !self.files.without_contacts, reason: self.reason.clone() };
        let (mut here, mut now) = (Spool::new()?, Time(0));
        receive(client, &request, |piece| match piece {
            Piece::Head(head) => {
                now = Time(head.at.0.0);
                Ok(())
            }
            Piece::Object(object) => here.add(&object),
        })
        .await?;
        here.finish()?;
        self.judge(&source, &index, here, now)
    }

    fn judge(&self, source: &Source, index: &Index, mut here: Spool, now: Time) -> Result<Answer, Stop> {
        let mut lines = index.report(&self.files)?;
        let (mut equal, mut different, mut missing) = (BTreeMap::new(), 0, lines.count);
        source.read::<Stop>(&Kind::ALL, |found| {
            let object = found.object.ok().and_then(|object| self.files.adapt(object));
            let Some(object) = object.filter(|object| index.takes(&self.files, object)) else {
                return Ok(());
            };
            let name = object.name();
            let line = |what: String| Line::new(&found.place, found.kind, &name, what);
            match here.take(found.kind, &name)? {
                None => {
                    missing += 1;
                    lines.add(line("is not here".into()))
                }
                Some(other) => match alike(index, object, &other, now).differences(&other) {
                    list if list.is_empty() => {
                        *equal.entry(found.kind).or_default() += 1;
                        Ok(())
                    }
                    list => {
                        different += 1;
                        list.into_iter().try_for_each(|what| lines.add(line(what)))
                    }
                },
            }
        })?;
        // registrars and hosts that were here before are no fault of the import
        let own = Place { file: "registry".into(), line: 0 };
        let mut extra = 0;
        for (kind, name) in here.left().filter(|(kind, _)| matches!(kind, Kind::Domain | Kind::Contact)) {
            extra += 1;
            lines.add(Line::new(&own, kind, &name, "is here, and not in the files"))?;
        }
        lines.finish()?;
        let mut text = String::new();
        for (kind, count) in &equal {
            let _ = writeln!(text, "{count} {} are equal", kind.plural());
        }
        text += &lines.text("Differences");
        text += if lines.count == 0 { "\nBoth sides are equal.\n" } else { "" };
        let report = Report {
            equal: &equal,
            different,
            only_in_the_files: missing,
            only_here: extra,
            first: &lines.first,
        };
        Answer::new(&report, text).map(|answer| answer.complete(lines.count == 0))
    }
}

/// A host below a domain belongs to that domain's registrar, and others need no addresses. The registry sees to both, so
/// neither is a difference. Nor is a grace period that has ended.
fn alike(index: &Index, mut object: Object, here: &Object, now: Time) -> Object {
    if let Object::Domain(domain) = &mut object {
        let graces = ["addPeriod", "autoRenewPeriod", "renewPeriod", "transferPeriod"];
        domain.rgp.retain(|rgp| {
            !graces.contains(&rgp.status.as_str()) || rgp.until.is_none_or(|until| until.0 > now.0)
        });
    }
    if let (Object::Host(host), Object::Host(other)) = (&mut object, here) {
        if index.above(&host.name).is_some() {
            host.past.registrar.clone_from(&other.past.registrar);
        } else {
            host.addresses.clear();
        }
    }
    object
}

/// The registry's objects in a file, and where each is.
struct Spool {
    out: Option<BufWriter<File>>,
    file: File,
    end: u64,
    places: HashMap<(Kind, String), (u64, u32)>,
}

impl Spool {
    /// The file loses its name at once: nobody else can open it, and nothing is left behind.
    fn new() -> Result<Spool, Stop> {
        let path = std::env::temp_dir().join(format!("namingo-compare-{}", process::id()));
        let failed = |cause: std::io::Error| Stop::Failed(format!("{}: {cause}", path.display()));
        let file = OpenOptions::new()
            .read(true)
            .write(true)
            .create_new(true)
            .mode(0o600)
            .open(&path)
            .map_err(failed)?;
        fs::remove_file(&path).map_err(failed)?;
        let out = Some(BufWriter::new(file.try_clone().map_err(failed)?));
        Ok(Spool { out, file, end: 0, places: HashMap::new() })
    }

    fn add(&mut self, object: &Object) -> Result<(), Stop> {
        let text = serde_json::to_vec(object).map_err(|cause| Stop::Failed(cause.to_string()))?;
        let length = u32::try_from(text.len()).map_err(|cause| Stop::Failed(cause.to_string()))?;
        if let Some(out) = &mut self.out {
            out.write_all(&text)
                .map_err(|cause| Stop::Failed(format!("no room for the comparison: {cause}")))?;
        }
        self.places.insert((object.kind(), object.name()), (self.end, length));
        self.end += u64::from(length);
        Ok(())
    }

    fn finish(&mut self) -> Result<(), Stop> {
        match self.out.take().map(|mut out| out.flush()) {
            Some(Err(cause)) => Err(Stop::Failed(format!("no room for the comparison: {cause}"))),
            _ => Ok(()),
        }
    }

    fn take(&mut self, kind: Kind, name: &str) -> Result<Option<Object>, Stop> {
        let Some((at, length)) = self.places.remove(&(kind, name.to_owned())) else { return Ok(None) };
        let mut text = vec![0; length as usize];
        self.file.read_exact_at(&mut text, at).map_err(|cause| Stop::Failed(cause.to_string()))?;
        serde_json::from_slice(&text).map(Some).map_err(|cause| Stop::Failed(cause.to_string()))
    }

    fn left(&self) -> impl Iterator<Item = (Kind, String)> {
        let mut left: Vec<_> = self.places.keys().cloned().collect();
        left.sort();
        left.into_iter()
    }
}

//! Moves whole registries in and out. [`arrive`] turns objects of a file into those of the registry, with personal data
//! sealed; [`leave`] does the reverse. [`dry_run`] answers the questions before an import.

mod arrive;
mod dry_run;
mod leave;
mod notes;

pub(super) use dry_run::adoption_hint;

use super::{Context, Control, Handle, http::Text, password::keyless, permit, tld::find};
use crate::wire::{
    Export, ExportHead, Failure, ImportBegin, ImportBegun, ImportBrought, ImportEnd, ImportList, ImportPart,
    ImportView, Instant, Kind, Written,
};
use arrive::Reception;
use bytes::Bytes;
use registry::{
    Backend, DomainName, Freshness, Outcome, Reply, Stop, Timestamp, Verb, dnssec::hex, import,
    person::Permission, seal::SealFault, tables::TLD, tld,
};
use std::io;
use storage::{Read, View};
use tokio::sync::mpsc;

/// How many pieces of an export can wait for the client.
const AHEAD: usize = 8;
/// How many imports a list has.
const LISTED_MAX: usize = 100;

/// The zones with these names; all if there are none.
fn zones(view: &View, names: &[String]) -> Result<Vec<DomainName>, Failure> {
    if names.is_empty() {
        let all = view.range(&TLD, ..).map(|row| row.map(|(name, _)| name));
        return Ok(all.collect::<Result<_, _>>()?);
    }
    names.iter().map(|name| find(view, name).map(|(name, _)| name)).collect()
}

impl<B: Backend, C: Control> Handle<B, C> for ImportBegin {
    async fn handle(self, context: &Context<B, C>) -> Result<ImportBegun, Failure> {
        let octet =
            |n: usize| self.source.get(2 * n..2 * n + 2).and_then(|hex| u8::from_str_radix(hex, 16).ok());
        let octets: Option<Vec<u8>> = (0..32).map(octet).collect();
        let source = octets.and_then(|octets| octets.try_into().ok());
        let bad = || Failure::bad_request("source", "a SHA-256 has 64 hexadecimal digits");
        let begin = import::ImportBegin { zones: self.zones, source: source.ok_or_else(bad)?, new_tld: None };
        match context.act(&self.reason, Verb::ImportBegin(begin)).await? {
            (_, Reply::ImportBegun { number }) => Ok(ImportBegun { import: number }),
            (svtrid, other) => Err(Failure::of_another_command(svtrid, &other)),
        }
    }
}

impl<B: Backend, C: Control> Handle<B, C> for ImportPart {
    /// The command goes straight to the leader: trying it here first would take as long as carrying it out, and it
    /// can't be refused as a whole.
    async fn handle(self, context: &Context<B, C>) -> Result<ImportBrought, Failure> {
        let ImportPart { import, part, .. } = self;
        let site = context.site();
        let reception =
            Reception::new(&site.keys, &site.backend.view(Freshness::Local).await?, self.watermark)?;
        let sealed = tokio::task::spawn_blocking(move || reception.part(self)).await;
        let (arrivals, places, mut refused) = sealed.map_err(|_| broken())?;
        let epoch = arrivals.iter().find_map(import::Arrival::epoch);
        let verb = Verb::ImportPart(Box::new(import::ImportPart { import, part, arrivals, epoch }));
        let svtrid = site.svtrids.next();
        match site.backend.submit(verb, context.by.clone(), svtrid).await? {
            Outcome::Done(Reply::ImportPart { refused: list, next }) => {
                let place = |n: u16| places.get(usize::from(n)).copied().unwrap_or_default();
                refused.extend(list.into_iter().map(|(n, why)| (place(n), why.to_string())));
                refused.sort();
                Ok(ImportBrought { refused, next })
            }
            Outcome::Refused(why) => Err(why.into()),
            Outcome::Superseded | Outcome::Expired => Err(Failure::new(
                Kind::Unavailable,
                "expired",
                "the part came too late; nothing was done, try again",
            )),
            Outcome::Done(_) | Outcome::Internal => Err(broken()),
        }
    }
}

fn broken() -> Failure {
    Failure::new(Kind::Internal, "internal", "the import hit an internal error; see the node's log")
}

impl<B: Backend, C: Control> Handle<B, C> for ImportEnd {
    async fn handle(self, context: &Context<B, C>) -> Result<Written, Failure> {
        let end = Verb::ImportEnd(import::ImportEnd { import: self.import });
        let (svtrid, _) = context.act(&self.reason, end).await?;
        Ok(Written { svtrid: svtrid.to_string() })
    }
}

impl<B: Backend, C: Control> Handle<B, C> for ImportList {
    async fn handle(self, context: &Context<B, C>) -> Result<Vec<ImportView>, Failure> {
        let to_view = |(number, found): (u64, import::Import)| ImportView {
            import: number,
            zones: found.zones.iter().map(ToString::to_string).collect(),
            source: hex(&found.source),
            begun: Instant(found.begun),
            ended: found.ended.map(Instant),
            parts: found.parts,
            registrars: found.counts.registrars,
            reserved: found.counts.marks,
            contacts: found.counts.contacts,
            hosts: found.counts.hosts,
            domains: found.counts.domains,
            refused: found.counts.refused,
        };
        Ok(import::all(&context.view().await?, LISTED_MAX)?.into_iter().map(to_view).collect())
    }
}

impl Export {
    /// Sends the objects while they are being read, from one view of the state. Writes go on meanwhile.
    pub(super) async fn stream<B: Backend, C: Control>(
        self,
        context: &Context<B, C>,
    ) -> Result<Text, Failure> {
        let site = context.site();
        if self.contacts {
            permit(&context.view().await?, context.person.as_ref(), Some(Permission::ContactReveal))?;
            site.keys.current().map_err(|_| keyless())?;
        }
        let names = zones(&context.view().await?, &self.zones)?;
        let texts: Vec<String> = names.iter().map(ToString::to_string).collect();
        let begin = import::ExportBegin { zones: texts.clone(), personal: self.contacts };
        context.act(&self.reason, Verb::ExportBegin(begin)).await?;
        let view = context.view().await?;
        let (pieces, text) = mpsc::channel(AHEAD);
        let (keys, repository) = (site.keys.clone(), site.repository.clone());
        tokio::task::spawn_blocking(move || {
            let head = ExportHead { at: Instant(Timestamp(view.header().state_time)), zones: texts };
            let mut out = Lines { pieces: &pieces, buffer: Vec::new() };
            let sent = out.line(&head).and_then(|()| {
                let departure =
                    leave::Departure::new(&view, names, self.contacts.then_some((&*keys, repository)))?;
                departure.all(&mut |object| out.line(&object))?;
                out.flush()
            });
            if let Err(why) = sent {
                // break the connection, so that half an export doesn't look complete
                let _ = pieces.blocking_send(Err(io::Error::other(why.to_string())));
            }
        });
        Ok(Text::Pieces(text))
    }
}

/// Sends JSON, one value on each line.
struct Lines<'p> {
    pieces: &'p mpsc::Sender<io::Result<Bytes>>,
    buffer: Vec<u8>,
}

/// The size of the pieces, in octets.
const PIECE: usize = 64 << 10;

impl Lines<'_> {
    fn line(&mut self, value: &impl serde::Serialize) -> Result<(), Failure> {
        serde_json::to_writer(&mut self.buffer, value)
            .map_err(|cause| Failure::new(Kind::Internal, "internal", cause.to_string()))?;
        self.buffer.push(b'\n');
        if self.buffer.len() >= PIECE { self.flush() } else { Ok(()) }
    }

    fn flush(&mut self) -> Result<(), Failure> {
        let piece = Bytes::from(std::mem::take(&mut self.buffer));
        let gone = |_| Failure::new(Kind::Unavailable, "gone", "the client is gone");
        self.pieces.blocking_send(Ok(piece)).map_err(gone)
    }
}

/// A stop that is no refusal means that something is corrupt.
fn stopped(stop: Stop) -> Failure {
    stop.into()
}

/// The zone of a name that an export includes.
fn zone_of(
    view: &View,
    name: &DomainName,
) -> Result<Option<(DomainName, std::sync::Arc<tld::Tld>)>, Failure> {
    Ok(match tld::place(view, name)? {
        tld::Place::Registrable { zone, tld, .. } => Some((zone, tld)),
        _ => None,
    })
}

/// A contact's data can't be read, so a copy would not be complete.
fn broken_seal(fault: &SealFault) -> Failure {
    match fault {
        SealFault::NoKey { .. } => keyless(),
        SealFault::Broken { .. } => Failure::new(Kind::Internal, "internal", fault.to_string()),
    }
}

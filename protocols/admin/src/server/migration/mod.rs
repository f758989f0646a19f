//! Imports and exports whole registries. [`importer`] converts the objects of a file for the registry, with personal data
//! sealed; [`exporter`] does the reverse. [`dry_run`] answers the queries before an import.

mod dry_run;
mod exporter;
mod import_notes;
mod importer;

pub(super) use dry_run::adoption_hint;

use super::{
    Context, Handle, NodeControl, ensure_permission, http::ResponseBody, password::no_keys, tld::find_tld,
};
use crate::wire::{
    ApiError, ApiErrorKind, BatchImported, BeginImport, DateTime, ExportHeader, ExportRegistry, FinishImport,
    ImportBegun, ImportView, ListImports, Receipt, SendImportBatch,
};
use bytes::Bytes;
use importer::Importer;
use registry::{
    Backend, Command, DomainName, Freshness, Outcome, Reply, RuleError, Timestamp, auth::Permission,
    crypto::seal::SealError, engine::tables::TLD, import, tld, types::dnssec::hex,
};
use std::io;
use storage::{Read, View};
use tokio::sync::mpsc;

/// How many chunks of an export can wait for the client.
const BUFFERED_CHUNKS: usize = 8;
/// How many imports a list has.
const LIST_MAX: usize = 100;

/// The TLDs with these names; all if there are none.
fn find_tlds(view: &View, names: &[String]) -> Result<Vec<DomainName>, ApiError> {
    if names.is_empty() {
        let all = view.range(&TLD, ..).map(|row| row.map(|(name, _)| name));
        return Ok(all.collect::<Result<_, _>>()?);
    }
    names.iter().map(|name| find_tld(view, name).map(|(name, _)| name)).collect()
}

impl<B: Backend, C: NodeControl> Handle<B, C> for BeginImport {
    async fn handle(self, context: &Context<B, C>) -> Result<ImportBegun, ApiError> {
        let byte =
            |n: usize| self.source.get(2 * n..2 * n + 2).and_then(|hex| u8::from_str_radix(hex, 16).ok());
        let bytes: Option<Vec<u8>> = (0..32).map(byte).collect();
        let source = bytes.and_then(|bytes| bytes.try_into().ok());
        let bad = || ApiError::bad_request("source", "a SHA-256 has 64 hexadecimal digits");
        let begin = import::ImportBegin { tlds: self.zones, source: source.ok_or_else(bad)?, new_tld: None };
        match context.write_with_reason(&self.reason, Command::ImportBegin(begin)).await? {
            (_, Reply::ImportBegun { number }) => Ok(ImportBegun { import: number }),
            (svtrid, other) => Err(ApiError::unexpected_reply(svtrid, &other)),
        }
    }
}

impl<B: Backend, C: NodeControl> Handle<B, C> for SendImportBatch {
    /// The command goes straight to the leader: trying it here first would take as long as carrying it out, and it
    /// can't be refused as a whole.
    async fn handle(self, context: &Context<B, C>) -> Result<BatchImported, ApiError> {
        let SendImportBatch { import, part, .. } = self;
        let site = context.services();
        let importer =
            Importer::new(&site.keys, &site.backend.view(Freshness::Local).await?, self.watermark)?;
        let sealed = tokio::task::spawn_blocking(move || importer.convert_batch(self)).await;
        let (items, positions, mut refused) = sealed.map_err(|_| internal_error())?;
        let epoch = items.iter().find_map(import::ImportItem::epoch);
        let command =
            Command::ImportBatch(Box::new(import::ImportBatch { import, batch: part, items, epoch }));
        let svtrid = site.svtrids.next();
        match site.backend.submit(command, context.actor.clone(), svtrid).await? {
            Outcome::Done(Reply::ImportBatch { refused: list, next }) => {
                let place = |n: u16| positions.get(usize::from(n)).copied().unwrap_or_default();
                refused.extend(list.into_iter().map(|(n, reason)| (place(n), reason.to_string())));
                refused.sort();
                Ok(BatchImported { refused, next })
            }
            Outcome::Refused(reason) => Err(reason.into()),
            Outcome::Superseded | Outcome::Expired => Err(ApiError::new(
                ApiErrorKind::Unavailable,
                "expired",
                "the part came too late; nothing was done, try again",
            )),
            Outcome::Done(_) | Outcome::Internal => Err(internal_error()),
        }
    }
}

fn internal_error() -> ApiError {
    ApiError::new(ApiErrorKind::Internal, "internal", "the import hit an internal error; see the node's log")
}

impl<B: Backend, C: NodeControl> Handle<B, C> for FinishImport {
    async fn handle(self, context: &Context<B, C>) -> Result<Receipt, ApiError> {
        let end = Command::ImportEnd(import::ImportEnd { import: self.import });
        let (svtrid, _) = context.write_with_reason(&self.reason, end).await?;
        Ok(Receipt { svtrid: svtrid.to_string() })
    }
}

impl<B: Backend, C: NodeControl> Handle<B, C> for ListImports {
    async fn handle(self, context: &Context<B, C>) -> Result<Vec<ImportView>, ApiError> {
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
        };
        Ok(import::all(&context.view().await?, LIST_MAX)?.into_iter().map(to_view).collect())
    }
}

impl ExportRegistry {
    /// Sends the objects while they are being read, from one view of the state. Writes go on meanwhile.
    pub(super) async fn stream<B: Backend, C: NodeControl>(
        self,
        context: &Context<B, C>,
    ) -> Result<ResponseBody, ApiError> {
        let site = context.services();
        if self.contacts {
            ensure_permission(
                &context.view().await?,
                context.user.as_ref(),
                Some(Permission::ContactReveal),
            )?;
            site.keys.current().map_err(|_| no_keys())?;
        }
        let names = find_tlds(&context.view().await?, &self.zones)?;
        let texts: Vec<String> = names.iter().map(ToString::to_string).collect();
        let begin = import::ExportBegin { tlds: texts.clone(), personal: self.contacts };
        context.write_with_reason(&self.reason, Command::ExportBegin(begin)).await?;
        let view = context.view().await?;
        let (chunks, text) = mpsc::channel(BUFFERED_CHUNKS);
        let (keys, repository) = (site.keys.clone(), site.repository.clone());
        tokio::task::spawn_blocking(move || {
            let head = ExportHeader { at: DateTime(Timestamp(view.header().state_time)), zones: texts };
            let mut out = JsonLines { chunks: &chunks, buffer: Vec::new() };
            let sent = out.line(&head).and_then(|()| {
                let exporter =
                    exporter::Exporter::new(&view, names, self.contacts.then_some((&*keys, repository)))?;
                exporter.all(&mut |object| out.line(&object))?;
                out.flush()
            });
            if let Err(reason) = sent {
                // break the connection, so that half an export doesn't look complete
                let _ = chunks.blocking_send(Err(io::Error::other(reason.to_string())));
            }
        });
        Ok(ResponseBody::Streamed(text))
    }
}

/// Sends JSON, one value on each line.
struct JsonLines<'p> {
    chunks: &'p mpsc::Sender<io::Result<Bytes>>,
    buffer: Vec<u8>,
}

/// The size of the chunks, in bytes.
const CHUNK_BYTES: usize = 64 << 10;

impl JsonLines<'_> {
    fn line(&mut self, value: &impl serde::Serialize) -> Result<(), ApiError> {
        serde_json::to_writer(&mut self.buffer, value)
            .map_err(|cause| ApiError::new(ApiErrorKind::Internal, "internal", cause.to_string()))?;
        self.buffer.push(b'\n');
        if self.buffer.len() >= CHUNK_BYTES { self.flush() } else { Ok(()) }
    }

    fn flush(&mut self) -> Result<(), ApiError> {
        let chunk = Bytes::from(std::mem::take(&mut self.buffer));
        let gone = |_| ApiError::new(ApiErrorKind::Unavailable, "gone", "the client is gone");
        self.chunks.blocking_send(Ok(chunk)).map_err(gone)
    }
}

/// An error that is no refusal means that something is corrupt.
fn rule_error(stop: RuleError) -> ApiError {
    stop.into()
}

/// The TLD of a domain that an export includes.
fn tld_of(
    view: &View,
    name: &DomainName,
) -> Result<Option<(DomainName, std::sync::Arc<tld::Tld>)>, ApiError> {
    Ok(match tld::locate(view, name)? {
        tld::NameLocation::Registrable { tld_name: zone, tld, .. } => Some((zone, tld)),
        _ => None,
    })
}

/// A contact's data can't be read, so a copy would not be complete.
fn seal_error(error: &SealError) -> ApiError {
    match error {
        SealError::NoKey { .. } => no_keys(),
        SealError::Broken { .. } => ApiError::new(ApiErrorKind::Internal, "internal", error.to_string()),
    }
}

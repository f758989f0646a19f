//! Published zones: their state, the operator's decisions, and the providers that receive them.

use super::{
    Context, Handle, NodeControl,
    http::ResponseBody,
    password::{no_keys, random},
    scan,
    tld::find_tld,
};
use crate::wire::{
    AddProvider, ApiError, ApiErrorKind, DateTime, DecideZone, ExportZone, ListProviders, ListZones,
    ProviderAdded, ProviderServer, ProviderView, PublicationDecision, Receipt, RemoveProvider, SecondaryView,
    Secret, UpdateProvider, ZoneState, ZoneView,
};
use base64::{Engine, prelude::BASE64_STANDARD};
use bytes::Bytes;
use registry::{
    Backend, Command, DomainName,
    zone::{self, ProviderSet, PublicationHold, PublishedZone, Secondary, TSIG_SECRET_LEN},
};
use std::io;
use storage::{StorageError, View};
use tokio::sync::mpsc;

/// How many chunks of a zone file can wait for the client.
const BUFFERED_CHUNKS: usize = 4;

impl<B: Backend, C: NodeControl> Handle<B, C> for ListZones {
    async fn handle(self, context: &Context<B, C>) -> Result<Vec<ZoneView>, ApiError> {
        let secondaries = context.services().control.secondaries();
        scan(context.view().await?, move |view| {
            let zones = zone::all(view)?.into_iter();
            Ok(zones
                .map(|(name, zone)| to_view(view, &name, zone, &secondaries))
                .collect::<Result<_, _>>()?)
        })
        .await
    }
}

fn to_view(
    view: &View,
    name: &DomainName,
    zone: Option<PublishedZone>,
    secondaries: &[SecondaryView],
) -> Result<ZoneView, StorageError> {
    let text = name.to_string();
    let secondaries = secondaries.iter().filter(|secondary| secondary.zone == text).cloned().collect();
    let stopped_by = zone
        .as_ref()
        .and_then(|zone| zone.held.as_ref())
        .map(|PublicationHold { failure: concern, .. }| concern.clone());
    let is_open = zone.as_ref().is_some_and(|zone| zone.serial.is_some());
    let concern = if is_open || stopped_by.is_some() {
        stopped_by.clone()
    } else {
        zone::missing_prerequisite(view, name)?
    };
    Ok(ZoneView {
        state: match &zone {
            Some(zone) if zone.held.is_some() => ZoneState::Held,
            Some(zone) if zone.frozen => ZoneState::Frozen,
            Some(zone) if zone.serial.is_some() => ZoneState::Published,
            _ => ZoneState::Unpublished,
        },
        zone: text,
        serial: zone.as_ref().and_then(|zone| zone.serial),
        published: zone.as_ref().filter(|_| is_open).map(|zone| DateTime(zone.at)),
        delegations: zone.map_or(0, |zone| zone.delegations),
        approvable: stopped_by.is_some_and(|concern| concern.is_approvable()),
        concern: concern.map(|concern| concern.to_string()),
        secondaries,
    })
}

impl<B: Backend, C: NodeControl> Handle<B, C> for DecideZone {
    async fn handle(self, context: &Context<B, C>) -> Result<Receipt, ApiError> {
        let decision = match self.decision {
            PublicationDecision::Freeze => zone::ZoneDecision::Freeze,
            PublicationDecision::Thaw => zone::ZoneDecision::Unfreeze,
            PublicationDecision::Approve => zone::ZoneDecision::Approve,
            PublicationDecision::Discard => zone::ZoneDecision::Discard,
            PublicationDecision::After(serial) => zone::ZoneDecision::RaiseSerial(serial),
        };
        let decide = zone::ZoneDecide { zone: self.zone, decision };
        let (svtrid, _) = context.with_reason(&self.reason)?.write(Command::ZoneDecide(decide)).await?;
        Ok(Receipt { svtrid: svtrid.to_string() })
    }
}

impl ExportZone {
    /// Sends the file while it is being written, from one view of the state.
    pub(super) async fn stream<B: Backend, C: NodeControl>(
        self,
        context: &Context<B, C>,
    ) -> Result<ResponseBody, ApiError> {
        let view = context.view().await?;
        let (name, _) = find_tld(&view, &self.zone)?;
        if zone::by_name(&view, &name)?.is_none() {
            let reason = format!("the zone {name} is not published; `namingo-admin zone status` says why");
            return Err(ApiError::new(ApiErrorKind::Refused, "zone_state", reason));
        }
        let (chunks, text) = mpsc::channel(BUFFERED_CHUNKS);
        let control = context.services().control.clone();
        tokio::task::spawn_blocking(move || {
            let mut emit = |chunk: String| chunks.blocking_send(Ok(Bytes::from(chunk))).is_ok();
            if let Err(error) = control.zone_file(&view, &name, &mut emit) {
                // break the connection, so that half a file doesn't look complete
                let _ = chunks.blocking_send(Err(io::Error::other(error.to_string())));
            }
        });
        Ok(ResponseBody::Streamed(text))
    }
}

fn parse_secondaries(servers: &[ProviderServer]) -> Result<Vec<Secondary>, ApiError> {
    let read = |server: &ProviderServer| {
        let bad = || {
            let reason = format!("{:?} is not an address with a port, such as 192.0.2.1:53", server.address);
            ApiError::bad_request("address", reason)
        };
        let at = server.address.parse().map_err(|_| bad())?;
        Ok(Secondary { at, behind_signer: server.behind_signer })
    };
    servers.iter().map(read).collect()
}

impl<B: Backend, C: NodeControl> Handle<B, C> for AddProvider {
    async fn handle(self, context: &Context<B, C>) -> Result<ProviderAdded, ApiError> {
        let (site, secondaries) = (context.services(), parse_secondaries(&self.servers)?);
        let secret: [u8; TSIG_SECRET_LEN] = random()?;
        let sealed = zone::seal_secret(&site.keys, &site.repository, &self.name, random()?, &secret);
        let set = ProviderSet {
            name: self.name.clone(),
            secret: Some(sealed.map_err(|_| no_keys())?),
            secondaries,
        };
        let (svtrid, _) = context.write(Command::ProviderSet(set)).await?;
        Ok(ProviderAdded {
            svtrid: svtrid.to_string(),
            key: self.name,
            algorithm: "hmac-sha256".to_owned(),
            secret: Secret::new(BASE64_STANDARD.encode(secret)),
            catalog: site.control.catalog_zone(&site.repository),
        })
    }
}

impl<B: Backend, C: NodeControl> Handle<B, C> for UpdateProvider {
    async fn handle(self, context: &Context<B, C>) -> Result<Receipt, ApiError> {
        let secondaries = parse_secondaries(&self.servers)?;
        let set = ProviderSet { name: self.name, secret: None, secondaries };
        let (svtrid, _) = context.write(Command::ProviderSet(set)).await?;
        Ok(Receipt { svtrid: svtrid.to_string() })
    }
}

impl<B: Backend, C: NodeControl> Handle<B, C> for RemoveProvider {
    async fn handle(self, context: &Context<B, C>) -> Result<Receipt, ApiError> {
        let remove = zone::ProviderRemove { name: self.name };
        let (svtrid, _) = context.write(Command::ProviderRemove(remove)).await?;
        Ok(Receipt { svtrid: svtrid.to_string() })
    }
}

impl<B: Backend, C: NodeControl> Handle<B, C> for ListProviders {
    async fn handle(self, context: &Context<B, C>) -> Result<Vec<ProviderView>, ApiError> {
        let server = |secondary: Secondary| ProviderServer {
            address: secondary.at.to_string(),
            behind_signer: secondary.behind_signer,
        };
        let providers = zone::providers(&context.view().await?)?.into_iter();
        Ok(providers
            .map(|(name, found)| ProviderView {
                name,
                created: DateTime(found.created),
                servers: found.secondaries.into_iter().map(server).collect(),
            })
            .collect())
    }
}

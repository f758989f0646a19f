//! Published zones: their state, the operator's decisions, and the providers that receive them.

use super::{
    Context, Control, Handle,
    http::Text,
    password::{keyless, random},
    scan,
    tld::find,
};
use crate::wire::{
    Decision, Failure, Instant, Kind, ProviderAdd, ProviderAdded, ProviderChange, ProviderList,
    ProviderRemove, ProviderView, SecondaryView, Secret, Server, Written, ZoneDecide, ZoneExport, ZoneState,
    ZoneStatus, ZoneView,
};
use base64::{Engine, prelude::BASE64_STANDARD};
use bytes::Bytes;
use registry::{
    Backend, DomainName, Verb,
    zone::{self, Held, ProviderSet, SECRET, Secondary, Zone},
};
use std::io;
use storage::{Fault, View};
use tokio::sync::mpsc;

/// How many pieces of a zone file can wait for the client.
const AHEAD: usize = 4;

impl<B: Backend, C: Control> Handle<B, C> for ZoneStatus {
    async fn handle(self, context: &Context<B, C>) -> Result<Vec<ZoneView>, Failure> {
        let secondaries = context.site().control.secondaries();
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
    zone: Option<Zone>,
    secondaries: &[SecondaryView],
) -> Result<ZoneView, Fault> {
    let text = name.to_string();
    let secondaries = secondaries.iter().filter(|secondary| secondary.zone == text).cloned().collect();
    let stopped_by =
        zone.as_ref().and_then(|zone| zone.held.as_ref()).map(|Held { concern, .. }| concern.clone());
    let is_open = zone.as_ref().is_some_and(|zone| zone.serial.is_some());
    let concern =
        if is_open || stopped_by.is_some() { stopped_by.clone() } else { zone::waits_for(view, name)? };
    Ok(ZoneView {
        state: match &zone {
            Some(zone) if zone.held.is_some() => ZoneState::Held,
            Some(zone) if zone.frozen => ZoneState::Frozen,
            Some(zone) if zone.serial.is_some() => ZoneState::Published,
            _ => ZoneState::Unpublished,
        },
        zone: text,
        serial: zone.as_ref().and_then(|zone| zone.serial),
        published: zone.as_ref().filter(|_| is_open).map(|zone| Instant(zone.at)),
        delegations: zone.map_or(0, |zone| zone.delegations),
        approvable: stopped_by.is_some_and(|concern| concern.is_for_a_person()),
        concern: concern.map(|concern| concern.to_string()),
        secondaries,
    })
}

impl<B: Backend, C: Control> Handle<B, C> for ZoneDecide {
    async fn handle(self, context: &Context<B, C>) -> Result<Written, Failure> {
        let decision = match self.decision {
            Decision::Freeze => zone::Decision::Freeze,
            Decision::Thaw => zone::Decision::Thaw,
            Decision::Approve => zone::Decision::Approve,
            Decision::Discard => zone::Decision::Discard,
            Decision::After(serial) => zone::Decision::After(serial),
        };
        let decide = zone::ZoneDecide { zone: self.zone, decision };
        let (svtrid, _) = context.because(&self.reason)?.write(Verb::ZoneDecide(decide)).await?;
        Ok(Written { svtrid: svtrid.to_string() })
    }
}

impl ZoneExport {
    /// Sends the file while it is being written, from one view of the state.
    pub(super) async fn stream<B: Backend, C: Control>(
        self,
        context: &Context<B, C>,
    ) -> Result<Text, Failure> {
        let view = context.view().await?;
        let (name, _) = find(&view, &self.zone)?;
        if zone::by_name(&view, &name)?.is_none() {
            let why = format!("the zone {name} is not published; `namingo-admin zone status` says why");
            return Err(Failure::new(Kind::Refused, "zone_state", why));
        }
        let (pieces, text) = mpsc::channel(AHEAD);
        let control = context.site().control.clone();
        tokio::task::spawn_blocking(move || {
            let mut give = |piece: String| pieces.blocking_send(Ok(Bytes::from(piece))).is_ok();
            if let Err(fault) = control.zone_file(&view, &name, &mut give) {
                // break the connection, so that half a file doesn't look complete
                let _ = pieces.blocking_send(Err(io::Error::other(fault.to_string())));
            }
        });
        Ok(Text::Pieces(text))
    }
}

fn secondaries(servers: &[Server]) -> Result<Vec<Secondary>, Failure> {
    let read = |server: &Server| {
        let bad = || {
            let why = format!("{:?} is not an address with a port, such as 192.0.2.1:53", server.address);
            Failure::bad_request("address", why)
        };
        let at = server.address.parse().map_err(|_| bad())?;
        Ok(Secondary { at, behind_signer: server.behind_signer })
    };
    servers.iter().map(read).collect()
}

impl<B: Backend, C: Control> Handle<B, C> for ProviderAdd {
    async fn handle(self, context: &Context<B, C>) -> Result<ProviderAdded, Failure> {
        let (site, secondaries) = (context.site(), secondaries(&self.servers)?);
        let secret: [u8; SECRET] = random()?;
        let sealed = zone::seal_secret(&site.keys, &site.repository, &self.name, random()?, &secret);
        let set = ProviderSet {
            name: self.name.clone(),
            secret: Some(sealed.map_err(|_| keyless())?),
            secondaries,
        };
        let (svtrid, _) = context.write(Verb::ProviderSet(set)).await?;
        Ok(ProviderAdded {
            svtrid: svtrid.to_string(),
            key: self.name,
            algorithm: "hmac-sha256".to_owned(),
            secret: Secret::new(BASE64_STANDARD.encode(secret)),
            catalog: site.control.catalog(&site.repository),
        })
    }
}

impl<B: Backend, C: Control> Handle<B, C> for ProviderChange {
    async fn handle(self, context: &Context<B, C>) -> Result<Written, Failure> {
        let secondaries = secondaries(&self.servers)?;
        let set = ProviderSet { name: self.name, secret: None, secondaries };
        let (svtrid, _) = context.write(Verb::ProviderSet(set)).await?;
        Ok(Written { svtrid: svtrid.to_string() })
    }
}

impl<B: Backend, C: Control> Handle<B, C> for ProviderRemove {
    async fn handle(self, context: &Context<B, C>) -> Result<Written, Failure> {
        let remove = zone::ProviderRemove { name: self.name };
        let (svtrid, _) = context.write(Verb::ProviderRemove(remove)).await?;
        Ok(Written { svtrid: svtrid.to_string() })
    }
}

impl<B: Backend, C: Control> Handle<B, C> for ProviderList {
    async fn handle(self, context: &Context<B, C>) -> Result<Vec<ProviderView>, Failure> {
        let server = |secondary: Secondary| Server {
            address: secondary.at.to_string(),
            behind_signer: secondary.behind_signer,
        };
        let providers = zone::providers(&context.view().await?)?.into_iter();
        Ok(providers
            .map(|(name, found)| ProviderView {
                name,
                created: Instant(found.created),
                servers: found.secondaries.into_iter().map(server).collect(),
            })
            .collect())
    }
}

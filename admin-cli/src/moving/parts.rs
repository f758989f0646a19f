//! Cuts the files into parts that a registry can take one after the other: whatever an object refers to comes before it.
//! The same files always give the same parts, so an interrupted import can go on.
//!
//! A host needs the domain above it, and that domain may use the host as a name server. So domains with hosts below them
//! come without name servers, and get them at the end.

use super::input::{Input, Item};
use crate::answer::Stop;
use escrow::{Kind, Object};
use std::sync::Arc;
use tokio::sync::mpsc;

/// How many objects a part has.
const PART_OBJECTS: usize = 500;
/// The size of a part's objects as JSON. A request has room for what is added to them later.
pub const PART_BYTES: usize = 600 << 10;
/// How many parts are ready before they are sent.
const AHEAD: usize = 4;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Phase {
    /// Registrars and reserved names.
    Lists,
    /// Contacts and external hosts.
    Independent,
    /// Domains with hosts below them.
    Parents,
    Subordinates,
    OtherDomains,
    /// The parents again, for their name servers.
    NameServers,
}

impl Phase {
    /// Together, these have each object once.
    pub const OBJECTS: [Phase; 5] =
        [Phase::Lists, Phase::Independent, Phase::Parents, Phase::Subordinates, Phase::OtherDomains];

    fn kinds(self) -> &'static [Kind] {
        match self {
            Phase::Lists => &[Kind::Registrar, Kind::Reserved],
            Phase::Independent => &[Kind::Contact, Kind::Host],
            Phase::Subordinates => &[Kind::Host],
            Phase::Parents | Phase::OtherDomains | Phase::NameServers => &[Kind::Domain],
        }
    }

    fn has(self, input: &Input, item: &Item) -> bool {
        let is_subordinate =
            || matches!(item.object, Object::Host(_)) && input.index.above(&item.name).is_some();
        match self {
            Phase::Lists => true,
            Phase::Independent => !is_subordinate(),
            Phase::Subordinates => is_subordinate(),
            Phase::Parents | Phase::NameServers => input.index.parents.contains(&item.name),
            Phase::OtherDomains => !input.index.parents.contains(&item.name),
        }
    }
}

/// The parts of one phase. A thread reads on while the node answers.
pub struct Parts(mpsc::Receiver<Result<Option<Vec<Item>>, Stop>>);

impl Parts {
    pub fn of(input: &Arc<Input>, phase: Phase) -> Parts {
        let (sender, receiver) = mpsc::channel(AHEAD);
        let input = input.clone();
        tokio::task::spawn_blocking(move || {
            let result =
                cut(&input, phase, |part| sender.blocking_send(Ok(Some(part))).map_err(|_| stopped()));
            let _ = sender.blocking_send(result.map(|()| None));
        });
        Parts(receiver)
    }

    pub async fn next(&mut self) -> Result<Option<Vec<Item>>, Stop> {
        self.0.recv().await.ok_or_else(stopped)?
    }
}

fn stopped() -> Stop {
    Stop::Failed("reading the files stopped early".into())
}

fn cut(input: &Input, phase: Phase, send: impl Fn(Vec<Item>) -> Result<(), Stop>) -> Result<(), Stop> {
    let needs_parents = matches!(phase, Phase::Parents | Phase::Subordinates | Phase::NameServers);
    let is_absent = phase.kinds().iter().all(|kind| !input.index.counts.contains_key(kind));
    if is_absent || needs_parents && input.index.parents.is_empty() {
        return Ok(());
    }
    let (mut part, mut size) = (Vec::new(), 0);
    input.read(phase.kinds(), |item| {
        if !phase.has(input, &item) {
            return Ok(());
        }
        let bytes = serde_json::to_vec(&item.object).map_err(|cause| Stop::Failed(cause.to_string()))?.len();
        if part.len() == PART_OBJECTS || size + bytes > PART_BYTES && !part.is_empty() {
            send(std::mem::take(&mut part))?;
            size = 0;
        }
        size += bytes;
        part.push(item);
        Ok(())
    })?;
    if part.is_empty() { Ok(()) } else { send(part) }
}

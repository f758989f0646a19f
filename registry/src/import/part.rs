//! Imports a batch of objects. Refused objects are listed in the reply and don't stop the others.

use super::{
    ContactArrival, Counts, DomainArrival, HostArrival, Import, MarkArrival, Origin, RegistrarArrival,
    domain, open, past::Resolver, state,
};
use crate::{
    outcome::Reply,
    refusal::{Refusal, Stop},
    rule::{Act, Rule},
    tables::IMPORT,
};
use serde::{Deserialize, Serialize};

/// How many objects one command brings at most. Others wait some hundredths of a second for that.
pub const PART_MAX: usize = 1000;

/// An object from another registry. The order is replicated: append only.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Arrival {
    Registrar(Box<RegistrarArrival>),
    Contact(Box<ContactArrival>),
    Host(Box<HostArrival>),
    Domain(Box<DomainArrival>),
    /// The name servers of a domain that came without them: one of them lies below a domain that came later.
    NameServers {
        domain: String,
        origin: Origin,
        hosts: Vec<String>,
    },
    Mark(Box<MarkArrival>),
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ImportPart {
    pub import: u64,
    /// The first part has number 0.
    pub part: u32,
    pub arrivals: Vec<Arrival>,
    /// The epoch of the keys that sealed and hashed its data, if there is any.
    pub epoch: Option<u32>,
}

impl Rule for ImportPart {
    fn object(&self) -> String {
        format!("import {}, part {}", self.import, self.part)
    }

    fn epochs(&self) -> [Option<u32>; 2] {
        [self.epoch, None]
    }

    fn apply(&self, act: &mut Act<'_>) -> Result<Reply, Stop> {
        act.by.must_operate()?;
        let old = open(act, self.import)?;
        if self.part < old.parts {
            // it came before: somebody continues after an answer was lost
            return Ok(Reply::ImportPart { refused: Vec::new(), next: old.parts });
        }
        if self.part > old.parts || self.arrivals.len() > PART_MAX {
            let why = format!("expects part {}, with at most {PART_MAX} objects", old.parts);
            return Err(state(why).into());
        }
        if self.arrivals.iter().any(|arrival| arrival.epoch().is_some_and(|epoch| Some(epoch) != self.epoch))
        {
            return Err(state("has data that was sealed with other keys than it says".into()).into());
        }
        let (mut refused, mut counts) = (Vec::new(), old.counts);
        let mut resolver = Resolver::new(&old);
        for (arrival, n) in self.arrivals.iter().zip(0u16..) {
            match arrival.enter(act, &mut resolver) {
                Ok(()) => *arrival.count(&mut counts) += 1,
                // it has written nothing: each kind checks everything first
                Err(Stop::Refused(why)) => refused.push((n, why)),
                Err(stop) => return Err(stop),
            }
        }
        counts.refused += refused.len() as u64;
        let next = old.parts + 1;
        act.replace(&IMPORT, &self.import, &old, &Import { parts: next, counts, ..old.clone() })?;
        Ok(Reply::ImportPart { refused, next })
    }
}

impl Arrival {
    pub(super) fn enter(&self, act: &mut Act<'_>, resolver: &mut Resolver<'_>) -> Result<(), Stop> {
        match self {
            Arrival::Registrar(registrar) => registrar.enter(act),
            Arrival::Contact(contact) => contact.enter(act, resolver),
            Arrival::Host(host) => host.enter(act, resolver),
            Arrival::Domain(domain) => domain.enter(act, resolver),
            Arrival::NameServers { domain, origin, hosts } => {
                domain::delegate(act, resolver, domain, origin, hosts)
            }
            Arrival::Mark(mark) => mark.enter(act, resolver),
        }
    }

    fn count<'c>(&self, counts: &'c mut Counts) -> &'c mut u64 {
        match self {
            Arrival::Registrar(_) => &mut counts.registrars,
            Arrival::Contact(_) => &mut counts.contacts,
            Arrival::Host(_) => &mut counts.hosts,
            Arrival::Domain(_) => &mut counts.domains,
            Arrival::NameServers { .. } => &mut counts.completed,
            Arrival::Mark(_) => &mut counts.marks,
        }
    }

    /// The epoch of its sealed or hashed data.
    pub fn epoch(&self) -> Option<u32> {
        match self {
            Arrival::Registrar(registrar) => Some(registrar.password.epoch),
            Arrival::Contact(contact) => Some(contact.data.sealed.epoch),
            Arrival::Domain(domain) => domain.authinfo.epoch(),
            Arrival::Host(_) | Arrival::NameServers { .. } | Arrival::Mark(_) => None,
        }
    }
}

/// Refuses an object because of one of its fields.
pub(super) fn invalid(field: &str, why: impl Into<String>) -> Stop {
    Refusal::ImportInvalid { field: field.into(), why: why.into() }.into()
}

//! A dry run of an import. It applies the same rules, but assumes that referenced objects exist, because an earlier part
//! may import them.

use super::{Arrival, Counts, Import, past::Resolver};
use crate::{
    Actor, DomainName, Refusal, Stop, Timestamp,
    apply::{Attempt, attempt},
    contact,
    domain::{self, Domain},
    host,
    journal::Pen,
    registrar,
    rule::Act,
};
use storage::{Fault, Read, View};

/// What would become of an arrival.
#[derive(Debug)]
pub enum Rehearsed {
    /// It would be stored. A domain comes with its record.
    New(Option<Box<Domain>>),
    /// The registry has this object already, and keeps it as it is.
    Existing,
    Refused(Refusal),
}

/// One result for each arrival. `resumed`: the open import that would continue.
///
/// # Errors
/// There is no such import; a storage fault.
pub fn rehearse(
    view: &View,
    zones: Vec<DomainName>,
    resumed: Option<u64>,
    arrivals: &[Arrival],
    at: Timestamp,
) -> Result<Vec<Rehearsed>, Stop> {
    let first_id = match resumed {
        Some(number) => super::by_number(view, number)?.first_id,
        None => view.header().next_id,
    };
    let import = Import {
        zones,
        source: [0; 32],
        begun: at,
        ended: None,
        first_id,
        parts: 0,
        counts: Counts::default(),
        adopted: Vec::new(),
    };
    let mut tx = view.draft();
    let pen = Pen::dry(tx.header().index + 1, at);
    let rule = |act: &mut Act<'_>| {
        let mut resolver = Resolver::believing(&import);
        arrivals.iter().map(|arrival| one(view, act, &mut resolver, arrival)).collect::<Result<Vec<_>, _>>()
    };
    match attempt(&mut tx, &Actor::System, at, &pen, None, rule)? {
        Attempt::Done(found, _) => Ok(found),
        Attempt::Refused(why) => Err(why.into()),
        Attempt::Superseded | Attempt::Due(_) | Attempt::Panicked => Err(Stop::Superseded),
    }
}

fn one(
    view: &View,
    act: &mut Act<'_>,
    resolver: &mut Resolver<'_>,
    arrival: &Arrival,
) -> Result<Rehearsed, Stop> {
    let name = match arrival {
        Arrival::Domain(domain) => DomainName::parse(&domain.name).ok(),
        Arrival::Host(host) => DomainName::parse(&host.name).ok(),
        _ => None,
    };
    // The domain that is here: the arrival's, or that above it.
    let (exists, domain) = match (arrival, &name) {
        (Arrival::Registrar(new), _) => (registrar::by_handle(view, &new.handle)?.is_some(), None),
        (Arrival::Contact(new), _) => (contact::by_handle(view, &new.handle)?.is_some(), None),
        (Arrival::Host(_), Some(name)) => host_here(view, name)?,
        (Arrival::Domain(_), Some(name)) => {
            let domain = domain::by_name(view, name)?;
            (domain.is_some(), domain)
        }
        _ => (false, None),
    };
    // An earlier part brought it. Without a ROID, only its number shows that.
    if domain.is_some_and(|domain| resolver.created(&domain) && is_filled(resolver, name.as_ref())) {
        return Ok(Rehearsed::Existing);
    }
    Ok(match (arrival.enter(act, resolver), arrival, &name) {
        (Err(Stop::Refused(why)), ..) => Rehearsed::Refused(why),
        (Err(stop), ..) => return Err(stop),
        (Ok(()), ..) if exists => Rehearsed::Existing,
        (Ok(()), Arrival::Domain(_), Some(name)) => Rehearsed::New(domain::by_name(act, name)?.map(Box::new)),
        (Ok(()), ..) => Rehearsed::New(None),
    })
}

fn is_filled(resolver: &Resolver<'_>, name: Option<&DomainName>) -> bool {
    name.is_some_and(|name| name.suffixes().any(|zone| resolver.must_fill(&zone).is_ok()))
}

/// Whether the host is here and doesn't wait for adoption, and its superordinate domain.
fn host_here(view: &View, name: &DomainName) -> Result<(bool, Option<Domain>), Fault> {
    let Some((_, host)) = host::by_name(view, name)? else { return Ok((false, None)) };
    Ok(match &host.superordinate {
        Some(above) => (true, domain::by_name(view, above)?),
        None => (crate::tld::place(view, name)?.domain_above_hosts().is_none(), None),
    })
}

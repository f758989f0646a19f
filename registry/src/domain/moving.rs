//! The operator moves a domain to another registrar. This adds no year, costs nothing, and works in any state.

use super::{Domain, find_alone, own, settled, write};
use crate::{
    due::{self, Object},
    history::ObjectKind,
    money::renewal_obstacle,
    name::DomainName,
    news::Cause,
    outcome::Reply,
    refusal::{Refusal, Stop},
    registrar,
    rule::{Act, Rule},
    tables::DOMAIN_SPONSOR,
    time::Timestamp,
    tld, transfer,
};
use serde::{Deserialize, Serialize};
use storage::{Read, View};

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct DomainMove {
    pub name: String,
    /// The clID of the new sponsor.
    pub to: String,
}

impl Rule for DomainMove {
    fn object(&self) -> String {
        self.name.clone()
    }

    fn apply(&self, act: &mut Act<'_>) -> Result<Reply, Stop> {
        act.by.must_operate()?;
        let (name, old) = own(act, &self.name)?;
        let gaining = registrar::acting(act, act.by, Some(&self.to))?;
        if gaining == old.sponsor {
            return Err(Refusal::OwnObject { name: name.to_string() }.into());
        }
        let zone = tld::of(act, &name)?;
        let mut new = old.clone();
        act.must_sell_renewals(&zone, old.class.as_deref(), gaining)?;
        let handover = new.give(act, &name, &zone, gaining)?;
        let info = handover.info(act, ObjectKind::Domain, &name)?;
        transfer::tell_end(act, &handover, info, Cause::Operator);
        new.follow_transfer(act, &name, &zone)?;
        new.touch(act);
        write(act, &name, Some(&old), Some(&mut new))?;
        Ok(Reply::Ok)
    }
}

/// Moves up to `most` domains of a registrar and returns how many it moved. Nobody is notified. A domain whose overdue
/// step failed because of a bug stays, so that it does not block the others.
///
/// # Errors
/// [`Stop::Due`], before anything is moved; a domain has no price for the new sponsor; a storage fault.
pub(crate) fn move_some(act: &mut Act<'_>, from: u64, to: u64, most: usize) -> Result<usize, Stop> {
    let own = act.keys(&DOMAIN_SPONSOR, (from, DomainName::lowest())..(from + 1, DomainName::lowest()));
    let mut names = Vec::new();
    for key in own.take(10 * most) {
        let name = key?.1;
        if !due::is_put_off(act, &Object::Domain(name.clone()))? {
            names.push(name);
        }
        if names.len() == most {
            break;
        }
    }
    let domains = names.iter().map(|name| find_alone(act, name)).collect::<Result<Vec<_>, _>>()?;
    for (name, old) in names.iter().zip(&domains) {
        let Some(old) = old else { continue };
        let (mut new, tld) = (old.clone(), tld::of(act, name)?);
        must_take(act, name, old, to, act.at)?;
        new.give(act, name, &tld, to)?;
        new.touch(act);
        write(act, name, Some(old), Some(&mut new))?;
    }
    Ok(names.len())
}

/// Checks that every domain of a registrar has a renewal price for another one.
pub(crate) fn must_take_all(view: &View, from: u64, to: u64) -> Result<(), Stop> {
    let at = Timestamp(view.header().state_time);
    for key in view.keys(&DOMAIN_SPONSOR, (from, DomainName::lowest())..(from + 1, DomainName::lowest())) {
        let name = key?.1;
        if let Some(domain) = settled(view, &name)? {
            must_take(view, &name, &domain, to, at)?;
        }
    }
    Ok(())
}

fn must_take(db: &impl Read, name: &DomainName, domain: &Domain, to: u64, at: Timestamp) -> Result<(), Stop> {
    let zone = tld::of(db, name)?;
    let Some(no) = renewal_obstacle(db, &zone, domain.class.as_deref(), to, at)? else { return Ok(()) };
    let why = format!("can't renew {name}: {no}. Add the price, or move this domain elsewhere first");
    Err(Refusal::RegistrarInvalid { field: registrar::handle_of(db, to)?, why }.into())
}

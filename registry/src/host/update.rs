//! Updates a host (RFC 5732 section 3.2.5): its addresses, statuses and name. Domains refer to it by number, so a new
//! name applies to every delegation at once.

use super::{
    Host,
    create::{check_addresses, check_place, free, settled_superordinate},
    info, own, tell_operation, write,
};
use crate::{
    domain::{is_used, must_serve_alone, sponsors},
    news::{News, Operation},
    outcome::Reply,
    refusal::{About, Refusal, Stop},
    rule::{Act, Rule},
    tables::DOMAIN_HOST,
};
use serde::{Deserialize, Serialize};
use std::net::IpAddr;

/// An update as requested.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct HostUpdate {
    pub name: String,
    pub add: HostPart,
    pub rem: HostPart,
    pub new_name: Option<String>,
}

/// What to add, or to remove. `rem` is applied before `add`. A status may be in only one of them.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct HostPart {
    pub addresses: Vec<IpAddr>,
    /// EPP words. They may include statuses that no client can set.
    pub statuses: Vec<String>,
}

impl Rule for HostUpdate {
    fn object(&self) -> String {
        self.name.clone()
    }

    fn apply(&self, act: &mut Act<'_>) -> Result<Reply, Stop> {
        let (id, old, sponsor) = own(act, &self.name)?;
        let has_only_statuses =
            self.new_name.is_none() && self.add.addresses.is_empty() && self.rem.addresses.is_empty();
        if has_only_statuses
            && old.statuses.is_tolerated_repeat(act, &self.add.statuses, &self.rem.statuses)?
        {
            return Ok(Reply::Ok);
        }
        old.statuses.allow_update(act.by, old.name.as_str(), &self.rem.statuses)?;
        if self.new_name.is_none() && self.add == HostPart::default() && self.rem == HostPart::default() {
            return Err(Refusal::NothingToDo.into());
        }
        let mut new = Host { sponsor, ..old.clone() };
        if let Some(name) = &self.new_name {
            rename(act, id, &mut new, name)?;
        }
        self.change_addresses(&mut new)?;
        check_place(&new.name, new.superordinate.is_some(), &new.addresses)?;
        check_addresses(act, &new.addresses)?;
        if new.lacks_glue() && is_used(act, &DOMAIN_HOST, id)? {
            return Err(Refusal::GlueMissing { about: About::Object, host: new.name.to_string() }.into());
        }
        new.statuses = old.statuses.change(act, &self.add.statuses, &self.rem.statuses)?;
        new.updater = act.by.registrar().or(old.updater);
        new.updated = Some(act.at);
        write(act, id, Some(&old), Some(&mut new))?;
        if new.name != old.name {
            tell_users(act, id, &new, old.name.as_str())?;
        }
        tell_operation(act, id, new, Operation::Update)?;
        Ok(Reply::Ok)
    }
}

/// Notifies the other registrars whose domains use the host, once each.
fn tell_users(act: &mut Act<'_>, id: u64, new: &Host, was: &str) -> Result<(), Stop> {
    let others: Vec<_> =
        sponsors(act, &DOMAIN_HOST, id)?.into_iter().filter(|id| *id != new.sponsor).collect();
    if others.is_empty() {
        return Ok(());
    }
    let host = Box::new(info::whole(act, id, new.clone(), true)?);
    for registrar in others {
        act.notify(registrar, News::HostRenamed { host: host.clone(), was: was.into() });
    }
    Ok(())
}

impl HostUpdate {
    fn change_addresses(&self, new: &mut Host) -> Result<(), Refusal> {
        for address in &self.rem.addresses {
            let absent = || Refusal::Absent { about: About::Address, object: address.to_string() };
            let place = new.addresses.iter().position(|known| known == address).ok_or_else(absent)?;
            new.addresses.remove(place);
        }
        for address in &self.add.addresses {
            if new.addresses.contains(address) {
                return Err(Refusal::Present { about: About::Address, object: address.to_string() });
            }
            new.addresses.push(*address);
        }
        Ok(())
    }
}

/// The new name must be one that a new host could have. A host outside the zones served here can't be renamed while
/// other registrars' domains use it.
fn rename(act: &Act<'_>, id: u64, new: &mut Host, text: &str) -> Result<(), Stop> {
    if new.superordinate.is_none() {
        must_serve_alone(act, &DOMAIN_HOST, id, new.sponsor, new.name.as_str())?;
    }
    let name = free(act, text)?;
    new.superordinate = settled_superordinate(act, &name, new.sponsor)?;
    new.name = name;
    Ok(())
}

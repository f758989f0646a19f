//! The operator moves everything that a registrar has to another one, for example when a contract ends or a business is
//! sold.
//!
//! The first command only records the move, so that a second person can approve it whatever happens to the names
//! meanwhile. Each further one moves a part, so that others need not wait for thousands of names. The progress is part of
//! the state: sending the same command again continues from there.

use super::{acting, by_handle, handle_of, operated};
use crate::{
    contact, domain, host,
    news::News,
    outcome::Reply,
    refusal::{Refusal, Stop},
    rule::{Act, Rule},
    tables::{BULK_MOVE, CONTACT, HOST},
    tld,
};
use serde::{Deserialize, Serialize};
use std::ops::Bound;
use storage::{Fault, Read, Record, Table, View};

/// How many domains one command moves at most; this takes some milliseconds.
const DOMAINS_MAX: usize = 100;
/// How many contacts or hosts one command examines. There is no index of them by sponsor.
const LOOKED_AT_MAX: usize = 500;

/// Must be sent again while the reply says that there is more.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RegistrarMoveAll {
    /// clIDs.
    pub from: String,
    pub to: String,
}

/// The progress of a move.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct BulkMove {
    /// The number of the registrar that gets the objects.
    pub to: u64,
    pub domains: u64,
    pub contacts: u64,
    pub hosts: u64,
    /// The numbers of the last contact and the last host examined.
    last_contact: u64,
    last_host: u64,
}

impl Record for BulkMove {}

impl RegistrarMoveAll {
    /// Checks before the first command that the move won't stop halfway. This reads all domains of the registrar, which
    /// takes too long for a rule.
    ///
    /// # Errors
    /// A domain has no renewal price for the new registrar; a storage fault.
    pub fn check_prices(&self, view: &View) -> Result<(), Stop> {
        match (by_handle(view, &self.from)?, by_handle(view, &self.to)?) {
            (Some((from, _)), Some((to, _))) if self.begins(view)? && tld::has_prices(view)? => {
                domain::must_take_all(view, from, to)
            }
            _ => Ok(()),
        }
    }

    /// Whether this is the first command of the move.
    pub(crate) fn begins(&self, db: &impl Read) -> Result<bool, Fault> {
        let number = |handle: &str| by_handle(db, handle).map(|found| found.map(|(id, _)| id));
        let (Some(from), Some(to)) = (number(&self.from)?, number(&self.to)?) else { return Ok(false) };
        Ok(db.get(&BULK_MOVE, &from)?.is_none_or(|begun| begun.to != to))
    }
}

impl Rule for RegistrarMoveAll {
    fn object(&self) -> String {
        self.from.clone()
    }

    fn apply(&self, act: &mut Act<'_>) -> Result<Reply, Stop> {
        let (from, _) = operated(act, &self.from)?;
        let to = acting(act, act.by, Some(&self.to))?;
        if from == to {
            let why = "must be another registrar".into();
            return Err(Refusal::RegistrarInvalid { field: "to".into(), why }.into());
        }
        let old = act.get(&BULK_MOVE, &from)?;
        let mut new = old.filter(|old| old.to == to).unwrap_or(BulkMove { to, ..BulkMove::default() });
        if let Some(other) = old.filter(|old| old.to != to) {
            other.tell(act, from)?;
        }
        let more = if self.begins(act)? { true } else { new.go_on(act, from)? };
        match (old, more) {
            (None, false) => {}
            (None, true) => act.insert(&BULK_MOVE, &from, &new)?,
            (Some(old), false) => act.remove(&BULK_MOVE, &from, &old)?,
            (Some(old), true) => act.replace(&BULK_MOVE, &from, &old, &new)?,
        }
        if !more {
            new.tell(act, from)?;
        }
        let BulkMove { domains, contacts, hosts, .. } = new;
        Ok(Reply::RegistrarMoved { domains, contacts, hosts, more })
    }
}

impl BulkMove {
    /// Moves another part. `false`: nothing is left.
    fn go_on(&mut self, act: &mut Act<'_>, from: u64) -> Result<bool, Stop> {
        let to = self.to;
        let domains = domain::move_some(act, from, self.to, DOMAINS_MAX)?;
        self.domains += domains as u64;
        if domains > 0 {
            return Ok(true);
        }
        let some = after(act, &CONTACT, self.last_contact)?;
        for (id, contact) in some.iter().filter(|(_, contact)| contact.sponsor == from) {
            contact::hand_over(act, *id, contact, to)?;
            self.contacts += 1;
        }
        if let Some((last, _)) = some.last() {
            self.last_contact = *last;
            return Ok(true);
        }
        let some = after(act, &HOST, self.last_host)?;
        // a host below a domain moves together with the domain
        for (id, host) in some.iter().filter(|(_, host)| host.sponsor == from && host.superordinate.is_none())
        {
            host::hand_over(act, *id, host, to)?;
            self.hosts += 1;
        }
        self.last_host = some.last().map_or(self.last_host, |(last, _)| *last);
        Ok(!some.is_empty())
    }

    /// Sends one message to each of the two registrars, however many objects there were.
    fn tell(&self, act: &mut Act<'_>, from: u64) -> Result<(), Stop> {
        let BulkMove { to, domains, contacts, hosts, .. } = *self;
        if domains + contacts + hosts > 0 {
            let (giving, taking) = (handle_of(act, from)?, handle_of(act, to)?);
            let news = News::RegistrarMoved { from: giving, to: taking, domains, contacts, hosts };
            act.notify(from, news.clone());
            act.notify(to, news);
        }
        Ok(())
    }
}

/// The next rows of a table after a number.
fn after<T: Record>(act: &Act<'_>, table: &Table<u64, T>, last: u64) -> Result<Vec<(u64, T)>, Fault> {
    act.range(table, (Bound::Excluded(last), Bound::Unbounded)).take(LOOKED_AT_MAX).collect()
}

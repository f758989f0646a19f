//! What all objects from another registry have in common: who made and changed them, and when.

use super::{Import, part::invalid};
use crate::{
    domain::Domain,
    name::DomainName,
    refusal::{About, Refusal, Stop},
    registrar, roid,
    rule::Act,
    status::{Status, Statuses},
    time::Timestamp,
    transfer::{Transfer, TransferStatus},
};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use storage::Read;

/// ROIDs with such a number can't meet one that this registry makes: it never gets that far.
const ROID_NUMBERS_END: u64 = 1 << 53;

/// The history of an object, as far as its record has it. Registrars are named by clID.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Past {
    /// `None`: this registry makes one.
    pub roid: Option<String>,
    pub sponsor: String,
    /// `None`: the sponsor.
    pub creator: Option<String>,
    /// `None`: now.
    pub created: Option<Timestamp>,
    pub updater: Option<String>,
    pub updated: Option<Timestamp>,
    pub transferred: Option<Timestamp>,
    pub transfer: Option<PastTransfer>,
    /// Those that somebody set.
    pub statuses: Vec<Status>,
}

/// What the files say of a domain, to distinguish it from another one with the same name.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Origin {
    pub roid: Option<String>,
    pub created: Option<Timestamp>,
    pub updated: Option<Timestamp>,
}

/// The most recent transfer, as `trnData` has it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct PastTransfer {
    pub status: TransferStatus,
    /// Who asked for the object.
    pub gaining: String,
    pub requested: Timestamp,
    /// Who had to answer, or did.
    pub acting: String,
    pub action: Timestamp,
    pub expiry: Option<Timestamp>,
}

/// [`Past`] with numbers instead of names.
pub(super) struct Known {
    pub roid: Option<Box<str>>,
    pub sponsor: u64,
    pub creator: u64,
    pub created: Timestamp,
    pub updater: Option<u64>,
    pub updated: Option<Timestamp>,
    pub transferred: Option<Timestamp>,
    pub transfer: Option<Transfer>,
    pub statuses: Statuses,
}

/// Remembers what many objects of a part refer to.
pub(super) struct Resolver<'i> {
    import: &'i Import,
    registrars: BTreeMap<String, u64>,
    /// Whether objects that don't exist are believed to come before. Only for rehearsals, whose writes are dropped.
    pub believes: bool,
}

/// The number of what is only believed to exist.
pub(super) const BELIEVED: u64 = u64::MAX - 1;

impl Resolver<'_> {
    pub fn new(import: &Import) -> Resolver<'_> {
        Resolver { import, registrars: BTreeMap::new(), believes: false }
    }

    pub fn believing(import: &Import) -> Resolver<'_> {
        Resolver { believes: true, ..Resolver::new(import) }
    }

    /// # Errors
    /// The import does not fill this zone.
    pub fn must_fill(&self, zone: &DomainName) -> Result<(), Refusal> {
        match self.import.zones.contains(zone) {
            true => Ok(()),
            false => Err(super::state(format!("does not fill the zone {zone}"))),
        }
    }

    /// Whether this import created the domain. Nobody else can create one in its zones.
    pub fn created(&self, domain: &Domain) -> bool {
        domain.id >= self.import.first_id
    }

    /// # Errors
    /// The domain here is not that of the files: it only has the same name.
    pub fn must_match(&self, name: &DomainName, here: &Domain, origin: &Origin) -> Result<(), Stop> {
        let came_before = origin.roid.is_some() && origin.created == Some(here.created);
        if here.roid.as_deref() == origin.roid.as_deref() && (came_before || self.created(here)) {
            return Ok(());
        }
        Err(invalid("domain", format!("{name} is another registration here than in the files")))
    }

    pub fn registrar(&mut self, db: &impl Read, handle: &str) -> Result<u64, Stop> {
        if let Some(id) = self.registrars.get(handle) {
            return Ok(*id);
        }
        let missing = || Refusal::NotFound { about: About::Object, object: format!("registrar {handle}") };
        let found = registrar::by_handle(db, handle)?.map(|(id, _)| id);
        let id = found.or(self.believes.then_some(BELIEVED)).ok_or_else(missing)?;
        self.registrars.insert(handle.to_owned(), id);
        Ok(id)
    }

    /// Checks what all objects have in common. `allowed`: the statuses that this kind of object can have.
    pub fn know(&mut self, act: &Act<'_>, past: &Past, allowed: &[Status]) -> Result<Known, Stop> {
        if let Some(roid) = past.roid.as_ref().filter(|roid| !roid::is_roid(roid)) {
            let why = format!("{roid:?} is not of the form NAME-SUFFIX, with a suffix of 1 to 8 characters");
            return Err(invalid("roid", why));
        }
        let created = past.created.unwrap_or(act.at);
        for (field, date) in
            [("created", Some(created)), ("updated", past.updated), ("transferred", past.transferred)]
        {
            if let Some(date) = date.filter(|date| *date > act.at) {
                return Err(invalid(field, format!("{date} is in the future")));
            }
        }
        if let Some(status) = past.statuses.iter().find(|status| !allowed.contains(status)) {
            return Err(invalid("status", format!("{} does not exist for this object", status.word())));
        }
        let sponsor = self.registrar(act, &past.sponsor)?;
        Ok(Known {
            roid: past.roid.as_deref().map(Into::into),
            sponsor,
            creator: past.creator.as_ref().map_or(Ok(sponsor), |handle| self.registrar(act, handle))?,
            created,
            updater: past.updater.as_ref().map(|handle| self.registrar(act, handle)).transpose()?,
            updated: past.updated,
            transferred: past.transferred,
            transfer: past.transfer.as_ref().map(|it| self.transfer(act, it, sponsor)).transpose()?,
            statuses: past.statuses.iter().fold(Statuses::default(), |all, status| all.with(*status)),
        })
    }

    fn transfer(&mut self, db: &impl Read, past: &PastTransfer, sponsor: u64) -> Result<Transfer, Stop> {
        let gaining = self.registrar(db, &past.gaining)?;
        let acting = self.registrar(db, &past.acting)?;
        // the registrar that asked may have cancelled; then the sponsor stayed the same
        let losing = if acting == gaining { sponsor } else { acting };
        Ok(Transfer {
            gaining,
            losing,
            requested: past.requested,
            action: past.action,
            years: 0,
            unanswered: TransferStatus::ServerApproved,
            status: past.status,
            expiry: past.expiry.filter(|_| past.status != TransferStatus::Pending),
        })
    }
}

impl Known {
    /// Makes sure that no later object gets the same ROID.
    pub fn claim(&self, act: &mut Act<'_>) {
        let number = self.roid.as_deref().and_then(roid::number);
        if let Some(number) = number.filter(|number| *number < ROID_NUMBERS_END) {
            act.skip_ids(number);
        }
    }
}

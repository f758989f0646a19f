//! The version of the record from which a command was built.
//!
//! Some commands carry a whole record, or the difference between a stored list and a typed one. If the record changes
//! before they are applied, they take that change back, or give a list that nobody typed. The commands for policies and
//! contacts have a revision of their own.

use crate::{
    Command, DomainName, Feature, auth,
    crypto::sealed_values,
    domain, duties,
    engine::{
        conditional::Conditional,
        tables::{
            BRANDING, CONTACT, DESTINATION, MAINTENANCE, PROVIDER, PUBLIC_SETTINGS, REPOSITORY, SELLER,
        },
    },
    host,
    launch::{self, Decision},
    registrar,
    zone::{self, ZoneDecide, ZoneDecision},
};
use ring::digest::{SHA256, digest};
use serde::{Deserialize, Serialize};
use storage::{Read, StorageError, codec};

/// A hash that stays equal until the record is created, changed or deleted.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RecordVersion([u8; 32]);

impl RecordVersion {
    /// The current version of the record that a command edits. `None`: it is not built from one.
    pub fn of(db: &impl Read, command: &Command) -> Result<Option<RecordVersion>, StorageError> {
        Ok(Some(match command.unconditional() {
            Command::ApprovalRequest(request) => return RecordVersion::of(db, &request.command),
            Command::SellerSet(_) => hash(&db.get(&SELLER, &0)?),
            Command::SettingsSet(_) => hash(&db.get(&REPOSITORY, &0)?.map(|it| it.settings)),
            Command::BrandingSet(_) => hash(&db.get(&BRANDING, &0)?),
            Command::PublicSettingsSet(_) => hash(&db.get(&PUBLIC_SETTINGS, &0)?),
            Command::MaintenanceSet(set) => {
                let Some(id) = set.id else { return Ok(None) };
                hash(&db.get(&MAINTENANCE, &id)?)
            }
            Command::DestinationSet(set) => {
                let destination = db.get(&DESTINATION, &(set.tld.clone(), set.channel))?;
                let credentials = sealed_values::get(db, &duties::credentials_key(&set.tld, set.channel))?;
                hash(&(destination, credentials))
            }
            Command::ProviderSet(set) => hash(&db.get(&PROVIDER, &set.name)?.map(|it| it.secondaries)),
            Command::RoleChange(change) => hash(&auth::changed_role(db, &change.name)?.map(|it| it.row)),
            Command::RegistrarUpdate(update) => {
                hash(&registrar::by_handle(db, &update.handle)?.map(|(_, it)| it.row))
            }
            Command::DomainUpdate(update) => {
                let Ok(name) = DomainName::parse(&update.name) else { return Ok(None) };
                hash(&domain::by_name(db, &name)?.map(|it| it.row))
            }
            Command::HostUpdate(update) => {
                let Ok(name) = DomainName::parse(&update.name) else { return Ok(None) };
                hash(&host::by_name(db, &name)?.map(|(_, it)| it.row))
            }
            Command::ApplicationDecide(decide) if decide.decision != Decision::Reject => {
                return of_applications(db, [decide.id]);
            }
            Command::AuctionAllocate(auction) => {
                return of_applications(db, auction.winners.iter().map(|winner| winner.id));
            }
            Command::ZoneDecide(decide) => return of_withheld_removals(db, decide),
            _ => return Ok(None),
        }))
    }

    /// Like [`RecordVersion::of`], for a command or a row. `None` also at a feature level that can't store it.
    pub fn for_log(db: &impl Read, command: &Command) -> Result<Option<RecordVersion>, StorageError> {
        if Feature::RecordVersions.is_on(db)? { RecordVersion::of(db, command) } else { Ok(None) }
    }
}

/// An application keeps its ID when its registrar puts in another registrant.
fn of_applications(
    db: &impl Read,
    ids: impl IntoIterator<Item = u64>,
) -> Result<Option<RecordVersion>, StorageError> {
    if !Feature::DecisionsKeepTheirTarget.is_on(db)? {
        return Ok(None);
    }
    let mut versions = Vec::new();
    for id in ids {
        let Some(application) = launch::by_id(db, id)? else { continue };
        let registrant = application.domain.registrant.map(|id| db.get(&CONTACT, &id)).transpose()?.flatten();
        versions.push((application.domain.row, registrant.map(|contact| contact.hashes)));
    }
    Ok(Some(hash(&versions)))
}

/// More removals can be withheld while somebody decides to publish those that they have read.
fn of_withheld_removals(db: &impl Read, decide: &ZoneDecide) -> Result<Option<RecordVersion>, StorageError> {
    let releases = matches!(decide.decision, ZoneDecision::Approve | ZoneDecision::Release(_));
    if !releases || !Feature::DecisionsKeepTheirTarget.is_on(db)? {
        return Ok(None);
    }
    let Ok(name) = DomainName::parse(&decide.zone) else { return Ok(None) };
    let Some(zone) = zone::by_name(db, &name)? else { return Ok(None) };

    // A name can't be added without a new row, nor leave without a lower count.
    let released = decide.decision.released(&zone);
    let versions: Vec<_> =
        released.map(|(source, count)| (source, count, zone.last_withheld(source))).collect();
    Ok(Some(hash(&versions)))
}

/// Versions are stored, so a later field must add no bytes while it has its default.
fn hash(record: &impl Serialize) -> RecordVersion {
    let encoded = codec::encode_record_from(Feature::RecordVersions.level(), record);
    let mut bytes = [0; 32];
    bytes.copy_from_slice(digest(&SHA256, &encoded).as_ref());
    RecordVersion(bytes)
}

impl Command {
    /// The command on the condition that its record still has this version. Otherwise its outcome is `Superseded`.
    pub fn if_unchanged(self, record_version: Option<RecordVersion>) -> Command {
        if record_version.is_none() {
            return self;
        }
        Command::Conditional(Box::new(Conditional { record_version, ..Conditional::around(self) }))
    }
}

//! What a registrar sees of its applications and launch registrations (RFC 8334 section 3.2).

use super::{Admission, ApplicationRef, ApplicationStatus, PhaseName, phase::ensure_running};
use crate::{
    Actor, CommandField, Refusal, RuleError,
    crypto::document::{self, Document},
    domain::info::{self, DomainInfo, HostsFilter, Visibility},
    engine::tables::LAUNCH_REGISTRATION,
    tld,
    view::ViewCache,
};
use storage::{Read, StorageError, View};

/// The content of `launch:infData`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LaunchInfo {
    pub phase: PhaseName,
    pub application: Option<u64>,
    pub status: Option<ApplicationStatus>,
    /// The `mark:mark` element as a `String`.
    pub mark: Option<Document>,
}

impl Admission {
    fn info(&self, db: &View, id: u64, status: ApplicationStatus) -> Result<LaunchInfo, StorageError> {
        Ok(LaunchInfo {
            phase: self.phase.clone(),
            application: self.applications_until.map(|_| id),
            status: self.applications_until.map(|_| status),
            mark: self.mark.map_or(Ok(None), |id| document::by_id(db, id))?,
        })
    }
}

/// An application, in the form of a domain.
///
/// # Errors
/// The name has no such application, it is another registrar's, or it was made in another phase.
pub fn application_info(
    db: &View,
    cache: &ViewCache,
    by: &Actor,
    name: &str,
    application: &ApplicationRef,
    filter: HostsFilter,
) -> Result<(DomainInfo, LaunchInfo), RuleError> {
    let found = application.load(db, by, name)?;
    // Subordinate hosts would be those of the winner.
    let (filter, _) = filter.split_subordinate();
    let mut domain =
        info::info(db, cache, found.name.clone(), found.current_domain(db)?, Visibility::Full, filter)?;
    if !found.status.is_final() {
        domain.statuses = vec!["pendingCreate"];
    }
    Ok((domain, found.admission.info(db, found.id(), found.status)?))
}

/// How a domain was registered.
///
/// # Errors
/// There is no such domain, another registrar sponsors it, or it was registered in another phase.
pub fn registration_info(
    db: &View,
    by: &Actor,
    name: &str,
    phase: &PhaseName,
) -> Result<LaunchInfo, RuleError> {
    let (name, domain, visibility) = info::find(db, by, name)?;
    if visibility != Visibility::Full {
        return Err(Refusal::NotSponsor { about: CommandField::Object, object: name.to_string() }.into());
    }

    let tld = tld::for_domain(db, &name)?;
    let was_running = ensure_running(db, &tld, &name, phase, domain.created);
    let Some(row) = db.get(&LAUNCH_REGISTRATION, &name)? else {
        was_running?;
        return Ok(LaunchInfo { phase: phase.clone(), application: None, status: None, mark: None });
    };
    match was_running {
        Err(RuleError::Refused(_)) => row.0.ensure_phase(phase)?,
        other => other?,
    }
    Ok(row.0.info(db, domain.id.0, ApplicationStatus::Allocated)?)
}

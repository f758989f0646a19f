//! Applications for names (RFC 8334 section 2.1). Those for a name and its variants contend with each other.

use super::{Admission, PhaseName, auction::Award};
use crate::{
    Actor, CommandField, DomainName, Feature, Refusal, RegistrarId, RuleError, Timestamp, TldId,
    billing::{LaunchPhase, Money},
    domain::{CreateOptions, Domain, check::parse_registrable},
    engine::{
        defect,
        rule::RuleContext,
        scheduler::{self, ScheduledTask, TaskKind, TaskTarget},
        tables::{
            APPLICATION, APPLICATION_LABEL, APPLICATION_LINK, APPLICATION_PENDING, APPLICATION_SPONSOR, HOST,
        },
    },
    idn,
    tld::{self, NameLocation, Policy, Tld},
};
use serde::{Deserialize, Serialize};
use std::sync::Arc;
use storage::{Read, Record, StorageError};
use words::words;

/// How many applications one registrar can have for a name and its variants. A limit for all registrars together would
/// let one of them shut out the others.
pub const APPLICATIONS_MAX: u16 = 20;

/// A request for a name, which is decided after the end of its phase.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Application {
    pub name: DomainName,
    /// The domain that it would become, as a pending create. The decision removes its contacts and name servers.
    pub domain: Domain,
    pub status: ApplicationStatus,
    pub years: u8,
    /// What was reserved, or charged at allocation; `None`: it is free.
    pub price: Option<Money>,
    /// When it is allocated, or handed to staff.
    pub due: Option<Timestamp>,
    pub(crate) tld: TldId,
    /// The label that it shares with its variants.
    pub index_label: String,
    pub(super) idn_table: Option<String>,
    pub(super) admission: Admission,
    #[serde(with = "storage::Since::<5>")]
    pub(super) award: Option<Award>,
}

impl Record for Application {}

words! {
    /// The statuses of RFC 8334 section 2.4 that occur here. The order is replicated: append only.
    #[derive(Serialize, Deserialize)]
    pub enum ApplicationStatus {
        /// It waits for the end of its phase.
        Validated = "validated",
        /// It waits for staff.
        PendingAllocation = "pendingAllocation",
        Allocated = "allocated",
        Rejected = "rejected",
    }
}

impl ApplicationStatus {
    pub fn is_final(self) -> bool {
        matches!(self, ApplicationStatus::Allocated | ApplicationStatus::Rejected)
    }
}

/// How a command names an application.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ApplicationRef {
    /// As sent.
    pub id: String,
    pub phase: Option<PhaseName>,
}

impl Application {
    /// The applicationID. The domain keeps this number.
    pub fn id(&self) -> u64 {
        self.domain.id.0
    }

    /// The name of its phase in the policy.
    pub fn phase(&self) -> &str {
        let running = &self.admission.running;
        running.name.as_ref().unwrap_or(&running.phase)
    }

    /// The id of the signed mark that it came with.
    pub fn smd_id(&self) -> Option<&str> {
        match &self.admission.proof {
            Some(crate::clearinghouse::LordnProof::SignedMark { smd_id }) => Some(smd_id),
            _ => None,
        }
    }

    /// Its phase, while others can still apply for its name.
    pub(super) fn running_phase<'p>(
        &self,
        db: &impl Read,
        policy: &'p Policy,
        at: Timestamp,
    ) -> Result<Option<&'p LaunchPhase>, StorageError> {
        let has_name = |row: &&LaunchPhase| row.takes_applications() && *row.phase == *self.phase();
        let running =
            policy.phase_for(self.name.label(), at).filter(|_| self.status == ApplicationStatus::Validated);
        let running = running.filter(has_name);
        if !Feature::ApplicationRounds.is_on(db)? {
            return Ok(running);
        }

        // Rows have no identity, and staff can move both ends of one. So its own is the first that overlaps the time
        // from the application to the end that its phase had then.
        let overlaps = |row: &&LaunchPhase| {
            self.domain.created < row.until && Some(row.from) < self.admission.applications_until
        };
        let own = policy.phases.iter().filter(has_name).filter(overlaps).min_by_key(|row| row.from);
        Ok(running.filter(|row| own == Some(*row)))
    }

    /// Its TLD. Earlier feature levels let its name become a TLD itself, so that the name no longer leads there.
    pub(super) fn load_tld(&self, db: &impl Read) -> Result<Arc<Tld>, RuleError> {
        match tld::cached_by_id(db, self.tld)? {
            Some(tld) if Feature::ApplicationsKeepTheirTld.is_on(db)? => Ok(tld),
            _ => tld::for_domain(db, &self.name),
        }
    }

    /// Its domain without the name servers that were purged with their superordinate domains.
    pub(super) fn current_domain(&self, db: &impl Read) -> Result<Domain, StorageError> {
        let mut hosts = Vec::new();
        for id in &self.domain.hosts {
            hosts.extend(db.has(&HOST, id)?.then_some(*id));
        }

        let mut attributes = Vec::new();
        for attribute in &self.domain.attributes {
            let above =
                crate::tld::locate(db, &attribute.name)?.registrable().filter(|above| *above != self.name);
            let purge = above.map(|above| crate::domain::last_purge(db, &above)).transpose()?.flatten();
            if purge <= Some(self.domain.row) || !crate::Feature::PurgeEndsAllReferences.is_on(db)? {
                attributes.push(attribute.clone());
            }
        }
        Ok(Domain { hosts, attributes, ..self.domain.clone() })
    }

    pub(super) fn next_task(&self) -> Option<ScheduledTask> {
        self.due.map(|at| ScheduledTask { at, kind: TaskKind::Lifecycle })
    }

    fn target(&self) -> TaskTarget {
        TaskTarget::Application(self.name.clone(), self.id())
    }

    pub(crate) fn ensure_current(&self, ctx: &RuleContext<'_>) -> Result<(), RuleError> {
        match self.next_task().is_some_and(|next| ctx.comes_after(next, || self.target())) {
            true => Err(RuleError::Overdue(self.target())),
            false => Ok(()),
        }
    }

    /// The ids of its contacts and hosts.
    pub(crate) fn linked_ids(&self) -> Vec<u64> {
        let Domain { registrant, contacts, hosts, .. } = &self.domain;
        let contacts = registrant.iter().chain(contacts.iter().map(|(_, id)| id));
        contacts.map(|id| id.0).chain(hosts.iter().map(|id| id.0)).collect()
    }
}

impl ApplicationRef {
    /// # Errors
    /// The name has no such application, it is another registrar's, or it was made in another phase.
    pub(super) fn load(&self, db: &impl Read, by: &Actor, name: &str) -> Result<Application, RuleError> {
        let Some(found) = self.stored(db)? else { return self.load_by_name(db, by, name) };

        // Ids are easy to guess, so this answer must not depend on the name (RFC 8334 section 6).
        if by.registrar().is_some_and(|id| id != found.domain.sponsor) {
            let object = format!("application {}", self.id);
            return Err(Refusal::NotSponsor { about: CommandField::Object, object }.into());
        }
        if !DomainName::parse(name).is_ok_and(|wanted| wanted == found.name) {
            return self.load_by_name(db, by, name);
        }
        self.phase.iter().try_for_each(|sent| found.admission.ensure_phase(sent))?;
        Ok(found)
    }

    fn stored(&self, db: &impl Read) -> Result<Option<Application>, StorageError> {
        self.id.parse().map_or(Ok(None), |id| by_id(db, id))
    }

    /// Checks the name before the sponsor, as rules do before `Feature::ApplicationSecrecy`.
    fn load_by_name(&self, db: &impl Read, by: &Actor, name: &str) -> Result<Application, RuleError> {
        let wanted = parse_registrable(db, name)?;
        let about = CommandField::Object;
        let object = format!("application {} for {}", self.id, wanted.name);
        let Some(found) = self.stored(db)?.filter(|found| found.name == wanted.name) else {
            return Err(match wanted.tld.policy.phases.iter().any(LaunchPhase::takes_applications) {
                true => Refusal::NotFound { about, object }.into(),
                false => Refusal::ApplicationsUnsupported.into(),
            });
        };

        if by.registrar().is_some_and(|id| id != found.domain.sponsor) {
            return Err(Refusal::NotSponsor { about, object }.into());
        }
        self.phase.iter().try_for_each(|sent| found.admission.ensure_phase(sent))?;
        Ok(found)
    }

    /// Loads it for a rule that changes it.
    pub(super) fn load_undecided(&self, ctx: &RuleContext<'_>, name: &str) -> Result<Application, RuleError> {
        let found = match Feature::ApplicationSecrecy.is_on(ctx)? {
            true => self.load(ctx, ctx.by, name)?,
            false => self.load_by_name(ctx, ctx.by, name)?,
        };
        ensure_current(ctx, &found.name)?;
        if found.status.is_final() {
            return Err(Refusal::ApplicationDecided { number: found.id() }.into());
        }
        Ok(found)
    }
}

pub fn by_id(db: &impl Read, id: u64) -> Result<Option<Application>, StorageError> {
    db.get(&APPLICATION, &id)
}

pub(super) fn load_indexed(db: &impl Read, id: u64) -> Result<Application, StorageError> {
    let reason = || format!("application {id} is indexed, but missing");
    by_id(db, id)?.ok_or_else(|| StorageError::inconsistent(APPLICATION.meta(), &id, reason()))
}

/// All applications from this id on, oldest first.
pub fn all(db: &impl Read, from: u64) -> impl Iterator<Item = Result<Application, StorageError>> {
    db.range(&APPLICATION, from..).map(|row| row.map(|(_, application)| application))
}

/// The undecided applications. Contenders follow each other.
pub fn undecided(db: &impl Read) -> impl Iterator<Item = Result<Application, StorageError>> {
    let load = move |(.., id): (TldId, String, u64)| {
        defect::contain(db, defect::READ, &format_args!("application {id}"), load_indexed(db, id))
    };
    db.keys(&APPLICATION_LABEL, ..).filter_map(move |key| key.and_then(load).transpose())
}

/// The ids of the applications that wait for staff, oldest first.
pub fn awaiting_staff(db: &impl Read) -> impl Iterator<Item = Result<u64, StorageError>> {
    db.keys(&APPLICATION_PENDING, ..)
}

/// Whether a TLD has undecided applications.
pub fn has_undecided(db: &impl Read, tld: TldId) -> Result<bool, StorageError> {
    let first = db.keys(&APPLICATION_LABEL, (tld, String::new(), 0)..).next().transpose()?;
    Ok(first.is_some_and(|key| key.0 == tld))
}

/// The undecided applications that use a contact or a host.
pub(crate) fn linking(
    db: &impl Read,
    object: u64,
) -> impl Iterator<Item = Result<Application, StorageError>> {
    db.keys(&APPLICATION_LINK, (object, 0)..=(object, u64::MAX)).map(move |key| load_indexed(db, key?.1))
}

pub(crate) fn is_linked(db: &impl Read, object: u64) -> Result<bool, StorageError> {
    Ok(linking(db, object).next().transpose()?.is_some())
}

/// It follows the policy's tables, since those in force may still be changing to them.
fn index_label(db: &impl Read, tld: &Tld, name: &DomainName) -> Result<String, StorageError> {
    match idn::u_label(name.label()).filter(|_| !tld.policy.idn.is_empty()) {
        Some(unicode) => Ok(idn::table_set(db, &tld.policy.idn)?.variants.index_label(&unicode)),
        None => Ok(name.label().to_owned()),
    }
}

/// The undecided applications for a name and its variants, oldest first.
pub fn contenders(db: &impl Read, name: &DomainName) -> Result<Vec<Application>, StorageError> {
    match tld::locate(db, name)? {
        NameLocation::Registrable { tld, .. } => contenders_in(db, &tld, name),
        _ => Ok(Vec::new()),
    }
}

fn contenders_in(db: &impl Read, tld: &Tld, name: &DomainName) -> Result<Vec<Application>, StorageError> {
    let Some(label) = contended_label(db, tld, name)? else { return Ok(Vec::new()) };
    ids_with_label(db, tld.id, label).map(|id| load_indexed(db, id?)).collect()
}

/// The index label of the applications for a name. `None` if the TLD can have none.
pub(crate) fn contended_label(
    db: &impl Read,
    tld: &Tld,
    name: &DomainName,
) -> Result<Option<String>, StorageError> {
    // A policy keeps such a phase, and its IDN tables, until all applications are decided.
    if !tld.policy.phases.iter().any(LaunchPhase::takes_applications) {
        return Ok(None);
    }
    index_label(db, tld, name).map(Some)
}

fn ids_with_label(
    db: &impl Read,
    tld: TldId,
    label: String,
) -> impl Iterator<Item = Result<u64, StorageError>> {
    db.keys(&APPLICATION_LABEL, (tld, label.clone(), 0)..=(tld, label, u64::MAX)).map(|key| Ok(key?.2))
}

/// Whether an index label has an undecided application whose phase is over at the state time. Only then may the public
/// learn of it.
pub(crate) fn awaits_decision(db: &impl Read, tld: &Tld, label: String) -> Result<bool, StorageError> {
    let at = Timestamp(db.header().state_time);
    for id in ids_with_label(db, tld.id, label) {
        if let Some(application) = by_id(db, id?)?
            && application.running_phase(db, &tld.policy, at)?.is_none()
        {
            return Ok(true);
        }
    }
    Ok(false)
}

/// Checks that no application for a name or its variants has an overdue task.
///
/// # Errors
/// [`RuleError::Overdue`]
pub(crate) fn ensure_current(ctx: &RuleContext<'_>, name: &DomainName) -> Result<(), RuleError> {
    contenders(ctx, name)?.iter().try_for_each(|application| application.ensure_current(ctx))
}

/// Checks that no application keeps a name from others. While its phase runs, it doesn't, and so stays confidential.
pub(crate) fn ensure_not_applied_for(
    db: &impl Read,
    by: &Actor,
    tld: &Tld,
    name: &DomainName,
    at: Timestamp,
) -> Result<(), RuleError> {
    let is_application = tld.policy.phase_for(name.label(), at).is_some_and(LaunchPhase::takes_applications);
    ensure_joinable(db, by, &contenders_in(db, tld, name)?, tld, name, is_application, at)
}

fn ensure_joinable(
    db: &impl Read,
    by: &Actor,
    contenders: &[Application],
    tld: &Tld,
    name: &DomainName,
    is_application: bool,
    at: Timestamp,
) -> Result<(), RuleError> {
    for other in contenders {
        // In an `idn_only` phase, the refusal of an ASCII variant would give the application away. Staff know it anyway.
        let may_join = is_application || !by.is_operator() && Feature::ApplicationSecrecy.is_on(db)?;
        if !may_join || other.running_phase(db, &tld.policy, at)?.is_none() {
            return Err(Refusal::NameAppliedFor { name: name.to_string() }.into());
        }
    }
    Ok(())
}

/// Checks that the applications for a name leave room for a registrar's create.
pub(super) fn ensure_room(
    ctx: &RuleContext<'_>,
    tld: &Tld,
    name: &DomainName,
    sponsor: RegistrarId,
    is_application: bool,
) -> Result<(), RuleError> {
    let others = contenders_in(ctx, tld, name)?;
    ensure_joinable(ctx, ctx.by, &others, tld, name, is_application, ctx.at)?;
    if others.iter().filter(|other| other.domain.sponsor == sponsor).count() >= usize::from(APPLICATIONS_MAX)
    {
        return Err(Refusal::TooManyApplications { name: name.to_string(), max: APPLICATIONS_MAX }.into());
    }
    Ok(())
}

/// Stores a new domain as an application, and reserves its price.
pub(crate) fn submit(
    ctx: &mut RuleContext<'_>,
    tld: &Tld,
    name: &DomainName,
    mut domain: Domain,
    years: u8,
    options: &CreateOptions,
    admission: &Admission,
) -> Result<(), RuleError> {
    domain.await_decision(ctx, tld, years, options.cltrid.clone())?;
    let application = Application {
        name: name.clone(),
        price: domain.pending_create().and_then(|pending| Some(pending.quote.as_ref()?.money)),
        domain,
        status: ApplicationStatus::Validated,
        years,
        due: admission.applications_until,
        tld: tld.id,
        index_label: index_label(ctx, tld, name)?,
        idn_table: options.idn.as_ref().map(|choice| choice.table.clone()),
        admission: admission.clone(),
        award: None,
    };
    Ok(write(ctx, None, Some(&application))?)
}

/// The only place where an application's row, its indexes and its task change.
pub(super) fn write(
    ctx: &mut RuleContext<'_>,
    old: Option<&Application>,
    new: Option<&Application>,
) -> Result<(), StorageError> {
    let Some(any) = old.or(new) else { return Ok(()) };
    let id = any.id();
    ctx.set_row(&APPLICATION, &id, old, new)?;
    let [before, after] = [old, new];

    let old = old.filter(|it| !it.status.is_final());
    let new = new.filter(|it| !it.status.is_final());
    let label = |it: &Application| (it.tld, it.index_label.clone(), id);
    let sponsor = |it: &Application| (it.domain.sponsor, id);
    let pending = |it: &Application| (it.status == ApplicationStatus::PendingAllocation).then_some(id);
    ctx.reindex(&APPLICATION_LABEL, old.map(label), new.map(label))?;
    ctx.reindex(&APPLICATION_SPONSOR, old.map(sponsor), new.map(sponsor))?;
    ctx.reindex(&APPLICATION_PENDING, old.and_then(pending), new.and_then(pending))?;

    let old_links = old.map(Application::linked_ids).unwrap_or_default();
    let new_links = new.map(Application::linked_ids).unwrap_or_default();
    let link = |object: &u64| (*object, id);
    ctx.reindex(&APPLICATION_LINK, old_links.iter().map(link), new_links.iter().map(link))?;
    old_links.iter().try_for_each(|object| crate::domain::links::forget_unused(ctx, *object))?;
    crate::indexes::update(ctx, &id, before, after)?;

    let old_task = old.and_then(Application::next_task);
    scheduler::reschedule(ctx, &any.target(), old_task, new.and_then(Application::next_task))
}

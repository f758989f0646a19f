//! What stops a registrar, but not staff. Checks, reviews and replies name it. No rule reads this module.
//!
//! If a rule gets a new exemption for staff, add it here.

use super::approval;
use crate::{
    Actor, Command, CommandField, DomainName, Refusal, RegistrarId, RuleError, Timestamp,
    contact::{self, ContactUpdate},
    domain::{
        self, Domain, DomainCreate, DomainStage, DomainUpdate,
        check::{self, RegistrableName},
    },
    host::{self, HostUpdate},
    launch::{self, LaunchObject},
    registrar, restriction,
    tld::{self, ReservationType},
    types::epp_status::{Status, Statuses},
};
use std::fmt;
use storage::{Read, StorageError};
use words::words;

/// The checks that are asked here treat all registrars alike.
const ANY_REGISTRAR: Actor = Actor::Registrar(RegistrarId::NONE);

words! {
    pub enum OverrideKind {
        Reserved = "reserved",
        Token = "token",
        OwnName = "own-name",
        LeftoverDependents = "leftover-dependents",
        LabelLength = "label-length",
        ClosedPhase = "closed-phase",
        RestrictedPhase = "restricted-phase",
        PendingCreate = "pending-create",
        Suspension = "suspension",
        Status = "status",
        ApprovedRegistrant = "approved-registrant",
        Redemption = "redemption",
        HeldRelease = "held-release",
    }
}

/// A rule that staff pass.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Override {
    pub kind: OverrideKind,
    /// The phase, status, clID or range of lengths that the kind is about. Empty for the other kinds.
    pub detail: String,
}

impl OverrideKind {
    fn with(self, detail: &str) -> Override {
        Override { kind: self, detail: detail.to_owned() }
    }
}

impl From<OverrideKind> for Override {
    fn from(kind: OverrideKind) -> Override {
        kind.with("")
    }
}

impl fmt::Display for Override {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let detail = &self.detail;
        match self.kind {
            OverrideKind::Reserved => f.write_str("reserved: only staff can register it"),
            OverrideKind::Token => f.write_str("reserved: registrars need an allocation token"),
            OverrideKind::OwnName => f.write_str("reserved for the registry's own DNS records and services"),
            OverrideKind::LeftoverDependents => {
                f.write_str("reserved: other domains may still have name servers below it")
            }
            OverrideKind::LabelLength => write!(f, "registrars need a label of {detail} characters"),
            OverrideKind::ClosedPhase => write!(f, "the phase {detail} is closed to registrars"),
            OverrideKind::RestrictedPhase => {
                write!(f, "in the phase {detail}, registrars need a token, a trademark or an application")
            }
            OverrideKind::PendingCreate => {
                f.write_str("a registrar's create would wait for staff's decision")
            }
            OverrideKind::Suspension => write!(f, "{detail} is suspended, and can't order this itself"),
            OverrideKind::Status => write!(f, "the status {detail} prohibits this for registrars"),
            OverrideKind::ApprovedRegistrant => f.write_str("registrars can't change an approved registrant"),
            OverrideKind::Redemption => f.write_str("registrars can restore only in the redemption period"),
            OverrideKind::HeldRelease => {
                f.write_str("after a registrar's delete, a server status would delay the name's release")
            }
        }
    }
}

/// What a command overrides if it succeeds on this state. A grant stands for the command that it approves.
pub fn of_command(
    db: &impl Read,
    by: &Actor,
    command: &Command,
    at: Timestamp,
) -> Result<Vec<Override>, StorageError> {
    let mut finder = Finder { db, at, found: Vec::new() };
    let result = finder.command(by, command);
    finder.finish(result)
}

/// Why registrars can't register a name that is available to staff.
pub fn of_name(db: &impl Read, name: &str, at: Timestamp) -> Result<Vec<Override>, StorageError> {
    let mut finder = Finder { db, at, found: Vec::new() };
    let result = check::parse_registrable(db, name).and_then(|found| finder.name(&found, false));
    finder.finish(result)
}

struct Finder<'d, R> {
    db: &'d R,
    at: Timestamp,
    found: Vec<Override>,
}

impl<R: Read> Finder<'_, R> {
    /// A refusal is the rule's to report.
    fn finish(self, result: Result<(), RuleError>) -> Result<Vec<Override>, StorageError> {
        match result {
            Err(RuleError::Storage(error)) => Err(error),
            _ => Ok(self.found),
        }
    }

    fn command(&mut self, by: &Actor, command: &Command) -> Result<(), RuleError> {
        match &*command.unwrapped() {
            Command::ApprovalGrant(grant) => {
                let request = approval::by_number(self.db, grant.number)?;
                request.planned.as_deref().map_or(Ok(()), |planned| self.command(&request.author, planned))
            }
            _ if !by.is_operator() => Ok(()),
            Command::DomainCreate(it) => self.create(it),
            Command::DomainRenew(it) => self.renew(&it.name),
            Command::DomainRestore(it) => self.restore(&it.name),
            Command::DomainUpdate(it) => self.update(it),
            Command::DomainDelete(it) => self.delete(&it.name),
            Command::DomainMove(it) => self.move_domain(&it.name),
            Command::HostUpdate(it) => self.update_host(it),
            Command::HostDelete(it) => self.delete_host(&it.name),
            Command::ContactUpdate(it) => self.update_contact(it),
            Command::ContactDelete(it) => self.delete_contact(&it.handle),
            _ => Ok(()),
        }
    }

    fn name(&mut self, found: &RegistrableName, is_application: bool) -> Result<(), RuleError> {
        let RegistrableName { name, tld, .. } = found;
        let entry = tld::label_entry(self.db, tld, name)?;
        let reservation = entry.as_ref().and_then(|entry| entry.kind);
        let is_reserved = reservation == Some(ReservationType::Reserved);
        if is_reserved {
            self.found.push(OverrideKind::Reserved.into());
        } else if tld::is_own_name(self.db, tld, name)? {
            self.found.push(OverrideKind::OwnName.into());
        } else if reservation == Some(ReservationType::Token) {
            self.found.push(OverrideKind::Token.into());
        }
        if host::has_leftover_dependents(self.db, name)? {
            self.found.push(OverrideKind::LeftoverDependents.into());
        }

        match check::ensure_unregistered(self.db, &ANY_REGISTRAR, tld, name, false, None) {
            Err(RuleError::Refused(Refusal::LabelLength { min, max, .. })) => {
                self.found.push(OverrideKind::LabelLength.with(&format!("{min}-{max}")));
            }
            other => other.map(drop)?,
        }

        match launch::ensure_open(&tld.policy, &ANY_REGISTRAR, name.label(), entry.as_ref(), false, self.at) {
            Err(Refusal::PhaseClosed { phase, .. }) => {
                self.found.push(OverrideKind::ClosedPhase.with(&phase));
            }
            Err(Refusal::PhaseNeedsToken { phase }) => {
                self.found.push(OverrideKind::RestrictedPhase.with(&phase));
            }
            other => other?,
        }
        // For other names, staff need a mark or an application too.
        if is_reserved
            && !is_application
            && let Some(row) = tld.policy.phase_for(name.label(), self.at)
            && (row.needs_mark() || row.takes_applications())
        {
            self.found.push(OverrideKind::RestrictedPhase.with(&row.phase));
        }
        Ok(())
    }

    fn create(&mut self, create: &DomainCreate) -> Result<(), RuleError> {
        let found = check::parse_registrable(self.db, &create.name)?;
        let object = create.options.launch.as_ref().and_then(|launch| launch.object);
        let is_application = object == Some(LaunchObject::Application);
        self.name(&found, is_application)?;

        if found.tld.policy.pending_create_days > 0 && !is_application {
            self.found.push(OverrideKind::PendingCreate.into());
        }
        self.purchase(registrar::acting_for(self.db, &Actor::System, create.sponsor.as_deref())?)
    }

    fn renew(&mut self, name: &str) -> Result<(), RuleError> {
        let (_, domain) = self.domain(name)?;
        self.status(domain.statuses, Status::ClientRenewProhibited);
        self.purchase(domain.sponsor)
    }

    fn restore(&mut self, name: &str) -> Result<(), RuleError> {
        let (_, domain) = self.domain(name)?;
        if matches!(domain.stage, DomainStage::PendingDelete { .. }) {
            self.found.push(OverrideKind::Redemption.into());
        }
        self.purchase(domain.sponsor)
    }

    fn update(&mut self, update: &DomainUpdate) -> Result<(), RuleError> {
        // Server statuses are staff's own, so no client status is meant to protect them.
        if update.has_only_statuses() {
            return Ok(());
        }
        let (name, domain) = self.domain(&update.name)?;
        self.status(domain.statuses, Status::ClientUpdateProhibited);

        if let Some(handle) = &update.registrant
            && tld::for_domain(self.db, &name)?.policy.approval_covers_registrant
            && contact::by_handle(self.db, handle)?.map(|(id, _)| id) != domain.registrant
        {
            self.found.push(OverrideKind::ApprovedRegistrant.into());
        }
        Ok(())
    }

    fn delete(&mut self, name: &str) -> Result<(), RuleError> {
        let (name, domain) = self.domain(name)?;
        self.status(domain.statuses, Status::ClientDeleteProhibited);
        if domain.pending_transfer().is_some() {
            self.found.push(OverrideKind::Status.with("pendingTransfer"));
        }

        // Outside the add grace period, the redemption period usually outlasts that delay.
        let tld = tld::for_domain(self.db, &name)?;
        let kept_days = tld.policy.redemption_days.saturating_add(tld.policy.pending_delete_days);
        let is_free_sooner = domain.is_new(&tld, self.at) || kept_days < domain::HELD_RELEASE_DAYS;
        if is_free_sooner && domain.held_release_time(self.db, &tld.policy, self.at)?.is_some() {
            self.found.push(OverrideKind::HeldRelease.into());
        }
        Ok(())
    }

    fn move_domain(&mut self, name: &str) -> Result<(), RuleError> {
        let (name, domain) = self.domain(name)?;
        let tld = tld::for_domain(self.db, &name)?;
        for status in domain.status_names(&tld.policy, self.at, false) {
            if status.ends_with("TransferProhibited") || status.starts_with("pending") {
                self.found.push(OverrideKind::Status.with(status));
            }
        }
        Ok(())
    }

    fn update_host(&mut self, update: &HostUpdate) -> Result<(), RuleError> {
        if update.new_name.is_none() && update.add.addresses.is_empty() && update.rem.addresses.is_empty() {
            return Ok(());
        }
        let name = CommandField::Object.parse_name(&update.name)?;
        let Some((id, host)) = host::by_name(self.db, &name)? else { return Ok(()) };
        let sponsor = match &host.superordinate {
            Some(parent) => self.domain(parent.as_str())?.1.sponsor,
            None => host.sponsor,
        };

        self.status(host.statuses, Status::ClientUpdateProhibited);
        self.cover(id.0, Some(sponsor))
    }

    fn delete_host(&mut self, name: &str) -> Result<(), RuleError> {
        if let Some((_, host)) = host::by_name(self.db, &CommandField::Object.parse_name(name)?)? {
            self.status(host.statuses, Status::ClientDeleteProhibited);
        }
        Ok(())
    }

    fn update_contact(&mut self, update: &ContactUpdate) -> Result<(), RuleError> {
        if update.data.is_none() && update.authinfo.is_none() {
            return Ok(());
        }
        let Some((id, old)) = contact::by_handle(self.db, &update.handle)? else { return Ok(()) };
        self.status(old.statuses, Status::ClientUpdateProhibited);
        self.cover(id.0, None)?;

        let Some(data) = &update.data else { return Ok(()) };
        match contact::ensure_same_if_approved(self.db, id, &old, data) {
            Err(RuleError::Refused(_)) => self.found.push(OverrideKind::ApprovedRegistrant.into()),
            other => other?,
        }
        Ok(())
    }

    fn delete_contact(&mut self, handle: &str) -> Result<(), RuleError> {
        let Some((_, old)) = contact::by_handle(self.db, handle)? else { return Ok(()) };
        self.status(old.statuses, Status::ClientDeleteProhibited);
        if old.pending_transfer().is_some() {
            self.found.push(OverrideKind::Status.with("pendingTransfer"));
        }
        Ok(())
    }

    fn domain(&self, text: &str) -> Result<(DomainName, Domain), RuleError> {
        let name = CommandField::Object.parse_name(text)?;
        let missing = || Refusal::NotFound { about: CommandField::Object, object: text.to_owned() };
        let domain = domain::by_name(self.db, &name)?.ok_or_else(missing)?;
        Ok((name, domain))
    }

    fn status(&mut self, statuses: Statuses, prohibition: Status) {
        if statuses.has(prohibition) {
            self.found.push(OverrideKind::Status.with(prohibition.as_str()));
        }
    }

    /// The lock of a domain also covers its hosts and contacts.
    fn cover(&mut self, id: u64, host_sponsor: Option<RegistrarId>) -> Result<(), RuleError> {
        let covered = restriction::with_cover(self.db, id, host_sponsor, Statuses::default())?;
        self.status(covered, Status::ServerUpdateProhibited);
        Ok(())
    }

    fn purchase(&mut self, sponsor: RegistrarId) -> Result<(), RuleError> {
        if registrar::is_suspended(self.db, sponsor)? {
            self.found.push(OverrideKind::Suspension.with(&registrar::handle_of(self.db, sponsor)?));
        }
        Ok(())
    }
}

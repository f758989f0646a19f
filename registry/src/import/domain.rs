//! Domains from another registry, in whatever state they are.

use super::{
    DomainOrigin, Provenance,
    batch::invalid,
    expired_stage,
    provenance::ResolvedProvenance,
    reserved_name::{end_omission, priced_class},
    resolver::{ASSUMED_ID, Resolver},
};
use crate::{
    ContactId, DAY_MS, DomainId, Feature, RegistrarId,
    contact::{self, ContactRole},
    domain::{self, DeletedBy, Domain, DomainStage, GracePeriod, NameServers, SecDns, write},
    engine::{
        event::{BillableService, EventKey},
        feature_level,
        refusal::{CommandField, Refusal, RuleError},
        rule::RuleContext,
        tables::{CONTACT_HANDLE, DOMAIN},
    },
    host, idn, registrar,
    tld::{
        self, AtExpiry, CONTACTS_MAX, DnssecInterface, HOSTS_MAX, HostModel, NameLocation, Tld, YEARS_MAX,
    },
    types::{
        authinfo::NewAuthInfo,
        dnssec::Ds,
        domain_name::{self, DomainName, LabelForm},
        epp_status::Status,
        time::Timestamp,
        transfer::TransferStatus,
    },
};
use serde::{Deserialize, Serialize};
use std::{borrow::Cow, sync::Arc};
use storage::Read;

const STATUSES: [Status; 10] = [
    Status::ClientDeleteProhibited,
    Status::ClientHold,
    Status::ClientRenewProhibited,
    Status::ClientTransferProhibited,
    Status::ClientUpdateProhibited,
    Status::ServerDeleteProhibited,
    Status::ServerHold,
    Status::ServerRenewProhibited,
    Status::ServerTransferProhibited,
    Status::ServerUpdateProhibited,
];

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ImportedDomain {
    pub name: String,
    pub provenance: Provenance,
    pub expiry: Timestamp,
    pub registrant: Option<String>,
    pub contacts: Vec<(ContactRole, String)>,
    pub name_servers: NameServers,
    pub secdns: SecDns,
    /// Whether it is deleted, for registries that say no more than `pendingDelete`.
    pub is_deleted: bool,
    pub rgp: Vec<ImportedRgpStatus>,
    /// The price class in which it was bought; `None`: that of its name.
    pub class: Option<String>,
    pub authinfo: NewAuthInfo,
    /// The tag of its IDN table. If that table does not allow it here, it gets the first one that does.
    #[serde(with = "storage::Since::<3>")]
    pub idn_table: Option<String>,
    /// Whether its dates keep it out of the zone; `None`: the files don't say. It counts only after the expiry.
    #[serde(with = "storage::Since::<7>")]
    pub is_on_hold: Option<bool>,
}

/// A period of RFC 3915. If its end is unknown, that of a grace period follows from the object's dates and the TLD's
/// policy, and a stage of deletion begins again. The order is replicated: append only.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum ImportedRgpStatus {
    /// Years that a delete takes back. Nothing is refunded with them, since nothing was paid here.
    Grace {
        service: BillableService,
        until: Option<Timestamp>,
        years: Option<u8>,
    },
    Redemption {
        until: Option<Timestamp>,
    },
    PendingRestore {
        until: Option<Timestamp>,
    },
    PendingDelete {
        until: Option<Timestamp>,
    },
}

/// The registrant, and the other contacts with their roles.
type Contacts = (Option<ContactId>, Vec<(ContactRole, ContactId)>);

impl ImportedDomain {
    pub(super) fn import(
        &self,
        ctx: &mut RuleContext<'_>,
        resolver: &mut Resolver<'_>,
    ) -> Result<(), RuleError> {
        let (name, tld) = parse_registrable(ctx, resolver, &self.name)?;
        let mut resolved = resolver.resolve(ctx, &self.provenance, &STATUSES)?;
        if self.provenance.created.is_none() && Feature::ImportKeepsExpiredStages.is_on(ctx)? {
            // A placeholder such as 1970-01-01 would be renewed, and charged, for each year since.
            if self.expiry < ctx.at.minus_years(YEARS_MAX) {
                let reason = format!(
                    "{} is over {YEARS_MAX} years ago: correct it, or add the creation date",
                    self.expiry
                );
                return Err(invalid("expiry", reason));
            }
            resolved.created = ctx.at.min(self.expiry);
        }

        if let Some(old) = ctx.get(&DOMAIN, &name)? {
            // The same domain is accepted again, so that an interrupted import can be repeated.
            let is_same =
                resolved.roid.is_some() && old.roid == resolved.roid && old.created == resolved.created;
            return if is_same { Ok(()) } else { Err(Refusal::Exists { object: name.to_string() }.into()) };
        }

        if self.expiry < resolved.created {
            return Err(invalid("expiry", format!("{} is before its creation", self.expiry)));
        }

        let (registrant, contacts) = self.contacts(ctx, resolver, &tld, resolved.sponsor)?;
        let mut transfer = resolved.transfer;
        if let Some(pending) = transfer.as_mut().filter(|it| it.status == TransferStatus::Pending) {
            let to = self
                .provenance
                .transfer
                .as_ref()
                .and_then(|provenance| provenance.expiry)
                .unwrap_or(self.expiry);
            pending.years = years_between(self.expiry, to);
            pending.unanswered = domain::unanswered_status(&tld.policy);
        }

        let class = self.class(ctx, &tld, &name, resolved.sponsor)?;
        let validity =
            registrar::authinfo_validity(ctx, resolved.sponsor, tld.policy.authinfo_until(ctx.at))?;
        let mut new = Domain {
            id: DomainId::NONE,
            sponsor: resolved.sponsor,
            creator: resolved.creator,
            created: resolved.created,
            updater: resolved.updater,
            updated: resolved.updated,
            expiry: self.expiry,
            registrant,
            contacts,
            hosts: Vec::new(),
            attributes: Vec::new(),
            statuses: resolved.statuses,
            ds: Vec::new(),
            keys: Vec::new(),
            stage: self.stage(&tld, &resolved, ctx.at, feature_level::current(ctx)?),
            graces: self.graces(&tld, &resolved, ctx),
            transfer,
            transferred: resolved.transferred,
            class,
            transfer_quote: None,
            safeguards: Default::default(),
            verification: None,
            roid: resolved.roid.clone(),
            authinfo: self.authinfo.stored_unchecked(validity),
            row: ctx.row,
        };

        self.keep_deadlines(ctx, &tld, &mut new)?;

        let servers = known_servers(ctx, resolver, &tld, &self.name_servers)?;
        new.add_imported_name_servers(ctx, &name, &tld.policy, &servers)?;

        // Outdated DS records would be refused as new ones, so they are added after the validation.
        let (old, secdns) = self.split_outdated_ds(&tld);
        new.change_dnssec(ctx, &name, tld.policy.dnssec, &SecDns::default(), &secdns)?;
        new.ds.extend(old);

        // The ROID and the id are taken last: the batch goes on after a refused item, without undoing its writes.
        resolved.reserve_roid(ctx);
        new.id = DomainId(ctx.next_id());
        if resolver.is_dry_run {
            domain::write_for_import_dry_run(ctx, &name, &mut new)?;
        } else {
            write(ctx, &name, None, Some(&mut new))?;
        }
        end_omission(ctx, &tld, name.label())?;
        if let Some(table) = &self.idn_table {
            idn::sync_label(ctx, tld.id, name.label(), Some(table))?;
        }
        Ok(())
    }

    /// Makes up for the deadlines that no format carries.
    fn keep_deadlines(&self, ctx: &RuleContext<'_>, tld: &Tld, new: &mut Domain) -> Result<(), RuleError> {
        if !Feature::ImportKeepsExpiredStages.is_on(ctx)? {
            return Ok(());
        }

        let policy = &tld.policy;
        match new.stage {
            DomainStage::Redemption { until, .. } => {
                // The period may have been shorter when it began, but a delete is also an update.
                let begin = until.plus_ms(-i64::from(policy.redemption_days) * DAY_MS).min(ctx.at);
                let deleted = begin.max(new.updated.unwrap_or(begin));
                new.safeguards.earliest_release = new.held_release_time(ctx, policy, deleted)?;
            }
            DomainStage::PendingRestore { .. } => {
                new.safeguards.earliest_release = new.held_release_time(ctx, policy, ctx.at)?;
            }
            _ if new.expiry <= ctx.at && !new.stage.is_deleted() => {
                new.stage = expired_stage::of(new, self.is_on_hold, tld, ctx.at);
            }
            _ => {}
        }
        Ok(())
    }

    /// Without a price for its renewal, the name could neither be renewed nor expire.
    fn class(
        &self,
        ctx: &RuleContext<'_>,
        tld: &Tld,
        name: &DomainName,
        sponsor: RegistrarId,
    ) -> Result<Option<Box<str>>, RuleError> {
        let class = match &self.class {
            Some(class) => priced_class(tld, class)?,
            None => tld::label_entry(ctx, tld, name)?.and_then(|mark| mark.class),
        };
        if let Some(class) = &class
            && let Some(currency) = tld.policy.unpriced_currency(ctx, class, sponsor)?
        {
            let reason = format!("{class} has no renewal price in {currency}, in which the registrar pays");
            return Err(invalid("price_class", reason));
        }
        Ok(class)
    }

    /// Contacts may belong to another registrar, and some may be missing: that was so before.
    fn contacts(
        &self,
        ctx: &RuleContext<'_>,
        resolver: &Resolver<'_>,
        tld: &Tld,
        sponsor: RegistrarId,
    ) -> Result<Contacts, RuleError> {
        let find = |about: CommandField, handle: &String| {
            let missing = || Refusal::NotFound { about, object: handle.clone() };
            // its id is enough
            let found = ctx.get(&CONTACT_HANDLE, &contact::fold_handle(handle))?;
            Ok::<_, RuleError>(
                found.or(resolver.is_dry_run.then_some(ContactId(ASSUMED_ID))).ok_or_else(missing)?,
            )
        };

        if tld.policy.required_contacts(ctx, sponsor)?.is_none() {
            return match (&self.registrant, self.contacts.first()) {
                (Some(handle), _) => Err(Refusal::RegistrantForbidden { handle: handle.clone() }.into()),
                (None, Some((_, handle))) => {
                    Err(Refusal::ContactsForbidden { handle: handle.clone() }.into())
                }
                (None, None) => Ok((None, Vec::new())),
            };
        }

        let registrant =
            self.registrant.as_ref().map(|handle| find(CommandField::Registrant, handle)).transpose()?;
        let mut contacts = Vec::new();
        for (role, handle) in &self.contacts {
            let item = (*role, find(CommandField::Contact, handle)?);

            // In a dry run, all missing contacts share one ID, so equal IDs don't prove a repeat.
            if contacts.contains(&item) && item.1 != ContactId(ASSUMED_ID) {
                return Err(Refusal::ContactRepeated { role: *role, handle: handle.clone() }.into());
            }
            contacts.push(item);
            if contacts.iter().filter(|(resolved, _)| resolved == role).count() > CONTACTS_MAX.into() {
                return Err(Refusal::TooManyContacts { handle: handle.clone(), max: CONTACTS_MAX }.into());
            }
        }

        Ok((registrant, contacts))
    }

    /// Separates DS records that nobody could send any more, although they still protect a name. They stay until the
    /// registrar replaces them.
    fn split_outdated_ds(&self, tld: &Tld) -> (Vec<Ds>, SecDns) {
        let mut rest = self.secdns.clone();
        if tld.policy.dnssec != DnssecInterface::Ds {
            return (Vec::new(), rest);
        }
        let (old, current) = rest.ds.into_iter().partition(Ds::is_deprecated);
        rest.ds = current;
        (old, rest)
    }

    fn stage(&self, tld: &Tld, resolved: &ResolvedProvenance, at: Timestamp, level: u8) -> DomainStage {
        let policy = &tld.policy;
        let deleted_by =
            if Feature::CctldRules.is_on_at(level) { DeletedBy::Unknown } else { DeletedBy::Scheduler };
        let end = |until: Option<Timestamp>, days: u16| {
            // The last update may be long before the delete, so from level 3 on the period begins again.
            let since =
                resolved.updated.filter(|_| !Feature::ImportRestartsPeriods.is_on_at(level)).unwrap_or(at);
            until.unwrap_or_else(|| since.plus_ms(i64::from(days) * DAY_MS))
        };
        let release = policy.drop_hour.round_up(end(None, policy.pending_delete_days));

        for rgp in &self.rgp {
            return match *rgp {
                ImportedRgpStatus::Grace { .. } => continue,
                ImportedRgpStatus::Redemption { until } => {
                    DomainStage::Redemption { until: end(until, policy.redemption_days), deleted_by }
                }
                ImportedRgpStatus::PendingRestore { until } => {
                    DomainStage::PendingRestore { until: end(until, policy.restore_report_days), deleted_by }
                }
                ImportedRgpStatus::PendingDelete { until } => {
                    DomainStage::PendingDelete { until: until.unwrap_or(release), deleted_by }
                }
            };
        }

        if self.is_deleted && Feature::ImportRestartsPeriods.is_on_at(level) && policy.redemption_days > 0 {
            return DomainStage::Redemption { until: end(None, policy.redemption_days), deleted_by };
        }
        if self.is_deleted {
            return DomainStage::PendingDelete { until: release, deleted_by };
        }

        let leaves_zone = self.expiry.plus_days(policy.expired_zone_days);
        if self.expiry <= at && at < leaves_zone {
            return DomainStage::Expired { until: leaves_zone };
        }
        if self.expiry <= at && policy.at_expiry == AtExpiry::Hold && policy.expired_hold_days > 0 {
            // nobody needs a message that it expired: that was some time ago
            let until = leaves_zone.plus_ms(i64::from(policy.expired_hold_days) * DAY_MS);
            // The old registry has not deleted it, so its hold isn't over.
            let until =
                Some(until).filter(|until| !Feature::ImportRestartsPeriods.is_on_at(level) || *until > at);
            return DomainStage::OnHold { until: end(until, policy.expired_hold_days) };
        }

        DomainStage::Active
    }

    /// The open grace periods, oldest first. Each takes back the last years before those of later ones.
    fn graces(&self, tld: &Tld, resolved: &ResolvedProvenance, ctx: &RuleContext<'_>) -> Vec<GracePeriod> {
        let policy = &tld.policy;
        let charge = EventKey { row: ctx.row, n: u16::MAX };
        let mut after = self.expiry;
        let mut graces = Vec::new();

        for rgp in self.rgp.iter().rev() {
            let ImportedRgpStatus::Grace { service, until, years } = *rgp else { continue };
            let last = resolved.updated.unwrap_or(resolved.created);
            let (since, days) = match service {
                BillableService::Create => (resolved.created, policy.add_grace_days),
                BillableService::AutoRenew => (after.minus_years(1), policy.auto_renew_grace_days),
                BillableService::Transfer => {
                    (resolved.transferred.unwrap_or(last), policy.transfer_grace_days)
                }
                BillableService::Renew | BillableService::Restore => (last, policy.renew_grace_days),
            };
            let until = until.unwrap_or_else(|| since.plus_ms(i64::from(days) * DAY_MS));

            let (before, years) = match service {
                BillableService::Create => {
                    (resolved.created, years.unwrap_or_else(|| years_between(resolved.created, after)))
                }
                _ => (after.minus_years(years.unwrap_or(1)), years.unwrap_or(1)),
            };
            graces.push(GracePeriod { service, until, years, before, after, charge, refundable: None });
            after = before;
        }

        graces.reverse();
        graces
    }
}

/// In a dry run, name servers that don't exist yet are left out.
fn known_servers<'s>(
    ctx: &RuleContext<'_>,
    resolver: &Resolver<'_>,
    tld: &Tld,
    imported: &'s NameServers,
) -> Result<Cow<'s, NameServers>, RuleError> {
    let NameServers::Objects(hosts) = imported else { return Ok(Cow::Borrowed(imported)) };
    if !resolver.is_dry_run || tld.policy.hosts != HostModel::Objects {
        return Ok(Cow::Borrowed(imported));
    }
    if let Some(host) = hosts.get(usize::from(HOSTS_MAX)) {
        let about = CommandField::NameServer;
        let host = host.clone();
        return Err(Refusal::TooManyHosts { about, host, max: HOSTS_MAX }.into());
    }
    let mut resolved = Vec::new();
    for host in hosts {
        let name: DomainName = CommandField::NameServer.parse_name(host)?;
        if host::by_name(ctx, &name)?.is_some() {
            resolved.push(host.clone());
        }
    }
    Ok(Cow::Owned(NameServers::Objects(resolved)))
}

/// Whole years from one instant to the other, rounded up.
fn years_between(from: Timestamp, to: Timestamp) -> u8 {
    (0..YEARS_MAX).find(|years| from.plus_years(*years) >= to).unwrap_or(YEARS_MAX)
}

/// A name that can be in one of the import's TLDs. Internationalized names stay, whatever its tables say.
fn parse_registrable(
    ctx: &RuleContext<'_>,
    resolver: &Resolver<'_>,
    text: &str,
) -> Result<(DomainName, Arc<Tld>), RuleError> {
    let name: DomainName = CommandField::Object.parse_name(text)?;
    let (tld_name, tld) = match tld::locate(ctx, &name)? {
        NameLocation::Registrable { tld_name, tld, .. } => (tld_name, tld),
        NameLocation::Foreign => return Err(Refusal::NotServed { name: name.to_string() }.into()),
        NameLocation::Tld { .. } | NameLocation::Below { .. } => {
            return Err(Refusal::NotRegistrable { name: name.to_string() }.into());
        }
    };
    resolver.ensure_covers(&tld_name)?;
    match domain_name::label_form(name.label()) {
        LabelForm::Plain | LabelForm::ALabel => Ok((name, tld)),
        LabelForm::ReservedLdh => Err(Refusal::ReservedHyphens { name: name.to_string() }.into()),
        LabelForm::FakeALabel => Err(Refusal::FakeALabel { name: name.to_string() }.into()),
    }
}

/// Adds the name servers of a domain that was imported without them. Changes made here since then stay.
pub(super) fn import_name_servers(
    ctx: &mut RuleContext<'_>,
    resolver: &Resolver<'_>,
    text: &str,
    origin: &DomainOrigin,
    hosts: &[String],
) -> Result<(), RuleError> {
    let (name, tld) = parse_registrable(ctx, resolver, text)?;
    let missing = || Refusal::NotFound { about: CommandField::Object, object: name.to_string() };
    let old = ctx.get(&DOMAIN, &name)?.ok_or_else(missing)?;
    resolver.ensure_same_domain(&name, &old, origin)?;
    let is_waiting = old.hosts.is_empty() && (resolver.created(&old) || old.updated == origin.updated);
    if !is_waiting {
        return Ok(());
    }
    let mut new = old.clone();
    new.add_imported_name_servers(ctx, &name, &tld.policy, &NameServers::Objects(hosts.to_vec()))?;
    if new.hosts != old.hosts {
        write(ctx, &name, Some(&old), Some(&mut new))?;
    }
    Ok(())
}

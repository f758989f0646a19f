//! The former defaults that are unsafe. A raise of the feature level gives each setting that still has one the safe
//! value, unless staff keep it.

use super::UpgradeNote;
use crate::{
    DomainName, Feature, RuleError,
    auth::approval::{self, ApprovalSettings},
    engine::{
        feature_level,
        rule::RuleContext,
        scheduler,
        tables::{APPROVAL_SETTINGS, REPOSITORY},
    },
    repository::{self, FORMER_CONTACT_DAYS, RepositorySettings},
    tld::{self, DataModel, OUTAGE_PAUSE_HOURS, Policy},
};
use storage::{Read, StorageError};

/// Old logs are replayed, so the lines of a released level never change. Nothing that could throttle or lock out a
/// registrar belongs here.
const ALL: &[UnsafeDefault] = &[
    UnsafeDefault {
        key: "registrar_access",
        former: "false",
        safe: "true",
        risk: "One staff user alone can act as a registrar.",
        replaced_with: Feature::SafeDefaults,
        repair: Repair::Approval(|settings| settings.registrar_access = true),
    },
    UnsafeDefault {
        key: "former_contact_days",
        former: "0",
        safe: "90",
        risk: "No undo can bring back a contact that was overwritten or deleted.",
        replaced_with: Feature::SafeDefaults,
        repair: Repair::Repository(|settings| {
            if settings.retention.former_contact_days == 0 {
                settings.retention.former_contact_days = FORMER_CONTACT_DAYS;
            }
        }),
    },
    UnsafeDefault {
        key: "authinfo_reset",
        former: "false",
        safe: "true",
        risk: "A former registrant's authInfo can still transfer the domain.",
        replaced_with: Feature::SafeDefaults,
        repair: Repair::Policy(|policy| {
            if policy.data != DataModel::Minimum {
                policy.authinfo_reset = true;
            }
        }),
    },
    UnsafeDefault {
        key: "outage_pause_hours",
        former: "0",
        safe: "12",
        risk: "Domains can be purged or transferred in an outage, while no registrar can act.",
        replaced_with: Feature::SafeDefaults,
        repair: Repair::Policy(|policy| {
            if policy.outage_pause_hours == 0 {
                policy.outage_pause_hours = OUTAGE_PAUSE_HOURS;
            }
        }),
    },
];

#[derive(Debug)]
pub struct UnsafeDefault {
    pub key: &'static str,
    pub former: &'static str,
    pub safe: &'static str,
    /// What the former value allows, as a sentence.
    pub risk: &'static str,
    replaced_with: Feature,
    repair: Repair,
}

/// Sets the safe value. A value that it leaves as it is counts as safe.
#[derive(Clone, Copy, Debug)]
enum Repair {
    Approval(fn(&mut ApprovalSettings)),
    Repository(fn(&mut RepositorySettings)),
    Policy(fn(&mut Policy)),
}

/// A setting of the registry or of one TLD that has an unsafe former default.
#[derive(Debug)]
pub struct UnsafeSetting {
    pub default: &'static UnsafeDefault,
    pub tld: Option<DomainName>,
}

impl UnsafeSetting {
    /// Such as `registrar_access`, or `authinfo_reset:example`.
    pub fn name(&self) -> String {
        match &self.tld {
            Some(tld) => format!("{}:{tld}", self.default.key),
            None => self.default.key.to_owned(),
        }
    }

    pub fn is_kept(&self, db: &impl Read) -> Result<bool, StorageError> {
        Ok(UpgradeNote::Keep(&self.name()).find(db)?.is_some())
    }
}

impl UnsafeDefault {
    fn is_in(&self, policy: &Policy) -> bool {
        matches!(self.repair, Repair::Policy(repair) if repaired(policy, repair) != *policy)
    }
}

fn repaired<T: Clone>(value: &T, repair: fn(&mut T)) -> T {
    let mut repaired = value.clone();
    repair(&mut repaired);
    repaired
}

/// The unsafe former defaults that a policy has.
pub fn in_policy(policy: &Policy) -> impl Iterator<Item = &'static UnsafeDefault> {
    ALL.iter().filter(|default| default.is_in(policy))
}

/// The settings that a raise to `level` concerns, including those that staff keep.
pub fn pending(db: &impl Read, level: u8) -> Result<Vec<UnsafeSetting>, StorageError> {
    let mut found = Vec::new();
    // A new cluster raises its level before it has any settings.
    let Some(repository) = db.get(&REPOSITORY, &0)? else { return Ok(found) };

    let current = feature_level::current(db)?;
    for default in ALL {
        if default.replaced_with.is_on_at(current) || !default.replaced_with.is_on_at(level) {
            continue;
        }
        match default.repair {
            Repair::Approval(repair) => {
                let settings = approval::settings(db)?;
                if repaired(&settings, repair) != settings {
                    found.push(UnsafeSetting { default, tld: None });
                }
            }
            Repair::Repository(repair) => {
                if repaired(&repository.settings, repair) != repository.settings {
                    found.push(UnsafeSetting { default, tld: None });
                }
            }
            Repair::Policy(_) => {
                let affected = tld::all(db)?.into_iter().filter(|(_, tld)| default.is_in(&tld.policy));
                found.extend(affected.map(|(name, _)| UnsafeSetting { default, tld: Some(name) }));
            }
        }
    }
    Ok(found)
}

/// Replaces the [`pending`] values that nobody keeps.
pub(super) fn replace(ctx: &mut RuleContext<'_>, level: u8) -> Result<(), RuleError> {
    let mut settings = approval::settings(ctx)?;
    let mut policy_repairs = Vec::new();
    for setting in pending(ctx, level)? {
        if setting.is_kept(ctx)? {
            continue;
        }
        match setting.default.repair {
            Repair::Approval(repair) => repair(&mut settings),
            Repair::Repository(repair) => {
                let old = repository::load(ctx)?;
                let new = repaired(&old.settings, repair);
                repository::write_settings(ctx, old, new)?;
            }
            Repair::Policy(repair) => policy_repairs.extend(setting.tld.map(|name| (name, repair))),
        }
    }

    if settings != approval::settings(ctx)? {
        let old = ctx.get(&APPROVAL_SETTINGS, &0)?;
        ctx.set_row(&APPROVAL_SETTINGS, &0, old.as_ref(), Some(&settings))?;
    }

    // Each TLD is written once, so that the raise is one version in its history.
    for (name, old) in tld::all(ctx)? {
        let mut new = old.clone();
        for (_, repair) in policy_repairs.iter().filter(|(tld, _)| *tld == name) {
            repair(&mut new.policy);
        }
        if new.policy != old.policy {
            // Overdue tasks must still run under the old policy.
            scheduler::ensure_none_overdue(ctx)?;
            tld::write(ctx, &name, Some(&old), &mut new)?;
        }
    }
    Ok(())
}

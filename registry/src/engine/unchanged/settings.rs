//! Compares commands with TLDs, zones and the registry's other settings.

use super::RepeatCheck;
use crate::{
    Command, CommandField, DomainName, Reply, RuleError,
    crypto::{recovery_key, sealed_values},
    duties::{self, DestinationSet},
    engine::tables::{ACCEPTED_FINDING, DESTINATION, MAINTENANCE, PROVIDER},
    notices::MaintenanceSet,
    tld::{self, Tld, TldPause},
    zone::{self, ProviderSet, ZoneDecide, ZoneDecision, soa_serial},
};
use storage::Read;

impl RepeatCheck<'_> {
    pub(super) fn has_setting(&self, command: &Command) -> Result<bool, RuleError> {
        Ok(match command {
            Command::TldCreate(it) => self
                .tld(&it.name)?
                .is_some_and(|tld| tld.roid_suffix == it.roid_suffix && tld.policy == it.policy),
            Command::PolicySet(it) => self.tld(&it.tld)?.is_some_and(|tld| tld.policy == it.policy),
            Command::TldPause(pause) => self.is_paused(pause)?,
            Command::UnreserveLabel(it) => {
                let name = CommandField::Object.parse_name(&format!("{}.{}", it.label, it.tld))?;
                // A name that is off the market for another reason gets the rule's refusal.
                let reservation = tld::missing_reservation(self.view, &name, String::new())?;
                reservation.is_some_and(|missing| missing.tld.eq_ignore_ascii_case(&it.tld))
            }
            Command::ZoneDecide(decide) => self.has_decision(decide)?,
            Command::ProviderSet(set) => self.has_provider(set)?,
            Command::DestinationSet(set) => self.has_destination(set)?,
            Command::DestinationRemove(it) => {
                self.tld(it.tld.as_str())?.is_some()
                    && duties::destination(self.view, &it.tld, it.channel)?.is_none()
            }
            Command::FindingAccept(it) => self
                .view
                .get(&ACCEPTED_FINDING, &it.id)?
                .is_some_and(|stored| Some(stored.seen) == it.seen && stored.by.reason() == self.by.reason()),
            Command::RecoveryKeySet(it) => recovery_key::current(self.view)? == Some(it.key),
            _ => false,
        })
    }

    pub(super) fn announced_maintenance(&self, set: &MaintenanceSet) -> Result<Option<Reply>, RuleError> {
        for row in self.view.range(&MAINTENANCE, ..) {
            let (id, stored) = row?;
            if set.id.is_none_or(|own| own == id) && stored.item.plan == set.plan {
                return Ok(Some(Reply::Announced { id }));
            }
        }
        Ok(None)
    }

    fn tld(&self, name: &str) -> Result<Option<Tld>, RuleError> {
        Ok(tld::by_name(self.view, &CommandField::Object.parse_name(name)?)?)
    }

    fn is_paused(&self, pause: &TldPause) -> Result<bool, RuleError> {
        for name in pause.inner.iter().map(DomainName::as_str).chain([pause.name.as_str()]) {
            let until = self.tld(name)?.and_then(|tld| tld.pause).map(|stored| stored.until);
            if until != Some(pause.until) {
                return Ok(false);
            }
        }
        Ok(self.at < pause.until)
    }

    fn has_decision(&self, decide: &ZoneDecide) -> Result<bool, RuleError> {
        let name = CommandField::Object.parse_name(&decide.zone)?;
        let Some(zone) = zone::by_name(self.view, &name)? else { return Ok(false) };
        Ok(match decide.decision {
            ZoneDecision::Freeze => zone.frozen,
            ZoneDecision::Unfreeze => !zone.frozen,
            ZoneDecision::RaiseSerial(min) => {
                zone.serial.is_some_and(|serial| soa_serial::is_later(serial, min))
            }
            ZoneDecision::Approve | ZoneDecision::Discard | ZoneDecision::Release(_) => false,
        })
    }

    /// For a command that adds a provider. Secrets are not compared, so one with its own key is no repeat: it may be meant
    /// to replace a secret that has leaked.
    fn has_provider(&self, set: &ProviderSet) -> Result<bool, RuleError> {
        let Some(stored) = self.view.get(&PROVIDER, &set.name)? else { return Ok(false) };
        Ok(set.secret.is_some()
            && stored.secondaries == set.secondaries
            && set.own_key.is_none()
            && stored.own_key.is_none()
            && stored.zones == set.zones.clone().unwrap_or_default())
    }

    /// Credentials are compared as they are sealed, so only those are equal that the request has left out.
    fn has_destination(&self, set: &DestinationSet) -> Result<bool, RuleError> {
        let stored = self.view.get(&DESTINATION, &(set.tld.clone(), set.channel))?;
        let credentials = sealed_values::get(self.view, &duties::credentials_key(&set.tld, set.channel))?;
        Ok(stored.is_some_and(|it| it.endpoint == set.endpoint)
            && credentials.as_ref() == Some(&set.credentials))
    }
}

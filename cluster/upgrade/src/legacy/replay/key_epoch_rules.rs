//! The old rules for key epochs.

use super::{Applied, ReplayContext, RuleError, ensure};
use crate::legacy::{
    command_formats::Reseal,
    table_formats::{AuthInfo, CONTACT, Contact, DOMAIN, Domain, REGISTRAR, Registrar, Reply},
};
use registry::{
    ContactId, DomainName, Timestamp,
    crypto::{
        keys,
        keys::{EpochStage, KeyEpoch, KeyFingerprint},
    },
    engine::tables::KEY_EPOCH,
};
use storage::Read;

impl ReplayContext<'_> {
    pub(super) fn accept_epoch(&self, epoch: u32) -> Result<(), RuleError> {
        let Some(known) = self.tx.get(&KEY_EPOCH, &epoch)? else { return Ok(()) };
        if known.is_over(self.at) || !known.is_needed() && keys::current(&*self.tx)?.is_some() {
            return Err(RuleError::Superseded);
        }
        Ok(())
    }

    pub(super) fn propose_key(&mut self, epoch: u32, fingerprint: KeyFingerprint) -> Applied {
        ensure(epoch == keys::next(&*self.tx)?)?;
        self.put(&KEY_EPOCH, &epoch, &KeyEpoch { fingerprint, stage: EpochStage::Proposed })
    }

    pub(super) fn activate_key(&mut self, epoch: u32, fingerprint: KeyFingerprint) -> Applied {
        ensure(self.get(&KEY_EPOCH, &epoch)? == KeyEpoch { fingerprint, stage: EpochStage::Proposed })?;
        self.put(&KEY_EPOCH, &epoch, &KeyEpoch { fingerprint, stage: EpochStage::Active { since: self.at } })
    }

    pub(super) fn reseal(&mut self, reseal: &Reseal) -> Applied {
        if keys::current(&*self.tx)? != Some(reseal.epoch) {
            return Err(RuleError::Superseded);
        }
        for (id, revision, sealed) in &reseal.contacts {
            if let Some(old) = self.tx.get(&CONTACT, id)?.filter(|old| old.revision == *revision) {
                self.put(&CONTACT, id, &Contact { sealed: sealed.clone(), ..old })?;
            }
        }
        for (id, before, sealed) in &reseal.passwords {
            if let Some(old) = self.tx.get(&REGISTRAR, id)?.filter(|old| old.password == *before) {
                self.put(&REGISTRAR, id, &Registrar { password: sealed.clone(), ..old })?;
            }
        }
        Ok(Reply::Ok)
    }

    pub(super) fn announce_retirement(&mut self, epoch: u32, at: Timestamp) -> Applied {
        let old = self.get(&KEY_EPOCH, &epoch)?;
        ensure(at > self.at && !old.is_over(self.at) && keys::current(&*self.tx)? != Some(epoch))?;
        let (since, announced) = match old.stage {
            EpochStage::Active { since } => (since, "none".to_owned()),
            EpochStage::Retiring { since, at } => (since, at.to_string()),
            EpochStage::Proposed | EpochStage::Retired { .. } => return Err(RuleError::Conflict),
        };
        self.changed("announced end", announced);
        self.put(&KEY_EPOCH, &epoch, &KeyEpoch { stage: EpochStage::Retiring { since, at }, ..old })
    }

    pub(super) fn unset_authinfo(
        &mut self,
        epoch: u32,
        domains: &[DomainName],
        contacts: &[ContactId],
    ) -> Applied {
        ensure(self.get(&KEY_EPOCH, &epoch)?.is_over(self.at))?;
        let is_of_epoch =
            |authinfo: Option<AuthInfo>| authinfo.is_some_and(|authinfo| authinfo.epoch == epoch);
        let was = format!("of epoch {epoch}");
        for name in domains {
            if let Some(old) = self.tx.get(&DOMAIN, name)?.filter(|old| is_of_epoch(old.authinfo)) {
                self.changed(&format!("authInfo of {name}"), &was);
                self.put(&DOMAIN, name, &Domain { authinfo: None, ..old })?;
            }
        }
        for id in contacts {
            if let Some(old) = self.tx.get(&CONTACT, id)?.filter(|old| is_of_epoch(old.authinfo)) {
                self.changed(&format!("authInfo of contact {}", old.handle), &was);
                self.put(&CONTACT, id, &Contact { authinfo: None, ..old })?;
            }
        }
        Ok(Reply::Ok)
    }

    pub(super) fn retire_key(&mut self, epoch: u32) -> Applied {
        let old = self.get(&KEY_EPOCH, &epoch)?;
        ensure(old.is_over(self.at))?;
        self.put(&KEY_EPOCH, &epoch, &KeyEpoch { stage: EpochStage::Retired { at: self.at }, ..old })
    }
}

//! Gives a new registry the recovery key and the write budget of its bootstrap manifest, and the public settings
//! of its first leader's file.

use super::{JobError, Jobs};
use config::BootstrapManifest;
use registry::{
    Command,
    crypto::recovery_key::{self, RecoveryKey, RecoveryKeySet},
    registrar::WriteBudget,
    repository::{
        self, SettingsSet,
        public_settings::{self, PublicSettings},
    },
};

impl Jobs {
    /// The next leader can repeat this, if the first one dies in between.
    pub(super) async fn apply_first_settings(&self, manifest: &BootstrapManifest) -> Result<(), JobError> {
        let lacks_recovery_key = recovery_key::is_missing(&self.cluster.store().view())?;
        if lacks_recovery_key && let Some(key) = manifest.recovery_key.as_deref().and_then(RecoveryKey::parse)
        {
            self.execute(Command::RecoveryKeySet(RecoveryKeySet::first(key))).await?;
        }

        let old =
            repository::load(&self.cluster.store().view()).map_err(|_| JobError::NoRepository)?.settings;
        let mut settings = old.clone();
        if let Some(per_second) = manifest.repository.max_writes_per_second {
            settings.write_budget = WriteBudget::new(per_second, None);
        }
        settings.epp_wait_max_s = manifest.repository.max_wait_seconds.or(old.epp_wait_max_s);
        if settings != old {
            self.execute(Command::SettingsSet(Box::new(SettingsSet { settings }))).await?;
        }
        Ok(())
    }

    /// Happens once: in a new cluster, or after the raise to feature level 10.
    pub(super) async fn adopt_public_settings(&self, of_file: &PublicSettings) -> Result<(), JobError> {
        let adoption = public_settings::adoption(&self.cluster.store().view(), of_file.clone())?;
        if let Some(command) = adoption {
            self.execute(command).await?;
        }
        Ok(())
    }
}

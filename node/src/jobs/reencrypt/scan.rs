//! Finds what a pass must change: contacts, passwords, reports, users' secrets and documents of disclosure requests
//! that are encrypted with an older epoch, and authInfo whose epoch has ended.

use registry::{
    ContactId, DisclosureId, DomainName, Timestamp,
    auth::{self, sign_in::SignIn},
    contact,
    crypto::{
        keys::{self, EpochStage},
        password_hash,
        seal::{Keys, SealError, Sealed},
        sealed_values::{self, SealedKey},
    },
    disclosure,
    engine::{
        journal,
        tables::{
            CONTACT, DISCLOSURE, DOMAIN, FORMER_CONTACT, REGISTRAR, RESTORE_REPORT, SEALED_VALUE, USER,
            USER_SIGN_IN,
        },
    },
    key_rotation::{
        Reseal, ResealedContact, ResealedDisclosure, ResealedPassword, ResealedProvider, ResealedReport,
        ResealedRequester, ResealedUser, ResealedValue,
    },
    privacy::former_data::VersionKey,
    registrar,
    types::authinfo::AuthInfo,
    zone,
};
use std::{collections::BTreeMap, ops::Bound};
use storage::{Read, StorageError, View};

/// Maximum objects in one command.
pub(super) const BATCH: usize = 200;
/// Maximum rows that are scanned for one batch.
const SCAN_ROWS_MAX: usize = 5_000;

/// What the passes must achieve.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct ReencryptGoal {
    pub(super) current: u32,
    /// From this state time on, no new data with an older epoch can appear.
    pub(super) stable_from: i64,
    /// Epochs whose announced end has passed. Their authInfo is removed, and then the epochs themselves.
    pub(super) expired: Vec<u32>,
}

impl ReencryptGoal {
    /// Returns `None` if every record uses the current epoch, or if there is no epoch yet.
    pub(super) fn from_view(view: &View) -> Result<Option<ReencryptGoal>, StorageError> {
        let now = Timestamp(view.header().state_time);
        let all = keys::all(view)?;
        let Some((current, since)) = all.iter().rev().find_map(|(number, epoch)| match epoch.stage {
            EpochStage::Active { since } => Some((*number, since)),
            EpochStage::Proposed | EpochStage::Retiring { .. } | EpochStage::Retired { .. } => None,
        }) else {
            return Ok(None);
        };
        let older = all.iter().filter(|(number, epoch)| *number != current && epoch.is_needed());
        let expired =
            older.clone().filter(|(_, epoch)| epoch.is_over(now)).map(|(number, _)| *number).collect();
        let stable_from = since.plus_ms(journal::EXPIRES_MS).0;
        Ok((older.count() > 0).then_some(ReencryptGoal { current, stable_from, expired }))
    }

    fn expired_epoch(&self, authinfo: Option<&AuthInfo>) -> Option<u32> {
        authinfo.map(|a| a.epoch).filter(|epoch| self.expired.contains(epoch))
    }
}

/// The position of a pass.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum ScanCursor {
    Contacts { after: Option<ContactId> },
    FormerContacts { after: Option<VersionKey> },
    Registrars,
    Users,
    Reports { after: Option<DomainName> },
    Values { after: Option<SealedKey> },
    Requests { after: Option<DisclosureId> },
    Domains { after: Option<DomainName> },
}

/// Domains and contacts, by epoch.
pub(super) type AuthInfoRemovals = BTreeMap<u32, (Vec<DomainName>, Vec<ContactId>)>;

/// Changes that are ready to be sent.
#[derive(Debug, Default)]
pub(super) struct Batch {
    pub(super) contacts: Vec<ResealedContact>,
    pub(super) passwords: Vec<ResealedPassword>,
    pub(super) reports: Vec<ResealedReport>,
    pub(super) users: Vec<ResealedUser>,
    pub(super) former_contacts: Vec<(VersionKey, Sealed)>,
    pub(super) sign_ins: Vec<(String, SignIn, SignIn)>,
    pub(super) providers: Vec<ResealedProvider>,
    pub(super) requests: Vec<ResealedDisclosure>,
    pub(super) requesters: Vec<ResealedRequester>,
    pub(super) values: Vec<ResealedValue>,
    /// Domains and contacts whose authInfo is removed, by epoch.
    pub(super) unset: AuthInfoRemovals,
    /// Records that can't be decrypted.
    pub(super) failures: usize,
    pub(super) next: Option<ScanCursor>,
}

impl Batch {
    pub(super) fn object_count(&self) -> usize {
        let unset: usize = self.unset.values().map(|(names, ids)| names.len() + ids.len()).sum();
        let others = self.reports.len() + self.users.len() + self.providers.len();
        let others = others + self.requests.len() + self.requesters.len();
        let others = others + self.values.len();
        let others = others + self.former_contacts.len() + self.sign_ins.len();
        self.contacts.len() + self.passwords.len() + others + unset
    }

    /// The command that seals, if there is anything to seal, and whose authInfo is removed.
    pub(super) fn into_commands(self, epoch: u32) -> (Option<Reseal>, AuthInfoRemovals) {
        let unset: usize = self.unset.values().map(|(names, ids)| names.len() + ids.len()).sum();
        let is_needed = self.object_count() > unset;

        let Batch {
            former_contacts,
            sign_ins,
            contacts,
            passwords,
            reports,
            users,
            providers,
            requests,
            requesters,
            values,
            ..
        } = self;
        let reseal = Reseal {
            epoch,
            former_contacts,
            sign_ins,
            contacts,
            passwords,
            reports,
            users,
            providers,
            requests,
            requesters,
            values,
        };

        (is_needed.then_some(reseal), self.unset)
    }

    fn record_failure(&mut self, what: &str, error: SealError) {
        tracing::error!(%error, "{what} can't be re-encrypted");
        self.failures += 1;
    }
}

/// Searches for objects to change, starting at `cursor`. Stops after [`BATCH`] objects or [`SCAN_ROWS_MAX`] rows.
pub(super) fn scan(
    view: &View,
    keys: &Keys,
    repository: &str,
    goal: &ReencryptGoal,
    cursor: ScanCursor,
) -> Result<Batch, StorageError> {
    let mut batch = Batch::default();
    match cursor {
        ScanCursor::Contacts { after } => {
            let start = after.map_or(Bound::Unbounded, Bound::Excluded);
            for (scanned, item) in view.range(&CONTACT, (start, Bound::Unbounded)).enumerate() {
                let (id, contact) = item?;
                if !contact.is_sealed_with(goal.current) {
                    match contact::reseal(keys, repository, &contact, random::bytes) {
                        Ok(parts) => batch.contacts.push(ResealedContact { id, row: contact.row, parts }),
                        Err(error) => batch.record_failure(&format!("contact {}", contact.handle), error),
                    }
                }
                if let Some(epoch) = goal.expired_epoch(contact.authinfo.as_ref()) {
                    batch.unset.entry(epoch).or_default().1.push(id);
                }

                if batch.object_count() >= BATCH || scanned + 1 >= SCAN_ROWS_MAX {
                    batch.next = Some(ScanCursor::Contacts { after: Some(id) });
                    return Ok(batch);
                }
            }

            batch.next = Some(ScanCursor::FormerContacts { after: None });
        }
        ScanCursor::FormerContacts { after } => {
            scan_former_contacts(view, keys, repository, goal, after, &mut batch)?;
        }
        ScanCursor::Registrars => scan_passwords(view, keys, repository, goal, &mut batch)?,
        ScanCursor::Users => scan_users(view, keys, repository, goal, &mut batch)?,
        ScanCursor::Reports { after } => scan_reports(view, keys, repository, goal, after, &mut batch)?,
        ScanCursor::Values { after } => scan_values(view, keys, repository, goal, after, &mut batch)?,
        ScanCursor::Requests { after } => scan_requests(view, keys, repository, goal, after, &mut batch)?,
        ScanCursor::Domains { after } => scan_domains(view, goal, after, &mut batch)?,
    }

    Ok(batch)
}

/// Comes after the contacts, because an update moves data from there to here.
fn scan_former_contacts(
    view: &View,
    keys: &Keys,
    repository: &str,
    goal: &ReencryptGoal,
    after: Option<VersionKey>,
    batch: &mut Batch,
) -> Result<(), StorageError> {
    let start = after.map_or(Bound::Unbounded, Bound::Excluded);
    for (scanned, item) in view.range(&FORMER_CONTACT, (start, Bound::Unbounded)).enumerate() {
        let (key, version) = item?;
        if version.sealed.epoch != goal.current {
            match version.reseal(keys.for_repository(repository), random::bytes()) {
                Ok(sealed) => batch.former_contacts.push((key, sealed)),
                Err(error) => batch.record_failure(&format!("a former version of {}", version.handle), error),
            }
        }
        if batch.object_count() >= BATCH || scanned + 1 >= SCAN_ROWS_MAX {
            batch.next = Some(ScanCursor::FormerContacts { after: Some(key) });
            return Ok(());
        }
    }
    batch.next = Some(ScanCursor::Registrars);
    Ok(())
}

/// There are few registrars, so whatever does not fit into the batch waits for the next pass.
fn scan_passwords(
    view: &View,
    keys: &Keys,
    repository: &str,
    goal: &ReencryptGoal,
    batch: &mut Batch,
) -> Result<(), StorageError> {
    for item in view.range(&REGISTRAR, ..) {
        let (id, found) = item?;
        if found.password.epoch == goal.current || batch.object_count() >= BATCH {
            continue;
        }
        let handle = registrar::fold_handle(&found.handle);
        match password_hash::reseal(keys, repository, &handle, random::bytes(), &found.password) {
            Ok(sealed) => {
                batch.passwords.push(ResealedPassword { registrar: id, old: found.password, sealed });
            }
            Err(error) => batch.record_failure(&format!("the password of {handle}"), error),
        }
    }
    batch.next = Some(ScanCursor::Users);
    Ok(())
}

/// As with registrars.
fn scan_users(
    view: &View,
    keys: &Keys,
    repository: &str,
    goal: &ReencryptGoal,
    batch: &mut Batch,
) -> Result<(), StorageError> {
    for item in view.range(&USER, ..) {
        let (name, found) = item?;
        let mut sealed = found.password.iter().chain(&found.totp_secret);
        if sealed.all(|sealed| sealed.epoch == goal.current) || batch.object_count() >= BATCH {
            continue;
        }
        match auth::reseal(keys, repository, &found, [random::bytes(), random::bytes()]) {
            Ok((password, code_secret)) => {
                batch.users.push(ResealedUser { name, row: found.row, password, totp_secret: code_secret });
            }
            Err(error) => batch.record_failure(&format!("the credentials of {name}"), error),
        }
    }

    for item in view.range(&USER_SIGN_IN, ..) {
        let (name, old) = item?;
        match old.reseal(keys.for_repository(repository), &name, goal.current, random::bytes) {
            Ok(Some(new)) if batch.object_count() < BATCH => batch.sign_ins.push((name, old, new)),
            Ok(_) => {}
            Err(error) => batch.record_failure(&format!("the e-mail address of {name}"), error),
        }
    }

    for (provider, found) in zone::providers(view)? {
        if found.secret.epoch == goal.current {
            continue;
        }
        match zone::reseal_secret(keys, repository, &provider, random::bytes(), &found.secret) {
            Ok(sealed) => batch.providers.push(ResealedProvider { provider, old: found.secret, sealed }),
            Err(error) => batch.record_failure(&format!("the key of provider {provider}"), error),
        }
    }

    batch.next = Some(ScanCursor::Reports { after: None });
    Ok(())
}

fn scan_reports(
    view: &View,
    keys: &Keys,
    repository: &str,
    goal: &ReencryptGoal,
    after: Option<DomainName>,
    batch: &mut Batch,
) -> Result<(), StorageError> {
    let start = after.map_or(Bound::Unbounded, Bound::Excluded);
    for (scanned, item) in view.range(&RESTORE_REPORT, (start, Bound::Unbounded)).enumerate() {
        let (domain, old) = item?;
        if old.epoch != goal.current {
            match registry::domain::reseal_report(keys, repository, &domain, random::bytes(), &old) {
                Ok(sealed) => batch.reports.push(ResealedReport { domain: domain.clone(), old, sealed }),
                Err(error) => batch.record_failure(&format!("the restore report of {domain}"), error),
            }
        }
        if batch.object_count() >= BATCH || scanned + 1 >= SCAN_ROWS_MAX {
            batch.next = Some(ScanCursor::Reports { after: Some(domain) });
            return Ok(());
        }
    }
    batch.next = Some(ScanCursor::Values { after: None });
    Ok(())
}

fn scan_values(
    view: &View,
    keys: &Keys,
    repository: &str,
    goal: &ReencryptGoal,
    after: Option<SealedKey>,
    batch: &mut Batch,
) -> Result<(), StorageError> {
    let start = after.map_or(Bound::Unbounded, Bound::Excluded);
    let mut bytes = 0;
    for (scanned, item) in view.range(&SEALED_VALUE, (start, Bound::Unbounded)).enumerate() {
        let (key, old) = item?;
        bytes += storage::codec::encode(&old).len();
        if old.epoch != goal.current {
            let plain =
                sealed_values::open(keys.for_repository(repository), &key, &old).map(zeroize::Zeroizing::new);
            match plain.and_then(|plain| {
                sealed_values::seal(keys.for_repository(repository), &key, random::bytes(), &plain)
            }) {
                Ok(sealed) => batch.values.push(ResealedValue { key: key.clone(), old, sealed }),
                Err(error) => batch.record_failure(&format!("{} {}", key.0, key.1), error),
            }
        }

        // Attachments are large, and the command carries each value twice.
        let is_large = bytes >= registry::cases::attachments::PART_BYTES && !batch.values.is_empty();
        if is_large || batch.object_count() >= BATCH || scanned + 1 >= SCAN_ROWS_MAX {
            batch.next = Some(ScanCursor::Values { after: Some(key) });
            return Ok(());
        }
    }

    batch.next = Some(ScanCursor::Requests { after: None });
    Ok(())
}

/// There are few accounts, so all of them come with the first batch.
fn scan_requests(
    view: &View,
    keys: &Keys,
    repository: &str,
    goal: &ReencryptGoal,
    after: Option<DisclosureId>,
    batch: &mut Batch,
) -> Result<(), StorageError> {
    let accounts = if after.is_none() { disclosure::list_accounts(view)? } else { Vec::new() };
    let older = accounts.into_iter().filter(|(_, account)| account.owner.epoch != goal.current);
    for (name, account) in older.take(BATCH / 2) {
        match disclosure::reseal_account(
            keys.for_repository(repository),
            &name,
            random::bytes(),
            &account.owner,
        ) {
            Ok(sealed) => batch.requesters.push(ResealedRequester { name, old: account.owner, sealed }),
            Err(error) => batch.record_failure(&format!("the owner of the account {name}"), error),
        }
    }

    let start = after.map_or(Bound::Unbounded, Bound::Excluded);
    for (scanned, item) in view.range(&DISCLOSURE, (start, Bound::Unbounded)).enumerate() {
        let (number, request) = item?;
        if !request.documents.is_sealed_with(goal.current) {
            match disclosure::reseal(keys.for_repository(repository), &request, random::bytes) {
                Ok(documents) => {
                    batch.requests.push(ResealedDisclosure { number, old: request.documents, documents });
                }
                Err(error) => batch.record_failure(&format!("the documents of request {number}"), error),
            }
        }

        if batch.object_count() >= BATCH || scanned + 1 >= SCAN_ROWS_MAX {
            batch.next = Some(ScanCursor::Requests { after: Some(number) });
            return Ok(());
        }
    }

    batch.next = (!goal.expired.is_empty()).then_some(ScanCursor::Domains { after: None });
    Ok(())
}

fn scan_domains(
    view: &View,
    goal: &ReencryptGoal,
    after: Option<DomainName>,
    batch: &mut Batch,
) -> Result<(), StorageError> {
    let start = after.map_or(Bound::Unbounded, Bound::Excluded);
    for (scanned, item) in view.range(&DOMAIN, (start, Bound::Unbounded)).enumerate() {
        let (name, domain) = item?;
        if let Some(epoch) = goal.expired_epoch(domain.authinfo.as_ref()) {
            batch.unset.entry(epoch).or_default().0.push(name.clone());
        }
        if batch.object_count() >= BATCH || scanned + 1 >= SCAN_ROWS_MAX {
            batch.next = Some(ScanCursor::Domains { after: Some(name) });
            break;
        }
    }
    Ok(())
}

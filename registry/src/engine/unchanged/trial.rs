//! Runs a command on a draft, and looks at the rows that it has changed.

use super::RepeatCheck;
use crate::{
    Command, Outcome, Refusal, Reply, billing,
    contact::Contact,
    domain::Domain,
    engine::{
        apply::{self, ApprovalMode},
        tables::{CONTACT, DOMAIN, FORMER_SELLER, HOST, REGISTRAR, UNUSED},
    },
    host::Host,
    registrar::Registrar,
};
use storage::{ChangedRows, Key, Record, StorageError, Table};

impl RepeatCheck<'_> {
    /// The command's reply, if its rule changes nothing or says so.
    pub(super) fn try_command(&self, command: &Command) -> Result<Option<Reply>, StorageError> {
        let (mut tx, mut writer) = apply::begin_dry_run(self.view, self.at)?;
        tx.keep();
        let (outcome, _) = apply::execute(
            &mut tx,
            &mut writer,
            self.by,
            command,
            billing::post_charges,
            ApprovalMode::Assumed,
        )?;

        Ok(match outcome {
            Outcome::Done(reply) if has_only_stamps(&tx.changed_rows()?)? => Some(reply),
            Outcome::Refused(Refusal::NothingToDo) => Some(Reply::Ok),
            _ => None,
        })
    }
}

/// Whether the rows differ only in what every write leaves, such as its time.
fn has_only_stamps(rows: &ChangedRows) -> Result<bool, StorageError> {
    let records = [REGISTRAR.meta(), DOMAIN.meta(), HOST.meta(), CONTACT.meta()];
    // The first says since when an object was left alone, and the second keeps the seller from before a write.
    let stamps = [UNUSED.meta(), FORMER_SELLER.meta()];
    if rows.tables().any(|table| !records.contains(&table) && !stamps.contains(&table)) {
        return Ok(false);
    }

    let registrar = |old: &Registrar, new| Registrar { updated: old.updated, row: old.row, ..new };
    // Each write drops the grace periods that have ended.
    let domain =
        |old: &Domain, new| Domain { updated: old.updated, row: old.row, graces: old.graces.clone(), ..new };
    // Each write stores the sponsor that a subordinate host has from its domain.
    let host = |old: &Host, new| Host { updated: old.updated, row: old.row, sponsor: old.sponsor, ..new };
    let contact = |old: &Contact, new| Contact { updated: old.updated, row: old.row, ..new };
    Ok(are_equal(rows, &REGISTRAR, registrar)?
        && are_equal(rows, &DOMAIN, domain)?
        && are_equal(rows, &HOST, host)?
        && are_equal(rows, &CONTACT, contact)?)
}

/// Whether each changed row of a table is as before, once `unstamp` has given it its old stamps.
fn are_equal<K: Key, V: Record + PartialEq>(
    rows: &ChangedRows,
    table: &Table<K, V>,
    unstamp: impl Fn(&V, V) -> V,
) -> Result<bool, StorageError> {
    Ok(rows.of(table)?.into_iter().all(|row| match (row.before, row.after) {
        (Some(old), Some(new)) => unstamp(&old, new) == old,
        _ => false,
    }))
}

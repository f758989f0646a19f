//! The rows that the public may see. An edge stores only these, and [`crate::view`] answers anonymous queries from them
//! at every node.
//!
//! Each subject's file has its row, how that follows from the private rows, and a reader. The reader takes the stored
//! row at an edge, and derives it at a voter. A source row is taken apart field by field, so a new field doesn't
//! compile until somebody has decided about it.
//!
//! A public row depends only on the state, and never on an overdue task. So nothing here may run a rule.
//!
//! To add a table, mark it `public` in `engine/tables.rs`, and give it a line in `derivation.rs`. If its rows depend on
//! more than the source row with the same key, say so in `stale.rs`.

mod apply;
mod changes;
mod contact;
mod derivation;
mod domain;
mod drop_list;
mod entity;
mod host;
mod journal_end;
mod label;
mod registrar;
mod settings;
mod stale;
mod unnamed_contacts;
mod withheld;

pub use apply::{PublicEntry, apply_batch, copy_of};
pub use changes::{EntryChanges, PublicChanges, RowWrite};
pub use contact::ContactRow;
pub(crate) use contact::{ContactFields, shared_contact};
pub use derivation::derive_all;
pub(crate) use domain::{ContactLink, domain, domain_filter, is_registered, registered_variants};
pub use domain::{DomainRow, domain_names};
pub use drop_list::DropRow;
pub(crate) use drop_list::dropping;
pub(crate) use entity::{contact_by_roid, entity, entity_candidates};
pub use host::HostRow;
pub(crate) use host::{host, is_host_linked, name_server};
pub use journal_end::{JournalEnd, LastJournalRow, last_journal_entry};
pub use registrar::RegistrarRow;
pub(crate) use registrar::{registrar, registrar_ids};
pub(crate) use withheld::{awaits_decision, has_applications, is_leftover};

use crate::Feature;
use storage::{Read, StorageError};

/// Whether the cluster's feature level gives edges the public rows.
pub fn is_enabled(state: &impl Read) -> Result<bool, StorageError> {
    Feature::PublicEdges.is_on(state)
}

/// Whether a state has only public rows. It refuses reads of other tables, with an error that stops no node.
pub fn is_public_state(state: &impl Read) -> Result<bool, StorageError> {
    Ok(state.is_public())
}

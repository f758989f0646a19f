//! The indexes and sums with which no rule, sum or list of a registrar depends on the size of the registry.
//!
//! Each row of a source table has a set of entries in them. Whoever writes such a row calls this module, which replaces
//! the entries. The indexes begin at `Feature::SizeIndexes`, and [`IndexBuild`] adds the rows that existed
//! before. Readers use them only once [`has_objects`] or [`has_journal`] says that they are complete.

/// Declares a struct that is a key: it sorts by its fields, in their order.
macro_rules! key_struct {
    ($(#[$meta:meta])* pub struct $name:ident { $($(#[$doc:meta])* $field:ident: $type:ty,)* }) => {
        $(#[$meta])*
        #[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
        pub struct $name {
            $($(#[$doc])* pub $field: $type,)*
        }

        impl storage::Key for $name {
            fn encode(&self, out: &mut Vec<u8>) {
                $(storage::Key::encode(&self.$field, out);)*
            }

            fn decode(bytes: &mut &[u8]) -> Result<$name, storage::StorageError> {
                Ok($name { $($field: storage::Key::decode(bytes)?,)* })
            }
        }
    };
}

mod build;
mod case_queue;
mod compare;
mod domain_groups;
mod entry;
mod host_renames;
mod ledger_sums;
mod link_counts;
mod object_names;
mod registrar_journal;
mod sources;

pub use build::{BuildProgress, IndexBuild, SOURCES, has_journal, has_objects, progress};
pub(crate) use build::{restart, scan_limit, start, update};
pub use case_queue::CaseRank;
pub(crate) use case_queue::ranked_cases;
pub(crate) use compare::compare;
pub use domain_groups::{DomainGroup, DomainKey};
pub(crate) use domain_groups::{active_by_expiry, domains_in, dropping_domains, past_expiry, sample_domains};
pub(crate) use host_renames::{Rename, host_renames};
pub(crate) use ledger_sums::stored_sums;
pub use ledger_sums::{LedgerGroup, LedgerSum, MonthSums, month_sums};
pub use link_counts::LinkGroup;
pub(crate) use link_counts::{any_link, count_links, first_registered, is_counted, link_groups};
pub(crate) use object_names::{Referrer, first_reference, hosts_at_or_below, reversed, sponsored_names};
pub(crate) use registrar_journal::registrar_rows;
pub(crate) use sources::{
    on_case_write, on_contact_write, on_domain_write, on_host_write, on_restriction_write,
};

//! Internationalized domain names: which labels a TLD takes, and which of them are variants of each other.
//!
//! A policy names its tables by digest. They are compiled before they enter the log, with every Unicode property as an
//! explicit set, so the rules need only Punycode and NFC. Both are stable across Unicode versions.
//!
//! Variants are never enumerated. Two labels are variants if their index labels are equal ([`VariantIndex`]). An ASCII
//! label is its own index label, so only A-labels have rows of their own.

mod char_set;
mod idna2008;
mod label_rows;
mod reindex;
mod stored_tables;
mod table;
mod validate_label;
mod variant_index;
mod whole_label_rules;

pub use char_set::CharSet;
pub use idna2008::{IdnaError, IdnaProperties};
pub use label_rows::{IdnLabel, VariantSet, original_name, registered_variants, table_of};
pub(crate) use label_rows::{index_label, sync_label, variant_labels, variants_by_age};
pub use reindex::{IdnState, is_reindexing, published_tables};
pub(crate) use reindex::{change_tables, next_task, remove_tld, run_task};
pub use stored_tables::{
    IdnSource, IdnTableAdd, IdnTableRef, SOURCE_BYTES_MAX, TABLE_BYTES_MAX, TableSet, compiled, is_stored,
    source, table_set,
};
pub use table::{Action, Condition, Entry, IdnTable, TableError, Variant, VariantTrigger};
pub use validate_label::{IdnChoice, is_a_label, u_label};
pub(crate) use validate_label::{ensure_valid, is_allocatable};
pub use variant_index::{AsciiVariants, VariantIndex};
pub use whole_label_rules::{LabelRule, Matcher};

use crate::tld::{Policy, VariantPolicy};

/// How a TLD treats variants, for the page that publishes its tables (RFC 9022 section 5.5).
pub fn policy_statement(policy: &Policy) -> &'static str {
    match policy.variants {
        VariantPolicy::Blocked => {
            "A registered, reserved or blocked name blocks all of its variants, under any table of this TLD. Blocked \
             variants are implicit: they are not stored or listed."
        }
        VariantPolicy::Registrant => {
            "A registered, reserved or blocked name blocks all of its variants, under any table of this TLD. Blocked \
             variants are implicit: they are not stored or listed. The registrant of a name may register the variants \
             that its table makes allocatable. Each is a domain of its own, and they are transferred together."
        }
    }
}

//! A TLD's policy as a file: reading, checking, comparing and applying it.

mod admission;
mod change_warnings;
pub(crate) mod diff;
mod drafts;
mod examples;
mod file;
mod file_diagnostic;
mod icann_test_warnings;
mod idn_tables;
mod label_list_csv;
mod label_list_diff;
mod label_lists;
mod label_rule_conflicts;
mod launch_timeline;
mod life_timeline;
mod lints;
pub(crate) mod plan;
mod sandbox_import;
mod stage_long_lists;
mod state_conflicts;
mod versions;

pub use admission::{CloseTld, OpenTld};
pub use diff::*;
pub use examples::PolicyExample;
pub use file::*;
pub use file_diagnostic::*;
pub use launch_timeline::LaunchPeriod;
pub use life_timeline::LifeStepView;
pub use plan::*;
pub use versions::*;

pub use drafts::*;
pub use stage_long_lists::*;

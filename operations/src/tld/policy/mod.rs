//! A TLD's policy as a file: reading, checking, comparing and applying it.

mod change_warnings;
pub(crate) mod diff;
mod drafts;
mod examples;
mod export_and_versions;
mod file_diagnostic;
mod icann_test_warnings;
mod idn_tables;
mod label_list_csv;
mod label_list_diff;
mod label_rule_conflicts;
mod launch_timeline;
mod life_timeline;
mod lints;
mod parse_and_write_toml;
pub(crate) mod plan_and_apply;
mod premium_and_reserved_lists;
mod sandbox_import;
mod stage_long_lists;
mod state_conflicts;

pub use change_warnings::OPEN_AND_FREE;
pub use diff::*;
pub use examples::PolicyExample;
pub use file_diagnostic::*;
pub use launch_timeline::LaunchPeriod;
pub use life_timeline::LifeStepView;
pub use parse_and_write_toml::*;

pub use drafts::*;
pub use export_and_versions::*;
pub use plan_and_apply::*;
pub use stage_long_lists::*;

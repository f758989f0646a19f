//! Finds and repairs rows that contradict each other: `data check` and `data repair`.
//!
//! `engine/table_declarations.rs` says for each table what its rows link to, and what they are derived from. Each such
//! statement becomes a [`Check`]. Most checks judge one row at a time with a few lookups, so they need no memory, and
//! every step can read a newer view.
//!
//! A repair names checks and rows, but no values. Its rule inspects each row again, and corrects what is still wrong.

mod check;
pub(crate) mod declaration;
pub(crate) mod derivations;
pub(crate) mod ledger_totals;
mod repair;
pub(crate) mod repair_links;
mod scan;

pub(crate) use check::Stage;
pub use check::{Check, checks};
pub(crate) use repair::run_task;
pub use repair::{DataRepair, DigestCorrection, RepairSpan, RepairState};
pub use scan::{
    DIGEST, Finding, LISTED_MAX, Progress, Report, STEP_ROWS, check_paced, check_view, check_with,
};

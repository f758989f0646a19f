//! Keeps a node from giving up what it has committed, when voters were rolled back or a copy of one runs.
//!
//! Raft assumes that every leader has all committed entries, so openraft cuts or splices a log that differs. Two checks
//! come before it. A leader compares its log with a sample of each peer's (`replication/log_comparison.rs`), and each
//! node checks what its leader sends (`guard.rs`).
//!
//! Only two things prove a conflict: two committed entries that can't be in one log, or two commands with one log ID.
//! A stale leader, a lower commit index and an uncommitted tail are normal.
//!
//! This folder may not know the running node, and sends no request.

pub(crate) mod committed_log;
pub(crate) mod evidence;
pub(crate) mod guard;

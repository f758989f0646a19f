//! The panel's pages, asked as a browser does: who may see what, what a change needs, and that it happens once.

#![allow(clippy::unwrap_used, reason = "a test may end at any line")]

mod access;
mod accounts;
mod approvals;
mod authinfo;
mod certificates;
mod changes;
mod desk;
mod door;
mod guarded;
mod holder;
mod kit;
mod long_lists;
mod texts;
mod work;

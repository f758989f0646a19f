//! Requests the panel's pages as a browser does: who may see what, what a change needs, and that it happens once.

#![allow(clippy::unwrap_used, reason = "a test may end at any line")]

mod approvals;
mod authinfo;
mod authorization;
mod billing;
mod certificates;
mod disclosure_requests;
mod login;
mod long_lists;
mod preview_and_confirm;
mod registrant_links;
mod sensitive_actions;
mod support;
mod translations;
mod workflows;

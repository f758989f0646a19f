//! Requests the panel's pages as a browser does: who may see what, what a change needs, and that it happens once.

#![allow(clippy::disallowed_methods, reason = "the files of tests need no sync")]
#![allow(clippy::unwrap_used, reason = "a test may end at any line")]

mod audit;
mod auth;
mod billing;
mod bulk;
mod cases;
mod cluster;
mod developers;
mod disclosure_requests;
mod domain;
mod duties;
mod edits;
mod forms;
mod harness;
mod help;
mod inbox;
mod launch;
mod layout;
mod monthly_reports;
mod notices;
mod privacy;
mod registrant_jobs;
mod registrar;
mod replica;
mod review;
mod search;
mod tld;
mod translations;
mod verification;
mod working_day;
mod zone;

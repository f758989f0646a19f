//! One module for each noun of the command line: its arguments, its help, and how its responses are printed.

pub(crate) mod approval;
pub(crate) mod backup;
pub(crate) mod billing;
pub(crate) mod clock;
pub(crate) mod cluster;
pub(crate) mod contact;
pub(crate) mod disclosure;
pub(crate) mod domain;
pub(crate) mod drill;
pub(crate) mod epp;
pub(crate) mod history;
pub(crate) mod host;
pub(crate) mod jobs;
pub(crate) mod journal;
pub(crate) mod keys;
pub(crate) mod mail;
pub(crate) mod man_pages;
pub(crate) mod migration;
pub(crate) mod registrar;
pub(crate) mod restore_hold;
pub(crate) mod rst;
pub(crate) mod tld;
pub(crate) mod token;
pub(crate) mod user;
pub(crate) mod verification;
pub(crate) mod zone;

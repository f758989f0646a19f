//! One module for each noun of the command line: its arguments, its help, and how its responses are printed.

pub(crate) mod allocation_token;
pub(crate) mod approval;
pub(crate) mod background_jobs;
pub(crate) mod backup;
pub(crate) mod billing;
pub(crate) mod clock;
pub(crate) mod cluster;
pub(crate) mod contact;
pub(crate) mod disclosure;
pub(crate) mod domain;
pub(crate) mod drill;
pub(crate) mod encryption_keys;
pub(crate) mod epp;
pub(crate) mod host;
pub(crate) mod icann_rst;
pub(crate) mod journal_and_outcome;
pub(crate) mod mail;
pub(crate) mod man_pages_and_completion;
pub(crate) mod migration;
pub(crate) mod object_history;
pub(crate) mod registrar;
pub(crate) mod restore_hold;
pub(crate) mod tld;
pub(crate) mod user;
pub(crate) mod verification;
pub(crate) mod zone_publishing;

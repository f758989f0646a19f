//! Tests of the whole system, mostly as real processes. They are one program, because each further one is linked again.

#![allow(clippy::unwrap_used, reason = "a failed unwrap fails the test")]

mod access;
mod alerts;
mod backups;
mod bounces;
mod clients;
mod clock;
mod cluster;
mod contact_copies;
mod crash;
mod docs;
mod emptied;
mod full_disk;
mod hints;
mod identity;
mod import_files;
mod imports;
mod interfaces;
mod jobs;
mod limits;
mod long_lists;
mod lost_leader;
mod mail;
mod mail_faults;
mod metrics;
mod moving;
mod names;
mod node;
mod package;
mod panel;
mod peers;
mod people;
mod pressure;
mod rst;
mod sealing;
mod sources;
mod still_clock;
mod stories;
mod tour;
mod traces;
mod transcripts;
mod upgrade;
mod walls;
mod worst_day;
mod zones;

// Shared with the tests of the rules.
#[allow(dead_code, reason = "the tests of the rules use the rest")]
#[path = "../../registry/tests/rules/kit.rs"]
mod kit;
#[allow(dead_code, reason = "the tests of the rules use the rest")]
#[path = "../../registry/tests/rules/player/mod.rs"]
mod player;
#[path = "../../registry/tests/rules/story.rs"]
mod story;

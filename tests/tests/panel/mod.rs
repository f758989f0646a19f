//! Tests the control panel in a real browser (Chromium) with a registry of three voters. The tests do typical tasks,
//! with and without scripts. They also check every page in light and dark colours and on large and small screens.
//!
//! `tests/run` installs the browser and axe-core. If one is missing, the test prints SKIPPED.

mod accessibility;
mod billing;
mod browser;
mod demo;
mod disclosure;
mod failover;
mod user_tasks;

//! Tests the control panel in a real browser (Chromium). The tests do typical tasks, with and without scripts. They also
//! check pages in light and dark colours and on large and small screens.
//!
//! `tests/install` installs the browser and axe-core. If one is missing, the test prints SKIPPED.

mod accessibility;
mod billing;
mod browser_driver;
mod cases;
mod chromedriver;
mod click_counts;
mod common_tasks_in_browser;
mod crawler;
mod demo_checklist;
mod demo_has_no_empty_page;
mod disclosure;
mod form_during_failover;
mod help;
pub mod http_client;
mod inbox_mail;
mod lookup_page;
mod made_up_language;
mod onboarding;
mod registrar_lists;
mod repeated_forms;
mod staff_jobs;
mod stolen_password;
mod support;

const HEADLESS_SHELL: &str = "/usr/lib/chromium/chromium-headless-shell";

/// Chromium's engine alone, which takes half the processor time. `None` means the complete browser.
fn headless_shell() -> Option<&'static str> {
    let is_installed = std::path::Path::new(HEADLESS_SHELL).exists();
    (is_installed && !test_support::is_full_size()).then_some(HEADLESS_SHELL)
}

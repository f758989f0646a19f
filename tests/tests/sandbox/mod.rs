//! A sandbox of real nodes, as registrars and staff use it.

mod beside_production;
mod control_panel;
mod over_epp;

use tests::{
    admin_cli::admin,
    epp_session::{Session, TestEppResponse},
};

fn trigger_xml(name: &str, text: &str) -> String {
    format!(
        "<update><update xmlns=\"urn:ietf:params:xml:ns:domain-1.0\"><name>{name}</name>\
         <chg><authInfo><pw>sandbox:{text}</pw></authInfo></chg></update></update>"
    )
}

fn trigger(session: &mut Session, name: &str, text: &str) -> TestEppResponse {
    session.command(&trigger_xml(name, text)).unwrap()
}

#[track_caller]
fn assert_has(text: &str, part: &str) {
    assert!(text.contains(part), "no {part:?} in {text}");
}

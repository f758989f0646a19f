//! Tests the commands that only record who has read what.

use crate::fixture::*;
use registry::{
    Command, Refusal,
    audit::record_list_export::ListExport,
    contact::ContactSearch,
    import::ExportBegin,
    privacy::{data_subject::SubjectAccess, registrant_history::RegistrantLookup},
};

#[test]
fn reading_personal_data_is_for_staff_and_leaves_a_journal_row() {
    let fixture = Fixture::new().with_contacts();
    for (command, object) in [
        (Command::ContactSearch(ContactSearch { found: vec!["reg-1".into()] }), "reg-1"),
        (Command::RegistrantLookup(RegistrantLookup { name: "a.test".into() }), "a.test"),
        (Command::SubjectAccess(SubjectAccess { handles: vec!["adm-1".into()] }), "adm-1"),
        (
            Command::ExportBegin(ExportBegin { tlds: vec!["test".into()], personal: true }),
            "test, with personal data",
        ),
    ] {
        assert_eq!(fixture.refused(&ALPHA, command.clone()), Refusal::NotOperator);
        fixture.done(&operator().with_reason("ticket 7"), command.clone());
        assert_eq!(last_row(&fixture), format!("{} {object}", command.name()));
    }
}

#[test]
fn an_export_leaves_a_journal_row_with_its_filter() {
    let fixture = Fixture::new();
    let export = ListExport { list: "domains".into(), filter: "zone:test".into() };
    fixture.operate(Command::ListExport(export));
    assert_eq!(last_row(&fixture), "list_export domains zone:test");
}

fn last_row(fixture: &Fixture) -> String {
    let row = fixture.last_row();
    format!("{} {}", row.command, row.object)
}

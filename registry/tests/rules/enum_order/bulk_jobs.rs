//! The enums of bulk jobs.

use registry::{
    Command,
    audit::mass_changes::AlarmKind,
    bulk::{BulkAction, BulkChange, BulkField, BulkWork, LeftReason, Portfolio},
};

pinned! { bulk_work BulkWork {
    Undo = BulkWork::Undo { selection: Default::default(), excluded: vec![1] },
    Restore = BulkWork::Restore { portfolio: Portfolio::default() },
    NameServer = BulkWork::NameServer { portfolio: Portfolio::default(), remove: None, add: None },
    Contact = BulkWork::Contact { portfolio: Portfolio::default(), old: "a".into(), new: "b".into() },
} }

pinned! { bulk_actions BulkAction {
    Change = BulkAction::Change(BulkChange { command: Box::new(Command::Heartbeat), revision: None, former: None }),
    Leave = BulkAction::Leave(LeftReason::Gone),
} }

#[test]
fn fields_and_reasons_keep_their_order() {
    assert_eq!(
        BulkField::ALL.map(BulkField::as_str).join(" "),
        "deletion transfer statuses_set authinfo host host_deletion contact_data registrant contacts delegation \
         statuses_removed restore creation expiry"
    );
    assert_eq!(
        LeftReason::ALL.map(LeftReason::as_str).join(" "),
        "changed_since transferred created renewed lost_years restored gone server_status no_former_data refused \
         failed unconfirmed name_taken transfer_ended authinfo_cleared"
    );
    assert_eq!(
        AlarmKind::ALL.map(AlarmKind::as_str).join(" "),
        "servers dnssec authinfo registrants transfers_away"
    );
}

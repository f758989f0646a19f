//! The names of the journal rows that scheduled tasks write.

words::words! {
    /// What a scheduled task has done. The journal stores the word, so never change one. No command may have the same name.
    pub enum TaskName {
        AutoRenew = "auto_renew",
        Expire = "expire",
        /// The expiry of a domain that stays in the zone.
        ExpireInZone = "expire_in_zone",
        AutoDelete = "auto_delete",
        /// The deletion of a domain that its registrar has cancelled.
        DeleteAtExpiry = "delete_at_expiry",
        PendingDelete = "pending_delete",
        Purge = "purge",
        PurgeHosts = "purge_hosts",
        CreateDeadline = "create_deadline",
        UrsExpiry = "urs_expiry",
        AttributeScan = "attribute_scan",
        DropFeeEnd = "drop_fee_end",

        TransferDeadline = "transfer_deadline",
        EmailChangeDeadline = "email_change_deadline",

        LockRelock = "lock_relock",
        LockRequestLapse = "lock_request_lapse",
        LockRenew = "lock_renew",
        LockContactsErase = "lock_contacts_erase",

        ApplicationAllocate = "application_allocate",
        ApplicationExtend = "application_extend",
        ApplicationRefer = "application_refer",

        VerifyReminder = "verify_reminder",
        VerifyHold = "verify_hold",
        VerifyBrake = "verify_brake",
        VerifyDelete = "verify_delete",
        VerifyEnd = "verify_end",
        Distrust = "distrust",

        CaseDeadline = "case_deadline",
        CaseUnanswered = "case_unanswered",
        CaseReporterErase = "case_reporter_erase",

        DisclosureLapse = "disclosure_lapse",
        DisclosureWarning = "disclosure_warning",
        DisclosureTell = "disclosure_tell",
        DisclosureClose = "disclosure_close",
        DisclosureForget = "disclosure_forget",

        OutagePause = "outage_pause",
        /// A task that has only moved its deadline.
        Defer = "defer",
        IdnIndex = "idn_index",
        ListWrite = "list_write",
        ListDiscard = "list_discard",

        MaintenanceReminder = "maintenance_reminder",
        MaintenanceEnd = "maintenance_end",
        MaintenancePurge = "maintenance_purge",

        AddGraceLimit = "add_grace_limit",
        MailDelayed = "mail_delayed",
        DataRepairStep = "data_repair_step",
        SandboxShift = "sandbox_shift",
        /// A task that was postponed because of a bug.
        Postponed = "put_off",
    }
}

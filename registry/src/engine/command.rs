//! All commands that change the registry's state, one line each.

use crate::{
    audit::{daily_usage_counts::UsageCount, record_list_export::ListExport},
    auth::{
        RoleChange, SessionBegin, SessionEnd, SessionStepUp, SessionTouch, UserAdd, UserRemove, UserSecrets,
        UserUpdate,
        approval::{ApprovalGrant, ApprovalReject, ApprovalRequest},
    },
    billing::{
        self, AccountSet, CommandWithTerms, ManualEntry, ManualEntryBatch, MonthClose, RecordPayment,
        SellerSet, TokenCreate, TokenRemove,
    },
    cases::{DomainCaseAct, DomainCaseOpen, FeedReport},
    cluster::{
        drill_results::DrillRecord,
        node::{NodeAllocate, NodeCertify, NodeRemove},
        restore_hold::RestoreHold,
        test_clock::ClockAdvance,
    },
    contact::{ContactCreate, ContactDelete, ContactReveal, ContactSearch, ContactTransfer, ContactUpdate},
    crypto::keys::{AuthInfoUnset, KeyActivate, KeyPropose, KeyRetire, KeyRetired, Reseal},
    delivery::{DeliveryRecord, DeliveryResend, DestinationRemove, DestinationSet},
    disclosure::{
        DisclosureApprove, DisclosureCollect, DisclosureConfirm, DisclosureObjection, DisclosurePropose,
        DisclosureReveal, DisclosureSubmit, RequesterClose, RequesterOpen, RequesterToken,
    },
    domain::{
        DomainCreate, DomainDecide, DomainDelete, DomainMove, DomainRenew, DomainRestore, DomainSetClass,
        DomainTransfer, DomainUpdate, copy_contacts_after_transfer::ContactsCopy,
    },
    engine::{feature_level::LevelRaise, rule_and_context::Rule},
    host::{HostCreate, HostDelete, HostUpdate},
    idn::IdnTableAdd,
    import::{ExportBegin, ImportBatch, ImportBegin, ImportEnd},
    mail::{
        outbox::{MailAdvance, MailDone, MailQueueAction},
        registrant_message::RegistrantMessage,
    },
    poll::queue::PollAck,
    registrar::{
        RegistrarCreate, RegistrarDelete, RegistrarMoveAll, RegistrarPassword, RegistrarResume,
        RegistrarSetBilling, RegistrarSuspend, RegistrarUpdate,
    },
    registry_lock::RegistryLockAct,
    reports,
    tld::{
        DraftDrop, DraftSave, LabelBatch, ListStage, PolicyApply, PolicySet, ReserveLabel, SetPremiumClass,
        TldCreate, TldDelete, UnreserveLabel,
        branding::BrandingSet,
        repository_settings::{RepositoryCreate, SettingsSet},
    },
    verification::{
        CaseDecide, CaseOpen, MailBounced, RegistrantResponse, RevokeAttestations, VerificationReview,
        provider_result::ProviderResult,
    },
    zone::{CdsApply, CdsOptOut, DelegationReport, ProviderRemove, ProviderSet, ZoneDecide, ZonePublish},
};
use crate::{
    auth::sign_in::{
        CredentialsUpdate, PasswordResetRequest, RegistrarAccredit, SessionAuthenticate, UserEmailSet,
        UserInvite, UserLinkUse,
    },
    retention::{
        RetentionSweep,
        data_subject::{SubjectAccess, SubjectErase},
        registrant_history::RegistrantLookup,
    },
};
use serde::{Deserialize, Serialize};

/// Variant, struct, and the name in the journal, metrics and logs.
macro_rules! commands {
    ($($verb:ident($carries:ty) $name:literal,)*) => {
        /// The commands. The order is replicated: append only (pinned by a test).
        #[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
        pub enum Command {
            /// Advances state time. The leader sends it regularly.
            Heartbeat,
            /// Runs at most `limit` overdue tasks.
            Tick { limit: u16 },
            /// Records the digest of the state right after this entry.
            Checkpoint,
            $($verb($carries),)*
        }

        impl Command {
            #[allow(unreachable_patterns, reason = "a bid has the name of what it is on")]
            pub fn name(&self) -> &'static str {
                match self {
                    // a command with terms keeps the name of the command
                    Command::CommandWithTerms(bid) => bid.command.name(),
                    Command::Heartbeat => "beat",
                    Command::Tick { .. } => "tick",
                    Command::Checkpoint => "mark",
                    $(Command::$verb(_) => $name,)*
                }
            }

            /// The command's rule. `None` for `Heartbeat`, `Tick` and `Checkpoint`, which have no journal row of their own.
            pub fn rule(&self) -> Option<&dyn Rule> {
                match self {
                    Command::Heartbeat | Command::Tick { .. } | Command::Checkpoint => None,
                    $(Command::$verb(rule) => Some(rule),)*
                }
            }
        }
    };
}

commands! {
    RepositoryCreate(RepositoryCreate) "repository_found",
    RegistrarCreate(Box<RegistrarCreate>) "registrar_create",
    RegistrarPassword(Box<RegistrarPassword>) "registrar_password",
    TldCreate(Box<TldCreate>) "tld_create",
    ReserveLabel(ReserveLabel) "mark_name",
    UnreserveLabel(UnreserveLabel) "unmark_name",
    DomainCreate(Box<DomainCreate>) "domain_create",
    HostCreate(Box<HostCreate>) "host_create",
    ContactCreate(Box<ContactCreate>) "contact_create",
    PollAck(PollAck) "poll_ack",
    RegistrarSuspend(RegistrarSuspend) "registrar_suspend",
    RegistrarResume(RegistrarResume) "registrar_resume",
    KeyPropose(KeyPropose) "key_propose",
    KeyActivate(KeyActivate) "key_activate",
    Reseal(Box<Reseal>) "reseal",
    KeyRetire(KeyRetire) "key_retire",
    AuthInfoUnset(Box<AuthInfoUnset>) "authinfo_unset",
    KeyRetired(KeyRetired) "key_retired",
    NodeAllocate(NodeAllocate) "node_allocate",
    NodeRemove(NodeRemove) "node_remove",
    RegistrarUpdate(Box<RegistrarUpdate>) "registrar_update",
    DomainRenew(DomainRenew) "domain_renew",
    DomainDelete(DomainDelete) "domain_delete",
    DomainRestore(DomainRestore) "domain_restore",
    PolicySet(Box<PolicySet>) "policy_set",
    DomainTransfer(DomainTransfer) "domain_transfer",
    DomainUpdate(Box<DomainUpdate>) "domain_update",
    DomainMove(DomainMove) "domain_move",
    HostDelete(HostDelete) "host_delete",
    ClockAdvance(ClockAdvance) "clock_advance",
    NodeCertify(NodeCertify) "node_certify",
    HostUpdate(Box<HostUpdate>) "host_update",
    ContactUpdate(Box<ContactUpdate>) "contact_update",
    ContactDelete(ContactDelete) "contact_delete",
    ContactTransfer(ContactTransfer) "contact_transfer",
    UserAdd(Box<UserAdd>) "person_add",
    UserUpdate(Box<UserUpdate>) "person_update",
    UserSecrets(Box<UserSecrets>) "person_secrets",
    UserRemove(UserRemove) "person_remove",
    SessionBegin(SessionBegin) "session_begin",
    SessionTouch(SessionTouch) "session_touch",
    SessionStepUp(SessionStepUp) "session_prove",
    SessionEnd(SessionEnd) "session_end",
    ApprovalRequest(ApprovalRequest) "approval_request",
    ApprovalGrant(ApprovalGrant) "approval_grant",
    ApprovalReject(ApprovalReject) "approval_refuse",
    ContactReveal(ContactReveal) "contact_look",
    RegistrarMoveAll(RegistrarMoveAll) "registrar_move_all",
    RestoreHold(RestoreHold) "hold",
    CommandWithTerms(Box<CommandWithTerms>) "bid",
    AccountSet(AccountSet) "account_set",
    RecordPayment(RecordPayment) "payment",
    RegistrarSetBilling(RegistrarSetBilling) "billing_set",
    TokenCreate(Box<TokenCreate>) "token_create",
    TokenRemove(TokenRemove) "token_remove",
    SetPremiumClass(SetPremiumClass) "name_class",
    ZonePublish(Box<ZonePublish>) "zone_publish",
    ZoneDecide(ZoneDecide) "zone_decide",
    ProviderSet(ProviderSet) "provider_set",
    ProviderRemove(ProviderRemove) "provider_remove",
    UsageCount(Box<UsageCount>) "usage_count",
    ManualEntry(ManualEntry) "book",
    SellerSet(Box<SellerSet>) "seller_set",
    MonthClose(Box<MonthClose>) "month_close",
    PolicyApply(Box<PolicyApply>) "policy_apply",
    LevelRaise(LevelRaise) "level_raise",
    SettingsSet(Box<SettingsSet>) "rules_set",
    RegistrantResponse(RegistrantResponse) "holder_answer",
    VerificationReview(VerificationReview) "holder_judge",
    MailBounced(MailBounced) "mail_bounced",
    CaseDecide(CaseDecide) "case_decide",
    CaseOpen(CaseOpen) "case_open",
    ManualEntryBatch(ManualEntryBatch) "book_all",
    MailDone(MailDone) "mail_done",
    MailAdvance(MailAdvance) "mail_place",
    MailQueueAction(MailQueueAction) "mail_order",
    ProviderResult(Box<ProviderResult>) "service_answer",
    ImportBegin(ImportBegin) "import_begin",
    ImportBatch(Box<ImportBatch>) "import_part",
    ImportEnd(ImportEnd) "import_end",
    ExportBegin(ExportBegin) "export_begin",
    RevokeAttestations(RevokeAttestations) "registrar_distrust",
    DisclosureSubmit(Box<DisclosureSubmit>) "disclosure_ask",
    DisclosureConfirm(DisclosureConfirm) "disclosure_confirm",
    DisclosurePropose(Box<DisclosurePropose>) "disclosure_propose",
    DisclosureApprove(Box<DisclosureApprove>) "disclosure_approve",
    DisclosureObjection(Box<DisclosureObjection>) "disclosure_object",
    DisclosureCollect(DisclosureCollect) "disclosure_collect",
    DisclosureReveal(DisclosureReveal) "disclosure_look",
    RequesterOpen(Box<RequesterOpen>) "requester_open",
    RequesterToken(RequesterToken) "requester_token",
    RequesterClose(RequesterClose) "requester_close",
    RoleChange(Box<RoleChange>) "role_change",
    DraftSave(Box<DraftSave>) "draft_save",
    DraftDrop(DraftDrop) "draft_drop",
    DrillRecord(Box<DrillRecord>) "drill_keep",
    ListExport(ListExport) "list_export",
    DomainSetClass(DomainSetClass) "domain_class",
    ContactsCopy(ContactsCopy) "contacts_copy",
    ListStage(Box<ListStage>) "list_stage",
    LabelBatch(Box<LabelBatch>) "label_batch",
    TldDelete(TldDelete) "tld_delete",
    RegistrarDelete(RegistrarDelete) "registrar_delete",
    BrandingSet(Box<BrandingSet>) "branding_set",
    RegistrantMessage(Box<RegistrantMessage>) "registrant_message",
    DestinationSet(Box<DestinationSet>) "destination_set",
    DestinationRemove(DestinationRemove) "destination_remove",
    DeliveryRecord(Box<DeliveryRecord>) "delivery_record",
    DeliveryResend(DeliveryResend) "delivery_resend",
    CdsApply(Box<CdsApply>) "cds_apply",
    CdsOptOut(CdsOptOut) "cds_opt_out",
    DelegationReport(Box<DelegationReport>) "delegation_report",
    BankImport(Box<billing::BankImport>) "bank_import",
    BankAssign(billing::BankAssign) "bank_assign",
    FiguresCount(Box<reports::FiguresCount>) "figures_count",
    QueryCount(Box<reports::QueryCount>) "query_count",
    StaffFiguresSet(Box<reports::StaffFiguresSet>) "figures_set",
    AgpExempt(Box<reports::AgpExempt>) "agp_exempt",
    ReportsSend(Box<reports::ReportsSend>) "reports_send",
    UserInvite(Box<UserInvite>) "user_invite",
    RegistrarAccredit(Box<RegistrarAccredit>) "registrar_accredit",
    UserEmailSet(Box<UserEmailSet>) "user_email_set",
    UserLinkUse(Box<UserLinkUse>) "user_link_use",
    PasswordResetRequest(PasswordResetRequest) "password_reset_request",
    SessionAuthenticate(Box<SessionAuthenticate>) "session_authenticate",
    CredentialsUpdate(Box<CredentialsUpdate>) "credentials_update",
    RetentionSweep(Box<RetentionSweep>) "retention_sweep",
    RegistrantLookup(RegistrantLookup) "registrant_lookup",
    SubjectAccess(SubjectAccess) "subject_access",
    SubjectErase(Box<SubjectErase>) "subject_erase",
    IdnTableAdd(Box<IdnTableAdd>) "idn_table_add",
    DomainDecide(DomainDecide) "domain_decide",
    ContactSearch(ContactSearch) "contact_search",
    DomainCaseOpen(Box<DomainCaseOpen>) "domain_case_open",
    DomainCaseAct(Box<DomainCaseAct>) "domain_case_act",
    FeedReport(Box<FeedReport>) "feed_report",
    RegistryLockAct(Box<RegistryLockAct>) "registry_lock",
}

impl Command {
    /// The object that the command is about, as the journal names it.
    pub fn object(&self) -> String {
        self.rule().map(Rule::object).unwrap_or_default()
    }

    /// Whether the command leaves a row in the journal (and so has a remembered outcome).
    pub fn is_journalled(&self) -> bool {
        self.rule().is_some()
    }
}

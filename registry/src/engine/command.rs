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
    cases::{
        DomainCaseAct, DomainCaseOpen, DomainCasesClose, DomainCasesMerge, FeedReport,
        attachments::{AttachmentAppend, AttachmentBegin, AttachmentErase},
    },
    cluster::accepted_findings::FindingAccept,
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
    engine::{
        feature_level::{FIRST, LevelRaise},
        rule_and_context::Rule,
    },
    host::{HostCreate, HostDelete, HostUpdate},
    idn::IdnTableAdd,
    import::{ExportBegin, ImportBatch, ImportBegin, ImportEnd, ImportMark},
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
        CredentialsUpdate, PasswordResetRequest, RegistrarAccredit, RegistrarOnboard, SessionAuthenticate,
        UserEmailSet, UserInvite, UserLinkUse,
    },
    retention::{
        RetentionSweep,
        data_subject::{SubjectAccess, SubjectErase},
        registrant_history::RegistrantLookup,
    },
};
use serde::{Deserialize, Serialize};

storage::compile_codec_once!(Command);

/// Variant, struct, the name in the journal, metrics and logs, and the feature level that introduces the command.
macro_rules! commands {
    ($($verb:ident($carries:ty) $name:literal since $level:literal,)*) => {
        /// The commands. The order is replicated: append only (pinned by a test).
        #[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
        #[serde(remote = "Self")]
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
            /// The name and feature level of each command that has a rule, in their order.
            pub const LEVELS: &[(&str, u8)] = &[$(($name, $level),)*];

            /// The feature level that introduced the command. Its content may need a later one.
            pub fn since(&self) -> u8 {
                match self {
                    Command::Heartbeat | Command::Tick { .. } | Command::Checkpoint => FIRST,
                    $(Command::$verb(_) => $level,)*
                }
            }

            #[allow(unreachable_patterns, reason = "a bid has the name of what it is on")]
            pub fn name(&self) -> &'static str {
                match self {
                    // a command with terms keeps the name of the command
                    Command::CommandWithTerms(bid) => bid.command.name(),
                    Command::Conditional(conditional) => conditional.command.name(),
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
    RepositoryCreate(RepositoryCreate) "repository_found" since 1,
    RegistrarCreate(Box<RegistrarCreate>) "registrar_create" since 1,
    RegistrarPassword(Box<RegistrarPassword>) "registrar_password" since 1,
    TldCreate(Box<TldCreate>) "tld_create" since 1,
    ReserveLabel(ReserveLabel) "mark_name" since 1,
    UnreserveLabel(UnreserveLabel) "unmark_name" since 1,
    DomainCreate(Box<DomainCreate>) "domain_create" since 1,
    HostCreate(Box<HostCreate>) "host_create" since 1,
    ContactCreate(Box<ContactCreate>) "contact_create" since 1,
    PollAck(PollAck) "poll_ack" since 1,
    RegistrarSuspend(RegistrarSuspend) "registrar_suspend" since 1,
    RegistrarResume(RegistrarResume) "registrar_resume" since 1,
    KeyPropose(KeyPropose) "key_propose" since 1,
    KeyActivate(KeyActivate) "key_activate" since 1,
    Reseal(Box<Reseal>) "reseal" since 1,
    KeyRetire(KeyRetire) "key_retire" since 1,
    AuthInfoUnset(Box<AuthInfoUnset>) "authinfo_unset" since 1,
    KeyRetired(KeyRetired) "key_retired" since 1,
    NodeAllocate(NodeAllocate) "node_allocate" since 1,
    NodeRemove(NodeRemove) "node_remove" since 1,
    RegistrarUpdate(Box<RegistrarUpdate>) "registrar_update" since 1,
    DomainRenew(DomainRenew) "domain_renew" since 1,
    DomainDelete(DomainDelete) "domain_delete" since 1,
    DomainRestore(DomainRestore) "domain_restore" since 1,
    PolicySet(Box<PolicySet>) "policy_set" since 1,
    DomainTransfer(DomainTransfer) "domain_transfer" since 1,
    DomainUpdate(Box<DomainUpdate>) "domain_update" since 1,
    DomainMove(DomainMove) "domain_move" since 1,
    HostDelete(HostDelete) "host_delete" since 1,
    ClockAdvance(ClockAdvance) "clock_advance" since 1,
    NodeCertify(NodeCertify) "node_certify" since 1,
    HostUpdate(Box<HostUpdate>) "host_update" since 1,
    ContactUpdate(Box<ContactUpdate>) "contact_update" since 1,
    ContactDelete(ContactDelete) "contact_delete" since 1,
    ContactTransfer(ContactTransfer) "contact_transfer" since 1,
    UserAdd(Box<UserAdd>) "person_add" since 1,
    UserUpdate(Box<UserUpdate>) "person_update" since 1,
    UserSecrets(Box<UserSecrets>) "person_secrets" since 1,
    UserRemove(UserRemove) "person_remove" since 1,
    SessionBegin(SessionBegin) "session_begin" since 1,
    SessionTouch(SessionTouch) "session_touch" since 1,
    SessionStepUp(SessionStepUp) "session_prove" since 1,
    SessionEnd(SessionEnd) "session_end" since 1,
    ApprovalRequest(ApprovalRequest) "approval_request" since 1,
    ApprovalGrant(ApprovalGrant) "approval_grant" since 1,
    ApprovalReject(ApprovalReject) "approval_refuse" since 1,
    ContactReveal(ContactReveal) "contact_look" since 1,
    RegistrarMoveAll(RegistrarMoveAll) "registrar_move_all" since 1,
    RestoreHold(RestoreHold) "hold" since 1,
    CommandWithTerms(Box<CommandWithTerms>) "bid" since 1,
    AccountSet(AccountSet) "account_set" since 1,
    RecordPayment(RecordPayment) "payment" since 1,
    RegistrarSetBilling(RegistrarSetBilling) "billing_set" since 1,
    TokenCreate(Box<TokenCreate>) "token_create" since 1,
    TokenRemove(TokenRemove) "token_remove" since 1,
    SetPremiumClass(SetPremiumClass) "name_class" since 1,
    ZonePublish(Box<ZonePublish>) "zone_publish" since 1,
    ZoneDecide(ZoneDecide) "zone_decide" since 1,
    ProviderSet(ProviderSet) "provider_set" since 1,
    ProviderRemove(ProviderRemove) "provider_remove" since 1,
    UsageCount(Box<UsageCount>) "usage_count" since 1,
    ManualEntry(ManualEntry) "book" since 1,
    SellerSet(Box<SellerSet>) "seller_set" since 1,
    MonthClose(Box<MonthClose>) "month_close" since 1,
    PolicyApply(Box<PolicyApply>) "policy_apply" since 1,
    LevelRaise(LevelRaise) "level_raise" since 1,
    SettingsSet(Box<SettingsSet>) "rules_set" since 1,
    RegistrantResponse(RegistrantResponse) "holder_answer" since 1,
    VerificationReview(VerificationReview) "holder_judge" since 1,
    MailBounced(MailBounced) "mail_bounced" since 1,
    CaseDecide(CaseDecide) "case_decide" since 1,
    CaseOpen(CaseOpen) "case_open" since 1,
    ManualEntryBatch(ManualEntryBatch) "book_all" since 1,
    MailDone(MailDone) "mail_done" since 1,
    MailAdvance(MailAdvance) "mail_place" since 1,
    MailQueueAction(MailQueueAction) "mail_order" since 1,
    ProviderResult(Box<ProviderResult>) "service_answer" since 1,
    ImportBegin(ImportBegin) "import_begin" since 1,
    ImportBatch(Box<ImportBatch>) "import_part" since 1,
    ImportEnd(ImportEnd) "import_end" since 1,
    ExportBegin(ExportBegin) "export_begin" since 1,
    RevokeAttestations(RevokeAttestations) "registrar_distrust" since 1,
    DisclosureSubmit(Box<DisclosureSubmit>) "disclosure_ask" since 1,
    DisclosureConfirm(DisclosureConfirm) "disclosure_confirm" since 1,
    DisclosurePropose(Box<DisclosurePropose>) "disclosure_propose" since 1,
    DisclosureApprove(Box<DisclosureApprove>) "disclosure_approve" since 1,
    DisclosureObjection(Box<DisclosureObjection>) "disclosure_object" since 1,
    DisclosureCollect(DisclosureCollect) "disclosure_collect" since 1,
    DisclosureReveal(DisclosureReveal) "disclosure_look" since 1,
    RequesterOpen(Box<RequesterOpen>) "requester_open" since 1,
    RequesterToken(RequesterToken) "requester_token" since 1,
    RequesterClose(RequesterClose) "requester_close" since 1,
    RoleChange(Box<RoleChange>) "role_change" since 1,
    DraftSave(Box<DraftSave>) "draft_save" since 1,
    DraftDrop(DraftDrop) "draft_drop" since 1,
    DrillRecord(Box<DrillRecord>) "drill_keep" since 1,
    ListExport(ListExport) "list_export" since 1,
    DomainSetClass(DomainSetClass) "domain_class" since 2,
    ContactsCopy(ContactsCopy) "contacts_copy" since 3,
    ListStage(Box<ListStage>) "list_stage" since 3,
    LabelBatch(Box<LabelBatch>) "label_batch" since 3,
    TldDelete(TldDelete) "tld_delete" since 3,
    RegistrarDelete(RegistrarDelete) "registrar_delete" since 3,
    BrandingSet(Box<BrandingSet>) "branding_set" since 3,
    RegistrantMessage(Box<RegistrantMessage>) "registrant_message" since 3,
    DestinationSet(Box<DestinationSet>) "destination_set" since 3,
    DestinationRemove(DestinationRemove) "destination_remove" since 3,
    DeliveryRecord(Box<DeliveryRecord>) "delivery_record" since 3,
    DeliveryResend(DeliveryResend) "delivery_resend" since 3,
    CdsApply(Box<CdsApply>) "cds_apply" since 3,
    CdsOptOut(CdsOptOut) "cds_opt_out" since 3,
    DelegationReport(Box<DelegationReport>) "delegation_report" since 3,
    BankImport(Box<billing::BankImport>) "bank_import" since 3,
    BankAssign(billing::BankAssign) "bank_assign" since 3,
    FiguresCount(Box<reports::FiguresCount>) "figures_count" since 3,
    QueryCount(Box<reports::QueryCount>) "query_count" since 3,
    StaffFiguresSet(Box<reports::StaffFiguresSet>) "figures_set" since 3,
    AgpExempt(Box<reports::AgpExempt>) "agp_exempt" since 3,
    ReportsSend(Box<reports::ReportsSend>) "reports_send" since 3,
    UserInvite(Box<UserInvite>) "user_invite" since 3,
    RegistrarAccredit(Box<RegistrarAccredit>) "registrar_accredit" since 3,
    UserEmailSet(Box<UserEmailSet>) "user_email_set" since 3,
    UserLinkUse(Box<UserLinkUse>) "user_link_use" since 3,
    PasswordResetRequest(PasswordResetRequest) "password_reset_request" since 3,
    SessionAuthenticate(Box<SessionAuthenticate>) "session_authenticate" since 3,
    CredentialsUpdate(Box<CredentialsUpdate>) "credentials_update" since 3,
    RetentionSweep(Box<RetentionSweep>) "retention_sweep" since 3,
    RegistrantLookup(RegistrantLookup) "registrant_lookup" since 3,
    SubjectAccess(SubjectAccess) "subject_access" since 3,
    SubjectErase(Box<SubjectErase>) "subject_erase" since 3,
    IdnTableAdd(Box<IdnTableAdd>) "idn_table_add" since 3,
    DomainDecide(DomainDecide) "domain_decide" since 3,
    ContactSearch(ContactSearch) "contact_search" since 3,
    DomainCaseOpen(Box<DomainCaseOpen>) "domain_case_open" since 3,
    DomainCaseAct(Box<DomainCaseAct>) "domain_case_act" since 3,
    FeedReport(Box<FeedReport>) "feed_report" since 3,
    RegistryLockAct(Box<RegistryLockAct>) "registry_lock" since 3,
    FindingAccept(FindingAccept) "finding_accept" since 4,
    RegistrarOnboard(Box<RegistrarOnboard>) "registrar_onboard" since 4,
    ImportMark(ImportMark) "import_step" since 4,
    DomainCasesClose(DomainCasesClose) "domain_cases_close" since 4,
    DomainCasesMerge(DomainCasesMerge) "domain_cases_merge" since 4,
    AttachmentBegin(Box<AttachmentBegin>) "attachment_begin" since 4,
    AttachmentAppend(Box<AttachmentAppend>) "attachment_append" since 4,
    AttachmentErase(AttachmentErase) "attachment_erase" since 4,
    InvoiceRemind(billing::InvoiceRemind) "invoice_remind" since 4,
    InboxMailSet(crate::auth::sign_in::InboxMailSet) "inbox_mail_set" since 4,
    InboxMailSend(Box<crate::auth::sign_in::InboxMailSend>) "inbox_mail_send" since 4,
    TmchTrustSet(Box<crate::tmch::TmchTrustSet>) "tmch_trust_set" since 4,
    TmchListLoad(Box<crate::tmch::TmchListLoad>) "tmch_list_load" since 4,
    LordnCreate(crate::tmch::lordn::LordnCreate) "lordn_create" since 4,
    LordnRecord(Box<crate::tmch::lordn::LordnRecord>) "lordn_record" since 4,
    LordnCorrect(Box<crate::tmch::lordn::LordnCorrect>) "lordn_correct" since 4,
    ApiTokenCreate(Box<crate::auth::api_token::ApiTokenCreate>) "api_token_create" since 4,
    ApiTokenRevoke(crate::auth::api_token::ApiTokenRevoke) "api_token_revoke" since 4,
    ApiAccessSet(crate::auth::api_token::ApiAccessSet) "api_access_set" since 4,
    ApiTokensUsed(crate::auth::api_token::ApiTokensUsed) "api_tokens_used" since 4,
    WebhookCreate(Box<crate::webhook::WebhookCreate>) "webhook_create" since 4,
    WebhookDelete(crate::webhook::WebhookDelete) "webhook_delete" since 4,
    WebhookRotate(Box<crate::webhook::WebhookRotate>) "webhook_rotate" since 4,
    WebhookTest(crate::webhook::WebhookTest) "webhook_test" since 4,
    WebhookRetry(crate::webhook::WebhookRetry) "webhook_retry" since 4,
    WebhookRecord(Box<crate::webhook::WebhookRecord>) "webhook_record" since 4,
    WebhooksSkip(crate::webhook::WebhooksSkip) "webhooks_skip" since 4,
    Conditional(Box<crate::engine::conditional::Conditional>) "conditional" since 4,
    DomainExempt(crate::domain::DomainExempt) "domain_exempt" since 4,
    MaintenanceSet(Box<crate::notices::MaintenanceSet>) "maintenance_set" since 4,
    MaintenanceCancel(crate::notices::MaintenanceCancel) "maintenance_cancel" since 4,
    NoticeSend(crate::notices::NoticeSend) "notice_send" since 4,
    RegistrantLinkRequest(crate::mail::registrant_link::RegistrantLinkRequest) "registrant_link" since 4,
    ApplicationUpdate(Box<crate::launch::ApplicationUpdate>) "application_update" since 4,
    ApplicationDelete(crate::launch::ApplicationDelete) "application_delete" since 4,
    ApplicationDecide(crate::launch::ApplicationDecide) "application_decide" since 4,
    SandboxCreate(Box<crate::sandbox::SandboxCreate>) "sandbox_create" since 4,
    SandboxAge(crate::sandbox::SandboxAge) "sandbox_age" since 4,
    SandboxOffer(Box<crate::sandbox::SandboxOffer>) "sandbox_offer" since 4,
    SandboxRequest(crate::sandbox::SandboxRequest) "sandbox_request" since 4,
    SandboxPoll(crate::sandbox::SandboxPoll) "sandbox_poll" since 4,
    SandboxBalance(crate::sandbox::SandboxBalance) "sandbox_balance" since 4,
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

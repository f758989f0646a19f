//! All commands that change the registry's state, one row each.

use crate::{
    audit::{daily_usage_counts::UsageCount, record_list_export::ListExport},
    auth::{
        RoleChange, SessionBegin, SessionEnd, SessionStepUp, SessionTouch, UserAdd, UserRemove, UserSecrets,
        UserUpdate,
        approval::{
            ApprovalGrant, ApprovalReject, ApprovalRequest, ApprovalSettingsSet,
            declarations::{self, ApprovalNeed, ApprovalQuery},
        },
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
        locks::{Lock, Locks},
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
use storage::{Read, StorageError};

storage::compile_codec_once!(Command);

/// The column `locks` of a command's row.
macro_rules! locks {
    (unrelated) => { Locks::Unrelated };
    (ignored) => { Locks::Ignored };
    (inherited) => { Locks::Inherited };
    ([$($lock:ident),+]) => { Locks::StoppedBy(&[$(Lock::$lock),+]) };
}

/// Variant, struct, the name in the journal, metrics and logs, and the feature level that introduces the command. Then
/// its guards, which have no defaults: `approval` names a function of [`declarations`], and `locks` one of [`Locks`].
macro_rules! commands {
    ($(
        $verb:ident($carries:ty) $name:literal since $level:literal, approval $approval:ident, locks $locks:tt;
    )*) => {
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

            /// The name of each command that has a rule, with the locks that stop it.
            pub const LOCKS: &[(&str, Locks)] = &[$(($name, locks!($locks)),)*];

            /// What the command's row declares about four-eyes approval, for the state before it.
            pub(crate) fn approval_need(
                &self,
                query: &ApprovalQuery<'_, impl Read>,
            ) -> Result<ApprovalNeed, StorageError> {
                match self {
                    Command::Heartbeat | Command::Tick { .. } | Command::Checkpoint => declarations::never(self, query),
                    $(Command::$verb(command) => declarations::$approval(command, query),)*
                }
            }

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
    RepositoryCreate(RepositoryCreate) "repository_found" since 1, approval never, locks unrelated;
    RegistrarCreate(Box<RegistrarCreate>) "registrar_create" since 1, approval always, locks unrelated;
    RegistrarPassword(Box<RegistrarPassword>) "registrar_password" since 1, approval registrar_access, locks unrelated;
    TldCreate(Box<TldCreate>) "tld_create" since 1, approval tld_change, locks unrelated;
    ReserveLabel(ReserveLabel) "mark_name" since 1, approval tld_change, locks unrelated;
    UnreserveLabel(UnreserveLabel) "unmark_name" since 1, approval tld_change, locks unrelated;
    DomainCreate(Box<DomainCreate>) "domain_create" since 1, approval always, locks unrelated;
    HostCreate(Box<HostCreate>) "host_create" since 1, approval always, locks [Update];
    ContactCreate(Box<ContactCreate>) "contact_create" since 1, approval never, locks unrelated;
    PollAck(PollAck) "poll_ack" since 1, approval never, locks unrelated;
    RegistrarSuspend(RegistrarSuspend) "registrar_suspend" since 1, approval always, locks unrelated;
    RegistrarResume(RegistrarResume) "registrar_resume" since 1, approval always, locks unrelated;
    KeyPropose(KeyPropose) "key_propose" since 1, approval never, locks unrelated;
    KeyActivate(KeyActivate) "key_activate" since 1, approval never, locks unrelated;
    Reseal(Box<Reseal>) "reseal" since 1, approval registrar_access, locks ignored;
    KeyRetire(KeyRetire) "key_retire" since 1, approval always, locks unrelated;
    AuthInfoUnset(Box<AuthInfoUnset>) "authinfo_unset" since 1, approval never, locks ignored;
    KeyRetired(KeyRetired) "key_retired" since 1, approval never, locks unrelated;
    NodeAllocate(NodeAllocate) "node_allocate" since 1, approval never, locks unrelated;
    NodeRemove(NodeRemove) "node_remove" since 1, approval always, locks unrelated;
    RegistrarUpdate(Box<RegistrarUpdate>) "registrar_update" since 1, approval registrar_update, locks unrelated;
    DomainRenew(DomainRenew) "domain_renew" since 1, approval always, locks [Renew];
    DomainDelete(DomainDelete) "domain_delete" since 1, approval always, locks [Delete];
    DomainRestore(DomainRestore) "domain_restore" since 1, approval always, locks [Update];
    PolicySet(Box<PolicySet>) "policy_set" since 1, approval always, locks unrelated;
    DomainTransfer(DomainTransfer) "domain_transfer" since 1, approval always, locks [Transfer];
    DomainUpdate(Box<DomainUpdate>) "domain_update" since 1, approval domain_update, locks [Update];
    DomainMove(DomainMove) "domain_move" since 1, approval always, locks ignored;
    HostDelete(HostDelete) "host_delete" since 1, approval always, locks [Delete];
    ClockAdvance(ClockAdvance) "clock_advance" since 1, approval never, locks unrelated;
    NodeCertify(NodeCertify) "node_certify" since 1, approval never, locks unrelated;
    HostUpdate(Box<HostUpdate>) "host_update" since 1, approval always, locks [Update, Restriction];
    ContactUpdate(Box<ContactUpdate>) "contact_update" since 1, approval contact_change, locks [Update, Restriction];
    ContactDelete(ContactDelete) "contact_delete" since 1, approval contact_change, locks [Delete];
    ContactTransfer(ContactTransfer) "contact_transfer" since 1, approval contact_change, locks [Transfer, Restriction];
    UserAdd(Box<UserAdd>) "person_add" since 1, approval new_user, locks unrelated;
    UserUpdate(Box<UserUpdate>) "person_update" since 1, approval user_update, locks unrelated;
    UserSecrets(Box<UserSecrets>) "person_secrets" since 1, approval user_secrets, locks unrelated;
    UserRemove(UserRemove) "person_remove" since 1, approval user_removal, locks unrelated;
    SessionBegin(SessionBegin) "session_begin" since 1, approval never, locks unrelated;
    SessionTouch(SessionTouch) "session_touch" since 1, approval never, locks unrelated;
    SessionStepUp(SessionStepUp) "session_prove" since 1, approval never, locks unrelated;
    SessionEnd(SessionEnd) "session_end" since 1, approval never, locks unrelated;
    ApprovalRequest(ApprovalRequest) "approval_request" since 1, approval never, locks inherited;
    ApprovalGrant(ApprovalGrant) "approval_grant" since 1, approval never, locks inherited;
    ApprovalReject(ApprovalReject) "approval_refuse" since 1, approval never, locks unrelated;
    ContactReveal(ContactReveal) "contact_look" since 1, approval never, locks unrelated;
    RegistrarMoveAll(RegistrarMoveAll) "registrar_move_all" since 1, approval bulk_transfer, locks ignored;
    RestoreHold(RestoreHold) "hold" since 1, approval never, locks unrelated;
    CommandWithTerms(Box<CommandWithTerms>) "bid" since 1, approval with_terms, locks inherited;
    AccountSet(AccountSet) "account_set" since 1, approval credit_limit, locks unrelated;
    RecordPayment(RecordPayment) "payment" since 1, approval payment, locks unrelated;
    RegistrarSetBilling(RegistrarSetBilling) "billing_set" since 1, approval always, locks unrelated;
    TokenCreate(Box<TokenCreate>) "token_create" since 1, approval allocation_token, locks unrelated;
    TokenRemove(TokenRemove) "token_remove" since 1, approval never, locks unrelated;
    SetPremiumClass(SetPremiumClass) "name_class" since 1, approval tld_change, locks unrelated;
    ZonePublish(Box<ZonePublish>) "zone_publish" since 1, approval never, locks unrelated;
    ZoneDecide(ZoneDecide) "zone_decide" since 1, approval never, locks unrelated;
    ProviderSet(ProviderSet) "provider_set" since 1, approval never, locks unrelated;
    ProviderRemove(ProviderRemove) "provider_remove" since 1, approval never, locks unrelated;
    UsageCount(Box<UsageCount>) "usage_count" since 1, approval never, locks unrelated;
    ManualEntry(ManualEntry) "book" since 1, approval manual_entry, locks unrelated;
    SellerSet(Box<SellerSet>) "seller_set" since 1, approval seller, locks unrelated;
    MonthClose(Box<MonthClose>) "month_close" since 1, approval never, locks unrelated;
    PolicyApply(Box<PolicyApply>) "policy_apply" since 1, approval always, locks unrelated;
    LevelRaise(LevelRaise) "level_raise" since 1, approval never, locks unrelated;
    SettingsSet(Box<SettingsSet>) "rules_set" since 1, approval tld_change, locks unrelated;
    RegistrantResponse(RegistrantResponse) "holder_answer" since 1, approval registrar_access, locks ignored;
    VerificationReview(VerificationReview) "holder_judge" since 1, approval review, locks ignored;
    MailBounced(MailBounced) "mail_bounced" since 1, approval never, locks ignored;
    CaseDecide(CaseDecide) "case_decide" since 1, approval case_decision, locks ignored;
    CaseOpen(CaseOpen) "case_open" since 1, approval by_effect, locks ignored;
    ManualEntryBatch(ManualEntryBatch) "book_all" since 1, approval manual_entries, locks unrelated;
    MailDone(MailDone) "mail_done" since 1, approval never, locks unrelated;
    MailAdvance(MailAdvance) "mail_place" since 1, approval never, locks unrelated;
    MailQueueAction(MailQueueAction) "mail_order" since 1, approval never, locks unrelated;
    ProviderResult(Box<ProviderResult>) "service_answer" since 1, approval registrar_access, locks ignored;
    ImportBegin(ImportBegin) "import_begin" since 1, approval always, locks ignored;
    ImportBatch(Box<ImportBatch>) "import_part" since 1, approval never, locks ignored;
    ImportEnd(ImportEnd) "import_end" since 1, approval never, locks ignored;
    ExportBegin(ExportBegin) "export_begin" since 1, approval never, locks unrelated;
    RevokeAttestations(RevokeAttestations) "registrar_distrust" since 1, approval always, locks ignored;
    DisclosureSubmit(Box<DisclosureSubmit>) "disclosure_ask" since 1, approval never, locks unrelated;
    DisclosureConfirm(DisclosureConfirm) "disclosure_confirm" since 1, approval never, locks unrelated;
    DisclosurePropose(Box<DisclosurePropose>) "disclosure_propose" since 1, approval never, locks unrelated;
    DisclosureApprove(Box<DisclosureApprove>) "disclosure_approve" since 1, approval never, locks unrelated;
    DisclosureObjection(Box<DisclosureObjection>) "disclosure_object" since 1, approval never, locks unrelated;
    DisclosureCollect(DisclosureCollect) "disclosure_collect" since 1, approval never, locks unrelated;
    DisclosureReveal(DisclosureReveal) "disclosure_look" since 1, approval never, locks unrelated;
    RequesterOpen(Box<RequesterOpen>) "requester_open" since 1, approval always, locks unrelated;
    RequesterToken(RequesterToken) "requester_token" since 1, approval always, locks unrelated;
    RequesterClose(RequesterClose) "requester_close" since 1, approval never, locks unrelated;
    RoleChange(Box<RoleChange>) "role_change" since 1, approval always, locks unrelated;
    DraftSave(Box<DraftSave>) "draft_save" since 1, approval never, locks unrelated;
    DraftDrop(DraftDrop) "draft_drop" since 1, approval never, locks unrelated;
    DrillRecord(Box<DrillRecord>) "drill_keep" since 1, approval never, locks unrelated;
    ListExport(ListExport) "list_export" since 1, approval never, locks unrelated;
    DomainSetClass(DomainSetClass) "domain_class" since 2, approval always, locks ignored;
    ContactsCopy(ContactsCopy) "contacts_copy" since 3, approval registrar_access, locks ignored;
    ListStage(Box<ListStage>) "list_stage" since 3, approval never, locks unrelated;
    LabelBatch(Box<LabelBatch>) "label_batch" since 3, approval tld_change, locks unrelated;
    TldDelete(TldDelete) "tld_delete" since 3, approval always, locks unrelated;
    RegistrarDelete(RegistrarDelete) "registrar_delete" since 3, approval always, locks unrelated;
    BrandingSet(Box<BrandingSet>) "branding_set" since 3, approval never, locks unrelated;
    RegistrantMessage(Box<RegistrantMessage>) "registrant_message" since 3, approval never, locks unrelated;
    DestinationSet(Box<DestinationSet>) "destination_set" since 3, approval always, locks unrelated;
    DestinationRemove(DestinationRemove) "destination_remove" since 3, approval always, locks unrelated;
    DeliveryRecord(Box<DeliveryRecord>) "delivery_record" since 3, approval never, locks unrelated;
    DeliveryResend(DeliveryResend) "delivery_resend" since 3, approval never, locks unrelated;
    CdsApply(Box<CdsApply>) "cds_apply" since 3, approval registrar_access, locks [Restriction];
    CdsOptOut(CdsOptOut) "cds_opt_out" since 3, approval never, locks unrelated;
    DelegationReport(Box<DelegationReport>) "delegation_report" since 3, approval never, locks unrelated;
    BankImport(Box<billing::BankImport>) "bank_import" since 3, approval bank_statement, locks unrelated;
    BankAssign(billing::BankAssign) "bank_assign" since 3, approval bank_assignment, locks unrelated;
    FiguresCount(Box<reports::FiguresCount>) "figures_count" since 3, approval never, locks unrelated;
    QueryCount(Box<reports::QueryCount>) "query_count" since 3, approval never, locks unrelated;
    StaffFiguresSet(Box<reports::StaffFiguresSet>) "figures_set" since 3, approval never, locks unrelated;
    AgpExempt(Box<reports::AgpExempt>) "agp_exempt" since 3, approval by_effect, locks unrelated;
    ReportsSend(Box<reports::ReportsSend>) "reports_send" since 3, approval never, locks unrelated;
    UserInvite(Box<UserInvite>) "user_invite" since 3, approval invitation, locks unrelated;
    RegistrarAccredit(Box<RegistrarAccredit>) "registrar_accredit" since 3, approval always, locks unrelated;
    UserEmailSet(Box<UserEmailSet>) "user_email_set" since 3, approval user_email, locks unrelated;
    UserLinkUse(Box<UserLinkUse>) "user_link_use" since 3, approval never, locks unrelated;
    PasswordResetRequest(PasswordResetRequest) "password_reset_request" since 3, approval never, locks unrelated;
    SessionAuthenticate(Box<SessionAuthenticate>) "session_authenticate" since 3, approval never, locks unrelated;
    CredentialsUpdate(Box<CredentialsUpdate>) "credentials_update" since 3, approval never, locks unrelated;
    RetentionSweep(Box<RetentionSweep>) "retention_sweep" since 3, approval never, locks [Delete];
    RegistrantLookup(RegistrantLookup) "registrant_lookup" since 3, approval never, locks unrelated;
    SubjectAccess(SubjectAccess) "subject_access" since 3, approval never, locks unrelated;
    SubjectErase(Box<SubjectErase>) "subject_erase" since 3, approval always, locks [Delete, Restriction];
    IdnTableAdd(Box<IdnTableAdd>) "idn_table_add" since 3, approval never, locks unrelated;
    DomainDecide(DomainDecide) "domain_decide" since 3, approval never, locks ignored;
    ContactSearch(ContactSearch) "contact_search" since 3, approval never, locks unrelated;
    DomainCaseOpen(Box<DomainCaseOpen>) "domain_case_open" since 3, approval new_case, locks ignored;
    DomainCaseAct(Box<DomainCaseAct>) "domain_case_act" since 3, approval case_action, locks ignored;
    FeedReport(Box<FeedReport>) "feed_report" since 3, approval never, locks unrelated;
    RegistryLockAct(Box<RegistryLockAct>) "registry_lock" since 3, approval lock_action, locks ignored;
    FindingAccept(FindingAccept) "finding_accept" since 4, approval never, locks unrelated;
    RegistrarOnboard(Box<RegistrarOnboard>) "registrar_onboard" since 4, approval always, locks unrelated;
    ImportMark(ImportMark) "import_step" since 4, approval never, locks unrelated;
    DomainCasesClose(DomainCasesClose) "domain_cases_close" since 4, approval never, locks ignored;
    DomainCasesMerge(DomainCasesMerge) "domain_cases_merge" since 4, approval never, locks unrelated;
    AttachmentBegin(Box<AttachmentBegin>) "attachment_begin" since 4, approval never, locks unrelated;
    AttachmentAppend(Box<AttachmentAppend>) "attachment_append" since 4, approval never, locks unrelated;
    AttachmentErase(AttachmentErase) "attachment_erase" since 4, approval always, locks unrelated;
    InvoiceRemind(billing::InvoiceRemind) "invoice_remind" since 4, approval never, locks unrelated;
    InboxMailSet(crate::auth::sign_in::InboxMailSet) "inbox_mail_set" since 4, approval never, locks unrelated;
    InboxMailSend(Box<crate::auth::sign_in::InboxMailSend>) "inbox_mail_send" since 4, approval never, locks unrelated;
    TmchTrustSet(Box<crate::tmch::TmchTrustSet>) "tmch_trust_set" since 4, approval always, locks unrelated;
    TmchListLoad(Box<crate::tmch::TmchListLoad>) "tmch_list_load" since 4, approval never, locks unrelated;
    LordnCreate(crate::tmch::lordn::LordnCreate) "lordn_create" since 4, approval never, locks unrelated;
    LordnRecord(Box<crate::tmch::lordn::LordnRecord>) "lordn_record" since 4, approval never, locks unrelated;
    LordnCorrect(Box<crate::tmch::lordn::LordnCorrect>) "lordn_correct" since 4,
        approval lordn_correction, locks unrelated;
    ApiTokenCreate(Box<crate::auth::api_token::ApiTokenCreate>) "api_token_create" since 4,
        approval registrar_access, locks unrelated;
    ApiTokenRevoke(crate::auth::api_token::ApiTokenRevoke) "api_token_revoke" since 4, approval never, locks unrelated;
    ApiAccessSet(crate::auth::api_token::ApiAccessSet) "api_access_set" since 4, approval always, locks unrelated;
    ApiTokensUsed(crate::auth::api_token::ApiTokensUsed) "api_tokens_used" since 4, approval never, locks unrelated;
    WebhookCreate(Box<crate::webhook::WebhookCreate>) "webhook_create" since 4, approval never, locks unrelated;
    WebhookDelete(crate::webhook::WebhookDelete) "webhook_delete" since 4, approval never, locks unrelated;
    WebhookRotate(Box<crate::webhook::WebhookRotate>) "webhook_rotate" since 4, approval never, locks unrelated;
    WebhookTest(crate::webhook::WebhookTest) "webhook_test" since 4, approval never, locks unrelated;
    WebhookRetry(crate::webhook::WebhookRetry) "webhook_retry" since 4, approval never, locks unrelated;
    WebhookRecord(Box<crate::webhook::WebhookRecord>) "webhook_record" since 4, approval never, locks unrelated;
    WebhooksSkip(crate::webhook::WebhooksSkip) "webhooks_skip" since 4, approval never, locks unrelated;
    Conditional(Box<crate::engine::conditional::Conditional>) "conditional" since 4,
        approval conditional, locks inherited;
    DomainExempt(crate::domain::DomainExempt) "domain_exempt" since 4, approval always, locks ignored;
    MaintenanceSet(Box<crate::notices::MaintenanceSet>) "maintenance_set" since 4, approval never, locks unrelated;
    MaintenanceCancel(crate::notices::MaintenanceCancel) "maintenance_cancel" since 4, approval never, locks unrelated;
    NoticeSend(crate::notices::NoticeSend) "notice_send" since 4, approval never, locks unrelated;
    RegistrantLinkRequest(crate::mail::registrant_link::RegistrantLinkRequest) "registrant_link" since 4,
        approval never, locks unrelated;
    ApplicationUpdate(Box<crate::launch::ApplicationUpdate>) "application_update" since 4,
        approval always, locks unrelated;
    ApplicationDelete(crate::launch::ApplicationDelete) "application_delete" since 4, approval always, locks unrelated;
    ApplicationDecide(crate::launch::ApplicationDecide) "application_decide" since 4,
        approval application_decision, locks unrelated;
    SandboxCreate(Box<crate::sandbox::SandboxCreate>) "sandbox_create" since 4, approval registrar_access, locks unrelated;
    SandboxAge(crate::sandbox::SandboxAge) "sandbox_age" since 4, approval always, locks ignored;
    SandboxOffer(Box<crate::sandbox::SandboxOffer>) "sandbox_offer" since 4, approval always, locks unrelated;
    SandboxRequest(crate::sandbox::SandboxRequest) "sandbox_request" since 4, approval always, locks [Transfer];
    SandboxPoll(crate::sandbox::SandboxPoll) "sandbox_poll" since 4, approval always, locks unrelated;
    SandboxBalance(crate::sandbox::SandboxBalance) "sandbox_balance" since 4, approval always, locks unrelated;
    NumbersSkip(crate::cluster::skipped_numbers::NumbersSkip) "numbers_skip" since 5, approval never, locks unrelated;
    WebhookSealUrl(Box<crate::webhook::WebhookSealUrl>) "webhook_seal_url" since 5,
        approval registrar_access, locks unrelated;
    DataRepair(Box<crate::integrity::DataRepair>) "data_repair" since 5, approval always, locks ignored;
    BankAccept(billing::BankAccept) "bank_accept" since 5, approval bank_acceptance, locks unrelated;
    ApprovalSettingsSet(ApprovalSettingsSet) "approval_settings_set" since 5, approval settings_change, locks unrelated;
    AuctionAllocate(crate::launch::AuctionAllocate) "auction_allocate" since 5, approval auction, locks unrelated;
    IndexBuild(crate::indexes::IndexBuild) "index_build" since 5, approval never, locks unrelated;
    RegistrarFreeze(crate::registrar::RegistrarFreeze) "registrar_freeze" since 5, approval never, locks unrelated;
    RegistrarUnfreeze(Box<crate::registrar::RegistrarUnfreeze>) "registrar_unfreeze" since 5,
        approval always, locks unrelated;
    BulkStart(Box<crate::bulk::BulkStart>) "bulk_start" since 5, approval always, locks unrelated;
    BulkStep(Box<crate::bulk::BulkStep>) "bulk_step" since 5, approval never, locks inherited;
    TldPause(crate::tld::TldPause) "tld_pause" since 6, approval always, locks unrelated;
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

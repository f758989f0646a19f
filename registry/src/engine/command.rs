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
        sign_in::{
            CredentialsUpdate, PasswordResetRequest, RegistrarAccredit, RegistrarOnboard,
            SessionAuthenticate, UserEmailSet, UserInvite, UserLinkUse,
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
    cluster::{
        accepted_findings::FindingAccept,
        drill_results::DrillRecord,
        lost_changes::{Loss, LostKind},
        node::{NodeAllocate, NodeCertify, NodeRemove},
        restore_hold::RestoreHold,
        test_clock::ClockAdvance,
    },
    contact::{ContactCreate, ContactDelete, ContactReveal, ContactSearch, ContactTransfer, ContactUpdate},
    crypto::keys::{AuthInfoUnset, KeyActivate, KeyPropose, KeyRetire, KeyRetired, Reseal},
    disclosure::{
        DisclosureApprove, DisclosureCollect, DisclosureConfirm, DisclosureObjection, DisclosurePropose,
        DisclosureReveal, DisclosureSubmit, RequesterClose, RequesterOpen, RequesterToken,
    },
    domain::{
        DomainCreate, DomainDecide, DomainDelete, DomainMove, DomainRenew, DomainRestore, DomainSetClass,
        DomainTransfer, DomainUpdate, transfer::contact_copies::ContactsCopy,
    },
    duties::{DeliveryRecord, DeliveryResend, DestinationRemove, DestinationSet},
    engine::{
        feature_level::{FIRST, LevelRaise},
        locks::{Lock, Locks},
        rule::Rule,
    },
    host::{HostCreate, HostDelete, HostUpdate},
    idn::IdnTableAdd,
    import::{ExportBegin, ImportBatch, ImportBegin, ImportEnd, ImportMark},
    mail::{
        outbox::{MailAdvance, MailDone, MailQueueAction},
        registrant_message::RegistrantMessage,
    },
    poll::queue::PollAck,
    privacy::{
        RetentionSweep,
        data_subject::{SubjectAccess, SubjectErase},
        registrant_history::RegistrantLookup,
    },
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

/// The column `loss` of a command's row.
macro_rules! loss {
    (routine) => {
        Loss::Routine
    };
    (compared) => {
        Loss::Compared
    };
    (objects) => {
        Loss::Objects
    };
    (money) => {
        Loss::Listed(LostKind::Money)
    };
    (privacy) => {
        Loss::Listed(LostKind::Privacy)
    };
    (decision) => {
        Loss::Listed(LostKind::Decision)
    };
    (setting) => {
        Loss::Listed(LostKind::Setting)
    };
}

/// Variant, struct, the name in the journal, metrics and logs, and the feature level that introduces the command. Then
/// its guards, which have no defaults: `approval` names a function of [`declarations`], `locks` one of [`Locks`], and
/// `loss` what a restore says if it takes the command back ([`Loss`]).
macro_rules! commands {
    ($(
        $verb:ident($carries:ty) $name:literal since $level:literal, approval $approval:ident, locks $locks:tt, loss $loss:ident;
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

            /// The name of each command that has a rule, with what its loss means.
            pub const LOSSES: &[(&str, Loss)] = &[$(($name, loss!($loss)),)*];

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
    RepositoryCreate(RepositoryCreate) "repository_found" since 1, approval never, locks unrelated, loss routine;
    RegistrarCreate(Box<RegistrarCreate>) "registrar_create" since 1, approval always, locks unrelated, loss setting;
    RegistrarPassword(Box<RegistrarPassword>) "registrar_password" since 1,
        approval registrar_access, locks unrelated, loss compared;
    TldCreate(Box<TldCreate>) "tld_create" since 1, approval tld_change, locks unrelated, loss setting;
    ReserveLabel(ReserveLabel) "mark_name" since 1, approval tld_change, locks unrelated, loss setting;
    UnreserveLabel(UnreserveLabel) "unmark_name" since 1, approval tld_change, locks unrelated, loss setting;
    DomainCreate(Box<DomainCreate>) "domain_create" since 1, approval always, locks unrelated, loss objects;
    HostCreate(Box<HostCreate>) "host_create" since 1, approval always, locks [Update], loss objects;
    ContactCreate(Box<ContactCreate>) "contact_create" since 1, approval never, locks unrelated, loss objects;
    PollAck(PollAck) "poll_ack" since 1, approval never, locks unrelated, loss routine;
    RegistrarSuspend(RegistrarSuspend) "registrar_suspend" since 1, approval always, locks unrelated, loss compared;
    RegistrarResume(RegistrarResume) "registrar_resume" since 1, approval always, locks unrelated, loss decision;
    KeyPropose(KeyPropose) "key_propose" since 1, approval never, locks unrelated, loss setting;
    KeyActivate(KeyActivate) "key_activate" since 1, approval never, locks unrelated, loss setting;
    Reseal(Box<Reseal>) "reseal" since 1, approval registrar_access, locks ignored, loss routine;
    KeyRetire(KeyRetire) "key_retire" since 1, approval always, locks unrelated, loss setting;
    AuthInfoUnset(Box<AuthInfoUnset>) "authinfo_unset" since 1, approval never, locks ignored, loss routine;
    KeyRetired(KeyRetired) "key_retired" since 1, approval never, locks unrelated, loss routine;
    NodeAllocate(NodeAllocate) "node_allocate" since 1, approval never, locks unrelated, loss routine;
    NodeRemove(NodeRemove) "node_remove" since 1, approval always, locks unrelated, loss setting;
    RegistrarUpdate(Box<RegistrarUpdate>) "registrar_update" since 1,
        approval registrar_update, locks unrelated, loss setting;
    DomainRenew(DomainRenew) "domain_renew" since 1, approval always, locks [Renew], loss objects;
    DomainDelete(DomainDelete) "domain_delete" since 1, approval always, locks [Delete], loss objects;
    DomainRestore(DomainRestore) "domain_restore" since 1, approval always, locks [Update], loss objects;
    PolicySet(Box<PolicySet>) "policy_set" since 1, approval always, locks unrelated, loss setting;
    DomainTransfer(DomainTransfer) "domain_transfer" since 1, approval always, locks [Transfer], loss objects;
    DomainUpdate(Box<DomainUpdate>) "domain_update" since 1, approval domain_update, locks [Update], loss objects;
    DomainMove(DomainMove) "domain_move" since 1, approval always, locks ignored, loss decision;
    HostDelete(HostDelete) "host_delete" since 1, approval always, locks [Delete], loss objects;
    ClockAdvance(ClockAdvance) "clock_advance" since 1, approval never, locks unrelated, loss routine;
    NodeCertify(NodeCertify) "node_certify" since 1, approval never, locks unrelated, loss routine;
    HostUpdate(Box<HostUpdate>) "host_update" since 1, approval always, locks [Update, Restriction], loss objects;
    ContactUpdate(Box<ContactUpdate>) "contact_update" since 1,
        approval contact_change, locks [Update, Restriction], loss objects;
    ContactDelete(ContactDelete) "contact_delete" since 1, approval contact_change, locks [Delete], loss objects;
    ContactTransfer(ContactTransfer) "contact_transfer" since 1,
        approval contact_change, locks [Transfer, Restriction], loss objects;
    UserAdd(Box<UserAdd>) "person_add" since 1, approval new_user, locks unrelated, loss setting;
    UserUpdate(Box<UserUpdate>) "person_update" since 1, approval user_update, locks unrelated, loss setting;
    UserSecrets(Box<UserSecrets>) "person_secrets" since 1, approval user_secrets, locks unrelated, loss compared;
    UserRemove(UserRemove) "person_remove" since 1, approval user_removal, locks unrelated, loss compared;
    SessionBegin(SessionBegin) "session_begin" since 1, approval never, locks unrelated, loss routine;
    SessionTouch(SessionTouch) "session_touch" since 1, approval never, locks unrelated, loss routine;
    SessionStepUp(SessionStepUp) "session_prove" since 1, approval never, locks unrelated, loss routine;
    SessionEnd(SessionEnd) "session_end" since 1, approval never, locks unrelated, loss compared;
    ApprovalRequest(ApprovalRequest) "approval_request" since 1, approval never, locks inherited, loss routine;
    ApprovalGrant(ApprovalGrant) "approval_grant" since 1, approval never, locks inherited, loss routine;
    ApprovalReject(ApprovalReject) "approval_refuse" since 1, approval never, locks unrelated, loss decision;
    ContactReveal(ContactReveal) "contact_look" since 1, approval never, locks unrelated, loss privacy;
    RegistrarMoveAll(RegistrarMoveAll) "registrar_move_all" since 1, approval bulk_transfer, locks ignored, loss decision;
    RestoreHold(RestoreHold) "hold" since 1, approval never, locks unrelated, loss routine;
    CommandWithTerms(Box<CommandWithTerms>) "bid" since 1, approval with_terms, locks inherited, loss routine;
    AccountSet(AccountSet) "account_set" since 1, approval credit_limit, locks unrelated, loss money;
    RecordPayment(RecordPayment) "payment" since 1, approval payment, locks unrelated, loss money;
    RegistrarSetBilling(RegistrarSetBilling) "billing_set" since 1, approval always, locks unrelated, loss money;
    TokenCreate(Box<TokenCreate>) "token_create" since 1, approval allocation_token, locks unrelated, loss setting;
    TokenRemove(TokenRemove) "token_remove" since 1, approval never, locks unrelated, loss compared;
    SetPremiumClass(SetPremiumClass) "name_class" since 1, approval tld_change, locks unrelated, loss setting;
    ZonePublish(Box<ZonePublish>) "zone_publish" since 1, approval never, locks unrelated, loss routine;
    ZoneDecide(ZoneDecide) "zone_decide" since 1, approval never, locks unrelated, loss decision;
    ProviderSet(ProviderSet) "provider_set" since 1, approval never, locks unrelated, loss compared;
    ProviderRemove(ProviderRemove) "provider_remove" since 1, approval never, locks unrelated, loss compared;
    UsageCount(Box<UsageCount>) "usage_count" since 1, approval never, locks unrelated, loss routine;
    ManualEntry(ManualEntry) "book" since 1, approval manual_entry, locks unrelated, loss money;
    SellerSet(Box<SellerSet>) "seller_set" since 1, approval seller, locks unrelated, loss money;
    MonthClose(Box<MonthClose>) "month_close" since 1, approval never, locks unrelated, loss money;
    PolicyApply(Box<PolicyApply>) "policy_apply" since 1, approval always, locks unrelated, loss setting;
    LevelRaise(LevelRaise) "level_raise" since 1, approval never, locks unrelated, loss setting;
    SettingsSet(Box<SettingsSet>) "rules_set" since 1, approval tld_change, locks unrelated, loss setting;
    RegistrantResponse(RegistrantResponse) "holder_answer" since 1, approval registrar_access, locks ignored, loss decision;
    VerificationReview(VerificationReview) "holder_judge" since 1, approval review, locks ignored, loss decision;
    MailBounced(MailBounced) "mail_bounced" since 1, approval never, locks ignored, loss decision;
    CaseDecide(CaseDecide) "case_decide" since 1, approval case_decision, locks ignored, loss decision;
    CaseOpen(CaseOpen) "case_open" since 1, approval by_effect, locks ignored, loss decision;
    ManualEntryBatch(ManualEntryBatch) "book_all" since 1, approval manual_entries, locks unrelated, loss money;
    MailDone(MailDone) "mail_done" since 1, approval never, locks unrelated, loss routine;
    MailAdvance(MailAdvance) "mail_place" since 1, approval never, locks unrelated, loss routine;
    MailQueueAction(MailQueueAction) "mail_order" since 1, approval never, locks unrelated, loss routine;
    ProviderResult(Box<ProviderResult>) "service_answer" since 1, approval registrar_access, locks ignored, loss decision;
    ImportBegin(ImportBegin) "import_begin" since 1, approval always, locks ignored, loss decision;
    ImportBatch(Box<ImportBatch>) "import_part" since 1, approval never, locks ignored, loss routine;
    ImportEnd(ImportEnd) "import_end" since 1, approval never, locks ignored, loss decision;
    ExportBegin(ExportBegin) "export_begin" since 1, approval never, locks unrelated, loss privacy;
    RevokeAttestations(RevokeAttestations) "registrar_distrust" since 1, approval always, locks ignored, loss compared;
    DisclosureSubmit(Box<DisclosureSubmit>) "disclosure_ask" since 1, approval never, locks unrelated, loss privacy;
    DisclosureConfirm(DisclosureConfirm) "disclosure_confirm" since 1, approval never, locks unrelated, loss privacy;
    DisclosurePropose(Box<DisclosurePropose>) "disclosure_propose" since 1, approval never, locks unrelated, loss privacy;
    DisclosureApprove(Box<DisclosureApprove>) "disclosure_approve" since 1, approval never, locks unrelated, loss privacy;
    DisclosureObjection(Box<DisclosureObjection>) "disclosure_object" since 1,
        approval never, locks unrelated, loss privacy;
    DisclosureCollect(DisclosureCollect) "disclosure_collect" since 1, approval never, locks unrelated, loss privacy;
    DisclosureReveal(DisclosureReveal) "disclosure_look" since 1, approval never, locks unrelated, loss privacy;
    RequesterOpen(Box<RequesterOpen>) "requester_open" since 1, approval always, locks unrelated, loss setting;
    RequesterToken(RequesterToken) "requester_token" since 1, approval always, locks unrelated, loss compared;
    RequesterClose(RequesterClose) "requester_close" since 1, approval never, locks unrelated, loss compared;
    RoleChange(Box<RoleChange>) "role_change" since 1, approval always, locks unrelated, loss setting;
    DraftSave(Box<DraftSave>) "draft_save" since 1, approval never, locks unrelated, loss setting;
    DraftDrop(DraftDrop) "draft_drop" since 1, approval never, locks unrelated, loss setting;
    DrillRecord(Box<DrillRecord>) "drill_keep" since 1, approval never, locks unrelated, loss routine;
    ListExport(ListExport) "list_export" since 1, approval never, locks unrelated, loss privacy;
    DomainSetClass(DomainSetClass) "domain_class" since 2, approval always, locks ignored, loss money;
    ContactsCopy(ContactsCopy) "contacts_copy" since 3, approval registrar_access, locks ignored, loss routine;
    ListStage(Box<ListStage>) "list_stage" since 3, approval never, locks unrelated, loss routine;
    LabelBatch(Box<LabelBatch>) "label_batch" since 3, approval tld_change, locks unrelated, loss setting;
    TldDelete(TldDelete) "tld_delete" since 3, approval always, locks unrelated, loss setting;
    RegistrarDelete(RegistrarDelete) "registrar_delete" since 3, approval always, locks unrelated, loss compared;
    BrandingSet(Box<BrandingSet>) "branding_set" since 3, approval never, locks unrelated, loss setting;
    RegistrantMessage(Box<RegistrantMessage>) "registrant_message" since 3, approval never, locks unrelated, loss routine;
    DestinationSet(Box<DestinationSet>) "destination_set" since 3, approval always, locks unrelated, loss setting;
    DestinationRemove(DestinationRemove) "destination_remove" since 3, approval always, locks unrelated, loss compared;
    DeliveryRecord(Box<DeliveryRecord>) "delivery_record" since 3, approval never, locks unrelated, loss routine;
    DeliveryResend(DeliveryResend) "delivery_resend" since 3, approval never, locks unrelated, loss routine;
    CdsApply(Box<CdsApply>) "cds_apply" since 3, approval registrar_access, locks [Restriction], loss decision;
    CdsOptOut(CdsOptOut) "cds_opt_out" since 3, approval never, locks unrelated, loss setting;
    DelegationReport(Box<DelegationReport>) "delegation_report" since 3, approval never, locks unrelated, loss routine;
    BankImport(Box<billing::BankImport>) "bank_import" since 3, approval bank_statement, locks unrelated, loss money;
    BankAssign(billing::BankAssign) "bank_assign" since 3, approval bank_assignment, locks unrelated, loss money;
    FiguresCount(Box<reports::FiguresCount>) "figures_count" since 3, approval never, locks unrelated, loss routine;
    QueryCount(Box<reports::QueryCount>) "query_count" since 3, approval never, locks unrelated, loss routine;
    StaffFiguresSet(Box<reports::StaffFiguresSet>) "figures_set" since 3, approval never, locks unrelated, loss decision;
    AgpExempt(Box<reports::AgpExempt>) "agp_exempt" since 3, approval by_effect, locks unrelated, loss money;
    ReportsSend(Box<reports::ReportsSend>) "reports_send" since 3, approval never, locks unrelated, loss decision;
    UserInvite(Box<UserInvite>) "user_invite" since 3, approval invitation, locks unrelated, loss compared;
    RegistrarAccredit(Box<RegistrarAccredit>) "registrar_accredit" since 3, approval always, locks unrelated, loss setting;
    UserEmailSet(Box<UserEmailSet>) "user_email_set" since 3, approval user_email, locks unrelated, loss compared;
    UserLinkUse(Box<UserLinkUse>) "user_link_use" since 3, approval never, locks unrelated, loss compared;
    PasswordResetRequest(PasswordResetRequest) "password_reset_request" since 3,
        approval never, locks unrelated, loss routine;
    SessionAuthenticate(Box<SessionAuthenticate>) "session_authenticate" since 3,
        approval never, locks unrelated, loss routine;
    CredentialsUpdate(Box<CredentialsUpdate>) "credentials_update" since 3, approval never, locks unrelated, loss compared;
    RetentionSweep(Box<RetentionSweep>) "retention_sweep" since 3, approval never, locks [Delete], loss routine;
    RegistrantLookup(RegistrantLookup) "registrant_lookup" since 3, approval never, locks unrelated, loss privacy;
    SubjectAccess(SubjectAccess) "subject_access" since 3, approval never, locks unrelated, loss privacy;
    SubjectErase(Box<SubjectErase>) "subject_erase" since 3, approval always, locks [Delete, Restriction], loss compared;
    IdnTableAdd(Box<IdnTableAdd>) "idn_table_add" since 3, approval never, locks unrelated, loss setting;
    DomainDecide(DomainDecide) "domain_decide" since 3, approval never, locks ignored, loss decision;
    ContactSearch(ContactSearch) "contact_search" since 3, approval never, locks unrelated, loss privacy;
    DomainCaseOpen(Box<DomainCaseOpen>) "domain_case_open" since 3, approval new_case, locks ignored, loss decision;
    DomainCaseAct(Box<DomainCaseAct>) "domain_case_act" since 3, approval case_action, locks ignored, loss decision;
    FeedReport(Box<FeedReport>) "feed_report" since 3, approval never, locks unrelated, loss decision;
    RegistryLockAct(Box<RegistryLockAct>) "registry_lock" since 3, approval lock_action, locks ignored, loss decision;
    FindingAccept(FindingAccept) "finding_accept" since 4, approval never, locks unrelated, loss decision;
    RegistrarOnboard(Box<RegistrarOnboard>) "registrar_onboard" since 4, approval always, locks unrelated, loss setting;
    ImportMark(ImportMark) "import_step" since 4, approval never, locks unrelated, loss routine;
    DomainCasesClose(DomainCasesClose) "domain_cases_close" since 4, approval never, locks ignored, loss decision;
    DomainCasesMerge(DomainCasesMerge) "domain_cases_merge" since 4, approval never, locks unrelated, loss decision;
    AttachmentBegin(Box<AttachmentBegin>) "attachment_begin" since 4, approval never, locks unrelated, loss decision;
    AttachmentAppend(Box<AttachmentAppend>) "attachment_append" since 4, approval never, locks unrelated, loss routine;
    AttachmentErase(AttachmentErase) "attachment_erase" since 4, approval always, locks unrelated, loss compared;
    InvoiceRemind(billing::InvoiceRemind) "invoice_remind" since 4, approval never, locks unrelated, loss money;
    InboxMailSet(crate::auth::sign_in::InboxMailSet) "inbox_mail_set" since 4,
        approval never, locks unrelated, loss setting;
    InboxMailSend(Box<crate::auth::sign_in::InboxMailSend>) "inbox_mail_send" since 4,
        approval never, locks unrelated, loss routine;
    TmchTrustSet(Box<crate::clearinghouse::TmchTrustSet>) "tmch_trust_set" since 4, approval always, locks unrelated, loss setting;
    TmchListLoad(Box<crate::clearinghouse::TmchListLoad>) "tmch_list_load" since 4, approval never, locks unrelated, loss routine;
    LordnCreate(crate::clearinghouse::lordn::LordnCreate) "lordn_create" since 4, approval never, locks unrelated, loss decision;
    LordnRecord(Box<crate::clearinghouse::lordn::LordnRecord>) "lordn_record" since 4,
        approval never, locks unrelated, loss decision;
    LordnCorrect(Box<crate::clearinghouse::lordn::LordnCorrect>) "lordn_correct" since 4,
        approval lordn_correction, locks unrelated, loss decision;
    ApiTokenCreate(Box<crate::auth::api_token::ApiTokenCreate>) "api_token_create" since 4,
        approval registrar_access, locks unrelated, loss setting;
    ApiTokenRevoke(crate::auth::api_token::ApiTokenRevoke) "api_token_revoke" since 4,
        approval never, locks unrelated, loss compared;
    ApiAccessSet(crate::auth::api_token::ApiAccessSet) "api_access_set" since 4,
        approval always, locks unrelated, loss setting;
    ApiTokensUsed(crate::auth::api_token::ApiTokensUsed) "api_tokens_used" since 4,
        approval never, locks unrelated, loss routine;
    WebhookCreate(Box<crate::webhook::WebhookCreate>) "webhook_create" since 4,
        approval never, locks unrelated, loss setting;
    WebhookDelete(crate::webhook::WebhookDelete) "webhook_delete" since 4, approval never, locks unrelated, loss compared;
    WebhookRotate(Box<crate::webhook::WebhookRotate>) "webhook_rotate" since 4,
        approval never, locks unrelated, loss compared;
    WebhookTest(crate::webhook::WebhookTest) "webhook_test" since 4, approval never, locks unrelated, loss routine;
    WebhookRetry(crate::webhook::WebhookRetry) "webhook_retry" since 4, approval never, locks unrelated, loss routine;
    WebhookRecord(Box<crate::webhook::WebhookRecord>) "webhook_record" since 4,
        approval never, locks unrelated, loss routine;
    WebhooksSkip(crate::webhook::WebhooksSkip) "webhooks_skip" since 4, approval never, locks unrelated, loss routine;
    Conditional(Box<crate::engine::conditional::Conditional>) "conditional" since 4,
        approval conditional, locks inherited, loss routine;
    DomainExempt(crate::domain::DomainExempt) "domain_exempt" since 4, approval always, locks ignored, loss money;
    MaintenanceSet(Box<crate::notices::MaintenanceSet>) "maintenance_set" since 4,
        approval never, locks unrelated, loss decision;
    MaintenanceCancel(crate::notices::MaintenanceCancel) "maintenance_cancel" since 4,
        approval never, locks unrelated, loss decision;
    NoticeSend(crate::notices::NoticeSend) "notice_send" since 4, approval never, locks unrelated, loss decision;
    RegistrantLinkRequest(crate::mail::registrant_link::RegistrantLinkRequest) "registrant_link" since 4,
        approval never, locks unrelated, loss routine;
    ApplicationUpdate(Box<crate::launch::ApplicationUpdate>) "application_update" since 4,
        approval always, locks unrelated, loss objects;
    ApplicationDelete(crate::launch::ApplicationDelete) "application_delete" since 4,
        approval always, locks unrelated, loss objects;
    ApplicationDecide(crate::launch::ApplicationDecide) "application_decide" since 4,
        approval application_decision, locks unrelated, loss decision;
    SandboxCreate(Box<crate::sandbox::SandboxCreate>) "sandbox_create" since 4,
        approval registrar_access, locks unrelated, loss setting;
    SandboxAge(crate::sandbox::SandboxAge) "sandbox_age" since 4, approval always, locks ignored, loss routine;
    SandboxOffer(Box<crate::sandbox::SandboxOffer>) "sandbox_offer" since 4, approval always, locks unrelated, loss routine;
    SandboxRequest(crate::sandbox::SandboxRequest) "sandbox_request" since 4,
        approval always, locks [Transfer], loss routine;
    SandboxPoll(crate::sandbox::SandboxPoll) "sandbox_poll" since 4, approval always, locks unrelated, loss routine;
    SandboxBalance(crate::sandbox::SandboxBalance) "sandbox_balance" since 4,
        approval always, locks unrelated, loss routine;
    NumbersSkip(crate::cluster::skipped_numbers::NumbersSkip) "numbers_skip" since 5,
        approval never, locks unrelated, loss routine;
    WebhookSealUrl(Box<crate::webhook::WebhookSealUrl>) "webhook_seal_url" since 5,
        approval registrar_access, locks unrelated, loss routine;
    DataRepair(Box<crate::integrity::DataRepair>) "data_repair" since 5, approval always, locks ignored, loss decision;
    BankAccept(billing::BankAccept) "bank_accept" since 5, approval bank_acceptance, locks unrelated, loss money;
    ApprovalSettingsSet(ApprovalSettingsSet) "approval_settings_set" since 5,
        approval settings_change, locks unrelated, loss setting;
    AuctionAllocate(crate::launch::AuctionAllocate) "auction_allocate" since 5,
        approval auction, locks unrelated, loss decision;
    IndexBuild(crate::indexes::IndexBuild) "index_build" since 5, approval never, locks unrelated, loss routine;
    RegistrarFreeze(crate::registrar::RegistrarFreeze) "registrar_freeze" since 5,
        approval never, locks unrelated, loss compared;
    RegistrarUnfreeze(Box<crate::registrar::RegistrarUnfreeze>) "registrar_unfreeze" since 5,
        approval always, locks unrelated, loss decision;
    BulkStart(Box<crate::bulk::BulkStart>) "bulk_start" since 5, approval always, locks unrelated, loss objects;
    BulkStep(Box<crate::bulk::BulkStep>) "bulk_step" since 5, approval never, locks inherited, loss routine;
    TldPause(crate::tld::TldPause) "tld_pause" since 6, approval always, locks unrelated, loss decision;
    BulkCancel(crate::bulk::BulkCancel) "bulk_cancel" since 6, approval never, locks unrelated, loss objects;
    MassChangeClose(crate::audit::mass_changes::MassChangeClose) "mass_change_close" since 6,
        approval never, locks unrelated, loss routine;
    AuthInfoIssue(Box<crate::domain::AuthInfoIssue>) "authinfo_issue" since 6,
        approval never, locks [Update, Transfer], loss objects;
    CardPayment(Box<billing::CardPayment>) "card_payment" since 6, approval never, locks unrelated, loss money;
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

//! All commands that change the registry's state, one row each.

mod family;
mod macros;
pub(crate) mod record_version;

pub use family::CommandFamily;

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
use macros::{commands, locks, loss, resend};
use serde::{Deserialize, Serialize};
use storage::{Read, StorageError};

storage::compile_codec_once!(Command);

// A row has the variant, the struct, the name in the journal, metrics and logs, and the feature level that introduces the
// command. The other columns have no defaults, so a new command must decide each:
//
// - `family` names a `CommandFamily`.
// - `approval` names a function of `declarations`.
// - `locks` says which locks stop it (`Locks`).
// - `loss` is what a restore says if it takes the command back (`Loss`).
// - `resend` is `yes` if an outdated request for approval may be sent again as it is (`CommandKind::can_resend`).
commands! {
    RepositoryCreate(RepositoryCreate) "repository_found" since 1, family Other,
        approval never, locks unrelated, loss routine, resend no;
    RegistrarCreate(Box<RegistrarCreate>) "registrar_create" since 1, family Registrar,
        approval always, locks unrelated, loss setting, resend no;
    RegistrarPassword(Box<RegistrarPassword>) "registrar_password" since 1, family Registrar,
        approval registrar_access, locks unrelated, loss compared, resend no;
    TldCreate(Box<TldCreate>) "tld_create" since 1, family Other,
        approval tld_change, locks unrelated, loss setting, resend no;
    ReserveLabel(ReserveLabel) "mark_name" since 1, family Other,
        approval tld_change, locks unrelated, loss setting, resend yes;
    UnreserveLabel(UnreserveLabel) "unmark_name" since 1, family Other,
        approval tld_change, locks unrelated, loss setting, resend yes;
    DomainCreate(Box<DomainCreate>) "domain_create" since 1, family Domain,
        approval always, locks unrelated, loss objects, resend yes;
    HostCreate(Box<HostCreate>) "host_create" since 1, family Host,
        approval always, locks [Update], loss objects, resend yes;
    ContactCreate(Box<ContactCreate>) "contact_create" since 1, family Contact,
        approval never, locks unrelated, loss objects, resend no;
    PollAck(PollAck) "poll_ack" since 1, family Other,
        approval never, locks unrelated, loss routine, resend no;
    RegistrarSuspend(RegistrarSuspend) "registrar_suspend" since 1, family Registrar,
        approval always, locks unrelated, loss compared, resend no;
    RegistrarResume(RegistrarResume) "registrar_resume" since 1, family Registrar,
        approval always, locks unrelated, loss decision, resend no;
    KeyPropose(KeyPropose) "key_propose" since 1, family Other,
        approval never, locks unrelated, loss setting, resend no;
    KeyActivate(KeyActivate) "key_activate" since 1, family Other,
        approval never, locks unrelated, loss setting, resend no;
    Reseal(Box<Reseal>) "reseal" since 1, family Other,
        approval registrar_access, locks ignored, loss routine, resend no;
    KeyRetire(KeyRetire) "key_retire" since 1, family Other,
        approval always, locks unrelated, loss setting, resend no;
    AuthInfoUnset(Box<AuthInfoUnset>) "authinfo_unset" since 1, family Other,
        approval never, locks ignored, loss routine, resend no;
    KeyRetired(KeyRetired) "key_retired" since 1, family Other,
        approval never, locks unrelated, loss routine, resend no;
    NodeAllocate(NodeAllocate) "node_allocate" since 1, family Other,
        approval never, locks unrelated, loss routine, resend no;
    NodeRemove(NodeRemove) "node_remove" since 1, family Other,
        approval always, locks unrelated, loss setting, resend no;
    RegistrarUpdate(Box<RegistrarUpdate>) "registrar_update" since 1, family Registrar,
        approval registrar_update, locks unrelated, loss setting, resend no;
    DomainRenew(DomainRenew) "domain_renew" since 1, family Domain,
        approval always, locks [Renew], loss objects, resend yes;
    DomainDelete(DomainDelete) "domain_delete" since 1, family Domain,
        approval always, locks [Delete], loss objects, resend yes;
    DomainRestore(DomainRestore) "domain_restore" since 1, family Domain,
        approval always, locks [Update], loss objects, resend yes;
    PolicySet(Box<PolicySet>) "policy_set" since 1, family Other,
        approval always, locks unrelated, loss setting, resend no;
    DomainTransfer(DomainTransfer) "domain_transfer" since 1, family Domain,
        approval always, locks [Transfer], loss objects, resend yes;
    DomainUpdate(Box<DomainUpdate>) "domain_update" since 1, family Domain,
        approval domain_update, locks [Update], loss objects, resend yes;
    DomainMove(DomainMove) "domain_move" since 1, family Domain,
        approval always, locks ignored, loss decision, resend yes;
    HostDelete(HostDelete) "host_delete" since 1, family Host,
        approval always, locks [Delete], loss objects, resend yes;
    ClockAdvance(ClockAdvance) "clock_advance" since 1, family Other,
        approval never, locks unrelated, loss routine, resend no;
    NodeCertify(NodeCertify) "node_certify" since 1, family Other,
        approval never, locks unrelated, loss routine, resend no;
    HostUpdate(Box<HostUpdate>) "host_update" since 1, family Host,
        approval always, locks [Update, Restriction], loss objects, resend yes;
    ContactUpdate(Box<ContactUpdate>) "contact_update" since 1, family Contact,
        approval contact_change, locks [Update, Restriction], loss objects, resend no;
    ContactDelete(ContactDelete) "contact_delete" since 1, family Contact,
        approval contact_change, locks [Delete], loss objects, resend no;
    ContactTransfer(ContactTransfer) "contact_transfer" since 1, family Contact,
        approval contact_change, locks [Transfer, Restriction], loss objects, resend no;
    UserAdd(Box<UserAdd>) "person_add" since 1, family Other,
        approval new_user, locks unrelated, loss setting, resend no;
    UserUpdate(Box<UserUpdate>) "person_update" since 1, family Other,
        approval user_update, locks unrelated, loss setting, resend no;
    UserSecrets(Box<UserSecrets>) "person_secrets" since 1, family Other,
        approval user_secrets, locks unrelated, loss compared, resend no;
    UserRemove(UserRemove) "person_remove" since 1, family Other,
        approval user_removal, locks unrelated, loss compared, resend no;
    SessionBegin(SessionBegin) "session_begin" since 1, family Session,
        approval never, locks unrelated, loss routine, resend no;
    SessionTouch(SessionTouch) "session_touch" since 1, family Session,
        approval never, locks unrelated, loss routine, resend no;
    SessionStepUp(SessionStepUp) "session_prove" since 1, family Session,
        approval never, locks unrelated, loss routine, resend no;
    SessionEnd(SessionEnd) "session_end" since 1, family Session,
        approval never, locks unrelated, loss compared, resend no;
    ApprovalRequest(ApprovalRequest) "approval_request" since 1, family Other,
        approval never, locks inherited, loss routine, resend no;
    ApprovalGrant(ApprovalGrant) "approval_grant" since 1, family Other,
        approval never, locks inherited, loss routine, resend no;
    ApprovalReject(ApprovalReject) "approval_refuse" since 1, family Other,
        approval never, locks unrelated, loss decision, resend no;
    ContactReveal(ContactReveal) "contact_look" since 1, family Contact,
        approval never, locks unrelated, loss privacy, resend no;
    RegistrarMoveAll(RegistrarMoveAll) "registrar_move_all" since 1, family Registrar,
        approval bulk_transfer, locks ignored, loss decision, resend no;
    RestoreHold(RestoreHold) "hold" since 1, family Other,
        approval never, locks unrelated, loss routine, resend no;
    CommandWithTerms(Box<CommandWithTerms>) "bid" since 1, family Other,
        approval with_terms, locks inherited, loss routine, resend no;
    AccountSet(AccountSet) "account_set" since 1, family Other,
        approval credit_limit, locks unrelated, loss money, resend no;
    RecordPayment(RecordPayment) "payment" since 1, family Other,
        approval payment, locks unrelated, loss money, resend no;
    RegistrarSetBilling(RegistrarSetBilling) "billing_set" since 1, family Other,
        approval always, locks unrelated, loss money, resend no;
    TokenCreate(Box<TokenCreate>) "token_create" since 1, family Other,
        approval allocation_token, locks unrelated, loss setting, resend no;
    TokenRemove(TokenRemove) "token_remove" since 1, family Other,
        approval never, locks unrelated, loss compared, resend no;
    SetPremiumClass(SetPremiumClass) "name_class" since 1, family Other,
        approval tld_change, locks unrelated, loss setting, resend yes;
    ZonePublish(Box<ZonePublish>) "zone_publish" since 1, family Other,
        approval never, locks unrelated, loss routine, resend no;
    ZoneDecide(ZoneDecide) "zone_decide" since 1, family Other,
        approval never, locks unrelated, loss decision, resend no;
    ProviderSet(ProviderSet) "provider_set" since 1, family Other,
        approval never, locks unrelated, loss compared, resend no;
    ProviderRemove(ProviderRemove) "provider_remove" since 1, family Other,
        approval never, locks unrelated, loss compared, resend no;
    UsageCount(Box<UsageCount>) "usage_count" since 1, family Other,
        approval never, locks unrelated, loss routine, resend no;
    ManualEntry(ManualEntry) "book" since 1, family Other,
        approval manual_entry, locks unrelated, loss money, resend no;
    SellerSet(Box<SellerSet>) "seller_set" since 1, family Other,
        approval seller, locks unrelated, loss money, resend no;
    MonthClose(Box<MonthClose>) "month_close" since 1, family Other,
        approval never, locks unrelated, loss money, resend no;
    PolicyApply(Box<PolicyApply>) "policy_apply" since 1, family Other,
        approval always, locks unrelated, loss setting, resend no;
    LevelRaise(LevelRaise) "level_raise" since 1, family Other,
        approval never, locks unrelated, loss setting, resend no;
    SettingsSet(Box<SettingsSet>) "rules_set" since 1, family Other,
        approval tld_change, locks unrelated, loss setting, resend no;
    RegistrantResponse(RegistrantResponse) "holder_answer" since 1, family Other,
        approval registrar_access, locks ignored, loss decision, resend no;
    VerificationReview(VerificationReview) "holder_judge" since 1, family Other,
        approval review, locks ignored, loss decision, resend no;
    MailBounced(MailBounced) "mail_bounced" since 1, family Mail,
        approval never, locks ignored, loss decision, resend no;
    CaseDecide(CaseDecide) "case_decide" since 1, family Other,
        approval case_decision, locks ignored, loss decision, resend no;
    CaseOpen(CaseOpen) "case_open" since 1, family Other,
        approval by_effect, locks ignored, loss decision, resend no;
    ManualEntryBatch(ManualEntryBatch) "book_all" since 1, family Other,
        approval manual_entries, locks unrelated, loss money, resend no;
    MailDone(MailDone) "mail_done" since 1, family Mail,
        approval never, locks unrelated, loss routine, resend no;
    MailAdvance(MailAdvance) "mail_place" since 1, family Mail,
        approval never, locks unrelated, loss routine, resend no;
    MailQueueAction(MailQueueAction) "mail_order" since 1, family Mail,
        approval never, locks unrelated, loss routine, resend no;
    ProviderResult(Box<ProviderResult>) "service_answer" since 1, family Other,
        approval registrar_access, locks ignored, loss decision, resend no;
    ImportBegin(ImportBegin) "import_begin" since 1, family Other,
        approval always, locks ignored, loss decision, resend no;
    ImportBatch(Box<ImportBatch>) "import_part" since 1, family Other,
        approval import_step, locks ignored, loss routine, resend no;
    ImportEnd(ImportEnd) "import_end" since 1, family Other,
        approval import_step, locks ignored, loss decision, resend no;
    ExportBegin(ExportBegin) "export_begin" since 1, family Other,
        approval never, locks unrelated, loss privacy, resend no;
    RevokeAttestations(RevokeAttestations) "registrar_distrust" since 1, family Registrar,
        approval always, locks ignored, loss compared, resend no;
    DisclosureSubmit(Box<DisclosureSubmit>) "disclosure_ask" since 1, family Other,
        approval never, locks unrelated, loss privacy, resend no;
    DisclosureConfirm(DisclosureConfirm) "disclosure_confirm" since 1, family Other,
        approval never, locks unrelated, loss privacy, resend no;
    DisclosurePropose(Box<DisclosurePropose>) "disclosure_propose" since 1, family Other,
        approval never, locks unrelated, loss privacy, resend no;
    DisclosureApprove(Box<DisclosureApprove>) "disclosure_approve" since 1, family Other,
        approval never, locks unrelated, loss privacy, resend no;
    DisclosureObjection(Box<DisclosureObjection>) "disclosure_object" since 1, family Other,
        approval never, locks unrelated, loss privacy, resend no;
    DisclosureCollect(DisclosureCollect) "disclosure_collect" since 1, family Other,
        approval never, locks unrelated, loss privacy, resend no;
    DisclosureReveal(DisclosureReveal) "disclosure_look" since 1, family Other,
        approval never, locks unrelated, loss privacy, resend no;
    RequesterOpen(Box<RequesterOpen>) "requester_open" since 1, family Other,
        approval always, locks unrelated, loss setting, resend no;
    RequesterToken(RequesterToken) "requester_token" since 1, family Other,
        approval always, locks unrelated, loss compared, resend no;
    RequesterClose(RequesterClose) "requester_close" since 1, family Other,
        approval never, locks unrelated, loss compared, resend no;
    RoleChange(Box<RoleChange>) "role_change" since 1, family Other,
        approval always, locks unrelated, loss setting, resend no;
    DraftSave(Box<DraftSave>) "draft_save" since 1, family Other,
        approval never, locks unrelated, loss setting, resend no;
    DraftDrop(DraftDrop) "draft_drop" since 1, family Other,
        approval never, locks unrelated, loss setting, resend no;
    DrillRecord(Box<DrillRecord>) "drill_keep" since 1, family Other,
        approval never, locks unrelated, loss routine, resend no;
    ListExport(ListExport) "list_export" since 1, family Other,
        approval never, locks unrelated, loss privacy, resend no;
    DomainSetClass(DomainSetClass) "domain_class" since 2, family Domain,
        approval always, locks ignored, loss money, resend yes;
    ContactsCopy(ContactsCopy) "contacts_copy" since 3, family Contact,
        approval registrar_access, locks ignored, loss routine, resend no;
    ListStage(Box<ListStage>) "list_stage" since 3, family Other,
        approval never, locks unrelated, loss routine, resend no;
    LabelBatch(Box<LabelBatch>) "label_batch" since 3, family Other,
        approval tld_change, locks unrelated, loss setting, resend yes;
    TldDelete(TldDelete) "tld_delete" since 3, family Other,
        approval always, locks unrelated, loss setting, resend no;
    RegistrarDelete(RegistrarDelete) "registrar_delete" since 3, family Registrar,
        approval always, locks unrelated, loss compared, resend no;
    BrandingSet(Box<BrandingSet>) "branding_set" since 3, family Other,
        approval never, locks unrelated, loss setting, resend no;
    RegistrantMessage(Box<RegistrantMessage>) "registrant_message" since 3, family Other,
        approval never, locks unrelated, loss routine, resend no;
    DestinationSet(Box<DestinationSet>) "destination_set" since 3, family Other,
        approval always, locks unrelated, loss setting, resend no;
    DestinationRemove(DestinationRemove) "destination_remove" since 3, family Other,
        approval always, locks unrelated, loss compared, resend no;
    DeliveryRecord(Box<DeliveryRecord>) "delivery_record" since 3, family Other,
        approval never, locks unrelated, loss routine, resend no;
    DeliveryResend(DeliveryResend) "delivery_resend" since 3, family Other,
        approval never, locks unrelated, loss routine, resend no;
    CdsApply(Box<CdsApply>) "cds_apply" since 3, family Other,
        approval registrar_access, locks [Restriction], loss decision, resend no;
    CdsOptOut(CdsOptOut) "cds_opt_out" since 3, family Other,
        approval never, locks unrelated, loss setting, resend no;
    DelegationReport(Box<DelegationReport>) "delegation_report" since 3, family Other,
        approval never, locks unrelated, loss routine, resend no;
    BankImport(Box<billing::BankImport>) "bank_import" since 3, family Other,
        approval bank_statement, locks unrelated, loss money, resend no;
    BankAssign(billing::BankAssign) "bank_assign" since 3, family Other,
        approval bank_assignment, locks unrelated, loss money, resend no;
    FiguresCount(Box<reports::FiguresCount>) "figures_count" since 3, family Other,
        approval never, locks unrelated, loss routine, resend no;
    QueryCount(Box<reports::QueryCount>) "query_count" since 3, family Other,
        approval never, locks unrelated, loss routine, resend no;
    StaffFiguresSet(Box<reports::StaffFiguresSet>) "figures_set" since 3, family Other,
        approval never, locks unrelated, loss decision, resend no;
    AgpExempt(Box<reports::AgpExempt>) "agp_exempt" since 3, family Other,
        approval by_effect, locks unrelated, loss money, resend no;
    ReportsSend(Box<reports::ReportsSend>) "reports_send" since 3, family Other,
        approval never, locks unrelated, loss decision, resend no;
    UserInvite(Box<UserInvite>) "user_invite" since 3, family Other,
        approval invitation, locks unrelated, loss compared, resend no;
    RegistrarAccredit(Box<RegistrarAccredit>) "registrar_accredit" since 3, family Registrar,
        approval always, locks unrelated, loss setting, resend no;
    UserEmailSet(Box<UserEmailSet>) "user_email_set" since 3, family Other,
        approval user_email, locks unrelated, loss compared, resend no;
    UserLinkUse(Box<UserLinkUse>) "user_link_use" since 3, family Other,
        approval never, locks unrelated, loss compared, resend no;
    PasswordResetRequest(PasswordResetRequest) "password_reset_request" since 3, family Other,
        approval never, locks unrelated, loss routine, resend no;
    SessionAuthenticate(Box<SessionAuthenticate>) "session_authenticate" since 3, family Session,
        approval never, locks unrelated, loss routine, resend no;
    CredentialsUpdate(Box<CredentialsUpdate>) "credentials_update" since 3, family Other,
        approval never, locks unrelated, loss compared, resend no;
    RetentionSweep(Box<RetentionSweep>) "retention_sweep" since 3, family Other,
        approval never, locks [Delete], loss routine, resend no;
    RegistrantLookup(RegistrantLookup) "registrant_lookup" since 3, family Other,
        approval never, locks unrelated, loss privacy, resend no;
    SubjectAccess(SubjectAccess) "subject_access" since 3, family Other,
        approval never, locks unrelated, loss privacy, resend no;
    SubjectErase(Box<SubjectErase>) "subject_erase" since 3, family Other,
        approval always, locks [Delete, Restriction], loss compared, resend no;
    IdnTableAdd(Box<IdnTableAdd>) "idn_table_add" since 3, family Other,
        approval never, locks unrelated, loss setting, resend no;
    DomainDecide(DomainDecide) "domain_decide" since 3, family Domain,
        approval never, locks ignored, loss decision, resend yes;
    ContactSearch(ContactSearch) "contact_search" since 3, family Contact,
        approval never, locks unrelated, loss privacy, resend no;
    DomainCaseOpen(Box<DomainCaseOpen>) "domain_case_open" since 3, family Domain,
        approval new_case, locks ignored, loss decision, resend yes;
    DomainCaseAct(Box<DomainCaseAct>) "domain_case_act" since 3, family Domain,
        approval case_action, locks ignored, loss decision, resend yes;
    FeedReport(Box<FeedReport>) "feed_report" since 3, family Other,
        approval never, locks unrelated, loss decision, resend no;
    RegistryLockAct(Box<RegistryLockAct>) "registry_lock" since 3, family Other,
        approval lock_action, locks ignored, loss decision, resend no;
    FindingAccept(FindingAccept) "finding_accept" since 4, family Other,
        approval never, locks unrelated, loss decision, resend no;
    RegistrarOnboard(Box<RegistrarOnboard>) "registrar_onboard" since 4, family Registrar,
        approval always, locks unrelated, loss setting, resend no;
    ImportMark(ImportMark) "import_step" since 4, family Other,
        approval never, locks unrelated, loss routine, resend no;
    DomainCasesClose(DomainCasesClose) "domain_cases_close" since 4, family Domain,
        approval by_effect, locks ignored, loss decision, resend yes;
    DomainCasesMerge(DomainCasesMerge) "domain_cases_merge" since 4, family Domain,
        approval never, locks unrelated, loss decision, resend yes;
    AttachmentBegin(Box<AttachmentBegin>) "attachment_begin" since 4, family Other,
        approval never, locks unrelated, loss decision, resend no;
    AttachmentAppend(Box<AttachmentAppend>) "attachment_append" since 4, family Other,
        approval never, locks unrelated, loss routine, resend no;
    AttachmentErase(AttachmentErase) "attachment_erase" since 4, family Other,
        approval always, locks unrelated, loss compared, resend no;
    InvoiceRemind(billing::InvoiceRemind) "invoice_remind" since 4, family Other,
        approval never, locks unrelated, loss money, resend no;
    InboxMailSet(crate::auth::sign_in::InboxMailSet) "inbox_mail_set" since 4, family Other,
        approval never, locks unrelated, loss setting, resend no;
    InboxMailSend(Box<crate::auth::sign_in::InboxMailSend>) "inbox_mail_send" since 4, family Other,
        approval never, locks unrelated, loss routine, resend no;
    TmchTrustSet(Box<crate::clearinghouse::TmchTrustSet>) "tmch_trust_set" since 4, family Other,
        approval always, locks unrelated, loss setting, resend no;
    TmchListLoad(Box<crate::clearinghouse::TmchListLoad>) "tmch_list_load" since 4, family Other,
        approval never, locks unrelated, loss routine, resend no;
    LordnCreate(crate::clearinghouse::lordn::LordnCreate) "lordn_create" since 4, family Other,
        approval never, locks unrelated, loss decision, resend no;
    LordnRecord(Box<crate::clearinghouse::lordn::LordnRecord>) "lordn_record" since 4, family Other,
        approval never, locks unrelated, loss decision, resend no;
    LordnCorrect(Box<crate::clearinghouse::lordn::LordnCorrect>) "lordn_correct" since 4, family Other,
        approval lordn_correction, locks unrelated, loss decision, resend no;
    ApiTokenCreate(Box<crate::auth::api_token::ApiTokenCreate>) "api_token_create" since 4, family Other,
        approval registrar_access, locks unrelated, loss setting, resend no;
    ApiTokenRevoke(crate::auth::api_token::ApiTokenRevoke) "api_token_revoke" since 4, family Other,
        approval never, locks unrelated, loss compared, resend no;
    ApiAccessSet(crate::auth::api_token::ApiAccessSet) "api_access_set" since 4, family Other,
        approval always, locks unrelated, loss setting, resend no;
    ApiTokensUsed(crate::auth::api_token::ApiTokensUsed) "api_tokens_used" since 4, family Other,
        approval never, locks unrelated, loss routine, resend no;
    WebhookCreate(Box<crate::webhook::WebhookCreate>) "webhook_create" since 4, family Other,
        approval never, locks unrelated, loss setting, resend no;
    WebhookDelete(crate::webhook::WebhookDelete) "webhook_delete" since 4, family Other,
        approval never, locks unrelated, loss compared, resend no;
    WebhookRotate(Box<crate::webhook::WebhookRotate>) "webhook_rotate" since 4, family Other,
        approval never, locks unrelated, loss compared, resend no;
    WebhookTest(crate::webhook::WebhookTest) "webhook_test" since 4, family Other,
        approval never, locks unrelated, loss routine, resend no;
    WebhookRetry(crate::webhook::WebhookRetry) "webhook_retry" since 4, family Other,
        approval never, locks unrelated, loss routine, resend no;
    WebhookRecord(Box<crate::webhook::WebhookRecord>) "webhook_record" since 4, family Other,
        approval never, locks unrelated, loss routine, resend no;
    WebhooksSkip(crate::webhook::WebhooksSkip) "webhooks_skip" since 4, family Other,
        approval never, locks unrelated, loss routine, resend no;
    Conditional(Box<crate::engine::conditional::Conditional>) "conditional" since 4, family Other,
        approval conditional, locks inherited, loss routine, resend no;
    DomainExempt(crate::domain::DomainExempt) "domain_exempt" since 4, family Domain,
        approval always, locks ignored, loss money, resend yes;
    MaintenanceSet(Box<crate::notices::MaintenanceSet>) "maintenance_set" since 4, family Other,
        approval never, locks unrelated, loss decision, resend no;
    MaintenanceCancel(crate::notices::MaintenanceCancel) "maintenance_cancel" since 4, family Other,
        approval never, locks unrelated, loss decision, resend no;
    NoticeSend(crate::notices::NoticeSend) "notice_send" since 4, family Other,
        approval never, locks unrelated, loss decision, resend no;
    RegistrantLinkRequest(crate::mail::registrant_link::RegistrantLinkRequest) "registrant_link" since 4, family Other,
        approval never, locks unrelated, loss routine, resend no;
    ApplicationUpdate(Box<crate::launch::ApplicationUpdate>) "application_update" since 4, family Other,
        approval always, locks unrelated, loss objects, resend no;
    ApplicationDelete(crate::launch::ApplicationDelete) "application_delete" since 4, family Other,
        approval always, locks unrelated, loss objects, resend no;
    ApplicationDecide(crate::launch::ApplicationDecide) "application_decide" since 4, family Other,
        approval application_decision, locks unrelated, loss decision, resend no;
    SandboxCreate(Box<crate::sandbox::SandboxCreate>) "sandbox_create" since 4, family Sandbox,
        approval registrar_access, locks unrelated, loss setting, resend no;
    SandboxAge(crate::sandbox::SandboxAge) "sandbox_age" since 4, family Sandbox,
        approval always, locks ignored, loss routine, resend no;
    SandboxOffer(Box<crate::sandbox::SandboxOffer>) "sandbox_offer" since 4, family Sandbox,
        approval always, locks unrelated, loss routine, resend no;
    SandboxRequest(crate::sandbox::SandboxRequest) "sandbox_request" since 4, family Sandbox,
        approval always, locks [Transfer], loss routine, resend no;
    SandboxPoll(crate::sandbox::SandboxPoll) "sandbox_poll" since 4, family Sandbox,
        approval always, locks unrelated, loss routine, resend no;
    SandboxBalance(crate::sandbox::SandboxBalance) "sandbox_balance" since 4, family Sandbox,
        approval always, locks unrelated, loss routine, resend no;
    NumbersSkip(crate::cluster::skipped_numbers::NumbersSkip) "numbers_skip" since 5, family Other,
        approval never, locks unrelated, loss routine, resend no;
    WebhookSealUrl(Box<crate::webhook::WebhookSealUrl>) "webhook_seal_url" since 5, family Other,
        approval registrar_access, locks unrelated, loss routine, resend no;
    DataRepair(Box<crate::integrity::DataRepair>) "data_repair" since 5, family Other,
        approval always, locks ignored, loss decision, resend no;
    BankAccept(billing::BankAccept) "bank_accept" since 5, family Other,
        approval bank_acceptance, locks unrelated, loss money, resend no;
    ApprovalSettingsSet(ApprovalSettingsSet) "approval_settings_set" since 5, family Other,
        approval settings_change, locks unrelated, loss setting, resend no;
    AuctionAllocate(crate::launch::AuctionAllocate) "auction_allocate" since 5, family Other,
        approval auction, locks unrelated, loss decision, resend no;
    IndexBuild(crate::indexes::IndexBuild) "index_build" since 5, family Other,
        approval never, locks unrelated, loss routine, resend no;
    RegistrarFreeze(crate::registrar::RegistrarFreeze) "registrar_freeze" since 5, family Registrar,
        approval never, locks unrelated, loss compared, resend no;
    RegistrarUnfreeze(Box<crate::registrar::RegistrarUnfreeze>) "registrar_unfreeze" since 5, family Registrar,
        approval always, locks unrelated, loss decision, resend no;
    BulkStart(Box<crate::bulk::BulkStart>) "bulk_start" since 5, family Other,
        approval always, locks unrelated, loss objects, resend no;
    BulkStep(Box<crate::bulk::BulkStep>) "bulk_step" since 5, family Other,
        approval never, locks inherited, loss routine, resend no;
    TldPause(crate::tld::TldPause) "tld_pause" since 6, family Other,
        approval always, locks unrelated, loss decision, resend yes;
    BulkCancel(crate::bulk::BulkCancel) "bulk_cancel" since 6, family Other,
        approval never, locks unrelated, loss objects, resend no;
    MassChangeClose(crate::audit::mass_changes::MassChangeClose) "mass_change_close" since 6, family Other,
        approval never, locks unrelated, loss routine, resend no;
    AuthInfoIssue(Box<crate::domain::AuthInfoIssue>) "authinfo_issue" since 6, family Other,
        approval never, locks [Update, Transfer], loss objects, resend no;
    CardPayment(Box<billing::CardPayment>) "card_payment" since 6, family Other,
        approval never, locks unrelated, loss money, resend no;
    UserSuspend(crate::auth::UserSuspend) "user_suspend" since 8, family Other,
        approval never, locks unrelated, loss compared, resend no;
    UserResume(crate::auth::UserResume) "user_resume" since 8, family Other,
        approval user_resumption, locks unrelated, loss decision, resend no;
    LinksResend(crate::mail::awaited_links::LinksResend) "links_resend" since 8, family Other,
        approval never, locks unrelated, loss routine, resend no;
    PaymentReverse(billing::PaymentReverse) "payment_reverse" since 8, family Other,
        approval payment_reversal, locks unrelated, loss money, resend no;
    InvoiceCorrect(Box<billing::InvoiceCorrect>) "invoice_correct" since 8, family Other,
        approval always, locks unrelated, loss money, resend no;
}

impl Command {
    /// The name in the journal, metrics and logs. Decisions match on [`Command::kind`] instead.
    pub fn name(&self) -> &'static str {
        self.kind().name()
    }

    /// The object that the command is about, as the journal names it.
    pub fn object(&self) -> String {
        self.rule().map(Rule::object).unwrap_or_default()
    }

    /// Whether the command leaves a row in the journal (and so has a remembered outcome).
    pub fn is_journalled(&self) -> bool {
        self.rule().is_some()
    }
}

//! All commands that change the registry's state, one row each.

mod family;
mod macros;
pub(crate) mod name_bindings;
pub(crate) mod record_version;
mod step_up;
pub(crate) mod usage;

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
        test_clock::ClockAdvance,
    },
    contact::{ContactCreate, ContactDelete, ContactReveal, ContactSearch, ContactTransfer, ContactUpdate},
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
    key_rotation::{AuthInfoUnset, KeyActivate, KeyPropose, KeyRetire, KeyRetired, Reseal},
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
    repository::{RepositoryCreate, SettingsSet, restore_hold::RestoreHold},
    tld::{
        DraftDrop, DraftSave, LabelBatch, ListStage, PolicyApply, PolicySet, ReserveLabel, SetPremiumClass,
        TldCreate, TldDelete, UnreserveLabel, branding::BrandingSet,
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
// - `step_up` names a function of `step_up`: whether the panel asks for a fresh second factor.
commands! {
    RepositoryCreate(RepositoryCreate) "repository_found" since 1, family Other,
        approval never, locks unrelated, loss routine, resend no, step_up never;
    RegistrarCreate(Box<RegistrarCreate>) "registrar_create" since 1, family Registrar,
        approval always, locks unrelated, loss setting, resend no, step_up always;
    RegistrarPassword(Box<RegistrarPassword>) "registrar_password" since 1, family Registrar,
        approval registrar_access, locks unrelated, loss compared, resend no, step_up always;
    TldCreate(Box<TldCreate>) "tld_create" since 1, family Other,
        approval tld_change, locks unrelated, loss setting, resend no, step_up never;
    ReserveLabel(ReserveLabel) "mark_name" since 1, family Other,
        approval tld_change, locks unrelated, loss setting, resend yes, step_up never;
    UnreserveLabel(UnreserveLabel) "unmark_name" since 1, family Other,
        approval tld_change, locks unrelated, loss setting, resend yes, step_up never;
    DomainCreate(Box<DomainCreate>) "domain_create" since 1, family Domain,
        approval always, locks unrelated, loss objects, resend yes, step_up never;
    HostCreate(Box<HostCreate>) "host_create" since 1, family Host,
        approval always, locks [Update], loss objects, resend yes, step_up never;
    ContactCreate(Box<ContactCreate>) "contact_create" since 1, family Contact,
        approval never, locks unrelated, loss objects, resend no, step_up never;
    PollAck(PollAck) "poll_ack" since 1, family Other,
        approval never, locks unrelated, loss routine, resend no, step_up never;
    RegistrarSuspend(RegistrarSuspend) "registrar_suspend" since 1, family Registrar,
        approval always, locks unrelated, loss compared, resend no, step_up never;
    RegistrarResume(RegistrarResume) "registrar_resume" since 1, family Registrar,
        approval always, locks unrelated, loss decision, resend no, step_up never;
    KeyPropose(KeyPropose) "key_propose" since 1, family Other,
        approval never, locks unrelated, loss setting, resend no, step_up never;
    KeyActivate(KeyActivate) "key_activate" since 1, family Other,
        approval never, locks unrelated, loss setting, resend no, step_up never;
    Reseal(Box<Reseal>) "reseal" since 1, family Other,
        approval registrar_access, locks ignored, loss routine, resend no, step_up never;
    KeyRetire(KeyRetire) "key_retire" since 1, family Other,
        approval always, locks unrelated, loss compared, resend no, step_up never;
    AuthInfoUnset(Box<AuthInfoUnset>) "authinfo_unset" since 1, family Other,
        approval never, locks ignored, loss routine, resend no, step_up never;
    KeyRetired(KeyRetired) "key_retired" since 1, family Other,
        approval never, locks unrelated, loss routine, resend no, step_up never;
    NodeAllocate(NodeAllocate) "node_allocate" since 1, family Other,
        approval never, locks unrelated, loss routine, resend no, step_up never;
    NodeRemove(NodeRemove) "node_remove" since 1, family Other,
        approval always, locks unrelated, loss setting, resend no, step_up never;
    RegistrarUpdate(Box<RegistrarUpdate>) "registrar_update" since 1, family Registrar,
        approval registrar_update, locks unrelated, loss setting, resend no, step_up always;
    DomainRenew(DomainRenew) "domain_renew" since 1, family Domain,
        approval always, locks [Renew], loss objects, resend yes, step_up never;
    DomainDelete(DomainDelete) "domain_delete" since 1, family Domain,
        approval always, locks [Delete], loss objects, resend yes, step_up never;
    DomainRestore(DomainRestore) "domain_restore" since 1, family Domain,
        approval always, locks [Update], loss objects, resend yes, step_up never;
    PolicySet(Box<PolicySet>) "policy_set" since 1, family Other,
        approval always, locks unrelated, loss setting, resend no, step_up always;
    DomainTransfer(DomainTransfer) "domain_transfer" since 1, family Domain,
        approval always, locks [Transfer], loss objects, resend yes, step_up never;
    DomainUpdate(Box<DomainUpdate>) "domain_update" since 1, family Domain,
        approval domain_update, locks [Update], loss objects, resend yes, step_up never;
    DomainMove(DomainMove) "domain_move" since 1, family Domain,
        approval always, locks ignored, loss decision, resend yes, step_up never;
    HostDelete(HostDelete) "host_delete" since 1, family Host,
        approval always, locks [Delete], loss objects, resend yes, step_up never;
    ClockAdvance(ClockAdvance) "clock_advance" since 1, family Other,
        approval never, locks unrelated, loss routine, resend no, step_up never;
    NodeCertify(NodeCertify) "node_certify" since 1, family Other,
        approval never, locks unrelated, loss routine, resend no, step_up never;
    HostUpdate(Box<HostUpdate>) "host_update" since 1, family Host,
        approval always, locks [Update, Restriction], loss objects, resend yes, step_up never;
    ContactUpdate(Box<ContactUpdate>) "contact_update" since 1, family Contact,
        approval contact_change, locks [Update, Restriction], loss objects, resend no, step_up never;
    ContactDelete(ContactDelete) "contact_delete" since 1, family Contact,
        approval contact_change, locks [Delete], loss objects, resend no, step_up never;
    ContactTransfer(ContactTransfer) "contact_transfer" since 1, family Contact,
        approval contact_change, locks [Transfer, Restriction], loss objects, resend no, step_up never;
    UserAdd(Box<UserAdd>) "person_add" since 1, family Other,
        approval new_user, locks unrelated, loss setting, resend no, step_up always;
    UserUpdate(Box<UserUpdate>) "person_update" since 1, family Other,
        approval user_update, locks unrelated, loss setting, resend no, step_up always;
    UserSecrets(Box<UserSecrets>) "person_secrets" since 1, family Other,
        approval user_secrets, locks unrelated, loss compared, resend no, step_up always;
    UserRemove(UserRemove) "person_remove" since 1, family Other,
        approval user_removal, locks unrelated, loss compared, resend no, step_up always;
    SessionBegin(SessionBegin) "session_begin" since 1, family Session,
        approval never, locks unrelated, loss routine, resend no, step_up never;
    SessionTouch(SessionTouch) "session_touch" since 1, family Session,
        approval never, locks unrelated, loss routine, resend no, step_up never;
    SessionStepUp(SessionStepUp) "session_prove" since 1, family Session,
        approval never, locks unrelated, loss routine, resend no, step_up never;
    SessionEnd(SessionEnd) "session_end" since 1, family Session,
        approval never, locks unrelated, loss compared, resend no, step_up never;
    ApprovalRequest(ApprovalRequest) "approval_request" since 1, family Other,
        approval never, locks inherited, loss routine, resend no, step_up never;
    ApprovalGrant(ApprovalGrant) "approval_grant" since 1, family Other,
        approval never, locks inherited, loss routine, resend no, step_up always;
    ApprovalReject(ApprovalReject) "approval_refuse" since 1, family Other,
        approval never, locks unrelated, loss decision, resend no, step_up never;
    ContactReveal(ContactReveal) "contact_look" since 1, family Contact,
        approval never, locks unrelated, loss privacy, resend no, step_up never;
    RegistrarMoveAll(RegistrarMoveAll) "registrar_move_all" since 1, family Registrar,
        approval bulk_transfer, locks ignored, loss decision, resend no, step_up never;
    RestoreHold(RestoreHold) "hold" since 1, family Other,
        approval never, locks unrelated, loss routine, resend no, step_up never;
    CommandWithTerms(Box<CommandWithTerms>) "bid" since 1, family Other,
        approval with_terms, locks inherited, loss routine, resend no, step_up never;
    AccountSet(AccountSet) "account_set" since 1, family Other,
        approval credit_limit, locks unrelated, loss money, resend no, step_up never;
    RecordPayment(RecordPayment) "payment" since 1, family Other,
        approval payment, locks unrelated, loss money, resend no, step_up never;
    RegistrarSetBilling(RegistrarSetBilling) "billing_set" since 1, family Other,
        approval always, locks unrelated, loss money, resend no, step_up never;
    TokenCreate(Box<TokenCreate>) "token_create" since 1, family Other,
        approval allocation_token, locks unrelated, loss setting, resend no, step_up never;
    TokenRemove(TokenRemove) "token_remove" since 1, family Other,
        approval never, locks unrelated, loss compared, resend no, step_up never;
    SetPremiumClass(SetPremiumClass) "name_class" since 1, family Other,
        approval tld_change, locks unrelated, loss setting, resend yes, step_up never;
    ZonePublish(Box<ZonePublish>) "zone_publish" since 1, family Other,
        approval never, locks unrelated, loss routine, resend no, step_up never;
    ZoneDecide(ZoneDecide) "zone_decide" since 1, family Other,
        approval never, locks unrelated, loss decision, resend no, step_up never;
    ProviderSet(ProviderSet) "provider_set" since 1, family Other,
        approval never, locks unrelated, loss compared, resend no, step_up never;
    ProviderRemove(ProviderRemove) "provider_remove" since 1, family Other,
        approval never, locks unrelated, loss compared, resend no, step_up never;
    UsageCount(Box<UsageCount>) "usage_count" since 1, family Other,
        approval never, locks unrelated, loss routine, resend no, step_up never;
    ManualEntry(ManualEntry) "book" since 1, family Other,
        approval manual_entry, locks unrelated, loss money, resend no, step_up never;
    SellerSet(Box<SellerSet>) "seller_set" since 1, family Other,
        approval seller, locks unrelated, loss money, resend no, step_up always;
    MonthClose(Box<MonthClose>) "month_close" since 1, family Other,
        approval never, locks unrelated, loss money, resend no, step_up never;
    PolicyApply(Box<PolicyApply>) "policy_apply" since 1, family Other,
        approval always, locks unrelated, loss setting, resend no, step_up always;
    LevelRaise(LevelRaise) "level_raise" since 1, family Other,
        approval never, locks unrelated, loss setting, resend no, step_up never;
    SettingsSet(Box<SettingsSet>) "rules_set" since 1, family Other,
        approval tld_change, locks unrelated, loss setting, resend no, step_up never;
    RegistrantResponse(RegistrantResponse) "holder_answer" since 1, family Other,
        approval registrar_access, locks ignored, loss decision, resend no, step_up never;
    VerificationReview(VerificationReview) "holder_judge" since 1, family Other,
        approval review, locks ignored, loss decision, resend no, step_up never;
    MailBounced(MailBounced) "mail_bounced" since 1, family Mail,
        approval never, locks ignored, loss decision, resend no, step_up never;
    CaseDecide(CaseDecide) "case_decide" since 1, family Other,
        approval case_decision, locks ignored, loss decision, resend no, step_up never;
    CaseOpen(CaseOpen) "case_open" since 1, family Other,
        approval by_effect, locks ignored, loss decision, resend no, step_up never;
    ManualEntryBatch(ManualEntryBatch) "book_all" since 1, family Other,
        approval manual_entries, locks unrelated, loss money, resend no, step_up never;
    MailDone(MailDone) "mail_done" since 1, family Mail,
        approval never, locks unrelated, loss routine, resend no, step_up never;
    MailAdvance(MailAdvance) "mail_place" since 1, family Mail,
        approval never, locks unrelated, loss routine, resend no, step_up never;
    MailQueueAction(MailQueueAction) "mail_order" since 1, family Mail,
        approval never, locks unrelated, loss routine, resend no, step_up never;
    ProviderResult(Box<ProviderResult>) "service_answer" since 1, family Other,
        approval registrar_access, locks ignored, loss decision, resend no, step_up never;
    ImportBegin(ImportBegin) "import_begin" since 1, family Other,
        approval always, locks ignored, loss decision, resend no, step_up never;
    ImportBatch(Box<ImportBatch>) "import_part" since 1, family Other,
        approval import_step, locks ignored, loss routine, resend no, step_up never;
    ImportEnd(ImportEnd) "import_end" since 1, family Other,
        approval import_step, locks ignored, loss decision, resend no, step_up never;
    ExportBegin(ExportBegin) "export_begin" since 1, family Other,
        approval never, locks unrelated, loss privacy, resend no, step_up never;
    RevokeAttestations(RevokeAttestations) "registrar_distrust" since 1, family Registrar,
        approval always, locks ignored, loss compared, resend no, step_up never;
    DisclosureSubmit(Box<DisclosureSubmit>) "disclosure_ask" since 1, family Other,
        approval never, locks unrelated, loss privacy, resend no, step_up never;
    DisclosureConfirm(DisclosureConfirm) "disclosure_confirm" since 1, family Other,
        approval never, locks unrelated, loss privacy, resend no, step_up never;
    DisclosurePropose(Box<DisclosurePropose>) "disclosure_propose" since 1, family Other,
        approval never, locks unrelated, loss privacy, resend no, step_up never;
    DisclosureApprove(Box<DisclosureApprove>) "disclosure_approve" since 1, family Other,
        approval never, locks unrelated, loss privacy, resend no, step_up never;
    DisclosureObjection(Box<DisclosureObjection>) "disclosure_object" since 1, family Other,
        approval never, locks unrelated, loss privacy, resend no, step_up never;
    DisclosureCollect(DisclosureCollect) "disclosure_collect" since 1, family Other,
        approval never, locks unrelated, loss privacy, resend no, step_up never;
    DisclosureReveal(DisclosureReveal) "disclosure_look" since 1, family Other,
        approval never, locks unrelated, loss privacy, resend no, step_up never;
    RequesterOpen(Box<RequesterOpen>) "requester_open" since 1, family Other,
        approval always, locks unrelated, loss setting, resend no, step_up never;
    RequesterToken(RequesterToken) "requester_token" since 1, family Other,
        approval always, locks unrelated, loss compared, resend no, step_up never;
    RequesterClose(RequesterClose) "requester_close" since 1, family Other,
        approval never, locks unrelated, loss compared, resend no, step_up never;
    RoleChange(Box<RoleChange>) "role_change" since 1, family Other,
        approval always, locks unrelated, loss setting, resend no, step_up always;
    DraftSave(Box<DraftSave>) "draft_save" since 1, family Other,
        approval never, locks unrelated, loss setting, resend no, step_up never;
    DraftDrop(DraftDrop) "draft_drop" since 1, family Other,
        approval never, locks unrelated, loss setting, resend no, step_up never;
    DrillRecord(Box<DrillRecord>) "drill_keep" since 1, family Other,
        approval never, locks unrelated, loss routine, resend no, step_up never;
    ListExport(ListExport) "list_export" since 1, family Other,
        approval never, locks unrelated, loss privacy, resend no, step_up never;
    DomainSetClass(DomainSetClass) "domain_class" since 2, family Domain,
        approval always, locks ignored, loss money, resend yes, step_up never;
    ContactsCopy(ContactsCopy) "contacts_copy" since 3, family Contact,
        approval registrar_access, locks ignored, loss routine, resend no, step_up never;
    ListStage(Box<ListStage>) "list_stage" since 3, family Other,
        approval never, locks unrelated, loss routine, resend no, step_up never;
    LabelBatch(Box<LabelBatch>) "label_batch" since 3, family Other,
        approval tld_change, locks unrelated, loss setting, resend yes, step_up never;
    TldDelete(TldDelete) "tld_delete" since 3, family Other,
        approval always, locks unrelated, loss setting, resend no, step_up never;
    RegistrarDelete(RegistrarDelete) "registrar_delete" since 3, family Registrar,
        approval always, locks unrelated, loss compared, resend no, step_up never;
    BrandingSet(Box<BrandingSet>) "branding_set" since 3, family Other,
        approval never, locks unrelated, loss setting, resend no, step_up never;
    RegistrantMessage(Box<RegistrantMessage>) "registrant_message" since 3, family Other,
        approval never, locks unrelated, loss routine, resend no, step_up never;
    DestinationSet(Box<DestinationSet>) "destination_set" since 3, family Other,
        approval always, locks unrelated, loss setting, resend no, step_up never;
    DestinationRemove(DestinationRemove) "destination_remove" since 3, family Other,
        approval always, locks unrelated, loss compared, resend no, step_up never;
    DeliveryRecord(Box<DeliveryRecord>) "delivery_record" since 3, family Other,
        approval never, locks unrelated, loss routine, resend no, step_up never;
    DeliveryResend(DeliveryResend) "delivery_resend" since 3, family Other,
        approval never, locks unrelated, loss routine, resend no, step_up never;
    CdsApply(Box<CdsApply>) "cds_apply" since 3, family Other,
        approval registrar_access, locks [Restriction], loss decision, resend no, step_up never;
    CdsOptOut(CdsOptOut) "cds_opt_out" since 3, family Other,
        approval never, locks unrelated, loss setting, resend no, step_up never;
    DelegationReport(Box<DelegationReport>) "delegation_report" since 3, family Other,
        approval never, locks unrelated, loss routine, resend no, step_up never;
    BankImport(Box<billing::BankImport>) "bank_import" since 3, family Other,
        approval bank_statement, locks unrelated, loss money, resend no, step_up never;
    BankAssign(billing::BankAssign) "bank_assign" since 3, family Other,
        approval bank_assignment, locks unrelated, loss money, resend no, step_up never;
    FiguresCount(Box<reports::FiguresCount>) "figures_count" since 3, family Other,
        approval never, locks unrelated, loss routine, resend no, step_up never;
    QueryCount(Box<reports::QueryCount>) "query_count" since 3, family Other,
        approval never, locks unrelated, loss routine, resend no, step_up never;
    StaffFiguresSet(Box<reports::StaffFiguresSet>) "figures_set" since 3, family Other,
        approval never, locks unrelated, loss decision, resend no, step_up never;
    AgpExempt(Box<reports::AgpExempt>) "agp_exempt" since 3, family Other,
        approval by_effect, locks unrelated, loss money, resend no, step_up never;
    ReportsSend(Box<reports::ReportsSend>) "reports_send" since 3, family Other,
        approval never, locks unrelated, loss decision, resend no, step_up never;
    UserInvite(Box<UserInvite>) "user_invite" since 3, family Other,
        approval invitation, locks unrelated, loss compared, resend no, step_up always;
    RegistrarAccredit(Box<RegistrarAccredit>) "registrar_accredit" since 3, family Registrar,
        approval always, locks unrelated, loss setting, resend no, step_up always;
    UserEmailSet(Box<UserEmailSet>) "user_email_set" since 3, family Other,
        approval user_email, locks unrelated, loss compared, resend no, step_up always;
    UserLinkUse(Box<UserLinkUse>) "user_link_use" since 3, family Other,
        approval never, locks unrelated, loss compared, resend no, step_up never;
    PasswordResetRequest(PasswordResetRequest) "password_reset_request" since 3, family Other,
        approval never, locks unrelated, loss routine, resend no, step_up never;
    SessionAuthenticate(Box<SessionAuthenticate>) "session_authenticate" since 3, family Session,
        approval never, locks unrelated, loss routine, resend no, step_up never;
    CredentialsUpdate(Box<CredentialsUpdate>) "credentials_update" since 3, family Other,
        approval never, locks unrelated, loss compared, resend no, step_up never;
    RetentionSweep(Box<RetentionSweep>) "retention_sweep" since 3, family Other,
        approval never, locks [Delete], loss routine, resend no, step_up never;
    RegistrantLookup(RegistrantLookup) "registrant_lookup" since 3, family Other,
        approval never, locks unrelated, loss privacy, resend no, step_up never;
    SubjectAccess(SubjectAccess) "subject_access" since 3, family Other,
        approval never, locks unrelated, loss privacy, resend no, step_up never;
    SubjectErase(Box<SubjectErase>) "subject_erase" since 3, family Other,
        approval always, locks [Delete, Restriction], loss compared, resend no, step_up always;
    IdnTableAdd(Box<IdnTableAdd>) "idn_table_add" since 3, family Other,
        approval never, locks unrelated, loss setting, resend no, step_up never;
    DomainDecide(DomainDecide) "domain_decide" since 3, family Domain,
        approval never, locks ignored, loss decision, resend yes, step_up never;
    ContactSearch(ContactSearch) "contact_search" since 3, family Contact,
        approval never, locks unrelated, loss privacy, resend no, step_up never;
    DomainCaseOpen(Box<DomainCaseOpen>) "domain_case_open" since 3, family Domain,
        approval new_case, locks ignored, loss decision, resend yes, step_up new_case;
    DomainCaseAct(Box<DomainCaseAct>) "domain_case_act" since 3, family Domain,
        approval case_action, locks ignored, loss decision, resend yes, step_up case_action;
    FeedReport(Box<FeedReport>) "feed_report" since 3, family Other,
        approval never, locks unrelated, loss decision, resend no, step_up never;
    RegistryLockAct(Box<RegistryLockAct>) "registry_lock" since 3, family Other,
        approval lock_action, locks ignored, loss decision, resend no, step_up lock_action;
    FindingAccept(FindingAccept) "finding_accept" since 4, family Other,
        approval never, locks unrelated, loss decision, resend no, step_up never;
    RegistrarOnboard(Box<RegistrarOnboard>) "registrar_onboard" since 4, family Registrar,
        approval always, locks unrelated, loss setting, resend no, step_up always;
    ImportMark(ImportMark) "import_step" since 4, family Other,
        approval never, locks unrelated, loss routine, resend no, step_up never;
    DomainCasesClose(DomainCasesClose) "domain_cases_close" since 4, family Domain,
        approval by_effect, locks ignored, loss decision, resend yes, step_up never;
    DomainCasesMerge(DomainCasesMerge) "domain_cases_merge" since 4, family Domain,
        approval never, locks unrelated, loss decision, resend yes, step_up never;
    AttachmentBegin(Box<AttachmentBegin>) "attachment_begin" since 4, family Other,
        approval never, locks unrelated, loss decision, resend no, step_up never;
    AttachmentAppend(Box<AttachmentAppend>) "attachment_append" since 4, family Other,
        approval never, locks unrelated, loss routine, resend no, step_up never;
    AttachmentErase(AttachmentErase) "attachment_erase" since 4, family Other,
        approval always, locks unrelated, loss compared, resend no, step_up always;
    InvoiceRemind(billing::InvoiceRemind) "invoice_remind" since 4, family Other,
        approval never, locks unrelated, loss money, resend no, step_up never;
    InboxMailSet(crate::auth::sign_in::InboxMailSet) "inbox_mail_set" since 4, family Other,
        approval never, locks unrelated, loss setting, resend no, step_up never;
    InboxMailSend(Box<crate::auth::sign_in::InboxMailSend>) "inbox_mail_send" since 4, family Other,
        approval never, locks unrelated, loss routine, resend no, step_up never;
    TmchTrustSet(Box<crate::clearinghouse::TmchTrustSet>) "tmch_trust_set" since 4, family Other,
        approval always, locks unrelated, loss setting, resend no, step_up never;
    TmchListLoad(Box<crate::clearinghouse::TmchListLoad>) "tmch_list_load" since 4, family Other,
        approval never, locks unrelated, loss routine, resend no, step_up never;
    LordnCreate(crate::clearinghouse::lordn::LordnCreate) "lordn_create" since 4, family Other,
        approval never, locks unrelated, loss decision, resend no, step_up never;
    LordnRecord(Box<crate::clearinghouse::lordn::LordnRecord>) "lordn_record" since 4, family Other,
        approval never, locks unrelated, loss decision, resend no, step_up never;
    LordnCorrect(Box<crate::clearinghouse::lordn::LordnCorrect>) "lordn_correct" since 4, family Other,
        approval lordn_correction, locks unrelated, loss decision, resend no, step_up never;
    ApiTokenCreate(Box<crate::auth::api_token::ApiTokenCreate>) "api_token_create" since 4, family Other,
        approval registrar_access, locks unrelated, loss setting, resend no, step_up always;
    ApiTokenRevoke(crate::auth::api_token::ApiTokenRevoke) "api_token_revoke" since 4, family Other,
        approval never, locks unrelated, loss compared, resend no, step_up never;
    ApiAccessSet(crate::auth::api_token::ApiAccessSet) "api_access_set" since 4, family Other,
        approval always, locks unrelated, loss setting, resend no, step_up never;
    ApiTokensUsed(crate::auth::api_token::ApiTokensUsed) "api_tokens_used" since 4, family Other,
        approval never, locks unrelated, loss routine, resend no, step_up never;
    WebhookCreate(Box<crate::webhook::WebhookCreate>) "webhook_create" since 4, family Other,
        approval never, locks unrelated, loss setting, resend no, step_up never;
    WebhookDelete(crate::webhook::WebhookDelete) "webhook_delete" since 4, family Other,
        approval never, locks unrelated, loss compared, resend no, step_up never;
    WebhookRotate(Box<crate::webhook::WebhookRotate>) "webhook_rotate" since 4, family Other,
        approval never, locks unrelated, loss compared, resend no, step_up never;
    WebhookTest(crate::webhook::WebhookTest) "webhook_test" since 4, family Other,
        approval never, locks unrelated, loss routine, resend no, step_up never;
    WebhookRetry(crate::webhook::WebhookRetry) "webhook_retry" since 4, family Other,
        approval never, locks unrelated, loss routine, resend no, step_up never;
    WebhookRecord(Box<crate::webhook::WebhookRecord>) "webhook_record" since 4, family Other,
        approval never, locks unrelated, loss routine, resend no, step_up never;
    WebhooksSkip(crate::webhook::WebhooksSkip) "webhooks_skip" since 4, family Other,
        approval never, locks unrelated, loss routine, resend no, step_up never;
    Conditional(Box<crate::engine::conditional::Conditional>) "conditional" since 4, family Other,
        approval conditional, locks inherited, loss routine, resend no, step_up conditional;
    DomainExempt(crate::domain::DomainExempt) "domain_exempt" since 4, family Domain,
        approval always, locks ignored, loss money, resend yes, step_up never;
    MaintenanceSet(Box<crate::notices::MaintenanceSet>) "maintenance_set" since 4, family Other,
        approval never, locks unrelated, loss decision, resend no, step_up never;
    MaintenanceCancel(crate::notices::MaintenanceCancel) "maintenance_cancel" since 4, family Other,
        approval never, locks unrelated, loss decision, resend no, step_up never;
    NoticeSend(crate::notices::NoticeSend) "notice_send" since 4, family Other,
        approval never, locks unrelated, loss decision, resend no, step_up never;
    RegistrantLinkRequest(crate::mail::registrant_link::RegistrantLinkRequest) "registrant_link" since 4, family Other,
        approval never, locks unrelated, loss routine, resend no, step_up never;
    ApplicationUpdate(Box<crate::launch::ApplicationUpdate>) "application_update" since 4, family Other,
        approval always, locks unrelated, loss objects, resend no, step_up never;
    ApplicationDelete(crate::launch::ApplicationDelete) "application_delete" since 4, family Other,
        approval always, locks unrelated, loss objects, resend no, step_up never;
    ApplicationDecide(crate::launch::ApplicationDecide) "application_decide" since 4, family Other,
        approval application_decision, locks unrelated, loss decision, resend no, step_up never;
    SandboxCreate(Box<crate::sandbox::SandboxCreate>) "sandbox_create" since 4, family Sandbox,
        approval registrar_access, locks unrelated, loss setting, resend no, step_up never;
    SandboxAge(crate::sandbox::SandboxAge) "sandbox_age" since 4, family Sandbox,
        approval always, locks ignored, loss routine, resend no, step_up never;
    SandboxOffer(Box<crate::sandbox::SandboxOffer>) "sandbox_offer" since 4, family Sandbox,
        approval always, locks unrelated, loss routine, resend no, step_up never;
    SandboxRequest(crate::sandbox::SandboxRequest) "sandbox_request" since 4, family Sandbox,
        approval always, locks [Transfer], loss routine, resend no, step_up never;
    SandboxPoll(crate::sandbox::SandboxPoll) "sandbox_poll" since 4, family Sandbox,
        approval always, locks unrelated, loss routine, resend no, step_up never;
    SandboxBalance(crate::sandbox::SandboxBalance) "sandbox_balance" since 4, family Sandbox,
        approval always, locks unrelated, loss routine, resend no, step_up never;
    NumbersSkip(crate::repository::skipped_numbers::NumbersSkip) "numbers_skip" since 5, family Other,
        approval never, locks unrelated, loss routine, resend no, step_up never;
    WebhookSealUrl(Box<crate::webhook::WebhookSealUrl>) "webhook_seal_url" since 5, family Other,
        approval registrar_access, locks unrelated, loss routine, resend no, step_up never;
    DataRepair(Box<crate::integrity::DataRepair>) "data_repair" since 5, family Other,
        approval always, locks ignored, loss decision, resend no, step_up never;
    BankAccept(billing::BankAccept) "bank_accept" since 5, family Other,
        approval bank_acceptance, locks unrelated, loss money, resend no, step_up never;
    ApprovalSettingsSet(ApprovalSettingsSet) "approval_settings_set" since 5, family Other,
        approval settings_change, locks unrelated, loss setting, resend no, step_up never;
    AuctionAllocate(crate::launch::AuctionAllocate) "auction_allocate" since 5, family Other,
        approval auction, locks unrelated, loss decision, resend no, step_up never;
    IndexBuild(crate::indexes::IndexBuild) "index_build" since 5, family Other,
        approval never, locks unrelated, loss routine, resend no, step_up never;
    RegistrarFreeze(crate::registrar::RegistrarFreeze) "registrar_freeze" since 5, family Registrar,
        approval never, locks unrelated, loss compared, resend no, step_up never;
    RegistrarUnfreeze(Box<crate::registrar::RegistrarUnfreeze>) "registrar_unfreeze" since 5, family Registrar,
        approval always, locks unrelated, loss decision, resend no, step_up always;
    BulkStart(Box<crate::bulk::BulkStart>) "bulk_start" since 5, family Other,
        approval always, locks unrelated, loss objects, resend no, step_up always;
    BulkStep(Box<crate::bulk::BulkStep>) "bulk_step" since 5, family Other,
        approval never, locks inherited, loss routine, resend no, step_up never;
    TldPause(crate::tld::TldPause) "tld_pause" since 6, family Other,
        approval always, locks unrelated, loss decision, resend yes, step_up never;
    BulkCancel(crate::bulk::BulkCancel) "bulk_cancel" since 6, family Other,
        approval never, locks unrelated, loss objects, resend no, step_up never;
    MassChangeClose(crate::audit::mass_changes::MassChangeClose) "mass_change_close" since 6, family Other,
        approval never, locks unrelated, loss routine, resend no, step_up never;
    AuthInfoIssue(Box<crate::domain::AuthInfoIssue>) "authinfo_issue" since 6, family Other,
        approval never, locks [Update, Transfer], loss objects, resend no, step_up never;
    CardPayment(Box<billing::CardPayment>) "card_payment" since 6, family Other,
        approval never, locks unrelated, loss money, resend no, step_up never;
    UserSuspend(crate::auth::UserSuspend) "user_suspend" since 8, family Other,
        approval never, locks unrelated, loss compared, resend no, step_up always;
    UserResume(crate::auth::UserResume) "user_resume" since 8, family Other,
        approval user_resumption, locks unrelated, loss decision, resend no, step_up always;
    LinksResend(crate::key_rotation::awaited_links::LinksResend) "links_resend" since 8, family Other,
        approval never, locks unrelated, loss routine, resend no, step_up never;
    PaymentReverse(billing::PaymentReverse) "payment_reverse" since 8, family Other,
        approval payment_reversal, locks unrelated, loss money, resend no, step_up never;
    InvoiceCorrect(Box<billing::InvoiceCorrect>) "invoice_correct" since 8, family Other,
        approval always, locks unrelated, loss money, resend no, step_up never;
    WrongCodeRecord(crate::auth::sign_in::WrongCodeRecord) "wrong_code" since 9, family Other,
        approval never, locks unrelated, loss routine, resend no, step_up never;
    DisclosureEnter(Box<crate::disclosure::DisclosureEnter>) "disclosure_enter" since 9, family Other,
        approval never, locks unrelated, loss privacy, resend no, step_up never;
    AccountClose(billing::AccountClose) "account_close" since 9, family Other,
        approval never, locks unrelated, loss money, resend no, step_up never;
    RecoveryKeySet(crate::crypto::recovery_key::RecoveryKeySet) "recovery_key_set" since 10, family Other,
        approval always, locks unrelated, loss setting, resend no, step_up never;
    FailureNotify(Box<crate::cluster::failures::FailureNotify>) "failure_notify" since 10, family Other,
        approval never, locks unrelated, loss routine, resend no, step_up never;
    ServiceNamesSet(crate::tld::ServiceNamesSet) "service_names_set" since 10, family Other,
        approval never, locks unrelated, loss routine, resend no, step_up never;
    PublicSettingsSet(Box<crate::repository::public_settings::PublicSettingsSet>) "public_settings_set" since 10, family Other,
        approval always, locks unrelated, loss setting, resend no, step_up never;
    QueryRuleAdd(crate::repository::query_rules::QueryRuleAdd) "query_rule_add" since 10, family Other,
        approval query_rule, locks unrelated, loss setting, resend no, step_up never;
    QueryRuleRemove(crate::repository::query_rules::QueryRuleRemove) "query_rule_remove" since 10, family Other,
        approval never, locks unrelated, loss setting, resend no, step_up never;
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

    /// Whether the command only counts queries, usage or monthly figures.
    pub fn is_count(&self) -> bool {
        matches!(self, Command::QueryCount(_) | Command::UsageCount(_) | Command::FiguresCount(_))
    }

    /// Whether the command can leave a row in the journal (and so have a remembered outcome). A count or an attempt at a
    /// webhook usually leaves none.
    pub fn is_journalled(&self) -> bool {
        self.rule().is_some()
    }
}

//! Every operation: its kind, route, request, reply and permission. The dispatcher and the OpenAPI document come from
//! these lines.
//!
//! `[A | B]` accepts either permission. `[]` is open to every user: the registry's rules check who owns the object. The
//! rules also decide which commands need approval. Reading approvals needs what [`can_read_approvals`] says.

use crate::{
    Operation,
    audit::*,
    auth::*,
    billing::*,
    bulk::*,
    cases::*,
    clearinghouse::*,
    cluster::*,
    contact::*,
    disclosure::*,
    dispatch::{self, OperationVisitor, catalog},
    doctor::*,
    domain::*,
    duties::*,
    host::*,
    integrity::*,
    launch::*,
    mail::*,
    migration::*,
    notices::*,
    operation::{OperationKind, Receipt},
    privacy::*,
    registrar::*,
    registry_lock::*,
    reports::*,
    sandbox::*,
    tld::*,
    verification::*,
    zone::*,
};
use registry::auth::Permission;

catalog! {
    Query "cluster/status" => ShowClusterStatus -> ClusterStatus, [ClusterRead];
    Query "cluster/digest" => CompareDigests -> DigestReport, [ClusterRead];
    Query "cluster/trace" => TraceWrite -> WriteTrace, [ClusterRead];
    Query "cluster/traffic" => ShowTraffic -> ClusterTraffic, [ClusterRead];
    Mutation "query-rule/add" => AddQueryRule -> QueryRuleAdded, [ClusterOperate];
    Mutation "query-rule/remove" => RemoveQueryRule -> Receipt, [ClusterOperate];
    Query "query-rule/list" => ListQueryRules -> Vec<QueryRuleView>, [ClusterRead];
    Query "doctor/run" => RunDoctor -> DoctorReport, [ClusterRead];
    Mutation "doctor/accept" => AcceptFinding -> Receipt, [ClusterOperate];
    Mutation "doctor/reopen" => ReopenFinding -> Receipt, [ClusterOperate];
    Workflow "data/check" => CheckData -> DataStatus, [ClusterRead];
    Query "data/status" => ShowDataStatus -> DataStatus, [ClusterRead];
    Mutation "data/repair" => RepairData -> Receipt, [ClusterOperate];
    Query "clock/show" => ShowClock -> ClockView, [ClusterRead];
    Workflow "clock/advance" => AdvanceClock -> ClockView, [ClusterOperate];
    Workflow "clock/accept" => AcceptClock -> ClockAccepted, [ClusterOperate];
    Workflow "cluster/transfer-leader" => TransferLeader -> NewLeader, [ClusterOperate];
    Workflow "cluster/drain" => DrainNode -> DrainStatus, [ClusterOperate];
    Workflow "cluster/undrain" => UndrainNode -> DrainStatus, [ClusterOperate];
    Workflow "cluster/upgrade" => RaiseFeatureLevel -> FeatureLevelRaised, [ClusterOperate];
    Workflow "cluster/hold-upgrade" => HoldUpgrade -> UpgradeStatus, [ClusterOperate];
    Workflow "cluster/keep-default" => KeepFormerDefault -> UpgradeStatus, [ClusterOperate];
    Workflow "backup/create" => CreateBackup -> BackupStatus, [ClusterDrill];
    Query "backup/status" => ShowBackupStatus -> BackupStatus, [ClusterRead];
    Workflow "drill/start" => StartDrill -> DrillReport, [ClusterDrill];
    Query "drill/status" => ShowDrill -> DrillReport, [ClusterRead];
    Query "jobs/status" => ShowJobs -> JobsStatus, [ClusterRead];
    Workflow "jobs/discard" => DiscardHeldEffects -> HeldEffectsDiscarded, [ClusterOperate];
    Mutation "jobs/resume" => ResumeJobs -> Receipt, [ClusterOperate];
    Query "mail/status" => ShowMailQueue -> MailQueueView, [ClusterRead];
    Mutation "mail/retry" => RetryMail -> Receipt, [ClusterOperate];
    Workflow "mail/test" => SendTestMail -> TestMailSent, [ClusterOperate];
    Workflow "mail/returned" => ReportBounce -> BounceReported, [ClusterOperate | MailBounce];
    Workflow "cluster/allocate-node" => AllocateNode -> NodeAllocated, [ClusterOperate];
    Workflow "cluster/remove-node" => RemoveNode -> NodeRemoved, [ClusterOperate];
    Workflow "cluster/certify-node" => CertifyNode -> NodeCertified, [ClusterOperate];
    Query "keys/list" => ListKeys -> KeysView, [ClusterRead];
    Workflow "keys/rotate" => RotateKey -> KeyRotated, [ClusterOperate];
    Mutation "keys/retire" => RetireKey -> Receipt, [ClusterOperate];
    Mutation "keys/set-recovery-key" => SetRecoveryKey -> Receipt, [ClusterOperate];

    Workflow "tld/create" => CreateTld -> Receipt, [RulesDraft];
    Mutation "tld/open" => OpenTld -> Receipt, [RulesDraft];
    Mutation "tld/close" => CloseTld -> Receipt, [RulesDraft];
    Mutation "tld/delete" => DeleteTld -> Receipt, [RulesDraft];
    Mutation "tld/pause" => PauseTld -> Receipt, [RulesDraft];
    Query "tld/list" => ListTlds -> Vec<TldView>, [RulesRead];
    Query "tld/show" => ShowTld -> TldView, [RulesRead];
    Query "tld/export" => ExportPolicy -> PolicyText, [RulesRead];
    Query "tld/history" => ListPolicyVersions -> Vec<PolicyVersion>, [RulesRead];
    Query "tld/diff" => DiffPolicy -> Vec<PolicyChange>, [RulesRead];
    Query "tld/plan" => PlanPolicy -> PolicyPlanned, [RulesRead];
    Workflow "tld/apply" => ApplyPolicy -> PolicyApplied, [RulesDraft];
    Query "tld/progress" => ShowListProgress -> ListProgress, [RulesRead];
    Workflow "tld/mark" => ReserveLabels -> LabelsChanged, [RulesDraft];
    Workflow "tld/unmark" => ReleaseLabels -> LabelsChanged, [RulesDraft];
    Query "tld/marks" => ListLabels -> LabelPage, [RulesRead];

    Mutation "registrar/create" => CreateRegistrar -> Receipt, [RegistrarManage];
    Mutation "registrar/onboard" => OnboardRegistrar -> Receipt, [RegistrarManage];
    Mutation "registrar/update" => UpdateRegistrar -> Receipt, [RegistrarAccess | RegistrarManage];
    Query "registrar/list" => ListRegistrars -> Vec<RegistrarView>, [RegistrarRead];
    Query "registrar/show" => ShowRegistrar -> RegistrarView, [RegistrarRead];
    Query "registrar/credentials" => ListCredentials -> Vec<CredentialView>, [AuditRead];
    Mutation "registrar/delete-webhook" => DeleteWebhook -> Receipt, [RegistrarAccess];
    Query "registrar/checklist" => ShowChecklists -> Vec<ChecklistView>, [RegistrarRead];
    Mutation "registrar/set-password" => SetRegistrarPassword -> Receipt, [RegistrarAccess];
    Mutation "registrar/suspend" => SuspendRegistrar -> Receipt, [RegistrarManage];
    Mutation "registrar/resume" => ResumeRegistrar -> Receipt, [RegistrarManage];
    Mutation "registrar/freeze" => FreezeRegistrar -> RegistrarFrozen, [RegistrarManage];
    Mutation "registrar/unfreeze" => UnfreezeRegistrar -> Receipt, [RegistrarManage];
    Mutation "registrar/delete" => DeleteRegistrar -> Receipt, [RegistrarManage];
    Mutation "registrar/move-all" => MovePortfolio -> PortfolioMoved, [RegistrarManage];
    Mutation "registrar/set-api-access" => SetApiAccess -> Receipt, [RegistrarManage];
    Workflow "api-token/create" => CreateApiToken -> ApiTokenCreated, [RegistrarAccess];
    Query "api-token/list" => ListApiTokens -> Vec<ApiTokenView>, [RegistrarRead];
    Mutation "api-token/revoke" => RevokeApiToken -> Receipt, [RegistrarAccess];

    Mutation "maintenance/schedule" => ScheduleMaintenance -> Announced, [ClusterOperate];
    Mutation "maintenance/update" => UpdateMaintenance -> Announced, [ClusterOperate];
    Mutation "maintenance/cancel" => CancelMaintenance -> Receipt, [ClusterOperate];
    Query "maintenance/list" => ListMaintenance -> Vec<MaintenanceView>, [ClusterRead | RegistrarRead];
    Mutation "notice/send" => SendNotice -> Announced, [RegistrarManage];
    Query "notice/list" => ListNotices -> Vec<RegistrarNoticeView>, [RegistrarRead];

    Query "zone/status" => ListZones -> Vec<ZoneView>, [ClusterRead];
    Query "zone/check" => CheckZones -> Vec<ZoneView>, [ClusterOperate];
    Mutation "zone/decide" => DecideZone -> Receipt, [ClusterOperate];
    Mutation "zone/release" => ReleaseRemovals -> Receipt, [ClusterOperate];
    Stream "zone/export" => ExportZone -> String, [RulesRead];
    Query "zone/withheld" => ListWithheldNames -> Vec<WithheldNameView>, [RulesRead];
    Workflow "zone/config" => GenerateServerConfig -> ServerConfigs, [ClusterOperate];
    Workflow "delegation/check" => CheckDelegation -> DelegationChecked, [DomainRead];
    Query "delegation/list" => ListDelegationFindings -> DelegationFindingsPage, [DomainRead];
    Mutation "delegation/scan" => StartDelegationScan -> Receipt, [ClusterOperate];
    Mutation "delegation/cds-opt-out" => SetCdsOptOut -> Receipt, [RegistrarAccess];

    Workflow "provider/add" => AddProvider -> ProviderAdded, [ClusterOperate];
    Mutation "provider/change" => UpdateProvider -> Receipt, [ClusterOperate];
    Mutation "provider/remove" => RemoveProvider -> Receipt, [ClusterOperate];
    Query "provider/list" => ListProviders -> Vec<ProviderView>, [ClusterRead];

    Mutation "domain/create" => CreateDomain -> DomainCreated, [DomainWrite];
    Query "domain/show" => ShowDomain -> DomainView, [DomainRead];
    Query "domain/check" => CheckDomains -> Vec<DomainAvailability>, [DomainRead];
    Query "domain/transfers" => ListTransfers -> Vec<TransferListItem>, [DomainRead];
    Query "domain/list" => ListDomains -> DomainListPage, [DomainRead];
    Query "domain/count" => CountDomains -> DomainsCounted, [DomainRead];
    Mutation "domain/update" => UpdateDomain -> DomainChanged, [DomainWrite | DomainHold];
    Mutation "domain/delete" => DeleteDomain -> DomainChanged, [DomainWrite];
    Mutation "domain/renew" => RenewDomain -> DomainChanged, [DomainWrite];
    Mutation "domain/restore" => RestoreDomain -> DomainChanged, [DomainWrite];
    Mutation "domain/move" => MoveDomain -> DomainChanged, [DomainWrite];
    Mutation "domain/class" => SetPriceClass -> DomainChanged, [AccountCredit];
    Mutation "domain/exempt" => SetExpiryExemption -> DomainChanged, [AccountCredit];
    Query "domain/exemptions" => ListExpiryExemptions -> Vec<ExemptDomainView>, [DomainRead];
    Query "domain/pending" => ListPendingCreates -> Vec<PendingCreateView>, [DomainRead];
    Mutation "domain/approve" => ApproveCreate -> DomainChanged, [DomainWrite];
    Mutation "domain/reject" => RejectCreate -> DomainChanged, [DomainWrite];
    Mutation "domain/transfer" => DecideTransfer -> DomainChanged, [DomainWrite];

    Query "bulk/review" => ReviewBulkJob -> BulkReview, [DomainWrite];
    Mutation "bulk/start" => StartBulkJob -> BulkJobStarted, [DomainWrite];
    Mutation "bulk/cancel" => CancelBulkJob -> Receipt, [DomainWrite];
    Query "bulk/list" => ListBulkJobs -> BulkJobPage, [DomainRead];
    Query "bulk/show" => ShowBulkJob -> BulkJobDetails, [DomainRead];

    Query "application/list" => ListApplications -> ApplicationPage, [DomainRead];
    Mutation "application/allocate" => AllocateApplication -> Receipt, [DomainWrite];
    Mutation "application/allocate-all" => AllocateAuction -> Receipt, [DomainWrite];
    Mutation "application/reject" => RejectApplication -> Receipt, [DomainWrite];
    Query "application/check-auction" => CheckAuction -> AuctionChecked, [DomainWrite];

    Query "host/list" => ListHosts -> HostListPage, [DomainRead];
    Query "host/show" => ShowHost -> HostView, [DomainRead];
    Mutation "host/create" => CreateHost -> HostChanged, [DomainWrite];
    Mutation "host/update" => UpdateHost -> HostChanged, [DomainWrite];
    Mutation "host/delete" => DeleteHost -> HostChanged, [DomainWrite];

    Query "contact/list" => ListContacts -> ContactListPage, [ContactRead];
    Workflow "contact/show" => RevealContact -> ContactView, [ContactReveal];
    Workflow "contact/show-as-of" => RevealContactAsOf -> PastStateView, [ContactReveal];
    Workflow "contact/search" => SearchContacts -> ContactsFound, [ContactReveal];
    Mutation "contact/create" => AddContact -> Receipt, [ContactWrite];
    Mutation "contact/update" => UpdateContact -> Receipt, [ContactWrite];
    Mutation "contact/delete" => DeleteContact -> Receipt, [ContactWrite];
    Query "value/list-invalid" => ListInvalidValues -> InvalidValueList, [ContactRead];
    Workflow "privacy/request" => ShowDataSubject -> Vec<SubjectRecord>, [ContactReveal];
    Stream "privacy/request-stream" => StreamDataSubject -> String, [ContactReveal];
    Mutation "privacy/erase" => EraseDataSubject -> Receipt, [ContactWrite];
    Stream "privacy/erase-stream" => StreamErasure -> String, [ContactWrite];
    Workflow "privacy/registrant" => ShowRegistrantHistory -> Vec<HoldingView>, [ContactReveal];

    Query "money/accounts" => ListAccounts -> Vec<AccountView>, [AccountRead];
    Mutation "money/account" => SetAccount -> Receipt, [AccountCredit];
    Mutation "money/close-account" => CloseAccount -> Receipt, [AccountCredit];
    Mutation "money/billing" => SetBillingProfile -> Receipt, [AccountCredit];
    Workflow "money/pay" => PostPayment -> Receipt, [AccountCredit];
    Mutation "money/reverse" => ReversePayment -> Receipt, [AccountCredit];
    Query "money/check-payments" => CheckPayments -> Vec<Option<String>>, [AccountCredit];
    Mutation "money/book" => PostEntry -> EntryPosted, [AccountCredit];
    Workflow "money/book-all" => PostEntries -> EntryPosted, [AccountCredit];
    Query "money/statement" => ShowStatement -> StatementPage, [AccountRead];
    Query "money/show-seller" => ShowSeller -> Option<SetSeller>, [AccountRead];
    Mutation "money/seller" => SetSeller -> Receipt, [AccountCredit];
    Mutation "money/raise-number" => RaiseInvoiceNumber -> Receipt, [AccountCredit];
    Workflow "money/close" => CloseMonth -> MonthClosed, [AccountCredit];
    Query "money/invoices" => ListInvoices -> Vec<InvoiceView>, [AccountRead];
    Query "money/invoice" => ShowInvoice -> InvoiceDocument, [AccountRead];
    Query "money/invoice-pdf" => ShowInvoicePdf -> InvoicePdf, [AccountRead];
    Mutation "money/correct" => CorrectInvoice -> InvoiceCorrected, [AccountCredit];
    Mutation "money/remind" => RemindInvoice -> Receipt, [AccountCredit];
    Query "money/summary" => ShowBillingSummary -> Vec<BillingSummaryView>, [AccountRead];
    Workflow "money/import" => ImportStatement -> StatementImported, [AccountCredit];
    Query "money/transactions" => ListBankTransactions -> Vec<BankTransactionView>, [AccountRead];
    Mutation "money/assign" => AssignTransaction -> Receipt, [AccountCredit];
    Mutation "money/accept" => AcceptStatement -> Receipt, [AccountCredit];
    Mutation "money/ignore" => IgnoreTransaction -> Receipt, [AccountCredit];
    Query "money/check" => ReconcileLedger -> Vec<String>, [AccountRead];
    Stream "money/check-stream" => StreamReconciliation -> String, [AccountRead];
    Query "money/check-month" => ReconcileMonth -> MonthReconciled, [AccountRead];
    Query "money/tax" => ExportTax -> TaxExport, [AccountRead];
    Query "money/report" => ShowReport -> BillingReport, [AccountRead];
    Query "report/figures" => ShowFigures -> Vec<FiguresView>, [AccountRead];
    Query "report/show" => ShowMonthlyReports -> MonthlyReportsView, [AccountRead];
    Mutation "report/dns" => SetDnsFigures -> Receipt, [AccountCredit];
    Mutation "report/disputes" => SetDisputes -> Receipt, [AccountCredit];
    Mutation "report/exemption" => DecideExemption -> Receipt, [AccountCredit];
    Stream "report/rows" => StreamReportRows -> String, [DomainRead];
    Workflow "report/send" => SendMonthlyReports -> MonthlyReportsView, [AccountCredit];

    Workflow "token/create" => CreateToken -> TokenCreated, [RulesDraft];
    Query "token/list" => ListTokens -> Vec<TokenView>, [RulesRead];
    Mutation "token/remove" => RemoveToken -> Receipt, [RulesDraft];

    Query "verification/list" => ListCases -> CaseList, [VerificationRead];
    Query "verification/show" => ShowVerification -> RegistrantView, [VerificationRead];
    Mutation "verification/judge" => ReviewClaims -> Receipt, [VerificationJudge];
    Mutation "verification/open" => OpenCase -> Receipt, [VerificationJudge];
    Mutation "verification/extend" => ExtendCase -> Receipt, [VerificationJudge];
    Mutation "verification/hold" => HoldCase -> Receipt, [VerificationHold];
    Mutation "verification/withdraw" => WithdrawCase -> Receipt, [VerificationHold];
    Mutation "verification/distrust" => RevokeRegistrarAttestations -> Receipt, [VerificationHold];

    Query "rules/show" => ShowSettings -> SettingsView, [RulesRead];
    Workflow "rules/set" => UpdateSettings -> SettingsView, [RulesDraft];
    Query "branding/show" => ShowBranding -> BrandingView, [RulesRead];
    Workflow "branding/set" => UpdateBranding -> BrandingView, [RulesDraft];
    Query "settings/show" => ShowPublicSettings -> PublicSettingsView, [RulesRead];
    Mutation "settings/set" => UpdatePublicSettings -> Receipt, [RulesDraft];

    Query "history" => ShowHistory -> HistoryView, [DomainRead];
    Query "history/as-of" => ShowAsOf -> PastStateView, [DomainRead];
    Workflow "outcome" => FindOutcome -> OutcomeView, [AuditRead];
    Query "journal" => SearchJournal -> JournalView, [AuditRead];
    Query "epp-log" => SearchEppLog -> EppLogPage, [EppRead];
    Query "alarm/list" => ListAlarms -> Vec<AlarmView>, [AuditRead];
    Mutation "alarm/close" => CloseAlarm -> Receipt, [RegistrarManage];

    Mutation "person/add" => AddUser -> Receipt, [UserManage];
    Mutation "person/update" => UpdateUser -> Receipt, [];
    Mutation "person/password" => SetUserCredentials -> Receipt, [];
    Mutation "person/invite" => InviteUser -> Receipt, [UserManage];
    Query "person/invitation" => ShowInvitation -> InvitationView, [UserManage];
    Mutation "person/email" => SetUserEmail -> Receipt, [];
    Workflow "person/remove" => RemoveUser -> UserRemoved, [UserManage];
    Mutation "person/suspend" => SuspendUser -> Receipt, [UserManage];
    Mutation "person/resume" => ResumeUser -> Receipt, [UserManage];
    Query "person/list" => ListUsers -> Vec<UserView>, [UserRead];
    Query "person/show" => ShowUser -> UserView, [UserRead];
    Query "person/credentials" => ListKnownCredentials -> Vec<KnownCredentialView>, [UserManage];
    Query "person/whoami" => ShowCaller -> CallerView, [];
    Query "role/list" => ListRoles -> Vec<RoleView>, [UserRead];
    Mutation "role/set" => SetRole -> Receipt, [UserManage];
    Mutation "role/reset" => ResetRole -> Receipt, [UserManage];

    Query "import/try" => DryRunImport -> ImportDryRun, [RegistryMove];
    Query "import/find" => FindExisting -> Vec<String>, [RegistryMove];
    Query "import/zones" => ListImportTlds -> Vec<ImportTld>, [RegistryMove];
    Mutation "import/begin" => BeginImport -> ImportBegun, [RegistryMove];
    Workflow "import/part" => SendImportBatch -> BatchImported, [RegistryMove];
    Mutation "import/step" => RecordImportStep -> Receipt, [RegistryMove];
    Workflow "import/end" => FinishImport -> Receipt, [RegistryMove];
    Query "import/list" => ListImports -> Vec<ImportView>, [RegistryMove];
    Stream "export" => ExportRegistry -> String, [RegistryMove];

    Query "duty/list" => ListDuties -> DutiesView, [ClusterRead];
    Mutation "duty/resend" => ResendDelivery -> Receipt, [ClusterOperate];
    Mutation "duty/set-sftp" => SetSftpDestination -> Receipt, [RegistryMove];
    Mutation "duty/set-icann-api" => SetIcannAccount -> Receipt, [RegistryMove];
    Mutation "duty/remove" => RemoveDestination -> Receipt, [RegistryMove];
    Mutation "duty/set-tmdb" => SetTmdbAccount -> Receipt, [RegistryMove];

    Query "tmch/status" => ShowTmch -> TmchView, [ClusterRead];
    Mutation "tmch/trust" => SetTmchTrust -> Receipt, [ClusterOperate];
    Workflow "tmch/load" => LoadTmchList -> TmchListView, [ClusterOperate];
    Query "tmch/lordn/list" => ListLordn -> LordnView, [ClusterRead];
    Query "tmch/lordn/show" => ShowLordnFile -> LordnText, [ClusterRead];
    Mutation "tmch/lordn/send" => SendLordn -> Receipt, [ClusterOperate];
    Mutation "tmch/lordn/correct" => CorrectLordn -> Receipt, [ClusterOperate];
    Query "case/list" => ListDomainCases -> Vec<DomainCaseView>, [DomainRead];
    Query "case/show" => ShowDomainCase -> DomainCaseDetails, [DomainRead];
    Query "case/statistics" => CountDomainCases -> CaseStatistics, [DomainRead];
    Query "case/preview" => PreviewCase -> CasePreview, [DomainHold];
    Mutation "case/open" => OpenDomainCase -> DomainCaseOpened, [DomainHold];
    Mutation "case/add" => AddCaseDomains -> Receipt, [DomainHold];
    Mutation "case/measure" => TakeMeasure -> Receipt, [DomainHold];
    Mutation "case/lift" => LiftMeasure -> Receipt, [DomainHold];
    Mutation "case/note" => AddCaseNote -> Receipt, [DomainHold];
    Mutation "case/deadline" => SetCaseDeadline -> Receipt, [DomainHold];
    Mutation "case/close" => CloseDomainCase -> Receipt, [DomainHold];
    Mutation "case/close-many" => CloseDomainCases -> Receipt, [DomainHold];
    Mutation "case/merge" => MergeDomainCases -> Receipt, [DomainHold];
    Workflow "case/attach" => AttachCaseFile -> CaseFileAttached, [DomainHold];
    Query "case/download" => DownloadCaseFile -> CaseFile, [DomainHold];
    Mutation "case/erase-file" => EraseCaseFile -> Receipt, [DomainHold];

    Query "registry-lock/list" => ListRegistryLocks -> Vec<RegistryLockView>, [DomainRead];
    Query "registry-lock/show" => ShowRegistryLock -> RegistryLockView, [DomainRead];
    Mutation "registry-lock/request" => RequestRegistryLock -> Receipt, [DomainWrite];
    Mutation "registry-lock/unlock" => RequestUnlock -> Receipt, [DomainWrite];
    Mutation "registry-lock/relock" => RelockDomain -> Receipt, [DomainWrite];
    Mutation "registry-lock/set-contacts" => ReplaceLockContacts -> Receipt, [DomainWrite];
    Mutation "registry-lock/remove" => RemoveRegistryLock -> Receipt, [DomainWrite];
    Mutation "registry-lock/cancel" => CancelLockRequest -> Receipt, [DomainWrite];
    Mutation "registry-lock/override" => OverrideLockRequest -> Receipt, [DomainWrite];
    Mutation "registry-lock/end" => EndRegistryLock -> Receipt, [DomainWrite];

    Query "disclosure/list" => ListDisclosures -> Vec<DisclosureView>, [DisclosureRead];
    Workflow "disclosure/show" => ShowDisclosure -> DisclosureDetails, [DisclosureRead];
    Mutation "disclosure/enter" => EnterDisclosure -> DisclosureEntered, [DisclosurePropose];
    Mutation "disclosure/propose" => ProposeDisclosure -> DisclosureDecided, [DisclosurePropose];
    Mutation "disclosure/approve" => ApproveDisclosure -> DisclosureDecided, [DisclosureApprove];
    Mutation "disclosure/account/open" => OpenRequesterAccount -> Receipt, [DisclosureApprove];
    Mutation "disclosure/account/token" => SetRequesterToken -> Receipt, [DisclosureApprove];
    Mutation "disclosure/account/close" => CloseRequesterAccount -> Receipt, [DisclosureApprove];
    Query "disclosure/account/list" => ListRequesterAccounts -> Vec<RequesterView>, [DisclosureRead];

    Query "approval/list" => ListApprovals -> Vec<ApprovalView>, [];
    Query "approval/show" => ShowApproval -> ApprovalDetails, [];
    Mutation "approval/approve" => GrantApproval -> Receipt, [];
    Mutation "approval/refuse" => RejectApproval -> Receipt, [];
    Query "approval/settings" => ShowApprovalSettings -> ApprovalSettingsView, [];
    Mutation "approval/set-settings" => SetApprovalSettings -> Receipt, [UserManage];
}

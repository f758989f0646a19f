//! Pins the order of every replicated enum. The first byte of an encoded value is the position of its variant, and old
//! logs and files contain that byte. New variants must be added at the end.

use crate::{
    auth::users::*, billing::scenarios::seller, cluster::node_ids::*, disclosure, fixture::*,
    import::objects, key_rotation::*, refusals::registrant_verification, zone::publication,
};
use registry::{
    Command, CommandField, ContactId, DisclosureId, DomainName, ObjectKind, Outcome, Refusal, RegistrarId,
    Reply, Timestamp, TldId,
    audit::record_list_export::ListExport,
    auth::{
        Role, RoleChange, SessionEnd, SessionStepUp, SessionTouch, approval::ApprovalReject,
        sign_in::OnboardedRegistrar,
    },
    billing::{
        AccountSet, FeeData, InvoiceItems, ManualEntry, ManualEntryBatch, Money, MonthClose, PurchaseTerms,
        RecordPayment, SellerSet, TokenCreate, TokenHash, TokenRemove, TokenTerms,
    },
    cluster::{
        drill_results::{Drill, DrillRecord},
        node::{CertifyStep, NodeRole, NodeState},
        test_clock::ClockAdvance,
    },
    contact::{ContactDelete, ContactReveal, ContactTransfer, ValueHash},
    crypto::keys::EpochStage,
    disclosure::{
        CollectionCode, DisclosureApprove, DisclosureCollect, DisclosureConfirm, DisclosureObjection,
        DisclosureReveal, DisclosureState, RequesterClose, RequesterToken,
    },
    domain::{
        DeletedBy, DomainDelete, DomainMove, DomainRenew, DomainRestore, DomainSetClass, DomainStage as Life,
        DomainState, DomainTransfer, NameServers, PeriodUnit, RestoreOp, TransferInfo, TransferOp,
        TransferStatus, transfer::contact_copies::ContactsCopy,
    },
    engine::event::BillableService,
    host::{Host, HostDelete, info::HostInfo},
    import::{DomainOrigin, ExportBegin, ImportBatch, ImportBegin, ImportEnd, ImportItem, ImportedRgpStatus},
    mail::outbox::{DeliveryResult, MailAdvance, MailDone, MailQueueAction},
    poll::message::{OperatorAction, PollMessage, TransferEndCause},
    registrar::{
        CredentialKind, RegistrarPassword, RegistrarResume, RegistrarSetBilling, RegistrarSuspend,
        RegistrarUpdate,
    },
    repository::{RepositorySettings, SettingsSet, restore_hold::RestoreHold, skipped_numbers::NumberSeries},
    tld::{
        DataModel, DnssecInterface, DraftDrop, DraftSave, HostModel, NewPolicy, NotifyWhen, Policy,
        PolicyApply, PolicySet, RequesterKind, ReservationType, SetPremiumClass,
    },
    types::{
        authinfo::{AuthInfoStrength, AuthProof},
        epp_status::{Status, Statuses},
        time::Month,
    },
    verification::{
        self, CaseOpen, Claims, LinkResponse, MailBounced, RegistrantEvent, RegistrantKind,
        RegistrantResponse, RegistrantState, RevokeAttestations,
    },
    zone::{ProviderRemove, ZoneCheckFailure, ZoneDecision, ZonePublish},
};
use std::collections::BTreeMap;

/// One value of each variant, in order: `Variant = value`, or only `Variant` if it has no fields. The match makes the
/// list complete: a new variant doesn't compile until it is listed here.
macro_rules! pinned {
    (@value $kind:ident $variant:ident) => { $kind::$variant };
    (@value $kind:ident $variant:ident $value:expr) => { $value };
    ($test:ident $kind:ident { $($variant:ident $(= $value:expr)?),* $(,)? }) => {
        #[test]
        fn $test() {
            use storage::codec::{encode, encode_record};

            fn name(value: &$kind) -> &'static str {
                match value { $($kind::$variant { .. } => stringify!($variant),)* }
            }
            let values = || [$((pinned!(@value $kind $variant $($value)?), stringify!($variant))),*];
            for (place, (value, stated)) in values().iter().enumerate() {
                assert_eq!(usize::from(encode(value)[0]), place, "{}", name(value));
                assert_eq!(name(value), *stated);
            }
            // Documents take their IDs from a counter, and the released hashes are those of a second list.
            let records = values().map(|(value, name)| (name, encode_record(&value)));
            crate::compatibility::assert_formats(stringify!($kind), &records);
        }
    };
}

mod actors;
mod announcements;
mod billing;
mod bulk_jobs;
mod cases;
mod clearinghouse;
mod deliveries;
mod idn;
mod imports;
mod launch;
mod mail;
mod object_fields;
mod policy;
mod sandbox;
mod sign_in;
mod transfer;
mod verification_cases;
mod webhooks;
mod zones;

const T: Timestamp = Timestamp(0);

fn new_policy() -> NewPolicy {
    NewPolicy::Create(Box::new(new_tld("test", DataModel::Minimum, &[], "TEST")))
}

pinned! { new_policies NewPolicy {
    Create = new_policy(),
    Set = NewPolicy::Set(Box::new(PolicySet { tld: String::new(), revision: (0, 0), policy: Policy::default(), checked_at: None })),
} }

fn euro() -> Money {
    Money::parse("1.00 EUR").unwrap()
}

fn transfer() -> TransferInfo {
    TransferInfo {
        kind: ObjectKind::Domain,
        object: String::new(),
        status: TransferStatus::Pending,
        gaining: String::new(),
        losing: String::new(),
        requested: T,
        action: T,
        expiry: None,
    }
}

fn name() -> DomainName {
    DomainName::parse("a.example").unwrap()
}

fn state() -> Box<DomainState> {
    Box::new(DomainState {
        name: name(),
        roid: String::new(),
        statuses: Vec::new(),
        rgp: Vec::new(),
        hosts: Vec::new(),
        attributes: Vec::new(),
        sponsor: String::new(),
        created: T,
        updated: None,
        expiry: T,
        transferred: None,
    })
}

fn registrant() -> Box<RegistrantState> {
    let handle = String::new();
    let kind = RegistrantKind::default();
    Box::new(RegistrantState { handle, kind, claims: Vec::new(), cases: Vec::new() })
}

fn host_info() -> Box<HostInfo> {
    let host = Host {
        name: name(),
        sponsor: RegistrarId(1),
        creator: RegistrarId(1),
        created: T,
        updater: None,
        updated: None,
        addresses: Vec::new(),
        statuses: Statuses::default(),
        superordinate: None,
        roid: None,
        row: (0, 0),
    };
    let [roid, sponsor, creator] = [const { String::new() }; 3];
    Box::new(HostInfo { roid, host, statuses: Vec::new(), sponsor, creator, updater: None })
}

pinned! { commands Command {
    Heartbeat,
    Tick = Command::Tick { limit: 1 },
    Checkpoint,
    RepositoryCreate = create_repository("main", "NAMINGO"),
    RegistrarCreate = create_registrar(registrar("alpha")),
    RegistrarPassword = Command::RegistrarPassword(Box::new(RegistrarPassword {
        handle: "alpha".into(),
        password: password("alpha"),
        ends_sessions: false,
    })),
    TldCreate = create_tld(new_tld("test", DataModel::Minimum, &[], "TEST")),
    ReserveLabel = reserve_label("a", ReservationType::Blocked),
    UnreserveLabel = release_label("a", ReservationType::Blocked),
    DomainCreate = create(domain("a.example")),
    HostCreate = create_host("ns1.a.example", &[]),
    ContactCreate = create_contact(contact("sh8013")),
    PollAck = ack(1),
    RegistrarSuspend = Command::RegistrarSuspend(RegistrarSuspend { handle: "alpha".into(), note: String::new() }),
    RegistrarResume = Command::RegistrarResume(RegistrarResume { handle: "alpha".into() }),
    KeyPropose = propose(1, 1),
    KeyActivate = activate(1, 1),
    Reseal = reseal(1, Vec::new()),
    KeyRetire = retire(1, T),
    AuthInfoUnset = unset_authinfo(1, &[], &[]),
    KeyRetired = retired(1),
    NodeAllocate = allocate(NodeRole::Voter, 0),
    NodeRemove = remove(1),
    RegistrarUpdate = Command::RegistrarUpdate(Box::new(RegistrarUpdate { handle: "alpha".into(), ..Default::default() })),
    DomainRenew = Command::DomainRenew(DomainRenew { name: String::new(), from: String::new(), period: None }),
    DomainDelete = Command::DomainDelete(DomainDelete { name: String::new(), cltrid: None }),
    DomainRestore = Command::DomainRestore(DomainRestore { name: String::new(), op: RestoreOp::Request, report: None, change: None, overrules_case: None }),
    PolicySet = Command::PolicySet(Box::new(PolicySet { tld: String::new(), revision: (0, 0), policy: Policy::default(), checked_at: None })),
    DomainTransfer = Command::DomainTransfer(DomainTransfer { name: String::new(), op: TransferOp::Cancel, period: None, proof: AuthProof::Missing }),
    DomainUpdate = Command::DomainUpdate(Box::default()),
    DomainMove = Command::DomainMove(DomainMove { name: String::new(), to: String::new() }),
    HostDelete = Command::HostDelete(HostDelete { name: String::new() }),
    ClockAdvance = Command::ClockAdvance(ClockAdvance { to: T }),
    NodeCertify = certify(1, 1),
    HostUpdate = Command::HostUpdate(Box::default()),
    ContactUpdate = Command::ContactUpdate(Box::default()),
    ContactDelete = Command::ContactDelete(ContactDelete { handle: String::new() }),
    ContactTransfer = Command::ContactTransfer(ContactTransfer { handle: String::new(), op: TransferOp::Cancel, proof: AuthProof::Missing }),
    UserAdd = add("eve", Role::Auditor),
    UserUpdate = Command::UserUpdate(Box::default()),
    UserSecrets = new_password("eve"),
    UserRemove = remove_user("eve"),
    SessionBegin = begin("eve", 1, 1),
    SessionTouch = Command::SessionTouch(SessionTouch { user: String::new(), token: [1; 32] }),
    SessionStepUp = Command::SessionStepUp(SessionStepUp { user: String::new(), token: [1; 32], new_token: [2; 32], code: 1 }),
    SessionEnd = Command::SessionEnd(SessionEnd { user: String::new(), token: None }),
    ApprovalRequest = request(Command::Checkpoint),
    ApprovalGrant = grant(1),
    ApprovalReject = Command::ApprovalReject(ApprovalReject::new(1)),
    ContactReveal = Command::ContactReveal(ContactReveal { handle: String::new() }),
    RegistrarMoveAll = move_all("alpha", "beta"),
    RestoreHold = Command::RestoreHold(RestoreHold { is_on: true }),
    CommandWithTerms = create(domain("a.example")).with_terms(PurchaseTerms { waives_fee: true, ..PurchaseTerms::default() }),
    AccountSet = Command::AccountSet(AccountSet { registrar: String::new(), currency: euro().currency, limit: None, warn: None }),
    RecordPayment = Command::RecordPayment(RecordPayment { registrar: String::new(), money: euro(), reference: String::new(), day: None }),
    RegistrarSetBilling = Command::RegistrarSetBilling(RegistrarSetBilling::default()),
    TokenCreate = Command::TokenCreate(Box::new(TokenCreate { hash: TokenHash::new(""), tld: String::new(), terms: TokenTerms::default(), registrars: Vec::new(), uses: 1 })),
    TokenRemove = Command::TokenRemove(TokenRemove { hash: TokenHash::new("") }),
    SetPremiumClass = Command::SetPremiumClass(SetPremiumClass { tld: String::new(), label: String::new(), class: None }),
    ZonePublish = Command::ZonePublish(Box::new(ZonePublish { zone: DomainName::lowest(), names: Vec::new(), upto: None, blocked: Vec::new(), unblocked_upto: None })),
    ZoneDecide = publication::decide("example", ZoneDecision::Freeze),
    ProviderSet = publication::provider("a", None),
    ProviderRemove = Command::ProviderRemove(ProviderRemove { name: "a".into() }),
    UsageCount = Command::UsageCount(Box::default()),
    ManualEntry = Command::ManualEntry(ManualEntry { registrar: String::new(), money: euro(), corrects: None, invoice: None }),
    SellerSet = Command::SellerSet(Box::new(SellerSet { seller: seller() })),
    MonthClose = Command::MonthClose(Box::new(MonthClose { registrar: RegistrarId(1), currency: euro().currency, month: Month::default(), items: InvoiceItems::new(), credits: BTreeMap::new(), advances: BTreeMap::new(), rate: None })),
    PolicyApply = Command::PolicyApply(Box::new(PolicyApply { policy: new_policy(), labels: Vec::new(), staged: None })),
    LevelRaise = raise_level(2),
    SettingsSet = Command::SettingsSet(Box::new(SettingsSet { settings: RepositorySettings::default() })),
    RegistrantResponse = Command::RegistrantResponse(RegistrantResponse { handle: String::new(), address: ValueHash::default(), answer: LinkResponse::Confirm }),
    VerificationReview = registrant_verification::review("reg-1", Claims::NONE, Claims::NONE),
    MailBounced = Command::MailBounced(MailBounced { handle: String::new(), address: ValueHash::default() }),
    CaseDecide = registrant_verification::decide("reg-1", verification::CaseDecision::Hold),
    CaseOpen = Command::CaseOpen(CaseOpen { name: String::new(), level: String::new() }),
    ManualEntryBatch = Command::ManualEntryBatch(ManualEntryBatch { entries: Vec::new() }),
    MailDone = Command::MailDone(MailDone { mail: (0, 0, 0), result: DeliveryResult::Sent, tries: None, provider_responded: None }),
    MailAdvance = Command::MailAdvance(MailAdvance { from: (0, 0, 0), to: (0, 0, 0), server_error: None }),
    MailQueueAction = Command::MailQueueAction(MailQueueAction::Retry),
    ProviderResult = Command::ProviderResult(Box::new(registry::verification::provider_result::ProviderResult { reference: 0, review: provider_review() })),
    ImportBegin = Command::ImportBegin(ImportBegin { tlds: Vec::new(), source: [0; 32], new_tld: None, progress: None }),
    ImportBatch = Command::ImportBatch(Box::new(ImportBatch { import: 1, batch: 0, items: Vec::new(), epoch: None })),
    ImportEnd = Command::ImportEnd(ImportEnd { import: 1 }),
    ExportBegin = Command::ExportBegin(ExportBegin { tlds: Vec::new(), personal: false }),
    RevokeAttestations = Command::RevokeAttestations(RevokeAttestations { handle: String::new(), since: T }),
    DisclosureSubmit = disclosure::submit("eve", "a.example", "rights", Claims::NONE),
    DisclosureConfirm = Command::DisclosureConfirm(DisclosureConfirm { number: DisclosureId(1) }),
    DisclosurePropose = disclosure::refuse(DisclosureId(1)),
    DisclosureApprove = Command::DisclosureApprove(Box::new(DisclosureApprove { number: DisclosureId(1), proposed: T, copy: None })),
    DisclosureObjection = Command::DisclosureObjection(Box::new(DisclosureObjection { number: DisclosureId(1), registrant: ContactId(1), text: None })),
    DisclosureCollect = Command::DisclosureCollect(DisclosureCollect { number: DisclosureId(1), code: CollectionCode::hash("") }),
    DisclosureReveal = Command::DisclosureReveal(DisclosureReveal { number: DisclosureId(1) }),
    RequesterOpen = disclosure::account("police", RequesterKind::Authority),
    RequesterToken = Command::RequesterToken(RequesterToken { name: String::new(), token: [0; 32] }),
    RequesterClose = Command::RequesterClose(RequesterClose { name: String::new() }),
    RoleChange = Command::RoleChange(Box::new(RoleChange { name: String::new(), is_staff: true, permissions: None })),
    DraftSave = Command::DraftSave(Box::new(DraftSave { based_on: None, tld: String::new(), title: String::new(), keys: Vec::new() })),
    DraftDrop = Command::DraftDrop(DraftDrop { number: 1 }),
    DrillRecord = Command::DrillRecord(Box::new(DrillRecord { began: T, drill: Drill::default() })),
    ListExport = Command::ListExport(ListExport { list: String::new(), filter: String::new() }),
    DomainSetClass = Command::DomainSetClass(DomainSetClass { name: String::new(), class: String::new() }),
    ContactsCopy = Command::ContactsCopy(ContactsCopy { name: state().name, copies: Vec::new() }),
    ListStage = Command::ListStage(Box::default()),
    LabelBatch = crate::auth::four_eyes_approval::label_batch(&["a"], None),
    TldDelete = crate::tld::deletion_when_unused::delete_tld("test"),
    RegistrarDelete = crate::tld::deletion_when_unused::delete_registrar("alpha"),
    BrandingSet = Command::BrandingSet(Box::new(registry::tld::branding::BrandingSet { branding: Default::default() })),
    RegistrantMessage = crate::mail::registrant_message::message("shop.test", "Hello"),
    DestinationSet = crate::deliveries::set(registry::duties::Channel::Escrow),
    DestinationRemove = crate::deliveries::remove(registry::duties::Channel::Escrow),
    DeliveryRecord = crate::deliveries::start(0, 0),
    DeliveryResend = crate::deliveries::resend(registry::duties::DeliveryKind::Deposit, 0),
    CdsApply = crate::zone::delegations::cds("a.test", (0, 0), &[], 0),
    CdsOptOut = Command::CdsOptOut(Default::default()),
    DelegationReport = Command::DelegationReport(Box::default()),
    BankImport = Command::BankImport(Box::default()),
    BankAssign = billing::bank_assign(),
    FiguresCount = Command::FiguresCount(Box::default()),
    QueryCount = Command::QueryCount(Box::default()),
    StaffFiguresSet = billing::figures_set(),
    AgpExempt = billing::agp_exempt(),
    ReportsSend = billing::reports_send(),
    UserInvite = crate::auth::sign_in::sample("user_invite"),
    RegistrarAccredit = crate::auth::sign_in::sample("registrar_accredit"),
    UserEmailSet = crate::auth::sign_in::sample("user_email_set"),
    UserLinkUse = crate::auth::sign_in::sample("user_link_use"),
    PasswordResetRequest = crate::auth::sign_in::sample("password_reset_request"),
    SessionAuthenticate = crate::auth::sign_in::sample("session_authenticate"),
    CredentialsUpdate = crate::auth::sign_in::sample("credentials_update"),
    RetentionSweep = crate::auth::sign_in::sample("retention_sweep"),
    RegistrantLookup = crate::auth::sign_in::sample("registrant_lookup"),
    SubjectAccess = crate::auth::sign_in::sample("subject_access"),
    SubjectErase = crate::auth::sign_in::sample("subject_erase"),
    IdnTableAdd = Command::IdnTableAdd(Box::new(registry::idn::IdnTableAdd { file: "de.xml".into(), source: registry::idn::IdnSource(String::new()), table: Default::default() })),
    DomainDecide = Command::DomainDecide(registry::domain::DomainDecide { name: "a.example".into(), approve: true, id: None }),
    ContactSearch = Command::ContactSearch(registry::contact::ContactSearch { found: Vec::new() }),
    DomainCaseOpen = crate::cases::open_case(crate::cases::new_case(registry::cases::Category::Urs, &[], None)),
    DomainCaseAct = crate::cases::act(1, registry::cases::CaseAction::Deadline { due: T }),
    FeedReport = crate::cases::feed("list", &[]),
    RegistryLockAct = crate::cases::lock_act("a.example", registry::registry_lock::LockAction::Cancel),
    FindingAccept = crate::auth::sign_in::sample("finding_accept"),
    RegistrarOnboard = crate::auth::sign_in::sample("registrar_onboard"),
    ImportMark = crate::import::steps::pass(1, registry::import::ImportStep::DryRun),
    DomainCasesClose = crate::cases::closing::close_all(&[1], Default::default()),
    DomainCasesMerge = crate::cases::closing::merge(&[2], 1),
    AttachmentBegin = crate::cases::attachments::begin(1, 1),
    AttachmentAppend = crate::cases::attachments::append(1, 1, 0, 1),
    AttachmentErase = crate::cases::attachments::erase(1, 1),
    InvoiceRemind = crate::billing::payments::remind(registry::billing::InvoiceNumber { is_credit: false, year: 2027, nth: 1 }),
    InboxMailSet = crate::auth::sign_in::sample("inbox_mail_set"),
    InboxMailSend = crate::auth::sign_in::sample("inbox_mail_send"),
    TmchTrustSet = crate::clearinghouse::trust(1),
    TmchListLoad = crate::clearinghouse::fail_download(0),
    LordnCreate = crate::clearinghouse::create_file(),
    LordnRecord = crate::clearinghouse::record(T, crate::clearinghouse::log(&[])),
    LordnCorrect = crate::clearinghouse::correct(registry::clearinghouse::lordn::LineCorrection::ReleaseAll),
    ApiTokenCreate = crate::auth::api_tokens::issue(crate::auth::api_tokens::token("shop", &[])),
    ApiTokenRevoke = crate::auth::api_tokens::revoke("shop"),
    ApiAccessSet = crate::auth::api_tokens::set_refused(true),
    ApiTokensUsed = crate::auth::api_tokens::used(1),
    WebhookCreate = crate::webhooks::add(1),
    WebhookDelete = crate::webhooks::delete(1),
    WebhookRotate = crate::webhooks::rotate(1, 2),
    WebhookTest = crate::webhooks::send_test(1),
    WebhookRetry = crate::webhooks::retry(1),
    WebhookRecord = crate::webhooks::report(1, 1, 200),
    WebhooksSkip = crate::webhooks::skip(),
    Conditional = crate::engine::conditional::keyed("order", create(domain("a.example"))),
    DomainExempt = crate::domain::expiry::exempt("a.example", true),
    MaintenanceSet = crate::notices::set(None, crate::notices::hour_from(T)),
    MaintenanceCancel = crate::notices::cancel(1),
    NoticeSend = crate::notices::send("", &[]),
    RegistrantLinkRequest = crate::domain::expiry::request_link("a.test"),
    ApplicationUpdate = crate::launch::change("a.example", 1, Default::default()),
    ApplicationDelete = crate::launch::withdraw("a.example", 1),
    ApplicationDecide = crate::launch::allocate("a.example", 1, "1.00 EUR"),
    SandboxCreate = crate::sandbox::create_sandbox(),
    SandboxAge = crate::sandbox::age("a.example", 1),
    SandboxOffer = crate::sandbox::offer("a.example", 0),
    SandboxRequest = crate::sandbox::request("a.example"),
    SandboxPoll = crate::sandbox::samples(None),
    SandboxBalance = crate::sandbox::set_balance("1.00 EUR"),
    NumbersSkip = crate::cluster::skipped_numbers::skip(NumberSeries::Cases, 7),
    WebhookSealUrl = crate::webhooks::seal_url(1, 2),
    DataRepair = crate::integrity::random(0),
    BankAccept = crate::billing::payments::accept(1),
    ApprovalSettingsSet = crate::auth::users::set_approval(Some(true), Some(false)),
    AuctionAllocate = crate::launch::auction(&[("a.example", 1, "2.00 EUR")]),
    IndexBuild = crate::indexes::build(1),
    RegistrarFreeze = crate::registrar::freeze::freeze("alpha"),
    RegistrarUnfreeze = crate::registrar::freeze::unfreeze("alpha", true),
    BulkStart = crate::bulk_jobs::undo_all_of_alpha(1),
    BulkStep = crate::bulk_jobs::last_step(1),
    TldPause = crate::tld::pause::pause("test", T),
    BulkCancel = crate::bulk_jobs::cancel(1),
    MassChangeClose = crate::audit::mass_changes::close("alpha", T),
    AuthInfoIssue = crate::tld::cctld::issue_for("a.test", registry::ContactId(1), 0),
    CardPayment = crate::billing::card_payments::top_up("pi_1", "100.00"),
    UserSuspend = crate::auth::users::suspend_user("eve"),
    UserResume = crate::auth::users::resume_user("eve"),
    LinksResend = Command::LinksResend(registry::key_rotation::awaited_links::LinksResend { links: Vec::new() }),
    PaymentReverse = billing::payment_reverse(),
    InvoiceCorrect = billing::invoice_correct(),
    WrongCodeRecord = crate::auth::sign_in::wrong_code("ada"),
    DisclosureEnter = disclosure::letter("a.test", "crime", T),
    AccountClose = crate::billing::closed_accounts::close("alpha", "EUR"),
    RecoveryKeySet = crate::key_rotation::set_recovery_key(1, 1),
    FailureNotify = Command::FailureNotify(Box::default()),
    ServiceNamesSet = Command::ServiceNamesSet(registry::tld::ServiceNamesSet::default()),
    PublicSettingsSet = Command::PublicSettingsSet(Box::default()),
    QueryRuleAdd = crate::cluster::query_rules::block("192.0.2.0/24", None),
    QueryRuleRemove = crate::cluster::query_rules::remove("192.0.2.0/24"),
} }

pinned! { number_series NumberSeries {
    Cases,
    Notices,
    Invoices = NumberSeries::Invoices { year: 2027 },
    CreditNotes = NumberSeries::CreditNotes { year: 2027 },
} }

pinned! { onboarded_registrars OnboardedRegistrar {
    New = OnboardedRegistrar::New(Box::new(crate::fixture::registrar("delta"))),
    Imported = OnboardedRegistrar::Imported(registry::registrar::RegistrarPassword { handle: "delta".into(), password: crate::fixture::password("delta"), ends_sessions: false }),
} }

pinned! { requesters RequesterKind { Authority, Csirt, Dispute, Anyone } }

pinned! { tells NotifyWhen { Before, After, Later } }

pinned! { request_states DisclosureState { Unconfirmed, Open, Proposed, Granted, Refused, Public, NotHeld } }

pinned! { mail_orders MailQueueAction { Retry, Drop } }

pinned! { mail_fates DeliveryResult {
    Sent,
    Outdated,
    NoMailbox,
    Refused = DeliveryResult::Refused { error: "".into() },
} }

fn provider_review() -> verification::VerificationReview {
    let [good, wrong, unclear, back] = [Claims::NONE; 4];
    let by = verification::Verifier::Provider;
    verification::VerificationReview {
        handle: String::new(),
        verified: good,
        failed: wrong,
        unclear,
        insufficient: back,
        method: None,
        by,
        case: None,
    }
}

pinned! { decisions ZoneDecision {
    Freeze,
    Unfreeze,
    Approve,
    Discard,
    RaiseSerial = ZoneDecision::RaiseSerial(0),
    Release = ZoneDecision::Release(registry::zone::RemovalSource::Staff),
} }

pinned! { concerns ZoneCheckFailure {
    NoServers,
    NoAddress = ZoneCheckFailure::NoAddress { server: DomainName::lowest() },
    Contradiction = ZoneCheckFailure::Contradiction { server: DomainName::lowest() },
    Shrinks = ZoneCheckFailure::Shrinks { from: 2, to: 1, percent: 1 },
    NoNameServers = ZoneCheckFailure::NoNameServers { name: DomainName::lowest() },
    NoGlue = ZoneCheckFailure::NoGlue { name: DomainName::lowest(), server: DomainName::lowest() },
} }

pinned! { stages EpochStage {
    Proposed,
    Active = EpochStage::Active { since: T },
    Retiring = EpochStage::Retiring { since: T, at: T },
    Retired = EpochStage::Retired { at: T },
} }

pinned! { node_roles NodeRole { Voter, Standby, Edge } }

pinned! { node_states NodeState { Allocated, Removed } }

pinned! { certify_steps CertifyStep { Replace, Offer, Confirm } }

pinned! { outcomes Outcome {
    Done = Outcome::Done(Reply::Ok),
    Refused = Outcome::Refused(Refusal::PeriodUnit { months: 1 }),
    Internal,
    Expired,
    Superseded,
} }

pinned! { replies Reply {
    Ok,
    DomainCreated = Reply::DomainCreated { name: String::new(), created: T, expiry: T, weak_authinfo: None },
    HostCreated = Reply::HostCreated { name: String::new(), created: T },
    ContactCreated = Reply::ContactCreated { handle: String::new(), created: T, weak_authinfo: None },
    Ticked = Reply::Ticked { done: 0, more: false },
    Acknowledged = Reply::Acknowledged { left: 0, next: None },
    RegistrarCreated = Reply::RegistrarCreated { id: RegistrarId(1) },
    TldCreated = Reply::TldCreated { id: TldId(1) },
    Checkpoint = Reply::Checkpoint { index: 1, digest: 1 },
    NodeAllocated = Reply::NodeAllocated { id: 1 },
    LabelReserved = Reply::LabelReserved { registered: false },
    DomainRenewed = Reply::DomainRenewed { name: String::new(), expiry: T },
    DomainDeleted = Reply::DomainDeleted { pending: true },
    DomainTransferred = Reply::DomainTransferred(transfer()),
    DomainRestored = Reply::DomainRestored { report_until: None },
    ContactTransferred = Reply::ContactTransferred(transfer()),
    ApprovalRequested = Reply::ApprovalRequested { number: 1, until: T },
    RegistrarMoved = Reply::RegistrarMoved { domains: 0, contacts: 0, hosts: 0, more: false },
    Billed = Reply::Billed { reply: Box::new(Reply::Ok), fees: Box::new(FeeData { currency: euro().currency, lines: Vec::new(), account: None }) },
    TokenCreated = Reply::TokenCreated { id: 1 },
    Invoiced = Reply::Invoiced { numbers: Vec::new() },
    ContactUpdatePending,
    ImportBegun = Reply::ImportBegun { number: 1 },
    ImportBatch = Reply::ImportBatch { refused: Vec::new(), next: 1 },
    Disclosure = Reply::Disclosure { number: DisclosureId(1), state: DisclosureState::Open, due: None },
    CodeChecked = Reply::CodeChecked { is_right: true, left: 5 },
    DraftSaved = Reply::DraftSaved { number: 1 },
    DomainCreatePending = Reply::DomainCreatePending { name: String::new(), created: T, until: T, weak_authinfo: None },
    CaseOpened = Reply::CaseOpened { number: 1 },
    WebhookCreated = Reply::WebhookCreated { id: 1 },
    Announced = Reply::Announced { id: 1 },
    ApplicationCreated = Reply::ApplicationCreated { name: String::new(), created: T, id: 1, phase: crate::launch::phase("sunrise"), weak_authinfo: None },
    DomainAged = Reply::DomainAged { days: 1 },
    BulkStarted = Reply::BulkStarted { number: 1 },
} }

pinned! { arrivals ImportItem {
    Registrar = objects::imported_registrar("alpha"),
    Contact = objects::imported_contact("sh8013"),
    Host = objects::imported_host("ns1.a.example", &[]),
    Domain = ImportItem::Domain(Box::new(objects::imported_domain("a.example"))),
    NameServers = ImportItem::NameServers { domain: String::new(), origin: DomainOrigin::default(), hosts: Vec::new() },
    Label = objects::imported_label("a.example", None),
} }

pinned! { rgp_arrivals ImportedRgpStatus {
    Grace = ImportedRgpStatus::Grace { service: BillableService::Create, until: None, years: None },
    Redemption = ImportedRgpStatus::Redemption { until: None },
    PendingRestore = ImportedRgpStatus::PendingRestore { until: None },
    PendingDelete = ImportedRgpStatus::PendingDelete { until: None },
} }

pinned! { poll_message PollMessage {
    DomainAutoRenewed = PollMessage::DomainAutoRenewed { name: String::new(), expiry: T, refund_until: None },
    TransferRequested = PollMessage::TransferRequested { transfer: transfer(), unanswered: TransferStatus::ServerApproved },
    TransferEnded = PollMessage::TransferEnded { transfer: transfer(), cause: TransferEndCause::Registrar },
    DomainExpired = PollMessage::DomainExpired { domain: state(), until: T },
    DomainAutoDeleted = PollMessage::DomainAutoDeleted { domain: state(), until: None, gone: true },
    DomainDeleted = PollMessage::DomainDeleted { name: String::new(), cltrid: None, svtrid: svtrid(1) },
    DomainAutoPurged = PollMessage::DomainAutoPurged { domain: state() },
    NameServerLost = PollMessage::NameServerLost { domain: state(), host: String::new() },
    DomainOperated = PollMessage::DomainOperated { domain: state(), operation: OperatorAction::Update },
    HostRenamed = PollMessage::HostRenamed { host: host_info(), was: String::new() },
    HostOperated = PollMessage::HostOperated { host: host_info(), operation: OperatorAction::Update },
    ContactOperated = PollMessage::ContactOperated { handle: String::new(), operation: OperatorAction::Update },
    RegistrarMoved = PollMessage::RegistrarMoved { from: String::new(), to: String::new(), domains: 0, contacts: 0, hosts: 0 },
    BalanceLow = PollMessage::BalanceLow { available: euro(), limit: euro(), warn: euro(), is_empty: true },
    Registrant = PollMessage::Registrant { event: RegistrantEvent::Wanted, tld: DomainName::lowest(), name: None, wanted: Claims::NONE, state: registrant() },
    ContactChanged = PollMessage::ContactChanged { handle: String::new(), done: true, cltrid: None, svtrid: svtrid(1) },
    PricesChange = PollMessage::PricesChange { tld: String::new(), changes: Vec::new(), more: 0 },
    FeeThresholdLowered = PollMessage::FeeThresholdLowered { tld: String::new(), sum: euro() },
    DomainClassChanged = PollMessage::DomainClassChanged { domain: state(), class: String::new() },
    ContactsCopied = PollMessage::ContactsCopied { domain: state(), handles: Vec::new() },
    DsChanged = PollMessage::DsChanged { domain: state(), ds: Vec::new() },
    ContactAutoPurged = PollMessage::ContactAutoPurged { handle: String::new(), days: 1 },
    HostAutoPurged = PollMessage::HostAutoPurged { host: host_info(), days: 1 },
    DomainCreateDecided = PollMessage::DomainCreateDecided { name: String::new(), approved: true, timed_out: false, cltrid: None, svtrid: svtrid(1) },
    Case = PollMessage::Case { case: registry::cases::CaseRef { number: 1, category: registry::cases::Category::Urs, reference: "".into() }, notice: registry::cases::CaseNotice::Closed { outcome: registry::cases::CaseOutcome::Resolved } },
    RegistryLock = PollMessage::RegistryLock { domain: state(), event: registry::registry_lock::LockEvent::Locked },
    DnssecProblem = PollMessage::DnssecProblem { name: String::new(), findings: Vec::new() },
    WebhookDisabled = PollMessage::WebhookDisabled { id: 1, host: String::new() },
    Maintenance = announcements::maintenance_message(),
    Notice = PollMessage::Notice { text: String::new() },
    Application = launch::message(),
    CredentialChanged = PollMessage::CredentialChanged { kind: CredentialKind::Token, name: String::new() },
    TldPaused = PollMessage::TldPaused { tld: String::new(), until: T, is_outage: false },
    RemovalsWithheld = PollMessage::RemovalsWithheld { tld: String::new(), names: 1, is_released: false },
    DomainExpiredInZone = PollMessage::DomainExpiredInZone { domain: state(), until: T },
    AuthInfoIssued = PollMessage::AuthInfoIssued { domain: state(), until: T },
} }

pinned! { operations OperatorAction {
    Update,
    Renew,
    Delete = OperatorAction::Delete { gone: false },
    Restore = OperatorAction::Restore { report: false },
    Create,
} }

pinned! { restore_ops RestoreOp { Request, Report } }

pinned! { lives Life {
    Active,
    OnHold = Life::OnHold { until: T },
    Redemption = Life::Redemption { until: T, deleted_by: DeletedBy::Scheduler },
    PendingRestore = Life::PendingRestore { until: T, deleted_by: DeletedBy::Scheduler },
    PendingDelete = Life::PendingDelete { until: T, deleted_by: DeletedBy::Scheduler },
    PendingCreate = Life::PendingCreate(Box::new(registry::domain::PendingCreate { until: T, years: 1, quote: None, cltrid: None, svtrid: svtrid(1) })),
    Expired = Life::Expired { until: T },
} }

pinned! { beginnings DeletedBy {
    Sponsor = DeletedBy::Sponsor { cltrid: None, svtrid: svtrid(1) },
    Operator,
    Scheduler,
    Unknown,
} }

pinned! { evidence_items AuthProof {
    Missing,
    Wrong,
    Matches = AuthProof::Matches(strong().stored.unwrap()),
} }

pinned! { services BillableService { Create, Renew, AutoRenew, Transfer, Restore } }

pinned! { strengths AuthInfoStrength {
    Empty,
    Weak,
    Rfc9154,
    Estimated = AuthInfoStrength::Estimated { bits: 1, passes_legacy: false },
} }

pinned! { statuses Status {
    ClientDeleteProhibited, ClientHold, ClientRenewProhibited, ClientTransferProhibited,
    ClientUpdateProhibited, ServerDeleteProhibited, ServerHold, ServerRenewProhibited,
    ServerTransferProhibited, ServerUpdateProhibited,
} }

pinned! { data_models DataModel { Minimum, Maximum, Registrar } }

pinned! { host_models HostModel { Objects, Attributes } }

pinned! { dnssec_forms DnssecInterface { Ds, Key } }

pinned! { mark_kinds ReservationType { Reserved, Blocked, Token } }

pinned! { subjects CommandField {
    Object, Registrant, Contact, NameServer, Status, Ds, Address, AuthInfo, Report, HostAttribute, Key,
} }

pinned! { units PeriodUnit { Year, Month } }

pinned! { name_server_forms NameServers {
    Objects = NameServers::Objects(Vec::new()),
    Attributes = NameServers::Attributes(Vec::new()),
} }

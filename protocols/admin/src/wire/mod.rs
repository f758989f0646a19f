//! The format of requests and responses, with one struct per operation.

mod approval;
mod backup;
mod billing;
mod clock;
mod cluster;
mod contact;
mod disclosure;
mod domain;
mod domain_list;
mod domain_update;
mod drill;
mod error;
mod history;
mod host;
mod jobs;
mod journal;
mod keys;
mod lifecycle;
mod mail;
mod membership;
mod migration;
mod policy;
mod registrar;
mod secret;
pub(crate) mod size_limits;
mod tld;
mod user;
mod verification;
mod zone;

pub use approval::{
    ApprovalDetails, ApprovalView, GrantApproval, ListApprovals, ObjectChange, RejectApproval, ShowApproval,
};
pub use backup::{BackupStatus, BackupView, CreateBackup, ShowBackupStatus};
pub use billing::{
    AccountMonthView, AccountView, BillingReport, CheckPayments, CloseMonth, CreateToken, EntryPosted,
    EntryView, InvoiceDocument, InvoiceView, ListAccounts, ListInvoices, ListTokens, MonthClosed,
    MonthReconciled, NewEntry, PostEntries, PostEntry, PostPayment, ReconcileLedger, ReconcileMonth,
    RemoveToken, ReportSubject, SetAccount, SetBillingProfile, SetSeller, ShowInvoice, ShowReport,
    ShowSeller, ShowStatement, StatementPage, TokenCreated, TokenView,
};
pub use clock::{AcceptClock, AdvanceClock, ClockAccepted, ClockView, ShowClock};
pub use cluster::{
    ClusterStatus, CompareDigests, DigestReport, FeatureLevelRaised, MemberDigest, MemberStatus, NewLeader,
    RaiseFeatureLevel, ShowClusterStatus, TransferLeader,
};
pub use contact::{ContactView, DeleteContact, PostalInfoView, RevealContact, UpdateContact};
pub use disclosure::{
    ApproveDisclosure, CloseRequesterAccount, DisclosureDecided, DisclosureDetails, DisclosureDocumentsView,
    DisclosureView, ListDisclosures, ListRequesterAccounts, OpenRequesterAccount, ProposeDisclosure,
    RequesterView, SetRequesterToken, ShowDisclosure,
};
pub use domain::{ContactLink, ContactType, CreateDomain, DomainCreated, DomainView, DsRecord, ShowDomain};
pub use domain_list::{
    CountDomains, DomainCriteria, DomainListItem, DomainListPage, DomainsCounted, ListDomains,
};
pub use domain_update::{
    DecideTransfer, DeleteDomain, DomainChanged, MoveDomain, RenewDomain, RestoreDomain, SetPriceClass,
    UpdateDomain,
};
pub use drill::{DrillKind, DrillReport, Milestone, ShowDrill, StartDrill};
pub(crate) use error::superseded;
pub use error::{ApiError, ApiErrorKind};
pub use history::{
    FieldChangeView, HistoryAction, HistoryEntryView, HistoryObjectKind, HistoryView, ShowHistory,
};
pub use host::{CreateHost, DeleteHost, HostChanged, HostView, ShowHost, UpdateHost};
pub use jobs::{DiscardHeldEffects, HeldEffectsDiscarded, JobView, JobsStatus, ResumeJobs, ShowJobs};
pub use journal::{
    FindOutcome, JournalCursor, JournalRowView, JournalView, OutcomeView, PositionedJournalRow,
    PreviousValueView, SearchJournal, SearchStart,
};
pub use keys::{EpochView, KeyRotated, KeysView, ListKeys, RetireKey, RotateKey, UnreachableNode};
pub use lifecycle::{
    DeletePreview, LifecycleView, NextDeadline, PendingTransferView, RefundView, RgpPeriodView,
};
pub use mail::{
    BounceReported, MailQueueView, RefusedMail, ReportBounce, RetryMail, SendTestMail, ShowMailQueue,
    TestMailSent,
};
pub use membership::{
    AllocateNode, CertifyNode, NewNodeRole, NodeAllocated, NodeCertified, NodeRemoved, RemoveNode,
};
pub use migration::{
    BatchImported, BeginImport, DryRunImport, ExportHeader, ExportRegistry, FindExisting, FinishImport,
    ImportBegun, ImportDryRun, ImportEffect, ImportNote, ImportOrigin, ImportTld, ImportView, ListImportTlds,
    ListImports, SendImportBatch,
};
pub use policy::{
    ApplyPolicy, DiffPolicy, ExportPolicy, FileDiagnostic, LIST_BYTES_MAX, LIST_LINES_MAX,
    ListPolicyVersions, ListProgress, POLICY_BYTES_MAX, PlanPolicy, PolicyApplied, PolicyChange, PolicyPlan,
    PolicyPlanned, PolicyText, PolicyVersion, ShowListProgress,
};
pub use registrar::{
    CertificateView, CreateRegistrar, ListRegistrars, MovePortfolio, PortfolioMoved, RegistrarAddress,
    RegistrarView, ResumeRegistrar, SetRegistrarPassword, ShowRegistrar, SuspendRegistrar, SuspensionView,
    UpdateRegistrar,
};
pub use secret::Secret;
pub use tld::{
    ContactModel, CreateTld, LabelPage, LabelView, LabelsChanged, ListLabels, ListTlds, RejectedLabel,
    ReleaseLabels, ReservationKind, ReserveLabels, ShowTld, TldView,
};
pub use user::{AddUser, ListUsers, RemoveUser, SetUserCredentials, ShowUser, UpdateUser, UserView};
pub use verification::{
    CaseList, CaseView, ClaimView, ExtendCase, HoldCase, ListCases, OpenCase, RegistrantView, ReviewClaims,
    RevokeRegistrarAttestations, SettingsView, ShowSettings, ShowVerification, UpdateSettings, WithdrawCase,
};
pub use zone::{
    AddProvider, DecideZone, ExportZone, ListProviders, ListZones, ProviderAdded, ProviderServer,
    ProviderView, PublicationDecision, RemoveProvider, SecondaryView, UpdateProvider, ZoneState, ZoneView,
};

pub use registry::TimeSpan;
use registry::Timestamp;
use serde::{Deserialize, Serialize, de::DeserializeOwned};

/// A request to a node. The struct is the request's body, and [`Operation::Reply`] the answer's.
pub trait Operation: Serialize + DeserializeOwned + Send + 'static {
    /// `tld/create`: the path below `/v1/`.
    const NAME: &'static str;
    type Reply: Serialize + DeserializeOwned + Send;
}

/// Is called for each operation by [`crate::each_operation`].
pub trait OperationVisitor {
    fn operation<O: Operation>(&mut self);
}

/// The response to a write without further data.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Receipt {
    pub svtrid: String,
}

/// An instant as RFC 3339 text in UTC, in milliseconds.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct DateTime(pub Timestamp);

impl Serialize for DateTime {
    fn serialize<S: serde::Serializer>(&self, s: S) -> Result<S::Ok, S::Error> {
        s.collect_str(&self.0)
    }
}

impl<'de> Deserialize<'de> for DateTime {
    fn deserialize<D: serde::Deserializer<'de>>(d: D) -> Result<DateTime, D::Error> {
        let text = String::deserialize(d)?;
        Timestamp::parse(&text)
            .map(DateTime)
            .ok_or_else(|| serde::de::Error::custom(format_args!("{text:?} is not an RFC 3339 instant")))
    }
}

impl std::str::FromStr for DateTime {
    type Err = String;

    /// Parses an RFC 3339 instant, or a date, which means its first instant in UTC.
    fn from_str(text: &str) -> Result<DateTime, String> {
        Timestamp::parse(text)
            .map(DateTime)
            .ok_or_else(|| format!("{text:?} is neither a date nor an RFC 3339 instant"))
    }
}

impl std::fmt::Display for DateTime {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        self.0.fmt(f)
    }
}

//! The format of requests and answers, with one struct per operation.

mod acts;
mod approval;
mod backup;
mod clock;
mod cluster;
mod contact;
mod disclosure;
mod domain;
mod drill;
mod failure;
mod history;
mod host;
mod jobs;
mod journal;
mod keys;
mod life;
mod lists;
mod mail;
mod money;
mod moving;
mod nodes;
mod person;
mod policy;
mod registrar;
mod secret;
pub(crate) mod size;
mod tld;
mod verification;
mod zone;

pub use acts::{
    Acted, DomainClass, DomainDelete, DomainMove, DomainRenew, DomainRestore, DomainTransfer, DomainUpdate,
};
pub use approval::{
    ApprovalGrant, ApprovalList, ApprovalPlan, ApprovalRefuse, ApprovalShow, ApprovalView, ObjectChange,
};
pub use backup::{BackupCreate, BackupQuery, BackupStatus, BackupView};
pub use clock::{ClockAccept, ClockAccepted, ClockAdvance, ClockShow, ClockView};
pub use cluster::{
    ClusterQuery, ClusterStatus, DigestQuery, DigestReport, LeaderTransfer, LevelRaise, LevelRaised, Member,
    MemberDigest, NewLeader,
};
pub use contact::{ContactDelete, ContactShow, ContactUpdate, ContactView, Postal};
pub use disclosure::{
    DisclosureApprove, DisclosureList, DisclosurePropose, DisclosureShow, RequestDecided, RequestPage,
    RequestPapers, RequestView, RequesterClose, RequesterList, RequesterOpen, RequesterToken, RequesterView,
};
pub use domain::{ContactLink, ContactRole, DomainCreate, DomainCreated, DomainShow, DomainView, Ds};
pub use drill::{DrillKind, DrillQuery, DrillReport, DrillStart, Moment};
pub(crate) use failure::superseded;
pub use failure::{Failure, Kind};
pub use history::{FieldChange, HistoryEntry, HistoryQuery, HistoryView, ObjectKind, What};
pub use host::{HostActed, HostCreate, HostDelete, HostShow, HostUpdate, HostView};
pub use jobs::{JobView, JobsDiscard, JobsDiscarded, JobsQuery, JobsResume, JobsStatus};
pub use journal::{
    Change, JournalCursor, JournalQuery, JournalView, OutcomeQuery, OutcomeView, Placed, Row, Since,
};
pub use keys::{EpochView, KeyRetire, KeyRotate, KeyRotated, KeysQuery, KeysView, SilentNode};
pub use life::{DeleteNow, Life, PendingTransfer, Period, Refund, Upcoming};
pub use lists::{DomainCount, DomainCounted, DomainFilter, DomainItem, DomainList, DomainPage};
pub use mail::{
    MailQuery, MailQueue, MailReported, MailRetry, MailReturned, MailTest, MailTested, RefusedMail,
};
pub use money::{
    AccountList, AccountMonth, AccountSet, AccountView, BillingSet, Book, BookAll, Booked, BooksCheck,
    Closed, EntryView, InvoiceDocument, InvoiceList, InvoiceShow, InvoiceView, ManualEntry, MoneyReport,
    MonthCheck, MonthClose, MonthReport, Pay, PaymentsCheck, Report, ReportOn, SellerSet, SellerShow,
    Statement, StatementPage, TokenCreate, TokenCreated, TokenList, TokenRemove, TokenView,
};
pub use moving::{
    Export, ExportHead, ImportBegin, ImportBegun, ImportBrought, ImportEffect, ImportEnd, ImportFind,
    ImportList, ImportNote, ImportOrigin, ImportPart, ImportTried, ImportTry, ImportView, ImportZone,
    ImportZones,
};
pub use nodes::{NodeAllocate, NodeAllocated, NodeCertified, NodeCertify, NodeRemove, NodeRemoved, Role};
pub use person::{PersonAdd, PersonList, PersonPassword, PersonRemove, PersonShow, PersonUpdate, PersonView};
pub use policy::{
    Applied, LIST_BYTES_MAX, LIST_LINES_MAX, ListProgress, Mistake, POLICY_BYTES_MAX, Plan, Planned,
    PolicyChange, PolicyText, PolicyVersion, TldApply, TldDiff, TldExport, TldHistory, TldPlan, TldProgress,
};
pub use registrar::{
    RegistrarCertificate, RegistrarCreate, RegistrarList, RegistrarMoveAll, RegistrarMoved,
    RegistrarPassword, RegistrarResume, RegistrarShow, RegistrarSuspend, RegistrarUpdate, RegistrarView,
    Seat, Suspension,
};
pub use secret::Secret;
pub use tld::{
    DataModel, Mark, MarkKind, MarkList, MarkPage, Marked, Rejected, TldCreate, TldList, TldMark, TldShow,
    TldUnmark, TldView,
};
pub use verification::{
    CaseList, CaseView, ClaimView, HolderView, RulesSet, RulesShow, RulesView, VerificationDistrust,
    VerificationExtend, VerificationHold, VerificationJudge, VerificationList, VerificationOpen,
    VerificationShow, VerificationWithdraw,
};
pub use zone::{
    Decision, ProviderAdd, ProviderAdded, ProviderChange, ProviderList, ProviderRemove, ProviderView,
    SecondaryView, Server, ZoneDecide, ZoneExport, ZoneState, ZoneStatus, ZoneView,
};

pub use registry::Span;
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

/// The answer to a write without further data.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Written {
    pub svtrid: String,
}

/// An instant as RFC 3339 text in UTC, in milliseconds.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Instant(pub Timestamp);

impl Serialize for Instant {
    fn serialize<S: serde::Serializer>(&self, s: S) -> Result<S::Ok, S::Error> {
        s.collect_str(&self.0)
    }
}

impl<'de> Deserialize<'de> for Instant {
    fn deserialize<D: serde::Deserializer<'de>>(d: D) -> Result<Instant, D::Error> {
        let text = String::deserialize(d)?;
        Timestamp::parse(&text)
            .map(Instant)
            .ok_or_else(|| serde::de::Error::custom(format_args!("{text:?} is not an RFC 3339 instant")))
    }
}

impl std::str::FromStr for Instant {
    type Err = String;

    /// Parses an RFC 3339 instant, or a date, which means its first instant in UTC.
    fn from_str(text: &str) -> Result<Instant, String> {
        Timestamp::parse(text)
            .map(Instant)
            .ok_or_else(|| format!("{text:?} is neither a date nor an RFC 3339 instant"))
    }
}

impl std::fmt::Display for Instant {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        self.0.fmt(f)
    }
}

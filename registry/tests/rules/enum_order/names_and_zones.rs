//! The enums about IDN tables, rules for names, and zones.

use crate::compatibility;
use registry::{
    contact::IdentityKind,
    idn::{CharSet, IdnaError, Matcher, TableError, VariantTrigger},
    import::{ImportBlocker, ImportStep, StepResult},
    tld::{CdsPolicy, ParentDs, PatternStatus, SearchAccess, VariantPolicy},
    zone::{CdsState, DnssecNotice, FindingKind, TsigAlgorithm},
};
use storage::codec::{encode, encode_record};

pinned! { matchers Matcher {
    Start = Matcher::Start,
    End = Matcher::End,
    Anchor = Matcher::Anchor,
    Any = Matcher::Any,
    Char = Matcher::Char('a'),
    Class = Matcher::Class(CharSet::default()),
    Sequence = Matcher::Sequence(vec![Matcher::Any]),
    Choice = Matcher::Choice(vec![Matcher::Any]),
    Repeat = Matcher::Repeat { inner: Box::new(Matcher::Any), min: 1, max: 2 },
} }

pinned! { idna_errors IdnaError {
    Disallowed = IdnaError::Disallowed('a'),
    NotNormalized = IdnaError::NotNormalized,
    Hyphen = IdnaError::Hyphen,
    LeadingMark = IdnaError::LeadingMark,
    Context = IdnaError::Context('a'),
    Bidi = IdnaError::Bidi,
    OtherULabel = IdnaError::OtherULabel,
} }

pinned! { variant_triggers VariantTrigger {
    Any = VariantTrigger::Any,
    All = VariantTrigger::All,
    Only = VariantTrigger::Only,
} }

pinned! { table_errors TableError {
    NotListed = TableError::NotListed('a'),
    Context = TableError::Context { code_point: 'a', rule: String::new() },
    Rule = TableError::Rule(String::new()),
    Disposition = TableError::Disposition(String::new()),
} }

pinned! { variant_policies VariantPolicy {
    Blocked = VariantPolicy::Blocked,
    Registrant = VariantPolicy::Registrant,
} }

pinned! { pattern_statuses PatternStatus {
    Reserved = PatternStatus::Reserved,
    Blocked = PatternStatus::Blocked,
} }

pinned! { identity_kinds IdentityKind {
    Personal = IdentityKind::Personal,
    Business = IdentityKind::Business,
} }

pinned! { search_access SearchAccess {
    Nobody = SearchAccess::Nobody,
    Everybody = SearchAccess::Everybody,
    Token = SearchAccess::Token,
} }

pinned! { cds_policies CdsPolicy {
    Off = CdsPolicy::Off,
    Update = CdsPolicy::Update,
    Bootstrap = CdsPolicy::Bootstrap,
} }

pinned! { parent_ds ParentDs {
    Manual = ParentDs::Manual,
    Cds = ParentDs::Cds,
} }

pinned! { tsig_algorithms TsigAlgorithm {
    Sha256 = TsigAlgorithm::Sha256,
    Sha384 = TsigAlgorithm::Sha384,
    Sha512 = TsigAlgorithm::Sha512,
} }

pinned! { import_steps ImportStep {
    DryRun = ImportStep::DryRun,
    Import = ImportStep::Import,
    Compare = ImportStep::Compare,
    CompareZone = ImportStep::CompareZone,
    Serial = ImportStep::Serial,
    Keys = ImportStep::Keys,
    CheckServers = ImportStep::CheckServers,
} }

pinned! { step_results StepResult {
    Passed = StepResult::Passed,
    Skipped = StepResult::Skipped(String::new()),
    Failed = StepResult::Failed,
} }

pinned! { import_blockers ImportBlocker {
    Interrupted = ImportBlocker::Interrupted,
    StepMissing = ImportBlocker::StepMissing(ImportStep::DryRun),
    NotReplaceable = ImportBlocker::NotReplaceable,
    Untracked = ImportBlocker::Untracked,
} }

pinned! { cds_states CdsState {
    Active = CdsState::Active,
    Suspended = CdsState::Suspended,
} }

pinned! { dnssec_notices DnssecNotice {
    Automated = DnssecNotice::Automated,
    Changed = DnssecNotice::Changed,
    Removed = DnssecNotice::Removed,
    Problem = DnssecNotice::Problem,
} }

pinned! { finding_kinds FindingKind {
    NoAddress = FindingKind::NoAddress,
    NoResponse = FindingKind::NoResponse,
    Lame = FindingKind::Lame,
    TooFewServers = FindingKind::TooFewServers,
    DsMatchesNoKey = FindingKind::DsMatchesNoKey,
    SignatureInvalid = FindingKind::SignatureInvalid,
    CdsLocked = FindingKind::CdsLocked,
    CdsReplayed = FindingKind::CdsReplayed,
    CdsInconsistent = FindingKind::CdsInconsistent,
    CdsMismatch = FindingKind::CdsMismatch,
    CdsUnsigned = FindingKind::CdsUnsigned,
    CdsBreaksChain = FindingKind::CdsBreaksChain,
    CdsUnacceptable = FindingKind::CdsUnacceptable,
    CdsNoExternalServer = FindingKind::CdsNoExternalServer,
    CdsSignalMissing = FindingKind::CdsSignalMissing,
    CdsSignalInsecure = FindingKind::CdsSignalInsecure,
    CdsOverridden = FindingKind::CdsOverridden,
    CdsSuspended = FindingKind::CdsSuspended,
    CdsSerialUnchanged = FindingKind::CdsSerialUnchanged,
    CdsUnknownAlgorithm = FindingKind::CdsUnknownAlgorithm,
    CdsUnknownDigest = FindingKind::CdsUnknownDigest,
    CdsNoIpv6 = FindingKind::CdsNoIpv6,
    CdsQueryFailed = FindingKind::CdsQueryFailed,
} }

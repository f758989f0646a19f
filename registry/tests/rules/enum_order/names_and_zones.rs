//! The enums about IDN tables, rules for names, and zones.

use registry::{
    contact::IdentityKind,
    idn::{CharSet, IdnaError, Matcher, TableError, VariantTrigger},
    import::{ImportBlocker, ImportStep, StepResult},
    tld::{CdsPolicy, ParentDs, PatternStatus, SearchAccess, VariantPolicy},
    zone::{CdsState, DnssecNotice, FindingKind, TsigAlgorithm},
};

pinned! { matchers Matcher {
    Start,
    End,
    Anchor,
    Any,
    Char = Matcher::Char('a'),
    Class = Matcher::Class(CharSet::default()),
    Sequence = Matcher::Sequence(vec![Matcher::Any]),
    Choice = Matcher::Choice(vec![Matcher::Any]),
    Repeat = Matcher::Repeat { inner: Box::new(Matcher::Any), min: 1, max: 2 },
} }

pinned! { idna_errors IdnaError {
    Disallowed = IdnaError::Disallowed('a'),
    NotNormalized,
    Hyphen,
    LeadingMark,
    Context = IdnaError::Context('a'),
    Bidi,
    OtherULabel,
} }

pinned! { variant_triggers VariantTrigger { Any, All, Only } }

pinned! { table_errors TableError {
    NotListed = TableError::NotListed('a'),
    Context = TableError::Context { code_point: 'a', rule: String::new() },
    Rule = TableError::Rule(String::new()),
    Disposition = TableError::Disposition(String::new()),
} }

pinned! { variant_policies VariantPolicy { Blocked, Registrant } }

pinned! { pattern_statuses PatternStatus { Reserved, Blocked } }

pinned! { identity_kinds IdentityKind { Personal, Business } }

pinned! { search_access SearchAccess { Nobody, Everybody, Token } }

pinned! { cds_policies CdsPolicy { Off, Update, Bootstrap } }

pinned! { parent_ds ParentDs { Manual, Cds } }

pinned! { tsig_algorithms TsigAlgorithm { Sha256, Sha384, Sha512 } }

pinned! { import_steps ImportStep { DryRun, Import, Compare, CompareZone, Serial, Keys, CheckServers } }

pinned! { step_results StepResult {
    Passed,
    Skipped = StepResult::Skipped(String::new()),
    Failed,
} }

pinned! { import_blockers ImportBlocker {
    Interrupted,
    StepMissing = ImportBlocker::StepMissing(ImportStep::DryRun),
    NotReplaceable,
    Untracked,
} }

pinned! { cds_states CdsState { Active, Suspended } }

pinned! { dnssec_notices DnssecNotice { Automated, Changed, Removed, Problem } }

pinned! { finding_kinds FindingKind {
    NoAddress, NoResponse, Lame, TooFewServers, DsMatchesNoKey, SignatureInvalid, CdsLocked, CdsReplayed,
    CdsInconsistent, CdsMismatch, CdsUnsigned, CdsBreaksChain, CdsUnacceptable, CdsNoExternalServer,
    CdsSignalMissing, CdsSignalInsecure, CdsOverridden, CdsSuspended, CdsSerialUnchanged, CdsUnknownAlgorithm,
    CdsUnknownDigest, CdsNoIpv6, CdsQueryFailed,
} }

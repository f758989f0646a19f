//! The enums about zones.

use registry::zone::{CdsState, DnssecNotice, FindingKind, TsigAlgorithm};

pinned! { tsig_algorithms TsigAlgorithm { Sha256, Sha384, Sha512 } }

pinned! { cds_states CdsState { Active, Suspended } }

pinned! { dnssec_notices DnssecNotice { Automated, Changed, Removed, Problem } }

pinned! { finding_kinds FindingKind {
    NoAddress, NoResponse, Lame, TooFewServers, DsMatchesNoKey, SignatureInvalid, CdsLocked, CdsReplayed,
    CdsInconsistent, CdsMismatch, CdsUnsigned, CdsBreaksChain, CdsUnacceptable, CdsNoExternalServer,
    CdsSignalMissing, CdsSignalInsecure, CdsOverridden, CdsSuspended, CdsSerialUnchanged, CdsUnknownAlgorithm,
    CdsUnknownDigest, CdsNoIpv6, CdsQueryFailed,
} }

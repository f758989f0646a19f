//! The enums about the Trademark Clearinghouse.

use registry::{
    Timestamp,
    clearinghouse::{
        ListStep, TmchError, TmchList,
        lordn::{LineCorrection, LordnKind, LordnProof, LordnState, LordnStep},
    },
};

pinned! { lists TmchList { Dnl, Smdrl, Crl } }

pinned! { kinds LordnKind { Sunrise, Claims } }

pinned! { errors TmchError {
    CrlUrl,
    KeyTooLarge,
    OlderList = TmchError::OlderList { newest: Timestamp(0) },
    Changed,
    NoAccount,
    AwaitsLog,
    NothingToReport,
    Proof,
} }

pinned! { list_steps ListStep {
    Part = ListStep::Part { created: Timestamp(0), changes: Vec::new() },
    Finish = ListStep::Finish { created: Timestamp(0), next_update: None, entries: 0 },
    Fail = ListStep::Fail { error: String::new() },
} }

pinned! { proofs LordnProof {
    SignedMark = LordnProof::SignedMark { smd_id: String::new() },
    Notice = LordnProof::Notice { id: String::new(), accepted: Timestamp(0) },
    RecentDnlInsertion,
} }

pinned! { states LordnState {
    Created,
    Uploaded = LordnState::Uploaded { transaction: String::new() },
    Accepted,
    Rejected,
    Replaced,
} }

pinned! { steps LordnStep {
    Upload = LordnStep::Upload { transaction: String::new() },
    Close = LordnStep::Close { is_accepted: true, receipt: String::new(), codes: Default::default() },
    Fail = LordnStep::Fail { error: String::new() },
} }

pinned! { corrections LineCorrection {
    Change = LineCorrection::Change { roid: String::new(), iana_id: None, proof: None },
    Discard = LineCorrection::Discard { roid: String::new() },
    ReleaseAll,
} }

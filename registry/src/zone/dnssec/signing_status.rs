//! What a node has seen of a signed zone, and what follows from it: the stage of a rollover, and the next step.
//!
//! None of this is replicated. The signer keeps the keys and their timers, so the stage is read from its records.

use crate::types::{dnssec::Ds, domain_name::DomainName, time::Timestamp};
use std::{collections::BTreeSet, fmt, net::SocketAddr};
use words::words;

/// A zone, as one node saw it last.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SigningStatus {
    pub zone: DomainName,
    pub checked: Timestamp,
    pub stage: SigningStage,
    pub keys: Vec<ZoneKey>,
    /// `None`: the parent's servers could not be asked.
    pub parent_ds: Option<Vec<Ds>>,
    /// The servers of the parent that answered, unless the registry has the parent zone itself.
    pub parent_servers: Vec<SocketAddr>,
    /// The earliest expiration of the signatures that were checked.
    pub expires: Option<Timestamp>,
    pub problems: Vec<SigningProblem>,
    pub next: NextStep,
    /// While the first DS record has to wait: until when resolvers may have unsigned records.
    pub wait_until: Option<Timestamp>,
}

/// A key in the zone's DNSKEY records.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ZoneKey {
    /// Its DS record with SHA-256, which has its tag and its algorithm.
    pub ds: Ds,
    /// Whether it has the SEP flag.
    pub is_ksk: bool,
    pub signs_keys: bool,
    pub signs_zone: bool,
    pub is_in_cds: bool,
    pub is_in_parent: bool,
}

impl ZoneKey {
    pub fn role(&self) -> KeyRole {
        match (self.is_ksk, self.signs_zone) {
            (true, true) => KeyRole::Csk,
            (true, false) => KeyRole::Ksk,
            (false, _) => KeyRole::Zsk,
        }
    }
}

words! {
    /// What a key signs: the keys, the rest of the zone, or both.
    pub enum KeyRole {
        Ksk = "KSK",
        Zsk = "ZSK",
        Csk = "CSK",
    }
}

words! {
    pub enum SigningStage {
        /// No server returned keys.
        Unsigned = "unsigned",
        Stable = "stable",
        ZskRollover = "zsk_rollover",
        KskRollover = "ksk_rollover",
        AlgorithmRollover = "algorithm_rollover",
    }
}

impl SigningStage {
    /// `signature_algorithms`: those on the SOA record. An algorithm rollover begins and ends with signatures that have
    /// no key.
    pub fn of(keys: &[ZoneKey], signature_algorithms: impl Iterator<Item = u8>) -> SigningStage {
        let algorithms: BTreeSet<u8> =
            keys.iter().map(|key| key.ds.algorithm).chain(signature_algorithms).collect();
        let ksks = keys.iter().filter(|key| key.is_ksk).count();
        match keys.len() {
            0 => SigningStage::Unsigned,
            _ if algorithms.len() > 1 => SigningStage::AlgorithmRollover,
            _ if ksks > 1 => SigningStage::KskRollover,
            all if all - ksks > 1 => SigningStage::ZskRollover,
            _ => SigningStage::Stable,
        }
    }
}

/// What the operator must do.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum NextStep {
    Nothing,
    /// The signer, or the registry, takes the next step by itself.
    Wait,
    /// The parent must publish exactly these DS records.
    SetDs(Vec<Ds>),
    /// The parent has the new DS records. From this time on no resolver has the old ones.
    RetireAfter(Timestamp),
}

words! {
    /// A [`NextStep`] without its data.
    pub enum NextStepKind {
        Nothing = "nothing",
        Wait = "wait",
        SetDs = "set_ds",
        RetireAfter = "retire_after",
    }
}

impl NextStep {
    pub fn kind(&self) -> NextStepKind {
        match self {
            NextStep::Nothing => NextStepKind::Nothing,
            NextStep::Wait => NextStepKind::Wait,
            NextStep::SetDs(_) => NextStepKind::SetDs,
            NextStep::RetireAfter(_) => NextStepKind::RetireAfter,
        }
    }
}

words! {
    pub enum ProblemKind {
        DsMismatch = "ds_mismatch" => "no DS record in the parent matches a key that signs at {}, so validating resolvers fail",
        SignatureInvalid = "signature_invalid" => "a signature at {} is missing, expired or wrong",
        SignatureExpiring = "signature_expiring" => "signatures at {} expire soon and have not been renewed",
        SignerDown = "signer_down" => "the signer {} does not answer for the zone",
        ServerDown = "server_down" => "{} does not answer for the zone",
        ServerUnsigned = "server_unsigned" => "{} serves the zone without signatures",
        ServerBehind = "server_behind" => "{} has an older version of the zone than the signer",
        DsStray = "ds_stray" => "the parent's DS record with the key tag {} matches no key",
        DsMissing = "ds_missing" => "the parent has no DS record, so resolvers don't validate the zone",
        ParentUnknown = "parent_unknown" => "the parent's DS records can't be checked: {}",
        AlgorithmUnsupported = "algorithm_unsupported" => "signatures of algorithm {} can't be checked",
    }
    fn sentence;
}

/// One thing that is wrong with a signed zone.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct SigningProblem {
    pub kind: ProblemKind,
    /// What the kind's sentence names, usually a server; may be empty.
    pub subject: String,
}

impl ProblemKind {
    pub fn about(self, subject: &(impl fmt::Display + ?Sized)) -> SigningProblem {
        SigningProblem { kind: self, subject: subject.to_string() }
    }
}

impl fmt::Display for SigningProblem {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.kind.sentence().replace("{}", &self.subject))
    }
}

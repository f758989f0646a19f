//! The state of a signed zone in `zone status`.

use crate::values::{DateTime, Open};
use registry::{
    types::dnssec::Ds,
    zone::{KeyRole, NextStep, NextStepKind, ProblemKind, SigningStage, SigningStatus, ZoneKey},
};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// A signed zone, as the answering node saw it last.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct SigningView {
    pub checked: DateTime,
    /// `unsigned`, `stable`, `zsk_rollover`, `ksk_rollover` or `algorithm_rollover`.
    pub stage: Open<SigningStage>,
    pub keys: Vec<ZoneKeyView>,
    /// The DS records in the parent zone; `None`: they can't be checked.
    pub parent_ds: Option<Vec<String>>,
    /// The earliest expiration of the signatures that were checked.
    pub signatures_expire: Option<DateTime>,
    pub problems: Vec<DnsProblem>,
    /// Whether the parent can't be checked until `cluster.toml` has a resolver.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub needs_resolver: bool,
    /// What the operator must do: `nothing`, `wait`, `set_ds` or `retire_after`.
    pub next_step: Open<NextStepKind>,
    /// With `set_ds`: the DS records that the parent must have, and no others.
    pub wanted_ds: Vec<String>,
    /// With `retire_after`: from when the old key is no longer needed.
    pub retire_after: Option<DateTime>,
    /// With `wait`: until when, if the registry knows that.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub wait_until: Option<DateTime>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ZoneKeyView {
    pub tag: u16,
    pub algorithm: u8,
    /// `KSK`, `ZSK` or `CSK`.
    pub role: Open<KeyRole>,
    /// Whether it signs the DNSKEY records.
    pub signs_keys: bool,
    /// Whether it signs the zone's other records.
    pub signs_zone: bool,
    pub in_cds: bool,
    pub in_parent: bool,
    /// Its DS record with SHA-256, as in a zone file.
    pub ds: String,
}

/// Something that is wrong with a signed zone or a delegation.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct DnsProblem {
    /// A stable word, such as `ds_mismatch` or `lame`.
    pub kind: String,
    /// What it is about, usually a server; may be empty.
    pub subject: String,
    pub message: String,
}

/// `None` for a zone that nobody signs.
pub(super) fn signing_view(status: &SigningStatus, has_resolver: bool) -> Option<SigningView> {
    let texts = |records: &Vec<Ds>| records.iter().map(Ds::to_string).collect::<Vec<_>>();
    let key = |key: &ZoneKey| ZoneKeyView {
        tag: key.ds.key_tag,
        algorithm: key.ds.algorithm,
        role: key.role().into(),
        signs_keys: key.signs_keys,
        signs_zone: key.signs_zone,
        in_cds: key.is_in_cds,
        in_parent: key.is_in_parent,
        ds: key.ds.to_string(),
    };
    let problems = status.problems.iter().map(|problem| DnsProblem {
        kind: problem.kind.as_str().to_owned(),
        subject: problem.subject.clone(),
        message: problem.to_string(),
    });
    (status.stage != SigningStage::Unsigned || !status.problems.is_empty()).then(|| SigningView {
        checked: DateTime(status.checked),
        stage: status.stage.into(),
        keys: status.keys.iter().map(key).collect(),
        parent_ds: status.parent_ds.as_ref().map(texts),
        signatures_expire: status.expires.map(DateTime),
        problems: problems.collect(),
        needs_resolver: !has_resolver
            && status.problems.iter().any(|it| it.kind == ProblemKind::ParentUnknown),
        next_step: status.next.kind().into(),
        wait_until: status.wait_until.filter(|_| status.next == NextStep::Wait).map(DateTime),
        wanted_ds: if let NextStep::SetDs(records) = &status.next { texts(records) } else { Vec::new() },
        retire_after: if let NextStep::RetireAfter(at) = status.next { Some(DateTime(at)) } else { None },
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use registry::{DomainName, Timestamp};

    #[test]
    fn an_unknown_parent_needs_a_resolver_only_if_there_is_none() {
        let status = |problem: ProblemKind| SigningStatus {
            zone: DomainName::parse("example").unwrap(),
            checked: Timestamp(0),
            stage: SigningStage::Unsigned,
            next: NextStep::Wait,
            wait_until: None,
            keys: Vec::new(),
            parent_ds: None,
            parent_servers: Default::default(),
            expires: None,
            problems: vec![problem.about("")],
        };
        let needs_resolver =
            |problem, has_resolver| signing_view(&status(problem), has_resolver).unwrap().needs_resolver;
        assert!(needs_resolver(ProblemKind::ParentUnknown, false));
        assert!(!needs_resolver(ProblemKind::ParentUnknown, true));
        assert!(!needs_resolver(ProblemKind::DsMissing, false));
    }
}

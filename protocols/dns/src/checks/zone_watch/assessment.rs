//! Draws conclusions from what the servers of a signed zone and its parent said.

use super::{Observation, Role, WatchedZone};
use crate::checks::{
    client::CheckError,
    now_s,
    resolver::ParentAnswer,
    signatures::{Apex, Chain, is_supported, refers_to},
    signed_server::ServerCheck,
};
use registry::{
    Timestamp,
    types::dnssec::{DnsKey, Ds},
    zone::{
        NextStep, ProblemKind, SigningProblem, SigningStage, SigningStatus, ZoneKey, soa_serial::is_later,
    },
};
use std::slice;

/// The flag of a key signing key.
const SEP: u16 = 1;

fn timestamp(seconds: u64) -> Timestamp {
    Timestamp(i64::try_from(seconds).unwrap_or_default().saturating_mul(1000))
}

pub(super) fn assess(
    zone: &mut WatchedZone,
    servers: &[Observation],
    parent: Result<Vec<ParentAnswer>, CheckError>,
    expiry_warning_s: u32,
) -> SigningStatus {
    let mut problems =
        Vec::from_iter(parent.as_ref().err().map(|error| ProblemKind::ParentUnknown.about(error)));
    let parent = parent.unwrap_or_default();
    let mut parent_ds: Vec<Ds> = parent.iter().flat_map(|answer| answer.ds.clone()).collect();
    parent_ds.sort_unstable();
    parent_ds.dedup();

    let checks = || servers.iter().filter_map(|(_, _, check)| check.as_ref());
    let signed: Vec<&Apex> =
        checks().map(|check| &check.apex).filter(|apex| !apex.dnskey.is_empty()).collect();
    let keys = signed.first().map(|apex| keys(zone, apex, &parent_ds)).unwrap_or_default();
    let signatures = signed.iter().take(1).flat_map(|apex| &apex.soa.signatures);
    let stage = SigningStage::of(&keys, signatures.map(|signature| signature.algorithm().to_int()));

    for server in servers {
        problems.extend(server_problems(zone, server, &parent, expiry_warning_s));
    }
    if !signed.is_empty() {
        let strays = parent_ds
            .iter()
            .filter(|ds| signed.iter().all(|apex| apex.keys_of(slice::from_ref(*ds)).is_empty()));
        problems.extend(strays.map(|ds| ProblemKind::DsStray.about(&ds.key_tag)));
        problems
            .extend((!parent.is_empty() && parent_ds.is_empty()).then(|| ProblemKind::DsMissing.about("")));
    }
    let unsupported = keys.iter().map(|key| key.ds.algorithm).filter(|algorithm| !is_supported(*algorithm));
    problems.extend(unsupported.map(|algorithm| ProblemKind::AlgorithmUnsupported.about(&algorithm)));

    let has_signer = servers.iter().any(|(role, ..)| *role != Role::Public);
    if signed.is_empty() && parent_ds.is_empty() && !has_signer {
        // nobody wants this zone signed
        problems.clear();
    }
    problems.sort_unstable();
    problems.dedup();

    let is_everywhere = !signed.is_empty() && signed.len() == servers.len();
    remember(zone, servers, &parent, stage, is_everywhere);

    // a DS record must wait until every server that answers has its key
    let is_agreed = signed.len() == checks().count()
        && signed.windows(2).all(|pair| pair[0].cds.ds() == pair[1].cds.ds());
    let has_stray = problems.iter().any(|problem| problem.kind == ProblemKind::DsStray);
    SigningStatus {
        zone: zone.name.clone(),
        checked: timestamp(now_s()),
        stage,
        next: next_step(zone, stage, &keys, (!parent.is_empty() && is_agreed).then_some(has_stray)),
        wait_until: zone.ready_for_ds_s().filter(|at| parent_ds.is_empty() && *at >= now_s()).map(timestamp),
        keys,
        parent_ds: (!parent.is_empty()).then_some(parent_ds),
        parent_servers: parent.iter().filter_map(|answer| answer.at).collect(),
        expires: checks().filter_map(|check| check.expiration).min().map(|at| timestamp(at.into())),
        problems,
    }
}

fn keys(zone: &WatchedZone, apex: &Apex, parent_ds: &[Ds]) -> Vec<ZoneKey> {
    let cds = apex.cds.ds();
    let cdnskey = apex.cdnskey.keys();
    let key = |key: &DnsKey| ZoneKey {
        ds: key.ds(&zone.name),
        is_ksk: key.flags & SEP != 0,
        signs_keys: apex.dnskey.signed_by(&apex.zone, slice::from_ref(key)).is_some(),
        signs_zone: apex.soa.signed_by(&apex.zone, slice::from_ref(key)).is_some(),
        is_in_cds: cdnskey.contains(key) || cds.iter().any(|ds| refers_to(ds, &apex.zone, key)),
        is_in_parent: parent_ds.iter().any(|ds| refers_to(ds, &apex.zone, key)),
    };
    apex.dnskey.keys().iter().map(key).collect()
}

fn server_problems(
    zone: &WatchedZone,
    server: &Observation,
    parent: &[ParentAnswer],
    expiry_warning_s: u32,
) -> Vec<SigningProblem> {
    let (role, at, check) = server;
    let Some(ServerCheck { apex, is_valid, expiration }) = check else {
        let kind = if *role == Role::Signer { ProblemKind::SignerDown } else { ProblemKind::ServerDown };
        return vec![kind.about(at)];
    };

    // if signatures are invalid anyway, a matching key is enough to clear the DS records
    let is_mismatch = |answer: &ParentAnswer| match apex.chain(&answer.ds) {
        _ if answer.ds.is_empty() => false,
        Chain::NoKey => true,
        Chain::BadSignature => *is_valid,
        Chain::Valid | Chain::Unknown => false,
    };
    let is_expiring = expiration.is_some_and(|at| u64::from(at) < now_s() + u64::from(expiry_warning_s));
    let is_behind = zone.memory.signer_serial.is_some_and(|serial| is_later(serial, apex.serial));

    let found = [
        (parent.iter().any(is_mismatch), ProblemKind::DsMismatch),
        (!*is_valid, ProblemKind::SignatureInvalid),
        (is_expiring, ProblemKind::SignatureExpiring),
        (apex.dnskey.is_empty(), ProblemKind::ServerUnsigned),
        (is_behind && *role != Role::Signer, ProblemKind::ServerBehind),
    ];
    found.into_iter().filter(|(applies, _)| *applies).map(|(_, kind)| kind.about(at)).collect()
}

fn remember(
    zone: &mut WatchedZone,
    servers: &[Observation],
    parent: &[ParentAnswer],
    stage: SigningStage,
    is_signed_everywhere: bool,
) {
    let memory = &mut zone.memory;
    let signers = servers.iter().filter(|(role, ..)| *role == Role::Signer);
    memory.signers = signers.clone().map(|(_, at, _)| *at).collect();
    memory.signer_serial = signers.filter_map(|(_, _, check)| Some(check.as_ref()?.apex.serial)).min();
    memory.signed_since_s = is_signed_everywhere.then_some(memory.signed_since_s.unwrap_or_else(now_s));
    let agreed = parent.first().filter(|first| parent.iter().all(|answer| answer.ds == first.ds));
    if let Some(new) = agreed
        && let Some((old, ttl_s)) = memory.parent.replace((new.ds.clone(), new.ttl_s))
        && old != new.ds
    {
        memory.old_ds_gone_s = Some(now_s() + u64::from(ttl_s));
    }
    if !matches!(stage, SigningStage::KskRollover | SigningStage::AlgorithmRollover) {
        memory.old_ds_gone_s = None;
    }
}

/// `has_stray`: whether the parent has a DS record without a key; `None`: nothing can be said about DS records now.
fn next_step(zone: &WatchedZone, stage: SigningStage, keys: &[ZoneKey], has_stray: Option<bool>) -> NextStep {
    let is_resting = matches!(stage, SigningStage::Unsigned | SigningStage::Stable);
    let idle = if is_resting { NextStep::Nothing } else { NextStep::Wait };
    // only CDS records say which of two key signing keys is ready
    let is_only_ksk =
        keys.iter().filter(|key| key.is_ksk).count() == 1 && !keys.iter().any(|key| key.is_in_cds);
    let is_wanted = |key: &ZoneKey| key.is_in_cds || (is_only_ksk && key.is_ksk && key.signs_keys);
    let Some(has_stray) = has_stray.filter(|_| keys.iter().any(is_wanted)) else { return idle };
    let needs_change = has_stray || keys.iter().any(|key| is_wanted(key) != key.is_in_parent);
    let is_first = !has_stray && !keys.iter().any(|key| key.is_in_parent);
    let has_old_ksk = keys.iter().any(|key| key.is_ksk && !is_wanted(key));
    match zone.memory.old_ds_gone_s {
        _ if needs_change && (zone.follows_cds || (is_first && !zone.is_ready_for_ds())) => NextStep::Wait,
        _ if needs_change => {
            NextStep::SetDs(keys.iter().filter(|key| is_wanted(key)).map(|key| key.ds.clone()).collect())
        }
        Some(at) if has_old_ksk => NextStep::RetireAfter(timestamp(at)),
        _ => idle,
    }
}

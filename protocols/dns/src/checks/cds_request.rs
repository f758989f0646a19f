//! Reads what a zone's CDS and CDNSKEY records ask for, and checks it (RFC 7344 section 4.1, RFC 8078, RFC 9615,
//! RFC 9975).

use super::{
    client::{CheckError, Client},
    signatures::{Apex, Chain, RrSet, is_supported, refers_to},
};
use crate::record_conversion::from_labels;
use domain::base::iana::Rtype;
use registry::{
    DomainName,
    tld::DS_MAX,
    types::dnssec::{DnsKey, Ds},
    zone::{CdsRequest, Finding, FindingKind},
};

/// The digest type SHA-1. Signers publish it beside SHA-256, and parents must not (RFC 9904 section 4).
const SHA_1: u8 = 1;
/// The only digest type that is mandatory, and so the only one that must be consistent (RFC 9975 section 3.1).
const SHA_256: u8 = 2;
const SHA_384: u8 = 4;

/// The request that all `servers` agree on, each with its name for findings. `present`: the sorted DS records.
///
/// If there are none, nothing here authenticates the request: the caller must. `None`: nothing is requested.
pub(super) fn agreed_request(
    name: &DomainName,
    servers: &[(String, Apex)],
    present: &[Ds],
    needs_keys: bool,
) -> Result<Option<CdsRequest>, Finding> {
    let Some((_, first)) = servers.first() else { return Ok(None) };
    let wanted = requested(name, first)?;
    for (_, apex) in &servers[1..] {
        if requested(name, apex)? != wanted {
            return Err(FindingKind::CdsInconsistent.about(""));
        }
    }
    let Some(wanted) = wanted else { return Ok(None) };

    // the registrar may have set records that we would not have chosen, or can't verify
    let is_in_place = !present.is_empty() && servers.iter().all(|(_, apex)| apex.cds.ds() == present);
    let (ds, keys) = match is_in_place || wanted == present {
        true => (present.to_vec(), Vec::new()),
        false => to_publish(name, servers, first, wanted, needs_keys)?,
    };
    match verify(servers, present, &ds) {
        Ok(inception) => {
            let serial = servers.iter().map(|(_, apex)| apex.serial).min().unwrap_or_default();
            Ok(Some(CdsRequest { ds, keys, inception, serial }))
        }
        Err(_) if ds == present => Ok(None),
        Err(finding) => Err(finding),
    }
}

fn of_type(cds: &RrSet, digest_type: u8) -> Vec<Ds> {
    cds.ds().into_iter().filter(|ds| ds.digest_type == digest_type).collect()
}

/// The CDS records that say which keys are meant: those with SHA-256, or else SHA-384, or else all.
fn decisive(cds: &RrSet) -> Vec<Ds> {
    let mut sets = [SHA_256, SHA_384].into_iter().map(|digest_type| of_type(cds, digest_type));
    sets.find(|set| !set.is_empty()).unwrap_or_else(|| cds.ds())
}

/// The sorted SHA-256 digests of keys.
fn digests(name: &DomainName, keys: &[DnsKey]) -> Vec<Ds> {
    let mut ds: Vec<Ds> = keys.iter().map(|key| key.ds(name)).collect();
    ds.sort_unstable();
    ds
}

/// The key of each record. `None`: the server doesn't publish one of them.
fn published_keys(apex: &Apex, ds: &[Ds]) -> Option<Vec<DnsKey>> {
    let keys = [apex.cdnskey.keys(), apex.dnskey.keys()].concat();
    ds.iter().map(|ds| keys.iter().find(|key| refers_to(ds, &apex.zone, key)).cloned()).collect()
}

/// One record for each key that a server asks for; none for the delete signal. `None`: it asks for nothing.
fn requested(name: &DomainName, apex: &Apex) -> Result<Option<Vec<Ds>>, Finding> {
    let mismatch = || Err(FindingKind::CdsMismatch.about(""));
    let ds = apex.cds.ds();
    let keys = apex.cdnskey.keys();

    let algorithms = || ds.iter().map(|ds| ds.algorithm).chain(keys.iter().map(|key| key.algorithm));
    // algorithm 0 turns DNSSEC off, and must be alone (RFC 8078 section 4)
    if algorithms().any(|algorithm| algorithm == 0) {
        let is_alone = ds.len() <= 1 && keys.len() <= 1 && algorithms().all(|algorithm| algorithm == 0);
        return if is_alone { Ok(Some(Vec::new())) } else { mismatch() };
    }

    if keys.is_empty() {
        return Ok((!ds.is_empty()).then(|| decisive(&apex.cds)));
    }
    let of_keys = digests(name, &keys);
    let mandatory = of_type(&apex.cds, SHA_256);
    if mandatory.is_empty() || mandatory == of_keys { Ok(Some(of_keys)) } else { mismatch() }
}

/// The DS records for an agreed request, and their keys if those are needed. `apex` is that of any of the servers.
fn to_publish(
    name: &DomainName,
    servers: &[(String, Apex)],
    apex: &Apex,
    mut ds: Vec<Ds>,
    needs_keys: bool,
) -> Result<(Vec<Ds>, Vec<DnsKey>), Finding> {
    let unacceptable = || FindingKind::CdsUnacceptable.about("");
    if let Some(finding) = unknown_digest(&ds) {
        return Err(finding);
    }
    if ds.len() > usize::from(DS_MAX) || ds.iter().any(|ds| ds.validate().is_err()) {
        return Err(unacceptable());
    }
    if needs_keys {
        let keys = servers.iter().find_map(|(_, apex)| published_keys(apex, &ds)).ok_or_else(unacceptable)?;
        return Ok((digests(name, &keys), keys));
    }

    // Resolvers may use only the strongest digest, so SHA-384 is added only if it is right for every key.
    let stronger = of_type(&apex.cds, SHA_384);
    if servers.iter().all(|(_, apex)| of_type(&apex.cds, SHA_384) == stronger)
        && published_keys(apex, &stronger).is_some_and(|keys| digests(name, &keys) == ds)
        && ds.len() + stronger.len() <= usize::from(DS_MAX)
    {
        ds.extend(stronger);
        ds.sort_unstable();
    }
    Ok((ds, Vec::new()))
}

fn unknown_algorithm(mut algorithms: impl Iterator<Item = u8>) -> Option<Finding> {
    algorithms
        .find(|algorithm| !is_supported(*algorithm))
        .map(|it| FindingKind::CdsUnknownAlgorithm.about(&it))
}

/// The finding if we can compute none of these digests.
fn unknown_digest(ds: &[Ds]) -> Option<Finding> {
    let is_known = ds.iter().any(|ds| matches!(ds.digest_type, SHA_1 | SHA_256 | SHA_384));
    ds.first().filter(|_| !is_known).map(|ds| FindingKind::CdsUnknownDigest.about(&ds.digest_type))
}

/// Checks the signatures at every server, before and after the change. Returns their earliest inception.
fn verify(servers: &[(String, Apex)], present: &[Ds], wanted: &[Ds]) -> Result<u32, Finding> {
    if let Some(finding) = unknown_algorithm(wanted.iter().map(|ds| ds.algorithm)) {
        return Err(finding);
    }

    let mut inception = u32::MAX;
    for (server, apex) in servers {
        let trusted = if present.is_empty() { apex.dnskey.keys() } else { apex.keys_of(present) };
        // a signature that we can't verify may be right
        let unsigned = || {
            unknown_algorithm(trusted.iter().map(|key| key.algorithm))
                .or_else(|| unknown_digest(present))
                .unwrap_or_else(|| FindingKind::CdsUnsigned.about(server))
        };
        if !present.is_empty() && apex.chain(present) != Chain::Valid {
            return Err(unsigned());
        }
        for set in [&apex.cds, &apex.cdnskey].into_iter().filter(|set| !set.is_empty()) {
            inception = inception.min(set.signed_by(&apex.zone, &trusted).ok_or_else(unsigned)?.inception);
        }
        if !apex.is_valid_with_each_algorithm(wanted) {
            return Err(FindingKind::CdsBreaksChain.about(server));
        }
    }
    Ok(inception)
}

impl Client {
    /// Authenticates a first DS record: each name server outside the domain must have the same request in its own signed
    /// zone (RFC 9615 section 4.2). Returns what is wrong.
    pub async fn check_signals(
        &self,
        name: &DomainName,
        servers: &[DomainName],
        apex: &Apex,
    ) -> Result<Option<Finding>, CheckError> {
        let outside: Vec<_> =
            servers.iter().filter(|server| *server != name && !server.is_subdomain_of(name)).collect();
        if outside.is_empty() {
            return Ok(Some(FindingKind::CdsNoExternalServer.about("")));
        }

        for server in outside {
            let text = format!("_dsboot.{name}._signal.{server}");
            let missing = Some(FindingKind::CdsSignalMissing.about(&text));
            let Some(signal) = from_labels(text.split('.')) else { return Ok(missing) };

            for (rtype, own) in [(Rtype::CDS, &apex.cds), (Rtype::CDNSKEY, &apex.cdnskey)] {
                let response = self.resolve(&signal, rtype).await?;
                let found = RrSet::of(&response.answer, &signal, rtype);
                let differs = (decisive(&found), found.keys()) != (decisive(own), own.keys());
                if response.is_conclusive() && differs {
                    return Ok(missing);
                }
                // with opt-out, the absence of a type can't be proved; the other type has the request then
                if !response.is_conclusive() || !(response.message.header().ad() || own.is_empty()) {
                    return Ok(Some(FindingKind::CdsSignalInsecure.about(&text)));
                }
            }
        }

        Ok(None)
    }
}

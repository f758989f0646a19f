//! Reads what a zone's CDS and CDNSKEY records ask for, and checks it (RFC 7344 section 4.1, RFC 8078, RFC 9615).

use super::{
    client::{CheckError, Client},
    signatures::{Apex, Chain, RrSet, is_supported, refers_to},
};
use crate::record_conversion::from_labels;
use domain::base::iana::Rtype;
use registry::{
    DomainName,
    tld::DS_MAX,
    types::ds_and_dnskey::{DnsKey, Ds},
    zone::{CdsRequest, Finding, FindingKind},
};

/// The digest type SHA-1. Signers publish it beside SHA-256, and parents must not (RFC 8624 section 3.3).
const SHA_1: u8 = 1;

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
    let records = |apex: &Apex| (apex.cds.ds(), apex.cdnskey.keys());
    if servers.iter().any(|(_, apex)| records(apex) != records(first)) {
        return Err(FindingKind::CdsInconsistent.about(""));
    }
    if first.cds.is_empty() && first.cdnskey.is_empty() {
        return Ok(None);
    }
    let (ds, keys) = requested(name, first, needs_keys)?;
    match verify(servers, present, &ds) {
        Ok(inception) => {
            let serial = servers.iter().map(|(_, apex)| apex.serial).min().unwrap_or_default();
            Ok(Some(CdsRequest { ds, keys, inception, serial }))
        }
        Err(_) if ds == present => Ok(None),
        Err(finding) => Err(finding),
    }
}

/// The DS records that a server asks for, and their keys if those are needed.
fn requested(name: &DomainName, apex: &Apex, needs_keys: bool) -> Result<(Vec<Ds>, Vec<DnsKey>), Finding> {
    let mut ds = apex.cds.ds();
    let keys = apex.cdnskey.keys();

    let algorithms = || ds.iter().map(|ds| ds.algorithm).chain(keys.iter().map(|key| key.algorithm));
    // algorithm 0 turns DNSSEC off, and must be alone (RFC 8078 section 4)
    if algorithms().any(|algorithm| algorithm == 0) {
        let is_alone = ds.len() <= 1 && keys.len() <= 1 && algorithms().all(|algorithm| algorithm == 0);
        return if is_alone { Ok((Vec::new(), Vec::new())) } else { Err(FindingKind::CdsMismatch.about("")) };
    }

    let has_key = |ds: &Ds, keys: &[DnsKey]| keys.iter().any(|key| refers_to(ds, &apex.zone, key));
    let has_ds = |key: &DnsKey| ds.iter().any(|ds| refers_to(ds, &apex.zone, key));
    let has_both = !ds.is_empty() && !keys.is_empty();
    if has_both && !(ds.iter().all(|ds| has_key(ds, &keys)) && keys.iter().all(has_ds)) {
        return Err(FindingKind::CdsMismatch.about(""));
    }

    ds.retain(|ds| ds.digest_type != SHA_1);
    let keys = if keys.is_empty() && needs_keys { apex.keys_of(&ds) } else { keys };
    let lacks_key = needs_keys && !ds.iter().all(|ds| has_key(ds, &keys));
    if ds.is_empty() || needs_keys {
        ds = keys.iter().map(|key| key.ds(name)).collect();
        ds.sort_unstable();
    }

    let is_usable = |ds: &Ds| ds.validate().is_ok() && is_supported(ds.algorithm);
    if lacks_key || !(1..=usize::from(DS_MAX)).contains(&ds.len()) || !ds.iter().all(is_usable) {
        return Err(FindingKind::CdsUnacceptable.about(""));
    }
    Ok((ds, if needs_keys { keys } else { Vec::new() }))
}

/// Checks the signatures at every server, before and after the change. Returns their earliest inception.
fn verify(servers: &[(String, Apex)], present: &[Ds], wanted: &[Ds]) -> Result<u32, Finding> {
    let mut inception = u32::MAX;
    for (server, apex) in servers {
        let unsigned = || FindingKind::CdsUnsigned.about(server);
        if !present.is_empty() && apex.chain(present) != Chain::Valid {
            return Err(unsigned());
        }
        let trusted = if present.is_empty() { apex.dnskey.keys() } else { apex.keys_of(present) };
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
                let differs = (found.ds(), found.keys()) != (own.ds(), own.keys());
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

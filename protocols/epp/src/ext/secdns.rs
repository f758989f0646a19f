//! The extension `secDNS-1.1` (RFC 5910). Each TLD accepts either dsData or keyData.

use base64::{Engine, engine::general_purpose::STANDARD};
use registry::{
    domain::{SecDns, SecDnsUpdate},
    types::dnssec::{DnsKey, Ds},
};

use crate::{
    response::ResponseBody,
    xml::{
        Element, Ns, Seq, SyntaxError, XmlWriter,
        simple_types::{base64, boolean, hex, number},
    },
};

/// Parses `dsOrKeyType`, the content of `secDNS:create`.
pub fn create(element: &Element<'_>) -> Result<SecDns, SyntaxError> {
    element.seq(|s| {
        let max_sig_life = s.opt("maxSigLife", max_sig_life)?.is_some();
        records(s)?.map(|parsed| SecDns { max_sig_life, ..parsed }).ok_or_else(|| s.expected("dsData"))
    })
}

/// Parses `updateType`.
pub fn update(element: &Element<'_>) -> Result<SecDnsUpdate, SyntaxError> {
    element.seq(|s| {
        let urgent =
            s.attr("urgent").map(|urgent| boolean(element, &urgent)).transpose()?.unwrap_or_default();
        let (rem_all, rem) = s.opt("rem", remove)?.unwrap_or_default();
        let mut add = s.opt("add", create)?.unwrap_or_default();
        add.max_sig_life |=
            s.opt("chg", |chg| chg.seq(|s| s.opt("maxSigLife", max_sig_life)))?.flatten().is_some();
        Ok(SecDnsUpdate { urgent, rem_all, rem, add })
    })
}

/// Parses `remType`: whether to remove all records, or which ones.
fn remove(element: &Element<'_>) -> Result<(bool, SecDns), SyntaxError> {
    element.seq(|s| match s.opt("all", |all| all.leaf(|_, text| boolean(all, text)))? {
        Some(all) => Ok((all, SecDns::default())),
        None => records(s)?.map(|parsed| (false, parsed)).ok_or_else(|| s.expected("dsData")),
    })
}

/// Parses one or more `dsData` or `keyData`. `None` if there are neither.
fn records(s: &mut Seq<'_, '_>) -> Result<Option<SecDns>, SyntaxError> {
    let ds = s.many("dsData", 0..=usize::MAX, ds_data)?;
    if ds.is_empty() {
        let keys = s.many("keyData", 0..=usize::MAX, key_data)?;
        return Ok(if keys.is_empty() { None } else { Some(SecDns { keys, ..SecDns::default() }) });
    }
    let key_beside = ds.iter().any(|(_, with_key)| *with_key);
    let ds = ds.into_iter().map(|(ds, _)| ds).collect();
    Ok(Some(SecDns { ds, has_key_in_ds: key_beside, ..SecDns::default() }))
}

/// Parses `dsDataType`. Also returns whether it contains a keyData.
fn ds_data(element: &Element<'_>) -> Result<(Ds, bool), SyntaxError> {
    element.seq(|s| {
        let ds = Ds {
            key_tag: s.one("keyTag", short)?,
            algorithm: s.one("alg", byte)?,
            digest_type: s.one("digestType", byte)?,
            digest: s.one("digest", |e| e.leaf(|_, text| hex(e, text)))?.into(),
        };
        Ok((ds, s.opt("keyData", key_data)?.is_some()))
    })
}

/// Parses `keyDataType`.
fn key_data(element: &Element<'_>) -> Result<DnsKey, SyntaxError> {
    element.seq(|s| {
        Ok(DnsKey {
            flags: s.one("flags", short)?,
            protocol: s.one("protocol", byte)?,
            algorithm: s.one("alg", byte)?,
            key: s.one("pubKey", |e| e.leaf(|_, text| base64(e, text)))?.into(),
        })
    })
}

/// Parses `maxSigLifeType`, in seconds.
fn max_sig_life(element: &Element<'_>) -> Result<u32, SyntaxError> {
    number(1..=i32::MAX.unsigned_abs())(element)
}

/// Parses `unsignedShort`.
fn short(element: &Element<'_>) -> Result<u16, SyntaxError> {
    number(0..=u16::MAX.into())(element).map(|value| u16::try_from(value).unwrap_or(u16::MAX))
}

/// Parses `unsignedByte`.
fn byte(element: &Element<'_>) -> Result<u8, SyntaxError> {
    number(0..=u8::MAX.into())(element).map(|value| u8::try_from(value).unwrap_or(u8::MAX))
}

/// Adds DNSSEC data to a response, if there is any. If the domain has keys, it adds them instead of the DS records.
pub(crate) fn extend(records: Vec<Ds>, keys: Vec<DnsKey>, response: ResponseBody) -> ResponseBody {
    if records.is_empty() {
        return response;
    }
    response.with_extension(Ns::SecDns, move |w| {
        // `dsOrKeyType`
        w.element("secDNS:infData", &[("xmlns:secDNS", Ns::SecDns.uri())], |w| match &*keys {
            [] => records.iter().for_each(|ds| write_ds(w, ds)),
            keys => keys.iter().for_each(|key| write_key(w, key)),
        });
    })
}

fn write_ds(w: &mut XmlWriter, ds: &Ds) {
    w.element("secDNS:dsData", &[], |w| {
        w.plain("secDNS:keyTag", ds.key_tag);
        w.plain("secDNS:alg", ds.algorithm);
        w.plain("secDNS:digestType", ds.digest_type);
        w.leaf("secDNS:digest", &ds.digest_hex());
    });
}

fn write_key(w: &mut XmlWriter, key: &DnsKey) {
    w.element("secDNS:keyData", &[], |w| {
        w.plain("secDNS:flags", key.flags);
        w.plain("secDNS:protocol", key.protocol);
        w.plain("secDNS:alg", key.algorithm);
        w.leaf("secDNS:pubKey", &STANDARD.encode(&key.key));
    });
}

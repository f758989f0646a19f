//! What a deposit says of itself, its file names, and its report to ICANN.

use super::{URN, xml_writer::escape};
use crate::{RecordKind, RecordTime};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::{collections::BTreeMap, fmt};

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct DepositHeader {
    /// 1 to 13 letters and digits.
    pub id: String,
    /// How often the deposit was written again.
    pub resend: u16,
    /// When the registry was in this state.
    pub watermark: RecordTime,
    /// The TLD.
    pub tld: String,
    /// The kinds of objects that the TLD has. The deposit leaves out all others.
    pub kinds: Vec<RecordKind>,
    /// Whether every domain has a registrant.
    pub requires_registrant: bool,
    /// The TLD's IDN tables.
    pub idn_tables: Vec<IdnTableRecord>,
    /// The namespaces of the registry's EPP objects. Without any, the deposit has no EPP parameters.
    pub objects: Vec<String>,
    /// The namespaces of its EPP extensions.
    pub extensions: Vec<String>,
}

/// Where an IDN table is published.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct IdnTableRecord {
    /// Its language tag.
    pub id: String,
    /// The URL of the table.
    pub url: String,
    /// The URL of the policy on variants.
    pub policy_url: String,
}

/// How RFC 9022's namespaces name a kind: `rdeNNDN`, `csvNNDN`.
pub(super) const KINDS: [(RecordKind, &str); 5] = [
    (RecordKind::Domain, "Domain"),
    (RecordKind::Host, "Host"),
    (RecordKind::Contact, "Contact"),
    (RecordKind::Registrar, "Registrar"),
    (RecordKind::Reserved, "NNDN"),
];

impl DepositHeader {
    /// The namespaces of the deposit's objects, each with its count. `model` is `rde` or `csv`.
    pub(super) fn counts(&self, model: &str, counts: &BTreeMap<RecordKind, u64>) -> Vec<(String, u64)> {
        let own = KINDS.iter().filter(|(kind, _)| self.kinds.contains(kind));
        let own =
            own.map(|(kind, name)| (format!("{model}{name}"), counts.get(kind).copied().unwrap_or_default()));
        let others = [
            (format!("{model}IDN"), self.idn_tables.len() as u64),
            ("rdeEppParams".to_owned(), u64::from(!self.objects.is_empty())),
        ];
        own.chain(others.into_iter().filter(|(_, count)| *count > 0)).collect()
    }

    /// The element `rdeHeader:header`.
    pub(super) fn to_xml(&self, model: &str, counts: &BTreeMap<RecordKind, u64>) -> String {
        let count = |(namespace, count): (String, u64)| {
            format!("<rdeHeader:count uri=\"{URN}{namespace}-1.0\">{count}</rdeHeader:count>")
        };
        let counts: String = self.counts(model, counts).into_iter().map(count).collect();
        format!(
            "<rdeHeader:header><rdeHeader:tld>{}</rdeHeader:tld>{counts}</rdeHeader:header>\n",
            escape(&self.tld)
        )
    }

    /// The report of an XML deposit, for ICANN's reporting interface.
    pub fn report(&self, counts: &BTreeMap<RecordKind, u64>, created: RecordTime) -> String {
        let fields = [
            ("id", self.id.clone()),
            ("version", "1".to_owned()),
            ("rydeSpecEscrow", "RFC8909".to_owned()),
            ("rydeSpecMapping", "RFC9022".to_owned()),
            ("resend", self.resend.to_string()),
            ("crDate", created.to_string()),
            ("kind", "FULL".to_owned()),
            ("watermark", self.watermark.to_string()),
        ];
        let fields =
            fields.map(|(name, text)| format!("<rdeReport:{name}>{}</rdeReport:{name}>\n", escape(&text)));
        format!(
            "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n<rdeReport:report xmlns:rdeReport=\"{URN}rdeReport-1.0\" \
             xmlns:rdeHeader=\"{URN}rdeHeader-1.0\">\n{}{}</rdeReport:report>\n",
            fields.concat(),
            self.to_xml("rde", counts)
        )
    }
}

/// A file name of Specification 2 of ICANN's registry agreement, without its extension: `test_2027-03-07_full_S1_R0`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct DepositName {
    pub tld: String,
    /// The watermark's date.
    pub date: String,
    /// `full`, `diff` or `thin`.
    pub kind: String,
    /// From 1.
    pub part: u32,
    /// From 0.
    pub revision: u32,
}

impl DepositName {
    pub fn parse(stem: &str) -> Option<DepositName> {
        let [tld, date, kind, part, revision] = stem.split('_').collect::<Vec<_>>()[..] else { return None };
        let name = DepositName {
            tld: tld.to_owned(),
            date: date.parse::<jiff::civil::Date>().ok()?.to_string(),
            kind: kind.to_owned(),
            part: part.strip_prefix('S')?.parse().ok()?,
            revision: revision.strip_prefix('R')?.parse().ok()?,
        };
        let is_valid = !tld.is_empty() && name.part > 0 && ["full", "diff", "thin"].contains(&kind);
        (is_valid && name.to_string() == stem).then_some(name)
    }

    #[must_use]
    pub fn with_part(&self, part: u32) -> DepositName {
        DepositName { part, ..self.clone() }
    }
}

impl fmt::Display for DepositName {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}_{}_{}_S{}_R{}", self.tld, self.date, self.kind, self.part, self.revision)
    }
}

//! Who gets registration data that is not public: the rows of the policy key `disclosure`.

use super::{PolicyValue, validation::PolicyError};
use crate::{
    tld::{DataModel, Policy},
    verification::{Claim, Claims},
};
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;
use words::words;

/// How many rows a policy can have.
const ROWS_MAX: usize = 50;
/// The longest name of a legal basis.
const LEGAL_BASIS_MAX: usize = 32;

words! {
    /// Who requests data. The order is replicated: append only.
    #[derive(Serialize, Deserialize)]
    #[serde(rename_all = "lowercase")]
    pub enum RequesterKind {
        /// Police, courts, supervisors.
        Authority = "authority",
        /// A computer security incident response team.
        Csirt = "csirt",
        /// A provider of dispute resolution.
        Dispute = "dispute",
        /// Everybody without an account.
        Anyone = "anyone",
    }
}

words! {
    /// When the registrant is notified of a request. The order is replicated: append only.
    #[derive(Serialize, Deserialize)]
    #[serde(rename_all = "lowercase")]
    pub enum NotifyWhen {
        /// Before the decision: the registrant can answer first.
        Before = "before",
        /// When the data was disclosed.
        After = "after",
        /// The same, or months later if the requester asked for secrecy.
        Later = "later",
    }
}

/// A legal basis on which a kind of requester may get data.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct LegalBasis {
    pub who: RequesterKind,
    /// `crime`, `rights`
    pub ground: Box<str>,
    /// The fields that may be disclosed.
    pub fields: BTreeSet<Claim>,
    /// How many users decide: 0 to 2.
    pub people: u8,
    pub tell: NotifyWhen,
}

impl LegalBasis {
    pub fn claims(&self) -> Claims {
        Claims::from(&self.fields)
    }
}

impl Policy {
    /// The row for a requester and a legal basis. A requester with an account may also use the rows for anyone.
    pub fn legal_basis(&self, who: RequesterKind, ground: &str) -> Option<&LegalBasis> {
        let find = |who| self.disclosure.iter().find(|row| row.who == who && *row.ground == *ground);
        find(who).or_else(|| find(RequesterKind::Anyone))
    }

    pub(super) fn disclosure_errors(&self) -> Vec<PolicyError> {
        let key = "disclosure";
        let error = |nth, must: &str| PolicyError { key, conflicts_with: key, nth, must: must.into() };
        if self.data == DataModel::Minimum && !self.disclosure.is_empty() {
            let must = "be [], since data = \"minimum\" leaves personal data with the registrars".into();
            return vec![PolicyError { key, conflicts_with: "data", nth: None, must }];
        }

        let mut errors = Vec::new();
        for (n, row) in self.disclosure.iter().enumerate() {
            let is_same = |other: &LegalBasis| other.who == row.who && other.ground == row.ground;
            let rules = [
                (
                    !is_legal_basis_name(&row.ground),
                    "name the ground in 1 to 32 lower-case letters, digits and hyphens",
                ),
                (row.fields.is_empty(), "list some of \"name\", \"address\", \"email\" and \"phone\""),
                (row.people > 2, "let 0, 1 or 2 people decide"),
                (
                    row.people == 0 && row.who == RequesterKind::Anyone,
                    "let 1 or 2 people decide about \"anyone\": nobody has checked who that is",
                ),
                (self.disclosure[..n].iter().any(is_same), "have one row for each requester and ground"),
            ];
            let broken = rules.into_iter().filter(|(is_broken, _)| *is_broken);
            errors.extend(broken.map(|(_, must)| error(Some(n), must)));
        }

        errors
    }
}

/// Whether a text can name a legal basis.
pub fn is_legal_basis_name(text: &str) -> bool {
    let is_allowed_byte = |b: u8| b.is_ascii_lowercase() || b.is_ascii_digit() || b == b'-';
    (1..=LEGAL_BASIS_MAX).contains(&text.len()) && text.bytes().all(is_allowed_byte)
}

impl PolicyValue for Vec<LegalBasis> {
    const FORM: &'static str = "be a list of rows such as { who = \"anyone\", ground = \"rights\", fields = [\"name\"], people = 2, \
        tell = \"after\" }: who is \"authority\", \"csirt\", \"dispute\" or \"anyone\", and tell \"before\", \"after\" or \"later\"";

    fn text(&self) -> String {
        let row = |row: &LegalBasis| {
            let fields: Vec<String> =
                row.fields.iter().map(|field| format!("\"{}\"", field.as_str())).collect();
            format!(
                "  {{ who = \"{}\", ground = \"{}\", fields = [{}], people = {}, tell = \"{}\" }},\n",
                row.who,
                row.ground,
                fields.join(", "),
                row.people,
                row.tell.as_str()
            )
        };
        if self.is_empty() {
            "[]".into()
        } else {
            format!("[\n{}]", self.iter().map(row).collect::<String>())
        }
    }

    fn is_valid(&self) -> bool {
        self.len() <= ROWS_MAX
    }
}

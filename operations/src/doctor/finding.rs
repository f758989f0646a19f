//! The list of checks, and what they find.

use crate::DateTime;
use ring::digest::{SHA256, digest};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::fmt::Display;
use words::words;

macro_rules! checks {
    ($($check:ident $name:literal $group:literal $passed:literal,)*) => {
        words! {
            pub enum DoctorCheck { $(#[doc = $passed] $check = $name,)* }
        }

        impl DoctorCheck {
            fn group(self) -> &'static str {
                match self { $(DoctorCheck::$check => $group,)* }
            }

            /// The result of a check that has found nothing.
            pub(super) fn passed(self) -> DoctorFinding {
                self.finding(FindingStatus::Ok, "", match self { $(DoctorCheck::$check => $passed,)* })
            }
        }
    };
}

checks! {
    Nodes "nodes" "cluster" "The cluster has a leader, and all nodes answer and do their work.",
    Lag "lag" "cluster" "No node that answers is behind the leader.",
    Settings "settings" "cluster" "All nodes run with the same settings.",
    Peers "peers" "cluster" "No list of nodes that is in use is stale.",
    Clocks "clocks" "cluster" "The clocks agree.",
    Memory "memory" "cluster" "Every node fits the memory of its machine.",
    Upgrade "upgrade" "cluster" "No upgrade is held up.",
    AuthorityKey "authority-key" "cluster" "No node's data directory has the certificate authority's key.",
    Imports "imports" "data" "No import is open, incomplete or without a comparison.",
    Values "values" "data" "All stored values are within the limits of EPP and escrow.",
    Integrity "integrity" "data" "The last data check found all links, indexes, counters and deadlines right.",
    Retention "retention" "data" "Unused contacts and hosts have a retention period, or need none yet.",
    Backup "backup" "data" "Every voter has verified a recent backup, and the archived log from there up to now.",
    RecoveryKey "recovery-key" "data" "Backups need no export of the keys, and no node's data directory has the recovery key.",
    Escrow "escrow" "data" "The escrow agent has a recent deposit of every zone.",
    Tmch "tmch" "data" "No launch lacks a fresh trademark list, or is late with its reports.",
    Serials "serials" "dns" "All zones are published, and their name servers are up to date.",
    Delegation "delegation" "dns" "The parent's NS records and glue match every zone.",
    OwnNames "own-names" "dns" "No name on which the registry depends is for sale, or can expire.",
    Dnssec "dnssec" "dns" "All zones are signed, and the parent's DS records match.",
    Validation "validation" "dns" "The resolver validates an answer from every zone.",
    Certificates "certificates" "services" "All services with TLS present a trusted certificate.",
    Ports "ports" "services" "The services of all nodes accept connections from this node.",
    Rdap "rdap" "services" "RDAP answers at its public URL.",
    Addresses "addresses" "services" "Each service that answers does so at all its addresses.",
    Icann "icann" "services" "No gTLD lacks the delegation of nic, or the RDAP data that ICANN's tests need.",
    Mail "mail" "services" "The mail server accepts a session from every voter.",
    CardPayments "card-payments" "services" "No node has a lasting refusal from Stripe.",
    Administrators "administrators" "users" "At least two administrators can sign in.",
    Approval "approval" "users" "Staff need a second user to act as a registrar.",
    Programs "programs" "users" "No shared Unix user has more rights than a program needs.",
    ProgramKeys "program-keys" "users" "No program's account can request changes that need approval.",
    MassChanges "mass-changes" "users" "No alarm for mass changes is open.",
    Credentials "credentials" "users" "Every registrar has an EPP password.",
    PasswordOnly "password-only" "users" "Every registrar needs a client certificate or an allowed network, besides its password.",
    ClientCertificates "client-certificates" "users" "No registrar's client certificate expires soon.",
    Account "account" "users" "Every registrar has funds or credit for the TLDs with prices.",
    Login "login" "users" "Every registrar has logged in.",
    Poll "poll" "users" "Every registrar reads its poll messages.",
    WriteBudget "write-budget" "users" "No registrar stays at the limit of its write budget.",
}

/// The checks that can't pass while the report of a node is missing.
pub(super) const NEED_ALL_REPORTS: [DoctorCheck; 9] = {
    use DoctorCheck::{AuthorityKey, Backup, Certificates, Clocks, Mail, Memory, Peers, Ports, Settings};
    [Settings, Peers, Clocks, Memory, AuthorityKey, Backup, Certificates, Ports, Mail]
};

impl DoctorCheck {
    pub(super) fn finding(
        self,
        status: FindingStatus,
        subject: &str,
        message: impl Into<String>,
    ) -> DoctorFinding {
        let check = self.as_str();
        DoctorFinding {
            id: if subject.is_empty() { check.into() } else { format!("{check}:{subject}") },
            check: check.into(),
            group: self.group().into(),
            subject: subject.into(),
            status,
            message: message.into(),
            step: None,
            command: None,
            accepted: None,
            expected: false,
        }
    }

    pub(super) fn failure(self, subject: &str, message: impl Into<String>) -> DoctorFinding {
        self.finding(FindingStatus::Failure, subject, message)
    }

    pub(super) fn warning(self, subject: &str, message: impl Into<String>) -> DoctorFinding {
        self.finding(FindingStatus::Warning, subject, message)
    }

    pub(super) fn unknown(self, subject: &str, message: impl Into<String>) -> DoctorFinding {
        self.finding(FindingStatus::Unknown, subject, message)
    }
}

words! {
    /// Ordered from best to worst.
    #[derive(Serialize, Deserialize, JsonSchema)]
    #[serde(rename_all = "lowercase")]
    pub enum FindingStatus {
        Ok = "ok",
        Unknown = "unknown",
        Warning = "warning",
        Failure = "failure",
    }
}

/// What a check says about one subject. A check that has found nothing has one finding with the status `ok`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct DoctorFinding {
    /// The check and the subject, such as `escrow:example`.
    pub id: String,
    pub check: String,
    /// `cluster`, `data`, `dns`, `services` or `users`.
    pub group: String,
    /// A node, zone or registrar; empty for the whole registry.
    pub subject: String,
    pub status: FindingStatus,
    /// It stays the same while the problem does, and has no personal data.
    pub message: String,
    /// What somebody must do.
    pub step: Option<String>,
    /// A command to paste.
    pub command: Option<String>,
    pub accepted: Option<FindingAcceptance>,
    /// Only under `namingo-node dev`: every demonstration has this finding.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub expected: bool,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct FindingAcceptance {
    pub by: String,
    pub at: DateTime,
    pub reason: String,
}

impl DoctorFinding {
    pub(super) fn with_step(self, step: impl Into<String>) -> DoctorFinding {
        DoctorFinding { step: Some(step.into()), ..self }
    }

    pub(super) fn with_command(self, command: impl Into<String>) -> DoctorFinding {
        DoctorFinding { command: Some(command.into()), ..self }
    }

    /// Whether somebody must still look at it.
    pub fn is_open(&self) -> bool {
        self.status != FindingStatus::Ok && self.accepted.is_none()
    }

    /// Whether it is open only because this is a demonstration.
    pub fn is_expected(&self) -> bool {
        self.is_open() && self.expected
    }

    /// Whether it is open, and so a task for staff. An expected one is none.
    pub fn needs_attention(&self) -> bool {
        self.is_open() && !self.expected
    }

    /// Whether it says that the backups lack something, and nobody has accepted that.
    pub fn is_missing_backup(&self) -> bool {
        let is_voters_failure = self.status == FindingStatus::Failure && self.subject.starts_with("node-");
        self.check == DoctorCheck::Backup.as_str()
            && self.is_open()
            && (is_voters_failure || self.subject == "deleted")
    }

    /// Its status, or `accepted`.
    pub fn state(&self) -> &'static str {
        if self.accepted.is_some() { "accepted" } else { self.status.as_str() }
    }

    pub(super) fn fingerprint(&self) -> [u8; 32] {
        let text = format!("{} {}", self.status.as_str(), self.message);
        let mut bytes = [0; 32];
        bytes.copy_from_slice(digest(&SHA256, text.as_bytes()).as_ref());
        bytes
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct DoctorReport {
    /// The node that ran the checks.
    pub node: u64,
    pub checked: DateTime,
    pub findings: Vec<DoctorFinding>,
    /// The nodes that have sent no report. The checks that need one are then listed only if they have found something.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub unreported: Vec<u64>,
}

impl DoctorReport {
    /// Whether this run could not tell if the finding `id` still holds.
    pub(super) fn is_unchecked(&self, id: &str) -> bool {
        let (check, subject) = id.split_once(':').unwrap_or((id, ""));
        let of_whole_check = format!("{check}:unreported");
        let mut unknown = self.findings.iter().filter(|finding| finding.status == FindingStatus::Unknown);
        if unknown.any(|finding| finding.id == id || finding.id == of_whole_check) {
            return true;
        }

        // A subject such as `node-3/epp` needs only that node's report. The check `nodes` needs none.
        let owner = subject.split('/').next().unwrap_or_default();
        if owner.starts_with("node-") {
            return check != DoctorCheck::Nodes.as_str()
                && self.unreported.iter().any(|node| node_subject(*node) == owner);
        }
        !self.unreported.is_empty() && NEED_ALL_REPORTS.iter().any(|it| it.as_str() == check)
    }

    /// The worst status of the findings that nobody has accepted.
    pub fn status(&self) -> FindingStatus {
        let open = self.findings.iter().filter(|finding| finding.is_open());
        open.map(|finding| finding.status).max().unwrap_or(FindingStatus::Ok)
    }
}

/// The subject of a finding about a node.
pub(super) fn node_subject(id: u64) -> String {
    format!("node-{id}")
}

pub(crate) fn comma_separated(items: impl IntoIterator<Item = impl Display>) -> String {
    items.into_iter().map(|item| item.to_string()).collect::<Vec<_>>().join(", ")
}

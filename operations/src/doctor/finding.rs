//! The list of checks, and what they find.

use super::FindingText;
use crate::{text, values::DateTime};
use registry::{DomainName, Timestamp};
use ring::digest::{SHA256, digest};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::fmt::Display;
use words::words;

macro_rules! checks {
    ($($check:ident $name:literal $group:literal $passed:expr,)*) => {
        words! {
            pub enum DoctorCheck { $($check = $name,)* }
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
    Nodes "nodes" "cluster" text!("cluster-leader-all-nodes"),
    Lag "lag" "cluster" text!("no-node-answers-behind"),
    Settings "settings" "cluster" text!("all-nodes-run-same"),
    Peers "peers" "cluster" text!("no-list-nodes-use"),
    Clocks "clocks" "cluster" text!("clocks-agree"),
    Memory "memory" "cluster" text!("every-node-fits-memory"),
    Upgrade "upgrade" "cluster" text!("no-upgrade-held-up"),
    AuthorityKey "authority-key" "cluster" text!("no-node-data-directory"),
    Imports "imports" "data" text!("no-import-open-incomplete"),
    Values "values" "data" text!("all-stored-values-within"),
    Integrity "integrity" "data" text!("last-data-check-found"),
    Retention "retention" "data" text!("unused-contacts-hosts-retention"),
    Backup "backup" "data" text!("every-voter-verified-recent"),
    RecoveryKey "recovery-key" "data" text!("no-recovery-key-due"),
    Escrow "escrow" "data" text!("escrow-agent-recent-deposit"),
    Tmch "tmch" "data" text!("no-launch-lacks-fresh"),
    Serials "serials" "dns" text!("all-zones-published-their"),
    Delegation "delegation" "dns" text!("parent-ns-records-glue"),
    OwnNames "own-names" "dns" text!("no-name-on-which"),
    Dnssec "dnssec" "dns" text!("all-zones-signed-parent"),
    Validation "validation" "dns" text!("resolver-validates-answer-from"),
    Certificates "certificates" "services" text!("all-services-tls-present"),
    Ports "ports" "services" text!("services-all-nodes-accept"),
    Rdap "rdap" "services" text!("rdap-answers-at-public"),
    Addresses "addresses" "services" text!("each-service-answers-at"),
    Icann "icann" "services" text!("no-gtld-lacks-delegation"),
    Mail "mail" "services" text!("mail-server-accepts-session"),
    CardPayments "card-payments" "services" text!("no-node-lasting-refusal"),
    Administrators "administrators" "users" text!("at-least-two-administrators"),
    Approval "approval" "users" text!("staff-need-second-user"),
    Programs "programs" "users" text!("no-shared-unix-user"),
    ProgramKeys "program-keys" "users" text!("no-program-account-can"),
    MassChanges "mass-changes" "users" text!("no-alarm-mass-changes"),
    Credentials "credentials" "users" text!("every-registrar-epp-password"),
    PasswordOnly "password-only" "users" text!("every-registrar-certificate-or-network"),
    ClientCertificates "client-certificates" "users" text!("no-registrar-client-certificate"),
    Account "account" "users" text!("every-registrar-funds-or"),
    Login "login" "users" text!("every-registrar-logged"),
    Poll "poll" "users" text!("every-registrar-reads-poll"),
    WriteBudget "write-budget" "users" text!("registrars-write-budget-none"),
}

/// The checks that can't pass while the report of a node is missing.
pub(super) const NEED_ALL_REPORTS: [DoctorCheck; 9] = {
    use DoctorCheck::{AuthorityKey, Backup, Certificates, Clocks, Mail, Memory, Peers, Ports, Settings};
    [Settings, Peers, Clocks, Memory, AuthorityKey, Backup, Certificates, Ports, Mail]
};

impl DoctorCheck {
    pub(super) fn finding(self, status: FindingStatus, subject: &str, message: FindingText) -> DoctorFinding {
        let check = self.as_str();
        DoctorFinding {
            id: if subject.is_empty() { check.into() } else { format!("{check}:{subject}") },
            check: check.into(),
            group: self.group().into(),
            subject: subject.into(),
            status,
            message: message.english(),
            step: None,
            command: None,
            accepted: None,
            expected: false,
            message_text: message,
            step_text: None,
            form: None,
        }
    }

    pub(super) fn failure(self, subject: &str, message: FindingText) -> DoctorFinding {
        self.finding(FindingStatus::Failure, subject, message)
    }

    pub(super) fn warning(self, subject: &str, message: FindingText) -> DoctorFinding {
        self.finding(FindingStatus::Warning, subject, message)
    }

    pub(super) fn unknown(self, subject: &str, message: FindingText) -> DoctorFinding {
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
    /// `message` and `step` for any language. Only the node that has run the checks has these.
    #[serde(skip)]
    pub message_text: FindingText,
    #[serde(skip)]
    pub step_text: Option<FindingText>,
    #[serde(skip)]
    pub form: Option<RemedyForm>,
}

/// The form of the control panel that does the same as a finding's commands. Registrars are named by their handles.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum RemedyForm {
    /// The finding's own acceptance.
    Accept,
    Account {
        registrar: String,
        currency: String,
    },
    Alarm {
        registrar: String,
        since: Timestamp,
    },
    ApprovalSettings,
    Domain(DomainName),
    EppAccess(String),
    EppPassword(String),
    NewRegistrar,
    NewTld,
    NewUser,
    Registrar(String),
    ReserveName(DomainName),
    Retention,
    /// Of a zone.
    WithheldRemovals(String),
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct FindingAcceptance {
    pub by: String,
    pub at: DateTime,
    pub reason: String,
}

impl DoctorFinding {
    pub(super) fn with_step(self, step: FindingText) -> DoctorFinding {
        DoctorFinding { step: Some(step.english()), step_text: Some(step), ..self }
    }

    pub(super) fn with_form(self, form: RemedyForm) -> DoctorFinding {
        DoctorFinding { form: Some(form), ..self }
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

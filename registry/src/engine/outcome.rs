//! The outcome of a command. It is the same on every node, is stored in the journal, and is returned if the command is
//! sent again.

use crate::{
    DisclosureId, RegistrarId, TldId,
    billing::{FeeData, InvoiceNumber},
    disclosure::DisclosureState,
    domain::TransferInfo,
    engine::refusal::Refusal,
    types::{authinfo::MinStrength, time::Timestamp},
};
use serde::{Deserialize, Serialize};
use std::fmt;

storage::compile_codec_once!(Outcome);

/// The result of one command. The order is replicated: append only.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(remote = "Self")]
pub enum Outcome {
    Done(Reply),
    Refused(Refusal),
    /// The command failed because of a bug in the registry. This is deterministic, and EPP reports it as 2400.
    Internal,
    /// The command arrived more than 60 s after it was issued and had no outcome: nothing was done.
    Expired,
    /// The command was based on a state that has changed since. Never stored, never sent to clients.
    Superseded,
}

/// For the message of an error, so a success is one whose reply doesn't fit its command.
impl fmt::Display for Outcome {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Outcome::Done(_) => f.write_str("the command was carried out, but its reply is unexpected"),
            Outcome::Refused(refusal) => write!(f, "{refusal}"),
            Outcome::Internal => f.write_str("the command hit an internal error; see the node's log"),
            Outcome::Expired => f.write_str("the command came too late to be carried out"),
            Outcome::Superseded => f.write_str("the object changed meanwhile"),
        }
    }
}

/// The reply to a successful command. The order is replicated: append only.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Reply {
    /// Success, without further data.
    Ok,
    DomainCreated {
        name: String,
        created: Timestamp,
        expiry: Timestamp,
        /// Set if the authInfo was not stored, because it lacks this strength.
        #[serde(with = "storage::Since::<3>")]
        weak_authinfo: Option<MinStrength>,
    },
    HostCreated {
        name: String,
        created: Timestamp,
    },
    ContactCreated {
        handle: String,
        created: Timestamp,
        /// Set if the authInfo was not stored, because it lacks this strength.
        #[serde(with = "storage::Since::<3>")]
        weak_authinfo: Option<MinStrength>,
    },
    /// `more`: there are more overdue tasks, so another tick is needed.
    Ticked {
        done: u32,
        more: bool,
    },
    /// Acknowledged; `left` messages remain, the next one is `next`.
    Acknowledged {
        left: u64,
        next: Option<u64>,
    },
    RegistrarCreated {
        id: RegistrarId,
    },
    TldCreated {
        id: TldId,
    },
    /// The digest of the replicated state right after the entry.
    Checkpoint {
        index: u64,
        digest: u128,
    },
    NodeAllocated {
        id: u64,
    },
    /// Whether the reserved or blocked name is registered.
    LabelReserved {
        registered: bool,
    },
    DomainRenewed {
        name: String,
        expiry: Timestamp,
    },
    /// `pending`: the name is not free yet.
    DomainDeleted {
        pending: bool,
    },
    /// The transfer's present state: pending, or ended.
    DomainTransferred(TransferInfo),
    /// When the restore report is due; `None`: the domain is restored.
    DomainRestored {
        report_until: Option<Timestamp>,
    },
    /// The transfer's present state: pending, or ended.
    ContactTransferred(TransferInfo),
    /// The command waits for four-eyes approval under this number, until that time.
    ApprovalRequested {
        number: u64,
        until: Timestamp,
    },
    /// What was moved so far. `more`: send the command again.
    RegistrarMoved {
        domains: u64,
        contacts: u64,
        hosts: u64,
        more: bool,
    },
    /// A reply with its fees, for registrars in TLDs with prices.
    Billed {
        reply: Box<Reply>,
        fees: Box<FeeData>,
    },
    TokenCreated {
        id: u64,
    },
    /// The invoice and credit notes of a month, if there were any.
    Invoiced {
        numbers: Vec<InvoiceNumber>,
    },
    /// The contact is updated, except for its new e-mail address, which has to be confirmed.
    ContactUpdatePending,
    ImportBegun {
        number: u64,
    },
    /// The refused items, by their position in the batch, and the number of the next batch.
    ImportBatch {
        refused: Vec<(u16, Refusal)>,
        next: u32,
    },
    /// The state of a disclosure request, and when its decision is due.
    Disclosure {
        number: DisclosureId,
        state: DisclosureState,
        due: Option<Timestamp>,
    },
    /// Whether the code opens the disclosed data, and how many wrong ones it still takes.
    CodeChecked {
        is_right: bool,
        left: u8,
    },
    DraftSaved {
        number: u64,
    },
    /// The domain waits for the decision of staff, at most until then.
    DomainCreatePending {
        name: String,
        created: Timestamp,
        until: Timestamp,
        weak_authinfo: Option<MinStrength>,
    },
    CaseOpened {
        number: u64,
    },
    WebhookCreated {
        id: u64,
    },
    /// The id of a maintenance or of a notice.
    Announced {
        id: u64,
    },
    /// The create became an application, which is decided after the end of its phase.
    ApplicationCreated {
        name: String,
        created: Timestamp,
        id: u64,
        phase: crate::launch::PhaseName,
        weak_authinfo: Option<MinStrength>,
    },
    /// The rows that follow in the journal age the domain.
    DomainAged {
        days: u16,
    },
    /// The number of the job, and of its bulk action in the journal.
    BulkStarted {
        number: u64,
    },
}

impl Reply {
    /// Splits off the fees.
    pub fn split_fees(self) -> (Reply, Option<FeeData>) {
        match self {
            Reply::Billed { reply, fees } => (*reply, Some(*fees)),
            other => (other, None),
        }
    }
}

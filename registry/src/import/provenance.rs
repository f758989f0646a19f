//! What all imported objects have in common: who created and changed them, and when.

use crate::{
    RegistrarId,
    engine::rule::RuleContext,
    types::{
        epp_status::{Status, Statuses},
        roid,
        time::Timestamp,
        transfer::{Transfer, TransferStatus},
    },
};
use serde::{Deserialize, Serialize};

/// ROIDs with a higher number can't collide with one that this registry generates.
const ROID_NUMBERS_END: u64 = 1 << 53;

/// The history of an object, as far as its record has it. Registrars are named by clID.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Provenance {
    /// `None`: this registry generates one.
    pub roid: Option<String>,
    pub sponsor: String,
    /// `None`: the sponsor.
    pub creator: Option<String>,
    /// `None`: now.
    pub created: Option<Timestamp>,
    pub updater: Option<String>,
    pub updated: Option<Timestamp>,
    pub transferred: Option<Timestamp>,
    pub transfer: Option<ImportedTransfer>,
    /// Those that somebody set.
    pub statuses: Vec<Status>,
}

/// What the files say of a domain, to distinguish it from another one with the same name.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct DomainOrigin {
    pub roid: Option<String>,
    pub created: Option<Timestamp>,
    pub updated: Option<Timestamp>,
}

/// The most recent transfer, as `trnData` has it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ImportedTransfer {
    pub status: TransferStatus,
    /// Who requested the transfer.
    pub gaining: String,
    pub requested: Timestamp,
    /// Who had to answer, or did.
    pub acting: String,
    pub action: Timestamp,
    pub expiry: Option<Timestamp>,
}

/// [`Provenance`] with registrar ids instead of clIDs.
pub(super) struct ResolvedProvenance {
    pub roid: Option<Box<str>>,
    pub sponsor: RegistrarId,
    pub creator: RegistrarId,
    pub created: Timestamp,
    pub updater: Option<RegistrarId>,
    pub updated: Option<Timestamp>,
    pub transferred: Option<Timestamp>,
    pub transfer: Option<Transfer>,
    pub statuses: Statuses,
}

impl ResolvedProvenance {
    /// Makes sure that no later object gets the same ROID.
    pub fn reserve_roid(&self, ctx: &mut RuleContext<'_>) {
        let number = self.roid.as_deref().and_then(roid::number);
        if let Some(number) = number.filter(|number| *number < ROID_NUMBERS_END) {
            ctx.skip_ids(number);
        }
    }
}

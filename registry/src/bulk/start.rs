//! Starts a bulk job. Staff's approval of this command covers all that the job does.

use super::{BulkJob, BulkKind};
use crate::{
    DomainName, Feature, Refusal, RegistrarId, Reply, RuleError,
    audit::selection::ChangeSelection,
    engine::{
        rule::{Rule, RuleContext},
        tables::{BULK_JOB, BULK_RUNNING},
    },
};
use serde::{Deserialize, Serialize};
use storage::{Read, StorageError};

/// How many jobs of staff, and of each registrar, can run at a time.
pub const RUNNING_MAX: u8 = 5;

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct BulkStart {
    pub work: BulkWork,
    /// The log index of the state that was reviewed. Later changes can only shrink the plan.
    pub reviewed: u64,
    pub waives_fees: bool,
    /// It is also the report of each restore.
    pub reason: String,
    /// Whether an undo passes earlier undos and changes that cancel out. That can do more, so an order from before level 6
    /// keeps the planning that was reviewed.
    #[serde(with = "storage::Since::<6>")]
    pub is_converging: bool,
    /// The domains, hosts and contacts that an undo leaves as they are.
    #[serde(with = "storage::Since::<6>")]
    pub excluded_names: Vec<String>,
    /// Like `is_converging`, for taking changes back again that came back because their undo was undone.
    #[serde(with = "storage::Since::<7>")]
    pub repeats_undone: bool,
    /// Like `is_converging`, for the changes at another registrar of a domain that staff have moved back from there.
    #[serde(with = "storage::Since::<10>")]
    pub follows_moves_back: bool,
}

/// The order is replicated: append only.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum BulkWork {
    /// `excluded` has the keys of groups whose changes count as not selected.
    Undo {
        selection: ChangeSelection,
        excluded: Vec<u64>,
    },
    Restore {
        portfolio: Portfolio,
    },
    /// With both names it is a swap, in one update.
    NameServer {
        portfolio: Portfolio,
        remove: Option<DomainName>,
        add: Option<DomainName>,
    },
    /// Replaces a contact as the registrant and in every role.
    Contact {
        portfolio: Portfolio,
        old: String,
        new: String,
    },
}

/// The domains that meet all criteria. Without `names`, it needs a registrar.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Portfolio {
    pub registrar: Option<RegistrarId>,
    pub tld: Option<DomainName>,
    pub names: Vec<DomainName>,
}

impl BulkWork {
    pub fn kind(&self) -> BulkKind {
        match self {
            BulkWork::Undo { .. } => BulkKind::Undo,
            BulkWork::Restore { .. } => BulkKind::Restore,
            BulkWork::NameServer { .. } => BulkKind::NameServer,
            BulkWork::Contact { .. } => BulkKind::Contact,
        }
    }

    /// `None` for an undo.
    pub fn portfolio(&self) -> Option<&Portfolio> {
        match self {
            BulkWork::Undo { .. } => None,
            BulkWork::Restore { portfolio }
            | BulkWork::NameServer { portfolio, .. }
            | BulkWork::Contact { portfolio, .. } => Some(portfolio),
        }
    }

    /// The registrar whose changes or domains it is about.
    pub fn registrar(&self) -> Option<RegistrarId> {
        match self {
            BulkWork::Undo { selection, .. } => selection.registrar,
            _ => self.portfolio()?.registrar,
        }
    }
}

impl BulkStart {
    /// An order at the usual prices, planned in the newest way that every served level has.
    pub fn new(work: BulkWork, reviewed: u64) -> BulkStart {
        let is_undo = work.kind() == BulkKind::Undo;
        BulkStart {
            is_converging: is_undo,
            repeats_undone: is_undo,
            follows_moves_back: false,
            work,
            reviewed,
            waives_fees: false,
            reason: String::new(),
            excluded_names: Vec::new(),
        }
    }

    /// Adds the planning that the cluster's feature level allows.
    pub fn with_newest_planning(self, db: &impl Read) -> Result<BulkStart, StorageError> {
        let follows_moves_back =
            self.work.kind() == BulkKind::Undo && Feature::UndoFollowsMovesBack.is_on(db)?;
        Ok(BulkStart { follows_moves_back, ..self })
    }

    /// Checks that a registrar orders only work on its own domains or on one of its bulk actions, at the usual prices.
    ///
    /// # Errors
    /// [`Refusal::NotOperator`]
    pub fn ensure_own(&self, registrar: RegistrarId) -> Result<(), Refusal> {
        let is_wider = matches!(&self.work, BulkWork::Undo { selection, .. } if selection.bulk.is_none());
        if is_wider || self.waives_fees || self.work.registrar() != Some(registrar) {
            return Err(Refusal::NotOperator);
        }
        Ok(())
    }
}

impl Rule for BulkStart {
    fn object(&self) -> String {
        self.work.kind().to_string()
    }

    fn apply(&self, ctx: &mut RuleContext<'_>) -> Result<Reply, RuleError> {
        match ctx.by.registrar() {
            Some(registrar) => self.ensure_own(registrar)?,
            None if ctx.by.is_operator() => ctx.by.ensure_reason()?,
            // Nobody would have approved it.
            None => return Err(Refusal::NotOperator.into()),
        }
        // Nobody can have reviewed the future.
        if self.reviewed >= ctx.row.0 {
            return Err(Refusal::NothingToDo.into());
        }

        let owner = ctx.by.registrar().unwrap_or(RegistrarId::NONE);
        let last_allowed = usize::from(RUNNING_MAX) - 1;
        if ctx.keys(&BULK_RUNNING, (owner, 0)..=(owner, u64::MAX)).nth(last_allowed).transpose()?.is_some() {
            return Err(Refusal::TooManyBulkJobs { max: RUNNING_MAX }.into());
        }

        let last = ctx.range_rev(&BULK_JOB, ..).next().transpose()?;
        let number = last.map_or(1, |(number, _)| number + 1);
        let job = BulkJob {
            order: self.clone(),
            author: ctx.by.clone(),
            row: ctx.row,
            started: ctx.at,
            finished: None,
            cursor: None,
            changed: 0,
            left: 0,
            total: None,
            is_cancelled: false,
            hosts_index: None,
        };
        ctx.insert(&BULK_JOB, &number, &job)?;
        ctx.add(&BULK_RUNNING, &(owner, number))?;
        Ok(Reply::BulkStarted { number })
    }
}

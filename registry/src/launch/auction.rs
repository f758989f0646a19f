//! Accepts the results of an auction with one command, so that one approval covers them all.

use super::{Application, ApplicationRef, allocation::ensure_allocatable, application::write};
use crate::{
    Refusal, Reply, RuleError,
    billing::Money,
    engine::rule::{Rule, RuleContext},
};
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;

/// Marks the winners. Their scheduled tasks then allocate them, one after the other. A name that can't be registered by
/// then waits for staff again.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct AuctionAllocate {
    pub winners: Vec<WinningBid>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct WinningBid {
    pub name: String,
    /// The application.
    pub id: u64,
    /// `None`: the reserved price.
    pub price: Option<Money>,
}

/// The mark of an application that has won, and is about to be allocated.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Award {
    pub price: Option<Money>,
}

impl Rule for AuctionAllocate {
    fn object(&self) -> String {
        "auction".into()
    }

    fn apply(&self, ctx: &mut RuleContext<'_>) -> Result<Reply, RuleError> {
        ctx.by.ensure_operator()?;
        if self.winners.is_empty() {
            return Err(Refusal::NothingToDo.into());
        }

        // All are loaded first, because a marked application has an overdue task.
        let mut labels = BTreeSet::new();
        let mut awarded = Vec::new();
        for WinningBid { name, id, price } in &self.winners {
            let old = ApplicationRef { id: id.to_string(), phase: None }.load_undecided(ctx, name)?;
            ensure_allocatable(ctx, &old, *price)?;
            if !labels.insert((old.tld, old.index_label.clone())) {
                return Err(Refusal::Exists { object: format!("a winner of {name} or of a variant") }.into());
            }
            awarded.push((old, Award { price: *price }));
        }

        for (old, award) in awarded {
            let new = Application { award: Some(award), due: Some(ctx.at), ..old.clone() };
            write(ctx, Some(&old), Some(&new))?;
        }
        Ok(Reply::Ok)
    }
}

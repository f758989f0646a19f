//! Lets the requester collect the disclosed data.

use super::{Code, TRIES, ask::must_be_node, find, missing, object, write};
use crate::{
    outcome::Reply,
    refusal::Stop,
    rule::{Act, Rule},
};
use serde::{Deserialize, Serialize};

/// Checks the code that a requester typed. The node shows the copy only after this has succeeded.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct DisclosureCollect {
    pub number: u64,
    pub code: Code,
}

impl Rule for DisclosureCollect {
    fn object(&self) -> String {
        object(self.number)
    }

    /// A wrong code is no refusal, because it must be counted. The last one closes the copy.
    fn apply(&self, act: &mut Act<'_>) -> Result<Reply, Stop> {
        must_be_node(act.by)?;
        let old = find(act, self.number)?;
        if old.papers.copy.is_none() {
            return Err(missing(self.number).into());
        }
        let mut new = old.clone();
        let is_right = self.code == old.code;
        if is_right {
            new.tries = TRIES;
            new.collected = old.collected.or(Some(act.at));
        } else {
            new.tries = old.tries.saturating_sub(1);
            new.papers.copy = new.papers.copy.filter(|_| new.tries > 0);
        }
        if new != old {
            write(act, self.number, Some(&old), Some(&new))?;
        }
        Ok(Reply::CodeChecked { is_right, left: new.tries })
    }
}

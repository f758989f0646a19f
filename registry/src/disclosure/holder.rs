//! The holder's side: who received their data, and their response before staff decide.

use super::{Request, ask::must_be_node, by_number, find, missing, object, write};
use crate::{
    outcome::Reply,
    refusal::{Refusal, Stop},
    rule::{Act, Rule},
    seal::Sealed,
    tables::REQUEST_HOLDER,
    time::Timestamp,
};
use serde::{Deserialize, Serialize};
use storage::{Fault, Read};

/// How many disclosures a holder sees.
const LOG_MAX: usize = 200;

/// The holder answers before anybody decides. Then nobody has to wait any more.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct DisclosureObject {
    pub number: u64,
    /// The number of the holder's contact, which its link proves.
    pub holder: u64,
    /// What it says to staff.
    pub text: Option<Sealed>,
}

impl Rule for DisclosureObject {
    fn object(&self) -> String {
        object(self.number)
    }

    fn epochs(&self) -> [Option<u32>; 2] {
        [self.text.as_ref().map(|text| text.epoch), None]
    }

    /// Also after its time: staff read it as long as they have not decided.
    fn apply(&self, act: &mut Act<'_>) -> Result<Reply, Stop> {
        must_be_node(act.by)?;
        let old = find(act, self.number)?;
        let asked = old.hearing.filter(|hearing| hearing.holder == self.holder);
        let mut hearing = asked.ok_or_else(|| missing(self.number))?;
        if old.answer.is_some() {
            return Err(Refusal::RequestAnswered { number: self.number }.into());
        }
        hearing.answered = Some(act.at);
        let mut new = Request { hearing: Some(hearing), ..old.clone() };
        new.papers.objection.clone_from(&self.text);
        write(act, self.number, Some(&old), Some(&new))?;
        Ok(Reply::Ok)
    }
}

fn of_holder(db: &impl Read, holder: u64) -> Result<Vec<(u64, Request)>, Fault> {
    let numbers: Vec<_> = db
        .keys_rev(&REQUEST_HOLDER, (holder, 0)..=(holder, u64::MAX))
        .take(LOG_MAX)
        .collect::<Result<_, _>>()?;
    let found = numbers.into_iter().map(|(_, number)| Ok(by_number(db, number)?.map(|r| (number, r))));
    found.filter_map(Result::transpose).collect()
}

/// The disclosures that a holder may know of at `at`, newest first.
///
/// # Errors
/// A storage fault.
pub fn disclosed(db: &impl Read, holder: u64, at: Timestamp) -> Result<Vec<(u64, Request)>, Fault> {
    let is_known = |request: &Request| {
        let answer = request.answer.as_ref().filter(|answer| answer.holder == Some(holder));
        answer.and_then(|answer| answer.tell).is_some_and(|tell| tell <= at)
    };
    Ok(of_holder(db, holder)?.into_iter().filter(|(_, request)| is_known(request)).collect())
}

/// The requests about which a holder can still say something.
///
/// # Errors
/// A storage fault.
pub fn heard(db: &impl Read, holder: u64) -> Result<Vec<(u64, Request)>, Fault> {
    let is_asked = |request: &Request| {
        request.answer.is_none() && request.hearing.is_some_and(|hearing| hearing.holder == holder)
    };
    Ok(of_holder(db, holder)?.into_iter().filter(|(_, request)| is_asked(request)).collect())
}

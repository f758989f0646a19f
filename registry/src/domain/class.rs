//! The operator moves a registered name to a cheaper price class. It never moves to a dearer one: its holder agreed only to
//! the class in which it was bought.

use super::{Domain, own, write};
use crate::{
    money::{STANDARD, account_in, buyer},
    news::News,
    outcome::Reply,
    refusal::{Refusal, Stop},
    rule::{Act, Rule},
    tld::{self, Policy},
};
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;

/// Changes the class of this registration. The premium list stays as it is.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct DomainClass {
    pub name: String,
    pub class: String,
}

impl Rule for DomainClass {
    fn object(&self) -> String {
        self.name.clone()
    }

    fn apply(&self, act: &mut Act<'_>) -> Result<Reply, Stop> {
        act.by.must_operate()?;
        act.by.must_say_why()?;
        let (name, old) = own(act, &self.name)?;
        let class = (self.class != STANDARD).then(|| self.class.as_str().into());
        let mut new = Domain { class, ..old.clone() };
        if new.class == old.class {
            return Err(invalid(format!("{name} is in the class {} already", self.class)));
        }
        let zone = tld::of(act, &name)?;
        let gaining = old.pending_transfer().map(|transfer| transfer.gaining);
        for registrar in [old.sponsor].into_iter().chain(gaining) {
            self.must_cost_no_more(act, &zone.policy, old.class.as_deref().unwrap_or(STANDARD), registrar)?;
        }
        new.touch(act);
        write(act, &name, Some(&old), Some(&mut new))?;
        let domain = new.state(act, &name, &zone, act.at)?;
        act.notify(new.sponsor, News::DomainClassChanged { domain, class: self.class.clone() });
        Ok(Reply::Ok)
    }
}

impl DomainClass {
    /// Compares a registrar's prices for one year with those of the class `old`: now, and whenever one of them changes.
    fn must_cost_no_more(
        &self,
        act: &Act<'_>,
        policy: &Policy,
        old: &str,
        registrar: u64,
    ) -> Result<(), Stop> {
        let first = policy.currencies.first().ok_or_else(|| invalid("the zone has no prices".into()))?;
        let currency = account_in(act, policy, registrar)?.map_or(*first, |(currency, _)| currency);
        let (buyer, new) = (buyer(act, policy, registrar)?, self.class.as_str());
        let rows = policy.price.iter().filter(|row| [old, new, STANDARD].contains(&&*row.class));
        let of_phases = policy.phases.iter().flat_map(|phase| [phase.from, phase.until]);
        let turns = rows.flat_map(|row| [row.from, row.until]).flatten().chain(of_phases);
        for at in turns.filter(|at| act.at < *at).chain([act.at]).collect::<BTreeSet<_>>() {
            let market = policy.market(currency, &buyer, at);
            for column in policy.needed_after_create() {
                let (word, day) = (column.word(), at.date());
                let none = || invalid(format!("{new} has no price for {word} in {currency} on {day}"));
                let is = market.total(new, column, 1).ok_or_else(none)?;
                if let Some(was) = market.total(old, column, 1).filter(|was| was.units < is.units) {
                    let why =
                        format!("{word} would cost {is} in place of {was} on {day}; choose a cheaper class");
                    return Err(invalid(why));
                }
            }
        }
        Ok(())
    }
}

fn invalid(why: String) -> Stop {
    Refusal::MoneyInvalid { field: "class".into(), why }.into()
}

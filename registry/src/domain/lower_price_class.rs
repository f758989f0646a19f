//! The operator moves a domain to a cheaper price class. It never moves to a more expensive one: its registrant agreed
//! only to the class in which it was bought.

use super::{Domain, load_sponsored, write};
use crate::{
    RegistrarId,
    billing::{STANDARD, account_in, buyer},
    engine::{
        outcome::Reply,
        refusal::{Refusal, RuleError},
        rule::{Rule, RuleContext},
    },
    poll::message::PollMessage,
    tld::{self, Policy},
};
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;

/// Changes the class of this registration. The premium list stays as it is.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct DomainSetClass {
    pub name: String,
    pub class: String,
}

impl Rule for DomainSetClass {
    fn object(&self) -> String {
        self.name.clone()
    }

    fn apply(&self, ctx: &mut RuleContext<'_>) -> Result<Reply, RuleError> {
        ctx.by.ensure_operator()?;
        ctx.by.ensure_reason()?;

        let (name, old) = load_sponsored(ctx, &self.name)?;
        let class = (self.class != STANDARD).then(|| self.class.as_str().into());
        let mut new = Domain { class, ..old.clone() };
        if new.class == old.class {
            return Err(invalid(format!("{name} is in the class {} already", self.class)));
        }

        let tld = tld::for_domain(ctx, &name)?;
        let gaining = old.pending_transfer().map(|transfer| transfer.gaining);
        for registrar in [old.sponsor].into_iter().chain(gaining) {
            self.ensure_not_more_expensive(
                ctx,
                &tld.policy,
                old.class.as_deref().unwrap_or(STANDARD),
                registrar,
            )?;
        }

        new.touch(ctx);
        write(ctx, &name, Some(&old), Some(&mut new))?;

        let domain = new.state(ctx, &name, &tld, ctx.at)?;
        ctx.notify(new.sponsor, PollMessage::DomainClassChanged { domain, class: self.class.clone() });
        Ok(Reply::Ok)
    }
}

impl DomainSetClass {
    /// Compares a registrar's prices for one year with those of the class `old`: now, and whenever one of them changes.
    fn ensure_not_more_expensive(
        &self,
        ctx: &RuleContext<'_>,
        policy: &Policy,
        old: &str,
        registrar: RegistrarId,
    ) -> Result<(), RuleError> {
        let first = policy.currencies.first().ok_or_else(|| invalid("the zone has no prices".into()))?;
        let currency = account_in(ctx, policy, registrar)?.map_or(*first, |(currency, _)| currency);
        let buyer = buyer(ctx, policy, registrar)?;
        let new = self.class.as_str();

        let rows = policy.price.iter().filter(|row| [old, new, STANDARD].contains(&&*row.class));
        let of_phases = policy.phases.iter().flat_map(|phase| [phase.from, phase.until]);
        let changes = rows.flat_map(|row| [row.from, row.until]).flatten().chain(of_phases);
        for at in changes.filter(|at| ctx.at < *at).chain([ctx.at]).collect::<BTreeSet<_>>() {
            let pricing = policy.pricing(currency, &buyer, at);
            for column in policy.needed_after_create() {
                let word = column.as_str();
                let day = at.date();
                let none = || invalid(format!("{new} has no price for {word} in {currency} on {day}"));
                let is = pricing.total(new, column, 1).ok_or_else(none)?;
                if let Some(was) = pricing.total(old, column, 1).filter(|was| was.units < is.units) {
                    let reason =
                        format!("{word} would cost {is} in place of {was} on {day}; choose a cheaper class");
                    return Err(invalid(reason));
                }
            }
        }

        Ok(())
    }
}

fn invalid(reason: String) -> RuleError {
    Refusal::MoneyInvalid { field: "class".into(), reason }.into()
}

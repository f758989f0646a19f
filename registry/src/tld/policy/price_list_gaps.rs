//! Checks what a new price list must not leave behind: times at which names lack a price that they need, registrars
//! that can't pay, and uses of a promotion that count for another one.

use super::validation::refuse_first;
use crate::{
    Feature, RegistrarId, TldId,
    billing::{AccountOwner, Buyer, Currency, Price, PriceRow, PricedCommand, STANDARD, account_in},
    engine::{
        refusal::{Refusal, RuleError},
        rule::RuleContext,
        tables::{ACCOUNT, PROMOTION_ENDED},
    },
    registrar,
    tld::{AtExpiry, Policy, PolicyError},
    types::time::Timestamp,
};
use std::collections::BTreeSet;
use storage::{Read, StorageError};

/// A currency, a class, and an instant at which a gap in their prices could begin.
type Edge<'p> = (Currency, &'p str, Timestamp);

impl Policy {
    /// Whether every name must have a renewal price. At feature level 1, only names that renew themselves must.
    pub(crate) fn needs_renewal_prices(&self, db: &impl Read) -> Result<bool, StorageError> {
        Ok(self.at_expiry == AtExpiry::Renew || Feature::CompletePriceLists.is_on(db)?)
    }

    /// Checks that names can always be renewed, transferred and restored. Otherwise their registrants could lose them. A
    /// missed automatic renewal would never happen, because later attempts also use the price at the expiry.
    ///
    /// # Errors
    /// [`Refusal::TldInvalid`]: a price is missing now or later.
    pub(crate) fn ensure_price_coverage(
        &self,
        ctx: &RuleContext<'_>,
        old: Option<&Policy>,
    ) -> Result<(), RuleError> {
        Ok(refuse_first(self.gaps(ctx, old, ctx.at)?)?)
    }

    pub(super) fn gaps(
        &self,
        db: &impl Read,
        old: Option<&Policy>,
        now: Timestamp,
    ) -> Result<Vec<PolicyError>, StorageError> {
        if !self.needs_renewal_prices(db)? {
            return Ok(Vec::new());
        }
        let begins = self.currencies.iter().map(|currency| (*currency, STANDARD, now));
        let ends = self.price.iter().filter_map(|row| Some((row.currency, &*row.class, row.until?)));
        let mut edges: Vec<Edge<'_>> = begins.chain(ends).collect();
        let mut commands = vec![PricedCommand::Renew];
        let mut gaps = Vec::new();
        if Feature::CompletePriceLists.is_on(db)? {
            gaps.extend(self.circular_prices(now));
            edges.extend(self.class_begins(old, now));
            edges.extend(self.phase_ends());
            commands = self.needed_after_create().collect();
        }
        edges.retain(|(currency, _, at)| *at >= now && self.currencies.contains(currency));
        gaps.extend(commands.into_iter().flat_map(|command| self.gaps_in(command, &edges, now)));
        Ok(gaps)
    }

    /// Rows of the class `standard` that refer to that class. Such a row hides the general price, and leaves none.
    fn circular_prices(&self, now: Timestamp) -> impl Iterator<Item = PolicyError> + '_ {
        self.price.iter().enumerate().filter_map(move |(n, row)| {
            let command = PricedCommand::ALL
                .into_iter()
                .find(|command| row.price(*command) == Some(&Price::Standard))?;
            let word = command.as_str();
            let must =
                format!("leave out {word} to get the general price: \"standard\" is for premium classes");
            let counts = *row.class == *STANDARD && row.until.is_none_or(|until| now < until);
            counts.then(|| PolicyError::new("price", Some(n), must))
        })
    }

    /// From when each class can have names. One that has begun under `old` may have some already.
    fn class_begins(&self, old: Option<&Policy>, now: Timestamp) -> Vec<Edge<'_>> {
        let begin = |row: &PriceRow| row.from.map_or(now, |from| from.max(now));
        let before = old.into_iter().flat_map(|old| &old.price).filter(|row| begin(row) == now);
        let begun: BTreeSet<_> = before.map(|row| &*row.class).collect();
        let edges = self.price.iter().map(|row| {
            (row.currency, &*row.class, if begun.contains(&*row.class) { now } else { begin(row) })
        });
        let mut edges: Vec<_> = edges.collect();
        edges.sort_unstable();
        edges.dedup_by_key(|(currency, class, _)| (*currency, *class));
        edges
    }

    /// When the prices of launch phases end.
    fn phase_ends(&self) -> BTreeSet<Edge<'_>> {
        let ends = self.phases.iter().flat_map(|phase| {
            let rows = self.price.iter().filter(|row| row.phase.as_ref() == Some(&phase.phase));
            rows.map(|row| (row.currency, &*row.class, phase.until))
        });
        ends.collect()
    }

    /// What the price list lacks for a command.
    fn gaps_in(&self, command: PricedCommand, edges: &[Edge<'_>], now: Timestamp) -> Vec<PolicyError> {
        let word = command.as_str();
        let buyer = Buyer::default();
        let mut gaps = Vec::new();
        for (n, row) in
            self.price.iter().enumerate().filter(|(_, row)| row.until.is_none_or(|until| now < until))
        {
            if let Some(Price::Periods(periods)) = row.price(command)
                && periods.iter().all(|(years, _)| *years != 1)
            {
                let must = format!("have 1 year in every table for {word}: class {} lacks it", row.class);
                gaps.push(PolicyError::new("price", Some(n), must));
            }
        }

        let need =
            if command == PricedCommand::Renew { "names expire then" } else { "names can need it then" };
        for &(currency, class, at) in edges {
            let has = |at| self.pricing(currency, &buyer, at).parts(class, command, 1).is_some();
            // `price_errors` reports a price that never comes
            if !has(at) && has(Timestamp::LAST) {
                let must = format!("have one for {word} in {currency}, class {class}, at {at}: {need}");
                gaps.push(PolicyError::new("price", self.row_at(currency, class, at), must));
            }
        }

        gaps
    }

    /// The row that ends at an edge, or else the first one of its class.
    fn row_at(&self, currency: Currency, class: &str, at: Timestamp) -> Option<usize> {
        let rows =
            self.price.iter().enumerate().filter(|(_, row)| (row.currency, &*row.class) == (currency, class));
        rows.min_by_key(|(_, row)| row.until != Some(at)).map(|(n, _)| n)
    }

    /// # Errors
    /// [`Refusal::TldInvalid`]: a registrar could pay under `old`, but has no account in any remaining currency; a
    /// storage error.
    pub(super) fn ensure_registrars_can_pay(&self, db: &impl Read, old: &Policy) -> Result<(), RuleError> {
        if !self.is_priced() || old.currencies.iter().all(|currency| self.currencies.contains(currency)) {
            return Ok(());
        }
        for item in db.range(&ACCOUNT, ..) {
            let (key, account) = item?;
            let id = RegistrarId(key.1);
            let currency = key.2;
            let could_pay =
                key == AccountOwner::Registrar(id).key(currency) && old.currencies.contains(&currency);
            if could_pay && !account.is_closed && account_in(db, self, id)?.is_none() {
                let handle = registrar::handle_of(db, id)?;
                let reason = format!("must keep {currency}: {handle} has no account in another one");
                return Err(Refusal::TldInvalid { field: "currencies".into(), reason }.into());
            }
        }
        Ok(())
    }

    /// Notes the promotions that end with the old policy. Their names stay taken: the number of their uses does, too. The
    /// same promotion can come back.
    ///
    /// # Errors
    /// [`Refusal::TldInvalid`]: another promotion had the name of a new one.
    pub(super) fn retire_promotions(
        &self,
        ctx: &mut RuleContext<'_>,
        tld_id: TldId,
        old: &Policy,
    ) -> Result<(), RuleError> {
        let lacks = |policy: &Policy, name: &str| policy.promotion.iter().all(|known| *known.name != *name);
        for new in self.promotion.iter().filter(|new| lacks(old, &new.name)) {
            let ended = ctx.get(&PROMOTION_ENDED, &(tld_id, new.name.to_string()))?;
            if ended.is_some_and(|ended| {
                (ended.from, &ended.on, &ended.discount) != (new.from, &new.on, &new.discount)
            }) {
                let reason = format!("must have a new name: there was another promotion {}", new.name);
                return Err(Refusal::TldInvalid { field: "promotion".into(), reason }.into());
            }
        }

        for ended in old.promotion.iter().filter(|ended| lacks(self, &ended.name)) {
            let key = (tld_id, ended.name.to_string());
            match ctx.get(&PROMOTION_ENDED, &key)? {
                Some(known) => ctx.replace(&PROMOTION_ENDED, &key, &known, ended)?,
                None => ctx.insert(&PROMOTION_ENDED, &key, ended)?,
            }
        }

        Ok(())
    }
}

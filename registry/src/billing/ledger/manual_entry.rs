//! Manual entries. Each needs a reason, and large ones need four-eyes approval. A refund never exceeds the charge.

use super::{
    account::AccountChanges,
    charges_of_command::{add_refunded, entry, post},
    entry::{charge_of, find_entry},
    invoice_credits::{self, CreditShare},
    payment::{account_owner, invalid, validate_amount},
    reconcile_with_journal::key,
};
use crate::{
    Feature, RegistrarId,
    billing::{self, Invoice, InvoiceNumber, LedgerEntry, LedgerEntryKind, Money, PostedEntry, Seller},
    domain,
    engine::{
        actor::Actor,
        event::EventKey,
        outcome::Reply,
        refusal::{CommandField, Refusal, RuleError},
        rule::{Rule, RuleContext},
        tables::{REFUNDED, SELLER},
    },
    types::time::Month,
};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use storage::{Read, StorageError};

/// Moves an amount between a registrar and the corrections account. Entries are never changed: another entry corrects a
/// mistake.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ManualEntry {
    pub registrar: String,
    /// From the registrar's point of view: a positive amount raises its balance.
    pub money: Money,
    /// The charge that this entry partly refunds, or the manual entry that it reverses.
    pub corrects: Option<EventKey>,
    /// The invoice that this entry credits, if it corrects no single entry. Its credit note has that invoice's rates.
    /// `None`: the unpaid ones, oldest first.
    #[serde(with = "storage::Since::<10>")]
    pub invoice: Option<InvoiceNumber>,
}

/// Whether the amount is above the approval threshold.
pub(crate) fn exceeds_approval_threshold(db: &impl Read, money: Money) -> Result<bool, StorageError> {
    let seller: Option<Seller> = db.get(&SELLER, &0)?;
    let threshold =
        seller.and_then(|seller| seller.approval_threshold.get(money.currency)).unwrap_or_default();
    Ok(money.units.abs() > threshold)
}

impl PostedEntry {
    /// Whether the registrar paid something for a service with this entry.
    pub fn is_charge(&self) -> bool {
        let entry = &self.entry;
        entry.kind != LedgerEntryKind::Manual && entry.money.units < 0 && entry.charge_at(self.key).is_some()
    }

    /// What a manual entry can still refund of it; 0 if it is no charge.
    pub fn refundable(&self, db: &impl Read) -> Result<i64, StorageError> {
        let charge = self.entry.charge_at(self.key).filter(|_| self.is_charge());
        charge.map_or(Ok(0), |charge| unrefunded(db, charge, self))
    }
}

fn unrefunded(db: &impl Read, charge: EventKey, found: &PostedEntry) -> Result<i64, StorageError> {
    let refunded = db.get(&REFUNDED, &key(charge))?.unwrap_or_default();
    Ok(-found.entry.money.units - i64::try_from(refunded).unwrap_or(i64::MAX))
}

impl Rule for ManualEntry {
    fn object(&self) -> String {
        self.registrar.clone()
    }

    fn apply(&self, ctx: &mut RuleContext<'_>) -> Result<Reply, RuleError> {
        let registrar = account_owner(ctx, &self.registrar, self.money.currency)?;
        if matches!(ctx.by, Actor::Operator { reason, .. } if reason.is_empty()) {
            return Err(Refusal::ReasonMissing.into());
        }
        validate_amount(self.money.units)?;
        if self.money.units == 0 {
            return Err(invalid("amount", "an entry moves something"));
        }

        let mut posted = entry(registrar, LedgerEntryKind::Manual, self.money);
        let mut shares = Vec::new();
        match self.corrects.map(|of| self.find_corrected(ctx, registrar, of)).transpose()? {
            Some(Corrected::Charge(charge, found)) => {
                self.refund(ctx, charge, &found)?;
                posted.charge = Some(charge);
            }
            Some(Corrected::Manual(original)) => {
                self.reverse(ctx, &original)?;
                (posted.charge, posted.reference) = (original.entry.charge, original.key.to_string().into());
            }
            None => shares = self.credit_shares(ctx, registrar)?,
        }

        // Each invoice gets an entry of its own.
        let mut accounts = AccountChanges::default();
        for CreditShare { invoice, units } in shares {
            let money = Money { units, ..self.money };
            let reference = invoice.to_string().into();
            post(ctx, &mut accounts, LedgerEntry { money, reference, ..posted.clone() })?;
            let month = Month::of(ctx.at);
            invoice_credits::record(ctx, invoice, month, units)?;
            posted.money.units -= units;
        }
        if posted.money.units != 0 {
            post(ctx, &mut accounts, posted)?;
        }
        accounts.write(ctx)?;
        Ok(Reply::Ok)
    }
}

/// Manual entries that are posted together or not at all, such as the rebates of a month.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ManualEntryBatch {
    pub entries: Vec<ManualEntry>,
}

/// How many entries one command can have; this takes some hundredths of a second.
pub const MANUAL_ENTRIES_MAX: usize = 1000;

impl ManualEntryBatch {
    /// The sum of all amounts in each currency, without their signs.
    pub(crate) fn totals(&self) -> Vec<Money> {
        let mut totals = BTreeMap::<_, i64>::new();
        for Money { units, currency } in self.entries.iter().map(|manual| manual.money) {
            let total = totals.entry(currency).or_default();
            *total = total.saturating_add(units.saturating_abs());
        }
        totals.into_iter().map(|(currency, units)| Money { units, currency }).collect()
    }
}

impl Rule for ManualEntryBatch {
    fn object(&self) -> String {
        format!("{} entries", self.entries.len())
    }

    fn apply(&self, ctx: &mut RuleContext<'_>) -> Result<Reply, RuleError> {
        if !(1..=MANUAL_ENTRIES_MAX).contains(&self.entries.len()) {
            return Err(invalid("entries", "1 to 1000 at a time"));
        }
        if Feature::ManualBatchLimit.is_on(ctx)? {
            self.totals().iter().try_for_each(|total| validate_amount(total.units))?;
        }
        self.entries.iter().try_for_each(|manual| manual.apply(ctx).map(drop))?;
        Ok(Reply::Ok)
    }
}

/// What [`ManualEntry::corrects`] refers to.
enum Corrected {
    Charge(EventKey, PostedEntry),
    /// A manual entry.
    Manual(PostedEntry),
}

impl ManualEntry {
    fn find_corrected(
        &self,
        ctx: &RuleContext<'_>,
        registrar: RegistrarId,
        of: EventKey,
    ) -> Result<Corrected, RuleError> {
        let is_own = |PostedEntry { entry, .. }: &PostedEntry| {
            (entry.registrar, entry.money.currency) == (registrar, self.money.currency)
        };
        let missing = || invalid("of", "no charge of this registrar in this currency");
        match find_entry(ctx, of)?.filter(is_own) {
            // at level 1, only the event of a purchase can be named
            Some(_) if !Feature::LedgerEntryCorrections.is_on(ctx)? => Err(missing()),
            Some(found) if found.entry.kind == LedgerEntryKind::Manual => Ok(Corrected::Manual(found)),
            Some(found) => {
                let charge = found.entry.charge_at(of).filter(|_| found.entry.money.units <= 0);
                Ok(Corrected::Charge(charge.ok_or_else(missing)?, found))
            }
            None => Ok(Corrected::Charge(of, charge_of(ctx, of)?.filter(is_own).ok_or_else(missing)?)),
        }
    }

    /// The invoices that an entry credits, if it corrects no single entry.
    ///
    /// # Errors
    /// It names an invoice of another account, or exceeds what is left of that.
    fn credit_shares(
        &self,
        ctx: &RuleContext<'_>,
        registrar: RegistrarId,
    ) -> Result<Vec<CreditShare>, RuleError> {
        let Some(number) = self.invoice else {
            return Ok(invoice_credits::divide(ctx, registrar, self.money)?);
        };
        let currency = self.money.currency;
        let is_own = |it: &Invoice| !number.is_credit && it.registrar == registrar && it.currency == currency;
        let Some(found) = billing::invoice(ctx, number)?.filter(is_own) else {
            let object = format!("the invoice {number} of {} in {currency}", self.registrar);
            return Err(Refusal::NotFound { about: CommandField::Object, object }.into());
        };

        let left = invoice_credits::creditable(ctx, &found)?;
        if !(1..=left).contains(&self.money.units) {
            return Err(Refusal::RefundTooLarge { left: Money { units: left.max(0), currency } }.into());
        }
        Ok(vec![CreditShare { invoice: number, units: self.money.units }])
    }

    /// Reverses a manual entry, once and as a whole. What it refunded of a charge can be refunded again.
    fn reverse(&self, ctx: &mut RuleContext<'_>, original: &PostedEntry) -> Result<(), RuleError> {
        if original.entry.reverses().is_some() {
            return Err(invalid("of", "this entry takes back another one; book that one again"));
        }
        if ctx.has(&REFUNDED, &key(original.key))? {
            return Err(invalid("of", "this entry was taken back already"));
        }
        let opposite = Money { units: -original.entry.money.units, ..self.money };
        if self.money != opposite {
            return Err(invalid("amount", &format!("an entry is taken back as a whole, with {opposite}")));
        }
        let units = opposite.units.unsigned_abs();
        ctx.insert(&REFUNDED, &key(original.key), &units)?;
        if let Some(number) = original.entry.credited_invoice() {
            invoice_credits::record(ctx, number, original.entry.month, opposite.units)?;
        }
        let Some(charge) = original.entry.charge else { return Ok(()) };
        let found = charge_of(ctx, charge)?.ok_or(RuleError::Superseded)?;
        let refunded = ctx.get(&REFUNDED, &key(charge))?.ok_or(RuleError::Superseded)?;
        ctx.replace(&REFUNDED, &key(charge), &refunded, &(refunded - units))?;
        domain::reduce_refundable(ctx, &found.row.object, charge, opposite.units)
    }

    /// Records the refund, so that a later delete refunds only the rest.
    fn refund(
        &self,
        ctx: &mut RuleContext<'_>,
        charge: EventKey,
        found: &PostedEntry,
    ) -> Result<(), RuleError> {
        let left = unrefunded(ctx, charge, found)?;
        if self.money.units < 0 || self.money.units > left {
            let left = Money { units: left, ..self.money };
            return Err(Refusal::RefundTooLarge { left }.into());
        }
        add_refunded(ctx, charge, self.money.units)?;
        domain::reduce_refundable(ctx, &found.row.object, charge, self.money.units)
    }
}

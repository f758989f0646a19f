//! How opening or closing an account changes the currency in which a registrar pays.

use super::payment::invalid;
use crate::{
    DomainName, RegistrarId,
    billing::{
        Buyer, Currency, LedgerAccount, PricedCommand, account, account_in, pricing::quote::choose_account,
    },
    engine::{refusal::RuleError, rule::RuleContext},
    tld::{self, Policy},
};
use storage::{Read, StorageError};

/// A TLD in which a registrar would no longer pay from the same account.
#[derive(Clone, Debug)]
pub struct CurrencyChange {
    pub tld: DomainName,
    pub from: Currency,
    /// `None`: no account is left for this TLD.
    pub to: Option<Currency>,
    policy: Policy,
}

/// What changes if the registrar's accounts in these currencies are opened.
pub fn changes_by_opening(
    db: &impl Read,
    registrar: RegistrarId,
    opened: &[Currency],
) -> Result<Vec<CurrencyChange>, StorageError> {
    changes(db, registrar, |currency| {
        if opened.contains(&currency) {
            return Ok(Some(LedgerAccount { is_opened: true, ..LedgerAccount::default() }));
        }
        account(db, registrar, currency)
    })
}

/// What changes if the registrar's account in this currency is closed.
pub fn changes_by_closing(
    db: &impl Read,
    registrar: RegistrarId,
    closed: Currency,
) -> Result<Vec<CurrencyChange>, StorageError> {
    changes(
        db,
        registrar,
        |currency| if currency == closed { Ok(None) } else { account(db, registrar, currency) },
    )
}

fn changes(
    db: &impl Read,
    registrar: RegistrarId,
    account_afterwards: impl Fn(Currency) -> Result<Option<LedgerAccount>, StorageError>,
) -> Result<Vec<CurrencyChange>, StorageError> {
    let mut all = Vec::new();
    for (name, tld) in tld::all(db)? {
        let Some((from, _)) = account_in(db, &tld.policy, registrar)? else { continue };
        let to = choose_account(&tld.policy, &account_afterwards)?.map(|(currency, _)| currency);
        if to != Some(from) {
            all.push(CurrencyChange { tld: name, from, to, policy: tld.policy });
        }
    }
    Ok(all)
}

impl CurrencyChange {
    /// Whether the new currency comes before the old one in the TLD's policy.
    pub(super) fn is_to_earlier_currency(&self) -> bool {
        let position = |wanted| self.policy.currencies.iter().position(|known| Some(*known) == wanted);
        position(self.to) < position(Some(self.from))
    }

    /// Checks that the registrar's names can still be renewed.
    pub(super) fn ensure_renewable(&self, ctx: &RuleContext<'_>) -> Result<(), RuleError> {
        let CurrencyChange { tld, from, to, policy } = self;
        // Without an account, automatic renewals are charged in the TLD's first currency.
        let Some(currency) = to.or(policy.currencies.first().copied()) else { return Ok(()) };
        if currency == *from || !policy.needs_renewal_prices(ctx)? {
            return Ok(());
        }

        let buyer = Buyer::default();
        let pricing = policy.pricing(currency, &buyer, ctx.at);
        let mut classes = policy.price.iter().filter(|row| row.currency == *from).map(|row| &*row.class);
        if let Some(class) = classes.find(|class| pricing.parts(class, PricedCommand::Renew, 1).is_none()) {
            let reason =
                format!("it would pay in {currency} for .{tld}, where the class {class} has no price in it");
            return Err(invalid("currency", &reason));
        }
        Ok(())
    }
}

//! The client's terms for a command: the most that it will pay, and its allocation token.

use crate::{
    CommandKind,
    billing::{Decimal, Money, TokenHash},
    domain::{DomainCreate, DomainRenew, DomainRestore, DomainTransfer, DomainUpdate},
    engine::{
        command::Command,
        event::Event,
        outcome::Reply,
        refusal::RuleError,
        rule::{Rule, RuleContext},
    },
};
use serde::{Deserialize, Serialize};
use std::borrow::Cow;

/// Sent with a command. The command's own rule doesn't look at it.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct PurchaseTerms {
    pub fee: Option<FeeLimit>,
    pub token: Option<TokenHash>,
    /// Whether the operator waives the fee.
    pub waives_fee: bool,
}

/// The highest fee that a client accepts: the sum of its fees and credits (RFC 8748 section 3.4).
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct FeeLimit {
    pub amount: Decimal,
    /// As sent; `None`: the currency of the sale.
    pub currency: Option<Box<str>>,
}

/// A command with its terms.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct CommandWithTerms {
    pub command: Purchase,
    pub terms: PurchaseTerms,
}

/// The commands that may have terms. The order is replicated: append only.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Purchase {
    Create(Box<DomainCreate>),
    Renew(DomainRenew),
    Transfer(DomainTransfer),
    Restore(DomainRestore),
    Update(Box<DomainUpdate>),
}

impl Purchase {
    fn rule(&self) -> &dyn Rule {
        match self {
            Purchase::Create(rule) => rule,
            Purchase::Renew(rule) => rule,
            Purchase::Transfer(rule) => rule,
            Purchase::Restore(rule) => rule,
            Purchase::Update(rule) => rule,
        }
    }

    /// The kind of the command itself. The journal, logs and metrics use only its name.
    pub(crate) fn kind(&self) -> CommandKind {
        match self {
            Purchase::Create(_) => CommandKind::DomainCreate,
            Purchase::Renew(_) => CommandKind::DomainRenew,
            Purchase::Transfer(_) => CommandKind::DomainTransfer,
            Purchase::Restore(_) => CommandKind::DomainRestore,
            Purchase::Update(_) => CommandKind::DomainUpdate,
        }
    }
}

impl Command {
    /// Adds terms to a command. A command that can't have terms, or gets none, stays as it is.
    #[must_use]
    pub fn with_terms(self, terms: PurchaseTerms) -> Command {
        if terms == PurchaseTerms::default() {
            return self;
        }
        let on = match self {
            Command::DomainCreate(create) => Purchase::Create(create),
            Command::DomainRenew(renew) => Purchase::Renew(renew),
            Command::DomainTransfer(transfer) => Purchase::Transfer(transfer),
            Command::DomainRestore(restore) => Purchase::Restore(restore),
            Command::DomainUpdate(update) => Purchase::Update(update),
            other => return other,
        };
        Command::CommandWithTerms(Box::new(CommandWithTerms { command: on, terms }))
    }

    /// The command without its terms and conditions, for readers that look only at what it changes.
    pub fn unwrapped(&self) -> Cow<'_, Command> {
        let command = self.unconditional();
        let Command::CommandWithTerms(with_terms) = command else { return Cow::Borrowed(command) };
        Cow::Owned(match with_terms.command.clone() {
            Purchase::Create(create) => Command::DomainCreate(create),
            Purchase::Renew(renew) => Command::DomainRenew(renew),
            Purchase::Transfer(transfer) => Command::DomainTransfer(transfer),
            Purchase::Restore(restore) => Command::DomainRestore(restore),
            Purchase::Update(update) => Command::DomainUpdate(update),
        })
    }
}

/// The fees that the operator waived with a command: the list prices of all that it posted. `None`: nothing.
pub(crate) fn waived_fees(command: &Command, events: &[Event]) -> Option<Money> {
    if !matches!(command, Command::CommandWithTerms(with_terms) if with_terms.terms.waives_fee) {
        return None;
    }
    let prices = events.iter().filter_map(|event| match event {
        Event::LedgerEntry(entry) if entry.money.units == 0 => {
            Some(Money { units: entry.list_price, ..entry.money })
        }
        _ => None,
    });
    prices.reduce(|sum, price| Money { units: sum.units + price.units, ..sum })
}

impl Rule for CommandWithTerms {
    fn object(&self) -> String {
        self.command.rule().object()
    }

    fn epochs(&self) -> [Option<u32>; 2] {
        self.command.rule().epochs()
    }

    fn reports_fees(&self) -> bool {
        self.command.rule().reports_fees()
    }

    fn apply(&self, ctx: &mut RuleContext<'_>) -> Result<Reply, RuleError> {
        if self.terms.waives_fee {
            ctx.by.ensure_operator()?;
        }
        ctx.terms = self.terms.clone();
        self.command.rule().apply(ctx)
    }
}

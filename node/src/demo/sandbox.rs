//! What `dev --sandbox` adds to the minimal data: prices, money and an IDN table.

use super::{Seeder, restricted_tlds::TABLE, setup::euros};
use crate::jobs::JobError;
use registry::{
    Command,
    billing::{AccountSet, RecordPayment},
    idn::{IdnSource, IdnTableAdd, IdnTableRef},
    tld::Policy,
};

const DEPOSIT_CENTS: i64 = 1_000_000;

/// Stores the IDN table, and returns the policy that the TLDs start from.
pub(super) async fn policy(seeder: &Seeder<'_>, defaults: Policy) -> Result<Policy, JobError> {
    let priced = operations::tld::read_policy(include_str!("demo.toml")).policy;
    let mut policy = Policy { currencies: priced.currencies, price: priced.price, ..defaults };

    let (file, source) = TABLE;
    let Ok(table) = lgr::compile(file, source) else { return Ok(policy) };
    let add = IdnTableAdd { file: file.into(), source: IdnSource(source.into()), table };
    seeder.submit_idempotent(Command::IdnTableAdd(Box::new(add))).await?;
    policy.idn.push(IdnTableRef::new(file, source));
    Ok(policy)
}

/// Opens an account without credit, so that a balance of zero stops purchases.
pub(super) fn funds(handle: &str) -> [Command; 2] {
    let money = euros(DEPOSIT_CENTS);
    let reference = format!("Deposit of {handle}");
    [
        Command::AccountSet(AccountSet {
            registrar: handle.into(),
            currency: money.currency,
            limit: None,
            warn: None,
        }),
        Command::RecordPayment(RecordPayment { registrar: handle.into(), money, reference, day: None }),
    ]
}

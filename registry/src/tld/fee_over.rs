//! A lower `fee_over` makes commands fail that worked before. It takes effect at once, so it counts like a price that rises
//! without notice.

use super::{Policy, compare::payers};
use crate::{
    event::Event,
    level,
    mail::{self, LetterKind},
    money::{Currency, Money},
    name::DomainName,
    news::News,
    refusal::{Refusal, Stop},
    rule::Act,
};
use storage::{Fault, Read};

/// Each sum in `fee_over` that is new or lower, with the registrars that pay in its currency. A currency that is new to the
/// zone doesn't count.
///
/// # Errors
/// A storage fault.
pub fn fee_over_notices(db: &impl Read, old: &Policy, new: &Policy) -> Result<Vec<(Money, Vec<u64>)>, Fault> {
    if level::of(db)? < 2 {
        return Ok(Vec::new());
    }
    let lowered = |&currency: &Currency| {
        let units = new.fee_over.get(currency)?;
        old.fee_over.get(currency).is_none_or(|was| units < was).then_some(Money { units, currency })
    };
    let mut notices = Vec::new();
    for sum in new.currencies.iter().filter(|currency| old.currencies.contains(currency)).filter_map(lowered)
    {
        let concerned = payers(db, new)?.into_iter().filter(|(_, currency)| *currency == sum.currency);
        let to: Vec<_> = concerned.map(|(id, _)| id).collect();
        if !to.is_empty() {
            notices.push((sum, to));
        }
    }
    Ok(notices)
}

/// Tells registrars of a lower sum.
///
/// # Errors
/// [`Refusal::TldInvalid`]: the zone has a contract with ICANN, or the operator gave no reason; a storage fault.
pub(super) fn announce(act: &mut Act<'_>, zone: &DomainName, old: &Policy, new: &Policy) -> Result<(), Stop> {
    let refuse = |why| Err(Refusal::TldInvalid { field: "fee_over".into(), why }.into());
    for (sum, to) in fee_over_notices(act, old, new)? {
        if old.icann || new.icann {
            return refuse(format!(
                "must not fall to {sum} under the contract with ICANN: registrars get no notice"
            ));
        }
        if act.by.must_say_why().is_err() {
            return refuse(format!("must come with a reason to fall to {sum}: registrars get no notice"));
        }
        to.iter().try_for_each(|id| mail::to_registrar(act, *id, LetterKind::Prices))?;
        act.tell(Event::Circular { to, news: News::FeeOverLowered { zone: zone.to_string(), sum } });
    }
    Ok(())
}

//! Compares the booked balances of a statement with its transactions.

use super::BankStatement;
use registry::billing::Money;

/// Two balances in one currency, and the sum of the booked transactions between them.
pub struct Balances {
    pub opening: Money,
    pub booked: i128,
    pub closing: Money,
}

impl Balances {
    fn expected(&self) -> i128 {
        i128::from(self.opening.units) + self.booked
    }

    pub fn agree(&self) -> bool {
        self.expected() == i128::from(self.closing.units)
    }

    /// Adds a notice if they disagree, and returns the difference.
    pub fn report(&self, line: u64, statement: &mut BankStatement) -> Option<Money> {
        if self.agree() {
            return None;
        }
        let closing = self.closing;
        let max = i128::from(Money::MAX);
        let money = |units: i128| Money { units: units.clamp(-max, max) as i64, currency: closing.currency };
        let expected = money(self.expected());
        let difference = money(i128::from(closing.units) - self.expected());
        statement.notices.push(format!(
            "line {line}: the transactions don't add up to this balance: they give {expected} instead of {closing}, a \
             difference of {difference}"
        ));
        Some(difference)
    }
}

//! Why a transaction waits for staff.

use words::words;

words! {
    /// The words are stored, so never change them.
    pub enum DoubtKind {
        UnknownValue = "unknown_value" => "a column has an unknown value",
        NotBooked = "not_booked" => "it may not be booked",
        Debit = "debit" => "it is marked as a debit",
        Returned = "returned" => "it may be a returned payment",
        OtherCurrency = "other_currency" => "it may be in another currency",
        OtherAccount = "other_account" => "the account is not the one on your invoices",
        Batch = "batch" => "it is the sum of several payments",
        Incomplete = "incomplete" => "the row or the statement is incomplete",
        Unbalanced = "unbalanced" => "the statement's balances and transactions differ",
        Duplicate = "duplicate" => "it looks like a payment that is known already",
        Unmatched = "unmatched" => "it names no invoice or account of one registrar in this currency",
        Reversed = "reversed" => "its payment was reversed",
        ClosedAccount = "closed_account" => "it names an account that is closed",
    }
    pub fn sentence;
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Doubt {
    pub kind: DoubtKind,
    /// What the file says, such as `State: REVERTED`. It may be empty, and may be personal data.
    pub detail: String,
}

impl DoubtKind {
    pub fn because(self, detail: &str) -> Doubt {
        Doubt { kind: self, detail: super::one_line(detail, 100) }
    }
}

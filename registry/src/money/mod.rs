//! Money: what services cost, and the ledger in which every charge, refund and payment is booked.
//!
//! Rules charge and refund through [`crate::rule::Act`]. `tab` settles the sums once the rule has found no other reason
//! to refuse. [`Order::quote`] finds prices, both for commands and for checks. An [`Entry`] is one movement in the
//! ledger.
//!
//! How a policy file states prices is in `tld`; how EPP shows fees is in `epp`.

mod account;
mod add_grace;
mod advance;
mod amount;
pub mod ask;
mod book;
mod books;
mod closing;
mod entry;
mod invoice;
mod lacks;
mod month;
mod pay;
mod price;
mod promotion;
mod quote;
mod seller;
mod sums;
mod tab;
mod terms;
mod token;
mod vat_id;

pub use account::{Account, AccountKey, Party, Warned, account};
pub use add_grace::{NewNames, PaidBack};
pub(crate) use add_grace::{next as next_of_month, turn as turn_of_month};
pub use advance::{Advance, AdvanceKey};
pub use amount::{Currency, Decimal, Money};
pub(crate) use book::is_above_alone;
pub use book::{BOOKED_MAX, Book, BookAll};
pub use books::Books;
pub use closing::{
    BlockedInvoice, MonthClose, Rates, blocked_invoices, closings, draft_invoices, next_to_close,
    overdue_invoices,
};
pub use entry::{Booked, Entry, Kind, charge_of, entries, read};
pub use invoice::{BilledTo, Invoice, Item, Items, Number, Tax, by_number as invoice, newest as invoices};
pub use lacks::Lacks;
pub use month::{AccountMonth, MonthBooks, UnionSale, booked_since, month_books, rows_of};
pub use pay::{AccountSet, Pay};
pub use price::{Buyer, Column, Market, Part, Price, PriceRow, STANDARD, Whom};
pub use promotion::{Discount, EarlyAccess, OPEN, Phase, Promotion, SUNRISE, phase_at};
pub use quote::{Order, PricedBy, Quote, account_in};
pub(crate) use quote::{buyer, renewal_obstacle};
pub use seller::{Seller, SellerSet, VatAt};
pub use sums::InvoiceFinder;
pub use tab::{Bill, BillLine};
pub(crate) use tab::{Bought, Charged, Returned, Tab, check_payment, settle, settle_due};
pub(crate) use terms::gift;
pub use terms::{Bid, Offer, Purchase, Terms};
pub use token::{Token, TokenCreate, TokenHash, TokenRemove, TokenTerms, Use, has_tokens};
pub(crate) use token::{is_above_alone as is_token_above_alone, spend};

//! Billing: what services cost, the ledger in which every charge, refund and payment is posted, and invoices.
//!
//! Rules charge and refund through [`crate::engine::rule::RuleContext`]. The pending charges are posted once the rule has found no other
//! reason to refuse. [`Order::quote`] finds prices, both for commands and for checks. An [`LedgerEntry`] is one movement in
//! the ledger.
//!
//! How a policy file states prices is in `tld`; how EPP shows fees is in `epp`.

pub(crate) mod invoicing;
pub(crate) mod ledger;
mod money;
pub mod pricing;

pub use crate::billing::{
    invoicing::{
        advance::{AdvanceKey, AdvancePayment},
        invoice::{
            BilledTo, Invoice, InvoiceItem, InvoiceItems, InvoiceNumber, TaxTreatment, by_number as invoice,
            newest as invoices,
        },
        invoice_lines::InvoiceFinder,
        missing_data::MissingInvoiceData,
        month_end::{
            BlockedInvoice, ExchangeRates, MonthClose, blocked_invoices, draft_invoices, next_to_close,
            overdue_invoices, prepare_month_end,
        },
        month_report::{AccountMonth, IntraEuSale, MonthReport, month_report, posted_since, rows_of},
        seller::{Seller, SellerSet, VatAt},
    },
    ledger::{
        account::{AccountKey, AccountOwner, BalanceAlert, LedgerAccount, account},
        agp_limit::{AgpCounts, AgpRefund},
        entry::{LedgerEntry, LedgerEntryKind, PostedEntry, charge_of, entries, load_entry},
        manual_entry::{MANUAL_ENTRIES_MAX, ManualEntry, ManualEntryBatch},
        open_account::AccountSet,
        payment::RecordPayment,
        pending_charges::{FeeData, FeeLine},
        reconciliation::Reconciliation,
    },
    pricing::{
        allocation_token::{
            AllocationToken, TokenCreate, TokenHash, TokenRemove, TokenTerms, TokenUse, has_tokens,
        },
        price_list::{
            Buyer, Price, PricePart, PriceRow, PriceScope, PricedCommand, PricingContext, STANDARD,
        },
        promotion::{Discount, EarlyAccess, LaunchPhase, OPEN, Promotion, SUNRISE, phase_at},
        purchase_terms::{CommandWithTerms, FeeLimit, Purchase, PurchaseTerms},
        quote::{Order, PricedBy, Quote, account_in},
    },
};
pub(crate) use crate::billing::{
    ledger::{
        agp_limit::{next_task as next_agp_task, run_task as run_agp_task},
        manual_entry::exceeds_approval_threshold,
        pending_charges::{
            BillableItem, Charged, PendingCharges, RefundItem, check_payment, post_charges, post_task_charges,
        },
    },
    pricing::{
        allocation_token::{exceeds_approval_threshold as token_exceeds_approval_threshold, redeem_token},
        purchase_terms::waived_fees,
        quote::{buyer, renewal_obstacle},
    },
};
pub use money::{Currency, Decimal, Money};

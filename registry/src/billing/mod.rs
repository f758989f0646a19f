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
pub(crate) mod payments;
pub mod pricing;

pub use crate::billing::{
    invoicing::{
        advance_invoice::{AdvanceKey, AdvancePayment},
        corrected_invoice::{InvoiceCorrect, last_correction},
        entries_to_invoice_lines::InvoiceFinder,
        exchange_rate::ExchangeRate,
        invoice::{
            BilledTo, Invoice, InvoiceItem, InvoiceItems, InvoiceNumber, TaxTreatment, by_number as invoice,
            newest as invoices,
        },
        late_payments::{LatePayment, LatePayments},
        missing_invoice_data::MissingInvoiceData,
        monthly_accounting_report::{
            AccountMonth, IntraEuSale, MonthReport, month_report, posted_since, rows_of,
        },
        monthly_invoice_run::{
            BlockedInvoice, ExchangeRates, MonthClose, blocked_invoices, draft_invoices, months_to_invoice,
            next_to_close, overdue_invoices, prepare_month_end,
        },
        parties_of_payment::FormerSeller,
        seller_settings::{Seller, SellerSet, VatAt},
        tax_rows::{DocumentKind, TaxRow, tax_rows},
    },
    ledger::{
        account::{AccountKey, AccountOwner, BalanceAlert, LedgerAccount, account, accounts},
        add_grace_refund_limit::{AgpCounts, AgpRefund},
        charges_of_command::{FeeData, FeeLine},
        close_account::AccountClose,
        currency_change::{CurrencyChange, changes_by_closing, changes_by_opening},
        entry::{LedgerEntry, LedgerEntryKind, PostedEntry, charge_of, entries, find_entry, load_entry},
        manual_entry::{MANUAL_ENTRIES_MAX, ManualEntry, ManualEntryBatch},
        open_account::AccountSet,
        payment::RecordPayment,
        reconcile_with_journal::Reconciliation,
        shortfall::shortfalls,
    },
    payments::{
        accept_statement::BankAccept,
        bank_account::BankAccount,
        bank_csv_format::{BankCsvFormat, BankCsvFormats, bank_csv_formats, remembers_bank_encodings},
        bank_transaction::{
            BANK_REFERENCE_MAX, BANK_TRANSACTIONS_MAX, BY_HAND_WINDOW_MS, BankAssign, BankBooking,
            BankImport, BankKey, BankState, BankTransaction, Imbalance, NewBankTransaction, bank_transaction,
            bank_transactions, unassigned_count,
        },
        card_payment::CardPayment,
        open_invoices::{
            BillingTotals, InvoiceStatus, Receivable, open_amount, receivables, revenue_since, totals,
            unpaid_invoices,
        },
        payment_reference::{Payer, PaymentReference, match_payment},
        reminder::{InvoiceRemind, last_reminder},
        reversal::{PaymentReverse, is_reversed},
        transaction_payments::transaction_of,
    },
    pricing::{
        allocation_token::{
            AllocationToken, TokenCreate, TokenHash, TokenRemove, TokenTerms, TokenUse, has_tokens,
        },
        price_list::{
            Buyer, Price, PricePart, PriceRow, PriceScope, PricedCommand, PricingContext, STANDARD,
        },
        quote::{Order, PricedBy, Quote, account_in},
    },
};
pub(crate) use crate::billing::{
    ledger::{
        add_grace_refund_limit::{next_task as next_agp_task, run_task as run_agp_task},
        charges_of_command::{
            BillableItem, Charged, PendingCharges, RefundItem, check_payment, post_charges, post_task_charges,
        },
        manual_entry::exceeds_approval_threshold,
    },
    pricing::{
        allocation_token::{exceeds_approval_threshold as token_exceeds_approval_threshold, redeem_token},
        quote::{buyer, renewal_obstacle},
    },
};
pub use money::{Currency, Decimal, Money, format_rate};
pub(crate) use pricing::purchase_terms::waived_fees;
pub use pricing::{
    drop_fee::DropFee,
    early_access::EarlyAccess,
    launch_phase::{LaunchPhase, OPEN, SUNRISE, phase_at},
    promotion::{Discount, Promotion, PromotionStatus},
    purchase_terms::{CommandWithTerms, FeeLimit, Purchase, PurchaseTerms},
};

//! The enums about billing.

use crate::fixture::*;
use registry::{
    Command, RegistrarId,
    auth::approval::TitleValue,
    billing::{
        BalanceAlert, BankAssign, BankState, Discount, InvoiceCorrect, InvoiceNumber, LedgerEntryKind, Payer,
        Price, PriceScope, PricedBy, PricedCommand, Purchase, TaxTreatment, VatAt,
    },
    domain::{DomainRenew, DomainRestore, DomainTransfer, RestoreOp, TransferOp},
    engine::event::EventKey,
    reports::{AgpExempt, Counter, Figure, ReportsSend, StaffFiguresChange, StaffFiguresSet},
    tld::AdmittedRegistrars,
    types::authinfo::AuthProof,
    types::time::Month,
};

pinned! { columns PricedCommand { Create, Renew, Transfer, Restore } }

pinned! { times_of_tax VatAt { Invoice, Payment } }

pinned! { taxes TaxTreatment { Standard, ReverseCharge, Outside } }

pinned! { kinds_of_entries LedgerEntryKind {
    Create, Renew, AutoRenew, Transfer, Restore, EarlyAccess, AddGrace, Payment, Manual, Vat, RegistryLock,
    DropFee,
} }

pinned! { priced_by PricedBy {
    Nothing,
    List = PricedBy::List(0),
    Promotion = PricedBy::Promotion("".into()),
    Token,
    Waiver,
    Auction,
} }

pinned! { prices Price { Year = Price::Year(0), Periods = Price::Periods(Vec::new()), Standard, } }

pinned! { buyers PriceScope {
    Everybody,
    Group = PriceScope::Group("".into()),
    Registrar = PriceScope::Registrar("".into()),
} }

pinned! { discounts Discount { Percent = Discount::Percent(0), Price = Discount::Price(Vec::new()), } }

pinned! { warnings BalanceAlert { None, Low, Empty } }

pinned! { purchases Purchase {
    Create = Purchase::Create(Box::new(domain("a.example"))),
    Renew = Purchase::Renew(DomainRenew { name: String::new(), from: String::new(), period: None }),
    Transfer = Purchase::Transfer(DomainTransfer { name: String::new(), op: TransferOp::Cancel, period: None, proof: AuthProof::Missing }),
    Restore = Purchase::Restore(DomainRestore { name: String::new(), op: RestoreOp::Request, report: None, change: None, overrules_case: None }),
    Update = Purchase::Update(Box::default()),
} }

pinned! { admitted AdmittedRegistrars { All, These = AdmittedRegistrars::These(Vec::new()), } }

pinned! { figures Figure {
    Domains,
    NameServers,
    Adds = Figure::Adds(1),
    Renews = Figure::Renews(1),
    TransfersGained,
    TransfersGainingRejected,
    TransfersLost,
    TransfersLosingRejected,
    DisputesWon,
    DisputesLost,
    DisputesUndecided,
    DeletedInGrace,
    DeletedAfterGrace,
    Restored,
    RestoredWithoutReport,
    ExemptionRequests,
    ExemptionsGranted,
    ExemptedDomains,
    AttemptedAdds,
    Registrars,
    DeletedBeforeExpiry,
    GoneAtExpiry,
} }

pinned! { counters Counter {
    Whois, WebWhois, Rdap, DomainCheck, DomainCreate, DomainDelete, DomainInfo, DomainRenew, RestoreReport,
    RestoreRequest, DomainTransferApprove, DomainTransferCancel, DomainTransferQuery, DomainTransferReject,
    DomainTransferRequest, DomainUpdate, HostCheck, HostCreate, HostDelete, HostInfo, HostUpdate,
    ContactCheck, ContactCreate, ContactDelete, ContactInfo, ContactTransferApprove, ContactTransferCancel,
    ContactTransferQuery, ContactTransferReject, ContactTransferRequest, ContactUpdate,
} }

pinned! { bank_states BankState {
    Unassigned,
    PossibleDuplicate = BankState::PossibleDuplicate(None),
    Posted = BankState::Posted(Payer { registrar: RegistrarId(1), invoices: Vec::new() }),
    Ignored,
    Unbalanced = BankState::Unbalanced(crate::billing::payments::imbalance(1), None),
    Reversed,
} }

pinned! { staff_figures StaffFiguresChange {
    Dns = StaffFiguresChange::Dns { provider: String::new(), counts: None },
    Disputes = StaffFiguresChange::Disputes { registrar: String::new(), counts: Default::default() },
} }

pub fn bank_assign() -> Command {
    Command::BankAssign(BankAssign { transaction: 1, registrar: None, invoices: Vec::new() })
}

pub fn payment_reverse() -> Command {
    crate::billing::reversals::reverse("alpha", EventKey { row: (1, 0), n: 0 })
}

pub fn invoice_correct() -> Command {
    Command::InvoiceCorrect(Box::new(InvoiceCorrect {
        number: InvoiceNumber { is_credit: false, year: 2027, nth: 1 },
        previous: None,
        name: String::new(),
        address: crate::billing::scenarios::seller().address,
        vat_id: None,
    }))
}

pub fn figures_set() -> Command {
    let change = StaffFiguresChange::Dns { provider: "quay".into(), counts: None };
    Command::StaffFiguresSet(Box::new(StaffFiguresSet {
        tld: "test".into(),
        month: Month::default(),
        change,
    }))
}

pub fn agp_exempt() -> Command {
    let tld = "test".into();
    let registrar = "alpha".into();
    let month = Month::default();
    Command::AgpExempt(Box::new(AgpExempt {
        tld,
        registrar,
        month,
        requested: 1,
        granted: 0,
        charges: Vec::new(),
    }))
}

pub fn reports_send() -> Command {
    let tld = "test".into();
    let month = Month::default();
    Command::ReportsSend(Box::new(ReportsSend { tld, month, transactions: None, activity: None }))
}

pinned! { title_values TitleValue {
    Text = TitleValue::Text(String::new()),
    Registrar = TitleValue::Registrar(String::new()),
    Role = TitleValue::Role(String::new()),
    Amount = TitleValue::Amount(registry::billing::Money::parse("1.00 EUR").unwrap()),
    DomainCount = TitleValue::DomainCount(1),
    PriceClass = TitleValue::PriceClass(None),
} }

//! The enums about billing.

use crate::{compatibility, fixture::*};
use registry::{
    Command, RegistrarId,
    billing::{
        BalanceAlert, BankAssign, BankState, Discount, LedgerEntryKind, Payer, Price, PriceScope, PricedBy,
        PricedCommand, Purchase, TaxTreatment, VatAt,
    },
    domain::{DomainRenew, DomainRestore, DomainTransfer, RestoreOp, TransferOp},
    reports::{AgpExempt, Counter, Figure, ReportsSend, StaffFiguresChange, StaffFiguresSet},
    tld::AdmittedRegistrars,
    types::authinfo::AuthProof,
    types::time::Month,
};
use storage::codec::{encode, encode_record};

pinned! { columns PricedCommand {
    Create = PricedCommand::Create,
    Renew = PricedCommand::Renew,
    Transfer = PricedCommand::Transfer,
    Restore = PricedCommand::Restore,
} }

pinned! { times_of_tax VatAt { Invoice = VatAt::Invoice, Payment = VatAt::Payment, } }

pinned! { taxes TaxTreatment { Standard = TaxTreatment::Standard, ReverseCharge = TaxTreatment::ReverseCharge, Outside = TaxTreatment::Outside, } }

pinned! { kinds_of_entries LedgerEntryKind {
    Create = LedgerEntryKind::Create,
    Renew = LedgerEntryKind::Renew,
    AutoRenew = LedgerEntryKind::AutoRenew,
    Transfer = LedgerEntryKind::Transfer,
    Restore = LedgerEntryKind::Restore,
    EarlyAccess = LedgerEntryKind::EarlyAccess,
    AddGrace = LedgerEntryKind::AddGrace,
    Payment = LedgerEntryKind::Payment,
    Manual = LedgerEntryKind::Manual,
    Vat = LedgerEntryKind::Vat,
    RegistryLock = LedgerEntryKind::RegistryLock,
} }

pinned! { priced_by PricedBy {
    Nothing = PricedBy::Nothing,
    List = PricedBy::List(0),
    Promotion = PricedBy::Promotion("".into()),
    Token = PricedBy::Token,
    Waiver = PricedBy::Waiver,
    Auction = PricedBy::Auction,
} }

pinned! { prices Price { Year = Price::Year(0), Periods = Price::Periods(Vec::new()), Standard = Price::Standard, } }

pinned! { buyers PriceScope {
    Everybody = PriceScope::Everybody,
    Group = PriceScope::Group("".into()),
    Registrar = PriceScope::Registrar("".into()),
} }

pinned! { discounts Discount { Percent = Discount::Percent(0), Price = Discount::Price(Vec::new()), } }

pinned! { warnings BalanceAlert { None = BalanceAlert::None, Low = BalanceAlert::Low, Empty = BalanceAlert::Empty, } }

pinned! { purchases Purchase {
    Create = Purchase::Create(Box::new(domain("a.example"))),
    Renew = Purchase::Renew(DomainRenew { name: String::new(), from: String::new(), period: None }),
    Transfer = Purchase::Transfer(DomainTransfer { name: String::new(), op: TransferOp::Cancel, period: None, proof: AuthProof::Missing }),
    Restore = Purchase::Restore(DomainRestore { name: String::new(), op: RestoreOp::Request, report: None, change: None }),
    Update = Purchase::Update(Box::default()),
} }

pinned! { admitted AdmittedRegistrars { All = AdmittedRegistrars::All, These = AdmittedRegistrars::These(Vec::new()), } }

pinned! { figures Figure {
    Domains = Figure::Domains,
    NameServers = Figure::NameServers,
    Adds = Figure::Adds(1),
    Renews = Figure::Renews(1),
    TransfersGained = Figure::TransfersGained,
    TransfersGainingRejected = Figure::TransfersGainingRejected,
    TransfersLost = Figure::TransfersLost,
    TransfersLosingRejected = Figure::TransfersLosingRejected,
    DisputesWon = Figure::DisputesWon,
    DisputesLost = Figure::DisputesLost,
    DisputesUndecided = Figure::DisputesUndecided,
    DeletedInGrace = Figure::DeletedInGrace,
    DeletedAfterGrace = Figure::DeletedAfterGrace,
    Restored = Figure::Restored,
    RestoredWithoutReport = Figure::RestoredWithoutReport,
    ExemptionRequests = Figure::ExemptionRequests,
    ExemptionsGranted = Figure::ExemptionsGranted,
    ExemptedDomains = Figure::ExemptedDomains,
    AttemptedAdds = Figure::AttemptedAdds,
    Registrars = Figure::Registrars,
    DeletedBeforeExpiry = Figure::DeletedBeforeExpiry,
} }

pinned! { counters Counter {
    Whois = Counter::Whois,
    WebWhois = Counter::WebWhois,
    Rdap = Counter::Rdap,
    DomainCheck = Counter::DomainCheck,
    DomainCreate = Counter::DomainCreate,
    DomainDelete = Counter::DomainDelete,
    DomainInfo = Counter::DomainInfo,
    DomainRenew = Counter::DomainRenew,
    RestoreReport = Counter::RestoreReport,
    RestoreRequest = Counter::RestoreRequest,
    DomainTransferApprove = Counter::DomainTransferApprove,
    DomainTransferCancel = Counter::DomainTransferCancel,
    DomainTransferQuery = Counter::DomainTransferQuery,
    DomainTransferReject = Counter::DomainTransferReject,
    DomainTransferRequest = Counter::DomainTransferRequest,
    DomainUpdate = Counter::DomainUpdate,
    HostCheck = Counter::HostCheck,
    HostCreate = Counter::HostCreate,
    HostDelete = Counter::HostDelete,
    HostInfo = Counter::HostInfo,
    HostUpdate = Counter::HostUpdate,
    ContactCheck = Counter::ContactCheck,
    ContactCreate = Counter::ContactCreate,
    ContactDelete = Counter::ContactDelete,
    ContactInfo = Counter::ContactInfo,
    ContactTransferApprove = Counter::ContactTransferApprove,
    ContactTransferCancel = Counter::ContactTransferCancel,
    ContactTransferQuery = Counter::ContactTransferQuery,
    ContactTransferReject = Counter::ContactTransferReject,
    ContactTransferRequest = Counter::ContactTransferRequest,
    ContactUpdate = Counter::ContactUpdate,
} }

pinned! { bank_states BankState {
    Unassigned = BankState::Unassigned,
    PossibleDuplicate = BankState::PossibleDuplicate(None),
    Posted = BankState::Posted(Payer { registrar: RegistrarId(1), invoices: Vec::new() }),
    Ignored = BankState::Ignored,
    Unbalanced = BankState::Unbalanced(crate::payments::imbalance(1), None),
} }

pinned! { staff_figures StaffFiguresChange {
    Dns = StaffFiguresChange::Dns { provider: String::new(), counts: None },
    Disputes = StaffFiguresChange::Disputes { registrar: String::new(), counts: Default::default() },
} }

pub fn bank_assign() -> Command {
    Command::BankAssign(BankAssign { transaction: 1, registrar: None, invoices: Vec::new() })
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

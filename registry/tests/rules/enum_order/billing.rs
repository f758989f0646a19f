//! The enums about billing.

use crate::{compatibility, fixture::*};
use registry::{
    billing::{
        BalanceAlert, Discount, LedgerEntryKind, Price, PriceScope, PricedBy, PricedCommand, Purchase,
        TaxTreatment, VatAt,
    },
    domain::{DomainRenew, DomainRestore, DomainTransfer, RestoreOp, TransferOp},
    tld::AdmittedRegistrars,
    types::authinfo::AuthProof,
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
} }

pinned! { priced_by PricedBy {
    Nothing = PricedBy::Nothing,
    List = PricedBy::List(0),
    Promotion = PricedBy::Promotion("".into()),
    Token = PricedBy::Token,
    Waiver = PricedBy::Waiver,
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

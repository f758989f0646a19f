//! Invoices for the tests of both formats.

use registry::{
    Timestamp,
    billing::{
        BankAccount, BilledTo, Currency, Invoice, InvoiceItem, InvoiceItems, InvoiceNumber, LedgerEntryKind,
        STANDARD, Seller, TaxTreatment, VatAt,
    },
    registrar::PostalAddress,
    tld::Amounts,
    types::time::Month,
};

fn address(country: &str) -> PostalAddress {
    let street = vec!["1 Quay & Co".into()];
    PostalAddress { street, city: "City".into(), state: None, postal_code: None, country: country.into() }
}

pub fn invoice(tax: TaxTreatment, is_credit: bool) -> Invoice {
    let rate = if tax == TaxTreatment::Standard { 2100 } else { 0 };
    let item = |price, years| InvoiceItem {
        tld: "example".into(),
        kind: LedgerEntryKind::Create,
        class: "standard".into(),
        years,
        price,
        rate,
    };
    let back = if is_credit { 500 } else { -500 };
    let number = InvoiceNumber { is_credit, year: 2027, nth: 7 };

    Invoice {
        number,
        corrects: is_credit.then_some(InvoiceNumber { is_credit: false, ..number }),
        issued: Timestamp::parse("2027-04-02").unwrap(),
        month: Month::parse("2027-03").unwrap(),
        currency: Currency::parse("EUR").unwrap(),
        registrar: registry::RegistrarId(3),
        seller: Seller {
            name: "Registry".into(),
            address: address("NL"),
            vat_id: Some("NL001234567B01".into()),
            company_id: None,
            rates: Vec::new(),
            approval_threshold: Amounts::default(),
            invoice_day: 2,
            vat_at: VatAt::Invoice,
            payment_days: 14,
            bank_accounts: vec![BankAccount {
                currency: Currency::parse("EUR").unwrap(),
                number: "NL91ABNA0417164300".into(),
                bic: Some("ABNANL2A".into()),
                bank: None,
            }],
            currency: None,
        },
        buyer: BilledTo {
            handle: "alpha".into(),
            name: "Alpha <Ltd>".into(),
            address: address("DE"),
            vat_id: Some("DE123456789".into()),
        },
        tax,
        items: InvoiceItems::from([(item(999, 1), 3), (item(2150, 2), 1), (item(back, 1), 1)]),
        payable: 0,
        rate: None,
        is_sandbox: false,
        original_issued: None,
        tax_point: None,
        states_rate: false,
    }
}

/// The document of a corrected invoice.
pub fn corrected(original: Invoice) -> Invoice {
    Invoice {
        number: InvoiceNumber { nth: 31, ..original.number },
        corrects: Some(original.number),
        issued: Timestamp::parse("2027-05-20").unwrap(),
        original_issued: Some(original.issued),
        ..original
    }
}

/// Every kind of document that the registry issues.
pub fn all() -> Vec<(&'static str, Invoice)> {
    let [euro, dollar] = ["EUR", "USD"].map(|code| Currency::parse(code).unwrap());
    let standard = invoice(TaxTreatment::Standard, false);
    let paid = |class: &str, price| InvoiceItem {
        tld: String::new(),
        kind: LedgerEntryKind::Payment,
        class: class.into(),
        years: 0,
        price,
        rate: 2100,
    };

    let advance = Invoice { items: InvoiceItems::from([(paid(STANDARD, 10_000), 1)]), ..standard.clone() };
    let mut deducts = standard.clone();
    deducts.items.insert(paid("2027-000003", -3000), 1);
    let mut foreign = Invoice { currency: dollar, rate: Some(921_700), ..standard.clone() };
    foreign.seller.currency = Some(euro);
    let mut registered = invoice(TaxTreatment::Outside, false);
    registered.seller.company_id = Some("12345678".into());
    let mut begins = standard.clone();
    begins.seller.rates = vec![(Timestamp(0), 0), (Timestamp::parse("2027-03-15").unwrap(), 2100)];
    begins.items.insert(InvoiceItem { kind: LedgerEntryKind::Renew, rate: 0, ..paid(STANDARD, 950) }, 1);

    let late = Invoice { tax_point: Timestamp::parse("2027-03-30"), ..advance.clone() };
    let late_credit = Invoice {
        items: late.items.clone(),
        tax_point: late.tax_point,
        ..invoice(TaxTreatment::Standard, true)
    };
    let mut foreign_reverse = Invoice {
        currency: dollar,
        rate: foreign.rate,
        states_rate: true,
        ..invoice(TaxTreatment::ReverseCharge, false)
    };
    foreign_reverse.seller.currency = Some(euro);

    vec![
        ("late-advance", late),
        ("late-credit", late_credit),
        ("foreign-reverse", foreign_reverse),
        ("stated-rate", Invoice { states_rate: true, ..foreign.clone() }),
        ("tax-begins", begins),
        ("corrected", corrected(Invoice { payable: 1000, ..deducts.clone() })),
        ("corrected-advance", corrected(advance.clone())),
        ("corrected-reverse", corrected(invoice(TaxTreatment::ReverseCharge, false))),
        ("registered", registered),
        ("standard", standard.clone()),
        ("reverse", invoice(TaxTreatment::ReverseCharge, false)),
        ("outside", invoice(TaxTreatment::Outside, false)),
        ("credit-standard", invoice(TaxTreatment::Standard, true)),
        ("credit-reverse", invoice(TaxTreatment::ReverseCharge, true)),
        ("credit-outside", invoice(TaxTreatment::Outside, true)),
        ("payable-without-account", Invoice { payable: 1000, ..foreign.clone() }),
        ("sandbox", Invoice { payable: 1000, is_sandbox: true, ..standard.clone() }),
        ("payable", Invoice { payable: 1000, ..standard }),
        ("advance", advance),
        ("deducts", deducts),
        ("foreign", foreign),
    ]
}

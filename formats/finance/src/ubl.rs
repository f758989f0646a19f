//! Writes invoices and credit notes as EN 16931 in UBL 2.1.

use registry::{
    billing::{Invoice, InvoiceItem, LedgerEntryKind, Money, PaymentReference, STANDARD, TaxTreatment},
    registrar::PostalAddress,
    types::unsafe_chars::is_xml_char,
};
use std::fmt::Write;

const CUSTOMIZATION: &str = "urn:cen.eu:en16931:2017";
const SANDBOX_NOTE: &str = "Sandbox: This is a test document. Do not pay it or enter it in your books.";
const COMMON: &str = "xmlns:cac=\"urn:oasis:names:specification:ubl:schema:xsd:CommonAggregateComponents-2\" \
    xmlns:cbc=\"urn:oasis:names:specification:ubl:schema:xsd:CommonBasicComponents-2\"";

/// Escapes text for XML. Characters that XML can't contain become U+FFFD: old invoices may have them.
fn escape(text: &str) -> String {
    let text = text.replace(|c| !is_xml_char(c), "\u{fffd}");
    quick_xml::escape::escape(text).into_owned()
}

fn leaf(name: &str, text: &str) -> String {
    format!("<cbc:{name}>{}</cbc:{name}>", escape(text))
}

fn group(name: &str, content: &str) -> String {
    format!("<cac:{name}>{content}</cac:{name}>")
}

fn amount(name: &str, Money { units, currency }: Money) -> String {
    format!("<cbc:{name} currencyID=\"{currency}\">{}</cbc:{name}>", currency.format_amount(units))
}

fn optional(name: &str, text: Option<&String>) -> String {
    text.map(|text| leaf(name, text)).unwrap_or_default()
}

fn postal_address(address: &PostalAddress) -> String {
    let parts = [
        optional("StreetName", address.street.first()),
        optional("AdditionalStreetName", address.street.get(1)),
        leaf("CityName", &address.city),
        optional("PostalZone", address.postal_code.as_ref()),
        optional("CountrySubentity", address.state.as_ref()),
        address.street.get(2).map(|line| group("AddressLine", &leaf("Line", line))).unwrap_or_default(),
        group("Country", &leaf("IdentificationCode", &address.country)),
    ];
    group("PostalAddress", &parts.concat())
}

/// What a line is for.
fn item_name(item: &InvoiceItem) -> String {
    let is_standard = item.class == STANDARD;
    match item.kind {
        LedgerEntryKind::Payment if is_standard => return "payment in advance".into(),
        LedgerEntryKind::Payment => return format!("taxed already with invoice {}", item.class),
        _ => {}
    }
    let years = match item.years {
        0 => String::new(),
        1 => ", 1 year".into(),
        years => format!(", {years} years"),
    };
    let tld = if item.tld.is_empty() {
        String::new()
    } else {
        format!(" in .{}", registry::types::idn::both_forms(&item.tld))
    };
    let class = if is_standard { String::new() } else { format!(", class {}", item.class) };
    format!("{}{tld}{years}{class}", item.kind.description())
}

/// Writes one document. Amounts are positive in invoices and in credit notes.
struct Document<'i> {
    invoice: &'i Invoice,
}

/// An invoice or credit note as XML (EN 16931, UBL 2.1).
pub fn invoice_xml(invoice: &Invoice) -> String {
    Document { invoice }.text()
}

impl Document<'_> {
    fn amount(&self, name: &str, units: i64) -> String {
        amount(name, Money { units, currency: self.invoice.currency })
    }

    fn text(&self) -> String {
        let invoice = self.invoice;
        let is_credit = invoice.number.is_credit;
        let (root, code) =
            if is_credit { ("CreditNote", "CreditNoteTypeCode") } else { ("Invoice", "InvoiceTypeCode") };

        // These are the UNTDID 1001 codes for a credit note, and for a corrected, a prepayment and a commercial invoice.
        let kind = match (is_credit, invoice.is_advance()) {
            (true, _) => "381",
            _ if invoice.is_correction() => "384",
            (false, true) => "386",
            (false, false) => "380",
        };

        // The period's end date is inclusive, so it must lie within the month.
        let last = invoice.month.next().start().plus_ms(-1);
        let period =
            [leaf("StartDate", &invoice.month.start().date()), leaf("EndDate", &last.date())].concat();
        let earlier =
            invoice.corrects.map(|of| of.to_string()).into_iter().chain(invoice.deducts().map(str::to_owned));
        let refer = |number: String| {
            group("BillingReference", &group("InvoiceDocumentReference", &leaf("ID", &number)))
        };
        let own_currency =
            invoice.tax_in_seller_currency().map(|tax| leaf("TaxCurrencyCode", tax.currency.as_str()));

        let mut out = format!(
            "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n<{root} xmlns=\"urn:oasis:names:specification:ubl:schema:xsd:{root}-2\" \
             {COMMON}>"
        );

        let tax_point = invoice.tax_point.map(|day| leaf("TaxPointDate", &day.date())).unwrap_or_default();
        let exchange_rate = match invoice.exchange_rate() {
            Some(rate) if invoice.states_rate => leaf("Note", &format!("Exchange rate: {rate}")),
            _ => String::new(),
        };

        // The UBL schema fixes the order of these elements.
        let head = [
            leaf("CustomizationID", CUSTOMIZATION),
            leaf("ID", &invoice.number.to_string()),
            leaf("IssueDate", &invoice.issued.date()),
            // a credit note has no due date, and has its tax point earlier than an invoice
            if is_credit { tax_point.clone() } else { leaf("DueDate", &invoice.due().date()) },
            leaf(code, kind),
            if invoice.is_sandbox { leaf("Note", SANDBOX_NOTE) } else { String::new() },
            exchange_rate,
            if is_credit { String::new() } else { tax_point },
            leaf("DocumentCurrencyCode", invoice.currency.as_str()),
            own_currency.unwrap_or_default(),
            group("InvoicePeriod", &period),
            earlier.map(refer).collect(),
            group("AccountingSupplierParty", &group("Party", &self.seller())),
            group("AccountingCustomerParty", &group("Party", &self.buyer())),
            self.payment_means(),
            self.tax(),
            self.totals(),
        ];
        out.push_str(&head.concat());

        for (n, (item, count)) in (1..).zip(&invoice.items) {
            self.line(&mut out, n, item, i64::from(*count));
        }
        // Writing into a String can't fail.
        let _ = writeln!(out, "</{root}>");
        out
    }

    /// Where to pay what the balance did not cover. 58 is a SEPA credit transfer, 30 any other (UNTDID 4461).
    fn payment_means(&self) -> String {
        let Invoice { seller, currency, payable, .. } = self.invoice;
        let Some(account) =
            seller.bank_account(*currency).filter(|_| *payable > 0 && !self.invoice.is_sandbox)
        else {
            return String::new();
        };
        let code = if account.is_iban() && currency.as_str() == "EUR" { "58" } else { "30" };
        let bank = account.bic.as_ref().map(|bic| group("FinancialInstitutionBranch", &leaf("ID", bic)));
        let payee = [leaf("ID", &account.number), leaf("Name", &seller.name), bank.unwrap_or_default()];
        let means = [
            leaf("PaymentMeansCode", code),
            leaf("PaymentID", &PaymentReference::Invoice(self.invoice.original()).electronic()),
            group("PayeeFinancialAccount", &payee.concat()),
        ];
        group("PaymentMeans", &means.concat())
    }

    /// A seller needs an identifier (BR-CO-26). If the document has no number of it, its name serves as one.
    fn seller(&self) -> String {
        let seller = &self.invoice.seller;
        let vat_id = self.vat_id(seller.vat_id.as_deref());
        let company_id = optional("CompanyID", seller.company_id.as_ref());
        let identifier = match vat_id.is_empty() && company_id.is_empty() {
            true => group("PartyIdentification", &leaf("ID", &seller.name)),
            false => String::new(),
        };
        let entity = group("PartyLegalEntity", &(leaf("RegistrationName", &seller.name) + &company_id));
        [identifier, postal_address(&seller.address), vat_id, entity].concat()
    }

    fn buyer(&self) -> String {
        let buyer = &self.invoice.buyer;
        let entity = group("PartyLegalEntity", &leaf("RegistrationName", &buyer.name));
        [postal_address(&buyer.address), self.vat_id(buyer.vat_id.as_deref()), entity].concat()
    }

    /// If the sale is not taxable, neither party's VAT number is shown (BR-O-02).
    fn vat_id(&self, number: Option<&str>) -> String {
        let Some(number) = number.filter(|_| self.invoice.tax != TaxTreatment::Outside) else {
            return String::new();
        };
        group("PartyTaxScheme", &(leaf("CompanyID", number) + &group("TaxScheme", &leaf("ID", "VAT"))))
    }

    /// The tax category with its rate. If the sale is not taxable, there is no rate (BR-O-05).
    fn category(&self, element: &str, rate: u16, with_reason: bool) -> String {
        let percent = match self.invoice.tax {
            TaxTreatment::Outside => String::new(),
            TaxTreatment::Standard | TaxTreatment::ReverseCharge => {
                leaf("Percent", &format!("{}.{:02}", rate / 100, rate % 100))
            }
        };
        let reason = match self.invoice.tax {
            TaxTreatment::ReverseCharge if with_reason => {
                leaf("TaxExemptionReasonCode", "VATEX-EU-AE") + &leaf("TaxExemptionReason", "Reverse charge")
            }
            TaxTreatment::Outside if with_reason => {
                leaf("TaxExemptionReasonCode", "VATEX-EU-O")
                    + &leaf("TaxExemptionReason", "Not subject to VAT")
            }
            _ => String::new(),
        };
        let scheme = group("TaxScheme", &leaf("ID", "VAT"));
        group(element, &[leaf("ID", self.invoice.category(rate)), percent, reason, scheme].concat())
    }

    fn tax(&self) -> String {
        let total = |(rate, net, tax): (u16, i64, i64)| {
            let amounts = self.amount("TaxableAmount", net) + &self.amount("TaxAmount", tax);
            group("TaxSubtotal", &(amounts + &self.category("TaxCategory", rate, true)))
        };
        let totals: String = self.invoice.totals().into_iter().map(total).collect();
        let in_tax_currency =
            self.invoice.tax_in_seller_currency().map(|tax| group("TaxTotal", &amount("TaxAmount", tax)));
        group("TaxTotal", &(self.amount("TaxAmount", self.invoice.tax_amount()) + &totals))
            + &in_tax_currency.unwrap_or_default()
    }

    /// The totals. Most was already paid from the registrar's balance.
    fn totals(&self) -> String {
        let net = self.invoice.net();
        let total = net + self.invoice.tax_amount();
        let amounts = [
            self.amount("LineExtensionAmount", net),
            self.amount("TaxExclusiveAmount", net),
            self.amount("TaxInclusiveAmount", total),
            self.amount("PrepaidAmount", total - self.invoice.payable),
            self.amount("PayableAmount", self.invoice.payable),
        ];
        group("LegalMonetaryTotal", &amounts.concat())
    }

    /// A price is never negative (BR-27), so a refund on an invoice has a negative quantity.
    fn line(&self, out: &mut String, n: u32, item: &InvoiceItem, count: i64) {
        let is_credit = self.invoice.number.is_credit;
        let (line, quantity) = if is_credit {
            ("CreditNoteLine", "CreditedQuantity")
        } else {
            ("InvoiceLine", "InvoicedQuantity")
        };
        let number = count * item.price.signum();
        let content = [
            leaf("ID", &n.to_string()),
            format!("<cbc:{quantity} unitCode=\"C62\">{number}</cbc:{quantity}>"),
            self.amount("LineExtensionAmount", item.price * count),
            group(
                "Item",
                &(leaf("Name", &item_name(item)) + &self.category("ClassifiedTaxCategory", item.rate, false)),
            ),
            group("Price", &self.amount("PriceAmount", item.price.abs())),
        ];
        out.push_str(&group(line, &content.concat()));
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::test_invoices::{all, corrected, invoice};
    use registry::billing::Currency;
    use roxmltree::Document as Tree;
    use std::{fs, path::Path, process::Command};

    #[test]
    fn replaces_characters_that_xml_forbids() {
        let mut invoice = invoice(TaxTreatment::Standard, false);
        invoice.seller.company_id = Some("12\u{ffff}34".into());
        invoice.buyer.name = "a\u{fffe}\u{1}b".into();
        let text = invoice_xml(&invoice);
        let tree = Tree::parse(&text).unwrap();
        for expected in ["12\u{fffd}34", "a\u{fffd}\u{fffd}b"] {
            assert!(tree.descendants().any(|node| node.text() == Some(expected)), "{text}");
        }
    }

    #[test]
    fn an_internationalized_tld_is_named_in_both_forms() {
        let mut invoice = invoice(TaxTreatment::Standard, false);
        let item = invoice.items.keys().next().unwrap().clone();
        invoice.items.insert(InvoiceItem { tld: "xn--qxam".into(), price: 0, ..item }, 1);
        assert!(invoice_xml(&invoice).contains(" in .ελ (xn--qxam), 1 year<"));
    }

    #[test]
    fn what_is_payable_has_payment_means() {
        let paid = invoice(TaxTreatment::Standard, false);
        assert!(!invoice_xml(&paid).contains("PaymentMeans"));
        let test = Invoice { payable: 1000, is_sandbox: true, ..paid.clone() };
        assert!(!invoice_xml(&test).contains("PaymentMeans"));
        let text = invoice_xml(&Invoice { payable: 1000, ..paid });
        for expected in ["Code>58<", "PaymentID>RF", ">NL91ABNA0417164300<", ">ABNANL2A<"] {
            assert!(text.contains(expected), "{expected}: {text}");
        }
    }

    #[test]
    fn a_corrected_invoice_names_its_original_and_keeps_its_terms() {
        let text =
            invoice_xml(&corrected(Invoice { payable: 1000, ..invoice(TaxTreatment::Standard, false) }));
        for expected in [
            "TypeCode>384<",
            "Reference><cbc:ID>2027-000007<",
            "IssueDate>2027-05-20<",
            "DueDate>2027-04-16<",
            "PaymentID>RF242027000007<",
        ] {
            assert!(text.contains(expected), "{expected}: {text}");
        }
    }

    #[test]
    fn only_newer_invoices_state_their_exchange_rate() {
        for (name, invoice) in all().into_iter().filter(|(_, invoice)| invoice.rate.is_some()) {
            let is_stated = invoice_xml(&invoice).contains("1 USD = 0.9217 EUR");
            assert_eq!(is_stated, ["stated-rate", "foreign-reverse"].contains(&name), "{name}");
        }
    }

    /// Checks the EN 16931 rules about sums and tax categories, by name.
    #[test]
    fn documents_satisfy_the_business_rules() {
        for (tax, is_credit) in [
            (TaxTreatment::Standard, false),
            (TaxTreatment::ReverseCharge, false),
            (TaxTreatment::Outside, false),
            (TaxTreatment::Standard, true),
        ] {
            let text = invoice_xml(&invoice(tax, is_credit));
            let tree = Tree::parse(&text).unwrap();
            let all = |name: &str| -> Vec<i64> {
                let found = tree.descendants().filter(|node| node.tag_name().name() == name);
                let units = |text: &str| Currency::parse("EUR").unwrap().parse_amount(text).unwrap();
                found.map(|node| units(node.text().unwrap())).collect()
            };
            let count = |name: &str| tree.descendants().filter(|node| node.tag_name().name() == name).count();
            let one = |name: &str| all(name)[0];
            let lines = all("LineExtensionAmount");
            // the sum of the lines comes first
            assert_eq!(lines[0], lines[1..].iter().sum::<i64>(), "BR-CO-10");
            assert_eq!(one("TaxExclusiveAmount"), lines[0], "BR-CO-13");
            assert_eq!(one("TaxAmount"), all("TaxAmount")[1..].iter().sum::<i64>(), "BR-CO-14");
            assert_eq!(one("TaxInclusiveAmount"), lines[0] + one("TaxAmount"), "BR-CO-15");
            assert_eq!(one("PayableAmount"), one("TaxInclusiveAmount") - one("PrepaidAmount"), "BR-CO-16");
            assert!(all("PriceAmount").iter().all(|price| *price >= 0), "BR-27");
            assert_eq!(
                count("CompanyID"),
                if tax == TaxTreatment::Outside { 0 } else { 2 },
                "BR-AE-02, BR-O-02"
            );
            assert_eq!(count("Percent") == 0, tax == TaxTreatment::Outside, "BR-O-05");
            assert_eq!(
                count("TaxExemptionReasonCode") == 0,
                tax == TaxTreatment::Standard,
                "BR-S-10, BR-AE-10, BR-O-10"
            );
            assert_eq!(count("InvoiceDocumentReference"), usize::from(is_credit), "BR-55");
            assert_eq!(
                tree.root_element().tag_name().name(),
                if is_credit { "CreditNote" } else { "Invoice" }
            );
        }
    }

    /// Runs the schemas of UBL 2.1 and the rules of EN 16931 as their authors publish them.
    #[test]
    #[ignore = "needs outside programs: run tests/install, then tests/run --all"]
    fn documents_pass_the_official_validators() {
        let tests = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../tests");
        let python = tests.join(".venv/bin/python");
        if !Command::new(&python)
            .args(["-c", "import facturx, saxonche"])
            .output()
            .is_ok_and(|o| o.status.success())
        {
            return test_support::not_installed("factur-x");
        }
        let directory = std::env::temp_dir().join(format!("namingo-invoices-{}", std::process::id()));
        fs::create_dir_all(&directory).unwrap();
        let files = all().into_iter().map(|(name, invoice)| {
            let file = directory.join(format!("{name}.xml"));
            fs::write(&file, invoice_xml(&invoice)).unwrap();
            file
        });
        let validated = Command::new(python)
            .arg(tests.join("scripts/validate_invoices.py"))
            .args(files.collect::<Vec<_>>())
            .output();
        let validated = validated.unwrap();
        fs::remove_dir_all(&directory).unwrap();
        let output = String::from_utf8_lossy(&validated.stdout);
        assert!(validated.status.success(), "{output}{}", String::from_utf8_lossy(&validated.stderr));
    }
}

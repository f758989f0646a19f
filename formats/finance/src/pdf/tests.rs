//! Reads the PDF with programs that we didn't write: poppler, qpdf and zbar.

use super::*;
use crate::test_invoices::{all, invoice};
use std::{path::Path, process::Command};

fn run(dir: &Path, line: &str) -> String {
    let mut words = line.split(' ');
    let output = Command::new(words.next().unwrap()).args(words).current_dir(dir).output().unwrap();
    assert!(output.status.success(), "{line}: {output:?}");
    String::from_utf8(output.stdout).unwrap()
}

/// The checked PDF as `a.pdf`, and its text with single spaces. `None`: a program is missing.
fn read(invoice: &Invoice) -> Option<(tempfile::TempDir, String)> {
    if ["pdftotext", "qpdf", "zbarimg"]
        .iter()
        .any(|name| Command::new(name).arg("--version").output().is_err())
    {
        test_support::not_installed("pdftotext, qpdf or zbarimg");
        return None;
    }
    let dir = tempfile::tempdir().unwrap();
    std::fs::write(dir.path().join("a.pdf"), invoice_pdf(invoice).unwrap()).unwrap();
    run(dir.path(), "qpdf --check a.pdf");
    let text = run(dir.path(), "pdftotext -layout a.pdf -").split_whitespace().collect::<Vec<_>>().join(" ");
    Some((dir, text))
}

#[test]
#[ignore = "needs outside programs: run tests/install, then tests/run --all"]
fn an_invoice_says_how_to_pay_in_words_and_in_its_code() {
    let mut invoice = Invoice { payable: 1000, ..invoice(TaxTreatment::Standard, false) };
    invoice.buyer.name = "Ελληνικά Ονόματα, Українські домени, Łódź".into();
    invoice.buyer.address.country = "GR".into();
    let item = invoice.items.keys().next().unwrap().clone();
    invoice.items.insert(InvoiceItem { tld: "xn--qxam".into(), price: 0, ..item }, 1);
    let Some((dir, text)) = read(&invoice) else { return };
    for expected in [
        "Invoice 2027-000007",
        "Ελληνικά Ονόματα, Українські домени,",
        "Łódź",
        "Registration .ελ (xn--qxam), 1 year",
        "Registration .example, 1 year 3 9.99 21 % 29.97",
        "VAT 21 % on 46.47 9.76 EUR",
        "Total 56.23 EUR",
        "Please pay 10.00 EUR by 2027-04-16",
        "IBAN NL91 ABNA 0417 1643 00",
        "Payment reference RF24 2027 0000 07",
    ] {
        assert!(text.contains(expected), "{expected}: {text}");
    }
    let fonts = run(dir.path(), "pdffonts a.pdf");
    assert_eq!(fonts.matches("yes yes yes").count(), 2, "embedded, subset, with Unicode: {fonts}");
    run(dir.path(), "pdftoppm -r 110 -gray -singlefile a.pdf page");
    let payload = run(dir.path(), "zbarimg --quiet --raw page.pgm");
    assert_eq!(
        payload,
        "BCD\n002\n1\nSCT\nABNANL2A\nRegistry\nNL91ABNA0417164300\nEUR10.00\n\nRF242027000007\n"
    );
    assert_eq!(invoice_pdf(&invoice).unwrap(), std::fs::read(dir.path().join("a.pdf")).unwrap());
}

#[test]
#[ignore = "needs outside programs: run tests/install, then tests/run --all"]
fn every_kind_of_document_has_its_total_and_asks_only_for_what_is_payable() {
    for (name, invoice) in all() {
        let Some((_, text)) = read(&invoice) else { return };
        let total = Money { units: invoice.net() + invoice.tax_amount(), currency: invoice.currency };
        assert!(
            text.contains(&format!("Gesamtbetrag {}", total.to_string().replace('.', ","))),
            "{name}: {text}"
        );
        assert_eq!(text.contains("RF24"), invoice.payable > 0 && !invoice.is_sandbox, "{name}: {text}");
        assert_eq!(
            text.contains("ersetzt die Rechnung 2027-000007 vom 02.04.2027"),
            invoice.is_correction(),
            "{name}: {text}"
        );
        assert_eq!(text.contains("Zahlungsdatum 30.03.2027"), invoice.tax_point.is_some(), "{name}: {text}");
        assert_eq!(text.contains("Wechselkurs 1 USD = 0,9217 EUR"), invoice.states_rate, "{name}: {text}");
        assert_eq!(text.starts_with("Sandbox: "), invoice.is_sandbox, "{name}: {text}");
        assert_eq!(
            text.contains("Steuerschuldnerschaft"),
            invoice.tax == TaxTreatment::ReverseCharge,
            "{name}"
        );
    }
}

#[test]
#[ignore = "needs outside programs: run tests/install, then tests/run --all"]
fn long_invoices_continue_on_further_pages() {
    let mut invoice = Invoice { payable: 1000, ..invoice(TaxTreatment::Standard, false) };
    invoice.buyer.name = "W".repeat(250) + "\u{1}株式";
    let item = invoice.items.keys().next().unwrap().clone();
    invoice.items.extend((0..80).map(|n| (InvoiceItem { class: format!("c{n}x"), ..item.clone() }, 1)));
    let Some((_, text)) = read(&invoice) else { return };
    assert!((0..80).all(|n| text.contains(&format!("c{n}x"))), "{text}");
    assert_eq!(text.matches('W').count(), 250, "{text}");
    assert!(text.contains("Seite 3 von") && text.contains("IBAN"), "{text}");
}

#[test]
fn only_euro_to_an_iban_has_a_code() {
    let Invoice { mut seller, currency, number, .. } = invoice(TaxTreatment::Standard, false);
    let reference = PaymentReference::Invoice(number);
    assert!(epc_payload(&seller, currency, None, reference).unwrap().contains("0417164300\n\n\nRF24"));
    assert_eq!(epc_payload(&seller, currency, Some(100_000_000_000), reference), None);
    seller.bank_accounts[0].number = "0417164300".into();
    assert_eq!(epc_payload(&seller, currency, Some(1), reference), None);
}

#[test]
fn all_languages_have_the_same_texts() {
    assert_eq!(CATALOG.inconsistencies(), [""; 0]);
}

#[test]
#[ignore = "needs outside programs: run tests/install, then tests/run --all"]
fn a_fallback_font_shows_other_scripts_joined_and_in_their_direction() {
    let mut invoice = invoice(TaxTreatment::Standard, false);
    invoice.buyer.name = "شركة نطاق".into();
    invoice.buyer.address.city = "株".into();
    assert_eq!(missing_characters(&invoice).unwrap().chars().count(), 9);

    let Some((dir, _)) = read(&invoice) else { return };
    assert!(matches!(fallback_fonts::read(&dir.path().join("a.pdf")), Err(FontError::Unusable(_))));
    let path = Path::new("/usr/share/fonts/truetype/dejavu/DejaVuSans.ttf");
    if !path.exists() {
        test_support::not_installed("fonts-dejavu-core");
        return;
    }

    let fallbacks = [fallback_fonts::read(path).unwrap()];
    let (canvas, metadata) = lay_out(&invoice, &fallbacks).unwrap();
    assert_eq!(String::from_iter(&canvas.missing), "株");
    std::fs::write(dir.path().join("b.pdf"), canvas.finish(metadata).unwrap()).unwrap();
    let text = run(dir.path(), "pdftotext b.pdf -");
    assert!(text.contains("شركة نطاق"), "{text}");

    // One letter has three forms: at the start of a word, inside it, and at its end.
    let line = fonts::shape("ببب", &fallbacks[0], &[]);
    let forms = line.runs[0].glyphs.iter().map(|glyph| glyph.glyph_id.to_u32());
    assert_eq!(std::collections::BTreeSet::from_iter(forms).len(), 3);
}

#[test]
fn the_built_in_font_has_all_of_our_own_texts_and_numbers() {
    for (name, mut invoice) in all() {
        for country in ["DE", "FR", "NL", "IE"] {
            invoice.buyer.address.country = country.into();
            assert_eq!(missing_characters(&invoice).unwrap(), "", "{name} {country}");
        }
    }
}

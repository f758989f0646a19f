//! A corrected invoice changes the recipient's details, and no amount.

use crate::{
    auth::{
        four_eyes_approval::{approve, with_staff},
        users::{grant, request_as_ada, staff},
    },
    billing::{
        month_end_invoices::{adjust, buy, end_month, euro, month, on_credit, reconciled},
        payments::{import, statuses, with_two_invoices},
        scenarios::seller,
    },
    engine::determinism::assert_consistent,
    fixture::*,
};
use registry::{
    Command, Refusal, Reply,
    billing::{self, BilledTo, Invoice, InvoiceCorrect, InvoiceNumber, Seller, VatAt},
    registrar::{PostalAddress, RegistrarSetBilling},
};
use storage::View;

pub fn correct(view: &View, invoice: &Invoice, edit: impl FnOnce(&mut InvoiceCorrect)) -> Command {
    let BilledTo { name, address, vat_id, .. } = invoice.recipient(view).unwrap();
    let previous = billing::last_correction(view, invoice.number).unwrap();
    let mut command = InvoiceCorrect { number: invoice.number, previous, name, address, vat_id };
    edit(&mut command);
    Command::InvoiceCorrect(Box::new(command))
}

/// The operator's commands up to a corrected advance invoice. No time must pass between them.
pub fn shortest_history() -> [Command; 5] {
    let money = euro("121.00");
    let number = InvoiceNumber { is_credit: false, year: 2026, nth: 1 };
    let correct =
        InvoiceCorrect { number, previous: None, name: "A".into(), address: seller().address, vat_id: None };
    [
        set_seller(Seller { vat_at: VatAt::Payment, ..seller() }),
        edit_registrar("alpha", |it| it.address = Some(Some(seller().address))),
        set_account("alpha", money.currency, None),
        record_payment("alpha", money, "in advance"),
        Command::InvoiceCorrect(Box::new(correct)),
    ]
}

fn issue(fixture: &Fixture, invoice: &Invoice, edit: impl FnOnce(&mut InvoiceCorrect)) -> Invoice {
    let reply = fixture.operate(correct(&fixture.view(), invoice, edit));
    let Reply::Invoiced { numbers } = reply else { panic!("{reply:?}") };
    assert_consistent(&fixture.view());
    billing::invoice(&fixture.view(), numbers[0]).unwrap().unwrap()
}

pub fn refusals() -> Vec<crate::refusals::Case> {
    let (fixture, [january, _]) = with_two_invoices();
    let correction = issue(&fixture, &january, |it| it.name = "Alpha B.V.".into());
    let refused = |invoice: &Invoice, edit: fn(&mut InvoiceCorrect)| {
        fixture.refused(&operator(), correct(&fixture.view(), invoice, edit))
    };
    assert_eq!(refused(&january, |it| it.name = "a\u{ffff}".into()).reason(), "value_invalid");
    assert_eq!(refused(&january, |it| it.address.street.clear()).reason(), "money_invalid");

    let taxed_otherwise = || Refusal::TaxTreatmentChanged { number: january.number.to_string() };
    vec![
        (refused(&january, |_| {}), Refusal::NothingToDo),
        (
            refused(&correction, |it| it.name = "A".into()),
            Refusal::NotCorrectable { number: correction.number.to_string() },
        ),
        (refused(&january, |it| it.address.country = "DE".into()), taxed_otherwise()),
        (refused(&january, |it| it.address.country = "US".into()), taxed_otherwise()),
        (
            refused(&january, |it| it.vat_id = Some("DE123456789".into())),
            Refusal::VatIdInvalid { country: "NL".into() },
        ),
    ]
}

#[test]
fn a_corrected_invoice_repeats_the_amounts_and_counts_nowhere() {
    let (fixture, invoices) = with_two_invoices();
    let february = &invoices[1];
    fixture.advance(3 * DAY);
    let books = || {
        let view = fixture.view();
        let totals = billing::totals(&view, &billing::receivables(&view).unwrap(), month("2026-02")).unwrap();
        (totals, reconciled(&fixture, "2026-02").accounts, reconciled(&fixture, "2026-03").accounts)
    };
    let before = books();

    let first = issue(&fixture, february, |it| it.vat_id = Some("NL009876543B01".into()));
    let second = issue(&fixture, february, |it| it.name = "Alpha B.V.".into());
    assert_eq!(books(), before);

    let view = fixture.view();
    assert_eq!(billing::invoice(&view, february.number).unwrap().as_ref(), Some(february));
    let replacements = [february, &first, &second].map(|it| it.replaced_by(&view).unwrap());
    assert_eq!(replacements, [Some(second.number), Some(second.number), None]);
    let document = second.into_document(&view).unwrap();
    assert_eq!((&document.items, document.payable, document.due()), (&february.items, 1452, february.due()));

    // A payment that names the corrected invoice pays its original, not the oldest invoice.
    import(&fixture, &[("B1", "14.52", "2026-000004")]);
    assert_eq!(statuses(&fixture, &invoices), ["overdue 14.52", "paid 0.00"]);
}

#[test]
fn the_sales_list_and_later_credit_notes_have_the_corrected_vat_number() {
    let fixture = on_credit(Fixture::new(), seller());
    let address = PostalAddress { country: "DE".into(), ..seller().address };
    fixture.operate(edit_registrar("alpha", |it| it.address = Some(Some(address))));
    let vat_id = Some(Some("DE111111111".into()));
    fixture.operate(Command::RegistrarSetBilling(RegistrarSetBilling {
        handle: "alpha".into(),
        vat_id,
        group: None,
    }));
    let charge = buy(&fixture, "a.example");
    let january = end_month(&fixture).remove(0);

    let without_number = correct(&fixture.view(), &january, |it| it.vat_id = None);
    assert_eq!(fixture.refused(&operator(), without_number).reason(), "tax_treatment_changed");
    let correction = issue(&fixture, &january, |it| it.vat_id = Some("DE222222222".into()));
    let sales = reconciled(&fixture, "2026-01").intra_eu_sales;
    assert_eq!(
        Vec::from_iter(sales.iter().map(|it| (it.vat_id.as_str(), it.net.units))),
        [("DE222222222", 1200)]
    );

    adjust(&fixture, "2.00", Some(charge.key)).unwrap();
    let note = end_month(&fixture).remove(0);
    assert_eq!((note.corrects, &note.buyer), (Some(january.number), &correction.buyer));
    let of_note = correct(&fixture.view(), &note, |it| it.name = "A".into());
    assert_eq!(fixture.refused(&operator(), of_note).reason(), "not_correctable");
}

#[test]
fn an_approval_does_not_undo_a_later_correction() {
    let (fixture, [january, _]) = with_two_invoices();
    let fixture = with_staff(fixture);
    let number = request_as_ada(&fixture, correct(&fixture.view(), &january, |it| it.name = "A".into()));
    approve(&fixture, correct(&fixture.view(), &january, |it| it.address.city = "Delft".into()));
    assert_eq!(fixture.refused(&staff("bob"), grant(number)).reason(), "approval_invalid");
}

#[test]
fn a_returned_payment_credits_each_advance_to_its_own_recipient() {
    let fixture = on_credit(Fixture::new(), Seller { vat_at: VatAt::Payment, ..seller() });
    let [first, second] = ["B1", "B2"].map(|reference| {
        fixture.operate(record_payment("alpha", euro("121.00"), reference));
        let view = fixture.view();
        billing::invoices(&view, false, None).next().unwrap().unwrap()
    });
    let corrected = BilledTo { name: "Alpha Holding".into(), ..second.buyer.clone() };
    fixture.operate(correct(&fixture.view(), &second, |it| it.name.clone_from(&corrected.name)));

    fixture.operate(record_payment("alpha", euro("-242.00"), "returned"));
    let view = fixture.view();
    let notes = billing::invoices(&view, true, None).map(Result::unwrap);
    assert_eq!(
        Vec::from_iter(notes.map(|note| (note.corrects, note.buyer))),
        [(Some(first.number), first.buyer), (Some(second.number), corrected)]
    );
}

//! An auction's surplus counts towards the approval threshold, which is 50.00 EUR here. A name costs 12.00 EUR.

use super::*;
use crate::{
    auth::{
        four_eyes_approval::{approve, assert_waits, with_staff},
        users::{grant, request_as_ada, set_approval, staff},
    },
    billing::scenarios::seller,
    reports::monthly,
};
use registry::{
    launch::ApplicationStatus::{Allocated, PendingAllocation, Rejected},
    tld::ReservationType,
};

/// The applications of alpha and of beta for `a`, `b` and `c`, after the end of their phase.
fn contested() -> (Fixture, [[u64; 2]; 3]) {
    let fixture = with_staff(launched(&landrush(), ""));
    fixture.operate(set_seller(seller()));
    let ids = ["a", "b", "c"].map(|label| [ALPHA, BETA].map(|by| apply_for(&fixture, &by, label)));
    go_to(&fixture, 10);
    (fixture, ids)
}

#[test]
fn the_surplus_of_a_day_adds_up_under_the_setting() {
    let (fixture, [a, b, c]) = contested();
    fixture.operate(set_approval(Some(false), None));
    fixture.done(&staff("ada"), allocate("a.example", a[0], "9000.00 EUR"));
    fixture.operate(set_approval(Some(true), None));

    fixture.done(&staff("ada"), allocate("b.example", b[0], "62.00 EUR"));
    assert_waits(&fixture, allocate("c.example", c[0], "12.01 EUR"));
    fixture.done(&staff("ada"), allocate("c.example", c[0], "12.00 EUR"));
}

#[test]
fn an_auction_without_a_surplus_needs_no_approval() {
    let (fixture, [a, ..]) = contested();
    fixture.operate(set_approval(Some(true), None));
    fixture.done(&staff("ada"), auction(&[("a.example", a[1], "")]));
    go_to(&fixture, 10);
    assert_eq!(a.map(|id| status(&fixture, id)), [Rejected, Allocated]);
}

#[test]
fn one_approval_allocates_all_winners() {
    let (fixture, [a, b, c]) = contested();
    fixture.operate(set_approval(Some(true), None));
    let twice = auction(&[("a.example", a[0], ""), ("a.example", a[1], "")]);
    assert_eq!(fixture.refused(&staff("ada"), twice).reason(), "exists");
    let too_low = auction(&[("a.example", a[0], ""), ("b.example", b[0], "11.00 EUR")]);
    assert_eq!(fixture.refused(&staff("ada"), too_low).reason(), "auction_price");

    // A name that was blocked meanwhile goes back to staff.
    fixture.operate(reserve_label("c", ReservationType::Blocked));
    let winners =
        [("a.example", a[0], "40.00 EUR"), ("b.example", b[1], "40.00 EUR"), ("c.example", c[0], "")];
    approve(&fixture, auction(&winners));
    go_to(&fixture, 10);

    assert_eq!(
        [a, b, c].map(|ids| ids.map(|id| status(&fixture, id))),
        [[Allocated, Rejected], [Rejected, Allocated], [PendingAllocation, PendingAllocation]]
    );
    assert_eq!([funds(&fixture, &ALPHA), funds(&fixture, &BETA)], [(6000, 1200); 2]);

    monthly::count(&fixture);
    let cells = monthly::cells(&fixture, "2026-01");
    assert_eq!(cells.iter().filter(|cell| cell.ends_with(" net-adds-1-yr 1")).count(), 2, "{cells:?}");
}

#[test]
fn an_approval_ends_if_its_application_is_changed() {
    let (fixture, [a, ..]) = contested();
    let commands = [allocate("a.example", a[0], ""), auction(&[("a.example", a[0], "")])];
    let numbers = commands.map(|command| request_as_ada(&fixture, command));
    let update = DomainUpdate { authinfo: Some(strong()), ..DomainUpdate::default() };
    fixture.done(&ALPHA, change("a.example", a[0], update));
    for number in numbers {
        assert_eq!(fixture.refused(&staff("bob"), grant(number)).reason(), "approval_invalid");
    }
}

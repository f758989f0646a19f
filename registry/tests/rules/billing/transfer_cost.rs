//! Tests what a policy says that a transfer costs.

use registry::tld::{Policy, TransferCost};

#[test]
fn the_flat_fee_applies_only_to_a_transfer_without_years() {
    let without_fee = Policy { transfer_flat_fee: false, ..Policy::default() };
    assert_eq!(without_fee.transfer_cost(0), TransferCost::Free);
    assert_eq!(without_fee.transfer_cost(1), TransferCost::AddedYears);

    let with_fee = Policy { transfer_flat_fee: true, ..Policy::default() };
    assert_eq!(with_fee.transfer_cost(0), TransferCost::FlatFee);
    assert_eq!(with_fee.transfer_cost(1), TransferCost::AddedYears);
}

#[test]
fn requested_years_are_charged_even_if_the_default_transfer_is_free() {
    let policy = Policy { transfer_years: 0, transfer_years_max: 2, ..Policy::default() };
    assert_eq!(policy.transfer_cost(policy.transfer_years), TransferCost::Free);
    assert_eq!(policy.transfer_cost(2), TransferCost::AddedYears);
    assert!(policy.charges_transfers());
}

#[test]
fn where_no_transfer_adds_years_only_the_flat_fee_is_charged() {
    let free = Policy { transfer_years: 0, transfer_years_max: 0, ..Policy::default() };
    assert!(!free.charges_transfers());
    assert!(Policy { transfer_flat_fee: true, ..free }.charges_transfers());
}

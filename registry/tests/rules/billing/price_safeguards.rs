//! Tests that price changes are announced in time, and leave nothing behind that can't be paid.

use crate::{
    auth::users::{add, grant, request, staff},
    billing::charges::{PRICES, open, sell, token},
    domain::operator_actions::operator_with_reason,
    fixture::*,
    refusals::domain_lifecycle::transfer,
};
use registry::{
    Actor, Command, Refusal, RegistrarId, Reply, Timestamp,
    auth::{Role, approval::newest},
    billing::{
        Discount, ManualEntry, ManualEntryBatch, Money, PurchaseTerms, Seller, TokenCreate, TokenHash,
        TokenTerms, account, pricing::fee_check as fees,
    },
    domain::{DomainCreate, TransferOp},
    engine::tables::TOKEN,
    poll::queue,
    registrar::RegistrarMoveAll,
    tld::Amounts,
    types::authinfo::AuthProof,
};
use storage::Read;

pub fn texts(fixture: &Fixture, registrar: &Actor) -> Vec<String> {
    let all = queue::oldest(&fixture.view(), registrar.registrar().unwrap(), 100).unwrap();
    all.into_iter().map(|(_, message)| message.to_string()).collect()
}

/// The usual prices with another row.
pub fn with(row: &str) -> String {
    PRICES.replace("price = [", &format!("price = [\n  {row},"))
}

#[test]
fn each_registrar_is_notified_of_its_price_changes() {
    let fixture = Fixture::new();
    fixture.operate(sell(&fixture, PRICES));
    for (registrar, currency) in [("alpha", "EUR"), ("beta", "EUR"), ("gamma", "USD")] {
        open(&fixture, registrar, currency);
    }
    let dearer = with(r#"{ currency = "EUR", from = 2026-09-01T00:00:00Z, renew = "10.20" }"#);
    fixture.done(&operator_with_reason("costs rise"), sell(&fixture, &dearer));
    let message_text = "prices in example change: create, 2 years: 22.20 EUR in place of 21.50 EUR from 2026-09-01 on; renew: 10.20 \
                EUR in place of 9.50 EUR from 2026-09-01 on; reason: costs rise";
    assert_eq!([texts(&fixture, &ALPHA), texts(&fixture, &BETA)], [[message_text], [message_text]]);
    assert_eq!(texts(&fixture, &GAMMA), [""; 0]);
    // only beta hears of its own price, and nobody of what stays
    let own = dearer
        .replace("price = [", "price = [\n  { currency = \"EUR\", registrar = \"beta\", renew = \"9.00\" },");
    fixture.operate(sell(&fixture, &own));
    assert_eq!(texts(&fixture, &ALPHA).len(), 1);
    assert!(
        texts(&fixture, &BETA)[1].contains("renew: 9.00 EUR in place of 9.50 EUR"),
        "{:?}",
        texts(&fixture, &BETA)
    );
}

#[test]
fn a_rise_with_little_notice_needs_a_reason_and_is_refused_under_contract() {
    let fixture = Fixture::new();
    let soon = with(r#"{ currency = "EUR", from = 2026-01-05T00:00:00Z, renew = "10.20" }"#);
    for icann in [false, true] {
        let own = |text: &str| format!("icann = {icann}\n{text}");
        fixture.operate(sell(&fixture, &own(PRICES)));
        let refused = fixture.refused(&operator(), sell(&fixture, &own(&soon)));
        assert!(matches!(refused, Refusal::PriceNotice { .. }), "{refused:?}");
        let sooner = sell(&fixture, &own(&soon));
        if icann {
            assert!(matches!(
                fixture.refused(&operator_with_reason("court"), sooner),
                Refusal::PriceNotice { .. }
            ));
        } else {
            fixture.done(&operator_with_reason("court"), sooner);
        }
    }
}

#[test]
fn a_name_moves_only_to_a_registrar_that_can_renew_it() {
    let fixture = Fixture::new();
    fixture.operate(sell(&fixture, PRICES));
    open(&fixture, "alpha", "EUR");
    open(&fixture, "beta", "USD");
    fixture.operate(set_premium_class("ruby", "gold"));
    let waiver = PurchaseTerms { waives_fee: true, ..PurchaseTerms::default() };
    let ruby = DomainCreate { sponsor: Some("alpha".into()), ..domain("ruby.example") };
    fixture.operate(create(ruby).with_terms(waiver));
    let to_beta = || move_domain("ruby.example", "beta");
    let currency = Money::parse("1.00 USD").unwrap().currency;
    let not_sold = Refusal::NotForSale { class: "gold".into(), years: 1, currency };
    assert_eq!(fixture.refused(&operator_with_reason("sold"), to_beta()), not_sold);
    let all = RegistrarMoveAll { from: "alpha".into(), to: "beta".into() };
    let early = refusal_of(all.check_prices(&fixture.view()));
    // The journal stores this text, so it must never change.
    let reason = "can't renew ruby.example: there is no price in USD for this: class gold, years 1. Add the price, \
                  or move this domain elsewhere first";
    assert_eq!(early, Refusal::RegistrarInvalid { field: "beta".into(), reason: reason.into() });
    fixture.done(&operator_with_reason("sold"), move_all("alpha", "beta"));
    assert_eq!(fixture.refused(&operator_with_reason("sold"), move_all("alpha", "beta")), early);
    open(&fixture, "beta", "EUR");
    fixture.done(&operator_with_reason("sold"), to_beta());
}

#[test]
fn no_order_of_currencies_leaves_a_name_without_a_price() {
    let fixture = Fixture::new();
    fixture.operate(sell(&fixture, PRICES));
    ["EUR", "USD"].iter().for_each(|currency| open(&fixture, "alpha", currency));
    fixture.operate(set_premium_class("ruby", "gold"));
    let waiver = PurchaseTerms { waives_fee: true, ..PurchaseTerms::default() };
    let ruby = DomainCreate { sponsor: Some("alpha".into()), ..domain("ruby.example") };
    fixture.operate(create(ruby).with_terms(waiver));
    let turned = PRICES.replace("[\"EUR\", \"USD\"]", "[\"USD\", \"EUR\"]");
    let mut set = sell(&fixture, &turned);
    if let Command::PolicySet(set) = &mut set {
        set.checked_at = Some(0);
    }
    let refusal = fixture.refused(&operator(), set);
    assert!(refusal.to_string().contains("ruby.example"), "{refusal}");
    // the same happens if a registrar opens an account in another currency
    let fixture = Fixture::new();
    fixture.operate(sell(&fixture, &turned));
    open(&fixture, "alpha", "EUR");
    let currency = Money::parse("1.00 USD").unwrap().currency;
    let refusal = fixture.refused(&operator(), set_account("alpha", currency, None));
    assert!(refusal.to_string().contains("the class gold has no price in it"), "{refusal}");
}

#[test]
fn an_account_that_nobody_opened_gives_way_to_another() {
    let fixture = Fixture::new();
    fixture.operate(sell(&fixture, PRICES));
    let waiver = PurchaseTerms { waives_fee: true, ..PurchaseTerms::default() };
    let free = DomainCreate { sponsor: Some("alpha".into()), ..domain("a.example") };
    fixture.operate(create(free).with_terms(waiver));
    open(&fixture, "alpha", "USD");
    fixture.done(&ALPHA, create(domain("b.example")));
    let balance = |code: &str| {
        let currency = Money::parse(&format!("1.00 {code}")).unwrap().currency;
        account(&fixture.view(), RegistrarId(3), currency).unwrap().unwrap().balance
    };
    assert_eq!((balance("EUR"), balance("USD")), (0, 8700));
}

#[test]
fn a_rejected_transfer_gives_its_token_back() {
    let fixture = Fixture::new();
    fixture.operate(sell(&fixture, PRICES));
    ["alpha", "beta"].iter().for_each(|registrar| open(&fixture, registrar, "EUR"));
    fixture.done(&ALPHA, create(DomainCreate { authinfo: strong(), ..domain("a.example") }));
    let discount = Some(Discount::Percent(10));
    fixture.operate(token(TokenTerms { discount, is_for_transfer: true, ..TokenTerms::default() }));
    let left = || fixture.view().get(&TOKEN, &TokenHash::new("open").0).unwrap().unwrap().uses_left;
    let terms = PurchaseTerms { token: Some(TokenHash::new("open")), ..PurchaseTerms::default() };
    for (op, by, after) in [(TransferOp::Reject, &ALPHA, 1), (TransferOp::Approve, &ALPHA, 0)] {
        fixture.done(&BETA, request_transfer("a.example").with_terms(terms.clone()));
        assert_eq!(left(), 0);
        fixture.done(by, transfer("a.example", op, AuthProof::Missing, None));
        assert_eq!(left(), after, "after {op:?}");
    }
}

#[test]
fn the_name_of_a_promotion_is_used_once() {
    let fixture = Fixture::new();
    let promotion = |percent: u8, limit: u8| {
        format!(
            "{PRICES}promotion = [{{ name = \"spring\", from = 2026-01-01T00:00:00Z, until = 2027-01-01T00:00:00Z, \
             percent = {percent}, limit = {limit} }}]"
        )
    };
    fixture.operate(sell(&fixture, &promotion(10, 1)));
    open(&fixture, "alpha", "EUR");
    fixture.done(&ALPHA, create(domain("a.example")));
    fixture.operate(sell(&fixture, PRICES));
    let refusal = fixture.refused(&operator(), sell(&fixture, &promotion(20, 9)));
    assert!(refusal.to_string().contains("there was another promotion spring"), "{refusal}");
    // the same one can come back, and goes on counting
    fixture.operate(sell(&fixture, &promotion(10, 1)));
    fixture.done(&ALPHA, create(domain("b.example")));
    let euro = Money::parse("1.00 EUR").unwrap().currency;
    assert_eq!(
        account(&fixture.view(), RegistrarId(3), euro).unwrap().unwrap().balance,
        10_000 - 1080 - 1200
    );
}

/// A TLD with prices, and two users who may change them.
fn staffed() -> Fixture {
    let fixture = Fixture::new();
    fixture.operate(sell(&fixture, PRICES));
    open(&fixture, "alpha", "EUR");
    ["ada", "bob"].iter().for_each(|name| drop(fixture.operate(add(name, Role::Administrator))));
    fixture
}

#[test]
fn large_credits_and_waivers_need_approval() {
    let fixture = staffed();
    let euro = Money::parse("1.00 EUR").unwrap().currency;
    let gives = |discount| token(TokenTerms { discount: Some(discount), ..TokenTerms::default() });
    for much in [Discount::Percent(51), Discount::Price(vec![(euro, 599)])] {
        assert_eq!(fixture.refused(&staff("ada"), gives(much)), Refusal::ApprovalRequired);
    }
    fixture.done(&staff("ada"), request(gives(Discount::Percent(100))));
    fixture.done(&staff("bob"), grant(newest(&fixture.view(), None, 1).unwrap()[0].0));
    assert_eq!(fixture.view().range(&TOKEN, ..).count(), 1);
    let little = TokenCreate {
        hash: TokenHash::new("little"),
        tld: "example".into(),
        terms: TokenTerms { discount: Some(Discount::Price(vec![(euro, 600)])), ..TokenTerms::default() },
        registrars: Vec::new(),
        uses: 1,
    };
    fixture.done(&staff("ada"), Command::TokenCreate(Box::new(little)));

    // many small entries are one large one, and a fee waiver is no way around
    fixture.operate(set_premium_class("ruby", "gold"));
    fixture.operate(set_seller(crate::billing::scenarios::seller()));
    let entry = |units| ManualEntry {
        registrar: "alpha".into(),
        money: Money { units, currency: euro },
        corrects: None,
        invoice: None,
    };
    let rebates =
        |count: usize| Command::ManualEntryBatch(ManualEntryBatch { entries: vec![entry(1000); count] });
    assert_eq!(fixture.refused(&staff("ada"), rebates(6)), Refusal::ApprovalRequired);
    fixture.done(&staff("ada"), rebates(5));
    let free = |name: &str| {
        let terms = PurchaseTerms { waives_fee: true, ..PurchaseTerms::default() };
        create(DomainCreate { sponsor: Some("alpha".into()), ..domain(name) }).with_terms(terms)
    };
    assert_eq!(fixture.refused(&staff("ada"), free("ruby.example")), Refusal::ApprovalRequired);
    assert_eq!(fixture.refused(&staff("ada"), free("cheap.example")), Refusal::ApprovalRequired);
    assert_eq!(account(&fixture.view(), RegistrarId(3), euro).unwrap().unwrap().balance, 15_000);
}

#[test]
fn bulk_transfer_needs_approval() {
    let fixture = staffed();
    fixture.done(&ALPHA, create(domain("a.example")));
    let all = || move_all("alpha", "beta");
    assert_eq!(fixture.refused(&staff("ada"), all()), Refusal::ApprovalRequired);
    fixture.done(&staff("ada"), request(all()));
    // the approval holds whatever happens to the names meanwhile
    fixture.done(&ALPHA, create(domain("b.example")));
    open(&fixture, "beta", "EUR");
    fixture.done(&staff("bob"), grant(newest(&fixture.view(), None, 1).unwrap()[0].0));
    let moved = Reply::RegistrarMoved { domains: 2, contacts: 0, hosts: 0, more: true };
    assert_eq!(fixture.done(&staff("ada"), all()), moved);
    // another direction is another decision
    assert_eq!(fixture.refused(&staff("ada"), move_all("alpha", "gamma")), Refusal::ApprovalRequired);
}

#[test]
fn price_comparison_is_bounded() {
    let fixture = Fixture::new();
    fixture.operate(sell(&fixture, PRICES));
    let row = |n: i64| {
        let from = Timestamp(START.0 + n * 60_000).to_string().replace(".000", "");
        format!("{{ currency = \"EUR\", from = {from}, renew = \"{}.00\" }}", 1 + n % 9)
    };
    let rows: Vec<_> = (1..1900).map(row).collect();
    let refusal = fixture.refused(&operator(), sell(&fixture, &with(&rows.join(",\n"))));
    assert!(refusal.to_string().contains("must change less at a time"), "{refusal}");
}

/// Sets how much one user may post without approval.
fn set_approval_threshold(amounts: &[&str]) -> Command {
    let amounts = amounts.iter().map(|text| Money::parse(text).unwrap());
    let alone = Amounts(amounts.map(|money| (money.currency, money.units)).collect());
    set_seller(Seller { approval_threshold: alone, ..crate::billing::scenarios::seller() })
}

#[test]
fn raising_the_approval_threshold_needs_approval() {
    let fixture = staffed();
    assert_eq!(
        fixture.refused(&staff("ada"), set_approval_threshold(&["50.00 EUR"])),
        Refusal::ApprovalRequired
    );
    fixture.done(&staff("ada"), request(set_approval_threshold(&["50.00 EUR"])));
    fixture.done(&staff("bob"), grant(1));
    for higher in [set_approval_threshold(&["50.01 EUR"]), set_approval_threshold(&["50.00 EUR", "1.00 USD"])]
    {
        assert_eq!(fixture.refused(&staff("ada"), higher), Refusal::ApprovalRequired);
    }
    fixture.done(&staff("ada"), set_approval_threshold(&["50.00 EUR"]));
    fixture.done(&staff("ada"), set_approval_threshold(&["20.00 EUR"]));
}

#[test]
fn a_token_is_compared_with_the_prices_of_its_labels() {
    let fixture = staffed();
    fixture.operate(set_premium_class("ruby", "gold"));
    let ruby_for = |text: &str| {
        let Money { units, currency } = Money::parse(text).unwrap();
        let discount = Some(Discount::Price(vec![(currency, units)]));
        token(TokenTerms { labels: vec!["shop".into(), "ruby".into()], discount, ..TokenTerms::default() })
    };
    assert_eq!(fixture.refused(&staff("ada"), ruby_for("12.00 EUR")), Refusal::ApprovalRequired);
    fixture.done(&staff("ada"), ruby_for("250.00 EUR"));
}

#[test]
fn before_the_upgrade_a_fee_waiver_is_worth_the_full_price() {
    let early = r#"early_access = { from = 2026-01-01T00:00:00Z, hours = 24, USD = ["40.00"] }"#;
    let only_dollars = PRICES.replace(r#""EUR", class"#, r#""USD", class"#);
    for (prices, name) in [(format!("{PRICES}{early}"), "a.example"), (only_dollars, "ruby.example")] {
        let fixture = Fixture::at_level(2);
        fixture.operate(sell(&fixture, &prices));
        open(&fixture, "alpha", "USD");
        let [ada, bob] = ["ada", "bob"].map(|name| add(name, Role::Administrator));
        for command in
            [set_premium_class("ruby", "gold"), set_approval_threshold(&["50.00 EUR", "50.00 USD"]), ada, bob]
        {
            fixture.operate(command);
        }
        let terms = PurchaseTerms { waives_fee: true, ..PurchaseTerms::default() };
        let free = create(DomainCreate { sponsor: Some("alpha".into()), ..domain(name) }).with_terms(terms);
        assert_eq!(fixture.refused(&staff("ada"), free.clone()), Refusal::ApprovalRequired);
        fixture.done(&staff("ada"), request(free));
        fixture.done(&staff("bob"), grant(1));
    }
}

#[test]
fn no_phase_and_no_other_row_hides_a_rise() {
    let landrush = |from: &str| {
        format!(
            r#"phases = [{{ phase = "landrush", from = {from}T00:00:00Z, until = 2027-01-01T00:00:00Z }}]"#
        )
    };
    let soon = landrush("2026-01-02");
    let late = landrush("2026-12-01");
    let dear = with(r#"{ currency = "EUR", phase = "landrush", renew = "99.00" }"#);
    let cover =
        r#"{ currency = "EUR", from = 2025-12-01T00:00:00Z, until = 2026-01-02T00:00:00Z, renew = "9.50" }"#;
    let hidden = r#"{ currency = "EUR", from = 2025-11-01T00:00:00Z, renew = "99.00" }"#;
    let twin = hidden.replace("99.00", "9.50");
    for (old, new) in [
        (format!("{PRICES}{soon}"), format!("{dear}{soon}")),
        (format!("{dear}{late}"), format!("{dear}{soon}")),
        (with(cover), with(&format!("{cover}, {hidden}"))),
        (with(&format!("{hidden}, {twin}")), with(&format!("{twin}, {hidden}"))),
    ] {
        let fixture = Fixture::new();
        fixture.operate(sell(&fixture, &old));
        let refusal = fixture.refused(&operator(), sell(&fixture, &new));
        assert!(matches!(refusal, Refusal::PriceNotice { .. }), "{new}: {refusal}");
    }
    let fixture = staffed();
    fixture.operate(sell(&fixture, &format!("{dear}{late}")));
    assert!(texts(&fixture, &ALPHA)[0].contains("renew: 99.00 EUR in place of 9.50 EUR from 2026-12-01"));
}

#[test]
fn a_check_has_the_fees_of_the_opening_day_and_uses_a_token_for_its_command_only() {
    let fixture = Fixture::new();
    let launch = r#"phases = [{ phase = "sunrise", from = 2026-01-01T00:00:00Z, until = 2026-02-01T00:00:00Z }]
        early_access = { from = 2026-02-01T00:00:00Z, hours = 24, EUR = ["500.00"] }"#;
    fixture.operate(sell(&fixture, &format!("{PRICES}{launch}")));
    open(&fixture, "alpha", "EUR");
    fixture.operate(token(TokenTerms { discount: Some(Discount::Percent(50)), ..TokenTerms::default() }));
    let asker =
        fees::FeeClient { registrar: RegistrarId(3), currency: None, token: Some(TokenHash::new("open")) };
    let queries = [fees::FeeCommand::Create, fees::FeeCommand::Transfer].map(|command| fees::FeeQuery {
        command,
        period: None,
        phase: Some("open".into()),
    });
    let prices = fees::check_fees(&fixture.view(), &asker, "a.example", &queries).unwrap();
    let lines = prices.fees.iter().flat_map(|answer| &answer.lines);
    assert_eq!(lines.map(|line| line.units).collect::<Vec<_>>(), [600, 50_000, 950]);
}

#[test]
fn fee_waiver_never_waits_without_a_permitted_approver() {
    let fixture = Fixture::new();
    fixture.operate(sell(&fixture, PRICES));
    open(&fixture, "alpha", "EUR");
    for command in [add("ada", Role::Administrator), add("fay", Role::Finance)] {
        fixture.operate(command);
    }
    let name = DomainCreate { sponsor: Some("alpha".into()), ..domain("a.example") };
    fixture.done(
        &staff("ada"),
        create(name).with_terms(PurchaseTerms { waives_fee: true, ..PurchaseTerms::default() }),
    );
}

#[test]
fn an_approval_does_not_undo_a_later_change_of_the_seller() {
    let fixture = staffed();
    fixture.operate(set_approval_threshold(&[]));
    fixture.done(&staff("ada"), request(set_approval_threshold(&["50.00 EUR"])));
    let seller = Seller {
        rates: vec![(START, 2200)],
        approval_threshold: Amounts::default(),
        ..crate::billing::scenarios::seller()
    };
    fixture.done(&staff("bob"), set_seller(seller));
    assert!(fixture.refused(&staff("bob"), grant(1)).to_string().contains("has changed since"));
}

fn priced_token(price: &str) -> TokenTerms {
    let Money { units, currency } = Money::parse(price).unwrap();
    TokenTerms { discount: Some(Discount::Price(vec![(currency, units)])), ..TokenTerms::default() }
}

#[test]
fn a_token_is_compared_with_the_prices_of_its_whole_life() {
    let fixture = staffed();
    let later = r#"{ currency = "EUR", from = 2026-06-01T00:00:00Z, create = "900.00" }"#;
    fixture.operate(sell(&fixture, &with(later)));
    assert_eq!(fixture.refused(&staff("ada"), token(priced_token("6.00 EUR"))), Refusal::ApprovalRequired);
    let until = Timestamp::parse("2026-06-01");
    fixture.done(&staff("ada"), token(TokenTerms { until, ..priced_token("6.00 EUR") }));
    // a price that was replaced doesn't count
    let fixture = staffed();
    fixture.operate(sell(
        &fixture,
        &with(r#"{ currency = "EUR", from = 2026-01-01T00:00:00Z, create = "4.00" }"#),
    ));
    fixture.done(&staff("ada"), token(priced_token("3.90 EUR")));
}

#[test]
fn no_token_is_made_that_nobody_could_use() {
    let fixture = staffed();
    let usual = || priced_token("9.00 EUR");
    for (terms, words) in [
        (TokenTerms { labels: vec!["bank.example".into()], ..usual() }, "is not a label"),
        (TokenTerms { classes: vec!["gld".into()], ..usual() }, "gld has no price"),
        (TokenTerms { from: Some(START), until: Some(START), ..usual() }, "end before it begins"),
        (priced_token("9.00 CHF"), "no prices in CHF"),
    ] {
        let refusal = fixture.refused(&operator(), token(terms));
        assert!(refusal.to_string().contains(words), "{refusal}");
    }
}

#[test]
fn a_token_never_costs_its_user_anything() {
    let buy = create(domain("a.example"))
        .with_terms(PurchaseTerms { token: Some(TokenHash::new("open")), ..PurchaseTerms::default() });
    let fixture = staffed();
    fixture.operate(token(priced_token("5.00 USD")));
    assert_eq!(fixture.refused(&ALPHA, buy.clone()), Refusal::TokenWrong);
    let fixture = staffed();
    fixture.operate(token(priced_token("50.00 EUR")));
    assert_eq!(fixture.done(&ALPHA, buy).split_fees().1.unwrap().lines[0].units, 1200);
}

#[test]
fn a_check_has_the_prices_of_a_phase_named_open_while_it_lasts() {
    let fixture = Fixture::new();
    let phase = r#"phases = [{ phase = "open", from = 2026-01-01T00:00:00Z, until = 2026-01-02T00:00:00Z }]"#;
    fixture.operate(sell(
        &fixture,
        &(with(r#"{ currency = "EUR", phase = "open", create = "80.00" }"#) + phase),
    ));
    open(&fixture, "alpha", "EUR");
    let asker = fees::FeeClient { registrar: RegistrarId(3), currency: None, token: None };
    let queries = [None, Some("open".into())].map(|phase| fees::FeeQuery {
        command: fees::FeeCommand::Create,
        period: None,
        phase,
    });
    for expected in [8000, 1200] {
        let answers = fees::check_fees(&fixture.view(), &asker, "a.example", &queries).unwrap().fees;
        assert_eq!(answers.iter().map(|answer| answer.lines[0].units).collect::<Vec<_>>(), [expected; 2]);
        fixture.advance(DAY);
        fixture.heartbeat();
    }
}

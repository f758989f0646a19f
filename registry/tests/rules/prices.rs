//! Tests that price changes are announced in time, and leave nothing behind that can't be paid.

use crate::{
    kit::*,
    operation::because,
    people::{add, grant, request, staff},
    purchases::{PRICES, open, sell, token},
    refusals::life::{ask, right},
};
use registry::{
    Actor, Refusal, Reply, Timestamp, Verb,
    approval::newest,
    authinfo::AuthProof,
    domain::{DomainCreate, DomainMove, TransferOp},
    money::{
        AccountSet, Book, BookAll, Discount, Money, Seller, SellerSet, Terms, TokenCreate, TokenHash,
        TokenTerms, account, ask as fees,
    },
    person::Role,
    poll,
    registrar::RegistrarMoveAll,
    tables::TOKEN,
    tld::{Amounts, NameClass},
};
use storage::Read;

pub fn texts(kit: &Kit, registrar: &Actor) -> Vec<String> {
    let all = poll::oldest(&kit.view(), registrar.registrar().unwrap(), 100).unwrap();
    all.into_iter().map(|(_, message)| message.to_string()).collect()
}

/// The usual prices with another row.
pub fn with(row: &str) -> String {
    PRICES.replace("price = [", &format!("price = [\n  {row},"))
}

pub fn class(label: &str, class: &str) -> Verb {
    Verb::NameClass(NameClass { tld: "example".into(), label: label.into(), class: Some(class.into()) })
}

#[test]
fn each_registrar_hears_which_of_its_prices_change() {
    let kit = Kit::new();
    kit.done(&operator(), sell(&kit, PRICES));
    for (registrar, currency) in [("alpha", "EUR"), ("beta", "EUR"), ("gamma", "USD")] {
        open(&kit, registrar, currency);
    }
    let dearer = with(r#"{ currency = "EUR", from = 2026-09-01T00:00:00Z, renew = "10.20" }"#);
    kit.done(&because("costs rise"), sell(&kit, &dearer));
    let said = "prices in example change: create, 2 years: 22.20 EUR in place of 21.50 EUR from 2026-09-01 on; renew: 10.20 \
                EUR in place of 9.50 EUR from 2026-09-01 on; reason: costs rise";
    assert_eq!([texts(&kit, &ALPHA), texts(&kit, &BETA)], [[said], [said]]);
    assert_eq!(texts(&kit, &GAMMA), [""; 0]);
    // only beta hears of its own price, and nobody of what stays
    let own = dearer
        .replace("price = [", "price = [\n  { currency = \"EUR\", registrar = \"beta\", renew = \"9.00\" },");
    kit.done(&operator(), sell(&kit, &own));
    assert_eq!(texts(&kit, &ALPHA).len(), 1);
    assert!(
        texts(&kit, &BETA)[1].contains("renew: 9.00 EUR in place of 9.50 EUR"),
        "{:?}",
        texts(&kit, &BETA)
    );
}

#[test]
fn a_rise_with_little_notice_needs_a_reason_and_is_refused_under_contract() {
    let kit = Kit::new();
    let soon = with(r#"{ currency = "EUR", from = 2026-01-05T00:00:00Z, renew = "10.20" }"#);
    for icann in [false, true] {
        let own = |text: &str| format!("icann = {icann}\n{text}");
        kit.done(&operator(), sell(&kit, &own(PRICES)));
        let refused = kit.refused(&operator(), sell(&kit, &own(&soon)));
        assert!(matches!(refused, Refusal::PriceNotice { .. }), "{refused:?}");
        let sooner = sell(&kit, &own(&soon));
        if icann {
            assert!(matches!(kit.refused(&because("court"), sooner), Refusal::PriceNotice { .. }));
        } else {
            kit.done(&because("court"), sooner);
        }
    }
}

#[test]
fn a_name_moves_only_to_a_registrar_that_can_renew_it() {
    let kit = Kit::new();
    kit.done(&operator(), sell(&kit, PRICES));
    open(&kit, "alpha", "EUR");
    open(&kit, "beta", "USD");
    kit.done(&operator(), class("ruby", "gold"));
    let gift = Terms { is_gift: true, ..Terms::default() };
    let ruby = DomainCreate { sponsor: Some("alpha".into()), ..domain("ruby.example") };
    kit.done(&operator(), create(ruby).with_terms(gift));
    let to_beta = || Verb::DomainMove(DomainMove { name: "ruby.example".into(), to: "beta".into() });
    let currency = Money::parse("1.00 USD").unwrap().currency;
    let not_sold = Refusal::NotForSale { class: "gold".into(), years: 1, currency };
    assert_eq!(kit.refused(&because("sold"), to_beta()), not_sold);
    let all = RegistrarMoveAll { from: "alpha".into(), to: "beta".into() };
    let early = refusal_of(all.check_prices(&kit.view()));
    assert!(early.to_string().contains(&format!("can't renew ruby.example: {not_sold}")), "{early}");
    kit.done(&because("sold"), move_all("alpha", "beta"));
    assert_eq!(kit.refused(&because("sold"), move_all("alpha", "beta")), early);
    open(&kit, "beta", "EUR");
    kit.done(&because("sold"), to_beta());
}

#[test]
fn no_order_of_currencies_leaves_a_name_without_a_price() {
    let kit = Kit::new();
    kit.done(&operator(), sell(&kit, PRICES));
    ["EUR", "USD"].iter().for_each(|currency| open(&kit, "alpha", currency));
    kit.done(&operator(), class("ruby", "gold"));
    let gift = Terms { is_gift: true, ..Terms::default() };
    let ruby = DomainCreate { sponsor: Some("alpha".into()), ..domain("ruby.example") };
    kit.done(&operator(), create(ruby).with_terms(gift));
    let turned = PRICES.replace("[\"EUR\", \"USD\"]", "[\"USD\", \"EUR\"]");
    let mut set = sell(&kit, &turned);
    if let Verb::PolicySet(set) = &mut set {
        set.complete = Some(0);
    }
    let refusal = kit.refused(&operator(), set);
    assert!(refusal.to_string().contains("ruby.example"), "{refusal}");
    // the same happens if a registrar opens an account in another currency
    let kit = Kit::new();
    kit.done(&operator(), sell(&kit, &turned));
    open(&kit, "alpha", "EUR");
    let currency = Money::parse("1.00 USD").unwrap().currency;
    let account = AccountSet { registrar: "alpha".into(), currency, limit: None, warn: None };
    let refusal = kit.refused(&operator(), Verb::AccountSet(account));
    assert!(refusal.to_string().contains("the class gold has no price in it"), "{refusal}");
}

#[test]
fn an_account_that_nobody_opened_gives_way_to_another() {
    let kit = Kit::new();
    kit.done(&operator(), sell(&kit, PRICES));
    let gift = Terms { is_gift: true, ..Terms::default() };
    let free = DomainCreate { sponsor: Some("alpha".into()), ..domain("a.example") };
    kit.done(&operator(), create(free).with_terms(gift));
    open(&kit, "alpha", "USD");
    kit.done(&ALPHA, create(domain("b.example")));
    let balance = |code: &str| {
        let currency = Money::parse(&format!("1.00 {code}")).unwrap().currency;
        account(&kit.view(), 3, currency).unwrap().unwrap().balance
    };
    assert_eq!((balance("EUR"), balance("USD")), (0, 8700));
}

#[test]
fn a_rejected_transfer_gives_its_token_back() {
    let kit = Kit::new();
    kit.done(&operator(), sell(&kit, PRICES));
    ["alpha", "beta"].iter().for_each(|registrar| open(&kit, registrar, "EUR"));
    kit.done(&ALPHA, create(DomainCreate { authinfo: strong(), ..domain("a.example") }));
    let discount = Some(Discount::Percent(10));
    kit.done(&operator(), token(TokenTerms { discount, is_for_transfer: true, ..TokenTerms::default() }));
    let left = || kit.view().get(&TOKEN, &TokenHash::of("open").0).unwrap().unwrap().left;
    let terms = Terms { token: Some(TokenHash::of("open")), ..Terms::default() };
    for (op, by, after) in [(TransferOp::Reject, &ALPHA, 1), (TransferOp::Approve, &ALPHA, 0)] {
        kit.done(&BETA, ask("a.example", TransferOp::Request, right(), None).with_terms(terms.clone()));
        assert_eq!(left(), 0);
        kit.done(by, ask("a.example", op, AuthProof::Missing, None));
        assert_eq!(left(), after, "after {op:?}");
    }
}

#[test]
fn the_name_of_a_promotion_is_used_once() {
    let kit = Kit::new();
    let promotion = |percent: u8, limit: u8| {
        format!(
            "{PRICES}promotion = [{{ name = \"spring\", from = 2026-01-01T00:00:00Z, until = 2027-01-01T00:00:00Z, \
             percent = {percent}, limit = {limit} }}]"
        )
    };
    kit.done(&operator(), sell(&kit, &promotion(10, 1)));
    open(&kit, "alpha", "EUR");
    kit.done(&ALPHA, create(domain("a.example")));
    kit.done(&operator(), sell(&kit, PRICES));
    let refusal = kit.refused(&operator(), sell(&kit, &promotion(20, 9)));
    assert!(refusal.to_string().contains("there was another promotion spring"), "{refusal}");
    // the same one can come back, and goes on counting
    kit.done(&operator(), sell(&kit, &promotion(10, 1)));
    kit.done(&ALPHA, create(domain("b.example")));
    let euro = Money::parse("1.00 EUR").unwrap().currency;
    assert_eq!(account(&kit.view(), 3, euro).unwrap().unwrap().balance, 10_000 - 1080 - 1200);
}

/// A zone with prices, and two people who may change them.
fn staffed() -> Kit {
    let kit = Kit::new();
    kit.done(&operator(), sell(&kit, PRICES));
    open(&kit, "alpha", "EUR");
    ["ada", "bob"].iter().for_each(|name| drop(kit.done(&operator(), add(name, Role::Administrator))));
    kit
}

#[test]
fn nobody_alone_gives_much_away() {
    let kit = staffed();
    let euro = Money::parse("1.00 EUR").unwrap().currency;
    let gives = |discount| token(TokenTerms { discount: Some(discount), ..TokenTerms::default() });
    for much in [Discount::Percent(51), Discount::Price(vec![(euro, 599)])] {
        assert_eq!(kit.refused(&staff("ada"), gives(much)), Refusal::SecondPersonNeeded);
    }
    kit.done(&staff("ada"), request(gives(Discount::Percent(100))));
    kit.done(&staff("bob"), grant(newest(&kit.view(), None, 1).unwrap()[0].0));
    assert_eq!(kit.view().range(&TOKEN, ..).count(), 1);
    let little = TokenCreate {
        hash: TokenHash::of("little"),
        zone: "example".into(),
        terms: TokenTerms { discount: Some(Discount::Price(vec![(euro, 600)])), ..TokenTerms::default() },
        registrars: Vec::new(),
        uses: 1,
    };
    kit.done(&staff("ada"), Verb::TokenCreate(Box::new(little)));

    // many small entries are one large one, and a gift is no way around
    kit.done(&operator(), class("ruby", "gold"));
    kit.done(&operator(), Verb::SellerSet(Box::new(SellerSet { seller: crate::money::seller() })));
    let entry = |units| Book { registrar: "alpha".into(), money: Money { units, currency: euro }, of: None };
    let rebates = |count: usize| Verb::BookAll(BookAll { entries: vec![entry(1000); count] });
    assert_eq!(kit.refused(&staff("ada"), rebates(6)), Refusal::SecondPersonNeeded);
    kit.done(&staff("ada"), rebates(5));
    let free = |name: &str| {
        let terms = Terms { is_gift: true, ..Terms::default() };
        create(DomainCreate { sponsor: Some("alpha".into()), ..domain(name) }).with_terms(terms)
    };
    assert_eq!(kit.refused(&staff("ada"), free("ruby.example")), Refusal::SecondPersonNeeded);
    kit.done(&staff("ada"), free("cheap.example"));
    assert_eq!(account(&kit.view(), 3, euro).unwrap().unwrap().balance, 15_000);
}

#[test]
fn everything_of_a_registrar_moves_with_a_second_person() {
    let kit = staffed();
    kit.done(&ALPHA, create(domain("a.example")));
    let all = || move_all("alpha", "beta");
    assert_eq!(kit.refused(&staff("ada"), all()), Refusal::SecondPersonNeeded);
    kit.done(&staff("ada"), request(all()));
    // the approval holds whatever happens to the names meanwhile
    kit.done(&ALPHA, create(domain("b.example")));
    open(&kit, "beta", "EUR");
    kit.done(&staff("bob"), grant(newest(&kit.view(), None, 1).unwrap()[0].0));
    let moved = Reply::RegistrarMoved { domains: 2, contacts: 0, hosts: 0, more: true };
    assert_eq!(kit.done(&staff("ada"), all()), moved);
    // another direction is another decision
    assert_eq!(kit.refused(&staff("ada"), move_all("alpha", "gamma")), Refusal::SecondPersonNeeded);
}

#[test]
fn a_comparison_of_prices_has_an_end() {
    let kit = Kit::new();
    kit.done(&operator(), sell(&kit, PRICES));
    let row = |n: i64| {
        let from = Timestamp(START.0 + n * 60_000).to_string().replace(".000", "");
        format!("{{ currency = \"EUR\", from = {from}, renew = \"{}.00\" }}", 1 + n % 9)
    };
    let rows: Vec<_> = (1..1900).map(row).collect();
    let refusal = kit.refused(&operator(), sell(&kit, &with(&rows.join(",\n"))));
    assert!(refusal.to_string().contains("must change less at a time"), "{refusal}");
}

/// Sets how much one person may book.
fn alone(amounts: &[&str]) -> Verb {
    let amounts = amounts.iter().map(|text| Money::parse(text).unwrap());
    let alone = Amounts(amounts.map(|money| (money.currency, money.units)).collect());
    Verb::SellerSet(Box::new(SellerSet { seller: Seller { alone, ..crate::money::seller() } }))
}

#[test]
fn nobody_alone_lifts_the_limit() {
    let kit = staffed();
    assert_eq!(kit.refused(&staff("ada"), alone(&["50.00 EUR"])), Refusal::SecondPersonNeeded);
    kit.done(&staff("ada"), request(alone(&["50.00 EUR"])));
    kit.done(&staff("bob"), grant(1));
    for higher in [alone(&["50.01 EUR"]), alone(&["50.00 EUR", "1.00 USD"])] {
        assert_eq!(kit.refused(&staff("ada"), higher), Refusal::SecondPersonNeeded);
    }
    kit.done(&staff("ada"), alone(&["50.00 EUR"]));
    kit.done(&staff("ada"), alone(&["20.00 EUR"]));
}

#[test]
fn a_token_is_compared_with_the_prices_of_its_labels() {
    let kit = staffed();
    kit.done(&operator(), class("ruby", "gold"));
    let ruby_for = |text: &str| {
        let Money { units, currency } = Money::parse(text).unwrap();
        let discount = Some(Discount::Price(vec![(currency, units)]));
        token(TokenTerms { labels: vec!["shop".into(), "ruby".into()], discount, ..TokenTerms::default() })
    };
    assert_eq!(kit.refused(&staff("ada"), ruby_for("12.00 EUR")), Refusal::SecondPersonNeeded);
    kit.done(&staff("ada"), ruby_for("250.00 EUR"));
}

#[test]
fn a_gift_is_worth_all_that_its_registrar_would_pay() {
    let early = r#"early_access = { from = 2026-01-01T00:00:00Z, hours = 24, USD = ["40.00"] }"#;
    let only_dollars = PRICES.replace(r#""EUR", class"#, r#""USD", class"#);
    for (prices, name) in [(format!("{PRICES}{early}"), "a.example"), (only_dollars, "ruby.example")] {
        let kit = Kit::new();
        kit.done(&operator(), sell(&kit, &prices));
        open(&kit, "alpha", "USD");
        let [ada, bob] = ["ada", "bob"].map(|name| add(name, Role::Administrator));
        for verb in [class("ruby", "gold"), alone(&["50.00 EUR", "50.00 USD"]), ada, bob] {
            kit.done(&operator(), verb);
        }
        let terms = Terms { is_gift: true, ..Terms::default() };
        let free = create(DomainCreate { sponsor: Some("alpha".into()), ..domain(name) }).with_terms(terms);
        assert_eq!(kit.refused(&staff("ada"), free.clone()), Refusal::SecondPersonNeeded);
        kit.done(&staff("ada"), request(free));
        kit.done(&staff("bob"), grant(1));
    }
}

#[test]
fn no_phase_and_no_other_row_hides_a_rise() {
    let landrush = |from: &str| {
        format!(
            r#"phases = [{{ phase = "landrush", from = {from}T00:00:00Z, until = 2027-01-01T00:00:00Z }}]"#
        )
    };
    let (soon, late) = (landrush("2026-01-02"), landrush("2026-12-01"));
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
        let kit = Kit::new();
        kit.done(&operator(), sell(&kit, &old));
        let refusal = kit.refused(&operator(), sell(&kit, &new));
        assert!(matches!(refusal, Refusal::PriceNotice { .. }), "{new}: {refusal}");
    }
    let kit = staffed();
    kit.done(&operator(), sell(&kit, &format!("{dear}{late}")));
    assert!(texts(&kit, &ALPHA)[0].contains("renew: 99.00 EUR in place of 9.50 EUR from 2026-12-01"));
}

#[test]
fn a_check_has_the_fees_of_the_opening_day_and_uses_a_token_for_its_command_only() {
    let kit = Kit::new();
    let launch = r#"phases = [{ phase = "sunrise", from = 2026-01-01T00:00:00Z, until = 2026-02-01T00:00:00Z }]
        early_access = { from = 2026-02-01T00:00:00Z, hours = 24, EUR = ["500.00"] }"#;
    kit.done(&operator(), sell(&kit, &format!("{PRICES}{launch}")));
    open(&kit, "alpha", "EUR");
    kit.done(
        &operator(),
        token(TokenTerms { discount: Some(Discount::Percent(50)), ..TokenTerms::default() }),
    );
    let asker = fees::Asker { registrar: 3, currency: None, token: Some(TokenHash::of("open")) };
    let asks = [fees::Command::Create, fees::Command::Transfer].map(|command| fees::Ask {
        command,
        period: None,
        phase: Some("open".into()),
    });
    let prices = fees::ask(&kit.view(), &asker, "a.example", &asks).unwrap();
    let lines = prices.answers.iter().flat_map(|answer| &answer.lines);
    assert_eq!(lines.map(|line| line.units).collect::<Vec<_>>(), [600, 50_000, 950]);
}

#[test]
fn a_gift_never_waits_for_somebody_who_may_not_approve_it() {
    let kit = Kit::new();
    kit.done(&operator(), sell(&kit, PRICES));
    open(&kit, "alpha", "EUR");
    for verb in [add("ada", Role::Administrator), add("fay", Role::Finance)] {
        kit.done(&operator(), verb);
    }
    let name = DomainCreate { sponsor: Some("alpha".into()), ..domain("a.example") };
    kit.done(&staff("ada"), create(name).with_terms(Terms { is_gift: true, ..Terms::default() }));
}

#[test]
fn an_approval_does_not_undo_a_later_change_of_the_seller() {
    let kit = staffed();
    kit.done(&operator(), alone(&[]));
    kit.done(&staff("ada"), request(alone(&["50.00 EUR"])));
    let seller = Seller { rates: vec![(START, 2200)], alone: Amounts::default(), ..crate::money::seller() };
    kit.done(&staff("bob"), Verb::SellerSet(Box::new(SellerSet { seller })));
    assert!(kit.refused(&staff("bob"), grant(1)).to_string().contains("has changed since"));
}

fn priced_token(price: &str) -> TokenTerms {
    let Money { units, currency } = Money::parse(price).unwrap();
    TokenTerms { discount: Some(Discount::Price(vec![(currency, units)])), ..TokenTerms::default() }
}

#[test]
fn a_token_is_compared_with_the_prices_of_its_whole_life() {
    let kit = staffed();
    let later = r#"{ currency = "EUR", from = 2026-06-01T00:00:00Z, create = "900.00" }"#;
    kit.done(&operator(), sell(&kit, &with(later)));
    assert_eq!(kit.refused(&staff("ada"), token(priced_token("6.00 EUR"))), Refusal::SecondPersonNeeded);
    let until = Timestamp::parse("2026-06-01");
    kit.done(&staff("ada"), token(TokenTerms { until, ..priced_token("6.00 EUR") }));
    // a price that was replaced doesn't count
    let kit = staffed();
    kit.done(
        &operator(),
        sell(&kit, &with(r#"{ currency = "EUR", from = 2026-01-01T00:00:00Z, create = "4.00" }"#)),
    );
    kit.done(&staff("ada"), token(priced_token("3.90 EUR")));
}

#[test]
fn no_token_is_made_that_nobody_could_use() {
    let (kit, usual) = (staffed(), || priced_token("9.00 EUR"));
    for (terms, words) in [
        (TokenTerms { labels: vec!["bank.example".into()], ..usual() }, "is not a label"),
        (TokenTerms { classes: vec!["gld".into()], ..usual() }, "gld has no price"),
        (TokenTerms { from: Some(START), until: Some(START), ..usual() }, "end before it begins"),
        (priced_token("9.00 CHF"), "no prices in CHF"),
    ] {
        let refusal = kit.refused(&operator(), token(terms));
        assert!(refusal.to_string().contains(words), "{refusal}");
    }
}

#[test]
fn a_token_never_costs_its_user_anything() {
    let buy = create(domain("a.example"))
        .with_terms(Terms { token: Some(TokenHash::of("open")), ..Terms::default() });
    let kit = staffed();
    kit.done(&operator(), token(priced_token("5.00 USD")));
    assert_eq!(kit.refused(&ALPHA, buy.clone()), Refusal::TokenWrong);
    let kit = staffed();
    kit.done(&operator(), token(priced_token("50.00 EUR")));
    assert_eq!(kit.done(&ALPHA, buy).apart().1.unwrap().lines[0].units, 1200);
}

#[test]
fn a_check_has_the_prices_of_a_phase_named_open_while_it_lasts() {
    let kit = Kit::new();
    let phase = r#"phases = [{ phase = "open", from = 2026-01-01T00:00:00Z, until = 2026-01-02T00:00:00Z }]"#;
    kit.done(
        &operator(),
        sell(&kit, &(with(r#"{ currency = "EUR", phase = "open", create = "80.00" }"#) + phase)),
    );
    open(&kit, "alpha", "EUR");
    let asker = fees::Asker { registrar: 3, currency: None, token: None };
    let asks = [None, Some("open".into())].map(|phase| fees::Ask {
        command: fees::Command::Create,
        period: None,
        phase,
    });
    for expected in [8000, 1200] {
        let answers = fees::ask(&kit.view(), &asker, "a.example", &asks).unwrap().answers;
        assert_eq!(answers.iter().map(|answer| answer.lines[0].units).collect::<Vec<_>>(), [expected; 2]);
        kit.pass(DAY);
        kit.beat();
    }
}

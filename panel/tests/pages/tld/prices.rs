//! Staff set up and change all prices of a TLD with the panel's forms, and the fee check of EPP agrees.

use crate::{
    billing::charges::with_shop,
    edits::browser::{Browser, SECOND_STAFF, STAFF, values},
    harness::{Harness, START, TestResponse, add_user, assert_has, assert_lacks},
};
use registry::{
    Command, DAY_MS, Timestamp,
    auth::Role,
    billing::{
        AccountSet, Currency, Money,
        pricing::fee_check::{self, FeeClient, FeeCommand, FeeQuery},
    },
    tld::{Policy, ReservationType, ReserveLabel},
};

/// The link that changes the prices from 1 June 2026.
const JUNE: &str = "/prices > scheduled=1780272000000";

/// A user, and a colleague who approves.
fn staff(harness: &Harness) -> Browser<'_> {
    harness.operate(add_user(SECOND_STAFF, Role::Administrator, None));
    Browser { harness, user: STAFF }
}

/// Opens a form, types into it and sends it.
async fn fill(user: Browser<'_>, page: &str, typed: &[(&str, &str)]) -> TestResponse {
    let form = user.open(page).await.unwrap();
    let typed = Vec::from_iter(typed.iter().map(|&(name, value)| (name.to_owned(), value.to_owned())));
    user.submit(&form, &typed).await.unwrap()
}

async fn apply(user: Browser<'_>, review: TestResponse) {
    assert_has(&review, &["action=\"/apply\""]);
    user.finish(&user.confirm(review).await.unwrap()).unwrap();
}

/// Gives all four services one price, from the suggested date on.
async fn set_prices(user: Browser<'_>, page: &str, typed: &[(&str, &str)], price: &str) {
    let prices = ["create", "renew", "transfer", "restore"].map(|name| (name, price));
    apply(user, fill(user, page, &[typed, &prices].concat()).await).await;
}

/// Uploads a file, and leaves the type as it is preselected.
async fn upload(harness: &Harness, zone: &str, sheet: &str) -> TestResponse {
    let mut body = String::new();
    for (head, value) in
        [("names-file\"; filename=\"list.csv\"", sheet), ("zone\"", zone), ("kind\"", "reserved")]
    {
        body += &format!("--x\r\nContent-Disposition: form-data; name=\"{head}\r\n\r\n{value}\r\n");
    }
    let headers = [("sec-fetch-site", "same-origin"), ("content-type", "multipart/form-data; boundary=x")];
    harness.request(STAFF, "POST", "/reserved", body + "--x--\r\n", &headers).await
}

/// What a fee check tells a registrar about a create.
fn fee(harness: &Harness, registrar: &str, name: &str) -> String {
    let client = FeeClient { registrar: harness.registrar(registrar).0, currency: None, token: None };
    let query = FeeQuery { command: FeeCommand::Create, period: None, phase: None };
    let found = fee_check::check_fees(&harness.view(), &client, name, &[query]).unwrap();
    assert!(found.is_complete(), "{found:?}");
    let units = found.fees[0].lines.iter().map(|line| line.units).sum();
    Money { units, currency: found.currency.unwrap() }.to_string()
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn two_currencies_three_classes_premium_names_and_a_postponed_rise() {
    let harness = Harness::new();
    let user = staff(&harness);
    // Alpha pays in the TLD's first currency, and beta in its second.
    let currency = Currency::parse("USD").unwrap();
    let account = AccountSet { registrar: "alpha".into(), currency, limit: Some(1_000_000), warn: None };
    harness.operate(Command::AccountSet(account));

    set_prices(user, "/zones/example/prices", &[("currency", "USD")], "13.00").await;
    set_prices(user, "/prices > add=currency", &[("currency", "EUR")], "12.00").await;
    set_prices(user, "/prices > add=class", &[("class", "gold")], "550.00").await;
    set_prices(user, "/prices > add=class", &[("class", "silver")], "110.00").await;

    let count = test_support::by_size(20, 5000);
    let rows = (0..count).map(|n| format!("name{n}.example,{}\r\n", ["Gold", "silver"][n % 2]));
    let sheet = format!("Domain,Price class\r\n{}", String::from_iter(rows));
    let review = upload(&harness, "example", &sheet).await;
    assert_has(&review, &["class gold can’t be registered in EUR. Add its prices", "<summary>Show names"]);
    assert_has(&review, &["domains (.example): premium", "At once, to new registrations."]);
    apply(user, review).await;

    set_prices(user, "/zones/example/prices?currency=EUR&class=gold", &[], "500.00").await;
    set_prices(user, "/zones/example/prices?currency=EUR&class=silver", &[], "100.00").await;
    assert_has(
        &user.get("/reserved?q=name0.").await,
        &["Reserved and premium names", "gold", "550.00 USD, 500.00 EUR"],
    );
    let search = "/search?q=name12.example";
    assert_has(&user.get(search).await, &["/reserved?q=name12.example", "Price class gold"]);
    assert_has(&harness.get("beta-owner", search).await, &["No results."]);

    let euros = "/zones/example/prices?currency=EUR";
    for price in ["15.00", "14.00"] {
        apply(user, fill(user, euros, &[("from", "2026-06-01"), ("create", price)]).await).await;
    }
    let list = harness.get("beta-owner", "/prices").await;
    assert_has(&list, &["14.00", "<span class=\"sub\">from 1 Jun 2026"]);
    assert_lacks(&list, &["15.00", "scheduled=", "excluding tax"]);

    let again = fill(user, euros, &[("from", "2026-07-01"), ("create", "14.00")]).await;
    assert_has(&again, &["already apply", "Edit or withdraw"]);
    let postponed = fill(user, JUNE, &[("from", "2026-07-01")]).await;
    assert_has(&postponed, &["postponed from 1 Jun 2026 to 1 Jul 2026"]);
    apply(user, postponed).await;
    let old_link = user.get(&format!("{euros}&class=standard&scheduled=1780272000000")).await;
    assert_has(&old_link, &["no longer scheduled", "from 1 Jul 2026"]);
    let missing = user.get("/zones/nosuch/prices").await;
    assert_has(&missing, &["Page not found", "may have been deleted"]);

    let july = Timestamp::parse("2026-07-01").unwrap();
    let last = format!("name{}.example", count - 1);
    for day in 0..185 {
        let standard = if START.plus_days(day) < july { "12.00 EUR" } else { "14.00 EUR" };
        for (name, expected) in [
            ("plain.example", ["13.00 USD", standard]),
            ("name0.example", ["550.00 USD", "500.00 EUR"]),
            (last.as_str(), ["110.00 USD", "100.00 EUR"]),
        ] {
            assert_eq!(["alpha", "beta"].map(|it| fee(&harness, it, name)), expected, "{name}, day {day}");
        }
        harness.advance(DAY_MS);
    }
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn scheduled_prices_are_withdrawn() {
    let harness = with_shop();
    let user = staff(&harness);
    let before = harness.tld("shop").policy;
    let schedule = async |price: &str| {
        apply(user, fill(user, "/zones/shop/prices", &[("from", "2026-06-01"), ("create", price)]).await)
            .await;
    };

    schedule("20.00").await;
    assert_eq!(values(&user.open(JUNE).await.unwrap())["create"], "20.00");
    apply(user, fill(user, JUNE, &[("withdraw", "yes")]).await).await;
    assert_eq!(harness.tld("shop").policy, before);

    // A correction to the present price does the same.
    schedule("20.00").await;
    schedule("12.00").await;
    assert_eq!(harness.tld("shop").policy, before);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn the_review_of_a_moved_rise_shows_the_rise_and_both_dates() {
    let harness = with_shop();
    let user = staff(&harness);
    apply(user, fill(user, "/zones/shop/prices", &[("from", "2026-06-01"), ("create", "18.00")]).await).await;

    for (day, text) in [
        ("2026-07-01", "postponed from 1 Jun 2026 to 1 Jul 2026"),
        ("2026-05-01", "brought forward from 1 Jun 2026 to 1 May 2026"),
    ] {
        let review = fill(user, JUNE, &[("from", day)]).await;
        assert_has(&review, &[text, "+50.0 %"]);
        assert_lacks(&review, &["−33.3 %"]);
    }

    let withdrawn = fill(user, JUNE, &[("withdraw", "yes")]).await;
    assert_has(&withdrawn, &["−33.3 %"]);
    assert_lacks(&withdrawn, &["postponed from"]);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn the_price_form_offers_the_classes_and_registrars_that_exist() {
    let harness = with_shop();
    let user = staff(&harness);
    set_prices(user, "/prices > add=class", &[("class", "gold")], "500.00").await;

    let form = user.open("/zones/shop/prices?class=gold").await.unwrap();
    let options = |name: &str| form.fields.iter().find(|field| field.name == name).unwrap().options.clone();
    assert_eq!(options("class"), ["gold", "standard"]);
    assert!(options("whom").contains(&"alpha".to_owned()));
    assert_eq!(values(&form)["create"], "500.00");

    let twice = fill(user, "/prices > add=class", &[("class", "Standard"), ("create", "9.00")]).await;
    assert_has(&twice, &["already has standard"]);
    let unknown = fill(user, "/zones/shop/prices", &[("whom", "group:nosuch"), ("create", "9.00")]).await;
    assert_has(&unknown, &["group:nosuch is no registrar or price group"]);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn premium_names_keep_their_reservation_and_need_one_known_class() {
    let harness = with_shop();
    let user = staff(&harness);
    let reserve = ReserveLabel {
        tld: "shop".into(),
        label: "books".into(),
        kind: ReservationType::Reserved,
        note: "for the auction".into(),
    };
    harness.operate(Command::ReserveLabel(reserve));
    set_prices(user, "/prices > add=class", &[("class", "gold")], "500.00").await;

    for (rows, error) in [
        ("books,platinum", "books.shop has the class platinum"),
        ("books,gold\nbooks.shop,standard", "books.shop is listed with two classes"),
        ("no_label,gold", "is not a valid label"),
    ] {
        let refused = upload(&harness, "shop", &format!("Domain,Price class\n{rows}\n")).await;
        assert!(refused.status == 422 && refused.text.contains(error), "{error}: {}", refused.text);
    }

    let review = upload(&harness, "shop", "Domain,Price class\nbücher,gold\n").await;
    assert_has(&review, &["+ bücher: class gold", "Added: 1", "gold: 1"]);

    assert_eq!(values(&user.open("/reserved?zone=shop > form=change").await.unwrap())["zone"], "shop");

    let form = "/reserved?form=change";
    apply(user, fill(user, form, &[("name", "books.shop"), ("class", "gold")]).await).await;
    assert_has(&user.get("/reserved?kind=class").await, &["for the auction", "500.00 EUR"]);
    let headers = [
        ("sec-fetch-site", "same-origin"),
        ("content-type", "application/x-www-form-urlencoded"),
        ("accept-language", "de"),
    ];
    let body = "name=books.shop&zone=shop&kind=free-class".to_owned();
    let german = harness.request(STAFF, "POST", "/reserved", body, &headers).await;
    assert_has(&german, &["Entfernt: 1", "- books: nicht mehr Klasse gold"]);
    apply(user, fill(user, form, &[("name", "books.shop"), ("kind", "free-class")]).await).await;
    assert_lacks(&user.get("/reserved?kind=class").await, &["books.shop"]);
    assert_has(&user.get("/reserved?kind=reserved").await, &["for the auction"]);
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_draft_has_its_tld_in_unicode_and_its_errors_in_the_users_language() {
    let harness = Harness::new();
    let create = registry::tld::TldCreate {
        name: "xn--bcher-kva".into(),
        roid_suffix: "BOOKS".into(),
        policy: Policy::default(),
    };
    harness.operate(Command::TldCreate(Box::new(create)));

    for (form, fields, error) in [
        ("rules", [("registrars", "alhpa"), ("only", "registrars")], "Es gibt keinen Registrar alhpa."),
        (
            "prices",
            [("currency", "EUR"), ("create", "9.00")],
            "braucht einen Preis für „Verlängerung“ in EUR",
        ),
    ] {
        let path = format!("/zones/xn--bcher-kva/{form}");
        assert_has(&harness.get(STAFF, &path).await, &[".bücher"]);
        let fields = [&fields[..], &[("from", "2026-01-01"), ("title", "Agreed")]].concat();
        let saved = harness.post(STAFF, &path, &fields).await;
        assert_eq!(saved.status, 303, "{}", saved.text);

        let german = [("accept-language", "de")];
        let draft = harness.request(STAFF, "GET", &saved.location, String::new(), &german).await;
        assert_has(&draft, &[error, ".bücher"]);
        assert_lacks(&draft, &["that are there", "have one for", ">.xn--"]);
    }
    assert_lacks(&harness.get(STAFF, "/drafts").await, &[">.xn--"]);
}

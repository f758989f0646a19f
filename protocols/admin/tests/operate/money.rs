//! Tests accounts, payments, entries, monthly invoices and tokens.

use crate::support::Node;
use admin::wire::{
    AccountList, AccountSet, Applied, BillingSet, Book, BookAll, BooksCheck, DomainCreate, DomainRenew,
    InvoiceList, InvoiceShow, MoneyReport, MonthCheck, MonthClose, Pay, Planned, RegistrarMoveAll,
    RegistrarUpdate, SellerSet, Statement, TldApply, TldPlan, TokenCreate, TokenList, TokenRemove,
};
use serde_json::json;
use std::collections::BTreeMap;

const FILE: &str = "zone = \"example\"\ncurrencies = [\"EUR\"]\nprice = [\n  { currency = \"EUR\", create = \"12.00\", renew = \
                    \"9.50\", transfer = \"9.50\", restore = \"60.00\" },\n]\n";

async fn start() -> Node {
    let node = Node::start().await;
    node.accredit(&["alpha"]).await;
    apply(&node, FILE).await;
    node
}

async fn apply(node: &Node, file: &str) {
    let Planned::Plan(plan) =
        node.client.call(&TldPlan { file: file.into(), lists: BTreeMap::new() }).await.unwrap()
    else {
        panic!("the file is right")
    };
    let apply =
        TldApply { file: file.into(), lists: BTreeMap::new(), plan: plan.number, reason: String::new() };
    assert!(matches!(node.client.call(&apply).await, Ok(Applied::Done { .. })));
}

#[tokio::test]
async fn a_month_from_the_payment_to_the_invoice() {
    let node = start().await;
    let account = json!({"registrar": "alpha", "currency": "EUR", "warn": "10.00"});
    node.ask::<AccountSet>(account.clone()).await;
    let pay = json!({"registrar": "alpha", "amount": "100.00 EUR", "reference": "bank-1"});
    node.ask::<Pay>(pay.clone()).await;
    let again = node.client.call(&serde_json::from_value::<Pay>(pay).unwrap()).await.unwrap_err().to_string();
    assert!(again.ends_with("(exists)"), "{again}");
    node.ask::<DomainCreate>(json!({"name": "shop.example", "sponsor": "alpha"})).await;

    let statement = json!({"registrar": "alpha", "currency": "EUR"});
    let page = node.ask::<Statement>(statement).await;
    let seen: Vec<_> =
        page.entries.iter().map(|e| format!("{} {} {}", e.kind, e.amount, e.balance)).collect();
    assert_eq!((seen, page.next), (vec!["create -12.00 88.00".into(), "payment 100.00 100.00".into()], None));
    let charge = page.entries[0].charge.clone();
    let back = json!({"registrar": "alpha", "amount": "2.00 EUR", "of": charge, "reason": "case 311"});
    assert_eq!(node.ask::<Book>(back).await.waits, None);
    let accounts = node.ask::<AccountList>(json!({})).await;
    assert_eq!((accounts.len(), accounts[0].available.as_str()), (1, "90.00 EUR"));

    let seller = json!({"name": "Registry", "street": ["1 Quay"], "postal_code": null, "city": "Amsterdam", "country": "NL",
        "vat_id": "NL001234567B01", "rates": [["2020-01-01T00:00:00Z", "21"]], "alone": ["50.00 EUR"]});
    node.ask::<SellerSet>(seller).await;
    node.ask::<BillingSet>(json!({"registrar": "alpha", "vat_id": "NL123456789B01"})).await;
    node.advance_ms(31 * 86_400_000);
    node.ask::<AccountSet>(account).await;
    let closed = node.ask::<MonthClose>(json!({"month": "2027-01"})).await;
    assert_eq!(
        (closed.invoices.len(), closed.held),
        (0, vec!["alpha: the registrar's address is missing".to_owned()])
    );
    let seat = json!({"street": ["Street"], "city": "City", "country": "NL"});
    node.ask::<RegistrarUpdate>(json!({"handle": "alpha", "address": seat})).await;
    let closed = node.ask::<MonthClose>(json!({"month": "2027-01"})).await;
    let shown: Vec<_> = closed.invoices.iter().map(|i| format!("{} {} {}", i.number, i.net, i.tax)).collect();
    assert_eq!(shown, ["2027-000001 10.00 EUR 2.10 EUR"]);
    assert_eq!(node.ask::<InvoiceList>(json!({})).await, closed.invoices);
    let document = node.ask::<InvoiceShow>(json!({"number": "2027-000001"})).await;
    assert!(document.xml.contains("<cbc:InvoiceTypeCode>380</cbc:InvoiceTypeCode>"), "{}", document.xml);
    assert_eq!(node.ask::<BooksCheck>(json!({})).await, Vec::<String>::new());
    let month = node.ask::<MonthCheck>(json!({"month": "2027-01"})).await;
    assert_eq!((month.wrong, month.look), (Vec::new(), Vec::new()));
    let names: Vec<_> = month.accounts.iter().map(|a| format!("{} {}", a.name, a.closing)).collect();
    assert_eq!(names, ["alpha 90.00 EUR", ".example 12.00 EUR", "bank -100.00 EUR", "corrections -2.00 EUR"]);
    let page = node.ask::<Statement>(json!({"registrar": "alpha", "currency": "EUR"})).await;
    let invoices: Vec<_> = page.entries.iter().map(|e| e.invoice.as_deref()).collect();
    assert_eq!(invoices, [None, Some("2027-000001"), Some("2027-000001"), None]);
}

#[tokio::test]
async fn rebates_are_booked_together_or_not_at_all() {
    let node = start().await;
    node.ask::<AccountSet>(json!({"registrar": "alpha", "currency": "EUR"})).await;
    let entry = |registrar: &str| json!({"registrar": registrar, "amount": "5.00 EUR"});
    let rebates = |last: &str| json!({"entries": [entry("alpha"), entry(last)], "reason": "spring"});
    let wrong = serde_json::from_value::<BookAll>(rebates("nobody")).unwrap();
    assert!(node.client.call(&wrong).await.is_err());
    assert_eq!(node.ask::<AccountList>(json!({})).await[0].balance, "0.00 EUR");
    assert_eq!(node.ask::<BookAll>(rebates("alpha")).await.waits, None);
    assert_eq!(node.ask::<AccountList>(json!({})).await[0].balance, "10.00 EUR");
}

#[tokio::test]
async fn reports_list_what_a_month_gave_away() {
    let node = start().await;
    let file = FILE.replace(
        "price = [",
        "price = [\n  { currency = \"EUR\", registrar = \"alpha\", renew = \"9.00\" },",
    ) + "promotion = [{ name = \"spring\", from = 2027-01-01T00:00:00Z, until = 2028-01-01T00:00:00Z, percent = 25 }]\n";
    apply(&node, &file).await;
    node.ask::<AccountSet>(json!({"registrar": "alpha", "currency": "EUR", "limit": "100.00"})).await;
    node.ask::<DomainCreate>(json!({"name": "shop.example", "sponsor": "alpha"})).await;
    node.ask::<DomainRenew>(json!({"name": "shop.example", "years": 2, "reason": "asked by telephone"}))
        .await;
    node.ask::<TokenCreate>(json!({"zone": "example", "labels": ["bank"], "uses": 1})).await;
    let month = node.now().to_string()[..7].to_owned();
    let rows = async |on: &str| {
        let report = node.ask::<MoneyReport>(json!({"on": on, "month": month})).await;
        report.rows.into_iter().map(|row| row[1..].join(" ")).collect::<Vec<_>>()
    };
    let promotions = rows("promotions").await;
    assert!(promotions[0].ends_with("EUR 1 3.00 9.00 0.00"), "{promotions:?}");
    assert_eq!(promotions.len(), 2, "with the total");
    assert_eq!(rows("own_prices").await[0], "shop.example alpha renew EUR 18.00 19.00");
    assert!(rows("tokens").await[0].contains("made"));
    assert_eq!([rows("premium").await, rows("early_access").await], [[""; 0]; 2]);
}

#[tokio::test]
async fn tokens_are_shown_once() {
    let node = start().await;
    let terms = json!({"zone": "example", "labels": ["bank"], "uses": 2});
    let made = node.ask::<TokenCreate>(terms).await;
    assert_eq!(made.token.len(), 26);
    let all = node.ask::<TokenList>(json!({"zone": "example"})).await;
    assert_eq!((all.len(), all[0].id, all[0].left), (1, made.id.unwrap(), 2));
    node.ask::<TokenRemove>(json!({"id": made.id})).await;
    assert!(node.ask::<TokenList>(json!({"zone": "example"})).await.is_empty());
}

#[tokio::test]
async fn a_move_that_would_stop_halfway_does_not_begin() {
    let node = Node::start().await;
    node.accredit(&["alpha", "beta"]).await;
    let prices = r#"create = "9.00", renew = "9.00", transfer = "9.00", restore = "9.00""#;
    let rows = format!(
        r#"price = [{{ currency = "USD", {prices} }}, {{ currency = "EUR", class = "gold", {prices} }},"#
    );
    let file = FILE.replace(r#"["EUR"]"#, r#"["EUR", "USD"]"#).replace("price = [", &rows)
        + "premium = \"premium.csv\"";
    let lists = json!({"premium.csv": "label,class\nruby,gold\n"});
    let planned = node.ask::<TldPlan>(json!({"file": file, "lists": lists})).await;
    let Planned::Plan(plan) = planned else { panic!("{planned:?}") };
    node.ask::<TldApply>(json!({"file": file, "lists": lists, "plan": plan.number, "reason": ""})).await;
    for (registrar, currency) in [("alpha", "EUR"), ("beta", "USD")] {
        node.ask::<AccountSet>(json!({"registrar": registrar, "currency": currency})).await;
    }
    node.register("ruby.example").await;
    let all = RegistrarMoveAll { from: "alpha".into(), to: "beta".into(), reason: "sold".into() };
    let error = node.client.call(&all).await.unwrap_err().to_string();
    assert!(error.contains("can't renew ruby.example: there is no price in USD"), "{error}");
}

//! Tests accounts, payments, entries, monthly invoices and tokens.

use crate::support::Node;
use admin::CallError;
use operations::{
    billing::{
        CloseMonth, CreateToken, ListAccounts, ListInvoices, ListTokens, PostEntries, PostEntry, PostPayment,
        ReconcileLedger, ReconcileMonth, RemoveToken, SetAccount, SetBillingProfile, SetSeller, ShowInvoice,
        ShowReport, ShowStatement,
    },
    domain::{CreateDomain, RenewDomain},
    registrar::{MovePortfolio, UpdateRegistrar},
    tld::{ApplyPolicy, PlanPolicy, PolicyApplied, PolicyPlanned},
};
use serde_json::json;
use std::collections::BTreeMap;

const FILE: &str = "zone = \"example\"\ncurrencies = [\"EUR\"]\nprice = [\n  { currency = \"EUR\", create = \"12.00\", renew = \
                    \"9.50\", transfer = \"9.50\", restore = \"60.00\" },\n]\n";

async fn start() -> Node {
    let node = Node::start().await;
    node.create_registrars(&["alpha"]).await;
    apply(&node, FILE).await;
    node
}

async fn apply(node: &Node, file: &str) {
    let PolicyPlanned::Plan(plan) =
        node.client.call(&PlanPolicy { file: file.into(), lists: BTreeMap::new() }).await.unwrap()
    else {
        panic!("the file is right")
    };
    let apply =
        ApplyPolicy { file: file.into(), lists: BTreeMap::new(), plan: plan.number, reason: String::new() };
    assert!(matches!(node.client.call(&apply).await, Ok(PolicyApplied::Done { .. })));
}

#[tokio::test]
async fn bills_a_month_from_payment_to_invoice() {
    let node = start().await;
    let account = json!({"registrar": "alpha", "currency": "EUR", "warn": "10.00"});
    node.request::<SetAccount>(account).await;
    let pay = json!({"registrar": "alpha", "amount": "100.00 EUR", "reference": "bank-1"});
    node.request::<PostPayment>(pay.clone()).await;
    let again =
        node.client.call(&serde_json::from_value::<PostPayment>(pay).unwrap()).await.unwrap_err().to_string();
    assert!(again.ends_with("(exists)"), "{again}");
    node.request::<CreateDomain>(json!({"name": "shop.example", "sponsor": "alpha"})).await;

    let statement = json!({"registrar": "alpha", "currency": "EUR"});
    let page = node.request::<ShowStatement>(statement).await;
    let seen: Vec<_> =
        page.entries.iter().map(|e| format!("{} {} {}", e.kind, e.amount, e.balance)).collect();
    assert_eq!((seen, page.next), (vec!["create -12.00 88.00".into(), "payment 100.00 100.00".into()], None));
    let charge = page.entries[0].charge.clone();
    let back = json!({"registrar": "alpha", "amount": "2.00 EUR", "of": charge, "reason": "case 311"});
    assert_eq!(node.request::<PostEntry>(back).await.waits, None);
    let accounts = node.request::<ListAccounts>(json!({})).await;
    assert_eq!((accounts.len(), accounts[0].available.as_str()), (1, "90.00 EUR"));

    let seller = json!({"name": "Registry", "street": ["1 Quay"], "postal_code": null, "city": "Amsterdam", "country": "NL",
        "vat_id": "NL001234567B01", "rates": [["2020-01-01T00:00:00Z", "21"]], "alone": ["50.00 EUR"]});
    node.request::<SetSeller>(seller).await;
    node.request::<SetBillingProfile>(json!({"registrar": "alpha", "vat_id": "NL123456789B01"})).await;
    node.advance_ms(31 * 86_400_000);
    node.heartbeat();
    let closed = node.request::<CloseMonth>(json!({"month": "2027-01"})).await;
    assert_eq!(
        (closed.invoices.len(), closed.held),
        (0, vec!["alpha: the registrar's address is missing".to_owned()])
    );
    let sealing = json!({"street": ["Street"], "city": "City", "country": "NL"});
    node.request::<UpdateRegistrar>(json!({"handle": "alpha", "address": sealing})).await;
    let closed = node.request::<CloseMonth>(json!({"month": "2027-01"})).await;
    let shown: Vec<_> = closed.invoices.iter().map(|i| format!("{} {} {}", i.number, i.net, i.tax)).collect();
    assert_eq!(shown, ["2027-000001 10.00 EUR 2.10 EUR"]);
    assert_eq!(node.request::<ListInvoices>(json!({})).await, closed.invoices);
    assert_eq!(node.request::<ListInvoices>(json!({"registrar": "alpha"})).await, closed.invoices);
    node.create_registrars(&["other"]).await;
    assert!(node.request::<ListInvoices>(json!({"registrar": "other"})).await.is_empty());
    let document = node.request::<ShowInvoice>(json!({"number": "2027-000001"})).await;
    assert!(document.xml.contains("<cbc:InvoiceTypeCode>380</cbc:InvoiceTypeCode>"), "{}", document.xml);
    assert_eq!(node.request::<ReconcileLedger>(json!({})).await, Vec::<String>::new());
    let month = node.request::<ReconcileMonth>(json!({"month": "2027-01"})).await;
    assert_eq!((month.wrong, month.look), (Vec::new(), Vec::new()));
    let names: Vec<_> = month.accounts.iter().map(|a| format!("{} {}", a.name, a.closing)).collect();
    assert_eq!(names, ["alpha 90.00 EUR", ".example 12.00 EUR", "bank -100.00 EUR", "corrections -2.00 EUR"]);
    let page = node.request::<ShowStatement>(json!({"registrar": "alpha", "currency": "EUR"})).await;
    let invoices: Vec<_> = page.entries.iter().map(|e| e.invoice.as_deref()).collect();
    assert_eq!(invoices, [None, Some("2027-000001"), Some("2027-000001"), None]);
}

#[tokio::test]
async fn posts_a_batch_of_entries_atomically() {
    let node = start().await;
    node.request::<SetAccount>(json!({"registrar": "alpha", "currency": "EUR"})).await;
    let entry = |registrar: &str| json!({"registrar": registrar, "amount": "5.00 EUR"});
    let rebates = |last: &str| json!({"entries": [entry("alpha"), entry(last)], "reason": "spring"});
    let wrong = serde_json::from_value::<PostEntries>(rebates("nobody")).unwrap();
    let Err(CallError::Failed(failure)) = node.client.call(&wrong).await else { panic!("not refused") };
    assert_eq!(failure.entry, Some(2));
    assert!(!failure.message.contains("entry 2"), "{}", failure.message);
    assert_eq!(node.request::<ListAccounts>(json!({})).await[0].balance, "0.00 EUR");
    assert_eq!(node.request::<PostEntries>(rebates("alpha")).await.waits, None);
    assert_eq!(node.request::<ListAccounts>(json!({})).await[0].balance, "10.00 EUR");
}

#[tokio::test]
async fn reports_list_the_discounts_of_a_month() {
    let node = start().await;
    let file = FILE.replace(
        "price = [",
        "price = [\n  { currency = \"EUR\", registrar = \"alpha\", renew = \"9.00\" },",
    ) + "promotion = [{ name = \"spring\", from = 2027-01-01T00:00:00Z, until = 2028-01-01T00:00:00Z, percent = 25 }]\n";
    apply(&node, &file).await;
    node.request::<SetAccount>(json!({"registrar": "alpha", "currency": "EUR", "limit": "100.00"})).await;
    node.request::<CreateDomain>(json!({"name": "shop.example", "sponsor": "alpha"})).await;
    node.request::<RenewDomain>(json!({"name": "shop.example", "years": 2, "reason": "asked by telephone"}))
        .await;
    node.request::<CreateToken>(json!({"zone": "example", "labels": ["bank"], "uses": 1})).await;
    let month = node.now().to_string()[..7].to_owned();
    let rows = async |on: &str| {
        let report = node.request::<ShowReport>(json!({"on": on, "month": month})).await;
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
    let made = node.request::<CreateToken>(terms).await;
    assert_eq!(made.token.len(), 26);
    let all = node.request::<ListTokens>(json!({"zone": "example"})).await;
    assert_eq!((all.len(), all[0].id, all[0].left), (1, made.id.unwrap(), 2));
    node.request::<RemoveToken>(json!({"id": made.id})).await;
    assert!(node.request::<ListTokens>(json!({"zone": "example"})).await.is_empty());
}

#[tokio::test]
async fn portfolio_move_is_refused_if_it_could_not_finish() {
    let node = Node::start().await;
    node.create_registrars(&["alpha", "beta"]).await;
    let prices = r#"create = "9.00", renew = "9.00", transfer = "9.00", restore = "9.00""#;
    let rows = format!(
        r#"price = [{{ currency = "USD", {prices} }}, {{ currency = "EUR", class = "gold", {prices} }},"#
    );
    let file = FILE.replace(r#"["EUR"]"#, r#"["EUR", "USD"]"#).replace("price = [", &rows)
        + "premium = \"premium.csv\"";
    let lists = json!({"premium.csv": "label,class\nruby,gold\n"});
    let planned = node.request::<PlanPolicy>(json!({"file": file, "lists": lists})).await;
    let PolicyPlanned::Plan(plan) = planned else { panic!("{planned:?}") };
    node.request::<ApplyPolicy>(json!({"file": file, "lists": lists, "plan": plan.number, "reason": ""}))
        .await;
    for (registrar, currency) in [("alpha", "EUR"), ("beta", "USD")] {
        node.request::<SetAccount>(json!({"registrar": registrar, "currency": currency})).await;
    }
    node.register("ruby.example").await;
    let all = MovePortfolio { from: "alpha".into(), to: "beta".into(), reason: "sold".into() };
    let error = node.client.call(&all).await.unwrap_err().to_string();
    assert!(error.contains("can't renew ruby.example: there is no price in USD"), "{error}");
}

//! The buttons of the control panel, and what staff see.

use super::{assert_has, trigger_xml};
use crate::panel::http_client::Client;
use tests::test_cluster::TestCluster;

/// Sends the form of the page that has this trigger, with values for its other fields in order. Returns the next page.
fn press(client: &mut Client, trigger: &str, values: &[&str]) -> String {
    let path = format!("/sandbox?form={trigger}");
    assert_has(&client.get("/sandbox").text, &path);
    let mut forms = client.get(&path).forms().into_iter();
    let form =
        forms.find(|form| form.fields.iter().any(|field| field.value.as_deref() == Some(trigger))).unwrap();
    let fields = form.fields.iter().filter(|field| field.kind != "hidden").zip(values);
    let body = fields
        .fold(format!("form={trigger}"), |body, (field, value)| format!("{body}&{}={value}", field.name));
    let response = client.send(&form.action, Some(&body)).unwrap();
    if response.status == 303 { client.get(&response.location).text } else { response.text }
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn every_button_works_and_staff_see_the_checklist() {
    let registry = TestCluster::sandbox(1);
    let mut session = registry.session(1, "alpha");
    let created = session.create("shop.example").unwrap();
    let mut client = Client::new(&registry);
    assert_has(&client.get("/login").text, "Sandbox: ");
    client.log_in("alpha");
    assert_has(&client.get("/").text, "using test data");
    assert_has(&client.get("/domains/shop.example").text, "/sandbox?form=age&#38;name=shop.example");

    assert_has(&press(&mut client, "age", &["shop.example", "soon"]), "1 to 3653 days");
    assert_has(&press(&mut client, "age", &["shop.example", "366"]), "Domain aged: shop.example");
    assert_has(&session.info("shop.example").unwrap().xml, "autoRenewPeriod");

    assert_has(&press(&mut client, "request", &["shop.example"]), "no valid authInfo");
    session.command(&trigger_xml("shop.example", "").replace("sandbox:", "k9-Bq7.tR2_xW5+zD8=hJ3")).unwrap();
    press(&mut client, "request", &["shop.example"]);
    assert_has(&session.info("shop.example").unwrap().xml, "pendingTransfer");

    press(&mut client, "offer", &["approve-x.test"]);
    assert_eq!(session.info("approve-x.test").unwrap().text("clID"), Some("sandbox"));

    press(&mut client, "poll", &[""]);
    assert_has(&client.get("/messages").text, "Sample: ");

    assert_has(&press(&mut client, "balance", &["much", "EUR"]), "Enter an amount");
    press(&mut client, "balance", &["1.50", "EUR"]);
    assert_eq!(session.create("more.example").unwrap().code, 2104);
    for path in ["/", "/account", "/journal", "/activity", "/domains/shop.example?tab=history"] {
        assert_eq!(client.get(path).status, 200, "{path}");
    }

    client.log_in("staff");
    assert_has(&client.get("/sandbox").text, "2 of 13 passed");
    assert_has(&client.get("/registrars/alpha?tab=checklist").text, created.text("svTRID").unwrap());
}

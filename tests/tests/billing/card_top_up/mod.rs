//! Top-ups by card, against a mock of Stripe: whatever happens, each amount is posted once.

pub mod stripe_mock;

use crate::{clients, panel::http_client::Client};
use serde_json::{Value, json};
use std::{fs, process::Command};
use stripe_mock::StripeMock;
use tests::{
    admin_cli::{admin, admin_json},
    calendar,
    test_cluster::TestCluster,
};

/// The references and amounts of Stripe's entries in alpha's statement, sorted.
pub fn card_entries(statement: &str) -> Vec<String> {
    let mut reader = csv::Reader::from_reader(statement.as_bytes());
    let rows = reader.deserialize::<std::collections::BTreeMap<String, String>>().map(Result::unwrap);
    let rows =
        rows.filter(|row| ["pi_", "re_", "dp_"].iter().any(|prefix| row["reference"].starts_with(prefix)));
    let mut all: Vec<String> = rows.map(|row| format!("{} {}", row["reference"], row["amount"])).collect();
    all.sort();
    all
}

struct TopUps {
    registry: TestCluster,
    mock: StripeMock,
    alpha: Client,
    expected: Vec<String>,
}

impl TopUps {
    fn entries(&self) -> Vec<String> {
        let (is_done, output) = self.registry.try_admin(1, &["billing", "statement", "alpha", "EUR"]);
        if is_done { card_entries(&output) } else { vec![output] }
    }

    /// Waits until exactly these entries are new.
    fn expect(&mut self, new: &[&str]) {
        self.expected.extend(new.iter().map(ToString::to_string));
        self.expected.sort();
        self.registry
            .wait_until(&format!("the entries {:?}", self.expected), || self.entries() == self.expected);
    }

    fn post_form(&mut self, fields: &str) -> (u16, String) {
        let response = self.alpha.send("/account", Some(&format!("form=top-up&{fields}"))).unwrap();
        (response.status, response.text)
    }

    fn start(&mut self, euros: i64) {
        let (status, text) = self.post_form(&format!("amount={euros}&currency=EUR"));
        assert!(status == 200 && text.contains(&format!("https://checkout.invalid/cs_{euros}00")), "{text}");
    }

    fn pay(&self, euros: i64) {
        self.mock.set(&format!("pi_{euros}00"), "amount_received", euros * 100);
        self.mock.set(&format!("pi_{euros}00"), "status", "succeeded");
    }

    fn returns_post_once(&mut self) {
        // Only a return can post here.
        self.mock.state().lists_fail = true;
        assert!(self.alpha.get("/account").text.contains("Pay by card"));
        for (fields, status) in [
            ("amount=9&currency=EUR", 422),
            ("amount=501&currency=EUR", 422),
            ("amount=20&currency=USD", 404),
        ] {
            assert_eq!(self.post_form(fields).0, status, "{fields}");
        }

        self.start(100);
        assert!(self.alpha.get("/account?checkout=cs_10000").text.contains("confirmed yet"));
        for forged in ["cs_1", "cs_10000%2F..%2F..%2Frefunds"] {
            assert_eq!(self.alpha.get(&format!("/account?checkout={forged}")).status, 404);
        }
        self.mock.set("pi_10000", "status", "requires_payment_method");
        assert!(self.alpha.get("/account?checkout=cs_10000").text.contains("Your payment failed"));
        self.pay(100);
        let sell_to = |registrar: &str| {
            self.mock.state().objects[0]["metadata"]["namingo_registrar"] = registrar.into();
        };
        sell_to("beta");
        assert_eq!(self.alpha.get("/account?checkout=cs_10000").status, 404);
        sell_to("alpha");
        self.expect(&[]);

        // A change of leader can leave a return pending. It is not polled, because this test uses all ten requests
        // that a minute allows.
        let returns = [(); 2].map(|()| self.alpha.get("/account?checkout=cs_10000").text);
        assert!(returns.iter().any(|text| text.contains("was added to your balance")), "{returns:?}");
        self.expect(&["pi_10000 100.00"]);
        self.mock.state().lists_fail = false;
    }

    fn reversals_post_once(&mut self) {
        for (id, amount, status) in [("re_1", 3000, "pending"), ("re_2", 500, "failed")] {
            self.mock.add(json!({
                "object": "refund", "id": id, "amount": amount, "currency": "eur", "status": status, "payment_intent": "pi_10000",
            }));
        }
        self.expect(&["re_1 -30.00"]);
        self.mock.set("re_1", "status", "failed");
        self.expect(&["re_1 failed 30.00"]);

        // The Stripe account is in dollars.
        let now_s = calendar::now().0 / 1000;
        let moved = |id: &str, amount: i64| json!({ "object": "balance_transaction", "id": id, "amount": amount, "currency": "usd", "created": now_s });
        self.mock.add(json!({
            "object": "dispute", "id": "dp_1", "amount": 2000, "currency": "eur", "payment_intent": "pi_2000",
            "balance_transactions": [moved("txn_1", -2310)],
        }));
        self.expect(&["dp_1 txn_1 -20.00"]);
        self.mock.set("dp_1", "balance_transactions", vec![moved("txn_1", -2310), moved("txn_2", 2290)]);
        self.expect(&["dp_1 txn_2 20.00"]);
    }

    fn a_lasting_refusal_is_reported_until_it_ends(&mut self) {
        let doctor = |run: &TopUps| run.registry.try_admin(1, &["doctor"]).1;
        self.mock.state().is_read_only = true;
        let (status, page) = self.post_form("amount=40&currency=EUR");
        assert!(status == 422 && page.contains("Stripe key lacks a permission"), "{page}");
        assert!(!page.contains("refused by the mock"), "{page}");
        assert!(doctor(self).contains("refused by the mock"));

        self.mock.state().is_read_only = false;
        self.start(40);
        assert!(!doctor(self).contains("refused by the mock"));
    }

    fn a_partly_won_dispute_waits_for_staff(&mut self) {
        let now_s = calendar::now().0 / 1000;
        let moved = |id: &str, amount: i64| json!({ "object": "balance_transaction", "id": id, "amount": amount, "currency": "usd", "created": now_s });
        self.mock.add(json!({
            "object": "dispute", "id": "dp_2", "amount": 10_000, "currency": "eur", "payment_intent": "pi_10000",
            "balance_transactions": [moved("txn_3", -11_000), moved("txn_4", 1100)],
        }));
        self.expect(&["dp_2 txn_3 -100.00"]);
        let waiting = || self.registry.try_admin(1, &["billing", "transactions", "--unassigned"]).1;
        self.registry.wait_until("the returned part waits", || waiting().contains("10.00 EUR"));
        self.expect(&[]);
    }

    fn other_payments_post_nothing(&self) {
        let ours = self.mock.state().objects[0]["metadata"].clone();
        let foreign = json!({ "namingo_registry": "other", "namingo_registrar": "alpha" });
        self.mock.add_payment("pi_test", 100, "eur", &ours, false);
        self.mock.add_payment("pi_foreign", 100, "eur", &foreign, true);
        self.mock.add_payment("pi_shop", 100, "eur", &json!({}), true);
        self.mock.add_payment("pi_dollars", 700, "usd", &ours, true);

        let waiting = || admin_json(&self.registry, "billing transactions --unassigned");
        self.registry.wait_until("a payment waits for staff", || waiting()[0]["reference"] == "pi_dollars");
        // An account that comes later doesn't take it from staff.
        admin(&self.registry, "billing account alpha USD");
        self.mock.wait_for_requests(&self.registry, "disputes", 2);
        assert_eq!(waiting().as_array().map(Vec::len), Some(1));
        assert!(!admin(&self.registry, "billing statement alpha USD").contains("pi_dollars"));
    }
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn each_amount_of_a_top_up_is_posted_once() {
    let mut registry = TestCluster::start(3, 0);
    admin(&registry, "billing account alpha EUR");
    let mut alpha = Client::new(&registry);
    alpha.log_in("alpha");
    assert!(!alpha.get("/account").text.contains("Pay by card"));
    assert_eq!(alpha.send("/account", Some("amount=20&currency=EUR")).unwrap().status, 404);
    assert!(registry.stop());

    let mock = StripeMock::configure(&mut registry);
    let key = registry.data_dir.join("stripe.key");
    let live_key = fs::read(&key).unwrap();
    fs::write(&key, "rk_test_mock").unwrap();
    assert!(registry.start_failing_node(1).contains("a live key"));
    fs::write(&key, live_key).unwrap();
    registry.restart(3, 0);
    let mut alpha = Client::new(&registry);
    alpha.log_in("alpha");
    let mut run = TopUps { registry, mock, alpha, expected: Vec::new() };
    run.returns_post_once();

    // These payers never return, and the second one's money is late.
    run.start(20);
    run.start(30);
    run.pay(20);
    run.expect(&["pi_2000 20.00"]);
    run.reversals_post_once();
    run.other_payments_post_nothing();
    run.a_partly_won_dispute_waits_for_staff();

    let registry = &run.registry;
    registry.wait_until("node 2 leads", || {
        registry.try_admin(1, &["cluster", "transfer-leader", "2"]).0 || registry.leader() == 2
    });
    run.pay(30);
    // The leader dies while it fetches or posts the payment.
    run.mock.wait_for_requests(registry, "payment_intents", 1);
    run.registry.kill(2);
    run.expect(&["pi_3000 30.00"]);
    run.mock.wait_for_requests(&run.registry, "disputes", 2);
    run.expect(&[]);

    // A restart ends the limit on requests to Stripe.
    assert!(run.registry.stop());
    run.registry.restart(3, 0);
    run.alpha = Client::new(&run.registry);
    run.alpha.log_in("alpha");
    run.a_lasting_refusal_is_reported_until_it_ends();

    check_against_stripes_library(&run.registry, &run.mock);
}

fn check_against_stripes_library(registry: &TestCluster, mock: &StripeMock) {
    let Some(python) = clients::python("stripe") else { return };
    let file = registry.data_dir.join("stripe.json");
    let recorded: Value = {
        let state = mock.state();
        json!({ "requests": state.requests, "objects": state.objects })
    };
    fs::write(&file, recorded.to_string()).unwrap();

    let fixtures = std::env::var_os("NAMINGO_STRIPE_FIXTURES");
    if fixtures.is_none() {
        println!(
            "SKIPPED: NAMINGO_STRIPE_FIXTURES doesn't name openapi/fixtures3.json of github.com/stripe/openapi"
        );
    }
    clients::output(
        Command::new(python).arg(clients::beside("clients/with_stripe_types.py")).arg(file).args(fixtures),
    );
}

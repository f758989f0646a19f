//! Checks that names which have newer ones beside them keep their meaning.

use super::released_routes::call;
use serde_json::{Value, json};
use tests::test_cluster::TestCluster;

fn post(registry: &TestCluster, name: &str, body: &Value) -> (u16, Value) {
    let (status, reply) = call(registry, "POST", &format!("/v1/{name}"), &body.to_string());
    (status, serde_json::from_str(&reply).unwrap())
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn certificate_is_the_only_one_that_a_registrar_may_use() {
    let registry = TestCluster::start(1, 0);
    let [a, b, c] = ["11", "22", "33"].map(|digits| digits.repeat(32));
    let update =
        |flags: &[&str]| registry.try_admin(1, &[&["registrar", "update", "alpha"], flags].concat()).0;
    let assert_accepted = |expected: &[&String]| {
        let shown = registry.admin(1, &["registrar", "show", "alpha", "--json"]);
        let shown: Value = serde_json::from_str(&shown).unwrap();
        let all = shown["certificates"].as_array().unwrap().iter().map(|one| &one["fingerprint"]);
        assert_eq!(json!(all.collect::<Vec<_>>()), json!(expected));
        assert_eq!(shown.get("certificate"), Some(&json!(expected.last())));
    };
    let by_flag = |text: &str| update(&["--certificate", text]);
    let by_field = |text: &str| {
        post(&registry, "registrar/update", &json!({"handle": "alpha", "certificate": text})).0 == 200
    };
    for replace in [&by_flag as &dyn Fn(&str) -> bool, &by_field] {
        assert!(replace(&a) && update(&["--add-certificate", &b]));
        assert_accepted(&[&a, &b]);
        assert!(replace(&c) && !replace("no fingerprint"));
        assert_accepted(&[&c]);
        assert!(replace(""));
        assert_accepted(&[]);
    }
    assert!(!update(&["--certificate", &a, "--add-certificate", &b]));
    let both = json!({"handle": "alpha", "certificate": a, "add_certificate": b});
    assert_eq!(post(&registry, "registrar/update", &both).1["reason"], "certificate");
    assert_accepted(&[]);
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn the_journal_takes_a_log_index_as_a_number_and_as_text() {
    let registry = TestCluster::start(1, 0);
    let rows =
        |before: &Value| post(&registry, "journal", &json!({"rows": 5, "before": before})).1["rows"].take();
    let index = rows(&Value::Null)[0]["index"].as_u64().unwrap();
    let earlier = rows(&json!(index));
    assert!(earlier[0]["index"].as_u64().unwrap() < index, "{earlier}");
    assert_eq!(earlier, rows(&json!(index.to_string())));
    assert_eq!(post(&registry, "journal", &json!({"rows": 5, "before": -1})).0, 400);
}

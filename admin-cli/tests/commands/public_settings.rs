//! What `settings set` and `query-rule add` say about doubtful values.

use crate::{
    run_cli::run_on,
    second_user::{as_root, assert_has},
    support::Node,
};

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_refused_setting_names_its_key_the_cause_and_the_remedy() {
    let node = Node::start().await;
    let long_text = "a".repeat(4001);
    let long_url = format!("https://nic.example/{}", "a".repeat(236));
    for (option, value, expected) in [
        ("--terms", long_text.as_str(), ["terms has 4001 characters", "shorten it"]),
        ("--terms", "One.\nTwo\tthree.", ["terms has the control character", "in line 2; remove it"]),
        ("--terms-url", "nic.example/terms", ["terms_url is not an HTTP", "such as https://"]),
        ("--terms-url", "https://nic.example/our terms", ["terms_url has a space", "percent-encode"]),
        ("--terms-url", long_url.as_str(), ["terms_url has 256 characters", "shorter URL"]),
        ("--das-rate", "2000000000", ["das_rate is above", "0 for no limit"]),
    ] {
        let output = run_on(&node, &["settings", "set", option, value]).await;
        assert_ne!(output.status, 0, "{value}");
        assert_has(&output.err, &expected);
    }
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn a_rule_for_a_very_wide_network_states_its_reach() {
    let node = Node::start().await;
    let block = |rest: &str| format!("query-rule add --block --reason flood {rest}");
    assert_has(&as_root(&node, &block("0.0.0.0/0 --dry-run")).await, &["from 0.0.0.0 to 255.255.255.255"]);
    assert_has(&as_root(&node, &block("2001::/16")).await, &["2001::/16 is a very wide network"]);
    for usual in ["10.1.0.0/16", "2001:db8::/32"] {
        assert!(!as_root(&node, &block(usual)).await.contains("very wide"), "{usual}");
    }
}

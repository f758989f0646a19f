//! DAS as clients of PHP Namingo use it: they send a name and read one digit until the connection closes.

use std::io::{Read, Write};
use tests::{
    admin_cli::admin_args,
    test_cluster::{TestCluster, connect},
};

#[test]
#[ignore = "system test: run with tests/run --all"]
fn das_answers_one_digit_and_closes_if_configured() {
    let registry = TestCluster::start(1, 0);
    for command in [["tld", "reserve", "example", "nic"], ["tld", "block", "example", "bad"]] {
        admin_args(&registry, &command);
    }
    admin_args(&registry, &["settings", "set", "--das-single-digit", "true"]);
    registry.wait_until("DAS has the new form", || {
        let mut stream = connect(registry.at(1, 7044)).unwrap();
        let mut first = [0];
        stream.write_all(b"free.example\n").unwrap();
        stream.read_exact(&mut first).unwrap();
        first == *b"0"
    });

    let too_long = "a".repeat(2000);
    for (query, expected) in [
        ("free.example\r\n", "0"),
        ("Example.TEST\r\n", "1"),
        ("example.test\nfree.example\n", "1"),
        ("\r\n", "2"),
        ("a.elsewhere\r\n", "2"),
        (&too_long, "2"),
        ("nic.example\r\n", "3"),
        ("bad.example\r\n", "3"),
    ] {
        let mut stream = connect(registry.at(1, 7044)).unwrap();
        let mut response = String::new();
        stream.write_all(query.as_bytes()).unwrap();
        stream.read_to_string(&mut response).unwrap();
        assert_eq!(response, expected, "{query:?}");
    }
}

//! Plays the conversation in `docs/how-to/connect-epp-client.md`.

use tests::{epp_session::Session, test_cluster::TestCluster};

#[test]
#[ignore = "system test: run with tests/run --all"]
fn server_responds_as_the_registrar_guide_shows() {
    let registry = TestCluster::start_with_fixed_clock(1, "2027-03-01T12:00:00Z");
    let mut session = Session::open(registry.at(1, 7700));
    let page = std::fs::read_to_string(super::beside("../docs/how-to/connect-epp-client.md")).unwrap();
    let mut answer = String::new();
    for block in page.split("```xml").skip(1).map(|rest| rest.split("```").next().unwrap()) {
        let side = |prefix| -> String {
            block.lines().filter_map(|line| line.strip_prefix(prefix)).map(str::trim).collect()
        };
        answer = session.exchange(&side("C:")).unwrap();
        let shown = &answer[answer.find("<epp").unwrap()..answer.find("<trID>").unwrap()];
        assert_eq!(format!("{shown}</response></epp>"), side("S:"));
    }
    assert!(answer.contains("code=\"1500\""), "the conversation ends with a logout: {answer}");
}

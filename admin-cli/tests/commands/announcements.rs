//! Tests `maintenance`, `notice` and `domain exempt`.

use crate::{
    run_cli::{run_ok, run_on},
    support::Node,
};

async fn expect(node: &Node, command: &str, words: &[&str]) -> String {
    let out = run_ok(node, &command.split(' ').collect::<Vec<_>>()).await;
    assert!(words.iter().all(|word| out.contains(word)), "{command}: {out}");
    out
}

#[tokio::test]
#[ignore = "slow: run with tests/run --all"]
async fn staff_announce_and_exempt() {
    let node = Node::start().await;
    expect(&node, "tld create example --open --minimum-data --roid-suffix X", &[]).await;
    node.create_registrars(&["alpha"]).await;

    let schedule =
        "maintenance schedule --start 2090-03-06T07:00:00+01:00 --end 2090-03-06T07:00:00Z --system";
    let out =
        expect(&node, &format!("{schedule} EPP,RDAP=partial --tld .example --description Cables"), &[]).await;
    let id = out.split(' ').nth(1).unwrap();
    expect(&node, &format!("maintenance update {id} --end 2090-03-07 --emergency true"), &["updated"]).await;
    let words =
        ["2090-03-06T06:00", "2090-03-07T00:00", "EPP=full, RDAP=partial", "example", "Cables", "emergency"];
    expect(&node, "maintenance list", &words).await;
    expect(&node, &format!("maintenance update {id} --tld= --description="), &[]).await;
    assert!(!expect(&node, "maintenance list", &["all"]).await.contains("Cables"));
    expect(&node, &format!("maintenance cancel {id}"), &["cancelled"]).await;

    for (rest, error) in
        [("EPP=half", "full, partial or none"), ("EPP --tld nope", "nope"), ("EPP --url nic", "URL")]
    {
        let failed = run_on(&node, &format!("{schedule} {rest}").split(' ').collect::<Vec<_>>()).await;
        assert!(failed.status != 0 && failed.err.contains(error), "{rest}: {}", failed.err);
    }
    expect(&node, "maintenance list", &["No maintenance"]).await;

    expect(&node, "notice send Hello\r\nagain --registrar alpha", &["sent to alpha"]).await;
    expect(&node, "notice list", &["alpha", "Hello\n", "again"]).await;

    node.register("nic.example").await;
    expect(&node, "domain exempt nic.example --reason ours", &["without charge"]).await;
    expect(&node, "domain exemptions", &["nic.example", "alpha"]).await;
    expect(&node, "history domain nic.example", &["domain_exempt", "ours"]).await;
    expect(&node, "domain exempt nic.example --remove --reason sold", &["no longer"]).await;
    expect(&node, "domain exemptions", &["No domain"]).await;
}

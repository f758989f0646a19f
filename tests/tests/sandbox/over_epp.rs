//! The triggers, with other authors' clients and as the page for registrars shows them.

use super::{admin, assert_has, trigger, trigger_xml};
use crate::clients::{beside, output, perl, python};
use registry::sandbox::SAMPLE_KINDS;
use std::{fs, process::Command};
use tests::{
    epp_transcript::{Document, schema_validation},
    test_cluster::TestCluster,
};

fn guide() -> String {
    fs::read_to_string(beside("../docs/how-to/sandbox.md")).unwrap()
}

fn code_blocks(language: &str) -> Vec<String> {
    let blocks = guide();
    blocks
        .split(&format!("```{language}\n"))
        .skip(1)
        .map(|rest| rest.split("```").next().unwrap().into())
        .collect()
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn net_epp_and_pyepp_reach_a_purge_and_complete_the_checklist() {
    let (Some(perl), Some(python)) = (perl(), python("pyepp")) else { return };
    let voters = test_support::by_size(1, 3);
    let registry = TestCluster::sandbox(voters);
    let port = registry.at(registry.leader() % voters + 1, 7700).port().to_string();
    let authority = registry.data_dir.join("node-1/ca.crt");

    let mut net_epp = Command::new(perl);
    net_epp
        .arg(beside("clients/sandbox_net_epp.pl"))
        .args(["localhost", &port, "beta", "beta-secret"])
        .arg(&authority);
    let mut pyepp = Command::new(&python);
    pyepp.arg(beside("clients/sandbox_pyepp.py")).args(["localhost", &port, "gamma", "gamma-secret"]);
    for mut client in [net_epp, pyepp] {
        assert_has(&output(client.env("SSL_CERT_FILE", &authority)), "passed\n");
    }

    let table = Vec::from_iter(admin(&registry, "registrar checklist").split_whitespace()).join(" ");
    assert_has(&table, "STATUS alpha 0 of 13 open beta 13 of 13 complete gamma 13 of 13 complete");
    for row in admin(&registry, "registrar checklist beta").lines().skip(1) {
        assert_has(&guide(), &format!("`{}`", row.split(' ').next().unwrap()));
    }

    let example = code_blocks("python").concat().replace("7700", &port);
    let printed = output(Command::new(python).args(["-c", &example]).env("SSL_CERT_FILE", &authority));
    assert_has(&printed, &code_blocks("text").concat());

    let (equal, report) = registry.equal_members(1);
    assert_eq!(equal, registry.nodes().count(), "{report}");
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn samples_are_valid_and_bad_triggers_are_explained() {
    let registry = TestCluster::sandbox(1);
    // So the greeting offers the extension, and its sample is validated too.
    registry.set_policy("test", &crate::mail::delivery::POLICY);
    let mut session = registry.session(1, "beta");
    assert_eq!(trigger(&mut session, "any.test", "poll").code, 1000);

    let mut documents = Vec::new();
    for kind in SAMPLE_KINDS {
        assert_has(&guide(), &format!("`{kind}`"));
        let xml = session.command("<poll op=\"req\"/>").unwrap().xml;
        assert_has(&xml, "<msg>Sample: ");
        let queue = xml.split_once("<msgQ").unwrap().1;
        let id = queue.split(" id=\"").nth(1).unwrap().split('"').next().unwrap();
        session.expect(&format!("<poll op=\"ack\" msgID=\"{id}\"/>"), 1000);

        // We have no schema of Verisign's extension.
        if *kind == "balance_low" {
            assert_has(&xml, "<lowbalance-poll:availableCredit>80.00<");
        } else {
            documents.push(Document { origin: kind.to_string(), bytes: xml.into_bytes(), valid: true });
        }
    }
    schema_validation::assert_as_expected(&documents);

    // The page's frames: an ageing, and after a delete the restore.
    session.register("shop.example");
    let frames = code_blocks("xml");
    assert_has(&session.exchange(&frames[0]).unwrap(), "code=\"1000\"");
    admin(&registry, "epp --as beta delete shop.example");
    assert_has(&session.exchange(&frames[1]).unwrap(), "code=\"1000\"");

    for (text, advice) in
        [("agee=1", "sandbox:age=DAYS"), ("age=1y", "1 to 3653 days"), ("poll=x", "balance_low")]
    {
        assert_has(&trigger(&mut session, "shop.example", text).xml, advice);
    }
    let mixed =
        trigger_xml("shop.example", "age=1").replace("<chg>", "<add><status s=\"clientHold\"/></add><chg>");
    assert_has(&session.command(&mixed).unwrap().xml, "must be the only change");
}

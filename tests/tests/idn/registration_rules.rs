//! Identity numbers with identica-1.0, and registration by approval, over EPP.

use super::{admin_args, apply, assert_valid, create};
use epp_client::command_xml::object;
use std::fs;
use tests::{
    epp_session::{Session, TestEppResponse},
    test_cluster::{TestCluster, http},
};

const NUMBER: &str = "73920461";

fn identica(command: &str, number: &str, more: &str) -> String {
    format!(
        "<extension><{command} xmlns=\"https://namingo.org/epp/identica-1.0\"><nin type=\"business\">{number}</nin>{more}\
         </{command}></extension>"
    )
}

fn contact(id: &str, country: &str) -> String {
    let content = format!(
        "<id>{id}</id><postalInfo type=\"int\"><name>Some One</name><addr><city>Some City</city><cc>{country}</cc></addr>\
         </postalInfo><email>info@bücher.example</email><authInfo><pw/></authInfo>"
    );
    object("create", "contact", &content)
}

fn next_message(session: &mut Session) -> TestEppResponse {
    let message = session.expect("<poll op=\"req\"/>", 1301);
    let id = message.xml.split(" id=\"").nth(1).and_then(|rest| rest.split('"').next()).unwrap();
    session.expect(&format!("<poll op=\"ack\" msgID=\"{id}\"/>"), 1000);
    message
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn a_registrant_needs_a_country_and_a_number() {
    let registry = TestCluster::start(1, 0);
    apply(
        &registry,
        "shop",
        "data = 'maximum'\nregistrant_countries = ['NL']\nregistrant_identity = { business = '\\d{8}' }",
    );
    let mut alpha = registry.session(1, "alpha");
    alpha.expect(&(contact("abroad", "US") + &identica("create", NUMBER, "")), 1000);
    alpha.expect(&(contact("no-digit", "NL") + &identica("create", "none", "")), 2005);
    alpha.expect(&contact("firm", "NL"), 1000);
    let register = |id: &str| create("firm.shop", &format!("<registrant>{id}</registrant>"), None);
    // as a client of PHP Namingo sends it
    let status = "<status>2</status><date>2025-07-02 10:34:00.000</date><details>checked</details>";
    let set = |number| object("update", "contact", "<id>firm</id>") + &identica("update", number, status);
    alpha.expect(&register("abroad"), 2306);
    let missing = alpha.expect(&register("firm"), 2003);
    alpha.expect(&set("123"), 1000);
    alpha.expect(&register("firm"), 2306);
    alpha.expect(&set(NUMBER), 1000);
    alpha.expect(&register("firm"), 1000);
    let invalid = alpha.expect(&set("123"), 2306);
    let info = alpha.expect(&object("info", "contact", "<id>firm</id>"), 1000);
    assert_eq!([info.text("nin"), info.text("email")], [Some(NUMBER), Some("info@bücher.example")]);
    assert_valid(&[&missing, &invalid, &info]);
    admin_args(
        &registry,
        &["domain", "create", "staff.shop", "--registrar", "alpha", "--registrant", "firm"],
    );

    let (status, public) = http(registry.at(1, 7080), "GET", "/domain/firm.shop").unwrap();
    assert!(status == 200 && !public.contains(NUMBER), "{public}");
    assert!(!registry.log().contains(NUMBER));
    assert!(admin_args(&registry, &["contact", "show", "firm", "--reason", "test"]).contains(NUMBER));

    let files = registry.data_dir.join("files");
    admin_args(
        &registry,
        &["export", files.to_str().unwrap(), "--format", "plain", "--tld", "shop", "--reason", "test"],
    );
    assert!(fs::read_to_string(files.join("contacts.csv")).unwrap().contains(&format!("business,{NUMBER}")));
    let new = TestCluster::start(1, 0);
    apply(&new, "shop", "data = 'maximum'");
    admin_args(&new, &["import", "run", files.to_str().unwrap(), "--reason", "test"]);
    assert!(admin_args(&new, &["contact", "show", "firm", "--reason", "test"]).contains(NUMBER));
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn staff_approve_or_reject_and_the_deadline_ends_the_rest() {
    let registry = TestCluster::start_with_fixed_clock(1, "2027-03-01T12:00:00Z");
    apply(&registry, "gov", "pending_create_days = 10");
    let mut alpha = registry.session(1, "alpha");
    let created = ["tax.gov", "fake.gov", "late.gov"].map(|name| alpha.expect(&create(name, "", None), 1001));
    assert_eq!(created[0].text("exDate"), None);
    assert!(alpha.info("tax.gov").unwrap().xml.contains("s=\"pendingCreate\""));
    assert!(http(registry.at(1, 7080), "GET", "/domain/tax.gov").unwrap().1.contains("pending create"));
    assert_eq!(
        admin_args(&registry, &["domain", "pending", "--tld", "gov"]).matches("2027-03-11").count(),
        3
    );
    admin_args(&registry, &["clock", "advance", "2d"]);
    admin_args(&registry, &["domain", "approve", "tax.gov"]);
    admin_args(&registry, &["domain", "reject", "fake.gov", "--reason", "not a public body"]);
    admin_args(&registry, &["clock", "advance", "8d"]);
    let mut alpha = registry.session(1, "alpha");
    assert!(alpha.is_free("fake.gov").unwrap() && alpha.is_free("late.gov").unwrap());
    registry.wait_until("the deadline", || {
        admin_args(&registry, &["history", "domain", "late.gov"]).contains("create_deadline")
    });
    for (created, (result, text)) in
        created.iter().zip([(1, "was approved"), (0, "not a public body"), (0, "deadline")])
    {
        let message = next_message(&mut alpha);
        assert!(
            message.xml.contains(&format!("paResult=\"{result}\"")) && message.xml.contains(text),
            "{}",
            message.xml
        );
        assert_eq!(
            [message.text("clTRID"), message.text("svTRID")],
            [created.text("clTRID"), created.text("svTRID")]
        );
        assert_valid(&[created, &message]);
    }
    assert!(alpha.info("tax.gov").unwrap().text("exDate").unwrap().starts_with("2028-03-03"));
}

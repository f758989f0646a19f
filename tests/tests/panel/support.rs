//! What support sees of a registrar's EPP connections, on a node that did not serve them.

use crate::panel::http_client::Client;
use tests::{admin_cli::admin, epp_session::Session, test_cluster::TestCluster};

const WRONG_PASSWORD: &str = "old-Pass-2025";

#[test]
#[ignore = "system test: run with tests/run --all"]
fn shows_refused_logins_responses_and_sessions_of_other_nodes() {
    let mut registry = TestCluster::start(3, 0);
    let mut client = Client::new(&registry);
    client.log_in("staff");
    let mut open = registry.session(2, "alpha");
    let renew = r#"<renew><domain:renew xmlns:domain="urn:ietf:params:xml:ns:domain-1.0"><domain:name>example.test</domain:name><domain:curExpDate>2001-01-01</domain:curExpDate></domain:renew></renew>"#;
    let svtrid = open.command(renew).expect("a response").text("svTRID").expect("an id").to_owned();
    assert_eq!(open.create("login.example").expect("a response").code, 1000);
    for handle in ["beta", "nobody"] {
        let response =
            Session::open(registry.at(3, 7700)).try_login(handle, WRONG_PASSWORD).expect("a response");
        assert_eq!(response.code, 2200, "{handle}");
    }
    let mut wait_for = |path: &str, part: &str| {
        let mut text = String::new();
        registry.wait_until(&format!("{part} at {path}"), || {
            text = client.get(path).text;
            text.contains(part)
        });
        text
    };
    wait_for("/epp?only=all", "login.example");
    assert!(!wait_for("/epp?only=logins", "unknown client ID").contains("login.example"));
    wait_for("/epp?only=logins&registrar=beta", "2200");
    let beta = wait_for("/registrars/beta", "The password was wrong.");
    let details =
        beta.split('"').find(|href| href.contains("only=logins") && href.contains("id=")).expect("a link");
    let details = wait_for(&details.replace("&#38;", "&"), "id=\"response\"");
    assert!(details.contains("127.0.0.1") && !details.contains(WRONG_PASSWORD), "{details}");

    let refused = wait_for(&format!("/epp?q={svtrid}"), "id=\"response\"");
    assert!(refused.contains("result code=&#34;2"), "{refused}");
    for filter in ["q=alpha", "q=registrar:alpha", "registrar=alpha"] {
        assert!(!wait_for(&format!("/epp?{filter}"), "example.test").contains("wrong password"), "{filter}");
    }
    let alpha = wait_for("/registrars/alpha", "id=\"sessions\"");
    let sessions =
        alpha.split_once("id=\"sessions\"").expect("the card").1.split("</section>").next().expect("its end");
    assert!(sessions.contains("127.0.0.1") && !alpha.contains("was refused"), "{sessions}");

    client.log_in("alpha");
    let own = client.get("/epp?only=all&registrar=beta").text;
    assert!(own.contains("example.test") && !own.contains("wrong password"), "{own}");
    let access = client.get("/access").text;
    assert!(
        access.contains(&format!(">{}<", registry.at(1, 7700).port()))
            && access.contains("BEGIN CERTIFICATE"),
        "{access}"
    );

    assert_cli_finds_commands_of_node_2(&mut registry, &svtrid);
}

fn assert_cli_finds_commands_of_node_2(registry: &mut TestCluster, refused: &str) {
    assert!(admin(registry, &format!("epp-log show {refused}")).contains("curExpDate"));
    assert!(admin(registry, "epp-log list --until 2001-01-01").contains("No matching commands"));
    assert!(admin(registry, "epp-log list example.test 15:49").contains("Searched for example.test from"));

    // More than one reply between nodes holds.
    let mut session = registry.session(2, "alpha");
    for _ in 0..300 {
        assert_eq!(session.create("login.example").expect("a response").code, 2302);
    }
    registry.wait_until("the export has every match", || {
        let file = admin(registry, "epp-log list 2302 --registrar alpha --since 1h --format csv");
        file.matches(",login.example,2302,").count() == 300
    });
    let table = admin(registry, "epp-log list 2302");
    assert!(table.contains("use --cursor") && table.contains("Searched back to"), "{table}");

    registry.kill(2);
    registry.wait_until("the export names the missing node", || {
        let (_, file) = registry.try_admin(1, &["epp-log", "list", "2302", "--format", "csv"]);
        file.contains("Node 2 couldn't be searched")
    });
}

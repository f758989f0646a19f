//! Searches, disclosure with a token, and the form that writes to a hidden registrant.

use super::{admin_args, base_url, curl, open_account};
use tests::{
    mail_server::{MailServer, header},
    test_cluster::TestCluster,
    text::assert_has,
};

const DISCLOSURE: &str = r#"[{ who = "authority", ground = "crime", fields = ["name", "email"], people = 0, tell = "later" },
    { who = "authority", ground = "tax", fields = ["name"], people = 1, tell = "after" }]"#;

#[test]
#[ignore = "system test: run with tests/run --all"]
fn a_token_works_only_over_https_with_keys_and_cursors_work_everywhere() {
    let registry = TestCluster::start(1, 1);
    let voter = base_url(&registry, 1);
    let edge = base_url(&registry, 2);
    let token = open_account(&registry);
    let status = |url: String, options: &[&str]| curl(&registry, &url, options).status();
    let with_token = ["-H", token.as_str()];
    assert_eq!(status(format!("{voter}domains?name=*"), &with_token), 501);
    registry.set_policy("test", &[("rdap_search", "\"token\"")]);
    assert_eq!(status(format!("{voter}domains?name=*"), &[]), 401);
    assert_eq!(status(format!("{voter}domains?name=*"), &["-H", "Authorization: Bearer police.wrong"]), 401);
    registry.wait_logged(r#""address":"127.0.0.1","action":"query","reason":"invalid_token""#);
    assert_eq!(status(format!("{edge}domains?name=*"), &with_token), 403);
    assert_eq!(status(format!("http://{}/domains?name=*", registry.at(1, 7080)), &with_token), 403);
    let found = curl(&registry, &format!("{voter}domains?name=*"), &with_token);
    assert!(found.head.contains("cache-control: no-store"), "{}", found.head);
    assert_eq!(found.json()["domainSearchResults"][0]["ldhName"], "example.test");
    // A token shows no hidden name to a search.
    let hidden = curl(&registry, &format!("{voter}entities?fn=Robin*&count=1"), &with_token).json();
    assert_eq!(hidden["paging_metadata"]["totalCount"], 0);

    registry.set_policy("example", &[("rdap_search", "\"everybody\"")]);
    let mut session = registry.session(1, "alpha");
    for n in 0..60 {
        session.register(&format!("page{n:02}.example"));
    }
    registry
        .wait_until("the edge has the names", || status(format!("{edge}domain/page59.example"), &[]) == 200);
    let first = curl(&registry, &format!("{voter}domains?name=page*"), &[]).json();
    let next = first["paging_metadata"]["links"][0]["href"].as_str().unwrap();
    let second = curl(&registry, &next.replace(&voter, &edge), &[]).json();
    assert_eq!(first["domainSearchResults"][49]["ldhName"], "page49.example");
    assert_eq!(second["domainSearchResults"][0]["ldhName"], "page50.example");
    assert!(second["paging_metadata"]["pageNumber"] == 2 && second["paging_metadata"]["links"].is_null());
    let paging = |url: String| curl(&registry, &url, &[]).json()["paging_metadata"].clone();
    assert_eq!(paging(format!("{voter}domains?name=page*&count=true"))["totalCount"], 60);
    assert_eq!(paging(format!("{next}&count=yes"))["totalCount"], 60);
    assert_eq!(paging(format!("{voter}domains?name=page0*")), serde_json::json!({}));
    assert_eq!(status(format!("{next}&count=maybe"), &[]), 400);
    assert_eq!(status(next.replace("name=page*", "name=*"), &[]), 400);
    for (query, expected) in
        [("name=*a*", 422), ("name=", 400), ("nsIp=x", 400), ("", 400), ("name=a*&sort=name", 501)]
    {
        assert_eq!(status(format!("{edge}domains?{query}"), &[]), expected, "{query}");
    }
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn a_ground_discloses_and_the_form_forwards_a_message() {
    let mut registry = TestCluster::start(1, 0);
    let Some(server) = MailServer::serve(&mut registry) else { return };
    registry.set_policy("test", &[("disclosure", DISCLOSURE)]);
    let url = format!("{}domain/example.test", base_url(&registry, 1));
    let token = open_account(&registry);
    let ask = |query: &str| curl(&registry, &format!("{url}?{query}"), &["-H", &token]);
    let requests =
        || admin_args(&registry, &["journal", "--json", "--limit", "1000"]).matches("disclosure_ask").count();
    let to_registrant = || -> Vec<String> {
        server.mails().into_iter().filter(|mail| header(mail, "To").contains("info@holder.example")).collect()
    };

    assert_eq!(curl(&registry, &format!("{url}?ground=crime"), &[]).status(), 401);
    assert_eq!([ask("ground=tax").status(), ask("ground=crime&fields=phone").status()], [403, 403]);
    assert_eq!(curl(&registry, &format!("{url}?ground=crime"), &["--head", "-H", &token]).status(), 200);
    assert!(!ask("").body.contains("Robin") && requests() == 0);
    for _ in 0..3 {
        let disclosed = ask("ground=crime&quiet=true&why=case+7");
        assert_has(&disclosed.body, &["Robin Holder", "info@holder.example"]);
        assert!(!disclosed.body.contains("1 Example Street") && !disclosed.body.contains("Toni"));
        assert!(disclosed.head.contains("cache-control: no-store"));
        assert!(!curl(&registry, &url, &[]).body.contains("Robin"));
    }
    assert_eq!(requests(), 3);
    let client =
        r#""user":"requester police","credential":"requester_token","address":"127.0.0.1","action":"query""#;
    registry.wait_logged(&format!(r#"{client},"reason":"not_permitted"}}"#));
    registry.wait_logged(&format!(r#"{client},"objects":["request "#));
    assert!(!ask("ground=crime&fields=email").body.contains("Robin"));
    // Each request is confirmed to the authority. Only the one without secrecy is told to the registrant.
    server.wait_for(5);
    assert_eq!(to_registrant().len(), 1);

    let form = "domain=example.test&sender=Rita&email=rita@rights.example&text=For+sale%3F%0D%0AThe+registry";
    let send = || crate::mail::delivery::page(&registry, 1, "message", Some(form));
    assert_eq!(send().0, "422");
    registry.set_policy("test", &[("contact_form", "true")]);
    let (status, page) = send();
    assert!(status == "200" && !page.contains("holder.example"), "{page}");
    server.wait_for(6);
    let forwarded =
        to_registrant().into_iter().find(|mail| mail.contains("> Rita <rita@rights.example>:")).unwrap();
    assert!(forwarded.lines().any(|line| line == "> The registry"), "{forwarded}");
    let statuses: Vec<_> = (0..10).map(|_| send().0).collect();
    assert_eq!(statuses[9], "429");
    assert!(!registry.log().contains("rita@"));
}
